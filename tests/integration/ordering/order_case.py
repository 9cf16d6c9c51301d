"""A chain in which customers order and staff serve: the sample's rules, the test gateways, and one clock for all.

The usual cart is a latte with oat milk and two croissants. It has a shelf price of 51.00, and costs a silver member
with the welcome coupon 43.45."""

import datetime
import html
import json
import re
import secrets
import time
import types
import urllib.parse
import urllib.request

from counter_case import MANAGER_PIN, WHY, CounterChain, Device
from harness import wait_until
from member_page import PIN, Visitor
from merchants import collect_in_stores
from message_case import ZONE, MessageChain, as_uuid
from ordering_case import CATALOG, OrderingCase
from payment_case import PaymentCase
from restore_case import BackedUpChain
from store_payment_case import wait_wallets

FIRST_DAY, SHELF, PAYABLE = datetime.date(2031, 1, 6), 5100, 4345
RULES = {
    "name": "orders", "account_types": [{"name": "default", "idle_days": 365}],
    "tiers": [{"name": "silver", "reach": {"top_up": 30000}, "days": 365}],
    "prices": [{"id": "silver", "name": "银卡 9.5 折", "name_en": "Silver: 5% off", "tiers": ["silver"],
                "type": "percentage", "value": 5}],
    "promotions": [
        {"id": "evening", "type": "percentage", "value": 30, "categories": ["bread"], "stacks": True, "walk_ins": True,
         "when": {"hours": ["19:00", "22:00"]}},
        {"id": "welcome", "name": "新客见面礼", "group": "coupon", "type": "fixed", "steps": [{"min": 3000, "value": 500}],
         "bearer": {"hq": 100}, "issue": {"days": 30, "code": "WELCOME1"}}],
    "points": [{"id": "points", "points": 1, "per": 100}],
    "points_pay": {"points": 100, "value": 200, "max_percent": 30},
    "top_ups": [{"id": "bonus", "expires_days": 365, "bearer": {"hq": 50, "issuer": 20},
                 "steps": [{"paid": 30000, "bonus": 3000}]}]}


class OrderChain(CounterChain, MessageChain, BackedUpChain):
    """The daemons and PostgreSQL share a clock. Each store is a legal entity of its own."""

    ahead_s = 0

    def has_fake_clock(self, name):
        return True

    def _clock(self, name):
        return super()._clock(name if name == "postgres" else "chain")

    def _issue_code(self, code, region, *options):
        return super()._issue_code(code, region, *(() if code == "ONLINE" else ("--entity", f"E{code}")), *options)

    def _start_postgres(self):
        conninfo = super()._start_postgres()
        self.go_to(datetime.datetime.combine(FIRST_DAY, datetime.time(8), ZONE))
        return conninfo

    def add_store(self, code, region):
        return BackedUpChain.add_store(self, code, region)

    def now(self):
        return datetime.datetime.fromtimestamp(time.time() + self.ahead_s, ZONE)

    def go_to(self, then):
        self.ahead_s = int(then.timestamp() - time.time()) + 1
        for name in ("postgres", "chain"):
            self.set_clock(name, self.ahead_s)


class Board:
    """A counter's board, on a device of its own. Orders are the till API's JSON."""

    def __init__(self, device, staff="1", pin=MANAGER_PIN):
        self.device, self.staff, self.pin = device, staff, pin

    def ask(self, call, body=None):
        """As Device.ask(), but the employee signs in again if a step of the clock has locked the counter."""
        answer = self.device.ask(call, body)
        if answer[0] == "sign_in_required":
            self.device.sign_in(self.staff, self.pin)
            answer = self.device.ask(call, body)
        return answer

    def expect(self, expected, call, body=None):
        got, answer = self.ask(call, body)
        assert got == expected, (call, got, answer)
        return answer

    def ring(self):
        return self.expect(200, "GET bell?can_ring=true")

    def orders(self):
        return {order["number"]: order for order in self.expect(200, "GET board")["orders"]}

    def wait(self, order, **fields):
        """Returns the board's order when it has these fields."""
        try:
            wait_until(lambda: fields.items() <= self.orders().get(order.number, {"": 0}).items())
        except AssertionError:
            raise AssertionError(f"{self.orders().get(order.number)} lacks {fields}") from None
        return self.orders()[order.number]

    def act(self, order, act, expected=200, **body):
        return self.expect(expected, f"POST online-orders/{order.number}/{act}", body)

    def hand_over(self, order):
        self.wait(order, is_booked=True)
        for act in ("start", "ready", "collect"):
            self.act(order, act)


