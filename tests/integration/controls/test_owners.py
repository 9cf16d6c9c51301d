"""An owner manages users with TOTP and a recent sign-in, under IC12 and IC13. The tests call HQ's API."""

import pytest

from harness import wait_until
from hq_case import PASSWORD, WHY, HqCase


class OwnerCase(HqCase):
    """`boss` is the chain's first user, and accepts the invitation as after `trib-hq setup`."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.hire("boss", "owner")

    def sign_in(self, name="boss"):
        body = {"user": name, "password": PASSWORD, "code": self.totp[name][1].pop()}
        return self.expect(201, None, "POST session", body)["token"]


class FirstUser(OwnerCase):
    def test_the_owner_decides_alone_only_until_the_chain_has_had_a_second_approver(self):
        boss, third = self.sign_in(), {"name": "sun", "role": "operations", **WHY}
        for name, role in (("he", "finance"), ("qian", "operations")):
            added = self.expect(201, boss, "POST users", {"name": name, "role": role})
            self.assertNotIn("token", added)
            self.tokens[name] = self.join(added["invitation"])

        proposal = self.expect(202, boss, "POST users", third)
        self.expect("own_proposal", boss, f"POST proposals/{proposal['id']}/approve", {})
        self.expect(200, "qian", f"POST proposals/{proposal['id']}/approve", {})
        self.assertIn("invitation", self.expect(201, boss, "POST users", third))

        for name in ("qian", "sun"):
            self.expect(200, boss, f"POST users/{name}/disable", {})
        self.expect(202, boss, "POST users", {"name": "puppet", "role": "operations", **WHY})
        self.expect(202, boss, "POST users/qian/role", {"role": "operations", **WHY})
        self.expect(202, boss, "POST stores/0777/enroll", {"region": 1, **WHY})
        about_boss = self.expect(202, "admin", "POST users/boss/reset", WHY)
        self.expect("own_proposal", boss, f"POST proposals/{about_boss['id']}/approve", {})


@pytest.mark.slow
class Limits(OwnerCase):
    staff = {"he": "support"}

    def configure(self, line, undo):
        self.chain.restart_with(self.chain.hq(), line)
        self.addCleanup(self.chain.restart_with, self.chain.hq(), undo)

    def test_a_script_s_token_manages_no_users(self):
        self.expect("forbidden", "boss", "POST users", {"name": "wu", "role": "support"})
        self.expect("forbidden", "boss", "POST users/he/disable", {})

    def test_an_owner_does_not_change_their_own_user(self):
        boss = self.sign_in()

        for verb, body in (("role", {"role": "auditor"}), ("reset", {}), ("disable", {})):
            self.expect("forbidden", boss, f"POST users/BOSS/{verb}", body)

    def test_an_owner_sets_no_credential_of_a_colleague(self):
        boss = self.sign_in()

        self.expect("forbidden", boss, "POST users/he/token", {})
        self.expect("forbidden", boss, "POST users/he/password", {"password": PASSWORD})

    def test_an_old_sign_in_still_reads_but_manages_no_users(self):
        self.configure("recent_sign_in_s = 1", undo="recent_sign_in_s = 600")
        boss = self.sign_in()

        wait_until(lambda: self.ask(boss, "POST users/nobody/disable", {})[0] == "sign_in_too_old")

        self.expect(200, boss, "GET users")


@pytest.mark.slow
class WithoutDualApproval(HqCase):
    def test_an_owner_needs_totp_and_gets_only_an_invitation(self):
        self.chain.restart_with(self.chain.hq(), "dual_approval = no")
        self.hire("boss", "owner")
        self.expect(200, "admin", "POST users/boss/password", {"password": PASSWORD})
        boss = self.expect(201, None, "POST session", {"user": "boss", "password": PASSWORD})["token"]

        self.expect("totp_needed", boss, "POST users", {"name": "he"})
        self.set_up_totp("boss", boss)
        added = self.expect(201, boss, "POST users", {"name": "he"})

        self.assertEqual(("invitation" in added, "token" in added), (True, False))
