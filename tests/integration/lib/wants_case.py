"""Stores ask a real HQ for what others hold; the tests play the relay and the stores."""

import time

import wire
from hostile import DAY, NOW_MS, FakeRelay, HostileCase, HostileStore
from wire import BOOKED, DOWN, blake2b, downs, entries, envelope, messages

VALUE = 1
ANSWERED, SHORT, UNKNOWN, HELD, BUSY, LIMIT = 1, 2, 3, 4, 5, 6


def now_ms():
    """Wall time in ms."""
    return int(time.time() * 1000)


class Region(FakeRelay):
    """A relay's link that hands HQ's messages on to the test's stores."""

    def __init__(self, chain, region=1):
        super().__init__(chain, region)
        self.stores = {}
        self.refusals = []
        self.pulls = []
        self.is_answered = False  # the last heartbeat
        self.hq_key, _ = wire.read_node_keys(f"{chain.hq()['data']}/node.keys")

    def hand_on(self, name, body):
        """Handle one message of HQ."""
        if name == "batch":
            self.stores[body.stream.node].take_down(body)
        elif name == "want_end":
            self.stores[body.node].take_end(body)
        elif name == "ack" and body.stage == BOOKED:
            self.stores[body.stream.node].booked = body.seq
        elif name == "resume":
            self.stores[body.node].is_open = True
        elif name == "pull":
            self.pulls.append(body)
        elif name == "refuse":
            self.refusals.append(body.code)
        elif name == "heartbeat":
            self.is_answered = True

    def heartbeat(self, *health, off_ms=0):
        """Send these reports, and wait until HQ has applied them and has read all earlier messages.

        HQ verifies reports in a thread, so a later want would overtake them. Send no heartbeat in another way: HQ's
        answers have no number, and the next call would take that answer for its own."""
        self.is_answered = False
        self.hq.send(envelope(heartbeat=messages().Heartbeat(clock_ms=now_ms() + off_ms, health=health)))
        self.pump(lambda: self.is_answered or "hello_first" in self.refusals, "HQ answers the heartbeat", 60)
        if not self.is_answered:
            raise ConnectionError("HQ has dropped the link, as it does after 20 s of silence")

    def pump(self, until, what, timeout=15):
        """Take HQ's messages until until() is true; returns its value."""
        end = time.monotonic() + timeout
        while not (value := until()):
            if time.monotonic() > end:
                raise AssertionError(f"{what}: not within {timeout} s")
            name, body = self.hq.receive(0.1)
            self.hand_on(name, body)
        return value


class Store(HostileStore):
    """A store that keeps its journal and its down log as it should, or as the test wants."""

    def __init__(self, chain, region, code):
        self.code = code
        self.messages = []  # its down log
        self.head = None
        self.ends = {}
        self.booked = self.sent = self.last_want = 0
        self.is_open = False
        super().__init__(chain, region, code)

    def present(self):
        """Report to HQ that the store is linked, with its down log as far as we have it."""
        self.relay.stores[self.node] = self
        self.is_open = False
        if self.head is None:
            self.head = wire.seed(DOWN, self.certificate.payload)
        down = messages().Position(seq=len(self.messages), head=self.head)
        self.relay.hq.send(envelope(present=messages().Present(
            certificate=self.certificate, down=down, spooled=self.log.position())))
        self.relay.pump(lambda: self.is_open, "HQ resumes")
        self.relay.heartbeat(self.health())

    def health(self, stored=0, **more):
        """A signed health report."""
        return self.sign_key.sign("trib.health.v1", messages().Health(
            chain=self.relay.chain_id, node=self.node, incarnation=1, clock_ms=now_ms(),
            stored_seq=stored, relayed_seq=0, booked_seq=0, down_seq=0, rules_version=1,
            software="test", **more))

    # ---- from HQ ----

    def take_down(self, batch):
        """Take the next messages of the down log, and check its chain and HQ's signature."""
        for i, item in enumerate(batch.items):
            if batch.first_seq + i <= len(self.messages):
                continue
            self.head = wire.next_head(self.head, item)
            self.messages.append(downs().DownMessage.FromString(item))
        head = messages().SignedHead.FromString(batch.head.payload)
        if (head.seq, head.head) != (len(self.messages), self.head) or \
                not wire.is_signed_by(batch.head, "trib.head.v1", self.relay.hq_key.public):
            raise AssertionError("a down log that is no chain")

    def take_end(self, end):
        """Take HQ's verdict on a want."""
        if not wire.is_signed_by(end.verdict, "trib.verdict.v1", self.relay.hq_key.public):
            raise AssertionError("a verdict that HQ did not sign")
        verdict = messages().Verdict.FromString(end.verdict.payload)
        self.ends[verdict.want] = verdict

    def next_message(self, kind, where=lambda m: True):
        """Wait for a down message of this kind for which where(its body) is true."""
        return self.relay.pump(lambda: next(
            (m for m in self.messages if m.WhichOneof("body") == kind and
             where(getattr(m, kind))), None), f"{self.code} gets a {kind}")

    def apply(self):
        """Apply the whole down log: later entries cover it."""
        self.down_seq = len(self.messages)

    def report_applied(self):
        """Apply the whole down log, and ack that to HQ."""
        self.apply()
        stream = messages().Stream(direction=DOWN, node=self.node, incarnation=1)
        self.relay.hq.send(envelope(ack=messages().Ack(stream=stream, stage=wire.APPLIED,
                                                       seq=self.down_seq)))

    # ---- to HQ ----

    def account(self, card):
        """The id of the card's account."""
        return blake2b(card.encode(), 16, self.relay.account_key)

    def want(self, card=None, shortfall=0, ttl=5000, key=None, unit=VALUE, shown=None, **more):
        """Send a want to HQ; returns its number. `shown` is the card that the customer has shown."""
        self.last_want += 1
        fields = {"chain": self.relay.chain_id, "node": self.node, "incarnation": 1,
                  "id": self.last_want, "clock_ms": now_ms(), "ttl_ms": ttl, **more}
        if card is not None:
            fields.update(account=self.account(card), unit=unit, shortfall=shortfall,
                          card=shown and self.account(shown))
        self.relay.hq.send(envelope(want=(key or self.sign_key).sign(
            "trib.want.v1", messages().Want(**fields))))
        return fields["id"]

    def granted(self, want):
        """Wait for the grant that answers the want."""
        return self.next_message("grant", lambda g: g.want == want)

    def verdict(self, want):
        """Wait for HQ's verdict on the want."""
        return self.relay.pump(lambda: self.ends.get(want), f"the verdict on want {want}")

    def sync(self):
        """Send what is new in the journal, and wait until it is booked."""
        first, self.sent = self.sent + 1, self.log.end
        self.relay.hq.send(envelope(batch=self.log.batch(first)))
        self.relay.pump(lambda: self.booked >= self.sent, f"{self.code} is booked")

    # ---- entries ----

    def top_up(self, card, paid, bonus=0):
        """An honest top-up with a bonus; returns its lot."""
        lot = self.lot(self.log.end + 1)
        terms = entries().LotTerms(issuer=self.node, principal=paid, issued_ms=NOW_MS)
        gives = []
        if bonus:
            self.publish(top_ups=[{"id": "bonus", "steps": [{"paid": paid, "bonus": bonus}]}])
            terms.bonus = bonus
            gives = [entries().RuleGive(rule="bonus", bonus=bonus)]
        self.terms[lot] = terms
        self.write(card, [self.effect(lot, paid, bonus)],
                   top_up=entries().TopUp(paid=paid, tender="cash", gives=gives))
        if bonus:
            self.publish()
        return lot

    def effect(self, lot, principal, bonus=0):
        """A change of the lot's slice, with its terms."""
        return entries().SliceEffect(lot=lot, unit=VALUE, principal=principal,
                                     bonus=bonus or None, terms=self.terms[lot])

    def give_back(self, card, lot, principal, bonus=0, **more):
        """Give value back to HQ's pool; returns the entry's seq."""
        return self.write(card, [self.effect(lot, -principal, -bonus)],
                          slices_returned=entries().SlicesReturned(**more))


    def refund_of(self, store, card, seq, amount, lot=None):
        """A refund of another store's sale: into the lot, or in cash."""
        body = entries().Refund(of_node=store.node, of_incarnation=1, of_seq=seq, amount=amount,
                                rest=0)
        if lot is None:
            body.paid_out.add(type="cash", amount=amount)
            return self.write(card, refund=body)
        body.back.add(lot=lot, principal=amount, issuer=lot >> 42)
        return self.write(card, [self.effect(lot, amount)], refund=body)


