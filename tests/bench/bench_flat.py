"""what an entry costs HQ with 1 to 1,000 stores, and on top of 0 to 5 million earlier entries

Each row books the same number of entries, from stores that were offline, so the books grow from row
to row. For the rows with many earlier entries, SQL first fills the books with copies of booked
entries, accounts and holdings, as if other stores had made them."""

from bench import BenchError, Result, say
from hq_alone import HqAlone

FILL = """INSERT INTO trib.{table} ({columns}) SELECT {values} FROM trib.{table} t,
    generate_series({first}, {last}) k WHERE t.{store} BETWEEN {low} AND {high}"""
ACCOUNT = "md5(t.account::text || k)::uuid"
ACCOUNTS = "ARRAY(SELECT md5(a::text || k)::uuid FROM unnest(t.account) a)"


def fill(hq, low, high, first, last):
    """Add to the books the copies first..last of all that the stores low..high did."""
    for table, store, changed in (
            ("account", "home_store", {"account": ACCOUNT}),
            ("holding", "node", {"node": "t.node + 2000 * k", "account": ACCOUNT}),
            ("journal", "store", {"store": "t.store + 2000 * k", "account": ACCOUNTS})):
        columns = [row[0] for row in hq.sql(
            "SELECT attname FROM pg_attribute WHERE attnum > 0 AND NOT attisdropped AND attgenerated = ''"
            f" AND attrelid = 'trib.{table}'::regclass ORDER BY attnum")]
        hq.sql(FILL.format(table=table, columns=", ".join(columns), first=first, last=last,
                           values=", ".join(changed.get(c, f"t.{c}") for c in columns),
                           store=store, low=low, high=high))
    hq.sql("VACUUM ANALYZE", "CHECKPOINT")


def run(programs, directory, quick):
    """Run the benchmark; returns its results."""
    n, earlier = (10_000, (60_000, 100_000)) if quick else (100_000, (1_000_000, 5_000_000))
    result = Result("flat", f"{n:,} entries each time; microseconds an entry",
                    ("stores", "earlier entries", "time", "trib-hq's CPU", "PostgreSQL's CPU"))
    with HqAlone(programs, directory) as hq:
        first, booked = 1001, 0

        def measure(stores):
            nonlocal first, booked
            journals = hq.write_journals(stores, n // stores, min(100, n // stores), first)
            hq.sql("CHECKPOINT")
            got = hq.feed(journals)
            result.row(str(stores), f"{booked:,}", *(got[key] / got["entries"] * 1e6 for key in (
                "seconds", "hq_cpu_seconds", "server_cpu_seconds")))
            first += stores
            booked += n
            return first - stores

        for stores in (1, 10, 100, 1000):
            say(f"flat: {stores} stores")
            low = measure(stores)
            if stores == 100:
                source = low
        copies = 0
        for size in earlier:
            say(f"flat: {size:,} earlier entries")
            more = (size - booked) // n
            fill(hq, source, source + 99, copies + 1, copies + more)
            copies += more
            booked += more * n
            if int(hq.sql("SELECT count(*) FROM trib.entry")[0][0]) != booked:
                raise BenchError("the books are not as full as they should be")
            measure(100)
    return [result]
