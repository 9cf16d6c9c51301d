"""The trade of years, in which each day is like the others. Each entry travels in a batch of its own.

Only a card's home keeps value. For a sale in another store, HQ recalls the amount from the home and grants it."""

import collections
import random

from month_trade import BONUS, EPOCH, PAID, Slice
from wire import entries

RULES = {"name": "years", "account_types": [{"name": "default"}],
         "top_ups": [{"id": "plus", "steps": [{"paid": PAID, "bonus": BONUS}], "bearer": {"hq": 50, "issuer": 20}}],
         "tiers": [{"name": "silver", "reach": {"spent": 50000, "days": 365}}]}
ARTICLES = 2000
CARDS_A_DAY = 3  # of a store
LEAST_CARDS = 30  # more than can wait for a grant at once


class Trade:
    """Of each hundred sales in a store, 30 are with another store's card, 10 are paid by WeChat Pay, and one of these
    is refunded later. Only a store's newest cards are in use, and always as many, so that all months take the same
    space: fewer cards would compress better."""

    def __init__(self, relay):
        self.relay, self.hosts = relay, list(relay.hosts.values())
        self.prng = random.Random(1)
        self.day = None
        self.n_sales = self.n_cards_in_use = 0  # of each store
        self.cards = {host.node: [] for host in self.hosts}  # the accounts of each home
        self.slices = {}  # by account: what its home holds of the newest lot
        self.wanted = set()  # the accounts whose sale waits for a grant
        self.refundable = {host.node: collections.deque() for host in self.hosts}
        self.totals = collections.Counter()  # of the day, by node and field of the seal
        relay.on_down = self.on_down

    def write(self, host, **fields):
        seq = host.write((self.day - EPOCH).days, self.relay.hq.now_ms(), down_head=host.down_head, **fields)
        self.relay.send(batch=host.log.batch(seq))
        host.sent = seq
        return seq

    def order(self, host, stored_value=0, **fields):
        self.totals.update({(host.node, "stored_value"): stored_value, (host.node, "count"): 1})
        return self.write(host, order_no=f"{host.code}-{host.log.end + 1:08}", lane=1, operator="0107", rules_version=1,
                          fingerprint=self.prng.randbytes(16), **fields)

    def open_card(self, host):
        card_no = f"8{host.node:06}{len(self.cards[host.node]):08}"
        account = self.relay.account(card_no)
        self.cards[host.node].append(account)
        self.write(host, account=account, account_opened=self.relay.opening(card_no))
        self.top_up(host, account)

    def top_up(self, host, account):
        terms = entries().LotTerms(issuer=host.node, principal=PAID, bonus=BONUS, issued_ms=self.relay.hq.now_ms(),
                                   hq_bears=50 * BONUS, issuer_bears=20 * BONUS)
        lot = host.node << 42 | 1 << 32 | host.log.end + 1
        self.slices[account] = Slice(account, lot, terms, PAID, BONUS)
        self.order(host, account=account,
                   effects=[entries().SliceEffect(lot=lot, unit=1, principal=PAID, bonus=BONUS, terms=terms)],
                   top_up=entries().TopUp(paid=PAID, tender="cash", account_type="default",
                                          gives=[entries().RuleGive(rule="plus", bonus=BONUS)]))

    def sell(self, host, account, tender, effects=()):
        """Write a receipt of two lines; returns its seq."""
        lines = [entries().SaleLine(sku=f"690123456{self.prng.randrange(ARTICLES):04}", qty_milli=1000, amount=amount)
                 for amount in (50, tender.amount - 50)]
        return self.order(host, tender.amount if effects else 0, account=account, effects=effects, sale=entries().Sale(
            list_amount=tender.amount, payable=tender.amount, lines=lines, tenders=[tender], account_type="default"))

    def spend(self, host, account, effects):
        amount = -sum(effect.principal + effect.bonus for effect in effects)
        self.sell(host, account, entries().Tender(type="stored_value", amount=amount), effects)

    def refund(self, host, account, seq, tender):
        self.order(host, account=account, refund=entries().Refund(
            of_incarnation=1, of_seq=seq, amount=tender.amount, rest=0, paid_out=[tender],
            returned=entries().Returned(qty_milli=[1000, 1000], amounts=[50, tender.amount - 50])))

    def answer(self, host, seq, recall):
        """HQ may recall twice for one want, so the home may have less than the amount."""
        held = self.slices[recall.account]
        if amount := min(recall.amount, held.principal + held.bonus):
            self.write(host, account=recall.account, effects=[held.take(amount)],
                       slices_returned=entries().SlicesReturned(recall_seq=seq))
        else:
            self.write(host, account=recall.account, recall_refused=entries().RecallRefused(
                recall_seq=seq, why=1))

    def on_down(self, host, message):
        if message.HasField("recall"):
            self.answer(host, message.seq, message.recall)
        elif message.HasField("grant"):
            account = message.grant.account
            self.wanted.remove(account)
            self.spend(host, account, [Slice(account, s.lot, s.terms, s.principal, s.bonus).take(s.principal + s.bonus)
                                       for s in message.grant.slices])

    def serve(self, host, home):
        """Begin one sale with a card of the store `home`."""
        while (account := self.prng.choice(self.cards[home.node][-self.n_cards_in_use:])) in self.wanted:
            pass
        if self.slices[account].principal + self.slices[account].bonus == 0:
            self.top_up(home, account)
        held = self.slices[account]
        amount = min(self.prng.randrange(8, 90) * 100, held.principal + held.bonus)
        if home is not host:
            self.wanted.add(account)
            self.relay.want(host, account, amount)
        elif self.n_sales % 10 != 0:
            self.spend(host, account, [held.take(amount)])
        else:
            tender = entries().Tender(type="wechat", amount=amount, payment_ref=f"42{self.prng.randrange(10**26):026}")
            seq = self.sell(host, account, tender)
            if self.n_sales % 100 == 0:
                self.refundable[host.node].append((account, seq, tender))

    def play(self, n):
        """Each store makes n sales. Returns when all is booked."""
        for _ in range(n):
            self.n_sales += 1
            for host, other in zip(self.hosts, self.hosts[1:] + self.hosts[:1]):
                self.serve(host, other if self.n_sales % 10 in (1, 4, 7) else host)
                if self.n_sales % 100 == 50 and self.refundable[host.node]:
                    self.refund(host, *self.refundable[host.node].popleft())
        self.relay.pump(lambda: not self.wanted and all(host.booked == host.sent for host in self.hosts))

    def play_day(self, day, n_sales):
        """Each store opens cards, makes so many sales within ten hours, and seals the day."""
        self.day, self.n_cards_in_use = day, max(LEAST_CARDS, n_sales)
        self.relay.hq.set_time(day, 8)
        self.relay.heartbeat()
        for host in self.hosts:
            for _ in range(CARDS_A_DAY if self.cards[host.node] else self.n_cards_in_use):
                self.open_card(host)
        for hour in range(9, 19, 2):
            self.relay.hq.set_time(day, hour)
            self.play(n_sales // 5)
        for host in self.hosts:
            self.write(host, day_sealed=entries().DaySealed(
                day=(day - EPOCH).days, pos_stored_value=self.totals.pop((host.node, "stored_value")),
                pos_count=self.totals.pop((host.node, "count")), is_mismatch=False))
        self.play(0)
