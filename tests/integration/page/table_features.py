"""The actions by which a member gets and uses what the table's rows name, and what the passing of days does to it."""

import re

from harness import wait_until
from member_page import PIN
from message_case import CONSENT, as_uuid
from table_chain import CHAIRS, COUPON, TIERS, WHY, refusal
from table_model import (DAY, ONLINE, Appointment, Card, Joiner, Lot, Member, Payment, Period, Sale, Session,
                         Subscription, expect)
from table_seed import action

TENDERS, GATEWAYS = ("cash", "bank_card"), ("wechat", "alipay")
BALANCE_MAX = 60000  # for a top-up. It keeps the members far below the legal limits


def can_pay(_, m):
    return m.status == "active" and bool(m.card_number() or m.phone)


def is_on_page(_, m):
    return m.status == "active" and bool(m.session)


def card_of(m):
    return {"card_no": m.card_number()} if m.card_number() else {"account": m.account}


def proof_of(m):
    return {**card_of(m), **({"pin": m.pin} if m.pin else {})}


def submit(m, path, **fields):
    page = m.session.visitor.post(path, **fields)
    expect(f"the page {path}", (page.status, page.error), (200, None))
    return page


# Members

def join(s):
    """A new member: of a store, from an old system with paid days, or from a poster without a card. Another member
    refers the last kind."""
    how = s.random.choice(["store"] * 4 + ["import", "page"])
    record, card, store = {"name": s.unique("Wang"), "phone": s.unique("137")}, Card(s.unique("6555")), s.any_store()
    pin = PIN if how == "page" or how == "store" and s.random.random() < 0.3 else None
    m = Member(f"m{s.counts['join']}", None, card, **record, pin=pin)
    m.home, referrer = store, None
    s.begin("join", m)
    if how == "store":
        answer = s.case.at(store, "cards", **proof_of(m), member={**record, "consent": {"text": CONSENT["text"]}})
    elif how == "import":
        m.periods.append(Period("gold", None, s.today, (0, (0, 0, next(s.serials))), 20))
        (answer,) = s.case.hq("imports", **WHY, rows=[{
            "card_no": card.number, "store": store, "tier": "gold", "tier_until": str(s.today + 19 * DAY),
            "member": {**record, "consent": CONSENT}}])["items"]
    else:
        card.number, m.needs_proof = None, False
        m.session = Session(s.case.prove_number(m.phone), s.today, s.case.step)
        referrer = next((x for x in s.members if is_on_page(s, x)), None)
        code = re.search(r"\b\d{8}\b", referrer.session.visitor.get("/referral").text)[0] if referrer else ""
        submit(m, "/register", name=m.name, pin=PIN, pin_again=PIN, consent="yes", store=store, referral_code=code)
        m.agreed_at, m.is_from_poster = s.case.step, True
        (answer,) = wait_until(lambda: s.case.hq("cards/search", phone=m.phone)["items"])
        card.id = s.case.hq(f"accounts/{answer['account']}")["cards"][0]["card_id"]
    m.kin = [answer["account"]]
    s.members.append(m)
    s.note(f"{how} {store} {m.account} {m.phone}")
    if how != "import":
        m.opened_on = s.today
    if m.session:
        follow_sign_in(s, m, referrer and referrer.account)


def follow_sign_in(s, m, referrer=None):
    """The first one brings the welcome coupon. A member with a PIN then turns on paying by the code."""
    if not m.joiners and m.opened_on == s.today:
        m.joiners.append(Joiner(s.case.step, s.today, referrer))
        m.promised["welcome"] += 1
        wait_until(lambda: s.case.chain.sql(f"SELECT 1 FROM trib.reward WHERE account = '{as_uuid(m.account)}'"),
                   what="the welcome coupon is given, which")
    if m.pin and m.status == "active":
        m.code_pass = m.account, s.case.as_crm("passes", {"account": m.account, "pin": m.pin})["pass"]


def follow_referrals(s):
    """All earlier sales are at least a week old. Of merged joiners, only the first counts."""
    firsts = {min(m.joiners, key=lambda x: x.step): m for m in s.members if m.joiners}
    for m in s.members:
        earned = [x for x, friend in firsts.items()
                  if x.referrer in m.kin and friend is not m and friend.opened_on >= x.day - 30 * DAY
                  and sum(sale.rest for sale in friend.sales if sale.store != ONLINE) > friend.refunded_for_givers
                  and not any(y.is_rewarded for y in friend.joiners)]
        if earned and m.status == "active":
            s.begin("referral", m)
            min(earned, key=lambda x: x.step).is_rewarded = True
            m.promised["referral"] += 1


# Balance, points, packages and coupons

