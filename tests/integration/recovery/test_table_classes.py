"""Each table of HQ, trib-crm and a host has a class, and the operator is told about those that a restore loses. The
tests read schema/operation/table_classes.sql in a migrated database."""

import json
import pathlib
import re

import pytest

from harness import TOP
from rows_case import RowsCase


def read(path):
    return pathlib.Path(TOP, path).read_text("utf-8")


@pytest.mark.slow
class TableClasses(RowsCase):
    def subjects(self, of_host):
        return [subject for subject, in self.rows("SELECT DISTINCT subject FROM trib.table_class WHERE subject <> ''"
                                                  " AND starts_with(name, 'host.') = {} ORDER BY 1", of_host)]

    def recover(self, epoch, is_restored=True):
        self.call("trib.save_recovery", epoch, is_restored, 0, "{}", "{}")

    def test_each_table_has_exactly_one_class(self):
        at_hq = self.rows("SELECT oid::regclass::text FROM pg_class WHERE relkind IN ('r', 'p') AND NOT relispartition"
                          " AND relnamespace IN ('trib'::regnamespace, 'crm'::regnamespace)")
        on_host = re.findall(r"(?m)^CREATE TABLE (\w+)", read("store-agent/io/journal/schema.sql"))

        self.assertCountEqual(self.rows("SELECT name FROM trib.table_class"),
                              at_hq + [(f"host.{name}",) for name in on_host])

    def test_the_runbooks_name_each_lost_subject(self):
        words = json.loads(read("api/words.json"))
        lists = (("restored-database", "lost_subject", False), ("lost-host", "unread_data", True))
        for runbook, kind, of_host in lists:
            for language, suffix in enumerate((".zh-CN", "")):
                lines = re.findall(r"(?m)^[*|] ([^|\n]*)", read(f"docs/runbooks/{runbook}{suffix}.md"))

                self.assertEqual([subject for subject in self.subjects(of_host)
                                  if not any(words[kind][subject][language] in line for line in lines)], [])

    def test_each_restore_opens_one_exception_with_the_lost_subjects(self):
        self.recover(2)
        self.recover(2, is_restored=False)
        self.recover(3)
        self.recover(3, is_restored=False)
        self.rows("CLUSTER trib.chain USING chain_pkey")  # which changes the witness, as a restore does

        self.recover(4)

        self.assertEqual(self.rows("SELECT evidence->>'lost' FROM trib.exception WHERE kind = 'books_restored'"),
                         [(" ".join(self.subjects(False)),)] * 2)
