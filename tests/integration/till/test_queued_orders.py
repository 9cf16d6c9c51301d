"""An offline store accepts a card at its own risk, and has it pay later (SF1 to SF7), through real daemons."""

import contextlib
import json
import pathlib
import shutil
import signal

import pytest

import process
from dated_chain import DatedChain
from harness import http, wait_until
from incarnations_case import REASON
from outputs import damage, files_of
from queue_case import PIN, QueueCase

NEW_PIN = "771204"


@pytest.mark.slow
class Queue(QueueCase):
    def refused(self, *amounts):
        """(a card with 1.00, its refused orders)"""
        card = self.booked_card(100)
        with self.chain.offline(self.host):
            orders = [self.queue(self.host, card, amount) for amount in amounts]
        self.wait_sent()
        return card, orders

    @pytest.mark.quick
    def test_30_of_600_elsewhere_are_sold_once_after_a_kill(self):
        card = self.booked_card(60000, pin=PIN)
        request = {"order_no": "S1", "pin": PIN, "headers": {"Idempotency-Key": "K1"}}

        with self.chain.offline(self.host):
            first = self.queue(self.host, card, 3000, **request)
            self.chain.kill(self.host)
            files = files_of(self.host["data"])
            self.chain.start(self.host)
            repeats = [self.queue(self.host, card, 3000, **request), self.state(first),
                       self.sell(self.host, card, 3000, 202, order_no="S1")]
            self.queue(self.host, card, 3001, "order_conflict", order_no="S1")
        self.wait_sent()

        self.assertEqual((first["state"], repeats), ("queued", [first] * 3))
        self.assertFalse(card.encode() in files or PIN.encode() in files)
        self.assertEqual(self.queue(self.host, card, 3000, 201, **request)["txn"], self.state(first)["txn"])
        self.assertEqual((self.of_card(card), self.listed(self.host)["orders"]), (57000, []))
        self.prove()

    def test_80_of_100_in_two_stores_are_one_sale_and_one_order_for_a_manager(self):
        card, hosts = self.booked_card(10000), (self.host, self.new_store())

        with self.chain.offline(hosts[0]), self.chain.offline(hosts[1]):
            for host in hosts:
                self.queue(host, card, 8000)
        self.wait_sent(*hosts)

        self.assertEqual([(x["state"], x["why"]) for host in hosts for x in self.listed(host)["orders"]],
                         [("refused", "insufficient_balance")])
        self.assertEqual(self.of_card(card), 2000)
        self.prove()

    def test_150_and_then_60_on_one_card(self):
        card, till = self.known_card(60000), self.cashier(2)
        self.cut(self.host)

        self.queue(till, card, 15000)
        error = self.queue(till, card, 6000, "not_queued")["error"]

        health = self.ask(till, "GET", "health")[1]
        closed = self.call(self.host, f"days/{health['business_day']}/close", early=True)
        self.assertEqual((error["why"], error["left"]), ("card_quota", 5000))
        self.assertEqual([(x["queued"]["count"], x["queued"]["amount"]) for x in (health, closed)], [(1, 15000)] * 2)

    def test_a_wrong_pin_is_queued_and_later_refused_and_counts_once(self):
        card = self.known_card(60000, pin=PIN)

        with self.chain.offline(self.host):
            self.queue(self.host, card, 3000, "pin_required")
            order = self.queue(self.host, card, 3000, pin="0000")
        self.wait_sent()

        self.assertEqual((self.state(order)["why"], self.of_card(card)), ("pin_wrong", 60000))
        self.chain.restart_with(self.host, "online_wait_ms = 10000")
        self.chain.wait_at_rest(self.host)
        self.assertEqual(self.settle(order, "pin_wrong", tender="stored_value")["error"]["tries_left"], 4)
        self.assertEqual(self.settle(order, tender="stored_value", pin=PIN)["balance"]["principal"], 57000)
        self.prove()

    def test_bad_input_has_its_message_and_changes_nothing(self):
        rich, poor, blocked = (self.known_card(paid) for paid in (60000, 2999, 60000))
        till, account = self.cashier(2), self.account_of(self.known_card(60000, pin=PIN))
        self.set_limit(self.host, 5000)
        self.cut(self.host)
        self.call(self.host, "cards/block", 200, card_no=blocked)
        before = self.listed(till), self.chain.health(self.host)["seq"]
        mixed = [{"type": "stored_value", "amount": 2000}, {"type": "cash", "amount": 1000}]

        errors = [answer["error"] for answer in (
            self.queue(till, rich, 5001, "not_queued"),
            self.queue(till, rich, 20001, "not_queued"),
            self.queue(till, poor, 3000, "not_queued"),
            self.queue(till, rich, 3000, "not_queued", tenders=mixed),
            self.order(till, "sales", "pin_required", account=account, amount=3000, queue=True),
            self.queue(till, "60009999", 3000, "forbidden"),
            self.queue(self.host, "60009999", 3000, "payable_changed", expected_payable=2999),
            self.queue(till, blocked, 3000, "card_blocked"),
            self.sell(till, rich, 3000, "insufficient_here"))]

        self.assertEqual([x["why"] for x in errors[:4]], ["store_quota", "card_quota", "too_little", "not_by_balance"])
        self.assertEqual(len({text for x in errors for text in x["message"].values()}), 2 * len(errors))
        self.assertEqual((self.listed(till), self.chain.health(self.host)["seq"]), before)

    def test_nothing_is_queued_without_the_quota(self):
        with self.chain.offline(self.other):
            self.queue(self.other, "60009999", 3000, "unknown_card")

    def test_nothing_is_queued_that_hq_has_paid_or_refused(self):
        card = self.booked_card(5000)
        self.chain.restart_with(self.host, "online_wait_ms = 10000")
        self.chain.wait_at_rest(self.host)

        self.queue(self.host, card, 3000, 201)
        self.queue(self.host, self.booked_card(5000, pin=PIN), 3000, "pin_wrong", pin="0000")

        self.assertEqual(self.listed(self.host)["orders"], [])

    def test_an_order_waits_for_its_holder(self):
        card = self.known_card(10000, pin=PIN)  # too little for a reserve

        with self.chain.offline(self.other):
            order = self.queue(self.host, card, 3000, pin=PIN)
            wait_until(lambda: self.state(order).get("why") == "insufficient_here", 300, every=0.1)
        self.wait_sent()

        self.assertEqual((self.state(order)["state"], self.of_card(card)), ("done", 7000))

    def test_an_order_waits_for_a_quota(self):
        card = self.booked_card(60000)
        self.chain.set_quota("fetched", 1, store=self.code)

        with self.chain.offline(self.host):
            order = self.queue(self.host, card, 3000)
        wait_until(lambda: self.state(order).get("why") == "store_limit_reached", 300, every=0.1)
        self.chain.set_quota("fetched", "none", store=self.code)
        self.wait_sent()

        self.assertEqual((self.state(order)["state"], self.of_card(card)), ("done", 57000))

    def test_what_hq_knows_of_a_card_decides_its_order(self):
        blocked, guarded = self.booked_card(5000), self.booked_card(5000, pin=PIN)
        first, second = self.booked_card(5000, pin=PIN), "60008888"
        self.chain.restart_with(self.other, "online_wait_ms = 10000")
        self.chain.wait_at_rest(self.other)
        self.order(self.other, "cards/link", 200, card_no=first, new_card_no=second, pin=PIN)
        self.call(self.other, "cards/block", 200, card_no=blocked)
        self.wait_for(self.other)

        with self.chain.offline(self.host):
            orders = [self.queue(self.host, card, 3000) for card in (blocked, guarded, "60009999")]
            orders += [self.queue(self.host, second, 3000, pin=PIN)]
        self.wait_sent()

        self.assertEqual([self.state(x).get("why") for x in orders],
                         ["card_blocked", "pin_required", "unknown_card", None])
        self.assertEqual([self.of_card(card) for card in (blocked, guarded, first)], [5000, 5000, 2000])
        self.prove()

    def account_of(self, card):
        return self.call(self.other, "cards/search", 200, card_no=card)["accounts"][0]["account"]

    def at_hq(self, path, **body):
        hq = self.chain.hq()
        status, _, answer = http(f"{hq['url']}/v1/{path}", "POST", hq["token"], {"reason": REASON[1], **body}, None, 60)
        self.assertEqual(status, 200, answer)

    def retry_all(self):
        """A start tries the refused orders again, and then the waiting ones."""
        self.chain.restart_with(self.host, "online_wait_ms = 10000")
        self.wait_sent()

    def test_a_card_that_comes_into_use_later_never_pays(self):
        opened, opened_here, in_stock, linked, imported = (f"6001{next(self.numbers):06d}" for _ in range(5))
        old = self.booked_card(50000)
        self.call(self.other, "cards", card_no=in_stock)

        with self.chain.offline(self.host):
            orders = [self.queue(self.host, x, 20000) for x in (opened, opened_here, in_stock, linked, imported)]
            for host, card in ((self.other, opened), (self.host, opened_here)):
                self.call(host, "cards", card_no=card)
            for host, card in ((self.other, opened), (self.host, opened_here), (self.other, in_stock)):
                self.top_up(host, card, 50000)
            self.wait_for(self.other)
            self.at_hq("cards/replace", card_no=old, new_card_no=linked)
            self.at_hq("imports", rows=[{"card_no": imported, "store": "0101", "principal": 50000}])
        self.wait_sent()
        for any_pin in ({}, {"pin": "0000"}):
            self.settle(orders[0], "unknown_card", tender="stored_value", **any_pin)

        self.assertEqual([self.state(x)["why"] for x in orders], ["unknown_card"] * 5)
        self.assertEqual([self.of_card(x) for x in (opened, opened_here, in_stock, old, imported)], [50000] * 5)

    def test_a_card_in_stock_does_not_pay_by_a_later_merge_or_a_top_up_that_hq_lacks(self):
        cards = gone, stays, unbooked = [f"6001{next(self.numbers):06d}" for _ in range(3)]
        older = [self.booked_card(50000), self.booked_card(50000)]
        for card in cards:
            self.call(self.other, "cards", card_no=card)
        self.wait_for(self.other)

        with contextlib.ExitStack() as outage:
            outage.enter_context(self.chain.offline(self.host))
            orders = [self.queue(self.host, card, 20000) for card in cards]
            for merged, into in ((gone, older[0]), (older[1], stays)):
                self.at_hq(f"accounts/{self.account_of(merged)}/merge", into=self.account_of(into))
            with self.chain.offline(self.other):
                self.top_up(self.other, unbooked, 50000)
                outage.close()
                self.wait_sent()
                self.assertEqual([self.state(x)["why"] for x in orders], ["unknown_card"] * 3)
        self.wait_for(self.other)
        self.settle(orders[2], "unknown_card", tender="stored_value")

        wait_until(lambda: [self.of_card(x) for x in cards] == [50000] * 3, what="the balances after both sweeps")

    def test_a_block_counts_from_its_time_in_an_offline_store_and_a_blocked_successor_refuses(self):
        lost, replaced = self.known_card(50000), self.known_card(50000)

        with self.chain.offline(self.host):
            with self.chain.offline(self.other):
                self.call(self.other, "cards/block", 200, card_no=lost)
                orders = [self.queue(self.host, card, 3000) for card in (lost, replaced)]
            self.wait_for(self.other)
            for card in (lost, replaced):
                self.at_hq("cards/replace", card_no=card, new_card_no=f"7{card}")
            self.at_hq("cards/block", card_no=f"7{replaced}")
        self.wait_sent()

        self.assertEqual([(self.state(x)["why"], self.of_card(card)) for x, card in zip(orders, (lost, replaced))],
                         [("card_blocked", 50000)] * 2)

    def test_a_card_or_pin_that_is_replaced_later_still_pays(self):
        cards = replaced, new_pin, both, merged = [self.known_card(50000, pin=PIN) for _ in range(4)]
        first_pin, stays = self.booked_card(50000), self.booked_card(100, pin=NEW_PIN)

        with self.chain.offline(self.host):
            orders = [self.queue(self.host, card, 3000, pin=PIN) for card in cards]
            orders += [self.queue(self.host, first_pin, 3000)]
            for card in (new_pin, both, first_pin):
                self.at_hq("cards/pin", card_no=card, new_pin=NEW_PIN)
            for card in (replaced, both):
                self.at_hq("cards/replace", card_no=card, new_card_no=f"7{card}")
            self.at_hq(f"accounts/{self.account_of(merged)}/merge", into=self.account_of(stays))
        self.wait_sent()

        self.assertEqual([self.state(x)["state"] for x in orders], ["done"] * 5)
        self.assertEqual([self.of_card(x) for x in (replaced, new_pin, both, first_pin)], [47000] * 4)
        # The merged account's value may still be on its way into the remaining one.
        self.assertEqual(self.chain.sql(
            "SELECT sum(principal + in_transit) FROM book.account_balance WHERE account = ANY"
            f" (trib.kin((SELECT account FROM book.card WHERE {self.chain.is_card(stays)})))"), [["47100"]])
        self.prove()

    def test_a_card_or_pin_that_was_replaced_before_does_not_pay(self):
        replaced, new_pin, found = (self.known_card(50000, pin=PIN) for _ in range(3))

        with self.chain.offline(self.host):
            self.at_hq("cards/replace", card_no=replaced, new_card_no=f"7{replaced}")
            self.at_hq("cards/pin", card_no=new_pin, new_pin=NEW_PIN)
            self.at_hq("cards/block", card_no=found)
            orders = [self.queue(self.host, card, 3000, pin=PIN) for card in (replaced, new_pin, found)]
            self.at_hq("cards/unblock", card_no=found)
        self.wait_sent()

        self.assertEqual([self.state(x)["why"] for x in orders], ["card_blocked", "pin_wrong", "card_blocked"])
        self.assertEqual([self.of_card(x) for x in (replaced, new_pin, found)], [50000] * 3)

    def test_a_card_that_is_blocked_later_pays_once_it_is_replaced(self):
        card = self.known_card(50000)
        with self.chain.offline(self.host):
            order = self.queue(self.host, card, 3000)
            self.at_hq("cards/block", card_no=card)
        self.wait_sent()
        self.assertEqual(self.state(order)["why"], "card_blocked")

        self.at_hq("cards/replace", card_no=card, new_card_no=f"7{card}")
        self.retry_all()

        wait_until(lambda: self.state(order)["state"] == "done", every=0.1)
        self.prove()
        self.assertEqual(self.of_card(card), 47000)

    def test_an_earlier_pin_fetches_no_more_than_the_store_may_queue(self):
        """A host can claim any time for an order. Here HQ has lowered the quota instead."""
        card = self.known_card(50000, pin=PIN)

        with self.chain.offline(self.host):
            orders = [self.queue(self.host, card, amount, pin=PIN) for amount in (3000, 2001, 2000)]
            self.at_hq("cards/pin", card_no=card, new_pin=NEW_PIN)
            self.chain.set_quota("queued_per_card", 5000, store=self.code)
        self.wait_sent()

        self.assertEqual([self.state(x).get("why") for x in orders], [None, "pin_required", None])
        self.assertEqual(self.of_card(card), 45000)

    def test_a_member_without_the_card_is_queued_only_with_the_pin(self):
        card, unguarded = self.known_card(50000, pin=PIN), self.booked_card(50000)
        accounts = self.account_of(card), self.account_of(unguarded)

        with self.chain.offline(self.host):
            orders = [self.order(self.host, "sales", 202, account=x, pin=PIN, amount=15000, queue=True)
                      for x in accounts]
            self.assertEqual(self.queue(self.host, card, 5001, "not_queued", pin=PIN)["error"]["why"], "card_quota")
        self.wait_sent()

        self.assertEqual([(x["card"], x["account"]) for x in orders], [(None, x) for x in accounts])
        self.assertEqual([self.state(x).get("why") for x in orders], [None, "pin_required"])
        self.assertEqual([self.of_card(x) for x in (card, unguarded)], [35000, 50000])
        self.prove()

    def test_an_old_copy_of_the_disk_has_no_order_paid_twice(self):
        self.chain.restart_with(self.chain.hq(), "clone_quiet_s = 1")
        (_, (refused,)), card, data = self.refused(3000), self.booked_card(60000), self.host["data"]
        with self.chain.offline(self.host):
            self.queue(self.host, card, 3000)
            self.chain.kill(self.host)
            shutil.copytree(data, data + ".old")
            self.chain.start(self.host)
        self.settle(refused, tender="cash", amount=3000)
        self.wait_sent()

        self.chain.kill(self.host)
        shutil.rmtree(data)
        shutil.move(data + ".old", data)
        self.chain.start(self.host)
        wait_until(lambda: (self.chain.health(self.host) or {}).get("history") == "complete", 300, every=0.1)
        self.assertEqual(self.ask(self.host, "GET", "health")[0], 401)
        self.chain.pair_again(self.host)
        self.wait_sent()

        self.settle(refused, "order_conflict", tender="cash", amount=3000)
        self.assertEqual((self.of_card(card), self.listed(self.host)["orders"]), (57000, []))

    def test_a_working_host_is_replaced_only_if_its_queue_is_given_up_and_an_exception_has_the_sum(self):
        self.refused(3000, 2000)
        wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.reported_status JOIN trib.store USING (store)"
                                          f" WHERE code = '{self.code}' AND queued_count = 2"))

        status, said = self.chain.tribctl_status("store", "replace", self.code, "--yes", *REASON)
        self.addCleanup(self.chain.kill, self.replace())

        self.assertEqual((status, "--give-up-queued" in said), (1, True))
        (kind, evidence), = self.exceptions()
        self.assertEqual((kind, *map(json.loads(evidence).get, ("queued_count", "queued_amount"))),
                         ("left_on_host", 2, 5000))

    def test_a_repaired_host_has_an_order_paid_whose_grant_the_damaged_one_got(self):
        self.chain.restart_with(self.chain.hq(), "clone_quiet_s = 1")
        card = self.known_card(50000, pin=PIN)
        self.sell(self.host, self.card(self.host, 100), 100)
        self.wait_for(self.host)
        wait_until(lambda: self.chain.sql(f"SELECT 1 FROM trib.claim JOIN trib.store USING (store)"
                                          f" WHERE code = '{self.code}'"))
        self.cut(self.host)
        order = self.queue(self.host, card, 3000, pin=PIN)
        process.end([self.chain.process(self.host["name"])], signal.SIGTERM, 20)
        damage(self.host["data"] + "/journal.db", "receipt")
        self.chain.sql("INSERT INTO trib.queued_pin (store, order_no, amount, granted, is_wrong) SELECT store,"
                       f" '{order['order_no']}', 3000, 3000, false FROM trib.store WHERE code = '{self.code}'")

        self.chain.start(self.host)
        # Otherwise the damaged incarnation may send the order itself, and meet the planted grant.
        wait_until(lambda: "page_damaged" in pathlib.Path(self.chain.log(self.host["name"])).read_text("utf-8"))
        self.chain.heal(self.host)

        wait_until(lambda: (self.chain.health(self.host) or {}).get("history") == "complete", 300, every=0.1)
        self.wait_sent()
        self.assertEqual((self.state(order)["state"], self.of_card(card)), ("done", 47000))
        self.prove("journal_damaged")

    def test_a_card_that_was_opened_offline_pays_when_hq_knows_it(self):
        with self.chain.offline(self.other):
            card = self.card(self.other, 5000)
            with self.chain.offline(self.host):
                order = self.queue(self.host, card, 3000)
            self.wait_sent()
            self.assertEqual(self.state(order)["why"], "unknown_card")
        self.chain.wait_at_rest(self.other)

        self.chain.restart_with(self.host, "online_wait_ms = 10000")

        wait_until(lambda: self.state(order)["state"] == "done", every=0.1)
        self.wait_for(self.host)
        self.assertEqual(self.of_card(card), 2000)

    def test_a_younger_order_of_a_card_waits_for_the_older_one(self):
        card = self.booked_card(60000)
        self.chain.set_quota("fetched", 2000, store=self.code)

        with self.chain.offline(self.host):
            older, younger = (self.queue(self.host, card, amount) for amount in (3000, 1000))

        wait_until(lambda: [self.state(x).get("why") for x in (older, younger)] == [
            "store_limit_reached", "order_in_progress"], 300, every=0.1)

    def test_repeats_and_quotes_of_an_unknown_card_are_no_further_misses(self):
        self.chain.set_quota("misses", 3, store=self.code)
        self.set_limit(self.host, 5000)
        self.cut(self.host)

        for _ in range(4):
            self.call(self.host, "quotes", 200, card_no="60007771", amount=100, queue=True)
        for card in ["60007771", "60007772"] * 3 + ["60007773"]:
            self.queue(self.host, card, 100, order_no=card)

        self.assertEqual(self.chain.till(self.code, "POST", "/v1/cards/search", {"card_no": "60007774"})[0], 429)

    def test_an_order_is_queued_while_hq_is_down(self):
        card = self.booked_card(60000)

        self.chain.kill(self.chain.hq())
        self.queue(self.host, card, 3000)
        self.chain.start(self.chain.hq())
        self.wait_sent()

        self.assertEqual(self.of_card(card), 57000)

    def test_another_tender_pays_a_refused_order_once_and_frees_its_card(self):
        card, (order,) = self.refused(3000)
        self.cut(self.host)
        self.assertEqual(self.queue(self.host, card, 100, "not_queued")["error"]["why"], "refused_before")

        self.settle(order, "payable_changed", tender="cash", amount=2900)
        paid, again = (self.settle(order, key="pay", tender="cash", amount=3000) for _ in range(2))
        self.settle(order, "order_conflict", tender="cash", amount=3000)

        repeat = self.queue(self.host, card, 3000, 201, order_no=order["order_no"])
        self.assertEqual([(x["txn"], x["tenders"]) for x in (again, repeat)],
                         [(paid["txn"], [{"type": "cash", "amount": 3000}])] * 2)
        self.queue(self.host, card, 100)
        self.chain.heal(self.host)
        self.wait_sent()
        self.assertEqual((self.of_card(card), self.listed(self.host)["queued"]["left"]), (0, 200000))
        self.prove()

    def test_a_write_off_is_a_free_sale_that_counts_against_the_quota(self):
        card, (order,) = self.refused(3000)

        self.call(self.cashier(2), f"queued-orders/{order['order_no']}/settle", "forbidden", write_off=True)
        sale = self.settle(order, write_off=True)

        self.prove()
        self.cut(self.host)
        listed = self.listed(self.host)
        self.assertEqual((sale["list_amount"], sale["payable"], self.of_card(card)), (3000, 0, 100))
        self.assertEqual((listed["orders"], listed["queued"]["left"]), ([], 197000))
        self.assertEqual(self.queue(self.host, card, 100, "not_queued")["error"]["why"], "refused_before")


