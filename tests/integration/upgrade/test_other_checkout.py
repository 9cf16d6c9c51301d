"""tribctl, trib-hq and trib-crm refuse a database of another checkout, and leave it unchanged.

Each test changes what a chain's database has recorded about its migrations, in a copy, and starts the programs on it.
"""

import pathlib
import re
import subprocess
import unittest

import pytest

from harness import TOP, Chain, run_program

EN, ZH = "the database was created by another checkout of Tributary", "另一个开发版本"
BEFORE_BASELINE = """
    DROP FUNCTION book.has_same_files;
    ALTER TABLE trib.schema_migration DROP schema_hash;
    TRUNCATE trib.schema_migration;
    INSERT INTO trib.schema_migration SELECT n, 'old', md5(n::text) FROM generate_series(1, %d) n"""


@pytest.mark.extended
class OtherCheckout(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=1, regions=1))
        cls.chain.add_crm()
        cls.chain.kill(cls.chain.crm())
        cls.chain.kill(cls.chain.hq())
        cls.other = cls.chain.hq()["postgres"] + " dbname=other"
        cls.at_server("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = 'tributary'")
        cls.at_server("CREATE DATABASE saved TEMPLATE tributary")

    @classmethod
    def at_server(cls, statement):
        run_program(["psql", "-Xqc", statement, cls.other + " dbname=postgres"])

    def dump(self):
        return re.sub(r"(?m)^\\(un)?restrict .*", "", run_program(["pg_dump", "--create", self.other]))

    def assert_fails(self, command, *texts):
        done = subprocess.run(command, capture_output=True, encoding="utf-8", check=False, timeout=60)
        self.assertEqual(done.returncode, 1, done.stderr)
        for text in texts:
            self.assertIn(text, done.stderr)

    def assert_daemon_refuses(self, node, setting=""):
        text = pathlib.Path(node["config"]).read_text("utf-8").replace("dbname=tributary", "dbname=other")
        config = pathlib.Path(node["config"]).with_name("other.conf")
        config.touch(0o600)
        config.write_text(text.replace("[hq]\n", f"[hq]\n{setting}\n"), "utf-8")
        self.assert_fails([config if word == node["config"] else word for word in self.chain.command(node)], EN, ZH)

    def assert_refused_after(self, statements):
        self.at_server("CREATE DATABASE other TEMPLATE saved")
        self.addCleanup(self.at_server, "DROP DATABASE other (FORCE)")
        run_program(["psql", "-Xqc", statements, self.other])
        before = self.dump()

        for language, text in (("en", EN), ("zh", ZH)):
            self.assert_fails([self.chain.program("tribctl"), "--lang", language, "db", "migrate",
                               "--postgres", self.other, "--dir", f"{TOP}/migrations"], text)
        for words in (["db", "protect"], ["archive", "setup", "--archive", self.other + " dbname=postgres"],
                      ["archive", "run"], ["archive", "confirm-backup", "--began", "2020-01-31T02:00:00+08:00"],
                      ["archive", "status"]):
            self.assert_fails([self.chain.program("tribctl"), "--lang", "en", *words, "--postgres", self.other], EN)
        self.assert_daemon_refuses(self.chain.hq())
        doctor = [self.chain.program("tribctl"), "--lang", "zh", "doctor", "--config",
                  f"{self.chain.dir}/hq/other.conf"]
        self.assertIn(ZH, subprocess.run(doctor, capture_output=True, encoding="utf-8", check=False).stdout)
        self.assert_daemon_refuses(self.chain.hq(), "failover = synchronous")
        self.chain.start(self.chain.hq())  # trib-crm asks HQ before it opens the database
        self.addCleanup(self.chain.kill, self.chain.hq())
        self.assert_daemon_refuses(self.chain.crm())

        self.assertTrue(self.dump() == before, "the database has changed")

    def test_more_migrations_from_before_the_baseline_are_refused(self):
        self.assert_refused_after(BEFORE_BASELINE % 119)

    def test_fewer_migrations_from_before_the_baseline_are_refused(self):
        self.assert_refused_after(BEFORE_BASELINE % 9)

    def test_another_baseline_is_refused(self):
        self.assert_refused_after("UPDATE trib.schema_migration SET hash = reverse(hash) WHERE version = 7")

    def test_another_version_of_schema_is_refused(self):
        self.assert_refused_after("UPDATE trib.schema_migration SET schema_hash = reverse(schema_hash)")
