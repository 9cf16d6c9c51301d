"""On a bad line, waiting entries get through, and a till's request overtakes them.

tests/bench/run lines measures the same in full size."""

import unittest

import pytest

from harness import Chain, wait_until
from slow_line import BUSY, Line, SlowLine

LINES = 336  # of a receipt that is nearly as large as a till may send
LOTS = 512  # that pay for it; with them its entry is nearly as large as any may be


@pytest.mark.extended
@pytest.mark.without_refills("a store must spend a whole balance without asking HQ over its slow line")
class Lines(unittest.TestCase):
    """One chain; each test makes another of its lines bad."""

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=4, regions=2))

    def check(self, where, line, waiting):
        """Sell for another store's money as soon as the line is there. The sale succeeds long before
        all that waited is booked, and that is booked in the end."""
        slow = SlowLine(self.chain, where, line)
        slow.fill(waiting)
        end = slow.connect()
        slow.sell(0)
        self.assertLess(slow.booked_seq(), end - waiting // 4)
        wait_until(lambda: slow.booked_seq() >= end, 180, "all that waited is booked, which")
        self.assertTrue(self.chain.is_online(self.chain.store(BUSY)))
        slow.heal()

    def test_a_slow_line(self):
        self.check("store", Line(64, 15, 0), 200)

    def test_a_backlog(self):
        self.check("store", Line(1000, 15, 0), 3000)

    def test_a_far_line_that_loses_packets(self):
        self.check("store", Line(1000, 150, 2), 2000)

    def test_a_region_s_line(self):
        self.check("region", Line(1000, 15, 0), 3000)

    def test_an_entry_may_take_longer_than_a_silence(self):
        """Its 62 to 64 KiB take 24 s. After 20 s without a byte the relay would end the link."""
        slow = SlowLine(self.chain, "store", Line(22, 15, 0))
        lane = slow.lane(BUSY)
        self.assertEqual(lane.post("/v1/cards", {"card_no": "large"}).status, 201)
        for i in range(LOTS):
            self.assertEqual(lane.post("/v1/top-ups", {"order_no": f"large-{i}", "card_no": "large",
                                                       "paid": 150, "tender": "cash"}).status, 201)
        self.chain.wait_booked()
        self.chain.cut(slow.link)
        lines = [{"sku": f"{i:064}", "category": "c" * 64, "qty": 1000, "amount": 1}
                 for i in range(LINES)]
        lines[0]["amount"] += 150 * LOTS - LINES
        answer = lane.post("/v1/sales", {"order_no": "large", "card_no": "large", "lines": lines})
        self.assertEqual(answer.status, 201, answer)
        end = slow.connect()
        wait_until(lambda: slow.booked_seq() >= end, 120, "the entry is booked, which")
        self.assertGreater(int(self.chain.sql(
            "SELECT max(length(bytes)) FROM trib.entry WHERE store > 0")[0][0]), 62 * 1024)
        slow.heal()
