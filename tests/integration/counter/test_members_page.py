"""The Members screen in Chromium, against a real chain: each task works, and a company's list is paid once."""

import json
import pathlib
import time
import zipfile

import openpyxl
import pytest

from counter_case import MANAGER_PIN, PIN, WHY
from counter_page import DESKTOP, HANDHELD
from counter_page_case import CUP, LONG_NAME, PAYMENT_CODE, RULES, TEA, PageCase, PageChain
from harness import http, wait_until
from receipt_printer import Printer

TOP_UPS, CARD_PIN = "POST /v1/top-ups", "4826"


@pytest.mark.extended
class MembersPage(PageCase):
    catalog = f"""sku,name,name_en,category,price_yuan,barcodes,points
TEA,乌龙茶,Oolong tea,tea,20,{TEA},30
CUP,青瓷茶杯,Celadon cup,ware,128.55,{CUP},9000
"""
    rules = {**RULES, "counter": {"catalog": "catalog.csv"},
             "account_types": [{"name": "default"}, {"id": "student", "name": "学生卡", "name_en": "Student"}],
             "tiers": [{"id": "gold", "name": "金卡", "name_en": "Gold", "reach": {"top_up": 300000}}],
             "top_ups": [{"id": "ladder", "expires_days": 365,
                          "steps": [{"paid": 30000, "bonus": 3000, "points": 70}, {"paid": 50000, "bonus": 8000},
                                    {"paid": 100000, "bonus": 20000}]}]}

    @classmethod
    def make_chain(cls):
        cls.printer = Printer()
        cls.addClassCleanup(cls.printer.close)
        return PageChain(stores=1, printer=cls.printer.address, online_wait_ms=5000)

    def setUp(self):
        self.page.resize(DESKTOP)
        if self.page.texts(".members.busy, dialog, .lines li"):  # after a failure
            super().setUp()
        self.page.click("Sell", "a")
        self.page.wait_for(".sell")

    def account(self, **by):
        return self.till("POST cards/search", by)["accounts"][0]

    def top_ups(self, **by):
        activities = self.till(f"GET accounts/{self.account(**by)['account']}/activities")["activities"]
        return [one["amount"] for one in reversed(activities) if one["kind"] == "top_up"]

    def to_members(self):
        self.page.click("Members", "a")
        self.page.wait_for(".members")

    def enter(self, *steps):
        """Each step is the words to wait for in the dialog, and what to type before Enter."""
        for words, text in steps:
            self.page.see(words, "dialog")
            wait_until(lambda: self.page.js("return probe.calls === 0"))
            self.page.press(*[text] * bool(text), "Enter")

    def choose_list(self, name, content):
        path = pathlib.Path(self.chain.dir, name)
        if isinstance(content, bytes):
            path.write_bytes(content)
        else:
            book = openpyxl.Workbook()
            for row in content:
                book.active.append(row)
            book.save(path)
        self.page.wait_for(".company [type=file]:enabled")
        self.page.driver.find_element("css selector", "[type=file]").send_keys(str(path))

    def begin_list(self, amounts, reference, *keys):
        self.page.click("Top up a company's cards")
        self.choose_list("list.csv", "".join(f"{card},{yuan}\n" for card, yuan in [
            ("card_no", "amount_yuan"), *amounts.items()]).encode())
        self.page.see(" received: top up")
        self.page.settle()
        self.page.press(reference, *keys)
        self.page.settle()

    def print_by(self, way):
        self.page.driver.execute_async_script(
            "pageModule('print').then(m => arguments[1](m.printing.by = arguments[0]))", way)

    def test_a_new_member_with_a_card_gets_type_consent_and_pin_and_tops_up_offline(self):
        page, phone, card = self.page, self.number("13500000"), self.number("62008880")
        self.print_by("host")
        self.addCleanup(self.print_by, "none")
        self.to_members()

        with self.chain.offline(self.host):
            page.see("Offline")
            page.press("F7")
            self.enter(("Phone number", phone))
            page.see("cannot be searched now")
            page.click("Student")
            page.click(None, ".check")
            page.scan(card)
            page.resize(HANDHELD)
            page.look("handheld-new-member")
            self.enter(("Birthday", ""), ("optional", CARD_PIN), ("again", "1111"), ("PINs differ", ""),
                       ("A PIN has", CARD_PIN), ("again", CARD_PIN))
            page.see("Student\nHas a PIN", ".cards")
            page.press("F6")
            page.see("+ ¥200", ".steps")
            page.press("ArrowRight", "F1")
            page.settle()
            page.press("Enter")
            page.see("Topped up")
            self.assertEqual(self.printer.next_job().pulses, 1)
            page.press(" ")

        hq, account = self.chain.hq(), self.account(card_no=card)["account"]
        member = wait_until(lambda: http(f"{hq['url']}/v1/accounts/{account}/member", "GET", hq["token"])[2]
                            .get("member"), what="the member at HQ")
        self.assertIn("agrees to get this chain's offers", member["consent"]["text"])
        self.assertEqual(self.top_ups(card_no=card), [30000])

    def test_a_guardian_reads_the_privacy_notice_and_consents_for_a_child(self):
        page, phone = self.page, self.number("13600000")
        self.to_members()
        page.resize(HANDHELD)

        page.press("F7")
        self.enter(("Phone number", phone))
        page.click("Privacy notice: continue once the customer accepts it")
        page.see("Children under 14")
        page.look("handheld-privacy-notice")
        page.click("Done")
        page.settle()
        page.press("Tab", f"{time.gmtime().tm_year - 8}0101", "Enter")
        page.see("a guardian must consent", "dialog")
        page.look("handheld-guardian")
        page.click(None, "[name=guardian]")
        self.enter(("Guardian", "Wu"), ("chooses a PIN", CARD_PIN), ("again", CARD_PIN))
        page.see("No card", ".cards")

        hq, account = self.chain.hq(), self.account(phone=phone)["account"]
        member = wait_until(lambda: http(f"{hq['url']}/v1/accounts/{account}/member", "GET", hq["token"])[2]
                            .get("member"), what="the member at HQ")
        self.assertEqual((member["guardian"], member["notice_version"]), ("Wu", 1))

    def test_a_member_without_a_card_gets_a_new_pin_and_a_card_in_a_store_without_top_ups(self):
        page, phone, card = self.page, self.number("13400000"), self.number("62009990")
        self.till("POST cards", {"member": {"name": "Mia", "phone": phone}, "pin": CARD_PIN})
        self.chain.wait_booked()
        self.chain.tribctl("store", "set", "0101", "--top-ups", "no", *WHY)
        self.addCleanup(wait_until, lambda: page.js("return document.body.innerText").count("sells no top-ups") == 0)
        self.addCleanup(self.chain.tribctl, "store", "set", "0101", "--top-ups", "yes", *WHY)

        self.to_members()
        page.see("sells no top-ups")
        self.assertNotIn("Top up", page.text())
        page.press(phone, "Enter")
        page.see("No card", ".cards")
        page.press("F6")
        page.see("can top up in another store", ".notice")
        page.click("New PIN")
        self.enter(("present PIN", CARD_PIN), ("new PIN", "9153"), ("again", "9153"))
        page.see("The new PIN is set.")
        page.click("Give a card")
        page.scan(card)
        self.enter(("The new card", ""), ("present PIN", "9153"))
        page.see("The new card is ready.")

        self.assertEqual(self.account(card_no=card)["account"], self.account(phone=phone)["account"])

    def test_a_member_is_shown_after_the_host_has_waited_for_an_hq_that_does_not_answer(self):
        page, card = self.page, self.member()
        self.chain.wait_booked()
        self.to_members()
        page.press(card[-4:], "Enter")
        page.see("陈思雨", "dialog")

        with self.chain.frozen(self.chain.hq()):
            page.click(None, "dialog .choices button")
            page.see(card[-4:], ".cards")
            page.see("¥500.00", ".members")

    def test_a_cash_list_opens_a_shift_and_names_the_money_of_a_row_that_is_refused(self):
        page, (first, full, last) = self.page, [self.member(100) for _ in range(3)]
        page.driver.execute_async_script("""pageModule('api').then(api => api.call('POST', '/shifts',
            { action: 'close', amount: 0 }, { key: api.randomId() })).then(arguments[0])""")
        self.addCleanup(page.open_shift)
        self.print_by("host")
        self.addCleanup(self.print_by, "none")
        self.to_members()

        self.begin_list({first: 10, full: 4000, last: 30}, "C-1", "F1")
        self.till("POST top-ups", {"order_no": "F" + full, "card_no": full, "paid": 200000, "tender": "cash"})
        page.press("Enter")
        page.see("Cash needs an open shift")
        page.press("Escape")
        page.see("¥4,040.00 was not topped up")
        page.click("Go on")
        page.see("Cash needs an open shift", "dialog")
        page.settle()
        page.press("0", "Enter")
        page.see("¥4,000.00 was not topped up")
        self.assertEqual(self.printer.next_job().pulses, 1)  # for the float
        page.click("Shift", "a")
        page.click("Count and close")
        page.wait_for("dialog")
        page.settle()
        page.press("0", "Enter")
        page.see("A company's list was paid in cash, and is not finished.", "dialog")
        page.press("Escape")
        page.click("Members", "a")
        page.click("End")
        page.click("Yes, end it")
        self.assertEqual(self.printer.next_job().pulses, 1)
        self.manager.expect(200, f"POST orders/L-C-1-{self.account(card_no=last)['account'][:20]}/cancel",
                            {"verb": "top_up", "card_no": last})
        for amounts, words in (({first: 5, full: 7}, "put ¥10.00 onto the card of line 2 on 20"),
                               ({first: 10, last: 30}, "line 3 with this reference was cancelled")):
            self.begin_list(amounts, "C-1", "Enter")
            page.see(words, ".refusal")
            page.press("Escape")
        self.begin_list({first: 10, full: 7}, "C-1")
        page.press("Enter")
        page.see("so ¥7.00 is left", "dialog")
        page.click("Go on")
        page.see("The list is topped up")
        self.assertEqual(self.printer.next_job().pulses, 0)
        page.press(" ")

        self.assertEqual([self.top_ups(card_no=card) for card in (first, full)], [[100, 1000], [100, 200000, 700]])

    def test_a_crafted_workbook_does_not_freeze_the_page(self):
        path = pathlib.Path(self.chain.dir, "wide.zip")
        with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED) as book:
            book.writestr("xl/workbook.xml", '<workbook><sheet id="a"/></workbook>')
            book.writestr("xl/_rels/workbook.xml.rels", '<r><Relationship Id="a" Target="a.xml"/></r>')
            book.writestr("xl/a.xml", "<sheet>" + '<row><c r="ZZZ1"><v>1</v></c></row>' * 50000 + "</sheet>")
        self.to_members()
        self.page.click("Top up a company's cards")

        self.choose_list("wide.xlsx", path.read_bytes())
        self.page.see("needs a row of headings", ".refusal")
        self.choose_list("large.csv", b"\n" * (2 << 20))
        self.page.see("below 1 MB", ".refusal")

        self.page.click("Back")

    def test_a_new_member_without_a_card_tops_up_in_the_middle_of_a_sale_by_keyboard(self):
        page, phone = self.page, self.number("13900000")

        page.scan(CUP)
        page.press("F7")
        self.enter(("Phone number", phone))
        page.see("Birthday")
        page.look("new-member", ["zh"])
        self.enter(("Birthday", "Mia"), ("chooses a PIN", CARD_PIN))
        page.lose("POST /v1/cards", "answer")
        self.enter(("again", CARD_PIN))
        page.see("Mia", ".sell .member")
        page.press("F6")
        page.see("+ ¥200", ".steps")
        page.press("ArrowRight", "F2")
        page.scan(PAYMENT_CODE)
        page.see("payment code", ".notice")
        page.scan("4200001234202612270123456789")
        page.see("¥330.00", ".sum")
        page.settle()
        page.look("top-up")
        page.lose(TOP_UPS, "answer")
        page.press("Enter", "Enter")
        page.see("Topped up")
        page.reload()
        page.see("Topped up")
        page.press(" ")
        page.see("¥330.00", ".sell .member")
        page.settle()
        page.press(" ")
        page.wait_for(".shares")
        page.press("Enter")
        self.enter(("PIN", CARD_PIN))
        self.next_sale()
        page.press("F7")
        self.enter(("Phone number", phone))
        page.see("This phone number has a member")
        page.press("Enter")
        page.see("¥211.45", ".sell .member")
        page.click("Remove the member")
        page.press(phone, "Enter")
        page.see("Mia", ".sell .member")
        page.look("sell-with-top-up", ["en"])
        page.click("Clear")

        self.assertEqual(len(self.till("POST cards/search", {"phone": phone})["accounts"]), 1)
        self.assertEqual(self.top_ups(phone=phone), [30000])

    def test_a_top_up_and_a_redemption_by_touch_count_once(self):
        page, card = self.page, self.member(1000, member={"name": LONG_NAME[:26], "phone": self.number("13600000")})
        page.resize(HANDHELD)

        page.tap("Members", "a")
        page.wait_for(".members")
        page.scan(card)
        page.tap("Top up")
        page.tap(None, ".steps input")
        for digit in "6000":
            page.tap(digit, ".keypad button")
        page.see("At most 5,000.00", ".refusal")
        page.tap("¥300", ".steps b")
        page.tap("Alipay")
        page.tap("王芳", ".chips button")
        page.settle()
        page.look("handheld-top-up")
        page.lose(TOP_UPS, "slow")
        page.tap("¥300.00 received: top up", times=2)
        page.see("Sending")
        self.assertNotIn(card, json.dumps(self.drafts()))
        page.reload()
        page.see("Result unknown")
        page.look("handheld-top-up-unknown", ["zh"])
        page.tap("Try again")
        page.tap("Done")
        page.tap("Top up")
        page.tap("¥300", ".steps b")
        page.tap("Alipay")
        page.settle()
        page.tap("¥300.00 received: top up")
        page.see("the same amount again?")
        page.tap("Back")
        page.settle()
        page.tap("Back")
        page.tap("Redeem points")
        page.tap("Oolong tea")
        page.tap("Redeem")
        page.see("Scan their card", ".refusal")
        page.scan(card)
        page.settle()
        page.tap("Redeem")
        page.see("Redeemed: Oolong tea")
        page.tap("Done")
        page.see("Points -30", ".history")
        page.look("handheld-member")

        self.assertEqual(self.top_ups(card_no=card), [1000, 30000])
        self.assertEqual(self.account(card_no=card)["balance"]["points"], 40)

    def test_a_phone_number_is_changed_with_the_pin_or_the_members_own_card(self):
        page, locked, plain = self.page, self.member(pin=CARD_PIN), self.member(100)
        phones = {card: "139" + card[-8:] for card in (locked, plain)}
        hq = self.chain.hq()
        for card in phones:
            url = f"{hq['url']}/v1/accounts/{self.account(card_no=card)['account']}/member"
            wait_until(lambda: http(url, "GET", hq["token"])[2].get("member"))

        self.to_members()
        page.scan(locked)
        page.click("New phone")
        self.enter(("new phone number", ""), ("Enter the new phone", phones[locked]), (phones[locked], CARD_PIN))
        page.see("The number is changed.")
        page.see("139****", ".member")
        page.press("138" + plain[-8:], "Enter")
        page.see("No PIN", ".cards")
        page.click("New phone")
        self.enter(("new phone number", phones[plain]))
        page.see("member's card", "dialog")
        for card, words in (locked, "not this member's card"), (plain, "The number is changed."):
            page.scan(card)
            self.enter((phones[plain], ""))
            page.see(words)

        for card, phone in phones.items():
            self.assertEqual(self.account(phone=phone)["account"], self.account(card_no=card)["account"])

    def test_a_lost_card_is_blocked_found_and_replaced_with_a_managers_approval(self):
        page, card, new = self.page, self.member(pin=CARD_PIN), self.number("62007770")
        staff = self.number()
        self.chain.staff("add", "0101", staff, "--name", "小林", "--rights", "sell")
        self.manager.expect(200, f"PUT staff/{staff}/pin", {"pin": PIN})

        self.to_members()
        page.press("138" + card[-8:], "Enter")
        page.click("Block card")
        page.click("Yes, block it")
        page.see("Blocked", ".cards")
        page.look("member")
        page.click("Unblock")
        page.scan(card)
        self.enter(("was found", ""), ("enters the PIN", CARD_PIN))
        page.see("The card pays again.")
        page.click("New PIN")
        self.enter(("present PIN", CARD_PIN), ("new PIN", "9153"), ("again", "9153"))
        page.see("The new PIN is set.")
        page.click("Lock")
        self.sign_in("小林")
        page.scan(card)
        page.click("Replace card")
        page.scan(new)
        self.enter(("The new card", ""), ("present PIN", "9153"), ("Approver's PIN", MANAGER_PIN))
        page.see("The new card is ready.")
        page.click("Lock")
        self.sign_in("周敏")

        sale = {"order_no": new, "amount": 100, "pin": "9153"}
        self.assertEqual(self.chain.till("0101", "POST", "/v1/sales", {**sale, "card_no": card})[0], 422)
        self.till("POST sales", {**sale, "card_no": new})

    def test_a_companys_list_names_its_bad_lines_and_pays_each_card_once(self):
        page, cards = self.page, [self.member(100) for _ in range(3)]
        rows = [["某公司名单"], ["姓名", "卡号", "金额（元）"], ["张三", cards[0], 300], [], ["李四", int(cards[1]), 12.1],
                ["王五", cards[2], "1,000"]]
        self.to_members()
        page.click("Top up a company's cards")

        self.choose_list("bad.csv", f'姓名,卡号,金额（元）\r\n"张,\n三",{cards[0]},300\r\n李四,6.9E+12,5\r\n王五,{cards[1]},1.234'
                         f'\r\n赵六,{cards[0]},5\r\n钱七,{cards[2]},9000\r\n合计,,9311\r\n'.encode("gb18030"))
        page.see("Line 6")
        for found, words in zip(page.texts(".problems li"), (
                "Line 3: Excel has turned the card number into 6.9E+12", "Line 4: The amount", "Line 5: Line 2 has",
                "Line 6: At most 5,000.00", "Line 7: There is no card number"), strict=True):
            self.assertIn(words, found)
        page.look("list-problems", ["zh"])
        self.choose_list("long.xlsx", [["card_no", "amount_yuan"], [6222000123456789012, 5]])
        page.see("Line 2: Excel has turned the card number into 6.22200E+18")
        self.choose_list("good.xlsx", rows)
        page.see("¥1,312.10 received")
        page.settle()
        page.press("TR-77")
        page.look("list")
        page.js("""const { fetch } = window
            let left = 2
            window.fetch = async (path, options) => {
              const answer = await fetch(path, options)
              return path === '/v1/top-ups' && --left === 0 ? new Promise(() => (window.isCut = true)) : answer
            }""")
        page.press("Enter")
        page.see("1 / 3")
        wait_until(lambda: page.js("return window.isCut"))
        draft, = self.drafts()
        self.assertFalse([card for card in cards if card in json.dumps(draft)])
        page.driver.get("about:blank")
        self.manager.expect(200, f"PUT drafts/{draft['order_no']}",  # now another device has it
                            {name: draft[name] for name in ("rev", "verb", "data")})
        page.open(self.host["url"])
        self.to_members()
        page.click("Top up a company's cards")
        page.see("This list is not finished")
        page.press("Enter")
        page.see("The list is topped up")
        self.assertEqual(page.text(".notice"), "")  # this device does not print
        page.look("list-done", ["zh"])
        page.press(" ")
        for reference, words in (("TR-78", "Top up this list again?"), ("tr-77", "so nothing was paid now")):
            page.click("Top up a company's cards")
            self.choose_list("again.xlsx", rows)
            page.see("¥1,312.10 received")
            page.settle()
            page.press(reference, "Enter")
            page.see(words)
            if reference == "TR-78":
                page.press("Escape")
            page.settle()
            page.press("Escape")

        self.assertEqual([self.top_ups(card_no=card) for card in cards], [[100, 30000], [100, 1210], [100, 100000]])
