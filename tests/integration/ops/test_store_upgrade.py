"""The journal of an older version is upgraded, or left as it was if the upgrade is interrupted."""

import os
import random
import signal
import sqlite3
import sys
import unittest
from contextlib import closing

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "chaos"))

import chaos_power  # noqa: E402
from harness import BUILD  # noqa: E402
from store_case import JOURNAL_TO_VERSION_3, Store  # noqa: E402

TO_VERSION_1 = f"""
    BEGIN;
    {JOURNAL_TO_VERSION_3}
    DROP TABLE foreign_receipt; DROP TABLE question; DROP TABLE surplus;
    ALTER TABLE holder DROP COLUMN points;
    ALTER TABLE slice DROP COLUMN moved;
    ALTER TABLE receipt DROP COLUMN place;
    ALTER TABLE account RENAME COLUMN elsewhere_principal TO facts_principal;
    ALTER TABLE account RENAME COLUMN elsewhere_bonus TO facts_bonus;
    ALTER TABLE account RENAME COLUMN elsewhere_points TO facts_points;
    ALTER TABLE account ADD COLUMN facts_here INTEGER NOT NULL DEFAULT 0;
    DROP TABLE account_entry; DROP TABLE refund; DROP TABLE member;
    DROP TABLE business_day; DROP TABLE day_seal;
    ALTER TABLE order_record DROP COLUMN cancel_seq;
    ALTER TABLE order_record DROP COLUMN is_reversed;
    ALTER TABLE order_record DROP COLUMN cancel_answer;
    ALTER TABLE account DROP COLUMN pin_verifier;
    ALTER TABLE account DROP COLUMN pin_failures;
    ALTER TABLE account DROP COLUMN pin_locked_until_ms;
    PRAGMA user_version = 1;
    COMMIT;
"""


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
        with self.database() as db:
            db.executescript(TO_VERSION_1)

    def database(self):
        """The stopped store's journal; closed at the end of the `with`."""
        return closing(sqlite3.connect(os.path.join(self.store.data, "journal.db")))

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
        self.store.start()
        self.assertEqual(self.store.verified(), 4)
        self.assertEqual(self.kinds(), ["refund", "sale", "top_up", "account_opened"])
        for order, verb in (("r", "refund"), ("s", "sale"), ("fill-77", "top_up")):
            status, _, answer = self.store.till("POST", f"/v1/orders/{order}/cancel",
                                                {"verb": verb})
            self.assertEqual((status, answer["state"]), (200, "cancelled"), answer)
        self.assertEqual(self.kinds()[:3], ["refund_top_up", "refund", "reversal"])
        self.assertEqual(self.store.verified(), 7)

    def test_it_knows_who_has_bought(self):
        self.store.start()
        self.store.fill("78", 1000)
        self.store.fill("79", 1000)
        self.store.stop()
        with self.database() as db:
            db.executescript(TO_VERSION_1 + "UPDATE account SET facts_as_of_ms = 1 WHERE account"
                             " = (SELECT account FROM card WHERE card_no = '79');")
        self.store.start()
        self.store.stop()
        with self.database() as db:
            rows = db.execute("SELECT card_no, has_bought FROM card JOIN account USING (account)")
            self.assertEqual(dict(rows), {"77": 1, "78": 0, "79": None})

    def test_a_power_cut_amid_loses_nothing(self):
        kept = os.path.join(self.store.dir, "power")
        os.mkdir(kept)
        with self.assertRaises(AssertionError):
            self.store.start("store.mid_upgrade:1",
                             ("env", f"LD_PRELOAD={BUILD}/tests/chaos/disk.so", f"TRIB_POWER={kept}"))
        self.assertEqual(self.store.process.returncode, -signal.SIGKILL)
        chaos_power.cut(kept, self.store.data, random.Random(1))
        self.store.start()
        self.assertEqual(self.store.verified(), 4)

    def test_a_kill_amid_leaves_the_old_version_and_the_next_start_completes_it(self):
        before = self.dump()
        with self.assertRaises(AssertionError):
            self.store.start(fault="store.mid_upgrade:1")
        self.assertEqual(self.store.process.returncode, -signal.SIGKILL)
        self.assertEqual(self.version(), 1)
        self.assertEqual(self.dump(), before)
        self.store.start()
        self.assertEqual(self.store.verified(), 4)
        self.assertEqual(self.kinds(), ["refund", "sale", "top_up", "account_opened"])
