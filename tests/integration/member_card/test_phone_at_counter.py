"""A member's phone at the counter. One Chromium is the phone, 360 px wide, and another is a lane of store 0101.
zbarimg reads each code from the phone's screen, or the lane's fake camera does."""

import json
import shutil
import subprocess
import unittest

import pytest

import counter_case
from console_case import OneDayChain, lacking, open_browser
from counter_page import DESKTOP, HANDHELD
from counter_page_case import CATALOG, CUP, TEA
from fake_camera import BLANK, CameraPage
from harness import wait_until
from member_page import PIN
from merchants import collect_in_stores
from message_case import MessageChain
from page_browser import Phone
from payment_case import RULES, PaymentCase
from store_payment_case import wait_wallets

WELCOME = {"id": "five", "name": "新客见面礼", "group": "coupon", "type": "fixed",
           "steps": [{"min": 3000, "value": 500}], "issue": {"days": 30}}
CAMPAIGN = {"id": "welcome", "trigger": "joined", "reward": {"coupon": "five"}, "limit": 100}
KEPT = """return pageModule('api').then(api => api.call('GET', '/drafts'))
  .then(drafts => [drafts, { ...localStorage }, { ...sessionStorage }, location.href, document.body.innerText])"""


class PhoneChain(counter_case.CounterChain, OneDayChain, MessageChain):
    pass


