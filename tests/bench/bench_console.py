"""the console's calls at 300 stores and 10 million entries, and ingest with and without 50 open pages

Each store has 1,000 entries in a day, up to now, and has closed no day. The figures of Today are compared with sums
over the journal. An open page asks once in a minute; users who click without a pause are the worst case."""

import contextlib
import os
import threading
import time

from bench import BenchError, Result, median, say, wait_until
from hq_alone import HqAlone
from web import call

PAGES = 50
FIRST = 1001
CALLS = ("today", "stores?with=today&limit=1000", "liability")
SUMS_SQL = """SELECT coalesce(sum(amount) FILTER (WHERE business_day = '{day}'), 0),
    count(*) FILTER (WHERE business_day = '{day}'),
    coalesce(sum(amount) FILTER (WHERE business_day = date '{day}' - 7
        AND at < date_bin('5 minutes', timestamptz '{now}' - interval '7 days', '2000-01-01Z')), 0)
    FROM trib.entry WHERE kind = {kind} AND business_day IN ('{day}', date '{day}' - 7)"""


class Pages:
    """What the pages of somebody in finance ask."""

    def __init__(self, hq):
        self.hq, self.stores = hq, 0
        hq.start()
        with open(os.path.join(hq.data, "admin.token"), encoding="ascii") as f:
            self.token = f.read().strip()
        wait_until(lambda: self.ask("stores")[0] == 200, 60)
        self.token = self.ask("users", {"name": "lin", "role": "finance"})[1]["token"]
        hq.stop()

    def ask(self, path, body=None):
        status, _, answer = call(f"{self.hq.endpoints()['http']}/v1/{path}", "POST" if body else "GET",
                                 self.token, body, timeout=300)
        return status, answer

    def seconds(self, path):
        began = time.perf_counter()
        status, answer = self.ask(path)
        if status != 200:
            raise BenchError(f"{path}: {answer}")
        return time.perf_counter() - began

    def book(self, stores, entries, meanwhile=contextlib.nullcontext):
        """Book new stores. Returns the entries a second."""
        journals = self.hq.write_journals(stores, entries, 100, FIRST + self.stores, last_ms=int(time.time() * 1000))
        self.stores += stores
        self.hq.sql("CHECKPOINT")
        got = self.hq.feed(journals, meanwhile=meanwhile)
        return got["entries"] / got["seconds"]

    def check_today(self):
        today = self.ask("today")[1]
        for name, kind in (("top_ups", 35), ("sales", 36), ("refunds", 37)):
            sums = self.hq.sql(SUMS_SQL.format(day=today["business_day"], now=today["as_of"], kind=kind))[0]
            if [today[name][field] for field in ("amount", "count", "last_week")] != list(map(int, sums)):
                raise BenchError(f"Today has {today[name]} for {name}, but the journal has {sums}")

    def await_sums(self):
        if not wait_until(lambda: not self.hq.sql("SELECT 1 FROM trib.unsummed(1) LIMIT 1"), 1800, every=0.5):
            raise BenchError("HQ does not sum the new entries")

    @contextlib.contextmanager
    def open(self, pause, took):
        """Meanwhile each page asks for Today after each `pause` seconds. The answers' seconds are added to `took`."""
        ending = threading.Event()

        def page(first_pause):
            wait = first_pause
            while not ending.wait(wait):
                with contextlib.suppress(BenchError):  # too many wait
                    took.append(self.seconds("today"))
                wait = pause
        threads = [threading.Thread(target=page, args=(pause * i / PAGES,)) for i in range(PAGES)]
        for thread in threads:
            thread.start()
        try:
            yield
        finally:
            ending.set()
            for thread in threads:
                thread.join()


def time_calls(pages, title):
    result = Result("console", title, ("call", "median ms of 5", "slowest"))
    pages.hq.sql("VACUUM ANALYZE")
    pages.hq.start()
    wait_until(lambda: pages.ask("session")[0] == 200, 60)
    pages.await_sums()
    pages.hq.sql("ANALYZE trib.slot_total, trib.slot_cursor")  # as autovacuum does within a minute
    pages.check_today()
    took = {path: [pages.seconds(path) * 1e3 for _ in range(5)] for path in CALLS}
    for path, times in took.items():
        result.row(f"GET /v1/{path}", median(times), max(times))
    result.target("Today", median(took["today"]), " ms", 500, 500)
    pages.hq.stop()
    return result


def time_ingest(pages, stores, entries):
    result = Result("console", f"ingest of {stores * entries:,} more entries for each line",
                    ("open pages", "entries/s", "beside none", "answers", "their median ms"))
    rates = []
    for name, pause in (("none", None), (f"{PAGES}, each asks once in a minute", 60),
                        (f"{PAGES} ask without a pause", 0.001)):
        took = []
        rates.append(
            pages.book(stores, entries, (lambda: pages.open(pause, took)) if pause else contextlib.nullcontext))
        result.row(name, rates[-1], rates[-1] / rates[0], len(took), median(took) * 1e3 if took else None)
        pages.hq.start()
        wait_until(lambda: pages.ask("session")[0] == 200, 60)
        if pause is None:
            pages.check_today()  # while some entries are not summed yet
        pages.await_sums()
        pages.hq.stop()
    return result


def run(programs, directory, quick):
    """Run the benchmark; returns its results."""
    parts, stores, entries, more = (1, 2, 9000, (1, 8000)) if quick else (15, 20, 33_334, (20, 33_334))
    with HqAlone(programs, directory) as hq:
        pages = Pages(hq)
        for _ in range(parts):
            pages.book(stores, entries)
            say(f"console: {pages.stores * entries:,} entries are booked")
        return [time_calls(pages, f"{pages.stores} stores with {pages.stores * entries:,} entries"),
                time_ingest(pages, *more)]
