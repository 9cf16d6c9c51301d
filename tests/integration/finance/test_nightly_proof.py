"""HQ proves the books each night, reports a failure, and computes wrong sums again. The tests act as the database's
owner, and move the chain's clock. test_altered_columns.py alters all columns of the sample."""

import contextlib
import datetime
import os

import pytest

from altered_columns import alter, altered, full_proof
from dated_chain import DatedCase
from harness import wait_until

RULES = {"name": "proof", "tiers": [{"name": "gold"}], "account_types": [{"name": "default"}],
         "memberships": [{"id": "year", "name": "年卡", "tier": "gold", "months": 12, "price": 365000}],
         "promotions": [{"id": "ten", "group": "coupon", "type": "fixed", "steps": [{"min": 5000, "value": 1000}],
                         "issue": {"days": 60}}]}
AT_REST = """SELECT 1 FROM trib.report_backlog UNION ALL SELECT 1 FROM trib.tier_review_due
    UNION ALL SELECT 1 FROM trib.tier_top_up UNION ALL SELECT 1 FROM trib.card_due
    UNION ALL SELECT 1 FROM trib.unsummed(1)
    UNION ALL SELECT 1 FROM trib.tier_review WHERE swept IS NOT NULL OR booking < (SELECT max(no) FROM trib.booking)"""


