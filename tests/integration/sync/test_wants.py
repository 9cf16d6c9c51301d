"""Stores ask HQ for value and receipts that others hold. The tests also show how HQ treats false claims."""

import pytest

import wire
from wants_case import HELD, SHORT, ANSWERED, UNKNOWN, WantsCase, now_ms
from wire import entries


@pytest.mark.without_refills("its scripted hosts put value into the pool by hand")
class Value(WantsCase):
    """Grants, recalls and returns."""

    def test_a_grant_is_under_way_until_an_entry_covers_it(self):
        card = "60010001"
        lot = self.pool(card, 10000)
        want = self.b.want(card, 3000)
        m = self.b.granted(want)
        self.assertEqual([(s.lot, s.principal, s.bonus) for s in m.grant.slices], [(lot, 3000, 0)])
        self.assertEqual(m.grant.slices[0].terms, self.b.terms[lot])
        facts = m.grant.facts
        self.assertEqual((facts.home_store, facts.principal, facts.account_type, facts.status),
                         ("0101", 10000, "default", 1))
        self.assertEqual({h.store: h.principal for h in facts.holders}, {"HQ": 7000, "0102": 3000})
        self.assertEqual((self.held(card), self.under_way(card)), ({"HQ": (7000, 0)}, 3000))
        self.prove()
        self.b.open("60010002")  # written before the store applied the grant
        self.b.sync()
        self.assertEqual(self.under_way(card), 3000)
        self.b.apply()
        self.b.sale(card, 2500, lot)
        self.b.sync()
        self.assertEqual((self.held(card), self.under_way(card)),
                         ({"HQ": (7000, 0), "0102": (500, 0)}, 0))
        self.assertEqual(self.quarantined(self.b), [])
        self.prove()

    def test_small_grants_keep_the_lots_own_ratio(self):
        card = "60020001"
        self.pool(card, 50000, 10000)
        for _ in range(12):
            self.b.granted(self.b.want(card, 1000))
        self.b.apply()
        self.b.open("60020002")
        self.b.sync()
        self.assertEqual(self.held(card), {"HQ": (40000, 8000), "0102": (10000, 2000)})
        self.prove()

    def test_what_another_store_holds_is_recalled(self):
        card = "60030001"
        self.a.open(card)
        lot = self.a.top_up(card, 5000)
        self.a.sync()
        want = self.b.want(card, 4000)
        m = self.a.next_message("recall", lambda r: r.account == self.a.account(card))
        self.assertEqual((m.recall.amount, m.recall.unit), (4000, 1))
        self.assertGreater(m.recall.until_ms, now_ms())
        self.a.apply()
        self.a.give_back(card, lot, 4000, recall_seq=m.seq)
        self.a.sync()
        self.b.granted(want)
        self.b.apply()
        self.b.sale(card, 4000, lot)
        self.b.sync()
        self.assertEqual(self.held(card), {"0101": (1000, 0)})
        self.prove()

    def test_a_want_waits_for_the_booking_of_what_it_needs(self):
        card = "60040001"
        want = self.b.want(card, 4000)
        self.a.open(card)
        lot = self.a.top_up(card, 5000)
        self.a.give_back(card, lot, 5000)
        self.a.sync()
        self.assertEqual(self.b.granted(want).grant.slices[0].principal, 4000)
        self.b.apply()

    def test_a_want_that_cannot_be_met_learns_who_holds_what(self):
        card = "60050001"
        lot = self.pool(card, 5000)
        self.a.top_up(card, 700)
        self.a.sync()
        want = self.b.want(card, 5700, ttl=1000)
        m = self.a.next_message("recall", lambda r: r.account == self.a.account(card))
        self.a.apply()
        self.a.write(card, recall_refused=entries().RecallRefused(recall_seq=m.seq, why=1))
        self.a.sync()
        verdict = self.b.verdict(want)
        self.assertEqual(verdict.code, SHORT)
        self.assertEqual({h.store: h.principal for h in verdict.facts.holders},
                         {"HQ": 5000, "0101": 700})
        self.assertEqual(verdict.facts.principal, 5700)
        self.assertGreaterEqual(verdict.waited_ms, 1000)
        self.assertEqual(self.b.verdict(self.b.want(card, 9000, ttl=100)).code, SHORT)
        want = self.b.want(card, 9000, ttl=100, takes_less=True)
        self.assertEqual([(s.lot, s.principal) for s in self.b.granted(want).grant.slices],
                         [(lot, 5000)])
        self.prove()

    def test_a_look_up_is_answered_at_once_and_an_unknown_account_at_the_end(self):
        card = "60060001"
        self.a.open(card, has_pin=True, pin_sealed=b"sealed")
        lot = self.a.top_up(card, 100)
        self.a.give_back(card, lot, 100)
        self.a.sync()
        for more in ({}, {"shortfall": 50, "is_pin_open": True}, {"shortfall": 50}):  # no PIN, no value
            verdict = self.b.verdict(self.b.want(card, **more))
            self.assertEqual(verdict.code, ANSWERED)
            self.assertTrue(verdict.facts.has_pin)
            self.assertNotIn(b"sealed", verdict.SerializeToString())
        self.assertEqual(self.b.verdict(self.b.want("60069999", ttl=100)).code, UNKNOWN)
        self.assertEqual(self.b.verdict(self.b.want(card, 50, lot=lot)).code, ANSWERED)
        self.a.granted(self.a.want(card, 50, lot=lot))  # for the refund of its own top-up
        self.prove()

    def test_a_want_of_a_lot_waits_for_the_return_that_it_has_overtaken(self):
        card = "60069001"
        self.a.open(card)
        lot = self.a.top_up(card, 1000)
        self.a.sync()
        self.a.give_back(card, lot, 300)

        want = self.a.want(card, 300, lot=lot, after_seq=self.a.log.end)
        self.a.verdict(self.a.want(card))  # served after the first want, so HQ has read the account for that one
        self.a.sync()

        self.a.granted(want)
        self.assertEqual(self.under_way(card), 300)

    def test_a_grant_that_could_not_be_taken_in_is_the_pools_again(self):
        card = "60070001"
        lot = self.pool(card, 1000)
        m = self.b.granted(self.b.want(card, 600))
        self.b.apply()
        self.b.give_back(card, lot, 600, recall_seq=m.seq, is_refused=True)
        self.b.sync()
        self.assertEqual((self.held(card), self.under_way(card)), ({"HQ": (1000, 0)}, 0))
        self.prove()

    def test_grants_under_way_survive_hq(self):
        card = "60080001"
        lot = self.pool(card, 1000)
        self.b.granted(self.b.want(card, 600))
        self.restart_hq()
        self.assertEqual(self.under_way(card), 600)
        self.b.apply()
        self.b.sale(card, 600, lot)
        self.b.sync()
        self.assertEqual((self.held(card), self.under_way(card)), ({"HQ": (400, 0)}, 0))
        self.prove()

    @pytest.mark.race
    def test_many_wants_at_once_are_served_each_once(self):
        cards = [f"6009{i:04}" for i in range(100)]
        for card in cards:
            self.a.open(card)
            self.a.give_back(card, self.a.top_up(card, 1000), 1000)
        self.a.sync()
        wants = [self.b.want(card, 700) for card in cards for _ in range(2)]
        for card, want in zip(cards, wants[::2]):
            self.assertEqual(self.b.granted(want).grant.account, self.b.account(card))
        wants = {m.grant.want for m in self.b.messages if m.HasField("grant")}
        self.assertEqual(self.chain.sql(
            "SELECT count(*), sum(principal) FROM trib.transit JOIN trib.card USING (account)"
            f" WHERE {self.chain.is_card(*cards)}"), [["100", "70000"]])
        self.prove()
        self.b.apply()


