"""A store's whole day at the counter, in Chromium: the page, the day's seal and HQ's books have the same figures.

The suite runs it by keyboard online, and by touch on a handheld while the store has no WAN. With
TRIB_TEST_ALL_VIEWS=1, each of the two runs online and offline, and each step is photographed in both languages.

The figures, in yuan. Cash is rounded down to 0.10, which is a discount.

    top-up    300.00 in cash, with a bonus of 30.00
    sale      3 cups at 128.25 and 2 teas at 20.00 are 424.75. Less 10.00 for members, that is 414.75 and 414 points.
              The card pays 330.00, WeChat Pay 50.00, and cash 34.70 after rounding.
    walk-in   1 cup for 128.20 in cash, after rounding. No offer applies.
    refund    1 cup. The cups bear 9.11 of the discounts, so it is 128.25 - 3.04 = 125.21, and 125 points.
              Cash gets 34.70, WeChat Pay 50.00, and the card 40.51, of which 3.68 is bonus.
    stock     cups: -3 - 1 + 1 + 12 delivered = 9. Teas: -2 + 24 delivered = 22, but 21 are counted.
    drawer    500.00 + 300.00 + 34.70 + 128.20 - 34.70 = 928.20, but 926.00 is counted."""

import contextlib
import os
import unittest

import pytest

from console_case import lacking, open_browser
from counter_case import MANAGER, MANAGER_PIN, PIN, WHY
from counter_hands import Finger, Keyboard, Steps
from counter_page import CounterPage
from counter_page_case import RULES, PageChain
from harness import wait_until

IS_ALL = bool(os.environ.get("TRIB_TEST_ALL_VIEWS"))
CASHIER, CARD, CARD_PIN, PHONE = "2", "6200555000018", "4826", "13800002468"
TEA, CUP = "6901234567892", "6901234567908"
CATALOG = f"""sku,name,name_en,category,price_yuan,barcodes,stocked,cost_yuan,category_name,category_name_en
TEA,乌龙茶,Oolong tea,tea,20,{TEA},yes,8,茶,Tea
GREEN,龙井,Longjing tea,tea,36,,yes,15
JASMINE,茉莉花茶,Jasmine tea,tea,18,,yes,7
CUP,青瓷茶杯,Celadon cup,ware,128.25,{CUP},yes,60,茶具,Teaware
POT,紫砂壶,Clay pot,ware,368,,yes,170
HAMPER,定制礼盒,Hamper,ware,,,,
"""
OFFERS = {**RULES,
          "top_ups": [{"id": "ladder", "steps": [{"paid": 30000, "bonus": 3000}, {"paid": 50000, "bonus": 8000},
                                                 {"paid": 100000, "bonus": 20000}]}]}

# By kind, tender and unit: the count, and the amount in fen or points.
TOTALS = {("account_opened", "none", "money"): (1, 0),
          ("top_up", "cash", "money"): (1, 30000), ("top_up", "none", "bonus"): (1, 3000),
          ("sale", "stored_value", "money"): (1, 33000), ("sale", "wechat", "money"): (1, 5000),
          ("sale", "cash", "money"): (2, 16290),
          ("sale", "none", "bonus"): (1, 3000), ("sale", "none", "points"): (1, 414),
          ("refund", "stored_value", "money"): (1, 4051), ("refund", "wechat", "money"): (1, 5000),
          ("refund", "cash", "money"): (1, 3470),
          ("refund", "none", "bonus"): (1, 368), ("refund", "none", "points"): (1, 125)}
