"""A lying store sends refunds and reversals of refunds. The refunded part of a receipt must never
be below zero or above the receipt's amount, whatever else is in the same batch."""

import pytest

from hostile import HostileCase
from wire import entries

CARD = "60010001"


def body_of(sale, amount):
    """The body of a cash refund of the sale that no entry has."""
    return entries().Refund(of_incarnation=1, of_seq=sale, amount=amount, rest=0,
                            paid_out=[entries().Tender(type="cash", amount=amount)])


@pytest.mark.slow
class HostileRefunds(HostileCase):
    """Each test takes over one or two of the stores."""

    n_stores = 10

    def receipts(self, store):
        """{seq: (amount, refunded)}"""
        rows = self.chain.sql("SELECT seq, amount, refunded FROM trib.receipt"
                              f" WHERE store = {store.node}")
        return {int(seq): (int(amount), int(refunded)) for seq, amount, refunded in rows}

    def open_store(self, code):
        """Take over a store, and book a top-up of 10000 and a cash sale of 500 there. Returns
        (store, lot, sale)."""
        store = self.take(code)
        store.open(CARD)
        lot = store.top_up(CARD, 10000)
        sale = store.sale(CARD, 500)
        store.book(1)
        return store, lot, sale

    def test_refunds_and_their_undoing_are_booked_once(self):
        store, lot, sale = self.open_store("0101")
        paid, body = store.pay_back(CARD, lot, 10000, order_no="T1", cancels=2)
        store.undo(CARD, paid, body, [entries().SliceEffect(lot=lot, unit=1, principal=10000, terms=store.terms[lot])],
                   order_no="R1", cancels=4)
        store.pay_back(CARD, lot, 10000)
        back, body = store.cash_back(CARD, sale, 300)
        store.book(4)
        self.assertEqual(self.receipts(store), {2: (10000, 10000), 3: (500, 300)})
        store.undo(CARD, back, body)
        store.cash_back(CARD, sale, 500)
        store.book(8)
        self.assertEqual(self.quarantined(store), [])
        self.assertEqual(self.receipts(store), {2: (10000, 10000), 3: (500, 500)})
        self.assertEqual(self.chain.sql(
            "SELECT seq, kind, order_no, amount, cancels FROM book.journal_entry"
            " WHERE store = '0101' AND cancels IS NOT NULL ORDER BY seq"),
            [["4", "refund_top_up", "T1", "10000", "top_up"],
             ["5", "reversal", "R1", "10000", "refund"]])
        self.assertEqual(self.chain.sql(
            "SELECT kind, count, amount FROM book.store_day WHERE store = '0101'"
            " AND unit = 'money' AND kind LIKE 're%' ORDER BY kind"),
            [["refund", "2", "800"], ["refund_top_up", "2", "20000"],
             ["reversal_refund", "1", "300"], ["reversal_refund_top_up", "1", "10000"]])
        self.prove()

    def test_undone_twice(self):
        store, _, sale = self.open_store("0102")
        back, body = store.cash_back(CARD, sale, 300)
        store.undo(CARD, back, body)
        again = store.undo(CARD, back, body)
        store.book(4)
        self.assertEqual(self.quarantined(store), [again])
        self.assertEqual(self.receipts(store), {sale: (500, 0)})
        self.prove()

    def test_undoing_that_a_refund_hides_in_the_same_batch(self):
        """HQ refuses the first reversal when it comes alone, so it must also refuse it in a batch
        with a refund that would hide it."""
        store, _, sale = self.open_store("0103")
        undone = store.undo(CARD, sale + 1, body_of(sale, 300))  # claims to undo itself
        store.book(4)
        self.assertEqual(self.quarantined(store), [undone])
        other = self.take("0104")
        other.open(CARD)
        sale = other.sale(CARD, 500)
        other.cash_back(CARD, sale, 100)
        other.book(1)
        undone = other.undo(CARD, 3, body_of(sale, 300))
        hiding, _ = other.cash_back(CARD, sale, 300)
        other.book(4)
        self.assertEqual(self.quarantined(other), [undone, hiding])
        self.assertEqual(self.receipts(other), {sale: (500, 100)})
        self.prove()

    def test_refunds_beyond_the_receipt_that_an_undoing_hides(self):
        store, _, sale = self.open_store("0105")
        store.cash_back(CARD, sale, 400)
        too_much, body = store.cash_back(CARD, sale, 400)
        hiding = store.undo(CARD, too_much, body)
        store.book(4)
        self.assertEqual(self.quarantined(store), [too_much, hiding])
        self.assertEqual(self.receipts(store), {sale: (500, 400)})
        self.prove()

    def test_no_points_or_discounts_come_of_what_never_was(self):
        store, e = self.take("0109"), entries()
        nothing = e.Returned(qty_milli=[0], amounts=[0])
        points = [e.SliceEffect(lot=-999912, unit=2, principal=1000)]
        lies = []
        for card in "1234":
            store.open(card)
            empty = {"of_incarnation": 1, "of_seq": store.sale(card, 500), "amount": 0, "rest": 500,
                     "returned": nothing}
            real = store.write(card, refund=e.Refund(**empty))
            if card == "1":
                lies.append(store.undo(card, real, e.Refund(**empty, discounts=[
                    e.DiscountBack(rule="r", amount=10**12, by_hq=10**12)])))
            elif card == "2":
                lies.append(store.undo(card, real, e.PointsRedeemed(points=1000, item="x"), points))
            elif card == "3":
                lies.append(store.write(card, points, refund=e.Refund(**empty, points_returned=1000)))
            else:
                store.undo(card, real, e.Refund(**empty))
                lies.append(store.undo(card, real, e.Refund(**empty)))
        store.book(1)
        self.assertEqual(self.chain.sql("SELECT seq, reason FROM trib.quarantine"
                                        f" WHERE store = {store.node} ORDER BY seq"),
                         [[str(seq), "refused"] for seq in lies])
        self.prove()

    def test_no_refund_is_taken_from_a_store_that_did_not_receive_the_payment(self):
        store, e, lies = self.take("0110"), entries(), []
        for card, tender, receiver in (("11", "wechat", store.node - 1), ("12", "wechat", 99999),
                                       ("13", "cash", store.node - 1)):
            paid_out = e.Tender(type=tender, amount=500, received_by=receiver)
            store.open(card)
            lies.append(store.write(card, refund=e.Refund(of_incarnation=1, of_seq=store.sale(card, 500), amount=500,
                                                          rest=0, paid_out=[paid_out])))
            store.open(card + "0")
            lot = store.top_up(card + "0", 500)
            taken = e.SliceEffect(lot=lot, unit=1, principal=-500, terms=store.terms[lot])
            lies.append(store.write(card + "0", [taken],
                                    refund_top_up=e.RefundTopUp(of_incarnation=1, of_seq=lot & 0xffffffff, amount=500,
                                                                rest=0, paid_out=paid_out, cause="REFUND_BY_CUSTOMER")))

        store.book(1)

        self.assertEqual(self.quarantined(store), lies)
        self.prove()

    def test_top_up_refunded_as_a_sale(self):
        store, lot, _ = self.open_store("0106")
        lie, _ = store.cash_back(CARD, lot & 0xffffffff, 100)
        store.book(4)
        self.assertEqual(self.quarantined(store), [lie])
        self.assertEqual(self.receipts(store), {})
        self.prove()

    def test_top_up_paid_back_beyond_what_was_paid(self):
        """A refund of a cash sale would fill the lot again, so that it could be paid back twice."""
        store, lot, _ = self.open_store("0107")
        sale = store.sale(CARD, 9000)
        store.pay_back(CARD, lot, 10000)
        lies = [store.refund(CARD, sale, 9000, lot), store.pay_back(CARD, lot, 9000)[0]]
        store.book(4)
        self.assertEqual(self.quarantined(store), lies)
        self.assertEqual(self.receipts(store), {2: (10000, 10000)})
        self.prove()

    def test_top_up_paid_back_that_was_spent(self):
        store, lot, _ = self.open_store("0108")
        store.sale(CARD, 4000, lot)
        lie, _ = store.pay_back(CARD, lot, 10000)
        store.book(4)
        self.assertEqual(self.quarantined(store), [lie])
        self.assertEqual(self.receipts(store), {})
        self.prove()
