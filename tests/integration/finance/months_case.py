"""What the tests of months and of the settlement share: a chain whose daemons live in December 2025.

PostgreSQL has the true time, so for it that month is over."""

import datetime
import json
import os
import subprocess
import time
import unittest
import uuid

from approvers import Approvers
from clock_chain import ClockChain
from clock_host import FAKETIME
from harness import http, wait_until
from incarnations_case import REASON, IncarnationsCase
from restore_case import BackedUpChain

DECEMBER, JANUARY = "2025-12", "2026-01"
ENTITIES = {"0101": "Nanxi", "0102": "Nanxi", "0201": "湖畔 <b>&", "0202": "Binjiang"}
BEARERS = {"half": {"hq": 50}, "issuer": {"issuer": 100}, "mixed": {"hq": 33, "issuer": 20}, "seller": None}
RULES = {
    "name": "bearers",
    "account_types": [{"name": "default", "offline_keep_away": 5000}, *({"name": name} for name in BEARERS)],
    "top_ups": [{"id": name, "steps": [{"paid": 50000, "bonus": 10000}], "account_types": [name],
                 **({"bearer": bearer} if bearer else {})} for name, bearer in BEARERS.items()],
}


def day_of(host):
    """The host's business day, as the cancel of an order that never arrived shows it."""
    url = f"{host['url']}/v1/orders/{uuid.uuid4().hex}/cancel"
    return http(url, "POST", host["token"], {"verb": "sale"}, timeout=30)[2]["business_day"]


class MonthChain(ClockChain, BackedUpChain):
    """All daemons have one clock, which a test moves."""

    def __init__(self, **shape):
        super().__init__(**shape)
        self.offset = self._offset_of("2025-12-30")

    @staticmethod
    def _offset_of(day):
        return int(datetime.datetime.fromisoformat(f"{day}T04:00:00+00:00").timestamp() - time.time())

    def _clock(self, name):
        return super()._clock("chain")

    def set_clock(self, name, seconds):
        super().set_clock(name, self.offset + seconds)

    def set_day(self, day):
        """It is noon of that day in China."""
        self.offset = self._offset_of(day)
        self.set_clock("chain", 0)

    def turn_to(self, day):
        """Set the day, and wait until all stores have it. Each keeps its relay's old time until the next heartbeat."""
        self.set_day(day)
        wait_until(lambda: all(day_of(store) == day and self.health(store)["mode"] == "normal"
                               for store in self.stores()), what=f"it is {day}, which")

    def _start_postgres(self):
        return BackedUpChain._start_postgres(self)

    def add_store(self, code, region):
        return BackedUpChain.add_store(self, code, region)

    def _issue_code(self, code, region, *options):
        return super()._issue_code(code, region, "--entity", ENTITIES.get(code, "Nanxi"), *options)


@unittest.skipUnless(FAKETIME, "libfaketime is not installed")
class MonthsCase(IncarnationsCase):
    """Stores a (0101) and d (0102) are of one legal entity; b (0201) and c (0202) are franchisees."""

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(MonthChain(stores=4, regions=2, online_wait_ms=5000))
        path = os.path.join(cls.chain.dir, "bearers.json")
        with open(path, "w", encoding="ascii") as f:
            json.dump(RULES, f)
        cls.chain.publish_rules(path)
        cls.chain.wait_at_rest()
        cls.approvers = Approvers(cls.chain)

    def setUp(self):
        self.a, self.d, self.b, self.c = map(self.chain.store, ENTITIES)

    def bonus_card(self, host, bearer):
        """(number, its top-up) of a new card with 50000 and a bonus of 10000."""
        card = f"6000{next(self.numbers):06d}"
        self.call(host, "cards", card_no=card, account_type=bearer)
        return card, self.top_up(host, card, 50000)

    def lin(self, *args):
        """What tribctl answers to lin, who is in finance."""
        status, said = self.approvers.run("lin", *args)
        self.assertEqual(status, 0, said)
        return said

    def printed(self, *args, status=0):
        """The bytes that tribctl prints for lin; its errors if it fails."""
        done = subprocess.run([self.chain.program("tribctl"), "--hq", self.chain.hq()["url"], *args], check=False,
                              capture_output=True, env={"TRIB_TOKEN": self.approvers.tokens["lin"], "LC_ALL": "C"})
        self.assertEqual(done.returncode, status, done.stderr.decode())
        return done.stderr if status else done.stdout

    def get(self, path):
        """HQ's answer."""
        status, _, answer = http(f"{self.chain.hq()['url']}/v1/{path}", "GET", self.approvers.tokens["lin"])
        return answer

    def close(self, month):
        """Close the month with dual approval; returns lin's proposal."""
        proposal = self.lin("period", "close", month, *REASON)
        status, said = self.approvers.run("zhao", "proposal", "approve", proposal["id"])
        self.assertEqual((status, said["outcome"]), (0, {"period": month}), said)
        return proposal
