"""What the tests of trib-backup on a booted machine share."""

import json
import re
import shutil
import unittest
import uuid

from harness import wait_until
from installed_chain import Counter, InstalledChain
from machine import Machine

SETUP = "trib-hq setup --name 南溪 --address 127.0.0.1 --time-zone Asia/Shanghai -o json"
WIPE = "rm -rf /etc/postgresql/* /var/lib/postgresql/* /etc/tributary /var/{lib,cache}/trib-* /run/trib-backup"
RESTIC = "restic -q --no-cache -r /srv/backups -p /etc/tributary/backup/key"
COPIES = RESTIC.replace("/srv/backups", "/srv/backups/copies")
STOP = "systemctl stop trib-{hq,relay,store} trib-{backup,alerts}.timer 'postgresql@*'"


@unittest.skipUnless(shutil.which("restic"), "restic is not installed")
class BackupCase(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.hq = Machine(cls)
        cls.hq.run(f"{WIPE} && /usr/after-install")


class CopyCase(BackupCase, InstalledChain):
    """An all-in-one chain whose card 6001 has 50.00 in the backup. This month's trial has passed."""

    target, credentials = "/srv/backups", ""

    @classmethod
    def prepare_target(cls):
        pass

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.prepare_target()
        cls.made = json.loads(cls.hq.run(f"{cls.credentials} {SETUP} --all-in-one --backup {cls.target} 2>/dev/null",
                                         timeout=300)[1])
        cls.hq.run("systemctl stop trib-backup.timer")
        cls.counter = None

    def setUp(self):
        self.join_hq()
        if self.counter is None:
            self.sql("UPDATE trib.backup SET trial_at = now(), trial_error = NULL")
            self.pair(self.made["manager_code"]).open("6001")
            self.wait_booked()
            self.there("trib-backup tend")

    def pair(self, code):
        type(self).counter = Counter(self.made["counter"])
        wait_until(lambda: self.counter.pair(code), 120, "the counter pairs, which", 1)
        return self.counter

    def wait_booked(self):
        wait_until(lambda: len(set(self.counter.health()["seq"].values())) == 1, what="all is booked, which")

    def top_up(self, paid=100):
        self.counter.post("top-ups", order_no=uuid.uuid4().hex[:20], card_no="6001", paid=paid, tender="cash")
        self.wait_booked()

    def copy(self, paid=100):
        self.top_up(paid)
        self.there("trib-backup tend")

    def copies(self):
        """Their numbers, in order."""
        return sorted(map(int, re.findall(r'"no=(\d+)"', self.there(f"{COPIES} snapshots --no-lock --json"))))

    def balance(self):
        return int(self.sql("SELECT sum(principal + in_transit) FROM book.account_balance"))

    def lose_and_restore(self, options=""):
        self.there(f"{STOP} && systemctl -q disable trib-{{hq,relay,store}} && {WIPE} && /usr/after-install")
        printed = self.there(f"{self.credentials} RECOVERY_KEY={self.made['recovery_key']} "
                             f"trib-backup restore {self.target} {options}")
        self.there("systemctl stop trib-backup.timer")
        self.pair(re.search(r"Manager's code +(\S+)", printed)[1]).post("shifts", action="open", amount=0)
        return printed
