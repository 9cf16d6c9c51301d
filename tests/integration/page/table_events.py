"""The table's columns. Each event calls the product, and changes the model as its column says. Whatever it leaves alone
must stay as it is."""

from harness import wait_until
from message_case import as_uuid
from table_chain import RULES, STORES, WHY, refusal
from table_days import pause, transfer_package, transfer_period
from table_features import GATEWAYS, can_pay, is_on_page, proof_of, submit
from table_model import HQ, ONLINE, Card, Lot, expect
from table_money import next_to_pay_out, refundable_lots
from table_seed import ACTIONS, action


def any_cause(s):
    cause = s.random.choice(["customer", "merchant"])
    s.note(cause)
    return cause, cause == "merchant"


def own_sales(m):
    """Only HQ refunds a sale that was transferred."""
    return [sale for sale in m.sales if not sale.is_transferred]


def touch_holders(s, sale):
    """A use returns to its package, whoever has that now."""
    for m in s.members:
        if any(lot.id in m.lots for lot, _, _ in sale.taken):
            s.touch(m)


def number_new_lot(s, m):
    """A receiver's new lot is named after HQ's decision."""
    for lot in [lot for lot in m.lots.values() if lot.is_for_receiver and lot.value and lot.id < 1 << 42]:
        del m.lots[lot.id]
        (number,), = wait_until(lambda: s.case.chain.sql(
            f"SELECT DISTINCT lot FROM book.liability WHERE account = '{as_uuid(m.account)}'"
            f" AND lot <> ALL (ARRAY{list(m.lots)}::bigint[])"), what="the receiver has a new lot, which")
        lot.id, m.lots[int(number)] = int(number), lot


# Cancel

def cancel(s, store, order_no, verb, **proof):
    expect("reversed", s.case.at(store, f"orders/{order_no}/cancel", verb=verb, **proof)["reversed"], True)


@action(4, lambda s, m: [x for x in own_sales(m) if x.store in s.case.stores and not x.refunded], "cancel")
def cancel_sale(s, m, sale):
    s.note(sale.txn)
    touch_holders(s, sale)
    cancel(s, sale.store, sale.order_no, "sale")
    s.books.refund(m, sale, sale.paid, sale.store, s.today)
    if sale.period:
        sale.period.days_kept, sale.period.is_cancelled = 0, True


def lots_of_open_stores(s, m):
    return [lot for lot in refundable_lots(m)
            if lot.order and not lot.is_transferred and lot.issuer in s.case.stores and can_pay(s, m)]


@action(1, lambda s, m: [x for x in lots_of_open_stores(s, m) if x.value == x.paid + x.issued_bonus], "cancel")
def cancel_top_up(s, m, lot):
    s.note(lot.order["txn"])
    cancel(s, lot.issuer, lot.order["order_no"], "top_up", **proof_of(m))
    s.books.pay_out(m, lot, False, lot.issuer)


def can_cancel_refund(s, m, sale):
    """The member must still have all that the refund has given. A cancel fetches no value that a PIN guards (W8)."""
    refund = sale.last_refund
    return (refund and refund.order_no and refund.store in s.case.stores and can_pay(s, m)
            and not (m.pin and refund.lots) and not any(lot.is_closed or lot.is_transferred for lot, _, _ in sale.taken)
            and not any(x.has_coupon and sale.has_coupon for x in m.sales if x is not sale)
            and all(lot.principal >= x and lot.bonus >= y for lot, (x, y) in refund.lots.items()))


@action(3, lambda s, m: [sale for sale in m.sales if can_cancel_refund(s, m, sale)], "cancel")
def cancel_refund(s, m, sale):
    s.note(f"of {sale.txn}")
    cancel(s, sale.last_refund.store, sale.last_refund.order_no, "refund", **proof_of(m))
    s.books.undo_refund(m, sale)


# Refund elsewhere

