"""The tills' contract against the running agent: every call, every answer that a client can cause.

Each test of `Calls` makes one operation of api/till/ give all its answers. We check every
answer by the contract (status, code, headers, body; see contract.py). An answer that is not in the
contract fails the test at once; one that is in it but never came fails the test at its end.
"""

import datetime
import json
import pathlib

import pytest

from contract_case import CONTRACT, SEEN, STORE, Case, is_elsewhere
from harness import TOP, wait_until
from store_case import Store, replay_of
from tier_rules import publish


def tearDownModule():
    """Print the contract report of the tests that ran."""
    print("\n".join(["contract report: answers by operation, and how often each was seen",
                     *SEEN.report(is_elsewhere)]), flush=True)


@pytest.mark.slow
class Calls(Case):
    """One test for each operation, with the operation's name."""

    # pylint: disable=invalid-name

    def test_every_operation_has_a_test(self):
        tests = {n[5:] for n in dir(self) if n.startswith("test_")}
        self.assertEqual(tests - {"every_operation_has_a_test"},  # test_counter_staff.py has the counter's
                         {name for name, op in CONTRACT.operations.items() if op.spec["tags"] != ["Counter"]})

    def test_getHealth(self):
        self.expect(200, None, "GET", "/v1/health")
        self.expect(200, None, "GET", "/v1/health", token="admin")
        self.misuse("getHealth")
        self.complete("getHealth")

    def test_getContract(self):
        got = self.expect(200, None, "GET", "/v1/openapi.json", token=None)
        self.assertEqual(got, CONTRACT.doc)
        self.misuse("getContract")
        self.complete("getContract")

    def test_getPrivacyNotice(self):
        self.assertEqual(self.expect(200, None, "GET", "/v1/privacy-notice")["version"], 1)
        self.misuse("getPrivacyNotice")
        self.complete("getPrivacyNotice")

    def test_getCatalog(self):
        for token in ("lane", "admin"):
            self.assertEqual(self.expect(200, None, "GET", "/v1/catalog", token=token)["memberships"], [])
        tag = self.send("GET", "/v1/catalog")[2]["ETag"]
        self.expect(304, None, "GET", "/v1/catalog", headers={"If-None-Match": tag})
        self.misuse("getCatalog")
        self.complete("getCatalog")

    def test_openCard(self):
        card = {"card_no": self.order("62229000")}
        key = {"Idempotency-Key": self.order("key")}
        first = self.done("/v1/cards", card, headers=key)
        again = self.ask("POST", "/v1/cards", card, headers=key)
        self.assertEqual((again[2], again[3]["Idempotent-Replayed"]), (replay_of(first), "true"))
        self.assertEqual((first["member"], first["has_pin"]), (None, False))
        self.refused(409, "card_exists", "/v1/cards", card)
        self.refused(409, "key_reused", "/v1/cards", {"card_no": self.order("6222")}, key)
        error = self.refused(400, "bad_value", "/v1/cards", {"card_no": "1", "account_type": "no"})
        self.assertEqual(error["param"], "account_type")
        got = self.done("/v1/cards", {"card_no": self.order("62229000"), "pin": "482913",
                                      "member": {"name": "王小明", "phone": "+8613800135678"}})
        self.assertEqual((got["member"], got["has_pin"]),
                         ({"name": "王小明", "phone": "138****5678"}, True))
        many = [{"card_no": self.order("6222999"), "pin": "482913"} for _ in range(100)]
        self.at_once("/v1/cards", many, {(201, None), (429, "rate_limited")})
        self.refused(400, "missing_field", "/v1/cards", {"member": {"phone": "13800135679"}})
        self.misuse("openCard")
        self.complete("openCard")

    def test_searchCards(self):
        number = self.order("62223000")
        self.done("/v1/cards", {"card_no": number, "member": {"phone": "13800131234"}})
        for what in ({"card_no": number}, {"phone": "13800131234"}, {"phone": "+8613800131234"},
                     {"phone_last4": "1234"}):
            for token in ("lane", "admin"):
                got = self.expect(200, None, "POST", "/v1/cards/search", what, token=token)
                self.assertEqual(len(got["accounts"]), 1, what)
        self.assertEqual(self.expect(200, None, "POST", "/v1/cards/search", {
            "phone": "13800131235"}), {"accounts": [], "searched": "store"})
        for n in range(20):
            self.done("/v1/cards", {"card_no": f"{number}-{n}",
                                    "member": {"phone": f"139001{n:02}1234"}})
        got = self.expect(200, None, "POST", "/v1/cards/search", {"phone_last4": "1234"})
        self.assertEqual((len(got["accounts"]), got["more"]), (20, True))
        self.refused(400, "missing_field", "/v1/cards/search", {})
        self.refused(400, "bad_value", "/v1/cards/search", {"card_no": number, "phone": "12345"})
        self.misuse("searchCards")
        self.complete("searchCards")

    def card_change(self, name, **more):
        """Cause each answer of a manager's call, in a chain of two stores."""
        op = CONTRACT.operations[name]
        self.two_stores()
        store, card = self.chain.store("0101"), self.order("62224000")
        member = {"phone": "137" + card[-8:]}
        self.chain.till("0101", "POST", "/v1/cards", {"card_no": card, "pin": "1739", "member": member})

        def expect(code, **body):
            body = {"card_no": card, **({} if name == "blockCard" else {"order_no": card}), **more, **body}

            def attempt():  # on a busy machine HQ may answer too late
                status, value, headers = self.send("POST", op.path, body, store["token"], url=store["url"])
                seen = CONTRACT.check(op, status, headers, value)
                SEEN.add(op, seen)
                return seen[1] == code
            wait_until(attempt, what=f"{name} answers {code}, which")

        expect("unknown_card", card_no=self.order("62224000"))
        if name == "blockCard":
            expect(None)
            self.refused(400, "missing_field", op.path, {})
        elif name in ("pauseCard", "resumeCard", "extendCard"):
            self.refused(503, "hq_unreachable", op.path, op.example())
            expect("not_paused" if name == "resumeCard" else "nothing_to_pause")
            if name == "pauseCard":
                expect("pause_backdated", first_day="2020-01-01")
        else:
            self.refused(503, "hq_unreachable", op.path, op.example())
            if "into_card_no" in more:
                self.chain.till("0101", "POST", "/v1/cards", {"card_no": more["into_card_no"]})
            if "new_card_no" in more:
                expect("card_exists", new_card_no=card)
            if (422, "pin_required") in op.answers():
                expect("pin_required")
            expect("pin_wrong", pin="0000")
            self.chain.sql("UPDATE trib.pin_count SET failures = 5")
            expect("pin_locked", pin="1739")
            self.chain.sql("DELETE FROM trib.pin_count")
            if name == "transfer":  # this chain sells no packages
                expect("transfer_refused", pin="1739")
            else:
                expect(None, pin="1739")
                expect("order_conflict", card_no="another")
        self.expect(403, "forbidden", "POST", op.path, op.example(), token=self.store.pair(77))
        self.misuse(name)
        self.complete(name)

    def test_blockCard(self):
        self.card_change("blockCard")

    def test_unblockCard(self):
        self.card_change("unblockCard")

    def test_replaceCard(self):
        self.card_change("replaceCard", new_card_no=self.order("62225000"))

    def test_linkCard(self):
        self.card_change("linkCard", new_card_no=self.order("62225000"))

    def test_mergeCards(self):
        self.card_change("mergeCards", into_card_no=self.order("62225000"))

    def test_pauseCard(self):
        self.card_change("pauseCard", days=30)

    def test_resumeCard(self):
        self.card_change("resumeCard")

    def test_extendCard(self):
        self.card_change("extendCard", days=7)

    def test_transfer(self):
        self.card_change("transfer", into_card_no=self.order("62225000"), of_txn="0101-1-1")

    def test_setPin(self):
        self.card_change("setPin", new_pin="2580")

    def test_setPhone(self):
        self.card_change("setPhone", phone="13900135678")

    def test_claimCoupon(self):
        op = CONTRACT.operations["claimCoupon"]
        self.two_stores()
        store, card, other = self.chain.store("0101"), self.order("62226000"), self.order("62226000")
        self.addCleanup(publish, self.chain,
                        json.loads(pathlib.Path(TOP, "deploy/examples/rules/example.json").read_bytes()))
        publish(self.chain, {"name": "coupons", "account_types": [{"name": "default"}], "promotions": [
            {"id": "ten", "group": "coupon", "type": "fixed", "value": 1000, "issue": {"code": "MAY27"}}]})
        for number in (card, other):
            self.chain.till("0101", "POST", "/v1/cards", {"card_no": number})

        def expect(error, **body):
            def attempt():  # on a busy machine HQ may answer too late
                status, value, headers = self.send("POST", op.path, {**op.example(), "card_no": card, **body},
                                                   store["token"], url=store["url"])
                seen = CONTRACT.check(op, status, headers, value)
                SEEN.add(op, seen)
                return seen[1] == error
            wait_until(attempt, what=f"claimCoupon answers {error}, which")

        expect("unknown_card", card_no=self.order("62226000"))
        expect("coupon_unknown", code="MAY28")
        expect(None)
        expect("order_conflict", card_no=other)
        self.refused(503, "hq_unreachable", op.path, op.example())
        self.misuse("claimCoupon")
        self.complete("claimCoupon")

    def test_getAccount(self):
        number = self.order("62221000")
        account = self.done("/v1/cards", {"card_no": number})["account"]
        self.done("/v1/top-ups", {"order_no": self.order("T"), "card_no": number, "paid": 20000,
                                  "tender": "cash"})
        for token in ("lane", "admin"):
            got = self.expect(200, None, "GET", f"/v1/accounts/{account}", token=token)
            self.assertEqual(got["balance"]["principal"], 20000)
        self.expect(404, "unknown_account", "GET", "/v1/accounts/" + "a" * 26)
        self.expect(404, "not_found", "GET", "/v1/accounts/a%")
        self.misuse("getAccount", f"/v1/accounts/{account}")
        self.complete("getAccount")

    def test_listActivities(self):
        number = self.order("62224000")
        account = self.done("/v1/cards", {"card_no": number})["account"]
        target = f"/v1/accounts/{account}/activities"
        self.done("/v1/top-ups", {"order_no": self.order("T"), "card_no": number, "paid": 20000,
                                  "tender": "cash", "operator": "小王"})
        sale = {"order_no": self.order("S"), "card_no": number, "amount": 15000}
        self.done("/v1/sales", sale)
        self.done(f"/v1/orders/{sale['order_no']}/cancel", {"verb": "sale"}, 200)
        for token in ("lane", "admin"):
            got = self.expect(200, None, "GET", target, token=token)
            self.assertEqual([(a["kind"], a["principal"]) for a in got["activities"]], [
                ("refund", 15000), ("sale", -15000), ("top_up", 20000), ("account_opened", 0)])
        first = self.expect(200, None, "GET", f"{target}?limit=3")
        rest = self.expect(200, None, "GET", f"{target}?limit=3&cursor={first['next_cursor']}")
        self.assertEqual(first["activities"] + rest["activities"], got["activities"])
        self.assertNotIn("next_cursor", rest)
        error = self.expect(400, "bad_value", "GET", f"{target}?cursor=no-such-page")["error"]
        self.assertEqual(error["param"], "cursor")
        self.expect(404, "unknown_account", "GET", f"/v1/accounts/{'a' * 26}/activities")
        self.expect(404, "not_found", "GET", "/v1/accounts/a%/activities")
        self.misuse("listActivities", target)
        self.complete("listActivities")

    def test_topUp(self):
        number = self.card()
        body = {"order_no": self.order("T"), "card_no": number, "paid": 50000, "tender": "wechat",
                "payment_ref": "W1", "operator": "小王"}
        self.repeats("/v1/top-ups", body, {"paid": 50001})
        self.cancelled("top_up", "/v1/top-ups", body)
        self.refused(404, "unknown_card", "/v1/top-ups", {**body, "card_no": "no-such-card",
                                                          "order_no": self.order("T")})
        barcode = {**body, "card_no": self.card(member={"name": "Li"}), "order_no": self.order("T"),
                   "paid": 690123456789}
        error = self.refused(422, "limit_exceeded", "/v1/top-ups", barcode)
        self.assertEqual([error[n] for n in ("paid", "principal", "top_up_max", "balance_max")],
                         [690123456789, 0, 500000, 500000])
        self.refusals_stay("/v1/top-ups", barcode, "limit_exceeded")
        self.misuse("topUp")
        self.complete("topUp")

    def test_quoteTopUp(self):
        number = self.card(10000, member={"name": "Li"})
        quote = self.expect(200, None, "POST", "/v1/top-up-quotes", {"card_no": number, "paid": 700})
        self.assertEqual((quote["balance"]["principal"], quote["balance_after"]["principal"]), (10000, 10700))
        self.refused(404, "unknown_card", "/v1/top-up-quotes", {"card_no": "no-such-card"})
        self.refused(422, "limit_exceeded", "/v1/top-up-quotes", {"card_no": number, "paid": 690123456789})
        self.refused(422, "no_rule", "/v1/top-up-quotes", {"card_no": number, "paid": 700, "package": "none"})
        self.refused(400, "missing_field", "/v1/top-up-quotes", {"paid": 700})
        self.misuse("quoteTopUp")
        self.complete("quoteTopUp")

    def test_sell(self):
        number = self.card(50000)
        body = {"order_no": self.order("S"), "card_no": number, "amount": 12345,
                "expected_payable": 12345, "operator": "小王", "staff": "D17"}
        self.repeats("/v1/sales", body, {"amount": 12346})
        self.refused(404, "unknown_card", "/v1/sales", {**body, "card_no": "no-such-card",
                                                        "order_no": self.order("S")})
        big = {"order_no": self.order("S"), "card_no": number, "amount": 50000}
        error = self.refused(422, "insufficient_balance", "/v1/sales", big)
        self.assertEqual((error["total"], error["payable"]), (37655, 50000))
        self.refusals_stay("/v1/sales", big, "insufficient_balance")
        error = self.refused(422, "payable_changed", "/v1/sales", {
            **body, "order_no": self.order("S"), "expected_payable": 12344})
        self.assertEqual(error["payable"], 12345)
        self.refused(422, "no_rule", "/v1/sales", {**body, "order_no": self.order("S"),
                                                   "use_points": 1})
        for _ in range(2):  # as a generated client sends them; a key would be used twice
            self.done("/v1/sales", {"order_no": self.order("S"), "card_no": number, "amount": 1},
                      headers={"Idempotency-Key": "", "Trib-Witness": "", "traceparent": ""})
        self.cancelled("sale", "/v1/sales", body)
        self.later_witness("/v1/sales", {**body, "order_no": self.order("S")})
        self.sales_of_many_lines(number)
        self.money_elsewhere()
        self.pins()
        self.misuse("sell")
        self.complete("sell")

    def sales_of_many_lines(self, number):
        """Lines and tenders: the answer has the tenders, and all sums must agree."""
        lines = [{"sku": "BUN-3", "category": "bakery", "qty": 2000, "amount": 1600},
                 {"sku": "TEA-1", "qty": 1000, "amount": 10400}]
        tenders = [{"type": "stored_value", "amount": 5000},
                   {"type": "wechat", "amount": 7000, "payment_ref": "W9"}]
        body = {"card_no": number, "lines": lines, "tenders": tenders, "amount": 12000}
        sale = self.done("/v1/sales", {**body, "order_no": self.order("S")})
        self.assertEqual((sale["tenders"], sale["paid_from"]["principal"]), (tenders, 5000))
        error = self.refused(400, "bad_value", "/v1/sales", {
            **body, "order_no": self.order("S"), "amount": 12001})
        self.assertEqual(error["param"], "amount")
        error = self.refused(400, "bad_value", "/v1/sales", {
            **body, "order_no": self.order("S"), "tenders": tenders[:1]})
        self.assertEqual((error["param"], error["payable"], error["tendered"]),
                         ("tenders", 12000, 5000))
        self.assertIn("add up", error["detail"])
        self.assertIn("金额之和", error["detail_zh"])
        self.refused(400, "bad_value", "/v1/sales", {
            **body, "order_no": self.order("S"), "tenders": [tenders[0], tenders[0]]})
        partial = self.done("/v1/sales", {"order_no": self.order("S"), "card_no": number,
                                          "amount": 10 ** 6, "allow_partial": True})
        self.assertEqual(partial["payable"] + partial["remaining"], 10 ** 6)

    def money_elsewhere(self):
        """Another store holds the money: the refusal names that store, and the quote says why."""
        body = {"order_no": self.order("S"), "card_no": "both", "amount": 5000}
        with self.offline("0102"):
            status, code, value = self.at("0102", "/v1/sales", body)
            self.assertEqual((status, code), (422, "insufficient_here"))
            quote = self.at("0102", "/v1/quotes", body)[2]
        error = value["error"]
        held = {h["store"]: h["amount"] for h in error["held_elsewhere"]}
        self.assertEqual(error["total"] - error["available_here"], sum(held.values()))
        self.assertEqual(held["0101"], 10000)
        self.assertEqual((quote["approvable"], quote["why"]), (False, "insufficient_here"))

    def pins(self):
        """The store asks for a card's PIN, counts wrong ones, and locks the card."""
        number = self.card(100000, pin="482913")
        body = {"card_no": number, "amount": 100}
        self.refused(422, "pin_required", "/v1/sales", {**body, "order_no": self.order("S")})
        sale = {**body, "order_no": self.order("S"), "pin": "482913"}
        first = self.done("/v1/sales", sale)
        # A repeated order need not have the PIN.
        again = self.ask("POST", "/v1/sales", {**body, "order_no": sale["order_no"]})
        self.assertEqual((again[2], again[3]["Idempotent-Replayed"]), (replay_of(first), "true"))
        self.done("/v1/sales", {**body, "order_no": self.order("S"), "tenders": [
            {"type": "cash", "amount": 100}]})  # no stored value is used, so no PIN is needed
        self.crowd(number)
        wrong = {**body, "order_no": self.order("S"), "pin": "1739"}
        for left in (4, 3, 2, 1, 0):
            error = self.refused(422, "pin_wrong", "/v1/sales", wrong)
            self.assertEqual((error["tries_left"], "locked_until" in error), (left, left == 0))
        locked = self.refused(422, "pin_locked", "/v1/sales", {**wrong, "pin": "482913"})
        self.assertEqual(locked["locked_until"], error["locked_until"])

    def crowd(self, number):
        """The store checks PINs one after the other. So an order may find itself in progress, and
        too many at a time are refused."""
        same = {"order_no": self.order("S"), "card_no": number, "amount": 1, "pin": "482913"}
        self.at_once("/v1/sales", [same] * 8, {(201, None), (409, "order_in_progress")})
        many = [{**same, "order_no": self.order("S")} for _ in range(80)]
        self.at_once("/v1/sales", many, {(201, None), (429, "rate_limited")})

    def test_refund(self):
        number = self.card(50000)
        order = self.order("S")
        sale = self.done("/v1/sales", {"order_no": order, "card_no": number, "amount": 12345})
        of = {"store": STORE, "order_no": order}
        body = {"order_no": self.order("R"), "of": of, "amount": 5000, "reason": "cold"}
        self.repeats("/v1/refunds", body, {"amount": 5001})
        again = {"order_no": self.order("R"), "of": of, "amount": 7346}
        error = self.refused(422, "refund_exceeds_sale", "/v1/refunds", again)
        self.assertEqual(error["rest"], 7345)
        self.refusals_stay("/v1/refunds", again, "refund_exceeds_sale")
        error = self.refused(422, "insufficient_here", "/v1/refunds", {
            "order_no": self.order("R"), "of": {"store": "0108", "order_no": order}})
        self.assertEqual(error["held_elsewhere"], [{"store": "0108"}])
        self.refused(404, "unknown_order", "/v1/refunds", {
            "order_no": self.order("R"), "of": {"store": STORE, "order_no": "none"}})
        self.later_witness("/v1/refunds", {"order_no": self.order("R"), "of": of})
        whole = self.done("/v1/refunds", {"order_no": self.order("R"), "of": {"txn": sale["txn"]}})
        self.assertEqual((whole["amount"], whole["rest"]), (7345, 0))
        self.cancelled("refund", "/v1/refunds", {"order_no": self.order("R"), "of": of})
        self.refunds_of_top_ups()
        self.refund_with_a_pin()
        dear = self.done("/v1/sales", {"order_no": self.order("S"), "card_no": number,
                                       "amount": 600000, "tenders": [{"type": "cash",
                                                                      "amount": 600000}]})
        self.expect(403, "forbidden", "POST", "/v1/refunds", {
            "order_no": self.order("R"), "of": {"txn": dear["txn"]}, "to": "stored_value"},
                    self.store.pair(2))
        self.points_that_are_spent(lambda sale: "/v1/refunds", lambda sale: {
            "order_no": self.order("R"), "of": {"txn": sale["txn"]}})
        self.misuse("refund")
        self.complete("refund")

    def refunds_of_top_ups(self):
        """A refund of a top-up pays back all that the card still holds of it, and not less."""
        number, order = self.card(), self.order("T")
        top_up = self.done("/v1/top-ups", {"order_no": order, "card_no": number, "paid": 5000,
                                           "tender": "alipay", "payment_ref": "A1"})
        self.done("/v1/sales", {"order_no": self.order("S"), "card_no": number, "amount": 1000})
        of = {"order_no": self.order("R"), "of": {"txn": top_up["txn"]}, "card_no": number}
        error = self.refused(400, "bad_value", "/v1/refunds", {**of, "amount": 3999})
        self.assertEqual((error["param"], error["detail"]),
                         ("amount", "a top-up can be refunded only as a whole: remove amount"))
        self.refused(422, "refund_exceeds_sale", "/v1/refunds", {**of, "amount": 4001})
        refund = self.done("/v1/refunds", of)
        self.assertEqual((refund["taken"]["principal"], refund["paid_out"]), (4000, [
            {"tender": "alipay", "amount": 4000, "payment_ref": "A1"}]))

    def refund_with_a_pin(self):
        """The refund of a top-up needs the card's PIN, as a sale does."""
        number = self.card(100, pin="482913")
        body = {"of": {"store": STORE, "order_no": f"T{self.number}"}, "order_no": self.order("R"), "card_no": number}
        self.refused(422, "pin_required", "/v1/refunds", body)
        for code in ["pin_wrong"] * 5 + ["pin_locked"]:
            self.refused(422, code, "/v1/refunds", {**body, "pin": "1739"})

    def test_redeemPoints(self):
        number = self.card(100000)
        self.done("/v1/sales", {"order_no": self.order("S"), "card_no": number, "amount": 50000})
        body = {"order_no": self.order("P"), "card_no": number, "points": 300, "item": "CUP-1",
                "operator": "小王"}
        self.repeats("/v1/points/redemptions", body, {"points": 301})
        error = self.refused(422, "points_short", "/v1/points/redemptions", {
            **body, "order_no": self.order("P"), "points": 201})
        self.assertEqual((error["points_held"], error["points_wanted"]), (200, 201))
        self.refusals_stay("/v1/points/redemptions", {**body, "order_no": self.order("P")},
                           "points_short")
        self.refused(404, "unknown_card", "/v1/points/redemptions", {
            **body, "order_no": self.order("P"), "card_no": "no-such-card"})
        self.cancelled("redemption", "/v1/points/redemptions", body)
        self.later_witness("/v1/points/redemptions", {**body, "order_no": self.order("P")})
        found = self.expect(200, None, "POST", "/v1/cards/search", {"card_no": self.card(100, pin="482913")})
        cardless = {"order_no": self.order("P"), "account": found["accounts"][0]["account"], "points": 1, "item": "cup"}
        self.refused(422, "pin_required", "/v1/points/redemptions", cardless)
        for code in ["pin_wrong"] * 5 + ["pin_locked"]:
            self.refused(422, code, "/v1/points/redemptions", {**cardless, "pin": "1739"})
        self.misuse("redeemPoints")
        self.complete("redeemPoints")

    def test_quote(self):
        number = self.card(10000)
        seq = self.expect(200, None, "GET", "/v1/health")["seq"]["stored"]
        body = {"card_no": number, "amount": 4000}
        quote = self.expect(200, None, "POST", "/v1/quotes", body)
        self.assertEqual((quote["payable"], quote["approvable"]), (4000, True))
        quote = self.expect(200, None, "POST", "/v1/quotes", {**body, "order_no": "Q",
                                                              "amount": 10001})
        self.assertEqual((quote["approvable"], quote["why"]), (False, "insufficient_balance"))
        quote = self.expect(200, None, "POST", "/v1/quotes", {**body, "amount": 10001,
                                                              "allow_partial": True})
        self.assertEqual((quote["approvable"], quote["payable"], quote["remaining"]),
                         (True, 10000, 1))
        quote = self.expect(200, None, "POST", "/v1/quotes", body, headers={
            "Trib-Witness": "1.999999.0123456789abcdef"})
        self.assertEqual(quote["why"], "journal_rolled_back")
        changed = {**body, "expected_payable": 1}
        quote = self.expect(200, None, "POST", "/v1/quotes", changed)
        self.assertEqual((quote["payable"], quote["why"]), (4000, "payable_changed"))
        self.refused(422, "payable_changed", "/v1/quotes", {
            **changed, "tenders": [{"type": "cash", "amount": 1}]})
        error = self.refused(422, "no_rule", "/v1/quotes", {**body, "use_points": 1})
        self.assertIn("use_points", error["detail"])
        self.refused(404, "unknown_card", "/v1/quotes", {**body, "card_no": "no-such-card"})
        self.assertEqual(self.expect(200, None, "GET", "/v1/health")["seq"]["stored"], seq)
        secret = self.card(100, pin="482913")
        quote = self.expect(200, None, "POST", "/v1/quotes", {"card_no": secret, "amount": 100})
        self.assertTrue(quote["pin_required"])
        self.misuse("quote")
        self.complete("quote")

    def test_cancelOrder(self):
        number = self.card(50000)
        cancel = "/v1/orders/{}/cancel".format
        for verb in ("sale", "top_up", "refund", "redemption"):
            order = self.order("N")
            never = self.done(cancel(order), {"verb": verb}, 200)
            self.assertEqual((never["reversed"], "txn" in never), (False, False))
        sale = {"order_no": self.order("S"), "card_no": number, "amount": 20000}
        self.done("/v1/sales", sale)
        parts = [{"order_no": self.order("R"), "of": {"store": STORE, "order_no": sale["order_no"]},
                  "amount": 100} for _ in range(2)]
        for part in parts:
            self.done("/v1/refunds", part)
        first = cancel(parts[0]["order_no"])
        error = self.refused(409, "order_conflict", first, {"verb": "refund"})
        self.assertEqual(error["param"], "order_no")
        for part in reversed(parts):
            undone = self.done(cancel(part["order_no"]), {"verb": "refund"}, 200)
            self.assertEqual((undone["reversed"], undone["amount"], undone["collect"]),
                             (True, 100, []))
        redemption = {"order_no": self.order("P"), "card_no": number, "points": 150,
                      "item": "CUP-1"}
        self.done("/v1/points/redemptions", redemption)
        self.done(cancel(redemption["order_no"]), {"verb": "redemption", "operator": "小王"}, 200)
        key = {"Idempotency-Key": self.order("key")}
        got = self.done(cancel(sale["order_no"]), {"verb": "sale"}, 200, headers=key)
        self.assertEqual((got["amount"], got["balance"]["principal"]), (20000, 50000))
        again = self.ask("POST", cancel(sale["order_no"]), {"verb": "sale"})
        self.assertEqual((again[0], again[2], again[3]["Idempotent-Replayed"]),
                         (200, replay_of(got), "true"))
        self.refused(409, "key_reused", cancel("other"), {"verb": "sale"}, key)
        top_up = {"order_no": self.order("T"), "card_no": number, "paid": 100, "tender": "cash"}
        self.done("/v1/top-ups", top_up)
        self.expect(403, "forbidden", "POST", cancel(top_up["order_no"]), {"verb": "top_up"}, self.store.pair(78))
        self.done(cancel(top_up["order_no"]), {"verb": "top_up"}, 200)
        spent = self.card(100)
        self.done("/v1/sales", {"order_no": self.order("S"), "card_no": spent, "amount": 1})
        self.refused(422, "insufficient_balance", cancel(f"T{self.number - 1}"), {"verb": "top_up"})
        with self.offline("0102"):
            order = self.order("T")
            self.at("0102", "/v1/top-ups", {"order_no": order, "card_no": "both", "paid": 100,
                                            "tender": "cash"})
            self.at("0102", "/v1/sales", {"order_no": self.order("S"), "card_no": "both",
                                          "amount": 1})
            got = self.at("0102", cancel(order), {"verb": "top_up"})
            self.assertEqual(got[:2], (422, "insufficient_here"), got)
        self.points_of_a_top_up_that_are_spent(cancel)
        proof = {"verb": "top_up", "card_no": self.card(100, pin="482913")}
        self.refused(422, "pin_required", cancel(f"T{self.number}"), proof)
        for code in ["pin_wrong"] * 5 + ["pin_locked"]:
            self.refused(422, code, cancel(f"T{self.number}"), {**proof, "pin": "1739"})
        self.expect(404, "not_found", "POST", cancel("a%"), {"verb": "sale"})
        error = self.refused(400, "bad_value", cancel("a%20b"), {"verb": "sale"})
        self.assertEqual(error["param"], "order_no")
        self.misuse("cancelOrder", cancel(self.order("N")))
        self.complete("cancelOrder")

    def test_getOrder(self):
        number, order = self.card(50000), self.order("S")
        self.expect(404, "unknown_order", "GET", f"/v1/orders/{order}")
        sale = self.done("/v1/sales", {"order_no": order, "card_no": number, "amount": 10000})
        self.done("/v1/top-ups", {"order_no": order, "card_no": number, "paid": 100,
                                  "tender": "cash"})
        self.done("/v1/refunds", {"order_no": order, "of": {"txn": sale["txn"]}, "amount": 1})
        self.done("/v1/points/redemptions", {"order_no": order, "card_no": number, "points": 9,
                                             "item": "CUP-1"})
        got = self.expect(200, None, "GET", f"/v1/orders/{order}", token="admin")
        self.assertEqual({(o["verb"], o["state"]) for o in got["orders"]}, {
            (v, "done") for v in ("sale", "top_up", "refund", "redemption")})
        cancel = self.done(f"/v1/orders/{order}/cancel", {"verb": "redemption"}, 200)
        got = self.expect(200, None, "GET", f"/v1/orders/{order}")
        self.assertIn(("redemption", "cancelled", cancel["txn"]), {
            (o["verb"], o["state"], o.get("cancel_txn")) for o in got["orders"]})
        never = self.order("N")
        self.done(f"/v1/orders/{never}/cancel", {"verb": "sale"}, 200)
        got = self.expect(200, None, "GET", f"/v1/orders/{never}")
        self.assertEqual([(o["verb"], o["state"]) for o in got["orders"]], [("sale", "cancelled")])
        self.expect(404, "not_found", "GET", "/v1/orders/" + "x" * 200)
        self.misuse("getOrder", f"/v1/orders/{order}")
        self.complete("getOrder")

    def test_closeDay(self):
        self.store = Store()  # a seal moves the business day for the whole store
        self.addCleanup(self.store.close)
        number, order = self.card(50000), self.order("S")
        self.done("/v1/sales", {"order_no": order, "card_no": number, "amount": 12345,
                                "operator": "小王"})
        self.done("/v1/refunds", {"order_no": self.order("R"), "amount": 5000,
                                  "of": {"store": STORE, "order_no": order}})
        journal = self.expect(200, None, "GET", "/v1/journal", token="admin")["items"]
        today = datetime.date.fromisoformat(journal[0]["business_day"])
        days = [f"/v1/days/{today - datetime.timedelta(days=n)}/close" for n in range(4)]
        body = {"pos": {"stored_value": 7345, "count": 3}, "early": True, "operator": "小王"}
        self.refused(400, "bad_value", days[0], {**body, "early": False})
        self.expect(403, "forbidden", "POST", days[0], body, self.store.pair(2))
        key = {"Idempotency-Key": self.order("key")}
        first = self.done(days[0], body, headers=key)
        self.assertEqual((first["state"], first["business_day"]), ("sealed", str(today)))
        for headers in (key, {}):
            again = self.ask("POST", days[0], body, headers=headers)
            self.assertEqual((again[2], again[3]["Idempotent-Replayed"]), (replay_of(first), "true"))
        error = self.refused(422, "day_closed", days[0], {})
        self.assertEqual(error["txn"], first["txn"])
        self.refused(409, "key_reused", days[1], body, key)
        got = self.done(days[1], body)
        self.assertEqual((got["state"], got["diff"]["count"]), ("mismatch", {"pos": 3, "journal": 0}))
        self.assertEqual(self.ask("POST", days[2])[:2], (201, None))  # no body at all
        self.at_once(days[3], [{}] * 4, {(201, None), (409, "order_in_progress")})
        for day in ("2026-02-30", "today", str(today + datetime.timedelta(days=9))):
            error = self.refused(400, "bad_value", f"/v1/days/{day}/close", {})
            self.assertEqual(error["param"], "day")
        self.refused(404, "not_found", "/v1/days/2026%/close", {})
        self.misuse("closeDay", f"/v1/days/{today - datetime.timedelta(days=9)}/close")
        self.complete("closeDay")

    def test_pair(self):
        self.store = Store()  # the whole store counts wrong codes
        self.addCleanup(self.store.close)
        code = self.done("/v1/lanes/pair", {"lane": 5}, token="admin")["code"]
        got = self.done("/v1/pair", {"code": code.lower()}, token=None)
        self.assertEqual(got["lane"], 5)
        self.expect(200, None, "GET", "/v1/health", token=got["token"])
        self.expect(401, "unauthorized", "POST", "/v1/pair", {"code": code}, None)
        self.misuse("pair", token=None)
        for n in range(12):
            last = self.ask("POST", "/v1/pair", {"code": f"AAAAAA{n:02}"}, None)
        self.assertEqual(last[:2], (429, "rate_limited"))
        self.complete("pair")

    def test_verifyJournal(self):
        self.card(100)
        got = self.expect(200, None, "POST", "/v1/journal/verify", token="admin")
        self.assertTrue(got["ok"])
        self.at_once("/v1/journal/verify", [{}] * 40, {(200, None), (429, "rate_limited")}, "admin")
        self.expect(413, "too_large", "POST", "/v1/journal/verify", b" " * 65537, token="admin")
        self.misuse("verifyJournal", token="admin")
        self.complete("verifyJournal")

    def test_createPairingCode(self):
        self.done("/v1/lanes/pair", {"lane": 4, "label": "left till"}, token="admin")
        self.misuse("createPairingCode", token="admin")
        self.complete("createPairingCode")

    def test_listQueuedOrders(self):
        got = self.expect(200, None, "GET", "/v1/queued-orders")
        self.assertEqual((got["orders"], got["queued"]["enabled"]), ([], False))
        self.misuse("listQueuedOrders")
        self.complete("listQueuedOrders")

    def test_settleQueuedOrder(self):
        """A store without HQ queues nothing, so test_queued_orders.py has the other answers."""
        op, target = CONTRACT.operations["settleQueuedOrder"], "/v1/queued-orders/never/settle"
        key = {"Idempotency-Key": self.order("key")}
        for body in (op.example("cash"), op.example("write_off"), {"tender": "stored_value", "pin": "1739"}):
            self.refused(404, "unknown_order", target, body, key)
        for code, param, body, headers in (
                ("missing_field", "Idempotency-Key", op.example(), {}),
                ("missing_field", "tender", {}, key),
                ("missing_field", "amount", {"tender": "cash"}, key),
                ("bad_value", "tender", {"tender": "gold", "amount": 1}, key),
                ("bad_value", "tender", {"tender": "cash", "write_off": True}, key)):
            self.assertEqual(self.refused(400, code, target, body, headers)["param"], param)
        self.outsiders(op, target)
        self.too_often(op, target)

    def test_chargePayment(self):
        """A store without HQ has no merchant, so test_till_payments.py has the other answers of these four calls."""
        op, target = CONTRACT.operations["chargePayment"], "/v1/payments"
        self.refused(422, "no_merchant", target, op.example())
        self.later_witness(target, op.example())
        self.outsiders(op, target)
        self.too_often(op, target)

    def test_listPayments(self):
        self.assertEqual(self.expect(200, None, "GET", "/v1/payments"),
                         {"wallets": [], "online": False, "payments": []})
        self.expect(400, "unknown_field", "GET", "/v1/payments?order=1")
        self.expect(400, "bad_value", "GET", "/v1/payments?order_no=1&day=today")
        self.outsiders(CONTRACT.operations["listPayments"], "/v1/payments")

    def test_getPayment(self):
        self.expect(404, "not_found", "GET", "/v1/payments/SP0")
        self.outsiders(CONTRACT.operations["getPayment"], "/v1/payments/SP0")

    def test_voidPayment(self):
        self.refused(404, "not_found", "/v1/payments/SP0/void", None)
        self.refused(400, "unknown_field", "/v1/payments/SP0/void", {"amount": 1})
        self.outsiders(CONTRACT.operations["voidPayment"], "/v1/payments/SP0/void")

    def test_listLanes(self):
        self.expect(200, None, "GET", "/v1/health")
        got = self.expect(200, None, "GET", "/v1/lanes", token="admin")
        lane, = (one for one in got["lanes"] if one["lane"] == 1)
        self.assertEqual(lane, {"lane": 1, "label": "", "numbers": "unique", "manager": True, "prices": "till",
                                "last_address": "127.0.0.1", "last_seen": lane["last_seen"]})
        self.misuse("listLanes", token="admin")
        self.complete("listLanes")

    def test_examine(self):
        got = self.expect(200, None, "GET", "/v1/doctor", token="admin")
        self.assertIn("disk_ok", [f["code"] for f in got["findings"]])
        self.misuse("examine", token="admin")
        self.complete("examine")

    def test_revokeLane(self):
        self.done("/v1/lanes/pair", {"lane": 6}, token="admin")
        got = self.expect(200, None, "DELETE", "/v1/lanes/6", {"reason": "stolen"}, "admin")
        self.assertEqual(got, {"lane": 6, "state": "revoked"})
        self.expect(404, "not_found", "DELETE", "/v1/lanes/6", None, "admin")
        self.misuse("revokeLane", "/v1/lanes/6", token="admin")
        self.complete("revokeLane")

    def test_listJournal(self):
        self.card(100)
        got = self.expect(200, None, "GET", "/v1/journal?from=2&limit=1", token="admin")
        self.assertEqual([i["seq"] for i in got["items"]], [2])
        self.expect(200, None, "GET", "/v1/journal", token="admin")
        self.misuse("listJournal", token="admin")
        self.complete("listJournal")
