"""Times 100 menus and 5 orders a second over all stores, with 200 articles, and then measures the idle chain's WAL.

TRIB_ORDER_STORES sets the number of stores, and makes the test judge these figures. A third of the menus are members'
first pages, which have suggestions from 20 sales."""

import asyncio
import concurrent.futures
import itertools
import os
import threading
import time

import pytest

import database
from harness import wait_until
from order_case import Checkout, OrderCase, OrderChain
from ordering_case import CATALOG
from page_connection import Connection

STORES, IS_MEASURED = int(os.environ.get("TRIB_ORDER_STORES", "2")), "TRIB_ORDER_STORES" in os.environ
SECONDS, MEMBERS = (60, 30) if IS_MEASURED else (2, 2)
MENUS_PER_S, ORDERS_PER_S = 100, 5


class TrueTimeChain(OrderChain):
    def has_fake_clock(self, name):
        return False

    def go_to(self, then):
        pass


def percentile(seconds, percent):
    return round(1000 * sorted(seconds)[min(len(seconds) * percent // 100, len(seconds) - 1)])


@pytest.mark.extended
class Load(OrderCase):
    catalog = CATALOG + "".join(f"A{n},商品{n},Article {n},kind{n % 10},类别{n % 10},Kind {n % 10},9,yes\n"
                                for n in range(190))

    @classmethod
    def new_chain(cls):
        return TrueTimeChain(stores=STORES, online_wait_ms=8000)

    def setUp(self):
        self.ring()
        is_over = threading.Event()
        self.enterContext(pool := concurrent.futures.ThreadPoolExecutor(1))
        self.addCleanup(is_over.set)
        pool.submit(lambda: [self.ring() for _ in iter(lambda: is_over.wait(2), True)])  # as each counter does

    def regular(self):
        """The cookies of a member who has bought 20 times."""
        customer = self.member_with()
        for n in range(20):
            self.till("/v1/sales", {
                "card_no": customer.member["card_no"], "tenders": [{"type": "cash", "amount": 2700}],
                "lines": [{"sku": f"A{n + k}", "qty": 1000, "amount": 900} for k in range(3)]})
        return f"member={customer.visitor.cookies['member']}"

    async def time_menus(self, cookies):
        async def ask(n):
            due, store = began + n / MENUS_PER_S, stores[n % len(stores)]
            await asyncio.sleep(due - time.monotonic())
            connection, cookie = await Connection(self.public).open(), cookies[n // 3 % len(cookies)] * (n % 3 == 0)
            status, _ = await connection.get(f"/menu?store={store}",
                                             f"X-Forwarded-For: 10.{100 + n % 100}.{n % 251}.1\r\nCookie: {cookie}")
            connection.writer.close()
            self.assertEqual(status, 200)
            return time.monotonic() - due

        began, stores = time.monotonic() + 1, list(self.boards)
        return await asyncio.gather(*map(ask, range(MENUS_PER_S * SECONDS)))

    def time_order(self, customer, store, due):
        """Returns the seconds from the payment until the board allows Start."""
        time.sleep(max(due - time.monotonic(), 0))
        order = self.place(customer)
        paid = time.monotonic()
        self.pay(order.payment)
        wait_until(lambda: self.boards[store].orders().get(order.number, {}).get("state") == "placed"
                   and self.boards[store].orders()[order.number]["is_booked"], every=0.1)
        return time.monotonic() - paid

    def checkout(self, customer, **choices):
        return Checkout(customer.visitor, **choices)

    def idle_wal(self):
        """The MB a day for each store. No order is open."""
        def position():
            return int(self.chain.sql("SELECT pg_current_wal_insert_lsn() - '0/0'")[0][0])

        for board in self.boards.values():
            for number, order in board.orders().items():
                for act in ("start", "ready", "collect") if order["state"] == "placed" else ():
                    board.expect(200, f"POST online-orders/{number}/{act}", {})
        self.chain.wait_at_rest(with_reports=True)
        time.sleep(11)  # an idle session reports its changes to autovacuum after 10 seconds
        for name, command in itertools.product(("template1", "postgres", "tributary"), ("ANALYZE", "VACUUM")):
            database.query(f"{self.chain.hq()['postgres']} dbname={name}", command)  # or autovacuum's work would count
        time.sleep(20)  # each page that the idle chain writes gets its full image
        first = position()
        time.sleep(SECONDS)
        return (position() - first) / SECONDS * 86400 / STORES / 1e6

    def test_menus_and_orders_are_quick(self):
        cookies, customers = [self.regular() for _ in range(MEMBERS)], []
        for _, store in zip(range(ORDERS_PER_S * SECONDS), itertools.cycle(self.boards)):
            customers.append((self.customer(store=store), store))
            customers[-1][0].add("Latte")
        self.chain.wait_at_rest(with_reports=True)

        with concurrent.futures.ThreadPoolExecutor(32) as pool:
            began = time.monotonic() + 1
            orders = [pool.submit(self.time_order, *one, began + n / ORDERS_PER_S) for n, one in enumerate(customers)]
            menus = asyncio.run(self.time_menus(cookies))
        orders = [order.result() for order in orders]

        for what, seconds in (("menus", menus), ("orders, from payment to the board", orders)):
            print(f"{len(seconds)} {what}: median, p99 and most", [percentile(seconds, p) for p in (50, 99, 100)], "ms")
        if IS_MEASURED:
            print(f"WAL of an idle store: {(wal := self.idle_wal()):.2f} MB a day")
            self.assertEqual((percentile(menus, 99) <= 200, max(orders) <= 3, wal <= 0.5), (True, True, True))
