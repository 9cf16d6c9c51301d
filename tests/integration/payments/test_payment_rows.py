"""Each guard of an online payment (schema/payments/crm_payments.sql) has a case on both of its sides. The tests call
the functions with made-up rows. test_payments.py shows the same steps with real daemons."""

import json

import pytest

from rows_case import ACCOUNT, DAY, MINUTE, NOON, OTHER_ACCOUNT, RowsCase, at, record

PAYMENT = dict(number="OP1", account=ACCOUNT, gateway="wechat", amount=1000, created_at=NOON)


@pytest.mark.slow
class Online(RowsCase):
    def add(self, state="created", step="query", **columns):
        self.insert("crm.payment", **PAYMENT | dict(state=state, step=step, due_at=step and NOON) | columns)

    def end_step(self, outcome, value=None, when=NOON, **seen):
        return self.call("crm.end_payment_step", self.only_row("crm.payment") | seen, outcome, value, when)

    def copy(self, line, mark=""):
        return self.call("crm.copy_payments", mark, json.dumps([line], default=str), 70, "next", NOON)

    def test_an_account_has_at_most_ten_unpaid_payments(self):
        self.add("closed", None)
        self.add(number="OP2", account=OTHER_ACCOUNT)

        lines = [self.call("crm.create_payment", f"OP1{n}", "wechat", ACCOUNT, 1000, None, NOON, None, None, "m")
                 for n in range(11)]

        self.assertEqual([line and line["amount"] for line in lines], [1000] * 10 + [None])

    def test_a_callback_reopens_only_a_closed_payment_of_its_gateway_and_amount(self):
        for state, gateway, amount, is_accepted, after in (
                ("closed", "wechat", 1000, True, "created"), ("closed", "alipay", 1000, False, "closed"),
                ("closed", "wechat", 999, False, "closed"), ("closed", "wechat", 1001, False, "closed"),
                ("credited", "wechat", 1000, True, "credited"), ("refunded", "wechat", 1000, True, "refunded")):
            with self.case(state, gateway, amount):
                self.add(state, None)

                answer = self.call("crm.note_callback", "OP1", gateway, ACCOUNT, amount, None, NOON, None, "m")

                self.assertEqual(answer, is_accepted)
                self.assert_row("crm.payment", state=after, amount=1000, callbacks=int(after == "created"))

    def test_each_outcome_leads_to_its_step_and_payout(self):
        asked, plan = {"cause": "customer"}, {"plan": "month"}
        for before, columns, outcome, value, (state, step, paid_out) in (
                (("created", "query"), {}, "done", "T", ("paid", "credit", None)),
                (("created", "query"), {}, "refused", None, ("closed", None, None)),
                (("created", "query"), asked, "refused", None, ("refunded", None, 1000)),
                (("created", "close"), {}, "done", None, ("closed", None, None)),
                (("created", "close"), {}, "failed", "x", ("created", "query", None)),
                (("paid", "credit"), {}, "done", "T", ("credited", None, None)),
                (("paid", "credit"), asked, "done", "T", ("refunding", "refund", None)),
                (("paid", "credit"), {}, "failed", "x", ("paid", "credit", None)),
                (("paid", "credit"), {}, "refused", "order_conflict", ("refunding", "cancel", None)),
                (("paid", "credit"), plan, "refused", "x", ("refunding", "cancel", None)),
                (("paid", "credit"), plan, "refused", "order_conflict", ("refunding", "pay_out", 1000)),
                (("refunding", "cancel"), {}, "done", None, ("refunding", "pay_out", 1000)),
                (("refunding", "cancel"), {}, "refused", "x", ("paid", "credit", None)),
                (("refunding", "refund"), asked, "done", "0", ("refunded", None, 0)),
                (("refunding", "refund"), asked, "done", "1", ("refunding", "pay_out", 1)),
                (("refunding", "refund"), asked, "refused", "x", ("credited", None, None)),
                (("refunding", "refund"), asked, "refused", "order_conflict", ("refunding", "refund", None)),
                (("refunding", "pay_out"), {"paid_out": 400}, "done", None, ("refunded", None, 400))):
            with self.case(before, columns, outcome, value):
                self.add(*before, **columns)

                self.end_step(outcome, value)

                self.assert_row("crm.payment", state=state, step=step, paid_out=paid_out)

    def test_a_refund_that_conflicts_is_repeated_with_each_other_cause(self):
        self.add("refunding", "refund", cause="customer")

        for code, cause in (("order_conflict", "unused"), ("order_conflict", "merchant"),
                            ("order_conflict", "customer"), ("x", None)):
            self.end_step("refused", code)
            self.assert_row("crm.payment", cause=cause)

    def test_an_outdated_answer_counts_only_if_its_query_has_found_the_money(self):
        for seen, outcome, state in (({"callbacks": 1}, "refused", "closed"), ({"callbacks": 0}, "refused", "created"),
                                     ({"callbacks": 0}, "done", "paid"), ({"step": "close"}, "done", "created")):
            with self.case(seen, outcome):
                self.add(callbacks=1)

                self.end_step(outcome, **seen)

                self.assert_row("crm.payment", state=state)

    def test_an_unpaid_order_is_closed_after_15_minutes(self):
        self.add()

        for age, step, due in ((9, "query", 10), (10, "query", 60), (899, "query", 900), (900, "close", 900)):
            self.end_step("open", when=at(age))
            self.assert_row("crm.payment", step=step, due_at=at(due))

    def test_the_gateway_refunds_once_what_has_left_the_card(self):
        self.add("refunding", "pay_out", paid_out=400)

        self.end_step("open")
        self.end_step("open")

        self.assert_row("crm.refund", kind="online", amount=400, hold=None, step="query")

    def test_the_notice_of_a_refund_names_each_fen(self):
        self.insert("trib.member_change", account=ACCOUNT, entered_for=ACCOUNT, source=0, at=NOON, sealed=b"")
        for paid_out, notices in ((0, []), (1, [("0.01",)]), (999, [("9.99",)])):
            with self.case(paid_out):
                self.add("refunding", "pay_out", paid_out=paid_out)

                self.end_step("done")

                self.assertEqual(self.rows("SELECT parameters->>'amount' FROM crm.outbox"), notices)

    def test_the_file_begins_only_a_refund_that_the_database_has_lost(self):
        for before, refunds, n_missing, (state, step) in (
                (("credited", None), 0, 1, ("refunding", "refund")), (("credited", None), 1, 0, ("credited", None)),
                (("created", "query"), 0, 1, ("created", "query")), (("paid", "credit"), 0, 1, ("paid", "credit")),
                (("refunding", "cancel"), 0, 0, ("refunding", "cancel")), (("refunded", None), 0, 0, ("refunded", None))
        ):
            with self.case(before, refunds):
                self.add(*before, refunds=refunds)

                self.assertEqual(self.copy({"number": "OP1", "cause": "customer", "refunds": 1}), n_missing)
                self.assert_row("crm.payment", state=state, step=step, cause="customer" if n_missing else None)

    def test_the_file_s_last_refund_counts_with_the_store_credit_that_it_names(self):
        self.add("credited", None, refunds=1, cause="merchant", credits=["ONLINE-1-7"])
        line = self.call("crm.refund_line", record("crm.payment", **self.only_row("crm.payment") | {"refunds": 2}))
        self.rows("UPDATE crm.payment SET refunds = 0, cause = NULL, credits = NULL RETURNING 1")

        self.copy({"number": "OP1", "cause": "unused", "refunds": 1})
        self.copy(line)

        self.assert_row("crm.payment", step="refund", cause="merchant", credits=["ONLINE-1-7"])

    def test_the_file_restores_a_payment_unless_its_member_was_erased_over_a_day_later(self):
        for account, erased, n_missing in ((ACCOUNT, DAY, 1), (ACCOUNT, DAY + 1, 0), (OTHER_ACCOUNT, DAY + 1, 1)):
            with self.case(account, erased):
                self.insert("crm.erasure", account=account, at=at(erased))

                self.assertEqual([self.copy(PAYMENT), self.copy(PAYMENT)], [n_missing, 0])
                self.assertEqual(self.rows("SELECT state, amount FROM crm.payment"), [("created", 1000)] * n_missing)

    def test_the_position_in_the_file_moves_only_from_its_mark(self):
        for mark, position in (("before a restore", 0), ("", 70)):
            self.copy(PAYMENT, mark)
            self.assert_row("crm.payment_file", bytes=position)

    def test_a_payment_is_overdue_after_ten_minutes_and_an_accepted_refund_after_three_days(self):
        payment = record("crm.payment", refund_number="RF1", waits_since=NOON)
        for state, limit in (("requested", 10 * MINUTE), ("accepted", 3 * DAY)):
            with self.case(state):
                self.insert("crm.refund", id="RF1", kind="online", payment="OP1", gateway="wechat", amount=1,
                            created_at=NOON, state=state)

                self.assertEqual([self.call("crm.is_overdue", payment, at(limit + s)) for s in (0, 1)], [False, True])
