"""A store's waiting entries go over a bad line, while a till needs money that another store holds.

    with Chain(stores=4, regions=2) as chain:
        bad = SlowLine(chain, "store", Line(64, 30, 0))
        bad.fill(1500)
        figures = bad.drain(300)"""

import collections
import os
import time

from harness import wait_until
from tills import Lane

Line = collections.namedtuple("Line", "kbit delay_ms loss_percent")  # each way; None: perfect

# booked_s: until HQ had booked all that waited, or None; longest_s: of the foreign sales,
# from the till's first try until its success; n_sales: how many there were
Figures = collections.namedtuple("Figures", "booked_s longest_s n_sales")

BUSY = "0101"  # its entries wait
HOLDER = "0201"  # holds the money that others need
CARDS = 32
BOOKED = f"""SELECT max(i.booked_seq) FROM trib.incarnation i JOIN trib.store s ON s.store = i.store
             WHERE s.code = '{BUSY}'"""
FOREIGN = 8


class SlowLine:
    """The line is the busy store's own ("store"), or the one of its region ("region"). In the latter
    case the till that needs money is in another store of the region."""

    number = 0

    def __init__(self, chain, where, line):
        SlowLine.number += 1
        self.name = f"{SlowLine.number}"
        self.chain = chain
        self.line = line
        self.busy = chain.store(BUSY)
        self.link = self.busy if where == "store" else chain.relay(1)
        self.asker = self.lane(BUSY if where == "store" else "0102")
        self.foreign = self._open_cards()

    def lane(self, code):
        """A till of the store."""
        store = self.chain.store(code)
        return Lane(store["url"], store["token"])

    def _open_cards(self):
        """Cards whose money lies in the holder's store."""
        lane = self.lane(HOLDER)
        cards = [f"F{self.name}-{i}" for i in range(FOREIGN)]
        for card in cards:
            for path, body in (("/v1/cards", {"card_no": card}),
                               ("/v1/top-ups", {"order_no": card, "card_no": card, "paid": 90_000,
                                                "tender": "cash"})):
                answer = lane.post(path, body)
                if answer.status != 201:
                    raise AssertionError(answer)
        lane.close()
        self.chain.wait_booked()
        return cards

    def fill(self, n):
        """Cut the line, and let n entries of the busy store wait for it."""
        self.chain.cut(self.link)
        path = os.path.join(self.chain.dir, f"waiting-{self.name}.csv")
        with open(path, "w", encoding="ascii") as f:
            f.write("order_no,store,card_no,at,kind,amount,of_order\n")
            for i in range(n):
                kind, amount = ("topup", 90_000) if i < CARDS else ("spend", 10 + i % 90)
                f.write(f"W{self.name}-{i},{BUSY},W{self.name}-{i % CARDS},2026-12-01,{kind},"
                        f"{amount},\n")
        self.chain.replay(path)

    def booked_seq(self):
        """Up to which entry of the busy store HQ has booked."""
        return int(self.chain.sql(BOOKED)[0][0])

    def sell(self, number):
        """Sell something for another store's money; returns how long the till tried."""
        began = time.monotonic()
        body = {"order_no": f"S{self.name}-{number}", "amount": 100,
                "card_no": self.foreign[number % FOREIGN]}
        while (answer := self.asker.post("/v1/sales", body)).status != 201:
            if answer.code not in ("insufficient_here", "insufficient_balance", "unknown_card"):
                raise AssertionError(answer)
            if time.monotonic() - began > 120:
                break
        return time.monotonic() - began

    def connect(self):
        """Connect the line, and wait until it is up. Returns the busy store's last entry that
        waited for it."""
        waiting = self.chain.health(self.busy)["seq"]["stored"]
        before = self._accepted()
        self.chain.cut(self.link, "line {} {} {}".format(*self.line) if self.line else "pass")
        wait_until(lambda: self._accepted() > before and self._is_up(), 60, "a link")
        return waiting

    def _accepted(self):
        return int(self.chain.proxy(self.link).command("status")["accepted"])

    def _is_up(self):
        uplink = self.chain.health(self.link)["uplink"]
        return (uplink if isinstance(uplink, str) else uplink["state"]) in ("open", "online")

    def heal(self):
        """Make the line perfect again."""
        self.chain.heal(self.link)

    def drain(self, timeout):
        """Connect the line. Sell for other stores' money until all is booked."""
        end = self.connect()
        began, longest, n, booked_s = time.monotonic(), 0, 0, None
        while booked_s is None and time.monotonic() - began < timeout:
            longest = max(longest, self.sell(n))
            n += 1
            if self.booked_seq() >= end:
                booked_s = time.monotonic() - began
        self.heal()
        return Figures(booked_s, longest, n)
