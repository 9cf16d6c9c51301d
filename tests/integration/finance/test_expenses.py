"""Finance enters and uploads expenses with their budgets, and the profit has them and the cost of goods. A closed month
keeps both, whatever happens to the catalog, to late entries, or to the database."""

import json
import pathlib
import unittest

import pytest

from harness import Chain, http, wait_until
from incarnations_case import REASON
from months_case import DECEMBER, ENTITIES, JANUARY, RULES, MonthsCase
from tier_rules import publish

HEADINGS = "月份,门店,费用类别,金额（元）,预算（元）\r\n"


class Entering(unittest.TestCase):
    """Each test has months of its own."""

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=2, regions=1))
        cls.chain.tribctl("store", "set", "0101", "--name", "西湖店", *REASON)

    def ask(self, method, path, body=None):
        return http(f"{self.chain.hq()['url']}/v1/{path}", method, self.chain.hq()["token"], body)[2]

    def upload(self, text, encoding="utf-8-sig"):
        """Returns tribctl's status and output."""
        path = pathlib.Path(self.chain.dir, "expenses.csv")
        path.write_bytes(text.encode(encoding))
        return self.chain.tribctl_status("expense", "upload", str(path), *REASON)

    def listed(self, month, verb="list"):
        return [(row["store"], row["expense_category"], row["amount"], row["budget_amount"])
                for row in self.chain.tribctl("expense", verb, month)]

    def test_a_file_is_read_as_excel_saves_it_and_a_second_upload_changes_nothing(self):
        text = HEADINGS + ('2021-03,西湖店,房租,"12,000.50",12000\r\nMar-21,102,Wages,300,\r\n2021年3月,总部,other,-5,\r\n'
                           "2021/3/1,0101 西湖店,水电燃气,,80\r\n2021-03,0102,房租,,\r\n合计,,,12295.50,12080\r\n")

        statuses = [self.upload(text, encoding)[0] for encoding in ("gb18030", "utf-8-sig")]

        self.assertEqual((statuses, len(self.listed("2021-03", "changes"))), ([0, 0], 4))
        self.assertEqual(self.listed("2021-03"), [("0101", "rent", 1200050, 1200000), ("0101", "utilities", 0, 8000),
                                                  ("0102", "wages", 30000, 0), ("HQ", "other", -500, 0)])
        self.assertEqual([(row["entity"], row["expenses"], row["profit"])
                          for row in self.ask("GET", "reports/result?from=2021-03&to=2021-03")["groups"]],
                         [("HQ", -500, 500), ("default", 1230050, -1230050)])
        wait_until(lambda: {"changed_count": 4, "periods": ["2021-03"]} in
                   [row["request"] for row in self.ask("GET", "log?order=newest")["items"]], what="the log's row")

    def test_a_wrong_row_is_named_by_its_line_and_nothing_is_saved(self):
        self.chain.tribctl("store", "enroll", "0190", "--region", "1", *REASON)
        for row, words in (("2021-13,0101,wages,1,", "write the month"), (",0101,wages,1,", "write the month"),
                           ("2021-04,,wages,1,", "code or name"), ("2021-04,0999,wages,1,", "no such store"),
                           ("2021-04,0101,tips,1,", "no such category"), ("2021-04,0101,wages,1.001,", "the amount"),
                           ("2021-04,0101,wages,1,-1", "not negative"), ("2021-04,西湖店,房租,2,", "an earlier row"),
                           ("2021-04,0190,rent,1,", "no host yet")):
            with self.subTest(row):
                status, said = self.upload(f"{HEADINGS}2021-04,0101,rent,1,\r\n\r\n{row}\r\n")

                self.assertEqual(status, 1, said)
                self.assertRegex(said, rf"line 4\b.*{words}")

        self.assertIn("headings", self.upload("月份,门店,费用类别,金额,预算（元）\n2021-04,0101,rent,1,1\n")[1])
        self.assertEqual(self.listed("2021-04", "changes"), [])

    def test_what_is_not_given_stays_and_each_earlier_amount_is_kept(self):
        for options in (("--budget", "10.00"), ("--amount", "7.00"), ("--amount", "0.00", "--budget", "0.00")):
            self.chain.tribctl("expense", "set", "2021-05", "HQ", "rent", *options, *REASON)

        self.assertEqual(self.listed("2021-05"), [])
        self.assertEqual([row[2:] for row in self.listed("2021-05", "changes")], [(0, 0), (700, 1000), (0, 1000)])

    def test_today_names_the_budget_that_is_exceeded_most(self):
        month = self.chain.sql("SELECT to_char(trib.this_month(), 'YYYY-MM')")[0][0]

        self.upload(HEADINGS + "".join(f"{month},{row}\n" for row in (
            "0101,rent,10,10", "0101,wages,99,", "0101,utilities,15,10", "0102,rent,11,10")) + "2021-06,HQ,rent,99,1")

        self.assertEqual([(task["count"], task["name"]["zh"], task["link"])
                          for task in self.ask("GET", "today")["tasks"] if task["kind"] == "expense_exceeded"],
                         [(2, "西湖店", f"/expenses?month={month}&most=utilities")])


