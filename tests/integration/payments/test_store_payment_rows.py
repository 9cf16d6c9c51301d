"""Each guard of a store payment (schema/payments/crm_store_payments.sql) has a case on both of its sides. The tests
call the functions with made-up rows. test_charges.py shows the same steps with real daemons."""

import pytest

from rows_case import A, B, DAY, HOUR, NOON, RowsCase, at, entry_range, record

NUMBER = "SP0000001" + "A" * 20
PAYMENT = dict(number=NUMBER, node=A, incarnation=1, store="A", order_no="o1", gateway="wechat", amount=1000,
               merchant="m", is_merchant_guessed=False)
USED, VOIDED, FAILED = {"txn": "A-1-1"}, {"voided_at": NOON, "void_seq": 5}, {"failed_at": NOON}
OTHER_TERMS = ({"amount": 999}, {"amount": 1001}, {"gateway": "alipay"}, {"order_no": "o2"})
CONFIRM_S, REVERSE_AFTER_S = 45, 15


@pytest.mark.slow
class InStores(RowsCase):
    def add(self, state, **columns):
        step = "query" if state in ("created", "failed") else None
        self.insert("crm.payment", **PAYMENT | dict(state=state, step=step, due_at=step and NOON, created_at=NOON,
                                                    pay_by=at(CONFIRM_S)) | columns)

    def ask(self, **columns):
        return self.call("crm.ask_store_payment", PAYMENT | columns, CONFIRM_S, NOON)

    def end_call(self, call, outcome, value="", age=0, **seen):
        self.call("crm.end_store_payment_call", self.only_row("crm.payment") | {"due_at": at(age)} | seen, call,
                  outcome, value, None, REVERSE_AFTER_S, at(age))

    def use(self, **columns):
        self.call("crm.use_store_payment", record("crm.payment", **PAYMENT | USED | columns), NOON)

    def test_sp1_only_the_first_question_may_charge(self):
        for columns, may_charge, state in (({}, True, "created"), ({"void_seq": 0}, False, "created"),
                                           ({"merchant": None}, False, "closed"), ({"refusal": "x"}, False, "failed")):
            with self.case(columns):
                self.assertEqual([self.ask(**columns)["is_new"], self.ask()["is_new"]], [may_charge, False])
                self.assert_row("crm.payment", state=state, amount=1000)

    def test_a_question_with_other_terms_is_a_conflict(self):
        self.add("paid")

        for columns in (*OTHER_TERMS, {"node": B}):
            self.assertEqual(self.ask(**columns)["answer"], {"state": "ended", "reason": "conflict"}, columns)

    def test_a_host_may_use_only_a_paid_payment_that_has_never_failed(self):
        for state, columns, answer in (("paid", {}, "paid"), ("paid", FAILED, "failed"), ("paid", VOIDED, "failed"),
                                       ("created", {}, "pending"), ("credited", USED, "used"),
                                       ("closed", {}, "ended"), ("refunded", VOIDED, "ended")):
            with self.case(state, columns):
                self.add(state, **columns)

                self.assertEqual(self.ask()["answer"]["state"], answer)

    def test_only_the_next_incarnation_changes_the_seq_of_a_void(self):
        self.add("paid", **VOIDED)

        for incarnation, asked, kept in ((1, 3, 5), (2, 3, 3), (1, 9, 3), (3, None, 0)):
            self.assertEqual(self.ask(incarnation=incarnation, void_seq=asked)["void_seq"], kept)

    def test_the_void_of_a_used_payment_is_reported(self):
        for state, columns, exceptions in (("paid", {}, []), ("credited", USED, ["used_payment_voided"])):
            with self.case(state):
                self.add(state, **columns)

                self.ask(void_seq=5)

                self.assertEqual(self.exceptions(), exceptions)

    def test_sp4_sp5_an_unpaid_payment_fails_is_reversed_and_ends_at_its_times(self):
        for columns, outcome, code, age, state, step in (
                ({}, "open", "", CONFIRM_S - 1, "created", "query"),
                ({}, "open", "", CONFIRM_S, "failed", "reverse"),
                (USED, "open", "", CONFIRM_S, "failed", "query"),
                ({}, "failed", "", HOUR, "created", "query"),
                ({}, "open", "PAYERROR", REVERSE_AFTER_S - 1, "failed", "query"),
                ({}, "open", "PAYERROR", REVERSE_AFTER_S, "failed", "reverse"),
                ({"gateway": "alipay"}, "open", "PAYERROR", 0, "failed", "reverse"),
                ({}, "open", "", 7 * DAY - 1, "failed", "reverse"), ({}, "open", "", 7 * DAY, "closed", None),
                ({}, "unknown", "", HOUR - 1, "failed", "query"), ({}, "unknown", "", HOUR, "closed", None),
                ({}, "refused", "", 0, "closed", None), ({"merchant": None}, "unknown", "", 0, "closed", None)):
            with self.case(columns, outcome, code, age):
                self.add("created", **columns)

                self.end_call("query", outcome, code, age)

                self.assert_row("crm.payment", state=state, step=step)
                self.assertEqual(self.exceptions(), ["booked_not_paid"] * (columns == USED))

    def test_each_answer_of_the_gateway_leads_to_its_state(self):
        for before, columns, call, outcome, state in (
                ("created", {}, "charge", "done", "paid"), ("created", {}, "charge", "refused", "created"),
                ("created", {}, "charge", "failed", "created"), ("created", {"node": 0}, "charge", "done", "created"),
                ("created", USED, "query", "done", "credited"), ("failed", FAILED, "query", "done", "paid"),
                ("created", {}, "query", "returned", "closed"), ("created", USED, "query", "returned", "credited"),
                ("created", VOIDED, "query", "returned", "paid"), ("failed", VOIDED, "query", "returned", "closed"),
                ("created", VOIDED | {"gateway": "alipay"}, "query", "returned", "closed"),
                ("failed", FAILED, "reverse", "done", "closed"), ("failed", FAILED, "reverse", "refused", "failed"),
                ("failed", FAILED, "reverse", "failed", "failed")):
            with self.case(before, columns, call, outcome):
                self.add(before, **columns)

                self.end_call(call, outcome)

                self.assert_row("crm.payment", state=state, voided_at=columns.get("voided_at"))

    def test_an_answer_to_an_earlier_state_changes_nothing(self):
        self.add("refunded", **VOIDED)

        self.end_call("query", "done", state="created")

        self.assert_row("crm.payment", state="refunded")

    def test_an_entry_with_other_terms_or_a_second_entry_cannot_use_a_payment(self):
        self.add("credited", **USED)
        for columns in ({}, *OTHER_TERMS, {"txn": "A-1-2"}):
            with self.case(columns):
                self.use(**columns)

                self.assertEqual(self.exceptions(), ["booked_not_paid"] * bool(columns))
                self.assert_row("crm.payment", **USED)

    def test_sp9_a_used_payment_is_credited_queried_or_reported(self):
        for before, columns, state, exceptions in (
                ("paid", {}, "credited", []), ("paid", VOIDED, "credited", ["used_payment_voided"]),
                (None, {}, "created", []), ("created", {}, "created", []), ("closed", {}, "created", []),
                ("closed", FAILED, "closed", ["booked_not_paid"]), ("failed", FAILED, "failed", ["booked_not_paid"])):
            with self.case(before, columns):
                if before:
                    self.add(before, **columns)

                self.use()

                self.assert_row("crm.payment", state=state, **USED)
                self.assertEqual(self.exceptions(), exceptions)

    def test_sp6_a_use_drops_the_refund_of_a_void_unless_money_may_have_left(self):
        self.add("refunding", paid_out=1000, **VOIDED)
        unpaid = ("new", "held", "refused", "declined")
        for state in (*unpaid, "requested", "accepted", "abnormal", "refunded", "paid_by_hand"):
            with self.case(state):
                self.insert("crm.refund", id="RF1", kind="void", payment=NUMBER, gateway="wechat", amount=1000,
                            created_at=NOON, state=state)

                self.use()

                self.assertEqual(self.rows("SELECT state, paid_out, (SELECT count(*) FROM crm.refund)"
                                           " FROM crm.payment"),
                                 [("credited", None, 0) if state in unpaid else ("refunding", 1000, 1)])

    def test_sp6_a_void_is_refunded_when_all_entries_before_it_are_followed(self):
        for state, columns, booked, followed, is_refunded in (
                ("paid", VOIDED, 5, 5, True), ("paid", VOIDED, 4, 4, False), ("paid", VOIDED, 6, 5, False),
                ("paid", {"void_seq": 5}, 5, 5, False), ("credited", VOIDED | USED, 5, 5, False),
                ("failed", VOIDED, 5, 5, False)):
            with self.case(state, columns, booked, followed):
                self.add(state, **columns)
                self.rows("UPDATE trib.incarnation SET booked_seq = {}", booked)
                self.insert("crm.cursor", reader="events", node=A, incarnation=1, seq=followed)

                self.call("crm.follow_store_payments", None, NOON)

                self.assertEqual(self.rows("SELECT amount, store, hold FROM crm.refund"),
                                 [(1000, "A", "quota")] * is_refunded)

    def test_an_entry_uses_only_the_wallet_payments_of_its_own_store(self):
        tender = {"type": "wechat", "amount": 1, "payment_ref": NUMBER}
        others = ({"amount": 0}, {"type": "cash"}, {"payment_ref": NUMBER.replace("1", "2")},
                  {"payment_ref": NUMBER[:-1]})
        self.add_entry(A, sale={"tenders": [tender]})
        first = self.add_entry(A, sale={"tenders": [tender, *(tender | other for other in others)]})
        self.add_entry(A, refund={"paid_out": [tender]})
        last = self.add_entry(A, top_up={"paid": 700, "tender": "alipay", "payment_ref": NUMBER})
        self.add_entry(A, sale={"tenders": [tender]})

        used = self.rows("SELECT txn, amount FROM book.used_store_payments({})", entry_range(A, first, last))

        self.assertEqual(used, [("A-1-2", 1), ("A-1-4", 700)])

    def test_an_unused_payment_of_a_fenced_host_is_reported_until_it_is_used(self):
        def reported():
            self.call("crm.report_left_payments")
            return self.exceptions()

        self.add("paid")
        self.assertEqual(reported(), [])
        for fence in ("incarnation SET state = 'ended'", "incarnation SET fence_due = 1", "store SET state = 'closed'"):
            with self.case(fence):
                self.rows(f"UPDATE trib.{fence} WHERE store = {A}")
                self.assertEqual([reported(), reported()], [["payment_left"]] * 2)

                self.use()
                self.assertEqual(reported(), [])

    def test_an_interrupted_query_or_reversal_is_resumed_when_it_is_due(self):
        def due(now):
            rows = self.statement_rows("crm/io/payments/store_payments.sql", "list_due", now, {}, 10)
            return [payment["number"] for payment, in rows]

        for step in ("query", "reverse"):
            with self.case(step):
                self.add("failed", step=step, **FAILED)

                self.assertEqual([due(at(-1)), due(NOON)], [[], [NUMBER]])
