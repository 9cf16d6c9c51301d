"""An offline host's journal is damaged, as by a failing disk, after a stop or a crash. The agent must have every
entry and balance, or its doctor must name the damage. A failure names its seed, for TRIB_TEST_SEED=N."""

import collections
import http.client
import os
import pathlib
import random
import signal
import unittest

import pytest

from harness import seeds
from store_case import Store

FLIPS = int(os.environ.get("TRIB_BIT_FLIPS", 16))
SECTOR = 512
BALANCES = {"4001": 100000 - 12 * 700, "4002": 5000}


def flipped(data, prng):
    data = bytearray(data)
    data[prng.randrange(len(data))] ^= 1 << prng.randrange(8)
    return data


def damaged(data, prng):
    """Damage the data: flip some bits, lose or overwrite a sector, or truncate the file."""
    data = bytearray(data)
    kind = prng.randrange(4)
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

    @classmethod
    def setUpClass(cls):
        cls.store = Store()
        cls.addClassCleanup(cls.store.close)
        cls.data = pathlib.Path(cls.store.data)
        cls.store.fill("4001", 100000)
        cls.store.fill("4002", 5000)
        cls.store.stop()
        cls.store.start()
        for n in range(12):
            cls.sell(f"o{n}", "4001", 700)
        cls.entries = cls.store.verified()
        cls.crashed = cls.image(signal.SIGKILL)
        cls.store.start()
        cls.stopped = cls.image(signal.SIGTERM)

    @classmethod
    def image(cls, number):
        cls.store.stop(number)
        return {path.name: path.read_bytes() for path in cls.data.glob("journal*")}

    @classmethod
    def sell(cls, order, card, amount):
        return cls.store.till("POST", "/v1/sales", {"order_no": order, "card_no": card, "amount": amount})[0]

    def outcome(self):
        """Start the agent, and spend all. Returns how it has dealt with the damage."""
        self.store.start()
        verified = self.store.manage("POST", "/v1/journal/verify")[2]
        sales = {(self.sell(f"more{card}", card, balance + 1), self.sell(f"all{card}", card, balance))
                 for card, balance in BALANCES.items()}
        if verified["ok"]:
            self.assertEqual((verified["entries"], sales), (self.entries, {(422, 201)}))
            return "corrected" if (self.data / "journal.db-corrected").exists() else "harmless"
        code, = (f["code"] for f in self.store.manage("GET", "/v1/doctor")[2]["findings"] if f["check"] == "journal")
        refusal = 503 if self.store.manage("GET", "/v1/lanes")[2]["lanes"] else 401
        self.assertIn((code, sales), [("journal_salvaged", {(refusal, refusal)}),
                                      ("journal_page_damaged", {(422, 201)})])
        return code

    def play(self, image, name, data):
        for path in self.data.glob("journal*"):
            path.unlink()
        for file, content in {**image, name: data}.items():
            (self.data / file).write_bytes(content)
        try:
            return self.outcome()
        except (OSError, http.client.HTTPException, AssertionError):
            if not (self.data / "journal.db-damaged").exists():
                raise
            self.assertEqual(self.store.process.wait(20), 1)  # it has needed a damaged page, and systemd restarts it
            return self.outcome()
        finally:
            self.store.stop(signal.SIGKILL)

    def outcomes(self, change, times):
        counts = collections.Counter()
        targets = [(self.stopped, "journal.db"), (self.crashed, "journal.db"), (self.crashed, "journal.db-wal")]
        for seed in seeds(times, first=0):
            image, name = targets[seed % 3]
            try:
                counts[self.play(image, name, change(image[name], random.Random(seed)))] += 1
            except AssertionError as error:
                raise AssertionError(f"TRIB_TEST_SEED={seed}") from error
        print(dict(counts))
        return counts

    @pytest.mark.seeded
    def test_a_flipped_bit_is_harmless_or_reported(self):
        self.assertIn("corrected", self.outcomes(flipped, FLIPS))

    @pytest.mark.seeded
    def test_greater_damage_is_harmless_or_reported(self):
        self.assertIn("journal_salvaged", self.outcomes(damaged, 2 * FLIPS))

    def test_a_lost_write_ahead_log_is_noticed(self):
        self.assertEqual(self.play(self.crashed, "journal.db-wal", b""), "journal_salvaged")

    def test_a_damaged_record_of_the_end_is_harmless(self):
        record = flipped(self.crashed["journal.end"], random.Random(1))

        self.assertEqual(self.play(self.crashed, "journal.end", record), "harmless")
