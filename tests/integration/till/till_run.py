"""A random history of one store, made from a seed. Tills repeat, reorder and mix up their calls, and the
store is killed meanwhile; every answer is checked as it comes.

    run = Run(seed)
    run.live()          phases of random calls; at the end every answer is asked for again
    run.counts          what happened"""

import collections
import datetime
import json
import random
import signal
import threading
import time

from store_case import Store
from till_history import Ledger, Unexplained, explain, make_call
from till_model import VERBS, State, Step, answer_known, decide, request, send
from tills import Lane

POINTS = ("store.before_append", "store.mid_append", "store.after_append", "store.before_commit",
          "store.after_commit", "store.after_release", "store.pin_checked",
          "store.mid_close")
LANES = 4
PIN = "2580"
WRONG = "5092"


class Calls:
    """Makes random calls, with few cards, orders and keys at a time, so that they often meet."""

    def __init__(self, rng, store, today, has_hq):
        self.has_hq = has_hq
        self.issued = set()
        self.rng = rng
        self.store = store
        self.today = datetime.date.fromisoformat(today)
        self.round = 0
        self.made = []
        self.done = []  # successes of orders, as answered

    def near(self, letter, width):
        """A name out of a few, which change with each round; at times an old one."""
        low = self.round if self.rng.random() < 0.9 else self.rng.randrange(self.round + 1)
        return f"{letter}{low * width // 2 + self.rng.randrange(width)}"

    @staticmethod
    def card_of(n):
        """The number of a card. Cards change more slowly than orders."""
        return f"c{n // 3}"

    def card_no(self):
        """The card of a call."""
        return self.card_of(self.round + self.rng.randrange(5))

    @staticmethod
    def has_pin(card):
        """Every second card has a PIN."""
        return int(card[1:]) % 2 == 1

    def next(self):
        """A new call, or one that was made before, as it was or nearly."""
        if self.made and self.rng.random() < 0.35:
            asked = self.again(self.rng.choice(self.made[-30:] if self.rng.random() < 0.8
                                               else self.made))
        else:
            asked = self.new()
        # A store sends the PIN of an unknown card to HQ. If another lane opens the card meanwhile, HQ refuses a wrong
        # PIN, counts it, and the store writes no entry. The model knows only the store's own count.
        if self.has_hq and asked.pin == WRONG and json.loads(asked.body).get("card_no") not in self.issued:
            asked = asked._replace(pin=PIN)
        if not asked.verb.startswith("look"):
            self.made.append(asked)
        return asked

    def first(self, card):
        """The calls that issue a card and top it up."""
        calls = [request("card", {"card_no": card}, None, PIN if self.has_pin(card) else None),
                 request("top_up", {"order_no": f"first-{card}", "card_no": card, "paid": 600,
                                    "tender": "cash"}, f"first-{card}")]
        self.made += calls
        self.issued.add(card)
        return calls

    def key(self):
        """An Idempotency-Key, or none."""
        return self.near("k", 12) if self.rng.random() < 0.4 else None

    def again(self, asked):
        """The same call, or one with another key, PIN or body."""
        how = self.rng.random()
        if how < 0.5:
            return asked
        if how < 0.75:
            return asked._replace(key=self.key())
        if how < 0.85 and asked.pin is not None:
            return asked._replace(pin=self.rng.choice((PIN, WRONG, None)))
        body = json.loads(asked.body)
        if asked.verb == "close":
            body["pos"] = {"count": self.rng.randrange(3)}
        for name in ("amount", "paid", "points"):
            if isinstance(body.get(name), int) and "tenders" not in body:
                body[name] += 1
        return request(asked.verb, body, asked.key, asked.pin)

    def new(self):
        """A call of any kind."""
        verb = self.rng.choices(("card", "top_up", "sale", "refund", "redemption", "cancel",
                                 "close", "look_order", "look_seq"),
                                (6, 16, 32, 20, 10, 13, 4, 4, 1))[0]
        if verb.startswith("look"):
            return request(verb, {"order_no": self.near("o", 6)})
        body, pin = getattr(self, verb)()
        if verb != "card" and self.rng.random() < 0.1:
            body["operator"] = "Li"
        return request(verb, body, self.key(), pin)

    # Bodies

    def card_body(self, **more):
        """A body that names an order and a card."""
        return {"order_no": self.near("o", 6), "card_no": self.card_no(), **more}

    def card(self):
        card = self.card_no()
        return {"card_no": card}, PIN if self.has_pin(card) else None

    def top_up(self):
        return self.card_body(paid=self.rng.choice((300, 500, 1000)),
                              tender=self.rng.choice(("cash", "wechat"))), None

    def sale(self):
        body = self.card_body(amount=self.rng.choice((100, 250, 400, 700)))
        how = self.rng.random()
        if how < 0.1:
            body["tenders"] = [{"type": "cash", "amount": body["amount"]}]
        elif how < 0.25:
            body["tenders"] = [{"type": "wechat", "amount": 60},
                               {"type": "stored_value", "amount": body["amount"] - 60}]
        if self.rng.random() < 0.15:
            body["allow_partial"] = True
        return body, self.pin(body["card_no"])

    def pin(self, card):
        """The PIN to send: mostly the right one, but for some cards mostly a wrong one."""
        if not self.has_pin(card):
            return PIN if self.rng.random() < 0.05 else None
        is_guessed = int(card[1:]) % 8 == 3
        return self.rng.choices((PIN, WRONG, None), (1, 7, 2) if is_guessed else (7, 1, 2))[0]

    def refund(self):
        of = {"store": self.store, "order_no": self.near("o", 6)}
        receipts = [c for c in self.done if c.asked.verb in ("sale", "top_up")][-4:]
        card = self.card_no()
        if receipts and self.rng.random() < 0.6:
            receipt = self.rng.choice(receipts)
            of, card = {"txn": receipt.answer.body["txn"]}, json.loads(receipt.asked.body)["card_no"]
        body = {"order_no": self.near("o", 6), "of": of}
        if self.rng.random() < 0.9:
            body["card_no"] = card
        if self.rng.random() < 0.7:
            body["amount"] = self.rng.choice((10, 50, 50, 100, 300))
        return body, self.pin(card)

    def redemption(self):
        return self.card_body(points=self.rng.choice((1, 2, 4)), item="cup"), None

    def cancel(self):
        if self.done and self.rng.random() < 0.6:
            last = self.done[-12:]
            undone = [c for c in last if c.asked.verb in ("refund", "redemption")]
            asked = self.rng.choice(undone or last).asked
            return self.cancel_body(asked.order, asked.verb)
        return self.cancel_body(self.near("o", 6), self.rng.choice(VERBS))

    def cancel_body(self, order, verb):
        """A top-up's cancel names the card for which this till has sent that order, or else an unknown one."""
        if verb != "top_up":
            return {"order_no": order, "verb": verb}, None
        sent = [*(call.asked for call in self.done), *self.made]
        card = next((json.loads(one.body)["card_no"] for one in sent if (one.verb, one.order) == (verb, order)), "none")
        return {"order_no": order, "verb": verb, "card_no": card}, PIN

    def close(self):
        how = self.rng.random()
        days = 0 if how < 0.3 else 30 if how < 0.4 else -self.rng.randrange(1, 30)
        body = {"day": (self.today + datetime.timedelta(days)).isoformat()}
        if self.rng.random() < 0.6:
            body["pos"] = {name: self.rng.choice((0, 1, 2, 3, 100, 250))
                           for name in self.rng.sample(("stored_value", "count"),
                                                       self.rng.randrange(1, 3))}
        return body, None


