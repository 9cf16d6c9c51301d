"""No daemon makes a key anew while data depends on the old one. The tests take key files away from a real chain."""

import contextlib
import pathlib

import pytest

from doctor_case import Examining
from harness import Chain, ChainError, http, wait_until


@pytest.mark.extended
class LostKeys(Examining):
    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=1))
        cls.crm = cls.chain.add_crm(private_webhooks="yes")
        member = {"name": "王小明", "phone": "13800006001"}
        cls.account = cls.chain.till("0101", "POST", "/v1/cards", {"card_no": "6001", "member": member})[2]["account"]
        cls.chain.wait_booked()

    def call(self, path, body=None):
        hq = self.chain.hq()
        status, _, answer = http(f"{hq['url']}/v1/{path}", "POST" if body else "GET", hq["token"], body)
        return answer if status < 300 else None

    @contextlib.contextmanager
    def without(self, node, name):
        """Meanwhile the daemon is stopped, and its key is gone."""
        path = pathlib.Path(node["data"], name)
        self.chain.kill(node)
        kept = path.rename(path.with_suffix(".kept"))
        yield path
        kept.replace(path)
        self.chain.start(node)

    def expect_refusal(self, words):
        with self.assertRaisesRegex(ChainError, words):
            self.chain.start(self.chain.hq())

    def expect_finding(self, name):
        """Run trib-crm until the doctor reports that key. Returns the finding."""
        hq = self.chain.hq()
        self.chain.spawn(self.crm)
        found = wait_until(lambda: self.examine("--hq", hq["url"], token=hq["token"]).get("crm_key_lost"))
        self.assertIsNone(self.call("crm/status"))
        self.chain.kill(self.crm)
        self.assertIn(f"{self.crm['data']}/{name}", found["found"])
        return found

    def test_crm_waits_for_the_key_of_its_notes(self):
        notes = f"crm/accounts/{self.account}/notes"
        wait_until(lambda: self.call(notes, {"text": "allergic to nuts"}))

        with self.without(self.crm, "note.key") as path:
            self.expect_finding("note.key")
            self.assertFalse(path.exists())
            path.touch(0o600)
            path.write_text("ab" * 32 + "\n")
            self.expect_finding("note.key")

        self.assertEqual(wait_until(lambda: self.call(notes))["items"][0]["note"], "allergic to nuts")

    def test_the_key_of_webhooks_is_replaced_only_if_none_exists_or_it_is_given_up(self):
        path = pathlib.Path(self.crm["data"], "webhook.key")
        path.unlink()
        self.chain.kill(self.crm)
        self.chain.start(self.crm)
        wait_until(lambda: self.call("crm/webhooks", {"name": "erp", "url": "http://127.0.0.1:1/", "types": ["*"],
                                                      "reason": "a test"}))
        self.chain.kill(self.crm)
        path.unlink()

        self.assertIn(f"touch {path}.lost", self.expect_finding("webhook.key")["fix"])
        path.with_suffix(".key.lost").touch()
        self.chain.start(self.crm)

        self.assertEqual([p.name for p in path.parent.glob("webhook.*")], ["webhook.key"])

    def test_hq_makes_no_key_for_books_that_exist(self):
        for name in ("node.keys", "account.key"):
            with self.subTest(name), self.without(self.chain.hq(), name) as path:
                self.expect_refusal(f"{name} is missing")
                self.assertFalse(path.exists())

    def test_hq_refuses_another_account_key(self):
        with self.without(self.chain.hq(), "account.key") as path:
            path.touch(0o600)
            path.write_text("ab" * 32 + "\n")

            self.expect_refusal("another account.key")
