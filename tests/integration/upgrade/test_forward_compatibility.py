"""A release runs on the journal and spool of the next one, and keeps to its predecessor's formats during a trial.

The small form changes the files as another release would. The large form builds the next release from this tree."""

import json
import os
import pathlib
import shutil
import subprocess
import unittest
from contextlib import closing

import pytest

import next_release
import outputs
from harness import BUILD, TOP, Chain, ChainError, scratch_dir, wait_until
from store_case import NEXT_STORE, Store

REFUND_KIND = 37
RULES = {"name": "walk-ins", "account_types": [{"name": "default"}],
         "promotions": [{"id": "all", "type": "fixed", "value": 100, "walk_ins": True}]}


def own_version():
    return subprocess.check_output([f"{BUILD}/store-agent/trib-store", "--version"], text=True).split()[1]


def write_status(path, state, version):
    pathlib.Path(f"{path}.new").write_text(f"state={state}\nversion={version}\nprevious=0.0.1\nat=1\n", "ascii")
    os.replace(f"{path}.new", path)


def sql(path, statement):
    """The first column of a statement's rows. The file's daemon must not run."""
    with closing(outputs.database(path, isolation_level=None)) as db:
        return [row[0] for row in db.execute(statement)]


def move_version(path, by):
    version = sql(path, "PRAGMA user_version")[0] + by
    sql(path, f"PRAGMA user_version = {version}")
    return version


def add_columns(path):
    """Do the most that the next release may do to existing tables. Returns the new version."""
    for table in sql(path, "SELECT name FROM sqlite_schema WHERE type = 'table'"):
        sql(path, f"ALTER TABLE {table} ADD COLUMN later INTEGER NOT NULL DEFAULT 7")
    return move_version(path, 1)


@pytest.mark.slow
class InAChain(unittest.TestCase):
    """Each test has a store of its own."""

    @classmethod
    def setUpClass(cls):
        cls.chain = Chain(stores=2, regions=1, upgrade_status="status")
        cls.chain.__enter__()
        cls.addClassCleanup(cls.chain.__exit__, None, None, None)

    def post(self, store, path, **body):
        status, _, answer = self.chain.till(store["store"], "POST", f"/v1/{path}", body)
        return answer["error"]["code"] if status >= 400 else status

    def test_store_and_relay_work_on_the_files_of_the_next_release(self):
        store, relay = self.chain.store("0101"), self.chain.relay(1)
        files = [f"{store['data']}/journal.db", f"{relay['data']}/spool.db"]
        self.post(store, "cards", card_no="71")
        for node in (store, relay):
            self.chain.kill(node)
        versions = [add_columns(path) for path in files]
        last_seq = sql(files[0], "SELECT max(seq) FROM entry")

        for node in (relay, store):
            self.chain.start(node)
        self.assertEqual([self.post(store, "top-ups", order_no="t", card_no="71", paid=900, tender="cash"),
                          self.post(store, "sales", order_no="s", card_no="71", amount=400)], [201, 201])
        self.chain.wait_booked()
        self.chain.kill(store)
        self.chain.start(store)

        self.assertTrue(self.chain.tribctl("journal", "verify", node=self.chain.store("0101"))["ok"])
        self.assertEqual(self.chain.tribctl_status("books", "check", "--full")[0], 0)
        for node in (store, relay):
            self.chain.kill(node)
            self.addCleanup(self.chain.start, node)
        self.assertEqual([sql(path, "PRAGMA user_version")[0] for path in files], versions)
        self.assertEqual(sql(files[0], "SELECT value FROM meta WHERE name = 'older_seq'"), last_seq)

    def test_a_relay_refuses_a_spool_two_releases_ahead(self):
        relay = self.chain.relay(1)
        spool = f"{relay['data']}/spool.db"
        self.chain.kill(relay)
        self.addCleanup(self.chain.start, relay)
        self.addCleanup(move_version, spool, -2)
        move_version(spool, 2)

        with self.assertRaisesRegex(ChainError, "two or more releases ahead"):
            self.chain.start(relay)

    def test_a_version_uses_its_predecessors_formats_until_it_is_confirmed(self):
        store = self.chain.store("0102")
        journal, status = f"{store['data']}/journal.db", f"{os.path.dirname(store['config'])}/status"
        self.post(store, "cards", card_no="72")
        self.post(store, "top-ups", order_no="t", card_no="72", paid=900, tender="cash")
        self.post(store, "sales", order_no="s", card_no="72", amount=400)
        self.chain.kill(store)
        # The made-up predecessor knew no refunds, and ran only plain rule sets.
        sql(journal, f"UPDATE meta SET value = value & ~(1 << {REFUND_KIND}) WHERE name = 'confirmed_kinds'")
        sql(journal, "UPDATE meta SET value = 0 WHERE name GLOB 'confirmed_*_format'")
        write_status(status, "trial", own_version())
        rules = pathlib.Path(self.chain.dir, "rules.json")
        rules.write_text(json.dumps(RULES), "ascii")

        def refund(order_no):
            return self.post(store, "refunds", order_no=order_no, amount=100, of={"store": "0102", "order_no": "s"})

        def wait_announced(rules_format):
            wait_until(lambda: self.chain.sql("SELECT rules_format FROM trib.incarnation_status JOIN trib.store"
                                              " USING (store) WHERE code = '0102'") == [[str(rules_format)]],
                       60, "HQ has the format")

        self.chain.start(store)
        store = self.chain.store("0102")
        version = self.chain.publish_rules(rules)
        wait_announced(0)
        log = pathlib.Path(self.chain.log(store["name"]))
        wait_until(lambda: "wait until the upgrade is confirmed" in log.read_text(), 60, "the rules arrive")

        self.assertLess(self.chain.health(store)["rules_version"], version)
        self.assertEqual(refund("early"), "no_rule")
        self.assertIn("entry_format=0 rules_format=0", log.read_text())
        self.assertEqual(self.post(store, "sales", order_no="s2", card_no="72", amount=100), 201)

        write_status(status, "confirmed", own_version())

        wait_until(lambda: self.chain.health(store)["rules_version"] == version, 60, "the new rules run")
        self.assertEqual(refund("late"), 201)


