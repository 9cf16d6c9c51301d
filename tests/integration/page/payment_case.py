"""What the tests of online payments share: a chain whose trib-crm uses the test gateways, which have its clock."""

import html
import http.client
import json
import pathlib
import re
import time
import urllib.request

from harness import TOP, wait_until
from member_page import PageCase
from payment_gateways import MERCHANTS, Gateways

GATEWAYS = tuple(MERCHANTS)
WHY = ("--reason", "a test")
RULES = {"name": "online", "account_types": [{"name": "default"}],
         "top_ups": [{"id": "ladder", "steps": [{"paid": 50000, "bonus": 5000}]}],
         "packages": [{"id": "wash", "name": "洗车卡", "uses": 10, "list": 15000, "price": 120000,
                       "min_price": 110000, "valid_days": 365}]}


class PaymentCase(PageCase):
    @classmethod
    def prepare_crm(cls):
        cls.gateways = Gateways()
        cls.gateways.start()
        cls.addClassCleanup(cls.gateways.stop)
        rules = pathlib.Path(cls.chain.dir, "rules.json")
        rules.write_text(json.dumps(RULES), "ascii")
        cls.chain.publish_rules(rules)
        return {**super().prepare_crm(), **cls.gateways.settings()}

    def set_renewals(self, **values):
        """Save the console's form, in a chain without dual approval."""
        status, proposal = self.call("POST", "/v1/crm/settings/renewals", {"values": values, "reason": "a test"})
        self.assertEqual(status, 202, proposal)
        self.assertEqual(wait_until(lambda: self.call("GET", f"/v1/proposals/{proposal['id']}")[1].get("outcome")),
                         {"changed": 1})

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.gateways.write_keys(cls.chain.crm()["data"])
        cls.chain.restart_with(cls.online, "online_wait_ms = 6000")
        cls.chain.tribctl("crm", "add-template", f"{TOP}/deploy/examples/crm/templates/notice-refunded.json")
        for store in cls.chain.stores():
            wait_until(lambda code=store["store"]: cls.chain.till(code, "GET", "/v1/catalog")[2]["packages"])
        cls.wait_online()

    @classmethod
    def wait_online(cls):
        wait_until(lambda: cls.chain.health(cls.online)["hq"] == "online", what="ONLINE reaches HQ, which")

    def authorize_in_wechat(self, visitor, path):
        """Open the page, which sends the visitor to WeChat for their openid, and return."""
        wechat = http.client.HTTPConnection(self.providers.url.removeprefix("http://"))
        self.addCleanup(wechat.close)
        wechat.request("GET", visitor.get(path).headers["Location"].partition("#")[0])
        visitor.get(wechat.getresponse().headers["Location"].removeprefix(self.public))

    def set_time(self, hour, minute=0):
        super().set_time(hour, minute)
        self.gateways.ahead_s = int(self.now.timestamp() - time.time()) + 1

    def pass_time(self, seconds):
        self.gateways.ahead_s += seconds
        self.chain.set_clock("crm", self.gateways.ahead_s)

    @staticmethod
    def number_of(page):
        return re.search(r"number=(OL\w+)", page.html)[1]

    def follow(self, page):
        """Follow the link to the gateway, which shows its page. Returns the payment's number."""
        with urllib.request.urlopen(html.unescape(re.search('href="([^"]*)">Pay now', page.html)[1])) as cashier:
            self.assertIn("Pay</button>", cashier.read().decode())
        return self.number_of(page)

    def start(self, visitor, yuan, gateway="wechat", **fields):
        """Start a payment; returns its number."""
        page = visitor.post("/pay", amount=yuan, gateway=gateway, **fields)
        self.assertEqual(page.status, 200, page.text)
        return self.follow(page)

    def pay(self, *numbers):
        for number in numbers:
            self.assertTrue(self.gateways.pay(number))
        for number in numbers:
            self.assertEqual(self.gateways.call_back(number), "success")

    def credited(self, visitor, yuan, gateway="wechat", **fields):
        number = self.start(visitor, yuan, gateway, **fields)
        self.pay(number)
        self.wait_payment(number, state="credited")
        return number

    def payment(self, number):
        return next(iter(self.call("GET", f"/v1/crm/payments?number={number}")[1]["items"]), {})

    def wait_payment(self, number, **fields):
        try:
            wait_until(lambda: fields.items() <= self.payment(number).items())
        except AssertionError:
            self.fail(f"{self.payment(number)} lacks {fields}")

    def principal(self, member):
        self.chain.wait_booked()
        return int(self.chain.sql(f"SELECT book.member_page(trib.parse_account('{member['account']}'),"
                                  " current_date)->>'principal'")[0][0])

    def refund(self, member, number, cause="customer"):
        """Returns (status, JSON)."""
        return self.call("POST", f"/v1/crm/accounts/{member['account']}/payments/{number}/refund",
                         {"cause": cause, "reason": "a test"})

    def refund_on_page(self, visitor, number):
        """Confirm the member's own refund, whatever the page has offered. Returns the next page."""
        self.chain.wait_booked()
        return visitor.post("/refund", number=number)

    def cancel_on_page(self, visitor, name):
        """Cancel a package or membership onto the card. Returns the offer."""
        self.chain.wait_booked()
        offer = visitor.get(visitor.get("/cancellations").link(name))
        page = visitor.post("/cancel", **{field: offer.values(field)[0] for field in ("id", "amount", "offer")})
        self.assertEqual(page.status, 200, page.text)
        self.chain.wait_booked()
        return offer

    def refunded(self, number):
        """The fen that the gateway has paid back."""
        return self.gateways.refunded(self.gateways.orders[number])

    def forge_refund(self, number, change):
        """Change a payment's row as the database's owner. Returns the fen that the gateway has then paid back."""
        row, refund = f"crm.payment WHERE number = '{number}'", f"crm.refund WHERE payment = '{number}'"
        self.addCleanup(self.chain.sql, f"DELETE FROM {row}; DELETE FROM {refund}")
        self.chain.sql(f"DELETE FROM {refund}; UPDATE crm.payment SET state = 'refunding', due_at = created_at,"
                       f" {change} WHERE number = '{number}'")
        wait_until(lambda: self.chain.sql(f"SELECT 1 FROM {refund} AND (reason = 'not_due' OR state = 'refunded')"))
        return self.refunded(number)