@pytest.mark.slow
@pytest.mark.without_refills("its scripted hosts put value into the pool by hand")
class Lies(WantsCase):
    """Stores and relays that ask for what they may not have."""

    def exceptions(self, kind):
        """The stores of the open exceptions of this kind."""
        return self.chain.sql(f"SELECT store FROM book.exception WHERE kind = '{kind}'"
                              " AND state = 'open'")

    def test_a_want_that_another_store_signed_is_refused_and_reported(self):
        self.b.want("60010001", 100, key=self.a.sign_key)
        self.relay.pump(lambda: self.relay.refusals, "a refusal")
        self.assertEqual(self.relay.refusals, ["signature"])
        self.relay.pump(lambda: self.exceptions("bad_signature"), "an exception")
        self.assertEqual(self.exceptions("bad_signature"), [["0102"]])

    def test_a_want_of_another_time_is_refused(self):
        self.b.want("60010001", 100, clock_ms=now_ms() - 301000)
        self.relay.pump(lambda: self.relay.refusals, "a refusal")
        self.assertEqual(self.relay.refusals, ["stale"])

    def test_a_want_that_comes_again_is_served_once(self):
        card = "60020001"
        self.a.open(card)
        lot = self.a.top_up(card, 1000)
        self.a.give_back(card, lot, 1000)
        self.a.sync()
        want = self.b.want(card, 100)
        self.b.granted(want)
        self.b.last_want -= 1
        self.b.want(card, 100)
        self.b.verdict(self.b.want(card))
        self.assertEqual(len([m for m in self.b.messages if m.HasField("grant") and
                              m.grant.account == self.b.account(card)]), 1)
        self.prove()

    def test_grants_that_never_came_are_not_booked(self):
        """An entry names a position beyond the down log; this must not move later grants."""
        card, other = "60030001", "60030003"
        for number in (other, card):
            self.a.open(number)
            lot = self.a.top_up(number, 1000)
            self.a.give_back(number, lot, 1000)
        self.a.sync()
        self.c.down_seq = len(self.c.messages) + 100
        lie = self.c.sale(card, 500, lot)
        self.c.sync()
        self.assertEqual(self.quarantined(self.c), [lie])
        self.assertEqual(self.held(card), {"HQ": (1000, 0)})
        self.prove()
        self.c.granted(self.c.want(other, 300))
        self.assertEqual(self.under_way(other), 300)
        self.prove()
        self.c.apply()
        self.c.open("60030002")
        self.c.sync()
        self.assertEqual(self.held(other), {"HQ": (700, 0), "0103": (300, 0)})
        self.prove()

    def test_what_was_spent_before_the_grant_was_taken_in_is_quarantined(self):
        card = "60040001"
        self.a.open(card)
        lot = self.a.top_up(card, 1000)
        self.a.give_back(card, lot, 1000)
        self.a.sync()
        self.b.granted(self.b.want(card, 300))
        lie = self.b.sale(card, 300, lot)
        self.b.apply()
        self.b.open("60040002")
        self.b.sync()
        self.assertIn(lie, self.quarantined(self.b))
        self.assertEqual(self.held(card), {"HQ": (700, 0), "0102": (300, 0)})
        self.prove()


