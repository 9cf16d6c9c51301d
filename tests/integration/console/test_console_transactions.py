"""The console lists, filters and exports transactions in Chromium, and other pages lead to them.
finance/test_transactions.py checks the rows themselves."""

import pytest

import sheets
from console_case import ConsoleCase, Keys, OneDayChain
from harness import wait_until

REFERENCE = "4200002026122612345678901234"


@pytest.mark.extended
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
        wait_until(lambda: self.page.texts(".transactions tbody td:nth-child(5)") == list(orders), what=f"{orders}")

    def test_a_number_that_two_hosts_have_printed_leads_to_both_sales(self):
        """test_restart shows how HQ comes by such numbers. Here the other host's code is that of a real store."""
        (seq,), = self.chain.sql("SELECT seq FROM trib.entry WHERE order_no = 'S'")
        self.chain.sql(f"INSERT INTO trib.ambiguous_txn VALUES (1, '0101', 1, {seq}, {seq}, {seq}, '0201', 0)")
        self.addCleanup(self.chain.sql, "DELETE FROM trib.ambiguous_txn")

        self.visit("support1", f"/transactions?txn=0101-1-{seq}")
        self.page.see("Another receipt may have this number", ".receipt .warning")
        self.page.click("Show the other one")

        wait_until(lambda: f"txn=0201-1-{seq}" in self.page.js("return location.hash"))

    def test_finance_filters_exports_and_opens_a_receipt(self):
        page = self.page
        self.visit("finance1", "/transactions")
        self.expect_orders("R", "S", "T")

        page.type("Amount from", "50" + Keys.TAB)
        self.expect_orders("S", "T")
        rows = sheets.read(page.download("Export XLSX"))["Transactions"]
        page.type("Receipt, order or payment no.", "S" + Keys.ENTER)
        self.expect_orders("S")
        page.click(page.rows()[0][0])

        self.assertEqual([row[5] for row in rows[1:-1]], ["S", "T"])
        for words in ("<b>li</b>", "tea", "WeChat Pay (recorded only)", REFERENCE, "0001", "−¥25.00"):
            page.see(words, ".receipt")

    def test_the_list_and_the_receipt_are_sound_in_both_languages_and_on_a_phone(self):
        page = self.page
        self.visit("finance1", "/transactions")
        page.look("transactions")
        page.look("transactions-phone", phone=True)

        page.js("document.querySelectorAll('.transactions tbody tr')[1].click()")

        page.see(REFERENCE, ".receipt")
        page.look("receipt")
        page.look("receipt-phone", phone=True)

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

    def test_support_comes_from_a_card_with_its_running_balance(self):
        page = self.page
        self.visit("support1", "/transactions")
        page.see("Enter a receipt’s number")

        page.move(f"/cards?account={self.account}")
        sale, = (row for row in page.rows() if row[1] == "Sale")
        page.look("card-history-phone", phone=True)
        page.js("[...document.querySelectorAll('tbody tr')].find(r => r.cells[1].innerText.trim() === 'Sale').click()")

        self.assertEqual((sale[2], sale[5]), ("tea", "−¥40.00"))
        self.assertRegex(sale[6], r"^¥\d")
        page.see(REFERENCE, ".receipt")


@pytest.mark.extended
class RefundBySupport(ConsoleCase):
    @classmethod
    def make_chain(cls):
        return OneDayChain(stores=1, regions=1)

    def test_a_printed_receipt_is_refunded_with_at_most_five_clicks(self):
        page = self.page
        account = self.till("0101", "cards", card_no="6217000002")["account"]
        self.till("0101", "top-ups", order_no="T", card_no="6217000002", paid=30000, tender="cash")
        printed = self.till("0101", "sales", order_no="S", card_no="6217000002", amount=5000)["txn"]
        self.chain.wait_booked()
        self.require_approval()
        self.visit("support1", "/approvals")
        page.js("window.clicks = 0; addEventListener('click', e => (clicks += e.isTrusted && e.detail > 0), true)")

        page.click("Search members, receipts, articles or pages", "input")
        page.press(printed, Keys.ENTER)
        page.click("Refund onto the card")
        page.click("Reason", "textarea, input")
        page.submit("wrong drink")

        self.assertLessEqual(page.js("return clicks"), 5)
        self.visit("approver1", "/approvals")
        page.see("¥50.00", ".decision")
        page.look("refund-approval")
        proposal = page.js("return document.querySelector('.decision').dataset.proposal")
        self.assertEqual(self.ask("approver1", f"POST proposals/{proposal}/approve", {})[1]["outcome"]["account"],
                         account)
        page.move(f"/cards?account={account}")
        page.see("¥300.00", ".metrics")

    def test_support_refunds_an_article_of_a_receipt(self):
        page = self.page
        self.till("0101", "cards", card_no="6217000003")
        txn = self.till("0101", "sales", order_no="A", card_no="6217000003", tenders=[{"type": "cash", "amount": 8000}],
                        lines=[{"sku": "tea", "qty": 2000, "amount": 5000},
                               {"sku": "cake", "qty": 1000, "amount": 3000}])["txn"]
        self.chain.wait_booked()
        self.require_approval()
        self.visit("support1", f"/transactions?number={txn}&txn={txn}")

        page.click("Refund onto the card")
        page.choose("Refund by", "articles")
        page.type("tea × 2 · ¥50.00", "1")
        page.look("refund-articles", phone=True)
        page.submit("cold tea")

        self.visit("approver1", "/approvals")
        page.see("tea × 1", ".decision")
        page.see("¥25.00", ".decision")
        proposal = page.js("return document.querySelector('.decision').dataset.proposal")
        self.assertNotIn("why", self.ask("approver1", f"POST proposals/{proposal}/approve", {})[1]["outcome"])

    def test_the_search_finds_a_store(self):
        self.visit("finance1", "/approvals")

        self.page.type("Search members, receipts, articles or pages", "0101" + Keys.ENTER)

        wait_until(lambda: self.page.js("return location.hash") == "#/stores?store=0101")
