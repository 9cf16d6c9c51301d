"""A web shop prices its own lines, refunds a tender of its choice (T6), and cancels charges that have no order.

Two stores in two regions, whose rules take 20.00 off from 150.00 on at HQ's cost. The books are checked at the end."""

import json
import pathlib
import sqlite3
import unittest

from contract_case import CONTRACT
from harness import Chain, Numbered, http, wait_until
from tills import Card, Lane

HOME, AWAY = "0101", "0201"
RULES = {"name": "shop", "account_types": [{"name": "default"}], "points": [{"id": "points", "points": 1, "per": 100}],
         "tiers": [{"name": "gold"}],
         "memberships": [{"id": "club", "name": "Club", "tier": "gold", "months": 1, "price": 10000,
                          "includes": [{"sku": "CUP", "per_day": 1}]}],
         "promotions": [{"id": "from-150", "type": "fixed", "steps": [{"min": 15000, "value": 2000}],
                         "bearer": {"hq": 100}}]}
CUPS = [{"sku": "CUP", "qty": 4000, "amount": 20000}]
MIXED = [{"type": "stored_value", "amount": 6000}, {"type": "wechat", "amount": 4000}]


def shares(refund):
    """What the card gets, and what the till pays out."""
    return refund["restored"]["principal"], {one["tender"]: one["amount"] for one in refund["paid_out"]}


