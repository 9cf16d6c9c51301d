"""The console's reports show the API's figures in Chromium, with charts that break no rule of the content security
policy. Today lists the hits of loss prevention. finance/test_report_figures.py checks the figures themselves."""

import datetime
import json
import pathlib
import re
import zoneinfo

import pytest

from console_case import DESKTOP, ConsoleCase, OneDayChain, yuan
from harness import wait_until

PAGES = ("sales", "stored-value", "top-ups", "members", "promotions", "staff", "result", "loss-prevention")
CASHIER = "<b>wang</b>"


@pytest.mark.extended
class Reports(ConsoleCase):
    """In store 0101, one cashier has refunded twelve cash sales to one card. Store 0201 has sold honestly."""

    @classmethod
    def make_chain(cls):
        return OneDayChain(stores=2, regions=2)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for store in ("0101", "0201"):
            cls.till(store, "cards", card_no=f"6{store}")
            cls.till(store, "top-ups", order_no="T", card_no=f"6{store}", paid=30000, tender="wechat")
            cls.till(store, "sales", order_no="S", card_no=f"6{store}", amount=int(store) * 10, operator="li",
                     lines=[{"sku": f"tea{store}", "qty": 1000, "amount": int(store) * 10}])
        for n in range(12):
            sale = cls.till("0101", "sales", order_no=f"C{n}", card_no="60101", amount=2000, operator=CASHIER,
                            tenders=[{"type": "cash", "amount": 2000}])
            cls.till("0101", "refunds", order_no=f"R{n}", of={"txn": sale["txn"]}, to="stored_value", operator=CASHIER)
        cls.chain.wait_booked()
        wait_until(lambda: not cls.chain.sql("TABLE book.report_backlog"))

    def choose(self, label, value):
        self.page.js("const e = document.querySelector(`[aria-label='${arguments[0]}']`);"
                     " e.value = arguments[1]; e.dispatchEvent(new Event('change'))", label, value)
        wait_until(lambda: value.split("=")[-1] in self.page.js("return location.hash"))
        self.page.settle()

    def test_twelve_cash_sales_refunded_to_one_card_are_on_today(self):
        self.visit("finance1", "/today")

        hits = self.page.texts(".recent-hits li")

        self.assertEqual(len(hits), 2)
        self.assertIn(f"Cashier {CASHIER}: 12 refunds and cancellations of ¥240.00, with sales of ¥240.00", hits[0])
        self.assertIn("One account has 13 sales on one day", hits[1])
        self.assertEqual(len(self.page.texts(".recent-hits li a")), 1)

    def test_the_limits_of_loss_prevention_are_quotas(self):
        def kinds(who):
            return [(hit["kind"], "account" in hit) for hit in self.ask(who, "GET today")[1]["loss_prevention"]["hits"]]
        self.addCleanup(self.chain.sql, "DELETE FROM trib.quota_setting WHERE quota LIKE 'loss%'")
        seen = [kinds("region1"), kinds("region2")]

        for limits in ({"loss_refunds": 12, "loss_refund_percent": 99, "loss_account_sales": 14},
                       {"loss_refunds": 13, "loss_account_sales": 13},
                       {"loss_refunds": 5, "loss_refund_percent": 100, "loss_account_sales": "none"}):
            for quota, limit in limits.items():
                self.chain.set_quota(quota, limit, store="0101")
            seen.append(kinds("finance1"))

        self.assertEqual(seen, [[("cashier_refunds", False), ("account_sales", False)], [],
                                [("cashier_refunds", False)], [("account_sales", True)], []])

    def test_charts_have_an_axis_a_table_and_tooltips_within_the_policy(self):
        self.visit("finance1", "/today")
        self.page.click("Show the figures", "summary")
        self.page.see("¥", ".chart table")
        self.assertIn(self.page.rows(".chart table")[-1][1], self.page.open_tooltip())

        self.page.move("/reports/sales")
        self.assertIn(yuan(27020), self.page.open_tooltip())

        self.assertIn("¥0", self.page.js("return document.querySelector('.plot svg').textContent"))
        self.assertEqual((self.page.metrics()["Net sales"], self.page.rows()[-1][2]), (yuan(3020), yuan(27020)))
        self.assertEqual(self.page.errors(), [])

    def test_a_phone_shows_each_store_s_whole_name_in_table_and_chart(self):
        names = {"0101": "Riverside Shopping Centre", "0201": "Riverside Railway Station"}
        for code, name in names.items():
            self.chain.tribctl("store", "set", code, "--name", code, "--name-en", name, "--reason", "a test")
        self.addCleanup(self.chain.sql, "DELETE FROM trib.store_name")
        self.visit("finance1", "/today")
        self.page.resize((290, 800))  # so that two labels are too many
        self.addCleanup(self.page.resize, DESKTOP)

        self.page.move("/reports/sales?by=store")

        self.assertEqual(self.page.js("return document.querySelector('.plot svg').textContent").count("Riverside"), 2)
        self.assertEqual(self.page.js("return [...document.querySelectorAll('.store .name')]"
                                      ".map(e => e.scrollWidth <= e.clientWidth)"), [True, True])

    def test_a_regional_manager_filters_and_exports_only_that_region(self):
        self.visit("region2", "/reports/sales")

        self.choose("Group by", "sku")
        articles = self.page.saved()
        self.choose("Group by", "store")

        self.assertEqual([row[0] for row in articles], ["tea0201"])
        self.assertEqual([row[:6] for row in self.page.saved()], [["0201", "1", "2010", "0", "2010", "0"]])
        self.assertEqual(self.page.texts("[aria-label=Store] option"), ["All stores", "Region 2", "0201"])
        self.page.move("/reports/sales?store=0101")
        self.assertEqual((len(self.page.texts(".failure")), len(self.page.texts(".report-filters"))), (1, 1))

    def test_finance_sets_a_vat_rate_and_the_result_shows_the_tax_apart(self):
        self.addCleanup(self.chain.sql, "DELETE FROM trib.vat_rate")
        self.visit("finance1", "/reports/result")
        self.choose("Legal entity", "default")
        (month,), = self.chain.sql("SELECT min(period) FROM book.result")

        self.page.click("Default entity", ".vat-rates .row-opener")
        self.page.js("const e = document.getElementById('field-period');"
                     " e.value = arguments[0]; e.dispatchEvent(new Event('change'))", month)
        self.page.type("Rate (%, or 0 for none)", "0.13")
        self.page.submit(refused="Write the rate as 13")
        self.page.type("Rate (%, or 0 for none)", "13")
        self.page.submit()

        self.page.see("13%", ".vat-rates")
        self.page.look("report-result-vat")
        self.assertEqual([self.page.metrics()[name] for name in ("Revenue", "Profit")], [yuan(2673), yuan(2673)])
        self.assertEqual([row[2:] for row in self.page.saved(".output-vat")], [["3020", "13%", "347"]])

    def test_today_leads_to_an_exceeded_budget_and_the_profit_has_the_expense(self):
        self.addCleanup(self.chain.sql, "DELETE FROM trib.expense_change")
        self.visit("finance1", "/expenses?store=0101")
        self.page.click("Enter an expense")
        self.page.type("Amount (yuan)", "12.345")
        self.page.submit(refused="Write an amount as")
        self.page.type("Amount (yuan)", "12.50")
        self.page.type("Budget (yuan, optional)", "10")
        self.page.submit()

        self.page.move("/today")
        self.page.see("Furthest over: 0101 · Rent", ".tasks")
        self.page.click(None, ".tasks a[href*=expenses]")
        self.page.see("¥2.50", ".expenses")
        self.page.look("expenses")
        self.page.look("expenses-phone", phone=True)
        self.page.resize(DESKTOP)
        self.page.click(None, ".expenses .row-opener")
        self.page.type("Amount (yuan)", "9")
        self.page.submit()
        self.page.see("¥9.00", ".expenses")
        exported = pathlib.Path(self.chain.dir, "expenses.xlsx")
        exported.write_bytes(self.page.download("Export XLSX", ".expenses button"))
        self.page.upload("File of expenses", exported)
        self.page.submit()
        self.page.see("Rows that have changed: 0.")
        self.page.move("/reports/result")

        self.assertEqual([self.page.metrics()[name] for name in ("Expenses", "Profit")], [yuan(900), yuan(2120)])
        self.page.move("/balances")
        self.assertEqual(list(self.page.metrics().values()), [yuan(84000), yuan(80980), yuan(3020)])
        self.page.look("balances")
        self.page.look("balances-phone", phone=True)

    def test_each_report_is_sound_in_both_languages_and_on_a_phone(self):
        for name in PAGES:
            self.visit("finance1", f"/reports/{name}?by=store")
            self.page.look(f"report-{name}")
            self.page.look(f"report-{name}-phone", phone=True)

        self.visit("author1", "/reports/promotions")
        self.assertEqual((self.page.text("h1"), self.page.texts(".failure, .menu .sections a")),
                         ("Promotions", ["Promotions", "Sales by article"]))


