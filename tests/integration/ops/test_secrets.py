"""Keys and tokens are only in their files, with mode 0600. No log has them, nor card or phone
numbers."""

import glob
import os
import re
import stat
import unittest

import card_leaks
from harness import Chain, http

CARD = "6222021234567890123"
PHONE, NAME = "13800135678", "王小明"


class Secrets(unittest.TestCase):
    """A chain that was enrolled, made sales, refused some calls, and lost a daemon."""

    @classmethod
    def setUpClass(cls):
        cls.chain = Chain(stores=1, regions=1)
        cls.chain.__enter__()
        cls.addClassCleanup(cls.chain.__exit__, None, None, None)
        chain = cls.chain
        chain.till("0101", "POST", "/v1/cards", {"card_no": CARD,
                                                 "member": {"name": NAME, "phone": PHONE}})
        chain.till("0101", "POST", "/v1/cards/search", {"phone": PHONE})
        chain.till("0101", "POST", "/v1/top-ups", {"order_no": "T1", "card_no": CARD, "paid": 5000,
                                                   "tender": "cash"})
        chain.till("0101", "POST", "/v1/sales", {"order_no": "S1", "card_no": CARD,
                                                 "amount": 9000000})
        chain.till("0101", "POST", "/v1/sales", {"order_no": "S1", "card_no": CARD, "bogus": CARD})
        chain.kill(chain.hq())
        chain.start(chain.hq())
        chain.wait_booked()

    def secret_files(self):
        """Key files and tokens of all daemons."""
        found = [path for node in self.chain.nodes() for name in ("*.keys", "*.key", "*.token")
                 for path in glob.glob(os.path.join(node["data"], name))]
        self.assertGreaterEqual(len(found), 8)
        return found

    def test_secret_files_are_for_their_owner_only(self):
        for path in self.secret_files():
            with self.subTest(os.path.basename(path)):
                self.assertEqual(stat.S_IMODE(os.stat(path).st_mode), 0o600)

    def test_no_log_holds_a_secret(self):
        words = {CARD, PHONE, NAME, self.chain.store("0101")["token"]}
        for path in self.secret_files():
            with open(path, encoding="ascii") as f:
                words |= set(re.findall(r"[0-9A-Za-z+/_-]{32,}", f.read()))
        self.assertGreaterEqual(len(words), 13)
        for log in glob.glob(os.path.join(self.chain.dir, "log", "*")):
            with open(log, encoding="utf-8", errors="replace") as f:
                text = f.read()
            for word in words:
                self.assertNotIn(word, text, f"a secret stands in {os.path.basename(log)}")

    def test_a_member_stays_in_the_store_and_is_sealed_there(self):
        got = self.chain.till("0101", "POST", "/v1/cards/search", {"phone": PHONE})[2]
        self.assertEqual(got["accounts"][0]["member"], {"name": NAME, "phone": "138****5678"})
        (whole,), = self.chain.sql("SELECT string_agg(encode(bytes, 'hex'), ' ') FROM trib.entry")
        self.assertIn(b"***0123".hex(), whole)
        for word in (PHONE, NAME):
            self.assertNotIn(word.encode().hex(), whole)
        for node in self.chain.nodes():
            for folder, _, names in os.walk(node["data"]):
                for name in names:
                    with open(os.path.join(folder, name), "rb") as f:
                        text = f.read()
                    for word in (PHONE, NAME):
                        self.assertNotIn(word.encode(), text, os.path.join(folder, name))

    def test_no_card_number_leaves_its_store_or_reaches_the_database_by_a_search_or_a_change(self):
        chain, (replacing, linked, unknown) = self.chain, (f"62220299887766554{n}" for n in range(3))
        why = f"lost {linked}, new {replacing}; order 202603010000123456, 2026-03-01, 100.00"
        chain.sql("ALTER SYSTEM SET log_statement = 'all'")  # with their parameters
        chain.sql("SELECT pg_reload_conf()")

        for path, body in (("accounts/search", {}), ("cards/search", {}), ("cards/search", {"card_no": unknown}),
                           ("cards/link", {"new_card_no": linked, "reason": "副卡6222 0299 8877 6655 41"}),
                           ("cards/replace", {"card_no": linked, "new_card_no": replacing, "reason": why})):
            status, _, answer = http(f"{chain.hq()['url']}/v1/{path}", "POST", chain.hq()["token"],
                                     {"card_no": CARD, **body})
            self.assertEqual(status, 200, answer)
        for path, mistaken in (("cards/block", {"account": unknown}), (f"accounts/{unknown}/adjust", {"bonus": 1})):
            http(f"{chain.hq()['url']}/v1/{path}", "POST", chain.hq()["token"], {**mistaken, "reason": "a mistake"})
        chain.wait_at_rest()

        self.assertCountEqual(chain.card_numbers().values(), [CARD, linked, replacing])
        self.assertEqual(card_leaks.find(chain, unknown), {})
        logged = [reason for reason, in chain.sql("SELECT reason FROM trib.action WHERE reason LIKE '%*%' ORDER BY id")]
        self.assertEqual(logged, ["副卡**** **** **** **55 41", why.replace("62220299887766", "*" * 14)])
        masked_in = " ".join(card_leaks.find(chain, "*******0123"))  # the search does find what is there
        for name in ("dump of", "spool.db"):
            self.assertIn(name, masked_in)

    def test_the_books_check_notices_an_altered_number(self):
        flip = "UPDATE trib.card SET sealed = set_byte(sealed, 20, get_byte(sealed, 20) # 1)"
        self.chain.sql(flip)
        self.addCleanup(self.chain.sql, flip)

        status, output = self.chain.tribctl_status("books", "check")

        self.assertEqual(status, 5, output)
        self.assertIn("***0123", output)

    def test_the_books_show_the_card_masked(self):
        (masked,), = self.chain.sql("SELECT card_no_masked FROM book.account_balance")
        self.assertRegex(masked, r"^\*+0123$")
        status, output = self.chain.tribctl_status("journal", "show", "0101")
        self.assertEqual(status, 0)
        self.assertNotIn(CARD, output)
