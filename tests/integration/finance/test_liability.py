"""Reports show what the chain owes its customers and how much of it is in custody, and can be exported."""

import collections
import datetime
import json
import os
import pathlib
from urllib.parse import quote

import sheets
from clock_host import CHINA
from harness import TOP, wait_until
from incarnations_case import REASON
from months_case import DECEMBER, ENTITIES, JANUARY, RULES, MonthsCase

QUARTER = "2025-Q4"
NANXI, HUPAN, BINJIANG = ENTITIES["0101"], ENTITIES["0201"], ENTITIES["0202"]
YONYOU, KINGDEE = (os.path.join(TOP, "deploy/examples/vouchers", name)
                   for name in ("yonyou-u8.json", "kingdee-jdy.json"))
HOSTILE = ["=1+1", "@SUM(A1)", "<r><t>x</t></r>", "0012345678901234567890"]


class Liability(MonthsCase):
    """At the end of December, Nanxi's customers have value with each kind of holder."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        path = os.path.join(cls.chain.dir, "short.json")
        pathlib.Path(path).write_text(json.dumps({**RULES, "account_types": [
            {"name": "default", "anonymous_max": 500000}, *RULES["account_types"][1:],
            {"name": "short", "principal_days": 1}]}), encoding="ascii")
        cls.chain.publish_rules(path)
        cls.chain.wait_at_rest()
        case = cls()
        case.setUp()
        case.trade()

    def trade(self):
        with_bonus, _ = self.bonus_card(self.a, "half")
        self.sell(self.b, with_bonus, 12000)  # takes 10000 of Nanxi's principal
        charged, top_up = self.bonus_card(self.a, "seller")
        self.sell(self.b, charged, 20000)
        self.wait_for(self.b)
        self.refund(self.a, top_up, card_no=charged)  # case X8: nothing is left of it
        self.call(self.a, "cards", card_no="short", account_type="short")
        self.top_up(self.a, "short", 7000)
        self.call(self.a, "cards", card_no="anonymous")
        self.top_up(self.a, "anonymous", 150000)  # the pool gets a third
        blocked = self.card(self.a, 3000)
        self.card(self.d, 20000)  # all but its reserve will be stranded
        offline = self.card(self.b, 9000)
        for order_no in HOSTILE:
            self.sell(self.b, offline, 100, order_no=order_no)
        self.chain.wait_booked()
        self.lin("card", "block", self.account_of(blocked), *REASON)
        self.chain.set_day("2026-01-02")
        wait_until(lambda: self.liability("account_type = 'short'") == 0, what="the expiry")
        self.sell(self.a, with_bonus, 6000)  # in January
        self.chain.wait_at_rest()
        self.cut(self.d)
        self.chain.replace("0102")
        self.start_transit()
        self.cut(self.b)

    def start_transit(self):
        """c gets value for a sale that is never booked."""
        card = self.chain.sql_by_card("SELECT card FROM book.card JOIN book.liability USING (account)"
                                      " WHERE location = 'pool' AND principal = 50000")[0][0]
        self.chain.kill(self.c)
        with self.chain.fault("store.down_after_commit:1"):
            self.chain.start(self.c)
        wait_until(lambda: self.chain.is_online(self.c))
        with self.assertRaises(OSError):
            self.sell(self.c, card, 4000)
        wait_until(lambda: self.liability("location = 'in_transit'") == 4000, what="the grant")

    def account_of(self, card):
        return self.call(self.a, "cards/search", 200, card_no=card)["accounts"][0]["account"]

    def number(self, query):
        return int(self.chain.sql(f"SELECT coalesce(({query}), 0)")[0][0])

    def liability(self, where, what="principal"):
        return self.number(f"SELECT sum({what}) FROM book.liability WHERE {where}")

    def custody(self, quarter=QUARTER):
        return {row["entity"]: row for row in self.get(f"custody/{quarter}")["items"]}

    def xlsx(self, *args):
        return sheets.read(self.printed("-o", "xlsx", *args))

    # What is owed

    def test_each_list_sums_to_what_the_accounts_have(self):
        all_ = self.get("liability?period=2025-12")
        self.assertEqual((all_["principal"], all_["bonus"]), (35000 + 150000 + 3000 + 20000 + 8600, 7000))
        self.assertEqual(all_["principal"] + all_["bonus"],
                         self.number("SELECT sum(principal + bonus + in_transit) FROM book.account_balance"))
        self.assertEqual((all_["in_transit"], all_["stranded"], all_["breakage"], all_["cards"]),
                         (4000, 13334, 7000, 5))
        for name in ("by_card_type", "by_region", "by_entity", "by_age"):
            for part in ("principal", "bonus"):
                self.assertEqual(sum(row[part] for row in all_[name]), all_[part], name)
        self.assertEqual({row["entity"]: row["principal"] for row in all_["by_entity"]}, {NANXI: 208000, HUPAN: 8600})
        self.assertEqual({row["type"]: row["cards"] for row in all_["by_card_type"]}, {"default": 4, "half": 1})
        age = (datetime.datetime.now(CHINA).date() - datetime.date(2025, 12, 30)).days
        (row,) = all_["by_age"]
        self.assertTrue(row["from_days"] - 1 <= age <= (row["to_days"] or age) + 1, row)

    def test_an_offline_store_is_named(self):
        def is_named():
            self.chain.sql("UPDATE trib.reported_status SET is_reporting = false, last_seen = now() - interval '1 hour'"
                           " WHERE store = (SELECT store FROM trib.store WHERE code = '0201')")
            return "0201" in [store["store"] for store in self.get("liability")["coverage"]["behind"]]
        wait_until(is_named)

    def test_the_change_is_reported_by_kind(self):
        def steps(month):
            return {row["kind"]: (row["principal"], row["bonus"])
                    for row in self.get(f"liability?period={month}")["movement"]}
        self.assertEqual(steps(JANUARY), {
            "opening": (228600, 8000), "top_up": (0, 0), "sale": (-5000, -1000), "refund": (0, 0),
            "expired": (-7000, 0), "closing": (216600, 7000)})
        self.assertEqual(steps(DECEMBER), {
            "opening": (0, 0), "top_up": (289000, 20000), "sale": (-32067, -6333), "refund": (0, 0),
            "refund_top_up": (-30000, -6667), "kept": (-3333, 0), "expired": (-7000, 0), "closing": (216600, 7000)})

    def test_each_month_begins_where_the_one_before_ended(self):
        rows = [row for row in self.get("liability/months")["items"] if row["entity"] == NANXI]
        self.assertEqual([[row[key]
                           for key in ("period", "opening", "added", "used", "expired", "principal", "breakage")]
                          for row in rows],
                         [[DECEMBER, 0, 280000, 60000, 0, 220000, 0], [JANUARY, 220000, 0, 5000, 7000, 208000, 7000]])

    # Custody

    def test_the_basis_is_principal_wherever_it_lies_and_no_bonus(self):
        """It has what is in transit, stranded, blocked, expired, or in an offline store."""
        now = self.custody("2026-Q1")
        self.assertEqual({entity: row["basis"] for entity, row in now.items()}, {NANXI: 215000, HUPAN: 8600})
        self.assertEqual((now[NANXI]["opening"], now[NANXI]["expired"]), (220000, 7000))
        traced = collections.Counter()
        for line in self.lin("custody", "accounts", "2026-Q1"):
            traced[line["entity"]] += line["basis"]
        self.assertEqual(traced, {NANXI: 215000, HUPAN: 8600})
        self.assertEqual(self.chain.sql(
            "SELECT account, entity, principal FROM book.custody_account WHERE quarter = '2026-Q1' AND principal <> 0"
            " ORDER BY 1"), self.chain.sql("SELECT account, entity, sum(principal) FROM book.liability GROUP BY 1, 2"
                                           " ORDER BY 1"))

    def test_accounts_are_traced_as_they_were_at_the_quarter_s_end(self):
        lines = self.lin("custody", "accounts", QUARTER, NANXI)
        self.assertEqual(sorted((x["principal"], x["expired"], x["is_over_cap"]) for x in lines), [
            (3000, 0, False), (7000, 0, False), (20000, 0, False), (40000, 0, False), (150000, 0, True)])
        self.assertEqual(self.lin("account", "show", lines[0]["account"])["account"], lines[0]["account"])
        self.assertEqual(self.custody()[NANXI]["basis"], 220000)
        self.assertEqual(self.get(f"custody/{QUARTER}/accounts?limit=2")["next"], "2")

    def test_a_basis_that_the_accounts_do_not_give_is_a_difference(self):
        change = ("UPDATE trib.posting SET credit = credit + {} WHERE ledger_account = 2 AND party1 = store"
                  " AND store = (SELECT store FROM trib.store WHERE code = '0201')")
        self.chain.sql(change.format(1))
        self.addCleanup(self.chain.sql, change.format(-1))
        self.assertIn(b"sum to 86.00 yuan, but its basis is 86.01",
                      self.printed("custody", "accounts", QUARTER, status=5))

    def test_settings_hold_from_their_quarter_on(self):
        self.assertIsNone(self.custody("2026-Q2")[HUPAN]["required"])
        self.lin("custody", "set", "2026-Q2", HUPAN, "--percent", "33", *REASON)
        self.assertIn(b"28.38 yuan too little", self.printed("custody", "show", "2026-Q2", status=5))
        self.lin("custody", "deposit", "2026-Q2", HUPAN, "--deposited", "2000fen", "--guaranteed", "838fen",
                 "--statement-day", "2026-07-03", *REASON)
        self.printed("custody", "show", "2026-Q2")
        self.lin("custody", "set", "2026-Q3", HUPAN, "--percent", "40", "--balance-cap", "80.00",
                 "--report-days", "5", *REASON)
        self.assertEqual([[self.custody(q)[HUPAN][key]
                           for key in ("percent", "required", "short", "above_cap", "due_day")]
                          for q in ("2026-Q1", "2026-Q2", "2026-Q3")],
                         [[None, None, None, None, "2026-04-28"], [33, 2838, 0, None, "2026-07-28"],
                          [40, 3440, 602, 600, "2026-10-07"]])

    def test_wrong_settings_change_nothing(self):
        before = self.chain.sql("SELECT count(*) FROM trib.custody_setting")
        for args, words in ((("2026-Q5", NANXI, "--percent", "20"), b"2026-Q4"),
                            ((QUARTER, "nobody", "--percent", "20"), b"entity"),
                            ((QUARTER, NANXI, "--percent", "101"), b"percent"), ((QUARTER, NANXI), b"at least one")):
            self.assertIn(words, self.printed("custody", "set", *args, *REASON, status=1))
        self.assertEqual(self.chain.sql("SELECT count(*) FROM trib.custody_setting"), before)

    # Spreadsheets

    def test_the_sums_of_each_report_are_those_of_the_books(self):
        """A reader that does not calculate sees them too."""
        owed = {"PRINCIPAL (YUAN)": self.liability("true"), "BONUS (YUAN)": self.liability("true", "bonus")}
        report = self.xlsx("liability", "show")
        for name in ("SUMMARY", "BY CARD TYPE", "BY REGION", "BY ENTITY", "BY AGE"):
            self.assertLessEqual(owed.items(), sheets.sums(report[name]).items(), name)
        debit = self.number("SELECT sum(debit) FROM book.trial_balance WHERE unit = 'money' AND store = '0201'"
                            " AND business_day < '2026-01-01'")
        settled = self.number(f"SELECT sum(principal + bonus) FROM book.settlement WHERE period = '{DECEMBER}'")
        for args, heading, expected in (
                (("custody", "show", QUARTER), "BASIS", 228600), (("custody", "accounts", QUARTER), "BASIS", 228600),
                (("liability", "months", DECEMBER), "PRINCIPAL", 228600),
                (("voucher", "list", DECEMBER, HUPAN), "DEBIT", debit + 3333),
                (("settlement", "show", DECEMBER), "AMOUNT", settled),
                (("settlement", "statement", DECEMBER, HUPAN), "AMOUNT", -settled)):
            with self.subTest(args):
                self.assertEqual(sheets.sums(self.xlsx(*args)["REPORT"])[f"{heading} (YUAN)"], expected)

    def test_text_stays_text_and_days_are_dates(self):
        data = self.printed("--lang", "zh", "-o", "xlsx", "journal", "show", "0201")
        (sheet,) = sheets.formulas(data)
        columns = {column[0].value: column[1:] for column in sheet.columns}
        orders = {cell.value.strip(): cell.data_type for cell in columns["订单号"] if cell.value}
        self.assertEqual([orders[order_no] for order_no in HOSTILE], ["s"] * len(HOSTILE))
        self.assertEqual(columns["营业日"][0].value, datetime.datetime(2025, 12, 30))
        self.assertIn(90, [cell.value for cell in columns["金额（元）"]])

    def test_each_view_and_column_has_a_comment_in_both_languages(self):
        self.assertEqual(self.chain.sql(
            "SELECT relname, n FROM pg_class c, generate_series(0, relnatts) n"
            " WHERE relnamespace = 'book'::regnamespace"
            " AND (col_description(c.oid, n) ~ '^[ -~]+[.] .*。$') IS NOT TRUE"), [])

    # Vouchers

    def test_each_voucher_is_balanced_and_agrees_with_the_settlement(self):
        for entity in (NANXI, HUPAN, "HQ"):
            for per in ("month", "day"):
                lines = self.get(f"periods/{DECEMBER}/vouchers?per={per}&entity={quote(entity)}")["items"]
                rest, owes = collections.Counter(), collections.Counter()
                for line in lines:
                    rest[line["voucher"]] += line["debit"] - line["credit"]
                    if line["book_account"] == "settlement":
                        owes[line["party"]] += line["credit"] - line["debit"]
                self.assertEqual(set(rest.values()), {0})
                self.assertEqual(owes, {NANXI: {HUPAN: 30000}, HUPAN: {NANXI: -30000, "HQ": -1000},
                                        "HQ": {HUPAN: 1000}}[entity])
                self.assertEqual(sum(x["credit"] - x["debit"] for x in lines if x["book_account"] == "principal"),
                                 {NANXI: 220000, HUPAN: 8600, "HQ": 0}[entity])

    def test_yonyou_gets_its_text_and_kingdee_its_sheet(self):
        text = self.printed("voucher", "export", DECEMBER, "HQ", "--map", YONYOU, "--first", "7").decode("gbk")
        self.assertEqual(text.split("\r\n"), [
            "填制凭证,V800", f"2025-12-31,记,7,0,{HUPAN} 储值业务,6601,10.00,0.00,,,,,,,,0000,,,",
            f"2025-12-31,记,7,0,{HUPAN} 储值业务,2241,0.00,10.00,,,,,,,,,,,{HUPAN}", ""])
        head, *rows = self.xlsx("voucher", "export", DECEMBER, NANXI, "--map", KINGDEE, "--daily")["凭证模版"]
        self.assertEqual(head[:10], "日期 凭证字 凭证号 附件数 分录序号 摘要 科目代码 科目名称 借方金额 贷方金额".split())
        self.assertIn(["2025-12-30", "记", 2, "0", 1, "0102 储值业务", "1001", None, 200, 0], [row[:10] for row in rows])
        self.assertEqual(sum(sheets.fen(row[8]) - sheets.fen(row[9]) for row in rows), 0)

    def test_a_wrong_mapping_writes_nothing(self):
        sound = json.loads(pathlib.Path(YONYOU).read_bytes())
        path = pathlib.Path(self.chain.dir, "map.json")
        for text, words in ((json.dumps({**sound, "accounts": {"principal": "2203"}}), b'no code for "settlement"'),
                            (json.dumps({**sound, "accounts": {"principal": 2203}}), b"a text in quotes"),
                            (json.dumps({**sound, "columns": sound["columns"][:3]}), b"debit and credit"),
                            (json.dumps({**sound, "form": "pdf"}), b"form: must be one of"), ("{\n,", b"line 2")):
            path.write_text(text, encoding="ascii")
            self.assertIn(words, self.printed("voucher", "export", DECEMBER, NANXI, "--map", str(path), status=1))
        self.assertIn(b"entity", self.printed("voucher", "list", DECEMBER, "nobody", status=1))
