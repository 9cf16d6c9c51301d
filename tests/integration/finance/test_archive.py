"""With a month in the archive, users, stores and the proof get what they got before (B210 to B215). The same tests run
on PostgreSQL and, where it is installed, on Citus."""

import pathlib
import unittest

import pytest

import card_leaks
from archive import POSTGRES, citus_is_installed
from archive_case import LIVE_SALES, MONTH, OLD_DAY, TEA, ArchiveCase, wait_until
from harness import ChainError, http
from programs import run_program

LOGS = ("journal", "packed_down_log", "packed_booking")
OF_JOURNAL = ("journal_entry", "account_history", "discount", "receipt_line")
FLIP = "set_byte({0}, length({0}) - 1, get_byte({0}, length({0}) - 1) # 1)".format


@pytest.mark.extended
class Archived(ArchiveCase):
    has_citus = False

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        case = cls()
        cls.chain.sql("CREATE ROLE north LOGIN IN ROLE tributary_report; CREATE ROLE money LOGIN IN ROLE"
                      " tributary_report, tributary_finance; INSERT INTO trib.region_role VALUES ('north', 1)")
        cls.before = case.answers()
        cls.archive = cls.chain.add_archive(cls.has_citus)
        cls.status = cls.archive_all()
        cls.live_sales = case.number(LIVE_SALES)
        cls.after = case.answers()

    def answers(self):
        """All that a user can read of March."""
        card = self.refunded
        paths = (f"accounts/{card.account}/activities", f"transactions?from={OLD_DAY}&to={OLD_DAY}",
                 f"transactions?account={card.account}", f"transactions?number={card.away['order_no']}",
                 f"transactions/{card.own['txn']}", f"transactions/{card.top_up['txn']}", "journal/0101?from=2&limit=9",
                 f"settlements/{MONTH}/lines?store=0102")
        found = {path: self.get(path) for path in paths}
        self.assertEqual([answer for answer in found.values() if isinstance(answer, str)], [])
        for login in ("north", "money"):
            for view in OF_JOURNAL:
                found[login, view] = self.chain.sql(
                    f"SET SESSION AUTHORIZATION {login};"
                    f" SELECT v::text FROM book.{view} v WHERE business_day = '{OLD_DAY}' ORDER BY 1")
        found["one account"] = self.chain.sql(
            f"SELECT v::text FROM book.account_history v WHERE {card.where} ORDER BY 1")
        return found

    def test_the_archive_has_no_card_number(self):
        self.assertEqual(card_leaks.find(self.chain), {})

    def test_the_old_sales_are_gone_except_those_that_were_refunded(self):
        self.assertEqual(self.live_sales, 3)
        self.assertEqual((self.status["archived_through"], self.status["rows_awaiting_backup"]), (OLD_DAY, 0))
        self.assertGreater(self.status["archived_entries"], 3 * self.n_cards)
        for table in LOGS:
            self.assertGreater(self.number(f"SELECT count(archive_hash) FROM trib.{table}"), 0, table)

    def test_pages_and_views_show_the_same(self):
        for name, answer in self.before.items():
            with self.subTest(name=name):
                self.assertNotIn(answer, ([], {}))
                self.assertEqual(self.after[name], answer)

    def test_a_login_cannot_replace_a_catalog_by_a_temporary_table(self):
        self.chain.sql("GRANT TEMPORARY ON DATABASE tributary TO north")

        rows = self.chain.sql(
            "SET SESSION AUTHORIZATION north; CREATE TEMP TABLE pg_attribute ();"
            f" SELECT v::text FROM book.receipt_line v WHERE business_day = '{OLD_DAY}' ORDER BY 1")

        self.assertEqual(rows, self.before["north", "receipt_line"])

    def test_the_full_proof_passes_and_the_daily_one_continues(self):
        self.assert_proven()
        self.sell(self.a, self.new_card.no, 100)
        self.chain.wait_booked()

        daily = self.chain.tribctl("books", "check")

        self.assertEqual((daily["differences"], daily.get("full_because")), ([], None))

    def test_a_store_refunds_its_own_archived_sale_and_top_up(self):
        card = self.old_card()

        self.refund(self.a, card.own)
        self.refund(self.b, card.away, amount=5000)
        self.chain.wait_booked()

        self.assertEqual(self.of_card(card.no), 60000 - 5000)
        self.assert_proven()

    def test_another_store_refunds_an_archived_sale(self):
        card = self.old_card()

        self.refund(self.b, card.own)
        self.order(self.a, "refunds", of={"store": "0102", "order_no": card.away["order_no"]})
        self.chain.wait_booked()

        self.assertEqual(self.of_card(card.no), 60000)
        self.assert_proven()

    def test_support_refunds_an_archived_sale(self):
        card, hq = self.old_card(), self.chain.hq()
        before = self.of_card(card.no)

        status, _, proposal = http(f"{hq['url']}/v1/transactions/{card.away['txn']}/refund", "POST", hq["token"],
                                   {"amount": 10000, "reason": "a test"}, None, 60)
        self.chain.wait_booked()

        self.assertEqual((status, self.of_card(card.no)), (202, before + 10000), proposal)
        self.assert_proven()

    def test_the_charge_for_an_old_top_up_is_shared_by_its_archived_sales(self):
        card = self.old_card()

        self.refund(self.a, card.top_up, card_no=card.no)

        (shares,), = wait_until(lambda: self.chain.sql(
            f"SELECT cardinality(creditors) FROM trib.saved_charge WHERE {card.where} AND creditors IS NOT NULL"))
        self.assertEqual(shares, "2")  # HQ and 0102 have borne a part of the bonus
        self.assert_proven()

    def test_an_archived_sale_was_the_first_purchase(self):
        card, code = self.old_card(), "0103"
        self.chain.sql(f"UPDATE trib.tier_status SET has_bought = false WHERE {card.where}")
        host = self.chain.add_store(code, 1)
        wait_until(lambda: self.chain.health(host)["rules_version"] > 0)

        sale = self.sell(host, card.no, 10000, lines=TEA)

        self.assertEqual((card.own["payable"], sale["payable"]), (9700, 10000))

    def test_a_changed_byte_in_the_archive_is_found_and_never_shown(self):
        card = self.old_card()
        _, _, seq = card.own["txn"].split("-")
        store = self.number("SELECT store FROM trib.store WHERE code = '0101'")
        of_sale = f"store = {store} AND {seq} BETWEEN first_seq AND last_seq"
        reads = (f"accounts/{card.account}/activities", f"transactions/{card.own['txn']}")

        for table, column, where, paths in (
                ("journal", f"bytes[{seq} - first_seq + 1]", of_sale, reads),
                ("packed_down_log", "messages[1]", "true", ()), ("packed_booking", "hash", "true", ())):
            with self.subTest(table=table):
                flip = f"UPDATE archive.{table} SET {column} = {FLIP(column)} WHERE {where}"
                self.archive.sql(flip)
                found, answers = self.differences("--full"), [self.get(path) for path in paths]
                self.archive.sql(flip)

                self.assertEqual(set(found), {("archive", "other contents")})
                self.assertEqual(answers, ["archive_unavailable"] * len(paths))
        self.assert_proven()

    def test_the_proof_finds_changes_of_what_stays_live(self):
        refund = "amount[array_position(kind, 37::smallint)]"

        for table, change, where in (
                ("archived_account", "has_sale = NOT has_sale", self.refunded.where),
                ("journal", f"{refund} = {refund} # 1", "archive_hash IS NOT NULL AND 37 = ANY (kind)")):
            with self.subTest(table=table):
                self.chain.sql(f"UPDATE trib.{table} SET {change} WHERE {where}")
                found = self.differences("--full")
                self.chain.sql(f"UPDATE trib.{table} SET {change} WHERE {where}")

                self.assertEqual({check for check, _ in found}, {"archive"})

    def test_commands_refuse_mistakes_and_change_nothing(self):
        books, archive = self.chain.hq()["postgres"], self.archive.conninfo
        self.archive.sql("CREATE DATABASE empty")
        before = self.archive.tribctl("status")

        for expected, said, args, postgres in (
                (2, "13", ("setup", "--archive", archive, "--after-months", "12"), None),
                (1, "needs its own", ("setup", "--archive", books), None),
                (3, "cannot be reached", ("setup", "--archive", "host=/nowhere"), None),
                (5, "lacks rows", ("setup", "--archive", f"{archive} dbname=empty"), None),
                (2, "not valid", ("setup", "--archive", "postgres://u:secret@[bad/x"), None),
                (2, "password=…", ("setup", "--archive", "host=x", "password=secret"), None),
                (1, "not HQ's database", ("status",), archive),
                (2, "with its zone", ("confirm-backup", "--began", "2025-06-01 02:00"), None),
                (1, "in the future", ("confirm-backup", "--began", "2035-06-01T02:00+08"), None),
                (4, "the login of trib-hq", ("run",), f"{books} user=money")):
            with self.subTest(args=args):
                status, output = self.command(*args, postgres=postgres)

                self.assertEqual(status, expected, output)
                self.assertIn(said, output)
                self.assertNotIn("secret", output)
        self.assertEqual(self.archive.tribctl("status"), before)

    def test_the_chain_s_status_has_the_archive(self):
        rows = {row["name"]: row["state"] for row in self.chain.status()}

        self.assertEqual(rows["archive"], "running")

    def test_setup_can_be_repeated_even_during_a_dump(self):
        with self.locked("ACCESS SHARE"):
            self.archive.set_up()

        self.assertIsInstance(self.get(f"accounts/{self.refunded.account}/activities"), dict)

    def test_setup_adds_a_column_that_the_archive_lacks(self):
        self.chain.sql("ALTER TABLE trib.packed_booking ADD later int")
        self.addCleanup(self.chain.sql, "ALTER TABLE trib.packed_booking DROP later")

        self.archive.set_up()

        self.assertEqual(self.archive.sql("SELECT count(later) FROM archive.packed_booking"), [["0"]])

    def test_setup_keeps_the_password_that_the_archive_asks_for(self):
        rules = pathlib.Path(self.archive.folders[0], "pg/data/pg_hba.conf")
        rules.write_text("local all asked scram-sha-256\n" + rules.read_text("utf-8"), "utf-8")
        self.archive.sql("CREATE ROLE asked LOGIN SUPERUSER PASSWORD 'own'")
        self.archive.sql("SELECT pg_reload_conf()")
        conninfo = f"{self.archive.conninfo} user=asked"
        self.addCleanup(self.archive.set_up)
        wait_until(lambda: "no password" in self.command("status", postgres=conninfo)[1], what="the new rule")

        status, said = self.command("setup", "--archive", conninfo, PGPASSWORD="own")

        self.assertEqual(status, 0, said)
        self.assertIsInstance(self.get(f"accounts/{self.refunded.account}/activities"), dict)

    def test_setup_neither_logs_a_password_nor_keeps_one_that_the_archive_did_not_ask_for(self):
        refused = f"{self.archive.conninfo} password=s3cret client_encoding=UTF8"  # postgres_fdw has no such option

        statuses = (self.command("setup", "--archive", refused)[0],
                    self.command("setup", "--archive", self.archive.conninfo, PGPASSWORD="s3cret")[0])

        self.assertEqual(statuses, (1, 0))
        log = pathlib.Path(self.chain.dir, "pg/log").read_text("utf-8")
        self.assertIn('invalid option "client_encoding"', log)
        self.assertNotIn("s3cret", log + str(self.chain.sql("SELECT umoptions FROM pg_user_mapping")))


@pytest.mark.extended
@unittest.skipUnless(citus_is_installed(), "Citus is not installed")
class OnCitus(Archived):
    has_citus = True

    def test_each_table_is_spread_over_both_workers(self):
        spread = self.archive.sql("SELECT table_name, count(DISTINCT nodename) FROM citus_shards GROUP BY 1 ORDER BY 1")

        self.assertCountEqual(spread, [[f"archive.{log}", "2"] for log in LOGS])

    def test_a_coordinator_without_citus_takes_no_rows(self):
        self.archive.stop()
        run_program([POSTGRES, "start", self.archive.folders[0]])
        try:
            with self.assertRaisesRegex(ChainError, "citus_is_loaded"):
                self.archive.sql("INSERT INTO archive.journal (archive_hash, shard) VALUES ('', 1)")
        finally:
            self.archive.stop()
            self.archive.start()
            self.wait_found("archive_ok")
