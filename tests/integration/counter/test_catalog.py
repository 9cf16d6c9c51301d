"""The catalog is part of the rules: tribctl checks and compares its file, and each store lists its own articles."""

import base64
import io
import json
import os
import pathlib
import subprocess
import tempfile
import unittest
import urllib.error
import urllib.request

import openpyxl
import pytest

from harness import BUILD, Chain, http, wait_until

BASE = {"name": "counter", "account_types": [{"name": "default"}]}
HEAD = "sku,name,category,price_yuan,name_en,barcodes,stocked,points,cost_yuan,on_sale,stores\r\n"
LONG_NAME = "<script>" + "茶" * 32
CATALOG = (HEAD + "TEA,乌龙茶,tea,12.5,Oolong,6901234567892；20001,是,300,4,,\r\n"
           f'CUT,{LONG_NAME},hair,,"Cut, ""short""",,,,,,\r\n'
           ",,,,,,,,,,\r\n"
           "OLD,旧款,,128,,,,,,否\r\n"
           "TEA,乌龙茶,tea,15.00,,20001,,,,,0102\r\n"
           "MAP,地图,guides,0,,,,,,,0102\r\n")

# Made-up rows under headings like those of other tills, and what each file means.
PLAIN = "sku,name,category,price_yuan,barcodes,unit,cost_yuan,member_price_yuan,stocked,first_count,on_sale\n"
EXPORTS = {
    "银豹": ("名称（必填）,分类（必填）,条码,扩展条码,规格,主单位,库存量,进货价（必填）,销售价（必填）,毛利率,会员价,商品状态,商品描述\n"
           '黄瓜 400g,蔬菜,0180001,77,400g,份,12,5.055,13.00,61%,12.00,启用,"冷藏\n七天"\n'
           "虾片,零食,6901000000011,,,袋,-5,5.2,8,35%,8.00,禁用,\n",
           "0180001,黄瓜 400g,蔬菜,13,0180001 77,份,5.06,12,yes,12\n6901000000011,虾片,零食,8,6901000000011,袋,5.2,,,,no"),
    "有赞": ("商品名称,商品编码,规格编码,商品规格,商品分组,价格（元）,商品状态\n礼盒,P1,S1,大,礼品,\"¥1,280.00\",仓库中\n",
           "S1,礼盒 大,礼品,1280,,,,,,,no"),
    "美团": ("菜品库\n导出门店：西湖店\n\n菜品编码,*菜品名称,*菜品分类,规格,*售卖价,售卖状态\n"
           "7,奶绿,奶茶,中杯,14,在售\n7,奶绿,奶茶,大杯,17元,停售\n8,+珍珠,加料,标准,2,在售\n",
           "7 中杯,奶绿 中杯,奶茶,14\n7 大杯,奶绿 大杯,奶茶,17,,,,,,,no\n8,+珍珠,加料,2"),
    "客如云": ("序号,商品名称,商品类别,售卖价格\n1,清蒸鱼,热菜,时价\n合计,1,,\n", "清蒸鱼,清蒸鱼,热菜,"),
    "思迅": ('货号\t品名\t类别名称\t单位\t进价\t零售价\t会员价\t库存数量\n="00123"\t苹果\t水果\t公斤\t8.0000\t13.9600\t0.0000\t20.5000\n',
           "00123,苹果,水果,13.96,,kg,8,,yes,20.5"),
    "Square": ("Token,Item Name,Variation Name,SKU,GTIN,Categories,Price,Archived,Current Quantity High St\n"
               "T1,Scone,Regular,,042563008123,Cakes,3.50,N,4\nT2,Hamper,Large,H,,,variable,Y,\n",
               "042563008123,Scone,Cakes,3.5,042563008123,,,,yes,4\nH,Hamper Large,,,,,,,,,no"),
    "merged cells": ("分类,名称,规格,售价（外卖）,零售价\n茶,奶绿,中杯,16,14\n,,大杯,19,17\n,共 2 条\n,备注：含税\n",
                     "奶绿 中杯,奶绿 中杯,茶,14\n奶绿 大杯,奶绿 大杯,茶,17"),
    "levels": ("名称,售价,库存,单位\na,1,2,元/ＫＧ\nb,1,-5\nc,1,9999999\n", "a,a,,1,,kg,,,yes,2\nb,b,,1,,,,,yes,0\nc,c,,1"),
    "another heading": ("货号,品名,会员价格,含税零售价\n00125,毛巾,9,9.80\n", "00125,毛巾,,9.8,,,,9"),
    "no unit": ("名称,售价,是否称重\n苹果,6,是\n", "苹果,苹果,,6,,kg"),
    "by hand": ("品名,单价（元/斤）\n香蕉,３.５\n", "香蕉,香蕉,,3.5,,斤")}


