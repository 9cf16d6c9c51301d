"""The console's cookie, headers and files keep attackers out. The tests use HTTP, and need no browser."""

import http.client
import json
import os
import pathlib
import re
import shutil
import sys
import unittest

import pytest

import console
from harness import BUILD, TOP, Chain, wait_until
from listeners import address_of, tls_context
from web import call as http_call, record_hq_answer

sys.path.insert(0, os.path.join(TOP, "tests/bench"))

import bench  # noqa: E402
import bench_console  # noqa: E402

PAGE = {"Trib-Console": "click"}


@pytest.mark.slow
class Server(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=1))
        cls.files = pathlib.Path(cls.chain.dir, "pages")
        (cls.files / "vendor").mkdir(parents=True)
        for name in ("index.html", "vendor/a-1.js", ".hidden.js", "admin.token", "../outside.js"):
            (cls.files / name).write_text(name, "ascii")
        shutil.copy(f"{BUILD}/console/version", cls.files)
        cls.chain.restart_with(cls.chain.hq(), "tls_listen = 127.0.0.1:0")
        cls.set(f"console_dir = {cls.files}")
        cls.password = console.open_to_users(cls.chain)["users"][0]["password"]

    @classmethod
    def set(cls, setting):
        cls.chain.restart_with(cls.chain.hq(), setting)

    def send(self, call, headers=None, body=None, scheme="http"):
        """The answer to a call such as "GET /", with its bytes as `text`."""
        url = json.loads(pathlib.Path(self.chain.hq()["data"], "endpoints.json").read_text("ascii"))[scheme]
        endpoint = (http.client.HTTPSConnection(*address_of(url), timeout=90, context=tls_context())
                    if scheme == "https" else http.client.HTTPConnection(*address_of(url), timeout=90))
        self.addCleanup(endpoint.close)
        endpoint.request(*call.split(), body and json.dumps(body),
                         {**({"Content-Type": "application/json"} if body else {}), **(headers or {})})
        answer = endpoint.getresponse()
        answer.text = answer.read().decode()
        record_hq_answer(*call.split(), answer, answer.text)
        return answer

    def sign_in(self, name="finance1", scheme="http"):
        """Returns the answer, and the headers with which that page goes on."""
        answer = self.send("POST /v1/session", PAGE, {"user": name, "password": self.password}, scheme)
        self.assertEqual(answer.status, 201, answer.text)
        return answer, {**PAGE, "Cookie": answer.headers["Set-Cookie"].split(";")[0]}

    @pytest.mark.quick
    def test_no_script_and_no_other_site_gets_the_session(self):
        for scheme, prefix, more in (("http", "trib_", set()), ("https", "__Host-trib_", {"Secure"})):
            answer, page = self.sign_in(scheme=scheme)
            self.assertTrue(page["Cookie"].startswith(prefix), page)
            self.assertEqual(set(answer.headers["Set-Cookie"].split("; ")[1:]),
                             {"Path=/", "HttpOnly", "SameSite=Strict"} | more)
            self.assertNotIn(page["Cookie"].split("=")[1], answer.text)
            today = self.send("GET /v1/today", page, scheme=scheme)
            self.assertEqual((today.status, today.headers["Cache-Control"]), (200, "no-store"))

    @pytest.mark.quick
    def test_another_site_cannot_act_with_the_cookie(self):
        page = self.sign_in()[1]
        elsewhere = {"Origin": "https://elsewhere.example"}
        self.assertEqual(self.send("DELETE /v1/session", {"Cookie": page["Cookie"]}).status, 401)  # as a form would
        self.assertEqual(self.send("DELETE /v1/session", {**page, **elsewhere}).status, 403)
        self.assertEqual(self.send("DELETE /v1/session", {**page, "Host": "elsewhere.example", **elsewhere}).status,
                         403)
        asked = self.send("OPTIONS /v1/session", {**elsewhere, "Access-Control-Request-Method": "DELETE",
                                                  "Access-Control-Request-Headers": "trib-console"})
        self.assertIsNone(asked.headers["Access-Control-Allow-Origin"])
        self.assertEqual(self.send("GET /v1/session", page).status, 200)

    @pytest.mark.quick
    def test_a_cookie_cannot_carry_the_admin_s_token(self):
        name = self.sign_in()[1]["Cookie"].split("=")[0]
        self.assertEqual(self.send("GET /v1/today", {**PAGE, "Cookie": f"{name}={self.chain.hq()['token']}"}).status,
                         401)

    def sign_in_as_admin(self):
        """Returns the headers with which that page goes on."""
        answer = self.send("POST /v1/session", PAGE, {"admin_token": self.chain.hq()["token"]})
        self.assertEqual(answer.status, 201, answer.text)
        self.assertNotIn(self.chain.hq()["token"], answer.text + answer.headers["Set-Cookie"])
        return {**PAGE, "Cookie": answer.headers["Set-Cookie"].split(";")[0]}

    @pytest.mark.quick
    def test_the_admin_s_token_is_exchanged_for_a_cookie_that_is_no_token(self):
        page, other = self.sign_in_as_admin(), self.sign_in_as_admin()
        bearer = {"Authorization": f"Bearer {page['Cookie'].split('=')[1]}"}

        self.assertEqual(json.loads(self.send("GET /v1/session", page).text)["name"], "(admin)")
        self.assertEqual(self.send("GET /v1/users", bearer).status, 401)
        self.assertEqual(self.send("POST /v1/session", PAGE, {"admin_token": "0" * 64}).status, 401)
        self.assertEqual(self.send("DELETE /v1/sessions", page).status, 200)
        self.assertEqual([self.send("GET /v1/users", headers).status for headers in (page, other)], [401, 401])

    def test_wrong_admin_tokens_are_logged_counted_and_slowed_down(self):
        def failures():
            return [int(n) for n in self.chain.sql(
                "SELECT count(*), trib.quota_taken('failed_sign_ins', 'user', '(admin)') FROM trib.action "
                "JOIN trib.action_end USING (id) WHERE who = '(admin)' AND status = 401")[0]]
        page, before = self.sign_in_as_admin(), failures()
        guesser = http.client.HTTPConnection(*address_of(self.chain.hq()["url"]), 90, ("127.0.0.2", 0))
        self.addCleanup(guesser.close)

        def guess():
            guesser.request("POST", "/v1/session", json.dumps({"admin_token": "0" * 64}), PAGE)
            answer = guesser.getresponse()
            answer.read()
            return answer.status
        statuses = [guess() for _ in range(7)]

        self.assertEqual(statuses, [401] * 5 + [429] * 2)
        wait_until(lambda: failures() == [n + 5 for n in before], 30, "five failures are logged and counted, which")
        self.assertEqual(self.send("GET /v1/quotas", page).status, 200)
        self.sign_in_as_admin()  # other addresses need not wait

    def test_the_admin_s_page_gets_no_user_s_credentials_even_without_dual_approval(self):
        page = self.sign_in_as_admin()

        added = json.loads(self.send("POST /v1/users", page, {"name": "wu", "role": "support"}).text)

        self.assertEqual(("invitation" in added, "token" in added, added["token_ends"]), (True, False, None))
        self.assertEqual(self.send("POST /v1/users/wu/token", page, {"days": 1}).status, 403)
        self.assertEqual(self.send("POST /v1/users/wu/password", page, {"password": self.password}).status, 403)

    def test_the_log_is_read_backwards_in_pages(self):
        page = self.sign_in_as_admin()

        def read(query):
            return json.loads(self.send(f"GET /v1/log?user=(admin)&{query}", page).text)
        first = read("order=newest&limit=3")
        second = read(f"order=newest&limit=3&cursor={first['next']}")

        rows = first["items"] + second["items"]
        earlier = [row["id"] for row in read("order=oldest")["items"] if row["id"] <= rows[0]["id"]]
        self.assertEqual([row["id"] for row in rows], earlier[::-1][:6])
        self.assertEqual({row["by"] for row in rows}, {"(admin)"})

    def test_the_doctor_explains_its_findings_on_request(self):
        findings = json.loads(self.send("GET /v1/doctor?with=texts", self.sign_in()[1]).text)["findings"]

        texts = next(finding["texts"] for finding in findings if finding["code"] == "keys_ok")
        self.assertEqual(texts["check"], {"zh": "密钥", "en": "keys"})
        self.assertNotEqual(texts["found"]["zh"], texts["found"]["en"])
        self.assertEqual([f["code"] for f in findings if f["state"] != "ok" and "fix" not in f["texts"]], [])

    def test_an_open_browser_gives_nobody_a_token_or_a_new_password(self):
        page = self.sign_in()[1]
        self.assertEqual(self.send("POST /v1/users/finance1/token", page, {"days": 1}).status, 403)
        self.assertEqual(self.send("POST /v1/users/finance1/password", page, {"password": "a thief's password"}).status,
                         403)

    def test_no_other_site_can_frame_a_page_or_put_a_script_into_it(self):
        answer = self.send("GET /")
        policy = dict(part.split(" ", 1) for part in answer.headers["Content-Security-Policy"].split("; "))
        self.assertEqual([policy[name] for name in ("default-src", "script-src", "connect-src", "frame-ancestors")],
                         ["'none'", "'self'", "'self'", "'none'"])
        self.assertEqual((answer.text, answer.headers["X-Frame-Options"], answer.headers["X-Content-Type-Options"]),
                         ("index.html", "DENY", "nosniff"))

    @pytest.mark.quick
    def test_the_page_may_be_cached_until_its_content_changes(self):
        page = self.files / "index.html"
        answer, times = self.send("GET /"), page.stat()
        known = {"If-None-Match": answer.headers["ETag"]}
        self.assertEqual((answer.headers["Cache-Control"], self.send("GET /", known).status), ("no-cache", 304))

        self.addCleanup(page.write_text, "index.html", "ascii")
        page.write_text("INDEX.HTML", "ascii")
        os.utime(page, ns=(times.st_atime_ns, times.st_mtime_ns))

        self.assertEqual(self.send("GET /", known).text, "INDEX.HTML")

    @pytest.mark.quick
    def test_only_the_console_s_files_are_sent(self):
        answer = self.send("GET /vendor/a-1.js")
        self.assertEqual(answer.text, "vendor/a-1.js")
        self.assertEqual(self.send("GET /vendor/a-1.js", {"If-None-Match": answer.headers["ETag"]}).status, 304)
        for path in ("/../outside.js", "/vendor/../../outside.js", "/%2e%2e/outside.js", "/..%2foutside.js",
                     "/.hidden.js", "/assets/../../outside.js", "/version",
                     "/admin.token", "/admin.token%00.js", "/vendor", f"/{self.chain.dir}/outside.js",
                     "/" + "a" * 5000 + ".js"):
            with self.subTest(path[:40]):
                self.assertIn(self.send(f"GET {path}").status, (400, 404))

    @pytest.mark.quick
    def test_what_a_user_sends_is_never_sql(self):
        page = self.sign_in()[1]
        for path in ("liability?period=2026-01';DROP%20VIEW%20book.liability;--", "days/0101'%20OR%201=1--/2026-01-01"):
            self.assertIn(self.send(f"GET /v1/{path}", page).status, (400, 404, 422))
        self.assertEqual(
            self.send("POST /v1/session", PAGE, {"user": "x' OR 'a'='a", "password": self.password}).status, 401)
        self.assertEqual(self.send("GET /v1/liability", page).status, 200)

    def test_signing_out_everywhere_ends_all_their_sessions_and_no_other(self):
        here, there, other = self.sign_in()[1], self.sign_in()[1], self.sign_in("approver1")[1]
        self.assertIn("Max-Age=0", self.send("DELETE /v1/sessions", here).headers["Set-Cookie"])
        self.assertEqual([self.send("GET /v1/session", page).status for page in (here, there, other)], [401, 401, 200])

    def test_clicks_keep_a_session_alive_and_a_page_s_own_refreshes_do_not(self):
        self.addCleanup(self.set, "console_idle_s = 1800")
        self.set("console_idle_s = 4")
        active, idle = self.sign_in()[1], {**self.sign_in()[1], "Trib-Console": "refresh"}

        def has_ended():
            self.assertEqual(self.send("GET /v1/session", active).status, 200)
            return self.send("GET /v1/session", idle).status == 401
        wait_until(has_ended)
        self.assertEqual(self.send("GET /v1/session", active).status, 200)

    def test_slow_reports_hold_up_no_other_page_and_those_that_nobody_awaits_are_dropped(self):
        page, hq = self.sign_in()[1], self.chain.hq()
        endpoints = [http.client.HTTPConnection(*address_of(hq["url"]), timeout=90) for _ in range(5)]
        with self.chain.locked("trib.custody_setting"):  # only the report of what is owed reads it
            for endpoint in endpoints:
                self.addCleanup(endpoint.close)
                endpoint.request("GET", "/v1/liability", headers=page)
                self.assertEqual(self.send("GET /v1/today", page).status, 200)
            for endpoint in endpoints[1:-1]:
                endpoint.close()
        self.assertEqual([endpoint.getresponse().status for endpoint in (endpoints[0], endpoints[-1])], [200, 200])
        log = pathlib.Path(self.chain.log(hq["name"])).read_text("utf-8")
        self.assertEqual(log.count("left before the query's turn"), 3)

    def test_without_the_database_pages_get_a_reason_and_keep_their_sessions(self):
        page = self.sign_in()[1]
        self.chain._postgres("stop")  # pylint: disable=protected-access
        try:
            answer = self.send("GET /v1/today", page)
            self.assertEqual((answer.status, json.loads(answer.text)["error"]["code"]), (503, "database_unavailable"))
            self.assertEqual(self.send("GET /").status, 200)
        finally:
            self.chain._postgres("start")  # pylint: disable=protected-access
        wait_until(lambda: self.send("GET /v1/today", page).status == 200)

    def test_today_counts_an_entry_in_quarantine_once_it_is_repaired(self):
        def ask(name, call, body=None):
            return json.loads(self.send(call, self.sign_in(name)[1], body).text)

        def sales():
            self.chain.sql("SELECT trib.sum_slots()")
            return ask("finance1", "GET /v1/today")["sales"]
        self.chain.till("0101", "POST", "/v1/cards", {"card_no": "6001"})
        self.chain.till("0101", "POST", "/v1/top-ups",
                        {"order_no": "T1", "card_no": "6001", "paid": 5000, "tender": "cash"})
        self.chain.wait_booked()
        self.chain.sql("ALTER TABLE trib.day_total ADD CONSTRAINT injected CHECK (kind <> 3) NOT VALID")
        self.chain.till("0101", "POST", "/v1/sales", {"order_no": "S1", "card_no": "6001", "amount": 777})
        (exception,), = wait_until(lambda: self.chain.sql("SELECT id FROM book.exception"))
        self.chain.sql("ALTER TABLE trib.day_total DROP CONSTRAINT injected")
        self.assertEqual(sales(), {"amount": 0, "count": 0, "last_week": 0})
        proposal = ask("finance1", "POST /v1/proposals", {"subject": {"kind": "exception", "id": exception},
                                                          "action": "judge_anew", "reason": "a test"})
        ask("approver1", f"POST /v1/proposals/{proposal['id']}/approve", {"reason": "a test"})
        self.assertEqual(sales(), {"amount": 777, "count": 1, "last_week": 0})

    def test_without_its_libraries_the_page_says_what_to_do(self):
        (self.files / "vendor").rename(self.files / "away")
        self.addCleanup((self.files / "away").rename, self.files / "vendor")
        answer = self.send("GET /")
        self.assertEqual(answer.status, 503)
        self.assertIn("deploy/console.sh", answer.text)


