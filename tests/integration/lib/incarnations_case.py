"""What the tests of lost, copied and closed hosts share. Each test has a store of its own in one chain,
and ends with books that are proven and with exactly the exceptions that it expects."""

import contextlib
import time
import unittest

import outputs
from contract_case import CONTRACT
from harness import Chain, Numbered, http, wait_until
from tills import owner_for

REASON = ("--reason", "a test")


def findings(node):
    """[(code, store)] of a daemon's doctor."""
    found = http(node["url"] + "/v1/doctor", "GET", node.get("admin_token", node["token"]))[2]
    return [(f["code"], f.get("store")) for f in found["findings"]]


class IncarnationsCase(Numbered, unittest.TestCase):
    """self.host is the host of this test's store, in region 1; self.other is a store of region 2."""

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=2, regions=2, online_wait_ms=5000))

    def setUp(self):
        self.code = f"9{next(self.numbers):03d}"
        self.host = self.chain.add_store(self.code, 1)
        self.other = self.chain.store("0201")

    # The tills

    @staticmethod
    def ask(host, method, path, body=None, headers=None):
        """Call as the host's till. The answer must be in the tills' contract."""
        status, got, answer = http(f"{host['url']}/v1/{path}", method, host["token"], body, headers or {}, 30)
        CONTRACT.check(CONTRACT.find(method, f"/v1/{path}"), status, got, answer)
        return status, answer

    def call(self, host, path, expect=201, headers=None, **body):
        """POST as the host's till. `expect` is a status, or the code of an error."""
        began = time.monotonic()
        status, answer = self.ask(host, "POST", path, body, headers)
        got = answer["error"]["code"] if "error" in answer else status
        if got != expect:  # a refusal alone does not show whether another store was asked, or what that said
            took = time.monotonic() - began
            self.chain.show_logs()
            self.fail(f"{got} instead of {expect}, after {took:.1f} s: {answer}")
        return answer

    def order(self, host, path, expect=201, order_no=None, **body):
        order_no = order_no or f"o{next(self.numbers)}"
        return self.call(host, path, expect, order_no=order_no, **body)

    def card(self, host, paid):
        """The number of a new card with so much on it."""
        card = f"6000{next(self.numbers):06d}"
        self.call(host, "cards", card_no=card, **owner_for(paid))
        self.top_up(host, card, paid)
        return card

    def top_up(self, host, card, paid, expect=201, **more):
        return self.order(host, "top-ups", expect, card_no=card, paid=paid, tender="cash", **more)

    def sell(self, host, card, amount, expect=201, **more):
        return self.order(host, "sales", expect, card_no=card, amount=amount, **more)

    def refund(self, host, sale, expect=201, **more):
        return self.order(host, "refunds", expect, of={"txn": sale["txn"]}, **more)

    def wait_ambiguous_known(self):
        """Wait until each active host has applied all that HQ knows of ambiguous txns (MD26)."""
        wait_until(lambda: not self.chain.sql(
            "SELECT 1 FROM trib.incarnation_status WHERE state = 'active' AND store > 0"
            " AND (announced_ambiguous < trib.ambiguous_change_no() OR down_applied < down_seq)"))

    # The hosts

    def wait_for(self, host, stage="booked"):
        """Wait until all entries of the host have come so far."""
        def has_come():
            health = self.chain.health(host)
            return health and health["seq"][stage] >= health["seq"]["stored"]
        wait_until(has_come, what=f"all of {host['name']} is {stage}, which")

    def cut(self, host):
        """Disconnect a host, after all that it has so far is booked."""
        self.wait_for(host)
        self.chain.cut(host, "reset")
        wait_until(lambda: not self.chain.is_online(host))

    @contextlib.contextmanager
    def journal(self, host):
        """The database of the host, which is stopped meanwhile."""
        self.chain.kill(host)
        with contextlib.closing(outputs.database(host["data"] + "/journal.db")) as db, db:
            yield db
        self.chain.start(host)

    def replace(self, *options):
        """Give this test's store a new host, and return that."""
        self.chain.replace(self.code, *options)
        return self.chain.store(self.code)

    def wait_incarnations(self, *expected):
        """Wait until the store's incarnations are these: (state, what it holds)."""
        def incarnations():
            return tuple((x["state"], x["held"]) for x in self.chain.tribctl("store", "incarnations", self.code))
        try:
            wait_until(lambda: incarnations() == expected)
        except AssertionError:
            self.chain.show_logs()
            self.assertEqual(incarnations(), expected)

    def release(self, *options):
        return self.chain.tribctl("store", "release", self.code, *options, *REASON)

    # The books

    def of_card(self, card, what="principal + bonus + in_transit"):
        return int(self.chain.sql(f"SELECT {what} FROM book.account_balance JOIN book.card"
                                  f" USING (account) WHERE {self.chain.is_card(card)}")[0][0])

    def exceptions(self):
        """[(kind, evidence)] of this test's store."""
        return self.chain.sql(f"SELECT kind, evidence FROM book.exception WHERE store = '{self.code}'"
                              " ORDER BY kind, id")

    def prove(self, *exceptions, loss=0):
        """The books are right, have just these exceptions of the store, and it has cost so much."""
        for host in (self.chain.store(self.code), self.other):
            if self.chain.is_online(host):
                self.wait_for(host)
                self.assertTrue(self.chain.tribctl("journal", "verify", node=host)["ok"])
        status, output = self.chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)
        found = self.exceptions()
        self.assertEqual([kind for kind, _ in found], sorted(exceptions), found)
        self.assertEqual(self.chain.sql("SELECT * FROM book.exception WHERE store < '9'"), [])
        self.assertEqual(self.chain.sql(
            "SELECT coalesce(sum(debit - credit), 0) FROM book.trial_balance WHERE unit = 'money'"
            f" AND ledger_account = 'chain_loss({self.code})'"), [[str(loss)]])
