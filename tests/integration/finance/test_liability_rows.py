"""Each guard and rounding of schema/finance/liability.sql has a case on both of its sides. The tests make up holdings
and postings of lots that A has issued. test_liability.py has real stores."""

import pytest

from rows_case import A, ACCOUNT, B, BONUS, BREAKAGE, C, HQ, OTHER_ACCOUNT, PRINCIPAL, RowsCase

LOT = A << 42 | 1 << 32 | 1
QUARTER_END = "2027-06-30"


def pick(row, *keys):
    return tuple(row[key] for key in keys)


@pytest.mark.slow
class Owed(RowsCase):
    def hold(self, principal, bonus, node=A, **columns):
        self.insert("trib.holding", **dict(
            node=node, account=ACCOUNT, lot=LOT, unit=1, principal=principal, bonus=bonus, issuer=A,
            issued_at=self.now, issued_principal=79900, issued_bonus=16100) | columns)

    def send(self, principal, bonus, store, unit=1):
        self.insert("trib.transit", store=store, incarnation=1, seq=1, account=ACCOUNT, lot=LOT, unit=unit,
                    principal=principal, bonus=bonus, want=0)

    def liability(self):
        return self.call("trib.liability", "2027-03-01")

    def set_custody(self, day=QUARTER_END, entity="A", **settings):
        self.insert("trib.custody_setting", entity=entity, basis_day=day, settings=settings, set_by="li", reason="")

    def custody(self, *keys):
        row, = self.call("trib.custody", QUARTER_END)
        return pick(row, *keys)

    def test_each_fen_of_principal_or_bonus_is_owed(self):
        for principal, bonus, cards in ((1, 0, 1), (0, 1, 1), (0, 0, 0), (-1, 0, 1), (0, -1, 1)):
            with self.case(principal, bonus):
                self.hold(principal, bonus, HQ)

                self.assertEqual(pick(self.liability(), "principal", "bonus", "cards"), (principal, bonus, cards))

    def test_value_and_points_count_once_wherever_they_are(self):
        self.rows("UPDATE trib.incarnation SET state = 'ending' WHERE store = {}", C)
        self.hold(1, 100, HQ)
        self.hold(2, 200, B)
        self.hold(4, 400, C)
        self.send(8, 800, B)
        self.send(16, 1600, C)
        for unit in (2, 3):  # points and coupons
            self.hold(30, 0, unit=unit)
            self.send(40, 0, B, unit)

        self.assertEqual(pick(self.liability(), "principal", "bonus", "in_transit", "stranded", "points", "cards"),
                         (31, 3100, 808, 2020, 70, 1))

    def test_k2_a_package_counts_with_its_discount(self):
        self.insert("trib.lot_terms", lot=LOT, account=ACCOUNT, item="massage", per_use=8000)
        self.hold(73241, 14759)
        self.hold(500, 50, lot=LOT + 1)

        self.assert_row("book.package", paid=79900, uses_sold=12, uses_left=11, principal=73241, bonus=14759)
        self.assertEqual(pick(self.liability(), "packages", "by_package"),
                         (88000, [{"package": "massage", "cards": 1, "principal": 73241, "bonus": 14759}]))

    def test_each_age_has_its_first_and_last_day(self):
        ages = ((0, 30), (31, 90), (91, 180), (181, 365), (366, 1095), (1096, None))
        for first, last in ages:
            self.hold(1, 0, lot=2 * first, issued_at=self.day(-first))
            self.hold(0, 1, lot=2 * first + 1, issued_at=self.day(-(last or 5000)))

        self.assertEqual([pick(row, "from_days", "to_days", "principal", "bonus")
                          for row in self.liability()["by_age"]], [(*age, 1, 1) for age in ages])

    def test_value_expires_within_a_span_that_has_its_last_day(self):
        for column, sums in (("principal_expires", (1, 0, 1)), ("expires", (0, 1, 1))):
            for days, n_spans in ((-1, 4), (30, 4), (31, 3), (60, 3), (61, 2), (90, 2), (91, 1), (365, 1), (366, 0)):
                with self.case(column, days):
                    self.hold(1, 1, **{column: self.day(days)})
                    self.hold(sums[1], sums[0], account=OTHER_ACCOUNT, **{column: self.day(days)})  # loses nothing

                    self.assertEqual([pick(row, "principal", "bonus", "cards") for row in self.liability()["expiring"]],
                                     [(0, 0, 0)] * (4 - n_spans) + [sums] * n_spans)

    def test_the_movement_begins_with_the_month_s_first_day(self):
        for day, month, fen in (("2027-02-28", "2027-02-01", 100), ("2027-03-01", "2027-03-01", 20)):
            self.post(A, day, PRINCIPAL, A, debit=5, credit=fen + 5)
            self.post(A, day, BONUS, A, debit=1, credit=4)
            for store, period in ((-1, "month"), (-1, "day"), (A, "month")):
                self.insert("trib.report_sum", topic="value", period=period, store=store, day=month, item="top_ups",
                            n1=fen, n2=2, n3=0, n4=0, n5=0)

        self.assertEqual([pick(row, "kind", "principal", "bonus") for row in self.liability()["movement"]],
                         [("opening", 100, 3), ("top_up", 20, 2), ("sale", 0, 0), ("refund", 0, 0), ("expired", 0, 0),
                          ("other", 0, 1), ("closing", 120, 6)])

    def test_expired_principal_is_not_used_and_revived_principal_is_not_added(self):
        self.post(B, "2027-02-28", PRINCIPAL, A, credit=1000, debit=300)
        self.post(B, "2027-02-28", BREAKAGE, A, credit=100)
        self.post(B, "2027-02-28", BONUS, A, credit=9, debit=2)
        self.post(B, "2027-03-01", PRINCIPAL, A, credit=40)
        self.post(B, "2027-03-01", BREAKAGE, A, debit=40)
        self.post(B, "2027-02-28", PRINCIPAL, B, credit=5)

        self.assertEqual(self.rows("SELECT opening, added, used, expired, principal, bonus, breakage"
                                   " FROM trib.liability_by_month WHERE entity = 'A' ORDER BY month"),
                         [(0, 1000, 200, 100, 700, 7, 100), (700, 0, 0, -40, 740, 7, 60)])
        self.assertEqual(self.liability()["breakage"], 60)

    def test_b140_the_basis_is_all_principal_until_the_quarter_s_last_day(self):
        for day, fen in (("2027-03-31", 1), ("2027-04-01", 2), (QUARTER_END, 4), ("2027-07-01", 8)):
            for account, factor in ((PRINCIPAL, 1), (BREAKAGE, 10), (BONUS, 100)):
                self.post(B, day, account, A, debit=5, credit=fen * factor + 5)

        self.assertEqual(self.custody("entity", "opening", "principal", "expired", "basis"), ("A", 11, 7, 70, 77))

    def test_the_required_amount_is_rounded_up(self):
        self.set_custody(percent=33)
        for basis, required in ((-1000, 0), (0, 0), (3, 1), (97, 33), (100, 33), (101, 34)):  # 97 gives 32.01
            with self.case(basis):
                self.post(A, QUARTER_END, PRINCIPAL, A, debit=1000, credit=1000 + basis)

                self.assertEqual(self.custody("required"), (required,))

    def test_one_fen_is_short_or_above_the_cap(self):
        self.post(A, QUARTER_END, PRINCIPAL, A, credit=900)
        self.post(A, QUARTER_END, BREAKAGE, A, credit=100)
        for guaranteed, cap, excess in ((49, 999, (1, 1)), (50, 1000, (0, 0)), (51, 1001, (0, 0)), (0, 0, (50, None))):
            self.set_custody(percent=20, deposited=150, guaranteed=guaranteed, balance_cap=cap)

            self.assertEqual(self.custody("short", "above_cap"), excess)

    def test_an_entity_s_setting_of_the_latest_quarter_so_far_applies(self):
        self.post(A, QUARTER_END, PRINCIPAL, A, credit=100)
        self.set_custody(percent=20)
        self.set_custody("2027-03-31", percent=30, deposited=5)
        self.set_custody("2027-09-30", percent=40)
        self.set_custody(entity="B", percent=50)

        self.assertEqual(self.custody("required", "short"), (20, 15))

    def test_a_card_is_over_its_cap_from_the_next_fen_on(self):
        self.insert("trib.custody_trace", basis_day=QUARTER_END)
        self.rows("UPDATE trib.account SET merged_into = {} WHERE account = {}", ACCOUNT, OTHER_ACCOUNT)
        for member, cap in ((None, 100000), (ACCOUNT, 500000), (OTHER_ACCOUNT, 500000)):
            with self.case(member):
                self.rows("UPDATE trib.account SET has_member = true WHERE account = {}", member)
                for more in (0, 1):
                    self.insert("trib.custody_account", basis_day=QUARTER_END, no=more, issuer=A, account=ACCOUNT,
                                principal=cap + more, expired=7)

                self.assertEqual(self.rows("SELECT basis, is_over_cap FROM trib.custody_line ORDER BY no"),
                                 [(cap + 7, False), (cap + 8, True)])
                self.assertEqual(self.value("SELECT min(basis) FROM book.custody_account"), cap + 7)

                self.set_custody(named_cap=0, anonymous_cap=0)
                self.assertFalse(self.value("SELECT bool_or(is_over_cap) FROM trib.custody_line"))

    def test_each_sum_has_all_slices(self):
        self.insert("trib.lot_terms", lot=LOT, account=ACCOUNT, item="massage", per_use=8000)
        for node in (A, B):
            self.hold(6659, 1341, node, expires=self.day(30), principal_expires=self.day(365))

        report = self.liability()

        self.assert_row("book.package", principal=13318, bonus=2682)
        self.assertEqual(report["packages"], 16000)
        for name in ("by_package", "by_entity", "expiring"):
            self.assertEqual(pick(report[name][-1], "principal", "bonus"), (13318, 2682), name)

    def test_bonus_expires_although_its_principal_stays_for_years(self):
        self.hold(5, 1, expires=self.day(30), principal_expires=self.day(1095))

        self.assertEqual(pick(self.liability()["expiring"][0], "principal", "bonus"), (0, 1))

    def test_the_chain_s_custody_has_the_deposits_and_guarantees_of_all_entities(self):
        for issuer, entity, guaranteed in ((A, "A", 30), (B, "B", 70)):
            self.post(issuer, "2020-03-31", PRINCIPAL, issuer, credit=1000)
            self.set_custody("2020-03-31", entity, percent=20, deposited=150, guaranteed=guaranteed)

        (report,), = self.statement_rows("hq/api/finance/liability_report.sql", "liability", {})

        self.assertEqual(pick(report["custody"], "basis", "required", "deposited", "short"), (2000, 400, 400, 20))
