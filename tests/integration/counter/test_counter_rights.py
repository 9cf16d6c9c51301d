"""CT6: each call of the store's API, made directly over HTTP by a counter's lane, is refused without its right."""

import pathlib
import re

from counter_case import PIN, RIGHTS, WRONG, CounterCase, Device
from harness import TOP, http

CATALOG = "sku,name,category,price_yuan,stocked,points\nTEA,乌龙茶,tea,20,yes,5\n"
RULES = {"name": "rights", "account_types": [{"name": "default"}, {"name": "staff"}],
         "counter": {"catalog": "catalog.csv"},
         "packages": [{"id": "cuts", "name": "十次剪发", "uses": 10, "list": 5000, "price": 40000,
                       "min_price": 30000}]}

# What a call may need instead of one right. SERVING is any of the rights with which an employee serves customers.
NOTHING, PAIRING, SIGN_IN, SERVING, ADMIN = "nothing", "pairing", "sign-in", "serving", "the administrator"
SERVING_RIGHTS = {"sell", "top_up", "refund", "manage"}

CARD, COLLEAGUE = "62000777", "8"
TEA = {"sku": "TEA", "qty": 1000}
ORDER = {"order_no": "NEW", "card_no": CARD}
OF_SALE, OF_TOP_UP = ({"of": {"store": "0101", "order_no": no}} for no in ("SALE", "TOP-UP"))

