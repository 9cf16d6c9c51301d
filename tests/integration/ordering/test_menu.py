"""The menu and the cart, as a browser without scripts uses them on a real chain."""

import base64
import itertools
import pathlib
import re
import urllib.request

import pytest

from harness import TOP, wait_until
from member_page import Visitor
from message_case import MessageChain
from ordering_case import ALWAYS, CATALOG, NEVER, Customer, OrderingCase


@pytest.mark.slow
class Cart(OrderingCase):
    def test_a_guest_fills_the_cart_at_the_catalogs_prices(self):
        guest = Customer(Visitor(self.public))  # the only store needs no choice

        guest.add("Latte", "Oat milk")
        guest.add("Croissant")
        page = guest.add("Croissant")

        self.assertEqual(guest.cart(), ("¥51", 3))
        self.assertEqual(guest.visitor.get("/").link("Order"), "/menu")
        self.assertRegex(page.text, "West Lake 0101 Not taking orders now.* Egg tart ¥6.50 .* Order Coupons Orders")
        self.assertNotRegex(guest.menu().text, "House coffee|For points")

    def test_case_16_bad_input_is_refused_and_keeps_the_cart(self):
        guest = self.customer()
        guest.add("Latte")
        page = guest.article("Latte")
        ids = {name: value for name, (_, value, _) in guest.options(page).items()}
        latte = {"add": page.values("add")[0], "option0": ids["Regular"], "option1": ids["Hot"]}

        for fields, error in (({**latte, "option2": ids["Iced"]}, "exactly one option"),
                              ({"add": latte["add"]}, "exactly one option"),
                              ({**latte, "qty": -1}, "from 1 to 30"), ({"set": "x:-1"}, "from 1 to 30"),
                              ({**latte, "qty": 30}, "at most 30 pieces"),
                              ({**latte, "option2": latte["add"]}, "does not offer"),
                              ({"add": ids["Oat milk"], "back": "//example.com"}, "does not offer")):
            with self.subTest(fields):
                refused = guest.visitor.post("/cart", **fields)

                self.assertEqual((refused.status, refused.path[:6]), (400, "/menu?"))
                self.assertIn(error, refused.error)
        self.assertIn("at most ¥2,000", guest.add("Birthday cake", qty=10).error)
        self.assertEqual(guest.cart(), ("¥24", 1))


