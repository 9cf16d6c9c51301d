"""The console's sign-in, and its screens Today and Stores, work in Chromium."""

import datetime
import zoneinfo

import pytest

from console_case import DESKTOP, EVERYTHING, PHONE, ConsoleCase, yuan
from harness import http, wait_until
from incarnations_case import REASON

NAMES = {"0101": ("人民广场店", "People’s Square"), "0102": ("静安寺店", "Jing’an Temple"), "0201": ("武林门店", "Wulinmen"),
         "0202": ("滨江店", "Binjiang")}
HOSTILE = "<script>alert(1)</script><img src=x>"
LONG = "杭州萧山国际机场四号航站楼国内出发层安检后中央商业区靠近十二号登机口的南溪茶铺店"


@pytest.mark.extended
class Today(ConsoleCase):
    """A store counts as offline after 30 seconds. So the tests with "all_online" in their names come first; then the
    link of store 0202 is cut for good, and a late test checks its state. Only the restart of HQ follows, which would
    begin the wait anew."""

    is_cut = False

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for n, (store, (zh, en)) in enumerate(NAMES.items(), 1):
            cls.name(store, zh, en)
            cls.account = cls.till(store, "cards", card_no=f"6{store}")["account"]
            cls.till(store, "top-ups", order_no="T", card_no=f"6{store}", paid=20000 * n, tender="wechat")
            for k in range(3):
                cls.till(store, "sales", order_no=f"S{k}", card_no=f"6{store}", amount=1850 * n + k)
        cls.till("0101", "refunds", order_no="R", of={"store": "0101", "order_no": "S0"}, amount=600)
        cls.chain.wait_booked()
        cls.chain.wait_reported()

    @classmethod
    def name(cls, store, zh, en):
        cls.chain.tribctl("store", "set", store, "--name", zh, "--name-en", en, *REASON)

    def setUp(self):
        if "all_online" in self.id():
            self.assertFalse(self.is_cut, "the name of another test sorts before this one's")
        elif not self.is_cut:
            self.chain.cut(self.chain.store("0202"), "reset")
            type(self).is_cut = True

    def expect_figures(self, stores):
        def day(column):
            return yuan(self.number(f"SELECT sum({column}) FROM book.day WHERE store LIKE '{stores}'"))
        liability = self.number(f"SELECT sum(principal + bonus) FROM book.liability WHERE issuer LIKE '{stores}'")
        n = self.number(f"SELECT count(*) FROM book.day WHERE store LIKE '{stores}'")
        self.assertEqual(self.page.metrics(), {"Sales": day("sales"), "Received": day("top_ups"), "Orders": str(3 * n),
                                               "Top-ups": day("top_ups"), "New members": str(n)})
        self.page.see(f"Refunds today: {day('refunds')}", ".metrics")
        self.page.see(f"Liability {yuan(liability)}", ".metrics")

    @pytest.mark.quick
    def test_all_online_today_has_the_figures_of_the_books(self):
        self.visit("finance1", "/today")
        self.expect_figures("%")
        self.assertEqual([row[1] for row in self.page.rows()], [yuan(fen) for fen, in self.chain.sql(
            "SELECT sum(sales) FROM book.day GROUP BY store ORDER BY 1 DESC")])
        self.page.look("today")
        self.page.look("today-phone", phone=True)
        self.assertNotIn("Sign out", self.page.look_printed("today"))

    def test_on_a_phone_the_menu_is_one_row_and_leads_to_each_tab(self):
        self.visit("finance1", "/today")
        self.page.resize(PHONE)
        self.addCleanup(self.page.resize, DESKTOP)
        row = self.page.js("return [...document.querySelectorAll('.menu :is(a, button)')]"
                           ".filter(e => e.checkVisibility()).map(e => [e.innerText, e.getBoundingClientRect().top])")

        for words in ("More", "Finance", "Reconciliation", "Shifts", "More"):
            self.page.click(words)
        self.page.keep("menu-phone.png")
        tabs = self.page.texts(".tabs a"), self.page.texts(".tabs [aria-current]")
        self.page.click("Settings")

        self.assertEqual(row, [[words, row[0][1]] for words in (*EVERYTHING[:4], "More")])
        self.assertEqual(tabs, (["Day close", "Shifts", "Bills"], ["Shifts"]))
        self.page.see("Settings", "h1")
        self.assertEqual(self.page.texts("#menu-rest.open"), [])

    def test_without_trib_crm_its_pages_say_so_and_a_card_s_page_has_none_of_its_parts(self):
        account = self.chain.sql("SELECT trib.format_account(account) FROM trib.account LIMIT 1")[0][0]
        self.visit("approver1", f"/cards?account={account}")
        self.page.see("Profile")

        self.assertEqual(self.page.texts(".crm, .failure"), [])
        for address in ("/stages", "/campaigns", "/messages", "/tickets", "/follow-ups", "/payments", "/renewals",
                        "/integrations"):
            self.page.move(address)
            self.page.see("This chain has not set it up", "main")

    def test_the_first_language_is_the_browser_s(self):
        self.visit("finance1", "/today")
        self.addCleanup(self.page.speak, "en")

        for accepted, title in (("de-DE,en-GB,zh-CN", "Today"), ("zh-TW,en", "今日")):
            self.page.driver.execute_cdp_cmd("Emulation.setUserAgentOverride",
                                             {"userAgent": "a test", "acceptLanguage": accepted})
            self.page.js("localStorage.clear(); localStorage.language = 'zh'")  # as an earlier version has left it
            self.page.go("/today")

            self.assertEqual((self.page.text("h1"), self.page.js("return localStorage.length")), (title, 1))

    def test_times_are_the_chain_s_and_not_the_browser_s(self):
        self.visit("finance1", "/today")
        at = datetime.datetime.fromisoformat(self.page.js("return document.querySelector('.as-of time').dateTime"))
        self.assertIn(at.astimezone(zoneinfo.ZoneInfo("Asia/Shanghai")).strftime("%H:%M"), self.page.text(".as-of"))

    def test_all_online_a_regional_manager_sees_only_their_stores(self):
        self.visit("region2", "/today")
        self.expect_figures("02%")
        self.page.look("today-region")
        self.page.click("Stores")
        self.page.see("Last day closed")
        self.assertEqual([row[0] for row in self.page.rows()], ["0201Wulinmen", "0202Binjiang"])

    def test_with_an_offline_store_nothing_is_shown_as_zero(self):
        def is_offline():
            """Today goes by the books, and Stores by what HQ has heard since it last wrote there."""
            behind, stores = (self.ask("finance1", "GET today")[1]["coverage"]["behind"],
                              self.ask("finance1", "GET stores")[1]["items"])
            return [(store["store"], store["state"])
                    for store in (*behind, *stores) if store in behind or store["state"] != "online"] \
                == [("0202", "offline")] * 2
        wait_until(is_offline, bound=120, every=0.25)
        # A week ago, 0101 sold half of what the three online stores have sold today, and 0202 sold much more.
        self.chain.sql("""INSERT INTO trib.slot_total (minutes, business_day, store, slot, kind, count, amount)
            SELECT 60, trib.day_at(s, now()) - 7, s.store, date_trunc('hour', now()) - interval '7 days 2 hours', 36, 1,
                CASE code WHEN '0101' THEN 16654 ELSE 900000 END
            FROM trib.store s WHERE code IN ('0101', '0202')""")
        self.visit("approver1", "/today")
        self.page.see("Binjiang is offline", ".tasks")
        self.assertNotIn("relay", self.page.text())
        self.page.see("3 of 4 stores are up to date")
        self.assertEqual(self.page.rows()[0][1:], ["≥ ¥222.03", "—", "≥ ¥800.00", "—"])
        self.page.see("+100.0% vs last ", ".metrics")
        self.page.see(", excluding offline stores", ".metrics")
        self.assertEqual(self.page.metrics()["Top-ups"], "≥ ¥2,000.00")
        self.assertEqual(self.page.saved()[0][3:], ["≥22203", "900000", "≥80000", "", ""])
        self.page.look("store-offline")
        self.page.js("document.querySelector('.tasks a[href*=stores]').click()")
        self.page.see("check the router", ".el-drawer")
        self.page.look("stores-detail")

    def test_all_online_stores_are_found_and_opened_by_the_keyboard(self):
        # The page says that all is well only after the store's first health report.
        wait_until(lambda: all(store["mode"] for store in self.ask("finance1", "GET stores")[1]["items"]))
        self.visit("finance1", "/stores")
        self.assertEqual([[row[0], row[1], row[5], row[6], row[-1]] for row in self.page.saved()], [
            [store, NAMES[store][1], state.title(), *rest] for store, state, *rest in self.chain.sql(
                "SELECT store, s.state, stored_seq - booked_seq, sales"
                " FROM book.store_status s JOIN book.day USING (store) ORDER BY 1")])
        self.page.look("stores")
        self.page.look("stores-phone", phone=True)
        self.page.type("Store code or name", "静安")
        self.assertEqual([row[0] for row in self.page.rows()], ["0102Jing’an Temple"])
        self.page.tab_to(self.page.text(".row-opener"))
        self.page.press("\ue007")  # Enter
        self.page.see("No problems", ".el-drawer")
        self.assertEqual(
            self.page.js("return getComputedStyle(document.querySelector('.el-drawer')).transitionDuration"), "0s",
            "this browser asks for less motion")
        self.page.press("\ue00c")  # Esc
        wait_until(lambda: self.page.js("return location.hash") == "#/stores")
        self.page.type("Store code or name", "nothing")
        self.page.see("No store matches")

    def test_names_are_only_text_and_a_long_one_fits(self):
        for store, name in (("0101", HOSTILE), ("0102", LONG)):
            self.addCleanup(self.name, store, *NAMES[store])
            self.name(store, name, name)
        self.visit("finance1", "/today")
        self.assertEqual([row[0] for row in self.page.rows()[2:]], [LONG, HOSTILE])
        self.assertEqual(self.page.js("return document.querySelectorAll('main script, main img').length"), 0)
        self.page.look("odd-names", phone=True)

    def test_without_hq_old_figures_stay(self):
        self.visit("finance1", "/stores")
        self.page.type("Store code or name", "020")
        self.chain.kill(self.chain.hq())
        try:
            self.page.refresh()
            self.page.see("Showing data as of")
            self.assertEqual(len(self.page.rows()), 2)
            self.page.look("hq-killed")
            self.page.click("Home")
            self.page.see("The server cannot be reached", ".failure")
            self.page.look("error")
            self.page.click("Stores")
            self.page.see("Stores", "h1")
            self.page.settle()
        finally:
            self.chain.start(self.chain.hq())
        self.page.click("Retry")  # the restart has ended the session
        self.page.see("Your session has ended", "dialog")
        self.page.look("session-ended")
        self.page.type("Password", self.chain.state["console"]["users"][0]["password"] + "\ue007")
        self.page.see("Wulinmen", "table")

    def test_slow_answers_are_waited_for_and_not_asked_for_again(self):
        """Otherwise each new call would make the answer to the last one outdated, and none would ever be shown."""
        self.visit("finance1", "/today")
        calls = self.page.js("""const fetched = [], real = fetch
            window.fetch = (...call) => (fetched.push(call[0]), real(...call))
            for (let i = 0; i < 3; i++) document.dispatchEvent(new Event('visibilitychange'))
            return fetched""")
        self.assertEqual(calls.count("/v1/today"), 1)
        self.assertIn("/v1/session", calls, "a tab to which the user returns asks whether its session is valid")

    def test_screens_that_do_not_refresh_themselves_are_locked_too(self):
        self.page.sign_in("finance1")
        self.page.go("/liability")
        self.ask("finance1", "DELETE sessions")
        self.page.refresh()
        self.page.see("Your session has ended", "dialog")

    def test_users_without_an_approver_are_warned_before_they_submit(self):
        for name, words in (("finance1", "after another user approves"),
                            ("approver1", "takes effect immediately")):
            self.page.sign_in(name)
            self.page.go(f"/cards?account={self.account}")
            self.page.click("Adjust balance")
            self.page.see(words, ".change-form")

    def test_no_tab_goes_on_in_the_name_of_another_user(self):
        self.page.sign_in("finance1")
        first = self.page.driver.current_window_handle
        self.page.driver.switch_to.new_window("tab")
        self.page.probe_tab()
        self.page.sign_in("approver1")
        self.page.close_window(then=first)
        self.page.see("approver1", ".top")

    def test_signing_out_leaves_nothing_and_a_wrong_password_is_said(self):
        self.visit("finance1", "/today")
        self.assertEqual(self.page.js("return document.cookie"), "")
        self.page.click_in_user_menu("Sign out")
        self.page.type("User name", "finance1")
        self.page.type("Password", "not the password\ue007")
        self.page.see("The name or the password is wrong")
        self.assertEqual(self.page.driver.get_cookies(), [])
        self.page.look("sign-in")

    def test_signing_out_everywhere_ends_their_other_sessions(self):
        self.visit("finance1", "/today")
        self.assertEqual(self.ask("finance1", "GET session")[0], 200)
        self.page.click_in_user_menu("Sign out everywhere")
        self.page.see("Forgot your password?")
        self.assertEqual(http(f"{self.chain.hq()['url']}/v1/session", "GET", self.tokens["finance1"])[0], 401)
