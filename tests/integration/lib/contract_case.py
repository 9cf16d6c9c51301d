"""Helpers for the tests of the tills' contract: a store whose answers are all checked by it, and the
errors that all operations have. contract.py checks answers, misuse.py makes wrong requests."""

import http.client
import json
import os
import re
import signal
import unittest
import urllib.parse

from contract import Contract, Seen
from harness import TOP, Chain, wait_until
from misuse import Misuse
from store_case import Store, replay_of

CONTRACT = Contract()
SEEN = Seen(CONTRACT)
MISUSE = Misuse(CONTRACT)
STORE = "0107"

PAUSE_CHANGES = ("pauseCard", "resumeCard", "extendCard")
CARD_CHANGES = (*PAUSE_CHANGES,
                "unblockCard", "replaceCard", "linkCard", "mergeCards", "transfer", "setPin", "setPhone")

# Answers that no client can cause: a code, or (operation, code or status); and the test that causes it.
ELSEWHERE = {
    "internal": ("tests/unit/common/test_till.c", "a_lot_s_number_out_of_bounds_issues_nothing"),
    "disk_low": ("tests/unit/store/test_journal.c",
                 "a_full_disk_refuses_the_turn_and_the_journal_goes_on"),
    "clock_untrusted": ("tests/integration/till/test_degraded.py",
                        "test_a_clock_turned_back_stops_spends_until_it_is_right"),
    "journal_rolled_back": ("tests/integration/recovery/test_store_rollback.py",
                            "test_an_older_image_of_the_journal_sells_nothing"),
    "store_fenced": ("tests/unit/store/test_agent_till.c",
                     "a_witness_of_another_history_stops_orders"),
    **{(operation, "no_rule"): ("tests/unit/store/test_agent_till.c",
                                "what_hq_does_not_book_yet_is_refused")
       for operation in ("openCard", "refund", "redeemPoints", "cancelOrder", "closeDay", "blockCard",
                         "claimCoupon", *CARD_CHANGES)},
    **{(operation, "order_in_progress"): ("tests/integration/recovery/test_new_host.py",
                                          "test_it_takes_no_order_before_it_has_the_numbers")
       for operation in ("openCard", "topUp", "refund", "redeemPoints", "cancelOrder", "getOrder", "blockCard",
                         "quoteTopUp", "claimCoupon", *CARD_CHANGES)},
    **{(operation, "hq_unreachable"): ("tests/integration/page/test_payments.py",
                                       "test_no_payment_starts_while_online_or_hq_is_down")
       for operation in ("topUp", "quoteTopUp")},
    **{(operation, "hq_unreachable"): ("tests/integration/page/test_online_memberships.py",
                                       "test_each_refusal_has_its_code_and_leaves_the_order_number_free")
       for operation in ("sell", "quote")},
    **{(operation, code): ("tests/integration/page/test_page_cancellations.py", test)
       for operation in ("refund", "quoteRefund")
       for code, test in (("limit_exceeded", "test_the_store_credit_must_fit_under_balance_max"),
                          ("hq_unreachable", "test_online_makes_no_store_credit_without_hq"))},
    ("sell", "points_short"): ("tests/integration/rules/test_prices.py",
                               "test_points_that_pay_must_be_there_and_need_the_pin"),
    ("openCard", "forbidden"): ("tests/integration/counter/test_counter_rights.py",
                                "test_only_a_manager_opens_a_card_of_another_type"),
    "check_in_refused": ("tests/integration/salon/test_check_in.py",
                         "test_a_check_in_needs_no_pin_and_posts_nothing_also_offline"),
    **{("transfer", answer): ("tests/integration/salon/test_transfers.py",
                              "test_the_giver_proves_it_and_a_repeat_changes_nothing")
       for answer in (200, "order_conflict")},
    "uses_short": ("tests/integration/entitlements/test_packages.py",
                   "test_k3_an_offline_store_serves_twelve_uses_pro_rata_and_no_more"),
    "package_expired": ("tests/integration/entitlements/test_packages.py",
                        "test_k12_after_the_last_day_all_is_still_owed_and_only_a_manager_serves_it"),
    **{answer: ("tests/integration/entitlements/test_coupons.py", test) for answer, test in (
        ("coupon_unavailable", "test_q6_q7_the_last_refund_returns_the_coupon_and_its_cancel_needs_it"),
        ("coupon_claimed", "test_q2_two_members_claim_one_single_use_code"),
        ("coupon_limit_reached", "test_q8_a_public_code_gives_exactly_its_limit"))},
    **{("topUp", code): ("tests/integration/salon/test_package_from_balance.py", "test_it_is_refused_as_a_sale_is")
       for code in ("insufficient_balance", "insufficient_here", "pin_required", "pin_wrong", "pin_locked")},
    ("topUp", "no_rule"): ("tests/integration/entitlements/test_packages.py", "test_bad_input_changes_nothing"),
    "store_limit_reached": ("tests/integration/recovery/test_stolen_host.py",
                           "test_a_till_learns_the_limit_and_whom_to_call"),
    "pin_unavailable": ("tests/integration/recovery/test_stolen_host_pins.py",
                        "test_without_hq_only_the_home_sells"),
    **{answer: ("tests/integration/till/test_queued_orders.py", "test_bad_input_has_its_message_and_changes_nothing")
       for answer in ("not_queued", ("sell", "forbidden"))},
    ("sell", 202): ("tests/integration/till/test_queued_orders.py", "test_150_and_then_60_on_one_card"),
    **{code: ("tests/integration/payments/test_till_payments.py", test) for code, test in (
        ("payment_unused", "test_case_20_an_unnoticed_payment_refuses_a_new_code_and_cash"),
        ("payment_pending", "test_case_10_a_manager_sells_with_a_pending_payment_but_tops_up_nothing"),
        ("payment_voided", "test_case_07_a_refused_order_leaves_its_payment_to_use_or_to_void"))},
    **{answer: ("tests/integration/salon/test_pauses.py", "test_bad_input_has_its_own_message_and_changes_nothing")
       for answer in ("paused", "pause_overlaps",
                      *((operation, answer) for operation in PAUSE_CHANGES for answer in (200, "order_conflict")))},
    "in_old_system": ("tests/integration/cards/test_takeover.py", "test_money_is_in_one_system_at_a_time"),
    "pin_not_set": ("tests/integration/cards/test_takeover.py", "test_a_card_that_had_a_password_needs_a_new_pin"),
    "support_needed": ("tests/integration/cards/test_cards.py", "test_a_store_changes_only_so_many_cards_a_day"),
    "shift_required": ("tests/integration/counter/test_shifts.py", "test_only_cash_at_a_counter_needs_a_shift"),
    "code_used": ("tests/integration/counter/test_counter_staff.py", "test_a_code_pairs_one_browser_once"),
    "code_expired": ("tests/integration/counter/test_counter_staff.py", "test_a_code_expires"),
    "card_blocked": ("tests/unit/common/test_till.c",
                     "a_blocked_card_buys_nothing_but_gets_its_refund"),
}


