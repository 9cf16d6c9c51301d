"""Online orders while links, hosts, daemons and the database fail."""

import concurrent.futures
import contextlib
import json
import os
import random
import time

import pytest

from harness import seeds, wait_until
from order_case import RULES, SHELF, Checkout, Order, OrderCase
from saved_machine import SavedMachine

CAKE, ORDERS = 18810, int(os.environ.get("TRIB_TEST_ORDERS", "0"))
ROUND = 400  # of Kills' orders, since a quarter of an hour takes at most 500
FAULTS = {"store-0101": ("store.online_order_created", "store.online_order_with_entry", "store.online_order_moved",
                         "store.online_orders_answered", "store.after_commit", "store.payment_answered"),
          "hq": ("hq.orders_answered", "hq.payment_answered", "hq.after_commit"),
          "crm": ("crm.order_after_create", "crm.orders_after_exchange", "crm.store_payment_after_commit",
                  "crm.store_payment_after_query")}


@pytest.mark.extended
class Outages(OrderCase):
    def offline(self):
        return self.chain.offline(self.chain.store("0101"))

    def test_case_07_the_checkout_says_soon_that_the_store_is_offline(self):
        customer, payments = self.fill(self.customer()), len(self.gateways.orders)
        checkout = self.checkout(customer)
        with self.offline():
            began = time.monotonic()
            page = checkout.send()

            self.assertLess(time.monotonic() - began, 10)  # the page waits 2.5 seconds; the rest is for busy machines
        self.assertIn("We cannot reach the store", page.error)
        self.assertEqual((customer.cart(), len(self.gateways.orders)), (("¥51", 3), payments))

    @contextlib.contextmanager
    def paid_while_offline(self, minutes):
        order = self.place(self.fill(self.customer()))
        with self.offline():
            self.pay(order.payment)
            wait_until(lambda: self.copy(order, "paid_at"))
            self.pass_time(60 * minutes)
            self.assertNotIn("Pick-up number", order.wait("Paid, but we cannot reach the store"))
            self.ring()
            yield order

    def test_case_08_after_two_minutes_offline_a_paid_order_is_placed(self):
        with self.paid_while_offline(2) as order:
            pass

        order.wait("Order placed")
        self.assertEqual(self.gateways.kept(order.payment), SHELF)

    def test_case_08_after_an_hour_offline_it_is_refunded(self):
        with self.paid_while_offline(60) as order:
            pass

        order.wait("¥51 have gone back")
        self.assertNotIn("sale", [kind for _, kind, _ in self.entries(order)])

    def test_case_08_an_order_that_a_manager_serves_meanwhile_is_sold_once(self):
        seller = self.employee("sell")
        with self.paid_while_offline(60) as order:
            seller.act(order, "serve", "approval_required")
            self.board.act(order, "serve", 201)
            seller.act(order, "start", "approval_required")
            for act in ("start", "ready", "collect"):
                self.board.act(order, act)

        order.wait("Collected All orders")
        self.assertEqual((self.entries(order), self.gateways.kept(order.payment)), ([("0101", "sale", SHELF)], SHELF))

    def test_a_cancel_waits_for_the_store_and_loses_against_its_start(self):
        order = self.placed(self.fill(self.customer()))
        self.board.wait(order, is_booked=True)
        with self.offline():
            self.assertIn("We have asked the store to cancel", order.press("cancel").text)
            self.board.act(order, "start")

        order.wait("The store had started")
        self.assertEqual(self.gateways.kept(order.payment), SHELF)


class CakeCase(OrderCase):
    def order_cake(self):
        """It is paid on the last day but one of a month, for the second of the next."""
        today = self.chain.now().date()
        first = (today.replace(day=28) + 4 * today.resolution).replace(day=1)
        customer = self.silver(coupon=False)
        self.go_to("08:00", days=(first - today).days - 2)
        customer.visitor = self.customer(customer.member).visitor
        customer.add("Birthday cake")
        return customer, self.placed(customer, at=self.slot("15:00", days=3), note="写：生日快乐")

    def replace_host(self):
        self.chain.wait_at_rest()
        self.chain.kill(self.chain.store("0101"))
        self.chain.replace("0101")
        self.boards["0101"] = self.pair_board("0101")


