"""Today, the reports, Day close and the profit agree after each way of refunding, and each figure has one basis.

Stores a and b sell. Each test ends by comparing all pages, before and after the worker has summed Today's slots."""

import pathlib

import pytest

from harness import wait_until
from incarnations_case import REASON
from page_figures import differences, read_figures
from test_packages import RULES
from test_support_refunds import PLAN, RefundCase, cash
from tier_rules import publish

CATALOG = """sku,name,category,price_yuan,cost_yuan,stocked,service
CAKE,蛋糕,food,113,50,yes,
TEA,茶,food,22.60,5,,
CUT,剪发,hair,56.50,10,,yes
"""


def line(sku, pieces=1):
    return {"sku": sku, "qty": 1000 * pieces, "amount": pieces * {"CAKE": 11300, "TEA": 2260, "CUT": 5650}[sku]}


class Pages(RefundCase):
    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(cls.new_chain())
        pathlib.Path(cls.chain.dir, "catalog.csv").write_text(CATALOG, "utf-8")
        publish(cls.chain, {**RULES, "tiers": [{"name": "gold"}], "memberships": [PLAN],
                            "counter": {"catalog": "catalog.csv"}})
        cls.month = cls.chain.sql("SELECT to_char(trib.chain_today(), 'YYYY-MM')")[0][0]
        cls.chain.tribctl("vat", "set", cls.month, "default", "13", *REASON)

    def tearDown(self):
        for _ in range(2):
            self.assertEqual(differences(self.figures()), {})
            self.chain.sql("SELECT trib.sum_slots()")
        super().tearDown()

    def get(self, path):
        return self.at_hq("GET", path)

    def figures(self):
        self.chain.wait_booked()
        return wait_until(lambda: read_figures(self.get), what="reports that lack nothing")

    def totals(self):
        """The stores' refunds on Today, what they have refunded themselves, the margin, and the profit; in fen."""
        figures = self.figures()
        return [*(figures[f"refunds of {code}"]["Today"] for code in ("0101", "0102")),
                *(sum(day["refunds"] for day in item["days"]) for item in self.get("days?state=all")["items"]),
                self.get("reports/sales")["total"].get("margin", 0), self.get("reports/result")["total"]["profit"]]

    def change_since(self, before):
        return [now - then for now, then in zip(self.totals(), before)]

    def sell_lines(self, *lines):
        card = self.booked_card(self.a, 100)
        sale = self.order(self.a, "sales", card_no=card, lines=lines, tenders=cash(sum(x["amount"] for x in lines)))
        self.chain.wait_booked()
        return sale

    def test_the_margin_is_without_vat_and_support_s_refund_returns_no_cost(self):
        before = self.totals()
        sale = self.sell_lines(line("CAKE"))
        sold = self.change_since(before)

        self.by_support(sale, 11300)

        self.assertEqual((sold, self.change_since(before)), ([0, 0, 0, 0, 5000, 5000], [11300, 0, 0, 0, -5000, -5000]))

    @pytest.mark.slow
    def test_support_refunds_the_lines_that_it_chooses(self):
        before, sale = self.totals(), self.sell_lines(line("CAKE"), line("TEA", 3))
        path = f"transactions/{sale['txn']}/refund"

        for lines, code in (([{"line": 3, "qty": 1000}], "bad_value"), ([{"line": 2, "qty": 500}], "bad_value"),
                            ([{"line": 2, "qty": 4000}], "refund_exceeds_sale")):
            self.hq(path, code, lines=lines)
        self.hq(path, "bad_value")
        self.hq(path, "bad_value", amount=2260, lines=[{"line": 2, "qty": 1000}])
        done = self.hq(path, 202, lines=[{"line": 2, "qty": 2000}])

        self.assertEqual([[(x["sku"], x["qty"], x["net"]) for x in one["lines"]] for one in (done, self.preview(sale))],
                         [[("TEA", 2000, 4520)], [("CAKE", 1000, 11300), ("TEA", 1000, 2260)]])
        self.assertEqual(self.change_since(before), [4520, 0, 0, 0, 5500, 5500])

    @pytest.mark.slow
    def test_a_till_returns_the_cost_only_with_the_goods(self):
        before, sales = self.totals(), [self.sell_lines(line("TEA")) for _ in range(3)]

        self.refund(self.a, sales[0], amount=2260)
        self.refund(self.a, sales[1], restock=False)
        self.refund(self.b, sales[2])

        self.assertEqual(self.change_since(before), [4520, 2260, 4520, 2260, -1000, -1000])

    def revenue(self):
        self.chain.wait_booked()
        return [int(self.chain.sql("SELECT coalesce(sum(credit - debit), 0) FROM book.trial_balance"
                                   f" WHERE ledger_account = 'revenue({code})'")[0][0]) for code in ("0101", "0102")]

    def test_a_haircut_that_is_refunded_elsewhere_lowers_the_seller_s_revenue(self):
        before, revenue, debts = self.totals(), self.revenue(), self.debts()
        sale = self.sell_lines(line("CUT", 2), line("TEA"))

        undone = self.refund(self.b, sale, lines=[{"line": 1, "qty": 1000}])
        self.call(self.b, f"orders/{undone['order_no']}/cancel", 200, verb="refund")
        self.refund(self.b, sale, lines=[{"line": 1, "qty": 1000}])
        self.refund(self.b, sale, lines=[{"line": 1, "qty": 1000}], to="stored_value")
        self.refund(self.b, sale)

        self.assertEqual([now - then for now, then in zip(self.revenue(), revenue)], [2260, -2260])
        self.assertEqual(self.debts_since(debts), {("0101", "0102"): 11300})
        self.assertEqual(self.change_since(before), [11300, 2260, 0, 13560, -2000, -2000])

    def test_services_and_goods_are_refunded_apart_elsewhere_and_the_seller_loses_only_services(self):
        revenue = self.revenue()
        sale, own, later = (self.sell_lines(line("CUT"), line("CAKE")) for _ in range(3))

        refusal = self.refund(self.b, sale, "bad_value")
        self.refund(self.b, sale, "bad_value", lines=[{"line": 1, "qty": 1000}, {"line": 2, "qty": 1000}])
        self.refund(self.b, sale, amount=300)  # 100 of the haircut, and 200 of the cake
        self.refund(self.b, sale, lines=[{"line": 1, "qty": 1000}])
        self.refund(self.b, sale, amount=11099)
        self.refund(self.b, sale)
        self.refund(self.a, own)
        self.refund(self.b, later, lines=[{"line": 2, "qty": 1000}])
        self.refund(self.b, later, amount=50)  # only the haircut is left

        self.assertIn("two refunds", refusal["error"]["detail"])
        self.assertEqual([now - then for now, then in zip(self.revenue(), revenue)], [11400 + 16900, -11400 - 11300])

    def test_b43_each_refund_of_a_service_leaves_less_that_others_can_charge_to_the_seller(self):
        sale = self.order(self.a, "sales", card_no=self.booked_card(self.a, 100), lines=[line("CUT", 4), line("CAKE")],
                          manual_off=3390, tenders=cash(30510))
        one = [{"line": 1, "qty": 1000}]

        undone = self.refund(self.a, sale, lines=one)
        self.call(self.a, f"orders/{undone['order_no']}/cancel", 200, verb="refund")
        self.refund(self.a, sale, lines=[*one, {"line": 2, "qty": 1000}])
        self.refund(self.b, sale, lines=one)
        self.chain.wait_at_rest()
        self.hq(f"transactions/{sale['txn']}/refund", 202, lines=one)
        self.chain.wait_booked()

        self.assertEqual(self.chain.sql("SELECT fen, principal FROM trib.put_back"
                                        f" WHERE lot = 0 AND seq = {sale['txn'].rpartition('-')[2]}"),
                         [[str(3 * 5085), str(3 * 565 + 1130)]])  # with the cake's discount

    @pytest.mark.slow
    def test_services_count_for_the_seller_and_cancellations_are_no_refunds(self):
        before, (card, _) = self.totals(), self.bought()
        sales = [self.use(self.a, card) for _ in range(3)]
        membership = self.order(self.a, "sales", card_no=card, membership=PLAN["id"], tenders=cash(PLAN["price"]))
        top_up = self.top_up(self.b, card, 3000)
        walk_in = self.order(self.b, "sales", walk_in=True, amount=700, tenders=cash(700))
        self.chain.wait_booked()

        undone = [self.refund(self.b, sale) for sale in sales[:2]][1]
        ended = self.refund(self.b, membership)["amount"]
        for host, order, verb in ((self.b, undone, "refund"), (self.a, sales[2], "sale"), (self.b, top_up, "top_up"),
                                  (self.b, walk_in, "sale")):
            proof = {} if order is walk_in else {"card_no": card}
            self.call(host, f"orders/{order['order_no']}/cancel", 200, verb=verb, **proof)

        self.assertEqual(self.change_since(before)[:4], [8000 + ended, 0, 0, 8000 + ended])

    @pytest.mark.slow
    def test_what_hq_pays_out_counts_for_the_issuer_and_a_package_onto_the_card_for_nobody(self):
        before, (card, sold), closed = self.totals(), self.bought(), self.booked_card(self.b, 4000)
        self.hq(f"accounts/{self.account(closed)}/adjust", 202, principal=500)

        self.cancel(card, sold, 79900)
        self.hq(f"accounts/{self.account(closed)}/close", 202, cause="customer", expected_amount=4500, to="bank_card")

        self.assertEqual(self.change_since(before)[:4], [0, 4000, 0, 0])
