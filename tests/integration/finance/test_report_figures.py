"""Each figure of the reports equals a sum of the till calls, which trade_model.py makes on its own.

The daemons live through the turn of 2025, so the trade crosses a week's, a month's and a year's end. It has a
cancellation on the next day, a refund in another store, a merge with refunds after it, an offline store and a late
entry of a replaced host.
"""

import csv
import datetime
import io
import json
import os
import subprocess
import time
import unittest

import pytest

import sheets
from approvers import Approvers
from clock_host import FAKETIME
from harness import Chain, http, wait_until
from incarnations_case import REASON
from months_case import MonthChain, day_of
from restore_case import BackedUpChain
from trade_model import Trade, date, period

RULES = {
    "name": "reports",
    "account_types": [{"name": "default"}],
    "tiers": [{"name": "silver", "reach": {"top_up": 100000}, "days": 365}],
    "promotions": [{"id": "tea", "type": "percentage", "value": 10, "categories": ["tea"], "bearer": {"hq": 50}},
                   {"id": "cake", "type": "percentage", "value": 25, "categories": ["cake"], "stacks": True}],
    "points": [{"id": "points", "points": 1, "per": 100}],
    "points_pay": {"points": 100, "value": 100, "max_percent": 30},
    "top_ups": [{"id": "large", "steps": [{"paid": 100000, "bonus": 9000}], "bearer": {"hq": 100}},
                {"id": "small", "steps": [{"paid": 50000, "bonus": 4000}], "bearer": {"hq": 10, "issuer": 30},
                 "stacks": True}],
}
BEARERS = {"tea": (50, 0), "large": (100, 0), "small": (10, 30)}
BONUSES = {"large": (100000, 9000), "small": (50000, 4000)}
TEA = {"sku": "T1", "category": "tea", "qty": 2000, "amount": 4000}
POT = {"sku": "T2", "category": "tea", "qty": 1000, "amount": 60000}
CAKE = {"sku": '蛋糕 "大", {x}', "category": "cake", "qty": 4000, "amount": 8000}
BAG = {"sku": "B", "qty": 1000, "amount": 300}

REGIONS = {"0101": 1, "0102": 1, "0201": 2}
USUAL = ("day", "week", "month", "region", "store")
GROUPINGS = {"sales": (*USUAL, "tender", "cashier", "category", "sku"), "top-ups": (*USUAL, "tender"),
             "stored-value": USUAL, "members": USUAL, "promotions": ("rule", *USUAL)}
WHOLE = ("2025-12-01", "2026-01-31")
# Whole months; ranges that cut weeks and months at both ends; one that begins with a month; one that cuts only days
# without trade from its first week and month; one whose compared range has trade.
RANGES = (WHOLE, ("2025-12-31", "2026-01-04"), ("2025-12-30", "2025-12-30"), ("2026-01-01", "2026-01-02"),
          ("2025-12-30", "2026-01-02"), ("2026-01-06", "2026-01-10"))
LABELS = ("from", "to", "region", "region_name", "store", "name", "tender", "cashier", "cashier_name", "category",
          "category_name", "sku", "sku_name", "rule", "rule_name")


def till(host):
    def post(path, **body):
        status, _, answer = http(f"{host['url']}/v1/{path}", "POST", host["token"], body, timeout=30)
        assert status in (200, 201), answer
        return answer
    return host["store"], post


class ReportCase(unittest.TestCase):
    maxDiff = None

    @classmethod
    def ask(cls, path, who="lin"):
        """(status, answer)."""
        status, _, answer = http(f"{cls.chain.hq()['url']}/v1/{path}", "GET", cls.users.tokens[who])
        return status, answer

    @classmethod
    def report(cls, name, query="", who="lin"):
        """The report, once it lacks no booked entry."""
        def whole():
            status, answer = cls.ask(f"reports/{name}?{query}", who)
            assert status == 200, answer
            return answer["unsummed_count"] == 0 and answer
        return wait_until(whole, what="a report that lacks nothing")


