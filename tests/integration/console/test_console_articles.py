"""An owner keeps articles and options in their list and forms, in Chromium and in Chinese. The chain begins empty."""

import base64
import pathlib
import random
import struct
import time

import pytest

from console_case import ConsoleCase, Keys
from harness import Chain, wait_until
from rule_changes import CAFE, Rules

CATALOG = """sku,name,category,price_yuan,barcodes,cost_yuan,option_group,option_for,stores
1,拿铁,咖啡,24,,6.72,,,
1,拿铁,咖啡,28,,6.72,,,0102
2,面包,烘焙,12,690001,,,,
3,中杯,做法,,,,杯型,咖啡,
4,大杯,做法,3,,,杯型,咖啡,
"""


class ArticlesCase(ConsoleCase):
    OWNER, SAVE = "approver1", "保存"

    @classmethod
    def make_chain(cls):
        return Chain(stores=2)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.rules = Rules(cls.chain)

    def open(self, address, user=None):
        self.page.become(user or self.OWNER)
        self.page.move(address)
        self.page.speak("zh")

    def write(self, name, content):
        path = pathlib.Path(self.chain.dir, name)
        path.write_bytes(content.encode() if isinstance(content, str) else content)
        return path

    def photo(self, name):
        """Noise, which is as hard to compress as any photograph."""
        pixels = random.Random(1).randbytes(800 * 600 * 3)
        bmp = struct.pack("<2sI4xIIHHHH", b"BM", 26 + len(pixels), 26, 12, 800, 600, 1, 24) + pixels
        return self.write(name + ".bmp", bmp)

    def confirm(self):
        """Send the dialog, and wait until the stores have its changes. Returns what it has listed."""
        listed = wait_until(lambda: self.page.texts(".change-form .change-list li"), what="the changes")
        self.page.click("提交", ".change-form button")
        wait_until(lambda: not self.page.texts(".change-form, .object-form, .editor"), what="the list")
        self.approve()
        self.decided_at = time.monotonic()
        self.rules.wait_in_force()
        return listed

    def approve(self):
        pass

    def save(self):
        self.page.click(self.SAVE)
        return self.confirm()

    def articles(self, store="0101"):
        return {one["name"]: one for one in self.chain.till(store, "GET", "/v1/catalog")[2]["articles"]}

    def details(self, sku):
        return self.rules.ask("POST article-lookups", {"skus": [sku]})[1]["items"]


@pytest.mark.extended
class SoleOwner(ArticlesCase):
    def add_group(self, name, *options):
        self.page.click("＋ 新建做法组")
        self.page.type("组名", name)
        for n, (option, yuan) in enumerate(options, 1):
            self.page.type(f"第 {n} 项名称", option)
            if yuan:
                self.page.type(f"第 {n} 项加价（元）", yuan)

    def test_a_drink_with_a_picture_and_two_groups_a_later_offer_and_a_new_price(self):
        page = self.page
        self.open("/articles")
        page.see("还没有商品")
        page.click("新建商品")
        for label, text in (("名称", "拿铁"), ("分类", "咖啡"), ("售价（元）", "24"), ("简介", "双份浓缩")):
            page.type(label, text)
        page.upload("添加图片", self.photo("photo"))
        page.see("更换图片")
        page.click(None, ".fold:has(+ .fold + .fold) > button")
        self.add_group("杯型", ("中杯", ""), ("大杯", "３"))
        self.add_group("温度", ("热", ""), ("冰", ""))
        page.look("article-new", phone=True)
        page.speak("zh")
        self.save()

        self.open("/offers")
        page.click("新建优惠")
        page.click("充值送金额")
        page.type("赠送金", "200")
        page.click("指定日期")
        page.pick_date("开始", "2099-02-06")
        self.save()

        self.open("/articles")
        page.click("拿铁", ".articles b")
        page.type("售价（元）", "26")
        page.see("¥24 → ¥26", ".summary")
        self.assertEqual(self.save(), ["拿铁 ¥24 → ¥26"])  # the fourth click

        self.assertLess(time.monotonic() - self.decided_at, 5)
        articles = self.articles()
        latte = articles.pop("拿铁")
        self.assertEqual((latte["price"], latte["options"]), (2600, [one["sku"] for one in articles.values()]))
        self.assertEqual([(name, one["option_group"], one["price"]) for name, one in articles.items()],
                         [("中杯", "杯型", 0), ("大杯", "杯型", 300), ("热", "温度", 0), ("冰", "温度", 0)])
        self.till("0101", "cards", card_no="61")
        top_up = self.till("0101", "top-ups", order_no="T", card_no="61", paid=50000, tender="cash")
        self.assertEqual(top_up["gives"]["bonus"], 0)
        details, = self.details(latte["sku"])
        jpeg = self.rules.ask(f"GET article-pictures/{details['picture']}")[1]["jpeg"]
        self.assertEqual((details["description"], base64.b64decode(jpeg)[6:10]), ("双份浓缩", b"JFIF"))


