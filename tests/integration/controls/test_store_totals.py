"""HQ watches each store's daily totals, and opens an alert when one exceeds its quota (IC5).

The chains keep the default quotas. Each test has a store of its own. Before it looks at the alerts, it waits until HQ's
job has read all that is booked. Real stores trade in the first class; in the second, the test writes the journal.
"""

import concurrent.futures
import json
import os
import tempfile

import pytest

from cards_case import Cards
from console_case import OneDayChain
from harness import http, wait_until
from hostile import HostileCase
from incarnations_case import IncarnationsCase

RULES = {"name": "campaign", "account_types": [{"name": "default"}, {"name": "staff"}],
         "top_ups": [{"id": "bonus", "steps": [{"paid": 50000, "bonus": 5000}], "bearer": {"hq": 100}}],
         "promotions": [{"id": "from-1000", "type": "fixed", "steps": [{"min": 100000, "value": 20000}],
                         "bearer": {"hq": 100}},
                        {"id": "welcome", "group": "coupon", "type": "fixed", "value": 500,
                         "issue": {"days": 30, "code": "WELCOME"}}],
         "points": [{"id": "base", "points": 1, "per": 100}]}


def wait_watched(chain):
    """Wait until the job has read all booked entries. It opens their alerts in the same transaction."""
    wait_until(lambda: not chain.sql("SELECT 1 FROM trib.unwatched"), what="a run of the quotas' job")


def alerts(chain, code):
    """The evidence of the store's alerts, oldest first."""
    wait_watched(chain)
    return [json.loads(evidence) for evidence, in chain.sql(
        f"SELECT evidence FROM book.exception WHERE store = '{code}' AND kind = 'quota_exceeded' ORDER BY id")]


def close_alerts(chain):
    chain.sql("UPDATE trib.exception SET state = 'closed' WHERE kind = 'quota_exceeded'")


def used(chain, code):
    """{quota: what the store has used today}, as the API reports it."""
    wait_watched(chain)
    hq = chain.hq()
    return {row["quota"]: row["used"]
            for row in http(f"{hq['url']}/v1/quotas?store={code}", "GET", hq["token"])[2]["items"]}


