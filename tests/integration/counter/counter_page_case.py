"""A chain with a catalog, and Chromium as a lane of its store: the base of the tests of the counter's pages."""

import unittest

from console_case import OneDayChain, lacking, open_browser
from counter_case import MANAGER_PIN, PIN, CounterCase, CounterChain
from counter_page import DESKTOP, CounterPage

TEA, CUP, OLD = "6901234567892", "CUP-Blue-7", "6900000000017"
LONG_NAME = "<script>" + "茶" * 32
PAYMENT_CODE = "134567890123456789"
CATALOG = f"""sku,name,name_en,category,price_yuan,barcodes,on_sale,category_name,category_name_en
TEA,乌龙茶,Oolong tea,tea,20,{TEA},,茶,Tea
CUP,青瓷茶杯,Celadon cup,ware,128.55,{CUP},
GIVE,定制礼盒,Hamper,ware,,,
LONG,{LONG_NAME},,tea,5,,
OLD,旧款茶壶,Old pot,ware,10,{OLD},no
""" + "".join(f"A{i},商品{i},Article {i},c{i % 4},{1 + i % 90},77{i:011},\n" for i in range(75))
RULES = {"name": "counter", "account_types": [{"name": "default"}],
         "counter": {"catalog": "catalog.csv", "cash_unit": 10},
         "points": [{"id": "points", "points": 1, "per": 100}],
         "points_pay": {"points": 1, "value": 10, "max_percent": 50},
         "promotions": [{"id": "m100", "name": "满100减10", "name_en": "¥10 off ¥100", "type": "fixed",
                         "steps": [{"min": 10000, "value": 1000}]}]}


class PageChain(CounterChain, OneDayChain):
    pass


@unittest.skipIf(lacking(), lacking())
class PageCase(CounterCase):
    """Each test begins at Sell with an empty sale. Manager 2 has paired the browser, and is signed in."""

    catalog, rules = CATALOG, RULES
    page_class = CounterPage

    @classmethod
    def make_chain(cls):
        return PageChain(stores=1)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.chain.publish_catalog(cls.catalog, cls.rules)
        cls.chain.staff("add", "0101", "2", "--name", "周敏", "--rights", "all")
        cls.code = cls.chain.staff("code", "0101", "2")["code"]
        cls.page = open_browser(cls.chain, cls.addClassCleanup, cls.page_class)
        cls.page.resize(DESKTOP)
        cls.page.open(cls.host["url"])
        cls.page.look("pair")
        cls.page.pair(cls.code, PIN)

    def tearDown(self):
        self.assertEqual(self.page.faults(), [])

    def setUp(self):
        if self.page.texts(".lines li, dialog, .gate, .settings, .identity"):  # after a failure
            self.page.driver.get("about:blank")
            self.manager.sign_in("1", MANAGER_PIN)
            for draft in self.drafts():
                self.manager.ask(f"DELETE drafts/{draft['order_no']}?rev={draft['rev']}&paid=true")
            self.page.open(self.host["url"])
            if self.page.texts(".gate"):
                self.sign_in("周敏")

    def till(self, call, body=None):
        status, _, answer = self.chain.till("0101", *call.replace(" ", " /v1/").split(), body)
        self.assertLess(status, 300, answer)
        return answer

    def member(self, paid=50000, **more):
        """A new card's number. Its phone number is 138 and the card's last eight digits."""
        card = self.number("62005550")
        self.till("POST cards", {"card_no": card, "member": {"name": "陈思雨", "phone": "138" + card[-8:]}, **more})
        self.till("POST top-ups", {"order_no": card, "card_no": card, "paid": paid, "tender": "cash"})
        return card

    def sales(self, card):
        """The tenders of each of the card's sales, the first sale first."""
        account = self.till("POST cards/search", {"card_no": card})["accounts"][0]["account"]
        orders = [self.till(f"GET orders/{one['order_no']}")["orders"][0]
                  for one in self.till(f"GET accounts/{account}/activities")["activities"] if one["kind"] == "sale"]
        return [[tuple(tender.values()) for tender in order["tenders"]] for order in reversed(orders)]

    def drafts(self):
        return self.manager.expect(200, "GET drafts")["drafts"]

    def ring_up(self, card, code=TEA):
        self.page.scan(code)
        self.page.scan(card)
        self.page.see("陈思雨", ".member")
        self.page.settle()

    def to_payment(self, card, code=TEA):
        self.ring_up(card, code)
        self.page.press(" ")
        self.page.wait_for(".shares")

    def next_sale(self):
        self.page.wait_for(".paid")
        self.page.press(" ")
        self.page.wait_for(".tiles")
        self.page.settle()

    def discard(self, button="Clear"):
        self.page.click(button)
        self.page.click("Yes, discard")
        self.page.wait_for("body:not(:has(.lines li)) .at-cart .nobody")

    def sign_in(self, name, pin=PIN):
        self.page.wait_for(".gate")
        self.page.click(name)
        self.page.press(pin, "Enter")
        self.page.wait_for(".frame")
