"""The actions that move paid days and uses: pauses, extensions and transfers. Also check-ins, which use those days."""

import contextlib

from table_chain import ENTRY, refusal
from table_features import can_pay, card_of, proof_of
from table_model import CREDIT_BIT, DAY, CheckIn, Pause, Period, expect, pause_on
from table_seed import action


@contextlib.contextmanager
def keeping_paid_days(s):
    """The views then compare each member's days with the product's."""
    def count():
        return sorted(tier for m in s.members for tier, _ in m.paid_days(s.today))

    before = count()
    yield
    expect(f"all {len(before)} paid days are kept, each with its tier", count() == before, True)


def reason(s):
    """HQ takes a call with the same reason for a repeat."""
    return {"reason": s.unique("case ")}


def change_at_till(s, change, **body):
    store = s.any_store()
    s.note(f"{store} {body}")
    return refusal(s.case.at, store, f"cards/{change}", order_no=s.unique("T"), **body)


# Pauses and extensions

def change_pause(s, m, change, **body):
    """At a till or at HQ. Returns the code of its refusal, or None."""
    if s.random.random() < 0.5:
        return change_at_till(s, change, **card_of(m), **body)
    s.note(str(body))
    return refusal(s.case.hq, f"cards/{change}", **card_of(m), **body, **reason(s))


def can_pause(s, m):
    return can_pay(s, m) and bool(m.pausable(s.today))


def overlaps(new, things):
    return any(pause_on(thing, day) for thing in things for day in new.dates())


def is_used_today(s, m, things):
    return any(x.day == s.today for x in m.check_ins) and any(
        isinstance(x, Period) and x.tier == "gold" and x.holds_on(s.today) for x in things)


def add_pause(s, m, new, things, **body):
    expected = "pause_overlaps" if overlaps(new, things) else None
    if not any(thing.begins_on <= new.last_day and new.first_day <= thing.last_day for thing in things):
        expected = "nothing_to_pause"
    if new.first_day == s.today and is_used_today(s, m, things):
        expected = "pause_backdated"
    expect("the refusal", change_pause(s, m, "pause", days=len(new.dates()), **body), expected)
    with keeping_paid_days(s):
        for thing in [] if expected else things:
            thing.pauses.append(new)


@action(5, can_pause, "pause")
def pause(s, m, _):
    """Of everything, or of one tier. That of a period which begins today is a later start."""
    things, first_day = m.pausable(s.today), s.today + DAY * s.random.choice([0, 0, 3, 7])
    # A later start leaves no used day, so today's savings would lower the refund (EN31). The model has no savings.
    if any(sale.saved_on == s.today for sale in m.sales) and \
            any(isinstance(x, Period) and x.days_begun(s.today) == 1 for x in things):
        first_day = max(first_day, s.today + DAY)
    new, only = Pause(first_day, first_day + DAY * s.random.choice([3, 7, 19])), {}
    if isinstance(things[0], Period) and s.random.random() < 0.3:
        only = {"tier": things[0].tier}
        things = [x for x in things if isinstance(x, Period) and x.tier == only["tier"]]
    add_pause(s, m, new, things, first_day=str(first_day), **only)


@action(3, lambda s, m: can_pay(s, m) and bool(m.pauses(s.today)), "pause")
def resume(s, m, _):
    """It ends the running pauses, or else withdraws the next."""
    days = {x: max(x.first_day, s.today) for x in m.pauses(s.today)}
    expect("the refusal", change_pause(s, m, "resume"), None)
    with keeping_paid_days(s):
        for x in [x for x in days if days[x] == min(days.values())]:
            x.last_day = s.today - DAY


@action(2, can_pause, "extension")
def extend(s, m, _):
    """Each package gets the days, and the last period of each tier."""
    things = {getattr(x, "tier", x): x for x in m.pausable(s.today) if getattr(x, "days_kept", None) is None}
    expect("the refusal", change_pause(s, m, "extend", days=10), None if things else "nothing_to_pause")
    with keeping_paid_days(s):
        for thing in things.values():
            thing.pauses.append(Pause(s.today, s.today + 9 * DAY, is_free=True))


