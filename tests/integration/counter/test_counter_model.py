"""After random operations in two stores, expected cash (CT9), stock (CT10) and staff credit equal counter_model.py: on
the hosts, at HQ, and after each store's host was replaced.

TRIB_COUNTER_OPERATIONS=10000 is the full form, and TRIB_TEST_SEED chooses other operations. A seed does not fix what
depends on timing, such as whether a killed agent had stored an order."""

import collections
import json
import os
import pathlib
import random
import threading
import unittest

import pytest

import process
from console_case import OneDayChain
from counter_case import MANAGER, MANAGER_PIN, CounterChain, Device
from counter_model import Line, Model, Order, Shift, cash_of
from harness import http, seeds, wait_until

OPERATIONS = int(os.environ.get("TRIB_COUNTER_OPERATIONS", 800))
SEED = seeds()[0]
STORES, COUNTERS, STAFF = ("0101", "0102"), {"0101": 3, "0102": 2}, (MANAGER, "2")
# RICE is sold in quarters. CUT is never stocked, and each new catalog changes whether FAN is.
PRICES = {"TEA": 1257, "CUP": 4999, "PEN": 303, "BAG": 12800, "PIN": 7, "RICE": 1996, "FAN": 2345, "CUT": 6805}
RULES = {"name": "model", "account_types": [{"name": "default", "top_up_max": 500000, "anonymous_max": 500000}],
         "tiers": [{"name": "gold"}],
         "points": [{"id": "points", "points": 1, "per": 100}],
         "packages": [{"id": "cuts", "name": "Cuts", "uses": 10, "list": 2000, "price": 15005}],
         "memberships": [{"id": "month", "name": "Month", "tier": "gold", "months": 1, "price": 2567}]}
OTHER_TENDERS = ("cash", "cash", "cash", "wechat", "alipay", "bank_card", "other")
# The model does not know what a card has, or where. It changes nothing after one of these refusals.
LACKS = ("insufficient_here", "insufficient_balance", "points_short", "uses_short", "limit_exceeded")
UNCONFIRMED = "This store does not know the card; HQ cannot be asked now."
WEIGHTS = {"member_sale": 16, "walk_in_sale": 12, "top_up": 5, "package": 3, "use": 2, "membership": 2, "redemption": 4,
           "refund": 22, "payout": 5, "cancel": 14, "repeat": 6, "shift": 12, "stock": 12, "switch": 3}
# Each must succeed in 0.2 % of the operations.
KINDS = """member_sale walk_in_sale mixed_tenders at_a_till top_up package use membership redemption
refund_lines refund_amount refund_rest refund_elsewhere refund_onto_card refund_walk_in refund_top_up cancel_sale
cancel_top_up cancel_refund cancel_redemption repeat open cash_in cash_out close delivery count write_off off_sale
on_sale offline on_a_new_host""".split()


class ModelChain(CounterChain, OneDayChain):
    pass


class Lane:
    """A counter, or a till if it has no device."""

    def __init__(self, store, device=None):
        self.store, self.device, self.shift = store, device, None

    def lacks_shift(self, tenders):
        return bool(self.device and not self.shift and cash_of(tenders))


def paid_out(tenders):
    return [{"tender": kind, "amount": amount} for kind, amount in tenders if kind != "stored_value" and amount]