class Run:
    """A store, its tills, and the states that it may be in."""

    has_hq = False

    def __init__(self, seed, phases=30, kills=True, lane=Lane, store=None):
        self.seed = seed
        self.rng = random.Random(seed)
        self.phases = phases
        self.kills = kills
        self.n_points = seed  # so that few seeds pass all points
        self.ledger = Ledger()
        self.segments = []  # calls that ran side by side, in the order of the segments
        self.counts = collections.Counter(seeds=1)
        self.store = store if store is not None else Store()
        self.lanes = []
        try:
            self.lanes += [lane(self.store.url, self.store.pair(n + 2, manager=True))
                           for n in range(LANES)]
            self.states = self.start = self.first_states()
        except BaseException:  # the caller cannot close it yet
            self.close()
            raise
        self.calls = Calls(self.rng, self.states[0].get("store"), self.states[0].get("today"), self.has_hq)

    def first_states(self):
        """The state after one card is issued; its entry gives the business day."""
        asked = request("card", {"card_no": "first"})
        answer = send(self.lanes[0], asked)
        entry = self.store.manage("GET", "/v1/journal?from=1&limit=1")[2]["items"][0]
        if answer.status != 201 or entry["seq"] != 1:
            raise Unexplained(answer)
        store = entry["txn"].split("-")[0]
        day = entry["business_day"]
        state = State({("store",): store, ("today",): day, ("day",): day})
        self.is_late = entry["at"][11:15] == "23:5"
        return [state.after(decide(state, asked))]

    def close(self):
        """End the store."""
        for lane in self.lanes:
            lane.close()
        self.store.close()

    def __enter__(self):
        return self

    def __exit__(self, kind, value, trace):
        self.close()
        if isinstance(value, AssertionError):
            # An answer without a txn shows a wrong count of entries only at a later call.
            before = (f"{call!r:.400}" for segment in self.segments[-4:] for call in segment)
            print(f"seed {self.seed}: {value}", "the last calls:", *before, sep="\n", flush=True)

    def live(self):
        """All phases, and the end."""
        if self.is_late:  # it may be midnight before we end
            self.solo([request("close", {"day": self.states[0].get("today")})])
        for _ in range(self.phases):
            self.phase()
        self.finish()

    def phase(self):
        """Make one or two dozen calls in one of the ways."""
        self.calls.round += 1
        if self.calls.round % 3 == 1:
            self.solo(self.calls.first(self.calls.card_of(self.calls.round + 3)))
        ways = [self.alone, self.at_once, self.storm]
        if self.kills:
            ways += [self.killed, self.killed_at_a_point]
        self.rng.choice(ways)()

    # Ways to call

    def alone(self):
        """One call after the other."""
        self.solo(self.calls.next() for _ in range(self.rng.randrange(8, 20)))

    def solo(self, asked):
        """Each call has its answer before the next is sent."""
        for one in asked:
            n = self.rng.randrange(LANES)
            self.take([make_call(one, self.lanes[n], n, time.monotonic)])

    def lists(self):
        """Calls for each lane."""
        return [[self.calls.next() for _ in range(self.rng.randrange(2, 6))] for _ in range(LANES)]

    def at_once(self):
        """All lanes at work."""
        self.batch(self.lists())

    def storm(self):
        """All lanes send the same call, or nearly the same."""
        asked = self.calls.next()
        self.batch([[asked if self.rng.random() < 0.6 else self.calls.again(asked)
                     for _ in range(2)] for _ in range(LANES)])

    def killed(self):
        """kill -9 when some of the calls have their answer."""
        self.batch(self.lists(), kill_after=self.rng.randrange(1, 8))
        self.recover()

    def killed_at_a_point(self):
        """The store dies at a fault point."""
        self.n_points += 1
        point = POINTS[self.n_points % len(POINTS)]
        leading = self.leading_to(point)
        is_rare = bool(leading)
        self.restart(f"{point}:{1 if is_rare else self.rng.randrange(1, 5)}")
        for _ in range(4):
            lists = self.lists()
            lists[0][1:1] = leading
            self.calls.made += leading
            if not self.batch(lists):
                self.counts[f"died at {point}"] += 1
                break
        else:
            self.store.process.kill()
            self.store.process.wait(20)
        self.recover()

    def leading_to(self, point):
        """The calls that reach this point, if others seldom do."""
        name = f"at-{self.n_points}-{self.calls.round}"
        if point == "store.mid_close":
            day = self.calls.today - datetime.timedelta(100 + self.calls.round)
            return [request("close", {"day": day.isoformat()})]
        if point == "store.pin_checked":
            self.solo([request("card", {"card_no": name}, None, PIN)])
            return [request("sale", {"order_no": name, "card_no": name, "amount": 1}, None, PIN)]
        return []

    def batch(self, lists, kill_after=None):
        """Every lane makes its calls; returns whether the store is still alive."""
        calls, failures = [], []
        n_heard = threading.Semaphore(0)
        barrier = threading.Barrier(len(lists))

        def work(n, asked):
            try:
                barrier.wait(60)
                for one in asked:
                    call = make_call(one, self.lanes[n], n, time.monotonic)
                    calls.append(call)
                    if call.answer is None:
                        break
                    n_heard.release()
            except BaseException as error:  # raised below
                failures.append(error)
            finally:
                n_heard.release()

        threads = [threading.Thread(target=work, args=(n, asked)) for n, asked in enumerate(lists)]
        for thread in threads:
            thread.start()
        for _ in range(kill_after or 0):
            n_heard.acquire()
        if kill_after:
            self.store.process.kill()
        for thread in threads:
            thread.join()
        if failures:
            raise failures[0]
        incarnations = kill_after is None and all(c.answer is not None for c in calls)
        if not incarnations and self.store.process.wait(20) != -signal.SIGKILL:
            raise Unexplained(f"calls without an answer, and the store ended otherwise: {calls}")
        self.take(calls)
        return incarnations

    def take(self, calls):
        """Check the answers to calls that ran side by side."""
        self.segments.append(calls)
        for call in calls:
            self.count(call)
        self.ledger.take(calls)
        self.states = explain(self.states, calls, self.has_hq)
        self.calls.done.extend(c for c in calls if c.answer is not None and
                               c.answer.status == 201 and not c.answer.is_replay and
                               c.asked.verb in VERBS)

    def count(self, call):
        """Count the call for the report."""
        self.counts["calls"] += 1
        if call.answer is None:
            self.counts["unanswered"] += 1
        elif call.asked.verb.startswith("look"):
            self.counts["lookups"] += 1
        elif call.answer.is_replay:
            self.counts["replays"] += 1
        elif call.answer.code is None:
            self.counts[f"done: {call.asked.verb}"] += 1
        else:
            self.counts[f"refused: {call.answer.code}"] += 1

    # After a death

    def restart(self, fault=None):
        """Kill the store and start it; it may die at the fault."""
        if self.store.process.poll() is None:
            self.store.stop(signal.SIGKILL)
        self.counts["kills"] += 1
        self.store.start(fault)
        for lane in self.lanes:
            lane.close()
            lane.url = self.store.url

    def recover(self):
        """Start the store, and find out what became of the calls without an answer."""
        lost = [c.asked for c in self.segments[-1] if c.answer is None]
        self.restart()
        self.rng.shuffle(lost)
        for asked in lost:
            if asked.order is not None and self.rng.random() < 0.6:
                self.solo([request("look_order", {"order_no": asked.order})])
            if asked.key is not None or self.rng.random() < 0.7:
                self.solo([asked])
        self.solo([request("look_seq", {})])

    # The end

    def finish(self):
        """Repeat all calls: the answers must be the same, and agree with what the store keeps."""
        self.restart()
        for asked in dict.fromkeys(self.calls.made):
            if asked.verb == "card" or answer_known(Step(self.states[0], asked)) is not None:
                self.solo([asked])
                self.counts["asked again"] += 1
        accounts = self.check_journal()
        for card, account in accounts.items():
            self.solo([request("look_account", {"card_no": card, "account": account})])
        for order in sorted({a.order for a in self.calls.made if a.order is not None}):
            self.solo([request("look_order", {"order_no": order})])

    def check_journal(self):
        """The journal must be the model's, and agree with its folds; returns {card: account}."""
        items = []
        while len(items) % 1000 == 0:
            status, _, answer = self.store.manage(
                "GET", f"/v1/journal?from={len(items) + 1}&limit=1000")
            if status != 200:
                raise Unexplained(answer)
            items += answer["items"]
            if not answer["items"]:
                break
        self.ledger.check_journal(items)
        listed = [(i["kind"], i["order_no"], i["business_day"]) for i in items]
        self.states = [s for s in self.states if listed == [
            s.get("entry", seq)[:3] for seq in range(1, s.get("seq") + 1)]]
        if not self.states:
            raise Unexplained("the journal has other entries than the answers reported")
        if self.store.verified() != len(items):
            raise Unexplained("the journal has other entries than it lists")
        self.counts["entries"] += len(items)
        for item in items:
            self.counts[f"entries: {item['kind']}"] += 1
        return {self.states[0].get("entry", i["seq"])[3]: i["account"] for i in items
                if i["kind"] == "account_opened"}
