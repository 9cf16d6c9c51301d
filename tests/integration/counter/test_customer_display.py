"""A second window of the counter's Chromium shows the customer the lines and the total."""

import pytest

from counter_page import DESKTOP, HANDHELD
from counter_page_case import CUP, TEA, PageCase
from harness import wait_until


@pytest.mark.extended
class Display(PageCase):
    def shows(self, words, picture=None):
        """Waits until the customer's window has exactly these words."""
        page = self.page
        page.driver.switch_to.window(self.display)
        page._until_done(lambda: page.js("return document.body.innerText").split() == words.split(), words)
        for size in (DESKTOP, HANDHELD) if picture else ():
            page.resize(size)
            page.driver.save_screenshot(page.pictures / f"counter-display-{picture}.{size[0]}.png")
        self.assertEqual(page.faults(), [])
        page.driver.switch_to.window(page.first_window)

    def test_the_window_follows_a_sale_through_a_reload_and_never_names_the_member(self):
        page = self.page
        page.click("Settings")
        page.click("Open the window")
        self.display, = wait_until(lambda: set(page.driver.window_handles) - {page.first_window})
        self.shows("Welcome")
        page.click("Sell")
        page.wait_for(".tiles")

        page.scan(TEA)
        self.ring_up(self.member(1000), CUP)
        lines = "Oolong tea × 1 ¥20.00 Celadon cup × 1 ¥128.55 Discounts"
        self.shows(f"{lines} −¥10.00 Total ¥138.55")
        page.speak("zh")
        self.shows("乌龙茶 × 1 ¥20.00 青瓷茶杯 × 1 ¥128.55 优惠及抵扣 −¥10.00 合计 ¥138.55", "sale")
        page.speak("en")
        page.click("Remove the member")
        page.settle()
        page.reload()
        page.see("148.55", ".charge")
        page.settle()
        page.press(" ", "200", "Enter")
        self.shows(f"{lines} −¥0.05 Paid ¥148.50 Change ¥51.50")
        page.click("Lock")

        self.shows("Welcome")
