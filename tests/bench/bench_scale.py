"""What a trading chain costs HQ: CPU time of its event loop, its threads and PostgreSQL, and bytes

One program plays all stores and their relays against a real trib-hq. Each entry comes in a batch of its own, each store
reports its health every 5 seconds, the rules have tiers, and 30 % of the sales fetch their value from another store.
TRIB_BENCH_SIZE=STORES,RATE,SECONDS chooses the size; RATE is in sales a second. The default is 3000,38,30.

The figures are taken after the cards were opened: first with heartbeats alone, then while the sales run. The CPU time
and the counts of a sale are the difference. The bytes are those before a day is packed. Statements are those that HQ
sends, with BEGIN and COMMIT. Plans include the first of each. TRIB_BENCH_STATEMENTS=N lists N statements, not 10.
wal_level is `replica`, as in an installed chain; TRIB_BENCH_WAL_LEVEL=logical writes each changed row whole.
HQ needs about two free cores at the largest size. With less, it skips health reports and commits larger groups, and
both make its CPU time smaller. So the target is judged only if HQ has kept up."""

import contextlib
import json
import os
import re
import subprocess
import time
import urllib.request

from bench import BenchError, Result, call, run_quietly, say, wait_until
from programs import pick_psql
from hq_alone import HqAlone

RULES = {"name": "scale", "account_types": [{"name": "default"}],
         "points": [{"id": "points", "points": 1, "per": 100}],
         "tiers": [{"name": "silver", "reach": {"spent": 10000, "days": 365}},
                   {"name": "gold", "reach": {"spent": 500000, "days": 365}}]}
LOGS = ("journal", "signed_head", "booking", "down_log")
SIZES = """SELECT coalesce(pg_partition_root(oid), oid)::regclass, sum(pg_total_relation_size(oid)) FROM pg_class
    WHERE relkind = 'r' AND relnamespace = 'trib'::regnamespace GROUP BY 1"""
TRACKING = ("shared_preload_libraries=plpgsql,pg_stat_statements", "pg_stat_statements.track=all",
            "pg_stat_statements.track_planning=on",
            "wal_level=" + os.environ.get("TRIB_BENCH_WAL_LEVEL", "replica"))
# Read in another database, so that reading is not counted.
STATEMENTS = r"""SELECT regexp_replace(query, '(--[^\n]*|\s)+', ' ', 'g'), toplevel, calls, plans,
        total_plan_time + total_exec_time AS ms, total_plan_time, wal_bytes
    FROM pg_stat_statements JOIN pg_database d ON d.oid = dbid WHERE datname = 'tributary' ORDER BY ms DESC"""
TICK = os.sysconf("SC_CLK_TCK")


def stat_of(path):
    """The fields of a stat file in /proc after the name; the first one is the state."""
    with open(f"/proc/{path}/stat", encoding="utf-8") as f:
        return f.read().rpartition(")")[2].split()


def postmaster_of(hq):
    return stat_of(hq.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'")[0][0])[1]


def peak_bytes(hq):
    """The most memory that trib-hq has had resident."""
    with open(f"/proc/{hq.process.pid}/status", encoding="utf-8") as f:
        return 1024 * int(re.search(r"^VmHWM:\s*(\d+)", f.read(), re.M)[1])


def cpu_seconds(hq, postmaster):
    """CPU time so far, also of threads and processes that have ended."""
    pid = hq.process.pid
    loop, whole = (sum(map(int, stat_of(path)[11:13])) for path in (f"{pid}/task/{pid}", pid))
    server = sum(map(int, stat_of(postmaster)[11:15]))
    for other in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):
            fields = stat_of(other)
            server += sum(map(int, fields[11:13])) if fields[1] == postmaster else 0
    return {"event loop": loop / TICK, "other threads of trib-hq": (whole - loop) / TICK, "PostgreSQL": server / TICK}


def sizes(hq):
    """Bytes of each log, and of all other tables."""
    rows = {name.removeprefix("trib."): int(size) for name, size in hq.sql(SIZES)}
    logs = {name: rows.pop(name) for name in LOGS if name in rows}
    return {**logs, "other tables": sum(rows.values())}


def ask(hq, method, path, body=None):
    """Call HQ's API, which must succeed."""
    with open(os.path.join(hq.data, "admin.token"), encoding="ascii") as f:
        status, _, answer = call(hq.endpoints()["http"] + path, method, f.read().strip(), body, timeout=120)
    if status >= 300:
        raise BenchError(f"{path}: {answer}")
    return answer


def counters(hq):
    """How many health reports HQ has verified, and how many groups of entries it has committed."""
    with urllib.request.urlopen(hq.endpoints()["http"] + "/metrics", timeout=120) as answer:
        text = answer.read().decode()
    return {name: int(re.search(rf"^tributary_hq_{pattern}\S* (\d+)$", text, re.M)[1])
            for name, pattern in (("verified", r'health_reports_total\S*"verified"'), ("groups", r"commit\w+_count"))}


