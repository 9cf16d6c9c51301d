"""What a receipt costs, worked out slowly and plainly from docs/guides/owner/rules.md, to compare tribctl with.

It knows nothing of common/core/pricing: it tries every rule, deals pieces one by one, and calculates
with fractions. `price(rules, receipt, lists)` answers like `tribctl rules price -o json`; lists has the
price lists by their names, each {sku: price}."""

import datetime
import math
from fractions import Fraction

GROUPS = ("member", "store", "coupon")
HALF = Fraction(1, 2)


def half_up(x):
    """Round to whole fen."""
    return math.floor(x + HALF)


def share_of(value):
    """The part that a percentage takes off."""
    text = str(value)
    if text.endswith("折"):
        return 1 - Fraction(text[:-1]) / 10
    return Fraction(text) / 100


def spread(total, weights, limits):
    """Parts of the total by weight: largest remainders, ties to the earlier line. A line that can't take its part takes
    all that it can, and the others share the rest anew."""
    parts = [0] * len(weights)
    open_lines = [i for i, w in enumerate(weights) if w > 0]
    while total > 0:
        whole = sum(weights[i] for i in open_lines)
        exact = {i: Fraction(total * weights[i], whole) for i in open_lines}
        for i in open_lines:
            parts[i] = math.floor(exact[i])
        left = total - sum(parts[i] for i in open_lines)
        by_rest = sorted(open_lines, key=lambda i: (math.floor(exact[i]) - exact[i], i))
        for i in by_rest[:left]:
            parts[i] += 1
        too_much = [i for i in open_lines if parts[i] > limits[i]]
        if not too_much:
            return parts
        for i in too_much:
            parts[i] = limits[i]
            total -= limits[i]
        open_lines = [i for i in open_lines if i not in too_much]
    for i in open_lines:
        parts[i] = 0
    return parts


def moment(text, is_end=False):
    """A time in the rules. The end of a date is the end of that day."""
    if "T" in text:
        return datetime.datetime.fromisoformat(text)
    day = datetime.datetime.fromisoformat(text)
    return day + datetime.timedelta(days=1) if is_end else day


