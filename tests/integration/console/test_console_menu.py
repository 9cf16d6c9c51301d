"""The console's menu, its search and help, and the daily jobs that lead from Today, in Chinese and in Chromium."""

import json
import os
import re

import pytest

from console_case import DESKTOP, PHONE, ConsoleCase, Keys, OneDayChain
from counter_case import CounterChain
from harness import TOP, wait_until
from rule_changes import CAFE, Rules

CATALOG = """sku,name,category,price_yuan,option_for,barcodes
LATTE,拿铁,咖啡,24,,6901234567892
COCONUT,生椰拿铁,咖啡,26,,
CAKE,生日蛋糕,蛋糕,198,,
PEARL,珍珠,加料,300,咖啡,
"""
RULES = {**CAFE, "promotions": [{"id": "second", "type": "percentage", "value": 50, "buy": 1, "get": 1,
                                 "sku": ["CAKE"]}]}
SEARCH = "搜索会员、小票、商品或功能"
MENU = """pageModule('menu').then(menu => arguments[0](menu.visibleMenu().map(item =>
    [item.title(), item.sections.map(section => section.title()), item.pages.map(page => page.path)])))"""


class MenuChain(OneDayChain, CounterChain):
    pass


@pytest.mark.extended
class Menu(ConsoleCase):
    @classmethod
    def make_chain(cls):
        return MenuChain(stores=2)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.chain.publish_catalog(CATALOG, RULES)
        wait_until(lambda: len({cls.chain.health(store)["rules_version"] for store in cls.chain.stores()}) == 1)
        cls.till("0101", "cards", card_no="6001")
        cls.till("0101", "top-ups", order_no="T", card_no="6001", paid=10000, tender="cash")
        for store, lines in (("0101", {"LATTE": 2400, "PEARL": 30000}), ("0102", {"CAKE": 19800})):
            cls.till(store, "sales", order_no="S", walk_in=True,
                     tenders=[{"type": "cash", "amount": sum(lines.values())}],
                     lines=[{"sku": sku, "qty": 1000, "amount": amount} for sku, amount in lines.items()])
        returned = cls.till("0102", "sales", order_no="R", walk_in=True, tenders=[{"type": "cash", "amount": 2600}],
                            lines=[{"sku": "COCONUT", "qty": 1000, "amount": 2600}])
        cls.till("0102", "refunds", order_no="R1", of={"txn": returned["txn"]}, lines=[{"line": 1, "qty": 1000}])
        cls.chain.wait_booked()
        cls.chain.wait_reported()

    def open(self, name, address):
        self.page.become(name)
        self.page.move(address)
        self.page.speak("zh")
        self.addCleanup(self.page.speak, "en")

    def search(self, text):
        self.page.type(SEARCH, text + Keys.ENTER)

    def test_the_menu_follows_the_jobs_and_each_page_has_short_help(self):
        self.open("approver1", "/today")
        menu = self.page.driver.execute_async_script(MENU)
        helps = self.page.driver.execute_async_script("pageModule('help').then(m => arguments[0](m.HELP))")
        paths = [path for _, _, paths in menu for path in paths]

        self.assertEqual({title: sections for title, sections, _ in menu if title in ("订单", "商品", "会员", "营销")}, {
            "订单": ["交易明细", "线上点单", "预约", "支付与退款"], "商品": ["全部商品", "分类与做法", "库存"],
            "会员": ["全部会员", "等级与积分", "次卡与付费会员", "反馈与回访"],
            "营销": ["优惠", "定向营销", "消息", "海报与品牌"]})
        self.assertEqual(set(helps) - set(paths), {"/security", "/complaints", "/reports/articles"})
        self.assertEqual(set(paths) - set(helps), set())
        for path in helps:
            found = self.page.driver.execute_async_script(
                "pageModule('help').then(m => arguments[1](m.helpOf(arguments[0])))", path)
            for language, suffix in (("zh", ".zh-CN.md"), ("en", ".md")):
                steps = " ".join(found[language])
                self.assertTrue(0 < len(steps) <= 300, (path, steps))
                self.assertNotRegex(steps, re.compile(r"[a-z]_[a-z]|tribctl|json|\bfen\b", re.I))
                self.assertTrue(os.path.exists(f"{TOP}/docs/guides/{found['guide']}{suffix}"), path)

    def test_settings_is_a_page_of_links_and_a_phone_reaches_each_section(self):
        page = self.page
        self.open("approver1", "/today")
        page.click("设置", ".menu a")
        page.see("高级", "h2")
        links = page.texts(".settings-links b")
        page.look("settings")
        page.speak("zh")
        page.resize(PHONE)
        self.addCleanup(page.resize, DESKTOP)

        for words in ("更多", "财务", "储值与存管", "资金存管"):
            page.click(words)

        page.see("资金存管", "h1")
        self.assertEqual(links, ["用户", "收款与短信", "收银与小票", "个人信息保护", "告警"])
        page.look("sections-phone", phone=True)

    def test_the_search_finds_pages_and_articles(self):
        page = self.page
        self.open("approver1", "/today")

        self.search("结束语")
        page.see("收银与小票", "h1")
        self.search("怎么添加员工")
        page.see("员工", "h1")
        self.search("拿铁")
        page.see("生椰拿铁 ¥26", ".search-hits")
        page.look("search-hits")
        page.speak("zh")
        self.search("6901234567892")

        page.see("LATTE", ".object-form h2")

    def test_a_regional_manager_is_told_that_members_need_a_permission(self):
        self.open("region1", "/today")

        self.search("13800001111")

        self.page.see("您的角色无权查找会员", ".search-hits")
        self.assertNotIn("没有找到", self.page.text(".search-hits"))

    def test_support_reads_the_running_offers_and_cannot_change_them(self):
        self.open("support1", "/offers")

        self.page.see("第二件半价 · 商品：生日蛋糕 · 仅限会员", ".offers")

        self.assertEqual(self.page.texts(".row-actions, .page-actions button, .failure"), [])

    def test_today_has_new_members_and_best_sellers_without_options_or_returns_also_for_one_store(self):
        page = self.page
        self.open("approver1", "/today")
        chain = page.metrics(), page.rows(".best-sellers table"), [row[:2] for row in page.rows(".ranking table")]

        page.choose("门店", "0102")
        wait_until(lambda: page.metrics().get("订单") == "2", what="one store's figures")

        self.assertEqual(chain, ({"销售额": "¥548.00", "实收": "¥622.00", "订单": "3", "充值": "¥100.00", "新会员": "1"},
                                 [["生日蛋糕", "1", "¥198.00"], ["拿铁", "1", "¥24.00"]],
                                 [["0101", "¥324.00"], ["0102", "¥224.00"]]))
        self.assertEqual((page.metrics(), page.rows(".best-sellers table"), len(page.rows(".ranking table"))),
                         ({"销售额": "¥224.00", "实收": "¥198.00", "订单": "2", "充值": "¥0.00", "新会员": "0"},
                          [["生日蛋糕", "1", "¥198.00"]], 1))
        page.see("储值余额 ¥0.00", ".metrics")

    def test_today_counts_each_store_with_its_own_business_day(self):
        """For one transaction, 0101 is a day ahead of 0102, and has sold nothing on that day."""
        (details,), = self.chain.sql("""BEGIN;
            UPDATE trib.report_sum SET day = (now() AT TIME ZONE 'Etc/GMT+10')::date WHERE period = 'day';
            UPDATE trib.store SET cutoff_min = 0,
                time_zone = CASE code WHEN '0102' THEN 'Etc/GMT+10' ELSE 'Etc/GMT-14' END;
            SELECT trib.day_details(r) FROM trib.read_report_request(NULL, NULL, 'day', NULL, NULL) r;
            ROLLBACK""")

        self.assertEqual((json.loads(details)["received"], [row["sku"] for row in json.loads(details)["best_sellers"]]),
                         (19800, ["CAKE"]))

    def test_today_leads_to_a_new_offer(self):
        self.open("approver1", "/today")

        self.page.click("新建优惠")
        self.page.click("满减")

        self.page.see("优惠 / 新建满减", "h1")
        self.page.click("取消")
        self.page.click("放弃", ".el-message-box button")

    def test_a_manager_proposes_a_cashier_whom_the_owner_approves_on_today(self):
        page = self.page
        self.open("region1", "/staff")
        page.click("添加员工")
        page.type("工号", "7")
        page.type("姓名", "李娜")
        page.click("提交")  # the note is optional
        page.see("待审批", ".staff")
        page.look("staff-proposed", phone=True)

        self.open("approver1", "/today")
        page.refresh()
        page.see("1", ".inbox .badge")
        page.click("批准 0101添加员工 李娜（工号 7）：收银")
        page.see("请核实确有此人", ".change-form")
        page.click("提交")
        wait_until(lambda: not page.texts(".inbox .badge, .change-form"), what="a header without a count")

        self.open("region1", "/staff")
        self.assertEqual([row[:3] for row in page.rows(".staff table") if "在职" in row[3] and row[0] == "7"],
                         [["7", "李娜", "收银"]])

    def test_a_wrong_setting_of_the_counter_is_named_beside_its_field_and_leaving_asks(self):
        page = self.page
        self.open("author1", "/receipts")
        page.type("小票结束语", "欢迎再来")
        page.choose("现金抹零", "抹去角和分")
        page.type("整单优惠免授权额度（元）", "两块")
        page.click("保存")
        page.see("请填写金额", ".mistake")
        page.type("整单优惠免授权额度（元）", "2.5")
        page.type("秤码格式", "21xyz")
        page.click("保存")
        page.see("21IIIIIAAAAAC", ".text-field .mistake")
        page.click("商品", ".menu a")
        page.click("继续编辑")

        page.type("秤码格式", "21iiiiiaaaaac，22IIIIIWWWWWC")
        page.click("保存")
        page.click("提交")

        catalog = wait_until(lambda: "footer" in (found := self.chain.till("0101", "GET", "/v1/catalog")[2]) and found)
        self.assertEqual([catalog[key] for key in ("footer", "cash_unit", "scale_codes")],
                         ["欢迎再来", 100, ["21IIIIIAAAAAC", "22IIIIIWWWWWC"]])
        self.assertEqual(Rules(self.chain).source()[0]["counter"]["free_off"], 250)
        page.look("receipts", phone=True)

    def test_the_counter_s_settings_follow_a_colleague_s_change_and_keep_what_was_typed(self):
        page = self.page
        self.open("author1", "/receipts")
        page.type("整单优惠免授权额度（元）", "7")
        old = Rules(self.chain).source()[0]["counter"].get("footer")

        self.ask("approver1", "POST rule-changes",
                 {"changes": [{"setting": "counter.footer", "old": old, "new": "同事写的"}], "reason": "r"})
        page.refresh()

        wait_until(lambda: page.js("return [...document.querySelectorAll('form.object-form input')]"
                                   ".map(field => field.value).slice(0, 2)") == ["同事写的", "7"])
        page.click("保存")
        page.click("提交")
        wait_until(lambda: Rules(self.chain).source()[0]["counter"].get("free_off") == 700)

    def test_an_invitation_s_link_needs_only_a_password_and_leaves_the_address(self):
        page = self.page
        page.begin_anew()
        page.click("Administrator sign-in")
        page.type("Administrator’s token", self.chain.hq()["token"] + Keys.ENTER)
        page.click("Users")
        page.click("Add user")
        page.type("User name", "小周")
        page.choose("Role", "Support")
        page.submit()
        link = wait_until(lambda: page.texts(".qr-code") and page.text(".secret"), what="a link with its QR code")

        page.begin_anew()
        page.driver.get(link)
        page.type("New password", "correct horse")
        address = page.js("return location.href")
        page.type("Confirm new password", "correct horse" + Keys.ENTER)

        page.see("小周", ".me")
        self.assertNotIn(link.partition("code=")[2], address)

    def test_quotas_begin_with_the_five_usual_ones(self):
        self.open("approver1", "/quotas")
        first = len(self.page.rows())

        self.page.click(None, ".quotas .more button")

        self.assertEqual(first, 5)
        wait_until(lambda: len(self.page.rows()) > 40)
