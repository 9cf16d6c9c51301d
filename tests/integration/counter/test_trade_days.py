"""A tea bar's day and a fruit store's day in Chromium, in Chinese: drawer, slip, stock and books agree to the fen.

Each begins with the export of the owner's earlier till. It runs by keyboard online, and by touch on a handheld while
the store has no WAN. The four days have a store each, in one chain. All figures were worked out by hand."""

import contextlib
import json
import pathlib
import unittest

import pytest

from console_case import lacking, open_browser
from counter_case import MANAGER, MANAGER_PIN
from counter_hands import ChineseFinger, Keyboard, Steps
from counter_page import PRINTER, CounterPage
from counter_page_case import PageChain
from harness import wait_until

RULES = {"name": "trade", "account_types": [{"name": "default"}],
         "prices": [{"id": "members", "name": "会员价", "list": "export.csv"}],
         "top_ups": [{"id": "ladder", "steps": [{"paid": 10000, "bonus": 1000}]}]}
TENDER_KEYS = {"现金": "F1", "微信支付": "F2", "支付宝": "F3"}

TEA_BAR = """菜品库
菜品编码,*菜品名称,*菜品分类,规格,*售卖价,会员价,预估成本,库存,适用分类,售卖状态,打印档口
T1,珍珠奶茶,奶茶,标准,16,,,,,在售,水吧
T2,茉莉奶绿,奶茶,标准,16,,,,,在售,水吧
L1,柠檬水,果茶,大杯,8,6.5,,,,在售,水吧
C1,蛋挞,点心,标准,7.5,,3.004,20,,在售,
O1,少冰,做法,,,,,,奶茶、果茶,在售,
O2,三分糖,做法,,,,,,奶茶、果茶,在售,
O3,椰果,加料,,2,,,,奶茶,在售,
"""
SECOND_CUP = {"id": "second", "name": "第二杯半价", "type": "percentage", "value": 50, "buy": 1, "get": 1,
              "categories": ["奶茶"], "walk_ins": True}

FRUIT_STORE = """名称（必填）,分类（必填）,条码,主单位,库存量,进货价（必填）,销售价（必填）,毛利率,会员价,商品状态
红富士苹果,水果,10001,公斤,50,8.0000,13.96,42.69%,11.96,启用
香蕉,水果,10002,斤,40,1.996,3.50,42.97%,3.50,启用
车厘子,水果,10003,kg,5,90,128.00,29.69%,128.00,启用
饼干,零食,042563008123,盒,10,9,15.00,40.00%,15.00,启用
"""

# Each query has a place for the store's condition. An article's quantity includes what came back spoiled.
BOOKS = {
    "day": "state, sales, top_ups, refunds FROM book.day WHERE {}",
    "sales": "orders, gross, discounts, refunds, net FROM book.sales_day WHERE {}",
    "tenders": "item, net FROM book.sales_split WHERE {} AND split_by = 'tender'",
    "articles": "item, net, qty FROM book.sales_split WHERE {} AND split_by = 'sku' AND qty <> 0",
    "discounts": "rule, sum(amount) FROM book.discount WHERE {} AND kind = 'sale' AND bearer = store GROUP BY rule",
    "cash": "sum(debit - credit) FROM book.trial_balance WHERE {} AND ledger_account LIKE '%, cash)'",
    "drawer": "expected, host_expected, counted, difference FROM book.shift WHERE {}",
    "stock": "sku, level, value FROM book.stock WHERE {}"}


