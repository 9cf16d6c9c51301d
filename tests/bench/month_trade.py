"""A month of trade: what the stores book, what their tills list, what the channels bill, and the faults in it."""

import collections
import datetime
import itertools
import random

from bill_files import Line
from wire import entries

CHANNELS = {"wechat": "wechat", "alipay": "alipay", "bank": "unionpay"}  # with their tenders
PAID, BONUS = 50000, 5000
RULES = {"name": "month", "account_types": [{"name": "default"}],
         "top_ups": [{"id": "plus", "steps": [{"paid": PAID, "bonus": BONUS}], "bearer": {"hq": 50, "issuer": 20}}]}
OPENS_S, CLOSES_S = 8 * 3600, 22 * 3600
EPOCH = datetime.date(1970, 1, 1)


def clock(second):
    return f"{second // 3600:02d}:{second // 60 % 60:02d}:{second % 60:02d}"


class Slice:
    """What a store holds of a lot."""

    def __init__(self, account, lot, terms, principal, bonus):
        self.account, self.lot, self.terms, self.principal, self.bonus = account, lot, terms, principal, bonus

    def take(self, amount):
        """Returns the effect of that."""
        bonus = amount * self.bonus // (self.principal + self.bonus)
        self.principal -= amount - bonus
        self.bonus -= bonus
        return entries().SliceEffect(lot=self.lot, unit=1, principal=bonus - amount, bonus=-bonus, terms=self.terms)