# Each row is a route, what a counter's lane needs, the body, and what replaces `{}` in the path or follows it. A route
# has several rows if the right depends on the request.
TABLE = [
    ("POST sales", "sell", {**ORDER, "lines": [TEA]}),
    ("POST sales", "sell", {"order_no": "NEW", "walk_in": True, "lines": [TEA],
                            "tenders": [{"type": "wechat", "amount": 2000}]}),
    ("POST sales", "change_price", {**ORDER, "lines": [{**TEA, "amount": 1}]}),
    ("POST sales", "change_price", {**ORDER, "amount": 1}),
    ("POST sales", "manage", {**ORDER, "lines": [TEA],
                              "tenders": [{"type": "wechat", "amount": 1}, {"type": "other", "amount": 1999}]}),
    ("POST quotes", "sell", {**ORDER, "lines": [TEA]}),
    ("POST top-ups", "top_up", {**ORDER, "paid": 100, "tender": "wechat"}),
    ("POST top-ups", "top_up", {**ORDER, "package": "cuts", "paid": 40000, "tender": "wechat"}),
    ("POST top-ups", "change_price", {**ORDER, "package": "cuts", "paid": 39999, "tender": "wechat"}),
    ("POST top-ups", "manage", {**ORDER, "paid": 100, "tender": "other"}),
    ("POST top-ups", "manage", {**ORDER, "package": "cuts", "paid": 40000, "tender": "other"}),
    ("POST top-up-quotes", SERVING, {"card_no": CARD}),
    ("POST refunds", "refund", {**ORDER, **OF_SALE}),
    ("POST refunds", "refund", {**ORDER, **OF_TOP_UP}),
    ("POST refunds", "manage", {**ORDER, **OF_TOP_UP}),
    ("POST refund-quotes", SERVING, OF_SALE),
    ("POST cards", "sell", {"card_no": CARD + "9"}),
    ("POST cards", "manage", {"card_no": CARD + "9", "account_type": "staff"}),
    ("POST cards/search", SERVING, {"card_no": CARD}),
    ("GET privacy-notice", SERVING, None),
    *((f"POST cards/{verb}", "manage", ORDER) for verb in "transfer pause resume extend".split()),
    *((f"POST cards/{verb}", "manage", ORDER) for verb in "block unblock replace link merge pin phone".split()),
    ("POST coupons/claim", "sell", {"card_no": CARD, "code": "SPRING"}),
    ("POST points/redemptions", "sell", {**ORDER, "item": "TEA"}),
    ("POST orders/{}/cancel", "refund", {"verb": "sale"}, "SALE"),
    ("POST orders/{}/cancel", "refund", {"verb": "top_up"}, "TOP-UP"),
    ("POST orders/{}/cancel", "manage", {"verb": "top_up"}, "TOP-UP"),
    ("POST orders/{}/cancel", "manage", {"verb": "refund"}, "OTHER"),
    ("POST days/{}/close", "manage", {}, "2020-01-01"),
    ("GET days/{}", "manage", None, "2020-01-01"),
    *(("POST payments", right, {"order_no": "NEW", "verb": verb, "amount": 100, "code": "13" + "0" * 16})
      for verb, right in (("sale", "sell"), ("top_up", "top_up"))),
    ("GET payments", SERVING, None),
    ("GET payments/{}", SERVING, None, "SP0"),
    ("POST payments/{}/void", SERVING, {}, "SP0"),
    ("GET queued-orders", SERVING, None),
    ("POST queued-orders/{}/settle", "manage", {"write_off": True}, "NEW"),
    ("GET accounts/{}", SERVING, None, "{account}"),
    ("GET accounts/{}/activities", SERVING, None, "{account}"),
    ("GET stock", "stock", None),
    ("POST stock", "stock", {"order_no": "NEW", "action": "delivery", "lines": [TEA]}),
    ("GET catalog", SIGN_IN, None),
    ("GET orders/{}", SERVING, None, "SALE"),
    ("GET orders/{}", SIGN_IN, None, "COUNT"),
    ("GET orders", SERVING, None),
    ("GET orders", "manage", None, "?day=2020-01-01"),
    ("GET receipts/{}", SERVING, None, "{txn}"),
    ("GET health", PAIRING, None),
    ("GET doctor", ADMIN, None),
    ("GET openapi.json", NOTHING, None),
    ("POST pair", NOTHING, {}),
    ("POST lanes/pair", "manage", {}),
    ("GET lanes", "manage", None),
    ("DELETE lanes/{}", "manage", None, "101"),
    ("GET session", PAIRING, None),
    ("POST session", PAIRING, {}),
    ("DELETE session", PAIRING, None),
    ("PUT staff/{}/pin", "manage", {"pin": WRONG}, COLLEAGUE),
    ("POST shifts", "sell", {"action": "open", "amount": 0}),
    ("POST shifts", "sell", {"action": "cash_in", "amount": 1, "reason": "coins"}),
    ("POST shifts", "sell", {"action": "close", "amount": 0}),
    ("POST shifts", "manage", {"action": "cash_out", "amount": 1, "reason": "water"}),
    ("POST shifts", "manage", {"action": "close", "amount": 0, "lane": 101}),
    ("GET drafts", SIGN_IN, None),
    ("PUT drafts/{}", "sell", {"rev": 1, "verb": "sale", "data": {}}, "OTHERS"),
    ("DELETE drafts/{}", "sell", None, "OTHERS?rev=1"),
    ("GET bell", PAIRING, None),
    ("GET board", "sell", None),
    ("PUT board", "sell", {"extra_min": 0}),
    *((f"POST online-orders/{{}}/{act}", "sell", {}, "NEW") for act in ("start", "ready", "collect")),
    ("POST online-orders/{}/cancel", "sell", {"reason": "asked"}, "NEW"),
    ("POST online-orders/{}/serve", "manage", {}, "NEW"),
    ("POST hq-calls", SIGN_IN, {}),
    ("POST print", SIGN_IN, {}),
    ("POST print", "manage", {"drawer": True}),
    ("GET printer", SIGN_IN, None),
    ("PUT printer", "manage", {"address": ""}),
    ("PUT slips/{}", SIGN_IN, {}, "SLIP"),
    ("GET slips/{}", SERVING, None, "SLIP"),
    ("DELETE slips/{}", SERVING, None, "SLIP"),
    ("GET journal", ADMIN, None),
    ("POST journal/verify", ADMIN, {}),
]


