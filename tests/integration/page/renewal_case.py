"""What the tests of renewals share: a chain with the test gateways, whose clocks all move together."""

import datetime
import html
import json
import re
import time
import urllib.request

from dated_chain import DatedChain
from harness import TOP, wait_until
from message_case import ZONE, as_uuid
from payment_case import RULES, PaymentCase
from tier_rules import publish

PRICE = 2500
PLANS = {"gold-month": PRICE, "dearer": PRICE, "cheaper": PRICE, "gone": PRICE, "costly": 60000, "bare": PRICE,
         "longer": PRICE, "yoga": PRICE, "lowered": PRICE, "back": PRICE}
# What is due, or has not arrived in the books.
WORK = """SELECT (SELECT count(*) FROM crm.subscription WHERE due_at <= now())
    + (SELECT count(*) FROM trib.tier_top_up)
    + (SELECT count(*) FROM crm.payment WHERE due_at <= now())
    + (SELECT count(*) FROM crm.refund WHERE due_at <= now())
    + (SELECT count(*) FROM crm.outbox WHERE state = 'sending' OR state = 'queued' AND due_at <= now()
        AND deadline > now())"""
# Gives each card 6333… a subscription, with one of five `methods`. `cards` is {id: number} as JSON.
SUBSCRIBE = """
    INSERT INTO crm.subscription (id, account, plan, method, merchant, agreement_id, price, months, terms, agreed_at,
                                  state, paid_until, due_at, tier)
    SELECT md5(card_no), account, 'gold-month', method, CASE method {merchants} END, md5(md5(card_no)), {price}, 1, '',
        '2027-03-01 12:00+08', 'active', '2027-03-31', '2027-03-24 09:00+08', 'gold'
    FROM json_each_text('{cards}') n(id, card_no)
    JOIN book.card ON card = n.id::uuid
    CROSS JOIN LATERAL (SELECT (ARRAY{methods})[1 + card_no::bigint % 5]) m(method)
    WHERE card_no LIKE '6333%'
    RETURNING id, method"""


def subscribe_all(chain, **terms):
    return chain.sql(SUBSCRIBE.format(cards=json.dumps(chain.card_numbers()), **terms))


