"""Support refunds a sale onto its card. Stores a and b sell; each test ends with a books check.

TRIB_TEST_RACES=100 races a hundred times against a till."""

import concurrent.futures
import os
import random
import unittest

import pytest

import test_package_cancel
from approvers import Approvers
from clock_host import HAS_FAKETIME
from harness import http, later, wait_until, with_transit
from hq_case import WHY, HqCase
from incarnations_case import REASON
from test_package_cancel import CancelCase, TwoEntities
from test_packages import RULES
from tier_rules import TEA, publish

RACES = int(os.environ.get("TRIB_TEST_RACES", "6"))
COUPON = {"id": "ten", "group": "coupon", "type": "fixed", "value": 1000, "issue": {"days": 30}}
PLAN = {"id": "gold-year", "tier": "gold", "months": 12, "price": 36500}


def cash(amount):
    return [{"type": "cash", "amount": amount}]


class RefundCase(CancelCase):
    def sold(self, host=None, in_cash=0):
        """(a card with 300.00 from a, its sale of 100.00 at the host or else at b), all booked."""
        tenders = [{"type": "stored_value", "amount": 10000 - in_cash}, *(cash(in_cash) if in_cash else [])]
        card = self.booked_card(self.a, 30000)
        sale = self.sell(host or self.b, card, 10000, tenders=tenders)
        self.chain.wait_booked()
        return card, sale

    def preview(self, sale, query="", expect=200):
        return self.at_hq("GET", f"transactions/{sale['txn']}/refund{query}", expect=expect)

    def by_support(self, sale, amount, expect=202):
        """The outcome. This chain needs no second user."""
        answer = self.hq(f"transactions/{sale['txn']}/refund", expect, amount=amount)
        return answer.get("outcome", answer)

    def refunded(self, sale):
        self.chain.wait_booked()
        receipt = self.at_hq("GET", f"transactions/{sale['txn']}")
        return sum(abs(other["amount"]) for other in receipt["related"] if other["kind"] == "refund")

    def value(self, card):
        """(balance, points) in the books."""
        account = self.at_books(card)
        return account["principal"] + account["bonus"], account["points"]


