"""Value that nobody uses for half a year returns to HQ."""

import unittest
from unittest import mock

import pytest

from clock_host import ahead
from harness import Chain, wait_until
from tills import Card, Lane

IDLE_DAYS = 180  # unless the rules of an account type say otherwise


@pytest.mark.slow
class Idle(unittest.TestCase):
    """All machines are switched off, and on again days later."""

    @classmethod
    def setUpClass(cls):
        cls.chain = Chain(stores=2)
        cls.chain.__enter__()
        cls.addClassCleanup(cls.chain.__exit__, None, None, None)

    def lane(self, code):
        store = self.chain.store(code)
        lane = Lane(store["url"], store["token"])
        self.addCleanup(lane.close)
        return lane

    def pass_days(self, days):
        """Restart all daemons with a clock that is so many days after today."""
        nodes = [*self.chain.stores(), self.chain.relay(1), self.chain.hq()]
        for node in nodes:
            self.chain.kill(node)
        with mock.patch.dict("os.environ", ahead(days)):
            for node in reversed(nodes):
                self.chain.start(node)
        wait_until(lambda: all(map(self.chain.is_online, self.chain.stores())), 60,
                   "all are online, which")

    def held(self):
        """{(card, node): (value, points)} in the books."""
        return {(card, node): (int(value), int(points)) for card, node, value, points in
                self.chain.sql_by_card(
                    "SELECT card, node, sum((principal + bonus) * (unit = 'value')::int), "
                    "sum(principal * (unit = 'points')::int) FROM book.holding "
                    "JOIN book.card USING (account) GROUP BY card, node "
                    "HAVING sum(principal + bonus) > 0")}

    def test_what_lies_idle_goes_to_hq_and_is_spent_anywhere(self):
        cards = {name: Card(self.lane("0101"), name) for name in ("busy", "idle")}
        for card in cards.values():
            card.top_up(9000)
            card.sell(1000)
        self.chain.wait_booked()
        at_home = {("busy", "0101"): (8000, 10), ("idle", "0101"): (8000, 10)}
        self.assertEqual(self.held(), at_home)

        self.pass_days(IDLE_DAYS - 10)
        cards["busy"].lane = self.lane("0101")
        cards["busy"].sell(1000)
        self.chain.wait_booked()
        self.assertEqual(self.held(), {**at_home, ("busy", "0101"): (7000, 20)})

        self.pass_days(IDLE_DAYS + 5)
        wait_until(lambda: self.held() == {("busy", "0101"): (7000, 20), ("idle", "HQ"): (8000, 10)},
                   30, "the idle card's value and points are HQ's, which")
        sale = self.lane("0102").post("/v1/sales", {"order_no": "S1", "card_no": "idle",
                                                    "amount": 8000})
        self.assertEqual((sale.status, sale.body["balance"]["points"]), (201, 90), sale)
        self.chain.wait_booked()
        status, output = self.chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)
