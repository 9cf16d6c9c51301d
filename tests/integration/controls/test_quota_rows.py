"""What counts against a quota, on both sides of each limit (schema/access/quotas.sql and
schema/access/quota_totals.sql). The tests call the functions with made-up rows. test_quotas.py and test_store_totals.py
have real daemons."""

import datetime

import pytest

from rows_case import A, B, DAY, HOUR, HQ, PROMOTION_COST, REVENUE, RowsCase

REFUSING, ALERTING = "gateway_refunds", "rewards"


@pytest.mark.slow
class Counting(RowsCase):
    def limit(self, most, quota=REFUSING, store="A", last_day=None):
        self.call("trib.set_quota", quota, "store", store, str(most), last_day, "a test")

    def take(self, amount, item=None, quota=REFUSING):
        """(whether it fits, what is counted afterwards)"""
        return (self.call("trib.quota_take", quota, "store", "A", amount, item),
                self.call("trib.quota_taken", quota, "store", "A"))

    def totals(self):
        return {quota: total for quota, total in self.call_rows("trib.quota_totals", A, self.day(0)) if total}

    def add_total(self, kind, amount, tender=1, unit=1):
        self.insert("trib.day_total", store=A, business_day=self.day(0), kind=kind, tender=tender, unit=unit, count=1,
                    amount=amount)

    def test_a_quota_can_be_used_to_its_last_fen_and_a_refusal_uses_nothing(self):
        self.limit(100)

        self.assertEqual([self.take(fen) for fen in (99, 2, 1, -5, 1)],
                         [(True, 99), (False, 99), (True, 100), (True, 100), (False, 100)])
        self.assertEqual(self.value("SELECT evidence->'used' FROM trib.exception"), 101)

    def test_a_quota_that_only_alerts_counts_beyond_its_limit(self):
        self.limit(100, ALERTING)

        self.assertEqual([self.take(n, quota=ALERTING) for n in (100, 1, 0)], [(True, 100), (False, 101), (True, 101)])

    def test_an_item_counts_once_with_its_highest_amount(self):
        self.limit(100)

        self.assertEqual([self.take(*use) for use in ((60, "x"), (60, "x"), (59, "x"), (61, "x"), (40, "y"))],
                         [(True, 60), (True, 60), (True, 60), (True, 61), (False, 61)])

    def test_a_use_counts_for_its_own_store_and_24_hours(self):
        for store, seconds, counted in (("A", -DAY - 1, 0), ("A", -DAY, 1), ("A", HOUR, 1), ("A", HOUR + 1, 0),
                                        ("B", 0, 0)):
            with self.case(store, seconds):
                self.insert("trib.quota_use", quota=REFUSING, scope="store", subject=store, amount=1,
                            at=self.now + datetime.timedelta(seconds=seconds))

                self.assertEqual(self.call("trib.quota_taken", REFUSING, "store", "A"), counted)
                self.assertEqual(self.take(0), (True, counted))

    def test_own_limits_come_first_and_a_temporary_one_has_its_last_day(self):
        for most, store, last_day, in_force in ((1, "B", None, 500000), (2, "", None, 2), (3, "", self.day(0), 3),
                                                (4, "A", None, 4), (5, "A", self.day(-1), 4), (6, "A", self.day(0), 6)):
            self.limit(most, store=store, last_day=last_day)

            self.assertEqual(self.call("trib.store_quota", REFUSING, A), in_force)

    def test_each_kind_of_total_counts_for_its_quotas(self):
        """The tender is `other`. trib.quota_totals() names the kinds."""
        for kind, unit, quotas in ((2, 1, "issued unverifiable"), (22, 1, "issued unverifiable"), (20, 1, "issued"),
                                   (5, 1, "paid_out"), (21, 1, "paid_out"), (3, 1, "unverifiable"), (4, 1, ""),
                                   (7, 1, "unverifiable"), (8, 1, "unverifiable"), (2, 2, ""),
                                   (2, 3, "points_earned"), (3, 3, "points_earned")):
            with self.case(kind, unit):
                self.add_total(kind, 9, tender=7, unit=unit)

                self.assertEqual(self.totals(), dict.fromkeys(quotas.split(), 9))

    def test_only_what_others_bear_is_a_subsidy_or_a_refunded_service(self):
        for party, fen in ((HQ, 1), (B, 2), (A, 4)):
            self.post(A, self.day(0), PROMOTION_COST, party, debit=fen, credit=1)
            self.post(A, self.day(0), REVENUE, party, debit=10 * fen, credit=1)

        self.assertEqual(self.totals(), {"subsidies": 3, "paid_out": 30})

    def test_the_refund_of_a_membership_counts_even_if_it_is_reversed(self):
        self.refund_membership(1, self.day(0))
        self.refund_membership(-1, self.day(0), seq=3)

        self.assertEqual(self.totals(), {"paid_out": 1})

    def test_a_total_is_reported_from_one_fen_above_its_limit(self):
        self.limit(100, "issued")
        for tender, fen, exceptions in ((1, 100, []), (2, 1, ["quota_exceeded"])):
            self.add_entry(A, self.day(0), top_up={})
            self.add_total(2, fen, tender)

            self.call("trib.watch_totals")

            self.assertEqual(self.exceptions(), exceptions)