@pytest.mark.slow
class Refunds(RefundCase):
    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(cls.new_chain())
        publish(cls.chain, {**RULES, "promotions": [COUPON], "tiers": [{"name": "gold"}], "memberships": [PLAN]})

    def test_the_card_gets_the_value_back_and_no_store_refunds_it_again(self):
        before = self.debts()
        card, sale = self.sold()

        shown, outcome = self.preview(sale), self.by_support(sale, 10000)

        self.assertEqual(shown, {"txn": sale["txn"], "store": "0102", "account": self.account(card),
                                 "refundable": 10000, "amount": 10000, "to_balance": 10000, "credited": 0,
                                 "uses_returned": 0, "coupons_returned": 0, "points_change": -100, "points_waived": 0})
        self.assertEqual((outcome["account"], self.value(card), self.refunded(sale)),
                         (self.account(card), (30000, 0), 10000))
        debts = self.debts_since(before)
        for party in ("0101", "0102", "HQ"):
            self.assertEqual(sum(fen * ((to == party) - (of == party)) for (of, to), fen in debts.items()), 0, debts)
        self.by_support(sale, 1, "refund_exceeds_sale")
        for host in (self.a, self.b):
            self.refund(host, sale, "refund_exceeds_sale")
        self.sell(self.b, card, 30000)

    def test_parts_by_support_and_by_stores_add_up_to_the_receipt(self):
        card, sale = self.sold()

        self.refund(self.a, sale, amount=1000)
        self.chain.wait_booked()
        self.by_support(sale, 2000)
        self.by_support(sale, 7001, "refund_exceeds_sale")
        self.refund(self.b, sale, "refund_exceeds_sale", amount=7001)

        self.assertEqual(self.refund(self.b, sale)["amount"], 7000)
        self.assertEqual((self.value(card), self.refunded(sale)), ((30000, 0), 10000))

    def test_what_cash_paid_becomes_value_that_the_seller_owes(self):
        card, sale = self.sold(in_cash=4000)
        self.sell(self.a, card, 24000)
        self.by_support(sale, 4000)
        before = self.debts()

        self.sell(self.a, card, 4000)

        self.assertEqual((self.debts_since(before), self.value(card)[0]), ({("0102", "0101"): 4000}, 0))
        self.assertEqual(self.refund(self.b, sale)["paid_out"], [])

    def test_a_coupon_a_use_and_a_membership_come_back(self):
        card, _ = self.bought()
        self.wait_for(self.a)
        self.hq("coupons", rule="ten", items=[{"account": self.account(card), "key": card}])
        lines = [{"sku": "tea", "qty": 1000, "amount": 6000}]
        sales = [self.order(self.b, "sales", card_no=card, coupons=["ten"], lines=lines, tenders=cash(5000)),
                 self.use(self.b, card, uses=2),
                 self.order(self.a, "sales", card_no=card, membership=PLAN["id"], tenders=cash(PLAN["price"]))]
        self.chain.wait_booked()

        self.preview(sales[1], "?amount=4000", "bad_value")
        shown = [self.preview(sale) for sale in sales]
        for sale, preview in zip(sales, shown):
            self.by_support(sale, preview["amount"])

        account = self.at_books(card)
        self.assertEqual([(x["coupons_returned"], x["uses_returned"]) for x in shown], [(1, 0), (0, 2), (0, 0)])
        self.assertEqual((len(account["coupons"]), account["packages"][0]["uses_left"], account["principal"]),
                         (1, 12, 5000 + shown[2]["amount"]))
        self.assertGreater(shown[2]["amount"], PLAN["price"] - 300)
        self.assertNotIn(sales[2]["membership"]["last_day"], [x["last_day"] for x in account["memberships"]])

    def test_an_offline_seller_cannot_refund_what_hq_has_recalled(self):
        card, sale = self.sold()
        self.by_support(sale, 1000)

        with self.chain.offline(self.b):
            status, _ = self.ask(self.b, "POST", "refunds", {"order_no": f"r{card}", "of": {"txn": sale["txn"]}})
            self.by_support(sale, 9000)

        self.assertEqual((status >= 400, self.value(card)[0], self.refunded(sale)), (True, 30000, 10000))

    def test_a_merged_account_s_sale_goes_to_the_one_that_stays_although_that_is_blocked(self):
        (card, sale), stays = self.sold(in_cash=4000), self.booked_card(self.a, 100)
        self.hq(f"accounts/{self.account(card)}/merge", into=self.account(stays))
        for number in (card, stays):
            self.hq("cards/block", card_no=number)

        outcome = self.by_support(sale, 10000)

        self.assertEqual((outcome["account"], self.state(stays)), (self.account(stays), (34100, [])))
        self.chain.wait_at_rest()  # a job moves the value from the merged account
        self.assertEqual(self.value(stays), (34100, 0))

    def test_what_support_cannot_refund(self):
        card, sale = self.sold()
        walk_in = self.order(self.a, "sales", walk_in=True, amount=900, tenders=cash(900))
        top_up, cancelled = self.top_up(self.a, card, 100), self.sell(self.a, card, 100)
        self.call(self.a, f"orders/{cancelled['order_no']}/cancel", 200, verb="sale")
        self.chain.wait_booked()

        for order, code in ((walk_in, "walk_in_sale"), (top_up, "no_sale"), (cancelled, "refund_exceeds_sale"),
                            ({"txn": "0101-1-999999"}, "not_found")):
            self.by_support(order, 100, code)
        self.by_support(sale, 0, "bad_value")
        self.hq(f"accounts/{self.account(card)}/close", 202, cause="customer", expected_amount=20100, to="cash")
        self.by_support(sale, 10000, "account_closed")

        self.assertEqual(self.refunded(sale), 0)

    def test_tribctl_shows_the_effect_before_it_proposes(self):
        card, sale = self.sold()
        command = "transaction", "refund", sale["txn"]

        status, shown = self.chain.tribctl_status(*command, "-o", "table")
        unchanged = self.value(card)[0]
        self.chain.tribctl(*command, "--amount", "25.50", *REASON)

        self.assertEqual((status, unchanged, self.value(card)[0]), (1, 20000, 22550))
        self.assertRegex(shown, r"(?s)100\.00.*--amount and --reason")

    @pytest.mark.race
    def test_a_race_with_a_till_never_exceeds_the_receipt(self):
        """Each asks for 60 of 100. The delay only varies the race: the checks hold for any order."""
        hq, prng = self.chain.hq(), random.Random(RACES)

        with concurrent.futures.ThreadPoolExecutor(3) as pool:
            for n in range(RACES):
                (card, sale), lead_s = self.sold(in_cash=4000), prng.uniform(-0.01, 0.05)
                till = pool.submit(later, lead_s, self.ask, (self.a, self.b)[n % 2], "POST", "refunds",
                                   {"order_no": f"r{card}", "of": {"txn": sale["txn"]}, "amount": 6000})
                support = pool.submit(later, -lead_s, http, f"{hq['url']}/v1/transactions/{sale['txn']}/refund", "POST",
                                      hq["token"], {"amount": 6000, **WHY}, None, 60)
                at_till, at_hq = till.result()[0] == 201, "account" in (support.result()[2].get("outcome") or {})

                self.assertFalse(at_till and at_hq, (till.result(), support.result()))
                self.assertEqual((self.refunded(sale), self.value(card)[0]),
                                 (6000 * (at_till or at_hq), 24000 + 2000 * at_till + 6000 * at_hq))


