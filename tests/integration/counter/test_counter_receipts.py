"""The counter's receipts in Chromium: each width is one page as a PDF and one job as ESC/POS, and zbarimg reads its
`txn` from both. Their pictures are kept as build/pictures/receipt-*.png."""

import base64
import pathlib
import re
import shutil
import subprocess
import unittest

import pytest

from counter_page import DESKTOP, HANDHELD
from counter_page_case import CUP, LONG_NAME, RULES, PageCase, PageChain
from harness import wait_until
from receipt_printer import Printer, barcodes_in, picture_of

WIDTHS = {"58 mm": 384, "80 mm": 576}
# A page cannot operate the browser's print dialog. So the test notes the call, and then asks for the PDF itself.
# It also notes each text that is drawn.
WATCH = """window.prints = 0; window.print = () => prints++; window.drawn = []
const pen = CanvasRenderingContext2D.prototype
pen.realFillText ??= pen.fillText
pen.fillText = function (text, ...at) { drawn.push(text); this.realFillText(text, ...at) }"""


@unittest.skipUnless(shutil.which("zbarimg") and shutil.which("pdftoppm"), "zbar-tools or poppler-utils is missing")
@pytest.mark.extended
class Receipts(PageCase):
    rules = {**RULES, "counter": {**RULES["counter"], "footer": "退换请出示小票，欢迎再次光临"},
             "tiers": [{"name": "gold"}],
             "memberships": [{"id": "year", "name": "金卡年卡", "tier": "gold", "months": 12, "price": 36505}],
             "packages": [{"id": "teas", "name": "Ten teas", "uses": 10, "list": 2000, "price": 15005}]}

    @classmethod
    def make_chain(cls):
        cls.printer = Printer()
        cls.addClassCleanup(cls.printer.close)
        return PageChain(stores=1, printer=cls.printer.address)

    def setUp(self):
        super().setUp()
        self.page.js(WATCH)

    def choose(self, *choices):
        self.page.click("Settings")
        for choice in choices:
            self.page.click(choice)

    def drawn(self):
        return "|".join(self.page.js("return drawn.splice(0)"))

    def on_paper(self, name, width):
        """Returns the printer's next job, and its barcodes."""
        job, path = self.printer.next_job(), self.page.pictures / f"receipt-{name}.pbm"
        path.write_bytes(picture_of(job))
        self.assertEqual((len(job.rows[0]) * 8, job.is_cut), (width, True))
        return job, barcodes_in(path)

    def in_pdf(self, name, width, pages=1):
        """Returns the barcodes of the page that the browser is about to print, at a receipt printer's resolution."""
        wait_until(lambda: self.page.js("return prints && prints--"), what="the call of window.print()")
        pdf, picture = pathlib.Path(self.chain.dir, "receipt.pdf"), self.page.pictures / f"receipt-{name}"
        pdf.write_bytes(base64.b64decode(self.page.cdp("Page.printToPDF", preferCSSPageSize=True)["data"]))
        facts = subprocess.run(["pdfinfo", pdf], capture_output=True, text=True, check=True).stdout
        subprocess.run(["pdftoppm", "-r", "203.2", "-png", "-singlefile", pdf, picture], check=True)
        self.assertRegex(facts, rf"Pages: +{pages}\n")
        self.assertAlmostEqual(float(re.search(r"Page size: +([\d.]+)", facts)[1]) / 72 * 203.2, width, delta=3)
        return barcodes_in(f"{picture}.png")

    def sell(self):
        """A sale by card and cash, whose result stays on the screen. Returns its txn."""
        self.page.click("Sell")
        self.page.click(LONG_NAME, ".tile .name")
        self.to_payment(self.member(3000), CUP)
        self.page.press("F1", "200", "Enter")
        self.page.wait_for(".paid")
        return re.search(r"0101-1-\d+", self.page.text(".paid"))[0]

    def print_orders(self, *orders):
        self.page.js("pageModule('print').then(m => m.printOrder(arguments[0]))", orders)

    def order(self, device, call, **body):
        return device.expect(201, f"POST {call}", {"order_no": self.number("N"), **body})

    def reprint(self, order, name):
        """From the screen Orders. Returns the receipt's texts."""
        self.page.scan(order["txn"])
        self.page.see(order["txn"], ".receipt header")
        self.page.settle()
        self.drawn()
        self.page.press("F10")
        self.assertEqual(self.on_paper(name, 384)[1], [order["txn"]])
        return self.drawn()

    def cancel(self, order, name, card=None):
        """Returns the texts of the order's reprint, of the cancel's receipt, and of that receipt's reprint."""
        before = self.reprint(order, f"{name}-before")
        self.page.press("Delete")
        self.page.click("Yes, cancel it")
        if card:
            self.page.see("shows the card", "dialog")
            self.page.scan(card)
        job, [txn] = self.on_paper(f"{name}-cancel", 384)
        first = self.drawn()
        self.assertEqual(job.pulses, "Cash|" in first)
        self.page.click("Done")
        return before, first, self.reprint({"txn": txn}, f"{name}-cancel-again")

    def test_a_reprint_or_a_cancel_states_only_money_that_has_changed_hands(self):
        card, (_, rounding) = self.member(), self.employee("sell", "refund", "top_up")
        cup = {"lines": [{"sku": "CUP", "qty": 1000}], "card_no": card, "tenders": [{"type": "cash", "amount": 11855}]}
        of_till = self.till("POST sales", {**cup, "order_no": "S" + card,
                                           "lines": [{"sku": "CUP", "qty": 1000, "amount": 12855}]})
        exact = self.order(self.manager, "sales", **cup)
        year = self.order(rounding, "sales", card_no=card, membership="year",
                          tenders=[{"type": "cash", "amount": 36505}])
        walk_in = self.order(rounding, "sales", walk_in=True, lines=cup["lines"], round_cash=True,
                             tenders=[{"type": "cash", "amount": 12850}])
        refund = self.order(rounding, "refunds", of={"txn": walk_in["txn"]}, amount=1005)
        top_up = self.order(rounding, "top-ups", card_no=card, paid=705, tender="cash")
        self.order(rounding, "top-ups", card_no=card, package="teas", paid=15005, tender="wechat")
        use = self.order(rounding, "sales", card_no=card, package="teas", uses=3)
        self.choose("The host's printer", "58 mm", "Orders")
        self.addCleanup(self.page.click, "Sell")

        for name, order in (("till", of_till), ("exact", exact)):
            self.assertIn("Cash|118.55|Member", self.reprint(order, name))
        self.assertRegex(self.reprint(year, "membership"), r"金卡年卡\|365\.05.*Cash\|365\.05\|Member")
        self.assertIn("Rounding|−0.05|Total|¥128.50|Cash|128.50|0101", self.reprint(walk_in, "walk-in"))
        for text in self.cancel(refund, "refund"):
            self.assertIn("Cash|10.05|0101", text)
        self.assertIn("* CANCELLED *|Refund|", self.reprint(refund, "void"))
        for text in self.cancel(top_up, "top-up", card):
            self.assertRegex(text, r"Cash\|7\.05\|(?!Rounding)")
        for text in self.cancel(use, "use"):
            self.assertIn("Ten teas|Uses: 3", text)
            self.assertNotRegex(text, "Total|Onto the card|NaN")

    def test_a_receipt_of_more_than_two_metres_continues_on_a_second_sheet(self):
        slip = """pageModule('print').then(m => m.printSlip({ title: 'Long',
            rows: [...Array.from({ length: 520 }, (_, row) => ['Row', row]), { barcode: '0101-1-1' }] }))"""

        self.choose("The host's printer", "80 mm")
        self.page.js(slip)
        self.assertGreater(len(self.printer.next_job().rows), 15900)
        self.assertEqual(self.on_paper("second-sheet", 576)[1], ["0101-1-1"])

        self.choose("This device's printer", "58 mm", "Sell")
        self.page.js(slip)
        self.in_pdf("long", 384, pages=2)

    def test_a_sale_prints_once_and_its_reprints_are_marked(self):
        self.choose("The host's printer", "58 mm")
        txn = self.sell()
        job, codes = self.on_paper("first", 384)
        self.assertEqual((codes, job.pulses), ([txn], 1))
        text = self.drawn()
        for words in ("Cashier 周敏", "Celadon cup ×1|128.55", "¥10 off ¥100|−10.00", "Total|¥123.50", "Cash|93.50",
                      "Rounding|−0.05", "200.00 / 106.50", "Member|138****", "Points|+123 / 123", "欢迎再次光临"):
            self.assertIn(words, text)
        self.assertIn(LONG_NAME, re.sub(r"\|(5\.00\|)?", "", text))
        self.assertNotRegex(text, "REPRINT|陈思雨")

        self.page.reload()
        self.page.wait_for(".paid")
        self.page.js(WATCH)
        self.page.speak("zh")
        self.page.press("F10")
        job, codes = self.on_paper("again", 384)
        self.assertEqual((codes, job.pulses), ([txn], 0))
        self.assertIn("补打", self.drawn())
        self.page.speak("en")

        for paper, width in WIDTHS.items():
            for printer in ("The host's printer", "This device's printer"):
                self.choose(printer, paper, "Sell", "Print again")
                codes = self.on_paper(width, width)[1] if "host" in printer else self.in_pdf(width, width)
                self.assertEqual(codes, [txn], (paper, printer))
        self.next_sale()

    def test_a_walk_in_s_receipt_has_no_balance(self):
        self.choose("The host's printer", "58 mm", "Sell")
        self.page.wait_for(".tiles")
        self.page.scan(CUP)
        self.page.settle()
        self.page.press(" ", "200", "Enter")
        self.page.wait_for(".paid")

        job, codes = self.on_paper("walk-in", 384)
        self.assertEqual((codes, job.pulses), (re.findall(r"0101-1-\d+", self.page.text(".paid")), 1))
        text = self.drawn()
        self.assertIn("Rounding|−0.05|Total|¥128.50|Cash|128.50|Given / change|200.00 / 71.50", text)
        self.assertNotRegex(text, "Balance|Points|Member")
        self.next_sale()

    def test_a_manager_sets_the_printer_by_its_ip_address(self):
        other = Printer(is_usual=True)
        self.addCleanup(other.close)
        self.choose("The host's printer")
        self.page.see(self.printer.address, ".host-printer")

        self.page.click("Set the printer", ".host-printer li:first-child button")
        self.page.type("IP address, as on its self-test page", other.host)
        self.page.click("Save")
        self.addCleanup(self.manager.expect, 200, "PUT printer", {"address": ""})
        self.page.see(other.address, ".host-printer")
        self.page.look("printer-address")
        self.page.click("Test print")

        self.assertTrue(other.next_job().is_cut)
        self.page.click("Sell")

    def test_a_printer_that_is_off_fails_no_sale(self):
        self.page.resize(HANDHELD)
        self.addCleanup(self.page.resize, DESKTOP)
        self.choose("The host's printer", "58 mm", "Test print")
        self.assertEqual(self.on_paper("test", 384)[1], ["0101-0-0"])
        self.page.click("Open the drawer")
        self.assertEqual(self.printer.next_job().pulses, 1)
        self.page.look("handheld-printing")
        self.page.click("Shift")
        self.page.click("Count and close")
        for open_drawer in (lambda: self.page.press("F3"), lambda: self.page.click("Open the drawer")):
            open_drawer()
            self.assertEqual(self.printer.next_job().pulses, 1)
        self.page.look("handheld-count")
        self.page.press("Escape")
        self.printer.switch_off()
        self.addCleanup(self.printer.switch_on)

        self.sell()

        self.page.see("The printer does not answer. No order is affected.", ".notice")
        self.page.look("handheld-printer-off", ["zh"])
        self.next_sale()

    def test_a_customer_s_orders_share_a_receipt_but_the_drawer_opens_at_once(self):
        self.choose("The host's printer", "80 mm", "Sell")
        self.ring_up(self.member(), CUP)
        self.page.press("F9")
        self.page.click("Ten teas", "dialog b")
        self.page.press(" ")
        self.page.see("268.60", ".payment header")
        self.page.press("F1", "200", "Enter")

        self.assertEqual(self.printer.next_job()[1:], (1, [], False))
        job, codes = self.on_paper("visit", 576)
        self.assertEqual((len(codes), job.pulses), (2, 0))
        self.assertRegex(self.drawn(), r"Ten teas\|Uses: 10.*Cash\|150\.05.*Celadon cup ×1.*Stored value\|118\.55.*"
                                       r"Grand total\|¥268\.60\|Cash\|150\.05\|.*200\.00 / 49\.95")
        self.next_sale()

    def test_each_kind_of_order_prints_and_a_long_txn_fits(self):
        card = self.member()
        top_up = self.till("POST top-ups", {"order_no": "T" + card, "card_no": card, "paid": 20000, "tender": "cash"})
        sale = self.till("POST sales", {"order_no": "S" + card, "card_no": card, "amount": 9000})
        refund = self.till("POST refunds", {"order_no": "R" + card, "of": {"txn": sale["txn"]}, "amount": 1000})
        redemption = self.till("POST points/redemptions",
                               {"order_no": "P" + card, "card_no": card, "item": "TEA", "points": 5})
        orders = [top_up, {**sale, "txn": "0101-1-1234567"}, refund, {**redemption, "txn": "Shanghai_Jingan-12-123456"}]
        self.choose("The host's printer", "58 mm", "Sell")

        self.print_orders(*orders)

        self.assertEqual(self.on_paper("orders", 384)[1], sorted(order["txn"] for order in orders))
        self.assertRegex(self.drawn(), r"Top-up.*¥200\.00.*¥90\.00.*Refund.*¥10\.00.*Oolong tea\|5 points.*"
                                       r"Balance\|620\.00")