class Checkout:
    """The checkout's page. Its form can be sent more than once."""

    def __init__(self, visitor, **choices):
        self.visitor, self.page = visitor, visitor.get("/checkout?" + urllib.parse.urlencode(choices))
        form = re.search('<form[^>]* action="(/checkout[^"]*)">(.*?)</form>', self.page.html, re.DOTALL)
        self.action, inputs = (form[1], re.findall("<input[^>]*>", form[2])) if form else (None, [])
        self.fields = {re.search(r'name="?(\w+)', tag)[1]: html.unescape(value[1] or value[2] or "") for tag in inputs
                       if (value := re.search(r'value=(?:"([^"]*)"|([^ >]*))', tag))
                       and ("type=radio" not in tag or " checked" in tag)}
        if any('name="pin"' in tag or "name=pin" in tag for tag in inputs):
            self.fields["pin"] = PIN

    def send(self, **fields):
        assert self.action, self.page.text
        return self.visitor.post(self.action, **{**self.fields, **fields})


class Order:
    """An order as its customer sees it. `page` is what followed the checkout's form."""

    def __init__(self, visitor, page):
        found = re.search(r"/order\?id=(\w+)&key=(\w+)", page.path + html.unescape(page.html))
        assert found, page.text
        self.visitor, self.page, self.number, self.key = visitor, page, found[1], found[2]
        self.path = f"/order?id={self.number}&key={self.key}"

    def text(self):
        return self.visitor.get(self.path).text

    def wait(self, text):
        """Returns the page's text when it has this."""
        try:
            return wait_until(lambda: text in (shown := self.text()) and shown)
        except AssertionError:
            raise AssertionError(f"{self.text()} lacks {text}") from None

    def press(self, button, **fields):
        return self.visitor.post(f"/order/{button}", id=self.number, key=self.key, **fields)


