"""A real purchase history can begin in an old system and continue after the import. TRIB_TEST_ROWS=0 takes all of
it."""

import os
import unittest

import pytest

import old_system
import purchases
from harness import DATA, Chain, read_rows
from old_system import REASON, write_csv, yuan
from purchases import TRAVELS

ROWS = int(os.environ.get("TRIB_TEST_ROWS", "3000"))


@pytest.mark.extended
@pytest.mark.timeout(1800)
@unittest.skipUnless(os.path.exists(TRAVELS), f"{TRAVELS} is not there")
class Changeover(unittest.TestCase):
    """A card is of the store of its first row. A refund is made in the system that has its receipt."""

    def setUp(self):
        rows = read_rows(TRAVELS)
        step = len(rows) // ROWS if ROWS else 1  # fewer customers, each with all their history
        self.rows = [r for r in rows if int(r["card_no"][1:]) % step == 0]
        self.store_of = {r["card_no"]: r["store"] for r in reversed(self.rows)}
        self.time_of = {r["order_no"]: i / len(self.rows) for i, r in enumerate(self.rows)}
        self.now, self.old, self.moved, self.ours = 0, {}, set(), set()
        self.chain = self.enterContext(Chain(stores=12, regions=3, online_wait_ms=10000))
        self.chain.lift_limit()

    def trade_until(self, time):
        """The tills work up to this share of the history, each card in the system that has its money."""
        rows = [r for r in self.rows if self.now <= self.time_of[r["of_order"] or r["order_no"]] < time]
        self.now = time
        self.ours |= {r["card_no"] for r in rows if self.store_of[r["card_no"]] in self.moved}
        for card, change in purchases.expected_accounts([r for r in rows if r["card_no"] not in self.ours]).items():
            self.old[card] = tuple(map(sum, zip(self.old.get(card, (0, 0)), change)))
        here = [r.values() for r in rows if r["card_no"] in self.ours]
        if here:
            summary = self.chain.replay(write_csv(self.chain.dir + "/trade.csv", [rows[0].keys(), *here]))
            self.assertEqual((summary["refused"], summary["unanswered"]), ({}, 0))
            self.chain.wait_booked()

    def export(self):
        return write_csv(self.chain.dir + "/export.csv", [("卡号", "门店", "余额", "积分"), *(
            (card, self.store_of[card], yuan(fen), points) for card, (fen, points) in self.old.items())], "gb18030")

    def change_over(self, store=None):
        old_system.run(self.chain, "run", self.export(), *REASON, *(("--store", store) if store else ()))
        self.moved |= {store} if store else set(self.store_of.values())
        self.ours |= {card for card in self.old if self.store_of[card] in self.moved}

    def go_back(self, store):
        out = self.chain.dir + "/back.csv"
        old_system.run(self.chain, "back", store, self.export(), "--out", out, "--wait", "120", *REASON)
        self.moved.remove(store)
        for row in old_system.read_csv(out):
            fen, points = self.old[row["card_no"]]
            self.old[row["card_no"]] = (fen + int(row["difference"].replace(".", "")),
                                        points + int(row["points_difference"]))
            self.ours.remove(row["card_no"])

    def check_the_end(self):
        self.trade_until(1)
        here = old_system.balances(self.chain)
        for row in read_rows(os.path.join(DATA, "cdnow-replay.expected.csv.gz")):
            card, expected = row["card_no"], (int(row["principal"]), int(row["points"]))
            if card in self.ours:
                self.assertEqual(here[card][::2], expected, card)
            elif card in self.store_of:
                self.assertEqual((self.old[card], here.get(card, (0,))[0]), (expected, 0), card)
        old_system.run(self.chain, "check", self.export(), "--store", "0101")
        self.chain.tribctl("books", "check")
        print(f"{len(self.rows)} rows, {len(self.store_of)} cards, {len(self.ours)} of them here")

    def test_the_first_half_is_taken_over(self):
        self.trade_until(0.5)
        self.change_over()
        self.check_the_end()

    def test_stores_change_over_one_by_one_and_one_goes_back(self):
        for i, store in enumerate(self.chain.stores()):
            self.trade_until(0.5 + i * 0.03)
            self.change_over(store["store"])
        self.go_back("0102")
        self.check_the_end()
