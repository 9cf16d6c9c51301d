"""CT7: on a counter's lane, sales, quotes and redemptions go by the catalog, and another price needs its right."""

import json
import pathlib

from contract_case import CONTRACT
from counter_case import MANAGER, CounterCase

CATALOG = """sku,name,category,price_yuan,points,on_sale,stores
TEA,乌龙茶,tea,99,,,
TEA,乌龙茶,tea,20,30,,0101
CUP,茶杯,cups,50,,,
CUT,剪发,hair,,,,
OLD,旧款,cups,10,5,no,
"""
RULES = {"name": "counter", "account_types": [{"name": "default"}], "counter": {"catalog": "catalog.csv"},
         "points": [{"id": "points", "points": 1, "per": 100}],
         "packages": [{"id": "cuts", "name": "十次剪发", "uses": 10, "list": 5000, "price": 40000, "min_price": 30000}],
         "promotions": [{"id": "tea", "type": "percentage", "value": 10, "categories": ["tea"]}]}


def line(sku, qty=1000, **more):
    return {"sku": sku, "qty": qty, **more}


class Sales(CounterCase):

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.publish(CATALOG)

    @classmethod
    def publish(cls, catalog):
        folder = pathlib.Path(cls.chain.dir)
        (folder / "catalog.csv").write_text(catalog, "utf-8")
        (folder / "rules.json").write_text(json.dumps(RULES), "ascii")
        cls.chain.publish_rules(str(folder / "rules.json"))
        cls.chain.wait_at_rest()

    def order(self, card, **more):
        return {"order_no": self.number("S"), "card_no": card, **more}

    def test_the_catalog_gives_amounts_and_categories_but_not_to_a_till(self):
        order = self.order(self.card(), lines=[line("TEA", 2000), line("CUP", category="tea"), line("CUT", amount=700)])

        quote, sale = self.manager.expect(200, "POST quotes", order), self.manager.expect(201, "POST sales", order)

        self.assertEqual((quote["payable"], sale["payable"], sale["list_amount"]), (9300, 9300, 9700))
        self.assertEqual([one.get("catalog_amount") for one in quote["lines"]], [4000, 5000, None])
        self.assertEqual(CONTRACT.request_errors(CONTRACT.find("POST", "/v1/sales"), order), [])
        at_till = [self.chain.till("0101", "POST", "/v1/sales", self.order(order["card_no"], lines=[one]))[0]
                   for one in (line("TEA"), line("OLD", amount=1))]
        self.assertEqual(at_till, [400, 201])

    def test_another_amount_needs_the_right_and_the_books_have_both(self):
        card, (_, cashier) = self.card(), self.employee("sell")
        order = self.order(card, lines=[line("CUP", amount=5000), line("TEA", amount=1000)])

        self.assertEqual(cashier.expect(200, "POST quotes", order)["payable"], 5900)
        for refused, param in ((order, "lines[1].amount"), (self.order(card, amount=100), "amount")):
            error = cashier.expect("approval_required", "POST sales", refused)
            self.assertEqual((error["right"], error["param"]), ("change_price", param))
        cashier.expect(201, "POST sales", {**order, **self.approval})

        self.chain.wait_booked()
        rows = self.chain.sql("SELECT sku, category, list_amount, catalog_amount, net, approved_by"
                              f" FROM book.receipt_line WHERE order_no = '{order['order_no']}' ORDER BY line")
        self.assertEqual(rows, [["CUP", "cups", "5000", "5000", "5000", MANAGER],
                                ["TEA", "tea", "1000", "2000", "900", MANAGER]])
        self.assertEqual(self.chain.tribctl_status("books", "check")[0], 0)

    def test_a_counter_cannot_say_that_its_lines_are_priced(self):
        order = self.order(self.card(), lines=[line("TEA")], priced=True)

        self.assertEqual(self.manager.expect("bad_value", "POST sales", order)["param"], "priced")

    def test_a_package_below_its_price_needs_the_right(self):
        card, (_, cashier) = self.number("62000"), self.employee("top_up")
        self.manager.expect(201, "POST cards", {"card_no": card, "member": {"name": "Xu"}})
        whole, cheaper, too_cheap, at_till = (self.order(card, package="cuts", paid=paid, tender="cash")
                                              for paid in (40000, 39999, 29999, 30000))
        before = self.stored()

        error = cashier.expect("approval_required", "POST top-ups", cheaper)
        cashier.expect("bad_value", "POST top-ups", too_cheap)

        self.assertEqual((error["right"], self.stored()), ("change_price", before))
        cashier.expect(201, "POST top-ups", whole)
        cashier.expect(201, "POST top-ups", {**cheaper, **self.approval})
        self.assertEqual(self.chain.till("0101", "POST", "/v1/top-ups", at_till)[0], 201)

    def test_a_bad_line_has_its_message_and_changes_nothing(self):
        card = self.card()
        before = self.stored()

        for sku, code, param, words in (("item", "no_rule", "sku", "no such article"),
                                        ("OLD", "no_rule", "sku", "off sale"),
                                        ("CUT", "missing_field", "amount", "has no price")):
            for call in ("POST quotes", "POST sales"):
                error = self.manager.expect(code, call, self.order(card, lines=[line("TEA"), line(sku)]))

                self.assertEqual(error["param"], f"lines[1].{param}")
                self.assertIn(words, error["message"]["en"])
        self.assertEqual(self.stored(), before)

    def test_a_redemption_costs_the_points_of_its_article(self):
        card, call = self.card(), "POST points/redemptions"
        self.manager.expect(201, "POST sales", self.order(card, lines=[line("CUP")]))

        for code, more in (("no_rule", {"item": "CUP", "points": 1}), ("no_rule", {"item": "OLD"}),
                           ("bad_value", {"item": "TEA", "points": 1})):
            self.manager.expect(code, call, self.order(card, **more))
        redeemed = self.manager.expect(201, call, self.order(card, item="TEA"))

        self.assertEqual(redeemed["balance"]["points"], 20)

    def test_a_retry_is_replayed_after_its_article_has_gone(self):
        order = self.order(self.card(), lines=[line("CUP")])
        sale = self.manager.expect(201, "POST sales", order)
        self.addCleanup(self.publish, CATALOG)
        self.publish(CATALOG.replace("CUP", "MUG"))

        again = self.manager.ask("POST sales", order)[1]

        self.assertEqual((again["txn"], again["replayed"]), (sale["txn"], True))
