"""The certificate on the store's network stays valid while the years pass and nobody restarts the host."""

import datetime
import hashlib
import http.client
import unittest

from clock_host import HAS_FAKETIME, ClockHost
from harness import wait_until
from listeners import address_of, tls_context


@unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
class Certificate(unittest.TestCase):
    """The store has no entries, so it believes any clock after its enrolment."""

    def setUp(self):
        self.store = ClockHost("lan_listen = 127.0.0.1:0\n")
        self.addCleanup(self.store.close)

    def connect(self):
        """Returns a connection, and the hash of the certificate that it was shown."""
        endpoint = http.client.HTTPSConnection(*address_of(self.store.endpoints["https"]), timeout=20,
                                               context=tls_context())
        self.addCleanup(endpoint.close)
        self.assert_served(endpoint)
        return endpoint, hashlib.sha256(endpoint.sock.getpeercert(True)).digest().hex(":")

    def assert_served(self, endpoint):
        endpoint.request("GET", "/v1/health", headers={"Authorization": f"Bearer {self.store.token}"})
        answer = endpoint.getresponse()
        self.assertEqual(answer.status, 200, answer.read())

    def pairing(self):
        return self.store.manage("POST", "/v1/lanes/pair", {"lane": 2})[2]

    def findings(self):
        return [(f["code"], f["state"]) for f in self.store.manage("GET", "/v1/doctor")[2]["findings"]
                if f["check"] == "lan"]

    def test_its_successor_is_shown_without_a_restart(self):
        pin = self.pairing()["tls_pin"]
        for n in (1, 2):
            kept, before = self.connect()
            self.store.set_clock(f"+{3640 * n}d")
            wait_until(lambda: self.findings() == [("lan_ok", "ok")], 30,
                       "the successor is made, which")
            reported, (_, shown) = self.pairing(), self.connect()
            self.assertNotEqual(shown, before)
            self.assertEqual((reported["tls_pin"], reported["tls_fingerprint"]), (pin, shown))
            self.assert_served(kept)
        self.assertEqual(self.store.stop(), 0)
        self.store.start()
        self.assertEqual(self.connect()[1], shown)

    def test_one_that_has_not_begun_is_a_finding(self):
        self.store.set_time((datetime.date(2025, 6, 1) - self.store.today).days, "12:00")
        self.assertEqual(self.findings(), [("lan_not_begun", "problem")])
        self.store.set_clock("+0")
        self.assertEqual(self.findings(), [("lan_ok", "ok")])