@pytest.mark.slow
class Trade(Cards, IncarnationsCase):
    @classmethod
    def setUpClass(cls):
        rules = os.path.join(cls.enterClassContext(tempfile.TemporaryDirectory()), "rules.json")
        with open(rules, "w", encoding="ascii") as f:
            json.dump(RULES, f)
        cls.chain = cls.enterClassContext(
            OneDayChain(stores=2, regions=2, rules=rules, default_quotas=True, online_wait_ms=8000))
        cls.chain.restart_with(cls.chain.hq(), "quota_check_s = 1")

    def alerts(self):
        """[(quota, used, limit)] of this test's store, once all its entries are booked."""
        self.wait_for(self.host)
        return [(a["quota"], a["used"], a["limit"]) for a in alerts(self.chain, self.code)]

    def new_card(self, host, **more):
        card = self.number()
        self.call(host, "cards", card_no=card, **more)
        return card

    def cash_sale(self, card, amount, **more):
        payable = amount - 20000 if amount >= 100000 else amount  # by RULES
        return self.order(self.host, "sales", card_no=card, lines=[{"sku": "TEA", "qty": 1000, "amount": amount}],
                          tenders=[{"type": "cash", "amount": payable}], **more)

    def test_a_franchisee_who_makes_hq_owe_14000_yuan_is_reported(self):
        card = self.new_card(self.host)

        for _ in range(70):
            self.cash_sale(card, 100000)

        (quota, _, limit), = self.alerts()
        self.assertEqual((quota, limit), ("subsidies", 200000))
        evidence, = alerts(self.chain, self.code)
        self.assertEqual((evidence["store"], evidence.get("highest_used", evidence["used"])), (self.code, 1400000))

    def test_a_huge_sale_whose_points_are_spent_before_it_is_cancelled_is_reported(self):
        card = self.new_card(self.host)
        self.cash_sale(card, 60020000, order_no="huge")
        self.wait_for(self.host)
        self.order(self.other, "points/redemptions", card_no=card, points=50000, item="goods")
        self.cut(self.host)  # otherwise the cancel waits for the missing points until its deadline

        self.call(self.host, "orders/huge/cancel", 200, verb="sale")
        self.heal(self.host)

        self.assertEqual(sorted(self.alerts()), [("cash_refunds", 60000000, 500000), ("points_debt", 50000, 10000),
                                                 ("points_earned", 600000, 500000)])

    def test_an_alert_opens_once_a_day_and_an_open_one_records_the_highest_use(self):
        self.chain.set_quota("issued", 100, store=self.code)
        card = self.card(self.host, 101)
        self.assertEqual(self.alerts(), [("issued", 101, 100)])

        self.top_up(self.host, card, 900)
        self.assertEqual(self.alerts(), [("issued", 101, 100)])
        close_alerts(self.chain)
        self.top_up(self.host, card, 1)

        self.assertEqual(self.alerts(), [("issued", 101, 100)])
        self.assertEqual(alerts(self.chain, self.code)[0]["highest_used"], 1001)

    def test_money_that_no_drawer_and_no_bill_shows_is_reported(self):
        card = self.new_card(self.host)
        self.cash_sale(card, 300)
        top_up = self.order(self.host, "top-ups", card_no=card, paid=100000, tender="other")
        self.refund(self.host, top_up, card_no=card, order_no="back")
        self.call(self.host, "orders/back/cancel", 200, verb="refund")
        self.assertEqual(self.alerts(), [])

        self.sell(self.host, card, 1, tenders=[{"type": "other", "amount": 1}])

        self.assertEqual(self.alerts(), [("unverifiable", 200001, 200000)])

    def test_bonus_counts_as_a_subsidy_where_it_is_spent(self):
        self.chain.set_quota("subsidies", 999, store=self.code)
        card = self.card(self.host, 50000)
        self.assertEqual(self.alerts(), [])

        self.sell(self.host, card, 55000)

        self.assertEqual(self.alerts(), [("subsidies", 5000, 999)])

    def test_issued_counts_top_ups_and_store_credit_across_a_restart(self):
        self.chain.set_quota("issued", 3000, store=self.code)
        card = self.card(self.host, 3000)
        sale = self.cash_sale(card, 7)
        self.assertEqual(self.alerts(), [])
        self.chain.restart_with(self.chain.hq(), "quota_check_s = 1")

        self.refund(self.host, sale, to="stored_value")

        self.assertEqual(self.alerts(), [("issued", 3007, 3000)])

    def test_one_stores_honest_day_has_no_refusal_and_no_alert(self):
        home = self.chain.add_store(f"8{self.code[1:]}", 2)
        visitors = [self.card(home, 50000) for _ in range(90)]
        forgetful = [self.new_card(home, pin="1739") for _ in range(5)]
        for card in forgetful:
            self.top_up(home, card, 30000)
        self.wait_for(home)

        cards = [self.new_card(self.host, member={"phone": f"139{n:08}"}) for n in range(20)]
        top_ups = [(card, self.top_up(self.host, card, 50000)) for card in cards * 2]
        for card, top_up in top_ups[-3:]:
            self.refund(self.host, top_up, card_no=card)
        self.top_up(self.cashier(self.host), forgetful[0], 10000, order_no="mistaken")
        self.call(self.host, "orders/mistaken/cancel", 200, verb="top_up", card_no=forgetful[0], pin="1739")
        self.order(self.host, "top-ups", card_no=self.new_card(self.host, account_type="staff"), paid=30000,
                   tender="other")
        for card in cards[:10]:  # with the mall's prepaid cards
            self.sell(self.host, card, 8000, tenders=[{"type": "other", "amount": 8000}])
        for card in (cards * 11)[:210] + visitors:
            self.sell(self.host, card, 4000)
        self.wait_for(self.host)
        for card in cards:
            self.order(self.host, "coupons/claim", 200, card_no=card, code="WELCOME")
        for card in forgetful:
            self.change(self.host, "pin", card_no=card, new_pin="2580")
        with concurrent.futures.ThreadPoolExecutor(30) as pool:  # each waits in case HQ learns of the card (W3)
            scans = list(pool.map(lambda n: self.chain.till(self.code, "POST", "/v1/sales", {
                "order_no": f"scan{n}", "card_no": f"69{n:011}", "amount": 4000}, timeout=60)[2], range(30)))

        self.assertEqual([scan["error"]["code"] for scan in scans], ["unknown_card"] * 30)
        self.chain.wait_at_rest(self.host, home)
        day = used(self.chain, self.code)
        self.assertEqual([day[quota] for quota in ("issued", "paid_out", "points_debt", "small_changes")],
                         [2040000, 160000, 0, 150000])
        self.assertEqual((day["unverifiable"], day["rewards"]), (110000, 20))
        self.assertTrue(day["points_earned"] and day["subsidies"] and day["fetched"], day)
        self.assertEqual(self.chain.sql("SELECT kind, evidence FROM book.exception"
                                        f" WHERE store IN ('{self.code}', '{home['store']}')"), [])

    def test_cash_refunds_counts_the_cash_of_refunded_and_cancelled_sales(self):
        self.chain.set_quota("cash_refunds", 1000, store=self.code)
        card = self.card(self.host, 5000)
        self.refund(self.host, self.cash_sale(card, 1000))
        self.refund(self.host, self.cash_sale(card, 70), to="stored_value")
        self.refund(self.host, self.sell(self.host, card, 80))
        self.assertEqual(self.alerts(), [])

        self.cash_sale(card, 1, order_no="undone")
        self.call(self.host, "orders/undone/cancel", 200, verb="sale")

        self.assertEqual(self.alerts(), [("cash_refunds", 1001, 1000)])

    def test_paid_out_counts_cancelled_store_credit(self):
        """After the cancel, a manager's lane can refund the sale in cash, without card or PIN."""
        self.chain.set_quota("paid_out", 1000, store=self.code)
        self.refund(self.host, self.cash_sale(self.new_card(self.host), 1001), to="stored_value", order_no="credit")

        self.call(self.host, "orders/credit/cancel", 200, verb="refund")

        self.assertEqual(self.alerts(), [("paid_out", 1001, 1000)])

    def test_paid_out_counts_refunds_and_cancels_of_top_ups(self):
        self.chain.set_quota("paid_out", 1000, store=self.code)
        card = self.new_card(self.host)
        self.refund(self.host, self.top_up(self.host, card, 1000), card_no=card)
        self.refund(self.host, self.cash_sale(card, 50))
        self.assertEqual(self.alerts(), [])

        self.top_up(self.host, card, 1, order_no="undone")
        self.call(self.host, "orders/undone/cancel", 200, verb="top_up")

        self.assertEqual(self.alerts(), [("paid_out", 1001, 1000)])


