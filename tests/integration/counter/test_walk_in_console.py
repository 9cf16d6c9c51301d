"""In Chromium, HQ shows walk-in sales apart, and forbids a store's top-ups."""

import pytest

from console_case import ConsoleCase, OneDayChain
from harness import wait_until


@pytest.mark.extended
class WalkInsAtHq(ConsoleCase):
    @classmethod
    def make_chain(cls):
        return OneDayChain(stores=1)

    def test_today_the_report_and_transactions_show_them_apart(self):
        page = self.page
        self.till("0101", "cards", card_no="6001")
        self.till("0101", "sales", order_no="S-1", card_no="6001", amount=700,
                  tenders=[{"type": "cash", "amount": 700}])
        sale = self.till("0101", "sales", order_no="S-2", walk_in=True, amount=2000,
                         tenders=[{"type": "cash", "amount": 2000}])
        self.till("0101", "refunds", order_no="R", of={"txn": sale["txn"]}, amount=500)
        self.chain.wait_booked()
        wait_until(lambda: not self.chain.sql("TABLE book.report_backlog"))

        self.visit("finance1", "/today")
        page.see("Members make 26% of sales", ".metrics")
        page.look("walk-ins-today")
        page.move("/reports/sales")
        page.see("Walk-in", ".groups")
        page.see("15.00", ".groups")
        page.look("walk-ins-report")
        page.move("/transactions?kind=walk_in")
        page.see("Sale (walk-in)", ".transactions")
        self.assertEqual(len(page.rows(".transactions")), 2)
        page.js("document.querySelector('.transactions .row-opener').click()")
        page.see("Sale (walk-in)", ".related")
        page.look("walk-ins-receipt")

    def test_top_ups_are_forbidden_in_the_console(self):
        chain, page = self.chain, self.page
        chain.tribctl("store", "set", "0101", "--name", "湖滨店", "--reason", "the form needs a name")

        self.visit("approver1", "/stores?store=0101")
        page.click("Edit", ".store-actions button")
        page.choose("Top-ups and packages", "Forbidden")
        page.submit()

        page.see("Forbidden", ".details")
        self.assertIs(chain.tribctl("store", "show", "0101")["allows_top_ups"], False)