def is_elsewhere(operation, code):
    """Whether no client can cause that answer of the operation."""
    return code in ELSEWHERE or (operation, code) in ELSEWHERE


class Case(unittest.TestCase):
    """A store for the class, and calls whose answers are checked by the contract."""

    @classmethod
    def setUpClass(cls):
        cls.store = Store("lan_listen = 127.0.0.1:0\n")
        cls.addClassCleanup(cls.store.close)
        cls.number = 0
        cls.chain = cls.hasty = None

    def order(self, letter):
        """A new order number."""
        type(self).number += 1
        return f"{letter}{self.number}"

    def send(self, method, target, body=None, token="lane", headers=None, url=None):
        """Make a call; returns (status, JSON, headers). `body`: bytes as they are, or a JSON
        value."""
        parts = urllib.parse.urlsplit(url or self.store.url)
        token = {"lane": self.store.token, "admin": self.store.admin}.get(token, token)
        sent = {**({"Authorization": f"Bearer {token}"} if token else {}), **(headers or {})}
        data = body if isinstance(body, (bytes, type(None))) else json.dumps(body).encode()
        connection = http.client.HTTPConnection(parts.hostname, parts.port, timeout=20)
        try:
            connection.request(method, target, data, sent)
            answer = connection.getresponse()
            value = json.loads(answer.read() or "null")
        finally:
            connection.close()
        return answer.status, value, answer.headers

    def ask(self, method, target, body=None, token="lane", headers=None):
        """Make a call whose answer must be in the contract; returns (status, code, JSON,
        headers)."""
        op = CONTRACT.find(method, target)
        status, value, answer_headers = self.send(method, target, body, token, headers)
        seen = CONTRACT.check(op, status, answer_headers, value)
        SEEN.add(op, seen)
        if status < 300 and isinstance(body, dict):
            self.assertEqual(CONTRACT.request_errors(op, body), [], "the agent takes what the "
                             "contract refuses")
        return seen[0], seen[1], value, answer_headers

    def expect(self, status, code, *args, **named):
        """Make a call that must have this answer; returns the answer's JSON."""
        got = self.ask(*args, **named)
        self.assertEqual(got[:2], (status, code), got[2])
        return got[2]

    def done(self, target, body, status=201, token="lane", headers=None):
        """Make a POST that must succeed, and not as a replay; returns the answer's JSON."""
        got = self.ask("POST", target, body, token, headers)
        self.assertEqual((got[0], got[3]["Idempotent-Replayed"]), (status, None), got[2])
        return got[2]

    def refused(self, status, code, target, body, headers=None):
        """Make a POST that must be refused; returns the error."""
        return self.expect(status, code, "POST", target, body, headers=headers)["error"]

    def card(self, paid=0, **more):
        """A new card, with that much on it."""
        number = self.order("62220000")
        self.done("/v1/cards", {"card_no": number, **more})
        if paid:
            self.done("/v1/top-ups", {"order_no": self.order("T"), "card_no": number, "paid": paid,
                                      "tender": "cash"})
        return number

    def complete(self, name):
        """Every answer in the contract was seen, except for those that no client can cause."""
        op = CONTRACT.operations[name]
        never = [a for a in sorted(op.answers(), key=str)
                 if a not in SEEN.by_operation[name] and not is_elsewhere(name, a[1] or a[0])]
        self.assertEqual(never, [], f"{name}: documented, and never answered")

    # Errors that all operations have

    def outsiders(self, op, target):
        """Calls without the right token, or from a foreign web page, are refused."""
        body = None if op.content() is None else op.example()
        roles = {name for need in op.spec["security"] for name in need}
        wrong = [] if not roles else [None, "no-such-token"]
        wrong += [role for role in ("lane", "admin") if roles and role not in roles]
        for token in wrong:
            with self.subTest(token=token):
                self.expect(401, "unauthorized", op.method, target, body, token=token)
        for name, value in (("Host", "store.example"), ("Origin", "https://store.example")):
            with self.subTest(header=name):
                error = self.expect(403, "unauthorized", op.method, target, body,
                                    headers={name: value})["error"]
                self.assertEqual(error["param"], name)

    def too_often(self, op, target):
        """A lane above its rate limit is refused, and the answer says when to retry."""
        if self.hasty is None:
            type(self).hasty = Store("lane_rate = 1\n")
            self.addClassCleanup(self.hasty.close)
        body = None if op.content() is None else op.example()
        for _ in range(100):
            status, value, headers = self.send(op.method, target, body, self.hasty.token,
                                               url=self.hasty.url)
            seen = CONTRACT.check(op, status, headers, value)
            SEEN.add(op, seen)
            if status == 429:
                self.assertEqual(headers["Retry-After"], "1")
                return
        self.fail(f"{op.name}: called too often, and nobody minds")

    def bad_headers(self, op, target, body, token):
        """Each header of the contract, with values that the contract does not allow."""
        for parameter in map(CONTRACT.resolve, op.spec.get("parameters", [])):
            schema = CONTRACT.resolve(parameter["schema"])
            if parameter["in"] != "header" or "pattern" not in schema:
                continue
            for value in ("x" * 65, "a\tb", "1.2"):
                if re.fullmatch(schema["pattern"], value) and len(value) <= schema["maxLength"]:
                    continue
                with self.subTest(header=parameter["name"], value=value):
                    error = self.expect(400, "bad_value", op.method, target, body, token,
                                        {parameter["name"]: value})["error"]
                    self.assertEqual(error["param"], parameter["name"])

    def bad_bodies(self, op, target, token):
        """Each wrong body gets the error for its own mistake; values at the bounds get no 400."""
        good = json.dumps(op.example())
        first = next(iter(op.example()))
        doubled = f'{{"{first}": {json.dumps(op.example()[first])}, {good[1:]}'
        for data in (b"{", b"[]", b"1", b"nul", good.encode() + b"x", doubled.encode(),
                     b'{"%s": "\xff"}' % first.encode(), b'{"%s": "a\\u0000b"}' % first.encode(),
                     b'{"a":' * 17 + b"1" + b"}" * 17, b"[" * 10000):
            with self.subTest(data=data[:40]):
                self.expect(400, "bad_json", op.method, target, data, token=token)
        self.expect(413, "too_large", op.method, target, b" " * (64 * 1024 + 1),
                    token=None if op.name == "closeDay" else token)  # a lane may send a list of orders
        for wrong in MISUSE.of(op):
            with self.subTest(wrong=wrong.what):
                error = self.expect(400, wrong.code, op.method, target, wrong.body,
                                    token=token)["error"]
                if wrong.param is not None:
                    self.assertEqual(error["param"], wrong.param)
        for what, body in MISUSE.at_the_bounds(op):
            with self.subTest(right=what):
                self.assertEqual(CONTRACT.request_errors(op, body), [])
                self.assertNotEqual(self.ask(op.method, target, body, token)[0], 400)

    def bad_queries(self, op, target, token):
        """The same for query parameters."""
        self.expect(400, "unknown_field", "GET", f"{target}?colour=red", token=token)
        for parameter in map(CONTRACT.resolve, op.spec["parameters"]):
            schema = parameter["schema"]
            if parameter["in"] != "query" or schema["type"] != "integer":
                continue
            low, high = schema["minimum"] - 1, schema["maximum"] + 1
            for value in ("x", "", "1.5", "-1", low, high, 2 ** 64):
                with self.subTest(parameter=parameter["name"], value=value):
                    error = self.expect(400, "bad_value", "GET", f"{target}?"
                                        f"{parameter['name']}={value}", token=token)["error"]
                    self.assertEqual(error["param"], parameter["name"])
                    self.assertTrue(error["detail"].endswith(f"to {schema['maximum']}"), error)

    def misuse(self, name, target=None, token="lane"):
        """Make all these wrong calls of an operation."""
        op = CONTRACT.operations[name]
        target = target or op.path
        self.outsiders(op, target)
        self.too_often(op, target)
        if op.content() is not None:
            self.bad_bodies(op, target, token)
            self.bad_headers(op, target, op.example(), token)
        elif (400, "bad_value") in op.answers():
            self.bad_queries(op, target, token)

    # What all verbs that move money have in common

    def repeats(self, target, body, other):
        """A success is replayed whatever the key; with `other`, a changed field, it is refused."""
        key = self.order("key")
        first = self.done(target, body, headers={"Idempotency-Key": key})
        for headers in ({"Idempotency-Key": key}, {}, {"Idempotency-Key": self.order("key")}):
            got = self.ask("POST", target, body, headers=headers)
            self.assertEqual((got[0], got[3]["Idempotent-Replayed"], got[2]),
                             (201, "true", replay_of(first)))
        other_operator = {**body, "operator": "Li"}
        self.assertEqual(self.ask("POST", target, other_operator)[2], replay_of(first))
        met = {name: first[name] for name in ("txn", "at", "business_day")}
        for code, headers in ("order_conflict", {}), ("key_reused", {"Idempotency-Key": key}):
            error = self.refused(409, code, target, {**body, **other}, headers)
            self.assertEqual({name: error[name] for name in met}, met)
        return first

    def refusals_stay(self, target, body, code):
        """A refusal is replayed under its key, and only there."""
        key = {"Idempotency-Key": self.order("key")}
        self.refused(422, code, target, body, key)
        got = self.ask("POST", target, body, headers=key)
        self.assertEqual((got[:2], got[3]["Idempotent-Replayed"]), ((422, code), "true"))
        got = self.ask("POST", target, body, headers={"Idempotency-Key": self.order("key")})
        self.assertEqual((got[:2], got[3]["Idempotent-Replayed"]), ((422, code), None))

    def later_witness(self, target, body):
        """The till's witness is beyond the store's journal: the store stops spends."""
        for witness, code in (("1.999999.0123456789abcdef", "journal_rolled_back"),
                              ("2.1.0123456789abcdef", "store_fenced")):
            error = self.refused(503, code, target, body, {"Trib-Witness": witness})
            self.assertEqual("Trib-Witness" in error.get("detail", ""),
                             code == "journal_rolled_back")

    def cancelled(self, verb, target, body):
        """A cancelled order is refused for ever; the refusal names the reversal if there is one."""
        never = {**body, "order_no": self.order("N")}
        self.done(f"/v1/orders/{never['order_no']}/cancel", {"verb": verb}, 200)
        self.assertNotIn("txn", self.refused(409, "order_cancelled", target, never))
        cancel = self.ask("POST", f"/v1/orders/{body['order_no']}/cancel", {"verb": verb})
        if cancel[0] == 200:
            self.assertEqual(self.refused(409, "order_cancelled", target, body).get("txn"),
                             cancel[2].get("txn"))

    def at_once(self, target, bodies, expected, token="lane"):
        """Stop the store's process, send all requests, and let it go on: so it meets them together.
        Repeat this with other numbers until exactly the expected answers came."""
        op, seen = CONTRACT.find("POST", target), set()
        parts = urllib.parse.urlsplit(self.store.url)
        token = {"lane": self.store.token, "admin": self.store.admin}[token]
        for _ in range(20):
            lines = [http.client.HTTPConnection(parts.hostname, parts.port, timeout=60)
                     for _ in bodies]
            self.store.process.send_signal(signal.SIGSTOP)
            for line, body in zip(lines, bodies):
                line.request("POST", target, json.dumps(body), {"Authorization": f"Bearer {token}"})
            self.store.process.send_signal(signal.SIGCONT)
            for line in lines:
                answer = line.getresponse()
                got = CONTRACT.check(op, answer.status, answer.headers, json.loads(answer.read()))
                SEEN.add(op, got)
                seen.add(got)
                line.close()
            if seen == expected:
                return
            bodies = [{name: value + "x" if name in ("order_no", "card_no") else value
                       for name, value in body.items()} for body in bodies]
        self.assertEqual(seen, expected)

    # What needs HQ: a chain of two stores, with rules

    @classmethod
    def two_stores(cls):
        """A chain whose store 0102 knows that 0101 holds money of the card "both"; started when the
        first test needs it."""
        if cls.chain is not None:
            return cls.chain
        chain = Chain(stores=2, rules=os.path.join(TOP, "deploy/examples/rules/example.json"))
        chain.__enter__()
        cls.addClassCleanup(chain.__exit__, None, None, None)
        cls.chain = chain
        chain.till("0101", "POST", "/v1/cards", {"card_no": "both"})
        chain.till("0101", "POST", "/v1/top-ups", {"order_no": "T1", "card_no": "both",
                                                   "paid": 10000, "tender": "cash"})
        chain.wait_booked()
        with chain.offline(chain.store("0102")):
            account = chain.till("0102", "POST", "/v1/cards", {"card_no": "both"})[2]["account"]
        at = f"/v1/accounts/{account}"
        wait_until(lambda: chain.till("0102", "GET", at)[2]["held_elsewhere"], 60,
                   "0102 hears of it, which")
        return chain

    def offline(self, code):
        """Inside the `with` the store has no link, so it cannot get what other stores hold."""
        chain = self.two_stores()
        return chain.offline(chain.store(code))

    def at(self, store, target, body):
        """A POST at a store of the chain; (status, code, JSON)."""
        node = self.two_stores().store(store)
        op = CONTRACT.find("POST", target)
        status, value, headers = self.send("POST", target, body, node["token"], url=node["url"])
        seen = CONTRACT.check(op, status, headers, value)
        SEEN.add(op, seen)
        return *seen, value

    def points_of_a_top_up_that_are_spent(self, cancel):
        """A top-up's points are spent, and the account may owe none: the cancel is refused."""
        card, order = self.order("vip"), self.order("T")
        self.at("0101", "/v1/cards", {"card_no": card, "account_type": "vip"})
        self.at("0101", "/v1/top-ups", {"order_no": order, "card_no": card, "paid": 100000,
                                        "tender": "cash"})
        self.at("0101", "/v1/points/redemptions", {
            "order_no": self.order("P"), "card_no": card, "points": 500, "item": "CUP-1"})
        got = self.at("0101", cancel(order), {"verb": "top_up"})
        self.assertEqual(got[:2], (422, "points_short"), got)
        error = got[2]["error"]
        self.assertEqual((error["points_held"], error["points_wanted"]), (0, 500))

    def points_that_are_spent(self, target, body):
        """A sale's points are spent, and the account's rules allow no debt: the call is refused.
        `target` and `body` are functions of the sale."""
        card = self.order("vip")
        self.at("0101", "/v1/cards", {"card_no": card, "account_type": "vip"})
        self.at("0101", "/v1/top-ups", {"order_no": self.order("T"), "card_no": card,
                                        "paid": 10000, "tender": "cash"})
        sale = self.at("0101", "/v1/sales", {"order_no": self.order("S"), "card_no": card,
                                             "amount": 10000})[2]
        got = self.at("0101", "/v1/points/redemptions", {
            "order_no": self.order("P"), "card_no": card, "points": 150, "item": "CUP-1"})
        self.assertEqual(got[:2], (201, None), got)
        got = self.at("0101", target(sale), body(sale))
        self.assertEqual(got[:2], (422, "points_short"), got)
        error = got[2]["error"]
        self.assertEqual((error["points_held"], error["points_wanted"]), (0, 150))
