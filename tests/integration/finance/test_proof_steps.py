"""The small form of `tests/bench/run proof`: a full proof that was killed continues, and still finds each error.

The tests run the proof's process themselves, with steps of one store, and with one row of each table in memory."""

import contextlib
import fcntl
import json
import os
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

import pytest

from incarnations_case import IncarnationsCase

CATALOG = "sku,name,category,price_yuan,stocked\ntea,Tea,ware,10,yes\n"
RULES = {"name": "stock", "account_types": [{"name": "default"}], "counter": {"catalog": "catalog.csv"}}


def flip(value, at):
    return f"{value} = set_byte({value}, {at}, get_byte({value}, {at}) # 1)"


class ProofSteps(IncarnationsCase):
    def setUp(self):
        self.host, self.other = self.chain.store("0101"), self.chain.store("0201")
        self.old = self.card(self.host, 50000)
        self.sale = self.sell(self.other, self.old, 3000)
        self.refund(self.other, self.sale, amount=1000)
        self.chain.wait_at_rest(self.host, self.other, with_reports=True)
        self.data = Path(self.chain.hq()["data"])
        for path in self.data.glob("proof.db*"):
            path.unlink()
        (self.done,), (self.unread,) = self.chain.sql(
            "SELECT store FROM trib.store WHERE code IN ('0101', '0201') ORDER BY store")

    def run_proof(self, task="full", fault=None, program=None, under=(), **options):
        settings = {"TRIB_CHECK_STEP": "1", "TRIB_CHECK": task, "TRIB_FAULT": fault}
        argv = [program or self.chain.program("trib-hq"), "books-check", "--config", self.chain.hq()["config"]]
        return subprocess.run([*under, *argv], env={**os.environ, **{k: v for k, v in settings.items() if v}},
                              capture_output=True, text=True, check=False, timeout=120, **options)

    def kill_after(self, steps):
        """The first step is HQ's journal."""
        done = self.run_proof(fault=f"check.after_step:{steps}")
        self.assertEqual(done.returncode, -signal.SIGKILL, done)

    def finds(self, *checks, continues=True, **options):
        done = self.run_proof(**options)
        self.assertEqual(done.returncode, 5 if checks else 0, done)
        result = json.loads(done.stdout.splitlines()[-1])
        self.assertEqual(({d["check"] for d in result["differences"]}, result["entries_read"] < result["entries"]),
                         (set(checks), continues), done)
        return result

    def files(self):
        return sorted(path.name for path in self.data.glob("proof.db*"))

    @contextlib.contextmanager
    def seeded(self, change, undo=None):
        self.chain.sql(change)
        try:
            yield
        finally:
            self.chain.sql(undo or change)

    def deleted(self, table, condition="true"):
        rows = f"trib.{table} WHERE {condition}"
        return self.seeded(f"CREATE TABLE trib.kept_{table} AS SELECT * FROM {rows}; DELETE FROM {rows}",
                           f"INSERT INTO trib.{table} TABLE trib.kept_{table}; DROP TABLE trib.kept_{table}")

    def test_it_catches_up_and_the_daily_proof_continues_from_it(self):
        self.kill_after(2)
        self.refund(self.host, self.sale, amount=500)
        self.sell(self.host, self.card(self.other, 900), 700)
        self.chain.wait_at_rest(self.host, self.other)

        result = self.finds()

        self.assertEqual([[str(result["entries"]), str(result["accounts"])]], self.chain.sql(
            "SELECT count(*), (SELECT count(*) FROM trib.account) FROM trib.entry"))
        self.assertEqual(self.files(), ["proof.db"])
        self.sell(self.other, self.old, 40000)
        self.chain.wait_booked()
        self.assertNotIn("full_because", self.finds(task="daily"))

    @pytest.mark.extended
    def test_it_finds_errors_that_were_made_during_the_interruption(self):
        signature = flip("signed", "length(signed) - 9")
        for check, change in (
                ("journal", f"trib.journal SET {flip('bytes[1]', 40)} WHERE (store, first_seq) = ({self.done}, 1)"),
                ("signature", f"trib.signed_head SET {signature} WHERE store = {self.done}"),
                ("signature", f"trib.down_log SET {signature} WHERE store = {self.unread} AND seq = 1"),
                ("posting", f"trib.posting SET debit = debit # 1 WHERE store = {self.done}"),
                ("holding_moved", "trib.holding SET moved = moved # 1 WHERE node = 0"),
                ("account", "trib.account SET card_no_masked = reverse(card_no_masked)")):
            with self.subTest(change=change):
                self.kill_after(2)

                with self.seeded(f"UPDATE {change}"):
                    self.finds(check)

                self.assertEqual(self.files(), [])

    @pytest.mark.extended
    def test_it_begins_again_to_name_a_proven_row_that_is_gone(self):
        self.kill_after(2)

        with self.deleted("day_total", f"store = {self.done}"):
            self.finds("day_total", continues=False)

    @pytest.mark.extended
    def test_it_continues_after_the_journal_was_packed(self):
        self.kill_after(2)

        self.chain.sql("DO $$ BEGIN WHILE trib.pack_journal('infinity') > 0 LOOP END LOOP; END $$")

        self.finds()

    @pytest.mark.extended
    def test_it_begins_again_after_days_without_its_last_booking_or_with_another_build(self):
        self.kill_after(1)
        os.utime(self.data / "proof.db.new", (0, 0))
        self.finds(continues=False)

        self.kill_after(1)
        with self.seeded(*(f"UPDATE trib.booking SET at = at {sign} interval '1 ms'" for sign in "+-")):
            self.finds(continues=False)

        self.kill_after(1)
        with tempfile.TemporaryDirectory(dir="/var/tmp") as folder:
            self.finds(continues=False, program=shutil.copy(self.chain.program("trib-hq"), folder))

    @pytest.mark.extended
    def test_it_finds_that_all_new_rows_of_stock_are_gone(self):
        rules = Path(self.chain.dir, "rules.json")
        rules.write_text(json.dumps(RULES), "ascii")
        rules.with_name("catalog.csv").write_text(CATALOG, "ascii")
        self.chain.publish_rules(str(rules))
        self.chain.wait_at_rest(self.host, self.other, with_reports=True)
        self.kill_after(3)
        self.order(self.host, "stock", action="count", lines=[{"sku": "tea", "qty": 1000}], reason="a test")
        self.chain.wait_at_rest(self.host, self.other, with_reports=True)

        with self.deleted("stock_note"), self.deleted("stock_level"), self.deleted("stock_movement"):
            self.finds("stock_note", "stock_movement", continues=False)

    @pytest.mark.extended
    def test_it_keeps_the_last_proof_when_it_begins_again_for_other_regions(self):
        self.finds(continues=False)
        self.kill_after(2)

        with self.seeded(*(f"UPDATE trib.incarnation SET moved_to = '{to}' WHERE store > 0" for to in ("{2}", "{}"))):
            done = self.run_proof(fault="check.after_step:1")

        self.assertIn("begins again: rows_changed", done.stderr)
        self.assertIn("proof.db", self.files())

    @pytest.mark.extended
    def test_a_second_proof_leaves_the_files_alone(self):
        self.kill_after(1)

        with contextlib.ExitStack() as stack:
            folder = os.open(self.data, os.O_RDONLY)
            stack.callback(os.close, folder)
            fcntl.flock(folder, fcntl.LOCK_EX)
            self.finds(continues=False)

        self.finds()

    @pytest.mark.extended
    def test_a_full_disk_gives_no_result_and_keeps_the_last_proof(self):
        self.finds(continues=False)

        done = self.run_proof(under=("prlimit", "--fsize=4096"), restore_signals=False)  # SIGXFSZ stays ignored

        self.assertEqual((done.returncode, "{" in done.stdout, self.files()), (1, False, ["proof.db"]), done)
        self.assertIn("the full proof's file", done.stderr)

    @pytest.mark.extended
    def test_what_hq_decided_about_a_lost_host_counts_once_whichever_step_is_the_last(self):
        super().setUp()
        card = self.card(self.host, 5000)
        self.cut(self.host)
        self.sell(self.host, card, 700)
        self.replace()
        self.release()
        self.wait_incarnations(("ending", 0), ("active", 0))
        self.chain.heal(self.host)
        self.wait_incarnations(("ended", 0), ("active", 5000))  # the late sale makes HQ refill the card's store

        self.chain.wait_at_rest(self.chain.store(self.code), with_reports=True)
        for _ in range(4):
            self.kill_after(1)
        self.card(self.chain.store(self.code), 100)
        self.wait_for(self.chain.store(self.code))

        self.finds()