@pytest.mark.slow
class Days(HostileCase):
    n_stores = 4

    @classmethod
    def prepare(cls):
        cls.chain.set_quota("issued", 1000)
        cls.chain.restart_with(cls.chain.hq(), "quota_check_s = 1")

    def take_old(self, code):
        """Take over a store whose host was enrolled a month ago."""
        store = self.take(code)
        self.chain.sql("UPDATE trib.incarnation SET created_at = now() - interval '30 days'"
                       f" WHERE store = {store.node}")
        self.today = int(self.chain.sql(f"SELECT trib.quota_today('store', '{code}') - date '1970-01-01'")[0][0])
        store.header["business_day"] = self.today - 20
        store.open(code)
        store.book(1)
        return store

    def deliver(self, store, code, paid_by_day):
        """Book one batch with a top-up on each of these days, where today is 0. Returns the store's alerts."""
        first = store.log.end + 1
        for day, paid in paid_by_day.items():
            store.header["business_day"] = self.today + day
            store.top_up(code, paid)
        store.book(first)
        self.assertEqual(self.quarantined(store), [])
        return alerts(self.chain, code)

    def date(self, day):
        return self.chain.sql(f"SELECT date '1970-01-01' + {self.today + day}")[0][0]

    def test_a_host_cannot_spread_its_trade_over_other_days(self):
        store = self.take_old("0101")
        self.assertEqual(self.deliver(store, "0101", {0: 400}), [])

        alert, = self.deliver(store, "0101", {-3: 300, 1: 301})

        self.assertEqual((alert["day"], alert["used"]), (self.date(0), 1001))

    def test_a_host_that_stays_in_one_day_is_reported_again_after_24_hours(self):
        store = self.take_old("0102")
        self.deliver(store, "0102", {-5: 1001})
        close_alerts(self.chain)
        self.chain.sql(f"UPDATE trib.exception SET opened_at = now() - interval '25 hours' WHERE store = {store.node}")

        found = self.deliver(store, "0102", {-5: 1})

        self.assertEqual([alert["used"] for alert in found], [1001, 1002])

    def test_a_total_that_grows_after_its_alert_was_closed_is_reported_24_hours_later(self):
        store = self.take_old("0104")
        self.deliver(store, "0104", {-5: 1001})
        close_alerts(self.chain)
        self.assertEqual(len(self.deliver(store, "0104", {-5: 90000, -4: 1})), 1)

        self.chain.sql(f"UPDATE trib.exception SET opened_at = now() - interval '25 hours' WHERE store = {store.node}")

        wait_until(lambda: len(alerts(self.chain, "0104")) == 2, what="the second alert")
        self.assertEqual([(alert["day"], alert["used"]) for alert in alerts(self.chain, "0104")],
                         [(self.date(-5), 1001), (self.date(-5), 91001)])
        self.assertEqual(self.chain.sql(f"SELECT 1 FROM trib.quota_day WHERE store = {store.node} AND is_unreported"),
                         [])

    def test_each_day_of_an_offline_week_counts_by_itself(self):
        store = self.take_old("0103")
        self.assertEqual(self.deliver(store, "0103", dict.fromkeys(range(-14, -7), 1000)), [])

        alert, = self.deliver(store, "0103", {-7: 1000, -6: 1001, -5: 9000, -4: 2000, 0: 5})

        self.assertEqual([alert[name] for name in ("day", "used", "highest_day", "highest_used")],
                         [self.date(-6), 1001, self.date(-5), 9000])
        self.assertEqual(used(self.chain, "0103")["issued"], 5)
