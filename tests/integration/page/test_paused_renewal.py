"""The case G8 as the member sees it: their page shows the pause, and the renewal waits for the new last day."""

import pytest

from payment_case import RULES
from renewal_case import RenewalCase
from tier_rules import publish, wait_queued


@pytest.mark.slow
class Paused(RenewalCase):
    year = 2028

    def test_g8_the_notice_of_the_renewal_comes_on_04_22(self):
        publish(self.chain, {**RULES, "tiers": [{"name": "yoga"}, {"name": "gold"}], "memberships": [
            {"id": "longer", "name": "金卡年卡", "tier": "gold", "months": 12, "price": 2500}]})
        member = self.subscriber("stored_value", plan="longer", paid=3000)
        self.till("/v1/top-ups", {"card_no": member["card_no"], "package": "wash", "paid": 120000, "tender": "cash"})

        self.till("/v1/cards/pause", {"card_no": member["card_no"], "first_day": "2027-06-01", "days": 60})
        self.settle()
        page = member["visitor"].get("/coupons").text
        for day in ("02-22", "04-22"):
            self.go_to(day)

        self.assertEqual((page.count("Paused from 2027-06-01 to 2027-07-30"), page.count("2028-04-29")), (2, 2), page)
        self.assertEqual(self.messages(member), ["04-22 renewal-notice"])
        self.assertEqual(self.chain.tribctl_status("books", "check")[0], 0)


@pytest.mark.slow
class FirstPage(RenewalCase):
    year = 2028

    def test_it_shows_the_end_of_a_running_pause_and_the_history_names_a_check_in(self):
        publish(self.chain, {**RULES, "tiers": [{"name": "yoga"}, {"name": "gold"}], "memberships": [
            {"id": "longer", "name": "金卡年卡", "tier": "gold", "months": 12, "price": 2500,
             "includes": [{"sku": "entry", "per_day": 1}]}]})
        away, here = self.holder(plan="longer"), self.holder(plan="longer")

        self.till("/v1/sales", {"card_no": here["card_no"], "check_in": "entry"})
        for member, day in ((away, "03-01"), (away, "03-06"), (here, "03-02")):
            self.till("/v1/cards/pause", {"card_no": member["card_no"], "first_day": f"2027-{day}", "days": 5})
        self.settle()
        wait_queued(self.chain)

        self.assertRegex(away["visitor"].get("/").text, "Paused .*金卡年卡 ?Paused until 2027-03-10")
        self.assertNotIn("Paused", here["visitor"].get("/").text)
        self.assertIn("Check-in", here["visitor"].get("/history").text)
