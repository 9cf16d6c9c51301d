"""The cases N1 to N18 of automatic renewal, against the test gateways. test_online_memberships.py has the rest of N16.

Each member buys a month on 03-01, which is paid until 03-31. Most cases share one run through March and April."""

import contextlib
import copy
import http.client

import pytest

from harness import wait_until
from member_page import PIN
from message_case import as_uuid
from payment_case import RULES
from renewal_case import PLANS, PRICE, RenewalCase

NOTICE = "03-24 renewal-notice"


@pytest.mark.slow
class Spring(RenewalCase):
    members, events = None, None

    def setUp(self):
        if Spring.members is None:
            Spring.members = {}
            self.enrol(self.members)
            self.live(self.members)

    def enrol(self, m):
        m.update(n1=self.subscriber("stored_value", paid=3000), n2=self.subscriber("stored_value", paid=2000),
                 n3=self.subscriber(faults=["decline"] * 2), n4=self.subscriber(faults=["lose_answer never"]),
                 n5=self.subscriber(faults=["lose_request"]), n6=self.subscriber(faults=["pending"]),
                 n7=self.subscriber(faults=["pending"]), n8=self.subscriber(faults=["decline"] * 2),
                 n9=self.subscriber(faults=["decline"] * 2), n10=self.subscriber(),
                 n12=self.subscriber(faults=["ten_times"]), n14=self.subscriber("alipay"),
                 dearer=self.subscriber(plan="dearer"), cheaper=self.subscriber(plan="cheaper"),
                 gone=self.subscriber(plan="gone"), n18=self.subscriber(), external=self.subscriber("external"),
                 alipay=self.subscriber("alipay", faults=["vanish"]), left=self.subscriber("alipay"),
                 blocked=self.subscriber(), other=self.subscriber(), longer=self.subscriber(plan="longer"),
                 switched=self.subscriber("external", paid=3000), slow=self.subscriber(faults=["delay"]))
        self.providers.faults[m["n10"]["phone"]] = "refuse"
        m.update(mistaken=self.subscriber(), two=self.subscriber("stored_value", paid=5000))
        m.update(lowered=self.subscriber(plan="lowered"), back=self.subscriber("stored_value", plan="back"))
        m.update(corrected=self.subscriber(), first=self.subscriber(), second=self.subscriber(plan="cheaper"))
        m.update(forgotten=self.subscriber(faults=["decline forget"]), risky=self.subscriber("alipay", faults=["risk"]),
                 novel=self.subscriber("alipay", faults=["novel"] * 3))
        m.update(unreached=self.subscriber("stored_value", paid=3000))
        self.buy_month(m["two"], "yoga")
        self.chain.wait_booked()
        self.consent(m["two"], "stored_value")

    def live(self, m):
        for day in ("03-08", "03-15", "03-20"):
            self.go_to(day)
        prices = {**PLANS, "dearer": 3000, "cheaper": 2000}
        self.set_prices(2, "yoga", **{plan: price for plan, price in prices.items() if plan not in ("gone", "back")})
        self.buy_month(m["other"], "bare")
        self.till("/v1/refunds", {"of": {"txn": m["mistaken"]["txn"]}, "amount": 100})
        self.till("/v1/refunds", {"of": {"txn": self.buy_month(m["mistaken"], "bare")}})
        sale = self.till("/v1/sales", {"card_no": m["mistaken"]["card_no"], "membership": "gold-month",
                                       "tenders": [{"type": "cash", "amount": 2500}]})
        self.chain.till("0101", "POST", f"/v1/orders/{sale['order_no']}/cancel", {"verb": "sale"})
        wrong = self.till("/v1/sales", {"card_no": m["corrected"]["card_no"], "membership": "bare",
                                        "tenders": [{"type": "cash", "amount": PLANS["bare"]}]})
        self.buy_month(m["first"])
        self.till("/v1/cards/merge", {"card_no": m["second"]["card_no"], "pin": PIN, "operator": "王",
                                      "into_card_no": m["first"]["card_no"], "into_pin": PIN})
        self.settle()
        self.gateways.terminate(m["left"]["id"], calls_back=False)
        self.go_to("03-23")
        self.chain.till("0101", "POST", f"/v1/orders/{wrong['order_no']}/cancel", {"verb": "sale"})
        self.settle()
        self.go_to("03-24")
        self.set_prices(2, "yoga", **{plan: price for plan, price in prices.items() if plan != "gone"})
        self.go_to("03-26")
        self.till("/v1/refunds", {"of": {"txn": m["n18"]["txn"]}})
        self.chain.till("0101", "POST", "/v1/cards/block", {"card_no": m["blocked"]["card_no"], "operator": "王"})
        self.reply([self.providers.report(m["unreached"]["phone"], "PORT_NOT_REGISTERED")])
        self.settle()
        self.go_to("03-28")
        self.buy_month(m["n14"])
        del self.providers.faults[m["n10"]["phone"]]
        for day in ("03-29", "03-30", "03-31"):
            self.go_to(day)
        m["n12"].update(forged=self.gateways.call_back(self.numbers_of(m["n12"])[0], is_forged=True),
                        metrics=self.metrics())
        self.prove_number(m["n7"]["phone"]).post("/renewal/cancel", id=m["n7"]["id"])
        self.gateways.settle(self.numbers_of(m["n7"])[0])
        self.gateways.deliver_delayed()
        self.chain.tribctl("renewal", "cancel", m["slow"]["id"])
        m["switched"]["visitor"] = self.sign_in(m["switched"])
        m["switched"]["visitor"].post("/renewal/cancel", id=m["switched"]["id"])
        m["again"] = self.subscribe(copy.copy(m["switched"]), "stored_value")
        self.settle()
        for day in ("04-01", "04-02"):
            self.go_to(day)
        self.buy_month(m["n8"])
        self.till("/v1/top-ups", {"card_no": m["n9"]["card_no"], "paid": 100, "tender": "cash"}, "0102")
        self.settle()
        with self.chain.offline(self.chain.store("0102")):
            self.buy_month(m["n9"], store="0102")
            self.go_to("04-03", ["0102"])
            self.wait_minutes(60, ["0102"])
            self.gateways.settle(self.numbers_of(m["n6"])[0])
            self.settle(["0102"])
        for day in ("04-05", "04-06"):
            self.go_to(day)
        for member in m.values():
            member.update(charges=self.charges(member), periods=self.periods(member), messages=self.messages(member),
                          attempts=self.attempts(member), until=self.paid_until(member),
                          state=" ".join(self.row(member, "state, coalesce(reason, to_char(due_on, 'MM-DD'))")))
        Spring.events = self.chain.sql("SELECT data->>'order_no', data->>'plan', data->>'amount',"
                                       " data->>'expected_terms' FROM crm.event WHERE type = 'renewal.due'"
                                       f" AND account = '{as_uuid(m['external']['account'])}'")
        m["gone"]["page"] = self.sign_in(m["gone"]).get("/renewal").text
        self.set_prices(2, "yoga", **prices)
        m["dearer"]["visitor"] = self.sign_in(m["dearer"])
        m["agreed"] = copy.copy(m["dearer"])
        self.gateways.sign(code := self.open_signing(self.consent(m["agreed"], "wechat")))
        m["agreed"]["id"] = code
        self.settle()
        for day in ("04-09", "04-11", "04-18", "04-23", "04-25", "04-28", "04-30"):
            self.go_to(day)

    def expect(self, name, **expected):
        """As of 04-06."""
        self.assertEqual({key: self.members[name][key] for key in expected}, expected)
        return self.members[name]

    def test_n1_stored_value_pays_on_the_last_day(self):
        member = self.expect("n1", attempts=["03-31 paid"], periods=["04-01 04-30 2500"],
                             messages=[NOTICE, "03-31 renewal-paid"])
        self.assertEqual(self.principal(member), 500)
        self.assertIn({"amount": "25", "month_day": "3月31日", "method": "会员卡余额"},
                      [sms["values"] for sms in self.providers.received(member["phone"])])

    def test_a_gesture_a_cancelled_order_and_a_refunded_mistake_leave_the_subscription(self):
        self.expect("mistaken", attempts=["03-31 paid"], periods=["04-01 04-30 2500"])

    def test_a_wrong_plan_that_is_cancelled_days_later_leaves_the_subscription(self):
        self.expect("corrected", attempts=["03-31 paid"], state="active 04-30")

    def test_a_merge_keeps_the_subscription_of_the_plan_that_was_bought_last(self):
        self.assertEqual([self.members[name]["state"].split()[0] for name in ("first", "second")], ["active", "ended"])

    def test_each_of_two_tiers_with_the_same_last_day_is_renewed(self):
        member = self.expect("two", attempts=["03-31 paid"], periods=["04-01 04-30 2500"] * 2)
        self.assertEqual(self.principal(member), 0)

    def test_n2_too_little_stored_value_is_never_taken_and_the_subscription_ends(self):
        member = self.expect("n2", attempts=["03-31 failed", "04-01 failed", "04-03 failed"], until="03-31",
                             state="ended payment_failed",
                             messages=[NOTICE, "03-31 renewal-failed", "04-03 renewal-ended"])
        self.assertEqual((self.principal(member), len(self.attempts(member))), (2000, 3))

    def test_n3_the_third_attempt_pays_from_its_day_on(self):
        member = self.expect("n3", charges=["03-31 0 PAYERROR", "04-01 1 PAYERROR", "04-03 2 SUCCESS"],
                             periods=["04-03 05-02 2500"], state="active 05-02")
        self.assertEqual([f"{n.at:%m-%d}" for n in self.gateways.notices if n.code == member["id"]], ["03-29", "04-30"])

    def test_a_closed_order_that_no_query_finds_uses_its_number_up(self):
        self.assertEqual([charge[6:] for charge in self.members["forgotten"]["charges"]],
                         ["0 PAYERROR", "0 ORDERCLOSED", "1 SUCCESS"])
        self.assertEqual([attempt[6:] for attempt in self.members["forgotten"]["attempts"]], ["failed", "paid"])

    def test_a_payers_code_fails_an_attempt_at_once_and_an_unknown_code_at_its_third_time(self):
        self.expect("risky", attempts=["03-31 failed", "04-01 paid"])
        self.assertIn("03-31 renewal-failed", self.members["risky"]["messages"])
        self.assertEqual([attempt[6:] for attempt in self.members["novel"]["attempts"]].count("failed"), 1)
        self.assertIn("renewal-failed", str(self.members["novel"]["messages"]))

    def test_n4_a_lost_answer_is_one_charge_and_one_sale(self):
        self.expect("n4", charges=["03-31 0 SUCCESS"], periods=["04-01 04-30 2500"])

    def test_n5_a_lost_charge_is_repeated_with_the_same_number(self):
        self.expect("n5", charges=["03-31 0 LOST", "04-01 0 SUCCESS"], periods=["04-01 04-30 2500"])

    def test_n6_a_new_number_follows_the_closing_and_a_second_payment_is_refunded(self):
        member = self.expect("n6", charges=["03-31 0 NOTPAY", "04-03 1 SUCCESS"], periods=["04-03 05-02 2500"])
        self.assertEqual([self.refunded(number) for number in self.numbers_of(member)[:2]], [PRICE, 0])

    def test_n7_a_charge_that_succeeds_after_a_cancellation_is_refunded(self):
        member = self.expect("n7", periods=[], state="ended cancelled")
        self.assertEqual(([self.refunded(number) for number in self.numbers_of(member)], len(self.charges(member)),
                          self.gateways.agreements[member["id"]]["state"]), ([PRICE], 1, "terminated"))

    def test_n8_a_payment_in_a_store_drops_the_cycle(self):
        self.expect("n8", attempts=["03-31 failed", "04-01 failed"], until="05-01", state="active 05-01")

    def test_n9_both_periods_count_if_that_store_was_offline(self):
        self.expect("n9", periods=["04-03 05-02 2500"], until="05-31", state="active 05-31")

    def test_n10_a_late_notice_delays_the_charge(self):
        self.expect("n10", charges=["04-03 0 SUCCESS"], messages=["03-29 renewal-notice", "04-03 renewal-paid"])

    def test_an_undelivered_notice_allows_no_charge_and_is_sent_again(self):
        self.expect("unreached", attempts=["04-02 paid"], messages=["03-28 renewal-notice", "04-02 renewal-paid"])

    def test_n12_ten_callbacks_make_one_sale_and_a_forged_one_is_refused_and_counted(self):
        member = self.expect("n12", periods=["04-01 04-30 2500"])
        self.assertNotEqual(member["forged"], "success")
        self.assertIn("tributary_crm_callbacks_rejected_total 1\n", member["metrics"])

    def test_n14_alipay_s_date_is_moved_after_a_period_that_was_paid_in_a_store(self):
        member = self.expect("n14", charges=[])
        self.assertEqual((self.charges(member), self.gateways.agreements[member["id"]]["day"]),
                         (["04-30 0 SUCCESS"], "2027-06-01"))

    def test_n15_a_higher_price_needs_consent_and_a_lower_one_is_charged(self):
        self.expect("dearer", charges=[], state="active price_raised", messages=["03-24 renewal-failed"])
        self.assertEqual(self.periods(self.members["agreed"]), ["04-11 05-10 3000"])
        self.expect("cheaper", periods=["04-01 04-30 2000"])

    def test_n18_a_refund_in_a_store_ends_the_subscription(self):
        self.expect("n18", charges=[], state="ended refunded")

    def test_another_plan_and_a_termination_without_a_callback_end_it(self):
        for name, reason in (("other", "other_plan"), ("left", "terminated")):
            self.expect(name, charges=[], state=f"ended {reason}")

    def test_a_subscription_waits_while_its_plan_is_missing_and_then_goes_on(self):
        member = self.expect("gone", charges=[], state="active plan_removed", messages=["03-24 renewal-failed"])
        self.assertIn("is not on sale", member["page"])
        self.assertEqual(len(self.periods(member)), 1)

    def test_a_failed_charge_is_reported_although_a_hold_was_reported_before(self):
        self.assertEqual([text.split()[1] for text in self.members["back"]["messages"][:3]],
                         ["renewal-failed", "renewal-notice", "renewal-failed"])

    def test_a_plan_that_now_gives_another_tier_is_not_charged(self):
        self.expect("lowered", charges=[], periods=[], state="active plan_removed")

    def test_publishing_counts_the_subscriptions_that_will_wait(self):
        changes = {"gone": {"stores": ["0101"]}, "cheaper": {"ends_at": "2027-05-05"}, "gold-month": {"regions": [1]},
                   "yoga": {"tier": "yoga"}, "lowered": {"tier": "yoga"}}
        plans = [{"id": plan, "name": f"月卡 {plan}", "tier": "gold", "months": 1, "price": price,
                  **changes.get(plan, {})} for plan, price in PLANS.items()]

        _, answer = self.call("POST", "/v1/rules", {"reason": "a test", "rules": {
            **RULES, "tiers": [{"name": "yoga"}, {"name": "gold"}], "memberships": plans}})

        self.assertEqual([(warning["code"], warning["text"]["zh"]) for warning in answer["warnings"]], [
            ("holds_renewals", f"规则“月卡 {plan}”：“月卡 {plan}”已不按会员同意的条件在线上销售，1 份自动续费将暂停扣款")
            for plan in ("cheaper", "gone", "lowered")])

    def test_an_account_that_cannot_buy_fails_without_a_charge(self):
        self.expect("blocked", charges=[], state="ended payment_failed")

    def test_alipay_repeats_a_number_that_it_does_not_know(self):
        self.expect("alipay", charges=["03-31 0 VANISHED", "04-01 0 SUCCESS"], until="04-30")

    def test_another_number_of_months_needs_consent(self):
        self.expect("longer", charges=[], state="active price_raised")

    def test_a_charge_that_arrives_after_its_first_query_is_found_without_a_callback(self):
        member = self.expect("slow", periods=[], attempts=["03-31 refunded"])
        self.assertEqual([self.refunded(number) for number in self.numbers_of(member)], [PRICE])

    def test_a_new_subscription_is_charged_after_a_hand_over_that_has_sold_nothing(self):
        self.assertEqual(self.periods(self.members["again"])[0], "04-09 05-08 2500")

    def test_external_gets_one_event(self):
        member = self.expect("external", attempts=["03-31 handed_over"], periods=[])
        self.assertEqual(self.events, [[f"R{member['account'][:20]}20270331", "gold-month", str(PRICE),
                                        '{"tier": "gold", "months": 1}']])

    def test_cr30_a_changed_row_refunds_no_charge_whose_sale_stands(self):
        number = self.numbers_of(self.members["alipay"])[0]

        paid = self.forge_refund(number, "step = 'cancel', order_no = left(order_no, 29) || '7', transaction = '1'")

        self.assertEqual(paid, 0)

    def test_no_rule_of_a_gateway_was_broken_and_the_books_are_right(self):
        self.assertEqual((self.gateways.violations, self.chain.tribctl("books", "check")["differences"]), ([], []))


