"""Value that nobody spends in time expires exactly once, whoever holds it. HQ can revive expired principal."""

import calendar
import datetime
import json
import os
import unittest
from unittest import mock

import pytest

from clock_host import CHINA, ahead
from harness import Chain, wait_until
from tills import Card, Lane

KIND = {"consumption": "pro_rata", "clawback": "debt", "idle_days": 2000}
RULES = {
    "name": "expiry", "points": [{"id": "points", "points": 1, "per": 100}], "points_expiry": {"days": 20},
    "top_ups": [{"id": "bonus", "steps": [{"paid": 50000, "bonus": 5000}], "expires_days": 30,
                 "account_types": ["default", "pool", "kept"]}],
    "account_types": [{"name": "default", **KIND},
                      {"name": "pool", "offline_keep": 0, **KIND},
                      {"name": "kept", **KIND},
                      {"name": "anonymous", "principal_days": 1095, **KIND}]}
# Changes a slice when its expiry is written for the first time, as a return at that moment would.
DISTURB = """
    CREATE SEQUENCE tries;
    CREATE FUNCTION disturb() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        IF nextval('tries') = 1 THEN
            UPDATE trib.holding SET principal = principal - 1
                WHERE node = 0 AND account = OLD.account AND lot = OLD.lot;
        END IF;
        RETURN OLD; END $$;
    CREATE TRIGGER disturb BEFORE DELETE ON trib.pool_expiry FOR EACH ROW EXECUTE FUNCTION disturb()
"""
# Slices that are due before all others: 200 whose issuer is wrong, then 400 of which nothing is left.
CLOG = """
    WITH h AS (INSERT INTO trib.holding (node, account, lot, unit, principal, bonus, issuer, expires,
            issued_at, issued_principal, issued_bonus)
        SELECT 0, md5(n::text)::uuid, (999::int8 << 42) + (1::int8 << 32) + n, 1, 0, (n <= 200)::int,
            999 + (n <= 200)::int, date '2000-01-01' + n, now(), 1, 1 FROM generate_series(1, 600) n
        RETURNING expires, account, lot)
    INSERT INTO trib.pool_expiry SELECT * FROM h
"""


class ExpiryCase(unittest.TestCase):
    """Two stores. Their machines are switched off, and on again days later."""

    @classmethod
    def setUpClass(cls):
        cls.chain = Chain(stores=2)
        cls.chain.__enter__()
        cls.addClassCleanup(cls.chain.__exit__, None, None, None)
        cls.publish(RULES)
        cls.days = 0

    @classmethod
    def publish(cls, rules):
        path = os.path.join(cls.chain.dir, "expiry.json")
        with open(path, "w", encoding="ascii") as f:
            json.dump(rules, f)
        cls.chain.publish_rules(path)
        cls.chain.wait_at_rest()

    def lane(self, code="0101"):
        store = self.chain.store(code)
        lane = Lane(store["url"], store["token"])
        self.addCleanup(lane.close)
        return lane

    def card(self, name, paid=50000, **more):
        card = Card(self.lane(), name, **more)
        card.top_up(paid)
        return card

    def restart(self, nodes, days):
        """Restart these daemons with a clock that is so many days ahead."""
        self.chain.wait_booked()
        for node in nodes:
            self.chain.kill(node)
        with mock.patch.dict("os.environ", ahead(days)):
            for node in reversed(nodes):
                self.chain.start(node)

    def pass_days(self, days, *cards):
        """Restart all daemons with a clock that is so many days later. The cards get new tills."""
        type(self).days += days
        self.restart([*self.chain.stores(), self.chain.relay(1), self.chain.hq()], self.days)
        wait_until(lambda: all(map(self.chain.is_online, self.chain.stores())), 60,
                   "all are online, which")
        for card in cards:
            card.lane = self.lane()

    def today(self):
        """The stores' day."""
        return datetime.datetime.now(CHINA).date() + datetime.timedelta(days=self.days)

    def wait_expired(self, card, *amounts):
        """Wait until the till's answer lists these, as of today or yesterday."""
        wait_until(lambda: [x["amount"] for x in card.now()["expired"]] == list(amounts), 60,
                   f"{amounts} expired")
        for expired in card.now()["expired"]:
            day = datetime.date.fromisoformat(expired["on"])
            self.assertLessEqual((self.today() - day).days, 1)

    def expect_proved(self):
        self.chain.wait_booked()
        for store in self.chain.stores():
            self.assertTrue(self.chain.tribctl("journal", "verify", node=store)["ok"])
        status, output = self.chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)

    def expiring(self, days):
        """{card's last digits: (bonus, principal, days from today)} of `account list`."""
        rows = self.chain.tribctl("account", "list", "--expiring", str(days))
        return {row["card_no_masked"][-2:]: (row["bonus"], row["principal"], (
            datetime.date.fromisoformat(row["expires"]) - self.today()).days) for row in rows}


