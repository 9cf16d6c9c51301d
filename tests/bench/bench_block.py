"""from a block at HQ to the refusal in 12 stores, and what the offline store sold meanwhile

Each store holds 100.00 of the card, so none asks HQ by itself. A time runs from the start of the call at HQ to the
store's first quote that says card_blocked; a sale then proves it. The twelfth store is offline and sells what it can,
and its time runs from the return of its line. All daemons share this machine."""

import itertools
import statistics
import time

from bench import BenchError, Result, load_harness

NUMBERS = itertools.count()


def post(chain, host, path, card, **body):
    order = {} if path == "cards" else {"order_no": f"B{next(NUMBERS)}"}
    return chain.till(host["store"], "POST", f"/v1/{path}", {"card_no": card, **order, **body})[2]


def until_refused(chain, hosts, card, began):
    """The ms after which the last of these stores refused the card."""
    for host in hosts:
        while post(chain, host, "quotes", card, amount=1).get("why") != "card_blocked":
            if time.monotonic() - began > 60:
                raise BenchError(f"{host['store']} still takes the card")
    took = (time.monotonic() - began) * 1000
    if any("error" not in post(chain, host, "sales", card, amount=1) for host in hosts):
        raise BenchError("a store has sold on the blocked card")
    return took


def measure(harness, chain, card):
    """Returns the ms of the stores that are online, those of the other one, and the fen that it sold."""
    *online, away = chain.stores()
    post(chain, away, "cards", card)
    chain.wait_booked()
    for host in chain.stores():
        post(chain, host, "top-ups", card, paid=10000, tender="cash")
    chain.wait_booked()
    chain.cut(away, "reset")
    harness.wait_until(lambda: not chain.is_online(away))
    began, sold = time.monotonic(), 0
    harness.http(f"{chain.hq()['url']}/v1/cards/block", "POST", chain.hq()["token"],
                 {"card_no": card, "reason": "lost"})
    took = until_refused(chain, online, card, began)
    while "error" not in post(chain, away, "sales", card, amount=2500):
        sold += 2500
    chain.heal(away)
    return took, until_refused(chain, [away], card, time.monotonic()), sold


def run(programs, _directory, quick):
    """Run the benchmark; returns its results."""
    harness = load_harness(programs)
    rules = {"name": "keep", "account_types": [{"name": "default", "offline_keep_away": 10000}]}
    with harness.Chain(stores=12, regions=3) as chain:
        chain.lift_quotas()
        version = harness.http(f"{chain.hq()['url']}/v1/rules", "POST", chain.hq()["token"],
                               {"rules": rules, "reason": "bench"})[2]["version"]
        harness.wait_until(lambda: all(chain.health(host)["rules_version"] == version for host in chain.stores()))
        online, back, sold = zip(*(measure(harness, chain, f"6001{n:06}") for n in range(1 if quick else 7)))
        chain.wait_booked()
        (named,), = chain.sql("SELECT sum((evidence ->> 'amount')::int8) FROM trib.exception"
                              " WHERE kind = 'blocked_card_used'")
    if named != str(sum(sold)):
        raise BenchError(f"it sold {sum(sold)}, but the exceptions name {named}")
    result = Result("block", "ms until a blocked card is refused", ("stores", "median", "slowest", "fen sold"))
    result.row("all 11 online", statistics.median(online), max(online), None)
    result.row("offline", statistics.median(back), max(back), max(sold))
    return [result]
