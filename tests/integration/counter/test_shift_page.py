"""Shifts and the day's close in Chromium, by keyboard and by touch, and what the console then shows of them."""

import pathlib

import pytest

from console_case import open_browser
from counter_case import MANAGER_PIN, PIN
from counter_page import DESKTOP, HANDHELD
from counter_page_case import CUP, TEA, PageCase
from harness import wait_until


@pytest.mark.extended
class ShiftPage(PageCase):
    def count_by_keys(self, card):
        """A cash sale asks for a shift, and goes on. A manager pays a delivery, and the count is short."""
        page = self.page
        page.click("Shift")
        page.press(" ", "0", "Enter")
        page.see("No difference")
        page.click("Sell")
        self.to_payment(card, CUP)
        page.press("F1")
        page.see("¥118.55", ".due")
        page.press("Enter")
        page.see("Cash needs an open shift", "dialog")
        page.press("Escape")
        page.see("Open one first.", ".payment .refusal")
        page.press("Enter")
        page.see("Float", "dialog")
        page.scan(TEA)
        page.see("A scan cannot fill this field")
        page.look("shift-prompt", ["zh"])
        page.press("500", "Enter")
        self.next_sale()

        page.click("Shift")
        page.press("F2", "45", "Enter")
        page.see("Give a reason")
        page.lose("POST /v1/shifts", "answer")
        page.press("ArrowDown", "water", "Enter")
        page.see("does not answer", "dialog")
        page.press("Enter")
        wait_until(lambda: not page.texts("dialog"))
        self.assertNotIn("573", page.text(".drawer"))
        page.driver.execute_async_script("""window.print = () => (window.printed = true)
            pageModule('print').then(({ printing }) => arguments[0]((printing.by = 'browser')))""")
        page.press(" ", "571", "Enter")
        wait_until(lambda: page.js("return window.printed"), what="the slip")
        page.see("−¥2.50", ".drawer .change")
        page.reload()
        page.see("¥573.50", ".counted")
        page.see("118.50", ".day-table")
        page.look("shift")

    def close_by_touch(self):
        page = self.page
        page.js("window.print = () => {}")
        page.resize(HANDHELD)
        page.cdp("Emulation.setTouchEmulationEnabled", enabled=True)
        self.addCleanup(page.resize, DESKTOP)
        for text in ("Open the next shift", "9", "Open", "Cash in", "Back"):
            page.tap(text)
        page.look("handheld-shift", ["zh"])
        page.see("Lane 101", ".day-close .rows")
        page.lose("GET /v1/days", "slow", times=100)
        for text in ("Close it", "0", "Close the shift"):
            page.tap(text)
        page.see("Shift slip · Lane 101", "dialog")
        self.assertNotIn("Lane 101", page.text(".day-close .rows"))
        page.js("network.fault = null; network.deliver()")
        page.tap("Back")
        self.manager.expect(201, "PUT drafts/D1", {"rev": 0, "verb": "sale", "held": True,
                                                   "data": {"order": {"lines": [{"sku": "TEA", "pieces": 1}]}}})
        page.tap("Close today")
        page.see("These lanes have an open shift: 102.", "dialog")
        page.see("Held or unfinished orders: 1.", "dialog")
        page.tap("Yes, close it")
        page.see("Sales now belong to", ".banners")
        page.see("Closed", ".day-close header")
        page.js("document.querySelector('.day-close').scrollIntoView()")
        page.look("handheld-day")

    def test_a_shift_is_counted_and_the_day_closed(self):
        self.count_by_keys(self.member())
        self.close_by_touch()

        self.chain.wait_booked()
        console = open_browser(self.chain, self.addCleanup)
        console.sign_in("finance1")
        console.go("/shifts")
        console.see("water", ".cash-movements")
        self.assertEqual([row[6:] for row in console.saved(".shifts") if row[-1] == "-250"],
                         [["Short", "50000", "11850", "0", "0", "0", "4500", "57350", "57350", "57100", "-250"]])
        self.assertEqual([(day["state"], day["till"]) for day in self.chain.tribctl("day", "list")][0],
                         ("matched", "nothing"))
        console.look("shifts", phone=True)
        day = self.chain.sql("SELECT business_day FROM book.discount WHERE rule = 'rounding'")[0][0]
        console.go(f"/reports/loss-prevention?from={day}&to={day}")
        console.see("周敏", ".order-discounts")
        console.see("0.05", ".order-discounts")
        console.see("周敏", ".staff-log")
        console.js("document.querySelector('.staff-log').scrollIntoView()")
        console.look("order-discounts", phone=True)


