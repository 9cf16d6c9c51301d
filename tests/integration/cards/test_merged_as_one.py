"""Two merged accounts behave as one: in refunds and cancels, in tiers and prices, and in what HQ reports."""

import datetime
import unittest
from unittest import mock

import pytest

from approvers import Approvers
from cards_case import Cards, CardsCase
from clock_host import CHINA, ahead
from harness import Chain, wait_until
from incarnations_case import REASON
from tier_rules import TEA, publish

RULES = {
    "name": "merges", "account_types": [{"name": "default"}],
    "points": [{"id": "points", "points": 1, "per": 100}],
    "top_ups": [{"id": "bonus", "steps": [{"paid": 20000, "bonus": 5000}], "bearer": {"hq": 50, "issuer": 20}}],
    "tiers": [{"name": "silver"}, {"name": "gold"}],
    "promotions": [{"id": "cake", "type": "fixed", "value": 300, "categories": ["cake"], "when": {"birthday": True}},
                   {"id": "welcome", "type": "fixed", "value": 500, "categories": ["new"],
                    "when": {"first_purchase": True}}]}


def day(from_today):
    return str(datetime.datetime.now(CHINA).date() + datetime.timedelta(days=from_today))


@pytest.mark.slow
class AsOne(CardsCase):
    """Each test has its own store and cards."""

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=2, regions=2, online_wait_ms=8000))
        cls.version = publish(cls.chain, RULES)

    def setUp(self):
        super().setUp()
        wait_until(lambda: self.chain.health(self.host)["rules_version"] == self.version)

    def merge(self, gone, stays):
        """Merge at HQ, and wait until the stores know. Returns the remaining account."""
        for host in (self.host, self.other):
            self.wait_for(host)
        account = self.hq(f"accounts/{self.account(gone)}/merge", into=self.account(stays))["account"]
        self.chain.wait_at_rest(self.host, self.other)
        return account

    def cancel(self, order, verb, expect=200):
        return self.call(self.host, f"orders/{order['order_no']}/cancel", expect, verb=verb)

    def price(self, host, card, category):
        return self.call(host, "quotes", 200, card_no=card, lines=[{**TEA[0], "category": category}])["payable"]

    def test_a_refund_takes_its_points_from_the_remaining_account(self):
        gone, stays = self.booked_card(self.host, 10000), self.booked_card(self.other, 3000)
        sale = self.order(self.host, "sales", card_no=gone, lines=TEA)  # it uses the whole lot
        self.sell(self.other, stays, 3000)
        account = self.merge(gone, stays)

        refund = self.refund(self.other, sale)

        self.assertEqual((refund["balance"]["principal"], refund["balance"]["points"]), (10000, 30))
        self.wait_balance(account, 10000, 0, 30)
        self.assertEqual(self.of_card(stays, "points_owed"), 0)
        self.assertEqual(self.chain.sql(f"SELECT sku FROM book.receipt_line WHERE account = '{self.uuid(stays)}'"),
                         [["tea"]])
        self.prove()
        self.sell(self.host, gone, 10000)  # the issuer spends a lot that has never moved to this account
        self.prove()
        self.assertEqual(self.chain.tribctl("books", "check", "--full")["differences"], [])
        copy = f"WHERE account = '{self.uuid(stays)}' AND issued_principal = 10000"
        self.assert_noticed("holding", f"issued_at = issued_at + interval '1 day' {copy}",
                            f"issued_at = issued_at - interval '1 day' {copy}")

    def uuid(self, card):
        return self.chain.sql(f"SELECT account FROM book.card WHERE {self.chain.is_card(card)}")[0][0]

    def test_a_top_up_is_paid_back_by_the_card_and_pin_of_the_remaining_account(self):
        gone, stays = self.booked_card(self.host, 100, pin="2846"), self.booked_card(self.other, 100, pin="3957")
        top_up, unrelated = self.top_up(self.host, gone, 7000), self.booked_card(self.host, 100)
        account = self.merge(gone, stays)

        self.refund(self.host, top_up, "bad_value", card_no=unrelated)
        self.refund(self.host, top_up, "pin_required", card_no=gone)
        self.refund(self.host, top_up, "pin_wrong", card_no=gone, pin="2846")
        for card in (stays, gone):
            self.hq("cards/block", card_no=card)
        self.chain.wait_at_rest(self.host)
        self.refund(self.host, top_up, "card_blocked", card_no=gone, pin="3957")
        self.cancel(top_up, "top_up", "card_blocked")
        self.hq("cards/unblock", card_no=stays)
        self.chain.wait_at_rest(self.host)
        self.refund(self.host, top_up, "card_blocked", card_no=gone, pin="3957")
        refund = self.refund(self.host, top_up, card_no=stays, pin="3957")

        self.assertEqual(refund["paid_out"], [{"tender": "cash", "amount": 7000}])
        self.wait_balance(account, 200)
        self.prove()

    def test_imported_principal_is_paid_back_after_a_merge(self):
        gone, stays = self.number(), self.booked_card(self.other, 100, pin="3957")
        self.take({"card_no": gone, "store": self.code, "principal": 30000, "bonus": 5000})
        account = self.merge(gone, stays)

        issued, = self.ask(self.host, "GET", f"accounts/{account}/activities")[1]["activities"]
        self.refund(self.host, issued, "pin_required", card_no=gone)
        refund = self.refund(self.host, issued, card_no=gone, pin="3957")

        self.assertEqual(refund["paid_out"], [{"tender": "cash", "amount": 30000}])
        self.wait_balance(account, 100, 0)
        self.prove()

    @pytest.mark.quick
    def test_the_higher_tier_the_member_and_the_purchases_carry_over(self):
        gone, stays = self.number(), self.booked_card(self.host, 100)
        self.take({"card_no": gone, "store": "0201", "principal": 90000, "member": {"name": "周敏"}})
        ended = self.account(gone)
        self.hq(f"accounts/{ended}/tier", tier="gold", until=day(30))
        self.hq(f"accounts/{self.account(stays)}/tier", tier="silver", until=day(300))
        self.assertEqual(self.price(self.host, stays, "new"), 9500)

        account = self.merge(gone, stays)

        def listed(tier):
            return [(x["account"], x["until"]) for x in self.at_hq("GET", f"tiers/accounts?tier={tier}")["items"]]

        wait_until(lambda: [name for name, _ in listed("gold")] == [account])
        self.assertIn(listed("gold")[0][1], (day(29), day(30)))  # midnight may have passed
        wait_until(lambda: self.seen(self.host, stays)["tier"] == "gold")
        self.assertEqual(self.price(self.host, stays, "new"), 10000)
        self.top_up(self.host, stays, 150000)  # above the limit of a card without a member
        self.hq(f"accounts/{ended}/tier", tier="")
        self.assertEqual((listed("gold"), listed("silver")), ([], []))
        self.prove()

    def test_the_view_the_lists_and_the_api_report_one_status(self):
        blocked, gone, stays = (self.booked_card(self.host, 100) for _ in range(3))
        accounts = [(self.account(card), self.uuid(card)) for card in (blocked, gone, stays)]

        self.hq("cards/block", card_no=blocked)
        self.hq("cards/block", card_no=gone)
        self.merge(gone, stays)

        for (account, uuid), status in zip(accounts, ("blocked", "merged", "active")):
            self.assertEqual(self.at_hq("GET", f"accounts/{account}")["status"], status)
            self.assertEqual(self.chain.sql("SET ROLE tributary_report; SELECT status FROM book.account_balance"
                                            f" WHERE account = '{uuid}'")[-1], [status])
        for card, status in ((blocked, "blocked"), (gone, "active")):
            found, = self.at_hq("POST", "accounts/search", {"card_no": card})["items"]
            self.assertEqual((found["status"], self.seen(self.host, card)["status"]), (status, status))

    def test_goods_come_back_to_a_top_up_that_was_refunded_before_the_merge(self):
        gone, stays = self.number(), self.booked_card(self.other, 100)
        self.call(self.host, "cards", card_no=gone)
        top_up = self.top_up(self.host, gone, 20000)
        sales = [self.sell(self.host, gone, 11000) for _ in range(2)]
        self.assertEqual(self.refund(self.host, top_up, card_no=gone)["amount"], 0)
        account = self.merge(gone, stays)

        self.refund(self.other, sales[0])
        self.wait_for(self.other)
        refund = self.refund(self.host, sales[1])

        self.assertEqual(refund["balance"]["principal"], 20100)
        self.wait_balance(account, 20100, 0, 0)  # the bonus does not come back
        self.assertEqual(self.refund(self.host, top_up, card_no=stays)["amount"], 20000)
        self.prove()

    def test_orders_from_before_the_merge_are_cancelled(self):
        gone, stays = self.booked_card(self.host, 1000), self.booked_card(self.other, 100)
        sale = self.sell(self.host, gone, 1000)
        redemption = self.order(self.host, "points/redemptions", card_no=gone, points=10, item="cup")
        top_up = self.top_up(self.host, gone, 20000)
        refund = self.refund(self.host, top_up, card_no=gone)
        account = self.merge(gone, stays)

        self.cancel(refund, "refund")
        self.wait_balance(account, 20100, 5000, 0)
        for order, verb in ((redemption, "redemption"), (sale, "sale"), (top_up, "top_up")):
            self.assertTrue(self.cancel(order, verb)["reversed"])

        self.wait_balance(account, 1100, 0, 0)
        self.assertEqual(self.of_card(stays, "points_owed"), 0)
        self.prove()

    def test_a_refund_waits_for_a_part_that_the_merged_account_still_has(self):
        gone, stays = self.booked_card(self.host, 100), self.booked_card(self.other, 100)
        top_up = self.top_up(self.host, gone, 5000)
        self.wait_for(self.host)

        self.change(self.host, "merge", card_no=gone, into_card_no=stays)

        self.assertEqual(self.refund(self.host, top_up, card_no=gone)["amount"], 5000)
        self.wait_balance(self.account(stays), 200)
        self.prove()

    def test_a_missing_birthday_is_the_other_account_s(self):
        def joined(**member):
            card = self.number()
            account = self.call(self.host, "cards", card_no=card, member={"name": "周敏", **member})["account"]
            self.wait_for(self.host)
            wait_until(lambda: self.at_hq("GET", f"accounts/{account}/member")["member"])
            return card

        days = ["1992" + day(n)[4:] for n in range(2)]  # midnight may pass
        lacking, with_own = [joined() for _ in days], [joined(birthday="1992" + day(100)[4:]) for _ in days]

        for stays, birthday in zip(with_own + lacking, days * 2):
            self.merge(joined(birthday=birthday), stays)

        wait_until(lambda: {self.price(self.host, card, "cake") for card in lacking} == {9700, 10000}, 30)
        self.assertEqual({self.price(self.other, card, "cake") for card in with_own}, {10000})

    def with_phone(self, host, phone, **more):
        card = self.number()
        account = self.call(host, "cards", card_no=card, member={"name": "周敏", "phone": phone, **more})["account"]
        self.wait_for(host)
        wait_until(lambda: self.at_hq("GET", f"accounts/{account}/member")["member"])
        return card

    def test_a_phone_number_has_one_first_purchase(self):
        first, before = (self.with_phone(host, "13700000001") for host in (self.host, self.other))
        cleared = [self.with_phone(self.host, f"1370000000{n}") for n in (2, 3)]
        for card in cleared:
            self.hq(f"accounts/{self.account(card)}/member", clear=["phone"])
        self.assertEqual(self.price(self.other, before, "new"), 9500)

        for card in cleared[0], first:
            self.sell(self.host, card, 100, tenders=[{"type": "cash", "amount": 100}])

        wait_until(lambda: self.price(self.other, before, "new") == 10000, 30)
        after = self.with_phone(self.host, "13700000001")
        wait_until(lambda: self.price(self.host, after, "new") == 10000, 30)
        self.assertEqual([self.price(self.other, card, "new") for card in (after, cleared[1])], [10000, 9500])

    def test_a_phone_number_has_one_birthday(self):
        days = ["1992" + day(n)[4:] for n in range(2)]  # midnight may pass
        self.with_phone(self.other, "13700000004", birthday="1992" + day(100)[4:])
        self.with_phone(self.other, "13700000005")
        cleared = self.with_phone(self.other, "13700000005", birthday=days[0])
        self.hq(f"accounts/{self.account(cleared)}/member", clear=["birthday"])

        seconds = [self.with_phone(self.host, "13700000004", birthday=birthday) for birthday in days]
        first = self.with_phone(self.host, "13700000005", birthday=days[0])

        wait_until(lambda: {self.price(self.host, card, "cake") for card in seconds} == {10000}, 30)
        self.assertEqual({self.price(self.other, card, "cake") for card in seconds}, {10000})
        self.assertTrue(self.price(self.host, first, "cake") == 9700 or day(0)[4:] != days[0][4:])

    def test_hq_pays_back_the_top_up_of_a_closed_store(self):
        gone, stays = self.booked_card(self.host, 100), self.booked_card(self.other, 100)
        top_up = self.top_up(self.host, gone, 5000)
        account = self.merge(gone, stays)
        self.wait_balance(account, 5200)
        self.chain.tribctl("store", "close", self.code, "--yes", *REASON)
        claim = self.chain.tribctl("store", "refund", top_up["txn"], *REASON)["exception"]

        outcome = Approvers(self.chain).decide(claim, "refund")

        self.assertEqual((outcome, self.balance(account)[0]), ({"closed": 1, "amount": 5000}, 200))
        self.assertEqual(self.chain.tribctl("books", "check")["differences"], [])