class Receipt:
    """One receipt on its way through the stages."""

    def __init__(self, rules, receipt, lists):
        self.rules, self.receipt, self.lists = rules, receipt, lists
        self.at = datetime.datetime.fromisoformat(receipt["at"]).replace(tzinfo=None)
        self.lines = receipt["lines"]
        self.all = range(len(self.lines))
        self.shelf = [line["amount"] for line in self.lines]
        self.lowest = [min(line["amount"], math.ceil(Fraction(line.get("min_price", 0) * line["qty"],
                                                              1000))) for line in self.lines]
        self.selling, self.cost = self.shelf[:], self.shelf[:]
        self.discounts = [{} for _ in self.lines]  # by rule
        self.why = {}

    def is_time(self, rule):
        """Whether it is the rule's time."""
        if "starts_at" in rule and self.at < moment(rule["starts_at"]):
            return False
        if "ends_at" in rule and self.at >= moment(rule["ends_at"], True):
            return False
        when, day = rule.get("when", {}), self.at
        if "hours" in when:
            begin, end = when["hours"]
            now = self.at.strftime("%H:%M")
            if begin < end:
                if not begin <= now < end:
                    return False
            elif now < end:
                day -= datetime.timedelta(days=1)
            elif now < begin:
                return False
        return day.isoweekday() in when.get("weekdays", range(8)) and day.day in when.get("month_days", range(32))

    def refusal(self, rule):
        """Why the rule does not apply, before any price is looked at."""
        r, when = self.receipt, rule.get("when", {})
        tenders = [t["type"] for t in r.get("tenders") or [{"type": "stored_value"}]]
        if not self.is_time(rule):
            return "time"
        if "stores" in rule and r.get("store") not in rule["stores"]:
            return "location"
        if "regions" in rule and str(r.get("region")) not in map(str, rule["regions"]):
            return "location"
        if "tiers" in rule and r.get("tier") not in rule["tiers"]:
            return "customer"
        if "account_types" in rule and r.get("account_type", "default") not in rule["account_types"]:
            return "customer"
        for what in ("birthday", "first_purchase"):
            if what in when and when[what] != r.get(what, False):
                return "customer"
        if "tenders" in rule and not set(tenders) <= set(rule["tenders"]):
            return "tender"
        if rule.get("group") == "coupon" and rule["id"] not in r.get("coupons", ()):
            return "coupon"
        return None if self.covered(rule) else "no_line"

    def covered(self, rule):
        """The lines that a rule covers."""
        return [i for i, line in enumerate(self.lines)
                if ("sku" not in rule or line["sku"] in rule["sku"])
                and ("categories" not in rule or line.get("category") in rule["categories"])
                and line.get("category") not in rule.get("categories_except", ())
                and not (line.get("option") and ("buy" in rule or rule.get("min_qty")) and "sku" not in rule)
                and ("list" not in rule or line["sku"] in self.lists[rule["list"]])]

    def price_of(self, rule, i):
        """What a line costs by a rule of `prices`."""
        line = self.lines[i]
        qty = Fraction(line["qty"], 1000)
        if "list" in rule:
            cost = self.lists[rule["list"]][line["sku"]] * qty
        elif rule["type"] == "percentage":
            cost = line["amount"] * (1 - share_of(rule["value"]))
        elif rule["type"] == "fixed":
            cost = line["amount"] - rule["value"] * qty
        else:
            cost = rule["value"] * qty
        return max(half_up(cost), self.lowest[i])

    def prices(self):
        """Each line costs the lowest price."""
        for i in self.all:
            best = None
            for rule in self.rules.get("prices", ()):
                if self.refusal(rule) or i not in self.covered(rule):
                    continue
                cost = self.price_of(rule, i)
                if cost < self.selling[i]:
                    self.selling[i], best = cost, rule["id"]
            if best:
                self.discounts[i][best] = self.shelf[i] - self.selling[i]
        self.cost = self.selling[:]
        for rule in self.rules.get("prices", ()):
            gains = any(self.price_of(rule, i) < self.shelf[i] for i in self.covered(rule))
            self.why[rule["id"]] = self.refusal(rule) or ("beaten" if gains else "no_gain"), 0

    def pieces(self, lines, prices):
        """The prices of all pieces; those of 0 fen are none."""
        found = []
        for i in lines:
            one = prices[i] * 1000 // self.lines[i]["qty"]
            found += [one] * (self.lines[i]["qty"] // 1000) if one else []
        return found

    def value_of(self, rule, reached):
        """The value of the highest step reached; None if there is none."""
        if "steps" not in rule:
            return rule["value"]
        values = [s["value"] for s in rule["steps"] if s["min"] <= reached]
        return values[-1] if values else None

    @staticmethod
    def off(rule, value, cost):
        """What comes off goods that cost so much."""
        if rule["type"] == "fixed":
            return min(value, cost)
        if rule["type"] == "price":
            return max(cost - value, 0)
        return cost - half_up(cost * (1 - share_of(value)))

    def off_pieces(self, rule, value, pieces):
        """What comes off by `buy` and `get`."""
        buy, get = rule["buy"], rule.get("get", 0)
        sets = min(len(pieces) // (buy + get), rule.get("max_times", math.inf))
        size = get or buy
        pieces = sorted(pieces, reverse=not get)[:sets * size]
        if rule["type"] == "percentage":
            return self.off(rule, value, sum(pieces))
        return sum(self.off(rule, value, sum(pieces[i:i + size]))
                   for i in range(0, len(pieces), size))

    @staticmethod
    def off_repeated(rule, reached):
        """What comes off by `repeat`."""
        times_left, off = rule.get("max_times", math.inf), 0
        for step in reversed(rule["steps"]):
            times = min(reached // step["min"], times_left)
            off += times * step["value"]
            reached -= times * step["min"]
            times_left -= times
        return off

    def offer(self, rule):
        """(what a promotion takes off, what it saves, why not, what lacks)"""
        refusal = self.refusal(rule)
        if refusal:
            return 0, 0, refusal, 0
        lines, on_shelf = self.covered(rule), rule.get("on") == "shelf"
        base = self.shelf if on_shelf else {
            "selling": self.selling, "paid": self.cost, "shelf": self.shelf,
        }[rule.get("min_on", "selling")]
        now = self.shelf if on_shelf else self.cost
        reached = sum(base[i] for i in lines)
        value = self.value_of(rule, reached)
        if value is None:
            return 0, 0, "below_min", rule["steps"][0]["min"] - reached
        lacks = rule.get("min_qty", 0) - len(self.pieces(lines, base))
        if lacks > 0:
            return 0, 0, "below_qty", lacks
        if "buy" in rule:
            pieces = self.pieces(lines, now)
            lacks = rule["buy"] + rule.get("get", 0) - len(pieces)
            if lacks > 0:
                return 0, 0, "below_qty", lacks
            off = self.off_pieces(rule, value, pieces)
        elif rule.get("repeat"):
            off = self.off_repeated(rule, reached)
        else:
            off = self.off(rule, value, sum(now[i] for i in lines))
        off = min(off, rule.get("max_value", off), sum(now[i] - self.lowest[i] for i in lines))
        saves = sum(self.cost[i] for i in lines) - (sum(now[i] for i in lines) - off)
        return off, saves, None if saves > 0 else "no_gain", 0

    def apply(self, rule, off):
        """Take a discount off the lines that the rule covers."""
        lines = self.covered(rule)
        if rule.get("on") == "shelf":
            for i in lines:
                self.discounts[i] = {}
                self.cost[i] = self.selling[i] = self.shelf[i]
        parts = spread(off, [self.cost[i] for i in lines],
                       [self.cost[i] - self.lowest[i] for i in lines])
        for i, part in zip(lines, parts):
            self.cost[i] -= part
            if part:
                self.discounts[i][rule["id"]] = part

    def promotions(self):
        """In each group the best rule, then those that stack."""
        for group in GROUPS:
            rules = [r for r in self.rules.get("promotions", ()) if r.get("group", "store") == group]
            offers = [(r, *self.offer(r)) for r in rules if not r.get("stacks")]
            for rule, _, _, why, lacks in offers:
                self.why[rule["id"]] = why or "beaten", lacks
            if offers:
                rule, off, saves, _, _ = max(offers, key=lambda o: o[2])  # of equal ones the first
                if saves > 0:
                    self.apply(rule, off)
            for rule in rules:
                if rule.get("stacks"):
                    off, _, why, lacks = self.offer(rule)
                    self.why[rule["id"]] = why or "beaten", lacks
                    if not why:
                        self.apply(rule, off)

    def points_pay(self):
        """(points used, what they pay by line, the points by line)"""
        rule, wanted = self.rules.get("points_pay"), self.receipt.get("use_points", 0)
        nothing = [0] * len(self.lines)
        if not rule or not wanted or self.refusal(rule):
            return 0, nothing, nothing
        lines = self.covered(rule)
        limit = math.floor(sum(self.cost[i] for i in lines) * share_of(rule.get("max_percent", 100)))
        rate = Fraction(rule["value"], rule["points"])
        # No point more than pays the limit, and none that adds nothing.
        points = min(wanted, math.ceil((limit + 1) / rate) - 1)
        pays = math.floor(points * rate)
        points = math.ceil(pays / rate)
        by_line, points_by_line = nothing[:], nothing[:]
        parts = spread(pays, [self.cost[i] for i in lines], [self.cost[i] for i in lines])
        for i, part in zip(lines, parts):
            by_line[i] = part
        for i, part in zip(lines, spread(points, parts, [points] * len(parts))):
            points_by_line[i] = part
        return points, by_line, points_by_line

    def rates(self):
        """The points that a fen earns, by line."""
        rules = [r for r in self.rules.get("points", ()) if not self.refusal(r)]
        rates = []
        for i in self.all:
            mine = [r for r in rules if i in self.covered(r)]
            base = [Fraction(r["points"], r["per"]) * Fraction(r.get("multiplier", "1"))
                    for r in mine if "per" in r]
            rate = base[0] if base else Fraction(0)
            for r in mine:
                if "per" not in r:
                    rate *= Fraction(r["multiplier"])
            rates.append(rate)
        return rates

    @staticmethod
    def earned(nets, rates):
        """Lines of equal rates are added up, then rounded down."""
        return sum(math.floor(rate * sum(n for n, r in zip(nets, rates) if r == rate))
                   for rate in set(rates))


def returned(whole, already, part, qty):
    """What `part` of qty thousandths bring back after others have."""
    return whole * (already + part) // qty - whole * already // qty


def price(rules, receipt, lists):
    """The answer, and refunds for the receipt's `returns`."""
    r = Receipt(rules, receipt, lists)
    r.prices()
    r.promotions()
    used, paid, points = r.points_pay()
    nets = [cost - part for cost, part in zip(r.cost, paid)]
    rates = r.rates()
    earned = r.earned(nets, rates)
    applied = {rule for line in r.discounts for rule in line}
    answer = {
        "lines": [{"selling": s, "net": n, "discounts": [{"rule": k, "amount": v} for k, v in d.items()]}
                  for s, n, d in zip(r.selling, nets, r.discounts)],
        "payable": sum(nets), "points_used": used, "points_earned": earned,
        "not_applied": [{"rule": rule["id"], "why": r.why[rule["id"]][0],
                         **({"lacks": r.why[rule["id"]][1]} if r.why[rule["id"]][1] else {})}
                        for kind in ("prices", "promotions") for rule in rules.get(kind, ())
                        if rule["id"] not in applied]}
    if receipt.get("returns"):
        back, left, answer["refunds"] = [0] * len(nets), nets[:], []
        for part in receipt["returns"]:
            i, qty = part["line"] - 1, part["qty"]
            whole = receipt["lines"][i]["qty"]
            amount = returned(nets[i], back[i], qty, whole)
            left[i] -= amount
            kept = r.earned(left, rates)
            answer["refunds"].append({"amount": amount,
                                      "points_returned": returned(points[i], back[i], qty, whole),
                                      "points_taken": earned - kept})
            earned, back[i] = kept, back[i] + qty
    return answer
