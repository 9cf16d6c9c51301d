"""The list of members shows each member once, masked, with the figures that the tills' orders add up to. Its filters,
orders and pages are compared with a list that the test keeps itself."""

import datetime
import json
import os
import subprocess
import urllib.parse

import pytest

import sheets
from clock_host import CHINA
from harness import TOP, http, wait_until
from hq_case import WHY, HqCase
from tier_rules import publish

RULES = {"name": "list", "account_types": [{"name": "default"}], "tiers": [{"name": "gold"}],
         "top_ups": [{"id": "bonus", "steps": [{"paid": 50000, "bonus": 5000}]}]}
# name: (store, card, member, paid in, spent). `old` is merged into `kept`, and only `old` has a record and a sale.
CARDS = {"wang": ("0101", "7100000001", {"name": "王小明", "phone": "13800135678"}, 50000, 1234),
         "blank": ("0101", "71002345", None, 0, 0),
         "lost": ("0201", "7100000003", {"name": "Zoe"}, 700, 0),
         "replaced": ("0201", "7100000004", None, 900, 200),
         "kept": ("0101", "7100000005", None, 3000, 0),
         "old": ("0201", "7100000006", {"name": "李华", "phone": "13900001111"}, 2000, 500)}
# Members of HQ itself, opened long ago and all at the same moment. They fill more than the largest page.
CROWD = 1100
CROWD_SQL = f"""INSERT INTO trib.account (account, account_type, home_store, card_no_masked, opened_at)
    SELECT md5(n::text)::uuid, 'default', 0, '****', '2020-03-01 23:59:59.999+08' FROM generate_series(1, {CROWD}) n;
    SELECT trib.save_members(ARRAY(SELECT account FROM trib.account WHERE home_store = 0))"""
LINES = {"wang": ("tea", "C01"), "replaced": ("bun", "C02"), "old": ("tea", "C01")}


def where(**conditions):
    return urllib.parse.urlencode({"conditions": json.dumps(conditions, separators=(",", ":"))})


