"""how long it takes from an entry at the store until it is booked, at 2,000 entries a second

trib-replay works at the tills of four stores in two regions at that rate. The time is measured from
the entry's own time, which its store takes before it writes the entry to disk, to the time of
HQ's commit (PostgreSQL's track_commit_timestamp). All of it runs on the same machine."""

import os
import sys

import bench
from bench import Result

RATE = 2000
CARDS = 400
LAG = """SELECT count(*), count(*) / extract(epoch FROM max(at) - min(at)),
    percentile_disc(ARRAY[0.5, 0.9, 0.99, 1]) WITHIN GROUP (ORDER BY lag) FROM (
        SELECT at, (extract(epoch FROM pg_xact_commit_timestamp(xmin) - at) * 1000)::int AS lag
        FROM (SELECT xmin, store, unnest(kind) AS kind, unnest(at) AS at FROM trib.journal) j
        WHERE store > 0 AND kind IN (35, 36)
            AND at >= (SELECT max(at) FROM trib.entry WHERE kind = 36) - interval '{seconds} s') l"""


def write_operations(path, stores, n):
    """Write n operations: a top-up on each card, then sales on one card after the other."""
    with open(path, "w", encoding="ascii") as f:
        f.write("order_no,store,card_no,at,kind,amount,of_order\n")
        for i in range(n):
            card = i % CARDS
            kind, amount = ("topup", 500_000) if i < CARDS else ("spend", 100 + i % 900)
            f.write(f"L{i},{stores[card % len(stores)]},L{card:04},2026-12-01,{kind},{amount},\n")


def run(programs, _, quick):
    """Run the benchmark; returns its results."""
    os.environ["TRIB_BUILD"] = programs
    sys.path.insert(0, os.path.join(bench.TOP, "tests/integration/lib"))
    import harness  # pylint: disable=import-outside-toplevel

    seconds = 2 if quick else 20
    result = Result("lag", "milliseconds from stored to booked",
                    ("entries", "a second", "p50", "p90", "p99", "longest"))
    with harness.Chain(stores=4, regions=2) as chain:
        chain.lift_quotas()
        chain.sql("ALTER SYSTEM SET track_commit_timestamp = on")
        bench.run_quietly(os.path.join(bench.TOP, "deploy/postgres.sh"), "restart", chain.dir)
        path = os.path.join(chain.dir, "operations.csv")
        write_operations(path, [s["store"] for s in chain.stores()], RATE * (seconds + 2))
        chain.replay(path, "--rate", str(RATE))
        chain.wait_booked()
        count, rate, lags = chain.sql(LAG.format(seconds=seconds))[0]
    lags = [int(x) for x in lags.strip("{}").split(",")]
    result.row(f"{int(count):,}", float(rate), *lags)
    result.target("p99", lags[2], " ms", 250, 50)
    return [result]