@pytest.mark.extended
class NewHost(CakeCase):
    stores = 2

    def test_case_13_a_new_host_gets_the_open_orders_and_not_the_others(self):
        customer, cake = self.order_cake()
        cancelled, unpaid = self.placed(self.fill(self.customer())), self.place(self.fill(self.customer()))
        cancelled.press("cancel")
        self.wait_kept(cancelled, 0)

        self.replace_host()

        self.board.wait(cake, payable=CAKE, note="写：生日快乐", is_inherited=True, is_later=True)
        unpaid.wait("Order not placed")
        self.assertEqual((list(self.board.orders()), self.board.ring()["due"]), ([cake.number], 0))
        self.assertIn("Order booked", cake.text())
        self.chain.wait_at_rest(with_reports=True)
        self.assertEqual(self.call("GET", f"/v1/settlements/{self.chain.now():%Y-%m}")[1]["prepaid"],
                         [{"store": "0101", "amount": CAKE}])
        self.go_to("15:00", days=2)
        self.assertEqual(self.board.ring()["due"], 1)
        self.board.hand_over(cake)
        cake.wait("Collected All orders")
        self.assertEqual(self.holdings(customer)[0], 33000 - CAKE)

    def test_only_the_new_host_can_cancel_an_order_of_the_old_one(self):
        customer = self.fill(self.silver())
        by_balance, by_wallet = self.placed(customer), self.placed(self.fill(self.customer()))
        self.replace_host()

        refund = {"order_no": "R1", "of": {"txn": self.board.wait(by_balance, is_inherited=True)["txn"]}}
        self.assertGreaterEqual(self.chain.till("0102", "POST", "/v1/refunds", refund)[0], 400)
        for order in (by_balance, by_wallet):
            self.board.wait(order, is_inherited=True)
            got, answer = self.board.ask(f"POST online-orders/{order.number}/cancel", {"reason": "by_store"})
            self.assertIn(got, (200, 201), answer)
            order.wait("Order cancelled")

        self.wait_kept(by_wallet, 0)
        self.assertEqual(self.holdings(customer)[:2], (33000, 0))

    def test_reports_of_a_stolen_host_stop_nothing_and_an_order_that_was_never_made_stays_on_today(self):
        order = self.placed(self.fill(self.customer()))
        txn, ids = self.copy(order, "txn"), self.host_ids()
        for forged in ({"txn": "0101-99999999999-1"}, {"txn": txn, "pickup_ms": 4000000000000}):
            report = json.dumps({"number": order.number, "state": "ready", "version": 99, "payable": 1, **forged})
            self.chain.sql(f"SELECT crm.take_order_report({ids['node']}, {ids['incarnation']}, '{report}', now())")
        self.assertEqual(self.copy(order), "placed")
        self.chain.sql(f"UPDATE crm.online_order SET pickup_at = now() - interval '4 days', ask_at = 'infinity',"
                       f" due_at = now() - interval '4 days' WHERE number = '{order.number}'")
        self.chain.wait_at_rest()
        self.chain.kill(self.chain.store("0101"))
        self.chain.tribctl("store", "revoke", "0101", "--yes", "--reason", "a test")
        self.chain.sql("SELECT crm.tend_orders(now())")

        self.assertEqual(self.copy(order), "placed")
        self.assertIn("order_overdue", [task["kind"] for task in self.call("GET", "/v1/today")[1]["tasks"]])
        self.chain.replace("0101")
        self.boards["0101"] = self.pair_board("0101")
        wait_until(lambda: self.chain.till("0101", "POST", "/v1/refunds",
                                           {"order_no": "R2", "of": {"txn": txn}})[0] in (200, 201))
        order.wait("Order cancelled")
        self.wait_kept(order, 0)


