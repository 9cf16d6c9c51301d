"""A user edits the catalog as a table under Articles, in Chromium. It is too large for one request.

An owner imports another till's export there, and edits the download in Excel."""

import io
import json
import pathlib

import openpyxl
import pytest

from console_case import ConsoleCase
from harness import wait_until

ROWS = "".join(f"A{i},商品名称第{i}号,c{i % 40},{1 + i % 900}.50,Article number {i},69{i * 7919:011}\r\n"
               for i in range(19999))
CATALOG = "sku,name,category,price_yuan,name_en,barcodes\r\n" + ROWS


@pytest.mark.extended
class Catalog(ConsoleCase):

    def articles(self):
        return {a["sku"]: a for a in self.chain.till("0101", "GET", "/v1/catalog")[2]["articles"]}

    def pays(self, **customer):
        line = {"sku": "0180001", "qty": 1000, "amount": 1300}
        return self.chain.till("0101", "POST", "/v1/quotes", {"lines": [line], **customer})[2]["payable"]

    def test_an_export_brings_member_prices_and_returns_from_excel(self):
        export, edited = (pathlib.Path(self.chain.dir, name) for name in ("export.csv", "edited.xlsx"))
        text = "商品资料\n名称（必填）,条码,销售价（必填）,会员价,库存量,毛利率\n黄瓜,0180001,{},12,5,61%\n虾片,0180002,{},,,35%\n"
        self.till("0101", "cards", card_no="6200555000018")
        self.visit("author1", "/articles")
        self.page.click("Import")

        export.write_text(text.format("十三", "8.005"), "gb18030")
        self.page.upload("Choose a spreadsheet…", export)
        for words in ("was not imported", "line 3, column 3", "line 4, column 3", "ignored: 毛利率"):
            self.page.see(words, ".imported")
        self.page.look("catalog-mistakes", phone=True)
        export.write_text(text.format("13", "8"), "gb18030")
        self.page.upload("Choose a spreadsheet…", export)
        self.page.see("Added: 2.", ".imported")
        self.page.look("catalog-imported")
        self.page.click("Submit…")
        self.page.submit()
        for language, button in (("zh", "导出"), ("en", "Export")):
            self.page.see("虾片", ".articles")
            self.page.speak(language)
            book = openpyxl.load_workbook(io.BytesIO(self.page.download(button)))
            book.active["B3"] = "虾片 " + language
            book.save(edited)
            self.page.speak("en")
            self.page.click("Import")
            self.page.upload("Choose a spreadsheet…", edited)
            self.page.see("Added: 0. Changed: 1. Removed: 0.", ".imported")
            self.assertNotIn("ignored", self.page.text(".imported"))
            self.assertEqual(book.active.column_dimensions["A"].number_format, "@")
            self.page.click("Submit…")
            self.page.submit()
            self.page.see("虾片 " + language, ".articles")

        self.assertEqual(wait_until(lambda: self.articles().get("0180001")),
                         {"sku": "0180001", "name": "黄瓜", "price": 1300, "barcodes": ["0180001"], "stocked": True,
                          "first_count": 5000})
        self.assertEqual((self.pays(card_no="6200555000018"), self.pays(walk_in=True)), (1200, 1300))

    def test_an_import_and_edits_reach_the_store(self):
        folder = pathlib.Path(self.chain.dir)
        (folder / "goods.csv").write_bytes(CATALOG.encode())
        (folder / "excel.csv").write_bytes(CATALOG.replace("商品名称第5号", "茉莉花茶").encode("gb18030"))
        (folder / "goods.json").write_text(json.dumps({"name": "goods", "account_types": [{"name": "default"}],
                                                       "counter": {"catalog": "goods.csv"}}), "ascii")
        self.chain.tribctl("rules", "publish", str(folder / "goods.json"), "--reason", "test",
                           "--as", str(self.number("SELECT max(version) + 1 FROM trib.rule_set")))
        self.visit("author1", "/articles")
        self.page.type("Name or barcode", "a9000")
        self.page.see("Article number 9000")
        self.assertEqual(self.page.rows(), [["Article number 9000\nc0", "¥1.50", "0", ""]])
        self.page.click("Import")
        self.page.upload("Choose a spreadsheet…", folder / "excel.csv")
        self.page.see("Added: 0. Changed: 1. Removed: 0.", ".imported")
        self.page.click("Submit…")
        self.page.submit()
        self.page.see("Published")
        self.page.settle()

        self.page.click("Edit as a table")
        self.page.type("Find a name, code or line", "a9000,")
        self.page.type("Price (yuan), line 9002", "7.125")
        self.page.see("Line 9002 · Price (yuan): has more than two decimals", ".findings")
        self.page.type("Price (yuan), line 9002", "7.1")
        self.page.click("On sale, line 9002", "input")
        self.page.click("Add an article")
        self.page.type("SKU, line 20001", "N")
        self.page.type("Name, line 20001", 'a, "b"')
        self.page.see('Name a, "b"', ".changes .added")
        self.page.settle()
        self.page.look("offers-catalog")
        self.assertEqual(self.page.texts(".changes .changed .rule-label"), ["Article number 9000 A9000"])
        self.page.click("Submit…")
        self.page.submit()

        articles = wait_until(lambda: "N" in (found := self.articles()) and found)
        self.assertEqual((len(articles), articles["A5"]["name"], articles["A9000"]["price"],
                          articles["A9000"]["on_sale"], articles["N"]),
                         (20000, "茉莉花茶", 710, False, {"sku": "N", "name": 'a, "b"'}))
