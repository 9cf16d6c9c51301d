"""Random rule sets and receipts for `tribctl rules price`, and what must hold for every answer."""

import math
import random
from fractions import Fraction

CATEGORIES = ["tea", "cake", "tobacco", None]
SKUS = {f"s{n}": CATEGORIES[n % 4] for n in range(12)}
TIERS, TYPES = ["vip", "gold"], ["default", "staff"]
STORES, REGIONS = ["0101", "0102", "0201"], [1, 2]
TENDERS = ["stored_value", "cash", "wechat"]
SHARES = [5, 10, 15, 20, 33, 50, 100, "10.5", "0.25", "8.5折"]


class World:
    """A rule set with its price lists, and receipts that meet its rules often."""

    def __init__(self, seed):
        self.prng = random.Random(seed)
        self.lists = {}
        kinds = {"prices": self.price, "promotions": self.promotion, "points": self.points}
        self.rules = {"name": f"seed {seed}", "account_types": [{"name": t} for t in TYPES],
                      "tiers": [{"name": t} for t in TIERS]}
        for kind, make in kinds.items():
            self.rules[kind] = [{"id": f"{kind}-{n}", **make(), **self.asks(), **self.covers()}
                                for n in range(self.prng.choice([0, 1, 3, 8]))]
        if self.maybe(0.6):
            self.rules["points_pay"] = {"points": self.prng.choice([1, 3, 100]),
                                        "value": self.prng.choice([1, 7, 100]),
                                        "max_percent": self.prng.choice([0, 30, 50, 100]),
                                        **self.covers()}

    def maybe(self, chance):
        """True with this chance."""
        return self.prng.random() < chance

    def some(self, of):
        """A part of a list, not empty."""
        return self.prng.sample(of, self.prng.randint(1, len(of)))

    def asks(self):
        """What a rule asks for; mostly little."""
        asks, when = {}, {}
        day = self.prng.randint(1, 28)
        for chance, name, value in (
                (0.15, "starts_at", f"2026-12-{day:02}"),
                (0.15, "ends_at", f"2026-12-{min(day + 9, 31)}T{self.prng.choice(['09:00', '23:59'])}"),
                (0.15, "stores", self.some(STORES)), (0.1, "regions", self.some(REGIONS)),
                (0.2, "tiers", self.some(TIERS)), (0.1, "account_types", self.some(TYPES)),
                (0.1, "tenders", self.some(TENDERS))):
            if self.maybe(chance):
                asks[name] = value
        for chance, name, value in (
                (0.1, "weekdays", self.some([1, 2, 3, 4, 5, 6, 7])),
                (0.1, "month_days", self.prng.sample(range(1, 32), 12)),
                (0.1, "hours", self.prng.choice([["09:00", "12:30"], ["18:00", "02:00"]])),
                (0.07, "birthday", self.maybe(0.7)), (0.07, "first_purchase", self.maybe(0.7))):
            if self.maybe(chance):
                when[name] = value
        return {**asks, **({"when": when} if when else {})}

    def covers(self):
        """Which lines a rule covers."""
        covers = {}
        if self.maybe(0.2):
            covers["sku"] = self.some(list(SKUS))
        if self.maybe(0.2):
            covers["categories"] = self.some(CATEGORIES[:3])
        if self.maybe(0.15):
            covers["categories_except"] = self.some(CATEGORIES[:3])
        return covers

    def value(self, kind):
        """A value for a type of rule."""
        return self.prng.choice(SHARES) if kind == "percentage" else self.prng.randint(0, 3000)

    def price(self):
        """A rule of `prices`."""
        if self.maybe(0.3):
            name = f"list-{len(self.lists)}.csv"
            self.lists[name] = {sku: self.prng.randint(0, 2500) for sku in self.some(list(SKUS))}
            return {"list": name}
        kind = self.prng.choice(["percentage", "fixed", "price"])
        return {"type": kind, "value": self.value(kind)}

    def promotion(self):
        """A rule of `promotions`."""
        kind = self.prng.choice(["percentage", "fixed", "price"])
        rule = {"type": kind}
        if self.maybe(0.6):
            rule["group"] = self.prng.choice(["member", "store", "coupon"])
        if self.maybe(0.35):
            rule["buy"] = self.prng.randint(1, 4)
            if self.maybe(0.6):
                rule["get"] = self.prng.randint(1, 2)
        if self.maybe(0.5):
            mins = sorted(self.prng.sample(range(1, 8000), self.prng.randint(1, 3)))
            rule["steps"] = [{"min": m, "value": self.value(kind)} for m in mins]
            if kind == "fixed" and "buy" not in rule and self.maybe(0.4):
                rule["repeat"] = True
        else:
            rule["value"] = self.value(kind)
        if self.maybe(0.2):
            rule["on"] = "shelf"
        else:
            if self.maybe(0.35):
                rule["stacks"] = True
            if self.maybe(0.2):
                rule["min_on"] = self.prng.choice(["selling", "paid", "shelf"])
        for name, high in (("min_qty", 6), ("max_times", 3), ("max_value", 1500)):
            if self.maybe(0.15):
                rule[name] = self.prng.randint(1, high)
        return rule

    def points(self):
        """A rule of `points`."""
        factor = self.prng.choice(["2", "3/2", "1/3", "0"])
        if self.maybe(0.4):
            return {"multiplier": factor}
        return {"points": self.prng.randint(0, 3), "per": self.prng.choice([1, 100, 333]),
                **({"multiplier": factor} if self.maybe(0.3) else {})}

    def line(self):
        """A line of a receipt."""
        sku = self.prng.choice([*SKUS, "unknown"])
        qty = self.prng.choice([1000, 1000, 2000, 3000, 5000, 250, 1333, 999, 1])
        piece = self.prng.choice([0, 1, 99, 1000, self.prng.randint(1, 4000)])
        line = {"sku": sku, "qty": qty, "amount": piece * qty // 1000 + self.prng.choice([0, 0, 1])}
        if SKUS.get(sku):
            line["category"] = SKUS[sku]
        if self.maybe(0.25):
            line["min_price"] = self.prng.randint(0, piece + 100)
        if self.maybe(0.15):
            line["option"] = True
        return line

    def receipt(self):
        """A receipt, of which everything comes back in the end, in random parts and order."""
        receipt = {"at": f"2026-12-{self.prng.randint(1, 31):02}T{self.prng.randint(0, 23):02}:"
                         f"{self.prng.randint(0, 59):02}:59.999+08:00",
                   "lines": [self.line() for _ in range(self.prng.choice([1, 2, 3, 5, 10]))]}
        for chance, name, value in (
                (0.6, "tier", self.prng.choice(TIERS)), (0.3, "account_type", self.prng.choice(TYPES)),
                (0.6, "store", self.prng.choice(STORES)), (0.5, "region", self.prng.choice(REGIONS)),
                (0.3, "birthday", True), (0.3, "first_purchase", True),
                (0.5, "use_points", self.prng.randint(0, 3000)),
                (0.4, "tenders", [{"type": t} for t in self.some(TENDERS)])):
            if self.maybe(chance):
                receipt[name] = value
        coupons = [r["id"] for r in self.rules["promotions"] if r.get("group") == "coupon"]
        receipt["coupons"] = [c for c in coupons if self.maybe(0.7)]
        receipt["returns"] = []
        for n, line in enumerate(receipt["lines"], 1):
            left = line["qty"]
            while left:
                part = self.prng.choice([left, self.prng.randint(1, left)])
                receipt["returns"].append({"line": n, "qty": part})
                left -= part
        self.prng.shuffle(receipt["returns"])
        return receipt


def check(receipt, answer):
    """Raise AssertionError unless the answer adds up, whatever the rules are."""
    nets = 0
    for line, got in zip(receipt["lines"], answer["lines"]):
        cost = line["amount"] - sum(d["amount"] for d in got["discounts"])
        lowest = math.ceil(Fraction(line.get("min_price", 0) * line["qty"], 1000))
        assert all(d["amount"] > 0 for d in got["discounts"])
        assert min(line["amount"], lowest) <= cost <= line["amount"]
        assert 0 <= got["net"] <= cost <= got["selling"] <= line["amount"]
        nets += got["net"]
    assert answer["payable"] == nets
    assert 0 <= answer["points_used"] <= receipt.get("use_points", 0)
    if receipt["returns"]:
        back = {k: sum(r[k] for r in answer["refunds"]) for k in answer["refunds"][0]}
        assert min(r["amount"] for r in answer["refunds"]) >= 0
        assert back == {"amount": nets, "points_returned": answer["points_used"],
                        "points_taken": answer["points_earned"]}, back
