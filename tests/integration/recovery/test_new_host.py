"""A new host takes over its store's history: order numbers, receipts, cards and days."""

import contextlib
import unittest

import pytest

from clock_chain import ClockChain
from clock_host import HAS_FAKETIME
from harness import Chain, http, wait_until
from incarnations_case import IncarnationsCase, findings

OF_TODAY = ("balance", "available_here", "points_owed", "replayed", "sync_state", "uplink")


def lasting(answer):
    """What must be the same when an answer is given again."""
    return {k: v for k, v in answer.items() if k not in OF_TODAY}


def wait_released(chain, code):
    """The earlier hosts hold nothing. The new one may have a refill already."""
    wait_until(lambda: not any(x["held"] for x in chain.tribctl("store", "incarnations", code)[:-1]))


@pytest.mark.slow
class NewHost(IncarnationsCase):
    def next_host(self, history="complete"):
        """The store's host dies when all is booked. Returns the next one, when its history is so."""
        host = self.chain.store(self.code)
        self.wait_for(host)
        self.chain.kill(host)
        new = self.replace("--release")
        wait_released(self.chain, self.code)
        self.wait_history(new, history)
        return new

    def wait_history(self, host, state):
        wait_until(lambda: self.chain.health(host)["history"] == state, what=f"a history that is {state}")

    def cancel(self, host, answer, verb, expect=200, **proof):
        return self.call(host, f"orders/{answer['order_no']}/cancel", expect, verb=verb, **proof)

    def orders(self, host, order_no):
        answer = self.ask(host, "GET", f"orders/{order_no}")[1]
        return answer["error"]["code"] if "error" in answer else answer["orders"]

    def close(self, host, day, expect=201, **totals):
        return self.call(host, f"days/{day}/close", expect, early=True,
                         **({"pos": totals} if totals else {}))

    @contextlib.contextmanager
    def altered(self, seq):
        """HQ has a last byte in that entry of the first incarnation which the host did not write."""
        at = f"bytes[{seq} - first_seq + 1]"
        flip = (f"UPDATE trib.journal j SET {at} = set_byte({at}, length({at}) - 1,"
                f" get_byte({at}, length({at}) - 1) # 1) FROM trib.store s WHERE s.store = j.store"
                f" AND code = '{self.code}' AND incarnation = 1 AND {seq} BETWEEN first_seq AND last_seq")
        self.wait_for(self.host)
        self.chain.wait_summed()
        self.chain.sql(flip)
        try:
            yield
        finally:
            self.chain.sql(flip)

    @pytest.mark.quick
    def test_each_old_order_is_answered_again_and_not_done_again(self):
        card = self.card(self.host, 10000)
        sale = {"card_no": card, "amount": 3000}
        requests = [("top-ups", {"card_no": card, "paid": 500, "tender": "cash"}), ("sales", sale),
                    ("refunds", {"of": {"store": self.code, "order_no": "1"}, "amount": 100}),
                    ("points/redemptions", {"card_no": card, "points": 5, "item": "a cup"})]
        first = [self.order(self.host, path, order_no="1", **body) for path, body in requests]
        cancels = [self.cancel(self.host, x, "sale") for x in (self.sell(self.host, card, 7), {"order_no": "never"})]
        new = self.next_host()
        for _ in ("online", "offline after a restart"):
            for (path, body), was in zip(requests, first):
                again = self.order(new, path, order_no="1", headers={"Idempotency-Key": path}, **body)
                self.assertEqual(lasting(again), lasting(was))
                self.assertEqual((again["replayed"], again["balance"]["principal"]), (True, 7600))
            for was in cancels:
                self.assertEqual(lasting(self.cancel(new, was, "sale")), lasting(was))
                self.sell(new, card, 7, "order_cancelled", order_no=was["order_no"])
                self.assertEqual(self.orders(new, was["order_no"])[0]["state"], "cancelled")
            self.assertEqual(self.sell(new, card, 1, "order_conflict", order_no="1")["error"]["txn"], first[1]["txn"])
            self.assertEqual([x["txn"] for x in self.orders(new, "1")], [x["txn"] for x in first])
            self.assertEqual(self.orders(new, "2"), "unknown_order")
            self.cut(new)
            self.chain.kill(new)
            self.chain.start(new)
        self.assertEqual(self.chain.health(new)["seq"]["stored"], 0)
        self.assertEqual(self.refund(new, first[1], "insufficient_here")["error"]["held_elsewhere"], [{"store": "HQ"}])

    def test_it_takes_no_order_before_it_has_the_numbers(self):
        card = self.card(self.host, 2000)
        self.sell(self.host, card, 700, order_no="last")
        new = self.next_host()
        self.sell(new, card, 700, order_no="last")  # so that it knows the card
        self.cut(new)
        with self.journal(new) as db:  # as if the line had failed just after the enrolment
            db.executescript("DELETE FROM history_name; DELETE FROM history_incarnation; DELETE FROM history_entry;"
                             " DELETE FROM meta WHERE name LIKE 'history%'")
        self.assertEqual(self.ask(new, "GET", "health")[1]["history"], "awaited")
        self.assertIn(("journal_history_awaited", None), findings(new))
        self.assertIn("new host", self.top_up(new, card, 1, "order_in_progress")["error"]["message"]["en"])
        self.assertEqual(self.orders(new, "last"), "order_in_progress")
        self.sell(new, card, 700, "order_in_progress", order_no="last")
        self.cancel(new, {"order_no": "last"}, "sale", "order_in_progress")
        self.refund(new, {"txn": f"{self.code}-1-3"}, "order_in_progress")
        self.order(new, "points/redemptions", "order_in_progress", card_no=card, points=1, item="a cup")
        self.call(new, "cards", "order_in_progress", card_no="7000")
        self.chain.kill(new)
        with self.chain.fault("store.mid_backfill:2"):
            self.chain.start(new)
        self.chain.heal(new)
        wait_until(lambda: self.chain.process(new["name"]).pid is None)
        self.chain.start(new)
        self.wait_history(new, "complete")
        self.assertTrue(self.sell(new, card, 700, order_no="last")["replayed"])
        self.prove()

    def test_an_altered_history_is_not_taken_and_what_is_needed_is_asked_for(self):
        card = self.card(self.host, 2000)
        sales = [self.sell(self.host, card, 100) for _ in range(5)]
        with self.altered(7):
            new = self.next_host("disproved")
            self.assertEqual(lasting(self.sell(new, card, 100, order_no=sales[0]["order_no"])), lasting(sales[0]))
            self.assertEqual(self.orders(new, sales[1]["order_no"])[0]["txn"], sales[1]["txn"])
            self.assertEqual(self.cancel(new, sales[2], "sale")["amount"], 100)
            self.cut(new)
        self.sell(new, card, 100, "order_in_progress", order_no=sales[3]["order_no"])
        self.close(new, sales[0]["business_day"], "order_in_progress")
        self.sell(new, card, 100)
        self.chain.heal(new)
        self.wait_history(new, "complete")
        self.prove()
        with self.journal(new) as db:
            db.execute("UPDATE history_entry SET bytes = x'00' WHERE back = -(1 << 32 | 3)")
        self.assertIn("seq 3 of incarnation 1",
                      str(http(new["url"] + "/v1/journal/verify", "POST", new["admin_token"])[2]))

    @pytest.mark.quick
    def test_old_orders_are_refunded_and_cancelled(self):
        cards = [self.card(self.host, 10000) for _ in range(2)]
        top_ups = [self.top_up(self.host, cards[0], 500) for _ in range(3)]
        sales = [self.sell(self.host, cards[0], 1000) for _ in range(3)]
        refunds = [self.refund(self.host, sales[0], amount=100) for _ in range(2)]
        paid_back = self.refund(self.host, top_ups[2], card_no=cards[0])
        self.wait_for(self.host)
        away = self.sell(self.other, cards[0], 300)
        of_away = self.refund(self.host, away)
        cash = self.sell(self.host, cards[0], 40, tenders=[{"type": "cash", "amount": 40}])
        onto_card = self.refund(self.host, cash, to="stored_value")
        self.sell(self.host, cards[1], 1000)
        cup = self.order(self.host, "points/redemptions", card_no=cards[1], points=5, item="a cup")
        new = self.next_host()

        self.assertIn(self.code, self.refund(self.other, top_ups[0], "insufficient_here")["error"]["message"]["en"])
        self.assertEqual(self.refund(new, top_ups[0], card_no=cards[0])["amount"], 500)
        self.assertEqual(self.cancel(new, top_ups[1], "top_up", card_no=cards[0])["amount"], 500)
        self.assertEqual(self.cancel(new, paid_back, "refund")["amount"], 500)
        self.cancel(new, self.refund(new, onto_card, card_no=cards[0]), "refund")
        self.cancel(new, refunds[0], "refund", "order_conflict")
        self.cancel(new, refunds[1], "refund")
        self.assertEqual(self.refund(new, sales[0])["amount"], 900)
        self.refund(new, sales[0], "refund_exceeds_sale")
        self.order(new, "refunds", of={"store": self.code, "order_no": sales[1]["order_no"]}, amount=1)
        self.assertEqual(self.refund(self.other, sales[1])["amount"], 999)
        undone = self.cancel(new, sales[2], "sale")
        self.assertEqual(self.orders(new, sales[2]["order_no"])[0]["cancel_txn"], undone["txn"])
        self.cancel(new, of_away, "refund")
        self.assertEqual(self.cancel(new, cup, "redemption")["restored"]["points"], 5)
        self.refund(new, {"txn": f"{self.code}-1-999"}, "unknown_order")
        self.prove()
        self.assertEqual(self.of_card(cards[0]), 10000 + 500 - 300 + 40)

    def test_a_top_up_is_not_refunded_for_less_while_a_part_is_stranded(self):
        card = self.card(self.host, 1)
        top_up = self.top_up(self.host, card, 1000)
        sale = self.sell(self.host, card, 301)
        self.wait_for(self.host)
        self.chain.kill(self.host)
        new = self.replace()
        self.refund(new, sale)
        self.refund(new, top_up, "insufficient_here", card_no=card)
        self.release()
        self.wait_incarnations(("ending", 0), ("active", 301))
        self.assertEqual(self.refund(new, top_up, card_no=card)["amount"], 1000)
        self.prove()

    def test_old_cards_keep_their_pin_and_are_not_opened_again(self):
        self.call(self.host, "cards", card_no="7001", pin="1739")
        self.top_up(self.host, "7001", 1000)
        new = self.next_host()
        self.call(new, "cards", "card_exists", card_no="7001")
        self.sell(new, "7001", 100, "pin_required")
        self.sell(new, "7001", 100, pin="1739")
        self.prove()

    def test_a_day_is_closed_over_all_incarnations_and_stays_closed(self):
        card = self.card(self.host, 9000)
        sales = [self.sell(self.host, card, 10) for _ in range(600)]  # more than a page
        self.next_host()  # an incarnation without entries
        self.sell(self.next_host(), card, 200)
        new = self.next_host()
        self.cancel(new, sales[0], "sale")
        day = self.sell(new, card, 30)["business_day"]
        if day != self.chain.sql(f"SELECT min(business_day) FROM book.journal_entry WHERE store = '{self.code}'")[0][0]:
            self.skipTest("the day has changed meanwhile")
        seal = self.close(new, day, stored_value=6220, count=602)
        self.assertEqual((seal["state"], seal.get("diff")), ("sealed", None))
        self.prove()
        self.assertEqual(self.chain.sql(f"SELECT stored_value FROM book.day_seal WHERE store = '{self.code}'"),
                         [["6220"]])
        new = self.next_host()
        self.assertEqual(self.close(new, day, "day_closed")["error"]["txn"], seal["txn"])
        self.assertGreater(self.sell(new, card, 1)["business_day"], day)
        self.prove()

    def test_orders_of_late_entries_become_known(self):
        card = self.card(self.host, 2000)
        self.cut(self.host)
        late = self.sell(self.host, card, 700)
        day = late["business_day"]
        self.close(self.host, day)
        new = self.replace()
        is_same_day = self.top_up(new, card, 100)["business_day"] == day
        self.chain.heal(self.host)
        self.wait_incarnations(("ended", 0), ("active", 100))
        wait_until(lambda: self.orders(new, late["order_no"]) != "unknown_order")
        self.assertEqual(lasting(self.sell(new, card, 700, order_no=late["order_no"])), lasting(late))
        if is_same_day:  # the late seal does not have the new host's entries
            self.assertEqual(self.close(new, day, stored_value=700)["state"], "sealed")
        self.refund(new, late)
        self.prove()
        self.assertEqual(self.of_card(card), 2100)


@unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
@pytest.mark.slow
class NextMorning(unittest.TestCase):
    def test_a_till_with_daily_numbers_repeats_yesterday_s_request(self):
        chain = self.enterContext(ClockChain(stores=1, regions=1, online_wait_ms=5000))
        chain.open_cards()

        def pair():
            host = chain.store("0101")
            code = chain.tribctl("lane", "pair", "--lane", "2", "--numbers", "daily", node=host)["code"]
            host["token"] = http(host["url"] + "/v1/pair", "POST", None, {"code": code})[2]["token"]

        def sell(key):
            return chain.till("0101", "POST", "/v1/sales", {"order_no": "1", "card_no": "60000101", "amount": 10},
                              key)[2]

        pair()
        first = sell("evening")
        chain.wait_booked()
        for node in chain.nodes():
            chain.kill(node)
        for name in ("postgres", "hq", "relay-1", "store-0101-2"):
            chain.set_clock(name, 86400)
        chain.start(chain.hq())
        chain.start(chain.relay(1))
        chain.replace("0101", "--release")
        wait_released(chain, "0101")
        pair()
        self.assertEqual(lasting(sell("evening")), lasting(first))
        self.assertEqual(chain.till("0101", "POST", "/v1/orders/1/cancel", {"verb": "sale"})[2]["error"]["param"],
                         "day")
        self.assertFalse(sell("morning")["replayed"])


class NewIncarnation(unittest.TestCase):
    def test_the_list_leaves_out_an_incarnation_that_hq_has_committed_but_not_loaded(self):
        with Chain(stores=1) as chain:
            chain.sql("""
                SET session_replication_role = replica;
                CREATE TEMPORARY TABLE newer AS SELECT * FROM trib.incarnation WHERE store > 0;
                UPDATE newer SET incarnation = 2, state = 'revoked', fenced_at = now(), sign_key = sha256(sign_key);
                INSERT INTO trib.incarnation SELECT * FROM newer""")

            self.assertEqual([x["incarnation"] for x in chain.tribctl("store", "incarnations", "0101")], [1])
