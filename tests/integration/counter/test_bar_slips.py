"""The bar gets each slip, with its notes, whatever fails. Chromium sells, and the bar's printer is a TCP server."""

import pytest

from counter_case import MANAGER_PIN
from counter_page import DESKTOP, HANDHELD, PRINTER
from counter_page_case import PageCase
from receipt_printer import Printer

CATALOG = """sku,name,name_en,category,price_yuan,option_for
TEA,奶茶,Milk tea,tea,16,
11,少冰,Less ice,options,0,tea
"""
DRAWN = """const pen = CanvasRenderingContext2D.prototype
window.drawn = []
pen.realFillText ??= pen.fillText
pen.fillText = function (text, ...at) { drawn.push(text); this.realFillText(text, ...at) }"""
ORDER = "Pick-up number|{}|Milk tea|× 1|＊ no peanuts|Less ice"


@pytest.mark.extended
class BarSlips(PageCase):
    catalog = CATALOG
    rules = {"name": "bar", "account_types": [{"name": "default"}], "counter": {"catalog": "catalog.csv"}}

    def setUp(self):
        super().setUp()
        self.page.resize(DESKTOP)
        self.page.js(PRINTER, "none")
        self.page.js(DRAWN)

    def drawn(self):
        return "|".join(filter(None, self.page.js("return drawn.splice(0)")))

    def set_bar_printer(self):
        printer, page = Printer(is_usual=True), self.page
        self.addCleanup(printer.close)
        self.addCleanup(self.manager.expect, 200, "PUT printer", {"for": "bar", "address": ""})
        page.click("Settings")
        page.click("Set the printer")
        page.type("IP address, as on its self-test page", printer.host)
        page.click("Save")
        page.see(printer.address, ".host-printer")
        return printer

    def sell(self):
        """A tea with an option and a note. Returns the pick-up number and the txn, and begins the next sale."""
        page = self.page
        page.click("Sell")
        page.click("Milk tea", ".tile .name")
        page.click("Less ice")
        page.press("F2")
        page.see("Note", "dialog")
        page.press("no peanuts", "Enter")
        page.see("no peanuts", ".lines")
        page.settle()
        page.press(" ")
        page.wait_for(".at-payment")
        page.settle()
        page.press("Enter")
        page.wait_for(".pickup")
        found = page.text(".pickup b"), page.text(".paid").split("Receipt")[1].split()[0]
        self.next_sale()
        return found

    def open_receipt(self, txn):
        self.page.scan(txn)
        self.page.see("Bar slip", ".receipt header")

    def cancel(self):
        self.page.press("Delete")
        self.page.click("Yes, cancel it")
        self.page.wait_for(".outcome")

    def test_a_slip_outlasts_the_next_sale_and_a_restart_and_the_cashier_sees_it_wait(self):
        page, printer = self.page, self.set_bar_printer()
        printer.switch_off()

        number, _ = self.sell()
        page.see("Slips that are not printed: 1", ".banners")
        self.assertIn(ORDER.format(number), self.drawn())
        self.chain.kill(self.host)
        self.chain.start(self.host)
        self.manager.sign_in("1", MANAGER_PIN)
        self.sign_in("周敏")
        page.errors()  # the polls that the restart has cut off
        page.resize(HANDHELD)
        page.see("Slips that are not printed: 1", ".banners")
        page.look("slips-banner")
        page.click("Show them")
        page.see(f"Bar slip {number}", "dialog")
        page.look("slips-waiting")
        page.press("Escape")
        printer.switch_on()

        self.assertTrue(printer.next_job().is_cut)
        page.wait_for("body:not(:has(.waiting-slips))")

    def test_a_slip_that_did_not_reach_the_host_is_sent_after_a_reload(self):
        printer = self.set_bar_printer()
        self.page.lose("PUT /v1/slips", "request", times=1000)
        self.sell()
        self.assertTrue(self.page.js("return network.hits") and printer.jobs.empty())

        self.page.reload()

        self.assertTrue(printer.next_job().is_cut)

    def test_orders_prints_the_slip_again_and_a_cancel_names_its_number(self):
        page, printer = self.page, self.set_bar_printer()
        number, txn = self.sell()
        printer.next_job()
        page.reload()
        page.js(DRAWN)

        self.open_receipt(txn)
        page.resize(HANDHELD)
        page.look("slip-reprint")
        page.click("Bar slip")
        printer.next_job()
        again = self.drawn()
        self.cancel()
        printer.next_job()

        self.assertIn("* REPRINT *|" + ORDER.format(number), again)
        self.assertIn("CANCELLED: do not make|" + ORDER.format(number), self.drawn().replace("not|", "not "))
        page.press(" ")
        page.click("Sell")

    def test_a_device_that_prints_by_itself_does_the_same(self):
        page = self.page
        page.wait_for_answer("return pageModule('session').then(({ session }) => !session.value.has_bar_printer)")
        page.js(PRINTER, "browser")
        number, txn = self.sell()

        self.open_receipt(txn)
        page.click("Bar slip")
        self.cancel()

        sold, again, cancelled, _ = page.wait_for_answer("return papers.length === 4 && papers")
        for paper, mark in (sold, "Bar slip"), (again, "REPRINT"), (cancelled, "CANCELLED"):
            self.assertRegex(paper, f"{mark}.*{number} Milk tea.*no peanuts.*Less ice")
        page.press(" ")
        page.click("Sell")
