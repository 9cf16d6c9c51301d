"""the bytes of HQ's logs and the time of the full proof, before and after packing

Two real stores make sales of two lines, one entry in each batch; 30 % of them need the other store's money. Both sides
have the journal packed. Sizes include indexes, and are taken after VACUUM FULL. They count only what the sales have
added, while the proof reads everything."""

import resource

import bench
from bench import BenchError, Result, median, say

LOGS = {"journal": ("journal",), "signed heads": ("signed_head", "packed_head"),
        "down logs": ("down_log", "packed_down_log"), "bookings": ("booking", "packed_booking")}
CARDS = 200
PACK_JOURNAL = "DO $$ BEGIN WHILE trib.pack_journal('infinity') > 0 LOOP END LOOP; END $$"
PACK_LOGS = ("UPDATE trib.packing SET packed_until = NULL;"
             " DO $$ BEGIN WHILE trib.pack_logs('infinity') LOOP END LOOP; END $$")


def sizes(chain, harness, statement):
    """Pack by this statement; returns {log: bytes}."""
    chain.wait_booked()
    harness.wait_until(lambda: not chain.sql(
        "SELECT 1 FROM trib.incarnation_status WHERE down_applied < down_seq"))
    chain.sql(statement)
    for tables in LOGS.values():
        for table in tables:
            chain.sql(f"VACUUM FULL ANALYZE trib.{table}")
    return {log: sum(int(chain.sql(f"SELECT pg_total_relation_size('trib.{table}')")[0][0]) for table in tables)
            for log, tables in LOGS.items()}


def prove(chain):
    """The median seconds of the full proof: by the wall clock, and of its process's CPU."""
    def once():
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        result = bench.run_program(chain.program("trib-hq"), "books-check", "--config", chain.hq()["config"])
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        return result["seconds"], after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime
    return [median(column) for column in zip(*(once() for _ in range(7)))]


def post(lane, path, **body):
    answer = lane.post(f"/v1/{path}", body)
    if answer.status != 201:
        raise BenchError(f"{path}: {answer}")


def sell(lanes, n):
    """A sale waits until the one before is relayed, so that it has a batch of its own. A cross-store sale takes a
    card's last money, so each needs a recall."""
    for i in range(n):
        is_foreign = i % 10 < 3
        card = f"F{i:08}" if is_foreign else f"L{i * 7919 % CARDS:08}"
        amount = 3000 if is_foreign else 100 + i * 31 % 400
        post(lanes[1], "sales", order_no=f"S{i:08}", card_no=card, amount=amount,
             lines=[{"sku": f"69{i * 13 % 500:011}", "qty": 1000, "amount": 60},
                    {"sku": f"69{i * 17 % 500:011}", "qty": 1000, "amount": amount - 60}])
        while (seq := lanes[1].get("/v1/health").body["seq"])["relayed"] < seq["stored"]:
            pass


def run(programs, _, quick):
    """Run the benchmark; returns its results."""
    harness = bench.load_harness(programs)
    import tills  # pylint: disable=import-outside-toplevel

    n = 100 if quick else 10_000
    with harness.Chain(stores=2, regions=1, online_wait_ms=10000, lane_rate=0) as chain:
        chain.lift_quotas()
        lanes = [tills.Lane(store["url"], store["token"]) for store in chain.stores()]
        for lane, cards, paid in ((lanes[1], (f"L{i:08}" for i in range(CARDS)), 50_000),
                                  (lanes[0], (f"F{i:08}" for i in range(n) if i % 10 < 3), 3000)):
            lane.close()
            for card in cards:
                post(lane, "cards", card_no=card)
                post(lane, "top-ups", order_no=f"T{card}", card_no=card, paid=paid, tender="cash")
        start = sizes(chain, harness, PACK_LOGS)
        say("packing: the cards are sold")
        lanes[1].close()
        sell(lanes, n)
        before, proof_before = sizes(chain, harness, PACK_JOURNAL), prove(chain)
        after, proof_after = sizes(chain, harness, PACK_LOGS), prove(chain)

    result = Result("packing", f"{n:,} sales", ("what", "before", "after"))
    for log in LOGS:
        result.row(f"{log}, bytes a sale", (before[log] - start[log]) / n, (after[log] - start[log]) / n)
    total = [(sum(side.values()) - sum(start.values())) / n for side in (before, after)]
    result.row("all logs, bytes a sale", *total)
    result.row("full proof, seconds", proof_before[0], proof_after[0])
    result.row("full proof, CPU seconds without PostgreSQL", proof_before[1], proof_after[1])
    result.target("bytes of the logs", total[1] / total[0], " of before", 0.4, 0.4)
    result.target("time of the full proof", proof_after[0] / proof_before[0], " of before", 0.3, 0.3)
    return [result]
