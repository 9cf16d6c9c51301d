"""A store's journal is damaged, as by a failing disk. The agent must say what is wrong and exit, or
work with what it can read; it must never crash. A failure names its seed, for TRIB_TEST_SEED=N."""

import http.client
import os
import random
import unittest

from store_case import Store

SEEDS = range(1, 41)
SECTOR = 512


def damaged(data, prng):
    """Damage the data: flip some bits, lose or overwrite a sector, or truncate the file."""
    data = bytearray(data)
    kind = prng.randrange(6)
    if kind == 0:
        at = prng.randrange(len(data) // SECTOR) * SECTOR
        data[at:at + SECTOR] = bytes(SECTOR)
    elif kind == 1:
        source, at = (prng.randrange(len(data) // SECTOR) * SECTOR for _ in range(2))
        data[at:at + SECTOR] = data[source:source + SECTOR]
    elif kind == 2:
        del data[prng.randrange(1, len(data) // SECTOR) * SECTOR:]
    else:
        for _ in range(prng.randint(1, 20)):
            data[prng.randrange(len(data))] ^= 1 << prng.randrange(8)
    return bytes(data)


class Damage(unittest.TestCase):
    def setUp(self):
        self.store = Store()
        self.addCleanup(self.store.close)
        self.store.fill("4001", 100000)
        self.store.fill("4002", 5000)
        self.store.till("POST", "/v1/sales", {"order_no": "o1", "card_no": "4001", "amount": 700})
        self.store.stop()
        self.journal = os.path.join(self.store.data, "journal.db")
        self.assertFalse(os.path.exists(self.journal + "-wal"))

    def work(self):
        """Make calls as tills and the administrator do; the agent may exit at any time."""
        try:
            for order in ("o2", "o1"):
                self.store.till("POST", "/v1/sales",
                                {"order_no": order, "card_no": "4001", "amount": 700})
            self.store.till("POST", "/v1/refunds", {"order_no": "r1", "of": {"order_no": "o1"}})
            self.store.till("POST", "/v1/cards/search", {"card_no": "4002"})
            self.store.manage("POST", "/v1/journal/verify")
        except (OSError, http.client.HTTPException):
            pass

    def test_a_damaged_journal_is_reported_or_read(self):
        with open(self.journal, "rb") as f:
            whole = f.read()
        only = os.environ.get("TRIB_TEST_SEED")
        for seed in [int(only)] if only else SEEDS:
            for rest in ("-wal", "-shm"):
                if os.path.exists(self.journal + rest):
                    os.unlink(self.journal + rest)
            with open(self.journal, "wb") as f:
                f.write(damaged(whole, random.Random(seed)))
            try:
                self.store.start()
            except AssertionError:  # it ended at once
                pass
            else:
                self.work()
                if self.store.process.poll() is None:
                    self.store.stop()
            self.assertIn(self.store.process.returncode, (0, 1), f"TRIB_TEST_SEED={seed}")
