"""If a card's value or PIN is out of reach, Payment says what the card can pay here, and takes another tender for the
rest. Chromium is a counter of store 0101, and the cards are of store 0102."""

import pytest

from counter_page import DESKTOP, HANDHELD
from counter_page_case import TEA, PageCase, PageChain
from harness import wait_until


@pytest.mark.slow(seconds=30)
class OutOfReach(PageCase):
    @classmethod
    def make_chain(cls):
        return PageChain(stores=2)

    def card_of_other_store(self, **more):
        card = self.number("62005550")
        self.chain.till("0102", "POST", "/v1/cards", {"card_no": card, **more})
        self.chain.till("0102", "POST", "/v1/top-ups",
                        {"order_no": card, "card_no": card, "paid": 9000, "tender": "cash"})
        self.chain.wait_booked()
        wait_until(lambda: self.till("POST cards/search", {"card_no": card})["accounts"])
        return card

    def top_up(self, card, paid):
        self.till("POST top-ups", {"order_no": card, "card_no": card, "paid": paid, "tender": "cash"})

    def open_payment(self, card):
        self.page.scan(TEA)
        self.page.scan(card)
        self.page.wait_for(".identity")
        self.page.settle()
        self.page.press(" ")
        self.page.wait_for(".shares")
        self.page.settle()

    def pay_rest_in_cash(self):
        self.page.settle()
        self.page.press("F1")
        self.page.settle()
        self.page.press("Enter")
        self.next_sale()

    def refused(self):
        return self.chain.tribctl("region", "show", node=self.chain.relay(1))[0]["refused_for_value"] or 0

    def test_an_offline_counter_takes_what_is_here_and_counts_the_sale_as_refused(self):
        page, card, before = self.page, self.card_of_other_store(), self.refused()

        with self.chain.offline(self.host):
            self.top_up(card, 500)
            page.see("No connection to the relay since")
            self.open_payment(card)
            page.see("The card can pay ¥5.00 here now", ".payment")
            page.see("Choose another tender for ¥15.00", ".payment")
            page.look("out-of-reach")
            page.resize(HANDHELD)
            page.look("out-of-reach-handheld")
            page.resize(DESKTOP)
            self.pay_rest_in_cash()

        self.assertEqual(self.sales(card), [[("stored_value", 500), ("cash", 1500)]])
        wait_until(lambda: self.refused() > before, every=0.5)

    def test_another_tender_pays_if_the_pin_cannot_be_checked(self):
        page, card = self.page, self.card_of_other_store(pin="246813")

        with self.chain.offline(self.host):
            self.top_up(card, 3000)
            self.open_payment(card)
            page.press("Enter")
            page.wait_for("dialog")
            page.press("246813", "Enter")
            page.see("The PIN cannot be checked now", ".payment")
            self.pay_rest_in_cash()

        self.assertEqual(self.sales(card), [[("cash", 2000)]])

    def test_the_refusal_of_a_sale_says_what_the_card_can_pay(self):
        page, card = self.page, self.card_of_other_store()
        wait_until(lambda: "No connection" not in page.text())
        self.open_payment(card)

        with self.chain.offline(self.chain.store("0102")):
            page.press("Enter")
            page.see("Nothing was charged. The card can pay ¥0.00 here now", ".payment")
            self.pay_rest_in_cash()

        self.assertEqual(self.sales(card), [[("cash", 2000)]])