@pytest.mark.slow
class MemberList(HqCase):
    maxDiff = None
    staff = {"zhao": "operations", "an": "support", "lin": "finance", "qu": "regional_manager"}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.chain.hq()["token"] = cls.tokens["zhao"]
        publish(cls.chain, RULES)
        cls.accounts, cls.sale_days = {}, {}
        for name, (store, card, member, paid, spent) in CARDS.items():
            cls.accounts[name] = cls.till(store, "cards", card_no=card, **({"member": member} if member else {}))[
                "account"]
            if paid:
                cls.till(store, "top-ups", card_no=card, order_no=card, paid=paid, tender="cash")
            if spent:
                lines = [{"sku": LINES[name][0], "category": LINES[name][1], "qty": 1000, "amount": spent}]
                cls.sale_days[name] = cls.till(store, "sales", card_no=card, order_no=card, lines=lines)[
                    "business_day"]
        cls.chain.wait_booked()
        cls.permitted("zhao", "POST cards/block", {"card_no": "7100000003", **WHY})
        cls.permitted("zhao", "POST cards/block", {"card_no": "7100000004", **WHY})
        cls.permitted("zhao", "POST cards/replace", {"card_no": "7100000004", "new_card_no": "7100009999", **WHY})
        cls.permitted("zhao", f"POST accounts/{cls.accounts['wang']}/tier",
                      {"tier": "gold", "until": "2099-01-31", **WHY})
        cls.permitted("zhao", f"POST accounts/{cls.accounts['old']}/merge", {"into": cls.accounts["kept"], **WHY})
        wait_until(lambda: len(cls.chain.sql("TABLE trib.member_change")) == 3)
        wait_until(lambda: not cls.chain.sql("TABLE book.report_backlog"))
        cls.chain.sql(CROWD_SQL)
        cls.names = {account: name for name, account in cls.accounts.items()}

    @classmethod
    def till(cls, store, path, **body):
        status, _, answer = cls.chain.till(store, "POST", f"/v1/{path}", body)
        assert status in (200, 201), answer
        return answer

    def pages(self, query, limit):
        """The items of all pages. They are not checked against the contract, which is slow for long lists."""
        items, cursor = [], ""
        while cursor is not None:
            page = http(f"{self.chain.hq()['url']}/v1/members?{query}&limit={limit}{cursor}", "GET",
                        self.tokens["an"], None, None, 120)[2]
            items, cursor = items + page["items"], page["next"] and f"&cursor={page['next']}"
        return items

    def listed(self, query):
        """The names of the members that meet these filters. The count must agree."""
        items = self.expect(200, "an", f"GET members?{query}")["items"]
        self.assertEqual(self.expect(200, "an", f"GET members/count?{query}")["count"], len(items))
        return sorted(self.names[item["account"]] for item in items)

    @pytest.mark.quick
    def test_each_member_is_listed_once_and_masked_with_the_figures_of_all_their_accounts(self):
        items = self.expect(200, "an", "GET members?limit=6")["items"]

        self.assertEqual({self.names[row["account"]]: (
            row["member"]["name"], row["member"]["phone"], row["card_no_masked"][-4:], row["home_store"], row["tier"],
            row["status"], row["account_balance"], row["last_sale"]) for row in items[:5]}, {
            "wang": ("王**", "138****5678", "0001", "0101", "gold", "active", 53766, self.sale_days["wang"]),
            "blank": (None, None, "**45", "0101", "", "active", 0, None),
            "lost": ("Z**", None, "0003", "0201", "", "blocked", 700, None),
            "replaced": (None, None, "9999", "0201", "", "active", 700, self.sale_days["replaced"]),
            "kept": ("李**", "139****1111", "0005", "0101", "", "active", 4500, self.sale_days["old"])})
        self.assertEqual(items[5]["home_store"], "HQ")
        self.assertNotRegex(json.dumps(items, ensure_ascii=False), "71000000|小明|13800135678")

    @pytest.mark.quick
    def test_filters_select_members_and_include_their_bounds(self):
        first, last = min(self.sale_days.values()), max(self.sale_days.values())
        before = datetime.date.fromisoformat(first) - datetime.timedelta(days=1)
        after = datetime.datetime.now(CHINA).date() + datetime.timedelta(days=1)

        a, b = {"home_store": ["0101"]}, {"home_store": ["0201"]}

        for conditions, names in (
                (a, "blank kept wang"), (b, "lost replaced"), ({"tier": ["gold"]}, "wang"),
                ({**a, "tier": [""]}, "blank kept"), ({"status": ["blocked"]}, "lost"),
                ({**b, "status": ["active"]}, "replaced"),
                ({"balance": {"min": 700, "max": 4500}}, "kept lost replaced"), ({"balance": {"min": 4501}}, "wang"),
                ({**a, "balance": {"max": 0}}, "blank"), ({"last_sale": {"min": first}}, "kept replaced wang"),
                ({"last_sale": {"min": first, "max": last}, "balance": {"max": 700}}, "replaced"),
                ({"opened": {"min": "2020-03-02"}, "last_sale": {"max": str(before)}}, "blank lost"),
                ({"opened": {"min": str(after)}}, ""), ({"opened": {"max": "2020-02-29"}}, ""),
                ({"category": ["C01"]}, "kept wang"), ({"category": ["C02", "C03"]}, "replaced")):
            with self.subTest(conditions):
                self.assertEqual(self.listed(where(**conditions)), names.split())
                # With a condition on the balance, the list reads the saved copies.
                self.assertEqual(self.listed(where(**{"balance": {"min": 0}, **conditions})), names.split())
        self.assertEqual(self.expect(200, "an", f"GET members/count?{where(opened={'max': '2020-03-01'})}")["count"],
                         CROWD)

    def test_the_last_digits_of_a_card_find_it(self):
        hits = self.expect(200, "an", "POST cards/search", {"card_last4": "0001"})["items"]

        self.assertEqual([self.names[hit["account"]] for hit in hits], ["wang"])

    def test_all_four_digits_count_although_a_short_number_shows_only_two(self):
        found = [self.expect(200, "an", "POST cards/search", {"card_last4": end})["items"] for end in ("2345", "1345")]

        self.assertEqual([[hit["card_no_masked"] for hit in hits] for hits in found], [["******45"], []])

    def test_one_approval_gives_one_file_of_whole_numbers_with_each_balance_once(self):
        self.addCleanup(self.chain.sql, "UPDATE trib.account SET old_system = NULL, is_sent_back = false"
                                        " WHERE home_store > 0")
        for name, change in (("blank", "old_system = home_store"), ("wang", "is_sent_back = true")):
            self.chain.sql(f"UPDATE trib.account SET {change}"
                           f" WHERE account = trib.parse_account('{self.accounts[name]}')")
        self.ask_and_approve("lin", "POST card-numbers/export", WHY)

        first, second = (subprocess.run(
            [self.chain.program("tribctl"), "--hq", self.chain.hq()["url"], "-o", "xlsx", "card", "export", "--reason",
             "leaving"], capture_output=True, env={**os.environ, "TRIB_TOKEN": self.tokens["lin"], "LC_ALL": "C"})
            for _ in range(2))

        _, *rows, total = sheets.values(first.stdout)["Card numbers"]
        cards = {row[0]: (row[2], sum(filter(None, row[4:6]))) for row in rows}
        self.assertCountEqual([cards.pop("7100000005"), cards.pop("7100000006")], [("Active", 45), ("Active", 0)])
        self.assertEqual(cards["7100000001"][0], "Balance in the old system")
        self.assertAlmostEqual(cards.pop("7100000001")[1], 537.66)
        self.assertEqual(cards, {"71002345": ("Balance in the old system", 0), "7100000003": ("Blocked", 7),
                                 "7100000004": ("Replaced", 0), "7100009999": ("Active", 7)})
        self.assertAlmostEqual(sum(total[4:6]), 596.66)
        self.assertIn(b"approv", second.stderr)
        self.assertNotIn("Card numbers", sheets.values(second.stdout))

    def test_a_card_whose_block_is_due_is_exported_as_blocked_and_without_the_balance(self):
        with open(os.path.join(TOP, "hq/api/cards/card_numbers.sql"), encoding="utf-8") as f:
            export = f.read().replace("@lang", "'en'")

        for name in ("kept", "old"):
            # HQ would decide a committed block at any moment.
            rows = self.chain.sql(f"""BEGIN;
                INSERT INTO trib.card_due (what, account) VALUES ('block', trib.parse_account('{self.accounts[name]}'));
                SELECT status, is_first FROM ({export}) x(sealed, account, status, home_store, is_first)
                WHERE account = trib.parse_account('{self.accounts["kept"]}');
                ROLLBACK""")

            self.assertCountEqual(rows, [["active", "t"], ["blocked", "f"]])

    def test_a_revealed_number_is_logged_and_counts_against_a_quota(self):
        wang, kept = (f"POST accounts/{self.accounts[name]}/member/phone" for name in ("wang", "kept"))
        self.ask_and_approve("zhao", "POST quotas", {"quota": "revealed_phones", "user": "an", "limit": 1, **WHY})

        self.assertEqual([self.expect(200, "an", wang, {})["phone"] for _ in range(2)], ["13800135678"] * 2)
        self.expect("quota_exceeded", "an", kept, {})

        logged = self.chain.sql("SELECT a::text FROM trib.action a WHERE who = 'an' AND call LIKE '%/member/phone'")
        self.assertEqual((len(logged), "13800135678" in str(logged)), (3, False))

    def test_pages_neither_repeat_nor_skip_in_any_order(self):
        keys = {"opened": lambda row: row["opened_at"], "balance": lambda row: row["account_balance"],
                "last_sale": lambda row: row["last_sale"] or ""}

        for sort, key in keys.items():
            for query, limit, count in (("", 1000, CROWD + 5), ("&" + where(home_store=["0101"]), 1, 3),
                                        ("&" + where(balance={"min": 700}), 1, 4),
                                        ("&" + where(category=["C01", "C02"]), 1, 3)):
                with self.subTest(sort=sort, query=query):
                    items = self.pages(f"sort={sort}{query}", limit)
                    self.assertEqual((len(items), len({row["account"] for row in items})), (count, count))
                    self.assertEqual(list(map(key, items)), sorted(map(key, items), reverse=True))

    def test_the_richest_and_the_latest_buyers_come_first(self):
        richest = self.tribctl("an", "member", "list", "--sort", "balance", "--limit", "4")
        latest = self.expect(200, "an", "GET members?sort=last_sale&limit=3")["items"]

        self.assertEqual([row["account_balance"] for row in richest], [53766, 4500, 700, 700])
        self.assertEqual({self.names[row["account"]] for row in latest}, {"wang", "replaced", "kept"})

    def test_tribctl_warns_of_unsummed_entries_if_the_order_depends_on_them(self):
        self.chain.sql("INSERT INTO trib.report_skipped VALUES (0, 1, 1000000)")  # HQ finds no such entry to sum
        self.addCleanup(self.chain.sql, "DELETE FROM trib.report_skipped WHERE seq = 1000000")

        warnings = [subprocess.run(
            [self.chain.program("tribctl"), "--hq", self.chain.hq()["url"], "member", "list", "--sort", order],
            capture_output=True, check=True, text=True,
            env={**os.environ, "TRIB_TOKEN": self.tokens["an"], "LC_ALL": "C"}).stderr
            for order in ("balance", "last_sale", "opened")]

        self.assertEqual(["not summed yet" in text for text in warnings], [True, True, False])

    def test_an_export_has_the_members_that_the_sums_still_lack(self):
        exported = self.chain.sql("BEGIN; LOCK trib.saved_member; DELETE FROM trib.saved_member;"
                                  " SELECT key FROM trib.next_members(trib.member_filter_of("
                                  """'{"balance": {"min": 701}}', NULL), 'balance', NULL, NULL, NULL); ROLLBACK""")

        self.assertEqual(exported, [["53766"], ["4500"]])

    def test_wrong_filters_are_refused_by_name(self):
        for query, code, param in (
                (where(home_store=["0999"]), "not_found", "home_store"), ("conditions=%ff", "bad_value", "conditions"),
                (where(tier=["iron"]), "unknown_tier", None), (where(status=["merged"]), "bad_value", "status[0]"),
                (where(balance={"min": 1.5}), "bad_value", "balance.min"), (where(name="x"), "unknown_field", "name"),
                (where(opened={"min": "2026-02-30"}), "bad_value", "opened.min"), ("name=x", "unknown_field", "name"),
                (where(stage=["lost"]), "crm_not_enrolled", None)):
            for path in ("members", "members/count", "members/export"):
                with self.subTest(path=path, query=query):
                    self.assertEqual(self.expect(code, "an", f"GET {path}?{query}")["error"].get("param"), param)
        for query in ("sort=name", "limit=1001", "cursor=1", f"cursor={'9' * 19}.{'a' * 26}"):
            self.expect("bad_value", "an", f"GET members?{query}")

    def test_a_regional_manager_gets_no_member(self):
        for path in ("members", "members/count", "members/export"):
            self.assertEqual(http(f"{self.chain.hq()['url']}/v1/{path}", "GET", self.tokens["qu"])[0], 403)

    @pytest.mark.quick
    def test_an_export_is_masked_and_logged_and_counts_against_no_quota(self):
        done = subprocess.run([self.chain.program("tribctl"), "--hq", self.chain.hq()["url"], "-o", "xlsx", "member",
                               "list", "--min-balance", "7.01", "--sort", "balance"], capture_output=True, check=True,
                              env={**os.environ, "TRIB_TOKEN": self.tokens["lin"], "LC_ALL": "C"})

        head, *rows = sheets.values(done.stdout)["Members"]
        self.assertEqual([[row[head.index(title)] for title in ("Account", "Name", "Phone", "Balance (yuan)")]
                          for row in rows[:-1]], [[self.accounts["wang"], "王**", "138****5678", 537.66],
                                                  [self.accounts["kept"], "李**", "139****1111", 45]])
        logged = wait_until(lambda: self.chain.sql(
            "SELECT request FROM trib.action JOIN trib.action_end USING (id)"
            " WHERE who = 'lin' AND call = 'GET /v1/members/export'"))
        self.assertEqual([json.loads(row[0]) for row in logged],
                         [{"conditions": '{"balance":{"min":701}}', "sort": "balance", "lang": "en", "row_count": 2}])
        self.assertEqual(self.chain.sql("SELECT quota FROM trib.quota_use WHERE subject = 'lin'"), [])
