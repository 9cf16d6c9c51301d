"""A relay has a full spool, so HQ builds and copies the next group while it writes one.
Whatever happens to the first group, every entry is booked once, and the books are right."""

import contextlib
import json
import os
import re
import shutil
import subprocess
import sys
import time
import unittest
import urllib.request

import pytest

from harness import BUILD, TOP, scratch_dir, wait_until

sys.path.insert(0, os.path.join(TOP, "tests/bench"))

from programs import pick_psql  # noqa: E402
from hq_alone import HqAlone  # noqa: E402

STORES, ENTRIES, BATCH = 20, 1000, 100


@pytest.mark.extended
@pytest.mark.race
class FullSpool(unittest.TestCase):
    """Twenty stores come back at once."""

    def setUp(self):
        directory = scratch_dir()
        self.addCleanup(shutil.rmtree, directory, ignore_errors=True)
        self.hq = HqAlone(BUILD, directory)
        self.hq.__enter__()
        self.addCleanup(self.hq.__exit__)
        self.journals = self.hq.write_journals(STORES, ENTRIES, BATCH)
        self.hq.start()

    def start_feed(self):
        """Start bench-feed, which sends the journals; returns its process."""
        at = self.hq.endpoints()
        feed = subprocess.Popen([os.path.join(BUILD, "tests/bench/bench-feed"), self.journals,
                                 at["listen"], at["curve_key"]], stdin=subprocess.DEVNULL,
                                stdout=subprocess.PIPE, text=True)
        self.addCleanup(feed.stdout.close)
        self.addCleanup(feed.wait)
        self.addCleanup(feed.kill)
        return feed

    def booked(self):
        """How many entries are booked."""
        return int(self.hq.sql("SELECT sum(booked_seq) FROM trib.incarnation WHERE store > 0")
                   [0][0])

    def finish(self, feed):
        """Wait until the feed has ended: all must be booked once, and the books must be right."""
        output, _ = feed.communicate(timeout=300)
        self.assertEqual(feed.returncode, 0, output)
        self.assertEqual(json.loads(output)["entries"], STORES * ENTRIES)
        self.assertEqual(self.booked(), STORES * ENTRIES)
        self.prove()

    def prove(self):
        """Check the books."""
        with open(os.path.join(self.hq.data, "admin.token"), encoding="ascii") as f:
            token = f.read().strip()
        check = subprocess.run([os.path.join(BUILD, "ctl/tribctl"), "--hq",
                                self.hq.endpoints()["http"], "books", "check"],
                               env={**os.environ, "TRIB_TOKEN": token}, text=True,
                               stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                               stderr=subprocess.STDOUT, check=False, timeout=300)
        self.assertEqual(check.returncode, 0, check.stdout)

    @contextlib.contextmanager
    def holdings_locked(self):
        """Inside the `with` HQ can write a group's journal rows, but none of its holdings. A lock
        on the table would also stop a second connection that still prepares its statements."""
        self.hq.sql(
            "CREATE FUNCTION wait() RETURNS trigger LANGUAGE plpgsql AS"
            " $$ BEGIN PERFORM pg_advisory_xact_lock_shared(7); RETURN NULL; END $$",
            "CREATE TRIGGER wait BEFORE INSERT ON trib.holding EXECUTE FUNCTION wait()")
        with self.locked(7):
            yield

    @contextlib.contextmanager
    def locked(self, key):
        """Inside the `with` another session has this advisory lock."""
        with subprocess.Popen([pick_psql(), "-XAtq", "-d", self.hq.postgres], text=True,
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE) as other:
            other.stdin.write(f"select 'locked' from pg_advisory_lock({key});\n")
            other.stdin.flush()
            self.assertEqual(other.stdout.readline(), "locked\n")
            yield

    def test_the_next_group_is_copied_while_one_is_written(self):
        with self.holdings_locked():
            feed = self.start_feed()
            wait_until(lambda: self.hq.sql(
                "SELECT 1 FROM pg_stat_activity WHERE state = 'idle in transaction'"
                " AND query LIKE '%COPY trib.journal%'"), 50, "a second group waits, which")
        self.finish(feed)
        with urllib.request.urlopen(f"{self.hq.endpoints()['http']}/metrics", timeout=30) as page:
            ahead = re.search(rb"^tributary_hq_commits_ahead_total (\d+)$", page.read(), re.M)
        self.assertGreater(int(ahead[1]), 0)

    def test_a_group_whose_copy_ends_late_has_the_next_one_copied_too(self):
        """Group n waits for lock n before its holdings, and the second also for lock 9 before its copy.
        No group is built ahead while a job waits to write. So the entries are new, because old rows would be packed,
        and the job for usual stores is put off."""
        self.hq.stop()
        with open(os.path.join(self.hq.dir, "hq.conf"), "a", encoding="ascii") as f:
            f.write("refill_delay_s = 600\n")
        self.journals = self.hq.write_journals(STORES, ENTRIES, BATCH, first=2001, last_ms=int(time.time() * 1000))
        self.hq.start()
        self.hq.sql(
            "CREATE SEQUENCE groups",
            "CREATE FUNCTION copying() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN"
            " PERFORM pg_advisory_xact_lock_shared(9) WHERE nextval('groups') = 2; RETURN NULL; END $$",
            "CREATE FUNCTION writing() RETURNS trigger LANGUAGE plpgsql AS"
            " $$ BEGIN PERFORM pg_advisory_xact_lock_shared(currval('groups')); RETURN NULL; END $$",
            "CREATE TRIGGER copying BEFORE INSERT ON trib.journal EXECUTE FUNCTION copying()",
            "CREATE TRIGGER writing BEFORE INSERT ON trib.holding EXECUTE FUNCTION writing()")

        def wait_for_copy(n):
            wait_until(lambda: self.hq.sql("SELECT last_value FROM groups") == [[str(n)]], 50,
                       f"group {n} is copied, which")
        with self.locked(2):
            with self.locked(9):
                with self.locked(1):
                    feed = self.start_feed()
                    wait_for_copy(2)
                wait_until(self.booked, 50, "the first group is booked, which")
            wait_for_copy(3)
        self.finish(feed)

    def test_small_rows_are_joined_when_their_day_is_over(self):
        """Two stores send a few entries at a time, all of one day that is long ago."""
        self.hq.stop()
        self.journals = self.hq.write_journals(2, 200, 5, first=2001)
        self.hq.start()
        feed = self.start_feed()
        output, _ = feed.communicate(timeout=300)
        self.assertEqual(feed.returncode, 0, output)
        rows = "SELECT count(*) FROM trib.journal WHERE store > 2000"
        self.assertGreater(int(self.hq.sql(rows)[0][0]), 2)
        self.hq.stop()
        self.hq.start()  # it looks for such rows after ten seconds, and then each minute
        wait_until(lambda: self.hq.sql(rows) == [["2"]], 60, "the rows are joined, which")
        self.assertEqual(self.hq.sql("SELECT count(*) FROM trib.entry WHERE store > 2000"),
                         [["400"]])
        self.prove()

    def test_refused_entries_take_nobody_with_them(self):
        """The database refuses some top-ups in the middle of the spool."""
        lots = [(1005 << 42) + (1 << 32) + seq for seq in (500, 540)]
        self.hq.sql(
            "CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS"
            " $$ BEGIN RAISE check_violation; END $$",
            "CREATE TRIGGER refuse BEFORE INSERT ON trib.holding FOR EACH ROW WHEN"
            f" (NEW.lot BETWEEN {lots[0]} AND {lots[1]}) EXECUTE FUNCTION refuse()")
        self.finish(self.start_feed())
        refused = self.hq.sql("SELECT store, count(*) FROM trib.quarantine"
                              " WHERE reason = 'refused' GROUP BY store")
        self.assertEqual([row[0] for row in refused], ["1005"])

    def test_the_database_is_lost(self):
        """PostgreSQL crashes, twice."""
        feed = self.start_feed()
        for share in (0.2, 0.6):
            wait_until(lambda share=share: self.booked() > share * STORES * ENTRIES, 120,
                       "the spool gets emptier, which")
            self.hq.restart_postgres()
        self.finish(feed)
