"""`tribctl import` reads the files of old systems and Excel, rejects bad ones, continues after an interruption, and can
be undone."""

import datetime
import json
import os
import pathlib
import zipfile

import pytest

import xlsxwriter

import old_system
from harness import wait_until
from incarnations_case import IncarnationsCase
from old_system import REASON, balances
from random_exports import repack


@pytest.mark.slow
class Import(IncarnationsCase):
    def setUp(self):
        self.prefix = f"7{next(self.numbers):03d}"  # of this test's cards

    def path(self, content=None, encoding="utf-8"):
        """A new file. In its text, # stands for the prefix."""
        path = pathlib.Path(self.chain.dir, f"file{next(self.numbers)}")
        if content is not None:
            path.write_bytes(content if isinstance(content, bytes) else
                             content.replace("#", self.prefix).encode(encoding))
        return str(path)

    def xlsx(self, rows, more=lambda book, sheet: None, **options):
        path = self.path()
        with xlsxwriter.Workbook(path, options) as book:
            hidden, sheet = book.add_worksheet(), book.add_worksheet()
            sheet.activate()
            hidden.hide()
            for i, row in enumerate(rows):
                sheet.write_row(i, 0, row)
            book.add_worksheet()
            more(book, sheet)
        return path

    def do(self, verb, *args, status=0):
        return old_system.run(self.chain, verb, *args, *(REASON if verb in ("run", "back") else ()), status=status)

    def held(self):
        return {card[4:]: amounts for card, amounts in balances(self.chain, self.prefix).items()}

    def member(self, card):
        account = self.chain.tribctl("account", "show", "--card-file", self.path(f"#{card}"))["account"]
        found = self.chain.tribctl("member", "export", account, *REASON)
        return [found["member"].get(field) for field in ("name", "phone", "birthday")]

    def test_text_is_read_as_it_is_meant(self):
        text = ('会员导出\r\n会员卡号,开卡门店,姓名,手机号,生日,余额（元）,积分,备注\r\n'
                '="#1",101,王𠮷,+86 138-0013-5678,1990年2月3日,"1,234.50",12,"两\n行"\r\n\r\n'
                '#2　,0201,,13800135678,32907,¥12,--,\r\n合计,,,,,"1,246.50"')
        for encoding, form in (("utf-8-sig", text), ("gb18030", text),
                               ("utf-8", text.replace("\r\n", "\r").replace("\n", "")),
                               ("utf-16", text.replace(",", "\t").replace('"1\t', '"1,'))):
            self.setUp()
            path = self.path(form, encoding)
            plan = self.do("plan", path)
            self.assertEqual([c["read_as"] for c in plan["columns"]],
                             ["card_no", "store", "name", "phone", "birthday", "balance", "points", None])
            self.assertEqual([(s["store"], s["principal"]) for s in plan["by_store"]],
                             [("0101", 123450), ("0201", 1200)])
            self.assertEqual(plan["duplicates"], [{"line": 6 if "\n" in form else 5, "same_phone_as": 3}])
            self.assertEqual(self.held(), {})
            self.do("run", path)
            self.assertEqual(self.held(), {"1": (123450, 0, 12), "2": (1200, 0, 0)})
            self.assertEqual(self.member(1), ["王𠮷", "13800135678", "1990-02-03"])
            self.assertEqual(self.member(2)[2], "1990-02-03")

    def test_a_store_is_found_by_a_name_that_only_it_has(self):
        for code, name, english in (("0101", "西湖店", "Lakeside"), ("0201", "南湖店", "Lakeside")):
            self.chain.tribctl("store", "set", code, "--name", name, "--name-en", english, *REASON)

        plan = self.do("plan", self.path("card,store,balance\n#1,西湖店,1\n#2,南湖店,2\n#3,0201,4\n"))

        self.assertEqual([(s["store"], s["principal"]) for s in plan["by_store"]], [("0101", 100), ("0201", 600)])
        self.refused(self.path("card,store,balance\n#1,Lakeside,1\n"), "several have this name", (2, "B"))

    @pytest.mark.quick
    def test_so_is_excel(self):
        for options in ({}, {"date_1904": True}, {"constant_memory": True}):
            self.setUp()
            self.do("run", self.xlsx([["Card No.", "Points", "Principal", "Gift", "Name", "Phone", "Birthday"],
                                      [int(self.prefix + "1"), None, 1.1 * 3, "¥5", "A & B", 13800135679,
                                       datetime.date(1960, 5, 6)],
                                      [self.prefix + "123456789012345", 7, 19.99]], **options))
            self.assertEqual(self.held(), {"1": (330, 500, 0), "123456789012345": (1999, 0, 7)})
            self.assertEqual(self.member(1), ["A & B", "13800135679", "1960-05-06"])

    def refused(self, path, said, position=None):
        for verb in ("plan", "run"):
            got = self.do(verb, path, status=1)
            self.assertNotIn("1380013", str(got))
            self.assertEqual([(p["line"], p["column"]) for p in got.get("problems", [])], [position] if position
                             else [])
            self.assertIn(said, got["problems"][0]["problem"] if position else got["said"])
        self.assertEqual(self.held(), {})

    def test_each_bad_row_has_its_message_and_nothing_is_taken(self):
        good = "card,shop,balance,phone,birthday,tier\n" + "".join(f"#{i},0101,1,,,\n" for i in range(300))
        for row, column, said in (("6.22E+15,0101,1,13800135678,,", "A", "From Text"), (",0101,1,,,", "A", "missing"),
                                  ("Sum:,0101,300,,,", "A", "rows with sums"), ("#x,,1,,,", "B", "store is missing"),
                                  ("62****01,0101,1,,,", "A", "masked"),
                                  ("#0,0201,1,,,", "A", "same card is in line 2"),
                                  ("#x,13800135678,1,,,", "B", "no such store"), ("#x,0101,-¥0.01,,,", "C", "negative"),
                                  ('#x,0101,"12,50",,,', "C", "no number"), ("#x,0101,1.005,,,", "C", "fraction"),
                                  ("#x,0101,13800135678,,,", "C", "too large"),
                                  ("#x,0101,1,234.50,,,", None, "more or fewer"),
                                  (",0101,1,1380013****,,", "A", "missing"), (",0101,300,12345,,", "A", "missing"),
                                  ('#x,0101,"0,100",,,', "C", "no number"),
                                  ("#x,0101,1,,,金卡", "F", "no such tier")):
            with self.subTest(row=row):
                self.refused(self.path(good + row), said, (302, column))

    def test_a_number_that_excel_has_rounded_is_another_card_s(self):
        self.refused(self.xlsx([["卡号", "余额"], [6225000100010010, 1]]), "15 digits", (2, "A"))
        self.refused(self.path("卡号,余额\n" + "".join(f"#0001000100{i}0,1\n" for i in range(9))), "15 digits", (2, "A"))

    def test_a_workbook_is_read_as_it_looks_or_not_at_all(self):
        rows = [["卡号", "余额"], ["1", 1]]
        self.refused(self.xlsx([["卡号", "余额"], ["1", True]]), "no number", (2, "B"))
        self.refused(self.xlsx(rows, lambda book, _: book.add_worksheet().write(0, 0, "2")), "several sheets")
        self.refused(self.xlsx(rows, lambda _, sheet: sheet.write_formula(1, 1, "=1+1", None, "#N/A")), "no number",
                     (2, "B"))
        self.do("run",
                self.xlsx(rows, lambda book, sheet: sheet.write(1, 0, 123, book.add_format({"num_format": "000000"}))))
        self.assertEqual(balances(self.chain, "000"), {"000123": (100, 0, 0)})

    @pytest.mark.quick
    def test_each_bad_file_has_its_message(self):
        whole = self.xlsx([["卡号", "余额"], ["1", 1]])
        huge, bomb = self.path("card,balance\n#1,1\n"), self.path()
        os.truncate(huge, 2 << 30)
        with zipfile.ZipFile(bomb, "w", zipfile.ZIP_DEFLATED) as packed:
            packed.writestr("xl/workbook.xml", "<a b='" + "x" * 10**7)
        for path, said in ((huge, "larger than 512 MiB"), (bomb, "when unpacked"), (self.path(), "No such file")):
            self.refused(path, said)
        for content, *said in (("card,name\n#1,x\n", "with balances is missing", (1, None)),
                               ("phone,balance\n13800135678,1\n", "with card numbers is missing", (1, None)),
                               ("card,balance,balance\n#1,1,2\n", "two columns", (1, None)),
                               ("card,balance,principal,gift\n#1,5,3,1\n", "principal plus bonus", (2, "B")),
                               ("card,balance\n", "no card", (1, None)), ("13800135678,1\n", "no headings"),
                               ("", "empty"),
                               ('card,balance,note\n#1,1,"a\n#2,2,b"\n', "line 2: a quotation mark"),
                               ('card,balance\n#1,"1', "line 2: a quotation mark"),
                               (b"card,balance\n\xff\xff", "neither"), (b"\xd0\xcf\x11\xe0....", "save it as .xlsx"),
                               (pathlib.Path(whole).read_bytes()[:-200], "damaged")):
            with self.subTest(said=said):
                self.refused(self.path(content), *said)

    def test_what_is_guessed_needs_a_mapping_that_users_correct(self):
        self.refused_run("卡号,余额,赠送金\n#1,10,2\n")
        self.refused_run("卡号,本金,赠送账户余额\n#1,10,2\n")
        self.refused_run("卡号,本金,交易密码\n#1,10,是\n")
        self.assertEqual(self.do("plan", self.refused_run("卡号,余额（分）\n#1,150\n"))["principal"], 150)
        path, mapping = self.refused_run("编码,门店,金额\n#001,0101,100.01\n#002,0101,1.00\n"), pathlib.Path(self.path())
        self.do("plan", path, "--map", mapping)
        proposed = json.loads(mapping.read_bytes())
        self.assertEqual({k: v for k, v in proposed["columns"].items() if v},
                         {"card_no": "编码", "store": "门店", "balance": "金额"})
        mapping.write_text(json.dumps({**proposed, "bonus_precent": 20}))
        self.assertIn("bonus_percent", self.do("run", path, "--map", mapping, status=1)["said"])
        mapping.write_text(json.dumps({**proposed, "bonus_percent": 20, "names": {"store": {"西湖店": "0201"}}}))
        done = self.do("run", self.path("金额,编码,门店\n100.01,#001,西湖店\n"), "--map", mapping)
        self.assertEqual((done["by_store"][0]["store"], self.held()), ("0201", {"001": (8001, 2000, 0)}))

    def test_a_card_that_is_not_active_is_taken_only_if_the_mapping_says_so(self):
        for heading, status in (("卡状态", "已挂失"), ("状态", "注销"), ("Status", "blocked"), ("状态", "2")):
            self.refused(self.path(f"卡号,余额,{heading}\n#1,1,正常\n#2,2,{status}\n"), "not active", (3, "C"))
        path, mapping = self.path("卡号,余额,状态\n#1,1,冻结\n#2,2,已挂失\n"), pathlib.Path(self.path())
        self.do("plan", self.path("卡号,余额\n#1,1\n"), "--map", mapping)
        columns = json.loads(mapping.read_bytes())["columns"]
        mapping.write_text(json.dumps({"columns": columns, "names": {"status": {"冻结": "active"}}}))
        self.assertEqual([p["line"] for p in self.do("run", path, "--map", mapping, status=1)["problems"]], [3])
        mapping.write_text(json.dumps({"columns": {**columns, "status": None}}))
        self.do("run", path, "--map", mapping)
        self.assertEqual(self.held(), {"1": (100, 0, 0), "2": (200, 0, 0)})
        self.do("run", path)  # what has changed over may be frozen there

    @pytest.mark.quick
    def test_it_says_what_it_assumes_and_leaves_out(self):
        said = self.do("plan", self.path("卡号,余额,赠送金,有效期至\n#1,10,2,2020-01-01\n"))["said"]
        self.assertIn('"有效期至" is ignored', said)
        self.assertIn('"余额" may or may not include the bonus', said)
        self.assertIn('"赠送账户" is ignored', self.do("plan", self.path("卡号,余额,赠送账户\n#1,10,2\n"))["said"])

    def mapping(self, columns, **status):
        return self.path(json.dumps({"columns": columns, "names": {"status": status}}))

    @staticmethod
    def warned(answer):
        return [(warning["line"], warning["column"]) for warning in answer["warnings"]]

    def test_a_balance_beside_a_bonus_is_imported_only_as_the_mapping_reads_it(self):
        path, proposed = self.path("卡号,储值余额,赠送余额\n#1,100,20\n#2,5,8\n"), pathlib.Path(self.path())

        plans = [self.do("plan", path, "--map", proposed) for _ in range(2)]

        for plan in plans:
            self.assertNotIn("principal", plan)
            self.assertEqual([list(reading.values()) for reading in plan["readings"]],
                             [["balance", 7700, 2800, 10500, 1], ["principal", 10500, 2800, 13300, 0]])
        self.assertIn("balance_or_principal", self.do("run", path, "--map", proposed, status=1)["said"])
        includes, excludes = (self.path(proposed.read_text().replace("balance_or_principal", key))
                              for key in ("balance", "principal"))
        self.assertEqual([p["line"] for p in self.do("run", path, "--map", includes, status=1)["problems"]], [3])
        self.do("run", path, "--map", excludes)
        self.do("run", self.path("卡号,储值余额,赠送余额\n#3,100,20\n"), "--map", includes)
        self.assertEqual(self.held(), {"1": (10000, 2000, 0), "2": (500, 800, 0), "3": (8000, 2000, 0)})

    def test_a_bonus_under_an_unknown_heading_gives_two_readings_too(self):
        for heading in ("奖励金", "赠送账户余额", "Reward Balance"):
            path = self.refused_run(f"卡号,余额,累计赠送金额,{heading}\n#1,100,50,20\n")

            self.assertEqual([reading["amount"] for reading in self.do("plan", path)["readings"]], [10000, 12000])

    def test_a_unit_in_a_heading_must_be_that_of_the_mapping(self):
        self.refused(self.path("卡号,本金(元),赠送金(分)\n#1,1,100\n"), "not in the unit", (1, None))
        self.refused(self.path("卡号,余额(分)\n#1,¥12\n"), "no number", (2, "B"))

    def test_a_mapping_does_not_make_yuan_of_another_unit(self):
        def plan(heading, title="", status=1):
            return self.do("plan", self.path(f"{title}卡号,{heading}\n#1,3\n"), "--map",
                           self.mapping({"card_no": "卡号", "balance": heading}), status=status)

        for heading in ("余额(万元)", "余额（千元）", "余额/万", "余额【角】", "余额(0.01元)", "Balance (USD)", "Balance '000"):
            self.assertIn("neither yuan nor fen", plan(heading)["problems"][0]["problem"])
        for heading in ("余额[分]", "balance_in_cents"):
            self.assertIn("not in the unit", plan(heading)["problems"][0]["problem"])
        self.assertIn("neither yuan nor fen", plan("余额", "单位：万元\n")["problems"][0]["problem"])
        for heading in ("万达百货卡余额", "余额(不含积分)", "100元卡余额（人民币元）"):
            self.assertEqual(plan(heading, "单位：元\n", status=0)["principal"], 300)

    @pytest.mark.quick
    def test_totals_are_skipped_and_compared(self):
        head, one, two = "序号,卡号,姓名,余额,积分\n", "1,#1,甲,70,1.5\n2,#2,乙,30,1.5\n", "3,#3,丙,5,0\n"
        for rows, skipped in ((one + two + "合 计：,3,,105,3\n", [5]), (",3,Ｔｏｔａｌ,105\n" + one + two, [2]),
                              (one + ",小计,,1,\n" + two + ",,总计,105,2\n", [4, 6]),
                              (one + "合计,,,100,\n" + two + "合计,,,5,\n总计,,,105,\n", [4, 6, 7]),
                              (one + ",2,西湖店 小计,100,\n" + two, [4])):
            with self.subTest(rows=rows):
                plan = self.do("plan", self.path(head + rows))
                self.assertEqual((plan["rows"], plan["principal"]), (3, 10500))
                self.assertEqual([w["line"] for w in plan["warnings"] if "skipped" in w["warning"]], skipped)
        for rows, said, position in ((one + "合计,,,105,\n", "105.00, but all cards add up to 100.00", (4, "D")),
                                     (one + "合计,,,100,\n" + two, "add up to 105.00", (4, "D")),
                                     (one + "小计,,,100,\n" + two + "Total,,,5,\n", "total is 5.00", (6, "D")),
                                     (one + "合计,,,100,9\n", "total is 9,", (4, "E"))):
            with self.subTest(rows=rows):
                self.refused(self.path(head + rows), said, position)

    def test_a_member_whose_name_is_like_a_total_keeps_their_money(self):
        rows = "卡号,姓名,余额\n#1,甲,70\n#2,乙,30\n"
        for row in ("#3,Total,8", "#3,小计,8", ",小计算,8", "#3,Total Fitness,100"):
            self.refused(self.path(rows + row), "a total or a member", (4, "B"))

        done = self.do("run", self.path(rows + "#3,Total Fitness,8\n,合计,108\n"))

        self.assertEqual((self.held()["3"], self.warned(done)), ((800, 0, 0), [(4, "B"), (5, "B")]))

    def test_a_member_called_exactly_like_a_total_is_never_skipped_by_chance(self):
        rows = "卡号,姓名,手机号,余额\n#1,甲,,70\n#2,乙,,30\n{}\n#4,丁,,5\n"
        for row in ("#3,小计,,100", "#3,小计,13700130031,100", "#00003,合计,,100"):
            self.refused(self.path(rows.format(row)), "a total or a member", (4, "B"))

        plan = self.do("plan", self.path(rows.format("#3,小计,13700130031,8")))

        self.assertEqual((plan["principal"], self.warned(plan)), (11300, [(4, "B")]))

    def test_a_subtotal_above_its_cards_is_no_card(self):
        head = "序号,卡号,余额\n1,#1,4\n2,#2,5\n3,#3,6\n"
        for rows in ("小计 东区,2,100\n4,#4,70\n5,#5,30\n", "小计 西区,1,70\n4,#4,70\n"):
            self.refused(self.path(head + rows), "a total or a member", (5, "A"))

    def test_a_total_that_is_not_compared_is_reported(self):
        plan = self.do("plan", self.path("卡号,余额\n#1,4\n合计：1张，共9.00元\n"))

        self.assertIn("compare it with the sums yourself", plan["warnings"][0]["warning"])

    def test_no_column_that_marks_cards_is_ignored_unless_the_mapping_says_so(self):
        columns = {"card_no": "卡号", "balance": "余额"}
        for heading, no, yes in (("是否挂失", "否", "是"), ("Disabled At", "", "2025-01-02 03:04:05"),
                                 ("冻结", "0", "1"), ("Active", "True", ""), ("会员状态", "正常", "停用"),
                                 ("使用状态", "使用中", "已退卡"), ("Account Status", "Active", "Closed"),
                                 ("备注", "未挂失", "此卡已挂失")):
            with self.subTest(heading=heading):
                path = self.path(f"卡号,余额,卡状态,{heading}\n#1,1,正常,{no}\n#2,2,正常,{yes}\n")
                self.refused(path, "not active", (3, "D"))
                self.do("plan", path, "--map", self.mapping({**columns, "status": None}), status=1)
                self.assertEqual([self.do("plan", path, "--map", self.mapping(columns, **{heading: status}))
                                  ["by_store"][0].get("blocked") for status in ("active", "blocked")], [None, 1])
        path = self.path("卡号,余额,状态,是否挂失\n#1,1,1,0\n#2,2,1,1\n")
        self.do("plan", path, "--map", self.mapping(columns, **{"1": "active"}), status=1)
        self.do("plan", self.path("卡号,余额,是否挂失\n#1,1,是\n"), "--map", self.mapping({**columns, "status": None}))

    @pytest.mark.quick
    def test_a_lost_card_is_imported_and_blocked(self):
        path = self.path("卡号,门店,余额,状态\n#1,0101,1,正常\n#2,0101,2,已挂失\n")
        columns = {"card_no": "卡号", "store": "门店", "balance": "余额"}

        self.do("run", path, "--map", self.mapping(columns, 已挂失="blocked"))

        self.assertEqual(self.held(), {"1": (100, 0, 0), "2": (200, 0, 0)})
        for card, expected in (("1", 201), ("2", "card_blocked")):
            self.sell(self.chain.store("0101"), self.prefix + card, 1, expected)

    def test_only_an_active_status_ends_the_block_of_an_earlier_export(self):
        columns, head = {"card_no": "卡号", "store": "门店", "balance": "余额"}, "卡号,门店,余额,状态\n"
        mapping = self.mapping(columns, 挂失="blocked", 冻结="active", **{"1": "active"})
        lost = self.path(head + "#0,0201,1,正常\n" + "".join(f"#{n},0101,1,挂失\n" for n in range(1, 5)))
        self.do("run", lost, "--map", mapping, "--store", "0201")

        for text in (head + "#1,0101,1,正常\n#2,0101,1,1\n#3,0101,1,冻结\n", "卡号,门店,余额\n#4,0101,1\n"):
            self.do("run", self.path(text), "--map", mapping, "--store", "0101")

        self.assertEqual([self.chain.tribctl("account", "show", "--card-file", self.path(f"#{n}"))["status"]
                          for n in range(1, 5)], ["active", "active", "blocked", "blocked"])

    def test_a_detail_that_cannot_be_read_is_left_empty_with_a_warning(self):
        path = self.path("卡号,姓名,手机号,生日,最后消费,余额,积分\n#1,Nan,137****0001,3月8日,从未,1,9.99\n"
                         "#2,NaN,1.37001E+10,1900-01-01,,2,\n#3,,137001300033,1990-02-30,,3,0\n"
                         "#4,,13700130004.0,,,4,0\n#5,,1.3700130005E10,,,5,0\n,,13700130006,,,6,0\n")

        done = self.do("run", path)

        self.assertEqual(self.warned(done), [(2, "C"), (2, "D"), (2, "E"), (2, "G"), (3, "C"), (3, "D"), (4, "C"),
                                             (4, "D"), (7, "A")])
        self.assertEqual([self.member(card) for card in (1, 4, 5)],
                         [["Nan", None, None], [None, "13700130004", None], [None, "13700130005", None]])
        self.assertEqual((self.held()["1"], done["principal"]), ((100, 0, 9), 2100))
        self.assertEqual(len(self.call(self.chain.store("0201"), "cards/search", 200, phone="13700130006")["accounts"]),
                         1)

    def test_negative_points_become_0_with_a_warning_and_count_in_the_total(self):
        rows = "卡号,余额,积分\n#1,1,-30\n#2,2,-0.5\n#3,3,29.5\n合计,6,{}\n"
        self.refused(self.path(rows.format(-9)), "total is -9,", (5, "C"))

        done = self.do("run", self.path(rows.format(-1)))

        self.assertEqual([w["line"] for w in done["warnings"] if "negative" in w["warning"]], [2, 3])
        self.assertEqual(self.held(), {"1": (100, 0, 0), "2": (200, 0, 0), "3": (300, 0, 29)})

    def test_a_word_for_no_amount_needs_a_mapping_and_is_counted(self):
        path = self.refused_run("卡号,本金,赠送金\n#1,NULL,1\n#2,2,N/A\n#3,3,\n")

        done = self.do("run", path, "--map", self.mapping({"card_no": "卡号", "principal": "本金", "bonus": "赠送金"}))

        self.assertIn("are read as 0: 2", done["said"])
        self.assertEqual((self.warned(done), self.held()["1"]), ([(2, "B"), (3, "C")], (0, 100, 0)))

    def test_a_workbook_is_found_by_its_relationships(self):
        data = pathlib.Path(self.xlsx([["卡号", "余额"], ["1", 7.25]])).read_bytes()
        for form in ({"backslashes": True}, {"folder": "a/b", "workbook": "book.xml", "prefix": "/a/b/"},
                     {"backslashes": True, "prefix": "..\\xl\\.\\"}, {"folder": "my xl", "prefix": "/my%20xl/"},
                     {"folder": "my%20xl", "prefix": "/my%20xl/"}, {"folder": "表 5%", "prefix": "/%E8%a1%A8%205%25/"}):
            with self.subTest(form=form):
                self.assertEqual(self.do("plan", self.path(repack(data, **form)))["principal"], 725)

    def refused_run(self, text):
        path = self.path(text)
        self.assertIn("plan --map", self.do("run", path, status=1)["said"])
        return path

    def test_a_second_file_with_half_the_rows_changed(self):
        def export(*yuan):
            return self.path("card,shop,balance\n" + "".join(f"#{i},0109,{y}\n" for i, y in enumerate(yuan, 1)))

        self.chain.add_store("0109", 1)
        first, second = export(10, 10, 10, 10), export(10, 7, 10, 15, 1)
        for verb in ("run", "run", "check"):
            self.do(verb, first)
        self.assertIn("no longer in the export: 1", self.do("check", export(10, 10, 10), status=5)["said"])
        before = self.held()
        self.assertIn("nothing was taken over", self.do("run", second, status=1)["said"])
        found = self.do("check", second, status=5)
        self.assertEqual([(c["line"], c["was"], c["now"]) for c in found["changed"]], [(3, 1000, 700), (5, 1000, 1500)])
        self.assertIn("Missing: 1", found["said"])
        self.assertEqual((self.held(), before["2"]), (before, (1000, 0, 0)))
        self.do("run", second, "--skip-changed", status=6)
        self.assertEqual(self.held(), {**before, "5": (100, 0, 0)})

    def test_after_a_break_it_goes_on(self):
        chain, hq = self.chain, self.chain.hq()
        path = old_system.write_csv(self.path(), (row[:-1] for row in old_system.members(1200, ["0101", "0201"])))
        for _ in range(2):
            chain.kill(hq)
            with chain.fault("hq.after_card_job:2"):
                chain.start(hq)
            self.assertIn("same command again", self.do("run", path, status=3)["said"])
            wait_until(lambda: chain.process("hq").pid is None)
            chain.start(hq)
        self.assertEqual(sum(s["new"] for s in self.do("run", path)["by_store"]), 200)
        self.assertEqual(balances(chain, "6225"), old_system.balances_in(path))
        chain.tribctl("books", "check")

    def test_back_names_what_an_offline_store_holds_and_that_follows(self):
        host, offline = self.chain.add_store("0107", 1), self.chain.add_store("0108", 1)
        self.call(offline, "cards", card_no=self.prefix + "1")
        self.chain.wait_booked()
        text = "card,shop,principal,gift,points\n#2,0108,1,0,0\n13900135678,0107,5,0,0\n"
        path, out = self.path(text + "#1,0107,300,50,120\n"), self.path()
        self.do("run", path, "--store", "0107")
        self.assertEqual(self.held(), {"1": (30000, 5000, 120), "2": (0, 0, 0)})
        wait_until(lambda: self.ask(host, "POST", "sales",
                                    {"order_no": "S1", "card_no": self.prefix + "1", "amount": 7000})[0] == 201)
        self.chain.wait_at_rest(host, offline)
        with self.chain.frozen(self.chain.hq()):  # 0107 is the usual store, so 0108 returns a top-up once it is booked
            self.top_up(offline, self.prefix + "1", 1000)
            self.wait_for(offline, "relayed")
            self.chain.kill(offline)
        wait_until(lambda: self.held()["1"] == (25000, 4000, 190))
        self.assertIn("in this file: 1", self.do("back", "0107", self.path(text), "--out", out, status=1)["said"])
        self.do("back", "0107", path, "--out", out, "--wait", "0", status=6)
        self.assertIn("0108=10.00", old_system.read_csv(out)[1]["still_here"])
        self.chain.start(offline)
        self.assertIn("there already", self.do("back", "0107", path, "--out", out, status=1)["said"])
        self.do("back", "0107", path, "--out", out + "2", "--wait", "120")
        self.assertEqual([list(r.values()) for r in old_system.read_csv(out + "2")],
                         [["13900135678", "5.00", "5.00", "0.00", "5.00", "0.00", "0", "0", ""],
                          [self.prefix + "1", "350.00", "290.00", "-60.00", "250.00", "40.00", "190", "70", ""]])
        self.assertIn("--again", self.do("run", path, "--store", "0107")["said"])
        self.assertEqual(self.held()["1"], (0, 0, 0))
        self.do("run", self.path(text + "#1,0107,250,40,190\n"), "--store", "0107", "--again")
        self.assertEqual(self.held()["1"], (25000, 4000, 190))
        self.chain.tribctl("books", "check")
