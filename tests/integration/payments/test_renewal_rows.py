"""Each guard of a renewal's charge (schema/payments/crm_renewals.sql) has a case on both of its sides. The tests call
the functions with made-up rows: a month for 2500, which ends on the day of NOON. test_renewal_cases.py has real
daemons."""

import datetime
import json

import pytest

from rows_case import ACCOUNT, C, DAY, HOUR, NOON, RowsCase, at, record

ID = "1" * 32
ORDER = "R" + "a" * 20 + "20270331"
PLAN = dict(id="month", tier="gold", months=1, price=2500)
SUBSCRIPTION = dict(id=ID, account=ACCOUNT, plan="month", tier="gold", method="wechat", merchant="m", price=2500,
                    months=1, terms="", agreed_at=at(-30 * DAY), state="active", paid_until="2027-03-31", notice=0,
                    due_at=NOON)
BY_BALANCE = "UPDATE crm.payment SET gateway = 'stored_value', step = 'credit'"
CANCELLED = f"INSERT INTO crm.opt_out (recipient, class, source, at) VALUES ('\\x{ID}', 'renewal', 'page', now())"


@pytest.mark.slow
class Renewals(RowsCase):
    def setUp(self):
        super().setUp()
        self.add_membership()
        self.insert("crm.subscription", **SUBSCRIPTION)
        self.insert("crm.outbox", id=0, key="notice", state="sent", deadline=NOON, ended_at=at(-7 * DAY),
                    **{"class": "required"})

    def offer(self, **change):
        """Replace the function that reads the rules, because only trib-hq can publish them."""
        self.rows("""CREATE OR REPLACE FUNCTION book.membership_plans()
            RETURNS TABLE (id text, name text, tier text, months integer, price bigint)
            LANGUAGE sql AS $$ SELECT {}, '', {}, {}::integer, {} $$""", *(PLAN | change).values())

    def begin(self, amount=2500, **change):
        self.call("crm.begin_attempt", record("crm.subscription", **SUBSCRIPTION | change), amount, NOON)

    def end_step(self, outcome, value=None, age=0):
        seen = self.value("SELECT to_jsonb(p) FROM crm.payment p WHERE number = {}", ORDER + "0")
        self.call("crm.end_payment_step", seen, outcome, value, at(age))

    def may_charge(self, age=0):
        return self.value("SELECT crm.may_charge(p, {}) FROM crm.payment p", at(age))

    def test_rn1_members_are_charged_from_9_to_21_o_clock(self):
        for now, first in ((-3 * HOUR - 1, -3 * HOUR), (9 * HOUR - 1, 9 * HOUR - 1), (9 * HOUR, 21 * HOUR)):
            self.assertEqual(self.call("crm.charging_time", at(now)), at(first))

    def test_nothing_is_charged_with_a_wrong_clock_or_unread_cancellations(self):
        for ahead, noted_bytes, obstacle in ((HOUR, 0, None), (HOUR + 1, 0, "clock"), (-HOUR, 0, None),
                                             (-HOUR - 1, 0, "clock"), (0, 1, "opt_outs")):
            when = self.now + datetime.timedelta(seconds=ahead)

            self.assertEqual(self.call("crm.renewal_obstacle", when, noted_bytes), obstacle, ahead)

    def test_no_charge_or_decision_is_due_during_a_recovery(self):
        self.begin()
        self.offer()
        self.rows("UPDATE crm.payment SET step = 'query', due_at = now(); UPDATE crm.subscription SET due_at = now()")
        for is_restored, n_due in ((False, 1), (True, 0)):
            with self.case(is_restored):
                self.rows("UPDATE trib.chain SET is_restored = {}", is_restored)

                calls = self.call_rows("crm.due_calls", self.now, {"wechat": [8, True]}, "[]", 0, 0)

                self.assertEqual(len(calls), n_due)
                self.assertEqual(len(self.call_rows("crm.due_subscriptions", self.now, 0)), n_due)

    def test_a_plan_by_months_with_a_price_is_offered_for_45_days(self):
        for change, days, n_offers in (({}, 45, 1), ({}, 46, 0), ({"price": 1}, 0, 1), ({"price": 0}, 0, 0),
                                       ({"months": None}, 0, 0), ({"tier": "silver"}, 0, 0)):
            with self.case(change, days):
                self.offer(**change)

                self.assertEqual(len(self.call_rows("crm.renewal_offers", ACCOUNT, at(days * DAY).date())), n_offers)

    def test_a_consent_needs_the_offered_price_and_replaces_only_a_lower_one(self):
        for change, agreed, error in (({}, 2499, "offer_changed"), ({}, 2501, "offer_changed"),
                                      ({}, 2500, "already_subscribed"), ({"price": 2499}, 2499, "already_subscribed"),
                                      ({"price": 2501}, 2501, None), ({"months": 2}, 2500, None)):
            with self.case(change, agreed):
                self.offer(**change)

                answer = self.call("crm.subscribe", "2" * 32, ACCOUNT, "month", "wechat", "m", agreed, "", None, 7,
                                   NOON)

                self.assertEqual(answer, error)
                self.assert_row("crm.subscription WHERE state <> 'ended'", price=2500 if error else agreed,
                                state="active" if error else "pending")

    def test_new_rules_hold_a_renewal_whose_terms_the_member_has_not_agreed_to(self):
        self.rows("UPDATE trib.store SET code = 'ONLINE' WHERE store = {}", C)

        for change, is_held in (({}, False), ({"price": 2501}, True), ({"price": 1}, False), ({"price": 0}, True),
                                ({"months": 2}, True), ({"tier": "silver"}, True)):
            self.assertEqual(self.call_rows("trib.held_renewals", json.dumps([PLAN | change])),
                             [("month", 1)] * is_held, change)

    def test_a_decision_charges_its_amount_once(self):
        decision = {"id": ID, "version": 0, "paid_until": 0, "action": "charge", "amount": 2000}

        self.call("crm.apply_renewals", json.dumps([decision, decision]), NOON)

        self.assert_row("crm.payment", number=ORDER + "0", amount=2000, step="charge")

    def test_rn3_a_charge_needs_a_notice_of_the_last_14_days(self):
        self.begin()
        for state, sent, may in (("sent", -14 * DAY, True), ("sent", -15 * DAY, False), ("sent", 0, True),
                                 ("sent", 1, False), ("failed", -7 * DAY, False)):
            self.rows("UPDATE crm.outbox SET state = {}, ended_at = {}", state, at(sent))

            self.assertEqual(self.may_charge(), may, (state, sent))

    def test_rn3_a_gateway_charges_only_on_its_day_and_for_a_period_that_is_still_due(self):
        self.begin()
        for change, age, may in (("", 9 * HOUR - 1, True), ("", 9 * HOUR, False), (BY_BALANCE, DAY, True),
                                 (CANCELLED, 0, False), ("UPDATE crm.subscription SET state = 'pending'", 0, False),
                                 ("UPDATE crm.renewal_attempt SET outcome = 'failed'", 0, False),
                                 ("UPDATE trib.membership SET last_day = last_day + 1", 0, False),
                                 ("UPDATE trib.membership SET plan = 'year'", 0, False)):
            with self.case(change, age):
                self.rows(change)

                self.assertEqual(self.may_charge(age), may)

    def test_rn3_a_refunded_membership_is_not_charged(self):
        self.begin()
        self.rows("""INSERT INTO trib.membership_period (
                store, incarnation, seq, transfer_no, first_day, last_day, is_last, paid_until, paid_days)
            SELECT store, incarnation, seq, 0, first_day, last_day, true, last_day, paid_days
            FROM trib.membership_now""")
        self.assertTrue(self.may_charge())

        self.refund_membership(2500, "2027-03-31", days_used=31)

        self.assertFalse(self.may_charge())

    def test_rn4_only_an_unused_number_of_the_same_terms_is_repeated(self):
        self.begin()
        self.rows("UPDATE crm.payment SET state = 'closed', step = NULL, due_at = NULL")
        for first, change, digit, order_digit in (
                ("is_unused = true", {}, "0", ""), ("is_unused = false", {}, "1", ""),
                ("is_unused = true", {"amount": 2499}, "1", ""), ("is_unused = true", {"merchant": "n"}, "1", ""),
                ("is_unused = true", {"method": "alipay"}, "1", ""), ("reason = 'order_cancelled'", {}, "1", "1"),
                ("is_unused = true, state = 'refunded'", {}, "1", "1")):
            with self.case(first, change):
                self.rows(f"UPDATE crm.payment SET {first}")

                self.begin(**change)

                self.assert_row("crm.payment WHERE state = 'created'", number=ORDER + digit,
                                order_no=ORDER + order_digit)

    def test_rn4_a_charge_ends_only_when_it_can_no_longer_be_paid(self):
        self.begin()
        for charge, query, age, step, is_unused in (
                ("open", "unknown", HOUR - 1, "query", False), ("open", "unknown", HOUR, None, True),
                ("open", "unknown", 28 * DAY, None, True), ("open", "unknown", 28 * DAY + 1, "query", False),
                ("open", "open", 3 * DAY - 1, "query", False), ("open", "open", 3 * DAY, "close", False),
                ("refused", "unknown", 0, None, True), ("refused", "refused", 0, None, False),
                ("failed", "unknown", 0, "query", False)):
            with self.case(charge, query, age):
                self.end_step(charge)
                self.end_step(query, age=age)

                self.assert_row("crm.payment", step=step, is_unused=is_unused)

    def test_rn5_a_charge_after_a_cancellation_is_refunded(self):
        """If another payment may have made the sale, the order must stay."""
        self.begin()
        self.end_step("open")
        for change, other, step, paid_out in (("", "closed", "credit", None), (CANCELLED, "closed", "cancel", None),
                                              (CANCELLED, "refunded", "cancel", None),
                                              (CANCELLED, "credited", "pay_out", 2500)):
            with self.case(change, other):
                self.rows(change)
                self.insert("crm.payment", number=ORDER + "1", order_no=ORDER, account=ACCOUNT, gateway="wechat",
                            amount=2500, created_at=NOON, state=other, step=None)

                self.end_step("done", "T")

                self.assert_row("crm.payment WHERE transaction = 'T'", step=step, paid_out=paid_out)

    def test_rn7_only_the_member_s_failures_count_and_the_balance_gets_no_refund(self):
        self.begin(method="stored_value")
        ours = ("payable_changed", "pin_required", "no_rule", "order_conflict", "order_cancelled")
        for outcome, code, age, state, attempts in (
                ("done", "T", 0, "credited", [("paid",)]),
                ("refused", "insufficient_balance", 0, "closed", [("failed",)]),
                ("failed", "insufficient_here", 8 * HOUR - 1, "created", [("pending",)]),
                ("failed", "insufficient_here", 8 * HOUR, "closed", [("failed",)]),
                ("failed", "store_limit_reached", 8 * HOUR, "created", [("pending",)]),
                *(("refused", code, 0, "closed", []) for code in ours)):
            with self.case(code, age):
                self.end_step(outcome, code, age)

                self.assert_row("crm.payment", state=state, paid_out=None)
                self.assertEqual(self.rows("SELECT outcome FROM crm.renewal_attempt"), attempts)

    def test_a_callback_reopens_only_a_closed_charge_of_its_gateway_and_amount(self):
        """The amount 0 stands for a callback that names none."""
        self.begin()
        for before, gateway, amount, is_accepted, state in (
                ("closed", "wechat", 2500, True, "created"), ("closed", "wechat", 0, True, "created"),
                ("closed", "wechat", 2499, False, "closed"), ("closed", "wechat", 2501, False, "closed"),
                ("closed", "alipay", 2500, False, "closed"), ("credited", "wechat", 2500, True, "credited"),
                ("refunded", "wechat", 2500, True, "refunded")):
            with self.case(before, gateway, amount):
                self.rows("UPDATE crm.payment SET state = {}, step = NULL, due_at = NULL", before)

                answer = self.call("crm.note_renewal_callback", gateway, "", ORDER + "0", amount, NOON)

                self.assertEqual(answer, is_accepted)
                self.assert_row("crm.payment", state=state)

    def test_a_callback_with_an_amount_restores_a_lost_charge_but_does_not_repeat_it(self):
        for gateway, amount, rows in (("wechat", 0, []), ("alipay", 1, []), ("wechat", 1, [(ORDER, 1, "query")])):
            self.call("crm.note_renewal_callback", gateway, "", ORDER + "0", amount, NOON)

            self.assertEqual(self.rows("SELECT order_no, amount, step FROM crm.payment"), rows)

    def test_the_file_restores_a_lost_charge_with_the_order_that_it_has_paid(self):
        line = dict(number=ORDER + "1", order_no=ORDER + "1", subscription=ID, gateway="wechat", amount=2500)

        self.call("crm.copy_payments", "", json.dumps([line]), 70, "next", NOON)

        self.assert_row("crm.payment", order_no=ORDER + "1", step="query")

    def test_a_charge_that_a_callback_has_restored_waits_for_the_file_and_gets_its_order(self):
        def due():
            calls = self.call_rows("crm.due_calls", self.now, {"wechat": [8, True]}, "[]", 0, 70)
            return [call["order_no"] for call, in calls if "number" in call]
        line = dict(number=ORDER + "1", order_no=ORDER + "1", subscription=ID, gateway="wechat", amount=2500)
        self.call("crm.note_renewal_callback", "wechat", "", ORDER + "1", 2500, self.now)
        self.assertEqual(due(), [])

        self.call("crm.copy_payments", "", json.dumps([line]), 70, "next", self.now)

        self.assertEqual(due(), [ORDER + "1"])

    def test_the_hand_over_of_an_earlier_subscription_counts_as_paid_for_three_days(self):
        self.offer()
        self.rows("UPDATE crm.subscription SET due_at = now()")
        self.insert("crm.subscription", **SUBSCRIPTION | dict(id="2" * 32, state="ended", ended_at=NOON, due_at=None))
        for days, is_paid in ((2, True), (3, False)):
            with self.case(days):
                self.insert("crm.renewal_attempt", subscription="2" * 32, paid_until="2027-03-31", at=self.day(-days),
                            amount=2500, outcome="handed_over")

                self.assertEqual(self.call("crm.due_subscriptions", self.now, 0)["is_paid"], is_paid)

    def test_another_plan_counts_a_week_after_its_sale(self):
        self.offer()
        self.rows("UPDATE crm.subscription SET due_at = now()")
        for plan, days, counts in (("year", 6, False), ("year", 7, True), ("month", 7, False)):
            self.rows("UPDATE trib.membership SET plan = {}, business_day = {}", plan, self.day(-days))

            self.assertEqual(self.call("crm.due_subscriptions", self.now, 0)["has_other_plan"], counts)

    def test_a_pending_charge_of_an_earlier_subscription_delays_only_its_own_tier(self):
        self.offer()
        self.rows("UPDATE crm.subscription SET due_at = now()")
        earlier = dict(id="2" * 32, state="ended", ended_at=NOON, due_at=None)
        for tier, outcome, is_pending in (("gold", "pending", True), ("gold", "failed", False),
                                          ("silver", "pending", False)):
            with self.case(tier, outcome):
                self.insert("crm.subscription", **SUBSCRIPTION | earlier | dict(tier=tier))
                self.insert("crm.renewal_attempt", subscription=earlier["id"], paid_until="2027-03-31", at=NOON,
                            amount=2500, outcome=outcome)

                self.assertEqual(bool(self.call("crm.due_subscriptions", self.now, 0)["is_pending"]), is_pending)

    def test_a_refunded_charge_uses_an_attempt_of_its_cycle(self):
        """Otherwise trib-crm would charge and refund the member without end."""
        self.offer()
        self.rows("UPDATE crm.subscription SET due_at = now()")
        for outcome, paid_until, n_failures in (("refunded", "2027-03-31", 1), ("failed", "2027-03-31", 1),
                                                ("pending", "2027-03-31", 0), ("refunded", "2027-02-28", 0)):
            with self.case(outcome, paid_until):
                self.insert("crm.renewal_attempt", subscription=ID, paid_until=paid_until, at=NOON, amount=2500,
                            outcome=outcome)

                self.assertEqual(self.call("crm.due_subscriptions", self.now, 0)["n_failures"], n_failures)
