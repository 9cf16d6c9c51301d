"""`books check` finds a fen that is wrong in the pool, in transit, or in a store that got it."""

import base64

import pytest

from outputs import answer_in
from wants_case import WantsCase
from wire import entries


@pytest.mark.slow
@pytest.mark.without_refills("its scripted hosts put value into the pool by hand")
class Proof(WantsCase):
    """One account has value at two stores, in the pool and under way; one receipt has moved."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        a, b, card = cls.a, cls.b, "60010001"
        a.open(card)
        lot = a.top_up(card, 9000, 900)
        a.give_back(card, lot, 6000, 600)
        seq = a.sale(card, 100)
        a.sync()
        b.granted(b.want(card, 2200))
        b.apply()
        b.open(card)
        b.sync()
        b.granted(b.want(card, 1100))
        want = b.want(receipt={"store": "0101", "incarnation": 1, "seq": seq})
        m = a.next_message("receipt_recall")
        a.apply()
        a.open(card, has_pin=True, pin_sealed=b"sealed")
        a.write(card, receipt_handed_over=entries().ReceiptHandedOver(
            of_incarnation=1, of_seq=seq, refunded=0, recall_seq=m.seq))
        a.sync()
        b.next_message("receipt_grant", lambda g: g.want == want)

    def check(self):
        """(exit status, what differs)"""
        status, output = self.chain.tribctl_status("-o", "json", "books", "check")
        return status, answer_in(output)["differences"]

    def assert_found(self, change, undo, *checks):
        """Make a change: the proof must find exactly these differences. After the change is undone
        there must be none."""
        self.chain.wait_summed()
        self.chain.sql(change)
        try:
            status, found = self.check()
        finally:
            self.chain.sql(undo)
        self.assertEqual((status, sorted(d["check"] for d in found)), (5, sorted(checks)), found)
        self.assertEqual(self.check(), (0, []))
        return found

    def test_books_with_value_under_way_are_proven(self):
        self.assertEqual(self.check(), (0, []))
        self.assertEqual(self.held("60010001"),
                         {"0101": (3000, 300), "0102": (2000, 200), "HQ": (3000, 300)})
        self.assertEqual(self.under_way("60010001"), 1100)

    def test_an_account_is_shown_with_the_pool_and_what_is_under_way(self):
        (uuid,), = self.chain.sql("select account from trib.account")
        account = base64.b32encode(bytes.fromhex(uuid.replace("-", ""))).decode()
        shown = self.chain.tribctl("account", "show", account.rstrip("=").lower())
        self.assertEqual({name: shown[name] for name in ("principal", "bonus", "in_transit")},
                         {"principal": 8000, "bonus": 800, "in_transit": 1100})
        self.assertEqual([(h["store"], h["state"], h["principal"]) for h in shown["holdings"]],
                         [("HQ", "held", 3000), ("0101", "held", 3000), ("0102", "held", 2000),
                          ("0102", "in_transit", 1000)])

    def test_a_fen_in_the_pool_is_found(self):
        found = self.assert_found(
            "update trib.holding set principal = principal + 1 where node = 0",
            "update trib.holding set principal = principal - 1 where node = 0", "holding")
        self.assertEqual((found[0]["expected"], found[0]["found"]), ("P3000 B300", "P3001 B300"))
        self.assertIn("store HQ", found[0]["cell"])

    def test_what_was_granted_so_far_is_proven(self):
        found = self.assert_found("update trib.holding set moved = moved + 1 where node = 0",
                                  "update trib.holding set moved = moved - 1 where node = 0",
                                  "holding_moved")
        self.assertEqual((found[0]["expected"], found[0]["found"]), ("3300", "3301"))

    def test_a_fen_under_way_is_found(self):
        self.assert_found("update trib.transit set principal = principal + 1",
                          "update trib.transit set principal = principal - 1", "transit")

    def test_a_grant_that_is_gone_from_the_way_is_found(self):
        self.assert_found("create table trib.kept as select * from trib.transit;"
                          " delete from trib.transit",
                          "insert into trib.transit select * from trib.kept;"
                          " drop table trib.kept", "transit")

    def test_other_terms_than_the_issuers_are_found(self):
        where = f"where node = {self.b.node} and unit = 1"
        self.assert_found(f"update trib.holding set issued_bonus = issued_bonus + 1 {where}",
                          f"update trib.holding set issued_bonus = issued_bonus - 1 {where}",
                          "holding_terms")

    def test_a_receipt_at_another_store_than_its_own_is_found(self):
        self.assert_found("update trib.receipt set holder = 0",
                          f"update trib.receipt set holder = {self.b.node}", "receipt")

    def test_a_pin_that_was_taken_off_is_found(self):
        self.assert_found("update trib.account set has_pin = false",
                          "update trib.account set has_pin = true", "account")
