"""What HQ reads to refund a transferred package, and a paused package's last day (schema/offers/packages.sql). The
tests make up the rows of a package that A has sold, and that the buyer's balance has paid. test_transfers.py and
test_pauses.py have real stores."""

import uuid

import pytest

import wire
from rows_case import A, ACCOUNT, B, HQ, NOON, OTHER_ACCOUNT, RowsCase

BUYER, RECEIVER, THIRD = ACCOUNT, OTHER_ACCOUNT, uuid.UUID(int=3)
PAYING_LOT, PACKAGE = A << 42 | 1 << 32 | 900, A << 42 | 1 << 32 | 901


@pytest.mark.slow
class Sold(RowsCase):
    def setUp(self):
        super().setUp()
        self.insert("trib.account", account=THIRD, account_type="default", home_store=A, card_no_masked="",
                    opened_at=NOON)
        self.insert("trib.lot_terms", lot=PACKAGE, account=BUYER, item="massage", per_use=8000, last_day="2027-06-30")
        self.insert("trib.holding", node=HQ, account=BUYER, lot=PAYING_LOT, unit=1, principal=0, bonus=0, issuer=A,
                    issued_at=NOON, issued_principal=100000, issued_bonus=20000)

    def transfer(self, *later_receivers, lot=PACKAGE):
        owners = (BUYER, RECEIVER, *later_receivers)
        for no, (giver, receiver) in enumerate(zip(owners, owners[1:]), 1):
            self.insert("trib.transfer", no=no, giver=giver, receiver=receiver, day="2027-03-01", item="massage",
                        quantity=12, amount=79900, lot=lot)

    def refund(self, amount, account=BUYER, lot=PACKAGE, from_credit=0):
        effects = [{"lot": lot, "principal": from_credit - amount}, {"lot": lot | 1 << 62, "principal": -from_credit}]
        self.add_entry(A, account=account, effects=effects, refund_top_up={"amount": amount})

    def test_en10_a_pause_counts_if_it_begins_by_the_last_day_so_far(self):
        for pauses, last_day in (([("06-30", "07-02")], "07-03"), ([("07-01", "07-03")], "06-30"),
                                 ([("06-01", "06-05"), ("07-05", "07-07")], "07-08"),
                                 ([("06-01", "06-05"), ("07-06", "07-08")], "07-05")):
            with self.case(pauses):
                for no, (first, last) in enumerate(pauses, 1):
                    self.insert("trib.pause_change", no=no, account=BUYER, action="pause", first_day=f"2027-{first}",
                                last_day=f"2027-{last}", periods="{}", lots=[PACKAGE], ended="{}")

                self.assertEqual(self.value("SELECT last_day::text FROM trib.lot_last_day"), f"2027-{last_day}")

    def test_the_buyer_s_booked_refunds_of_the_package_and_their_reversals_count_for_the_receiver(self):
        self.transfer()
        refund = {"refund_top_up": {}}
        for lot, body, counts in ((PACKAGE, refund, True), (PACKAGE, {"reversal": refund}, True),
                                  (PACKAGE | 1 << 62, refund, True),  # its credit lot
                                  (PAYING_LOT, refund, False), (PACKAGE, {"reversal": {"refund": {}}}, False)):
            with self.case(lot, body):
                seq = self.add_entry(A, effects=[{"lot": lot}], **body)
                self.assertEqual(self.rows("SELECT seq FROM trib.givers_refunds({})", RECEIVER), [(seq,)] * counts)

                self.quarantine(A, seq)
                self.assertEqual(self.call_rows("trib.givers_refunds", RECEIVER), [])

    def test_the_buyer_holds_the_paying_lot_while_one_fen_is_left_or_in_transit(self):
        purchase = wire.entries().Entry(effects=[{"lot": PAYING_LOT, "unit": 1, "principal": -79900}])
        for in_pool, in_transit, is_held in (((0, 0), None, False), ((1, 0), None, True), ((0, 1), None, True),
                                             ((0, 0), (1, 0), True), ((0, 0), (0, 1), True)):
            with self.case(in_pool, in_transit):
                self.rows("UPDATE trib.holding SET principal = {}, bonus = {}", *in_pool)
                if in_transit:
                    self.insert("trib.transit", store=B, incarnation=1, seq=1, account=BUYER, lot=PAYING_LOT, unit=1,
                                principal=in_transit[0], bonus=in_transit[1], want=0)

                buyer = self.call("trib.other_buyer", BUYER, purchase.SerializePartialToString(), [RECEIVER])

                self.assertEqual(buyer["lots"], [{"lot": PAYING_LOT, "is_held": is_held}])

    def test_all_that_receivers_have_got_above_their_share_counts_for_the_buyer(self):
        self.transfer()

        for above_share, final_refunds in ((300, 1), (40, 2)):
            paying = {"lot": PAYING_LOT, "above_share": above_share, "final_refunds": final_refunds}
            self.add_entry(HQ, account=RECEIVER, refund_top_up={"slices_back": [{"paying_lots": [paying]}]})

        self.assertEqual(self.call("trib.receivers_records", [BUYER]), f"{PAYING_LOT} 340 2")

    def test_what_a_later_receiver_has_got_counts_for_the_buyer_too(self):
        self.transfer(THIRD)
        paying = {"lot": PAYING_LOT, "above_share": 300, "final_refunds": 1}

        self.add_entry(HQ, account=THIRD, refund_top_up={"slices_back": [{"paying_lots": [paying]}]})

        self.assertEqual(self.call("trib.receivers_records", [BUYER]), f"{PAYING_LOT} 300 1")

    def test_the_buyer_s_refund_counts_once_and_only_for_the_last_receiver(self):
        """A buyer who gets the package back has that refund among their own entries."""
        self.refund(8000)
        for later_receivers, counts in (([THIRD], [0, 0, 1]), ([THIRD, RECEIVER], [0, 1, 0]), ([BUYER], [0, 0, 0])):
            with self.case(later_receivers):
                self.transfer(*later_receivers)

                self.assertEqual([len(self.call_rows("trib.givers_refunds", x)) for x in (BUYER, RECEIVER, THIRD)],
                                 counts)

    def test_each_refund_of_the_package_counts_once_against_its_tender_without_the_credit_lot_s_part(self):
        self.transfer(THIRD)
        self.refund(1000)
        self.refund(200, RECEIVER)
        self.refund(34, THIRD, from_credit=4)
        self.refund(5000, lot=PAYING_LOT)

        self.assertEqual([self.call("trib.tender_overpaid", PACKAGE, paid) for paid in (1229, 1230, 1231)], [1, 0, 0])

    def test_each_exception_has_only_what_was_overpaid_since_the_earlier_ones(self):
        seq = self.add_entry(A, effects=[{"lot": PAYING_LOT, "unit": 1, "principal": -79900}], top_up={})
        lot = A << 42 | 1 << 32 | seq
        self.transfer(lot=lot)

        for amount in (100, 20, 3):
            self.refund(amount, lot=lot)
            self.call("trib.sweep_giver", BUYER)

        self.assertEqual(self.rows("SELECT evidence->'amount' FROM trib.exception ORDER BY id"), [(100,), (20,), (3,)])
