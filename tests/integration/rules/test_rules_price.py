#!/usr/bin/python3
"""Rule files price receipts correctly: worked cases, published cases if they are available, and random receipts, which
are compared with a slow reference (price_reference.py).

    tests/integration/rules/test_rules_price.py --carts 100000 [SEED]    so many random receipts, from that seed on"""

import json
import os
import shutil
import subprocess
import sys
import unittest

import pytest

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "lib"))  # when run as a program

import price_carts
import price_reference
from harness import BUILD, DATA, scratch_dir, seeds

TRIBCTL = os.path.join(BUILD, "ctl", "tribctl")
PUBLISHED = os.path.join(DATA, "promotion-vectors.json")
SEEDS = seeds(30)
CARTS_OF_A_SEED = 20

# Stories in the published file that need more than the price of one receipt.
NEED_THE_TILL = {
    "sylius-coupon-1": "a coupon that can be used once is kept and given back by stores",
    "saleor-coupon-1": "a coupon that can be used once is kept by stores",
    "medusa-budget-1": "a budget is kept by stores",
    "medusa-budget-3": "a budget is kept by stores",
    "sylius-nth-1": "the number of earlier receipts is not known to the engine",
    "openloyalty-tier-1": "HQ decides tiers from the books",
}


def ask(directory, rules, receipt, lists=None):
    """The answer of `rules price` to a receipt, or to a list of them."""
    for name, content in (("rules.json", rules), ("receipt.json", receipt)):
        with open(os.path.join(directory, name), "w", encoding="utf-8") as f:
            json.dump(content, f, ensure_ascii=False)
    for name, prices in (lists or {}).items():
        with open(os.path.join(directory, name), "w", encoding="utf-8") as f:
            f.write("sku,price\n" + "".join(f"{sku},{price}\n" for sku, price in prices.items()))
    done = subprocess.run([TRIBCTL, "rules", "price", "rules.json", "receipt.json", "-o", "json"],
                          cwd=directory, capture_output=True, text=True, check=False, timeout=300)
    if done.returncode != 0:
        raise AssertionError(f"status {done.returncode}: {done.stderr}")
    return json.loads(done.stdout)


def compare(seed, directory, carts=CARTS_OF_A_SEED):
    """Price a seed's receipts with tribctl and with the reference. They must agree to the fen."""
    world = price_carts.World(seed)
    receipts = [world.receipt() for _ in range(carts)]
    for n, (receipt, answer) in enumerate(zip(receipts, ask(directory, world.rules, receipts,
                                                            world.lists))):
        expected = price_reference.price(world.rules, receipt, world.lists)
        if answer != expected:
            raise AssertionError(f"seed {seed}, receipt {n}: {json.dumps(receipt)}\n"
                                 f"expected {expected}\ngot      {answer}")
        price_carts.check(receipt, answer)


class Scratch(unittest.TestCase):
    """A test with a folder."""

    def setUp(self):
        self.dir = scratch_dir()
        self.addCleanup(shutil.rmtree, self.dir)


@pytest.mark.seeded
class Random(Scratch):
    """Random receipts and rules."""

    def test_the_reference_agrees(self):
        for seed in SEEDS:
            compare(seed, self.dir)


def fixed(value, low=None, **more):
    """A promotion that takes off fen, from a threshold on."""
    what = {"value": value} if low is None else {"steps": [{"min": low, "value": value}]}
    return {"type": "fixed", **what, **more}


def percent(value, low=None, **more):
    """The same with percent."""
    return {**fixed(value, low, **more), "type": "percentage"}


def to_pay(value, **more):
    """What is to pay."""
    return {"type": "price", "value": value, **more}


def pieces(*amounts, qty=1000, **more):
    """Lines of one piece each, or of qty."""
    return [{"sku": f"a{n}", "qty": qty, "amount": a, **more} for n, a in enumerate(amounts, 1)]


SIX = pieces(1000, 900, 800, 700, 600, 500)
WEDNESDAY = "2026-12-16T12:00:00+08:00"

