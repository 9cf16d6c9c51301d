"""Blocking, replacing and linking cards, and new PINs: from head office, and from a manager's lane."""

import json

from cards_case import CardsCase
from harness import wait_until
from hq_case import WHY, OfficeCase


class Blocks(CardsCase):

    def test_holders_are_told_and_all_others_ask(self):
        card, stranger = self.booked_card(self.box, 5000), self.chain.store("0101")
        self.assertEqual(self.seen(self.other, card)["status"], "active")
        got = self.office("cards/block", card_no=card)
        self.assertEqual(([c["status"] for c in got["cards"]], got["changes"][0]["reason"]), (["blocked"], "a test"))
        self.assertEqual(got["status"], "blocked")
        self.told(self.box)
        self.cut(self.box)
        for box in (self.box, self.other, stranger):
            self.sell(box, card, 100, "card_blocked")
            self.top_up(box, card, 100, "card_blocked")
        self.order(self.box, "sales", "card_blocked", account=got["account"], amount=100, pin="1234")
        self.assertEqual(self.call(self.box, "quotes", 200, card_no=card, amount=1)["why"], "card_blocked")
        self.assertEqual(self.seen(self.box, card)["status"], "blocked")
        self.heal(self.box)
        self.office("cards/unblock", account=got["account"])
        for box in (self.box, self.other, stranger):
            self.sell(box, card, 100)
        self.prove()
        self.assert_noticed("card_state", "state = state + 1 WHERE no > 0", "state = state - 1 WHERE no > 0")

    def test_only_the_blocked_card_s_sale_in_a_cut_off_shop_is_an_exception(self):
        first, second = self.booked_card(self.box, 5000), self.number()
        self.change(self.box, "link", card_no=first, new_card_no=second)
        self.cut(self.box)
        self.office("cards/block", "missing_field", account=self.account(first))
        self.office("cards/block", account=self.account(first), card_last4=second[-4:])
        self.sell(self.box, first, 100)
        self.sell(self.box, second, 700)
        self.heal(self.box)
        self.told(self.box)
        self.sell(self.box, second, 1, "card_blocked")
        self.sell(self.box, first, 1)
        self.prove("blocked_card_used")
        self.assertEqual(json.loads(self.exceptions()[0][1])["amount"], 700)

    def test_a_cut_off_shop_can_only_block(self):
        own, foreign = self.booked_card(self.box, 5000), self.booked_card(self.other, 5000)
        self.cut(self.box)
        self.call(self.box, "cards/block", 200, account=self.account(own))
        self.assertIsNone(self.call(self.box, "cards/block", 200, card_no=foreign)["account"])
        self.sell(self.box, own, 100, "card_blocked")
        self.change(self.box, "unblock", "hq_unreachable", card_no=own)
        self.change(self.box, "replace", "hq_unreachable", card_no=own, new_card_no=self.number())
        self.heal(self.box)
        self.told(self.box, self.other)
        for box, card in ((self.box, own), (self.other, own), (self.other, foreign)):
            self.sell(box, card, 100, "card_blocked")
        self.change(self.other, "unblock", card_no=own)
        self.sell(self.box, own, 100)
        self.call(self.box, "cards/block", 200, card_no=own)
        self.change(self.box, "unblock", card_no=own)  # it may overtake the block
        self.told(self.box)
        self.sell(self.box, own, 100)
        self.prove()

    def test_a_shop_whose_value_the_books_did_not_know_is_told(self):
        card = self.booked_card(self.other, 100)
        self.seen(self.box, card)
        self.cut(self.box)
        self.top_up(self.box, card, 5000)
        self.office("cards/block", card_no=card)
        self.heal(self.box)
        wait_until(lambda: self.seen(self.box, card)["status"] == "blocked")
        self.prove()

    def test_an_account_without_an_active_card_gets_nothing_by_its_id(self):
        card = self.booked_card(self.box, 5000, pin="1234")
        sale = {"account": self.seen(self.other, card)["account"], "amount": 100, "pin": "1234"}
        self.top_up(self.chain.store("0101"), card, 1000)
        self.cut(self.box)
        self.office("cards/block", card_no=card)
        self.order(self.other, "sales", "card_blocked", **sale)
        self.assertEqual(self.chain.sql("SELECT 1 FROM trib.entry JOIN trib.card USING (account)"
                                        f" WHERE kind = 103 AND card_no = '{card}'"), [])
        self.order(self.box, "sales", **sale)
        self.heal(self.box)
        self.sell(self.replace("--release"), card, 1, "card_blocked", pin="1234")
        self.prove("blocked_card_used")

    def test_one_box_cannot_block_the_whole_chain(self):
        last = self.booked_card(self.box, 100)
        self.cut(self.box)
        for card in (*(self.number() for _ in range(204)), last):
            self.call(self.box, "cards/block", 200, card_no=card)
        self.heal(self.box)
        self.office("cards/link", card_no=last, new_card_no=self.number())
        self.told(self.box)
        self.assertEqual(self.chain.sql("SELECT count(*) FROM trib.card_decision JOIN trib.store USING (store)"
                                        f" WHERE code = '{self.code}'"), [["200"]])
        self.sell(self.box, last, 1, "card_blocked")
        self.prove("too_many_blocks")


