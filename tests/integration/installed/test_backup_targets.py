"""A damaged target is noticed within a day, and a restore goes on without what it cannot read. S3 works too.
A new recovery key begins new backups.

Each class boots one machine. The tests flip single bits in the files of the restic repositories."""

import json
import pathlib
import re
import shutil
import unittest

import pytest

from backup_case import RESTIC, CopyCase
from harness import wait_until

NEXT_DAY = "rm -f /run/trib-backup/*.json; trib-backup tend"


class DamageCase(CopyCase):
    def flip(self, path, offset=None):
        file = pathlib.Path(f"/proc/{self.hq.pid}/root{path}")
        data = bytearray(file.read_bytes())
        data[len(data) // 2 if offset is None else offset] ^= 1
        file.write_bytes(data)

    def restic(self, repository, command):
        return json.loads(self.there(f"{RESTIC.replace('/srv/backups', repository)} --no-lock {command}"))

    def damage_blobs(self, repository, *blobs):
        places = [(pack["id"], blob["offset"]) for index in self.there(f"ls {repository}/index").split()
                  for pack in self.restic(repository, f"cat index {index}")["packs"]
                  for blob in pack["blobs"] if blob["id"] in blobs]
        self.assertNotEqual(places, [])
        for pack, offset in set(places):
            self.flip(f"{repository}/data/{pack[:2]}/{pack}", offset + 20)

    def damage(self, repository, path):
        """Flip a bit of what the repository has of this small file."""
        self.damage_blobs(repository, self.there(f"sha256sum {path}").split()[0])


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


class KindsCase(DamageCase):
    def damage_dump(self, repository):
        """Its blobs are all damaged, because the next dump shares only some of them."""
        dump = self.restic(repository, "snapshots --json --tag books")[-1]
        self.damage_blobs(repository, *self.restic(repository, f"cat blob {dump['tree']}")["nodes"][0]["content"])

    def damage_tree(self, repository):
        """It is that of a folder which never changes."""
        tree = self.restic(repository, "snapshots --json --tag files")[-1]["tree"]
        for name in ("var", "lib", "trib-hq", "old"):
            tree, = (n["subtree"] for n in self.restic(repository, f"cat blob {tree}")["nodes"] if n["name"] == name)
        self.damage_blobs(repository, tree)

    def flip_first(self, folder, offset=None):
        self.flip(self.there(f"find {folder} -type f | sort").split()[0], offset)

    def common_kinds(self):
        return {"config": lambda r: self.flip(f"{r}/config"), "key": lambda r: self.flip_first(f"{r}/keys", -20),
                "index": lambda r: self.flip_first(f"{r}/index"), "tree": self.damage_tree,
                "HQ's keys": lambda r: self.damage(r, "/var/lib/trib-hq/node.keys")}

    def damage_in_turn(self, below, kinds):
        """Damage the repository `below` the target, and do what the next day's finding says. Each time, the newest
        backup and copy must be readable afterwards. Returns the kinds that have caused no finding."""
        location, harmless = self.target, []
        self.there("mkdir /var/lib/trib-hq/old && echo 1 >/var/lib/trib-hq/old/file && trib-backup save")
        for name, damage in kinds.items():
            self.copy()
            damage(location + below)
            self.top_up()
            if self.hq.run(NEXT_DAY, check=False, timeout=600)[0] == 0:
                harmless.append(name)
            else:
                reported = self.sql("SELECT coalesce(save_error, copy_error) FROM trib.backup WHERE tool = 'restic'")
                command, location = re.search(r"damaged.*run: (trib-backup setup (\S+))", reported).groups()
                self.there(f"{command} && systemctl stop trib-backup.timer")
                self.sql("UPDATE trib.backup SET trial_at = now()")
                self.there("trib-backup tend")
            for repository, tag in ((location, "files"), (location, "books"), (f"{location}/copies", "files")):
                self.there(f"{RESTIC.replace('/srv/backups', repository)} restore --tag {tag} latest --verify "
                           "--target /srv/out && rm -r /srv/out")
        return harmless


@pytest.mark.extended
class KindsOfBackups(KindsCase):
    def test_each_is_reported_within_a_day_and_a_restore_finds_the_new_backups(self):
        self.assertEqual(self.damage_in_turn("", self.common_kinds()), [])
        before = self.balance()
        self.there("rm -r /srv/backups/{config,data,new-1,new-2,new-4}")

        printed = self.lose_and_restore()  # with the first target's name

        self.assertIn("the backups have moved to /srv/backups/new-5", printed)
        self.assertEqual(self.balance(), before)


@pytest.mark.extended
class KindsOfCopies(KindsCase):
    def test_each_is_reported_within_a_day(self):
        self.assertEqual(self.damage_in_turn("/copies", self.common_kinds()), [])


@pytest.mark.extended
class OtherKinds(KindsCase):
    def test_each_is_reported_within_a_day_or_spoils_no_backup(self):
        self.sql("CREATE TABLE trib.zz AS SELECT md5(n::text) FROM generate_series(1, 600000) n;"  # in all dumps
                 ' ALTER TABLE trib.zz OWNER TO "trib-hq"')
        kinds = {"lock": lambda r: self.there(f"echo x >{r}/locks/{'ab' * 32}"), "dump": self.damage_dump,
                 "snapshot": lambda r: self.flip_first(f"{r}/snapshots"),
                 "a pack's header": lambda r: self.flip_first(f"{r}/data", -10)}

        self.assertLessEqual(set(self.damage_in_turn("", kinds)), {"lock", "a pack's header"})


@pytest.mark.extended
class Hourly(DamageCase):
    def test_a_backup_whose_keys_are_damaged_fails_removes_no_older_one_and_lets_no_relay_prune(self):
        self.sql("UPDATE trib.backup SET positions = '[]'")
        before = self.there("trib-backup list").splitlines()
        self.damage(self.target, "/var/lib/trib-hq/node.keys")
        self.there("""sed -i 's/"backup": [0-9.]*/"backup": 0/' /run/trib-backup/schedule.json""")

        self.expect(1, "damaged", "trib-backup tend")

        self.assertIn("trib-backup setup /srv/backups/new-1", self.wait_finding("backup_failed")["detail"])
        self.assertEqual(self.there("trib-backup list").splitlines()[:-1], before)
        self.assertEqual(self.sql("SELECT positions FROM trib.backup WHERE tool = 'restic'"), "")
        self.assertIn('"daily": 0', self.there("cat /run/trib-backup/schedule.json"))


@pytest.mark.extended
class NewKey(DamageCase):
    def replace_key(self, folder):
        """Returns the old key."""
        printed = self.expect(0, f"now go to {self.target}/{folder},",
                              "trib-backup setup --new-key && systemctl stop trib-backup.timer")
        self.assertIn("The old key still opens all earlier backups", printed)
        old, self.made["recovery_key"] = self.made["recovery_key"], re.search(r"Recovery key +(\S+)", printed)[1]
        return old

    def test_only_the_new_key_opens_the_new_backups_and_a_restore_finds_them(self):
        self.there(f"restic -q -r {self.target}/new-1 -p /etc/passwd init")  # as an interrupted run leaves it
        first = self.replace_key("new-2")
        second = self.replace_key("new-3")
        self.copy(700)

        for key in (first, second):
            for repository in ("new-3", "new-3/copies"):
                self.expect(1, "wrong password",
                            f"RESTIC_PASSWORD={key} restic -r {self.target}/{repository} list keys")
            self.expect(1, "the recovery key was replaced", f"RECOVERY_KEY={key} trib-backup restore {self.target}")
        self.assertNotIn("may have newer", self.expect(
            0, "new-3", f"RECOVERY_KEY={self.made['recovery_key']} trib-backup list {self.target}"))
        self.there(f"rm -r {self.target}/{{,new-2/}}{{config,copies,data,index,keys,locks,snapshots}}")
        self.lose_and_restore()

        self.assertEqual(self.balance(), 5700)
        self.expect(0, "no difference", "trib-backup trial")


@pytest.mark.extended
@unittest.skipUnless(shutil.which("minio"), "MinIO is not installed")
class S3(DamageCase):
    target = "s3:http://127.0.0.1:9000/backups"
    credentials = "AWS_ACCESS_KEY_ID=nanxi AWS_SECRET_ACCESS_KEY=plum-trees"

    @classmethod
    def prepare_target(cls):
        cls.hq.run("mkdir /srv/s3 && systemd-run -q -E MINIO_ROOT_USER=nanxi -E MINIO_ROOT_PASSWORD=plum-trees "
                   f"-E MINIO_UPDATE=off -E HOME=/root {shutil.which('minio')} server --address 127.0.0.1:9000 /srv/s3")
        wait_until(lambda: cls.hq.run("curl -sf http://127.0.0.1:9000/minio/health/cluster", check=False)[0] == 0)

    def test_a_bucket_takes_backups_and_copies_and_gives_them_back(self):
        self.expect(0, "no difference", "trib-backup trial")
        self.expect(1, "the AccessKey is wrong", f"{self.credentials}x trib-backup setup {self.target}")
        self.there("rm -r /srv/s3/backups/data/*")  # as a rule for expiry does
        self.expect(1, f"trib-backup setup {self.target}/new-1", "trib-backup save")
        self.there(f"trib-backup setup {self.target}/new-1 && systemctl stop trib-backup.timer")
        self.copy(700)

        self.lose_and_restore()

        self.assertEqual(self.balance(), 5700)
        self.assertEqual(self.tribctl("books check --full")["difference"], 0)
