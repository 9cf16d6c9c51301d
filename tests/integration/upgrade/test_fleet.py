"""Stores and relays are upgraded ring by ring, from `tribctl fleet upgrade` to the request file, and back.

The daemons are real, and TRIB_FAKE_VERSION makes them run as 0.0.1. The tests take the part of trib-upgrade: they read
the request and write the status. tests/unit/common/io/test_upgrade_request.c shows the rarer orders of events.
"""

import datetime
import os
import pathlib
import subprocess
import unittest.mock

import pytest

from clock_host import CHINA
from harness import wait_until
from hq_case import WHY, HqCase
from prometheus import Metrics

REASON = ("--reason", "a test")
HOUR_MS = 3600 * 1000


class FleetCase(HqCase):
    staff = {"zhao": "operations", "qian": "operations"}

    def setUp(self):
        self.expect(200, "zhao", "POST fleet/stop", {})
        self.expect(200, "zhao", "POST fleet/move", {"ring": 1, "stores": ["0101", "0201"], "relays": [1, 2], **WHY})

    def fleet(self, *args, status=0):
        return self.tribctl("zhao", "fleet", *args, status=status)

    def approve(self, proposal):
        return self.tribctl("qian", "proposal", "approve", proposal["id"])

    def upgrade(self, version, ring):
        self.approve(self.fleet("upgrade", version, "--ring", ring, *REASON))

    def host(self, name):
        return next(host for host in self.expect(200, "zhao", "GET fleet/hosts")["items"] if host["host"] == name)

    def targets(self):
        return {ring["ring"]: ring["target"] for ring in self.expect(200, "zhao", "GET fleet")["rings"]}


@pytest.mark.slow
class Approval(FleetCase):
    def test_a_bad_upgrade_is_refused_before_it_is_proposed(self):
        own = self.fleet("status")["hq_version"]

        for version in ("1", "0.0", "0.0.1.2", "v0.0.1", "0.0.1+deb12", "0.0.01", "0.0.1; reboot", "0.0.1234567"):
            self.expect("version_malformed", "zhao", "POST fleet/upgrade", {"version": version, "ring": 1, **WHY})
        self.assertIn(f"HQ runs version {own}", self.fleet("upgrade", "999.0.0", "--ring", 1, *REASON, status=1))
        self.assertIn("Ring 7 has no hosts", self.fleet("upgrade", own, "--ring", 7, *REASON, status=1))
        self.assertEqual(self.tribctl("zhao", "proposal", "list"), [])

    def test_a_ring_gets_its_target_only_when_another_user_approves(self):
        proposal = self.fleet("upgrade", "0.0.2", "--ring", 1, *REASON)
        self.expect("own_proposal", "zhao", f"POST proposals/{proposal['id']}/approve", {})
        before = self.targets()

        self.expect(200, "qian", f"POST proposals/{proposal['id']}/approve", {})

        self.assertEqual((proposal["version"], proposal["hosts"]), ("0.0.2", 4))
        self.assertEqual((before, self.targets()), ({1: None}, {1: "0.0.2"}))

    def test_a_move_into_a_ring_with_a_target_or_a_proposed_one_needs_approval(self):
        self.assertEqual(self.fleet("move", "--ring", 0, "--relays", 1, *REASON), {"ring": 0, "hosts": 1})
        upgrade = self.fleet("upgrade", "0.0.2", "--ring", 0, *REASON)
        early = self.expect(202, "zhao", "POST fleet/move", {"ring": 0, "stores": ["0201"], **WHY})
        self.expect(200, "zhao", f"POST proposals/{early['id']}/reject", {})
        self.approve(upgrade)

        move = self.fleet("move", "--ring", 0, "--stores", "0101,0201", *REASON)
        before = self.host("0101")
        self.approve(move)

        self.assertEqual((move["version"], move["stores"]), ("0.0.2", ["0101", "0201"]))
        self.assertEqual((before["ring"], before["target"]), (1, None))
        self.assertEqual([host["host"] for host in self.fleet("status", "--ring", 0)["hosts"]],
                         ["relay-1", "0101", "0201"])

    def test_an_approval_covers_only_the_hosts_that_were_shown_or_moved_with_approval(self):
        self.fleet("move", "--ring", 0, "--relays", 1, *REASON)
        raced = self.fleet("upgrade", "0.0.2", "--ring", 0, *REASON)
        # A move that is sent together with the proposal runs after the count, and before the proposal is stored.
        self.chain.sql("""SELECT trib.move_hosts('{"ring": 0, "stores": ["0101"]}')""")

        ended = self.expect(200, "qian", f"POST proposals/{raced['id']}/approve", {})
        before = self.targets()
        repeated = self.fleet("upgrade", "0.0.2", "--ring", 0, *REASON)
        self.approve(self.fleet("move", "--ring", 0, "--stores", "0201", *REASON))
        self.approve(repeated)

        self.assertIn("ring_has_grown", str(ended))
        self.assertEqual((before[0], self.targets()[0]), (None, "0.0.2"))

    def test_an_unknown_host_moves_nobody(self):
        said = self.fleet("move", "--ring", 3, "--stores", "0101,0999", *REASON, status=1)

        self.assertIn("no store or relay 0999", said)
        self.assertEqual(self.host("0101")["ring"], 1)

    def test_a_stop_needs_no_approval_and_ends_waiting_proposals(self):
        self.fleet("move", "--ring", 2, "--stores", "0201", *REASON)
        self.upgrade("0.0.2", 1)
        waiting = self.fleet("upgrade", "0.0.2", "--ring", 2, *REASON)

        self.assertEqual(self.fleet("stop"), {"stopped_rings": 1})

        self.expect("already_decided", "qian", f"POST proposals/{waiting['id']}/approve", {})
        self.assertEqual(self.targets(), {1: None, 2: None})
        self.assertEqual(self.fleet("status")["stop"]["user"], "zhao")

    def test_pages_have_each_host_once(self):
        first = self.expect(200, "zhao", "GET fleet/hosts?limit=3")
        second = self.expect(200, "zhao", f"GET fleet/hosts?limit=3&cursor={first['next']}")

        self.assertEqual([host["host"] for host in first["items"] + second["items"]],
                         ["relay-1", "relay-2", "0101", "0201"])