@pytest.mark.slow
class Later(QueueCase):
    """The chain's clock only moves forward, so each test begins in a new year."""

    @classmethod
    def make_chain(cls):
        cls.years = iter(range(2031, 2037))
        return DatedChain("2030-03-01")

    def setUp(self):
        self.year = next(self.years)
        self.set_time("03-01", "20:00")
        self.chain.wait_at_rest(self.chain.store("0101"))
        super().setUp()

    def set_time(self, day, clock):
        self.chain.set_time(f"{self.year}-{day}", clock)

    def restart_at(self, day, clock):
        """A running agent that is offline would continue the relay's last time."""
        self.chain.kill(self.host)
        self.set_time(day, clock)
        self.chain.start(self.host)
        self.assertEqual(self.chain.health(self.host)["business_day"], f"{self.year}-{day}")

    def test_the_evenings_14_are_paid_next_morning_when_it_costs_20(self):
        rules = pathlib.Path(self.chain.dir, "rules.json")
        rules.write_text(json.dumps({"name": "evening", "account_types": [{"name": "default"}], "promotions": [
            {"id": "evening", "type": "percentage", "value": 30, "when": {"hours": ["19:00", "22:00"]}}]}), "ascii")
        self.chain.publish_rules(str(rules))
        self.chain.wait_at_rest(self.host)
        card, bread = self.booked_card(10000), [{"sku": "BREAD", "qty": 1000, "amount": 2000}]

        with self.chain.offline(self.host):
            quote = self.call(self.host, "quotes", 200, card_no=card, lines=bread, queue=True)
            order = self.queue(self.host, card, 2000, lines=bread)
            self.restart_at("03-02", "08:00")
        self.wait_sent()

        sale = self.state(order)
        self.assertEqual([x["payable"] for x in (quote, order, sale)], [1400] * 3)
        self.assertEqual((sale["business_day"], sale["discounts"], self.of_card(card)),
                         (f"{self.year}-03-02", [{"rule": "manual_off", "amount": 600}], 8600))
        self.assertEqual(self.chain.tribctl_status("books", "check")[0], 0)

    def test_a_till_cancels_its_own_for_ten_minutes_and_cancels_count_for_30_days(self):
        card, till = self.known_card(10000), self.cashier(2)

        with self.chain.offline(self.host):
            soon, late = (self.queue(till, card, 3000) for _ in range(2))
            self.cancel(self.cashier(3), soon, "forbidden")
            self.cancel(till, soon)
            self.restart_at("03-01", "20:20")
            self.cancel(till, late, "forbidden")
            self.cancel(self.host, late)
        self.wait_sent()

        self.queue(till, card, 3000, "order_cancelled", order_no=soon["order_no"])
        self.assertEqual(self.of_card(card), 10000)
        for clock, left in (("19:00", 194000), ("21:00", 200000)):
            self.set_time("03-31", clock)
            wait_until(lambda: self.chain.health(self.host)["clock"]["at"][5:13] >= f"03-31T{clock[:2]}")
            self.assertEqual(self.listed(till)["queued"]["left"], left)

    def test_a_daily_number_is_a_repeat_at_midnight_and_a_new_order_in_the_morning(self):
        card, till = self.known_card(10000), self.cashier(2, "--numbers", "daily")

        with self.chain.offline(self.host):
            self.restart_at("03-01", "23:56")
            first = self.queue(till, card, 1000, order_no="1")
            self.restart_at("03-02", "00:00:05")
            repeat = self.queue(till, card, 1000, order_no="1")
            self.restart_at("03-02", "08:00")
        self.wait_sent()
        second = self.sell(till, card, 1000, order_no="1")

        self.assertEqual(repeat, first)
        self.assertEqual((second["replayed"], second["balance"]["principal"]), (False, 8000))
