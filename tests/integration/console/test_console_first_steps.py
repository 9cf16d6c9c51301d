"""A new chain is set up in Chromium, without a shell or JSON. Its owner follows the first steps on Today."""

import base64
import pathlib
import re
import subprocess

import pytest

from console_case import ConsoleCase, OneDayChain
from harness import TOP, http, wait_until
from hq_case import WHY, totp_code
from message_providers import Providers
from ports import free_port


class NewChainCase(ConsoleCase):
    @classmethod
    def make_chain(cls):
        return OneDayChain(stores=2, regions=1)


@pytest.mark.extended
class FirstSteps(NewChainCase):
    def open_steps(self):
        return self.page.texts(".first-steps li:not(.done) a")

    def test_each_example_is_a_sound_draft_and_publishing_one_ticks_two_steps_off(self):
        page = self.page
        self.visit("approver1", "/today")
        page.see("First steps", ".first-steps")
        before = self.open_steps()
        page.look("first-steps")
        page.look("first-steps-phone", phone=True)

        for title, offer in (("Salon", "Ten haircuts"), ("Retail store", "Gold"), ("Café", "Second coffee")):
            page.move("/today")
            page.click(title)
            page.see(offer, ".changes")
            wait_until(lambda: page.texts(".editor .page-actions .el-button--primary:enabled"), what="a sound draft")
            if title != "Café":
                page.click("Discard…")
                page.click("Discard")
                wait_until(lambda: not page.texts(".editor, .el-message-box"), what="a page without the draft")
        page.click("Submit…")
        page.submit()
        wait_until(lambda: self.ask("approver1", "GET first-steps")[1]["done"]["articles"])
        page.move("/articles")
        page.see("Cappuccino", ".articles")
        page.move("/today")

        page.see("First steps", ".first-steps")
        self.assertEqual(set(before) - set(self.open_steps()), {"Enter your articles", "Set up your offers"})
        self.assertIn("Check the backup", before)
        self.assertNotIn("Café", page.text(".first-steps"))

    def test_the_staff_a_member_and_a_sale_tick_their_steps_off(self):
        def done():
            return [self.ask("approver1", "GET first-steps")[1]["done"][key] for key in ("staff", "members", "sale")]
        before = done()

        self.chain.tribctl("staff", "add", "0101", "7", "--name", "小林", "--rights", "all", "--reason", "new")
        self.till("0101", "cards", card_no="6001")
        self.till("0101", "sales", card_no="6001", order_no="S1", amount=100, tenders=[{"type": "cash", "amount": 100}])

        self.assertEqual(before, [False] * 3)
        wait_until(lambda: all(done()))

    def test_an_owner_s_large_picture_and_colour_are_on_a_poster_that_names_its_store(self):
        page, providers = self.page, Providers(self.chain.dir)
        providers.start()
        self.addCleanup(providers.stop)
        self.chain.add_crm(**providers.settings(), public_listen=f"127.0.0.1:{free_port()}",
                           public_url="https://m.example.com", sign_in_template="SMS_CODE", trusted_proxies="127.0.0.1")
        self.chain.tribctl("store", "set", "0102", "--address", "杭州市滨江区示范路 2 号", "--reason", "new")
        large = pathlib.Path(TOP, "docs/pictures/today.zh.png")
        self.assertGreater(large.stat().st_size, 16384)

        page.sign_in("author1")
        page.move("/brand")
        page.upload("Logo", pathlib.Path(TOP, "README.md"))
        page.see("This file is no image", "[role=alert]")
        page.upload("Logo", large)
        page.see("The picture was made smaller")
        page.type("Colour", "#ffcc00")
        page.click("Save")
        page.see("text cannot be read on this colour", "[role=alert]")
        page.type("Colour", "#8a2b3d")
        page.click("Save")
        wait_until(lambda: page.js("return document.querySelector('.brand img').src.startsWith('data:')"))
        page.look("brand")
        page.move("/posters?store=0909")
        page.see("0909", ".nothing")
        page.move("/posters?store=0102")
        wait_until(lambda: page.js("return document.querySelector('.qr-code')?.complete"), what="the code")
        page.look("poster")

        self.assertRegex(page.look_printed("poster"), r"(?s)^demo\s+For members.*示范路 2 号.*store=0102$")
        self.assertEqual(page.js("return document.querySelector('.poster').style.backgroundColor"), "rgb(138, 43, 61)")
        self.assertGreater(page.js("return document.querySelector('.poster .chain-name img').naturalWidth"), 90)
        scanned = subprocess.run(["zbarimg", "-q", "--nodbus", "--raw", page.pictures / "poster.print.png"],
                                 capture_output=True, text=True, check=False).stdout
        self.assertEqual(scanned.strip(), "https://m.example.com/?store=0102")
        page.choose("Store", "All stores")
        wait_until(lambda: page.js("return document.querySelectorAll('.qr-code').length") == 2, what="both posters")
        pdf = base64.b64decode(page.driver.execute_cdp_cmd("Page.printToPDF", {})["data"])
        self.assertEqual(len(re.findall(rb"/Type /Page\b", pdf)), 2)

    def test_an_owner_adds_a_colleague(self):
        page, url = self.page, f"{self.chain.hq()['url']}/v1/users/boss"
        self.chain.tribctl("user", "add", "boss", "--role", "owner")
        http(f"{url}/password", "POST", self.chain.hq()["token"],
             {"password": self.chain.state["console"]["users"][0]["password"], **WHY})
        session = self.session_of("boss")
        code = totp_code(http(f"{url}/totp", "POST", session, {})[2]["secret"])
        page.recovery_codes["boss"] = http(f"{url}/totp/confirmation", "POST", session,
                                           {"code": code})[2]["recovery_codes"]
        page.sign_in("boss")
        page.move("/users")

        page.click("Add user")
        page.type("User name", "王芳")
        page.choose("Role", "Finance")
        page.submit()

        page.see("Invitation for 王芳")
        page.click("Done")
        self.assertEqual([row[-1] for row in page.rows() if row[0] == "boss"], [""])
        self.assertIn("Sign-in and security", page.js("return document.querySelector('.me').textContent"))


