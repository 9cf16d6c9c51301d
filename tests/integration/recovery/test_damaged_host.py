"""A disk damages a journal or a spool in a running chain. HQ learns of it, and the host repairs itself unless entries
are lost."""

import os
import pathlib
import signal
import subprocess

import pytest

import outputs
import process
from clones_case import ClonesCase
from harness import BUILD, wait_until
from incarnations_case import findings


@pytest.mark.extended
class Damaged(ClonesCase):
    """A card has 1000, and that is booked."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.chain.restart_with(cls.chain.hq(), "clone_quiet_s = 1")

    def setUp(self):
        super().setUp()
        self.path = self.host["data"] + "/journal.db"
        self.old = self.card(self.host, 1100)
        self.sale = self.sell(self.host, self.old, 100, order_no="booked")
        self.wait_for(self.host)
        self.wait_known()

    def stop(self, node):
        process.end([self.chain.process(node["name"])], signal.SIGTERM, 20)

    def top_up_offline(self, times):
        """Returns the seqs of so many top-ups of 10."""
        self.cut(self.host)
        return [int(self.top_up(self.host, self.old, 10, order_no=f"unsent-{n:02}")["txn"].split("-")[2])
                for n in range(times)]

    def start(self):
        self.chain.start(self.host)
        self.chain.heal(self.host)

    def die_at(self, point):
        with self.chain.fault(point):
            self.chain.spawn(self.host)
        wait_until(lambda: self.chain.process(self.host["name"]).pid is None)

    def assert_repaired(self, balance):
        self.wait_incarnation(self.host, 2, keeps_lanes=True)
        wait_until(lambda: self.chain.tribctl("store", "incarnations", self.code)[0]["held"] == 0)
        self.assertEqual(self.sell(self.host, self.old, 100, order_no="booked")["txn"], self.sale["txn"])
        self.sell(self.host, self.old, balance)
        self.prove("journal_damaged")
        self.assertEqual(self.of_card(self.old), 0)

    def test_single_bits_of_a_slice_an_entry_and_the_log_are_corrected_and_reported(self):
        self.top_up_offline(2)
        self.stop(self.host)
        outputs.damage(self.path, "slice", bits=4)
        outputs.damage(self.path, "entry", b"unsent-00", bits=1)
        self.chain.start(self.host)
        self.top_up(self.host, self.old, 10, order_no="logged")
        self.chain.kill(self.host)
        log = pathlib.Path(self.path + "-wal")
        outputs.overwrite(log, log.read_bytes().index(b"logged"), b"m")

        self.start()

        self.assertIn("at", self.evidence())
        self.assertIn(("disk_bit_corrected", None), findings(self.host))
        self.sell(self.host, self.old, 1030)
        self.prove("journal_corrected")

    @pytest.mark.quick
    def test_with_all_booked_it_repairs_itself_and_keeps_what_only_it_has(self):
        with self.journal(self.host) as db:
            db.execute("INSERT INTO staff_pin VALUES ('007', 1, 'verifier', 0, 0, x'00')")
            db.execute("INSERT INTO draft VALUES ('held', 1, 1, 1, '007', 0, 1, unixepoch() * 1000, '{}')")
        self.stop(self.host)
        outputs.damage(self.path, "receipt")

        self.start()

        self.assert_repaired(1000)
        self.assertEqual(self.evidence().keys(), {"incarnation", "stopped_host", "has_lost_entries"})
        with self.journal(self.host) as db:
            self.assertEqual(db.execute("SELECT order_no, verifier FROM draft, staff_pin").fetchall(),
                             [("held", "verifier")])

    def test_the_last_seq_outside_the_journal_shows_that_lost_entries_are_booked(self):
        self.stop(self.host)
        for table in "entry", "meta", "draft":
            outputs.damage(self.path, table)

        self.start()

        self.assert_repaired(1000)
        self.assertEqual(self.evidence()["unread"], "drafts other")

    def test_unsent_entries_are_booked_though_the_salvage_is_interrupted(self):
        self.top_up_offline(3)
        self.chain.kill(self.host)
        outputs.damage(self.path, "down")

        self.die_at("store.mid_salvage:1")
        self.die_at("store.mid_salvage:2")
        self.chain.start(self.host)
        self.assertEqual(self.chain.till(self.code, "GET", "/v1/orders/booked")[0], 503)
        repeat = self.top_up(self.host, self.old, 10, "journal_rolled_back", order_no="unsent-00")
        self.assertTrue(repeat["error"]["retryable"])
        self.chain.heal(self.host)

        self.assert_repaired(1030)

    def test_lost_entries_are_named_and_an_operator_has_the_others_booked(self):
        seqs = self.top_up_offline(60)
        self.stop(self.host)
        outputs.damage(self.path, "entry", b"unsent-30")
        self.start()
        wait_until(lambda: self.chain.process(self.host["name"]).pid is None)  # when it tries to send them
        self.chain.start(self.host)
        name = self.wait_stopped(self.host, "journal_salvage_needs_operator")
        first, last = map(int, self.evidence()["entries"].split("-"))
        wait_until(lambda: ("store_troubled", self.code) in findings(self.chain.hq()))

        self.accept(name)

        self.wait_incarnation(self.host, 3, keeps_lanes=True)
        self.assertTrue(seqs[0] < first <= seqs[30] <= last < seqs[-1])
        self.assertEqual(self.of_card(self.old), 1000 + 10 * (60 - (last - first + 1)))
        self.sell(self.host, self.old, 1000, "insufficient_here")
        self.prove("journal_damaged")

    def test_commits_behind_a_damaged_frame_of_the_log_are_saved(self):
        self.top_up_offline(5)
        self.chain.kill(self.host)
        log = pathlib.Path(self.path + "-wal")
        outputs.overwrite(log, log.read_bytes().index(b"unsent-01"))
        outputs.overwrite(log, 8)  # its header too, and the other record of its salt
        os.remove(self.host["data"] + "/journal.end")
        self.start()

        self.accept(self.wait_stopped(self.host, "journal_salvage_needs_operator"))

        self.wait_incarnation(self.host, 2)  # a lost commit may have revoked a lane
        self.assertEqual((self.evidence()["is_end_unknown"], self.of_card(self.old)), (True, 1050))
        self.assertIn("lanes", self.evidence()["unread"])
        self.prove("journal_damaged")

    def test_a_damaged_copy_releases_nothing_that_the_original_may_have_spent(self):
        run, image = self.wait_known(), self.image()
        self.chain.start(self.host)
        self.wait_known(other_than=run)
        self.cut(self.host)
        self.sell(self.host, self.old, 1000)
        outputs.damage(os.path.join(image, "journal.db"), "down")

        self.restore(image)
        self.chain.heal(self.host)

        self.wait_incarnation(self.host, 2, keeps_lanes=True)
        self.wait_incarnations(("ending", 1000), ("active", 0))
        self.prove("journal_copied", "journal_damaged")

    def test_a_compacted_spool_is_sound_and_its_scan_finds_damage(self):
        relay = self.chain.relay(1)
        spool = relay["data"] + "/spool.db"
        self.stop(relay)
        subprocess.run([f"{BUILD}/relay/trib-relay", "compact", "--config", relay["config"]], check=True)
        outputs.damage(spool, "item", bits=1)
        outputs.damage(spool, "left_item")

        self.chain.start(relay)

        wait_until(lambda: {("spool_damaged", None), ("disk_bit_corrected", None)} <= set(findings(relay)))
        wait_until(lambda: self.chain.sql("SELECT evidence->>'region' FROM book.exception"
                                          " WHERE kind = 'spool_damaged'") == [["1"]])
        self.sell(self.host, self.old, 1)
        self.wait_for(self.host)
