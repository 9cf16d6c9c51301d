"""The model's money: what each order does to a member's lots and points, and to the figures of each party."""

import collections
import fractions
import itertools

from table_model import CREDIT_BIT, HQ, Charge, Lot, expect

Refund = collections.namedtuple("Refund", "store order_no amount figures lots days_kept")


class Books:
    """`figures` is {(party, name): fen}, with the names cash, revenue, liability and cost. Cash is any tender."""

    def __init__(self, clock):
        self.clock = clock
        self.figures = collections.Counter()
        self.serials = itertools.count(1)  # number a receiver's lots, until the product's numbers are known
        self.received = None  # during a closing, {a buyer's lot: (value, its principal, money)} refunded so far

    def change(self, lot, principal, bonus=0):
        lot.principal += principal
        lot.bonus += bonus
        self.figures[lot.issuer, "liability"] += principal

    def top_up(self, m, lot):
        m.lots[lot.id], lot.buyer = lot, m.account
        self._take(m, lot)
        self.change(lot, lot.paid, lot.issued_bonus)
        self.figures[lot.issuer, "cash"] += lot.paid - stored_part(lot)
        return lot

    def _close_lot(self, m, lot, is_by_merchant, payer):
        """Move what the lot's refund gives into its credit lot, and return that amount. What the member is charged for
        used bonus goes to its bearer, and `payer` has any other difference."""
        due = lot.due(is_by_merchant)
        charge = Charge(payer, self.clock.today.month, lot.principal - due, lot.issued_bonus - lot.bonus)
        lot.charge = lot.charge or charge
        self.figures[lot.bearer, "cost"] -= charge.borne
        self.figures[payer, "cost"] -= charge.amount - charge.borne

        if not lot.is_closed:
            lot.is_closed, lot.used = True, lot.paid + lot.issued_bonus - lot.value
        lot.is_by_merchant |= is_by_merchant
        lot.given += due
        self.change(lot, -lot.principal, -lot.bonus)
        self.change(m.credit_lot(lot), due)
        return due

    def _share_again(self, lot, bonus):
        """A refund's charge is shared by the bonus that is used at the end of its month."""
        if (charge := lot.charge) and charge.month == self.clock.today.month:
            before = charge.borne
            charge.bonus_used += bonus
            self.figures[lot.bearer, "cost"] -= charge.borne - before
            self.figures[charge.payer, "cost"] += charge.borne - before

    def _return_to_balance(self, m, lot, amount, had, is_by_merchant):
        """Of `amount` in the lot's credit lot, the tender keeps what it has paid and not `had` back. The rest returns
        to the lots that paid."""
        back = max(amount - max(lot.paid - stored_part(lot) - had, 0), 0) if lot.taken else 0
        self.change(m.credit_lot(lot), -back)
        self._put_back(m, lot, lot.to_balance, lot.to_balance + back, is_by_merchant)
        lot.to_balance += back

    def cancel_onto_card(self, m, lot, is_by_merchant):
        had = lot.given - lot.to_balance
        self._return_to_balance(m, lot, self._close_lot(m, lot, is_by_merchant, lot.issuer), had, is_by_merchant)

    def pay_out(self, m, lot, is_by_merchant, payer):
        """Refund a top-up or a package, with its credit lot. Returns the money that the member gets. HQ has no
        receipt, so it counts what was spent of the credit lot as the tender's."""
        credit = m.credit_lot(lot)
        had = lot.given - lot.to_balance - credit.value if payer == HQ else lot.paid_out
        self._close_lot(m, lot, is_by_merchant, payer)
        self._return_to_balance(m, lot, credit.value, had, is_by_merchant)
        amount = credit.value
        self.change(credit, -amount)
        self.figures[payer, "cash"] -= amount
        lot.paid_out += amount
        return amount

    def _take(self, m, purchase):
        for lot, principal, bonus in purchase.taken:
            expect("the lot has what the order takes", principal <= lot.principal and bonus <= lot.bonus, True)
            self.change(lot, -principal, -bonus)
            lot.used += principal + bonus
            self._share_again(lot, bonus)
            self.figures[lot.bearer, "cost"] += bonus
            m.keep_refunds()

    def sell(self, m, sale):
        self._take(m, sale)
        self.figures[sale.store, "cash"] += sale.paid - stored_part(sale)
        self.figures[sale.store, "revenue"] += sale.paid + sale.discount
        self.figures[sale.store, "cost"] += sale.discount
        m.points += sale.paid // 100
        m.coupons -= sale.has_coupon
        m.sales.append(sale)
        sale.buyer = m.account
        return sale

    def refund(self, m, sale, amount, store, day, order_no=None, new_lot=None, is_by_merchant=False):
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
        before = sale.refunded - others
        self._put_back(m, sale, before, before + amount, is_by_merchant, new_lot and m.lots.get(new_lot))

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
        if sale.buyer in m.kin:
            m.points -= sale.rest // 100 - (sale.rest - amount) // 100
        else:
            m.refunded_for_givers += amount
        sale.refunded += amount

    def _put_back(self, m, purchase, before, after, is_by_merchant, store_credit=None):
        """The refunded stored value of a sale or a package rises from `before` to `after`. A use of a package that
        another member has by now follows its lot."""
        if purchase.buyer not in m.kin:
            slices = list(slices_back(purchase, before, after))
            return self._give_to_receiver(m, purchase, slices, is_by_merchant, store_credit)
        for lot, value, bonus in slices_back(purchase, before, after):
            lot.used -= value
            if lot.is_closed and lot.id in m.lots:
                due = min(lot.due(lot.is_by_merchant), value)
                lot.given, lot.has_late_refund = lot.given + due, True
                bonus = value - due
                self.change(m.credit_lot(lot), due)
            else:
                self.change(lot, value - bonus, bonus)
                self._share_again(lot, -bonus)
            self.figures[lot.bearer, "cost"] -= bonus

    def _give_to_receiver(self, m, purchase, slices, is_by_merchant, new):
        """The seller issues one lot. Its principal is at most the money that the buyer could get for that value."""
        if not slices:
            return
        new = new or Lot(next(self.serials), purchase.txn.split("-")[0], 0)
        m.lots[new.id], new.is_for_receiver = new, True
        may_be_bonus = any(lot.credit_of and lot.credit_of.taken and lot.credit_of.has_late_refund
                           for lot, _, _ in purchase.taken)
        for lot, value, bonus in slices:
            paying = [x for x, _, _ in purchase.taken if x in (lot, lot.credit_of)]
            sums = {} if self.received is None or lot.credit_of else self.received
            total, most, had = sums.get(lot, (0, 0, 0))
            total, most = total + value, most + value - bonus
            money = 0 if lot.credit_of and may_be_bonus else min(money_for(x, total, is_by_merchant) for x in paying)
            principal = min(most, money) - had
            sums[lot] = total, most, had + principal
            new.paid, new.issued_bonus = new.paid + principal, new.issued_bonus + value - principal
            self.change(new, principal, value - principal)
            self.figures[new.issuer, "cost"] -= value - principal