def due(s, m, sale):
    m.queue()
    return sale.period.due(s.today) if sale.period else sale.rest


def refund_at_till(s, m, sale, expected, **body):
    touch_holders(s, sale)
    store = s.random.choice([store for store in s.case.stores if store != sale.store])
    to = {"to": "stored_value"} if can_pay(s, m) and s.random.random() < 0.3 else {}
    order = s.order(store, "refunds", of={"txn": sale.txn}, **to, **body)
    expect("the refund", order["amount"], expected)
    others = s.books.refund(m, sale, expected, store, s.today, order["order_no"], to and s.case.lot_of(order["txn"]))
    expect("paid out", sum(tender["amount"] for tender in order["paid_out"]), 0 if to else others)


@action(4, lambda s, m: [x for x in own_sales(m) if x.tender not in GATEWAYS and due(s, m, x)], "refund elsewhere")
def refund_sale(s, m, sale):
    refund_at_till(s, m, sale, due(s, m, sale))


@action(1, lambda s, m: [x for x in own_sales(m) if x.period and x.period.days_kept is None
                         and x.tender not in GATEWAYS and due(s, m, x) > 500], "refund elsewhere")
def refund_as_gesture(s, m, sale):
    refund_at_till(s, m, sale, 500, amount=500)


def sales_for_support(s, m):
    received = [p.sale for p in m.periods if p.days_of_others is not None and not p.given_on]
    return [x for x in [*(x for x in own_sales(m) if x.tender not in GATEWAYS), *received * 3] if due(s, m, x)]


@action(3, lambda s, m: not m.is_closed and sales_for_support(s, m), "refund elsewhere")
def refund_by_support(s, m, sale):
    """The seller loses the revenue, and issues the new lot."""
    s.note(sale.txn)
    touch_holders(s, sale)
    amount = due(s, m, sale)
    expect("the preview", s.case.hq(f"transactions/{sale.txn}/refund")["amount"], amount)
    proposal = s.case.hq(f"transactions/{sale.txn}/refund", amount=amount, **WHY)
    (number,), = s.case.chain.sql(f"SELECT no FROM trib.card_decision WHERE request LIKE 'proposal {proposal['id']} %'")
    s.books.refund(m, sale, amount, sale.store, s.today, new_lot=s.case.nodes[sale.store] << 42 | int(number))
    number_new_lot(s, m)


@action(1, lots_of_open_stores, "refund elsewhere")
def refund_top_up(s, m, lot):
    """Only its issuer does that."""
    cause, is_by_merchant = any_cause(s)
    body = {"of": {"txn": lot.order["txn"]}, "cause": cause, **proof_of(m)}
    other = next(store for store in s.case.stores if store != lot.issuer)
    expect("another store's refund", refusal(s.order, other, "refunds", **body), "insufficient_here")
    order = s.order(lot.issuer, "refunds", **body)
    expect("paid out", sum(tender["amount"] for tender in order["paid_out"]),
           s.books.pay_out(m, lot, is_by_merchant, lot.issuer))


def cancel_on_page(s, m, its_id, amount):
    """Returns the number of the order."""
    s.note(its_id)
    page = m.session.visitor.get(f"/cancel?id={its_id}")
    expect(f"the offer in '{page.text}'", page.values("amount"), [str(amount)])
    submit(m, "/cancel", confirmed="yes", id=its_id, amount=amount, offer=page.values("offer")[0])
    return "MC" + page.values("offer")[0][:24]


@action(2, lambda s, m: is_on_page(s, m) and [x for x in own_sales(m) if x.period and due(s, m, x)],
        "refund elsewhere")
def refund_period_on_page(s, m, sale):
    txn = s.case.online_txn(cancel_on_page(s, m, sale.txn, due(s, m, sale)))
    s.books.refund(m, sale, due(s, m, sale), ONLINE, s.today, new_lot=s.case.lot_of(txn))


