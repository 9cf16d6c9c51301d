"""The daemons refuse a journal or spool with another baseline, and change no file in their data directory.

The tests change the recorded hash in the files of real daemons."""

import os
import pathlib
import signal
import subprocess
import sys
import unittest

import outputs
from harness import BUILD, Chain
from store_case import ENROL, Store

# A process that does not close the file leaves its WAL behind, as a killed daemon does.
CHANGE = """import os, sqlite3, sys
db = sqlite3.connect(sys.argv[1])
db.executescript("PRAGMA locking_mode = EXCLUSIVE;" + sys.argv[2])
if sys.argv[3] == "False":
    db.close()
os._exit(0)"""
STEPS = (("UPDATE baseline SET hash = 'another'", False), ("DROP TABLE baseline", True),
         ("PRAGMA user_version = 14", False), ("PRAGMA journal_mode = DELETE", False))


def contents(folder):
    return {path.name: path.read_bytes() for path in folder.iterdir() if path.is_file()}


def run(command, **env):
    return subprocess.run(command, env={**os.environ, **env}, capture_output=True, text=True, timeout=60)


class Baselines(unittest.TestCase):

    def assert_refused(self, program, config, path):
        for statement, has_wal in STEPS:
            subprocess.run([sys.executable, "-c", CHANGE, path, statement, str(has_wal)], check=True)
            outputs.write_trailers(path)
            before = contents(path.parent)
            self.assertEqual(f"{path.name}-wal" in before, has_wal)

            result = run([f"{BUILD}/{program}", "--config", config])

            self.assertGreater(result.returncode, 0)
            self.assertRegex(result.stderr, f"{path.name} is from another checkout.*set up a new chain.*新建连锁")
            self.assertEqual({name for name, _ in contents(path.parent).items() ^ before.items()}, set(), statement)

    def stopped_store(self):
        store = Store()
        self.addCleanup(store.close)
        store.fill("77", 1000)
        store.stop()
        return store

    def test_a_store_leaves_a_journal_of_another_baseline_untouched(self):
        store = self.stopped_store()

        self.assert_refused("store-agent/trib-store", store.config, pathlib.Path(store.data, "journal.db"))

    def test_a_crash_while_the_journal_is_made_does_not_prevent_the_enrolment(self):
        store = self.stopped_store()
        os.rename(store.data, f"{store.data}.other")
        self.assertEqual(run([ENROL, store.data, "0107"], TRIB_FAULT="store.mid_upgrade:1").returncode, -signal.SIGKILL)

        os.remove(f"{store.data}/node.keys")  # make-enrolment always makes new ones
        subprocess.run([ENROL, store.data, "0107"], check=True)
        store.start()

        self.assertEqual(store.verified(), 0)

    def test_a_relay_completes_a_half_made_spool_but_leaves_one_of_another_baseline_untouched(self):
        with Chain(stores=1, regions=1) as chain:
            relay = chain.relay(1)
            chain.kill(relay)
            for path in pathlib.Path(relay["data"]).glob("spool.db*"):
                path.unlink()
            crashed = run([f"{BUILD}/relay/trib-relay", "--config", relay["config"]], TRIB_FAULT="relay.mid_upgrade:1")
            self.assertEqual(crashed.returncode, -signal.SIGKILL)
            chain.start(relay)
            chain.kill(relay)

            self.assert_refused("relay/trib-relay", relay["config"], pathlib.Path(relay["data"], "spool.db"))
