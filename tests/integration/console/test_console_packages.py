"""The console's pages show a package apart from the balance, in Chromium."""

import pytest

from console_case import ConsoleCase, OneDayChain
from harness import wait_until
from tier_rules import publish

RULES = {"name": "packages", "account_types": [{"name": "default"}],
         "packages": [{"id": "massage", "name": "Twelve massages", "uses": 12, "list": 8000, "price": 79900}]}


@pytest.mark.slow(seconds=15)
class Packages(ConsoleCase):

    @classmethod
    def make_chain(cls):
        return OneDayChain(stores=1, regions=1)

    def test_a_package_is_on_the_card_page_in_liability_and_in_the_reports(self):
        publish(self.chain, RULES)
        account = self.till("0101", "cards", card_no="61")["account"]
        self.till("0101", "top-ups", order_no="T", card_no="61", paid=79900, tender="cash", package="massage")
        sale = self.till("0101", "sales", order_no="S", card_no="61", package="massage", uses=1)
        self.chain.wait_booked()
        wait_until(lambda: self.number("SELECT count(*) FROM book.sales_day") == 1)

        self.visit("support1", f"/cards?account={account}")
        self.page.see("11 / 12", ".packages")
        self.assertEqual(self.page.rows(".packages table")[-1],
                         ["Twelve massages", "11 / 12", "None", "¥719.00", "¥732.42", "Cancel package"])
        self.page.look("packages-phone", phone=True)

        self.visit("finance1", "/liability")
        self.page.see("¥732.41", ".by_package")
        self.page.see("Twelve massages", ".by_package")
        self.page.move("/reports/stored-value")
        self.page.see("Packages’ principal", ".movement")
        self.page.move(f"/transactions?txn={sale['txn']}")
        self.page.see("massage, change of uses: -1")
