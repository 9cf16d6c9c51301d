"""`tribctl import` takes an old system's packages over once, places them in their stores, and gives them back.

TRIB_TEST_PACKAGES=100000 makes the test with five kills that large, and prints its figures."""

import json
import os
import pathlib
import random
import time

import pytest
import xlsxwriter

import card_leaks
import old_system
from dated_chain import DatedChain
from harness import wait_until
from hq_case import WHY, HqCase
from old_system import PACKAGE_HEADINGS, REASON, read_csv, write_csv
from test_packages import MASSAGE, RULES, PackagesCase, parts
from tier_rules import publish


class ImportCase(PackagesCase):
    def path(self, name):
        return os.path.join(self.chain.dir, f"{next(self.numbers)}{name}")

    def cards(self, *numbers, store="0101"):
        return write_csv(self.path("cards.csv"), [("卡号", "门店", "余额"), *((n, store, 1) for n in numbers)])

    def packages(self, *rows, headings=PACKAGE_HEADINGS, encoding="utf-8"):
        return "--packages", write_csv(self.path("packages.csv"), [headings, *rows], encoding)

    def do(self, verb, *args, status=0):
        return old_system.run(self.chain, verb, *args, *(REASON if verb in ("run", "back") else ()), status=status)

    def imported(self, paid="799", store="0101"):
        """A new card with 5 of 12 massages, and the arguments of its import."""
        card = self.number()
        files = self.cards(card, store=store), *self.packages((card, "K1", "massage", 12, 5, paid, "2099-01-31"))
        self.do("run", *files)
        self.chain.wait_at_rest(self.a, self.b)
        return card, files

    def lots(self, card):
        return self.chain.sql("SELECT principal, bonus, list, holder FROM book.package"
                              f" JOIN trib.card USING (account) WHERE {self.chain.is_card(card)} ORDER BY lot")


def sums(report, *fields):
    return [tuple(row[f] for f in ("store", "package", *fields)) for row in report["by_package"]]


