"""The console finds, pages and totals the stores of a chain that has more of them than one page, in Chromium. The real
stores sort after all others, so no first page has them."""

import csv
import io

import pytest

from console_case import ConsoleCase, OneDayChain
from harness import wait_until
from many_stores import COUNT, LAST, LAST_NAME, add_many_stores


@pytest.mark.extended
class ManyStores(ConsoleCase):
    @classmethod
    def make_chain(cls):
        return OneDayChain(stores=2, regions=1)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.chain.tribctl("store", "set", "0102", "--name", "静安寺店", "--name-en", "Temple", "--reason", "a test")
        cls.till("0102", "cards", card_no="60102")
        cls.till("0102", "top-ups", order_no="T", card_no="60102", paid=5000, tender="cash")
        cls.till("0102", "sales", order_no="S", card_no="60102", amount=1850)
        cls.chain.wait_booked()
        add_many_stores(cls.chain)

    def expect_stores(self, codes, selector="tbody .code"):
        wait_until(lambda: self.page.texts(selector) == codes, what=f"the stores {codes}")

    def count_rows(self):
        return self.page.js("return document.querySelectorAll('tbody .code').length")

    def test_stores_are_searched_paged_and_totalled_by_the_server(self):
        self.visit("approver1", "/stores")
        self.assertEqual((self.count_rows(), self.page.texts("tfoot td")[-1]), (1000, "≥ ¥18.50"))
        lines = list(csv.reader(io.StringIO(self.page.download("Export CSV").decode("utf-8-sig"))))
        self.assertEqual(len(lines), 1 + COUNT + 2)

        self.page.click(f"Load more (1,000 of {COUNT + 2:,} shown)", "button.link")
        wait_until(lambda: self.count_rows() == min(COUNT + 2, 2000))
        self.page.type("Store code or name", "temple")

        self.expect_stores(["0102"])
        self.page.look("many-stores-phone", phone=True)

    def test_today_totals_all_stores(self):
        self.visit("approver1", "/today")

        self.assertEqual((len(self.page.rows()), self.page.metrics()["Sales"]), (10, "≥ ¥18.50"))
        self.page.see(f"the first 1,000 of {COUNT + 2:,} stores", ".hint")

    def test_a_report_does_not_take_a_store_for_online_because_too_many_are_offline_to_name(self):
        wait_until(lambda: self.chain.sql("SELECT 1 FROM book.sales_day"))

        self.visit("approver1", "/reports/sales?by=cashier")  # by store, 0102 is beyond the first 1,000 rows

        self.page.see("≥ ¥18.50", "tbody")

    def test_a_link_opens_a_store_of_a_later_page_and_a_form_searches_for_its_successor(self):
        self.visit("approver1", "/stores?store=0101")
        self.page.click("Close store", ".el-drawer button")
        self.page.type("Store that takes over its cards", "temple")
        self.page.click("0102 Temple", "[role=option]")

        self.page.see("0102 Temple", ".change-form")
        self.page.click("Cancel", ".change-form button")

    def test_a_picker_searches_all_stores_and_rows_get_their_names(self):
        self.visit("approver1", "/transactions")
        self.page.see("Temple", "tbody")

        self.page.type("Store", LAST_NAME)
        self.page.see(f"{LAST} {LAST_NAME}", "[role=option]")
        self.page.keep("many-stores-picker.png")
        self.page.click(f"{LAST} {LAST_NAME}", "[role=option]")

        wait_until(lambda: f"store={LAST}" in self.page.js("return location.hash"))
        self.page.look("many-stores-picker-phone", phone=True)

    def test_days_are_searched_by_the_server(self):
        self.visit("approver1", "/days")
        self.assertEqual(self.page.js("return document.querySelectorAll('.days tbody tr').length"), 500)
        self.page.see("only the stores loaded above", ".open-days")

        self.page.type("Store code or name", LAST)

        self.expect_stores([LAST], ".days .code")
