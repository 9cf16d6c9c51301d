"""A package that the balance pays for at ONLINE: on the member's page, and by the lane's token as an intruder could."""

import pytest

from harness import http, wait_until
from member_page import PIN
from payment_case import PaymentCase

PRICE = 120000


@pytest.mark.extended
class PackageFromBalance(PaymentCase):
    def open_form(self, paid=300000):
        """Returns the member, their visitor, and a function that sends the form."""
        member = self.card(paid)
        visitor = self.sign_in(member)
        offer = visitor.post("/top-up", amount="1200", package="wash")
        shown = {"package": "wash", "price": PRICE, "pin": PIN, "nonce": offer.values("nonce")[0],
                 "terms": offer.values("terms")[-1]}
        return member, visitor, lambda **fields: visitor.post("/package/buy", **{**shown, **fields})

    def owned(self, member):
        """(the balance, the uses)"""
        self.chain.wait_at_rest()
        (row,) = self.chain.sql("SELECT p->>'balance', coalesce(p->'items'->0->>'uses', '0') FROM book.member_page("
                                f"trib.parse_account('{member['account']}'), current_date) p")
        return tuple(map(int, row))

    def lane(self, member, **more):
        body = {"order_no": f"L{next(self.numbers)}", "account": member["account"], "package": "wash",
                "from_balance": PRICE, **more}
        answer = http(self.online["url"] + "/v1/top-ups", "POST", self.online["online_token"], body, None, 60)[2]
        return answer.get("error", {}).get("code", "ok")

    def test_a_form_buys_once_with_the_pin_and_its_cancellation_restores_the_balance(self):
        member, visitor, buy = self.open_form()

        pages = [buy(pin=""), buy(pin="0000"), buy(price=PRICE - 1), buy(), buy()]
        bought = self.owned(member)
        self.cancel_on_page(visitor, "洗车卡")

        self.assertEqual([page.status for page in pages], [400, 400, 400, 200, 200])
        self.assertRegex(pages[1].error + pages[2].error, "PIN is wrong.*price has changed")
        self.assertEqual([bought, self.owned(member)], [(305000 - PRICE, 10), (305000, 0)])
        self.assertEqual(self.chain.tribctl_status("books", "check")[0], 0)

    def test_too_low_a_balance_and_other_terms_buy_nothing(self):
        (poor, _, buy), (member, _, buy_more) = self.open_form(1000), self.open_form()

        errors = buy().error + buy_more(terms='{"uses":11,"list":15000,"valid_days":365}').error

        self.assertRegex(errors, "balance is too low.*terms have changed")
        self.assertEqual([self.owned(poor), self.owned(member)], [(1000, 0), (305000, 0)])

    def test_five_wrong_pins_lock_the_form(self):
        _, _, buy = self.open_form()

        self.assertEqual([buy(pin=pin).status for pin in ["0000"] * 5 + [PIN]], [400] * 5 + [429])

    def test_a_form_buys_once_although_online_has_restarted(self):
        member, _, buy = self.open_form()
        buy()

        self.chain.restart_with(self.online, "online_wait_ms = 6000")
        self.wait_online()
        wait_until(lambda: buy().status == 200)

        self.assertEqual(self.owned(member), (305000 - PRICE, 10))

    @pytest.mark.slow
    def test_the_lane_takes_only_the_whole_price_and_only_with_the_pin(self):
        member = self.card(300000)

        codes = [self.lane(member), self.lane(member, pin=PIN, from_balance=110000),
                 self.lane(member, pin=PIN, from_balance=100, paid=PRICE - 100, tender="wechat", payment_ref="42")]

        self.assertEqual((codes, self.owned(member)), (["pin_required", "bad_value", "bad_value"], (305000, 0)))

    def test_a_blocked_card_buys_nothing_although_online_knows_its_pin(self):
        member = self.card(300000)
        self.assertEqual(self.lane(member, pin=PIN), "ok")

        self.chain.tribctl("card", "block", member["account"], "--reason", "stolen")
        self.chain.wait_at_rest()

        self.assertEqual(self.lane(member, pin=PIN), "card_blocked")
