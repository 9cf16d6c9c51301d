"""A channel's file becomes one bill for each merchant and day, all or none, and its lines find payments in other bills.

HQ's worker does not run here, so each result is that of `tribctl channel match` itself."""

import concurrent.futures
import csv
import datetime
import io
import json

import pytest

import openpyxl
from openpyxl.utils.datetime import CALENDAR_MAC_1904

import bill_files
from bill_case import MAP, BillCase
from finance_case import WHY
from harness import http, wait_until

PLAIN = {"time": "时间", "channel_no": "单号", "amount": "金额"}
WAITING = "FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'"


def xlsx(rows, is_1904=False):
    book, out = openpyxl.Workbook(), io.BytesIO()
    if is_1904:
        book.epoch = CALENDAR_MAC_1904
    for row in rows:
        book.active.append(row)
    book.save(out)
    return out.getvalue()


@pytest.mark.slow
class Files(BillCase):
    interval_s = 86400

    def second_merchant(self, channel, *options):
        self.chain.tribctl("channel", "set", channel, f"{self.number}2", "--entity", self.code, *options, *WHY)
        return f"{self.number}2"

    def mapped(self, columns=None, **keys):
        """The options for a file with the headings of PLAIN."""
        mapping = {"columns": {**PLAIN, **(columns or {})}, "amounts": "yuan", **keys}
        return "--map", self.file(json.dumps(mapping)), "--merchant", self.number

    def bills(self):
        return sorted((b["channel"], b["merchant"], b["day"], b["amount"])
                      for b in self.chain.tribctl("channel", "bills") if b["merchant"].startswith(self.number))

    def times(self):
        return [row[0] for row in self.chain.sql(
            f"SELECT at AT TIME ZONE 'Asia/Shanghai' FROM book.bill_line WHERE merchant = '{self.number}'"
            " ORDER BY split_part(item, '-', 1)::int, split_part(item, '-', 2)::int")]

    def wechat(self, offset, *lines, status=0):
        return self.match("wechat", bill_files.wechat(self.number, self.day(offset), lines), status=status)

    def items(self):
        """The open items, without the missing bills."""
        return sorted((i["order_no"], i["result"]) for i in self.chain.tribctl("channel", "list")
                      if i["merchant"] == self.number and i["result"] != "no_bill")

    def test_each_reader_splits_its_file_by_merchant_and_day(self):
        self.merchant("wechat")
        first, second = self.number, self.second_merchant("wechat")
        self.second_merchant("bank", "--tender", "bank_card")
        for channel, tender in (("alipay", "alipay"), ("bank", "bank_card")):
            self.chain.tribctl("channel", "set", channel, first, "--entity", self.code, "--tender", tender, *WHY)
        friday, saturday, sunday = self.day(-5), self.day(-4), self.day(-3)
        lines = [self.line("a", "X1", 100, day=sunday, merchant=first),
                 self.line("b", "X2", 20, day=friday, merchant=second),
                 self.line("c", "X3", 3, day=friday, merchant=first),
                 self.line("d", "X4", 4000, day=sunday, merchant=first)]
        self.match("wechat", bill_files.wechat(second, friday, lines[1:2]))

        said = self.match("wechat", bill_files.wechat("1800000001", friday, lines))
        self.match("alipay", bill_files.alipay_zip(bill_files.alipay(first, friday, lines, end=self.day(-2))))
        answer = self.chain.tribctl("channel", "match", "bank", *MAP,
                                    self.file(bill_files.acquirer(first, friday, lines), "gbk"))

        split = [(first, friday, 3), (first, sunday, 4100), (second, friday, 20)]
        self.assertIn("1 of the file's 3 bills", said)
        self.assertEqual((answer["count"], answer["amount"], len(answer["bills"])), (4, 4123, 3))
        self.assertEqual(self.bills(), [("alipay", first, friday, 23), ("alipay", first, saturday, 0),
                                        ("alipay", first, sunday, 4100),
                                        *((channel, *bill) for channel in ("bank", "wechat") for bill in split)])

    def test_subtotals_of_a_mapped_file_are_skipped(self):
        self.merchant("bank", "--tender", "bank_card")
        text = ("店,时间,单号,金额\n小计划,2026-01-01 09:00,1,5\n小计,,,5\n东店,2026-01-02 09:00,2,7\n"
                "东店,2026-01-02,Subtotal:,7\n合计,,,12\n")

        self.assertIn("add up to 12.00", self.match("bank", text.replace(",12", ",24"), *self.mapped(sums="合计"),
                                                    status=1))
        self.match("bank", text, *self.mapped(sums="合计"))

        self.assertEqual([bill[2:] for bill in self.bills()], [("2026-01-01", 500), ("2026-01-02", 700)])

    def test_a_mapped_file_may_have_a_total_for_each_day_and_merchant(self):
        self.merchant("bank", "--tender", "bank_card")
        first, second = self.number, self.second_merchant("bank", "--tender", "bank_card")
        head = "商户,时间,单号,金额,备注\n"
        one = f"{first},2026-01-01 09:00,1,5,\n" * 2 + "合计,,,10,\n"
        two = f"{first},2026-01-02 09:00,2,7,\n合计,,,7,\n{first} 合计,,,17,\n"
        other = f"第二家\n{head}{second},2026-01-01 09:00,3,1,\n合计,,,1,\n"
        text, options = head + one + two + other, self.mapped({"merchant": "商户"}, sums="合计")[:2]

        for words, bad in (("line 6: its 合计 is 8.00, but its lines add up to 7.00", text.replace(",,,7", ",,,8")),
                           ("is 19.00, but its lines add up to 18.00", text + "总计,,,19,\n"),
                           ("truncated", text.removesuffix("合计,,,1,\n")), ("sums in the mapping", text + other)):
            self.assertIn(words, self.match("bank", bad, *options, status=1))
        self.assertEqual(self.bills(), [])
        self.match("bank", xlsx([cell or None for cell in row] for row in csv.reader(text.splitlines())), *options)
        self.assertIn("already", self.match("bank", text + "总计,,,18,\n制表人：王\n", *options))

        self.assertEqual([bill[1:] for bill in self.bills()],
                         [(first, "2026-01-01", 1000), (first, "2026-01-02", 700), (second, "2026-01-01", 100)])

    def test_one_bad_bill_refuses_the_whole_file(self):
        self.merchant("wechat")
        for channel in ("alipay", "bank"):
            self.chain.tribctl("channel", "set", channel, self.number, "--entity", self.code, "--tender", "other", *WHY)
        self.wechat(-2, self.line("w0", "X0", 5))
        good, before = self.line("w1", "X1", 100, day=self.day(-3)), self.tables()

        for words, bad in (("merchant 1900000777", {"merchant": "1900000777", "day": self.day(-1)}),
                           ("another bill", {"day": self.day(-2)}), ("has not begun", {"day": self.day(3)})):
            self.assertIn(words, self.wechat(0, good, self.line("w2", "X2", 200, **bad), status=1))
        late = bill_files.alipay(self.number, self.day(-3), [good, self.line("a", "X", 1, day=self.day(-2))],
                                 end=self.day(-2))
        self.assertIn("终止日期", self.match("alipay", late, status=1))
        twice = f"时间,单号,金额\n{self.day(-3)} 09:00,1,5\n" + f"{self.day(-2)} 09:00,2,5\n" * 2
        self.assertIn("sums in the mapping", self.match("bank", twice, *self.mapped(), status=1))

        self.assertEqual(self.tables(), before)

    def test_a_file_whose_upload_was_disturbed_counts_nowhere(self):
        self.merchant("wechat")

        def post(path, **body):
            return http(f"{self.chain.hq()['url']}/v1/bills{path}", "POST", self.chain.hq()["token"], body)[2]

        def begin(offset, count):
            return post("", channel="wechat", merchant=self.number, day=self.day(offset), digest="d", count=count,
                        amount=0)["id"]

        without_its_line = post(f"/{begin(-2, 0)}/match", **{"with": [begin(-1, 1)]})
        first, replaced, _ = begin(-2, 0), begin(-1, 0), begin(-1, 0)
        replaced_by_another_upload = post(f"/{first}/match", **{"with": [replaced]})

        self.assertEqual([a["error"]["code"] for a in (without_its_line, replaced_by_another_upload)],
                         ["lines_lack"] * 2)
        self.assertEqual(self.bills(), [])

    def test_hq_that_dies_while_it_matches_has_no_bill_of_the_file(self):
        self.merchant("wechat")
        self.chain.wait_booked()
        path = self.file(bill_files.wechat(self.number, self.today,
                                           [self.line(f"w{n}", "X", n, day=self.day(-n)) for n in (1, 2, 3)]))

        with concurrent.futures.ThreadPoolExecutor() as pool, self.chain.locked("trib.bill_sum"):
            upload = pool.submit(self.chain.tribctl_status, "channel", "match", "wechat", path)
            wait_until(lambda: self.chain.sql(f"SELECT 1 {WAITING}"))
            self.chain.kill(self.chain.hq())
            self.chain.sql(f"SELECT pg_terminate_backend(pid, 60000) {WAITING}")
        self.chain.start(self.chain.hq())

        self.assertEqual((upload.result()[0], self.bills()), (3, []))
        wait_until(lambda: self.chain.tribctl_status("channel", "match", "wechat", path)[0] == 0)
        self.assertEqual([bill[3] for bill in self.bills()], [3, 2, 1])

    def test_a_day_that_ends_early_has_the_lines_of_the_evening_before(self):
        self.merchant("bank", "--tender", "unionpay")
        times = ["2025-12-31 22:59:59", "2025-12-31 23:00:00", "2026-01-01 00:00:00"]
        text = "时间,单号,金额\n" + "".join(f"{at},{n},{n}\n" for n, at in enumerate(times, 1))

        self.assertIn("day_ends", self.match("bank", text, *self.mapped(day_ends="25:00"), status=1))
        self.match("bank", text, *self.mapped(day_ends="23:00"))

        self.assertEqual([bill[2:] for bill in self.bills()], [("2025-12-31", 100), ("2026-01-01", 500)])
        self.assertEqual(self.times(), times)

    def test_a_payment_after_the_end_of_a_day_is_missed_in_the_next_bill(self):
        self.merchant("bank", "--tender", "unionpay")
        self.pay("S1", 900, "unionpay", "u1")
        self.chain.wait_booked()
        (day,), = self.chain.sql("SELECT (at AT TIME ZONE 'Asia/Shanghai' + interval '23:59')::date"
                                 f" FROM book.journal_entry WHERE store = '{self.code}' AND order_no = 'S1'")
        before = str(datetime.date.fromisoformat(day) - datetime.timedelta(1))

        self.match("bank", "时间,单号,金额\n", *self.mapped(day_ends="00:01"), "--day", before)
        self.match("bank", "时间,单号,金额\n", *self.mapped(day_ends="00:01"), "--day", day, status=5)

        item = self.open()["S1"]
        self.assertEqual((item["result"], item["day"]), ("booked_not_paid", day))
        self.chain.tribctl("channel", "explain", item["item"], *WHY)
        self.assertEqual(self.items(), [])

    def test_an_aggregator_s_number_has_several_tenders(self):
        self.merchant("bank", "--tender", "wechat,alipay,unionpay")
        for n, tender in enumerate(("wechat", "alipay", "unionpay", "bank_card")):
            self.pay(f"S{n}", 100 + n, tender, f"r{n}")
        self.pay("S9", 900, "alipay", "r9")
        lines = [self.line(f"r{n}", f"X{n}", 100 + n) for n in range(4)]
        days = bill_files.acquirer(self.number, self.today, lines).encode("gbk")

        kept = self.chain.tribctl("channel", "set", "bank", self.number, "--top-ups", "none", *WHY)
        self.match("bank", days, *MAP, status=5)

        self.assertEqual(kept["tender"], "wechat,alipay,unionpay")
        self.assertEqual(self.results(), ["matched"] * 3 + ["paid_not_booked"])
        self.assertEqual(self.open()["X3"]["because"], "other_tender")
        self.assertEqual(self.open()["S9"]["result"], "booked_not_paid")
        for options in ((), ("--tender", "wechat,cash"), ("--tender", "wechat,")):
            self.refused("with commas", "channel", "set", "bank", "1", *options, *WHY)

    def test_payments_and_refunds_that_are_booked_late_find_their_lines(self):
        code = self.merchant("wechat")
        old = [self.line("w1", "CZ1", 5000), self.line("w2", f"{code}m2", 800), self.line("w3", "CZ3", 300)]
        self.wechat(-99, *old, status=5)
        self.wechat(-4, self.line("w2", f"{code}m2", -200, refund_no="T2"))
        self.wechat(-102, self.line("w4", "X4", 400))
        self.top_up(code, "CZ1", 5000, "wechat", payment_ref=f"{code}w1")
        self.pay("S2", 800, "wechat", "m2")
        self.post(code, "refunds", order_no="R2", of={"store": code, "order_no": "S2"}, amount=200)
        self.top_up(code, "CZ3", 3000, "wechat", payment_ref=f"{code}w3")
        self.pay("S4", 400, "wechat", "w4")

        self.wechat(-99, *old, status=5)

        self.assertEqual(self.results(), ["without_card", "matched", "matched", "other_amount", "refund"])
        self.assertEqual(self.items(), [("CZ3", "other_amount")])

    def test_an_old_bill_that_comes_last_closes_the_item_of_a_payment(self):
        self.merchant("wechat")
        self.pay("S1", 800, "wechat", "w1")
        self.match("wechat", bill_files.wechat(self.number, self.today, []), "--day", self.today,
                   "--merchant", self.number, status=5)

        self.wechat(-30, self.line("w1", "X1", 800))

        self.assertEqual((self.results(), self.items()), (["matched"], []))

    def test_a_refund_belongs_to_the_line_of_its_own_day_until_that_is_withdrawn(self):
        code = self.merchant("wechat")
        self.pay("S1", 800, "wechat", "w1")
        self.post(code, "refunds", order_no="R1", of={"store": code, "order_no": "S1"}, amount=100)
        earlier = (self.line("w1", "X1", 800), self.line("w1", "X1", -100, refund_no="T1"))
        self.wechat(-7, *earlier)

        self.wechat(0, self.line("w1", "X1", -100, refund_no="T2"))

        self.assertEqual(self.results(), ["matched", "paid_not_booked", "refund"])
        self.chain.tribctl("channel", "withdraw", str(self.chain.tribctl("channel", "bills")[-1]["id"]), *WHY)
        self.wechat(-7, *earlier)
        self.assertEqual(self.results(), ["matched", "refund"])

    def test_unbooked_lines_that_add_up_to_zero_are_not_open(self):
        self.merchant("wechat")
        self.pay("S5", 500, "wechat", "w5")
        first = [self.line("w1", "CZ1", 100), self.line("w1", "CZ1", -100), self.line("w2", "CZ2", 200),
                 self.line("w3", "CZ3", 300), self.line("w4", "CZ4", 400), self.line("own", "CZ4", -400),
                 self.line("w5", "X5", 500), self.line("w5", "X5", -500), self.line("w6", "CZ6", 500)]
        self.match("wechat", bill_files.wechat(self.number, self.day(-9), first).replace("REFUND", "REVOKED", 1),
                   status=5)

        self.wechat(-6, self.line("w2", "CZ2", -150, refund_no="T1"), self.line("w2", "CZ2", -50, refund_no="T2"),
                    self.line("w3", "CZ3", -299, refund_no="T3"), status=5)

        self.assertEqual([order_no for order_no, _ in self.items()], ["CZ3", "CZ3", "CZ6", "X5"])

    def test_each_reader_names_a_bill_of_a_wrong_type(self):
        self.merchant("wechat")
        whole = bill_files.wechat(self.number, self.today, [self.line("w1", "X1", 100)])
        funds = "账务流水号,业务流水号,商户订单号,商品名称,发生时间,对方账号,收入金额（+元）,支出金额（-元）\n"
        files = (("REFUND", whole.replace("微信退款单号", "退款申请时间,退款成功时间,微信退款单号")),
                 ("SUCCESS", whole.replace("微信退款单号,商户退款单号,退款金额,充值券退款金额,退款类型,退款状态,", "")),
                 ("资金账单", "记账时间,微信支付业务单号,资金流水单号,业务名称,业务类型,收支类型,收支金额（元）\n"),
                 ("账务明细", funds), ("账务明细", bill_files.alipay_zip("#支付宝账务明细查询\n" + funds)))

        for name, content in files:
            for channel, *options in (("wechat",), ("alipay",), ("bank", *self.mapped())):
                self.assertIn(f"of the type {name};", self.match(channel, content, *options, status=1))

        self.assertIn("类型是“REFUND”", self.match("wechat", files[0][1], "--lang", "zh", status=1))

    def test_times_are_read_as_spreadsheets_store_them(self):
        self.merchant("bank", "--tender", "bank_card")
        at, date, time = datetime.datetime, datetime.date, datetime.time
        one = {at(2026, 1, 1, 9, 30, 5): "01 09:30:05", at(2026, 1, 1): "01 00:00:00",
               at(2026, 1, 1, 23, 59, 59, 700000): "01 23:59:59", 20260101093000: "01 09:30:00",
               "46023.39589": "01 09:30:05", "20260101 93005": "01 09:30:05", "2026/1/1 3:04 PM": "01 15:04:00"}
        two = {(date(2026, 1, 2), time(0, 0, 7)): "02 00:00:07", (date(2026, 1, 2), time(0)): "02 00:00:00",
               (20260102, 93005): "02 09:30:05", ("2026-01-02 00:00:00", 1205): "02 00:12:05",
               ("46024", "7"): "02 00:00:07", (20260102, at(2026, 1, 2, 18, 1, 2)): "02 18:01:02",
               ("2026年1月2日", "9:30"): "02 09:30:00", (20260102, "093005.120"): "02 09:30:05"}
        head, dated = ("时间", "单号", "金额"), self.mapped({"date": "日期"})

        self.match("bank", xlsx([head, *((cell, n, 1) for n, cell in enumerate(one))]), *self.mapped())
        self.match("bank", xlsx([("日期", *head), *((*cells, n, 1) for n, cells in enumerate(two))]), *dated)
        self.match("bank", xlsx([head, (at(2026, 1, 3, 8, 0, 1), 1, 1)], is_1904=True), *self.mapped())
        for bad in ("0930", "96005", "9.30", "240000", ""):
            self.assertIn("line 2", self.match("bank", f"日期,时间,单号,金额\n20260104,{bad},1,1\n", *dated, status=1))
        self.match("bank", "日期,时间,单号,金额\n20260104,930,1,1\n", *self.mapped({"date": "日期"}, times="HHMM"))

        self.assertEqual(self.times(), [f"2026-01-{t}" for t in (*one.values(), *two.values(), "03 08:00:01",
                                                                 "04 09:30:00")])

    def test_the_channels_own_bills_may_have_date_cells_too(self):
        self.merchant("wechat")
        self.chain.tribctl("channel", "set", "alipay", self.number, "--entity", self.code, *WHY)
        lines, at = [self.line("n1", "X1", 100)._replace(time="07:08:09")], datetime.datetime(2026, 1, 5, 7, 8, 9)

        for channel, write in (("wechat", bill_files.wechat), ("alipay", bill_files.alipay)):
            text = write(self.number, "2026-01-05", lines).replace(',"8寸', "").replace("`", "")
            self.match(channel, xlsx([at if cell == str(at) else cell or None for cell in row]
                                     for row in csv.reader(text.splitlines())))

        self.assertEqual(self.times(), [str(at)] * 2)

    def test_equal_lines_are_taken_if_a_total_confirms_them(self):
        code = self.merchant("wechat")
        for channel in ("alipay", "bank"):
            self.chain.tribctl("channel", "set", channel, self.number, "--entity", code, "--tender", "other", *WHY)
        self.pay("S1", 900, "wechat", "w1")
        for order_no in ("R1", "R2"):
            self.post(code, "refunds", order_no=order_no, of={"store": code, "order_no": "S1"}, amount=100)
        lines = [self.line("w1", "X1", 900), *[self.line("w1", "X1", -100)] * 2]
        others = [line._replace(channel_no="other") for line in lines]

        self.wechat(0, *lines)
        self.assertEqual(self.results(), ["matched", "refund", "refund"])
        self.match("alipay", bill_files.alipay(self.number, self.today, others))
        self.match("bank", bill_files.acquirer(self.number, self.today, others).encode("gbk"), *MAP)

        self.assertEqual([bill[3] for bill in self.bills()], [700] * 3)