@pytest.mark.slow
class Imported(ImportCase):
    def test_k14_only_the_remainder_is_issued_and_only_once(self):
        (card, files), (dear, _) = self.imported(), self.imported("1080")

        again = self.do("run", *files)

        self.assertEqual(sums(again, "new", "taken_before"), [("0101", "massage", 0, 1)])
        self.assertEqual(self.lots(card), [["33292", "6708", "8000", "0101"]])
        self.assertEqual(self.lots(dear), [["45000", "0", "9000", "0101"]])
        self.assertEqual(self.use(self.a, dear)["payable"], 9000)
        self.assertEqual(parts(self.use(self.a, card)), (6659, 1341))
        package = self.at_books(card)["packages"][0]
        self.assertEqual((package["last_day"], package["refund"]["customer"]), ("2099-01-31", 25292))

        done = self.hq(f"accounts/{self.account(card)}/packages/{package['lot']}/cancel", cause="customer",
                       expected_amount=25292)

        self.assertEqual((self.at_books(card)["packages"], self.of_card(card)), ([], 100 + 25292))
        self.assertEqual(self.refund(self.a, {"txn": done["payout_txn"]}, card_no=card)["amount"], 25292)
        self.assertEqual(sums(self.do("run", *files), "new"), [("0101", "massage", 0)])

    def test_the_card_s_store_refunds_it_after_another_store_has_served_a_use(self):
        card, _ = self.imported()
        self.use(self.b, card)
        self.wait_for(self.b)

        refund = self.refund(self.a, self.seen(self.a, card)["packages"][0], card_no=card)

        self.assertEqual(refund["amount"], 25292)
        self.assertEqual((self.at_books(card)["packages"], self.of_card(card)), ([], 100))

    def test_each_bad_row_has_its_message_and_nothing_is_taken(self):
        card = self.number()
        bad = (((card, "2", "massage", 5, 6, 1, ""), "E", "more uses are left"),
               ((card, "3", "facial", 5, 1, 1, ""), "C", "no such package"),
               (("404", "4", "massage", 5, 1, 1, ""), "A", "was not imported"),
               ((card, "1", "wash", 5, 1, 1, ""), "B", "line 2 has the same card and ref"),
               ((card, "5", "massage", "不限", 1, 1, ""), "D", "no number of uses"),
               ((card, "6", "massage", 5, 1.5, 1, ""), "E", "no number of uses"),
               ((card, "7", "massage", 5, 1, -1, ""), "F", "negative"),
               ((card, "8", "massage", 5, 1, 1, "365天"), "G", "no date"),
               ((card, "9", "", 5, 1, 1, ""), "C", "name is missing"),
               ((card, "2.0261E+17", "massage", 5, 1, 1, ""), "B", "rounded"))
        files = self.cards(card), *self.packages((card, "1", "massage", 5, 1, 1, ""), *(b[0] for b in bad))

        problems = sorted(self.do("run", *files, status=1)["problems"], key=lambda p: p["line"])

        self.assertEqual([(p["file"], p["line"], p["column"]) for p in problems],
                         [(files[2], 3 + i, b[1]) for i, b in enumerate(bad)])
        for problem, (_, _, said) in zip(problems, bad):
            self.assertIn(said, problem["problem"])
        self.assertEqual(old_system.balances(self.chain, card), {})

    def test_hq_judges_the_rows_of_other_programs_too(self):
        card = self.number()
        self.take({"card_no": card, "store": "0101"})
        row = {"card_no": card, "package": "wash", "uses": 2, "uses_left": 1, "paid": 0}

        items = self.hq("imports", packages=[row, row, {**row, "ref": "2", "uses_left": 3}])["items"]

        self.assertEqual([x.get("why", x["state"]) for x in items], ["taken", "twice", "uses_left_above_uses"])
        self.hq("imports", "bad_value", packages=[{**row, "store": "0102"}])

    def test_the_plan_sums_a_workbook_by_store_and_package_and_writes_a_mapping(self):
        here, there, mapping, path = self.number(), self.number(), self.path("map.json"), self.path(".xlsx")
        cards = write_csv(self.path(".csv"), [("卡号", "门店", "余额"), (here, "0101", 0), (there, "0102", 0)])
        with xlsxwriter.Workbook(path) as book:
            sheet = book.add_worksheet()
            for i, row in enumerate((
                    ["次卡明细"], ["会员卡号", "姓名", "卡项名称", "总次数", "剩余次数", "实付金额（元）", "有效期", "状态"],
                    [here, "王", "洗护", 10, 0, 1200, "2020/1/1", "已用完"], [here, "王", "洗护", 10, "3次", 1200, "永久"],
                    [here, "王", MASSAGE["name"], 12, 5, 799], [there, "李", "洗护", 10, 1, "¥1,000"],
                    [there, "李", "年卡", "不限", "不限", 1], [there, "李", MASSAGE["name"], 12, 2, 100, "", "已退"],
                    ["合计", "", "", "", "", 4300])):
                sheet.write_row(i, 0, row)
        files = cards, "--packages", path, "--map", mapping
        self.do("plan", *files, status=1)
        written = json.loads(pathlib.Path(mapping).read_bytes())
        written["names"]["package"].update({"洗护": "wash", "年卡": ""})
        pathlib.Path(mapping).write_text(json.dumps(written), "ascii")
        self.assertIn("not active", self.do("plan", *files, status=1)["problems"][0]["problem"])
        written["names"]["package_status"]["已退"] = "skipped"
        pathlib.Path(mapping).write_text(json.dumps(written), "ascii")

        plan = self.do("plan", *files, "--store", "0101")
        self.do("run", *files, "--store", "0101")
        waiting = self.do("run", *files[1:])
        self.do("run", cards, "--map", mapping)
        rest = self.do("run", *files[1:])

        self.assertEqual(sums(plan, "uses", "principal", "new"), [
            ("0101", "massage", 5, 33292, 1), ("0101", "wash", 3, 36000, 1), ("0102", "wash", 1, 10000, 0)])
        self.assertEqual((plan["skipped"], plan["uses"], plan["package_principal"]), (3, 9, 79292))
        self.assertEqual([[row["new"] for row in r["by_package"]] for r in (waiting, rest)], [[0, 0, 0], [0, 0, 1]])
        self.assertEqual([len(self.lots(card)) for card in (here, there)], [2, 1])

    def test_packages_that_are_given_as_cards_get_a_hint(self):
        _, path = self.packages((self.number(), "K1", "massage", 12, 5, "799.00", ""))

        self.assertIn("with --packages", self.do("plan", path)["said"])

    def test_the_last_day_is_read_as_old_systems_write_it(self):
        card, mapping = self.number(), pathlib.Path(self.path("map.json"))
        days = {"永久": None, "不限": None, "": None, "2020/1/2": "2020-01-02", "72687": "2099-01-02",
                "2099-01-03 23:59:59": "2099-01-03", "2025-01-01 至 2099-01-04": "2099-01-04",
                "2025年1月1日-2099年1月5日": "2099-01-05", "2025.01.01 08:00 ～ 2099.01.06 08:00": "2099-01-06",
                "2025-01-01 ~ 永久": None, "9999-12-31": None}
        rows = [(card, f"K{i}", "wash", "10次", f"{10 - i % 10}次", "¥1,200.00", day) for i, day in enumerate(days)]
        mapping.write_text(json.dumps({"names": {"package": {"年卡": ""}}}), "ascii")
        self.do("run", self.cards(card))

        done = self.do("run", *self.packages(*rows, (card, "Y", "年卡", "不限", "不限", 1, "开卡后一年"), encoding="gb18030"),
                       "--map", str(mapping))

        self.assertEqual([day for day, in self.chain.sql(
            "SELECT coalesce(t.last_day::text, 'none') FROM trib.lot_terms t JOIN trib.card USING (account)"
            f" WHERE {self.chain.is_card(card)} ORDER BY lot")], [day or "none" for day in days.values()])
        self.assertEqual([w["line"] for w in done["warnings"] if "has passed" in w["warning"]], [5])

    def test_a_period_whose_end_cannot_be_read_is_refused(self):
        card = self.number()
        self.do("run", self.cards(card))

        for period in ("2026-01-01 至 无期限", "2026-01-01 至 2026/12", "2026-01-01 ～ 待定", "2026年1月1日起一年"):
            status, said = self.chain.tribctl_status(
                "import", "plan", *self.packages((card, "K", "wash", 10, 5, "1200.00", period)))

            self.assertEqual(status, 1, period)
            self.assertIn("the period's end is no date", said)

    def test_the_check_finds_a_store_whose_packages_have_all_left_the_export(self):
        (_, files), _ = self.imported(), self.imported(store="0102")

        for options in ((), ("--store", "0102")):
            said = self.do("check", *files[1:], *options, status=5)["said"]

            self.assertIn("packages of 0102 that are no longer", said)

    def test_the_check_finds_what_was_used_in_the_old_system(self):
        card, _ = self.imported()

        for left in (4, 0):
            later = self.packages((card, "K1", "massage", 12, left, 799, "2099-01-31"), encoding="gb18030")
            changed = self.do("check", *later, status=5)["changed_packages"]
            self.do("run", *later, status=1)

            self.assertEqual([(c["line"], c["change"]["uses"]) for c in changed], [(2, left - 5)])
        self.assertEqual(len(self.lots(card)), 1)


