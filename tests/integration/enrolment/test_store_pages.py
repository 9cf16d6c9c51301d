"""Shows that HQ's lists of stores come in pages, that their totals are over all stores, and that tribctl prints all
pages. The chain has two real stores, which sort after more than a page of stores that exist only in the books."""

import time
import unittest
import urllib.parse

import pytest

from console_case import OneDayChain
from harness import http, wait_until
from many_stores import CODES, COUNT, FIRST_REGION, LAST, LAST_NAME, REGION_STORES, add_many_stores
from tier_rules import publish

ALL = [*CODES, "0101", "0102"]
RULES = {"name": "budget", "account_types": [{"name": "default"}],
         "promotions": [{"id": "m10", "type": "fixed", "steps": [{"min": 1000, "value": 100}],
                         "budget": {"amount": 1000}}]}


@pytest.mark.extended
class StorePages(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.chain = chain = cls.enterClassContext(OneDayChain(stores=2, regions=1))
        publish(chain, RULES)
        cls.version = chain.sql("SELECT max(version) FROM trib.rule_set")[0][0]
        lines = [{"sku": "A", "qty": 1, "amount": 2000}]
        for verb, body in (("cards", {}), ("top-ups", {"order_no": "T", "paid": 5000, "tender": "cash"}),
                           ("sales", {"order_no": "S", "amount": 2000, "lines": lines})):
            status, _, answer = chain.till("0102", "POST", f"/v1/{verb}", {"card_no": "60102", **body})
            assert status == 201, answer
        chain.wait_booked()
        add_many_stores(chain)
        chain.wait_reported()

    def ask(self, path, **query):
        hq, began = self.chain.hq(), time.monotonic()
        status, _, answer = http(f"{hq['url']}/v1/{path}?{urllib.parse.urlencode(query)}", "GET", hq["token"],
                                 timeout=120)
        if "cursor" not in query:
            print(f"{time.monotonic() - began:6.2f} s  {path} {query}")
        return status, answer

    def get(self, path, **query):
        status, answer = self.ask(path, **query)
        self.assertEqual(status, 200, answer)
        return answer

    def codes(self, path, **query):
        """The stores of the first page."""
        return [row["store"] for row in self.get(path, **query)["items"]]

    def test_a_page_has_at_most_1000_stores_and_the_next_one_continues_it(self):
        for path, field, query in (("stores", "items", {}), ("stores", "items", {"with": "today"}),
                                   ("today", "stores", {}), ("store-names", "items", {}), ("limits", "items", {}),
                                   ("days", "items", {"limit": 1000})):
            with self.subTest(path=path, **query):
                first = self.get(path, **query)
                second = self.get(path, **query | {"limit": 2}, cursor=first["next"])
                last = self.get(path, **query, cursor=LAST)

                self.assertEqual([row["store"] for row in first[field] + second[field]], ALL[:1002])
                self.assertEqual(([row["store"] for row in last[field]], last["next"]), (ALL[-2:], None))

    def test_a_report_lists_stores_by_code_and_not_by_node_number(self):
        groups = self.get("reports/sales", by="store", limit=3)["groups"]

        self.assertEqual([row["store"] for row in groups], ALL[:3])

    def test_totals_include_the_stores_of_later_pages(self):
        today, stores = self.get("today"), self.get("stores", **{"with": "today"})

        self.assertEqual((today["sales"]["amount"], sum(row["today"]["sales"] for row in today["stores"])), (1900, 0))
        self.assertEqual([stores[name] for name in ("total", "total_offline", "total_sales")], [COUNT + 2, COUNT, 1900])
        self.assertEqual((today["coverage"]["stores"], len(today["coverage"]["behind"])), (COUNT + 2, 1000))
        self.assertIn("Last Ltd", self.get("stores", limit=1)["entities"])

    def test_the_server_finds_stores_by_code_name_region_and_state(self):
        for path in ("stores", "store-names", "days"):
            for search in (LAST, LAST_NAME.upper(), f"分店{COUNT}"):
                self.assertEqual(self.codes(path, search=search), [LAST], path)
            self.assertEqual(self.codes(path, search="%"), [], path)
        self.assertEqual(self.codes("store-names", stores=f"0102,{LAST},none"), [LAST, "0102"])
        self.assertEqual(self.codes("stores", region=FIRST_REGION), CODES[:REGION_STORES - 1])
        self.assertEqual(self.codes("stores", attention="true", cursor=CODES[-2]), [LAST])
        self.assertEqual(self.codes("days", attention="true"), [])
        found = self.get("stores", **{"with": "today"}, store="0101")
        self.assertEqual((found["total"], found["total_sales"]), (1, 0))

    def test_a_wrong_parameter_is_named(self):
        for name, value in (("cursor", "a b"), ("limit", 0), ("limit", 1001), ("search", "x" * 257),
                            ("search", b"\xff"), ("attention", "no"), ("region", "x"), ("store", "a b")):
            status, answer = self.ask("stores", **{name: value})

            self.assertEqual((status, answer["error"]["param"]), (400, name))

    def test_budgets_nearest_to_their_end_and_stores_without_the_rules_can_be_listed_first(self):
        def rollout():
            return self.get(f"rules/{self.version}", attention="true", cursor=COUNT + 1)
        wait_until(lambda: rollout()["stores_received"] == 2)

        self.assertEqual(self.codes("budgets", sort="use", limit=1), ["0102"])
        self.assertEqual([row["store"] for row in rollout()["rollout"]], [LAST])

    def test_tribctl_prints_all_pages(self):
        def stores(*command):
            return [row.get("store") for row in self.chain.tribctl(*command)]
        shown = self.chain.tribctl("rules", "show", self.version)

        self.assertEqual(stores("store", "list"), ALL)
        self.assertEqual(stores("store", "limit"), ALL)
        self.assertEqual(stores("store", "limit", "--set", "500.00", "--reason", "a test"), ALL)
        self.assertEqual(stores("quota", "list", "issued"), [None, *ALL])
        self.assertEqual([[code] for code in stores("rules", "budgets")],
                         self.chain.sql("SELECT store FROM book.budget WHERE is_current ORDER BY 1"))
        self.assertEqual((sorted(row["store"] for row in shown["rollout"]), "next" in shown), (ALL, False))

    def test_the_highest_use_of_a_quota_is_that_of_all_stores(self):
        row, = (row for row in self.get("quotas")["items"] if row["quota"] == "issued")

        self.assertEqual((row["used"], row["used_by"]), (5000, "0102"))
