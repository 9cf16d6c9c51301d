"""tills over HTTP, 32 connections, fsync on, beside a bare SQLite loop of the same statements

First the agent's writing statements are recorded in a separate run (programs/record.c). Then, in each round,
the agent serves all requests on a copy of a journal, and the loop runs the recorded statements on
another copy, under the same pragmas, in transactions of 32 operations. The two take turns in going
first.

A second table compares two agents whose rules differ only in that their one promotion has a budget. Each sale gets
that discount."""

import contextlib
import json
import os
import random
import sqlite3

from bench import (BenchError, Result, Store, copy_on_disk, fdatasync_ms, load_harness, median, run_program, say,
                   wait_until)

CONNECTIONS = 32
BATCH = 32
PAID = 70_000  # onto each card: enough for all its sales, and with its top-ups within `anonymous_max`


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
            path, body = "/v1/top-ups", {"order_no": order, "card_no": card, "paid": 5000,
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


def make_images(programs, directory):
    """Two copies of a store's data folder: with a promotion, and with the same one under a budget."""
    images, path = [], os.path.join(directory, "rules.json")
    with load_harness(programs).Chain(stores=1) as chain:
        store = chain.store("0101")
        for budget in (None, {"amount": 10**11, "every": "day"}):
            with open(path, "w", encoding="ascii") as f:
                json.dump({"name": "bench", "points": [{"id": "points", "points": 1, "per": 100}],
                           "account_types": [{"name": "default", "top_up_max": PAID, "balance_max": PAID,
                                              "anonymous_max": PAID}],
                           "promotions": [{"id": "off", "type": "fixed", "value": 100, "budget": budget}]}, f)
            version = chain.publish_rules(path)
            if not wait_until(lambda: (chain.health(store) or {}).get("rules_version") == version, 60):
                raise BenchError("the store did not get its rules")
            chain.kill(store)
            images.append(os.path.join(directory, f"image-{version}"))
            copy_on_disk(store["data"], images[-1])
            chain.start(store)
    return images


def prepare_discounts(programs, image, cards, operations):
    """The arguments of agent_round() for sales of one line by the image's rules."""
    store = Store(programs, image + ".store", lanes=CONNECTIONS, image=image)
    with store.running():
        open_cards(store, cards)
    copy_on_disk(store.data, image)
    plan = store.plan("sales")
    own = [cards_of(c, cards) for c in range(CONNECTIONS)]
    for n in range(operations):
        c, i = n % CONNECTIONS, n // CONNECTIONS
        plan.add(c, "POST", "/v1/sales", {"order_no": f"20270131-{c + 1:02}-{i:06}", "card_no": own[c][i % len(own[c])],
                                          "lines": [{"sku": "TEA", "qty": 1000, "amount": 1000 + n % 9000}]})
    return store, image, plan


def compare_budget(programs, directory, cards, operations, rounds):
    """The result of sales with and without a budget."""
    sides = [prepare_discounts(programs, image, cards, operations) for image in make_images(programs, directory)]
    figures = [[], []]
    for i in range(rounds):
        say(f"till: budgets, round {i + 1} of {rounds}")
        for side in (i % 2, 1 - i % 2):
            figures[side].append(agent_round(*sides[side]))
    with contextlib.closing(sqlite3.connect(os.path.join(sides[1][0].data, "journal.db"))) as db:
        if db.execute("SELECT count FROM budget_use WHERE every = 0").fetchall() != [(operations,)]:
            raise BenchError("the budget has not counted each sale")
    result = Result("till", "sales of one line with a discount", ("promotion", "agent/s", "p99 ms", "agent CPU us"))
    for name, runs in zip(("without a budget", "with a budget"), figures):
        result.row(name, median([operations / x["seconds"] for x in runs]), median([x["p99_us"] for x in runs]) / 1e3,
                   median([x["daemon_cpu_seconds"] for x in runs]) / operations * 1e6)
    result.target("a sale with a budget beside one without",
                  median([a["seconds"] / b["seconds"] for a, b in zip(*figures)]), "", 0.9, 0.9, at_least=True)
    return result


def run(programs, directory, quick):
    """Run the benchmark; returns its results."""
    cards, operations, rounds = (1600, 3200, 2) if quick else (8000, 40000, 5)
    base = os.path.join(directory, "base")
    store = Store(programs, os.path.join(directory, "store"), lanes=CONNECTIONS)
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
    return [result, compare_budget(programs, directory, cards, operations, rounds)]
