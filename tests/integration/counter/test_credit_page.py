"""In Chromium, a cashier credits employees with lines, packages and uses, by keyboard and by touch, and takes another
issuer's card as the tender `other`. The books then have those employees."""

import pytest

from counter_page import DESKTOP, HANDHELD
from counter_page_case import CUP, LONG_NAME, RULES, TEA, PageCase
from harness import wait_until


@pytest.mark.extended
class CreditPage(PageCase):
    rules = {**RULES, "packages": [{"id": "wash", "name": "Ten washes", "uses": 10, "list": 3000, "price": 25000},
                                   {"id": "tea", "name": "Ten teas", "uses": 10, "list": 2000, "price": 15000,
                                    "sku": "TEA"}]}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for staff, name in (("3", "阿杰"), ("4", LONG_NAME), ("5", "小雨"), ("6", "阿敏"), ("7", "李娜"), ("8", "张小燕")):
            cls.chain.staff("add", "0101", staff, "--name", name, "--rights", "none")

    def assert_sums(self, staff, *sums):
        query = f"SELECT sales, uses, packages FROM book.staff_day WHERE staff = '{staff}'"
        wait_until(lambda: self.chain.sql(query) == [list(map(str, sums))], what=f"the sums of {staff}")

    def choose(self, name):
        """Choose a button of the dialog by the arrows."""
        page = self.page
        page.see(name, "dialog")
        while page.js("return document.activeElement.textContent.trim()") != name:
            page.press("ArrowDown")
        page.press("Enter")

    def test_a_use_keeps_the_employee_of_the_line_that_it_marks(self):
        page, card = self.page, self.member()
        self.till("POST top-ups", {"order_no": "P" + card, "card_no": card, "paid": 15000, "tender": "cash",
                                   "package": "tea"})
        self.ring_up(card)
        page.press("/")
        self.choose("阿敏")

        page.click("Ten teas", ".entitlements b")
        page.see("Ten teas · 1 use", ".lines .use")

        self.assertEqual(page.texts(".lines .credit"), ["阿敏"])
        self.discard()

    def test_lines_credit_two_employees_by_keyboard_until_one_is_disabled(self):
        page, card = self.page, self.member()

        self.ring_up(card)
        page.press("/")
        self.choose("阿杰")
        page.scan(TEA)
        page.press("/")
        self.choose(LONG_NAME)
        page.scan(CUP)
        page.settle()
        page.look("sell-staff")
        self.chain.staff("disable", "0101", "4")
        page.press("+", "-")
        page.see("is disabled. Choose another one.", ".cart")
        page.press("ArrowUp", "/")
        self.choose("阿杰")
        page.settle()
        page.press(" ", "Enter")
        self.next_sale()

        self.assert_sums("3", 3763, 0, 0)  # two teas, less their share of the discount

    def test_two_employees_share_a_use_and_a_line(self):
        page, card = self.page, self.member()
        self.till("POST top-ups", {"order_no": "P" + card, "card_no": card, "paid": 15000, "tender": "cash",
                                   "package": "tea"})
        page.resize(HANDHELD)
        self.addCleanup(page.resize, DESKTOP)

        self.ring_up(card)
        page.press("/")
        for name in ("Shared by two", "For the whole order", "7:3", "李娜"):
            self.choose(name)
        page.look("handheld-staff-shared", ["zh"])
        self.choose("张小燕")
        page.scan(TEA)
        page.click("Ten teas", ".entitlements b")
        page.see("Ten teas · 1 use", ".lines .use")
        page.click(None, ".fold")
        page.look("handheld-lines-shared", ["zh"])
        page.click(None, ".charge")
        page.wait_for(".shares")
        page.settle()
        page.press("Enter")
        self.next_sale()

        self.assert_sums("7", 1400, 1400, 0)
        self.assert_sums("8", 600, 600, 0)

    def test_the_whole_order_credits_one_employee_by_touch(self):
        page, card = self.page, self.member(1000)
        self.till("POST top-ups", {"order_no": "P" + card, "card_no": card, "paid": 25000, "tender": "cash",
                                   "package": "wash"})
        page.resize(HANDHELD)
        page.cdp("Emulation.setTouchEmulationEnabled", enabled=True)
        self.addCleanup(page.resize, DESKTOP)
        self.addCleanup(page.cdp, "Emulation.setTouchEmulationEnabled", enabled=False)

        self.ring_up(card)
        page.tap(None, ".fold")
        page.tap("+ Staff: Oolong tea")
        page.tap("For the whole order")
        page.look("handheld-staff")
        page.tap("小雨")
        page.tap("Ten washes", ".entitlements b")
        page.see("Use of a package", ".lines")
        page.look("handheld-lines-staff")
        page.tap(None, ".charge")
        page.wait_for(".shares")
        page.settle()
        page.tap("Other")
        page.settle()
        page.tap("Complete")
        self.next_sale()

        self.assertEqual(self.sales(card)[-1], [("stored_value", 1000), ("other", 1000)])
        self.assert_sums("5", 2000, 3000, 0)
