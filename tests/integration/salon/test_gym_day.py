"""A gym's day at the counter, in Chromium: a year card at an agreed price, check-ins, a pause and a transfer."""

import contextlib

import pytest

from counter_page import DESKTOP, HANDHELD
from counter_page_case import PageCase, PageChain
from harness import wait_until
from salon_case import GOLD_YEAR, RULES

ENTRY = "7700000000019"
CATALOG = f"sku,name,name_en,category,price_yuan,barcodes\nentry,单次入场,Entry,健身,60,{ENTRY}\n"
GYM = {**RULES, "counter": {"catalog": "catalog.csv"}, "prices": [], "tiers": [{"id": "gold", "name": "金卡"}],
       "memberships": [{**GOLD_YEAR, "min_price": 300000, "includes": [{"sku": "entry", "per_day": 1}]}]}


@pytest.mark.extended
class GymDay(PageCase):
    catalog, rules = CATALOG, GYM

    @classmethod
    def make_chain(cls):
        return PageChain(stores=2, online_wait_ms=8000)

    def new_member(self, name, has_year=True):
        card = self.number("62005550")
        self.till("POST cards", {"card_no": card, "member": {"name": name, "phone": "138" + card[-8:]}})
        if has_year:
            self.till("POST sales", {"order_no": card, "card_no": card, "membership": "gold-year",
                                     "tenders": [{"type": "cash", "amount": 366000}]})
        return card

    def check_in(self, card, *expected):
        """A scan and one key."""
        self.page.scan(card)
        self.page.press(" ")
        for words in expected:
            self.page.see(words, ".check-in")

    def paid_until(self, card):
        return self.till("POST cards/search", {"card_no": card})["accounts"][0].get("paid_until")

    @contextlib.contextmanager
    def changing(self, card, button):
        """Opens a dialog of Members, and returns to Sell afterwards."""
        self.chain.wait_booked()
        self.page.click("Members", "a")
        self.page.wait_for(".members")
        self.page.scan(card)
        self.page.see(card[-4:], ".member")
        self.page.click(button)
        yield
        self.page.click("Sell", "a")
        self.page.wait_for(".sell")

    def sell_a_year_and_a_friends_entry(self, card):
        page = self.page
        self.ring_up(card, ENTRY)
        page.press("+", "F9")
        page.click("金卡年卡", "dialog button b")
        page.press("*", "3000", "Enter")
        page.see("Included in the membership", ".sums")
        page.see("¥3,060.00", ".charge")
        page.press(" ")
        page.wait_for(".visit")
        page.press("F1")
        page.settle()
        page.press("Enter")
        page.see("¥3,060.00", ".paid .figure")
        self.next_sale()

    def test_a_gyms_day(self):
        page = self.page
        chen, zhao = (self.new_member(name, has_year=False) for name in ("陈思雨", "赵磊"))
        li, wang, sun = map(self.new_member, ("李娜", "王强", "孙悦"))
        last_day = self.paid_until(li)["gold"]

        self.sell_a_year_and_a_friends_entry(chen)
        self.check_in(chen, "has checked in today")
        self.check_in(li, "李娜", "Checked in", "金卡年卡", last_day)
        page.look("check-in", ["zh"])
        with self.changing(sun, "Pause"):
            page.see("First day", "dialog")
            page.press("30", "Enter")
            page.see("Pause · 30 days · 金卡年卡", ".pauses")
        with self.chain.offline(self.host):
            page.resize(HANDHELD)
            self.check_in(sun, "孙悦", "is paused until")
            page.look("check-in-paused", ["zh"])
            page.lose("POST /v1/sales", "answer")
            self.check_in(wang, "王强", "does not answer")
            page.press(" ")
            page.see("Checked in", ".check-in")
            page.look("check-in-offline", ["zh"])
            page.resize(DESKTOP)
        with self.changing(li, "Transfer"):
            page.see("Check-in · Entry", ".history")
            page.see("金卡年卡", "dialog")
            page.scan(zhao)
            page.see("The giver confirms", "dialog")
            page.press("Enter")
            page.see("It is transferred.")
        wait_until(lambda: self.paid_until(zhao) == {"gold": last_day})
        self.check_in(zhao, "赵磊", "begins on")  # today is still the giver's

        self.chain.wait_booked()
        self.assertEqual(self.sales(chen), [[("cash", 300000)], [("cash", 6000)]])
        self.assertEqual([len(self.sales(card)) for card in (li, wang, sun)], [2, 2, 1])
        self.assertEqual(self.chain.sql("SELECT reason, detail FROM trib.quarantine"), [])
        self.assertEqual(self.chain.tribctl_status("books", "check")[0], 0)

    def test_an_agreed_price_needs_the_right_to_change_prices(self):
        card, (_, cashier) = self.new_member("周洁", has_year=False), self.employee("sell")
        order = {"order_no": card, "card_no": card, "membership": "gold-year", "price": 365999,
                 "tenders": [{"type": "cash", "amount": 365999}]}

        refusal = cashier.expect("approval_required", "POST sales", order)

        self.assertEqual(refusal["right"], "change_price")
        cashier.expect(201, "POST sales", {**order, **self.approval})

    def test_another_stores_member_checks_in_with_a_masked_name(self):
        card = self.number("62005550")
        self.chain.wait_at_rest()
        for path, body in (("cards", {"member": {"name": "周杰", "phone": "138" + card[-8:]}}),
                           ("sales", {"order_no": card, "membership": "gold-year",
                                      "tenders": [{"type": "cash", "amount": 366000}]})):
            self.assertEqual(self.chain.till("0102", "POST", "/v1/" + path, {"card_no": card, **body})[0], 201)
        wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.member_change JOIN trib.account USING (account)"
                                          " JOIN trib.store ON store.store = home_store WHERE code = '0102'"))
        self.chain.wait_at_rest()

        self.check_in(card, "Checked in", "周**")

        self.assertEqual(self.chain.sql("SELECT count(*) FROM trib.phone_search WHERE is_counted"), [["0"]])
        self.page.click("Next")
