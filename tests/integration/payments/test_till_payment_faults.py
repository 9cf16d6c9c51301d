"""Random store payments meet faulty gateways, broken links, a restore of HQ, and a kill at each fault point.

Cashiers in threads make the payments while the main thread causes the faults. In the end the test compares three
parties: the gateways, the books and the hosts. TRIB_STORE_PAYMENTS is the least number of payments. The cashiers go on
until each fault has happened."""

import collections
import concurrent.futures
import itertools
import os
import pathlib
import random
import re
import threading
import time

import pytest

from harness import TOP, http, wait_until
from store_payment_case import PIN, WALLETS, StorePaymentCase

PAYMENTS = int(os.environ.get("TRIB_STORE_PAYMENTS", 60))
CASHIERS = min(48, 6 + PAYMENTS // 100)
BOUND_S = 300
PAYMENTS_PER_ORDER = 64  # as in store-agent/core/payment.h
BEHAVIOURS = {"instant": 12, "confirm": 2, "late": 1, "declined": 1, "poor": 1, "expired": 1, "lost": 1, "error": 1,
              "dropped": 1}
ENDS = {"sell": 10, "refund": 2, "cancel_sold": 1, "void": 2, "cancel": 1, "forget": 1, "impatient": 2, "manager": 1}
BOOKED = """
    SELECT t.payment_ref, sum(t.amount)
    FROM trib.whole_journal j, unnest(j.kind, j.bytes) e(kind, bytes), trib.tenders_of(e.bytes, e.kind) t
    WHERE t.payment_ref LIKE 'SP%'
    GROUP BY 1"""
STATES = """
    SELECT p.gateway, p.state, p.step, p.reason, r.state, r.reason, count(*)
    FROM crm.payment p
    LEFT JOIN crm.refund r ON r.payment = p.number
    GROUP BY 1, 2, 3, 4, 5, 6"""
NOT_FOLLOWED = """
    SELECT 1
    FROM trib.incarnation i
    LEFT JOIN crm.cursor c ON (c.reader, c.node, c.incarnation) = ('events', i.store, i.incarnation)
    WHERE i.store > 0 AND i.booked_seq > coalesce(c.seq, 0)"""


def fault_points(folder, names):
    sources = "".join(path.read_text("utf-8") for path in sorted(pathlib.Path(TOP, folder).rglob("*.c")))
    return sorted(set(re.findall(rf'FAULT_POINT\("(\w+\.(?:{names}))"', sources)))


class Cashier:
    """Acts as the tills' guide says, and repeats a request that gets no answer."""

    def __init__(self, test, host, seed):
        self.test, self.gateways, self.host, self.random = test, test.gateways, host, random.Random(seed)
        self.card = test.card(store=host["store"])

    def call(self, path, body=None, refusals=()):
        """Returns the answer, or None after one of these refusals."""
        def attempt():
            assert not self.test.is_aborted
            try:
                status, _, answer = http(f"{self.host['url']}/v1/{path}", "GET" if body is None else "POST",
                                         self.host["token"], body, None, 60)
            except OSError:
                return None
            return status != 503 and answer

        answer = wait_until(attempt, BOUND_S, f"an answer to {path}", 0.2)
        assert "error" not in answer or answer["error"]["code"] in refusals, (path, answer)
        return None if "error" in answer else answer

    def pick(self, weights):
        return self.random.choices(list(weights), weights.values())[0]

    def scan(self, order, behaviour):
        coupon = self.random.choice((0, 0, 0, order["amount"] // 20))
        code = self.gateways.payment_code(self.random.choice(WALLETS), behaviour, coupon)
        self.test.codes.append(code)
        for _ in range(self.random.choice((1, 1, 1, 1, 3))):
            payment = self.call("payments", {**order, "code": code})
        return payment

    def wait_result(self, payment, confirms):
        def result():
            if confirms and payment["payment_ref"] in self.gateways.orders:
                self.gateways.pay(payment["payment_ref"])
            last = self.call(f"payments?order_no={payment['order_no']}")["payments"][-1]
            return last["state"] != "pending" and last

        return payment if payment["state"] != "pending" else wait_until(result, BOUND_S, f"the end of {payment}", 0.25)

    def send(self, order, payment=None, refusals=(), **more):
        """Without a payment, the customer pays cash."""
        tender, ref = (payment["tender"], {"payment_ref": payment["payment_ref"]}) if payment else ("cash", {})
        if order["verb"] == "top_up":
            return self.call("top-ups", {"order_no": order["order_no"], "card_no": self.card, "paid": order["amount"],
                                         "tender": tender, **ref}, refusals)
        return self.call("sales", {"order_no": order["order_no"], "walk_in": True, "amount": order["amount"],
                                   "tenders": [{"type": tender, "amount": order["amount"], **ref}], **more}, refusals)

    def collect(self, order, end):
        """Scan codes until one has paid, or the cashier does not wait for its result. Returns that payment. While
        trib-crm is down, each scan fails at once, so an order may reach its limit. A new one then begins."""
        for n_failed in itertools.count():
            if n_failed > 0 and n_failed % PAYMENTS_PER_ORDER == 0:
                self.test.served.append((self.host["store"], order["order_no"]))
                order["order_no"] = self.test.order_no()
            behaviour = self.pick(BEHAVIOURS)
            payment = self.scan(order, behaviour)
            shows_paid = behaviour != "late" and self.test.kept(payment) > 0 and payment["state"] == "pending"
            if end == "impatient" or end == "manager" and shows_paid:
                return payment
            payment = self.wait_result(payment, behaviour == "confirm" and self.random.random() < 0.6)
            if payment["state"] == "paid":
                return payment

    def serve(self):
        end = self.pick(ENDS)
        order = {"order_no": self.test.order_no(), "amount": self.random.randint(1, 3000),
                 "verb": "top_up" if end not in ("manager", "cancel_sold") and self.random.random() < 0.2 else "sale"}
        payment = self.collect(order, end)
        if payment["state"] == "paid" and self.random.random() < 0.1:
            assert not self.send(order, refusals=["payment_unused"])
            assert not self.send({**order, "order_no": "another"}, payment, ["bad_value"])

        if end in ("void", "impatient"):
            self.call(f"payments/{payment['payment_ref']}/void", {})
            self.send(order)
        elif end == "forget":
            self.test.forgotten[payment["payment_ref"]] = order["amount"]
        elif end != "cancel":
            sold = self.send(order, payment, accept_pending=end == "manager")
        if end in ("cancel", "cancel_sold"):
            self.call(f"orders/{order['order_no']}/cancel", {"verb": order["verb"]})
        elif end == "refund":
            how = {"amount": self.random.randint(1, order["amount"])} if order["verb"] == "sale" else \
                {"card_no": self.card, "pin": PIN}
            self.call("refunds", {"order_no": order["order_no"], "of": {"txn": sold["txn"]}, **how})
        self.test.served.append((self.host["store"], order["order_no"]))

    def work(self):
        while not self.test.closing.is_set():
            self.serve()


@pytest.mark.extended
@pytest.mark.race
@pytest.mark.timeout(600 + PAYMENTS // 5)
class Faults(StorePaymentCase):
    stores, crm_settings = 2, {"confirm_seconds": 3}

    def wait(self, condition, what):
        """Wait while the cashiers work. The failure of one ends the test."""
        wait_until(lambda: any(c.done() and c.result() for c in self.cashiers) or condition(), BOUND_S, what)

    def kill_at(self, points):
        """Let each of these (daemon, fault point) die there, and start it again."""
        def restart_dead():
            for node, point in list(points):
                if self.chain.process(node["name"]).pid is None:
                    self.chain.start(node)
                    points.remove((node, point))
                    self.kills[point] += 1
            return not points

        for node, point in points:
            self.chain.kill(node)
            with self.chain.fault(f"{point}:{1 + self.kills[point] * 5}"):
                self.chain.spawn(node)  # it may die before it is ready
        self.wait(restart_dead, f"a kill at {[point for _, point in points]}")

    def wait_scans(self, count):
        self.wait(lambda: len(self.codes) >= count, f"{count} scans")

    def break_link(self):
        with self.chain.offline(self.host):
            self.wait_scans(len(self.codes) + CASHIERS // 2)

    def restore_hq(self):
        dump = self.chain.dump()
        self.wait_scans(len(self.codes) + 3 * CASHIERS)
        for node in self.chain.crm(), self.chain.hq():
            self.chain.kill(node)
        self.chain.load(dump)
        for node in self.chain.hq(), self.chain.crm():
            self.chain.start(node)

    def faults(self):
        """The daemons have their fault points at the same time, which shortens the run."""
        at_store = fault_points("store-agent", r"payment_\w+|before_commit|after_commit")
        by_node = [(self.chain.store("0101"), at_store[::2]), (self.chain.store("0102"), at_store[1::2]),
                   (self.chain.hq(), fault_points("hq", r"payment_\w+")),
                   (self.chain.crm(), fault_points("crm", r"store_payment_\w+|refund_\w+|payment_after_pay_out"))]
        self.assertTrue(all(points for _, points in by_node))
        for together in itertools.zip_longest(*([(node, point) for point in points] for node, points in by_node)):
            yield lambda points=together: self.kill_at(list(filter(None, points)))
        yield self.break_link

    def trade(self):
        cashiers = [Cashier(self, self.chain.stores()[n % self.stores], n) for n in range(CASHIERS)]
        faults = [*self.faults(), self.restore_hq, *list(self.faults()) * (PAYMENTS // 5000)]
        with concurrent.futures.ThreadPoolExecutor(CASHIERS) as pool:
            self.cashiers = [pool.submit(cashier.work) for cashier in cashiers]
            try:
                for n, fault in enumerate(faults):
                    fault()
                    self.wait_scans(PAYMENTS * (n + 1) // len(faults))
                self.closing.set()
                for cashier in self.cashiers:
                    cashier.result()
            finally:
                self.is_aborted = True

    def settle(self):
        """Wait until each void and refund has ended. Some wait an hour, and a restart makes a host ask at once."""
        def is_settled():
            self.pass_time(1200)
            self.served[:] = [(store, order_no) for store, order_no in self.served if any(
                p["state"] in ("pending", "voided") and not p["ended"]
                for p in self.chain.till(store, "GET", f"/v1/payments?order_no={order_no}")[2]["payments"])]
            return not self.served and not self.chain.sql("SELECT 1 FROM crm.refund WHERE state <> 'refunded'")

        for host in self.chain.stores():
            self.chain.kill(host)
            self.chain.start(host)
        self.chain.wait_at_rest()
        wait_until(lambda: not self.chain.sql(NOT_FOLLOWED), BOUND_S, "trib-crm has read the books, which")
        try:
            wait_until(is_settled, BOUND_S, "all voids and refunds have ended, which", 0.25)
        except AssertionError as error:
            self.fail(f"{error}: {len(self.served)} orders, such as {self.served[:3]}; {self.chain.sql(STATES)}")

    def assert_money_adds_up(self):
        booked = collections.Counter({ref: int(fen) for ref, fen in self.chain.sql(BOOKED)})
        unused = collections.Counter({p["payment_ref"]: p["amount"] for host in self.chain.stores()
                                      for p in self.till(200, "GET payments", store=host["store"])["payments"]})
        kept = collections.Counter({number: self.gateways.kept(number) for number in self.gateways.orders})
        paid = sum(order["amount"] for order in self.gateways.orders.values() if "paid_at" in order)

        print(f"\n{len(self.codes)} payments, {self.kills.total()} kills at {len(self.kills)} fault points; in fen: "
              f"paid {paid} - returned {paid - kept.total()} = booked {booked.total()} + unused {unused.total()}")
        self.assertEqual({ref: (kept[ref], booked[ref], unused[ref]) for ref in {*kept, *booked, *unused}
                          if kept[ref] != booked[ref] + unused[ref]}, {})
        self.assertEqual(dict(unused), self.forgotten)

    def assert_bills_leave_only_the_unused_open(self):
        def listed(what):
            return self.call("GET", f"/v1/{what}?limit=1000")[1]["items"]

        due = {(wallet, day) for wallet in WALLETS for day in self.gateways.bill_days(wallet)}
        for day in {day for _, day in due}:
            self.chain.tribctl("channel", "fetch", "--from", day)
        wait_until(lambda: due <= {(bill["channel"], bill["day"]) for bill in listed("bills")} and
                   not self.chain.sql("SELECT 1 FROM crm.bill_fetch WHERE reason = 'not_fetched'"),
                   BOUND_S, "the bills are matched, which")
        self.assertCountEqual([(item["result"], item["order_no"], item["billed"]) for item in listed("bill-items")],
                              [("paid_not_booked", *unused) for unused in self.forgotten.items()])

    def assert_no_secrets(self):
        """The chain's folder has all logs, journals and spools, and PostgreSQL's files with its WAL."""
        keys = [self.gateways.api_key.encode(), self.gateways.identity[-1].splitlines()[5].encode()]
        codes, with_keys = {code.encode() for code in self.codes}, set()
        pathlib.Path(self.chain.dir, "dump").write_text(self.chain.dump(), "utf-8")
        self.chain.down()
        for path in filter(pathlib.Path.is_file, pathlib.Path(self.chain.dir).rglob("*")):
            content = path.read_bytes()
            found = {m.string[m.start():m.start() + 18] for start in (b"13", b"28")
                     for m in re.finditer(start + rb"(?=\d{16})", content)}
            self.assertEqual(found & codes, set(), path)
            if any(key in content for key in keys):
                with_keys.add(str(path.parent))
        self.assertEqual(with_keys, {self.chain.crm()["data"]})

    def test_case_21_paid_less_returned_is_booked_plus_unused(self):
        self.codes, self.served, self.forgotten, self.kills = [], [], {}, collections.Counter()
        self.closing, self.is_aborted = threading.Event(), False
        self.chain.set_quota("gateway_refunds", "none")
        began = time.monotonic()

        self.trade()
        print(f"\nthe payments took {time.monotonic() - began:.0f} s")
        self.settle()

        self.assert_money_adds_up()
        self.assert_bills_leave_only_the_unused_open()
        self.assert_no_secrets()