class Alone(unittest.TestCase):
    """One store with a card."""

    def setUp(self):
        self.store = Store("upgrade_status = status\n")
        self.addCleanup(self.store.close)
        self.journal, self.status = f"{self.store.data}/journal.db", f"{self.store.dir}/status"
        self.store.fill("77", 1000)
        self.store.stop()

    def sell(self, order_no):
        status, _, answer = self.store.till("POST", "/v1/sales", {"order_no": order_no, "card_no": "77", "amount": 100})
        self.assertEqual(status, 201, answer)


@pytest.mark.extended
class Versions(Alone):

    def test_a_journal_two_releases_ahead_is_refused(self):
        move_version(self.journal, 2)

        with self.assertRaisesRegex(AssertionError, "two or more releases ahead.*Never restore a copy"):
            self.store.start()

    def test_a_version_on_trial_leaves_a_journal_that_its_predecessor_could_not_read_afterwards(self):
        version, = sql(self.journal, "PRAGMA user_version")
        write_status(self.status, "trial", own_version())

        with self.assertRaisesRegex(AssertionError, "install the releases in between"):
            self.store.start(program=NEXT_STORE.format(2))

        self.assertEqual(sql(self.journal, "PRAGMA user_version"), [version])

    def test_tables_catch_up_with_what_an_older_program_wrote(self):
        self.store.start()
        self.sell("before")
        self.store.stop()
        self.store.start(program=NEXT_STORE.format(1))
        self.store.stop()
        self.store.start()
        self.sell("rolled-back")
        self.store.stop()
        self.assertEqual(sql(self.journal, "SELECT seq FROM sale_index"), [3])

        self.store.start(program=NEXT_STORE.format(1))
        self.store.stop()

        self.assertEqual(sql(self.journal, "SELECT seq FROM sale_index"), [3, 4])
        self.assertEqual(sql(self.journal, "SELECT name FROM meta WHERE name GLOB 'older_*'"), [])

    def test_the_large_form_still_fits_this_tree(self):
        changes = next_release.changes(TOP, "99.0.0")
        changes.crash_after(60)

        self.assertIn("X(NOTE, note)", changes.files["common/core/ledger/kinds.h"])


@pytest.mark.extended
@unittest.skipUnless(os.environ.get("TRIB_NEXT_RELEASE"), "set TRIB_NEXT_RELEASE=1")
class NextRelease(Alone):
    """The agent of this tree, and that of next_release.py."""

    @classmethod
    def setUpClass(cls):
        top = scratch_dir()
        cls.addClassCleanup(shutil.rmtree, top)
        subprocess.run(f"git ls-files -z | xargs -0 cp --parents -t {top}", shell=True, cwd=TOP, check=True)
        next_release.changes(top, "99.0.0").write()
        subprocess.run("meson setup --buildtype=plain build && ninja -C build store-agent/trib-store", shell=True,
                       cwd=top, check=True)
        cls.next_store = f"{top}/build/store-agent/trib-store"

    def start_next(self):
        self.store.start(program=self.next_store)

    def write_note(self, key):
        return self.store.till(*next_release.NOTE, key)[0]

    def test_a_rollback_keeps_each_sale_and_the_next_release_catches_up(self):
        self.store.start()
        self.sell("before")
        self.store.stop()
        write_status(self.status, "trial", "99.0.0")
        self.start_next()
        self.sell("on-trial")
        self.assertEqual(self.write_note("on trial"), 422)
        self.store.stop(9)

        self.store.start()
        self.sell("rolled-back")
        self.assertEqual(self.store.verified(), 5)
        self.store.stop()
        self.assertEqual(sql(self.journal, "SELECT seq FROM sale_index"), [3, 4])

        self.start_next()
        self.sell("second-trial")
        write_status(self.status, "confirmed", "99.0.0")
        wait_until(lambda: "upgrade_confirmed" in self.store.log(), 60, "the confirmation")
        self.assertEqual(self.write_note("confirmed"), 201)
        self.assertEqual(self.store.verified(), 7)
        self.store.stop()
        self.assertEqual(sql(self.journal, "SELECT seq FROM sale_index"), [3, 4, 5, 6])
        self.assertEqual(sql(self.journal, "SELECT sum(principal) FROM slice WHERE unit = 1"), [600])  # money
