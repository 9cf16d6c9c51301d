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
VISITS_A_DAY = 0.06  # for each member. Most of the time that `up` takes grows with this number.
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
            "points": prng.randrange(500) if joins < 0 else 0, "receipt": None}


def new_state(seed, first_day, days, n_members):
    """All that the trade remembers, as JSON can hold it. The first member is a regular customer with a long history."""
    prng = random.Random(f"{seed}/members")
    n_imported = int(n_members * IMPORTED_SHARE)
    members = [new_member(prng, i + 1, -1 if i < n_imported else prng.randrange(days)) for i in range(n_members)]
    members[0].update(frequency=14, prepays=True, home=STORES[0].code, balance=18600)
    return {"seed": seed, "first_day": str(first_day), "members": members, "unbilled_day": str(first_day),
            "tills": {store.code: {"days": {}, "lines": []} for store in STORES}}


def new_lines(prng):
    """What a customer buys."""
    articles = prng.choices(CATALOGUE, [a.popularity for a in CATALOGUE], k=prng.choice((1, 1, 2, 2, 2, 3, 3, 4)))
    pieces = {article: 1 if article.price > 3000 else prng.choice((1, 1, 1, 2)) for article in articles}
    return [{"sku": tr(*article.sku), "category": tr(*article.category), "qty": 1000 * n, "amount": article.price * n}
            for article, n in pieces.items()]


def choose_store(prng, member):
    """Mostly the member's home, sometimes another store of its region, and seldom any store."""
    home, chance = STORE_OF[member["home"]], prng.random()
    if chance < HOME_SHARE:
        return home
    return prng.choice([store for store in STORES if store.region == home.region or chance > 0.96])


class Trade:
    def __init__(self, chain, state):
        self.state, self.members = state, state["members"]
        self.first_day = datetime.date.fromisoformat(state["first_day"])
        self.tills = {code: Till(chain, code, records) for code, records in state["tills"].items()}

    def prng(self, *purpose):
        return random.Random("/".join(map(str, (self.state["seed"], *purpose))))

    def visits_of(self, day):
        """A day's visits. No member comes twice, so no visit depends on one in another store."""
        number = (day - self.first_day).days
        prng = self.prng("day", number)
        known = [i for i, member in enumerate(self.members) if member["joins"] < number]
        busy = company.WEEK[day.weekday()] * prng.uniform(0.93, 1.07) * (0.7 + 0.3 * len(known) / len(self.members))
        coming = prng.choices(known, [self.members[i]["frequency"] for i in known],
                              k=round(len(self.members) * VISITS_A_DAY * busy))
        visits = []
        for i in sorted({*coming, *(i for i, member in enumerate(self.members) if member["joins"] == number)}):
            member = self.members[i]
            store = STORE_OF[member["home"]] if member["joins"] == number else choose_store(prng, member)
            # The margins keep a slow visit within its hour, and so within its day and its offers.
            seconds = 3600 * prng.choices(range(24), store.hours)[0] + prng.randrange(30, 3540)
            visits.append(Visit(at(day) + datetime.timedelta(seconds=seconds), store.code, member, f"{number}/{i}"))
        return visits

    def serve(self, visit):
        """Do at the store's till what the member has come for."""
        till, member, prng = self.tills[visit.store], visit.member, self.prng("visit", visit.seed)
        if member.get("has_left"):
            return
        till.set_time(visit.at)
        if member["joins"] >= 0 and "account" not in member:
            till.open_card(member)
        receipt, member["receipt"] = member["receipt"], None
        if prng.random() < 0.03 and receipt and receipt["business_day"] >= str(visit.at.date() - datetime.timedelta(7)):
            till.refund(member, receipt, lines=[{"line": 1, "qty": 1000}], reason=tr("Not as ordered", "商品与所点不符"))
        if prng.random() < 0.1 and member["points"] >= company.PRIZE_POINTS:
            till.redeem(member, tr(*company.PRIZE), company.PRIZE_POINTS)
        member["receipt"] = self._sell(till, member, prng)
        if prng.random() < 0.015:
            till.sell_membership(member, company.GOLD_YEAR if prng.random() < 0.2 else company.GOLD_MONTH)
        if member.get("uses", 0) > 1 and prng.random() < 0.5:  # the last use stays, so that the card page shows it
            till.use_package(member, company.LATTES)
        elif "uses" not in member and prng.random() < 0.03:
            till.top_up(member, company.LATTES_PRICE, member["tender"], package=tr(*company.LATTES))
        if prng.random() < 0.1:  # the next customer has no card
            till.sell_to_walk_in(new_lines(prng), prng.choice(("wechat", "wechat", "alipay", "cash")))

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
        members = [m for m in self.members if not m.get("has_left")]
        members = [m for m in members if (m["home"] == code) == is_home] or members
        member = prng.choices(members, [m["frequency"] for m in members])[0]
        self.serve(Visit(now(), code, member, prng.random()))
