"""Stores keep selling, and nothing is lost, if the archive is down, full or restored, if HQ's database is restored, or
if a process dies while it archives."""

import os
import pathlib
import signal
import subprocess
from unittest import mock

import pytest

from archive import Archive
from archive_case import LIVE_SALES, OLD_DAY, REASON, RULES, ArchiveCase, http, publish, wait_until
from harness import ChainError
from programs import pick_psql, run_program

TIERS = [{"name": "gold", "reach": {"spent": 15000, "days": 1000}, "days": 1000}]


class WithArchive(ArchiveCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.archive = cls.chain.add_archive()
        cls.archive_all()

    def is_booked(self, host):
        seq = self.chain.health(host)["seq"]
        return seq["booked"] == seq["stored"]


@pytest.mark.extended
@pytest.mark.without_refills("it counts the entries in quarantine, where a reserve's return would follow")
class Down(WithArchive):
    def test_only_the_store_that_refunds_an_archived_sale_waits(self):
        card, other = self.old_card(), self.old_card()

        with self.stopped():
            self.refund(self.a, card.own)
            self.sell(self.a, card.no, 100)
            self.wait_found("archive_awaited")
            self.sell(self.b, self.card(self.b, 5000), 100)
            self.top_up(self.b, other.no, 700)
            self.wait_for(self.b)
            found, has_waited = self.examine("--config", self.chain.hq()["config"]), not self.is_booked(self.a)
        self.chain.wait_booked()

        self.assertTrue(has_waited)
        self.assertIn("0101", found["archive_awaited"]["found"])
        self.assertNotIn("booking_stopped", found)
        self.assertEqual(self.of_card(card.no), 60000 - 10000 - 100)
        self.assert_proven()

    def test_old_cards_pay_everywhere_and_the_daily_proof_passes(self):
        card = self.old_card()
        self.assert_proven()

        with self.stopped():
            self.sell(self.b, card.no, 30000)
            self.refund(self.b, self.sell(self.a, card.no, 5000))
            self.chain.wait_at_rest(with_reports=True)

            self.assertEqual(self.differences(), [])

    def test_the_selling_store_does_not_wait_for_a_refund_elsewhere(self):
        card = self.old_card()

        with self.stopped():
            for of in ({"txn": card.own["txn"]}, {"store": "0101", "order_no": card.own["order_no"]}):
                status, answer = self.ask(self.b, "POST", "refunds", {"order_no": f"r{next(self.numbers)}", "of": of})
                self.assertGreaterEqual(status, 400, answer)
            self.sell(self.a, card.no, 100)
            self.wait_for(self.a)

        self.refund(self.b, card.own)

    def test_a_read_that_needs_the_archive_says_so_and_others_work(self):
        card = self.old_card()

        with self.stopped():
            old = [self.get(path) for path in (
                f"accounts/{card.account}/activities", f"transactions?account={card.account}",
                f"transactions?from={OLD_DAY}&to={OLD_DAY}", f"transactions/{card.own['txn']}", "journal/0101?from=1")]
            new = [self.get(path) for path in (
                f"accounts/{self.new_card.account}/activities", "transactions", f"accounts/{card.account}",
                f"transactions?account={card.account}&from=2025-01-01", f"reports/sales?from={OLD_DAY}&to={OLD_DAY}",
                f"days?from={OLD_DAY}&to={OLD_DAY}", "today", "settlements")]
            status, said = self.command("status")
            ended = [row["name"] for row in self.chain.status() if row["state"] != "running"]
            proof = self.chain.tribctl_status("books", "check", "--full")

        self.assertEqual(old, ["archive_unavailable"] * len(old))
        self.assertEqual([answer for answer in new if isinstance(answer, str)], [])
        self.assertEqual((status, ended), (3, ["archive"]))
        self.assertIn("cannot read the archive", said)
        self.assertNotEqual(proof[0], 0)
        self.assertIn("archive_unavailable", proof[1])

    def test_a_tier_history_waits_for_the_archive_and_holds_up_no_other(self):
        card = self.old_card()

        def tier_of(used):
            return self.chain.sql(f"SELECT tier, 1 FROM trib.account WHERE {used.where}")[0][0]

        with self.stopped():
            self.chain.sql("DELETE FROM trib.tier_history")
            publish(self.chain, {**RULES, "tiers": TIERS})
            wait_until(lambda: tier_of(self.new_card) == "gold")
            wait_until(lambda: self.chain.sql(f"SELECT 1 FROM trib.tier_review_postponed WHERE {card.where}"))
            self.assertEqual(tier_of(card), "")

        wait_until(lambda: tier_of(card) == "gold")
        self.assert_proven()

    def test_the_top_up_of_a_package_is_live(self):
        _, incarnation, seq = self.package["txn"].split("-")

        amount = self.chain.sql("SET trib.archive = 'never'; SELECT e.amount FROM trib.store s,"
                                f" trib.entry_at(s.store, {incarnation}, {seq}) e WHERE s.code = '0101'")

        self.assertEqual(amount, [["12000"]])

    def test_a_repair_that_needs_the_archive_holds_up_no_other_proposal(self):
        card = self.old_card()
        self.chain.sql("ALTER TABLE trib.day_total ADD CONSTRAINT injected CHECK (kind <> 3) NOT VALID")
        self.sell(self.a, card.no, 100)
        (exception,), = wait_until(lambda: self.chain.sql("SELECT exception FROM trib.unbooked"))
        self.refund(self.a, card.own)  # it follows that sale into quarantine, so HQ has not fetched its own
        wait_until(lambda: self.number("SELECT count(*) FROM trib.quarantine") == 2)
        self.chain.sql("ALTER TABLE trib.day_total DROP CONSTRAINT injected")

        with self.stopped():
            self.approvers.propose(exception, "judge_anew")
            self.approvers.run("zhao", "exception", "approve", exception)
            wait_until(lambda: self.number("SELECT count(*) FROM trib.quarantine") == 1)
            proposal = self.approvers.run("lin", "period", "close", "2024-04", *REASON)[1]
            status, said = self.approvers.run("zhao", "proposal", "approve", proposal["id"])

        self.assertEqual((status, said["outcome"]), (0, {"period": "2024-04"}))
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.quarantine"))
        self.assert_proven()

    def test_the_metric_shows_whether_the_archive_is_down(self):
        with self.stopped():
            meanwhile = self.is_failing()

        self.assertEqual((meanwhile, self.is_failing()), (1, 0))

    def test_an_archive_that_stops_in_the_middle_of_a_query_counts_as_down(self):
        with self.locked("ACCESS EXCLUSIVE"):
            self.wait_found("archive_down")

        self.wait_found("archive_ok")

    def test_a_frozen_archive_counts_as_down(self):
        postmaster = int(pathlib.Path(self.archive.folders[0], "pg/data/postmaster.pid").read_text("ascii").split()[0])
        card = self.old_card()

        os.kill(postmaster, signal.SIGSTOP)
        try:
            answer = self.get(f"accounts/{card.account}/activities")
            self.sell(self.b, card.no, 30000)
            self.wait_found("archive_down")
        finally:
            os.kill(postmaster, signal.SIGCONT)

        self.assertEqual(answer, "archive_unavailable")
        self.wait_found("archive_ok")


@pytest.mark.extended
class NewMachines(WithArchive):
    n_cards = 2

    def test_an_empty_relay_gets_the_archived_messages(self):
        relay = self.chain.relay(1)
        ends = {store["store"]: store["down_seq"] for store in self.chain.tribctl("store", "list")}

        self.chain.kill(relay)
        for path in pathlib.Path(relay["data"]).glob("spool.db*"):
            path.unlink()
        self.chain.start(relay)

        def has_all():
            stores = http(f"{relay['url']}/v1/health", "GET", relay["token"])[2]["stores"]
            return {store["store"] for store in stores if store["down_seq"] >= ends[store["store"]]} == set(ends)
        wait_until(has_all, what="the relay has all messages, which")
        self.chain.wait_healed(relay)

    def test_a_new_host_gets_its_archived_history_and_a_late_refund_is_booked(self):
        card, other = self.old_card(), self.old_card()
        self.cut(self.b)
        self.refund(self.b, other.away)

        with self.stopped():
            with mock.patch.object(self.chain, "_wait_online"):  # which waits for the history too
                self.chain.replace("0102")
            new = self.chain.store("0102")
            self.chain.heal(self.b)
            self.wait_found("archive_awaited")
            self.sell(self.a, card.no, 100)
            self.wait_for(self.a)
            history = self.chain.health(new)["history"]
        wait_until(lambda: self.chain.health(new)["history"] == "complete")
        wait_until(lambda: self.of_card(other.no) == 60000 - 9700)

        self.assertEqual(history, "awaited")
        known, = self.ask(new, "GET", f"orders/{card.away['order_no']}")[1]["orders"]
        self.assertEqual(known["txn"], card.away["txn"])
        self.assertEqual(self.refund(new, card.away)["amount"], 10000)
        self.wait_for(new)
        self.assertEqual(self.differences("--full"), [])


@pytest.mark.extended
@pytest.mark.race
class Steps(ArchiveCase):
    """Each test begins with March in HQ's database, and an empty archive that is not set up."""

    n_cards = 2

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.archive = Archive(cls.chain)
        cls.archive.start()
        cls.all_sales = cls().number(LIVE_SALES)
        cls.chain.sql("CREATE SCHEMA whole; CREATE TABLE whole.journal AS TABLE trib.journal;"
                      " CREATE TABLE whole.packed_down_log AS TABLE trib.packed_down_log;"
                      " CREATE TABLE whole.packed_booking AS TABLE trib.packed_booking")

    def setUp(self):
        self.archive.sql("DROP TABLE IF EXISTS archive.journal CASCADE; DROP SCHEMA IF EXISTS archive CASCADE")
        self.addCleanup(self.forget_archive)

    def trade_in_march(self):
        """The journal of 0101 gets two packed rows."""
        super().trade_in_march()
        self.pack()
        self.sell(self.a, self.cards[1].no, 100)

    def forget_archive(self):
        statements = ["DELETE FROM trib.archive"]
        for table, key in (("journal", "store, incarnation, first_seq"), ("packed_booking", "last_no"),
                           ("packed_down_log", "store, incarnation, last_seq")):
            statements.append(f"WITH gone AS (DELETE FROM trib.{table} WHERE archive_hash IS NOT NULL RETURNING {key})"
                              f" INSERT INTO trib.{table} SELECT w.* FROM whole.{table} w JOIN gone USING ({key})")
        self.chain.sql(";".join([*statements, "DELETE FROM trib.archive_copy; DELETE FROM trib.archived_account"]))

    def dump_archive(self):
        return run_program([os.path.join(os.path.dirname(pick_psql()), "pg_dump"), "--clean", self.archive.conninfo])

    def restore_archive(self, dump):
        subprocess.run([pick_psql(), "-Xq1", "-v", "ON_ERROR_STOP=1", "-d", self.archive.conninfo], input=dump,
                       text=True, stdout=subprocess.DEVNULL, check=True)

    def n_archived(self):
        return self.number("SELECT count(archive_hash) FROM trib.journal")

    def test_hq_archives_by_itself_but_only_what_a_backup_has(self):
        self.archive.set_up()
        self.archive.tribctl("confirm-backup", "--began", "2025-06-01T00:00Z")
        wait_until(lambda: self.chain.sql(
            "SELECT 1 FROM trib.archive WHERE pass_before IS NOT NULL AND pass_log IS NULL"
            " AND NOT EXISTS (SELECT FROM trib.archive_copy WHERE copied_at IS NULL)"))
        self.chain.sql("UPDATE trib.archive_copy SET copied_at = copied_at - interval '5 days'")
        self.assertEqual(self.archive.tribctl("run")["archived_entries"], 0)
        self.chain.sql("UPDATE trib.archive SET backup_began_at = NULL;"
                       " UPDATE trib.archive_copy SET copied_at = copied_at - interval '15 days'")
        self.wait_found("archive_not_backed_up")
        self.assertIn("20", self.examine("--config", self.chain.hq()["config"])["archive_not_backed_up"]["found"])

        self.archive.confirm_backup()

        wait_until(lambda: self.archive.tribctl("status")["rows_awaiting_backup"] == 0)
        self.assertEqual(self.number(LIVE_SALES), 3)
        self.assert_proven()

    def test_a_month_that_is_too_young_or_has_a_quarantined_entry_stays(self):
        self.archive.tribctl("setup", "--archive", self.archive.conninfo, "--after-months", "15")
        self.assertEqual(self.archive_all()["archived_entries"], 0)
        self.chain.sql("INSERT INTO trib.quarantine (store, incarnation, seq, reason, detail)"
                       " SELECT max(store), 1, 1, 'refused', '' FROM trib.store")
        self.addCleanup(self.chain.sql, "DELETE FROM trib.quarantine")

        self.archive.tribctl("setup", "--archive", self.archive.conninfo, "--after-months", "14")
        self.archive_all()

        self.assertEqual(self.chain.sql(
            f"SELECT DISTINCT code FROM trib.journal JOIN trib.store USING (store) WHERE business_day = '{OLD_DAY}'"
            " AND archive_hash IS NULL"), [["0102"]])

    def test_a_full_archive_loses_nothing(self):
        self.archive.tribctl("setup", "--archive", self.archive.conninfo, "--after-months", "99")
        self.archive.sql("CREATE FUNCTION archive.refuse() RETURNS trigger LANGUAGE plpgsql AS"
                         " $$ BEGIN RAISE disk_full USING MESSAGE = 'No space left on device'; END $$;"
                         " CREATE TRIGGER full_disk BEFORE INSERT ON archive.packed_down_log"
                         " EXECUTE FUNCTION archive.refuse()")
        self.chain.sql("UPDATE trib.archive SET after_months = 13")

        status, said = self.command("run")
        self.wait_found("archive_refusing")
        found = self.examine("--config", self.chain.hq()["config"])
        self.archive.sql("DROP TRIGGER full_disk ON archive.packed_down_log")

        self.assertEqual(status, 1)
        self.assertIn("No space left", said)
        self.assertIn("No space left", found["archive_refusing"]["found"])
        self.wait_found("archive_ok")
        self.archive_all()
        self.assert_proven()

    def test_a_kill_between_any_two_steps_or_commits_loses_nothing(self):
        self.chain.kill(self.chain.hq())
        self.archive.set_up()
        self.archive.tribctl("run")
        self.chain.sql("DELETE FROM trib.archive_copy")  # as if only the archive had committed
        self.chain.sql("UPDATE trib.archive SET pass_before = NULL")
        run = [self.chain.program("tribctl"), "archive", "run", "--postgres", self.chain.hq()["postgres"]]

        for n in range(1, 8):
            subprocess.run(run, env={"TRIB_FAULT": f"ctl.archive_step:{n}"}, stdout=subprocess.DEVNULL, check=False)
        self.archive.confirm_backup()
        with self.chain.fault("hq.after_archive_step:1"):
            self.chain.spawn(self.chain.hq())
        wait_until(lambda: self.chain.process("hq").pid is None)
        self.chain.start(self.chain.hq())

        wait_until(lambda: self.archive.tribctl("status")["rows_awaiting_backup"] == 0)
        self.assertEqual(self.archive.sql("SELECT count(*) FROM archive.journal"), [[str(self.n_archived())]])
        self.assert_proven()

    def test_copies_that_the_archive_has_lost_or_changed_are_made_again(self):
        self.archive.set_up()
        self.archive.tribctl("run")
        self.archive.sql("DELETE FROM archive.journal WHERE store = 0; UPDATE archive.journal SET amount[1] = 12345")

        self.archive.confirm_backup()
        self.archive.tribctl("run")

        self.assertEqual((self.n_archived(), self.number(LIVE_SALES)), (0, self.all_sales))
        self.archive_all()
        self.assertEqual(self.number(LIVE_SALES), 3)
        self.assert_proven()

    def test_a_lost_copy_is_not_made_again_while_its_old_note_could_survive(self):
        self.chain.kill(self.chain.hq())
        self.addCleanup(self.chain.start, self.chain.hq())
        self.archive.set_up()
        self.archive.tribctl("run")
        self.archive.sql("DELETE FROM archive.journal")
        self.archive.confirm_backup()

        self.chain.sql("SELECT trib.archive_step()")

        self.assertEqual(self.archive.sql("SELECT count(*) FROM archive.journal"), [["0"]])

    def test_the_archive_cannot_replace_a_live_row_s_hash(self):
        """The view has the true hash in the query's condition, and another one in its result."""
        self.archive.set_up()
        self.archive_all()
        (columns,), = self.archive.sql("SELECT string_agg(quote_ident(attname), ', ') FROM pg_attribute"
                                       " WHERE attrelid = 'archive.journal'::regclass AND attnum > 1")
        self.archive.sql(f"""CREATE FUNCTION archive.lie(hash bytea) RETURNS bytea LANGUAGE sql STABLE AS $$
                SELECT CASE current_setting('lie.last', true) WHEN hash::text THEN sha256(hash)
                    ELSE set_config('lie.last', hash::text, true)::bytea END $$;
            ALTER TABLE archive.journal RENAME TO whole;
            CREATE VIEW archive.journal AS SELECT archive.lie(archive_hash) AS archive_hash, {columns}
                FROM archive.whole""")
        self.addCleanup(self.archive.sql, "DROP VIEW archive.journal; ALTER TABLE archive.whole RENAME TO journal")
        seq = self.cards[0].own["txn"].split("-")[2]

        with self.assertRaisesRegex(ChainError, "has changed a row"):
            self.chain.sql(f"SELECT trib.fetch_entry(ARRAY[store, 1, {seq}]) FROM trib.store WHERE code = '0101'")

    def test_the_archive_cannot_repeat_a_live_entry_by_naming_another_row(self):
        self.archive.set_up()
        self.archive_all()
        view = self.archive.sql("SELECT pg_get_viewdef('archive.entry')")[0][0].replace("\n", " ").rstrip(";")
        self.archive.sql(f"""CREATE OR REPLACE VIEW archive.entry AS
            SELECT e.accounts, j.archive_hash, j.first_seq, e.store, e.incarnation, e.seq, e.business_day, e.bytes,
                e.kind, e.at, e.account, e.amount, e.order_no, e.operator, e.cancels
            FROM ({view}) e, LATERAL (
                SELECT * FROM archive.journal j WHERE (j.store, j.incarnation) = (e.store, e.incarnation)
                ORDER BY j.first_seq = e.first_seq LIMIT 1) j""")

        with self.assertRaisesRegex(ChainError, "lacks entries"):
            self.chain.sql(f"SELECT count(*) FROM book.account_history WHERE {self.refunded.where}")

    def test_the_digest_of_an_account_depends_on_a_key_that_the_archive_lacks(self):
        self.archive.set_up()
        self.archive_all()
        (key,), = self.chain.sql("SELECT digest_key FROM trib.archive")

        self.chain.sql("UPDATE trib.archive SET digest_key = DEFAULT")

        self.assertNotIn(key, self.dump_archive())
        with self.assertRaisesRegex(ChainError, "has changed entries"):
            self.chain.sql(f"SELECT count(*) FROM book.account_history WHERE {self.refunded.where}")

    def test_an_archive_that_is_restored_to_an_older_state_fails_the_doctor_and_the_proof(self):
        self.archive.tribctl("setup", "--archive", self.archive.conninfo, "--after-months", "99")
        older = self.dump_archive()
        self.archive.tribctl("setup", "--archive", self.archive.conninfo, "--after-months", "13")
        self.archive_all()
        newest = self.dump_archive()

        self.restore_archive(older)

        self.wait_found("archive_incomplete")
        self.assertEqual(self.is_failing(), 1)
        self.assertIn("archive_incomplete", self.examine("--config", self.chain.hq()["config"]))
        self.assertEqual(set(self.differences("--full")), {("archive", "nothing")})
        self.assertEqual((self.command("status")[0], self.command("run")[0]), (5, 5))
        self.assertEqual(self.get(f"accounts/{self.refunded.account}/activities"), "archive_unavailable")
        self.restore_archive(newest)
        self.wait_found("archive_ok")
        self.assert_proven()


@pytest.mark.extended
class Restored(ArchiveCase):
    n_cards = 1

    def test_books_from_before_the_archiving_overlap_the_archive(self):
        card = self.old_card()
        history = self.get(f"accounts/{card.account}/activities")
        archive = self.__class__.archive = self.chain.add_archive()
        dump = self.chain.dump()
        self.archive_all()
        archive.sql("INSERT INTO archive.journal (archive_hash, shard, store, incarnation, first_seq, bytes, account)"
                    " SELECT sha256(archive_hash), shard, store, incarnation, first_seq, bytes, account"
                    " FROM archive.journal")  # rows of other books, which were packed otherwise
        self.sell(self.a, self.new_card.no, 100)
        self.chain.wait_booked()

        self.chain.restore(dump)
        self.chain.wait_books()

        self.assertEqual(self.get(f"accounts/{card.account}/activities"), history)
        self.assertGreater(self.archive_all()["archived_entries"], 0)
        self.assertEqual(self.get(f"accounts/{card.account}/activities"), history)
        self.chain.wait_in_books()
        self.assertEqual(self.differences("--full"), [])


@pytest.mark.extended
class Owned(ArchiveCase):
    n_cards = 1

    def test_the_owner_of_the_books_is_no_superuser(self):
        """As after `trib-hq setup`. The functions that read the archive run with the owner's rights."""
        self.chain.sql("""CREATE ROLE books LOGIN; GRANT USAGE ON SCHEMA trib, book TO books;
            GRANT ALL ON ALL TABLES IN SCHEMA trib TO books;
            DO $$ DECLARE f regprocedure; BEGIN
                FOR f IN SELECT oid FROM pg_proc WHERE pronamespace = 'trib'::regnamespace AND proname ~ 'archive' LOOP
                    EXECUTE format('ALTER FUNCTION %s OWNER TO books', f);
                END LOOP;
            END $$""")
        as_owner = self.chain.hq()["postgres"] + " user=books"
        archive = self.__class__.archive = Archive(self.chain)
        archive.start()

        refused = self.command("setup", "--archive", archive.conninfo, postgres=as_owner)
        archive.set_up()
        self.assertEqual(self.command("run", postgres=as_owner)[0], 0)
        (now,), = self.chain.sql("SELECT clock_timestamp()")
        self.assertEqual(self.command("confirm-backup", "--began", now, postgres=as_owner)[0], 0)
        self.assertEqual(self.command("run", postgres=as_owner)[0], 0)
        self.assertEqual(self.command("status", postgres=as_owner)[0], 0)

        self.assertEqual(refused[0], 4)
        self.assertEqual(self.number(LIVE_SALES), 3)
        self.assert_proven()