@pytest.mark.extended
class Restores(CakeCase):
    def test_case_13_after_a_restore_the_books_and_the_host_bring_the_orders_back(self):
        earlier = self.placed(self.fill(self.customer()))
        customer = self.fill(self.silver())
        self.chain.wait_at_rest()
        dump = self.chain.dump()
        self.board.hand_over(earlier)
        order, cancelled = self.placed(customer, note="少冰"), self.placed(self.fill(self.customer()))
        cancelled.press("cancel")
        self.wait_kept(cancelled, 0)
        self.board.act(order, "start")
        order.wait("Being made")

        self.chain.kill(self.chain.crm())
        self.chain.restore(dump)
        self.chain.start(self.chain.crm())
        self.chain.wait_books()
        self.pass_time(601)

        self.assertIn("Latte × 1 Regular / Hot / Oat milk", order.wait("Being made"))
        earlier.wait("Collected All orders")
        cancelled.wait("Order cancelled")
        self.board.wait(order, note="少冰")
        self.assertEqual([self.gateways.kept(o.payment) for o in (earlier, cancelled)], [SHELF, 0])
        self.assertEqual(self.holdings(customer)[0], 28655)


@pytest.mark.extended
class RestoredChoices(OrderCase):
    def restore(self, dump):
        self.chain.kill(self.chain.crm())
        self.chain.restore(dump)
        self.chain.start(self.chain.crm())

    def test_an_erased_member_s_order_comes_back_without_the_account(self):
        customer = self.fill(self.member_with())
        self.chain.wait_at_rest()
        dump = self.chain.dump()
        order = self.placed(customer, tender="wechat")
        self.board.hand_over(order)
        order.wait("Collected All orders")
        forget = f"/v1/accounts/{customer.member['account']}/member/forget"
        self.assertEqual(self.call("POST", forget, {"reason": "a test"})[0], 200)

        self.restore(dump)
        self.chain.wait_books()

        wait_until(lambda: self.chain.sql(f"SELECT 1 FROM crm.online_order WHERE number = '{order.number}'"))
        wait_until(lambda: self.copy(order, "account IS NULL") == "t")

    def test_a_restore_undoes_no_choice_about_suggestions(self):
        stops, resumes = self.member_with(), self.member_with()
        resumes.visitor.post("/menu/suggestions", personal="off")
        self.chain.wait_at_rest()
        dump = self.chain.dump()
        stops.visitor.post("/menu/suggestions", personal="off")
        resumes.visitor.post("/menu/suggestions", personal="on")

        self.restore(dump)

        def wants(customer):
            return self.call("GET", f"/v1/crm/accounts/{customer.member['account']}/orders")[1].get("wants_suggestions")

        wait_until(lambda: (wants(stops), wants(resumes)) == (False, True))


@pytest.mark.extended
class LostWithTheDatabase(CakeCase):
    def test_case_13_the_minute_s_copy_brings_back_notes_and_unused_payments(self):
        machine, online = SavedMachine(), self.chain.store("ONLINE")
        self.addCleanup(machine.doCleanups)
        machine.use(self.chain)
        machine.back_up()
        customer = self.fill(self.customer())
        order, unused = self.placed(customer, note="少冰", at=self.slot("15:00")), self.place(self.fill(customer))
        self.chain.wait_at_rest()
        self.chain.cut(machine.own, "reset")
        self.pay(unused.payment)
        wait_until(lambda: self.copy(unused, "paid_at"))
        machine.copy(online)

        self.chain.kill(self.chain.crm())
        machine.lose_and_restore()
        self.chain.start(self.chain.crm())
        self.chain.wait_books()
        machine.replace_lost_hosts()
        self.boards["0101"] = self.pair_board("0101")

        self.board.wait(order, note="少冰", is_inherited=True)
        self.assertIn("¥51", unused.wait("Order not placed"))
        wait_until(lambda: self.call("POST", f"/v1/crm/payments/{unused.payment}/void", {"reason": "a test"})[0] < 300)
        (held,) = wait_until(lambda: self.call("GET", f"/v1/refunds?number={unused.payment}")[1]["items"])
        decision = {"ids": [held["id"]], "action": "release", "reason": "the bill has no refund"}
        wait_until(lambda: self.call("POST", "/v1/refunds/decide", decision)[0] < 300)
        self.wait_kept(unused, 0)
        self.assertEqual(self.gateways.kept(order.payment), SHELF)


