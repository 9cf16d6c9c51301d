"""What a store may fetch of other stores' value, of its own value and of points (IC6, IC7).

Real tills sell in a chain with the default quotas. Each test has a new store, `self.host`."""

import json
import os

import pytest

from harness import Chain, wait_until
from incarnations_case import IncarnationsCase

RULES = {"name": "points pay", "account_types": [{"name": "default", "clawback": "debt"}],
         "points": [{"id": "points", "points": 1, "per": 100}],
         "points_pay": {"points": 100, "value": 100, "max_percent": 100}}
REFUSED = "store_limit_reached"


@pytest.mark.slow
@pytest.mark.without_refills("it arranges how much a store must fetch")
class Fetched(IncarnationsCase):
    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=2, regions=2, default_quotas=True, online_wait_ms=5000))
        path = os.path.join(cls.chain.dir, "rules.json")
        with open(path, "w", encoding="ascii") as f:
            json.dump(RULES, f)
        cls.version = cls.chain.publish_rules(path)

    def setUp(self):
        super().setUp()
        wait_until(lambda: all(self.chain.is_online(host) and self.chain.health(host)["rules_version"] == self.version
                               for host in self.chain.stores()))

    def member_card(self, host, paid):
        """A member's card. Its store keeps 1,000 yuan, and has returned the rest to the pool."""
        card = f"6000{next(self.numbers):06d}"
        self.call(host, "cards", card_no=card, member={"name": "Wang"})
        self.top_up(host, card, paid)
        self.wait_for(host)
        wait_until(lambda: self.chain.sql(
            "SELECT coalesce(sum(principal), 0) FROM trib.holding JOIN trib.card USING (account)"
            f" WHERE {self.chain.is_card(card)} AND node = 0 AND unit = 1") == [[str(max(paid - 100000, 0))]])
        return card

    def earn(self, host, points):
        """(card, sale) of a new card that has earned so many points by a cash sale."""
        card = self.card(host, 1)
        sale = self.sell(host, card, 100 * points, tenders=[{"type": "cash", "amount": 100 * points}])
        self.wait_for(host)
        return card, sale

    def pay_with_points(self, card, points, expect=201):
        return self.sell(self.host, card, points, expect, use_points=points)

    def used(self):
        """What `store limit` and the quotas show for (fetched, fetched_own, fetched_points)."""
        shown = self.chain.tribctl("store", "limit", self.code)
        used = [shown[name] for name in ("last_day", "own_last_day", "points_last_day")]
        self.assertEqual(self.chain.sql(
            "SELECT trib.quota_used(q.quota, q.scope, s.code, s.store) FROM trib.quota q, trib.store s"
            f" WHERE q.quota LIKE 'fetched%' AND s.code = '{self.code}' ORDER BY q.quota"), [[str(n)] for n in used])
        return used

    def evidence(self, kind):
        """Wait for the store's one exception of this kind; returns its evidence."""
        found, = wait_until(lambda: [text for its_kind, text in self.exceptions() if its_kind == kind])
        return json.loads(found)

    def test_5000_yuan_topped_up_pay_4500_in_that_store_and_in_another(self):
        own, others = self.member_card(self.host, 500000), self.member_card(self.other, 500000)

        self.sell(self.host, own, 450000)
        self.sell(self.host, others, 450000)

        self.assertEqual((self.used(), self.exceptions()), ([450000, 350000, 0], []))

    def test_a_cashier_cannot_spend_the_points_of_a_huge_cash_sale_in_another_store(self):
        card, sale = self.earn(self.other, 5000000)

        error = self.pay_with_points(card, 5000000, REFUSED)["error"]
        self.order(self.host, "points/redemptions", REFUSED, card_no=card, points=5000000, item="TV")
        self.call(self.other, f"orders/{sale['order_no']}/cancel", 200, verb="sale")
        self.wait_for(self.other)

        self.assertIn("Take other payment, and ask HQ", error["message"]["en"])
        self.assertEqual((self.of_card(card, "points"), self.of_card(card, "points_owed")), (0, 0))
        alert = self.evidence("quota_exceeded")
        self.assertEqual((alert["quota"], alert["used"], alert["limit"]), ("fetched_points", 5000000, 500000))

    def test_a_refund_beyond_the_quota_leaves_a_points_debt(self):
        card, sale = self.earn(self.other, 1000)
        self.chain.set_quota("fetched_points", 0, store=self.code)
        token = self.chain.tribctl("lane", "pair", "--lane", "9", "--manager", node=self.host)["code"]
        manager = {**self.host, "token": self.call(self.host, "pair", code=token)["token"]}

        self.refund(manager, sale)
        self.wait_for(self.host)

        self.assertEqual((self.of_card(card, "points_owed"), self.used()), (1000, [0, 0, 0]))

    def test_an_hour_may_use_half_of_the_points_and_a_day_all(self):
        card, _ = self.earn(self.other, 600000)

        self.pay_with_points(card, 249999)
        before_half = self.exceptions()
        self.pay_with_points(card, 1)
        at_half = self.evidence("quota_exceeded")
        self.pay_with_points(card, 1, REFUSED)
        for points, expect in ((250000, 201), (1, REFUSED)):
            self.chain.sql("WITH d AS (DELETE FROM trib.away RETURNING *) INSERT INTO trib.away SELECT store,"
                           " minute - interval '2 hours', incarnation, fen, receipts, own_fen, points FROM d")
            self.pay_with_points(card, points, expect)
        self.chain.set_quota("fetched_points", "none", store=self.code)
        self.pay_with_points(card, 100000)

        self.assertEqual((before_half, at_half["used"], self.used()), ([], 250000, [0, 0, 600000]))

    def test_own_lots_have_their_own_quota(self):
        card = self.member_card(self.host, 200000)
        self.chain.set_quota("fetched", 0, store=self.code)
        self.chain.set_quota("fetched_own", 160000, store=self.code)

        self.sell(self.host, card, 180001, REFUSED)
        self.sell(self.host, card, 180000)

        self.assertEqual(self.used(), [0, 80000, 0])
        self.assertEqual(self.evidence("quota_exceeded")["quota"], "fetched_own")
        self.assertEqual([kind for kind, _ in self.exceptions()], ["quota_exceeded"])

    def test_the_exceptions_of_fetched_list_the_largest_issuers(self):
        small, large = self.member_card(self.chain.store("0101"), 100000), self.member_card(self.other, 500000)
        self.sell(self.host, self.member_card(self.host, 500000), 500000)

        self.sell(self.host, small, 50000)
        self.sell(self.host, large, 450000)
        self.sell(self.host, small, 1, REFUSED)

        issuers = [{"store": "0201", "granted": 450000}, {"store": "0101", "granted": 50000}]
        for kind in ("store_limit_half", "store_limit_reached"):
            evidence = self.evidence(kind)
            self.assertEqual((evidence["granted"], evidence["issuers"]), (500000, issuers))

    def test_only_the_list_of_issuers_reads_all_grants_of_a_store(self):
        """Ingest counts each return, so it must find the grant by its key."""
        grant = "'{1}', ARRAY[md5('card')::uuid], ARRAY[2::bigint << 42], '{1}'"
        scans = "SELECT 'scans', pg_stat_get_xact_numscans('trib.away_lot_fetched'::regclass) > 0"

        rows = self.chain.sql(f"BEGIN; SET LOCAL enable_seqscan = off; SELECT trib.count_away({grant});"
                              f" SELECT trib.count_back({grant}); {scans};"
                              f" SELECT trib.fetched_evidence(store) FROM trib.store WHERE code = '{self.code}';"
                              f" {scans}; ROLLBACK")

        self.assertEqual([row[1] for row in rows if "scans" in row], ["f", "t"])

    def test_the_receipts_of_other_stores_have_a_quota(self):
        card = self.card(self.other, 1000)
        first, second = (self.sell(self.other, card, 10) for _ in range(2))
        self.wait_for(self.other)
        self.chain.set_quota("receipts", 1, store=self.code)

        self.refund(self.host, first)
        self.refund(self.host, second, REFUSED)

        self.assertEqual(self.evidence("store_limit_reached")["quota"], "receipts")
