"""CG7 to CG10: a store's day prices and local articles, through the API of a counter and of a till, and in Chromium.

Apples cost 13.96 a kilogram, and a store may set fruit from 50 % to 120 %."""

import json

import pytest

from console_case import ConsoleCase
from counter_case import MANAGER, MANAGER_PIN, PIN, CounterCase, OneClockChain
from counter_page import DESKTOP, HANDHELD
from counter_page_case import PageCase, PageChain
from harness import http, wait_until
from rule_changes import Rules


def with_check(digits):
    digits = digits.replace(" ", "")
    return digits + str(-sum(int(d) * (3, 1)[i % 2] for i, d in enumerate(reversed(digits))) % 10)


def barcode(n):
    return with_check(f"69{n:010}")


APPLES, LABEL, OLD, MILK, ELSEWHERE = "10001", "261000101724012357", barcode(1), barcode(2), barcode(3)
CATALOG = f"""sku,name,name_en,category,category_name,category_name_en,price_yuan,unit,barcodes,on_sale,stores
10001,苹果,Apples,fruit,水果,Fruit,13.96,kg,,,
10002,柚子,Pomelo,fruit,,,9,,,,
MILK,牛奶,Milk,dairy,乳品,Dairy,6,,{MILK},,
OLD,旧款,Old,dairy,,,5,,{OLD},no,
"""
COUNTER = {"catalog": "catalog.csv", "scale_codes": ["21IIIIIAAAAAC", "26IIIIIAAAAAWWWWWC"], "local_price_max": 2000,
           "day_prices": [{"category": "fruit", "min_percent": 50, "max_percent": 120}]}
RULES = {"name": "grocer", "account_types": [{"name": "default"}], "counter": COUNTER,
         "prices": [{"id": "member", "type": "percentage", "value": 10, "categories": ["fruit"]}]}
WEIGHED = {"sku": APPLES, "qty": 1235}


class PricesCase(CounterCase):
    @classmethod
    def make_chain(cls):
        return PageChain(stores=2)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.chain.publish_catalog(CATALOG, RULES)

    def publish(self, catalog=CATALOG, **counter):
        self.addCleanup(self.chain.publish_catalog, CATALOG, RULES)
        self.chain.publish_catalog(catalog, {**RULES, "counter": {**COUNTER, **counter}})

    def price(self, sku, price=None, expected=201, by=None, approval=None, **line):
        line = {"sku": sku, **({"price": price} if price else {}), **line}
        return (by or self.manager).expect(expected, "POST stock", {
            "order_no": self.number("K"), "action": "price", "lines": [line], **(approval or {})})

    def cost(self, *lines, **more):
        return self.manager.expect(200, "POST quotes", {"lines": lines, **(more or {"walk_in": True})})["payable"]

    def sell(self, line, payable, expected=201, by=None, **more):
        return (by or self.manager).expect(expected, "POST sales", {
            "order_no": self.number("S"), "walk_in": True, "lines": [line],
            "tenders": [{"type": "wechat", "amount": payable}], **more})

    def article(self, sku):
        return next((one for one in self.manager.expect(200, "GET catalog")["articles"] if one["sku"] == sku), None)

    def at_hq(self, path):
        self.chain.wait_at_rest(with_reports=True)
        status, _, answer = http(f"{self.chain.hq()['url']}/v1/{path}", "GET", self.chain.hq()["token"], timeout=60)
        self.assertEqual(status, 200, answer)
        return answer

    def prove(self):
        self.chain.wait_at_rest(with_reports=True)
        self.assertEqual(self.chain.sql("SELECT count(*) FROM trib.quarantine"), [["0"]])
        self.assertEqual(self.chain.tribctl("books", "check", "--full")["difference"], 0)


