"""trib-backup saves what `trib-hq setup` has made, reports its failures, and brings a lost machine back.

Each class boots one machine. tests/debian has the same scenario with real machines, packages and SFTP."""

import json
import re
import shutil
import unittest

import pytest

from backup_case import RESTIC, SETUP, WIPE, BackupCase
from installed_chain import WHY, Counter, InstalledChain
from lost_machine import NAME, ONLINE_CARD, PHONE, LostMachine

REPOSITORY = "/var/lib/trib-repository"
UNDUMPABLE = ("CREATE TABLE trib.zz (); ALTER TABLE trib.zz ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY,"
              ' OWNER TO "trib-hq"')


@pytest.mark.extended
class Lost(BackupCase, LostMachine):
    """The other stores' agents run on the same system, but outside of all that is lost."""

    target, credentials = "/srv/backups", ""

    def add_store(self, code):
        port = 7000 + int(code) * 3
        self.there(f"install -d -o trib-store /srv/{code} && printf '[store]\\ndata_dir = /srv/{code}\\n"
                   f"http_listen = 127.0.0.1:{port}\\nlan_listen = 127.0.0.1:{port + 1}\\n"
                   f"counter_listen = 127.0.0.1:{port + 2}\\ncounter = yes\\n' >/srv/{code}.conf && "
                   f"printf 'store,region\\n{code},1\\n' >/run/stores.csv")
        issued, = self.tribctl(f"store enroll --file /run/stores.csv {WHY}")
        self.there(f"trib-store enroll {issued['token']} --config /srv/{code}.conf")
        self.switch(code, True)
        return Counter(f"http://127.0.0.1:{port}"), issued["manager_code"]

    def switch(self, code, is_on):
        self.there(f"systemd-run -q -u host-{code} -p Type=notify --uid trib-store trib-store --config /srv/{code}.conf"
                   if is_on else f"systemctl stop host-{code}")

    def lose_machine(self):
        """ONLINE's user gets another number on the new machine."""
        self.there(f"grep -rqa -e {ONLINE_CARD} -e {PHONE} -e {NAME} -e 南溪 -f /var/lib/trib-hq/node.keys /srv/backups;"
                   " test $? = 1")
        self.there("systemctl kill -s KILL 'trib-*.service'; "
                   "systemctl -q disable --now trib-{hq,relay,store,online,crm} trib-{backup,alerts}.timer && "
                   f"systemctl stop 'postgresql@*' && {WIPE} && userdel trib-online && "
                   "systemd-sysusers --inline 'u somebody -' && /usr/after-install && "
                   "echo '[store]' >/etc/tributary/store.conf && systemctl -q enable --now trib-store")

    def interrupt(self):
        self.there("systemctl kill -s KILL restore; systemctl stop restore; true")

    def test_one_command_brings_back_all_but_the_own_stores_last_minute(self):
        self.join_hq()

        self.run_scenario(self.json(f"{SETUP} --all-in-one --crm --backup {self.target}"), is_disturbed=True)


@pytest.mark.extended
class Twice(BackupCase, InstalledChain):
    def test_a_backup_from_before_an_earlier_restore_reuses_no_epoch_and_no_incarnation(self):
        self.join_hq()
        key = self.json(f"{SETUP} --all-in-one --backup /srv/backups")["recovery_key"]
        backup = self.there("trib-backup list").split()[0]
        self.there(f"echo | {RESTIC} backup --stdin --tag machine,no=1")  # as the earlier restore has done
        self.there("systemctl -q disable --now trib-{hq,relay,store} trib-{backup,alerts}.timer && "
                   f"systemctl stop 'postgresql@*' && {WIPE} && /usr/after-install")
        self.there("mkdir /srv/half && printf '#!/bin/sh\\n/usr/bin/pg_createcluster \"$@\"; rm -r /etc/postgresql/*; "
                   "exit 1\\n' >/srv/half/pg_createcluster && chmod +x /srv/half/pg_createcluster")
        restore = f"RECOVERY_KEY={key} trib-backup restore /srv/backups --backup {backup}"

        self.expect(1, "not finished", f"PATH=/srv/half:$PATH {restore}")  # as if a power cut had ended that program
        self.there(restore)

        self.assertEqual(self.sql("SELECT hq_epoch FROM trib.chain"), "3")
        self.assertEqual([(s["incarnation"], s["state"]) for s in self.tribctl("store list")], [(3, "online")])
        self.assertEqual(self.tribctl("books check --full")["difference"], 0)


