"""The pages of finance in Chromium: bills, merchants, tills' lists, vouchers, custody and the books check. Each test
does one job as a user would, and compares the outcome with the database or with tribctl."""

import pathlib

import pytest

import bill_files
import sheets
from bill_files import Line
from console_case import ConsoleCase, OneDayChain
from harness import TOP

WHY = {"reason": "a test"}
MAPPING = pathlib.Path(TOP, "deploy/examples/bills/acquirer.json")


@pytest.mark.extended
class FinancePages(ConsoleCase):
    @classmethod
    def make_chain(cls):
        return OneDayChain(stores=1, regions=1)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.day = cls.till("0101", "cards", card_no="6001")["business_day"]
        cls.till("0101", "top-ups", order_no="CZ1", card_no="6001", paid=50000, tender="wechat", payment_ref="4200001")
        cls.till("0101", "sales", order_no="S1", card_no="6001", amount=4200)
        cls.chain.wait_booked()
        cls.quarter = f"{cls.day[:4]}-Q{(int(cls.day[5:7]) + 2) // 3}"

    def upload(self, label, name, content):
        path = pathlib.Path(self.chain.dir, name)
        path.write_bytes(content)
        self.page.upload(label, path)

    def choose(self, value):
        """In the first list that has this option."""
        self.page.js("""const list = [...document.querySelectorAll('option')].find(o => o.value === arguments[0])
            .parentNode; list.value = arguments[0]; list.dispatchEvent(new Event('change'))""", value)

    def look(self, name):
        self.page.look(name)
        self.page.look(name + "-phone", phone=True)

    def test_bills_are_uploaded_explained_and_withdrawn(self):
        page = self.page
        lines = [Line("00:00:00", "0101", "4200001", "CZ1", 50000, 0, 300),
                 Line("00:00:00", "0101", "4200002", "CZ2", 20000, 0, 120),
                 *(Line("00:00:00", "", f"43{n}", f"X{n}", 100) for n in range(1500))]  # so that the page packs it
        bill = bill_files.wechat("1900000109", self.day, lines).encode()
        self.visit("finance1", "/merchants")
        page.click("Add merchant")
        page.type("Merchant number", "1900000109")
        page.type("Order numbers of top-ups (optional, such as CZ*)", "CZ*")
        page.look("merchant-form", phone=True)
        page.submit()
        page.see("1900000109", ".merchants")
        page.look("merchants")

        page.move("/bills")
        self.upload("Bill file", "cut.csv", bill[:2000])
        page.click("Upload and match")
        page.see("download the bill again", ".bill-upload .note")
        self.upload("Bill file", "bill.csv", bill)
        page.click("Upload and match")
        page.see("Open items: 1", ".outcome")
        page.settle()

        self.assertIn(["0101", "WeChat Pay", "1900000109", "2", "70000", "0", "420", "69580"], page.saved(".fees"))
        self.look("bills")
        page.click("Paid, not booked\nits number is that of a top-up")
        page.submit("Paid back in cash.")
        page.click("Include explained")
        page.see("finance1: Paid back in cash.", ".bill-items")
        page.click("Withdraw")
        page.submit()
        self.assertNotIn("1900000109", [row["merchant"] for row in self.chain.tribctl("channel", "bills")])

    def test_bills_that_span_many_days_are_folded_but_exported_in_full(self):
        path = pathlib.Path(self.chain.dir, "january.csv")
        lines = [Line("10:00:00", "", f"44{n}", f"Y{n}", 100, day=f"2026-01-{n:02d}") for n in range(1, 16)]
        path.write_text(bill_files.wechat("1900000115", "2026-01-01", lines), "utf-8")
        self.chain.tribctl("channel", "set", "wechat", "1900000115", "--reason", "a test")
        self.chain.tribctl("channel", "match", "wechat", str(path), statuses=(0, 5))
        self.visit("finance1", "/bills?from=2026-01-01&to=2026-01-15")

        self.assertEqual((len(self.page.rows(".bills table")), len(self.page.saved(".bills"))), (12, 15))
        self.page.click("Show all 15 rows")
        self.assertEqual(len(self.page.rows(".bills table")), 15)

    def test_bills_of_an_aggregator_are_read_by_a_mapping(self):
        page = self.page
        bill = bill_files.acquirer("898310", self.day, [Line("00:00:00", "0101", "771", "X4", 9900, 0, 59)])
        self.visit("finance1", "/merchants")
        page.click("Add merchant")
        self.choose("")
        page.type("Short name of the channel, such as icbc", "bank")
        page.type("Merchant number", "898310")
        for tender in ("UnionPay", "Alipay"):
            page.click(tender, ".change-form label")
        page.submit()

        page.move("/bills")
        self.choose("bank")
        self.upload("Bill file", "bank.csv", bill.encode("gbk"))
        self.upload("Mapping", "bank.json", MAPPING.read_bytes())
        page.see("bank.json", ".bill-upload")
        page.click("Upload and match")

        page.see("to be paid ¥98.41", ".outcome")
        self.assertEqual(self.chain.sql("SELECT tenders FROM trib.merchant WHERE channel = 'bank'"),
                         [["{unionpay,alipay}"]])
        self.ask("finance1", f"POST bills/{self.number('SELECT max(id) FROM trib.bill')}/withdrawal", WHY)

    def test_books_check_shows_its_result_on_today(self):
        page = self.page
        self.visit("finance1", "/books-check")
        page.click("Run check")
        page.see("No differences", ".verdict")
        checked_at = page.js("return document.querySelector('.as-of time').dateTime")
        page.move("/today")
        page.see("No differences", ".last-check")

        self.chain.sql("UPDATE trib.posting SET debit = debit + 1 WHERE debit = 50000")
        self.addCleanup(self.chain.sql, "UPDATE trib.posting SET debit = debit - 1 WHERE debit = 50001")
        page.move("/books-check")
        page.see("No differences", ".verdict")
        self.assertEqual(page.js("return document.querySelector('.as-of time').dateTime"), checked_at)
        self.chain.sql("UPDATE trib.account SET points_owed = points_owed + 7")
        self.addCleanup(self.chain.sql, "UPDATE trib.account SET points_owed = points_owed - 7")
        page.click("Full check")

        page.see("50001", ".differences")
        page.see("***1", ".differences")
        self.look("books-check")
        page.speak("zh")
        page.see("欠积分", ".differences")
        self.assertNotRegex(page.text(".differences tbody"), "[A-Za-z]")
        page.speak("en")
        page.move("/today")
        page.see("Differences: ", ".last-check.danger")
        page.see("The books check found differences", ".tasks a[href='#/books-check']")
        self.look("today-check")
        card = "/cards?account=" + self.chain.sql("SELECT trib.format_account(account) FROM trib.account")[0][0]
        page.move(card)
        page.see("See the differences", ".note.danger a[href='#/books-check']")
        self.look("card-in-doubt")
        self.visit("support1", card)
        page.see("notify finance", ".note.danger")
        self.assertEqual(page.texts(".note.danger a"), [])
        self.visit("region1", "/today")
        self.assertEqual(page.texts(".last-check, .tasks a[href='#/books-check']"), [])

    def test_custody_is_set_and_traced(self):
        page = self.page
        self.visit("finance1", f"/custody?quarter={self.quarter}")
        page.click("Default entity")
        page.click("Set rules")
        self.choose("30")
        page.submit()
        page.click("Record deposit")
        page.type("Balance of the custody account (yuan)", "100")
        page.submit()
        page.click("List the accounts in the basis")
        page.see("***1", ".custody-accounts")
        page.settle()

        basis = self.number("SELECT sum(principal) FROM book.account_balance")
        required = -(-basis * 30 // 100)
        self.look("custody-entity")
        page.move(f"/custody?quarter={self.quarter}")
        self.assertIn(["Default entity", "Short", *map(str, (basis, 30, required, 10000, 0, required - 10000))],
                      page.saved(".custody-report"))
        self.look("custody")

    def test_day_is_compared_with_the_tills_list(self):
        self.visit("finance1", f"/days?store=0101&day={self.day}")

        self.upload("Compare with the tills’ order list", "orders.csv",
                    "类型,订单号,金额（元）\n充值,CZ1,500\n消费,S1,24.00\n".encode("gbk"))

        self.page.see("The amounts differ", ".el-drawer")
        self.look("till-list")

    def test_vouchers_are_those_of_tribctl(self):
        page = self.page
        month = self.day[:7]
        self.visit("finance1", f"/vouchers?month={month}&entity=default")
        page.type("First number", "7")

        text = page.download("Download vouchers")
        self.choose("kingdee-jdy")
        sheet = page.download("Download vouchers")

        self.assertIn(",记,7,0,0101 储值业务,1012,500.00,0.00,", text.decode("gbk"))
        lines = self.chain.tribctl("voucher", "list", month, "default")
        lines = lines["items"] if isinstance(lines, dict) else lines
        self.assertEqual([(sheets.fen(row[8]), sheets.fen(row[9])) for row in sheets.values(sheet)["凭证模版"][1:]],
                         [(line["debit"], line["credit"]) for line in lines])
        self.assertEqual(len(page.rows(".vouchers table")), len(lines))
        self.choose("own")
        self.upload("Mapping", "wrong.json", b"{\n,")
        page.see("wrong.json", ".voucher-file")
        page.click("Download vouchers")
        page.see("The mapping, line 2", ".voucher-file .note")
        self.look("vouchers")
