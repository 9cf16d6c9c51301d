"""Disabled users and reduced roles stay so when HQ's database is restored from a real dump (IC18)."""

import unittest

import pytest

from harness import http
from restore_case import BackedUpChain


@pytest.mark.slow
class RestoredUsers(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        chain = cls.chain = cls.enterClassContext(BackedUpChain(stores=1, regions=1))
        cls.tokens = {name: chain.tribctl("user", "add", name, "--role", "support")["token"]
                      for name in ("left", "moved", "back")}
        dump = chain.dump()
        chain.tribctl("user", "disable", "left")
        chain.tribctl("user", "role", "moved", "rule_author")
        chain.tribctl("user", "disable", "back")
        chain.tribctl("user", "role", "back", "support")
        chain.restore(dump)

    def status(self, name):
        """What the user's token from before the dump gets for a call of support."""
        return http(f"{self.chain.hq()['url']}/v1/card-changes", token=self.tokens[name])[0]

    def test_a_disabled_user_stays_disabled(self):
        self.assertEqual(self.status("left"), 401)

    def test_a_reduced_role_stays_reduced(self):
        self.assertEqual(self.status("moved"), 403)

    def test_a_user_who_was_enabled_again_stays_enabled_without_the_old_token(self):
        states = {u["name"]: u["state"] for u in self.chain.tribctl("user", "list")}

        self.assertEqual((states["back"], self.status("back")), ("enabled", 401))