@pytest.mark.extended
class Incidents(ImportCase):
    @staticmethod
    def new_chain():
        return DatedChain("2027-03-10")

    def test_a_restore_loses_no_package_and_none_comes_twice(self):
        dump = self.chain.dump()
        card, files = self.imported()
        self.use(self.a, card)
        self.chain.wait_booked()

        self.chain.restore(dump)
        self.chain.wait_books()
        self.chain.wait_in_books()
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.card_redo"))

        self.assertEqual(sums(self.do("run", *files), "new"), [("0101", "massage", 0)])
        self.chain.wait_at_rest(self.a)
        self.assertEqual(self.lots(card), [["26633", "5367", "8000", "0101"]])
        self.assertEqual(self.uses(self.a, card), [(4, 4)])


@pytest.mark.slow
class Changeover(ImportCase):
    def assert_noticed(self, table, change, undo):
        """A books check that continues the last one finds the change."""
        self.chain.wait_booked()
        self.chain.tribctl("books", "check")
        self.chain.sql(change)
        status, output = self.chain.tribctl_status("books", "check")
        self.chain.sql(undo)
        self.assertEqual((status, table in output), (5, True), output)

    def test_the_books_check_finds_a_package_that_could_be_imported_again(self):
        card, _ = self.imported()
        row, = self.chain.sql("SELECT format('%L, %L, %s', card, ref, lot), lot FROM trib.taken_package"
                              f" WHERE card = (SELECT account FROM trib.card WHERE {self.chain.is_card(card)})")

        self.assert_noticed("taken_package", f"DELETE FROM trib.taken_package WHERE lot = {row[1]}",
                            f"INSERT INTO trib.taken_package VALUES ({row[0]})")
        self.assert_noticed("taken_package", "UPDATE trib.taken_package SET lot = lot + 1000",
                            "UPDATE trib.taken_package SET lot = lot - 1000")

    def test_packages_go_back_in_uses_and_can_come_again(self):
        card, files = self.imported()
        self.top_up(self.b, card, 120000, package="wash")
        self.use(self.a, card)
        self.wait_for(self.b)
        first, second = self.path("back"), self.path("back")

        with self.chain.offline(self.b):
            self.do("back", "0101", files[0], "--out", first + ".csv", "--wait", "2", status=6)
        self.do("back", "0101", files[0], "--out", second + ".csv")

        self.assertEqual([r["still_here"] for r in read_csv(first + "-packages.csv")][1], "10")
        self.assertEqual([list(r.values()) for r in read_csv(second + "-packages.csv")], [
            [card, "K1", "massage", "5", "4", "-1", "266.33", "2099-01-31", ""],
            [card, "", "wash", "0", "10", "10", "1200.00", "", ""]])
        self.assertEqual([r["now"] for r in read_csv(second + ".csv")], ["1.00"])
        self.assertEqual(sums(self.do("run", *files[1:]), "staying"), [("0101", "massage", 1)])
        self.assert_noticed("package_back", "UPDATE trib.package_back SET bonus = bonus + 8000",
                            "UPDATE trib.package_back SET bonus = bonus - 8000")

        self.do("run", files[0], *self.packages((card, "K1", "massage", 12, 3, 799, "")), "--again")
        self.chain.wait_at_rest(self.a)

        self.assertEqual(self.uses(self.a, card), [(3, 3)])
        report = wait_until(lambda: (got := self.at_hq("GET", "reports/stored-value"))["unsummed_count"] == 0 and got)
        section = report["total"]["package_principal"]
        self.assertEqual((section["imports"], section["closing"]), (33292 - 26633 - 120000 + 19975, 19975))


