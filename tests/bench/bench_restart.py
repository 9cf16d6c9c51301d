"""from the start of trib-store to its first sale, with 1,000,000 entries and with 1,000

The journals are made through HTTP: of fifty entries one opens a card, two are top-ups, two are
refunds, and the others are sales. For comparison, a program opens the same file with SQLite and
reads its last row. "cold" means that all file caches were dropped before (only root can do that).
"after kill -9" means that the last sales are still in the write-ahead log."""

import os

from bench import BenchError, Result, Store, median, run_program, say

CONNECTIONS = 256
PER_CARD = 50
CHUNK = 100_000  # entries a plan
WAL_SALES = 500


def plan_card(plan, connection, number):
    """PER_CARD entries of one card."""
    card = f"6001{number:012}"
    plan.add(connection, "POST", "/v1/cards", {"card_no": card, "member": {"name": "Owner"}})
    for i in range(2):
        plan.add(connection, "POST", "/v1/top-ups", {
            "order_no": f"T{number:07}-{i}", "card_no": card, "paid": 250_000, "tender": "cash"})
    for i in range(PER_CARD - 5):
        plan_sale(plan, connection, card, f"S{number:07}-{i:02}")
    for i in range(2):
        plan.add(connection, "POST", "/v1/refunds", {
            "order_no": f"R{number:07}-{i}", "amount": 100,
            "of": {"store": "0107", "order_no": f"S{number:07}-{i:02}"}})


def plan_sale(plan, connection, card, order, amount=1234):
    """One sale."""
    plan.add(connection, "POST", "/v1/sales", {"order_no": order, "card_no": card,
                                               "amount": amount})


def fill(store, entries):
    """Give the store a journal of so many entries."""
    cards = entries // PER_CARD
    with store.running():
        for first in range(0, cards, CHUNK // PER_CARD):
            plan = store.plan("fill")
            for number in range(first, min(first + CHUNK // PER_CARD, cards)):
                plan_card(plan, number % CONNECTIONS, number)
            store.load(plan)
            say(f"restart: {min(first * PER_CARD + CHUNK, entries):,} of {entries:,} entries")
        if entries != store.verified_entries():
            raise BenchError("the journal has another number of entries")


def drop_caches():
    """Drop the system's file caches. False: only root may do that."""
    os.sync()
    try:
        with open("/proc/sys/vm/drop_caches", "w", encoding="ascii") as f:
            f.write("3")
    except OSError:
        return False
    return True


class Starts:
    """Timed starts of one store; each sells once, on a new order."""

    def __init__(self, store):
        self.store = store
        self.sold = 0
        self.request = os.path.join(store.dir, "request")

    def order(self):
        """An order number not used yet."""
        self.sold += 1
        return f"first-{self.sold}"

    def start(self):
        """Start the store. Returns the seconds until it listened, and until the first sale was
        answered."""
        plan = self.store.plan("unused")
        with open(self.request, "wb") as f:
            f.write(plan.render(0, "POST", "/v1/sales", {
                "order_no": self.order(), "card_no": f"6001{0:012}", "amount": 1}))
        got = run_program(self.store.program("tests/bench/bench-start"), str(self.store.port),
                          self.request, *self.store.argv())
        if got["status"] != 201:
            raise BenchError(f"the first sale: status {got['status']}")
        return got["listens_s"], got["answers_s"]

    def read_last_row(self):
        """Run the program that only reads the last row. Returns its seconds."""
        got = run_program(self.store.program("tests/bench/bench-start"), "0", "-",
                          self.store.program("tests/bench/bench-last-row"),
                          os.path.join(self.store.data, "journal.db"), "entry")
        if got["status"] != 0:
            raise BenchError("the last row cannot be read")
        return got["ends_s"]

    def leave_a_log(self):
        """Sell some and kill it, so that the next start finds a write-ahead log."""
        with self.store.running():
            plan = self.store.plan("wal")
            for _ in range(WAL_SALES):
                plan_sale(plan, 0, f"6001{0:012}", self.order(), amount=1)
            self.store.load(plan)
            self.store.process.kill()


def measure(starts, name, times, prepare, result, entries):
    """Add a row of medians. Returns the median seconds until the first sale was answered, or None
    if prepare() is not possible."""
    listens, answers, bare = [], [], []
    for _ in range(times):
        if not prepare():
            result.row(name, entries, None, None, None, None)
            return None
        a, b = starts.start()
        listens.append(a * 1e3)
        answers.append(b * 1e3)
        if prepare():
            bare.append(starts.read_last_row() * 1e3)
    ratio = median(answers) / median(bare)
    result.row(name, entries, median(listens), median(answers), median(bare), ratio)
    return median(answers) / 1e3


def run(programs, directory, quick):
    """Run the benchmark; returns its results."""
    sizes = (1_000, 10_000) if quick else (1_000, 1_000_000)
    times = 3 if quick else 9
    result = Result("restart", f"medians of {times} starts, from exec to the answer of the first "
                    "sale", ("start", "entries", "listens ms", "first sale ms", "bare ms",
                             "ratio"))
    for entries in sizes:
        store = Store(programs, os.path.join(directory, f"store-{entries}"))
        fill(store, entries)
        size = os.path.getsize(os.path.join(store.data, "journal.db")) / 1e6
        say(f"restart: journal.db has {size:,.0f} MB")
        starts = Starts(store)
        starts.start()  # so that the first one timed is warm
        warm = measure(starts, "warm", times, lambda: True, result, entries)
        killed = measure(starts, "after kill -9", times,
                         lambda s=starts: s.leave_a_log() or True, result, entries)
        cold = measure(starts, "cold", times, drop_caches, result, entries)
    for name, seconds in (("warm", warm), ("after kill -9", killed), ("cold", cold)):
        if seconds is not None:
            result.target(f"{entries:,} entries, {name}", seconds, " s", 1, 0.1)
    return [result]
