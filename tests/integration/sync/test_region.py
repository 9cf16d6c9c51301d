"""The relay sums up all entries that pass through it, and reports the sums with and without HQ."""

import contextlib
import csv
import io
import json
import os
import random
import shutil
import signal
import subprocess
import threading
import unittest

import pytest

import wire
import outputs
from harness import seeds, wait_until
from region_case import TODAY, RegionCase, account_text
from relay_case import REGION

X, Y, Z = b"x" * 16, b"y" * 16, b"z" * 16


def live(store, rng, n):
    """Write n random entries: top-ups, sales, refunds, reversals, and value given back."""
    for _ in range(n):
        account = rng.choice((X, Y, Z))
        paid = store.top_up(account, rng.randrange(1000, 90000), rng.choice((0, 500)))
        lot, what = store.lot(paid), rng.randrange(6)
        if what == 0:
            store.refund_top_up(account, paid, rng.randrange(1, 1000))
        elif what == 1:
            store.give_back(account, lot, rng.randrange(1, 1000))
        elif what == 2 and rng.randrange(4) == 0:
            store.day += rng.choice((1, 1, -1))
        elif what > 2:
            principal = rng.randrange(1, 1000)
            sold = store.sale(account, lot, principal, cash=rng.choice((0, 300)))
            if what > 3:
                refund = store.refund(account, sold, lot, principal)
            if what > 4:
                store.undo(account, refund)


class Sums(RegionCase):
    """GET /v1/region shows exactly what the stores sent."""

    def test_a_day_is_summed_by_its_kinds(self):
        store = self.stores[0]
        store.open(X)
        paid = store.top_up(X, 50000, 10000)
        sold = store.sale(X, store.lot(paid), 5000, 1000, cash=700)  # two tenders, one sale
        self.send(store)
        row = self.region()["0101"]
        self.assertEqual((row["business_day"], row["state"], row["unsent"]),
                         ("2024-10-04", "online", 3))
        self.assertEqual((row["top_ups"], row["top_up_count"]), (50000, 1))
        self.assertEqual((row["sales"], row["sale_count"]), (6700, 1))
        self.assertEqual(row["liability"], 54000)
        store.refund(X, sold, store.lot(paid), 5000, 1000)
        store.refund_top_up(X, paid, 30000)
        self.send(store)
        row = self.region()["0101"]
        self.assertEqual((row["refunds"], row["refund_count"]), (36000, 2))
        self.assertEqual(row["liability"], 20000)
        self.hq.ack(self.a, 4)
        wait_until(lambda: self.region()["0101"]["unsent"] == 1, 5, "the ack is taken, which")
        self.assert_region_is_true()

    def test_an_undone_refund_comes_off(self):
        store = self.stores[0]
        paid = store.top_up(X, 9000)
        sold = store.sale(X, store.lot(paid), 4000)
        store.undo(X, store.refund(X, sold, store.lot(paid), 4000))
        self.send(store)
        row = self.region()["0101"]
        self.assertEqual((row["refunds"], row["refund_count"], row["liability"]), (0, 0, 5000))
        self.assert_region_is_true()

    def test_grants_count_once_they_are_spooled(self):
        a, b = self.stores
        paid = a.top_up(X, 9000, 900)
        a.give_back(X, a.lot(paid), 5000, 500, recall_seq=1)
        self.send(a)
        seq = b.grant(X, a.lot(paid), 2000, 200)
        self.send_down(b)
        self.assertEqual(self.region()["0102"]["liability"], 2200)  # value under way counts, too
        b.sale(X, a.lot(paid), 1000, 100, down_seq=seq)
        self.send(b)
        self.assert_region_is_true()
        seq = b.grant(X, a.lot(paid), 3000)  # the store had no space for it
        self.send_down(b)
        b.give_back(X, a.lot(paid), 3000, recall_seq=seq, is_refused=True)
        self.send(b)
        self.assertEqual(self.region()["0102"]["liability"], 1100)
        self.assert_region_is_true()

    def test_the_day_of_the_last_entry_is_shown(self):
        store = self.stores[0]
        store.top_up(X, 9000)
        store.day += 1
        store.top_up(X, 500)
        self.send(store)
        row = self.region()["0101"]
        self.assertEqual((row["business_day"], row["top_ups"]), ("2024-10-05", 500))
        store.day = TODAY  # the clock of its host was a day ahead, and is right again
        store.top_up(X, 1)
        self.send(store)
        row = self.region()["0101"]
        self.assertEqual((row["business_day"], row["top_ups"]), ("2024-10-04", 9001))
        self.assert_region_is_true()

    def test_what_is_no_entry_is_in_no_sum_but_reported(self):
        store = self.stores[0]
        store.top_up(X, 9000)
        self.a.journal.append(b"no entry")
        wrong = wire.entries().Entry.FromString(self.a.journal.items[0])
        wrong.seq = 3
        self.a.journal.append(wrong.SerializeToString())  # its lot is another entry's
        self.send(store)
        row = self.region()["0101"]
        self.assertEqual((row["top_ups"], row["liability"], row["uncounted"]), (9000, 9000, 2))

    def test_a_kind_of_a_later_version_still_moves_value(self):
        store = self.stores[0]
        paid = store.top_up(X, 9000)
        store.write(X, [(store.lot(paid), -1000, 0)])
        later = self.a.journal.items.pop() + b"\xc2\x3e\x00"  # field 1000, an empty body
        self.a.journal.heads.pop()
        self.a.journal.append(later)
        self.send(store)
        row = self.region()["0101"]
        self.assertEqual((row["liability"], row["uncounted"]), (8000, 0))

    def test_hostile_sums_end_at_a_bound(self):
        store = self.stores[0]
        store.top_up(X, 9000)
        for _ in range(3):  # unknown kinds may claim any value
            store.write(X, [(7, (1 << 63) - 1, 0)])
            store.write(Y, [(7, 1 << 49, 1 << 49)])
        self.send(store)
        row = self.region()["0101"]
        self.assertEqual((row["uncounted"], row["liability"]), (5, 9000 + (1 << 50)))

    @pytest.mark.seeded
    def test_random_incarnations_are_summed_to_the_fen(self):
        seed = seeds()[0]
        rng = random.Random(seed)
        with self.subTest(seed=seed):
            for _ in range(4):
                for store in self.stores:
                    live(store, rng, 60)
                    self.send(store)
                self.assert_region_is_true()