class WantsCase(HostileCase):
    """Three stores that go on from test to test."""

    n_stores = 3

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.relay = Region(cls.chain)
        cls.a, cls.b, cls.c = (Store(cls.chain, cls.relay, f"010{i}") for i in (1, 2, 3))
        cls.stores = (cls.a, cls.b, cls.c)

    @classmethod
    def tearDownClass(cls):
        cls.relay.hq.close()
        super().tearDownClass()

    def setUp(self):
        self.relay.refusals.clear()
        try:
            self.report_health()  # HQ may not have heard the stores for long
        except ConnectionError:
            self.relink()

    def report_health(self):
        """Let HQ see that all stores are online."""
        self.relay.heartbeat(*(store.health() for store in self.stores))

    def restart_hq(self):
        """Kill HQ, start it, and link everybody again."""
        if self.chain.process("hq").pid is not None:
            self.chain.kill(self.chain.hq())
        self.chain.start(self.chain.hq())
        self.relink()

    def relink(self):
        """A new link of the same relay."""
        cls = type(self)
        cls.relay.hq.close()
        cls.relay = Region(self.chain)
        for store in self.stores:
            store.relay = cls.relay
            cls.relay.stores[store.node] = store
        for store in self.stores:
            store.present()

    def pool(self, card, paid, bonus=0):
        """Open an account of store 0101 with all its value in the pool; returns its lot."""
        self.a.open(card)
        lot = self.a.top_up(card, paid, bonus)
        self.a.give_back(card, lot, paid, bonus)
        self.a.sync()
        self.assertEqual(self.held(card), {"HQ": (paid, bonus)})
        return lot

    def held(self, card):
        """{node: (principal, bonus)} of the card's account, without empty ones."""
        rows = self.chain.sql("SELECT node, sum(principal), sum(bonus) FROM book.holding JOIN"
                              f" trib.card USING (account) WHERE {self.chain.is_card(card)} AND unit ="
                              " 'value' GROUP BY node HAVING sum(principal + bonus) > 0")
        return {node: (int(principal), int(bonus)) for node, principal, bonus in rows}

    def under_way(self, card):
        """The card's value that is under way, and so in no holding."""
        (value,), = self.chain.sql("SELECT in_transit FROM book.account_balance JOIN trib.card"
                                   f" USING (account) WHERE {self.chain.is_card(card)}")
        return int(value)


__all__ = ["DAY", "BUSY", "HELD", "SHORT", "ANSWERED", "UNKNOWN", "VALUE", "Region", "Store",
           "WantsCase", "now_ms"]
