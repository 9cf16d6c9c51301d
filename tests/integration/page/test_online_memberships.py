"""Memberships at the store ONLINE: what trib-crm's lane may sell there (RN6), and what members buy on their page.

The lane's tests call the agent with its token, as an intruder in trib-crm could. A membership gets older by a change of
its days in HQ's table, from which HQ reports them."""

import contextlib
import html
import pathlib

import pytest

from contract import Contract
from harness import BUILD, http, wait_until
from member_page import PIN
from payment_case import GATEWAYS, RULES, WHY, PaymentCase
from payment_gateways import MERCHANTS
from tier_rules import publish, wait_queued, wait_reviewed

TILLS = Contract(f"{BUILD}/api/openapi.json")
PRICE = 2500
PLANS = {"tiers": [{"name": "silver"}, {"name": "gold"}], "memberships": [
    {"id": "month", "name": "金卡月卡", "tier": "gold", "months": 1, "price": PRICE},
    {"id": "silver", "tier": "silver", "months": 1, "price": 300, "regions": [1], "ends_at": "2090-01-01"},
    {"id": "local", "tier": "gold", "months": 1, "price": 100, "stores": ["0101"]},
    {"id": "over", "tier": "gold", "months": 1, "price": 100, "ends_at": "2020-01-01"}],
    "promotions": [{"id": "ten", "group": "coupon", "type": "fixed", "value": 1000,
                    "issue": {"days": 60, "code": "SPRING26"}}]}


