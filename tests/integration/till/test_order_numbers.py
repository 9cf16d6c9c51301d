"""A till may start its order numbers anew each day: the same number is another order the next day, and
a repeat is still the same order."""

import datetime
import unittest

from clock_host import HAS_FAKETIME, ClockHost
from harness import Chain, http as call
from tills import Card, Lane


@unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
class Daily(unittest.TestCase):
    """Lane 3 starts its numbers anew each day; lane 1 does not."""

    def setUp(self):
        self.store = ClockHost()
        self.addCleanup(self.store.close)
        self.store.set_time(1, "21:00")
        self.lane = self.pair(3, numbers="daily")
        self.card = Card(self.lane, "6001")
        self.assertEqual(self.pay(99, "top-ups", paid=1000, tender="cash").status, 201)

    def tearDown(self):
        self.store.verified()

    def pair(self, number, **more):
        lane = Lane(self.store.url, self.store.pair(number, **more))
        self.addCleanup(lane.close)
        return lane

    def day(self, days):
        return str(self.store.today + datetime.timedelta(days=days))

    def pay(self, number, path="sales", key=None, lane=None, **body):
        """Send an order with this number; a sale of 100 unless `body` says more."""
        body = body if body.keys() - {"day"} else {"amount": 100, **body}
        return (lane or self.lane).post(f"/v1/{path}", {
            "order_no": str(number), "card_no": "6001", **body}, key)

    def spent(self):
        return 1000 - self.card.now()["balance"]["principal"]

    def expect(self, answer, is_replay, day, spent):
        self.assertEqual((answer.status, answer.is_replay, answer.body["replayed"]),
                         (201, is_replay, is_replay), answer)
        self.assertEqual((answer.body["business_day"], self.spent()), (day, spent))

    def refused(self, answer, status, code, param=None):
        self.assertEqual((answer.status, answer.code, answer.error.get("param")),
                         (status, code, param), answer)

    def test_the_next_day_the_same_number_is_a_new_sale(self):
        first = self.pay(1)
        self.expect(first, False, self.day(1), 100)
        self.expect(self.pay(1), True, self.day(1), 100)
        self.assertEqual((first.body["order_no"], first.body["lane"], first.body["day"]),
                         ("1", 3, self.day(1)))
        self.store.set_time(2, "09:00")
        second = self.pay(1)
        self.expect(second, False, self.day(2), 200)
        self.expect(self.pay(1), True, self.day(2), 200)
        self.refused(self.pay(1, amount=7), 409, "order_conflict")
        self.assertEqual(self.pay(1, amount=7).error["txn"], second.body["txn"])

    def test_each_till_has_its_own_numbers(self):
        self.pay(1)
        self.expect(self.pay(1, lane=self.pair(4, numbers="daily")), False, self.day(1), 200)
        unique = self.pair(5)
        self.expect(self.pay(1, lane=unique), False, self.day(1), 300)
        self.store.set_time(2, "09:00")
        self.expect(self.pay(1, lane=unique), True, self.day(1), 300)
        self.refused(self.pay(2, lane=unique, day=self.day(2)), 400, "bad_value", "day")

    def test_a_repeat_just_after_midnight_is_no_second_sale(self):
        self.store.set_time(1, "23:58")
        self.expect(self.pay(480), False, self.day(1), 100)
        self.expect(self.pay(481), False, self.day(1), 200)
        self.store.set_time(2, "00:03")
        self.expect(self.pay(480), True, self.day(1), 200)
        self.expect(self.pay(480, amount=20), False, self.day(2), 220)  # another order
        self.expect(self.pay(480, amount=20), True, self.day(2), 220)
        self.store.set_time(2, "00:30")  # no till asks again after so long
        self.expect(self.pay(481), False, self.day(2), 320)

    def test_after_an_early_close_a_number_is_still_of_the_clock_s_day(self):
        self.assertEqual(call(f"{self.store.url}/v1/days/{self.day(1)}/close", "POST",
                              self.store.token, {"early": True})[0], 201)
        sale = self.pay(120)
        self.expect(sale, False, self.day(2), 100)  # the store's day is closed, not the till's
        self.assertEqual(sale.body["day"], self.day(1))
        self.expect(self.pay(120, day=self.day(1)), True, self.day(2), 100)
        self.refused(self.pay(121, day=self.day(3)), 400, "bad_value", "day")
        self.store.set_time(1, "23:58")
        self.assertEqual(self.pay(122).body["day"], self.day(1))
        self.store.set_time(2, "00:03")
        self.expect(self.pay(122), True, self.day(2), 200)
        self.store.set_time(2, "20:30")
        self.expect(self.pay(120), False, self.day(2), 300)

    def test_a_clock_that_is_turned_back_over_midnight_makes_no_second_sale(self):
        self.store.set_time(2, "00:02")
        self.expect(self.pay(1), False, self.day(2), 100)
        self.store.set_time(1, "23:58")
        self.expect(self.pay(1), True, self.day(2), 100)

    def test_an_order_dated_by_a_clock_that_was_ahead_is_repeated_for_ten_minutes_only(self):
        self.store.set_time(2, "21:00")
        self.expect(self.pay(1), False, self.day(2), 100)
        self.store.set_time(1, "21:02")
        self.expect(self.pay(1), True, self.day(2), 100)
        self.expect(self.pay(2), False, self.day(1), 200)
        self.store.set_time(1, "21:30")
        self.expect(self.pay(1), False, self.day(1), 300)

    def test_with_its_day_or_its_key_a_repeat_is_known_for_ever(self):
        self.pay(1, day=self.day(1))
        self.pay(2, key="k2")
        self.assertEqual(self.spent(), 200)
        self.store.set_time(4, "09:00")
        self.expect(self.pay(1, day=self.day(1)), True, self.day(1), 200)
        self.expect(self.pay(2, key="k2"), True, self.day(1), 200)
        self.expect(self.pay(1, day=self.day(4)), False, self.day(4), 300)
        self.expect(self.pay(3, day=self.day(3)), False, self.day(4), 400)  # its day ends later
        for day in (1, 2, 6):  # a till's clock stands still, or is ahead
            self.refused(self.pay(4, day=self.day(day)), 400, "bad_value", "day")
        self.assertEqual(self.spent(), 400)

    def test_a_repeat_may_add_the_day(self):
        self.pay(1)
        self.store.set_time(2, "09:00")
        self.expect(self.pay(1, day=self.day(1)), True, self.day(1), 100)
        self.refused(self.pay(1, day=self.day(1), amount=7), 409, "order_conflict")

    def test_a_key_is_for_the_order_of_one_day(self):
        first = self.pay(1, key="k")
        self.store.set_time(2, "09:00")
        self.refused(self.pay(1, key="k", day=self.day(2)), 409, "key_reused")
        self.expect(self.pay(1), False, self.day(2), 200)
        self.lane.post("/v1/orders/1/cancel", {"verb": "sale"})
        self.expect(self.pay(1, key="k"), True, self.day(1), 100)  # today's is cancelled, not this
        self.lane.post("/v1/orders/1/cancel", {"verb": "sale", "day": self.day(1)})
        self.refused(self.pay(1, key="k"), 409, "order_cancelled")
        self.assertEqual(self.spent(), 0)
        self.assertEqual(first.status, 201)

    def test_orders_are_found_and_cancelled_by_their_day(self):
        def states(query=""):
            answer = self.lane.get(f"/v1/orders/1{query}")
            return answer.code or [(o["txn"], o["state"]) for o in answer.body["orders"]]

        self.store.set_time(1, "23:58")
        first = self.pay(1).body["txn"]
        self.store.set_time(2, "00:03")
        self.assertEqual(states(), [(first, "done")])
        cancel = self.lane.post("/v1/orders/1/cancel", {"verb": "sale"})
        self.assertEqual((cancel.status, cancel.body["reversed"], self.spent()), (200, True, 0))
        self.assertEqual((cancel.body["lane"], cancel.body["day"]), (3, self.day(1)))
        self.refused(self.pay(1), 409, "order_cancelled")
        self.store.set_time(2, "09:00")
        self.assertEqual(states(), "unknown_order")
        second = self.pay(1).body["txn"]
        self.assertEqual(states(), [(second, "done")])
        self.assertEqual(states(f"?day={self.day(1)}"), [(first, "cancelled")])
        manager = self.pair(2, manager=True)
        answer = manager.get(f"/v1/orders/1?lane=3&day={self.day(2)}")
        self.assertEqual([o["txn"] for o in answer.body["orders"]], [second])
        self.assertEqual(manager.get("/v1/orders/1").code, "unknown_order")
        self.assertEqual(manager.get("/v1/orders/1?lane=3").error["param"], "day")
        cancel = manager.post("/v1/orders/1/cancel", {"verb": "sale", "lane": 3,
                                                      "day": self.day(2)})
        self.assertEqual((cancel.status, cancel.body["reversed"], self.spent()), (200, True, 0))
        self.refused(manager.post("/v1/orders/1/cancel", {"verb": "sale", "lane": 3}), 400,
                     "missing_field", "day")

    def test_a_late_cancel_without_a_day_does_not_miss_yesterday_s_sale(self):
        self.store.set_time(1, "23:55")
        self.pay(1)
        self.store.set_time(2, "00:10")
        self.refused(self.lane.post("/v1/orders/1/cancel", {"verb": "sale"}), 400,
                     "missing_field", "day")
        self.refused(self.lane.get("/v1/orders/1"), 400, "bad_value", "day")
        self.assertEqual(self.lane.post("/v1/orders/1/cancel", {"verb": "top_up"}).status, 200)
        today = {"verb": "sale", "day": self.day(2)}
        self.assertFalse(self.lane.post("/v1/orders/1/cancel", today).body["reversed"])
        self.assertEqual(self.spent(), 100)
        cancel = self.lane.post("/v1/orders/1/cancel", {"verb": "sale", "day": self.day(1)})
        self.assertEqual((cancel.status, cancel.body["reversed"], self.spent()), (200, True, 0))

    def test_a_cancel_needs_no_day_for_the_numbers_of_earlier_days(self):
        self.pay(1)
        self.pay(2)
        self.store.set_time(2, "21:00")
        self.pay(2)
        self.store.set_time(4, "09:00")  # the store had a day off
        self.refused(self.lane.post("/v1/orders/2/cancel", {"verb": "sale"}), 400,
                     "missing_field", "day")
        cancel = self.lane.post("/v1/orders/1/cancel", {"verb": "sale"})
        self.assertEqual((cancel.status, cancel.body["day"]), (200, self.day(4)))
        self.assertEqual(self.spent(), 300)

    def test_an_order_cancelled_before_it_arrives_stays_so_over_midnight(self):
        self.store.set_time(1, "23:58")
        cancel = self.lane.post("/v1/orders/1/cancel", {"verb": "sale"})
        self.assertEqual((cancel.status, cancel.body["reversed"]), (200, False))
        self.store.set_time(2, "00:03")
        self.refused(self.pay(1), 409, "order_cancelled")
        self.store.set_time(2, "09:00")
        self.expect(self.pay(1), False, self.day(2), 100)

    def test_a_refund_names_the_day(self):
        unique = self.pair(5)
        self.pay(1, lane=unique, amount=300)
        of = {"store": "0107", "order_no": "1"}
        refund = {"order_no": "r1", "of": of}
        self.pay(1)
        self.store.set_time(2, "09:00")
        self.pay(1, amount=20)
        for lane in (unique, self.lane):  # which of the three?
            self.refused(lane.post("/v1/refunds", refund), 400, "missing_field", "of.day")
        self.refused(unique.post("/v1/refunds", {**refund, "of": {**of, "lane": 3}}), 400,
                     "missing_field", "of.day")
        answer = unique.post("/v1/refunds", {**refund, "of": {**of, "lane": 3,
                                                              "day": self.day(1)}})
        self.assertEqual((answer.status, answer.body["amount"], answer.body["rest"]), (201, 100, 0))

    def test_the_day_s_orders_say_whose_numbers_they_are(self):
        self.pay(1)
        answer = call(f"{self.store.url}/v1/days/{self.day(1)}/close", "POST", self.store.token,
                      {"pos": {"count": 0}, "early": True})
        self.assertEqual([(r["order_no"], r["lane"], r["day"]) for r in answer[2]["rows"]],
                         [("99", 3, self.day(1)), ("1", 3, self.day(1))])
        entry = self.store.manage("GET", "/v1/journal")[2]["items"][-2]
        self.assertEqual((entry["order_no"], entry["order_lane"], entry["order_day"]),
                         ("1", 3, self.day(1)))


