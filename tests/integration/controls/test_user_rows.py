"""Whoever can write to HQ's database gains no access by it (IC14), and a restore brings no user back (IC18). The tests
change trib.hq_user by SQL, restart HQ, and try the tokens and passwords that the rows name."""

import hashlib
import json
import os
import pathlib

import pytest

from harness import http, wait_until
from hq_case import PASSWORD, WHY, HqCase

LIMIT = ("POST limits", {"away_limit": 5, **WHY})


def token_hash(token):
    return f"'\\x{hashlib.blake2b(token.encode(), digest_size=32).hexdigest()}'"


def insert(name):
    """The SQL for an approver whose token is the name."""
    return f"INSERT INTO trib.hq_user (name, token_hash) VALUES ('{name}', {token_hash(name)})"


@pytest.mark.slow
class UserRows(HqCase):
    staff = {"zhao": "operations", "qian": "operations", "he": "support", "li": "finance", "wang": "finance",
             "zhou": "regional_manager"}

    def setUp(self):
        self.chain.sql("DELETE FROM trib.exception WHERE kind = 'users_differ'")

    def restart_after(self, sql):
        self.chain.kill(self.chain.hq())
        self.chain.sql(sql)
        self.chain.start(self.chain.hq())

    def reports(self):
        return [json.loads(text) for text, in
                self.chain.sql("SELECT evidence FROM trib.exception WHERE kind = 'users_differ' ORDER BY id")]

    def test_an_inserted_approver_approves_nothing(self):
        account = self.card()[1]
        proposal = self.expect(202, "zhao", f"POST accounts/{account}/adjust", {"bonus": 100_000_000, **WHY})

        self.restart_after(insert("thief"))

        self.expect("unauthorized", "thief", f"POST proposals/{proposal['id']}/approve", {})
        self.assertEqual(wait_until(self.reports), [{"unknown_users": "thief"}])
        self.assertEqual(self.chain.sql("SELECT 1 FROM trib.hq_user WHERE name = 'thief'"), [])

    def test_a_changed_row_gives_no_role_and_no_token(self):
        self.restart_after("UPDATE trib.hq_user SET role = 'operations', version = version + 1 WHERE name = 'he';"
                           f"UPDATE trib.hq_user SET token_hash = {token_hash('mine')}, version = version + 1"
                           " WHERE name = 'qian'")

        self.assertNotIn("approve", self.expect(200, "he", "GET session")["rights"])
        self.expect("unauthorized", "mine", "GET session")
        self.assertEqual(wait_until(self.reports), [{"changed_users": "he, qian"}])

    def test_deleting_the_other_approver_lets_nobody_decide_alone(self):
        self.restart_after("DELETE FROM trib.hq_user WHERE name = 'qian'")

        self.expect(202, "zhao", *LIMIT)
        self.assertEqual(wait_until(self.reports), [{"missing_users": "qian"}])

    def test_older_valid_rows_bring_back_no_user_and_no_role(self):
        self.chain.sql("CREATE TABLE public.night AS TABLE trib.hq_user")
        self.expect(200, "admin", "POST users/li/disable", {})
        self.permitted("admin", "POST users/wang/role", {"role": "auditor", **WHY})

        self.restart_after("DELETE FROM trib.hq_user; INSERT INTO trib.hq_user TABLE public.night")

        self.expect("unauthorized", "li", "GET session")
        self.assertNotIn("propose", self.expect(200, "wang", "GET session")["rights"])
        self.assertEqual(wait_until(self.reports), [{"changed_users": "li, wang"}])

    def test_clearing_all_macs_is_no_first_start(self):
        self.restart_after(f"UPDATE trib.hq_user SET mac = NULL; {insert('thief')}")

        self.expect("unauthorized", "thief", "GET session")
        self.expect(200, "zhao", "GET session")
        self.assertEqual(wait_until(self.reports)[0]["unknown_users"], "thief")

    def test_an_hq_with_only_the_keys_takes_only_valid_rows(self):
        os.remove(os.path.join(self.chain.hq()["data"], "users"))

        self.restart_after(insert("thief"))

        self.expect("unauthorized", "thief", "GET session")
        self.expect(200, "zhao", "GET session")
        self.assertEqual(wait_until(self.reports), [{"unknown_users": "thief"}])

    def test_an_old_copy_of_the_data_directory_gets_the_newer_rows(self):
        path = pathlib.Path(self.chain.hq()["data"], "users")
        old = path.read_bytes()
        self.hire("newer", "auditor")

        path.write_bytes(old)
        self.restart_after("SELECT")

        self.expect(200, "newer", "GET session")
        self.assertEqual(self.reports(), [])

    def test_without_its_file_and_without_any_valid_row_hq_takes_no_unsigned_user(self):
        path = pathlib.Path(self.chain.hq()["data"], "users")
        self.addCleanup(self.restart_after, "DELETE FROM trib.hq_user; INSERT INTO trib.hq_user TABLE public.signed")
        path.unlink()

        self.restart_after("CREATE TABLE public.signed AS TABLE trib.hq_user; DELETE FROM trib.hq_user;"
                           + insert("thief"))

        self.expect("unauthorized", "thief", "GET session")
        self.assertEqual(wait_until(self.reports), [{"unknown_users": "thief"}])

    def test_a_relay_gets_no_forged_manager(self):
        def sign_in(name):
            return http(f"{self.chain.relay(1)['url']}/v1/session", "POST", None, {"user": name, "password": PASSWORD},
                        {"Trib-Console": "click"})[0]
        self.hire("real", "regional_manager")
        # The trigger keeps HQ from deleting the forged row.
        self.addCleanup(self.chain.sql, "DROP FUNCTION public.keep CASCADE;"
                                        " DELETE FROM trib.hq_user WHERE name = 'forged'")
        self.chain.sql("""CREATE FUNCTION public.keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
            CREATE TRIGGER keep BEFORE DELETE ON trib.hq_user FOR EACH ROW EXECUTE FUNCTION public.keep();
            INSERT INTO trib.hq_user (name, role, regions, verifier)
            SELECT 'forged', role, regions, verifier FROM trib.hq_user WHERE name = 'real'""")

        self.hire("later", "regional_manager")

        verifier = self.chain.sql("SELECT verifier FROM trib.hq_user WHERE name = 'later'")[0][0].encode()
        wait_until(lambda: verifier in pathlib.Path(self.chain.relay(1)["data"], "directory").read_bytes())
        self.assertEqual([sign_in("later"), sign_in("forged")], [201, 401])
        self.assertEqual(self.reports(), [{"unknown_users": "forged"}])
