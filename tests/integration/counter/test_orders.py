"""The day's list, receipts and quotes of refunds, called as a counter's browser calls them.

With TRIB_COUNTER_DAY=5000, a test makes that many sales and prints how long the list takes."""

import concurrent.futures
import datetime
import json
import os
import pathlib
import time

import pytest

from counter_case import MANAGER, MANAGER_PIN, PIN, WHY, WRONG, CounterCase, CounterChain, Device
from console_case import OneDayChain
from harness import http, wait_until

DAY = int(os.environ.get("TRIB_COUNTER_DAY", 7))
CATALOG = "sku,name,category,price_yuan,points\nTEA,乌龙茶,tea,20,30\nCUP,茶杯,cups,50,\n"
RULES = {"name": "orders", "account_types": [{"name": "default"}], "counter": {"catalog": "catalog.csv"},
         "points": [{"id": "points", "points": 1, "per": 100}],
         "packages": [{"id": "cuts", "name": "十次剪发", "uses": 10, "list": 5000, "price": 40000}],
         "promotions": [{"id": "tea", "type": "percentage", "value": 10, "categories": ["tea"]}]}
LINES = [{"sku": "TEA", "qty": 3000, "staff": MANAGER}, {"sku": "CUP", "qty": 1000}]
QUOTE = "POST refund-quotes"


class OrdersChain(CounterChain, OneDayChain):
    pass


class OrdersCase(CounterCase):
    """`cashier` has only the right `sell`."""

    stores = 1

    @classmethod
    def make_chain(cls):
        return OrdersChain(stores=cls.stores)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        folder = pathlib.Path(cls.chain.dir)
        (folder / "catalog.csv").write_text(CATALOG, "utf-8")
        (folder / "rules.json").write_text(json.dumps(RULES), "ascii")
        cls.chain.publish_rules(str(folder / "rules.json"))
        cls.chain.wait_at_rest()
        cls.cashier = cls().employee("sell")[1]

    def order(self, call, **body):
        return self.manager.expect(201, f"POST {call}", {"order_no": self.number("N"), **body})

    def sale(self, card):
        """Of 104.00: 74.00 from the card, and 30.00 in cash."""
        return self.order("sales", card_no=card, lines=LINES,
                          tenders=[{"type": "stored_value", "amount": 7400}, {"type": "cash", "amount": 3000}])

    def till(self, store, call, **body):
        status, _, answer = self.chain.till(store, "POST", f"/v1/{call}", body)
        self.assertLess(status, 300, answer)
        return answer

    def listed(self, query=""):
        """The rows of all pages."""
        rows, cursor = [], ""
        while cursor is not None:
            page = self.manager.expect(200, f"GET orders?cursor={cursor}&{query}")
            rows, cursor = rows + page["orders"], page.get("next_cursor")
        return rows


