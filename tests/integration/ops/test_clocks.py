"""The clock of one machine is wrong: every till sells on, and every doctor names that machine.
tests/clocks/machines prints a larger table of the same."""

import datetime
import json
import os
import unittest

import pytest

from clock_chain import ClockChain
from clock_host import HAS_FAKETIME
from harness import wait_until

DAY = 86400
RULES = {"name": "bonus", "top_ups": [{"id": "bonus", "steps": [{"paid": 50000, "bonus": 5000}],
                                      "expires_days": 30}],
         "account_types": [{"name": "default", "consumption": "pro_rata", "clawback": "debt"}]}


@unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
@pytest.mark.extended
@pytest.mark.without_refills("each card's value must stay in its home, however often the other store fetches some")
class Clocks(unittest.TestCase):
    """Two regions with a store each. Each test sets the clocks right again."""

    @classmethod
    def setUpClass(cls):
        cls.chain = ClockChain(stores=2, regions=2)
        cls.chain.__enter__()
        cls.addClassCleanup(cls.chain.__exit__, None, None, None)
        cls.chain.open_cards()

    def setUp(self):
        """The test before may have stopped a daemon, and each link takes its time to come back. A restarted HQ
        lists a store as online by its last heartbeat, even before the store's relay has connected again. So we also
        wait until value moves both ways, while all clocks are right."""
        wait_until(lambda: {row["state"] for row in self.chain.tribctl("store", "list")} ==
                   {"online"}, 60, "all stores are online at HQ, which")
        wait_until(lambda: self.chain.sell("0101", "0201") == self.chain.sell("0201", "0101") == "sold", 60,
                   "each region gets the other's value, which")

    def set_clock(self, name, seconds):
        self.chain.set_clock(name, seconds)
        self.addCleanup(self.chain.set_clock, name, 0)

    def assert_all_sell(self):
        """Also to customers whose money is in the other region's store."""
        self.assertEqual({(code, home): self.chain.sell(code, home) for code in ("0101", "0201")
                          for home in ("0101", "0201")},
                         {(code, home): "sold" for code in ("0101", "0201")
                          for home in ("0101", "0201")})

    def test_two_seconds_between_a_store_and_hq_refuse_nothing(self):
        for seconds in (-240, -2, 2, 240):
            self.set_clock("store-0101", seconds)
            self.assert_all_sell()

    def test_a_wrong_clock_above_the_stores_refuses_nothing_and_is_named(self):
        machines = (self.chain.store("0101"), self.chain.relay(1), self.chain.hq())
        for name, code, own in (("hq", "clock_hq_off", 2), ("relay-1", "clock_relay_off", 1)):
            self.set_clock(name, 330)
            self.assert_all_sell()
            for i, node in enumerate(machines):
                wanted = {"clock_own_off" if i == own else code: (330000, "fast")}
                wait_until(lambda node=node, wanted=wanted: wanted == {
                    c: (f["off_ms"], f.get("side"))
                    for c, f in self.chain.wrong_clocks(node).items()}, 60,
                    f"{node['name']} says {wanted}, which")
            self.set_clock(name, 0)
            self.assert_all_sell()

    def test_a_year_that_only_hq_has_seen_holds_up_no_rules_and_ends_no_bonus(self):
        self.set_clock("hq", 365 * DAY)
        path = os.path.join(self.chain.dir, "bonus.json")
        with open(path, "w", encoding="ascii") as f:
            json.dump(RULES, f)
        version = self.chain.publish_rules(path)
        wait_until(lambda: all(self.chain.health(s)["rules_version"] == version
                               for s in self.chain.stores()), 30, "each store has the rules, which")
        for code, path, body in (
                ("0101", "/v1/cards", {"card_no": "7001"}),
                ("0101", "/v1/top-ups", {"order_no": "G1", "card_no": "7001", "paid": 50000,
                                         "tender": "cash"}),
                ("0201", "/v1/sales", {"order_no": "G2", "card_no": "7001", "amount": 54000})):
            status, _, answer = self.chain.till(code, "POST", path, body)
            self.assertEqual(status, 201, answer)

    def restart(self, node):
        self.chain.kill(node)
        self.chain.start(node)

    def wait_said(self, node, code):
        wait_until(lambda: code in self.chain.wrong_clocks(node), 60, f"{code} is found, which")

    def assert_sells_today(self):
        status, _, answer = self.chain.till("0101", "POST", "/v1/sales", {
            "order_no": f"S{next(self.chain.orders)}", "card_no": "60000101", "amount": 10})
        self.assertEqual(status, 201, answer)
        day = datetime.date.fromisoformat(answer["business_day"])
        self.assertLessEqual(abs((day - datetime.date.today()).days), 1)
        return day

    def test_a_host_with_an_empty_battery_sells_while_hq_clock_is_wrong(self):
        store = self.chain.store("0101")
        self.set_clock("store-0101", -3650 * DAY)
        self.set_clock("hq", 330)
        self.wait_said(self.chain.relay(1), "clock_hq_off")
        self.restart(store)
        self.wait_said(store, "clock_hq_off")
        self.assert_sells_today()

    def test_a_relay_a_year_ahead_that_hq_has_not_seen_misleads_no_store(self):
        store, relay, hq = self.chain.store("0101"), self.chain.relay(1), self.chain.hq()
        self.chain.kill(hq)
        for node in self.chain.stores():
            self.addCleanup(wait_until, lambda node=node: self.chain.is_online(node), 60,
                            "the store is online, which")
        self.addCleanup(self.restart, store)
        self.addCleanup(self.chain.start, hq)
        self.set_clock("relay-1", 365 * DAY)
        self.restart(relay)
        self.restart(store)
        wait_until(lambda: self.chain.wrong_clocks(store), 60, "the store is connected to its relay, which")
        day = self.assert_sells_today() + datetime.timedelta(days=2)
        status, _, answer = self.chain.till("0101", "POST", f"/v1/days/{day}/close", {})
        self.assertEqual((status, answer["error"]["param"]), (400, "day"), answer)

    def last_seen(self):
        """When HQ says that it last heard store and relay, and the relay its store."""
        rows = [*self.chain.tribctl("store", "list"), *self.chain.tribctl("region", "list"),
                *self.chain.tribctl("region", "show", node=self.chain.relay(1))]
        return [datetime.datetime.fromisoformat(row["last_seen"].replace("Z", "+00:00"))
                for row in rows if row["last_seen"] is not None]

    def test_times_of_last_contact_from_a_year_ahead_are_set_right(self):
        store = self.chain.store("0101")
        for name in ("hq", "relay-1"):
            self.set_clock(name, 365 * DAY)
        wait_until(lambda: max(self.last_seen()).year > datetime.date.today().year, 30,
                   "a time of last contact lies ahead, which")
        self.chain.kill(store)  # so that nobody hears it anew
        self.addCleanup(wait_until, lambda: self.chain.is_online(store), 60, "0101 is online, which")
        self.addCleanup(self.chain.start, store)
        for name in ("hq", "relay-1"):
            self.set_clock(name, 0)
        soon = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(minutes=5)
        wait_until(lambda: max(self.last_seen()) < soon, 60, "no time of last contact lies ahead, which")

    def test_a_heartbeat_that_postgresql_s_clock_put_ahead_is_not_reported(self):
        store, hq = self.chain.store("0101"), self.chain.hq()
        self.chain.kill(store)
        self.addCleanup(wait_until, lambda: self.chain.is_online(store), 60, "0101 is online, which")
        self.addCleanup(self.chain.start, store)
        self.chain.kill(hq)
        self.chain.sql("update trib.reported_status set is_reporting = false, last_seen = now() + interval '1 year'")
        self.chain.start(hq)
        row = next(row for row in self.chain.tribctl("store", "list") if row["store"] == "0101")
        self.assertEqual((row["state"], row["last_seen"]), ("offline", None))

    def test_a_code_is_valid_for_a_day_by_whatever_clock_postgresql_has(self):
        self.set_clock("postgres", 3 * DAY)
        self.assert_all_sell()
        self.chain.add_store("0102", 1)