# (fact, prices, promotions, lines, more of the receipt, what each line costs in the end)
CASES = [
    ("the rest of a discount goes to the largest remainder, of equal ones to the earlier line",
     [], [fixed(2000, 10000)], pieces(3333, 3333, 3334), {}, [2666, 2667, 2667]),
    ("a threshold is measured on selling prices",
     [percent(5)], [fixed(2000, 10000)], pieces(10500), {}, [9975]),
    ("a threshold can be measured on shelf prices",
     [percent(5)], [fixed(2000, 10000, min_on="shelf")], pieces(10500), {}, [7975]),
    ("a promotion on shelf prices replaces the tier's rate if it saves more",
     [percent(5)], [percent(20, 20000, on="shelf")], pieces(25000), {}, [20000]),
    ("a promotion on shelf prices that saves nothing does not apply",
     [percent(25)], [percent(20, on="shelf")], pieces(25000), {}, [18750]),
    ("a promotion on shelf prices leaves other lines as they are",
     [percent(10)], [percent(50, sku=["a1"], on="shelf")], pieces(1000, 1000), {}, [500, 900]),
    ("a line costs the lowest of all prices",
     [percent(10), to_pay(850), fixed(100)], [], pieces(1000, 900, 10000), {}, [850, 800, 850]),
    ("a price for one piece is rounded for the line",
     [to_pay(333)], [], pieces(500, qty=1500), {}, [500]),
    ("half a fen is paid", [percent(50)], [], pieces(1, 3), {}, [1, 2]),
    ("a price never raises one", [to_pay(2000)], [], pieces(1000), {}, [1000]),
    ("the group's best rule applies alone",
     [], [fixed(300), percent(20), fixed(250)], pieces(2000), {}, [1600]),
    ("groups follow each other: member, store, coupon",
     [], [fixed(100, group="coupon", id="c"), percent(10), percent(50, group="member")],
     pieces(1000), {"coupons": ["c"]}, [350]),
    ("a coupon's rule needs the coupon", [], [fixed(100, group="coupon", id="c")],
     pieces(1000), {"coupons": ["d"]}, [1000]),
    ("rules that stack follow the winner in the order of the file",
     [], [percent(10, stacks=True), fixed(100, stacks=True), percent(50)], pieces(1000), {}, [350]),
    ("the cheapest of three is free, of all pieces",
     [], [percent(100, buy=2, get=1)], SIX, {}, [756, 680, 604, 529, 453, 378]),
    ("every second piece costs half, the cheapest ones first",
     [], [percent(50, buy=1, get=1)], pieces(1000, 800), {}, [778, 622]),
    ("any three cost 20 yuan, the dearest ones first",
     [], [to_pay(2000, buy=3)], pieces(1000, 900, 800, 100), {}, [750, 675, 600, 75]),
    ("a set that costs less than its price stays as it is",
     [], [to_pay(2000, buy=3)], pieces(500, 500, 500), {}, [500, 500, 500]),
    ("at most two pieces have the special price",
     [], [to_pay(100, buy=1, max_times=2)], pieces(3000, qty=3000), {}, [1200]),
    ("a bag of 0 fen is no piece",
     [], [percent(100, buy=1, get=1)], pieces(1000, 0, 800), {}, [556, 0, 444]),
    ("goods by weight have only whole pieces",
     [], [fixed(100, buy=1)], pieces(2500, qty=2500), {}, [2300]),
    ("what a promotion with buy takes off is spread over all lines that it covers",
     [], [fixed(900, buy=1, get=1, sku=["a1", "a2"])], pieces(1000, 1000, 1000), {},
     [550, 550, 1000]),
    ("each full 100 yuan takes 20 off", [], [fixed(2000, 10000, repeat=True)], pieces(35000), {},
     [29000]),
    ("steps repeat from the highest down, three times in all",
     [], [{"type": "fixed", "repeat": True, "max_times": 3,
           "steps": [{"min": 1000, "value": 100}, {"min": 5000, "value": 700}]}],
     pieces(13900), {}, [12400]),
    ("a rule can want pieces", [], [fixed(100, min_qty=3)], pieces(500, 500), {}, [500, 500]),
    ("a discount has a limit", [], [percent(50, max_value=300)], pieces(1000), {}, [700]),
    ("no line falls below its lowest price, and the others take its part",
     [], [fixed(600)], [*pieces(1000, min_price=900), {"sku": "b", "qty": 1000, "amount": 1000}], {},
     [900, 500]),
    ("a shelf price below the lowest price stays",
     [percent(10)], [], pieces(1000, min_price=1200), {}, [1000]),
    ("a date's last minute belongs to it", [percent(10, ends_at="2026-12-16")], [], pieces(1000),
     {"at": "2026-12-16T23:59:59.999+08:00"}, [900]),
    ("an end with a time is not included", [percent(10, ends_at="2026-12-16T12:00")], [],
     pieces(1000), {}, [1000]),
    ("hours after midnight belong to the day on which they began",
     [percent(10, when={"hours": ["22:00", "02:00"], "weekdays": [2]})], [], pieces(1000),
     {"at": "2026-12-16T01:59:00+08:00"}, [900]),
    ("a tier must be named, a higher one is none of it",
     [percent(10, tiers=["vip"])], [], pieces(1000), {"tier": "gold"}, [1000]),
    ("every tender must be allowed", [percent(10, tenders=["cash", "wechat"])], [], pieces(1000),
     {"tenders": [{"type": "cash"}, {"type": "alipay"}]}, [1000]),
    ("without tenders it is stored value", [percent(10, tenders=["stored_value"])], [], pieces(1000),
     {}, [900]),
    ("a region is a number or a text", [percent(10, regions=["1", 2])], [], pieces(1000),
     {"region": 1}, [900]),
    ("折 is what is paid", [percent("8.5折")], [], pieces(1000), {}, [850]),
]


