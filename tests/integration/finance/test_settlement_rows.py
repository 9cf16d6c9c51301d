"""Each guard and rounding of schema/finance/settlement.sql has a case on both of its sides. The tests make up entries
and postings of a lot that A has issued, and settle March 2027. test_settlement.py has real stores."""

import pytest

from rows_case import A, ACCOUNT, B, C, CHAIN_LOSS, HQ, OTHER_ACCOUNT, PRINCIPAL, PROMOTION_COST, RowsCase

LOT = A << 42 | 1 << 32 | 900
MARCH = ("2027-03-01", "2027-04-01")
EDGES = (("2027-02-28", False), ("2027-03-01", True), ("2027-03-31", True), ("2027-04-01", False))  # is it in March?


@pytest.mark.slow
class Shares(RowsCase):
    def spend(self, store, bonus, day="2027-02-01", hq=0, issuer=0, lot=LOT, body="sale", **fields):
        """HQ and the issuer bear so many percent of the lot's bonus."""
        terms = {"bonus": 10000, "hq_bears": hq * 10000, "issuer_bears": issuer * 10000}
        return self.add_entry(store, day, effects=[{"lot": lot, "unit": 1, "bonus": -bonus, "terms": terms}],
                              **{body: {}}, **fields)

    def refund_top_up(self, charge, store=A, day="2027-03-15", tender="cash", **body):
        """It pays 500 out. It also takes points, and adds to another lot; neither is a part of the charge."""
        effects = [{"lot": LOT, "unit": 1, "principal": -500 - charge}, {"lot": -1, "unit": 2, "principal": -7},
                   {"lot": LOT + 1, "unit": 1, "principal": 9}]
        self.insert("trib.day_total", store=store, business_day=day, kind=5, tender=1, unit=1, count=1, amount=500)
        return self.add_entry(store, day, effects=effects, refund_top_up=dict(
            of_node=A, of_incarnation=1, of_seq=900, amount=500, paid_out={"type": tender}) | body)

    def post_on(self, day, store, seq):
        self.insert("trib.posting_run", store=store, incarnation=1, first_seq=seq, last_seq=seq, posting_day=day,
                    is_carried=True)

    def borne(self, lot=LOT):
        return {party: fen for party, fen in self.call_rows("trib.bonus_borne", ACCOUNT, lot, MARCH[1]) if fen}

    def debts(self):
        """[(debtor, creditor, principal, bonus)]"""
        return sorted(row[1:] for row in self.call_rows("trib.debts", *MARCH))

    def statement(self, *party):
        """The seqs of the entries that a statement is made from."""
        return [seq for seq, in self.rows("SELECT seq FROM trib.statement_entries({}, {}, 0, 0, 0)"
                                          " WHERE bytes IS NOT NULL ORDER BY seq", MARCH[0], list(party))]

    def test_the_seller_bears_what_rounding_leaves(self):
        for bonus, borne in ((1, {B: 1}), (99, {HQ: 32, A: 19, B: 48}), (100, {HQ: 33, A: 20, B: 47})):
            with self.case(bonus):
                self.spend(B, bonus, hq=33, issuer=20)

                self.assertEqual(self.borne(), borne)

    def test_b121_only_booked_purchases_from_the_lot_until_the_month_s_end_count(self):
        self.spend(A, -10000, body="top_up")
        self.spend(B, 1, "2027-03-31")
        self.spend(B, 2, body="top_up")  # a package from the balance
        self.spend(B, 4, "2027-04-01")
        self.post_on("2027-04-01", B, self.spend(B, 8))
        self.quarantine(B, self.spend(B, 16))
        self.spend(B, 32, lot=LOT + 1)
        self.refund_top_up(100)

        self.assertEqual(self.debts(), [(A, B, 0, 3)])

    def test_the_purchases_of_a_merged_account_and_of_the_lot_s_giver_count(self):
        self.spend(B, 100, account=OTHER_ACCOUNT)
        for lot, borne in ((LOT, {B: 100}), (LOT + 1, {})):
            with self.case(lot):
                self.insert("trib.transfer", no=1, giver=OTHER_ACCOUNT, receiver=ACCOUNT, day=MARCH[0], item="",
                            quantity=1, amount=1, lot=lot)
                self.assertEqual(self.borne(), borne)

        self.rows("UPDATE trib.account SET merged_into = {} WHERE account = {}", ACCOUNT, OTHER_ACCOUNT)
        self.assertEqual(self.borne(), {B: 100})

    def test_a_refund_relieves_the_bearers_unless_the_lot_was_closed(self):
        self.spend(B, 100)
        for back, borne in (({}, {B: 90}), ({"expired_bonus": 5}, {B: 85}), ({"of_closed": 1}, {B: 100}),
                            ({"lot": LOT + 1}, {B: 100}), ({"lot": LOT | 1 << 62}, {B: 90}),  # its credit lot
                            ({"by_hq": 3, "by_issuer": 2}, {HQ: -3, A: -2, B: 95})):
            with self.case(back):
                self.add_entry(B, refund={"back": [{"lot": LOT, "bonus": 10} | back]})

                self.assertEqual(self.borne(), borne)

    def test_the_store_that_loses_the_revenue_is_relieved_until_the_refund_is_reversed(self):
        back = [{"lot": LOT, "bonus": 10, "by_hq": 3, "by_issuer": 2}]
        for store, body, relieved in ((C, {"refund": {"back": back, "of_node": B}}, C),
                                      (C, {"refund": {"back": back, "of_node": B, "is_service": True}}, B),
                                      (C, {"refund": {"back": back, "is_service": True}}, C),
                                      (C, {"refund_top_up": {"slices_back": back, "of_node": B}}, C),
                                      (HQ, {"refund_top_up": {"slices_back": back, "of_node": B}}, B)):
            with self.case(store, body):
                self.add_entry(store, **body)
                self.assertEqual(self.borne(), {HQ: -3, A: -2, relieved: -5})

                self.add_entry(store, reversal=body)
                self.assertEqual(self.borne(), {})

    def test_the_refund_that_has_issued_a_receiver_s_lot_relieves_nobody(self):
        lot = A << 42 | 7
        for store, no, borne in ((HQ, 7, {}), (HQ, 8, {HQ: -10}), (B, 7, {B: -10})):
            with self.case(store, no):
                self.add_entry(store, decision={"no": no}, refund={"back": [{"lot": lot, "bonus": 10}]})

                self.assertEqual(self.borne(lot), borne)

    def test_the_shares_add_up_to_the_charge_or_to_what_was_borne(self):
        self.spend(B, 200, hq=50)
        self.spend(C, 100)
        for charge, shares in ((-1, {}), (0, {}), (1, {C: 1}), (2, {B: 1, C: 1}), (299, {HQ: 99, B: 100, C: 100}),
                               (300, {HQ: 100, B: 100, C: 100}), (301, {HQ: 100, B: 100, C: 100})):
            with self.case(charge):
                self.refund_top_up(charge)

                self.assertEqual(self.debts(), [(A, party, 0, fen) for party, fen in shares.items()])

    def test_a_charge_is_shared_only_if_others_have_borne_bonus(self):
        seq = self.refund_top_up(100)
        for store, back, debts in ((B, 9, [(A, B, 1)]), (B, 10, []), (B, 11, []), (A, 9, [])):
            with self.case(store, back):
                self.spend(store, 10)
                self.add_entry(store, refund={"back": [{"lot": LOT, "bonus": back}]})

                self.assertEqual(self.call_rows("trib.charge_debts", A, 1, seq, None), debts)

    def test_what_returns_to_the_balance_is_no_charge(self):
        self.spend(B, 100)

        self.refund_top_up(70, to_balance=30)

        self.assertEqual(self.debts(), [(A, B, 0, 40)])

    def test_the_party_that_keeps_the_charge_owes_its_shares(self):
        self.spend(B, 100)
        self.spend(B, 50, lot=A << 42 | 900)  # an issued lot, which any store may refund
        for store, tender, body, payer, fen in ((HQ, "stored_value", {}, A, 100), (HQ, "cash", {}, HQ, 100),
                                                (A, "cash", {"of_node": C}, A, 100),
                                                (C, "cash", {"of_incarnation": 0}, C, 50)):
            with self.case(store, tender, body):
                self.refund_top_up(100, store, tender=tender, **body)

                self.assertEqual(self.debts(), [(payer, B, 0, fen)])

    def test_a_booked_charge_counts_in_the_month_in_which_it_posts(self):
        self.spend(B, 100)
        for day, counts in EDGES:
            for business_day in (day, "2027-02-15", "2027-03-15"):
                with self.case(day, business_day):
                    seq = self.refund_top_up(100, day=business_day)
                    if day != business_day:
                        self.post_on(day, A, seq)
                    self.assertEqual(self.debts(), [(A, B, 0, 100)] * counts)

                    self.quarantine(A, seq)
                    self.assertEqual(self.debts(), [])

    def test_a_reversal_takes_back_the_shares_of_an_earlier_month(self):
        self.spend(B, 100)
        seq = self.refund_top_up(100, day="2027-02-28")
        self.spend(C, 100, MARCH[0])

        self.add_entry(A, MARCH[0], reversal={"of_incarnation": 1, "of_seq": seq, "refund_top_up": {}})
        self.insert("trib.day_total", store=A, business_day=MARCH[0], kind=8, tender=1, unit=1, count=1, amount=500)

        self.assertEqual(self.debts(), [(A, B, 0, -100)])

    def test_debts_and_statements_have_the_days_of_their_month(self):
        for day, counts in EDGES:
            with self.case(day):
                self.spend(B, 0, day)
                self.post(B, day, PRINCIPAL, A, debit=1)

                self.assertEqual(self.debts(), [(A, B, 1, 0)] * counts)
                self.assertEqual(self.statement(A), [1] * counts)

    def test_a_statement_has_the_booked_entries_between_its_party_and_others(self):
        self.spend(B, 0, MARCH[0])
        self.quarantine(B, self.spend(B, 0, MARCH[0]))
        self.post_on(MARCH[1], B, self.spend(B, 0, MARCH[0]))
        self.post_on(MARCH[0], B, self.spend(B, 0))
        self.post(B, MARCH[0], CHAIN_LOSS, A, debit=1)

        self.assertEqual([self.statement(*party) for party in ([HQ], [B], [A], [HQ, B])], [[1, 4], [1, 4], [], []])

    def test_only_money_that_is_posted_to_another_party_is_a_debt(self):
        for account, party, credit, unit, debts in (
                (PRINCIPAL, A, 9, 1, [(A, B, 1, 0)]), (PRINCIPAL, A, 10, 1, []), (PRINCIPAL, A, 11, 1, [(A, B, -1, 0)]),
                (PROMOTION_COST, A, 9, 1, [(A, B, 0, 1)]), (PROMOTION_COST, A, 11, 1, [(A, B, 0, -1)]),
                (CHAIN_LOSS, B, 9, 1, [(HQ, B, 1, 0)]), (PRINCIPAL, B, 9, 1, []), (PRINCIPAL, A, 9, 2, [])):
            with self.case(account, party, credit, unit):
                self.post(B, MARCH[0], account, party, debit=10, credit=credit, unit=unit)

                self.assertEqual(self.debts(), debts)

    def test_a_statement_continues_after_its_position(self):
        self.post(B, MARCH[0], PRINCIPAL, A, debit=1)
        self.spend(B, 0, MARCH[0])
        self.rows("UPDATE trib.journal SET last_seq = 2, bytes = bytes || bytes")

        rest = self.rows("SELECT seq FROM trib.statement_entries({}, {}, {}, 1, 1)", MARCH[0], [A], B)

        self.assertEqual(rest, [(2,)])

    def test_bonus_that_two_stores_owe_each_other_is_netted(self):
        self.post(B, MARCH[0], PRINCIPAL, A, debit=100)
        self.post(B, MARCH[0], PROMOTION_COST, A, debit=20)
        self.post(A, MARCH[0], PROMOTION_COST, B, debit=3)

        netted = self.rows("SELECT debtor, creditor, amount, bonus FROM trib.netted_debts({}, false)", MARCH[0])
        pooled = self.rows("SELECT party, amount, bonus FROM trib.pooled_debts({}, false)", MARCH[0])

        self.assertEqual(netted, [("A", "B", 117, 17)])
        self.assertCountEqual(pooled, [("A", 117, 17), ("B", -117, -17)])

    def test_a_month_has_its_debts_once_after_each_step_of_its_close(self):
        self.post(B, MARCH[0], PRINCIPAL, A, debit=100)
        self.insert("trib.period", month=MARCH[0], closed_at=self.now, proposed_by="li", approved_by="wu", reason="")
        for step, state in (("", "closing"), ("SELECT trib.sum_period(month) FROM trib.period", "closing"),
                            ("SELECT trib.seal_period(month, trib.period_hash(month)) FROM trib.period", "closed")):
            self.rows(step)

            self.assertEqual(self.call("trib.period_state", MARCH[0]), state)
            for source in (f"trib.settlement_in('{MARCH[0]}')", "book.settlement"):
                self.assert_row(source, principal=100)

    def test_each_closed_month_has_only_its_own_debts(self):
        debts = {"2027-02-01": 100, "2027-03-01": 20}
        for month, fen in debts.items():
            self.post(B, month, PRINCIPAL, A, debit=fen)
            self.close_month(month)

        for month, fen in debts.items():
            self.assert_row(f"trib.settlement_in('{month}')", principal=fen)

    def test_debts_within_a_legal_entity_do_not_count_for_the_entity(self):
        self.rows("UPDATE trib.store SET entity = 'A' WHERE store = {}", B)
        self.post(B, MARCH[0], PRINCIPAL, A, debit=100)
        self.post(C, MARCH[0], PRINCIPAL, A, debit=20)

        pooled = self.rows("SELECT party, owes, is_owed FROM trib.pooled_debts({}, true)", MARCH[0])

        self.assertCountEqual(pooled, [("A", 20, 0), ("C", 0, 20)])