@pytest.mark.extended
@pytest.mark.race
class Crashes(RegionCase):
    """Nothing is counted twice or left out, whenever the relay dies."""

    def start(self, **more):
        """Start the relay again, and link it to HQ."""
        self.relay.start(**more)
        self.hq.welcome()

    def has_died_of_counting(self):
        """The relay may have counted most entries before its restart, but each question makes it do another step."""
        with contextlib.suppress(OSError):
            self.get("/v1/region")
        return self.relay.process.poll() is not None

    def test_kill_9_before_and_after_a_step_of_counting(self):
        rng = random.Random(5)
        for nth in (1, 2, 5):
            for store in self.stores:
                live(store, rng, 400)  # several steps
                self.send(store)
            self.relay.stop(signal.SIGKILL)
            self.start(fault=f"relay.before_region_commit:{nth}")
            wait_until(self.has_died_of_counting, what="the relay's end")
            self.assertEqual(self.relay.process.returncode, -signal.SIGKILL)
            self.relay.process = None
            self.start()
            self.assert_region_is_true()
            for store in self.stores:
                store.store.go_online(self.relay)

    def test_kill_9_at_any_commit_while_stores_trade(self):
        rng = random.Random(6)
        for store in self.stores:
            live(store, rng, 10)
            self.send(store)
        for point in ("before_commit", "after_commit", "before_region_commit"):
            for nth in (1, 2, 4):
                self.relay.stop(signal.SIGKILL)
                self.relay.start(fault=f"relay.{point}:{nth}")
                for store in self.stores:
                    store.store.go_online(self.relay)
                while self.relay.process.poll() is None:
                    self.trade(rng)
                self.assertEqual(self.relay.process.returncode, -signal.SIGKILL)
                self.relay.start()
                for store in self.stores:
                    store.store.go_online(self.relay)
                    self.send(store)
                self.assert_region_is_true()

    def trade(self, rng):
        """A few entries in each store, and a look at the sums; the relay may die meanwhile."""
        for store in self.stores:
            first = store.store.journal.end + 1
            live(store, rng, 3)
            store.store.send_batch(first)
        try:
            self.get("/v1/region")
        except OSError:
            pass

    def test_a_restart_keeps_who_was_heard_when(self):
        self.stores[0].top_up(X, 9000)
        self.send(self.stores[0])
        before = self.region()["0101"]
        self.assertEqual(self.relay.stop(), 0)
        self.relay.start()
        after = self.region()["0101"]
        self.assertEqual((after["state"], after["liability"]), ("offline", 9000))
        self.assertEqual(after["last_seen"][:10], before["last_seen"][:10])

    def test_a_spool_without_a_view_is_summed_up_from_its_start(self):
        rng = random.Random(7)
        for store in self.stores:
            live(store, rng, 300)
            self.send(store)
        self.relay.stop()
        self.forget()
        self.start()
        self.assert_region_is_true()

    def forget(self):
        """Delete the region view from the spool."""
        db = outputs.database(self.relay.data("spool.db"))
        with db:
            for table in ("region_view", "region_day", "region_holding", "region_seal"):
                db.execute(f"DELETE FROM {table}")
        db.close()

    def test_an_empty_relay_says_from_where_it_counts(self):
        store = self.stores[0]
        paid = store.top_up(X, 9000)
        early = store.grant(Y, 7 << 42 | 1, 700)  # spent before: not to be counted again
        store.sale(Y, 7 << 42 | 1, 700, down_seq=early)
        self.restart_empty(2)
        self.send_down(store)
        store.sale(X, store.lot(paid), 1000, down_seq=early)  # of value that it never saw
        store.top_up(Z, 400)
        store.grant(Z, 7 << 42 | 1, 30)
        self.send(store)
        self.hq.router.send(wire.envelope(batch=self.a.down.batch(2)))
        wait_until(lambda: self.region()["0101"]["liability"] == 430, 5, "the grant counts, which")
        row = self.region()["0101"]
        self.assertEqual((row["from_seq"], row["sales"], row["top_ups"]), (3, 1000, 400))
        self.assertEqual(self.get("/v1/accounts/" + account_text(X))[1]["holders"], [])

    def restart_empty(self, seq):
        """Restart the relay without its spool; HQ has booked the entries up to seq."""
        self.relay.stop()
        for name in ("spool.db", "spool.db-wal", "spool.db-shm"):
            if os.path.exists(self.relay.data(name)):
                os.remove(self.relay.data(name))
        self.start()
        self.hq.send_roster(REGION, [self.a])
        self.hq.expect_present(self.a)
        self.hq.resume(self.a, seq)
        self.assertEqual(self.a.go_online(self.relay).relayed.seq, seq)

    def test_entries_that_come_again_after_hq_was_restored_count_once(self):
        store = self.stores[0]
        for _ in range(10):
            store.top_up(X, 100)
        self.restart_empty(5)
        self.send(store)
        self.assertEqual(self.region()["0101"]["top_ups"], 500)
        self.hq.resume(self.a, 3)  # before the spool's start
        self.assertEqual(self.a.link.expect("pull").from_seq, 4)
        store.top_up(X, 100)
        self.send(store, 4)
        row = self.region()["0101"]
        self.assertEqual((row["top_ups"], row["from_seq"], row["uncounted"]), (600, 6, 0))

    def test_another_history_is_summed_up_anew(self):
        store = self.stores[0]
        for _ in range(10):
            store.top_up(X, 100)
        self.restart_empty(5)
        self.send(store)
        self.assertEqual(self.region()["0101"]["top_ups"], 500)
        self.hq.resume(self.a, 3)
        self.a.link.expect("pull")
        other = wire.Log(wire.UP, self.a.node, 1, self.a.certificate.payload, self.a.sign_key,
                         self.hq.chain)
        other.append(*self.a.journal.items[:3])
        self.a.journal = other  # the host had been rolled back as well
        for _ in range(9):
            store.top_up(Y, 1000)
        self.send(store, 4)
        row = self.region()["0101"]
        self.assertEqual((row["top_ups"], row["liability"], row["from_seq"]), (9000, 9000, 4))
        holders = self.get("/v1/accounts/" + account_text(X))
        self.assertEqual(holders[0], 404)  # what was counted of the other history is gone

    def test_a_relay_far_behind_goes_on_relaying(self):
        a, b = self.stores
        b.top_up(Y, 1)
        self.send(b)
        top_up = a.top_up(X, 100_000)
        for _ in range(100_000):
            a.sale(X, a.lot(top_up), 1, cash=1)
        self.a.go_online(self.relay)  # it has sent no heartbeat meanwhile, so the relay may have ended its link
        self.send(a)
        self.relay.stop()
        self.forget()
        self.relay.start()
        self.b.go_online(self.relay)
        answers = []
        asking = threading.Thread(target=lambda: answers.append(self.region()))
        asking.start()
        acked = 0
        while asking.is_alive():
            b.top_up(Y, 1)
            self.b.send_batch(self.b.journal.end)
            self.b.expect_relayed(self.b.journal.end)
            acked += asking.is_alive()
        asking.join()
        self.assertGreater(acked, 3)  # it acked between the steps of counting
        expected = a.sums()
        self.assertEqual({name: answers[0]["0101"][name] for name in expected}, expected)


