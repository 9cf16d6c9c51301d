"""A store's disk gets full, or its clock cannot be trusted: it stops spends first and cancels last,
and reports why. It loses nothing that it has answered, and trades again without a restart."""

import datetime
import itertools
import os
import shutil
import signal
import tempfile
import threading
import time
import unittest

import pytest

import wire
from clock_host import HAS_FAKETIME, ClockHost
from harness import BUILD, wait_until
from store_case import Store
from volume import KIB, MIB, Volume
from wire import PROTOCOL, envelope, messages


class Trading:
    """A till's calls, and what the store must answer. Classes that use it have a self.store."""

    numbers = itertools.count(1)
    days = itertools.count(1)

    def order(self):
        """A new order number, for any thread."""
        return f"n{next(self.numbers)}"

    def sale(self, amount=1):
        return self.store.till("POST", "/v1/sales", {"order_no": self.order(), "card_no": "6001",
                                                     "amount": amount})

    def top_up(self):
        return self.store.till("POST", "/v1/top-ups", {"order_no": self.order(), "card_no": "6001",
                                                       "paid": 1, "tender": "cash"})

    def cancel(self, order=None):
        return self.store.till("POST", f"/v1/orders/{order or self.order()}/cancel",
                               {"verb": "sale"})

    def close_day(self):
        """Close a day long ago, another one at each call."""
        day = datetime.date(2000, 1, 1) + datetime.timedelta(days=next(self.days))
        return self.store.till("POST", f"/v1/days/{day}/close", {})

    def expect(self, code, what, refused):
        """Make these calls: all must be refused with the code, or all must succeed."""
        for call in what:
            status, headers, answer = call()
            if refused:
                self.assertEqual((status, answer["error"]["code"], answer["error"]["retryable"]),
                                 (503, code, True), call)
                self.assertGreater(int(headers["Retry-After"]), 0)
            else:
                self.assertIn(status, (200, 201), answer)

    def expect_level(self, code, level):
        """The calls of the first `level` ranks (of three) must be refused, the others must succeed.
        Replays and reads must always be answered."""
        spends = [self.sale, lambda: self.store.till("POST", "/v1/points/redemptions", {
            "order_no": self.order(), "card_no": "6001", "points": 1, "item": "cup"})]
        values = [self.top_up,
                  lambda: self.store.till("POST", "/v1/cards", {"card_no": self.order()}),
                  lambda: self.store.till("POST", "/v1/refunds", {
                      "order_no": self.order(), "of": {"store": "0107", "order_no": "kept"},
                      "amount": 1})]
        for rank, calls in enumerate((spends, values, [self.cancel, self.close_day]), 1):
            self.expect(code, calls, rank <= level)
        health = self.store.till("GET", "/v1/health")[2]
        self.assertEqual((health["mode"], health.get("why"), health.get("whys")),
                         ("degraded", code, [code]) if level else ("normal", None, None))
        status, headers, _ = self.store.till("POST", "/v1/sales", {
            "order_no": "kept", "card_no": "6001", "amount": 5000})
        self.assertEqual((status, headers["Idempotent-Replayed"]), (201, "true"))
        quote = self.store.till("POST", "/v1/quotes", {"card_no": "6001", "amount": 1})[2]
        self.assertEqual((quote["approvable"], quote.get("why")),
                         (False, code) if level else (True, None))
        self.assertEqual(self.store.till("GET", f"/v1/accounts/{self.account}")[0], 200)
        self.assertEqual(self.store.till("GET", "/v1/orders/kept")[0], 200)

    def fill(self):
        """A card to spend from, and a sale to repeat and to refund."""
        self.account = self.store.fill("6001", 100000)
        self.assertEqual(self.store.till("POST", "/v1/sales", {
            "order_no": "kept", "card_no": "6001", "amount": 5000})[0], 201)

    def whys(self):
        return self.store.till("GET", "/v1/health")[2].get("whys", [])

    def wait_whys(self, *codes):
        wait_until(lambda: self.whys() == list(codes), 30, f"{codes or 'no trouble'}")