@pytest.mark.slow
@pytest.mark.seeded
@pytest.mark.timeout(600 + OPERATIONS // 5)
class RandomOperations(unittest.TestCase):
    def setUp(self):
        self.chain = self.enterContext(ModelChain(stores=2, online_wait_ms=300))
        self.chain.lift_quotas()
        self.random, self.model = random.Random(SEED), Model()
        self.done, self.refused = collections.Counter(), collections.Counter()
        self.lanes, self.cards, self.holders = {}, {}, {store: [] for store in STORES}
        self.orders, self.requests, self.shifts = [], [], []
        self.cut, self.replaced, self.doomed, self.numbers, self.catalogs = set(), set(), set(), 0, 0
        self.publish()
        for store in STORES:
            self.chain.staff("add", store, MANAGER, "--name", "王芳", "--rights", "all")
            self.chain.staff("add", store, STAFF[1], "--name", "李娜", "--rights", "none")
            self.equip(store)

    # Requests

    def number(self):
        self.numbers += 1
        return f"N{self.numbers}"

    def ask(self, lane, call, body=None, key=None):
        """(the status or an error's code, the answer). A doomed agent is killed meanwhile, and is then asked again."""
        if lane.store in self.doomed:
            self.doomed.remove(lane.store)
            killer = threading.Timer(self.random.uniform(0, 0.003), self.chain.kill, [self.chain.store(lane.store)])
            killer.start()
            try:
                self.ask(lane, call, body, key)
            except OSError:
                self.done["answer_lost"] += 1
            finally:
                killer.join()
            self.start(lane.store)
        if lane.device:
            return lane.device.ask(call, body, Idempotency_Key=key)
        status, _, answer = self.chain.till(lane.store, *call.replace(" ", " /v1/").split(), body, key, 60)
        return answer["error"]["code"] if status >= 400 else status, answer

    def ask_for_visitor(self, *request):
        """Like ask(), for another store's card. HQ may have just restarted, or need longer than these tills wait. The
        cashier then tries again, but must never be told that the card does not exist."""
        def answered():
            status, answer = self.ask(*request)
            if status == "unknown_card" and answer.get("error", answer)["message"]["en"] == UNCONFIRMED:
                self.refused[status] += 1
                return None
            return status, answer

        return wait_until(answered, 60, "HQ answers for another store's card, which")

    def send(self, lane, call, body, must=None, may=(), key=None):
        """The answer, or None after a refusal. The agent must refuse as `must`, if given, and may as one of `may`."""
        is_visitor = any(body.get("card_no") in cards for store, cards in self.cards.items() if store != lane.store)
        status, answer = (self.ask_for_visitor if is_visitor else self.ask)(lane, call, body, key)
        if status in (200, 201) and not must:
            self.requests.append((lane, call, body, key, answer.get("txn")))
            self.done.update(at_a_till=int(not lane.device), offline=int(lane.store in self.cut),
                             on_a_new_host=int(lane.store in self.replaced))
            return answer
        self.assertIn(status, (must, *may), (lane.store, call, body, answer))
        self.refused[status] += 1
        return None

    # Operations

    def stocked(self):
        return [sku for sku in PRICES if sku != "CUT" and (sku != "FAN" or self.catalogs % 2)]

    def quantity(self, sku, most):
        step = 250 if sku == "RICE" else 1000
        return step * self.random.randint(1, most)

    def split(self, amount, card):
        """One to three tenders. Only the first may be stored value."""
        cuts = sorted(self.random.sample(range(1, amount), self.random.choice((0, 0, 1, 1, 2))))
        tenders = [[self.random.choice(OTHER_TENDERS), end - begin] for begin, end in zip([0, *cuts], [*cuts, amount])]
        if card and tenders[0][1] < 10000 and self.random.random() < 0.6:
            tenders[0][0] = "stored_value"
        self.random.shuffle(tenders)
        return tenders

    def card(self, lane):
        is_visitor = not self.cut and self.random.random() < 0.05
        return self.random.choice(self.cards[self.random.choice(STORES) if is_visitor else lane.store])

    def sell(self, kind, lane, call, order, **body):
        body.update({"card_no": order.card} if order.card else {"walk_in": True}, order_no=self.number())
        if order.verb == "sale" and order.tenders:
            body["tenders"] = [{"type": tender, "amount": amount} for tender, amount in order.tenders]
        if order.tenders and self.random.random() < 0.7:
            order.staff = body["staff"] = self.random.choice(STAFF)
        is_off = lane.device and any((lane.store, line.sku) in self.model.off_sale for line in order.lines)
        must = "no_rule" if is_off else "shift_required" if lane.lacks_shift(order.tenders) else None
        order.answer = self.send(lane, f"POST {call}", body, must, LACKS if order.card else ())
        if order.answer:
            self.model.sell(lane.shift, order)
            self.orders.append(order)
            self.done.update({kind: 1, "mixed_tenders": int(len(order.tenders) > 1)})
        return order.answer

    def sale(self, kind, lane, card):
        lines = [Line(sku, PRICES[sku], self.quantity(sku, 5), sku in self.stocked())
                 for sku in self.random.choices(list(PRICES), k=self.random.randint(1, 4))]
        amounts = [line.price * line.qty // 1000 for line in lines]
        self.sell(kind, lane, "sales", Order("sale", lane.store, self.split(sum(amounts), card), lines, card=card),
                  lines=[{"sku": line.sku, "qty": line.qty, **({} if lane.device else {"amount": amount})}
                         for line, amount in zip(lines, amounts)])

    def member_sale(self, lane):
        self.sale("member_sale", lane, self.card(lane))

    def walk_in_sale(self, lane):
        self.sale("walk_in_sale", lane, None)

    def pay_in(self, kind, lane, card, paid, **more):
        tender = self.random.choice(OTHER_TENDERS)
        return self.sell(kind, lane, "top-ups", Order("top_up", lane.store, [[tender, paid]], card=card), paid=paid,
                         tender=tender, **more)

    def top_up(self, lane):
        self.pay_in("top_up", lane, self.card(lane), self.random.randint(1000, 30000))

    def package(self, lane):
        card = self.random.choice(self.cards[lane.store])
        if self.pay_in("package", lane, card, 15005, package="cuts"):
            self.holders[lane.store].append(card)

    def use(self, lane):
        if self.holders[lane.store]:
            order = Order("sale", lane.store, [], card=self.holders[lane.store][-1], is_over=True)
            self.sell("use", lane, "sales", order, package="cuts", uses=1)

    def membership(self, lane):
        """On a new card, because a member can buy only a few months in advance."""
        order = Order("sale", lane.store, self.split(2567, None), card=self.open_card(lane))
        self.sell("membership", lane, "sales", order, membership="month")

    def redemption(self, lane):
        sku = self.random.choice(list(PRICES))
        order = Order("redemption", lane.store, [], [Line(sku, 0, 1000, sku in self.stocked())],
                      card=self.random.choice(self.cards[lane.store]))
        self.sell("redemption", lane, "points/redemptions", order, item=sku, points=3)

    def earlier(self, is_wanted):
        """Mostly a recent order, so that one receipt gets several refunds and cancels."""
        among = self.orders if self.random.random() < 0.15 else self.orders[-60:]
        found = [order for order in among if not order.is_over and is_wanted(order)]
        return self.random.choice(found) if found else None

    def give_back(self, lane, call, body, receipt, amount, pieces, may=()):
        """A refund or cancel; returns the refund, or None. An `amount` of None is one that the rules decide."""
        is_onto_card = "to" in body
        known = receipt.shares(receipt.rest if amount is None else amount)
        must = "shift_required" if not is_onto_card and lane.lacks_shift(known) else None
        if must and amount is None:
            must, may = None, (*may, must)
        answer = self.send(lane, call, body, must, (*may, *LACKS))
        if not answer:
            return None
        if amount is None:
            amount = answer.get("amount", 0)
        refund = self.model.refund(lane.shift, lane.store, receipt, amount, pieces, is_onto_card, "amount" not in body)
        refund.answer = answer
        self.assertEqual((answer.get("amount", 0), answer.get("paid_out", [])),
                         (amount, [] if is_onto_card else paid_out(refund.tenders)), (body, answer, receipt))
        self.assertFalse(not is_onto_card and lane.lacks_shift(refund.tenders), answer)
        return refund

    def refund(self, lane):
        is_elsewhere = not self.cut and self.random.random() < 0.15
        sale = self.earlier(lambda order: order.verb == "sale" and order.rest and (
            order.store != lane.store and order.card and order.lines if is_elsewhere else order.store == lane.store))
        if not sale:
            return
        left = [line.qty - line.returned for line in sale.lines]
        body, amount, pieces = {"order_no": self.number(), "of": {"txn": sale.answer["txn"]}}, sale.rest, left
        kind = self.random.choice(("lines", "lines", "amount", "rest")) if any(left) and sale.rest > 1 else "rest"
        if kind == "amount":
            amount = body["amount"] = self.random.choice((sale.rest, *self.random.choices(range(1, sale.rest), k=5)))
            pieces = left if amount == sale.rest else []
        elif kind == "lines":
            first = self.random.choice([i for i, qty in enumerate(left) if qty])
            steps = [250 if line.qty % 1000 else 1000 for line in sale.lines]
            pieces = [step * self.random.randint(int(i == first), qty // step)
                      for i, (qty, step) in enumerate(zip(left, steps))]
            body["lines"] = [{"line": i + 1, "qty": qty} for i, qty in enumerate(pieces) if qty]
            is_spread = any(not refund.pieces for refund in sale.refunds)
            amount = None if is_spread else sum(line.price * qty // 1000 for line, qty in zip(sale.lines, pieces))
        elif not sale.lines:
            body["amount"] = amount  # else a membership's days decide
        if sale.card and sale.lines and self.random.random() < 0.15:
            body["to"] = "stored_value"
        if is_elsewhere:
            self.chain.wait_booked()
        refund = self.give_back(lane, "POST refunds", body, sale, amount, pieces)
        if refund:
            self.orders.append(refund)
            is_inherited = lane.store in self.replaced and sale.answer["txn"].startswith(f"{lane.store}-1-")
            self.done.update({f"refund_{kind}": 1, "refund_elsewhere": int(is_elsewhere),
                              "refund_of_the_old_host": int(is_inherited),
                              "refund_onto_card": int("to" in body), "refund_walk_in": int(not sale.card)})

    def payout(self, lane):
        """Refund a top-up or a package."""
        top_up = self.earlier(lambda order: order.verb == "top_up" and order.store == lane.store and not order.refunds)
        if top_up:
            body = {"order_no": self.number(), "of": {"txn": top_up.answer["txn"]}, "card_no": top_up.card}
            refund = self.give_back(lane, "POST refunds", body, top_up, None, [], ["refund_exceeds_sale"])
            if refund:
                self.orders.append(refund)
                self.done["refund_top_up"] += 1

    def cancel(self, lane):
        verb = self.random.choice(("sale", "sale", "top_up", "refund", "refund", "redemption"))
        order = self.earlier(lambda one: one.verb == verb and one.store == lane.store and (
            one.receipt.refunds[-1] is one and not one.receipt.is_over if verb == "refund" else
            one.rest if verb == "sale" else not one.refunds))
        if not order:
            return
        proof = {"card_no": order.card} if verb == "top_up" or order.is_onto_card else {}
        request = lane, f"POST orders/{order.answer['order_no']}/cancel", {"verb": verb, **proof}
        if verb == "refund":
            tenders = [] if order.is_onto_card else order.tenders
            # A top-up's refund is final once the card's value has come back, since that may be of this top-up.
            is_final = order.receipt.verb == "top_up" and self.model.has_value_come_back(order)
            answer = self.send(*request, "shift_required" if lane.lacks_shift(tenders) else None,
                               (*LACKS, *["order_conflict"] * is_final))
            if answer:
                self.assertEqual(answer.get("collect", []), paid_out(tenders), answer)
                self.model.cancel_refund(lane.shift, order)
        else:
            answer = self.give_back(*request, order, order.rest, [line.qty - line.returned for line in order.lines])
        if answer:
            order.is_over = True
            self.done[f"cancel_{verb}"] += 1

    def repeat(self, lane):
        """Send an earlier request again. An order may come from another lane, and so to the store's next host."""
        found = [(first, *rest) for first, *rest in self.requests[-self.random.choice((30, 3000)):]
                 if first.store == lane.store and bool(first.device) == bool(lane.device)
                 and (first is lane or rest[0] != "POST shifts")]
        if found:
            _, call, body, key, txn = self.random.choice(found)
            status, answer = self.ask(lane, call, body, key)
            if status != "order_cancelled":
                self.assertEqual((answer.get("txn"), answer.get("replayed")), (txn, True), (call, body, answer))
                self.done["repeat"] += 1

    def shift(self, lane, action=None):
        if not lane.device:
            return
        action = action or (self.random.choice(("cash_in", "cash_out", "close")) if lane.shift else "open")
        amount = self.random.randint(1, 50000)
        body = {"action": action, "amount": amount, **({"reason": "change"} if "cash" in action else {})}
        answer = self.send(lane, "POST shifts", body, key=self.number())
        self.done[action] += 1
        if action == "open":
            lane.shift = Shift(answer["shift"], amount)
            self.shifts.append(lane.shift)
        elif action == "close":
            self.assertEqual((answer["expected"], answer["difference"]),
                             (lane.shift.expected, amount - lane.shift.expected), answer)
            lane.shift.counted, lane.shift = amount, None
            if self.random.random() < 0.7:
                self.shift(lane)
        else:
            lane.shift.expected += amount if action == "cash_in" else -amount

    def record(self, lane, action, pieces):
        lines = [{"sku": sku} if qty is None else {"sku": sku, "qty": qty} for sku, qty in pieces.items()]
        self.send(lane, "POST stock", {"order_no": self.number(), "action": action, "lines": lines, "reason": "why"})
        self.model.record(lane.store, action, pieces)
        self.done[action] += 1

    def stock(self, lane):
        """A count hides earlier errors, so the host is compared first. TEA and FAN are never counted."""
        action = self.random.choice(("delivery", "delivery", "count", "write_off"))
        skus = [sku for sku in self.stocked() if action != "count" or sku not in ("TEA", "FAN")]
        pieces = {sku: self.quantity(sku, 40) for sku in self.random.sample(skus, self.random.randint(1, 3))}
        if action == "count":
            self.check_host(lane.store)
            pieces[self.random.choice(skus)] = self.random.choice((0, 1000))
        self.record(lane, action, pieces)

    def switch(self, lane):
        off = sorted(sku for store, sku in self.model.off_sale if store == lane.store)
        self.record(lane, "on_sale" if off else "off_sale", {self.random.choice(off or list(PRICES)): None})

    # What happens to the chain

    def publish(self):
        self.heal()
        self.catalogs += 1
        folder = pathlib.Path(self.chain.dir)
        (folder / "catalog.csv").write_text("sku,name,category,price_yuan,stocked,points,unit\n" + "".join(
            f"{sku},{sku},ware,{fen // 100}.{fen % 100:02},{'yes' if sku in self.stocked() else 'no'},3,"
            f"{'kg' * (sku == 'RICE')}\n"
            for sku, fen in PRICES.items()), "ascii")
        rules = {**RULES, "counter": {"catalog": "catalog.csv"}}
        (folder / "rules.json").write_text(json.dumps(rules), "ascii")
        self.version = self.chain.publish_rules(str(folder / "rules.json"))
        self.wait_rules()
        self.done["new_catalog"] += 1

    def wait_rules(self):
        wait_until(lambda: all(self.chain.health(host)["rules_version"] == self.version
                               for host in self.chain.stores()))

    def open_card(self, lane):
        card = f"6200{self.number()[1:]:0>6}"
        self.assertEqual(self.ask(lane, "POST cards", {"card_no": card}, card)[0], 201)
        return card

    def equip(self, store):
        """Pair the lanes of a new host, and open cards that have money and points."""
        self.assertTrue(self.chain.wait_settings(store))
        host, till = self.chain.store(store), Lane(store)
        first, *others = devices = [Device(host) for _ in range(COUNTERS[store])]
        first.expect(201, "POST pair", {"code": self.chain.staff("code", store, MANAGER)["code"], "pin": MANAGER_PIN})
        for device in others:
            device.expect(201, "POST pair", {"code": first.expect(201, "POST lanes/pair", {})["code"]})
            device.sign_in(MANAGER, MANAGER_PIN)
        self.lanes[store] = [till, *(Lane(store, device) for device in devices)]
        self.cards[store] = [self.open_card(till) for _ in range(4 + OPERATIONS // 400)]
        for card in self.cards[store]:
            self.pay_in("top_up", till, card, 80000)
            self.sell("member_sale", till, "sales", Order("sale", store, [["wechat", 90000]], card=card, is_over=True),
                      amount=90000)
        self.chain.wait_booked()  # or HQ could not tell the other store about these cards

    def start(self, store):
        self.chain.start(self.chain.store(store))
        for lane in self.lanes[store][1:]:
            lane.device.sign_in(MANAGER, MANAGER_PIN)

    def restart(self, store):
        self.assertFalse(process.stop([self.chain.process(self.chain.store(store)["name"])]))
        self.start(store)
        self.done["restart"] += 1

    def kill(self, store):
        self.doomed.add(store)
        self.done["kill"] += 1

    def kill_hq(self):
        self.chain.kill(self.chain.hq())
        self.chain.start(self.chain.hq())
        self.done["kill_hq"] += 1

    def cut_wan(self, store):
        host = self.chain.store(store)
        self.chain.cut(host, "reset")
        wait_until(lambda: not self.chain.is_online(host))
        self.cut.add(store)
        self.done["cut"] += 1

    def heal(self):
        for store in self.cut:
            self.chain.heal(self.chain.store(store))
        self.cut.clear()
        wait_until(lambda: all(map(self.chain.is_online, self.chain.stores())))

    def close_day(self, store):
        lane = self.lanes[store][1]
        day = self.ask(lane, "GET health")[1]["business_day"]
        status, answer = self.ask(lane, f"POST days/{day}/close", {"early": True})
        self.assertEqual((status, answer.get("state")), (201, "sealed"), answer)
        self.done["day_close"] += 1

    def replace(self, store, is_found):
        """A host that is found again delivers its last entries after the new host has made its first."""
        self.check()
        self.doomed.clear()
        if is_found:
            self.cut_wan(store)
            self.operate(30, [store])
            self.cut.clear()
        else:
            self.chain.kill(self.chain.store(store))
        old = self.chain.replace(store)
        self.wait_rules()
        self.replaced.add(store)
        self.holders[store].clear()
        self.equip(store)
        if is_found:
            for lane in self.lanes[store]:
                self.record(lane, "count", {"CUP": self.quantity("CUP", 40)})
                self.sale("walk_in_sale", self.lanes[store][0], None)
            self.chain.heal(old)
            wait_until(lambda: not any(item.get("needs_count") for item in self.items(store)), 120)
        self.check()
        self.done["replacement"] += 1

    # Comparisons

    def items(self, store):
        def read():
            answer = self.chain.till(store, "GET", "/v1/stock")[2]
            return answer["complete"] and answer["items"]

        return wait_until(read, 120)

    def check_host(self, store):
        items = self.items(store)
        self.assertEqual({item["sku"]: item["level"] for item in items if "level" in item},
                         {sku: self.model.levels[store, sku] for sku in self.stocked()}, store)
        self.assertEqual({(store, item["sku"]) for item in items if item.get("off_sale")},
                         {one for one in self.model.off_sale if one[0] == store})
        self.done["host_compared"] += 1

    def check(self):
        def is_summed():
            http(f"{hq['url']}/v1/stock?limit=1", "GET", hq["token"])
            return sql("SELECT count(*) FROM book.report_backlog") == [["0"]]

        hq, sql = self.chain.hq(), self.chain.sql
        self.heal()
        self.chain.wait_booked()
        wait_until(is_summed, 120)
        for store in STORES:
            self.check_host(store)
        self.assertEqual(sql("SELECT count(*) FROM trib.quarantine"), [["0"]])
        stock = sql("SELECT store, sku, level, is_off_sale FROM book.stock")
        self.assertEqual({(store, sku): int(level) for store, sku, level, _ in stock if level not in ("", "0")},
                         {key: level for key, level in self.model.levels.items() if level and key[1] in self.stocked()})
        self.assertEqual({(store, sku) for store, sku, _, is_off in stock if is_off == "t"}, self.model.off_sale)
        shifts = sql("SELECT concat_ws('-', store, incarnation, seq), expected, host_expected, counted FROM book.shift")
        self.assertEqual({txn: [int(x) for x in figures if x] for txn, *figures in shifts},
                         {one.txn: [one.expected] if one.counted is None else [one.expected, one.expected, one.counted]
                          for one in self.shifts})
        credit = sql("SELECT store, staff, sum(sales + memberships + top_ups + packages) FROM book.staff_day"
                     " GROUP BY store, staff")
        self.assertEqual({(store, staff): int(fen) for store, staff, fen in credit}, dict(self.model.credit))
        self.done["hq_compared"] += 1

    def operate(self, count, stores=STORES):
        """Until so many more requests have succeeded."""
        end = len(self.requests) + count
        while len(self.requests) < end:
            lane = self.random.choice([lane for store in stores for lane in self.lanes[store]])
            getattr(self, self.random.choices(list(WEIGHTS), list(WEIGHTS.values()))[0])(lane)

    def test_cash_and_stock_equal_the_model(self):
        rounds = max(4, OPERATIONS // 400)
        step = -(-OPERATIONS // (4 * rounds))
        print(f"TRIB_TEST_SEED={SEED}")

        for n in range(rounds):
            if n in (rounds // 2, rounds * 3 // 4):
                self.replace(STORES[len(self.replaced)], is_found=not self.replaced)
            self.kill(self.random.choice(STORES))
            self.operate(step)
            self.cut_wan(self.random.choice(STORES))
            self.operate(step)
            self.random.choice((self.kill, self.restart) if n else [self.restart])(self.random.choice(STORES))
            self.heal()
            if n in (1, rounds - 1):
                self.close_day(STORES[n > 1])
            self.operate(step)
            if n % 3 == 1:
                self.kill_hq()
            if n % 2 == 0:
                self.publish()
            self.operate(step)
        for lane in (lane for store in STORES for lane in self.lanes[store] if lane.shift):
            self.shift(lane, "close")

        print(f"{len(self.requests)} succeeded: {dict(sorted(self.done.items()))}\nrefused: {dict(self.refused)}")
        self.check()
        self.assertEqual([kind for kind in KINDS if self.done[kind] < OPERATIONS / 500], [])
        self.assertGreaterEqual(self.done["refund_of_the_old_host"], OPERATIONS // 1000)
        self.assertEqual(self.chain.tribctl("books", "check", "--full")["difference"], 0)