@unittest.skipUnless(os.geteuid() == 0, "mounts a small disk: needs root")
class FullDisk(RegionCase):
    """The relay's disk is full."""

    def setUp(self):
        super().setUp()
        self.relay.stop()
        data = self.relay.data("")
        aside = os.path.join(self.relay.dir, "aside")
        os.rename(data, aside)
        os.mkdir(data, 0o700)
        mounted = subprocess.run(["mount", "-t", "tmpfs", "-o", "size=4m,mode=700", "none", data],
                                 capture_output=True, text=True, check=False)
        if mounted.returncode != 0:
            self.skipTest(f"no small disk can be mounted: {mounted.stderr.strip()}")
        self.addCleanup(subprocess.run, ["umount", "--lazy", data], check=True)
        shutil.copytree(aside, data, dirs_exist_ok=True)
        self.relay.start()
        self.open_hq([self.a, self.b])
        for store in self.stores:
            store.top_up(X, 9000)
            self.send_new(store)

    def send_new(self, store):
        """Link the store, and send what the relay does not have."""
        store.store.go_online(self.relay)
        self.send(store)

    def test_questions_are_answered_and_the_rest_is_counted_later(self):
        before = {code: row["liability"] for code, row in self.region().items()}
        self.assertEqual(before, {"0101": 9000, "0102": 9000})
        filler = self.relay.data("filler")
        with open(filler, "wb", buffering=0) as f:
            try:
                while True:
                    f.write(bytes(4096))
            except OSError:
                pass
        store = self.stores[0]
        first = store.store.journal.end + 1
        for _ in range(2000):
            store.top_up(Y, 7)
        store.store.send_batch(first)
        self.wait_alarm("disk_full")
        self.assertEqual({code: row["liability"] for code, row in self.region().items()}, before)
        os.remove(filler)
        self.send_new(store)
        self.assertNotIn("disk_full", self.relay.alarms())
        self.assert_region_is_true()