BOOKS = {
    "state, books, sales, top_ups, refunds FROM book.day": ["matched 28949 54290 30000 12521"],
    "operator, stored_value, differs FROM book.day_seal": [f"{MANAGER} 28949 f"],
    "orders, gross, discounts, refunds, net, walk_in_orders, walk_in_net FROM book.sales_day":
        ["2 55300 1010 12521 41769 1 12820"],
    "item, net FROM book.sales_split WHERE split_by = 'tender'": ["cash 12820", "stored_value 28949", "wechat 0"],
    "item, net, qty FROM book.sales_split WHERE split_by = 'sku'": ["CUP 37863 3000", "TEA 3906 2000"],
    "tender, orders, amount, bonus, refunds FROM book.top_up_day": ["cash 1 30000 3000 0"],
    "opened FROM book.new_member_day": ["1"],
    "principal, bonus, points FROM book.account_balance": ["3683 368 289"],
    "sku, qty, approved_by FROM book.receipt_line WHERE kind = 'refund'": [f"CUP -1000 {MANAGER}"],
    "DISTINCT operator FROM book.journal_entry WHERE kind IN ('account_opened', 'top_up', 'sale', 'refund')": [CASHIER],
    "state, opened_by, closed_by, opening_float, sales, top_ups, refunds FROM book.shift":
        [f"closed {CASHIER} {CASHIER} 50000 16290 30000 3470"],
    "expected, host_expected, counted, difference FROM book.shift": ["92820 92820 92600 -220"],
    "sku, level, value, needs_count FROM book.stock": ["CUP 9000 54000 f", "TEA 21000 16800 f"],
    "sku, action, change FROM book.stock_movement":
        ["CUP delivery 12000", "CUP return 1000", "CUP sale -1000", "CUP sale -3000",
         "TEA count -1000", "TEA delivery 24000", "TEA sale -2000"]}

# Counts the events of the input that this day must not use, and keeps the answer to the day's close.
WATCH = """const { fetch } = window
window.foreignEvents = 0
addEventListener(arguments[0], () => foreignEvents++, true)
window.fetch = async (path, options) => {
  const answer = await fetch(path, options)
  if (path.endsWith('/close')) window.seal = await answer.json()
  return answer
}"""

IS_UNCOVERED = """const element = document.querySelector(arguments[0]), at = element.getBoundingClientRect()
return element.contains(document.elementFromPoint(at.x + at.width / 2, at.y + at.height / 2))"""