@pytest.mark.slow
class Closed(MonthsCase):
    def publish(self, cost):
        """Tea costs so many yuan, and twice as much in store d."""
        pathlib.Path(self.chain.dir, "list.csv").write_text(
            f"sku,name,category,price_yuan,cost_yuan,stores\nT,Tea,C,20,{cost},\nT,Tea,C,20,{2 * cost},0102\n", "ascii")
        path = pathlib.Path(self.chain.dir, "costs.json")
        path.write_text(json.dumps({**RULES, "counter": {"catalog": "list.csv"}}), "ascii")
        self.chain.publish_rules(str(path))

    def sell_tea(self, host, card, pieces):
        self.sell(host, card, 2000 * pieces, lines=[{"sku": "T", "qty": 1000 * pieces, "amount": 2000 * pieces}])

    def figures(self):
        """{month: (revenue, cost of goods, expenses, profit)} of the entity of the stores a and d."""
        report = wait_until(lambda: not (got := self.get(
            f"reports/result?from={DECEMBER}&to={JANUARY}&entity={ENTITIES['0101']}"))["unsummed_count"] and got)
        return {row["period"]: (row["revenue"], row["cost_of_goods"], row["expenses"], row["profit"])
                for row in report["groups"]}

    def test_a_closed_month_keeps_its_costs_and_has_them_in_its_hash(self):
        rent = ("expense", "set", DECEMBER, "0101", "rent", *REASON, "--amount")
        self.publish(3)
        self.chain.wait_at_rest()
        self.lin(*rent, "10.00")
        cards = [self.card(host, 20000) for host in (self.a, self.d)]
        self.sell_tea(self.d, cards[1], 1)
        self.chain.wait_in_books()
        night = self.chain.dump()
        self.cut(self.d)
        self.sell_tea(self.d, cards[1], 4)
        self.sell_tea(self.a, cards[0], 2)
        self.wait_for(self.a)
        self.chain.set_day("2026-01-03")
        december = (6000, 1200, 1000, 3800)

        self.close(DECEMBER)
        self.chain.heal(self.d)
        self.chain.wait_at_rest()
        self.assertEqual(self.figures(), {DECEMBER: december, JANUARY: (8000, 2400, 0, 5600)})
        self.assertIn(b"[period_closed", self.printed(*rent, "11.00", status=1))
        self.assertEqual(self.lin(*rent, "10.00")["changed_count"], 0)
        for amount in ("11.00", "0.00"):  # the next month is still open
            changed = self.lin("expense", "set", JANUARY, "0101", "rent", *REASON, "--amount", amount)
            self.assertEqual(changed["changed_count"], 1)

        # The late sale is in the sums when HQ closes the month again.
        self.chain.restore(night)
        self.chain.wait_books()
        wait_until(lambda: self.get(f"periods/{DECEMBER}")["state"] == "closed")
        self.assertEqual(self.chain.sql("SELECT 1 FROM trib.exception WHERE kind = 'period_changed'"), [])

        self.publish(5)
        wait_until(lambda: self.figures().get(JANUARY) == (8000, 4000, 0, 4000), what="the new cost")
        self.assertEqual(self.figures()[DECEMBER], december)
        publish(self.chain, RULES)  # tea leaves the catalog, and keeps its last general cost
        wait_until(lambda: self.figures().get(JANUARY) == (8000, 2000, 0, 6000), what="the last cost")

        self.printed("books", "check", "--full")
        for change in ("trib.goods_cost SET cost = cost", "trib.expense_change SET amount = amount"):
            self.chain.sql(f"UPDATE {change} + 1")
            self.printed("books", "check", "--full", status=5)
            self.chain.sql(f"UPDATE {change} - 1")
