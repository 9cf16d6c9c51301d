"""trib-crm as a process: its enrolment, HQ's forwarding, a second instance, and what its credentials cannot do."""

import pathlib
import re
import shutil
import subprocess

import pytest

from harness import ChainError, http, wait_until
from hq_case import HQ, PASSWORD, WHY, HqCase
from programs import pick_psql, run_program


@pytest.mark.slow
class Daemon(HqCase):
    staff = {"boss": "operations", "second": "operations", "support": "support"}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.before_enrolment = cls.ask("boss", "GET crm/status")[0], cls.findings()
        cls.crm = cls.add_crm()

    @classmethod
    def findings(cls):
        return {f["code"]: f["state"] for f in cls.ask("boss", "GET doctor")[1]["findings"] if f["check"] == "crm"}

    def as_crm(self, sql):
        return run_program([pick_psql(), "-XAtq", "-v", "ON_ERROR_STOP=1", "-d", self.crm["postgres"], "-c", sql])

    def log_of(self, name):
        return pathlib.Path(self.chain.log(name)).read_text("utf-8")

    def enroll(self, code):
        return subprocess.run([*self.chain.command(self.crm), "enroll", "--code", code], capture_output=True, text=True)

    def enroll_again(self):
        """Give trib-crm a new token, and restart it."""
        self.assertEqual(self.enroll(self.permitted("boss", "POST crm/enroll", WHY)["code"]).returncode, 0)
        self.tokens["crm"] = pathlib.Path(self.crm["data"], "hq.token").read_text("ascii")[:64]
        self.chain.kill(self.crm)
        self.chain.start(self.crm)

    def test_a_chain_without_it_learns_how_to_begin_and_has_no_finding(self):
        self.assertEqual(self.before_enrolment, ("crm_not_enrolled", {}))

    def test_hq_forwards_a_call_after_it_has_checked_the_rights(self):
        self.assertEqual(self.tribctl("boss", "crm", "status")["queued"], 0)
        self.expect("forbidden", "support", "GET crm/status")

    def test_only_hq_can_call_it(self):
        for token in (None, self.tokens["boss"], self.tokens["crm"]):
            self.assertEqual(http(self.crm["url"] + "/v1/crm/status", token=token)[0], 401)

    def test_the_doctor_and_the_metrics_show_that_it_works(self):
        metrics = run_program(["curl", "-sf", self.crm["url"] + "/metrics"])

        self.assertIn("\ntributary_crm_active 1\n", metrics)
        self.assertEqual(self.findings()["crm_ok"], "ok")
        self.assertEqual(set(self.findings().values()), {"ok"})

    def test_while_it_is_down_users_and_the_doctor_say_so(self):
        self.chain.kill(self.crm)
        self.addCleanup(self.chain.start, self.crm)

        self.expect("crm_unavailable", "boss", "GET crm/status")
        self.assertEqual(self.findings(), {"crm_unreachable": "problem"})

    def test_the_doctor_warns_of_a_login_with_the_rights_of_finance(self):
        self.chain.sql("GRANT tributary_finance TO crm_login")
        wait_until(lambda: "crm_strong_login" in self.findings())
        self.chain.sql("REVOKE tributary_finance FROM crm_login")
        wait_until(lambda: "crm_strong_login" not in self.findings())

    def test_a_second_instance_waits_and_takes_over(self):
        other = self.chain._new_node("crm-2", "trib-crm", "crm")
        other["settings"] = {**self.crm["settings"], "http_listen": self.chain._listen()}
        other["url"] = "http://" + other["settings"]["http_listen"]
        self.chain._write_config(other)
        shutil.copytree(self.crm["data"], other["data"])

        self.chain.spawn(other)
        wait_until(lambda: "waits for the active trib-crm" in self.log_of("crm-2"))
        self.assertFalse(self.chain.is_ready(other))
        self.chain.kill(self.crm)
        wait_until(lambda: self.chain.is_ready(other))

        self.chain.kill(other)
        self.chain.start(self.crm)

    def test_a_second_instance_with_the_same_folder_waits(self):
        twice = {**self.crm, "name": "crm-twice"}

        self.chain.spawn(twice)
        self.addCleanup(self.chain.kill, twice)

        wait_until(lambda: "another trib-crm uses the data folder" in self.log_of("crm-twice"))
        self.expect(200, "boss", "GET crm/status")

    def test_it_goes_on_after_it_has_lost_its_connections(self):
        active = "SELECT pid FROM crm.instance"
        before = self.chain.sql(active)

        self.chain.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'crm_login'")

        wait_until(lambda: self.chain.sql(active) != before)
        wait_until(lambda: self.ask("boss", "GET crm/status")[0] == 200)

    def test_a_protected_database_admits_all_connections_of_two_instances(self):
        """With failover, each has one more than here."""
        (login,) = self.chain.tribctl("db", "protect", "--postgres", self.chain.hq()["postgres"])

        (used,) = self.chain.sql("SELECT count(*) FROM pg_stat_activity WHERE usename = 'crm_login'")[0]

        self.assertEqual(login["login"], "crm_login")
        self.assertLessEqual(2 * (int(used) + 1), int(login["connections_max"]))

    def test_a_code_needs_approval_and_works_once_and_only_for_trib_crm(self):
        self.assertEqual(self.ask_and_approve("boss", "POST crm/enroll", WHY)[0], 202)
        code = self.expect(200, "boss", "POST crm/enroll", WHY)["code"]
        old = self.tokens["crm"]

        self.expect("invitation_invalid", None, "POST invitation", {"invitation": code, "password": PASSWORD})
        self.expect("invalid_code", None, "POST crm/token", {"code": code}, {"X-Forwarded-For": "192.0.2.1"})
        self.expect(200, old, "GET crm/chain")
        self.assertEqual(self.enroll(code).returncode, 0)
        again = self.enroll(code)

        self.assertEqual(again.returncode, 1)
        self.assertIn("The code is wrong, used or expired", again.stderr)
        self.expect("unauthorized", old, "GET crm/chain")
        self.assertEqual(self.findings(), {"crm_other_token": "problem"})
        self.expect("crm_unavailable", "boss", "GET crm/status")
        self.enroll_again()

    def test_one_user_can_revoke_it(self):
        self.addCleanup(self.enroll_again)

        self.tribctl("boss", "crm", "revoke")

        self.expect("unauthorized", "crm", "GET crm/chain")
        self.expect("crm_not_enrolled", "boss", "GET crm/status")

    def test_the_administrator_cannot_make_a_user_of_it(self):
        for verb, body in (("reset", WHY), ("role", {"role": "operations"}), ("disable", WHY)):
            self.expect("not_found", "admin", f"POST users/(crm)/{verb}", body)
        self.expect("bad_value", "admin", "POST users", {"name": "mallory", "role": "crm"})
        self.assertEqual({u["name"] for u in self.expect(200, "admin", "GET users")["items"]}, set(self.staff))

    def test_cr1_its_token_works_only_for_its_own_calls_and_no_other_token_does(self):
        for op in HQ.operations.values():
            call = f"{op.method} {re.sub(r'{[^/]+}', '1', op.path[4:])}"
            if op.spec["x-rights"] == ["crm"]:
                self.expect("forbidden", "boss", call)
                self.expect("forbidden", "admin", call)
            elif "security" not in op.spec:
                self.expect("forbidden", "crm", call)
        self.expect("wrong_password", None, "POST session", {"user": "(crm)", "password": self.tokens["crm"]})

    def test_cr1_its_login_reads_the_whole_chain_but_no_card_number_and_changes_no_book(self):
        self.assertEqual(self.as_crm("SELECT store FROM book.store_status ORDER BY 1").split(), ["0101", "0201"])
        for sql in ("SELECT * FROM book.card", "SELECT * FROM trib.journal", "SELECT * FROM trib_report.card()",
                    "SELECT * FROM trib.hq_user", "UPDATE trib.holding SET principal = 1", "SET ROLE tributary_users",
                    "SELECT trib.set_quota(NULL, NULL, '', 'none', NULL, '')", "CREATE TABLE crm.mine ()",
                    "CREATE FUNCTION crm.mine() RETURNS int LANGUAGE sql RETURN 1"):
            with self.subTest(sql), self.assertRaisesRegex(ChainError, "permission denied"):
                self.as_crm(sql)
