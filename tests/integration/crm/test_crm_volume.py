"""Shows that the first load and a night are right on books that need many steps, and prints how long they take.

TRIB_CRM_MEMBERS sets the number of members; each has ten entries."""

import os
import pathlib
import re
import subprocess
import time
import unittest

import pytest

import made_up_books
from clock_host import HAS_FAKETIME
from harness import Chain
from programs import pick_psql
from statistics_case import move_to, start_on, wait_followed

MEMBERS = int(os.environ.get("TRIB_CRM_MEMBERS", "5500"))
BOUND_S = 120 + MEMBERS / 500
BY_JOURNAL = """
    SELECT account, count(DISTINCT business_day), max(business_day),
        coalesce(sum(amount) FILTER (WHERE business_day > date '2026-03-02' - 365), 0)
    FROM trib.entry
    WHERE kind = 36
    GROUP BY account"""


@unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
@pytest.mark.extended
class Volume(unittest.TestCase):
    def timed(self, what, act):
        began = time.monotonic()
        act()
        print(f"{what}: {time.monotonic() - began:.1f} s")

    def psql(self, chain, statements):
        return subprocess.check_output([pick_psql(), "-XAtq", "-d", chain.hq()["postgres"], "-c", statements],
                                       text=True)

    def test_each_member_has_the_figures_of_the_journal(self):
        chain = self.enterContext(Chain(stores=1))
        crm = chain.add_crm()
        chain.kill(crm)
        self.psql(chain, "LOCK crm.follower; TRUNCATE crm.cursor;"
                  " UPDATE crm.follower SET state = 'new', is_loading = true;"
                  + made_up_books.statements(MEMBERS, "2026-03-01"))

        start_on(chain, "2026-03-01")
        self.timed("first load", lambda: wait_followed(chain, "2026-03-01", BOUND_S))
        memory = pathlib.Path(f"/proc/{chain.process(crm['name']).pid}/status").read_text("ascii")
        loaded_events = chain.sql("SELECT count(*) FROM crm.event")
        self.timed("a night", lambda: move_to(chain, "2026-03-02", BOUND_S))
        self.timed("a segment", lambda: chain.tribctl("segment", "count", '{"stage": ["new"], "big": false}'))
        print("the fit:", re.search(r"fitted .*ms=(\d+)", pathlib.Path(chain.log(crm["name"])).read_text())[1], "ms")
        print("most resident memory:", re.search(r"VmHWM:\s*(.*)", memory)[1])

        self.assertEqual(loaded_events, [["0"]])
        self.assertEqual(chain.sql("SELECT count(*), count(risk) FROM crm.member"), [[str(MEMBERS)] * 2])
        self.assertEqual(self.psql(chain, BY_JOURNAL + " EXCEPT SELECT account, visits, last_visit, spend"
                                   " FROM crm.member"), "")