class NewCards(CardsCase):

    def test_a_linked_card_pays_in_every_shop_and_no_value_moves(self):
        first, second = self.booked_card(self.box, 5000, pin="1234"), self.number()
        ask = {"order_no": "L", "card_no": first, "new_card_no": second}
        self.change(self.box, "link", "pin_required", **ask)
        got = self.change(self.box, "link", pin="1234", **ask)
        self.assertEqual((len(got["account"]["cards"]), got["account"]["available_here"]["principal"]), (2, 5000))
        self.assertEqual((got["replayed"], self.change(self.box, "link", **ask)["replayed"]), (False, True))
        self.sell(self.other, second, 300, pin="1234")
        self.call(self.other, "cards", "card_exists", card_no=second)
        self.office("cards/link", "card_exists", card_no=self.booked_card(self.box, 1), new_card_no=second)
        self.wait_balance(self.account(second), 4700)
        self.prove()

    def test_replacing_needs_the_pin_the_old_card_or_a_small_balance(self):
        cards = [self.booked_card(self.box, 50001, pin="1234"), *(self.number() for _ in range(4))]
        account = self.account(cards[0])
        self.change(self.other, "replace", "support_needed", card_no=cards[0], new_card_no=cards[1])
        self.change(self.other, "replace", "pin_wrong", account=account, new_card_no=cards[1], pin="0000")
        self.change(self.other, "replace", account=account, new_card_no=cards[1], pin="1234")
        self.change(self.other, "replace", card_no=cards[1], new_card_no=cards[2], old_card_shown=True)
        self.call(self.other, "cards/block", 200, card_no=cards[2])
        self.change(self.other, "replace", "support_needed", card_no=cards[2], new_card_no=cards[3],
                    old_card_shown=True)
        for _ in range(2):
            got = self.office("cards/replace", account=account, new_card_no=cards[3])
        self.assertEqual(sorted(c["status"] for c in got["cards"]), ["active"] + ["replaced"] * 3)
        self.sell(self.box, cards[3], 1, pin="1234")
        self.change(self.box, "replace", account=account, new_card_no=cards[4])
        self.office("cards/unblock", "card_blocked", card_no=cards[0])
        for card in cards[:4]:
            self.sell(self.box, card, 1, "card_blocked", pin="1234")
        self.sell(self.box, cards[4], 50000, pin="1234")
        self.prove()

    def test_the_home_drops_the_old_pin(self):
        card = self.booked_card(self.box, 60000, pin="1234")
        self.change(self.other, "pin", "support_needed", card_no=card, new_pin="2222")
        self.change(self.other, "pin", card_no=card, new_pin="2222", pin="1234")
        self.told(self.box)
        self.sell(self.box, card, 1, "pin_wrong", pin="1234")
        self.sell(self.box, card, 1, pin="2222")
        self.office("cards/pin", card_no=card, new_pin="3333")
        self.told(self.box)
        self.sell(self.box, card, 1, "pin_wrong", pin="2222")
        self.sell(self.box, card, 1, pin="3333")
        self.cut(self.box)
        self.sell(self.box, card, 1, pin="3333")
        self.heal(self.box)
        self.prove()

    def test_a_shop_changes_only_so_many_cards_a_day(self):
        card = self.booked_card(self.box, 100)
        for _ in range(200):
            self.change(self.box, "unblock", card_no=card)
        self.change(self.box, "link", "support_needed", card_no=card, new_card_no=self.number())
        self.change(self.other, "link", card_no=card, new_card_no=self.number())

    def test_a_typing_error_in_a_number_of_ours_is_told_at_once(self):
        cards = [x["card_no"] for x in self.chain.tribctl("card", "make", "--count", "2000")]
        self.assertEqual(len(set(cards)), 2000)
        for place in range(4, 19):
            self.assertEqual(len({card[place] for card in cards}), 10)
        for card in cards:
            self.assertEqual(sum(sum(divmod(int(d) << i % 2, 10)) for i, d in enumerate(card[::-1])) % 10, 0)
        card = cards[0]
        self.call(self.box, "cards", card_no=card)
        for place in range(4, 19):
            typed = card[:place] + str((int(card[place]) + 1) % 10) + card[place + 1:]
            for path in ("cards", "cards/search"):
                self.assertIn("typing", self.call(self.box, path, "bad_value", card_no=typed)["error"]["detail"])
        self.change(self.box, "link", "bad_value", card_no=card, new_card_no=typed)
        self.office("cards/block", "bad_value", card_no=typed)


class TwoPeople(OfficeCase):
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
