"""A member cancels a package or a membership on the member's page (CR20), and trib-crm can do no more than that."""

import re

import pytest

from harness import http, wait_until, with_transit
from member_page import PIN, RULES, PageCase
from tier_rules import publish

PACKAGE, MEMBERSHIP = "洗车10次", "金卡年卡"


@pytest.mark.slow
class Cancellations(PageCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        publish(cls.chain, {**RULES, "tiers": [*RULES["tiers"], {"name": "vip"}],
                            "prices": [{"id": "gold-price", "tiers": ["gold"], "type": "percentage", "value": 10}]})

    def setUp(self):
        super().setUp()
        self.member = self.buy(self.card())
        self.visitor = self.sign_in(self.member)

    def offer(self, name):
        return self.visitor.get(self.visitor.get("/cancellations").link(name))

    def confirm(self, offer, visitor=None, **fields):
        return (visitor or self.visitor).post(
            "/cancel",
            **{**{name: offer.values(name)[0] for name in ("id", "amount", "offer")}, **fields})

    def account(self):
        self.chain.wait_booked()
        return with_transit(self.call("GET", f"/v1/accounts/{self.member['account']}")[1])

    def check_books(self):
        self.assertEqual(self.chain.tribctl_status("books", "check")[0], 0)

    def test_nothing_of_a_blocked_card_is_cancelled_even_with_its_pin(self):
        offers = [self.offer(PACKAGE), self.offer(MEMBERSHIP)]
        self.chain.tribctl("card", "block", self.member["account"], "--reason", "stolen")
        self.set_time(13)
        thief = self.prove_number(self.member["phone"])
        thief.post("/proof", pin=PIN)

        for offer in offers:
            self.assertIn("Your card is blocked", self.confirm(offer, thief).error)

        self.chain.wait_booked()
        self.assertRegex(thief.get("/").text + thief.get("/coupons").text, f"Balance ¥0 .*{PACKAGE}.*{MEMBERSHIP}")

    @pytest.mark.quick
    def test_a_package_is_cancelled_once_for_the_amount_shown(self):
        offer = self.offer(PACKAGE)

        results = [self.confirm(offer).text for _ in range(2)]

        self.assertRegex(offer.text, "Refund ¥220 Uses that you lose 9 .* list price of ¥30[.].* onto your card")
        for text in results:
            self.assertIn("¥220 has gone onto your card", text)
        self.assertEqual(self.account()["packages"], [])
        self.assertIn("Balance ¥220 ", self.visitor.get("/").text)
        self.assertRegex(self.visitor.get("/history").text, "Package cancelled .* Package bought")
        self.check_books()

    def test_both_sides_see_a_transfer_and_only_the_receiver_gets_a_refund(self):
        receiver, offers, had = self.card(), [self.offer(PACKAGE), self.offer(MEMBERSHIP)], self.account()

        for one in had["packages"] + had["memberships"]:
            self.chain.tribctl("card", "transfer", had["account"], one["txn"], "--into", receiver["account"],
                               "--reason", "a test")

        for offer in offers:  # ONLINE may know already that no day is left
            self.assertRegex(self.confirm(offer).error, "cannot be cancelled online|we have cancelled nothing")
        self.assertEqual(self.account()["principal"], 0)
        self.assertRegex(self.visitor.get("/history").text, f"Transferred · {MEMBERSHIP}.*Transferred · .*-9 uses")
        self.visitor = self.sign_in(receiver)
        self.assertRegex(self.visitor.get("/history").text, f"Received · {MEMBERSHIP}.*Received · .*[+]9 uses")
        self.assertRegex(self.visitor.get("/coupons").text, f"{PACKAGE}.*{MEMBERSHIP}")
        self.assertIn("This was transferred to you", self.offer(MEMBERSHIP).text)
        self.assertIn("¥220 has gone onto your card", self.confirm(self.offer(PACKAGE)).text)
        self.check_books()

    def test_a_membership_is_cancelled_once_for_the_amount_shown(self):
        before, offer = self.account(), self.offer(MEMBERSHIP)
        amount = int(offer.values("amount")[0])
        points = int(re.search(r"Points that you lose (\d+)", offer.text)[1])

        results = [self.confirm(offer).text for _ in range(2)]

        self.assertIn(amount, range(36300, 36401))  # one day has begun, or two if midnight has just passed
        self.assertIn("Tier that you lose gold", offer.text)
        for text in results:
            self.assertIn(f"¥{amount / 100:.2f}".removesuffix(".00") + " has gone onto your card", text)
        wait_until(lambda: (self.account()["principal"], self.account()["points"]) == (
            before["principal"] + amount, before["points"] - points))
        self.assertNotIn(MEMBERSHIP, self.visitor.get("/cancellations").text)
        self.check_books()

    def test_a_cancellation_explains_only_the_terms_that_apply(self):
        by_cash = self.offer(PACKAGE).text + self.offer(MEMBERSHIP).text
        member = self.card(70000)
        card = {"card_no": member["card_no"], "pin": PIN}
        self.till("/v1/top-ups", {**card, "package": "wash", "from_balance": 25000})
        self.till("/v1/sales", {**card, "membership": "gold-year"})
        self.chain.wait_booked()
        self.visitor = self.sign_in(member)

        by_balance = [self.offer(name).text for name in (PACKAGE, MEMBERSHIP)]

        self.assertNotRegex(by_cash + "".join(by_balance), "transferred")
        self.assertEqual(["your balance paid" in text for text in (by_cash, *by_balance)], [False, True, True])

    def shop(self, amount):
        """Pay in cash. Returns the discount."""
        cake = {"card_no": self.member["card_no"], "lines": [{"sku": "cake", "qty": 1000, "amount": amount}]}
        due = self.chain.till("0101", "POST", "/v1/quotes", cake)[2]["payable"]
        self.receipt = self.till("/v1/sales", {**cake, "tenders": [{"type": "cash", "amount": due}]})["txn"]
        self.chain.wait_booked()
        return amount - due

    def test_a_membership_s_refund_keeps_its_savings_and_its_prices_end_at_once(self):
        early, saved = self.offer(MEMBERSHIP), self.shop(300000)

        refused, offer = self.confirm(early), self.offer(MEMBERSHIP)
        result = self.confirm(offer)
        self.chain.wait_at_rest()

        self.assertIn("The refund has changed", refused.error)
        self.assertRegex(offer.text, "Refund ¥65 .* It has saved you ¥300 .* the benefits end at once")
        self.assertIn("¥65 has gone onto your card", result.text)
        self.assertEqual((saved, self.shop(300000)), (30000, 0))

    def test_a_membership_that_has_saved_its_price_is_cancelled_for_nothing(self):
        self.shop(400000)

        result = self.confirm(self.offer(MEMBERSHIP))

        self.assertIn("Nothing was left to refund", result.text)
        wait_until(lambda: self.account()["memberships"] == [])
        self.check_books()

    def test_each_return_of_goods_makes_its_discount_due_again(self):
        self.shop(300000)
        receipts = [self.shop(5000) and self.receipt for _ in range(2)]
        self.assertIn("¥55 has gone onto your card", self.confirm(self.offer(MEMBERSHIP)).text)
        before = self.account()["principal"]

        for receipt in receipts:
            self.till("/v1/refunds", {"of": {"txn": receipt}})
            self.chain.wait_at_rest()
            self.confirm(self.offer(MEMBERSHIP))

        self.assertEqual(self.account()["principal"] - before, 1000)

    def test_the_store_credit_is_the_sellers_debt_and_counts_for_its_cashier(self):
        def debt():
            self.chain.wait_booked()
            return int(self.chain.sql("SELECT coalesce(sum(net), 0) FROM book.settlement"
                                      " WHERE (debtor, creditor) = ('0101', 'ONLINE')")[0][0])
        self.chain.set_quota("loss_refunds", 1)
        txn = self.till("/v1/sales", {"card_no": self.member["card_no"], "membership": "gold-year", "operator": "77",
                                      "tenders": [{"type": "bank_card", "amount": 36500}]})["txn"]
        before = debt()

        self.confirm(self.visitor.get(f"/cancel?id={txn}"))

        self.assertEqual(debt(), before + 36500)
        wait_until(lambda: self.chain.sql(  # `seen` is what the store has issued by itself
            "SELECT sum(used - seen) FROM trib.quota_day JOIN trib.store USING (store)"
            " WHERE (code, quota) = ('0101', 'issued')") == [[str(before + 36500)]], 60)
        self.call("GET", "/v1/reports/loss-prevention")  # which starts the reports' worker
        hits = wait_until(lambda: self.chain.sql("SELECT store, amount FROM book.loss_hit WHERE operator = '77'"))
        self.assertEqual(hits, [["0101", "36500"]])

    def test_a_store_without_top_ups_makes_no_balance_through_the_page(self):
        def allow(word):
            self.chain.tribctl("store", "set", "0101", "--top-ups", word, "--reason", "a test")
            wait_until(lambda: (word == "yes") == (self.chain.till("0101", "POST", "/v1/top-up-quotes", {
                "card_no": self.member["card_no"], "paid": 100, "tender": "cash"})[0] == 200))
        offer = self.offer(MEMBERSHIP)
        self.addCleanup(allow, "yes")
        allow("no")

        for page in self.confirm(offer), self.offer(MEMBERSHIP):
            self.assertIn("cannot go onto your card", page.error)
            self.assertIn("/tickets", page.link("Is it our fault"))
        self.assertIn("Balance ¥0 ", self.visitor.get("/").text)

    def test_the_store_credit_must_fit_under_balance_max(self):
        offer = self.offer(MEMBERSHIP)
        self.till("/v1/top-ups", {"card_no": self.member["card_no"], "paid": 470000, "tender": "cash"})
        before = self.account()["principal"]

        page = self.confirm(offer)

        self.assertIn("cannot go onto your card", page.error)
        self.assertEqual(self.account()["principal"], before)

    def test_online_makes_no_store_credit_without_hq(self):
        def ask(path, **more):
            return http(f"{self.online['url']}/v1/{path}", "POST", self.online["online_token"],
                        {"of": {"txn": txn}, "to": "stored_value", **more}, None, 60)[0]
        txn = self.offer(MEMBERSHIP).values("id")[0]  # which brings the receipt to ONLINE

        with self.chain.offline(self.online):
            statuses = [ask("refund-quotes"), ask("refunds", order_no=f"X{next(self.numbers)}")]
        wait_until(lambda: ask("refund-quotes") == 200)

        self.assertEqual((statuses, self.account()["principal"]), ([503, 503], 0))

    def test_the_page_and_the_members_figures_have_a_paid_tier_below_a_given_one(self):
        path = f"/v1/accounts/{self.member['account']}/tier"

        self.call("POST", path, {"tier": "vip", "until": "2090-01-01", "reason": "a test"})

        self.assertRegex(self.visitor.get("/benefits").text, "vip Your tier .* Also gold")
        wait_until(lambda: self.chain.sql("SELECT other_tiers FROM crm.member WHERE tier = 'vip'") == [["{gold}"]])

    def test_a_period_that_has_not_begun_costs_no_tier(self):
        txn = self.till("/v1/sales", {"card_no": self.member["card_no"], "membership": "gold-year",
                                      "tenders": [{"type": "cash", "amount": 36500}]})["txn"]
        self.chain.wait_booked()

        offer = self.visitor.get(f"/cancel?id={txn}")

        self.assertIn("This period has not begun", offer.text)
        self.assertNotIn("Tier that you lose", offer.text)

    def test_cr20_a_changed_amount_cancels_nothing(self):
        offers = self.offer(PACKAGE), self.offer(MEMBERSHIP)
        self.till("/v1/sales", {"card_no": self.member["card_no"], "package": "wash", "uses": 1, "pin": PIN})
        self.till("/v1/refunds", {"of": {"txn": offers[1].values("id")[0]}, "amount": 100})
        self.chain.wait_booked()

        pages = [self.confirm(offer) for offer in offers]

        self.assertEqual([(page.status, "has changed" in page.error) for page in pages], [(409, True)] * 2)
        self.assertEqual(self.account()["packages"][0]["uses_left"], 8)
        self.assertIn("Balance ¥0 ", self.visitor.get("/").text)

    def test_another_member_s_item_or_another_amount_is_not_found(self):
        other = self.sign_in(self.card())

        for offer in self.offer(PACKAGE), self.offer(MEMBERSHIP):
            pages = [other.get(offer.path), self.confirm(offer, other), self.confirm(offer, amount=36500),
                     self.visitor.get("/cancel")]

            self.assertEqual([page.status for page in pages], [404] * 4)

    def test_a_refusal_says_that_a_store_is_offline_and_offers_a_ticket(self):
        offer, store = self.offer(PACKAGE), self.chain.store("0101")
        self.chain.kill(store)
        self.addCleanup(self.chain.wait_booked)
        self.addCleanup(self.chain.start, store)

        page = self.confirm(offer)

        self.assertEqual((page.status, "is offline" in page.error), (409, True))
        self.assertIn('"cancellation" selected', self.visitor.get(page.link("Is it our fault")).html)

    def test_cr1_the_daemon_pays_nothing_out_and_refunds_no_other_sale(self):
        lot, txn = (self.offer(name).values("id")[0] for name in (PACKAGE, MEMBERSHIP))
        sale = self.till("/v1/sales", {"card_no": self.member["card_no"], "amount": 500,
                                       "tenders": [{"type": "cash", "amount": 500}]})["txn"]
        self.chain.wait_booked()
        before, path = self.account(), f"/v1/crm/members/{self.member['account']}/packages/{lot}/cancel"

        def cancel(**terms):
            body = {"cause": "customer", "expected_amount": 22000, "reason": "x", **terms}
            return self.call("POST", path, body, self.crm_token())[1]["error"]

        def refund(of, **terms):
            body = {"order_no": f"X{next(self.numbers)}", "of": {"txn": of}, **terms}
            return http(f"{self.online['url']}/v1/refunds", "POST", self.online["online_token"], body, None, 60)[0]
        params = [cancel(**terms)["param"] for terms in ({"cause": "merchant"}, {"to": "cash"})]
        self.chain.set_quota("page_packages", 100)
        self.addCleanup(self.chain.set_quota, "page_packages", "none")
        beyond = cancel()["code"]
        statuses = [refund(txn), refund(txn, to="stored_value", amount=36500), refund(txn, to="stored_value", amount=1),
                    refund(sale, to="stored_value")]

        self.assertEqual((params, beyond), (["cause", "to"], "quota_exceeded"))
        self.assertEqual(statuses, [400, 400, 400, 404])
        self.assertEqual(self.account()["principal"], before["principal"])
