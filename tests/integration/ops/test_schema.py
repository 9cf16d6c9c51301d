"""schema/ is the one definition of HQ's functions and views, and `tribctl db migrate` applies it safely.

The tests share one PostgreSQL cluster, and run no daemon. Each takes a copy of the migrated database `new`. Tests of
upgrades make up the next release in a copy of migrations/ and schema/.
"""

import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

import pytest

from harness import BUILD, TOP

CHECKOUT = pathlib.Path(TOP)
# What trib.shape_journal() and trib.write_names() generate. trib.guard_view() generates the schema trib_report.
GENERATED = {"trib.entry", "trib.account_entry", "trib.entries_of", "trib.entry_at", "trib.pack_journal",
             "trib.keep_entries", "trib.whole_journal", "trib.kind_name", "trib.total_kind_name",
             "trib.ledger_account_name",
             *(f"trib.{table}_{no}" for table in ("kind", "total_kind", "ledger_account") for no in ("no", "nos"))}
OBJECTS = """
    SELECT nspname || '.' || proname FROM pg_proc JOIN pg_namespace n ON n.oid = pronamespace
    WHERE nspname IN ('trib', 'book', 'trib_report', 'crm')
    UNION ALL
    SELECT schemaname || '.' || viewname FROM pg_views WHERE schemaname IN ('trib', 'book', 'trib_report', 'crm')"""
NEW_VIEW = """
CREATE OR REPLACE VIEW book.trial AS SELECT code FROM trib.store WHERE trib.sees_store(store);
SELECT trib.publish_view('trial', 'tributary_report');
"""


def migrations(top):
    return sorted((top / "migrations").glob("*.sql"))


def schema_bytes(top):
    names = re.findall(r"(?m)^\w.*", (top / "schema/order").read_text("utf-8"))
    return b"".join((top / "schema" / name).read_bytes() for name in names)


def add_migration(top, text=""):
    """Add the next migration, which applies schema/ as it is now."""
    path = top / "migrations" / f"{len(migrations(top)) + 1:04}_trial.sql"
    path.write_text(text, "utf-8")


def write_schema_file(top, text):
    (top / "schema/common/trial.sql").write_text(text, "utf-8")
    (top / "schema/order").write_text((CHECKOUT / "schema/order").read_text("utf-8") + "common/trial.sql\n", "utf-8")


def defined():
    """The names of the functions and views in schema/."""
    return re.findall(r"^CREATE OR REPLACE (?:FUNCTION|VIEW) ([\w.]+)", schema_bytes(CHECKOUT).decode(), re.M)


class Files(unittest.TestCase):
    def test_each_object_is_defined_once(self):
        names = defined()

        self.assertEqual({name for name in names if names.count(name) > 1 or name in GENERATED}, set())

    def test_the_build_fails_unless_the_order_lists_each_file_once(self):
        top = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (top / "schema/goods").mkdir(parents=True)
        (top / "schema/goods/a.sql").touch()

        for order, error in (("goods/a.sql", ""),
                             ("# goods/a.sql", "schema/order must list goods/a.sql once\n"),
                             ("goods/a.sql\ngoods/a.sql", "schema/order must list goods/a.sql once\n"),
                             ("goods/a.sql\nb.sql", "schema/order lists b.sql, which does not exist\n")):
            (top / "schema/order").write_text(order, "utf-8")
            done = subprocess.run([CHECKOUT / "common/io/pg/schema_hashes.py", top, top / "a.h", top / "a.d"],
                                  capture_output=True, text=True, check=False)
            self.assertEqual((done.returncode, done.stderr), (int(bool(error)), error))


