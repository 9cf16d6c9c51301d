"""Shows that every named statement of HQ's .sql files fits the migrated database, and that none of them is unused.

PostgreSQL prepares each statement as it does for HQ, without being given the parameters' types, and describes the
result. No statement is executed. Seeded mistakes show that each check can fail."""
import ctypes
import functools
import pathlib
import re
import sys
import tempfile
import unittest

from harness import TOP, Chain
from hq_case import HQ

sys.path.insert(0, f"{TOP}/common")
import sql_header  # noqa: E402

PGRES_COMMAND_OK = 1
TEXT_OID = 25
# Names that PostgreSQL gives to computed columns, and that need not stand in the text: `::bigint` gives `int8`.
UNNAMED = ("?column?", "case", "bool", "int2", "int4", "int8", "float8", "timestamptz")
# The calls that name a statement in the contract, by the daemon's folder and that name.
CALLED = {(folder, call[keyword]): call
          for group in ("paths", "x-crm-paths") for calls in HQ.doc[group].values() for call in calls.values()
          for folder, keyword in (("hq", "x-statement"), ("crm", "x-crm-statement")) if keyword in call}


class Refused(Exception):
    """PostgreSQL cannot prepare a statement."""


class Database:
    """A connection through libpq, as HQ has it."""

    def __init__(self, conninfo):
        pointer, text, number = ctypes.c_void_p, ctypes.c_char_p, ctypes.c_int
        self.pq = ctypes.CDLL("libpq.so.5")
        for name, result, *arguments in (
                ("PQconnectdb", pointer, text), ("PQfinish", None, pointer), ("PQerrorMessage", text, pointer),
                ("PQprepare", pointer, pointer, text, text, number, pointer),
                ("PQdescribePrepared", pointer, pointer, text), ("PQresultStatus", number, pointer),
                ("PQnfields", number, pointer), ("PQfname", text, pointer, number), ("PQclear", None, pointer)):
            function = getattr(self.pq, name)
            function.restype, function.argtypes = result, arguments
        self.conn = self.pq.PQconnectdb(conninfo.encode())

    def close(self):
        self.pq.PQfinish(self.conn)

    def describe(self, command, types):
        """The names of the result's columns. A type of 0 is left to the server. Raises Refused."""
        self._columns(self.pq.PQprepare(self.conn, b"", command.encode(), len(types),
                                        (ctypes.c_uint * len(types))(*types)))
        return self._columns(self.pq.PQdescribePrepared(self.conn, b""))

    def _columns(self, result):
        try:
            if self.pq.PQresultStatus(result) != PGRES_COMMAND_OK:
                raise Refused(self.pq.PQerrorMessage(self.conn).decode())
            return [self.pq.PQfname(result, i).decode() for i in range(self.pq.PQnfields(result))]
        finally:
            self.pq.PQclear(result)


def commands_of(statement):
    """The statement's commands, with a sample in place of each printf() conversion: a quoted value is NULL, a condition
    is true, and a number is 0."""
    text = statement.text
    if statement.formats:
        samples = {"%%": "%"} | {f: "NULL" if "'" in f else "true" if f == "%s" else "0" for f in statement.formats}
        text = re.sub("|".join(map(re.escape, samples)), lambda m: samples[m[0]], text)
    return sql_header.replace_unquoted(";", lambda _: "\0", text).split("\0")


def name_fits(declared, found, text):
    """Whether a declared column has PostgreSQL's name in it, as `held_bonus` has `bonus`. A computed column may have
    any name: PostgreSQL has none for it, or takes that of a function or type."""
    is_computed = found in UNNAMED or re.search(rf"(?i)\b{found} ?[(\[]|::{found}\b", text)
    return bool(is_computed) or f"_{found}_" in f"_{declared}_"


def fault_of(database, statement):
    """What is wrong with a statement, or None."""
    # An unused parameter gets its type from the statement into which HQ puts this one.
    types = [TEXT_OID if name == "_" else 0 for name in statement.parameters]
    try:
        found = [database.describe(command, types) for command in commands_of(statement)][-1]
    except Refused as error:
        return str(error)
    if statement.columns and len(statement.columns) != len(found):
        return f"{len(statement.columns)} columns are declared, but the result has {len(found)}: {', '.join(found)}"
    for declared, name in zip(statement.columns, found):
        if not name_fits(declared, name, statement.text):
            return f"the column `{name}` is declared as `{declared}`"
    return None


def sources_in(top, pattern):
    """The files of the programs that use PostgreSQL."""
    return sorted(path for folder in ("common/io/pg", "hq", "crm") for path in pathlib.Path(top, folder).rglob(pattern))


def sql_files(top):
    return {path: sql_header.SqlFile(str(path)) for path in sources_in(top, "*.sql")}


