"""HQ decides tiers and first purchases, and the stores that know an account price by its tier status. The bearer of a
bonus reaches the other stores too."""

import copy
import datetime
import itertools
import unittest
from unittest import mock

import pytest

from clock_host import CHINA, ahead
from harness import Chain, wait_until
from hostile import HostileCase, NOW_MS
from tier_rules import RULES, TEA, publish, wait_reviewed
from tills import Card, Lane
from wire import entries

WELCOME = {"id": "welcome", "type": "fixed", "value": 300, "when": {"first_purchase": True}}
BONUS = {"id": "bonus", "steps": [{"paid": 50000, "bonus": 10000}], "bearer": {"hq": 50, "issuer": 20}}


def day(from_today):
    return str(datetime.datetime.now(CHINA).date() + datetime.timedelta(days=from_today))


@pytest.mark.slow
class Stores(unittest.TestCase):
    """Three stores. Cards are opened in the first one."""

    @classmethod
    def setUpClass(cls):
        cls.chain = Chain(stores=3)
        cls.chain.__enter__()
        cls.addClassCleanup(cls.chain.__exit__, None, None, None)
        cls.rules = None
        cls.numbers = itertools.count(7001)

    def run_rules(self, rules):
        if rules != self.rules:
            publish(self.chain, rules)
            type(self).rules = rules

    def setUp(self):
        self.run_rules(RULES)

    def tearDown(self):
        self.chain.wait_booked()
        self.assertEqual(self.chain.sql("select reason, detail from trib.quarantine"), [])
        status, output = self.chain.tribctl_status("books", "check", "--full")
        self.assertEqual(status, 0, output)

    def lane(self, code="0101"):
        store = self.chain.store(code)
        lane = Lane(store["url"], store["token"])
        self.addCleanup(lane.close)
        return lane

    def card(self):
        return Card(self.lane(), f"6000{next(self.numbers)}")

    def visit(self, card, code):
        """The card at another store, which has only looked it up."""
        self.chain.wait_booked()
        there = copy.copy(card)
        there.lane = self.lane(code)
        wait_until(lambda: there.lane.get(f"/v1/accounts/{card.account}").status == 200)
        return there

    def buy_tea(self, card, price):
        """Buy it for cash; the store must want exactly that price."""
        return card.sell(10000, lines=TEA, tenders=[{"type": "cash", "amount": price}])

    def price(self, card):
        answer = card.lane.post("/v1/quotes", {"card_no": card.no, "amount": 10000, "lines": TEA})
        self.assertEqual(answer.status, 200, answer)
        return answer.body["payable"]

    def of_books(self, card, what):
        return self.chain.sql(what.format(
            f"account = (select account from trib.card where {self.chain.is_card(card.no)})"))

    def wait_tier(self, tier, *cards):
        """Wait until the books and each card's store have the tier."""
        for card in cards:
            wait_until(lambda c=card: c.now()["tier"] == tier, 30, f"{tier} in the store")
        wait_until(lambda: self.of_books(cards[0], "select '>' || tier from book.account_balance"
                                         " where {}") == [[f">{tier or ''}"]], 30, f"{tier} at HQ")

    def changes(self, card):
        rows = self.of_books(card, "select encode(bytes, 'hex') from trib.entry"
                             " where trib.kind_name(kind) = 'tier_changed' and {} order by seq")
        return [entries().Entry.FromString(bytes.fromhex(x)).tier_changed for x, in rows]

    def restart(self, nodes, environment):
        for node in nodes:
            self.chain.kill(node)
        with mock.patch.dict("os.environ", environment):
            for node in nodes:
                self.chain.start(node)

    def set_tier_review_s(self, seconds):
        self.chain.restart_with(self.chain.hq(), f"tier_review_s = {seconds}")

    def test_paid_tiers_and_first_purchases_do_not_wait_for_tier_review_s_and_earned_tiers_come_after_it(self):
        self.run_rules({**RULES, "promotions": [WELCOME],
                        "memberships": [{"id": "gold-year", "tier": "gold", "months": 12, "price": 25000}]})
        self.addCleanup(self.set_tier_review_s, 0)
        self.set_tier_review_s(3600)
        for _ in range(2):  # HQ's start may cause the first review
            card = self.card()
            card.top_up(50000)
            self.wait_tier("vip", card)
        card = self.card()
        self.buy_tea(card, 9700)
        wait_until(lambda: self.of_books(card, "select 1 from trib.tier_status where has_bought and {}"), 30)
        there = self.visit(card, "0102")
        card.lane.post("/v1/sales", {"order_no": card.no, "card_no": card.no, "membership": "gold-year",
                                     "tenders": [{"type": "cash", "amount": 25000}]})
        self.wait_tier("gold", card, there)

        self.run_rules(RULES)
        self.set_tier_review_s(2)
        for _ in range(2):
            card = self.card()
            card.sell_for("cash", 100)
            self.chain.wait_booked()
            card.sell_for("cash", 100000)
            self.wait_tier("gold", card)

    @pytest.mark.quick
    def test_R7_the_receipt_that_reaches_gold_is_priced_at_the_old_tier(self):
        card = self.card()
        away, looked = self.visit(card, "0102"), self.visit(card, "0103")
        large = away.sell_for("cash", 95000)
        self.buy_tea(card, 10000)
        self.wait_tier("gold", card, away, looked)
        self.buy_tea(card, 9000)
        self.buy_tea(looked, 9000)
        away.refund(large, 23001)
        self.wait_tier(None, card, away, looked)
        self.assertEqual([(c.was, c.tier) for c in self.changes(card)], [("", "gold"), ("gold", "")])

    def test_points_earned_reach_a_tier_which_spending_them_keeps_and_a_refund_takes_away(self):
        self.run_rules({**RULES, "points": [{"id": "points", "points": 1, "per": 100}],
                        "tiers": [{"name": "vip"}, {"name": "gold", "reach": {"points": 500, "days": 365}}]})
        card = self.card()
        away = self.visit(card, "0102")
        first = card.sell_for("cash", 49900)
        card.redeem(400)
        self.chain.wait_booked()
        wait_reviewed(self.chain)
        self.assertEqual(self.changes(card), [])

        away.sell_for("cash", 100)
        self.wait_tier("gold", card, away)
        card.refund(first, 100)
        self.wait_tier(None, card, away)

    def test_a_member_cannot_pay_for_a_tier_that_they_have_for_ever_and_a_quote_names_one_that_ends(self):
        self.run_rules({**RULES, "tiers": [{"name": "vip", "reach": {"top_up": 10000}, "days": 30},
                                           {"name": "gold", "reach": {"top_up": 100000}}],
                        "memberships": [{"id": f"{tier}-year", "tier": tier, "months": 12, "price": 25000}
                                        for tier in ("vip", "gold")]})
        cards = {"vip": self.card(), "gold": self.card()}
        for (tier, card), paid in zip(cards.items(), (30000, 100000)):
            card.top_up(paid)
            self.wait_tier(tier, card)

        vip, gold = (card.lane.post("/v1/quotes", {"card_no": card.no, "membership": f"{tier}-year"})
                     for tier, card in cards.items())
        sale = cards["gold"].lane.post("/v1/sales",
                                       {"order_no": "Y", "card_no": cards["gold"].no, "membership": "gold-year"})

        self.assertEqual((vip.body["approvable"], vip.body["is_tier_earned"]), (True, True))
        self.assertEqual((gold.code, sale.code, cards["gold"].held()[0]), ("no_rule", "no_rule", 100000))
        self.assertIn("无须购买", sale.error["message"]["zh"])

    def test_X1_X2_a_lot_keeps_its_bearers_wherever_it_goes(self):
        def costs():
            self.chain.wait_booked()
            return [int(x) for x, in self.chain.sql(
                "select coalesce(sum(debit - credit), 0) from trib.store s left join trib.posting"
                " on party1 = s.store and trib.ledger_account_name(ledger_account) = 'promotion_cost'"
                " group by s.store order by s.store <> 0, s.code")]

        def borne():
            return [now - then for now, then in zip(costs(), before)]

        self.run_rules({**RULES, "top_ups": [BONUS]})
        card, before = self.card(), costs()
        card.top_up(50000)
        self.run_rules(RULES)
        away = self.visit(card, "0102")
        order = away.sale_of(12000)
        sale = wait_until(lambda: (a := away.lane.post("/v1/sales", order)).status == 201 and a.body)
        self.assertEqual(borne(), [1000, 400, 600, 0])
        away.refund(sale, 6000)
        self.assertEqual(borne(), [500, 200, 300, 0])
        away.refund(sale, 6000)
        self.assertEqual(borne(), [0, 0, 0, 0])
        order = card.sale_of(60000)
        wait_until(lambda: card.lane.post("/v1/sales", order).status == 201)
        self.assertEqual(borne(), [5000, 5000, 0, 0])

    def test_a_top_up_gives_its_tier_at_once_in_a_store_that_is_offline(self):
        card, undone = self.card(), self.card()
        away = self.visit(card, "0102")
        self.chain.cut(self.chain.store("0101"), "reset")
        self.assertNotIn("tier", card.top_up(49999)["gives"])
        self.assertEqual(card.top_up(50000)["gives"]["tier"], "vip")
        undone.refund(undone.top_up(50000))
        self.chain.tribctl("tier", "set", card.account, "--revoke", "--reason", "old facts")
        self.restart([self.chain.store("0101")], {})
        card.lane = undone.lane = self.lane()
        self.buy_tea(card, 9500)
        self.buy_tea(undone, 9500)
        self.chain.heal(self.chain.store("0101"))

        def is_reported():
            self.assertEqual(card.now()["tier"], "vip")
            return away.now()["tier"] == "vip"

        wait_until(is_reported)
        self.wait_tier(None, undone)
        self.wait_tier("vip", card)

    @pytest.mark.quick
    def test_a_user_gives_a_tier_with_a_reason_and_an_end(self):
        card, until = self.card(), day(30)
        self.chain.wait_booked()
        give = ("tier", "set", card.account, "--reason", "店庆")
        for status, more in ((2, ["gold"]), (2, ["gold", "--until", "soon"]),
                             (1, ["gold", "--until", day(-1)]), (1, ["iron", "--until", until])):
            self.assertEqual(self.chain.tribctl_status(*give, *more)[0], status, more)
        self.assertEqual(self.chain.tribctl(*give, "gold", "--until", until),
                         {"account": card.account, "tier": "gold", "until": until})
        self.wait_tier("gold", card)
        self.assertNotIn("tier", card.top_up(50000)["gives"])
        members = self.chain.tribctl("tier", "list", "gold")
        self.assertIn((card.account, until, "店庆"),
                      [(m["account"], m["until"], m["reason"]) for m in members])
        self.assertRegex(self.chain.tribctl_status("tier", "list")[1], r"TIER NAME(?!\.)")
        self.assertEqual(self.chain.tribctl("tier", "list")[1],
                         {"tier": "gold", "tier_name": {"zh": "gold", "en": "gold"},
                          "accounts": len(members), "days": 365,
                          "reach": {"spent": 100000, "days": 365}})
        self.chain.wait_booked()
        self.assertEqual(self.chain.tribctl(*give, "--revoke")["tier"], "vip")
        self.wait_tier("vip", card)
        self.assertEqual([(c.given, c.reason) for c in self.changes(card)],
                         [("gold", "店庆"), ("", "店庆")])

    def test_new_rules_judge_all_accounts_again(self):
        cards = [self.card() for _ in range(210)]  # more than one run takes
        for card in cards:
            card.sell_for("cash", 500)
        self.chain.wait_booked()
        self.run_rules({**RULES, "tiers": [{"name": "any", "reach": {"spent": 500}}], "prices": []})
        wait_until(lambda: all(card.now()["tier"] == "any" for card in cards))
        self.run_rules({"name": "plain", "account_types": RULES["account_types"]})
        wait_until(lambda: all(card.now()["tier"] is None for card in cards))

    def test_only_a_known_first_purchase_is_one(self):
        new, old = self.card(), self.card()
        for card in (new, old):
            card.top_up(20000)
        early = self.visit(new, "0102")
        self.buy_tea(self.visit(old, "0102"), 10000)
        self.run_rules({**RULES, "promotions": [WELCOME]})
        wait_until(lambda: (self.price(early), self.price(old)) == (9700, 10000))
        late = self.visit(new, "0103")
        self.assertEqual([self.price(c) for c in (new, late, self.visit(old, "0103"))],
                         [9700, 9700, 10000])
        self.buy_tea(early, 9700)
        self.buy_tea(early, 10000)
        wait_until(lambda: (self.price(new), self.price(late)) == (10000, 10000))

    def test_time_ends_a_tier_also_after_a_crash_and_a_corrected_clock_brings_it_back(self):
        expiries, kept, given = self.card(), self.card(), self.card()
        for card in (expiries, kept):
            card.top_up(50000)
        kept.sell(3000)
        self.chain.wait_booked()
        self.chain.tribctl("tier", "set", given.account, "gold", "--until", day(2), "--reason", "x")
        self.wait_tier("gold", given)
        self.wait_tier("vip", expiries)
        hq, relay = self.chain.hq(), self.chain.relay(1)
        wait_reviewed(self.chain)
        self.restart([hq], {**ahead(5), "TRIB_FAULT": "hq.mid_tier_review:1"})
        self.restart([relay], ahead(5))
        wait_until(lambda: self.chain.process(hq["name"]).pid is None, 30, "HQ dies, which")
        with mock.patch.dict("os.environ", ahead(5)):
            self.chain.start(hq)
        self.wait_tier(None, expiries)
        self.wait_tier(None, given)
        self.restart([hq, relay], {})
        self.wait_tier("vip", expiries)
        self.wait_tier("gold", given)
        self.assertEqual([c.tier for c in self.changes(expiries)], ["vip", "", "vip"])
        self.assertEqual([c.tier for c in self.changes(kept)], ["vip"])


