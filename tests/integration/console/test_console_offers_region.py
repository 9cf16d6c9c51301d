"""The console's screen Offers with its editor, and a region's page from its relay, work in Chromium."""

import base64
import contextlib
import json
import pathlib
from concurrent.futures import ThreadPoolExecutor

import pytest

from console_case import ConsoleCase, yuan
from harness import TOP, http, wait_until
from incarnations_case import REASON

ENTER = "\ue007"
RULES = pathlib.Path(TOP, "deploy/examples/rules")
NAMES = {"0101": ("人民广场店", "People’s Square"), "0102": ("静安寺店", "Jing’an Temple"), "0201": ("武林门店", "Wulinmen"),
         "0202": ("滨江店", "Binjiang")}
LINES = [{"sku": "CUP", "qty": 1000, "amount": 12000}]


@pytest.mark.extended
class Pages(ConsoleCase):
    """Region 2's link is down from the start, since HQ reports its stores as offline only after 30 seconds. The test of
    that is the last but one, and the last kills HQ."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for n, (store, (zh, en)) in enumerate(NAMES.items(), 1):
            cls.chain.tribctl("store", "set", store, "--name", zh, "--name-en", en, *REASON)
            cls.till(store, "cards", card_no=f"6{store}")
            cls.till(store, "top-ups", order_no="T", card_no=f"6{store}", paid=20000 * n, tender="wechat")
            cls.till(store, "sales", order_no="S", card_no=f"6{store}", lines=LINES)
        cls.chain.wait_booked()
        cls.day = str(cls.chain.sql("SELECT min(business_day) FROM book.day")[0][0])
        file = json.loads((RULES / "autumn.json").read_bytes())
        # The editor must keep these, though it would write the last two in another way.
        file["account_types"][0].update(offline_keep=70000, clawback="refuse")
        file["top_ups"][0]["bearer"] = {"hq": 10, "issuer": 30}
        file["prices"][1]["value"] = "92折"
        file["points"][1]["multiplier"] = {"num": 6, "den": 2}
        cls.folder = cls.page.downloads.parent
        (cls.folder / "autumn.json").write_text(json.dumps(file), "utf-8")
        (cls.folder / "members.csv").write_bytes((RULES / "members.csv").read_bytes())
        cls.chain.tribctl("rules", "publish", str(cls.folder / "autumn.json"), *REASON)
        cls.require_approval()
        wait_until(lambda: cls.chain.sql("SELECT DISTINCT state, stored_seq - booked_seq,"
                                         " rules_version = (SELECT max(version) FROM trib.rule_set)"
                                         " FROM book.store_status") == [["online", "0", "t"]])
        cls.chain.wait_booked()
        cls.chain.cut(cls.chain.relay(2), "reset")

    def as_user(self, name):
        """HQ, for tribctl."""
        return {**self.chain.hq(), "token": self.session_of(name)}

    # Offers

    def source(self, path):
        """(the file, its price lists)"""
        text, *lists = base64.b64decode(self.ask("author1", f"GET {path}/source")[1]["source"]).split(b"\0")
        return json.loads(text), lists

    def newest(self):
        return self.number("SELECT max(version) FROM trib.rule_set")

    def fill(self, rule, label, text):
        if not self.page.texts(f'[data-rule="{rule}"] .rule-form'):
            self.page.click(None, f'[data-rule="{rule}"] > b + button')
            wait_until(lambda: self.page.texts(f'[data-rule="{rule}"] .rule-form'))
        field = self.page.driver.find_element("css selector", f'[data-rule="{rule}"] input[aria-label="{label}"]')
        field.send_keys("\ue009a\ue000", text)  # Ctrl+A first

    def propose(self, reason, refused=None):
        self.page.settle()
        self.page.click("Submit…")
        self.page.see("after another user approves them", ".change-form")
        self.page.submit(reason, refused)

    def test_rules_are_edited_tried_proposed_approved_and_rolled_out(self):
        before = self.newest()
        file, lists = self.source(f"rules/{before}")
        self.begin_draft()
        rule = self.add_rule("promotions", "Amount off with minimum spend")
        self.fill(rule, "Threshold", "130")
        self.page.see("¥10.00 short", ".quote")
        self.fill(rule, "Threshold", "1x")
        self.page.see("” · Threshold: must be an amount such as 100 or 19.90", ".findings")
        self.assertTrue(self.page.js("return document.querySelector('.page-actions .el-button--primary').disabled"))
        self.fill(rule, "Threshold", "15")
        self.page.see("“Spend ¥15, ¥20 off” · Steps: take ¥20.00 off from ¥15.00 on", ".findings")
        self.page.speak("zh")
        self.page.see("“Spend ¥15, ¥20 off” · 各档：满 ¥15.00 减 ¥20.00，等于白送", ".findings")
        self.page.speak("en")
        self.fill(rule, "Threshold", "100")
        self.fill(rule, "Discount", "19.9")
        self.page.see("¥100.10", ".quote")
        self.page.speak("zh")
        self.fill("evening-tea", "优惠", "0.75")
        self.page.see("顾客只付 7.5%", "[data-rule=evening-tea]")
        self.fill("evening-tea", "优惠", "7.5")
        self.page.see("满 ¥100 减 ¥19.90", ".changes")
        self.page.speak("en")
        self.page.pick_date("Business day", self.day)
        self.page.click("Estimate")
        self.page.see("By store", ".costs")
        (self.folder / "draft.json").write_bytes(self.page.download("Download file"))
        costs = self.chain.tribctl("rules", "try", str(self.folder / "draft.json"), "--since", self.day,
                                   "--until", self.day, node=self.as_user("author1"))
        self.assertIn(["Spend ¥100, ¥19.90 off", "¥0.00", "¥79.60"], self.page.rows(".costs table"))
        self.assertEqual(self.page.texts(".costs .metric dd:not(.hint)")[:2],
                         [str(costs["receipts"]), yuan(costs["cost"])])
        by_rule = self.page.saved(".costs > div > .table-scroll")
        self.page.click("By store", "summary")
        by_store = self.page.saved(".costs details")
        self.assertEqual([sum(int(row[2]) for row in rows) for rows in (by_rule, by_store)], [costs["cost"]] * 2)
        for rows, key in ((by_rule, "rule"), (by_store, "store")):
            self.assertEqual({row[0]: row[1] for row in rows if row[1] != "0"},
                             dict(self.chain.sql(f"SELECT {key}, sum(amount) FROM book.discount GROUP BY 1")))
        self.page.js("scrollTo(0, 0)")
        self.page.look("offers-editor")
        self.page.look("offers-editor-phone", phone=True)
        self.propose("For the holidays")
        self.page.see("Pending approval", ".facts")
        self.assertNotIn("Approve and roll out", self.page.text())
        proposal = self.number("SELECT max(id) FROM trib.proposal")
        self.assertEqual(self.ask("author1", f"POST proposals/{proposal}/approve", {})[0], 403)
        self.assertEqual(self.newest(), before)

        file["promotions"][2]["value"] = 25
        file["promotions"].append({"id": rule, "name": "Spend ¥100, ¥19.90 off", "type": "fixed",
                                   "steps": [{"min": 10000, "value": 1990}]})
        self.assertEqual(self.source(f"proposals/{proposal}"), (file, lists))

        self.visit("approver1", "/offers")
        self.page.see("Awaiting approval: For the holidays", ".decision")
        self.page.click("View")
        self.page.see("Spend ¥100, ¥19.90 off", ".added")
        self.assertEqual((len(self.page.texts(".added")), len(self.page.texts(".changed"))), (1, 1))
        self.page.see("Kept for offline sales in the usual store: ¥700", ".changes")
        self.page.click("Approve and roll out…")
        self.page.submit()

        def has_arrived():
            self.page.click("Refresh")
            self.page.settle()
            return "2 of 4 stores have received this version" in self.page.text(".rollout")
        wait_until(has_arrived)
        self.assertEqual(self.page.rows(".rollout table")[0][:2], ["0201Wulinmen", "◐Rolling out"])
        saved = sorted([row[0], row[2]] for row in self.page.saved(".rollout"))
        wait_until(lambda: self.chain.sql("SELECT store, rules_version FROM book.store_status ORDER BY 1") == saved,
                   what=f"{saved} in the view, which HQ writes a moment later,")
        self.page.js("document.querySelector('.el-message')?.remove()")
        self.page.look("offers-rollout")
        self.assertIn("Spend ¥100", self.page.look_printed("offers"))
        self.assertEqual(self.till("0101", "quotes", card_no="60101", lines=LINES)["payable"], 10010)
        self.page.move("/versions")
        self.page.see("author1 / approver1", ".versions")
        self.assertEqual([[row[0], row[-1]] for row in self.page.saved(".versions")], self.chain.sql(
            "SELECT version, count(store) FROM trib.rule_set LEFT JOIN book.store_status ON rules_version = version"
            " GROUP BY 1 ORDER BY 1 DESC"))
        self.page.look("offers")

    def test_proposals_are_made_taken_back_and_rejected_by_the_keyboard(self):
        page, before = self.page, self.newest()

        def enter(*stops):
            for words in stops:
                page.settle()
                page.tab_to(words)
                page.press(ENTER)

        def give(reason):
            wait_until(lambda: page.js("return document.activeElement.id") == "field-reason",
                       what="the focus in the form")
            page.press(reason)
            enter("Submit")

        self.visit("author1", "/offers")
        page.go("/versions")  # so that the focus begins at the top
        enter("1")
        page.see("Version 1", "h1")
        enter("Copy and edit")
        page.see("Edit offers", "h1")
        enter("Submit…")
        give("Back to the start")
        page.see("Pending approval", ".facts")
        self.assertEqual(page.texts(".page-actions .el-button"), ["Withdraw…"])
        enter("Withdraw…")
        give("Too early")
        page.see("Withdrawn", ".facts")

        file = {"name": "plain", "account_types": [{"name": "default"}]}
        proposal = self.ask("author1", "POST rules", {"rules": file, "reason": "Nothing off"})[1]["id"]
        for verb in ("approve", "reject"):
            self.refuse(["finance1", "support1", "region1"], f"POST proposals/{proposal}/{verb}", {})
        self.visit("approver1", "/versions")
        enter("Nothing off")
        page.see("plain", "h1")
        enter("Reject…")
        give("Members expect more")
        page.see("Members expect more", ".facts")
        self.assertEqual((self.chain.sql(f"SELECT state, decided_by FROM trib.proposal WHERE id = {proposal}"),
                          self.newest()),
                         ([["rejected", "approver1"]], before))

    def test_a_draft_outlives_a_stray_click_and_a_failure_until_it_is_discarded(self):
        page = self.page
        self.begin_draft()
        page.type("Name of the version", "kept")
        page.type("Quantity", "some")
        page.see("Line 1 · Quantity: must be a number above 0", ".receipt")
        page.click(None, ".inbox")
        page.click("Keep editing")
        wait_until(lambda: not page.texts(".el-message-box"))
        page.settle()
        self.propose("Asked for by 13800135678", refused="Remove the phone or card number")
        with page.without_server():
            page.submit("For the spring", refused="The server cannot be reached")
            self.assertEqual(page.js("return document.querySelector('#field-reason').value"), "For the spring")
            page.click("Cancel")
            page.type("Name of the version", "still kept")
            page.settle()  # or the check of the last key could succeed later, and leave nothing to retry
            page.see("The server cannot be reached", ".findings")
        page.click("Retry", ".findings button")
        wait_until(lambda: "cannot be reached" not in page.text(".findings"))
        self.assertEqual(json.loads(page.download("Download file"))["name"], "still kept")
        page.click("Discard…")
        page.click("Discard")
        page.see("New offer")

    def test_a_large_file_is_edited_below_the_server_s_limit(self):
        page, path = self.page, self.folder / "large.json"
        file = {"name": "large", "account_types": [{"name": "default"}], "promotions": [
            {"id": f"r{n}", "type": "fixed", "value": 100, "sku": [f"A{100 * n + k}" for k in range(100)]}
            for n in range(600)]}
        path.write_text(json.dumps(file, indent=4), "ascii")
        self.assertGreater(path.stat().st_size, 2 ** 20)
        self.begin_draft()
        page.driver.find_element("css selector", "input[type=file]").send_keys(str(path))
        page.see("30 of 600 are shown")
        page.type("Find by name", "r0")
        self.fill("r0", "Discount", "11")
        page.see("¥109.00", ".quote")
        page.settle()
        self.assertEqual(page.texts(".findings .danger"), [])
        file["promotions"][0]["value"] = 1100
        self.assertEqual(json.loads(page.download("Download file")), file)

    def test_a_draft_does_not_undo_what_a_colleague_has_published_meanwhile(self):
        self.begin_draft()
        file, _ = self.source(f"rules/{self.newest()}")
        parts = self.ask("author1", "POST rule-drafts",
                         {"file": json.dumps(file), "lists_of_version": self.newest()})[1]
        proposal = self.ask("author1", "POST rules", {**parts, "reason": "A colleague's"})[1]["id"]
        self.assertIn("version", self.ask("approver1", f"POST proposals/{proposal}/approve", {})[1]["outcome"])
        self.fill("bonus", "Bonus", "60")
        self.page.see("A colleague has published", ".findings")
        self.propose("Too late", refused="A colleague has published")
        self.page.click("Cancel")
        self.assertEqual(self.number("SELECT max(id) FROM trib.proposal"), proposal)

    def test_what_the_editor_does_not_know_stays_in_the_file(self):
        file = {"name": "odd", "account_types": [{"name": "default"}], "lotteries": [{"id": "draw", "odds": 7}],
                "promotions": [{"id": "a", "type": "fixed", "steps": [{"min": 100, "value": 10, "tag": "x"}],
                                "when": {"moon": "full", "birthday": True}},
                               {"id": "b", "type": "bundle", "value": [1]}, 7]}
        self.begin_draft()
        self.page.click("File")
        self.page.js("const field = document.querySelector('textarea'); field.value = arguments[0];"
                     " field.dispatchEvent(new Event('input'))",
                     json.dumps(file))
        self.page.click("Form")
        self.fill("a", "Discount", "0.2")
        self.page.click(None, ".fold > button")
        self.page.click("Birthday")
        self.page.see('when.moon: "full"', ".edited")
        file["promotions"][0]["steps"][0]["value"] = 20
        del file["promotions"][0]["when"]["birthday"]
        self.assertEqual(json.loads(self.page.download("Download file")), file)

    def test_when_a_version_waits_a_draft_does_not_start_it_unseen(self):
        file = {"name": "spring", "account_types": [{"name": "default"}]}
        proposal = self.ask("author1", "POST rules", {"rules": file, "at": "2099-03-01", "reason": "Spring"})[1]["id"]
        self.assertIn("version", self.ask("approver1", f"POST proposals/{proposal}/approve", {})[1]["outcome"])
        self.begin_draft()
        self.assertNotIn("they cancel it", self.page.text(".findings"))
        self.page.pick_date("Starts", "2099-02-01")
        self.page.see("is scheduled for 2099-03-01 00:00", ".findings")
        (self.folder / "Members (1).csv").write_text("sku,price\n1,100\n", "ascii")
        self.page.driver.find_element("css selector",
                                      "input[type=file]").send_keys(str(self.folder / "Members (1).csv"))
        self.page.see("No rule uses the price list", ".findings")

    def test_each_kind_that_can_be_added_is_one_that_the_server_reads(self):
        self.begin_draft()
        self.page.js("""for (const menu of document.querySelectorAll('.section-head select.add'))
            for (let i = 1; i < menu.length; i++)
                menu.selectedIndex = i, menu.dispatchEvent(new Event('change', { bubbles: true }))""")
        self.page.click(None, "[data-section=prices] li:nth-last-child(2) > b + button")
        self.page.click("Articles: Choose")  # a price for each piece must say of what
        self.page.type("Search", "CUP")
        self.page.click("CUP", ".picker-choices label")
        self.page.see("Articles: CUP", ".changes")
        self.page.settle()
        self.assertEqual(len(self.page.texts(".changes .added")), 29)
        self.assertEqual(self.page.texts(".findings .danger, .added code"), [])

    def test_only_some_roles_try_rules_and_a_mistake_has_both_languages(self):
        file = {"file": (RULES / "autumn.json").read_text("utf-8")}
        self.assertEqual([self.ask("finance1", f"POST {path}", file)[0] for path in ("rule-trials", "rule-drafts")],
                         [403, 403])
        self.assertEqual(self.ask("author1", "POST rule-trials", file)[1]["mistake"],
                         {"zh": "members.csv：缺少这张价目表", "en": "members.csv: this price list is missing"})
        self.assertEqual(self.ask("author1", "POST rule-drafts", file)[0], 400)
        receipt = json.loads((RULES / "receipt.json").read_bytes())
        lists = {"members.csv": (RULES / "members.csv").read_text("utf-8")}
        self.assertEqual(self.ask("author1", "POST rule-trials",
                                  {**file, "lists": lists, "receipt": receipt})[1]["quote"],
                         self.chain.tribctl("rules", "price", str(RULES / "autumn.json"), str(RULES / "receipt.json")))

    def test_a_day_of_several_pages_costs_what_tribctl_says(self):
        with ThreadPoolExecutor(8) as pool:
            list(pool.map(lambda n: self.till("0101", "top-ups", order_no=f"P{n}", card_no="60101", paid=1,
                                              tender="cash"), range(520)))
        self.chain.wait_booked()
        file = RULES / "demo-second.json"
        theirs = self.chain.tribctl("rules", "try", str(file), "--since", self.day, "--until", self.day,
                                    node=self.as_user("author1"))
        ours = self.ask("author1", "POST rule-trials", {"file": file.read_text("utf-8"), "day": self.day})[1]["costs"]
        self.assertGreater(ours["receipts"], 520)
        del theirs["by_store_and_rule"]
        self.assertEqual(ours, {**theirs, "left_out": 0, "asks_customer": False})

    # A region's page

    def open_region(self, region):
        self.page.sign_in(f"region{region}", self.chain.state["console"]["regions"][region - 1]["url"])

    def at_relay(self, region, call, body=None, cookie=""):
        method, path = call.split()
        return http(f"{self.chain.relay(region)['url']}/v1/{path}", method, None, body,
                    {"Trib-Console": "click", "Cookie": cookie})

    def sold_today(self, store):
        return self.number(f"SELECT sum(sales) FROM book.day WHERE store = '{store}'")

    def test_while_a_region_is_offline_it_sees_what_hq_cannot(self):
        before = self.sold_today("0201")
        self.till("0201", "sales", order_no="CUT", card_no="60201", amount=4321)
        self.open_region(2)

        def shows(words):
            self.page.refresh()
            return words in self.page.text()
        wait_until(lambda: shows("waiting to upload: 1."))
        self.assertEqual(self.page.texts("nav a"), ["Home", "Stores"])
        self.assertEqual(self.page.metrics(), {"Sales": yuan(before + 4321 + self.sold_today("0202")),
                                               "Top-ups": "¥1,400.00", "Refunded at tills": "¥0.00",
                                               "Liability": "Unknown"})
        self.assertEqual(self.row_of("Wulinmen"), ["Wulinmen", yuan(before + 4321), "¥600.00", "¥0.00"])
        self.page.look("region-offline-relay")
        self.page.sign_in("region2")
        wait_until(lambda: shows("0 of 2 stores are up to date"), bound=120, every=0.25)
        self.assertEqual(self.row_of("Wulinmen")[1], f"≥ {yuan(before)}")
        self.page.look("region-offline-hq")
        self.assertEqual(self.page.texts(".tasks b"), ["The relay of Region 2 is offline; stores affected: 2"])
        self.assertEqual([self.page.text(".page > .note").count(name) for name in ("Region 2", "Wulinmen")], [1, 0])
        self.page.js("document.querySelector('.tasks a').click()")
        self.page.see("check the relay", ".page > .note.danger")
        self.assertNotIn("Call the store", self.page.text())
        self.page.look("relay-offline")

    def row_of(self, store):
        return next(row for row in self.page.rows() if row[0].startswith(store))

    def test_without_hq_a_manager_signs_in_at_their_relay(self):
        relay, sold = self.chain.relay(1), self.sold_today("0102")
        self.chain.kill(self.chain.hq())
        self.chain.cut(self.chain.store("0102"), "reset")
        self.chain.restart_with(relay, "tls_listen = 127.0.0.1:0")
        endpoints = json.loads(pathlib.Path(relay["data"], "endpoints.json").read_bytes())
        self.page.sign_in("region1", next(url for url in endpoints.values() if str(url).startswith("https://")))
        self.assertEqual([(c["secure"], c["httpOnly"]) for c in self.page.driver.get_cookies()], [(True, True)])
        wait_until(lambda: self.page.refresh() or "1 of 2 stores are up to date" in self.page.text())
        self.page.see("HQ has been unreachable")
        self.assertEqual(self.row_of("Jing’an"),
                         ["Jing’an Temple\n▲Offline", f"≥ {yuan(sold)}", "≥ ¥400.00", "Unknown"])
        self.assertEqual(self.page.metrics()["Refunded at tills"], "Unknown")
        self.page.look("region-hq-killed", phone=True)
        self.page.js("document.querySelector('.tasks a').click()")
        self.page.see("See HQ’s console", ".el-drawer")
        self.assertNotIn("¥0.00", self.page.text(".el-drawer"))
        self.page.look("region-store")
        self.page.go("/today")
        self.page.click_in_user_menu("Sign out")
        self.page.see("Forgot your password?")

    def test_a_relay_knows_only_its_own_managers_and_only_while_they_are(self):
        password = self.chain.state["console"]["users"][0]["password"]

        def attempt(name, text=password):
            return self.at_relay(1, "POST session", {"user": name, "password": text})

        def change(path, body):
            status, _, answer = http(f"{self.chain.hq()['url']}/v1/{path}", "POST", self.chain.hq()["token"], body)
            self.assertLess(status, 300, answer)
            if status != 202:
                return answer
            self.assertEqual(self.ask("approver1", f"POST proposals/{answer['id']}/approve", {})[0], 200)
            return change(path, body)

        def known():
            """Whose verifiers are in the relay's files."""
            files = b""
            for path in pathlib.Path(self.chain.relay(1)["data"]).iterdir():
                with contextlib.suppress(OSError):  # it may be renamed meanwhile
                    files += path.read_bytes()
            return {name
                    for name, verifier in self.chain.sql("SELECT name, verifier FROM trib.hq_user WHERE verifier <> ''")
                    if verifier.split("$")[-1].encode() in files}

        self.assertEqual([attempt(name)[0] for name in ("region1", "region2", "finance1", "approver1")],
                         [201, 401, 401, 401])
        change("users", {"name": "zhou", "role": "regional_manager", "regions": [1, 2]})
        cookie = None
        for text in ("the first password", "the second password"):
            change("invitation", {"invitation": change("users/zhou/reset", {})["invitation"], "password": text})
            wait_until(lambda: known() == {"region1", "zhou"}, what="the new verifier, and no others")
            if cookie:
                self.assertEqual(self.at_relay(1, "GET session", cookie=cookie)[0], 401)
            cookie = attempt("zhou", text)[1]["Set-Cookie"].split(";")[0]
        self.addCleanup(self.chain.tribctl, "store", "set", "0101", "--name-en", NAMES["0101"][1], *REASON,
                        node=self.as_user("approver1"))
        self.chain.tribctl("store", "set", "0101", "--name-en", "Renamed", *REASON, node=self.as_user("approver1"))
        wait_until(lambda: self.at_relay(1, "GET stores", cookie=cookie)[2]["items"][0]["name"]["en"] == "Renamed")
        change("users/zhou/disable", {})
        wait_until(lambda: self.at_relay(1, "GET today", cookie=cookie)[0] == 401)
        self.assertEqual(known(), {"region1"})