class Prices(PricesCase):
    cashier = None

    def setUp(self):
        if Prices.cashier is None:
            Prices.staff, Prices.cashier = self.employee("sell", "stock")
        self.price(APPLES)

    def test_case_12_offline_a_manager_sets_a_price_within_the_bounds(self):
        with self.chain.offline(self.host):
            refusals = [self.price(APPLES, price, "no_rule") for price in (697, 1676)]
            self.price(APPLES, 996)
            self.chain.kill(self.host)
            self.chain.start(self.host)
            self.manager.sign_in(MANAGER, MANAGER_PIN)
            self.cashier.sign_in(self.staff)
            line, = self.sell(WEIGHED, 1230, by=self.cashier)["lines"]

        self.assertEqual([error["param"] for error in refusals], ["lines[0].price"] * 2)
        self.assertEqual((line["amount"], line["catalog_amount"], line["is_day_price"]), (1230, 1724, True))
        self.assertEqual([self.article(APPLES)[key] for key in ("price", "catalog_price", "day_price_min",
                                                                "day_price_max")], [996, 1396, 698, 1675])
        self.assertEqual(self.cost(WEIGHED, card_no=self.card()), 1107)
        self.prove()

    def test_case_13_a_label_with_a_weight_costs_the_lower_amount_without_approval(self):
        marks = []
        for price, payable in ((996, 1230), (1500, 1724), (None, 1724)):
            self.price(APPLES, price)

            marks.append(self.sell({"label": LABEL}, payable, by=self.cashier)["lines"][0].get("is_day_price"))

        self.assertEqual(marks, [True, None, None])

    def test_a_label_below_both_prices_needs_approval_and_one_between_them_does_not(self):
        for price, amount, expected in ((996, 1200, "approval_required"), (1500, 1700, "approval_required"),
                                        (1500, 1800, 201)):
            self.price(APPLES, price)

            self.sell({"label": with_check(f"26 10001 {amount:05} 01235")}, amount, expected, by=self.cashier)

    def test_a_label_without_a_weight_keeps_its_amount(self):
        self.price(APPLES, 996)
        self.price("10002", 500)
        self.addCleanup(self.price, "10002")

        sales = [self.sell({"label": with_check(f"21 {sku} {amount:05}")}, amount, by=self.cashier)
                 for sku, amount in ((APPLES, 1230), (APPLES, 1724), ("10002", 1000), ("10002", 1800))]

        self.assertEqual([sale["lines"][0]["qty"] for sale in sales], [1235, 1731, 2000, 2000])

    def test_at_half_the_price_an_older_label_is_still_one_piece(self):
        self.price("10002", 450)
        self.addCleanup(self.price, "10002")

        sales = [self.sell({"label": with_check(f"21 10002 {amount:05}")}, amount, by=self.cashier)
                 for amount in (900, 450)]

        self.assertEqual([sale["lines"][0]["qty"] for sale in sales], [1000, 1000])

    def test_a_cashier_sells_at_no_other_price_than_the_day_price(self):
        self.price(APPLES, 1500)

        self.sell({**WEIGHED, "amount": 1724}, 1724, "approval_required", by=self.cashier)

    def test_case_14_a_markdown_of_hq_ends_the_day_price_and_lowers_older_labels(self):
        self.price(APPLES, 996)

        self.publish(CATALOG.replace("13.96", "8.00"))

        self.assertEqual((self.cost({"sku": APPLES, "qty": 1000}), "catalog_price" in self.article(APPLES)),
                         (800, False))
        self.sell({"label": LABEL}, 988, by=self.cashier)

    def test_only_a_manager_sets_a_price_and_loss_prevention_names_them(self):
        code = self.chain.tribctl("lane", "pair", "--lane", "7", node=self.host)["code"]
        token = http(f"{self.host['url']}/v1/pair", "POST", body={"code": code})[2]["token"]
        before = self.at_hq("reports/loss-prevention")["day_prices"]["difference"]

        by_till = http(f"{self.host['url']}/v1/stock", "POST", token,
                       {"order_no": "K", "action": "price", "lines": [{"sku": APPLES, "price": 700}]})
        error = self.price(APPLES, 700, "approval_required", by=self.cashier)
        self.price(APPLES, 700, by=self.cashier, approval=self.approval)
        sales = [self.sell({"sku": APPLES, "qty": 1500}, 1050, by=self.cashier) for _ in range(2)]

        sums = self.at_hq("reports/loss-prevention")["day_prices"]
        row, = (row for row in sums["items"] if row["price"] == 700)
        self.assertEqual((by_till[2]["error"]["code"], error["right"]), ("forbidden", "manage"))
        self.assertEqual([row[key] for key in ("sku", "qty", "catalog_amount", "amount", "set_by", "setter_name")],
                         [APPLES, 3000, 4188, 2100, MANAGER, "王芳"])
        self.assertEqual((sums["difference"] - before, self.at_hq("reports/price-changes")["price_changes"]),
                         (-2088, []))
        self.assertIn('"is_day_price": true', json.dumps(self.at_hq(f"transactions/{sales[0]['txn']}")))

    def test_a_refund_pays_what_the_day_price_has_cost(self):
        self.price(APPLES, 996)
        sale = self.sell(WEIGHED, 1230)
        self.price(APPLES)

        refund = self.manager.expect(201, "POST refunds", {"order_no": self.number("R"), "of": {"txn": sale["txn"]}})

        self.assertEqual(refund["amount"], 1230)

    def test_case_15_a_local_article_and_then_the_catalogs_are_one_row_of_17(self):
        code = barcode(15)
        self.sell({"sku": code, "qty": 1000}, 550, "no_rule")

        self.price(code, 550, name="苏打水")
        sale = self.sell({"sku": code, "qty": 2000}, 1100, by=self.cashier)
        waiting = [row for row in self.at_hq("local-articles")["items"] if row["sku"] == code]
        named, = (row for row in self.at_hq("reports/sales?by=sku")["groups"] if row["sku"] == code)
        self.publish(CATALOG + f"{code},气泡水,,dairy,,,6,,{code},,\n")
        self.sell({"sku": code, "qty": 1000}, 600, by=self.cashier)

        row, = (row for row in self.at_hq("reports/sales?by=sku")["groups"] if row["sku"] == code)
        self.assertEqual([(one["name"], one["price"], one["stores"]) for one in waiting], [("苏打水", 550, ["0101"])])
        self.assertEqual((named["sku_name"]["zh"], row["sku_name"]["zh"], row["net"]), ("苏打水", "气泡水", 1700))
        self.assertEqual(self.manager.expect(200, f"GET receipts/{sale['txn']}")["lines"][0]["sku_name"]["zh"], "苏打水")
        self.assertNotIn(code, [row["sku"] for row in self.at_hq("local-articles")["items"]])
        self.prove()

    def test_loss_prevention_lists_the_sales_of_a_local_article_that_was_removed(self):
        code = barcode(17)
        self.price(code, 1, name="酒")
        line, = self.sell({"sku": code, "qty": 3000}, 3, by=self.cashier)["lines"]
        self.price(code)

        row, = (row for row in self.at_hq("reports/loss-prevention")["day_prices"]["items"] if row["sku"] == code)

        self.assertEqual([row[key] for key in ("price", "qty", "amount", "difference", "setter_name")],
                         [1, 3000, 3, 0, "王芳"])
        self.assertNotIn("is_day_price", line)

    def test_case_16_no_local_article_for_a_label_or_for_a_barcode_of_the_catalog(self):
        label = with_check("21 77777 00100")
        self.publish(CATALOG + f"FAR,特供,,dairy,,,5,,{ELSEWHERE},,0102\n")
        self.manager.expect(201, "POST stock", {"order_no": "OFF", "action": "off_sale", "lines": [{"sku": "MILK"}]})
        before = self.stored()

        for code, price, words in ((label, 100, "label"), ("0" + label, 100, "label"), (OLD, 100, "has this barcode"),
                                   (MILK, 100, "has this barcode"), ("0" + MILK, 100, "has this barcode"),
                                   (ELSEWHERE, 100, "has this barcode"), ("62001234", 100, "no article's barcode"),
                                   (barcode(16), 2001, "cannot cost")):
            self.assertIn(words, self.price(code, price, "no_rule", name="水")["message"]["en"])

        self.assertEqual(self.stored(), before)

    def test_a_local_article_ends_by_its_store_by_a_barcode_of_the_catalog_or_by_a_lower_limit(self):
        removed, listed, dear, kept = codes = [barcode(n) for n in range(20, 24)]
        for code in codes:
            self.price(code, 2000 if code == dear else 100, name="水")

        self.price(removed)
        self.publish(CATALOG + f"W,水,,dairy,,,6,,0{listed},,\n", local_price_max=1999)

        self.assertEqual([code for code in codes if self.article(code)], [kept])
        self.assertNotIn(removed, [row["sku"] for row in self.at_hq("local-articles")["items"]])
        for code in (removed, listed, dear):
            self.sell({"sku": code, "qty": 1000}, 100, "no_rule")

    def test_both_are_off_unless_the_rules_allow_them(self):
        self.price("MILK", 600, "no_rule")
        self.addCleanup(self.chain.publish_catalog, CATALOG, RULES)

        self.chain.publish_catalog(CATALOG, {**RULES, "counter": {"catalog": "catalog.csv"}})

        self.price(APPLES, 996, "no_rule")
        self.price(barcode(30), 100, "no_rule", name="水")

    @pytest.mark.slow
    def test_a_replacement_host_has_the_prices_and_at_most_200_local_articles(self):
        def record(codes, **line):
            return self.chain.till("0102", "POST", "/v1/stock", {
                "order_no": self.number("K"), "action": "price", "lines": [{"sku": one, **line} for one in codes]})

        def prices():
            return [one["price"] for one in self.chain.till("0102", "GET", "/v1/catalog")[2]["articles"]
                    if "local_until" in one or "catalog_price" in one]

        self.chain.wait_at_rest()
        record([APPLES], price=996)
        record(map(barcode, range(1000, 1200)), price=100, name="水")
        self.chain.wait_booked()

        self.chain.replace("0102")
        wait_until(lambda: prices() == [996] + [100] * 200)

        self.assertEqual([record([barcode(n)], price=200, name="水")[0] for n in (1200, 1199)], [422, 201])


