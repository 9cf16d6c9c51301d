"""The Stock screen in Chromium, by scanner, keys and touch.

TRIB_COUNTER_ARTICLES=20000 runs it with a full catalog."""

import pytest

from counter_case import PIN
from counter_page import DESKTOP, HANDHELD
from counter_page_case import CATALOG, CUP, LONG_NAME, TEA, PageCase
from harness import wait_until

HEAD, *ROWS = CATALOG.splitlines()


@pytest.mark.extended
class StockPage(PageCase):
    catalog = "\n".join(("stocked," + HEAD, *(("," if row.startswith("GIVE") else "yes,") + row for row in ROWS), ""))

    def setUp(self):
        self.page.resize(DESKTOP)
        self.page.click("Stock")
        self.page.wait_for(".levels")
        self.page.settle()

    def level(self, sku):
        return next(item["level"] for item in self.till("GET stock")["items"] if item["sku"] == sku) / 1000

    def test_a_delivery_and_a_count_by_scanner_and_keys(self):
        page = self.page
        page.press("F2")
        page.scan("4006381333931")
        page.see("No article found", ".notice")
        page.scan(TEA)
        page.press("2*")
        page.scan(TEA)
        page.press("celadon", "Enter")
        page.wait_for("dialog")
        page.scan(CUP)
        page.see("A scan cannot fill", "dialog")
        page.press("12", "Enter", "+")
        page.see("pieces: 16", ".cart")
        page.settle()
        page.look("stock-delivery")

        page.js("location.hash = '/sell'")
        page.reload()
        page.see("pieces: 16", ".stock .cart")
        page.lose("POST /v1/stock", "answer")
        page.press(" ")
        page.wait_for("dialog")
        page.press("Enter")
        page.see("Delivery recorded", ".paid")
        page.look("stock-recorded")
        self.assertEqual((self.level("TEA"), self.level("CUP")), (3, 13))

        page.press(" ")
        page.wait_for(".levels")
        page.settle()
        page.press("F3")
        page.scan(TEA)
        page.see("difference −2", ".cart")
        self.till("POST sales", {"order_no": "S", "card_no": self.member(),
                                 "lines": [{"sku": "TEA", "qty": 1000, "amount": 100}]})
        page.press(" ")
        page.see("Oolong tea −1", "dialog")
        page.look("stock-moved")
        page.press("Tab", "Tab", "Enter")
        page.see("Count recorded", ".paid")
        page.press(" ", "F1")
        page.settle()
        self.assertEqual((self.level("TEA"), self.level("CUP"), self.drafts()), (1, 13, []))

    def test_a_write_off_and_off_sale_by_touch_on_a_handheld(self):
        page = self.page
        page.resize(HANDHELD)
        page.tap("Write-off")
        page.tap(None, ".levels li:nth-child(3) button")
        for key in ("2", "OK", "Record", "Yes, record"):
            page.tap(key)
            if key == "OK":
                page.see(LONG_NAME, ".cart")
                page.look("stock-handheld")
        page.see("Choose or type a reason", "dialog")
        page.tap("Damaged")
        page.look("stock-reason")
        page.tap("Yes, record")
        page.tap("Continue")
        self.assertEqual(self.level("LONG"), -2)

        for action, state, tiles in (("Take off sale", "Off sale here", 0), ("Put on sale", "Celadon cup", 1)):
            page.tap("Stock")
            page.tap("Levels")
            page.tap(None, ".levels li:nth-child(2) button")
            page.tap(action)
            page.see(state, ".levels")
            page.settle()
            page.look(f"stock-levels-{tiles}")
            page.tap("Sell")
            page.wait_for(".tiles")
            self.assertEqual(page.texts(".tile .name").count("Celadon cup"), tiles)

    def test_the_recent_movements_come_from_hq_and_say_so_while_it_is_unreachable(self):
        page = self.page
        txn = self.manager.expect(201, "POST stock", {"order_no": self.number(), "action": "write_off",
                                                      "reason": "受潮", "lines": [{"sku": "A1", "qty": 2000}]})["txn"]
        self.manager.expect(201, "POST stock", {"order_no": self.number(), "action": "count",
                                                "lines": [{"sku": f"A{i}", "qty": 0} for i in range(20, 70)]})
        self.chain.wait_at_rest(with_reports=True)
        page.resize(HANDHELD)
        page.tap("Levels")

        page.tap("Recent movements")

        page.see("No difference", ".movements")
        self.assertEqual(len(page.texts(".movements li")), 50)
        page.look("stock-movements")
        page.press("PageDown")
        page.wait_for_answer("return document.querySelector('.movements').scrollTop > 0")
        page.tap("Show earlier ones")
        page.see("Write-off · 受潮", ".movements")
        page.see(f"王芳 · {txn}", ".movements")
        page.tap("Back")
        with self.chain.offline(self.host):
            page.press("F7")
            page.see("HQ cannot be reached", "dialog")
            page.look("stock-movements-offline")
        self.chain.wait_at_rest()
        page.tap("Try again")
        page.see("No difference", ".movements")
        page.tap("Back")

    def test_an_employee_with_only_the_stock_right_signs_in_at_a_lane_that_shows_a_sale_s_result(self):
        page = self.page
        self.chain.staff("add", "0101", "7", "--name", "孙丽", "--rights", "stock")
        self.manager.expect(200, "PUT staff/7/pin", {"pin": PIN})
        page.click("Sell")
        self.to_payment(self.member(), "7700000000074")
        page.press("Enter")
        page.wait_for(".paid")

        page.click("Lock")
        self.sign_in("孙丽")
        page.wait_for(".levels")
        page.click("Lock")
        self.sign_in("周敏")

        self.next_sale()  # the result has waited for a cashier

    def publish(self, rows):
        """Replace the catalog for this test by an owner's file."""
        self.addCleanup(self.page.reload)
        self.addCleanup(self.chain.publish_catalog, self.catalog, self.rules)
        self.chain.publish_catalog("编码,名称,售价,条码,库存量\n" + rows, self.rules)
        self.page.reload()
        self.page.wait_for(".levels li")
        self.page.settle()

    def test_an_article_is_found_by_each_form_of_its_gtin_and_by_pinyin_initials(self):
        page = self.page
        self.publish("1,小黄瓜,1,042563008123,\n2,黄瓜 400g,1,0042100005264,\n3,长白山人参,1,01234565,\n"
                     "06901234567892,番茄（咖喱）,1,,\n")

        for code, name in (("0042563008123", "小黄瓜"), ("00042563008123", "小黄瓜"), ("042100005264", "黄瓜 400g"),
                           ("04252614", "黄瓜 400g"), ("0012345000065", "长白山人参"), (TEA, "番茄")):
            page.scan(code)
            page.see(name, "dialog")
            page.press("Escape")
            page.wait_for_answer("return !document.querySelector('dialog')")
        for screen, found in (("Stock", ".levels .what"), ("Sell", ".tile .name")):
            page.click(screen)
            page.wait_for(found)
            for text, names in (("hg", ["黄瓜", "小黄"]), ("HG400", ["黄瓜"]), ("cbsrs", ["长白"]), ("fqgl", ["番茄"])):
                page.press(text)
                wait_until(lambda: [one[:2] for one in page.texts(found)] == names, what=f"{names} for {text}")
                page.press("Escape")

    def test_an_export_s_stock_becomes_a_first_count_less_what_was_sold_since(self):
        page = self.page
        self.publish("".join(f"F{i},苹果{i},5,,12.5\n" for i in range(503)))
        self.till("POST stock", {"order_no": "F", "action": "count", "lines": [{"sku": "F0", "qty": 3000}]})
        self.till("POST stock", {"order_no": "G", "action": "delivery", "lines": [{"sku": "F2", "qty": 7000}]})
        self.till("POST sales", {"order_no": "F", "card_no": self.member(),
                                 "lines": [{"sku": "F1", "qty": 2000, "amount": 1000}]})
        page.resize(HANDHELD)

        page.tap("Count")
        page.look("stock-first-offer")
        page.tap(None, ".articles > .button")
        page.look("stock-first-count")
        page.tap("Yes, record")
        page.wait_for_answer("return !document.querySelector('dialog, .articles > .button')")

        self.assertEqual([self.level(sku) for sku in ("F0", "F1", "F2", "F502")], [3, 10.5, 7, 12.5])
