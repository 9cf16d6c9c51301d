"""Stores with correct journals behind a relay of a made-up HQ; each keeps the sums to expect."""

import base64
import collections
import json
import os
import subprocess
import time
import urllib.error
import urllib.request

import wire
from harness import BUILD
from relay_case import RelayCase

TRIBCTL = os.path.join(BUILD, "ctl/tribctl")
VALUE, POINTS = 1, 2
TODAY = 20_000  # a business day


def account_text(account):
    """An account's name in URLs."""
    return base64.b32encode(account).decode().rstrip("=").lower()


class Store:
    """Writes a store's entries, and keeps the sums to expect by its own arithmetic."""

    def __init__(self, store):
        self.store = store
        self.day = self.last_day = TODAY  # of the next entry, and of the last one
        self.wall_ms = None  # of the next entry and down message; None: now
        self.issued = {}  # lot -> (principal, bonus)
        self.days = collections.defaultdict(collections.Counter)  # day -> sums by their names
        self.held = collections.defaultdict(collections.Counter)  # account -> principal, bonus, ...

    def lot(self, seq):
        """The number of the lot that entry seq issues."""
        return self.store.node << 42 | self.store.incarnation << 32 | seq

    def write(self, account, effects=(), down_seq=0, **body):
        """Append an entry; effects are (lot, principal, bonus[, terms]). Returns its seq."""
        m = wire.entries()
        seq = self.store.journal.end + 1
        entry = m.Entry(node=self.store.node, incarnation=self.store.incarnation, seq=seq,
                        wall_ms=self.wall_ms or int(time.time() * 1000), business_day=self.day, down_seq=down_seq,
                        account=account, **body)
        for lot, principal, bonus, *terms in effects:
            entry.effects.add(lot=lot, unit=VALUE, principal=principal, bonus=bonus,
                              terms=terms[0] if terms else None)
            self.held[account]["principal"] += principal
            self.held[account]["bonus"] += bonus
        self.store.journal.append(entry.SerializeToString())
        self.last_day = self.day
        return seq

    def count(self, what, amount, times=1):
        """Add to the day's sums."""
        self.days[self.day][f"{what}_count"] += times
        self.days[self.day][f"{what}s"] += amount

    def terms(self, principal, bonus, issuer=None):
        """The terms of a lot."""
        return wire.entries().LotTerms(issuer=issuer or self.store.node, principal=principal,
                                       bonus=bonus)

    def open(self, account):
        """Write the opening of an account."""
        return self.write(account, account_opened=wire.entries().AccountOpened(
            account_type="default", card_sealed=b"6001"))

    def top_up(self, account, paid, bonus=0):
        """Write a top-up; returns its seq. Its lot is self.lot(seq)."""
        m = wire.entries()
        gives = [m.RuleGive(rule="bonus", bonus=bonus)] if bonus else []
        lot = self.lot(self.store.journal.end + 1)
        self.count("top_up", paid)
        self.issued[lot] = paid, bonus
        return self.write(account, [(lot, paid, bonus, self.terms(paid, bonus))],
                          top_up=m.TopUp(paid=paid, tender="cash", gives=gives))

    def sale(self, account, lot, principal, bonus=0, cash=0, down_seq=0):
        """A sale paid from one lot, and cash."""
        m = wire.entries()
        payable = principal + bonus + cash
        tenders = [m.Tender(type="stored_value", amount=principal + bonus)]
        if cash:
            tenders.append(m.Tender(type="cash", amount=cash))
        self.count("sale", payable)
        return self.write(account, [(lot, -principal, -bonus)], down_seq, sale=m.Sale(
            list_amount=payable, payable=payable, tenders=tenders))

    def refund(self, account, of_seq, lot, principal, bonus=0):
        """Refund a sale into its lot; returns the body, for undo()."""
        m = wire.entries()
        body = m.Refund(of_incarnation=self.store.incarnation, of_seq=of_seq,
                        amount=principal + bonus, rest=0)
        body.back.add(lot=lot, principal=principal, bonus=bonus, issuer=lot >> 42)
        self.count("refund", principal + bonus)
        self.write(account, [(lot, principal, bonus)], refund=body)
        return body

    def refund_top_up(self, account, of_seq, principal):
        """Refund that much of a top-up in cash, and take its bonus. The rest counts as used."""
        m = wire.entries()
        paid, bonus = self.issued[self.lot(of_seq)]
        self.count("refund", principal)
        return self.write(account, [(self.lot(of_seq), -principal, -bonus, self.terms(paid, bonus))],
                          refund_top_up=m.RefundTopUp(
                              of_incarnation=self.store.incarnation, of_seq=of_seq,
                              amount=principal, bonus=bonus, rest=0,
                              cause="REFUND_BY_CUSTOMER", used=paid - principal, issued_bonus=bonus,
                              paid_out=m.Tender(type="cash", amount=principal)))

    def undo(self, account, refund):
        """Undo a refund of a sale, which must be the entry written last."""
        back = refund.back[0]
        self.count("refund", -refund.amount, -1)
        return self.write(account, [(back.lot, -back.principal, -back.bonus)],
                          reversal=wire.entries().Reversal(
                              of_incarnation=self.store.incarnation,
                              of_seq=self.store.journal.end, refund=refund))

    def give_back(self, account, lot, principal, bonus=0, **more):
        """Give value back to HQ's pool. `more` may have recall_seq and is_refused."""
        terms = self.terms(principal, bonus, lot >> 42)
        return self.write(account, [(lot, -principal, -bonus, terms)],
                          slices_returned=wire.entries().SlicesReturned(**more))

    def grant(self, account, lot, principal, bonus=0):
        """Add HQ's grant to the down log; returns the message's seq."""
        seq = self.store.down.end + 1
        message = wire.downs().DownMessage(node=self.store.node,
                                           incarnation=self.store.incarnation, seq=seq, wall_ms=self.wall_ms or 1)
        message.grant.want = seq
        message.grant.account = account
        message.grant.slices.add(lot=lot, unit=VALUE, principal=principal, bonus=bonus,
                                 terms=self.terms(principal, bonus, lot >> 42))
        self.store.down.append(message.SerializeToString())
        self.held[account]["principal"] += principal
        self.held[account]["bonus"] += bonus
        return seq

    @property
    def liability(self):
        """The value that all accounts hold here."""
        return sum(held["principal"] + held["bonus"] for held in self.held.values())

    def sums(self):
        """The keys of the region's answer that follow from the entries."""
        day = self.days[self.last_day]
        names = [f"{what}{end}" for what in ("top_up", "sale", "refund") for end in ("s", "_count")]
        return {"liability": self.liability, **{name: day.get(name, 0) for name in names}}


