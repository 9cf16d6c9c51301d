"""One account can be used in every store: cases H0 to H6, and more in a chain, through the tills' API.

There is one chain of ten stores in two regions, and every test has cards of its own. The last test
proves the books of all of them.
"""

import json
import os
import threading
import unittest

import pytest

from harness import Chain, wait_until
from tills import Card, Lane

HOME, AWAY = "0101", "0201"  # in two regions
STORM_CARDS = 1000
STORM_LANES = 16


@pytest.mark.without_refills("it asserts who holds the value after each want")
class Holdings(unittest.TestCase):
    """Wants, grants, recalls, returns and refund tokens."""

    @classmethod
    def setUpClass(cls):
        cls.chain = Chain(stores=10, regions=2)
        cls.chain.__enter__()
        cls.addClassCleanup(cls.chain.__exit__, None, None, None)
        cls.chain.lift_limit()
        cls.lanes = {}
        cls.publish(flow=2000, bonus=10000)

    @classmethod
    def lane(cls, code, fresh=False):
        """A till of the store; a fresh one has a connection of its own."""
        store = cls.chain.store(code)
        if not fresh and code in cls.lanes:
            return cls.lanes[code]
        lane = Lane(store["url"], store["token"])
        cls.addClassCleanup(lane.close)
        if not fresh:
            cls.lanes[code] = lane
        return lane

    @classmethod
    def publish(cls, flow, bonus):
        """Publish rules, and wait until every store runs them. Accounts of the type `flow` keep
        `flow` in the store, and a top-up of 50000 gives a bonus of `bonus`."""
        kind = {"consumption": "pro_rata", "clawback": "debt"}
        rules = {"name": f"flow {flow}",
                 "points": [{"id": "points", "points": 1, "per": 100}],
                 "top_ups": [{"id": "bonus", "steps": [{"paid": 50000, "bonus": bonus}]}],
                 "account_types": [{"name": "default", **kind},
                                   {"name": "flow", "offline_keep": flow, **kind}]}
        path = os.path.join(cls.chain.dir, "holdings.json")
        with open(path, "w", encoding="ascii") as f:
            json.dump(rules, f)
        cls.chain.publish_rules(path)
        cls.chain.wait_at_rest()

    def card(self, paid=0, account_type=None, at=HOME, name=""):
        """A card of this test, with that much on it."""
        card = Card(self.lane(at), f"{self._testMethodName[5:35]}-{name}", account_type=account_type)
        if paid:
            card.top_up(paid)
        return card

    def held(self, card):
        """{node: principal + bonus}, as in HQ's books."""
        return {node: int(sum_) for node, sum_ in self.chain.sql(
            "SELECT node, sum(principal + bonus) FROM book.holding JOIN book.card USING (account)"
            f" WHERE unit = 'value' AND {self.chain.is_card(card.no)} GROUP BY node") if int(sum_)}

    def wait_held(self, card, **want):
        """Wait until the books have these holdings; the nodes are named n0101 and so on, and hq."""
        names = {("HQ" if name == "hq" else name[1:]): sum_ for name, sum_ in want.items()}
        wait_until(lambda: self.held(card) == names, 30, f"holdings {names}")

    def sale(self, code, card, amount, key=None, **more):
        """Try a sale at a store that may not know the card; returns the answer."""
        body = {"order_no": card.order_no(), "card_no": card.no, "amount": amount, **more}
        return self.lane(code).post("/v1/sales", body, key)

    def assert_refused(self, answer, code, **facts):
        """The answer must be a refusal with this code and these fields."""
        self.assertEqual((answer.status, answer.code), (422, code), answer)
        self.assertEqual({name: answer.error[name] for name in facts}, facts)

    def cut(self, *codes):
        """Cut stores off until the test ends, and wait until they and their relays know."""
        for code in codes:
            store = self.chain.store(code)
            self.addCleanup(self.heal, code)
            self.chain.cut(store, "reset")
        for code in codes:
            wait_until(lambda c=code: not self.chain.is_online(self.chain.store(c)), 40,
                       f"{code} offline")

    def heal(self, *codes):
        """Reconnect the links, and wait until the stores are online."""
        for code in codes:
            self.chain.heal(self.chain.store(code))
        for code in codes:
            wait_until(lambda c=code: self.chain.is_online(self.chain.store(c)), 40,
                       f"{code} online")

    # Cases

    def test_H0_twelve_grants_keep_the_lot_s_own_ratio(self):
        card = self.card(50000, "flow")
        self.wait_held(card, n0101=2000, hq=58000)
        taken = [self.sale(AWAY, card, 1000).body["paid_from"] for _ in range(12)]
        self.assertEqual(sum(t["principal"] for t in taken), 10000)
        self.assertEqual(sum(t["bonus"] for t in taken), 2000)

    def test_H1_H2_the_rest_goes_to_hq_and_is_spent_anywhere(self):
        card = self.card(10000, "flow")
        self.wait_held(card, n0101=2000, hq=8000)
        self.assertEqual(card.now()["balance"]["principal"], 10000)
        self.assertEqual(card.now()["available_here"]["principal"], 2000)
        answer = self.sale(AWAY, card, 5000)
        self.assertEqual(answer.status, 201, answer)
        self.assertEqual(answer.body["balance"]["principal"], 5000)
        self.wait_held(card, n0101=2000, hq=3000)
        wait_until(lambda: card.now()["balance"]["principal"] == 5000, 30, "the home hears of it")

    def pay_back_what_was_used_elsewhere(self, cause, paid_out, back):
        """A top-up at home, goods for 20000 in another store, and then both are refunded."""
        card = Card(self.lane(HOME), f"used-away-{cause}")
        top_up = card.top_up(50000)
        sale = self.sale(AWAY, card, 20000).body
        self.chain.wait_booked()
        refund = card.refund(top_up, cause=cause)
        self.assertEqual((refund["used"], refund["amount"]), (20000, paid_out))
        self.chain.wait_booked()
        goods = self.lane(AWAY).post("/v1/refunds", card.refund_of(sale))
        self.assertEqual(goods.body["restored"], {"principal": back, "bonus": 0, "points": 0})
        self.wait_held(card, hq=back)  # it goes there from where it is not at home
        again = card.refund(top_up)
        self.assertEqual((again["amount"], again["rest"]), (back, 50000 - paid_out - back))
        self.chain.wait_booked()
        self.assertEqual(self.held(card), {})

    def test_goods_of_another_store_come_off_what_the_customer_paid(self):
        self.pay_back_what_was_used_elsewhere("customer", 30000, 20000)

    def test_the_merchant_pays_back_what_was_not_used_in_any_store(self):
        self.pay_back_what_was_used_elsewhere("merchant", 33334, 16666)

    def test_H3_H4_a_store_that_is_offline_is_named_and_the_order_done_later(self):
        card = self.card(10000)
        self.chain.wait_booked()
        self.cut(HOME)
        body = {"order_no": card.order_no(), "card_no": card.no, "amount": 5000}
        till = self.lane(AWAY)
        refused = till.post("/v1/sales", body, "first")
        self.assert_refused(refused, "insufficient_here", total=10000, available_here=0)
        self.assertEqual([(h["store"], h["amount"]) for h in refused.error["held_elsewhere"]],
                         [(HOME, 10000)])
        self.assertIn("offline_since", refused.error["held_elsewhere"][0])
        refused = self.sale(HOME, card, 10001)
        self.assert_refused(refused, "insufficient_here", total=10000, available_here=10000,
                            held_elsewhere=[])
        self.assertEqual(refused.error["message"]["en"], "The balance known here is too small; "
                         "HQ cannot be asked now.")
        self.heal(HOME)
        again = till.post("/v1/sales", body, "first")
        self.assertTrue(again.is_replay)
        self.assertEqual(again.code, "insufficient_here")
        done = till.post("/v1/sales", body, "second")
        self.assertEqual(done.status, 201, done)
        self.assertFalse(done.is_replay)
        repeated = till.post("/v1/sales", body, "third")
        self.assertEqual((repeated.status, repeated.is_replay), (201, True))
        self.assertEqual(repeated.body["txn"], done.body["txn"])

    @pytest.mark.slow
    def test_what_an_offline_home_took_in_may_be_there(self):
        card = self.card()
        self.chain.wait_booked()
        self.cut(HOME)
        card.top_up(5000)

        def refused():
            answer = self.sale(AWAY, card, 3000)
            self.assertEqual(answer.status, 422, answer)
            return answer.code == "insufficient_here" and answer

        answer = wait_until(refused, 60, "HQ misses the card's home, which")
        self.assertEqual([h["store"] for h in answer.error["held_elsewhere"]], [HOME])
        self.assertIn("offline_since", answer.error["held_elsewhere"][0])
        self.heal(HOME)
        self.assertEqual(self.sale(AWAY, card, 3000).status, 201)

    def test_a_region_without_hq_knows_who_has_a_card_s_money(self):
        card = self.card(5000)
        self.chain.wait_booked()
        relay = self.chain.relay(1)
        self.addCleanup(self.chain.heal, relay)
        self.chain.cut(relay, "reset")

        def refused():
            answer = self.sale("0104", card, 3000)  # a store that never saw it
            return answer.code == "insufficient_here" and answer

        def top_up(card_no):
            error = self.lane("0104").post("/v1/top-ups", {
                "order_no": card.order_no(), "card_no": card_no, "paid": 1, "tender": "cash"}).error
            return error["code"], error["message"]["en"]

        answer = wait_until(refused, 60, "the relay misses HQ, which")
        self.assertEqual(answer.error["held_elsewhere"], [{"store": HOME, "amount": 5000}])
        self.assertEqual(top_up(card.no),
                         ("unknown_card", "This store does not know the card; HQ cannot be asked now."))
        self.chain.heal(relay)
        wait_until(lambda: self.sale("0104", card, 3000).status == 201, 60,
                   "HQ is there again, which")
        wait_until(lambda: top_up("nobody") == ("unknown_card", "There is no such card."), 60,
                   "HQ confirms in time that a card does not exist, which")

    def test_H5_cut_from_each_other_each_spends_what_it_holds(self):
        card = self.card(10000, "flow")
        self.wait_held(card, n0101=2000, hq=8000)
        self.assertEqual(self.lane(AWAY).get(f"/v1/accounts/{card.account}").status, 200)
        self.cut(HOME, AWAY)
        self.assertEqual(self.sale(HOME, card, 2000).status, 201)
        self.assertEqual(self.sale(HOME, card, 1).status, 422)
        self.assert_refused(self.sale(AWAY, card, 1), "insufficient_here", available_here=0)

    def test_H6_a_grant_reaches_a_store_that_died_once(self):
        card = self.card(10000, "flow")
        self.wait_held(card, n0101=2000, hq=8000)
        store = self.chain.store("0204")
        self.chain.kill(store)
        os.environ["TRIB_FAULT"] = "store.down_before_commit:1"
        try:
            self.chain.start(store)
        finally:
            del os.environ["TRIB_FAULT"]
        wait_until(lambda: self.chain.is_online(store), 30, "0204 is online, which")
        with self.assertRaises(OSError):
            self.lane("0204", fresh=True).post("/v1/sales", {
                "order_no": "killed", "card_no": card.no, "amount": 3000})
        sums = self.chain.sql("SELECT sum(principal) FROM trib.transit JOIN book.card USING (account)"
                              f" WHERE {self.chain.is_card(card.no)}")
        self.assertEqual(sums, [["3000"]])
        self.assertEqual(self.held(card), {HOME: 2000, "HQ": 5000})
        self.chain.start(store)
        self.wait_held(card, n0101=2000, hq=8000)  # no order waits for it, so the store returns it
        answer = self.lane("0204", fresh=True).post("/v1/sales", {
            "order_no": "killed", "card_no": card.no, "amount": 3000})
        self.assertEqual((answer.status, answer.is_replay), (201, False), answer)

    # The chain at work

    def test_a_sale_elsewhere_succeeds_before_its_top_up_is_booked(self):
        for n in range(20):
            card = self.card(name=n)
            card.top_up(3000)
            answer = self.sale(AWAY if n % 2 else "0105", card, 3000)
            self.assertEqual(answer.status, 201, answer)

    def at_once(self, *calls):
        """The answers of calls made at the same time."""
        answers = [None] * len(calls)

        def run(i):
            answers[i] = calls[i]()

        threads = [threading.Thread(target=run, args=(i,)) for i in range(len(calls))]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        return answers

    @pytest.mark.race
    def test_two_stores_after_one_account_at_once_overdraw_nothing(self):
        for n in range(5):
            card = self.card(10000, name=n)
            orders = [(code, card.order_no()) for code in ("0102", "0202")]
            answers = self.at_once(*(
                lambda c=code, o=order: self.lane(c, fresh=True).post(
                    "/v1/sales", {"order_no": o, "card_no": card.no, "amount": 6000})
                for code, order in orders))
            self.assertEqual(sorted(a.status for a in answers), [201, 422], answers)
            refused = next(a for a in answers if a.status == 422)
            self.assertIn(refused.code, ("insufficient_here", "insufficient_balance"))

    def test_an_account_spread_over_ten_stores_is_spent_in_one(self):
        card = self.card(1000)
        codes = [s["store"] for s in self.chain.stores()]
        for code in codes[1:]:
            answer = self.lane(code).post("/v1/top-ups", {
                "order_no": card.order_no(), "card_no": card.no, "paid": 1000, "tender": "cash"})
            self.assertEqual(answer.status, 201, answer)
        answer = self.sale("0203", card, 10000)
        self.assertEqual(answer.status, 201, answer)
        self.assertEqual(answer.body["balance"]["principal"], 0)

    @pytest.mark.slow
    def test_a_storm_of_recalls(self):
        cards = [f"storm-{n}" for n in range(STORM_CARDS)]

        def fill(lane, mine):
            for no in mine:
                self.assertEqual(lane.post("/v1/cards", {"card_no": no}).status, 201)
                self.assertEqual(lane.post("/v1/top-ups", {
                    "order_no": f"T-{no}", "card_no": no, "paid": 500,
                    "tender": "cash"}).status, 201)
            return []

        def sell(lane, mine):
            answers = [lane.post("/v1/sales", {"order_no": f"S-{no}", "card_no": no,
                                               "amount": 500}) for no in mine]
            return [a for a in answers if a.status != 201]

        parts = [cards[i::STORM_LANES] for i in range(STORM_LANES)]
        for code, work in ((HOME, fill), (AWAY, sell)):
            failed = self.at_once(*(lambda p=part: work(self.lane(code, fresh=True), p)
                                    for part in parts))
            self.assertEqual(sum(failed, []), [])

    def test_a_new_keep_rule_moves_what_lies_in_stores(self):
        card = self.card(10000, "flow")
        self.wait_held(card, n0101=2000, hq=8000)
        self.publish(flow=500, bonus=10000)
        self.addCleanup(self.publish, flow=2000, bonus=10000)
        self.wait_held(card, n0101=500, hq=9500)

    def test_an_account_is_looked_up_where_it_never_was(self):
        card = self.card(700)
        self.chain.wait_booked()
        found = self.lane("0205").get(f"/v1/accounts/{card.account}")
        self.assertEqual(found.status, 200, found)
        self.assertEqual(found.body["balance"]["principal"], 700)
        self.assertEqual(found.body["held_elsewhere"], [{"store": HOME, "amount": 700}])
        searched = self.lane("0104").post("/v1/cards/search", {"card_no": card.no})
        self.assertEqual([a["account"] for a in searched.body["accounts"]], [card.account])
        nobody = self.lane("0104").post("/v1/cards/search", {"card_no": "nobody-has-it"})
        self.assertEqual((nobody.status, nobody.body["accounts"]), (200, []))

    def test_a_pin_is_asked_for_in_every_store(self):
        card = Card(self.lane(HOME), "pin-everywhere", pin="271828")
        card.top_up(1000)
        self.assert_refused(self.sale(AWAY, card, 400), "pin_required")
        self.assert_refused(self.sale(AWAY, card, 400, pin="314159"), "pin_wrong")
        self.assertEqual(self.sale(AWAY, card, 400, pin="271828").status, 201)

    def test_a_pin_set_by_who_opens_the_card_again_opens_nothing(self):
        card = Card(self.lane(HOME), "pin-of-the-home", pin="271828")
        card.top_up(1000)
        self.chain.wait_booked()
        with self.chain.offline(self.chain.store(AWAY)):
            again = self.lane(AWAY).post("/v1/cards", {"card_no": card.no, "pin": "2846"})
        self.assertEqual(again.status, 201, again)
        self.assert_refused(self.sale(AWAY, card, 400, pin="2846"), "pin_wrong")
        self.assertEqual(self.sale(AWAY, card, 400, pin="271828").status, 201)

    def test_points_are_redeemed_where_they_were_not_earned(self):
        card = self.card(50000)
        self.assertEqual(self.sale("0103", card, 30000).status, 201)
        answer = self.lane("0204").post("/v1/points/redemptions", {
            "order_no": card.order_no(), "card_no": card.no, "points": 300, "item": "cup"})
        self.assertEqual(answer.status, 201, answer)
        self.assertEqual(answer.body["balance"]["points"], 0)

    # Refund tokens

    def refund(self, code, card, store, order_no, amount=None):
        """A refund of another store's sale."""
        return self.lane(code, fresh=True).post("/v1/refunds", {
            "order_no": card.order_no(), "of": {"store": store, "order_no": order_no},
            **({"amount": amount} if amount else {})})

    def sold(self, card, amount=3000, at=HOME):
        """Make a sale; returns its order number."""
        answer = self.sale(at, card, amount)
        self.assertEqual(answer.status, 201, answer)
        return answer.body["order_no"]

    def test_a_sale_is_refunded_in_pieces_at_several_stores(self):
        card = self.card(10000)
        order = self.sold(card)
        for code, amount, rest in ((AWAY, 1000, 2000), ("0102", 500, 1500), (HOME, 700, 800),
                                   (AWAY, 800, 0)):
            answer = self.refund(code, card, HOME, order, amount)
            self.assertEqual((answer.status, answer.body.get("rest")), (201, rest), answer)
        self.assertEqual(self.refund("0103", card, HOME, order).code, "refund_exceeds_sale")
        self.chain.wait_booked()
        self.assertEqual(sum(self.held(card).values()), 10000)

    def test_a_refund_of_a_cancelled_sale_is_not_taken_back(self):
        card = self.card(10000)
        sale = self.sold(card, 3000)
        refund = self.refund(AWAY, card, HOME, sale)
        self.assertEqual(refund.status, 201, refund)
        cancelled = self.lane(HOME).post(f"/v1/orders/{sale}/cancel", {"verb": "sale"})
        self.assertEqual(cancelled.status, 200, cancelled)
        undone = self.lane(AWAY).post(f"/v1/orders/{refund.body['order_no']}/cancel",
                                      {"verb": "refund"})
        self.assertEqual((undone.status, undone.body["reversed"]), (200, False), undone)
        self.chain.wait_booked()
        self.assertEqual(sum(self.held(card).values()), 10000)

    def test_a_store_s_code_that_none_can_have_is_a_bad_value(self):
        answer = self.refund(AWAY, self.card(), "01-01", "S1")
        self.assertEqual((answer.code, answer.error["param"]), ("bad_value", "of.store"))

    @pytest.mark.race
    def test_racing_refunds_give_the_receipt_once(self):
        for n in range(5):
            card = self.card(5000, name=n)
            order = self.sold(card)
            answers = self.at_once(*(lambda c=code: self.refund(c, card, HOME, order)
                                     for code in ("0102", "0202")))
            self.assertEqual(sorted(a.status for a in answers), [201, 422], answers)
            self.assertIn(next(a for a in answers if a.status == 422).code,
                          ("refund_exceeds_sale", "insufficient_here"))

    def test_a_refund_while_the_selling_store_is_offline_names_it(self):
        card = self.card(5000)
        order = self.sold(card)
        self.chain.wait_booked()
        self.cut(HOME)
        refused = self.refund(AWAY, card, HOME, order)
        self.assert_refused(refused, "insufficient_here")
        self.assertEqual([h["store"] for h in refused.error["held_elsewhere"]], [HOME])
        self.assertEqual(refused.error["message"], {
            "zh": f"小票在门店 {HOME}，目前联系不上，请等网络恢复后再试。",
            "en": f"The receipt is in store {HOME}, which cannot be reached now. Try again when the "
                  "connection is back."})
        self.heal(HOME)
        self.assertEqual(self.refund(AWAY, card, HOME, order).status, 201)

    def test_a_refund_of_another_store_s_top_up_says_where_to_go(self):
        card = Card(self.lane(HOME), "top-up-of-another-store")
        top_up = card.top_up(5000)
        self.chain.wait_booked()
        refused = self.refund(AWAY, card, HOME, top_up["order_no"])
        self.assert_refused(refused, "insufficient_here")
        self.assertEqual(refused.error["held_elsewhere"], [{"store": HOME}])
        self.assertEqual(refused.error["message"], {
            "zh": f"请到门店 {HOME} 退款：充值和散客消费只能由收款的门店退。",
            "en": f"Refund this in store {HOME}: only the store that took the money can refund a "
                  "top-up or a walk-in sale."})
        self.assertEqual(card.refund(top_up)["amount"], 5000)

    def test_a_refund_made_elsewhere_is_cancelled_there(self):
        card = self.card(5000)
        order = self.sold(card)
        done = self.refund(AWAY, card, HOME, order)
        cancelled = self.lane(AWAY).post(f"/v1/orders/{done.body['order_no']}/cancel",
                                         {"verb": "refund"})
        self.assertEqual((cancelled.status, cancelled.body.get("reversed")), (200, True), cancelled)
        self.assertEqual(self.refund("0103", card, HOME, order).body["amount"], 3000)

    def test_an_unknown_order_of_another_store(self):
        card = self.card(100)
        refused = self.refund(AWAY, card, HOME, "never-sold")
        self.assertEqual((refused.status, refused.code), (404, "unknown_order"), refused)

    def test_a_top_up_is_paid_back_though_its_value_had_moved(self):
        card = self.card(account_type="flow")
        paid = card.top_up(10000)
        self.wait_held(card, n0101=2000, hq=8000)
        self.assertEqual(card.refund(paid)["amount"], 10000)

    def test_zz_the_books_of_all_this_are_proved(self):
        """Runs last, because unittest orders tests by name."""
        self.chain.wait_booked()
        self.assertEqual(self.chain.sql("SELECT * FROM trib.quarantine"), [])
        wait_until(lambda: self.chain.sql("SELECT count(*) FROM trib.transit") == [["0"]], 60,
                   "nothing under way")
        status, output = self.chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)
