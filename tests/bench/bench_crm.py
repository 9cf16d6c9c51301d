"""how soon a sale reaches a webhook at 100 sales a second, and what trib-crm costs HQ's ingest

The delay counts from the sale's own time in the store, so it includes the way to HQ. A second endpoint never answers.
For ingest, trib-hq books the same journals in turn without trib-crm and beside it."""

import contextlib
import datetime
import json
import os
import statistics
import subprocess

import bench
from bench import BenchError, Result, call, free_port, median, run_quietly, say, wait_until
from bench_lag import write_operations
from hq_alone import HqAlone

RATE = 100
IS_FOLLOWING = "SELECT 1 FROM crm.follower WHERE state = 'following'"


def webhook_delay(programs, seconds):
    harness = bench.load_harness(programs)
    from webhook_receiver import Receiver  # pylint: disable=import-outside-toplevel

    with harness.Chain(stores=4, regions=2) as chain, Receiver() as good, Receiver("stall") as dead:
        chain.lift_quotas()
        chain.add_crm(private_webhooks="yes")
        harness.wait_until(lambda: chain.sql(IS_FOLLOWING))
        for name, receiver in (("good", good), ("dead", dead)):
            chain.tribctl("webhook", "add", name, receiver.url, "--types", "entry.top_up,entry.sale")
        path = os.path.join(chain.dir, "operations.csv")
        write_operations(path, [s["store"] for s in chain.stores()], RATE * seconds)
        chain.replay(path, "--rate", str(RATE))
        harness.wait_until(lambda: len(good.requests) >= RATE * seconds)
    delays = [1000 * (r["at"] - datetime.datetime.fromisoformat(json.loads(r["body"])["timestamp"]).timestamp())
              for r in good.requests]
    percentiles = statistics.quantiles(delays, n=100)
    result = Result("crm", "milliseconds from a sale to its webhook", ("deliveries", "p50", "p99", "longest"))
    result.row(f"{len(delays):,}", percentiles[49], percentiles[98], max(delays))
    result.target("p99", percentiles[98], " ms", 2000, 2000)
    return result


def crm_command(hq):
    """Configure a trib-crm for the running HQ; returns what starts it."""
    config = os.path.join(hq.dir, "crm.conf")
    with open(config, "w", encoding="ascii") as f:
        f.write(f"[crm]\ndata_dir = crm\npostgres = {hq.postgres}\nhttp_listen = 127.0.0.1:{free_port()}\n"
                f"hq = {hq.endpoints()['http'].removeprefix('http://')}\n")
    return [hq.program("crm/trib-crm"), "--config", config]


def enroll(hq):
    hq.start()
    with open(os.path.join(hq.data, "admin.token"), encoding="ascii") as f:
        answer = call(hq.endpoints()["http"] + "/v1/crm/enroll", "POST", f.read().strip(), {"reason": "a benchmark"})[2]
    run_quietly(*crm_command(hq), "enroll", "--code", answer["code"])
    hq.stop()


@contextlib.contextmanager
def crm_beside(hq):
    """Run trib-crm during the `with`."""
    with subprocess.Popen(crm_command(hq), stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as crm:
        try:
            if not wait_until(lambda: hq.sql(IS_FOLLOWING), 60):
                raise BenchError("trib-crm does not follow the books")
            yield
        finally:
            crm.terminate()


def ingest_cost(programs, directory, stores, entries, rounds):
    rates = {"alone": [], "beside trib-crm": []}
    with HqAlone(programs, directory) as hq:
        enroll(hq)
        journals = hq.write_journals(stores, entries, 100)
        hq.sql("CREATE DATABASE fresh TEMPLATE tributary", database="postgres")
        for i in range(rounds):
            say(f"crm: round {i + 1} of {rounds}")
            for side in sorted(rates, reverse=i % 2 == 1):
                hq.sql("DROP DATABASE tributary WITH (FORCE)", "CREATE DATABASE tributary TEMPLATE fresh", "CHECKPOINT",
                       database="postgres")
                got = hq.feed(journals, meanwhile=contextlib.nullcontext if side == "alone" else lambda: crm_beside(hq))
                rates[side].append(got["entries"] / got["seconds"])
    result = Result("crm", f"ingest of {stores * entries:,} entries, {rounds} rounds",
                    ("side", "median entries/s", "least", "most"))
    for side, some in rates.items():
        result.row(side, median(some), min(some), max(some))
    result.target("beside trib-crm / alone", median([b / a for a, b in zip(*rates.values())]), "", 0.9, 0.9,
                  at_least=True)
    return result


def run(programs, directory, quick):
    """Run the benchmark; returns its results."""
    return [webhook_delay(programs, 5 if quick else 60),
            ingest_cost(programs, directory, *((20, 1000, 1) if quick else (100, 2000, 8)))]
