"""HQ's tables grow with the chain. The test plays relays and hosts, which enrol and book at a real trib-hq.

With TRIB_INCARNATIONS=40000, so many do, and the test prints what each step has cost."""

import contextlib
import json
import os
import time
import unittest

import pytest

from harness import Chain, wait_until
from large_chain import LargeChain

INCARNATIONS = int(os.environ.get("TRIB_INCARNATIONS", "300"))
PER_REGION = min(500, INCARNATIONS // 2)
LIMIT_S = 300 + INCARNATIONS // 10


@pytest.mark.extended
class ManyIncarnations(unittest.TestCase):

    def cpu_seconds(self):
        with open(f"/proc/{self.chain.process('hq').pid}/stat", encoding="ascii") as f:
            return sum(map(int, f.read().rpartition(")")[2].split()[11:13])) / os.sysconf("SC_CLK_TCK")

    @contextlib.contextmanager
    def measured(self, step):
        cpu, began = self.cpu_seconds(), time.monotonic()
        yield
        print(f"{step}: {time.monotonic() - began:.1f} s, CPU of trib-hq {self.cpu_seconds() - cpu:.2f} s", flush=True)

    def add_stores(self, large, relays, prefix, n):
        """Add n stores to each relay's region, and book their journals."""
        with self.measured(f"codes for {n * len(relays)} stores"):
            codes = {r: large.issue_codes(r, [f"{prefix}{r.region}_{i}" for i in range(n)]) for r in relays}
        with self.measured("enrolment"):
            hosts = large.enrol(codes)
        with self.measured("booking"):
            large.book(hosts)

    @pytest.mark.timeout(LIMIT_S)
    def test_they_enrol_book_and_are_proved(self):
        with Chain(stores=1, regions=1) as self.chain, contextlib.closing(LargeChain(self.chain)) as large:
            chain = self.chain
            relays = [large.add_relay(2 + i) for i in range(INCARNATIONS // PER_REGION)]

            self.add_stores(large, relays, "A", PER_REGION // 2)
            self.add_stores(large, relays, "B", PER_REGION // 2)
            with self.measured("a new host"):
                code = chain.tribctl("store", "replace", "A2_0", "--yes", "--stolen", "--reason", "test")["code"]
                large.book(large.enrol({relays[0]: [code]}))
            with self.measured("doctor"):
                findings = chain.tribctl("doctor", statuses=(0, 1))
            chain.kill(chain.hq())
            chain.start(chain.hq())
            print(f"start: CPU of trib-hq {self.cpu_seconds():.2f} s")
            wait_until(lambda: chain.is_online(chain.store("0101")), 60, "the real store is online, which")
            with self.measured("proof"):
                status, output = chain.tribctl_status("-o", "json", "books", "check", "--full", timeout=LIMIT_S)

            self.assertEqual(status, 0, output)
            proof, hosts = json.loads(output), INCARNATIONS + 1
            print(proof)
            self.assertEqual(proof["differences"], [])
            self.assertGreater(proof["entries"], 3 * hosts)
            self.assertEqual(chain.sql("SELECT count(*) FROM trib.incarnation JOIN trib.store USING (store)"
                                       " WHERE region > 1 AND booked_seq = 3"), [[str(hosts)]])
            self.assertEqual(chain.sql("SELECT sum(principal) FROM trib.holding"), [[str(3000 * hosts)]])
            self.assertIn("regions_ok", [f["code"] for f in findings])
            notes = chain.sql("SELECT count(*) FROM trib.down_log WHERE trib.field_of(bytes, 50) IS NOT NULL")
            self.assertEqual(notes, [[str(1 + 32 * len(relays))]], "32 hosts of each region keep the note of the fence")
