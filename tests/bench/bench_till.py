"""tills over HTTP, 32 connections, fsync on, beside a bare SQLite loop of the same statements

First the agent's writing statements are recorded in a separate run (programs/record.c). Then, in each round,
the agent serves all requests on a copy of a journal, and the loop runs the recorded statements on
another copy, under the same pragmas, in transactions of 32 operations. The two take turns in going
first."""

import os
import random

from bench import Result, Store, copy_on_disk, fdatasync_ms, median, run_program, say

CONNECTIONS = 32
BATCH = 32
PAID = 200_000  # onto each card: enough for all its sales


def cards_of(connection, cards):
    """The cards that a connection uses. No other connection uses them."""
    return [f"6001{n:012}" for n in range(connection, cards, CONNECTIONS)]


def open_cards(store, cards):
    """Open cards through HTTP, and top them up."""
    plan = store.plan("cards")
    for connection in range(CONNECTIONS):
        for card in cards_of(connection, cards):
            plan.add(connection, "POST", "/v1/cards", {"card_no": card})
            plan.add(connection, "POST", "/v1/top-ups", {
                "order_no": f"T{card}", "card_no": card, "paid": PAID, "tender": "cash"})
    store.load(plan)


def plan_sales(plan, cards, operations, with_key):
    """Sales from stored value, on one card after the other."""
    own = [cards_of(c, cards) for c in range(CONNECTIONS)]
    for n in range(operations):
        c, i = n % CONNECTIONS, n // CONNECTIONS
        order = f"20270131-{c + 1:02}-{i:06}"
        plan.add(c, "POST", "/v1/sales", {"order_no": order, "card_no": own[c][i % len(own[c])],
                                          "amount": 1000 + n % 9000},
                 key=f"{order}-a1b2c3d4e5f6" if with_key else None)


def plan_mixed(plan, cards, operations):
    """Seven of ten are sales, two refunds of a sale at this till, one a top-up; all with keys."""
    prng = random.Random(1)
    own = [cards_of(c, cards) for c in range(CONNECTIONS)]
    sold = [[] for _ in range(CONNECTIONS)]
    for n in range(operations):
        c, i = n % CONNECTIONS, n // CONNECTIONS
        order = f"20270131-{c + 1:02}-{i:06}"
        card = own[c][i % len(own[c])]
        chance = prng.random()
        if chance < 0.2 and sold[c]:
            of = sold[c].pop(prng.randrange(len(sold[c])))
            path, body = "/v1/refunds", {"order_no": order, "amount": 500,
                                         "of": {"store": "0107", "order_no": of}}
        elif chance < 0.3:
            path, body = "/v1/top-ups", {"order_no": order, "card_no": card, "paid": 50000,
                                         "tender": "wechat", "payment_ref": f"wx{n:026}"}
        else:
            path, body = "/v1/sales", {"order_no": order, "card_no": card,
                                       "amount": 1000 + n % 9000}
            sold[c].append(order)
        plan.add(c, "POST", path, body, key=f"{order}-a1b2c3d4e5f6")


def record(store, base, plan):
    """Record the statements that the agent runs for the plan. Returns the file's path."""
    path = os.path.join(store.dir, "record")
    copy_on_disk(base, store.data)
    with store.running(LD_PRELOAD=store.program("tests/bench/bench-record.so"), BENCH_RECORD=path):
        store.load(plan)
    return path


def agent_round(store, base, plan):
    """Play the plan with the agent. Returns its figures."""
    copy_on_disk(base, store.data)
    with store.running():
        return store.load(plan)


def loop_round(store, base, record_path, operations):
    """Run the recorded statements with the loop. Returns its figures."""
    folder = os.path.join(store.dir, "loop")
    copy_on_disk(base, folder)
    return run_program(store.program("tests/bench/bench-loop"), record_path,
                       os.path.join(folder, "journal.db"), str(operations), str(BATCH))


def compare(store, base, name, plan, rounds, result):
    """Run both sides in rounds, and add a row of medians. Returns the ratio."""
    n = plan.count
    path = record(store, base, plan)
    agent, loop = [], []
    for i in range(rounds):
        say(f"till: {name}, round {i + 1} of {rounds}")
        if i % 2 == 0:
            agent.append(agent_round(store, base, plan))
        loop.append(loop_round(store, base, path, n))
        if i % 2 == 1:
            agent.append(agent_round(store, base, plan))
    ratio = median([b["seconds"] / a["seconds"] for a, b in zip(agent, loop)])
    agent_cpu = median([a["daemon_cpu_seconds"] for a in agent])
    loop_cpu = median([b["cpu_seconds"] for b in loop])
    result.row(name, median([n / a["seconds"] for a in agent]),
               median([n / b["seconds"] for b in loop]), ratio,
               median([a["p50_us"] for a in agent]) / 1e3,
               median([a["p99_us"] for a in agent]) / 1e3,
               median([n / a["commits"] for a in agent]),
               agent_cpu / n * 1e6, loop_cpu / n * 1e6, loop_cpu / agent_cpu,
               median([a["cpu_seconds"] for a in agent]) / n * 1e6, loop[0]["statements"] / n)
    return ratio


def run(programs, directory, quick):
    """Run the benchmark; returns its results."""
    cards, operations, rounds = (1600, 3200, 2) if quick else (8000, 40000, 5)
    base = os.path.join(directory, "base")
    store = Store(programs, os.path.join(directory, "shop"), lanes=CONNECTIONS)
    result = Result("till", f"{CONNECTIONS} connections; {operations:,} operations on {cards:,} "
                    f"cards a round, medians of {rounds} rounds; one fdatasync of a page takes "
                    f"{fdatasync_ms(directory):.3f} ms here",
                    ("operations", "agent/s", "loop/s", "ratio", "p50 ms", "p99 ms", "a commit",
                     "agent CPU us", "loop CPU us", "CPU ratio", "load CPU us", "statements"))
    with store.running():
        open_cards(store, cards)
    copy_on_disk(store.data, base)
    for name, with_key in (("sales", False), ("sales, with keys", True)):
        plan = store.plan("sales")
        plan_sales(plan, cards, operations, with_key)
        ratio = compare(store, base, name, plan, rounds, result)
        result.target(f"{name}, of the loop", ratio, "", 0.25, 0.85, at_least=True)
    plan = store.plan("mixed")
    plan_mixed(plan, cards, operations)
    ratio = compare(store, base, "mixed, with keys", plan, rounds, result)
    result.target("mixed, of the loop", ratio, "", 0.25, 0.85, at_least=True)
    return [result]