class Orders(OrdersCase):

    def test_pages_have_each_order_once_and_the_newest_first(self):
        card = self.card()
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            sold = list(pool.map(lambda no: self.till("0101", "sales", order_no=no, card_no=card, lines=[
                {"sku": "A", "qty": 1000, "amount": 1}, {"sku": "B", "qty": 1000, "amount": 1}])["txn"],
                [self.number("S") for _ in range(DAY)]))

        rows = self.listed(f"limit={min(200, DAY // 2)}")

        newest_first = sorted(sold, key=lambda txn: -int(txn.split("-")[2]))
        self.assertEqual([row["txn"] for row in rows[:DAY]], newest_first)
        self.assertEqual((rows[DAY]["verb"], rows[DAY]["order_no"]), ("top_up", card))
        for query in ("limit=50", "limit=200", "verb=redemption") * ("TRIB_COUNTER_DAY" in os.environ):
            began = time.monotonic()
            self.chain.till("0101", "GET", f"/v1/orders?{query}")
            print(f"{query}: {(time.monotonic() - began) * 1000:.0f} ms")

    def test_the_list_shows_who_paid_how_and_what_became_of_it(self):
        card = self.number("62000")
        self.manager.expect(201, "POST cards", {"card_no": card, "member": {"name": "李娜", "phone": "139" + card[-8:]}})
        top_up = self.order("top-ups", card_no=card, paid=9000, tender="wechat")
        sale, redemption = self.sale(card), self.order("points/redemptions", card_no=card, item="TEA")
        refund = self.cashier.expect(201, "POST refunds", {"order_no": card, "of": {"txn": sale["txn"]}, "amount": 3500,
                                                           **self.approval})
        cancel = self.manager.expect(200, f"POST orders/{redemption['order_no']}/cancel", {"verb": "redemption"})
        self.manager.expect(200, f"POST orders/{card}/cancel", {"verb": "sale"})  # it never arrived

        rows = self.cashier.expect(200, "GET orders?limit=5")["orders"]

        self.assertEqual([(row["txn"], row["verb"], row["amount"], row["refunded"], row["state"],
                           {one["type"]: one["amount"] for one in row["tenders"]}) for row in rows], [
            (cancel["txn"], "cancel", 0, 0, "done", {}),
            (refund["txn"], "refund", 3500, 0, "done", {"stored_value": 500, "cash": 3000}),
            (redemption["txn"], "redemption", 0, 0, "cancelled", {}),
            (sale["txn"], "sale", 10400, 3500, "done", {"stored_value": 7400, "cash": 3000}),
            (top_up["txn"], "top_up", 9000, 0, "done", {"wechat": 9000})])
        self.assertEqual(({row["name"] for row in rows}, rows[1]["approved_by"]), ({"李娜"}, MANAGER))
        self.assertNotIn(card, json.dumps([{**row, "order_no": ""} for row in rows]))
        self.assertEqual([row["txn"] for row in self.listed("verb=refund")[:2]], [cancel["txn"], refund["txn"]])

    def test_orders_need_a_right_and_earlier_days_a_manager(self):
        txn, (_, stock) = self.sale(self.card())["txn"], self.employee("stock", "change_price")
        today = self.cashier.expect(200, "GET orders")["day"]
        before = f"GET orders?day={datetime.date.fromisoformat(today) - datetime.timedelta(1)}"

        for call in (["GET orders"], [f"GET receipts/{txn}"], [QUOTE, {"of": {"txn": txn}}]):
            self.assertEqual(stock.expect("approval_required", *call)["right"], "sell")
        self.assertEqual(self.cashier.expect("approval_required", before)["right"], "manage")
        self.assertEqual(self.manager.expect(200, before)["orders"], [])

    def test_a_cashier_cannot_cancel_the_top_up_that_they_have_just_made(self):
        card, (_, cashier) = self.card(), self.employee("top_up", "refund")
        cashier.expect(201, "POST top-ups", {"order_no": f"T{card}", "card_no": card, "paid": 900, "tender": "cash"})
        cancel = f"POST orders/T{card}/cancel"

        error = cashier.expect("approval_required", cancel, {"verb": "top_up"})

        self.assertEqual(error["right"], "manage")
        self.assertTrue(cashier.expect(200, cancel, {"verb": "top_up", **self.approval})["reversed"])

    def test_bad_input_is_named(self):
        for call, code, param in (("orders?day=today", "bad_value", "day"), ("orders?verb=x", "bad_value", "verb"),
                                  ("orders?cursor=7", "bad_value", "cursor"), ("orders?limit=0", "bad_value", "limit"),
                                  ("orders?page=2", "unknown_field", "page"), ("receipts/7", "bad_value", "txn")):
            self.assertEqual(self.cashier.expect(code, f"GET {call}")["param"], param)
        self.card()
        for txn in ("0101-1-1", "0101-1-99999", "0101-2-2", "0102-1-2", "HQ-0-1"):  # the first opens a card
            self.cashier.expect("unknown_order", f"GET receipts/{txn}")

    def test_a_quote_says_what_the_refund_does_and_the_receipt_shows_it(self):
        txn = self.sale(self.card())["txn"]
        asked = {"order_no": self.number("R"), "of": {"txn": txn}, "lines": [{"line": 1, "qty": 2000}]}
        before = self.stored()

        quote = self.cashier.expect(200, QUOTE, asked, Idempotency_Key=txn)
        self.cashier.expect("refund_exceeds_sale", QUOTE, {"of": {"txn": txn}, "amount": 10401}, Idempotency_Key=txn)

        self.assertEqual((quote["amount"], quote["paid_out"], self.stored()),
                         (3600, [{"tender": "cash", "amount": 3000}], before))
        self.cashier.expect("approval_required", "POST refunds", asked)
        refund = self.manager.expect(201, "POST refunds", asked, Idempotency_Key=txn)
        self.assertEqual(quote, {name: refund[name] for name in quote})
        lines = self.cashier.expect(200, f"GET receipts/{txn}")["lines"]
        self.assertEqual([(one["sku"], one["qty"], one["net"], one["returned_qty"], one["returned_amount"])
                          for one in lines], [("TEA", 3000, 5400, 2000, 3600), ("CUP", 1000, 5000, 0, 0)])
        self.assertEqual([one.get("staff") for one in lines], [MANAGER, None])
        self.assertEqual(self.cashier.expect(200, f"GET receipts/{refund['txn']}")["of"], txn)

    def test_a_walk_in_sale_is_listed_and_quoted_without_an_account(self):
        txn = self.order("sales", walk_in=True, lines=LINES[1:], tenders=[{"type": "cash", "amount": 5000}])["txn"]

        quote = self.cashier.expect(200, QUOTE, {"of": {"txn": txn}, "amount": 900})
        self.order("refunds", of={"txn": txn}, amount=900)

        self.assertEqual(quote["paid_out"], [{"tender": "cash", "amount": 900}])
        rows = self.cashier.expect(200, "GET orders?limit=2")["orders"]
        self.assertEqual([(row["verb"], row["walk_in"]) for row in rows], [("refund", True), ("sale", True)])
        receipt = self.cashier.expect(200, f"GET receipts/{txn}")
        self.assertEqual((receipt["refunded"], "account" in receipt), (900, False))

    def test_a_quote_needs_no_shift(self):
        txn, device = self.sale(self.card())["txn"], self.device()
        device.sign_in(MANAGER, MANAGER_PIN)

        self.assertEqual(device.expect(200, QUOTE, {"of": {"txn": txn}})["amount"], 10400)

    def test_a_package_s_quote_has_both_causes_and_lets_no_cashier_try_a_pin(self):
        card = self.number("62000")
        self.manager.expect(201, "POST cards", {"card_no": card, "pin": PIN})
        of = {"of": {"txn": self.order("top-ups", card_no=card, package="cuts", paid=40000, tender="cash")["txn"]}}
        self.order("sales", card_no=card, package="cuts", uses=3, pin=PIN)
        before = self.stored()

        quote = self.cashier.expect(200, QUOTE, of)
        errors = [self.cashier.expect("approval_required", QUOTE, {**of, "card_no": card, "pin": pin})
                  for pin in (PIN, WRONG)]

        self.assertEqual((quote["by_cause"], quote["uses_taken"], quote["uses"]),
                         ({"customer": 25000, "merchant": 28000}, 3, 7))
        self.assertEqual(([error["right"] for error in errors], self.stored()), (["manage"] * 2, before))
        self.manager.expect("missing_field", "POST refunds", {"order_no": card, **of})
        self.assertEqual(self.order("refunds", **of, cause="merchant", card_no=card, pin=PIN)["amount"], 28000)


