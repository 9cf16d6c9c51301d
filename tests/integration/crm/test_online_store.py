"""The store ONLINE: what trib-crm's lane may do there, and how trib-crm closes its days.

The tests call the agent with the lane's token, as an intruder in trib-crm could."""

import datetime
import json
import pathlib
import re
import unittest

import pytest

from contract import Contract
from harness import BUILD, TOP, Chain, ChainError, Numbered, http, wait_until

TILLS = Contract(f"{BUILD}/api/openapi.json")
PIN = "482913"


@pytest.mark.slow
class Online(Numbered, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=1, online_wait_ms=8000))
        cls.online = cls.chain.add_online()
        cls.crm = cls.chain.add_crm()

    def call(self, method, path, body=None, key=None):
        """Returns (status or an error's code, answer)."""
        status, headers, answer = http(self.online["url"] + path, method, self.online["online_token"], body,
                                       {"Idempotency-Key": key} if key else {}, 60)
        if status != 401:
            TILLS.check(TILLS.find(method, path), status, headers, answer)
        return answer["error"]["code"] if status >= 400 else status, answer

    def registration(self):
        """Returns (body, key) for a new member."""
        n = next(self.numbers)
        return {"member": {"name": "李静", "phone": f"138001{n:05d}", "consent": {"text": "Offers"}}, "pin": PIN}, f"K{n}"

    def findings(self):
        hq = self.chain.hq()
        findings = http(hq["url"] + "/v1/doctor", token=hq["token"], timeout=60)[2]["findings"]
        return [f["code"] for f in findings if f["code"].startswith("crm_online")]

    def test_a_repeat_opens_no_second_card_also_after_a_restart_and_no_answer_has_the_number(self):
        body, key = self.registration()
        first = self.call("POST", "/v1/cards", body, key)

        self.chain.kill(self.online)
        wait_until(lambda: self.findings() == ["crm_online_failing"])
        self.chain.start(self.online)
        again = self.call("POST", "/v1/cards", body, key)
        other = self.call("POST", "/v1/cards", self.registration()[0], key)

        self.assertEqual((first[0], again[0], other[0]), (201, 201, "key_reused"))
        self.assertEqual(again[1]["account"], first[1]["account"])
        self.assertRegex(again[1]["cards"][0], r"^\*+NONE$")
        self.assertNotRegex(json.dumps([first, again, other]), "-NONE")
        self.assertEqual(self.call("GET", "/v1/accounts/" + first[1]["account"])[0], "unauthorized")

    @pytest.mark.extended
    def test_the_doctor_names_the_unit_of_a_stopped_online(self):
        hq = self.chain.hq()

        self.chain.kill(self.online)
        wait_until(lambda: self.findings() == ["crm_online_failing"])
        findings = http(hq["url"] + "/v1/doctor?with=texts", token=hq["token"], timeout=60)[2]["findings"]
        self.chain.start(self.online)

        fix, = (f["texts"]["fix"] for f in findings if f["code"] == "crm_online_failing")
        for language in "zh", "en":
            self.assertRegex(fix[language], "systemctl start trib-online.*journalctl -u trib-online")

    def test_the_account_works_in_another_store(self):
        account = self.call("POST", "/v1/cards", *self.registration())[1]["account"]
        self.chain.wait_booked()

        top_up = self.chain.till("0101", "POST", "/v1/top-ups",
                                 {"order_no": "T1", "account": account, "paid": 5000, "tender": "cash"})
        wrong, right = (self.chain.till("0101", "POST", "/v1/sales",
                                        {"order_no": f"S{pin}", "account": account, "amount": 1200, "pin": pin})
                        for pin in ("000000", PIN))

        self.assertEqual((top_up[0], wrong[2]["error"]["code"], right[0]), (201, "pin_wrong", 201))

    def test_the_lane_chooses_neither_number_nor_type_and_needs_a_key_and_a_pin(self):
        body, key = self.registration()

        for param, request in (("card_no", ({**body, "card_no": "62220001"}, key)),
                               ("account_type", ({**body, "account_type": "default"}, key)),
                               ("Idempotency-Key", (body, None)), ("pin", ({"member": body["member"]}, key))):
            with self.subTest(param=param):
                self.assertEqual(self.call("POST", "/v1/cards", *request)[1]["error"]["param"], param)

    def test_the_lane_may_make_no_other_call(self):
        routes = re.findall(r'X\("(\w+)", "([^"]+)", (\w+)',
                            pathlib.Path(TOP, "store-agent/io/api/routes.h").read_text("utf-8"))

        admitted = {path for method, path, who in routes if who != "WHO_ANY" and
                    self.call(method, path.replace("{}", "1"), None if method == "GET" else {})[0] != "unauthorized"}

        self.assertEqual(admitted, {"/v1/cards", "/v1/days/{}/close", "/v1/health", "/v1/catalog", "/v1/top-up-quotes",
                                    "/v1/top-ups", "/v1/orders/{}/cancel", "/v1/refunds", "/v1/refund-quotes",
                                    "/v1/sales", "/v1/quotes", "/v1/coupons/claim", "/v1/orders/{}"})
        self.assertEqual(self.call("POST", "/v1/days/2020-01-01/close", {"pos": {"count": 1}})[0], "bad_value")

    def test_only_online_pairs_such_a_lane_and_not_for_a_manager(self):
        for node, options in ((self.chain.store("0101"), ()), (self.online, ("--manager",))):
            with self.subTest(store=node["store"]), self.assertRaisesRegex(ChainError, "lane for online"):
                self.chain.tribctl("lane", "pair", "--lane", "3", "--for", "online", *options, node=node)

        self.assertEqual([lane.get("for") for lane in self.chain.tribctl("lane", "list", node=self.online)],
                         [None, "online"])

    def test_openings_count_against_the_quota_of_misses(self):
        def set_limit(value):
            self.chain.tribctl("quota", "set", "misses", value, "--store", "ONLINE", "--reason", "a test")
            wait_until(lambda: self.chain.sql(
                "SELECT coalesce(announced_misses::text, 'none') FROM trib.incarnation JOIN trib.store USING (store)"
                " WHERE code = 'ONLINE'") == [[value]])
            self.assertTrue(self.chain.wait_settings("ONLINE"))

        set_limit("1")
        self.addCleanup(set_limit, "none")

        self.assertEqual([self.call("POST", "/v1/cards", *self.registration())[0] for _ in range(2)],
                         [201, "rate_limited"])

    def test_trib_crm_closes_the_days_that_hq_would_leave_late(self):
        today = datetime.date.fromisoformat(self.chain.health(self.online)["business_day"])
        days = {str(today - datetime.timedelta(n)) for n in (1, 2, 3)}

        wait_until(lambda: days <= {row[0] for row in self.chain.sql(
            "SELECT business_day FROM book.day_seal WHERE store = 'ONLINE'")}, what="three days are sealed, which")

    def test_the_doctor_reports_a_token_with_more_rights(self):
        path = pathlib.Path(self.crm["data"], "online.token")

        path.write_text(self.online["token"], "ascii")
        wait_until(lambda: self.findings() == ["crm_online_token"])
        path.write_text(self.online["online_token"], "ascii")
        wait_until(lambda: self.findings() == ["crm_online_ok"])
