"""What a member must have, by the table of docs/internals/crm/features-and-events.md. FEATURES has the table's rows.

This module calls no program. Amounts are fen, and a party is a store's code or HQ."""

import calendar
import collections
import dataclasses
import datetime

HQ, ONLINE = "HQ", "ONLINE"
DAY = datetime.timedelta(days=1)
CREDIT_BIT = 1 << 62  # in the number of a credit lot
entity = dataclasses.dataclass(eq=False)

# {row: whether the member has it on that day}
FEATURES = {
    "balance": lambda m, day: m.balance(),
    "points": lambda m, day: m.points,
    "package": lambda m, day: m.packages(),
    "membership": lambda m, day: m.unfinished(day),
    "subscription": lambda m, day: m.active_subscriptions(),
    "coupon": lambda m, day: m.coupons,
    "appointment": lambda m, day: m.coming_appointments(day),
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
class Lot:
    id: int
    issuer: str
    paid: int
    issued_bonus: int = 0
    per_use: int = 0  # of a package
    last_day: datetime.date = None
    tender: str = None  # of a top-up
    order: dict = None  # the till's answer
    principal: int = 0
    bonus: int = 0
    # After its refund:
    is_closed: bool = False
    is_by_merchant: bool = False
    used: int = 0
    given: int = 0

    @property
    def value(self):
        return self.principal + self.bonus

    @property
    def bearer(self):
        """Of its bonus, as the test's rules say."""
        return self.issuer if self.per_use else HQ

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

    @property
    def rest(self):
        return self.paid - self.refunded


@entity
class Period:
    tier: str
    plan: str  # None for an imported one, which has no sale either
    sold_on: datetime.date
    position: tuple  # among those of that day
    days: int
    sale: Sale = None
    days_kept: int = None  # after a refund has ended it
    ended_on: datetime.date = datetime.date.min  # the day of that refund
    is_cancelled: bool = False
    first_day: datetime.date = None  # Member.queue() sets these two
    last_day: datetime.date = None
    merged_on: datetime.date = datetime.date.min  # the last merge of its account
    days_before_merge: tuple = ()  # the dates that had begun by then
    is_over: bool = False  # it had ended by a merge
    resumes_on: datetime.date = None  # the first of its other days

    def dates(self):
        return [*self.days_before_merge,
                *(self.resumes_on + DAY * n for n in range(self.days - len(self.days_before_merge)))]

    def days_begun(self, day):
        return sum(date <= day for date in self.dates())

    def due(self, day):
        """Both its refund and its unearned amount."""
        if self.sale is None:
            return 0
        return max(self.sale.rest - self.sale.paid * self.days_begun(day) // self.days, 0)


def enqueue(periods):
    """Give the periods of one account their days. Returns those that have any."""
    ends = {}
    for p in periods:
        p.resumes_on = max(p.sold_on, p.merged_on, *(day + DAY for day in p.days_before_merge[-1:]),
                           ends.get(p.tier, datetime.date.min) + DAY)
        dates = p.dates()
        p.first_day, p.last_day = dates[0], max(dates[:p.days_kept], default=dates[0] - DAY)
        if p.last_day >= p.first_day:
            ends[p.tier] = max(p.last_day, ends.get(p.tier, p.last_day))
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
    state: str = "booked"


@entity
class Joiner:
    step: int
    day: datetime.date
    referrer: str = None  # an account
    is_rewarded: bool = False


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
        self.appointments, self.tickets = [], []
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
        return self.lots.setdefault(lot.id | CREDIT_BIT, Lot(lot.id | CREDIT_BIT, lot.issuer, 0))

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
                p.is_over |= p.sold_on < day and (is_refunded or p.days_begun(day - DAY) == p.days)
                begun = max(p.days_begun(day - DAY), p.sold_on < p.ended_on == day and p.days_kept or 0)
                p.days_before_merge, p.merged_on = tuple(date for date in p.dates()[:begun] if date <= day), day
        return enqueue(self.periods)

    def unfinished(self, day):
        return [p for p in self.queue() if p.last_day >= day]

    def paid_until(self, tier):
        return max((p.last_day for p in self.queue() if p.tier == tier), default=datetime.date.min)

    def tiers(self, day):
        awarded = {"platinum"} if self.awarded_until and day <= self.awarded_until else set()
        return awarded | {p.tier for p in self.unfinished(day) if p.first_day <= day}

    def add_period(self, plan, sale, day, entry):
        """`entry` orders the sales that merged accounts have made on one day."""
        nth = max((p.position[0] + 1 for p in self.periods if p.sold_on == day), default=0)
        days = days_of(max(day, self.paid_until(plan["tier"]) + DAY), plan["months"])
        sale.period = Period(plan["tier"], plan["id"], day, (nth, entry), days, sale)
        self.periods.append(sale.period)

    def renewable_plan(self, tier):
        """The plan that was bought last, unless a refund has ended it. A cancelled order does not count. Neither does
        a refunded sale beside one of the same day, or one of another plan that was refunded unused, or one
        that was over before a merge while an earlier one ran longer."""
        last = None
        self.queue()
        for p in self.periods:
            is_mistake = last and last.days_kept is None and p.days_kept is not None and (
                p.sold_on == last.sold_on or p.days_kept == 0 and p.plan != last.plan)
            is_outlasted = last and p.is_over and p.last_day < last.last_day
            if p.tier == tier and p.sale and not p.is_cancelled and not is_mistake and not is_outlasted:
                last = p
        return last.plan if last and last.days_kept is None else None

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
