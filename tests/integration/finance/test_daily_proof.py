"""`books check` continues from its last result. It finds what is wrong in the live tables, and `--full` finds the
rest."""

import contextlib
import os
import sqlite3

import pytest

from harness import http, wait_until
from incarnations_case import REASON, IncarnationsCase


@pytest.mark.slow
class DailyProof(IncarnationsCase):
    def setUp(self):
        self.host, self.other = self.chain.store("0101"), self.chain.store("0201")
        self.old = self.card(self.host, 50000)
        self.sale = self.sell(self.other, self.old, 3000)
        self.refund(self.other, self.sale, amount=1000)
        self.account = self.of_account(self.old)
        self.assertEqual(self.check("--full")["differences"], [])

    def of_account(self, card):
        """SQL for the rows of the card's account."""
        return f"account = (SELECT account FROM trib.card WHERE {self.chain.is_card(card)})"

    def check(self, *more):
        self.chain.wait_at_rest(self.host, self.other, with_reports=True)
        status, _, answer = http(f"{self.chain.hq()['url']}/v1/books/check", "POST", self.chain.hq()["token"],
                                 {"full": bool(more)}, None, 120)
        self.assertEqual(status, 200, answer)
        return answer

    def finds(self, *checks, because=None):
        """The daily proof finds these. It begins at the first entry only for that reason."""
        answer = self.check()
        self.assertEqual(({d["check"] for d in answer["differences"]}, answer.get("full_because")),
                         (set(checks), because), answer)
        return answer

    @contextlib.contextmanager
    def seeded(self, change, undo):
        self.chain.sql(change)
        try:
            yield
        finally:
            self.chain.sql(undo)

    @pytest.mark.quick
    def test_it_reads_only_new_entries_and_ends_where_the_full_proof_does(self):
        second = self.card(self.other, 2000)
        self.finds()
        steps = (lambda: self.sell(self.other, self.old, 700),
                 lambda: self.refund(self.host, self.sale, amount=500),
                 lambda: self.chain.tribctl("card", "merge", self.id_of(second), "--into", self.id_of(self.old),
                                            *REASON),
                 lambda: self.sell(self.host, second, 49000),
                 lambda: self.chain.tribctl("account", "adjust", self.id_of(self.old), "--principal", "5fen", *REASON),
                 lambda: self.order(self.host, "sales", card_no=self.old, amount=100))
        for step in steps:
            before = self.check()["entries"]
            step()
            answer = self.finds()
            self.assertEqual(answer["entries_read"], answer["entries"] - before)
        full = self.check("--full")
        self.assertEqual((full["differences"], full["accounts"], full["entries_read"]),
                         ([], answer["accounts"], full["entries"]))
        self.assertGreaterEqual(full["entries"], answer["entries"])

    def id_of(self, card):
        return self.call(self.host, "cards/search", 200, card_no=card)["accounts"][0]["account"]

    def test_it_finds_a_change_of_any_old_row_until_that_is_undone(self):
        for check, change in (
                ("holding", f"UPDATE trib.holding SET principal = principal {{}} 1 WHERE {self.account}"
                            " AND principal > 9999"),
                ("account", f"UPDATE trib.account SET home_store = home_store {{}} 1 WHERE {self.account}"),
                ("posting", "UPDATE trib.posting SET debit = debit {} 1"),
                ("day_total", "UPDATE trib.day_total SET count = count {} 1"),
                ("receipt", "UPDATE trib.receipt SET refunded = refunded {} 1")):
            with self.subTest(check=check):
                with self.seeded(change.format("-" if check == "holding" else "+"),
                                 change.format("+" if check == "holding" else "-")):
                    self.finds(check)
                    self.finds(check)
                self.finds()

    def test_it_reports_what_a_changed_text_of_an_old_account_was(self):
        self.card(self.other, 1)
        self.finds()
        for column, was in (("account_type", "default"), ("card_no_masked", "******" + self.old[-4:]), ("tier", "")):
            change = f"UPDATE trib.account SET {column} = '{{}}' WHERE {self.account}"
            with self.subTest(column=column):
                with self.seeded(change.format("gold"), change.format(was)):
                    self.assertEqual([(d["expected"], d["found"]) for d in self.finds("account")["differences"]],
                                     [(was, "gold")])
                self.finds()

    def test_an_error_does_not_prove_itself_when_new_entries_build_on_it(self):
        change = f"UPDATE trib.holding SET principal = principal {{}} 1 WHERE {self.account} AND principal > 9999"
        with self.seeded(change.format("-"), change.format("+")):
            self.sell(self.host, self.old, 100)
            self.finds("holding")
        self.sell(self.host, self.old, 100)  # the members' list may have copied the wrong balance, and copies it anew
        self.finds()

    def test_it_finds_a_row_that_ingest_has_not_written(self):
        self.sell(self.host, self.old, 1)
        self.finds()
        with self.seeded("CREATE FUNCTION trib.skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';"
                         " CREATE TRIGGER skip BEFORE UPDATE ON trib.posting FOR EACH ROW WHEN"
                         " (old.ledger_account = 7) EXECUTE FUNCTION trib.skip()", "DROP FUNCTION trib.skip CASCADE"):
            self.sell(self.host, self.old, 100)
            self.chain.wait_booked()
        self.finds("posting")
        self.chain.sql("UPDATE trib.posting SET credit = credit + 100 WHERE ledger_account = 7"
                       " AND (store, business_day)"
                       " = (SELECT store, max(business_day) FROM trib.posting JOIN trib.store USING (store)"
                       f" WHERE code = '{self.host['store']}' GROUP BY store)")
        self.finds()

    def test_it_finds_a_row_that_is_gone(self):
        for table, rows, check in (("holding", f"{self.account} AND principal > 9999", "holding"),
                                   ("card", self.chain.is_card(self.old), "card")):
            with self.seeded(f"CREATE TABLE trib.kept AS SELECT * FROM trib.{table} WHERE {rows};"
                             " ALTER TABLE trib.kept DROP COLUMN IF EXISTS is_empty;"  # a generated one
                             f" DELETE FROM trib.{table} WHERE {rows}",
                             f"INSERT INTO trib.{table} SELECT * FROM trib.kept; DROP TABLE trib.kept"):
                answer = self.check()
                self.assertEqual(answer["full_because"], "rows_changed")
                self.assertIn(check, [d["check"] for d in answer["differences"]])
            self.finds(because="no_proof")

    def test_only_the_full_proof_reads_old_entries_and_what_it_finds_is_not_forgotten(self):
        flip = ("UPDATE trib.journal SET bytes[1] = set_byte(bytes[1], 40, get_byte(bytes[1], 40) # 1)"
                f" WHERE store = (SELECT store FROM trib.store WHERE code = '{self.host['store']}') AND first_seq = 1")
        with self.seeded(flip, flip):
            self.finds()
            status, output = self.chain.tribctl_status("books", "check", "--full")
            self.assertEqual(status, 5, output)
            self.assertIn("journal", output)
            self.assertNotEqual(self.check()["differences"], [])
        self.finds(because="no_proof")

    def test_without_its_file_it_begins_at_the_first_entry(self):
        path = os.path.join(self.chain.hq()["data"], "proof.db")
        self.assertEqual(os.stat(path).st_mode & 0o777, 0o600)
        with open(path, "r+b") as f:
            f.write(b"damaged" * 9000)
        self.finds(because="no_proof")
        self.finds()

    def test_a_text_that_its_file_has_lost_makes_it_begin_at_the_first_entry(self):
        with contextlib.closing(sqlite3.connect(os.path.join(self.chain.hq()["data"], "proof.db"))) as db, db:
            self.assertEqual(db.execute("DELETE FROM kept WHERE instr(value, ?) = 1", (b"default",)).rowcount, 1)
        self.finds(because="no_proof")
        self.finds()

    def test_both_proofs_find_a_character_behind_the_longest_masked_number(self):
        card = "x" * 40 + f"{next(self.numbers):024d}"
        self.call(self.host, "cards", card_no=card)
        self.finds()
        change = f"UPDATE trib.account SET card_no_masked = {{}} WHERE {self.of_account(card)}"
        with self.seeded(change.format("card_no_masked || '0'"), change.format("left(card_no_masked, 64)")):
            self.finds("account")
            self.assertEqual([d["check"] for d in self.check("--full")["differences"]], ["account"])

    def test_a_check_that_takes_long_reports_how_far_it_is(self):
        def ask(method, path, body=None):
            status, _, answer = http(f"{self.chain.hq()['url']}/v1/{path}", method,
                                     self.chain.hq()["token"], body)
            return status, answer

        self.sell(self.host, self.old, 1)
        self.chain.wait_booked()
        with self.chain.locked("trib.points_debt"):
            status, begun = ask("POST", "books/check", {"full": True, "wait_s": 0})
            self.assertEqual(status, 202)
            wait_until(lambda: ask("GET", f"books/checks/{begun['check']}")[1]["entries_to_read"] > 0)
            self.assertEqual(ask("POST", "books/check")[0], 429)
        wait_until(lambda: ask("GET", f"books/checks/{begun['check']}")[0] == 200)
        self.assertIn("100 % of the entries are read", self.chain.tribctl_status("books", "check", "--full")[1])
