"""What a store says of HQ, and HQ of a store, when the link between the relay and HQ was down."""

import unittest

import pytest

from clock_chain import ClockChain
from clock_host import FAKETIME
from harness import http, wait_until


class AgingChain(ClockChain):
    """Moving a relay's clock moves its monotonic clock too, so that for the relay this time has passed."""

    def _moved(self, name):
        return [word for word in super()._moved(name)
                if not (name.startswith("relay") and word.startswith("FAKETIME_DONT_FAKE_MONOTONIC"))]

    def _start_postgres(self):
        return super(ClockChain, self)._start_postgres()


@unittest.skipUnless(FAKETIME, "libfaketime is not installed")
@pytest.mark.slow
class LinkStates(unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(AgingChain(stores=2, regions=1))

    def wait_states(self, store, *expected):
        def states():
            health = self.chain.health(store)
            return health["uplink"]["state"], health["hq"]
        wait_until(lambda: states() == expected, what=f"uplink and hq are {expected}, which")

    def test_a_store_says_whether_it_reaches_hq(self):
        store, relay = self.chain.store("0101"), self.chain.relay(1)
        self.wait_states(store, "online", "online")

        self.chain.cut(relay, "reset")
        self.wait_states(store, "online", "offline")
        self.chain.heal(relay)
        self.wait_states(store, "online", "online")
        with self.chain.offline(store):
            self.wait_states(store, "offline", "offline")

    def test_a_store_that_went_offline_while_hq_was_down_is_not_shown_online(self):
        store, relay, hq = self.chain.store("0102"), self.chain.relay(1), self.chain.hq()

        def health_at():
            stores = http(f"{relay['url']}/v1/health", "GET", relay["token"], None, None, 30)[2]["stores"]
            return next(x["health_at"] for x in stores if x["store"] == "0102")

        def shown():
            return next(x for x in self.chain.tribctl("store", "list") if x["store"] == "0102")
        self.chain.wait_at_rest(store)  # its first report makes its row
        self.chain.kill(hq)
        self.chain.sql("UPDATE trib.reported_status SET is_reporting = false, last_seen = '2020-06-01'")
        self.chain.kill(store)
        before = health_at()
        self.chain.start(store)  # it sends its health at once
        wait_until(lambda: health_at() != before, what="the relay has a health that HQ lacks, which")
        self.chain.kill(store)
        self.chain.set_clock(relay["name"], 45)

        self.chain.start(hq)

        wait_until(lambda: not shown()["last_seen"].startswith("2020-"), what="HQ has that health, which")
        self.assertEqual(shown()["state"], "offline")
        findings = http(f"{hq['url']}/v1/doctor", token=hq["token"])[2]["findings"]
        self.assertIn(("store_offline", "0102"), [(f["code"], f.get("store")) for f in findings])
