"""What the tests of store payments share: a chain whose stores charge payment codes at the test gateways.

trib-crm and the gateways have the true time, until pass_time() moves both. Each answer of a store is checked by the
tills' contract."""

import json
import pathlib
import unittest

from contract_case import CONTRACT
from harness import Numbered, http, wait_until
from merchants import collect_in_stores
from message_case import MessageChain
from payment_gateways import Gateways

WALLETS = ("wechat", "alipay")
PRICE, PIN = 10000, "246813"
RULES = {"name": "payments", "account_types": [{"name": "default"}]}


def add_collecting(chain, gateways, **crm_settings):
    """Add trib-crm to a chain, and return when all stores can collect. Nobody has to wait before a reversing call."""
    gateways.reverse_after_s = 0
    chain.add_crm(**{**gateways.settings(), "reverse_after_seconds": 0, **crm_settings})
    gateways.write_keys(chain.crm()["data"])
    chain.kill(chain.crm())
    chain.start(chain.crm())
    collect_in_stores(chain, gateways)
    wait_wallets(chain, chain.stores())


def wait_wallets(chain, hosts, wallets=WALLETS):
    """Wait until these stores know that they can collect by these wallets."""
    chain.tribctl("quota", "set", "phone_searches", "default", "--reason", "wakes the job that sends the wallets")
    for host in hosts:
        wait_until(lambda: {"wallets": list(wallets), "online": True}.items() <=
                   chain.till(host["store"], "GET", "/v1/payments")[2].items(), what="the store has its wallets, which")


class StorePaymentCase(Numbered, unittest.TestCase):
    """A payment is the till API's JSON. `store` is a store's code."""

    stores, rules, crm_settings = 1, RULES, {}

    @classmethod
    def new_chain(cls):
        return MessageChain(stores=cls.stores)

    @classmethod
    def setUpClass(cls):
        cls.gateways = Gateways()
        cls.gateways.start()
        cls.addClassCleanup(cls.gateways.stop)
        cls.chain = cls.enterClassContext(cls.new_chain())
        cls.host = cls.chain.store("0101")
        rules = pathlib.Path(cls.chain.dir, "rules.json")
        rules.write_text(json.dumps(cls.rules), "ascii")
        cls.chain.publish_rules(rules)
        add_collecting(cls.chain, cls.gateways, **cls.crm_settings)
        cls.chain.wait_at_rest()

    def pass_time(self, seconds):
        self.gateways.ahead_s += seconds
        self.chain.set_clock("crm", self.gateways.ahead_s)

    def call(self, method, path, body=None, token=None):
        """Call HQ; returns (status, JSON)."""
        hq = self.chain.hq()
        status, _, answer = http(hq["url"] + path, method, token or hq["token"], body, None, 60)
        return status, answer

    def till(self, expected, call, body=None, store="0101", token=None, key=None):
        """Make a call such as "POST sales", which must get this status or error code. Returns the answer or error."""
        method, path = call.replace(" ", " /v1/").split()
        host = self.chain.store(store)
        status, headers, answer = http(host["url"] + path, method, token or host["token"], body,
                                       key and {"Idempotency-Key": key}, 60)
        self.assertEqual(answer["error"]["code"] if status >= 400 else status, expected, answer)
        CONTRACT.check(CONTRACT.find(method, path), status, headers, answer)
        return answer.get("error", answer)

    def order_no(self):
        return f"O{next(self.numbers)}"

    def card(self, paid=0, store="0101"):
        """The number of a new card with PIN, which was topped up in cash."""
        card_no = f"6222{next(self.numbers):08d}"
        self.till(201, "POST cards", {"card_no": card_no, "pin": PIN}, store)
        if paid:
            self.till(201, "POST top-ups",
                      {"order_no": self.order_no(), "card_no": card_no, "paid": paid, "tender": "cash"}, store)
        return card_no

    def scan(self, wallet="wechat", behaviour="instant", store="0101", expected=200, token=None, **fields):
        """Scan a new code for a new sale of PRICE, unless `fields` differ. Returns the first answer."""
        body = {"order_no": self.order_no(), "verb": "sale", "amount": PRICE,
                "code": self.gateways.payment_code(wallet, behaviour), **fields}
        return self.till(expected, "POST payments", body, store, token)

    def payments(self, order_no, store="0101"):
        return self.till(200, f"GET payments?order_no={order_no}", store=store)["payments"]

    def read(self, payment, store="0101"):
        return next(p for p in self.payments(payment["order_no"], store) if p["payment_ref"] == payment["payment_ref"])

    def wait_payment(self, payment, store="0101", **fields):
        """Returns the payment when the store reports these fields."""
        try:
            wait_until(lambda: fields.items() <= self.read(payment, store).items(), 180)  # a host may pause for 60 s
        except AssertionError:
            self.fail(f"{self.read(payment, store)} lacks {fields}")
        return self.read(payment, store)

    def paid(self, wallet="wechat", store="0101", **fields):
        return self.wait_payment(self.scan(wallet, store=store, **fields), store, state="paid")

    @staticmethod
    def tender(payment):
        return {"type": payment["tender"], "amount": payment["amount"], "payment_ref": payment["payment_ref"]}

    def sell(self, payment, expected=201, store="0101", token=None, **fields):
        """Send the payment's sale, which is a walk-in sale unless `fields` has a card."""
        customer = {} if "card_no" in fields else {"walk_in": True}
        body = {"order_no": payment["order_no"], **customer, "amount": payment["amount"],
                "tenders": [self.tender(payment)], **fields}
        return self.till(expected, "POST sales", {k: v for k, v in body.items() if v is not None}, store, token)

    def top_up(self, payment, card_no, expected=201, store="0101", **fields):
        body = {"order_no": payment["order_no"], "card_no": card_no, "paid": payment["amount"],
                "tender": payment["tender"], "payment_ref": payment["payment_ref"], **fields}
        return self.till(expected, "POST top-ups", body, store)

    def void(self, payment, expected=200, store="0101"):
        return self.till(expected, f"POST payments/{payment['payment_ref']}/void", store=store)

    def kept(self, payment):
        """The fen that the customer has paid, and not got back."""
        return self.gateways.kept(payment["payment_ref"])