@pytest.mark.extended
@unittest.skipUnless(shutil.which("apt-ftparchive"), "apt-utils is not installed")
class Packages(BackupCase, InstalledChain):
    def add_package(self, suite):
        """As `deploy/package --install` does on a machine with that Debian, which has no repository yet."""
        self.there(f"""set -e; cd $(mktemp -d); umask 022; export GNUPGHOME=/etc/tributary/gnupg
            mkdir -p p/DEBIAN {REPOSITORY}/pool/{suite}; install -d -m 700 $GNUPGHOME
            printf 'Package: tributary-{suite}\\nVersion: 1\\nArchitecture: all\\nMaintainer: a\\nDescription: a\\n' \\
                >p/DEBIAN/control
            dpkg-deb -b p {REPOSITORY}/pool/{suite}
            gpg -q --batch --passphrase '' --quick-generate-key {suite} ed25519 sign never
            gpg --export >{REPOSITORY}/tributary.gpg
            $(dirname $(which trib-backup))/../share/tributary/trib_backup/sign-repository {REPOSITORY} {suite}""")

    def test_a_new_machine_keeps_its_own_packages_and_signs_them_with_the_restored_key(self):
        self.join_hq()
        self.add_package("bookworm")
        key = self.json(f"{SETUP} --backup /srv/backups")["recovery_key"]
        self.there(f"cp {REPOSITORY}/tributary.gpg /srv/trusted.gpg; systemctl -q disable --now trib-hq "
                   f"trib-{{backup,alerts}}.timer && systemctl stop 'postgresql@*' && {WIPE} && /usr/after-install")
        self.add_package("trixie")

        self.there(f"RECOVERY_KEY={key} trib-backup restore /srv/backups")

        self.there("rm -rf /etc/apt/sources.list* && for suite in bookworm trixie; do echo "
                   f"deb [signed-by=/srv/trusted.gpg] file:{REPOSITORY} $suite main; done >/etc/apt/sources.list")
        self.there("apt-get -q --error-on=any update && cd /run && apt-get -q download tributary-{bookworm,trixie}")


@pytest.mark.extended
class Newer(BackupCase, InstalledChain):
    def test_an_own_store_that_is_newer_than_the_dump_gets_a_new_host_too(self):
        self.join_hq()
        key = self.json(f"{SETUP} --all-in-one --backup /srv/backups")["recovery_key"]
        self.there("systemctl stop trib-{backup,alerts}.timer")
        self.sql(UNDUMPABLE)
        self.json("trib-hq setup --crm -o json")  # enrols ONLINE
        self.expect(1, "pg_dump: error", "trib-backup tend")  # and so it makes only the minute's copy
        self.there("systemctl -q disable --now trib-{hq,relay,store,online,crm} trib-{backup,alerts}.timer && "
                   f"systemctl stop 'postgresql@*' && {WIPE} && /usr/after-install")

        self.there(f"RECOVERY_KEY={key} timeout 300 trib-backup restore /srv/backups")

        self.wait_verified()
        self.assertEqual({s["store"]: s["incarnation"] for s in self.tribctl("store list")}, {"0101": 2, "ONLINE": 2})
        self.assertEqual(self.tribctl("books check --full")["difference"], 0)


