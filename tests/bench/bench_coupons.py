"""Giving 500,000 members a coupon each, by key and in pages of 500.

Meanwhile a store sells on cards whose value lies in another region.
"""

import base64
import concurrent.futures
import itertools
import os
import time
import uuid

from bench import BenchError, Result, load_harness, median, say
from bench_import import foreign_sales, peak_mib

PAGE = 500
COUPON = {"id": "ten", "group": "coupon", "type": "fixed", "value": 1000,
          "issue": {"days": 30, "limit": 1000000, "per_member": 1}}
RULES = {"name": "coupons", "account_types": [{"name": "default"}], "promotions": [COUPON]}


def number(chain, query):
    return int(chain.sql(query)[0][0])


def wait_quiet(harness, chain):
    """Waits until HQ has sent all that is due, and the stores have it."""
    harness.wait_until(lambda: not chain.sql("(SELECT 1 FROM trib.refill_due LIMIT 1) UNION ALL"
                                             " (SELECT 1 FROM trib.facts_due LIMIT 1)"), 3600)
    chain.wait_booked()


def down_bytes(chain):
    return number(chain, "SELECT coalesce(sum(length(bytes) + length(signed)), 0) FROM trib.down_log")


def give_all(harness, chain, accounts):
    """Returns the seconds until the last page was answered, and until all facts were sent."""
    began = time.monotonic()
    for at in range(0, len(accounts), PAGE):
        items = [{"account": account, "key": f"spring-{account}"} for account in accounts[at:at + PAGE]]
        status, _, answer = harness.http(f"{chain.hq()['url']}/v1/coupons", "POST", chain.hq()["token"],
                                         {"rule": "ten", "reason": "benchmark", "items": items})
        if status != 200 or any(item["result"] != "issued" for item in answer["items"]):
            raise BenchError(f"a page was refused: {str(answer)[:500]}")
    answered = time.monotonic() - began
    harness.wait_until(lambda: number(chain, "SELECT count(*) FROM (SELECT FROM trib.facts_due LIMIT 9) d") < 9, 3600)
    return answered, time.monotonic() - began


def import_members(harness, chain, directory, members):
    """Returns their accounts."""
    import old_system  # pylint: disable=import-outside-toplevel

    path = old_system.write_csv(os.path.join(directory, "export.csv"),
                                old_system.members(members, ["0101", "0102", "0201", "0202"]))
    with old_system.start(chain, "run", path, *old_system.REASON) as running:
        errors = running.communicate()[1]
        if running.returncode != 0:
            raise BenchError(errors[-500:])
    wait_quiet(harness, chain)
    return [base64.b32encode(uuid.UUID(row[0]).bytes).decode().rstrip("=")
            for row in chain.sql("SELECT account FROM trib.account")]


def run(programs, directory, is_quick):
    """Returns the results."""
    harness = load_harness(programs)
    from tier_rules import publish  # pylint: disable=import-outside-toplevel

    members = 2000 if is_quick else 500000
    giving = Result("coupons", f"{members:,} coupons by key, one for each member; the books are proved",
                    ("seconds", "until stores are told", "down logs MiB", "bytes a coupon", "trib-hq MiB"))
    waits = Result("coupons", "a sale with another region's value", ("when", "sales", "p50 ms", "p99 ms", "max ms"))
    with harness.Chain(stores=4, regions=2, online_wait_ms=10000) as chain:
        chain.lift_quotas()
        publish(chain, RULES)
        accounts = import_members(harness, chain, directory, members)
        sales, during, before = foreign_sales(chain), [], down_bytes(chain)
        without = list(itertools.islice(sales, 5 if is_quick else 200))
        of_a_sale, before = (down_bytes(chain) - before) / len(without), down_bytes(chain)
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            running = pool.submit(give_all, harness, chain, accounts)
            while not running.done():
                during.append(next(sales))
        added = down_bytes(chain) - before - of_a_sale * len(during)
        giving.row(*running.result(), added / 2**20, added / members, peak_mib(chain.process("hq").pid))
        say(giving.rows[-1])
        for when, ms in (("without coupons", sorted(without)), ("while they are issued", sorted(during))):
            waits.row(when, len(ms), median(ms), ms[len(ms) * 99 // 100], ms[-1])
            say(waits.rows[-1])
        wait_quiet(harness, chain)
        if number(chain, "SELECT count(DISTINCT account) FROM trib.coupon") != members or \
                chain.tribctl_status("books", "check")[0] != 0:
            raise BenchError("not each member has a coupon, or the books differ")
    return [giving, waits]
