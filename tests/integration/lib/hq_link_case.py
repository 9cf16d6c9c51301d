"""Helpers for tests that connect to HQ as a relay, or lock its tables."""

import base64
import os
import subprocess
import time

import zmq.utils.z85

import wire
from harness import wait_until
from wire import PROTOCOL, blake2b, envelope, messages


def now_ms():
    """Wall time in ms."""
    return int(time.time() * 1000)


class Relay:
    """The link of a relay to HQ, with the keys of a trib-relay that is down."""

    def __init__(self, chain, node):
        data = node["data"]
        self.sign_key, self.curve = wire.read_node_keys(f"{data}/node.keys")
        with open(f"{data}/certificate.bin", "rb") as f:
            self.certificate = messages().Signed.FromString(f.read())
        with open(f"{data}/hq.curve", "rb") as f:
            hq_curve = zmq.utils.z85.encode(f.read())
        self.region = node["region"]
        self.chain_id = messages().Certificate.FromString(self.certificate.payload).chain
        self.hq = wire.Dealer(chain.hq()["endpoints"]["listen"], hq_curve, self.curve)
        self.expect = self.hq.expect

    def send(self, **body):
        """Send a message to HQ."""
        self.hq.send(envelope(**body))

    def hello(self, software="test", window=64 << 20, **more):
        """Say hello, and wait for HQ's welcome; earlier messages are dropped."""
        hello = messages().HelloPayload(
            chain=self.chain_id, region=self.region, protocol_min=PROTOCOL, protocol_max=PROTOCOL,
            software=software, clock_ms=now_ms(), listen_endpoint="tcp://127.0.0.1:1",
            enroll_endpoint="tcp://127.0.0.1:2", **more)
        self.send(hello=messages().Hello(hello=self.sign_key.sign("trib.hello.v1", hello),
                                         certificate=self.certificate, window_bytes=window))
        return self.expect("welcome", 10)

    def heartbeat(self, *health):
        """Send these reports, and wait until HQ has read them."""
        self.send(heartbeat=messages().Heartbeat(clock_ms=now_ms(), health=health))
        self.expect("heartbeat")

    def expect_roster(self, where=lambda r: True, timeout=10):
        """Wait for the next roster for which where(roster) is true."""
        until = time.monotonic() + timeout
        while True:
            body = self.expect("roster", max(0.01, until - time.monotonic()))
            roster = messages().Roster.FromString(body.payload)
            if where(roster):
                return roster


def enroll(code):
    """A new host's request under a code, as a relay passes it on."""
    secret = base64.b32decode(code.replace("-", ""))[10:]
    request = messages().EnrollRequest(
        sign_key=wire.SignKey().public, curve_key=wire.CurveKey().public, nonce=os.urandom(24),
        software="test", code_id=blake2b(b"trib.code-id.v1", 8, secret)).SerializeToString()
    return messages().Enroll(request=request, ticket=1,
                             mac=blake2b(b"trib.enroll.v1\0" + request, 32, secret))


class Lock:
    """Locks a table inside the `with`, so that HQ has to wait when it uses the table. In
    "exclusive" mode HQ waits only when it writes."""

    def __init__(self, chain, table="down_log", mode="access exclusive"):
        self.chain = chain
        self.table = table
        self.mode = mode
        self.psql = None

    def __enter__(self):
        self.psql = subprocess.Popen(
            ["psql", "-XAtq", "-d", self.chain.hq()["postgres"]], text=True,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.psql.stdin.write(f"begin; lock table trib.{self.table} in {self.mode} mode;"
                              " select 'held';\n")
        self.psql.stdin.flush()
        if self.psql.stdout.readline().strip() != "held":
            raise AssertionError("no lock")
        return self

    def __exit__(self, *_):
        self.psql.communicate("rollback;\n", timeout=10)

    def wait_for(self, name="trib-hq reads"):
        """Wait until HQ waits for a lock on this connection; returns its backend's process id."""
        return wait_until(lambda: self.chain.sql(
            f"select pid from pg_stat_activity where application_name = '{name}'"
            " and wait_event_type = 'Lock'"), 5, "HQ waits for the lock, which")[0][0]
