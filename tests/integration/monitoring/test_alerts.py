"""Each alert rule fires for its own incident, at the right minute, and no other rule fires with it."""

import json
import os
import re
import tempfile
import unittest

import pytest

import prometheus
from harness import TOP
from prometheus import promtool

RULES = os.path.join(TOP, "deploy/examples/prometheus/tributary.rules.yml")
MINUTES = 200
HQ = 'job="tributary-hq",instance="hq"'
RELAY = 'job="tributary-relay",instance="relay",region="1"'
STORE = f'{HQ},store="0101",region="1"'


def always(value):
    """The same value in every minute, as promtool writes it."""
    return f"{value}x{MINUTES}"


# The figures of a chain without trouble. HQ hears from the store every minute.
WELL = {
    f"up{{{HQ}}}": always(1),
    f"up{{{RELAY}}}": always(1),
    f"process_start_time_seconds{{{HQ}}}": always(1000),
    f"tributary_hq_database_up{{{HQ}}}": always(1),
    f"tributary_hq_books_unverified{{{HQ}}}": always(0),
    f'tributary_hq_disk_free_bytes{{{HQ},disk="database"}}': always(90000000000),
    f"tributary_hq_proof_failing{{{HQ}}}": always(0),
    f"tributary_hq_backup_failing{{{HQ}}}": always(0),
    f"tributary_hq_archive_failing{{{HQ}}}": always(0),
    f"tributary_hq_replica_usable{{{HQ}}}": always(1),
    f"tributary_hq_backlog_entries{{{HQ}}}": always(20),
    f"tributary_hq_booked_entries_total{{{HQ}}}": f"0+50x{MINUTES}",
    f"tributary_hq_quarantined_entries_total{{{HQ}}}": always(0),
    f"tributary_hq_rules_version{{{HQ}}}": always(7),
    f'tributary_hq_region_up{{{HQ},region="1"}}': always(1),
    f'tributary_hq_region_clock_offset_seconds{{{HQ},region="1"}}': always(0.2),
    f"tributary_hq_store_up{{{STORE}}}": always(1),
    f"tributary_hq_store_last_seen_timestamp_seconds{{{STORE}}}": f"0+60x{MINUTES}",
    f"tributary_hq_store_rules_version{{{STORE}}}": always(7),
    f"tributary_hq_store_unbooked_entries{{{STORE}}}": always(3),
    f"tributary_hq_store_disk_free_bytes{{{STORE}}}": always(20000000000),
    f"tributary_hq_store_clock_offset_seconds{{{STORE}}}": always(-0.4),
    f"tributary_hq_store_commit_seconds{{{STORE}}}": always(0.02),
    f"tributary_relay_disk_free_bytes{{{RELAY}}}": always(90000000000),
    f'tributary_relay_alarms{{{RELAY},kind="store_offline"}}': always(1),
    f'tributary_relay_alarms{{{RELAY},kind="fork"}}': always(0),
}

