"""Shows how common/sql_header.py turns a .sql file into a C header, and how it reports each mistake in such a file."""
import pathlib
import subprocess
import sys
import tempfile
import unittest

from harness import TOP

sys.path.insert(0, f"{TOP}/common")
import sql_header  # noqa: E402


class Case(unittest.TestCase):
    def setUp(self):
        self.path = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "a.sql")

    def read(self, source):
        self.path.write_text(source, "utf-8")
        return sql_header.SqlFile(str(self.path))

    def text(self, source):
        return self.read(source).statements[-1].text

    def run_program(self, source):
        self.path.write_text(source, "utf-8")
        return subprocess.run([f"{TOP}/common/sql_header.py", self.path, f"{self.path}.h", f"{self.path}.d"],
                              capture_output=True, text=True)


class Rules(Case):
    def test_parameters_are_numbered_in_the_declared_order(self):
        self.assertEqual(self.text("-- name: a(x, x_y)\nSELECT @x_y, @x, @x_y"), "SELECT $2, $1, $2")

    def test_an_underscore_skips_a_number(self):
        self.assertEqual(self.text("-- name: a(_, _, x)\nSELECT @x"), "SELECT $3")

    def test_comments_white_space_and_the_final_semicolon_go(self):
        self.assertEqual(self.text("-- name: a\n-- It's one.\nSELECT\n\t1; -- @x {Y}\n\n"), "SELECT 1")

    def test_quoted_text_stays(self):
        text = """SELECT 'a  -- @x {Y} $1', 'it''s', "b  @x", $$c  @x$$"""

        self.assertEqual(self.text(f"-- name: a\n{text}"), text)

    def test_lists_continue_after_a_comma(self):
        sql = self.read("-- name: a(x,\n--   y)\n-- columns: b,\n--   c\n-- A comment.\nSELECT @x, @y")

        self.assertEqual(sql.statements, [sql_header.Statement("a", ["x", "y"], ["b", "c"], "SELECT $1, $2")])

    def test_a_fragment_has_the_parameters_of_its_statement(self):
        source = "-- fragment: F\n@y\n-- fragment: G\n({F})\n-- name: a(x, y)\nSELECT @x, {G}"

        self.assertEqual(self.text(source), "SELECT $1, ($2)")

    def test_an_argument_is_a_word_a_fragment_or_nothing(self):
        source = "-- fragment: F\n1, 2\n-- fragment: G(x, y, z)\nt.{x}[{y}]{z} '{x}'\n-- name: a\n{G(card, F, -)}"

        self.assertEqual(self.text(source), "t.card[1, 2] '{x}'")

    def test_a_format_has_its_conversions_and_no_other(self):
        source = "-- name: a(x %d, y '%s')\nSELECT @x % 2, @y, '5%'"

        self.assertEqual(self.text(source), "SELECT %d %% 2, '%s', '5%%'")

    def test_the_header_has_constants_texts_and_columns(self):
        sql = self.read("-- fragment: MOST\n32\n-- fragment: WHO\n'me'\n"
                        "-- name: list_days(day)\n-- columns: store, day\nSELECT {MOST} + @day, '\"\\??/'")

        self.assertEqual(sql_header.header(sql).splitlines()[3:], [
            "#define MOST_IN_SQL 32", '#define WHO_IN_SQL "me"', "",
            r'''static const char list_days_sql[] = "SELECT 32 + $1, '\"\\?\?/'";''',
            'static const char *const list_days_parameters[] = { "day", 0 };',
            "enum { LIST_DAYS_STORE, LIST_DAYS_DAY };"])

    def test_the_header_depends_on_included_files(self):
        self.run_program("-- include: hq/io/db/fragments.sql\n-- name: a\nSELECT {DURABLY}")

        self.assertIn("SELECT set_config(", pathlib.Path(f"{self.path}.h").read_text("utf-8"))
        self.assertIn("hq/io/db/fragments.sql", pathlib.Path(f"{self.path}.d").read_text("utf-8"))


class Mistakes(Case):
    def test_each_is_reported_with_its_line(self):
        for source, message in (
                ("-- name: a(x)\nSELECT @x, @y", "1: @y is not a named parameter of this statement"),
                ("-- name: a\nSELECT $1", "1: $1 is not a named parameter of this statement"),
                ("-- name: a(x, y)\nSELECT @x", "1: a parameter is unused or declared twice: y"),
                ("-- name: a(x, x)\nSELECT @x", "1: a parameter is unused or declared twice: x"),
                ("-- name: a(x %d, y %d)\nSELECT @y, @x", "1: printf() needs these once each, in this order: x, y"),
                ("-- name: a(x %d)\nSELECT @x, @x", "1: printf() needs these once each, in this order: x"),
                ("-- name: a(x\nSELECT @x", "1: expected NAME or NAME(a, b, ...), not 'a(x'"),
                ("\n-- name: a\n-- Only a comment.", "2: a has no text"),
                ("-- name: a\nSELECT {F}\n-- fragment: F\n1", "1: no fragment F is defined above"),
                ("-- fragment: F\n1\n-- fragment: F\n2", "3: the fragment F is defined twice"),
                ("-- fragment: F(x, y)\n{x}\n-- name: a\n{F(1)}", "3: the fragment F takes 2 arguments"),
                ("-- include: hq/io/db/fragments.sql\nSELECT 1", "1: SQL follows without `-- name:`"),
                ("-- include: hq/nothing.sql", "1: [Errno 2] No such file")):
            with self.subTest(source):
                with self.assertRaises(sql_header.SqlError) as raised:
                    self.read(source)
                self.assertIn(f"{self.path}:{message}", str(raised.exception))

    def test_a_mistake_fails_the_build(self):
        done = self.run_program("-- name: a\nSELECT @x")

        self.assertEqual((done.returncode, done.stderr),
                         (1, f"{self.path}:1: @x is not a named parameter of this statement\n"))
        self.assertFalse(pathlib.Path(f"{self.path}.h").exists())
