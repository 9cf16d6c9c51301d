"""The colours of tiers on the member's page, in Chromium."""

import pytest

from console_case import open_browser
from member_page import RULES, PageCase
from page_browser import Phone
from tier_rules import publish

TIERS = {"银卡": "silver", "vip": "gold", "白金卡": "platinum", "svip": "diamond", "黑金卡": "black"}


@pytest.mark.extended
class TierColours(PageCase):
    def test_a_tier_has_the_metal_of_its_name_or_else_a_colour_that_is_left(self):
        plans = [{"id": colour, "tier": tier, "months": 1, "price": 100} for tier, colour in TIERS.items()]
        publish(self.chain, {**RULES, "tiers": [{"name": tier} for tier in TIERS], "memberships": plans})
        member, phone = self.card(), open_browser(self.chain, self.addCleanup, Phone)
        for plan in plans:
            self.till("/v1/sales", {"card_no": member["card_no"], "membership": plan["id"],
                                    "tenders": [{"type": "cash", "amount": 100}]})
        self.chain.wait_at_rest()
        phone.begin(self.public, "zh")
        phone.driver.add_cookie({"name": "member", "value": self.sign_in(member).cookies["member"]})

        phone.driver.get(f"{self.public}/coupons")
        phone.look("tier-colours")
        faces = phone.driver.execute_script("""return [...document.querySelectorAll('.face')].map(face =>
            [face.querySelector('b').innerText, face.classList[1], getComputedStyle(face).backgroundImage])""")
        phone.driver.get(self.public)

        self.assertEqual({plan: colour for plan, colour, _ in faces}, {colour: colour for colour in TIERS.values()})
        self.assertEqual(len({background for _, _, background in faces}), len(TIERS))
        self.assertIn("黑金卡", phone.find(".face.black").text)