class Cases(Scratch):
    """Our own cases, and rules.md's example."""

    def test_cases(self):
        for fact, prices, promotions, lines, more, costs in CASES:
            rules = {"name": "case", "account_types": [{"name": "default"}]}
            for kind, items in (("prices", prices), ("promotions", promotions)):
                rules[kind] = [{"id": f"{kind}{n}", **rule} for n, rule in enumerate(items)]
            receipt = {"at": WEDNESDAY, "lines": lines, **more}
            with self.subTest(fact):
                answer = ask(self.dir, rules, receipt)
                self.assertEqual([line["net"] for line in answer["lines"]], costs)
                self.assertEqual(answer["payable"], sum(costs))
                self.assertEqual(answer, price_reference.price(rules, receipt, {}))

    def test_each_reason_is_reported_with_what_lacks(self):
        """The first that holds is reported, though others hold, too."""
        rules = {"name": "why", "account_types": [{"name": "default"}], "promotions": [
            {"id": "time", **fixed(1, ends_at="2026-12-15", stores=["0102"])},
            {"id": "location", **fixed(1, stores=["0102"], tiers=["vip"])},
            {"id": "customer", **fixed(1, tiers=["vip"], tenders=["cash"])},
            {"id": "tender", **fixed(1, tenders=["cash"], group="coupon")},
            {"id": "coupon", **fixed(1, sku=["b"], group="coupon")},
            {"id": "no_line", **fixed(1, 5000, sku=["b"])},
            {"id": "below_min", **fixed(1, 5000, min_qty=4)},
            {"id": "below_qty", **fixed(0, min_qty=4)},
            {"id": "no_gain", **fixed(0)},
            {"id": "beaten", **fixed(100)},
            {"id": "wins", **fixed(200)}]}
        answer = ask(self.dir, rules, {"at": WEDNESDAY, "lines": pieces(3750)})
        self.assertEqual({n["rule"]: n["why"] for n in answer["not_applied"]},
                         {r["id"]: r["id"] for r in rules["promotions"][:-1]})
        self.assertEqual({n["rule"]: n["lacks"] for n in answer["not_applied"] if "lacks" in n},
                         {"below_min": 1250, "below_qty": 3})

    def test_points_pay_and_are_earned_on_the_rest(self):
        rules = {"name": "points", "account_types": [{"name": "default"}],
                 "points": [{"id": "tea", "points": 3, "per": 100, "categories": ["tea"]},
                            {"id": "all", "points": 1, "per": 100},
                            {"id": "half-more", "multiplier": "3/2", "when": {"weekdays": [3]}}],
                 "points_pay": {"points": 3, "value": 2, "max_percent": 50}}
        lines = [{"sku": "t", "category": "tea", "qty": 1000, "amount": 999}, *pieces(1000)]
        # 100 points pay 66 fen, and 99 do so too.
        answer = ask(self.dir, rules, {"at": WEDNESDAY, "lines": lines, "use_points": 100})
        self.assertEqual((answer["points_used"], answer["payable"]), (99, 1933))
        self.assertEqual([line["net"] for line in answer["lines"]], [966, 967])
        self.assertEqual(answer["points_earned"], 43 + 14)  # 966 × 9/200, 967 × 3/200
        answer = ask(self.dir, rules, {"at": WEDNESDAY, "lines": lines, "use_points": 100000})
        self.assertEqual((answer["points_used"], answer["payable"]), (1499, 1000))


