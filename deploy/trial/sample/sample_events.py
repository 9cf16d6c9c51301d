"""What happens in the sample chain's history besides ordinary visits, so that each page of the console has something
to show. To add an event, write a method of Events, and give it a time in agenda()."""

import datetime
import functools

import sample_company as company
from counter import MANAGER
from sample_counter import Counter
from sample_marketing import WINBACK_DAYS_AGO, Marketing
from sample_staff import APPROVER, FINANCE, SUPPORT, wait_for
from sample_trade import EVENT_MEMBERS, at, new_lines
from text import tr

# A month is closed on this day of the next one. Events that leave something open are at most five days old, so they
# are never in a closed month.
CLOSING_DAY = 6


class Events:
    """An event runs alone. All clocks show its time, and HQ has booked everything before it."""

    def __init__(self, chain, trade, staff, days):
        self.chain, self.trade, self.staff, self.days = chain, trade, staff, days
        self.tills, self.marketing = trade.tills, Marketing(chain, trade, staff)
        self.today = trade.first_day + datetime.timedelta(days)
        self.orders = {}  # that a later event needs
        self.counter, self.drawer = None, 0  # of West Lake, and the cash in it
        # These members have cards of the old system, so they exist from the first day on.
        (self.regular, self.cashiers_friend, self.loser, self.doubled, self.overcharged, self.traveller,
         self.undecided) = trade.members[:7]
        self.subscribers = trade.members[7:EVENT_MEMBERS]

    def agenda(self):
        """[(time, function)]. All times are before today, so the hour at which the sample is made does not matter."""
        def ago(days, clock):
            return at(self.today - datetime.timedelta(days), clock)

        opening = self.trade.opening_day
        days = [opening + datetime.timedelta(n) for n in range(CLOSING_DAY, (self.today - opening).days)]
        return [
            *((at(day, "10:30"), functools.partial(self.close_month, day)) for day in days if day.day == CLOSING_DAY),
            (at(self.trade.first_day, "07:40"), self.deliver_stock),
            *([(ago(WINBACK_DAYS_AGO, "09:01"), self.marketing.win_back)] if self.days > WINBACK_DAYS_AGO else []),
            (ago(self.days // 3, "09:10"), self.publish_offers),
            (ago(6, "07:40"), self.deliver_stock),
            (ago(6, "11:20"), self.open_second_account),
            (ago(6, "12:40"), self.sell_memberships),
            (ago(6, "12:50"), self.sell_package),
            (ago(6, "12:55"), self.issue_coupons),
            (ago(6, "15:05"), functools.partial(self.lose_order, "0102", self.regular)),
            (ago(5, "09:40"), self.explain_day),
            (ago(5, "16:45"), self.sell_twice),
            (ago(4, "10:15"), self.cancel_yesterdays_sale),
            (ago(4, "16:20"), self.write_off_stock),
            (ago(3, "20:10"), self.count_stock),
            (ago(4, "17:30"), self.merge),
            *((ago(n, "08:05"), self.open_shift) for n in (3, 2, 1)),
            *((ago(n, "13:58"), functools.partial(self.close_shift, 250 if n == 1 else 0)) for n in (3, 2, 1)),
            (ago(3, "10:20"), self.sell_options_and_weights),
            (ago(2, "13:30"), self.set_own_prices),
            (ago(3, "12:10"), self.refund_in_another_region),
            (ago(3, "15:00"), self.top_up_in_cash),
            (ago(3, "15:50"), self.cancel_top_up),
            *((ago(2, f"{14 + n // 2}:{10 + n % 2 * 25 + n}"), functools.partial(self.refund_cash_to_card, n))
              for n in range(12)),
            (ago(2, "12:25"), self.lose_payment),
            (ago(2, "11:05"), self.refund_membership),
            (ago(2, "11:15"), self.plan_pause),
            (ago(2, "11:20"), self.check_in),
            (ago(2, "11:40"), self.cancel_package),
            (ago(2, "11:45"), self.transfer_package),
            (ago(2, "11:50"), self.refund_by_support),
            (ago(2, "11:55"), self.close_account),
            (ago(2, "19:40"), self.change_prices),
            (ago(1, "13:35"), functools.partial(self.lose_order, "0201", self.overcharged)),
            (ago(1, "18:20"), self.use_blocked_card),
        ]

    def _sell(self, code, member, purpose):
        """Sell something for stored value, after a top-up if that is needed; returns the receipt."""
        lines = new_lines(self.trade.prng(purpose))
        if member["balance"] < sum(line["amount"] for line in lines):
            self.tills[code].top_up(member, 50000, "wechat")
        return self.tills[code].sell(member, lines)

    def close_month(self, day):
        month = f"{day - datetime.timedelta(CLOSING_DAY):%Y-%m}"
        self.staff.sign_in()  # before the tokens expire
        self.staff.match_bills(day)
        self.staff.enter_expenses(month, day)
        self.staff.close_month(month)

    def publish_offers(self):
        self.staff.publish(company.second_rules(self.trade.first_day, self.days), ("The season's offers", "当季活动上线"))

    def open_second_account(self):
        """A member has forgotten their card, and gets a new one in another store."""
        second = {**self.doubled, "card_no": "886699999001", "balance": 0, "points": 0}
        self.tills["0202"].open_card(second)
        self._sell("0202", second, "second account")
        self.orders["second account"] = second

    def merge(self):
        second, till = self.orders["second account"], self.tills["0202"]
        till.post("cards/merge", order_no=till.number("BH"), card_no=second["card_no"],
                  into_card_no=self.doubled["card_no"], operator=till.staff)

    def sell_memberships(self):
        """The regular customer buys a month and renews it at once. Others buy a year or a month."""
        for _ in range(2):
            self.tills["0101"].sell_membership(self.regular, company.GOLD_MONTH)
        self.orders["year"] = self.tills["0102"].sell_membership(self.traveller, company.GOLD_YEAR)
        for member in self.subscribers:
            self.tills["0101"].sell_membership(member, company.GOLD_MONTH)

    def sell_package(self):
        """The regular customer buys ten lattes, partly from the balance, and has one in each of two stores."""
        till = self.tills["0101"]
        till.top_up(self.regular, 5000, "cash")
        till.top_up(self.regular, company.LATTES_PRICE - 5000, "cash", package=company.LATTES, from_balance=5000)
        for code in ("0101", "0102"):
            self.tills[code].use_package(self.regular, company.LATTES)

    def transfer_package(self):
        """The member who moves away buys ten lattes as a farewell present."""
        giver, receiver, till = self.traveller, self.doubled, self.tills["0102"]
        till.top_up(giver, company.LATTES_PRICE, "cash", package=company.LATTES)
        package = till.post("cards/search", card_no=giver["card_no"])["accounts"][0]["packages"][-1]
        till.post("cards/transfer", order_no=till.number("ZK"), card_no=giver["card_no"], of_txn=package["txn"],
                  into_card_no=receiver["card_no"], operator=till.staff)
        giver["uses"] -= package["uses_left"]
        receiver["uses"] = receiver.get("uses", 0) + package["uses_left"]

    def cancel_package(self):
        """A member who moves away has had one of ten lattes. Support puts the rest onto the card."""
        member, till = self.traveller, self.tills["0102"]
        account = self.staff.run(SUPPORT, "account", "show", "--card-file", "FILE",
                                 file=member["card_no"].encode())["account"]

        def packages():
            return self.staff.run(SUPPORT, "account", "show", account)["packages"]
        older = {p["lot"]: p["uses_left"] for p in packages()}
        till.top_up(member, company.LATTES_PRICE, "cash", package=company.LATTES)
        till.use_package(member, company.LATTES)
        wait_for(lambda: sum(p["uses_left"] for p in packages()) == sum(older.values()) + company.LATTES_USES - 1,
                 "HQ has not booked the package", "总部仍未收到次卡的流水")
        package = next(p for p in packages() if p["lot"] not in older)
        done = self.staff.run(SUPPORT, "package", "cancel", account, "--lot", package["lot"], "--cause",
                              "customer", "--expected-amount", f"{package['refund']['customer']}fen",
                              reason=("Moves away", "会员迁居外地"))
        member["uses"] -= done["uses_cancelled"]
        member["balance"] += done["amount"]

    def issue_coupons(self):
        """Two members claim the public code, and one uses it in another store. Support gives one more."""
        for member in (self.regular, self.traveller):
            self.tills["0101"].claim_coupon(member, company.COUPON_CODE)
        self.tills["0102"].use_coupon(self.traveller, new_lines(self.trade.prng("coupon")), company.COUNTED_COUPON)
        self.staff.run(SUPPORT, "coupon", "give", company.COUNTED_COUPON, "--card-file", "FILE",
                       file=self.regular["card_no"].encode(), reason=("Waited long for an order", "等候过久，补偿顾客"))

    def deliver_stock(self):
        for code, till in self.tills.items():
            till.record_stock("delivery", dict.fromkeys(company.stocked_skus(code), 24 + self.days))

    def write_off_stock(self):
        """Tins get damaged in one store, and another runs out of cheesecake."""
        self.tills["0102"].record_stock("write_off", {company.COOKIE_TIN: 2},
                                        tr("Dented in transit", "运输中压坏"))
        self.tills["0202"].record_stock("off_sale", {company.CHEESECAKE: None})

    def count_stock(self):
        """Each store counts. Three bags of coffee beans are missing in one."""
        for code, till in self.tills.items():
            counted = till.stock_levels()
            if code == "0202":
                counted[company.COFFEE_BEANS] -= 3
            till.record_stock("count", {sku: max(0, pieces) for sku, pieces in counted.items()})

    def plan_pause(self):
        """The regular customer will be away for two weeks."""
        till = self.tills["0101"]
        first_day = datetime.date.fromisoformat(self.orders["year"]["business_day"]) + datetime.timedelta(days=20)
        till.post("cards/pause", order_no=till.number("QJ"), card_no=self.regular["card_no"],
                  first_day=str(first_day), days=14, operator=till.staff)

    def check_in(self):
        self.tills["0101"].check_in(self.regular, company.HOUSE_COFFEE)

    def refund_membership(self):
        self.tills["0102"].refund(self.traveller, self.orders["year"], reason=tr("Moves away", "会员迁居外地"))

    def lose_order(self, code, member):
        """The till crashes after the card has paid. So its list lacks the sale, and the day differs."""
        receipt = self._sell(code, member, f"lost order {code}")
        self.tills[code].forget(receipt, receipt["stored_value"])
        self.orders[f"lost in {code}"] = receipt

    def explain_day(self):
        self.staff.run(FINANCE, "day", "explain", "0102", self.orders["lost in 0102"]["business_day"], reason=(
            "The till restarted after the card had paid. The customer has the goods.", "扣款后收银机重启，顾客已取走商品。"))

    def change_prices(self):
        """Binjiang's manager sells a dented tin for less, and then approves a cashier's price for the last cake."""
        counter, cashier = Counter(self.tills["0102"], self.staff), "3"
        tin, cake = ({"sku": company.CATALOGUE[n].sku, "qty": 1000, "amount": amount}
                     for n, amount in ((-1, 5000), (12, 15000)))
        counter.sign_in()
        counter.sell(self.traveller, [tin], "wechat")
        counter.call(f"staff/{cashier}/pin", {"pin": counter.pin}, "PUT")
        counter.post("session", staff=cashier, pin=counter.pin)
        counter.sell(self.regular, [{**cake, "staff": cashier, "second_staff": MANAGER}], "alipay",
                     approval={"staff": MANAGER, "pin": counter.pin})
        counter.sign_in()
        counter.unpair()

    def sell_twice(self):
        self._sell("0101", self.traveller, "twice")
        self.orders["twice"] = self._sell("0101", self.traveller, "twice")

    def cancel_yesterdays_sale(self):
        receipt = self.orders["twice"]
        self.tills["0101"].cancel(self.traveller, "sale", receipt["order_no"], receipt["stored_value"])

    def refund_in_another_region(self):
        self.tills["0201"].refund(self.regular, self._sell("0101", self.regular, "far refund"),
                                  reason=tr("Damaged on the way", "途中损坏"))

    def refund_by_support(self):
        """A member complains by phone, and support refunds the receipt onto the card."""
        member = self.traveller
        sale = self._sell("0102", member, "support's refund")
        wait_for(lambda: self.staff.run(SUPPORT, "transaction", "list", "--number", sale["txn"]),
                 "HQ has not booked the sale", "总部仍未收到这笔消费")
        answer = self.staff.run(SUPPORT, "transaction", "refund", sale["txn"], "--amount", f"{sale['stored_value']}fen",
                                reason=("The drink was cold", "饮品是凉的"))
        proposal = answer.get("proposal", answer)
        self.staff.run(APPROVER, "proposal", "approve", str(proposal["id"]))
        member["balance"] += proposal["to_balance"]
        member["points"] += proposal["points_change"]

    def close_account(self):
        """A visitor has bought a card, and wants the money back. Finance has yet to pay it."""
        till = self.tills["0102"]
        visitor = {**self.traveller, "card_no": "886699999002", "name": tr("Leo Qian", "钱亮"), "phone": "19999999002",
                   "balance": 0, "points": 0}
        till.open_card(visitor)
        till.top_up(visitor, 10000, "cash")
        wait_for(self.chain.is_booked, "HQ has not booked all entries", "总部仍有流水未入账")
        account = self.staff.run(SUPPORT, "account", "show", "--card-file", "FILE",
                                 file=visitor["card_no"].encode())["account"]
        answer = self.staff.run(SUPPORT, "account", "close", account, "--cause", "customer", "--expected-amount",
                                "10000fen", "--to", "bank_card", reason=("Bought by mistake", "顾客误办，要求退卡"))
        self.staff.run(APPROVER, "proposal", "approve", str(answer.get("proposal", answer)["id"]))

    def top_up_in_cash(self):
        self.undecided["has_left"] = True  # or else a visit could spend the money before the cancel
        self.orders["cash"] = self.tills["0103"].top_up(self.undecided, 50000, "cash")

    def cancel_top_up(self):
        self.tills["0103"].cancel(self.undecided, "top_up", self.orders["cash"])
        self.undecided["has_left"] = False

    def refund_cash_to_card(self, n):
        """A cashier books a customer's cash sale on a friend's card, and then refunds it onto that card."""
        till = self.tills["0203"]
        receipt = till.sell(self.cashiers_friend, new_lines(self.trade.prng("cash", n)), "cash")
        till.refund(self.cashiers_friend, receipt, to="stored_value", reason=tr("Returned", "顾客退货"))

    def open_shift(self):
        """West Lake's counter begins the day with a float, and the regular customer gets an order discount."""
        self.counter = self.counter or Counter(self.tills["0101"], self.staff)
        self.counter.sign_in()
        shift = self.counter.post("shifts", action="open", amount=50000)
        article = self.trade.prng("shift", self.counter.now.date()).choice(company.CATALOGUE[:4])
        sale = self.counter.sell(self.regular, [{"sku": article.sku, "qty": 3000}], "cash",
                                 manual_percent=12, round_cash=True)
        self.drawer = shift["float"] + sale["payable"]

    def sell_options_and_weights(self):
        """The counter sells a latte with options, and cookies by a label and by a typed weight."""
        latte = [{"sku": sku, "qty": 1000}
                 for sku in (company.LATTE, company.LARGE, company.LESS_ICE, company.OAT_MILK)]
        cookies = [{"label": company.COOKIES_LABEL}, {"sku": company.LOOSE_COOKIES, "qty": 225}]
        self.counter.sign_in()
        self.counter.sell(self.regular, latte + cookies, "wechat")

    def set_own_prices(self):
        """The manager marks the cookies down for the day, and enters water that the catalog lacks."""
        cookies, water = company.LOOSE_COOKIES, company.barcode(900)
        self.counter.sign_in()
        self.counter.post("stock", order_no=self.tills["0101"].number("KC"), action="price", lines=[
            {"sku": cookies, "price": 6800}, {"sku": water, "name": tr("Soda water", "苏打水"), "price": 550}])
        self.counter.sell(self.regular, [{"sku": cookies, "qty": 500}, {"sku": water, "qty": 2000}], "wechat")

    def close_shift(self, missing):
        """The manager pays a delivery from the drawer, and counts it. The shift that is short is the last one."""
        self.counter.sign_in()
        self.counter.post("shifts", action="cash_out", amount=4500, reason=tr("Drinking water", "送水"))
        self.counter.post("shifts", action="close", amount=self.drawer - 4500 - missing)
        if missing:
            self.counter.unpair()

    def lose_payment(self):
        """WeChat Pay takes the money for a top-up, but the till never learns of it. The bill has an open item."""
        till = self.tills["0102"]
        till.note_payment("wechat", till.number("CZ"), 20000)

    def use_blocked_card(self):
        """Support blocks a lost card while its store is offline, and the finder pays with it. That is an exception."""
        member, till = self.loser, self.tills[self.loser["home"]]
        store = self.chain.store(member["home"])
        wait_for(self.chain.is_booked, "HQ has not booked all entries", "总部仍有流水未入账")
        self.chain.cut(store, "reset")
        till.top_up(member, 30000, "alipay")  # online, it might go to another usual store
        self.staff.run(SUPPORT, "card", "block", "--card-file", "FILE", file=member["card_no"].encode(),
                       reason=("The member has lost the card", "会员来电挂失"))
        self.chain.set_time(till.now + datetime.timedelta(minutes=9))
        article = company.CATALOGUE[-1]
        till.sell(member, [{"sku": article.sku, "category": article.category, "qty": 1000,
                            "amount": article.price}])
        member["has_left"] = True
        self.chain.heal(store)
        self.chain.wait_healed(store)

    def leave_for_today(self):
        """What users have done just now, on the true clock: campaigns, a proposal, a quota, and finance's work."""
        self.marketing.leave_for_today(self.regular)
        self.marketing.complain(self.overcharged, "0201", ("The till crashed yesterday. I paid, but got no goods.",
                                                           "昨天收银机死机，卡里扣了钱，但我没有拿到商品。"))
        amount = self.orders["lost in 0201"]["stored_value"]
        self.staff.run(FINANCE, "account", "adjust", "--card-file", "FILE", "--principal", f"{amount}fen",
                       file=self.overcharged["card_no"].encode(), reason=(
                           "Charged at Guanqian Street yesterday, but the till crashed and the member got no goods",
                           "昨日在观前街店扣款后收银机死机，会员未取到商品"))
        self.staff.run(APPROVER, "quota", "set", "--all", "default", reason=("The usual limits", "恢复默认限额"))
        self.staff.run(APPROVER, "quota", "set", "issued", "150000.00", "--store", "0101", "--until",
                       str(self.today + datetime.timedelta(13)), reason=("For the members' week", "会员周活动"))
        self.staff.note_deposits(self.chain.today())  # a new quarter may have begun since the start
        for month in self.staff.run(FINANCE, "period", "list"):
            if month["state"] == "open":
                self.staff.enter_expenses(month["period"], self.chain.today())
        self.staff.run(FINANCE, "books", "check")
