"""On the sample, each column of the tables that are proved or rebuilt is altered in one row. The full proof must report
that, or the nightly rebuild must correct it. It takes about ten minutes; test_nightly_proof.py has the small form.

TRIB_ALTERED_COLUMNS is a regular expression for the names of the columns, such as `.` for all. TRIB_ALTERED_SAMPLE may
name the folder of a sample that is up already. The test stops its daemons."""

import os
import re
import shutil
import subprocess
import unittest

import pytest

from altered_columns import CHANGES, alter, altered, full_proof
from harness import BUILD, TOP, cluster, scratch_dir, wait_until

WANTED = os.environ.get("TRIB_ALTERED_COLUMNS")
# Of the texts, these name an owner or a state.
TEXTS = "state|status|action|result|tier|by|.*_by|operator|store|entity|campaign|rule|plan|topic|period|tender|reason"
COLUMNS = """SELECT t.name, a.attname, format_type(a.atttypid, NULL)
    FROM trib.table_class t JOIN pg_attribute a ON a.attrelid = to_regclass(t.name)
    WHERE t.class IN ('proved', 'rebuilt') AND t.name LIKE 'trib.%' AND a.attnum > 0 AND NOT a.attisdropped
        AND a.attgenerated = '' AND a.attidentity = ''
    ORDER BY 1, a.attnum"""
# The rows that anything still reads, by table or by column. Points have no terms.
IN_USE = {"trib.slot_total": "business_day > current_date - 5",
          "trib.payment": "business_day BETWEEN trib.first_open_day() AND current_date - 2",  # these days are read
          "trib.day_difference": "business_day >= trib.first_open_day()",
          "trib.report_month": "store IN (SELECT store FROM trib.report_sum WHERE (topic, period) = ('sales', 'day')"
                               " AND day - days_from BETWEEN 0 AND 2)",
          **{f"trib.holding.{column}": "unit <> 2"
             for column in ("issuer", "issued_principal", "issued_bonus", "principal_expires")}}
REBUILT_EACH_NIGHT = ("trib.article", "trib.article_version", "trib.open_bill_cache", "trib.saved_liability")
EXEMPT = {
    "account.(is_home_chosen|usual_store|last_seller|last_granted|usual_moved_on)":
        "decides to which store HQ sends the account's money ahead of time",
    "account_opening.(account|at_ms)": "finds the first of two openings at a merge; the day and the store are compared",
    "account_sum.until": "divides a long history into rows; a day before the row's last one is reported",
    "bill_result.(payment|rank)": "links a line of a bill to the payment that it matched; the result is compared",
    "down_log.is_time_verified": "whether HQ's clock was confirmed",
    "holding.excess": "widens a bound of the table; the proof computes its own bound for each lot from the entries",
    "incarnation.(is_forked|is_repaired|announced_.*|rules_.*|moved_to|is_stranded|stranded_no|covered_seq|.*_due)":
        "the state of the protocol with a host, which no entry records",
    "journal.is_loose": "whether the row has yet to be packed",
    "membership_period.paid_until": "narrows a search; the paid days are compared",
    "order_key.*": "finds an order by its number; the entry is then read",
    "payments_read.*": "a worker's position; a wrong one makes it read the day again",
    "period.(lacks|is_redone)": "notes about a closing; its hash is compared",
    "report_month.latest": "narrows a search",
    "saved_member.(last_sale|home_store|status|tier)":
        "copies for the list of members, which the account's next entry writes again",
    "taken.old_key": "a keyed hash that recognises a phone number in a second import",
    "tier_history.(booking|generation)": "decides whether the history is computed again",
}


def reason_of(table, column):
    name = f"{table.removeprefix('trib.')}.{column}"
    return next((reason for names, reason in EXEMPT.items() if re.fullmatch(names, name)), None)


@pytest.mark.extended
@unittest.skipUnless(WANTED, "TRIB_ALTERED_COLUMNS is not set")
class AlteredColumns(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = os.environ.get("TRIB_ALTERED_SAMPLE")
        if not folder:
            folder = scratch_dir()
            cls.addClassCleanup(shutil.rmtree, folder)
            cls.addClassCleanup(cls.run_chain, "down", folder)
            cls.run_chain("up", folder, "--sample", "--days", "37", "--weeks", "2", "--members", "60")
        cls.chain = cluster.Chain(folder)
        cls.stop({"name": "tills"}, *cls.chain.stores())
        cls.columns = [(table, column) for table, column, kind in cls.chain.sql(COLUMNS)
                       if kind in CHANGES and (kind != "text" or re.fullmatch(TEXTS, column))
                       and re.search(WANTED, f"{table}.{column}") and cls.chain.sql(f"SELECT 1 FROM {table} LIMIT 1")]

    @staticmethod
    def run_chain(verb, folder, *options):
        subprocess.run([f"{TOP}/deploy/chain", verb, "--dir", folder, *options], stdin=subprocess.DEVNULL,
                       env={**os.environ, "TRIB_BUILD": BUILD}, capture_output=True, check=True, timeout=500)

    @classmethod
    def stop(cls, *nodes):
        for node in nodes:
            if cls.chain.process(node["name"]).pid is not None:
                cls.chain.kill(node)

    def stop_daemons(self):
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.report_backlog UNION ALL"
                                              " SELECT 1 FROM trib.tier_review_due"))
        self.stop(self.chain.crm(), self.chain.hq())

    def test_the_full_proof_reports_each_altered_column(self):
        self.stop_daemons()
        self.chain.sql("SELECT trib.sum_slots()")
        self.assertEqual(full_proof(self.chain), [])
        missed, n_reported = [], 0

        for table, column in self.columns:
            if table in REBUILT_EACH_NIGHT or reason_of(table, column):
                continue
            in_use = IN_USE.get(f"{table}.{column}") or IN_USE.get(table, "true")
            with altered(self.chain, table, column, in_use) as is_altered:
                checks = is_altered and full_proof(self.chain)
            print(f"{table}.{column}: {checks}", flush=True)
            n_reported += bool(checks)
            missed += [f"{table}.{column}"] if checks == [] else []

        print(f"{n_reported} columns reported, {sum(bool(reason_of(*c)) for c in self.columns)} exempt")
        self.assertEqual((missed, full_proof(self.chain)), ([], []))

    def test_the_nightly_rebuild_corrects_the_small_tables(self):
        self.stop_daemons()
        for table, column in (c for c in self.columns if c[0] in REBUILT_EACH_NIGHT):
            with self.subTest(table=table, column=column):
                rows = f"SELECT t::text FROM {table} t ORDER BY 1"
                before = self.chain.sql(rows)
                alter(self.chain, table, column)

                self.chain.sql("SELECT trib.rebuild('[]')")
                self.chain.start(self.chain.hq())

                wait_until(lambda rows=rows, before=before: self.chain.sql(rows) in (before, []))
                self.chain.kill(self.chain.hq())
