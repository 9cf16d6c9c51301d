"""The console's list of members and the changes on a card's page work in Chromium, with dual approval switched on.
cards/test_member_list.py checks the list's figures and filters themselves."""

import itertools
import json
import pathlib

import pytest

import sheets
from console_case import ConsoleCase, OneDayChain
from harness import wait_until
from hq_case import WHY
from tier_rules import publish

RULES = {"name": "r", "tiers": [{"name": "gold"}],
         "account_types": [{"name": "default"}, {"name": "anonymous", "principal_days": 1095}]}
CARD, OTHER, DORMANT, SECOND = "6217003810026885", "6217003810031234", "6217003810047777", "6217003810059999"
PHONE, NEW_PHONE, PIN = "13800135678", "13711112222", "908172"
CONSENT = "同意接收短信，可随时退订"
FILLERS = 50  # so that the list has a second page
OF_PROFILE = ["Export the data", "Erase the data", "Edit", "Version 1"]


@pytest.mark.extended
class Members(ConsoleCase):
    """The tests are numbered because each changes what the earlier ones count."""

    @classmethod
    def make_chain(cls):
        return OneDayChain(stores=2, regions=1)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        chain = cls.chain
        publish(chain, RULES)
        cls.accounts, cls.orders = {}, itertools.count()
        for store, card, paid, more in (
                ("0102", DORMANT, 8800, {"account_type": "anonymous"}),
                ("0101", CARD, 60000, {"member": {"name": "王小明", "phone": PHONE, "birthday": "1990-02-28"}}),
                ("0102", OTHER, 2500, {"member": {"name": "李华", "phone": "13900001111"}})):
            cls.accounts[card] = cls.till(store, "cards", card_no=card, **more)["account"]
            cls.till(store, "top-ups", order_no=card[-4:], card_no=card, paid=paid, tender="cash")
        cls.till("0101", "sales", order_no="S", card_no=CARD, amount=1250)
        chain.sql("INSERT INTO trib.account (account, account_type, home_store, card_no_masked, opened_at) SELECT"
                  f" md5(n::text)::uuid, 'default', 0, '****', '2020-03-01' FROM generate_series(1, {FILLERS}) n;"
                  " SELECT trib.save_members(ARRAY(SELECT account FROM trib.account WHERE home_store = 0))")
        chain.wait_at_rest(with_reports=True)
        wait_until(lambda: len(chain.sql("TABLE trib.member_change")) == 2)
        cls.require_approval()

    def fill(self, selector, value):
        """For pickers, whose keys depend on the browser's locale."""
        wait_until(lambda: self.page.texts(selector), what=f"the field {selector}")
        self.page.js("""const field = document.querySelector(arguments[0])
            field.value = arguments[1]
            for (const name of ['input', 'change']) field.dispatchEvent(new Event(name))""", selector, value)

    def more(self, action):
        self.page.click(None, ".more-actions summary")
        self.page.click(action)

    def approve(self, words):
        """Approve the proposal that the page shows with these words."""
        self.page.see(words, ".decision")
        proposal = self.page.js("return document.querySelector('.decision').dataset.proposal")
        self.assertEqual(self.ask("approver1", f"POST proposals/{proposal}/approve", WHY)[0], 200)
        self.page.refresh()
        wait_until(lambda: not self.page.texts(".decision"))

    def test_1_the_list_is_paged_filtered_and_exported(self):
        page = self.page
        self.visit("support1", "/cards")
        page.see(f"{FILLERS + 3} members", "h2")
        page.click("Load more")
        wait_until(lambda: len(page.rows()) == FILLERS + 3)

        page.choose("Sort by", "Highest balance")
        page.choose("Add a condition", "Balance")
        page.type("Balance min", "25")
        wait_until(lambda: "2500" in page.js("return location.hash"))  # the first key alone also finds three
        wait_until(lambda: page.texts(".member-list h2") == ["3 members"])

        self.assertEqual([(row[1][-4:], row[0], row[-1]) for row in page.rows()], [
            ("6885", "王** 138****5678", "¥587.50"), ("7777", "—", "¥88.00"),
            ("1234", "李** 139****1111", "¥25.00")])
        page.look("members")
        page.look("members-phone", phone=True)
        head, *rows = next(iter(sheets.values(page.download("Export XLSX")).values()))
        self.assertEqual([row[head.index("Balance (yuan)")] for row in rows[:-1]], [587.5, 88, 25])
        page.click(page.rows()[0][0])
        page.see("1990-02-28", ".profile")

        with self.chain.locked("trib.report_month"):  # the sums stand still
            self.till("0101", "cards", card_no="6217003810060000")
            self.chain.wait_booked()
            page.move("/cards?sort=balance")
            page.see("Members may be missing", ".member-list")
        self.chain.wait_at_rest(with_reports=True)
        page.move("/cards?sort=balance")
        self.assertNotIn("Members may be missing", page.text(".member-list"))

    def test_2_support_changes_a_member_and_their_account(self):
        page, account = self.page, self.accounts[CARD]
        self.visit("support1", f"/cards?account={account}")

        page.click("Edit")
        page.type("Phone", "138****0000")
        page.submit(refused="Enter the whole number")
        page.type("Phone", NEW_PHONE)
        page.type("Consent to messages", CONSENT)
        page.type("Version of the privacy notice seen", "1")
        self.fill("#field-birthday", "2099-01-01")
        page.submit(refused="a guardian who consents")
        self.fill("#field-birthday", "")
        page.submit()
        page.see(CONSENT, ".profile")
        page.click("Version 1")
        page.see("Children under 14", ".notice-text")
        page.click(None, ".el-dialog__headerbtn")
        self.more("Export the data")
        page.submit()
        member = json.loads(page.downloaded("member-*.json"))["member"]
        self.assertEqual((member["name"], member["phone"], member["birthday"], member["consent"]["text"]),
                         ("王小明", NEW_PHONE, None, CONSENT))

        self.more("Award a tier")
        self.fill("#field-until", "2099-01-31")
        page.submit()
        page.see("gold", "h1")
        page.see("2099-01-31", ".profile")

        page.click("New PIN")
        page.type("New PIN (4 to 12 digits)", PIN)
        page.type("Repeat the PIN", PIN)
        page.submit(f"is now {PIN}", refused="Remove the PIN")
        page.submit()
        self.approve("Reset PIN")

        self.more("Second card")
        page.type("New card number", SECOND)
        page.submit()
        self.approve("Link second card")
        page.click("Cards")
        page.see("9999", ".plastic ul")
        wait_until(lambda: self.chain.till("0101", "POST", "/v1/sales", {
            "order_no": f"P{next(self.orders)}", "card_no": SECOND, "amount": 50, "pin": PIN})[0] in (200, 201))
        page.look("card-profile")
        page.look("card-profile-phone", phone=True)

        page.move(f"/cards?account={self.accounts[OTHER]}")
        self.more("Merge")
        page.type("Card or phone of the account that stays", OTHER + "\n")
        page.see("That is this account", ".change-form")
        self.till("0102", "top-ups", order_no="late", card_no=OTHER, paid=100, tender="cash")
        self.chain.wait_at_rest()
        page.type("Card or phone of the account that stays", NEW_PHONE + "\n")
        page.see("(¥26.00, 0 points) is merged into 王** 137****2222", ".change-form")
        page.see("after another user approves", ".change-form")
        page.submit()
        self.approve("Merge")
        page.see("This account was merged")
        self.assertEqual(page.js("return [...document.querySelectorAll('.account-changes button, .profile button')]"
                                 ".map(e => e.textContent.trim())"), OF_PROFILE)

        self.more("Erase the data")
        page.submit()
        page.see("was erased", ".profile")
        self.assertNotIn("李", page.text())
        self.assertEqual(self.chain.sql("SELECT quota, sum(amount) FROM trib.quota_use WHERE subject = 'support1'"
                                        " AND quota IN ('awards', 'member_records') GROUP BY 1 ORDER BY 1"),
                         [["awards", "20000"], ["member_records", "2"]])
        kept = [page.js("return [performance.getEntries().map(e => e.name), JSON.stringify(localStorage)]"),
                self.chain.sql("SELECT call, reason, request FROM trib.action LEFT JOIN trib.action_end USING (id)"),
                [path.read_text("utf-8", "replace") for path in pathlib.Path(self.chain.dir).rglob("*.log")]]
        self.assertNotRegex(str(kept), rf"\b({NEW_PHONE}|{SECOND}|{OTHER}|(?<!\.){PIN})\b")