def unused_in(top):
    """The names of the statements that nothing uses, and of the fragments that no .sql file includes."""
    top = pathlib.Path(top)
    files = sql_files(top)

    @functools.cache
    def code(path):
        return re.sub(r"/\*.*?\*/|^\s*--.*?$", "", path.read_text("utf-8"), flags=re.DOTALL | re.MULTILINE)

    @functools.cache
    def headers(path):
        own = {top / name for name in re.findall(r'#include "((?:common/io/pg|hq|crm)/.*)"', code(path))}
        return own.union(*(headers(header) for header in own if header.exists()))

    sources = [*sources_in(top, "*.c"), *top.glob("tests/bench/**/*.c")]
    unused = []
    for path, sql in files.items():
        callers = " ".join(code(source) for source in sources if path.with_suffix(".sql.h") in headers(source))
        unused += [s.name for s in sql.statements if (path.relative_to(top).parts[0], s.name) not in CALLED
                   and not re.search(rf"\b{s.name}_sql\b|STATEMENT\({s.name}\)", callers)]
        includers = " ".join(code(other) for other in files if str(path) in files[other].paths)
        included = re.findall(r"\w+", " ".join(re.findall(r"\{.*?\}", includers)))
        unused += [name for name in re.findall(r"^-- fragment: (\w+)", path.read_text("utf-8"), re.MULTILINE)
                   if name not in included]
    return unused


class Prepared(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        chain = cls.enterClassContext(Chain(stores=1, regions=1))
        cls.database = Database(chain.hq()["postgres"])
        cls.addClassCleanup(cls.database.close)

    def fault(self, text, columns=(), parameters=()):
        return fault_of(self.database, sql_header.Statement("seeded", parameters, columns, text))

    def test_every_statement_is_prepared_and_has_its_declared_columns(self):
        statements = {f"{path.relative_to(TOP)}: {s.name}": s
                      for path, sql in sql_files(TOP).items() for s in sql.statements}

        faults = [f"{name}: {fault}" for name, s in statements.items() if (fault := fault_of(self.database, s))]

        self.assertGreater(len(statements), 100)
        self.assertFalse(faults, "\n" + "\n".join(faults))

    def test_a_statement_that_answers_a_call_names_its_second_column_error(self):
        second = {s.name: self.database.describe(s.text, [0] * len(s.parameters))[1:2]
                  for path, sql in sql_files(TOP).items() for s in sql.statements if "api" in path.parts
                  if (call := CALLED.get((path.relative_to(TOP).parts[0], s.name))) and "x-answer" not in call}

        self.assertEqual({name: found for name, found in second.items() if found not in ([], ["error"])}, {})

    def test_a_right_statement_has_no_fault(self):
        self.assertIsNone(self.fault("SELECT code, store + 1, lower(code) FROM trib.store", ["home_code", "a", "b"]))

    def test_an_unknown_column_is_found(self):
        self.assertIn('"colour" does not exist', self.fault("SELECT colour FROM trib.store"))

    def test_a_mistake_before_the_last_command_is_found(self):
        self.assertIn('"trib.nothing" does not exist', self.fault("DELETE FROM trib.nothing; SELECT ';'"))

    def test_a_parameter_without_a_type_is_found(self):
        self.assertIn("data type of parameter $1", self.fault("SELECT $1 IS NULL", parameters=["store"]))

    def test_a_missing_column_is_found(self):
        self.assertIn("the result has 2", self.fault("SELECT store, code FROM trib.store", ["store"]))

    def test_columns_in_another_order_are_found(self):
        fault = self.fault("SELECT bonus, issued_bonus FROM trib.holding", ["issued_bonus", "bonus"])

        self.assertEqual(fault, "the column `issued_bonus` is declared as `bonus`")


class Used(unittest.TestCase):
    def test_every_statement_and_fragment_is_used(self):
        self.assertEqual(unused_in(TOP), [])

    def test_every_error_of_the_api_is_named_in_c_or_in_sql(self):
        """The compiler cannot see a name in SQL. If an error is renamed and the SQL is not, nothing uses the error."""
        top = pathlib.Path(TOP)
        errors = re.findall(r"X\(HQ_ERROR_(\w+),", (top / "hq/api/errors.h").read_text())
        code = "".join(path.read_text() for pattern in ("hq/**/*.c", "hq/**/*.sql", "schema/**/*.sql")
                       for path in top.glob(pattern))

        self.assertGreater(len(errors), 60)
        self.assertEqual([e for e in errors if not re.search(rf"HQ_ERROR_{e}\b|'{e.lower()}'", code)], [])

    def test_an_unused_statement_and_fragment_are_found(self):
        top = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (top / "hq").mkdir()
        (top / "hq/a.sql").write_text("-- fragment: ONE\n1\n-- fragment: TWO\n2\n"
                                      "-- name: first\nSELECT {ONE}\n-- name: second\n-- Not {TWO}.\nSELECT 2\n")
        (top / "hq/a.c").write_text('#include "hq/a.sql.h"\nquery(first_sql); /* not second_sql */\n')
        (top / "hq/b.c").write_text("query(second_sql);\n")

        self.assertEqual(unused_in(top), ["second", "TWO"])
