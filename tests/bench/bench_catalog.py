"""a catalog of 20,000 articles: changed prices, the grants meanwhile, and the console's list

Each sale uses a card whose value another store holds, so it waits for a recall and a grant. Sales follow each other
without a pause: first alone, and then while prices are changed. All daemons and Chromium share this machine."""

import concurrent.futures
import contextlib
import statistics
import time

import bench
from bench import BenchError, Result, say

# Milliseconds from an act on the page until a frame shows these words in the list.
TIME_UNTIL = """const [search, words, done] = arguments, start = performance.now()
if (search === null) location.hash = '/articles'
else Object.assign(document.querySelector('.articles input[type=search]'), { value: search })
    .dispatchEvent(new Event('input'))
const look = () => document.querySelector('.articles tbody')?.textContent.includes(words)
    ? requestAnimationFrame(() => done(performance.now() - start)) : requestAnimationFrame(look)
look()"""


def milliseconds(act, *args):
    start = time.monotonic()
    act(*args)
    return 1000 * (time.monotonic() - start)


def make_cards(chain, n):
    cards = [str(600000 + i) for i in range(n)]
    for card in cards:
        chain.till("0102", "POST", "/v1/cards", {"card_no": card})
        chain.till("0102", "POST", "/v1/top-ups", {"order_no": card, "card_no": card, "paid": 5000, "tender": "cash"})
    chain.wait_booked()
    return cards


def time_changes(chain, rules, result, n):
    from rule_changes import price

    def sell():
        order = {"order_no": f"S{len(cards)}", "card_no": cards.pop(), "amount": 5000}
        if chain.till("0101", "POST", "/v1/sales", order)[0] != 201:
            raise BenchError("the store does not sell")

    def change(i):
        rules.change(price(f"A{i}", "9", "10"))
        rules.wait_in_force()

    cards, busy, changes = make_cards(chain, 200 * n), [], []
    alone = [milliseconds(sell) for _ in range(20 * n)]
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        for i in range(n):
            changed = pool.submit(milliseconds, change, i)
            while cards and not changed.done():
                busy.append(milliseconds(sell))
            changes.append(changed.result())
    for what, times in (("a sale with a grant", alone), ("the same while a price changes", busy),
                        ("a price, until the stores have it", changes)):
        result.row(what, len(times), statistics.median(times), max(times))
    result.target("the longest delay of a grant", max(busy) - statistics.median(alone), "ms", 100, 100)


def time_list(chain, result, n_articles, n):
    from console_case import open_browser

    with contextlib.ExitStack() as stack:
        page, opened = open_browser(chain, stack.callback), []
        page.sign_in("author1")
        for _ in range(n):
            page.go("/security")
            opened.append(page.driver.execute_async_script(TIME_UNTIL, None, "商品名称第0号"))
        found = [page.driver.execute_async_script(TIME_UNTIL, f"第{i}号", f"第{i}号")
                 for i in range(n_articles - n, n_articles)]
    for what, times in (("the list", opened), ("a search", found)):
        result.row(what, n, statistics.median(times), max(times))
        result.target(what, max(times), "ms", 1000, 1000)


def run(programs, directory, quick):
    """Run the benchmark; returns its results."""
    harness = bench.load_harness(programs)
    from rule_changes import CAFE, HEADINGS, Rules

    n_articles, n = (200, 2) if quick else (20_000, 10)
    result = Result("catalog", f"{n_articles:,} articles", ("what", "times", "median ms", "longest ms"))
    with harness.Chain(stores=2, online_wait_ms=5000) as chain:
        chain.lift_quotas()
        rules = Rules(chain)
        rules.publish(CAFE, HEADINGS + "".join(f"A{i},商品名称第{i}号,c{i % 40},9,69{i * 7919:011}\n"
                                               for i in range(n_articles)))
        rules.wait_in_force()
        say("catalog: changes")
        time_changes(chain, rules, result, n)
        say("catalog: the list")
        time_list(chain, result, n_articles, n)
    return [result]