class Outage(RenewalCase):
    def until_03_30(self):
        for day in ("03-08", "03-15", "03-22", "03-24", "03-29", "03-30"):
            self.go_to(day)

    @contextlib.contextmanager
    def crm_down(self):
        self.chain.kill(self.chain.crm())
        yield
        self.chain.start(self.chain.crm())


@pytest.mark.slow
class Downtime(Outage):
    def test_n11_after_a_long_outage_a_new_notice_comes_first(self):
        member = self.subscriber()
        for day in ("03-08", "03-15", "03-22", "03-24"):
            self.go_to(day)

        for day in ("04-20", "04-23", "04-24", "04-25"):
            self.go_to(day)

        self.assertEqual((self.charges(member), self.periods(member), self.messages(member)[:2]),
                         (["04-25 0 SUCCESS"], ["04-25 05-24 2500"], [NOTICE, "04-20 renewal-notice"]))


@pytest.mark.extended
class Restore(Outage):
    def cancel_fatally(self, member):
        """trib-crm dies before the database has the cancellation."""
        with self.chain.fault("crm.renewal_after_opt_out:1"), self.crm_down():
            pass
        with self.assertRaises((OSError, http.client.HTTPException)):
            member["visitor"].post("/renewal/cancel", id=member["id"])
        wait_until(lambda: self.chain.process("crm").pid is None)
        self.chain.start(self.chain.crm())
        self.wait_online()

    def test_n13_after_a_restore_the_same_number_is_found_paid_and_a_cancellation_stands(self):
        member, cancelled = self.subscriber(faults=["pending never"]), self.subscriber()
        called, earlier = self.subscriber(faults=["pending"]), self.subscriber("stored_value", paid=3000)
        self.until_03_30()
        dump = self.chain.dump()
        cancelled["visitor"].post("/renewal/cancel", id=cancelled["id"])
        self.chain.sql(f"SELECT crm.end_subscription('{earlier['id']}', 'payment_failed', NULL, now())")
        later = self.subscribe({**earlier, "visitor": self.sign_in(earlier)}, "stored_value")
        self.cancel_fatally(later)
        self.go_to("03-31")
        self.chain.tribctl("renewal", "cancel", called["id"])

        with self.crm_down():
            self.gateways.settle(self.numbers_of(member)[0], calls_back=False)
            self.chain.restore(dump)
            self.chain.wait_books()
        self.wait_online()
        self.wait_trusted()
        self.assertEqual(self.gateways.settle(self.numbers_of(called)[0]), "success")
        for _ in range(3):
            self.wait_minutes(3)

        self.assertEqual((len(self.numbers_of(member)), self.periods(member)), (1, ["04-01 04-30 2500"]))
        self.assertEqual((self.charges(cancelled), self.row(cancelled, "reason")), ([], ("cancelled",)))
        self.assertEqual((self.periods(earlier), self.row(earlier, "reason")), ([], ("cancelled",)))
        self.assertEqual((self.periods(called), self.refunded(self.numbers_of(called)[0])), ([], PRICE))


@pytest.mark.slow
class Limit(Outage):
    def test_n17_at_online_s_limit_the_attempt_waits_and_the_member_learns_of_no_failure(self):
        member = self.subscriber("stored_value", paid=3000)
        self.chain.set_quota("fetched", 100)
        self.until_03_30()

        self.go_to("03-31")
        self.wait_minutes(60)
        waiting = self.attempts(member), self.messages(member)
        wait_until(lambda: "crm_renewal_limit" in str(self.call("GET", "/v1/doctor")[1]))
        self.chain.set_quota("fetched", "none")
        self.wait_minutes(61)

        self.assertEqual((waiting, self.attempts(member)), ((["03-31 pending"], [NOTICE]), ["03-31 paid"]))
        listed = self.call("GET", f"/v1/crm/payments?account={member['account']}")[1]["items"]
        self.assertEqual({payment["gateway"] for payment in listed}, {"stored_value"})
