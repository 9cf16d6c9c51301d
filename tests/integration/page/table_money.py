"""The model's money: what each order does to a member's lots and points, and to the figures of each party."""

import collections

from table_model import CREDIT_BIT, HQ, Lot, expect

Refund = collections.namedtuple("Refund", "store order_no amount figures lots days_kept")


class Books:
    """`figures` is {(party, name): fen}, with the names cash, revenue, liability and cost. Cash is any tender."""

    def __init__(self):
        self.figures = collections.Counter()

    def change(self, lot, principal, bonus=0):
        lot.principal += principal
        lot.bonus += bonus
        self.figures[lot.issuer, "liability"] += principal

    def top_up(self, m, lot):
        m.lots[lot.id] = lot
        self.change(lot, lot.paid, lot.issued_bonus)
        self.figures[lot.issuer, "cash"] += lot.paid
        return lot

    def close_lot(self, m, lot, is_by_merchant, payer):
        """Move what the lot's refund gives into its credit lot, and return that amount. What the member is charged for
        used bonus goes to its bearer, and `payer` has any other difference."""
        due = lot.due(is_by_merchant)
        charge = lot.principal - due
        borne = min(max(charge, 0), lot.issued_bonus - lot.bonus)
        self.figures[lot.bearer, "cost"] -= borne
        self.figures[payer, "cost"] -= charge - borne

        if not lot.is_closed:
            lot.is_closed, lot.used = True, lot.paid + lot.issued_bonus - lot.value
        lot.is_by_merchant |= is_by_merchant
        lot.given += due
        self.change(lot, -lot.principal, -lot.bonus)
        self.change(m.credit_lot(lot), due)
        return due

    def pay_out(self, m, lot, is_by_merchant, payer):
        """Refund a top-up or a package, with its credit lot. Returns what the member gets."""
        self.close_lot(m, lot, is_by_merchant, payer)
        amount = m.credit_lot(lot).value
        self.change(m.credit_lot(lot), -amount)
        self.figures[payer, "cash"] -= amount
        return amount

    def sell(self, m, sale):
        for lot, principal, bonus in sale.taken:
            expect("the lot has what the sale takes", principal <= lot.principal and bonus <= lot.bonus, True)
            self.change(lot, -principal, -bonus)
            self.figures[lot.bearer, "cost"] += bonus
        self.figures[sale.store, "cash"] += sale.paid - stored_part(sale)
        self.figures[sale.store, "revenue"] += sale.paid + sale.discount
        self.figures[sale.store, "cost"] += sale.discount
        m.points += sale.paid // 100
        m.coupons -= sale.has_coupon
        m.sales.append(sale)
        if sale.taken:
            m.keep_refunds()
        return sale

    def refund(self, m, sale, amount, store, day, order_no=None, new_lot=None):
        """Other tenders get their money back first: paid out, or as store credit with the number `new_lot`. A sale with
        a discount comes back only as a whole. Returns the other tenders' part."""
        figures, lots = self.figures.copy(), {lot: (lot.principal, lot.bonus) for lot in m.lots.values()}
        others = sale.paid - stored_part(sale)
        to_others = min(max(others - sale.refunded, 0), amount)
        if new_lot and to_others:
            m.lots[new_lot] = Lot(new_lot, store, to_others)
            self.change(m.lots[new_lot], to_others)
        else:
            self.figures[store if sale.tender == "cash" or store == HQ else sale.store, "cash"] -= to_others
        self._put_back(m, sale, sale.refunded - others, sale.refunded + amount - others)

        loser = store if sale.kind == "goods" else sale.store  # only goods come back
        self.figures[loser, "revenue"] -= amount + sale.discount
        self.figures[loser, "cost"] -= sale.discount

        figures.subtract(self.figures)
        lots = {lot: (lot.principal - lots.get(lot, (0, 0))[0], lot.bonus - lots.get(lot, (0, 0))[1])
                for lot in m.lots.values()}
        sale.last_refund = Refund(store, order_no, amount, figures, {lot: x for lot, x in lots.items() if any(x)},
                                  sale.period and sale.period.days_kept)
        m.queue()
        if sale.period and 0 < sale.period.due(day) <= amount:  # less is a gesture
            sale.period.days_kept, sale.period.ended_on = sale.period.days_begun(day), day
        self._count_refunded(m, sale, amount)
        m.coupons += sale.has_coupon
        return to_others

    def undo_refund(self, m, sale):
        refund, sale.last_refund = sale.last_refund, None
        self.figures.update(refund.figures)
        for lot, (principal, bonus) in refund.lots.items():
            lot.principal -= principal
            lot.bonus -= bonus
        if sale.period:
            sale.period.days_kept = refund.days_kept
        self._count_refunded(m, sale, -refund.amount)
        m.coupons -= sale.has_coupon

    @staticmethod
    def _count_refunded(m, sale, amount):
        m.points -= sale.rest // 100 - (sale.rest - amount) // 100
        sale.refunded += amount

    def _put_back(self, m, sale, before, after):
        """The refunded stored value rises from `before` to `after`. The lot that paid last is refilled first."""
        for lot, principal, bonus in reversed(sale.taken):
            whole = principal + bonus
            low, high = (min(max(x, 0), whole) for x in (before, after))
            before, after = before - whole, after - whole
            if lot.is_closed:
                lot.used -= high - low
                due = min(lot.due(lot.is_by_merchant), high - low)
                lot.given += due
                bonus_back = high - low - due
                self.change(m.credit_lot(lot), due)
            else:
                bonus_back = high * bonus // whole - low * bonus // whole
                self.change(lot, high - low - bonus_back, bonus_back)
            self.figures[lot.bearer, "cost"] -= bonus_back


def stored_part(sale):
    return sum(principal + bonus for _, principal, bonus in sale.taken)


def refundable_lots(m):
    """Those that have value, themselves or in their credit lot."""
    return [lot for lot in list(m.lots.values()) if not lot.id & CREDIT_BIT and lot.value + m.credit_lot(lot).value]
