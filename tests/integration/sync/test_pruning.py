"""A relay deletes old items that a verified backup has, and nothing else. HQ and the stores are made up, so that a
test can report any backup, and date items as it likes."""

import contextlib
import os
import random
import signal
import sqlite3
import subprocess
import time
import unittest

import pytest

import wire
from clock_host import FAKETIME
from doctor_case import Examining
from harness import wait_until
from region_case import TODAY, RegionCase
from relay_case import REGION, RELAY

DAY_MS = 86_400_000
ACCOUNT = b"a" * 16


def days_ago(days):
    return int(time.time() * 1000) - days * DAY_MS


class PruningCase(RegionCase, Examining):

    def trade(self, store, n, age_days):
        """Write n top-ups and n grants that are so old."""
        store.wall_ms = days_ago(age_days)
        for _ in range(n):
            store.top_up(ACCOUNT, 100)
            store.grant(ACCOUNT, 999 << 42 | 1 << 32 | store.store.down.end + 1, 7)

    def deliver(self, store, booked=None):
        """Bring both streams to the relay, and book the journal up to that seq, or all of it."""
        self.send(store)
        self.send_down(store)
        self.hq.resume(store.store, store.store.journal.end if booked is None else booked)

    def report(self, *positions):
        self.hq.router.send(wire.envelope(backup_report=self.hq.backup_report(REGION, positions)))

    def report_all(self, *stores):
        self.report(*((s, s.journal.end, s.down.end, s.down.end) for s in stores))

    def bases(self, store):
        """Up to where the store's journal and down log are deleted."""
        found = self.relay.store(store)
        return found["pruned_seq"], found["pruned_down_seq"]

    def wait_bases(self, store, *bases):
        with contextlib.suppress(AssertionError):
            wait_until(lambda: self.bases(store) == bases, 30)
        self.assertEqual(self.bases(store), bases)

    def doctor(self):
        with open(self.relay.data("admin.token"), encoding="ascii") as f:
            return self.examine("--relay", self.relay.endpoints["http"], token=f.read().strip())

    def restart(self, fault=None, around=list):
        """Start the relay again, with an HQ that has booked everything."""
        self.relay.stop()
        self.relay.start(fault, around)
        self.hq.welcome()
        for store in (self.a, self.b):
            self.hq.resume(store, store.journal.end)

    def rows(self):
        """Stop the relay. Returns (base, end, first seq, number of items) of each stream that has items."""
        self.relay.stop()
        with contextlib.closing(sqlite3.connect(self.relay.data("spool.db"))) as db:
            self.assertEqual(db.execute("PRAGMA integrity_check").fetchall(), [("ok",)])
            return db.execute("SELECT base_seq, end_seq, min(seq), count(*) FROM stream JOIN item ON stream = no"
                              " GROUP BY no ORDER BY no").fetchall()


