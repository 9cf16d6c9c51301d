"""After any merges and any refunds, the tills, HQ's API and the views agree, and show the sums of all merged accounts.

Three stores take random orders, refunds and cancels for four cards, while HQ merges their accounts and a store is
offline at times. A model adds up the orders that succeeded. At the end all sales and top-ups are refunded, and the
customer must have got back exactly what they paid.

TRIB_TEST_SEED=7 runs that seed, and TRIB_TEST_SEEDS=1..50 a range."""

import dataclasses
import random
import unittest

import pytest

from cards_case import Cards
from harness import Chain, Numbered, seeds, wait_until
from incarnations_case import IncarnationsCase
from tier_rules import publish

STEPS, TIER_STEP = 40, 1500
RULES = {"name": "random", "account_types": [{"name": "default"}],
         "points": [{"id": "points", "points": 1, "per": 100}],
         "tiers": [{"name": f"t{n}", "reach": {"spent": n * TIER_STEP, "days": 365}, "days": 365} for n in range(1, 9)]}
ORDER_KINDS = ("top_up", "sale", "refund", "refund_top_up", "points_redeemed", "reversal")
# What a till may hear because of the balance, an offline store or an earlier refund.
REFUSALS = {"insufficient_here", "insufficient_balance", "points_short", "refund_exceeds_sale", "order_conflict",
            "unknown_card", "unknown_order"}


@dataclasses.dataclass(eq=False)
class Order:
    verb: str
    host: dict
    card: str
    answer: dict
    amount: int  # fen, or the points of a redemption
    is_cash: bool = False  # of a sale
    of: "Order" = None  # of a refund
    is_cancelled: bool = False


