"""Many renewals are due on one day. Requests and answers are lost, callbacks repeated and charges declined, while
trib-crm dies at each of its fault points. TRIB_RENEWALS sets their number.

The members are imported and buy their month at a till. Their subscriptions are inserted by SQL."""

import collections
import concurrent.futures
import contextlib
import http.client
import os
import pathlib
import random
import time

import pytest

from harness import wait_until
from payment_case import GATEWAYS, WHY
from payment_gateways import MERCHANTS
from renewal_case import PRICE, RenewalCase, subscribe_all
from text import ChainError

RENEWALS = int(os.environ.get("TRIB_RENEWALS", 100))
METHODS = ("wechat", "alipay", "wechat", "alipay", "stored_value")
FAULTS = dict.fromkeys(("lose_request", "lose_answer", "twice", "decline"), 0.05)
# Each day with its fault points, in the order in which the work reaches them. A notice whose fate a death has left
# unknown is sent again on the second day.
DAYS = {"03-24": ["renewal_after_decision"], "03-25": [], "03-29": ["renewal_after_announce"],
        "03-31": ["renewal_after_decision", "renewal_after_charge", "payment_after_callback", "payment_after_query",
                  "payment_after_credit", "payment_after_commit"], "04-01": [], "04-03": []}


@pytest.mark.extended
@pytest.mark.race
@pytest.mark.timeout(600 + RENEWALS)
class Faults(RenewalCase):
    settle_s = 120 + RENEWALS // 10

    def setUp(self):
        self.random, self.points, self.deaths = random.Random(1), [], []
        self.chain.restart_with(self.online, "online_top_ups_yuan = 1000000000")
        for store in (self.online, self.chain.store("0101")):
            self.chain.restart_with(store, "lane_rate = 100000")
        self.chain.set_quota("fetched", "none")
        self.wait_online()

    # Deaths

    def start_crm(self):
        """Start it with the next fault point. It may die before it is ready."""
        point = f"crm.{self.points[0][0]}:{self.points[0][1]}" if self.points else ""
        with self.chain.fault(point), contextlib.suppress(ChainError):
            super().start_crm()

    def watch_crm(self):
        while self.chain.process("crm").pid is None:
            self.deaths.append(self.points.pop(0)[0])
            self.start_crm()

    def die_at(self, *points):
        self.points = [(point, 1) for point in points]
        self.chain.kill(self.chain.crm())
        self.start_crm()

    def post_fatally(self, post):
        with self.assertRaises((OSError, http.client.HTTPException)):
            post()
        wait_until(lambda: self.chain.process("crm").pid is None)
        self.watch_crm()

    # The month

    def enrol(self):
        rows = [{"card_no": f"6333{n:08d}", "member": {"phone": f"139{n:08d}"},
                 **({"principal": PRICE} if METHODS[n % 5] == "stored_value" else {})} for n in range(RENEWALS)]
        for first in range(0, RENEWALS, 250):
            status, answer = self.call("POST", "/v1/imports", {"rows": rows[first:first + 250], "reason": "a test"})
            self.assertEqual(status, 200, answer)
        with concurrent.futures.ThreadPoolExecutor(12) as pool:
            list(pool.map(self.buy_month, rows))
        self.settle()

    def subscribe_all(self):
        merchants = " ".join(f"WHEN '{gateway}' THEN '{number}'" for gateway, number in MERCHANTS.items())
        for code, method in subscribe_all(self.chain, merchants=merchants, price=PRICE, methods=list(METHODS)):
            if method in GATEWAYS:
                self.gateways.add_agreement(method, code, f"{self.public}/callbacks/{method}", PRICE, day="2027-04-01")
        self.chain.sql("ANALYZE")

    def subscribe_fatally(self):
        """Returns a member whose charge will stay pending. Their first consent gets no answer."""
        member = self.holder()
        self.die_at("renewal_after_consent")
        self.post_fatally(lambda: self.consent(member, "wechat"))
        self.gateways.charge_faults[self.subscribe(member, "wechat")["id"]] = ["pending"]
        return member

    def cancel_fatally(self, member):
        """The cancellation is only in its file when the charge succeeds."""
        visitor = self.prove_number(member["phone"])
        self.die_at("renewal_after_opt_out", "payment_after_undo", "payment_after_pay_out")
        self.post_fatally(lambda: visitor.post("/renewal/cancel", id=member["id"]))
        self.gateways.settle(self.numbers_of(member)[0])
        self.wait_minutes(5)

    def live(self):
        """Returns the member who has cancelled, and the seconds that each day has taken."""
        member, seconds = self.subscribe_fatally(), {}
        self.enrol()
        for day in ("03-08", "03-15", "03-22"):
            self.go_to(day)
        self.subscribe_all()
        self.gateways.set_random_faults(1, **FAULTS)
        for day, points in DAYS.items():
            began = time.monotonic()
            self.points = [(point, self.random.randint(1, 1 if "decision" in point else 1 + RENEWALS // 200))
                           for point in points]
            self.go_to(day)
            if day == "03-31":
                self.cancel_fatally(member)
            self.wait_minutes(60)
            self.assertEqual(self.points, [])
            seconds[day] = round(time.monotonic() - began)
            print(day, seconds[day], "s", flush=True)
        return member, seconds

    # The results

    def match(self, gateway):
        self.chain.tribctl("channel", "set", gateway, MERCHANTS[gateway], *WHY)
        for day in ("2027-03-31", "2027-04-01", "2027-04-02", "2027-04-03"):
            path = pathlib.Path(self.chain.dir, f"{gateway}-{day}")
            path.write_bytes(self.gateways.bill(gateway, day))
            self.chain.tribctl("channel", "match", gateway, str(path), "--day", day, "--merchant", MERCHANTS[gateway],
                               statuses=(0, 5))

    def count_outcomes(self):
        """Count the inserted subscriptions by what the gateways, the SMS provider and the books have seen of them."""
        paid = collections.Counter(o["agreement"] for o in self.gateways.orders.values() if o["state"] == "SUCCESS")
        days, first_charges, outcomes = collections.defaultdict(set), {}, collections.Counter()
        notified = {m["to"] for m in self.providers.inbox if m.get("values", {}).get("month_day") == "3月31日"
                    and "amount" in m["values"]}
        for charge in self.gateways.charges:
            first_charges.setdefault(charge.code, f"{charge.at:%m-%d}")
            days[charge.code].add(charge.at.date())
        for card, code, method, reason, sold in self.chain.sql_by_card("""
                SELECT card, s.id, method, reason, (SELECT count(*) - 1 FROM trib.membership WHERE account = s.account)
                FROM crm.subscription s JOIN book.card USING (account) WHERE terms = ''"""):
            charged = paid[code] if method in GATEWAYS else int(sold)
            if f"139{card[-8:]}" not in notified or first_charges.get(code, "03-31") != "03-31":
                outcomes["without a notice, or on another day"] += 1
            elif (charged, sold, reason) == (1, "1", ""):
                outcomes["renewed"] += 1
            elif (charged, sold, reason, len(days[code])) == (0, "0", "payment_failed", 3):
                outcomes["failed three times"] += 1
            else:
                outcomes[f"{method}: charged {charged}, sold {sold}, {reason}"] += 1
        return outcomes

    def test_nobody_is_missed_or_charged_twice_or_without_a_notice(self):
        member, seconds = self.live()

        outcomes = self.count_outcomes()
        faults = collections.Counter(fault for charge in self.gateways.charges for fault in charge.faults.split())
        print(f"{dict(outcomes)}; {len(self.deaths)} deaths; {dict(faults)}; seconds {seconds}", flush=True)
        self.assertEqual(outcomes["renewed"] + outcomes["failed three times"], RENEWALS, outcomes)
        self.assertEqual((self.periods(member), self.refunded(self.numbers_of(member)[0])), ([], PRICE))
        self.assertEqual(self.gateways.violations, [])
        self.assertEqual(self.chain.tribctl("renewal", "check")["differences"], [])
        for gateway in GATEWAYS:
            self.match(gateway)
        wait_until(lambda: self.chain.tribctl("channel", "list") == [], what="no item is open, which")
        self.assertEqual(self.chain.sql("SELECT result FROM book.bill_line WHERE result <> 'matched'"),
                         [["paid_not_booked"]] * 2)  # the charge after the cancellation, and its refund
        self.assertEqual(self.chain.tribctl("books", "check")["differences"], [])