@action(1, lambda s, m: is_on_page(s, m) and [lot for lot in m.packages() if lot.due(False)], "refund elsewhere")
def refund_package_on_page(s, m, lot):
    cancel_on_page(s, m, lot.id, lot.due(False))
    s.books.cancel_onto_card(m, lot, False)
    number_new_lot(s, m)


@action(3, lambda s, m: can_pay(s, m) and m.packages(), "refund elsewhere")
def refund_package_at_hq(s, m, lot):
    """HQ pays if no store can."""
    (cause, is_by_merchant), has_store = any_cause(s), lot.issuer in s.case.stores
    s.note(f"{lot.id} of {lot.issuer}")
    s.case.hq(f"accounts/{m.account}/packages/{lot.id}/cancel", cause=cause, expected_amount=lot.due(is_by_merchant),
              to="stored_value" if has_store else "cash", **WHY)
    if has_store:
        s.books.cancel_onto_card(m, lot, is_by_merchant)
    else:
        s.books.pay_out(m, lot, is_by_merchant, HQ)
    number_new_lot(s, m)


def refundable_payments(s, m):
    return [p for p in m.payments if p.state == "credited" and m.status == "active" and not p.bought.is_transferred
            and (p.bought in refundable_lots(m) if isinstance(p.bought, Lot) else due(s, m, p.bought))]


@action(2, refundable_payments, "refund elsewhere")
def refund_payment(s, m, payment):
    s.note(payment.terms["id"])
    s.case.hq(f"crm/accounts/{m.account}/payments/{payment.number}/refund", cause="customer", **WHY)
    wait_until(lambda: s.case.payment(payment.number).get("state") != "refunding")
    payment.state = "refunded"
    if isinstance(payment.bought, Lot):
        payment.paid_out = s.books.pay_out(m, payment.bought, False, ONLINE)
    else:
        payment.paid_out = s.books.refund(m, payment.bought, due(s, m, payment.bought), ONLINE, s.today)


# Cards and numbers

def change_card(s, m, change, card, **body):
    named = {"card_no": card.number} if card.number else {"account": m.account, "card_id": card.id}
    s.case.hq(f"cards/{change}", **named, **body, **WHY)


@action(2, lambda s, m: m.status == "active", "block")
def block(s, m, _):
    for card in m.cards:
        if not card.is_blocked:
            change_card(s, m, "block", card)
            card.is_blocked = True
    m.end_session(s.case.step)


@action(8, lambda s, m: m.status == "blocked" and m.cards)
def unblock(s, m, card):
    change_card(s, m, "unblock", card)
    card.is_blocked = False


@action(2, lambda s, m: not m.is_closed and m.cards, "new card")
def replace_card(s, m, card):
    m.cards[m.cards.index(card)] = new = Card(s.unique("6555"))
    change_card(s, m, "replace", card, new_card_no=new.number)
    m.end_session(s.case.step)


@action(2, lambda s, m: m.phone and not m.is_closed, "new number")
def change_number(s, m, _):
    m.change_phone(s.unique("137"), s.case.step)
    s.case.hq(f"accounts/{m.account}/member", phone=m.phone, **WHY)


# The whole member

