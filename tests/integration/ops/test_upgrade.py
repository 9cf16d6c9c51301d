"""HQ's database is migrated to a made-up next release, and its stores are notified."""

import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import unittest

import pytest

from harness import BUILD, TOP, Chain, wait_until
from wire import downs, entries

CARD = "6001000100010001"
# A migration that moves a table in steps, by the recipe in docs/internals/project/schema.md.
IN_STEPS = """
CREATE TABLE trib.before AS SELECT generate_series(1, 500) AS n;
CREATE TABLE trib.after (n integer);
CREATE OR REPLACE FUNCTION trib.open_books(others integer) RETURNS void LANGUAGE plpgsql
    AS $$ BEGIN RAISE 'a migration is not finished'; END $$;
CREATE FUNCTION trib.migration_step(OUT done bigint, OUT total bigint) LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO trib.after SELECT n FROM trib.before ORDER BY n OFFSET (SELECT count(*) FROM trib.after) LIMIT 100;
    IF FOUND THEN
        SELECT count(*), 500 INTO done, total FROM trib.after;
    ELSE
        DROP TABLE trib.before;
    END IF;
END $$;
"""


@pytest.mark.extended
class Upgrade(unittest.TestCase):
    """A chain that has traded."""

    @classmethod
    def setUpClass(cls):
        cls.chain = Chain(stores=2, regions=1, own_cluster=True, default_quotas=True)
        cls.chain.__enter__()
        cls.addClassCleanup(cls.chain.__exit__, None, None, None)
        cls.till("/v1/cards", {"card_no": CARD})
        cls.till("/v1/top-ups", {"order_no": "T1", "card_no": CARD, "paid": 5000,
                                 "tender": "cash"})
        cls.till("/v1/sales", {"order_no": "S1", "card_no": CARD, "amount": 1200})
        cls.till("/v1/refunds", {"order_no": "R1", "amount": 200,
                                 "of": {"store": "0101", "order_no": "S1"}})
        cls.chain.wait_booked()

    @classmethod
    def till(cls, path, body):
        """Make a call at store 0101 that must succeed."""
        status, _, answer = cls.chain.till("0101", "POST", path, body)
        if status != 201:
            raise AssertionError(f"{path}: {status} {answer}")

    def psql(self, database, *args, **options):
        """Run psql as the cluster's owner."""
        conninfo = self.chain.hq()["postgres"].replace("dbname=tributary", f"dbname={database}")
        self.assertIn(f"dbname={database}", conninfo)
        return subprocess.run(
            ["psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-d", conninfo, *args], check=True,
            stdout=subprocess.PIPE, timeout=60, **options).stdout

    def migrate(self, database, folder):
        """{migration: state} as tribctl reports it."""
        conninfo = self.chain.hq()["postgres"].replace("dbname=tributary", f"dbname={database}")
        rows = self.chain.tribctl("db", "migrate", "--postgres", conninfo, "--dir", folder)
        return {row["version"]: row["state"] for row in rows}

    def next_release(self, *texts):
        """A copy of migrations/ with these further migrations, beside a copy of schema/."""
        top = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for folder in ("migrations", "schema"):
            shutil.copytree(pathlib.Path(TOP, folder), top / folder)
        for number, text in enumerate(texts, len(os.listdir(top / "migrations")) + 1):
            (top / f"migrations/{number:04}_next.sql").write_text(text, "utf-8")
        return str(top / "migrations")

    def settings_messages(self, store):
        """The StoreSettings in its down log, in order."""
        rows = self.chain.sql("select encode(bytes, 'hex') from trib.down_log join trib.store"
                              f" using (store) where code = '{store}' order by seq")
        logs = [downs().DownMessage.FromString(bytes.fromhex(row)) for row, in rows]
        return [m.store_settings for m in logs if m.HasField("store_settings")]

    def applied(self, store):
        """Whether the store applied its whole down log."""
        return self.chain.sql(
            "select 1 from trib.incarnation_status join trib.store using (store)"
            f" where code = '{store}' and down_applied = down_seq") != []

    def test_after_a_migration_the_stores_learn_the_new_format_and_kinds_once(self):
        hq = self.chain.hq()
        folder = self.next_release("INSERT INTO trib.upgrade_due VALUES ('entry_format')")
        self.assertEqual(list(self.migrate("tributary", folder).values())[-2:], ["present", "applied"])
        self.chain.kill(hq)
        self.chain.start(hq)
        for store in ("0101", "0102"):
            wait_until(lambda: len(self.settings_messages(store)) == 2 and self.applied(store),
                       30, f"{store} was notified, which")
            first, second = self.settings_messages(store)
            first.queued_limit = first.queued_per_card_limit = 0  # an enrolment's settings leave these out
            self.assertEqual(second, first)  # since this version enrolled it
            kinds = {entries().Entry.DESCRIPTOR.fields_by_name[name].number for name in (
                "account_opened", "card_blocked", "top_up", "sale", "refund", "refund_top_up",
                "points_redeemed", "expired", "slices_returned", "receipt_handed_over", "recall_refused", "stock",
                "order_cancelled", "day_sealed", "pin_event", "reversal", "incarnation_ended", "debt_returned",
                "shift")}
            self.assertEqual(set(second.kinds), kinds)
        self.till("/v1/sales", {"order_no": "S2", "card_no": CARD, "amount": 100})
        self.till("/v1/refunds", {"order_no": "R2",
                                  "of": {"store": "0101", "order_no": "S1"}})
        self.chain.wait_booked()
        self.prove()

        self.chain.kill(hq)
        self.chain.start(hq)
        self.till("/v1/sales", {"order_no": "S3", "card_no": CARD, "amount": 100})
        self.chain.wait_booked()
        self.assertEqual(len(self.settings_messages("0101")), 2)

        # An HQ that books other kinds than it has announced announces them, but only to stores that
        # do not know them yet.
        self.chain.kill(hq)
        self.chain.sql("update trib.incarnation set announced_kinds = '{32,35}' where store ="
                       " (select store from trib.store where code = '0102')")
        self.chain.start(hq)
        wait_until(lambda: len(self.settings_messages("0102")) == 3 and self.applied("0102"), 30,
                   "0102 was notified again, which")
        self.assertEqual(len(self.settings_messages("0101")), 2)
        self.prove()

    def prove(self):
        """Check the books, and the down logs with them."""
        status, output = self.chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)

    def test_a_large_table_is_moved_in_steps_that_can_be_stopped(self):
        """Killed after its second step, the migration goes on from there. Nobody can write until it ends."""
        folder = self.next_release(IN_STEPS, "")
        self.psql("postgres", "-c", "create database large")
        self.addCleanup(self.psql, "postgres", "-c", "drop database large")
        self.migrate("large", os.path.join(TOP, "migrations"))
        conninfo = self.chain.hq()["postgres"].replace("dbname=tributary", "dbname=large")
        killed = subprocess.run(
            [os.path.join(BUILD, "ctl/tribctl"), "db", "migrate", "--postgres", conninfo, "--dir",
             folder], env={**os.environ, "TRIB_FAULT": "ctl.migration_step:2"}, check=False,
            stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, timeout=60)
        self.assertEqual(killed.returncode, -signal.SIGKILL, killed.stderr)
        self.assertIn(" rows moved", killed.stderr)
        self.assertEqual(int(self.psql("large", "-c", "select count(*) from trib.after")), 200)
        with self.assertRaises(subprocess.CalledProcessError):
            self.psql("large", "-c", "select trib.open_books(0)", stderr=subprocess.DEVNULL)
        self.assert_not_checked("large")
        self.assert_reader_is_named(conninfo, folder)
        self.assertEqual(list(self.migrate("large", folder).values())[-2:], ["present", "applied"])
        self.psql("large", "-c", "select trib.open_books(0)")
        self.assertEqual(self.psql("large", "-c", "select count(*), count(distinct n), to_regclass('trib.before')"
                                   " from trib.after"), b"500|500|\n")

    def assert_not_checked(self, database):
        """The proof must say why it does not begin, and not that entries are missing."""
        with open(self.chain.hq()["config"], encoding="utf-8") as f:
            text = f.read()
        with tempfile.NamedTemporaryFile("w", encoding="utf-8", dir=self.chain.dir) as config:
            config.write(text.replace("dbname=tributary", f"dbname={database}"))
            config.flush()
            done = subprocess.run([self.chain.program("trib-hq"), "--config", config.name, "books-check"],
                                  capture_output=True, check=False, text=True, timeout=60)
        self.assertEqual((done.returncode, done.stdout), (1, ""), done.stderr)
        self.assertIn("a migration is not finished", done.stderr)

    def assert_reader_is_named(self, conninfo, folder):
        """A dump that has begun before keeps the old table, so the last step cannot drop it."""
        with subprocess.Popen(["psql", "-XAtq", "-d", conninfo], text=True, stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE) as reader:
            reader.stdin.write("begin; lock table trib.before in access share mode;"
                               " select pg_backend_pid();\n")
            reader.stdin.flush()
            pid = reader.stdout.readline().strip()
            done = subprocess.run(
                [self.chain.program("tribctl"), "db", "migrate", "--postgres", conninfo, "--dir",
                 folder], env={**os.environ, "PGOPTIONS": "-c lock_timeout=100ms"},
                capture_output=True, check=False, text=True, timeout=60)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn(f"(pid {pid})", done.stderr)

    def test_names_of_kinds_and_totals_are_those_of_the_program(self):
        rows = self.chain.sql("select n, trib.kind_name(n::smallint),"
                              " trib.total_kind_name(n::smallint) from generate_series(1, 99) n")
        fields = entries().Entry.DESCRIPTOR.oneofs_by_name["body"].fields
        self.assertEqual({int(n): name for n, name, _ in rows if name != "unknown"},
                         {f.number: f.name for f in fields if f.number < 100})
        self.assertEqual([total for _, _, total in rows if total != "unknown"],
                         ["account_opened", "top_up", "sale", "refund", "refund_top_up",
                          "redemption", "reversal_refund", "reversal_refund_top_up",
                          "reversal_redemption", "expired", "revived", "issued", "booked_out",
                          "adjusted_up", "adjusted_down", "refund_to_card",
                          "reversal_refund_to_card", "top_up_without_bonus", "rewarded"])
