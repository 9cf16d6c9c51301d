"""HQ prices each sale and bonus again: what a host's rules don't give stays out of the books."""

import calendar
import json
import os

import pytest

from hostile import FakeRelay, HostileCase
from harness import wait_until
from wire import entries

POINTS_LOT = -999912  # points that never expire
LAST_MS = calendar.timegm((2026, 11, 21, 16, 0, 0)) * 1000 - 1  # of 21 November, in Shanghai


def rules(bonus):
    return {"name": "r", "account_types": [{"name": "default"}],
            "top_ups": [{"id": "bonus", "steps": [{"paid": 50000, "bonus": bonus}]}],
            "promotions": [{"id": "off", "type": "fixed", "value": 200, "ends_at": "2026-11-21",
                            "regions": [1], "stores": ["0102"]}]}


class PricedCase(HostileCase):
    """Versions 2 to 5 give 9000, 8000, 7000 and 5000 for a top-up. The database has lost 3, and 5 is the
    only one that HQ has in memory. Version 6 begins in the year 2100."""

    n_stores = 5
    n_cards = 0

    @classmethod
    def prepare(cls):
        path = os.path.join(cls.chain.dir, "rules.json")
        for bonus, *options in ((9000,), (8000,), (7000,), (5000,), (9999, "--at", "2100-01-01")):
            with open(path, "w", encoding="ascii") as f:
                json.dump(rules(bonus), f)
            cls.chain.tribctl("rules", "publish", path, "--reason", "test", *options)
        wait_until(lambda: cls.chain.sql("select min(rules_sent) from trib.incarnation"
                                         " where store > 0") == [["6"]])
        cls.chain.sql("delete from trib.rule_set where version = 3")

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.restart()

    @classmethod
    def restart(cls):
        cls.chain.kill(cls.chain.hq())
        cls.chain.start(cls.chain.hq())

    def restart_under(self, store):
        self.relay.hq.close()
        self.restart()
        store.relay = FakeRelay(self.chain)
        self.addCleanup(store.relay.hq.close)
        store.present()

    def judge(self, store, effects, **body):
        """Book an entry on a new card; returns why it is in quarantine, or None."""
        PricedCase.n_cards += 1
        card = f"7{self.n_cards:07}"
        store.book(store.open(card))
        store.book(store.write(card, effects, **body))
        rows = self.chain.sql(
            "select evidence->>'reason' || ': ' || (evidence->>'detail') from trib.exception where"
            f" kind = 'quarantined' and store = {store.node} and evidence->>'seq' = '{store.log.end}'")
        return rows[0][0] if rows else None

    def bonus(self, store, version, bonus):
        m = entries()
        store.header = {"rules_version": version}
        terms = m.LotTerms(issuer=store.node, principal=50000, bonus=bonus, issued_ms=LAST_MS)
        return self.judge(store, [m.SliceEffect(lot=store.lot(store.log.end + 2), unit=1,
                                                principal=50000, bonus=bonus, terms=terms)],
                          top_up=m.TopUp(paid=50000, tender="cash", account_type="default",
                                         gives=[m.RuleGive(rule="bonus", bonus=bonus)]))

    def points(self, store, version, per):
        m = entries()
        store.header = {"rules_version": version}
        return self.judge(store, [m.SliceEffect(lot=POINTS_LOT, unit=2, principal=1000 // per)],
                          sale=m.Sale(list_amount=1000, payable=1000, points_earned=1000 // per,
                                      points_rate=m.PointsRate(rule="p", num=1, den=per),
                                      tenders=[m.Tender(type="cash", amount=1000)]))

    def discount(self, store, wall_ms, off):
        m = entries()
        store.header = {"rules_version": 5, "wall_ms": wall_ms, "utc_offset_min": 480}
        return self.judge(store, [], sale=m.Sale(
            list_amount=1000, payable=1000 - off, tenders=[m.Tender(type="cash", amount=1000 - off)],
            lines=[m.SaleLine(sku="tea", qty_milli=1000, amount=1000, net=1000 - off)],
            discounts=[m.Discount(rule="off", amount=off, lines=[0], line_amounts=[off])]))

    def exceptions(self, store):
        return self.chain.sql("select kind, evidence->>'rules_version' from trib.exception"
                              f" where store = {store.node} and kind <> 'quarantined' order by id")


class PricedAgain(PricedCase):
    def test_a_host_gives_itself_neither_points_nor_ten_billion_yuan(self):
        store, huge = self.take("0101"), 10**12 - 50000
        for version in (None, 0, 1):
            self.assertRegex(self.bonus(store, version, huge), f"^mispriced.*bonus {huge}.*: bonus 0")
            self.assertRegex(self.points(store, version, 1), "^mispriced.*earned 1000 at 1/1")
            self.assertEqual(self.points(store, version, 100) is None, version is not None)
        self.assertRegex(self.bonus(store, 5, huge), f"bonus {huge}.*rule set 5: bonus 5000")
        for version in (7, 2**63 - 1):
            self.assertIn("never sent", self.bonus(store, version, huge))
        self.assertIn("time had not come", self.bonus(store, 6, 9999))
        self.assertEqual(self.chain.sql("select count(*) from trib.holding"
                                        f" where node = {store.node} and unit = 1"), [["0"]])
        self.prove()

    def test_r6_a_promotion_holds_to_its_last_millisecond_and_gives_no_more(self):
        store = self.take("0102")
        self.assertIsNone(self.discount(store, LAST_MS, 200))
        self.assertRegex(self.discount(store, LAST_MS + 1, 200), "payable 800.*: payable 1000")
        self.assertRegex(self.discount(store, LAST_MS, 900), "takes off 900.*takes off 200")
        self.prove()

    def test_an_older_set_prices_until_the_store_has_used_a_newer_one(self):
        store = self.take("0103")
        self.assertIsNone(self.bonus(store, 2, 9000))
        self.assertEqual(self.exceptions(store), [])
        self.chain.sql("update trib.rule_set set published_at = now() - interval '8 days',"
                       " effective_at = null where version = 4; update trib.incarnation set"
                       f" created_at = now() - interval '9 days' where store = {store.node}")
        self.assertIsNone(self.bonus(store, 2, 9000))
        self.assertEqual(self.exceptions(store), [["rules_outdated", "2"]])
        self.assertIsNone(self.bonus(store, 4, 7000))
        self.assertIn("no longer had", self.bonus(store, 2, 9000))
        self.restart_under(store)
        for version in (3, 2, 0, None):
            self.assertIn("no longer had", self.bonus(store, version, 9000))
        self.prove()

    def test_a_set_that_hq_has_lost_is_an_exception_and_no_loss(self):
        store = self.take("0104")
        self.assertEqual([self.bonus(store, 3, 8000) for _ in range(2)], [None, None])
        self.assertEqual(self.exceptions(store), [["rules_unknown", "3"]])
        self.prove()


@pytest.mark.slow
class WrongBooks(PricedCase):
    """The test leaves a wrong entry in the books, so it has a chain of its own."""

    def test_the_proof_finds_a_booked_bonus(self):
        store = self.take("0105")
        change = ("update trib.rule_set set signed = set_byte(signed, 20, get_byte(signed, 20) # 1)"
                  " where version = 4")
        self.chain.sql(change)
        self.restart_under(store)
        self.assertIsNone(self.bonus(store, 4, 10**9))  # while its set is damaged
        self.chain.sql(change)
        status, output = self.chain.tribctl_status("-o", "json", "books", "check", "--full")
        self.assertEqual(status, 5, output)
        self.assertRegex(output, "bonus 1000000000.*rule set 4: bonus 7000")
