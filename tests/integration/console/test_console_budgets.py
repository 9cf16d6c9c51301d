"""A rule author gives a promotion a budget under Offers, and sees each store's use of it there, in Chromium."""

import pytest

from console_case import ConsoleCase, OneDayChain
from harness import wait_until


@pytest.mark.extended
class Budgets(ConsoleCase):

    @classmethod
    def make_chain(cls):
        return OneDayChain(stores=2, regions=2)

    def test_a_budget_is_edited_and_its_use_is_listed(self):
        self.begin_draft()
        self.add_rule("promotions", "Amount off with minimum spend")
        self.page.click(None, ".fold > button")
        self.page.click("Budget renews")
        self.page.see("Budget: must limit the amount or the count of receipts", ".findings")
        self.page.click("Budget per store")
        self.page.see("Budget per store: ¥1,000 · Budget renews: each day", ".changes")
        self.page.settle()
        self.page.click("Submit…")
        self.page.submit("For the holidays")
        wait_until(lambda: self.number("SELECT count(*) FROM book.budget") == 2)
        self.till("0201", "cards", card_no="61")
        day = self.till("0201", "sales", order_no="S", card_no="61", tenders=[{"type": "cash", "amount": 10000}],
                        lines=[{"sku": "CUP", "qty": 1000, "amount": 12000}])["business_day"]
        self.chain.wait_booked()
        wait_until(lambda: self.chain.tribctl("rules", "budgets", "--store", "0201")[0]["used_count"] == 1)

        self.page.move("/offers")

        self.page.see("2%", ".budgets")
        self.assertEqual(self.page.rows(".budgets table")[-2:],
                         [["Spend ¥100, ¥20 off", "0201", day, "¥1,000.00", "¥20.00", "—", "1", "2%"],
                          ["Spend ¥100, ¥20 off", "0101", day, "¥1,000.00", "¥0.00", "—", "0", "0%"]])
        self.page.look("budgets-phone", phone=True)
