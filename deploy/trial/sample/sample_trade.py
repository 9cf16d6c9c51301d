"""The sample chain's members, when they come, and what they do at the till.

Each day and each visit has its own prng, made from the seed. So the stores can work side by side in any order, and a
new kind of visit or event does not change the others."""

import collections
import datetime
import random

import sample_company as company
from sample_company import CATALOGUE, STORE_OF, STORES, ZONE
from sample_till import Till
from text import tr

IMPORTED_SHARE = 0.6  # of the members; the others join during the history
VISITS_A_DAY = 0.05  # for each member. Most of the time that `up` takes grows with this number.
EARLIER_VISITS, EARLIER_VISITS_MIN = 0.07, 25  # on the day of an earlier week: for each member, and at least
EARLIER_HOURS = 19  # such a day ends before the evening's offer
LEAVING_SHARE = 0.4  # of the members stop coming during the history
EVENT_MEMBERS = 11  # the first members take part in the events of sample_events.py
HOME_SHARE = 0.9  # of the visits; the others are in another store
TOP_UPS, TOP_UP_WEIGHTS = (10000, 20000, 30000, 50000, 100000), (30, 36, 20, 11, 3)
TENDERS, TENDER_WEIGHTS = ("wechat", "alipay", "cash", "bank_card"), (58, 28, 9, 5)

Visit = collections.namedtuple("Visit", "at store member seed")


def at(day, clock="00:00"):
    """The instant of a day at which the stores' clocks show hh:mm."""
    return datetime.datetime.combine(day, datetime.time.fromisoformat(clock), ZONE)


def now():
    return datetime.datetime.now(ZONE)


def new_member(prng, number, joins):
    """`joins` is the number of the day on which the member gets a card, from 0; -1 for a card of the old system."""
    born = datetime.date(1965, 1, 1) + datetime.timedelta(prng.randrange(40 * 365))
    prepays = prng.random() < 0.7
    return {"card_no": f"8866{number:05d}{prng.randrange(1000):03d}", "name": company.new_name(prng),
            "phone": f"{prng.choice((135, 138, 139, 158, 186))}{(number * 48271 + 20250607) % 10**8:08d}",
            "birthday": str(born), "home": prng.choices(STORES, [store.size for store in STORES])[0].code,
            "joins": joins, "frequency": min(prng.lognormvariate(0, 0.9), 6), "prepays": prepays,
            "tender": prng.choices(TENDERS, TENDER_WEIGHTS)[0],
            "balance": prng.randrange(20, 300) * 100 if joins < 0 and prepays else 0,
            "points": prng.randrange(500) if joins < 0 else 0, "receipt": None, "consents": prng.random() < 0.7,
            "email": f"member{number}@example.com" if prng.random() < 0.25 and joins < 0 else None}


def new_state(seed, first_day, days, n_members, weeks=0):
    """All that the trade remembers, as JSON can hold it. The first member is a regular customer with a long history."""
    prng = random.Random(f"{seed}/members")
    n_imported = int(n_members * IMPORTED_SHARE)
    members = [new_member(prng, i + 1, -1 if i < n_imported else prng.randrange(days)) for i in range(n_members)]
    members[0].update(frequency=14, prepays=True, home=STORES[0].code, balance=18600, consents=True)
    members[-1]["joins"] = days  # today
    for member in members[1:]:
        if prng.random() < LEAVING_SHARE:  # `leaves` is the number of the last day on which they may come
            first = -7 * weeks if member["joins"] < 0 else member["joins"]
            member["leaves"] = first + int((days - first) * prng.random() ** 2)
            member["frequency"] = min(member["frequency"] * 3, 6)  # so that the model can tell that they have left
    return {"seed": seed, "first_day": str(first_day), "weeks": weeks, "members": members,
            "unbilled_day": str(first_day),
            "tills": {store.code: {"days": {}, "lines": []} for store in STORES}}


def new_lines(prng, offered=CATALOGUE):
    """What a customer buys."""
    articles = prng.choices(offered, [a.popularity for a in offered], k=prng.choice((1, 1, 2, 2, 2, 3, 3, 4)))
    pieces = {article: 1 if article.price > 3000 else prng.choice((1, 1, 1, 2)) for article in articles}
    return [{"sku": article.sku, "category": article.category, "qty": 1000 * n, "amount": article.price * n}
            for article, n in pieces.items()]


def choose_store(prng, member):
    """Mostly the member's home, sometimes another store of its region, and seldom any store."""
    home, chance = STORE_OF[member["home"]], prng.random()
    if chance < HOME_SHARE:
        return home
    return prng.choice([store for store in STORES if store.region == home.region or chance > 0.96])


def choose_time(prng, day, hours):
    """The margins keep a slow visit within its hour, and so within its day and its offers."""
    hour = prng.choices(range(len(hours)), hours)[0]
    return at(day) + datetime.timedelta(hours=hour, seconds=prng.randrange(30, 3540))


