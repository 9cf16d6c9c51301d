"""What the tests of the member's page share: a browser without scripts, and a chain with the page and ONLINE."""

import collections
import html
import http.client
import http.cookies
import itertools
import re
import urllib.parse

from harness import wait_until
from message_case import CONSENT, MessageCase

PIN = "482913"
PAGE_BYTES_MAX = 50000
ADDRESSES = itertools.count(1)
RULES = {
    "name": "page", "tiers": [{"name": "gold"}],
    "account_types": [{"name": "default"}], "points": [{"id": "points", "points": 1, "per": 100}],
    "top_ups": [{"id": "tenth", "steps": [{"paid": 10000, "bonus": 1000}], "expires_days": 90}],
    "packages": [{"id": "wash", "name": "洗车10次", "uses": 10, "list": 3000, "price": 25000, "valid_days": 365}],
    "memberships": [{"id": "gold-year", "name": "金卡年卡", "tier": "gold", "months": 12, "price": 36500}],
    "promotions": [{"id": "ten", "group": "coupon", "type": "fixed", "steps": [{"min": 5000, "value": 1000}],
                    "issue": {"days": 60, "code": "SPRING26"}}]}


class Page(collections.namedtuple("Page", "status path headers html")):
    @property
    def text(self):
        """What a member reads, with single blanks."""
        shown = re.sub("</?i>|<[^>]* hidden>[^<]*", "", self.html)
        return " ".join(html.unescape(re.sub("<[^>]*>", " ", shown)).split())

    @property
    def error(self):
        found = re.search("<p role=alert>(.*?)</p>", self.html)
        return found and html.unescape(found[1])

    @property
    def refresh(self):
        """How a browser without scripts reloads the page, such as "60; url=/"; or None."""
        found = re.search('<noscript><meta http-equiv=refresh content="([^"]*)"', self.html)
        return found and html.unescape(found[1])

    def values(self, name):
        """Of all fields with this name."""
        return [html.unescape(value) for value in re.findall(f'name="?{name}"? value="([^"]*)"', self.html)]

    def link(self, text):
        return html.unescape(re.search(f'<a [^>]*href="?([^"> ]*)[^>]*>(?:<(?!/a>)[^>]*>)*{re.escape(text)}',
                                       self.html)[1])


class Visitor:
    """Keeps cookies and the last CSRF token, and follows redirects within the page. It reads English, and comes
    through a proxy from a network of its own."""

    def __init__(self, url, **headers):
        n = next(ADDRESSES)
        self.url, self.cookies, self.csrf = url, {}, None
        self.headers = {"Accept-Language": "en", "X-Forwarded-For": f"10.{n >> 8 & 255}.{n & 255}.1", **headers}

    def connect(self):
        return http.client.HTTPConnection(urllib.parse.urlsplit(self.url).netloc, timeout=120)

    def request(self, method, path, body=None, follow=True):
        connection = self.connect()
        try:
            connection.request(method, path, body, {
                "Cookie": "; ".join(f"{name}={value}" for name, value in self.cookies.items()),
                **({} if body is None else {"Content-Type": "application/x-www-form-urlencoded"}), **self.headers})
            response = connection.getresponse()
            page = Page(response.status, path, response.headers, response.read().decode())
        finally:
            connection.close()
        for line in page.headers.get_all("Set-Cookie", []):
            if re.match("(__Host-)?member=", line):
                self.csrf = None  # it belongs to the earlier cookie
            self.cookies.update({name: morsel.value for name, morsel in http.cookies.SimpleCookie(line).items()})
        self.csrf = next(iter(page.values("csrf")), self.csrf)
        if "html" in page.headers.get("Content-Type", ""):
            assert len(page.html.encode()) <= PAGE_BYTES_MAX, path
        if follow and page.status == 303 and page.headers["Location"].startswith("/"):
            return self.get(page.headers["Location"])
        return page

    def get(self, path):
        return self.request("GET", path)

    def post(self, path, /, follow=True, **fields):
        if self.csrf is None:
            self.get("/me")  # has a form, and so has the page to which it sends a visitor without an account
        return self.request("POST", path, urllib.parse.urlencode({"csrf": self.csrf, **fields}), follow)


