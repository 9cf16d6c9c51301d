"""bad lines: how long waiting entries take, and how long a till then waits for other stores' money

A store was offline, and comes back over a line that is slow, far or lossy; or the line between its
region and HQ is so. Until HQ has booked all that waited, a till makes one sale
after the other for money that another store holds. A sale that the store refuses is tried again."""

import os
import sys

import bench
from bench import Result, say

LINES = (("perfect", 20_000, None), ("64 kbit/s", 1500, (64, 15, 0)),
         ("1 Mbit/s", 12_000, (1000, 15, 0)),
         ("1 Mbit/s, 300 ms, 2 % loss", 12_000, (1000, 150, 2)))
PATIENCE_S = 180


def run(programs, _, quick):
    """Run the benchmark; returns its results."""
    os.environ["TRIB_BUILD"] = programs
    sys.path.insert(0, os.path.join(bench.TOP, "tests/integration/lib"))
    import harness  # pylint: disable=import-outside-toplevel
    import slow_line  # pylint: disable=import-outside-toplevel

    result = Result("lines", "seconds; - is never, or not within 3 minutes",
                    ("line", "of the", "waiting", "all booked", "sales", "longest wait"))
    with harness.Chain(stores=4, regions=2) as chain:
        chain.lift_quotas()
        for name, waiting, line in LINES:
            for where in ("store", "region"):
                say(f"lines: {name}, {where}")
                slow = slow_line.SlowLine(chain, where, line and slow_line.Line(*line))
                slow.fill(waiting // 20 if quick else waiting)
                got = slow.drain(PATIENCE_S)
                result.row(name, where, waiting, got.booked_s, got.n_sales, got.longest_s)
                if got.booked_s is None:
                    chain.wait_booked()
    return [result]
