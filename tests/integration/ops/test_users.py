"""Users at HQ sign in with passwords and tokens, need dual approval for risky changes, are logged, and can be limited
to regions."""

import concurrent.futures
import contextlib
import http.client
import json
import os
import pathlib
import subprocess

import pytest

from harness import TOP, ChainError, pick_psql, wait_until
from hq_case import PASSWORD, WHY, HqCase
from old_system import balances, write_csv

REASON = ("--reason", "a test")


@pytest.mark.slow
class Growing(HqCase):
    def test_one_user_is_enough_until_a_second_may_approve(self):
        limit = ("POST limits", {"away_limit": 5, **WHY})
        self.hire("lin", "finance")
        self.hire("wu", "auditor")
        self.expect(200, "admin", *limit)
        self.expect(200, "lin", *limit)
        (it,), = self.chain.sql("INSERT INTO trib.exception (kind, store, evidence)"
                                " VALUES ('down_stalled', 1, '{}') RETURNING id")
        account = self.card()[1]
        self.assertTrue(
            self.tribctl("admin", "account", "adjust", account, "--points", 1, *REASON)["outcome"]["adjusted"])
        self.assertEqual(self.tribctl("lin", "exception", "propose", it, "close", *REASON)["outcome"], {"closed": 1})

        self.hire("zhao", "operations")
        self.expect(200, "zhao", *limit)  # nobody could approve it
        self.expect(202, "lin", *limit)
        self.assertIn("only manages users", self.tribctl("admin", "store", "list", status=4))

        self.chain.restart_with(self.chain.hq(), "dual_approval = no")
        self.expect(200, "admin", "POST users/zhao/role", {"role": "auditor"})
        self.tribctl("admin", "user", "disable", "zhao")
        self.chain.restart_with(self.chain.hq(), "dual_approval = yes")
        self.expect(202, "lin", *limit)
        self.expect("forbidden", "admin", *limit)

        self.chain.restart_with(self.chain.hq(), "dual_approval = no")
        self.expect(200, "lin", *limit)
        self.expect(200, "admin", *limit)


