"""a sale that needs another store's money, beside a local one; and again while HQ ingests

In a chain of two regions a store makes one sale after the other, each on another card. First it
holds the cards' money itself; then the money is in HQ's pool (a want, a grant); then it is
in another store (a want, a recall, its return, a grant). We measure the round trip to
HQ by looking up cards, which moves nothing, and compare the opening of a card with it. At last
the sales from the pool are repeated while HQ books a backlog of the other region."""

import os
import sys
import time

import bench
from bench import BenchError, Plan, Result, median, say, wait_until

KEEP = 100_000  # of a top-up the home store keeps so much; the rest goes to HQ
CONNECTIONS = 32
OPENINGS = 200  # far fewer than N6 allows in a burst, so the store asks HQ before each one
PAUSE_S = 0.03
POOL = "SELECT count(*) FROM book.holding WHERE node = 'HQ'"


def p99(values):
    """The 99th percentile, by nearest rank."""
    return sorted(values)[max(0, -(-len(values) * 99 // 100) - 1)]


class Sales:
    """Timed sales at store 0102."""

    def __init__(self, chain, lane_of):
        self.chain = chain
        self.home = lane_of("0101")
        self.store = lane_of("0102")
        self.number = self.in_pool = 0

    def cards(self, n, paid, at=None):
        """Open n cards, and top them up at their home, or at `at`. Returns [(card, account)] when
        all is booked, and the pool has what the home does not keep."""
        if paid > KEEP:
            self.in_pool += n
        cards = []
        for lane in (self.home, self.store):
            lane.close()  # its store may have closed the connection, if that was idle for long
        for _ in range(n):
            self.number += 1
            card = f"F{self.number:06}"
            lane = at or self.home
            owner = {"member": {"name": "Owner"}} if paid > 100000 else {}  # the limit without a member
            account = self.done(lane, "/v1/cards", {"card_no": card, **owner})["account"]
            self.done(lane, "/v1/top-ups", {"order_no": f"T{card}", "card_no": card, "paid": paid,
                                            "tender": "cash"})
            cards.append((card, account))
        self.chain.wait_booked()
        if not wait_until(lambda: int(self.chain.sql(POOL)[0][0]) >= self.in_pool, 60):
            raise BenchError("HQ's pool got nothing")
        return cards

    @staticmethod
    def done(lane, path, body):
        """Make a call that must succeed. Returns the answer's body."""
        answer = lane.post(path, body)
        if answer.status != 201:
            raise BenchError(f"{path}: {answer}")
        return answer.body

    def sell(self, cards, until=lambda: False):
        """Make a sale on each card; stops early when until() is true. Returns the milliseconds of
        each sale."""
        took = []
        self.store.close()
        for card, _ in cards:
            began = time.perf_counter()
            self.done(self.store, "/v1/sales", {"order_no": f"S{card}", "card_no": card,
                                                "amount": 1000})
            took.append((time.perf_counter() - began) * 1e3)
            if len(took) % 50 == 0 and until():
                break
        return took

    def look_up(self, cards):
        """Look up accounts that this store never saw. Returns the milliseconds of each look-up."""
        took = []
        for card, account in cards:
            began = time.perf_counter()
            answer = self.store.get(f"/v1/accounts/{account}")
            took.append((time.perf_counter() - began) * 1e3)
            if answer.status != 200:
                raise BenchError(f"{card}: {answer}")
        return took

    def open(self, cards):
        """Open a new card for each of these. Returns the milliseconds of each opening."""
        took = []
        for card, _ in cards:
            began = time.perf_counter()
            self.done(self.store, "/v1/cards", {"card_no": f"N{card}"})
            took.append((time.perf_counter() - began) * 1e3)
        return took

    def one_by_one(self, cards):
        """Alternate between look_up() and open(), as a real till would: every call finds all booked, and follows the
        same pause, because idle programs answer more slowly. Returns the milliseconds of both kinds."""
        looked_up, opened, store = [], [], self.chain.store("0102")

        def is_booked():
            seq = self.chain.health(store)["seq"]
            return seq["stored"] == seq["booked"]

        for card in cards:
            for call, took in ((self.look_up, looked_up), (self.open, opened)):
                if not wait_until(is_booked, 60):
                    raise BenchError("an opening was not booked")
                time.sleep(PAUSE_S)
                took += call([card])
        return looked_up, opened


def write_backlog(chain, programs, n):
    """Let n entries wait in the second region's relay, and then connect it to HQ
    again."""
    store, relay = chain.store("0201"), chain.relay(2)
    chain.cut(relay)
    path = os.path.join(chain.dir, "plan")
    plan = Plan(path, int(store["url"].rsplit(":", 1)[1]), [store["token"]])
    for connection in range(CONNECTIONS):
        card = f"B{connection}"
        plan.add(connection, "POST", "/v1/cards", {"card_no": card})
        plan.add(connection, "POST", "/v1/top-ups", {"order_no": card, "card_no": card,
                                                     "paid": KEEP, "tender": "cash"})
        for i in range(n // CONNECTIONS):
            plan.add(connection, "POST", "/v1/sales", {"order_no": f"{card}-{i}", "card_no": card,
                                                       "amount": 1})
    plan.close()
    got = bench.run_program(os.path.join(programs, "tests/bench/bench-load"), str(plan.port), path)
    if got["other"] != 0:
        raise BenchError(f"{got['other']} of {got['requests']} answers are no successes")
    chain.heal(relay)


def run(programs, _, quick):
    """Run the benchmark; returns its results."""
    os.environ["TRIB_BUILD"] = programs
    sys.path.insert(0, os.path.join(bench.TOP, "tests/integration/lib"))
    import harness  # pylint: disable=import-outside-toplevel
    import tills  # pylint: disable=import-outside-toplevel

    n = 50 if quick else 1000
    result = Result("foreign", "one till after the other; milliseconds",
                    ("sales", "number", "p50", "p99"))
    with harness.Chain(stores=4, regions=2) as chain:
        chain.lift_quotas()
        sales = Sales(chain, lambda code: tills.Lane(chain.store(code)["url"],
                                                     chain.store(code)["token"]))
        local = sales.sell(sales.cards(n, 10_000, at=sales.store))
        foreign = sales.cards(n, 10_000)
        there = sales.look_up(foreign)
        in_a_row = sales.open(foreign[:OPENINGS])
        looked_up, opened = sales.one_by_one(sales.cards(min(n, OPENINGS), 10_000))
        pool = sales.sell(sales.cards(n, KEEP + 10_000))
        store = sales.sell(sales.cards(n, 10_000))
        more = sales.cards(2 * n, KEEP + 10_000)
        say("foreign: a backlog for HQ")
        write_backlog(chain, programs, 2000 if quick else 60_000)
        busy = sales.sell(more, until=chain.is_booked)
    for name, took in (("local", local), ("there and back: a look-up", there),
                       ("openings back to back", in_a_row),
                       ("a look-up after a pause", looked_up), ("an opening after a pause", opened),
                       ("out of the pool", pool), ("out of another store", store),
                       ("out of the pool, while HQ ingests", busy)):
        result.row(name, len(took), median(took), p99(took))
    extra = max(0, median(there))
    result.target("out of the pool, less its round trip, beside local",
                  (median(pool) - extra) / median(local), " times", 3, 3)
    result.target("out of another store, less two round trips, beside local",
                  (median(store) - 2 * extra) / median(local), " times", 3, 3)
    result.target("an opening beside a look-up, each after a pause", median(opened) / median(looked_up), " times", 2, 2)
    # Here each question also waits while the relay commits the previous opening. Look-ups write nothing.
    result.target("the same, each kind back to back", median(in_a_row) / median(there), " times", 2, 2)
    result.target("p99 while HQ ingests beside idle", p99(busy) / p99(pool), " times", 3, 3)
    return [result]