@pytest.mark.slow
class NewChain(unittest.TestCase):
    """With dual approval and no users yet, the administrator has all rights."""

    def test_the_admin_s_page_may_upload_a_large_file(self):
        chain = self.enterContext(Chain(stores=1))
        chain.restart_with(chain.hq(), "dual_approval = yes")
        url = chain.hq()["url"]
        cookie = http_call(f"{url}/v1/session", "POST", None, {"admin_token": chain.hq()["token"]}, PAGE)[1]
        page = {**PAGE, "Cookie": cookie["Set-Cookie"].split(";")[0]}

        answer = http_call(f"{url}/v1/bill-files", "POST", None, {"padding": "x" * (2 << 20)}, page)[2]

        self.assertIn("param", answer["error"])  # HQ has read the body, and names the field that is wrong


class Reasons(unittest.TestCase):
    def test_the_server_and_the_names_have_the_same_codes_of_failures(self):
        patterns = ("hq/**/*.[ch]", "hq/**/*.sql", "common/core/code.h", "schema/*/*.sql")
        sources = "".join(path.read_text("utf-8") for pattern in patterns for path in pathlib.Path(TOP).glob(pattern)
                          if not path.match("schema/*/crm_*"))
        names = json.loads(pathlib.Path(TOP, "api/words.json").read_text("utf-8"))["failure"]

        stored = set(re.findall(r"""["']why["'][,:]\s+["']([^"']+)""", sources))

        self.assertGreater(len(stored), 5)
        self.assertEqual(stored - set(names), set())
        self.assertEqual([code for code in names if f'"{code}"' not in sources and f"'{code}'" not in sources], [])

    def test_each_kind_of_exception_has_a_name(self):
        patterns = ("hq/**/*.c", "hq/**/*.sql", "schema/**/*.sql")
        sources = "".join(path.read_text("utf-8") for pattern in patterns for path in pathlib.Path(TOP).glob(pattern))
        names = json.loads(pathlib.Path(TOP, "api/words.json").read_text("utf-8"))["exception"]

        kinds = {*re.findall(r'exception_open\([^;"]*"(\w+)"', sources),
                 *re.findall(r"INTO trib\.exception \(kind\b[^)]*\)\s+(?:SELECT|VALUES \()\s*'(\w+)'", sources)}

        self.assertLessEqual({"enrolled_twice", "books_restored"}, kinds)
        self.assertEqual(kinds - set(names), set())

    def test_the_differences_of_the_books_check_have_words(self):
        """Each text that the check passes for a difference is a list of phrases, in which % stands for a value."""
        def read(pattern):
            return "".join(path.read_text("utf-8") for path in pathlib.Path(TOP).glob(pattern))
        source = re.sub(r'"\s+"', "", re.sub(r"\bPRI\w+", '"d"', read("hq/io/check/*.c")))
        words = json.loads(read("api/words.json"))
        known = {code for kind in ("difference", "difference_detail", "entry", "ledger_account", "tender")
                 for code in words[kind]}
        # The check joins these with other texts.
        pieces = {"", "%", "% %", "%%%", "%(%", "%)", " in other rows", "as noted in ", "day", "down log",
                  "down message", "end of its %", "entry", "month ", "month from"}

        checks = set(re.findall(r'(?:check_differ\([\w>-]+, |#define CHECK |\{ (?="\w+", \w+_sql \}))"(\w+)"', source))
        phrases = {phrase for call in re.findall(r"\b(?:\w*differ\w*|row_of_nothing)\([^;{]*;", source)
                   for text in re.findall(r'"([^"]*)"', call)
                   for phrase in re.sub(r"%[.\dl]*[sdu]", "%", text).split(", ")}
        codes = set(re.findall(r'(?:\[LEDGER_\w+\] =|\{ TOTAL_\w+,)\s+"(\w+)"', read("common/core/ledger/**/*.c")))

        self.assertLessEqual({"posting", "audit_log", "report_sum", "holding", "store %", "money", "redemption"},
                             checks | phrases | codes)
        self.assertEqual(checks - set(words["difference"]), set())
        self.assertEqual((phrases | codes) - pieces - known, set())

    def test_each_kind_of_entry_has_a_name(self):
        kinds = re.findall(r"\tX\(\w+, (\w+)\)", pathlib.Path(TOP, "common/core/ledger/kinds.h").read_text("utf-8"))
        names = json.loads(pathlib.Path(TOP, "api/words.json").read_text("utf-8"))["entry"]

        self.assertIn("sale", kinds)
        self.assertEqual(set(kinds) - set(names), set())


@pytest.mark.extended
class Sums(unittest.TestCase):
    def test_today_and_last_week_are_the_journal_s_sums(self):
        """This is the small form of `tests/bench/run console`, which fails if they are not."""
        with bench.scratch() as directory:
            self.assertEqual(len(list(bench_console.run(BUILD, directory, True))), 3)
