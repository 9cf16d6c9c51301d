"""What HQ and the members see of online orders: lists, Today, reports, events, messages, and suggestions."""

import json
import pathlib
import re

import pytest

from harness import TOP, wait_until
from member_page import PIN
from order_case import PAYABLE, SHELF, OrderCase


@pytest.mark.extended
class AtHq(OrderCase):
    stores = 2

    def get(self, path):
        status, answer = self.call("GET", path)
        self.assertEqual(status, 200, answer)
        return answer

    def tasks(self):
        return {task["kind"]: task for task in self.get("/v1/today")["tasks"]}

    def test_the_list_the_report_and_the_receipt_show_a_store_s_orders(self):
        customer = self.fill(self.silver("0102"))
        made, cancelled = self.placed(customer, note="少冰"), self.placed(self.fill(self.customer(store="0102")))
        self.boards["0102"].hand_over(made)
        cancelled.press("cancel")
        self.sell_to(customer, 1000, "0102")
        made.wait("Collected All orders")
        self.chain.wait_at_rest(with_reports=True)

        first = self.get("/v1/crm/orders?store=0102&limit=1")
        (second,) = self.get(f"/v1/crm/orders?store=0102&cursor={first['next']}&limit=1")["items"]

        self.assertEqual((first["items"][0]["payable"], first["counts"]), (SHELF, {"collected": 1, "cancelled": 1}))
        self.assertEqual((second["state"], {"account", "note"} & set(second)), ("collected", set()))
        today = self.chain.now().date()
        total = self.get(f"/v1/reports/sales?from={today}&to={today}&store=0102")["total"]
        self.assertEqual((total["orders"], total["online_orders"], total["online_net"]), (2, 1, PAYABLE))
        self.assertEqual(self.get(f"/v1/transactions/{second['txn']}")["pickup_no"], 1)
        exported = self.call("POST", f"/v1/accounts/{customer.member['account']}/member/export",
                             {"reason": "a test"})[1]["online_orders"]
        self.assertEqual([(order["number"], order["note"]) for order in exported], [(made.number, "少冰")])

    def test_ready_and_a_store_s_cancel_send_a_message_and_each_state_is_an_event(self):
        for name in ("ready", "cancelled"):
            template = json.loads(pathlib.Path(TOP, f"deploy/examples/crm/templates/order-{name}.json").read_bytes())
            template["sms"]["template"] = f"SMS_{name}"
            self.assertEqual(self.call("POST", "/v1/crm/templates", template)[0], 200)
        customer = self.silver()
        own = self.placed(self.fill(customer))
        own.press("cancel")
        order = self.placed(self.fill(customer))

        def states():
            return [row[0] for row in self.chain.sql("SELECT data->>'state' FROM crm.event WHERE type = 'order.changed'"
                                                     f" AND data->>'number' = '{order.number}' ORDER BY no")]

        def messages():
            return [(sms["template"], sms["values"]["number"]) for sms in self.providers.received(
                customer.member["phone"]) if sms["template"] != "SMS_CODE"]

        number = f"W{self.board.wait(order, is_booked=True)['pickup_no']:03d}"
        for n, act in enumerate(("start", "ready"), 1):
            wait_until(lambda n=n: len(states()) == n)
            self.board.act(order, act)
        wait_until(messages)
        self.board.ask(f"POST online-orders/{order.number}/cancel", {"reason": "by_store"})

        wait_until(lambda: len(messages()) == 2)
        self.assertEqual(messages(), [("SMS_ready", number), ("SMS_cancelled", number)])
        self.assertEqual(states(), ["placed", "preparing", "ready", "cancelled"])

    def test_today_has_an_overdue_start_and_a_store_in_which_nothing_rings(self):
        order = self.placed(self.fill(self.customer()))
        self.chain.restart_with(self.chain.store("0102"), "online_wait_ms = 8000")  # it forgets its devices
        wait_until(lambda: self.chain.sql("SELECT 1 FROM crm.board WHERE NOT can_ring"))

        self.pass_time(360)

        wait_until(lambda: {"order_overdue", "board_silent"} <= set(self.tasks()))
        self.assertEqual(self.tasks()["order_overdue"]["link"], "/ordering?store=0101")
        self.board.act(order, "start")
        wait_until(lambda: self.ring() or not {"order_overdue", "board_silent"} & set(self.tasks()))

    def test_only_a_store_that_takes_orders_has_a_poster_for_them(self):
        self.change_store("0102", "ordering", is_on=False)
        self.addCleanup(self.chain.wait_settings, "0102")
        self.addCleanup(self.change_store, "0102", "ordering", is_on=True)

        self.assertEqual([poster["order_url"] for poster in self.get("/v1/crm/posters")["items"]],
                         [f"{self.public}/menu?store=0101", None])