@pytest.mark.slow
class Approval(HqCase):
    staff = {"zhao": "operations", "an": "support", "bai": "support"}

    def sale(self, store="0101"):
        """(account, the call that refunds its booked sale of 6.00, the body with which a till does)."""
        card, account, _ = self.card(store)
        sale = self.chain.till(store, "POST", "/v1/sales", {"order_no": f"s{card}", "card_no": card, "amount": 600})[2]
        self.wait_booked(store)
        return account, f"POST transactions/{sale['txn']}/refund", {"order_no": f"r{card}", "of": {"txn": sale["txn"]}}

    def wait_booked(self, store):
        """Only that store, because one test closes the other."""
        wait_until(lambda: (seq := self.chain.health(self.chain.store(store))["seq"])["booked"] >= seq["stored"])

    def balance(self, account):
        self.wait_booked("0101")
        return with_transit(self.expect(200, "an", f"GET accounts/{account}"))["principal"]

    def approve(self, proposal):
        return self.expect(200, "zhao", f"POST proposals/{proposal['id']}/approve", {})["outcome"]

    def tearDown(self):
        self.assertEqual(self.tribctl("zhao", "books", "check", "--full")["differences"], [])

    def test_even_one_fen_needs_a_second_user_and_is_refunded_once(self):
        account, call, _ = self.sale()

        proposal, again = (self.expect(202, "an", call, {"amount": 1, **WHY}, {"Idempotency-Key": account})
                           for _ in range(2))

        self.assertEqual((again["id"], self.balance(account)), (proposal["id"], 400))
        for who in ("an", "bai"):
            self.assertNotEqual(self.ask(who, f"POST proposals/{proposal['id']}/approve", {})[0], 200)
        self.assertEqual(self.approve(proposal)["account"], account)
        self.ask("zhao", f"POST proposals/{proposal['id']}/approve", {})
        self.assertEqual(self.balance(account), 401)
        line = self.expect(200, "an", f"GET accounts/{account}/activities")["items"][0]
        receipt = self.expect(200, "an", f"GET transactions/{line['txn']}")
        self.assertEqual((line["kind"], receipt["reason"]), ("refund", WHY["reason"]))

    def test_a_closed_store_s_sale_is_refunded_without_it(self):
        account, call, _ = self.sale("0201")
        self.tribctl("zhao", "store", "close", "0201", "--yes", "--home", "0101", *REASON)
        wait_until(lambda: self.tribctl("zhao", "store", "incarnations", "0201")[0]["state"] != "active")

        self.assertEqual(self.approve(self.expect(202, "an", call, {"amount": 600, **WHY}))["account"], account)

        wait_until(lambda: self.balance(account) == 1000)

    def test_the_approval_fails_if_a_store_has_refunded_meanwhile_or_is_offline(self):
        (account, call, refund), (other, other_call, other_refund) = self.sale(), self.sale()
        first, second = (self.expect(202, "an", x, {"amount": 300, **WHY}) for x in (call, other_call))

        self.chain.till("0101", "POST", "/v1/refunds", {**refund, "amount": 300})
        changed = self.approve(first)
        with self.chain.offline(self.chain.store("0101")):
            offline = self.approve(second)
            wait_until(lambda: self.ask("an", other_call.replace("POST", "GET"))[0] == "holder_offline", 60)
            refusal = self.expect("holder_offline", "an", other_call, {"amount": 300, **WHY})
            self.chain.till("0101", "POST", "/v1/refunds", other_refund)

        self.assertEqual((changed, offline), ({"why": "receipt_changed"}, {"why": "receipt_offline", "store": "0101"}))
        self.assertEqual((self.balance(account), self.balance(other)), (700, 1000))
        self.assertIn("0101", refusal["error"]["message"]["zh"])


