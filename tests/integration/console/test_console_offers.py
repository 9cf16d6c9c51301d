"""An owner adds, edits and ends offers on the first page of Offers, in Chromium and in Chinese."""

import pytest

from console_case import ConsoleCase
from harness import Chain, wait_until
from rule_changes import Rules
from tier_rules import publish

NEW = ".page-actions .el-button--primary"
RULES = {"name": "bakery", "account_types": [{"name": "default"}],
         "top_ups": [{"id": "r1", "name": "充500送50", "steps": [{"paid": 50000, "bonus": 5000}], "expires_days": 365}],
         "tiers": [{"id": "gold", "name": "金卡"}]}


@pytest.mark.extended
class Offers(ConsoleCase):

    @classmethod
    def make_chain(cls):
        return Chain(stores=1)

    def setUp(self):
        self.version = publish(self.chain, RULES)
        self.visit("author1", "/offers")
        self.page.speak("zh")
        self.addCleanup(self.page.speak, "en")

    def begin(self, kind, address="/offers"):
        self.page.move(address)
        self.page.click(None, NEW)
        self.page.click(kind)
        self.page.see("名称", ".rule-form")

    def rules(self):
        return Rules(self.chain).source()[0]

    def submit(self):
        """Two clicks."""
        self.page.click("保存")
        self.confirm()

    def confirm(self):
        self.page.click("提交")
        wait_until(lambda: self.chain.health(self.chain.store("0101"))["rules_version"] > self.version)

    def bonus(self, card):
        self.till("0101", "cards", card_no=card)
        return self.till("0101", "top-ups", order_no=card, card_no=card, paid=50000, tender="cash")["gives"]["bonus"]

    def test_a_new_top_up_bonus_takes_five_clicks_and_only_the_largest_applies(self):
        page = self.page

        page.click("新建优惠")
        page.click("充值送金额")
        page.type("赠送金", "100")
        page.see("¥100.00", ".overlaps")
        overlaps = page.rows(".overlaps table")
        page.look("offers-bonus")
        page.speak("zh")
        self.submit()

        self.assertEqual((overlaps, self.bonus("61")), ([["¥500.00", "¥50.00", "¥100.00"]], 10000))
        page.move("/offers")
        self.assertEqual(page.texts(".offer-title b"), ["充500送50", "充 ¥500 送 ¥100"])
        page.look("offers-list")
        page.look("offers-list-phone", phone=True)

    def test_a_top_up_gets_steps_days_a_store_and_a_term_and_shows_what_members_will_see(self):
        page = self.page
        self.begin("充值送金额")
        page.type("名称", "春节充值有礼")
        for paid, bonus in (("300", "40"), ("500", "100"), ("800", "1"), ("1000", "220")):
            if paid != "300":
                page.click("＋ 增加一档")
            page.type("充值金额", paid)
            page.type("赠送金", bonus)
        page.click("删除第 3 行")
        page.click("指定日期")
        page.pick_date("开始", "2099-02-06")
        page.pick_date("结束", "2099-02-20")
        page.click("限期使用")

        page.see("赠送金 365 天内有效 · 2099-02-06 起可用 · 活动至 2099-02-20", ".seen")
        self.assertEqual(page.texts(".step-tiles b"), ["¥300", "¥500", "¥1,000"])
        self.assertEqual(page.texts(".sentence small"), ["约 8.8 折", "约 8.3 折", "约 8.2 折"])
        self.assertEqual(page.texts(".receipt, .editor .state"), [])
        page.look("offer-top-up")
        page.look("offer-top-up-phone", phone=True)
        page.speak("zh")
        page.click("部分门店")
        page.see("请选择门店", "[aria-label=适用门店] .mistake")
        page.click("请选择")
        page.click(None, ".picker-choices label:last-of-type")
        self.submit()

        rule = self.rules()["top_ups"][1]
        self.assertEqual({**rule, "id": "", "stores": len(rule["stores"])}, {
            "id": "", "name": "春节充值有礼", "starts_at": "2099-02-06", "ends_at": "2099-02-20", "expires_days": 365,
            "steps": [{"paid": 30000, "bonus": 4000}, {"paid": 50000, "bonus": 10000},
                      {"paid": 100000, "bonus": 22000}], "stores": 1})

    def test_a_discount_says_that_it_excludes_walk_ins_until_it_is_for_them(self):
        page = self.page
        self.begin("满减")
        page.see("散客不享受")
        page.type("门槛", "一百")
        page.click("保存")
        page.see("必须是金额", ".sentence .mistake")
        page.type("门槛", "100")
        page.click("会员和散客")
        page.click(None, ".fold > button")
        page.click("最多优惠")
        page.click("星期")
        page.look("offer-discount")
        page.speak("zh")
        page.click("星期")
        page.see("¥100.00", ".quote")

        self.submit()

        lines = [{"sku": "CUP", "qty": 1000, "amount": 12000}]
        self.assertEqual(self.till("0101", "quotes", walk_in=True, lines=lines)["payable"], 10000)
        self.assertEqual(set(self.rules()["promotions"][0]), {"id", "name", "type", "steps", "walk_ins", "max_value"})

    def test_an_impossible_start_is_a_mistake_and_a_pressed_choice_drops_no_condition(self):
        page = self.page
        rule = {"id": "gold", "name": "金卡九折", "type": "percentage", "value": 10, "tiers": ["gold"], "walk_ins": True}
        self.version = publish(self.chain, {**RULES, "promotions": [rule]})
        page.move("/offers")
        page.click("修改", row="金卡九折")
        page.click("会员和散客")
        page.click("指定日期")

        page.driver.find_element("css selector", "input[aria-label=开始]").send_keys("02")
        page.see("开始", "[aria-label=活动时间] .mistake")
        page.pick_date("开始", "2099-02-28")
        self.submit()

        self.assertEqual(self.rules()["promotions"], [{**rule, "starts_at": "2099-02-28"}])

    def test_a_new_tier_is_ranked_by_its_threshold_until_the_owner_ranks_it(self):
        page = self.page
        gold = {"id": "gold", "name": "金卡", "reach": {"top_up": 90000}}
        self.version = publish(self.chain, {**RULES, "tiers": [gold]})
        self.begin("按充值升级", "/tiers")
        page.type("名称", "银卡")
        page.type("门槛", "３００")
        page.click("保存")
        page.see("（最低等级）", ".change-list")
        self.confirm()
        self.version += 1
        self.assertEqual([tier["name"] for tier in self.rules()["tiers"]], ["银卡", "金卡"])

        page.click("修改", row="银卡")
        page.choose("等级高低", "高于金卡")
        page.click("保存")
        page.see("调整顺序：银卡（高于金卡）", ".change-list")
        self.confirm()

        self.assertEqual([tier["name"] for tier in self.rules()["tiers"]], ["金卡", "银卡"])

    def test_the_form_warns_of_a_past_end_and_the_dialog_of_a_bonus_above_the_payment(self):
        page = self.page
        self.begin("充值送金额")
        page.type("赠送金", "5000")
        page.click("指定日期")
        page.pick_date("结束", "2020-02-20")
        page.see("结束日期已过", ".findings")
        page.click("长期")

        page.click("保存")

        page.see("赠送金高于实付金额", ".change-form .proposal-warning")
        page.click("取消")

    def test_two_tiers_cannot_have_one_name(self):
        page = self.page
        self.begin("按充值升级", "/tiers")
        self.submit()
        self.version += 1
        self.begin("按消费升级", "/tiers")
        page.type("名称", "金卡")

        page.see("名称", ".text-field .mistake")
        page.type("名称", "钻石卡")
        self.submit()

        self.assertEqual([tier["name"] for tier in self.rules()["tiers"]], ["金卡", "新等级", "钻石卡"])

    def test_each_kind_has_a_form_whose_first_values_are_sound(self):
        page = self.page
        kinds = []
        for address in ("/offers", "/tiers", "/packages"):
            page.move(address)
            page.click(None, NEW)
            kinds += [(address, kind) for kind in wait_until(lambda: page.texts(".offer-kinds button"))
                      if kind not in ("价目表", "每件特价")]  # these need a file or an article

        for address, kind in kinds:
            page.move(address)
            page.click(None, NEW)
            page.click(kind, ".offer-kinds button")
            page.see("保存", ".page-actions")
            page.settle()
            self.assertEqual(page.texts(".mistake, .findings .danger, .rule-form code") + page.faults(), [], kind)
            page.click("取消")
            page.click("放弃", ".el-message-box button")

    def test_an_offer_is_removed_from_its_form(self):
        self.page.click("修改", row="充500送50")
        self.page.click("删除…")
        self.page.click("提交")

        wait_until(lambda: not self.rules().get("top_ups"))

    def test_the_page_s_guide_opens_beside_it_with_its_pictures_and_links(self):
        page = self.page

        page.click("帮助")
        page.see("新建优惠", ".guide ol")
        page.click("查看完整指南")
        page.see("规则：一张小票应付多少", ".guide h2")
        wait_until(lambda: page.js("return document.querySelector('.guide img').naturalWidth"), what="its picture")
        self.assertEqual(page.js("return [...document.querySelectorAll('.guide > p')]"
                                 ".filter(p => p.scrollWidth > p.clientWidth).length"), 0)
        self.assertNotIn("， ", page.js("return document.querySelector('.guide').innerText"))
        page.click("另一个人", ".guide button")
        page.see("双人审批", ".guide h3")
        page.look("guide-phone", phone=True)
        page.go("/offers")

    def test_an_offer_that_is_ended_gives_nothing_and_moves_to_its_tab(self):
        page = self.page

        page.click("结束", row="充500送50")
        page.see("结束“充500送50”", ".change-list")
        self.confirm()

        self.assertEqual(self.bonus("62"), 0)
        page.move("/offers?tab=ended")
        self.assertEqual(page.texts(".offer-title b"), ["充500送50"])
