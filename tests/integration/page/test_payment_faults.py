"""Many payments with lost, repeated and late callbacks, while trib-crm dies at each of its fault points and ONLINE is
killed: paid = credited + refunded, the bills match, and the books are right. TRIB_PAYMENTS sets their number.

Each member starts eight payments that exceed the balance's limit together, so ONLINE refuses some of them. Support
refunds another one."""

import collections
import concurrent.futures
import contextlib
import http.client
import os
import pathlib
import random
import statistics
import threading
import time

import pytest

from harness import wait_until
from member_page import PIN
from payment_case import GATEWAYS, WHY, PaymentCase
from payment_gateways import MERCHANTS

POINTS = ("create", "callback", "query", "credit", "undo", "pay_out", "commit")
EACH = 8
PAYMENTS = int(os.environ.get("TRIB_PAYMENTS", len(POINTS) * EACH))
ROUNDS = len(POINTS) * (1 + PAYMENTS // 2500)
MEMBERS = -(-PAYMENTS // (ROUNDS * EACH))  # of a round


@pytest.mark.extended
@pytest.mark.race
@pytest.mark.timeout(600 + PAYMENTS)
class Faults(PaymentCase):
    def setUp(self):
        super().setUp()
        self.random, self.reviving, self.deaths = random.Random(1), threading.Lock(), 0
        self.chain.restart_with(self.online, "online_top_ups_yuan = 1000000000")
        self.wait_online()

    def insist(self, attempt):
        """Repeat an attempt until it returns something, and start trib-crm whenever it has died."""
        def once():
            with self.reviving:
                if self.chain.process("crm").pid is None:
                    self.deaths += 1
                    self.chain.start(self.chain.crm())
            with contextlib.suppress(OSError, http.client.HTTPException):
                return attempt()
            return None

        return wait_until(once, 300, every=0.1)

    def start_all(self, visitor, orders):
        def start(yuan, gateway):
            page = visitor.post("/pay", amount=yuan, gateway=gateway)
            self.assertIn(page.status, (200, 503), page.text)
            return page.status == 200 and self.follow(page)

        return [self.insist(lambda order=order: start(*order)) for order in orders]

    def call_back(self, number):
        self.insist(lambda: self.gateways.call_back(number) == "success")

    def settle(self):
        """Return when no payment has a step left."""
        self.pass_time(901)
        self.insist(lambda: self.chain.sql("SELECT count(*) FROM crm.payment WHERE step IS NOT NULL") == [["0"]])

    def import_members(self):
        rows = [{"card_no": f"6222{next(self.numbers):08d}", "member": {"phone": self.new_phone()}}
                for _ in range(MEMBERS)]
        items = self.call("POST", "/v1/imports", {"rows": rows, "reason": "a test"})[1]["items"]
        return [{**row, **row["member"], "account": item["account"]} for row, item in zip(rows, items, strict=True)]

    def play_round(self, pool, point, kills_online):
        members = self.import_members()
        visitors = list(pool.map(self.sign_in, members))
        orders = [[(f"{self.random.randrange(70000, 100000) / 100:.2f}", self.random.choice(GATEWAYS))
                   for _ in range(EACH)] for _ in members]
        self.chain.kill(self.chain.crm())
        with self.chain.fault(f"crm.payment_after_{point}:{self.random.randint(1, MEMBERS)}"):
            self.chain.start(self.chain.crm())

        started = list(pool.map(self.start_all, visitors, orders))
        numbers = [number for own in started for number in own]
        self.assertTrue(all(map(self.gateways.pay, numbers)))
        self.random.shuffle(numbers)
        share = -(-len(numbers) // 20)
        late, repeated, others = numbers[share:2 * share], numbers[2 * share:3 * share], numbers[3 * share:]
        sent = pool.map(self.call_back, repeated * 3 + others)
        if kills_online:
            with self.reviving:
                self.chain.kill(self.online)
                self.chain.start(self.online)
        list(sent)
        self.settle()
        list(pool.map(self.call_back, late))
        for member, own in list(zip(members, started))[::3]:
            number = next(number for number in own if not self.refunded(number))
            self.insist(lambda: self.refund(member, number)[0] == 200)
        self.settle()

    def match(self, gateway):
        """Returns how many lines of the gateway's bills have each result."""
        self.chain.tribctl("channel", "set", gateway, MERCHANTS[gateway], "--top-ups", "OL*", *WHY)
        for day in self.gateways.bill_days(gateway):
            path = pathlib.Path(self.chain.dir, f"{gateway}-{day}")
            path.write_bytes(self.gateways.bill(gateway, day))
            self.assertIn(self.chain.tribctl_status("channel", "match", gateway, str(path))[0], (0, 5))
        return collections.Counter(row[0] for row in self.chain.sql(
            f"SELECT result FROM book.bill_line WHERE merchant = '{MERCHANTS[gateway]}'"))

    def test_what_was_paid_is_credited_or_refunded_to_the_fen(self):
        began = time.monotonic()

        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            for n in range(ROUNDS):
                self.play_round(pool, POINTS[n % len(POINTS)], n % len(POINTS) == 0)
                self.assertEqual(self.deaths, n + 1)

        self.chain.wait_booked()
        orders = [order for order in self.gateways.orders.values() if order["state"] == "SUCCESS"]
        paid, refunded = sum(order["amount"] for order in orders), sum(map(self.gateways.refunded, orders))
        credited = int(self.chain.sql("SELECT sum(principal) FROM trib.holding WHERE unit = 1")[0][0])
        results = sum(map(self.match, GATEWAYS), collections.Counter())
        print(f"{len(orders)} payments, {self.deaths} deaths, {time.monotonic() - began:.0f} s: paid {paid}, "
              f"credited {credited}, refunded {refunded}; {dict(results)}")
        self.assertEqual(paid, credited + refunded)
        self.assertEqual(self.chain.sql("SELECT account FROM trib.holding WHERE unit = 1 GROUP BY account"
                                        " HAVING sum(principal) > 500000"), [])
        self.assertEqual(dict(self.chain.sql("SELECT number, state FROM crm.payment WHERE state <> 'closed'")),
                         {order["number"]: "refunded" if order["refunds"] else "credited" for order in orders})
        self.assertEqual(set(results), {"matched", "refund", "paid_not_booked"})
        wait_until(lambda: self.chain.tribctl("channel", "list") == [], what="no item is open, which")
        self.assertEqual(self.chain.tribctl("books", "check")["differences"], [])


@pytest.mark.extended
@pytest.mark.skipif("TRIB_PAYMENT_TIMES" not in os.environ, reason="TRIB_PAYMENT_TIMES is not set")
class Speed(PaymentCase):
    def test_the_time_from_a_callback_to_a_sale_in_a_store(self):
        times = []
        for n in range(int(os.environ["TRIB_PAYMENT_TIMES"])):
            member = self.card()
            number = self.start(self.sign_in(member), "100", GATEWAYS[n % 2])
            sale = {"order_no": number, "card_no": member["card_no"], "amount": 10000, "pin": PIN}

            began = time.monotonic()
            self.pay(number)
            wait_until(lambda: self.chain.till("0101", "POST", "/v1/sales", sale)[0] == 201)
            times.append(time.monotonic() - began)

        print(f"callback to sale: median {statistics.median(times):.3f} s, longest {max(times):.3f} s")
