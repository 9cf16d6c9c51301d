"""What the worked cases of salons and gyms share: a year card, twelve massages, and a top-up with a bonus."""

from dated_chain import DatedCase
from harness import with_transit

GOLD_YEAR = {"id": "gold-year", "name": "金卡年卡", "tier": "gold", "months": 12, "price": 366000}  # 1000 a day
MASSAGE = {"id": "massage", "name": "按摩 12 次卡", "uses": 12, "list": 8000, "price": 79900, "valid_days": 365}
RULES = {
    "name": "salon",
    "account_types": [{"name": "default", "consumption": "pro_rata", "idle_days": 2000, "anonymous_max": 500000}],
    "tiers": [{"name": "gold"}],
    "points": [{"id": "points", "points": 1, "per": 100}],
    "prices": [{"id": "gold-price", "tiers": ["gold"], "sku": ["tea"], "type": "percentage", "value": 10}],
    "top_ups": [{"id": "bonus", "steps": [{"paid": 100000, "bonus": 20000}]}],
    "packages": [MASSAGE],
    "memberships": [GOLD_YEAR],
}


class SalonCase(DatedCase):
    first_day, rules = "2027-03-01", RULES

    def buy_year(self, host, card, expect=201, paid=GOLD_YEAR["price"], **more):
        return self.order(host, "sales", expect, card_no=card, membership="gold-year",
                          tenders=[{"type": "cash", "amount": paid}], **more)

    def buy_massage(self, host, card, expect=201, **more):
        return self.top_up(host, card, MASSAGE["price"], expect, package="massage", **more)

    def use(self, host, card, expect=201, uses=1, **more):
        return self.order(host, "sales", expect, card_no=card, package="massage", uses=uses, **more)

    def at_books(self, card):
        """The card's account at HQ, once all entries are booked."""
        self.chain.wait_booked()
        return with_transit(self.at_hq("GET", f"accounts/{self.account(card)}"))
