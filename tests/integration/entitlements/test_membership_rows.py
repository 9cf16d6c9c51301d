"""What is unearned and refunded of a membership (schema/offers/memberships.sql), on both sides of each limit. The tests
make up the rows of case D7: 2500 for the 31 days from 2027-03-10. test_memberships.py has real stores."""

import pytest

from rows_case import A, ACCOUNT, B, OTHER_ACCOUNT, RowsCase


@pytest.mark.slow
class Unearned(RowsCase):
    def setUp(self):
        super().setUp()
        self.add_membership(first_day="2027-03-10", last_day="2027-04-09")

    def test_the_days_that_have_not_begun_are_unearned_and_rounded_up(self):
        for day, refunded, fen in (("03-09", 0, 2500), ("03-10", 0, 2420), ("03-20", 0, 1613), ("04-08", 0, 81),
                                   ("04-09", 0, 0), ("03-20", 1612, 1), ("03-20", 1614, 0)):
            self.assertEqual(self.call("trib.unearned", 2500, refunded, 31, "{[2027-03-10,2027-04-09]}", f"2027-{day}",
                                       None), fen, (day, refunded))

    def test_a_period_is_unearned_until_the_day_before_its_last(self):
        self.refund_membership(1, self.day(0))
        for days_left, fen in ((1, 80), (0, 0)):
            self.rows("UPDATE trib.membership SET first_day = {}, last_day = {}", self.day(days_left - 30),
                      self.day(days_left))

            self.assertEqual((self.call("trib.unearned_now"), self.call("trib.refundable_memberships", ACCOUNT)),
                             (fen, fen))

    def test_a_month_has_the_refunds_that_stand_on_its_last_day(self):
        for day, undone_on, refunded in (("2027-03-31", None, 100), ("2027-04-01", None, 0),
                                         ("2027-03-31", "2027-03-31", 0), ("2027-03-31", "2027-04-01", 100)):
            with self.case(day, undone_on):
                self.refund_membership(100, day)
                if undone_on:
                    self.refund_membership(-100, undone_on, seq=3)

                self.assert_row("book.membership WHERE period = '2027-03'", refunded=refunded, unearned=726 - refunded)
                self.assert_row("trib.membership_now", refunded=0 if undone_on else 100)

    def test_refunds_count_up_to_the_price_and_then_end_the_period(self):
        self.refund_membership(2000, "2027-03-11")
        for second, after in ((499, (2499, None)), (500, (2500, "2027-03-12")), (501, (2500, "2027-03-12"))):
            with self.case(second):
                self.refund_membership(second, "2027-03-12", seq=3)

                for source in ("trib.membership_now", "book.membership WHERE period = '2027-03'"):
                    self.assertEqual(self.rows(f"SELECT refunded, ended_on::text FROM {source}"), [after])

    def test_a_refund_of_days_that_were_over_is_reported(self):
        """Ten days are over on 03-20, and the others are worth 1694. A store may knowingly pay more."""
        for amount, days_used, overpaid in ((1694, 9, []), (1695, 9, [(82,)]), (2500, 9, [(162,)]), (2500, 10, [])):
            with self.case(amount, days_used):
                self.refund_membership(amount, "2027-03-20", days_used=days_used)

                self.rows("SELECT trib.compare_membership_refund(m) FROM trib.membership m")

                self.assertEqual(self.rows("SELECT evidence->'overpaid' FROM trib.exception"), overpaid)

    def cancel_for_savings(self, amount, recorded, booked):
        self.refund_membership(amount, "2027-03-20", days_used=11, saved=recorded)
        self.insert("trib.membership_saving", store=A, incarnation=1, seq=1, amount=booked)
        self.insert("trib.membership_period", store=A, incarnation=1, seq=1, transfer_no=0, is_last=False,
                    first_day="2027-03-10", last_day="2027-03-19", paid_days="{[2027-03-10,2027-04-09]}")

    def underpaid(self):
        self.rows("SELECT trib.compare_membership_refund(m) FROM trib.membership m")
        return self.rows("SELECT evidence->'underpaid' FROM trib.exception WHERE state = 'open'")

    def test_en32_savings_that_only_a_refund_has_recorded_are_reported_as_due(self):
        """The days after 03-20 are worth 1613."""
        for amount, recorded, booked, due in ((0, 2500, 0, [(1613,)]), (0, 2500, 2499, [(1,)]), (0, 2500, 2500, []),
                                              (400, 2000, 2000, [(100,)]), (1613, 500, 0, [])):
            with self.case(amount, recorded, booked):
                self.cancel_for_savings(amount, recorded, booked)

                self.assertEqual(self.underpaid(), due)

    def propose_to_close_a_debt_of_100(self):
        self.cancel_for_savings(0, 2500, 2400)
        self.underpaid()
        (exception,), = self.rows("SELECT id::text FROM trib.exception")
        self.insert("trib.proposal", kind="exception", subject=exception, action="close", terms={},
                    reason="paid in cash", proposed_by="lin")

    def test_en32_a_proposal_does_not_close_a_debt_that_has_grown_since(self):
        for booked, state, still_open in ((2401, "waiting", []), (2399, "expired", [(101,)])):
            with self.case(booked):
                self.propose_to_close_a_debt_of_100()
                self.rows("UPDATE trib.membership_saving SET amount = {}", booked)
                self.underpaid()
                self.assert_row("trib.proposal", state=state)

                self.rows("SELECT trib.close_exception(subject::bigint, id, 0) FROM trib.proposal")

                self.assertEqual(self.underpaid(), still_open)

    def test_en32_an_exception_that_users_have_closed_opens_again_for_a_larger_amount(self):
        self.propose_to_close_a_debt_of_100()
        self.rows("SELECT trib.close_exception(e.id, p.id, 0) FROM trib.exception e, trib.proposal p")

        same = self.underpaid()
        self.rows("UPDATE trib.membership_saving SET amount = 2399")

        self.assertEqual((same, self.underpaid()), ([], [(101,)]))

    def test_a_receiver_has_only_the_days_left_even_before_the_tier_review(self):
        self.rows("UPDATE trib.membership SET first_day = {}, last_day = {}", self.day(-10), self.day(20))

        self.insert("trib.transfer", no=1, giver=ACCOUNT, receiver=OTHER_ACCOUNT, day=self.day(0), item="month",
                    quantity=20, amount=1613, store=A, incarnation=1, seq=1, days_used=11)

        self.assertEqual([self.call("trib.refundable_memberships", x) for x in (ACCOUNT, OTHER_ACCOUNT)], [0, 1613])
        self.assert_row("trib.membership_now", first_day=self.day(1), last_day=self.day(20))
        self.assertEqual(self.call("trib.unearned_now"), 1613)

    def test_a_reversal_undoes_only_its_own_refund(self):
        self.refund_membership(100, "2027-03-11")
        self.refund_membership(20, "2027-03-11", seq=3)
        self.refund_membership(3, "2027-03-11", store=B)

        self.refund_membership(-100, "2027-03-11", seq=4)

        self.assert_row("trib.membership_now", refunded=23)

    def test_a_closed_month_keeps_its_amount_when_the_period_moves_later(self):
        unearned = "SELECT period, unearned FROM book.membership ORDER BY period"
        expected = [("2027-03", 726), ("2027-04", 81), ("2027-05", 0)]
        self.close_month("2027-03-01")

        self.insert("trib.membership_period", store=A, incarnation=1, seq=1, transfer_no=0, is_last=True,
                    first_day="2027-04-01", last_day="2027-05-01", paid_days="{[2027-04-01,2027-05-01]}")
        self.assertEqual(self.rows(unearned), expected)

        self.close_month("2027-04-01")
        self.assertEqual(self.rows(unearned), expected)
