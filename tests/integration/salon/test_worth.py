"""Controls count what an account or a gift is worth, and a PIN without proof moves no more than was counted (IC8).

A day of the year card costs 1000, and an account of up to 50000 is small."""

import pytest

from harness import wait_until
from salon_case import RULES, SalonCase
from tier_rules import publish

PIN, THIEFS = "4826", "135790"


@pytest.mark.slow
class Worth(SalonCase):
    rules = {**RULES, "account_types": [*RULES["account_types"], {"name": "short", "principal_days": 1}],
             "tiers": [*RULES["tiers"], {"name": "unsold"}],
             "memberships": [*RULES["memberships"], {"id": "gold-week", "tier": "gold", "days": 7, "price": 14000},
                             {"id": "gold-trial", "tier": "gold", "days": 30, "price": 100}]}
    day = 1

    def pass_days(self, n):
        type(self).day += n
        self.turn_to(f"2027-03-{self.day:02}")

    def without_card(self, **more):
        account = self.call(self.a, "cards", member={"phone": "1" + self.number()}, pin=PIN, **more)["account"]
        self.chain.wait_booked()
        return account

    def imported(self, until, tier="gold"):
        card = self.number()
        self.hq("imports", rows=[{"card_no": card, "store": "0101", "tier": tier, "tier_until": until}])
        return card

    def take_over(self, card, expect=200):
        """A manager of another store sets a PIN without any proof."""
        self.change(self.b, "pin", expect, account=self.at_books(card)["account"], new_pin=THIEFS)
        self.chain.wait_at_rest()

    def test_an_imported_period_counts_at_the_price_of_its_plan(self):
        years, days = self.imported("2030-01-31"), self.imported(f"2027-03-{self.day + 3:02}")
        member = self.without_card()

        publish(self.chain, {**self.rules, "memberships": []})
        self.addCleanup(publish, self.chain, self.rules)
        self.take_over(years, "support_needed")
        self.take_over(days)
        self.change(self.a, "transfer", card_no=years, into_account=member,
                    of_txn=self.at_books(years)["memberships"][0]["import_txn"])

        self.hq(f"accounts/{member}/member/forget", "value_without_card")
        self.assertEqual(self.chain.sql(f"SELECT trib.worth(trib.parse_account('{self.account(days)}'))"), [["6000"]])

    def test_years_of_a_tier_without_a_plan_are_no_small_account(self):
        years, days = (self.imported(until, "unsold") for until in ("2030-01-31", f"2027-03-{self.day + 3:02}"))

        self.take_over(years, "support_needed")
        self.take_over(days)

        self.assertEqual(self.chain.sql(f"SELECT trib.worth(trib.parse_account('{self.account(days)}'))"), [["20000"]])

    def test_free_days_and_expired_principal_keep_a_member_without_a_card(self):
        extended, expired = self.without_card(), self.without_card(account_type="short")
        self.order(self.a, "sales", account=extended, membership="gold-week",
                   tenders=[{"type": "cash", "amount": 14000}])
        self.order(self.a, "top-ups", account=expired, paid=60000, tender="cash")
        self.chain.wait_booked()
        self.hq("cards/extend", account=extended, days=5)

        self.pass_days(8)
        wait_until(lambda: self.at_hq("GET", f"accounts/{expired}")["principal"] == 0, every=0.2)
        self.chain.wait_at_rest()

        for account in (extended, expired):
            self.hq(f"accounts/{account}/member/forget", "value_without_card")
        self.change(self.b, "pin", "support_needed", account=expired, new_pin=THIEFS)

    def test_free_days_of_a_closed_account_open_no_exception(self):
        account = self.without_card()
        self.order(self.a, "sales", account=account, membership="gold-week",
                   tenders=[{"type": "cash", "amount": 14000}])
        self.chain.wait_booked()
        self.hq("cards/extend", account=account, days=5)
        self.pass_days(7)
        self.chain.wait_at_rest()

        self.hq(f"accounts/{account}/close", 202, cause="customer", expected_amount=0, to="cash")
        self.chain.wait_at_rest()

        self.assertEqual(self.at_hq("GET", f"accounts/{account}")["status"], "closed")
        self.assertEqual(self.chain.sql("SELECT evidence FROM trib.exception WHERE kind = 'value_after_closing'"), [])

    def test_a_pin_without_proof_moves_and_pays_out_nothing_that_came_later_for_seven_days(self):
        victim, friend = self.new_card(pin=PIN), self.new_card()
        counted = self.top_up(self.a, victim, 10000)
        self.take_over(victim)
        later, package = self.top_up(self.a, victim, 90000), self.buy_massage(self.a, victim)
        self.pass_days(6)
        proof = {"card_no": victim, "pin": THIEFS}
        transfer = {**proof, "of_txn": package["txn"], "into_card_no": friend}

        self.change(self.b, "transfer", "support_needed", **transfer)
        self.change(self.b, "merge", "support_needed", **proof, into_card_no=friend)
        self.change(self.b, "merge", "support_needed", card_no=friend, into_card_no=victim, into_pin=THIEFS)
        for what in ("link", "replace"):
            self.change(self.b, what, "support_needed", **proof, new_card_no=self.number())
        for receipt in (later, package):
            refusal = self.order(self.a, "refunds", "forbidden", of={"txn": receipt["txn"]}, **proof)
            self.assertIn("without proof", refusal["error"]["message"]["en"])
        self.order(self.a, "refunds", of={"txn": counted["txn"]}, **proof)

        self.pass_days(2)
        self.change(self.b, "transfer", **transfer)
        self.order(self.a, "refunds", of={"txn": later["txn"]}, **proof)

    def test_a_pin_that_the_member_has_changed_restricts_nothing(self):
        member, friend = self.new_card(pin=PIN), self.new_card()
        self.change(self.a, "pin", card_no=member, pin=PIN, new_pin="7391")
        package = self.buy_massage(self.a, member)

        self.change(self.a, "transfer", card_no=member, pin="7391", of_txn=package["txn"], into_card_no=friend)

    def test_free_days_count_by_their_price_and_each_extension_is_listed(self):
        card = self.new_card()
        self.buy_year(self.a, card)
        self.chain.set_quota("awards", 100000, store="0102")

        for days in (366, 364):
            self.change(self.b, "extend", "support_needed", card_no=card, days=days)
        for expect in (200, 200, "support_needed"):
            self.change(self.b, "extend", expect, card_no=card, days=20)  # at the price of the week card

        self.assertEqual([(one["days"], one["free"]) for one in self.at_books(card)["pauses"]], [(20, True)] * 2)
        day = f"2027-03-{self.day:02}"
        hits = self.at_hq("GET", f"reports/loss-prevention?from={day}&to={day}&store=0102")["hits"]
        self.assertEqual([(hit["kind"], hit["count"], hit["amount"]) for hit in hits], [("free_days", 20, 40000)] * 2)

    def test_nobody_chooses_a_run_or_a_repeat_as_a_members_pin(self):
        card = self.new_card(pin=PIN)

        for weak in ("1111", "123456", "9876", "7890", "1122", "2727", "805805"):
            self.call(self.a, "cards", "bad_value", card_no=self.number(), pin=weak)
            self.change(self.a, "pin", "bad_value", card_no=card, pin=PIN, new_pin=weak)
            self.hq("cards/pin", "bad_value", card_no=card, new_pin=weak)

        self.change(self.a, "pin", card_no=card, pin=PIN, new_pin="8058")