@pytest.mark.slow
class Hostile(HostileCase):
    """A host claims tiers and bearers."""

    n_stores = 3

    @classmethod
    def prepare(cls):
        cls.version = publish(cls.chain, {**RULES, "prices": [],
                                          "top_ups": [{**BONUS, "tenders": ["wechat"]}]})

    def test_a_sale_cannot_choose_who_bears_its_bonus(self):
        store = self.take("0103")
        store.header["rules_version"] = self.version

        def effects(principal, bonus, **bearers):
            terms = entries().LotTerms(issuer=store.node, principal=50000, bonus=10000,
                                       issued_ms=NOW_MS, **bearers)
            return [entries().SliceEffect(lot=store.lot(2), unit=1, principal=principal,
                                          bonus=bonus, terms=terms)]

        honest = {"hq_bears": 500000, "issuer_bears": 200000}
        store.open("60103001")
        store.write("60103001", effects(50000, 10000, **honest), top_up=entries().TopUp(
            paid=50000, tender="wechat", account_type="default",
            gives=[entries().RuleGive(rule="bonus", bonus=10000),
                   entries().RuleGive(rule="tiers", tier="vip")]))
        for bearers in (honest, {}, {"hq_bears": 1000000}, honest):
            store.write("60103001", effects(-500, -100, **bearers), sale=entries().Sale(
                list_amount=600, payable=600, account_type="default",
                tenders=[entries().Tender(type="stored_value", amount=600)]))
        store.book(1)
        self.assertEqual(self.quarantined(store), [5, 6])
        self.prove()

    def test_a_tier_that_the_account_never_had_is_quarantined_in_any_grouping(self):
        def sell(card, tier):
            return store.write(card, sale=entries().Sale(
                list_amount=100, payable=100, tier=tier, account_type="default",
                tenders=[entries().Tender(type="cash", amount=100)]))

        def top_up(card, **more):
            terms = entries().LotTerms(issuer=store.node, principal=50000, issued_ms=NOW_MS)
            lot = entries().SliceEffect(lot=store.lot(store.log.end + 1), unit=1, principal=50000,
                                        terms=terms)
            return store.write(card, [lot], top_up=entries().TopUp(
                paid=50000, tender="cash", account_type="default",
                gives=[entries().RuleGive(rule="tiers", tier="vip")], **more))

        for code, is_one_by_one in (("0101", False), ("0102", True)):
            store = self.take(code)
            store.header["rules_version"] = self.version
            after, before, itself = cards = [f"6{code}00{i}" for i in range(3)]
            for card in [*cards, f"6{code}009"]:
                store.open(card)
            top_up(after)
            sell(after, "vip")
            wrong = [sell(before, "vip"), top_up(before), top_up(itself, tier="vip"),
                     sell(after, "gold")]
            for seq in range(1, store.log.end + 1) if is_one_by_one else [None]:
                store.book(seq or 1, seq)
            self.assertEqual(self.quarantined(store), wrong)
        self.assertEqual(self.chain.sql("select count(*) from trib.quarantine"
                                        " where detail like '%the account never had'"), [["6"]])
        self.prove()
        wait_reviewed(self.chain)
        self.chain.sql("update trib.account set tier = 'gold'"
                       f" where account = (select account from trib.card where {self.chain.is_card('60101009')})")
        status, output = self.chain.tribctl_status("books", "check")
        self.chain.sql("update trib.account set tier = '' where tier = 'gold'")
        self.assertEqual(status, 5, output)
        self.assertIn(", tier", output)
