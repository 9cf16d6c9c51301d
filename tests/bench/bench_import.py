"""Taking over 500,000 cards with members: quietly, and with five kills.

Meanwhile a store sells on cards whose value lies in another region.
"""

import contextlib
import itertools
import os
import pathlib
import random
import re
import time

from bench import BenchError, Result, load_harness, median, say

SALES_APART_S = 0.1
KILLS = 5


def peak_mib(pid):
    """The most memory that a process has had; 0 if it has ended."""
    with contextlib.suppress(OSError, TypeError):
        return int(re.search(r"VmHWM:\s+(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text("ascii"))[1]) / 1024
    return 0


def foreign_sales(chain):
    """Yields the ms of one sale after the other."""
    for n in itertools.count():
        order = {"card_no": f"5{n:07d}", "order_no": f"O{n}"}
        chain.till("0101", "POST", "/v1/cards", {"card_no": order["card_no"]})
        chain.till("0101", "POST", "/v1/top-ups", {**order, "paid": 1000, "tender": "cash"})
        time.sleep(SALES_APART_S)
        began = time.perf_counter()
        status, _, answer = chain.till("0201", "POST", "/v1/sales", {**order, "amount": 1000})
        if status != 201:
            raise BenchError(f"a sale was refused: {answer}")
        yield (time.perf_counter() - began) * 1e3


def quietly(chain, start, waits):
    """Returns the MiB of tribctl."""
    sales, during, mib = foreign_sales(chain), [], 0
    with start() as running:
        while running.poll() is None:
            mib = max(mib, peak_mib(running.pid))
            during.append(next(sales))
        if running.returncode != 0:
            raise BenchError(running.stderr.read()[-500:])
    waits["during the import"] = during
    waits["after it"] = itertools.islice(sales, min(len(during), 200))
    return mib


def with_kills(chain, start, cards):
    """tribctl and HQ are killed by turns."""
    for kill, moment in enumerate(sorted(random.sample(range(cards), KILLS))):
        with start() as running:
            while running.poll() is None and int(chain.sql("SELECT count(*) FROM trib.taken")[0][0]) <= moment:
                time.sleep(cards / 500000)
            say(f"a kill after card {moment}")
            if kill % 2:
                running.kill()
            else:
                chain.kill(chain.hq())
                chain.start(chain.hq())
            running.communicate()
    with start() as running:
        running.communicate()


def run(programs, directory, is_quick):
    """Returns the results."""
    harness = load_harness(programs)
    import old_system  # pylint: disable=import-outside-toplevel

    cards = 3000 if is_quick else 500000
    path = old_system.write_csv(os.path.join(directory, "export.csv"),
                                old_system.members(cards, ["0101", "0102", "0201", "0202"]))
    runs = Result("import", f"{cards:,} cards with members; each balance is the file's, and the books are proved",
                  ("run", "seconds", "tribctl MiB", "trib-hq MiB", "database MiB"))
    sales = Result("import", "a sale with another region's value", ("when", "sales", "p50 ms", "p99 ms", "max ms"))
    for name in ("quiet", f"{KILLS} kills"):
        with harness.Chain(stores=4, regions=2, online_wait_ms=10000) as chain:
            def start(chain=chain):
                return old_system.start(chain, "run", path, *old_system.REASON)

            chain.lift_quotas()
            began, waits = time.monotonic(), {}
            mib = quietly(chain, start, waits) if name == "quiet" else with_kills(chain, start, cards)
            runs.row(name, time.monotonic() - began, mib, peak_mib(chain.process("hq").pid),
                     int(chain.sql("SELECT pg_database_size(current_database()) >> 20")[0][0]))
            say(runs.rows[-1])
            harness.wait_until(lambda chain=chain: not chain.sql("SELECT 1 FROM trib.refill_due LIMIT 1"), 900)
            for when, ms in zip(waits, map(sorted, waits.values())):
                sales.row(when, len(ms), median(ms), ms[len(ms) * 99 // 100], ms[-1])
                say(sales.rows[-1])
            if old_system.balances(chain, "6225") != old_system.balances_in(path) or \
                    chain.sql("SELECT count(DISTINCT account) FROM trib.member_change") != [[str(cards)]] or \
                    chain.tribctl_status("books", "check")[0] != 0:
                raise BenchError("the books differ from the file")
    return [runs, sales]
