"""The last days of a lot in HQ's statements: when ingest accepts a sale or an expiry (G15), when the pool's value
expires, and what a revival brings back. The tests make up a lot that A has issued. test_expiry.py has real stores."""

import contextlib
import datetime

import psycopg
import pytest

from rows_case import A, ACCOUNT, B, HQ, NOON, RowsCase

INGEST, EXPIRY = "hq/io/books/book_sql.sql", "hq/io/down/expiry.sql"
LOT, CREDIT = A << 42 | 1 << 32 | 900, 1 << 62
BONUS_DAY, PRINCIPAL_DAY = datetime.date(2027, 3, 31), datetime.date(2030, 3, 31)  # the lot's last days
ONE_DAY = datetime.timedelta(1)


@pytest.mark.slow
class LastDays(RowsCase):
    def hold(self, node, principal=1000, bonus=100):
        self.insert("trib.holding", node=node, account=ACCOUNT, lot=LOT, unit=1, principal=principal, bonus=bonus,
                    issuer=A, issued_at=NOON, issued_principal=1000, issued_bonus=100, expires=BONUS_DAY,
                    principal_expires=PRINCIPAL_DAY)

    def refused_unless(self, is_booked):
        return contextlib.nullcontext() if is_booked else self.assertRaisesRegex(psycopg.Error, "value_not_held")

    def test_a_store_spends_bonus_and_principal_until_their_last_days(self):
        self.hold(A)

        for principal, bonus, day, is_booked in ((0, -1, BONUS_DAY, True), (0, -1, BONUS_DAY + ONE_DAY, False),
                                                 (-1, 0, PRINCIPAL_DAY, True), (-1, 0, PRINCIPAL_DAY + ONE_DAY, False)):
            with self.case(day), self.refused_unless(is_booked):
                bounds = [principal], [0], [bonus], [0]
                spent_on = [day if principal else None], [day if bonus else None]
                self.statement_rows(INGEST, "holding_change", [A], [ACCOUNT], [LOT], [1], [principal], [bonus],
                                    *bounds, 1, *spent_on, [True])

    def test_a_store_cannot_let_value_expire_a_day_early(self):
        self.hold(A)

        for bonus_day, principal_day, is_booked in ((BONUS_DAY, PRINCIPAL_DAY, True),
                                                    (BONUS_DAY - ONE_DAY, PRINCIPAL_DAY, False),
                                                    (BONUS_DAY, PRINCIPAL_DAY - ONE_DAY, False)):
            with self.case(bonus_day, principal_day), self.refused_unless(is_booked):
                self.statement_rows(INGEST, "holding_expire", [A], [ACCOUNT], [LOT], [bonus_day], [principal_day], 1)

    def test_the_pool_s_value_is_due_from_midnight_in_the_westernmost_store(self):
        self.hold(HQ)
        self.insert("trib.pool_expiry", expires=BONUS_DAY, account=ACCOUNT, lot=LOT)
        self.rows("UPDATE trib.store SET time_zone = 'Pacific/Honolulu' WHERE store = {}", B)
        midnight_ms = int(datetime.datetime.fromisoformat("2027-04-01T00:00-10:00").timestamp()) * 1000

        before, after = (self.statement_rows(EXPIRY, "due", ms, 10, 0) for ms in (midnight_ms - 1, midnight_ms))

        self.assertEqual(before, [])
        self.assertEqual([(row["lot"], row["utc_offset_min"]) for row in after], [(LOT, -600)])

    def test_principal_that_outlasts_its_bonus_in_the_pool_is_due_on_its_own_day(self):
        for principal, due in ((0, []), (1, [(PRINCIPAL_DAY,)])):
            with self.case(principal):
                self.hold(HQ, principal)

                self.statement_rows(EXPIRY, "take", [ACCOUNT], [LOT], [principal], [100], [principal], [0])

                self.assertEqual(self.rows("SELECT expires FROM trib.pool_expiry"), due)

    def test_revivals_of_one_lot_add_up(self):
        self.hold(A, 0, 0)

        for principal in (300, 700):
            self.statement_rows("hq/io/down/revive.sql", "put", ACCOUNT, [LOT | CREDIT], [principal])

        self.assert_row(f"trib.holding WHERE node = {HQ}", lot=LOT | CREDIT, principal=1000, bonus=0)
