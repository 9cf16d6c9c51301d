"""The daily bills of payment channels are matched with the books."""

import gzip
import json
import pathlib
import subprocess

import pytest

import bill_files
import sheets
from bill_case import MAP, BillCase
from finance_case import WHY
from harness import TOP, http, wait_until
from tier_rules import publish


@pytest.mark.slow
class Bills(BillCase):
    @pytest.mark.quick
    def test_each_line_of_wechat_pay_gets_its_result(self):
        store_code = self.merchant("wechat")
        self.top_up(store_code, "CZ1", 50000, "wechat", payment_ref=f"{store_code}w1")
        self.pay("S2", 3000, "wechat", "m2")
        self.pay("S3", 2000, "wechat")
        self.pay("S4", 1000, "wechat", "w4")
        self.pay("S5", 777, "wechat", "mistyped")
        self.pay("S6", 600, "alipay", "w6")
        self.pay("S7", 700, "wechat", "unpaid")
        self.post(store_code, "orders/S7/cancel", 200, verb="sale")
        self.post(store_code, "refunds", order_no="R2", of={"store": store_code, "order_no": "S2"}, amount=500)
        self.close(store_code, orders=[{"verb": "sale", "order_no": "S8", "amount": 800}])
        lines = {self.line("w1", "CZ1", 50000, 500, 297): "matched",
                 self.line("w2", f"{store_code}m2", 3000, 0, 18): "matched",
                 self.line("w3", "S3", 2000): "matched",
                 self.line("w4", "S4", 1001): "other_amount",
                 self.line("w5", "X5", 777): "without_card",
                 self.line("w6", "X6", 600): "paid_not_booked",
                 self.line("w8", "S8", 800): "paid_not_booked",
                 self.line("w9", "CZ9", 900): "paid_not_booked",
                 self.line("wa", "S3", 2000)._replace(time="00:00:00"): "paid_not_booked",
                 self.line("w2", f"{store_code}m2", -500, 0, -3, refund_no="R2"): "refund",
                 self.line("w1", "X1", -100, refund_no="R1"): "paid_not_booked",
                 self.line("wb", "X11", 4000): "without_card",
                 self.line("wb", "X11", -4000, refund_no="R11"): "without_card"}
        text = bill_files.wechat(self.number, self.today, list(lines))
        self.match("wechat", gzip.compress(text.encode()), status=5)
        self.assertEqual(self.results(), list(lines.values()))
        self.assertEqual(self.sums(), [(60478, 500, 312, 59666)])
        rows, = sheets.read(subprocess.check_output(
            [self.chain.program("tribctl"), "--hq", self.chain.hq()["url"], "-o", "xlsx", "channel", "bills"],
            env={"TRIB_TOKEN": self.chain.hq()["token"]})).values()
        self.assertEqual([list(map(str, sheets.sums(rows).values()))],
                         self.chain.sql("SELECT sum(amount), sum(discount), sum(fee), sum(net) FROM book.channel_day"))
        found = self.open()
        self.assertEqual({order: i["because"] or i["result"] for order, i in found.items()},
                         {"S4": "other_amount", "S5": "booked_not_paid", "X6": "other_tender", "S8": "in_till_list",
                          "CZ9": "top_up_number", "S3": "order_in_books", "X1": "refund_not_booked"})
        self.assertTrue(found["S5"]["perhaps"].endswith("-6"))
        for item in found.values():
            self.chain.tribctl("channel", "explain", item["item"], *WHY)
        self.refused("nothing open", "channel", "explain", found["S5"]["perhaps"], *WHY)
        before = self.tables()
        self.assertIn("already", self.match("wechat", text.encode("gbk")))
        self.assertEqual((self.tables(), self.open()), (before, {}))

    def test_a_walk_in_sale_and_its_refund_are_matched_and_in_the_vouchers(self):
        store_code = self.merchant("wechat")
        self.post(store_code, "sales", order_no="S1", walk_in=True, amount=3000,
                  tenders=[{"type": "wechat", "amount": 3000, "payment_ref": f"{store_code}w1"}])
        self.post(store_code, "refunds", order_no="R1", of={"store": store_code, "order_no": "S1"}, amount=500)
        lines = [self.line("w1", "S1", 3000), self.line("w1", "S1", -500, refund_no="R1")]
        self.match("wechat", bill_files.wechat(self.number, self.today, lines))
        self.assertEqual(self.results(), ["matched", "refund"])
        self.assertRegex(self.chain.tribctl_status("voucher", "list", self.today[:7], store_code)[1],
                         r"tender_clearing .* wechat +30\.00")

    def test_alipay_s_bill_is_matched_again_when_an_offline_store_is_back(self):
        store_code = self.merchant("alipay")
        self.chain.wait_booked()
        self.chain.cut(self.chain.store(store_code), "reset")
        self.top_up(store_code, "CZ1", 50000, "alipay", payment_ref=f"{store_code}a1")
        self.post(store_code, "refunds", order_no="R1", of={"store": store_code, "order_no": "CZ1"},
                  card_no=f"6000{store_code}")
        lines = [self.line("a1", "CZ1", 50000, 1000, 294), self.line("a1", "CZ1", -50000, -1000, -294, refund_no="R1"),
                 self.line("a2", "X2", 1234, 0, 7)]
        path = self.file(bill_files.alipay_zip(bill_files.alipay(self.number, self.today, lines)))
        self.assertEqual(self.chain.tribctl_status("channel", "match", "alipay", path)[0], 0)
        self.assertEqual(self.results(), ["paid_not_booked", "paid_not_booked", "without_card"])
        self.chain.heal(self.chain.store(store_code))
        wait_until(lambda: self.results() == ["matched", "refund", "without_card"])
        self.assertEqual((self.open(), self.sums()), ({}, [(1234, 0, 7, 1227)]))

    def test_k17_one_payment_for_two_top_ups_is_matched_with_their_sum(self):
        store_code = self.merchant("wechat")
        rules = json.loads(pathlib.Path(TOP, "deploy/examples/rules/base.json").read_text("utf-8"))
        publish(self.chain, {**rules, "packages": [{"id": "massage", "uses": 12, "list": 8000, "price": 79900},
                                                   {"id": "wash", "uses": 10, "list": 6000, "price": 49900}]})
        self.post(store_code, "cards", card_no=f"6001{store_code}", member={"name": "Xu"})
        for order_no, paid, package in (("CZ1", 79900, "massage"), ("CZ2", 49900, "wash")):
            self.post(store_code, "top-ups", order_no=order_no, card_no=f"6001{store_code}", paid=paid, tender="wechat",
                      payment_ref=f"{store_code}w1", package=package)
        for order_no in ("CZ3", "CZ4"):
            self.top_up(store_code, order_no, 700, "wechat", payment_ref=f"{store_code}w2")
        lines = [self.line("w1", "X1", 129800), self.line("w2", "X2", 700)]

        self.match("wechat", bill_files.wechat(self.number, self.today, lines), status=5)

        self.assertEqual(self.results(), ["matched", "matched"])
        self.assertEqual([(no in ("CZ3", "CZ4"), i["result"]) for no, i in self.open().items()],
                         [(True, "booked_not_paid")])
        self.assertEqual(self.chain.tribctl("books", "check")["differences"], [])

    def test_a_payment_that_is_booked_days_later_closes_its_item_by_itself(self):
        store_code = self.merchant("wechat")
        self.match("wechat", bill_files.wechat(self.number, self.day(-40), [self.line("w1", "CZ1", 700)]), status=5)

        self.top_up(store_code, "CZ1", 700, "wechat", payment_ref=f"{store_code}w1")

        wait_until(lambda: self.results() == ["matched"])
        self.assertNotIn("CZ1", self.open())

    def test_the_to_do_list_counts_open_items_whether_or_not_its_cache_is_current(self):
        def expect_count():
            (tasks,), = self.chain.sql("SET jit = off; SELECT trib.tasks('lin', '{books, propose}')")
            self.assertEqual(sum(task["count"] for task in json.loads(tasks) if task["kind"] == "bill_open"),
                             len(self.chain.tribctl("channel", "list")))
        self.merchant("wechat")

        for offset in (-30, -29):
            lines = [self.line(f"w{offset}", f"CZ{offset}", 5000, 0, 30)]
            self.match("wechat", bill_files.wechat(self.number, self.day(offset), lines), status=5)
            expect_count()
            wait_until(lambda: self.chain.sql("SELECT basis = trib.bill_findings_basis() FROM trib.open_bill_cache")
                       == [["t"]])
            expect_count()
        self.chain.tribctl("channel", "explain", self.open()["CZ-30"]["item"], *WHY)

        expect_count()

    def test_an_acquirer_s_bills_match_no_payment_twice(self):
        self.merchant("bank", "--tender", "unionpay")
        self.pay("S1", 1000, "unionpay", "u1")
        for offset, status in ((-1, 0), (0, 5)):
            self.match("bank", bill_files.acquirer(self.number, self.day(offset), [self.line("u1", "X1", 1000, 0, 6)])
                       .encode("gbk"), *MAP, status=status)
        self.assertEqual((self.results(), self.open()["X1"]["because"]), (["matched", "paid_not_booked"], "paid_twice"))
        self.assertEqual(self.sums(), [(1000, 0, 6, 994)] * 2)
        self.match("bank", bill_files.acquirer(self.number, self.day(-3), []).encode("gbk"), *MAP,
                   "--day", self.day(-3), "--merchant", self.number)
        missing = self.open()[None]
        self.assertEqual((missing["result"], missing["day"]), ("no_bill", self.day(-2)))
        self.chain.tribctl("channel", "explain", missing["item"], *WHY)
        self.assertEqual(list(self.open()), ["X1"])

    def test_a_bill_that_was_not_whole_is_withdrawn_and_settings_stay(self):
        store_code = self.merchant("wechat")
        self.top_up(store_code, "CZ1", 50000, "wechat", payment_ref=f"{store_code}w1")
        lines = [self.line("w1", "CZ1", 50000), self.line("w2", "CZ2", 100)]
        self.match("wechat", bill_files.wechat(self.number, self.today, lines[:1]))
        settings = self.chain.tribctl("channel", "set", "wechat", self.number, "--until", self.today, *WHY)
        self.assertEqual((settings["entity"], settings["top_up_numbers"]), (store_code, "CZ*"))
        self.assertIn("channel withdraw",
                      self.match("wechat", bill_files.wechat(self.number, self.today, lines), status=1))
        withdraw = ("channel", "withdraw", str(self.chain.tribctl("channel", "bills")[-1]["id"]), *WHY)
        self.chain.sql(
            "INSERT INTO trib.period VALUES (trib.month_of(trib.chain_today()), now(), 'a', 'b', 'c', NULL, '')")
        self.refused("is closed", *withdraw)
        self.chain.sql("DELETE FROM trib.period")
        self.chain.tribctl(*withdraw)
        self.assertEqual(self.sums(), [])
        self.match("wechat", bill_files.wechat(self.number, self.today, lines), status=5)
        self.assertEqual(self.results(), ["matched", "paid_not_booked"])
        self.assertIsNone(self.chain.tribctl("channel", "set", "wechat", self.number, "--until", "none", *WHY)["until"])

    def test_a_number_that_starts_anew_each_day_matches_no_line_of_yesterday(self):
        store_code = self.merchant("wechat")
        store = self.chain.store(store_code)
        code = self.chain.tribctl("lane", "pair", "--lane", "2", "--numbers", "daily", node=store)["code"]
        token = http(f"{store['url']}/v1/pair", "POST", None, {"code": code})[2]["token"]
        self.assertEqual(http(f"{store['url']}/v1/sales", "POST", token,
                              {"order_no": "7", "card_no": f"6000{store_code}", "amount": 500,
                               "tenders": [{"type": "wechat", "amount": 500}]})[0], 201)
        self.match("wechat", bill_files.wechat(self.number, self.day(-1), [self.line("w0", "7", 18)]))
        self.match("wechat", bill_files.wechat(self.number, self.today, [self.line("w1", "7", 500)]))
        self.assertEqual(self.results(), ["without_card", "matched"])

    def test_a_bad_bill_changes_nothing(self):
        self.merchant("wechat")
        self.chain.tribctl("channel", "set", "alipay", self.number, "--entity", self.code, *WHY)
        lines, day = [self.line("w1", "X1", 1000), self.line("w2", "X2", 2000)], self.today
        self.match("wechat", bill_files.wechat(self.number, self.day(-1), lines))
        good, ali, bank = (write(self.number, day, lines)
                           for write in (bill_files.wechat, bill_files.alipay, bill_files.acquirer))
        before = self.tables()
        for words, channel, content, *options in (
                (f"this is of {day}, not of", "wechat", good, "--day", self.day(-1)),
                (f"line 3: this is of {day}", "wechat", good.replace(day, self.day(-2), 1), "--day", self.day(-2)),
                ("has not begun", "wechat", good.replace(day, self.day(2))),
                ("not one of ours", "wechat", good.replace(self.number, "1900000109")),
                ("line 3: this is of the merchant", "wechat", good.replace(self.number, "1900000109", 1),
                 "--merchant", "1900000109"),
                ("another bill", "wechat", bill_files.wechat(self.number, self.day(-1), lines[:1])),
                ("line 3: this line is truncated", "wechat", good[:good.index("X2")]),
                ("sums at its end are missing", "wechat", good[:good.index("总交易单数")]),
                ("packed file is damaged", "wechat", gzip.compress(good.encode())[:-20]),
                ("订单总金额 is 30.00, but its lines add up to 31.00", "wechat", good.replace("%,`10.00", "%,`11.00")),
                ("总交易单数 is 3", "wechat", good.replace("\n`2,", "\n`3,")),
                ("older form", "wechat", good.replace("应结订单金额", "总金额").replace(",订单金额", "")),
                ("whole fen", "wechat", good.replace("%,`10.00", "%,`10.001")),
                ("no column", "wechat", ali), ("no column", "alipay", good),
                ("packed file is damaged", "alipay", bill_files.alipay_zip(ali)[:-40]),
                ("sums at its end are missing", "alipay", ali[:ali.index("#退款合计")]),
                ("交易合计 is 31.00", "alipay", ali.replace("共30.00", "共31.00")),
                ("as Excel saves", "alipay", ali.replace(f"{self.code}w1", "2.02612E+27")),
                ("合计 is 31.00", "bank", bank.replace("30.00", "31.00").encode("gbk"), *MAP),
                ("sums at its end", "bank", bank[:bank.index("合计")].encode("gbk"), *MAP),
                ("neither under payments", "bank", bank.replace("消费", "预授权").encode("gbk"), *MAP),
                ("colour", "bank", bank, "--map", self.file('{"colour": 1}'))):
            with self.subTest(words):
                self.assertIn(words, self.match(channel, content, *options, status=1))
        self.assertIn("旧版账单", self.match("wechat", good.replace("应结订单金额", "总金额").replace(",订单金额", ""),
                                         "--lang", "zh", status=1))
        self.assertEqual(self.tables(), before)

    def test_a_bill_that_is_broken_off_counts_nowhere(self):
        self.merchant("wechat")

        def post(path, **body):
            return http(f"{self.chain.hq()['url']}/v1/bills{path}", "POST", self.chain.hq()["token"], body)[::2]

        for is_ended in (True, False):
            bill = post("", channel="wechat", merchant=self.number, day=self.today, digest="d", count=2,
                        amount=3)[1]["id"]
            for lines, status in (("2\t09:00:00\t1\t0\t0\t\tw1\tCZ1\t\n", 200),
                                  ("3\t25:00:00\t1\t0\t0\t\tw\t\t\n", 400)) * 2:
                self.assertEqual(post(f"/{bill}/lines", lines=lines)[0], status)
            if is_ended:
                self.assertEqual(post(f"/{bill}/match")[1]["error"]["code"], "lines_lack")
        self.assertEqual((self.results(), self.sums()), ([], []))
        self.match("wechat",
                   bill_files.wechat(self.number, self.today, [self.line(f"w{n}", f"X{n}", n) for n in range(9000)]))
        self.assertEqual(self.results(), ["without_card"] * 9000)