@pytest.mark.extended
class Events(OrderCase):
    """The row of online orders in docs/internals/members/features-and-events.md."""

    stores = 2

    def hq(self, path, **body):
        status, answer = self.call("POST", f"/v1/{path}", {**body, "reason": "a test"})
        self.assertLess(status, 300, answer)

    def cancel(self, order):
        order.press("cancel")
        order.wait("back on your card")

    def test_after_a_block_it_can_be_cancelled_but_the_balance_pays_no_new_one(self):
        customer = self.fill(self.silver())
        order, later = self.placed(customer), self.new_order()
        self.assertEqual(self.authorize(later, customer.member, 2755, pin=PIN), "ok")

        self.hq("cards/block", card_no=customer.member["card_no"])
        self.chain.wait_at_rest()

        self.assertNotEqual(self.forge(later, customer.member, payable=2755), "placed")
        self.cancel(order)
        self.assertEqual(self.holdings(customer)[:2], (33000, 0))

    def test_after_a_merge_its_refund_reaches_the_remaining_account(self):
        gone, remaining = self.fill(self.silver()), self.member_with(1000)
        order = self.placed(gone)

        self.hq(f"accounts/{gone.member['account']}/merge", into=remaining.member["account"])
        self.chain.wait_at_rest()

        self.assertIn("Order placed", remaining.visitor.get("/orders").text)
        self.cancel(order)
        wait_until(lambda: self.holdings(remaining)[:2] == (34000, 0))

    def test_after_the_closing_of_its_account_its_refund_is_paid_by_closing_again(self):
        customer = self.fill(self.member_with(10000))
        order, close = self.placed(customer), f"accounts/{customer.member['account']}/close"
        self.hq(close, cause="customer", expected_amount=10000 - SHELF, to="cash")
        self.chain.wait_at_rest()

        self.board.ask(f"POST online-orders/{order.number}/cancel", {"reason": "asked"})

        order.wait("back on your card")
        self.chain.wait_at_rest()
        self.hq(close, cause="customer", expected_amount=SHELF, to="cash")

    def test_a_store_with_an_open_order_cannot_be_closed(self):
        order = self.placed(self.fill(self.customer(store="0102")))
        self.addCleanup(order.press, "cancel")

        status, answer = self.call("POST", "/v1/stores/0102/close", {"home": "0101", "yes": True, "reason": "a test"})

        self.assertEqual((status, answer["error"]["code"]), (409, "online_orders_open"))

    def test_an_erased_member_s_order_keeps_neither_account_nor_note(self):
        """Store 0102 is not the member's home, and not the first of its region."""
        customer = self.fill(self.member_with(store="0102"))
        order = self.placed(customer, note="花生过敏", tender="wechat")
        other = self.placed(self.fill(self.member_with(store="0102")), note="少冰", tender="wechat")
        forget = f"accounts/{customer.member['account']}/member/forget"
        refusal = self.call("POST", f"/v1/{forget}", {"reason": "a test"})[1]
        self.assertEqual(refusal["error"]["code"], "online_orders_open")
        for served in (order, other):
            self.boards["0102"].hand_over(served)
        order.wait("Collected All orders")

        def host_has(note):
            files = pathlib.Path(self.chain.store("0102")["data"]).glob("journal.db*")
            return any(note.encode() in file.read_bytes() for file in files)

        self.assertTrue(host_has("花生过敏"))

        self.hq(forget)

        wait_until(lambda: self.copy(order, "account IS NULL AND note IS NULL") == "t")
        wait_until(lambda: not host_has("花生过敏"))
        self.assertTrue(host_has("少冰"))


@pytest.mark.extended
class OnTheMenu(OrderCase):
    @staticmethod
    def suggested(customer):
        """The headings and the articles' names."""
        return re.findall(r'(?:<h2>|href="/article[^"]*">)([^<]*)', customer.menu().html)

    def test_a_member_s_usual_articles_come_before_the_best_sellers_until_they_turn_that_off(self):
        customer, other = self.member_with(), self.member_with()
        for buyer, sku, times in ((customer, "TART", 2), (customer, "COLD", 1), (other, "TOAST", 5),
                                  (other, "HOUSE", 6)):
            for _ in range(times):
                self.sell_to(buyer, 1000, sku=sku)
        self.chain.wait_at_rest(with_reports=True)
        path = f"/v1/crm/accounts/{customer.member['account']}/orders"

        wait_until(lambda: self.suggested(customer)[:5] == ["Your usual", "Egg tart", "Cold brew", "Best sellers",
                                                            "Milk toast"])
        self.assertEqual([(one["sku"], one["times"]) for one in self.call("GET", path)[1]["usual"]],
                         [("TART", 2), ("COLD", 1)])

        customer.visitor.post("/menu/suggestions", personal="off")
        self.assertEqual(self.suggested(customer)[:3], ["Best sellers", "Milk toast", "Egg tart"])
        self.assertEqual(self.suggested(customer), self.suggested(self.customer()))
        self.assertEqual(self.call("GET", path)[1]["usual"], [])
        customer.visitor.post("/menu/suggestions", personal="on")
        self.assertEqual(self.suggested(customer)[0], "Your usual")

    def test_the_menu_offers_the_last_order_again_and_tells_the_wait(self):
        for customer in (self.customer(), self.silver()):
            order = self.placed(self.fill(customer))
            self.assertIn("Latte, Croissant × 2 Your last order · Regular / Hot / Oat milk", customer.menu().text)
            self.assertIn(f"value={order.number}", customer.menu().html)
        self.board.expect(200, "PUT board", {"extra_min": 5})
        wait_until(lambda: "2 ahead of you · Ready in about 15 min" in customer.menu().text)
        self.board.expect(200, "PUT board", {"is_paused": True})
        self.addCleanup(self.board.expect, 200, "PUT board", {"is_paused": False, "extra_min": 0})
        wait_until(lambda: "Today’s orders are paused" in customer.menu().text)
