"""Closing an account, and HQ's other payouts: on 2027-03-01, in a chain with two stores, ONLINE and trib-crm.

Each test asserts what the customer gets, and what each store owes HQ for it. A year costs 10.00 a day."""

import collections
import contextlib

import pytest

from approvers import Approvers
from harness import wait_until
from member_page import PIN
from message_case import CONSENT, as_uuid
from payment_case import RULES, WHY
from renewal_case import PRICE, RenewalCase
from tier_rules import publish

A, B, YEAR = "0101", "0102", 366000
CALENDAR = {"services": [{"name": "cut", "minutes": 60}], "resources": ["Li"], "hours": {"fri": ["09:00-18:00"]}}


@pytest.mark.slow
class Closing(RenewalCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        publish(cls.chain, {
            **RULES, "tiers": [{"name": "gold"}], "points": [{"id": "points", "points": 1, "per": 100}],
            "promotions": [{"id": "sorry", "group": "coupon", "type": "fixed", "value": 500, "issue": {"days": 9}}],
            "memberships": [{"id": "gold-month", "tier": "gold", "months": 1, "price": PRICE},
                            {"id": "year", "tier": "gold", "months": 12, "price": YEAR}]})
        cls.approvers = Approvers(cls.chain)

    def tearDown(self):
        self.chain.wait_booked()
        self.assertEqual(self.chain.sql("SELECT reason, detail FROM trib.quarantine"), [])
        status, output = self.chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)

    def at_hq(self, member, path="", **body):
        return self.call("POST" if body else "GET", f"/v1/accounts/{member['account']}{path}", body or None)[1]

    def order(self, member, path, store=A, **body):
        """The till's answer, or the code of its refusal."""
        answer = self.chain.till(store, "POST", f"/v1/{path}", {
            "order_no": f"C{next(self.numbers)}", "card_no": member["card_no"], **body}, timeout=60)[2]
        return answer["error"]["code"] if "error" in answer else answer

    def buy_year(self, member, tender="cash", store=A):
        return self.till("/v1/sales", {"card_no": member["card_no"], "pin": PIN, "membership": "year",
                                       "tenders": [{"type": tender, "amount": YEAR}]}, store)

    def ask(self, user, path, **body):
        return self.call("POST", f"/v1/{path}", {"reason": "a test", **body}, token=self.approvers.tokens[user])[1]

    def propose(self, member, fen, cause="customer"):
        return self.ask("lin", f"accounts/{member['account']}/close", cause=cause, expected_amount=fen, to="bank_card")

    def approve(self, proposal):
        self.assertEqual(proposal.get("state"), "waiting", proposal)
        self.ask("zhao", f"proposals/{proposal['id']}/approve")
        return self.outcome(proposal)

    def outcome(self, proposal):
        return wait_until(lambda: self.call("GET", f"/v1/proposals/{proposal['id']}")[1].get("outcome"))

    def close(self, member, fen, cause="customer"):
        self.chain.wait_booked()
        self.assertEqual(self.approve(self.propose(member, fen, cause)), {"account": member["account"], "amount": fen})

    def left(self, member):
        """The status, and the sum of all fen, points and coupons."""
        return self.at_hq(member)["status"], int(self.chain.sql(
            "SELECT coalesce(sum(abs(principal) + abs(bonus)), 0) FROM trib.holding"
            f" WHERE account = ANY (trib.kin('{as_uuid(member['account'])}'))")[0][0])

    def debts(self):
        self.chain.wait_booked()
        return collections.Counter({store: int(fen) for store, fen in self.chain.sql(
            "SELECT debtor, sum(net) FROM (SELECT debtor, net FROM book.settlement"
            " UNION ALL SELECT creditor, -net FROM book.settlement) x GROUP BY 1")})

    @contextlib.contextmanager
    def costing(self, expected):
        """Each party owes so much more in the settlement afterwards."""
        before = self.debts()
        yield
        after = self.debts()
        after.subtract(before)
        self.assertEqual({party: fen for party, fen in after.items() if fen}, expected)

    @contextlib.contextmanager
    def offline(self, code):
        self.chain.wait_booked()
        host = self.chain.store(code)
        self.chain.cut(host, "reset")
        try:
            yield
        finally:
            self.chain.heal(host)
            self.chain.wait_healed(host)

    def in_chinese(self, *command):
        return self.chain.tribctl_status("--lang", "zh", *map(str, command))[1]

    def late_values(self, member):
        return [int(fen) for fen, in self.chain.sql(
            "SELECT evidence->>'value' FROM trib.exception WHERE kind = 'value_after_closing' AND state = 'open'"
            f" AND account = '{as_uuid(member['account'])}'")]

    def test_a_till_shows_a_closed_account_as_closed_although_its_card_is_blocked(self):
        member = self.card(1000)
        self.assertEqual(self.ask("lin", "cards/block", account=member["account"])["status"], "blocked")

        self.close(member, 1000)

        wait_until(lambda: self.chain.till(A, "GET", f"/v1/accounts/{member['account']}")[2]["status"] == "closed")

    @pytest.mark.quick
    def test_hq_pays_each_part_at_its_issuers_cost_and_no_store_pays_again(self):
        member = self.card()
        top_up = self.order(member, "top-ups", paid=50000, tender="cash")
        self.order(member, "sales", amount=11000, pin=PIN)
        number = self.credited(self.sign_in(member), "1200", package="wash")
        year = self.buy_year(member, store=B)
        self.ask("lin", "coupons", rule="sorry", items=[{"account": member["account"], "key": "k"}])
        self.approve(self.ask("lin", f"accounts/{member['account']}/adjust", bonus=300))
        shown = {"amount": 524000, "for_balance": 39000, "for_packages": 120000, "for_memberships": 365000,
                 "voided_value": 35300, "voided_points": 3770, "voided_coupons": 1}

        with self.costing({A: 39000, B: 365000, "ONLINE": 120000, "HQ": -524000}):
            status, preview = self.approvers.run("lin", "account", "close", member["account"])
            proposal = self.approvers.run("lin", "account", "close", member["account"], "--expected-amount", "5240.00",
                                          "--to", "bank_card", *WHY)[1]
            self.assertEqual((status, self.at_hq(member)["status"]), (1, "active"))
            self.assertEqual([{name: x[name] for name in shown} for x in (preview, proposal)], [shown, shown])
            self.assertEqual(self.approve(proposal)["amount"], 524000)

        self.assertEqual((self.left(member), self.late_values(member)), (("closed", 0), []))
        self.chain.wait_at_rest()
        self.assertEqual([self.order(member, "top-ups", paid=100, tender="cash"),
                          self.order(member, "refunds", of={"txn": top_up["txn"]}, pin=PIN),
                          self.order(member, "refunds", B, of={"txn": year["txn"]}),
                          self.order(member, "cards/link", new_card_no="7000123456", pin=PIN),
                          self.refund(member, number)[1]["error"]["code"],
                          self.propose(member, 524000)["error"]["code"]],
                         ["card_blocked", "bad_value", "refund_exceeds_sale", "card_blocked"] + 2 * ["account_closed"])
        self.assertIn(("close", "lin, zhao"), [(c["action"], c["by"]) for c in self.at_hq(member)["changes"]])
        self.assertIn("退卡销户", self.in_chinese("account", "show", member["account"]))
        self.assertEqual(self.call("GET", f"/v1/proposals/{proposal['id']}")[1]["account_card"][-4:],
                         member["card_no"][-4:])
        self.assertIn("/close'", str(self.call("GET", f"/v1/log?account={member['account']}")[1]))
        listed = self.call("GET", f"/v1/transactions?account={member['account']}")[1]["items"]
        self.assertEqual(sum(x["order_no"].startswith("closing-") for x in listed), 3)
        self.assertEqual(self.chain.tribctl("books", "check", "--full")["differences"], [])

    def test_a_merged_accounts_membership_goes_back_into_its_lot_so_no_bonus_is_paid(self):
        gone, stays = self.card(YEAR - 5000), self.card()
        self.buy_year(gone, "stored_value")
        self.buy_year(stays)
        self.chain.wait_booked()
        self.at_hq(gone, "/merge", into=stays["account"], reason="a test")

        with self.costing({A: 726000, "HQ": -726000}):
            self.close(stays, 726000)

        self.assertEqual(self.left(stays), ("closed", 0))

    def test_a_membership_is_paid_less_its_gesture(self):
        member = self.card()
        year = self.buy_year(member)
        self.assertEqual(self.order(member, "refunds", of={"txn": year["txn"]}, amount=5000)["amount"], 5000)

        with self.costing({A: 360000, "HQ": -360000}):
            self.close(member, 360000)

    def test_the_merchants_cause_and_a_package_that_was_cancelled_onto_the_card(self):
        member = self.card(50000)
        self.order(member, "sales", amount=11000, pin=PIN)
        lot = self.order(member, "top-ups", paid=120000, tender="cash", package="wash")["lot"]
        self.chain.wait_booked()
        self.at_hq(member, f"/packages/{lot}/cancel", cause="customer", expected_amount=120000, reason="a test")

        with self.costing({A: 160000, "HQ": -160000}):
            self.close(member, 160000, "merchant")

    def test_an_imported_balance_is_paid_and_an_imported_membership_ends(self):
        (member,) = self.call("POST", "/v1/imports", {"reason": "a test", "rows": [{
            "card_no": "64440001", "store": B, "principal": 8000, "bonus": 500, "points": 7, "tier": "gold",
            "tier_until": "2027-12-31"}]})[1]["items"]
        wait_until(lambda: self.at_hq(member)["tier"] == "gold")

        with self.costing({B: 8000, "HQ": -8000}):
            preview = self.at_hq(member, "/closing")
            self.close(member, 8000)

        self.assertEqual(preview["voided_days"], 305)
        self.assertEqual(self.left(member), ("closed", 0))
        wait_until(lambda: self.at_hq(member)["tier"] == "")

    def test_an_offline_holder_or_another_amount_refuses_it_and_nothing_changes(self):
        member = self.card(3000)
        self.buy_year(member, store=B)
        self.chain.wait_booked()
        before, proposal = self.at_hq(member)["held"], self.propose(member, 368000)

        with self.offline(B):
            refusal = wait_until(lambda: self.at_hq(member, "/closing").get("error"))
            outcome = self.approve(proposal)
        wait_until(lambda: "amount" in self.at_hq(member, "/closing"))

        self.assertIn(f"Store {B}", refusal["message"]["en"])
        self.assertEqual((outcome, self.at_hq(member)["held"]), ({"why": "holder_offline", "store": B}, before))
        self.assertEqual(self.propose(member, 368001)["error"]["code"], "amount_differs")
        proposal = self.propose(member, 368000)
        self.order(member, "sales", amount=100, pin=PIN)
        self.assertEqual((self.approve(proposal), self.at_hq(member)["status"]), ({"why": "amount_differs"}, "active"))
        self.assertRegex(self.in_chinese("proposal", "show", proposal["id"]), "状态 +未能执行")

    def test_an_account_that_it_was_merged_into_meanwhile_is_not_closed(self):
        gone, stays = self.card(3000), self.card()
        proposal = self.propose(gone, 3000)
        self.at_hq(gone, "/merge", into=stays["account"], reason="a test")

        self.assertEqual((self.approve(proposal), self.at_hq(stays)["status"]), ({"why": "amount_differs"}, "active"))

    def test_late_value_opens_an_exception_and_a_second_closing_pays_it(self):
        member = self.card(3000)
        sale = self.order(member, "sales", amount=1000, pin=PIN)
        wait_until(lambda: self.chain.till(B, "POST", "/v1/cards/search", {"card_no": member["card_no"]})[2]
                   .get("accounts"))

        with self.offline(B):
            self.assertEqual(self.approve(self.propose(member, 2000))["amount"], 2000)
            self.order(member, "top-ups", B, paid=700, tender="cash")
        wait_until(lambda: self.late_values(member) == [700])
        (first,), = self.chain.sql(f"SELECT id FROM trib.exception WHERE account = '{as_uuid(member['account'])}'"
                                   " AND kind = 'value_after_closing'")
        self.approvers.run("lin", "exception", "propose", first, "close", *WHY)
        self.order(member, "refunds", of={"txn": sale["txn"]})
        wait_until(lambda: self.late_values(member) == [1700] and "amount" in self.at_hq(member, "/closing"))
        self.assertEqual(self.chain.sql(f"SELECT state FROM trib.proposal WHERE subject = '{first}'"
                                        " AND kind = 'exception'"), [["expired"]])  # it was about 700
        self.assertEqual(self.at_hq(member, "/member/forget", reason="a test")["error"]["code"], "value_without_card")

        with self.costing({A: 1000, B: 700, "HQ": -1700}):
            self.close(member, 1700)
        wait_until(lambda: self.late_values(member) == [])

    def test_goods_that_come_back_after_the_closing_turn_no_bonus_into_money(self):
        def sell(store):
            answer = self.order(member, "sales", store, amount=26400, pin=PIN)
            return isinstance(answer, dict) and answer

        member = self.card(50000)
        sales = {store: wait_until(lambda: sell(store)) for store in (A, B)}  # the value may be on its way
        self.close(member, 0)

        for store, fen in ((B, 23600), (A, 26400)):
            self.order(member, "refunds", store, of={"txn": sales[store]["txn"]})
            self.close(member, fen)

        self.assertEqual(self.left(member), ("closed", 0))

    def test_what_runs_ends_and_a_late_payment_goes_back(self):
        member = self.subscriber()
        self.call("POST", f"/v1/crm/calendars/{A}", CALENDAR)
        self.call("POST", f"/v1/crm/accounts/{member['account']}/bookings",
                  {"store": A, "service": "cut", "day": "2027-03-05", "time": "14:00"})
        number = self.start(member["visitor"], "9")

        self.close(member, 2420)
        self.pay(number)

        self.wait_payment(number, state="refunded", paid_out=900)
        wait_until(lambda: self.row(member, "state, due_at IS NULL") == ("ended", "t"))
        self.assertEqual(self.gateways.agreements[member["id"]]["state"], "terminated")
        self.assertEqual([a["state"] for a in self.call(
            "GET", f"/v1/crm/appointments?account={member['account']}")[1]["items"]], ["cancelled"])
        self.assertNotIn("Balance", member["visitor"].get("/account").text)
        self.assertEqual(self.call("POST", "/v1/crm/member-searches", {"phone": member["phone"]},
                                   token=self.crm_token())[1]["items"], [])

    def test_a_member_without_a_card_is_erased_only_after_finance_has_paid_the_closing(self):
        member = self.chain.till(A, "POST", "/v1/cards", {"pin": PIN, "member": {
            "name": "王小明", "phone": self.new_phone(), "consent": {"text": CONSENT["text"]}}})[2]
        self.till("/v1/top-ups", {"account": member["account"], "paid": 500, "tender": "cash"})
        self.chain.wait_booked()
        wait_until(lambda: self.at_hq(member, "/member")["member"])

        refusals = [self.at_hq(member, "/member/forget", reason="a test")]
        self.close(member, 500)
        refusals += [self.at_hq(member, "/member/forget", reason="a test")]
        (owed,), = self.chain.sql(f"SELECT id FROM trib.hq_payout WHERE account = '{as_uuid(member['account'])}'")
        self.approvers.run("lin", "refund", "pay-by-hand", owed, *WHY)

        self.assertEqual([refusal["error"]["code"] for refusal in refusals], ["value_without_card"] * 2)
        self.assertTrue(self.at_hq(member, "/member/forget", reason="a test")["forgotten"])

    def test_hq_pays_what_online_has_issued_and_the_gateway_then_pays_nothing(self):
        member = self.card()
        visitor = self.sign_in(member)
        numbers = [self.credited(visitor, "500"), self.credited(visitor, "1200", package="wash")]
        (txn,), = self.chain.sql(f"SELECT txn FROM crm.payment WHERE number = '{numbers[0]}'")

        with self.costing({"ONLINE": 170000, "HQ": -170000}):
            lot = self.at_hq(member)["packages"][0]["lot"]
            paid = [self.approvers.decide(self.chain.tribctl("store", "refund", txn, *WHY)["exception"], "refund"),
                    self.at_hq(member, f"/packages/{lot}/cancel", cause="customer", expected_amount=120000,
                               to="bank_card", reason="a test")]
        for number in numbers:
            self.refund(member, number)
            self.wait_payment(number, state="credited", reason="refund_exceeds_sale")

        self.assertEqual([outcome["amount"] for outcome in paid], [50000, 120000])
        self.assertEqual(([self.refunded(number) for number in numbers], self.left(member)), ([0, 0], ("active", 0)))

    def test_a_claim_with_the_merchants_cause_is_not_charged_the_spent_bonus(self):
        member = self.card()
        number = self.credited(self.sign_in(member), "500")
        (txn,), = self.chain.sql(f"SELECT txn FROM crm.payment WHERE number = '{number}'")
        self.chain.wait_at_rest()
        self.till("/v1/sales", {"card_no": member["card_no"], "pin": PIN, "amount": 11000})
        self.chain.wait_at_rest()

        claim = self.chain.tribctl("store", "refund", txn, "--cause", "merchant", *WHY)["exception"]

        self.assertEqual(self.approvers.decide(claim, "refund")["amount"], 40000)  # the customer's cause pays 39000
