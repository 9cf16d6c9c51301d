"""Groups of options (CT20) and the tiles' pictures, through the API of a till and in Chromium."""

import base64
import pathlib
import unittest

import pytest

from counter_case import CounterChain
from counter_page import DESKTOP, HANDHELD
from counter_page_case import PageCase
from harness import TOP, Numbered
from rule_changes import CAFE, Rules

CATALOG = """sku,name,category,price_yuan,option_group,option_for,options,on_sale
LATTE,拿铁,咖啡,24,,,,
COLD,冷萃,咖啡,20,,,M;XL;ICE,
SHOT,浓缩,咖啡,12,,,-,
S,小杯,做法,,杯型,咖啡,,no
M,中杯,做法,,杯型,咖啡,,
L,大杯,做法,3,杯型,咖啡,,
XL,大杯,做法,5,杯型,,,
HOT,热,做法,,温度,咖啡,,
ICE,冰,做法,,温度,咖啡,,
PEARL,珍珠,加料,2,,咖啡,,
"""
PRICES = {row.split(",")[0]: int(row.split(",")[3] or 0) * 100 for row in CATALOG.splitlines()[1:]}
RULES = {**CAFE, "promotions": [{"id": "second", "name": "第二件半价", "type": "percentage", "value": 50, "buy": 1,
                                 "get": 1, "walk_ins": True}]}
JPEG = pathlib.Path(TOP, "deploy/trial/sample/pictures/latte.jpg").read_bytes()


def picture(jpeg=JPEG):
    return dict.fromkeys(("small", "large"), base64.b64encode(jpeg).decode())