class Receipts(WantsCase):
    """Only one node at a time has a receipt, and only there it can be refunded."""

    def sell(self, card, order_no, amount=1000):
        """A cash sale of 0101's; returns its seq."""
        self.a.open(card)
        seq = self.a.write(card, order_no=order_no, sale=entries().Sale(
            list_amount=amount, payable=amount, lines=[entries().SaleLine(
                sku="tea", qty_milli=1000, amount=amount)],
            tenders=[entries().Tender(type="cash", amount=amount)]))
        self.a.sync()
        return seq

    def hand_over(self, store, card, seq, refunded, **more):
        """Answer HQ's newest recall of a receipt; returns the entry's seq."""
        n = len([m for m in store.messages if m.HasField("receipt_recall")])
        m = store.next_message("receipt_recall") if n == 0 else \
            [m for m in store.messages if m.HasField("receipt_recall")][-1]
        store.apply()
        entry = store.write(card, receipt_handed_over=entries().ReceiptHandedOver(
            of_incarnation=1, of_seq=seq, refunded=refunded, recall_seq=m.seq, **more))
        store.sync()
        return entry

    def want(self, store, **name):
        """Ask HQ for a receipt of store 0101."""
        return store.want(receipt=downs_name(**name))

    def holder(self, seq):
        """[[holder, refunded sum]] of the receipt in the books."""
        return self.chain.sql(f"SELECT holder, refunded FROM trib.receipt WHERE store ="
                              f" {self.a.node} AND seq = {seq}")

    def test_a_receipt_goes_to_the_store_that_wants_it_and_on_to_the_next(self):
        card = "60010001"
        seq = self.sell(card, "S-1")
        self.a.cash_back(card, seq, 100)
        self.a.sync()
        want = self.want(self.b, order_no="S-1")
        asked = self.a.next_message("receipt_recall", lambda r: r.receipt.order_no == "S-1")
        self.assertEqual(asked.receipt_recall.receipt.store, "0101")
        self.hand_over(self.a, card, seq, 100)
        g = self.b.next_message("receipt_grant", lambda g: g.want == want).receipt_grant
        self.assertEqual((g.receipt.store, g.receipt.incarnation, g.receipt.seq,
                          g.receipt.order_no, g.refunded), ("0101", 1, seq, "S-1", 100))
        sale = entries().Entry.FromString(g.entry)
        self.assertEqual((sale.sale.payable, sale.seq), (1000, seq))
        self.assertEqual([(line.sku, line.amount) for line in sale.sale.lines], [("", 1000)])
        self.assertEqual(g.facts.account, self.b.account(card))
        self.assertEqual(self.holder(seq), [[str(self.b.node), "100"]])
        self.prove()

        late, _ = self.a.cash_back(card, seq, 100)  # the receipt has left this store
        self.a.sync()
        self.assertIn(late, self.quarantined(self.a))
        self.b.apply()
        self.b.refund_of(self.a, card, seq, 300)
        self.b.sync()
        self.assertEqual(self.quarantined(self.b), [])
        self.assertEqual(self.holder(seq), [[str(self.b.node), "400"]])

        want = self.want(self.c, order_no="S-1")  # the books know where it is
        self.b.next_message("receipt_recall", lambda r: r.receipt.seq == seq)
        self.hand_over(self.b, card, seq, 400, of_node=self.a.node)
        g = self.c.next_message("receipt_grant", lambda g: g.want == want).receipt_grant
        self.assertEqual(g.refunded, 400)
        self.prove()

    def test_value_comes_back_where_it_never_was(self):
        card = "60040001"
        self.a.open(card)
        spent, closed = self.a.top_up(card, 1000), self.a.top_up(card, 500)
        seq = self.a.write(card, [self.a.effect(spent, -900), self.a.effect(closed, -400)],
                           sale=entries().Sale(list_amount=1300, payable=1300, tenders=[
                               entries().Tender(type="stored_value", amount=1300)]))
        self.a.pay_back(card, closed, 100)
        self.a.sync()
        want = self.want(self.b, incarnation=1, seq=seq)
        self.a.next_message("receipt_recall", lambda r: r.receipt.seq == seq)
        self.hand_over(self.a, card, seq, 0)
        g = self.b.next_message("receipt_grant", lambda g: g.want == want).receipt_grant
        self.assertEqual([(x.lot, x.refunds, x.gone, x.given) for x in g.facts.lots],
                         [(closed, 1, 400, 100)])
        self.b.apply()
        self.b.refund_of(self.a, card, seq, 700, spent)
        self.b.sync()
        self.assertEqual(self.quarantined(self.b), [])
        self.assertEqual(self.held(card), {"0101": (100, 0), "0102": (700, 0)})
        self.prove()

    def test_a_receipt_that_is_held_fast_is_reported_with_its_holder(self):
        card = "60020001"
        seq = self.sell(card, "S-2")
        want = self.want(self.b, incarnation=1, seq=seq)
        m = self.a.next_message("receipt_recall", lambda r: r.receipt.seq == seq)
        self.a.apply()
        self.a.write(card, recall_refused=entries().RecallRefused(recall_seq=m.seq, why=1))
        self.a.sync()
        verdict = self.b.verdict(want)
        self.assertEqual((verdict.code, [h.store for h in verdict.facts.holders]),
                         (HELD, ["0101"]))
        want = self.b.want(receipt=downs_name(store="9999", order_no="S-2"))
        self.assertEqual(self.b.verdict(want).code, UNKNOWN)

    def test_a_hand_over_that_hides_a_refund_is_quarantined(self):
        card = "60030001"
        seq = self.sell(card, "S-3")
        self.c.open(card)
        self.c.sync()
        lie = self.c.write(card, receipt_handed_over=entries().ReceiptHandedOver(
            of_incarnation=1, of_seq=seq, of_node=self.a.node, refunded=0, recall_seq=1))
        self.c.sync()  # 0103 never had the receipt
        self.assertEqual(self.quarantined(self.c), [lie])
        self.a.cash_back(card, seq, 600)
        self.a.sync()
        want = self.want(self.b, incarnation=1, seq=seq)
        self.a.next_message("receipt_recall", lambda r: r.receipt.seq == seq)
        lie = self.hand_over(self.a, card, seq, 0)
        self.assertIn(lie, self.quarantined(self.a))
        self.assertEqual(self.b.verdict(want).code, HELD)
        self.assertEqual(self.holder(seq), [["", "600"]])
        self.prove()


def downs_name(store="0101", **more):
    """A receipt's name."""
    return wire.downs().ReceiptName(store=store, **more)
