"""In which order recovered decisions about cards are booked again. test_restored_cards.py has real restores."""

import json

import pytest

from rows_case import ACCOUNT, RowsCase

LOST_LOT = 8


@pytest.mark.slow
class Notes(RowsCase):
    def take(self, *numbers, lots=(), is_urgent=False):
        self.call("trib.take_notes", json.dumps([
            {"no": no, "account": ACCOUNT, "accounts": [ACCOUNT], "lots": lots, "bytes": str(no),
             "is_urgent": is_urgent} for no in numbers], default=str))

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
        self.call("trib.save_recovery", 1, True, 0, "{}")
        self.assertEqual((self.exceptions(), self.book_ready()), ([], []))

        self.call("trib.save_recovery", 1, False, 0, "{}")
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
