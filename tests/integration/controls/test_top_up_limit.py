"""HQ quarantines a top-up above its limit, whatever a modified host claims (IC4).

The first class writes the journals itself. The second one changes the rules on the disks of real stores."""

import json
import os

import pytest

from approvers import Approvers
from harness import wait_until
from hostile import NOW_MS, HostileCase
from incarnations_case import IncarnationsCase
from restore_case import BackedUpChain
from wire import downs, entries

HUGE = 10**10  # 100 million yuan
TYPES = [{"name": "default", "top_up_max": 200000}, {"name": "prepaid", "top_up_max": 50000},
         {"name": "company", "top_up_max": 5000000}]


def open_card(store, card, account_type):
    store.open(card, account_type)


def top_up(store, card, paid, account_type="default", bonus=0):
    """Write a top-up; returns its seq."""
    m = entries()
    terms = m.LotTerms(issuer=store.node, principal=paid, bonus=bonus or None, issued_ms=NOW_MS)
    effect = m.SliceEffect(lot=store.lot(store.log.end + 1), unit=1, principal=paid, bonus=bonus or None, terms=terms)
    gives = [m.RuleGive(rule="bonus", bonus=bonus)] if bonus else []
    return store.write(card, [effect], top_up=m.TopUp(paid=paid, tender="cash", account_type=account_type, gives=gives))


class TopUpLimit(HostileCase):
    """Each test takes over a store of its own."""

    n_stores = 5

    def publish(self, store, types):
        store.publish(account_types=types)
        wait_until(lambda: self.chain.sql(f"SELECT rules_sent FROM trib.incarnation WHERE store = {store.node}")
                   == [[str(store.header["rules_version"])]])
        return store.header["rules_version"]

    def judge(self, store, paid, named="default", opened=None, card=None, bonus=0):
        """Open a card and top it up; returns the reason of the quarantine, or None."""
        first = store.log.end + 1
        card = card or f"7{store.node}x{first}"
        open_card(store, card, opened or named)
        seq = top_up(store, card, paid, named, bonus)
        store.book(first)
        rows = self.chain.sql(f"SELECT reason FROM trib.quarantine WHERE store = {store.node} AND seq = {seq}")
        return rows[0][0] if rows else None

    def test_a_franchisee_cannot_book_100_million_yuan(self):
        store = self.take("0101")
        version = self.publish(store, TYPES)

        reasons = []
        for named in (None, 0, version, version + 1000):
            store.header = {"rules_version": named}
            reasons.append(self.judge(store, HUGE))
        store.header = {"rules_version": version}
        reasons += [self.judge(store, HUGE, "company"), self.judge(store, HUGE, "unknown"),
                    self.judge(store, 100, bonus=HUGE)]

        self.assertEqual(reasons, ["above_limit"] * 3 + ["wrong_rules", "above_limit", "above_limit", "mispriced"])
        self.assertEqual(self.chain.sql(f"SELECT * FROM trib.holding WHERE node = {store.node}"), [])
        self.assertEqual(self.chain.sql(f"SELECT DISTINCT kind FROM trib.exception WHERE store = {store.node}"),
                         [["quarantined"]])
        self.prove()

    def test_a_top_up_names_only_a_type_with_which_its_account_was_opened(self):
        store, other = self.take("0102"), self.take("0103")
        self.publish(store, TYPES)
        open_card(other, "opened-twice", "prepaid")
        other.book(1)

        lies = [self.judge(store, 5000000, "company", "prepaid"), self.judge(store, 200000, None, "prepaid")]
        honest = self.judge(store, 5000000, "company", card="opened-twice")

        self.assertEqual((lies, honest), (["refused", "refused"], None))
        self.prove()

    def test_an_old_version_gives_its_limit_until_the_store_has_used_a_newer_one(self):
        store = self.take("0104")
        old = self.publish(store, [{"name": "default", "top_up_max": 900000}])
        new = self.publish(store, TYPES)

        reasons = []
        for version, paid in ((old, 900000), (new, 100), (old, 900000), (None, 500000)):
            store.header = {"rules_version": version}
            reasons.append(self.judge(store, paid))

        self.assertEqual(reasons, [None, None, "wrong_rules", "wrong_rules"])
        self.prove()

    def test_the_limit_is_that_of_a_member_with_the_account_type(self):
        store = self.take("0105")

        without_rules = [self.judge(store, paid) for paid in (500000, 500001)]
        self.publish(store, TYPES)
        by_type = [[self.judge(store, t["top_up_max"] + more, t["name"]) for more in (0, 1)] for t in TYPES]

        self.assertEqual([without_rules, *by_type], [[None, "above_limit"]] * 4)
        self.prove()


@pytest.mark.slow
class BookedBefore(IncarnationsCase):
    """A write-off books a top-up above the limit, and a restore must keep it."""

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(BackedUpChain(stores=2, regions=1))
        path = os.path.join(cls.chain.dir, "types.json")
        with open(path, "w", encoding="ascii") as f:
            json.dump({"name": "types", "account_types": TYPES}, f)
        cls.chain.publish_rules(path)
        cls.chain.wait_at_rest()

    def setUp(self):
        for host in self.chain.stores():
            with self.journal(host) as db:
                version, payload = db.execute("SELECT max(version), payload FROM rule_set").fetchone()
                rules = downs().RuleSet.FromString(payload)
                rules.account_types[0].top_up_max = rules.account_types[0].balance_max = HUGE
                db.execute("UPDATE rule_set SET payload = ? WHERE version = ?", (rules.SerializeToString(), version))

    def quarantined(self):
        return self.chain.sql("SELECT code, reason FROM trib.quarantine JOIN trib.store USING (store)"
                              " WHERE reason <> 'account_blocked' ORDER BY 1")

    def assert_proven(self):
        status, output = self.chain.tribctl_status("books", "check", "--full")
        self.assertEqual(status, 0, output)

    def test_a_restore_books_what_was_booked_and_quarantines_what_was_quarantined(self):
        approvers = Approvers(self.chain)
        first, second = self.chain.stores()
        dump = self.chain.dump()
        booked = self.card(first, 200001)
        approvers.write_off(wait_until(approvers.open)[0])
        self.top_up(first, booked, 1)
        self.card(second, 200001)
        self.chain.wait_booked()
        self.assert_proven()

        self.chain.restore(dump)
        self.chain.wait_in_books()

        self.assertEqual(self.quarantined(), [["0102", "above_limit"]])
        self.assertEqual(self.chain.sql("SELECT sum(principal) FROM trib.holding"), [["200002"]])
        self.assert_proven()
