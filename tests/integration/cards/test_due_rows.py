"""The work on a long queue of card decisions is linear, even if PostgreSQL's statistics say that the queue is empty.
They usually do, until autovacuum comes by. The tests count the rows that a statement reads."""

import json

import pytest

from rows_case import ACCOUNT, A, RowsCase

CARDS, BATCH = 1000, 10


@pytest.mark.slow
class LongQueue(RowsCase):
    def setUp(self):
        super().setUp()
        self.rows("TRUNCATE trib.card_due, trib.taken CASCADE")  # without the pages that other tests have left
        self.insert("trib.card_due", what="sweep", account=ACCOUNT)
        self.insert("trib.taken", card=ACCOUNT, account=ACCOUNT, store=0, no=0, is_waiting=False, principal=0, bonus=0,
                    points=0)
        self.rows("DELETE FROM trib.card_due; ANALYZE trib.card_due, trib.taken")
        self.rows("INSERT INTO trib.card_due (what, account) SELECT 'sweep', md5(n::text)::uuid"
                  " FROM generate_series(1, {}) n", CARDS)

    def plan_as_the_writer(self):
        self.rows("SET enable_hashjoin = off; SET enable_mergejoin = off; SET enable_seqscan = off")

    def counted(self, table, act):
        """What act() returns, and how many rows of the table it has read."""
        read = "SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_xact_user_tables WHERE relid = {}::regclass"
        before = self.value(read, table)
        return act(), self.value(read, table) - before

    def test_finishing_a_batch_reads_only_its_rows(self):
        self.plan_as_the_writer()
        done = [{"what": "done", "no": no} for no, in self.rows("SELECT id FROM trib.card_due LIMIT {}", BATCH)]

        _, read = self.counted("trib.card_due", lambda: self.call("trib.apply_cards", json.dumps(done)))

        self.assertEqual(self.value("SELECT count(*) FROM trib.card_due"), CARDS - BATCH)
        self.assertLessEqual(read, 2 * BATCH)

    def test_choosing_a_batch_reads_only_its_rows_and_takes_the_block(self):
        self.plan_as_the_writer()
        self.insert("trib.card_due", what="block", account=ACCOUNT)

        batch, read = self.counted(
            "trib.card_due", lambda: self.rows("SELECT what FROM trib.next_card_dues({})", BATCH))

        self.assertEqual((len(batch), batch[-1]), (BATCH, ("block",)))
        self.assertLessEqual(read, 2 * BATCH)

    def test_an_import_s_progress_reads_each_card_a_few_times(self):
        self.rows("INSERT INTO trib.taken (card, account, store, no, is_waiting, principal, bonus, points)"
                  " SELECT account, {}, {}, id, false, 0, 0, 0 FROM trib.card_due", ACCOUNT, A)
        self.insert("trib.card_due", what="sweep", account=ACCOUNT)  # not a card of this store

        [(shown,)], read = self.counted(
            "trib.taken", lambda: self.statement_rows("hq/api/cards/imports.sql", "show_import", "A"))

        self.assertEqual(shown["pending"], CARDS)
        self.assertLessEqual(read, 10 * CARDS)

    def test_listing_an_account_s_cards_reads_no_others(self):
        self.insert("trib.card_state", card=ACCOUNT, account=ACCOUNT)
        self.rows("ANALYZE trib.card_state, trib.account")
        self.call_rows("trib.cards_of", ACCOUNT)  # the session keeps this plan
        self.rows("INSERT INTO trib.card_state SELECT account, account FROM trib.card_due")

        cards, read = self.counted("trib.card_state", lambda: self.rows("SELECT card FROM trib.cards_of({})", ACCOUNT))

        self.assertEqual(cards, [(ACCOUNT,)])
        self.assertLessEqual(read, 10)
