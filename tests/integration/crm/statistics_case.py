"""What the tests of trib-crm's follower share: its clock, waiting for it, and its figures by an independent query."""

import glob
import os
from unittest import mock

from clock_host import FAKETIME
from harness import wait_until

FIGURES = ("account, home_store, tier, opened_on, balance, points, has_package, visits, first_visit, last_visit,"
           " last_store, spend, spend_until, risk, stage, is_big, is_dormant, tags")
# From the reports' sums, which trib-hq folds in C, and from the balances of `book`.
BY_REPORTS = """
    WITH remaining AS (SELECT account, coalesce(merged_into, account) AS root FROM trib.account)
    SELECT a.account, count(DISTINCT d.business_day) FILTER (WHERE d.orders > 0),
        min(d.business_day) FILTER (WHERE d.orders > 0), max(d.business_day) FILTER (WHERE d.orders > 0),
        coalesce(sum(d.net), 0), b.balance, b.points
    FROM trib.account a
    LEFT JOIN book.member_day d USING (account)
    JOIN (
        SELECT root, sum(principal + bonus + in_transit) AS balance, sum(points) AS points
        FROM book.account_balance JOIN remaining USING (account)
        GROUP BY root
    ) b ON b.root = a.account
    GROUP BY a.account, b.balance, b.points
    ORDER BY 1"""


def wait_followed(chain, day=None, bound=120):
    """Wait until the follower has taken all that is booked, and has staged the members for this day."""
    wait_until(lambda: chain.sql(
        "SELECT 1 FROM crm.follower WHERE state = 'following' AND crm.backlog() = 0"
        + (f" AND day = '{day}'" if day else "") +
        " AND NOT EXISTS (SELECT * FROM book.journal_heads() WHERE seq > 0"
        "   EXCEPT SELECT node, incarnation, seq FROM crm.cursor WHERE reader = 'events')"),
        bound, "trib-crm has followed the books, which")


def start_on(chain, day):
    """Start trib-crm, which must not run, with its clock at noon of this day."""
    clock = {"LD_PRELOAD": FAKETIME[0], "FAKETIME": f"@{day} 04:00:00", "TZ": "UTC", "NO_FAKE_STAT": "1",
             "FAKETIME_DONT_FAKE_MONOTONIC": "1", "DONT_FAKE_MONOTONIC": "1"}
    with mock.patch.dict(os.environ, clock):
        chain.start(chain.crm())
    for path in glob.glob(f"/dev/shm/*faketime_*_{chain.process('crm').pid}"):  # a killed process would leave them
        os.unlink(path)


def move_to(chain, day, bound=120):
    """Restart trib-crm on this day, and wait until it has staged the members."""
    chain.kill(chain.crm())
    start_on(chain, day)
    wait_followed(chain, day, bound)


def add_crm_at_noon(chain):
    """Set trib-crm up so that no night begins during a test. Returns its day."""
    chain.add_crm()
    wait_followed(chain)
    (today,), = chain.sql("SELECT trib.chain_today()")
    move_to(chain, today)
    return today


def figures(chain):
    return chain.sql(f"SELECT {FIGURES} FROM crm.member ORDER BY account")
