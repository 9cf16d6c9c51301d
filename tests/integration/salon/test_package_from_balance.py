"""The balance pays for a package, and gets it back (EN20). Each card begins with 1,000.00 and a bonus of 200.00 from
store a, and store b sells the package."""

import pytest

from approvers import Approvers
from harness import http, wait_until
from salon_case import SalonCase

PIN = "482913"
WECHAT = {"paid": 49900, "tender": "wechat", "payment_ref": "W1"}


@pytest.mark.slow
class PackageFromBalance(SalonCase):
    def setUp(self):
        super().setUp()
        self.owed_before = 0
        self.owed_before = self.owed()
        self.card_no = self.new_card(pin=PIN)
        self.proof = {"card_no": self.card_no, "pin": PIN}
        self.paid_in = self.top_up(self.a, self.card_no, 100000)
        self.chain.wait_at_rest()

    def buy(self, from_balance=79900, expect=201, host=None, **more):
        return self.order(host or self.b, "top-ups", expect,
                          **{**self.proof, "package": "massage", "from_balance": from_balance, **more})

    def buy_and_use(self, *args, **more):
        sold = self.buy(*args, **more)
        self.used = self.use(self.b, self.card_no, pin=PIN)
        return sold

    def pay_back(self, host, order, expect=201, **more):
        self.chain.wait_booked()
        return self.refund(host, order, expect, **self.proof, **more)

    def cancel_at_hq(self, sold, amount):
        return self.hq(f"accounts/{self.at_books(self.card_no)['account']}/packages/{sold['lot']}/cancel",
                       cause="customer", expected_amount=amount)

    def close(self, amount):
        users = Approvers(self.chain)
        path = f"accounts/{self.at_books(self.card_no)['account']}/close"
        body = {"cause": "customer", "to": "bank_card", "expected_amount": amount, "reason": "moves away"}
        proposal = http(f"{self.chain.hq()['url']}/v1/{path}", "POST", users.tokens["lin"], body, None, 60)[2]
        self.assertIn("id", proposal)
        users.run("zhao", "proposal", "approve", proposal["id"])
        wait_until(lambda: self.at_hq("GET", f"proposals/{proposal['id']}").get("outcome"))

    def value(self):
        return parts(self.at_books(self.card_no))

    def owed(self):
        """What a owes b for this test's orders."""
        self.chain.wait_booked()
        return int(self.chain.sql("SELECT coalesce(sum(CASE debtor WHEN '0102' THEN -net ELSE net END), 0)"
                                  " FROM book.settlement WHERE '0102' IN (debtor, creditor)")[0][0]) - self.owed_before

    def steps(self):
        self.chain.wait_booked()
        report = wait_until(lambda: not (r := self.at_hq("GET", "reports/stored-value"))["unsummed_count"] and r)
        return {(part, step): fen for part in ("principal", "bonus", "package_principal")
                for step, fen in report["total"].get(part, {}).items() if step != "closing"}

    def steps_since(self, before):
        return {key: fen - before.get(key, 0) for key, fen in self.steps().items() if fen != before.get(key, 0)}

    def test_g3_another_store_sells_it_without_revenue_points_or_a_new_top_up(self):
        revenue, steps = self.revenue("0101", "0102"), self.steps()

        sold = self.buy()

        self.assertEqual([parts(sold[name]) for name in ("paid_from", "balance", "gives")],
                         [(66584, 13316), (33416, 6684), (79900, 16100)])
        self.assertEqual((self.value(), self.owed(), self.revenue("0101", "0102")), ((33416, 6684), 66584, revenue))
        self.assertEqual(self.at_books(self.card_no)["points"], 0)
        self.assertEqual(self.steps_since(steps), {("principal", "converted"): 13316, ("bonus", "converted"): -13316,
                                                   ("package_principal", "converted"): 79900,
                                                   ("bonus", "top_ups"): 16100})

    def test_g4_cancelled_unused_it_leaves_nothing_behind(self):
        steps, sold = self.steps(), self.buy()

        answer = self.call(self.b, f"orders/{sold['order_no']}/cancel", 200, verb="top_up")

        self.assertEqual((answer["amount"], answer["paid_out"]), (79900, []))
        self.assertEqual((self.value(), self.owed(), self.steps_since(steps)), ((100000, 20000), 0, {}))

    @pytest.mark.quick
    def test_g5_after_one_use_the_rest_returns_to_the_lot_that_paid(self):
        answer = self.pay_back(self.b, self.buy_and_use(), amount=71900)

        self.assertEqual((parts(answer["restored"]), answer["paid_out"]), ((59918, 11982), []))
        self.assertEqual((self.value(), self.owed()), ((93334, 18666), 6666))

    def test_g6_the_top_up_then_refunds_the_payment_less_one_use(self):
        self.pay_back(self.b, self.buy_and_use())

        answer = self.pay_back(self.a, self.paid_in)

        self.assertEqual((answer["amount"], self.value(), self.owed()), (92000, (0, 0), 8000))

    def test_g7_the_other_tender_gets_its_money_first(self):
        sold, steps = self.buy_and_use(30000, **WECHAT), self.steps()

        answer = self.pay_back(self.b, sold)

        self.assertEqual((answer["paid_out"], parts(answer["restored"])),
                         ([{"tender": "wechat", "amount": 49900, "payment_ref": "W1"}], (18334, 3666)))
        self.assertEqual({step: fen for (part, step), fen in self.steps_since(steps).items() if part == "principal"},
                         {"top_up_refunds": 49900, "converted": -3666, "kept": 1341})
        receipt = self.ask(self.b, "GET", f"receipts/{sold['txn']}")[1]
        self.assertEqual((receipt["amount"], receipt["refunded"], [one["amount"] for one in receipt["tenders"]]),
                         (79900, 71900, [30000, 49900]))
        found = self.at_hq("GET", f"transactions?account={self.account(self.card_no)}&tender=stored_value"
                                  "&min_amount=70000&max_amount=80000")["items"]
        self.assertEqual([[one["amount"] for one in item["tenders"]] for item in found],
                         [[-49900, -22000], [49900, 30000]])

    def test_an_undone_refund_takes_the_balance_again(self):
        sold = self.buy_and_use()
        refund = self.pay_back(self.b, sold)

        self.call(self.b, f"orders/{refund['order_no']}/cancel", 200, verb="refund", **self.proof)

        self.assertEqual(self.value(), (33416, 6684))
        self.assertEqual(parts(self.pay_back(self.b, sold)["restored"]), (59918, 11982))

    def test_after_the_refund_of_the_top_up_no_bonus_becomes_money(self):
        for cancel in (lambda sold: self.pay_back(self.b, sold), lambda sold: self.cancel_at_hq(sold, 79900)):
            self.setUp()
            self.sell(self.a, self.card_no, 40000, pin=PIN)
            sold = self.buy()
            self.assertEqual(self.pay_back(self.a, self.paid_in)["amount"], 0)

            cancel(sold)

            self.assertEqual(self.value(), (60000, 0))

    def test_hq_cancels_alike_once_also_across_a_restore_and_the_seller_pays_only_the_tender(self):
        sold = self.buy_and_use(30000, **WECHAT)
        self.chain.wait_in_books()
        dump = self.chain.dump()

        first = self.cancel_at_hq(sold, 71900)
        self.chain.wait_in_books()
        self.chain.restore(dump)
        self.chain.wait_books()
        self.chain.wait_in_books()

        self.assertEqual((first["to_balance"], self.cancel_at_hq(sold, 71900)), (22000, first))
        self.assertEqual((self.value(), self.owed()), ((93334 + 49900, 18666), 6666))
        self.refund(self.b, self.used)
        self.assertEqual([one["amount"] for one in self.pay_back(self.b, sold)["paid_out"]], [49900])
        self.assertEqual((self.value(), self.owed()), ((100000, 20000), 0))

    def test_the_seller_pays_nothing_out_once_hq_has_given_the_tender_s_part(self):
        sold = self.buy_and_use(30000, **WECHAT)
        self.cancel_at_hq(sold, 71900)
        self.sell(self.a, self.card_no, sum(self.value()), pin=PIN)
        self.refund(self.b, self.used)

        answer = self.pay_back(self.b, sold)

        self.assertEqual((answer["paid_out"], self.value()), ([], (6666, 1334)))

    def test_closing_a_merged_account_pays_the_payments_less_the_use(self):
        self.cancel_at_hq(self.buy_and_use(30000, **WECHAT), 71900)
        self.buy()
        self.buy()  # the first package's credit lot pays a part
        gone, self.card_no = self.at_books(self.card_no)["account"], self.new_card()
        self.hq(f"accounts/{gone}/merge", into=self.account(self.card_no))

        self.close(100000 + 49900 - 8000)

        self.assertEqual(self.value(), (0, 0))

    def test_it_is_refused_as_a_sale_is(self):
        self.order(self.a, "top-ups", "pin_required", card_no=self.card_no, package="massage", from_balance=79900)
        self.order(self.a, "top-ups", "bad_value", **self.proof, from_balance=100)
        self.buy(79899, "bad_value")
        self.buy(30000, "missing_field", paid=49900)
        self.buy(expect="pin_wrong", pin="000001")
        with self.chain.offline(self.a):
            self.buy(host=self.a)
            self.buy(expect="insufficient_here", host=self.a)
        self.chain.wait_booked()
        self.buy(expect="insufficient_balance", host=self.a)
        body = {**self.proof, "pin": "000001", "order_no": "guess", "package": "massage", "from_balance": 79900}
        for _ in range(5):
            self.ask(self.a, "POST", "top-ups", body)
        self.buy(30000, "pin_locked", self.a, **WECHAT)

        self.assertEqual(self.value(), (33417, 6683))  # taken from what the reserve has left, so rounded twice


def parts(value):
    return value["principal"], value["bonus"]
