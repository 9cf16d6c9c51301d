"""An older HQ is upgraded: its database is migrated, and its stores are notified."""

import os
import shutil
import signal
import subprocess
import tempfile
import unittest

import pytest

from harness import BUILD, TOP, Chain, wait_until
from wire import UP, downs, entries, messages, next_head, seed

MIGRATIONS = os.path.join(TOP, "migrations")
CARD = "6001000100010001"
GUARDED = "6001000100010002"


def folder_of(last):
    """A folder with the migrations up to that one."""
    folder = tempfile.mkdtemp(prefix="trib.", dir="/tmp")
    for name in sorted(os.listdir(MIGRATIONS)):
        if name.endswith(".sql") and int(name[:4]) <= last:
            shutil.copy(os.path.join(MIGRATIONS, name), folder)
    return folder


class Upgrade(unittest.TestCase):
    """A chain that traded. Its database is replaced by an older version's, with the same rows."""

    @classmethod
    def setUpClass(cls):
        cls.chain = Chain(stores=2, regions=1, own_cluster=True, default_quotas=True)
        cls.chain.__enter__()
        cls.addClassCleanup(cls.chain.__exit__, None, None, None)
        cls.till("/v1/cards", {"card_no": CARD})
        cls.till("/v1/cards", {"card_no": GUARDED, "pin": "271828"})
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
        """Run psql as the cluster's owner, without checks of foreign keys."""
        conninfo = self.chain.hq()["postgres"].replace("dbname=tributary", f"dbname={database}")
        self.assertIn(f"dbname={database}", conninfo)
        return subprocess.run(
            ["psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-d", conninfo, *args], check=True,
            env={**os.environ, "PGOPTIONS": "-c session_replication_role=replica"},
            stdout=subprocess.PIPE, timeout=60, **options).stdout

    def migrate(self, database, folder):
        """{migration: state} as tribctl reports it."""
        conninfo = self.chain.hq()["postgres"].replace("dbname=tributary", f"dbname={database}")
        rows = self.chain.tribctl("db", "migrate", "--postgres", conninfo, "--dir", folder)
        return {row["version"]: row["state"] for row in rows}

    def make_older(self, last):
        """Replace the database by one of that version, with the same rows."""
        folder = folder_of(last)
        self.addCleanup(shutil.rmtree, folder)
        self.psql("postgres", "-c", "create database older")
        self.assertEqual(set(self.migrate("older", folder).values()), {"applied"})
        columns = self.psql("older", "-c", (
            "select table_name, string_agg(quote_ident(column_name), ', ') from"
            " information_schema.columns join information_schema.tables using (table_schema,"
            " table_name) where table_schema = 'trib' and table_type = 'BASE TABLE'"
            " and table_name <> 'schema_migration' group by table_name"), text=True)
        self.psql("tributary", "-c", "create table head (store int, incarnation int, seq int8,"
                  " head bytea)")
        self.psql("tributary", "-c", "copy head from stdin", input=self.heads())
        older = {"journal": "trib.entry join head using (store, incarnation, seq)"}
        for table, names in (line.split("|") for line in columns.splitlines()):
            rows = self.psql("tributary", "-c", f"copy (select {names} from"
                             f" {older.get(table, f'trib.{table}')}) to stdout")
            self.psql("older", "-c", f"copy trib.{table} ({names}) from stdin", input=rows)
        for table, key in (("booking", "no"), ("exception", "id"), ("evidence", "id")):
            self.psql("older", "-c", f"select setval(pg_get_serial_sequence('trib.{table}',"
                      f" '{key}'), coalesce(max({key}), 0) + 1, false) from trib.{table}")
        self.psql("postgres", "-c", "alter database tributary rename to newer")
        self.psql("postgres", "-c", "alter database older rename to tributary")

    def heads(self):
        """The head of each entry, which had a column of its own, as rows for COPY."""
        rows, head = [], None
        for store, incarnation, seq, item, certificate, chain in self.chain.sql(
                "select store, incarnation, seq, encode(bytes, 'hex'), encode(certificate, 'hex'),"
                " encode(chain, 'hex') from trib.entry join trib.incarnation using (store, incarnation),"
                " trib.chain order by store, incarnation, seq"):
            if seq == "1":
                payload = messages().Signed.FromString(bytes.fromhex(certificate)).payload \
                    if store != "0" else bytes.fromhex(chain) + int(incarnation).to_bytes(4, "little")
                head = seed(UP, payload)
            head = next_head(head, bytes.fromhex(item))
            rows.append(f"{store}\t{incarnation}\t{seq}\t\\\\x{head.hex()}\n")
        return "".join(rows).encode()

    def settings_messages(self, store):
        """The StoreSettings in its down log, in order."""
        rows = self.chain.sql("select encode(bytes, 'hex') from trib.down_log join trib.store"
                              f" using (store) where code = '{store}' order by seq")
        logs = [downs().DownMessage.FromString(bytes.fromhex(row)) for row, in rows]
        return [m.store_settings for m in logs if m.HasField("store_settings")]

    def applied(self, store):
        """Whether the store applied its whole down log."""
        return self.chain.sql(
            "select 1 from trib.incarnation join trib.store using (store)"
            f" where code = '{store}' and down_applied = down_seq") != []

    @pytest.mark.slow(seconds=39)
    def test_an_older_chain_is_migrated_and_its_stores_learn_the_new_kinds_once(self):
        hq = self.chain.hq()
        self.chain.kill(hq)
        self.make_older(2)
        self.assertEqual({n for n, state in self.migrate("tributary", MIGRATIONS).items()
                          if state != "applied"}, {1, 2})
        self.assertEqual(self.chain.sql("select card_no, has_pin from trib.account join trib.card"
                                        " using (account) order by 1"),
                         [[CARD, "f"], [GUARDED, "t"]])
        self.assertEqual(self.chain.sql("select step from trib.upgrade_due order by 1"),
                         [["entry_format"], ["merges"], ["pool_expiry"]])
        self.chain.start(hq)
        for store in ("0101", "0102"):
            wait_until(lambda: len(self.settings_messages(store)) == 2 and self.applied(store),
                       30, f"{store} was notified, which")
            first, second = self.settings_messages(store)
            self.assertEqual(second, first)  # since this version enrolled it
            kinds = {entries().Entry.DESCRIPTOR.fields_by_name[name].number for name in (
                "account_opened", "card_blocked", "top_up", "sale", "refund", "refund_top_up",
                "points_redeemed", "expired", "slices_returned", "receipt_handed_over", "recall_refused", "stock",
                "order_cancelled", "day_sealed", "pin_event", "reversal", "life_ended", "debt_returned",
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

    @pytest.mark.slow(seconds=15)
    def test_a_large_journal_is_moved_in_steps_that_can_be_stopped(self):
        """Killed after its second step, the migration goes on from there. Nobody can write until it ends."""
        last = next(int(name[:4]) for name in os.listdir(MIGRATIONS) if "packed_journal" in name) - 1
        folder = folder_of(last)
        self.addCleanup(shutil.rmtree, folder)
        self.psql("postgres", "-c", "create database large")
        self.addCleanup(self.psql, "postgres", "-c", "drop database large")
        self.migrate("large", folder)
        sealed = entries().Entry(node=1, incarnation=1, seq=30000, wall_ms=0, business_day=20000, down_seq=0,
                                 day_sealed=entries().DaySealed(day=20001, pos_stored_value=4,
                                                                is_mismatch=True))
        self.psql("large", "-c", f"""insert into trib.journal (store, incarnation, seq, kind,
            business_day, at, account, amount, order_no, operator, cancels, head, bytes)
            select store, 1, seq, case seq when 30000 then 47 when 700 then 0 else 36 end,
            case when seq <> 700 then date '2027-01-01' + (seq / 1000)::integer end,
            case when seq <> 700 then timestamptz '2027-01-01' + seq * interval '1 minute' end,
            case when seq % 7 > 0 then md5((seq % 99)::text)::uuid end, seq * store,
            case when store = 1 then 'S' || seq end, 'A' || seq % 3, case seq % 1000 when 5 then 3 end,
            sha256(seq::text::bytea), case seq when 30000 then '\\x{sealed.SerializeToString().hex()}'
            else sha256((seq * store)::text::bytea) end
            from generate_series(1, 2) store, generate_series(1, 30000) seq""",
                  "-c", "create table was as select * from trib.journal")
        conninfo = self.chain.hq()["postgres"].replace("dbname=tributary", "dbname=large")
        killed = subprocess.run(
            [os.path.join(BUILD, "ctl/tribctl"), "db", "migrate", "--postgres", conninfo, "--dir",
             MIGRATIONS], env={**os.environ, "TRIB_FAULT": "ctl.migration_step:2"}, check=False,
            stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, timeout=60)
        self.assertEqual(killed.returncode, -signal.SIGKILL, killed.stderr)
        self.assertIn(" rows moved", killed.stderr)
        moved = int(self.psql("large", "-c", "select count(*) from trib.entry"))
        self.assertTrue(0 < moved < 60000, moved)
        with self.assertRaises(subprocess.CalledProcessError):
            self.psql("large", "-c", "select trib.open_books(0)", stderr=subprocess.DEVNULL)
        self.assert_not_checked("large")
        reports = [f"select count(*) from book.{view} where store = '0101'"
                   for view in ("journal_entry", "day_seal", "account_history")]
        for report in reports:
            with self.assertRaises(subprocess.CalledProcessError) as refused:
                self.psql("large", "-c", report, stderr=subprocess.PIPE, text=True)
            self.assertIn("a migration is not finished", refused.exception.stderr)
        self.assert_reader_is_named(conninfo)
        self.assertEqual(self.migrate("large", MIGRATIONS)[last + 1], "present")
        self.psql("large", "-c", "select trib.open_books(0)")
        for report in reports:
            self.psql("large", "-c", report)
        columns = "store, incarnation, seq, kind, business_day, at, account, amount, order_no," \
            " operator, cancels"
        self.assertEqual(self.psql("large", "-c", f"""select count(*) from (select {columns} from was
            except select {columns} from trib.entry) x""", "-c", "select count(*) from trib.entry",
                                   text=True).split(), ["0", "60000"])
        self.assertEqual(self.psql("large", "-c", """select count(*) from trib.journal j
            where not exists (select from was w where w.store = j.store and w.seq = j.last_seq
            and w.head = j.head) or j.bytes is distinct from (select array_agg(w.bytes order by seq)
            from was w where w.store = j.store and w.seq between j.first_seq and j.last_seq)""",
                                   text=True).strip(), "0")
        self.assertEqual(self.psql("large", "-c", "select business_day - date '1970-01-01',"
                                   " pos_stored_value, pos_count, is_mismatch from trib.day_seal",
                                   text=True).split(), ["20001|4||t"] * 2)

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

    def assert_reader_is_named(self, conninfo):
        """A dump that has begun before keeps the old table, so the last step cannot drop it."""
        with subprocess.Popen(["psql", "-XAtq", "-d", conninfo], text=True, stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE) as reader:
            reader.stdin.write("begin; lock table trib.journal_unpacked in access share mode;"
                               " select pg_backend_pid();\n")
            reader.stdin.flush()
            pid = reader.stdout.readline().strip()
            done = subprocess.run(
                [self.chain.program("tribctl"), "db", "migrate", "--postgres", conninfo, "--dir",
                 MIGRATIONS], env={**os.environ, "PGOPTIONS": "-c lock_timeout=100ms"},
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
                          "reversal_refund_to_card", "top_up_without_gift", "rewarded"])
