"""Clocks are set by several days, and HQ quarantines no entry of an honest store for its date (G16).

The tests move the clock of each daemon, and that of PostgreSQL."""

import os
import signal
import subprocess
import unittest

import pytest

from clock_chain import ClockChain
from clock_host import HAS_FAKETIME
from harness import TOP, wait_until
from programs import pick_psql
from wants_case import Region, Store, now_ms

DAY = 86400
AT_HQ = ("postgres", "hq")
STORES = ("store-0101", "store-0102")


@unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
@pytest.mark.slow
class ClockSteps(unittest.TestCase):
    """Each test has a chain of its own, because the books keep the days that a clock has shown."""

    def setUp(self):
        self.chain = self.enterContext(ClockChain(stores=2, regions=1, online_wait_ms=5000))
        self.home, self.relay = self.chain.store("0101"), self.chain.relay(1)

    def open_cards(self):
        self.chain.open_cards()
        self.chain.wait_at_rest()

    def set_clocks(self, days, *names):
        for name in names:
            self.chain.set_clock(name, days * DAY)

    def restart(self, node):
        self.chain.kill(node)
        self.chain.start(node)

    def wait_for_hq(self):
        """Wait until HQ books a new entry of store 0102. HQ then has the time that the relay sent in its hello."""
        other = self.chain.store("0102")
        self.assertEqual(self.chain.sell("0102", "0102"), "sold")
        stored = self.chain.health(other)["seq"]["stored"]
        wait_until(lambda: self.chain.health(other)["seq"]["booked"] >= stored)

    def quarantined(self):
        return self.chain.sql("SELECT store, seq, reason FROM trib.quarantine")

    def test_postgresql_s_timeouts_follow_its_moved_clock(self):
        """The sample chain depends on this. PostgreSQL checks all timeouts when any of its timers sends SIGALRM."""
        self.set_clocks(-100, "postgres")
        psql = self.enterContext(subprocess.Popen([pick_psql(), "-XAtq", "-d", self.chain.hq()["postgres"]], text=True,
                                                  stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        print("SET idle_in_transaction_session_timeout = '1h'; BEGIN; SELECT pg_backend_pid();", file=psql.stdin,
              flush=True)
        pid = int(psql.stdout.readline())
        wait_until(lambda: self.chain.sql(f"SELECT 1 FROM pg_stat_activity WHERE pid = {pid} AND wait_event > ''"))

        os.kill(pid, signal.SIGALRM)

        days, _ = psql.communicate(f"SELECT round(extract(epoch FROM now()) / {DAY} - {now_ms() / 1000 / DAY});")
        self.assertEqual(days, "-100\n")

    def test_a_store_that_lacks_the_new_time_answers_a_recall(self):
        """The test plays the relay and stores with an older program, so it decides when each gets the new time."""
        for node in (*self.chain.stores(), self.relay):
            self.chain.kill(node)
        relay = Region(self.chain)
        self.addCleanup(relay.hq.close)
        holder, seller = (Store(self.chain, relay, code) for code in ("0101", "0102"))
        holder.open("6001")
        lot = holder.top_up("6001", 1000)
        holder.sync()

        self.set_clocks(4, *AT_HQ)
        relay.heartbeat(off_ms=4 * DAY * 1000)
        want = seller.want("6001", 300, ttl=30000)
        recall = holder.next_message("recall")
        holder.apply()
        holder.give_back("6001", lot, 300, recall_seq=recall.seq)
        holder.sync()

        self.assertEqual(self.quarantined(), [])
        seller.granted(want)

    def test_a_store_whose_clock_is_behind_a_message_dates_nothing_by_it(self):
        """The store's last entry is as old as its clock, so only HQ's message shows that the clock is wrong."""
        self.open_cards()
        self.set_clocks(4, *AT_HQ, "relay-1", *STORES)
        self.restart(self.chain.hq())  # or HQ would verify its time only after a minute
        self.wait_for_hq()
        version = self.chain.publish_rules(os.path.join(TOP, "deploy/examples/rules/base.json"))
        wait_until(lambda: self.chain.health(self.home)["rules_version"] == version)

        self.chain.cut(self.home, "reset")
        self.set_clocks(0, "store-0101")
        self.restart(self.home)
        sale = self.chain.sell("0101", "0101")
        findings = self.chain.wrong_clocks(self.home)
        cancel = self.chain.till("0101", "POST", "/v1/orders/lost/cancel", {"verb": "sale"})[0]
        self.chain.heal(self.home)

        self.chain.wait_booked()
        self.assertEqual((sale, cancel, self.quarantined()), ("clock_untrusted", 200, []))
        self.assertIn("clock_before_message", findings)
        self.assertEqual(self.chain.sell("0101", "0101"), "sold")

    def test_sales_go_on_when_all_clocks_are_set(self):
        """The relay's new link brings HQ the new time at once. The stores get it up to five seconds later."""
        self.open_cards()
        self.restart(self.home)
        wait_until(lambda: self.chain.is_online(self.home))

        self.set_clocks(4, *AT_HQ, "relay-1", *STORES)
        self.chain.cut(self.relay, "reset")
        self.chain.heal(self.relay)
        self.wait_for_hq()
        wait_until(lambda: self.chain.sell("0102", "0101") == "sold" or self.quarantined())

        self.chain.wait_booked()
        self.assertEqual(self.quarantined(), [])

    def test_sales_are_booked_days_after_only_hq_was_ahead(self):
        self.open_cards()
        self.set_clocks(2, *AT_HQ)

        answers = [self.chain.sell("0102", "0101")]  # store 0101 gets a recall that is dated two days ahead
        self.chain.wait_booked()
        self.chain.cut(self.home, "reset")
        answers.append(self.chain.sell("0101", "0101"))
        self.set_clocks(3, *AT_HQ, "relay-1", *STORES)  # three days pass, and HQ's clock is corrected
        self.restart(self.relay)
        self.wait_for_hq()
        self.chain.heal(self.home)

        self.chain.wait_booked()
        self.assertEqual((answers, self.quarantined()), (["sold", "sold"], []))
