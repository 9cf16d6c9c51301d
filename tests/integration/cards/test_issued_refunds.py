"""Principal that no till has taken can be paid back too: imported money, and HQ's adjustments. Real stores list it in
an account's activities, and refund it like a top-up."""

import pytest

from cards_case import TODAY, CardsCase
from harness import http, wait_until
from incarnations_case import REASON

PIN = "730194"


@pytest.mark.slow
class IssuedLots(CardsCase):
    def imported(self, principal=30000, bonus=5000, **more):
        """The number of a new card of this test's store, imported with so much."""
        row = {"card_no": self.number(), "store": self.code, "principal": principal, "bonus": bonus, **more}
        self.take(row)
        return row["card_no"]

    def activities(self, host, card, query=""):
        return self.ask(host, "GET", f"accounts/{self.seen(host, card)['account']}/activities{query}")[1]

    def issued(self, host, card):
        """The card's newest activity of the kind `issued`."""
        return next(x for x in self.activities(host, card)["activities"] if x["kind"] == "issued")

    def adjust(self, card, fen):
        self.hq(f"accounts/{self.account(card)}/adjust", 202, principal=fen)

    def settled(self):
        """{(debtor, creditor): fen} of this test's store."""
        self.chain.wait_booked()
        return {(debtor, creditor): int(fen) for debtor, creditor, fen in self.chain.sql(
            f"SELECT debtor, creditor, sum(net) FROM book.settlement WHERE '{self.code}' IN (debtor, creditor)"
            " GROUP BY 1, 2 HAVING sum(net) <> 0")}

    @pytest.mark.quick
    def test_the_card_s_store_pays_back_what_is_left_of_imported_money_once(self):
        card = self.imported(points=40)
        sale, lot = self.sell(self.other, card, 7000), self.issued(self.host, card)
        self.assertEqual((lot["amount"], lot["principal"], lot["bonus"]), (30000, 30000, 5000))
        self.assertEqual(self.issued(self.other, card), lot)
        error = self.refund(self.other, lot, "insufficient_here", card_no=card)["error"]
        self.assertIn(self.code, error["message"]["en"])
        self.wait_for(self.other)

        refund = self.refund(self.host, lot, card_no=card)

        self.assertEqual((refund["used"], refund["paid_out"]), (7000, [{"tender": "cash", "amount": 23000}]))
        self.assertEqual(self.settled(), {(self.code, "0201"): 7000})
        self.refund(self.host, lot, "refund_exceeds_sale", card_no=card)
        self.refund(self.other, sale)
        self.wait_for(self.other)
        self.assertEqual(self.refund(self.host, lot, card_no=card)["amount"], 7000)
        self.call(self.host, f"orders/{refund['order_no']}/cancel", "order_conflict", verb="refund")
        self.wait_balance(self.account(card), 0, 0, 40)
        self.assertEqual(self.chain.sql(
            "SELECT sum(q.total) FROM trib.store s, LATERAL (SELECT DISTINCT business_day FROM trib.day_total"
            " WHERE store = s.store) d, trib.quota_totals(s.store, d.business_day) q"
            f" WHERE s.code = '{self.code}' AND q.quota = 'paid_out'"), [["30000"]])
        self.prove()

    def test_it_needs_a_manager_the_card_and_its_pin_and_no_block(self):
        card, other_card = self.booked_card(self.host, 100, pin=PIN), self.booked_card(self.host, 100)
        self.take({"card_no": card, "store": self.code, "principal": 9000})
        lot = self.issued(self.host, card)
        code = self.chain.tribctl("lane", "pair", "--lane", "9", node=self.host)["code"]
        cashier = {**self.host, "token": http(self.host["url"] + "/v1/pair", "POST", body={"code": code})[2]["token"]}

        self.refund(cashier, lot, "forbidden", card_no=card, pin=PIN)
        self.refund(self.host, lot, "missing_field")
        self.refund(self.host, lot, "bad_value", card_no=other_card)
        self.refund(self.host, lot, "pin_required", card_no=card)
        self.refund(self.host, lot, "pin_wrong", card_no=card, pin="000000")
        self.refund(self.host, {"txn": "HQ-0-4000000000"}, "unknown_order", card_no=card, pin=PIN)

        refund = self.refund(self.host, lot, card_no=card, pin=PIN)
        self.call(self.host, f"orders/{refund['order_no']}/cancel", 200, verb="refund")
        self.call(self.host, "cards/block", 200, card_no=card)
        self.refund(self.host, lot, "card_blocked", card_no=card, pin=PIN)
        self.assertEqual(refund["amount"], 9000)
        self.wait_balance(self.account(card), 9100)
        self.prove("opened_before_import")

    def test_any_store_pays_back_an_adjustment_and_hq_owes_it(self):
        card = self.booked_card(self.other, 100)
        self.adjust(card, 2500)

        refund = self.refund(self.host, self.issued(self.host, card), card_no=card)

        self.assertEqual((refund["amount"], self.settled()), (2500, {("HQ", self.code): 2500}))
        self.prove()

    def test_what_an_adjustment_removed_counts_as_never_issued(self):
        for change, cause, paid_out in (({"bonus": -10000}, "customer", 8000), ({"bonus": -10000}, "merchant", 8000),
                                        ({"principal": -6000, "bonus": -6000}, "customer", 2000),
                                        ({"principal": -6000, "bonus": -6000}, "merchant", 3000),
                                        ({"principal": -6000}, "merchant", 3429)):
            with self.subTest(change=change, cause=cause):
                card = self.imported(10000, 10000)
                account = self.account(card)
                self.hq(f"accounts/{account}/adjust", 202, **change)
                self.wait_balance(account, 10000 + change.get("principal", 0), 10000 + change.get("bonus", 0))
                self.sell(self.host, card, 2000)

                refund = self.refund(self.host, self.issued(self.host, card), card_no=card, cause=cause)

                self.assertEqual(refund["amount"], paid_out)
        self.prove()

    def test_money_that_went_back_to_the_old_system_is_not_paid_out_here(self):
        card = self.imported(10000, 10000)
        account, sale, lot = self.account(card), self.sell(self.host, card, 2000), self.issued(self.host, card)
        self.wait_for(self.host)
        self.hq(f"imports/{self.code}/back")
        self.wait_balance(account, 0, 0)
        self.chain.wait_at_rest(self.host)
        self.refund(self.host, lot, "bad_value", card_no=card)
        row = {"card_no": card, "store": self.code, "principal": 9000, "bonus": 9000}
        # HQ refuses the row as `still_held` until the store has returned the sale's points too.
        wait_until(lambda: self.take(row, again=True)[0]["state"] == "taken", what="the second import")
        self.chain.wait_at_rest(self.host)
        self.refund(self.host, lot, "refund_exceeds_sale", card_no=card)
        self.refund(self.host, sale)

        amounts = [self.refund(self.host, x, card_no=card)["amount"] for x in (lot, self.issued(self.host, card))]

        self.assertEqual(amounts, [1000, 9000])
        self.prove()

    def test_an_offline_store_pays_nothing_while_the_pool_holds_a_part(self):
        held, pooled = self.imported(150000, 0, last_used=TODAY), self.imported()
        self.chain.wait_at_rest(self.host)
        pooled_lot = self.issued(self.host, pooled)
        self.cut(self.host)
        lot = self.issued(self.host, held)

        self.refund(self.host, lot, "insufficient_here", card_no=held)
        self.refund(self.host, pooled_lot, "insufficient_here", card_no=pooled)
        self.heal(self.host)

        self.assertEqual(self.refund(self.host, lot, card_no=held)["amount"], 150000)
        self.prove()

    def split(self):
        """A card of no store, with a lot of 1000. The other store has sold for 900. Each store has sold for 50 and
        refunded that, this one while it was offline. It has then refunded the lot, of which it knew no other part.
        Returns the card, the lot, the sale of 900 and the lot's refund."""
        card = self.number()
        self.take({"card_no": card, "principal": 1000})
        small = self.sell(self.host, card, 50)
        sale, last = self.sell(self.other, card, 900), self.sell(self.other, card, 50)
        self.wait_for(self.other)
        lot = self.issued(self.host, card)
        self.cut(self.host)
        self.refund(self.other, last)
        self.refund(self.host, small)
        return card, lot, sale, self.refund(self.host, lot, card_no=card)

    def test_goods_come_back_in_full_after_two_stores_refunded_the_lot_unknown_to_each_other(self):
        card, lot, sale, first = self.split()
        second = self.refund(self.other, lot, card_no=card)
        self.heal(self.host)
        self.issued(self.other, card)

        self.refund(self.other, sale)

        self.assertEqual((first["amount"], second["amount"]), (50, 50))
        self.wait_balance(self.account(card), 900)
        self.prove()

    def test_a_refund_that_is_cancelled_after_another_store_s_refund_does_not_unspend_the_lot(self):
        card, lot, _, first = self.split()
        self.heal(self.host)
        self.cut(self.host)
        self.refund(self.other, lot, card_no=card)
        self.wait_for(self.other)
        self.call(self.host, f"orders/{first['order_no']}/cancel", 200, verb="refund")
        self.heal(self.host)

        again = self.refund(self.host, lot, card_no=card)

        self.assertEqual((again["amount"], again["used"]), (50, 900))
        self.prove()

    def test_pages_of_activities_have_each_lot_once_in_the_order_of_time(self):
        card = self.imported()
        self.sell(self.host, card, 100)
        self.adjust(card, 200)
        self.adjust(card, 300)
        whole = self.activities(self.host, card)["activities"]

        pages = [self.activities(self.host, card, "?limit=1")]
        while "next_cursor" in pages[-1]:
            pages.append(self.activities(self.host, card, f"?limit=1&cursor={pages[-1]['next_cursor']}"))

        self.assertEqual([(x["kind"], x["amount"]) for x in whole],
                         [("issued", 300), ("issued", 200), ("sale", 100), ("issued", 30000)])
        self.assertEqual([page["activities"][0]["txn"] for page in pages], [x["txn"] for x in whole])

    def test_the_successor_of_a_closed_store_pays_it_back(self):
        card = self.imported(4000, 0)
        self.chain.tribctl("store", "close", self.code, "--yes", "--home", "0201", *REASON)
        self.wait_incarnations(("ended", 0))

        refund = self.refund(self.other, self.issued(self.other, card), card_no=card)

        self.assertEqual((refund["amount"], self.settled()), (4000, {(self.code, "0201"): 4000}))
        self.prove()