@pytest.mark.slow
class PaidMember(ImportCase):
    def test_a_number_within_a_package_s_id_is_stored_nowhere_and_comes_back(self):
        card, phone, out = "6222731904468215", "13800130001", self.path("back")
        store = self.b["store"]  # the other test sends back the first store
        files = self.cards(card, phone, store=store), *self.packages(
            *((n, f"K{n}-1", "massage", 12, 5, 799, "") for n in (card, phone)))
        self.do("run", *files)
        self.chain.wait_at_rest(self.b)

        again = self.do("run", *self.packages(*((prefix + n, f"K{n}-1", "massage", 12, 5, 799, "")
                                                for prefix, n in (("", card), ("86", phone)))))
        self.do("back", store, files[0], "--out", out + ".csv")

        self.assertEqual(sums(again, "new", "taken_before"), [(store, "massage", 0, 2)])
        self.assertCountEqual([row["ref"] for row in read_csv(out + "-packages.csv")], [f"K{card}-1", f"K{phone}-1"])
        self.assertEqual(card_leaks.find(self.chain, phone), {})

    def test_a_card_goes_back_only_when_its_membership_is_refunded(self):
        publish(self.chain, {**RULES, "tiers": [{"name": "gold"}],
                             "memberships": [{"id": "year", "tier": "gold", "months": 12, "price": 120000}]})
        card = self.number()
        cards = self.cards(card)
        self.do("run", cards)
        self.chain.wait_at_rest(self.a)
        sale = self.order(self.a, "sales", card_no=card, membership="year",
                          tenders=[{"type": "cash", "amount": 120000}])
        self.chain.wait_booked()

        running = self.do("back", "0101", cards, "--out", self.path("back.csv"))
        self.refund(self.a, sale)
        self.chain.wait_booked()
        refunded = self.do("back", "0101", cards, "--out", self.path("back.csv"))

        self.assertEqual([(x["staying"], x["now"]) for x in (running, refunded)], [(1, 0), (0, 100)])