def new_lot(s, txn, paid, rule, **more):
    """`rule` is that of a package, or of the top-ups' bonus."""
    lot = Lot(s.case.lot_of(txn), txn.split("-")[0], paid, txn=txn, **more)
    if "uses" in rule:
        lot.issued_bonus, lot.per_use = rule["uses"] * rule["list"] - paid, rule["list"]
        lot.begins_on, lot.valid_days = s.today, rule["valid_days"]
    elif paid >= rule["steps"][0]["paid"]:
        lot.issued_bonus = rule["steps"][0]["bonus"]
    return lot


def taken_by(s, m, order, stored, is_use=False):
    """The model takes from the entry which lots have paid, because that depends on which store held them."""
    taken = [(m.lots[lot], *parts) for lot, *parts in s.case.taken_by(order["txn"])] if stored else []
    expect("stored value taken", sum(principal + bonus for _, principal, bonus in taken), stored)
    expect("packages taken", [bool(lot.per_use) for lot, _, _ in taken], [is_use] * len(taken))
    return taken


def add_sale(s, m, kind, order, paid, stored, tender, **more):
    taken = taken_by(s, m, order, stored, kind == "use")
    sale = Sale(kind, order["txn"].split("-")[0], order["txn"], order.get("order_no"), paid, tender, taken, **more)
    return s.books.sell(m, sale)


def sell(s, m, store, kind, price, body, **more):
    stored, tender = s.random.choice([0, min(m.balance(), price)]), s.random.choice(TENDERS)
    tenders = [{"type": t, "amount": x} for t, x in (("stored_value", stored), (tender, price - stored)) if x]
    proof = proof_of(m)
    if m.code_pass and kind == "goods" and m.paid_by_code_on < s.today:  # one such sale is within the day's limit
        proof, m.paid_by_code_on = {"card_no": s.case.ask_for_code(*m.code_pass)["code"]}, s.today
        s.counts["pay_by_code"] += bool(stored)
    order = s.order(store, "sales", **proof, **body, tenders=tenders)
    return add_sale(s, m, kind, order, price, stored, tender, **more)


def pay_in(s, m, paid, rule, **body):
    tender = s.random.choice(TENDERS)
    order = s.order(s.any_store(), "top-ups", **card_of(m), paid=paid, tender=tender, **body)
    s.books.top_up(m, new_lot(s, order["txn"], paid, rule, tender=tender, order=order))


@action(5, lambda s, m: can_pay(s, m) and m.balance() < BALANCE_MAX and [3000, 10000, 12345])
def top_up(s, m, paid):
    pay_in(s, m, paid, s.case.rule("top_ups", "bonus"))


@action(3, lambda s, m: can_pay(s, m) and s.case.rules["packages"])
def buy_package(s, m, rule):
    pay_in(s, m, rule["price"], rule, package=rule["id"])


@action(10, lambda s, m: can_pay(s, m) and m.balance() and s.case.rules["packages"])
def buy_package_from_balance(s, m, rule):
    stored = min(m.balance(), s.random.choice([4000, rule["price"]]))
    rest = {"paid": rule["price"] - stored, "tender": s.random.choice(TENDERS)} if stored < rule["price"] else {}
    order = s.order(s.any_store(), "top-ups", **proof_of(m), package=rule["id"], from_balance=stored, **rest)
    s.books.top_up(m, new_lot(s, order["txn"], rule["price"], rule, order=order, taken=taken_by(s, m, order, stored)))


def can_save(s, m):
    """On the day of a refund, the tier holds by the period that waits. That one has no used day to cover savings."""
    return can_pay(s, m) and not any(p.ended_on == s.today and p.holds_on(s.today) for p in m.unfinished(s.today))


@action(5, can_save)
def buy_goods(s, m, _):
    """A tier saves a fen or two, and so all sales less than the price of a day. Savings then never lower a refund."""
    store, amount = s.any_store(), s.random.choice([10, 20])
    has_coupon = bool(m.coupons and s.case.rule("promotions", "ten")) and s.random.random() < 0.6
    discount = len(m.tiers(s.today)) * amount // 10 + COUPON * has_coupon
    s.case.at(store, f"accounts/{m.account}")  # the cashier looks the member up
    amounts = dict.fromkeys(TIERS, amount) | {"plain": 400 * amount}
    body = {"lines": [{"sku": sku, "qty": 1000, "amount": fen} for sku, fen in amounts.items()],
            "coupons": ["ten"] * has_coupon}
    sell(s, m, store, "goods", sum(amounts.values()) - discount, body, discount=discount, has_coupon=has_coupon,
         saved_on=s.today)


@action(5, lambda s, m: can_pay(s, m)
        and any(s.today <= x.last_day and not x.is_paused(s.today) for x in m.packages()))
