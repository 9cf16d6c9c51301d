"""trib-crm's side of the mini-programme: signing in, paying, the message "ready", shipping reports, and what happens
when WeChat fails. The tests make the shell's requests themselves, so they need no simulator."""

import json
import pathlib
import urllib.parse

import pytest

from harness import TOP, wait_until
from member_page import PIN, Visitor
from merchants import collect_in_stores
from mini_programme import APP_ID, TEMPLATE
from order_case import Order
from payment_gateways import MERCHANTS
from shell_case import ShellCase, native_page


def is_signed_out(visitor):
    return "Send me a code" in visitor.get("/?sms").text


@pytest.mark.slow
class Calls(ShellCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        template = json.loads(pathlib.Path(TOP, "deploy/examples/crm/templates/order-ready.json").read_bytes())
        template["sms"]["template"] = "SMS_READY"
        assert cls.call("POST", "/v1/crm/templates", template)[0] == 200

    def fail_calls(self, name, code):
        self.wechat.errors[name] = code
        self.addCleanup(self.wechat.errors.pop, name, None)

    def subscribe(self, order):
        self.wechat.subscriptions[order.visitor.openid] += 1
        self.assertEqual(self.enter(order.visitor, to=order.path + "&subscribed").path, order.path)

    def texts_to(self, member):
        return [sms for sms in self.providers.received(member["phone"]) if sms["template"] == "SMS_READY"]

    def wait_erased(self, order):
        wait_until(lambda: self.copy(order, "subscriber IS NULL") == "t")

    # Signing in

    @pytest.mark.quick
    def test_a_member_signs_in_and_tops_up_with_the_mini_programme_s_app_id(self):
        member, visitor = self.card(), self.web_view()

        self.assertIn("Confirm that it is you", self.give_number(visitor, member["phone"]).text)  # CR17
        visitor.post("/proof", pin=PIN)
        number = self.top_up(visitor)

        self.assertEqual((self.principal(member), self.gateways.orders[number]["app"]), (10000, APP_ID))
        self.assertEqual(wait_until(lambda: self.reports_of(number)), [(3, "会员卡充值")])

    def test_a_replayed_code_signs_nobody_in(self):
        member, own, thief = self.card(), self.web_view(), self.web_view()
        state = native_page(own.get("/"))["state"]
        old_cookies = dict(own.cookies)
        codes = {"code": self.wechat.login_code(own.openid),
                 "phone": self.wechat.phone_code(own.openid, member["phone"])}
        own.get("/mini?" + urllib.parse.urlencode({**codes, "state": state}))
        own.post("/proof", pin=PIN)

        self.enter(thief, **codes, state=native_page(thief.get("/"))["state"])
        self.enter(thief, phone=codes["phone"], state=native_page(thief.get("/"))["state"])
        self.assertTrue(is_signed_out(thief))
        thief.cookies = old_cookies
        self.enter(thief, **codes, state=state)

        self.assertEqual((is_signed_out(thief), is_signed_out(own)), (True, False))

    def test_another_user_s_unused_code_signs_nobody_in(self):
        thief = self.web_view()

        self.enter(thief, phone=self.wechat.phone_code("oMini-victim", self.new_phone()),
                   state=native_page(thief.get("/"))["state"])

        self.assertTrue(is_signed_out(thief))

    def test_a_link_with_an_attacker_s_codes_signs_nobody_in(self):
        attacker, victim = self.web_view(), self.web_view()
        victim.get("/")

        for state in ({"state": native_page(attacker.get("/"))["state"]}, {"state": ""}, {}):
            self.enter(victim, code=self.wechat.login_code(attacker.openid),
                       phone=self.wechat.phone_code(attacker.openid, self.new_phone()), **state)

            self.assertTrue(is_signed_out(victim), state)

    def test_a_foreign_number_with_a_member_s_digits_signs_nobody_in(self):
        visitor = self.web_view()

        page = self.give_number(visitor, self.card()["phone"], country="49")

        self.assertEqual((page.error, is_signed_out(visitor)),
                         ("We could not get your number. Please sign in by SMS.", True))

    def test_the_entry_leads_to_no_other_site(self):
        for to in ("//evil.example", "https://evil.example", "/\\evil.example", "/\t/evil.example", "evil", "/\r\na:b"):
            page = self.web_view().request("GET", "/mini?" + urllib.parse.urlencode({"to": to}), follow=False)

            self.assertIn((page.status, page.headers["Location"]), ((303, "/"), (400, None)), to)

    # Failures

    def test_sms_works_while_wechat_fails_and_a_series_of_failures_is_a_finding(self):
        for call in ("jscode2session", "getuserphonenumber"):
            visitor, phone = self.web_view(), self.new_phone()
            self.fail_calls(call, -1)

            errors = [self.give_number(visitor, phone).error for _ in range(5)]

            self.assertTrue(all(errors))
            self.assertIn("The WeChat mini-programme", str(self.call("GET", "/v1/doctor?with=texts")[1]))
            self.assertEqual(visitor.post("/code", code=self.ask_code(visitor, phone)).path, "/register")
            del self.wechat.errors[call]
            self.give_number(self.web_view(), self.new_phone())
            self.assertNotIn("crm_refusals", self.codes_found())

    def test_a_secret_that_was_reset_at_wechat_is_a_finding_until_the_form_has_it(self):
        self.wechat.secret = "the-new-secret"

        self.assertTrue(self.give_number(self.web_view(), self.new_phone()).error)

        wait_until(lambda: "crm_mini_programme_paused" in self.codes_found())
        self.assertIn("40125", self.findings()["crm_mini_programme_paused"]["found"])
        self.save(self.wechat.values())
        self.assertNotIn("crm_mini_programme_paused", self.codes_found())

    def test_a_token_that_wechat_has_ended_is_replaced(self):
        self.wechat.token = "the-new-token"

        self.wait_token()

        self.assertEqual(self.codes_found() & {"crm_mini_programme_paused", "crm_refusals"}, set())

    def test_an_empty_quota_is_a_finding_until_the_next_sign_in_and_only_a_real_user_reports_it(self):
        visitor = self.web_view()
        report = {"state": native_page(visitor.get("/"))["state"], "error": 1400001}

        self.enter(visitor, code="made-up", **report)
        self.assertNotIn("crm_mini_programme_quota", self.codes_found())
        self.enter(visitor, **report)
        self.assertIn("crm_mini_programme_quota", self.findings())
        self.give_number(visitor, self.new_phone())

        self.assertNotIn("crm_mini_programme_quota", self.codes_found())

    def test_what_anybody_can_cause_is_only_a_warning_until_the_next_success(self):
        visitor = self.web_view()
        state = native_page(visitor.get("/"))["state"]

        for _ in range(5):
            self.enter(visitor, state=state, error=112)
        for _ in range(20):
            self.enter(visitor, code="of-another-app")

        found = {code: f["state"] for code, f in self.findings().items() if "mini" in code or code == "crm_refusals"}
        self.assertEqual(found, {"crm_mini_programme_phone": "warning", "crm_mini_programme_app_id": "warning"})
        self.give_number(visitor, self.new_phone())
        self.assertEqual(self.codes_found() & set(found), set())

    def test_a_browser_outside_the_shell_gets_no_payer_from_a_link(self):
        victim = Visitor(self.public)

        victim.get(f"/mini?code={self.wechat.login_code('oMini-attacker')}")

        self.assertNotIn("shell_payer", victim.cookies)

    # What the page offers

    def test_the_page_offers_nothing_that_leaves_the_shell(self):
        self.change_store("0101", "settings", address="湖滨路 1 号")
        member = self.card()
        customer, browser = self.fill(self.in_shell(member)), self.sign_in(member)
        paths = ("/", "/me", "/profile", "/privacy", "/stores", "/top-up", "/coupons", "/checkout")

        def marks(visitor):
            pages = "".join(visitor.get(path).html for path in paths)
            return {mark for mark in ('href="http', "alipay", "/download", "Link WeChat") if mark in pages}

        self.assertEqual((len(marks(browser)), marks(customer.visitor)), (4, set()))
        self.assertEqual(customer.visitor.post("/pay", amount=100, gateway="alipay").status, 400)

    def test_only_pages_with_a_native_button_admit_wechat_s_script(self):
        visitor = self.in_shell(self.card()).visitor
        pages = (self.web_view().get("/"), visitor.post("/pay", amount=100, gateway="wechat"), visitor.get("/"),
                 Visitor(self.public).get("/"))

        admitted = [("res.wx.qq.com" in page.headers["Content-Security-Policy"], "jweixin" in page.html)
                    for page in pages]

        self.assertEqual(admitted, [(True, True), (True, True), (False, False), (False, False)])

    def test_a_browser_cannot_name_a_payer(self):
        visitor = self.in_shell(self.card()).visitor

        for forged in ("oMini-victim", visitor.cookies["member"], visitor.cookies["name"]):
            visitor.cookies.update(shell_payer=forged, payer="oMini-victim")

            self.assertIn("WeChat Pay is not available now", visitor.post("/pay", amount=1, gateway="wechat").error)

    # Orders

    def test_a_guest_whom_wechat_has_not_named_learns_why_they_cannot_pay(self):
        self.fail_calls("jscode2session", 40226)

        page = self.checkout(self.fill(self.in_shell())).page

        self.assertIn("Open this again from the mini-programme's home", page.text)

    def test_a_sub_merchant_takes_an_order_s_payment_and_it_is_reported_when_ready(self):
        collect_in_stores(self.chain, self.gateways, numbers={"wechat": "1900000120"}, is_sub=True)
        self.addCleanup(collect_in_stores, self.chain, self.gateways, numbers={"wechat": MERCHANTS["wechat"]})
        self.chain.kill(self.chain.crm())
        self.chain.start(self.chain.crm())
        self.wait_rounds()
        order = self.paid_order(self.in_shell())
        self.wait_rounds()
        self.assertEqual(self.reports_of(order.payment), [])

        self.make_ready(order)

        self.assertEqual(wait_until(lambda: self.reports_of(order.payment)), [(4, "线上点单，到店自取")])
        self.assertEqual(self.gateways.orders[order.payment]["merchant"], "1900000120")

    def test_a_cancelled_order_is_refunded_and_gets_neither_a_report_nor_a_message(self):
        order = self.paid_order(self.in_shell())
        self.subscribe(order)

        order.press("cancel")

        self.wait_kept(order, 0)
        self.wait_rounds()
        self.assertEqual((self.reports_of(order.payment), self.providers.received(order.visitor.openid)), ([], []))
        self.assertEqual(self.copy(order, "subscriber IS NULL"), "t")

    def test_a_subscriber_who_has_paid_by_balance_gets_the_message_instead_of_an_sms(self):
        customer = self.fill(self.in_shell(self.card(10000)))
        order = Order(customer.visitor, self.checkout(customer, tender="balance").send())
        order.wait("Notify me")
        offer = customer.visitor.get(customer.visitor.get(order.path).link("Notify me"))
        self.assertEqual(native_page(offer), {"back": order.path, "template": TEMPLATE})
        self.subscribe(order)

        self.make_ready(order)

        self.wait_erased(order)
        (message,) = self.providers.received(customer.visitor.openid)
        self.assertEqual(message["values"], {"character_string1": self.copy(order, "crm.pickup_text(pickup_no)"),
                                             "thing2": "西湖店0101"})
        self.assertEqual(self.chain.sql(f"SELECT key FROM crm.outbox WHERE key LIKE '%{order.number}%'"), [])

    def test_a_message_that_wechat_does_not_take_becomes_an_sms(self):
        for code in (43101, 47003, -1):
            customer = self.in_shell(self.card())
            self.subscribe(order := self.paid_order(customer))
            self.fail_calls("send", code)

            self.make_ready(order)
            if code == -1:
                before = len(self.wechat.calls)
                wait_until(lambda n=before: [name for name, _ in self.wechat.calls[n:]].count("send") >= 2)
                self.assertEqual(self.texts_to(customer.member), [])
                self.pass_time(31)

            self.assertEqual(len(wait_until(lambda c=customer: self.texts_to(c.member))), 1)
            self.wait_erased(order)

    def test_a_guest_s_message_outlasts_an_outage_of_wechat_and_kills_of_trib_crm(self):
        self.subscribe(order := self.paid_order(self.in_shell()))
        self.fail_calls("send", -1)
        self.chain.kill(self.chain.crm())
        with self.chain.fault("crm.ready_message_after_call:3"):
            self.chain.start(self.chain.crm())
        self.make_ready(order)
        wait_until(lambda: self.copy(order) == "ready")
        self.pass_time(60)
        wait_until(lambda: self.chain.process("crm").pid is None)
        del self.wechat.errors["send"]

        self.chain.start(self.chain.crm())

        self.wait_erased(order)
        self.assertEqual(len(self.providers.received(order.visitor.openid)), 1)
        self.wait_token()

    def test_the_erasure_of_a_member_erases_their_openid(self):
        customer = self.in_shell(self.card())
        self.subscribe(order := self.paid_order(customer))

        self.chain.sql(f"SELECT crm.forget(ARRAY[trib.parse_account('{customer.member['account']}')])")

        self.assertEqual(self.copy(order, "subscriber IS NULL"), "t")

    def test_no_log_and_no_table_has_a_code_or_an_openid(self):
        customer = self.in_shell(self.card())
        self.top_up(customer.visitor)
        self.subscribe(self.paid_order(customer))
        visitor = self.web_view()
        codes = {"code": self.wechat.login_code(visitor.openid),
                 "phone": self.wechat.phone_code(visitor.openid, self.new_phone())}
        self.fail_calls("getuserphonenumber", 48001)
        for _ in range(2):
            self.enter(visitor, **codes, state=native_page(visitor.get("/"))["state"])
        self.wait_rounds()

        folders = (pathlib.Path(self.chain.dir, "log"), pathlib.Path(self.chain.crm()["data"]))
        files = [path for folder in folders for path in folder.rglob("*") if path.is_file()]
        files.append(pathlib.Path(self.chain.dir, "pg/log"))
        written = self.chain.dump() + "".join(path.read_text("latin-1") for path in files)

        self.assertLessEqual({"crm.log", "hq.log", "payments"}, {path.name for path in files})
        used = [sent["code"] for name, sent in self.wechat.calls if name == "getuserphonenumber"]
        for secret in (*codes.values(), *used, "oMini", "session-key", self.wechat.token):
            self.assertFalse(secret in written, secret)

    # Shipping reports

    def test_payments_from_before_the_chain_has_switched_reports_on_are_reported(self):
        self.wechat.needs_shipping = True
        self.save({"mini_programme_shipping": "no"})
        wait_until(lambda: "crm_mini_programme_shipping_off" in self.findings())
        visitors = [self.in_shell(self.card()).visitor for _ in range(2)]
        numbers = [self.top_up(visitor, 1) for visitor in visitors for _ in range(2)]
        self.assertEqual([report for number in numbers for report in self.reports_of(number)], [])
        self.wechat.page_size_max = 3
        self.addCleanup(setattr, self.wechat, "page_size_max", 100)

        self.save(self.wechat.values())

        self.wait_rounds()
        self.assertEqual([len(self.reports_of(number)) for number in numbers], [1, 1, 1, 1])
        self.assertNotIn("crm_mini_programme_shipping_off", self.codes_found())

    def test_a_refused_report_is_a_finding_and_is_repeated(self):
        self.fail_calls("upload_shipping_info", 10060031)
        number = self.top_up(self.in_shell(self.card()).visitor)

        wait_until(lambda: "crm_mini_programme_shipping_failing" in self.codes_found())
        self.assertIn("10060031", self.findings()["crm_mini_programme_shipping_failing"]["found"])
        del self.wechat.errors["upload_shipping_info"]

        wait_until(lambda: "crm_mini_programme_shipping_failing" not in self.codes_found())
        self.assertIn(self.gateways.orders[number]["transaction"], self.wechat.shipped)

    def test_a_payment_that_stays_listed_after_its_report_is_a_finding_after_two_days(self):
        self.fail_calls("upload_shipping_info", 10060023)
        number = self.top_up(self.in_shell(self.card()).visitor)
        self.wait_rounds(4)
        self.assertNotIn("shipping", str(self.codes_found()))

        self.gateways.orders[number]["paid_at"] -= 49 * 3600

        wait_until(lambda: "crm_mini_programme_shipping_stuck" in self.codes_found())
        del self.wechat.errors["upload_shipping_info"]
        wait_until(lambda: "crm_mini_programme_shipping_stuck" not in self.codes_found())

    def test_a_payment_that_nobody_has_fulfilled_is_not_reported_but_is_a_finding_after_two_days(self):
        order = {"gateway": "wechat", "number": "OTHER-SYSTEM", "state": "SUCCESS", "app": APP_ID, "amount": 100,
                 "openid": "oMini-other", "transaction": "4200001", "refunds": {}, "attachment": ""}
        self.addCleanup(self.gateways.orders.pop, order["number"])

        for hours, is_found in ((47, False), (49, True)):
            self.gateways.save({**order, "paid_at": self.chain.now().timestamp() - 3600 * hours})
            self.wait_rounds()

            self.assertEqual("crm_mini_programme_shipping_stuck" in self.findings(), is_found)
        self.assertEqual(self.reports_of(order["number"]), [])

    # The form

    def test_the_form_s_test_shows_wechat_s_answer_and_mistakes_name_their_field(self):
        def test(**values):
            answer = self.call("POST", "/v1/crm/settings/mini_programme/test",
                               {"values": {f"mini_programme_{name}": value for name, value in values.items()}})[1]
            return answer["error"]["param"].removeprefix("values.mini_programme_") if "error" in answer else \
                answer["is_ok"] or answer["provider_code"]

        self.assertEqual([test(), test(secret="wrong"), test(key_id="wx" + 16 * "0"), test(key_id="gh_123"),
                          test(store_keyword=""), test(number_keyword="number1"), test(verify_file="a.txt"),
                          test(link_file="../a.txt"), test(url="https://evil.example"),
                          test(number_keyword="thing2")],
                         [True, "40125", "40013", "key_id", "store_keyword", "number_keyword", "verify_text",
                          "link_file", "secret", "store_keyword"])

    def test_wechat_can_fetch_both_verification_files(self):
        files = {"verify_file": "Ab12.txt", "verify_text": "one", "link_file": "Cd34.txt", "link_text": "two"}

        self.save({f"mini_programme_{name}": value for name, value in files.items()})

        self.assertEqual([Visitor(self.public).get(path).html for path in ("/Ab12.txt", "/Cd34.txt")], ["one", "two"])

    def test_without_its_form_a_published_shell_still_signs_in_by_sms_and_offers_no_payment(self):
        customer = self.in_shell(self.card())
        self.subscribe(order := self.paid_order(customer))

        self.save({}, remove=True)
        self.make_ready(order)

        self.assertNotIn("id=native", self.enter(self.web_view(), to="/").html)
        self.assertNotIn("/top-up", customer.visitor.get("/").html)
        self.assertEqual(self.call("GET", "/v1/crm/mini-programme")[1]["error"]["code"], "no_mini_programme")
        wait_until(lambda: self.texts_to(customer.member))
