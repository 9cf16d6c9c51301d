"""Shows that the welcome coupon (MC10) and the referral (MC11) give what the member's page promises, and no more.
Customers register on the page and buy at tills, on a chain whose clocks all move together."""

import datetime
import json
import pathlib
import re

import pytest

from console_case import open_browser
from harness import TOP, wait_until
from member_page import PIN, Visitor
from message_case import as_uuid
from page_browser import Phone
from renewal_case import RenewalCase
from tier_rules import publish

WHY = {"reason": "a test"}
EXAMPLES = pathlib.Path(TOP, "deploy/examples/crm/campaigns")
PROMISE = "Join for a ¥5 coupon"


def coupon(rule, least, value, **issue):
    return {"id": rule, "group": "coupon", "type": "fixed", "issue": {"days": 90, **issue},
            **({"steps": [{"min": least, "value": value}]} if least else {"value": value})}


def rules(welcome_from=3000):
    return {"name": "joiners", "account_types": [{"name": "default"}], "promotions": [
        coupon("welcome", welcome_from, 500), coupon("referral", 5000, 1000), coupon("bare", 0, 500),
        coupon("free", 500, 500), coupon("single", 3000, 500, per_member=1), coupon("few", 3000, 500, limit=9000)]}


def example(name, **changes):
    terms = {**json.loads((EXAMPLES / f"{name}.json").read_bytes()), **changes}
    return {field: value for field, value in terms.items() if value is not None}


