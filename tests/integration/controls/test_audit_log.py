"""The audit log names what each call touched (IC16), and nobody can change it unnoticed (IC17). The tests act as users
through the API, and as the database's owner through SQL."""

import concurrent.futures
import contextlib
import json
import os
import pathlib
import re
import subprocess
import unittest

import pytest

from harness import TOP, ChainError, http, wait_until
from hq_case import WHY, HqCase
from restore_case import BackedUpChain

TABLES = ("action", "action_end", "action_mac")


@pytest.mark.slow
class Subjects(HqCase):
    staff = {"he": "support", "zhao": "operations", "qian": "operations", "wu": "auditor", "chen": "rule_author"}

    def logged(self, query):
        """[(user, call, status)] of the rows that the filter finds."""
        return [(a["by"], a["call"], a["status"]) for a in self.expect(200, "wu", f"GET log?{query}")["items"]]

    def test_a_call_by_card_number_names_the_account_even_if_it_is_refused(self):
        card, account, _ = self.card()

        self.expect("forbidden", "chen", "POST cards/block", {"card_no": card, **WHY})
        self.expect(200, "he", "POST cards/block", {"card_no": card, **WHY})
        self.expect(200, "he", "POST accounts/search", {"card_no": card})

        self.assertEqual(self.logged(f"account={account}"), [
            ("chen", "POST /v1/cards/block", 403), ("he", "POST /v1/cards/block", 200),
            ("he", "POST /v1/accounts/search", 200)])

    def test_a_number_in_the_wrong_field_names_nothing(self):
        self.expect("forbidden", "chen", "POST cards/block", {"card_no": "13800135678", "store": "13800135678"})
        self.expect("forbidden", "chen", "POST stores/%ff/remove", WHY)

        rows = self.tribctl("wu", "log", "list", "--user", "chen")[-2:]

        self.assertEqual([(a["status"], a["store"], a["accounts"]) for a in rows], [(403, None, [])] * 2)

    def test_a_search_by_phone_names_the_accounts_that_it_found(self):
        account = self.chain.till("0101", "POST", "/v1/cards", {
            "card_no": "6101", "member": {"name": "王小明", "phone": "13900002222"}})[2]["account"]

        wait_until(lambda: self.expect(200, "he", "POST cards/search", {"phone": "13900002222"})["items"])

        self.assertEqual(self.logged(f"account={account}"), [("he", "POST /v1/cards/search", 200)])

    def test_a_proposal_and_its_approval_name_both_accounts_of_a_merge(self):
        gone, stays = self.card()[1], self.card()[1]

        number = self.expect(202, "he", f"POST accounts/{gone}/merge", {"into": stays, **WHY})["id"]
        self.expect(200, "zhao", f"POST proposals/{number}/approve", {})

        rows = self.tribctl("wu", "log", "list", "--account", gone)
        self.assertEqual([(a["by"], sorted(a["accounts"])) for a in rows],
                         [("he", sorted([gone, stays])), ("zhao", sorted([gone, stays]))])

    def test_a_proposal_and_its_approval_name_the_store(self):
        number = self.expect(202, "qian", "POST stores/0201/limit", {"away_limit": 7000000, **WHY})["id"]
        self.expect(200, "zhao", f"POST proposals/{number}/approve", {})

        rows = self.tribctl("wu", "log", "list", "--store", "0201")

        self.assertEqual([(a["by"], a["call"]) for a in rows[-2:]],
                         [("qian", "POST /v1/stores/0201/limit"), ("zhao", f"POST /v1/proposals/{number}/approve")])
        self.assertEqual({a["store"] for a in rows}, {"0201"})

    def test_a_proposal_about_an_exception_and_a_refund_claim_name_store_and_account(self):
        card, account, txn = self.card()
        (number,), = self.chain.sql("INSERT INTO trib.exception (kind, store, account, evidence)"
                                    " SELECT 'blocked_card_used', home_store, account, '{}' FROM trib.account"
                                    f" JOIN trib.card USING (account) WHERE {self.chain.is_card(card)} RETURNING id")

        self.expect(201, "zhao", "POST proposals",
                    {"subject": {"kind": "exception", "id": int(number)}, "action": "close", **WHY})
        self.expect("forbidden", "chen", "POST refund-claims", {"txn": txn, **WHY})

        self.assertEqual(self.logged(f"account={account}&store=0101"),
                         [("zhao", "POST /v1/proposals", 201), ("chen", "POST /v1/refund-claims", 403)])

    def test_a_bad_filter_is_refused(self):
        for path in ("log?account=6001", "log?store=a-b", "card-changes?user=%ff"):
            self.expect("bad_value", "wu", f"GET {path}")
        self.assertIn("--card-file", self.tribctl("wu", "log", "list", "--account", "6001", status=2))

    def test_a_filter_takes_a_store_that_exists_or_that_the_log_names(self):
        self.expect("forbidden", "chen", "POST stores/0777/remove", WHY)

        self.assertEqual(self.logged("store=0777"), [("chen", "POST /v1/stores/0777/remove", 403)])
        self.expect(200, "wu", "GET card-changes?store=HQ")
        for path in ("log?store=0778", "card-changes?store=0778"):
            self.expect("not_found", "wu", f"GET {path}")

    def test_a_reason_of_200_characters_is_kept_whole(self):
        account, why, why_so = self.card()[1], "𠮷" * 200, "核" * 200

        number = self.expect(202, "qian", f"POST accounts/{account}/adjust", {"bonus": 1, "reason": why})["id"]
        proposal = self.expect(200, "zhao", f"POST proposals/{number}/approve", {"reason": why_so})

        self.assertEqual((proposal["reason"], proposal["decided_reason"]), (why, why_so))
        self.assertTrue(proposal["outcome"]["adjusted"])
        self.assertEqual([a["reason"] for a in self.tribctl("wu", "log", "list", "--account", account)], [why, why_so])

    def test_a_permit_takes_a_reason_of_200_characters_and_no_more(self):
        why = "𠮷" * 200
        self.expect("bad_value", "admin", "POST users", {"name": "ji", "reason": why + "."})
        proposal = self.expect(202, "admin", "POST users", {"name": "ji", "role": "support", "reason": why})
        self.expect(200, "zhao", f"POST proposals/{proposal['id']}/approve", {})

        user = self.tribctl("admin", "user", "add", "ji", "--role", "support", "--reason", why)

        self.assertEqual((proposal["reason"], user["name"]), (why, "ji"))

    def test_the_limit_of_a_logged_request_counts_characters(self):
        packages = [{"store": "0333", "package": "洗" * 21, "count": 1, "uses": 1, "principal": 1, "largest": 1}] * 9
        needs = {"store": "0333", "amount": 0, "points": 0, "cards": 1, "largest": 0, "packages": packages}

        self.expect(202, "qian", "POST import-permits", {**needs, **WHY})

        self.assertEqual([a["request"] for a in self.expect(200, "wu", "GET log?store=0333")["items"]], [needs])

    def test_the_system_log_gets_each_row_without_free_text(self):
        card, account, _ = self.card()

        self.expect(200, "he", "POST cards/block", {"card_no": card, "reason": "says Mrs Wang"})
        self.expect("forbidden", "he", "POST users/Mrs-Wang/disable", WHY)
        self.logged("days=1")  # it is answered after the earlier rows are written

        text = pathlib.Path(self.chain.log("hq")).read_text("utf-8")
        self.assertIn(f'user=he from=127.0.0.1 call="POST /v1/cards/block" accounts={account}\n', text)
        self.assertRegex(text, r'id=(\d+) user=he from=127.0.0.1 call="POST /v1/users/\{\}/disable"\n'
                               r'(.*\n)*?.* id=\1 call=.* status=403\n')
        self.assertNotRegex(text, f"Wang|{card}")

    def test_a_flood_of_refused_calls_keeps_no_other_call_out_of_the_log(self):
        url = f"{self.chain.hq()['url']}/v1/users/wu/disable"
        before = len(self.logged("user=chen"))

        with self.chain.locked("trib.action_mac"):
            for _ in range(300):
                http(url, "POST", self.tokens["chen"], WHY)
            self.expect("forbidden", "wu", "POST users/he/disable", WHY)

        self.assertEqual(len(self.logged("user=chen")) - before, 256)
        self.assertIn(("wu", "POST /v1/users/he/disable", 403), self.logged("user=wu"))
        self.assertIn('why="too many rows wait" user=chen', pathlib.Path(self.chain.log("hq")).read_text("utf-8"))

    def test_card_changes_are_listed_with_lane_and_operator(self):
        card, account, _ = self.card()
        self.chain.sql("CREATE ROLE analyst LOGIN IN ROLE tributary_finance;"
                       " CREATE ROLE east LOGIN IN ROLE tributary_report;"
                       " INSERT INTO trib.region_role VALUES ('east', 1)")

        for verb, more in (("block", {"operator": "Li"}), ("unblock", {"operator": "Ma", "order_no": "U1"})):
            status, _, answer = self.chain.till("0101", "POST", f"/v1/cards/{verb}", {"card_no": card, **more})
            self.assertEqual(status, 200, answer)
        self.expect(200, "he", "POST cards/block", {"card_no": card, **WHY})

        expected = [("block", "0101", 1, "Li", None), ("unblock", "0101", 1, "Ma", None),
                    ("block", "HQ", None, None, "he")]
        self.assertEqual([(c["action"], c["store"], c["lane"], c["operator"], c["users"])
                          for c in self.tribctl("he", "card", "changes", "--account", account)], expected)
        self.assertEqual([c["action"] for c in self.expect(200, "he", "GET card-changes?store=0101&user=Ma")["items"]],
                         ["unblock"])
        self.assertEqual([c.get("lane") for c in self.expect(200, "he", f"GET accounts/{account}")["changes"]],
                         [1, 1, None])
        query = f"SELECT lane, operator FROM book.card_change WHERE card_no_masked ~ '{card[-3:]}$' ORDER BY decision"
        self.assertEqual(self.chain.sql(f"SET SESSION AUTHORIZATION east; {query}"), [["1", "Li"], ["1", "Ma"]])
        self.assertEqual(len(self.chain.sql(f"SET SESSION AUTHORIZATION analyst; {query}")), 3)