class RegionCase(RelayCase):
    """Two stores that are online."""

    def setUp(self):
        super().setUp()
        self.stores = [Store(self.a), Store(self.b)]
        for store in self.stores:
            store.store.go_online(self.relay)

    def send(self, sender, first=None):
        """Send what the relay does not have yet, and wait for its acks."""
        store = sender.store
        first = first or self.relay.store(store)["spooled_seq"] + 1
        while first <= store.journal.end:
            last = min(first + 499, store.journal.end)
            store.send_batch(first, last)
            store.expect_relayed(last, 20)
            first = last + 1

    def send_down(self, store):
        """Send the store's whole down log to the relay, and wait for its ack."""
        self.hq.router.send(wire.envelope(batch=store.store.down.batch(1)))
        self.hq.router.expect("ack", where=lambda a: a.stage == wire.RELAYED and
                              a.seq == store.store.down.end)

    def get(self, path, timeout=30):
        """(status, answer) of the relay's admin API."""
        with open(self.relay.data("admin.token"), encoding="ascii") as f:
            token = f.read().strip()
        request = urllib.request.Request(self.relay.endpoints["http"] + path,
                                         headers={"Authorization": f"Bearer {token}"})
        try:
            with urllib.request.urlopen(request, timeout=timeout) as answer:
                return answer.status, json.load(answer)
        except urllib.error.HTTPError as error:
            with error:
                return error.code, json.load(error)

    def region(self):
        """{store: row} of GET /v1/region"""
        status, answer = self.get("/v1/region")
        self.assertEqual(status, 200)
        return {row["store"]: row for row in answer["items"]}

    def assert_region_is_true(self):
        """The relay's sums must be those that each store kept."""
        rows = self.region()
        for store in self.stores:
            row = rows[store.store.code]
            expected = store.sums()
            self.assertEqual({name: row[name] for name in expected}, expected, store.store.code)
            self.assertEqual((row["uncounted"], row["from_seq"]), (0, 1))

    def tribctl(self, *args, status=0, **env):
        """(stdout, stderr) of tribctl at the relay."""
        with open(self.relay.data("admin.token"), encoding="ascii") as f:
            token = f.read().strip()
        done = subprocess.run(
            [TRIBCTL, "--relay", self.relay.endpoints["http"], *args], capture_output=True,
            text=True, timeout=60, check=False,
            env={"PATH": "/usr/bin:/bin", "XDG_CONFIG_HOME": self.relay.dir, "TRIB_TOKEN": token,
                 **env})
        self.assertEqual(done.returncode, status, (done.stdout, done.stderr))
        return done.stdout, done.stderr