class OrderCase(OrderingCase, PaymentCase):
    """Each test begins in the morning, with a ringing board in each store, where the manager is signed in."""

    catalog, rules, stores, regions = CATALOG, RULES, 1, 1

    @classmethod
    def new_chain(cls):
        return OrderChain(stores=cls.stores, regions=cls.regions, online_wait_ms=8000)

    @classmethod
    def prepare_crm(cls):
        settings = super().prepare_crm()
        cls.gateways.ahead_s = cls.chain.ahead_s
        cls.gateways.bill_clock = lambda: cls.chain.now().timestamp()
        return settings

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        hosts = [host for host in cls.chain.stores() if host["store"] != "ONLINE"]
        collect_in_stores(cls.chain, cls.gateways)
        wait_wallets(cls.chain, hosts)
        for host in hosts:
            cls.change_store(host["store"], "ordering", orders_per_quarter=500)
            cls.chain.wait_settings(host["store"])
        cls.boards = {host["store"]: cls.pair_board(host["store"]) for host in hosts}

    @classmethod
    def pair_board(cls, store):
        device = Device(cls.chain.store(store))
        device.expect(201, "POST pair", {"code": cls.chain.staff("code", store, "1")["code"], "pin": MANAGER_PIN})
        return Board(device)

    def employee(self, *rights, store="0101"):
        """The board of a new employee with these rights."""
        staff, manager = str(100 + next(self.numbers)), self.boards[store]
        device = Device(self.chain.store(store))
        device.expect(201, "POST pair", {"code": manager.expect(201, "POST lanes/pair", {})["code"]})
        self.chain.tribctl("staff", "add", store, staff, "--name", "李娜", "--rights", ",".join(rights) or "none", *WHY)
        self.chain.wait_settings(store)
        manager.expect(200, f"PUT staff/{staff}/pin", {"pin": "271930"})
        device.sign_in(staff, "271930")
        return Board(device, staff, "271930")

    @property
    def board(self):
        return self.boards["0101"]

    def setUp(self):
        if self.chain.now().hour >= 12:
            self.go_to("08:00", days=1)
        self.ring()

    def tearDown(self):
        self.chain.wait_booked()
        self.assertEqual(self.chain.tribctl_status("books", "check")[0], 0)

    def ring(self):
        for board in self.boards.values():
            board.ring()

    # The clock

    def time_of(self, clock, days=0):
        day = self.chain.now().date() + datetime.timedelta(days)
        return datetime.datetime.combine(day, datetime.time.fromisoformat(clock), ZONE)

    def slot(self, clock, days=0):
        """The checkout's value for a pick-up time."""
        return int(self.time_of(clock, days).timestamp()) // 900

    def go_to(self, clock, days=0):
        self.pass_time((self.time_of(clock, days) - self.chain.now()).total_seconds())

    def pass_time(self, seconds):
        assert seconds > 0
        self.chain.go_to(self.chain.now() + datetime.timedelta(seconds=seconds))
        self.gateways.ahead_s, then_ms = self.chain.ahead_s, 1000 * self.chain.now().timestamp()
        for store, board in self.boards.items():  # a host follows a step of its clock when its relay confirms it
            if self.chain.is_online(self.chain.store(store)):
                wait_until(lambda b=board: b.expect(200, "GET board")["now_ms"] >= then_ms)
        if seconds > 7 * 86400:  # so does trib-crm, and it serves no page meanwhile
            wait_until(lambda: self.chain.sql("SELECT 1 WHERE NOT crm.has_clock_jumped()")
                       and Visitor(self.public).get("/").status == 200)

    # Customers

    def silver(self, store="0101", coupon=True):
        """A silver member with 330.00 from an online top-up, and the welcome coupon."""
        customer = self.member_with(store=store)
        visitor = customer.visitor
        self.credited(visitor, 300)
        if coupon:
            visitor.post("/coupon", code="WELCOME1", nonce=visitor.get("/coupon").values("nonce")[0])
        wait_until(lambda: self.holdings(customer) == (33000, 0, coupon) and self.facts(customer).get("tier"))
        return customer

    def member_with(self, paid=0, store="0101"):
        """A member's Customer, whose card was topped up in store 0101. It has the `member` too."""
        member = self.card(paid)
        customer = self.customer(member, store)
        customer.member = member
        return customer

    def facts(self, customer):
        return json.loads(self.chain.sql(f"SELECT book.member_page(trib.parse_account('{customer.member['account']}'),"
                                         " current_date)")[0][0])

    def holdings(self, customer):
        """(balance, points, coupons) by the books, when they have all entries."""
        self.chain.wait_booked()
        facts = self.facts(customer)
        owed = self.chain.sql("SELECT points_owed FROM trib.account"
                              f" WHERE account = trib.parse_account('{customer.member['account']}')")[0][0]
        return facts["balance"], facts["points"] - int(owed), sum(
            item["kind"] == "coupons" and not item.get("is_over") for item in facts.get("items") or [])

    def sell_to(self, customer, amount, store="0101", sku="MUG", **fields):
        """A till's sale of one line for cash."""
        sale = {"card_no": customer.member["card_no"], "lines": [{"sku": sku, "qty": 1000, "amount": amount}], **fields}
        payable = self.chain.till(store, "POST", "/v1/quotes", sale)[2]["payable"]
        return self.till("/v1/sales", {**sale, "tenders": [{"type": "cash", "amount": payable}]}, store)

    def fill(self, customer):
        for page in (customer.add("Latte", "Oat milk"), customer.add("Croissant", qty=2)):
            self.assertFalse(page.error)
        return customer

    def checkout(self, customer, **choices):
        self.ring()
        return Checkout(customer.visitor, **choices)

    def place(self, customer, note="", **choices):
        """Check the cart out. An order for a wallet is not paid yet."""
        order = Order(customer.visitor, self.checkout(customer, **choices).send(note=note))
        if "Pay now" in order.page.html:
            self.open_wallet(order)
        return order

    def placed(self, customer, **choices):
        """Check the cart out, and pay. Returns the order when the page confirms it."""
        order = self.place(customer, **choices)
        if hasattr(order, "payment"):
            self.pay(order.payment)
        order.wait("Pick-up number")
        return order

    # Wallets

    def open_wallet(self, order):
        """Follow the link to the gateway. The order gets the number of its `payment`."""
        link = html.unescape(re.search('href="([^"]*)">Pay now', order.page.html)[1])
        urllib.request.urlopen(link).close()
        order.payment = self.payment_of(order)

    def payment_of(self, order):
        """The number of its order at the gateway."""
        return next(number for number, known in self.gateways.orders.copy().items()
                    if known["attachment"] == order.number)

    def wait_kept(self, order, fen):
        """Wait until the payer has paid so much, and not got it back."""
        try:
            wait_until(lambda: self.gateways.kept(order.payment) == fen)
        except AssertionError:
            rows = self.chain.sql("SELECT p, r FROM crm.payment p LEFT JOIN crm.refund r ON r.payment = p.number"
                                  f" WHERE p.number = '{order.payment}'")
            self.fail(f"the gateway keeps {self.gateways.kept(order.payment)}, not {fen}: {rows}")

    def copy(self, order, column="state"):
        """A column of trib-crm's row; or None."""
        rows = self.chain.sql(f"SELECT {column} FROM crm.online_order WHERE number = '{order.number}'")
        return rows[0][0] if rows else None

    def entries(self, order):
        """[(store, kind, amount)] of the booked entries with the order's number."""
        self.chain.wait_booked()
        return [(store, kind, int(amount or 0)) for store, kind, amount in self.chain.sql(
            f"SELECT store, kind, amount FROM book.journal_entry WHERE order_no = '{order.number}' ORDER BY at, seq")]

    # An intruder, who writes trib-crm's table, and calls HQ with its token

    def host_ids(self, store="0101"):
        node, incarnation = self.chain.sql(f"SELECT node, incarnation FROM book.ordering_stores('{store}')")[0]
        return {"node": int(node), "incarnation": int(incarnation)}

    @staticmethod
    def new_order():
        return types.SimpleNamespace(number="OD" + secrets.token_hex(12).upper())

    def authorize(self, order, member, amount, store="0101", **proof):
        status, answer = self.call("POST", "/v1/crm/order-authorizations", {
            "account": member["account"], "order_no": order.number, "amount": amount, **self.host_ids(store), **proof},
            self.crm_token())
        self.assertEqual(status, 200, answer)
        return answer["result"]

    def write_order(self, order, member=None, bags=1, **cart):
        """Without `lines`, it is of canvas bags at 29.00."""
        cart = {"lines": [{"sku": "BAG", "qty": bags}], **({} if "gift_points" in cart else {"payable": 2900 * bags}),
                **({"account": member["account"]} if member else {}), **cart}
        row = {"number": order.number, "store": "0101", **self.host_ids(), "cart": cart, "lines": [], "shelf": 0,
               "account": member and as_uuid(member["account"])}
        self.chain.sql(f"SELECT crm.create_order($${json.dumps(row)}$$, now())")

    def forge(self, order, *args, **cart):
        """Write an order. Returns the host's first result: a state, or the reason for which it has closed the order."""
        self.ring()
        self.write_order(order, *args, **cart)
        return wait_until(lambda: self.copy(order) != "sending" and (self.copy(order) != "unpaid" or "wallet" in cart)
                          and self.copy(order, "coalesce(reason, state)"))
