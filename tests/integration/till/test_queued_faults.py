"""Whichever daemon dies wherever on a queued order's way, the order is booked once or listed, and no card is overdrawn.

Each round queues orders offline and then connects the store, with one fault point armed. TRIB_QUEUED_ORDERS says how
many orders there are in all."""

import collections
import contextlib
import http.client
import os
import random

import pytest

from harness import ChainError, wait_until
from queue_case import PIN, QueueCase

QUEUING = ["store.order_queued", "store.before_commit", "store.after_commit", "store.after_release"]
SENDING = ["store.queued_sent", "store.down_before_commit", "store.down_after_commit", "store.before_append",
           "store.mid_append", "store.after_append", "store.before_commit", "store.after_commit", "store.after_release",
           "relay.before_commit", "relay.after_commit", "relay.before_forward",
           "hq.before_copy", "hq.before_commit", "hq.after_commit"]
ROUNDS = [(point, True) for point in QUEUING] + [(point, False) for point in SENDING]
ORDERS = int(os.environ.get("TRIB_QUEUED_ORDERS", 3 * len(ROUNDS)))
AMOUNT = 1000


@pytest.mark.extended
@pytest.mark.race
class Faults(QueueCase):
    def arm(self, point, passes):
        """Restart the point's daemon so that it dies there; returns it."""
        node = {"store": self.host, "relay": self.chain.relay(1), "hq": self.chain.hq()}[point.split(".")[0]]
        self.chain.kill(node)
        with self.chain.fault(f"{point}:{passes}"), contextlib.suppress(ChainError):
            self.chain.start(node)  # a job of HQ may pass the point before HQ is ready
        return node

    def revive(self, node):
        wait_until(lambda: self.chain.process(node["name"]).pid is None, 300, "the daemon dies, which")
        self.chain.start(node)

    def queue_all(self, orders):
        """Queue them as a till does, which repeats a request without an answer. Returns how often the agent died."""
        deaths = 0
        for number, card in orders.items():
            request = {"order_no": number, "headers": {"Idempotency-Key": number}, "pin": PIN}
            try:
                self.queue(self.host, card, AMOUNT, **request)
            except (OSError, http.client.HTTPException):
                deaths += 1
                self.revive(self.host)
                self.queue(self.host, card, AMOUNT, **request)
        return deaths

    def new_orders(self, count, is_short):
        """({order number: card}, {card: its balance}). The first card has a PIN, and may lack one fen."""
        orders, paid = {}, {}
        while len(orders) < count:
            n, is_first = min(count - len(orders), 15), not orders
            balance = n * AMOUNT - (is_first and is_short)
            card = self.booked_card(balance, **({"pin": PIN} if is_first else {}))
            paid[card] = balance
            orders.update({f"{card}-{i}": card for i in range(n)})
        return orders, paid

    def play(self, orders, point, is_queuing, passes):
        print(f"{point}:{passes}")
        self.cut(self.host)
        if is_queuing:
            self.arm(point, passes)
        self.assertEqual(self.queue_all(orders), is_queuing)
        node = None if is_queuing else self.arm(point, passes)
        self.chain.heal(self.host)
        if node:
            self.revive(node)
        self.wait_sent()

    def test_each_order_is_booked_once_or_listed_and_no_card_is_overdrawn(self):
        self.set_limit(self.host, 1000000 + ORDERS * AMOUNT)
        self.chain.lift_limit()
        orders, paid, listed, chance = {}, {}, [], random.Random(ORDERS)

        for i, (point, is_queuing) in enumerate(ROUNDS):
            new, balances = self.new_orders(len(range(i, ORDERS, len(ROUNDS))), is_short=i % 4 == 0)
            self.play(new, point, is_queuing, chance.randint(2, max(2, len(new) // 2)))
            orders.update(new)
            paid.update(balances)
            for order in self.listed(self.host)["orders"]:  # each later round would wait for its retry
                listed.append(order)
                self.cancel(self.host, order)

        booked = [row[0] for row in self.chain.sql(
            f"SELECT order_no FROM book.journal_entry WHERE store = '{self.code}' AND kind = 'sale'")]
        sold = collections.Counter(orders[number] for number in booked)
        print(f"{len(orders)} orders, {len(ROUNDS)} kills: {len(booked)} booked, {len(listed)} listed")
        self.assertEqual(sorted(booked + [x["order_no"] for x in listed]), sorted(orders))
        self.assertEqual({card: (sold[card], self.of_card(card)) for card in paid},
                         {card: divmod(balance, AMOUNT) for card, balance in paid.items()}, listed)
        self.prove()
