"""Kills the daemons of a working chain one after the other. All that was acknowledged to the tills must be in
journals and books, exactly once. Further tests show that the tools find what is wrong."""

import os
import random
import shutil
import signal
import subprocess
import sys
import unittest

import pytest

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "chaos"))

import chaos_power  # noqa: E402
from chaos_proof import Lost  # noqa: E402
from chaos_run import ChaosRun  # noqa: E402
from harness import BUILD, scratch_dir, seeds  # noqa: E402

SEED = seeds()[0]
COMMITS = """
import os, sqlite3, sys
db = sqlite3.connect(sys.argv[1], isolation_level=None)
db.execute("PRAGMA journal_mode=WAL")
db.execute("PRAGMA synchronous=" + sys.argv[2])
db.execute("CREATE TABLE reported(n)")
for n in range(200):
    db.execute("INSERT INTO reported VALUES (?)", (n,))
print("reported", flush=True)
sys.stdin.read()
"""
COUNT = """
import sqlite3, sys
try:
    print(sqlite3.connect(sys.argv[1]).execute("SELECT count(*) FROM reported").fetchone()[0])
except sqlite3.Error as error:
    print(error)
"""


@pytest.mark.extended
@pytest.mark.seeded
class Killed(unittest.TestCase):
    """A short run; tests/chaos/run makes longer ones."""

    def test_forty_kills_lose_and_double_nothing(self):
        with ChaosRun(SEED, ("kill", "power"), is_quiet=True) as chaos_run:
            chaos_run.strike(kills=40)
            figures = chaos_run.figures
            self.forge(chaos_run.proof)
        print(f"    {figures}", flush=True)
        self.assertGreaterEqual(figures["kills"], 40)
        self.assertGreater(figures["acknowledged"], 0)
        self.assertEqual((figures["found"], figures["doubled"], figures["differences"]),
                         (figures["acknowledged"], 0, 0))
        self.assertGreater(figures["unanswered"], 0)

    def forge(self, proof):
        """The proof must find entries that are lost, changed, doubled, or never acknowledged to a till."""
        till = next(till for till in proof.tills if till.reported)
        store, reported = till.store, till.reported[-1]
        lost = reported._replace(order="never")
        self.assert_found(proof, "acknowledged, and not in the journal", till.reported, [*till.reported, lost])
        dearer = reported._replace(amount=(reported.amount or 0) + 1)
        self.assert_found(proof, "acknowledged, and not in the books", till.reported, [*till.reported, dearer])
        self.assert_found(proof, "acknowledged to nobody", till.reported, till.reported[:-1])
        entries = proof.journals[store]
        self.assert_found(proof, "2 times", entries, [*entries, next(
            entry for entry in entries if entry[2] == reported.order)])
        entries = proof.booked[store]
        self.assert_found(proof, " booked", entries, entries[:-1])

    def assert_found(self, proof, what, rows, forged):
        """The proof must fail while these rows are replaced by the forged ones."""
        true = list(rows)
        rows[:] = forged
        with self.assertRaisesRegex(Lost, what):
            proof.judge()
        rows[:] = true


@pytest.mark.race
class PowerCuts(unittest.TestCase):
    """The chaos tests' simulated disk, under a database that waits for it and one that does not."""

    def rows_after_cut(self, synchronous, seed):
        """How many of 200 committed rows are left after a power cut; or SQLite's error."""
        folder = scratch_dir()
        self.addCleanup(shutil.rmtree, folder)
        data, kept = os.path.join(folder, "data"), os.path.join(folder, "kept")
        os.mkdir(data)
        os.mkdir(kept)
        path = os.path.join(data, "db")
        with subprocess.Popen(
                ["/usr/bin/python3", "-c", COMMITS, path, synchronous], stdin=subprocess.PIPE,
                stdout=subprocess.PIPE, text=True,
                env={"LD_PRELOAD": f"{BUILD}/tests/chaos/disk.so", "TRIB_POWER": kept}) as child:
            self.assertEqual(child.stdout.readline(), "reported\n")
            child.send_signal(signal.SIGKILL)
        chaos_power.cut(kept, data, random.Random(seed))
        return subprocess.run(["/usr/bin/python3", "-c", COUNT, path], check=True, text=True,
                              stdout=subprocess.PIPE).stdout.strip()

    def test_what_was_synced_survives_and_the_rest_does_not(self):
        self.assertEqual({self.rows_after_cut("FULL", seed) for seed in range(5)}, {"200"})
        self.assertNotEqual({self.rows_after_cut("OFF", seed) for seed in range(5)}, {"200"})
