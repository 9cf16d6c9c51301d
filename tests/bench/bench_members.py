"""the list of a million members, in each order and with each filter

SQL adds the members, so there are no journals. They are of 300 stores, and each has a lot, a sale and two categories.
A fifth has a tier, one in fifty has paid for a second one, and one in a hundred is blocked. Each figure is the quicker
of two requests. The CPU time is PostgreSQL's, and also holds on a busy machine."""

import collections
import json
import os
import time
import urllib.parse
import urllib.request

from bench import BenchError, Result, say
from hq_alone import HqAlone

RULES = {"name": "members", "account_types": [{"name": "default"}], "tiers": [{"name": "silver"}, {"name": "gold"}]}
# The ids ascend, so each index grows at its end. `r` and `s` are random.
FILL = """
    CREATE TEMP VIEW made AS
    SELECT n, lpad(to_hex(n), 32, '0')::uuid AS id, hashint4(n) & 1048575 AS r, hashint4(-n) & 1048575 AS s
    FROM (SELECT generate_series(1, {members})) g(n);

    INSERT INTO trib.account (account, account_type, home_store, card_no_masked, opened_at, tier)
    SELECT id, 'default', 1001 + s % 300, '****1234', timestamptz '2020-01-01' + n * interval '2 min',
        CASE n % 5 WHEN 0 THEN 'gold' ELSE '' END
    FROM made;
    INSERT INTO trib.holding (node, account, lot, unit, principal, bonus, issuer, issued_principal, issued_bonus)
    SELECT 0, id, n, 1, r % 50000, 0, 0, 50000, 0 FROM made;
    INSERT INTO trib.account_category (account, category, quantity)
    SELECT id, unnest(ARRAY['A' || s % 2, 'B' || s % 997]), 1000 FROM made;
    INSERT INTO trib.tier_status (account, tier_no, has_bought, paid_tiers, earned_tier)
    SELECT id, 1, true, CASE n % 50 WHEN 0 THEN ARRAY['silver'] ELSE '{{}}' END, 'gold' FROM made WHERE n % 5 = 0;
    INSERT INTO trib.card_state (card, account, state, no) SELECT id, id, 1, n FROM made WHERE n % 100 = 1;

    -- The first members buy on a day each, and the others get copies of their sums.
    SELECT trib.add_visits(array_agg(
        ('visit', 1001, date '2024-01-01' + n, '', id, id, 1, 100, 0, 0, 0)::trib.report_row
    ))
    FROM made WHERE n <= 365;
    CREATE TEMP TABLE sums AS TABLE trib.account_sum;
    ALTER TABLE sums DROP account;
    INSERT INTO trib.account_sum
    SELECT id, sums.* FROM made JOIN sums ON last_order = date '2024-01-02' + r % 365 WHERE n > 365 ORDER BY n;

    SET enable_seqscan = off;
    SELECT count(trib.save_members(ids)) FROM (SELECT array_agg(id) AS ids FROM made GROUP BY n / 4096) b;"""
CALLS = {"opened": "?sort=opened&", "balance": "?sort=balance&", "last sale": "?sort=last_sale&", "count": "/count?"}


def filters(store):
    return ({}, {"balance": {"min": 100}}, {"balance": {"min": 999999}}, {"last_sale": {"max": "2024-07-01"}},
            {"opened": {"max": "2022-01-01"}}, {"home_store": [store]}, {"tier": [""]}, {"tier": ["silver"]},
            {"status": ["active"]}, {"status": ["blocked"]}, {"category": ["A1"]}, {"category": ["B1"]},
            {"category": ["C1"]})


def call(hq, path, body=None):
    with open(os.path.join(hq.data, "admin.token"), encoding="ascii") as f:
        request = urllib.request.Request(f"{hq.endpoints()['http']}/v1/{path}", body and json.dumps(body).encode(),
                                         {"Authorization": f"Bearer {f.read(64)}", "Content-Type": "application/json"})
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=90) as answer:
        return json.load(answer)


def cpu_seconds(hq):
    return collections.Counter({pid: hq.cpu_seconds(pid) for pid, in hq.sql(
        "SELECT pid FROM pg_stat_activity WHERE application_name LIKE 'trib-hq%'")})


def measure(hq, path):
    """Returns the milliseconds of a request, those of its CPU time, and its number of members."""
    before, began = cpu_seconds(hq), time.monotonic()
    answer = call(hq, path)
    return ((time.monotonic() - began) * 1e3, (cpu_seconds(hq) - before).total() * 1e3,
            answer["count"] if "count" in answer else len(answer["items"]))


def fill(hq, members):
    hq.write_journals(300, 1, 1)
    hq.start()
    call(hq, "rules", {"rules": RULES, "reason": "benchmark"})
    hq.sql("SET jit = off; SET work_mem = '256MB'", FILL.format(members=members), "VACUUM ANALYZE")


def time_lists(hq, members):
    result = Result("members", f"GET /v1/members with {members:,} members, in ms (CPU ms)", ("filter", "found", *CALLS))
    slowest_page = slowest_count = 0
    for conditions in map(json.dumps, filters(hq.sql("SELECT code FROM trib.store WHERE store = 1001")[0][0])):
        row = [min(measure(hq, f"members{path}conditions={urllib.parse.quote(conditions)}") for _ in range(2))
               for path in CALLS.values()]
        *pages, found = (n for _, _, n in row)
        if set(pages) != {min(found, 100)}:
            raise BenchError(f"{found} members meet {conditions}, but the pages have {pages}")
        result.row(conditions, f"{found:,}", *(f"{ms:.0f} ({cpu_ms:.0f})" for ms, cpu_ms, _ in row))
        slowest_page, slowest_count = max(slowest_page, max(row[:-1])[0]), max(slowest_count, row[-1][0])
    result.target("the slowest page", slowest_page, " ms", 1000, 1000)
    result.target("the slowest count", slowest_count, " ms", 1000, 1000)
    return result


def run(programs, directory, is_quick):
    """Returns the results."""
    members = 10_000 if is_quick else 1_000_000
    with HqAlone(programs, directory) as hq:
        fill(hq, members)
        say("the members are added")
        return [time_lists(hq, members)]
