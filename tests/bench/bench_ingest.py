"""HQ's ingest of a full spool, beside raw COPY, logical replication, NATS, single transactions

A relay sends at once all that a hundred stores did while they were offline, and trib-hq books it.
Then the same entries are written to the same PostgreSQL in other ways: by COPY in binary format into
an empty table that has a row and two index entries for each, in commits as large as trib-hq's; from
there by logical replication into another database; and a part of them with the same bookkeeping, but one transaction
for each entry, over eight connections. If there is a nats-server, the entries also go from a leaf's
stream into its hub's. The hub keeps no books and does not sync."""

import os
import shutil
import time

import leaf
from bench import BenchError, Result, median, run_program, say, wait_until
from hq_alone import GROUP, HqAlone

CONNECTIONS = 8
# trib-hq packs many entries into a row. To compare with that, plain rows stay as they are, whatever
# becomes of its own table.
TABLE = ("CREATE TABLE plain_journal (store integer, incarnation integer, seq bigint,"
         " kind smallint NOT NULL, business_day date, at timestamptz, account uuid,"
         " amount bigint NOT NULL, order_no text, operator text, head bytea NOT NULL,"
         " bytes bytea NOT NULL, cancels smallint, PRIMARY KEY (store, incarnation, seq))",
         "CREATE INDEX ON plain_journal (account) WHERE account IS NOT NULL")
ROWS = """SELECT store, incarnation, seq, kind, business_day, at, account, amount, order_no, operator,
    sha256(bytes), bytes, cancels FROM (SELECT store, incarnation, business_day,
        generate_series(first_seq, last_seq) AS seq, unnest(kind) AS kind, unnest(at) AS at,
        unnest(account) AS account, unnest(amount) AS amount, unnest(order_no) AS order_no,
        unnest(operator) AS operator, unnest(bytes) AS bytes, unnest(cancels) AS cancels
        FROM trib.journal) e"""


def replicate(hq, rows):
    """Rows a second by logical replication from the database `copied`. Its slot `bench` was made
    before the rows were written, so it starts with the first of them."""
    end = hq.sql("SELECT pg_current_wal_lsn()")[0][0]
    publisher = hq.database("copied").replace("'", "''")
    hq.sql(f"CREATE SUBSCRIPTION bench CONNECTION '{publisher}' PUBLICATION bench WITH"
           " (create_slot = false, slot_name = 'bench', copy_data = false)",
           database="replica")
    began = time.perf_counter()
    if not wait_until(lambda: hq.sql("SELECT confirmed_flush_lsn >= "
                                     f"'{end}' FROM pg_replication_slots")[0][0] == "t", 300):
        raise BenchError("the replica did not catch up")
    took = time.perf_counter() - began
    if int(hq.sql("SELECT count(*) FROM plain_journal", database="replica")[0][0]) != rows:
        raise BenchError("the replica has not the same rows")
    hq.sql("DROP SUBSCRIPTION bench", database="replica")
    return rows / took


def one_round(hq, journals, singles):
    """Run each side once, with empty books. Returns {side: entries a second}, and {side: CPU µs of
    the server for an entry}, which only trib-hq and COPY have."""
    for name in ("tributary", "copied", "replica", "single"):
        hq.sql(f"DROP DATABASE IF EXISTS {name}", f"CREATE DATABASE {name} TEMPLATE fresh",
               database="postgres")
    path = os.path.join(hq.dir, "pg", "rows")
    hq.sql("CHECKPOINT")
    got = hq.feed(journals)
    rates = {"trib-hq": got["entries"] / got["seconds"]}
    if hq.sql("SELECT count(*), (SELECT count(*) FROM trib.quarantine) FROM trib.entry") != \
            [[str(got["entries"]), "0"]]:
        raise BenchError("the books have not the entries that were sent")
    hq.sql(f"COPY ({ROWS}) TO '{path}' (FORMAT binary)",
           f"COPY (SELECT unnest(bytes) FROM trib.journal) TO '{path}.bytes' (FORMAT binary)")
    hq.sql(*TABLE, database="replica")
    hq.sql(*TABLE, "CREATE PUBLICATION bench FOR TABLE plain_journal",
           "SELECT pg_create_logical_replication_slot('bench', 'pgoutput')", "CHECKPOINT",
           database="copied")
    cpu = {"trib-hq": got["server_cpu_seconds"] / got["entries"] * 1e6}
    copied = run_program(hq.program("tests/bench/bench-copy"), hq.database("copied"),
                         "plain_journal", path, str(GROUP))
    rates["raw COPY"] = copied["rows"] / copied["seconds"]
    cpu["raw COPY"] = copied["server_cpu_seconds"] / copied["rows"] * 1e6
    hq.sql("CHECKPOINT")
    rates["logical replication"] = replicate(hq, copied["rows"])
    hq.sql("CHECKPOINT")
    single = run_program(hq.program("tests/bench/bench-single"), hq.database("single"),
                         journals, os.path.join(hq.data, "account.key"), str(singles),
                         str(CONNECTIONS))
    rates["one transaction an entry"] = single["entries"] / single["seconds"]
    if shutil.which("nats-server"):
        rates["NATS leaf to hub"] = leaf.measure(os.path.join(hq.dir, "nats"), path + ".bytes")
        shutil.rmtree(os.path.join(hq.dir, "nats"))
    return rates, cpu


def run(programs, directory, quick):
    """Run the benchmark; returns its results."""
    stores, entries, singles, rounds = (20, 1000, 4000, 1) if quick else (100, 2000, 8000, 3)
    with HqAlone(programs, directory) as hq:
        journals = hq.write_journals(stores, entries, 100)
        hq.sql("CREATE DATABASE fresh TEMPLATE tributary", database="postgres")
        got = []
        for i in range(rounds):
            say(f"ingest: round {i + 1} of {rounds}")
            got.append(one_round(hq, journals, singles))
    rates, cpu = zip(*got)
    result = Result("ingest", f"{stores * entries:,} entries of {stores} stores, in signed batches "
                    f"of 100; medians of {rounds} rounds", ("side", "entries/s", "trib-hq beside it", "server CPU us"))
    ratio = {side: median([r["trib-hq"] / r[side] for r in rates]) for side in rates[0]}
    for side in rates[0]:
        result.row(side, median([r[side] for r in rates]), ratio[side],
                   median([c[side] for c in cpu]) if side in cpu[0] else None)
    for side, first, goal in (("raw COPY", 0.25, 0.6), ("logical replication", 0.5, 2),
                              ("NATS leaf to hub", 0.5, 0.6), ("one transaction an entry", 8, 20)):
        if side in ratio:
            result.target(f"of {side}", ratio[side], "", first, goal, at_least=True)
        else:
            say("ingest: without nats-server (Debian's package of that name) NATS is left out")
    return [result]
