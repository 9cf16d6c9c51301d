"""The minute's copy is made whatever else trib-backup does, stays small, and shows that a machine was put back.

Each class boots one machine. test_backup.py restores a chain from such a copy."""

import json
import re
import uuid

import pytest

from backup_case import RESTIC, SETUP, WIPE, BackupCase
from harness import wait_until
from installed_chain import WHY, Counter, InstalledChain

COPIES = RESTIC.replace("/srv/backups", "/srv/backups/copies")
STATE = "/etc/tributary /var/lib/postgresql /var/lib/trib-{hq,relay,store}"
STOP = "systemctl stop trib-{hq,relay,store} trib-{backup,alerts}.timer 'postgresql@*'"

# Put in front of a program, this holds one of its commands back until the test removes /run/hold.
HOLD = r"""#!/bin/bash
case " $0 $* " in *"/copies "*) ;; *"$HELD "*) touch /run/held; while [ -e /run/hold ]; do sleep 0.1; done; esac
exec "/usr/bin/${0##*/}" "$@"
"""


class CopyCase(BackupCase, InstalledChain):
    """An all-in-one chain whose card 6001 has 50.00 in the backup. This month's trial has passed."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.made = json.loads(cls.hq.run(f"{SETUP} --all-in-one --backup /srv/backups 2>/dev/null", timeout=300)[1])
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

    def lose_and_restore(self):
        self.there(f"{STOP} && systemctl -q disable trib-{{hq,relay,store}} && {WIPE} && /usr/after-install")
        printed = self.there(f"RECOVERY_KEY={self.made['recovery_key']} trib-backup restore /srv/backups")
        self.there("systemctl stop trib-backup.timer")
        self.pair(re.search(r"Manager's code +(\S+)", printed)[1]).post("shifts", action="open", amount=0)
        return printed


@pytest.mark.extended
class Made(CopyCase):
    def test_a_copy_is_made_only_after_a_change_and_old_ones_are_removed(self):
        counts = []
        for _ in range(14):
            self.copy()
            counts.append(len(self.copies()))
        before = self.copies()

        self.there("trib-backup tend")

        self.assertEqual(self.copies(), before)
        self.assertEqual((max(counts), min(counts[8:]) <= 5), (10, True))
        self.assertLess(int(self.there("find /srv/backups/copies/data -type f | wc -l")), 30)

    def test_copies_are_made_during_a_dump_a_prune_and_a_trial(self):
        self.there(f"mkdir /srv/hold && cat >/srv/hold/restic <<'END'\n{HOLD}END\nchmod +x /srv/hold/restic")
        for held, command in (("--stdin", "save"), ("prune", "tend"), ("check", "trial")):
            with self.subTest(held):
                self.there("rm -f /run/held /run/trib-backup/schedule.json; touch /run/hold; "
                           f"systemd-run -q -u held{held} -p RemainAfterExit=yes -E TRIB_BACKUP_COPY_S=1 "
                           f"-E HELD={held} -E PATH=/srv/hold:$PATH trib-backup {command}")
                self.there("timeout 120 sh -c 'until [ -e /run/held ]; do sleep 0.1; done'")

                for _ in range(2):
                    last = self.copies()[-1]
                    self.top_up()
                    wait_until(lambda last=last: self.copies()[-1] > last, what="a copy is made, which")

                self.there("rm /run/hold")
                wait_until(lambda held=held: self.there(f"systemctl show -P SubState held{held}") == "exited\n", 120)

    def test_a_failed_copy_is_reported_and_fails_no_backup(self):
        self.there("chmod u+w /srv/backups/copies/config && echo >/srv/backups/copies/config")

        self.top_up()
        self.expect(1, "is made", "trib-backup save")

        wait_until(lambda: "/copies" in self.findings().get("backup_failed", {}).get("detail", ""), 90)
        self.there("rm -r /srv/backups/copies && trib-backup save")
        self.assertEqual(self.sql("SELECT copy_error FROM trib.backup WHERE tool = 'restic'"), "")
        self.assertNotEqual(self.copies(), [])

    def test_copies_that_have_stopped_without_an_error_are_reported(self):
        self.there("trib-backup tend")
        self.sql("UPDATE trib.backup SET copied_at = copied_at - interval '10 minutes'")

        self.wait_finding("backup_copy_old")

        self.there("trib-backup tend")
        wait_until(lambda: "backup_copy_old" not in self.findings(), 90)

    def test_a_lock_of_a_killed_process_does_not_cost_a_copy(self):
        self.there(f"{COPIES} prune & until ls /srv/backups/copies/locks | grep -qx '[0-9a-f]*'; do :; done; "
                   "kill -9 $!; wait")
        last = self.copies()[-1]

        self.copy()

        self.assertGreater(self.copies()[-1], last)


class DamageCase(CopyCase):
    def damage(self, repository, path):
        """Flip a bit of what the target has of this file."""
        blob = self.there(f"sha256sum {path}").split()[0]
        restic = RESTIC.replace("/srv/backups", repository)
        for index in self.there(f"ls {repository}/index").split():
            for pack in json.loads(self.there(f"{restic} cat index {index}"))["packs"]:
                for offset in (b["offset"] + 20 for b in pack["blobs"] if b["id"] == blob):
                    with open(f"/proc/{self.hq.pid}/root{repository}/data/{pack['id'][:2]}/{pack['id']}", "r+b") as f:
                        f.seek(offset)
                        byte, = f.read(1)
                        f.seek(offset)
                        f.write(bytes([byte ^ 1]))
                    return
        self.fail(f"{repository} lacks {path}")


@pytest.mark.extended
class DamagedCopy(DamageCase):
    def test_the_restore_takes_the_copy_before_a_damaged_one_and_says_so(self):
        before = self.balance()
        self.copy(200)
        self.copy(300)
        self.damage("/srv/backups/copies", "/var/lib/trib-relay/spool.copy")

        printed = self.lose_and_restore()

        self.assertIn("going on without the copy of", printed)
        self.assertEqual(self.balance(), before + 200)


@pytest.mark.extended
class DamagedSpool(DamageCase):
    def test_the_restore_needs_neither_the_copies_nor_the_backups_own_spool(self):
        self.there("trib-backup save; rm -r /srv/backups/copies")
        before = self.balance()
        self.damage("/srv/backups", "/var/lib/trib-relay/spool.copy")

        printed = self.lose_and_restore()

        self.assertRegex(printed, "(?s)without the minute's copies.*without the relay's spool")
        self.assertEqual(self.balance(), before)
        self.assertEqual(self.tribctl("books check --full")["difference"], 0)


@pytest.mark.extended
class FailedBackup(CopyCase):
    def test_a_copy_has_all_since_its_dump_although_a_later_backup_has_failed_and_the_relay_is_down(self):
        self.copy(700)
        self.there("mkdir /srv/bad && printf '#!/bin/sh\\ncase $* in */copies*) ;; *--tag?files*) exit 1; esac\\n"
                   "exec /usr/bin/restic \"$@\"\\n' >/srv/bad/restic && chmod +x /srv/bad/restic")
        self.expect(1, "", "PATH=/srv/bad:$PATH trib-backup save")
        before = self.copies()
        self.there("systemctl stop trib-relay; trib-backup tend")

        self.assertNotEqual(self.copies(), before)
        self.lose_and_restore()

        self.assertEqual(self.balance(), 5700)


@pytest.mark.extended
class PutBack(CopyCase):
    """A snapshot of the whole machine leaves no trace on it. Here the only other store that knows is switched off."""

    def take_snapshot(self):
        self.there(f"{STOP}; tar -cf /srv/snapshot.tar {STATE} 2>/dev/null")
        self.boot()

    def boot(self):
        self.there("rm -rf /run/trib-backup; systemctl start postgresql@$(ls /etc/postgresql)-main")
        status, printed = self.hq.run("trib-backup guard", check=False)
        if status == 0:
            self.there("systemctl start trib-{hq,relay,store}")
            self.wait_verified()
            self.counter.sign_in()
        return printed

    def put_back(self):
        self.there(f"{STOP}; rm -r {STATE}; tar -C / -xf /srv/snapshot.tar")
        return self.boot()

    def is_masked(self):
        return self.hq.run("systemctl is-enabled trib-hq", check=False)[1] == "masked\n"

    def test_a_clone_stops_the_backups_but_not_the_chain(self):
        self.there(f"echo | {COPIES} backup --stdin --tag files,no=9999,machine=0,boot=other,books=")
        self.top_up()

        self.expect(1, "a clone of this machine", "trib-backup tend")

        self.expect(1, "a clone of this machine", "rm -r /run/trib-backup; trib-backup guard")  # after a boot
        self.assertFalse(self.is_masked())
        self.there("trib-backup setup --take-over && systemctl stop trib-backup.timer")
        self.assertEqual(self.sql("SELECT hq_epoch FROM trib.chain"), "1")
        self.copy()

    def take_over(self):
        """Returns the number of the first decision afterwards."""
        self.there("trib-backup setup --take-over && systemctl stop trib-{backup,alerts}.timer")
        self.assertIn("0201", str(self.wait_finding("store_unreported")))
        self.expect(1, "does not help", """echo '{"reason": "x"}' | tribctl api /v1/books/confirm-restart --body -""")
        self.tribctl(f"books resume {WHY}")
        wait_until(lambda: Counter("http://127.0.0.1:7403").health()["books"] == "going_on", 120)
        return self.block()

    def block(self):
        self.tribctl(f"card block --card-file /srv/card {WHY}")
        self.there("trib-backup tend")
        return int(self.sql("SELECT max(no) FROM trib.card_decision"))

    def test_a_machine_that_was_put_back_stops_and_takes_over_with_all_nodes_and_new_numbers(self):
        self.there("echo 'dual_approval = no' >>/etc/tributary/hq.conf && systemctl restart trib-hq")
        self.wait_verified()
        self.tribctl("user add wang --role auditor")
        self.take_snapshot()
        self.there("install -d -o trib-store /srv/0201 && printf '[store]\\ndata_dir = /srv/0201\\n"
                   "http_listen = 127.0.0.1:7601\\n' >/srv/0201.conf && echo 6001 >/srv/card")
        issued = self.tribctl(f"store enroll 0201 --region 1 {WHY}")
        self.there(f"trib-store enroll {issued['token']} --config /srv/0201.conf")
        self.tribctl(f"user disable wang {WHY}")
        numbers = [self.block()]

        for _ in range(2):
            self.assertIn("was put back to an older state", self.put_back())
            self.assertTrue(self.is_masked())
            self.expect(1, "was put back", "trib-backup guard")  # at the next boot
            self.expect(1, "was put back", "trib-backup save")
            numbers.append(self.take_over())

        self.assertGreater(min(numbers[1] - numbers[0], numbers[2] - numbers[1]), 1000000)
        self.expect(1, "has its host already", f"tribctl store enroll 0201 --region 1 {WHY}")
        self.assertEqual([u["state"] for u in self.tribctl("user list") if u["name"] == "wang"], ["disabled"])


@pytest.mark.extended
class Resumed(CopyCase):
    def test_a_resumed_snapshot_of_the_memory_stops_at_its_next_copy_and_a_restore_loses_nothing(self):
        self.there("cp /etc/tributary/backup/number /srv/number")
        self.copy(700)
        self.there("cp /srv/number /etc/tributary/backup/number; rm /run/trib-backup/copied.json")

        self.expect(1, "was put back to an older state", "trib-backup tend")

        self.expect(1, "masked", "systemctl start trib-hq")
        self.there("systemctl unmask trib-{hq,relay,store} trib-{backup,alerts}.timer")
        self.lose_and_restore()
        self.assertEqual(self.balance(), 5700)
