"""What trib-crm does with a store payment at the gateways (SP1, SP3 to SP6, SP9), and the merchant check.

Tills scan the codes. Where a test needs questions in an order that it cannot force on a host, it asks trib-crm as HQ
does. All waiting times are ten times their defaults, so that only the test's clock ends them."""

import json
import os
import pathlib
import shutil
import subprocess

import pytest

from gateway_formats import MERCHANTS
from harness import http, wait_until
from merchants import collect_in_stores
from message_case import MessageChain
from restore_case import BackedUpChain
from store_payment_case import PRICE, WALLETS, StorePaymentCase

CONFIRM_S, REVERSE_S = 450, 150
WHY = {"reason": "a test"}


class RestoredChain(MessageChain, BackedUpChain):
    pass


class ChargeCase(StorePaymentCase):
    crm_settings = {"confirm_seconds": CONFIRM_S, "reverse_after_seconds": REVERSE_S}

    def setUp(self):
        self.gateways.reverse_after_s = REVERSE_S

    def unasked(self, wallet="wechat"):
        """A payment that no host has."""
        return {"payment_ref": f"SP{self.node():07}{next(self.numbers):020}", "order_no": self.order_no(),
                "tender": wallet}

    def node(self):
        return int(self.chain.sql("SELECT store FROM trib.store WHERE code = '0101'")[0][0])

    def ask(self, payment, **more):
        """Returns the state that trib-crm answers to a question."""
        crm = self.chain.crm()
        question = {"number": payment["payment_ref"], "node": int(payment["payment_ref"][2:9]), "incarnation": 1,
                    "store": "0101", "order_no": payment["order_no"], "amount": PRICE, "gateway": payment["tender"],
                    "merchant": MERCHANTS[payment["tender"]], **more}
        key = pathlib.Path(crm["data"], "hq.token").read_text("ascii")[64:128]
        return http(crm["url"] + "/v1/store-payments", "POST", key, question, None, 60)[2].get("state")

    def listed(self, payment):
        items = self.call("GET", f"/v1/crm/payments?number={payment['payment_ref']}")[1].get("items")
        return items[0] if items else {}

    def wait_listed(self, payment, **fields):
        try:
            wait_until(lambda: fields.items() <= self.listed(payment).items())
        except AssertionError:
            self.fail(f"{self.listed(payment)} lacks {fields}")

    def calls(self, payment):
        return self.gateways.orders[payment["payment_ref"]]["calls"]

    def confirming(self, behaviour="confirm"):
        """A payment by each wallet, which waits for its customer."""
        return [self.wait_payment(self.scan(wallet, behaviour), reason="confirming") for wallet in WALLETS]

    def exceptions(self, payment):
        return [kind for kind, in self.chain.sql("SELECT kind FROM trib.exception WHERE state = 'open'"
                                                f" AND evidence->>'payment_ref' = '{payment['payment_ref']}'")]


