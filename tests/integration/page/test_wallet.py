"""A top-up inside WeChat, in Chromium. A script of the test stands in for WeChat's bridge to the wallet."""

import pytest

from console_case import open_browser
from harness import wait_until
from page_browser import Phone
from payment_case import PaymentCase

BRIDGE = """addEventListener('load', () => {
  window.WeixinJSBridge = { invoke: (name, given, answer) => Object.assign(window, { wallet: name, answer }) }
  document.dispatchEvent(new Event('WeixinJSBridgeReady'))
})"""


@pytest.mark.extended
class Wallet(PaymentCase):
    def test_one_tap_opens_the_wallet_and_the_result_shows_the_new_balance(self):
        visitor, phone = self.sign_in(self.card(2000)), open_browser(self.chain, self.addCleanup, Phone)
        js = phone.driver.execute_script
        phone.begin(self.public, "zh")
        phone.driver.execute_cdp_cmd("Emulation.setUserAgentOverride", {"userAgent": "Mobile MicroMessenger/8.0"})
        phone.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": BRIDGE})
        for name, value in (("member", visitor.cookies["member"]), ("payer", "o-payer")):
            phone.driver.add_cookie({"name": name, "value": value})
        phone.driver.get(f"{self.public}/top-up")
        phone.look("wallet-amounts")

        phone.submit("/pay")
        self.assertEqual(wait_until(lambda: js("return window.wallet")), "getBrandWCPayRequest")
        phone.look("wallet-open")
        (number,) = self.gateways.orders
        self.pay(number)
        js("answer({ err_msg: 'get_brand_wcpay_request:ok' })")

        wait_until(lambda: "¥570" in js("return document.body?.innerText ?? ''"))
        self.assertRegex(phone.look("wallet-result"), "已到账 ¥500 另赠 ¥50 当前余额 ¥570 普通会员")
        self.assertNotIn(number, phone.text)