@pytest.mark.slow
class Permits(HqCase):
    staff = {"zhao": "operations", "qian": "operations"}

    def approve(self, proposal):
        self.expect(200, "qian", f"POST proposals/{proposal['id']}/approve", {})

    def test_an_import_stays_within_the_sums_of_each_store_and_package(self):
        def ask(card, package="massage", uses_left=1, paid=1200, ref="2"):
            row = {"card_no": card, "ref": ref, "package": package, "uses": 12, "uses_left": uses_left, "paid": paid}
            return self.ask("zhao", "POST imports", {"packages": [row], **WHY})[0]

        rules = pathlib.Path(self.chain.dir, "rules.json")
        rules.write_text(json.dumps({**RULES, "packages": RULES["packages"][:2]}), "ascii")
        self.approve(self.tribctl("zhao", "rules", "publish", str(rules), *REASON))
        self.permitted("zhao", "POST import-permits", {"amount": 0, "points": 0, "cards": 2, "largest": 0, **WHY})
        self.expect(200, "zhao", "POST imports", {"rows": [{"card_no": "1", "store": "0101"}, {"card_no": "2"}], **WHY})
        path = write_csv(self.chain.dir + "/p.csv",
                         [PACKAGE_HEADINGS, *(("1", n, "massage", 12, 2, 12, "") for n in "ab")])

        proposal = self.tribctl("zhao", "import", "run", "--packages", path, *REASON, status=6)
        self.approve(proposal)

        self.assertEqual(proposal["packages"], [
            {"store": "0101", "package": "massage", "count": 2, "uses": 4, "principal": 400, "largest": 200}])
        self.assertEqual([ask("2"), ask("1", "wash"), ask("1", uses_left=5, paid=0), ask("1", paid=2401)],
                         ["needs_approval"] * 4)
        self.assertEqual([ask("1", uses_left=3, paid=0), ask("1", uses_left=2, ref="3"), ask("1", ref="3")],
                         [200, "needs_approval", 200])


@pytest.mark.extended
@pytest.mark.race
class Kills(ImportCase):
    def run_with_kills(self, files, n):
        """tribctl and HQ are killed by turns."""
        for kill, moment in enumerate(sorted(random.sample(range(n), 5))):
            print("a kill after package", moment)
            with old_system.start(self.chain, "run", *files, *REASON) as running:
                wait_until(lambda m=moment, r=running: r.poll() is not None or
                           int(self.chain.sql("SELECT count(*) FROM trib.taken_package")[0][0]) > m, 900)
                if kill % 2:
                    running.kill()
                else:
                    self.chain.kill(self.chain.hq())
                    self.chain.start(self.chain.hq())
                running.communicate()
        self.do("run", *files)

    def test_after_five_kills_the_books_have_the_file_and_an_offline_store_serves_it(self):
        n, began = int(os.environ.get("TRIB_TEST_PACKAGES", 1500)), time.monotonic()
        cards = [(row[0], row[1], 0) for row in old_system.members(n // 5, ["0101", "0102"])][1:]
        self.do("run", write_csv(self.path(".csv"), [("卡号", "门店", "余额"), *cards]))
        path = write_csv(self.path(".csv"), old_system.packages(n, 5, ["massage", "wash"]))
        expected, ready = old_system.remainders_in(path), time.monotonic()

        self.run_with_kills(("--packages", path), n)
        imported = time.monotonic()
        wait_until(lambda: not self.chain.sql("(SELECT 1 FROM trib.refill_due LIMIT 1)"
                                              " UNION ALL (SELECT 1 FROM trib.transit LIMIT 1)"), 900)
        print(f"{n} packages: cards {ready - began:.0f} s, import {imported - ready:.0f} s,"
              f" placed {time.monotonic() - imported:.0f} s later")

        self.assertEqual(old_system.remainders(self.chain), expected)
        self.assertEqual(self.chain.sql("SELECT count(*) FROM book.package WHERE holder = issuer"), [[str(n)]])
        with self.chain.offline(self.a):
            for card, _, _ in random.sample(cards[::2], 20):
                left = sorted(uses for (of, _), (_, uses, _) in expected.items() if of == card)
                self.assertEqual(sorted(self.uses(self.a, card)), list(zip(left, left)))
                for p in self.seen(self.a, card)["packages"]:
                    self.use(self.a, card, uses=p["uses_left"], package=p["package"], lot=p["lot"])
