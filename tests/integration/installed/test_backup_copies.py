"""The minute's copy is made whatever else trib-backup does, stays small, and shows that a machine was put back.

Each class boots one machine. test_backup.py restores a chain from such a copy."""

import json
import uuid

import pytest

from backup_case import COPIES, RESTIC, STOP, CopyCase
from harness import wait_until
from installed_chain import WHY, Counter

STATE = "/etc/tributary /var/lib/postgresql /var/lib/trib-{hq,relay,store}"
PAYMENT = json.dumps({"number": "OL1", "gateway": "wechat", "account": str(uuid.UUID(int=1)), "amount": 700,
                      "created_at": "2027-01-01T00:00:00Z"})

# Put in front of a program, this holds one of its commands back until the test removes /run/hold.
HOLD = r"""#!/bin/bash
case " $0 $* " in *"/copies "*) ;; *"$HELD "*) touch /run/held; while [ -e /run/hold ]; do sleep 0.1; done; esac
exec "/usr/bin/${0##*/}" "$@"
"""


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
        self.there("chmod u+w /srv/backups/copies/config && printf %0200d 0 >/srv/backups/copies/config")

        self.top_up()
        printed = self.expect(1, "is made", "trib-backup save")

        self.assertIn("the backups are damaged", printed)
        wait_until(lambda: "damaged" in self.findings().get("backup_failed", {}).get("detail", ""), 90)
        self.there("rm -r /srv/backups/copies && trib-backup save")
        self.assertEqual(self.sql("SELECT copy_error FROM trib.backup WHERE tool = 'restic'"), "")
        self.assertNotEqual(self.copies(), [])

    def test_copies_that_have_stopped_without_an_error_are_reported(self):
        self.there("trib-backup tend")
        self.sql("UPDATE trib.backup SET copied_at = copied_at - interval '10 minutes'")

        self.wait_finding("backup_copy_old")

        self.there("trib-backup tend")
        wait_until(lambda: "backup_copy_old" not in self.findings(), 90)

    def test_copies_go_on_after_a_change_of_the_target_has_failed(self):
        self.there("mkdir /srv/late && printf '#!/bin/sh\\ncase $* in *check) exit 1; esac\\n"
                   "exec /usr/bin/restic \"$@\"\\n' >/srv/late/restic && chmod +x /srv/late/restic")
        self.there("trib-backup tend")
        self.expect(1, "", "PATH=/srv/late:$PATH trib-backup setup /srv/other")
        last = self.copies()[-1]

        self.copy()

        self.assertGreater(self.copies()[-1], last)

    def test_a_lock_of_a_killed_process_does_not_cost_a_copy(self):
        self.there(f"{COPIES} prune & until ls /srv/backups/copies/locks | grep -qx '[0-9a-f]*'; do :; done; "
                   "kill -9 $!; wait")
        last = self.copies()[-1]

        self.copy()

        self.assertGreater(self.copies()[-1], last)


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


def enrol_offline_store(case):
    """Store 0201 gets a host, which never links."""
    case.there("install -d -o trib-store /srv/0201 && printf '[store]\\ndata_dir = /srv/0201\\n"
               "http_listen = 127.0.0.1:7601\\n' >/srv/0201.conf")
    issued = case.tribctl(f"store enroll 0201 --region 1 {WHY}")
    case.there(f"trib-store enroll {issued['token']} --config /srv/0201.conf")


@pytest.mark.extended
class Older(CopyCase):
    def test_an_older_backup_undoes_no_dismissal_and_forgets_no_store(self):
        """A restore lies in between, so the newest certificates also have a lost host of the machine's own store.
        The newest copy has a damaged file, so the restore takes the one before."""
        self.there("echo 'dual_approval = no' >>/etc/tributary/hq.conf && systemctl restart trib-hq")
        self.wait_verified()
        self.tribctl("user add wang --role auditor")
        self.there("trib-backup save")
        older = self.there(f"{RESTIC} snapshots --tag files --json")
        self.lose_and_restore()
        self.tribctl(f"user disable wang {WHY}")
        enrol_offline_store(self)
        self.there("trib-backup tend && printf '{' >/var/lib/trib-hq/approvals && trib-backup tend")

        printed = self.lose_and_restore(f"--backup {json.loads(older)[-1]['id'][:8]} --no-wait")

        self.assertIn("0201", printed)
        self.assertIn("the file approvals is damaged", printed)
        self.expect(1, "has its host already", f"tribctl store enroll 0201 --region 1 {WHY}")
        self.assertEqual([u["state"] for u in self.tribctl("user list") if u["name"] == "wang"], ["disabled"])
        self.assertEqual(self.counter.health()["incarnation"], 3)


@pytest.mark.extended
class EnrolledSince(CopyCase):
    def test_a_relay_and_trib_crm_that_are_newer_than_the_backup_come_back_with_their_records(self):
        self.there("echo 'dual_approval = no' >>/etc/tributary/hq.conf && systemctl restart trib-hq")
        self.wait_verified()
        self.there("trib-backup save")
        older = json.loads(self.there(f"{RESTIC} snapshots --tag files --json"))[-1]["id"][:8]
        issued = self.tribctl(f"region replace 1 {WHY}")
        self.there("systemctl stop trib-relay && rm -r /var/lib/trib-relay/* && "
                   f"trib-relay enroll {issued['token']} --config /etc/tributary/relay.conf && "
                   "systemctl start trib-relay")
        self.json("trib-hq setup --crm -o json")
        enrol_offline_store(self)
        self.there(f"systemctl stop trib-{{crm,online}} && echo '{PAYMENT}' >>/var/lib/trib-crm/payments && "
                   "trib-backup tend && systemctl -q disable trib-{crm,online}")
        relay = self.there("sha256sum /var/lib/trib-relay/certificate.bin")

        printed = self.lose_and_restore(f"--backup {older} --no-wait")
        self.json("trib-hq setup --crm -o json")

        self.assertIn("run: trib-hq setup --crm", printed)
        self.assertEqual(self.there("sha256sum /var/lib/trib-relay/certificate.bin"), relay)
        self.expect(1, "has its host already", f"tribctl store enroll 0201 --region 1 {WHY}")
        self.top_up()
        self.wait_finding("crm_online_ok")
        wait_until(lambda: self.sql("SELECT amount FROM crm.payment") == "700")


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
        enrol_offline_store(self)
        self.there("echo 6001 >/srv/card")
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