@pytest.mark.extended
@pytest.mark.seeded
@pytest.mark.timeout(600 + ORDERS // 2)
class Kills(OrderCase):
    """TRIB_TEST_ORDERS sets how many orders are tried in all. Each is an egg tart, which costs all members 6.50."""

    rules = {**RULES, "prices": [], "top_ups": []}

    def try_order(self, customer, rng):
        """Order, and sometimes cancel or serve. Any step may fail while a daemon is down."""
        with contextlib.suppress(AssertionError, OSError, TypeError, StopIteration):
            if not customer.cart():
                customer.add("Egg tart")
            page = Checkout(customer.visitor, tender=rng.choice(customer.tenders)).send()
            order = Order(customer.visitor, page)
            if "Pay now" in page.html:
                self.open_wallet(order)
                if rng.random() < 0.9 and self.gateways.pay(order.payment):
                    self.gateways.call_back(order.payment)
            if rng.random() < 0.3:
                order.press("cancel")
            return True
        time.sleep(0.1)  # a customer does not press faster
        return False

    def serve(self):
        """Hand all over that can be started. Returns whether the board has answered."""
        with contextlib.suppress(AssertionError, OSError, TypeError):
            self.board.ring()
            for number, order in self.board.orders().items():
                for act in ("start", "ready", "collect"):
                    if order["state"] in ("placed", "preparing", "ready") and order["is_booked"]:
                        self.board.ask(f"POST online-orders/{number}/{act}", {})
            return True
        return False

    def shop(self, customers, rng, is_done):
        """Returns how many orders were made until is_done(that number)."""
        made = 0

        def order(some, own):
            nonlocal made
            while not is_done(made):
                is_made = self.try_order(own.choice(some), own)
                made += is_made

        n = min(len(customers), 12)
        with concurrent.futures.ThreadPoolExecutor(n) as pool:
            running = [pool.submit(order, customers[i::n], random.Random(rng.random())) for i in range(n)]
            wait_until(lambda: self.serve() is not None and all(run.done() for run in running), 3600, every=0.25)
        for run in running:
            run.result()
        return made

    def test_case_19_no_kill_loses_or_repeats_money_or_an_order(self):
        rng, points = random.Random(seeds()[0]), [(name, point) for name, its in FAULTS.items() for point in its]
        rounds = -(-ORDERS // len(points) // ROUND)
        members = [self.card(500000) for _ in range(4 + ORDERS // 25)]  # a session may send 50 forms a day
        customers = [self.customer(member) for member in members]
        for customer in customers:
            customer.tenders = ("balance", "balance", "wechat", "alipay")
        for name, point in points:
            node = next(node for node in self.chain.nodes() if node["name"] == name)
            self.chain.kill(node)
            with self.chain.fault(f"{point}:{rng.randint(3, 6)}"), contextlib.suppress(Exception):
                self.chain.start(node)  # it may die before it is ready
            self.shop(customers, rng, lambda _, n=name: not self.chain.process(n).pid)
            self.chain.start(node)
            for _ in range(rounds):
                self.shop(customers, rng, lambda made: made * rounds * len(points) >= ORDERS)
                self.pass_time(900)

        self.pass_time(400)
        any_open = "SELECT 1 FROM crm.online_order WHERE ask_at IS NOT NULL"
        wait_until(lambda: self.serve() and not self.chain.sql(any_open), 180)
        self.chain.wait_at_rest()
        sold = dict(self.chain.sql(
            "SELECT order_no, sum(CASE kind WHEN 'sale' THEN 1 ELSE -1 END) FROM book.journal_entry"
            " WHERE order_no LIKE 'OD%' AND (kind = 'sale' OR cancels = 'sale') GROUP BY 1"))
        rows = self.chain.sql("SELECT number, state, wallet FROM crm.online_order")
        made = {number: wallet for number, state, wallet in rows if state == "collected"}
        print(f"{len(rows)} orders, {len(made)} collected")
        self.assertEqual({number for number, n in sold.items() if n != "0"}, set(made))
        self.assertEqual(set(sold.values()) - {"0", "1"}, set())
        due = {number: 650 * (order["attachment"] in made) for number, order in self.gateways.orders.items()}
        wait_until(lambda: {number: self.gateways.kept(number) for number in due} == due, 180)
        self.assertEqual(sum(due.values()), 650 * sum(bool(wallet) for wallet in made.values()))
        self.assertEqual(sum(500000 - self.principal(member) for member in members),
                         650 * sum(not wallet for wallet in made.values()))
