"""A store shows and pays the right amounts when a part of a card's value is elsewhere. Real stores are taken offline,
and each test ends with what the customer has."""

import os
import signal

import pytest

from cards_case import CardsCase
from tills import owner_for


@pytest.mark.slow
class ValueElsewhere(CardsCase):
    def topped_up(self, host, paid):
        """A new card of this test's store, and its top-up at that host."""
        card = self.number()
        self.call(self.host, "cards", card_no=card, **owner_for(paid))
        self.wait_for(self.host)
        top_up = self.top_up(host, card, paid)
        self.chain.wait_at_rest(self.host, self.other)
        return card, top_up

    @pytest.mark.quick
    def test_an_offline_store_refunds_no_top_up_of_which_the_pool_holds_a_part(self):
        card, top_up = self.topped_up(self.host, 300000)
        self.cut(self.host)

        error = self.refund(self.host, top_up, "insufficient_here", card_no=card)["error"]
        self.heal(self.host)

        self.assertIn("未办理退款", error["message"]["zh"])
        self.assertEqual(self.of_card(card), 300000)
        self.assertEqual(self.refund(self.host, top_up, card_no=card)["amount"], 300000)
        self.prove()

    def test_an_offline_store_refunds_a_top_up_that_was_spent_only_there(self):
        card, top_up = self.topped_up(self.host, 9000)
        self.cut(self.host)
        self.sell(self.host, card, 2000)

        refund = self.refund(self.host, top_up, card_no=card)
        self.heal(self.host)

        self.assertEqual((refund["used"], refund["amount"], self.of_card(card)), (2000, 7000, 0))
        self.prove()

    def test_an_offline_holder_delays_only_the_refund_of_the_top_up_that_it_holds(self):
        self.chain.set_quota("refilled", 0, store=self.code)  # so the pool keeps the rest
        card, held = self.topped_up(self.other, 5000)
        self.refund(self.host, self.sell(self.host, card, 1000))  # the home keeps that
        self.chain.wait_at_rest(self.host, self.other)
        self.cut(self.host)
        free = self.top_up(self.other, card, 3000)
        self.chain.wait_at_rest(self.other)
        self.sell(self.other, card, 4500)

        self.refund(self.other, held, "insufficient_here", card_no=card)
        quote = self.call(self.other, "refund-quotes", 200, of={"txn": free["txn"]})
        first = self.refund(self.other, free, card_no=card)
        self.heal(self.host)
        second = self.refund(self.other, held, card_no=card)

        self.assertEqual((quote["amount"], first["amount"], second["amount"]), (2500, 2500, 1000))
        self.wait_balance(self.account(card), 0)
        self.prove()

    def outdated(self):
        """A card with 50100, of which the other store last knew that it had 100."""
        card, _ = self.topped_up(self.host, 1000)
        self.sell(self.other, card, 900)
        self.chain.wait_at_rest(self.host, self.other)
        self.top_up(self.host, card, 50000)
        self.chain.wait_at_rest(self.host, self.other)
        self.assertEqual(self.seen(self.other, card)["balance"]["principal"], 100)
        return card

    @pytest.mark.quick
    def test_an_online_till_sees_what_was_topped_up_elsewhere(self):
        current = {"Cache-Control": ""}

        found, = self.call(self.other, "cards/search", 200, current, card_no=self.outdated())["accounts"]
        _, read = self.ask(self.other, "GET", f"accounts/{self.account(self.outdated())}", headers=current)
        quote = self.call(self.other, "quotes", 200, card_no=self.outdated(), amount=3000)
        top_up = self.top_up(self.other, self.outdated(), 7)

        self.assertEqual([x["balance"]["principal"] for x in (found, read, top_up)], [50100, 50100, 50107])
        self.assertTrue(quote["approvable"])

    def test_a_look_up_and_a_top_up_succeed_while_hq_does_not_answer(self):
        card, hq = self.outdated(), self.chain.process("hq").pid
        os.kill(hq, signal.SIGSTOP)
        self.addCleanup(os.kill, hq, signal.SIGCONT)

        top_up = self.top_up(self.other, card, 7)
        found, = self.call(self.other, "cards/search", 200, {"Cache-Control": ""}, card_no=card)["accounts"]
        os.kill(hq, signal.SIGCONT)
        self.chain.wait_at_rest(self.host, self.other)

        self.assertEqual([x["balance"]["principal"] for x in (top_up, found)], [107, 107])
        self.assertEqual(self.of_card(card), 50107)

    def test_the_home_knows_of_a_top_up_elsewhere_without_asking(self):
        card, _ = self.topped_up(self.other, 5000)
        self.cut(self.host)

        top_up = self.top_up(self.host, card, 7)
        self.heal(self.host)

        self.assertEqual(top_up["balance"]["principal"], 5007)
