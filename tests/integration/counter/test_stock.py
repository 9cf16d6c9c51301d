"""CT10: the host, HQ and a replacement host have the same stock levels, and an article can be off sale in one store.

Each test has articles of its own. Levels are in pieces."""

import datetime
import json
import pathlib
import random

import pytest

import sheets
from counter_case import MANAGER, CounterCase, CounterChain
from harness import http, wait_until

SKUS = "ALL DAILY DRAFT KEY LIST OFF SEAL BAD OLD NEW LATE ROT".split()
CATALOG = "sku,name,name_en,category,price_yuan,stocked,cost_yuan,points,on_sale,stores\n" + "".join(
    f"{sku},商品{sku},Article {sku},ware,10,yes,4,5,,\n" for sku in SKUS) + """LIST,特供,Special,ware,10,yes,6,,,0101
CUT,剪发,,hair,10,,,,,
GONE,旧款,,ware,10,yes,,,no,
SOON,新品,,ware,10,no,,,,
"""
RULES = {"name": "stock", "account_types": [{"name": "default"}], "counter": {"catalog": "catalog.csv"},
         "points": [{"id": "points", "points": 1, "per": 100}]}


def lines(**pieces):
    return [{"sku": sku, "qty": round(1000 * n)} for sku, n in pieces.items()]


