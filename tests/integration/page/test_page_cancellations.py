"""A member cancels a package or a membership on the member's page (CR20), and trib-crm can do no more than that."""

import re

import pytest

from harness import http, wait_until
from member_page import PIN, RULES, PageCase
from tier_rules import publish

PACKAGE, MEMBERSHIP = "洗车10次", "金卡年卡"


@pytest.mark.slow(seconds=2)
class Cancellations(PageCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        publish(cls.chain, RULES)

    def setUp(self):
        super().setUp()
        self.member = self.buy(self.card())
        self.visitor = self.sign_in(self.member)

    def offer(self, name):
        return self.visitor.get(self.visitor.get("/cancellations").link(name))

    def confirm(self, offer, visitor=None, **fields):
        return (visitor or self.visitor).post(
            "/cancel",
            **{"confirmed": "yes", **{name: offer.values(name)[0] for name in ("id", "amount", "offer")}, **fields})

    def account(self):
        self.chain.wait_booked()
        return self.call("GET", f"/v1/accounts/{self.member['account']}")[1]

    def check_books(self):
        self.assertEqual(self.chain.tribctl_status("books", "check")[0], 0)

    @pytest.mark.quick
    def test_a_package_is_cancelled_once_for_the_amount_shown(self):
        offer = self.offer(PACKAGE)

        unticked = self.confirm(offer, confirmed="")
        results = [self.confirm(offer).text for _ in range(2)]

        self.assertRegex(offer.text, "Refund ¥220.00 Uses that you lose 9 .* list price of ¥30.00.* onto your card")
        self.assertEqual(unticked.status, 400)
        for text in results:
            self.assertIn("¥220.00 has gone onto your card", text)
        self.assertEqual(self.account()["packages"], [])
        self.assertIn("Balance ¥220.00", self.visitor.get("/").text)
        self.assertRegex(self.visitor.get("/history").text, "Package cancelled .* Package bought")
        self.check_books()

    def test_a_membership_is_cancelled_once_for_the_amount_shown(self):
        before, offer = self.account(), self.offer(MEMBERSHIP)
        amount = int(offer.values("amount")[0])
        points = int(re.search(r"Points that you lose (\d+)", offer.text)[1])

        results = [self.confirm(offer).text for _ in range(2)]

        self.assertIn(amount, range(36300, 36401))  # one day has begun, or two if midnight has just passed
        self.assertIn("Tier that you lose gold", offer.text)
        for text in results:
            self.assertIn(f"¥{amount / 100:.2f} has gone onto your card", text)
        wait_until(lambda: (self.account()["principal"], self.account()["points"]) == (
            before["principal"] + amount, before["points"] - points))
        self.assertNotIn(MEMBERSHIP, self.visitor.get("/cancellations").text)
        self.check_books()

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
        self.assertIn("Balance ¥0.00", self.visitor.get("/").text)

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
