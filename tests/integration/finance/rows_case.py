"""For tests of SQL that only decides or computes: a migrated database without daemons, and made-up rows.

Each test is one transaction, which is rolled back. So now() does not move, and a case can lie exactly on a limit. The
database has HQ and the stores A, B and C. Each has one active host, and is a legal entity of its own name.
"""

import contextlib
import datetime
import json
import os
import shutil
import sys
import unittest
import uuid

import psycopg
from psycopg import sql

import wire
from harness import POSTGRES, TOP, run_program, scratch_dir, template_cluster

sys.path.insert(0, f"{TOP}/common")
import sql_header  # noqa: E402

HQ, A, B, C = range(4)
ACCOUNT, OTHER_ACCOUNT = uuid.UUID(int=1), uuid.UUID(int=2)
MINUTE, HOUR, DAY = 60, 3600, 86400
NOON = datetime.datetime(2027, 3, 31, 12, tzinfo=datetime.timezone.utc)
PRINCIPAL, BONUS, REVENUE, PROMOTION_COST, BREAKAGE, CHAIN_LOSS = 2, 3, 7, 8, 10, 13  # ledger accounts


def at(seconds):
    return NOON + datetime.timedelta(seconds=seconds)


def literal(value):
    if isinstance(value, sql.Composable):
        return value
    return sql.Literal(json.dumps(value, default=str) if isinstance(value, dict) else value)


def record(table, **columns):
    """A value of the table's row type, as the argument of a function. Its other columns are null."""
    return sql.SQL("jsonb_populate_record(NULL::{}, {})").format(sql.SQL(table), literal(columns))


def entry_range(node, first, last):
    """An argument of the type crm.range[]."""
    return sql.SQL("ARRAY[{}]").format(record("crm.range", node=node, incarnation=1, from_seq=first, to_seq=last))


