"""A made-up next release upgrades the journal, or leaves it as it was if the upgrade is interrupted."""

import os
import random
import signal
import sys
import unittest
from contextlib import closing

import pytest

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "chaos"))

import chaos_power  # noqa: E402
import outputs
from harness import BUILD  # noqa: E402
from store_case import NEXT_STORE, Store  # noqa: E402

NEXT = NEXT_STORE.format(1)


@pytest.mark.extended
class Upgrade(unittest.TestCase):
    """The upgrade from version 1 of the journal."""

    def setUp(self):
        self.store = Store()
        self.addCleanup(self.store.close)
        self.account = self.store.fill("77", 1000)
        for path, body in (("sales", {"order_no": "s", "card_no": "77", "amount": 400}),
                           ("refunds", {"order_no": "r", "of": {"store": "0107", "order_no": "s"},
                                        "amount": 150})):
            self.assertEqual(self.store.till("POST", f"/v1/{path}", body)[0], 201)
        self.store.stop()

    def database(self):
        """The stopped store's journal; closed at the end of the `with`."""
        return closing(outputs.database(os.path.join(self.store.data, "journal.db")))

    def version(self):
        with self.database() as db:
            (version,), = db.execute("PRAGMA user_version").fetchall()
        return version

    def dump(self):
        with self.database() as db:
            return list(db.iterdump())

    def kinds(self):
        _, _, answer = self.store.till("GET", f"/v1/accounts/{self.account}/activities")
        return [activity["kind"] for activity in answer["activities"]]

    def test_it_trades_on_as_if_it_had_always_been_of_this_version(self):
        self.assertEqual(self.version(), 1)
        self.store.start(program=NEXT)
        self.assertEqual(self.store.verified(), 4)
        self.assertEqual(self.kinds(), ["refund", "sale", "top_up", "account_opened"])
        for order, verb in (("r", "refund"), ("s", "sale"), ("fill-77", "top_up")):
            status, _, answer = self.store.till("POST", f"/v1/orders/{order}/cancel",
                                                {"verb": verb})
            self.assertEqual((status, answer["state"]), (200, "cancelled"), answer)
        self.assertEqual(self.kinds()[:3], ["refund_top_up", "refund", "reversal"])
        self.assertEqual(self.store.verified(), 7)

    def test_it_fills_its_new_table_from_the_entries(self):
        self.store.start(program=NEXT)
        self.store.stop()

        self.assertEqual(self.version(), 2)
        with self.database() as db:
            self.assertEqual(db.execute("SELECT seq FROM sale_index").fetchall(), [(3,)])

    def test_a_power_cut_amid_loses_nothing(self):
        kept = os.path.join(self.store.dir, "power")
        os.mkdir(kept)
        with self.assertRaises(AssertionError):
            self.store.start("store.mid_upgrade:1",
                             ("env", f"LD_PRELOAD={BUILD}/tests/chaos/disk.so", f"TRIB_POWER={kept}"), NEXT)
        self.assertEqual(self.store.process.returncode, -signal.SIGKILL)
        chaos_power.cut(kept, self.store.data, random.Random(1))
        self.store.start(program=NEXT)
        self.assertEqual(self.store.verified(), 4)

    def test_a_kill_amid_leaves_the_old_version_and_the_next_start_completes_it(self):
        before = self.dump()
        with self.assertRaises(AssertionError):
            self.store.start(fault="store.mid_upgrade:1", program=NEXT)
        self.assertEqual(self.store.process.returncode, -signal.SIGKILL)
        self.assertEqual(self.version(), 1)
        self.assertEqual(self.dump(), before)
        self.store.start(program=NEXT)
        self.assertEqual(self.store.verified(), 4)
        self.assertEqual(self.kinds(), ["refund", "sale", "top_up", "account_opened"])