@pytest.mark.extended
class Questions(ConsoleCase):
    """Earlier days cannot be traded here, so the tests write their sums."""

    CATALOG = ("sku,name,name_en,category,price_yuan,cost_yuan,stores,stocked,min_stock\n"
               "100231,拿铁,Latte,C01,26,8,,,\n100231,拿铁,Latte,C01,26,10,0102,,\n"
               "100512,蛋糕,Cake,C02,198,,,yes,3\n")

    @classmethod
    def make_chain(cls):
        chain = OneDayChain(stores=2, regions=1)
        if datetime.datetime.now(zoneinfo.ZoneInfo(chain.zone)).time() < datetime.time(0, 10):
            chain.zone = "Asia/Tokyo"  # so that the day's first minutes are over
        return chain

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        folder = pathlib.Path(cls.chain.dir)
        (folder / "catalog.csv").write_text(cls.CATALOG, "utf-8")
        (folder / "named.json").write_text(json.dumps(
            {"name": "named", "account_types": [{"name": "default"}], "counter": {"catalog": "catalog.csv"}}), "ascii")
        version = cls.chain.publish_rules(str(folder / "named.json"))
        wait_until(lambda: all(cls.chain.health(host)["rules_version"] == version for host in cls.chain.stores()))
        cls.chain.tribctl("staff", "add", "0101", "12", "--name", "李娜", "--rights", "sell", "--reason", "a test")
        for store, operator, sku, fen in (("0101", "12", "100231", 2600), ("0101", "李娜", "100512", 19800),
                                          ("0102", "7", "100231", 2600)):
            sale = cls.till(store, "sales", order_no=sku, walk_in=True, operator=operator, amount=fen,
                            lines=[{"sku": sku, "qty": 1000, "amount": fen}], tenders=[{"type": "cash", "amount": fen}])
        cls.today = datetime.date.fromisoformat(sale["business_day"])
        cls.chain.wait_booked()
        wait_until(lambda: not cls.chain.sql("TABLE book.report_backlog") and cls.chain.sql("TABLE book.stock"))

    def add_sales(self, store, day, topics, fen):
        """`topics` is {topic: item}."""
        for topic, item in topics.items():
            self.chain.sql(f"SELECT trib.add_sums(array_agg(('{topic}', store, '{day}', '{item}', NULL, NULL,"
                           f" 1, {fen}, 0, 0, 0)::trib.report_row)) FROM trib.store WHERE code = '{store}'")

    def test_three_clicks_show_which_store_fell_most_last_month_and_in_which_articles(self):
        self.visit("finance1", "/reports/sales")
        link = self.page.js("return document.querySelector('.shortcuts a').href")
        last_month = datetime.date.fromisoformat(re.search(r"from=([-\d]+)", link)[1]).replace(day=10)
        self.assertIn((self.today - last_month).days, range(18, 55))
        before = (last_month - datetime.timedelta(15)).replace(day=10)
        for store, day, sku, fen in (("0101", before, "100231", 9000), ("0101", last_month, "100231", 9900),
                                     ("0102", before, "100231", 4000), ("0102", last_month, "100231", 5000),
                                     ("0102", before, "100512", 6000)):
            self.add_sales(store, day, {"sales": "", "sku": sku}, fen)
        self.visit("finance1", "/today")
        self.page.js("window.clicks = 0; addEventListener('click', () => window.clicks++, true)")

        self.page.click("Reports")
        self.page.click("Which store fell most last month?")
        self.page.see("By store", ".groups h2")
        stores = self.page.rows(".groups table")
        self.page.look("report-stores-fallen-phone", phone=True)
        self.page.click("0102", ".groups .row-opener")
        self.page.see("By article", ".groups h2")

        self.assertEqual([(row[0], row[5]) for row in stores], [("0102", "▼−50.0%"), ("0101", "▲+10.0%")])
        self.assertEqual([(row[0], row[5]) for row in self.page.rows(".groups table")],
                         [("Cake", "−¥60.00"), ("Latte", "+¥10.00")])
        self.assertEqual(self.page.js("return window.clicks"), 3)
        self.page.look("report-articles-fallen")

    def test_today_and_its_report_have_one_amount_and_one_change(self):
        """A week ago, a store sold 125.00 in the day's first minutes, and much more in an hour."""
        day = self.today - datetime.timedelta(7)
        for time, fen in ((f"'{day}'::timestamp AT TIME ZONE time_zone", 12500),
                          ("now() - interval '6 days 23 hours'", 900000)):
            (slot,), = self.chain.sql(f"SELECT floor(extract(epoch FROM {time}) / 300) FROM trib.store"
                                      " WHERE code = '0101'")
            self.add_sales("0101", day, {"sales": "", "time": slot}, fen)
            self.addCleanup(self.add_sales, "0101", day, {"sales": "", "time": slot}, -fen)
            self.chain.sql("INSERT INTO trib.slot_total (minutes, business_day, store, slot, kind, count, amount)"
                           f" SELECT minutes, '{day}', store, date_bin(minutes * interval '1 minute',"
                           f" to_timestamp({slot} * 300), '2000-01-01Z'), 36, 1, {fen}"
                           " FROM trib.store, unnest('{5, 60}'::int[]) minutes WHERE code = '0101'")
        shown = []

        for address in ("/today", f"/reports/sales?from={self.today}&to={self.today}"):
            self.visit("finance1", address)
            shown.append((self.page.metrics()["Sales"], self.page.texts(".metrics .change")[0]))

        self.assertEqual(shown, [("¥250.00", "▲+100.0%")] * 2)
        self.assertEqual(self.page.rows(".groups table")[0][2:6], ["¥250.00", "¥125.00", "+¥125.00", "▲+100.0%"])

    def test_the_margin_has_each_store_s_cost_and_a_cashier_has_one_row(self):
        self.visit("finance1", f"/reports/sales?from={self.today}&to={self.today}&by=cashier")

        self.assertEqual([row[:4] for row in self.page.rows(".groups table")],
                         [["李娜", "0101", "2", "¥224.00"], ["7", "0102", "1", "¥26.00"]])
        self.assertEqual([self.page.metrics()[name] for name in ("Gross margin", "Received")], ["¥34.00", "¥250.00"])
        self.page.see("65.4% of the ¥52.00 with a cost")
        self.page.click("李娜", ".groups .row-opener")
        wait_until(lambda: len(self.page.texts(".transactions tbody tr")) == 2, what="both of the cashier's sales")

    def test_today_leads_to_what_runs_out(self):
        self.visit("finance1", "/today")

        self.page.click("Articles running out: 1", ".tasks b")
        self.page.see("Minimum", "thead")

        self.assertEqual([row[:5] for row in self.page.rows()], [["Cake", "100512", "0101", "!−1", "3"]])
        self.page.look("stock-running-out")