@unittest.skipUnless(FAKETIME, "libfaketime is not installed")
@pytest.mark.slow
@pytest.mark.race
class Figures(ReportCase):
    @classmethod
    def setUpClass(cls):
        cls.chain = chain = cls.enterClassContext(MonthChain(stores=3, regions=2, online_wait_ms=10000))
        path = os.path.join(chain.dir, "reports.json")
        with open(path, "w", encoding="ascii") as f:
            json.dump(RULES, f)
        chain.publish_rules(path)
        chain.wait_at_rest()
        cls.users = Approvers(chain)
        for name, *role in (("north", "regional_manager", "--region", "1"), ("author", "rule_author")):
            cls.users.tokens[name] = chain.tribctl("user", "add", name, "--role", *role)["token"]
        cls.trade = Trade(BEARERS, BONUSES)
        cls.play(cls.trade, *(till(chain.store(code)) for code in REGIONS))
        chain.wait_booked()
        cls.report("members")

    @classmethod
    def turn_to(cls, day):
        cls.chain.wait_booked()
        cls.report("members")  # so that later entries meet sums that exist
        cls.chain.turn_to(day)

    @classmethod
    def play(cls, trade, a, b, c):
        def cash(amount):
            return {"amount": amount, "tenders": [{"type": "cash", "amount": amount}]}

        accounts = {card: trade.open(home, card) for card, home in (("61", a), ("62", a), ("63", c), ("64", b))}
        trade.top_up(a, "61", 100000, "wechat")
        trade.top_up(a, "62", 20000, "cash")
        trade.top_up(c, "63", 50000, "alipay")
        doomed_top_up = trade.top_up(b, "64", 100000, "cash")
        returned = trade.sell(a, "61", "ann", [TEA, CAKE, POT])
        doomed = trade.sell(a, "62", "ann", [TEA, BAG, TEA])
        trade.sell(c, "63", "cai", amount=2500,
                   tenders=[{"type": "stored_value", "amount": 1500}, {"type": "wechat", "amount": 1000}])

        cls.turn_to("2025-12-31")
        trade.cancel(a, doomed)
        trade.cancel_top_up(b, doomed_top_up)
        trade.refund(c, returned, "cai", lines=[{"line": 2, "qty": 1000}])
        trade.sell(a, "62", "bo", amount=700)
        trade.sell(c, "61", "cai", [CAKE])

        cls.turn_to("2026-01-02")
        accounts["65"] = trade.open(a, "65")
        trade.refund_top_up(a, trade.top_up(a, "65", 3000, "bank_card"))
        trade.sell(a, "65", "bo", **cash(12000))
        trade.cancel_refund(a, trade.refund(a, trade.sell(a, "61", "bo", [TEA]), "ann"))
        trade.sell(a, "61", "bo", [CAKE, BAG], use_points=200)
        trade.refund(c, trade.sell(c, "63", "cai", **cash(900)), "cai", amount=400)
        before_merge = trade.sell(a, "62", "ann", [TEA, BAG]), trade.top_up(a, "62", 1500, "wechat")
        cls.chain.wait_booked()
        cls.report("members")
        cls.chain.tribctl("card", "merge", accounts["62"], "--into", accounts["65"], *REASON)
        trade.merged["62"] = "65"
        wait_until(lambda: a[1]("cards/search", card_no="62")["accounts"][0]["account"] == accounts["65"])
        trade.refund(a, before_merge[0], "bo", lines=[{"line": 1, "qty": 1000}])
        trade.refund_top_up(a, before_merge[1])
        old = cls.chain.store("0102")
        cls.chain.cut(old, "reset")
        trade.sell(b, "64", "dan", **cash(5100))
        cls.chain.replace("0102")

        cls.turn_to("2026-01-05")
        trade.sell(c, "63", "cai", [POT], tenders=[{"type": "alipay", "amount": 54000}])
        cls.chain.heal(old)
        wait_until(lambda: cls.chain.sql("SELECT 1 FROM book.journal_entry WHERE operator = 'dan'"))

    def expected(self, name, stores, first, last, by=None, item=None):
        """The figures of these stores and days. `item` has further fields that a fact must have."""
        earlier = [fact for fact in self.trade.facts if fact.store in stores and fact.day <= last]
        facts = [fact for fact in earlier
                 if fact.day >= first and all(getattr(fact, k, "") == v for k, v in (item or {}).items())]
        return {"sales": lambda: self.trade.sales(facts, by), "top-ups": lambda: self.trade.top_ups(facts),
                "stored-value": lambda: self.trade.stored_value(facts, earlier),
                "members": lambda: self.trade.members(facts, earlier),
                "promotions": lambda: self.trade.promotions(facts, by is None)}[name]()

    @staticmethod
    def figures(row):
        return {k: v for k, v in row.items() if k not in (*LABELS, "previous", "points", "by_tier", "by_spend")}

    def check(self, name, by, days, stores=tuple(REGIONS), query="", who="lin"):
        report = self.report(name, f"from={days[0]}&to={days[1]}&by={by}{query}", who)
        first, last = map(date, days)
        before = date(report["previous_from"]), date(report["previous_to"])
        weeks = datetime.timedelta(weeks=round((first - before[0]).days / 7))

        self.assertEqual(self.figures(report["total"]), self.expected(name, stores, first, last))
        self.assertEqual(self.figures(report["previous"]), self.expected(name, stores, *before))
        listed = set()
        for row in report["groups"]:
            own = [s for s in stores if row.get("store", s) == s and row.get("region", REGIONS[s]) == REGIONS[s]]
            item = {k: row[k] for k in ("tender", "cashier", "category", "sku", "rule") if k in row}
            begin, end = date(row.get("from", days[0])), date(row.get("to", days[1]))
            self.assertTrue(own, row)
            self.assertEqual(self.figures(row), self.expected(name, own, begin, end, by, item), row)
            if row["previous"]:
                compared = (begin - weeks, end - weeks) if by == "day" else before
                self.assertEqual(self.figures(row["previous"]), self.expected(name, own, *compared, by, item), row)
            listed |= {begin + datetime.timedelta(n) for n in range((end - begin).days + 1)}
            self.assertTrue("from" not in row or period(by, begin) == period(by, end), row)
        # No group is missing.
        for field in {"sales": ["sales", "refunds"], "top-ups": ["amount"], "members": ["new"],
                      "promotions": ["cost"]}.get(name, []):
            self.assertEqual(sum(row[field] for row in report["groups"]), report["total"][field])
        self.assertTrue(name == "promotions" or by not in USUAL or len(listed) == (last - first).days + 1)

    def check_all(self, ranges, **scope):
        for name, groupings in GROUPINGS.items():
            for by in groupings:
                for days in ranges:
                    with self.subTest(report=name, by=by, days=days):
                        self.check(name, by, days, **scope)

    def test_each_figure_of_the_chain_is_the_sum_of_the_calls(self):
        self.check_all(RANGES[1:2])

    def test_so_it_is_for_other_ranges_and_for_one_store(self):
        self.check_all((RANGES[0], *RANGES[2:]))
        self.check_all(RANGES[1:2], stores=["0201"], query="&store=0201")

    def test_a_regional_manager_gets_the_figures_of_that_region_only(self):
        self.check_all([("2025-12-30", "2026-01-06")], stores=["0101", "0102"], who="north")

        for query in ("store=0201", "region=2"):
            self.assertEqual(self.ask(f"reports/sales?{query}", "north")[0], 404)

    def test_a_month_is_compared_with_the_same_dates_and_other_days_with_the_same_weekdays(self):
        for asked, compare, expected in (
                ("2025-11-01 2025-11-30", "previous", "2025-10-01 2025-10-31"),
                ("2025-12-01 2025-12-29", "previous", "2025-11-01 2025-11-29"),
                ("2025-03-01 2025-03-30", "previous", "2025-02-01 2025-02-28"),
                ("2025-07-01 2025-09-30", "previous", "2025-04-01 2025-06-30"),
                ("2025-01-01 2025-05-20", "previous", "2024-01-01 2024-05-20"),
                ("2025-01-01 2025-01-31", "previous", "2024-12-01 2024-12-31"),
                ("2025-12-01 2025-12-01", "previous", "2025-11-24 2025-11-24"),
                ("2025-11-10 2025-12-09", "previous", "2025-10-06 2025-11-04"),
                ("2025-02-01 2025-02-28", "year", "2024-02-01 2024-02-29"),
                ("2025-11-10 2025-11-16", "year", "2024-11-11 2024-11-17")):
            report = self.report("top-ups", "from={}&to={}&compare={}".format(*asked.split(), compare))

            self.assertEqual(f"{report['previous_from']} {report['previous_to']}", expected, asked)

    def test_an_article_that_no_longer_sells_is_listed_and_hours_add_up(self):
        later = self.report("sales", "from=2026-01-06&to=2026-01-06&by=sku&store=0101")["groups"]
        hours = self.report("sales", "from={}&to={}&by=hour".format(*WHOLE))

        self.assertEqual({row["sku"]: (row["sales"], row["previous"]["sales"] > 0) for row in later},
                         {line["sku"]: (0, True) for line in (TEA, POT, CAKE, BAG)})
        for field in ("orders", "sales", "refunds"):
            self.assertEqual(sum(row[field] for row in hours["groups"]), hours["total"][field])

    def test_active_members_are_split_by_tier_and_by_spend(self):
        total = self.report("members", "from={}&to={}".format(*WHOLE))["total"]

        self.assertEqual([band["active"] for band in total["by_spend"]], self.trade.by_spend(self.trade.facts))
        self.assertEqual({row["tier"]: row["active"] for row in total["by_tier"] if row["tier"]},
                         {tier: int(n) for tier, n in self.chain.sql(
                             "SELECT tier, count(*) FROM trib.account WHERE tier <> '' GROUP BY 1")})
        self.assertEqual(sum(row["active"] for row in total["by_tier"]), total["active"])

    def test_today_s_closing_balance_is_the_liability(self):
        total, owed = self.report("stored-value")["total"], self.ask("liability")[1]

        self.assertEqual({part: total[part]["closing"] for part in total}, {part: owed[part] for part in total})

    def test_points_go_from_nothing_to_the_liability_by_their_steps(self):
        points = self.report("stored-value", "from={}&to={}".format(*WHOLE))["total"]["points"]

        self.assertEqual((points["opening"], points["spent"]), (0, 200))
        self.assertEqual(points["earned"] - 200 + points["refunds"], self.ask("liability")[1]["points"])
        self.assertLess(points["refunds"], 0)

    def test_a_top_up_that_is_cancelled_on_the_next_day_is_a_hit(self):
        hits = [self.report("loss-prevention", "from={}&to={}".format(*WHOLE), who)["hits"] for who in ("lin", "north")]

        self.assertEqual([[(hit["kind"], hit["day"], hit["store"], hit["cashier"], hit["amount"], "account" in hit)
                           for hit in own] for own in hits],
                         [[("top_up_cancelled", "2025-12-31", "0102", "boss", 100000, sees)] for sees in (True, False)])

    def test_a_rule_author_sees_only_the_promotions_and_what_sells(self):
        statuses = [self.ask(f"reports/{name}", "author")[0] for name in (
            "promotions", "sales?by=sku", "sales?by=category", "sales", "sales?by=cashier", "members")]

        self.assertEqual(statuses, [200, 200, 200, 403, 403, 403])

    def test_a_wrong_request_is_refused(self):
        for query, status in (("from=2026-01-02&to=2026-01-01", 409), ("from=1999-01-01", 409), ("to=tomorrow", 400),
                              ("by=rule", 400), ("by=day,%20week", 400), ("region=x", 400), ("limit=0", 400),
                              ("stores=0101", 400), ("store=0999", 404), ("store=%27", 400)):
            self.assertEqual(self.ask(f"reports/sales?{query}")[0], status, query)

    def test_a_limit_cuts_the_groups_and_not_the_total(self):
        whole, cut = (self.report("sales", "from={}&to={}&by=sku{}".format(*WHOLE, more)) for more in ("", "&limit=2"))

        self.assertEqual((cut["groups"], cut["group_count"], cut["total"]), (whole["groups"][:2], 5, whole["total"]))

    def printed(self, who, *args):
        return subprocess.run([self.chain.program("tribctl"), "--hq", self.chain.hq()["url"], "report", *args,
                               "--from", WHOLE[0], "--to", WHOLE[1]], check=True, capture_output=True,
                              env={"TRIB_TOKEN": self.users.tokens[who], "LC_ALL": "C"}).stdout

    def test_tribctl_prints_and_exports_the_region_s_figures(self):
        nets = {store: self.expected("sales", [store], *map(date, WHOLE))["net"] for store in ("0101", "0102")}

        table, lines, book = (self.printed("north", "sales", "--by", "store", "-o", form)
                              for form in ("table", "csv", "xlsx"))

        self.assertEqual({row["store"]: int(row["net"]) for row in csv.DictReader(io.StringIO(lines.decode()))}, nets)
        self.assertIn(f" {sum(nets.values()) / 100:.2f} ".encode(), table)
        self.assertEqual([row[0] for row in sheets.read(book)["GROUPS"][1:-1]], list(nets))
        self.assertNotIn(b"0201", table)
        for verb, word in (("stored-value", "赠送金"), ("points", "期末"), ("top-ups", "净充值"), ("members", "复购率"),
                           ("promotions", "积分抵现"), ("loss-prevention", "充值超时撤销")):
            self.assertIn(word, self.printed("north", verb, "--lang", "zh").decode())

    def test_the_views_have_the_same_sums_and_only_the_login_s_region(self):
        self.chain.sql("CREATE ROLE south LOGIN IN ROLE tributary_report;"
                       " INSERT INTO trib.region_role VALUES ('south', 2)")
        sales, value, top_ups, members, costs = (self.expected(name, ["0201"], *map(date, WHOLE)) for name in (
            "sales", "stored-value", "top-ups", "members", "promotions"))

        seen = self.chain.sql("""SET SESSION AUTHORIZATION south; SELECT (SELECT sum(net) FROM book.sales_day),
            (SELECT sum(net) FROM book.sales_split WHERE split_by = 'sku'),
            (SELECT sum(bonus) FROM book.stored_value_day), (SELECT sum(amount) FROM book.top_up_day),
            (SELECT sum(opened) FROM book.new_member_day), (SELECT count(DISTINCT account) FROM book.member_day),
            (SELECT sum(cost_hq) FROM book.promotion_day), (SELECT count(*) FROM book.loss_hit)""")

        self.assertEqual(list(map(int, seen[0])), [sales["net"], sales["net"], value["bonus"]["closing"],
                                                   top_ups["amount"], members["new"], members["active"],
                                                   costs["cost_hq"], 0])

    def test_the_whole_history_summed_at_once_gives_the_same_sums(self):
        """That is what happens after an upgrade. Until then, a report says what it lacks."""
        tables = ("report_sum WHERE (n1, n2, n3, n4, n5) <> (0, 0, 0, 0, 0)", "account_sum", "account_busy_day",
                  "account_opening", "account_category")

        def sums():
            self.report("members")
            return [sorted(self.chain.sql(f"SELECT * FROM trib.{table}")) for table in tables]
        before = sums()
        self.chain.kill(self.chain.hq())
        self.chain.sql("SELECT trib.clear_reports()")

        lacking = self.chain.sql("SELECT trib.report('members', r, 1, false)->'unsummed_count' ="
                                 " (SELECT to_jsonb(sum(booked_seq)) FROM trib.incarnation)"
                                 " FROM trib.read_report_request(NULL, NULL, 'day', NULL, NULL) r")
        self.chain.start(self.chain.hq())

        self.assertEqual((lacking, sums()), ([["t"]], before))


