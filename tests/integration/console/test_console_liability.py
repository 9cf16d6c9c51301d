"""The console's figures and files agree with SQL queries, on the start of a real purchase history."""

import itertools
import os
import unittest

import pytest

import sheets
from console_case import ConsoleCase, OneDayChain, yuan
from harness import DATA

TRAVELS = os.path.join(DATA, "cdnow-replay.csv.gz")
ROWS = int(os.environ.get("TRIB_TEST_ROWS", "1500"))  # 0: the whole file
SPLITS = {"by_entity": "entity", "by_card_type": "account_type", "by_region": "region", "by_age": "true"}


@pytest.mark.timeout(1800)
@unittest.skipUnless(os.path.exists(TRAVELS), f"{TRAVELS} is not there")
@pytest.mark.extended
class History(ConsoleCase):
    @classmethod
    def make_chain(cls):
        return OneDayChain(stores=12, regions=3, online_wait_ms=10000)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.chain.lift_limit()
        cls.chain.replay(TRAVELS, *(("--rows", str(ROWS)) if ROWS else ()))
        cls.chain.wait_booked()

    def liability(self, by):
        return [[int(fen) for fen in row] for row in self.chain.sql(
            f"SELECT sum(principal), sum(bonus) FROM book.liability, LATERAL (SELECT {by} AS k) x GROUP BY k"
            " ORDER BY k::text COLLATE \"C\"")]

    def test_each_figure_of_today_and_its_files(self):
        self.visit("finance1", "/today")
        day = self.ask("finance1", "GET today")[1]["business_day"]
        stores = [[store, *map(int, fen)] for store, *fen in self.chain.sql(
            "SELECT s.store, coalesce(sales, 0), 0, coalesce(top_ups, 0), coalesce(refunds, 0) FROM book.store_status s"
            f" LEFT JOIN book.day d ON d.store = s.store AND business_day = '{day}' ORDER BY 1")]
        totals = [sum(store_row[i] for store_row in stores) for i in range(1, 5)]
        ranked = sorted(stores, key=lambda row: -row[1])
        self.page.click("Show all 12 rows")
        self.assertEqual([self.page.metrics()[name] for name in ("Sales", "Top-ups")],
                         [yuan(totals[0]), yuan(totals[2])])
        self.page.see(f"Refunds today: {yuan(totals[3])}", ".metrics")
        self.page.see(f"Liability {yuan(sum(self.liability('true')[0]))}", ".metrics")
        self.assertEqual([(row[1], row[3]) for row in self.page.rows()],
                         [(yuan(row[1]), yuan(row[3])) for row in ranked])
        line = self.page.js(
            "return echarts.getInstanceByDom(document.querySelector('.plot')).getOption().series[0].data")
        hours = self.chain.sql(
            f"SELECT sum(amount) FROM book.journal_entry WHERE kind = 'sale' AND business_day = '{day}'"
            " GROUP BY date_trunc('hour', at) ORDER BY date_trunc('hour', at)")
        self.assertEqual(sorted(set(filter(None, line))), list(itertools.accumulate(int(fen) for fen, in hours)))
        self.assertEqual([[row[0], *map(int, row[3:-1])] for row in self.page.saved()], ranked)

    def test_each_figure_of_liability_and_its_files(self):
        self.visit("finance1", "/liability")
        (principal, bonus), = self.liability("true")
        self.assertEqual(list(self.page.metrics().values()),
                         [yuan(principal + bonus), yuan(principal), yuan(bonus),
                          f"{self.number('SELECT sum(points) FROM book.account_balance'):,}"])
        self.page.see(f"{self.number('SELECT count(DISTINCT account) FROM book.liability'):,} cards", ".metrics")
        for by, column in SPLITS.items():
            with self.subTest(by):
                self.assertEqual([row[1:3] for row in self.page.rows(f".{by} table")],
                                 [list(map(yuan, row)) for row in self.liability(column)])
                self.assertEqual([list(map(int, row[1:])) for row in self.page.saved(f".{by}")], self.liability(column))
        day = {column: self.number(f"SELECT sum({column}) FROM book.day") for column in ("top_ups", "sales", "refunds")}
        self.assertEqual([row[1] for row in self.page.rows(".movement table")],
                         list(map(yuan, (0, day["top_ups"], -day["sales"], day["refunds"], 0, principal))))
        self.assertEqual([[yuan(fen) for fen in row[1:]] for row in self.page.saved(".movement")],
                         [row[1:] for row in self.page.rows(".movement table")])
        self.assertEqual({tuple(row[1:]) for row in self.page.rows(".expiring table")}, {("0", yuan(0), yuan(0))})
        for days, *figures in self.page.saved(".expiring"):
            self.assertEqual([figures], self.chain.sql("SELECT count(DISTINCT account), coalesce(sum(principal), 0),"
                                                       " coalesce(sum(bonus), 0)"
                                                       " FROM book.liability"
                                                       f" WHERE expires <= trib.chain_today() + {days}"))
        self.page.js("scrollTo(0, 0)")
        self.page.look("liability")
        self.page.look("liability-phone", phone=True)
        self.assertNotIn("Export", self.page.look_printed("liability"))

    def test_the_page_waits_for_a_slow_report_and_its_files_have_its_time(self):
        self.addCleanup(self.chain.sql, "DELETE FROM trib.saved_liability")
        with self.chain.locked("trib.lot_terms"):
            self.visit("finance1", "/liability")
            self.page.see("HQ is computing this report.")
            self.page.look("liability-computing", phone=True)

        self.page.see("Total liability")
        self.page.download("Export CSV", ".by_age button")

        (as_of,), = self.chain.sql("SELECT to_char(as_of AT TIME ZONE trib.chain_zone(), 'YYYY-MM-DD-HH24MI')"
                                   " FROM trib.saved_liability")
        self.assertTrue(self.page.downloaded(f"liability-by-age-as-of-{as_of}.csv"))

    def test_each_figure_of_the_settlement_and_its_file(self):
        self.visit("finance1", "/settlements")
        stores = [[store_row, *map(int, fen)] for store_row, *fen in self.chain.sql(
            "SELECT party, sum(owes), sum(is_owed), sum(owes - is_owed) FROM book.settlement,"
            " LATERAL (VALUES (debtor, net, 0), (creditor, 0, net)) x(party, owes, is_owed) GROUP BY 1 ORDER BY 1")]
        self.assertGreater(len(stores), 6)
        self.assertEqual(self.page.rows(".by-store table"),
                         [[store_row, "Default entity", *map(yuan, fen)] for store_row, *fen in stores])
        self.assertEqual([[row[0], *map(int, row[-3:])] for row in self.page.saved(".by-store")], stores)

    def test_a_large_sheet_has_text_as_text(self):
        self.visit("finance1", "/today")
        self.page.js("""pageModule('save').then(save => save.saveXlsx('large',
            [{ title: 'Name', kind: 'text', value: n => `=1+${n}` },
             { title: 'Sum', kind: 'money', total: true, value: n => n }],
            Array.from({ length: 9300 }, (_, n) => n)))""")
        sheet = sheets.formulas(self.page.downloaded("large.xlsx")).active
        self.assertEqual((sheet["A2"].value, sheet["A2"].data_type, sheet.freeze_panes), ("=1+0", "s", "A2"))
        self.assertEqual(sheets.fen(sheet["B9302"].value), sum(range(9300)))

    def test_only_who_keeps_the_books_sees_what_is_owed(self):
        self.page.sign_in("region1")
        self.page.move("/days")
        self.assertNotIn("Liability", self.page.texts("nav a"))
        self.page.go("/liability")
        self.page.see("you have no access to it")
        self.assertEqual([self.ask(name, "GET liability")[0] for name in ("region1", "support1", "author1")], [403] * 3)
