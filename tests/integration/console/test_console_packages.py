"""The console's pages show a package apart from the balance, and memberships and coupons, in Chromium."""

import pytest

from console_case import ConsoleCase, OneDayChain
from harness import wait_until
from tier_rules import publish

RULES = {"name": "packages", "account_types": [{"name": "default"}],
         "packages": [{"id": "massage", "name": "Twelve massages", "uses": 12, "list": 8000, "price": 79900}],
         "tiers": [{"name": "gold"}],
         "memberships": [{"id": "year", "name": "Gold for a year", "tier": "gold", "months": 12, "price": 120000}],
         "promotions": [{"id": "ten", "group": "coupon", "type": "fixed", "value": 1000,
                         "issue": {"days": 30, "limit": 70}}]}


@pytest.mark.extended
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

        self.visit("support1", f"/cards?account={account}&tab=items")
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
        self.page.see("Twelve massages, change of uses: -1")

    def test_a_plan_gets_a_lowest_price_and_an_included_article(self):
        page, week = self.page, {"id": "week", "name": "周卡", "tier": "gold", "days": 7, "price": 900}
        version = publish(self.chain, {**RULES, "memberships": [week]})
        self.begin_draft()

        page.click(None, "[data-rule=week] > b + button")
        page.click("+ Add an included article")
        page.click(None, ".fold > button")
        page.click("Lowest price")
        page.click("Choose", "[data-rule=week] button")
        page.driver.find_element("css selector", "[data-rule=week] input[type=search]").send_keys("entry")
        page.click("entry", "[data-rule=week] label")
        page.see("for 7 days; includes entry, 1 a day", ".changes")
        page.see("Lowest price: ¥9", ".changes")
        page.look("plan-editor")
        page.click("Submit…")
        page.submit("For the gym")

        wait_until(lambda: self.chain.health(self.chain.store("0101"))["rules_version"] > version)
        self.assertEqual(self.chain.till("0101", "GET", "/v1/catalog")[2]["memberships"],
                         [{**week, "includes": [{"sku": "entry", "per_day": 1}]}])


@pytest.mark.extended
class AllThree(ConsoleCase):

    @classmethod
    def make_chain(cls):
        return OneDayChain(stores=1, regions=1)

    def test_the_card_page_liability_and_offers_show_memberships_and_coupons(self):
        publish(self.chain, RULES)
        account = self.till("0101", "cards", card_no="62")["account"]
        self.till("0101", "top-ups", order_no="T", card_no="62", paid=79900, tender="cash", package="massage")
        period = self.till("0101", "sales", order_no="M", card_no="62", membership="year",
                           tenders=[{"type": "cash", "amount": 120000}])["membership"]
        self.chain.wait_booked()
        given = self.ask("support1", "POST coupons",
                         {"rule": "ten", "reason": "a test", "items": [{"account": account, "key": "k"}]})[1]
        refund = f"¥{self.ask('support1', f'GET accounts/{account}')[1]['memberships'][0]['refund'] / 100:,.2f}"

        self.visit("support1", f"/cards?account={account}&tab=tiers")
        self.page.see(f"paid until {period['last_day']}", ".memberships")
        self.assertEqual(self.page.rows(".memberships table")[-1],
                         ["Gold for a year", "gold", period["first_day"], period["last_day"], "¥0.00", refund])
        self.page.click("Packages and coupons 2")
        self.page.see("ten", ".coupons")
        self.assertEqual(self.page.rows(".coupons table")[-1], ["ten", given["items"][0]["last_day"]])
        self.page.see("12 / 12", ".packages")
        self.page.look("card-lists-phone", phone=True)

        self.visit("finance1", "/liability")
        self.page.see(refund, ".unearned")
        self.visit("author1", "/offers")
        self.page.see("ten", ".coupons")
        self.assertEqual(self.page.rows(".coupons table")[-1][-3:], ["1", "0", "70"])