class Tills(Numbered, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(CounterChain(stores=1))
        cls.chain.publish_catalog(CATALOG, RULES)

    def sell(self, *lines, payable=1):
        """A line is an SKU, or a pair of it and its pieces. Returns the answer, or its error."""
        pairs = [(one, 1) if isinstance(one, str) else one for one in lines]
        order = {"order_no": f"S{next(self.numbers)}", "walk_in": True,
                 "tenders": [{"type": "cash", "amount": payable}],
                 "lines": [{"sku": sku, "qty": 1000 * n, "amount": PRICES[sku] * n} for sku, n in pairs]}
        answer = self.chain.till("0101", "POST", "/v1/sales", order)[2]
        return answer.get("error", answer)

    def test_a_second_choice_or_a_double_portion_is_refused(self):
        for lines in (("LATTE", "M", "L"), ("LATTE", "L", "PEARL", "L"), ("LATTE", ("L", 2)), ("COLD", "M", "XL")):
            error = self.sell(*lines)

            self.assertEqual((error["code"], error["param"]), ("bad_value", f"lines[{len(lines) - 1}].sku"))
            self.assertIn("同一组做法只能选一项", error["message"]["zh"])

    def test_a_till_need_not_choose(self):
        self.assertEqual(self.sell("LATTE", payable=2400)["payable"], 2400)

    def test_an_articles_own_options_replace_those_of_its_category(self):
        for lines in (("COLD", "HOT"), ("COLD", "L"), ("LATTE", "XL"), ("SHOT", "M")):
            self.assertIn("not sold alone", self.sell(*lines)["message"]["en"])

        self.assertEqual(self.sell("COLD", "XL", "ICE", payable=2500)["payable"], 2500)

    def test_an_offer_by_quantity_skips_options_at_the_store_and_in_the_books(self):
        sales = [self.sell("LATTE", "M", "HOT", "LATTE", "M", "ICE", payable=3600),
                 self.sell(("LATTE", 2), ("L", 2), payable=4200), self.sell("LATTE", ("PEARL", 2), payable=2800)]

        back = self.chain.till("0101", "POST", "/v1/refunds", {"order_no": "R", "of": {"txn": sales[1]["txn"]},
                                                               "lines": [{"line": 1, "qty": 2000}]})[2]

        self.assertEqual([sale["payable"] for sale in sales] + [back["amount"]], [3600, 4200, 2800, 4200])
        self.chain.wait_booked()
        self.assertEqual(self.chain.sql("TABLE trib.quarantine"), [])
        self.assertEqual(self.chain.tribctl("books", "check", "--full")["differences"], [])

    def test_the_size_of_a_packages_drink_is_no_piece_for_an_offer_by_quantity(self):
        lines = [{"sku": "LATTE", "qty": 1000, "amount": 2400},
                 {"sku": "L", "qty": 1000, "amount": 300, "for_sku": "LATTE"}]
        order = {"order_no": "P", "walk_in": True, "lines": lines, "tenders": [{"type": "cash", "amount": 2700}]}

        self.assertEqual(self.chain.till("0101", "POST", "/v1/sales", order)[0], 201)

        self.chain.wait_booked()
        self.assertEqual(self.chain.sql("TABLE trib.quarantine"), [])

    def test_a_file_that_is_no_small_jpeg_changes_nothing(self):
        rules, size = Rules(self.chain), JPEG.index(b"\xff\xc0") + 5
        saved = rules.ask("POST article-details", {"sku": "LATTE", "description": "双份浓缩", **picture()})[1]

        for wrong in (picture(b"<svg onload='alert(1)'/>"), picture(JPEG[:-2]), picture(JPEG[:-2] + bytes(16000)),
                      picture(JPEG[:size] + b"\xff\xff\xff\xff" + JPEG[size + 4:]), {"small": picture()["small"]}):
            status, answer = rules.ask("POST article-details", {"sku": "LATTE", "description": "", **wrong})

            self.assertEqual((status, answer["error"]["code"]), (400, "bad_value"))
        self.assertEqual(rules.ask("POST article-lookups", {"skus": ["LATTE", "COLD"]})[1], {"items": [saved]})


@pytest.mark.extended
class Page(PageCase):
    catalog, rules = CATALOG, RULES

    def chosen(self):
        return self.page.texts(".option-bar [aria-pressed=true] span")

    def pay(self, total):
        """Returns the lines that the host has booked, as pairs of an SKU and its pieces."""
        page = self.page
        page.see(total, ".charge")
        page.settle()
        page.press(" ")
        page.wait_for(".at-payment")
        page.settle()
        page.press("Enter")
        page.see(total, ".paid")
        receipt = self.till("GET receipts/" + page.texts(".paid .figures dd")[-1])
        self.next_sale()
        return [(line["sku"], line["qty"] // 1000) for line in receipt["lines"]]

    def test_a_tap_replaces_the_size_and_a_topping_comes_twice(self):
        page = self.page
        page.tap("拿铁", ".tile .name")
        page.see("24.00", ".charge")
        self.assertEqual((page.texts(".option-row > small"), self.chosen()), (["杯型", "温度", "加料"], ["中杯", "热"]))

        page.tap("大杯", ".option-bar span")
        page.see("27.00", ".charge")
        page.tap("中杯", ".option-bar span")
        page.press("PEARL", "Enter", "PEARL", "Enter")
        page.see("28.00", ".charge")
        page.look("option-groups")
        page.resize(HANDHELD)
        page.look("option-groups-handheld")
        page.resize(DESKTOP)

        self.assertEqual(self.pay("28.00"), [("LATTE", 1), ("M", 1), ("HOT", 1), ("PEARL", 1), ("PEARL", 1)])

    def test_preset_cups_are_one_line_until_one_gets_another_choice(self):
        page = self.page
        page.tap("拿铁", ".tile .name")
        page.tap("拿铁", ".tile .name")
        page.see("36.00", ".charge")
        self.assertEqual(len(page.texts(".lines .amount")), 1)

        page.tap("冰", ".option-bar span")

        self.assertEqual(self.pay("36.00"), [("LATTE", 1), ("M", 1), ("HOT", 1), ("LATTE", 1), ("M", 1), ("ICE", 1)])

    def test_a_drink_has_its_own_options_or_none(self):
        page = self.page
        page.tap("浓缩", ".tile .name")
        page.see("12.00", ".charge")
        self.assertEqual(page.texts(".option-bar"), [])
        page.tap("冷萃", ".tile .name")

        page.tap("大杯", ".option-bar span")

        self.assertEqual(self.pay("31.00"), [("SHOT", 1), ("COLD", 1), ("XL", 1), ("ICE", 1)])

    def test_a_tile_keeps_its_picture_offline_and_the_others_show_text(self):
        page, rules = self.page, Rules(self.chain)
        before = rules.newest()
        rules.ask("POST article-details", {"sku": "LATTE", "description": "双份浓缩", **picture()})
        page.reload()
        page.wait_for(".tile img")
        self.chain.cut(self.host, "reset")
        self.addCleanup(self.chain.heal, self.host)

        page.reload()

        page.wait_for_answer("return document.querySelector('.tile img')?.naturalWidth === 240")
        self.assertEqual((page.texts(".tile.pictured > span"), page.texts(".tile:not(.pictured) .name")),
                         (["拿铁", "双份浓缩"], ["冷萃", "浓缩"]))
        self.assertEqual(rules.newest(), before)
