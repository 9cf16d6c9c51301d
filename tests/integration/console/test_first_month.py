"""A chain's first month in Chromium: in Chinese, from an empty chain with dual approval, and without tribctl.

The installer has set up HQ, a relay, trib-crm and ONLINE, and connects each store's host with the code from the
console. Users do everything else on pages. Each page that they see must have names and no ids, and no English."""

import datetime
import pathlib
import re
import time
import unittest

import pytest
from selenium.webdriver.common.keys import Keys

import sheets
from clock_chain import ClockChain
from clock_host import CHINA
from console_case import FIND, Browser, allow_downloads, open_browser
from counter_page import CounterPage
from harness import http, wait_until
from hq_case import PASSWORD, WHY, totp_code
from merchants import form_values
from message_providers import KEY_ID, SIGN_NAME, Providers
from payment_gateways import MERCHANTS, Gateways
from ports import free_port

OWNER, MANAGER, SUPPORT = "林总", "赵经理", "小周"
STORES = {"0101": ("西湖店", "青禾（杭州）"), "0102": ("观前街店", "青禾加盟（苏州）")}
ARTICLES = {"100001": ("拿铁", "咖啡", "24", "6901234567892"), "100002": ("生日蛋糕", "蛋糕", "198", "6900000000017")}
CARD, PHONE, STAFF_PIN = "88001234", "13800135678", "271930"
OLD_CARDS = f"卡号,开卡门店,姓名,手机号,本金\n{CARD},0101,陈思雨,{PHONE},300.00\n88005678,0102,周浩,13900135679,50.00\n"

# What a Chinese page must not have.
FOREIGN = re.compile(r"""\b[A-Za-z]{2,}(?:,?\ [a-z]{2,}){2,}  # an English sentence
                         | \b[a-z]+_[a-z_]+\b                # a code such as deferred_revenue
                         | \b[a-z]+-[a-z2-9]{6}\b            # a generated id""", re.VERBOSE | re.ASCII)
ACCOUNT = re.compile(r"\b[a-z2-7]{26}\b", re.ASCII)
# Commands and secrets are for the installer, and are in no language.
TEXT = """const hidden = [...document.querySelectorAll('code, pre, .secret')]
hidden.forEach(e => (e.style.display = 'none'))
const text = document.body.innerText
hidden.forEach(e => (e.style.display = ''))
return text"""
PAGES = """pageModule('menu').then(menu =>
  arguments[0](menu.visibleMenu().flatMap(item => item.pages.map(page => page.path))))"""


def foreign_words(text):
    """Also an SKU whose name the text lacks, and an account whose line has no member's name."""
    skus = [sku for sku, (name, *_) in ARTICLES.items() if sku in text and name not in text]
    accounts = [found for line in text.splitlines() if not re.search("[陈周]", line) for found in ACCOUNT.findall(line)]
    return FOREIGN.findall(text) + skus + accounts


class EmptyChain(ClockChain):
    """It has no store and no user. It begins at noon on the 10th, two months ago, and all its daemons share a clock."""

    has_counter = True

    def __init__(self):
        super().__init__(default_quotas=True, online_wait_ms=8000)
        now = datetime.datetime.now(CHINA)
        self.first_day = (now.replace(day=1) - datetime.timedelta(days=40)).replace(day=10, hour=12)
        self.offset = int(self.first_day.timestamp() - time.time())

    def _clock(self, name):
        return super()._clock(name if name == "postgres" else "chain")

    def _start_postgres(self):
        conninfo = super()._start_postgres()
        self.set_offset(self.offset)
        return conninfo

    def _chain_name(self):
        return "青禾烘焙"

    def _create(self, stores, regions, rules):
        super()._create(0, regions, rules)

    def set_offset(self, seconds):
        self.offset = seconds
        for name in ("chain", "postgres"):
            self.set_clock(name, seconds)

    def connect_host(self, code, token):
        """The token begins with the enrolment code. A host that took the whole token would open fixed ports."""
        enrolment_code = token.removeprefix("TRIB-STORE-").replace("-", "")[:32]
        self.state["stores"].append(self._create_host(f"store-{code}", code, 1, enrolment_code))
        self._wait_online_quietly()

    def go_to_the_present(self):
        """Daemons that start learn at once that all clocks agree."""
        self.wait_booked()
        nodes = self.nodes()
        for node in nodes:
            self.kill(node)
        self.set_offset(0)
        for node in nodes:
            self.start(node)
        self._wait_online_quietly()


