"""A store changes a member's phone number only with the customer's proof (IC8). A manager's till asks a real HQ."""

import pytest

from cards_case import CardsCase
from harness import wait_until

PIN, LARGE = "4826", 400000


@pytest.mark.slow
class PhoneChanges(CardsCase):
    def join(self, paid, **more):
        """(card, account, phone, a new phone) of a member whom HQ knows."""
        old, new = (f"139{next(self.numbers):08}" for _ in range(2))
        card = self.booked_card(self.host, paid, member={"name": "王小明", "phone": old}, **more)
        account = self.account(card)
        wait_until(lambda: self.member(account))
        return card, account, old, new

    def member(self, account):
        return self.at_hq("GET", f"accounts/{account}/member")["member"]

    def found(self, host, phone):
        return [one["account"] for one in self.call(host, "cards/search", 200, phone=phone)["accounts"]]

    def notices(self):
        return int(self.chain.sql("SELECT count(*) FROM trib.phone_change")[0][0])

    @pytest.mark.quick
    def test_the_pin_changes_the_number_once_and_in_all_stores(self):
        card, account, old, new = self.join(LARGE, pin=PIN)
        ask, notices = {"order_no": card, "account": account, "phone": f"+86 {new}", "operator": "王"}, self.notices()
        self.change(self.other, "phone", "pin_required", card_no=card, phone=new)
        self.change(self.other, "phone", "pin_wrong", pin="0000", **ask)
        self.change(self.cashier(self.other), "phone", "forbidden", pin=PIN, **ask)
        self.assertEqual(self.found(self.other, old), [account])

        answers = [self.change(self.other, "phone", pin=PIN, **ask) for _ in range(2)]
        self.change(self.other, "phone", "order_conflict", pin=PIN, **{**ask, "phone": old})
        self.change(self.other, "phone", "support_needed", account=account, pin=PIN, phone="13700000000")

        self.assertEqual(([one["replayed"] for one in answers], self.notices() - notices), ([False, True], 1))
        for host in self.host, self.other:
            wait_until(lambda: [self.found(host, phone) for phone in (old, new)] == [[], [account]])
        self.assertEqual(self.member(account)["name"], "王小明")
        self.assertEqual([one["action"] for one in self.at_hq("GET", f"accounts/{account}")["changes"]], ["phone"])
        self.assertEqual(self.chain.sql("SELECT action FROM book.card_change WHERE operator = '王'"), [["phone"]])
        self.prove()

    def test_without_a_pin_it_needs_the_active_card_of_a_small_account(self):
        (card, account, _, new), (large, *_), (lost, *_) = self.join(100), self.join(LARGE), self.join(100)
        self.hq("cards/block", card_no=lost)

        self.change(self.host, "phone", "missing_field", account=account, phone=new)
        self.change(self.host, "phone", "support_needed", card_no=large, phone=new)
        self.change(self.host, "pin", card_no=large, new_pin=PIN)
        self.change(self.host, "phone", "support_needed", card_no=large, pin=PIN, phone=new)
        self.change(self.host, "phone", "card_blocked", card_no=lost, phone=new)
        self.change(self.host, "phone", "bad_value", card_no=card, phone="139-abcd")
        self.change(self.host, "phone", card_no=card, phone=new)

        self.assertEqual(self.found(self.other, new), [account])

    def test_an_account_without_a_number_gets_none(self):
        (erased, account, _, new), anonymous = self.join(100, pin=PIN), self.booked_card(self.host, 100, pin=PIN)
        self.hq(f"accounts/{account}/member/forget")
        named = self.booked_card(self.host, 100, pin=PIN, member={"name": "李静"})
        wait_until(lambda: self.member(self.account(named)))

        for card in erased, anonymous, named:
            self.change(self.host, "phone", "support_needed", card_no=card, pin=PIN, phone=new)

        self.assertEqual(self.found(self.other, new), [])
