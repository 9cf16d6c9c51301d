"""HQ's contract, api/hq/; and an HQ with dual approval switched on."""

import json
import os
import re
import subprocess
import time
import unittest

from contract import Broken, Contract
from harness import BUILD, Chain, Numbered, http, wait_until
from wire import blake2b, read_node_keys

WHY = {"reason": "a test"}
SCOPES = {"regional_manager": {"regions": [1]}, "store_manager": {"store_codes": ["0101"]},
          "franchisee": {"entity": "default"}}
PASSWORD = "correct horse"


def totp_code(secret, steps=0):
    """The code that an authenticator app shows for the secret, so many steps of 30 seconds from now."""
    return subprocess.run(["oathtool", "--totp", "--base32", f"--now=@{int(time.time()) + 30 * steps}", secret],
                          capture_output=True, text=True, check=True).stdout.strip()


class HqContract(Contract):
    """Its times are in UTC, and all its errors have one schema."""

    formats = None

    def answer_errors(self, method, target, status, content_type, text):
        """The errors of an answer as web.record_hq_answer() keeps it: a set of lines. Items of a list have no index."""
        try:
            op = self.find(method, target)
            name, responses = op.name, self.closed["paths"][op.path][method.lower()]["responses"]
        except Broken:
            name, responses = "an unknown call", {"4XX": {"$ref": "#/components/responses/Refused"}}
        response = self.resolve(responses.get(str(status)) or responses.get(f"{status // 100}XX", {}))
        if content_type not in response.get("content", {}):
            return {f"{name}: the contract has no answer {status} of the type {content_type}"}
        if text is None:
            return set()
        try:
            value = json.loads(text)
        except ValueError:
            return {f"{name}: the answer is not JSON"}
        return {f"{name}: " + re.sub(r"\.\d+(?=[.:])", "[]", line)[:600]
                for line in self.errors(response["content"][content_type]["schema"], value)}


HQ = HqContract(os.path.join(BUILD, "api/hq.json"))