@pytest.mark.extended
class WithApprover(SoleOwner):
    OWNER, SAVE = "author1", "提交审批"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.require_approval()
        cls.rules = Rules(cls.chain, cls.session_of("author1"))

    def approve(self):
        self.open("/approvals", "approver1")
        self.page.click(None, "[data-proposal] .el-button--primary")
        self.page.click("提交", ".change-form button")
        wait_until(lambda: not self.page.texts(".change-form"), what="the approval")


@pytest.mark.extended
class Forms(ArticlesCase):
    def setUp(self):
        self.begin(CATALOG)

    def begin(self, catalog, address="/articles"):
        self.rules.publish(CAFE, catalog)
        self.rules.wait_in_force()
        self.open(address)

    def import_file(self, text, replaces=False):
        self.page.click("导入")
        self.page.upload("选择表格…", self.write("goods.csv", text))
        self.page.see("已读取", ".imported")
        if replaces:
            self.page.click("删除表格中没有的商品")
        self.page.click("提交…")
        self.confirm()

    def edit(self, name):
        self.page.click(name, ".articles b")
        self.page.see(name, ".object-form h2")

    def test_each_mistake_is_beside_its_field_and_the_form_keeps_what_was_typed(self):
        page, before = self.page, self.rules.newest()
        page.click("新建商品")
        page.type("售价（元）", "二十")
        page.type("简介", "现烤")
        page.click(None, ".fold:last-child > button")
        page.type("条码", "690001")
        page.click("收起", ".fold .link")
        page.upload("添加图片", self.write("notes.jpg", "no picture"))
        page.see("不是图片")

        page.click("保存")

        page.see("“面包”已在使用这个条码")
        self.assertEqual(page.js("return [...document.querySelectorAll('[aria-invalid=true]')]"
                                 ".map(one => [one.ariaLabel, one.value])"),
                         [["名称", ""], ["售价（元）", "二十"], ["条码", "690001"]])
        page.look("article-mistakes")
        page.speak("zh")
        page.upload("添加图片", self.write("huge.png", bytes(31 << 20)))
        page.see("图片太大")
        page.click("面包", ".articles b")
        page.click("继续编辑")
        wait_until(lambda: not page.texts(".el-message-box"))
        page.click("取消")
        page.click("放弃", ".el-message-box button")
        wait_until(lambda: not page.texts(".object-form"))
        self.assertEqual(self.rules.newest(), before)

    def test_a_picture_and_a_description_make_no_version(self):
        page, before = self.page, self.rules.newest()
        self.edit("面包")
        page.type("简介", "<b>现烤</b>")
        page.click("保存")
        page.see("已保存")
        page.click("导入")

        page.upload("选择图片…", self.photo("面包"), self.photo("无此商品"))

        page.see("无此商品.bmp：没有这个名称或编码的商品")
        wait_until(lambda: page.texts(".articles img"), what="the picture")
        details, = self.details("2")
        self.assertEqual((details["description"], "picture" in details, self.rules.newest()),
                         ("<b>现烤</b>", True, before))

    def test_a_stores_own_price_stays_while_its_row_follows_a_new_name(self):
        page = self.page
        self.edit("拿铁")
        page.type("名称", "鲜奶拿铁")
        page.type("售价（元）", "25")
        self.save()

        self.assertEqual([self.articles(store)["鲜奶拿铁"]["price"] for store in ("0101", "0102")], [2500, 2800])

    def test_a_price_from_a_later_day_is_shown_and_can_be_called_off(self):
        page = self.page
        self.edit("面包")
        page.type("售价（元）", "13")
        page.choose("生效时间", "指定日期调价")
        page.pick_date("调价日期", "2099-02-01")
        self.save()
        page.see("起 ¥13.00", ".articles .tag")
        self.assertEqual(self.articles()["面包"]["price"], 1200)

        self.edit("面包")
        page.click("取消调价")
        self.save()

        self.assertEqual(self.rules.source()[1]["2"],
                         {"name": "面包", "category": "烘焙", "price_yuan": "12", "barcodes": "690001"})

    def test_a_stores_price_waits_for_its_day_too(self):
        page = self.page
        self.edit("拿铁")
        page.click(None, ".fold:has(+ .fold:last-child) > button")
        page.type("第 1 组门店的售价（元）", "30")
        page.type("会员价（元）", "22")
        page.choose("生效时间", "指定日期调价")
        page.pick_date("调价日期", "2099-02-01")
        page.click("保存")
        page.see("会员价不能指定日期")
        page.type("会员价（元）", Keys.DELETE)

        listed = self.save()

        self.assertEqual([self.articles(store)["拿铁"]["price"] for store in ("0101", "0102")], [2400, 2800])
        self.assertRegex("".join(listed), "0102.*¥30")

    def test_a_store_that_does_not_sell_an_article_stays_so_when_it_returns_to_sale(self):
        self.begin("sku,name,category,price_yuan,on_sale,stores\n1,拿铁,咖啡,24,no,\n1,拿铁,咖啡,24,no,0102\n")
        self.edit("拿铁")
        self.page.type("售价（元）", "25")
        self.save()
        self.page.see("¥25.00", ".articles")

        self.page.click("在售：拿铁")
        self.confirm()

        self.assertEqual([self.articles(store)["拿铁"].get("on_sale") for store in ("0101", "0102")], [None, False])

    def test_the_switch_takes_an_article_off_sale_in_all_stores(self):
        self.page.click("在售：拿铁")
        self.confirm()

        self.page.click("已下架 1")
        self.assertEqual(self.page.texts(".articles b"), ["拿铁"])
        self.assertEqual([self.articles(store)["拿铁"]["on_sale"] for store in ("0101", "0102")], [False, False])

    def test_an_import_adds_and_updates_by_a_chosen_column_and_names_an_absurd_price(self):
        page = self.page
        page.click("导入")
        page.upload("选择表格…", self.write("旧系统.csv", "品名,条码,挂牌,会员价\n面包,690001,13,\n礼篮,690002,398,0.01\n"))
        page.see("哪一列是售价", ".imported")

        page.choose("挂牌", "售价（元）")
        page.see("新增 1 个，修改 1 个，删除 0 个", ".imported")
        page.look("articles-import")
        page.speak("zh")
        page.click("提交…")
        page.see("“礼篮”的会员价", ".change-form")
        self.confirm()

        self.assertEqual({name: (one["sku"], one["price"]) for name, one in self.articles().items()},
                         {"拿铁": ("1", 2400), "面包": ("2", 1300), "中杯": ("3", 0), "大杯": ("4", 300),
                          "礼篮": ("690002", 39800)})

    def test_an_import_removes_the_other_articles_only_if_the_user_says_so(self):
        self.import_file("编码,名称,售价\n1,鲜奶拿铁,25\n", replaces=True)

        self.assertEqual([[(name, one["price"]) for name, one in self.articles(store).items()]
                          for store in ("0101", "0102")], [[("鲜奶拿铁", 2500)], [("鲜奶拿铁", 2800)]])

    def test_an_import_keeps_what_its_file_does_not_say(self):
        self.begin("sku,name,category,price_yuan,unit,barcodes,service,stores\n"
                   "A,苹果,店,6,斤,690001,,0102\nB,代切,店,2,,,yes,\n")

        self.import_file("编码,名称,售价,是否称重,PLU,库存\nA,苹果,7,是,12,5\nB,代切,3,否,,9\n")

        apples, service = self.articles("0102").values()
        self.assertEqual((apples["price"], apples["unit"], apples["barcodes"], apples["stocked"], "stocked" in service),
                         (700, "斤", ["690001", "12"], True, False))
        self.assertEqual(list(self.articles()), ["代切"])

    def test_a_file_with_only_the_drinks_may_name_the_catalogs_options(self):
        self.import_file("编码,名称,售价,专用做法编码\n1,拿铁,24,4\n")

        self.assertEqual(self.articles()["拿铁"]["options"], ["4"])

    def test_another_language_changes_no_field_of_an_open_form(self):
        self.begin("sku,name,category,price_yuan,category_name,category_name_en\n1,拿铁,C1,24,咖啡,Coffee\n")
        self.edit("拿铁")

        self.page.speak("en")
        self.page.type("Price (yuan)", "25")

        self.page.see("¥24 → ¥25", ".summary")
        self.assertEqual(self.page.text(".summary"), "拿铁 ¥24 → ¥25.")
        self.page.speak("zh")
        self.save()

    def test_articles_are_offered_online_together_and_one_gets_hours_of_notice(self):
        self.begin("sku,name,category,price_yuan\n1,拿铁,咖啡,24\n2,蛋糕,烘焙,198\n3,定制,烘焙,\n")
        for name in ("拿铁", "蛋糕", "定制"):
            self.page.click(f"选择 {name}", "input")
        self.page.click("加入线上点单")
        self.assertEqual(len(self.confirm()), 2)

        self.edit("蛋糕")
        self.page.type("需提前预订（小时）", "24")
        self.page.look("article-online")
        self.page.speak("zh")

        self.assertRegex(" ".join(self.save()), "提前预订小时数.*24")
        self.assertEqual(self.page.texts(".article-cell small"), ["咖啡 · 线上点单", "烘焙 · 线上点单", "烘焙"])

    def test_a_category_keeps_its_name_without_the_article_that_had_it(self):
        self.begin("sku,name,category,price_yuan,category_name\n1,拿铁,C1,24,咖啡\n2,美式,C1,18,\n")
        self.page.click("选择 拿铁", "input")
        self.page.click("删除")
        self.confirm()

        self.assertEqual(self.page.texts(".article-cell"), ["美式\n咖啡"])

    def test_a_drink_gets_its_own_price_of_a_size_and_keeps_it_when_the_group_changes(self):
        page = self.page
        self.begin("sku,name,category,price_yuan,option_group,option_for,options\n1,拿铁,咖啡,24,,,\n"
                   "2,乌龙,茶,16,,,\n3,冷萃,咖啡,20,,,M;XL\n4,美式,咖啡,18,,,M;L\n"
                   "M,中杯,做法,,杯型,咖啡,\nL,大杯,做法,3,杯型,咖啡,\nXL,大杯,做法,5,杯型,,\n", "/options")
        page.click("杯型", ".row-opener")
        page.click("设为默认：第 2 项")
        page.click("＋ 增加一项")
        page.type("第 4 项名称", "小杯")
        page.click("茶", ".object-form label")
        self.save()

        rows = self.rules.source()[1]
        small = list(rows)[-1]
        self.assertEqual([rows[sku].get("option_for") for sku in ("L", "M", "XL", small)],
                         ["咖啡;茶", "咖啡;茶", None, "咖啡;茶"])
        self.assertEqual([rows[sku]["options"] for sku in "34"], ["M;XL", f"L;M;{small}"])

    def test_two_users_get_different_numbers_for_their_new_articles(self):
        first, second = (int(self.rules.ask("POST article-numbers", {"count": 3})[1]["sku"]) for _ in range(2))

        self.assertEqual(second, first + 3)

    def test_a_group_gets_another_preset_and_toppings_and_a_category_a_new_name(self):
        page = self.page
        page.click("分类与做法")
        page.click("杯型", ".row-opener")
        page.click("设为默认：第 2 项")
        page.click("＋ 增加一项")
        page.type("第 3 项名称", "中杯")
        page.click("保存")
        page.see("名称和加价都与另一项相同")
        page.type("第 3 项名称", "超大杯")
        page.type("第 3 项加价（元）", "5")
        page.look("options")
        page.speak("zh")
        self.save()
        page.click("新建做法组")
        page.type("组名", "加料")
        page.click("可选多项（加料）")
        page.type("第 1 项名称", "珍珠")
        page.click("咖啡", ".object-form label")
        self.save()
        page.click("改名", row="咖啡")
        page.type("名称", "现磨咖啡")
        page.click("提交", ".change-form button")
        page.see("现磨咖啡", "main table")

        self.rules.wait_in_force()
        catalog = self.chain.till("0101", "GET", "/v1/catalog")[2]
        self.assertEqual([(one["name"], one.get("option_group"), one["option_for"])
                          for one in catalog["articles"] if "option_for" in one],
                         [("大杯", "杯型", ["咖啡"]), ("中杯", "杯型", ["咖啡"]), ("超大杯", "杯型", ["咖啡"]),
                          ("珍珠", None, ["咖啡"])])
        self.assertEqual(catalog["names"]["category"]["咖啡"]["zh"], "现磨咖啡")