@pytest.mark.extended
class Kept(BackupCase, InstalledChain):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.hq.run(f"mkdir /srv/backups && mount -t tmpfs -o size=30m none /srv/backups && {SETUP} --all-in-one "
                   "--backup /srv/backups && systemctl stop trib-backup.timer", timeout=300)

    def setUp(self):
        self.join_hq()

    def snapshots(self, tag):
        return json.loads(self.there(f"{RESTIC} snapshots --json --tag {tag}"))

    def test_a_backup_has_keys_and_settings_but_no_journal(self):
        files = self.there(f"{RESTIC} ls --tag files latest").split()

        self.assertLessEqual({"/etc/tributary/hq.conf", "/var/lib/trib-hq/node.keys", "/var/lib/trib-relay/node.keys",
                              "/var/lib/trib-hq/records.key",
                              "/var/lib/trib-store/ca.key"}, set(files))
        self.assertNotRegex(" ".join(files), r"journal|spool\.db|proof\.db|/backup/|setup\.")

    def test_a_full_or_missing_target_is_reported_until_a_backup_succeeds(self):
        self.wait_finding("backup_local")
        self.hq.run("cat /dev/zero >/srv/backups/filler", check=False)
        self.expect(1, "no space is left", "trib-backup save")
        self.assertIn("no space is left", self.wait_finding("backup_failed")["detail"])
        self.there("rm /srv/backups/filler; mount -t tmpfs none /srv/backups")

        self.expect(1, "has no backups, or cannot be reached", "trib-backup save")

        self.assertEqual(self.there("ls /srv/backups; umount /srv/backups"), "")
        self.there("trib-backup save")
        self.assertEqual(self.sql("SELECT save_error FROM trib.backup WHERE tool = 'restic'"), "")

    def test_a_manual_backup_outlasts_later_ones_of_the_same_hour(self):
        made = re.search("[0-9a-f]{8}", self.there("trib-backup save"))[0]
        self.sql("UPDATE trib.backup SET trial_at = now(), trial_error = NULL")

        self.there("rm -f /run/trib-backup/schedule.json; trib-backup tend")

        self.assertIn(made, self.there("trib-backup list | head -n -1"))

    def test_a_target_that_does_not_work_changes_nothing(self):
        for target, words in (("backups", "must be /FOLDER"), ("sftp:li@127.0.0.1:/backups", "Connection refused"),
                              ("s3:https://oss.invalid/bucket", "set the variable AWS_ACCESS_KEY_ID")):
            with self.subTest(target):
                self.expect(1, words, f"trib-backup setup {target}")

        self.assertIn("/srv/backups", self.there("cat /etc/tributary/backup/settings.json"))

    def test_a_dump_that_fails_halfway_makes_no_backup_and_is_removed(self):
        before = self.there("trib-backup list")
        self.sql(UNDUMPABLE)

        self.expect(1, "pg_dump: error", "trib-backup save")

        self.assertEqual(self.there("trib-backup list"), before)
        self.sql("DROP TABLE trib.zz")
        self.there("trib-backup save")
        named = {tag[6:14] for s in self.snapshots("files") for tag in s["tags"] if tag.startswith("books=")}
        self.assertEqual({s["short_id"] for s in self.snapshots("books")}, named)

    def test_a_trial_needs_space_and_right_books_and_a_local_one_lets_no_relay_prune(self):
        self.there("mkdir -p /var/cache/trib-backup && mount -t tmpfs -o size=50m none /var/cache/trib-backup")
        self.expect(1, "MiB are needed", "trib-backup trial")
        self.there("umount /var/cache/trib-backup")
        self.wait_finding("backup_trial_failed")
        change = "UPDATE trib.incarnation SET down_seq = down_seq {} 1 WHERE store > 0"
        self.sql(change.format("+"))
        self.expect(1, "have 1 differences", "trib-backup trial")
        self.sql(change.format("-"))

        self.expect(0, "no difference", "trib-backup trial")

        self.assertEqual(self.sql("SELECT trial_error, is_local, jsonb_array_length(positions) FROM trib.backup"
                                  " WHERE tool = 'restic'"), "|t|1")
        self.assertEqual(self.there("ls /var/cache/trib-backup | grep -cx trial || true"), "0\n")

    def test_a_backup_outlasts_a_clock_that_went_backwards_and_a_services_bad_link(self):
        self.there(f"echo | {RESTIC} backup --stdin --tag files,no=1 --time \"$(date +'%F %H:59:59')\"; "
                   f"ln -s {'x' * 300} /var/lib/trib-store/users; rm -f /run/trib-backup/schedule.json")
        self.sql("UPDATE trib.backup SET trial_at = now(), trial_error = NULL")

        self.there("trib-backup tend; rm /var/lib/trib-store/users")

        newest = self.there("trib-backup list | tail -n 1").split()[0]
        self.assertIn("/var/lib/trib-store/users", self.there(f"{RESTIC} ls {newest}"))

    def test_a_token_that_a_command_has_left_gives_nothing(self):
        token = "ab" * 32
        self.there(f"printf {token} | install -o trib-hq /dev/stdin /var/lib/trib-hq/restore.token")
        self.addCleanup(self.there, "rm /var/lib/trib-hq/restore.token")

        hq = Counter("http://127.0.0.1:7403")
        status, _ = hq.call("/v1/stores/0101/replace", {"reason": "x", "yes": True}, token)

        self.assertEqual(status, 401)

    def test_a_trial_reads_the_archive(self):
        self.there("cd / && runuser -u postgres -- psql -c \"CREATE ROLE archive LOGIN PASSWORD 'plum'\" "
                   "-c 'CREATE DATABASE archive OWNER archive' && runuser -u postgres -- tribctl archive setup "
                   "--postgres dbname=tributary --archive 'host=127.0.0.1 user=archive password=plum dbname=archive'")
        self.addCleanup(self.sql, "DROP EXTENSION postgres_fdw CASCADE")

        self.expect(0, "no difference", "trib-backup trial")

    def test_a_backup_of_a_newer_version_is_refused(self):
        self.there("mkdir /srv/old && printf '#!/bin/sh\\necho trib-hq 0.9.0\\n' >/srv/old/trib-hq && "
                   "chmod +x /srv/old/trib-hq")

        self.expect(1, "this machine has the older 0.9.0", "PATH=/srv/old:$PATH trib-backup restore")

    def test_a_replaced_machine_stops_until_it_takes_over_again(self):
        self.there(f"echo | {RESTIC} backup --stdin --tag machine,no=1")  # as a restore elsewhere does

        self.expect(1, "a restore has replaced this machine", "trib-backup save")
        self.expect(1, "a restore has replaced this machine", "trib-backup guard")

        self.expect(1, "masked", "systemctl start trib-hq")
        self.expect(1, "Only --take-over", "trib-backup setup /srv/other")
        self.there("trib-backup setup --take-over && systemctl stop trib-{backup,alerts}.timer && trib-backup guard")
        self.wait_verified()

    def test_the_books_alone_come_back_and_postgresql_outlasts_a_kill(self):
        self.expect(1, "has books already", "trib-backup restore --books-only")
        self.there("systemctl stop 'postgresql@*' && pg_dropcluster $(ls /etc/postgresql) main")

        self.there("trib-backup restore --books-only")

        self.wait_verified()
        started = self.sql("SELECT pg_postmaster_start_time()")
        self.there("kill -9 $(head -n 1 /var/lib/postgresql/*/main/postmaster.pid)")
        self.there("cd /; timeout 60 runuser -u postgres -- sh -c \"until "
                   f"psql -Atc 'SELECT pg_postmaster_start_time()' | grep -vF '{started}'; do sleep 0.2; done\"")
        self.wait_verified()
        self.assertEqual(self.tribctl("books check")["difference"], 0)