@unittest.skipIf(lacking(), lacking())
@pytest.mark.extended
class Days(Steps, unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(PageChain(stores=4, regions=1))
        cls.stores = iter(("0101", "0102", "0103", "0104"))

    def publish(self, export, counter, **rules):
        folder = pathlib.Path(self.chain.dir)
        (folder / "export.csv").write_text(export, "gb18030")
        rules = {**RULES, **rules, "counter": {"catalog": "export.csv", **counter}}
        (folder / "rules.json").write_text(json.dumps(rules), "ascii")
        version = self.chain.publish_rules(str(folder / "rules.json"))
        wait_until(lambda: self.chain.health(self.host)["rules_version"] == version)

    @contextlib.contextmanager
    def day(self, hand, export, counter, **rules):
        """The store has its owner as its only employee, and one member without a balance."""
        store = self.store = next(self.stores)
        self.host = self.chain.store(store)
        self.card = "62005550" + store
        self.publish(export, counter, **rules)
        self.chain.staff("add", store, MANAGER, "--name", "王芳", "--rights", "all")
        code = self.chain.staff("code", store, MANAGER)["code"]
        member = {"card_no": self.card, "member": {"name": "陈思雨", "phone": "1380000" + store}}
        self.assertEqual(self.chain.till(store, "POST", "/v1/cards", member)[0], 201)
        self.page = open_browser(self.chain, self.addCleanup, CounterPage, has_users=False)
        self.hand = hand(self.page)

        with contextlib.nullcontext() if hand is Keyboard else self.chain.offline(self.host):
            self.open_store(code)
            yield
            self.hand.choose("结束今日营业", None)
            self.hand.choose("确认日结", None)
            self.page.wait_for(".shift header .connection")

        self.assertEqual((self.page.js("return foreignEvents"), self.page.faults()), (0, []))

    def look(self, step):
        self.page.settle()
        self.page.draw(f"counter-{step}-{self.hand.size[0]}.zh.png")

    def open_store(self, code):
        self.page.resize(self.hand.size)
        self.page.open(self.host["url"])
        self.page.js("window.foreignEvents = 0; addEventListener(arguments[0], () => foreignEvents++, true)",
                     self.hand.foreign_event)
        self.page.js(PRINTER, "browser")
        self.hand.choose("中文", None)
        self.hand.write("code", code)
        self.hand.command("Enter", "继续")
        for _ in range(2):
            self.enter(MANAGER_PIN, "继续")
        self.go("交班", None, ".drawer")
        self.hand.command(" ", "开班")
        self.enter("200", "开班")
        self.see(".slip dd", "200.00")
        self.go("库存", None, ".levels")
        self.hand.command("F3", "盘点")
        self.hand.command("F6", None, ".articles > .button")
        self.hand.choose("确认提交", None)
        self.wait_for_no("dialog, .articles > .button")
        self.go("收银", None, ".tiles")

    def wait_for_no(self, selector):
        self.page.wait_for_answer("return !document.querySelector(arguments[0])", selector)

    def scan(self, code):
        """A handheld has a scanner too, whose keys do not count."""
        before = self.page.js("return foreignEvents")
        self.page.scan(code)
        self.page.js("foreignEvents = arguments[0]", before)
        self.page.settle()

    def add(self, initials, name, selector=".tile .name"):
        self.hand.search_or_tap(initials, name, selector)

    def add_option(self, initials, name):
        self.add(initials, name, ".option-bar span")

    def answer(self, number):
        self.enter(number, "确定")
        self.wait_for_no("dialog")

    def agree(self, usual, total):
        self.see(".charge b", usual)
        if not self.page.js("return document.querySelector('.order-discount').checkVisibility()"):
            self.page.tap("查看明细")
        self.hand.command("F4", "整单优惠")
        self.answer(total)

    def charge(self, total, tender=None, handed="", result=()):
        """Without a tender, the balance pays. `result` is the rounded total and the change. Returns the txn."""
        self.see(".charge b", total)
        self.hand.command(" ", None, ".charge")
        self.page.wait_for(".shares")
        if tender:
            self.hand.command(TENDER_KEYS[tender], tender)
            self.page.settle()
            self.hand.digits(handed)
        self.hand.command("Enter", "完成收款")
        self.see(".paid .figure, .paid .change b", *(result or [total]))
        txn, self.pickup = self.page.texts(".paid dd")[-1], self.page.texts(".pickup b")
        self.hand.command(" ", "下一单")
        self.page.wait_for(".tiles")
        return txn

    def top_up(self):
        self.scan(self.card)
        self.page.see("陈思雨", ".sell .member")
        self.go("会员", None, ".overview")
        self.hand.command("F6", "充值")
        self.page.wait_for(".steps b")
        self.hand.command("ArrowRight", "¥100", ".steps b")
        self.hand.command("F1", "现金")
        self.see(".sum .after dd", "110.00")
        self.hand.command("Enter", "已收到 ¥100.00，确认充值")
        self.page.wait_for(".paid")
        self.hand.command(" ", "完成")
        self.page.wait_for(".overview")
        self.hand.command(" ", "去收银")
        self.page.wait_for(".tiles")

    def refund(self, txn, name, amount, line=0, weight=None, is_spoiled=False):
        self.go("订单", None, ".orders")
        self.scan(txn)
        self.page.see(txn, ".receipt header")
        self.hand.command(["ArrowRight"] * line + ["+"], f"多退 {name}", "button")
        if weight:
            self.answer(weight)
        self.see(".charge b", amount)
        if is_spoiled:
            self.hand.command("F3", "不退回库存")
        self.look(f"refund-{amount}")
        self.hand.command("Enter", "退款", ".charge span")
        self.see(".paid .figure, .paid .payout dd", amount, amount)
        self.hand.command(" ", "完成")
        self.page.wait_for(".receipt")

    def paper(self, words):
        """The first printout that has these words."""
        return self.page.wait_for_answer("return papers.find(text => text.includes(arguments[0]))", words)

    def close_shift(self, counted, cash, others):
        """The slip has the float, `cash`, no difference and `others`, on the screen and on paper."""
        figures = ["200.00", *cash, counted, counted, "0.00", *others]
        self.go("交班", None, ".drawer")
        self.hand.command(" ", "点钱交班")
        self.enter(counted, "确认交班")
        self.see(".slip dd, .slip .change b", *figures)
        self.assertEqual([word.replace("¥", "") for word in self.paper("交班单").split() if "¥" in word], figures)

    def assert_books(self, **expected):
        self.chain.wait_booked()
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM book.report_backlog"))
        here = f"store = '{self.store}'"

        self.assertEqual({name: sorted(map(" ".join, self.chain.sql("SELECT " + query.format(here))))
                          for name, query in BOOKS.items()}, expected)
        self.assertEqual(self.chain.sql("SELECT kind FROM book.exception"), [])
        self.assertEqual(self.chain.tribctl("books", "check")["difference"], 0)

    def sell_two_teas(self):
        self.add("zznc", "珍珠奶茶")
        self.add_option("sb", "少冰")
        self.add_option("yg", "椰果")
        self.add("mlnl", "茉莉奶绿")
        self.add_option("sft", "三分糖")
        self.hand.command("F2", "备注", ".option-bar span")
        self.hand.write("note", "分开装")
        self.hand.command("Enter", "确定")
        self.wait_for_no("dialog")
        self.look("tea-bar")
        txn = self.charge("26.00", "微信支付")
        number = txn.split("-")[-1].zfill(3)
        self.assertEqual(self.pickup, [number])
        self.assertEqual(self.paper("制作单").split("取餐号")[-1].split(),
                         f"{number} 珍珠奶茶 × 1 少冰 椰果 茉莉奶绿 × 1 ＊ 分开装 三分糖".split())
        return txn

    def work_at_the_tea_bar(self, hand):
        """Cash is rounded down to 1.00.

        WeChat Pay  2 teas of 16.00, the second at half price, and 2.00 for a topping: 26.00. The first returns: 14.00.
        cash        3 tarts of 7.50 for 22.00. Two return for 7.33 each, one of them spoiled. A top-up of 100.00.
        Alipay      a tea and a tart for an agreed 20.00, not 23.50: lines of 13.62 and 6.38.
        balance     a lemonade of 8.00 at the member price of 6.50."""
        with self.day(hand, TEA_BAR, {"cash_unit": 100}, promotions=[SECOND_CUP]):
            teas = self.sell_two_teas()
            for _ in range(3):
                self.add("dt", "蛋挞")
            tarts = self.charge("22.50", "现金", "50", ("22.00", "28.00"))
            self.add("mlnl", "茉莉奶绿")
            self.add("dt", "蛋挞")
            self.agree("23.50", "20")
            self.charge("20.00", "支付宝")
            self.top_up()
            self.add("nms", "柠檬水 大杯")
            self.add_option("sb", "少冰")
            self.charge("6.50")
            self.refund(teas, "珍珠奶茶", "14.00")
            self.refund(tarts, "蛋挞", "7.33", is_spoiled=True)
            self.refund(tarts, "蛋挞", "7.33")
            self.go("库存", None, ".levels")
            self.see(".levels b", "17")
            self.close_shift("307.34", ("22.00", "100.00", "−14.66"), ("6.50", "20.00", "12.00", "26.00", "−14.00"))
            self.see(".day-sums", "4", "74.50", "1", "100.00", "3", "−28.66", "139.34")

        self.assert_books(
            day=["matched 7450 10000 2866"], sales=["4 8800 1350 2866 4584"],
            tenders=["alipay 2000", "cash 734", "stored_value 650", "wechat 1200"],
            articles=["C1 1372 3000", "L1 650 1000", "O1 0 1000", "O2 0 1000", "T2 2562 2000"],
            discounts=["manual_off 350", "members 150", "rounding 50", "second 800"],
            cash=["10734"], drawer=["30734 30734 30734 0"], stock=["C1 17000 5100"])

    def write_off_bananas(self):
        self.go("库存", None, ".levels")
        self.hand.command("F4", "报损")
        self.add("xj", "10002", ".levels small")
        self.answer("1.5")
        self.hand.command(" ", "提交")
        self.hand.choose("过期", None)
        self.hand.command("Enter", "确认提交")
        self.page.wait_for(".paid")
        self.hand.command(" ", "继续")

    def work_at_the_fruit_store(self, hand):
        """Cash is rounded down to 0.10. Apples are sold three times, each time 1.235 kg for 17.24.

        WeChat Pay  apples and 3.6 斤 of bananas for an agreed 29.00, not 29.84: lines of 16.75 and 12.25.
        cash        apples and biscuits of 15.00 for 32.20: lines of 17.22 and 14.98. The biscuits return, and so do
                    0.5 kg of spoiled apples, for 6.97. A top-up of 100.00.
        Alipay      a label of 50.00, which is 391 g of cherries.
        balance     apples at the member price of 14.77."""
        with self.day(hand, FRUIT_STORE, {"cash_unit": 10, "scale_codes": ["21IIIIIAAAAAC", "26IIIIIAAAAAWWWWWC"]}):
            for initials, name, weight in (("pg", "红富士苹果", "1.235"), ("xj", "香蕉", "3.6")):
                self.add(initials, name)
                self.answer(weight)
            self.agree("29.84", "29")
            self.look("fruit-store")
            self.charge("29.00", "微信支付")
            self.scan("261000101724012357")
            self.scan("0042563008123")
            basket = self.charge("32.24", "现金", "50", ("32.20", "17.80"))
            self.assertRegex(self.paper(basket), r"红富士苹果 1\.235\skg.* 17\.24 .*抹零 .0\.04")
            self.scan("2110003050006")
            self.charge("50.00", "支付宝")
            self.top_up()
            self.scan("2110001017247")
            self.charge("14.77")
            self.refund(basket, "红富士苹果", "6.97", weight="0.5", is_spoiled=True)
            self.refund(basket, "饼干", "14.98", line=1)
            self.write_off_bananas()
            self.see(".levels b", "46.295", "34.9", "4.609", "10")
            self.close_shift("310.25", ("32.20", "100.00", "−21.95"), ("14.77", "50.00", "29.00"))
            self.see(".day-sums", "4", "125.97", "1", "100.00", "2", "−21.95", "189.25")

        self.assert_books(
            day=["matched 12597 10000 2195"], sales=["4 12932 335 2195 10402"],
            tenders=["alipay 5000", "cash 1025", "stored_value 1477", "wechat 2900"],
            articles=["10001 4177 3705", "10002 1225 3600", "10003 5000 391"],
            discounts=["manual_off 84", "members 247", "rounding 4"], cash=["11025"], drawer=["31025 31025 31025 0"],
            stock=["042563008123 10000 9000", "10001 46295 37036", "10002 34900 6980", "10003 4609 41481"])

    def test_a_tea_bar_by_keyboard(self):
        self.work_at_the_tea_bar(Keyboard)

    def test_a_tea_bar_by_touch(self):
        self.work_at_the_tea_bar(ChineseFinger)

    def test_a_fruit_store_by_keyboard(self):
        self.work_at_the_fruit_store(Keyboard)

    def test_a_fruit_store_by_touch(self):
        self.work_at_the_fruit_store(ChineseFinger)