@pytest.mark.slow
class Tampering(unittest.TestCase):
    """Before each test, the books check has proven a log that ends with three calls."""

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(BackedUpChain(stores=1, regions=1))

    def setUp(self):
        self.chain.sql("DELETE FROM trib.exception")
        for _ in range(3):
            self.read_log()
        self.wait_ended()
        self.middle = int(self.chain.sql("SELECT max(id) - 1 FROM trib.action")[0][0])
        self.assertEqual(self.differences(), [])

    def ask(self, method, path, body=None):
        hq = self.chain.hq()
        return http(f"{hq['url']}/v1/{path}", method, hq["token"], body, None, 60)

    def read_log(self):
        """A call that is logged itself."""
        status, _, answer = self.ask("GET", "log")
        self.assertEqual(status, 200, answer)
        return answer["items"]

    def wait_ended(self):
        """Wait until the last call has its end row, and HQ has noted that."""
        noted = pathlib.Path(self.chain.hq()["data"], "audit.last")
        wait_until(lambda: self.chain.sql("SELECT seq, is_end FROM trib.action_mac ORDER BY seq DESC LIMIT 1")
                   == [[str(int(noted.read_text("ascii").split()[0])), "t"]])

    def differences(self, full=False):
        """What the books check finds; all of it must be about the audit log."""
        status, _, answer = self.ask("POST", "books/check", {"full": full})
        self.assertEqual(status, 200, answer)
        self.assertLessEqual({d["check"] for d in answer["differences"]}, {"audit_log"})
        self.was_daily = "full_because" not in answer
        return [d["found"] for d in answer["differences"]]

    def cuts(self):
        return self.chain.sql("SELECT (evidence->'rows_written')::int - (evidence->'rows_found')::int"
                              " FROM trib.exception WHERE kind = 'audit_log_cut' AND state = 'open'")

    def as_owner(self, sql):
        self.chain.sql(f"SET session_replication_role = replica; {sql}")

    @contextlib.contextmanager
    def tampered(self, sql):
        """Afterwards all rows are put back."""
        self.chain.sql(";".join(f"CREATE TABLE saved_{t} AS TABLE trib.{t}" for t in TABLES))
        self.as_owner(sql)
        try:
            yield
        finally:
            self.as_owner(";".join(f"DELETE FROM trib.{t}; INSERT INTO trib.{t} TABLE saved_{t}; DROP TABLE saved_{t}"
                                   for t in TABLES))

    def test_the_macs_only_grow(self):
        self.assertRaisesRegex(ChainError, "only grows", self.chain.sql, "DELETE FROM trib.action_mac")

    @pytest.mark.quick
    def test_the_daily_check_reports_a_changed_row(self):
        self.differences()  # the rows are older than this proof

        with self.tampered(f"UPDATE trib.action SET who = 'lin' WHERE id = {self.middle}"):
            self.assertEqual((self.differences(), self.was_daily), (["changed"], True))

    def test_the_daily_check_reports_rows_that_were_changed_without_being_written(self):
        self.chain.sql("CREATE TABLE trib.forged AS TABLE trib.action_end; UPDATE trib.forged SET status = 403")
        self.addCleanup(self.chain.sql, "DROP TABLE trib.forged")
        swap = ("ALTER TABLE trib.action_end RENAME TO spare; ALTER TABLE trib.forged RENAME TO action_end;"
                " ALTER TABLE trib.spare RENAME TO forged")
        swap_columns = "; ".join(f"ALTER TABLE trib.action RENAME {a} TO {b}"
                                 for a, b in (("who", "spare"), ("address", "who"), ("spare", "address")))

        for sql in (swap, swap_columns):
            self.differences()  # the rows are older than this proof
            self.chain.sql(sql)
            try:
                self.assertEqual(("changed" in self.differences(), self.was_daily), (True, True), sql)
            finally:
                self.chain.sql(sql)

    def test_a_mac_covers_each_column(self):
        account = "ARRAY[gen_random_uuid()]"
        changes = [*(("action", change) for change in (
            "at = at + interval '1 microsecond'", "address = '10.0.0.1'", "call = 'GET /v1/health'", "reason = ''",
            "store = '0101'", f"accounts = {account}")),
            *(("action_end", change) for change in ("status = 403", "request = '{}'", f"accounts = {account}"))]
        for _ in changes:
            self.read_log()
        self.wait_ended()

        with self.tampered(";".join(f"UPDATE trib.{table} SET {change} WHERE id = {self.middle + n}"
                                    for n, (table, change) in enumerate(changes))):
            self.assertEqual(self.differences(full=True), ["changed"] * len(changes))

    def test_the_daily_check_reports_a_deleted_call(self):
        for tables, expected in ((TABLES[:2], ["missing"] * 2), (TABLES, ["missing"])):
            self.differences()
            with self.tampered(";".join(f"DELETE FROM trib.{t} WHERE id = {self.middle}" for t in tables)):
                self.assertEqual((self.differences(), self.was_daily), (expected, True))

    def test_a_gap_cannot_be_closed_by_new_numbers(self):
        with self.tampered(";".join(f"DELETE FROM trib.{t} WHERE id = {self.middle}" for t in TABLES)
                           + f"; UPDATE trib.action_mac SET seq = seq - 2 WHERE id > {self.middle}"):
            self.assertIn("changed", self.differences())

    @pytest.mark.quick
    def test_an_added_row_is_reported(self):
        with self.tampered("INSERT INTO trib.action (id, who, address, call) VALUES (-1, 'lin', '', 'POST /v1/users')"):
            self.assertEqual(len(self.differences()), 1)

    def test_stripped_macs_are_reported(self):
        with self.tampered("DELETE FROM trib.action_mac"):
            self.assertEqual(self.differences(), ["the log ends at row 0"])

    def test_without_the_keys_the_check_still_finds_a_missing_row(self):
        folder = pathlib.Path(self.chain.dir, "second")
        folder.mkdir(0o700)
        (key,), = self.chain.sql("SELECT encode(hq_sign_key, 'hex') FROM trib.chain")
        (folder / "hq.pub").touch(0o600)
        (folder / "hq.pub").write_text(f"{key}\n")
        (folder / "hq.conf").write_text(f"[hq]\ndata_dir = {folder}\npostgres = {self.chain.hq()['postgres']}\n")

        with self.tampered(f"DELETE FROM trib.action_end WHERE id = {self.middle}"):
            done = subprocess.run([self.chain.program("trib-hq"), "books-check", "--config", folder / "hq.conf"],
                                  capture_output=True, text=True, check=False)

        self.assertEqual([d["found"] for d in json.loads(done.stdout)["differences"]], ["missing"], done.stderr)

    def test_a_cut_tail_is_reported_and_the_next_call_opens_an_exception(self):
        self.as_owner(";".join(f"DELETE FROM trib.{t} WHERE id >= {self.middle}" for t in TABLES))

        self.assertRegex(" ".join(self.differences()), r"^the log ends at row \d+$")
        rows = self.read_log()

        self.assertEqual(self.cuts(), [["4"]])
        self.assertEqual([(a["by"], a["call"]) for a in rows[-2:]],
                         [("(hq)", "audit_log_cut"), ("(admin)", "GET /v1/log")])
        self.assertEqual(self.differences(full=True), [])

    def test_the_end_of_a_lost_call_is_not_attached_to_another_call(self):
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            with self.chain.locked("trib.card_decision"):
                pool.submit(self.ask, "GET", "card-changes")
                (lost,), = wait_until(lambda: self.chain.sql("SELECT id FROM trib.action WHERE call ~ 'card-changes'"))
                self.as_owner(";".join(f"DELETE FROM trib.{t} WHERE id = {lost}" for t in TABLES))

        cut = self.read_log()[-2]

        self.assertEqual((cut["call"], cut["status"]), ("audit_log_cut", None))
        self.assertIn(f'id={lost} user=(admin) from=127.0.0.1 call="GET /v1/card-changes" status=200',
                      pathlib.Path(self.chain.log("hq")).read_text("utf-8"))
        self.assertEqual(self.differences(full=True), [])

    def test_rows_from_before_the_upgrade_are_covered_from_the_first_start_on(self):
        hq = self.chain.hq()
        self.chain.kill(hq)
        self.as_owner("DELETE FROM trib.action_mac")
        os.remove(os.path.join(hq["data"], "audit.last"))

        self.chain.start(hq)
        wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.action_mac"))

        self.assertEqual((self.differences(), self.cuts()), ([], []))
        with self.tampered(f"UPDATE trib.action SET who = 'lin' WHERE id = {self.middle}"):
            self.assertRegex(" ".join(self.differences()), r"^\d+, but changed$")
        self.differences()
        with self.tampered(f"DELETE FROM trib.action_end WHERE id = {self.middle}"):
            self.assertEqual((len(self.differences()), self.was_daily), (1, True))

    def test_after_a_restore_hq_opens_an_exception_and_continues_from_that_end(self):
        dump = self.chain.dump()
        self.read_log()
        self.wait_ended()

        self.chain.restore(dump)

        self.assertEqual(wait_until(self.cuts), [["2"]])
        self.read_log()
        self.assertEqual(self.differences(full=True), [])

    def test_a_crash_of_postgresql_raises_no_alarm(self):
        self.chain.sql("ALTER SYSTEM SET wal_writer_delay = '10s'")  # so only a commit that waits is on disk
        self.chain.sql("SELECT pg_reload_conf()")
        self.read_log()

        subprocess.run([f"{TOP}/deploy/postgres.sh", "restart", self.chain.dir, "immediate"], check=True,
                       capture_output=True)
        wait_until(lambda: self.ask("GET", "log")[0] == 200)

        self.assertEqual((self.cuts(), self.differences(full=True)), ([], []))

    def test_hq_may_die_before_it_has_noted_a_row(self):
        hq = self.chain.hq()
        self.chain.kill(hq)
        with self.chain.fault("hq.after_audit_row:1"):
            self.chain.start(hq)

        with contextlib.suppress(OSError, ChainError):
            self.ask("GET", "log")
        wait_until(lambda: self.chain.process("hq").pid is None)
        self.chain.start(hq)

        self.assertEqual([a["status"] for a in self.read_log()[-3:]], [200, None, None])
        rows = self.chain.sql("SELECT seq, left(encode(mac, 'hex'), 16) FROM trib.action_mac WHERE seq > 0")
        lines = re.findall(r"event=audit seq=(\d+) mac=(\w+)", pathlib.Path(self.chain.log("hq")).read_text("utf-8"))
        self.assertLessEqual(set(map(tuple, rows)), set(lines))
        self.assertEqual((self.cuts(), self.differences(full=True)), ([], []))

    @pytest.mark.race
    def test_calls_at_the_same_time_and_lost_connections_leave_one_chain(self):
        def call(n):
            if n % 20 == 10:
                self.chain.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
                               " WHERE application_name = 'trib-hq reads'")
            return self.ask("GET", "log?limit=1")[0]

        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            statuses = set(pool.map(call, range(60)))

        self.assertEqual(statuses - {503}, {200})
        self.assertEqual((self.cuts(), self.differences(full=True)), ([], []))