class Run:
    """One seed. The model is `orders`, `txns` and `remaining`."""

    def __init__(self, case, seed):
        self.case, self.prng, self.hosts = case, random.Random(seed), case.chain.stores()
        self.orders, self.txns, self.offline, self.log = [], [], None, []
        self.homes = {case.number(): self.prng.choice(self.hosts) for _ in range(4)}
        self.accounts = {card: case.call(host, "cards", card_no=card)["account"] for card, host in self.homes.items()}
        self.remaining = {card: card for card in self.homes}
        case.chain.wait_booked()

    # The model

    def in_effect(self, verb):
        return [o for o in self.orders if o.verb == verb and not o.is_cancelled]

    def rest(self, order):
        return order.amount - sum(r.amount for r in self.in_effect("refund") if r.of is order)

    def expected(self, card):
        """(value, points less debt, tier) of all accounts that were merged into that of this card."""
        top_ups, sales, redemptions = ([o for o in self.in_effect(verb) if self.remaining[o.card] == card]
                                       for verb in ("top_up", "sale", "redemption"))
        spent = sum(map(self.rest, sales))
        return (sum(map(self.rest, top_ups)) - sum(self.rest(o) for o in sales if not o.is_cash),
                spent // 100 - sum(o.amount for o in redemptions),
                f"t{min(spent // TIER_STEP, 8)}" if spent >= TIER_STEP else "")

    # The steps

    def post(self, host, card, path, **body):
        """The answer, or None after a refusal that may happen."""
        _, answer = self.case.ask(host, "POST", path, body)
        code = answer.get("error", {}).get("code")
        self.log.append(f"{host['store']} {path} {body}: {code or answer.get('txn')}")
        if code is not None:
            self.case.assertIn(code, REFUSALS, answer)
            return None
        if "txn" in answer:
            self.txns.append((host, card, answer["txn"]))
        return answer

    def order(self, verb, path, host, card, count, more=None, **body):
        answer = self.post(host, card, path, order_no=f"r{next(self.case.numbers)}", **body)
        if answer is not None:
            self.orders.append(Order(verb, host, card, answer, answer["amount"] if count is None else count,
                                     **(more or {})))

    def pick(self):
        """A store, a card, and the model of its account."""
        card = self.prng.choice(list(self.homes))
        return self.prng.choice(self.hosts), card, self.expected(self.remaining[card])

    def top_up(self):
        host, card, _ = self.pick()
        paid = 100 * self.prng.randint(10, 40)
        self.order("top_up", "top-ups", host, card, paid, card_no=card, paid=paid, tender="cash")

    def sell(self):
        host, card, (value, _, _) = self.pick()
        amount = 100 * self.prng.randint(1, 30)
        is_cash = value <= 0 or self.prng.random() < 0.2
        amount = amount if is_cash else min(amount, value)
        self.order("sale", "sales", host, card, amount, {"is_cash": is_cash}, card_no=card, amount=amount,
                   tenders=[{"type": "cash" if is_cash else "stored_value", "amount": amount}])

    def redeem(self):
        host, card, (_, points, _) = self.pick()
        if points > 0:
            points = self.prng.randint(1, min(points, 5))
            self.order("redemption", "points/redemptions", host, card, points, card_no=card, points=points, item="cup")

    def refund(self, order=None):
        """Refund all of this order, or some of a random one."""
        open_ones = [o for o in self.in_effect("sale") + self.in_effect("top_up") if self.rest(o) > 0]
        if not open_ones:
            return
        of, body = order or self.prng.choice(open_ones), {}
        host = of.host
        if of.verb == "top_up":
            body["card_no"] = self.prng.choice([c for c in self.homes if self.remaining[c] == self.remaining[of.card]]
                                               if self.offline is None and order is not None else [of.card])
        elif order is None:
            body["amount"] = 100 * self.prng.randint(1, self.rest(of) // 100)
            host = self.prng.choice([host, *self.hosts])
        self.order("refund", "refunds", host, of.card, None, {"of": of}, of={"txn": of.answer["txn"]}, **body)

    def cancel(self):
        orders = [o for o in self.orders if not o.is_cancelled and not (o.of and o.of.is_cancelled)]
        if orders:
            o = self.prng.choice(orders)
            o.is_cancelled = bool(self.post(o.host, o.card, f"orders/{o.answer['order_no']}/cancel", verb=o.verb))

    def merge(self):
        cards = sorted(set(self.remaining.values()))
        if len(cards) > 1:
            gone, stays = self.prng.sample(cards, 2)
            self.log.append(f"merge {gone} into {stays}")
            self.case.hq(f"accounts/{self.accounts[gone]}/merge", into=self.accounts[stays])
            self.remaining = {card: stays if to == gone else to for card, to in self.remaining.items()}

    def toggle_link(self):
        if self.offline is None:
            self.offline = self.prng.choice(self.hosts)
            self.case.cut(self.offline)
        else:
            self.case.heal(self.offline)
            self.offline = None
        self.log.append(f"offline: {self.offline and self.offline['store']}")

    # What must hold

    def at_tills(self, card):
        """What each store shows that has taken an order of the account. Each has its own part of the debt."""
        hosts = [h for h in self.hosts if any(x is h and self.remaining[c] == card for x, c, _ in self.txns)]
        shown = [self.case.seen(host, card) for host in hosts]
        debt = sum(x["points_owed"] for x in shown)
        return {(x["balance"]["principal"], x["balance"]["points"] - debt, x["tier"] or "") for x in shown}

    def compare(self, card):
        case, account = self.case, self.accounts[card]
        case.hq("cards/unblock", card_no=card)  # it changes nothing, but the stores get new facts
        case.chain.wait_at_rest(*self.hosts)
        api, expected = case.at_hq("GET", f"accounts/{account}"), self.expected(card)
        view, = case.chain.sql("SELECT principal + in_transit, points, points_owed, status, '>' || tier"
                               " FROM book.account_balance JOIN book.card USING (account)"
                               f" WHERE {case.chain.is_card(card)}")
        points = sum(x["points"] for x in api["held"])  # with those in transit
        case.assertEqual((api["principal"] + api["in_transit"], points - api["points_owed"], api["tier"]), expected)
        case.assertEqual(view, [str(x) for x in (expected[0], api["points"], api["points_owed"], "active",
                                                 ">" + expected[2])])
        case.assertLessEqual(self.at_tills(card), {expected})
        for gone in (c for c, to in self.remaining.items() if to == card != c):
            api = case.at_hq("GET", f"accounts/{self.accounts[gone]}")
            case.assertEqual([api[k] for k in ("status", "principal", "points", "points_owed", "tier")],
                             ["merged", 0, 0, 0, ""])

    def compare_activities(self, card):
        case, account = self.case, self.accounts[card]
        expected = sorted(txn for _, c, txn in self.txns if self.remaining[c] == card)

        def orders_in(items):
            return sorted(x["txn"] for x in items if x["kind"] in ORDER_KINDS)

        items, cursor = [], "0"
        while cursor:
            page = case.at_hq("GET", f"accounts/{account}/activities" + (f"?cursor={cursor}" if items else ""))
            items, cursor = items + page["items"], page["next"]
        case.assertEqual(orders_in(items), expected)
        case.assertEqual(orders_in(x for host in self.hosts for x in case.ask(
            host, "GET", f"accounts/{account}/activities?limit=200")[1].get("activities", [])), expected)
        case.assertEqual(orders_in({"txn": txn, "kind": kind} for txn, kind in case.chain.sql(
            "SELECT concat_ws('-', store, incarnation, seq), kind FROM book.account_history"
            f" WHERE account = (SELECT account FROM book.card WHERE {case.chain.is_card(card)})")), expected)
        exported = case.hq(f"accounts/{account}/member/export")["activities"]
        case.assertEqual(sum(x["kind"] in ORDER_KINDS for x in exported), len(expected))

    def check(self):
        failures = []

        def agrees(card):
            try:
                self.compare(card)
            except AssertionError as failure:  # value, debt or a tier may still be on its way
                failures.append(failure)
                return False
            return True

        for card in sorted(set(self.remaining.values())):
            try:
                wait_until(lambda: agrees(card), 30)
            except AssertionError:
                raise failures[-1] from None
            self.compare_activities(card)

    def run(self):
        steps = {self.top_up: 5, self.sell: 7, self.redeem: 1, self.refund: 6, self.cancel: 3, self.toggle_link: 1}
        merges = self.prng.sample(range(STEPS // 4, STEPS * 3 // 4), self.prng.randint(1, 3))
        try:
            for n in range(STEPS):
                (self.merge if n in merges else self.prng.choices(list(steps), steps.values())[0])()
        finally:
            if self.offline is not None:
                self.toggle_link()
        self.check()
        for order in self.in_effect("sale") + self.in_effect("top_up"):
            wait_until(lambda o=order: self.rest(o) == 0 or self.refund(o), 30, f"the refund of {order}")
        self.check()


@pytest.mark.slow
@pytest.mark.seeded
class Random(Cards, Numbered, unittest.TestCase):
    ask, call, cut, wait_for = (staticmethod(IncarnationsCase.ask), IncarnationsCase.call, IncarnationsCase.cut,
                                IncarnationsCase.wait_for)

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=3, regions=2))
        publish(cls.chain, RULES)

    def test_tills_api_and_views_show_the_sums_of_merged_accounts(self):
        for seed in seeds():
            run = Run(self, seed)
            try:
                run.run()
            except AssertionError as failure:
                self.fail("\n".join([str(failure), f"TRIB_TEST_SEED={seed}", *run.log]))

        self.assertEqual(self.chain.sql("SELECT kind, evidence FROM book.exception"), [])
        self.assertEqual(self.chain.tribctl("books", "check", "--full")["differences"], [])
        for host in self.chain.stores():
            self.assertTrue(self.chain.tribctl("journal", "verify", node=host)["ok"])
