"""What a member sees and changes on the member's page: account, history, registration, profile and privacy."""

import concurrent.futures
import datetime
import json
import pathlib
import re
import urllib.request

import pytest

from harness import wait_until
from member_page import PIN, RULES, PageCase
from message_case import NOTE, OFFER, as_uuid
from tier_rules import publish

CHILD = f"{datetime.date.today().year - 8}-01-01"


@pytest.mark.slow
class Account(PageCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        publish(cls.chain, RULES)

    def record(self, member):
        return self.call("GET", f"/v1/crm/members/{member['account']}", token=self.crm_token())[1]["member"]

    def register(self, **fields):
        """Returns (visitor, member) of a new number."""
        phone = self.new_phone()
        visitor = self.prove_number(phone)
        visitor.post("/register", **{"name": "李静", "pin": PIN, "pin_again": PIN, **fields})
        wait_until(lambda: self.accounts(phone))
        return visitor, {"phone": phone, "account": self.accounts(phone)[0]}

    def accounts(self, phone):
        answer = self.call("POST", "/v1/crm/member-searches", {"phone": phone}, self.crm_token())[1]
        return [item["account"] for item in answer["items"]]

    def test_pages_that_are_read_together_each_get_their_own_balance_or_error(self):
        members = [self.card(100 * yuan) for yuan in (11, 12, 13, 14)]
        visitors = [self.sign_in(member) for member in members]
        self.chain.sql(f"""
            ALTER FUNCTION crm.first_page RENAME TO true_first_page;
            CREATE FUNCTION crm.first_page(a uuid, at timestamptz) RETURNS jsonb LANGUAGE plpgsql AS $$ BEGIN
                PERFORM pg_sleep(0.01); -- so that the others queue up
                IF a = '{as_uuid(members[1]["account"])}' THEN
                    RAISE 'a test';
                ELSIF a = '{as_uuid(members[2]["account"])}' AND current_setting('lock_timeout') = '20ms' THEN
                    RAISE lock_not_available;
                END IF;
                RETURN crm.true_first_page(a, at);
            END $$""")
        self.addCleanup(self.chain.sql,
                        "DROP FUNCTION crm.first_page; ALTER FUNCTION crm.true_first_page RENAME TO first_page")

        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            pages = list(pool.map(lambda visitor: visitor.get("/"), visitors * 8))

        self.assertEqual([(page.status, *re.findall(r"Balance ¥(\d+)", page.text)) for page in pages],
                         [(200, "11"), (503,), (200, "13"), (200, "14")] * 8)

    @pytest.mark.quick
    def test_the_account_shows_all_that_the_member_owns(self):
        member = self.buy(self.card(10000))
        self.call("POST", "/v1/coupons", {"rule": "ten", "reason": "a test",
                                          "items": [{"account": member["account"], "key": member["phone"]}]})
        self.chain.wait_booked()

        visitor, day = self.sign_in(member), r"\d{4}-\d\d-\d\d"
        text = " ".join(visitor.get(path).text for path in ("/history", "/benefits", "/coupons"))

        for expected in ("balance ¥110 Paid in ¥100 · Bonus ¥10 ", "gold Your tier",
                         f"that expire Valid until {day} ¥10 ",
                         f"¥10 from ¥50 Coupon All articles · All stores Valid until {day}",
                         f"Packages 洗车10次 9 left Valid until {day}", f"Memberships 金卡年卡 {day} to {day}"):
            self.assertRegex(text, expected)

    def test_a_package_after_its_last_day_is_still_listed(self):
        member = self.buy(self.card())
        self.chain.wait_booked()
        age = ("UPDATE trib.lot_terms SET last_day = last_day + {}"
               f" WHERE account = trib.parse_account('{member['account']}')")
        self.chain.sql(age.format(-4000))
        self.addCleanup(self.chain.sql, age.format(4000))

        visitor = self.sign_in(member)

        self.assertRegex(visitor.get("/coupons").text, "洗车10次 9 left Past its last day")
        self.assertNotIn("Uses left", visitor.get("/").text)

    def test_what_is_not_set_up_is_hidden(self):
        visitor = self.sign_in(self.buy(self.card()))

        pages = [visitor.get("/"), visitor.get("/me"), self.prove_number(self.new_phone()).get("/")]

        for page in pages:
            self.assertNotRegex(page.html, "/renewal|/appointments|/top-up")
        self.assertNotRegex(visitor.get("/renewal").html, "Buy a membership|role=status")

    def test_the_card_has_the_member_s_own_present_name(self):
        visitor, other = self.sign_in(self.card()), self.sign_in(self.card(name="赵敏"))
        before = visitor.get("/").text

        visitor.post("/profile", name="王大明", follow=False)
        other.cookies["name"] = visitor.cookies["name"]

        self.assertIn("王小明", before)
        self.assertIn("王大明", visitor.get("/").text)
        self.assertIn("赵敏", other.get("/").text)

    def test_the_account_names_an_offline_store_that_holds_value(self):
        member = self.card(5000)
        visitor, store = self.sign_in(member), self.chain.store("0101")
        online = visitor.get("/").text
        self.chain.kill(store)
        self.addCleanup(self.chain.wait_booked)
        self.addCleanup(self.chain.start, store)

        def read():
            self.chain.sql("UPDATE trib.reported_status"
                           " SET is_reporting = false, last_seen = now() - interval '1 minute'")
            return visitor.get("/").text

        self.assertNotIn("offline", online)
        wait_until(lambda: re.search("A store is offline .* ¥50 ", read()))

    def test_the_history_has_pages_local_times_and_running_balances(self):
        member = self.card(5000)
        for _ in range(30):
            self.till("/v1/sales", {"card_no": member["card_no"], "amount": 100, "pin": PIN})
        self.chain.wait_booked()
        visitor = self.sign_in(member)

        first = visitor.get("/history")
        second = visitor.get(first.link("Earlier"))

        opened = self.chain.sql("SELECT to_char(opened_at AT TIME ZONE 'Asia/Shanghai', 'MM-DD HH24:MI')"
                                f" FROM trib.account WHERE account = trib.parse_account('{member['account']}')")[0][0]
        self.assertEqual(re.findall(r"Balance ¥(\d+)", first.text + second.text), [str(n) for n in range(20, 51)])
        self.assertIn(f"Account opened {opened}", second.text)
        self.assertEqual(visitor.get("/history?cursor=%27%26limit=1").text, first.text)

    def test_a_registration_that_is_sent_many_times_opens_one_account(self):
        phone = self.new_phone()
        visitor = self.prove_number(phone)

        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            pages = list(pool.map(lambda _: visitor.post("/register", name="李静", pin=PIN, pin_again=PIN), range(4)))
        wait_until(lambda: self.accounts(phone))
        self.chain.wait_booked()

        self.assertEqual([page.status for page in pages], [200] * 4)
        (account,) = self.accounts(phone)
        self.till("/v1/top-ups", {"account": account, "paid": 5000, "tender": "cash"})
        self.till("/v1/sales", {"account": account, "amount": 1200, "pin": PIN})
        wait_until(lambda: "Balance ¥38 " in visitor.get("/").text)

    def test_consent_is_an_unticked_checkbox_and_is_stored_with_its_text(self):
        form = self.prove_number(self.new_phone()).get("/register")

        without, given = self.register()[1], self.register(consent="yes")[1]

        self.assertRegex(form.html, "<input type=checkbox name=consent value=yes >")
        self.assertNotIn("consent", self.record(without))
        self.assertIn(self.record(given)["consent"]["text"], form.text)

    def edit(self, member, **fields):
        """Returns the field that HQ refuses, or None."""
        answer = self.call("POST", f"/v1/accounts/{member['account']}/member", {**fields, "reason": "a test"})[1]
        return answer.get("error", {}).get("param")

    @pytest.mark.quick
    def test_a_child_joins_only_in_a_store_with_a_guardian_and_without_offers(self):
        phone = self.new_phone()

        def join(**more):
            member = {"name": "小明", "phone": phone, "birthday": CHILD, **more}
            return self.chain.till("0101", "POST", "/v1/cards", {"member": member, "pin": PIN})[2]

        page = self.prove_number(phone).post("/register", name="小明", birthday=CHILD, pin=PIN, pin_again=PIN)
        refused = [join(), join(guardian=" "), join(guardian="王芳", consent={"text": "Offers"})]
        child = join(guardian="王芳")

        self.assertEqual((page.status, "guardian" in page.error), (400, True))
        self.assertEqual([answer["error"]["param"] for answer in refused],
                         ["member.guardian", "member.guardian", "member.consent"])
        self.assertEqual(wait_until(lambda: self.accounts(phone)), [child["account"]])
        self.assertEqual(self.record(child)["guardian"], "王芳")

    def test_no_later_edit_leaves_a_child_with_a_consent_or_without_a_guardian(self):
        visitor, member = self.register(consent="yes")

        self.assertIn("guardian", visitor.post("/profile", name="小明", birthday=CHILD).error)
        self.assertIsNone(self.record(member)["consent"])
        self.assertIsNone(self.edit(member, consent={"text": "Offers"}))
        self.assertEqual([self.edit(member, birthday=CHILD), self.edit(member, birthday=CHILD, guardian="王芳"),
                          self.edit(member, consent={"text": "Offers"}), self.edit(member, clear=["guardian"])],
                         ["guardian", None, "consent", "guardian"])
        self.assertIn("under 14", visitor.post("/messages", on="marketing", consent="yes").error)
        self.assertIn("guardian must agree", visitor.post("/privacy-notice", notice="1").error)
        self.assertEqual([visitor.post("/profile", name="小明", birthday=day).status
                          for day in ("", "1990-01-01", CHILD)], [400, 400, 200])
        self.assertIsNone(self.edit(member, clear=["birthday"]))
        self.assertNotIn("consent", self.record(member))

    def test_a_consent_counts_from_the_14th_birthday(self):
        member = self.card()

        refused = [self.edit(member, birthday="2000-02-29", consent={"text": "Offers", "given_on": day})
                   for day in ("2014-02-28", "2014-03-01")]

        self.assertEqual(refused, ["consent", None])

    def test_an_imported_child_has_no_consent_and_lacks_a_guardian(self):
        phone = self.new_phone()
        member = {"phone": phone, "birthday": CHILD, "consent": {"text": "Offers"}}

        status, answer = self.call("POST", "/v1/imports", {"reason": "a test", "rows": [
            {"card_no": "77" + phone, "store": "0101", "principal": 100, "member": member}]})

        self.assertEqual(status, 200, answer)
        shown = self.chain.tribctl("member", "show", self.accounts(phone)[0])
        self.assertEqual((shown["needs_guardian"], "consent" in shown["member"]), (True, False))

    def test_a_new_privacy_notice_reaches_page_and_stores_and_records_name_the_version_seen(self):
        visitor, early = self.register(notice="1")
        late, shipped = self.prove_number(self.new_phone()), visitor.get("/privacy-notice")
        file = pathlib.Path(self.chain.dir, "notice.txt")
        file.write_text("# <b>Ours\n" + "字" * 7900, "utf-8")

        for _ in range(2):
            self.chain.tribctl("member", "set-notice", "--zh-file", file, "--en-file", file, "--reason", "a test")
        stale = late.post("/register", name="李静", pin=PIN, pin_again=PIN, notice="1")

        self.assertIn("Children under 14", shipped.text)
        self.assertIn("Children under 14", self.chain.tribctl("member", "notice", "--number", "1")["en"])
        self.assertIn("<b>Ours 字", late.get("/privacy-notice").text)
        self.assertEqual((stale.status, stale.values("notice")), (409, ["2"]))
        self.assertEqual([self.record(m)["notice_version"] for m in (early, self.register(notice="2")[1])], [1, 2])
        self.assertIn("accepted version 2", visitor.post("/privacy-notice", notice="2").text)
        self.assertEqual(self.edit(early, notice_version=3), "notice_version")
        self.assertEqual(self.call("GET", "/v1/privacy-notice?version=3")[0], 404)
        self.chain.add_store("0177", 1)
        for store in ("0101", "0177"):
            wait_until(lambda s=store: self.chain.till(s, "GET", "/v1/privacy-notice")[2]["version"] == 2)

    def test_a_mistake_in_the_registration_keeps_the_name_and_opens_nothing(self):
        phone = self.new_phone()
        visitor = self.prove_number(phone)

        for wrong in ({"pin": "12"}, {"pin_again": "1234"}, {"pin": "123456", "pin_again": "123456"},
                      {"birthday": "1990-02-30"}, {"birthday": "2999-01-01"}):
            page = visitor.post("/register", **{"name": "李静", "pin": PIN, "pin_again": PIN, **wrong})

            self.assertEqual((page.status, page.values("name")), (400, ["李静"]), wrong)
            self.assertNotIn("checked", page.html)
            self.assertEqual(page.link("中文"), "/register?lang=zh")
        self.assertIn("in the future", visitor.post("/register", name="李静", birthday="2099-01-01").error)
        self.assertIn("value=yes checked", visitor.post("/register", name="李静", pin=PIN, consent="yes").html)
        for name in ("", "字" * 22, "a\x1bb"):
            self.assertEqual(visitor.post("/register", name=name, pin=PIN, pin_again=PIN).status, 400)
        self.assertEqual(self.accounts(phone), [])

    def test_while_online_is_down_a_registration_says_so(self):
        visitor = self.prove_number(self.new_phone())
        self.chain.kill(self.online)
        self.addCleanup(self.chain.wait_booked)
        self.addCleanup(self.chain.start, self.online)

        page = visitor.post("/register", name="李静", pin=PIN, pin_again=PIN)

        self.assertEqual((page.status, "not available now" in page.error), (503, True))

    @pytest.mark.quick
    def test_a_member_edits_the_name_and_once_a_year_the_birthday(self):
        member, name = self.card(), "\"><script>alert(1)</script>"
        visitor = self.sign_in(member)

        saved = visitor.post("/profile", name=name, birthday="1990-02-28")
        visitor.post("/profile", name=name, birthday="")
        refused = visitor.post("/profile", name=name, birthday="1990-03-01")
        visitor.post("/profile", name=name, birthday="1990-02-28", phone="13900000000")

        self.assertEqual((saved.values("name"), "<script>" in saved.html, refused.status), ([name], False, 400))
        self.assertEqual([self.record(member)[field] for field in ("name", "birthday")], [name, "1990-02-28"])
        self.assertEqual(self.accounts(member["phone"]), [member["account"]])

    def test_a_mail_address_counts_after_its_code_and_only_for_the_account_that_asked(self):
        member = self.card()
        visitor, other, address = self.sign_in(member), self.sign_in(self.card()), f"{member['phone']}@example.com"

        visitor.post("/mail", email=address)
        wait_until(lambda: self.providers.received(address))
        code = re.search(r"\d{6}", self.providers.received(address)[0]["text"])[0]
        before, stolen = self.record(member), other.post("/mail-code", email=address, code=code)
        visitor.post("/mail-code", email=address, code=code)

        self.assertEqual((before.get("email"), stolen.status), (None, 400))
        self.assertEqual(self.record(member)["email"], address)
        self.assertNotIn(address, visitor.post("/remove", contact="email").text)
        self.assertEqual(visitor.post("/mail", email="a@b.cn\r\nBcc: c@d.cn").status, 400)

    def test_wechat_is_linked_only_in_the_session_that_began_it(self):
        member = self.card()
        visitor, victim = self.sign_in(member), self.sign_in(self.card())

        class Stopping(urllib.request.HTTPRedirectHandler):
            def http_error_302(self, _request, response, *_rest):
                return response
        with urllib.request.build_opener(Stopping).open(visitor.get("/profile").link("Link WeChat")) as response:
            back = response.headers["Location"].removeprefix(self.public)
        statuses = [victim.get(back).status, visitor.get(back).status, visitor.get(back).status]

        self.assertEqual(statuses, [400, 200, 400])
        self.assertEqual(self.send([member], NOTE, channels=["wechat"]), [("sent", None)])

    def test_a_code_switches_messages_off_and_only_a_full_sign_in_on_again(self):
        member = self.card()
        visitor = self.prove_number(member["phone"])

        visitor.post("/messages", off="marketing")
        visitor.post("/messages", on="marketing", consent="yes")
        visitor.post("/proof", pin=PIN)
        unticked = visitor.post("/messages", on="marketing")
        off = self.send([member], OFFER)
        visitor.post("/messages", on="marketing", consent="yes")
        self.chain.kill(self.chain.crm())
        self.chain.start(self.chain.crm())

        self.assertEqual((unticked.status, off), (400, [("skipped", "opted_out")]))
        self.assertEqual(self.send([member], OFFER), [("sent", None)])

    def test_an_opt_out_holds_after_a_new_number_or_a_merge_until_the_member_lifts_it(self):
        moved, gone, stays = self.card(), self.card(), self.card()
        self.reply([{"phone_number": member["phone"], "content": "R"} for member in (moved, gone)])

        self.edit(moved, phone=self.new_phone())
        self.chain.tribctl("card", "merge", gone["account"], "--into", stays["account"], "--reason", "a test")
        new_owner = self.card(phone=moved["phone"])
        self.sign_in(new_owner).post("/messages", on="marketing", consent="yes")

        opted_out, sent = ("skipped", "opted_out"), ("sent", None)
        visitor = self.sign_in(stays)
        self.assertEqual(self.send([moved, stays, new_owner], OFFER), [opted_out, opted_out, sent])
        self.assertIn("Offers Off", visitor.get("/messages").text)
        self.assertIn("Offers On", visitor.post("/messages", on="marketing", consent="yes").text)
        self.assertEqual(self.send([stays, self.member(phone=gone["phone"])], OFFER), [sent, opted_out])

    def test_a_member_downloads_their_data_and_asks_to_be_forgotten(self):
        member = self.card(5000)
        visitor = self.sign_in(member)

        file = visitor.post("/download")
        unticked = visitor.post("/forget")
        pages = [visitor.post("/forget", confirmed="yes") for _ in range(2)]

        data = json.loads(file.html)
        self.assertEqual((data["member"]["phone"], len(data["sign_ins"])), (member["phone"], 1))
        self.assertNotIn(member["card_no"], file.html)
        self.assertEqual((unticked.status, self.requests(member)), (400, ["erasure"]))
        self.assertIn("We have your request", pages[1].text)

    def test_cr1_the_daemon_changes_no_number_and_guesses_ten_times_at_an_account(self):
        member, token = self.card(), self.crm_token()

        def proves(pin):
            answer = self.call("POST", "/v1/crm/member-searches", {"phone": member["phone"], "pin": pin}, token)[1]
            return answer["items"][0]["is_proved"]
        changes = [self.call("POST", f"/v1/crm/members/{member['account']}", {**change, "reason": "x"}, token)[0]
                   for change in ({"phone": self.new_phone()}, {"clear": ["phone"]})]
        guesses = [proves(pin) for pin in [PIN] + ["0000"] * 9 + [PIN, "0000", PIN]]

        self.assertEqual(changes, [400, 400])
        self.assertEqual(guesses, [True] + [False] * 9 + [True, False, False])
        self.assertEqual(self.call("GET", f"/v1/crm/members/{member['account']}")[0], 403)
