"""The calls about agreements and their charges. `call-gateway` makes them with trib-crm's protocols, and the test
gateways answer by their own rules. SDKs check the signatures, also those of the calls about payment codes."""

import datetime
import json
import os
import pathlib
import re
import secrets
import subprocess
import tempfile
import time
import unittest
import urllib.parse
import urllib.request

import npm
from gateway_agreements import PRODUCT
from gateway_formats import CHINA, MERCHANTS
from harness import BUILD
from payment_gateways import Gateways

EPOCH, FIRST = datetime.date(1970, 1, 1), datetime.date(2028, 3, 20)


def days(after_first):
    return (FIRST - EPOCH).days + after_first


class AgreementCalls(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.gateways = Gateways()
        cls.gateways.start()
        cls.addClassCleanup(cls.gateways.stop)
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.gateways.write_keys(cls.folder)
        cls.keys = {name: (cls.folder / f"alipay.{name}").read_text("ascii") for name in ("key", "pub")}
        cls.program = cls.enterClassContext(subprocess.Popen(
            [os.path.join(BUILD, "tests/unit/crm/call-gateway")], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            encoding="utf-8"))

    def setUp(self):
        self.set_time(0)

    def set_time(self, day, hour=12):
        """So many days after FIRST."""
        at = datetime.datetime.combine(FIRST + datetime.timedelta(days=day), datetime.time(hour, 1), CHINA)
        self.gateways.ahead_s = at.timestamp() - time.time()

    def new(self, gateway):
        """Continue with a new agreement, which is not signed. Nobody reads its callbacks."""
        prefix = "wechat_pay_" if gateway == "wechat" else "alipay_"
        settings = {key.removeprefix(prefix): value for key, value in self.gateways.settings().items()}
        self.code = secrets.token_hex(16)
        self.terms = {**settings, **self.keys, "gateway": gateway, "v2_key": self.gateways.v2_key, "code": self.code,
                      "product_code": PRODUCT, "id": "", "plan": "gold-month", "display_name": "会员 138****0001",
                      "months": 1, "day": days(5), "amount": 2500, "notify_url": "http://127.0.0.1:1/callbacks/x"}

    def signed(self, gateway):
        self.new(gateway)
        self.terms["id"] = self.gateways.add_agreement(gateway, self.code, self.terms["notify_url"], 2500,
                                                       day=FIRST + datetime.timedelta(days=5))

    def due(self, gateway, *faults):
        """Continue with an agreement that may be charged now."""
        self.set_time(0)
        self.signed(gateway)
        if gateway == "wechat":
            self.call("announce")
        self.set_time(2)
        self.gateways.charge_faults[self.code] = list(faults)

    def number(self, digit=0):
        return f"R{self.code[:28]}{digit}"

    def send(self, call, digit=0, **changes):
        print(json.dumps({**self.terms, "call": call, "number": self.number(digit),
                          "now_s": int(self.gateways.now().timestamp()), **changes}), file=self.program.stdin,
              flush=True)
        return json.loads(self.program.stdout.readline())

    def call(self, call, digit=0, **changes):
        return self.send(call, digit, **changes)["outcome"]

    def violations(self):
        return [violation.rule for violation in self.gateways.violations if violation.code == self.code]

    def test_an_agreement_is_in_force_from_the_members_consent_to_its_termination(self):
        for gateway, openid in (("wechat", "o-1"), ("wechat", None), ("alipay", None)):
            self.new(gateway)
            link = self.send("sign", openid=openid)
            with urllib.request.urlopen(link["url" if link["text"] == "for_the_browser" else "text"]) as page:
                self.assertIn("会员 138****0001", page.read().decode())

            left = [self.call("check"), self.call("terminate")]
            self.gateways.sign(self.code)
            check = self.send("check")
            self.terms["id"] = check["text"]
            ended = [self.call(call) for call in ("check", "terminate", "check", "terminate", "charge",
                                                  "announce" if gateway == "wechat" else "move")]

            self.assertEqual(left, ["unknown", "done"])
            self.assertEqual((check["text"], check["next_day"]),
                             (self.gateways.agreements[self.code]["id"], days(5) if gateway == "alipay" else 0))
            self.assertEqual(ended, ["done", "done", "refused", "done", "refused", "refused"])

    def test_a_notice_allows_one_charge_in_its_window_and_up_to_its_amount(self):
        self.signed("wechat")
        steps = [(0, 12, "charge", 0, 2500, "refused"), (0, 6, "announce", 0, 2500, "failed"),
                 (0, 7, "announce", 0, 2500, "done"), (1, 12, "announce", 0, 2500, "done"),
                 (1, 12, "charge", 0, 2500, "refused"), (9, 12, "charge", 0, 2500, "refused"),
                 (8, 22, "charge", 0, 2500, "refused"), (8, 21, "charge", 0, 2501, "refused"),
                 (8, 21, "query", 0, 2500, "unknown"), (8, 21, "charge", 0, 2500, "open"),
                 (8, 21, "charge", 0, 2500, "open"), (8, 21, "charge", 1, 2500, "refused"),
                 (8, 21, "query", 0, 2500, "done")]

        for day, hour, call, digit, amount, outcome in steps:
            self.set_time(day, hour)
            self.assertEqual(self.call(call, digit, amount=amount), outcome, (day, hour, call))

        self.assertEqual(self.violations(),
                         ["no_notice", "notice_hours", "window", "window", "charge_hours", "amount", "no_notice"])
        self.assertEqual([n.at.date() for n in self.gateways.notices if n.code == self.code], [FIRST])

    def test_alipays_date_moves_only_later_and_advances_only_by_a_success(self):
        self.signed("alipay")
        for day in (-1, 6):
            self.set_time(day)
            self.assertEqual(self.send("charge")["text"], "ACQ.CYCLE_PAY_DATE_NOT_MATCH")

        moves = [self.call("move", day=days(day)) for day in (9, 12, 8)]
        self.set_time(7)
        charges = [self.call("charge", amount=2501), self.call("charge"), self.call("charge"), self.call("charge", 1)]

        self.assertEqual((moves, charges), (["failed", "done", "failed"], ["refused", "open", "open", "refused"]))
        self.assertEqual(self.send("check")["next_day"], (datetime.date(2028, 5, 1) - EPOCH).days)
        self.assertEqual(self.violations(), ["window", "window", "date", "date", "amount", "window"])

    def test_a_query_reports_what_became_of_a_charge(self):
        for gateway in MERCHANTS:
            declined = "open" if gateway == "wechat" else "refused"
            for fault, outcomes in {"": ["open", "done"], "lose_request": ["failed", "unknown"],
                                    "lose_answer": ["failed", "done"], "decline": [declined, "refused"],
                                    "vanish": [declined, "unknown"], "pending": ["open", "open"]}.items():
                self.due(gateway, fault)
                self.assertEqual([self.call("charge"), self.call("query")], outcomes, (gateway, fault))

    def test_a_pending_charge_is_closed_after_five_minutes_and_may_still_succeed(self):
        for gateway in MERCHANTS:
            self.due(gateway, "pending", "late")
            self.call("charge")
            if gateway == "wechat":
                self.assertEqual((self.call("close"), self.violations()), ("failed", ["early_closing"]))
            self.call("charge", 1)
            self.set_time(2, 13)

            outcomes = [self.call(call, digit) for digit in range(3) for call in ("close", "query")]

            self.assertEqual(outcomes, ["done", "refused", "done", "done", "unknown", "unknown"])

    def test_a_charge_is_in_the_bill_and_stays_paid_after_its_refund(self):
        for gateway in MERCHANTS:
            self.due(gateway)

            outcomes = [self.call(call) for call in ("charge", "refund", "query")]

            self.assertEqual(outcomes, ["open", "done", "done"])
            self.assertEqual(self.gateways.refunded(self.gateways.orders[self.number()]), 2500)
        self.due("wechat")
        self.call("charge")
        self.assertIn(self.number().encode(), self.gateways.bill("wechat", self.gateways.bill_days("wechat")[-1]))

    def test_a_refund_is_done_only_if_the_gateway_has_paid_its_amount(self):
        for gateway in MERCHANTS:
            self.due(gateway)
            self.call("charge")
            self.call("refund")

            less, same, more = (self.send("query_refund", amount=amount) for amount in (2499, 2500, 2501))

            self.assertEqual(same["outcome"], "done")
            self.assertEqual([(x["outcome"], x["text"]) for x in (less, more)], [("failed", "other_amount")] * 2)

    def test_an_answer_that_is_lost_forged_or_for_another_amount_decides_nothing(self):
        for gateway in MERCHANTS:
            self.due(gateway)
            self.call("charge")
            self.gateways.faults.update({self.number(): "amount", self.number(1): "forge", self.code: "forge"})
            self.gateways.losses["terminate"] = ["lose_answer"]

            results = [self.send("query"), self.send("query", 1), self.send("terminate"), self.send("check")]

            self.assertEqual([(result["outcome"], result["text"]) for result in results], [
                ("failed", why) for why in ("other_amount", "bad_signature", "malformed", "bad_signature")])
            self.assertEqual(self.gateways.agreements[self.code]["state"], "terminated")

    def test_a_callback_names_its_agreement_or_its_order_unless_it_is_forged_or_for_another_merchant(self):
        for gateway, merchant in (("wechat", "mch_id"), ("alipay", "app_id")):
            self.due(gateway, "twice")
            self.call("charge")
            callbacks = [self.gateways.callback(self.number()), self.gateways.agreement_callback(self.code, new="1")]
            self.gateways.terminate(self.code)
            callbacks += [self.gateways.agreement_callback(self.code, **wrong)
                          for wrong in ({}, {"is_forged": True}, {merchant: "1"})]
            self.gateways.wait_callbacks()

            self.assertEqual([self.send("callback", body=body) for _, body in callbacks], [
                ["", self.number(), 2500], [self.code, "", 0], [self.code, "", 0], ["bad_signature"],
                ["other_merchant"]])
            self.assertEqual([subject for subject, _ in self.gateways.answers].count(self.number()), 2)

    def run_sdk(self, script, **content):
        packages = npm.packages()
        file = self.folder / "signed.json"
        file.write_text(json.dumps({**self.keys, **content}), "ascii")
        status, output = npm.run(packages, os.path.join(npm.HOME, script), packages, str(file))
        self.assertEqual(status, 0, output)
        return json.loads(output)

    def store_requests(self, gateway):
        """Make each call about a store payment, for a merchant and for a sub-merchant."""
        self.gateways.reverse_after_s = 0
        sub = {"partner": MERCHANTS[gateway], "merchant": "1900000222", "auth_token": "token-1900000222"}
        sent = [self.send(call, digit, store="0101", payment_code=self.gateways.payment_code(gateway), **merchant)
                for digit, merchant in ((1, {}), (2, sub)) for call in ("pay", "query", "reverse")]
        self.assertEqual([request["outcome"] for request in sent], ["done"] * 6)
        return sent + [self.send("refund", 2, **sub)]

    def test_a_wechat_pay_sdk_agrees_with_the_signatures_of_store_payments(self):
        def fields(header):
            return dict(re.findall(r'(\w+)="([^"]*)"', header))

        self.new("wechat")
        sent = self.store_requests("wechat")

        headers = self.run_sdk("verify_wechat_pay.cjs", merchant=MERCHANTS["wechat"], serial=self.terms["serial"],
                               requests=[{**request, **fields(request["header"])} for request in sent])

        self.assertEqual(list(map(fields, headers)), [fields(request["header"]) for request in sent])

    def test_alipays_sdk_agrees_with_the_signatures_of_requests_and_callbacks(self):
        self.due("alipay")
        requests = [dict(urllib.parse.parse_qsl(self.send(call)["body"]))
                    for call in ("sign", "check", "move", "charge", "query", "close", "refund", "terminate")]
        requests += [dict(urllib.parse.parse_qsl(request["body"])) for request in self.store_requests("alipay")]
        callbacks = [dict(urllib.parse.parse_qsl(body)) for _, body in (
            self.gateways.callback(self.number()), self.gateways.agreement_callback(self.code, charset="UTF-8"),
            self.gateways.agreement_callback(self.code, is_forged=True, charset="UTF-8"))]

        verdicts = self.run_sdk("verify_alipay.cjs", requests=requests, callbacks=callbacks)

        self.assertEqual(verdicts, [[request["sign"] for request in requests], [True, True, False]])