def use_package(s, m, _):
    order = s.order(s.any_store(), "sales", **proof_of(m), package="massage", uses=1)
    lot = m.lots[int(order["lot"])]
    expect("the package is paused", lot.is_paused(s.today), False)
    add_sale(s, m, "use", order, lot.per_use, lot.per_use, None)


@action(3, lambda s, m: can_pay(s, m) and [rule for rule in s.case.rules["promotions"] if rule["id"] == "ten"])
def get_coupon(s, m, rule):
    answer = s.case.hq("coupons", rule=rule["id"], items=[{"account": m.account, "key": s.unique("K")}], **WHY)
    expect("the coupon", answer["items"][0]["result"], "issued")
    m.coupons += 1


@action(2, lambda s, m: m.status != "active" and [card.number for card in m.cards if card.number])
def pay_in_vain(s, m, number):
    code = refusal(s.order, s.any_store(), "sales", card_no=number, amount=100, **({"pin": m.pin} if m.pin else {}))
    expect("a sale", code, "card_blocked")


# Memberships and subscriptions

def wants_days(s, m):
    """A subscriber seldom buys more, or few renewals would become due."""
    return can_pay(s, m) and len(m.unfinished(s.today)) < 4 and (not m.active_subscriptions() or s.case.step % 4 == 0)


@action(9, wants_days)
def buy_membership(s, m, _):
    plans = s.case.rules["memberships"]
    (plan,) = s.random.choices(plans, [3 if plan.get("months") == 1 else 1 for plan in plans])
    agreed = {"price": plan["min_price"]} if "min_price" in plan and s.random.random() < 0.5 else {}
    sale = sell(s, m, s.any_store(), "membership", (agreed or plan)["price"], {"membership": plan["id"], **agreed})
    m.add_period(plan, sale, s.today, s.case.entry(sale.txn))


def add_online_period(s, m, plan, txn, tender):
    sale = add_sale(s, m, "membership", {"txn": txn}, plan["price"], plan["price"] * (tender == "stored_value"), tender)
    m.add_period(plan, sale, s.today, s.case.entry(txn))
    return sale


@action(1, can_pay)
def get_award(s, m, _):
    m.awarded_until = s.today + 8 * DAY
    s.case.hq(f"accounts/{m.account}/tier", tier="platinum", until=str(m.awarded_until), **WHY)


def plans_to_renew(s, m):
    taken = [x.plan["tier"] for x in m.active_subscriptions()]
    return [plan for plan in s.case.rules["memberships"] if plan.get("months") == 1 and plan["tier"] not in taken
            and m.renewable_plan(plan["tier"]) == plan["id"] and m.paid_until(plan["tier"]) >= s.today]


@action(20, lambda s, m: is_on_page(s, m) and plans_to_renew(s, m))
def subscribe(s, m, plan):
    method, page = s.random.choice(["stored_value", *GATEWAYS]), m.session.visitor.get("/renewal")
    s.note(f"{plan['id']} {method}")
    offers = re.findall(f'We renew “{plan["id"]}”.*?name=offer value="(\\w+)"', page.html)
    expect(f"offers in '{page.text}'", len(offers), 1)
    signing = submit(m, "/renewal", offer=offers[0], method=method, agree="yes")
    if method in GATEWAYS:
        s.case.gateways.sign(s.case.open_signing(signing))
    (its_id,) = wait_until(lambda: set(m.session.visitor.get("/renewal").values("id")) - set(page.values("id")))
    m.subscriptions.append(Subscription(its_id, plan, method, s.case.step))


@action(0.5, lambda s, m: m.session and m.active_subscriptions())
def unsubscribe(s, m, subscription):
    submit(m, "/renewal/cancel", id=subscription.id)
    subscription.is_active = False


def has_ended(m, subscription, day):
    tier = subscription.plan["tier"]
    return (m.renewable_plan(tier) != subscription.plan["id"] or (day - m.paid_until(tier)).days > 60
            or any(x.plan["id"] == subscription.plan["id"] and x.step > subscription.step
                   for x in m.active_subscriptions()))


def is_due(s, m, subscription):
    """Whether the paid days end, and the plan is on sale as agreed or cheaper."""
    agreed, plan = subscription.plan, s.case.rule("memberships", subscription.plan["id"])
    return (plan and plan["price"] <= agreed["price"] and {**plan, "price": 0} == {**agreed, "price": 0}
            and m.paid_until(plan["tier"]) <= s.today)