@pytest.mark.extended
class Menus(OrderingCase):
    """Only store 0102 changes its hours, prices and stock."""

    catalog = CATALOG + "".join(f"T{n},奶茶{n},Tea {n},tea,茶饮,Tea,10,yes\n" for n in range(200)) + "".join(
        f"G{n},做法{n},Way {n},,,,0,,,,,组{n},tea\n" for n in range(5))

    @staticmethod
    def new_chain():
        return MessageChain(stores=2)

    def test_a_guest_chooses_a_store_which_is_remembered(self):
        visitor = Visitor(self.public)
        page = visitor.get("/menu")

        visitor.get(page.link("West Lake 0102"))

        self.assertEqual(page.path, "/menu/stores")
        self.assertIn("West Lake 0102", visitor.get("/menu").text)
        self.assertIn("That store takes no online orders", visitor.get("/menu?store=%00'").text)

    def test_another_store_keeps_what_it_has_and_names_what_it_lacks(self):
        guest = self.customer()
        guest.add("Travel mug")
        guest.add("Americano", "Large")

        page = guest.visitor.get("/menu?store=0102")

        self.assertIn("West Lake 0102 cannot offer Travel mug", page.text)
        self.assertEqual(guest.cart(), ("¥22", 1))

    def test_the_first_option_on_sale_is_preset_and_an_empty_group_sells_its_article_out(self):
        def presets(name):
            return [name for name, (_, _, is_preset) in guest.options(guest.article(name)).items() if is_preset]

        guest = self.customer(store="0102")
        self.assertEqual((presets("Latte"), presets("Cold brew")), (["Regular", "Hot"], ["Iced", "Large"]))

        self.stock("off_sale", "ICED", "0102")
        self.stock("off_sale", "M", "0102")
        self.addCleanup(wait_until, lambda: "sold out" not in guest.article("Latte").text)
        for sku in ("ICED", "M"):
            self.addCleanup(self.stock, "on_sale", sku, "0102")

        wait_until(lambda: presets("Latte") == ["Large", "Hot"])
        self.assertIn("Cold brew ¥26 Sold out", guest.menu().text)
        self.assertIn("sold out", guest.add("Latte", "Iced").error)

    def test_day_prices_and_counted_levels_hold_only_for_today(self):
        guest = self.customer(store="0102")
        self.assertIn("Milk toast ¥22 Add", guest.menu("Bread").text)

        self.stock("count", "TOAST", "0102", qty=0)
        self.stock("price", "CROISSANT", "0102", price=900)
        self.stock("price", "CROISSANT", "0102", price=800)

        wait_until(lambda: re.search("Croissant ¥8 .* Milk toast ¥22 Sold out", guest.menu("Bread").text))
        self.assertRegex(guest.visitor.get(guest.menu("Bread").link("Later")).text,
                         "Croissant ¥12 .* Milk toast ¥22 Add")
        self.assertIn("Croissant ¥12", self.customer().menu("Bread").text)

    def test_a_closed_store_and_a_cake_make_the_order_one_for_later(self):
        early, late = self.customer(), self.customer(store="0102")

        early.add("Birthday cake")
        self.change_store("0102", "settings", hours=NEVER)
        self.addCleanup(wait_until, lambda: "Closed now" not in late.menu().text)
        self.addCleanup(self.change_store, "0102", "settings", hours=ALWAYS)

        self.assertIn("needs 24 hours’ notice", early.menu().text)
        wait_until(lambda: "Closed now" in late.menu().text)
        self.assertIn("aria-current=true>Later", late.menu().html)

    def test_hours_include_their_closing_and_may_pass_midnight(self):
        hours = [420, 1320, 1080, 1560] + [0, 0] * 5
        times = {"04 06:59": "f", "04 22:00:59": "t", "04 22:01": "f", "06 02:00": "t", "06 02:01": "f",
                 "07 00:00": "f"}

        found = {at: self.chain.sql(f"SELECT trib.is_within_hours(ARRAY{hours}::int2[], '2027-01-{at}')")[0][0]
                 for at in times}

        self.assertEqual(found, times)

    def test_thirty_drinks_with_five_options_fit_the_cookie_and_count_as_no_forms(self):
        member = self.customer(self.card())
        page = member.article("Tea 0")
        options = {field: value for field, value, _ in member.options(page).values()}
        drinks = re.findall(r"/article\?id=(\w+)", member.menu("Tea").html)[:30]

        for drink in itertools.chain(drinks, drinks):
            page = member.visitor.post("/cart", add=drink, **options)

        self.assertEqual((len(options), member.cart()), (5, ("¥300", 30)))
        self.assertIn("at most 30 pieces", page.error)
        self.assertLess(len(member.visitor.cookies["cart"]), 2100)
        self.assertNotEqual(member.visitor.post("/messages").status, 429)

    def test_a_long_category_has_pages_within_the_budget(self):
        guest = self.customer()
        style = len(guest.visitor.get("/ordering.css").html.encode())
        pages = [guest.menu("Tea")]

        while "More articles" in pages[-1].html:
            pages.append(guest.visitor.get(pages[-1].link("More articles")))

        self.assertEqual([int(n) for page in pages for n in re.findall(r">Tea (\d+)<", page.html)], list(range(200)))
        self.assertLess(style + max(len(page.html.encode()) for page in pages), 50000)
        self.assertLess(len(guest.visitor.get("/ordering.js").html.encode()), 20000)

    def test_a_member_has_the_new_tabs_and_sees_which_gifts_the_points_buy(self):
        card = self.card()
        self.till("/v1/sales", {"card_no": card["card_no"], "amount": 35400,
                                "tenders": [{"type": "cash", "amount": 35400}]})
        self.chain.wait_booked()
        member = self.customer(card)

        page = member.menu("For points")

        self.assertRegex(page.text, "You have 354 points .* Croissant Worth ¥12 200 pts Redeem .* 246 to go")
        self.assertEqual(page.link("Redeem"), "/checkout?gift=AMERICANO")
        self.assertTrue(member.visitor.get("/").text.endswith("Card Order Coupons Orders Me"))

    def test_a_picture_comes_from_the_database_and_can_be_cached(self):
        jpeg = pathlib.Path(TOP, "deploy/trial/sample/pictures/latte.jpg").read_bytes()
        text = base64.b64encode(jpeg).decode()
        guest = self.customer()

        self.call("POST", "/v1/article-details", {"sku": "LATTE", "small": text, "large": text,
                                                  "description": "<Rich>"})

        wait_until(lambda: "Latte <Rich>" in guest.menu().text)
        for page in (guest.menu(), guest.menu(), guest.article("Latte")):
            with urllib.request.urlopen(self.public + re.search('src="(/picture[^"]*)', page.html)[1]) as answer:
                self.assertEqual(answer.read(), jpeg)
                self.assertIn("immutable", answer.headers["Cache-Control"])
        self.assertEqual(guest.visitor.get("/picture?small=" + "0" * 32).status, 404)
