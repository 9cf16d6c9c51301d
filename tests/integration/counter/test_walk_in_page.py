"""At the counter's page, a sale without a member is a walk-in sale."""

import pytest

from counter_page import DESKTOP, HANDHELD
from counter_page_case import CUP, TEA, PageCase


@pytest.mark.extended
class WalkIn(PageCase):
    def pay(self, code):
        self.page.scan(code)
        self.page.settle()
        self.page.press(" ")
        self.page.wait_for(".tenders")

    def last_sale(self):
        order = self.till("GET orders/" + self.manager.expect(200, "GET orders")["orders"][0]["order_no"])["orders"][0]
        return order.get("walk_in"), [tuple(tender.values()) for tender in order["tenders"]]

    @pytest.mark.quick
    def test_two_keys_sell_for_cash_and_the_same_amount_needs_no_question(self):
        for _ in range(2):
            self.page.scan(TEA)
            self.page.settle()
            self.page.press(" ", "Enter")
            self.page.wait_for(".paid")
            self.assertNotIn("Balance", self.page.text(".paid"))
            self.next_sale()

        self.assertEqual(self.last_sale(), (True, [("cash", 2000)]))

    def test_after_a_failed_scan_enter_books_no_cash(self):
        page, card = self.page, self.member()
        before = self.stored()
        for is_at_payment in (False, True):
            page.scan(TEA)
            page.settle()
            if is_at_payment:
                page.press(" ")
            page.scan("620055509999")
            page.see("No article or member found")
            page.settle()

            page.press(" ", "Enter")

            page.see("Choose how it is paid", ".payment")
            page.see("this sale has no member", ".payment")
            self.assertEqual(self.stored(), before)
            if is_at_payment:
                page.scan(card)
                page.see("available", ".shares")
            else:
                page.look("walk-in-failed-scan")
                page.press("F1")
            page.press("Enter")
            self.next_sale()
            before = self.stored()
        self.assertEqual(self.sales(card), [[("stored_value", 2000)]])

    def test_a_scan_at_payment_is_a_reference_or_makes_it_a_member_s_sale(self):
        page, card, reference = self.page, self.member(), "42" * 14
        self.pay(CUP)
        page.look("walk-in-payment", ["zh"])
        page.resize(HANDHELD)
        page.look("walk-in-handheld", ["en"])
        page.resize(DESKTOP)
        page.press("F2")
        page.scan(reference)
        page.press("Enter")
        self.next_sale()
        self.assertEqual(self.last_sale(), (True, [("wechat", 12855, reference)]))

        self.pay(TEA)
        page.scan(card)
        page.see("available", ".shares")
        page.press("Enter")
        self.next_sale()
        self.assertEqual(self.sales(card), [[("stored_value", 2000)]])