@pytest.mark.extended
@unittest.skipIf(lacking(), lacking())
@unittest.skipUnless(shutil.which("zbarimg"), "needs zbar-tools")
class PhoneAtCounter(PaymentCase):
    @staticmethod
    def new_chain():
        return PhoneChain(stores=1, online_wait_ms=10000)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.chain.publish_catalog(CATALOG, {**RULES, "counter": {"catalog": "catalog.csv"}, "promotions": [WELCOME]})
        wait_until(lambda: cls.chain.sql("SELECT 1 FROM crm.follower WHERE state = 'following'"))
        status, answer = cls.call("POST", "/v1/campaigns", {"campaign": CAMPAIGN, "reason": "a test"})
        assert status < 300, answer
        collect_in_stores(cls.chain, cls.gateways)
        wait_wallets(cls.chain, [cls.chain.store("0101")])
        cls.chain.staff("add", "0101", "1", "--name", "周敏", "--rights", "all")
        cls.phone, cls.counter = (open_browser(cls.chain, cls.addClassCleanup, kind, has_users=False)
                                  for kind in (Phone, CameraPage))
        cls.counter.resize(DESKTOP)
        cls.counter.open(cls.chain.store("0101")["url"])
        cls.counter.speak("en")
        cls.counter.pair(cls.chain.staff("code", "0101", "1")["code"], counter_case.PIN)

    def setUp(self):
        """Campaigns work only while the daemon has the true time."""
        self.phone.begin(self.public, "zh")

    def tearDown(self):
        self.assertEqual(self.counter.faults(), [])

    def enter_sms(self, action, number, nth=0):
        self.phone.submit(action, code=wait_until(lambda: self.codes(number)[nth:])[0])

    def visit(self, path):
        self.phone.driver.get(self.public + path)
        return self.phone.text

    def register(self, number):
        self.phone.submit("/sign-in", phone=number)
        self.enter_sms("/code", number)
        self.phone.find("[name=pass]").click()
        self.phone.look("register")
        self.phone.submit("/register", name="林悦", pin=PIN, pin_again=PIN)

    def turn_on(self):
        self.phone.follow("/pass")
        self.phone.submit("/pass", pin=PIN)

    def member_with_pass(self, paid):
        member = self.card(paid)
        self.phone.submit("/sign-in", phone=member["phone"])
        self.enter_sms("/code", member["phone"])
        self.phone.submit("/proof", pin=PIN)
        self.turn_on()
        return member

    def read_screen(self):
        """The page may just be reloading itself."""
        picture = f"{self.chain.dir}/screen.png"
        reader = ["zbarimg", "-q", "--nodbus", "--raw", "-Sdisable", "-Sqrcode.enable", picture]
        return wait_until(lambda: self.phone.driver.save_screenshot(picture) and subprocess.run(
            reader, capture_output=True, text=True, check=False).stdout.strip(), what="a readable code")

    def step(self, *keys):
        self.counter.settle()
        self.counter.press(*keys)

    def to_payment(self, code, name, teas=1, **how):
        for _ in range(teas):
            self.counter.scan(TEA)
        self.counter.scan(code, **how)
        self.counter.see(name, ".member")
        self.step(" ")
        self.counter.wait_for(".shares")

    def next_sale(self):
        self.counter.wait_for(".paid")
        self.step(" ")
        self.counter.wait_for(".tiles")

    def held_by_store(self, card_no):
        (found,) = self.chain.till("0101", "POST", "/v1/cards/search", {"card_no": card_no})[2]["accounts"]
        return found["available_here"]["principal"] + found["available_here"]["bonus"]

    @pytest.mark.quick
    def test_a_customer_joins_by_a_poster_tops_up_and_pays_in_the_offline_store(self):
        phone, number = self.phone, self.new_phone()
        wait_until(lambda: "入会即送" in self.visit("/?store=0101"), every=0.5)
        self.register(number)
        wait_until(lambda: phone.driver.execute_script(  # without a reload
            "return document.querySelector('.figures [href=\"/coupons\"] b')?.innerText") == "1", every=0.5)
        self.assertIn("新客见面礼", self.visit("/coupons"))
        self.assertNotIn("付款需输入密码", self.visit("/"))
        phone.follow("/top-up")
        phone.submit("/pay", other_amount="600")
        payment = wait_until(lambda: next(iter(self.gateways.orders), None))
        wait_until(lambda: not phone.driver.current_url.startswith(self.public))
        self.pay(payment)
        self.wait_payment(payment, state="credited")
        self.chain.wait_booked()
        self.assertIn("¥650 ", self.visit("/"))
        phone.look("member-code")
        code = self.read_screen()
        wait_until(lambda: self.held_by_store(code) >= 2000)
        self.chain.wait_at_rest()

        with self.chain.offline(self.chain.store("0101")):
            self.visit("/")
            self.to_payment(self.read_screen(), "林悦")
            self.step("Enter")
            self.next_sale()
        self.chain.wait_at_rest()

        self.assertIn("¥630 ", self.visit("/"))
        self.chain.tribctl("books", "check")

    def test_the_offline_store_queues_a_code_without_the_pin(self):
        host, member = self.chain.store("0101"), self.member_with_pass(19000)  # the store keeps 12667
        self.chain.set_quota("queued", 200000)
        self.addCleanup(self.chain.set_quota, "queued", 0)
        wait_until(lambda: self.chain.till("0101", "GET", "/v1/queued-orders")[2]["queued"]["enabled"])
        self.chain.wait_at_rest()
        code = self.read_screen()
        self.chain.till("0101", "POST", "/v1/sales",
                        {"order_no": "first", "card_no": member["card_no"], "amount": 2000, "pin": PIN})
        self.chain.wait_at_rest()

        with self.chain.offline(host):
            self.to_payment(code, member["name"], teas=6)
            self.counter.see("Queue: charge the card later")
            self.step("F7")
            self.counter.see(member["name"], "dialog")
            self.counter.look("queue-code")
            self.step("Enter")
            self.counter.see("Queued, not charged yet", ".paid")
            self.counter.see(member["name"], ".paid")
            self.assertNotIn(code[-8:], str(self.counter.js(KEPT)))
            self.next_sale()
        wait_until(lambda: not self.chain.till("0101", "GET", "/v1/queued-orders")[2]["orders"], every=0.2)
        self.chain.wait_at_rest()

        self.assertIn("¥50 ", self.visit("/"))

    def test_case_15_a_scanner_that_pauses_after_46_digits_makes_one_scan_which_is_stored_nowhere(self):
        member = self.member_with_pass(10000)
        code = self.read_screen()

        self.to_payment(code, "王小明", pause_before=47)
        self.counter.scan(code[:20] + code[21:])  # a missed scan is noted in the draft
        self.counter.see("Member code × 1", ".missed")
        self.counter.settle()
        kept = self.counter.js(KEPT)
        self.step("F10")
        self.step("Enter")
        self.next_sale()

        self.assertEqual(self.principal(member), 8000)
        self.assertNotIn(code[-16:], json.dumps([kept, self.counter.js(KEPT)]))

    def test_a_used_code_opens_the_pin_pad_which_takes_the_pin_or_a_new_code(self):
        member = self.member_with_pass(20000)
        used = self.read_screen()
        self.till("/v1/sales", {"card_no": used, "amount": 100})

        def scan_new_code():
            wait_until(lambda: self.visit("/") and used[:48] not in self.phone.driver.page_source)
            self.counter.scan(self.read_screen())
        for teas, prove in enumerate((lambda: self.step(PIN, "Enter"), scan_new_code), 1):
            self.to_payment(used, "王小明", teas)
            self.step("Enter")
            self.counter.see("old, used or over its limit", "dialog")
            prove()
            self.next_sale()

        self.assertEqual(self.principal(member), 13900)

    def test_over_the_codes_limit_the_pin_comes_before_a_wallet_pays_the_rest(self):
        for paid, needs_pin in ((20000, False), (20100, True)):
            self.phone.begin(self.public, "zh")
            member, charges = self.member_with_pass(paid), len(self.gateways.scans)
            for _ in range(2):
                self.counter.scan(CUP)
            self.to_payment(self.read_screen(), "王小明", teas=0)
            self.counter.settle()

            self.counter.scan(self.gateways.payment_code("wechat", "instant"))
            if needs_pin:
                self.counter.see("Card's PIN", "dialog")
                self.assertEqual(len(self.gateways.scans), charges)
                self.step(PIN, "Enter")
            self.next_sale()

            self.assertEqual(self.principal(member), 0)

    def test_a_manager_blocks_a_member_who_has_no_card(self):
        counter, number = self.counter, self.new_phone()
        self.visit("/?store=0101")
        self.register(number)
        code = self.read_screen()
        self.chain.wait_at_rest()
        self.till("/v1/top-ups", {"card_no": code, "paid": 10000, "tender": "cash"})
        counter.click("Members")
        self.addCleanup(counter.wait_for, ".tiles")
        self.addCleanup(counter.click, "Sell", "nav a")
        counter.wait_for(".members")
        counter.scan(code)

        counter.click("Block card")
        counter.click("Yes, block it")

        counter.see("The card is blocked.")
        refused = self.chain.till("0101", "POST", "/v1/sales", {"order_no": "thief", "card_no": code, "amount": 100})[2]
        self.assertEqual(refused["error"]["code"], "card_blocked")
        wait_until(lambda: "验证码" in self.visit("/history"), every=0.5, what="the end of the phone's session")

    def test_a_manager_scans_the_code_of_a_forgotten_pin(self):
        """The member has joined by the poster, and has no card."""
        phone, counter, number = self.phone, self.counter, self.new_phone()
        self.visit("/?store=0101")
        self.register(number)
        code = self.read_screen()
        self.chain.wait_at_rest()
        self.till("/v1/top-ups", {"card_no": code, "paid": 150000, "tender": "cash"})
        self.chain.wait_booked()
        self.chain.sql("UPDATE crm.code SET at = at - interval '1 minute'")
        counter.click("Members")
        self.addCleanup(counter.wait_for, ".tiles")
        self.addCleanup(counter.click, "Sell", "nav a")
        counter.wait_for(".members")
        counter.scan(code)
        self.visit("/forgot-pin")
        phone.submit("/forgot-pin")
        self.enter_sms("/forgot-pin/code", number, 1)
        phone.look("new-pin-code")

        counter.click("New PIN")
        counter.see("present PIN", "dialog")
        counter.scan(self.read_screen())
        for label in ("chooses a new PIN", "again"):
            counter.see(label, "dialog")
            self.step("9153", "Enter")

        counter.see("The new PIN is set.")
        self.till("/v1/sales", {"card_no": code, "amount": 100, "pin": "9153"})

    def test_the_camera_reads_a_barcode_a_member_code_and_a_payment_code_once_each(self):
        counter, first_scan = self.counter, len(self.gateways.scans)
        self.member_with_pass(500)
        self.chain.wait_at_rest()
        counter.resize(HANDHELD)
        self.addCleanup(counter.resize, DESKTOP)
        self.addCleanup(counter.switch_camera_off)
        counter.reload()
        self.assertNotIn("zxing", counter.js("return performance.getEntries().map(one => one.name).join()"))
        counter.js("sessionStorage.sent = ''")

        counter.show(counter.bars(TEA))
        counter.see("20.00", ".charge")
        counter.keep_showing()
        counter.look("camera")
        self.assertIn("20.00", counter.text(".charge"))
        self.visit("/")
        counter.show(counter.photograph(self.phone.find("svg.qr").screenshot_as_base64))
        counter.wait_for(".identity")
        counter.keep_showing()
        counter.show(counter.qr_code(self.gateways.payment_code("wechat", "instant")))
        counter.see("has not charged it", ".notice")
        self.assertEqual(self.gateways.scans[first_scan:], [])
        counter.click(None, ".charge")
        counter.wait_for(".paid")
        counter.keep_showing()
        counter.look("camera-paid", ("zh",))

        sent = counter.js("return sessionStorage.sent").split("\n")
        self.assertEqual([sent.count(f"POST /v1/{call}") for call in ("cards/search", "payments", "sales")], [1, 1, 1])
        self.assertEqual([self.gateways.kept(number) for number in self.gateways.scans[first_scan:]], [1500])
        self.next_sale()

    def test_a_barcode_that_returns_while_another_is_in_view_is_a_missed_scan(self):
        counter = self.counter
        self.addCleanup(counter.switch_camera_off)

        counter.show(*[counter.bars(TEA)] * 8, *[counter.qr_code(CUP)] * 8)
        counter.wait_for(".missed")
        counter.switch_camera_off()

        self.assertEqual(counter.texts(".tile .badge"), ["1", "1"])
        counter.click("Clear")
        counter.click("Yes, discard")

    def test_a_barcode_counts_again_after_it_has_left_the_picture_but_not_after_a_blur(self):
        counter, upright = self.counter, self.counter.bars(TEA, turn=88)
        self.addCleanup(counter.switch_camera_off)

        counter.show(*[upright] * 4, BLANK)
        counter.see("20.00", ".charge")
        counter.keep_showing(60)
        self.assertIn("20.00", counter.text(".charge"))
        counter.show(*[upright] * 4, *[BLANK] * 8)
        counter.see("3", ".tile .badge")
        counter.look("camera-desktop", ("zh",))
        counter.click("Lock")

        counter.click("周敏")
        counter.press(counter_case.PIN, "Enter")
        counter.see("Oolong tea", ".lines")
        self.assertEqual(counter.texts(".camera"), [])
        counter.click("Clear")
        counter.click("Yes, discard")
