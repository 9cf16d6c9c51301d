"""What HQ reads to pay an account out (hq/io/cards/payouts.sql), and to cancel a package (cancel.sql there). The tests
make up the rows of lots that A has issued. test_closing.py and test_package_cancel.py have real stores."""

import datetime
import json

import pytest

import wire
from rows_case import A, ACCOUNT, B, HQ, NOON, OTHER_ACCOUNT, RowsCase

PACKAGE, OTHER_LOT = A << 42 | 1 << 32 | 900, A << 42 | 1 << 32 | 901
CREDIT = 1 << 62
POINTS = 2  # a unit


@pytest.mark.slow
class Held(RowsCase):
    def setUp(self):
        super().setUp()
        self.add_package(PACKAGE)

    def hold(self, lot, node, principal, bonus=0, unit=1):
        self.insert("trib.holding", node=node, account=ACCOUNT, lot=lot, unit=unit, principal=principal, bonus=bonus,
                    issuer=A, issued_at=NOON, issued_principal=79900, issued_bonus=16100)

    def add_package(self, lot):
        self.insert("trib.lot_terms", lot=lot, account=ACCOUNT, item="massage", per_use=8000)
        self.hold(lot, A, 6659, 1341)

    def transfer(self):
        self.insert("trib.transfer", no=1, giver=ACCOUNT, receiver=OTHER_ACCOUNT, day="2027-03-01", item="massage",
                    quantity=11, amount=71900, lot=PACKAGE)

    def for_payout(self, account=ACCOUNT, lot=0):
        request = {"account": account, "lot": lot, "seq": 0, "day": (NOON.date() - datetime.date(1970, 1, 1)).days}
        row, = self.statement_rows("hq/io/cards/payouts.sql", "holdings", request)
        return row

    def for_cancel(self, account=ACCOUNT):
        return self.statement_rows("hq/io/cards/cancel.sql", "package", json.dumps([str(account), PACKAGE]))

    def payout_slices(self, lot=0):
        return [(x["lot"], x["principal"], x["bonus"]) for x in self.for_payout(lot=lot)["slices"] or []]

    def assert_both_read(self, orders, account=ACCOUNT):
        """A payout and a cancellation read exactly the entries with these order numbers."""
        for found in (map(bytes.fromhex, self.for_payout(account)["entries"] or []),
                      [row["bytes"] for row in self.for_cancel(account) if row["bytes"]]):
            self.assertEqual([wire.entries().Entry.FromString(x).order_no for x in found], orders)

    def test_a_payout_adds_up_a_lot_s_slices_wherever_they_are(self):
        self.hold(OTHER_LOT, A, 100, 1)
        self.hold(OTHER_LOT, HQ, 200, 2)
        self.insert("trib.transit", store=B, incarnation=1, seq=1, account=ACCOUNT, lot=OTHER_LOT, unit=1,
                    principal=400, bonus=4, want=0)

        self.assertCountEqual(self.payout_slices(), [(PACKAGE, 6659, 1341), (OTHER_LOT, 700, 7)])

    def test_the_payout_of_one_lot_includes_its_credit_lot(self):
        self.hold(OTHER_LOT, A, 100)
        self.hold(OTHER_LOT | CREDIT, B, 20)

        self.assertCountEqual(self.payout_slices(OTHER_LOT), [(OTHER_LOT, 100, 0), (OTHER_LOT | CREDIT, 20, 0)])

    def test_the_giver_is_not_paid_for_a_use_that_has_yet_to_follow_its_package(self):
        self.transfer()

        self.assertEqual((self.payout_slices(), self.for_cancel()), ([], []))

    def test_points_count_until_the_end_of_the_month_in_which_they_expire(self):
        for month, points in ((202702, 1), (202703, 20), (202704, 300)):
            self.hold(-month, B, points, unit=POINTS)

        self.assertEqual([(x["holder"], x["points"]) for x in self.for_payout()["points"]], [(B, 320)])

    def test_a_cancellation_has_each_slice_of_its_package_and_no_other(self):
        self.hold(PACKAGE, B, 0, 8000)
        self.add_package(OTHER_LOT)

        self.assertCountEqual([(x["holder"], x["principal"], x["bonus"]) for x in self.for_cancel()],
                              [(A, 6659, 1341), (B, 0, 8000)])

    def test_each_entry_that_can_change_a_lot_s_record_counts_unless_it_is_in_quarantine(self):
        for store, kind in ((A, "refund"), (A, "refund_top_up"), (A, "expired"), (A, "reversal"), (HQ, "revived"),
                            (HQ, "booked_late"), (HQ, "adjusted"), (HQ, "booked_out")):
            with self.case(kind):
                seq = self.add_entry(store, order_no="o1", **{kind: {}})
                self.assert_both_read(["o1"])

                self.quarantine(store, seq)
                self.assert_both_read([])

    def test_a_refund_to_the_giver_counts_for_the_receiver(self):
        self.transfer()

        self.add_entry(A, order_no="o1", effects=[{"lot": PACKAGE}], refund_top_up={})

        self.assert_both_read(["o1"], OTHER_ACCOUNT)

    def test_a_payout_includes_a_membership_with_one_day_left(self):
        seq = self.add_entry(A, sale={})

        for day, seqs in (("2027-03-30", []), ("2027-04-01", [seq])):
            with self.case(day):
                self.add_membership(seq=seq, last_day=day)

                self.assertEqual([x["seq"] for x in self.for_payout()["receipts"] or []], seqs)

    def test_a_payout_waits_while_the_pool_lacks_principal_or_bonus(self):
        for principal, bonus, waits in ((1, 0, False), (0, 1, False), (-1, 5, True), (5, -1, True)):
            with self.case(principal, bonus):
                self.hold(OTHER_LOT, HQ, principal, bonus)

                self.assertEqual(self.for_payout()["is_recovering"], waits)

    def test_a_claim_is_paid_only_once(self):
        self.insert("trib.exception", id=1, kind="refund_claimed", evidence={})

        ended = [len(self.statement_rows("hq/io/cards/payouts.sql", "end_claim", 1, None, amount, None))
                 for amount in (500, 700)]

        self.assertEqual(ended, [1, 0])
        self.assert_row("trib.exception", state="closed", evidence={"amount": 500})
