"""`tests/run --changed` chooses the right tests. Choosing too few would hide what a change broke."""
import os
import sys
import unittest

import pytest

from harness import BUILD, TOP

sys.path.insert(0, os.path.join(TOP, "tests"))
import changed  # noqa: E402


@pytest.mark.extended
class Chosen(unittest.TestCase):
    """The tests that a change of some files can break."""

    @classmethod
    def setUpClass(cls):
        cls.programs = changed.Programs(BUILD)

    def chosen(self, *files):
        """The names of the meson tests."""
        for file in files:
            self.assertTrue(os.path.exists(os.path.join(TOP, file)), file)
        return {name for name, _, is_hit in changed.meson_tests(self.programs, set(files)) if is_hit}

    def test_a_source_of_one_daemon_breaks_its_own_tests(self):
        unit = self.chosen("relay/core/credit.c")
        self.assertLessEqual({"relay_core", "relay_fairness", "fuzz_relay", "purity", "calls"}, unit)
        self.assertEqual(unit & {"till", "store_rate", "ingest", "fuzz_api"}, set())

    def test_a_header_of_the_common_core_breaks_whoever_includes_it(self):
        unit = self.chosen("common/core/ledger/account.h")
        self.assertLessEqual({"account", "ingest", "store_journal", "sim_seeds"}, unit)

    def test_a_page_breaks_no_c_test(self):
        self.assertEqual(self.chosen("docs/guides/cashier/store.md"), set())

    def test_a_stored_input_breaks_its_fuzz_target(self):
        self.assertEqual(self.chosen("tests/fuzz/corpus/rules.ar"), {"fuzz_rules"})