@pytest.mark.slow
@pytest.mark.timeout(1200)  # beside five other classes it needs up to nine minutes; each of its waits has its own bound
class FirstMonth(unittest.TestCase):

    def setUp(self):
        self.chain = self.enterContext(EmptyChain())
        self.providers, self.gateways = Providers(self.chain.dir), Gateways()
        self.gateways.ahead_s = self.chain.offset
        for service in (self.providers, self.gateways):
            service.start()
            self.addCleanup(service.stop)
        public = f"127.0.0.1:{free_port()}"
        self.chain.add_online()
        self.chain.add_crm(public_listen=public, public_url=f"http://{public}", private_webhooks="yes")
        self.chain.restart_with(self.chain.hq(), "dual_approval = yes")
        self.page = open_browser(self.chain, self.addCleanup, Browser, has_users=False)
        self.counter = open_browser(self.chain, self.addCleanup, CounterPage, has_users=False)
        self.recovery_codes, self.faults = {}, {}
        self.month = f"{self.chain.first_day:%Y-%m}"

    # What any user does

    def become(self, user):
        if self.page.enter_window(user):
            self.page.speak("zh")

    def check(self, what, text):
        if foreign_words(text):
            self.faults[what] = foreign_words(text)

    def read(self):
        self.page.settle()
        self.check(self.page.js("return location.hash"), self.page.js(TEXT))
        self.assertEqual(self.page.faults(), [])

    def open(self, user, address):
        self.become(user)
        self.page.move(address)
        self.read()

    def submit(self, reason="新店开业"):
        self.page.type(["原因", "备注"], reason)
        self.read()
        self.page.click("提交")
        self.page._until_done(lambda: not self.page.texts(".change-form"), "a form that is done")

    def approve(self, user=MANAGER):
        self.open(user, "/approvals")
        self.page.click("批准")
        self.submit("同意")

    def finish(self, user, address):
        """Repeat a call that was approved. Returns its secret."""
        self.open(user, address)
        self.page.click("完成操作")
        self.submit()
        return self.take_secret()

    def take_secret(self):
        secret = wait_until(lambda: self.page.texts(".secret"), what="a secret")[0]
        self.read()
        self.page.click("完成")
        return secret

    def publish(self, button="提交…"):
        """The owner submits the draft, and it reaches the stores after the approval."""
        self.read()
        self.page.click(button)
        self.submit()
        self.approve()
        self.chain._wait_online_quietly()

    # The steps

    def accept(self, user, invitation, is_approver):
        page = self.page
        self.become(user)
        page.click("我有邀请码")
        page.type("邀请码", invitation)
        page.type("新密码", PASSWORD)
        page.type("确认新密码", PASSWORD + Keys.ENTER)
        if is_approver:
            key = wait_until(lambda: page.text(".secret"), what="the key").replace(" ", "")
            page.type("身份验证器显示的动态码", totp_code(key, self.chain.offset // 30) + Keys.ENTER)
            page.see("我已保存")
            self.recovery_codes[user] = page.text(".secret").split()
            page.click("我已保存")
        self.read()

    def add_users(self):
        """Setup has invited the owner, who decides alone until there is a second approver."""
        hq = self.chain.hq()
        invited = http(f"{hq['url']}/v1/users", "POST", hq["token"], {"name": OWNER, "role": "owner", **WHY})[2]
        self.accept(OWNER, invited["invitation"], is_approver=True)
        self.page.see("开业准备")
        for user, role in ((SUPPORT, "客服"), (MANAGER, "运营（审批）")):
            self.open(OWNER, "/users")
            self.page.click("添加用户")
            self.page.type("用户名", user)
            self.page.choose("角色", role)
            self.submit()
            self.accept(user, self.take_secret(), is_approver=user == MANAGER)

    def add_store(self, code):
        """Returns the code of its manager."""
        page, (name, entity) = self.page, STORES[code]
        self.open(OWNER, "/stores")
        page.click("添加门店")
        page.type("门店编号", code)
        page.choose("区域", "区域 1")
        page.choose("法人主体", "新的法人主体…")
        page.type("法人主体名称", entity)
        page.type("店名", name)
        self.submit()
        self.approve()
        self.chain.connect_host(code, self.finish(OWNER, "/stores").split()[-1])

        self.open(OWNER, f"/staff?store={code}")
        page.click("添加员工")
        page.type("工号", "1")
        page.type("姓名", "王芳")
        page.js("document.querySelectorAll('.form-choices input:not(:checked)').forEach(one => one.click())")
        self.submit()
        page.click("店长码")
        self.submit()
        self.approve()
        staff_code = self.finish(OWNER, "/staff")
        assert self.chain.wait_settings(code)
        return staff_code

    def add_articles(self):
        page = self.page
        self.open(OWNER, "/articles")
        page.click("批量编辑")
        for line, cells in enumerate(ARTICLES.values(), 2):
            page.click("添加商品")
            for label, text in zip(("名称", "分类", "售价（元）", "条码"), cells):
                page.type(f"{label}, 第 {line} 行", text)
        self.publish()

    def add_offers(self):
        """A plan needs its tier, so each is approved before the next."""
        page = self.page
        for address, kind, *fields in (("/offers", "充值送金额", "赠送金", "100"), ("/offers", "满减", "优惠", "20"),
                                       ("/tiers", "付费或人工授予的等级"), ("/packages", "月卡")):
            self.open(OWNER, address)
            page.click(None, ".page-actions .el-button--primary")
            page.click(kind)
            if fields:
                page.type(*fields)
            self.publish(("保存", "提交审批"))

    def import_members(self):
        """The first submission asks for the approval, and the second one imports."""
        page, export = self.page, pathlib.Path(self.chain.dir, "旧会员.csv")
        export.write_bytes(OLD_CARDS.encode("gbk"))
        self.open(OWNER, "/import")
        page.upload("旧系统导出的文件", export)
        page.see("将导入 2 张卡，余额合计 ¥350.00")
        page.click("开始导入")
        self.submit()
        self.approve()
        self.become(OWNER)
        page.click("开始导入")
        self.submit()
        page.see("已导入 2 张卡")

    def set_provider_up(self, name, values, choices=()):
        """Keys are pasted. Only a test provider needs the advanced setting of its address."""
        page = self.page
        page.click("开始设置", row=name)
        for choice in (*choices, "显示高级设置"):
            page.click(choice, ".form-choices label")
        for label, text in values.items():
            page.js("arguments[0].select()", wait_until(lambda label=label: page.js(FIND, "input, textarea", label)))
            page.driver.execute_cdp_cmd("Input.insertText", {"text": text})
        page.click("测试", ".change-form button")
        page.see("测试通过")
        self.submit()
        self.approve()

    def set_sms_and_alipay_up(self):
        alipay = form_values(self.gateways, "alipay")
        own, theirs = ("".join(alipay[f"alipay_{key}_key"].splitlines()[1:-1]) for key in ("private", "public"))
        self.open(OWNER, "/campaigns?example=holiday")
        self.page.see("所选渠道尚未开通")
        self.open(OWNER, "/today")
        self.page.click("接入微信支付、支付宝和短信")
        self.set_provider_up("短信", {"密钥 ID": KEY_ID, "密钥": self.providers.secret, "短信签名": SIGN_NAME,
                                    "验证码模板编号（选填）": "SMS_1", "接口地址": self.providers.url,
                                    "接收测试短信的手机号": PHONE})
        self.open(OWNER, "/providers")
        self.set_provider_up("支付宝", {"商户号": MERCHANTS["alipay"], "应用 APPID": alipay["alipay_app_id"],
                                     "应用私钥": own, "支付宝公钥": theirs, "接口地址": self.gateways.url},
                             [STORES["0101"][1]])
        wait_until(lambda: [self.chain.till(code, "GET", "/v1/payments")[2]["wallets"] for code in STORES] ==
                   [["alipay"], []], what="a merchant for the chain's own store only, which")

    def switch_renewals_on(self):
        page = self.page
        self.open(OWNER, "/renewals")
        page.see("自动续费尚未开通")
        page.see("续费失败通知", ".needs")
        page.click("填写模板编号", "button")
        for n, name in enumerate(("自动续费提醒", "续费成功通知", "续费失败通知", "自动续费终止通知"), 2):
            page.type(name, f"SMS_{n}")
        self.read()
        page.click("提交")
        page._until_done(lambda: not page.texts(".change-form"), "a form that is done")
        page.click("设置自动续费", "button")
        for method in "会员卡余额", "微信支付":
            page.click(method, ".form-choices label")
        page.choose("提前通知天数", "7 天")
        self.submit()
        page.see("月卡", ".proposal-facts")
        self.approve()
        self.open(OWNER, "/renewals")
        page.see("自动续费已开通")
        self.assertEqual(page.texts(".needs li"), ["设置并测试微信支付，包括 APIv2 密钥"])

    def sell(self, code, staff_code, sku, payable, top_up=False):
        """The store's manager pairs the counter, and sells to the member. Returns the printed receipt's number."""
        page = self.counter

        def read():
            page.settle()
            self.check(f"counter {code}", page.js(TEXT))

        page.driver.execute_cdp_cmd("Network.clearBrowserCookies", {})
        page.open(self.chain.store(code)["url"])
        page.pair(staff_code, STAFF_PIN)
        page.speak("zh")
        page.wait_for(".tiles")
        page.scan(CARD)
        page.see("余额", ".member")
        if top_up:
            page.click("会员", "nav a")
            page.wait_for(".overview")
            read()
            page.press("F6")
            page.wait_for(".steps b")
            page.click("¥500", ".steps b")
            page.press("F1")
            read()
            page.press("Enter")
            page.wait_for(".paid")
            page.press(" ")
            page.wait_for(".overview")
            page.settle()
            page.press(" ")
            page.wait_for(".tiles")
        page.scan(ARTICLES[sku][-1])
        page.see(payable, ".charge b")
        read()
        page.press(" ")
        page.wait_for(".shares")
        read()
        page.press("Enter")
        page.wait_for(".paid")
        read()
        self.chain.wait_booked()
        return page.texts(".paid dd")[-1]

    def refund(self, receipt):
        page = self.page
        self.open(SUPPORT, "/approvals")
        page.js(FIND, ".search input", None).send_keys(receipt + Keys.ENTER)
        page.click("退款到卡")
        self.submit("做错了饮品")
        self.approve()

    def run_campaign(self):
        """Each member gets ¥20 at once."""
        page = self.page
        self.open(OWNER, "/campaigns")
        page.click("新建营销活动")
        page.click("下一步")
        page.type("活动名称", "开业感谢")
        page.choose("触发条件", "仅一次")
        page.choose("消息模板", "无")
        page.type("对照组（%）", "0")
        page.js("document.querySelectorAll('.conditions .remove').forEach(button => button.click())")
        page.click("预览并提交")
        self.submit()
        self.approve()
        wait_until(lambda: len(self.chain.sql("SELECT 1 FROM book.reward")) == 2, what="both rewards")

    def sign_in_again(self, user):
        page = self.page
        self.become(user)
        page.driver.refresh()
        page.type("用户名", user)
        page.type("密码", PASSWORD + Keys.ENTER)
        page.type("动态码或恢复码", self.recovery_codes[user].pop() + Keys.ENTER)
        page.settle()

    def close_month(self):
        self.chain.go_to_the_present()
        for user in (MANAGER, OWNER):
            self.sign_in_again(user)
        self.open(OWNER, f"/settlements?period={self.month}")
        self.page.click("申请月结")
        self.submit("本月账目已核对")
        self.approve()

    def download(self, button):
        """The text of a spreadsheet, or of a file for an accounting program."""
        allow_downloads(self.page.driver, self.page.downloads)
        data = self.page.download(button)
        if not data.startswith(b"PK"):
            return data.decode("gb18030")
        return "\n".join(",".join(str(cell) for cell in row if cell is not None)
                         for sheet in sheets.values(data).values() for row in sheet)

    def read_all_pages(self):
        month = f"from={self.month}-01&to={self.month}-28"
        self.become(OWNER)
        addresses = [*self.page.driver.execute_async_script(PAGES), f"/transactions?{month}",
                     f"/reports/promotions?{month}", f"/settlements?period={self.month}",
                     *(f"/reports/sales?{month}&by={by}" for by in ("sku", "category", "cashier", "tender"))]
        addresses.remove("/doctor")  # it names commands and settings for the system administrator
        for address in addresses:
            self.open(OWNER, address)
            if self.page.js(FIND, "button", "导出 Excel"):
                self.check(f"the export of {address}", self.download("导出 Excel"))

    def test_from_an_empty_chain_to_the_vouchers(self):
        self.add_users()
        staff_codes = {code: self.add_store(code) for code in STORES}
        self.add_articles()
        self.add_offers()
        self.import_members()
        self.set_sms_and_alipay_up()
        self.switch_renewals_on()
        receipt = self.sell("0101", staff_codes["0101"], "100001", "24.00", top_up=True)
        self.sell("0102", staff_codes["0102"], "100002", "178.00")
        self.refund(receipt)
        self.run_campaign()
        self.chain.wait_booked()
        balances = self.chain.sql("SELECT principal + bonus + in_transit FROM book.account_balance ORDER BY 1")
        self.close_month()
        self.open(OWNER, f"/vouchers?month={self.month}&entity={STORES['0102'][1]}")
        vouchers = self.download("下载凭证")
        self.read_all_pages()

        # The old balance, the top-up with its bonus, the cake, and the reward. The latte was refunded.
        self.assertEqual(balances, [["7000"], [str(30000 + 60000 - 17800 + 2000)]])
        self.assertEqual(self.chain.sql("SELECT count(*) FROM trib.period"), [["1"]])
        self.assertRegex(vouchers, r",2241,178\.00,0\.00,.*青禾（杭州）\s+.*,6001,0\.00,198\.00,")
        self.assertEqual(self.faults, {})