class Reserve(ExpiryCase):
    def test_the_bonus_expires_in_the_store_and_in_the_reserve(self):
        used, unused = self.card("expiry-used"), self.card("expiry-unused")
        self.chain.wait_at_rest()

        self.pass_days(30, used)
        used.sell(55000)
        self.pass_days(1, unused)
        refused = unused.lane.post("/v1/sales", unused.sale_of(50001))

        self.assertEqual((refused.status, refused.code), (422, "insufficient_balance"), refused)
        self.assertEqual(unused.sell(50000)["paid_from"]["principal"], 50000)
        self.expect_proved()


@pytest.mark.slow
@pytest.mark.without_refills("it arranges what the store and the pool hold, which expire at different times")
class Expiry(ExpiryCase):
    def test_E1_the_bonus_expires_and_what_was_paid_stays(self):
        card = self.card("expiry-E1")
        self.pass_days(30, card)
        self.assertEqual(card.held()[:2], (50000, 5000))
        self.pass_days(1, card)
        self.assertEqual(card.held()[:2], (50000, 0))
        self.wait_expired(card, 5000)
        refused = card.lane.post("/v1/sales", card.sale_of(50001))
        self.assertEqual((refused.status, refused.code), (422, "insufficient_balance"), refused)
        card.sell(50000)
        self.expect_proved()

    def test_points_last_until_the_end_of_the_month_in_which_their_days_are_over(self):
        card = self.card("expiry-P1")
        sale = card.sell(30000)
        card.refund(sale, 10000)
        month = datetime.date.fromisoformat(sale["business_day"]) + datetime.timedelta(days=20)
        last_day = month.replace(day=calendar.monthrange(month.year, month.month)[1])
        self.assertEqual([(lot["principal"], lot["expires"]) for lot in card.now()["lots"] if lot["unit"] == "points"],
                         [(200, str(last_day))])

        self.pass_days((last_day - self.today()).days + 1, card)

        self.assertEqual(card.held()[2:], (0, 0))
        card.refund(sale)
        self.assertEqual(card.held()[2:], (0, 0))
        self.expect_proved()

    def test_a_refund_takes_back_the_sale_s_own_points_and_leaves_those_that_last(self):
        card = self.card("expiry-P2")
        self.publish({**RULES, "points_expiry": {"days": 400}})
        card.sell(20000)
        lasting = [lot for lot in card.now()["lots"] if lot["unit"] == "points"]
        self.publish(RULES)

        card.refund(card.sell(10000))

        self.assertEqual([lot for lot in card.now()["lots"] if lot["unit"] == "points"], lasting)

    def test_E2_after_a_sale_the_rest_of_the_bonus_expires(self):
        card = self.card("expiry-E2")
        self.assertEqual(card.sell(11000)["paid_from"], {"principal": 10000, "bonus": 1000,
                                                         "points": 0})
        self.pass_days(31, card)
        self.wait_expired(card, 4000)
        self.assertEqual(card.held()[:2], (40000, 0))
        self.expect_proved()

    def test_E3_what_was_paid_expires_after_principal_days_and_can_be_brought_back(self):
        card = self.card("expiry-E3", account_type="anonymous")
        self.pass_days(1095, card)
        self.assertEqual(card.held()[:2], (50000, 0))
        self.assertEqual(self.expiring(0), {"E3": (0, 50000, 0)})
        self.assertEqual(card.now()["expired"], [])
        revive = ("account", "revive", card.account, "--reason", "was in hospital")
        status, output = self.chain.tribctl_status(*revive)
        self.assertEqual(status, 1, output)
        self.assertIn("No principal of this account has expired", output)

        self.pass_days(1, card)
        self.wait_expired(card, 50000)
        self.assertEqual(card.held()[:2], (0, 0))
        self.chain.wait_booked()
        self.assertEqual(self.chain.tribctl(*revive),
                         {"account": card.account, "principal": 50000})
        self.assertEqual(self.chain.tribctl_status(*revive)[0], 1)  # only once
        wait_until(lambda: card.held()[0] == 50000, 30, "the store knows of it, which")
        self.wait_expired(card)  # it can be spent again
        self.expect_proved()
        card.lane = self.lane("0102")
        card.sell(50000)
        self.expect_proved()

    def test_revived_principal_is_refunded_by_its_top_up(self):
        card = Card(self.lane(), "expiry-revived", account_type="anonymous")
        top_up = card.top_up(20000)
        card.sell(3000)
        self.pass_days(1096, card)
        self.wait_expired(card, 17000)
        self.chain.wait_booked()
        self.chain.tribctl("account", "revive", card.account, "--reason", "was abroad")

        refund = card.refund(top_up)

        self.assertEqual(refund["paid_out"], [{"tender": "cash", "amount": 17000}])
        self.expect_proved()

    def test_an_expiry_that_must_wait_holds_up_no_other_account(self):
        """The store writes no expiry while its relay's clock is a quarter of an hour ahead."""
        cards = [self.card(f"kept-{n}", account_type="kept") for n in (20, 21)]
        type(self).days += 33
        above = [self.chain.relay(1), self.chain.hq()]
        self.restart(above, self.days + 0.01)
        self.restart(self.chain.stores(), self.days)
        self.publish({**RULES, "account_types": [
            {**kind, "offline_keep": 0} if kind["name"] == "kept" else kind
            for kind in RULES["account_types"]]})
        wait_until(lambda: self.chain.sql(
            "SELECT sum(principal) FROM book.holding JOIN book.card USING (account)"
            f" WHERE {self.chain.is_card(*(card.no for card in cards))} AND node = 'HQ'") == [["100000"]],
            30, "the pool has it all")
        self.restart(above, self.days)
        for card in cards:
            card.lane = self.lane()
            self.wait_expired(card, 5000)
        self.expect_proved()

    def test_the_pool_s_bonuses_expire_when_the_day_is_over(self):
        cards = [self.card(f"pool-{n}", account_type="pool") for n in (10, 11)]
        held = ("SELECT sum(principal), sum(bonus) FROM book.holding JOIN book.card USING (account)"
                f" WHERE {self.chain.is_card(*(card.no for card in cards))} AND node = 'HQ'")
        wait_until(lambda: self.chain.sql(held) == [["100000", "10000"]], 60, "the pool has it all")
        self.assertEqual(self.expiring(29), {})
        self.assertEqual(self.expiring(30), {"10": (5000, 0, 30), "11": (5000, 0, 30)})
        first, second = self.chain.tribctl("account", "list", "--expiring", "30")
        day = (datetime.date.fromisoformat(first["expires"]) - datetime.date(1970, 1, 1)).days
        self.assertEqual(self.chain.tribctl("account", "list", "--expiring", "30", "--after",
                                            f"{day}.{first['account']}"), [second])
        status, output = self.chain.tribctl_status("-o", "csv", "account", "list", "--expiring", "30")
        self.assertEqual((status, len(output.splitlines())), (0, 3), output)

        self.chain.sql(DISTURB)
        self.pass_days(33, *cards)
        wait_until(lambda: self.chain.sql(held) == [["100000", "0"]], 60, "the bonuses expired")
        self.assertGreater(int(self.chain.sql("SELECT last_value FROM tries")[0][0]), 2)
        for card in cards:
            self.wait_expired(card, 5000)
        self.assertEqual(self.chain.sql("SELECT * FROM trib.pool_expiry"), [])
        self.assertEqual(self.chain.sql(
            "SELECT kind, unit, amount FROM book.store_day WHERE store = 'HQ' AND unit = 'bonus'"),
            [["expired", "bonus", "10000"]])
        self.expect_proved()
        self.chain.sql("UPDATE trib.posting SET debit = debit + 1 WHERE store = 0")
        status, output = self.chain.tribctl_status("books", "check")
        self.assertEqual(status, 5, output)
        self.chain.sql("UPDATE trib.posting SET debit = debit - 1 WHERE store = 0")
        cards[0].sell(50000)
        self.expect_proved()

    def test_unsound_and_empty_slices_of_the_pool_hold_up_no_others(self):
        self.chain.sql(CLOG)
        for table in ("holding", "pool_expiry"):
            self.addCleanup(self.chain.sql, f"DELETE FROM trib.{table} WHERE lot >> 42 = 999")
        self.pass_days(0)
        wait_until(lambda: self.chain.sql("SELECT count(*) FROM trib.pool_expiry"
                                          " WHERE lot >> 42 = 999") == [["200"]], 50,
                   "only the unsound ones are left, which")
