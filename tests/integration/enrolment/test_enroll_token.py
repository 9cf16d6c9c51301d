"""One token enrols a store or a relay, and a bad token gets a clear message and uses nothing up. The tests run
`tribctl` and `PROGRAM enroll TOKEN` against a real chain."""

import fcntl
import os
import textwrap

import pytest

from enrol_case import REASON, EnrolCase, Host
from harness import wait_until


@pytest.mark.slow
class Tokens(EnrolCase):
    def expect_refusal(self, host, token, words):
        status, output = host.run("enroll", token)
        self.assertEqual(status, 1, output)
        self.assertIn(words, output)
        self.assertFalse(host.has("certificate.bin"))

    def test_a_store_joins_with_a_token_that_a_mail_program_has_wrapped(self):
        issued, host = self.issue(), Host(self)

        status, output = host.run("enroll", textwrap.fill(issued["token"].lower(), 40))

        self.assertEqual(status, 0, output)
        host.start()
        wait_until(lambda: self.state(issued["store"]) == "online")

    def test_a_relay_joins_with_a_token_that_a_store_has_refused(self):
        token = self.tribctl("owner", "region", "enroll", 7, *REASON)["token"]
        self.expect_refusal(Host(self), token, "this token is for a relay")

        status, output = Host(self, "trib-relay").run("enroll", token)

        self.assertEqual(status, 0, output)

    def test_a_token_works_once(self):
        token, first = self.issue()["token"], Host(self)
        self.assertEqual(first.run("enroll", token)[0], 0)

        self.expect_refusal(Host(self), token, "another machine has used this token")
        self.assertIn("is enrolled already", first.run("enroll", token)[1])

    def test_the_answer_is_one_line_in_the_user_s_language(self):
        tokens = {"trib-store": self.issue()["token"],
                  "trib-relay": self.tribctl("owner", "region", "enroll", 8, *REASON)["token"]}

        for program, token in tokens.items():
            cut, done, used = (Host(self, program).run("enroll", text, LC_ALL="zh_CN.UTF-8")[1]
                               for text in (token[:-8], token, token))

            self.assertRegex(cut, rf"\A{program}：入网令牌不完整.*\n\Z")
            self.assertRegex(done, r"\A已入网.*\n\Z")
            self.assertRegex(used, rf"\A{program}：.*该令牌已被另一台机器使用.*\n\Z")

    def test_an_expired_token_is_refused(self):
        issued = self.issue()
        self.chain.sql("UPDATE trib.enroll_code SET expires_at = now() "
                       f"WHERE store = (SELECT store FROM trib.store WHERE code = '{issued['store']}')")

        self.expect_refusal(Host(self), issued["token"], "this token has expired")

    def test_a_token_that_is_cut_short_or_mistyped_is_not_sent(self):
        token, host = self.issue()["token"], Host(self)
        mistyped = token[:60] + ("A" if token[60] != "A" else "B") + token[61:]

        for bad in [token[:-n] for n in (*range(1, 10), 60, len(token) - 11)] + [mistyped, token * 9]:
            self.expect_refusal(host, bad, "cut short or mistyped")
        self.expect_refusal(host, token[3:], "a token begins with TRIB-STORE-")

        self.assertFalse(host.has("node.keys"))
        self.assertEqual(host.run("enroll", token)[0], 0)

    def test_a_token_excludes_the_options_that_it_replaces(self):
        issued = self.issue()

        status, output = Host(self).run("enroll", issued["token"], "--code", issued["code"])

        self.assertEqual(status, 2, output)

    def test_two_enrolments_of_one_folder_do_not_run_together(self):
        host = Host(self)
        os.mkdir(host.data, 0o700)
        folder = os.open(host.data, os.O_RDONLY)
        self.addCleanup(os.close, folder)
        fcntl.flock(folder, fcntl.LOCK_EX)

        self.expect_refusal(host, self.issue()["token"], "another enrolment")