@pytest.mark.slow
class Days(PricesCase):
    @classmethod
    def make_chain(cls):
        return OneClockChain(stores=1)

    def go_to(self, days):
        before = self.chain.health(self.host)["business_day"]
        for clock in ("chain", "postgres"):
            self.chain.set_clock(clock, days * 86400)
        wait_until(lambda: (health := self.chain.health(self.host))["business_day"] > before and
                   health["mode"] == "normal", 60)
        self.manager.sign_in(MANAGER, MANAGER_PIN)

    def test_case_12_tomorrow_apples_cost_17_24_and_a_local_article_lasts_30_days(self):
        self.price(APPLES, 996)
        self.price(barcode(5), 550, name="苏打水")
        seen = [(self.cost(WEIGHED), bool(self.article(barcode(5))), self.manager.headers["ETag"])]

        for days in (1, 29, 30):
            self.go_to(days)
            seen.append((self.cost(WEIGHED), bool(self.article(barcode(5))), self.manager.headers["ETag"]))

        self.assertEqual([one[:2] for one in seen], [(1230, True), (1724, True), (1724, True), (1724, False)])
        self.assertEqual(len({tag for *_, tag in seen}), 4)


@pytest.mark.extended
class Page(PageCase):
    catalog, rules = CATALOG, RULES

    def setUp(self):
        super().setUp()
        self.page.resize(DESKTOP)
        self.page.click("Sell")
        self.page.wait_for(".tiles")

    def look(self, name):
        self.page.look(name)
        self.page.resize(HANDHELD)
        self.page.look(name + "-handheld")
        self.page.resize(DESKTOP)

    def pay(self, total):
        self.page.see(total, ".charge")
        self.page.settle()
        self.page.press(" ")
        self.page.wait_for(".at-payment")
        self.page.settle()
        self.page.press("F1", "Enter")
        self.page.see(total, ".paid")
        txn = self.page.texts(".paid .figures dd")[-1]
        self.next_sale()
        return txn

    def open_stock(self):
        self.page.click("Stock")
        self.page.wait_for(".levels[aria-busy=false]")

    def set_day_price(self):
        self.open_stock()
        self.page.scan(APPLES)
        self.page.click(None, "dialog .stack .button")
        self.page.see("6.98 to ¥16.75", "dialog")

    def test_a_manager_marks_apples_down_and_an_older_label_is_sold_and_returned_at_that_price(self):
        page = self.page
        self.set_day_price()
        page.press("9.96")
        self.look("day-price")
        page.type("Price (yuan/kg)", "6.97")
        page.click("OK")
        page.see("must be from", "dialog .refusal")
        page.type("Price (yuan/kg)", "9.96")
        page.click("OK")
        page.see("Day price ¥9.96", "body:not(:has(dialog)) .levels")
        self.look("day-price-list")

        page.click("Sell")
        page.see("9.96", ".tile")
        page.scan(LABEL)
        page.see("day price", ".lines")
        self.look("day-price-sale")
        txn = self.pay("12.30")
        self.set_day_price()
        page.click("Back to the catalog's price")
        wait_until(lambda: "Day price" not in page.text(".levels"))
        page.click("Orders")
        page.scan(txn)
        page.see("day price", ".receipt .lines")
        page.scan(LABEL)

        page.see("12.30", ".receipt .charge")

    def test_a_cashier_scans_an_unknown_barcode_twice_and_a_manager_approves_its_price(self):
        page, code = self.page, barcode(40)
        self.employee("sell")
        self.addCleanup(self.sign_in, "周敏")
        self.addCleanup(page.click, "Lock")
        page.click("Lock")
        self.sign_in("李娜")
        for times in (1, 2):
            page.scan(code)
            page.see(f"× {times}", ".missed")
        self.look("unknown-barcode")

        page.press("F1")
        page.type("Name", "苏打水")
        page.type("Price (yuan)", "5.5")
        self.look("local-article")
        page.click("Save")
        page.see("苏打水 → ¥5.50", "dialog")
        page.click("周敏")
        page.press(PIN, "Enter")

        page.see("苏打水", ".lines")
        self.assertEqual(page.texts(".missed"), [])
        self.pay("11.00")

    def test_two_unknown_barcodes_keep_their_own_counts_and_leave_no_question_about_a_member(self):
        page, codes = self.page, (barcode(42), barcode(43))
        for code, words in ((codes[0], "× 1"), (codes[0], "× 2"), (codes[1], f"{codes[1][-4:]} × 1")):
            page.scan(code)
            page.see(words, ".missed")

        for code, name, price in ((codes[1], "纸巾", "1"), (codes[0], "毛巾", "10")):
            page.press("F1")
            page.see(code, "dialog")
            page.type("Name", name)
            page.type("Price (yuan)", price)
            page.click("Save")
            page.see(name, "body:not(:has(dialog)) .lines")
        page.see("21.00", ".charge")
        page.press(" ")
        page.wait_for(".at-payment")
        page.settle()
        page.press("Enter")

        page.see("21.00", ".paid")
        self.next_sale()

    def test_under_stock_a_scan_adds_a_local_article_and_a_second_one_removes_it(self):
        page, code = self.page, barcode(41)
        self.open_stock()
        page.scan(code)
        page.type("Name", "湿巾")
        page.type("Price (yuan)", "3")
        page.click("Save")
        page.see("Local article ¥3.00", "body:not(:has(dialog)) .levels")

        page.scan(code)
        page.click("Remove")

        wait_until(lambda: "湿巾" not in page.text(".levels"))


