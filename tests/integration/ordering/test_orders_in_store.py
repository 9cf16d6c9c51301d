"""What online orders change in their store: approvals on the board, the day, shifts, stock counts and the printer."""

import pytest

from counter_case import MANAGER_PIN
from order_case import PAYABLE, SHELF, OrderCase
from receipt_printer import Printer

APPROVAL = {"approval": {"staff": "1", "pin": MANAGER_PIN}}


@pytest.mark.slow
class InTheStore(OrderCase):
    stores = 2

    def test_a_colleague_approves_a_cancel_after_the_start_and_the_automatic_start(self):
        cashier, order = self.employee("sell"), self.placed(self.fill(self.customer()))
        cashier.act(order, "start")

        refusals = [cashier.act(order, "cancel", "approval_required", reason="sold_out"),
                    cashier.expect("approval_required", "PUT board", {"starts_automatically": True})]
        cashier.act(order, "cancel", reason="sold_out", **APPROVAL)

        self.assertEqual([refusal["right"] for refusal in refusals], ["refund", "manage"])
        self.wait_kept(order, 0)

    def test_a_waiting_payment_raises_no_banner_and_a_manager_approves_serving_it(self):
        cashier, order = self.employee("sell"), self.place(self.fill(self.customer()))
        cashier.wait(order, state="unpaid")

        unused = cashier.expect(200, "GET payments")["payments"]
        refusal = cashier.act(order, "serve", "approval_required")
        sale = cashier.act(order, "serve", 201, **APPROVAL)

        self.assertEqual((unused, refusal["right"], sale["payable"]), ([], "manage", SHELF))
        self.pay(order.payment)
        cashier.hand_over(order)

    def test_the_day_shows_online_orders_apart_and_they_are_in_no_shift_or_comparison(self):
        board = self.boards["0102"]
        shift = board.device.open_shift()
        kept, cancelled = (self.placed(self.fill(self.silver("0102"))) for _ in range(2))
        board.hand_over(kept)
        board.act(cancelled, "start")
        board.act(cancelled, "cancel", reason="asked")
        day, shown = board.expect(200, "GET health")["business_day"], board.wait(kept, state="collected")

        totals = board.expect(200, f"GET days/{day}")
        receipt = board.expect(200, f"GET receipts/{shown['txn']}")
        closed = board.device.shift(201, "close", 0, shift=shift["shift"])
        seal = board.ask(f"POST days/{day}/close",
                         {"early": True, "pos": {"stored_value": 0, "count": 0, "orders": []}})[1]

        self.assertEqual(totals["online_orders"], {"count": 2, "amount": 2 * PAYABLE, "refunded": PAYABLE})
        self.assertEqual(receipt["pickup_no"], f"W{shown['pickup_no']:03d}")
        self.assertEqual((closed["tenders"], seal["state"]), ([], "sealed"))
        self.chain.wait_booked()
        self.assertEqual([tuple(row) for row in self.chain.sql(
            f"SELECT state, difference::text FROM book.day WHERE store = '0102' AND business_day = '{day}'")],
            [("matched", "0")])

    def test_the_levels_list_the_pieces_that_are_sold_but_not_collected(self):
        def toast():
            item, = self.board.expect(200, "GET stock")["items"]
            return item["level"], item.get("awaiting_pickup")
        self.board.expect(201, "POST stock",
                          {"order_no": "COUNT", "action": "count", "lines": [{"sku": "TOAST", "qty": 5000}]})
        customer = self.customer()
        customer.add("Milk toast", qty=2)

        order = self.placed(customer)
        waiting = toast()
        self.board.hand_over(order)

        self.assertEqual([waiting, toast()], [(3000, 2000), (3000, None)])

    def test_the_host_prints_the_slip_of_an_automatic_start(self):
        printer = Printer(is_usual=True)
        self.addCleanup(printer.close)
        self.board.expect(200, "PUT printer", {"for": "bar", "address": printer.address})
        self.addCleanup(self.board.expect, 200, "PUT printer", {"for": "bar", "address": ""})
        self.board.expect(200, "PUT board", {"starts_automatically": True})
        self.addCleanup(self.board.expect, 200, "PUT board", {"starts_automatically": False})

        order = self.place(self.fill(self.silver()), note="少冰🧊")

        shown, paper = self.board.wait(order, state="preparing"), printer.jobs.get(timeout=30).decode("gbk")
        self.assertRegex(paper, f"(?s)W{shown['pickup_no']:03d}\n.*核对码 {shown['digits']}\n\n"
                                "1 x 拿铁\n    中杯\n    热\n    换燕麦奶\n2 x 黄油可颂\n\n少冰\\?\n\x1bd\x03\x1dVB\0$")