class Trade:
    """What all stores share. `expected` has what HQ must name: see findings() of bench_month.py."""

    def __init__(self, relay, rules_version):
        self.relay, self.rules_version = relay, rules_version
        self.prng = random.Random(1)
        self.numbers = itertools.count(10**9)
        self.bills = collections.defaultdict(list)  # by (channel, day)
        self.expected = set()
        self.refunded_elsewhere = collections.Counter()  # fen, by the codes of the seller and of the store that refunds
        self.stores = [Store(self, host) for host in relay.hosts.values()]

    def fill(self, channel, day, n):
        """The whole bill, with so many sales without a card, and at least one in each store."""
        pick, lines = self.prng.random, list(self.bills[channel, day])
        times = [clock(second) for second in range(OPENS_S, CLOSES_S, 7)]
        for i, number in enumerate(itertools.islice(self.numbers, max(n, len(self.stores)))):
            code, amount = self.stores[i % len(self.stores)].code, 100 + int(pick() * 20000)
            lines.append(Line(times[int(pick() * len(times))], code, f"42000000{number}", f"{code}X{number}", amount, 0,
                              amount * 6 // 1000))
        return sorted(lines, key=lambda line: line.time)


class Store:
    """A host, and the tills before it."""

    def __init__(self, trade, host):
        self.trade, self.host, self.code = trade, host, host.code
        self.day, self.second = None, 0
        self.slices, self.accounts = [], []
        self.listed = collections.defaultdict(list)  # by day: the tills' (verb, order_no, amount)
        self.tills = collections.Counter()  # by day: their stored value
        self.booked = collections.defaultdict(lambda: [0, 0])  # by day: the host's stored value and count
        self.is_offline = False
        self.to_refund = None

    def begin(self, day):
        self.day, self.second = day, OPENS_S

    def write(self, ahead=0, **fields):
        day = (self.day - EPOCH).days + ahead
        self.second = min(self.second + self.trade.prng.randrange(1, 600), CLOSES_S)
        self.ms = (day * 86400 + self.second - 8 * 3600) * 1000
        return self.host.write(day, self.ms, **fields)

    def order(self, order_no, stored_value=0, ahead=0, **fields):
        sums = self.booked[self.day + datetime.timedelta(ahead)]
        sums[0] += stored_value
        sums[1] += 1
        return self.write(ahead, order_no=order_no, rules_version=self.trade.rules_version, **fields)

    def number(self, prefix):
        return f"{prefix}{self.code}{next(self.trade.numbers)}"

    def bill(self, channel, channel_no, order_no, amount, discount=0, refund_no=""):
        self.trade.bills[channel, self.day].append(Line(clock(self.second), self.code, channel_no, order_no, amount,
                                                        discount, int((amount - discount) * 0.006), refund_no))

    def ring(self, verb, order_no, amount, stored_value=0):
        """The till notes an order."""
        self.listed[self.day].append((verb, order_no, amount))
        self.tills[self.day] += stored_value

    def expect(self, *finding):
        self.trade.expected.add(finding)

    # ---- ordinary orders ----

    def open_card(self):
        card_no = f"8{self.host.node:06d}{len(self.accounts):08d}"
        self.accounts.append(self.trade.relay.account(card_no))
        self.write(account=self.accounts[-1], account_opened=self.trade.relay.opening(card_no))

    def top_up(self, channel):
        """Returns the new slice."""
        if len(self.accounts) < 100:
            self.open_card()
        account = self.accounts[-1] if len(self.accounts) < 100 else self.trade.prng.choice(self.accounts)
        order_no, ref = self.number("CZ"), self.number("N")
        terms = entries().LotTerms(issuer=self.host.node, principal=PAID, bonus=BONUS, issued_ms=self.ms,
                                   hq_bears=50 * BONUS, issuer_bears=20 * BONUS)
        new = Slice(account, self.host.node << 42 | 1 << 32 | self.host.log.end + 1, terms, PAID, BONUS)
        self.order(order_no, account=account,
                   effects=[entries().SliceEffect(lot=new.lot, unit=1, principal=PAID, bonus=BONUS, terms=terms)],
                   top_up=entries().TopUp(paid=PAID, tender=CHANNELS[channel], payment_ref=ref, account_type="default",
                                          gives=[entries().RuleGive(rule="plus", bonus=BONUS)]))
        self.ring("top_up", order_no, PAID)
        self.bill(channel, ref, order_no, PAID)
        if self.is_offline:
            self.expect("bill", order_no, "paid_not_booked")
        self.slices.append(new)
        return new

    def book_spend(self, amount, ahead=0):
        """Book a sale from stored value; returns its number."""
        self.slices = [s for s in self.slices if s.principal + s.bonus >= amount]
        held = self.trade.prng.choice(self.slices) if self.slices else self.top_up("wechat")
        order_no = self.number("S")
        self.order(order_no, amount, ahead, account=held.account, effects=[held.take(amount)], sale=entries().Sale(
            list_amount=amount, payable=amount, tenders=[entries().Tender(type="stored_value", amount=amount)]))
        return order_no

    def book_paid(self, channel, amount, ahead=0):
        """Book a member's sale that a channel pays; returns (its number, the channel's, its seq)."""
        order_no, ref = self.number("S"), self.number("N")
        tender = entries().Tender(type=CHANNELS[channel], amount=amount, payment_ref=ref)
        if self.host.node % 3 == 0:  # some tills give the merchant's number, and some none
            tender.payment_ref = order_no
        elif self.host.node % 3 == 1:
            tender.ClearField("payment_ref")
        seq = self.order(order_no, 0, ahead, account=self.accounts[0],
                         sale=entries().Sale(list_amount=amount, payable=amount, tenders=[tender]))
        self.ring("sale", order_no, amount)
        return order_no, ref, (seq, tender)

    def refund(self, channel, order_no, ref, sold):
        seq, tender = sold
        refund_no = self.number("R")
        self.order(refund_no, account=self.accounts[0],
                   refund=entries().Refund(of_incarnation=1, of_seq=seq, amount=tender.amount, rest=0,
                                           paid_out=[tender]))
        self.ring("refund", refund_no, tender.amount)
        self.bill(channel, ref, order_no, -tender.amount, refund_no=refund_no)

    def sell_for_return(self, channel):
        """Make a sale that the customer will return in another store, and hand its receipt over to HQ. Returns the
        arguments for that store's refund_other()."""
        order_no, ref, sold = self.book_paid(channel, self.trade.prng.randrange(8, 90) * 100)
        self.bill(channel, ref, order_no, sold[1].amount)
        self.write(account=self.accounts[0], receipt_handed_over=entries().ReceiptHandedOver(
            of_incarnation=1, of_seq=sold[0], refunded=0, recall_seq=0))
        return self, channel, order_no, ref, sold

    def refund_other(self, seller, channel, order_no, ref, sold):
        """Refund another store's sale. The channel takes the money from that store."""
        seq, tender = sold
        self.trade.relay.fetch_receipt(self.host, seller.host, seq)
        refund_no, tender.received_by = self.number("R"), seller.host.node
        self.order(refund_no, account=seller.accounts[0], refund=entries().Refund(
            of_node=seller.host.node, of_incarnation=1, of_seq=seq, amount=tender.amount, rest=0, paid_out=[tender]))
        self.ring("refund", refund_no, tender.amount)
        seller.bill(channel, ref, order_no, -tender.amount, refund_no=refund_no)
        self.trade.refunded_elsewhere[seller.code, self.code] += tender.amount

    def serve(self):
        """One customer with a card."""
        prng = self.trade.prng
        what, channel, amount = prng.random(), prng.choice(list(CHANNELS)), prng.randrange(8, 90) * 100
        if what < 0.08:
            self.top_up(channel)
        elif what < 0.70:
            self.ring("sale", self.book_spend(amount), amount, amount)
        else:
            order_no, ref, sold = self.book_paid(channel, amount)
            self.bill(channel, ref, order_no, amount)
            if what > 0.99 and not self.is_offline:
                self.refund(channel, order_no, ref, sold)

    def close(self):
        """The tills give only their totals."""
        figures = [self.tills[self.day], len(self.listed[self.day])]
        self.write(day_sealed=entries().DaySealed(day=(self.day - EPOCH).days, pos_stored_value=figures[0],
                                                  pos_count=figures[1], is_mismatch=figures != self.booked[self.day]))
        if self.is_offline:
            self.expect("day", self.code, str(self.day), "late")

    def differs(self, order_no, finding, ahead=0):
        self.expect("day", self.code, str(self.day + datetime.timedelta(ahead)), "differs")
        self.expect("order", self.code, str(self.day + datetime.timedelta(ahead)), order_no, finding)


# ---- the faults. No ordinary amount has a fen at its end, and no sale without a card is above 201.00 ----

def lost_callback(store, channel):
    order_no = store.number("S")
    store.ring("sale", order_no, 4321)
    store.bill(channel, store.number("N"), order_no, 4321)
    store.differs(order_no, "not_in_books")
    store.expect("bill", order_no, "paid_not_booked")


def double_payment(store, channel):
    order_no, ref, _ = store.book_paid(channel, 3300)
    store.bill(channel, ref, order_no, 3300)
    store.second += 40
    store.bill(channel, store.number("N"), order_no, 3300)
    store.expect("bill", order_no, "paid_not_booked")


def wrong_tender(store, channel):
    order_no, ref, _ = store.book_paid("alipay" if channel == "wechat" else "wechat", 22500)
    store.bill(channel, ref, order_no, 22500)
    store.expect("bill", order_no, "paid_not_booked")
    store.expect("bill", order_no, "booked_not_paid")


def coupon_of_the_channel(store, channel):
    order_no, ref, _ = store.book_paid(channel, 6000)
    store.bill(channel, ref, order_no, 6000, 888)
    store.expect("discount", order_no, "matched", "888")


def refund_in_the_next_month(store, channel):
    order_no, ref, sold = store.book_paid(channel, 7000)
    store.bill(channel, ref, order_no, 7000)
    store.to_refund = (channel, order_no, ref, sold)
    store.expect("next month", order_no, "refund")


def cancelled_only_at_the_till(store, _channel):
    store.differs(store.book_spend(1999), "not_in_tills")


def offline_store(store, _channel):
    store.is_offline = True


def clock_a_day_ahead(store, channel):
    order_no, ref, _ = store.book_paid(channel, 5100, ahead=1)
    store.bill(channel, ref, order_no, 5100)
    store.differs(order_no, "other_day")
    store.differs(order_no, "not_in_tills", ahead=1)


def other_amount_paid(store, channel):
    order_no, ref, _ = store.book_paid(channel, 4500)
    store.bill(channel, ref, order_no, 450)
    store.expect("bill", order_no, "other_amount")


def never_paid(store, channel):
    store.expect("bill", store.book_paid(channel, 28800)[0], "booked_not_paid")


def stored_value_rung_as_cash(store, _channel):
    order_no = store.book_spend(2777)
    store.ring("sale", order_no, 2777)
    store.differs(order_no, "same_amount")


def refunded_only_by_the_channel(store, channel):
    order_no, ref, _ = store.book_paid(channel, 3900)
    store.bill(channel, ref, order_no, 3900)
    store.bill(channel, ref, order_no, -3900, refund_no=store.number("R"))
    store.expect("bill", order_no, "paid_not_booked")


FAULTS = (lost_callback, double_payment, wrong_tender, coupon_of_the_channel, refund_in_the_next_month,
          cancelled_only_at_the_till, offline_store, clock_a_day_ahead, other_amount_paid, never_paid,
          stored_value_rung_as_cash, refunded_only_by_the_channel)