class RowsCase(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        home = scratch_dir()
        cls.addClassCleanup(shutil.rmtree, home)
        os.mkdir(f"{home}/pg")
        run_program(["cp", "-a", template_cluster(), f"{home}/pg/data"])
        cls.addClassCleanup(run_program, [POSTGRES, "stop", home, "immediate"], timeout=300)
        run_program([POSTGRES, "start", home, "jit=off"], timeout=300)
        cls.db = psycopg.connect(run_program([POSTGRES, "conninfo", home]).strip(), prepare_threshold=None)
        cls.addClassCleanup(cls.db.close)

    def setUp(self):
        self.addCleanup(self.db.rollback)
        self.insert("trib.chain", chain=bytes(16), name="", hq_epoch=1, hq_sign_key=bytes(32))
        for node, code in enumerate(("HQ", "A", "B", "C")):
            self.insert("trib.store", store=node, code=code, entity=code, time_zone="UTC", cutoff_min=0,
                        state="enrolled")
            self.insert("trib.incarnation", store=node, incarnation=1, state="active", certificate=b"",
                        sign_key=bytes(32), booked_head=bytes(32), down_head=bytes(32))
        for account in (ACCOUNT, OTHER_ACCOUNT):
            self.insert("trib.account", account=account, account_type="default", home_store=A, card_no_masked="",
                        opened_at=NOON)
        self.now = self.call("now")

    @contextlib.contextmanager
    def case(self, *label):
        """A subtest whose changes are rolled back."""
        with self.subTest(repr(label)), self.db.transaction(force_rollback=True):
            yield

    def day(self, days_from_today):
        return self.now.date() + datetime.timedelta(days_from_today)

    def rows(self, statement, *values):
        """The statement's rows, as tuples. Each {} in it stands for a value; a dictionary becomes JSON."""
        cursor = self.db.execute(sql.SQL(statement).format(*map(literal, values)))
        return cursor.fetchall() if cursor.description else []

    def value(self, statement, *values):
        (value,), = self.rows(statement, *values)
        return value

    def call_rows(self, function, *arguments):
        return self.rows(f"SELECT * FROM {function}({{}})", sql.SQL(", ").join(map(literal, arguments)))

    def call(self, function, *arguments):
        (value,), = self.call_rows(function, *arguments)
        return value

    def statement_rows(self, path, name, *values):
        """The rows of a named statement in a .sql file: as dictionaries if it declares its columns, else as tuples."""
        statement, = (x for x in sql_header.SqlFile(f"{TOP}/{path}").statements if x.name == name)
        text = sql_header.replace_unquoted(
            r"\$(?P<no>\d+)", lambda m: literal(values[int(m["no"]) - 1]).as_string(self.db), statement.text)
        cursor = self.db.execute(text)
        rows = cursor.fetchall() if cursor.description else []
        return [dict(zip(statement.columns, row)) if statement.columns else row for row in rows]

    def insert(self, table, **columns):
        self.rows(f"INSERT INTO {table} ({', '.join(columns)}) OVERRIDING SYSTEM VALUE VALUES ({{}})",
                  sql.SQL(", ").join(map(literal, columns.values())))

    def only_row(self, table):
        """The table's only row, as JSON."""
        return self.value(f"SELECT to_jsonb(t) FROM {table} t")

    def assert_row(self, source, **expected):
        """`source` is a table, perhaps with a WHERE. It must have one row, with these columns."""
        found = self.rows(f"SELECT {', '.join(expected)} FROM {source}")
        self.assertEqual([dict(zip(expected, row)) for row in found], [expected])

    def exceptions(self):
        return [kind for kind, in self.rows("SELECT kind FROM trib.exception WHERE state = 'open' ORDER BY id")]

    def post(self, store, day, ledger_account, party, debit=0, credit=0, unit=1):
        self.insert("trib.posting", store=store, business_day=day, ledger_account=ledger_account, party1=party,
                    party2=0, unit=unit, debit=debit, credit=credit)

    def add_entry(self, store, day=NOON.date(), account=ACCOUNT, **fields):
        """Append an entry to a journal, and return its seq. It has only these fields of proto/entry.proto."""
        entry = wire.entries().Entry(**fields)
        kind = entry.DESCRIPTOR.fields_by_name[entry.WhichOneof("body")].number
        seq = self.value("UPDATE trib.incarnation SET booked_seq = booked_seq + 1 WHERE store = {}"
                         " RETURNING booked_seq", store)
        self.insert("trib.journal", store=store, incarnation=1, first_seq=seq, last_seq=seq, business_day=day,
                    is_loose=False, head=b"", bytes=[entry.SerializePartialToString()], kind=[kind],
                    account=[account], amount=[0], order_no=[entry.order_no])
        return seq

    def quarantine(self, store, seq):
        self.insert("trib.quarantine", store=store, incarnation=1, seq=seq, reason="invalid")

    def close_month(self, month):
        self.insert("trib.period", month=month, closed_at=self.now, proposed_by="li", approved_by="wu", reason="")
        self.call("trib.seal_period", month, self.call("trib.sum_period", month))

    def add_membership(self, **columns):
        """A has sold the 31 days of March 2027 for 2500."""
        self.insert("trib.membership", **dict(
            account=ACCOUNT, plan="month", tier="gold", store=A, incarnation=1, seq=1, business_day="2027-03-01",
            posting_day="2027-03-01", first_day="2027-03-01", last_day="2027-03-31", gives_tier=True, paid=2500,
            rate_num=0, rate_den=1, ordinal=0) | columns)

    def refund_membership(self, amount, day, seq=2, store=A, days_used=None, saved=None):
        """A negative amount is the reversal of the refund with the seq 2."""
        self.insert("trib.membership_refund", store=store, incarnation=1, seq=seq, business_day=day, posting_day=day,
                    of_store=A, of_incarnation=1, of_seq=1, amount=amount, refund_incarnation=1,
                    refund_seq=seq if amount >= 0 else 2, days_used=days_used, saved=saved)