@unittest.skipUnless(os.path.exists(PUBLISHED), f"{PUBLISHED} is not there")
class Published(Scratch):
    """Prices that other systems' tests and documentation settle."""

    @classmethod
    def setUpClass(cls):
        with open(PUBLISHED, encoding="utf-8") as f:
            cls.vectors = json.load(f)["vectors"]

    def test_receipts_cost_what_is_published(self):
        counts = {}
        for vector in self.vectors:
            agreement = vector["agreement"]
            counts[agreement] = counts.get(agreement, 0) + 1
            if agreement == "scenario":
                continue
            with self.subTest(vector["id"]):
                answer = ask(self.dir, vector["rules"],
                             {**vector["receipt"], "returns": vector.get("returns", [])})
                answer["net"] = [line["net"] for line in answer["lines"]]
                answer["refunds"] = [r["amount"] for r in answer.get("refunds", [])]
                expected = vector["expected"]
                self.assertEqual({key: answer[key] for key in expected}, expected)
        print(f"published: {counts['exact']} to the fen, {counts['sum']} in the total")

    def test_a_threshold_says_what_it_is_measured_on(self):
        """woo-threshold-1: 10 off 25, and something more from 20 on, before or after that."""
        for min_on, payable in (("selling", 1400), ("paid", 1500)):
            rules = {"name": "threshold", "account_types": [{"name": "default"}], "promotions": [
                {"id": "coupon", **fixed(1000, stacks=True)},
                {"id": "shipping", **fixed(100, 2000, min_on=min_on, stacks=True)}]}
            answer = ask(self.dir, rules, {"at": WEDNESDAY, "lines": pieces(2500)})
            self.assertEqual(answer["payable"], payable)

    def test_the_other_stories_need_the_till(self):
        stories = {v["id"] for v in self.vectors if v["agreement"] == "scenario"}
        self.assertEqual(stories, {*NEED_THE_TILL, "woo-threshold-1"})
        for name, why in NEED_THE_TILL.items():
            print(f"{name}: {why}")


def main():
    """Many receipts by hand, or the tests."""
    if len(sys.argv) not in (3, 4) or sys.argv[1] != "--carts":
        unittest.main()
    first = int(sys.argv[3]) if len(sys.argv) == 4 else 1
    count = -(-int(sys.argv[2]) // CARTS_OF_A_SEED)
    directory = scratch_dir()
    try:
        for n, seed in enumerate(range(first, first + count), 1):
            compare(seed, directory)
            if n % 250 == 0 or n == count:
                print(f"{n * CARTS_OF_A_SEED} receipts agree", flush=True)
    finally:
        shutil.rmtree(directory)


if __name__ == "__main__":
    main()