def xlsx_of(*rows):
    book, data = openpyxl.Workbook(), io.BytesIO()
    for row in rows:
        book.active.append(row)
    book.save(data)
    return data.getvalue()


def write_rules(folder, catalog, stem="new", **counter):
    pathlib.Path(folder, f"{stem}.csv").write_bytes(catalog if isinstance(catalog, bytes) else catalog.encode())
    path = pathlib.Path(folder, f"{stem}.json")
    path.write_text(json.dumps({**BASE, "counter": {"catalog": f"{stem}.csv", **counter}}), "utf-8")
    return str(path)


def many_articles(n):
    return HEAD + "".join(f"A{i},商品名称第{i}号,c{i % 40},{1 + i % 900}.50,Article {i},69{i * 7919:011},yes,,,,\r\n"
                          for i in range(n))


def tribctl(*args, language="C.UTF-8"):
    """(status, all output) of a command that needs no HQ."""
    done = subprocess.run([os.path.join(BUILD, "ctl/tribctl"), *args], stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          encoding="utf-8", check=False, timeout=60, env={"LC_ALL": language})
    return done.returncode, done.stdout


class Files(unittest.TestCase):

    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory())

    def assert_refused(self, path, en, zh):
        for language, words in (("C.UTF-8", en), ("zh_CN.UTF-8", zh)):
            status, output = tribctl("rules", "check", path, language=language)

            self.assertEqual(status, 1, output)
            self.assertIn(words, output)

    def test_a_bad_cell_is_named_by_line_and_column(self):
        for row, column, en, zh in (
                ("A,b,c,1", 1, "line 2 has this article already", "第 2 行已有此商品"),
                ("B,b,c,1,,8 77", 6, "line 2 has the barcode 77 already", "第 2 行已有条码 77"),
                ("B,b,c,1,,6.9E+12", 6, "Excel has rounded this number", "Excel 已把"),
                ("6.90123E+12,b,c,1", 1, "Excel has rounded this number", "Excel 已把"),
                ("B,b,c,1,,６９", 6, "must have codes of up to 64 ASCII", "每个编码最多"),
                ("B,b,c,12.345", 4, "has more than two decimals", "最多两位小数"),
                ("B,b,c,-1", 4, "must be yuan from 0", "必须是 0 到"),
                ("B,b,c,6901234567892", 4, "must be yuan from 0", "必须是 0 到"),
                ("B,b,c", 4, "the line ends before", "这一行缺少此列"),
                ("B,,c,1", 2, "must not be empty", "不能为空"),
                (f"B,{'茶' * 67},c,1", 2, "is too long", "过长"),
                ("B,b,c,1,,,maybe", 7, "must be yes or no", "必须是“是”或“否”"),
                ("B,b,c,1,,,,1.5", 8, "must be a whole number from 1", "必须是 1 到"),
                ("A,b,c,1,,,,,,,0101 0101", 11, "line 3 has this article for the store 0101", "第 3 行已有门店 0101")):
            heading = HEAD.strip().split(",")[column - 1]
            with self.subTest(row):
                self.assert_refused(write_rules(self.folder, f"{HEAD}A,a,c,1,,77\n{row}\n"),
                                    f"new.csv, line 3, column {column} ({heading}): {en}",
                                    f"new.csv 第 3 行第 {column} 列（{heading}）：{zh}")

    def test_a_bad_file_has_its_message(self):
        head = "sku,name,category,price_yuan\n"
        for text, en, zh in (
                ("name,price (fen)\na,1\n", "line 1, column 2 (price (fen)): amounts must be in yuan", "金额须以元为单位"),
                (head.strip() + ",name\nA,a,c,1\n", "column 5 (name): another column has", "列名重复"),
                ("sku,name,category\nA,a,c\n", "call one column Name, and one Price", "“名称”和“售价”"),
                (head + "A,a,c,1,280\n", "line 2, column 5: has no heading", "第 2 行第 5 列：这一列没有列名"),
                (head + 'A,"a,c,1\n', "line 2: a quotation mark is not closed", "引号没有闭合"),
                (f"name,price,category,category_name\na,1,c,x{'茶' * 40}\nb,1,c,y\n", "line 3, column 4", "第 3 行第 4 列"),
                ("名称,单位,单价（元/斤）\n苹果,kg,6\n", "is for another unit of weight", "单位不一致"),
                ("名称,单位,售价,是否称重\n苹果,克,6,是\n", "needs the unit kg", "单位须为 kg"),
                ("名称,单位,售价,会员价,仅限门店\n梨,斤,6,5\n梨,kg,12,,0102\n", "member price for another unit", "另一种单位"),
                ("货号,名称,售价,PLU\n00012,苹果,6\n7,榴莲,30,12\n", "also another article's SKU", "另一种商品的编码"),
                ("名称,堂食单价,外卖单价\n茶,5,6\n", "call one column Name, and one Price", "“名称”和“售价”"),
                (head.strip() + ",options\nA,a,c,1,B\n", "no option has the SKU 'B'", "没有编码为“B”的做法"),
                (head.strip() + ",option_group,options\nA,a,c,1,g,A\n", "cannot have options", "不能再带做法"),
                ("名称,单位,售价,线上点单\n梨,斤,6,是\n", "by weight cannot be ordered online", "称重商品不能线上点单"),
                (head.strip() + ",online\nA,a,c,,yes\n", "without a price cannot be ordered", "没有售价的商品"),
                (head.strip() + ",lead_hours\nA,a,c,1,721\n", "whole hours from 0 to 720", "0 至 720"),
                (head, "new.csv: has no articles", "没有商品"),
                (b"\xd0\xcf\x11\xe0", "it is an old .xls file", "另存为"),
                (many_articles(20001), "line 20002: a catalog has at most 20000 rows", "最多 20000 行")):
            with self.subTest(en):
                self.assert_refused(write_rules(self.folder, text), en, zh)

    def assert_means(self, file, plain):
        _, output = tribctl("-o", "json", "rules", "diff", write_rules(self.folder, PLAIN + plain, "old"),
                            write_rules(self.folder, file))

        self.assertIn("[", output)
        self.assertEqual([tuple(row.values()) for row in json.loads(output[output.index("["):])],
                         [("counter", None, "changed", "catalog", "old.csv", "new.csv")])

    def test_the_exports_of_other_tills_are_read(self):
        for till, (export, plain) in EXPORTS.items():
            with self.subTest(till):
                self.assert_means(export.encode("gb18030"), plain)

    def test_the_numbers_of_an_xlsx_file_are_read_as_excel_shows_them(self):
        self.assert_means(xlsx_of(["商品资料"], [], ["条码", "名称", "售价", "进价"], [6901234567892, "茶", 4.35 * 100, 1.005],
                                  ["0180001", "杯", 5]),
                          "6901234567892,茶,,435,6901234567892,,1.01\n0180001,杯,,5,0180001")

    def test_ignored_columns_and_all_mistakes_are_listed_at_once(self):
        path = write_rules(self.folder, xlsx_of(
            ["商品资料"], ["品牌", "编码", "名称", "售价", "条码", "状态", "库存", "备注"], ["", "A", "茶", "五元", "77", "待定"], [],
            ["", "B", "", 1.005, "77"], ["", "C", "壶", 1, 123456789012345678, "", "很多"]))

        status, output = tribctl("rules", "check", path, language="zh_CN.UTF-8")

        self.assertEqual(status, 1)
        for words in ("已忽略这些列：品牌、备注", "第 3 行第 4 列（售价）：必须是 0 到", "第 3 行第 6 列（状态）：必须是“是”",
                      "第 5 行第 3 列（名称）：不能为空", "第 5 行第 4 列（售价）：最多两位", "第 5 行第 5 列（条码）：第 3 行已有条码 77",
                      "第 6 行第 5 列（条码）：Excel 已把", "第 6 行第 7 列（库存）：必须是小于一百万"):
            self.assertIn(words, output)

    def test_two_forms_of_one_gtin_are_a_duplicate(self):
        for one, other in (("042563008123", "0042563008123"), ("06901234567892", "6901234567892"),
                           ("96385074", "0000096385074"), ("04252614", "042100005264"), ("01234531", "012300000451"),
                           ("01234543", "012340000053"), ("01234565", "012345000065")):
            with self.subTest(one):
                self.assert_refused(write_rules(self.folder, f"{PLAIN}A,a,,1,{one}\nB,b,,1,{other}\n"),
                                    f"line 2 has the barcode {other} already", "第 2 行已有条码")

    def test_other_codes_differ_by_their_leading_zeros(self):
        path = write_rules(self.folder, f"{PLAIN}A,a,,1,180001 042563008124\nB,b,,1,0180001 0042563008124\n")

        self.assertEqual(tribctl("rules", "check", path)[0], 0)

    def test_an_article_has_one_member_price(self):
        self.assert_refused(write_rules(self.folder, "名称,售价,会员价,仅限门店\n茶,5,4,\n茶,6,3,0102\n"),
                            "line 2 has another member price", "与第 2 行同一商品的会员价不同")

    def test_a_check_names_the_articles_that_the_owner_should_look_at(self):
        _, output = tribctl("rules", "check", write_rules(self.folder, "名称,售价,分类,单位\n鱼,0.0000,菜\n虾,,菜\n茶,1,,克\n"))

        for note in ("free of charge.*: 鱼", "without a price.*: 虾", "by the piece.*: 茶", "without a category.*: 茶"):
            self.assertRegex(output, note + "\n")

    def test_a_check_names_absurd_prices(self):
        path = write_rules(self.folder, "名称,售价,会员价,进价\n礼篮,398,0.01,\n桃子,13,12,5\n毛巾,2,,20\n杯,28,99,\n")

        _, output = tribctl("rules", "check", path, language="zh_CN.UTF-8")

        self.assertRegex(output, "(?s)“礼篮”的会员价 .*0.01 不到售价 .*398.* 的一半.*“毛巾”的售价 .* 低于成本.*“杯”.*高于售价")
        self.assertNotIn("桃子", output)

    def test_a_check_names_an_offer_by_quantity_that_has_only_options(self):
        path = pathlib.Path(write_rules(self.folder, "名称,分类,售价,适用类别\n奶茶,茶,16,\n珍珠,加料,2,茶\n"))
        offers = [{"id": name, "type": "percentage", "value": 100, "buy": 2, "get": 1, "categories": [category]}
                  for name, category in (("teas", "茶"), ("toppings", "加料"))]
        path.write_text(json.dumps({**json.loads(path.read_text("ascii")), "promotions": offers}), "ascii")

        _, output = tribctl("rules", "check", str(path))

        self.assertRegex(output, r"promotions\[1\].*has only options")
        self.assertNotIn("promotions[0]", output)

    def test_a_check_says_how_to_apply_member_prices(self):
        _, output = tribctl("rules", "check", write_rules(self.folder, EXPORTS["银豹"][0]))

        self.assertRegex(output, 'no rule uses the catalog.s member prices.*"list": "new.csv"')

    def test_bad_settings_have_their_messages(self):
        for counter, en, zh in (
                ({"cash_unit": 5}, "counter.cash_unit: must be 1, 10 or 100", "必须是 1、10 或 100"),
                *(({"scale_codes": [pattern]}, "must be patterns such as", "末位为校验位 C 或 X")
                  for pattern in ("21IIIIIAAAAA", "21IIIIIIIIIIC", "21IIAAAIIAAAC", "IIIIIAAAAAC", "2IAAAAAAAAAC",
                                  "21IIIIIAAAACX", "21IIXIIAAAAAC")),
                ({"free_off": -1}, "counter.free_off: must be from 0", "free_off"),
                ({"day_prices": [{"category": "tea", "min_percent": 0, "max_percent": 100}]},
                 "min_percent: must be from 1 to 100", "min_percent"),
                ({"day_prices": [{"category": "tea", "min_percent": 50, "max_percent": 100}] * 2},
                 "day_prices[1].category: is listed twice", "重复"),
                ({"foter": "x"}, "did you mean 'footer'?", "是否想写“footer”")):
            with self.subTest(en):
                self.assert_refused(write_rules(self.folder, CATALOG, **counter), en, zh)

    def test_a_check_counts_the_articles(self):
        status, output = tribctl("-o", "json", "rules", "check", write_rules(self.folder, "\ufeff" + CATALOG))

        self.assertEqual(status, 0, output)
        self.assertRegex(output, r'"articles": ?5')

    def test_a_diff_lists_each_change_but_not_the_order_or_the_encoding(self):
        head, *rows = CATALOG.replace("15.00", "16").replace("OLD,旧款,,128,,,,,,否", "NEW,新款,,9").splitlines(True)
        older = write_rules(self.folder, CATALOG.encode("gb18030"), "old")

        status, output = tribctl("-o", "json", "rules", "diff", older,
                                 write_rules(self.folder, head + "".join(reversed(rows)), cash_unit=10))

        self.assertEqual(status, 5, output)
        self.assertEqual([tuple(row.values()) for row in json.loads(output)], [
            ("counter", None, "changed", "catalog", "old.csv", "new.csv"),
            ("counter", None, "added", "cash_unit", None, 10),
            ("catalog", "OLD", "removed", None, None, None),
            ("catalog", "TEA (0102)", "changed", "price_yuan", "15.00", "16.00"),
            ("catalog", "NEW", "added", None, None, None),
            ("catalog", "NEW", "added", "name", None, "新款"),
            ("catalog", "NEW", "added", "price_yuan", None, "9.00")])

    def test_an_sku_cannot_hide_the_row_of_a_store_from_a_diff(self):
        newer = CATALOG.replace("15.00", "0.01") + "TEA (0102),乌龙茶,tea,15.00\n"

        _, output = tribctl("-o", "csv", "rules", "diff", write_rules(self.folder, CATALOG, "old"),
                            write_rules(self.folder, newer))

        self.assertIn("0.01", output)


