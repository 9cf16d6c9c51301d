"""The cases of online orders that need no failure, through the member's page and the counter's board."""

import concurrent.futures

import pytest

from harness import wait_until
from order_case import PAYABLE, SHELF, Order, OrderCase


class OneOrder(OrderCase):
    def test_an_order_is_paid_by_balance_made_and_collected(self):
        customer = self.fill(self.silver())

        order = self.placed(customer, note="少冰 <b>")

        shown = self.board.wait(order, state="placed", is_booked=True, payable=PAYABLE, note="少冰 <b>")
        self.assertEqual([(line["sku"], line["qty"]) for line in shown["lines"]],
                         [("LATTE", 1), ("M", 1), ("HOT", 1), ("OAT", 1), ("CROISSANT", 2)])
        self.assertIn(f"W{shown['pickup_no']:03d}", order.text())
        self.assertIn(f"Check code {shown['digits']}", order.text())
        self.assertEqual((self.board.ring()["due"], customer.cart()), (1, None))
        for act, text in (("start", "Being made"), ("ready", "Ready to collect"), ("collect", "Collected All orders")):
            self.board.act(order, act)
            order.wait(text)
        self.assertEqual(self.holdings(customer), (28655, 43, 0))
        self.assertEqual(self.entries(order), [("0101", "sale", PAYABLE)])

    def test_case_03_a_guest_pays_by_wechat_and_cancels(self):
        order = self.placed(self.fill(self.customer()))
        self.assertEqual(self.gateways.kept(order.payment), SHELF)

        order.press("cancel")

        order.wait("¥51.00 have gone back to WeChat Pay")
        self.assertEqual(self.gateways.kept(order.payment), 0)
        self.board.wait(order, state="cancelled", reason="customer")
