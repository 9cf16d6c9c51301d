"""books of 5 million entries: the journal's size, three reports, and the proof's time and memory

All entries are decided, signed and booked, since copies like those of `flat` could not be proven.
Each store has ten days of 1,000 entries. The reports are asked by a login that sees the whole chain,
each time on a new connection."""

import os
import re
import subprocess
import time

from bench import BenchError, Result, median, say
from hq_alone import HqAlone

ENTRIES = 10_000  # of each store
FIRST = 1001


def seconds_of(hq, queries):
    """The median time of the queries, from sending one to having all of its rows."""
    took = []
    for query in queries:
        *rows, (timing,) = hq.sql(r"\timing on", query)
        if not rows:
            raise BenchError(f"no rows: {query}")
        took.append(float(re.search(r"[0-9.]+", timing)[0]) / 1e3)
    return median(took)


def prove(hq):
    """Run the proof. Returns its seconds, and the most megabytes that it had."""
    began = time.perf_counter()
    with subprocess.Popen([hq.program("hq/trib-hq"), "books-check", "--config",
                           os.path.join(hq.dir, "hq.conf")], stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, text=True) as process:
        output = process.stdout.read()
        _, status, used = os.wait4(process.pid, 0)
    if status != 0:
        raise BenchError(f"the books are not proven: {output[:500]}")
    return time.perf_counter() - began, used.ru_maxrss * 1024 / 1e6


def run(programs, directory, quick):
    """Run the benchmark; returns its results."""
    stores, at_once = (6, 3) if quick else (500, 50)
    n = stores * ENTRIES
    result = Result("books", f"{n:,} entries of {stores} stores", ("what", "figure", "unit"))
    with HqAlone(programs, directory) as hq:
        for done in range(0, stores, at_once):
            say(f"books: {done * ENTRIES:,} entries are booked")
            hq.feed(hq.write_journals(at_once, ENTRIES, 100, FIRST + done))
        hq.sql("VACUUM ANALYZE", "CHECKPOINT")
        (size,), = hq.sql("SELECT pg_total_relation_size('trib.journal')")
        result.row("the journal with its indexes", int(size) / n, "bytes an entry")
        accounts = hq.sql("SELECT account FROM trib.account ORDER BY account LIMIT 3")
        for what, queries in (
                ("a store's day", [f"SELECT * FROM book.journal_entry WHERE store = 'B{FIRST + i}'"
                                   " AND business_day = '2020-12-05'" for i in range(3)]),
                ("an account's history", [f"SELECT * FROM book.account_history WHERE account = '{a}'"
                                          for a, in accounts]),
                ("a sum of all entries", ["SELECT sum(amount) FROM book.journal_entry"] * 3),
                ("sums by store and kind", ["SELECT store, kind, sum(amount)"
                                            " FROM book.journal_entry GROUP BY 1, 2"] * 3)):
            result.row(what, seconds_of(hq, queries), "s")
        say("books: the proof")
        seconds, megabytes = prove(hq)
        result.row("books check", seconds, "s")
        result.row("its memory at most", megabytes, "MB")
    return [result]
