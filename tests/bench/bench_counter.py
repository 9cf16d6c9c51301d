"""the counter's page in Chromium, with 20,000 articles and 5,000 orders today; then a change of one price

The page takes the times itself: from the start of its loading, a key or a click, to the frame that shows the outcome.
Chromium and the whole chain share this machine. Bytes are those of the down messages to the store."""

import concurrent.futures
import os
import pathlib
import statistics
import sys
import unittest

from bench import TOP, BenchError, Result, load_harness, median, say, wait_until
from bench_delivery import bytes_sent

MEMBERS = 100
# `shown(selector, words)` resolves to the time at which the screen has them.
SHOWN = """window.shown = (selector, words = '') => new Promise(done => {
    const observer = new MutationObserver(() => {
        if (!document.querySelector(selector)?.textContent.includes(words)) return
        observer.disconnect()
        requestAnimationFrame(() => setTimeout(() => done(performance.now())))
    })
    observer.observe(document, { subtree: true, childList: true, characterData: true })
})
window.loaded = shown('.tile')
for (const kind of ['keydown', 'click']) addEventListener(kind, () => (window.began = performance.now()), true)"""
TARGETS_MS = {"reload": 2000, "scan to priced line": 150, "Enter to result": 150, "order list": 200}


def barcode(n):
    return f"69{n * 7919:011}"


def catalog(articles, changed=None):
    """Each article costs 20 yuan, but the changed one."""
    return "sku,name,name_en,category,price_yuan,barcodes\n" + "".join(
        f"A{n},商品名称第{n}号,Article {n},c{n % 40},{21 if n == changed else 20},{barcode(n)}\n" for n in range(articles))


def fill_day(case, orders, articles):
    """Make so many orders at a till."""
    cards = [case.member(200_000) for _ in range(MEMBERS)]

    def sell(n):
        case.till("POST sales", {"order_no": f"S{n}", "card_no": cards[n % MEMBERS], "lines": [
            {"sku": f"A{(n + i) % articles}", "qty": 1000, "amount": 1000} for i in range(2)]})

    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        list(pool.map(sell, range(orders - MEMBERS)))
    case.chain.wait_booked()


def took_ms(page, act, *outcome):
    """From the last key or click of `act` to the outcome, which is a selector and its words."""
    page.settle()
    page.js("window.took = shown(...arguments).then(at => at - began)", *outcome)
    act()
    return page.js("return took")


def time_page(case, rounds, articles):
    """{what: its times in ms}. Each round is a member's sale of two articles, and a look at the list."""
    page, times = case.page, {what: [] for what in TARGETS_MS}
    page.cdp("Page.addScriptToEvaluateOnNewDocument", source=SHOWN)
    for n in range(rounds):
        if n % 5 == 0:
            page.driver.refresh()
            times["reload"].append(page.js("return loaded"))
        case.ring_up(case.member(), barcode(n))
        last = barcode(articles - 1 - n)
        # The promotion is in the host's price only, so the page has had its quote by then.
        times["scan to priced line"].append(took_ms(page, lambda: page.scan(last), ".miss", "¥60.00 more"))
        page.press(" ")
        times["Enter to result"].append(took_ms(page, lambda: page.press("Enter"), ".paid"))
        case.next_sale()
        times["order list"].append(took_ms(page, lambda: page.click("Orders"), ".day tbody"))
        page.click("Sell")
        page.wait_for(".tiles")
    return times


def change_price(case, articles):
    """Returns the bytes that the store gets for it."""
    folder, before = pathlib.Path(case.chain.dir), bytes_sent(case.chain)
    (folder / "catalog.csv").write_text(catalog(articles, articles // 2), "utf-8")
    version = case.chain.publish_rules(str(folder / "rules.json"))
    if not wait_until(lambda: case.chain.health(case.host)["rules_version"] == version, 120):
        raise BenchError("the store did not get the new price")
    return bytes_sent(case.chain) - before


def run(programs, _directory, quick):
    """Run the benchmark; returns its results."""
    articles, orders, rounds = (2000, 200, 6) if quick else (20_000, 5000, 100)
    load_harness(programs)
    sys.path.insert(0, os.path.join(TOP, "tests/integration/counter"))
    from counter_page_case import PageCase  # pylint: disable=import-outside-toplevel

    case = type("Counter", (PageCase,), {"catalog": catalog(articles)})()
    try:
        case.setUpClass()
        say(f"counter: {orders:,} orders")
        fill_day(case, orders, articles)
        say(f"counter: {rounds} sales in the page")
        times = time_page(case, rounds, articles)
        sent = change_price(case, articles)
    except (AssertionError, unittest.SkipTest) as error:
        raise BenchError(f"counter: {error}") from error
    finally:
        case.doClassCleanups()

    result = Result("counter", f"ms in the page, with {articles:,} articles and {orders:,} orders today",
                    ("what", "times", "median", "p95", "longest"))
    for what, ms in times.items():
        p95 = statistics.quantiles(ms, n=20, method="inclusive")[-1]
        result.row(what, len(ms), median(ms), p95, max(ms))
        result.target(f"{what}, p95", p95, " ms", *[TARGETS_MS[what]] * 2)
    result.target("one changed price", sent / 1000, " KB", 64, 64)
    return [result]
