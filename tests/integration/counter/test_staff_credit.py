"""Lines and orders credit employees, and refunds take that back from the same ones, also in another store. HQ sums it,
and lists price changes with their approvers. The tests call the agents, and read HQ's views and reports."""

import json
import pathlib
import subprocess

import pytest

import sheets
from counter_case import MANAGER, CounterCase, CounterChain
from harness import http, wait_until

CREDIT = "staff, second_staff, second_percent"
CATALOG = "sku,name,category,price_yuan\nCUT,剪发,hair,100\nOIL,精油,care,50\n"
RULES = {"name": "salon", "account_types": [{"name": "default"}], "counter": {"catalog": "catalog.csv"},
         "tiers": [{"name": "gold"}], "memberships": [{"id": "year", "tier": "gold", "months": 12, "price": 9900}],
         "packages": [{"id": "洗发", "uses": 10, "list": 3000, "price": 25000, "min_price": 20000},
                      {"id": "care-10", "uses": 10, "list": 3000, "price": 20010}],
         "promotions": [{"id": "care", "type": "percentage", "value": 10, "categories": ["care"]}]}


def line(sku, pieces=1, **more):
    return {"sku": sku, "qty": 1000 * pieces, **more}


@pytest.mark.slow
class Credit(CounterCase):

    @classmethod
    def make_chain(cls):
        return CounterChain(stores=2, regions=2)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        folder = pathlib.Path(cls.chain.dir)
        (folder / "catalog.csv").write_text(CATALOG, "utf-8")
        (folder / "rules.json").write_text(json.dumps(RULES), "ascii")
        cls.chain.publish_rules(str(folder / "rules.json"))
        cls.chain.wait_at_rest()

    def stylist(self):
        staff = self.number()
        self.chain.staff("add", "0101", staff, "--name", f"阿杰{staff}", "--rights", "none")
        return staff

    def order(self, card, **more):
        return {"order_no": self.number("S"), "card_no": card, **more}

    def till(self, store, path, body, status=201):
        got, _, answer = self.chain.till(store, "POST", f"/v1/{path}", body)
        self.assertEqual(got, status, answer)
        return answer

    def report(self, *args):
        self.chain.wait_booked()
        return wait_until(lambda: (answer := self.chain.tribctl("report", *args))["unsummed_count"] == 0 and answer)

    def sums(self, staff, names=("sales", "uses", "memberships", "top_ups", "packages")):
        """{store: these sums of the employee}, in which view and report agree."""
        reported = {row["store"]: [row[name] for name in names]
                    for row in self.report("staff")["groups"] if row["staff"] == staff}
        rows = self.chain.sql(f"SELECT store, {', '.join(f'sum({name})' for name in names)}"
                              f" FROM book.staff_day WHERE staff = '{staff}' GROUP BY store")
        self.assertEqual({store: list(map(int, sums)) for store, *sums in rows}, reported)
        return reported

    def test_a_line_credits_its_own_employee_or_else_the_order_s(self):
        card, first, second = self.card(), self.stylist(), self.stylist()
        order = self.order(card, staff=first, lines=[line("CUT"), line("OIL", 2, staff=second)])

        txn = self.manager.expect(201, "POST sales", order)["txn"]
        self.manager.expect(201, "POST sales", self.order(card, lines=[line("CUT")]))

        self.assertEqual([self.sums(staff) for staff in (first, second, MANAGER)],
                         [{"0101": [10000, 0, 0, 0, 0]}, {"0101": [9000, 0, 0, 0, 0]}, {}])
        self.assertEqual(self.chain.sql(f"SELECT staff FROM book.receipt_line WHERE order_no = '{order['order_no']}'"
                                        " ORDER BY line"), [[first], [second]])
        for receipt in (self.chain.tribctl("transaction", "show", txn),
                        self.manager.expect(200, f"GET receipts/{txn}")):
            self.assertEqual([one["staff"] for one in receipt["lines"]], [first, second])

    def test_a_counter_names_only_its_staff_but_a_retry_is_replayed(self):
        card, staff = self.card(), self.stylist()
        sale = self.order(card, lines=[line("CUT"), line("OIL", staff=staff)])
        top_up = self.order(card, paid=100, tender="cash", staff=staff)
        txns = [self.manager.expect(201, call, body)["txn"]
                for call, body in (("POST sales", sale), ("POST top-ups", top_up))]
        self.chain.staff("disable", "0101", staff)
        before = self.stored()

        for call, body, param in (("sales", sale, "lines[1].staff"), ("quotes", sale, "lines[1].staff"),
                                  ("top-ups", top_up, "staff"),
                                  ("sales", {**sale, "staff": "9", "lines": [line("CUT")]}, "staff")):
            error = self.manager.expect("bad_value", f"POST {call}", {**body, "order_no": self.number()})

            self.assertEqual(error["param"], param)
            self.assertIn("Choose another one", error["message"]["en"])
        self.assertEqual([self.manager.ask(call, body)[1]["txn"]
                          for call, body in (("POST sales", sale), ("POST top-ups", top_up))], txns)
        self.manager.expect("order_conflict", "POST sales", {**sale, "lines": [line("CUT"), line("OIL", staff="1")]})
        self.manager.expect("order_conflict", "POST top-ups", {**top_up, "staff": "1"})
        self.assertEqual(self.stored(), before)

    def test_a_refund_in_another_store_and_its_reversal_change_the_seller_s_sums(self):
        card, first, second = self.card(), self.stylist(), self.stylist()
        order = self.order(card, lines=[line("CUT", 2, staff=first), line("CUT", staff=second)])
        txn = self.manager.expect(201, "POST sales", order)["txn"]
        self.chain.wait_booked()
        refunds = [{"order_no": self.number("R"), "of": {"txn": txn}, **what}
                   for what in ({"lines": [{"line": 1, "qty": 1000}]}, {"amount": 1000})]

        def after(path, body, status=201):
            self.till("0201", path, body, status)
            return [{store: sums[0] for store, sums in self.sums(staff).items()} for staff in (first, second)]

        self.assertEqual(after("refunds", refunds[0]), [{"0101": 10000}, {"0101": 10000}])
        self.assertEqual(after("refunds", refunds[1]), [{"0101": 9500}, {"0101": 9500}])
        self.assertEqual(after(f"orders/{refunds[1]['order_no']}/cancel", {"verb": "refund"}, 200),
                         [{"0101": 10000}, {"0101": 10000}])
        self.assertNotIn("staff", str(self.chain.till("0201", "GET", f"/v1/receipts/{txn}")[2]["lines"]))
        self.assertEqual(self.chain.sql("SELECT store, sold_in, staff, net FROM book.receipt_line"
                                        f" WHERE order_no = '{refunds[0]['order_no']}'"),
                         [["0201", "0101", first, "-10000"]])
        for regions, seen in (("2", ""), ("1, 2", first)):
            self.assertEqual(self.chain.sql(
                "BEGIN; CREATE ROLE refunder IN ROLE tributary_report;"
                f" INSERT INTO trib.region_role SELECT 'refunder', unnest(ARRAY[{regions}]);"
                " SET SESSION AUTHORIZATION refunder;"
                f" SELECT sold_in, staff FROM book.receipt_line WHERE order_no = '{refunds[0]['order_no']}'"),
                [["0101", seen]])

    def test_a_walk_in_sale_credits_its_employees_until_it_is_refunded(self):
        first, second, order_no = self.stylist(), self.stylist(), self.number("W")
        txn = self.manager.expect(201, "POST sales", {
            "order_no": order_no, "walk_in": True, "tenders": [{"type": "wechat", "amount": 25000}],
            "lines": [line("CUT", 2, staff=first), line("OIL", staff=second)]})["txn"]

        self.manager.expect(201, "POST refunds", {"order_no": "R" + order_no, "of": {"txn": txn},
                                                  "lines": [{"line": 1, "qty": 1000}]})

        self.assertEqual([self.sums(staff) for staff in (first, second)],
                         [{"0101": [10000, 0, 0, 0, 0]}, {"0101": [5000, 0, 0, 0, 0]}])
        self.assertEqual(self.chain.sql("SELECT sold_in, staff, net FROM book.receipt_line"
                                        f" WHERE order_no LIKE '%{order_no}' ORDER BY seq, line"),
                         [["0101", first, "20000"], ["0101", second, "5000"], ["0101", first, "-10000"]])

    def test_each_kind_of_order_has_its_sum_until_it_is_cancelled(self):
        card, staff = self.card(), self.stylist()
        orders = [(verb, self.order(card, staff=staff, **what)) for verb, what in (
            ("top_up", {"paid": 700, "tender": "cash"}), ("top_up", {"paid": 25000, "tender": "cash", "package": "洗发"}),
            ("sale", {"package": "洗发", "uses": 2}), ("sale", {"membership": "year"}), ("sale", {"amount": 300}))]

        for verb, order in orders:
            self.manager.expect(201, f"POST {verb.replace('_', '-')}s", order)
        sold = self.sums(staff)
        for verb, order in reversed(orders):
            self.manager.expect(200, f"POST orders/{order['order_no']}/cancel", {"verb": verb})

        self.assertEqual((sold, self.sums(staff)), ({"0101": [300, 6000, 9900, 700, 25000]}, {"0101": [0] * 5}))

    def test_refunds_take_back_to_the_fen_what_two_employees_have_shared(self):
        card, first, second = self.card(), self.stylist(), self.stylist()
        order = self.order(card, staff=first, second_staff=second, lines=[
            line("X", amount=1001), line("X", amount=10000, staff=second, second_staff=first, second_percent=30),
            line("X", amount=500, staff=first)])

        def sales():
            return [self.sums(staff)["0101"][0] for staff in (first, second)]

        txn = self.till("0101", "sales", order)["txn"]
        sold = sales()
        receipts = self.chain.tribctl("transaction", "show", txn), self.manager.expect(200, f"GET receipts/{txn}")
        for amount in (37, 3333, 8131):
            self.till("0201", "refunds", {"order_no": self.number("R"), "of": {"txn": txn}, "amount": amount})

        self.assertEqual((sold, sales()), ([501 + 3000 + 500, 500 + 7000], [0, 0]))
        shares, fields = [[first, second, "50"], [second, first, "30"], [first, "", ""]], CREDIT.split(", ")
        for receipt in receipts:
            self.assertEqual([[str(one.get(field, "")) for field in fields] for one in receipt["lines"]], shares)
        self.assertEqual(self.chain.sql(f"SELECT {CREDIT} FROM book.receipt_line"
                                        f" WHERE order_no = '{order['order_no']}' ORDER BY line"), shares)
        self.assertNotIn("staff", str(self.chain.till("0201", "GET", f"/v1/receipts/{txn}")[2]))

    def test_a_shared_use_counts_at_its_list_price_and_at_what_was_paid(self):
        card, first, second = self.card(), self.stylist(), self.stylist()
        both = {"package": "care-10", "staff": first, "second_staff": second, "second_percent": 30}
        top_up = self.manager.expect(201, "POST top-ups", self.order(card, paid=20010, tender="cash", **both))
        use = self.manager.expect(201, "POST sales", self.order(card, uses=2, **both))

        def sums():
            return [self.sums(staff, ("uses", "uses_paid", "packages"))["0101"] for staff in (first, second)]

        def after_refund(of, **more):
            self.manager.expect(201, "POST refunds", {"order_no": self.number("R"), "of": {"txn": of["txn"]}, **more})
            return sums()

        self.assertEqual(sums(), [[4200, 2802, 14007], [1800, 1200, 6003]])
        self.assertEqual(after_refund(use, amount=3000), [[2100, 1401, 14007], [900, 600, 6003]])
        self.assertEqual(after_refund(top_up, card_no=card, cause="customer"), [[2100, 1401, 2100], [900, 600, 900]])
        self.assertEqual(after_refund(use), [[0, 0, 2100], [0, 0, 900]])

    def test_a_package_shows_what_the_balance_has_paid(self):
        card, staff, names = self.card(), self.stylist(), ("packages", "from_balance")
        order = self.order(card, package="洗发", from_balance=5000, paid=20000, tender="cash", staff=staff)
        txn = self.till("0101", "top-ups", order)["txn"]
        sold = self.sums(staff, names)

        self.till("0101", "sales", self.order(card, package="洗发", uses=1))
        self.till("0101", "refunds", self.order(card, of={"txn": txn}))

        self.assertEqual((sold, self.sums(staff, names)), ({"0101": [25000, 5000]}, {"0101": [3000, 3000]}))

    def test_a_share_needs_two_employees_of_the_store_and_is_part_of_the_request(self):
        card, staff = self.card(), self.stylist()
        both = {"staff": staff, "second_staff": MANAGER}
        order = self.order(card, amount=100, **both)
        self.manager.expect(201, "POST sales", order)
        before = self.stored()

        for credit, code, param in (({"second_staff": staff}, "missing_field", "staff"),
                                    ({"staff": staff, "second_percent": 30}, "missing_field", "second_staff"),
                                    ({**both, "second_staff": staff}, "bad_value", "second_staff"),
                                    ({**both, "second_staff": "9"}, "bad_value", "second_staff"),
                                    ({**both, "second_percent": 100}, "bad_value", "second_percent")):
            error = self.manager.expect(code, "POST sales", self.order(card, lines=[line("CUT", **credit)]))

            self.assertEqual(error["param"], f"lines[0].{param}")
        self.manager.expect("order_conflict", "POST sales", {**order, "second_percent": 30})
        self.assertEqual(self.stored(), before)

    def test_a_till_credits_any_text_and_the_books_check_verifies_it(self):
        card = self.card()
        order = self.order(card, staff='小"王', lines=[line("X", amount=100), line("Y", amount=20, staff="D17")])
        self.till("0101", "sales", order)
        self.assertEqual([self.sums(staff)["0101"][0] for staff in ('小"王', "D17")], [100, 20])
        checks = []

        for member in (',"staff":"somebody"', "", r',"staff":"小\\"王"'):
            self.chain.sql("UPDATE trib.journal SET prices = ARRAY(SELECT convert_to(regexp_replace(convert_from(p,"
                           f""" 'UTF8'), '("D17"]]).*', '\\1{member}}}'), 'UTF8') FROM unnest(prices) p)"""
                           f" WHERE '{order['order_no']}' = ANY (order_no)")
            checks.append(self.chain.tribctl_status("books", "check", "--full")[0] == 0)

        self.assertEqual(checks, [False, False, True])

    def test_price_changes_are_listed_with_their_approvers_for_the_own_region(self):
        card, (cashier, device) = self.card(), self.employee("sell")
        order = self.order(card, lines=[line("CUT"), line("OIL", 2, amount=7000), line("CUT", amount=5000)],
                           **self.approval)
        txn = device.expect(201, "POST sales", order)["txn"]
        self.manager.expect(201, "POST top-ups", self.order(card, package="洗发", paid=24000, tender="cash"))
        far = self.number("63000")
        self.till("0201", "cards", {"card_no": far})
        self.till("0201", "top-ups", self.order(far, package="洗发", paid=20000, tender="cash", staff="5"))

        self.report("price-changes")
        self.chain.sql("ALTER FUNCTION trib.field_of RENAME TO unused")  # a padded entry would make it too slow
        try:
            report = self.report("price-changes")
        finally:
            self.chain.sql("ALTER FUNCTION trib.unused RENAME TO field_of")

        self.assertEqual([[row[name] for name in ("store", "sku", "qty", "catalog_amount", "amount", "cashier",
                                                  "approver_name")] for row in report["price_changes"]],
                         [["0101", "洗发", 1000, 25000, 24000, MANAGER, None],
                          ["0101", "OIL", 2000, 10000, 7000, cashier, "王芳"],
                          ["0101", "CUT", 1000, 10000, 5000, cashier, "王芳"],
                          ["0201", "洗发", 1000, 25000, 20000, None, None]])
        self.assertEqual((report["total"]["count"], report["total"]["difference"]), (4, -14000))
        listed, = self.chain.tribctl("transaction", "list", "--number", order["order_no"])
        receipt = self.chain.tribctl("transaction", "show", txn)
        self.assertEqual((listed["approved_by"], receipt["approved_by"], receipt["lines"][1]["catalog_amount"]),
                         (MANAGER, MANAGER, 10000))
        token = self.chain.tribctl("user", "add", "north", "--role", "regional_manager", "--region", "2")["token"]
        for name, rows in (("price-changes", "price_changes"), ("staff", "groups")):
            answer = http(f"{self.chain.hq()['url']}/v1/reports/{name}", "GET", token)[2]
            self.assertEqual([row["store"] for row in answer[rows]], ["0201"])

    def test_tribctl_exports_the_sums_with_names(self):
        card, staff = self.card(), self.stylist()
        self.manager.expect(201, "POST sales", self.order(card, staff=staff, lines=[line("OIL")]))
        self.report("staff")

        files = sheets.read(subprocess.check_output(
            [self.chain.program("tribctl"), "--hq", self.chain.hq()["url"], "-o", "xlsx", "report", "staff"],
            env={"TRIB_TOKEN": self.chain.hq()["token"]}))

        row, = (row for rows in files.values() for row in rows if f"阿杰{staff}" in row)
        self.assertEqual(list(row[-7:]), [45, 0, 0, 0, 0, 0, 0])
