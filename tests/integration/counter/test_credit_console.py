"""In Chromium, a manager finds staff credit, price changes and their approvers, and a rule author edits the counter's
settings. test_staff_credit.py checks the figures themselves."""

import json
import pathlib

import pytest

from console_case import ConsoleCase, OneDayChain
from counter_case import MANAGER, MANAGER_PIN, PIN, CounterChain, Device
from harness import wait_until

NAME = "<b>阿杰</b>"
RULES = {"name": "salon", "account_types": [{"name": "default"}], "tiers": [{"name": "gold"}],
         "counter": {"catalog": "catalog.csv"}}


class SalonChain(CounterChain, OneDayChain):
    pass


@pytest.mark.extended
class Credit(ConsoleCase):
    """Employee 2 has sold a haircut for 80 yuan instead of 100, with the manager's approval."""

    @classmethod
    def make_chain(cls):
        return SalonChain(stores=1)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        chain, folder = cls.chain, pathlib.Path(cls.chain.dir)
        (folder / "catalog.csv").write_text("sku,name,category,price_yuan\nCUT,剪发,hair,100\n", "utf-8")
        (folder / "rules.json").write_text(json.dumps(RULES), "ascii")
        chain.publish_rules(str(folder / "rules.json"))
        chain.staff("add", "0101", MANAGER, "--name", "王芳", "--rights", "all")
        chain.staff("add", "0101", "2", "--name", NAME, "--rights", "sell")
        chain.wait_at_rest()
        cls.till("0101", "cards", card_no="6001")
        cls.till("0101", "top-ups", order_no="T", card_no="6001", paid=30000, tender="cash", staff="2")
        device = Device(chain.store("0101"))
        device.expect(201, "POST pair", {"code": chain.staff("code", "0101", MANAGER)["code"], "pin": MANAGER_PIN})
        device.expect(200, "PUT staff/2/pin", {"pin": PIN})
        device.sign_in("2")
        device.expect(201, "POST sales", {"order_no": "S", "card_no": "6001",
                                          "lines": [{"sku": "CUT", "qty": 1000, "amount": 8000, "staff": "2"}],
                                          "approval": {"staff": MANAGER, "pin": MANAGER_PIN}})
        chain.wait_booked()
        wait_until(lambda: not chain.sql("TABLE book.report_backlog"))

    def test_a_manager_exports_the_sums_and_follows_a_price_change_to_its_receipt(self):
        page = self.page
        self.visit("finance1", "/reports/staff")
        page.see(NAME, ".groups")
        page.look("report-staff-credit")
        sums = page.saved()

        page.move("/days")
        page.see("王芳", ".price-changes")
        page.look("price-changes")
        changes = page.saved(".price-changes")
        page.js("document.querySelector('.price-changes .row-opener').click()")

        page.see("Catalog price", ".receipt")
        page.see("Approved by", ".receipt")
        page.see("Approved by", ".transactions")
        self.assertEqual(sums, [[NAME, "2", "0101", "8000", "0", "0", "0", "30000", "0", "0"]])
        self.assertEqual([row[1:] for row in changes],
                         [["0101", "剪发", "1", "10000", "8000", "-2000", f"2 {NAME}", "1 王芳"]])

    def test_the_table_of_articles_has_units_and_options(self):
        page = self.page
        self.visit("author1", "/articles")
        page.click("Edit as a table")

        page.type("Unit, line 2", "次")
        page.driver.find_element("css selector", ".cell-option_for option[value=hair]").click()
        page.settle()
        page.look("articles-editor")
        page.click("Submit…")
        page.submit()

        def first_article():
            return self.chain.till("0101", "GET", "/v1/catalog")[2]["articles"][0]
        wait_until(lambda: first_article().get("unit") == "次")
        self.assertEqual(first_article()["option_for"], ["hair"])