class Limits(PruningCase):

    def test_old_items_go_and_the_regions_figures_stay(self):
        a = self.stores[0]
        self.trade(a, 700, 91)
        self.trade(a, 5, 89)
        self.deliver(a)
        pages = ("/v1/days?from=2024-10-04&to=2024-10-04", "/v1/accounts/mfqwcylbmfqwcylbmfqwcylbme")
        self.assertEqual(self.doctor()["pruning_overdue"]["state"], "warning")
        before = [self.get(page) for page in pages]

        self.report_all(self.a)

        self.wait_bases(self.a, 700, 700)
        self.assertIn("pruning_ok", self.doctor())
        for (status, was), page in zip(before, pages, strict=True):
            self.assertEqual(status, 200, was)
            self.assertEqual({**self.get(page)[1], "as_of": None}, {**was, "as_of": None})
        self.assertEqual(self.rows(), [(700, 705, 701, 5)] * 2)
        self.restart()
        self.a.go_online(self.relay, down=self.a.down.position())
        self.trade(a, 1, 0)
        self.send(a)
        self.hq.router.send(wire.envelope(batch=self.a.down.batch(706)))
        self.a.link.expect("batch", where=lambda b: b.first_seq == 706)
        self.assert_region_is_true()

    def test_only_what_is_backed_up_booked_and_applied_goes(self):
        a, b = self.stores
        for store, booked in ((a, 20), (b, 8)):
            self.trade(store, 20, 100)
            self.deliver(store, booked)

        self.report((self.a, 12, 13, 20), (self.b, 20, 20, 9))

        self.wait_bases(self.b, 8, 9)
        self.wait_bases(self.a, 12, 13)
        self.report((self.a, 3, 3, 3), (self.b, 20, 20, 20))  # for the first store, an earlier report comes again
        self.wait_bases(self.b, 8, 19)  # the last item always stays
        self.assertEqual(self.bases(self.a), (12, 13))

    def test_a_report_that_is_forged_or_of_another_history_deletes_nothing(self):
        for store in self.stores:
            self.trade(store, 20, 100)
            self.deliver(store)
        self.hq.roster_version = 1 << 32  # of epoch 2
        self.hq.send_roster(REGION, [self.a, self.b])
        everything = [(self.a, 20, 20, 20)]
        forged = wire.SignKey().sign("trib.backup.v1", self.hq.backup_report(REGION, everything, hq_epoch=2).payload)
        self.a.journal.heads[19] = self.a.down.heads[19] = b"x" * 32

        for report in (self.hq.backup_report(REGION, [(self.a, 19, 19, 19)], hq_epoch=2),
                       forged,
                       self.hq.backup_report(REGION + 1, everything, hq_epoch=2),
                       self.hq.backup_report(REGION, everything, hq_epoch=1),
                       self.hq.backup_report(REGION, [(self.b, 10, 10, 10)], hq_epoch=2)):
            self.hq.router.send(wire.envelope(backup_report=report))

        self.wait_bases(self.b, 10, 10)  # a pass visits the other store first
        self.assertEqual(self.bases(self.a), (0, 0))
        self.assertIn("bad_signature", self.relay.alarms())

    def test_an_entry_that_is_dated_years_ahead_holds_back_nothing(self):
        a = self.stores[0]
        for age_days in (100, -4000, 100, 1):
            self.trade(a, 2, age_days)
        self.deliver(a)

        self.report_all(self.a)

        self.wait_bases(self.a, 6, 6)

    def test_nothing_goes_while_a_clock_is_wrong_or_the_version_is_on_trial(self):
        self.trade(self.stores[0], 20, 100)
        self.deliver(self.stores[0])
        status = os.path.join(self.relay.dir, "status")
        with open(self.relay.config, "a", encoding="ascii") as f:
            f.write(f"upgrade_status = {status}\n")
        self.restart()

        def set_state(state):
            version = subprocess.check_output([RELAY, "--version"], text=True).split()[-1]
            with open(status, "w", encoding="ascii") as f:
                f.write(f"state={state}\nversion={version}\nprevious=0.9.0\nat=1\n")

        def expect(code, clock_ms):
            self.hq.router.send(wire.envelope(heartbeat=wire.messages().Heartbeat(clock_ms=clock_ms)))
            self.report_all(self.a)
            wait_until(lambda: code in self.doctor())

        expect("pruning_clock_disputed", days_ago(100))
        set_state("trial")
        expect("pruning_on_trial", days_ago(0))
        self.report()
        wait_until(lambda: "pruning_overdue" in self.doctor())
        self.assertEqual(self.bases(self.a), (0, 0))
        set_state("confirmed")
        expect("pruning_ok", days_ago(0))
        self.wait_bases(self.a, 19, 19)

    def test_a_kill_at_each_step_leaves_whole_streams(self):
        a = self.stores[0]
        self.trade(a, 700, 100)
        self.deliver(a)
        self.assert_region_is_true()
        seen = []

        for fault in ("before_prune_commit:1", "after_prune_commit:1") * 3:  # 512 items a step
            self.restart(f"relay.{fault}")
            self.report_all(self.a)
            self.assertEqual(self.relay.process.wait(30), -signal.SIGKILL)
            rows = self.rows()
            self.assertEqual(rows, [(base, 700, base + 1, 700 - base) for base, *_ in rows])
            seen.append(sum(base for base, *_ in rows))

        self.assertEqual(seen, [0, 512, 512, 1024, 1024, 1398])
        self.restart()
        self.assert_region_is_true()

    def test_a_store_gets_pruned_messages_from_hq(self):
        self.trade(self.stores[0], 30, 100)
        self.deliver(self.stores[0])
        self.report((self.a, 30, 25, 25))
        self.wait_bases(self.a, 29, 25)

        self.a.go_online(self.relay, down=self.a.down.position(4))

        self.hq.router.expect("pull", where=lambda p: p.from_seq == 5)  # HQ does not answer this one
        for first, last in ((5, 15), (16, 27)):
            self.hq.router.expect("pull", where=lambda p, seq=first: p.is_one_batch and p.from_seq == seq)
            self.hq.router.send(wire.envelope(batch=self.a.down.batch(first, last)))
            self.assertEqual(self.a.link.expect("batch"), self.a.down.batch(first, last))
        self.assertEqual(self.a.link.expect("batch"), self.a.down.batch(28, 30))
        self.assertEqual((self.bases(self.a), self.relay.alarms()), ((29, 25), set()))

    def test_the_spool_waits_for_an_offline_host_if_hq_is_restored_before_its_start(self):
        self.trade(self.stores[0], 30, 100)
        self.deliver(self.stores[0])
        self.report((self.a, 20, 20, 20))
        self.wait_bases(self.a, 20, 20)
        self.restart()

        self.hq.resume(self.a, 5)
        self.hq.router.send(wire.envelope(ask_back=wire.messages().AskBack(
            log=wire.messages().Pull(stream=self.a.down.stream, from_seq=6))))
        back = self.hq.router.expect("back")
        self.hq.resume(self.a, 22)  # an operator has found a newer backup

        self.assertEqual((back.ends.spooled_seq, back.ends.pruned_seq, back.ends.is_complete), (0, 20, False))
        self.assertEqual(self.hq.expect_batch(self.a, where=lambda b: b.first_seq > 1), self.a.journal.batch(23))


