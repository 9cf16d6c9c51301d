"""The list of transactions, their receipts and their export have what the tills have sent, and only what the caller may
see. A card's history has the balance after each entry.

The trade has two days, with a cancellation, a refund in another region, expiry and a merge. PostgreSQL keeps the
true clock, so the tests name the last day."""

import concurrent.futures
import json
import os
import re
import socket
import subprocess
import unittest
import urllib.parse

import sheets
from clock_host import FAKETIME
from harness import http, wait_until
from months_case import MonthChain

RULES = {
    "name": "transactions",
    "account_types": [{"name": "default"}],
    "promotions": [{"id": "tea", "type": "percentage", "value": 10, "categories": ["tea"]}],
    "points": [{"id": "points", "points": 1, "per": 100}],
    "top_ups": [{"id": "large", "steps": [{"paid": 50000, "bonus": 4000}], "expires_days": 1}],
}
LINES = [{"sku": "T1", "category": "tea", "qty": 2000, "amount": 4000}, {"sku": "cash", "qty": 1000, "amount": 300}]
CASHIER = '=HYPERLINK("x")\uffff'
FIRST, SECOND = "2025-12-30", "2026-01-03"
ALL = ["xR2", "R2", "xS3", "R1", "S3", "S2", "S1", "T2", "T1"]  # newest first; x: a cancellation


def names(items):
    return ["x" * item["is_cancellation"] + item["order_no"] for item in items]


