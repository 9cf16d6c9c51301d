"""Shifts and the day's close in Chromium, by keyboard and by touch, and what the console then shows of them."""

import pytest

from console_case import open_browser
from counter_page import DESKTOP, HANDHELD
from counter_page_case import CUP, TEA, PageCase
from harness import wait_until


@pytest.mark.slow(seconds=25)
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
            import('/src/print/print.js').then(({ printing }) => arguments[0]((printing.by = 'browser')))""")
        page.press(" ", "571", "Enter")
        wait_until(lambda: page.js("return window.printed"), what="the slip")
        page.see("−¥2.50", ".drawer .change")
        page.reload()
        page.see("¥573.50", ".counted")
        page.see("118.55", ".day-table")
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
        for text in ("Close it", "0", "Close the shift"):
            page.tap(text)
        page.see("Shift slip · Lane 101", "dialog")
        page.tap("Back")
        self.manager.expect(201, "PUT drafts/D1", {"rev": 0, "verb": "sale", "held": True,
                                                   "data": {"order": {"lines": [{"sku": "TEA", "pieces": 1}]}}})
        page.tap("Close today")
        page.see("These lanes have an open shift: 102.", "dialog")
        page.see("Held or unfinished orders: 1.", "dialog")
        page.tap("Yes, close it")
        page.see("Sales now belong to", ".banners")
        page.see("Closed", ".day header")
        page.js("document.querySelector('.day').scrollIntoView()")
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
                         [["Short", "50000", "11855", "0", "0", "-5", "0", "4500", "57350", "57350", "57100", "-250"]])
        self.assertEqual([(day["state"], day["till"]) for day in self.chain.tribctl("day", "list")][0],
                         ("matched", "nothing"))
        console.look("shifts", phone=True)