@pytest.mark.slow
class Joiners(RenewalCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        publish(cls.chain, rules())
        for name in ("welcome", "referral"):
            cls.chain.tribctl("crm", "propose", str(EXAMPLES / f"{name}.json"), "--reason", "a test")
        wait_until(lambda: len(cls.chain.sql("SELECT 1 FROM crm.campaign")) == 2)

    def setUp(self):
        wait_until(self.is_promised)

    def is_promised(self):
        return PROMISE in Visitor(self.public).get("/").text

    def hq(self, path, **body):
        status, answer = self.call("POST" if body else "GET", f"/v1/{path}", body or None)
        self.assertLess(status, 300, answer)
        return answer

    def propose(self, name, **changes):
        proposal = self.hq("campaigns", campaign=example(name, **changes), **WHY)["id"]
        wait_until(lambda: self.chain.sql(f"SELECT 1 FROM crm.campaign WHERE proposal = {proposal}"))

    def prove_number(self, phone):
        self.chain.sql("DELETE FROM crm.code")  # or a second code would take a minute
        return super().prove_number(phone)

    @staticmethod
    def register(visitor, **fields):
        return visitor.post("/register", name="林悦", pin=PIN, pin_again=PIN, **fields)

    def join(self, phone=None, **fields):
        """Register without a consent to marketing."""
        phone = phone or self.new_phone()
        visitor = self.prove_number(phone)
        self.assertIsNone(self.register(visitor, **fields).error)
        (found,) = wait_until(lambda: self.hq("cards/search", phone=phone)["items"])
        return {"account": found["account"], "phone": phone, "visitor": visitor}

    @staticmethod
    def code_of(member):
        return re.search(r"\b\d{8}\b", member["visitor"].get("/referral").text)[0]

    def rewards(self, member, campaign="welcome"):
        return len(self.chain.sql(f"SELECT 1 FROM book.reward WHERE campaign = '{campaign}'"
                                  f" AND account = '{as_uuid(member['account'])}'"))

    def wait_welcomed(self):
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM crm.joiner WHERE welcome_due IS NOT NULL"
                                              " UNION SELECT 1 FROM crm.enrolment WHERE state = 'due'"))

    def sell(self, member, amount, paid=None, **more):
        return self.till("/v1/sales", {"account": member["account"], **more,
                                       "lines": [{"sku": "tea", "qty": 1000, "amount": amount}],
                                       "tenders": [{"type": "cash", "amount": paid or amount}]})

    def wait_searched(self):
        wait_until(lambda: self.hq("crm/campaigns/referral")["searched_on"] == str(self.now.date()))
        self.wait_welcomed()

    def pass_days(self, days):
        self.chain.wait_at_rest()
        self.begin_day(f"{self.now + datetime.timedelta(days):%m-%d}")
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM book.store_journals() WHERE is_late"
                                              " UNION SELECT 1 FROM crm.late_store"))
        self.wait_searched()

    def test_a_friend_scans_the_referral_page_and_the_form_has_the_code(self):
        member, friend, phone = self.join(), Visitor(self.public), self.new_phone()
        url = re.search('data-code="([^"]*)"', member["visitor"].get("/referral").html)[1]

        friend.get(url.removeprefix(self.public))
        form = friend.post("/code", code=self.ask_code(friend, phone))

        self.assertEqual(form.values("referral_code"), [self.code_of(member)])

    def test_the_posters_name_the_welcome_coupon(self):
        self.assertEqual(self.hq("crm/posters")["gift"]["zh"], "满 ¥30 减 ¥5 · 全部商品 · 全部门店")

    @pytest.mark.extended
    def test_the_referral_page_fits_a_phone_and_the_printed_poster_has_the_gift(self):
        phone, console = open_browser(self.chain, self.addCleanup, Phone), open_browser(self.chain, self.addCleanup)
        phone.begin(self.public, "zh")
        phone.driver.add_cookie({"name": "member", "value": self.join()["visitor"].cookies["member"]})

        phone.driver.get(f"{self.public}/referral")
        console.sign_in("author1")
        console.move("/posters?store=0101")
        console.see("¥5", ".poster")

        self.assertIn("请朋友扫码入会", phone.look("referral-code"))
        self.assertRegex(console.look_printed("poster-gift"), r"(?s)Join for a coupon.*¥5 off from ¥30")

    def test_the_welcome_coupon_pays_at_the_poster_s_store_while_that_is_offline(self):
        member = self.join(store="0101")
        self.wait_welcomed()
        self.chain.wait_at_rest()
        self.chain.kill(self.chain.relay(1))
        self.addCleanup(wait_until, lambda: all(map(self.chain.is_online, self.chain.stores())))
        self.addCleanup(self.chain.start, self.chain.relay(1))

        self.sell(member, 3000, 2500, coupons=["welcome"])

        self.assertFalse(self.chain.till("0101", "GET", f"/v1/accounts/{member['account']}")[2].get("coupons"))
        history = self.chain.till("0101", "GET", f"/v1/accounts/{member['account']}/activities")[2]["activities"]
        self.assertEqual([activity["kind"] for activity in history], ["sale"])  # the coupon is no money

    def test_a_store_s_card_gets_it_at_a_sign_in_within_30_days_and_an_import_never(self):
        new, absent, old = self.card(), self.card(), self.card()
        imported = {"card_no": "70001234", "phone": self.new_phone()}
        imported["account"] = self.hq("imports", **WHY, rows=[
            {"card_no": imported["card_no"], "member": {"phone": imported["phone"]}}])["items"][0]["account"]
        for member, days in ((new, 29), (old, 31)):
            self.chain.sql(f"UPDATE trib.account SET opened_at = opened_at - interval '{days} days'"
                           f" WHERE account = '{as_uuid(member['account'])}'")

        for member in (new, old, imported):
            self.sign_in(member)
        self.wait_welcomed()

        self.assertEqual([self.rewards(member) for member in (new, absent, old, imported)], [1, 0, 0, 0])

    def test_case_19_join_be_forgotten_and_join_gives_one_coupon(self):
        first, code = self.card(), self.code_of(self.join())
        self.sign_in(first)
        self.wait_welcomed()
        self.hq(f"accounts/{first['account']}/member/forget", **WHY)
        wait_until(lambda: self.chain.sql(f"SELECT 1 FROM crm.erasure WHERE account = '{as_uuid(first['account'])}'"))

        form = self.register(self.prove_number(first["phone"]), referral_code=code)
        second = self.join(first["phone"])
        self.wait_welcomed()

        self.assertIn("has joined before", form.error)
        self.assertNotIn(PROMISE, form.text)
        self.assertEqual([self.rewards(first), self.rewards(second)], [1, 0])

    def test_case_20_a_refund_on_day_6_or_a_merge_gives_no_reward_and_other_friends_do(self):
        self.propose("referral", per_member=2)
        refunded, merged, short, shared, popular, blocked = referrers = [self.join() for _ in range(6)]
        friends = [self.join(store="0101", referral_code=self.code_of(referrer))
                   for referrer in (refunded, merged, short, shared, shared, popular, popular, popular, blocked)]
        self.wait_welcomed()
        self.chain.wait_at_rest()
        sales = [self.sell(friend, 4999 if friend is friends[2] else 5000) for friend in friends]
        card = {"account": blocked["account"], **WHY,
                "card_id": self.hq(f"accounts/{blocked['account']}")["cards"][0]["card_id"]}

        def rewards_after(days):
            self.pass_days(days)
            return [self.rewards(referrer, "referral") for referrer in referrers]

        self.assertEqual(rewards_after(6), [0] * 6)
        self.till("/v1/refunds", {"of": {"txn": sales[0]["txn"]}})
        self.sell(friends[0], 5000)  # it must not hide the refund
        self.chain.sql("INSERT INTO crm.visit (account, day, store, orders, spend, taken_back)"  # this must not count
                       " SELECT account, day, 'ONLINE', 1, 2500, 0 FROM crm.visit"
                       f" WHERE account = '{as_uuid(friends[2]['account'])}'")
        self.hq(f"accounts/{friends[1]['account']}/merge", into=merged["account"], **WHY)
        self.hq(f"accounts/{friends[3]['account']}/merge", into=friends[4]["account"], **WHY)
        self.hq("cards/block", **card)
        self.assertEqual(rewards_after(1), [0, 0, 0, 1, 1, 0])
        self.hq("cards/unblock", **card)
        self.assertEqual(rewards_after(1), [0, 0, 0, 1, 2, 1])
        self.assertEqual(rewards_after(1), [0, 0, 0, 1, 2, 1])

        with self.subTest("a restore that has lost HQ's answers repeats no reward"):
            self.chain.sql("UPDATE crm.enrolment SET state = 'due', key = occurrence WHERE campaign = 'referral'")
            self.wait_welcomed()
            self.assertEqual([self.rewards(referrer, "referral") for referrer in referrers], [0, 0, 0, 1, 2, 1])

        self.assertIn("Friends referred 3 Coupons earned 2", popular["visitor"].get("/referral").text)
        self.assertEqual(["Bring a friend" in m["visitor"].get("/benefits").text for m in (popular, short)],
                         [False, True])
        self.assertEqual([self.hq(f"crm/accounts/{m['account']}")["referral_count"] for m in (popular, merged)], [3, 0])

    def test_referrals_of_the_last_day_are_rewarded_after_it_until_a_pause(self):
        self.addCleanup(self.propose, "referral")
        self.propose("referral", ends=str(self.now.date()))
        popular, late = self.join(), self.join()
        friends = [self.join(store="0101", referral_code=self.code_of(m)) for m in (popular, popular, late)]
        self.assertIn(f"must buy by {self.now.date()}", late["visitor"].get("/referral").text)
        self.wait_welcomed()
        self.chain.wait_at_rest()

        for friend, amount in zip(friends, (5000, 5000, 4999)):
            self.sell(friend, amount)
        self.pass_days(1)
        self.sell(friends[2], 5000)

        self.assertIn("no reward for referrals", late["visitor"].get("/referral").text)
        for days, expected in ((6, [1, 0]), (1, [2, 0])):
            self.pass_days(days)
            self.assertEqual([self.rewards(m, "referral") for m in (popular, late)], expected)
        self.hq("campaigns/referral/pause", **WHY)
        answer = self.call("POST", "/v1/campaigns/referral/rewards", {"accounts": [late["account"]]}, self.crm_token())
        self.assertEqual(answer[1]["error"]["code"], "campaign_not_running")

    def test_an_own_or_unknown_referral_code_opens_no_account(self):
        member = self.join()
        own = self.code_of(member)
        self.edit(member, phone=self.new_phone())
        same, other = self.prove_number(member["phone"]), self.prove_number(self.new_phone())

        self.assertIn("your own", self.register(same, referral_code=own).error)
        for code in ("00000000", "'<b>", "9" * 99):
            self.assertIn("no such", self.register(other, referral_code=code).error)

        self.assertEqual((same.get("/register").path, other.get("/register").values("referral_code")),
                         ("/register", [""]))

    def test_who_has_a_card_already_is_not_referred(self):
        referrer, member = self.join(), self.card()
        visitor = self.prove_number(member["phone"])

        self.register(visitor, referral_code=self.code_of(referrer))
        self.assertIn("My account", visitor.post("/proof", pin=PIN).text)

        self.assertIn("Friends referred 0", referrer["visitor"].get("/referral").text)

    def test_the_promise_stays_after_a_mistyped_number(self):
        page = Visitor(self.public).post("/sign-in", phone="1381234")

        self.assertEqual((page.status, page.values("phone"), PROMISE in page.text), (400, ["1381234"], True))

    def test_the_promise_ends_with_the_limit(self):
        self.wait_welcomed()
        self.addCleanup(self.propose, "welcome")
        self.propose("welcome", limit=len(self.chain.sql("SELECT 1 FROM book.reward WHERE campaign = 'welcome'")) + 1)

        last = self.join()
        wait_until(lambda: not self.is_promised())
        late = self.join()
        self.wait_welcomed()

        self.assertEqual([self.rewards(last), self.rewards(late)], [1, 0])

    def test_nothing_is_promised_or_given_once_the_coupon_has_lost_its_threshold(self):
        self.addCleanup(publish, self.chain, rules())

        publish(self.chain, rules(welcome_from=0))

        wait_until(lambda: self.chain.tribctl("crm", "campaign", "welcome")["reason"] == "lacks_coupon")
        wait_until(lambda: not self.is_promised())
        answer = self.call("POST", "/v1/campaigns/welcome/rewards", {"accounts": [self.card()["account"]]},
                           self.crm_token())[1]
        self.assertEqual(answer["error"]["code"], "coupon_needs_threshold")

    def test_each_bad_campaign_has_its_own_error(self):
        for name, changes, expected in (
                ("welcome", {"reward": {"coupon": "bare"}}, "coupon_needs_threshold"),
                ("referral", {"reward": {"coupon": "free"}}, "coupon_needs_threshold"),
                ("referral", {"reward": {"coupon": "single"}}, "coupon_too_limited"),
                ("welcome", {"reward": {"coupon": "few"}}, "coupon_too_limited"),
                ("welcome", {"reward": {"coupon": "none"}}, "unknown_rule"),
                ("welcome", {"reward": {"bonus": 500}}, "campaign.reward"),
                ("welcome", {"control_percent": 10}, "campaign.control_percent"),
                ("welcome", {"repeat_days": 1}, "campaign.repeat_days"),
                ("welcome", {"per_member": 1}, "campaign.per_member"),
                ("referral", {"min_amount": None}, "campaign.min_amount")):
            with self.subTest(changes):
                error = self.call("POST", "/v1/campaigns", {"campaign": example(name, **changes), **WHY})[1]["error"]
                self.assertEqual(error.get("param") or error["code"], expected)