@pytest.mark.slow
class NightlyProof(DatedCase):
    first_day, rules = "2027-03-01", RULES

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.day = datetime.date.fromisoformat(cls.first_day)
        for setting in ("finance_interval_s = 1", "full_proof_days = 2", "proof_hour = 3"):
            cls.chain.restart_with(cls.chain.hq(), setting)
        wait_until(lambda: os.path.exists(f"{cls.chain.hq()['data']}/last-full-check.json"),
                   what="a chain without a result is proved at once, which")

    def trade(self):
        """A membership, a refund onto the card, a coupon and a merge."""
        wait_until(lambda: self.chain.is_online(self.a))
        stays, gone = self.booked_card(self.a, 50000), self.booked_card(self.a, 20000)
        self.order(self.a, "sales", card_no=stays, membership="year", tenders=[{"type": "cash", "amount": 365000}])
        self.refund(self.a, self.sell(self.a, gone, 3000), amount=1000)
        self.wait_for(self.a)
        self.hq("coupons", rule="ten", items=[{"account": self.account(stays), "key": stays}])
        self.hq(f"accounts/{self.account(gone)}/merge", into=self.account(stays))
        self.settle()

    def settle(self):
        self.chain.wait_at_rest(self.a, with_reports=True)
        wait_until(lambda: not self.chain.sql(AT_REST))

    @contextlib.contextmanager
    def stopped_at_rest(self):
        """Meanwhile HQ is stopped. Its workers would write an altered row again when one more entry arrives."""
        self.chain.kill(self.chain.hq())
        while self.chain.sql(AT_REST):
            self.chain.start(self.chain.hq())
            self.settle()
            self.chain.kill(self.chain.hq())
        try:
            yield
        finally:
            self.chain.start(self.chain.hq())
            self.settle()

    def last(self):
        return self.at_hq("GET", "books/checks")["last"]

    def pass_night(self):
        """Returns the result of the proof that HQ has started by itself."""
        before = self.last()
        type(self).day += datetime.timedelta(1)
        self.chain.set_time(self.day.isoformat(), "03:00")
        return wait_until(lambda: (last := self.last()) != before and last["result"])

    def finding(self):
        return next(((f["state"], f["code"]) for f in self.at_hq("GET", "doctor")["findings"]
                     if f["check"] == "proof"), None)

    def tasks(self):
        return [(task["kind"], task["count"], task["link"]) for task in self.at_hq("GET", "today")["tasks"]
                if task["kind"].startswith("proof")]

    def figures(self):
        days = f"from={self.first_day}&to={self.day}"
        return (self.at_hq("GET", f"reports/sales?{days}")["total"]["sales"],
                self.chain.sql("SELECT * FROM book.membership ORDER BY txn, period"),
                self.chain.sql("SELECT count(*), sum(amount) FROM trib.slots(NULL)"))

    def test_each_night_has_a_proof_and_every_second_one_a_full_proof(self):
        self.hq_check(full=True)

        results = [self.pass_night() for _ in range(3)]

        self.assertEqual([(r["difference"], r.get("full_because")) for r in results],
                         [(0, None), (0, "asked"), (0, None)])
        self.assertEqual((self.finding(), self.tasks()), (("ok", "proof_ok"), []))

    def hq_check(self, **body):
        return self.at_hq("POST", "books/check", body)

    def test_the_full_proof_reports_what_reports_and_statements_read(self):
        self.trade()
        columns = (("report_sum", "n2"), ("account_sum", "spend"), ("account_sum", "account"), ("slot_total", "amount"),
                   ("membership_period", "paid_days"), ("put_back", "fen"), ("coupon", "account"),
                   ("account_merge", "stays"), ("card_decision", "by"), ("saved_member", "balance"))

        with self.stopped_at_rest():
            for table, column in columns:
                with self.subTest(table=table, column=column), altered(self.chain, f"trib.{table}", column) as is_done:
                    self.assertTrue(is_done)
                    self.assertIn(table, full_proof(self.chain))

    def test_a_night_finds_wrong_sums_and_computes_them_again(self):
        self.trade()
        self.hq_check(full=True)
        self.pass_night()
        before = self.figures()
        self.chain.sql("UPDATE trib.report_sum SET n2 = n2 / 2; UPDATE trib.slot_total SET amount = 1")
        alter(self.chain, "trib.membership_period", "paid_days")

        result = self.pass_night()

        self.assertEqual({d["check"] for d in result["differences"]}, {"report_sum", "slot_total", "membership_period"})
        self.assertEqual(self.finding(), ("problem", "proof_failed"))
        self.assertEqual(self.tasks(), [("proof_failed", result["difference"], "/books-check")])
        wait_until(lambda: self.figures()[:2] == before[:2])
        self.settle()
        self.assertEqual((self.pass_night()["difference"], self.finding()), (0, ("ok", "proof_ok")))

    def test_wrong_books_are_reported_after_a_restart_too_and_nothing_is_rebuilt(self):
        self.trade()
        sums = "SELECT count(*), sum(xmin::text::bigint) FROM trib.report_sum"
        before = self.chain.sql(sums)

        with altered(self.chain, "trib.posting", "debit"):
            result = self.pass_night()
            self.chain.restart_with(self.chain.hq(), "proof_hour = 3")
            self.chain.wait_books(epoch=1)
            finding = self.finding()
            is_rebuilt = self.chain.sql("""SELECT trib.rebuild('[{"check": "posting"}, {"check": "report_sum"}]')""")

        self.assertEqual(([d["check"] for d in result["differences"]], finding),
                         (["posting"], ("problem", "proof_failed")))
        self.assertEqual((is_rebuilt, self.chain.sql(sums)), ([["f"]], before))

    def test_a_proof_that_cannot_finish_is_reported(self):
        self.chain.sql("ALTER TABLE trib.day_seal RENAME TO hidden")
        try:
            self.at_hq("POST", "books/check", {}, "internal")
            finding = self.finding()
        finally:
            self.chain.sql("ALTER TABLE trib.hidden RENAME TO day_seal")

        self.assertEqual(finding, ("problem", "proof_unfinished"))
        self.assertEqual(self.tasks(), [("proof_unfinished", 1, "/books-check")])

    def test_an_account_is_in_doubt_while_a_difference_names_it_or_its_kin(self):
        stays, gone, other = (self.account(self.booked_card(self.a, 10000)) for _ in range(3))
        self.hq(f"accounts/{gone}/merge", into=stays)
        self.settle()

        def doubts_after(points):
            self.chain.sql(f"UPDATE trib.account SET points_owed = points_owed + {points}"
                           f" WHERE account = trib.parse_account('{gone}')")
            self.hq_check(full=True)
            return [self.at_hq("GET", f"accounts/{account}").get("is_in_doubt") for account in (stays, gone, other)]

        doubts = [doubts_after(7), doubts_after(-7)]

        self.assertEqual(doubts, [[True, True, None], [None, None, None]])

    def test_two_rows_do_not_make_hq_merge_an_account_into_another(self):
        victim, thief = (self.account(self.booked_card(self.a, paid)) for paid in (40000, 100))
        card, own = (f"trib.parse_account('{account}')" for account in (victim, thief))

        self.chain.sql(f"INSERT INTO trib.card_state (card, account, no) VALUES ({card}, {own}, 1);"
                       f"INSERT INTO trib.card_due (what, account) VALUES ('merge', {card})")
        self.chain.restart_with(self.chain.hq(), "proof_hour = 3")
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.card_due"))
        self.chain.sql(f"DELETE FROM trib.card_state WHERE card = {card}")

        self.assertEqual(self.chain.sql(f"SELECT merged_into FROM trib.account WHERE account = {card}"
                                        " AND merged_into IS NOT NULL"), [])
        self.assertEqual((self.balance(victim)[0], self.balance(thief)[0]), (40000, 100))
