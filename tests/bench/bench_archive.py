"""37 months of books, before and after 24 of them are archived: views, proof, bytes and ingest

A real trib-hq books the trade of two stores, while its clock is moved. A store makes 300 sales a day, 30 % of them with
the other's cards. Each day is packed, and each month is closed. To save time, the stores trade on only some days of
each month: TRIB_BENCH_SIZE=DAYS, 1 to 28, by default 7. TRIB_BENCH_ARCHIVE=citus puts the archive on Citus.

It fails if a view of `book` has other rows afterwards, or if a proof finds a difference. Sizes include indexes, and are
taken after VACUUM FULL. For the cost of ingest, a copy of the books stays without an archive and gets a trib-hq of its
own. Both then book the same sales, in turns."""

import contextlib
import copy
import datetime
import os
import subprocess
import sys
import time

import bench
from bench import BenchError, Result, median, say, wait_until
from bench_month import Finance
from bench_packing import PACK_LOGS
from bench_scale import ask
from programs import pick_psql

sys.path.insert(0, os.path.join(bench.TOP, "tests/integration/lib"))

MONTHS = [datetime.date(2022 + n // 12, n % 12 + 1, 1) for n in range(38)]  # the last one is the present
LIVE_MONTHS = 13
STORES = 2
LOGS = {"journal": ("journal",), "signed heads": ("signed_head", "packed_head"),
        "down logs": ("down_log", "packed_down_log"), "bookings": ("booking", "packed_booking"),
        "the archive's bookkeeping": ("archived_account", "archive_copy")}
WORK_LEFT = """SELECT 1 FROM trib.incarnation_status WHERE down_applied < down_seq
    UNION ALL SELECT 1 FROM trib.report_backlog UNION ALL SELECT 1 FROM trib.tier_review_due
    UNION ALL SELECT 1 FROM trib.facts_due
    UNION ALL SELECT 1 FROM trib.tier_review WHERE booking < (SELECT max(no) FROM trib.booking)"""
VIEWS = "SELECT relname FROM pg_class WHERE relnamespace = 'book'::regnamespace AND relkind IN ('v', 'm') ORDER BY 1"
DIGEST = "SELECT count(*), md5(string_agg(row, '' ORDER BY row)) FROM (SELECT md5(v::text) AS row FROM book.{} v) v"


def settle(*trades, every=0.02):
    """Wait until HQ's workers have read all entries, and the stores have all their messages."""
    def is_settled():
        for trade in trades:
            trade.relay.drain()
        return not any(trade.relay.hq.sql(WORK_LEFT) for trade in trades)
    if not wait_until(is_settled, 300, every):
        raise BenchError("HQ does not come to rest")


def book_months(hq, months, days, n_sales):
    """Book so many sales of each store on these days of each month but the last, and close these months. Returns the
    Trade; trib-hq is stopped."""
    # They need Python's ZeroMQ and protobuf, and --list must do without.
    from years_chain import TradingRelay  # pylint: disable=import-outside-toplevel
    from years_trade import RULES, Trade  # pylint: disable=import-outside-toplevel
    trade = Trade(TradingRelay(hq, STORES, months[0]))
    hq.start()
    trade.relay.connect()
    ask(hq, "POST", "/v1/rules", {"rules": RULES, "reason": "bench"})
    trade.relay.pump(lambda: all(host.has_rules for host in trade.hosts))
    users = {"lin": Finance(hq), "zhao": Finance(hq)}  # a month with unsealed days needs dual approval
    for month, following in zip(months, months[1:]):
        for day in days:
            trade.play_day(month.replace(day=day), n_sales)
            hq.sql(PACK_LOGS)
        hq.set_time(following, 8)
        for name, user in users.items() if month.month == 1 or month == months[0] else ():
            verb = "add" if month == months[0] else "token"
            user.env["TRIB_TOKEN"] = Finance(hq).run("user", verb, name, "--days", 366)["token"]
        proposal = users["lin"].run("period", "close", f"{month:%Y-%m}", "--reason", "bench")
        users["zhao"].run("proposal", "approve", proposal["id"])
        if month.month == 12:
            say(f"archive: {month.year} is closed")
    settle(trade, every=0.5)
    trade.relay.close()
    hq.stop()
    hq.sql(PACK_LOGS)
    return trade


def sizes(hq):
    """Returns {log: bytes}."""
    hq.sql("VACUUM ANALYZE", *(f"VACUUM FULL trib.{table}" for tables in LOGS.values() for table in tables))
    sums = (" + ".join(f"pg_total_relation_size('trib.{table}')" for table in tables) for tables in LOGS.values())
    return dict(zip(LOGS, map(int, hq.sql(f"SELECT {', '.join(sums)}")[0])))


@contextlib.contextmanager
def frozen_session(hq):
    """Yields a function that returns the one row of a query, and its seconds. All queries are of one transaction, so
    now() is the same for them, while each sees what others have committed (READ COMMITTED). Rolling back to the
    savepoint releases a query's locks."""
    with subprocess.Popen([pick_psql(), "-XAtq", "-v", "ON_ERROR_STOP=1", "-d", hq.postgres], stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE, text=True) as psql:
        def query(statement):
            began = time.perf_counter()
            print(f"{statement} \\; ROLLBACK TO start;", file=psql.stdin, flush=True)
            if not (row := psql.stdout.readline()):
                raise BenchError(f"this query has failed: {statement}")
            return row.strip().split("|"), time.perf_counter() - began
        print("BEGIN; SAVEPOINT start;", file=psql.stdin)
        yield query


def survey(hq, query, account):
    """Returns the logs' sizes, {view: its count and digest}, and {what was timed: seconds}."""
    logs = sizes(hq)
    read = {view: query(DIGEST.format(view)) for view, in hq.sql(VIEWS)}
    proof = bench.run_program(hq.program("hq/trib-hq"), "books-check", "--config", os.path.join(hq.dir, "hq.conf"))
    if proof["differences"] or proof["entries_read"] != int(read["journal_entry"][0][0]):
        raise BenchError(f"the books are not proven: {proof}")
    history = f"SELECT count(*) FROM book.account_history WHERE account = '{account}'"
    seconds = {"full proof": proof["seconds"], "one account's history": median(query(history)[1] for _ in range(9))}
    for view in ("journal_entry", "account_history"):
        seconds[f"all of book.{view}"] = read[view][1]
    seconds["all other views"] = sum(s for view, (_, s) in read.items() if f"all of book.{view}" not in seconds)
    return logs, {view: row for view, (row, _) in read.items()}, seconds


def archive_months(hq, archive, months):
    """Archive the books, which must move just these months. Returns the seconds that it took."""
    began = time.perf_counter()
    archive.set_up()
    archive.tribctl("run")
    archive.confirm_backup()
    archive.tribctl("run")
    seconds = time.perf_counter() - began
    archived = hq.sql("""SELECT trib.month_of(business_day) FROM trib.journal WHERE store > 0
        GROUP BY 1 HAVING bool_and(archive_hash IS NOT NULL) ORDER BY 1""")
    if archived != [[str(month)] for month in months]:
        raise BenchError(f"these months are archived: {archived}")
    return seconds


def cpu_seconds(hq):
    """The CPU time so far of trib-hq and of the server's processes that work for it, by their pids."""
    pids = hq.sql("""SELECT pid FROM pg_stat_activity
        WHERE datname = current_database() AND backend_type = 'client backend' AND application_name <> 'psql'""")
    return {pid: hq.cpu_seconds(pid) for pid in (hq.process.pid, *(pid for pid, in pids))}


def ingest_us(trades, n):
    """Each store of each trade makes n sales, one at a time, after a tenth as many that warm the caches. Returns the
    CPU microseconds of a sale for each trade."""
    def play(n):
        for i in range(n):
            for trade in trades[::-1] if i % 2 else trades:
                trade.play(1)
        settle(*trades)
        return [cpu_seconds(trade.relay.hq) for trade in trades]

    for trade in trades:
        trade.day = MONTHS[-1]
        trade.relay.hq.start()
    for trade in trades:
        trade.relay.connect()
    # HQ answers no want until it has verified a copied database against the relay.
    if not wait_until(lambda: all(ask(t.relay.hq, "GET", "/v1/health")["books"] == "verified" for t in trades), 60):
        raise BenchError("HQ does not verify its books")
    before, after = play(n // 10), play(n)
    return [sum(new[pid] - old.get(pid, 0) for pid in new) / (STORES * n) * 1e6 for old, new in zip(before, after)]


def compare(hq, trade, archive, months, n_sales):
    """Archive the books; returns the result."""
    old = months[:-1 - LIVE_MONTHS]
    plain = hq.copy("plain")
    sizes(plain)
    account = trade.cards[trade.hosts[0].node][trade.n_cards_in_use - 1].hex()  # one that was long in use
    with frozen_session(hq) as query:
        logs_before, views_before, seconds_before = survey(hq, query, account)
        archiving = archive_months(hq, archive, old)
        say(f"archive: {len(old)} months are archived")
        logs, views, seconds = survey(hq, query, account)
    if views != views_before:
        raise BenchError(f"these views have changed: {[v for v in views if views[v] != views_before.get(v)]}")
    (n_archived,), = hq.sql(f"SELECT n_entries FROM trib.archived_account WHERE account = '{account}'")
    try:
        cost_before, cost = ingest_us([copy.deepcopy(trade, {id(hq): plain}), trade], n_sales)
    finally:
        plain.stop()

    result = Result("archive", f"{int(views['journal_entry'][0]):,} entries; {len(old)} of {len(months) - 1} months"
                    f" were archived on {'Citus' if archive.has_citus else 'PostgreSQL'} in {archiving:.0f} s. All"
                    f" {len(views)} views, of which {sum(n != '0' for n, _ in views.values())} have rows, are the same."
                    f" The account has {n_archived} archived entries", ("what", "before", "after"))
    for log in LOGS:
        result.row(f"{log}, KB", logs_before[log] / 1e3, logs[log] / 1e3)
    result.row("all live logs, KB", sum(logs_before.values()) / 1e3, sum(logs.values()) / 1e3)
    for what in seconds:
        result.row(f"{what}, ms", seconds_before[what] * 1e3, seconds[what] * 1e3)
    result.row("CPU time of trib-hq and PostgreSQL, us a sale", cost_before, cost)
    result.target("bytes of the live logs", sum(logs.values()) / sum(logs_before.values()), " of before", 0.4, 0.4)
    result.target("cost of ingest", cost / cost_before, " of before", 1.1, 1.1)
    return result


def run(programs, directory, quick):
    """Run the benchmark; returns its results."""
    from years_chain import DatedHq  # pylint: disable=import-outside-toplevel
    size = "1" if quick else os.environ.get("TRIB_BENCH_SIZE", "7")
    if size not in map(str, range(1, 29)):
        raise BenchError("TRIB_BENCH_SIZE must be a number of days from 1 to 28")
    days = [28 * n // int(size) for n in range(1, int(size) + 1)]
    months, a_day, n_new = (MONTHS[-16:], 10, 10) if quick else (MONTHS, 300, 1000)
    has_citus = os.environ.get("TRIB_BENCH_ARCHIVE") == "citus"
    with DatedHq(programs, directory, months[0]) as hq, hq.archive(has_citus) as archive:
        return [compare(hq, book_months(hq, months, days, a_day), archive, months, n_new)]