class RenewalCase(PaymentCase):
    """A day is written as "03-31", and belongs to `year`."""

    year, settle_s = 2027, 120

    @staticmethod
    def new_chain():
        return DatedChain("2027-03-01")

    @classmethod
    def prepare_crm(cls):
        settings = super().prepare_crm()
        cls.gateways.templates = {plan: str(n) for n, plan in enumerate(PLANS, 1) if plan != "bare"}
        cls.gateways.bill_clock = lambda: cls.gateways.now().timestamp()
        return {**settings, **cls.gateways.settings(), "renewal_methods": "stored_value, wechat, alipay, external",
                "renewal_calls_per_second": 100000}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.set_clocks(datetime.datetime(2027, 3, 1, 13, tzinfo=ZONE))
        cls.set_prices(**PLANS)
        for name in ("notice", "paid", "failed", "ended"):
            cls.chain.tribctl("crm", "add-template", f"{TOP}/deploy/examples/crm/templates/renewal-{name}.json")

    def setUp(self):
        """Tests move the clocks themselves."""

    @classmethod
    def set_prices(cls, months=1, tier="gold", **prices):
        """`months` are those of the plan `longer`, and `tier` is that of `lowered`."""
        publish(cls.chain, {**RULES, "tiers": [{"name": "yoga"}, {"name": "gold"}], "memberships": [
            {"id": plan, "name": "金卡月卡", "tier": {"yoga": "yoga", "lowered": tier}.get(plan, "gold"),
             "months": months if plan == "longer" else 1, "price": price}
            for plan, price in prices.items()]})

    # Time

    @classmethod
    def set_clocks(cls, then):
        RenewalCase.now = cls.now = then
        cls.chain.set_time(then.date(), then.strftime("%T"))
        cls.gateways.ahead_s = int(then.timestamp() - time.time()) + 1

    def wait_trusted(self):
        wait_until(lambda: self.watch_crm() or self.chain.sql(
            "SELECT 1 FROM crm.instance WHERE abs(extract(epoch FROM now() - trusted_at)) < 3600"),
            what="trib-crm trusts the clock, which")

    def settle(self, offline=()):
        """Return when nothing is due, and the books have all sales. No call is under way when a clock moves next."""
        def is_idle():
            self.gateways.wait_callbacks()
            self.watch_crm()
            return self.chain.sql(WORK) == [["0"]]

        def is_booked():
            booked = dict(self.chain.sql("SELECT code, booked_seq FROM trib.incarnation JOIN trib.store USING (store)"
                                         " ORDER BY incarnation"))
            return all(booked[s["store"]] == str(self.chain.health(s)["seq"]["stored"])
                       for s in self.chain.stores() if s["store"] not in offline)

        wait_until(lambda: is_idle() and is_booked() and is_idle(), self.settle_s,
                   f"the work of {self.now} ends, which", every=self.settle_s / 2400)

    def start_crm(self):
        self.chain.start(self.chain.crm())

    def watch_crm(self):
        """Runs while a test waits for trib-crm."""

    def wait_minutes(self, minutes, offline=()):
        self.set_clocks(self.now + datetime.timedelta(minutes=minutes))
        self.settle(offline)

    def begin_day(self, day, offline=()):
        """Move all clocks to 10:00 of that day."""
        stores = [store for store in self.chain.stores() if store["store"] not in offline]
        nodes = [self.chain.relay(1), *stores]  # a store that runs takes a step of its clock for a fault
        for node in [self.chain.crm(), *nodes]:
            self.chain.kill(node)
        self.set_clocks(datetime.datetime.fromisoformat(f"{self.year}-{day}T10:00").replace(tzinfo=ZONE))
        for node in nodes:
            self.chain.start(node)
        wait_until(lambda: all(self.chain.is_online(store) and
                               self.chain.health(store)["business_day"] == str(self.now.date()) for store in stores))
        self.start_crm()
        self.wait_trusted()

    def go_to(self, day, offline=()):
        """Live through a morning: its calls, the queries a minute later, and the decisions that follow."""
        self.begin_day(day, offline)
        self.settle(offline)
        for _ in range(2):
            self.wait_minutes(3, offline)

    # Members

    def buy_month(self, member, plan="gold-month", store="0101"):
        return self.till("/v1/sales", {"card_no": member["card_no"], "membership": plan,
                                       "tenders": [{"type": "cash", "amount": PLANS[plan]}]}, store)["txn"]

    def holder(self, paid=0, plan="gold-month"):
        """A member who has bought a month, with its `txn` and a `visitor` who is signed in."""
        member = self.card(paid)
        member["txn"] = self.buy_month(member, plan)
        self.chain.wait_booked()
        return {**member, "visitor": self.sign_in(member)}

    @staticmethod
    def consent(member, method, **fields):
        (offer,) = member["visitor"].get("/renewal").values("offer")
        return member["visitor"].post("/renewal", **{"offer": offer, "method": method, "agree": "yes", **fields})

    @staticmethod
    def open_signing(page):
        with urllib.request.urlopen(html.unescape(re.search('href="([^"]*)">Sign the', page.html)[1])) as signing:
            return re.search("action=/sign/([0-9a-f]+)", signing.read().decode())[1]

    def subscribe(self, member, method):
        """Returns the member with the subscription's `id`."""
        page = self.consent(member, method)
        self.assertEqual(page.status, 200, page.text)
        if method in ("wechat", "alipay"):
            self.assertEqual(self.gateways.sign(self.open_signing(page)), "success")
        (member["id"],) = wait_until(lambda: member["visitor"].get("/renewal").values("id"))
        return member

    def subscriber(self, method="wechat", faults=(), **terms):
        member = self.subscribe(self.holder(**terms), method)
        self.gateways.charge_faults[member["id"]] = list(faults)
        return member

    # What has happened

    def row(self, member, columns):
        return tuple(self.chain.sql(f"SELECT {columns} FROM crm.subscription WHERE id = '{member['id']}'")[0])

    def paid_until(self, member):
        return self.chain.sql("SELECT to_char(paid_until, 'MM-DD') FROM book.last_memberships("
                              f"'{{{as_uuid(member['account'])}}}')")[0][0]

    def periods(self, member):
        """Those that ONLINE has sold."""
        return [" ".join(row) for row in self.chain.sql(
            "SELECT to_char(first_day, 'MM-DD'), to_char(last_day, 'MM-DD'), paid"
            " FROM trib.membership JOIN trib.store s USING (store)"
            f" WHERE s.code = 'ONLINE' AND account = '{as_uuid(member['account'])}' ORDER BY first_day")]

    def attempts(self, member):
        return [" ".join(row) for row in self.chain.sql(
            "SELECT to_char(at, 'MM-DD'), outcome FROM crm.renewal_attempt"
            f" WHERE subscription = '{member['id']}' ORDER BY id")]

    def charges(self, member):
        """The requests that the gateway has seen or lost: the day, the number's last digit, and the result."""
        return [f"{c.at:%m-%d} {c.number[-1]} {c.result}" for c in self.gateways.charges if c.code == member["id"]]

    def numbers_of(self, member):
        return [number for number, order in self.gateways.orders.items() if order.get("agreement") == member["id"]]

    def messages(self, member):
        return [" ".join(row) for row in self.chain.sql(
            "SELECT to_char(ended_at, 'MM-DD'), template FROM crm.outbox"
            f" WHERE account = '{as_uuid(member['account'])}' AND state = 'sent' ORDER BY id")]