class HQ(unittest.TestCase):
    """HQ and other stores mean the same order."""

    def test_another_store_refunds_the_order_of_that_day(self):
        with Chain(stores=2) as chain:
            store = chain.store("0101")
            code = chain.tribctl("lane", "pair", "--lane", "3", "--numbers", "daily",
                                 node=store)["code"]
            token = call(f"{store['url']}/v1/pair", "POST", body={"code": code})[2]["token"]
            lane = Lane(store["url"], token)
            self.addCleanup(lane.close)
            card = Card(lane, "6001")
            card.top_up(1000)
            sale = lane.post("/v1/sales", {"order_no": "1", "card_no": "6001", "amount": 300}).body
            chain.wait_booked()
            of = {"store": "0101", "order_no": "1"}
            status, _, answer = chain.till("0102", "POST", "/v1/refunds", {"order_no": "r",
                                                                           "of": of})
            self.assertEqual((status, answer["error"]["code"]), (404, "unknown_order"))
            named = {**of, "lane": 3, "day": sale["day"]}
            status, _, answer = chain.till("0102", "POST", "/v1/refunds", {"order_no": "r",
                                                                           "of": named})
            self.assertEqual((status, answer["amount"]), (201, 300), answer)
            chain.wait_booked()
            self.assertEqual(chain.sql(
                "SELECT order_no, order_lane, order_day FROM book.journal_entry WHERE kind = 'sale'"),
                [["1", "3", sale["day"]]])
            entry, = [e for e in chain.tribctl("journal", "show", "0101") if e["kind"] == "sale"]
            self.assertEqual((entry["order_no"], entry["order_lane"], entry["order_day"]),
                             ("1", 3, sale["day"]))
            self.assertEqual(chain.tribctl_status("books", "check")[0], 0)