@action(2, lambda s, m: can_pay(s, m) and [x for x in m.packages() if x.is_paused(s.today) and s.today <= x.last_day])
def use_in_pause(s, m, lot):
    code = refusal(s.order, s.any_store(), "sales", **proof_of(m), package="massage", uses=1, lot=str(lot.id))
    expect("the refusal", code, "paused")


# Check-ins

@action(9, lambda s, m: can_pay(s, m) and any(p.tier == "gold" for p in m.periods))
def check_in(s, m, _):
    store, order_no = s.any_store(), s.unique("T")
    s.note(store)
    s.case.at(store, f"accounts/{m.account}")  # the cashier scans the card
    code = refusal(s.case.at, store, "sales", order_no=order_no, **card_of(m), check_in=ENTRY["sku"])
    expect("the refusal", code, None if m.entries_left(store, s.today) else "check_in_refused")
    if not code:
        m.check_ins.append(CheckIn(store, s.today, order_no))


@action(3, lambda s, m: [x for x in m.check_ins if x.day == s.today and x.store in s.case.stores], "cancel")
def cancel_check_in(s, m, visit):
    s.case.at(visit.store, f"orders/{visit.order_no}/cancel", verb="sale")
    m.check_ins.remove(visit)


# Transfers

def transfers(s, m, things):
    return can_pay(s, m) and [(thing, other) for thing in things for other in s.members if other is not m]


def transfer(s, m, txn, receiver, is_allowed=True):
    """At a till or at HQ. Returns whether it was made."""
    s.note(f"{txn} to {receiver.label}")
    s.touch(receiver, "transfer")
    if s.random.random() < 0.5:
        code = change_at_till(s, "transfer", **proof_of(m), of_txn=txn, into_account=receiver.account)
    else:
        code = refusal(s.case.hq, f"accounts/{m.account}/transfer", of_txn=txn, into=receiver.account, **reason(s))
    expect("the refusal", code, None if is_allowed and receiver.status == "active" else "transfer_refused")
    s.note(code or "done")
    return not code


@action(6, lambda s, m: transfers(s, m, m.packages()), "transfer")
def transfer_package(s, m, choice):
    lot, receiver = choice
    if transfer(s, m, lot.txn, receiver, not any(x.is_unfinished(s.today) and not x.is_free for x in lot.pauses)):
        receiver.lots[lot.id], lot.is_transferred = m.lots.pop(lot.id), True
        if not lot.is_closed:
            m.lots.pop(lot.id | CREDIT_BIT, None)  # it is still empty
        m.keep_refunds()


@action(6, lambda s, m: transfers(s, m, [p for p in m.queue() if p.sale and p.days_left(s.today)]), "transfer")
def transfer_period(s, m, choice):
    period, receiver = choice
    if transfer(s, m, period.sale.txn, receiver):
        with keeping_paid_days(s):
            receiver.periods.append(period.give(s.today, s.case.entry(period.sale.txn)))


def given_away(s, m):
    """(store, txn) of what the member has bought in a store, and another one has."""
    others = [x for x in s.members if x is not m]
    things = [lot for x in others for lot in x.packages()] + [p.sale for x in others for p in x.periods
                                                              if p.sale and not p.given_on]
    return [(store, x.txn) for x in things for store in s.case.stores
            if x.buyer in m.kin and x.txn.startswith(store)]


@action(2, lambda s, m: can_pay(s, m) and given_away(s, m), "refund elsewhere")
def refund_to_giver(s, m, choice):
    store, txn = choice
    expect("the seller refuses", bool(refusal(s.order, store, "refunds", of={"txn": txn}, **proof_of(m))), True)