@pytest.mark.slow
class HqAlone(HqCase):
    staff = {"lin": "finance", "zhao": "operations", "qian": "operations", "chen": "rule_author",
             "he": "support", "zhou": "regional_manager", "wu": "auditor"}

    def restart(self):
        self.chain.kill(self.chain.hq())
        self.chain.start(self.chain.hq())

    # Passwords and tokens

    def new_user(self):
        name = f"p{next(self.numbers)}"
        self.hire(name, "support")
        return name

    def sign_in(self, name, password=PASSWORD, address="127.0.0.1"):
        """The status of a try from that address."""
        with contextlib.closing(http.client.HTTPConnection(self.chain.hq()["url"].removeprefix("http://"),
                                                           source_address=(address, 0))) as line:
            line.request("POST", "/v1/session", json.dumps({"user": name, "password": password}),
                         {"Content-Type": "application/json"})
            return line.getresponse().status

    def test_guessing_slows_down_only_that_user_at_that_address(self):
        victim, colleague = self.new_user(), self.new_user()
        for name in ("nobody", victim):
            with concurrent.futures.ThreadPoolExecutor(12) as pool:
                tries = pool.map(self.sign_in, [name, name.upper()] * 6, "abcdefghijkl")
            self.assertEqual(sorted(tries), [401] * 5 + [429] * 7)
        self.assertEqual(self.sign_in(victim), 429)
        self.assertEqual(self.sign_in(victim, address="127.0.0.2"), 201)
        self.assertEqual(self.sign_in(victim), 429)
        self.assertEqual(self.sign_in(colleague), 201)
        self.assertEqual(self.sign_in("wu"), 401)  # who has no password
        self.expect(200, victim, "GET session")
        self.assertEqual([(a["from"], a["status"]) for a in self.tribctl("wu", "log", "list", "--user", victim)],
                         [("127.0.0.1", status) for status in (200, 201, 200, *[401] * 5)] + [("127.0.0.2", 201)])

    def test_invented_names_take_nobody_s_turn(self):
        with concurrent.futures.ThreadPoolExecutor(40) as pool:
            tries = pool.map(self.sign_in, [*(f"x{i}" for i in range(39)), self.new_user()])
        self.assertEqual(list(tries), [401] * 39 + [201])

    @pytest.mark.quick
    def test_a_token_ends_and_only_the_password_renews_it(self):
        name = self.new_user()
        self.assertIn("--sign-in", self.tribctl(name, "user", "token", name, status=4))
        self.age_users("token_ends_ms", {name: 91 * 24})
        self.expect("token_ended", name, "GET session")
        token = self.tribctl(name, "user", "token", name, "--sign-in", stdin=PASSWORD)["token"]
        self.assertEqual(self.expect(200, token, "GET session")["rights"], ["cards", "propose", "change_cards"])
        self.expect("unauthorized", name, "GET session")

    def test_what_ends_a_session(self):
        name = self.new_user()

        def session(password):
            return self.expect(201, None, "POST session", {"user": name, "password": password})["token"]

        first, second = session(PASSWORD), session(PASSWORD)
        self.expect(200, first, "DELETE session")
        self.expect("unauthorized", first, "GET session")
        self.expect("forbidden", second, "POST users/zhao/token", {})
        self.tribctl("", "user", "password", name, "--sign-in", stdin=f"{PASSWORD}\nanother password\n")
        self.expect("unauthorized", second, "GET session")
        self.expect("token_ended", name, "GET session")
        third = session("another password")
        self.tribctl("admin", "user", "disable", name)
        self.expect("unauthorized", third, "GET session")
        self.expect("user_disabled", "admin", f"POST users/{name}/reset", {})
        self.permitted("admin", f"POST users/{name}/role", {"role": "finance"})
        for token in (name, third):
            self.expect("unauthorized", token, "GET session")
        self.assertEqual(self.sign_in(name, "another password"), 401)

    @pytest.mark.quick
    def test_bad_users_are_refused(self):
        for args, said in ((("add", "(admin)"), "brackets"), (("add", "x", "--role", "boss"), "one of owner, finance"),
                           (("add", "x", "--role", "regional_manager"), "needs them"),
                           (("role", "lin", "finance", "--region", "1"), "no other role"),
                           (("role", "zhou", "regional_manager", "--region", "1,9"), "no such region"),
                           (("add", "x", "--role", "store_manager"), "needs them"),
                           (("add", "x", "--role", "store_manager", "--store", "0101,HQ"), "no such store"),
                           (("add", "x", "--role", "franchisee", "--entity", "HQ"), "no such legal entity"),
                           (("add", "x", "--role", "franchisee", "--entity", "x"), "no such legal entity"),
                           (("role", "lin", "finance", "--entity", "default"), "no other role"),
                           (("disable", "x"), "There is no user x"), (("accept", "x"), "10 to 256")):
            self.assertIn(said, self.tribctl("admin", "user", *args, status=1, stdin="short"))

    # Dual approval

    def test_rules_wait_for_approval_and_a_restart_publishes_them_once(self):
        for name in ("example", "autumn"):
            path = os.path.join(TOP, f"deploy/examples/rules/{name}.json")
            before = self.tribctl("chen", "rules", "show")[0]["version"]
            it = self.tribctl("chen", "rules", "publish", path, *REASON)["id"]
            self.tribctl("zhao", "rules", "diff", f"proposal:{it}", status=5)
            self.tribctl("zhao", "rules", "diff", f"proposal:{it}", path)
            self.assertEqual(self.tribctl("lin", "proposal", "list"), [])
            self.tribctl("lin", "proposal", "show", it, status=4)
            self.tribctl("lin", "proposal", "reject", it, *REASON, status=4)
            with self.chain.fault("hq.before_outcome:1"):
                self.restart()
            self.tribctl("zhao", "proposal", "approve", it, status=3)
            wait_until(lambda: not self.chain.process("hq").pid)
            self.chain.start(self.chain.hq())
            outcome = wait_until(lambda it=it: self.tribctl("chen", "proposal", "show", it).get("outcome"))
            self.assertEqual(outcome, {"version": before + 1})
            self.assertEqual(self.tribctl("chen", "rules", "show")[0]["version"], before + 1)
            self.tribctl("zhao", "rules", "diff", path)
        self.tribctl("chen", "rules", "try", path, "--since", "yesterday")

    def test_a_limit_says_who_when_from_where_and_why(self):
        it = self.tribctl("qian", "store", "limit", "0201", "--set", "7000000fen", "--reason", "a fair")["id"]
        self.expect("own_proposal", "qian", f"POST proposals/{it}/approve", {})
        self.assertTrue(self.tribctl("lin", "store", "limit", "0201")["by_default"])
        done = self.tribctl("zhao", "proposal", "approve", it, "--reason", "agreed")
        self.assertEqual([done[k] for k in ("by", "from", "reason", "decided_by", "decided_from", "decided_reason")],
                         ["qian", "127.0.0.1", "a fair", "zhao", "127.0.0.1", "agreed"])
        self.assertEqual(self.tribctl("lin", "store", "limit", "0201")["away_limit"], 7000000)
        self.expect("forbidden", "qian", "POST users", {"name": "me2"})
        self.assertEqual([(a["call"], a["status"], a["reason"], a["request"])
                          for a in self.tribctl("wu", "log", "list", "--user", "qian")],
                         [("POST /v1/stores/0201/limit", 202, "a fair", {"away_limit": 7000000}),
                          (f"POST /v1/proposals/{it}/approve", 403, None, None), ("POST /v1/users", 403, None, None)])

    def test_there_is_no_way_round_the_approval_of_a_release(self):
        code = self.store("zhao")
        self.card(code)
        self.chain.kill(self.chain.store(code))
        for verb in ("replace", "revoke", "close"):
            self.expect("needs_approval", "zhao", f"POST stores/{code}/{verb}", {"yes": True, "release": True, **WHY})
        self.tribctl("zhao", "store", "revoke", code, "--yes", *REASON)
        proposal = self.tribctl("lin", "store", "release", code, *REASON)
        held = self.tribctl("lin", "store", "incarnations", code)[0]["held"]
        self.assertEqual((proposal["stranded"], held), (1000, 1000))
        self.tribctl("zhao", "proposal", "approve", proposal["id"])
        wait_until(lambda: self.tribctl("lin", "store", "incarnations", code)[0]["held"] == 0)

    def test_one_user_makes_no_money_by_an_import(self):
        self.hire("sun", "operations")
        path = write_csv(self.chain.dir + "/old.csv", [("card", "store", "balance", "name"), ("7001", "0201", 50, "王")])
        more = ("POST imports", {"rows": [{"card_no": "7002", "principal": 1}], **WHY})
        for command in (("run", path), ("back", "0201", path, "--out", path + ".back")):
            self.expect("needs_approval", "sun", *more)
            proposal = self.tribctl("sun", "import", *command, *REASON, status=6)
            self.tribctl("zhao", "proposal", "approve", proposal["id"])
            self.expect("needs_approval", "zhao", *more)
            done = self.tribctl("sun", "import", *command, *REASON)
        self.assertEqual((done["now"], balances(self.chain, "700")), (5000, {"7001": (0, 0, 0)}))

    # The log

    def test_the_log_only_grows_and_nothing_is_done_without_it(self):
        for sql in ("DELETE FROM trib.action", "UPDATE trib.action SET who = ''", "TRUNCATE trib.action_end"):
            self.assertRaisesRegex(ChainError, "only grows", self.chain.sql, sql)
        self.chain.sql("ALTER TABLE trib.action ADD CHECK (reason <> 'unlogged')")
        self.expect("database_unavailable", "admin", "POST users", {"name": "ghost", "reason": "unlogged"})
        self.assertNotIn("ghost", [u["name"] for u in self.tribctl("wu", "user", "list")])

    def test_no_secret_gets_into_the_log_by_a_mistake(self):
        self.new_user()
        self.expect("unknown_field", "admin", "POST users", {"name": "x", "password": PASSWORD})
        self.expect("not_found", "he", "GET accounts/13800135678/member")
        self.assertNotRegex(str(self.tribctl("wu", "log", "list")), f"{PASSWORD}|13800135678")

    def test_each_look_at_a_card_is_in_the_log_without_its_number(self):
        name, card = self.new_user(), self.card()[0]
        account = self.expect(200, name, "POST accounts/search", {"card_no": card})["items"][0]["account"]
        self.expect(200, name, f"GET accounts/{account}")
        for number in ("6001", "6217003810026885" + "0" * 10):
            self.expect("not_found", name, f"GET accounts/{number}")
        self.expect(200, name, "GET accounts?expiring=30")
        self.expect("unknown_tier", name, "GET tiers/accounts?tier=none")
        expected = [("POST /v1/accounts/search", [account]), (f"GET /v1/accounts/{account}", [account]),
                    *((f"GET /v1/{path}", [])
                      for path in ("accounts/****", "accounts/" + "*" * 26, "accounts", "tiers/accounts"))]
        rows = self.tribctl("wu", "log", "list", "--user", name)[3:]  # after the invitation, sign-in and token
        self.assertEqual([(a["call"], a["accounts"]) for a in rows], expected)
        self.assertEqual({a["request"] for a in rows}, {None})

    def test_a_late_repeat_undoes_no_newer_block(self):
        card = {"card_no": self.card()[0], **WHY}
        for expected in (200, "already_done"):
            self.expect(200, "he", "POST cards/block", card)
            self.expect(expected, "he", "POST cards/unblock", card, {"Idempotency-Key": "k2"})

    def test_a_key_gets_its_first_answer_also_after_a_restart(self):
        key = {"Idempotency-Key": "k1"}
        self.expect("user_exists", "admin", "POST users", {"name": "lin"}, key)
        request = ("admin", "POST users", {"name": "once", "role": "auditor"}, key)
        self.expect(200, "zhao", f"POST proposals/{self.expect(202, *request[:3])['id']}/approve", {})
        first = self.expect(201, *request)
        self.expect("key_reused", "admin", "POST users", {"name": "other"}, key)
        self.expect("not_found", "zhao", "POST proposals/999/approve", {}, key)
        self.restart()
        self.assertEqual(self.expect(201, *request), first)
        self.assertNotIn(first["invitation"].encode().hex(), str(self.chain.sql("SELECT answer FROM trib.action_key")))
        self.chain.sql("UPDATE trib.action_key SET answer = NULL")  # as if HQ had died before it answered
        self.expect("outcome_unknown", *request)

    # Regions

    def psql(self, login, sql):
        done = subprocess.run([pick_psql(), "-XAtq", "-d", f"{self.chain.hq()['postgres']} user={login}",
                               "-c", sql], capture_output=True, text=True, check=False)
        return (done.stdout + done.stderr).strip()

    def check_regions(self):
        def regions(who):
            return {s["region"] for s in self.expect(200, who, "GET stores")["items"]}

        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            self.assertEqual(list(pool.map(regions, ["zhou", "lin"] * 10)), [{1}, {1, 2}] * 10)
        for path in ("stores/0201", "stores/0201/incarnations", "stores/0201/limit", "regions/2"):
            self.expect("not_found", "zhou", f"GET {path}")
        self.assertNotIn("0201", [s["store"] for s in self.tribctl("zhou", "store", "limit")])

    @pytest.mark.quick
    def test_postgresql_leaves_out_other_regions_and_only_one_login_names_them(self):
        self.check_regions()
        self.chain.sql("CREATE ROLE hq_users LOGIN IN ROLE tributary_users;"
                       " CREATE ROLE report LOGIN IN ROLE tributary_report")
        self.chain.restart_with(self.chain.hq(), f"postgres_users = {self.chain.hq()['postgres']} user=hq_users")
        self.check_regions()
        self.assertTrue(self.chain.sql("SELECT 1 FROM pg_stat_activity WHERE usename = 'hq_users'"))
        role, read = "SET ROLE tributary_users;", "SELECT DISTINCT store FROM book.store_status"
        self.assertEqual(self.psql("hq_users", f"{role} SET trib.regions = '2'; {read}"), "0201")
        self.assertEqual(self.psql("hq_users", role + read), "")
        for named in ("2", "all"):
            self.assertEqual(self.psql("report", f"SET trib.regions = '{named}'; {read}"), "")
        for login, sql in (("report", role), ("hq_users", "DELETE FROM trib.holding"),
                           ("hq_users", "TABLE trib.hq_user")):
            self.assertIn("permission denied", self.psql(login, sql))