# For each alert: figures that differ from WELL, minutes until it fires, its labels beside severity.
OF_STORE = {"store": "0101", "region": "1"}
TROUBLES = {
    "TributaryHqDown": ({f"up{{{HQ}}}": 0}, 2, {}),
    "TributaryHqKeepsRestarting": ({f"process_start_time_seconds{{{HQ}}}": f"1000+60x{MINUTES}"}, 4, {}),
    "TributaryDatabaseAway": ({f"tributary_hq_database_up{{{HQ}}}": 0}, 1, {}),
    "TributaryBooksUnverified": ({f"tributary_hq_books_unverified{{{HQ}}}": 1}, 5, {}),
    "TributaryHqDiskFillsUp": ({f'tributary_hq_disk_free_bytes{{{HQ},disk="database"}}': 1000000000}, 10, {}),
    "TributaryOnlyStandbys": ({f"tributary_hq_standby{{{HQ}}}": 1, f"tributary_hq_database_up{{{HQ}}}": 0}, 2, {}),
    "TributaryStandbyMissing": ({f"tributary_hq_standby_missing{{{HQ}}}": 1}, 10, {}),
    "TributaryProofFailing": ({f"tributary_hq_proof_failing{{{HQ}}}": 1}, 5, {}),
    "TributaryBackupFailing": ({f"tributary_hq_backup_failing{{{HQ}}}": 1}, 5, {}),
    "TributaryArchiveFailing": ({f"tributary_hq_archive_failing{{{HQ}}}": 1}, 5, {}),
    "TributaryReplicaUnused": ({f"tributary_hq_replica_usable{{{HQ}}}": 0}, 30, {}),
    "TributaryBookingStalled": ({f"tributary_hq_booked_entries_total{{{HQ}}}": 9000}, 6, {}),
    "TributaryEntriesQuarantined": (
        {f"tributary_hq_quarantined_entries_total{{{HQ}}}": f"0 0 2x{MINUTES}"}, 2, {}),
    "TributaryExceptionsOpen": (
        {f'tributary_hq_exceptions_open{{{HQ},kind="down_stalled"}}': 1}, 5,
        {"kind": "down_stalled"}),
    "TributaryRulesNotRolledOut": (
        {f"tributary_hq_store_rules_version{{{STORE}}}": 6}, 30, {"region": "1"}),
    "TributaryRegionOffline": (
        {f'tributary_hq_region_up{{{HQ},region="1"}}': 0,
         f"tributary_hq_store_up{{{STORE}}}": 0}, 5, {"region": "1"}),
    "TributaryRelayDown": ({f"up{{{RELAY}}}": 0}, 2, {"region": "1"}),
    "TributaryRelayDiskFillsUp": (
        {f"tributary_relay_disk_free_bytes{{{RELAY}}}": 1000000000}, 10, {"region": "1"}),
    "TributaryRelayClockOff": (
        {f'tributary_hq_region_clock_offset_seconds{{{HQ},region="1"}}': -61}, 10,
        {"region": "1"}),
    "TributaryRelayAlarm": (
        {f'tributary_relay_alarms{{{RELAY},kind="fork"}}': 1}, 1, {"region": "1", "kind": "fork"}),
    "TributaryStoreStopped": (
        {f'tributary_hq_store_trouble{{{STORE},why="clock_untrusted"}}': 1}, 2,
        {**OF_STORE, "why": "clock_untrusted"}),
    "TributaryStoreOffline": ({f"tributary_hq_store_up{{{STORE}}}": 0}, 120, OF_STORE),
    "TributaryStoreOfflineLong": (
        {f"tributary_hq_store_last_seen_timestamp_seconds{{{STORE}}}": 30 - 3 * 86400}, 1,
        OF_STORE),
    "TributaryStoreUnbookedGrows": (
        {f"tributary_hq_store_unbooked_entries{{{STORE}}}": 1001}, 15, OF_STORE),
    "TributaryStoreDiskFillsUp": (
        {f"tributary_hq_store_disk_free_bytes{{{STORE}}}": 400000000}, 15, OF_STORE),
    "TributaryStoreDiskSlow": (
        {f"tributary_hq_store_commit_seconds{{{STORE}}}": 0.8}, 15, OF_STORE),
    "TributaryStoreClockOff": (
        {f"tributary_hq_store_clock_offset_seconds{{{STORE}}}": -61}, 10, OF_STORE),
    "TributaryStoreDisputes": (
        {f'tributary_hq_store_trouble{{{STORE},why="booking_stalled"}}': 1}, 5,
        {**OF_STORE, "why": "booking_stalled"}),
}


def scene(changes, checks):
    """A test for promtool. Each check is (minute, labels of the alerts that must fire then)."""
    series = {**WELL, **{k: v if isinstance(v, str) else always(v) for k, v in changes.items()}}
    firing = 'count by (alertname, store, region, why, kind) (ALERTS{alertstate="firing"})'
    return {"interval": "1m",
            "input_series": [{"series": k, "values": v} for k, v in series.items()],
            "promql_expr_test": [
                {"expr": firing, "eval_time": f"{minute}m", "exp_samples": [
                    {"labels": "{" + ",".join(f'{k}="{v}"' for k, v in alert.items()) + "}",
                     "value": 1} for alert in alerts]}
                for minute, alerts in checks]}


@pytest.mark.extended
class Alerts(unittest.TestCase):
    """deploy/examples/prometheus, judged by promtool."""

    @classmethod
    def setUpClass(cls):
        prometheus.program("promtool")

    def judge(self, *scenes):
        with tempfile.NamedTemporaryFile("w", suffix=".yml") as f:
            json.dump({"rule_files": [RULES], "tests": scenes}, f)  # which is YAML, too
            f.flush()
            return promtool("test", "rules", f.name)

    def test_the_files_are_right(self):
        folder = os.path.dirname(RULES)
        for args in (["check", "rules", RULES],
                     ["check", "config", "--syntax-only", os.path.join(folder, "prometheus.yml")]):
            status, output = promtool(*args)
            self.assertEqual(status, 0, output)

    def test_all_is_well_and_nothing_fires(self):
        self.assertEqual(self.judge(scene({}, [(m, []) for m in (1, 60, MINUTES)]))[0], 0)

    def test_each_trouble_has_its_alert_and_no_other(self):
        with open(RULES, encoding="utf-8") as f:
            alerts = re.findall(r"- alert: (\w+)", f.read())
        self.assertEqual(set(alerts), set(TROUBLES))
        scenes = []
        for alert, (changes, minutes, labels) in TROUBLES.items():
            fires = [{"alertname": alert, **labels}]
            scenes.append(scene(changes, [(minutes - 1, []), (minutes, fires)]))
        status, output = self.judge(*scenes)
        self.assertEqual(status, 0, output)

    def test_what_to_do_is_reported_in_both_languages(self):
        with open(RULES, encoding="utf-8") as f:
            alerts = f.read().split("- alert: ")[1:]
        for alert in alerts:
            with self.subTest(alert=alert.split()[0]):
                self.assertEqual(re.findall(r'^ {10}(\w+): (?:".+"|>-\n {12}\S.*)$', alert, re.M),
                                 ["summary", "action", "summary_zh", "action_zh"])
                self.assertRegex(alert, r"severity: (critical|warning)}")
