"""Top-ups keep to a card's limit in all stores together, with a member and without one."""

import json
import os
import unittest

from harness import Chain, http
from incarnations_case import REASON
from outputs import answer_in
from tills import Card, Lane

HOME, AWAY = "0101", "0201"
RULES = {"name": "limits", "account_types": [{"name": "default", "top_up_max": 500000, "balance_max": 500000},
                                             {"name": "unset"}, {"name": "small", "anonymous_max": 20000}],
         "packages": [{"id": "cuts", "uses": 4, "list": 20000, "price": 68000}]}


class Limits(unittest.TestCase):
    """Two stores that are online."""

    @classmethod
    def setUpClass(cls):
        cls.chain = Chain(stores=2, regions=2)
        cls.chain.__enter__()
        cls.addClassCleanup(cls.chain.__exit__, None, None, None)
        cls.lanes = {}
        for code in (HOME, AWAY):
            store = cls.chain.store(code)
            cls.lanes[code] = Lane(store["url"], store["token"])
            cls.addClassCleanup(cls.lanes[code].close)
        path = os.path.join(cls.chain.dir, "rules.json")
        with open(path, "w", encoding="ascii") as f:
            json.dump(RULES, f)
        cls.chain.publish_rules(path)
        cls.chain.wait_at_rest()

    def top_up(self, code, card, paid):
        """Try a top-up at a store; returns its Answer."""
        return self.lanes[code].post("/v1/top-ups", {"order_no": card.order_no(), "paid": paid,
                                                     "card_no": card.no, "tender": "cash"})

    def assert_done(self, code, card, paid):
        answer = self.top_up(code, card, paid)
        self.assertEqual(answer.status, 201, answer)

    def assert_limited(self, code, card, paid, limit, principal):
        """The top-up must be refused with these figures; returns the message."""
        answer = self.top_up(code, card, paid)
        self.assertEqual((answer.status, answer.code), (422, "limit_exceeded"), answer)
        self.assertEqual({n: answer.error[n] for n in ("paid", "principal", "top_up_max",
                                                       "balance_max")},
                         {"paid": paid, "principal": principal, "top_up_max": limit,
                          "balance_max": limit})
        return answer.error["message"]

    def test_a_card_without_a_member_may_have_100000(self):
        card = Card(self.lanes[HOME], "1001")
        card.top_up(60000)
        self.assertEqual(self.assert_limited(HOME, card, 40001, 100000, 60000), {
            "zh": "这张卡的本金最多 1,000.00 元，现有 600.00 元，还可充值 400.00 元。"
                  "这是不记名卡的限额。如需多充，请另开会员卡，或请总部客服为此卡登记会员。",
            "en": "This card may have at most 1,000.00 of paid money. It has 600.00, so at most "
                  "400.00 can be topped up. That is the limit without a member. For more, open a member's card, or "
                  "have support at HQ register a member for this one."})
        self.chain.wait_booked()
        self.assert_limited(AWAY, card, 40001, 100000, 60000)  # the home's money counts
        self.assert_done(AWAY, card, 40000)
        self.assert_limited(AWAY, card, 1, 100000, 100000)
        sale = card.sell(60000)
        self.chain.wait_booked()
        self.assert_done(AWAY, card, 60000)  # HQ reports that the home's money is spent
        card.refund(sale)  # a refund has no limit

    def test_an_account_type_has_its_own_limit_for_cards_without_a_member(self):
        for no, account_type, limit in ("1005", "unset", 100000), ("1006", "small", 20000):
            card = Card(self.lanes[HOME], no, account_type=account_type)

            self.assert_limited(HOME, card, limit + 1, limit, 0)
            self.assert_done(HOME, card, limit)

    def test_no_adjustment_takes_a_card_without_a_member_above_its_limit(self):
        card, members = Card(self.lanes[HOME], "1007"), Card(self.lanes[HOME], "1008", member={"name": "Xu"})
        card.top_up(60000)
        self.chain.wait_booked()

        def adjust(account, *amount):
            said = self.chain.tribctl_status("-o", "json", "account", "adjust", account, *amount, "--yes", *REASON)[1]
            return answer_in(said)["outcome"].get("why")

        self.assertEqual([adjust(card.account, "--principal", "400.01"), adjust(card.account, "--principal", "400.00"),
                          adjust(card.account, "--bonus", "5.00"), adjust(members.account, "--principal", "1000.01")],
                         ["limit_exceeded", None, None, None])
        self.assertEqual([self.chain.tribctl("account", "show", one.account)["balance_max"] for one in (card, members)],
                         [100000, 500000])

    def at_till(self, path, card, code=HOME, **body):
        """Make an order as the store's manager; returns the body of its answer."""
        body = {"order_no": card.order_no(), "card_no": card.no, **body}
        answer = self.chain.till(code, "POST", f"/v1/{path}", body)[2]
        self.chain.wait_booked()
        return answer

    def buy_package(self, card, code=HOME):
        return self.at_till("top-ups", card, code, package="cuts", paid=68000, tender="cash")

    def test_packages_count_against_the_limit_of_a_card_without_a_member(self):
        card, members = Card(self.lanes[HOME], "1010"), Card(self.lanes[HOME], "1011", member={"name": "Xu"})
        members.top_up(500000)
        self.buy_package(card)

        refusals = [self.buy_package(card, code).get("error", {}).get("code") for code in (HOME, AWAY)]
        adjusted = self.chain.tribctl_status("-o", "json", "account", "adjust", card.account, "--principal", "320.01",
                                             "--yes", *REASON)[1]

        self.assertEqual([*refusals, answer_in(adjusted)["outcome"].get("why")], ["limit_exceeded"] * 3)
        self.assertIn("Its packages count too (680.00)", self.assert_limited(HOME, card, 32001, 100000, 68000)["en"])
        self.assert_done(HOME, card, 32000)
        self.at_till("sales", card, package="cuts", uses=1)
        self.assert_done(HOME, card, 17000)
        self.assertNotIn("error", self.buy_package(members))

    def test_no_merge_takes_a_card_without_a_member_above_its_limit(self):
        stays, fits, extra = (Card(self.lanes[HOME], no) for no in ("1012", "1013", "1014"))
        members = Card(self.lanes[HOME], "1015", member={"name": "Xu"})
        fits.top_up(32000)
        extra.top_up(1)
        members.top_up(1)
        self.buy_package(stays)

        self.assertNotIn("error", self.at_till("cards/merge", fits, into_card_no=stays.no))
        refusal = self.at_till("cards/merge", extra, into_card_no=stays.no)
        hq = self.chain.hq()
        at_hq = http(f"{hq['url']}/v1/accounts/{extra.account}/merge", "POST", hq["token"],
                     {"into": stays.account, "reason": "a test"})[2]

        for answer in (refusal, at_hq):
            self.assertIn("register the member first", answer["error"]["detail"])
        self.assertNotIn("param", at_hq["error"])  # no field is wrong
        for card in (members, extra):  # the first one brings its member
            self.assertNotIn("error", self.at_till("cards/merge", card, into_card_no=stays.no))

    def test_no_transfer_takes_a_card_without_a_member_above_its_limit(self):
        giver, full, fits = (Card(self.lanes[HOME], no) for no in ("1016", "1017", "1018"))
        full.top_up(32001)
        fits.top_up(32000)
        txn = self.buy_package(giver)["txn"]

        refused, done = (self.at_till("cards/transfer", giver, of_txn=txn, into_card_no=to.no) for to in (full, fits))

        self.assertIn("register the receiver", refused["error"]["detail"])
        self.assertNotIn("error", done)

    def test_a_member_s_card_may_have_500000(self):
        card = Card(self.lanes[HOME], "1002", member={"name": "Wang"})
        self.chain.wait_booked()
        self.assertEqual(self.assert_limited(AWAY, card, 690123456789, 500000, 0), {
            "zh": "一次最多充值 5,000.00 元，本次为 6,901,234,567.89 元。",
            "en": "At most 5,000.00 can be topped up at once, and this is 6,901,234,567.89."})
        self.assert_done(AWAY, card, 500000)
        self.assert_limited(AWAY, card, 1, 500000, 500000)

    def test_a_member_whom_another_store_names_counts_everywhere(self):
        card = Card(self.lanes[HOME], "1003")
        card.top_up(100000)
        with self.chain.offline(self.chain.store(AWAY)):
            Card(self.lanes[AWAY], card.no, member={"phone": "13800138000"})
        self.chain.wait_booked()
        self.assert_done(HOME, card, 400000)

    def test_the_books_prove_who_has_a_member(self):
        Card(self.lanes[HOME], "1004", member={"name": "Li"})
        self.chain.wait_booked()
        account = (f"where account = (select account from trib.card where {self.chain.is_card('1004')})")
        self.assertEqual(self.chain.tribctl_status("books", "check")[0], 0)
        self.chain.sql(f"update trib.account set has_member = false {account}")
        status, output = self.chain.tribctl_status("-o", "json", "books", "check")
        self.chain.sql(f"update trib.account set has_member = true {account}")
        self.assertEqual(status, 5, output)
        self.assertEqual([d["check"] for d in answer_in(output)["differences"]], ["account"])