class StockCase(CounterCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.publish(CATALOG)

    @classmethod
    def publish(cls, catalog):
        folder = pathlib.Path(cls.chain.dir)
        (folder / "catalog.csv").write_text(catalog, "utf-8")
        (folder / "rules.json").write_text(json.dumps(RULES), "ascii")
        cls.version = cls.chain.publish_rules(str(folder / "rules.json"))
        cls.wait_rules()

    @classmethod
    def wait_rules(cls):
        wait_until(lambda: all(cls.chain.health(host)["rules_version"] == cls.version
                               for host in cls.chain.state["stores"]))

    def till(self, call, store="0101", **body):
        """Make an order at a till. It gets a number unless it has one, or is a cancel."""
        method, path = call.replace(" ", " /v1/").split()
        if method == "POST" and not path.endswith(("cancel", "cards", "close")):
            body.setdefault("order_no", self.number("N"))
        status, _, answer = self.chain.till(store, method, path, body or None)
        self.assertLess(status, 300, answer)
        return answer

    def member(self):
        card = self.number("62000")
        self.till("POST cards", card_no=card)
        self.till("POST top-ups", card_no=card, paid=50000, tender="cash")
        return card

    def record(self, action, **pieces):
        return self.till("POST stock", action=action, lines=lines(**pieces), reason="破损")

    def sell(self, card, **pieces):
        return self.till("POST sales", card_no=card, lines=[{**one, "amount": one["qty"]} for one in lines(**pieces)])

    def give_back(self, sale, pieces, store="0101"):
        return self.till("POST refunds", store, of={"txn": sale["txn"]}, lines=[{"line": 1, "qty": 1000 * pieces}])

    def cancel(self, order, verb):
        self.till(f"POST orders/{order['order_no']}/cancel", verb=verb)

    def item(self, sku):
        return next(item for item in self.till("GET stock")["items"] if item["sku"] == sku)

    def at_hq(self, sku, *more, verb="list"):
        def read():
            status, _, answer = http(f"{hq['url']}/v1/stock?limit=1", "GET", hq["token"])
            return status == 200 and answer["unsummed_count"] == 0

        hq = self.chain.hq()
        self.chain.wait_booked()
        wait_until(read)
        return self.chain.tribctl("stock", verb, "--search" if verb == "list" else "--sku", sku, *more)

    def assert_level(self, sku, pieces, needs_count=False):
        item, rows = self.item(sku), self.at_hq(sku)
        self.assertEqual([(one["level"], one.get("needs_count", False)) for one in (item, *rows)],
                         [(1000 * pieces, needs_count)] * 2)


class Stock(StockCase):
    def test_each_movement_changes_the_level(self):
        card, levels = self.member(), []

        def step(answer):
            levels.append(self.item("ALL")["level"] / 1000)
            return answer

        first = step(self.sell(card, ALL=3, CUT=9))
        step(self.record("delivery", ALL=10.5))
        step(self.record("count", ALL=7))
        step(self.record("write_off", ALL=1))
        step(self.manager.expect(201, "POST sales", {"order_no": card, "card_no": card, "lines": lines(ALL=1) * 2}))
        redeemed = step(self.till("POST points/redemptions", card_no=card, item="ALL", points=5))
        step(self.cancel(redeemed, "redemption"))
        refund = step(self.give_back(first, 2))
        step(self.cancel(refund, "refund"))
        step(self.till("POST refunds", of={"txn": first["txn"]}, amount=100))
        step(self.give_back(first, 1))
        step(self.cancel(first, "sale"))

        self.assertEqual(levels, [-3, 7.5, 7, 6, 4, 3, 4, 6, 4, 4, 5, 7])
        self.assert_level("ALL", 7)
        self.assertEqual([(row["action"], row["change"]) for row in reversed(self.at_hq("ALL", verb="movements"))],
                         [("sale", -3000), ("delivery", 10500), ("count", -500), ("write_off", -1000), ("sale", -2000),
                          ("redemption", -1000), ("redemption", 1000), ("return", 2000), ("return", -2000),
                          ("return", 1000), ("return", 2000)])
        self.assertTrue(self.chain.tribctl("journal", "verify", node=self.host)["ok"])
        self.assertEqual(self.chain.tribctl("books", "check", "--full")["difference"], 0)

    @pytest.mark.slow
    def test_a_later_export_includes_the_sales_before_it(self):
        def export(summed, unsummed, same):
            self.publish("sku,name,category,price_yuan,stocked,first_count\n"
                         f"E1,甲,ware,10,yes,{summed}\nE2,乙,ware,10,yes,{unsummed}\nE3,丙,ware,10,yes,{same}\n")

        card = self.member()
        self.addCleanup(self.publish, CATALOG)
        export(100, 100, 100)
        self.sell(card, E1=10, E3=10)
        self.item("E1")
        self.sell(card, E2=10)

        export(90, 90, 100)
        self.sell(card, E1=1, E2=1, E3=1)

        self.assertEqual([(item["level"], item.get("level_at_import")) for item in map(self.item, ("E1", "E2", "E3"))],
                         [(-11000, -10000), (-11000, -10000), (-11000, None)])

    def test_spoiled_goods_and_refunds_of_an_amount_stay_out_of_the_stock(self):
        sale, levels = self.sell(self.member(), ROT=5), []
        of, piece = {"of": {"txn": sale["txn"]}}, {"lines": [{"line": 1, "qty": 1000}]}

        def step(answer):
            levels.append(self.item("ROT")["level"] / 1000)
            return answer

        refused = self.manager.expect("bad_value", "POST refunds",
                                      {"order_no": self.number("R"), **of, "amount": 5000, "restock": True})
        step(self.cancel(step(self.till("POST refunds", **of, restock=False)), "refund"))
        spoiled = step(self.till("POST refunds", **of, **piece, restock=False))
        self.manager.expect("order_conflict", "POST refunds", {"order_no": spoiled["order_no"], **of, **piece})
        step(self.give_back(sale, 1))
        step(self.cancel(step(self.till("POST refunds", **of, amount=3000)), "refund"))
        step(self.cancel(sale, "sale"))

        self.assertEqual((refused["param"], spoiled["amount"], levels), ("restock", 1000, [-5, -5, -5, -4, -4, -4, -1]))
        self.assert_level("ROT", -1)
        hq = self.chain.hq()
        self.assertIs(http(f"{hq['url']}/v1/transactions/{spoiled['txn']}", "GET", hq["token"])[2]["restock"], False)
        days = f"from={sale['business_day']}&to={self.chain.health(self.host)['business_day']}"
        report = http(f"{hq['url']}/v1/reports/sales?by=sku&{days}", "GET", hq["token"])[2]
        self.assertEqual([row["margin"] for row in report["groups"] if row["sku"] == "ROT"], [-400])
        self.assertEqual(self.chain.tribctl("books", "check", "--full")["difference"], 0)

    def sum_steps(self, steps, query):
        """Give HQ's sums these steps of (sku, position, enum stock_cause, quantity) for a store that does not exist,
        and return the query's rows. No host can deliver its entries in a chosen order. Nothing is committed."""
        return self.chain.sql("BEGIN; SET enable_seqscan = off;" + "".join(
            "DO $$ BEGIN PERFORM trib.add_stock(ARRAY[" + ", ".join(
                f"('stock', 999, current_date, '{sku:0>25}', NULL, NULL, {position}, 0, {cause}, {qty}, 0)"
                for sku, position, cause, qty in step) + "]::trib.report_row[]); END $$;" for step in steps) + query)

    def test_counts_have_the_same_differences_in_any_order_of_summing(self):
        prng, levels, moved, changes = random.Random(1), dict.fromkeys("ABC", 0), [], []
        for position in range(1, 200):
            sku, is_count, qty = prng.choice("ABC"), prng.random() < 0.3, prng.randrange(100)
            moved.append((sku, position, 2 if is_count else 1, qty))
            changes.append(qty - levels[sku] if is_count else qty)
            levels[sku] += changes[-1]
        prng.shuffle(moved)

        rows = self.sum_steps([moved[at:at + 30] for at in range(0, len(moved), 25)],  # some come twice
                              "SELECT change FROM trib.stock_movement WHERE store = 999 ORDER BY position;"
                              "SELECT level FROM trib.stock_level WHERE store = 999 ORDER BY sku")

        self.assertEqual([int(value) for value, in rows], [*changes, *levels.values()])

    def test_a_count_and_a_late_sale_do_not_read_an_article_s_history(self):
        history = [("A", position, 6, -1) for position in range(2, 1000)]

        (fetched,), = self.sum_steps([history, [("A", 1000, 2, 5)], [("A", 1, 6, -1)]],
                                     "SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_xact_user_tables"
                                     " WHERE relname = 'stock_movement'")

        self.assertLess(int(fetched), 20)

    def test_a_record_needs_a_key_and_is_made_once(self):
        def post(key, **pieces):
            status, _, answer = self.chain.till("0101", "POST", "/v1/stock",
                                                {"action": "delivery", "lines": lines(**pieces)}, key)
            return answer["error"]["code"] if status >= 400 else answer["replayed"]

        answers = [post(None, KEY=1), post("a key", KEY=2), post("a key", KEY=2), post("a key", KEY=3)]

        self.assertEqual(answers, ["missing_field", False, True, "key_reused"])
        self.assertEqual(self.item("KEY"), {"sku": "KEY", "level": 2000})

    def test_a_till_s_daily_numbers_count_for_their_lane_and_day(self):
        def pair(lane):
            code = self.chain.tribctl("lane", "pair", "--lane", lane, "--numbers", "daily", node=self.host)["code"]
            token = http(f"{self.host['url']}/v1/pair", "POST", body={"code": code})[2]["token"]
            return lambda path, body=None: http(f"{self.host['url']}/v1/{path}", "POST" if body else "GET", token, body)

        first, second = pair("7"), pair("8")
        day = self.chain.health(self.host)["business_day"]
        body = {"order_no": "1", "day": day, "action": "delivery", "lines": lines(DAILY=1)}
        next_day = str(datetime.date.fromisoformat(day) + datetime.timedelta(1))

        answers = [first("stock", body), first("stock", body), second("stock", body),
                   first("stock", {**body, "day": next_day})]
        first("orders/2/cancel", {"verb": "stock", "day": day})

        self.assertEqual([answer.get("replayed") for _, _, answer in answers], [False, True, False, False])
        self.assertEqual(first(f"orders/1?day={day}")[0], 200)
        self.assertEqual(first("stock", {**body, "order_no": "2"})[2]["error"]["code"], "order_cancelled")
        self.assert_level("DAILY", 3)

    def test_a_draft_is_recorded_once_or_barred_and_never_cancelled(self):
        kept, dropped = ({"order_no": self.number("D"), "action": "delivery", "lines": lines(DRAFT=4)} for _ in "12")
        for body in (kept, dropped):
            self.manager.expect(201, f"PUT drafts/{body['order_no']}",
                                {"rev": 0, "verb": "stock", "sent": True, "data": {}})

        self.manager.expect(201, "POST stock", kept)
        self.manager.expect("order_conflict", "POST stock", {**kept, "lines": lines(DRAFT=5)})
        self.manager.expect("draft_paid", f"DELETE drafts/{kept['order_no']}?rev=1")
        error = self.manager.expect("order_conflict", f"POST orders/{kept['order_no']}/cancel", {"verb": "stock"})
        self.manager.expect(200, f"DELETE drafts/{dropped['order_no']}?rev=1")
        self.manager.expect("order_cancelled", "POST stock", dropped)

        self.assertIn("by a count", error["message"]["en"])
        self.assert_level("DRAFT", 4)
        self.assertEqual(self.chain.sql("SELECT count(*) FROM trib.quarantine"), [["0"]])

    def test_bad_records_are_refused_and_change_nothing(self):
        before = self.stored()

        for action, sent, code, param in (
                ("delivery", lines(BAD=1, NOWHERE=1), "no_rule", "lines[1].sku"),
                ("count", lines(CUT=1), "no_rule", "lines[0].sku"),
                ("on_sale", [{"sku": "GONE"}], "no_rule", "lines[0].sku"),
                ("delivery", lines(BAD=1) * 2, "bad_value", "lines[1].sku"),
                ("delivery", lines(BAD=0), "bad_value", "lines[0].qty"),
                ("count", [{"sku": "BAD", "qty": 6901234567892}], "bad_value", "lines[0].qty"),
                ("off_sale", lines(BAD=1), "unknown_field", "lines[0].qty"),
                ("write_off", lines(BAD=1), "missing_field", "reason"),
                ("sale", lines(BAD=1), "bad_value", "action")):
            error = self.manager.expect(code, "POST stock", {"order_no": "B", "action": action, "lines": sent})
            self.assertEqual(error["param"], param)

        self.assertEqual(self.stored(), before)

    def test_an_article_that_is_off_sale_here_is_refused_only_at_the_counter(self):
        def switch(action):
            self.manager.expect(201, "POST stock", {"order_no": self.number("O"), "action": action,
                                                    "lines": [{"sku": "OFF"}, {"sku": "CUT"}]})
            articles = self.manager.expect(200, "GET catalog")["articles"]
            return self.manager.headers["ETag"], [one["sku"] for one in articles if one.get("on_sale") is False]

        card = self.member()
        order = {"order_no": card, "card_no": card}
        before, off = switch("on_sale"), switch("off_sale")
        errors = [self.manager.expect("no_rule", call, {**order, **more}) for call, more in (
            ("POST sales", {"lines": lines(OFF=1)}), ("POST quotes", {"lines": lines(CUT=1)}),
            ("POST points/redemptions", {"item": "OFF"}))]
        self.sell(card, OFF=1)
        listed = self.item("CUT"), [(row["level"], row["is_off_sale"]) for row in self.at_hq("CUT")]
        after = switch("on_sale")

        self.assertEqual([sold for _, sold in (before, off, after)], [["GONE"], ["OFF", "CUT", "GONE"], ["GONE"]])
        self.assertNotIn(off[0], (before[0], after[0]))
        self.assertTrue(all(error["message"]["zh"].startswith("本店已将") for error in errors))
        self.assertEqual(listed, ({"sku": "CUT", "off_sale": True}, [(None, True)]))
        self.manager.expect(201, "POST sales", {**order, "lines": lines(OFF=1)})

    def test_hq_has_the_value_by_the_store_s_cost_and_who_wrote_off_what(self):
        self.record("delivery", LIST=10)
        self.manager.expect(201, "POST stock", {"order_no": self.number("W"), "action": "write_off",
                                                "lines": lines(LIST=2), "reason": "<b>过期"})
        self.record("count", LIST=7)

        moved, hq = self.at_hq("LIST", "--action", "write_off", verb="movements"), self.chain.hq()
        totals, *files = (http(f"{hq['url']}/v1/stock{path}", "GET", hq["token"])[2] for path in (
            "/movements?sku=LIST", "/export?search=special&lang=en", "/movements/export?sku=LIST&lang=zh"))

        self.assertEqual(self.chain.sql("SELECT store, name, level, value FROM book.stock WHERE sku = 'LIST'"),
                         [["0101", "特供", "7000", "4200"]])
        self.assertEqual([(row["value"], row["operator"], row["operator_name"], row["reason"]) for row in moved],
                         [(-1200, MANAGER, "王芳", "<b>过期")])
        self.assertEqual([totals[f"{name}_value"] for name in ("delivered", "written_off", "missing", "found")],
                         [6000, 1200, 600, 0])
        self.assertEqual(sheets.values(files[0])["Stock"][1][:7], ["0101", "LIST", "Special", "ware", 7, 6, 42])
        self.assertEqual(sheets.values(files[1])["库存变动"][1][4:9], ["特供", "盘点", -1, 7, -6])

    def test_an_article_at_its_minimum_is_listed_and_named_on_today(self):
        def running_out():
            rows, hq = self.at_hq("LOW", "--show", "low"), self.chain.hq()
            tasks = http(f"{hq['url']}/v1/today", "GET", hq["token"])[2]["tasks"]
            return ([(row["sku"], row["level"], row["min_level"]) for row in rows],
                    [(task["count"], task["name"]["zh"]) for task in tasks if task["kind"] == "stock_low"])
        self.addCleanup(self.publish, CATALOG)
        self.publish(CATALOG.replace("stores\n", "stores,min_stock\n") + "LOW,纸杯,,ware,10,yes,4,,,,5\n")
        self.record("delivery", LOW=6)
        wait_until(lambda: self.at_hq("LOW"))
        above = running_out()

        self.sell(self.member(), LOW=1)
        at_minimum = running_out()
        self.record("delivery", LOW=1)

        self.assertEqual([above, at_minimum, running_out()],
                         [([], []), ([("LOW", 5000, 5000)], [(1, "纸杯")]), ([], [])])

    def test_sales_count_from_when_the_article_is_stocked(self):
        card = self.member()
        early = self.sell(card, SOON=5)
        self.publish(CATALOG.replace("新品,,ware,10,no", "新品,,ware,10,yes"))

        self.sell(card, SOON=2)
        self.give_back(early, 1)

        self.assert_level("SOON", -2)


@pytest.mark.slow
class Hosts(StockCase):
    @classmethod
    def make_chain(cls):
        return CounterChain(stores=2, online_wait_ms=10000)

    def test_a_day_s_seal_has_no_stock(self):
        day = self.till("POST stock", "0102", action="delivery", lines=lines(SEAL=1))["business_day"]

        closed = self.till(f"POST days/{day}/close", "0102", pos={"count": 0, "stored_value": 0}, early=True)

        self.assertEqual(closed["state"], "sealed")
        self.chain.wait_booked()
        self.assertEqual(self.chain.tribctl("books", "check", "--full")["difference"], 0)

    def test_a_full_books_check_finds_edited_stock(self):
        self.record("delivery", BAD=10)
        self.cancel(self.give_back(self.sell(self.member(), BAD=3), 1), "refund")
        self.record("write_off", BAD=1)
        self.record("count", BAD=0)
        self.at_hq("BAD")

        for table, change, rows, check in (
                ("level", "level = level {} 1", "sku = 'BAD'", "level"),
                ("movement", "change = change {} 1", "sku = 'BAD' AND action = 'count'", "level"),
                ("movement", "business_day = business_day {} 1", "sku = 'BAD' AND action = 'count'", "movement"),
                ("movement", "change = change {} 1", "sku = 'BAD' AND action = 'write_off'", "movement"),
                ("note", "store = store {} 5000", "true", "note")):
            self.chain.sql(f"UPDATE trib.stock_{table} SET {change.format('+')} WHERE {rows}")
            output = self.chain.tribctl_status("-o", "json", "books", "check", "--full")[1]
            self.chain.sql(f"UPDATE trib.stock_{table} SET {change.format('-')} WHERE {rows}")

            self.assertRegex(output, f'"check": ?"stock_{check}"')
        with self.chain.locked("trib.account_sum", "SHARE"):  # so the next entries are booked, but not summed
            self.sell(self.member(), BAD=1)
            self.chain.wait_booked()
            self.assertEqual(self.chain.tribctl("books", "check", "--full")["difference"], 0)

    def test_a_migration_can_have_the_history_summed_again(self):
        def sums():
            self.at_hq("KEY")
            return [sorted(self.chain.sql(f"SELECT * FROM book.{view}"))
                    for view in ("stock", "stock_movement", "shift", "sales_day")]

        card = self.card()
        self.manager.expect(201, "POST sales", {"order_no": card, "card_no": card, "lines": lines(KEY=2),
                                                "tenders": [{"type": "cash", "amount": 2000}]})
        self.record("count", KEY=5)
        before = sums()
        self.chain.kill(self.chain.hq())

        try:
            self.chain.sql("INSERT INTO trib.report_cursor VALUES (-1, 0, 0)")
            self.chain.sql((pathlib.Path(__file__).parents[3] / "schema/reports/report_sums.sql").read_text("utf-8"))
            left = self.chain.sql("SELECT store FROM trib.report_cursor UNION SELECT store FROM trib.stock_level")
        finally:
            self.chain.start(self.chain.hq())

        self.assertEqual((left, sums()), ([], before))

    def test_another_store_s_refund_moves_nothing(self):
        sale = self.sell(self.member(), ALL=5)
        self.chain.wait_booked()

        self.give_back(sale, 2, "0102")
        self.chain.wait_booked()
        self.give_back(sale, 1)

        self.assert_level("ALL", -4)

    def test_replaced_host_offers_no_first_count_that_may_include_its_sales(self):
        def export(sold):
            self.publish(f"sku,name,category,price_yuan,stocked,first_count\nE1,甲,ware,10,yes,{sold}\n"
                         "E2,乙,ware,10,yes,100\n")

        def levels():
            items = wait_until(lambda: (stock := self.till("GET stock", "0102"))["complete"] and stock)["items"]
            return {item["sku"]: (item["level"], item.get("level_at_import", 0)) for item in items}

        def sell(sku):
            self.till("POST sales", "0102", walk_in=True, lines=[{"sku": sku, "qty": 10000, "amount": 10000}],
                      tenders=[{"type": "cash", "amount": 10000}])

        self.addCleanup(self.publish, CATALOG)
        export(100)
        sell("E1")
        export(90)
        self.chain.wait_booked()

        self.chain.replace("0102")
        self.wait_rules()
        sell("E2")

        self.assertEqual(levels(), {"E1": (-10000, None), "E2": (-10000, 0)})
        export(89)
        self.assertEqual(levels()["E1"], (-10000, -10000))

    def test_replaced_host_rebuilds_levels_and_late_entries_count_in_order(self):
        card, old = self.member(), self.chain.store("0101")
        delivery = self.record("delivery", OLD=10, NEW=10, LATE=10)
        sale = self.sell(card, OLD=3)
        self.till("POST stock", action="off_sale", lines=[{"sku": "OLD"}])
        self.chain.wait_booked()
        self.chain.cut(old, "reset")
        self.sell(card, NEW=4, LATE=2)

        self.chain.replace("0101")
        self.wait_rules()
        wait_until(lambda: self.till("GET stock")["complete"])
        again = self.till("POST stock", order_no=delivery["order_no"], action="delivery",
                          lines=lines(OLD=10, NEW=10, LATE=10), reason="破损")
        self.record("count", NEW=6)

        self.assertEqual((again["txn"], self.item("OLD")["off_sale"]), (delivery["txn"], True))
        self.assert_level("LATE", 10, needs_count=True)
        self.assert_level("NEW", 6)
        self.assertEqual(self.at_hq("NEW", verb="movements")[0]["change"], -4000)

        self.chain.heal(old)
        wait_until(lambda: "needs_count" not in self.item("LATE") and self.item("LATE")["level"] is not None, 120)
        wait_until(lambda: self.chain.till("0101", "POST", "/v1/refunds", {
            "order_no": "R", "of": {"txn": sale["txn"]}, "lines": [{"line": 1, "qty": 1000}]})[0] == 201)

        for sku, pieces in (("OLD", 8), ("NEW", 6), ("LATE", 8)):
            self.assert_level(sku, pieces)
        self.assertEqual(self.at_hq("NEW", verb="movements")[0]["change"], 0)
        self.assertEqual(self.chain.tribctl("books", "check", "--full")["difference"], 0)
