"""Ordering again in Chromium, and the console's pages of online orders. The owner's guide has their pictures."""

import base64
import pathlib

import pytest

from console_case import open_browser
from harness import TOP, wait_until
from member_page import PIN
from order_case import OrderCase
from page_browser import Phone

PICTURES = {"LATTE": "latte", "AMERICANO": "americano", "CROISSANT": "croissant", "TART": "egg-tart"}


@pytest.mark.extended
class InChromium(OrderCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for sku, name in PICTURES.items():
            jpeg = base64.b64encode(pathlib.Path(TOP, f"deploy/trial/sample/pictures/{name}.jpg").read_bytes()).decode()
            assert cls.call("POST", "/v1/article-details", {"sku": sku, "small": jpeg, "large": jpeg})[0] == 200

    def test_a_guest_who_signs_in_at_the_checkout_keeps_the_bag_and_the_note_until_signing_out(self):
        phone, member = open_browser(self.chain, self.addCleanup, Phone), self.card(10000)
        phone.begin(f"{self.public}/menu", "en")
        phone.driver.add_cookie({"name": "cart", "value": self.fill(self.customer()).visitor.cookies["cart"]})
        self.ring()
        phone.driver.get(f"{self.public}/checkout")
        phone.find("[name=note]").send_keys("少冰")

        phone.follow("/")
        phone.submit("/sign-in", phone=member["phone"])
        phone.submit("/code", code=wait_until(lambda: self.codes(member["phone"]))[-1])
        phone.submit("/proof", card_last4=member["card_no"][-4:])
        phone.look("card-with-bag")
        phone.follow("/checkout")

        self.assertRegex(phone.text, "Latte.*Croissant.*¥100 available")
        self.assertEqual(phone.find("[name=note]").get_attribute("value"), "少冰")

        phone.driver.get(f"{self.public}/me")
        phone.submit("/sign-out")
        phone.driver.get(f"{self.public}/checkout")
        self.assertEqual(phone.find("[name=note]").get_attribute("value"), "")

    def test_ordering_again_takes_two_taps_and_the_console_shows_the_orders(self):
        phone, customer = open_browser(self.chain, self.addCleanup, Phone), self.fill(self.silver(coupon=False))
        for sku in ("LATTE", "CROISSANT"):
            self.sell_to(customer, 1000, sku=sku)
        for sku in ("AMERICANO", "TART"):
            self.sell_to(self.member_with(), 1000, sku=sku)
        customer.visitor.post("/pass", pin=PIN)
        self.board.hand_over(self.placed(customer))
        wait_until(lambda: self.chain.wait_at_rest(with_reports=True) or "Best sellers" in customer.menu().text)
        for language in ("zh", "en"):
            phone.begin(f"{self.public}/menu", language)
            for name, value in customer.visitor.cookies.items():
                phone.driver.add_cookie({"name": name, "value": value})
            phone.driver.get(f"{self.public}/menu?lang={language}")
            phone.look("menu-again")
            shots = [phone.snap()]
            phone.driver.get(phone.find(".article:has(span.pill) a").get_attribute("href"))
            shots.append(phone.snap())
            phone.driver.back()
            self.ring()

            phone.click(phone.find(".usual button"))
            shots.append(phone.snap())
            phone.click(phone.find(".bar button"))

            wait_until(lambda: "W00" in phone.text)
            phone.keep_side_by_side(f"ordering.{language}.png", [*shots, phone.snap()])
        self.assertEqual(self.holdings(customer)[0], 33000 - 3 * 4845)

        self.board.act(self.placed(self.fill(self.customer())), "cancel", reason="too_busy")
        page = open_browser(self.chain, self.addCleanup)
        page.sign_in("approver1")
        page.go("/ordering")
        page.see("W003")
        wait_until(lambda: page.refresh() or "by the store: too busy" in page.text())
        page.look("ordering-orders")
        page.look("ordering-orders-phone", phone=True)
        page.go("/posters?for=ordering")
        page.see("Scan to order")
        page.go(f"/cards?account={customer.member['account']}")
        page.click("Preferences and online orders")
        page.see("Most often in the last 20 sales: ")
        page.look("ordering-preferences")
        self.assertEqual(page.errors(), [])