@pytest.mark.extended
class Console(ConsoleCase):
    @classmethod
    def make_chain(cls):
        return PageChain(stores=2)

    def open(self, address):
        self.visit("approver1", address)
        self.page.speak("zh")

    def save(self):
        self.page.click("保存")
        listed = wait_until(lambda: self.page.text(".change-form .change-list"), what="the changes")
        self.page.click("提交", ".change-form button")
        wait_until(lambda: not self.page.texts(".change-form"))
        self.chain.wait_at_rest()
        return listed

    def test_the_owner_allows_both_sees_what_was_sold_and_adds_the_local_article(self):
        page, code = self.page, barcode(50)
        self.chain.publish_catalog(CATALOG, {**RULES, "counter": {key: COUNTER[key]
                                                                  for key in ("catalog", "scale_codes")}})
        self.open("/receipts")
        page.type("临时商品最高售价（元）", "20")
        page.choose("门店今日价", "水果")
        page.type("最高（%）", "90")
        page.click("保存")
        page.see("100 到 500", ".mistake")
        page.type("最高（%）", "120")
        page.look("store-prices-settings", phone=True)
        page.speak("zh")
        self.assertIn("水果 50%–120%", self.save())
        wait_until(lambda: Rules(self.chain).source()[0]["counter"] == COUNTER)
        wait_until(lambda: "local_price_max" in self.chain.till("0101", "GET", "/v1/catalog")[2])

        self.till("0101", "stock", order_no="K1", action="price", operator="王芳",
                  lines=[{"sku": APPLES, "price": 996}, {"sku": code, "name": "苏打水", "price": 550}])
        self.till("0101", "sales", order_no="S1", walk_in=True, lines=[{"label": LABEL}],
                  tenders=[{"type": "cash", "amount": 1230}])
        self.chain.wait_at_rest(with_reports=True)
        self.open("/reports/loss-prevention")
        page.see("王芳", ".day-prices")
        self.assertEqual(page.rows(".day-prices table")[0][2:8],
                         ["苹果", "¥9.96", "1.235", "¥17.24", "¥12.30", "−¥4.94"])
        page.look("day-prices", phone=True)

        self.open("/articles")
        page.see("苏打水", ".local-articles")
        page.look("local-articles", phone=True)
        page.speak("zh")
        page.click("建档", ".local-articles button")
        page.type("售价（元）", "6")
        self.save()

        wait_until(lambda: not page.texts(".local-articles"))
        added = wait_until(lambda: [one for one in self.chain.till("0101", "GET", "/v1/catalog")[2]["articles"]
                                    if one["sku"] == code and "local_until" not in one])
        self.assertEqual(added, [{"sku": code, "name": "苏打水", "price": 600, "barcodes": [code]}])