def loop_ms(hq, act):
    """The event loop's CPU time while act() runs."""
    def used():
        with open(f"/proc/{hq.process.pid}/schedstat", encoding="ascii") as f:
            return int(f.read().split()[0]) / 1e6
    before = used()
    act()
    return used() - before


def step(player, line=None):
    """Let bench-scale do its next step. Returns the step's counts."""
    if line is not None:
        print(line, file=player.stdin, flush=True)
    answer = player.stdout.readline()
    if not answer:
        raise BenchError("bench-scale has ended")
    return json.loads(answer)


def sum_reports(hq):
    """Let the reports' sums take the entries that they have gathered. This is the cheapest call that does so."""
    ask(hq, "GET", "/v1/first-steps")


def settle(hq, stores):
    """Wait until HQ has done the work that a start and the new cards cause."""
    left = f"""SELECT {stores} - (SELECT count(*) FROM trib.host WHERE host > 0)
        + (SELECT count(*) FROM book.store_status WHERE state = 'offline' AND last_seen IS NULL)
        + (SELECT count(*) FROM trib.tier_review_due) + (SELECT count(*) FROM trib.facts_due)"""
    if not wait_until(lambda: hq.sql(left) == [["0"]], 300, every=0.5):
        raise BenchError("HQ does not come to rest")
    sum_reports(hq)


def finish_setup(hq):
    """The quotas' totals and autovacuum follow the new cards much later. Their work would count as the heartbeats'."""
    if not wait_until(lambda: not hq.sql("SELECT 1 FROM trib.unwatched LIMIT 1"), 300, every=0.5):
        raise BenchError("HQ does not count the quotas' totals")
    time.sleep(11)  # an idle session reports its changes to autovacuum after 10 seconds
    for database in ("template1", "postgres", "tributary"):
        hq.sql("ANALYZE", "VACUUM", database=database)


