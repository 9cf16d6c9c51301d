"""from `store replace` to a new host that sells, refunds an old receipt, and has the whole history

The old host makes its journal through HTTP, as in `restart`, and dies when all is booked. Each time runs from
the start of `tribctl store replace --release`, and includes the new host's enrolment, start and pairing. The
first sale is paid with released value; the refund is of the store's oldest card, named by its order. Then a
till goes on selling until the history is complete. All daemons share this machine."""

import itertools
import os
import time

from bench import BenchError, Plan, Result, load_harness, run_program, say, wait_until
from bench_restart import CHUNK, CONNECTIONS, PER_CARD, plan_card

STORE = "0107"  # as in plan_card()
CARD = f"6001{0:012}"


def fill(chain, programs, directory, entries):
    """Give the store a journal of so many orders, all booked."""
    host, cards = chain.add_store(STORE, 1), entries // PER_CARD
    port = host["url"].rsplit(":", 1)[1]
    for first in range(0, cards, CHUNK // PER_CARD):
        say(f"replace: {first * PER_CARD:,} of {entries:,} entries")
        plan = Plan(os.path.join(directory, "fill"), port, [host["token"]])
        for number in range(first, min(first + CHUNK // PER_CARD, cards)):
            plan_card(plan, number % CONNECTIONS, number)
        plan.close()
        if run_program(os.path.join(programs, "tests/bench/bench-load"), port, plan.path)["other"]:
            raise BenchError("the old host has refused orders")
        chain.wait_booked(600)
    chain.kill(host)


def measure(chain):
    """Returns the three times, and the slowest sale while the history came, in ms."""
    numbers, waits = itertools.count(), []

    def post(path, **body):
        return chain.till(STORE, "POST", f"/v1/{path}", {"order_no": f"N{next(numbers)}", **body})[0] == 201

    def is_complete():
        began = time.monotonic()
        if not post("sales", card_no=CARD, amount=1):
            raise BenchError("the new host has stopped selling")
        waits.append(time.monotonic() - began)
        return chain.health(chain.store(STORE))["history"] == "complete"

    def until(what, condition):
        if not wait_until(condition, 1800, every=0.05):
            raise BenchError(f"there was no {what}")
        return time.monotonic() - start

    start = time.monotonic()
    chain.replace(STORE, "--release")
    return (until("sale", lambda: post("sales", card_no=CARD, amount=1)),
            until("refund", lambda: post("refunds", of={"store": STORE, "order_no": f"S{0:07}-05"})),
            until("whole history", is_complete), max(waits) * 1e3)


def run(programs, directory, quick):
    """Run the benchmark; returns its results."""
    result = Result("replace", "seconds from `store replace`", (
        "entries", "first sale", "first old refund", "whole history", "slowest sale meanwhile ms"))
    for entries in (1_000, 50_000 if quick else 1_000_000):
        with load_harness(programs).Chain(stores=1, regions=1) as chain:
            chain.lift_quotas()
            fill(chain, programs, directory, entries)
            result.row(f"{entries:,}", *measure(chain))
    return [result]
