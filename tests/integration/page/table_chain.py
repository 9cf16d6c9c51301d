"""The chain that all seeds of test_feature_table.py share: its rules, its clock, and the calls of its interfaces."""

import json
import re

from dated_chain import DatedChain
from harness import TOP, http, wait_until
from renewal_case import WORK, RenewalCase
from table_model import ONLINE, Mismatch
from tier_rules import publish

STORES = ("0101", "0102", "0103")
WHY = {"reason": "a test"}
TIERS = ("silver", "swim", "gold", "platinum")  # each gives a tenth off the article of its name
COUPON = 1000
ENTRY = {"sku": "entry", "per_day": 1}
CAMPAIGNS = {"welcome": {"trigger": "joined"}, "referral": {"trigger": "referred", "min_amount": 1}}
RULES = {
    "name": "features", "account_types": [{"name": "default", "idle_days": 2000}],
    "points": [{"id": "points", "points": 1, "per": 100}],
    "tiers": [{"name": tier} for tier in TIERS],
    "prices": [{"id": f"{t}-price", "tiers": [t], "sku": [t], "type": "percentage", "value": 10} for t in TIERS],
    "top_ups": [{"id": "bonus", "steps": [{"paid": 10000, "bonus": 1500}], "bearer": {"hq": 100}}],
    "packages": [{"id": "massage", "uses": 4, "list": 3000, "price": 9900, "valid_days": 30,
                  "bearer": {"issuer": 100}}],
    "memberships": [{"id": "gold-month", "tier": "gold", "months": 1, "price": 2500, "includes": [ENTRY]},
                    {"id": "gold-year", "tier": "gold", "months": 12, "price": 26000, "min_price": 20000,
                     "includes": [ENTRY]},
                    {"id": "swim-week", "tier": "swim", "days": 7, "price": 1500},
                    {"id": "swim-month", "tier": "swim", "months": 1, "price": 4000}],
    "promotions": [{"id": "ten", "group": "coupon", "type": "fixed", "value": COUPON, "issue": {"days": 365}},
                   {"id": "promised", "group": "coupon", "type": "fixed", "steps": [{"min": 3000, "value": 500}],
                    "issue": {"days": 365}}]}
CHAIRS = [f"chair {n}" for n in range(40)]
CALENDAR = {"services": [{"name": "cut", "minutes": 15}, {"name": "yoga", "minutes": 15, "resources": ["studio"]}],
            "resources": [*CHAIRS, "studio"], "resource_details": [{"name": "studio", "seats": len(CHAIRS)}],
            "hours": dict.fromkeys("mon tue wed thu fri sat sun".split(), ["00:00-23:00"])}
IS_CRM_IDLE = f"""
    SELECT 1 FROM crm.follower
    WHERE state = 'following' AND ({WORK}) = 0 AND NOT EXISTS (
        SELECT * FROM book.journal_heads() WHERE seq > 0
        EXCEPT SELECT node, incarnation, seq FROM crm.cursor WHERE reader = 'events')
        AND NOT EXISTS (SELECT FROM crm.campaign WHERE searched_on IS DISTINCT FROM book.day_of(now()))
        AND NOT EXISTS (SELECT FROM crm.enrolment WHERE state = 'due') AND NOT EXISTS (TABLE crm.late_store)"""
IS_REVIEWED = """
    SELECT 1 FROM trib.tier_review
    WHERE booking >= (SELECT coalesce(max(no), 0) FROM trib.booking WHERE store > 0) AND swept IS NULL
        AND NOT EXISTS (TABLE trib.tier_review_due) AND NOT EXISTS (TABLE trib.tier_correction)"""
# Field 15 of an entry has its effects, each with lot (1), unit (2; 1 is value), principal (3) and bonus (4).
TAKEN = """
    SELECT trib.sint_of(x, 1), -trib.sint_of(x, 3), -trib.sint_of(x, 4)
    FROM trib.entry_at({}, {}, {}) e, trib.fields_of(e.bytes, 15) x
    WHERE trib.int_of(x, 2) = 1 AND trib.sint_of(x, 3) <= 0"""


class Refused(Mismatch):
    def __init__(self, path, error):
        super().__init__(f"{path} is refused: {json.dumps(error, ensure_ascii=False)}")
        self.code = error["code"]


def refusal(call, *args, **fields):
    """The code with which the call is refused, or None."""
    try:
        call(*args, **fields)
    except Refused as refused:
        return refused.code
    return None


def accepted(path, answer):
    if "error" in answer:
        raise Refused(path, answer["error"])
    return answer


class FranchiseChain(DatedChain):
    """Each store is a legal entity, with its code as the name."""

    def _issue_code(self, code, region, *options):
        return super()._issue_code(code, region, "--entity", code, *options)

    def _pending(self, hosts, with_reports):
        """No step waits for two timers. A store reports only with its next heartbeat that it has applied all messages,
        and the tier review passes HQ's own entries only once a minute, unless they can change a tier."""
        for why in super()._pending(hosts, with_reports):
            if not re.search(r"applied (\d+) of \1 ", why) and not ("tier review" in why and self.sql(IS_REVIEWED)):
                yield why


