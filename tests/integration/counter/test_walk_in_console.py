"""In Chromium, HQ shows walk-in sales apart, and warns of a store that cannot obey its ban on top-ups."""

import pytest

from console_case import ConsoleCase, OneDayChain
from harness import wait_until

WARNING = "still takes top-ups"


@pytest.mark.slow(seconds=25)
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
        page.see("(1 walk-in, ¥20.00)", ".metrics")
        page.look("walk-ins-today")
        page.move("/reports/sales")
        page.see("Of that, walk-in", ".groups")
        page.see("15.00", ".groups")
        page.look("walk-ins-report")
        page.move("/transactions?kind=walk_in")
        page.see("Sale (walk-in)", ".transactions")
        self.assertEqual(len(page.rows(".transactions")), 2)
        page.js("document.querySelector('.transactions .row-opener').click()")
        page.see("Sale (walk-in)", ".related")
        page.look("walk-ins-receipt")

    def test_a_ban_on_top_ups_warns_until_the_store_is_upgraded(self):
        chain, page = self.chain, self.page
        chain.tribctl("store", "set", "0101", "--name", "湖滨店", "--reason", "the form needs a name")
        nodes = chain.hq(), chain.relay(1), chain.store("0101")
        for node in nodes:
            chain.kill(node)
        chain.sql("UPDATE trib.incarnation SET rules_format = 2")
        chain.start(nodes[0])
        self.assertNotIn(WARNING, chain.tribctl_status("store", "show", "0101")[1])

        self.visit("approver1", "/store-settings?store=0101")
        page.click("Edit", ".store-actions button")
        page.choose("Top-ups and packages", "Forbidden")
        page.submit()

        page.see(WARNING, ".details")
        page.look("store-ignores-top-ups")
        for command in (("set", "0101", "--top-ups", "no", "--reason", "again"), ("show", "0101"), ("list",)):
            self.assertIn(WARNING, chain.tribctl_status("store", *command)[1])
        self.assertIn(WARNING, chain.tribctl_status("doctor")[1])
        for node in nodes[1:]:
            chain.start(node)
        wait_until(lambda: WARNING not in chain.tribctl_status("store", "show", "0101")[1])