def follow_renewals(s, m):
    """The day of a charge depends on notices and on the gateway, which other tests cover. The model takes the charges
    from the books. Each must be due and announced, and one that is due must come by the fourth morning."""
    for subscription in [x for x in m.active_subscriptions() if has_ended(m, x, s.today)]:
        subscription.is_active = False
    due = {x.plan["id"]: x for x in m.active_subscriptions() if is_due(s, m, x)}
    for txn, plan in m.subscriptions and s.case.chain.sql(
            f"SELECT concat_ws('-', '{ONLINE}', incarnation, seq), plan FROM trib.membership"
            f" WHERE account = ANY (trib.kin('{as_uuid(m.account)}')) AND business_day = '{s.today}' ORDER BY seq"):
        s.begin("renewal", m)
        s.note(f"{plan} {txn}")
        expect(f"a charge for {plan} is allowed", plan in due and m.status == "active", True)
        expect("the member has got a notice", any("month_day" in sms["values"] for phone in [m.phone, *m.former_phones]
                                                  for sms in s.case.providers.received(phone)), True)
        add_online_period(s, m, s.case.rule("memberships", plan), txn, due.pop(plan).method)

    for x in m.active_subscriptions():
        if x not in due.values():
            x.mornings_due = 0
        elif m.status == "active" and (x.method in GATEWAYS or m.balance() >= x.plan["price"]):
            x.mornings_due += 1
            expect(f"{x.plan['id']} is charged in time", x.mornings_due < 4, True)
        else:
            x.mornings_due, x.mornings_unable = 0, x.mornings_unable + 1
            x.is_active = x.mornings_unable < 3 or s.case.hq(f"crm/renewals/{x.id}")["reason"] != "payment_failed"


# Online payments

@action(6, lambda s, m: is_on_page(s, m) and not m.open_payments() and m.balance() < BALANCE_MAX
        and ["top_ups", "packages", "memberships"])
def start_payment(s, m, kind):
    rule, gateway = s.random.choice(s.case.rules[kind]), s.random.choice(GATEWAYS)
    amount = rule.get("price", 10000)
    s.note(f"{rule['id']} {gateway}")
    if kind == "memberships":
        page = submit(m, "/membership/pay", plan=rule["id"], price=amount, gateway=gateway)
    else:
        page = submit(m, "/pay", amount=amount // 100, package=rule["id"] * (kind == "packages"), gateway=gateway)
    m.payments.append(Payment(s.case.follow(page), gateway, amount, kind, rule, s.case.step))


def finish_payment(s, m, payment):
    """The member gets what they have seen or a higher bonus, or the money goes back."""
    s.begin("finish_payment", m)
    s.case.pay(payment.number)
    wait_until(lambda: s.case.payment(payment.number).get("state") not in ("created", "paid", "refunding"))
    now = s.case.rule(payment.kind, payment.terms["id"])
    if payment.kind == "top_ups" and now["steps"][0]["bonus"] > payment.terms["steps"][0]["bonus"]:
        payment.terms = now
    if m.status != "active" or payment.terms != now:
        payment.state, payment.paid_out = "refunded", payment.amount
        return
    expect("paid back", s.case.refunded(payment.number), 0)
    payment.state, txn = "credited", s.case.online_txn(payment.number)
    s.note(txn)
    if payment.kind == "memberships":
        payment.bought = add_online_period(s, m, payment.terms, txn, payment.gateway)
    else:
        payment.bought = s.books.top_up(m, new_lot(s, txn, payment.amount, payment.terms))


# Appointments, tickets and consent

@action(3, lambda s, m: m.phone and not m.is_closed and [False, True])
def book_appointment(s, m, is_in_class):
    """Any 320 seeds in a row have their own chairs and hours, and find a seat in the studio's class."""
    store, day = s.any_store(), s.today + 15 * DAY
    turn, chair = divmod(s.number % 320, len(CHAIRS))
    hour, quarter = divmod(turn * 11 + s.counts["book_appointment"] % 11, 4)
    service, resource = ("yoga", "studio") if is_in_class else ("cut", CHAIRS[chair])
    s.note(store)
    answer = s.case.hq(f"crm/accounts/{m.account}/bookings", store=store, service=service, day=str(day),
                       time=f"{hour:02}:{15 * quarter:02}", resource=resource)
    m.appointments.append(Appointment(answer["id"], store, day, is_in_class))


@action(2, lambda s, m: m.session and len(m.tickets) < 2)
def open_ticket(s, m, _):
    page = submit(m, "/tickets", kind="complaint", store=s.any_store(), text=s.unique(f"{m.name} complains "))
    m.tickets += page.values("id")


@action(2, lambda s, m: bool(m.session))
def switch_offers(s, m, _):
    if m.refuses_offers:
        submit(m, "/messages", on="marketing", consent="yes")
        m.refusals, m.agreed_at = {}, s.case.step
    else:
        submit(m, "/messages", off="marketing")
        m.refusals[m.phone] = s.case.step


def follow_morning(s):
    s.begin("morning")
    follow_referrals(s)
    for m in s.members:
        for payment in m.open_payments():
            payment.state = "closed"
        if m.session and (s.today - m.session.began_on).days > 30:
            m.session = None
        follow_renewals(s, m)