@pytest.mark.extended
class Hosts(FleetCase):
    def run_as(self, node, version):
        with unittest.mock.patch.dict(os.environ, TRIB_FAKE_VERSION=version):
            self.chain.restart_with(node, f"upgrade_status = {node['data']}/status")

    def write_status(self, node, state, at, reason=None):
        lines = f"state={state}\nversion=0.0.2\nprevious=0.0.1\nat={at}\n" + (f"reason={reason}\n" if reason else "")
        pathlib.Path(node["data"], "new").write_text(lines, "ascii")
        os.rename(f"{node['data']}/new", f"{node['data']}/status")

    def request(self, node):
        try:
            return pathlib.Path(node["data"], "upgrade-request").read_text("ascii")
        except FileNotFoundError:
            return None

    def wait_state(self, name, state):
        wait_until(lambda: self.host(name)["state"] == state, what=f"{name} to be {state}", every=0.2)

    def findings(self):
        return {finding["code"]: finding for finding in self.expect(200, "zhao", "GET doctor")["findings"]}

    def status_notes(self):
        return subprocess.run([self.chain.program("tribctl"), "--hq", self.chain.hq()["url"], "-o", "table", "fleet",
                               "status"], env={"TRIB_TOKEN": self.tokens["zhao"]}, capture_output=True, text=True,
                              check=True).stderr

    def set_cutoff(self, code, minutes_ago):
        at = datetime.datetime.now(CHINA) - datetime.timedelta(minutes=minutes_ago)
        self.tribctl("zhao", "store", "set", code, "--cutoff", f"{at:%H:%M}", *REASON)

    def backdate_arrival(self, node):
        """Restart the store as if its target had arrived an hour earlier."""
        state = pathlib.Path(node["data"], "upgrade-state")
        target, arrived_ms, *rest = state.read_text("ascii").split()
        state.write_text(" ".join([target, str(int(arrived_ms) - HOUR_MS), *rest]), "ascii")
        self.run_as(node, "0.0.1")

    def test_a_relay_asks_at_once_and_stops_asking_after_a_stop(self):
        relay = self.chain.relay(2)
        self.run_as(relay, "0.0.1")

        self.upgrade("0.0.2", 1)
        self.assertEqual(wait_until(lambda: self.request(relay)), "0.0.2\n")
        self.fleet("stop")

        wait_until(lambda: self.request(relay) is None)
        self.assertIsNone(self.request(self.chain.relay(1)), "it runs a later version")

    def test_hq_signs_no_target_above_its_own_version(self):
        relay = self.chain.relay(2)
        self.run_as(relay, "0.0.1")
        self.upgrade("0.0.2", 1)
        wait_until(lambda: self.request(relay))

        self.chain.sql("UPDATE trib.upgrade SET version = '999.0.0'")
        self.fleet("move", "--ring", 2, "--relays", 1, *REASON)  # HQ builds the directories again

        wait_until(lambda: self.request(relay) is None)

    def test_hq_withdraws_a_target_that_its_database_has_lost(self):
        state = pathlib.Path(self.chain.store("0101")["data"], "upgrade-state")
        self.upgrade("0.0.2", 1)
        (upgrade,), = self.chain.sql("SELECT id FROM trib.ring_target")
        wait_until(lambda: state.exists() and state.read_text("ascii").split()[0] == str(upgrade))

        self.chain.kill(self.chain.hq())
        self.chain.sql("DELETE FROM trib.upgrade; UPDATE trib.incarnation SET announced_upgrade = NULL")
        self.chain.start(self.chain.hq())

        wait_until(lambda: state.read_text("ascii").split()[0] == "0")

    def test_an_upgrade_of_an_earlier_epoch_is_stopped(self):
        self.upgrade("0.0.2", 1)

        self.chain.sql("UPDATE trib.upgrade SET hq_epoch = hq_epoch - 1")
        self.fleet("move", "--ring", 2, "--relays", 1, *REASON)  # this wakes the job, as a recovery does

        wait_until(lambda: self.targets()[1] is None)
        self.assertEqual(self.fleet("status")["stop"]["cause"], "restore")

    def test_a_failure_stops_all_rings_but_not_the_next_upgrade(self):
        first, second, relay = self.chain.store("0101"), self.chain.store("0201"), self.chain.relay(2)
        self.fleet("move", "--ring", 0, "--stores", "0101", *REASON)
        self.set_cutoff("0101", 120)
        for node in (relay, first, second):
            self.run_as(node, "0.0.1")

        # A store waits for its cut-off.
        self.upgrade("0.0.2", 0)
        self.upgrade("0.0.2", 1)
        self.wait_state("0101", "scheduled")
        self.wait_state("0201", "scheduled")
        self.backdate_arrival(second)
        self.set_cutoff("0201", 30)
        self.backdate_arrival(first)
        wait_until(lambda: self.request(second))
        self.assertIsNone(self.request(first))
        self.set_cutoff("0101", 30)
        self.assertEqual(wait_until(lambda: self.request(first)), "0.0.2\n")

        # A version that the repository lacks is shown, and stops nothing.
        self.write_status(relay, "failed", 100, "not_in_repository")
        self.wait_state("relay-2", "retrying")
        self.assertEqual(self.host("relay-2")["failure"], "not_in_repository")
        self.assertIn("lacks version 0.0.2, or the installed 0.0.1", self.status_notes())
        wait_until(lambda: "upgrade_retrying" in self.findings())
        self.assertEqual(self.targets(), {0: "0.0.2", 1: "0.0.2"})

        # A crash stops all rings. An offline store learns of that when it is back.
        with self.chain.offline(second):
            self.write_status(first, "failed", 100, "crashed")
            self.wait_state("0101", "failed")
            wait_until(lambda: self.request(relay) is None)
            self.assertEqual((self.request(first), self.request(second)), (None, "0.0.2\n"))
        wait_until(lambda: self.request(second) is None)
        stop = self.fleet("status")["stop"]
        self.assertEqual((stop["host"], stop["version"], stop["failure"]), ("0101", "0.0.2", "crashed"))
        self.assertEqual(self.targets(), {0: None, 1: None})
        self.assertIn("upgrade_stopped", self.findings())
        self.assertIn('tributary_hq_upgrade_hosts{state="failed"} 1', Metrics(self.chain.hq()["url"]).text)

        # The store still reports its old failure, also to an HQ that has restarted.
        self.upgrade("0.0.2", 0)
        self.chain.restart_with(self.chain.hq(), "dual_approval = yes")
        self.wait_state("0101", "scheduled")
        self.backdate_arrival(first)
        wait_until(lambda: self.request(first))
        self.write_status(first, "confirmed", 200)
        self.run_as(first, "0.0.2")
        self.wait_state("0101", "upgraded")
        self.assertEqual((self.request(first), self.targets()), (None, {0: "0.0.2", 1: None}))