def slices_back(purchase, before, after):
    """(lot, value, the bonus in that value). The lot that paid last is refilled first."""
    for lot, principal, bonus in reversed(purchase.taken):
        whole = principal + bonus
        low, high = (min(max(x, 0), whole) for x in (before, after))
        before, after = before - whole, after - whole
        if high > low:
            yield lot, high - low, high * bonus // whole - low * bonus // whole


def stored_part(purchase):
    return sum(principal + bonus for _, principal, bonus in purchase.taken)


def money_in(lot):
    """The least money that somebody has paid for one fen of the lot."""
    own = 1 if lot.credit_of else fractions.Fraction(lot.paid, lot.paid + lot.issued_bonus)
    return own * min((money_in(x) for x, _, _ in (lot.credit_of or lot).taken), default=1)


def money_for(lot, value, is_by_merchant):
    """What the lot's owner would get for `value` that returns to it, after spending all its rest."""
    if lot.credit_of:
        return value
    if lot.is_by_merchant if lot.is_closed else is_by_merchant:
        return value * lot.paid // (lot.paid + lot.issued_bonus)
    used = lot.used if lot.is_closed else lot.paid + lot.issued_bonus
    return max(lot.paid - (used - value) - lot.given, 0)


def check_payouts(books, members):
    """The chain keeps at least the money that has paid for what was not refunded. So it never pays out more than was
    paid in, and no bonus becomes money unnoticed behind other sales. Each lot's refund may round up by a fen."""
    kept, earned = sum(fen for (_, name), fen in books.figures.items() if name == "cash"), 0
    for sale in [sale for m in members for sale in m.sales]:
        stored = stored_part(sale)
        earned += max(sale.rest - stored, 0)
        earned += sum(value * money_in(lot) for lot, value, _ in slices_back(sale, stored - sale.rest, stored))
    least = max(int(earned) - sum(lot.is_closed for m in members for lot in m.lots.values()), 0)
    expect(f"the chain keeps {kept}, and so at least {least}", kept >= least, True)


def next_to_pay_out(lots):
    """Packages from the balance come first, by their numbers, but each after those that its credit lot has paid for."""
    def first_of(some):
        lot = min(some, key=lambda x: (not x.taken, x.id))
        paid = [x for x in lots if any(lot in (y, y.credit_of) for y, _, _ in x.taken)]
        return first_of(paid) if paid else lot
    return first_of(lots)


def refundable_lots(m):
    """Those that have value, themselves or in their credit lot."""
    return [lot for lot in list(m.lots.values()) if not lot.id & CREDIT_BIT and lot.value + m.credit_lot(lot).value]