@pytest.mark.slow
class AnyCall(HqCase):
    """`tribctl api`."""

    staff = {"lin": "finance", "zhao": "operations", "wu": "auditor"}

    def test_a_page_keeps_its_cursor_and_all_reads_the_other_pages(self):
        page = self.tribctl("zhao", "api", "/v1/stores?limit=1")
        pages = self.tribctl("zhao", "api", "/v1/stores?limit=1", "--all")

        self.assertEqual(([store["store"] for store in page["items"]], bool(page["next"])), (["0101"], True))
        self.assertEqual(([store["store"] for store in pages["items"]], pages.get("next")), (["0101", "0201"], None))
        self.assertEqual(len(self.tribctl("zhao", "api", "/v1/today?limit=1", "--all")["stores"]), 2)

    def test_an_export_goes_to_a_file_and_not_to_a_terminal(self):
        def export(stdout, *options):
            return subprocess.run([self.chain.program("tribctl"), "--hq", self.chain.hq()["url"], "api",
                                   "/v1/stock/export", *options], stdout=stdout, stderr=subprocess.PIPE,
                                  check=False, env={"TRIB_TOKEN": self.tokens["zhao"]})
        terminal = os.openpty()
        for end in terminal:
            self.addCleanup(os.close, end)

        to_file, to_terminal = export(subprocess.PIPE, "-o", "xlsx"), export(terminal[1])

        self.assertEqual((to_file.returncode, to_file.stdout[:2]), (0, b"PK"))
        self.assertEqual((to_terminal.returncode, b"add > FILE" in to_terminal.stderr), (2, True))

    def test_a_change_has_the_user_s_rights_and_needs_its_approval(self):
        call, body = ("api", "/v1/limits", "--body", "-"), json.dumps({"away_limit": 5, **WHY})

        self.assertIn("role does not allow", self.tribctl("wu", *call, stdin=body, status=4))
        proposal = self.tribctl("lin", *call, stdin=body)
        approved = self.tribctl("zhao", "api", f"/v1/proposals/{proposal['id']}/approve", "--method", "POST")

        self.assertEqual((proposal["state"], approved["state"]), ("waiting", "approved"))

    def test_a_query_may_have_spaces_and_chinese(self):
        self.assertEqual(self.tribctl("zhao", "api", "/v1/stock?search=拿铁 #2&show=low")["items"], [])
        self.assertIn("show", self.tribctl("zhao", "api", "/v1/stock?search=拿铁 #2&show=few", status=1))

    def test_a_body_may_have_a_byte_order_mark_and_another_encoding_is_named(self):
        file = pathlib.Path(self.chain.dir, "body.json")

        for encoding, text in ("utf-8-sig", "JSON object: not an object"), ("gbk", "not in UTF-8"):
            file.write_text('["盘点"]', encoding)

            self.assertIn(text, self.tribctl("lin", "api", "/v1/limits", "--body", str(file), status=1))

    def test_a_mistake_is_named(self):
        for words, status, text in ((["stores"], 2, "must begin with /v1/"),
                                    (["/v1/" + "x" * 2000], 2, "fit in 1,000 bytes"),
                                    (["/v1/stores", "--method", "PUT"], 2, "GET, POST or DELETE"),
                                    (["/v1/stores", "--method", "GET", "--body", "-"], 2, "only POST has a body"),
                                    (["/v1/stock", "--store", "0201"], 2, "as in ?store="),
                                    (["/v1/stock", "-o", "csv"], 2, "it prints JSON"),
                                    (["/v1/limits", "--all", "--body", "-"], 2, "only with GET"),
                                    (["/v1/limits", "--body", "-"], 1, "not valid JSON, or has a key twice: line 2"),
                                    (["/v1/stors?limit=1"], 1, "/v1/stors: that path is wrong")):
            self.assertIn(text, self.tribctl("lin", "api", *words, stdin='{"a": 1,\n"a": 2}', status=status))
