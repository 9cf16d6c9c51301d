"""The administrator creates no credential alone (IC12), and never has a user's token or password (IC13). Approvers sign
in with codes, which come from oathtool here."""

import concurrent.futures
import json
import os
import pathlib
import subprocess
from http.client import HTTPConnection

import pytest

from doctor_case import Examining
from harness import http, wait_until
from hq_case import PASSWORD, WHY, HqCase, totp_code
from listeners import address_of

REASON = ("--reason", "a test")
GUESSES_MAX = 4096  # as in guesses.h


class SignInCase(HqCase):
    def sign_in(self, expected, name, **more):
        return self.expect(expected, None, "POST session", {"user": name, "password": PASSWORD, **more})

    def accept(self, expected, invitation, password=PASSWORD):
        return self.expect(expected, None, "POST invitation", {"invitation": invitation, "password": password})

    def evidence(self, kind):
        return [json.loads(text) for text, in
                self.chain.sql(f"SELECT evidence FROM trib.exception WHERE kind = '{kind}' ORDER BY id")]


@pytest.mark.slow
class Credentials(SignInCase, Examining):
    staff = {"zhao": "operations", "qian": "operations", "wu": "auditor"}

    def new_user(self, role="support"):
        name = f"u{next(self.numbers)}"
        self.hire(name, role)
        return name

    def invite(self, role="support"):
        """(name, invitation)"""
        name = f"u{next(self.numbers)}"
        return name, self.permitted("admin", "POST users", {"name": name, "role": role})["invitation"]

    def approve(self, proposal):
        self.expect(200, "zhao", f"POST proposals/{proposal['id']}/approve", {})

    def race(self, *requests):
        """Let all requests pass the gate, in this order, before HQ can change a user. Returns their statuses."""
        def count(call):
            return self.chain.sql(f"SELECT count(*) FROM trib.action WHERE call = '{call.replace(' ', ' /v1/')}'")

        with concurrent.futures.ThreadPoolExecutor(len(requests)) as pool, self.chain.locked("trib.hq_user"):
            answers = []
            for request in requests:
                before = count(request[1])
                answers.append(pool.submit(self.ask, *request))
                wait_until(lambda: count(request[1]) != before)
        return [answer.result()[0] for answer in answers]

    # The administrator

    def test_the_administrator_makes_no_token_or_password_for_a_colleague(self):
        """The new approver has TOTP. Without it, an approver would get no token anyway."""
        for name in (self.new_user("operations"), "zhao", "qian"):
            self.expect("forbidden", "admin", f"POST users/{name}/token", {})
            self.expect("forbidden", "admin", f"POST users/{name}/password", {"password": PASSWORD})
            proposal = self.expect(202, "admin", f"POST users/{name}/reset", WHY)

            self.expect("forbidden", "admin", f"POST proposals/{proposal['id']}/approve", {})
            self.assertEqual(self.expect(202, "admin", f"POST users/{name}/reset", WHY), proposal)
            self.expect(200, name, "GET session")

    @pytest.mark.quick
    def test_a_new_user_waits_for_approval_and_the_invitation_is_printed_once(self):
        add = ("admin", "user", "add", "sun", "--role", "finance", *REASON)
        proposal = self.tribctl(*add, status=6)
        self.assertNotIn("sun", [user["name"] for user in self.tribctl("wu", "user", "list")])
        self.approve(proposal)

        user = self.tribctl(*add)

        self.assertEqual((proposal["role"], user["token_ends"], "token" in user), ("finance", None, False))
        self.assertIn("user_exists", self.tribctl(*add, status=1))
        kept = [self.chain.sql(f"TABLE trib.{table}") for table in ("proposal", "hq_user", "action_end")]
        kept += [path.read_bytes() for path in pathlib.Path(self.chain.hq()["data"]).iterdir() if path.is_file()]
        self.assertNotIn(user["invitation"], str(kept))

    def test_an_approval_is_for_one_role(self):
        self.approve(self.expect(202, "admin", "POST users", {"name": "li", "role": "auditor", **WHY}))

        self.expect(202, "admin", "POST users", {"name": "li", "role": "operations", **WHY})

    def test_another_role_waits_for_approval(self):
        name = self.new_user()
        change = ("admin", f"POST users/{name}/role", {"role": "finance", **WHY})

        proposal = self.expect(202, *change)
        self.assertNotIn("books", self.expect(200, name, "GET session")["rights"])
        self.approve(proposal)

        self.assertNotIn("invitation", self.expect(200, *change))
        self.assertIn("books", self.expect(200, name, "GET session")["rights"])

    def test_disabling_needs_no_approval_and_turns_no_role_into_an_invitation(self):
        name = self.new_user()
        change = ("admin", f"POST users/{name}/role", {"role": "finance", **WHY})
        self.approve(self.expect(202, *change))

        self.expect(200, "admin", f"POST users/{name}/disable", {})
        self.expect("unauthorized", name, "GET session")
        proposal = self.expect(202, *change)

        self.assertTrue(proposal["enables"])
        self.approve(proposal)
        self.accept(200, self.expect(200, *change)["invitation"])

    def test_a_reset_ends_all_credentials_and_its_approval_counts_once(self):
        name = self.new_user("operations")
        session = self.sign_in(201, name, code=self.totp[name][1][0])["token"]

        user = self.permitted("admin", f"POST users/{name}/reset", WHY)

        for token in (name, session):
            self.expect("unauthorized", token, "GET session")
        self.sign_in("wrong_password", name)
        self.assertFalse(self.accept(200, user["invitation"])["has_totp"])
        self.expect(202, "admin", f"POST users/{name}/reset", WHY)

    # Invitations and passwords

    @pytest.mark.race
    def test_an_invitation_works_once_also_in_a_race(self):
        name, invitation = self.invite()

        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            answers = pool.map(lambda _: self.ask(None, "POST invitation",
                                                  {"invitation": invitation, "password": PASSWORD})[0], range(4))

        self.assertEqual(sorted(map(str, answers)), ["200", *["invitation_invalid"] * 3])
        self.expect("unauthorized", invitation, "GET session")
        self.assertEqual([(a["call"], a["status"]) for a in self.tribctl("wu", "log", "list", "--user", name)],
                         [("POST /v1/invitation", 200)])

    def test_an_invitation_ends_after_three_days_or_with_its_user(self):
        (late, expired), (leaver, ended), (timely, valid) = self.invite(), self.invite(), self.invite()
        self.expect(200, "admin", f"POST users/{leaver}/disable", {})

        self.age_users("invitation_ends_ms", {late: 72, timely: 71})

        self.accept("invitation_invalid", expired)
        self.accept("invitation_invalid", ended)
        self.accept(200, valid)

    def test_common_passwords_are_refused(self):
        name = "ouyang"
        invitation = self.permitted("admin", "POST users", {"name": name, "role": "support"})["invitation"]

        for password in ("password123", "1234567890", "aaaaaaaaaaaa", "Basketball1", "Tributary2026",
                         "Ouyang-qzw8k", "woaini5201314", "passwordpassword", "天王盖地虎"):
            with self.subTest(password):
                self.accept("weak_password", invitation, password)
        self.accept(200, invitation, "门口那棵树上有七只猫")
        session = self.sign_in(201, name, password="门口那棵树上有七只猫")["token"]
        self.expect("weak_password", session, f"POST users/{name}/password", {"password": "password123"})

    def test_without_the_dictionary_the_doctor_reports_it_and_an_invitation_is_refused_but_stays_valid(self):
        hidden = ["unshare", "--mount", "sh", "-c", 'mount -t tmpfs none /var/cache/cracklib && exec "$@"', "sh"]
        if subprocess.run([*hidden, "true"], capture_output=True, check=False).returncode != 0:
            self.skipTest("no mounts of our own here")
        invitation, hq, command = self.invite()[1], self.chain.hq(), self.chain.command

        self.chain.kill(hq)
        self.chain.command = lambda node: [*hidden, *command(node)]
        try:
            self.chain.start(hq)
            self.accept("no_dictionary", invitation)
            self.assertIn("cracklib-runtime", self.examine("--config", hq["config"])["dictionary_missing"]["fix"])
        finally:
            del self.chain.command
            self.chain.kill(hq)
            self.chain.start(hq)

        self.accept(200, invitation)
        self.assertNotIn("dictionary_missing", self.examine("--config", hq["config"]))

    def test_in_the_console_one_sign_in_for_it_allows_one_change(self):
        name, url = self.new_user(), self.chain.hq()["url"]
        page = {"Trib-Console": "click"}

        def sign_in(**more):
            headers = http(f"{url}/v1/session", "POST", None, {"user": name, "password": PASSWORD, **more}, page)[1]
            page["Cookie"] = headers["Set-Cookie"].split(";")[0]

        sign_in()
        first = dict(page)
        for verb in ("token", "totp"):
            self.expect("forbidden", None, f"POST users/{name}/{verb}", {}, page)
        sign_in(for_change=True)

        self.expect("unauthorized", None, "GET session", None, first)
        renewal = (None, f"POST users/{name}/token", {}, page)
        ahead = ("admin", f"POST users/{self.invite()[0]}/disable", {})  # both renewals wait behind it
        self.assertEqual(self.race(ahead, renewal, renewal), [200, 200, "forbidden"])
        self.expect("forbidden", *renewal)

    # TOTP

    def test_an_approver_s_session_can_do_nothing_until_totp_is_set_up(self):
        name, invitation = self.invite("operations")
        self.accept(200, invitation)
        session, other = (self.sign_in(201, name)["token"] for _ in range(2))

        for call in ("GET stores", "GET proposals", "POST proposals/1/approve", f"POST users/{name}/token"):
            self.expect("totp_needed", session, call)
        self.expect("totp_not_begun", session, f"POST users/{name}/totp/confirmation", {"code": "123456"})
        stale = self.expect(200, session, f"POST users/{name}/totp", {})["secret"]
        self.expect("totp_mismatch", session, f"POST users/{name}/totp/confirmation", {"code": totp_code(stale, 9)})
        self.set_up_totp(name, session)

        self.expect(200, session, "GET stores")
        self.expect("unauthorized", other, "GET stores")

    def test_a_chain_can_require_totp_of_all_roles(self):
        def configure(value):
            self.chain.restart_with(self.chain.hq(), f"totp_for_all = {value}")
            wait_until(lambda: self.ask(name, "GET card-changes")[0] == 200)  # a script's token stays valid

        name = self.new_user("support")
        self.addCleanup(configure, "no")

        configure("yes")
        session = self.sign_in(201, name)["token"]

        self.expect("totp_needed", session, "GET card-changes")
        self.set_up_totp(name, session)
        self.expect(200, session, "GET card-changes")

    def test_a_new_approver_keeps_no_token_that_was_made_without_totp(self):
        name = self.new_user()
        session = self.sign_in(201, name)["token"]
        promotion = ("admin", f"POST users/{name}/role", {"role": "operations", **WHY})
        self.approve(self.expect(202, *promotion))

        statuses = self.race(promotion, (session, f"POST users/{name}/token", {}))

        self.assertEqual(statuses, [200, "totp_needed"])
        self.expect("unauthorized", name, "GET session")

    @pytest.mark.quick
    def test_a_code_of_oathtool_signs_in_once_also_across_a_restart(self):
        name = self.new_user("operations")
        secret, recovery_codes = self.totp[name]
        codes = (totp_code(secret, 1), recovery_codes[0].lower())

        self.sign_in("code_needed", name)
        self.sign_in("wrong_password", name, password="not the password", code=codes[0])
        self.assertEqual([self.sign_in(201, name, code=code)["recovery_codes_left"] for code in codes], [10, 9])
        self.chain.kill(self.chain.hq())
        self.chain.start(self.chain.hq())

        for code in (*codes, totp_code(secret, -1)):
            self.sign_in("wrong_code", name, code=code)

    def test_the_secret_is_stored_encrypted(self):
        secret = self.totp[self.new_user("operations")][0]
        plain = subprocess.run(["base32", "-d"], input=secret.encode(), capture_output=True, check=True).stdout

        self.assertNotRegex(str(self.chain.sql("TABLE trib.hq_user")), f"{secret}|{plain.hex()}")

    def test_guessing_codes_is_slowed_down_and_opens_an_alert(self):
        name = self.new_user("operations")
        self.chain.set_quota("failed_sign_ins", 5, user=name)

        for _ in range(5):
            self.sign_in("wrong_code", name, code=totp_code(self.totp[name][0], 9))
        self.sign_in("rate_limited", name, code=self.totp[name][1][0])
        self.sign_in("wrong_password", name, password="not the password")

        alert, = wait_until(lambda: self.evidence("quota_exceeded"))
        self.assertEqual((alert["quota"], alert["user"], alert["used"]), ("failed_sign_ins", name, 6))

    def lock_out(self):
        """A new approver, for whom somebody with the password has tried five wrong codes."""
        name = self.new_user("operations")
        for _ in range(5):
            self.sign_in("wrong_code", name, code="wrong")
        return name

    def test_a_reset_ends_the_wait_after_wrong_codes(self):
        name = self.lock_out()

        self.join(self.permitted("admin", f"POST users/{name}/reset", WHY)["invitation"])

        self.sign_in(201, name, code=self.totp[name][1][0])

    def test_wrong_passwords_from_many_addresses_do_not_end_the_wait_after_wrong_codes(self):
        def guess(i):
            line = HTTPConnection(*address_of(self.chain.hq()["url"]), timeout=120,
                                  source_address=(f"127.1.{i // 250}.{i % 250 + 1}", 0))
            line.request("POST", "/v1/session", json.dumps({"user": "wu", "password": "a guess"}))
            status = line.getresponse().status
            line.close()
            return status
        self.chain.set_quota("failed_sign_ins", "none", user="wu")
        name = self.lock_out()

        with concurrent.futures.ThreadPoolExecutor(32) as pool:
            self.assertEqual(set(pool.map(guess, range(GUESSES_MAX))), {401})

        # On a slow machine the first wait is over, and one more code is tried.
        self.assertIn("rate_limited", [self.ask(None, "POST session", {"user": name, "password": PASSWORD,
                                                                       "code": "wrong"})[0] for _ in range(3)])

    def test_tribctl_accepts_an_invitation_sets_up_totp_and_makes_a_token(self):
        name, invitation = self.invite("operations")
        self.tribctl("", "user", "accept", invitation, stdin=PASSWORD)
        command = [self.chain.program("tribctl"), "--hq", self.chain.hq()["url"], "-o", "json", "user", "totp", name]

        with subprocess.Popen(command, text=True, env={**os.environ, "LC_ALL": "C"}, stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE, stderr=subprocess.PIPE) as running:
            print(PASSWORD, file=running.stdin, flush=True)
            secret = running.stderr.readline().split()[-1]
            printed = running.communicate(totp_code(secret))[0]
        token = self.tribctl("", "user", "token", name, "--sign-in", stdin=f"{PASSWORD}\n{totp_code(secret, 1)}\n")

        self.assertEqual(len(json.loads(printed)), 10)
        self.expect(200, token["token"], "GET stores")

    def test_a_relay_asks_only_for_the_password(self):
        name = self.new_user("regional_manager")
        self.set_up_totp(name, self.sign_in(201, name)["token"])
        directory = pathlib.Path(self.chain.relay(1)["data"], "directory")
        verifier = self.chain.sql(f"SELECT verifier FROM trib.hq_user WHERE name = '{name}'")[0][0]
        wait_until(lambda: verifier.encode() in directory.read_bytes())

        self.sign_in("code_needed", name)
        self.assertEqual(http(f"{self.chain.relay(1)['url']}/v1/session", "POST", None,
                              {"user": name, "password": PASSWORD}, {"Trib-Console": "click"})[0], 201)


