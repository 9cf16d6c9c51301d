"""What a member must have, by the table of docs/internals/members/features-and-events.md. FEATURES has the table's
rows.

This module calls no program. Amounts are fen, and a party is a store's code or HQ."""

import calendar
import collections
import dataclasses
import datetime
import itertools

HQ, ONLINE = "HQ", "ONLINE"
DAY = datetime.timedelta(days=1)
CREDIT_BIT = 1 << 62  # in the number of a credit lot
entity = dataclasses.dataclass(eq=False)

# {row: whether the member has it on that day}
FEATURES = {
    "balance": lambda m, day: m.balance(),
    "points": lambda m, day: m.points,
    "package": lambda m, day: m.packages(),
    "package from the balance": lambda m, day: any(lot.taken for lot in m.packages()),
    "membership": lambda m, day: m.unfinished(day),
    "pause": lambda m, day: m.pauses(day),
    "extension": lambda m, day: any(map(free_days, m.pausable(day))),
    "check-in": lambda m, day: any(x.day == day for x in m.check_ins),
    "received purchase": lambda m, day: any(
        x and x.buyer not in m.kin for x in [*m.packages(), *(p.sale for p in m.unfinished(day))]),
    "subscription": lambda m, day: m.active_subscriptions(),
    "coupon": lambda m, day: m.coupons,
    "appointment": lambda m, day: m.coming_appointments(day),
    "seat in a class": lambda m, day: any(a.is_in_class for a in m.coming_appointments(day)),
    "ticket": lambda m, day: m.tickets,
    "open payment": lambda m, day: m.open_payments(),
    "page session": lambda m, day: m.session,
    "consent": lambda m, day: m.phone and m.refuses_offers,
    "pass": lambda m, day: m.code_pass,
    "poster's home": lambda m, day: m.is_from_poster,
    "welcome coupon": lambda m, day: m.promised["welcome"],
    "referral": lambda m, day: any(joiner.referrer and not joiner.is_rewarded for joiner in m.joiners),
}


class Mismatch(AssertionError):
    """The product differs from the model."""


def expect(what, got, expected):
    if got != expected:
        raise Mismatch(f"{what}: got {got}, expected {expected}")


def days_of(first_day, months):
    """The length of a period: until the day before the same date, or the end of a month that lacks this date."""
    year, month = divmod(first_day.year * 12 + first_day.month - 1 + months, 12)
    length = calendar.monthrange(year, month + 1)[1]
    return (datetime.date(year, month + 1, 1) - first_day).days + min(first_day.day - 1, length)


@entity
class Card:
    number: str  # None if nobody holds it
    id: str = None  # of one that nobody holds
    is_blocked: bool = False


@entity
class Pause:
    first_day: datetime.date
    last_day: datetime.date  # before the first if it was withdrawn
    is_free: bool = False  # an extension, which only adds as many days after the paid ones

    def dates(self):
        return [self.first_day + DAY * n for n in range((self.last_day - self.first_day).days + 1)]

    def is_unfinished(self, day):
        return self.last_day >= max(day, self.first_day)


def pause_on(thing, day):
    """Of a period or a package; or None."""
    return next((x for x in thing.pauses if not x.is_free and x.first_day <= day <= x.last_day), None)


def free_days(thing):
    return sum(len(x.dates()) for x in thing.pauses if x.is_free)


def days_from(thing, day):
    """Those that use a period or a package up."""
    while True:
        if not thing.pauses or not pause_on(thing, day):
            yield day
        day += DAY


@entity
class Charge:
    payer: str
    month: int
    amount: int
    bonus_used: int

    @property
    def borne(self):
        return min(max(self.amount, 0), self.bonus_used)


