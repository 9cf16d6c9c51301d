"""Customers order on a phone, and a cashier serves them on the counter's board. Each has a Chromium."""

import unittest
from types import SimpleNamespace

import pytest

from console_case import lacking, open_browser
from counter_case import MANAGER_PIN, PIN
from counter_page import DESKTOP, PRINTER, CounterPage
from harness import wait_until
from member_page import PIN as MEMBER_PIN
from order_case import Order, OrderCase
from page_browser import Phone
from receipt_printer import Printer

PHONE, TABLET = (390, 800), (1024, 768)
# Steps the page's clock, and counts its polls of the bell from then on.
STEP = """const [now, send] = [performance.now.bind(performance), window.plainFetch ??= fetch]
performance.now = () => now() + arguments[0]
window.bells = 0
window.fetch = (url, ...rest) => (bells += String(url).includes('/bell'), send(url, ...rest))"""
# The headless browser has no screen to keep on.
WAKE_LOCKS = """window.wakeLocks = []
navigator.wakeLock.request = async kind => (wakeLocks.push(kind), null)"""


@pytest.mark.extended
@unittest.skipIf(lacking(), lacking())
class BoardInChromium(OrderCase):
    """Cashier 2 has only the right `sell`. The browser alone reports that it can ring."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        manager = cls.boards["0101"]
        cls.chain.staff("add", "0101", "2", "--name", "周敏", "--rights", "sell")
        manager.expect(200, "PUT staff/2/pin", {"pin": PIN})
        cls.phone = open_browser(cls.chain, cls.addClassCleanup, Phone)
        cls.page = page = open_browser(cls.chain, cls.addClassCleanup, CounterPage)
        page.resize(DESKTOP)
        page.open(cls.chain.store("0101")["url"])
        page.press(manager.expect(201, "POST lanes/pair", {})["code"], "Enter")
        cls.sign_in_cashier()
        page.count_tones()

    @classmethod
    def sign_in_cashier(cls):
        cls.page.click("周敏")
        cls.page.press(PIN, "Enter")
        cls.page.click(None, "nav a[href='#/board']")
        cls.page.see("Bell on")

    def ring(self):
        pass

    def tearDown(self):
        self.assertEqual(self.page.faults(), [])
        super().tearDown()

    def pickup_no(self, order):
        return f"W{self.board.wait(order, is_booked=True)['pickup_no']:03d}"

    def press(self, button, number):
        """Click a button of the order's card."""
        self.page.wait_for_answer("""const [number, text] = arguments
            document.querySelector('#chosen')?.removeAttribute('id')
            const card = [...document.querySelectorAll('.online-order')].find(e => e.innerText.includes(number))
            return card?.innerText.includes(text) && (card.id = 'chosen')""", number, button)
        self.page.click(button, "#chosen button")

    def approve(self):
        self.page.see("A manager approves")
        self.page.press(MANAGER_PIN, "Enter")

    def order_on_phone(self, language, who):
        """Returns the order when it is paid."""
        phone, customer = self.phone, self.fill(self.silver() if who == "member" else self.customer())
        phone.begin(f"{self.public}/menu", language)
        for name, value in customer.visitor.cookies.items():
            phone.driver.add_cookie({"name": name, "value": value})
        phone.driver.get(f"{self.public}/menu?lang={language}")
        phone.follow("/checkout")
        phone.look(f"checkout-{who}")
        if who == "member":
            phone.click(phone.find("a[href*='at=choose']"))
            phone.look("checkout-time")
            phone.driver.back()
            phone.find("[name=note]").send_keys("分开装，谢谢")
            phone.find("[name=pin]").send_keys(MEMBER_PIN)
        phone.click(phone.find(".bar button"))
        if who == "guest":
            wait_until(lambda: "Test gateway" in phone.driver.page_source, what="the wallet")
        page = SimpleNamespace(path=phone.driver.current_url, html=phone.driver.page_source, text=phone.text)
        order = Order(customer.visitor, page)
        if who == "guest":
            self.look_at_order(order, "order-unpaid")
            self.pay(self.payment_of(order))
        order.wait("Pick-up number")
        return order

    def look_at_order(self, order, name):
        self.phone.driver.get(self.public + order.path)
        return self.phone.look(name)

    def test_a_guest_and_a_member_order_and_a_cashier_serves_them(self):
        page = self.page
        for language, who in ((language, who) for language in ("zh", "en") for who in ("guest", "member")):
            tones = page.tones()

            order = self.order_on_phone(language, who)

            number = self.pickup_no(order)
            self.assertIn(number, self.look_at_order(order, f"order-placed-{who}"))
            page.see("1", "nav .badge")
            self.assertGreater(page.tones(), tones)
            self.press("Start", number)
            self.press("Ready", number)
            order.wait("Ready to collect")
            digits = self.board.wait(order, state="ready")["digits"]
            page.see(f"Check code {digits}", ".list-ready")
            self.assertIn(digits, self.look_at_order(order, f"order-ready-{who}"))
            self.press("Collected", number)
            self.board.wait(order, state="collected")
        self.phone.driver.get(f"{self.public}/orders")
        self.phone.look("orders")

    def test_a_full_board_fits_each_screen_and_refunds_need_approval(self):
        page, member = self.page, self.silver()
        later = self.placed(self.fill(member), at=self.slot("15:00"))
        orders = [self.placed(self.fill(self.customer()), note=note) for note in ("", "", "分开装，谢谢", "")]
        numbers = list(map(self.pickup_no, orders))
        for order, act in zip((orders[0], orders[0], orders[1]), ("start", "ready", "start")):
            self.board.act(order, act)
        page.see(numbers[1], ".list-preparing")

        page.look("board")
        for name, size in (("board-tablet", TABLET), ("board-phone", PHONE)):
            page.resize(size)
            page.look(name)
        page.resize(DESKTOP)
        page.click("Later 1")
        page.see(self.pickup_no(later), ".list-later")
        page.look("board-later")
        page.click("Now 4")
        self.board.expect(201, "POST refunds", {"order_no": "ONE", "lines": [{"line": 5, "qty": 2000}],
                                                "of": {"txn": self.board.wait(orders[2])["txn"]}})
        page.see("Croissant", ".struck")
        self.press("More", numbers[1])
        page.click("Cancel the whole order")
        page.click("Too busy")
        page.look("board-cancel")
        page.click("Cancel, refund ¥51.00")
        self.approve()
        self.board.wait(orders[1], state="cancelled", reason="too_busy")
        self.press("Decline", numbers[3])
        page.click("Only some lines? Refund those")
        page.see(f"Online order {numbers[3]}", ".orders header")
        page.look("board-receipt")
        page.click(None, "nav a[href='#/board']")

        for order in (later, *orders[2:]):
            self.board.act(order, "cancel", reason="closing")
        self.board.act(orders[0], "collect")
        page.click(None, ".chips button:last-child")
        page.see("Closing soon")
        page.look("board-ended")
        page.click("Now 0")

    def test_staff_pause_lengthen_the_wait_and_mark_an_article_sold_out(self):
        page = self.page

        page.click("Bell on")
        page.see("This device is muted")
        page.click("Bell off")
        page.click("Pause")
        page.see("customers cannot order for today")
        page.click("Resume")
        page.click("Wait 10 min")
        page.click("20 min")
        page.look("board-settings")
        page.click("Save")
        page.see("Wait 20 min")
        page.click("Sold out")
        page.click("Egg tart")
        self.approve()
        page.see("Egg tart", "dialog [aria-pressed=true]")
        page.look("board-sold-out")
        page.click("Done")

        page.see("Sold out 1")
        self.assertFalse(self.board.expect(200, "PUT board", {"extra_min": 0})["is_paused"])

    def test_an_offline_store_serves_a_waiting_order_with_a_managers_approval(self):
        page, order = self.page, self.place(self.fill(self.customer()))
        host = self.chain.store("0101")
        self.chain.cut(host, "reset")
        self.addCleanup(self.chain.heal, host)

        page.click("Waiting for payment: 1", "summary")
        page.look("board-unpaid")
        for button in ("The customer has paid: serve…", "Start anyway…"):
            page.click(button)
            page.click("At the store's risk")
            self.approve()
        page.click("Ready")
        page.click("Collected")

        self.board.wait(order, state="collected", is_booked=False)
        self.chain.heal(host)
        self.pay(order.payment)

    def test_a_locked_counter_rings(self):
        page = self.page
        page.click("Lock")
        page.wait_for(".gate")
        tones = page.tones()

        order = self.placed(self.fill(self.customer()))

        page.see("Online orders to start: 1")
        self.assertGreater(page.tones(), tones)
        page.look("board-locked")
        self.sign_in_cashier()
        self.board.hand_over(order)

    def test_the_bell_repeats_until_the_order_is_started(self):
        page, order = self.page, self.placed(self.fill(self.customer()))
        page.see(self.pickup_no(order), ".list-due")

        def rings_after(seconds):
            """Step the page's clock, and let it handle two more answers about the bell."""
            tones = page.tones()
            page.js(STEP, 1000 * seconds)
            page.wait_for_answer("return bells >= 3")
            return (page.tones() - tones) // 4

        rings = [rings_after(20), rings_after(20)]
        self.press("Start", self.pickup_no(order))
        page.see(self.pickup_no(order), ".list-preparing")
        rings_after(0)

        self.assertEqual((min(rings) > 0, rings_after(20)), (True, 0))
        self.board.act(order, "cancel", reason="asked")

    def test_after_a_reload_the_counter_keeps_the_screen_on_and_asks_for_a_tap(self):
        page = self.page
        script = page.cdp("Page.addScriptToEvaluateOnNewDocument", source=WAKE_LOCKS)
        self.addCleanup(page.count_tones)

        page.reload()

        page.cdp("Page.removeScriptToEvaluateOnNewDocument", **script)
        page.see("The bell is silent")
        self.assertEqual(page.js("return wakeLocks"), ["screen"])
        page.click("Tap to turn it on")
        page.see("Bell on")
        self.assertIn("AudioContext was not allowed to start", page.errors()[0])
        self.assertNotIn("The bell is silent", page.text())

    def test_a_member_s_card_finds_their_order_and_an_early_start_needs_a_second_tap(self):
        page, member, other = self.page, self.silver(), self.member_with()
        orders = [self.placed(self.fill(self.customer())), self.placed(self.fill(member), at=self.slot("15:00"))]
        page.see("Later 1")

        page.scan(other.member["card_no"])
        page.see("This member has no open online order")
        page.scan(member.member["card_no"])

        page.see(self.pickup_no(orders[1]), ".list-later .found")
        self.press("Start early", self.pickup_no(orders[1]))
        page.see("It is for 15:00")
        self.board.wait(orders[1], state="placed")
        page.click("Start")
        self.board.wait(orders[1], state="preparing")
        page.click("Now 2")
        for order in orders:
            self.board.act(order, "cancel", reason="asked")

    def test_two_lanes_that_start_at_once_print_at_most_one_slip(self):
        page, printer = self.page, Printer(is_usual=True)
        self.addCleanup(printer.close)
        self.board.expect(200, "PUT printer", {"for": "bar", "address": printer.address})
        self.addCleanup(self.board.expect, 200, "PUT printer", {"for": "bar", "address": ""})
        page.js(PRINTER, "none")
        lost, won = (self.placed(self.fill(self.customer())) for _ in range(2))

        page.lose(f"POST /v1/online-orders/{lost.number}", "slow")
        self.press("Start and print", self.pickup_no(lost))
        self.board.act(lost, "start")
        page.js("network.deliver()")
        page.see("Another lane has handled this order")
        page.lose(f"POST /v1/online-orders/{won.number}", "answer")
        self.press("Start and print", self.pickup_no(won))

        self.assertTrue(printer.next_job().is_cut)
        self.board.act(won, "start", "order_conflict")
        self.assertEqual(["data" in self.board.expect(200, f"GET slips/{order.number}") for order in (lost, won)],
                         [False, True])
        self.assertTrue(printer.jobs.empty())
        for order in (lost, won):
            self.board.act(order, "cancel", reason="asked")