@contextlib.contextmanager
def trading_chain(programs, directory, stores, rate, seconds):
    """HQ and bench-scale, when all stores are online and have their cards."""
    rows = os.path.join(directory, "stores.sql")
    with HqAlone(programs, directory, TRACKING) as hq:
        hq.sql("CREATE EXTENSION pg_stat_statements", database="postgres")
        hq.start()
        ask(hq, "POST", "/v1/rules", {"rules": RULES, "reason": "bench"})
        hq.stop()
        argv = [hq.program("tests/bench/bench-scale"), hq.data, json.dumps(RULES), stores, rate, seconds, rows]
        with subprocess.Popen(list(map(str, argv)), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as player:
            step(player)
            run_quietly(pick_psql(), "-Xq1", "-v", "ON_ERROR_STOP=1", "-d", hq.postgres, "-f", rows,
                        "-c", "UPDATE trib.incarnation SET rules_sent = 1", "-c", "ANALYZE")
            hq.start()
            say(f"scale: {stores:,} stores connect, and open their cards")
            step(player, f"{hq.endpoints()['listen']} {hq.endpoints()['curve_key']}")
            settle(hq, stores)
            hq.sql("ANALYZE")
            yield hq, player


class Cost:
    """What HQ uses while act() runs: seconds, CPU seconds, the statements, and their counts."""

    def __init__(self, hq, act):
        def wal_bytes():
            return int(hq.sql("SELECT pg_current_wal_insert_lsn() - '0/0'", database="postgres")[0][0])
        postmaster, old_wal = postmaster_of(hq), wal_bytes()
        hq.sql("SELECT pg_stat_statements_reset()", database="postgres")
        old_cpu, began = cpu_seconds(hq, postmaster), time.perf_counter()
        self.result = act()
        self.seconds = time.perf_counter() - began
        self.cpu = {part: used - old_cpu[part] for part, used in cpu_seconds(hq, postmaster).items()}
        self.statements = [(text.strip(), sent == "t", *map(float, figures))
                           for text, sent, *figures in hq.sql(STATEMENTS, database="postgres")]
        self.counts = {"statements": sum(calls for _, sent, calls, *_ in self.statements if sent),
                       "plans": sum(plans for _, _, _, plans, *_ in self.statements),
                       "of them in functions": sum(plans for _, sent, _, plans, *_ in self.statements if not sent),
                       "bytes of WAL": wal_bytes() - old_wal}

    def dearest(self, unit, units):
        """The table of the statements that took longest."""
        table = Result("scale", f"the dearest statements, {unit}; > marks those inside functions",
                       ("statement", "calls", "plans", "ms", "of it planning", "WAL"))
        for text, sent, *figures in self.statements[:int(os.environ.get("TRIB_BENCH_STATEMENTS", 10))]:
            table.row((text if sent else "> " + text)[:70], *(round(n / units, 3) for n in figures))
        return table


def measure(hq, player):
    """Let the stores sell. Returns bench-scale's counts, the Cost, and the bytes by which the tables grew."""
    def sell():
        began = time.perf_counter()
        counts = step(player, "sell")
        counts["seconds"] = time.perf_counter() - began
        sum_reports(hq)
        return counts
    old_sizes, old_counters = sizes(hq), counters(hq)
    cost = Cost(hq, sell)
    counts = cost.result
    counts.update({name: n - old_counters[name] for name, n in counters(hq).items()})
    new_sizes = sizes(hq)
    (booked, quarantined, online), = hq.sql("""SELECT count(*), (SELECT count(*) FROM trib.quarantine),
        (SELECT count(*) FROM book.store_status WHERE state = 'online') FROM trib.entry WHERE kind = 36""")  # sale
    if (int(booked), int(quarantined)) != (counts["sales"], 0):
        raise BenchError(f"of {counts['sales']} sales, {booked} are booked; {quarantined} entries are in quarantine")
    return {**counts, "online": int(online)}, cost, {part: new_sizes[part] - old_sizes[part] for part in new_sizes}


def run(programs, directory, quick):
    """Run the benchmark; returns its results."""
    size = "400,50,2" if quick else os.environ.get("TRIB_BENCH_SIZE", "3000,38,30")
    try:
        stores, rate, duration = map(int, size.split(","))
    except ValueError:
        raise BenchError("TRIB_BENCH_SIZE must be STORES,RATE,SECONDS") from None
    with trading_chain(programs, directory, stores, rate, duration) as (hq, player):
        if not quick:
            finish_setup(hq)
        say(f"scale: no sales for {duration} s, then {rate} a second for {duration} s")
        idle = Cost(hq, lambda: time.sleep(duration))
        counts, busy, grown = measure(hq, player)
        memory = peak_bytes(hq)
        calls = Result("scale", "one call, with the heartbeats that come meanwhile", ("call", "event loop ms"))
        calls.row("/metrics", loop_ms(hq, lambda: counters(hq)))
        calls.row("/v1/stores", loop_ms(hq, lambda: ask(hq, "GET", "/v1/stores")))
    sales, crossing, seconds, cpu = counts["sales"], counts["cross_store_sales"], busy.seconds, busy.cpu

    load = Result("scale", f"{stores:,} stores, {sales:,} sales in {seconds:.1f} s", ("load", "value"))
    load.row("sales a second", sales / counts["seconds"])
    load.row("cross-store sales, %", 100 * crossing / sales)
    load.row("wants without a grant", counts["refused_wants"])
    load.row("mean wait for a grant, ms", 1000 * counts["grant_wait_seconds"] / max(crossing, 1))
    load.row("stores' entries a sale", counts["entries"] / sales)
    load.row("down messages a sale", counts["down_messages"] / sales)
    load.row("health reports a second", counts["health_reports"] / seconds)
    load.row("of them verified", counts["verified"] / seconds)
    load.row("commits of entries a second", counts["groups"] / seconds)
    load.row("stores online at the end", counts["online"])
    load.row("peak memory of trib-hq, MB", memory / 1e6)
    times = Result("scale", "CPU time", ("part", "% of a core", "% without sales", "us a sale"))
    for part, used in cpu.items():
        share = idle.cpu[part] / idle.seconds
        times.row(part, 100 * used / seconds, 100 * share, 1e6 * (used - share * seconds) / sales)
    if counts["verified"] >= 0.9 * counts["health_reports"] and sales / counts["seconds"] >= 0.9 * rate:
        times.target("event loop busy", 100 * cpu["event loop"] / seconds, " %", 25, 25)
    else:
        say("scale: HQ did not keep up, so its CPU times are too small; use a machine with more free cores")
    space = Result("scale", "bytes; tables with their indexes, before packing", ("where", "bytes a sale"))
    for part, size in {**grown, "from the relays": counts["bytes_up"], "to the relays": counts["bytes_down"]}.items():
        space.row(part, size / sales)
    work = Result("scale", "PostgreSQL's work", ("count", "a second", "without sales", "a sale"))
    for name, count in busy.counts.items():
        without = idle.counts[name] / idle.seconds
        work.row(name, count / seconds, without, (count - without * seconds) / sales)
    work.target("WAL of an idle store", idle.counts["bytes of WAL"] / idle.seconds * 86400 / stores / 1e6,
                " MB a day", 0.5, 0.5)
    return [load, times, work, calls, space, busy.dearest("for each sale, with the idle work", sales),
            idle.dearest("for each second without sales", idle.seconds)]