@pytest.mark.slow
class OnlyApprover(SignInCase):
    """A new chain, whose first users need no approval."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for name, role in (("clerk", "support"), ("owner", "operations")):
            status, user = cls.ask("admin", "POST users", {"name": name, "role": role})
            assert status == 201, user
            cls.tokens[name] = cls.join(user["invitation"])

    def setUp(self):
        self.chain.sql("DELETE FROM trib.exception WHERE kind = 'user_recovered'")

    def recover(self, name, status=0):
        """Returns the invitation, or else the error."""
        done = subprocess.run([self.chain.program("trib-hq"), "user", "recover", name, "--config",
                               self.chain.hq()["config"]], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stdout.split()[-1] if done.stdout else done.stderr

    def test_the_owner_recovers_a_lost_totp_device(self):
        lost = self.totp["owner"]

        invitation = self.recover("owner")

        self.assertEqual(self.evidence("user_recovered"), [{"user": "owner"}])
        self.expect("unauthorized", "owner", "GET session")
        self.tokens["owner"] = self.join(invitation)
        self.sign_in("wrong_code", "owner", code=lost[1][0])
        self.sign_in(201, "owner", code=totp_code(self.totp["owner"][0], 1))
        self.hire("recruit", "finance")

    def test_recovery_works_while_hq_is_down_and_gives_the_chain_an_approver_again(self):
        self.hire("deputy", "operations")
        self.permitted("admin", "POST users/owner/role", {"role": "auditor"})
        for name in ("owner", "deputy"):
            self.expect(200, "admin", f"POST users/{name}/disable", {})
        self.chain.kill(self.chain.hq())

        invitation = self.recover("owner")
        with self.chain.fault("hq.before_recovery_removed:1"):
            self.chain.spawn(self.chain.hq())
        wait_until(lambda: self.evidence("user_recovered") and not self.chain.process("hq").pid)
        self.chain.start(self.chain.hq())

        wait_until(lambda: not pathlib.Path(self.chain.hq()["data"], "user-recovery").exists())
        self.assertEqual(self.evidence("user_recovered"), [{"user": "owner"}])
        self.tokens["owner"] = self.join(invitation)
        self.assertIn("approve", self.expect(200, "owner", "GET session")["rights"])

    def test_recovery_invents_no_user(self):
        self.assertIn("there is no user nobody", self.recover("nobody", status=1))