@pytest.mark.slow
class Elsewhere(OrdersCase):
    stores = 2

    def test_another_store_s_receipt_is_fetched_only_with_the_right(self):
        card = self.number("62000")
        self.till("0102", "cards", card_no=card)
        txn = self.till("0102", "sales", order_no=card, card_no=card, lines=[{"sku": "A", "qty": 1000, "amount": 900}],
                        tenders=[{"type": "cash", "amount": 900}])["txn"]
        self.chain.wait_booked()
        asked = {"of": {"txn": txn}, "amount": 400}

        self.assertEqual(self.cashier.expect("approval_required", QUOTE, asked)["right"], "refund")
        self.cashier.expect("unknown_order", f"GET receipts/{txn}")
        wait_until(lambda: self.cashier.ask(QUOTE, {**asked, **self.approval})[0] == 200)

        self.assertEqual(self.cashier.expect(200, QUOTE, asked)["paid_out"], [{"tender": "cash", "amount": 400}])
        self.assertNotIn("sku", self.cashier.expect(200, f"GET receipts/{txn}")["lines"][0])
        refund = self.order("refunds", **asked)
        self.assertEqual(self.cashier.expect(200, f"GET receipts/{refund['txn']}")["of"], txn)

    def test_a_quote_counts_what_hq_keeps_of_a_top_up_but_only_for_a_manager(self):
        card = self.number("62000")
        self.manager.expect(201, "POST cards", {"card_no": card, "member": {"phone": "139" + card[-8:]}})
        of = {"of": {"txn": self.order("top-ups", card_no=card, paid=300000, tender="cash")["txn"]}}
        wait_until(lambda: self.manager.expect(200, "POST cards/search", {"card_no": card})
                   ["accounts"][0]["available_here"]["principal"] < 300000)
        self.chain.wait_booked()

        self.assertEqual(self.cashier.expect("approval_required", QUOTE, of)["right"], "manage")
        url = self.host["url"]
        code = http(url + "/v1/lanes/pair", "POST", self.host["admin_token"], {"lane": 90})[2]["code"]
        till = http(url + "/v1/pair", "POST", None, {"code": code})[2]["token"]
        self.assertEqual(http(url + "/v1/refund-quotes", "POST", till, of)[2]["error"]["code"], "forbidden")
        quote = self.cashier.expect(200, QUOTE, {**of, **self.approval})

        self.assertEqual(quote["by_cause"], {"customer": 300000, "merchant": 300000})
        self.assertEqual(self.order("refunds", **of, amount=300000, card_no=card)["amount"], 300000)

    def test_value_that_hq_has_issued_is_quoted_with_the_pin(self):
        self.chain.set_quota("refilled", 0)  # so the value stays in the pool
        self.addCleanup(self.chain.set_quota, "refilled", "default")
        card = self.number("62000")
        account = self.manager.expect(201, "POST cards", {"card_no": card, "pin": PIN})["account"]
        self.chain.wait_booked()
        self.chain.tribctl("account", "adjust", account, "--principal", "30.00", *WHY)
        lot = wait_until(lambda: [one["txn"] for one in self.manager.expect(200, f"GET accounts/{account}/activities")
                                  ["activities"] if one["kind"] == "issued"])[0]
        of = {"of": {"txn": lot}}

        self.assertEqual(self.cashier.expect(200, f"GET receipts/{lot}")["amount"], 3000)
        self.manager.expect("pin_required", QUOTE, of)
        self.assertEqual(self.manager.expect(200, QUOTE, {**of, "card_no": card, "pin": PIN})["amount"], 3000)


@pytest.mark.slow
class NewHost(OrdersCase):

    def test_it_lists_and_refunds_the_orders_of_the_earlier_host(self):
        card = self.card()
        old = self.sale(card)["txn"]
        self.chain.wait_booked()
        self.chain.replace("0101")
        self.manager = Device(self.chain.store("0101"))
        self.manager.expect(201, "POST pair",
                            {"code": self.chain.staff("code", "0101", MANAGER)["code"], "pin": MANAGER_PIN})
        wait_until(lambda: self.manager.ask(f"GET receipts/{old}")[0] == 200)
        asked = {"of": {"txn": old}, "lines": [{"line": 1, "qty": 1000}]}

        self.assertTrue(self.manager.expect(200, f"GET receipts/{old}")["elsewhere"])
        wait_until(lambda: self.manager.ask(QUOTE, asked)[0] == 200)
        self.order("refunds", **asked, to="stored_value")

        line = self.manager.expect(200, f"GET receipts/{old}")["lines"][0]
        self.assertEqual((line["sku"], line["returned_qty"]), ("TEA", 1000))
        self.assertEqual([row["verb"] for row in self.listed("limit=1")], ["refund", "sale", "top_up"])
