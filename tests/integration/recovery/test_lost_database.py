"""A lost database comes back from Barman's backup. Barman keeps it in another folder, which stands for a second
machine."""

import concurrent.futures
import glob
import itertools
import os
import shutil
import signal
import subprocess
import threading
import unittest

import pytest

from harness import TOP, Chain, http, processes_of, wait_until


@unittest.skipUnless(shutil.which("barman"), "Barman is not installed")
class BackupCase(unittest.TestCase):
    """A card has its money in store 0101, and commits wait for the receiver."""

    def setUp(self):
        self.chain = self.enterContext(Chain(stores=2, regions=1, own_cluster=True, online_wait_ms=5000))
        self.numbers = itertools.count()
        self.data = os.path.join(self.chain.dir, "pg", "data")
        self.second = os.path.join(self.chain.dir, "second")
        os.mkdir(self.second, 0o700)
        shutil.chown(self.second, os.stat(self.data).st_uid)  # who may use the chain's socket
        shutil.copy(self.chain.program("trib-hq"), self.second)  # and who may not reach the build
        os.chmod(f"{self.second}/trib-hq", 0o755)
        self.command = [os.path.join(TOP, "deploy/system/backup/trib-backup"), "barman", "--dir", self.second]
        self.chain.till("0101", "POST", "/v1/cards", {"card_no": "1"})
        self.assertEqual(self.order("0101", "top-ups", paid=50000, tender="cash"), 201)
        self.chain.wait_booked()
        self.wait_finding("backup_none")
        self.assertIn("run trib-backup barman setup first", self.backup("base", status=1))
        self.password = self.backup("allow", "192.0.2.7", "--postgres", self.chain.hq()["postgres"]).split()[-1]
        self.set_up_backups()

    def setup(self, status=0):
        return self.backup("setup", "--password", self.password, "--postgres",
                           f"host={self.chain.dir}/pg dbname=tributary channel_binding=disable", status=status)

    def set_up_backups(self):
        self.setup()
        with open(self.chain.log("receiver"), "ab") as log:
            self.receiver = subprocess.Popen([*self.command, "receive"], stdout=log, stderr=log, start_new_session=True)
        self.addCleanup(self.end_receiver)
        self.backup("base")
        self.wait_finding("barman_untried")

    def end_receiver(self):
        if self.receiver.poll() is None:
            os.killpg(self.receiver.pid, signal.SIGKILL)
            self.receiver.wait()

    def backup(self, *args, status=0):
        done = subprocess.run([*self.command, *args], text=True, capture_output=True, timeout=300, check=False,
                              env={"PATH": f"{self.second}:/usr/bin:/bin"})
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def order(self, code, path, **body):
        return self.chain.till(code, "POST", f"/v1/{path}",
                               {"order_no": f"o{next(self.numbers)}", "card_no": "1", **body})[0]

    def wait_finding(self, code):
        hq = self.chain.hq()
        wait_until(lambda: code in [f["code"]
                                    for f in http(f"{hq['url']}/v1/doctor", token=hq["token"])[2]["findings"]],
                   what=f"the doctor says {code}, which")

    def wait_pruned(self):
        """Restart the relay, so that HQ reports the backup to it at once, and wait until it has deleted entries."""
        relay = self.chain.relay(1)
        self.chain.restart_with(relay, "keep_days = 0")
        wait_until(lambda: any(s["pruned_seq"] for s in http(f"{relay['url']}/v1/health",
                                                             token=relay["token"])[2]["stores"]))

    def prove(self, balance):
        self.chain.wait_booked()
        status, output = self.chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)
        self.assertEqual(self.chain.sql("SELECT kind FROM book.exception"), [])
        self.assertEqual(self.chain.sql("SELECT principal + bonus + in_transit FROM book.account_balance"),
                         [[str(balance)]])


