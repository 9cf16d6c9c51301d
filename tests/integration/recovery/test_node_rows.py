"""Which numbers new stores (MD19) and decisions (MD21) get. controls/test_restart.py has the whole case."""

import json

import pytest

from rows_case import RowsCase

SHARED = 514972  # the hash of both S1591 and S1816


@pytest.mark.slow
class NodeNumbers(RowsCase):
    def add_planned(self, node, code):
        self.insert("trib.store", store=node, code=code, entity="x", time_zone="UTC", cutoff_min=0, state="new")

    def test_the_code_alone_decides(self):
        nodes = {"0": 100010, "101": 101101, "0101": 110101, "99999": 299999, "S1591": SHARED, "S1816": SHARED}

        self.assertEqual({code: self.call("trib.node_for", code) for code in nodes}, nodes)

    def test_no_number_of_a_present_or_a_removed_store_is_used_again(self):
        self.add_planned(SHARED, "S1591")
        self.insert("trib.removed_store", store=110101, code="0101", reason="")

        self.assertNotEqual(self.call("trib.node_for", "S1816"), SHARED)
        self.assertGreaterEqual(self.call("trib.node_for", "0101"), 300000)

    def test_after_each_skip_a_code_gets_another_number(self):
        nodes = {self.call("trib.node_for", "0101")}
        for column in ("skips", "counted_decisions"):
            self.rows(f"UPDATE trib.chain SET {column} = 1")
            nodes.add(self.call("trib.node_for", "0101"))

        self.assertEqual(len(nodes), 3)

    def test_a_recovered_store_is_never_taken_for_another_that_has_no_host_yet(self):
        keys = dict.fromkeys(("signed", "sign_key", "curve_key", "head", "down_head"), "k" * 32)
        lost = json.dumps({"store": SHARED, "incarnation": 1, "code": "S1591", **keys})
        for node, code, entity in ((SHARED, "S1816", "default"), (7, "S1591", "default"), (SHARED, "S1591", "x")):
            with self.case(node, code):
                self.add_planned(node, code)

                self.rows("SELECT trib.take_incarnation(json_populate_record(NULL::trib.back, {}))", lost)

                self.assertEqual(self.rows("SELECT store, code, entity FROM trib.store WHERE store > 3"),
                                 [(SHARED, "S1591", entity)])

    def test_decision_numbers_skip_with_the_length_of_an_outage_but_rule_versions_do_not(self):
        for ago, numbers in (("-1 day", 0), ("1 minute", 600), ("7 days", 6048000), ("30 years", 6048000)):
            with self.case(ago):
                self.rows("UPDATE trib.watermark SET at = now() - {}::interval", ago)

                for _ in range(2):
                    self.call("trib.skip_for_regions", "{}", 101, False)

                self.assert_row("trib.chain", counted_decisions=numbers, skips=0, first_rules=1)
