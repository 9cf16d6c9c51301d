"""The console shows what a proposal changes, and the editor of offers has pickers. A real browser shows the pages."""

import datetime
import json

import pytest

from console_case import ConsoleCase, OneDayChain
from hq_case import WHY

ESCAPE = "\ue00c"


@pytest.mark.extended
class PreviewPages(ConsoleCase):
    @classmethod
    def make_chain(cls):
        return OneDayChain(stores=2, regions=1)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.chain.tribctl("store", "set", "0102", "--name", "湖滨店", "--name-en", "Lakeside", "--reason", "a test")
        cls.require_approval()

    def test_an_approver_sees_the_change_and_needs_no_comment(self):
        page = self.page
        account = self.till("0101", "cards", card_no="60001234")["account"]
        self.till("0101", "top-ups", card_no="60001234", order_no="T", paid=12000, tender="cash")
        self.chain.wait_booked()
        self.ask("support1", f"POST accounts/{account}/member", {"name": "李小龙", "phone": "13700131234", **WHY})
        month = str(datetime.date.today() - datetime.timedelta(days=70))[:7]
        self.ask("finance1", "POST proposals", {"subject": {"kind": "period", "id": month}, "action": "close", **WHY})
        self.visit("support1", f"/cards?account={account}")
        page.click("Adjust balance")
        page.type("Principal (yuan)", "9999999")

        page.submit(refused="The new balance, ¥10,000,119.00, is above this card’s maximum of ¥5,000.00")
        page.submit()
        self.visit("approver1", "/approvals")

        closing, adjustment = page.texts(".decision")
        self.assertRegex(closing, r"(?s)Open items\nNone.*This cannot be undone")
        self.assertRegex(adjustment, r"(?s)李\*\* · 137\*{4}1234 · card \*+\d+.*¥120.00 → ¥10,000,119.00.*is above")
        page.look("approvals-preview")
        page.click("Approve")
        page.see("is above this card’s maximum", ".change-form")
        page.look("approvals-dialog", phone=True)
        page.click("Submit")
        page.see("and completed")

    def test_rules_are_edited_with_pickers_and_shown_with_their_status(self):
        page = self.page
        off = {"type": "fixed", "stacks": True, "steps": [{"min": 10000, "value": 2000}]}
        file = {"name": "dated", "tiers": [{"name": "金卡"}],
                "account_types": [{"name": "default", "clawback": "refuse", "offline_keep": 70000, "idle_days": 9,
                                   "offline_keep_away": 100, "principal_days": 1095, "code_limit": 5000}],
                "top_ups": [{"id": "bonus", "steps": [{"paid": 500, "bonus": 50}], "bearer": {"issuer": 30}}],
                "promotions": [{"id": "over", **off, "ends_at": "2020-01-31"},
                               {"id": "coming", **off, "starts_at": "2099-01-01T09:00"},
                               {"id": "present", **off, "stores": ["0101"], "tiers": ["金卡"], "tenders": ["cash"],
                                "when": {"weekdays": [6, 7]}}]}
        proposal = self.ask("author1", "POST rules", {"rules": file, **WHY})[1]["id"]
        self.ask("approver1", f"POST proposals/{proposal}/approve", {})

        self.visit("approver1", f"/offers?proposal={proposal}")

        self.assertEqual([text[1:] for text in page.texts(".changes .state")][:3], ["Ended", "Scheduled", "Running"])
        page.speak("zh")
        page.see("退款时积分不足：不予退款", ".changes")
        page.see("每日免密额度", ".changes")
        self.assertNotRegex(page.text(".changes") + page.text(".quote"), "[a-z]")
        page.look("offers-version")

        page.click("Copy and edit")
        page.click(None, "[data-rule=over] > b + button")
        page.pick_date("Ends on", "2098-12-31")
        page.click(None, "[data-rule=present] > b + button")
        page.click(None, ".fold > button")
        page.click("Tenders: Cash")
        page.click("WeChat Pay")
        page.press(ESCAPE)
        page.click("Stores: 0101")
        page.click("0102 Lakeside")
        page.settle()
        page.look("offers-pickers")
        page.js("document.querySelector('.picker-choices').scrollIntoView({ block: 'center' })")
        page.look("offers-pickers-phone", phone=True)

        file["promotions"][0]["ends_at"] = "2098-12-31"
        file["promotions"][2].update(stores=["0101", "0102"], tenders=["cash", "wechat"])
        self.assertEqual(json.loads(page.download("Download file")), file)
        page.click("Discard…")
        page.click("Discard")
