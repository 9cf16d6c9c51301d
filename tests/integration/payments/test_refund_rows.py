"""Each guard of a gateway refund (schema/payments/crm_refunds.sql) has a case on both of its sides. The tests call the
functions with made-up rows. test_refunds.py has the cases of crm.payout_obstacle(), and those with real daemons."""

import pytest

from rows_case import A, B, HQ, NOON, RowsCase, at, entry_range, record

NUMBER = "SP0000001" + "A" * 20
REFUND = dict(id="RF1", kind="payout", payment=NUMBER, gateway="wechat", amount=400, store="A", receipt="A-1-1",
              created_at=NOON)
TENDER = {"type": "wechat", "amount": 1, "payment_ref": NUMBER, "is_to_payer": True}
OF_FIRST = {"of_node": A, "of_incarnation": 1, "of_seq": 1}
ENDED = ("refunded", "paid_by_hand", "declined")


@pytest.mark.slow
class ToPayers(RowsCase):
    def add(self, state="new", step="query", **columns):
        self.insert("crm.refund", **REFUND | dict(state=state, step=step, due_at=step and NOON) | columns)

    def add_payment(self, state):
        self.insert("crm.payment", number=NUMBER, node=A, gateway="wechat", amount=400, created_at=NOON, state=state,
                    step=None, txn="A-1-1")

    def end_step(self, outcome, value=None, **seen):
        return self.call("crm.end_refund_step", self.only_row("crm.refund") | seen, outcome, value, NOON)

    def due(self, when=NOON, busy="[]", noted_bytes=0):
        return [row["step"] for row, in self.call_rows("crm.due_refunds", when, {"wechat": 8, "alipay": 8}, busy,
                                                       noted_bytes)]

    def follow(self, store, seq):
        self.call("crm.follow_payouts", entry_range(store, seq, seq), NOON)

    def test_only_a_booked_payout_to_a_payer_becomes_a_refund_and_only_once(self):
        for change, is_booked, n_refunds in (
                ({}, True, 1), ({}, False, 0), ({"type": "alipay"}, True, 1), ({"type": "cash"}, True, 0),
                ({"amount": 0}, True, 0), ({"is_to_payer": False}, True, 0), ({"payment_ref": "SP1"}, True, 0)):
            with self.case(change, is_booked):
                for _ in range(3):
                    self.add_entry(B, refund=OF_FIRST | {"paid_out": [TENDER | change]})
                if not is_booked:
                    self.quarantine(B, 2)

                self.follow(B, 2)
                self.follow(B, 2)

                self.assertEqual(self.rows("SELECT txn, amount, step FROM crm.refund"),
                                 [("B-1-2", 1, "check")] * n_refunds)

    def test_sp8_the_refund_of_a_late_entry_is_held(self):
        for host, fields, hold in (("state = 'active'", {}, "quota"), ("state = 'ended'", {}, "late_entry"),
                                   ("fence_due = 1", {}, "late_entry"),
                                   ("state = 'active'", {"late_of": {"seq": 1}}, "late_entry")):
            with self.case(host, fields):
                self.rows(f"UPDATE trib.incarnation SET {host} WHERE store = {B}")

                self.follow(B, self.add_entry(B, refund=OF_FIRST | {"paid_out": [TENDER]}, **fields))

                self.assert_row("crm.refund", store="B", hold=hold)

    def test_a_decision_that_hq_writes_again_is_refunded_once(self):
        for no in (7, 7, 8):
            self.follow(HQ, self.add_entry(HQ, refund=OF_FIRST | {"paid_out": [TENDER]}, decision={"no": no}))

        self.assertEqual(self.rows("SELECT store, hold FROM crm.refund"), [(None, None)] * 2)

    def test_sp7_a_top_up_is_the_receipt_only_of_its_own_payment_and_for_its_store_or_hq(self):
        self.add_entry(A, top_up={"paid": 400, "tender": "wechat", "payment_ref": NUMBER})
        for store, ref, receipt in ((A, NUMBER, "A-1-1"), (HQ, NUMBER, "A-1-1"), (B, NUMBER, None),
                                    (A, NUMBER.replace("A", "B"), None)):
            with self.case(store, ref):
                body = OF_FIRST | {"paid_out": TENDER | {"payment_ref": ref}}

                self.follow(store, self.add_entry(store, refund_top_up=body, decision={"no": 7}))

                self.assert_row("crm.refund", receipt=receipt)

    def test_sp7_only_a_payout_without_an_obstacle_is_queried(self):
        for payment, amount, calls, state, step in (("credited", 400, ["query"], "new", "query"),
                                                    ("credited", 401, [], "invalid", None),
                                                    ("created", 400, [], "new", "check")):
            with self.case(payment, amount):
                self.add_payment(payment)
                self.add(step="check", amount=amount)

                self.assertEqual(self.due(), calls)
                self.assert_row("crm.refund", state=state, step=step)

    def test_sp10_each_outcome_leads_to_its_step_and_number(self):
        self.call("trib.set_quota", "gateway_refunds", "store", "A", "400", None, "a test")
        for columns, call, outcome, value, after in (
                ({}, "query", "unknown", None, ("new", "request", 1, None)),
                ({"hold": "quota"}, "query", "unknown", None, ("new", "request", 1, None)),
                ({"hold": "quota", "amount": 401}, "query", "unknown", None, ("held", None, 1, "quota")),
                ({"hold": "late_entry"}, "query", "unknown", None, ("held", None, 1, "late_entry")),
                ({"refusal": "x"}, "query", "unknown", None, ("refused", "request", 1, None)),
                ({"refusal": "x"}, "query", "done", None, ("refunded", None, 1, None)),
                ({}, "query", "failed", "x", ("new", "query", 1, None)),
                ({}, "query", "open", "PROCESSING", ("accepted", "query", 1, None)),
                ({}, "query", "open", "ABNORMAL", ("abnormal", "query", 1, None)),
                ({"state": "requested"}, "request", "refused", "x", ("requested", "query", 1, None)),
                ({"attempt": 2}, "query", "refused", "CLOSED", ("new", "query", 3, None)),
                ({"attempt": 3}, "query", "refused", "CLOSED", ("new", "query", 4, "CLOSED"))):
            with self.case(columns, call, outcome, value):
                self.add(**columns)

                self.assertEqual(self.end_step(outcome, value, step=call), outcome == "done")
                self.assertEqual(self.rows("SELECT state, step, attempt, hold FROM crm.refund"), [after])

    def test_an_answer_to_an_earlier_number_or_state_changes_nothing(self):
        self.add("accepted", attempt=2)

        self.end_step("refused", number="RF1")
        self.end_step("refused", state="requested")

        self.assert_row("crm.refund", state="accepted", number="RF1N2")

    def test_no_request_leaves_twice_or_before_the_file_is_read(self):
        self.add(step="request")

        calls = [self.due(at(-1)), self.due(busy='["RF1"]'), self.due(noted_bytes=1), self.due(), self.due()]

        self.assertEqual(calls, [[], [], [], ["request"], ["query"]])
        self.assert_row("crm.refund", state="requested")

    def test_the_requests_of_one_payment_keep_the_gateway_s_distance(self):
        for gateway, seconds in (("wechat", 63), ("alipay", 4)):
            with self.case(gateway):
                self.add("refunded", None, id="RF0", gateway=gateway, requested_at=NOON)
                self.add(step="request", gateway=gateway)

                self.assertEqual([self.due(at(seconds - 1)), self.due(at(seconds))], [[], ["request"]])

    def test_finance_decides_only_what_the_gateway_will_not_pay(self):
        end = ["pay_by_hand", "decline"]
        for state, columns, actions in (
                ("held", {}, ["release", *end]), ("refused", {}, ["release", *end]), ("invalid", {}, end),
                ("abnormal", {}, end), ("abnormal", {"kind": "online"}, ["pay_by_hand"]),
                ("new", {}, end), ("new", {"failures": 9999}, []),
                ("requested", {}, end), ("requested", {"due_at": NOON}, []),
                *((state, {}, []) for state in ("accepted", *ENDED))):
            refund = record("crm.refund", **REFUND | dict(state=state, failures=10000, due_at=at(1)) | columns)

            self.assertEqual(self.call("crm.refund_actions", refund, NOON), actions, (state, columns))

    def test_finance_sees_what_waits_for_it_or_has_failed_60_times(self):
        for state, failures, is_listed in (("new", 59, False), ("new", 60, True),
                                           *((state, 0, True) for state in ("invalid", "held", "refused", "abnormal")),
                                           *((state, 60, False) for state in ENDED)):
            self.assertEqual(self.call("crm.needs_finance", state, failures), is_listed, (state, failures))

    def test_finance_decides_all_named_refunds_or_none(self):
        self.add("held", None, hold="quota")
        self.add("accepted", id="RF2")

        errors = [self.call("crm.decide_refunds", ids, "release", "li", "a test", NOON)
                  for ids in (["RF1", "RF2"], ["RF1", "RF3"], ["RF1"])]

        self.assertEqual(errors, ["refund_not_waiting", "no_such_refund", None])
        self.assertEqual(self.rows("SELECT state, step, hold FROM crm.refund ORDER BY id"),
                         [("new", "query", None), ("accepted", "query", None)])

    def test_a_void_is_paid_out_unless_finance_declines_it(self):
        self.add_payment("refunding")
        for kind, action, state, paid_out in (("void", "pay_by_hand", "refunded", 400),
                                              ("void", "decline", "refunded", 0),
                                              ("payout", "pay_by_hand", "refunding", None)):
            with self.case(kind, action):
                self.add("held", None, kind=kind)

                self.call("crm.decide_refunds", ["RF1"], action, "li", "a test", NOON)
                self.end_step("done")

                self.assert_row("crm.payment", state=state, paid_out=paid_out)

    def test_the_file_restores_a_decision_unless_the_refund_has_ended(self):
        for state in (None, "new", "held", *ENDED):
            with self.case(state):
                if state:
                    self.add(state, None)

                was_lost = self.call("crm.copy_refund", REFUND | {"state": "paid_by_hand"}, NOON)

                self.assertEqual(was_lost, state not in ENDED)
                self.assert_row("crm.refund", state="paid_by_hand" if was_lost else state, amount=400)

    def test_a_payment_whose_refund_has_ended_gets_no_second_refund(self):
        payment = record("crm.payment", number=NUMBER, refund_number="RF1", gateway="wechat", paid_out=400)
        for state in ("held", *ENDED):
            with self.case(state):
                self.add(state, None)

                self.call("crm.add_refund", payment, "void", "A", NOON)

                self.assert_row("crm.refund", state=state, step="end" if state in ENDED else None)

    def test_finance_cannot_release_an_invalid_refund(self):
        self.add("invalid", None)

        errors = [self.call("crm.decide_refunds", ["RF1"], action, "li", "", NOON) for action in ("release", "decline")]

        self.assertEqual(errors, ["refund_not_waiting", None])