@pytest.mark.slow
class Memberships(PaymentCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        publish(cls.chain, {**RULES, **PLANS})

    def lane(self, path, **body):
        """Returns "ok" or the refusal's code, also of a quote."""
        status, headers, answer = http(self.online["url"] + path, "POST", self.online["online_token"], body, None, 60)
        TILLS.check(TILLS.find("POST", path), status, headers, answer)
        return answer.get("why", "ok") if status < 300 else answer["error"]["code"]

    def sell(self, member, plan="month", price=PRICE, tender=None, path="/v1/sales", **fields):
        return self.lane(path, **{
            "order_no": f"M{next(self.numbers)}", "account": member["account"], "membership": plan,
            "expected_payable": price, "tenders": [{"type": "stored_value", "amount": price, **(tender or {})}],
            **fields})

    def buy_in_store(self, member, plan="month", price=PRICE):
        return self.till("/v1/sales", {"card_no": member["card_no"], "membership": plan,
                                       "tenders": [{"type": "cash", "amount": price}]})["txn"]

    def age(self, member, days):
        """Move the member's memberships back, so that the last one ended so many days before ONLINE's business day."""
        self.chain.wait_booked()
        today, account = self.chain.health(self.online)["business_day"], f"trib.parse_account('{member['account']}')"
        self.chain.sql("UPDATE trib.membership SET business_day = business_day - n, first_day = first_day - n,"
                       f" last_day = last_day - n FROM (SELECT max(last_day) - '{today}' + {days} AS n"
                       f" FROM trib.membership WHERE account = {account}) x WHERE account = {account}")
        return member

    def due(self, paid=3000, days=0):
        member = self.card(paid)
        self.buy_in_store(member)
        return self.age(member, days)

    def last(self, member):
        self.chain.wait_booked()
        wait_queued(self.chain)
        return self.chain.sql("SELECT plan, is_refunded, paid_until FROM book.last_memberships("
                              f"ARRAY[trib.parse_account('{member['account']}')])")

    def restart(self, node, setting):
        self.chain.restart_with(node, setting)
        self.chain.wait_booked()
        self.wait_online()

    @pytest.mark.quick
    def test_n16_without_a_pin_the_lane_renews_once_and_sells_nothing_else(self):
        member = self.due(5500)
        order_no = f"R{member['account'][:20]}20260331"

        quoted = self.sell(member, path="/v1/quotes")
        renewed = [self.sell(member, order_no=order_no) for _ in range(2)]
        refused = [self.sell(member), self.sell(member, path="/v1/quotes"), self.sell(member, "silver", 300),
                   self.lane("/v1/sales", order_no="X", account=member["account"], amount=100),
                   self.lane("/v1/sales", order_no="X", account=member["account"], amount=100, pin=PIN),
                   self.lane(f"/v1/orders/{order_no}/cancel", verb="sale"),
                   self.lane("/v1/refunds", order_no="X", of={"store": "ONLINE", "order_no": order_no}, amount=1)]

        self.assertEqual((quoted, renewed), ("ok", ["ok", "ok"]))
        self.assertEqual(refused, ["pin_required"] * 3 + ["bad_value"] * 2 + ["order_conflict", "bad_value"])
        self.assertEqual(self.principal(member), 3000)

    def test_n16_hq_grants_no_other_store_value_without_the_pin(self):
        member = self.due()
        self.addCleanup(self.restart, self.chain.hq(), "renewal_store = ONLINE")
        self.restart(self.chain.hq(), "renewal_store = 0101")

        wait_until(lambda: self.sell(member, path="/v1/quotes") == "ok", what="HQ answers ONLINE, which")

        self.assertEqual((self.sell(member), self.principal(member)), ("store_limit_reached", 3000))

    def test_the_console_s_form_allows_and_ends_renewals_without_the_pin(self):
        first, second = self.due(), self.due()
        self.set_renewals()  # with the methods of crm.conf
        self.addCleanup(self.restart, self.chain.hq(), "renewal_store = ONLINE")
        self.restart(self.chain.hq(), "renewal_store = 0101")
        wait_until(lambda: self.sell(first, path="/v1/quotes") == "ok", what="HQ answers ONLINE, which")

        allowed = self.sell(first)
        self.set_renewals(renewal_methods="wechat")

        self.assertEqual((allowed, self.sell(second)), ("ok", "store_limit_reached"))

    def test_the_mandate_needs_its_tier_s_last_purchase_unrefunded_and_at_most_60_days_over(self):
        other, refunded, both = self.due(), self.due(), self.due()
        self.buy_in_store(both, "silver", 300)
        self.buy_in_store(other, "local", 100)
        self.age(other, 0)
        self.till("/v1/refunds", {"of": {"txn": self.buy_in_store(refunded)}, "amount": PRICE})
        self.age(refunded, 5)

        codes = [self.sell(member) for member in (self.card(3000), self.due(days=-2), self.due(days=61), other,
                                                  refunded, self.due(days=59), both)]

        self.assertEqual(codes, ["pin_required"] * 5 + ["ok"] * 2)
        self.assertEqual([self.last(member)[0][:2] for member in (other, refunded)], [["local", "f"], ["month", "t"]])

    def test_the_lane_cannot_forge_a_mandate_by_two_invented_payments_and_a_refund(self):
        member, first = self.card(3000), f"M{next(self.numbers)}"

        codes = [self.sell(member, tender={"type": "wechat", "payment_ref": order_no}, order_no=order_no)
                 for order_no in (first, f"{first}b")]
        codes.append(self.lane("/v1/refunds", order_no=f"{first}r", of={"store": "ONLINE", "order_no": first}))

        self.assertEqual((codes, self.sell(member)), (["ok"] * 3, "pin_required"))

    def test_each_refusal_has_its_code_and_leaves_the_order_number_free(self):
        member, order_no = self.due(2000), f"R{next(self.numbers)}"

        codes = [self.sell(member, path="/v1/quotes"), self.sell(member, order_no=order_no)]
        self.till("/v1/top-ups", {"card_no": member["card_no"], "paid": 1000, "tender": "cash"})
        self.chain.wait_booked()
        codes.append(self.sell(member, price=2400, order_no=order_no))
        self.addCleanup(self.restart, self.online, "online_wait_ms = 6000")
        with self.chain.offline(self.chain.store("0101")):
            self.restart_online_only("online_wait_ms = 1200")
            wait_until(lambda: self.sell(member, order_no=order_no) == "insufficient_here")
        with self.chain.frozen(self.chain.hq()):
            codes.append(self.sell(member, order_no=order_no))
            codes.append(self.sell({"account": "a" * 26}, path="/v1/quotes"))
        self.chain.set_quota("fetched", 100)
        try:
            wait_until(lambda: self.sell(member, order_no=order_no) == "store_limit_reached")
        finally:
            self.chain.set_quota("fetched", "none")
        wait_until(lambda: self.sell(member, order_no=order_no) == "ok")

        self.assertEqual(codes, ["insufficient_balance"] * 2 + ["payable_changed"] + ["hq_unreachable"] * 2)
        self.assertEqual(self.principal(member), 500)

    def restart_online_only(self, setting):
        self.chain.restart_with(self.online, setting)
        self.wait_online()

    def test_a_gateway_s_sale_needs_its_reference_and_counts_against_the_daily_limit(self):
        member, paid = self.card(), {"type": "wechat", "payment_ref": "42"}

        codes = [self.sell(member, tender=tender) for tender in ({"type": "wechat"}, {"type": "cash"})]
        self.addCleanup(self.restart_online_only, "online_top_ups_yuan = 100000")
        self.restart_online_only("online_top_ups_yuan = 49")
        # A new business day has a new limit, but it can begin only once.
        limited = {self.sell(member, tender=paid) for _ in range(3)}

        self.assertEqual(codes, ["missing_field", "bad_value"])
        self.assertIn("store_limit_reached", limited)

    def test_the_books_list_the_plans_of_online_and_the_paid_until_of_a_queue(self):
        member = self.card()
        sales = [self.buy_in_store(member) for _ in range(3)]
        self.till("/v1/refunds", {"of": {"txn": sales[2]}})
        self.chain.wait_booked()

        held = self.call("GET", f"/v1/accounts/{member['account']}")[1]

        self.assertEqual(self.last(member), [["month", "f", held["paid_until"]["gold"]]])
        self.assertEqual(self.last(self.card()), [])
        self.assertEqual(self.chain.sql("SELECT * FROM book.membership_plans()"),
                         [["month", "金卡月卡", "gold", "1", "2500"], ["silver", "silver", "silver", "1", "300"]])

    def visit(self, paid=0):
        member = self.card(paid)
        return member, self.sign_in(member)

    def start_purchase(self, visitor, gateway="wechat"):
        return self.follow(visitor.post("/membership/pay", plan="month", price=PRICE, gateway=gateway))

    def sales_of(self, member):
        self.chain.wait_booked()
        return int(self.chain.sql(
            f"SELECT count(*) FROM trib.membership WHERE account = trib.parse_account('{member['account']}')")[0][0])

    def match_bill(self, gateway, number):
        """Returns the results of this payment's lines. The day's bill of an earlier test lacks them."""
        self.chain.wait_booked()
        for bill in self.chain.tribctl("channel", "bills"):
            self.chain.tribctl("channel", "withdraw", str(bill["id"]), *WHY)
        self.chain.tribctl("channel", "set", gateway, MERCHANTS[gateway], "--top-ups", "OL*", *WHY)
        for day in self.gateways.bill_days(gateway):
            bill = pathlib.Path(self.chain.dir, f"{gateway}-{day}")
            bill.write_bytes(self.gateways.bill(gateway, day))
            self.chain.tribctl_status("channel", "match", gateway, str(bill))
        return self.chain.sql(f"SELECT result FROM book.bill_line l WHERE l::text LIKE '%{number}%' ORDER BY 1")

    def test_a_payment_buys_one_period_also_if_its_row_was_lost_and_matches_the_bill(self):
        member, visitor = self.visit()
        plans, changed = visitor.get("/memberships"), visitor.post("/membership/pay", plan="month", price=2400)
        numbers = [self.start_purchase(visitor, gateway) for gateway in GATEWAYS]
        self.chain.sql(f"DELETE FROM crm.payment WHERE number = '{numbers[1]}'")

        self.pay(*numbers)
        for number in numbers:
            self.wait_payment(number, state="credited", plan="month", package=None)

        self.assertEqual((plans.values("plan"), "price has changed" in changed.error), (["month", "silver"], True))
        self.assertEqual((self.sales_of(member), self.principal(member)), (2, 0))
        for gateway, number in zip(GATEWAYS, numbers):
            self.assertEqual(self.match_bill(gateway, number), [["matched"]])

    def test_cr29_a_changed_plan_credits_no_payment_again_and_refunds_none(self):
        member, visitor = self.visit()
        top_up, sale = self.credited(visitor, PRICE // 100), self.start_purchase(visitor)
        self.pay(sale)
        self.wait_payment(sale, state="credited")
        rows = f"number IN {top_up, sale}"
        self.addCleanup(self.chain.sql, f"DELETE FROM crm.payment WHERE {rows}")

        self.chain.sql("UPDATE crm.payment SET state = 'paid', step = 'credit', due_at = created_at,"
                       f" expected_terms = NULL, plan = CASE WHEN plan IS NULL THEN 'month' END WHERE {rows}")
        wait_until(lambda: not self.chain.sql(
            f"SELECT 1 FROM crm.payment WHERE {rows} AND step IS NOT NULL AND failures = 0"))

        self.assertEqual((self.sales_of(member), self.principal(member)), (1, PRICE))
        self.assertEqual(self.chain.sql(f"SELECT state, reason FROM crm.payment WHERE {rows}"),
                         [["paid", "other_order"]] * 2)

    def test_cr29_a_renewal_s_payment_makes_one_of_the_orders_of_its_cycle(self):
        member = self.card()
        stem = f"R{member['account'][:20]}20270101"

        codes = [self.sell(member, order_no=stem + digit, tender={"type": "wechat", "payment_ref": payment})
                 for digit, payment in (("9", "1"), ("", "1"), ("", "2"), ("1", "2"), ("9", "1"))]

        self.assertEqual(codes, ["ok", "order_conflict", "ok", "order_conflict", "ok"])
        self.assertEqual(self.sales_of(member), 2)

    def test_cr30_a_changed_row_refunds_no_payment_whose_credit_stands(self):
        member, visitor = self.visit()

        paid = [self.forge_refund(self.credited(visitor, "10"), "step = 'pay_out', paid_out = amount"),
                self.forge_refund(self.credited(visitor, "10", "alipay"), "step = 'pay_out', paid_out = 300"),
                self.forge_refund(self.credited(visitor, "10"), "step = 'cancel', plan = 'month'"),
                self.forge_refund(self.bought(visitor), "step = 'credit', plan = 'silver'")]

        self.assertEqual((paid, self.principal(member), self.sales_of(member)), ([0] * 4, 3000, 1))

    def test_cr30_a_changed_row_refunds_no_payment_that_may_still_be_credited(self):
        number = self.start(self.visit()[1], "10")
        self.gateways.pay(number)

        self.assertEqual(self.forge_refund(number, "step = 'pay_out', paid_out = amount"), 0)

    def test_cr30_a_changed_row_refunds_no_more_than_online_has_paid_out_of_that_payment(self):
        own, other = self.cancelled(), self.cancelled()
        number = own[1]
        for suffix, (member, of, credit) in (("-1-1", own), ("-1-2", other)):
            self.till("/v1/sales", {"card_no": member["card_no"], "amount": credit - 100, "pin": PIN})
            self.at_rest()
            (txn,), = self.chain.sql("SELECT c.credits[1] FROM crm.payment, book.membership_credits(txn, true) c"
                                     f" WHERE number = '{of}'")
            self.assertEqual(self.lane("/v1/refunds", order_no=f"RF{number[2:]}{suffix}", of={"txn": txn}), "ok")

        paid = [self.forge_refund(number, f"step = 'pay_out', paid_out = {fen}, credits = '{{ONLINE-1-1, {second}}}'")
                for fen, second in ((200, "ONLINE-1-1"), (200, "ONLINE-1-1#"), (200, "ONLINE-1-2"), (100, "NULL"))]

        self.assertEqual(paid, [0, 0, 0, 100])

    def test_only_support_refunds_a_payment_and_the_gateway_pays_it_out(self):
        member, visitor = self.visit()
        numbers = [self.start_purchase(visitor) for _ in range(2)]
        for number in numbers:
            self.pay(number)
            self.wait_payment(number, state="credited")
        self.chain.wait_booked()

        in_store = [self.chain.till("0101", "POST", "/v1/refunds", {
            "order_no": f"R{next(self.numbers)}", "of": {"store": "ONLINE", "order_no": numbers[0]}, **to})[2]["error"]
            for to in ({}, {"to": "stored_value"})]
        for number, cause in zip(numbers, ("customer", "merchant")):
            self.refund(member, number, cause)
            self.wait_payment(number, state="refunded")

        self.assertEqual([(error["code"], error["param"]) for error in in_store], [("bad_value", "of")] * 2)
        self.assertIn(self.refunded(numbers[0]), range(2300, 2450))  # one or two days have begun
        self.assertEqual((self.refunded(numbers[1]), self.principal(member)), (PRICE, 0))

    def bought(self, visitor, gateway="wechat"):
        """Pay for a month. Returns the payment's number."""
        number = self.start_purchase(visitor, gateway)
        self.pay(number)
        self.wait_payment(number, state="credited")
        self.chain.wait_booked()
        return number

    def cancelled(self):
        """Returns a member who has cancelled a month onto the card, its payment's number, and that store credit."""
        member, visitor = self.visit()
        number = self.bought(visitor)
        self.age(member, -20)
        self.cancel_on_page(visitor, "金卡月卡")
        credit = self.principal(member)
        self.assertIn(credit, range(1000, PRICE))
        return member, number, credit

    def test_a_payment_whose_txn_is_another_member_s_refunds_only_its_own_order(self):
        """ONLINE answers such a txn while it runs on an old copy of its journal (MD26)."""
        other, other_number, credit = self.cancelled()
        member, visitor = self.visit()
        number = self.bought(visitor)
        self.chain.sql(f"UPDATE crm.payment SET txn = (SELECT txn FROM crm.payment WHERE number = '{other_number}')"
                       f" WHERE number = '{number}'")

        self.refund(member, number, "merchant")

        self.wait_payment(number, state="refunded", paid_out=PRICE)
        self.assertEqual((self.refunded(number), self.principal(other)), (PRICE, credit))

    def test_a_payment_whose_order_has_got_another_txn_refunds_its_store_credit(self):
        """The rows are those that the booking of a rewritten branch leaves; test_restored_image shows that."""
        member, number, _ = self.cancelled()
        self.addCleanup(self.chain.sql, "DELETE FROM trib.ambiguous_txn; DELETE FROM trib.late_order")
        self.chain.sql(
            "INSERT INTO trib.late_order SELECT e.store, number, 2, e.incarnation, e.seq"
            f" FROM crm.payment, trib.position_of_txn(txn) e WHERE number = '{number}';"
            "INSERT INTO trib.ambiguous_txn SELECT store, 'ONLINE', 1, 9000, 9000, 9000, NULL, 0 FROM trib.late_order;"
            f"UPDATE crm.payment SET txn = 'ONLINE-1-9000' WHERE number = '{number}'")

        self.refund(member, number, "merchant")

        self.wait_payment(number, state="refunded")
        self.assertEqual((self.refunded(number), self.principal(member)), (PRICE, 0))

    def test_cr27_support_s_refund_pays_what_is_left_of_the_store_credit(self):
        member, number, credit = self.cancelled()
        self.till("/v1/sales", {"card_no": member["card_no"], "amount": 300, "pin": PIN})
        self.chain.wait_booked()
        shown = self.payment(number)["membership"]

        self.refund(member, number)

        self.wait_payment(number, state="refunded")
        self.assertEqual((self.refunded(number), self.principal(member)), (credit - 300, 0))
        self.assertEqual(shown, {"store_credit": credit - 300, "merchant_refund": PRICE - 300})

    def test_cr27_the_merchant_s_cause_pays_the_rest_of_the_price_also_if_the_store_credit_is_spent(self):
        member, number, credit = self.cancelled()
        self.till("/v1/sales", {"card_no": member["card_no"], "amount": credit, "pin": PIN})

        self.refund(member, number, "merchant")

        self.wait_payment(number, state="refunded", paid_out=PRICE - credit)

    def repeat_refund(self, number):
        """As after a restore."""
        self.chain.sql(f"DELETE FROM crm.refund WHERE payment = '{number}';"
                       "UPDATE crm.payment SET state = 'refunding', step = 'refund', paid_out = NULL,"
                       f" due_at = created_at WHERE number = '{number}'")

    def test_cr27_a_repeated_refund_leaves_on_the_card_what_has_come_back_since(self):
        member, number, credit = self.cancelled()
        sale = self.till("/v1/sales", {"card_no": member["card_no"], "amount": credit, "pin": PIN})
        self.refund(member, number, "merchant")
        self.wait_payment(number, state="refunded")
        self.till("/v1/refunds", {"of": {"txn": sale["txn"]}})
        self.at_rest()

        self.repeat_refund(number)

        self.wait_payment(number, state="refunded", paid_out=PRICE - credit)
        self.assertEqual((self.refunded(number), self.principal(member)), (PRICE - credit, credit))

    def test_cr27_a_refund_of_nothing_but_store_credit_can_be_repeated(self):
        for cause in ("customer", "merchant"):
            member, visitor = self.visit()
            number = self.bought(visitor)
            self.age(member, -40)  # no day has begun
            self.cancel_on_page(visitor, "金卡月卡")
            self.refund(member, number, cause)
            self.wait_payment(number, state="refunded")

            self.repeat_refund(number)

            self.wait_payment(number, state="refunded", paid_out=PRICE)
            self.assertEqual((self.refunded(number), self.principal(member)), (PRICE, 0))

    def test_cr27_a_refund_whose_number_a_thief_has_cancelled_pays_no_part_of_the_price(self):
        member, number, credit = self.cancelled()
        self.assertEqual(self.lane(f"/v1/orders/RF{number[2:]}/cancel", verb="refund"), "ok")

        self.refund(member, number, "merchant")

        self.wait_payment(number, state="credited", reason="order_cancelled")
        self.assertEqual((self.refunded(number), self.principal(member)), (0, credit))
        self.chain.wait_at_rest()
        (txn,), = self.chain.sql(f"SELECT txn FROM crm.payment WHERE number = '{number}'")
        self.call("POST", f"/v1/transactions/{txn}/refund", {"amount": PRICE - credit, "reason": "a test"})
        wait_until(lambda: self.principal(member) == PRICE)

    def test_cr27_a_refund_that_a_thief_has_made_for_less_opens_a_ticket(self):
        member, visitor = self.visit()
        number = self.bought(visitor)
        self.age(member, -10)
        self.lane("/v1/refunds", order_no=f"RF{number[2:]}", of={"store": "ONLINE", "order_no": number},
                  cause="customer")

        self.refund(member, number, "merchant")

        self.wait_payment(number, state="refunded", reason="other_cause")
        self.assertIn(self.refunded(number), range(1, PRICE // 2))
        self.assertEqual(self.chain.sql(f"SELECT state FROM crm.ticket WHERE payment = '{number}'"), [["open"]])

    def test_cr27_the_bill_shows_a_refund_that_a_thief_has_made_under_another_number(self):
        member, number, credit = self.cancelled()
        self.lane("/v1/refunds", order_no="STOLEN", of={"store": "ONLINE", "order_no": number}, cause="merchant")

        self.refund(member, number, "merchant")

        self.wait_payment(number, state="refunded", paid_out=credit)
        self.match_bill("wechat", number)
        self.assertEqual(self.chain.sql("SELECT result, booked FROM trib.bill_findings(current_date - 2,"
                                        " current_date + 2) WHERE order_no = 'STOLEN'"),
                         [["booked_not_paid", str(credit - PRICE)]])

    def test_cr27_the_lane_cannot_cancel_a_refund_that_the_gateway_has_paid(self):
        member, visitor = self.visit()
        number = self.credited(visitor, "10")
        self.refund(member, number)
        self.wait_payment(number, state="refunded")

        code = self.lane(f"/v1/orders/RF{number[2:]}/cancel", verb="refund")

        self.assertEqual((code, self.principal(member)), ("order_conflict", 0))

    def test_cr27_a_refund_that_could_pay_nothing_or_only_a_part_leaves_the_payment_open(self):
        self.addCleanup(publish, self.chain, {**RULES, **PLANS})
        publish(self.chain, {**RULES, **PLANS, "account_types": [{"name": "default", "clawback": "refuse"}],
                             "points": [{"id": "points", "points": 1, "per": 100}],
                             "prices": [{"id": "half", "tiers": ["gold"], "type": "percentage", "value": 50}]})
        saver, visitor = self.visit()
        saved = self.bought(visitor)
        self.at_rest()
        self.till("/v1/sales", {"card_no": saver["card_no"], "lines": [{"sku": "cake", "qty": 1000, "amount": 6000}],
                                "tenders": [{"type": "cash", "amount": 3000}]})
        member, number, credit = self.cancelled()
        self.at_rest()
        points = self.call("GET", f"/v1/accounts/{member['account']}")[1]["points"]
        self.till("/v1/points/redemptions", {"card_no": member["card_no"], "item": "cup", "points": points, "pin": PIN})
        self.at_rest()

        self.refund(saver, saved)
        self.refund(member, number, "merchant")

        self.wait_payment(saved, state="credited", reason="refund_exceeds_sale")
        self.wait_payment(number, state="credited", reason="points_short")
        self.assertEqual(self.principal(member), credit)
        (days_left,), = self.chain.sql("SELECT merchant_refund FROM crm.payment, book.membership_credits(txn, false)"
                                       f" WHERE number = '{saved}'")
        self.assertIn(int(days_left), range(2300, 2450))  # as if the balance had paid
        self.refund(saver, saved, "merchant")
        self.wait_payment(saved, state="refunded", paid_out=PRICE)

    def test_cr27_a_crash_between_two_calls_pays_their_sum_once_and_the_bill_matches(self):
        member, number, _ = self.cancelled()
        self.chain.kill(self.chain.crm())
        with self.chain.fault("crm.payment_after_undo:1"):
            self.chain.start(self.chain.crm())

        with contextlib.suppress(OSError):
            self.refund(member, number, "merchant")
        wait_until(lambda: self.chain.process("crm").pid is None)
        self.chain.start(self.chain.crm())

        self.wait_payment(number, state="refunded")
        self.assertEqual((self.refunded(number), self.principal(member)), (PRICE, 0))
        self.assertEqual(self.match_bill("wechat", number), [["matched"], ["refund"]])
        self.assertNotIn(number[2:], self.chain.tribctl_status("channel", "list", "-o", "json")[1])

    def test_cr27_the_lane_pays_out_no_store_credit_but_that_of_its_own_sale(self):
        member = self.card()
        sale = self.till("/v1/sales", {"card_no": member["card_no"], "membership": "month",
                                       "tenders": [{"type": "wechat", "amount": PRICE, "payment_ref": "1"}]})["txn"]
        self.chain.wait_booked()
        credit = http(self.online["url"] + "/v1/refunds", "POST", self.online["online_token"],
                      {"order_no": f"R{next(self.numbers)}", "of": {"txn": sale}, "to": "stored_value"}, None, 60)[2]

        codes = [self.lane("/v1/refunds", order_no=f"R{next(self.numbers)}", of={"txn": txn})
                 for txn in (credit["txn"], sale)]

        self.assertEqual(codes, ["unknown_order", "bad_value"])

    def test_cr28_a_member_gets_back_only_a_period_that_has_served_no_sale(self):
        (idle, idler), (member, visitor) = self.visit(), self.visit()
        unused, running, queued = self.bought(idler, "alipay"), self.bought(visitor), self.bought(visitor)
        self.till("/v1/sales", {"card_no": member["card_no"], "amount": 100,
                                "tenders": [{"type": "cash", "amount": 100}]})
        self.last(member)

        pages = [self.refund_on_page(*pair) for pair in ((idler, unused), (visitor, running), (visitor, queued))]

        self.assertEqual([page.status for page in pages], [200, 409, 200])
        for number in (unused, queued):
            self.wait_payment(number, state="refunded", paid_out=PRICE)
        self.assertEqual(self.last(idle)[0][:2], ["month", "t"])

    def test_cr28_a_top_up_whose_tier_or_points_have_served_needs_support(self):
        self.addCleanup(publish, self.chain, {**RULES, **PLANS})
        publish(self.chain, {**RULES, **PLANS, "top_ups": [{"id": "gift", "steps": [{"paid": 1000, "points": 5}]}],
                             "tiers": [{"name": "silver", "reach": {"top_up": 2000}}, {"name": "gold"}]})
        sale = ("/v1/sales", {"amount": 100, "tenders": [{"type": "cash", "amount": 100}]})
        redemption = ("/v1/points/redemptions", {"item": "cup", "points": 1, "pin": PIN})
        for yuan, (path, order), status in (("10", sale, 200), ("20", sale, 409), ("10", redemption, 409)):
            member, visitor = self.visit()
            number = self.credited(visitor, yuan)
            self.at_rest()
            self.till(path, {"card_no": member["card_no"], **order})

            self.assertEqual(self.refund_on_page(visitor, number).status, status, (yuan, path))

    def at_rest(self):
        self.chain.wait_booked()
        wait_reviewed(self.chain)
        self.chain.wait_at_rest()

    def test_cr28_a_tier_serves_neither_a_later_top_up_nor_a_relay_of_two(self):
        self.addCleanup(publish, self.chain, {**RULES, **PLANS})
        publish(self.chain, {**RULES, **PLANS,
                             "tiers": [{"name": "silver", "reach": {"top_up": 2000}}, {"name": "gold"}]})
        member, visitor = self.visit()
        first = self.credited(visitor, "20")
        self.at_rest()
        second = self.credited(visitor, "20")
        self.assertEqual(self.refund_on_page(visitor, first).status, 409)

        self.refund(member, first)
        self.wait_payment(first, state="refunded")
        self.at_rest()
        self.till("/v1/sales", {"card_no": member["card_no"], "amount": 100,
                                "tenders": [{"type": "cash", "amount": 100}]})

        self.assertEqual(self.refund_on_page(visitor, second).status, 409)

    def test_cr28_a_period_needs_its_points_and_once_it_has_begun_its_stores_online(self):
        self.addCleanup(publish, self.chain, {**RULES, **PLANS})
        publish(self.chain, {**RULES, **PLANS, "points": [{"id": "points", "points": 1, "per": 100}]})
        member, visitor = self.visit()
        running = self.bought(visitor)
        self.at_rest()
        obstacle = f"SELECT crm.own_refund_obstacle(p, now()) FROM crm.payment p WHERE number = '{running}'"
        offline = "UPDATE trib.reported_status SET is_reporting = false, last_seen = now() - interval '1 minute'"
        begin = "BEGIN; SET LOCAL TIME ZONE 'Asia/Shanghai'"  # as in trib-crm's sessions
        self.assertEqual([self.chain.sql(f"{begin}; {first}; {obstacle}; ROLLBACK") for first in ("", offline)],
                         [[[""]], [["unbooked"]]])

        queued = self.bought(visitor)
        self.at_rest()
        self.till("/v1/points/redemptions", {"card_no": member["card_no"], "item": "cup", "points": 26, "pin": PIN})

        self.assertEqual(self.refund_on_page(visitor, queued).status, 409)

    def test_cr28_a_campaign_s_reward_since_the_payment_needs_support(self):
        campaign = {"id": "thanks", "name": "thanks", "trigger": "top_up", "segment": {"tags": ["nobody"]},
                    "limit": 10, "repeat_days": 30, "reward": {"bonus": 100, "days": 30}}
        status, answer = self.call("POST", "/v1/campaigns", {"campaign": campaign, "reason": "a test"})
        self.assertLess(status, 300, answer)
        member, visitor = self.visit()
        numbers = [self.credited(visitor, "10"), self.bought(visitor)]

        wait_until(lambda: self.call("POST", "/v1/campaigns/thanks/rewards", {"accounts": [member["account"]]},
                                     self.crm_token())[0] == 200)

        self.assertEqual([self.refund_on_page(visitor, number).status for number in numbers], [409, 409])

    def test_a_payment_that_cannot_make_its_sale_is_refunded_and_leaves_another_s_sale_alone(self):
        member, visitor = self.visit()
        first, second, third, cheap = (self.start_purchase(visitor) for _ in range(4))
        self.chain.sql(f"UPDATE crm.payment SET order_no = 'R{first}' WHERE number IN {first, second, third};"
                       f"UPDATE crm.payment SET plan = 'silver', expected_terms = NULL WHERE number = '{cheap}'")
        self.pay(first)
        self.wait_payment(first, state="credited")

        self.pay(second, cheap)
        self.gateways.pay(third)
        self.chain.sql("UPDATE crm.payment SET state = 'refunding', step = 'cancel', transaction = '1',"
                       f" due_at = created_at WHERE number = '{third}'")
        wait_until(lambda: self.pass_time(2) or self.payment(third)["state"] == "refunded")

        self.wait_payment(second, state="credited")  # only a renewal has an order number of its own
        self.wait_payment(cheap, state="refunded", reason="payable_changed", paid_out=PRICE)
        self.assertEqual((self.sales_of(member), self.last(member)[0][1], self.refunded(third)), (2, "f", PRICE))

    def test_a_plan_or_package_whose_terms_change_during_its_purchase_is_not_sold(self):
        member, visitor = self.visit(4000)
        numbers = [self.start_purchase(visitor), self.start(visitor, "1200", package="wash")]
        plan, package = (html.unescape(page.values("terms")[0]) for page in (
            visitor.post("/membership", plan="month"), visitor.post("/top-up", amount="1200", package="wash")))
        self.addCleanup(publish, self.chain, {**RULES, **PLANS})

        publish(self.chain, {**RULES, **PLANS, "memberships": [{**PLANS["memberships"][0], "tier": "silver"}],
                             "packages": [{**RULES["packages"][0], "uses": 9}]})
        pages = [visitor.post("/membership/buy", plan="month", price=PRICE, pin=PIN, terms=plan),
                 visitor.post("/pay", amount="1200", package="wash", gateway="wechat", terms=package)]
        self.pay(*numbers)

        for number, page in zip(numbers, pages):
            self.wait_payment(number, state="refunded", reason="no_rule")
            self.assertIn("terms have changed", page.error)
        self.assertEqual((list(map(self.refunded, numbers)), self.sales_of(member), self.principal(member)),
                         ([PRICE, 120000], 0, 4000))

    def test_the_page_sells_a_plan_by_days_at_its_full_price_and_never_renews_it(self):
        """The clock of trib-crm is a day further ahead in each test, so a week could be over."""
        term = {"id": "term", "tier": "gold", "days": 90, "price": 700, "min_price": 500}
        self.addCleanup(publish, self.chain, {**RULES, **PLANS})
        self.addCleanup(publish, self.chain, {**RULES, **PLANS, "memberships": [term]})  # so that it can be removed
        publish(self.chain, {**RULES, **PLANS, "memberships": [{**term, "includes": [{"sku": "entry", "per_day": 2}]}]})
        member, visitor = self.visit(4000)
        wait_until(lambda: "2 a day" in visitor.get("/memberships").text)
        terms = html.unescape(visitor.post("/membership", plan="term").values("terms")[0])

        cheaper = self.lane("/v1/sales", order_no="X", account=member["account"], membership="term", price=500, pin=PIN,
                            tenders=[{"type": "stored_value", "amount": 500}])
        visitor.post("/membership/buy", plan="term", price=700, pin=PIN, terms=terms)

        self.assertEqual((cheaper, self.principal(member), self.last(member)[0][0]), ("bad_value", 3300, "term"))
        self.assertIn("for 90 days", visitor.get("/memberships").text)
        self.assertIn("2 a day", visitor.get("/coupons").text)
        self.assertEqual(self.chain.sql(
            f"SELECT crm.renewal_offers(trib.parse_account('{member['account']}'), current_date)"), [])
        self.assertEqual(self.sell(self.age(member, 0), "term", 700), "pin_required")

    def test_the_page_does_not_sell_a_tier_that_the_member_has_for_ever(self):
        self.addCleanup(publish, self.chain, {**RULES, **PLANS})
        publish(self.chain, {**RULES, **PLANS,
                             "tiers": [{"name": "silver"}, {"name": "gold", "reach": {"top_up": 400000}}]})
        member, visitor = self.visit(400000)
        wait_until(lambda: self.sell(member, path="/v1/quotes") == "no_rule", what="the tier at ONLINE")

        self.assertIn("You have this tier for ever", visitor.post("/membership", plan="month").error)

    def test_a_top_up_gets_at_least_the_bonus_that_was_shown_or_goes_back(self):
        member, visitor = self.visit(4000)
        lowered, raised = self.start(visitor, "500"), self.start(visitor, "600")
        shown = html.unescape(visitor.post("/top-up", amount="500").values("terms")[0])
        self.addCleanup(publish, self.chain, {**RULES, **PLANS})

        publish(self.chain, {**RULES, **PLANS, "top_ups": [
            {"id": "ladder", "steps": [{"paid": 50000, "bonus": 1000}, {"paid": 60000, "bonus": 6000}]}]})
        again = visitor.post("/pay", amount="500", gateway="wechat", terms=shown)
        self.pay(lowered, raised)

        self.wait_payment(lowered, state="refunded", reason="no_rule")
        self.wait_payment(raised, state="credited")
        self.assertEqual((self.refunded(lowered), self.principal(member), again.status), (50000, 64000, 409))
        self.assertIn("with a bonus of ¥10 ", again.text)

    def test_a_form_buys_once_from_the_balance_and_five_wrong_pins_lock_it(self):
        (member, visitor), (_, guesser) = self.visit(4000), self.visit(4000)
        nonce = visitor.post("/membership", plan="month").values("nonce")[0]

        def buy(who=visitor, **fields):
            return who.post("/membership/buy",
                            **{"plan": "month", "price": PRICE, "nonce": nonce, "pin": PIN, **fields})
        pages = [buy(pin=""), buy(pin="0000"), buy(), buy(), buy(nonce="other")]
        guesses = [buy(guesser, pin=pin).status for pin in ["0000"] * 5 + [PIN]]

        self.assertEqual([page.status for page in pages], [400, 400, 200, 200, 400])
        self.assertRegex(pages[1].error + pages[4].error, "PIN is wrong.*balance is too low")
        self.assertEqual((self.sales_of(member), self.principal(member), guesses), (1, 1500, [400] * 5 + [429]))

    def test_a_code_gives_one_coupon_and_five_wrong_codes_lock_the_form(self):
        member, visitor = self.visit()

        pages = [visitor.post("/coupon", nonce=nonce, code="spring26") for nonce in "aab"]
        guesses = [visitor.post("/coupon", nonce=n, code=f"GUESS{n}").status for n in range(6)]

        self.assertEqual(([page.status for page in pages], guesses), ([200, 200, 400], [400] * 5 + [429]))
        self.assertRegex(pages[0].text + pages[2].error, "valid until 2.*had this coupon already")
        self.assertEqual(len(self.call("GET", f"/v1/accounts/{member['account']}")[1]["coupons"]), 1)
