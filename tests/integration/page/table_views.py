"""Compares the model with what tills, the console's API, the member's page and the views of `book` show."""

import calendar
import collections
import json
import re

from message_case import as_uuid
from table_chain import TIERS
from table_features import follow_sign_in
from table_model import DAY, HQ, ONLINE, Session, expect

# The tables of trib-crm that may name an erased account. They have what follows from the books, and money's way back.
KEPT_AFTER_ERASURE = ("erasure", "event", "member", "payment", "prediction", "visit")
EVENTS_AFTER_ERASURE = r"^(entry\.|member\.forgotten)"
# (account, what, its figures) for these accounts. It is one statement for all seeds, because planning it takes long.
BOOK = """
    SELECT * FROM (
        SELECT account, 'account', json_build_object('status', status, 'principal', principal, 'bonus', bonus,
                                                     'points', points, 'points owed', points_owed,
                                                     'tier', coalesce(tier, ''), 'home', home_store)
        FROM book.account_balance
        UNION ALL
        SELECT account, 'lots', json_build_array(lot, sum(principal), sum(bonus))
        FROM book.liability GROUP BY account, lot
        UNION ALL
        SELECT account, 'packages', json_build_array(last_day, uses_left) FROM book.package WHERE uses_left > 0
        UNION ALL
        SELECT account, 'coupons', to_json(principal) FROM book.holding WHERE unit = 'uses'
        UNION ALL
        SELECT account, 'unearned', json_build_array(txn, unearned)
        FROM book.membership WHERE period = '{day:%Y-%m}' AND unearned > 0
        UNION ALL
        SELECT account, 'paid days', to_json(trib.count_all_days(
            paid_days * multirange(daterange('{day}', last_day, '(]'))))
        FROM trib.membership_held WHERE last_day > '{day}'
    ) x
    WHERE account = ANY ({accounts})"""
FIGURES = r"""
    SELECT substring(ledger_account FROM '\((\w+),'), 'cash', sum(debit - credit)
    FROM book.trial_balance WHERE ledger_account LIKE 'tender_clearing%' GROUP BY 1
    UNION ALL
    SELECT entity, 'liability', sum(principal) FROM book.liability GROUP BY 1
    UNION ALL
    SELECT entity, name, sum(fen)
    FROM book.result, LATERAL (VALUES ('revenue', revenue + breakage), ('cost', promotion_cost + losses)) x(name, fen)
    GROUP BY 1, 2
    UNION ALL
    SELECT entity, 'settlement', sum(fen)
    FROM book.settlement, LATERAL (VALUES (creditor_entity, net), (debtor_entity, -net)) x(entity, fen)
    GROUP BY 1"""


def kin_of(*members):
    return "'{%s}'::uuid[]" % ",".join(as_uuid(account) for m in members for account in m.kin)


