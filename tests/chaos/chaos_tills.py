"""Tills that work while things break. A till repeats each order until it is answered, and keeps
every answer.

    shift = Shift()
    till = Till(shift, store, token, cards, seed)    a thread; works while the shift is open
    shift.open(); shift.close()                      closed: no order is under way
    till.reported                                    what the answers said was done: [Reported]"""

import collections
import random
import threading
import time

from tills import Lane

# If an answer takes longer than this, a daemon hangs, however busy the machine is.
PATIENCE = 120
THINKS = 0.01
GIVES_UP = 0.1  # chance that a till cancels an unanswered order instead of repeating it

KINDS = {"top_up": "top_up", "sale": "sale", "refund": "refund", "redemption": "points_redeemed"}
UNDOING = {"top_up": "refund_top_up", "sale": "refund", "refund": "reversal",
           "redemption": "reversal"}

# What an answer reported about an entry. `txn` is None if it had no number, `amount` if it had no sum.
Reported = collections.namedtuple("Reported", "store kind order txn amount")
# A sale that may be undone.
Sale = collections.namedtuple("Sale", "order txn amount card")


class Wedged(Exception):
    """Something took so long that it must hang."""


class Shift:
    """Starts and stops the tills, and waits for those that have an order under way."""

    def __init__(self):
        self.changed = threading.Condition()
        self.is_open = self.is_over = False
        self.at_work = 0

    def open(self):
        """Let them work."""
        with self.changed:
            self.is_open = True
            self.changed.notify_all()

    def close(self):
        """No new orders; returns when those under way are answered."""
        with self.changed:
            self.is_open = False
            if not self.changed.wait_for(lambda: self.at_work == 0, 2 * PATIENCE):
                raise Wedged("tills have orders under way that end neither well nor badly")

    def end(self):
        """End the shift for good, so that all tills end."""
        with self.changed:
            self.is_over = True
            self.changed.notify_all()

    def begin_order(self):
        """Wait until the shift is open; False when it is over."""
        with self.changed:
            self.changed.wait_for(lambda: self.is_open or self.is_over)
            self.at_work += not self.is_over
            return not self.is_over

    def end_order(self):
        """The order has its answer."""
        with self.changed:
            self.at_work -= 1
            self.changed.notify_all()


class Cards:
    """Cards that several stores use, and their sales."""

    def __init__(self):
        self.numbers = []
        self.sales = collections.deque(maxlen=100)