class HqCase(Numbered, unittest.TestCase):
    """Stores 0101 and 0201, and the users of `staff`: {name: role}. These have tokens, and no passwords."""

    staff = {}

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=2, regions=2, online_wait_ms=5000))
        cls.tokens = {"admin": cls.chain.hq()["token"]}
        cls.totp = {}
        for name, role in cls.staff.items():
            cls.hire(name, role)
        cls.chain.restart_with(cls.chain.hq(), "dual_approval = yes")

    @classmethod
    def add_crm(cls, **settings):
        """Start trib-crm, with a code of the user `boss`. Its token is then that of "crm"."""
        crm = cls.chain.add_crm(cls.permitted("boss", "POST crm/enroll", WHY)["code"], **settings)
        with open(os.path.join(crm["data"], "hq.token"), encoding="ascii") as f:
            cls.tokens["crm"] = f.read(64)
        return crm

    @classmethod
    def hire(cls, name, role):
        """Add a user with a token. With dual approval, the user gets PASSWORD on the way."""
        user = cls.permitted("admin", "POST users", {"name": name, "role": role, **SCOPES.get(role, {})})
        cls.tokens[name] = user.get("token") or cls.join(user["invitation"])

    @classmethod
    def join(cls, invitation):
        """Do what an invited user does; returns their token. An approver's secret and recovery codes go to `totp`."""
        name = cls.permitted(None, "POST invitation", {"invitation": invitation, "password": PASSWORD})["name"]
        session = cls.permitted(None, "POST session", {"user": name, "password": PASSWORD})
        if session["needs_totp"]:
            cls.set_up_totp(name, session["token"])
        return cls.permitted(session["token"], f"POST users/{name}/token", {})["token"]

    @classmethod
    def set_up_totp(cls, name, session):
        """Returns (secret, recovery codes). The present code is used up, and that of the next step is not."""
        secret = cls.permitted(session, f"POST users/{name}/totp", {})["secret"]
        user = cls.permitted(session, f"POST users/{name}/totp/confirmation", {"code": totp_code(secret)})
        cls.totp[name] = secret, user["recovery_codes"]
        return cls.totp[name]

    @classmethod
    def ask(cls, who, call, body=None, headers=None):
        """Make a call such as "GET stores"; returns (status or an error's code, answer). who may be a token."""
        method, path = call.replace(" ", " /v1/").split()
        status, _, answer = http(cls.chain.hq()["url"] + path, method, cls.tokens.get(who, who), body, headers, 120)
        op = HQ.find(method, path)
        if status < 300 and body and HQ.request_errors(op, body):
            raise Broken(f"{op.name}: {HQ.request_errors(op, body)}")
        return answer["error"]["code"] if status >= 400 else status, answer

    def expect(self, expected, *request):
        got, answer = self.ask(*request)
        self.assertEqual(got, expected, answer)
        return answer

    @classmethod
    def ask_and_approve(cls, who, call, body=None):
        """Make a call. If it makes a proposal, another user approves that. Returns what ask() returned."""
        got, answer = cls.ask(who, call, body)
        if got == 202:
            approval = f"POST proposals/{answer['id']}/approve"
            assert any(cls.ask(name, approval, {})[0] == 200 for name in cls.tokens if name != who), answer
        return got, answer

    @classmethod
    def permitted(cls, who, call, body=None):
        """Make a call, and repeat it if it needed a permit. Returns the answer."""
        got, answer = cls.ask_and_approve(who, call, body)
        if got == 202:
            got, answer = cls.ask(who, call, body)
        assert got in (200, 201), answer
        return answer

    def age_users(self, column, hours):
        """Restart HQ as if time had passed for the users in `hours`. Signs their changed rows with HQ's own key."""
        hq = self.chain.hq()
        self.chain.kill(hq)
        key = blake2b(b"trib.user.v1", key=read_node_keys(f"{hq['data']}/node.keys")[0].secret[:32])
        with open(f"{hq['data']}/users", encoding="utf-8") as f:
            rows = [row for row in json.load(f)["users"] if row["name"] in hours]
        for row in rows:
            del row["mac"]
            row[column] -= hours[row["name"]] * 3_600_000
            row["version"] += 1
            text = json.dumps(row, sort_keys=True, separators=(",", ":"), ensure_ascii=False).encode()
            mac = blake2b(len(text).to_bytes(8, "big") + text, key=key)
            self.chain.sql(f"UPDATE trib.hq_user SET {column} = {row[column]}, version = {row['version']},"
                           f" mac = '\\x{mac.hex()}' WHERE name = '{row['name']}'")
        self.chain.start(hq)

    def tribctl(self, who, *args, status=0, stdin=""):
        """Returns its JSON, or else its errors."""
        done = subprocess.run([self.chain.program("tribctl"), "--hq", self.chain.hq()["url"], "-o", "json",
                               *map(str, args)], input=stdin, capture_output=True, text=True, check=False,
                              env={**os.environ, "TRIB_TOKEN": self.tokens.get(who, who), "LC_ALL": "C"})
        self.assertEqual(done.returncode, status, done.stderr)
        return json.loads(done.stdout) if done.stdout else done.stderr

    def store(self, who):
        """The code of a new store in region 1, which that user has enrolled."""
        self.chain.hq()["token"] = self.tokens[who]
        code = f"9{next(self.numbers):03d}"
        self.ask_and_approve(who, f"POST stores/{code}/enroll", {"region": 1, **WHY})
        return self.chain.add_store(code, 1)["store"]

    @classmethod
    def card(cls, store="0101", paid=1000):
        """(number, account, its top-up's txn) of a new card, which is booked."""
        card = f"6000{next(cls.numbers):06d}"
        account = cls.chain.till(store, "POST", "/v1/cards", {"card_no": card})[2]["account"]
        top_up = cls.chain.till(store, "POST", "/v1/top-ups",
                                 {"card_no": card, "order_no": card, "paid": paid, "tender": "cash"})[2]
        wait_until(lambda: cls.chain.sql(f"SELECT 1 FROM book.journal_entry WHERE order_no = '{card}'"))
        return card, account, top_up["txn"]
