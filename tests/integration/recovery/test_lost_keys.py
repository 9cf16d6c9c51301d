"""No daemon makes a key anew while data depends on the old one. The tests take key files away from a real chain."""

import contextlib
import hashlib
import pathlib
import re
import shutil
import subprocess
import tempfile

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
        for name in ("node.keys", "account.key", "records.key"):
            with self.subTest(name), self.without(self.chain.hq(), name) as path:
                self.expect_refusal(f"{name} is missing")
                self.assertFalse(path.exists())

    def test_hq_refuses_another_key(self):
        for name in ("account.key", "records.key"):
            with self.subTest(name), self.without(self.chain.hq(), name) as path:
                path.touch(0o600)
                path.write_text("ab" * 32 + "\n")

                self.expect_refusal("another account.key or records.key")

    def test_a_folder_that_seems_new_seals_nothing_beside_the_old_records(self):
        with self.without(self.chain.hq(), "records.key") as path:
            path.with_name("has-books").unlink()

            self.expect_refusal("another account.key or records.key")

    def test_a_record_names_its_key_and_needs_no_other(self):
        data = pathlib.Path(self.chain.hq()["data"])
        key = bytes.fromhex((data / "records.key").read_text())
        key_id = hashlib.blake2b(key=key, digest_size=32, salt=b"\4", person=b"tribmemb").hexdigest()[:16]
        wait_until(lambda: self.chain.sql("SELECT no FROM trib.member_change"))
        alone = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copy(data / "records.key", alone)
        settings = pathlib.Path(self.chain.hq()["config"]).read_text()
        (alone / "hq.conf").write_text(re.sub("(?m)^data_dir.*", f"data_dir = {alone}", settings))
        check = [self.chain.program("trib-hq"), "member-check", "--config", alone / "hq.conf"]

        with_own = subprocess.run(check, capture_output=True, text=True, check=False)
        (alone / "records.key").write_text("ab" * 32 + "\n")
        with_other = subprocess.run(check, capture_output=True, text=True, check=False)

        self.assertEqual(self.chain.sql("SELECT DISTINCT encode(substr(sealed, 1, 8), 'hex') FROM trib.member_change"),
                         [[key_id]])
        self.assertEqual(with_own.stdout, '{"members_read": 1}\n', with_own.stderr)
        self.assertIn("records.key in data_dir does not decrypt", with_other.stderr)

    def test_deleting_an_admin_token_replaces_it(self):
        for node in (self.chain.hq(), self.chain.relay(1), self.chain.store("0101")):
            with self.subTest(node["name"]), self.without(node, "admin.token") as path:
                self.chain.start(node)

                statuses = [http(f"{node['url']}/v1/doctor", token=file.read_text().strip())[0]
                            for file in (path.with_suffix(".kept"), path)]

                self.chain.kill(node)
                self.assertEqual(statuses, [401, 200])
