"""A chain sees the sales that its stores refused because value or PIN was out of reach: at HQ, at the relay, in
tribctl and in the metrics. Store 0101 holds the cards' value. Each test sells in another store."""

import time
import unittest
import urllib.request
from datetime import datetime
from unittest import mock

import pytest

from clock_host import ahead
from console_case import ConsoleCase, OneDayChain, lacking
from harness import wait_until


@pytest.mark.extended
@unittest.skipIf(lacking(), lacking())
class Availability(ConsoleCase):
    @classmethod
    def make_chain(cls):
        return OneDayChain(stores=3, regions=1, online_wait_ms=5000)

    def card_known_in(self, store, card, **more):
        self.till("0101", "cards", card_no=card, **more)
        self.till("0101", "top-ups", order_no=card, card_no=card, paid=9000, tender="cash")
        self.chain.wait_booked()
        wait_until(lambda: self.till(store, "cards/search", card_no=card)["accounts"])
        return card

    def refusal(self, store, order_no, card, **more):
        body = {"order_no": order_no, "card_no": card, "amount": 3000, **more}
        return self.chain.till(store, "POST", "/v1/sales", body)[2]["error"]

    def metric(self, node, name, *labels):
        with urllib.request.urlopen(node["url"] + "/metrics") as page:
            return sum(float(line.split()[-1]) for line in page.read().decode().splitlines()
                       if f"_store_{name}{{" in line and all(f'"{label}"' in line for label in labels))

    def hosts_off(self):
        tasks = self.ask("finance1", "GET today")[1]["tasks"]
        return [(task["link"], task["count"]) for task in tasks if task["kind"] == "host_off"]

    def test_a_refused_queued_order_is_shown_until_it_is_written_off(self):
        chain, host = self.chain, self.chain.store("0101")
        chain.set_quota("queued", 200000, store="0101")
        wait_until(lambda: chain.health(host).get("queued"))
        with chain.offline(host):
            wait_until(lambda: chain.health(host).get("unreachable"))
            chain.till("0101", "POST", "/v1/sales",
                       {"order_no": "Q1", "card_no": "6999", "amount": 3000, "queue": True, "operator": "李娜"})
        wait_until(lambda: chain.tribctl("store", "show", "0101")["queued_refused_count"], every=0.5)

        self.page.sign_in("finance1")
        self.page.see("Queued orders that could not be charged: 1", ".tasks")
        self.page.go("/stores?store=0101")
        self.page.see("Unpaid queued orders: 1, of ¥30.00.", ".details")
        chain.till("0101", "POST", "/v1/queued-orders/Q1/settle", {"write_off": True, "operator": "8"}, "write-off")
        wait_until(lambda: chain.sql("SELECT 1 FROM book.loss_hit"), every=0.5)
        self.page.go("/reports/loss-prevention")

        self.page.see("A queued order of ¥30.00 was written off; cashier 李娜, approved by 8", ".hits")
        self.assertEqual(chain.sql("SELECT item FROM trib.report_sum WHERE topic = 'manual_off'"), [])
        self.page.look("written-off", phone=True)

    def test_each_refused_order_counts_once_after_an_outage_and_a_crash(self):
        chain, host = self.chain, self.chain.store("0102")
        card, with_pin = self.card_known_in("0102", "6001"), self.card_known_in("0102", "6002", pin="246813")

        with chain.offline(host):
            errors = [self.refusal("0102", "S1", card), self.refusal("0102", "S2", card),
                      self.refusal("0102", "S3", with_pin, pin="246813")]
            self.till("0102", "quotes", order_no="Q", card_no=card, amount=3000)
            chain.kill(host)
            chain.start(host)
            errors.append(self.refusal("0102", "S1", card))
            since = datetime.fromisoformat(chain.health(host)["unreachable_since"]).timestamp()
            wait_until(lambda: time.time() > since + 4, what="the outage is long enough to be measured, which")
        wait_until(lambda: self.metric(chain.hq(), "refused_sales", "0102"), every=0.5)

        self.assertEqual([error["code"] for error in errors],
                         ["insufficient_here", "insufficient_here", "pin_unavailable", "insufficient_here"])
        for shown in (chain.tribctl("store", "show", "0102"), chain.tribctl("region", "show", node=chain.relay(1))[1]):
            self.assertEqual((shown["refused_for_value"], shown["refused_for_pin"]), (2, 1))
        for node in (chain.hq(), chain.relay(1)):
            self.assertEqual(self.metric(node, "refused_sales", "0102", "insufficient_here"), 2)
            self.assertGreater(self.metric(node, "offline_seconds", "0102"), 0)
        for user, node in (("region1", chain.relay(1)), ("finance1", chain.hq())):
            self.page.sign_in(user, node["url"])
            self.page.go("/stores")
            self.assertRegex(self.page.rows()[1][-2], r"^3\s*\d+ min offline$")
            self.page.go("/stores?store=0102")
            wait_until(lambda: self.page.texts(".availability dd")[:2] == ["2", "1"])
        self.page.look("refused-sales", phone=True)

    def test_today_names_a_host_that_was_switched_off_while_its_customers_were_refused(self):
        chain, card = self.chain, self.card_known_in("0103", "6003")
        nodes = [*chain.stores(), chain.relay(1), chain.hq()]

        chain.kill(nodes[0])
        wait_until(lambda: self.metric(chain.hq(), "up", "0101") == 0, every=0.5)
        self.refusal("0103", "S0", card, amount=9001)  # more than the card has
        self.refusal("0103", "S1", card)
        wait_until(lambda: chain.sql("SELECT 1 FROM trib.availability WHERE holders ? '0101'"), every=0.5)
        before_it_reports = self.hosts_off()
        for node in nodes[1:]:
            chain.kill(node)
        with mock.patch.dict("os.environ", ahead(0.5)):
            for node in reversed(nodes):
                chain.start(node)

        self.assertEqual(before_it_reports, [])
        self.assertEqual(wait_until(self.hosts_off, every=0.5), [("/stores?store=0101", 1)])
        self.assertEqual(round(chain.tribctl("store", "show", "0101")["off_min"] / 60), 12)
        self.assertEqual(wait_until(lambda: chain.tribctl("store", "show", "0103")["refused_for_value"]), 1)
        self.page.sign_in("finance1")
        self.page.see("was switched off: leave it on at night", ".tasks")
        self.page.look("host-off", phone=True)
