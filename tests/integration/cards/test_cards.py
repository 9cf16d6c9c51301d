"""Cards are blocked, replaced and linked, and get new PINs: from HQ, and from a manager's lane."""

import json

import pytest

from cards_case import CardsCase
from harness import wait_until
from hq_case import WHY, HqCase


@pytest.mark.slow
class Changes(CardsCase):
    """Each test has its own store and cards."""

    # Blocks

    @pytest.mark.quick
    def test_holders_are_notified_and_all_others_ask(self):
        card, unauthenticated = self.booked_card(self.host, 5000), self.chain.store("0101")
        self.assertEqual(self.seen(self.other, card)["status"], "active")
        got = self.hq("cards/block", card_no=card)
        self.assertEqual(([c["status"] for c in got["cards"]], got["changes"][0]["reason"]), (["blocked"], "a test"))
        self.assertEqual(got["status"], "blocked")
        self.chain.wait_at_rest(self.host)
        self.cut(self.host)
        for host in (self.host, self.other, unauthenticated):
            self.sell(host, card, 100, "card_blocked")
            self.top_up(host, card, 100, "card_blocked")
        self.order(self.host, "sales", "card_blocked", account=got["account"], amount=100, pin="1739")
        self.assertEqual(self.call(self.host, "quotes", 200, card_no=card, amount=1)["why"], "card_blocked")
        self.assertEqual(self.seen(self.host, card)["status"], "blocked")
        self.heal(self.host)
        self.hq("cards/unblock", account=got["account"])
        for host in (self.host, self.other, unauthenticated):
            self.sell(host, card, 100)
        self.prove()
        self.assert_noticed("card_state", "state = state + 1 WHERE no > 0", "state = state - 1 WHERE no > 0")

    def test_the_last_four_digits_choose_a_card_with_a_short_number(self):
        first = self.booked_card(self.host, 5000)
        for short in ("60012345", "60012367"):
            self.change(self.host, "link", card_no=first, new_card_no=short)

        self.hq("cards/block", account=self.account(first), card_last4="2345")
        self.call(self.host, "cards/block", 200, account=self.account(first), card_last4="2367", operator="王")

        self.chain.wait_at_rest(self.host)
        for short in ("60012345", "60012367"):
            self.sell(self.host, short, 1, "card_blocked")
        self.sell(self.host, first, 1)

    def test_only_the_blocked_card_s_sale_in_an_offline_store_is_an_exception(self):
        first, second = self.booked_card(self.host, 5000), self.number()
        self.change(self.host, "link", card_no=first, new_card_no=second)
        self.cut(self.host)
        self.hq("cards/block", "missing_field", account=self.account(first))
        self.hq("cards/block", account=self.account(first), card_last4=second[-4:])
        self.sell(self.host, first, 100)
        self.sell(self.host, second, 700)
        self.heal(self.host)
        self.chain.wait_at_rest(self.host)
        self.sell(self.host, second, 1, "card_blocked")
        self.sell(self.host, first, 1)
        self.prove("blocked_card_used")
        self.assertEqual(json.loads(self.exceptions()[0][1])["amount"], 700)

    def test_an_offline_store_can_only_block(self):
        own, foreign = self.booked_card(self.host, 5000), self.booked_card(self.other, 5000)
        self.cut(self.host)
        self.call(self.host, "cards/block", 200, account=self.account(own))
        self.assertIsNone(self.call(self.host, "cards/block", 200, card_no=foreign)["account"])
        self.sell(self.host, own, 100, "card_blocked")
        self.change(self.host, "unblock", "hq_unreachable", card_no=own)
        self.change(self.host, "replace", "hq_unreachable", card_no=own, new_card_no=self.number())
        self.heal(self.host)
        self.chain.wait_at_rest(self.host, self.other)
        for host, card in ((self.host, own), (self.other, own), (self.other, foreign)):
            self.sell(host, card, 100, "card_blocked")
        self.change(self.other, "unblock", card_no=own)
        self.sell(self.host, own, 100)
        self.call(self.host, "cards/block", 200, card_no=own)
        self.change(self.host, "unblock", card_no=own)  # it may overtake the block
        self.chain.wait_at_rest(self.host)
        self.sell(self.host, own, 100)
        self.prove()

    def test_a_store_whose_value_the_books_did_not_know_is_reported(self):
        card = self.booked_card(self.other, 100)
        self.seen(self.host, card)
        self.cut(self.host)
        self.top_up(self.host, card, 5000)
        self.hq("cards/block", card_no=card)
        self.heal(self.host)
        wait_until(lambda: self.seen(self.host, card)["status"] == "blocked")
        self.prove()

    def test_an_account_without_an_active_card_gets_nothing_by_its_id(self):
        self.chain.set_quota("refilled", 0, store=self.code)  # so the pool keeps the second top-up
        card = self.booked_card(self.host, 5000, pin="1739")
        sale = {"account": self.seen(self.other, card)["account"], "amount": 100, "pin": "1739"}
        self.top_up(self.chain.store("0101"), card, 1000)
        self.cut(self.host)
        self.hq("cards/block", card_no=card)
        self.order(self.other, "sales", "card_blocked", **sale)
        self.assertEqual(self.chain.sql("SELECT 1 FROM trib.entry JOIN trib.card USING (account)"
                                        f" WHERE kind = 103 AND {self.chain.is_card(card)}"), [])
        self.order(self.host, "sales", **sale)
        self.heal(self.host)
        self.sell(self.replace("--release"), card, 1, "card_blocked", pin="1739")
        self.prove("blocked_card_used")

    def test_one_host_cannot_block_the_whole_chain(self):
        last = self.booked_card(self.host, 100)
        self.cut(self.host)
        for card in (*(self.number() for _ in range(204)), last):
            self.call(self.host, "cards/block", 200, card_no=card)
        self.heal(self.host)
        self.hq("cards/link", card_no=last, new_card_no=self.number())
        self.chain.wait_at_rest(self.host)
        self.assertEqual(self.chain.sql("SELECT count(*) FROM trib.card_decision JOIN trib.store USING (store)"
                                        f" WHERE code = '{self.code}'"), [["200"]])
        self.sell(self.host, last, 1, "card_blocked")
        self.prove("too_many_blocks")

    # New cards and PINs

    @pytest.mark.quick
    def test_a_linked_card_pays_in_every_store_and_no_value_moves(self):
        first, second = self.booked_card(self.host, 5000, pin="1739"), self.number()
        ask = {"order_no": "L", "card_no": first, "new_card_no": second}
        self.change(self.host, "link", "pin_required", **ask)
        got = self.change(self.host, "link", pin="1739", **ask)
        self.assertEqual((len(got["account"]["cards"]), got["account"]["available_here"]["principal"]), (2, 5000))
        self.assertEqual((got["replayed"], self.change(self.host, "link", **ask)["replayed"]), (False, True))
        self.sell(self.other, second, 300, pin="1739")
        self.call(self.other, "cards", "card_exists", card_no=second)
        self.hq("cards/link", "card_exists", card_no=self.booked_card(self.host, 1), new_card_no=second)
        self.wait_balance(self.account(second), 4700)
        self.prove()

    @pytest.mark.quick
    def test_replacing_needs_the_pin_the_old_card_or_a_small_balance(self):
        cards = [self.booked_card(self.host, 50001, pin="1739"), *(self.number() for _ in range(4))]
        account = self.account(cards[0])
        self.change(self.other, "replace", "support_needed", card_no=cards[0], new_card_no=cards[1])
        self.change(self.other, "replace", "pin_wrong", account=account, new_card_no=cards[1], pin="0000")
        self.change(self.other, "replace", account=account, new_card_no=cards[1], pin="1739")
        self.change(self.other, "replace", card_no=cards[1], new_card_no=cards[2], old_card_shown=True)
        self.call(self.other, "cards/block", 200, card_no=cards[2])
        self.change(self.other, "replace", "support_needed", card_no=cards[2], new_card_no=cards[3],
                    old_card_shown=True)
        for _ in range(2):
            got = self.hq("cards/replace", account=account, new_card_no=cards[3])
        self.assertEqual(sorted(c["status"] for c in got["cards"]), ["active"] + ["replaced"] * 3)
        self.sell(self.host, cards[3], 1, pin="1739")
        self.change(self.host, "replace", account=account, new_card_no=cards[4])
        self.hq("cards/unblock", "card_blocked", card_no=cards[0])
        for card in cards[:4]:
            self.sell(self.host, card, 1, "card_blocked", pin="1739")
        self.sell(self.host, cards[4], 50000, pin="1739")
        self.prove()

    def test_the_home_drops_the_old_pin(self):
        card = self.booked_card(self.host, 60000, pin="1739")
        self.change(self.other, "pin", "support_needed", card_no=card, new_pin="3957")
        self.change(self.other, "pin", card_no=card, new_pin="3957", pin="1739")
        self.chain.wait_at_rest(self.host)
        self.sell(self.host, card, 1, "pin_wrong", pin="1739")
        self.sell(self.host, card, 1, pin="3957")
        self.hq("cards/pin", card_no=card, new_pin="4068")
        self.chain.wait_at_rest(self.host)
        self.sell(self.host, card, 1, "pin_wrong", pin="3957")
        self.sell(self.host, card, 1, pin="4068")
        self.cut(self.host)
        self.sell(self.host, card, 1, pin="4068")
        self.heal(self.host)
        self.prove()

    def test_a_store_changes_only_so_many_cards_a_day(self):
        card = self.booked_card(self.host, 100)
        for _ in range(200):
            self.change(self.host, "unblock", card_no=card)
        self.change(self.host, "link", "support_needed", card_no=card, new_card_no=self.number())
        self.change(self.other, "link", card_no=card, new_card_no=self.number())

    def test_a_typing_error_in_a_number_of_ours_is_reported_at_once(self):
        cards = [x["card_no"] for x in self.chain.tribctl("card", "make", "--count", "2000")]
        self.assertEqual(len(set(cards)), 2000)
        for position in range(4, 19):
            self.assertEqual(len({card[position] for card in cards}), 10)
        for card in cards:
            self.assertEqual(sum(sum(divmod(int(d) << i % 2, 10)) for i, d in enumerate(card[::-1])) % 10, 0)
        card = cards[0]
        self.call(self.host, "cards", card_no=card)
        for position in range(4, 19):
            typed = card[:position] + str((int(card[position]) + 1) % 10) + card[position + 1:]
            for path in ("cards", "cards/search"):
                self.assertIn("typing", self.call(self.host, path, "bad_value", card_no=typed)["error"]["detail"])
        self.change(self.host, "link", "bad_value", card_no=card, new_card_no=typed)
        self.hq("cards/block", "bad_value", card_no=typed)


@pytest.mark.slow
class DualApproval(HqCase):
    staff = {"he": "support", "zhao": "operations"}

    def test_support_alone_gets_no_second_card_or_pin_for_a_large_balance(self):
        _, account, _ = self.card(paid=50001)
        waiting = [self.expect(202, "he", f"POST cards/{what}", {"account": account, **more, **WHY})["id"]
                   for what, more in (("link", {"new_card_no": "7700880099"}), ("pin", {"new_pin": "2580258025"}))]
        self.assertNotIn("changes", self.expect(200, "he", f"GET accounts/{account}"))
        self.assertNotRegex(str(self.chain.sql("SELECT * FROM trib.proposal")), "7700880099|2580258025")
        for proposal in waiting:
            self.assertEqual(self.expect(200, "zhao", f"POST proposals/{proposal}/approve")["outcome"],
                             {"account": account})
        sale = {"order_no": "S", "card_no": "7700880099", "amount": 1}
        wait_until(lambda: self.chain.till("0101", "POST", "/v1/quotes", sale)[2].get("pin_required"))
        self.assertEqual(self.chain.till("0101", "POST", "/v1/sales", {**sale, "pin": "2580258025"})[0], 201)
