"""Busy lanes leave the other lanes their share of the slots in which orders wait for HQ."""

import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

import pytest

from harness import Chain
from tills import Card, Lane

WAIT_MS = 5000


@pytest.mark.slow
class Shares(unittest.TestCase):
    """Three stores. Each has a card whose money another store wants; one of them is offline."""

    @classmethod
    def setUpClass(cls):
        cls.chain = Chain(stores=3, online_wait_ms=WAIT_MS)
        cls.chain.__enter__()
        cls.addClassCleanup(cls.chain.__exit__, None, None, None)

    def lane(self, code, number=1):
        """A till of the store; a new number pairs a new lane."""
        store = self.chain.store(code)
        token = store["token"]
        if number > 1:
            made = self.chain.tribctl("lane", "pair", "--lane", str(number), node=store)
            answer = Lane(store["url"], "").post("/v1/pair", {"code": made["code"]})
            token = answer.body["token"]
        lane = Lane(store["url"], token)
        self.addCleanup(lane.close)
        return lane

    def test_two_busy_lanes_do_not_stop_a_third_s_sale_with_another_store_s_money(self):
        far, near = Card(self.lane("0102"), "60020001"), Card(self.lane("0103"), "60030001")
        far.top_up(10000)  # too little for a reserve
        near.top_up(100000)
        self.chain.wait_booked()
        busy = [self.lane("0101", number).token for number in (2, 3)]
        third = self.lane("0101", 4)
        is_full = threading.Event()

        def sell(n):
            """A sale that can't get its money. It is refused at once if no more orders can wait."""
            lane = Lane(self.chain.store("0101")["url"], busy[n % 2])
            answer = lane.post("/v1/sales", {"order_no": f"B{n}", "card_no": far.no, "amount": 100})
            lane.close()
            is_full.set()
            return answer.status

        self.chain.cut(self.chain.store("0102"))
        try:
            with ThreadPoolExecutor(300) as pool:
                sales = pool.map(sell, range(300))
                self.assertTrue(is_full.wait(30))
                answer = third.post("/v1/sales",
                                    {"order_no": "T", "card_no": near.no, "amount": 100})
                self.assertLessEqual(set(sales), {404, 422})  # 404: the card was never here
        finally:
            self.chain.heal(self.chain.store("0102"))
        self.assertEqual(answer.status, 201, answer)