class OtherTills(Numbered, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=2, regions=2))
        cls.lanes = {}
        for code in (HOME, AWAY):
            cls.lanes[code] = Lane(cls.chain.store(code)["url"], cls.chain.store(code)["token"])
            cls.addClassCleanup(cls.lanes[code].close)
        path = pathlib.Path(cls.chain.dir, "rules.json")
        path.write_text(json.dumps(RULES), "ascii")
        cls.chain.publish_rules(str(path))
        cls.chain.set_quota("queued", 200000)
        cls.chain.wait_at_rest()

    def setUp(self):
        self.card = Card(self.lanes[HOME], f"6100{next(self.numbers):04d}", member={"name": "Xu"})
        self.card.top_up(50000)

    def prove(self):
        self.chain.wait_at_rest(with_reports=True)
        self.assertEqual(self.chain.sql("SELECT count(*) FROM trib.quarantine"), [["0"]])
        status, output = self.chain.tribctl_status("books", "check", "--full")
        self.assertEqual(status, 0, output)

    def post(self, expected, path, store=HOME, **body):
        """`expected` is a status, or the code of the error that is returned."""
        answer = self.lanes[store].post(f"/v1/{path}", body)
        self.assertEqual(answer.code or answer.status, expected, answer)
        if not answer.code:
            self.assertEqual(CONTRACT.request_errors(CONTRACT.find("POST", f"/v1/{path}"), body), [])
        return answer.body.get("error", answer.body)

    def sell(self, expected=201, **more):
        return self.post(expected, "sales", **{"order_no": self.card.order_no(), "card_no": self.card.no, **more})

    def refund(self, sale, expected=201, **more):
        return self.post(expected, "refunds", **{"order_no": self.card.order_no(), "of": {"txn": sale["txn"]}, **more})

    def borne_by_hq(self):
        self.chain.wait_at_rest(with_reports=True)
        return int(self.chain.sql("SELECT coalesce(sum(amount), 0) FROM book.discount WHERE bearer = 'HQ'")[0][0])

    def test_case_10_priced_lines_cost_200_with_points_and_without_a_subsidy(self):
        before = self.borne_by_hq()

        refused = self.sell("payable_changed", lines=CUPS, expected_payable=20000)
        sale = self.sell(lines=CUPS, expected_payable=20000, priced=True)
        refund = self.refund(sale, lines=[{"line": 1, "qty": 1000}])

        self.assertEqual((refused["payable"], sale["payable"], sale["discounts"], sale["points_earned"]),
                         (18000, 20000, [], 200))
        self.assertEqual((shares(refund), self.borne_by_hq()), ((5000, {}), before))
        self.assertEqual(self.chain.sql("SELECT sku, net FROM book.receipt_line"
                                        f" WHERE order_no = '{sale['order_no']}'"), [["CUP", "20000"]])
        self.sell("order_conflict", order_no=sale["order_no"], lines=CUPS, expected_payable=20000)
        self.sell(lines=CUPS)
        self.assertEqual(self.borne_by_hq(), before + 2000)
        self.prove()

    def test_no_coupon_and_no_membership_lowers_priced_lines(self):
        self.sell(membership="club")

        refused = self.sell("bad_value", lines=CUPS, priced=True, coupons=["any"])
        priced, usual = self.sell(lines=CUPS, priced=True), self.sell(lines=CUPS)

        self.assertEqual((refused["param"], priced["payable"], usual["list_amount"]), ("priced", 20000, 15000))

    def test_a_queued_order_stays_priced(self):
        before = self.borne_by_hq()
        wait_until(lambda: self.lanes[AWAY].get("/v1/queued-orders").body["queued"]["enabled"])
        self.post(200, "cards/search", store=AWAY, card_no=self.card.no)

        with self.chain.offline(self.chain.store(AWAY)):
            order = self.sell(202, store=AWAY, lines=CUPS, priced=True, queue=True)
        wait_until(lambda: self.lanes[AWAY].get(f"/v1/orders/{order['order_no']}").body["orders"][0]["state"] == "done")

        self.assertEqual((self.borne_by_hq(), self.card.held()[0]), (before, 30000))

    def test_case_11_the_card_gets_30_and_40_stay_refundable_by_wechat(self):
        sale = self.sell(amount=10000, tenders=MIXED)

        quote = self.post(200, "refund-quotes", of={"txn": sale["txn"]}, amount=3000, tender="stored_value")
        first = self.refund(sale, amount=3000, tender="stored_value")
        too_much = self.refund(sale, "refund_exceeds_sale", amount=4001, tender="wechat")
        second, rest = self.refund(sale, tender="wechat"), self.refund(sale)

        self.assertEqual([shares(one) for one in (quote, first, second, rest)],
                         [(3000, {}), (3000, {}), (0, {"wechat": 4000}), (3000, {})])
        self.assertEqual((too_much["rest"], "lines" in first, self.card.held()[:3]), (4000, False, (50000, 0, 0)))
        self.refund(sale, "order_conflict", order_no=first["order_no"], amount=3000)
        self.prove()

    def test_stored_value_never_comes_back_as_cash(self):
        by_card, mixed = self.sell(amount=10000), self.sell(lines=CUPS, priced=True, tenders=[
            {"type": "stored_value", "amount": 16000}, {"type": "cash", "amount": 4000}])

        self.refund(mixed, amount=2500, tender="cash", to="stored_value")
        refused = [self.refund(by_card, "refund_exceeds_sale", tender="cash"),
                   self.refund(by_card, "refund_exceeds_sale", tender="cash", amount=1),
                   self.refund(mixed, "refund_exceeds_sale", tender="cash", amount=1501),
                   self.refund(mixed, "refund_exceeds_sale", tender="cash", lines=[{"line": 1, "qty": 1000}])]

        self.assertEqual([one["rest"] for one in refused], [0, 0, 1500, 1500])

    def test_the_tenders_figures_follow_the_receipt_through_cancels_stores_and_an_outage(self):
        for what in ({"amount": 10000}, {"lines": [{"sku": "TEA", "qty": 2000, "amount": 10000}]}):
            sale = self.sell(tenders=MIXED, **what)
            with self.chain.offline(self.chain.store(HOME)):
                self.refund(sale, amount=5000, tender="stored_value")
                mistaken = self.refund(sale, amount=1000, tender="stored_value")
                self.post(200, f"orders/{mistaken['order_no']}/cancel", verb="refund")
            self.chain.wait_at_rest()

            refused = self.refund(sale, "refund_exceeds_sale", store=AWAY, amount=1001, tender="stored_value")
            away = self.refund(sale, store=AWAY, amount=2500)
            self.post(200, f"orders/{sale['order_no']}/cancel", verb="sale")

            self.assertEqual((refused["rest"], shares(away)), (1000, (0, {"wechat": 2500})))
            self.chain.wait_at_rest()
            self.assertEqual(self.card.held()[0], 50000)
        self.prove()

    def test_support_refunds_only_what_the_tenders_still_lack(self):
        sale, hq = self.sell(amount=10000, tenders=MIXED), self.chain.hq()
        self.refund(sale, amount=5000, tender="stored_value")
        self.chain.wait_booked()
        url = f"{hq['url']}/v1/transactions/{sale['txn']}/refund"

        preview = http(f"{url}?amount=4500", "GET", hq["token"])[2]
        http(url, "POST", hq["token"], {"amount": 4500, "reason": "late"}, {"Idempotency-Key": sale["txn"]}, 60)
        wait_until(lambda: self.card.held()[0] == 53500)

        self.assertEqual((preview["credited"], shares(self.refund(sale))), (4000, (500, {})))
        self.prove()

    def test_only_a_sale_of_goods_can_leave_the_usual_order(self):
        for order in (self.card.top_up(1000), self.sell(membership="club", tenders=MIXED)):
            refused = self.refund(order, "bad_value", tender="stored_value", card_no=self.card.no)

            self.assertEqual(refused["param"], "tender")

    def test_case_12_a_shop_cancels_the_numbers_that_no_order_has(self):
        shop = sqlite3.connect(":memory:")
        self.addCleanup(shop.close)
        shop.executescript("CREATE TABLE attempt (order_no); CREATE TABLE sale (order_no)")

        def check_out(is_sent, end):
            body = self.card.sale_of(5000)
            with shop:
                shop.execute("INSERT INTO attempt VALUES (?)", [body["order_no"]])
            if is_sent:
                self.post(201, "sales", **body)
            shop.execute("INSERT INTO sale VALUES (?)", [body["order_no"]])
            end()
            return body

        check_out(True, shop.commit)
        check_out(True, shop.rollback)
        delayed = check_out(False, shop.rollback)
        self.assertEqual(self.card.held()[0], 40000)

        cancels = [self.post(200, f"orders/{number}/cancel", verb="sale")["reversed"]
                   for number, in shop.execute("SELECT * FROM attempt EXCEPT SELECT * FROM sale ORDER BY 1")]
        self.post("order_cancelled", "sales", **delayed)

        self.assertEqual((cancels, self.card.held()[0]), ([True, False], 45000))
