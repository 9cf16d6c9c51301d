"""The console lists, filters and exports transactions in Chromium, and other pages lead to them.
finance/test_transactions.py checks the rows themselves."""

import pytest

import sheets
from console_case import ConsoleCase, Keys, OneDayChain
from harness import wait_until

REFERENCE = "4200002026122612345678901234"


@pytest.mark.slow(seconds=5)
class TransactionPages(ConsoleCase):
    @classmethod
    def make_chain(cls):
        return OneDayChain(stores=2, regions=2, online_wait_ms=10000)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.account = cls.till("0101", "cards", card_no="6217000001")["account"]
        cls.till("0101", "top-ups", order_no="T", card_no="6217000001", paid=30000, tender="cash")
        sale = cls.till("0101", "sales", order_no="S", card_no="6217000001", amount=5000, operator="<b>li</b>",
                        lines=[{"sku": "tea", "qty": 2000, "amount": 5000}],
                        tenders=[{"type": "stored_value", "amount": 4000},
                                 {"type": "wechat", "amount": 1000, "payment_ref": REFERENCE}])
        cls.day = sale["business_day"]
        cls.till("0201", "refunds", order_no="R", of={"txn": sale["txn"]}, lines=[{"line": 1, "qty": 1000}])
        cls.chain.wait_booked()

    def expect_orders(self, *orders):
        wait_until(lambda: self.page.texts(".transactions tbody td:nth-child(4)") == list(orders), what=f"{orders}")

    def test_finance_filters_exports_and_opens_a_receipt(self):
        page = self.page
        self.visit("finance1", "/transactions")
        self.expect_orders("R", "S", "T")

        page.type("Amount from", "50" + Keys.TAB)
        self.expect_orders("S", "T")
        rows = sheets.read(page.download("Export XLSX"))["Transactions"]
        page.type("Order no. or payment reference", "S" + Keys.ENTER)
        self.expect_orders("S")
        page.click(page.rows()[0][0])

        self.assertEqual([row[5] for row in rows[1:-1]], ["S", "T"])
        for words in ("<b>li</b>", "tea", REFERENCE, "0001", "−¥25.00"):
            page.see(words, ".receipt")

    @pytest.mark.slow(seconds=15)
    def test_the_list_and_the_receipt_are_sound_in_both_languages_and_on_a_phone(self):
        page = self.page
        self.visit("finance1", "/transactions")
        page.look("transactions")
        page.look("transactions-phone", phone=True)

        page.js("document.querySelectorAll('.transactions tbody tr')[1].click()")

        page.see(REFERENCE, ".receipt")
        page.look("receipt")
        page.look("receipt-phone", phone=True)

    @pytest.mark.slow(seconds=8)
    def test_a_regional_manager_comes_from_a_report_and_a_day_and_sees_only_that_region(self):
        page = self.page
        self.visit("region1", "/reports/sales?by=cashier")

        page.click("<b>li</b>")
        self.expect_orders("S")
        page.move(f"/days?store=0101&day={self.day}")
        page.click("View transactions")
        self.expect_orders("S", "T")
        page.click("Clear the filters")
        wait_until(lambda: page.js("return location.hash") == "#/transactions")
        page.settle()

        rows = sheets.read(page.download("Export XLSX"))["Transactions"]
        self.assertEqual([row[5] for row in rows[1:-1]], ["S", "T"])
        self.assertNotIn("Card", page.texts("th") + rows[0])

    @pytest.mark.slow(seconds=8)
    def test_support_comes_from_a_card_with_its_running_balance(self):
        page = self.page
        self.visit("support1", "/transactions")
        page.see("Enter an order number")

        page.move(f"/cards?account={self.account}")
        sale, = (row for row in page.rows() if row[3] == "S")
        page.look("card-history-phone", phone=True)
        page.js("[...document.querySelectorAll('tbody tr')].find(r => r.cells[3].textContent.trim() === 'S').click()")

        self.assertEqual((sale[5], sale[7]), ("¥50.00", "−¥40.00"))
        self.assertRegex(sale[8], r"^¥\d")
        page.see(REFERENCE, ".receipt")
