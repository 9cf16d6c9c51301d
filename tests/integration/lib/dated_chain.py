"""A chain that begins on a given day, and whose clocks all move together; and a test case with such a chain."""

import datetime
import functools
import time
import unittest

from cards_case import Cards
from clock_chain import ClockChain
from clock_host import CHINA, HAS_FAKETIME
from harness import http, wait_until
from incarnations_case import IncarnationsCase
from restore_case import BackedUpChain
from tier_rules import publish


class DatedChain(ClockChain, BackedUpChain):
    """The daemons share one clock. PostgreSQL's shows the same, once it has started."""

    def __init__(self, day):
        super().__init__(stores=2, regions=1, online_wait_ms=8000)
        self.day = day

    def _clock(self, name):
        return super()._clock(name if name == "postgres" else "chain")

    def _start_postgres(self):
        conninfo = super()._start_postgres()
        self.set_time(self.day)
        return conninfo

    def add_store(self, code, region):
        return BackedUpChain.add_store(self, code, region)

    def with_clock(self, *command):
        """Returns a command that runs this one with the daemons' clock."""
        return [*self._moved("chain"), *command]

    def set_time(self, day, clock="12:00"):
        then = datetime.datetime.fromisoformat(f"{day}T{clock}").replace(tzinfo=CHINA)
        offset = int(then.timestamp() - time.time()) + 1  # never before that time, which may begin an hour
        for name in ("chain", "postgres"):
            self.set_clock(name, offset)


@unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
class DatedCase(Cards, IncarnationsCase):
    """Stores a and b, which begin at noon of `first_day` with `rules`. Each test ends with a books check."""

    first_day = rules = None

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(DatedChain(cls.first_day))
        publish(cls.chain, cls.rules)

    def setUp(self):
        self.a, self.b = self.chain.store("0101"), self.chain.store("0102")

    def tearDown(self):
        self.chain.wait_booked()
        self.assertEqual(self.chain.sql("SELECT reason, detail FROM trib.quarantine"), [])
        status, output = self.chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)

    def new_card(self, **more):
        card = self.number()
        self.call(self.a, "cards", card_no=card, **more)
        self.wait_for(self.a)
        return card

    def cashier(self, host):
        code = self.chain.tribctl("lane", "pair", "--lane", "7", node=host)["code"]
        return {**host, "token": http(f"{host['url']}/v1/pair", "POST", None, {"code": code})[2]["token"]}

    def revenue(self, *stores):
        self.chain.wait_booked()
        return [int(self.chain.sql("SELECT coalesce(sum(credit - debit), 0) FROM book.trial_balance"
                                   f" WHERE ledger_account = 'revenue({store})'")[0][0]) for store in stores]

    def turn_to(self, day, clock="12:00", business_day=None, offline=()):
        """Daemons that start learn at once that all clocks agree. The cancel of an order that never arrived shows a
        host's business day."""
        for host in (self.a, self.b):
            self.wait_for(host)
        nodes = [self.chain.hq(), self.chain.relay(1), self.a, self.b, *offline]
        for node in nodes:
            self.chain.kill(node)
        self.chain.set_time(day, clock)
        for node in nodes:
            self.chain.start(node)
        wait_until(lambda: self.chain.is_online(self.a) and self.chain.is_online(self.b))
        for host, expected in ((self.a, day), (self.b, business_day or day)):
            cancel = functools.partial(self.ask, host, "POST", body={"verb": "sale"})
            wait_until(lambda c=cancel, e=expected:
                       c(f"orders/x{next(self.numbers)}/cancel")[1].get("business_day") == e)