class Disk(Trading, unittest.TestCase):
    """A reserve of 8 MiB on a volume of 32 MiB. The three levels begin below 8, 4 and 1/2 MiB of
    free space. The store gives up its ballast of 1 MiB below 2 MiB."""

    def setUp(self):
        self.volume = Volume(32)
        self.addCleanup(self.volume.end)
        self.store = Store("disk_reserve_mib = 8\n", os.path.join(self.volume.path, "data"))
        self.addCleanup(self.store.close)
        self.ballast = os.path.join(self.store.data, "ballast")
        self.pid = self.store.process.pid
        self.said = 0
        self.fill()

    def wait_log(self, text):
        wait_until(lambda: text in self.store.log(), 30, f"the log says {text}, which")

    def wait_log_again(self, text):
        """Wait until the log has the text once more than at the last call."""
        self.said += 1
        wait_until(lambda: self.store.log().count(text) >= self.said, 30,
                   f"the log says {text} again, which")

    def expect_recovery(self):
        """With free space again everything works in the same process, and the ballast is back."""
        self.wait_whys()
        wait_until(lambda: os.path.exists(self.ballast), 30, "the ballast is back, which")
        self.expect_level("disk_low", 0)
        self.assertIsNone(self.store.process.poll())

    def test_a_disk_that_fills_stops_spends_then_top_ups_then_all(self):
        self.assertEqual(os.stat(self.ballast).st_size, MIB)
        self.assertEqual(os.stat(self.ballast).st_mode & 0o777, 0o600)
        self.expect_level("disk_low", 0)
        for room, level in ((8 * MIB - 64 * KIB, 1), (4 * MIB - 64 * KIB, 2)):
            self.volume.leave(room)
            self.wait_log(f"event=disk_low level={level} ")
            self.expect_level("disk_low", level)
            self.assertTrue(os.path.exists(self.ballast))
        self.volume.leave(2 * MIB - 64 * KIB)
        wait_until(lambda: not os.path.exists(self.ballast), 30, "the ballast is given up, which")
        self.expect_level("disk_low", 2)
        self.assertIn("event=ballast_given_up", self.store.log())
        self.volume.leave(0)
        self.wait_log("event=disk_low level=3 ")
        self.expect_level("disk_low", 3)
        entries = self.store.verified()
        self.volume.empty()
        self.expect_recovery()
        self.assertGreater(self.store.verified(), entries)
        self.assertEqual(self.store.process.pid, self.pid)

    def test_a_disk_that_is_full_at_once_still_cancels(self):
        self.volume.leave(0)
        wait_until(lambda: not os.path.exists(self.ballast), 30, "the ballast is given up, which")
        self.assertGreaterEqual(self.volume.free(), MIB - 256 * KIB)
        self.expect_level("disk_low", 2)
        self.volume.empty()
        self.expect_recovery()

    def test_what_was_answered_on_a_full_disk_is_there_after_kill_9(self):
        self.volume.leave(0)
        wait_until(lambda: not os.path.exists(self.ballast), 30, "the ballast is given up, which")
        self.volume.leave(0)
        done = []
        while len(done) < 1000:  # until nothing goes in any more
            order = self.order()
            if self.cancel(order)[0] != 200:
                break
            done.append(order)
        self.assertLess(len(done), 1000)
        self.store.stop(signal.SIGKILL)
        self.store.start()
        for order in done:
            status, headers, _ = self.cancel(order)
            self.assertEqual((status, headers["Idempotent-Replayed"]), (200, "true"))
        self.assertEqual(self.store.verified(), 3 + len(done))
        self.expect_level("disk_low", 3)
        self.volume.empty()
        self.expect_recovery()

    @pytest.mark.slow
    def test_tills_at_work_while_the_disk_fills_and_empties_lose_nothing(self):
        done, is_over = [], threading.Event()

        def till():
            while not is_over.is_set():
                order = self.order()
                if self.cancel(order)[0] == 200:
                    done.append(order)

        tills = [threading.Thread(target=till) for _ in range(4)]
        for t in tills:
            t.start()
        try:
            for _ in range(3):
                self.wait_done(done)
                self.volume.leave(0)
                wait_until(lambda: not os.path.exists(self.ballast), 30,
                           "the ballast is given up, which")
                self.volume.leave(0)
                self.wait_log_again("event=disk_low level=3 ")
                self.volume.empty()
                wait_until(lambda: os.path.exists(self.ballast), 30, "the ballast is back, which")
                self.wait_whys()
        finally:
            is_over.set()
            for t in tills:
                t.join()
        self.assertEqual(self.store.process.pid, self.pid)
        self.assertIsNone(self.store.process.poll())
        self.assertEqual(self.store.verified(), 3 + len(done))
        self.assertEqual(self.orders() - {"kept", "fill-6001", None}, set(done))

    def orders(self):
        """The order numbers in the journal."""
        found, first = set(), 1
        while True:
            items = self.store.manage("GET", f"/v1/journal?from={first}")[2]["items"]
            if not items:
                return found
            found |= {item["order_no"] for item in items}
            first = items[-1]["seq"] + 1

    def wait_done(self, done):
        """Wait until the tills have done some more orders."""
        before = len(done)
        wait_until(lambda: len(done) > before + 20, 30, "tills are served, which")


