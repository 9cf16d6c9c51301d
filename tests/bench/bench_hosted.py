"""50 hosted stores with 5,000 articles on a booted machine: memory, idle CPU, a scan over a slow line; needs root

Memory is the agents' PSS after each has sold and sent its catalog. CPU time is that of the agents, trib-hosted and
Caddy while no counter is open. Chromium adds the round trip to each request. At the end, all stores sell again after a
reboot, an upgrade and a restore."""

import json
import os
import pathlib
import statistics
import sys
import time
import unittest

from bench import TOP, BenchError, Result, load_harness, say
from bench_counter import SHOWN, barcode, catalog, took_ms

ROUND_TRIP_MS = 60
GROUPS = {"agents": "system-trib*hosted.slice", "Caddy": "caddy.service"}


def publish(case, articles, rules, counters):
    folder = pathlib.Path(f"/proc/{case.hq.pid}/root/srv")
    (folder / "catalog.csv").write_text(catalog(articles), "utf-8")
    (folder / "rules.json").write_text(json.dumps(rules), "ascii")
    case.tribctl("rules publish /srv/rules.json --reason bench", "owner")
    for counter in counters.values():
        while counter.call("/v1/catalog")[1].count('"sku"') < articles:
            time.sleep(1)


def memory_mb(case):
    return int(case.there("for pid in $(systemctl show -P MainPID 'trib-hosted@*.service'); do "
                          "grep ^Pss: /proc/$pid/smaps_rollup; done | awk '{ sum += $2 } END { print sum }'")) / 1000


def idle_percent(case, seconds):
    """{what: its share of a core}. trib-hosted runs once a minute, and has no cgroup in between."""
    def used_s():
        return {what: int(case.there(f"cat /sys/fs/cgroup/system.slice/{group}/cpu.stat").split()[1]) / 1e6
                for what, group in GROUPS.items()}

    before = used_s()
    time.sleep(seconds)
    shares = {what: 100 * (used - before[what]) / seconds for what, used in used_s().items()}
    run_s = sum(map(float, case.there("TIMEFORMAT='%U %S'; time trib-hosted run").split()))
    return shares | {"trib-hosted": 100 * run_s / 60}


def time_scans(case, code, articles, rounds):
    """Each round scans four articles. The promotion is in the agent's price only, so the page has had its quote."""
    page, times = case.browser(), []
    page.cdp("Page.addScriptToEvaluateOnNewDocument", source=SHOWN)
    page.open(case.counter(code).url)
    page.pair(case.ask(f"stores/{code}/staff/1/code", {"reason": "bench"})["code"], "804615")
    page.cdp("Network.enable")
    page.cdp("Network.emulateNetworkConditions", offline=False, latency=ROUND_TRIP_MS, downloadThroughput=-1,
             uploadThroughput=-1)
    for n in range(4 * rounds):
        times.append(took_ms(page, lambda n=n: page.scan(barcode(n * 97 % articles)), ".miss",
                             f"¥{80 - 20 * (n % 4)}.00 more"))
        if n % 4 == 3:
            page.click("Clear")
            page.click("Yes, discard")
            page.wait_for("body:not(:has(.lines li)) .at-cart .nobody")
    page.driver.get("about:blank")
    return times


def seconds_until_all_sell(case, counters, interrupt, balance):
    began = time.monotonic()
    counters = interrupt() or counters
    for code, counter in counters.items():
        counter.card = f"6{code}"
        case.assertEqual(case.sell_again(counter, 100), balance, code)
    case.wait_booked(*counters.values())
    return time.monotonic() - began


def measure(case, articles, rules, quick):
    result = Result("hosted", f"{len(case.codes)} stores with {articles:,} articles", ("what", "figure", "unit"))
    began = time.monotonic()
    counters = case.add(*case.codes)
    result.row("from the list until all have paired", time.monotonic() - began, "s")
    publish(case, articles, rules, counters)
    for code, counter in counters.items():
        case.top_up(counter, f"6{code}", 5000)
        counter.sell(100)
    case.wait_booked(*counters.values())
    result.target("memory of the agents", memory_mb(case), " MB", 400, 400)
    shares = idle_percent(case, 5 if quick else 60)
    for what, percent in shares.items():
        result.row(f"idle CPU, {what}", percent, "% of a core")
    result.target("idle CPU", sum(shares.values()), " %", 5, 5)
    times = time_scans(case, case.codes[0], articles, 2 if quick else 25)
    result.row(f"scan to priced line at {ROUND_TRIP_MS} ms, median", statistics.median(times), "ms")
    p95 = statistics.quantiles(times, n=20, method="inclusive")[-1]
    result.target("scan to priced line, p95", p95, " ms", 250, 250)

    def restore():
        case.there("trib-backup tend")
        case.lose_and_restore()
        return case.pair_all_again()

    for n, (what, interrupt) in enumerate((("a reboot", case.reboot), ("an upgrade", case.upgrade),
                                           ("a backup and a restore", restore))):
        say(f"hosted: {what}")
        result.row(f"all sell after {what}", seconds_until_all_sell(case, counters, interrupt, 4800 - 100 * n), "s")
    return result


def run(programs, _directory, quick):
    """Run the benchmark; returns its results."""
    stores, articles = (2, 500) if quick else (50, 5000)
    load_harness(programs)
    sys.path[:0] = [os.path.join(TOP, "tests/integration", folder) for folder in ("counter", "installed", "ops")]
    from counter_page_case import RULES  # pylint: disable=import-outside-toplevel
    from hosted_chain import HostedCase  # pylint: disable=import-outside-toplevel

    case = type("Hosted", (HostedCase,), {"codes": [f"{301 + n:04}" for n in range(stores)]})()
    try:
        case.setUpClass()
        case.setUp()
        rules = RULES | {"promotions": [one | {"walk_ins": True} for one in RULES["promotions"]]}
        return [measure(case, articles, rules, quick)]
    except (AssertionError, unittest.SkipTest) as error:
        raise BenchError(f"hosted: {error}") from error
    finally:
        case.doCleanups()
        case.doClassCleanups()
