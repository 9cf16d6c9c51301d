"""Money can be refunded onto a card, however the goods were paid, and a top-up can be made without a bonus."""

import json
import os
import unittest

from harness import Chain, http as call
from tills import Card, Lane

HOME, AWAY = "0101", "0201"
RULES = {"name": "bonuses", "points": [{"id": "points", "points": 1, "per": 100}],
         "top_ups": [{"id": "bonus", "repeat": True, "expires_days": 30,
                      "steps": [{"paid": 100, "bonus": 10, "points": 1}]}],
         "account_types": [{"name": "default"}]}
REASON = "credit note 118"


class StoreCredit(unittest.TestCase):
    """Two stores, and rules that give something for every top-up."""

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

    def tearDown(self):
        self.chain.wait_booked()
        status, output = self.chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)
        for code in (HOME, AWAY):
            found = self.chain.tribctl("journal", "verify", node=self.chain.store(code))
            self.assertTrue(found["ok"], found)

    def card(self, no):
        """A new card of the store at home."""
        return Card(self.lanes[HOME], no)

    def post(self, code, path, body, status=201):
        """Make a call at a store that must have this status; returns the answer's JSON."""
        answer = self.lanes[code].post(path, body)
        self.assertEqual(answer.status, status, answer)
        return answer.body

    def refund(self, code, card, of, **more):
        """Refund a receipt at a store; returns the answer."""
        return self.post(code, "/v1/refunds", {"order_no": card.order_no(),
                                               "of": {"txn": of["txn"]}, **more})

    def to_card(self, code, card, sale, **more):
        return self.refund(code, card, sale, to="stored_value", **more)

    def test_goods_paid_in_cash_come_back_onto_the_card_without_a_bonus(self):
        card = self.card("1001")
        sale = card.sell_for("cash", 120000)  # more than a top-up may bring onto this card
        refund = self.to_card(HOME, card, sale)
        self.assertEqual((refund["restored"], refund["paid_out"], refund["points_clawed_back"]),
                         ({"principal": 120000, "bonus": 0, "points": 0}, [], 1200))
        now = card.now()
        lots = [(lot["bonus"], lot["expires"]) for lot in now["lots"] if lot["unit"] == "value"]
        self.assertEqual((now["balance"]["principal"], lots), (120000, [(0, None)]))
        self.chain.wait_booked()
        self.assertEqual(self.post(AWAY, "/v1/sales", {"order_no": "S1", "card_no": card.no,
                                                       "amount": 120000})["paid_from"],
                         {"principal": 120000, "bonus": 0, "points": 0})

    def test_only_a_manager_refunds_more_onto_a_card_than_a_top_up_may_bring(self):
        code = self.chain.tribctl("lane", "pair", "--lane", "2", node=self.chain.store(HOME))["code"]
        url = self.chain.store(HOME)["url"]
        till = Lane(url, call(f"{url}/v1/pair", "POST", body={"code": code})[2]["token"])
        self.addCleanup(till.close)
        card = self.card("1009")
        sale = card.sell_for("cash", 1000001)  # the card has no member, which lowers no limit of a refund
        refund = {"order_no": "M1", "of": {"txn": sale["txn"]}, "to": "stored_value"}
        refused = till.post("/v1/refunds", {**refund, "amount": 500001})
        self.assertEqual((refused.status, refused.code, refused.error["param"]),
                         (403, "forbidden", "to"))
        self.assertIn("5,000.00", refused.error["message"]["en"])
        self.assertIn("店长", refused.error["message"]["zh"])
        self.assertEqual(till.post("/v1/refunds", {**refund, "amount": 500000}).status, 201)
        rest = {**refund, "order_no": "M2"}
        self.assertEqual(till.post("/v1/refunds", rest).status, 403)
        self.post(HOME, "/v1/refunds", rest)  # the manager's till
        self.assertTrue(till.post("/v1/refunds", rest).is_replay)
        self.assertEqual(till.post("/v1/orders/M2/cancel", {"verb": "refund", "card_no": card.no}).status, 200)
        self.assertEqual(card.now()["balance"]["principal"], 500000)

    def test_another_store_refunds_cancels_and_refunds_in_pieces(self):
        card = self.card("1002")
        card.top_up(1000)
        sale = card.sell(9000, tenders=[{"type": "stored_value", "amount": 1000},
                                        {"type": "wechat", "amount": 8000, "payment_ref": "W"}])
        self.chain.wait_booked()
        first = self.to_card(AWAY, card, sale, amount=3000)
        self.assertEqual(first["balance"]["principal"] + first["balance"]["bonus"], 3100)
        cancelled = self.post(AWAY, f"/v1/orders/{first['order_no']}/cancel", {"verb": "refund"},
                              200)
        self.assertEqual((cancelled["collect"], cancelled["restored"]["principal"]), ([], -3000))
        self.assertEqual(self.refund(HOME, card, sale, amount=2000)["paid_out"],
                         [{"tender": "wechat", "amount": 2000, "payment_ref": "W"}])
        rest = self.to_card(AWAY, card, sale)
        self.assertEqual((rest["amount"], rest["rest"], rest["paid_out"]), (7000, 0, []))
        self.assertEqual(sum(rest["restored"].values()), 7000)

    def test_the_money_can_be_paid_out_where_it_was_given(self):
        card = self.card("1003")
        refund = self.to_card(HOME, card, card.sell_for("alipay", 5000))
        card.sell(2000)
        self.chain.wait_booked()
        elsewhere = self.post(AWAY, "/v1/refunds", {"order_no": card.order_no(),
                                                    "of": {"txn": refund["txn"]}}, 422)["error"]
        self.assertEqual((elsewhere["code"], elsewhere["held_elsewhere"][0]["store"]),
                         ("insufficient_here", HOME))
        out = self.post(HOME, "/v1/refunds", {"order_no": "OUT", "of": {"txn": refund["txn"]}, "card_no": card.no})
        self.assertEqual((out["paid_out"], out["balance"]["principal"]),
                         ([{"tender": "alipay", "amount": 3000}], 0))
        self.post(HOME, "/v1/orders/OUT/cancel", {"verb": "refund"}, 200)
        self.assertEqual(card.now()["balance"]["principal"], 3000)

    def test_an_order_number_never_names_a_refund(self):
        card = self.card("1008")
        refund = self.to_card(HOME, card, card.sell_for("cash", 5000))
        error = self.post(HOME, "/v1/refunds", {"order_no": card.order_no(), "of": {
            "store": HOME, "order_no": refund["order_no"]}}, 404)["error"]
        self.assertEqual((error["code"], card.now()["balance"]["principal"]),
                         ("unknown_order", 5000))

    def test_only_a_sale_can_be_refunded_to_the_card(self):
        card = self.card("1004")
        top_up = card.top_up(500)
        sale = card.sell_for("cash", 300)
        for of in (top_up, self.to_card(HOME, card, sale)):
            error = self.post(HOME, "/v1/refunds", {
                "order_no": "x", "of": {"txn": of["txn"]}, "to": "stored_value"}, 400)["error"]
            self.assertEqual((error["code"], error["param"]), ("bad_value", "to"))
        error = self.post(HOME, "/v1/refunds", {"order_no": "x", "of": {"txn": sale["txn"]},
                                                "to": "cash"}, 400)["error"]
        self.assertEqual((error["code"], error["param"]), ("bad_value", "to"))

    def test_a_refund_that_paid_its_money_out_cannot_be_refunded(self):
        card = self.card("1007")
        refund = card.refund(card.sell_for("cash", 300))
        error = self.post(HOME, "/v1/refunds", {"order_no": "x", "of": {"txn": refund["txn"]}},
                          404)["error"]
        self.assertEqual(error["code"], "unknown_order")

    def test_a_top_up_without_a_bonus_needs_a_reason(self):
        card = self.card("1005")
        body = {**card.top_up_of(1000), "with_bonus": False}
        error = self.post(HOME, "/v1/top-ups", body, 400)["error"]
        self.assertEqual((error["code"], error["param"]), ("missing_field", "reason"))
        top_up = self.post(HOME, "/v1/top-ups", {**body, "reason": REASON})
        self.assertEqual(top_up["gives"], {"principal": 1000, "bonus": 0, "points": 0, "uses": 0})
        self.assertEqual(self.post(HOME, "/v1/top-ups", {**card.top_up_of(1000), "with_bonus": True})
                         ["gives"]["bonus"], 100)
        self.assertEqual(card.refund(top_up)["paid_out"], [{"tender": "cash", "amount": 1000}])

    def test_zz_a_day_reports_both_apart(self):
        card = Card(self.lanes[AWAY], "1006")
        sale = card.sell_for("cash", 700)
        self.to_card(AWAY, card, sale, amount=500)
        undone = self.to_card(AWAY, card, sale)
        self.post(AWAY, f"/v1/orders/{undone['order_no']}/cancel", {"verb": "refund"}, 200)
        self.post(AWAY, "/v1/top-ups", {**card.top_up_of(80), "with_bonus": False, "reason": REASON})
        self.chain.wait_booked()
        booked = {(kind, tender): (int(count), int(amount)) for kind, tender, count, amount in
                  self.chain.sql("select kind, tender, count, amount from book.store_day where"
                                 f" store = '{AWAY}' and unit = 'money' and amount > 0")}
        self.assertEqual(booked["top_up_without_bonus", "cash"], (1, 80))
        self.assertGreater(booked["reversal_refund_to_card", "stored_value"][0], 0)
        figure = sum(sign * booked.get((kind, "stored_value"), (0, 0))[1] for sign, kind in (
            (1, "sale"), (-1, "refund"), (1, "reversal_refund"), (-1, "refund_to_card"),
            (1, "reversal_refund_to_card")))
        day = self.chain.sql("select max(business_day) from trib.entry where store > 0")[0][0]
        closed = self.post(AWAY, f"/v1/days/{day}/close", {"pos": {"stored_value": figure},
                                                            "early": True})
        self.assertEqual(closed["state"], "sealed")
        self.assertEqual({(t["kind"], t["tender"]): (t["count"], t["amount"])
                          for t in closed["totals"] if t["unit"] == "money" and t["amount"]}, booked)
        self.chain.wait_booked()
        self.assertEqual(self.chain.sql("select stored_value, differs from book.day_seal"),
                         [[str(figure), "f"]])