class TableCase(RenewalCase):
    """`stores` are the open ones, and `rules` those in force. A refused call raises Refused."""

    @staticmethod
    def new_chain():
        return FranchiseChain("2027-03-01")

    @classmethod
    def prepare_crm(cls):
        cls.chain.add_store(STORES[2], 1)
        settings = super().prepare_crm()
        cls.gateways.templates = {plan["id"]: str(n) for n, plan in enumerate(RULES["memberships"], 1)}
        return {**settings, **cls.gateways.settings(), "message_poll_ms": 300}

    def setUp(self):
        self.stores, self.step = list(STORES), 0
        self.nodes = {code: int(node) for code, node in self.chain.sql("SELECT code, store FROM trib.store")}
        self.chain.sql("INSERT INTO trib.quota_setting (quota, scope, subject)"
                       " SELECT quota, scope, '' FROM trib.quota ON CONFLICT DO NOTHING")
        self.publish(RULES)
        self.chain.tribctl("crm", "add-template", f"{TOP}/deploy/examples/crm/templates/appointment-reminder.json")
        for store in STORES:
            self.hq(f"crm/calendars/{store}", **CALENDAR)
        self.run_campaigns()

    # Calls

    def hq(self, path, **body):
        return accepted(path, self.call("POST" if body else "GET", f"/v1/{path}", body or None)[1])

    def at(self, code, path, /, **body):
        """Call a store as its manager's till. The store asks HQ for news, as it does outside the tests."""
        store = self.chain.store(code)
        return accepted(path, http(f"{store['url']}/v1/{path}", "POST" if body else "GET", store["token"],
                                   body or None, {"Cache-Control": "no-cache"}, 60)[2])

    def as_crm(self, path, body):
        return accepted(path, self.call("POST", f"/v1/crm/{path}", body, self.crm_token())[1])

    def ask_for_code(self, account, its_pass):
        return self.as_crm("member-codes", {"account": account, "pass": its_pass})

    def online_txn(self, order_no):
        """Of an order that trib-crm has made."""
        return wait_until(lambda: self.chain.sql(
            "SELECT concat_ws('-', store, incarnation, seq) FROM book.journal_entry"
            f" WHERE store = '{ONLINE}' AND business_day = '{self.today}' AND order_no = '{order_no}'"),
            what=f"{order_no} is booked, which")[0][0]

    def entry(self, txn):
        code, incarnation, seq = txn.split("-")
        return self.nodes[code], int(incarnation), int(seq)

    def lot_of(self, txn):
        node, incarnation, seq = self.entry(txn)
        return node << 42 | incarnation << 32 | seq

    def taken_by(self, txn):
        """[(lot, principal, bonus)] of an order that stored value has paid."""
        rows = wait_until(lambda: self.chain.sql(TAKEN.format(*self.entry(txn))), what=f"{txn} takes value, which")
        return [tuple(map(int, row)) for row in rows]

    # The whole chain

    @property
    def today(self):
        return self.now.date()

    def rule(self, kind, its_id):
        return next((rule for rule in self.rules[kind] if rule["id"] == its_id), None)

    def publish(self, rules):
        self.rules = rules
        publish(self.chain, rules)

    def run_campaigns(self):
        """Start them, or resume them after a restore."""
        wait_until(lambda: self.chain.sql("SELECT 1 FROM crm.campaigner WHERE NOT must_pause"))
        for its_id, terms in CAMPAIGNS.items():
            last = self.hq("campaigns", **WHY, campaign={"id": its_id, "reward": {"coupon": "promised"},
                                                        "limit": 100000, **terms})["id"]
        wait_until(lambda: self.chain.sql(f"SELECT 1 FROM crm.campaign WHERE proposal = {last} AND NOT is_paused"))

    def close_store(self, code):
        self.stores.remove(code)
        self.hq(f"stores/{code}/close", home=self.stores[0], yes=True, **WHY)
        wait_until(lambda: self.hq(f"stores/{code}/incarnations")["items"][0]["state"] == "ended")
        self.chain.kill(self.chain.store(code))
        self.chain.state["stores"].remove(self.chain.store(code))
        self.chain._save()

    def rest(self):
        """Return when neither the chain nor trib-crm has anything to do."""
        def is_idle():
            self.gateways.wait_callbacks()
            return self.chain.sql(IS_CRM_IDLE)

        def is_at_rest():
            wait_until(is_idle, self.settle_s, "trib-crm is idle, which")
            self.chain.wait_at_rest()
            return is_idle()

        wait_until(is_at_rest, self.settle_s, "all is at rest, which")

    def allow_codes(self):
        """A number gets only one sign-in code a minute, and a step is shorter."""
        self.chain.sql("DELETE FROM crm.code")