@action(3, lambda s, m: not m.is_closed and [x for x in s.members if x is not m and not x.is_closed], "merge")
def merge(s, gone, m):
    s.note(f"into {m.label}")
    s.case.hq(f"accounts/{gone.account}/merge", into=m.account, **WHY)
    s.members.remove(gone)
    s.touched.remove(gone)
    s.touch(m)

    m.merges += [*gone.merges, (s.today, list(m.periods)), (s.today, list(gone.periods))]
    gone.end_session()
    m.end_pass()
    m.opened_on, m.paid_by_code_on = min(m.opened_on, gone.opened_on), max(m.paid_by_code_on, gone.paid_by_code_on)
    if m.session and m.session.step < gone.regained_at:
        m.ended_sessions.append(m.session)
    if gone.regained_at:  # a later session ends too if it rests on an earlier proof
        m.session = None
    m.regained_at = max(m.regained_at, gone.regained_at)
    if m.phone:
        gone.change_phone(None)
    else:
        m.name, m.phone, m.needs_proof = gone.name, gone.phone, False
    for name in ("kin", "cards", "former_phones", "points", "coupons", "sales", "periods", "subscriptions", "payments",
                 "appointments", "tickets", "ended_sessions", "ended_passes", "joiners", "promised", "check_ins",
                 "refunded_for_givers"):
        setattr(m, name, getattr(m, name) + getattr(gone, name))
    m.lots.update(gone.lots)
    m.keep_refunds()
    m.pin = m.pin or gone.pin
    m.refusals, m.agreed_at = m.refusals | gone.refusals, max(m.agreed_at, gone.agreed_at)
    m.awarded_until = max(filter(None, [m.awarded_until, gone.awarded_until]), default=None)


def has_value(s, m):
    return bool(refundable_lots(m)) or any(period.due(s.today) for period in m.queue())


@action(1, lambda s, m: bool(m.phone), "erasure")
def erase(s, m, _):
    hashes = s.case.chain.sql("SELECT encode(phone, 'hex') FROM trib.member_change"
                              f" WHERE account = ANY (trib.kin('{as_uuid(m.account)}')) AND length(phone) > 0")
    code = refusal(s.case.hq, f"accounts/{s.random.choice(m.kin)}/member/forget", **WHY)
    is_owed = any(row["account"] in m.kin for row in s.case.debts())
    is_out_of_reach = (has_value(s, m) or is_owed) and (m.is_closed or not any(card.number for card in m.cards))
    expect("the erasure's refusal", code, "value_without_card" if is_out_of_reach else None)
    if code:
        s.note(code)
        return
    s.erased += [m.name, m.phone, *m.former_phones, *(row[0] for row in hashes)]
    m.change_phone(None, s.case.step)
    for payment in m.payments:
        if m.is_closed and payment.state == "credited":
            payment.state = "deleted"
    m.end_subscriptions()
    m.name, m.appointments, m.tickets, m.refusals, m.agreed_at = None, [], [], {}, 0
    m.joiners = []
    for joiner in [x for friend in s.members for x in friend.joiners if x.referrer in m.kin]:
        joiner.referrer = None


@action(1, lambda s, m: not m.is_closed or has_value(s, m), "closing the account")
def close_account(s, m, _):
    cause, is_by_merchant = any_cause(s)
    periods = sorted((p for p in m.queue() if p.sale), key=lambda p: (-p.first_day.toordinal(), p.sale.store))
    refunds = [(period.sale, period.due(s.today)) for period in periods]
    s.books.received = {}
    amount = sum(s.books.refund(m, sale, fen, HQ, s.today, is_by_merchant=is_by_merchant)
                 for sale, fen in refunds if fen)
    while lots := refundable_lots(m):
        amount += s.books.pay_out(m, next_to_pay_out(lots), is_by_merchant, HQ)
    s.books.received = None
    expect("the preview", s.case.hq(f"accounts/{m.account}/closing?cause={cause}")["amount"], amount)
    s.case.hq(f"accounts/{m.account}/close", cause=cause, expected_amount=amount, to="cash", **WHY)

    for period in reversed(m.unfinished(s.today)):
        if period.sale is None:
            period.days_kept, period.ended_on = period.days_begun(s.today), s.today
    m.is_closed, m.points, m.coupons = True, min(m.points, 0), 0
    m.promised.clear()
    m.end_session(s.case.step)
    m.end_subscriptions()
    for appointment in m.coming_appointments(s.today):
        appointment.state = "cancelled"


# The whole chain. These events return what each seed's model must do.