class Quota(Trading, unittest.TestCase):
    """The file system says that it has space, but takes no writes, as at the end of a quota."""

    def setUp(self):
        folder = tempfile.mkdtemp(prefix="trib.", dir="/tmp")
        self.addCleanup(shutil.rmtree, folder)
        self.used_up = os.path.join(folder, "used-up")
        self.store = Store("disk_reserve_mib = 1\n", before=(
            "env", f"LD_PRELOAD={BUILD}/tests/unit/store/quota.so", f"TRIB_QUOTA={self.used_up}"))
        self.addCleanup(self.store.close)
        self.fill()

    def test_a_quota_s_end_is_a_full_disk_and_no_crash(self):
        ballast = os.path.join(self.store.data, "ballast")
        entries = self.store.verified()
        self.assertTrue(os.path.exists(ballast))
        open(self.used_up, "w", encoding="ascii").close()
        for call in (self.sale, self.top_up, self.cancel, self.close_day):
            self.expect("disk_low", [call], True)
        self.wait_whys("disk_low")
        self.assertFalse(os.path.exists(ballast))
        self.expect_level("disk_low", 3)
        self.assertEqual(self.store.verified(), entries)
        os.unlink(self.used_up)
        self.expect("disk_low", [self.cancel], False)  # at once
        self.wait_whys()
        self.assertTrue(os.path.exists(ballast))
        self.expect_level("disk_low", 0)
        self.assertIsNone(self.store.process.poll())


class Relay(threading.Thread):
    """A relay that welcomes the store and sends heartbeats, but takes no entries. Its clock is
    `ahead` seconds ahead of the true time."""

    def __init__(self):
        super().__init__(daemon=True)
        self.curve = wire.CurveKey()
        self.router = wire.Router(self.curve)
        self.ahead = 0
        self.is_ending = False
        self.start()

    def end(self):
        self.is_ending = True
        self.join(10)
        self.router.close()

    def clock_ms(self):
        return int((time.time() + self.ahead) * 1000)

    def run(self):
        beat = time.monotonic()
        is_linked = False
        while not self.is_ending:
            name, _ = self.router.receive(0.05)
            if name == "hello":
                is_linked = True
                self.router.send(envelope(welcome=messages().Welcome(
                    protocol=PROTOCOL, window_bytes=0, clock_ms=self.clock_ms(), software="test")))
            if is_linked and time.monotonic() > beat + 0.2:
                beat = time.monotonic()
                self.router.send(envelope(heartbeat=messages().Heartbeat(
                    clock_ms=self.clock_ms())))


@unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
class Clock(Trading, unittest.TestCase):
    """A host whose clock a test moves."""

    def setUp(self):
        self.store = ClockHost()
        self.addCleanup(self.store.close)
        self.relay = None

    def start_relay(self, ahead=0):
        """Restart the store with a relay that it can reach."""
        self.relay = Relay()
        self.addCleanup(self.relay.end)
        self.relay.ahead = ahead
        self.store.stop()
        with open(f"{self.store.data}/relay", "w", encoding="ascii") as f:
            f.write(f"{self.relay.curve.z85_public.decode()}\n{self.relay.router.endpoint}\n")
        self.store.start()
        wait_until(self.is_online, 30, "the link is up, which")

    def is_online(self):
        return self.store.till("GET", "/v1/health")[2]["uplink"]["state"] == "online"

    def last(self):
        """The last entry as the journal lists it."""
        stored = self.store.till("GET", "/v1/health")[2]["seq"]["stored"]
        return self.store.manage("GET", f"/v1/journal?from={stored}&limit=1")[2]["items"][0]

    def expect_near(self, before):
        """The last entry must be dated within minutes of that one: the store uses the relay's clock,
        or adds the time that has passed since."""
        last = self.last()
        apart = [datetime.datetime.fromisoformat(e["at"]) for e in (last, before)]
        self.assertLess(abs(apart[0] - apart[1]), datetime.timedelta(minutes=20))
        days = [datetime.date.fromisoformat(e["business_day"]) for e in (last, before)]
        self.assertIn((days[0] - days[1]).days, (0, 1))  # 1 after midnight

    def expect_trouble(self, offset, level):
        """Move the clock: the store must be on that level at once, and say so in its health."""
        self.store.set_clock(offset)
        self.expect("clock_untrusted", [self.sale], level > 0)
        self.wait_whys(*(["clock_untrusted"] if level else []))
        self.expect_level("clock_untrusted", level)

    def test_a_clock_turned_back_stops_spends_until_it_is_right(self):
        self.fill()
        pid, before = self.store.process.pid, self.last()
        self.expect_trouble("-4m", 0)
        self.expect_trouble("-1h", 1)
        self.expect_trouble("-3d", 2)
        self.expect_near(before)
        self.expect_trouble("+0", 0)
        self.assertEqual((self.store.process.pid, self.store.process.poll()), (pid, None))
        self.assertIn("event=clock_trusted", self.store.log())
        self.store.verified()

    def clock(self):
        """Whose clock the store goes by, as its health says."""
        return self.store.till("GET", "/v1/health")[2]["clock"]["by"]

    def test_a_relay_sends_a_host_the_time_until_the_host_is_switched_off(self):
        self.fill()
        self.start_relay()
        before = self.last()
        for offset, by in (("+4m", "host"), ("+10m", "relay"), ("-10m", "relay"), ("+30d", "relay"),
                           ("-20000d", "relay"), ("+0", "host")):
            self.expect_trouble(offset, 0)
            self.assertEqual(self.clock(), by, offset)
            self.expect_near(before)
        self.store.set_clock("-20000d")
        self.relay.end()
        self.expect_level("clock_untrusted", 0)
        self.expect_near(before)
        self.store.stop(signal.SIGKILL)
        self.store.start()
        self.expect_level("clock_untrusted", 2)
        self.assertEqual(self.clock(), "none")
        self.store.set_clock("+0")
        self.expect_level("clock_untrusted", 0)
        self.store.verified()

    def test_a_new_host_with_a_dead_battery_says_what_to_do_until_a_relay_reports_the_time(self):
        self.store.set_clock("-20000d")
        status, _, answer = self.store.till("POST", "/v1/cards", {"card_no": "6001"})
        self.assertEqual((status, answer["error"]["code"]), (503, "clock_untrusted"))
        health = self.store.till("GET", "/v1/health")[2]
        for text in (answer["error"]["message"]["en"], health["clock"]["message"]["en"]):
            self.assertIn("Connect the store, or set the clock", text)
        self.start_relay()
        self.fill()
        self.expect_level("clock_untrusted", 0)
        at = datetime.datetime.fromisoformat(self.last()["at"])
        self.assertLess(abs(at - datetime.datetime.now(at.tzinfo)), datetime.timedelta(minutes=20))
        self.store.verified()

    def test_a_month_ahead_the_business_day_stays_over_kill_9_offline(self):
        self.fill()
        before = self.last()
        self.expect_trouble("+30d", 2)
        for _ in range(2):
            self.store.stop(signal.SIGKILL)
            self.store.start()
            self.expect_trouble("+30d", 2)
            self.expect_near(before)
        self.store.stop(signal.SIGKILL)
        self.store.set_clock("+0")
        self.store.start()
        self.expect_level("clock_untrusted", 0)
        self.expect_near(before)
        self.store.verified()

    def test_a_month_ahead_the_day_that_began_is_closed_and_no_later_one(self):
        self.fill()
        day = self.last()["business_day"]
        self.expect_trouble("+30d", 2)
        later = datetime.date.fromisoformat(day) + datetime.timedelta(days=30)
        for ahead in (later, later - datetime.timedelta(days=2)):
            status, _, answer = self.store.till("POST", f"/v1/days/{ahead}/close", {})
            self.assertEqual((status, answer["error"]["param"]), (400, "day"))
        self.assertEqual(self.store.till("POST", f"/v1/days/{day}/close", {"early": True})[0], 201)
        self.store.set_clock("+0")
        self.assertEqual(self.sale()[0], 201)
        self.assertEqual(self.last()["business_day"],
                         str(datetime.date.fromisoformat(day) + datetime.timedelta(days=1)))
        self.store.verified()

    def test_after_a_long_rest_the_relay_s_word_ends_the_trouble(self):
        self.fill()
        self.store.stop(signal.SIGKILL)
        self.store.set_clock("+20d")
        self.store.start()
        self.expect_level("clock_untrusted", 2)
        self.start_relay(ahead=20 * 86400)
        self.expect_level("clock_untrusted", 0)

    def test_a_week_offline_is_believed(self):
        self.fill()
        self.store.stop(signal.SIGKILL)
        self.store.set_clock("+6d")
        self.store.start()
        self.expect_level("clock_untrusted", 0)

    def test_a_relay_whose_clock_went_back_is_asked_again(self):
        self.fill()
        self.start_relay()
        self.assertEqual(self.clock(), "host")
        self.relay.ahead = -3600
        wait_until(lambda: self.clock() == "relay", 30, "the relay has been asked, which")
        self.assertIn("clock_went_back", self.store.log())
        self.relay.ahead = 0
        wait_until(lambda: self.clock() == "host", 30, "the clocks agree, which")
        self.expect_level("clock_untrusted", 0)