class PageCase(MessageCase):
    """A member is a dictionary with `account`, `phone` and `card_no`."""

    @classmethod
    def prepare_crm(cls):
        cls.online = cls.chain.add_online()
        return {"public_url": cls.public, "sign_in_template": "SMS_CODE", "trusted_proxies": "127.0.0.1",
                "member_code_wait_ms": 60000}  # or a busy machine would give pages without name and tags

    @classmethod
    def setUpClass(cls):
        """The provider's key is written after trib-crm has started. Until it has read that, nobody can sign in."""
        super().setUpClass()
        wait_until(lambda: all(c["state"] != "paused" for c in cls.call("GET", "/v1/crm/channels")[1]["items"]
                               if c["channel"] == "sms"), what="trib-crm has the key for SMS, which")

    def new_phone(self):
        return f"138{next(self.numbers):08d}"

    def till(self, path, body, store="0101"):
        """Post a new order at a store; returns the answer."""
        status, _, answer = self.chain.till(store, "POST", path, {"order_no": f"P{next(self.numbers)}", **body})
        self.assertLess(status, 300, answer)
        return answer

    def card(self, paid=0, **record):
        """Open a card at store 0101 with PIN, and top it up by so many fen. Returns its member."""
        record = {"name": "王小明", "phone": self.new_phone(), "consent": {"text": CONSENT["text"]}, **record}
        card_no = f"6222{next(self.numbers):08d}"
        status, _, answer = self.chain.till("0101", "POST", "/v1/cards",
                                            {"card_no": card_no, "pin": PIN, "member": record})
        self.assertEqual(status, 201, answer)
        if paid:
            self.till("/v1/top-ups", {"card_no": card_no, "paid": paid, "tender": "cash"})
        self.chain.wait_booked()
        wait_until(lambda: "name" in (self.call("GET", f"/v1/crm/members/{answer['account']}",
                                                token=self.crm_token())[1].get("member") or {}))
        return {**record, "account": answer["account"], "card_no": card_no}

    def buy(self, member, uses=1):
        """Sell the package and the membership of RULES at store 0101, and serve so many uses."""
        card = {"card_no": member["card_no"]}
        self.till("/v1/top-ups", {**card, "package": "wash", "paid": 25000, "tender": "cash"})
        self.till("/v1/sales", {**card, "package": "wash", "uses": uses, "pin": PIN})
        self.till("/v1/sales", {**card, "membership": "gold-year", "tenders": [{"type": "cash", "amount": 36500}]})
        self.chain.wait_booked()
        return member

    def requests(self, member):
        """What the member has asked support for."""
        return [ticket["kind"] for ticket in self.tickets(member)]

    def tickets(self, member):
        return self.call("GET", f"/v1/crm/tickets?account={member['account']}")[1]["items"]

    def codes(self, phone):
        return [sms["values"]["code"] for sms in self.providers.received(phone) if sms["template"] == "SMS_CODE"]

    def ask_code(self, visitor, phone):
        """Returns the new code."""
        before = len(self.codes(phone))
        page = visitor.post("/sign-in", phone=phone)
        self.assertEqual((page.status, page.path), (200, "/code"), page.text)
        wait_until(lambda: len(self.codes(phone)) > before)
        return self.codes(phone)[-1]

    def prove_number(self, phone):
        """Returns a new visitor who has entered the right code for this number."""
        visitor = Visitor(self.public)
        visitor.post("/code", code=self.ask_code(visitor, phone))
        return visitor

    def sign_in(self, member):
        """Returns a new visitor who is signed in to the member's account."""
        visitor = self.prove_number(member["phone"])
        self.assertIn("My account", visitor.post("/proof", card_last4=member["card_no"][-4:]).text)
        visitor.get("/me")  # for the CSRF token
        return visitor
