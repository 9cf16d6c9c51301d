"""MP7: WeChat may name a number that its user no longer has. `former` is such a user's web-view."""

import concurrent.futures
import contextlib
import http.client

import pytest

from harness import wait_until
from member_page import PIN
from shell_case import ShellCase

ASKS_FOR_PROOF = "Confirm that it is you"
ASKS_FOR_SMS = "first confirm the number"


@pytest.mark.slow
class FormerNumbers(ShellCase):
    def tap(self, phone, like=None):
        """A new web-view that has signed in with one tap: of a new WeChat user, or of the user of `like`."""
        visitor = self.web_view()
        if like:
            visitor.openid = like.openid
        self.give_number(visitor, phone)
        return visitor

    @staticmethod
    def register(visitor, pin=PIN):
        return visitor.post("/register", name="李静", pin=pin, pin_again=pin)

    def accounts(self, phone):
        answer = self.call("POST", "/v1/crm/member-searches", {"phone": phone}, self.crm_token())[1]
        return [item["account"] for item in answer["items"]]

    def start_crm(self):
        self.chain.start(self.chain.crm())
        self.wait_token()

    def confirm_by_sms(self, visitor, page, phone):
        """Press the page's button for an SMS, and enter the code. The number's last code is two minutes old."""
        self.chain.sql("UPDATE crm.code SET at = at - interval '2 minutes'")
        before = len(self.codes(phone))
        self.assertEqual(visitor.post("/sign-in", instead=page.values("instead")[0]).path, "/code")
        wait_until(lambda: len(self.codes(phone)) > before)
        return visitor.post("/code", code=self.codes(phone)[-1])

    @contextlib.contextmanager
    def without_relay(self):
        self.chain.kill(self.chain.relay(1))
        try:
            yield
        finally:
            self.chain.start(self.chain.relay(1))
            self.chain.wait_booked()

    @pytest.mark.quick
    def test_a_former_owner_does_not_enter_an_account_that_has_just_signed_in(self):
        member = self.card(12345)
        self.sign_in(member)
        self.in_shell(member)

        former = self.tap(member["phone"])

        for path in ("/", "/history", "/me"):
            self.assertIn(ASKS_FOR_PROOF, former.get(path).text, path)

    def test_the_same_wechat_user_needs_only_a_tap_for_90_days(self):
        member = self.card(12345)
        own = self.in_shell(member).visitor
        self.sign_in(member)

        soon = self.tap(member["phone"], like=own).get("/")
        self.chain.sql("UPDATE crm.sign_in SET at = at - interval '91 days'")
        late = self.tap(member["phone"], like=own).get("/")

        self.assertIn("Balance ¥123.45", soon.text)
        self.assertIn(ASKS_FOR_PROOF, late.text)

    def test_a_member_without_their_pin_still_has_the_90_days_of_an_sms(self):
        member = self.card(12345)
        self.sign_in(member)
        self.in_shell(member)
        visitor = self.tap(member["phone"])

        page = self.confirm_by_sms(visitor, visitor.get("/"), member["phone"])

        self.assertIn("Balance ¥123.45", page.text)

    def test_the_new_owner_does_not_land_in_the_former_owner_s_account(self):
        phone = self.new_phone()
        self.register(self.tap(phone))
        wait_until(lambda: self.accounts(phone))
        self.chain.wait_booked()

        pages = [visitor.get("/") for visitor in (self.prove_number(phone), self.tap(phone))]

        self.assertEqual([ASKS_FOR_PROOF in page.text for page in pages], [True, True])

    def test_a_former_owner_changes_nothing_for_the_member(self):
        member = self.card()
        former = self.tap(member["phone"])
        opt_outs = self.chain.sql("SELECT count(*) FROM crm.opt_out")

        pages = [former.get(path) for path in ("/not-mine", "/messages", "/renewal")]
        pages += [former.post("/not-mine"), former.post("/messages", off="service"), former.post("/renewal/cancel")]

        self.assertEqual([ASKS_FOR_SMS in page.text for page in pages], [True] * 6)
        self.assertEqual(self.chain.sql("SELECT count(*) FROM crm.opt_out"), opt_outs)
        self.assertIn(ASKS_FOR_PROOF, self.register(former).text)

    def test_an_account_of_their_own_does_not_let_a_former_owner_disown_another(self):
        own = self.card()
        former = self.in_shell(own).visitor
        self.card(phone=own["phone"])
        self.chain.wait_booked()

        self.assertIn(ASKS_FOR_SMS, former.post("/not-mine").text)
        self.assertNotIn(ASKS_FOR_SMS, former.get("/messages").text)

    def test_a_former_owner_does_not_end_the_new_owner_s_not_my_account(self):
        member = self.card()
        new_owner = self.prove_number(member["phone"])
        new_owner.post("/not-mine")

        self.in_shell(member)

        self.assertEqual(new_owner.get("/").path, "/register")

    def test_a_former_owner_has_three_guesses_in_90_days_and_leaves_the_member_two(self):
        member = self.card(12345)
        former = self.tap(member["phone"])

        statuses = [former.post("/proof", pin="730518").status for _ in range(5)]
        self.sign_in(member)
        self.chain.sql("UPDATE crm.sign_in SET at = at - interval '89 days'")
        soon = former.post("/proof", pin=PIN)
        self.chain.sql("UPDATE crm.sign_in SET at = at - interval '2 days'")

        self.assertEqual((statuses, ASKS_FOR_SMS in soon.text), ([400, 400, 400, 429, 429], True))
        self.assertIn("Balance ¥123.45", former.post("/proof", pin=PIN).text)

    def test_a_merge_does_not_open_the_member_s_account_to_a_former_owner(self):
        old = self.card()
        former = self.in_shell(old).visitor
        member = self.card(12345, phone=old["phone"])
        self.till("/v1/cards/merge", {"card_no": old["card_no"], "pin": PIN, "into_card_no": member["card_no"],
                                      "into_pin": PIN, "operator": "王"})
        self.chain.wait_booked()

        self.assertIn(ASKS_FOR_PROOF, self.tap(old["phone"], like=former).get("/").text)

    def test_wechat_users_who_register_a_number_at_once_open_one_account(self):
        phone = self.new_phone()
        visitors = [self.tap(phone) for _ in range(4)]

        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            list(pool.map(self.register, visitors))
        wait_until(lambda: self.accounts(phone))
        self.chain.wait_booked()

        self.assertEqual(len(self.accounts(phone)), 1)
        self.assertEqual(sum(ASKS_FOR_PROOF in visitor.get("/").text for visitor in visitors), 3)

    def test_the_new_owner_disowns_the_account_after_an_sms_and_joins(self):
        phone = self.card(12345)["phone"]
        visitor = self.tap(phone)

        self.confirm_by_sms(visitor, visitor.get("/not-mine"), phone)
        visitor.post("/not-mine")
        self.register(visitor)

        wait_until(lambda: "Balance ¥0 " in visitor.get("/").text)

    def test_an_account_that_hq_does_not_have_yet_is_neither_entered_nor_opened_again(self):
        phone = self.new_phone()
        with self.without_relay():
            self.register(self.prove_number(phone))

            page = self.register(self.tap(phone))

        self.assertIn("already been registered today", page.error)
        self.assertEqual(len(wait_until(lambda: self.accounts(phone))), 1)

    def test_the_same_name_does_not_take_over_a_registration_after_a_crash(self):
        phone = self.new_phone()
        own, former = self.prove_number(phone), self.tap(phone)
        with self.without_relay():
            self.chain.kill(self.chain.crm())
            with self.chain.fault("crm.page_after_opening:1"):
                self.start_crm()
            with self.assertRaises((OSError, http.client.HTTPException)):
                self.register(own)
            wait_until(lambda: self.chain.process("crm").pid is None, what="the crash")
            self.start_crm()

            refused = self.register(former, pin="730518")
            self.register(own)

        self.assertIn("already been registered today", refused.error)
        wait_until(lambda: self.accounts(phone))  # the member's record reaches HQ after the account
        wait_until(lambda: "Balance ¥0 " in own.get("/").text)
        self.assertIn(ASKS_FOR_PROOF, former.get("/").text)
