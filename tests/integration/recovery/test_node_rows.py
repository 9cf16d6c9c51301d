"""Which node numbers new stores get (MD19). controls/test_restart.py has the whole case."""

import pytest

from rows_case import RowsCase


@pytest.mark.slow
class FreeNodes(RowsCase):
    def free(self, n, second):
        return [node for node, in self.rows("SELECT node FROM trib.free_nodes({}, to_timestamp({})) ORDER BY nth",
                                            n, second)]

    def test_they_follow_the_clock_and_begin_again_at_the_end(self):
        self.assertEqual(self.free(1, 7), [100007])
        self.assertEqual(self.free(3, 5000 * 900000 - 2), [999998, 999999, 100000])

    def test_none_belongs_to_a_present_or_a_removed_store(self):
        self.insert("trib.store", store=100007, code="D", entity="D", time_zone="UTC", cutoff_min=0, state="new")
        self.insert("trib.removed_store", store=100009, code="E", reason="")

        self.assertEqual(self.free(2, 7), [100008, 100010])
