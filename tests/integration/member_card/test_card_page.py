"""The member's page as the card: its code and pass, a forgotten PIN, a block, and the sign-in inside WeChat. A browser
without scripts uses the page, and a till tries what the page has shown."""

import re

import pytest

from harness import wait_until
from member_page import PIN, PageCase, Visitor
from message_case import as_uuid

NO_TAGS, WHY = "0" * 16, {"reason": "a test"}
WECHAT = {"User-Agent": "Mozilla/5.0 (iPhone) Mobile MicroMessenger/8.0"}


def code_on(page):
    found = re.search(r'data-code="(\d{64})"', page.html)
    return found and found[1]


@pytest.mark.slow
class CardPage(PageCase):
    @classmethod
    def prepare_crm(cls):
        cls.chain.restart_with(cls.chain.store("0101"), "online_wait_ms = 10000")
        return super().prepare_crm()

    def with_pass(self, member):
        visitor = self.sign_in(member)
        self.assertIn("No PIN until", visitor.post("/pass", pin=PIN).text)
        return visitor

    def sell(self, card_no, **more):
        """Returns "sold", or the error's code."""
        answer = self.chain.till("0101", "POST", "/v1/sales", {
            "order_no": f"S{next(self.numbers)}", "card_no": card_no, "amount": 100, **more})[2]
        return answer.get("error", {}).get("code", "sold")

    def status(self, member):
        return self.call("GET", f"/v1/accounts/{member['account']}")[1]["status"]

    def set_pin(self, member):
        status, answer = self.call("POST", "/v1/cards/pin", {"account": member["account"], "new_pin": "9153", **WHY})
        self.assertEqual(status, 200, answer)

    def add_card(self, member, end="7001"):
        card_no = f"6333{next(self.numbers):04d}{end}"
        status, answer = self.call("POST", "/v1/cards/link",
                                   {"account": member["account"], "new_card_no": card_no, **WHY})
        self.assertEqual(status, 200, answer)
        return card_no

    # The code and the pass

    def test_the_code_pays_only_between_turning_that_on_and_off(self):
        visitor = self.sign_in(self.card(paid=5000))

        before, wrong = visitor.get("/"), visitor.post("/pass", pin="0000")
        on, off = visitor.post("/pass", pin=PIN), visitor.post("/pass/off")

        self.assertIn("not your PIN", wrong.error)
        self.assertEqual([self.sell(code_on(page)) for page in (before, on, off)],
                         ["pin_required", "sold", "pin_required"])
        self.assertEqual(self.sell(code_on(off), pin=PIN), "sold")
        self.assertIn('viewBox="0 0 37 37"', on.html)

    def test_the_first_page_reloads_each_minute_ten_times(self):
        visitor, paths = self.with_pass(self.card()), ["/"]

        while (refresh := visitor.get(paths[-1]).refresh) and len(paths) < 20:
            paths.append(re.fullmatch("60; url=(.*)", refresh)[1])

        self.assertEqual(len(paths), 11)

    def test_five_wrong_pins_give_no_pass_for_a_day(self):
        visitor = self.sign_in(self.card())

        statuses = [visitor.post("/pass", pin=pin).status for pin in ["0000"] * 5 + [PIN]]

        self.assertEqual((statuses, visitor.cookies.get("pass")), ([400] * 5 + [429], None))

    def test_a_pass_is_of_no_use_to_another_member_or_after_a_new_pin(self):
        member = self.card()
        visitor, other = self.with_pass(member), self.sign_in(self.card())
        self.set_pin(member)
        self.set_time(13)
        again = self.prove_number(member["phone"])
        other.cookies["pass"] = again.cookies["pass"] = visitor.cookies["pass"]

        pages = other.get("/"), again.post("/proof", pin="9153")
        visitor.post("/sign-out")

        self.assertEqual([code_on(page)[-16:] for page in pages], [NO_TAGS] * 2)
        self.assertEqual([again.cookies["pass"], visitor.cookies["pass"]], ["", ""])

    def test_a_member_without_a_pin_is_sent_to_a_store(self):
        member = {"phone": self.new_phone(), "card_no": "62229990001"}
        row = {"card_no": member["card_no"], "member": {"phone": member["phone"]}}
        self.call("POST", "/v1/imports", {"rows": [row], **WHY})

        visitor = self.sign_in(member)

        self.assertIn("first set a PIN in a store", visitor.get("/").text)
        self.assertIn("You have no PIN yet", visitor.post("/pass", pin=PIN).text)

    def wait_for_codes(self, wait_ms, visitor):
        self.chain.restart_with(self.chain.crm(), f"member_code_wait_ms = {wait_ms}")
        wait_until(lambda: visitor.get("/").status == 200)

    def test_a_hanging_hq_leaves_a_code_that_needs_the_pin(self):
        visitor = self.with_pass(self.card())
        self.addCleanup(self.wait_for_codes, 60000, visitor)
        self.wait_for_codes(200, visitor)

        with self.chain.frozen(self.chain.hq()):
            page = visitor.get("/")

        self.assertEqual(code_on(page)[-16:], NO_TAGS)
        self.assertIn("For now, paying needs your PIN", page.text)
        wait_until(lambda: "No PIN until" in visitor.get("/").text)

    # A forgotten PIN

    def test_mc6_the_code_for_a_new_pin_needs_a_new_sms_each_time(self):
        member = self.card()
        visitor = self.with_pass(member)
        old = visitor.post("/forgot-pin/code", code=self.codes(member["phone"])[0])
        self.set_time(13)

        visitor.post("/forgot-pin")
        (sms,) = wait_until(lambda: self.codes(member["phone"])[1:])
        first, second = (visitor.post("/forgot-pin/code", code=sms) for _ in range(2))

        self.assertEqual((code_on(old), code_on(first)[:2], code_on(second)), (None, "98", None))

    def test_mc6_without_a_pass_the_page_offers_a_ticket(self):
        member = self.card()
        visitor = self.sign_in(member)

        page = visitor.post("/forgot-pin")
        visitor.post("/tickets", kind=page.values("kind")[0], text=page.values("text")[0])

        self.assertNotIn("/forgot-pin/code", page.html)
        self.assertEqual(self.requests(member), ["access"])

    # A lost card

    def test_a_block_stops_all_cards_and_phones_until_a_store_gives_a_new_card(self):
        member = self.card(paid=90000)
        account = {"account": member["account"]}
        cards = [member["card_no"], self.add_card(member, "7001"), self.add_card(member, member["card_no"][-4:])]
        lost = self.with_pass(member)
        self.set_time(13)
        visitor = self.prove_number(member["phone"])
        self.assertEqual((visitor.post("/block").status, self.status(member)), (400, "active"))

        page = visitor.post("/block", agreed="yes")
        self.chain.wait_at_rest()

        self.assertIn("Your card is blocked", page.text)
        self.assertEqual({self.sell(card, pin=PIN) for card in cards}, {"card_blocked"})
        self.assertIsNone(code_on(lost.get("/")))
        self.till("/v1/cards/replace", {**account, "card_last4": "7001", "new_card_no": "62228887002", "pin": PIN})
        self.assertEqual(self.sell("62228887002", pin=PIN), "sold")

    def blocked_without_a_card(self):
        """A poster's member with ¥1,500 blocks on the page, and signs in again. Returns the member and the visitor."""
        phone = self.new_phone()
        visitor = self.prove_number(phone)
        visitor.post("/register", name="林悦", pin=PIN, pin_again=PIN, store="0101")
        (found,) = wait_until(lambda: self.call("POST", "/v1/cards/search", {"phone": phone})[1]["items"])
        member = {"account": found["account"]}
        self.chain.wait_at_rest()
        self.till("/v1/top-ups", {**member, "paid": 150000, "tender": "cash"})
        visitor.post("/block", agreed="yes")
        self.chain.wait_at_rest()
        self.set_time(13)
        visitor = self.prove_number(phone)
        for page in (visitor.post("/proof", pin=PIN), visitor.get("/pass")):
            self.assertIn("Get a new card in a store, or ask our support", page.text)
            self.assertEqual((code_on(page), "renewal" in page.text), (None, False))
        return member, visitor

    def test_a_blocked_member_without_a_card_pays_again_once_support_ends_the_block(self):
        member, visitor = self.blocked_without_a_card()

        self.assertIn("/tickets?kind=access", visitor.get("/block").html)
        self.assertIn("blocked card", visitor.post("/tickets", kind="access", text="I have my phone again.").text)
        self.call("POST", "/v1/cards/unblock", {**member, **WHY})
        self.chain.wait_at_rest()

        page = visitor.post("/pass", pin=PIN)
        self.assertIn("No PIN until", page.text)
        self.assertEqual(self.sell(code_on(page), amount=150000, pin=PIN), "sold")

    def test_a_blocked_member_without_a_card_pays_again_with_a_new_card_from_a_store(self):
        member, _ = self.blocked_without_a_card()

        self.till("/v1/cards/replace", {**member, "card_last4": "NONE", "new_card_no": "62228887003", "pin": PIN})

        self.assertEqual(self.sell("62228887003", amount=150000, pin=PIN), "sold")

    def test_a_block_of_one_card_leaves_the_other(self):
        member = self.card(paid=1000)
        lost = self.add_card(member)

        self.sign_in(member).post("/block", card=lost[-4:], agreed="yes")
        self.chain.wait_at_rest()

        self.assertEqual([self.sell(card, pin=PIN) for card in (lost, member["card_no"])], ["card_blocked", "sold"])

    def test_trib_crm_blocks_no_card_beyond_its_quota(self):
        member = self.card()
        self.chain.set_quota("page_blocks", 0)
        self.addCleanup(self.chain.set_quota, "page_blocks", "default")

        page = self.sign_in(member).post("/block", agreed="yes")

        self.assertIn("Call or visit any store", page.error)
        self.assertEqual(self.status(member), "active")

    # WeChat

    def authorize(self, url, openid):
        """The path to which WeChat sends this user back."""
        path = url.removeprefix(self.providers.url).partition("#")[0]
        return Visitor(self.providers.url).get(f"{path}&user={openid}").headers["Location"].removeprefix(self.public)

    def linked(self):
        """A new member who has linked WeChat, with `openid`, and the `visitor` who did so."""
        member = self.card()
        visitor, openid = self.sign_in(member), f"oX{member['phone']}"
        visitor.headers.update(WECHAT)
        offer = re.search('href="([^"]*/authorize[^"]*)"', visitor.get("/").html)[1].replace("&#38;", "&")
        self.assertEqual(visitor.get(self.authorize(offer, openid)).status, 200)
        return {**member, "openid": openid, "visitor": visitor}

    def open_in_wechat(self, openid, path="/", **cookies):
        """Returns a new visitor, and the page at which they end."""
        visitor = Visitor(self.public, **WECHAT)
        visitor.cookies.update(cookies)
        page = visitor.get(self.authorize(visitor.get(path).headers["Location"], openid))
        self.assertEqual(page.status, 200, page.text)
        return visitor, page

    def signs_in(self, openid, **cookies):
        return code_on(self.open_in_wechat(openid, **cookies)[1]) is not None

    def pass_days(self, member, days):
        self.chain.sql(f"UPDATE crm.sign_in SET at = at - interval '{days} days'"
                       f" WHERE account = '{as_uuid(member['account'])}'")

    def test_mc9_wechat_opens_the_card_but_gives_no_pass(self):
        member = self.linked()
        own = code_on(member["visitor"].post("/pass", pin=PIN))

        _, page = self.open_in_wechat(member["openid"])

        self.assertEqual((code_on(page)[:41], code_on(page)[-16:]), (own[:41], NO_TAGS))
        self.assertNotIn("Link WeChat", page.text)
        self.assertRegex(self.chain.tribctl_status("member", "sign-ins", member["account"])[1], "wechat.*\n.*proof")

    def test_mc9_only_wechats_answer_about_a_real_user_in_this_browser_counts(self):
        openid = self.linked()["openid"]
        back = self.authorize(Visitor(self.public, **WECHAT).get("/").headers["Location"], openid)

        self.assertIsNone(code_on(Visitor(self.public, **WECHAT).get(back)))
        self.assertFalse(self.signs_in(openid.lower(), payer=openid))
        self.providers.snapshot_users.add(openid)
        self.assertFalse(self.signs_in(openid))

    def test_mc9_signing_out_unlinking_and_a_new_pin_or_card_end_the_link_and_its_sessions(self):
        self.linked()  # so that the chain still has a link
        for end in (lambda member: member["visitor"].post("/sign-out"), self.set_pin, self.add_card,
                    lambda member: member["visitor"].post("/remove", contact="wechat")):
            member = self.linked()
            visitor, before = self.open_in_wechat(member["openid"])

            end(member)

            self.assertEqual([bool(code_on(page)) for page in (before, visitor.get("/"))], [True, False])
            self.assertFalse(self.signs_in(member["openid"]))

    def test_mc9_only_a_session_by_sms_links_wechat_again(self):
        member = self.linked()
        visitor, _ = self.open_in_wechat(member["openid"])

        refused = visitor.get("/wechat")
        visitor.post("/sign-out")

        self.assertIn("signed in by WeChat", refused.error)
        for path in ("/", "/profile"):
            self.assertIn("Link WeChat", member["visitor"].get(path).text)

    def test_a_network_causes_only_so_many_calls_to_wechat(self):
        self.linked()
        visitor = Visitor(self.public, **WECHAT)
        state = re.search(r"state=\w+", visitor.get("/").headers["Location"])[0]

        def leaves_code_unused():
            self.providers.openids["again"] = "o-nobody"
            self.assertIn("Mobile number", visitor.get(f"/?code=again&{state}").text)
            return "again" in self.providers.openids

        self.assertFalse(leaves_code_unused())
        self.assertTrue(any(leaves_code_unused() for _ in range(500)))

    def test_mc9_a_link_lasts_180_days_from_its_last_use(self):
        member, results = self.linked(), []

        for days in (179, 179, 181):
            self.pass_days(member, days)
            results.append(self.signs_in(member["openid"]))

        self.assertEqual(results, [True, True, False])

    def test_case_18_after_100_days_of_wechat_an_sms_code_needs_a_proof(self):
        member = self.linked()
        for _ in range(2):
            self.pass_days(member, 50)
            visitor, _ = self.open_in_wechat(member["openid"])
            visitor.get("/me")
            self.assertIn("signed in by WeChat", visitor.post("/proof", card_last4=member["card_no"][-4:]).error)
        self.set_time(13)

        page = self.prove_number(member["phone"]).get("/")

        self.assertIn("Confirm that it is you", page.text)

    def test_a_posters_store_survives_the_way_through_wechat(self):
        self.linked()

        visitor, _ = self.open_in_wechat("o-unlinked", "/?store=0101")
        visitor.post("/code", code=self.ask_code(visitor, self.new_phone()))

        self.assertRegex(visitor.get("/register").html, 'value="0101" selected')