@pytest.mark.slow
class Incidents(ReportCase):
    """Each test has a store of its own, on the true clock. Its range has room for a midnight."""

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=6, regions=1, online_wait_ms=10000))
        cls.users = Approvers(cls.chain)

    def trade_in(self, store):
        trade, own = Trade({}, {}), till(self.chain.store(store))
        trade.open(own, f"6{store}")
        trade.top_up(own, f"6{store}", 5000, "cash")
        return trade, own

    def test_a_cancellation_is_no_refund_on_today_or_at_the_relay(self):
        trade, own = self.trade_in("0101")
        trade.sell(own, "60101", "ann", amount=300)
        trade.cancel(own, trade.sell(own, "60101", "ann", amount=1200))
        trade.cancel_top_up(own, trade.top_up(own, "60101", 700, "cash"))
        self.chain.wait_booked()
        relay = self.chain.relay(1)

        def agrees(today):
            """Only the facts of the store's present day count."""
            row, = (store["today"] for store in today["stores"] if store["store"] == "0101")
            day = date(day_of(self.chain.store("0101")))
            facts = [fact for fact in trade.facts if fact.day == day]
            return (row["sales"], row["sales_count"], row["top_ups"], row["refunds"]) == (
                trade.sales(facts)["net"], trade.sales(facts)["orders"], trade.top_ups(facts)["net"], 0)

        wait_until(lambda: agrees(self.ask("today")[1]))
        wait_until(lambda: agrees(http(relay["url"] + "/v1/today", "GET", relay["token"])[2]))

    def test_a_rush_of_sales_shares_batches_and_is_summed_completely(self):
        """A machine that is too busy for 70 sales a second checks only the sum."""
        def batches():
            self.chain.wait_booked()
            return int(self.chain.sql(
                "SELECT count(*) FROM trib.signed_head JOIN trib.store USING (store) WHERE code = '0106'")[0][0])

        trade, own = self.trade_in("0106")
        began, before = time.monotonic(), batches()

        for _ in range(200):
            trade.sell(own, "60106", "ann", amount=7)
        sent, seconds = batches() - before, time.monotonic() - began

        self.assertLess(sent, 60 + 50 * seconds)  # a burst of 50, and a few that the rate does not count
        self.assertEqual(self.report("sales", "store=0106")["total"]["net"], 1400)

    def test_an_entry_in_quarantine_counts_once_when_it_is_repaired(self):
        trade, own = self.trade_in("0102")
        self.chain.wait_booked()
        self.chain.sql("ALTER TABLE trib.day_total ADD CONSTRAINT injected CHECK (kind <> 3) NOT VALID")
        trade.sell(own, "60102", "ann", amount=777)
        (exception,), = wait_until(lambda: self.chain.sql("SELECT id FROM book.exception WHERE kind = 'quarantined'"))
        self.chain.sql("ALTER TABLE trib.day_total DROP CONSTRAINT injected")
        waiting = self.report("sales", "store=0102")

        self.users.decide(exception, "judge_anew")
        trade.sell(own, "60102", "ann", amount=100)
        self.chain.wait_booked()

        repaired = self.report("sales", "store=0102")
        self.assertEqual([(report["total"]["net"], report["quarantined_count"]) for report in (waiting, repaired)],
                         [(0, 1), (877, 0)])

    def test_an_import_and_an_adjustment_are_steps_of_their_own(self):
        admin, url = self.chain.hq()["token"], self.chain.hq()["url"] + "/v1/"
        rows = [{"card_no": "70103", "store": "0103", "principal": 4000, "bonus": 300, "points": 20}]
        self.assertEqual(http(url + "imports", "POST", admin, {"rows": rows, "reason": "a test"})[0], 200)
        account = http(url + "accounts/search", "POST", admin, {"card_no": "70103"})[2]["items"][0]["account"]
        http(f"{url}accounts/{account}/adjust", "POST", admin, {"bonus": -100, "reason": "a test"})

        value, members = (self.report(name, "store=0103")["total"] for name in ("stored-value", "members"))

        self.assertEqual([(part["imports"], part["adjustments"], part["closing"])
                          for part in map(value.get, ("principal", "bonus", "points"))],
                         [(4000, 0, 4000), (300, -100, 200), (20, 0, 20)])
        self.assertEqual((members["new"], members["imported"], members["total"]), (0, 1, 1))

    def test_imported_principal_that_is_paid_back_is_a_refund_of_a_top_up(self):
        store, rows = self.chain.store("0104"), [{"card_no": "70104", "store": "0104", "principal": 4000, "bonus": 300}]
        hq = self.chain.hq()
        http(hq["url"] + "/v1/imports", "POST", hq["token"], {"rows": rows, "reason": "a test"})
        wait_until(lambda: self.chain.is_online(store))
        post = till(store)[1]
        account = post("cards/search", card_no="70104")["accounts"][0]["account"]
        issued, = http(f"{store['url']}/v1/accounts/{account}/activities", "GET", store["token"])[2]["activities"]

        post("refunds", order_no="back", of={"txn": issued["txn"]}, card_no="70104")
        self.chain.wait_booked()

        value, top_ups = (self.report(name, "store=0104")["total"] for name in ("stored-value", "top-ups"))
        self.assertEqual([(part["imports"], part["top_up_refunds"], part["closing"])
                          for part in map(value.get, ("principal", "bonus"))], [(4000, 4000, 0), (300, 300, 0)])
        self.assertEqual(top_ups, {"orders": 0, "amount": 0, "bonus": 0, "refunds": 4000, "net": -4000})

    def test_a_refund_of_a_top_up_is_what_was_paid_out_in_each_report(self):
        """The member has spent 120 of 500 and a bonus of 100: 100 of principal, and 20 of bonus."""
        path = os.path.join(self.chain.dir, "bonus.json")
        with open(path, "w", encoding="ascii") as f:
            json.dump({**RULES, "top_ups": [{"id": "t", "steps": [{"paid": 50000, "bonus": 10000}]}]}, f)
        version, store = self.chain.publish_rules(path), self.chain.store("0105")
        wait_until(lambda: self.chain.health(store)["rules_version"] == version)
        trade, own = Trade({}, {}), till(store)
        trade.open(own, "60105")
        top_up = trade.top_up(own, "60105", 50000, "cash")
        trade.sell(own, "60105", "ann", amount=12000)

        trade.refund_top_up(own, top_up)
        self.chain.wait_booked()

        value, top_ups, sales = (self.report(name, "store=0105")["total"]
                                 for name in ("stored-value", "top-ups", "sales"))
        self.assertEqual([value["principal"][step] for step in ("top_up_refunds", "kept", "closing")], [38000, 2000, 0])
        self.assertEqual((top_ups["refunds"], sales["received"]), (38000, 12000))


@pytest.mark.extended
class Restore(ReportCase):
    def test_the_entries_that_a_restore_has_lost_are_summed_again_once(self):
        type(self).chain = chain = self.enterContext(BackedUpChain(stores=1, regions=1))
        type(self).users = Approvers(chain)
        trade, own = Trade({}, {}), till(chain.store("0101"))
        trade.open(own, "61")
        trade.top_up(own, "61", 5000, "cash")
        trade.sell(own, "61", "ann", amount=100)
        chain.wait_booked()
        self.report("sales")
        night = chain.dump()
        trade.sell(own, "61", "ann", amount=20)
        chain.wait_booked()
        self.assertEqual(self.report("sales")["total"]["net"], 120)

        chain.restore(night)
        chain.wait_in_books()

        self.assertEqual(self.report("sales")["total"], trade.sales(trade.facts))
