"""finding a member of another region's store by phone number, beside a search among the store's own

Each number is looked for once, so the store has to keep an account that is new to it each time."""

import statistics
import time

from bench import BenchError, Result, load_harness, wait_until


def search_ms(chain, store, body):
    """How long a search takes that finds one account."""
    began = time.monotonic()
    if len(chain.till(store, "POST", "/v1/cards/search", body)[2]["accounts"]) != 1:
        raise BenchError(f"{store} has not found a member")
    return (time.monotonic() - began) * 1e3


def run(programs, _directory, quick):
    """Run the benchmark; returns its results."""
    result = Result("phone", "ms for a search", ("percentile", "own store", "whole chain", "ratio"))
    phones = [f"1380013{n:04}" for n in range(100 if quick else 1000)]
    with load_harness(programs).Chain(stores=2, regions=2) as chain:
        chain.lift_quotas()
        for n, phone in enumerate(phones):
            chain.till("0101", "POST", "/v1/cards", {"card_no": f"c{n}", "member": {"phone": phone}})
        chain.till("0201", "POST", "/v1/cards", {"card_no": "linked", "member": {"name": "linked"}})
        if not wait_until(lambda: chain.sql("SELECT count(*) - 1 FROM trib.member_change") == [[str(len(phones))]],
                          120):
            raise BenchError("the members have not reached HQ")
        own = statistics.quantiles([search_ms(chain, "0101", {"phone_last4": p[-4:]}) for p in phones], n=100)
        far = statistics.quantiles([search_ms(chain, "0201", {"phone": p}) for p in phones], n=100)
    for p in (50, 99):
        result.row(f"p{p}", own[p - 1], far[p - 1], far[p - 1] / own[p - 1])
    return [result]
