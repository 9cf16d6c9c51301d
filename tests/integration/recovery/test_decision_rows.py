"""In which order recovered decisions about cards are booked again. test_restored_cards.py has real restores."""

import itertools
import json
import uuid

import psycopg
import pytest

from rows_case import ACCOUNT, HQ, NOON, OTHER_ACCOUNT, A, B, RowsCase, record

LOST_LOT, LOT, POINTS_LOT = 8, 9, -999912


@pytest.mark.slow
class Notes(RowsCase):
    def take(self, *numbers, lots=(), is_urgent=False, **more):
        self.call("trib.take_notes", json.dumps([
            {"no": no, "account": ACCOUNT, "accounts": [ACCOUNT], "lots": lots, "bytes": str(no),
             "is_urgent": is_urgent, **more} for no in numbers], default=str))

    def book_ready(self):
        return sorted(no for no, in self.rows(
            "DELETE FROM trib.card_redo WHERE no IN (SELECT no FROM trib.card_redo_ready) RETURNING no"))

    def test_a_decision_is_booked_once_whenever_its_second_note_comes(self):
        self.take(1, 1)
        first = self.book_ready()
        self.take(1, 2)

        self.assertEqual([first, self.book_ready(), self.book_ready()], [[1], [2], []])

    def test_a_block_overtakes_only_a_decision_that_lacks_something(self):
        self.take(1, 3)
        self.take(2, lots=[LOST_LOT])
        self.take(4, is_urgent=True)

        self.assertEqual([self.book_ready() for _ in range(3)], [[1], [4], []])

    def test_a_lost_decision_stops_payouts_until_its_exception_is_closed(self):
        self.take(1, lots=[LOST_LOT])
        self.take(2)
        self.call("trib.save_recovery", 1, True, 0, "{}", "{}")
        self.assertEqual((self.exceptions(), self.book_ready()), ([], []))

        self.call("trib.save_recovery", 1, False, 0, "{}", "{}")
        self.assertEqual((self.exceptions(), self.book_ready()), (["decision_lost"], [2]))
        self.assert_row("trib.card_redo_open", account=ACCOUNT)

        self.rows("UPDATE trib.exception SET state = 'closed'")
        self.call("trib.report_lost_decisions")
        self.assertEqual((self.exceptions(), self.rows("TABLE trib.card_redo_open")), ([], []))

    def test_a_lost_decision_that_is_booked_ends_its_exception_unless_a_user_may_have_repeated_it(self):
        self.take(1, 2, lots=[LOST_LOT])
        self.call("trib.report_lost_decisions")
        for state, expected in (("open", []), ("closed", ["decision_lost"])):
            with self.case(state):
                self.rows("UPDATE trib.exception SET state = {}", state)

                self.call("trib.drop_redone", "{1}")
                self.assertEqual(self.exceptions(), ["decision_lost"])
                self.call("trib.drop_redone", "{2}")
                self.assertEqual(self.exceptions(), expected)

    def test_an_account_is_swept_anew_only_when_its_waiting_decisions_are_given_up(self):
        self.take(1, lots=[LOST_LOT])
        self.insert("trib.card_due", what="sweep", account=ACCOUNT)
        self.assert_row("trib.card_work()", has_due=False)

        self.call("trib.void_oldest_grant")

        self.assert_row("trib.card_work()", has_due=True)

    def hold(self, account, node, principal, unit=1, issued=100):
        self.insert("trib.holding", node=node, account=account, lot=LOT, unit=unit, principal=principal, bonus=0,
                    issuer=HQ, issued_at=NOON, issued_principal=issued, issued_bonus=0)

    def sweep_again(self, *amounts, is_repeated=True):
        self.rows("UPDATE trib.account SET merged_into = {} WHERE account = {}", OTHER_ACCOUNT, ACCOUNT)
        for n, amount in enumerate(amounts):
            self.call("trib.sweep", record("trib.card_item", account=ACCOUNT, into_account=OTHER_ACCOUNT,
                                           slices=[[LOT, amount, 0, 0 if is_repeated else n << 20]],
                                           no=n + 1 << 20, is_again=True))

    def test_nothing_goes_to_the_old_system_again_that_has_left_the_pool(self):
        self.rows("UPDATE trib.incarnation SET state = 'ended' WHERE store = {}", B)
        self.take(1, lots=[LOT], sent_back=[[LOT, 100, 0]])
        for holder, fen, booked in ((HQ, 100, [1]), (HQ, 99, []), (A, 100, []), (B, 100, [1])):
            with self.case(holder, fen):
                self.hold(ACCOUNT, holder, fen)

                self.assertEqual(self.book_ready(), booked)

    def test_value_and_points_go_to_the_old_system_in_separate_entries(self):
        self.rows("UPDATE trib.account SET is_sent_back = true, old_system = {}", A)
        self.insert("trib.card_due", what="sweep", account=ACCOUNT)
        self.call("trib.add_to_pool", ACCOUNT, ACCOUNT, POINTS_LOT, 5, 0)
        self.assert_row("trib.next_card_dues(1)", slices=f"{POINTS_LOT} 2 5 0 0")

        self.hold(ACCOUNT, HQ, 100)

        self.assert_row("trib.next_card_dues(1)", slices=f"{LOT} 1 100 0 0")

    def test_after_a_new_import_only_value_is_booked_out_again(self):
        self.hold(ACCOUNT, HQ, 100)
        self.call("trib.add_to_pool", ACCOUNT, ACCOUNT, POINTS_LOT, 5, 0)
        self.insert("trib.taken", card=ACCOUNT, account=ACCOUNT, store=A, no=5, is_waiting=False, principal=0,
                    bonus=0, points=5)
        self.rows("UPDATE trib.account SET is_sent_back = true, old_system = {}", A)  # once more
        self.take(1, lots=[LOT], sent_back=[[LOT, 100, 0]])
        self.take(2, sent_back=[[POINTS_LOT, 5, 0]])

        self.assertEqual([self.book_ready(), self.book_ready()], [[1], []])

    def test_what_went_back_before_the_last_import_is_not_exported_again(self):
        self.hold(ACCOUNT, HQ, 100)
        self.insert("trib.taken", card=ACCOUNT, account=ACCOUNT, store=A, no=5, is_waiting=False, principal=100,
                    bonus=0, points=0)
        for no, exported in ((4, 0), (6, 100)):
            with self.case(no):
                self.call("trib.sweep", record("trib.card_item", account=ACCOUNT, slices=[[LOT, 100, 0]], no=no))

                self.assert_row("trib.taken", back_principal=exported)

    def test_points_debt_is_moved_once_whenever_its_note_comes(self):
        self.take(1, debt="entry 1 7")
        self.call("trib.apply_cards", json.dumps([
            {"what": "debt", "no": 9, "at_ms": 0, "account": ACCOUNT, "into_account": OTHER_ACCOUNT, "points": 5,
             "holder": A, "request": "entry 1 7"}], default=str))
        self.take(2, debt="entry 1 7")
        self.take(3, debt="entry 1 8")

        self.assertEqual(self.rows("SELECT no FROM trib.card_redo"), [(3,)])

    def test_what_was_swept_twice_moves_back_and_only_the_spent_rest_is_a_loss(self):
        self.hold(ACCOUNT, HQ, 100)
        self.sweep_again(100, 100)
        self.rows("UPDATE trib.holding SET principal = 70 WHERE principal = 200")
        self.assert_row("trib.pool_short", principal=70, kin=OTHER_ACCOUNT)

        self.call("trib.settle", HQ, HQ, ACCOUNT, LOT, "1", 70, 0, OTHER_ACCOUNT)

        self.assert_row("trib.pool_short", account=ACCOUNT, principal=30, kin=None)
        self.assertEqual(self.exceptions(), [])

    def test_nothing_leaves_a_surplus_before_it_has_moved_back(self):
        def grant():
            self.statement_rows("hq/io/wants/wants_rows.sql", "grant_slices", [A], [1], [1], [OTHER_ACCOUNT], [LOT],
                                [1], [100], [0], [0])
            return self.rows("SELECT principal FROM trib.transit")

        self.hold(ACCOUNT, HQ, 100)
        self.sweep_again(100, 100)
        with self.case("a payout"):
            self.assertFalse(self.call("trib.add_to_pool", OTHER_ACCOUNT, OTHER_ACCOUNT, LOT, -200, 0))
        with self.case("an expiry"):
            self.assertEqual(self.statement_rows("hq/io/down/expiry.sql", "take", [OTHER_ACCOUNT], [LOT], [200], [0],
                                                 [0], [0]), [])
        self.assertEqual(grant(), [])

        self.call("trib.settle", HQ, HQ, ACCOUNT, LOT, "1", 100, 0, OTHER_ACCOUNT)

        self.assertEqual(grant(), [(100,)])

    def test_a_surplus_does_not_move_back_if_a_late_entry_has_brought_the_value(self):
        self.hold(ACCOUNT, HQ, 100)
        self.sweep_again(100, 100)

        self.call("trib.add_to_pool", ACCOUNT, ACCOUNT, LOT, 1, 0)

        with self.assertRaisesRegex(psycopg.Error, "value_not_held"):
            self.call("trib.settle", HQ, HQ, ACCOUNT, LOT, "1", 100, 0, OTHER_ACCOUNT)

    def test_two_merged_accounts_do_not_both_take_the_same_points_back(self):
        third = uuid.UUID(int=3)
        self.insert("trib.account", account=third, account_type="default", home_store=A, card_no_masked="",
                    opened_at=NOON)
        for account, no in itertools.product((ACCOUNT, third), (1, 2)):
            self.call("trib.sweep", record("trib.card_item", account=account, into_account=OTHER_ACCOUNT,
                                           slices=[[POINTS_LOT, 5, 0, 0]], no=no, is_again=True))
        self.rows("UPDATE trib.holding SET principal = 7 WHERE account = {}", OTHER_ACCOUNT)

        self.assert_row("trib.pool_short", principal=7, kin=OTHER_ACCOUNT)

    def test_a_surplus_does_not_wait_for_a_return_in_quarantine(self):
        self.hold(ACCOUNT, HQ, 100)
        self.sweep_again(100, 100)

        self.insert("trib.quarantine", store=A, incarnation=1, seq=self.add_entry(A, slices_returned={}),
                    account=ACCOUNT, reason="invalid")

        self.assert_row("trib.pool_short", principal=100, kin=OTHER_ACCOUNT)

    def test_what_a_host_holds_is_no_surplus_once_its_fence_is_known(self):
        self.hold(ACCOUNT, HQ, 40)
        self.hold(ACCOUNT, B, 60)
        self.sweep_again(100, 40)
        for change, surplus in (("state = 'active'", 100), ("state = 'ended'", 40), ("fence_due = 9", 40),
                                ("revocation_due = 9", 40)):
            with self.case(change):
                self.rows(f"UPDATE trib.incarnation SET {change} WHERE store = {{}}", B)

                self.assert_row("trib.pool_surplus", principal=surplus)

    def test_a_coupon_that_was_swept_twice_moves_back(self):
        self.hold(ACCOUNT, HQ, 1, unit=3, issued=1)
        self.sweep_again(1, 1)

        self.assert_row("trib.pool_short", principal=1, kin=OTHER_ACCOUNT)

    def test_the_member_keeps_what_ordinary_sweeps_have_moved_though_its_source_is_lost(self):
        self.hold(ACCOUNT, HQ, 40)
        self.sweep_again(40, 60, is_repeated=False)

        self.assert_row("trib.pool_short", holder=HQ, principal=60, kin=None)

    def test_the_member_keeps_swept_value_whose_release_is_lost(self):
        self.rows("UPDATE trib.incarnation SET state = 'ended' WHERE store = {}", B)
        self.hold(ACCOUNT, HQ, 40)
        self.hold(ACCOUNT, B, 60)
        self.sweep_again(40, 60)

        self.assert_row("trib.pool_short", holder=B, principal=60, kin=None)

    def test_a_recovered_grant_can_arrive_though_the_return_before_it_is_in_quarantine(self):
        self.hold(ACCOUNT, A, 60)
        for fen, excess in ((40, None), (60, 20)):
            with self.case(fen):
                self.insert("trib.transit", store=A, incarnation=1, seq=1, account=ACCOUNT, lot=LOT, unit=1,
                            principal=fen, bonus=0, want=0)

                self.statement_rows("hq/io/books/book_sql.sql", "quarantine", [A], [1], [1], [ACCOUNT], [None],
                                    ["refused"], [""])

                self.assert_row("trib.holding", excess=excess)