@pytest.mark.slow
class Charges(ChargeCase):
    def test_case_02_a_customer_who_confirms_in_time_buys(self):
        payments = self.confirming()
        self.pass_time(CONFIRM_S * 2 // 3)

        for payment in payments:
            wait_until(lambda: "query" in self.calls(payment))
            self.assertTrue(self.gateways.pay(payment["payment_ref"]))

        for payment in payments:
            self.sell(self.wait_payment(payment, state="paid"))
            self.wait_listed(payment, state="used", store="0101", order_no=payment["order_no"])
            self.assertEqual(self.kept(payment), PRICE)

    def test_case_02_a_payment_that_is_never_confirmed_is_voided_and_reversed(self):
        payments = self.confirming()

        self.pass_time(CONFIRM_S)

        for payment in payments:
            self.wait_payment(payment, state="voided", reason="not_confirmed", ended=True)
            self.assertEqual(self.calls(payment)[-2:], ["query", "reverse"])
            self.assertFalse(self.gateways.pay(payment["payment_ref"]))

    def test_case_03_a_customer_who_confirms_after_the_last_query_gets_the_money_back(self):
        payments = self.confirming("late")
        self.gateways.losses["reverse"] = ["lose_answer", "lose_answer"]

        self.pass_time(CONFIRM_S)

        for payment in payments:
            self.wait_payment(payment, state="voided")
            self.wait_listed(payment, state="closed")
            self.assertIn("paid_at", self.gateways.orders[payment["payment_ref"]])
            self.assertEqual(self.kept(payment), 0)

    def test_case_05_a_query_finds_the_payment_whose_answer_was_lost(self):
        for payment in [self.scan(wallet, behaviour) for wallet in WALLETS for behaviour in ("lost", "error")]:
            self.sell(self.wait_payment(payment, state="paid"))

            self.assertEqual((self.gateways.scans.count(payment["payment_ref"]), self.kept(payment)), (1, PRICE))

    def test_case_12_a_void_that_overtakes_its_charge_prevents_it_and_ends_after_an_hour(self):
        payment = self.unasked()

        states = [self.ask(payment, void_seq=0), self.ask(payment, code=self.gateways.payment_code("wechat"))]
        self.wait_listed(payment, state="reversing")
        states.append(self.ask(payment, void_seq=0))
        self.pass_time(3600)

        self.assertEqual(states, ["failed"] * 3)
        wait_until(lambda: self.pass_time(60) or self.ask(payment, void_seq=0) == "ended")
        self.assertNotIn(payment["payment_ref"], self.gateways.scans)

    def test_each_refusal_has_its_reason_without_any_wait(self):
        for wallet in WALLETS:
            for behaviour, reason in (("declined",) * 2, ("poor", "insufficient_funds"), ("expired", "code_invalid")):
                self.wait_payment(self.scan(wallet, behaviour), state="voided", reason=reason)

    def test_wechat_pay_gets_no_reversing_call_too_early(self):
        wechat, alipay = self.confirming()

        self.void(wechat)
        self.wait_listed(wechat, state="reversing")
        self.void(alipay)
        self.wait_listed(alipay, state="closed")

        self.assertNotIn("reverse", self.calls(wechat))
        self.pass_time(2 * REVERSE_S)
        self.wait_listed(wechat, state="closed")

    def test_a_forged_answer_or_another_amount_or_merchant_pays_nothing(self):
        for wallet, fault, code in (("wechat", "forge", "bad_signature"), ("alipay", "forge", "bad_signature"),
                                    ("wechat", "amount", "other_amount"), ("alipay", "amount", "other_amount"),
                                    ("wechat", "merchant", "other_merchant")):
            payment = self.unasked(wallet)
            self.gateways.faults[payment["payment_ref"]] = fault

            self.assertEqual(self.ask(payment, code=self.gateways.payment_code(wallet)), "pending")

            self.wait_listed(payment, state="created", reason=code, refusal="gateway_unreachable")
            del self.gateways.faults[payment["payment_ref"]]

    def test_the_doctor_reports_a_payment_that_no_query_can_decide(self):
        payment = self.unasked()
        self.gateways.faults[payment["payment_ref"]] = "amount"
        self.addCleanup(self.gateways.faults.clear)
        self.ask(payment, code=self.gateways.payment_code("wechat"))
        self.wait_listed(payment, refusal="gateway_unreachable")

        self.pass_time(601)

        wait_until(lambda: "crm_payments_overdue" in str(self.call("GET", "/v1/doctor")))
        self.assertEqual(self.ask(payment), "pending")

    def test_a_void_whose_seq_is_never_booked_becomes_overdue(self):
        payment = self.paid()
        self.ask(payment, void_seq=10 ** 6)

        self.pass_time(601)

        self.wait_listed(payment, state="refunding", is_overdue=True)
        self.sell(payment)
        self.wait_listed(payment, state="used", is_overdue=False)

    def test_a_lost_row_is_found_at_the_stores_former_merchant(self):
        collect_in_stores(self.chain, self.gateways, [], {"wechat": "1900000333"})
        for present in (MERCHANTS["wechat"], None):
            payment = self.unasked()
            self.ask(payment, merchant="1900000333", code=self.gateways.payment_code("wechat"))
            self.wait_listed(payment, state="unused")
            self.chain.sql(f"DELETE FROM crm.payment WHERE number = '{payment['payment_ref']}'")

            wait_until(lambda: self.ask(payment, merchant=present, void_seq=0) == "ended")

            self.assertEqual(self.kept(payment), 0)

    def test_an_order_still_uses_a_payment_whose_refund_finance_has_declined(self):
        payment = self.paid()
        self.gateways.faults[payment["payment_ref"]] = "refuse"
        self.ask(payment, void_seq=0)
        ((number,),) = wait_until(lambda: self.chain.sql("SELECT id FROM crm.refund WHERE state = 'refused'"))
        self.chain.tribctl("refund", "decline", number, "--reason", "the sale was real")
        self.wait_listed(payment, state="refunded", paid_out=0)

        self.sell(payment)

        self.wait_listed(payment, state="used")
        self.assertEqual(self.exceptions(payment), ["used_payment_voided"])

    def test_a_payment_that_is_confirmed_while_its_reversal_waits_is_not_reversed(self):
        payment = self.unasked()
        self.ask(payment, code=self.gateways.payment_code("wechat", "confirm"))
        self.ask(payment, void_seq=0)
        self.wait_listed(payment, state="reversing")

        self.gateways.pay(payment["payment_ref"])
        self.pass_time(REVERSE_S)

        self.wait_listed(payment, state="refunded")
        self.assertNotIn("reverse", self.calls(payment))

    def test_a_host_that_invents_numbers_gets_no_further_rows(self):
        self.chain.sql("INSERT INTO crm.payment (number, node, gateway, amount, created_at, due_at) SELECT 'X' || n,"
                       f" {self.node()}, 'wechat', 1, now(), 'infinity' FROM generate_series(1, 2000) n")
        self.addCleanup(self.chain.sql, "DELETE FROM crm.payment WHERE number LIKE 'X%'")
        payment = self.unasked()

        self.assertEqual([self.ask(payment), self.ask(payment), self.listed(payment)], ["busy", "busy", {}])

        self.assertEqual(self.chain.sql("SELECT count(*) FROM trib.exception WHERE kind = 'wants_flood'"), [["1"]])

    def test_the_refund_of_a_void_waits_until_its_seq_is_booked(self):
        waiting, other = self.paid(), self.paid()
        self.ask(waiting, void_seq=self.chain.health(self.host)["seq"]["stored"] + 1)
        self.void(other)
        self.wait_listed(other, state="refunded")

        self.sell(waiting)

        self.wait_listed(waiting, state="used")
        self.assertEqual([self.kept(waiting), self.kept(other)], [PRICE, 0])
        self.assertEqual(self.exceptions(waiting), ["used_payment_voided"])

    def test_an_order_that_uses_an_unpaid_payment_opens_an_exception_and_prevents_its_reversal(self):
        payment, _ = self.confirming()
        self.sell(payment, accept_pending=True)
        wait_until(lambda: self.ask(payment) == "used")

        self.pass_time(CONFIRM_S)

        self.assertEqual(wait_until(lambda: self.exceptions(payment)), ["booked_not_paid"])
        self.assertTrue(self.gateways.pay(payment["payment_ref"]))
        self.pass_time(2 * CONFIRM_S)
        self.wait_listed(payment, state="used")

    def test_a_sub_merchant_charges_queries_reverses_and_refunds_in_its_own_name(self):
        numbers = {"wechat": "1900000222", "alipay": "2088000000000222"}
        collect_in_stores(self.chain, self.gateways, numbers=numbers, is_sub=True)
        self.addCleanup(collect_in_stores, self.chain, self.gateways)
        payments = [self.paid(wallet) for wallet in WALLETS] + self.confirming()
        self.doCleanups()

        self.pass_time(REVERSE_S + 1)
        for payment in payments:
            self.void(payment)

        for payment, state in zip(payments, ["refunded"] * 2 + ["closed"] * 2):
            self.wait_listed(payment, state=state)
            order = self.gateways.orders[payment["payment_ref"]]
            self.assertEqual((order["merchant"], self.kept(payment)), (numbers[payment["tender"]], 0))

    def check(self, code):
        """Returns the exit status of the merchant check, its output, and its errors."""
        hq = self.chain.hq()
        done = subprocess.run([self.chain.program("tribctl"), "--hq", hq["url"], "-o", "json", "crm", "check-merchant"],
                              env={**os.environ, "TRIB_TOKEN": hq["token"]}, input=code, capture_output=True,
                              encoding="utf-8", check=False)
        return done.returncode, json.loads(done.stdout or "null"), done.stderr

    def test_a_merchant_check_takes_one_fen_once_and_returns_it(self):
        for wallet in WALLETS:
            code, before = self.gateways.payment_code(wallet), len(self.gateways.scans)

            for status, steps, errors in (self.check(code), self.check(f"{code[:4]} {code[4:]}\n")):
                self.assertEqual(status, 0, (steps, errors))
                self.assertEqual([step["result"] for step in steps], ["ok"] * 3)

            (order,) = map(self.gateways.orders.get, self.gateways.scans[before:])
            self.assertEqual((order["amount"], order["calls"][0], self.gateways.refunded(order)), (1, "query", 1))
        self.assertNotIn(code, self.chain.dump())

    def test_a_merchant_check_names_the_step_that_fails_and_refuses_bad_input(self):
        status, steps, errors = self.check(self.gateways.payment_code("wechat", "expired"))
        refusals = [self.call("POST", "/v1/crm/merchant-checks", body)[1]["error"]["code"] for body in (
            {"code": "6222000000000001"}, {"code": "28" + "0" * 16, "merchant": MERCHANTS["wechat"]})]

        self.assertEqual((status, [(step["result"], step["code"]) for step in steps]),
                         (1, [("failed", "AUTH_CODE_INVALID"), ("skipped", None), ("skipped", None)]))
        self.assertIn("测试网关拒绝了这笔支付", errors)
        self.assertEqual(refusals, ["no_payment_code", "no_merchant_for_code"])


@pytest.mark.extended
class Restores(ChargeCase):
    @classmethod
    def new_chain(cls):
        return RestoredChain(stores=3)

    def test_case_13_a_restore_of_hq_repeats_no_charge_or_refund(self):
        wait_until(lambda: self.chain.sql("SELECT 1 FROM crm.follower WHERE state <> 'new'"))
        older = [self.paid(wallet) for wallet in WALLETS]
        dump = self.chain.dump()
        used, refunded, voided, unused = ([self.paid(wallet) for wallet in WALLETS] for _ in range(4))
        for payment in used + refunded:
            self.sell(payment)
        for payment in refunded:
            self.till(201, "POST refunds", {"order_no": self.order_no(), "amount": PRICE,
                                            "of": {"store": "0101", "order_no": payment["order_no"]}})
        for payment in older + voided:
            self.void(payment)
        wait_until(lambda: not any(map(self.kept, older + refunded + voided)))

        self.chain.kill(self.chain.crm())
        self.chain.restore(dump)
        self.chain.wait_books()
        self.chain.start(self.chain.crm())
        self.pass_time(2 * CONFIRM_S)

        for payment in used + refunded:
            self.wait_listed(payment, state="used")
        for payment in older + voided:
            wait_until(lambda: self.ask(payment, void_seq=0) == "ended")
        for payment in unused:  # as if the first question came again
            wait_until(lambda: self.ask(payment, code=self.gateways.payment_code(payment["tender"])) == "paid")
        wait_until(lambda: self.chain.sql("SELECT DISTINCT state FROM crm.refund") == [["refunded"]])
        for payment in older + used + refunded + voided + unused:
            is_kept, calls = payment in used + unused, self.calls(payment)
            self.assertEqual((self.kept(payment), calls.count("refund"), "reverse" in calls, self.exceptions(payment)),
                             (PRICE * is_kept, not is_kept, False, []))

    def test_case_14_the_void_of_a_restored_host_refunds_no_used_payment(self):
        host, payment = self.chain.store("0102"), self.paid(store="0102")
        self.chain.kill(host)
        shutil.copytree(host["data"], host["data"] + ".night")
        self.chain.start(host)
        self.sell(payment, store="0102")
        self.wait_listed(payment, state="used")
        self.chain.kill(host)
        shutil.rmtree(host["data"])
        os.rename(host["data"] + ".night", host["data"])
        self.chain.cut(host, "reset")
        self.chain.start(host)

        self.void(payment, store="0102")
        self.chain.heal(host)
        ((name,),) = wait_until(lambda: self.chain.sql("SELECT host FROM trib.incarnation_request"))
        self.chain.tribctl("store", "accept", "0102", name, "--reason", "it was restored")

        self.assertEqual(wait_until(lambda: self.exceptions(payment)), ["used_payment_voided"])
        self.assertEqual((self.listed(payment)["state"], self.kept(payment)), ("used", PRICE))

    def test_finance_voids_only_an_unused_payment_of_a_fenced_host(self):
        def refusal(payment):
            return self.call("POST", f"/v1/crm/payments/{payment['payment_ref']}/void", WHY)[1]["error"]["code"]

        used, unused, taken, voided = (self.paid(store="0103") for _ in range(4))
        self.ask(voided, void_seq=900)
        self.sell(used, store="0103")
        self.wait_listed(used, state="used")
        self.assertEqual(refusal(unused), "host_not_fenced")
        self.chain.kill(self.chain.store("0103"))
        self.chain.replace("0103")
        wait_until(lambda: self.exceptions(unused) == self.exceptions(taken) == ["payment_left"])
        self.assertEqual([self.ask(taken, incarnation=2), refusal(taken)], ["paid", "host_not_fenced"])

        self.ask(voided, incarnation=2, void_seq=0)
        (listed,) = (p for p in self.chain.tribctl("crm", "payments", "--only", "unused") if p["may_void"])
        for _ in range(2):
            self.chain.tribctl("crm", "void-payment", listed["number"], "--reason", "the host is lost")

        self.wait_listed(unused, state="refunded", refunded_by="(admin)")
        self.wait_listed(voided, state="refunded")
        wait_until(lambda: self.exceptions(unused) == self.exceptions(taken) == [])
        self.assertEqual([refusal(used), self.kept(used), self.kept(unused)], ["payment_not_unused", PRICE, 0])
