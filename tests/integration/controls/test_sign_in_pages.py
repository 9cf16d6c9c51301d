"""The console's pages for an invitation, TOTP, the password and a token, in a real browser."""

import pytest

from console_case import ConsoleCase, OneDayChain
from harness import http
from hq_case import PASSWORD, totp_code

ENTER = "\ue007"


@pytest.mark.extended
class SignInPages(ConsoleCase):
    @classmethod
    def make_chain(cls):
        return OneDayChain(stores=1, regions=1)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.invitation = cls.chain.tribctl("user", "reset", "approver1")["invitation"]
        cls.password = cls.chain.state["console"]["users"][0]["password"]
        cls.chain.restart_with(cls.chain.hq(), "dual_approval = yes")

    def status_of(self, token):
        return http(f"{self.chain.hq()['url']}/v1/session", "GET", token)[0]

    def test_an_invited_approver_chooses_a_password_and_sets_up_totp(self):
        page = self.page
        page.driver.delete_all_cookies()
        page.driver.get(self.chain.state["console"]["url"])
        page.see("·", "h1")
        page.speak("en")
        page.click("I have an invitation")
        page.type("Invitation code", self.invitation)
        for first, second, words in ((PASSWORD, "something else", "do not match"),
                                     ("password123", "password123", "easy")):
            page.type("New password", first)
            page.type("Confirm new password", second + ENTER)
            page.see(words, "[role=alert]")
        page.look("invitation", phone=True)
        page.type("New password", PASSWORD)
        page.type("Confirm new password", PASSWORD + ENTER)

        page.see("Or enter this key manually")
        page.look("totp-secret", phone=True)
        secret = page.text(".secret").replace(" ", "")
        self.assertTrue(page.js("return document.querySelector('.qr-code').naturalWidth"))
        page.type("Code from your authenticator app", totp_code(secret) + ENTER)
        page.see("shown only now")
        page.refresh()
        page.look("recovery-codes", phone=True)
        codes = page.download("Save as a file").decode().split()
        self.assertEqual((len(codes), codes), (10, page.text(".secret").split()))
        page.click("I have saved them")
        page.settle()

        page.click_in_user_menu("Sign out")
        page.type("User name", "approver1")
        page.type("Password", PASSWORD + ENTER)
        page.type("Verification or recovery code", codes[0] + ENTER)
        page.settle()
        page.click_in_user_menu("Sign-in and security")
        page.see("Recovery codes left: 9")

    def test_a_user_makes_a_token_and_changes_the_password_with_the_old_one(self):
        page = self.page
        page.sign_in("finance1")
        page.click_in_user_menu("Sign-in and security")

        page.click("Create new token")
        page.type("Current password", "not the password" + ENTER)
        page.see("is wrong", "[role=alert]")
        page.type("Current password", self.password + ENTER)
        page.see("shown only now")
        token = page.text(".secret")
        self.assertEqual(self.status_of(token), 200)
        page.look("security", phone=True)

        page.click("Change password")
        page.type("Current password", self.password + ENTER)
        page.type("New password", PASSWORD)
        page.type("Confirm new password", PASSWORD + ENTER)
        page.see("Your password has been changed")
        self.assertEqual(self.status_of(token), 401)
        self.assertEqual(http(f"{self.chain.hq()['url']}/v1/session", "POST", None,
                              {"user": "finance1", "password": PASSWORD})[0], 201)
