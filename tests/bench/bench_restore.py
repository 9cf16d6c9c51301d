"""from the start of an HQ with last night's backup to its first grant

Each store opens ten cards, and the database is dumped. Then each makes 200 sales, every twentieth with another
store's card. The dump is restored, and the time runs from the start of trib-hq until a store has sold with
another one's value. HQ always waits 12 s for nodes that it may have forgotten. All daemons share this
machine."""

import importlib
import itertools
import os
import time
from concurrent.futures import ThreadPoolExecutor

from bench import BenchError, Plan, Result, load_harness, run_program, say, wait_until

CARDS, ROUNDS, SALES, FOREIGN_EVERY = 10, 5, 40, 20
COUNTS = "SELECT sum(booked_seq), sum(down_seq) FROM trib.incarnation WHERE store > 0"


def card(store, n):
    """The number of one of a store's cards."""
    return f"6001{store:06}{n % CARDS:06}"


def openings(store):
    """A store's calls before the night."""
    for n in range(CARDS):
        yield "cards", {"card_no": card(store, n)}
        yield "top-ups", {"order_no": f"T{n}", "card_no": card(store, n), "paid": 50000, "tender": "cash"}


def sales(store, stores, turn):
    """Its calls in one part of the day."""
    for n in range(turn * SALES, (turn + 1) * SALES):
        home = (store + 1 + n % (stores - 1)) % stores if n % FOREIGN_EVERY == 0 else store
        yield "sales", {"order_no": f"S{n}", "card_no": card(home, n), "amount": 100}


def trade(chain, directory, calls_of, *more):
    """Each store makes its calls, and all is booked."""
    def serve(store, host):
        port = host["url"].rsplit(":", 1)[1]
        plan = Plan(os.path.join(directory, host["name"]), port, [host["token"]])
        for path, body in calls_of(store, *more):
            plan.add(0, "POST", f"/v1/{path}", body)
        plan.close()
        if run_program(os.path.join(chain.programs, "tests/bench/bench-load"), port, plan.path)["other"]:
            raise BenchError(f"{host['name']} has refused orders")

    with ThreadPoolExecutor(8) as pool:
        list(pool.map(serve, itertools.count(), chain.stores()))
    chain.wait_booked(600)


def measure(chain, dump):
    """Returns how many entries and messages were lost, and the seconds."""
    numbers, before = itertools.count(), chain.sql(COUNTS)[0]

    def is_granted():
        return chain.state_of_books()[0] == "verified" and chain.till("0101", "POST", "/v1/sales", {
            "order_no": f"N{next(numbers)}", "card_no": card(1, 1), "amount": 100})[0] == 201

    chain.kill(chain.hq())
    chain.load(dump)
    lost = [f"{int(was) - int(now):,}" for was, now in zip(before, chain.sql(COUNTS)[0])]
    start = time.monotonic()
    chain.start(chain.hq())
    if not wait_until(is_granted, 600, every=0.05):
        raise BenchError("there was no grant")
    seconds = time.monotonic() - start
    status = chain.tribctl_status("books", "check")[0]
    if status != 0 or chain.sql("SELECT kind FROM trib.exception") != [["books_restored"]]:
        raise BenchError("the books are not recovered")
    return (*lost, seconds)


def run(programs, directory, quick):
    """Run the benchmark; returns its results."""
    result = Result("restore", "seconds from the start of trib-hq",
                    ("stores", "entries lost", "messages lost", "first grant"))
    stores = 12 if quick else 300
    load_harness(programs)
    with importlib.import_module("restore_case").BackedUpChain(stores, 6, online_wait_ms=10000) as chain:
        chain.lift_quotas()
        trade(chain, directory, openings)
        dump = chain.dump()
        for turn in range(ROUNDS):
            say(f"restore: part {turn + 1} of {ROUNDS} of the day")
            trade(chain, directory, sales, stores, turn)
        result.row(str(stores), *measure(chain, dump))
    return [result]
