"""An owner adds, edits and ends offers on the first page of Offers, in Chromium and in Chinese."""

import pytest

from console_case import ConsoleCase
from harness import Chain, wait_until
from tier_rules import publish

RULES = {"name": "bakery", "account_types": [{"name": "default"}],
         "top_ups": [{"id": "r1", "name": "充500送50", "steps": [{"paid": 50000, "bonus": 5000}], "expires_days": 365}]}


@pytest.mark.extended
class Offers(ConsoleCase):

    @classmethod
    def make_chain(cls):
        return Chain(stores=1)

    def setUp(self):
        self.version = publish(self.chain, RULES)
        self.visit("author1", "/offers")
        self.page.speak("zh")
        self.addCleanup(self.page.speak, "en")

    def submit(self):
        """Two clicks."""
        self.page.settle()
        self.page.click("提交…")
        self.page.click("提交")
        wait_until(lambda: self.chain.health(self.chain.store("0101"))["rules_version"] > self.version)

    def bonus(self, card):
        self.till("0101", "cards", card_no=card)
        return self.till("0101", "top-ups", order_no=card, card_no=card, paid=50000, tender="cash")["gives"]["bonus"]

    def test_a_new_top_up_bonus_takes_five_clicks_and_only_the_largest_applies(self):
        page = self.page

        page.click("新建优惠")
        page.click("充值送金额")
        page.type("赠送金", "100")
        page.see("¥100.00", ".overlaps")
        overlaps = page.rows(".overlaps table")
        page.look("offers-bonus")
        page.speak("zh")
        self.submit()

        self.assertEqual((overlaps, self.bonus("61")), ([["¥500.00", "¥100.00", "充 ¥500 送 ¥100"]], 10000))
        page.move("/offers")
        self.assertEqual(page.texts(".offer-title b"), ["充500送50", "充 ¥500 送 ¥100"])
        page.look("offers-list")
        page.look("offers-list-phone", phone=True)

    def test_the_page_s_guide_opens_beside_it_with_its_pictures_and_links(self):
        page = self.page

        page.click("使用指南")
        page.see("规则：一张小票应付多少", ".guide h2")
        wait_until(lambda: page.js("return document.querySelector('.guide img').naturalWidth"), what="its picture")
        page.click("另一个人", ".guide button")
        page.see("双人审批", ".guide h3")
        page.look("guide-phone", phone=True)

    def test_an_offer_that_is_ended_gives_nothing_and_moves_to_its_tab(self):
        page = self.page

        page.click("结束", row="充500送50")
        page.see("提交后，这项优惠才会结束", ".findings")
        self.submit()

        self.assertEqual(self.bonus("62"), 0)
        page.move("/offers?tab=ended")
        self.assertEqual(page.texts(".offer-title b"), ["充500送50"])
