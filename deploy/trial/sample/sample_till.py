"""The till of a store of the sample chain. It calls the agent as any till does. It also keeps what a till system and
the payment channels would know: each day's orders, and the lines of the bills."""

import datetime
import time

from bill_files import Line
from sample_company import COUPON, STORE_OF, ZONE, consent_of
from text import ChainError, tr
from web import call

CHANNELS = ("wechat", "alipay")
# The agent may give these answers when a busy HQ is late, so the till tries again.
PASSING = ("insufficient_here", "unknown_card", "hq_unreachable", "order_in_progress", "rate_limited",
           "transfer_refused",
           "coupon_unavailable")
ATTEMPTS = 4


class Refused(ChainError):
    """The agent has answered with an error."""

    def __init__(self, store, path, error):
        super().__init__(f"{store}: {path}: {error['code']}: {error['message'][tr('en', 'zh')]} "
                         f"{error.get('param', '')} {error.get('detail', '')}".rstrip())
        self.code = error["code"]


def fee_of(amount):
    """What a channel keeps of a payment, or gives back with a refund."""
    return round(amount * 0.006)


class Till:
    """Each method that makes an order also updates the member's `balance` and `points`. It raises Refused, or OSError
    if the agent does not answer. Only one thread may use a till, and a member, at a time."""

    def __init__(self, chain, code, records):
        """`records` is where the till keeps its days and its bills' lines, as JSON can hold them."""
        self.chain, self.store = chain, STORE_OF[code]
        self.days, self.lines = records["days"], records["lines"]
        self.now = self.staff = None

    def set_time(self, now):
        """Note the time of the next orders. It decides who is on shift, and is credited with them."""
        self.now = now.astimezone(ZONE)
        self.staff = str((self.now.toordinal() + (self.now.hour >= 14)) % 3 + 1)

    def call(self, path, body):
        agent = self.chain.store(self.store.code)
        return call(f"{agent['url']}/v1/{path}", "POST", agent["token"], body, timeout=60)

    def post(self, path, **body):
        """Call the agent; returns its answer."""
        for attempt in range(1, ATTEMPTS + 1):
            status, _, answer = self.call(path, body)
            if status < 300:
                return answer
            if answer["error"]["code"] not in PASSING or attempt == ATTEMPTS:
                raise Refused(self.store.code, path, answer["error"])
            time.sleep(0.1 * attempt)

    def _day(self, day):
        return self.days.setdefault(str(day), {"serial": 0, "stored_value": 0, "orders": []})

    def number(self, prefix):
        """A new order number."""
        day = self._day(self.now.date())
        day["serial"] += 1
        return f"{prefix}{self.store.code}{self.now:%y%m%d}{day['serial']:04d}"

    @staticmethod
    def payment_ref(tender, order_no):
        """The fields with a channel's number for the payment of an order; none for other tenders."""
        prefix = {"wechat": "42000026", "alipay": "20880022"}.get(tender)
        return {"payment_ref": prefix + order_no[2:]} if prefix else {}

    def note_payment(self, tender, order_no, amount, refund_no=""):
        """Add a line to the channel's bill, if the tender has one. A refund is below 0, and names the sale."""
        if tender in CHANNELS and amount != 0:
            line = Line(f"{self.now:%H:%M:%S}", order_no[2:6], self.payment_ref(tender, order_no)["payment_ref"],
                        order_no, amount, 0, fee_of(amount), refund_no, str(self.now.date()))
            self.lines.append([tender, *line])

    def _note_order(self, verb, answer, amount, stored_value=0):
        day = self._day(answer["business_day"])
        day["orders"].append({"verb": verb, "order_no": answer["order_no"], "amount": amount})
        day["stored_value"] += stored_value

    def forget(self, answer, stored_value):
        """Take an order out of the till system's figures of the answer's day."""
        day = self._day(answer["business_day"])
        day["orders"] = [order for order in day["orders"] if order["order_no"] != answer["order_no"]]
        day["stored_value"] -= stored_value

    def stock_levels(self):
        """{SKU: pieces} of the stocked articles."""
        agent = self.chain.store(self.store.code)
        items = call(f"{agent['url']}/v1/stock", "GET", agent["token"], timeout=60)[2]["items"]
        return {item["sku"]: item["level"] // 1000 for item in items if "level" in item}

    def record_stock(self, action, pieces, reason=None):
        """`pieces` is {SKU: pieces, or None if the action has no quantity}."""
        lines = [{"sku": sku, **({} if n is None else {"qty": 1000 * n})} for sku, n in pieces.items()]
        self.post("stock", order_no=self.number("KC"), action=action, lines=lines, reason=reason,
                  operator=self.staff)

    def open_card(self, member):
        record = {name: member[name] for name in ("name", "phone", "birthday")}
        record["notice_version"] = 1
        if consent := consent_of(member):
            record["consent"] = consent
        member["account"] = self.post("cards", card_no=member["card_no"], member=record)["account"]

    def top_up(self, member, paid, tender, **what):
        """`what` has more fields of the request. Returns the order's number."""
        order_no = self.number("CZ")
        answer = self.post("top-ups", order_no=order_no, card_no=member["card_no"], paid=paid, tender=tender,
                           operator=self.staff, staff=self.staff, **self.payment_ref(tender, order_no), **what)
        if "package" in answer:
            member["uses"] = member.get("uses", 0) + answer["uses"]
            member["balance"] -= what.get("from_balance", 0)
        else:
            member["balance"] += answer["gives"]["principal"] + answer["gives"]["bonus"]
        self._note_order("top_up", answer, answer["gives"]["principal"])
        self.note_payment(tender, order_no, paid)
        return order_no

    def sell(self, member, lines, tender="stored_value", use_points=0, has_coupon=False, **what):
        """`what` has more fields of the request. Returns the receipt, for refund() and cancel()."""
        return self._sell(member, tender, lines=lines, use_points=use_points,
                          coupons=[COUPON] if has_coupon else [], **what)

    def sell_for_cash(self, member, lines):
        """Sell without asking for the price first, which saves a call. No offer may apply."""
        amount = sum(line["amount"] for line in lines)
        answer = self.post("sales", order_no=self.number("XS"), operator=self.staff, card_no=member["card_no"],
                           staff=self.staff, lines=lines, tenders=[{"type": "cash", "amount": amount}])
        member["points"] += answer["points_earned"]
        self._note_order("sale", answer, amount)

    def sell_to_walk_in(self, lines, tender):
        order_no = self.number("XS")
        answer = self._sell_for(tender, order_no, {"walk_in": True, "lines": lines, "staff": self.staff})
        self._note_order("sale", answer, answer["payable"])
        self.note_payment(tender, order_no, answer["payable"])

    def claim_coupon(self, member, code):
        self.post("coupons/claim", order_no=self.number("LQ"), operator=self.staff, card_no=member["card_no"],
                  code=code)

    def use_coupon(self, member, lines, rule):
        """The member pays by their usual tender."""
        self._sell(member, member["tender"], lines=lines, coupons=[rule])

    def use_package(self, member, package):
        answer = self.post("sales", order_no=self.number("XS"), operator=self.staff, card_no=member["card_no"],
                           package=package, uses=1, staff=self.staff)
        member["uses"] -= 1
        member["points"] += answer["points_earned"]
        self._note_order("sale", answer, answer["payable"], answer["payable"])

    def check_in(self, member, sku):
        answer = self.post("sales", order_no=self.number("XS"), operator=self.staff, card_no=member["card_no"],
                           check_in=sku, staff=self.staff)
        self._note_order("sale", answer, 0)

    def sell_membership(self, member, plan):
        """The member pays by their usual tender. Returns the receipt."""
        return self._sell(member, member["tender"], membership=plan)

    def _sell(self, member, tender, **what):
        order_no = self.number("XS")
        cart = {"card_no": member["card_no"], "staff": self.staff, **what}
        if tender == "stored_value":
            answer = self.post("sales", order_no=order_no, operator=self.staff, **cart)
        else:
            answer = self._sell_for(tender, order_no, cart)
        stored_value = answer["payable"] if tender == "stored_value" else 0
        member["balance"] -= stored_value
        member["points"] += answer["points_earned"] - answer.get("points_used", 0)
        self._note_order("sale", answer, answer["payable"], stored_value)
        self.note_payment(tender, order_no, answer["payable"])
        return {"stored_value": stored_value, **{name: answer[name] for name in ("txn", "order_no", "business_day",
                                                                                 "payable")}}

    def _sell_for(self, tender, order_no, cart):
        """Ask for the price first, because a tender must name its amount."""
        while True:
            payable = self.post("quotes", tenders=[{"type": tender}], **cart)["payable"]
            try:
                return self.post("sales", order_no=order_no, operator=self.staff, expected_payable=payable, **cart,
                                 tenders=[{"type": tender, "amount": payable, **self.payment_ref(tender, order_no)}])
            except Refused as refusal:
                if refusal.code != "payable_changed":
                    raise

    @staticmethod
    def _restore(member, answer):
        """Note what a refund or a cancel has done to the account."""
        for name, sign in (("restored", 1), ("taken", -1)):
            moved = answer.get(name, {})
            member["balance"] += sign * (moved.get("principal", 0) + moved.get("bonus", 0))
        member["points"] += answer.get("restored", {}).get("points", 0) - answer.get("points_clawed_back", 0)

    def refund(self, member, receipt, **what):
        """Refund a sale of any store. `what` has more fields of the request; without them it is the whole sale."""
        order_no = self.number("TK")
        answer = self.post("refunds", order_no=order_no, of={"txn": receipt["txn"]}, operator=self.staff, **what)
        self._restore(member, answer)
        self._note_order("refund", answer, answer["amount"],
                         sum(paid["amount"] for paid in answer["paid_out"]) - answer["amount"])
        for paid in answer["paid_out"]:
            self.note_payment(paid["tender"], receipt["order_no"], -paid["amount"], order_no)

    def cancel(self, member, verb, order_no, stored_value=0):
        """Cancel an order of this store that no channel has paid. `stored_value` is what a sale took from the card."""
        answer = self.post(f"orders/{order_no}/cancel", verb=verb, card_no=member["card_no"], operator=self.staff)
        self._restore(member, answer)
        self.forget(answer, stored_value)

    def redeem(self, member, item, points):
        answer = self.post("points/redemptions", order_no=self.number("JF"), card_no=member["card_no"], item=item,
                           points=points, operator=self.staff)
        member["points"] -= points
        self._note_order("redemption", answer, 0)

    def close_days(self):
        """Close each day before the present one, with the till system's figures."""
        day = datetime.date.fromisoformat(min(self.days, default=str(self.now.date())))
        self._day(self.now.date())
        while day < self.now.date():
            figures = self._day(day)
            try:
                self.post(f"days/{day}/close", operator=self.staff, pos={
                    "stored_value": figures["stored_value"], "count": len(figures["orders"]),
                    "orders": figures["orders"]})
            except Refused as refusal:
                if refusal.code != "day_closed":  # by HQ, or by a user of the chain
                    raise
            del self.days[str(day)]
            day += datetime.timedelta(1)