@pytest.mark.slow
@unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
class Books(RefundCase):
    turn_to, vouchers = test_package_cancel.Books.turn_to, test_package_cancel.Books.vouchers

    @staticmethod
    def new_chain():
        return TwoEntities("2027-03-10")

    def figures(self, month):
        """The month's vouchers, what the entities owe, and the stores' revenue."""
        self.chain.wait_booked()
        entities = "E0101", "E0102", "HQ"
        return ([self.vouchers(month, entity) for entity in entities],
                [sum(line["amount"] for line in self.chain.tribctl("settlement", "statement", month, entity))
                 for entity in entities],
                self.chain.sql(f"SELECT entity, sum(revenue), sum(taxable) FROM book.result WHERE period = '{month}'"
                               " GROUP BY 1 HAVING sum(revenue) <> 0 ORDER BY 1"))

    def test_a_refund_in_april_leaves_a_closed_march_as_it_was(self):
        _, sale = self.sold(in_cash=4000)
        self.turn_to("2027-04-06")
        users = Approvers(self.chain)
        proposal = users.run("lin", "period", "close", "2027-03", *REASON)[1]
        self.assertEqual(users.run("zhao", "proposal", "approve", proposal["id"])[1]["outcome"], {"period": "2027-03"})
        march = self.figures("2027-03")

        self.by_support(sale, 10000)

        self.assertEqual(self.figures("2027-03"), march)
        self.assertEqual([row[:2] for row in self.figures("2027-04")[2]], [["E0102", "-10000"]])

    def test_a_restore_brings_the_refund_back(self):
        card, sale = self.sold(in_cash=4000)
        self.chain.wait_in_books()
        dump = self.chain.dump()
        self.by_support(sale, 7000)
        self.sell(self.a, card, 30000)
        self.chain.wait_booked()

        self.chain.restore(dump)
        self.chain.wait_books()
        self.chain.wait_in_books()

        self.assertEqual((self.value(card)[0], self.preview(sale)["refundable"]), (1000, 3000))
        self.assertEqual(self.chain.sql("SELECT * FROM book.trial_balance WHERE ledger_account LIKE 'chain_loss%'"), [])
        self.assertEqual(self.refund(self.b, sale)["amount"], 3000)

    def test_after_a_restore_the_refund_of_a_merged_account_s_sale_waits_for_the_merge(self):
        stays = self.booked_card(self.a, 100)
        self.chain.wait_in_books()
        dump = self.chain.dump()
        card, sale = self.sold()
        self.hq("cards/block", card_no=card)
        self.hq("cards/unblock", card_no=card)
        self.hq(f"accounts/{self.account(card)}/merge", into=self.account(stays))
        self.by_support(sale, 10000)
        self.chain.wait_booked()

        self.chain.restore(dump)
        self.chain.wait_books()
        self.chain.wait_in_books()

        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.card_redo"), what="all decisions booked again")
        self.chain.wait_at_rest()
        self.assertEqual(self.value(stays)[0], 30100)

    def test_vouchers_statements_and_reports_are_as_if_the_seller_had_refunded_onto_the_card(self):
        def month(name, refund):
            self.turn_to(f"{name}-10")
            card, sale = self.sold(in_cash=4000)
            discounted = self.order(self.b, "sales", card_no=card, lines=TEA, tenders=cash(7000))
            self.chain.wait_booked()
            refund(sale)
            refund(discounted)
            figures = self.figures(name)
            sales = wait_until(lambda: (got := self.at_hq(
                "GET", f"reports/sales?from={name}-01&to={name}-28&store=0102"))["unsummed_count"] == 0 and got)
            return figures, sales["total"]
        publish(self.chain, {**RULES, "promotions": [
            {"id": "tea", "sku": ["tea"], "type": "fixed", "value": 3000, "bearer": {"hq": 40}}]})
        self.turn_to("2027-07-01")
        for entity in ("E0101", "E0102"):
            self.chain.tribctl("vat", "set", "2027-07", entity, "6", *REASON)

        by_seller = month("2027-07", lambda sale: self.refund(self.b, sale, amount=7000, to="stored_value"))
        by_support = month("2027-08", lambda sale: self.by_support(sale, 7000))

        self.assertEqual((by_support, by_support[0][1]), (by_seller, [3000, -3000, 0]))