@unittest.skipUnless(FAKETIME, "libfaketime is not installed")
class Transactions(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.chain = chain = cls.enterClassContext(MonthChain(stores=2, regions=2, online_wait_ms=10000))
        path = os.path.join(chain.dir, "transactions.json")
        with open(path, "w", encoding="ascii") as f:
            json.dump(RULES, f)
        chain.publish_rules(path)
        chain.wait_at_rest()
        cls.tokens = {name: chain.tribctl("user", "add", name, "--role", *role)["token"] for name, *role in (
            ("lin", "finance"), ("north", "regional_manager", "--region", "1"), ("help", "support"))}
        cls.txn = {}
        cls.account, other = (cls.till("0101", "cards", card_no=card)["account"] for card in ("6100001", "6100002"))
        cls.till("0101", "top-ups", order_no="T1", card_no="6100001", paid=50000, tender="wechat", payment_ref="wx-1")
        cls.till("0101", "top-ups", order_no="T2", card_no="6100002", paid=700, tender="cash")
        cls.till("0101", "sales", order_no="S1", card_no="6100001", amount=4300, lines=LINES, operator="ann")
        cls.till("0101", "sales", order_no="S2", card_no="6100001", amount=2500, operator=CASHIER, tenders=[
            {"type": "stored_value", "amount": 1500}, {"type": "alipay", "amount": 1000, "payment_ref": "20251230001"}])
        cls.till("0101", "sales", order_no="S3", card_no="6100002", amount=200, operator="ann")
        chain.wait_booked()
        chain.turn_to(SECOND)
        wait_until(lambda: chain.sql("SELECT 1 FROM book.journal_entry WHERE kind = 'expired'"), what="the expiry")
        cls.till("0201", "refunds", order_no="R1", of={"txn": cls.txn["S1"]}, lines=[{"line": 1, "qty": 1000}])
        cls.till("0101", "orders/S3/cancel", verb="sale")
        cls.till("0101", "refunds", order_no="R2", of={"txn": cls.txn["S2"]})
        cls.till("0101", "orders/R2/cancel", verb="refund")
        chain.wait_booked()
        chain.tribctl("card", "merge", other, "--into", cls.account, "--reason", "a test")
        chain.wait_booked()

    @classmethod
    def till(cls, store, path, **body):
        status, _, answer = cls.chain.till(store, "POST", f"/v1/{path}", body)
        assert status in (200, 201), answer
        cls.txn[body.get("order_no")] = answer.get("txn")
        return answer

    def ask(self, path, who="lin", status=200):
        got, _, answer = http(f"{self.chain.hq()['url']}/v1/{path}", "GET", self.tokens[who], timeout=60)
        self.assertEqual(got, status, (path, answer))
        return answer

    def pages(self, path, who="lin"):
        items, cursor = [], "0"
        while cursor:
            page = self.ask(f"{path}&limit=2&cursor={cursor}".replace("?&", "?"), who)
            items, cursor = items + page["items"], page["next"]
        return items

    def printed(self, *args):
        return subprocess.run([self.chain.program("tribctl"), "--hq", self.chain.hq()["url"], *args], check=True,
                              capture_output=True, env={"TRIB_TOKEN": self.tokens["lin"], "LC_ALL": "C"}).stdout

    def test_each_filter_gives_its_orders_in_pages_and_in_the_export(self):
        for query, expected in (
                (f"to={SECOND}", ALL), (f"from={SECOND}", ALL[:4]), (f"to={FIRST}", ALL[4:]), ("store=0201", ["R1"]),
                ("region=2", ["R1"]), ("kind=sale", ["xS3", "S3", "S2", "S1"]), ("kind=cancellation", ["xR2", "xS3"]),
                ("kind=refund,top_up", ["xR2", "R2", "R1", "T2", "T1"]), ("kind=refund_top_up", []),
                ("cashier=ann", ["S3", "S1"]), ("tender=cash", ["T2"]), ("tender=alipay", ["xR2", "R2", "S2"]),
                ("tender=stored_value", ALL[:7]), ("min_amount=1800&max_amount=2500", ["xR2", "R2", "R1", "S2"]),
                ("number=S3", ["xS3", "S3"]), ("number=wx-1", ["T1"]), ("number=wx", []), ("number=S1&store=0201", []),
                (f"account={self.account}", ALL)):
            query += "" if re.match("to|number|account", query) else f"&to={SECOND}"
            with self.subTest(query):
                rows = sheets.read(self.ask(f"transactions/export?{query}"))["Transactions"][1:-1]
                items = self.pages(f"transactions?{query}")

                self.assertEqual(names(items), expected)
                self.assertEqual([row[13] for row in rows], [item["txn"] for item in items])

    def test_a_number_is_found_before_and_after_it_is_indexed(self):
        self.ask("reports/sales")
        wait_until(lambda: not self.chain.sql("TABLE book.report_backlog"))
        indexed = [names(self.ask(f"transactions?number={number}")["items"]) for number in ("S1", "wx-1")]

        days = self.chain.sql("BEGIN; TRUNCATE trib.report_cursor, trib.order_key; SELECT count(*) FROM"
                              " trib.transaction_days(NULL, NULL, ARRAY(SELECT store FROM trib.store), 'S1', NULL)"
                              f" WHERE day = '{FIRST}'; ROLLBACK")

        self.assertEqual((indexed, days), ([["S1"], ["T1"]], [["1"]]))

    def test_a_receipt_has_its_lines_discounts_tenders_and_refunds(self):
        sale, refund, mixed = (self.ask(f"transactions/{self.txn[name]}") for name in ("S1", "R1", "S2"))

        self.assertEqual([(x["sku"], x["qty"], x["shelf"], x["net"]) for x in sale["lines"]],
                         [("T1", 2000, 4000, 3600), ("cash", 1000, 300, 300)])
        self.assertEqual([(x["sku"], x["qty"], x["net"]) for x in refund["lines"]], [("T1", -1000, -1800)])
        self.assertEqual([x["discounts"] for x in (sale, refund)],
                         [[{"rule": "tea", "rule_name": {"zh": "tea", "en": "tea"}, "amount": amount}]
                          for amount in (400, -200)])
        self.assertEqual([tuple(x.values()) for x in mixed["tenders"]],
                         [("stored_value", 1500, None), ("alipay", 1000, "20251230001")])
        self.assertEqual([names(x["related"]) for x in (sale, refund, mixed)], [["R1"], ["S1"], ["R2", "xR2"]])
        self.assertEqual(sale["account"], self.account)

    def test_a_regional_manager_gets_no_other_region_and_no_member(self):
        items = self.pages(f"transactions?to={SECOND}", "north")
        sale = self.ask(f"transactions/{self.txn['S1']}", "north")
        rows = sheets.read(self.ask(f"transactions/export?to={SECOND}", "north"))["Transactions"]

        self.assertEqual(names(items), [name for name in ALL if name != "R1"])
        self.assertEqual((sale["related"], sale["unseen_count"]), ([], 1))
        self.assertNotRegex(json.dumps([items, sale]), "account|card_no|0201")
        self.assertEqual(({row[2] for row in rows[1:-1]}, rows[0][-1]), ({"0101"}, "Receipt"))
        self.assertEqual(self.ask("transactions?number=R1", "north")["items"], [])
        for path, status in ((f"/{self.txn['R1']}", 404), ("?store=0201", 404), ("/export?region=2", 404),
                             (f"?account={self.account}", 403)):
            self.ask(f"transactions{path}", "north", status)

    def test_support_may_only_look_orders_up(self):
        self.assertEqual(names(self.ask("transactions?number=T1", "help")["items"]), ["T1"])
        for path in ("transactions?store=0101", "transactions/export"):
            self.ask(path, "help", 403)

    def test_a_wrong_request_is_refused(self):
        for query, status in (("?from=2026-01-02&to=2026-01-01", 409), ("?kind=sale,", 400), ("?tender=gold", 400),
                              ("?number=", 400), ("?number=%ff", 400), ("?cursor=1_2", 400), ("?min_amount=1.5", 400),
                              ("?limit=1001", 400), ("?colour=1", 400), ("/export?lang=fr", 400), ("/0101-1-999", 404),
                              ("/0101-1-1", 404), ("/x", 404)):
            self.ask(f"transactions{query}", status=status)

    def test_an_export_adds_up_to_the_report_and_is_logged(self):
        data = self.ask(f"transactions/export?lang=zh&to={SECOND}")
        self.ask("transactions/export?number=20251230001")
        self.ask("transactions/export?number=%2B86-138-0013-8000")

        rows = sheets.read(data)["交易明细"]
        self.assertEqual([sheets.fen(rows[-1][7]), sheets.fen(rows[-1][9])],
                         [wait_until(lambda name=name: self.whole_net(name)) for name in ("sales", "top-ups")])
        self.assertEqual({cell.data_type for cell in sheets.formulas(data).active["G"] if cell.value}, {"s"})
        self.assertEqual(rows[6][6], CASHIER.replace("\uffff", "\ufffd"))
        logged = "SELECT request FROM trib.action_end WHERE request::text LIKE '%row_count%' ORDER BY id DESC LIMIT 3"
        wait_until(lambda: [json.loads(row[0]) for row in self.chain.sql(logged)] == [
            {"row_count": 0, "number": "*"},
            {"row_count": 3, "number": "*"}, {"row_count": 9, "to": SECOND, "lang": "zh"}], what="the log's rows")

    def whole_net(self, name):
        report = self.ask(f"reports/{name}?to={SECOND}")
        return report["unsummed_count"] == 0 and report["total"]["net"]

    def test_two_exports_run_at_once_and_a_client_that_leaves_frees_its_turn(self):
        def running():
            return len(self.chain.sql("SELECT 1 FROM pg_stat_activity WHERE application_name = 'trib-hq export'"
                                      " AND wait_event_type = 'Lock'"))
        url, files = urllib.parse.urlsplit(self.chain.hq()["url"]), set(os.listdir(self.chain.hq()["data"]))
        with concurrent.futures.ThreadPoolExecutor() as pool, socket.create_connection((url.hostname, url.port)) as s:
            with self.chain.locked("trib.order_key"):
                s.sendall(f"GET /v1/transactions/export?number=S1 HTTP/1.1\r\nHost: {url.netloc}\r\n"
                          f"Authorization: Bearer {self.tokens['lin']}\r\n\r\n".encode())
                waiting = pool.submit(self.ask, "transactions/export?number=S1")
                wait_until(lambda: running() == 2)
                refused = self.ask("transactions/export", status=503)
                s.close()
                wait_until(lambda: running() == 1)
                self.ask("transactions/export")

        self.assertEqual((refused["error"]["code"], len(sheets.read(waiting.result())["Transactions"])),
                         ("export_busy", 3))
        self.assertEqual([name for name in set(os.listdir(self.chain.hq()["data"])) - files if "tmp" in name], [])

    def test_the_running_balance_is_the_sum_of_the_changes_so_far(self):
        items = self.pages(f"accounts/{self.account}/activities?", "help")[::-1]
        balance = dict.fromkeys(("principal", "bonus", "points"), 0)

        for item in items:
            balance = {unit: balance[unit] + item["change"][unit] for unit in balance}
            self.assertEqual(item["balance"], balance, item)

        self.assertIn("expired", [item["kind"] for item in items])
        self.assertEqual([item["cancelled_kind"] for item in items if item["cancelled_kind"]], ["sale", "refund"])

    def test_tribctl_lists_exports_and_shows(self):
        command = ("transaction", "list", "--to", SECOND)

        listed = json.loads(self.printed(*command, "--min", "18.00", "--limit", "3", "-o", "json"))
        book = self.printed(*command, "--limit", "1", "-o", "xlsx")

        self.assertEqual(names(listed), ["xR2", "R2", "R1"])
        self.assertEqual(len(sheets.read(book)["Transactions"]), len(ALL) + 2)
        self.assertRegex(self.printed("transaction", "list", "--number", "wx-1").decode(), "wechat +500.00 .* wx-1")
        self.assertRegex(self.printed("transaction", "show", self.txn["S1"]).decode(), r"(?s)T1 .* 36\.00.*R1")
        self.assertIn(b"500.00", self.printed("account", "show", self.account, "--activities", "50"))