class Stores(unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=2, regions=1))

    def publish_file(self, path):
        version = self.chain.tribctl("rules", "publish", path, "--reason", "test")["version"]
        wait_until(lambda: all(self.chain.health(store)["rules_version"] == version for store in self.chain.stores()))
        return version

    def publish(self, catalog, **counter):
        return self.publish_file(write_rules(self.chain.dir, catalog, **counter))

    def ask(self, code, tag=None):
        """(status, ETag, JSON) of a store's catalog."""
        store = self.chain.store(code)
        headers = {"Authorization": f"Bearer {store['token']}", **({"If-None-Match": tag} if tag else {})}
        try:
            answer = urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
                urllib.request.Request(store["url"] + "/v1/catalog", headers=headers), timeout=60)
        except urllib.error.HTTPError as error:
            answer = error
        with answer:
            return answer.status, answer.headers["ETag"], json.loads(answer.read() or "null")

    def at_hq(self, method, path, body=None):
        return http(self.chain.hq()["url"] + "/v1/" + path, method, self.chain.hq()["token"], body)[2]

    def test_each_store_lists_its_own_rows_of_a_file_in_gb18030(self):
        cut = {"sku": "CUT", "name": LONG_NAME, "name_en": 'Cut, "short"', "category": "hair"}
        old = {"sku": "OLD", "name": "旧款", "price": 12800, "on_sale": False}
        tea = {"sku": "TEA", "name": "乌龙茶", "category": "tea"}

        self.publish(CATALOG.encode("gb18030"), cash_unit=10, footer="欢迎再次光临")

        here, there = self.ask("0101")[2], self.ask("0102")[2]
        self.assertEqual((here["cash_unit"], here["footer"]), (10, "欢迎再次光临"))
        self.assertEqual(here["articles"], [{**tea, "name_en": "Oolong", "price": 1250, "points": 300, "stocked": True,
                                             "barcodes": ["6901234567892", "20001"]}, cut, old])
        self.assertEqual(there["articles"], [{**tea, "price": 1500, "barcodes": ["20001"]}, cut, old,
                                             {"sku": "MAP", "name": "地图", "category": "guides", "price": 0}])

    def test_a_catalog_returns_from_xlsx_with_its_leading_zeros(self):
        self.publish(CATALOG + "007,=1+1,,5,,042563008123\r\n")
        hq, before = self.chain.hq(), self.ask("0102")[2]["articles"]

        for language in ("zh", "en"):
            data = subprocess.check_output([self.chain.program("tribctl"), "--hq", hq["url"], "rules", "catalog", "-o",
                                            "xlsx", "--lang", language], env={"TRIB_TOKEN": hq["token"]})
            self.publish(data)

            self.assertEqual(self.ask("0102")[2]["articles"], before)
            self.assertEqual(openpyxl.load_workbook(io.BytesIO(data)).active.column_dimensions["A"].number_format, "@")

    def test_a_till_finds_another_form_of_a_gtin(self):
        self.publish(PLAIN + "A,a,,5,77 042100005264\n")

        for code in ("042100005264", "0042100005264", "04252614"):
            quote = self.chain.till("0101", "POST", "/v1/quotes", {"walk_in": True, "lines": [{"label": code}]})[2]

            self.assertEqual(quote.get("payable"), 500, quote)

    def test_without_a_catalog_there_is_one_article_without_a_price(self):
        path = pathlib.Path(self.chain.dir, "plain.json")
        path.write_text(json.dumps(BASE), "ascii")

        self.publish_file(str(path))

        answer = self.ask("0101")[2]
        self.assertEqual((answer["articles"], answer["cash_unit"], answer["names"]),
                         ([{"sku": "item", "name": "商品", "name_en": "Item"}], 1, {}))

    def test_the_account_types_begin_with_default(self):
        path = pathlib.Path(self.chain.dir, "types.json")
        path.write_text(json.dumps({**BASE, "account_types": [{"name": "student"}, {"name": "default"}]}), "ascii")

        self.publish_file(str(path))

        self.assertEqual(self.ask("0101")[2]["account_types"], ["default", "student"])

    def test_the_etag_changes_only_with_the_answer(self):
        self.publish(CATALOG)
        tag = self.ask("0101")[1]

        self.publish(CATALOG)
        self.assertEqual(self.ask("0101", tag), (304, tag, None))
        self.assertEqual(self.ask("0102", tag)[0], 200)
        for catalog, counter in ((CATALOG, {"footer": "再见"}), (CATALOG.replace("12.5", "12.6"), {})):
            self.publish(catalog, **counter)
            self.assertEqual(self.ask("0101", tag)[0], 200)

    def test_hq_refuses_a_store_code_that_has_lost_its_zero(self):
        path = write_rules(self.chain.dir, CATALOG.replace(",0102", ",102"))

        for language, words in (("en", "new.csv, line 6, column 11 (stores): the chain has no store '102'; if Excel"),
                                ("zh", "没有门店“102”。如果 Excel")):
            status, output = self.chain.tribctl_status("rules", "publish", path, "--reason", "test", "--lang", language)

            self.assertEqual(status, 1, output)
            self.assertIn(words, output)

    def test_a_draft_can_send_only_the_changed_pieces(self):
        version, data = self.publish(CATALOG), CATALOG.encode()
        at, file = data.index(b"12.5"), pathlib.Path(self.chain.dir, "new.json").read_text("utf-8")

        def draft(*pieces):
            return self.at_hq("POST", "rule-drafts", {"file": file, "lists": {"new.csv": pieces},
                                                      "lists_of_version": version})

        for bad in ([0, len(data) + 1], [-1, 4], [5, 4], [0], 7):
            self.assertIn("its pieces must be", draft(bad)["error"]["detail"])
        newer = self.at_hq("POST", "rules", {**draft([0, at], "13", [at + 4, len(data)]), "reason": "test"})["version"]
        source = base64.b64decode(self.at_hq("GET", f"rules/{newer}/source")["source"])
        self.assertEqual(source.split(b"\0")[2], data.replace(b"12.5", b"13"))

    @pytest.mark.slow
    def test_one_changed_price_of_20000_sends_under_64_kb(self):
        def sent():
            """To both stores."""
            return int(self.chain.sql("SELECT sum(length(d.bytes) + coalesce(length(p.bytes), 0)) FROM trib.down_log d"
                                      " LEFT JOIN trib.rule_part p ON p.hash = d.part")[0][0])

        catalog = many_articles(20000)
        self.publish(catalog)
        before = sent()

        self.publish(catalog.replace("A9000,商品名称第9000号,c0,1.50", "A9000,商品名称第9000号,c0,1000"))

        self.assertLess(sent() - before, 2 * 64000)
        articles = self.ask("0102")[2]["articles"]
        self.assertEqual((len(articles), articles[9000]["price"]), (20000, 100000))