@unittest.skipIf(lacking(), lacking())
class DayCase(Steps, unittest.TestCase):
    """HQ has entered the catalog and two employees. The cashier may not refund, and has no PIN yet."""

    def setUp(self):
        self.chain = self.enterContext(PageChain(stores=1))
        self.host = self.chain.store("0101")
        self.chain.publish_catalog(CATALOG, OFFERS)
        self.chain.tribctl("store", "set", "0101", "--name", "西湖店", "--name-en", "West Lake", *WHY)
        self.chain.staff("add", "0101", MANAGER, "--name", "王芳", "--rights", "all")
        self.chain.staff("add", "0101", CASHIER, "--name", "小林", "--rights", "sell,top_up,stock")
        self.code = self.chain.staff("code", "0101", MANAGER)["code"]
        self.page = open_browser(self.chain, self.addCleanup, CounterPage)

    def look(self, step):
        """Judge the page. docs/pictures has some of these pictures."""
        self.page.settle()
        self.page.look(f"{self.name}-{step}", ("zh", "en") if IS_ALL else [self.hand.language])
        self.page.speak(self.hand.language)

    def hand_over(self, name, pin):
        self.hand.choose("锁屏", "Lock")
        self.hand.choose(name, name)
        self.look("sign-in")
        self.enter(pin, "Sign in")
        self.page.wait_for(".frame")

    def pair(self, connection):
        if self.hand.language == "zh":
            self.hand.choose("中文", None)
        self.hand.write("code", self.code)
        self.hand.command("Enter", "Continue")
        for _ in range(2):
            self.enter(MANAGER_PIN, "Continue")
        self.page.wait_for(f".connection.{connection}")
        self.go("设置", "Settings", ".settings")
        self.look("settings")
        self.hand.choose("设置密码", "Set PIN")
        for _ in range(2):
            self.enter(PIN, "Continue")
        self.hand_over("小林", PIN)

    def open_shift(self):
        self.go("交班", "Shift", ".drawer")
        self.hand.command(" ", "Open a shift")
        self.enter("500", "Open")
        self.see(".slip dd", "500.00")
        self.look("shift")

    def add_member(self):
        self.go("收银", "Sell", ".tiles")
        self.hand.command("F7", "New")
        self.enter(PHONE, "Continue")
        self.hand.write("name", "陈思雨")
        self.hand.scan_or_write("card", CARD)
        self.look("new-member")
        self.hand.command("Enter", "Continue")
        for _ in range(2):
            self.enter(CARD_PIN, "Continue")
        self.page.see("陈思雨", ".sell .member")

    def top_up(self):
        self.go("会员", "Members", ".overview")
        self.look("member")
        self.hand.command("F6", "Top up")
        self.page.wait_for(".steps b")
        self.hand.command("ArrowRight", "¥300", ".steps b")
        self.hand.command("F1", "Cash")
        self.see(".sum .after dd", "330.00")
        self.look("top-up")
        self.hand.command("Enter", "¥300.00 received: top up")
        self.see(".paid .figure, .paid .figures > :not(:last-child) dd", "300.00", "30.00", "330.00")
        self.hand.command(" ", "Done")
        self.page.wait_for(".overview")

    def sell_to_the_member(self):
        """Returns the receipt's number."""
        self.hand.command(" ", "Start a sale")
        self.page.wait_for(".tiles")
        for code, name in [(CUP, "Celadon cup")] * 3 + [(TEA, "Oolong tea")] * 2:
            self.hand.scan_or_tap(code, name, ".tile .name")
        self.see(".charge b", "414.75")
        self.look("sell")
        self.hand.command(" ", None, ".charge")
        self.see(".share .amount, .due b", "330.00", "84.75")
        self.hand.command("F2", "WeChat Pay")
        self.enter("50", "Complete")
        self.see(".due b", "34.75")
        self.hand.command("F1", "Cash")
        self.hand.digits("50")
        self.see(".change b", "15.30")
        self.look("payment")
        self.hand.command("Enter", "Complete")
        self.page.wait_for("dialog")
        self.enter(CARD_PIN, "OK")
        self.see(".paid .figure, .paid .figures > :not(:last-child) dd, .paid .change b",
                 "414.70", "330.00", "50.00", "34.70", "0.00", "414", "15.30")
        self.look("paid")
        txn = self.page.texts(".paid dd")[-1]
        self.hand.command(" ", "Next sale")
        self.page.wait_for(".tiles")
        return txn

    def sell_to_a_walk_in(self):
        self.hand.scan_or_tap(CUP, "Celadon cup", ".tile .name")
        self.hand.command(" ", None, ".charge")
        self.enter("200", "Complete")
        self.see(".paid .figure, .paid .change b", "128.20", "71.80")
        self.hand.command(" ", "Next sale")
        self.page.wait_for(".tiles")

    def refund(self, txn):
        self.go("订单", "Orders", ".orders tbody")
        self.see("td.amount", "128.20", "414.70", "300.00")
        self.look("orders")
        self.hand.scan_or_tap(txn, None, "tbody tr:nth-child(2) button")
        self.page.see(txn, ".receipt header")
        self.hand.scan_or_tap(CUP, "Return more: Celadon cup", "button")
        self.see(".charge b", "125.21")
        self.look("refund")
        self.assertTrue(self.page.js(IS_UNCOVERED, ".lines .chosen .pieces"))
        self.hand.command("Enter", "Refund", ".charge span")
        self.page.see("¥125.21", "dialog")
        self.look("approval")
        self.enter(MANAGER_PIN, "Approve")
        self.see(".paid .figure, .paid .figures:not(.payout) > :first-child dd", "125.21", "40.51")
        self.see(".paid .payout dd", "50.00", "34.70", "40.51", "125")
        self.look("refunded")
        self.hand.command(" ", "Done")
        self.page.wait_for(".receipt")

    def record_stock(self, key, action, quantities):
        self.hand.command(key, action)
        for code, quantity in quantities.items():
            self.hand.scan_or_tap(code, code, ".levels small")
            if not self.page.texts("dialog"):  # a scan has added one piece
                self.page.press("*")
            self.enter(quantity, "OK")
        self.look(action.lower())
        self.hand.command(" ", "Record")
        self.page.wait_for("dialog")
        self.hand.command("Enter", "Yes, record")
        self.page.wait_for(".paid")
        self.hand.command(" ", "Continue")
        self.page.wait_for(".levels")

    def keep_stock(self):
        self.go("库存", "Stock", ".levels")
        self.see(".levels b", "−2", "0", "0", "−3", "0")
        self.record_stock("F2", "Delivery", {CUP: "12", TEA: "24"})
        self.see(".levels b", "22", "0", "0", "9", "0")
        self.record_stock("F3", "Count", {TEA: "21"})
        self.see(".levels b", "21", "0", "0", "9", "0")

    def check_movements(self):
        self.chain.wait_at_rest(with_reports=True)
        self.hand.command("F1", "Levels")
        self.hand.command("F7", "Recent movements")
        self.see(".movements b", "−1", "12", "24")
        self.look("movements")
        self.hand.command("Escape", "Back")

    def close_shift(self):
        self.go("交班", "Shift", ".drawer")
        self.assertNotIn("928", self.page.text())
        self.hand.command(" ", "Count and close")
        self.enter("926", "Close the shift")
        self.see(".slip dd, .slip .change b",
                 "500.00", "162.90", "300.00", "−34.70", "928.20", "926.00", "−2.20",
                 "289.49", "330.00", "−40.51", "0.00", "50.00", "−50.00")

    def close_day(self):
        self.hand_over("王芳", MANAGER_PIN)
        self.go("交班", "Shift", ".day-sums")
        self.see(".day-sums", "2", "542.90", "1", "300.00", "1", "−125.21", "428.20")
        self.see(".day-table td", "330.00", "−40.51", "289.49", "162.90", "300.00", "−34.70", "428.20",
                 "50.00", "−50.00")
        self.look("close")
        self.hand.choose("结束今日营业", "Close today")
        self.hand.choose("确认日结", "Yes, close it")
        self.page.wait_for(".shift header .connection")
        self.page.js("document.querySelector('.day-sums').scrollIntoView({ block: 'center' })")
        self.look("closed")

    def work(self, is_online):
        self.page.resize(self.hand.size)
        self.page.open(self.host["url"])
        self.page.js(WATCH, self.hand.foreign_event)
        self.pair("online" if is_online else "limited")
        self.open_shift()
        self.add_member()
        self.top_up()
        txn = self.sell_to_the_member()
        self.sell_to_a_walk_in()
        self.refund(txn)
        self.keep_stock()
        if is_online:
            self.check_movements()
        self.close_shift()
        self.close_day()
        self.assertTrue(is_online or not self.chain.sql("SELECT 1 FROM book.store_day"))

    def check_seal(self):
        seal, sealed = self.page.js("return seal"), {}
        for row in seal["totals"]:  # the seal may have a row for each operator
            key = row["kind"], row["tender"], row["unit"]
            count, amount = sealed.get(key, (0, 0))
            sealed[key] = count + row["count"], amount + row["amount"]
        booked = self.chain.sql("SELECT kind, coalesce(nullif(tender, ''), 'none'), unit, count, amount"
                                f" FROM book.store_day WHERE business_day = '{seal['business_day']}'")
        self.assertEqual((seal["state"], sealed), ("sealed", TOTALS))
        self.assertEqual({tuple(row[:3]): tuple(map(int, row[3:])) for row in booked}, TOTALS)

    def run_day(self, hand, is_online):
        self.maxDiff, self.hand = None, hand(self.page)
        self.name = f"day-{hand.__name__.lower()}-{'online' if is_online else 'offline'}"

        with contextlib.nullcontext() if is_online else self.chain.offline(self.host):
            self.work(is_online)
        self.chain.wait_booked()
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM book.report_backlog"))

        self.assertEqual((self.page.js("return foreignEvents"), self.page.faults()), (0, []))
        self.check_seal()
        self.assertEqual({query: sorted(map(" ".join, self.chain.sql(f"SELECT {query}"))) for query in BOOKS}, BOOKS)
        self.assertEqual(self.chain.sql("SELECT kind FROM book.exception"), [])
        self.assertEqual(self.chain.tribctl("books", "check")["difference"], 0)


@pytest.mark.extended
class ByKeyboard(DayCase):
    @pytest.mark.slow
    def test_a_day_online(self):
        self.run_day(Keyboard, is_online=True)

    @unittest.skipUnless(IS_ALL, "TRIB_TEST_ALL_VIEWS is not set")
    def test_a_day_offline(self):
        self.run_day(Keyboard, is_online=False)


@pytest.mark.extended
class ByTouch(DayCase):
    @unittest.skipUnless(IS_ALL, "TRIB_TEST_ALL_VIEWS is not set")
    def test_a_day_online(self):
        self.run_day(Finger, is_online=True)

    def test_a_day_offline(self):
        self.run_day(Finger, is_online=False)
