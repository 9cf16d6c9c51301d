"""Finance pays a closed account from the page Refunds, in Chromium, in a chain without trib-crm."""

import pytest

from console_case import ConsoleCase, OneDayChain
from harness import wait_until

WHY = {"reason": "a test"}


@pytest.mark.extended
class Refunds(ConsoleCase):
    @classmethod
    def make_chain(cls):
        return OneDayChain(stores=1, regions=1)

    def approve(self):
        (proposal,) = self.ask("approver1", "GET proposals?state=waiting")[1]["items"]
        self.ask("approver1", f"POST proposals/{proposal['id']}/approve", WHY)
        wait_until(lambda: self.ask("approver1", f"GET proposals/{proposal['id']}")[1].get("outcome"))

    def test_a_closing_beyond_the_quota_is_marked_as_paid_after_an_approval(self):
        self.chain.set_quota("paid_by_hand", 100)
        self.require_approval()
        account = self.till("0101", "cards", card_no="61")["account"]
        self.till("0101", "top-ups", order_no="T", card_no="61", paid=30000, tender="cash")
        self.chain.wait_booked()
        self.ask("support1", f"POST accounts/{account}/close",
                 {"cause": "customer", "expected_amount": 30000, "to": "bank_card", **WHY})
        self.approve()

        self.visit("finance1", "/refunds?only=waiting")
        self.page.see("To be paid")
        self.page.look("refunds", phone=True)
        self.chain.sql("SELECT trib.end_open_decisions()")  # as after a restore
        self.page.move("/refunds")
        self.page.see("Held", "table")
        self.page.click("Mark as paid by hand")
        self.page.see("pay only if you have not paid it yet", ".change-form")
        self.page.submit()
        self.page.see("do not pay yet")
        self.approve()
        self.page.refresh()
        self.page.see("Mark as paid by hand: ¥300.00")
        self.page.look("refunds-permit")
        self.page.click("Finish")
        self.page.submit()

        self.page.see("Paid by hand", "table")

    def test_a_refund_that_a_lost_machine_holds_shows_the_refunds_on_the_bills(self):
        self.chain.sql("""
            INSERT INTO crm.refund (id, kind, payment, gateway, amount, store, created_at, state, reason)
            VALUES ('RF2', 'payout', 'SP1', 'wechat', 12345, '0101', now(), 'held', 'machine_restored');
            INSERT INTO trib.merchant (channel, merchant, tenders) VALUES ('wechat', '1', '{wechat}');
            INSERT INTO trib.bill (merchant, day, digest, n_lines, amount, is_whole, given_by)
            SELECT id, current_date, '', 1, -12345, true, 'li' FROM trib.merchant;
            INSERT INTO trib.bill_line SELECT id, 1, now(), -12345, 0, 0, '', 'C1', 'SP1', 'RF1' FROM trib.bill;
            INSERT INTO crm.payment (number, node, gateway, merchant, amount, created_at, state, step)
            VALUES ('SP1', 1, 'wechat', '1', 20000, now(), 'credited', NULL)""")

        self.visit("finance1", "/refunds?number=SP1")

        self.page.see("Bill: ¥123.45 refunded on", "table")
        self.page.see("which is not in this list", "table")
        self.page.look("refunds-held", phone=True)
        self.page.click("Decline")
        self.page.see("which is not in this list", ".change-form")
        self.page.look("refunds-decline")
        self.page.click("Cancel")
