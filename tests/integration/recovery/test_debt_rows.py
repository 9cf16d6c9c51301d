"""How points debt passes from an earlier host to its successor. The simulator has the whole cases."""

import json

import pytest

from rows_case import A, ACCOUNT, B, HQ, RowsCase


@pytest.mark.slow
class Inherited(RowsCase):
    def waiting_stores(self):
        return [store for store in (A, B) if self.call("trib.held_of", store, 1, ACCOUNT).split()[1] == "1"]

    def test_only_the_successor_waits_for_a_debt_or_a_quarantined_entry(self):
        for table, row in (("trib.points_debt", {"node": A, "owed": 44}),
                           ("trib.quarantine", {"store": A, "incarnation": 1, "seq": 1, "reason": "inconsistent"})):
            with self.case(table):
                self.insert(table, account=ACCOUNT, **row)
                self.assertEqual(self.waiting_stores(), [])

                self.rows("UPDATE trib.store SET state = 'closed', successor_store = {} WHERE store = {}", B, A)
                self.assertEqual(self.waiting_stores(), [B])

    def test_the_successor_waits_though_the_closing_is_not_booked_again_yet(self):
        for is_restored, successor, owed, waiting in ((True, B, 1, [B]), (True, B, 0, []), (True, HQ, 1, []),
                                                      (False, B, 1, [])):
            with self.case(is_restored, successor, owed):
                self.rows("UPDATE trib.incarnation SET successor_store_due = {} WHERE store = {}", successor, A)
                self.rows("UPDATE trib.chain SET is_restored = {}", is_restored)
                self.insert("trib.points_debt", account=ACCOUNT, node=A, owed=owed)

                self.assertEqual(self.waiting_stores(), waiting)

    def test_a_host_waits_for_a_debt_that_it_was_sent_though_no_booked_entry_has_it(self):
        self.insert("trib.debt_sent", account=ACCOUNT, node=B, passed=33)
        for passed, waiting in ((32, [B]), (33, [])):
            with self.case(passed):
                self.insert("trib.points_debt", account=ACCOUNT, node=B, owed=0, passed=passed)

                self.assertEqual(self.waiting_stores(), waiting)

    def test_a_recovery_passes_debt_to_a_host_that_was_replaced_later(self):
        self.rows("UPDATE trib.incarnation SET state = 'ending' WHERE store = {}", A)
        for no, fence_due in ((2, 5), (3, None)):
            self.insert("trib.incarnation", store=A, incarnation=no, state="active", certificate=b"",
                        sign_key=bytes(32), booked_head=bytes(32), down_head=bytes(32), fence_due=fence_due)
        self.insert("trib.points_debt", account=ACCOUNT, node=A, owed=44)

        self.rows("SELECT trib.settle(holder, collector, account, lot, unit::int2, principal, bonus, kin)"
                  " FROM trib.stranded_debt")

        self.assert_row("trib.points_debt WHERE owed > 0", node=self.call("trib.holder_of", A, 2), owed=44)

    def recover_sent_debt(self):
        self.rows("UPDATE trib.incarnation SET state = 'ending' WHERE store = {}", A)
        self.rows("UPDATE trib.store SET state = 'closed', successor_store = {} WHERE store = {}", B, A)
        self.insert("trib.points_debt", account=ACCOUNT, node=B, owed=5, passed=20)
        self.call("trib.take_back", json.dumps([
            {"what": "debt", "store": B, "incarnation": 1, "account": str(ACCOUNT), "points": 50}]))

    def test_md16_an_entry_gets_only_the_debt_that_it_lacks_and_that_its_host_was_sent(self):
        self.recover_sent_debt()
        for stranded, collected, passing in ((0, 5, []), (0, 6, [1]), (0, 35, [30]), (0, 36, []), (1, 6, [])):
            with self.case(stranded, collected):
                self.insert("trib.points_debt", account=ACCOUNT, node=A, owed=stranded)

                rows = self.statement_rows("hq/io/recovery/recovery_settle.sql", "collected", B, [ACCOUNT], collected)

                self.assertEqual([row[-1] for row in rows], passing)

    def test_md16_a_merged_debt_counts_first_and_a_write_off_waits_until_the_recovery_ends(self):
        self.recover_sent_debt()
        self.insert("trib.points_debt", account=ACCOUNT, node=A, owed=0)
        self.insert("trib.card_due", what="debt", account=ACCOUNT, request="entry 1 7")
        self.assertEqual(self.rows("TABLE trib.debt_short"), [])

        self.call("trib.apply_cards", json.dumps([
            {"what": "debt", "no": 1, "at_ms": 0, "account": str(ACCOUNT), "into_account": str(ACCOUNT),
             "holder": B, "points": 4, "request": "entry 1 7"}]))
        self.assert_row("trib.debt_short", holder=A, points=26)
        self.assertEqual(self.waiting_stores(), [B])

        self.call("trib.save_recovery", 1, False, 0, [], [])
        self.assertEqual(self.waiting_stores(), [])
