"""What the tests of member codes share. They get passes and codes from HQ with the token of trib-crm, which need not
run for that."""

import base64
import struct
import time

import wire
from cards_case import CardsCase
from harness import Chain, http, wait_until
from incarnations_case import REASON

PIN = "482913"
TIME, HQ_TAG, STORE_TAG = slice(41, 48), slice(48, 56), slice(56, 64)
ZEROS = "0" * 8


def account_bytes(account):
    return base64.b32decode(account.upper() + "======")


def format_code(account, time_s, hq_tag=0, store_tag=0, prefix=99):
    number = int.from_bytes(account_bytes(account), "big")
    return f"{prefix}{number:039d}{time_s % 10 ** 7:07d}{hq_tag:08d}{store_tag:08d}"


def forge_code(chain, host, account, age_s=0, now_s=None):
    """A code that has this host's tag in both places, as its thief can make one."""
    own, hq = (wire.read_node_keys(f"{node['data']}/node.keys")[0] for node in (host, chain.hq()))
    key = wire.blake2b(b"trib.code.store.v1", 32, wire.shared_secret(own, hq.public))
    time_s = (now_s or int(time.time())) - age_s
    digest = wire.blake2b(b"trib.code.tag.v1" + struct.pack("<B16sQ", 99, account_bytes(account), time_s), 16, key)
    tag = int.from_bytes(digest[:8], "little") % (10 ** 8 - 1) + 1
    return format_code(account, time_s, tag, tag)


def avoid_midnight():
    """The limits are for a day in Shanghai, so a test must not begin in its last two minutes."""
    wait_until(lambda: (time.time() + 8 * 3600) % 86400 < 86400 - 120, bound=180, every=1)


class MemberCodes:
    """For a test case with `chain`. Call enroll_crm() first."""

    @classmethod
    def enroll_crm(cls):
        code = cls.chain.tribctl("crm", "enroll", *REASON)["code"]
        _, _, answer = http(cls.chain.hq()["url"] + "/v1/crm/token", "POST", None, {"code": code}, None, 60)
        cls.crm_token = answer["token"]
        cls.passes, cls.last_codes = {}, {}

    def as_crm(self, path, body):
        status, _, answer = http(f"{self.chain.hq()['url']}/v1/crm/{path}", "POST", self.crm_token, body, None, 60)
        self.assertEqual(status, 200, answer)
        return answer

    def pass_of(self, account, pin=PIN):
        """Get a new pass, which code_of() uses from now on."""
        answer = self.as_crm("passes", {"account": account, "pin": pin})
        self.assertEqual(answer["result"], "ok")
        self.passes[account] = answer["pass"]
        return answer["pass"]

    def ask_for_code(self, account, purpose="pay"):
        """HQ's answer to the account's last pass."""
        its_pass = self.passes.get(account) or self.pass_of(account)
        return self.as_crm("member-codes", {"account": account, "pass": its_pass, "purpose": purpose})

    def code_of(self, account, purpose="pay"):
        """A code that was not returned before. An account has one code each second, so this may wait for the next."""
        def new_code():
            code = self.ask_for_code(account, purpose)["code"]
            return code[TIME] != self.last_codes.get((account, purpose)) and code
        code = wait_until(new_code, every=0.2)
        self.last_codes[account, purpose] = code[TIME]
        return code


class MemberCodeCase(MemberCodes, CardsCase):
    """The tests of a class share the stores `a`, `b` and `c`, and each has its own members."""

    @staticmethod
    def new_chain():
        return Chain(stores=3, online_wait_ms=10000)

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(cls.new_chain())
        cls.enroll_crm()

    def setUp(self):
        avoid_midnight()
        self.a, self.b, self.c = (self.chain.store(code) for code in ("0101", "0102", "0103"))
        self.code, self.host, self.other = "0101", self.a, self.b

    def member(self, paid=60000, **more):
        """Open a card with PIN in `a`, and top it up there by so many fen. Returns (account, card number)."""
        card = self.booked_card(self.a, paid, pin=PIN, **more)
        return self.account(card), card