@pytest.mark.extended
class WithOtherScreens(PageCase):
    def close_shift(self):
        """Returns the cash that was expected."""
        lane = self.page.js("return pageModule('session').then(({ session }) => session.value.lane)")
        return self.manager.shift(201, "close", 0, lane=lane)["expected"]

    def setUp(self):
        super().setUp()
        self.page.js("location.hash = '/sell'")
        self.page.reload()  # so the page knows whether its lane has a shift
        self.page.wait_for(".sell")
        self.page.open_shift()

    def open_shift(self):
        self.page.see("Cash needs an open shift", "dialog")
        self.page.press("500", "Enter")

    def test_a_cancel_asks_for_a_shift_and_an_approver_sees_what_is_taken_out(self):
        page = self.page
        txn = self.manager.expect(201, "POST sales", {
            "order_no": self.number("S"), "walk_in": True, "lines": [{"sku": "CUP", "qty": 1000}],
            "tenders": [{"type": "cash", "amount": 12855}]})["txn"]
        self.chain.staff("add", "0101", "8", "--name", "小林", "--rights", "sell,refund")
        self.manager.expect(200, "PUT staff/8/pin", {"pin": PIN})
        self.close_shift()

        page.scan(txn)
        page.see(txn, ".receipt header")
        page.click("Cancel this order")
        page.click("Yes, cancel it")
        self.open_shift()
        page.see("¥128.55", ".outcome")
        page.click("Done")
        page.click("Lock")
        self.sign_in("小林")
        page.click("Shift")
        page.press("F2", "45", "ArrowDown", "water", "Enter")
        page.see("Take cash out · ¥45.00 · water", "dialog")
        page.press(MANAGER_PIN, "Enter")
        page.see("Out: water", ".drawer")

        self.assertEqual(self.close_shift(), 50000 - 12855 - 4500)
        page.click("Lock")
        self.sign_in("周敏")

    def test_a_mistyped_cash_out_is_questioned_and_a_mistyped_count_is_corrected(self):
        page = self.page
        self.close_shift()
        page.click("Shift")
        page.click("Open the next shift")
        page.press("347", "Enter")
        page.see("Open shift", ".drawer")

        page.press("F2", "5000", "ArrowDown", "bank", "Enter")
        page.see("more than the drawer should have", "dialog")
        page.press("Escape")
        page.js("document.querySelector('dialog input').select()")
        page.press("400", "Enter")
        page.click("The amount is right: record it")
        page.see("Out: bank", ".drawer")
        page.press("F1", "350", "ArrowDown", "found", "Enter")
        page.see("In: found", ".drawer")
        page.press(" ", "29700", "Enter")
        page.click("Count again")
        page.press("297", "Enter")

        page.see("No difference", ".drawer")
        self.assertEqual(page.texts(".counted dd"), ["¥297.00", "¥29,700.00", "¥297.00"])
        page.look("recounted")
        page.resize(HANDHELD)
        self.addCleanup(page.resize, DESKTOP)
        page.open_shift()
        page.see("Correct the last shift's count (¥297.00)")
        page.look("recount-handheld", ["zh"])
        self.chain.wait_at_rest(with_reports=True)
        console = open_browser(self.chain, self.addCleanup)
        console.sign_in("finance1")
        console.go("/shifts")
        console.see("29,700.00", ".shifts")
        console.look("shifts-recounted", phone=True)

    def test_a_cash_movement_that_is_entered_again_after_a_lost_answer_counts_once(self):
        page = self.page
        self.close_shift()
        page.reload()
        page.click("Shift")
        page.open_shift()

        def enter(amount):
            page.press("F1", amount, "ArrowDown", "tin", "Enter")

        def enter_without_answer(amount, kind):
            page.lose("POST /v1/shifts", kind)
            enter(amount)
            page.see("does not answer", "dialog")
            page.press("Escape")

        shift = page.js("return pageModule('session').then(({ session }) => session.value.shift.shift)")
        self.manager.expect("shift_open", "POST shifts", {"action": "open", "amount": 0},
                            Idempotency_Key=f"{shift}-cash_in-0-0")  # a colleague uses up the page's first key
        enter_without_answer("7", "late")
        enter("7")
        page.see("In: tin", ".drawer")
        page.js("return network.deliver().then(() => true)")
        enter_without_answer("30", "answer")
        page.reload()
        page.see("¥30.00", ".drawer")
        enter("30")
        page.see("Put cash in · ¥30.00 · tin", "dialog")
        page.look("shift-repeat")
        page.press("Enter", "Escape", "Escape")
        enter("7")
        page.see("Put cash in · ¥7.00 · tin", "dialog")
        page.press("Tab", "Tab", "Enter")
        wait_until(lambda: not page.texts("dialog"))

        self.assertEqual(self.close_shift(), 700 + 3000 + 700)

    def test_a_companys_list_in_cash_asks_for_a_shift_once(self):
        page, path = self.page, pathlib.Path(self.chain.dir, "list.csv")
        path.write_text(f"card_no,amount_yuan\n{self.member()},12.15\n{self.member()},30.01\n", "ascii")
        self.close_shift()
        page.click("Members", "a")
        page.click("Top up a company's cards")
        page.wait_for(".company [type=file]:enabled")
        page.driver.find_element("css selector", "[type=file]").send_keys(str(path))
        page.see("¥42.16 received")
        page.settle()
        page.press("F1")
        page.wait_for(".company[aria-busy=false]")
        page.settle()

        page.press("R-1", "Enter")
        self.open_shift()
        page.see("The list is topped up")
        page.press(" ")

        self.assertEqual(self.close_shift(), 50000 + 4216)