class Tribctl(RegionCase):
    """tribctl at the relay, with HQ switched off."""

    def setUp(self):
        super().setUp()
        a, b = self.stores
        a.open(X)
        paid = a.top_up(X, 9000, 900)
        a.sale(X, a.lot(paid), 1000)
        b.top_up(X, 500)
        for store in self.stores:
            self.send(store)
        self.lose_hq()

    def test_region_show_is_a_table_with_a_total(self):
        out, err = self.tribctl("region", "show")
        lines = [line.split() for line in out.splitlines()]
        self.assertEqual(lines[0], ["STORE", "STATE", "UNSENT", "LAST", "SEEN", "DAY", "TOP-UPS",
                                    "SALES", "REFUNDS", "LIABILITY"])
        self.assertEqual(lines[1][:3] + lines[1][5:],
                         ["0101", "online", "3", "2024-10-04", "90.00", "10.00", "0.00", "89.00"])
        self.assertEqual(lines[3], ["TOTAL", "4", "95.00", "10.00", "0.00", "94.00"])
        self.assertIn("The relay cannot reach HQ", out.splitlines()[-1])
        self.assertEqual(err, "")
        out, _ = self.tribctl("--lang", "zh", "region", "show")
        self.assertIn("充值（元）", out.splitlines()[0])
        self.assertEqual(out.splitlines()[3].split()[0], "合计")

    def test_json_and_csv_are_flat_rows(self):
        rows = json.loads(self.tribctl("region", "show", "-o", "json")[0])
        self.assertEqual([(row["store"], row["liability"]) for row in rows],
                         [("0101", 8900), ("0102", 500)])
        self.assertFalse([v for row in rows for v in row.values() if isinstance(v, (dict, list))])
        out, _ = self.tribctl("region", "show", "-o", "csv")
        self.assertEqual([row["sales"] for row in csv.DictReader(io.StringIO(out))], ["1000", "0"])

    def test_account_show_reports_the_holders(self):
        out, _ = self.tribctl("account", "show", account_text(X), "-o", "json")
        account = json.loads(out)
        self.assertEqual((account["home_store"], account["principal"], account["bonus"]),
                         ("0101", 8500, 900))
        self.assertEqual([(h["store"], h["state"], h["principal"]) for h in account["holders"]],
                         [("0101", "online", 8000), ("0102", "online", 500)])
        out, _ = self.tribctl("account", "show", account_text(X))
        self.assertIn("\nHOLDERS\n", out)
        self.assertIn("other regions may have more", out.splitlines()[-1])
        _, err = self.tribctl("account", "show", account_text(Z), status=1)
        self.assertIn("There is no account " + account_text(Z), err)

    def test_mistakes_and_refusals_have_their_codes(self):
        _, err = self.tribctl("region", "show", "3", status=2)
        self.assertIn("--relay shows its own region; leave out '3'", err)
        _, err = self.tribctl("account", "show", "--card-file", "-", status=2)
        self.assertIn("give ACCOUNT", err)
        self.tribctl("region", "show", status=4, TRIB_TOKEN="wrong")
        self.assertEqual(self.get("/v1/accounts/6001")[0], 400)
        self.assertEqual(self.get("/v1/regions")[0], 404)
        self.relay.stop()
        self.tribctl("region", "show", status=3)