@pytest.mark.extended
class Lost(BackupCase):

    def trade(self, code, is_over):
        """Sell for one fen, again and again; returns how often that worked."""
        return sum(self.order(code, "sales", amount=1) == 201 for _ in iter(is_over.is_set, True))

    def booked(self):
        """The position up to which HQ has acknowledged each store's journal."""
        return [self.chain.health(store)["seq"]["booked"] for store in self.chain.stores()]

    def lose_the_machine(self):
        with open(f"{self.data}/postmaster.pid", encoding="ascii") as f:
            server = int(f.readline())
        os.kill(server, signal.SIGSTOP)  # so that it starts no more children
        with open(f"/proc/{server}/task/{server}/children", encoding="ascii") as f:
            for pid in [*map(int, f.read().split()), server]:
                os.kill(pid, signal.SIGKILL)
        self.chain.kill(self.chain.hq())
        wait_until(lambda: not processes_of(self.data))
        shutil.rmtree(os.path.dirname(self.data))

    def test_killed_under_load_and_its_disk_removed_it_loses_no_commit(self):
        is_over = threading.Event()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            tills = [pool.submit(self.trade, code, is_over) for code in ("0101", "0102")]
            try:
                wait_until(lambda: min(self.booked()) > 50)
                self.lose_the_machine()
            finally:
                is_over.set()
        self.end_receiver()
        self.assertIn("is not empty", self.backup("restore", self.second, status=1))
        self.assertIn("no difference", self.backup("restore", f"{self.second}/back"))
        os.renames(f"{self.second}/back", self.data)
        subprocess.run([os.path.join(TOP, "deploy/postgres.sh"), "start", self.chain.dir], check=True)
        kept = self.chain.sql("SELECT booked_seq FROM trib.incarnation JOIN trib.store USING (store)"
                              " WHERE store > 0 ORDER BY code")
        for (has,), reported in zip(kept, self.booked(), strict=True):
            self.assertGreaterEqual(int(has), reported)

        self.chain.start(self.chain.hq())
        wait_until(lambda: self.order("0102", "sales", amount=100) == 201)
        self.prove(50000 - 100 - sum(till.result() for till in tills))
        self.assertEqual(self.chain.sql("SELECT hq_epoch FROM trib.chain"), [["1"]])  # HQ saw no restore
        self.wait_finding("barman_receiver_gone")
        self.set_up_backups()
        self.backup("--dir", *glob.glob(f"{self.second}/before-*"), "restore", f"{self.second}/earlier")


@pytest.mark.extended
@pytest.mark.without_refills("the trial must report an altered holding that had the card's whole balance")
class Watched(BackupCase):

    def test_a_receiver_that_hangs_is_left_out_until_it_has_caught_up(self):
        self.assertIn("a receiver is at work", self.setup(status=1))
        os.killpg(self.receiver.pid, signal.SIGSTOP)
        self.assertEqual(self.order("0101", "sales", amount=100), 201)
        wait_until(lambda: self.chain.sql("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep'"))
        self.chain.restart_with(self.chain.hq(), "backup_wait_s = 2")  # and it starts, though a commit hangs
        self.wait_finding("barman_receiver_gone")
        wait_until(lambda: self.order("0102", "sales", amount=100) == 201)
        os.killpg(self.receiver.pid, signal.SIGCONT)
        self.wait_finding("barman_untried")
        self.prove(49800)

    def test_the_trial_finds_wrong_books_and_a_gap_in_the_wal(self):
        self.backup("trial")
        self.wait_finding("barman_ok")
        self.wait_pruned()
        self.chain.sql("UPDATE trib.backup SET saved_at = saved_at - interval '49 hours'")
        self.wait_finding("barman_old")
        for _ in range(2):
            self.chain.sql("SELECT pg_switch_wal()")
            self.chain.sql("UPDATE trib.holding SET principal = principal - 1 WHERE unit = 1")
        self.assertIn("49998", self.backup("trial", status=1))
        self.wait_finding("barman_trial_failed")
        with open(max(glob.glob(f"{self.second}/barman/*/wals/*/{'?' * 24}")), "r+b") as f:
            f.write(bytes(8192))
        self.assertIn("missing or damaged", self.backup("trial", status=1))