@pytest.mark.extended
@unittest.skipUnless(FAKETIME, "libfaketime is not installed")
class Year(PruningCase):
    """Two stores trade for 360 days of the relay's clock, with one item a batch. 30 % of the sales are paid from
    a grant, and one in ten is a new member's. A backup is verified every 30 days."""

    SALES = int(os.environ.get("TRIB_SPOOL_SALES", "10"))  # a store and day

    def set_day(self, day):
        with open(f"{self.clock}.new", "w", encoding="ascii") as f:
            f.write(f"+{day}d")
        os.rename(f"{self.clock}.new", self.clock)
        self.hq.router.send(wire.envelope(heartbeat=wire.messages().Heartbeat(clock_ms=days_ago(-day))))

    def start_with_clock(self):
        self.restart(around=lambda argv: [
            "env", f"LD_PRELOAD={FAKETIME[0]}", "FAKETIME_NO_CACHE=1", f"FAKETIME_TIMESTAMP_FILE={self.clock}",
            "FAKETIME_DONT_FAKE_MONOTONIC=1", "NO_FAKE_STAT=1", *argv])
        for store in (self.a, self.b):
            store.go_online(self.relay, down=store.down.position())

    def sell_for_a_day(self, store, day, accounts):
        host = store.store
        store.day, store.wall_ms = TODAY + day, days_ago(-day)
        first, first_down = host.journal.end + 1, host.down.end + 1
        for n in range(self.SALES):
            if n % 10 == 0:
                accounts.append(self.random.randbytes(16))
                store.open(accounts[-1])
            account = self.random.choice(accounts)
            if n % 10 < 3:
                lot = 999 << 42 | 1 << 32 | host.down.end + 1
                store.sale(account, lot, 300, down_seq=store.grant(account, lot, 300))
            else:
                store.sale(account, store.lot(store.top_up(account, 500)), 300)
        for seq in range(first_down, host.down.end + 1):
            self.hq.router.send(wire.envelope(batch=host.down.batch(seq, seq)))
        for seq in range(first, host.journal.end + 1):
            host.send_batch(seq, seq)
        host.expect_relayed(host.journal.end, 30)
        self.hq.resume(host, host.journal.end)
        while self.hq.router.socket.poll(0):
            self.hq.router.socket.recv_multipart()

    def size(self):
        """The bytes of the spool. A restart first moves all of the WAL into that file."""
        self.assert_region_is_true()
        self.relay.stop()
        size = os.path.getsize(self.relay.data("spool.db"))
        self.start_with_clock()
        return size

    def test_the_spool_stops_growing(self):
        self.random, accounts, ends, sizes, backup = random.Random(1), ([], []), {}, {}, []
        self.clock = os.path.join(self.relay.dir, "clock")
        self.set_day(0)
        self.start_with_clock()
        self.addCleanup(self.relay.stop)  # libfaketime leaves files of a killed process

        for day in range(1, 361):
            self.set_day(day)
            for store, own in zip(self.stores, accounts, strict=True):
                self.sell_for_a_day(store, day, own)
            ends[day] = [(s, s.journal.end, s.down.end, s.down.end) for s in (self.a, self.b)]
            backup = ends[day] if day % 30 == 0 else backup
            if day % 5 == 0 and day > 90:  # the days pass faster than the relay's pauses, so wait for it
                self.region()
                self.report(*backup)
                for store, seq, down_seq, _ in ends[day - 90]:
                    self.wait_bases(store, seq, down_seq)
            if day % 120 == 0:
                sizes[day] = self.size()

        print(f"\nbytes by day: {sizes}; ratio {sizes[360] / sizes[120]:.3f}")
        self.assertLessEqual(sizes[360], 1.2 * sizes[120])