def close_store(case):
    def follow(s):
        for m in s.members:
            if m.home == STORES[2]:
                m.home = STORES[0]
            for appointment in m.coming_appointments(s.today):
                if appointment.store == STORES[2]:
                    appointment.state = "cancelled"

    case.close_store(STORES[2])
    return follow


def replace_host(case):
    old = case.chain.replace(STORES[1])
    wait_until(lambda: case.hq(f"stores/{STORES[1]}/incarnations")["items"][0]["state"] == "ended")
    case.chain.kill(old)
    wait_until(lambda: case.chain.health(case.chain.store(STORES[1])).get("history") == "complete")
    case.wait_for_clocks()
    return lambda s: None


def change_rules(changes):
    """Publishes the first rules with {id: its changed fields, or None to leave it out}. No member's model changes."""
    def publish(case):
        case.publish({**RULES, **{
            kind: [{**rule, **changes.get(rule["id"], {})} for rule in RULES[kind] if changes.get(rule["id"], True)]
            for kind in ("top_ups", "packages", "memberships", "promotions")}})
        return lambda s: None
    return publish


def count_kept_rows(case):
    """{table: its number of rows} of those tables of the database that are kept outside. A tier status that still
    has its first number was never sent, and says the same as no row."""
    tables = case.chain.sql("SELECT name FROM trib.table_class WHERE class = 'kept_outside' AND name NOT LIKE 'host.%'")
    conditions = {"trib.tier_status": "tier_no > 0"}
    query = " UNION ALL ".join(f"SELECT '{table}', count(*) FROM {table} WHERE {conditions.get(table, 'true')}"
                               for table, in tables)
    return {table: int(count) for table, count in case.chain.sql(query)}


def restore(case):
    """Each seed takes a step after the dump, of a kind that a restore must not lose."""
    def follow(s):
        for m in s.members if has_lost_entries else []:
            m.end_pass()

    dump, epoch = case.chain.dump(), case.chain.state_of_books()[1]
    kept = [a for a in ACTIONS if a.run.__name__ in ("top_up", "buy_package", "buy_membership", "start_payment")]
    kept += [a for a in ACTIONS
             if a.run in (pause, transfer_package, transfer_period, refund_package_at_hq, close_account)]
    case.each(lambda s: s.act(s.members, kept))
    case.rest()
    case.pay_debts()
    before, last_send_us = count_kept_rows(case), case.chain.sql("SELECT last_send_us FROM crm.sender")[0][0]
    case.chain.kill(case.chain.crm())
    case.chain.restore(dump)
    case.chain.wait_books(epoch=epoch)
    case.chain.wait_in_books()
    has_lost_entries = case.chain.state_of_books()[1] > epoch
    case.start_crm()
    case.wait_trusted()
    case.wait_online()
    wait_until(lambda: case.chain.sql(f"SELECT 1 FROM crm.sender WHERE last_send_us >= {last_send_us}"),
               what="trib-crm notices lost sends, for which it pauses the campaigns, which")
    case.run_campaigns()
    case.rest()
    expect("tables that have lost rows", [x for x, count in count_kept_rows(case).items() if count < before[x]], [])
    return follow


# {week: (column, event)}. The first renewals are due in week 5.
SCHEDULE = {
    1: ("change of the rules", change_rules({"ten": None, "gold-month": None, "massage": {"uses": 5, "list": 2500}})),
    2: ("change of the rules", change_rules({"bonus": {"steps": [{"paid": 10000, "bonus": 700}]}})),
    3: ("restore", restore),
    4: ("closing the store", close_store),
    5: ("new host", replace_host),
    6: ("change of the rules", change_rules({"gold-month": {"price": 2800}, "swim-month": {"tier": "silver"}})),
    7: ("change of the rules", change_rules({"swim-month": {"price": 3500}, "gold-year": {"months": 6}})),
}
COLUMNS = {a.column for a in ACTIONS if a.column} | {column for column, _ in SCHEDULE.values()}