@pytest.mark.extended
class Import(NewChainCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.tokens["approver2"] = cls.chain.tribctl("user", "add", "approver2")["token"]
        cls.require_approval()

    def upload(self, content):
        path = pathlib.Path(self.chain.dir, "old.csv")
        path.write_bytes(content)
        self.visit("approver1", "/import")
        self.page.upload("The old system’s export", path)

    def choose(self, label, text):
        self.page.settle()
        self.page.choose(label, text)

    def taken(self):
        return self.chain.sql("SELECT count(*), coalesce(sum(principal), 0) FROM trib.taken")[0]

    def test_the_plan_comes_first_and_an_approved_import_takes_each_card_once(self):
        page = self.page
        rows = [f"{7000 + n},0101,会员{n},,10,2,正常" for n in range(300)]  # more than one page
        self.upload("\n".join(["会员卡号,开卡门店,姓名,手机号,余额,赠送金,卡状态", *rows,
                               "6001,西湖店,王小明,13800135678,350,50,挂失"]).encode("gbk"))

        page.see("there is no such store", ".import-plan")
        page.look("import-problems", phone=True)
        self.choose("Home store: 西湖店", "0102")
        page.see("the card is not active", ".import-plan")
        self.choose("Card status: 挂失", "Import, and block")
        page.see("First say whether", ".import-plan")
        self.choose("Does “余额” include the bonus?", "It includes the bonus")
        page.see("Cards to import: 301, with ¥3,350.00 and 0 points. Blocked: 1.", ".import-plan")
        page.look("import-plan")
        page.click("Start the import")
        page.submit()
        page.see("at most 301 cards, none with more than ¥350.00", ".decision")
        self.assertEqual(list(self.taken()), ["0", "0"])

        proposal, = self.ask("approver2", "GET proposals")[1]["items"]
        self.ask("approver2", f"POST proposals/{proposal['id']}/approve", WHY)
        page.click("Start the import")
        page.submit()

        page.see("Cards imported: 301.", ".import-upload")
        page.see("No card is left to import.", ".import-plan")
        self.assertEqual(list(self.taken()), ["301", "270000"])

    def test_a_guessed_balance_must_be_checked_and_no_column_counts_twice(self):
        page = self.page
        self.upload("卡号,开卡门店,累计,结存\n5001,0101,900.00,20.00\n5002,0101,800.00,10.00\n".encode())

        page.see("Some columns are guessed", ".import-plan")
        self.assertNotIn("Start the import", page.text())
        self.choose("Balance, with the bonus", "结存")
        page.see("with ¥30.00", ".import-plan")
        page.click("I have checked that")
        page.see("Start the import")
        self.choose("Bonus", "结存")

        page.see("cannot stand for two amounts")

    def test_a_file_that_is_no_export_is_refused(self):
        self.upload(b"PK\x03\x04 broken")

        self.page.see("Nothing was changed.", ".import-upload [role=alert]")
        self.assertEqual(self.page.texts(".import-plan"), [])


@pytest.mark.extended
class Codes(NewChainCase):
    def test_account_codes_are_kept_at_hq_for_everybody_s_vouchers(self):
        page = self.page
        day = self.till("0101", "cards", card_no="6001")["business_day"]
        self.till("0101", "top-ups", card_no="6001", order_no="T1", paid=5000, tender="wechat")
        self.chain.wait_booked()
        address = f"/vouchers?month={day[:7]}&entity=default"
        self.visit("finance1", address)

        page.click("Set account codes")
        page.type("Receipts · WeChat Pay", "１０１２０１")
        page.type("Code of 0101", "D7")
        page.look("account-codes", phone=True)
        page.submit()
        self.visit("approver1", address)

        self.assertRegex(page.download("Download vouchers").decode("gbk"), r",101201,50\.00,0\.00,(?s:.*),D7,")
