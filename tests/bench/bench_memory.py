"""memory of trib-store with 100,000 accounts, and with 100

Each account holds one lot. We measure the agent after its start, after every account was read
through HTTP, and after a sale on each, over 32 connections. All figures are in MB.

`own` is without the libraries' clean pages: other programs share these, and the kernel can drop them
at any time. It is measured when the tills have hung up; `own peak` also has their connections' buffers."""

import base64
import os
import sqlite3

from bench import BenchError, Result, Store, say, wait_until

CONNECTIONS = 32
MB = 1024 * 1024


def fill(store, accounts):
    """Open the accounts, each with a top-up."""
    plan = store.plan("fill")
    for n in range(accounts):
        card = f"6001{n:012}"
        plan.add(n % CONNECTIONS, "POST", "/v1/cards", {"card_no": card})
        plan.add(n % CONNECTIONS, "POST", "/v1/top-ups", {
            "order_no": f"T{n:07}", "card_no": card, "paid": 10000, "tender": "cash"})
    with store.running():
        store.load(plan)


def plan_reads(store):
    """Read each account once, like a till that shows it."""
    plan = store.plan("reads")
    path = os.path.join(store.data, "journal.db")
    db = sqlite3.connect(f"file:{path}?mode=ro", uri=True)
    for n, (account,) in enumerate(db.execute("SELECT account FROM account")):
        name = base64.b32encode(account).decode().rstrip("=").lower()
        plan.add(n % CONNECTIONS, "GET", f"/v1/accounts/{name}")
    db.close()
    return plan


def plan_sales(store, accounts):
    """A sale on each account."""
    plan = store.plan("sales")
    for n in range(accounts):
        plan.add(n % CONNECTIONS, "POST", "/v1/sales", {
            "order_no": f"S{n:07}", "card_no": f"6001{n:012}", "amount": 1000})
    return plan


def status_of(pid):
    """{"VmRSS": bytes, ...}"""
    with open(f"/proc/{pid}/status", encoding="ascii") as f:
        pairs = (line.split() for line in f if line.startswith("Vm"))
        return {name.rstrip(":"): int(value) * 1024 for name, value, *_ in pairs}


def kind_of(name, program):
    """What a mapping is for."""
    if name == "[heap]":
        return "heap"
    if name.startswith("[stack"):
        return "stack"
    if os.path.basename(name) == program:
        return "program"
    if ".so" in os.path.basename(name):
        return "libraries"
    return "other anonymous" if name == "" or name.startswith("[anon") else "other"


def mappings_of(pid):
    """{kind: resident bytes}, the proportional set size under "pss", and the libraries' clean pages
    under "clean"."""
    sums = {}
    kind = None
    with open(f"/proc/{pid}/smaps", encoding="utf-8") as f:
        for line in f:
            words = line.split()
            if words[0].endswith(":"):
                what = {"Rss:": kind, "Pss:": "pss"}.get(words[0])
                if words[0] in ("Shared_Clean:", "Private_Clean:") and kind == "libraries":
                    what = "clean"
                if what is not None:
                    sums[what] = sums.get(what, 0) + int(words[1]) * 1024
            else:
                kind = kind_of(words[5] if len(words) > 5 else "", "trib-store")
    return sums


def play(store, plan):
    """Play the plan, and wait until the agent has closed the tills' connections."""
    def n_open():
        return len(os.listdir(f"/proc/{store.process.pid}/fd"))
    before = n_open()
    store.load(plan)
    if not wait_until(lambda: n_open() <= before + 2, 60):  # its link to a relay comes and goes
        raise BenchError("the agent keeps the tills' connections")


def look(store, accounts, when, result):
    """Add a row. Returns the agent's own memory in MB: now, and at its peak."""
    pid = store.process.pid
    status = status_of(pid)
    parts = mappings_of(pid)
    own = [(status[what] - parts["clean"]) / MB for what in ("VmRSS", "VmHWM")]
    shown = ("heap", "other anonymous", "program", "libraries", "stack", "other")
    result.row(when, accounts, *own, status["VmRSS"] / MB, status["VmHWM"] / MB, parts["pss"] / MB,
               *(parts.get(kind, 0) / MB for kind in shown))
    return own


def run(programs, directory, quick):
    """Run the benchmark; returns its results."""
    sizes = (100, 1_000) if quick else (100, 100_000)
    result = Result("memory", "resident MB of trib-store", (
        "when", "accounts", "own", "own peak", "RSS", "peak RSS", "PSS", "heap", "other anonymous",
        "program", "libraries", "stack", "other"))
    for accounts in sizes:
        store = Store(programs, os.path.join(directory, f"store-{accounts}"), lanes=CONNECTIONS)
        say(f"memory: {accounts:,} accounts")
        fill(store, accounts)
        reads, sales = plan_reads(store), plan_sales(store, accounts)
        with store.running():
            look(store, accounts, "after the start", result)
            play(store, reads)
            look(store, accounts, "every account was read", result)
            play(store, sales)
            own, peak = look(store, accounts, "a sale on each", result)
    result.target(f"own memory with {accounts:,} accounts", own, " MB", 10, 6)
    result.target(f"its peak, with {CONNECTIONS} connections", peak, " MB", 10, 6)
    return [result]
