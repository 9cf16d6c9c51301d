"""Till calls, and the reports' figures as plain sums over them. Nothing here reads HQ's database."""

import collections
import datetime
import types

BANDS = (10000, 50000, 100000, 500000)
STEPS = ("top_ups", "spent", "refunds", "top_up_refunds", "expired", "adjustments", "imports", "rewards",
         "package_cancels", "kept", "converted")
LEAVES = ("spent", "top_up_refunds", "expired")


def date(text):
    return datetime.date.fromisoformat(text)


def period(by, day):
    """The first day of the day's period."""
    return {"day": day, "week": day - datetime.timedelta(day.weekday()), "month": day.replace(day=1)}[by]


class Trade:
    """Makes till calls, and keeps what each adds to the figures as facts.

    `bearers` is {rule: (HQ's percent, the issuer's percent)}, and `bonuses` is {rule: (least top-up, bonus)}. A card
    gets stored value only in the store that opens it, so that store is the issuer of all of it."""

    def __init__(self, bearers, bonuses):
        self.bearers, self.bonuses = bearers, bonuses
        self.facts, self.issuers, self.merged, self.n_orders = [], {}, {}, 0

    def note(self, topic, store, answer, **fields):
        self.facts.append(types.SimpleNamespace(topic=topic, store=store, day=date(answer["business_day"]), **fields))

    def call(self, post, path, **body):
        self.n_orders += 1
        return post(path, order_no=f"n{self.n_orders}", **body)

    def value(self, card, answer, step, amounts, sign=1):
        self.note("value", self.issuers[card], answer, step=step,
                  **{part: sign * amounts.get(part, 0) for part in ("principal", "bonus")})

    # Each call takes a till: (store, a function that posts to it).

    def open(self, till, card):
        answer = till[1]("cards", card_no=card)
        self.issuers[card] = till[0]
        self.note("opening", till[0], answer, card=card)
        return answer["account"]

    def bonus(self, store, top_up, answer, sign):
        for rule, (least, bonus) in self.bonuses.items():
            if top_up.paid >= least:
                hq, issuer = (bonus * percent // 100 for percent in self.bearers[rule])
                self.note("rule", store, answer, rule=rule, card=top_up.card, orders=sign, amount=sign * top_up.paid,
                          cost_hq=sign * hq, cost_store=sign * issuer, cost_where_spent=sign * (bonus - hq - issuer))

    def top_up(self, till, card, paid, tender):
        answer = self.call(till[1], "top-ups", card_no=card, paid=paid, tender=tender)
        top_up = types.SimpleNamespace(card=card, paid=paid, tender=tender, answer=answer)
        self.note("top_up", till[0], answer, tender=tender, orders=1, amount=paid, bonus=answer["gives"]["bonus"])
        self.value(card, answer, "top_ups", answer["gives"])
        self.bonus(till[0], top_up, answer, 1)
        return top_up

    def cancel_top_up(self, till, top_up):
        answer = till[1](f"orders/{top_up.answer['order_no']}/cancel", verb="top_up", card_no=top_up.card,
                         operator="boss")
        self.note("top_up", till[0], answer, tender=top_up.tender, orders=-1, amount=-top_up.paid,
                  bonus=-top_up.answer["gives"]["bonus"])
        self.value(top_up.card, answer, "top_ups", top_up.answer["gives"], -1)
        self.bonus(till[0], top_up, answer, -1)

    def refund_top_up(self, till, top_up):
        """Of a top-up that is unused, and has no bonus."""
        answer = self.call(till[1], "refunds", of={"txn": top_up.answer["txn"]}, card_no=top_up.card)
        self.note("top_up", till[0], answer, tender=top_up.tender, refunds=answer["amount"])
        self.value(top_up.card, answer, "top_up_refunds", {"principal": top_up.paid})

    def note_sale(self, store, sale, answer, sign):
        """The sale counts, or with -1 its cancellation."""
        sold, order = sale.answer, (sale.answer["txn"], sign)
        for line, priced in zip(sale.lines, sold["lines"]) if sale.lines else [({}, {"net": sold["payable"]})]:
            gross = line.get("amount", sold["payable"])
            self.note("line", store, answer, order=order, card=sale.card, cashier=sale.cashier, sku=line.get("sku"),
                      category=line.get("category"), gross=sign * gross, discounts=sign * (gross - priced["net"]),
                      qty=sign * line.get("qty", 0))
        for tender in sold["tenders"]:
            self.note("tender", store, answer, order=order, tender=tender["type"], gross=sign * tender["amount"])
        points = [{"rule": "points_pay", "amount": sold["paid_by_points"]}] if sold.get("paid_by_points") else []
        for discount in sold["discounts"] + points:
            self.cost(store, answer, discount["rule"], sign * discount["amount"], card=sale.card, orders=sign,
                      amount=sign * sold["payable"])
        self.value(sale.card, answer, "spent", sold["paid_from"], sign)

    def cost(self, store, answer, rule, cost, **more):
        hq = cost * self.bearers.get(rule, (0, 0))[0] // 100
        self.note("rule", store, answer, rule=rule, cost_hq=hq, cost_store=cost - hq, **more)

    def sell(self, till, card, cashier, lines=(), **more):
        body = {"lines": lines, "amount": sum(line["amount"] for line in lines)} if lines else {}
        answer = self.call(till[1], "sales", card_no=card, operator=cashier, **body, **more)
        sale = types.SimpleNamespace(card=card, cashier=cashier, lines=lines, answer=answer)
        self.note_sale(till[0], sale, answer, 1)
        return sale

    def cancel(self, till, sale):
        """Of a sale that has no refund. Another cashier cancels it."""
        answer = till[1](f"orders/{sale.answer['order_no']}/cancel", verb="sale", operator="boss")
        self.note_sale(till[0], sale, answer, -1)

    def note_refund(self, store, refund, answer, sign):
        sale, given = refund.sale, refund.answer
        for back in given["lines"] if sale.lines else [{"amount": given["amount"]}]:
            line = sale.lines[back["line"] - 1] if sale.lines else {}
            self.note("line", store, answer, card=sale.card, cashier=refund.cashier, sku=line.get("sku"),
                      category=line.get("category"), refunds=sign * back["amount"], qty=-sign * back.get("qty", 0))
            for discount in sale.answer["lines"][back["line"] - 1]["discounts"] if line else ():
                self.cost(store, answer, discount["rule"], -sign * discount["amount"] * back["qty"] // line["qty"])
        paid_out = [(tender["tender"], tender["amount"]) for tender in given["paid_out"]]
        for tender, amount in (*paid_out, ("stored_value", given["amount"] - sum(fen for _, fen in paid_out))):
            if amount:
                self.note("tender", store, answer, tender=tender, refunds=sign * amount)
        self.value(sale.card, answer, "refunds", given["restored"], sign)

    def refund(self, till, sale, cashier, **more):
        answer = self.call(till[1], "refunds", of={"txn": sale.answer["txn"]}, operator=cashier, **more)
        refund = types.SimpleNamespace(sale=sale, cashier=cashier, answer=answer)
        self.note_refund(till[0], refund, answer, 1)
        return refund

    def cancel_refund(self, till, refund):
        answer = till[1](f"orders/{refund.answer['order_no']}/cancel", verb="refund")
        self.note_refund(till[0], refund, answer, -1)

    # The figures. `facts` are those of one group, and `earlier` those of its stores up to its last day.

    @staticmethod
    def add(facts, *fields):
        return {field: sum(getattr(fact, field, 0) for fact in facts) for field in fields}

    def sales(self, facts, by=None):
        money = self.add([fact for fact in facts if getattr(fact, "tender", "stored_value") != "stored_value"],
                         "gross", "amount", "refunds")
        facts = [fact for fact in facts if fact.topic == ("tender" if by == "tender" else "line")]
        sums = self.add(facts, "gross", "discounts", "refunds", *(["qty"] if by in ("sku", "category") else []))
        orders = sum(sign for _, sign in {fact.order for fact in facts if hasattr(fact, "order")})
        paid = sums["gross"] - sums["discounts"]
        if by == "tender":
            del sums["gross"], sums["discounts"]
        if by not in ("cashier", "category", "sku"):
            sums["received"] = money["gross"] + money["amount"] - money["refunds"]
        return {**sums, "orders": orders, "sales": paid, "net": paid - sums["refunds"],
                "average_order": (2 * paid + orders) // (2 * orders) if orders > 0 else None}

    def top_ups(self, facts):
        sums = self.add([fact for fact in facts if fact.topic == "top_up"], "orders", "amount", "bonus", "refunds")
        return {**sums, "net": sums["amount"] - sums["refunds"]}

    @staticmethod
    def stored_value(facts, earlier):
        def change(some, part):
            return sum(getattr(fact, part) * (-1 if fact.step in LEAVES else 1)
                       for fact in some if fact.topic == "value")
        return {part: {"opening": change(earlier, part) - change(facts, part), "closing": change(earlier, part),
                       **{step: sum(getattr(fact, part) for fact in facts if getattr(fact, "step", None) == step)
                          for step in STEPS}}
                for part in ("principal", "bonus")}

    def by_account(self, facts):
        accounts = collections.defaultdict(list)
        for fact in facts:
            if hasattr(fact, "card"):
                accounts[self.merged.get(fact.card, fact.card)].append(fact)
        return accounts.values()

    def active(self, facts):
        """(sales figures, days with a sale) of each active account."""
        for own in self.by_account(fact for fact in facts if fact.topic == "line"):
            days = {day for store, day in {(fact.store, fact.day) for fact in own}
                    if self.sales([fact for fact in own if (fact.store, fact.day) == (store, day)])["orders"] > 0}
            if self.sales(own)["orders"] > 0:
                yield self.sales(own), days

    def members(self, facts, earlier):
        firsts = [own[0] for own in self.by_account(fact for fact in self.facts if fact.topic == "opening")]
        active = list(self.active(facts))
        repeating = sum(sales["orders"] > 1 and len(days) > 1 for sales, days in active)
        return {"new": sum(fact in facts for fact in firsts), "imported": 0,
                "total": sum(fact in earlier for fact in firsts), "active": len(active), "repeating": repeating,
                "repeat_rate": round(repeating / len(active), 4) if active else None}

    def by_spend(self, facts):
        bands = [sum(sales["net"] >= cut for cut in BANDS) for sales, _ in self.active(facts)]
        return [bands.count(band) for band in range(len(BANDS) + 1)]

    def promotions(self, facts, is_total=False):
        facts = [fact for fact in facts if fact.topic == "rule"]
        costs = self.add(facts, "cost_hq", "cost_store", "cost_where_spent")
        accounts = sum(self.add(own, "orders")["orders"] > 0 for own in self.by_account(facts))
        uses = {} if is_total else {**self.add(facts, "orders", "amount"), "accounts": accounts}
        return {**costs, "cost": sum(costs.values()), **uses}
