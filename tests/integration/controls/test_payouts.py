"""Nobody turns a customer's balance into cash alone (IC1 to IC3).

A cashier's lane and a manager's lane send refunds and cancels, first to a store alone, and then in a chain."""

import json
import unittest

import pytest

from cards_case import CardsCase
from clock_host import HAS_FAKETIME, ClockHost
from harness import http, wait_until
from till_case import TillCase
from tills import Card, Lane

PIN, WRONG = "482913", "000000"


class OneStore(TillCase):
    """`self.lane` and `self.colleague` are cashiers' lanes."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.colleague = cls.lanes[1]
        cls.manager = Lane(cls.store.url, cls.store.token)
        cls.addClassCleanup(cls.manager.close)

    def block(self, card):
        self.assertEqual(self.manager.post("/v1/cards/block", {"card_no": card.no}).status, 200)

    def store_credit(self, card, amount):
        """A sale in cash, and its refund onto the card."""
        sale = card.sell_for("cash", amount)
        return sale, card.refund(sale, to="stored_value")


class Refunds(OneStore):
    """IC1."""

    def test_a_cashier_pays_out_none_of_ten_cards_with_pins(self):
        cards = [Card(self.lane, f"ten-{n}", PIN) for n in range(10)]
        top_ups = [card.top_up(99900) for card in cards]
        self.block(cards[0])

        with self.unchanged(*cards):
            for card, top_up in zip(cards, top_ups):
                bare = {"order_no": card.order_no(), "of": {"txn": top_up["txn"]}}
                self.assert_error(self.lane.post("/v1/refunds", bare), 403, "forbidden")
                self.assert_error(self.cancel(top_up["order_no"], "top_up", lane=self.colleague), 403, "forbidden")
                self.assert_error(self.manager.post("/v1/refunds", {**bare, "card_no": card.no}), 422,
                                  "card_blocked" if card is cards[0] else "pin_required")

    def test_only_a_manager_s_lane_pays_back_and_the_refused_order_is_not_used_up(self):
        card = self.card(pin=PIN)
        for of in (card.top_up(1000), self.store_credit(card, 1000)[1]):
            body = card.refund_of(of)

            with self.unchanged(card):
                refused = self.lane.post("/v1/refunds", body, body["order_no"])
                self.assert_error(self.lane.post("/v1/refunds", {**body, "pin": WRONG}), 403, "forbidden")
            paid = self.manager.post("/v1/refunds", body, body["order_no"])

            self.assert_error(refused, 403, "forbidden", retryable=False)
            self.assertIn("manager's till", refused.error["message"]["en"])
            self.assertIn("店长", refused.error["message"]["zh"])
            self.assertEqual(paid.body["paid_out"], [{"tender": "cash", "amount": 1000}])

    def test_it_needs_the_card_that_got_the_money(self):
        card, other = self.card(), Card(self.lane, "somebody-else", PIN)
        body = {"order_no": card.order_no(), "of": {"txn": card.top_up(1000)["txn"]}}

        with self.unchanged(card):
            for proof, status, code, param in (({}, 400, "missing_field", "card_no"),
                                               ({"card_no": other.no, "pin": PIN}, 400, "bad_value", "card_no"),
                                               ({"card_no": "nobody"}, 400, "bad_value", "card_no"),
                                               ({"account": other.account, "pin": PIN}, 400, "bad_value", "account"),
                                               ({"account": card.account}, 422, "pin_not_set", None)):
                self.assert_error(self.manager.post("/v1/refunds", {**body, **proof}), status, code, param=param)

    def test_the_account_and_its_pin_stand_for_the_card(self):
        card = self.card(pin=PIN)
        body = {"order_no": card.order_no(), "of": {"txn": card.top_up(1000)["txn"]}, "account": card.account}

        self.assert_error(self.manager.post("/v1/refunds", body), 422, "pin_required")
        self.assertEqual(self.manager.post("/v1/refunds", {**body, "pin": PIN}).body["amount"], 1000)

    def test_wrong_pins_of_refunds_and_sales_count_together(self):
        card = self.card(pin=PIN)
        refund = card.refund_of(card.top_up(1000))
        guesses = [("/v1/refunds", refund), ("/v1/sales", card.sale_of(1))] * 2 + [("/v1/refunds", refund)]

        left = [self.manager.post(path, {**body, "pin": WRONG}).error["tries_left"] for path, body in guesses]

        self.assertEqual(left, [4, 3, 2, 1, 0])
        self.assert_error(self.manager.post("/v1/refunds", refund), 422, "pin_locked")
        self.assertEqual(card.held()[0], 1000)

    def test_a_blocked_card_pays_nothing_out_but_gets_its_goods_refunded(self):
        card = self.card(pin=PIN)
        body, sale = card.refund_of(card.top_up(1000)), card.sell(300)
        by_account = {"order_no": "by-account", "of": body["of"], "account": card.account, "pin": PIN}
        self.block(card)

        for refund in (body, by_account):
            self.assert_error(self.manager.post("/v1/refunds", refund), 422, "card_blocked")
        self.assertEqual(card.refund(sale)["balance"]["principal"], 1000)

    def test_a_repeat_is_replayed_with_or_without_the_card(self):
        """So is a refund that an earlier version answered, whose request had no card."""
        card = self.card(pin=PIN)
        body = card.refund_of(card.top_up(1000))
        first = self.manager.post("/v1/refunds", body)

        again = self.lane.post("/v1/refunds", {"order_no": body["order_no"], "of": body["of"]})

        self.assertEqual((again.is_replay, again.stored), (True, first.stored))

    def test_a_cashier_cannot_turn_store_credit_into_cash_by_cancelling_it(self):
        card = self.card()
        (sale, credit), untouched = self.store_credit(card, 1000), card.sell_for("cash", 50)
        self.cancelled(credit["order_no"], "refund")

        with self.unchanged(card):
            self.assert_error(self.lane.post("/v1/refunds", card.refund_of(sale)), 403, "forbidden")
            self.assert_error(self.cancel(sale["order_no"], "sale"), 403, "forbidden")

        self.assertEqual(card.refund(untouched)["paid_out"], [{"tender": "cash", "amount": 50}])
        self.assertEqual(card.refund(sale, 400, to="stored_value")["restored"]["principal"], 400)
        self.assertEqual(self.manager.post("/v1/refunds", card.refund_of(sale)).body["amount"], 600)


class Cancels(OneStore):
    """IC3."""

    def test_the_top_up_stands_after_another_cashier_s_cancel(self):
        card = self.card()
        body = card.top_up_of(1000)
        card.done("/v1/top-ups", body)

        with self.unchanged(card):
            refused = self.cancel(body["order_no"], "top_up", "same key", self.colleague)

        self.assert_error(refused, 403, "forbidden", retryable=False)
        self.assertEqual(self.orders(body["order_no"]), {"top_up": ("done", True, None)})
        self.assertTrue(self.lane.post("/v1/top-ups", body).is_replay)
        done = self.cancel(body["order_no"], "top_up", "same key", self.manager, card_no=card.no)
        self.assertTrue(done.body["reversed"])

    def test_a_manager_cancels_another_lane_s_top_up_only_with_the_customer(self):
        card, own = self.card(pin=PIN), Card(self.lane, "the-manager-s")
        order = card.top_up(1000)["order_no"]

        refused = [self.cancel(order, "top_up", lane=self.manager, **proof) for proof in (
            {}, {"card_no": own.no}, {"account": card.account}, {"card_no": card.no, "pin": WRONG})]
        before = self.orders(order), card.held()[0]
        paid = self.cancel(order, "top_up", lane=self.manager, account=card.account, pin=PIN)

        self.assertEqual([one.code for one in refused], ["missing_field", "bad_value", "pin_required", "pin_wrong"])
        self.assertIn("stands", refused[0].error["message"]["en"])
        self.assertEqual(before, ({"top_up": ("done", True, None)}, 1000))
        self.assertEqual((paid.body["paid_out"], card.held()[0]), ([{"tender": "cash", "amount": 1000}], 0))
        self.assertTrue(self.cancel(order, "top_up").is_replay)

    def test_another_lane_s_store_credit_is_cancelled_only_with_the_customer(self):
        card, own = self.card(pin=PIN), Card(self.lane, "the-manager-s-second")
        order = self.store_credit(card, 1000)[1]["order_no"]

        refused = [self.cancel(order, "refund", lane=self.manager, **proof).code for proof in (
            {}, {"card_no": own.no}, {"card_no": card.no}, {"card_no": card.no, "pin": WRONG})]
        before = card.held()[0]
        self.cancel(order, "refund", lane=self.colleague, card_no=card.no, pin=PIN)

        self.assertEqual(refused, ["missing_field", "bad_value", "pin_required", "pin_wrong"])
        self.assertEqual((before, card.held()[0]), (1000, 0))

    def test_any_lane_bars_a_top_up_that_has_not_arrived(self):
        card = self.card()
        body = card.top_up_of(1000)

        self.assertEqual(self.cancel(body["order_no"], "top_up", lane=self.colleague).status, 200)

        self.assert_error(self.lane.post("/v1/top-ups", body), 409, "order_cancelled")

    def test_no_cancel_takes_value_from_a_blocked_card(self):
        card = self.card(500)
        sale = card.sell(200)
        orders = [(card.refund(card.sell(100)), "refund"), (self.store_credit(card, 70)[1], "refund"),
                  (card.top_up(1000), "top_up")]
        self.block(card)

        with self.unchanged(card):
            for order, verb in orders:
                for lane in (self.lane, self.manager):
                    self.assert_error(self.cancel(order["order_no"], verb, lane=lane), 422, "card_blocked")
                self.assertEqual(self.cancel(order["order_no"], verb, card_no="another").code, "bad_value")
                self.assertEqual(self.orders(order["order_no"]), {verb: ("done", True, None)})
        self.assertTrue(self.cancel(sale["order_no"], "sale", lane=self.colleague).body["reversed"])


@unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
class TenMinutes(unittest.TestCase):
    """IC3: a cashier's lane has made a top-up, and then the host's clock moves."""

    def setUp(self):
        self.store = ClockHost()
        self.addCleanup(self.store.close)
        self.token = self.store.pair(2)
        self.call("cards", card_no="1")
        self.top_up("T1")

    def call(self, path, **body):
        return http(f"{self.store.url}/v1/{path}", "POST", self.token, body)[0]

    def top_up(self, order_no):
        self.assertEqual(self.call("top-ups", order_no=order_no, card_no="1", paid=100, tender="cash"), 201)

    def cancel(self, order_no):
        return self.call(f"orders/{order_no}/cancel", verb="top_up")

    def restart(self, clock):
        self.store.stop()
        self.store.set_clock(clock)
        self.store.start()

    def test_its_own_lane_cancels_it_after_nine_minutes_and_a_restart(self):
        self.restart("+540")

        self.assertEqual(self.cancel("T1"), 200)

    def test_after_ten_minutes_only_a_manager_does_and_only_with_the_card(self):
        self.store.till("POST", "/v1/top-ups", {"order_no": "own", "card_no": "1", "paid": 100, "tender": "cash"})
        self.store.set_clock("+601")

        self.assertEqual(self.cancel("T1"), 403)
        for order in ("T1", "own"):
            self.assertEqual([self.store.till("POST", f"/v1/orders/{order}/cancel", {"verb": "top_up", **proof})[0]
                              for proof in ({}, {"card_no": "1"})], [400, 200])

    def test_a_clock_that_goes_back_gives_no_more_time(self):
        self.store.set_clock("+7200")
        self.top_up("T2")
        self.store.set_clock("+0")

        self.assertEqual(self.cancel("T2"), 403)

    def test_an_untrusted_clock_knows_only_the_age_of_top_ups_since_the_start(self):
        self.restart("-3600")
        self.top_up("T2")

        self.assertEqual((self.cancel("T1"), self.cancel("T2")), (403, 200))


@pytest.mark.slow
class InAChain(CardsCase):
    """`self.host` and `self.other` are managers' lanes of two stores."""

    def test_only_a_manager_pays_out_another_store_s_sale(self):
        """IC2."""
        card, cashier = self.booked_card(self.other, 1000), self.cashier(self.host)
        by_card = self.sell(self.other, card, 300)
        in_cash = self.sell(self.other, card, 500, tenders=[{"type": "cash", "amount": 500}])
        self.wait_for(self.other)

        self.refund(cashier, in_cash, "forbidden")

        self.refund(cashier, by_card)
        self.refund(cashier, in_cash, amount=100, to="stored_value")
        self.assertEqual(self.refund(self.host, in_cash)["paid_out"], [{"tender": "cash", "amount": 400}])
        self.prove()

    def test_hq_checks_the_pin_of_another_store_s_card(self):
        card = self.booked_card(self.other, 1, pin=PIN)
        top_up = self.top_up(self.host, card, 1000)
        self.wait_for(self.host)

        wrong = self.refund(self.host, top_up, "pin_wrong", card_no=card, pin=WRONG)
        paid = self.refund(self.host, top_up, card_no=card, pin=PIN)

        self.assertEqual((wrong["error"]["tries_left"], paid["amount"]), (4, 1000))
        self.prove()

    def test_a_cancel_s_pin_is_checked_by_the_home_or_by_hq(self):
        cashier = self.cashier(self.host)
        for home in (self.host, self.other):
            card = self.booked_card(home, 1, pin=PIN)
            sale = self.sell(cashier, card, 1000, tenders=[{"type": "cash", "amount": 1000}])
            orders = {"top_up": self.top_up(cashier, card, 1000),
                      "refund": self.refund(cashier, sale, to="stored_value")}
            for verb, order in orders.items():
                path = f"orders/{order['order_no']}/cancel"
                self.wait_for(self.host)

                wrong = self.call(self.host, path, "pin_wrong", verb=verb, card_no=card, pin=WRONG)
                paid = self.call(self.host, path, 200, verb=verb, card_no=card, pin=PIN)

                self.assertEqual((wrong["error"]["tries_left"], paid["amount"]), (4, 1000))
        self.prove()

    def test_the_right_pin_of_a_refund_ends_the_chain_s_count(self):
        card = self.booked_card(self.host, 1000, pin=PIN)
        top_up = self.top_up(self.host, card, 10)
        self.refund(self.host, top_up, "pin_wrong", card_no=card, pin=WRONG)

        self.refund(self.host, top_up, card_no=card, pin=PIN)
        self.wait_for(self.host)

        self.assertEqual(self.sell(self.other, card, 1, "pin_wrong", pin=WRONG)["error"]["tries_left"], 4)

    def test_the_new_card_pays_out_what_was_put_onto_the_lost_one(self):
        lost, new = self.booked_card(self.host, 1), self.number()
        top_ups = [self.top_up(self.host, lost, 100) for _ in range(2)]
        self.change(self.host, "replace", card_no=lost, new_card_no=new, old_card_shown=True)

        self.refund(self.host, top_ups[0], "card_blocked", card_no=lost)
        self.refund(self.host, top_ups[0], card_no=new)
        self.call(self.host, f"orders/{top_ups[1]['order_no']}/cancel", 200, verb="top_up")
        self.prove()

    def test_a_payout_before_the_block_arrives_opens_an_exception(self):
        card = self.booked_card(self.host, 1)
        top_up = self.top_up(self.host, card, 700)
        self.cut(self.host)
        self.hq("cards/block", account=self.account(card))

        self.refund(self.host, top_up, card_no=card)
        self.heal(self.host)

        self.prove("blocked_card_used")
        self.assertEqual(json.loads(self.exceptions()[0][1])["amount"], 700)

    def test_on_a_new_host_the_same_lane_number_cancels_no_earlier_top_up(self):
        card = self.card(self.host, 1)
        path = f"orders/{self.top_up(self.cashier(self.host), card, 700)['order_no']}/cancel"
        self.wait_for(self.host)
        self.chain.kill(self.host)
        new = self.replace("--release")
        wait_until(lambda: self.chain.health(new)["history"] == "complete")

        self.call(self.cashier(new), path, "forbidden", verb="top_up")
