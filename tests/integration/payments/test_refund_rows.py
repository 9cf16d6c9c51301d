"""Each guard of a refund (schema/payments/crm_refunds.sql and refunds.sql) has a case on both of its sides. The tests
call the functions with made-up rows. test_refunds.py has the cases of crm.payout_obstacle(), and those with real
daemons."""

import json

import pytest

from rows_case import A, ACCOUNT, B, HQ, NOON, RowsCase, at, entry_range, record

NUMBER = "SP0000001" + "A" * 20
REFUND = dict(id="RF1", kind="payout", payment=NUMBER, gateway="wechat", amount=400, store="A", receipt="A-1-1",
              created_at=NOON)
TENDER = {"type": "wechat", "amount": 1, "payment_ref": NUMBER, "is_to_payer": True}
OF_FIRST = {"of_node": A, "of_incarnation": 1, "of_seq": 1}
ENDED = ("refunded", "paid_by_hand", "declined")


@pytest.mark.slow
class ToPayers(RowsCase):
    def setUp(self):
        super().setUp()
        self.rows("UPDATE crm.instance SET pid = pg_backend_pid()")  # trib-crm runs

    def decide(self, ids, action, who="li", may_decide_alone=True):
        """The error, or else the terms that need a second user, or else None."""
        (terms, error), = self.call_rows("trib.decide_refunds", ids, action, who, "a test", may_decide_alone)
        return error or terms

    def add_payout(self, gateway="wechat"):
        """B has refunded 400 of A's sale, and the next step is the request."""
        tender = TENDER | {"type": gateway, "amount": 400}
        self.add_entry(A, sale={"tenders": [tender]})
        self.follow(B, self.add_entry(B, refund=OF_FIRST | {"paid_out": [tender]}))
        self.rows("UPDATE crm.refund SET step = 'request' WHERE step = 'check'")

    def pay_out(self, no, fen, request="proposal 1", is_again=None, **tender):
        """HQ books an entry of a closing."""
        seq = self.add_entry(HQ, order_no=f"closing-{no}", decision={"no": no},
                             refund_top_up={"paid_out": {"type": "bank_card", "amount": fen} | tender})
        self.call("trib.note_hq_payout", record("trib.card_item", seq=seq, account=ACCOUNT, at_ms=no, request=request,
                                                is_again=is_again))

    def listed(self):
        return self.rows("SELECT amount, state FROM trib.refund ORDER BY created_at")

    def ids(self):
        return [its_id for its_id, in self.rows("SELECT id FROM trib.refund ORDER BY created_at")]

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
        self.add_payout()

        calls = [self.due(at(-1)), self.due(busy=json.dumps(self.ids())), self.due(noted_bytes=1), self.due(),
                 self.due()]

        self.assertEqual(calls, [[], [], [], ["request"], ["query"]])
        self.assert_row("crm.refund", state="requested")

    def test_the_requests_of_one_payment_keep_the_gateway_s_distance(self):
        for gateway, seconds in (("wechat", 63), ("alipay", 4)):
            with self.case(gateway):
                self.add("refunded", None, id="RF0", gateway=gateway, requested_at=NOON)
                self.add_payout(gateway)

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

        errors = [self.decide(ids, "release") for ids in (["RF1", "RF2"], ["RF1", "RF3"], ["RF1"])]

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

                self.decide(["RF1"], action)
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

        errors = [self.decide(["RF1"], action) for action in ("release", "decline")]

        self.assertEqual(errors, ["refund_not_waiting", None])

    def test_a_gateway_s_refund_is_not_decided_while_trib_crm_cannot_keep_that(self):
        self.add("held", None)
        self.pay_out(1, 100)
        self.rows("UPDATE crm.instance SET pid = NULL")

        self.assertEqual([self.decide([its_id], "pay_by_hand") for its_id in self.ids()], [None, "crm_unavailable"])

    def test_sp10_after_a_restore_finance_decides_only_after_a_new_query(self):
        for state, step, columns in (("held", None, {"hold": "quota"}), ("refused", "request", {"refusal": "x"})):
            with self.case(state):
                self.add(state, step, **columns)

                self.call("trib.save_recovery", 2, True, 0, "{}", "{}")

                self.assertEqual((self.decide(["RF1"], "pay_by_hand"), self.due()), ("refund_not_waiting", ["query"]))
                self.end_step("unknown")
                self.assert_row("crm.refund", state=state)

    def test_sp11_only_what_finance_pays_is_listed_and_a_closing_is_one_row(self):
        self.pay_out(1, 100)
        self.pay_out(2, 20)
        self.pay_out(3, 4, type="stored_value")
        self.pay_out(4, 8, is_to_payer=True)
        self.pay_out(5, 0, "proposal 2")
        self.pay_out(6, 7, None)
        self.pay_out(7, 9, None)

        self.assertEqual(self.listed(), [(120, "owed"), (7, "owed"), (9, "owed")])

    def test_sp11_an_entry_that_comes_back_after_its_closing_was_paid_gets_a_row_of_its_own(self):
        self.pay_out(1, 100, is_again=True)
        self.decide(self.ids(), "pay_by_hand")

        self.pay_out(2, 20, is_again=True)

        self.assertEqual(self.listed(), [(100, "paid_by_hand"), (20, "held")])

    def test_sp11_a_new_payout_is_held_if_it_may_repeat_a_lost_one(self):
        lost = ("INSERT INTO trib.card_redo (no, account, accounts, lots, bytes, is_urgent)"
                f" VALUES (9, '{ACCOUNT}', ARRAY[]::uuid[], ARRAY[]::int8[], '', false)")
        restored = "UPDATE trib.chain SET machine_restored_at = now() - interval '%d days'"
        for change, state in ((lost, "held"), (restored % 29, "held"), (restored % 30, "owed")):
            with self.case(change):
                self.rows(change)

                self.pay_out(1, 100)

                self.assertEqual(self.listed(), [(100, state)])

    def test_sp12_one_user_marks_no_more_than_the_quota(self):
        for no, fen in enumerate((499999, 1, 1), 1):
            self.pay_out(no, fen, None)
        *_, last = ids = self.ids()

        answers = [self.decide([its_id], "pay_by_hand", may_decide_alone=False) for its_id in ids]

        self.assertEqual(answers, [None, None, {"ids": [last], "amount": 1}])
        self.assertEqual(self.listed(), [(499999, "paid_by_hand"), (1, "paid_by_hand"), (1, "owed")])

    def test_sp12_no_user_both_stops_a_refund_and_explains_its_item(self):
        self.add("held", None)
        self.insert("trib.payment", id=1, store=A, incarnation=1, seq=2, business_day=NOON.date(), day=NOON.date(),
                    at=NOON, tender="wechat", amount=-400, verb=4, name="R", order_no="R", payment_ref=NUMBER)
        self.insert("trib.bill_line", bill=1, line=1, at=NOON, amount=400, discount=0, fee=0, store_code="",
                    channel_no="C", merchant_no=NUMBER, refund_no="")
        for item in ("P1", "1-1"):
            for action, is_stopped in (("pay_by_hand", True), ("decline", True), ("release", False)):
                with self.case(item, action):
                    self.insert("trib.bill_explanation", item=item, result="x", text="x", given_by="li")

                    terms = self.decide(["RF1"], action, "li", False)
                    self.decide(["RF1"], action, "wu", False)

                    self.assertEqual(terms, {"ids": ["RF1"], "amount": 400} if is_stopped else None)
                    self.assertEqual([self.call("trib.is_own_refund_item", *x)
                                      for x in ((item, "wu"), (item, "li"), ("P2", "wu"))], [is_stopped, False, False])

    def test_sp13_a_payout_or_void_of_a_payment_from_before_a_lost_machine_is_held(self):
        self.add_payment("credited")
        payment = record("crm.payment", number=NUMBER, refund_number="RF1", gateway="wechat", paid_out=400)
        for restored_at, holds in ((at(1), ["machine_restored"] * 3), (NOON, [None, "quota", "quota"])):
            with self.case(restored_at):
                self.rows("UPDATE trib.chain SET machine_restored_at = {}", restored_at)

                for store in (HQ, B):
                    self.follow(store, self.add_entry(store, refund=OF_FIRST | {"paid_out": [TENDER]},
                                                      decision={"no": 7}))
                self.call("crm.add_refund", payment, "void", "A", NOON)

                self.assertCountEqual([hold for hold, in self.rows("SELECT hold FROM crm.refund")], holds)

    def test_sp13_a_lost_machine_holds_the_refunds_that_finance_may_have_paid_since_its_backup(self):
        for state, step in (("new", "request"), ("requested", "query"), ("refused", "request"), ("held", None)):
            with self.case(state):
                self.add(state, step, refusal="x")

                self.call("trib.restore_machine", NOON, 1, "{}", "[]")

                self.assertEqual(self.due(), ["query"])
                self.end_step("unknown")
                self.assert_row("crm.refund", state="held", reason="machine_restored")

    def test_sp13_a_refund_that_only_finance_can_pay_says_that_it_may_be_paid(self):
        for state in ("invalid", "abnormal"):
            with self.case(state):
                self.add(state, None, reason="x", created_at=at(-1))
                self.assert_row("trib.refund", reason="x")

                self.rows("UPDATE trib.chain SET machine_restored_at = {}", NOON)

                self.assert_row("trib.refund", reason="may_be_paid")

    def test_a_refund_whose_entry_the_archive_lacks_fails_alone(self):
        self.add_payout()
        self.add(id="RF2")
        self.rows("CREATE OR REPLACE FUNCTION crm.amount_due(r crm.refund, p crm.payment) RETURNS bigint"
                  " LANGUAGE plpgsql AS $$ BEGIN RAISE USING ERRCODE = 'TB014'; END $$")

        self.assertEqual(self.due(), ["query"])

        self.assertEqual(self.rows("SELECT failures, reason FROM crm.refund WHERE id <> 'RF2'"),
                         [(1, "archive_unavailable")])

    def test_sp14_an_altered_row_requests_only_what_its_entry_pays_out(self):
        other = NUMBER.replace("A", "B")
        for change, amounts in (("amount = 999", [400]), ("id = 'RF2'", []), (f"payment = '{other}'", []),
                                ("gateway = 'alipay'", []), ("txn = 'A-1-1'", []), ("txn = NULL", []),
                                ("kind = 'void'", []), ("kind = 'online'", [])):
            with self.case(change):
                self.add_payment("credited")
                self.add_payout()
                self.rows(f"UPDATE crm.refund SET {change}")

                due = self.call_rows("crm.due_refunds", NOON, {"wechat": 8, "alipay": 8}, "[]", 0)

                self.assertEqual([row["amount"] for row, in due], amounts)
                self.assert_row("trib.refund", actions=[] if amounts else ["decline"])