def expected(s, m):
    """All that some view shows. Each view returns the keys that it has."""
    day, periods = s.today, m.unfinished(s.today)
    month_end = day.replace(day=calendar.monthrange(day.year, day.month)[1])
    bought = [p for holder in s.members for p in holder.unfinished(day) if p.sale in m.sales]
    return {
        "status": m.status, "principal": m.balance("principal"), "bonus": m.balance("bonus"),
        "points": max(m.points, 0), "points owed": max(-m.points, 0),
        "lots": sorted([lot.id, lot.principal, lot.bonus] for lot in m.lots.values() if lot.value),
        "packages": sorted([str(lot.last_day), lot.value // lot.per_use] for lot in m.packages()),
        "uses": collections.Counter(str(lot.last_day) for lot in m.packages() for _ in range(lot.value // lot.per_use)),
        "refunds of packages": {lot.id: [lot.due(False), lot.due(True)] for lot in m.packages()},
        "coupons": m.promised.total() + m.coupons * bool(s.case.rule("promotions", "ten")),
        "coupons, also void ones": m.promised.total() + m.coupons, "home": m.home,
        "tier": max(m.tiers(day), key=TIERS.index, default=""), "tiers": m.tiers(day),
        "periods": sorted((str(p.first_day), str(p.last_day)) for p in periods),
        "periods kept": sorted((str(p.first_day), str(p.last_day)) for p in periods if not p.given_on),
        "paid until": {p.tier: str(m.paid_until(p.tier)) for p in periods},
        "paid days": len(set(m.paid_days(day + DAY))), "entries left": m.entries_left(store_in_turn(s), day),
        "pauses": {(str(x.first_day), str(x.last_day), x.is_free) for thing in m.pausable(day)
                   for x in thing.pauses if x.is_unfinished(day) and x.first_day <= thing.last_day},
        "refunds of periods": {p.sale.txn: p.due(day) for p in periods if p.due(day)},
        "unearned": {p.sale.txn: p.due(month_end) for p in bought if p.due(month_end)},
        "name": m.name, "refuses offers": m.refuses_offers,
        "subscriptions": {x.id for x in m.active_subscriptions()},
        "agreements": {x.id for x in m.active_subscriptions() if x.method != "stored_value"},
        "appointments": {a.id: a.state for a in m.appointments},
        "coming appointments": {a.id for a in m.coming_appointments(day)},
        "tickets": set(m.tickets),
        "unfinished payments": {p.number: p.state for p in m.payments if p.state in ("created", "credited")},
        "paid back": [p.paid_out for p in m.payments],
    }


def read_account(s, answer):
    """Tills and the console get an account in the same form."""
    periods = [p for p in answer.get("memberships", []) if p["last_day"] >= str(s.today)]
    packages, balance = answer.get("packages", []), answer["balance"]
    return {
        "status": answer["status"], "principal": balance["principal"], "bonus": balance["bonus"],
        "points": balance["points"],
        "packages": sorted([p["last_day"], p["uses_left"]] for p in packages),
        "refunds of packages": {int(p["lot"]): [p["refund"]["customer"], p["refund"]["merchant"]] for p in packages},
        "coupons": len(answer.get("coupons", [])),
        "tier": answer.get("tier") or "", "tiers": {answer.get("tier"), *answer.get("other_tiers", [])} - {None, ""},
        "periods": sorted((p["first_day"], p["last_day"]) for p in periods),
        "paid until": {tier: day for tier, day in answer.get("paid_until", {}).items()
                       if day >= str(s.today) and tier != "platinum"},
        "pauses": {(x["first_day"], x["last_day"], x["free"]) for x in answer.get("pauses", [])},
        "refunds of periods": {p["txn"]: p["refund"] for p in periods if p["refund"]},
    }


def store_in_turn(s):
    """A look makes a store ask HQ. Only one store looks after a step, so the others go on with what HQ sends them."""
    return s.case.stores[len(s.history) % len(s.case.stores)]


def till(s, m):
    answer = s.case.at(store_in_turn(s), f"accounts/{m.account}")
    return {**read_account(s, answer), "entries left": sum(x["left"] for x in answer.get("included", []))}


def console(s, m):
    def items(name):
        return s.case.hq(f"crm/{name}?account={m.account}")["items"]

    seen = read_account(s, s.case.hq(f"accounts/{m.account}"))
    seen["name"] = (s.case.hq(f"accounts/{m.account}/member")["member"] or {}).get("name")
    if m.subscriptions:
        seen["subscriptions"] = {x["id"] for x in items("renewals") if x["state"] != "ended"}
    if m.appointments:
        seen["appointments"] = {x["id"]: x["state"] for x in items("appointments")}
    if m.tickets:
        seen["tickets"] = {str(x["id"]) for x in items("tickets")}
    if m.payments:
        seen["unfinished payments"] = {x["number"]: x["state"] for x in items("payments")
                                       if x["state"] not in ("refunded", "closed") and x["number"].startswith("OL")}
    return seen


def read_book(case, members):
    """{(account, what): rows}, which book() finds in `case.book_rows`."""
    rows = collections.defaultdict(list)
    for account, what, row in case.chain.sql(BOOK.format(accounts=kin_of(*members), day=case.today)):
        rows[account, what].append(json.loads(row))
    return rows


def book(s, m):
    def rows(what):
        return [row for account in m.kin for row in s.case.book_rows[as_uuid(account), what]]

    expect(f"{m.label}, accounts in the books", len(rows("account")), len(m.kin))
    return {**rows("account")[0], "lots": sorted(rows("lots")), "packages": sorted(rows("packages")),
            "coupons, also void ones": sum(rows("coupons")), "unearned": dict(rows("unearned")),
            "paid days": sum(rows("paid days"))}


def gateways(s, m):
    known = s.case.gateways.agreements
    return {"agreements": {x.id for x in m.subscriptions if known.get(x.id, {}).get("state") == "signed"},
            "paid back": [s.case.refunded(p.number) for p in m.payments]}


def page(s, m):
    if not m.session:
        return {}
    first = m.session.visitor.get("/")
    expect(f"signed in, at '{first.text[:200]}'", "Balance ¥" in first.text, True)
    history, items = (m.session.visitor.get(path).text for path in ("/history", "/coupons"))
    tier = re.search("href=/benefits>(?:<svg.*?</svg>)?(.*?)</a>", first.html)[1]

    def figure(label, text):
        sign, whole, fen = re.search(label + r" (¥?)([\d,]+)(?:\.(\d\d))?", text).groups()
        return int(whole.replace(",", "")) * (100 if sign else 1) + int(fen or 0)

    return {
        "status": "blocked" if "Your card is blocked" in first.text else "active",
        "principal": figure("Paid in", history), "bonus": figure("Bonus", history),
        "points": figure("Points", first.text), "coupons": figure("Coupons", first.text),
        "tier": "" if tier == ("Paused" if "Paused until" in first.text else "Member") else tier,
        "uses": {day: int(n) for n, day in re.findall(r"(\d+) left \D*([\d-]{10})", items)},
        "periods kept": sorted(re.findall(r"(?<!Paused from )([\d-]{10}) to ([\d-]{10})", items)),
    }


def further_pages(s, m):
    if not m.session:
        return {}
    get = m.session.visitor.get
    seen = {"refuses offers": "Send me offers" in get("/messages").text}
    if m.subscriptions:
        seen["subscriptions"] = set(get("/renewal").values("id"))
    if m.appointments:
        seen["coming appointments"] = set(map(int, get("/appointments").values("id")))
    if m.tickets:
        seen["tickets"] = set(re.findall(r"/ticket\?id=(\d+)", get("/tickets").html))
    return seen


BOOK_VIEWS = (book, gateways)
STEP_VIEWS = (*BOOK_VIEWS, till, page)
ALL_VIEWS = (*STEP_VIEWS, console, further_pages)


def compare(s, m, views):
    model = expected(s, m)
    for view in views:
        for key, value in view(s, m).items():
            expect(f"{m.label}, {view.__name__}, {key}", value, model[key])


def check_access(s, m):
    """Ended sessions and passes give nothing, only the present number finds the account, and an erasure is complete."""
    for its_pass in filter(None, [*m.ended_passes, m.code_pass]):
        expect(f"{m.label}, a pass", s.case.ask_for_code(*its_pass)["result"],
               "ok" if its_pass is m.code_pass else "pass_ended")
    for session in m.ended_sessions:
        expect(f"{m.label}, an ended session shows the account", "Balance ¥" in session.visitor.get("/").text, False)
    phones = [*m.former_phones, *filter(None, [m.phone])]
    if s.searched.get(m) != (m.phone, phones):
        had, known = s.searched.get(m, (None, []))
        for phone in [phone for phone in phones if phone == had or phone not in known]:
            for store in [store_in_turn(s)] if phone == m.phone else s.case.stores:
                found = [x["account"] for x in s.case.at(store, "cards/search", phone=phone)["accounts"]]
                expect(f"{m.label}, {store} finds by {phone}", found, [m.account] * (phone == m.phone))
        if not m.phone:
            check_erased(s, m)
    m.ended_sessions, m.ended_passes, s.searched[m] = [], [], (m.phone, phones)


def sign_in(s, m):
    """Give a member a new session, if they can have one. The code alone must show what they are charged for."""
    if m.session or not m.phone or m.is_closed:
        return
    visitor = s.case.prove_number(m.phone)
    expect(f"{m.label}, subscriptions by the code alone", set(visitor.get("/renewal").values("id")),
           {x.id for x in m.active_subscriptions()})
    if "Balance ¥" in visitor.get("/").text:
        expect(f"{m.label}, the code alone is enough", True, not m.needs_proof)
    elif m.card_number() and not (m.pin and m.regained_at):
        visitor.post("/proof", card_last4=m.card_number()[-4:])
    elif m.pin:
        visitor.post("/proof", pin=m.pin)
    else:
        return
    m.session, m.needs_proof = Session(visitor, s.today, s.case.step), False
    follow_sign_in(s, m)
    compare(s, m, [page])


def check_erased(s, m):
    """A new table of trib-crm with a column `account` is checked without any change here."""
    tables = [row[0] for row in s.case.chain.sql(
        "SELECT c.oid::regclass FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid AND attname = 'account'"
        f" WHERE relnamespace = 'crm'::regnamespace AND relkind = 'r' AND relname NOT IN {KEPT_AFTER_ERASURE}")]
    rows = [f"SELECT '{table}' FROM {table} WHERE account = ANY ({kin_of(m)})"
            for table in [*tables, "trib.member_change", "trib.member_locked"]]
    rows += [f"SELECT type FROM crm.event WHERE account = ANY ({kin_of(m)}) AND type !~ '{EVENTS_AFTER_ERASURE}'"]
    expect(f"{m.label}, tables after the erasure", s.case.chain.sql(" UNION ".join(rows)), [])
    for store in s.case.stores:
        for account in m.kin:
            answer = s.case.chain.till(store, "GET", f"/v1/accounts/{account}")[2]
            expect(f"{m.label}, the member at {store}", answer.get("member"), None)


def money_differences(case, seeds):
    """{(entity, figure): by how much the books exceed the model}. The model's settlement is what makes each entity's
    cash and settlement equal its revenue and liability less its costs."""
    model = collections.Counter()
    for s in seeds:
        model.update(s.books.figures)
    for x in {HQ, ONLINE, *(party for party, _ in model)}:
        model[x, "settlement"] = model[x, "revenue"] + model[x, "liability"] - model[x, "cost"] - model[x, "cash"]
    books = collections.Counter({(entity, name): int(fen) for entity, name, fen in case.chain.sql(FIGURES)})
    books.subtract(model)
    return {key: fen for key, fen in sorted(books.items()) if fen}