@pytest.mark.extended
class Migrated(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.dir = tempfile.mkdtemp(prefix="trib.", dir="/tmp")
        cls.addClassCleanup(shutil.rmtree, cls.dir)
        cls.addClassCleanup(cls.postgres, "stop")
        cls.postgres("start", "fsync=off")
        cls.conninfo = cls.postgres("conninfo").strip()
        cls.sql("postgres", "CREATE DATABASE new")
        cls.migrate("new")
        cls.next_release = cls.copy_checkout()
        write_schema_file(cls.next_release, NEW_VIEW)
        add_migration(cls.next_release, "ALTER TABLE trib.journal ADD note text[];"
                                        " INSERT INTO trib.kind VALUES (63, 'note');")

    @staticmethod
    def run_program(*command, status=0):
        """Returns stdout, or stderr if a failure is expected."""
        done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8",
                              check=False, timeout=120)
        if done.returncode != status:
            raise AssertionError(f"{command[0]} ended with {done.returncode}: {done.stderr}")
        return done.stderr if status else done.stdout

    @classmethod
    def postgres(cls, verb, *settings):
        return cls.run_program(CHECKOUT / "deploy/postgres.sh", verb, cls.dir, *settings)

    @classmethod
    def sql(cls, database, statements, login="tributary", status=0):
        """The lines that psql prints."""
        return cls.run_program("psql", "-XAtqc", statements, f"{cls.conninfo} dbname={database} user={login}",
                               status=status).splitlines()

    @classmethod
    def migrate(cls, database, top=CHECKOUT, login="tributary", status=0):
        return cls.run_program(pathlib.Path(BUILD, "ctl/tribctl"), "db", "migrate", "--dir", top / "migrations",
                               "--postgres", f"{cls.conninfo} dbname={database} user={login}", status=status)

    @classmethod
    def copy_checkout(cls):
        """A folder with copies of migrations/ and schema/."""
        top = pathlib.Path(tempfile.mkdtemp(dir=cls.dir))
        for folder in ("migrations", "schema"):
            shutil.copytree(CHECKOUT / folder, top / folder)
        return top

    def copy_database(self, template, name="copied"):
        self.sql("postgres", f"CREATE DATABASE {name} TEMPLATE {template}")
        self.addCleanup(self.sql, "postgres", f"DROP DATABASE {name}")
        return name

    def dump(self, database):
        """The lines of `pg_dump --schema-only`, without the random key that newer versions print."""
        text = self.run_program("pg_dump", "--schema-only", f"{self.conninfo} dbname={database}")
        return [line for line in text.splitlines() if not line.startswith(("\\restrict", "\\unrestrict"))]

    def may_report(self, database, view):
        return self.sql(database, f"SELECT has_table_privilege('tributary_report', '{view}', 'SELECT')") == ["t"]

    def test_a_new_database_and_an_upgraded_one_give_the_same_dump(self):
        upgraded, fresh = self.copy_database("new"), self.copy_database("template0", "fresh")

        self.migrate(upgraded, self.next_release)
        self.migrate(fresh, self.next_release)

        self.assertEqual(self.dump(upgraded), self.dump(fresh))
        self.assertEqual(self.sql(upgraded, "SELECT trib.kind_name('63'), count(note) FROM trib.entry"), ["note|0"])
        self.assertEqual(self.sql(upgraded, "SELECT trib.kind_no('note')"), ["63"])

    def test_a_database_that_skips_a_version_of_schema_gives_the_same_dump(self):
        stepwise, skipping, top = self.copy_database("new"), self.copy_database("new", "skips"), self.copy_checkout()
        write_schema_file(top, "CREATE OR REPLACE FUNCTION trib.trial() RETURNS integer RETURN 1;")
        add_migration(top)
        self.migrate(stepwise, top)
        write_schema_file(top, "CREATE OR REPLACE FUNCTION trib.trial() RETURNS text RETURN 'two';")
        add_migration(top, "DROP FUNCTION IF EXISTS trib.trial();")

        self.migrate(stepwise, top)
        self.migrate(skipping, top)

        self.assertEqual(self.sql(skipping, "SELECT trib.trial()"), ["two"])
        self.assertEqual(self.dump(skipping), self.dump(stepwise))

    def test_a_report_login_and_its_view_survive_the_upgrade(self):
        database = self.copy_database("new")
        self.sql(database, "CREATE ROLE analyst LOGIN IN ROLE tributary_report;"
                           " CREATE SCHEMA mine AUTHORIZATION analyst")
        self.sql(database, "CREATE VIEW mine.late AS SELECT * FROM book.day WHERE state = 'late'", "analyst")

        self.migrate(database, self.next_release)

        self.assertEqual(self.sql(database, "SELECT count(*) FROM mine.late", "analyst"), ["0"])
        self.assertIn("permission denied", self.sql(database, "TABLE book.card", "analyst", status=1)[0])

    def test_a_revoked_right_stays_revoked(self):
        database = self.copy_database("new")
        self.sql(database, "REVOKE SELECT ON book.day FROM tributary_report")

        self.migrate(database, self.next_release)

        self.assertFalse(self.may_report(database, "book.day"))
        self.assertTrue(self.may_report(database, "book.day_seal"))

    def test_an_owner_who_is_no_superuser_upgrades_a_protected_database(self):
        self.sql("postgres", "CREATE ROLE keeper LOGIN IN ROLE tributary_users")
        self.sql("postgres", "CREATE DATABASE kept OWNER keeper")
        self.migrate("kept", login="keeper")
        self.run_program(pathlib.Path(BUILD, "ctl/tribctl"), "db", "protect", "--postgres",
                         f"{self.conninfo} dbname=kept")
        self.sql("kept", "CREATE VIEW book.of_the_dba AS SELECT store FROM book.day")

        self.migrate("kept", self.next_release, "keeper")

        self.assertEqual({line.split()[-1] for line in self.dump("kept")
                          if " OWNER TO " in line and "of_the_dba" not in line}, {"keeper;"})
        self.assertEqual(self.sql("kept", "SHOW jit"), ["off"])

    def test_jit_is_switched_off_again_in_a_copy_unless_a_dba_has_chosen(self):
        copied, chosen = self.copy_database("new"), self.copy_database("new", "chosen")
        self.sql(chosen, "ALTER DATABASE chosen SET jit = on")
        jit = "SELECT setting FROM pg_settings WHERE name = 'jit' AND source = 'database'"
        self.assertEqual(self.sql(copied, jit), [])  # as after a restore from a dump

        self.migrate(copied)
        self.migrate(chosen)

        self.assertEqual([self.sql(name, jit) for name in ("new", copied, chosen)], [["off"], ["off"], ["on"]])

    def test_older_migrations_refuse_the_upgraded_database(self):
        database = self.copy_database("new")
        self.migrate(database, self.next_release)
        before = self.dump(database)

        error = self.migrate(database, status=1)

        self.assertIn(f"has migration {len(migrations(CHECKOUT)) + 1} (trial), which this version does not know", error)
        self.assertEqual(self.dump(database), before)

    @pytest.mark.slow
    def test_every_function_and_view_is_in_schema_or_generated(self):
        views = re.findall(r"^CREATE OR REPLACE VIEW book\.(\w+)", schema_bytes(CHECKOUT).decode(), re.M)
        guards = {f"trib_report.{name}" for name in views}

        objects = self.sql("new", OBJECTS)

        self.assertEqual(set(objects), set(defined()) | GENERATED | guards)
        # A second function of one name is what a change of parameters leaves behind without a DROP.
        self.assertEqual({name for name in objects if objects.count(name) > 1}, guards)

    @pytest.mark.slow
    def test_every_view_of_book_is_guarded(self):
        self.assertEqual(self.sql("new", "SELECT viewname FROM pg_views WHERE schemaname = 'book'"
                                         " AND strpos(definition, 'trib_report.' || viewname) = 0"), [])

    @pytest.mark.slow
    def test_each_file_needs_only_the_files_before_it(self):
        database, top = self.copy_database("new"), self.copy_checkout()
        names = defined()
        views = set(self.sql(database, "SELECT schemaname || '.' || viewname FROM pg_views"))
        drops = [f"DROP {'VIEW' if name in views else 'FUNCTION'} IF EXISTS {name} CASCADE;" for name in names]
        add_migration(top, "\n".join(drops))

        self.migrate(database, top)

        self.assertEqual(sorted(self.sql(database, OBJECTS)), sorted(self.sql("new", OBJECTS)))

    def test_an_edit_of_a_view_of_book_takes_effect(self):
        database, top = self.copy_database("new"), self.copy_checkout()
        write_schema_file(top, NEW_VIEW)
        add_migration(top)
        self.migrate(database, top)
        write_schema_file(top, NEW_VIEW.replace("SELECT code", "SELECT lower(code) AS code, 7 AS added"))
        add_migration(top)

        self.migrate(database, top)

        self.assertEqual(self.sql(database, "SELECT added FROM book.trial LIMIT 0"), [])
        self.assertIn("lower(", "".join(self.sql(database, "SELECT pg_get_viewdef('trib_report.trial')")))

    def test_a_new_view_is_granted_only_when_it_is_first_created(self):
        database, top = self.copy_database("new"), self.copy_checkout()
        write_schema_file(top, NEW_VIEW)
        add_migration(top)

        self.migrate(database, top)
        was_granted = self.may_report(database, "book.trial")
        self.sql(database, "REVOKE SELECT ON book.trial FROM tributary_report")
        add_migration(top)
        self.migrate(database, top)

        self.assertTrue(was_granted)
        self.assertFalse(self.may_report(database, "book.trial"))

    def test_an_edit_without_a_migration_is_refused(self):
        database, top = self.copy_database("new"), self.copy_checkout()
        write_schema_file(top, NEW_VIEW)

        error = self.migrate(database, top, status=1)

        self.assertIn("(schema/ differs)", error)
        self.assertEqual(self.dump(database), self.dump("new"))

    def test_a_missing_schema_folder_is_named(self):
        top = self.copy_checkout()
        shutil.rmtree(top / "schema")

        self.assertIn("migrations/../schema/order: No such file", self.migrate("new", top, status=1))

    def test_a_failing_file_undoes_its_migration(self):
        database, top = self.copy_database("new"), self.copy_checkout()
        write_schema_file(top, NEW_VIEW + "SELECT 1 / 0;")
        add_migration(top, "CREATE TABLE trib.trial ();")

        error = self.migrate(database, top, status=1)

        self.assertIn("schema/common/trial.sql: ERROR:  division by zero", error)
        self.assertEqual(self.dump(database), self.dump("new"))

    def test_a_migration_with_steps_cannot_apply_schema(self):
        database, top = self.copy_database("new"), self.copy_checkout()
        add_migration(top, "CREATE FUNCTION trib.migration_step(OUT done bigint, OUT total bigint)"
                           " LANGUAGE sql AS 'SELECT NULL::bigint, NULL::bigint';")

        self.assertIn("a migration with steps cannot apply schema/", self.migrate(database, top, status=1))

    def test_a_kind_has_its_number_and_an_unknown_name_is_an_error(self):
        lines = self.sql("new", "SET ROLE tributary_users; SELECT trib.kind_no('refund'), trib.total_kind_no('refund'),"
                                " trib.kind_nos('sale', 'top_up')")
        error = self.sql("new", "SELECT trib.kind_nos('sale', 'sael')", status=1)

        self.assertEqual(lines, ["37|4|{36,35}"])
        self.assertIn("trib.kind has no name sael", error[0])

    def test_the_roles_for_reports_can_run_each_view_that_they_may_read(self):
        """They cannot use the schema trib, so a view fails if one of its functions looks a name up there."""
        for role in ("tributary_report", "tributary_finance"):
            views = self.sql("new", "SELECT viewname FROM pg_views WHERE schemaname = 'book'"
                                    f" AND has_table_privilege('{role}', schemaname || '.' || viewname, 'SELECT')")

            self.assertIn("day_seal", views)
            self.sql("new", f"SET ROLE {role};" + "".join(f"TABLE book.{view};" for view in views))

    def test_the_planner_gets_numbers_for_names_and_uses_a_partial_index(self):
        plan = self.sql("new", "SET enable_seqscan = off; EXPLAIN SELECT slot FROM trib.slot_total WHERE store = 1"
                               " AND minutes = 5 AND kind = ANY (trib.kind_nos('top_up', 'sale'))")

        self.assertIn("slot_total_store_business_day_slot_idx", plan[0])
        self.assertNotRegex("".join(plan), "Filter|kind_no")

    def test_rfc3339_gives_utc_with_milliseconds(self):
        lines = self.sql("new", "SET ROLE tributary_users; SET TIME ZONE 'Asia/Shanghai';"
                                " SELECT trib.rfc3339('2027-01-31 16:05:00.2509'), trib.rfc3339(NULL) IS NULL")

        self.assertEqual(lines, ["2027-01-31T08:05:00.250Z|t"])