class Rights(CounterCase):
    """The card, its orders and a draft are the manager's work."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.chain.publish_catalog(CATALOG, RULES)
        cls.chain.staff("add", "0101", COLLEAGUE, "--name", "小林", "--rights", "sell")
        account = cls.manager.expect(201, "POST cards", {"card_no": CARD})["account"]
        cls.manager.expect(201, "POST top-ups", {**ORDER, "order_no": "TOP-UP", "paid": 9000, "tender": "cash"})
        txn = cls.manager.expect(201, "POST sales", {**ORDER, "order_no": "SALE", "lines": [TEA]})["txn"]
        cls.manager.expect(201, "PUT drafts/OTHERS", {"rev": 0, "verb": "sale", "data": {}})
        cls.manager.expect(201, "POST stock", {"order_no": "COUNT", "action": "count", "lines": [TEA]})
        other = cls.manager.expect(201, "POST top-ups", {**ORDER, "order_no": "OTHER", "paid": 100, "tender": "other"})
        cls.manager.expect(201, "POST refunds", {**ORDER, "order_no": "OTHER", "of": {"txn": other["txn"]}})
        cls.names = {"account": account, "txn": txn}

    def answers(self, device, *needs):
        """Make the calls that need one of these. Returns them by (status or code, the right that is named)."""
        found = {}
        for route, need, body, *rest in TABLE:
            if need in needs:
                call = (route if "{}" in route else route + "{}").format("".join(rest).format(**self.names))
                code, answer = device.ask(call, body, Idempotency_Key=self.number("K"))
                found.setdefault((code, answer.get("right")), []).append((call, body))
        return found

    def assert_refused(self, device, needs, code, right=None):
        found = self.answers(device, *needs)
        self.assertEqual(list(found), [(code, right)], found)

    def assert_admitted(self, device, need):
        found = self.answers(device, need)
        self.assertFalse({code for code, _ in found} & {"unauthorized", "sign_in_required", "approval_required"}, found)

    def test_each_route_has_a_row(self):
        text = pathlib.Path(TOP, "store-agent/io/api/routes.h").read_text("ascii")

        routes = {f"{method} {path}" for method, path in re.findall(r'X\("(\w+)",[\s\\]*"/v1/(.*?)"', text)}

        self.assertEqual(routes, {route for route, *_ in TABLE})

    def test_a_call_is_refused_with_all_rights_but_its_own(self):
        staff, device = self.number(), Device(self.host)
        self.chain.tribctl("staff", "add", "0101", staff, "--name", "周杰", "--rights", "all", "--reason", "new")
        device.expect(201, "POST pair", {"code": self.chain.staff("code", "0101", staff)["code"], "pin": PIN})
        device.open_shift()
        before = self.stored()

        self.assert_refused(device, [ADMIN], "unauthorized")
        for right in RIGHTS:  # `manage` is the last, because getting it back would need a new code
            self.chain.staff("set", "0101", staff, "--rights", ",".join(set(RIGHTS) - {right}))
            self.assert_refused(device, [right], "approval_required", right)
        self.chain.staff("set", "0101", staff, "--rights", ",".join(set(RIGHTS) - SERVING_RIGHTS))
        self.assert_refused(device, [SERVING], "approval_required", "sell")
        self.assert_admitted(device, SIGN_IN)

        self.assertEqual(self.stored(), before)

    def test_only_a_manager_opens_a_card_of_another_type(self):
        code, url = self.chain.tribctl("lane", "pair", "--lane", "2", node=self.host)["code"], self.host["url"]
        till, (_, cashier) = http(f"{url}/v1/pair", "POST", body={"code": code})[2]["token"], self.employee("sell")
        card = {"card_no": self.number("6600"), "account_type": "staff"}

        error = http(f"{url}/v1/cards", "POST", till, card)[2]["error"]
        opened = cashier.expect(201, "POST cards", {**card, **self.approval})

        self.assertEqual((error["code"], error["param"], opened["account_type"]),
                         ("forbidden", "account_type", "staff"))

    def test_a_call_is_refused_before_the_pairing_and_the_sign_in(self):
        unpaired, locked, before = Device(self.host), self.device(), self.stored()

        self.assert_refused(unpaired, [*RIGHTS, SERVING, SIGN_IN, PAIRING, ADMIN], "unauthorized")
        self.assert_refused(locked, [*RIGHTS, SERVING, SIGN_IN], "sign_in_required")

        self.assert_admitted(unpaired, NOTHING)
        self.assert_admitted(locked, PAIRING)
        self.assertEqual(self.stored(), before)