@pytest.mark.slow
class Revival(Cards, unittest.TestCase):
    """All daemons restart three years after the top-ups, when the principal has expired."""

    @classmethod
    def setUpClass(cls):
        chain = cls.chain = cls.enterClassContext(Chain(stores=1, regions=1, online_wait_ms=8000))
        publish(chain, {"name": "revival", "account_types": [{"name": "default", "principal_days": 1095}]})
        for card, paid in (("a-gone", 3000), ("a-stays", 400), ("b-gone", 3000), ("b-stays", 400)):
            chain.till("0101", "POST", "/v1/cards", {"card_no": card})
            chain.till("0101", "POST", "/v1/top-ups",
                       {"order_no": card, "card_no": card, "paid": paid, "tender": "cash"})
        chain.wait_booked()

        nodes = [chain.hq(), chain.relay(1), chain.store("0101")]
        for node in reversed(nodes):
            chain.kill(node)
        with mock.patch.dict("os.environ", ahead(1098)):
            for node in nodes:
                chain.start(node)
        wait_until(lambda: chain.sql("SELECT count(*) FROM book.journal_entry WHERE kind = 'expired'") == [["4"]], 60)

    def check(self, gone, stays, named):
        accounts = {card: self.account(card) for card in (gone, stays)}
        self.hq(f"accounts/{accounts[gone]}/merge", into=accounts[stays])
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.card_due UNION ALL SELECT 1 FROM trib.facts_due"))
        # The home store's notification is still due, as it may be just after a merge.
        self.chain.sql("INSERT INTO trib.facts_due SELECT home_store, account FROM trib.account"
                       f" WHERE account = trib.parse_account('{accounts[named]}') ON CONFLICT DO NOTHING;"
                       " DELETE FROM trib.card_due")

        revived = self.hq(f"accounts/{accounts[named]}/revive")

        self.assertEqual(revived["principal"], 3400)
        for account in accounts.values():
            self.hq(f"accounts/{account}/revive", "nothing_expired")
        self.wait_balance(accounts[stays], 3400)
        wait_until(lambda: self.chain.is_online(self.chain.store("0101")))
        status, _, sale = self.chain.till("0101", "POST", "/v1/sales",
                                          {"order_no": stays, "card_no": stays, "amount": 3400})
        self.assertEqual(status, 201, sale)
        self.chain.wait_booked()
        self.assertEqual(self.chain.tribctl("books", "check", "--full")["differences"], [])

    def test_the_remaining_account_gets_back_what_has_expired_of_both(self):
        self.check("a-gone", "a-stays", named="a-stays")

    def test_so_it_does_if_the_user_names_the_account_that_ended(self):
        self.check("b-gone", "b-stays", named="b-gone")
