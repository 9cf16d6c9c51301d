"""Signing in to the member's page (CR16, CR17): codes, their limits, the second proof, sessions and forms.

The tests send the page's forms as a browser does, and read the codes from the test provider's inbox."""

import concurrent.futures
import datetime
import http.client
import os
import random
import re
import time
import urllib.parse

import pytest

from harness import wait_until
from member_page import PIN, PageCase, Visitor
from message_case import NOTE

# With 100000, the cap is the default of 20,000 codes a day.
FLOOD = int(os.environ.get("TRIB_PAGE_CODE_REQUESTS", "500"))


def other_than(code):
    return f"{(int(code) + 1) % 1000000:06d}"


@pytest.mark.slow
class SignIn(PageCase):
    @classmethod
    def prepare_crm(cls):
        return {**super().prepare_crm(), "codes_per_day": FLOOD // 5}

    def later(self, **delta):
        self.now += datetime.timedelta(**delta)
        self.chain.set_clock("crm", int(self.now.timestamp() - time.time()) + 1)

    @pytest.mark.quick
    def test_a_code_and_the_card_s_digits_show_the_account(self):
        member = self.card(12345)
        visitor = self.prove_number(member["phone"])

        page = visitor.post("/proof", card_last4=member["card_no"][-4:])

        self.assertIn("Balance ¥123.45", page.text)
        self.assertNotIn(member["card_no"], page.html)

    def test_cm17_a_number_s_new_owner_sees_no_name_balance_or_history(self):
        member = self.card(12345)

        visitor = self.prove_number(member["phone"])

        routes = self.routes()
        self.assertIn(("GET", "/history"), routes)
        for method, path in routes:
            if path not in ("/sign-in", "/sign-out", "/not-mine"):
                page = visitor.get(path) if method == "GET" else visitor.post(path)
                self.assertNotRegex(page.html, f"王|123\\.45|Top-up|{member['card_no'][-4:]}<|{member['account']}", path)
        self.assertIn("Confirm that it is you", visitor.get("/").text)

    @staticmethod
    def routes():
        with open(os.path.join(os.path.dirname(__file__), "../../../crm/io/page/routes.h"), encoding="utf-8") as f:
            return re.findall(r'X\("(GET|POST)", "([^"]+)", \w+, ACCESS_(?:NUMBER|ACCOUNT)', f.read())

    def test_the_pin_or_the_digits_choose_among_a_number_s_accounts(self):
        first = self.card(1100)
        second = self.card(2200, phone=first["phone"])
        self.chain.wait_booked()
        visitor = self.prove_number(first["phone"])

        pages = [visitor.post("/proof", card_last4=member["card_no"][-4:]) for member in (first, second, first)]
        by_pin = visitor.post("/proof", pin=PIN)

        self.assertEqual([re.search("Balance (¥\\S+)", page.text)[1] for page in (*pages, by_pin)],
                         ["¥11", "¥22", "¥11", "¥22"])

    def test_a_number_that_has_signed_in_needs_only_the_code_for_90_days(self):
        member = self.card()
        self.sign_in(member)
        self.later(minutes=2)

        soon = self.prove_number(member["phone"]).get("/")
        self.chain.sql("UPDATE crm.sign_in SET at = at - interval '91 days'")
        self.later(minutes=2)
        late = self.prove_number(member["phone"]).get("/")

        self.assertIn("My account", soon.text)
        self.assertIn("Confirm that it is you", late.text)

    def test_each_sign_in_is_kept_with_its_address_for_six_months_or_until_erasure(self):
        def listed():
            return self.call("GET", f"/v1/accounts/{member['account']}/member/sign-ins")[1]["items"]

        member = self.card()
        self.sign_in(member)
        self.later(minutes=2)
        self.prove_number(member["phone"]).get("/")

        table = self.chain.tribctl_status("member", "sign-ins", member["account"])[1]
        self.chain.sql(f"""UPDATE crm.sign_in_log
            SET at = now() - interval '1 day' * CASE method WHEN 'proof' THEN 186 ELSE 180 END
            WHERE account = trib.parse_account('{member['account']}')""")
        self.chain.sql("SELECT crm.prune_page()")
        later = listed()
        self.call("POST", f"/v1/accounts/{member['account']}/member/forget", {"reason": "a test"})

        self.assertEqual(re.findall(r"(\w+) +\d+\.\d+\.\d+\.\d+", table), ["code", "proof"])
        self.assertEqual([item["method"] for item in later], ["code"])
        wait_until(lambda: not listed())

    def test_failed_sign_ins_are_logged_until_the_tries_are_used_up(self):
        member, thief = self.card(), Visitor(self.public)
        visitor = self.prove_number(member["phone"])

        visitor.post("/proof", pin="000000")
        visitor.post("/proof", pin=PIN)
        self.later(minutes=2)
        code = self.ask_code(thief, member["phone"])
        for _ in range(7):  # each try waits for the row of the one before
            thief.post("/code", code=other_than(code))

        items = self.call("GET", f"/v1/accounts/{member['account']}/member/sign-ins")[1]["items"]
        self.assertEqual([item["method"] for item in items if item["address"]],
                         ["wrong_code"] * 5 + ["proof", "wrong_proof"])

    def test_five_wrong_proofs_lock_the_number_for_a_day_but_not_the_pin_at_the_tills(self):
        member = self.card(5000)
        visitor = self.prove_number(member["phone"])

        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            statuses = sorted(pool.map(lambda _: visitor.post("/proof", pin="000000").status, range(8)))
        locked = visitor.post("/proof", pin=PIN)
        self.till("/v1/sales", {"card_no": member["card_no"], "amount": 100, "pin": PIN})
        self.next_day(13)

        self.assertEqual((statuses, locked.status), ([400] * 5 + [429] * 3, 429))
        self.sign_in(member)

    @pytest.mark.quick
    def test_a_code_works_once_for_five_tries_and_five_minutes(self):
        phones = [self.new_phone() for _ in range(3)]
        used, tried, old = visitors = [Visitor(self.public) for _ in phones]
        codes = [self.ask_code(visitor, phone) for visitor, phone in zip(visitors, phones)]
        thief = Visitor(self.public)
        thief.cookies, thief.csrf = dict(used.cookies), used.csrf

        first, again = used.post("/code", code=codes[0]), thief.post("/code", code=codes[0])
        errors = [tried.post("/code", code=code).error for code in [other_than(codes[1])] * 5 + [codes[1]]]
        self.later(minutes=6)

        ended = "The code is no longer valid. Ask for a new one."
        self.assertEqual((first.error, again.error), (None, ended))
        self.assertEqual(errors, ["This is not the right code."] * 5 + [ended])
        self.assertEqual(old.post("/code", code=codes[2]).error, ended)
        self.assertIn("Sign in", thief.get("/").text)  # the cookie from before the code is no session

    def test_an_attacker_can_neither_use_nor_end_nor_replace_a_member_s_code(self):
        phone, own, attacker = self.card()["phone"], Visitor(self.public), Visitor(self.public)
        code = self.ask_code(own, phone)

        attacker.post("/sign-in", phone=phone)
        statuses = [attacker.post("/code", code=guess).status for guess in [code] + [other_than(code)] * 5]
        self.later(minutes=2)
        self.ask_code(attacker, phone)

        self.assertEqual(statuses, [400] * 6)
        self.assertIn("Confirm that it is you", own.post("/code", code=code).text)

    def test_a_code_works_if_only_the_response_to_a_second_request_arrives(self):
        phone, visitor = self.new_phone(), Visitor(self.public)
        visitor.get("/")
        before = dict(visitor.cookies), visitor.csrf
        code = self.ask_code(visitor, phone)
        visitor.cookies, visitor.csrf = before

        second = visitor.post("/sign-in", phone=phone)

        self.assertEqual((second.status, visitor.post("/code", code=code).error), (429, None))

    def test_one_network_gets_a_tenth_of_the_codes_for_non_members_and_its_members_still_get_theirs(self):
        share = FLOOD // 250
        for network in ("2001:db8:7:{:x}::1", "198.51.100.{}"):
            visitors = [Visitor(self.public, **{"X-Forwarded-For": network.format(n % 256)}) for n in range(share + 2)]
            phones = [self.new_phone() for _ in visitors]

            for visitor, phone in zip(visitors, phones):
                visitor.post("/sign-in", phone=phone)
            self.count_codes()

            self.assertEqual(sum(len(self.codes(phone)) for phone in phones), share)
            self.ask_code(visitors[0], self.card()["phone"])
            self.ask_code(Visitor(self.public), self.new_phone())

    def test_a_request_for_a_member_s_code_uses_no_quota(self):
        phone, uses = self.card()["phone"], "FROM trib.quota_use WHERE quota = 'page_members'"
        self.chain.sql(f"DELETE {uses}")  # card() has read the member

        self.ask_code(Visitor(self.public), phone)

        self.assertEqual(self.chain.sql(f"SELECT count(*) {uses}"), [["0"]])

    def test_a_number_gets_one_code_a_minute_five_an_hour_and_ten_a_day(self):
        phone, statuses = self.card()["phone"], []

        for minutes in [0, 0] + [2] * 5 + [70] + [2] * 4 + [70]:
            if minutes:  # setting the same time again could move the clock back behind the last code
                self.later(minutes=minutes)
            statuses.append(Visitor(self.public).post("/sign-in", phone=phone).status)

        self.assertEqual(statuses, [200, 429] + [200] * 4 + [429] + [200] * 5 + [429])
        wait_until(lambda: len(self.codes(phone)) == 10)

    def test_an_address_gets_30_codes_an_hour_and_only_the_proxy_can_name_it(self):
        class Direct(Visitor):
            def connect(self):
                self.headers["X-Forwarded-For"] = f"11.0.0.{random.randrange(256)}"
                return http.client.HTTPConnection(urllib.parse.urlsplit(self.url).netloc, timeout=60,
                                                  source_address=("127.0.0.9", 0))

        for visitor in Visitor(self.public), Direct(self.public):
            statuses = [visitor.post("/sign-in", phone=self.new_phone()).status for _ in range(31)]

            self.assertEqual(statuses, [200] * 30 + [429])

    def test_only_mainland_mobile_numbers_get_a_code(self):
        for phone in ("", "+14155550100", "02088886666", "1380000", "<script>", "1" * 300):
            page = Visitor(self.public).post("/sign-in", phone=phone)

            self.assertEqual((page.status, "<script>" in page.html), (400, False), phone)

    def test_a_flood_of_requests_leaves_members_their_codes_and_the_responses_look_alike(self):
        member, before = self.card(), len(self.providers.inbox)
        counted = self.count_codes()
        prng = random.Random(1)
        visitors = [Visitor(self.public) for _ in range(max(FLOOD // 100, 20))]
        each = FLOOD // len(visitors)
        phones = [f"15{n:09d}" for n in prng.sample(range(10 ** 9), FLOOD)]

        def ask(n):
            return [visitors[n].post("/sign-in", phone=phone).status for phone in phones[n * each:(n + 1) * each]]
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            statuses = [status for some in pool.map(ask, range(len(visitors))) for status in some]
        wait_until(lambda: self.count_codes() == counted + statuses.count(200), 600)
        sent = len(self.providers.inbox) - before
        answers = [self.answers(phone) for phone in (member["phone"], self.new_phone())]
        self.count_codes()
        self.later(minutes=2)

        print(f"{FLOOD} requests from {len(visitors)} addresses: {statuses.count(200)} accepted, {sent} SMS")
        self.assertEqual((statuses.count(200), sent), (len(visitors) * min(each, 30), FLOOD // 25))
        self.assertEqual(answers[0], answers[1])
        self.assertEqual(self.chain.sql("SELECT count(*) FROM crm.code WHERE secret = ''"),
                         [[str(statuses.count(200) - sent + 1)]])  # no guess matches a code that was not sent
        self.assertIn("crm_codes_capped", str(self.call("GET", "/v1/doctor")[1]))
        self.sign_in(member)

    def count_codes(self):
        """How many accepted requests have got their SMS, or will get none. Waits for those of earlier tests."""
        def counts():
            ended = sum(map(int, re.findall(r"^tributary_crm_codes_total\S+ (\d+)$", self.metrics(), re.M)))
            return ended, int(self.chain.sql("SELECT count(*) FROM crm.code")[0][0])
        wait_until(lambda: len(set(counts())) == 1, 600)
        return counts()[0]

    def answers(self, phone):
        """The responses to a request for a code and to a wrong code, without what differs for each visitor."""
        visitor = Visitor(self.public)
        pages = [visitor.post("/sign-in", follow=False, phone=phone), visitor.get("/code"),
                 visitor.post("/code", code="")]
        return [(page.status, page.headers.keys(), re.sub(r"[0-9a-f]{32}|\d+\*+\d+", "", page.html)) for page in pages]

    def test_a_form_needs_the_token_of_its_own_cookie_and_the_page_s_origin(self):
        member = self.card()
        visitor, other = self.sign_in(member), Visitor(self.public)
        cookie = other.get("/").headers["Set-Cookie"]

        statuses = [visitor.post("/profile", name="x", csrf=token).status for token in ("", other.csrf)]
        visitor.headers["Origin"] = "https://evil.example"
        statuses.append(visitor.post("/profile", name="x").status)
        del visitor.headers["Origin"]

        self.assertEqual(statuses, [403] * 3)
        self.assertIn("王小明", visitor.get("/profile").html)
        self.assertRegex(cookie, "HttpOnly; SameSite=Lax")

    def test_a_session_ends_at_sign_out_with_another_number_with_erasure_and_after_30_days(self):
        members = [self.card() for _ in range(4)]
        visitors = [self.sign_in(member) for member in members]
        cookies = dict(visitors[0].cookies)

        visitors[0].post("/sign-out")
        visitors[0].cookies = cookies
        self.edit(members[1], phone=self.new_phone())
        self.call("POST", f"/v1/accounts/{members[2]['account']}/member/forget", {"reason": "a test"})
        before = ["My account" in visitor.get("/").text for visitor in visitors]
        self.chain.sql("UPDATE crm.session SET ends_at = ends_at - interval '30 days'")

        self.assertEqual(before, [False, False, False, True])
        self.assertNotIn("My account", visitors[3].get("/").text)

    def test_the_databases_owner_cannot_give_a_session_another_account(self):
        own, other = self.card(), self.card()
        visitor = self.sign_in(own)
        self.sign_in(other)
        account, victim = (f"trib.parse_account('{member['account']}')" for member in (own, other))

        self.chain.sql("UPDATE crm.session SET (account, account_mac) = (SELECT account, account_mac FROM crm.session"
                       f" WHERE account = {victim}) WHERE account = {account}")

        self.assertNotIn(other["phone"], visitor.post("/download").html)
        self.assertIn(own["phone"], visitor.post("/download").html)

    def change_card(self, member, change, **fields):
        status, answer = self.call("POST", f"/v1/cards/{change}",
                                   {"account": member["account"], "reason": "a test", **fields})
        self.assertEqual(status, 200, answer)

    def test_a_block_a_new_card_and_a_new_pin_each_end_the_sessions_and_the_90_days(self):
        bystander = self.sign_in(self.card())
        for change, fields in {"block": {}, "replace": {"new_card_no": "770012349999"},
                               "pin": {"new_pin": "730158"}}.items():
            with self.subTest(change):
                member = self.card()
                thief = self.sign_in(member)

                self.change_card(member, change, **fields)
                self.later(minutes=2)
                own = self.prove_number(member["phone"])

                self.assertIn("Confirm that it is you", own.get("/").text)
                old = {"pin": PIN} if change == "pin" else {"card_last4": member["card_no"][-4:]}
                self.assertEqual(own.post("/proof", **old).status, 400)
                self.assertIn("My account", own.post("/proof", pin=fields.get("new_pin", PIN)).text)
                self.assertIn("Send me a code", thief.post("/download").text)
        self.assertIn("My account", bystander.get("/").text)

    def test_after_a_replacement_only_the_new_card_s_digits_are_a_proof(self):
        member = self.card()
        self.change_card(member, "link", new_card_no="770012347777")
        self.change_card(member, "replace", card_last4=member["card_no"][-4:], new_card_no="770012348888")
        visitor = self.prove_number(member["phone"])

        self.assertEqual(visitor.post("/proof", card_last4="7777").status, 400)
        self.assertIn("My account", visitor.post("/proof", card_last4="8888").text)

    def test_a_store_s_block_ends_a_session_for_good_and_a_later_proof_needs_no_new_code(self):
        member = self.card()
        own = self.prove_number(member["phone"])
        self.later(minutes=2)
        thief = self.sign_in(member)

        self.chain.till("0101", "POST", "/v1/cards/block", {"card_no": member["card_no"], "operator": "王"})
        wait_until(lambda: self.chain.sql("SELECT 1 FROM book.card_change"
                                          f" WHERE account = trib.parse_account('{member['account']}')"))
        self.change_card(member, "unblock")

        self.assertIn("My account", own.post("/proof", pin=PIN).text)
        self.assertIn("Send me a code", thief.get("/").text)

    def test_a_session_ends_with_a_merge_and_then_with_another_number(self):
        member, card_no = self.card(), f"6222{next(self.numbers):08d}"
        remaining = self.chain.till("0101", "POST", "/v1/cards", {"card_no": card_no})[2]["account"]
        first = self.sign_in(member)

        self.till("/v1/cards/merge", {"card_no": member["card_no"], "pin": PIN, "into_card_no": card_no,
                                      "operator": "王"})
        wait_until(lambda: "My account" not in first.get("/").text)
        self.later(minutes=2)
        second = self.prove_number(member["phone"])
        before = second.get("/").text
        self.call("POST", f"/v1/accounts/{remaining}/member", {"phone": self.new_phone(), "reason": "a test"})

        self.assertEqual(("My account" in before, "My account" in second.get("/").text), (True, False))

    def test_a_proof_in_an_old_session_does_not_begin_the_90_days_anew(self):
        member = self.card()
        visitor = self.sign_in(member)
        when = f"SELECT at FROM crm.sign_in WHERE account = trib.parse_account('{member['account']}')"
        before = self.chain.sql(when)

        self.later(days=1)
        page = visitor.post("/proof", pin=PIN)

        self.assertEqual(("My account" in page.text, self.chain.sql(when)), (True, before))

    def test_a_short_card_number_is_proved_by_its_last_digits_until_it_is_replaced(self):
        phone, why = self.new_phone(), {"reason": "a test"}
        self.call("POST", "/v1/imports", {**why, "rows": [{"card_no": card_no, "member": {"phone": phone}}
                                                          for card_no in ("80012345", "V88")]})

        def is_proof(digits):
            found = self.call("POST", "/v1/crm/member-searches", {"phone": phone, "card_last4": digits},
                              self.crm_token())[1]["items"]
            return any(item["is_proved"] for item in found)

        self.assertIn("My account", self.prove_number(phone).post("/proof", card_last4="2345").text)
        self.assertEqual([is_proof(digits) for digits in ("0088", "9945")], [True, False])
        self.call("POST", "/v1/cards/replace", {"card_no": "80012345", "new_card_no": "80019945", **why})
        self.assertEqual([is_proof(digits) for digits in ("2345", "9945")], [False, True])

    def test_one_button_sends_the_code_again_and_the_code_leads_a_stranger_to_the_form(self):
        visitor, phone = Visitor(self.public), self.new_phone()
        self.ask_code(visitor, phone)
        self.set_time(13)

        again = visitor.post("/sign-in", again="yes")
        wait_until(lambda: len(self.codes(phone)) == 2)
        form = visitor.post("/code", code=self.codes(phone)[-1])

        self.assertRegex(again.text, "sent a new code.*Send it again")
        self.assertEqual(form.path, "/register")
        self.assertNotRegex(form.html, "/renewal|/messages")
        self.assertEqual(Visitor(self.public).post("/sign-in", again="yes").status, 400)

    def test_a_member_without_card_and_pin_gets_the_stores_numbers_and_a_ticket(self):
        self.chain.tribctl("store", "set", "0101", "--phone", "0571-5550 0101", "--reason", "a test")
        member, anybody = self.card(), Visitor(self.public)
        visitor, stranger = self.prove_number(member["phone"]), self.prove_number(self.new_phone())

        pages = visitor.get(visitor.get("/").link("Forgot my PIN")), anybody.get(anybody.get("/").link("Cannot sign"))
        anybody.post("/sign-in", phone=member["phone"])
        anybody.post("/help")
        before = self.requests(member)
        sent = [who.post("/help") for who in (visitor, visitor, stranger)]

        self.assertEqual([("tel:057155500101" in page.html, "call me" in page.text) for page in pages],
                         [(True, True), (True, False)])
        self.assertEqual([(page.status, "will call" in page.text) for page in sent], [(200, True)] * 2 + [(404, False)])
        self.assertEqual((before, self.requests(member)), ([], ["access"]))

    def test_not_my_account_stops_its_messages_and_allows_a_registration(self):
        member = self.card(5000)
        visitor = self.prove_number(member["phone"])
        refused = visitor.post("/register", name="李静", pin=PIN, pin_again=PIN)

        page = visitor.post("/not-mine")
        visitor.post("/not-mine")
        visitor.post("/register", name="李静", pin=PIN, pin_again=PIN)

        self.assertIn("Confirm that it is you", refused.text)
        self.assertEqual(page.path, "/register")
        self.assertEqual(self.send([member], NOTE), [("skipped", "opted_out")])
        self.assertEqual(self.requests(member), ["not_my_account"])
        wait_until(lambda: "Balance ¥0 " in visitor.get("/").text)

    def test_while_hq_is_down_the_page_says_so_and_a_member_can_still_opt_out(self):
        visitor = self.sign_in(self.card())
        self.chain.kill(self.chain.hq())
        self.addCleanup(self.wait_active)
        self.addCleanup(self.chain.start, self.chain.hq())

        refused = Visitor(self.public).post("/sign-in", phone=self.new_phone())
        page = visitor.post("/messages", off="marketing")

        self.assertEqual(refused.status, 503)
        self.assertIn("not available now", refused.error)
        self.assertIn("Offers Off", page.text)

    def wait_active(self):
        self.chain.wait_booked()
        wait_until(lambda: "tributary_crm_active 1" in self.metrics())

    def test_neither_a_dump_nor_the_logs_have_a_number_or_a_code(self):
        member = self.card()
        self.sign_in(member).get("/profile")

        with open(self.chain.log("crm"), encoding="utf-8") as log:
            text = self.chain.dump() + log.read()

        self.assertNotIn(member["phone"], text)
        self.assertNotRegex(text, f"code.{{0,4}}{self.codes(member['phone'])[0]}")


@pytest.mark.slow
class Encrypted(PageCase):
    @classmethod
    def prepare_crm(cls):
        return {"public_url": cls.public.replace("http:", "https:"), "sign_in_template": "SMS_CODE",
                "trusted_proxies": "127.0.0.1"}

    def test_behind_a_proxy_with_tls_and_without_online_the_page_offers_no_registration(self):
        visitor = Visitor(self.public)

        first = visitor.get("/")
        page = visitor.post("/code", code=self.ask_code(visitor, self.new_phone()))

        self.assertRegex(first.headers["Set-Cookie"], "^__Host-member=.*; Secure$")
        self.assertIn("Strict-Transport-Security", first.headers)
        self.assertIn("You can become a member in any of our stores", page.text)