class Trade:
    def __init__(self, chain, state):
        self.state, self.members = state, state["members"]
        self.first_day = datetime.date.fromisoformat(state["first_day"])
        self.opening_day = self.first_day - datetime.timedelta(weeks=state.get("weeks", 0))
        self.tills = {code: Till(chain, code, records) for code, records in state["tills"].items()}

    def prng(self, *purpose):
        return random.Random("/".join(map(str, (self.state["seed"], *purpose))))

    def visits_of(self, day):
        """A day's visits. No member comes twice, so no visit depends on one in another store."""
        number = (day - self.first_day).days
        prng = self.prng("day", number)
        if number < 0:
            return self._earlier_visits(day, number, prng) if number % 7 == 0 else []
        known = [i for i, member in enumerate(self.members) if member["joins"] < number]
        busy = company.WEEK[day.weekday()] * prng.uniform(0.93, 1.07) * (0.7 + 0.3 * len(known) / len(self.members))
        coming = self._choose(prng, known, number, round(len(self.members) * VISITS_A_DAY * busy))
        coming |= {i for i, member in enumerate(self.members) if number in (member["joins"], member.get("returns"))}
        visits = []
        for i in sorted(coming):
            member = self.members[i]
            store = STORE_OF[member["home"]] if member["joins"] == number else choose_store(prng, member)
            visits.append(Visit(choose_time(prng, day, store.hours), store.code, member, f"{number}/{i}"))
        return visits

    def _choose(self, prng, known, number, n_visits):
        """Those of the known members who come on the day with this number, by their places in the list."""
        staying = [i for i in known if self.members[i].get("leaves", number) >= number]
        return set(prng.choices(staying, [self.members[i]["frequency"] for i in staying], k=n_visits))

    def _earlier_visits(self, day, number, prng):
        """In the earlier weeks, the imported members come to their home store."""
        imported = [i for i, member in enumerate(self.members) if member["joins"] < 0]
        visits = []
        for i in sorted(self._choose(prng, imported, number,
                                     max(round(len(self.members) * EARLIER_VISITS), EARLIER_VISITS_MIN))):
            store = STORE_OF[self.members[i]["home"]]
            visits.append(Visit(choose_time(prng, day, store.hours[:EARLIER_HOURS]), store.code, self.members[i],
                                f"{number}/{i}"))
        return visits

    def serve(self, visit):
        """Do at the store's till what the member has come for."""
        till, member, prng = self.tills[visit.store], visit.member, self.prng("visit", visit.seed)
        if member.get("has_left"):
            return
        till.set_time(visit.at)
        if visit.at.date() < self.first_day:  # no stock has been delivered yet
            till.sell_for_cash(member, new_lines(prng, [a for a in CATALOGUE if a.category != company.RETAIL]))
            return
        if member.get("returns") == (visit.at.date() - self.first_day).days:
            self._spend_reward(till, member, prng)
        if member["joins"] >= 0 and "account" not in member:
            till.open_card(member)
        receipt, member["receipt"] = member["receipt"], None
        if prng.random() < 0.03 and receipt and receipt["business_day"] >= str(visit.at.date() - datetime.timedelta(7)):
            till.refund(member, receipt, lines=[{"line": 1, "qty": 1000}], reason=tr("Not as ordered", "商品与所点不符"))
        if prng.random() < 0.1 and member["points"] >= company.PRIZE_POINTS:
            till.redeem(member, company.PRIZE, company.PRIZE_POINTS)
        member["receipt"] = self._sell(till, member, prng)
        if plan := self.choose_plan(member, prng):
            till.sell_membership(member, plan)
        if member.get("uses", 0) > 1 and prng.random() < 0.5:  # the last use stays, so that the card page shows it
            till.use_package(member, company.LATTES)
        elif "uses" not in member and prng.random() < 0.03:
            till.top_up(member, company.LATTES_PRICE, member["tender"], package=company.LATTES)
        if prng.random() < 0.1:  # the next customer has no card
            till.sell_to_walk_in(new_lines(prng), prng.choice(("wechat", "wechat", "alipay", "cash")))

    def choose_plan(self, member, prng):
        """The membership that a visitor buys, or None. The events' members buy none: a membership that an event sells
        must begin at once, and an earlier membership would postpone it."""
        if prng.random() >= 0.015:
            return None
        plan = company.GOLD_YEAR if prng.random() < 0.2 else company.GOLD_MONTH
        return None if member in self.members[:EVENT_MEMBERS] else plan

    @staticmethod
    def _spend_reward(till, member, prng):
        """A member whom the campaign has won back pays one article with its bonus. The till does not count the rest of
        the bonus, because that will expire."""
        balance = member["balance"]
        lines = new_lines(prng, [a for a in CATALOGUE if a.price <= company.WINBACK_BONUS])
        till.sell(member, [{**lines[0], "qty": 1000, "amount": lines[0]["amount"] * 1000 // lines[0]["qty"]}])
        member["balance"] = balance

    @staticmethod
    def _sell(till, member, prng):
        lines = new_lines(prng)
        amount = sum(line["amount"] for line in lines)
        paid, chances = prng.choices(TOP_UPS, TOP_UP_WEIGHTS)[0], [prng.random() for _ in range(4)]
        if member["prepays"] and member["balance"] < amount and chances[0] < 0.8:
            till.top_up(member, paid, member["tender"])
        tender = "stored_value" if member["balance"] >= amount else member["tender"]
        if tender == "stored_value" and chances[1] < 0.008:  # the cashier has made a mistake, and starts again
            wrong = till.sell(member, lines[:1])
            till.cancel(member, "sale", wrong["order_no"], wrong["stored_value"])
        return till.sell(member, lines, tender, use_points=200 if member["points"] >= 200 and chances[2] < 0.12 else 0,
                         has_coupon=amount >= 6000 and chances[3] < 0.1)

    def serve_somebody(self, code, prng):
        """Serve one of the store's members now, or a member of another store."""
        is_home = prng.random() < HOME_SHARE
        members = [m for m in self.members if not m.get("has_left") and "leaves" not in m]
        members = [m for m in members if (m["home"] == code) == is_home] or members
        member = prng.choices(members, [m["frequency"] for m in members])[0]
        self.serve(Visit(now(), code, member, prng.random()))
