"""from the scan of a payment code to the sale's result: idle, and during a campaign and a day's renewals

The counter's page takes the times itself, from the scanner's Enter to the frame that shows the result. The test
gateways answer at once. They, Chromium and the whole chain share this machine. A busy scan counts only if messages and
renewals are both still waiting after it."""

import concurrent.futures
import os
import statistics
import sys
import unittest

from bench import TOP, BenchError, Result, load_harness, median, say
from bench_counter import SHOWN, barcode, catalog, took_ms

WALLETS = ("wechat", "alipay")
TARGET_MS = 500
CAMPAIGN = {"id": "all", "name": "All members", "trigger": "once", "limit": 100_000,
            "control_percent": 0, "template": "news", "channels": ["sms"]}
NEWS = {"id": "news", "class": "marketing", "sms": {"template": "SMS_9", "text": "新品上市。拒收请回复R"}}
SENT = "SELECT count(*) FROM crm.outbox WHERE template = 'news' AND state = 'sent'"
CHARGE_MS = """const calls = performance.getEntriesByType('resource').filter(call => call.name.endsWith('/v1/payments'))
performance.clearResourceTimings()
return Math.max(...calls.map(call => call.responseStart - call.requestStart))"""


def make_case():
    """A chain with trib-crm and a counter, whose clocks begin on 1 March. The harness must be loaded."""
    # pylint: disable=import-outside-toplevel
    sys.path[:0] = [os.path.join(TOP, "tests/integration", folder) for folder in ("counter", "page")]
    from console_case import open_browser
    from counter_case import PIN, CounterChain
    from counter_page import DESKTOP, CounterPage
    from dated_chain import DatedChain
    from harness import wait_until
    from merchants import MERCHANTS, collect_in_stores
    from message_case import CONSENT
    from renewal_case import PRICE, RULES, RenewalCase, subscribe_all

    class Case(RenewalCase):
        new_chain = staticmethod(lambda: type("Chain", (CounterChain, DatedChain), {})("2027-03-01"))

        def post(self, path, body):
            status, answer = self.call("POST", path, body)
            self.assertLess(status, 300, answer)

        def add_members(self, members, renewals):
            """The first ones buy a month, and subscribe. Returns on the day before their renewals."""
            self.chain.lift_quotas()
            self.chain.restart_with(self.online, "online_top_ups_yuan = 1000000000")
            for store in (self.online, self.chain.store("0101")):
                self.chain.restart_with(store, "lane_rate = 100000")
            self.wait_online()
            rows = [{"card_no": f"{6333 if n < renewals else 6444}{n:08d}",
                     "member": {"phone": f"139{n:08d}", "consent": CONSENT}} for n in range(members)]
            for first in range(0, members, 250):
                self.post("/v1/imports", {"rows": rows[first:first + 250], "reason": "a benchmark"})
            with concurrent.futures.ThreadPoolExecutor(12) as pool:
                list(pool.map(self.buy_month, rows[:renewals]))
            self.settle()
            for day in ("03-08", "03-15", "03-22"):
                self.begin_day(day)
            merchants = " ".join(f"WHEN '{gateway}' THEN '{number}'" for gateway, number in MERCHANTS.items())
            for code, method in subscribe_all(self.chain, merchants=merchants, price=PRICE, methods=[*WALLETS * 3]):
                self.gateways.add_agreement(method, code, f"{self.public}/callbacks/{method}", PRICE, day="2027-04-01")
            self.chain.sql("ANALYZE")
            for day in ("03-24", "03-29"):
                self.go_to(day)

        def open_counter(self):
            plan = {"id": "gold-month", "name": "金卡月卡", "tier": "gold", "months": 1, "price": PRICE}
            self.chain.publish_catalog(catalog(100), {**RULES, "tiers": [{"name": "yoga"}, {"name": "gold"}],
                                                      "memberships": [plan], "counter": {"catalog": "catalog.csv"}})
            collect_in_stores(self.chain, self.gateways)
            self.chain.staff("add", "0101", "1", "--name", "周敏", "--rights", "all")
            self.page = open_browser(self.chain, self.addClassCleanup, CounterPage, has_users=False)
            self.page.resize(DESKTOP)
            self.page.cdp("Page.addScriptToEvaluateOnNewDocument", source=SHOWN)
            self.page.open(self.chain.store("0101")["url"])
            self.page.pair(self.chain.staff("code", "0101", "1")["code"], PIN)

        def begin_busy_day(self):
            """The host has restarted, so the cashier signs in again."""
            self.post("/v1/crm/templates", NEWS)
            self.chain.restart_with(self.chain.crm(), "renewal_calls_per_second = 40")  # the default
            self.begin_day("03-31")
            self.post("/v1/campaigns", {"campaign": CAMPAIGN, "reason": "a benchmark"})
            self.page.click("周敏")
            self.page.press(PIN, "Enter")
            wait_until(lambda: all(self.progress()), what="the campaign and the renewals begin, which")

        def progress(self):
            """How many messages were sent, and how many renewals charged."""
            return int(self.chain.sql(SENT)[0][0]), len(self.gateways.charges)

    return Case()


def time_scans(case, rounds, does_count=lambda: True):
    """For so many walk-in sales, or until one does not count: the ms to the result, and the charge's part of them."""
    page, times = case.page, []
    page.wait_for_answer("return pageModule('wallets').then(m => m.wallets().length === 2)")
    page.js("performance.clearResourceTimings()")
    for n in range(rounds):
        code = case.gateways.payment_code(WALLETS[n % 2])
        page.wait_for(".tiles")
        page.scan(barcode(n % 100))
        ms = took_ms(page, lambda: page.scan(code), ".paid")
        page.press(" ")
        if not does_count():
            break
        times.append((ms, page.js(CHARGE_MS)))
    if len(times) < 2:
        raise BenchError("payments: the campaign or the renewals ended before the scans")
    return times


def run(programs, _directory, quick):
    """Run the benchmark; returns its results."""
    members, renewals, rounds = (3000, 300, 5) if quick else (10_000, 1000, 50)
    load_harness(programs)
    case = make_case()

    def is_busy():
        sent, charged = case.progress()
        return sent < members and charged < renewals

    try:
        case.setUpClass()
        say(f"payments: {members:,} members, of whom {renewals:,} renew")
        case.add_members(members, renewals)
        case.open_counter()
        say(f"payments: twice {rounds} sales in the page")
        idle = time_scans(case, rounds)
        case.begin_busy_day()
        before = case.progress()
        busy = time_scans(case, rounds, is_busy)
        meanwhile = [now - then for then, now in zip(before, case.progress())]
    except (AssertionError, unittest.SkipTest) as error:
        raise BenchError(f"payments: {error}") from error
    finally:
        case.doClassCleanups()

    result = Result("payments", "ms from the scan of a payment code to the result",
                    ("trib-crm", "scans", "median", "p95", "longest", "charge's p95", "messages meanwhile",
                     "renewals meanwhile"))
    for what, times, work in (("idle", idle, (0, 0)), ("busy", busy, meanwhile)):
        ms, charges = zip(*times)
        p95, charge_p95 = (statistics.quantiles(x, n=20, method="inclusive")[-1] for x in (ms, charges))
        result.row(what, len(ms), median(ms), p95, max(ms), charge_p95, *work)
        result.target(f"{what}, p95", p95, " ms", TARGET_MS, TARGET_MS)
    return [result]
