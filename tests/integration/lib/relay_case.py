"""A trib-relay of a test's own, between a made-up HQ and two made-up stores."""

import json
import os
import shutil
import signal
import subprocess
import unittest
import urllib.request

import wire
from harness import BUILD, end_daemon, keep_logs, scratch_dir, wait_until
from process import children

RELAY = os.path.join(BUILD, "relay/trib-relay")
REGION = 3


class Relay:
    """A trib-relay process in a folder of its own, enrolled at a made-up HQ."""

    def __init__(self, hq):
        self.hq = hq
        self.dir = scratch_dir()
        self.process = None
        self.log = open(os.path.join(self.dir, "log"), "ab")
        self.config = os.path.join(self.dir, "relay.conf")
        with open(self.config, "w", encoding="ascii") as f:
            f.write("[relay]\ndata_dir = data\nlisten = 127.0.0.1:0\n"
                    "enroll_listen = 127.0.0.1:0\nhttp_listen = 127.0.0.1:0\nlog_level = 7\n"
                    f"hq = {hq.router.endpoint}\n")
        os.mkdir(os.path.join(self.dir, "data"), 0o700)

    def start_enroll(self, code=None):
        """Start `trib-relay enroll`; returns its process."""
        return subprocess.Popen(
            [RELAY, "enroll", "--config", self.config, "--code", code or self.hq.code, "--hq",
             self.hq.enroll.endpoint, "--hq-key", self.hq.curve.z85_public.decode()],
            stdin=subprocess.DEVNULL, stdout=self.log, stderr=subprocess.PIPE, text=True)

    def enroll(self):
        """Enrol the relay at the made-up HQ, and wait until that is done."""
        running = self.start_enroll()
        self.hq.grant(REGION)
        _, errors = running.communicate(timeout=30)
        if running.returncode != 0:
            raise AssertionError(errors)

    def start(self, fault=None, around=list):
        """Start and wait until it serves. around(argv) is the command line that is run."""
        path = self.data("endpoints.json")
        if os.path.exists(path):
            os.remove(path)
        env = {**os.environ, **({"TRIB_FAULT": fault} if fault else {})}
        self.process = subprocess.Popen(around([RELAY, "--config", self.config]), env=env,
                                        stdin=subprocess.DEVNULL, stdout=self.log,
                                        stderr=self.log)
        children.append(self.process)
        wait_until(lambda: os.path.exists(path) or self.process.poll() is not None, 10,
                   "the relay serves, which")

    def stop(self, number=signal.SIGTERM):
        """Stop the process; returns its exit status."""
        if self.process is None:
            return None
        if self.process.poll() is None:
            self.process.send_signal(number)
        status = self.process.wait(20)
        self.process = None
        return status

    def close(self):
        """End the process and remove its folder."""
        if self.process:
            end_daemon(self.process)
        self.log.close()
        keep_logs(self.dir)
        shutil.rmtree(self.dir, ignore_errors=True)

    def data(self, name):
        """Path in the data folder."""
        return os.path.join(self.dir, "data", name)

    @property
    def endpoints(self):
        """endpoints.json"""
        with open(self.data("endpoints.json"), encoding="utf-8") as f:
            return json.load(f)

    def health(self):
        """GET /v1/health"""
        with open(self.data("admin.token"), encoding="ascii") as f:
            token = f.read().strip()
        request = urllib.request.Request(self.endpoints["http"] + "/v1/health",
                                         headers={"Authorization": f"Bearer {token}"})
        with urllib.request.urlopen(request, timeout=5) as answer:
            return json.load(answer)

    def store(self, store):
        """The store's part of the health page."""
        for s in self.health()["stores"]:
            if (s["node"], s["incarnation"]) == (store.node, store.incarnation):
                return s
        return None

    def alarms(self):
        """The kinds of the alarms that are raised now."""
        return {a["kind"] for a in self.health()["alarms"]}

    def print_log(self):
        """Print the end of the relay's log."""
        with open(os.path.join(self.dir, "log"), encoding="utf-8", errors="replace") as f:
            print(f.read()[-6000:], flush=True)


class RelayCase(unittest.TestCase):
    """An enrolled relay that runs; two stores on its roster."""

    def setUp(self):
        self.hq = wire.HQ()
        self.addCleanup(lambda: self.hq.close())
        self.relay = Relay(self.hq)
        self.addCleanup(self.relay.close)
        self.addCleanup(self.print_on_failure)
        self.relay.enroll()
        self.relay.start()
        self.a = wire.Store(self.hq, 101, "0101", REGION)
        self.b = wire.Store(self.hq, 102, "0102", REGION)
        self.addCleanup(self.close_links)
        self.open_hq([self.a, self.b])

    def print_on_failure(self):
        """Print the relay's log if the test failed."""
        outcome = getattr(self, "_outcome", None)
        if outcome is not None and not outcome.success:
            self.relay.print_log()

    def close_links(self):
        """Close the stores' links."""
        for store in (self.a, self.b):
            if store.link is not None:
                store.link.close()

    def open_hq(self, stores):
        """HQ accepts the relay's link and says that nothing of these stores is booked yet."""
        self.hq.welcome()
        self.hq.send_roster(REGION, stores)
        for store in stores:
            self.hq.expect_present(store)
            self.hq.resume(store, 0)

    def lose_hq(self):
        """Close HQ's socket, and wait until the relay has noticed."""
        self.hq.router.close()
        wait_until(lambda: self.relay.health()["uplink"] == "down", 10, "the uplink is down, which")

    def find_hq(self):
        """Open HQ's socket at another address, and write that into the relay's configuration."""
        self.hq.router = wire.Router(self.hq.curve)
        with open(self.relay.config, encoding="ascii") as f:
            lines = [line for line in f if not line.startswith("hq =")]
        with open(self.relay.config, "w", encoding="ascii") as f:
            f.writelines(lines + [f"hq = {self.hq.router.endpoint}\n"])

    def wait_alarm(self, kind):
        """Wait until this alarm is raised."""
        wait_until(lambda: kind in self.relay.alarms(), 5, f"alarm {kind}")
