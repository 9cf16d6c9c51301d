"""The first page in Chromium while time passes and the line fails. The tests move the page's clock, and never wait for
its intervals."""

import html
import re

import pytest

from console_case import open_browser
from harness import wait_until
from member_page import PIN, PageCase
from page_browser import Phone

# Counts the fetches that have ended, and lets a test move the clock.
PROBE = """const now = Date.now, original = fetch
Object.assign(window, { aheadMs: 0, fetches: 0 })
Date.now = () => now() + aheadMs
window.fetch = (...given) => original(...given).finally(() => fetches++)"""


@pytest.mark.extended
class LiveCard(PageCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.phone = open_browser(cls.chain, cls.addClassCleanup, Phone)
        cls.phone.driver.execute_cdp_cmd("Network.enable", {})

    def setUp(self):
        """The stores have the true clock."""

    def js(self, script):
        return self.phone.driver.execute_script(script)

    def open_card(self, member, has_pass=True):
        visitor = self.sign_in(member)
        if has_pass:
            visitor.post("/pass", pin=PIN)
        self.phone.begin(self.public, "zh")
        for name in {"member", "pass"} & set(visitor.cookies):
            self.phone.driver.add_cookie({"name": name, "value": visitor.cookies[name]})
        self.phone.driver.get(self.public)
        self.js(PROBE)
        return visitor

    def code(self):
        return self.js("return document.querySelector('.qr').dataset.code")

    def text(self):
        return self.js("return document.body.innerText")

    def pass_seconds(self, seconds):
        """Returns when the page has tried to fetch itself."""
        before = self.js(f"aheadMs += {seconds * 1000}; return fetches")
        wait_until(lambda: self.js("return fetches") > before)

    def set_offline(self, is_offline):
        self.phone.driver.execute_cdp_cmd("Network.emulateNetworkConditions", {
            "offline": is_offline, "latency": 0, "downloadThroughput": -1, "uploadThroughput": -1})

    def test_the_code_outlasts_a_lost_signal_and_says_when_it_is_old(self):
        self.open_card(self.card(5000))
        self.addCleanup(self.set_offline, False)
        code = self.code()

        self.set_offline(True)
        self.pass_seconds(61)
        kept = self.code(), self.text()
        self.pass_seconds(240)
        old = self.phone.look("code-old")
        self.set_offline(False)

        self.assertEqual(kept[0], code)
        self.assertRegex(kept[1], "前免密(?!.*已过期)")
        self.assertRegex(old, "(?<!前免密) 免密已过期")
        wait_until(lambda: self.code() != code and "前免密" in self.text())

    def test_the_code_outlasts_an_error_of_the_server(self):
        self.open_card(self.card())
        code = self.code()
        self.js("window.fetch = async () => (fetches++, new Response('<body>down', { status: 503 }))")

        self.pass_seconds(61)
        self.pass_seconds(6)

        self.assertEqual(self.code(), code)

    def test_a_page_waits_while_a_field_has_the_focus_and_keeps_what_was_typed(self):
        self.open_card(self.card())
        self.js("""delete document.body.dataset.watch
            document.querySelector('main').insertAdjacentHTML('afterbegin', '<input name=note>')
            window.fetch = async () => (fetches++, new Response('<body><p>new</p><input name=note>'))""")
        self.phone.find("input").send_keys("少冰")

        waited = self.js("const before = fetches; aheadMs += 61000; tick(false); return fetches === before")
        self.js("document.activeElement.blur()")

        self.assertTrue(waited)
        wait_until(lambda: "new" in self.text())
        self.assertEqual(self.phone.find("input").get_property("value"), "少冰")

    def test_a_payment_is_confirmed_without_a_reload_and_without_a_pass(self):
        self.open_card(self.card(33000), has_pass=False)

        self.till("/v1/sales", {"card_no": self.code(), "amount": 4345, "pin": PIN})

        wait_until(lambda: "已付 ¥43.45，余额 ¥286.55" in self.text())
        self.phone.look("paid")

    def test_the_script_gets_no_page_while_nothing_has_changed(self):
        visitor = self.sign_in(self.card(5000))
        self.chain.wait_at_rest()
        watch = html.unescape(re.search('data-watch="([^"]*)"', visitor.get("/").html)[1])

        self.assertEqual(visitor.get(watch).status, 204)

    def test_a_cancelled_sale_is_not_confirmed(self):
        member = self.card(5000)
        visitor = self.sign_in(member)
        sale = self.till("/v1/sales", {"card_no": member["card_no"], "amount": 125, "pin": PIN})
        wait_until(lambda: "Paid ¥1.25" in visitor.get("/?seen=other").text)

        self.chain.till("0101", "POST", f"/v1/orders/{sale['order_no']}/cancel",
                        {"verb": "sale", "card_no": member["card_no"]})
        self.chain.wait_booked()

        self.assertNotIn("role=status", visitor.get("/?seen=other").html)

    def test_a_session_s_end_removes_the_code(self):
        self.open_card(self.card()).post("/sign-out")

        self.pass_seconds(61)

        wait_until(lambda: "获取验证码" in self.text())