class Till(threading.Thread):
    """One lane of a store, with customers of its own and some that buy in every store."""

    def __init__(self, shift, store, lane, token, travelling, seed):
        super().__init__(name=f"{store['store']}-{lane}", daemon=True)
        self.shift = shift
        self.store = store["store"]
        self.lane = Lane(store["url"], token)
        self.rng = random.Random(f"{seed}-{self.name}")
        self.travelling = travelling
        self.cards = []
        self.sales = []
        self.n_orders = 0
        self.reported = []
        self.refused = set()  # (store, kind, order) that no journal may have
        self.unheard = set()  # the same of orders that were done, but whose answer was lost
        self.value = collections.Counter()  # by (card, "principal", "bonus" or "points")
        self.counts = collections.Counter()
        self.failure = None

    def run(self):
        """Send one order after the other while the shift is open."""
        while self.shift.begin_order():
            try:
                self.serve()
            except Exception as error:  # Striker.failed_tills() raises it
                self.failure = error
                return
            finally:
                self.shift.end_order()
            time.sleep(self.rng.random() * THINKS)

    # What customers want

    def serve(self):
        """Send one order."""
        if not self.cards or self.rng.random() < 0.01:
            self.cards.append(self.open_card())
        self.rng.choices((self.top_up, self.sell, self.refund, self.redeem, self.cancel),
                         (20, 60, 8, 4, 4))[0]()

    def card(self):
        """A random card: mostly one of this till's own, now and then one that travels."""
        return self.rng.choice(self.travelling.numbers if self.rng.random() < 0.15 and
                               self.travelling.numbers else self.cards)

    def order(self):
        """A new order number."""
        self.n_orders += 1
        return f"{self.name}-{self.n_orders}"

    def open_card(self):
        """Open a new card. The answer to a repeated call may be that the card exists already."""
        card = f"c{self.order()}"
        answer = self.ask("/v1/cards", {"card_no": card})
        if answer.status != 201 and answer.code != "card_exists":
            raise AssertionError(f"{card}: {answer}")
        return card

    def top_up(self, card=None):
        """Put money onto a card."""
        self.position("top_up", "/v1/top-ups", card or self.card(), paid=self.rng.randrange(1, 100) * 100,
                      tender="cash")

    def sell(self):
        """Sell something. Now and then it costs more than the card has; then the store has to ask
        HQ."""
        card = self.card()
        there = self.has(card) if self.rng.random() < 0.97 else 0
        if card in self.cards and there == 0 and self.rng.random() < 0.9:
            self.top_up(card)
            return
        amount = self.rng.randrange(1, max(2, min(there, 5000))) if there > 0 else 5000
        answer = self.position("sale", "/v1/sales", card, amount=amount)
        if answer:
            sale = Sale(answer["order_no"], answer["txn"], amount, card)
            self.sales.append(sale)
            if card in self.travelling.numbers:
                self.travelling.sales.append(sale)

    def refund(self):
        """Refund a part of a sale, perhaps of another store's."""
        sales = self.travelling.sales if self.rng.random() < 0.2 else self.sales[-50:]
        if sales:
            sale = self.rng.choice(sales)
            self.position("refund", "/v1/refunds", sale.card, of={"txn": sale.txn},
                          amount=self.rng.randrange(1, sale.amount + 1))

    def redeem(self):
        """Give a cup for points."""
        self.position("redemption", "/v1/points/redemptions", self.card(),
                      points=self.rng.randrange(1, 40), item="cup")

    def cancel(self):
        """Cancel a sale of this till."""
        if self.sales:
            sale = self.sales.pop(self.rng.randrange(len(self.sales)))
            self.undo("sale", sale.order, sale.card)

    # How a till asks

    def position(self, verb, path, card, **fields):
        """Send an order with a number and a key. Returns the answer's body if it succeeded, else
        None."""
        order = self.order()
        body = {"order_no": order, **fields}
        if verb != "refund":
            body["card_no"] = card
        answer = self.ask(path, body, f"k-{order}", may_give_up=True)
        if answer is None:
            if self.undo(verb, order, card, is_unheard=True):
                return None
            answer = self.ask(path, body, f"k-{order}")
        if answer.status == 201:
            self.note(verb, order, card, answer.body)
            return answer.body
        if answer.status not in (404, 422) or (verb == "sale" and card in self.cards and
                                               not self.is_short(card, body["amount"], answer)):
            raise AssertionError(f"{self.name}: {path} {body}, where {self.has(card)} is there:"
                                 f" {answer}")
        self.refused.add((self.store, KINDS[verb], order))
        self.counts[f"refused: {answer.code}"] += 1
        return None

    def has(self, card):
        """What the card has to spend, as the answers add up."""
        return self.value[card, "principal"] + self.value[card, "bonus"]

    def is_short(self, card, amount, answer):
        """True if a sale was refused rightly, and with the right figures. Works only for a card
        that no other till uses."""
        if answer.code == "insufficient_here":  # HQ has it, and is out of reach
            return answer.error["available_here"] < amount and \
                answer.error["total"] == self.has(card)
        return amount > self.has(card)

    def undo(self, verb, order, card, is_unheard=False):
        """Cancel an order. False: the cancel was refused. `is_unheard` means that the order got no
        answer, so it may have been done or not. If it was, the cancel undid it, and together they
        moved nothing."""
        answer = self.ask(f"/v1/orders/{order}/cancel", {"verb": verb})
        # If the clock has jumped, a top-up may seem too old for its own lane to cancel it.
        if answer.status in (409, 422) or (verb, answer.code) == ("top_up", "forbidden"):
            self.counts[f"not cancelled: {answer.code}"] += 1
            return False
        if answer.status != 200:
            raise AssertionError(f"{self.name}: cancel of {verb} {order}: {answer}")
        body = answer.body
        if body["reversed"]:
            self.reported.append(Reported(self.store, UNDOING[verb], order, body["txn"], None))
            if is_unheard:
                self.unheard.add((self.store, KINDS[verb], order))
            else:
                self.move(card, body["restored"], -body["points_clawed_back"])
        else:
            self.reported.append(Reported(self.store, "order_cancelled", order, None, None))
            if is_unheard:
                self.refused.add((self.store, KINDS[verb], order))
        return True

    def ask(self, path, body, key=None, may_give_up=False):
        """Repeat a call until it gets a final answer, and return that Answer. With may_give_up the
        customer may leave before; then None is returned."""
        deadline = time.monotonic() + PATIENCE
        while True:
            try:
                answer = self.lane.post(path, body, key)
                if answer.status < 500 and answer.code not in ("order_in_progress",
                                                               "rate_limited"):
                    self.counts["replayed"] += answer.is_replay
                    return answer
                problem = answer.code
                self.counts[f"not now: {answer.code}"] += 1
            except OSError as error:
                problem = repr(error)
                self.counts["unanswered"] += 1
                if may_give_up and self.rng.random() < GIVES_UP:
                    return None
            if time.monotonic() > deadline:
                raise Wedged(f"{self.name}: no answer to {path} {body} in {PATIENCE} s: {problem}")
            time.sleep(0.02)

    # What the answers reported

    def note(self, verb, order, card, body):
        """Keep a success, and check the balance in the answer."""
        amount = {"top_up": lambda: body["gives"]["principal"], "sale": lambda: body["payable"],
                  "refund": lambda: body["amount"], "redemption": lambda: 0}[verb]()
        self.reported.append(Reported(self.store, KINDS[verb], order, body["txn"], amount))
        if verb == "top_up":
            self.move(card, body["gives"])
        elif verb == "sale":
            self.move(card, {k: -v for k, v in body["paid_from"].items()}, body["points_earned"])
        elif verb == "refund":
            self.move(card, body["restored"], -body["points_clawed_back"])
        else:
            self.move(card, {"principal": 0, "bonus": 0, "points": -body["points"]})
        there = body["balance"]["principal"] + body["balance"]["bonus"]
        if card in self.cards and there != self.has(card):
            raise AssertionError(f"{self.name}: {verb} {order}: {self.has(card)} should be there:"
                                 f" {body}")

    def move(self, card, value, points=0):
        """Add to what the card should have."""
        for name in ("principal", "bonus"):
            self.value[card, name] += value[name]
        self.value[card, "points"] += value["points"] + points
