"""The books may change between HQ's decision about a want and its grant, so hq/io/wants/wants_rows.sql checks them
again. The tests make up the rows that such a change leaves. test_wants.py has real stores."""

import pytest

from rows_case import A, ACCOUNT, B, HQ, RowsCase

GRANTS = "hq/io/wants/wants_rows.sql"
LOT = A << 42 | 1 << 32 | 900


@pytest.mark.slow
class Grants(RowsCase):
    def test_the_pool_grants_no_fen_more_than_it_has(self):
        self.insert("trib.holding", node=HQ, account=ACCOUNT, lot=LOT, unit=1, principal=500, bonus=50, issuer=A,
                    issued_principal=1000, issued_bonus=100)

        for principal, bonus, granted in ((500, 50, [(500, 50)]), (501, 50, []), (500, 51, [])):
            with self.case(principal, bonus):
                self.statement_rows(GRANTS, "grant_slices", [B], [1], [1], [ACCOUNT], [LOT], [1], [principal], [bonus],
                                    [0])

                self.assertEqual(self.rows("SELECT principal, bonus FROM trib.transit"), granted)

    def test_a_receipt_stays_at_hq_if_its_refunds_have_changed(self):
        seq = self.add_entry(A, sale={})
        self.rows("UPDATE trib.journal SET amount = ARRAY[1000]")

        for refunded, holder in ((299, HQ), (300, B), (301, HQ)):
            with self.case(refunded):
                self.insert("trib.receipt", store=A, incarnation=1, seq=seq, amount=1000, refunded=refunded, holder=HQ)

                self.statement_rows(GRANTS, "grant_receipts", [B], [A], [1], [seq], [300])

                self.assert_row("trib.receipt", holder=holder, refunded=refunded)
