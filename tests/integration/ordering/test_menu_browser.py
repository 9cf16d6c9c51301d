"""The menu in Chromium: it fits a phone, and its script changes categories and the cart without loading a page."""

import base64
import pathlib

import pytest

from console_case import open_browser
from harness import TOP, wait_until
from ordering_case import OrderingCase
from page_browser import Phone

DETAILS = {"LATTE": ("latte", "双份浓缩，配当日鲜奶"), "AMERICANO": ("americano", "坚果与黑巧风味"),
           "CROISSANT": ("croissant", "每两小时出炉一批"), "TART": ("egg-tart", ""), "BAG": ("canvas-bag", "")}


@pytest.mark.extended
class InChromium(OrderingCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for sku, (name, description) in DETAILS.items():
            jpeg = base64.b64encode(pathlib.Path(TOP, f"deploy/trial/sample/pictures/{name}.jpg").read_bytes()).decode()
            assert cls.call("POST", "/v1/article-details",
                            {"sku": sku, "small": jpeg, "large": jpeg, "description": description})[0] == 200
        cls.phone = open_browser(cls.chain, cls.addClassCleanup, Phone)

    def tap(self, selector, then, text=""):
        """Click, and wait until an element has this text."""
        self.phone.driver.execute_script("arguments[0].scrollIntoView({ block: 'center' })", self.phone.find(selector))
        self.phone.find(selector).click()
        wait_until(lambda: self.phone.driver.execute_script(
            "return document.querySelector(arguments[0])?.textContent.includes(arguments[1])", then, text), what=then)

    def test_choosing_options_and_adding_articles_loads_no_page(self):
        phone, visitor = self.phone, self.sign_in(self.card())
        for language in ("zh", "en"):
            phone.begin(f"{self.public}/menu", language)
            phone.driver.add_cookie({"name": "member", "value": visitor.cookies["member"]})
            phone.driver.refresh()
            phone.driver.execute_script("window.isFirstPage = true")

            self.tap(".article a", ".sheet .total", "¥24")
            self.tap(".sheet label:has([type=checkbox])", ".sheet .total", "¥27")
            self.tap("[data-step='1']", ".sheet .total", "¥54")
            phone.look("menu-sheet")
            self.tap(".sheet .bar button", ".cart", "¥54")
            phone.look("menu")
            self.tap(".kinds a:nth-child(2)", ".article button")
            self.tap(".article button", ".cart", "¥66")
            self.tap(".switch a:last-child", ".switch a:last-child[aria-current]")
            self.tap(".kinds a:last-child", ".usual")
            phone.look("menu-gifts")
            self.tap(".kinds a:nth-child(3)", ".article .tag")
            self.tap(".article a", ".sheet .total", "¥198")
            phone.find("#qty").send_keys("1")
            self.tap(".sheet .bar button", ".sheet [role=alert]", "¥2,000")
            self.tap(".sheet .back", "body:not(:has(.sheet)) .cart", "¥66")

            self.assertTrue(phone.driver.execute_script("return window.isFirstPage"))
            phone.driver.get(f"{self.public}/menu")
            phone.driver.get(phone.find(".article a").get_attribute("href"))
            phone.look("article")
            phone.click(phone.find(".bar button"))
            self.assertIn("¥90", phone.text)
            phone.follow("/menu/stores")
            phone.look("menu-stores")
