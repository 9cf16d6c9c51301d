"""Each flow of the member's page in Chromium, 360 px wide, in Chinese and in English."""

import json
import pathlib
import re

import pytest

from console_case import open_browser
from harness import TOP, wait_until
from member_page import PIN, RULES, PageCase
from page_browser import Phone
from tier_rules import publish


def example(name):
    return json.loads(pathlib.Path(TOP, f"deploy/examples/crm/{name}.json").read_bytes())


@pytest.mark.slow(seconds=40)
class InChromium(PageCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        publish(cls.chain, RULES)
        assert cls.call("POST", "/v1/crm/templates", example("templates/rate-your-visit"))[0] == 200
        wait_until(lambda: cls.chain.sql("SELECT 1 FROM crm.follower WHERE state = 'following'"))
        assert cls.call("POST", "/v1/campaigns", {"campaign": example("campaigns/survey"), "reason": "a test"})[0] < 300
        cls.phone = open_browser(cls.chain, cls.addClassCleanup, Phone)

    def setUp(self):
        """Campaigns work only while the daemon has the true time."""

    def in_each_language(self, flow):
        for language in ("zh", "en"):
            self.phone.begin(self.public, language)
            flow(self.phone)

    def enter_code(self, number):
        self.phone.look("sign-in")
        self.phone.submit("/sign-in", phone=number)
        self.phone.look("code")
        wait_until(lambda: self.codes(number))
        self.phone.submit("/code", code=self.codes(number)[-1])

    def open_account(self, member):
        self.enter_code(member["phone"])
        self.phone.submit("/proof", pin=PIN)

    def test_a_customer_registers_and_manages_their_data(self):
        def flow(phone):
            number = self.new_phone()
            self.enter_code(number)
            phone.look("welcome")
            phone.follow("/register")
            phone.submit("/register", name="李静", pin=PIN, pin_again="1234")
            phone.look("registration")
            phone.submit("/register", pin=PIN, pin_again=PIN, consent="yes")
            wait_until(lambda: self.call("POST", "/v1/crm/member-searches", {"phone": number},
                                         self.crm_token())[1]["items"])
            phone.follow("/profile")
            phone.submit("/profile", birthday="1990-02-28")
            phone.look("profile")
            phone.submit("/mail", email=f"{number}@example.com")
            phone.look("mail-code")
            wait_until(lambda: self.providers.received(f"{number}@example.com"))
            mail = self.providers.received(f"{number}@example.com")[0]
            phone.submit("/mail-code", code=re.search(r"\d{6}", mail["text"])[0])
            self.assertIn(f"{number}@example.com", phone.text)
            phone.driver.get(self.public)
            phone.follow("/messages")
            phone.submit("/messages")
            phone.look("messages")
            phone.driver.get(self.public)
            phone.follow("/privacy")
            phone.look("privacy")
            phone.find('form[action="/download"] button').click()
            wait_until(lambda: any(number in file.read_text("utf-8") for file in phone.downloads.glob("*.json")))
            phone.submit("/forget", confirmed="yes")
            phone.look("forget")

        self.in_each_language(flow)

    def test_a_number_s_new_owner_disowns_the_account(self):
        def flow(phone):
            member = self.card()
            self.enter_code(member["phone"])
            phone.submit("/proof", card_last4="0000" if member["card_no"][-4:] != "0000" else "1111")
            phone.look("proof")
            phone.follow("/not-mine")
            phone.look("not-mine")
            phone.submit("/not-mine")
            self.assertEqual(self.requests(member), ["not_my_account"])

        self.in_each_language(flow)

    def test_a_member_reads_the_account_cancels_both_purchases_and_buys_again(self):
        def flow(phone):
            self.open_account(self.buy(self.card(20000)))
            self.assertIn("¥210.00", phone.look("account"))
            phone.follow("/history")
            phone.look("history")
            for name in ("package", "membership"):
                phone.driver.get(self.public)
                phone.follow("/cancellations")
                phone.look(f"cancellations-{name}")
                phone.follow("/cancel?")
                amount = re.search(r"¥[\d.]+", phone.look(f"cancel-{name}"))[0]
                phone.submit("/cancel", confirmed="yes")
                self.assertIn(amount, phone.look("cancelled"))
                self.chain.wait_booked()
            phone.driver.get(self.public)
            phone.follow("/benefits")
            phone.follow("/memberships")
            phone.look("memberships")
            phone.submit("/membership")
            phone.look("membership")
            phone.submit("/membership/buy", pin=PIN)
            self.assertIn("¥365.00", phone.look("bought"))
            phone.driver.get(self.public)
            phone.follow("/coupons")
            phone.follow("/coupon")
            phone.look("coupon")
            phone.submit("/coupon", code="SPRING26")
            self.assertRegex(phone.look("claimed"), r"\d{4}-\d\d-\d\d")

        self.in_each_language(flow)

    def test_a_member_rates_a_visit_and_complains(self):
        def flow(phone):
            member = self.card(5000)
            self.till("/v1/sales", {"card_no": member["card_no"], "amount": 100, "pin": PIN})
            wait_until(lambda: self.chain.sql(
                f"SELECT 1 FROM crm.survey WHERE account = trib.parse_account('{member['account']}')"))
            self.open_account(member)
            phone.follow("/survey")
            phone.look("survey")
            phone.submit("/survey", score=5)
            phone.driver.get(self.public)
            phone.follow("/tickets")
            phone.look("tickets")
            phone.submit("/tickets", kind="complaint", store="0101", text="<script>alert(1)</script>茶是凉的")
            (ticket,) = self.tickets(member)
            self.call("POST", f"/v1/crm/tickets/{ticket['id']}/replies", {"text": "非常抱歉"})
            phone.driver.get(f"{self.public}/ticket?id={ticket['id']}")
            phone.submit("/ticket", text="谢谢")
            self.assertRegex(phone.look("ticket"), r"<script>alert\(1\)</script>茶是凉的.*非常抱歉.*谢谢")

        self.in_each_language(flow)
