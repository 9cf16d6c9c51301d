"""`tests/run --changed` chooses the right tests. Choosing too few would hide what a change broke."""
import os
import sys
import unittest

import pytest

from harness import BUILD, TOP

sys.path.insert(0, os.path.join(TOP, "tests"))
import changed  # noqa: E402


@pytest.mark.slow(seconds=21)
class Chosen(unittest.TestCase):
    """The tests that a change of some files can break."""

    @classmethod
    def setUpClass(cls):
        cls.programs = changed.Programs(BUILD)

    def chosen(self, *files):
        """(names of meson tests, names of integration tests)"""
        for file in files:
            self.assertTrue(os.path.exists(os.path.join(TOP, file)), file)
        return tuple({name for name, *_, is_hit in tests(self.programs, set(files)) if is_hit}
                     for tests in (changed.meson_tests, changed.integration_tests))

    def test_a_source_of_one_daemon_breaks_its_own_tests(self):
        unit, integration = self.chosen("relay/core/credit.c")
        self.assertLessEqual({"relay_core", "relay_fairness", "fuzz_relay", "purity", "calls"}, unit)
        self.assertEqual(unit & {"till", "store_rate", "ingest", "fuzz_api"}, set())
        self.assertLessEqual({"test_relay", "test_chain", "test_region"}, integration)
        self.assertNotIn("test_store_upgrade", integration)

    @pytest.mark.slow(seconds=11)
    def test_a_header_of_the_common_core_breaks_whoever_includes_it(self):
        unit, integration = self.chosen("common/core/ledger/account.h")
        self.assertLessEqual({"account", "ingest", "store_journal", "sim_seeds"}, unit)
        self.assertLessEqual({"test_store", "test_relay", "test_books"}, integration)

    def test_chaos_tests_and_benches_count_too(self):
        self.assertLessEqual({"test_chaos", "test_ingest"},
                             self.chosen("hq/io/books/book_write.c")[1])
        self.assertIn("test_chaos", self.chosen("store-agent/io/journal/journal_write.c")[1])
        self.assertIn("test_installed", self.chosen("deploy/system/systemd/common.conf")[1])

    def test_a_page_breaks_what_reads_pages(self):
        unit, integration = self.chosen("docs/guides/store.md")
        self.assertEqual(unit, set())
        self.assertIn("test_docs", integration)
        self.assertNotIn("test_store", integration)

    def test_a_module_of_the_tests_breaks_those_that_import_it(self):
        unit, integration = self.chosen("tests/integration/lib/relay_case.py")
        self.assertEqual(unit, set())
        self.assertIn("test_relay", integration)
        self.assertNotIn("test_store", integration)

    def test_sql_breaks_the_tests_that_run_it(self):
        for file in ("hq/api/finance/days.sql", "hq/io/db/fragments.sql", "schema/10_base.sql"):
            with self.subTest(file=file):
                self.assertLessEqual({"test_days", "test_statements"}, self.chosen(file)[1])

    def test_a_screen_breaks_the_tests_of_the_console(self):
        integration = self.chosen("console/src/screens/days.js")[1]
        self.assertLessEqual({"test_console_work", "test_console_format"}, integration)

    def test_a_stored_input_breaks_its_fuzz_target(self):
        self.assertEqual(self.chosen("tests/fuzz/corpus/rules.ar")[0], {"fuzz_rules"})
