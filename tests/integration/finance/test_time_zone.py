"""All of HQ's days follow the chain's time zone, and a change of that zone changes no booked entry.

The tests move the clocks of HQ, its relay and PostgreSQL to times around midnight. The store is switched off."""

import contextlib
import datetime
import json
import os
import pathlib
import subprocess
import time
import unittest

import pytest

from clock_chain import ClockChain
from clock_host import FAKETIME
from harness import Numbered, http, wait_until

WHY = ("--reason", "a test")
DAYS = (20, 30, 40)
RULES = {"name": "expiring",
         "account_types": [{"name": "default"}, *({"name": f"days{n}", "offline_keep": 0} for n in DAYS)],
         "top_ups": [{"id": f"days{n}", "steps": [{"paid": 1000, "bonus": n}], "expires_days": n,
                      "account_types": [f"days{n}"]} for n in DAYS]}


@unittest.skipUnless(FAKETIME, "libfaketime is not installed")
class ZoneCase(Numbered, unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(ClockChain(stores=1, regions=1))

    def set_time(self, moment):
        ahead = int(datetime.datetime.fromisoformat(moment).timestamp() - time.time()) + 1
        for name in ("postgres", "hq", "relay-1"):
            self.chain.set_clock(name, ahead)

    def call(self, method, path, body=None):
        def answer():
            status, _, said = http(f"{self.chain.hq()['url']}/v1/{path}", method, self.chain.hq()["token"], body, None,
                                   60)
            return status != 503 and (status, said)
        status, said = wait_until(answer, what="HQ takes calls, which")
        self.assertEqual(status, 200, said)
        return said

    def assert_proved(self):
        for more in ((), ("--full",)):
            self.assertEqual(self.chain.tribctl("books", "check", *more)["differences"], [])


@pytest.mark.slow
class Days(ZoneCase):

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.chain.kill(cls.chain.store("0101"))

    @contextlib.contextmanager
    def zone(self, name, key="time_zone"):
        """Meanwhile the chain has this time zone."""
        hq = self.chain.hq()
        config = pathlib.Path(hq["config"])
        before = config.read_bytes()
        self.chain.restart_with(hq, f"{key} = {name}")
        try:
            yield
        finally:
            config.write_bytes(before)
            self.chain.kill(hq)
            self.chain.start(hq)

    def import_at(self, moment):
        """Import a card at that time. Returns its principal, which no other card has."""
        fen = 1000 + next(self.numbers)
        self.set_time(moment)
        self.call("POST", "imports", {"rows": [{"card_no": f"77{fen}", "store": "0101", "principal": fen}],
                                      "reason": "a test"})
        return fen

    def day_of(self, fen):
        (day,), = self.chain.sql(f"SELECT business_day FROM book.journal_entry WHERE store = 'HQ' AND amount = {fen}")
        return day

    def basis(self, quarter):
        return sum(row["basis"] for row in self.call("GET", f"custody/{quarter}")["items"])

    def is_running(self, month):
        return "period_running" in [x["kind"] for x in self.call("GET", f"periods/{month}")["blockers"]]

    def test_an_import_after_midnight_counts_in_the_new_year(self):
        before = self.basis("2090-Q4")

        old, new = self.import_at("2090-12-31T23:50+08:00"), self.import_at("2091-01-01T00:10+08:00")

        self.assertEqual((self.day_of(old), self.day_of(new)), ("2090-12-31", "2091-01-01"))
        self.assertEqual(self.basis("2090-Q4"), before + old)

    @pytest.mark.quick
    def test_the_month_and_the_day_end_at_midnight(self):
        seen = []

        for moment in ("2091-03-31T23:50+08:00", "2091-04-01T00:10+08:00"):
            self.set_time(moment)
            seen.append((self.is_running("2091-03"), self.call("GET", "days")["to"],
                         self.call("GET", "liability")["period"],
                         self.chain.sql("SELECT trib.quota_today('user', 'lin')")[0][0]))

        self.assertEqual(seen, [(True, "2091-03-31", "2091-03", "2091-03-31"),
                                (False, "2091-04-01", "2091-04", "2091-04-01")])

    def test_a_zone_in_the_west_has_its_summer_time_and_leaves_closed_months_alone(self):
        self.set_time("2021-01-01T00:10+08:00")
        lin = {**self.chain.hq(), "token": self.chain.tribctl("user", "add", "lin")["token"]}
        self.chain.tribctl("period", "close", "2020-12", *WHY, node=lin)
        moments = {"2020-12-31T11:20-05:00": "2021-01-01",  # December is closed
                   "2035-01-31T23:30-05:00": "2035-01-31", "2035-02-01T00:30-05:00": "2035-02-01",
                   "2035-07-01T00:30-04:00": "2035-07-01", "2035-06-30T23:30-04:00": "2035-06-30"}

        with self.zone("America/New_York"):
            days = {moment: self.day_of(self.import_at(moment)) for moment in moments}
            is_running = self.is_running("2035-06")
            self.chain.tribctl("store", "enroll", "0102", "--region", "1", *WHY)
            self.assert_proved()

        self.assertEqual((days, is_running), (moments, True))
        self.assertEqual({s["store"]: s["time_zone"] for s in self.chain.tribctl("store", "list")},
                         {"0101": "Asia/Shanghai", "0102": "America/New_York"})

    def test_entries_that_were_dated_by_utc_keep_their_days(self):
        postings = "SELECT * FROM book.trial_balance ORDER BY 1, 2, 3, 4"
        with self.zone("UTC", key="console_time_zone"):
            old = self.import_at("2092-01-01T01:00+08:00")
            self.assert_proved()
            before = self.chain.sql(postings)

        after = self.chain.sql(postings)
        new = self.import_at("2092-01-01T01:05+08:00")

        self.assertEqual((self.day_of(old), self.day_of(new), after), ("2091-12-31", "2092-01-01", before))
        self.assert_proved()

    def test_tables_show_the_time_of_the_chain_on_any_machine(self):
        fen = self.import_at("2093-05-01T00:10+08:00")
        hq = self.chain.hq()

        shown = subprocess.run([self.chain.program("tribctl"), "--hq", hq["url"], "journal", "show", "HQ"],
                               env={"TRIB_TOKEN": hq["token"], "TZ": "America/Denver"}, check=True, text=True,
                               stdout=subprocess.PIPE, timeout=60).stdout

        self.assertEqual(self.day_of(fen), "2093-05-01")
        self.assertIn("2093-05-01 00:1", shown)


@pytest.mark.slow
class PoolExpiry(ZoneCase):
    BONUSES = "SELECT bonus FROM book.holding WHERE node = 'HQ' AND bonus > 0 ORDER BY 1"

    def left_after_a_start(self, before):
        """HQ looks for expired value when it starts."""
        self.chain.kill(self.chain.hq())
        self.chain.start(self.chain.hq())
        wait_until(lambda: len(self.chain.sql(self.BONUSES)) < before, what="an expiry")
        return [int(bonus) for bonus, in self.chain.sql(self.BONUSES)]

    def test_value_expires_when_its_last_day_is_over_in_every_store(self):
        path = os.path.join(self.chain.dir, "expiring.json")
        pathlib.Path(path).write_text(json.dumps(RULES), encoding="ascii")
        self.chain.publish_rules(path)
        self.chain.wait_at_rest()
        for n in DAYS:
            self.chain.till("0101", "POST", "/v1/cards", {"card_no": f"88{n}", "account_type": f"days{n}"})
            self.chain.till("0101", "POST", "/v1/top-ups",
                            {"order_no": f"T{n}", "card_no": f"88{n}", "paid": 1000, "tender": "cash"})
        wait_until(lambda: len(self.chain.sql(self.BONUSES)) == 3, what="the pool has all bonuses, which")
        self.chain.kill(self.chain.store("0101"))
        (next_day,), = self.chain.sql("SELECT expires + 1 FROM book.liability WHERE bonus = 30")
        self.chain.tribctl("store", "set", "0101", "--time-zone", "America/Los_Angeles", *WHY)
        self.set_time(f"{next_day}T00:10+08:00")

        with_a_western_store = self.left_after_a_start(3)
        self.chain.tribctl("store", "set", "0101", "--time-zone", "Asia/Shanghai", *WHY)
        without = self.left_after_a_start(2)

        self.assertEqual((with_a_western_store, without), ([30, 40], [40]))
        self.assertEqual(self.chain.sql("SELECT DISTINCT business_day FROM book.journal_entry WHERE kind = 'expired'"),
                         [[next_day]])
        self.assert_proved()
