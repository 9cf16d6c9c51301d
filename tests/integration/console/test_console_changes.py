"""An owner changes one price or one offer in Chromium and in Chinese, and nothing else changes."""

import json

import pytest

from console_case import ConsoleCase
from harness import Chain, wait_until
from rule_changes import CAFE, HEADINGS, Rules, price

CATALOG = HEADINGS + "latte,拿铁,coffee,24,\nbread,面包,bakery,12,\n"


@pytest.mark.extended
class Changes(ConsoleCase):
    """author1 proposes, and approver1 approves."""

    @classmethod
    def make_chain(cls):
        return Chain(stores=1)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.require_approval()
        cls.author, cls.approver = (Rules(cls.chain, cls.session_of(name)) for name in ("author1", "approver1"))

    def setUp(self):
        self.publish(CATALOG)

    def publish(self, catalog, **more):
        draft = {"file": json.dumps(CAFE), "lists": {"catalog.csv": catalog}}
        body = {**self.author.ask("POST rule-drafts", draft)[1], "version": self.author.newest() + 1, **more}
        self.approver.approve(self.author.ask("POST rules", {**body, "reason": "test"})[1])

    def open(self, user, address):
        self.page.become(user)
        self.page.move(address)
        self.page.speak("zh")

    def submit(self, listed):
        """The dialog lists just these changes."""
        self.page.settle()
        self.page.click("提交审批")
        self.page.see(listed[0], ".change-form")
        self.assertEqual(self.page.texts(".change-form .change-list li"), listed)
        self.page.click("提交")
        self.page._until_done(lambda: not self.page.texts(".change-form, .editor, .object-form"), "the list")

    def type_price(self, yuan):
        self.page.click("拿铁", ".articles b")
        self.page.type("售价（元）", yuan)

    def propose_price(self, yuan):
        self.open("author1", "/articles")
        self.type_price(yuan)
        self.submit([f"拿铁 ¥24 → ¥{yuan}"])

    def approve(self, words):
        self.open("approver1", "/approvals")
        self.page.js("[...document.querySelectorAll('[data-proposal]')].find(p => p.innerText.includes(arguments[0]))"
                     ".querySelector('.el-button--primary').click()", words)
        self.page.see(words, ".change-form")
        self.page.click("提交")

    def wait_decided(self):
        self.page._until_done(lambda: not self.page.texts(".change-form"), "a form that is done")
        self.author.wait_in_force()

    def latte(self):
        return self.chain.till("0101", "GET", "/v1/catalog")[2]["articles"][0]["price"]

    def test_a_scheduled_offer_and_a_price_wait_together_and_the_price_begins_alone(self):
        page = self.page
        self.open("author1", "/offers")
        page.click("新建优惠")
        page.click("充值送金额")
        page.type("赠送金", "200")
        page.click("指定日期")
        page.pick_date("开始", "2099-02-06")
        self.submit(["新增“充 ¥500 送 ¥200”：充 ¥500 送 ¥200 · 开始：2099-02-06"])
        self.propose_price("26")
        page.see("待审批：拿铁 ¥24 → ¥26")

        self.open("approver1", "/approvals")
        page.look("approve-changes")
        for words in ("拿铁 ¥24 → ¥26", "2099-02-06"):
            self.approve(words)
            self.wait_decided()

        self.till("0101", "cards", card_no="61")
        bonus = self.till("0101", "top-ups", order_no="T", card_no="61", paid=50000, tender="cash")["gives"]["bonus"]
        self.assertEqual((self.latte(), bonus), (2600, 0))
        page.move("/offers?tab=scheduled")
        page.click("修改", row="充 ¥500 送 ¥200")
        page.click("修改记录")
        page.see("新增“充 ¥500 送 ¥200”", ".history")
        page.look("offer-history", phone=True)

    def test_an_offer_that_was_abandoned_is_not_published_with_a_price(self):
        page = self.page
        self.open("author1", "/offers")
        page.click("新建优惠")
        page.click("打折")

        page.click("商品", ".menu a")
        page.click("继续编辑")
        wait_until(lambda: not page.texts(".el-message-box"))
        self.assertIn("edit=1", page.driver.current_url)
        page.click("商品", ".menu a")
        page.click("放弃", ".el-message-box button")
        self.type_price("27")
        self.submit(["拿铁 ¥24 → ¥27"])
        self.approve("拿铁 ¥24 → ¥27")
        self.wait_decided()

        self.assertEqual((self.latte(), self.author.source()[0]), (2700, CAFE))

    def test_the_second_of_two_prices_names_the_first_to_its_author_and_to_the_approver(self):
        page = self.page
        self.propose_price("28")
        self.type_price("29")
        self.approver.approve(self.author.propose(price("latte", "24", "25"))[1])

        page.settle()
        page.click("提交审批")
        page.see("现在是 拿铁：¥25", ".object-form .danger")
        page.click("取消")
        page.click("放弃", ".el-message-box button")
        self.approve("拿铁 ¥24 → ¥28")

        page.see("现在是 拿铁：¥25", ".change-form .note")
        page.click("取消")
        self.assertEqual(self.author.prices()["latte"], "25")

    def test_the_preview_says_what_a_waiting_version_keeps(self):
        self.publish(CATALOG.replace(",24,", ",30,"), at="2099-03-01")
        page = self.page
        self.open("author1", "/articles")
        page.click("批量编辑")
        page.type("售价（元）, 第 2 行", "23")
        page.type("新售价（元）, 第 3 行", "13")
        page.type("调价日期, 第 3 行", "2098-01-01")
        page.settle()

        page.click("提交…")
        page.see("2099-03-01 00:00 起生效的规则保留自己的设置：拿铁：¥30", ".change-form")
        page.look("changes-dialog", phone=True)
        page.submit()
        self.open("approver1", "/articles")
        page.click("查看", "a[href*=proposal]")
        page.see("面包 · 新售价 ¥13", ".change-list")
        page.look("changes-proposal")
        page.click("Approve and roll out…")
        page.submit()

        page.see("Rules, compared with version")
        self.assertEqual(page.texts(".changes .changed .rule-label"), ["拿铁 latte", "面包 bread"])
        self.assertEqual([self.author.prices(v)["latte"] for v in (None, self.author.newest())], ["23", "30"])
