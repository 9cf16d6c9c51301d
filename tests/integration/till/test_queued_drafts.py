"""A counter's queued orders, directly over HTTP: their drafts, rights, lines and entries."""

import pytest

import wire
from counter_case import MANAGER, WHY, CounterCase, CounterChain
from harness import wait_until

HEAD = "sku,name,category,price_yuan,stocked\nCAKE,蛋糕,cake,10.50\nBOX,草莓,fruit,30,yes\n"
RULES = {"name": "queue", "account_types": [{"name": "default"}],
         "counter": {"catalog": "catalog.csv", "cash_unit": 100}}


@pytest.mark.slow
class Queued(CounterCase):
    @classmethod
    def make_chain(cls):
        return CounterChain(stores=2)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.chain.tribctl("quota", "set", "queued", "2000.00", "--store", "0101", *WHY)
        cls.chain.publish_catalog(HEAD + "TEA,乌龙茶,tea,20\n", RULES)
        wait_until(lambda: "queued" in cls.chain.health(cls.host))

    def setUp(self):
        self.staff, self.cashier = self.employee("sell", "refund")
        self.no = self.number("Q")
        self.sale = {"order_no": self.no, "card_no": self.number("62000"), "queue": True,
                     "lines": [{"sku": "CAKE", "qty": 1000}]}

    def entry(self):
        """That of the test's order, as HQ has booked it."""
        query = f"SELECT encode(bytes, 'hex') FROM trib.entry WHERE order_no = '{self.no}'"
        wait_until(lambda: self.chain.sql(query), 300, every=0.2)
        ((found,),) = self.chain.sql(query)
        return wire.entries().Entry.FromString(bytes.fromhex(found))

    def test_a_count_allows_for_the_goods_of_unpaid_orders(self):
        def record(action, pieces):
            self.manager.expect(201, "POST stock", {"order_no": self.number("K"), "action": action,
                                                    "lines": [{"sku": "BOX", "qty": pieces * 1000}]})

        def level():
            return self.manager.expect(200, "GET stock")["items"][0]["level"]

        record("delivery", 10)
        with self.chain.offline(self.host):
            for no, qty in ((self.no, 3000), (self.no + "B", 1000)):
                self.manager.expect(202, "POST sales", {**self.sale, "order_no": no,
                                                        "lines": [{"sku": "BOX", "qty": qty}]})
            levels = [level()]
            record("count", 6)
            levels.append(level())
            self.manager.expect(200, f"POST orders/{self.no}B/cancel", {"verb": "sale"})
            self.manager.expect(201, f"POST queued-orders/{self.no}/settle", {"tender": "cash", "amount": 9000},
                                Idempotency_Key=self.no)
        self.chain.wait_at_rest(with_reports=True)

        self.assertEqual([*levels, level()], [6000, 6000, 7000])
        self.assertEqual(self.chain.sql("SELECT level, counted, change FROM book.stock JOIN book.stock_movement"
                                        " USING (store, sku) WHERE action = 'count'"), [["7000", "6000", "0"]])
        self.assertEqual(self.chain.tribctl("books", "check", "--full")["difference"], 0)

    def test_its_draft_is_like_a_paid_one_and_only_a_manager_cancels_it(self):
        self.cashier.expect(201, f"PUT drafts/{self.no}", {"rev": 0, "verb": "sale", "sent": True, "data": {}})

        with self.chain.offline(self.host):
            unknown = self.cashier.expect("approval_required", "POST sales", self.sale)
            self.cashier.expect(202, "POST sales", {**self.sale, **self.approval})
            draft = self.cashier.expect("draft_paid", f"DELETE drafts/{self.no}?rev=1")["draft"]
            self.cashier.expect(200, f"DELETE drafts/{self.no}?rev=1&paid=true")
            cancel = self.cashier.expect("approval_required", f"POST orders/{self.no}/cancel", {"verb": "sale"})
            self.cashier.expect(200, f"POST orders/{self.no}/cancel", {"verb": "sale", **self.approval})

        entry = self.entry()
        queued = entry.order_cancelled.queued
        self.assertEqual((unknown["right"], draft["state"], cancel["right"]), ("manage", "queued", "manage"))
        self.assertEqual((queued.amount, queued.operator, queued.approved_by, entry.approved_by),
                         (1050, self.staff, MANAGER, MANAGER))

    def test_it_keeps_its_lines_and_its_discount_when_the_article_is_removed(self):
        card, lines = self.sale["card_no"], [{"sku": "TEA", "qty": 2000, "amount": 3800}]
        self.chain.till("0102", "POST", "/v1/cards", {"card_no": card})
        self.chain.till("0102", "POST", "/v1/top-ups", {"order_no": card, "card_no": card, "paid": 5000,
                                                        "tender": "cash"})
        self.chain.wait_at_rest()

        with self.chain.offline(self.chain.store("0102")):
            self.cashier.expect(202, "POST sales", {**self.sale, "lines": lines, "manual_off": 300, **self.approval})
            self.chain.publish_catalog(HEAD, RULES)

        entry = self.entry()
        (line,) = entry.sale.lines
        self.assertEqual((line.name.zh, line.qty_milli, line.amount, line.catalog_amount), ("乌龙茶", 2000, 3800, 4000))
        self.assertEqual((entry.sale.payable, entry.operator, entry.approved_by), (3500, self.staff, MANAGER))
        self.assertEqual(self.chain.sql("SELECT * FROM trib.quarantine"), [])

    def test_one_whose_lines_cost_nothing_can_be_written_off(self):
        free = {"lines": [{"sku": "CAKE", "qty": 1000, "amount": 0}]}

        with self.chain.offline(self.host):
            self.manager.expect(202, "POST sales", {**self.sale, **free})
            self.manager.expect(201, f"POST queued-orders/{self.no}/settle", {"write_off": True},
                                Idempotency_Key=self.no)

        self.assertTrue(self.entry().sale.queued.is_written_off)

    def test_cash_for_it_is_rounded_and_counts_in_the_shift(self):
        cash = {"tender": "cash", "amount": 1000, "round_cash": True, **self.approval}

        with self.chain.offline(self.host):
            self.cashier.expect(202, "POST sales", {**self.sale, **self.approval})
            self.cashier.expect(201, f"POST queued-orders/{self.no}/settle", cash, Idempotency_Key=self.no)

        self.assertEqual(self.cashier.shift(201, "close", 1000)["expected"], 1000)