@entity
class Lot:
    id: int
    issuer: str
    paid: int
    issued_bonus: int = 0
    per_use: int = 0  # of a package
    begins_on: datetime.date = None
    valid_days: int = 0
    pauses: list = dataclasses.field(default_factory=list)
    taken: list = ()  # (lot, principal, bonus) with which the balance has paid a part of `paid`
    is_transferred: bool = False
    is_for_receiver: bool = False  # it has the refund of a transferred purchase
    credit_of: "Lot" = None
    txn: str = None  # of a top-up
    buyer: str = None  # an account
    tender: str = None
    order: dict = None  # the till's answer
    principal: int = 0
    bonus: int = 0
    # After its refund:
    is_closed: bool = False
    is_by_merchant: bool = False
    has_late_refund: bool = False  # of something that it had paid
    charge: "Charge" = None  # for its used bonus
    used: int = 0
    given: int = 0
    paid_out: int = 0  # of what was given
    to_balance: int = 0  # the same

    @property
    def last_day(self):
        return next(itertools.islice(days_from(self, self.begins_on), self.valid_days + free_days(self), None))

    def is_paused(self, day):
        return bool(pause_on(self, day))

    @property
    def value(self):
        return self.principal + self.bonus

    @property
    def bearer(self):
        """Of its bonus, as the test's rules say."""
        return self.issuer if self.per_use or self.is_for_receiver else HQ

    def due(self, is_by_merchant):
        """What its refund pays now."""
        whole = self.paid + self.issued_bonus
        used = self.used if self.is_closed else whole - self.value
        total = -(-self.paid * (whole - used) // whole) if is_by_merchant else self.paid - used
        return max(total - self.given, 0)


@entity
class Sale:
    kind: str  # goods, use or membership
    store: str
    txn: str
    order_no: str
    paid: int
    tender: str  # of what stored value has not paid
    taken: list  # (lot, principal, bonus)
    discount: int = 0
    has_coupon: bool = False
    refunded: int = 0
    period: "Period" = None
    last_refund: object = None
    buyer: str = None  # an account
    is_transferred: bool = False
    saved_on: object = None  # the day on which tiers have lowered its price

    @property
    def rest(self):
        return self.paid - self.refunded


@entity
class Period:
    tier: str
    plan: str  # None for an imported one, which has no sale either
    sold_on: datetime.date
    position: tuple  # among those of that day
    days: int  # that this holder has
    sale: Sale = None
    begins_at_once: bool = False  # by its receipt
    days_kept: int = None  # after a refund has ended it
    ended_on: datetime.date = datetime.date.min  # the day of that refund
    is_cancelled: bool = False
    first_day: datetime.date = None  # Member.queue() sets these three
    last_day: datetime.date = None
    begins_on: datetime.date = None  # before the first day, if it begins with a pause
    pauses: list = dataclasses.field(default_factory=list)
    days_of_others: int = None  # of a received period: those that earlier holders have used
    given_on: datetime.date = None
    merged_on: datetime.date = datetime.date.min  # the last merge of its account
    days_before_merge: tuple = ()  # the dates that had begun by then
    is_over: bool = False  # it had ended by a merge
    resumes_on: datetime.date = None  # the first of its other days

    def dates(self):
        """The paid days, and then the free ones."""
        days = self.days + (0 if self.given_on else free_days(self))
        return [*self.days_before_merge,
                *itertools.islice(days_from(self, self.resumes_on), max(days - len(self.days_before_merge), 0))]

    def days_begun(self, day):
        return sum(date <= day for date in self.dates())

    def days_left(self, day):
        return 0 if self.given_on or self.days_kept is not None else max(self.days - self.days_begun(day), 0)

    def holds_on(self, day):
        return day <= self.last_day and day in self.dates()

    def due(self, day):
        """Both its refund and its unearned amount."""
        if self.sale is None or self.given_on:
            return 0
        others = self.days_of_others or 0
        return max(self.sale.rest - self.sale.paid * (others + self.days_begun(day)) // (others + self.days), 0)

    def give(self, day, entry):
        """End it, and return the receiver's period. That is queued as the first sale of the next day."""
        sale, used = self.sale, self.days_begun(day)
        sale.period = Period(self.tier, self.plan, day + DAY, (-1, entry), self.days - used, sale,
                             days_of_others=(self.days_of_others or 0) + used)
        sale.is_transferred, sale.last_refund = True, None
        self.days, self.given_on = used, day
        return sale.period

    def replaces(self, other):
        return self.begins_at_once and other.days_kept and other.last_day == other.ended_on == self.sold_on

    def end_at_once(self, later):
        """It loses the day of its refund, unless one of these later periods of its tier waits for that day's end."""
        waiting = [not p.replaces(self) for p in later if p.tier == self.tier and p.sold_on <= self.ended_on
                   and not p.is_cancelled and (p.days_kept is None or p.ended_on > self.ended_on)
                   and (p.given_on is None or p.given_on > self.ended_on)
                   and not (p.is_over and p.last_day <= self.ended_on)]
        if self.days_kept and self.last_day == self.ended_on and not any(waiting[:1]):
            self.last_day = max((x for x in self.dates() if x < self.ended_on), default=self.begins_on - DAY)

    def place(self, free_from):
        """Give it its days. Returns the first day that is free afterwards. If the period has ended during a pause,
        the next one does not move back into that pause's past days."""
        self.resumes_on = max(self.sold_on, self.merged_on, free_from, *(x + DAY for x in self.days_before_merge[-1:]))
        if not self.days_before_merge:
            self.begins_on = self.resumes_on
        self.first_day = next(days_from(self, self.begins_on))
        self.last_day = min(max(self.dates()[:self.days_kept], default=self.begins_on - DAY),
                            self.given_on or datetime.date.max)

        after = self.last_day + DAY
        is_refunded = self.days_kept is not None and not self.is_cancelled
        ended_on = self.given_on or (self.ended_on if is_refunded else after)
        after_pause = min(next(days_from(self, after)), ended_on)
        return max(free_from, after, after_pause) if after > self.begins_on or after_pause > after else free_from


def enqueue(periods):
    """Give the periods of one account their days. Returns those that have any."""
    free_after = {}
    for p in periods:
        free_after[p] = p.place(max((day for x, day in free_after.items() if x.tier == p.tier and not p.replaces(x)),
                                    default=datetime.date.min))
    return [p for p in periods if p.last_day >= p.first_day]


@entity
class Subscription:
    id: str
    plan: dict  # as the member has agreed to it
    method: str
    step: int  # at which it began
    is_active: bool = True
    mornings_due: int = 0  # in a row, on which it could have been charged
    mornings_unable: int = 0  # on which the member could not pay


@entity
class Payment:
    number: str
    gateway: str
    amount: int
    kind: str  # top_ups, packages or memberships
    terms: dict  # the rule that the member has seen
    step: int
    state: str = "created"
    paid_out: int = 0
    bought: object = None  # its lot or sale


@entity
class Appointment:
    id: int
    store: str
    day: datetime.date
    is_in_class: bool
    state: str = "booked"


@entity
class Joiner:
    step: int
    day: datetime.date
    referrer: str = None  # an account
    is_rewarded: bool = False


@entity
class CheckIn:
    store: str
    day: datetime.date
    order_no: str


Session = collections.namedtuple("Session", "visitor began_on step")


class Member:
    """A remaining account, with all its kin."""

    def __init__(self, label, account, card, name, phone, pin):
        self.label, self.kin, self.cards, self.pin = label, [account], [card], pin
        self.name, self.phone = name, phone  # None after an erasure
        self.former_phones = []
        self.lots = {}
        self.points = self.coupons = 0  # a points debt is negative
        self.sales, self.periods, self.subscriptions, self.payments = [], [], [], []
        self.refunded_for_givers = 0  # of the sales whose periods it has received; this lowers its spend
        self.appointments, self.tickets, self.check_ins = [], [], []
        self.merges = []  # (day, the periods that one of the two accounts had)
        self.awarded_until = None  # the last day of the tier `platinum`
        self.session, self.ended_sessions, self.needs_proof = None, [], True
        self.regained_at = 0  # the last step that has ended the sessions of all kin
        self.refusals, self.agreed_at = {}, 0  # the steps at which each number has refused offers, and any has agreed
        self.is_closed = False
        self.home, self.is_from_poster = None, False
        self.opened_on = datetime.date.min  # of its oldest account; an import has none
        self.joiners, self.promised = [], collections.Counter()  # the latter counts coupons by campaign
        self.code_pass, self.ended_passes = None, []  # each is (account, pass)
        self.paid_by_code_on = datetime.date.min

    @property
    def account(self):
        return self.kin[0]

    @property
    def status(self):
        if self.is_closed:
            return "closed"
        return "blocked" if all(card.is_blocked for card in self.cards) else "active"

    @property
    def refuses_offers(self):
        return self.phone in self.refusals or any(step > self.agreed_at for step in self.refusals.values())

    def card_number(self):
        """Of a card that pays, or None."""
        return next((card.number for card in self.cards if card.number and not card.is_blocked), None)

    def balance(self, part="value"):
        return sum(getattr(lot, part) for lot in self.lots.values() if not lot.per_use)

    def packages(self):
        return [lot for lot in self.lots.values() if lot.per_use and lot.value]

    def credit_lot(self, lot):
        return self.lots.setdefault(lot.id | CREDIT_BIT, Lot(lot.id | CREDIT_BIT, lot.issuer, 0, credit_of=lot))

    def active_subscriptions(self):
        return [s for s in self.subscriptions if s.is_active]

    def open_payments(self):
        return [p for p in self.payments if p.state == "created"]

    def coming_appointments(self, day):
        return [a for a in self.appointments if a.state == "booked" and a.day > day]

    # Paid days

    def queue(self):
        """Give each period its days, by replaying the merges. Returns those that have any."""
        self.periods.sort(key=lambda p: (p.sold_on, p.position))
        for p in self.periods:
            p.merged_on, p.days_before_merge, p.is_over = datetime.date.min, (), False
        for day, periods in self.merges:
            for p in enqueue([p for p in self.periods if p in periods]):
                is_refunded = p.days_kept is not None and max(p.ended_on, p.last_day) <= day
                is_given = p.given_on is not None and p.given_on <= day
                p.is_over |= p.sold_on < day and (is_refunded or is_given or p.days_begun(day - DAY) == len(p.dates()))
                begun = max(p.days_begun(day - DAY), p.sold_on < p.ended_on == day and p.days_kept or 0,
                            p.days if is_given and p.is_over else 0)
                p.days_before_merge, p.merged_on = tuple(date for date in p.dates()[:begun] if date <= day), day
        enqueue(self.periods)
        for i, p in enumerate(self.periods):
            p.end_at_once(self.periods[i + 1:])
        return [p for p in self.periods if p.last_day >= p.first_day]

    def unfinished(self, day):
        return [p for p in self.queue() if p.last_day >= day]

    def paid_until(self, tier):
        return max((p.last_day for p in self.queue() if p.tier == tier), default=datetime.date.min)

    def tiers(self, day):
        awarded = {"platinum"} if self.awarded_until and day <= self.awarded_until else set()
        return awarded | {p.tier for p in self.unfinished(day) if p.holds_on(day)}

    def paid_days(self, day):
        """(tier, date) from that day on. The day of a refund is none: it lasts only while a later period waits."""
        return [(p.tier, date) for p in self.queue() for date in p.dates()[:p.days]
                if day <= date <= p.last_day and date != p.ended_on]

    def pausable(self, day):
        return ([p for p in self.unfinished(day) if not p.given_on and (p.days_kept is None or p.last_day > p.ended_on)]
                + [lot for lot in self.packages() if lot.last_day >= day])

    def pauses(self, day):
        return [x for thing in self.pausable(day) for x in thing.pauses if not x.is_free and x.is_unfinished(day)]

    def entries_left(self, store, day):
        return int("gold" in self.tiers(day) and not any((x.store, x.day) == (store, day) for x in self.check_ins))

    def add_period(self, plan, sale, day, entry):
        """`entry` orders the sales that merged accounts have made on one day."""
        nth = max((p.position[0] + 1 for p in self.periods if p.sold_on == day), default=0)
        days = plan.get("days") or days_of(max(day, self.paid_until(plan["tier"]) + DAY), plan["months"])
        sale.period = Period(plan["tier"], plan["id"], day, (nth, entry), days, sale,
                             self.paid_until(plan["tier"]) < day)
        self.periods.append(sale.period)

    def renewable_plan(self, tier):
        """The plan that was bought last, unless a refund has ended it. A cancelled order does not count. Neither does
        a refunded sale beside one of the same day, or one of another plan that was refunded unused, or one
        that was over before a merge while an earlier one ran longer, or a received one."""
        last = None
        self.queue()
        for p in self.periods:
            is_mistake = last and last.days_kept is None and p.days_kept is not None and (
                p.sold_on == last.sold_on or p.days_kept == 0 and p.plan != last.plan)
            is_outlasted = last and p.is_over and p.last_day < last.last_day
            is_bought = p.sale and p.days_of_others is None
            if p.tier == tier and is_bought and not p.is_cancelled and not is_mistake and not is_outlasted:
                last = p
        return last.plan if last and last.days_kept is None and not last.given_on else None

    # What several events do

    def end_pass(self):
        self.ended_passes += filter(None, [self.code_pass])
        self.code_pass = None

    def end_session(self, step=0):
        self.end_pass()
        self.regained_at = max(self.regained_at, step)
        self.ended_sessions += filter(None, [self.session])
        self.session, self.needs_proof = None, True

    def keep_refunds(self):
        """Value has moved, so the cancel of an earlier refund onto the card may be refused."""
        for sale in self.sales:
            if sale.last_refund and sale.last_refund.lots:
                sale.last_refund = None

    def end_subscriptions(self):
        for subscription in self.subscriptions:
            subscription.is_active = False

    def change_phone(self, phone, step=0):
        self.former_phones += filter(None, [self.phone])
        self.phone = phone
        self.end_session(step)
