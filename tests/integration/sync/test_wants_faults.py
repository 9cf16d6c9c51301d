"""HQ dies or loses its database while it makes grants and recalls. Each fen still has exactly one holder."""

import os

import pytest

from harness import wait_until
from hq_link_case import Lock
from wants_case import WantsCase


@pytest.mark.slow
@pytest.mark.race
@pytest.mark.without_refills("its scripted hosts put value into the pool by hand")
class Faults(WantsCase):
    """Each test has accounts of store 0101 with all their value in the pool."""

    def spend(self, card, lot, amount):
        """Store 0102 applies all its messages, and sells; the books must be right."""
        self.b.apply()
        self.b.sale(card, amount, lot)
        self.b.sync()
        self.assertEqual(self.quarantined(self.b), [])
        self.prove()

    def test_a_grant_that_was_committed_is_sent_after_a_crash(self):
        card = "60010001"
        lot = self.pool(card, 1000)
        os.environ["TRIB_FAULT"] = "hq.after_wants_written:1"
        try:
            self.restart_hq()
        finally:
            del os.environ["TRIB_FAULT"]
        want = self.b.want(card, 300)
        wait_until(lambda: self.chain.process("hq").pid is None, 30, "HQ ends, which")
        self.assertEqual((self.held(card), self.under_way(card)), ({"HQ": (700, 0)}, 300))
        self.restart_hq()
        self.b.granted(want)
        self.spend(card, lot, 300)
        self.assertEqual((self.held(card), self.under_way(card)), ({"HQ": (700, 0)}, 0))

    def test_a_grant_that_was_not_committed_is_made_anew(self):
        card = "60020001"
        lot = self.pool(card, 1000)
        with Lock(self.chain, "transit", "exclusive") as lock:
            want = self.b.want(card, 300)
            self.chain.sql(f"select pg_terminate_backend({lock.wait_for('trib-hq')})")
        self.b.granted(want)
        self.spend(card, lot, 300)
        self.assertEqual((self.held(card), self.under_way(card)), ({"HQ": (700, 0)}, 0))

    def held_by_a(self, card):
        """Open an account whose 1000 fen are in store 0101; returns its lot."""
        self.a.open(card)
        lot = self.a.top_up(card, 1000)
        self.a.sync()
        return lot

    def answer_recall(self, card, lot):
        recall = self.a.next_message("recall", lambda r: r.account == self.a.account(card))
        self.a.apply()
        self.a.give_back(card, lot, recall.recall.amount, recall_seq=recall.seq)
        self.a.sync()

    def test_a_recall_that_lost_its_connection_is_made_anew(self):
        card = "60050001"
        lot = self.held_by_a(card)

        with Lock(self.chain, "down_log", "exclusive") as lock:
            want = self.b.want(card, 300, ttl=30000)
            self.chain.sql(f"select pg_terminate_backend({lock.wait_for('trib-hq')})")
        self.answer_recall(card, lot)

        self.b.granted(want)
        self.spend(card, lot, 300)

    def test_a_recall_that_the_database_refused_is_made_anew(self):
        card = "60060001"
        lot = self.held_by_a(card)
        # A sequence keeps its count when the transaction is rolled back, so only the first write fails.
        self.chain.sql("create sequence trib.tries; alter table trib.down_log add constraint injected"
                       " check (nextval('trib.tries') > 1) not valid")
        self.addCleanup(self.chain.sql, "alter table trib.down_log drop constraint injected")

        want = self.b.want(card, 300, ttl=30000)
        self.answer_recall(card, lot)

        self.b.granted(want)
        self.spend(card, lot, 300)

    def test_a_grant_that_spoils_a_transaction_takes_no_other_along(self):
        """The pool has less than HQ has read, as if another program had written there."""
        cards = [f"6003000{i}" for i in range(5)]
        lots = [self.pool(card, 1000) for card in cards]
        broken = ("update trib.holding set principal = principal {} 900 where node = 0 and account"
                  f" = (select account from trib.card where {self.chain.is_card(cards[2])})")
        with Lock(self.chain, "transit", "exclusive") as lock:  # so that they wait together
            wants = [self.b.want(cards[0], 100, ttl=2000)]
            lock.wait_for("trib-hq")
            wants += [self.b.want(card, 200, ttl=2000) for card in cards[1:]]
            self.b.verdict(self.b.want(cards[0].replace("6003", "6004"), ttl=0))
            self.chain.sql(broken.format("-"))
        for want in wants[:2] + wants[3:]:
            self.b.granted(want)
        self.assertEqual(self.under_way(cards[2]), 0)
        self.chain.sql(broken.format("+"))
        self.b.granted(wants[2])
        self.spend(cards[2], lots[2], 200)
