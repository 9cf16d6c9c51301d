"""the daily proof and the full one, at 1 and at 10 million entries, and the errors that each must find

Each store adds 10,000 entries, with HQ's grants. 30 % of its sales spend the value of any earlier store. The down logs
are packed, and hold only the grants. The new day has 100,000 entries, of new stores. The reports' worker needs about
ten minutes for each million entries, before the proofs begin.

TRIB_BENCH_SIZE=100,1000 chooses the numbers of stores. TRIB_BENCH_OTHER names the trib-hq of another build, which then
proves the same books. TRIB_BENCH_BOOKS names a folder that keeps the books for the next run."""

import contextlib
import json
import os
import subprocess
from concurrent.futures import ThreadPoolExecutor, wait

from bench import BenchError, Result, say, wait_until
from hq_alone import HqAlone

ENTRIES = 8_500  # of each store's own journal
GRANTS_MAX = 2_000  # for each store
FIRST = 1001
OFFERS = """SELECT account, lot, issued_principal, (extract(epoch FROM issued_at) * 1000)::bigint FROM trib.holding,
    generate_series(1, principal / 1000) n WHERE node = 0 ORDER BY hashint8extended(lot, n) LIMIT {}"""
# HQ would sign a message for each cross-store sale, and no store is there to take it.
NO_FACTS = """CREATE OR REPLACE FUNCTION public.skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
    CREATE OR REPLACE TRIGGER skip BEFORE INSERT ON trib.facts_due FOR EACH ROW EXECUTE FUNCTION public.skip()"""
CROSS_STORE_PERCENT = """SELECT 100.0 * count(*) FILTER (WHERE store = 0) / count(*) FILTER (WHERE k = 36)
    FROM trib.journal, unnest(kind) k"""  # 36 is a sale
# Each of these statements also undoes itself.
FEN = """UPDATE trib.holding SET principal = principal # 1 WHERE (node, account, lot) = (SELECT node, account, lot
    FROM trib.holding WHERE node = {} AND unit = 1 AND principal BETWEEN 10 AND 9999 ORDER BY 2, 3 LIMIT 1)"""
BIT = """UPDATE trib.journal SET bytes[7] = set_byte(bytes[7], 40, get_byte(bytes[7], 40) # 1)
    WHERE store = {} AND first_seq = 1"""
SIGNATURE = """UPDATE trib.packed_down_log
    SET signed = set_byte(signed, length(signed) - 9, get_byte(signed, length(signed) - 9) # 1)
    WHERE store = {} AND last_seq = 64"""


class Proofs:
    def __init__(self, hq, result, settings):
        self.hq, self.result, self.settings = hq, result, settings
        self.stores = int(hq.sql(NO_FACTS, "SELECT count(*) FROM trib.store WHERE store > 0")[0][0])

    def book(self, stores):
        pool = os.path.join(self.hq.dir, "pool")
        while self.stores < stores:
            n = min(50, stores - self.stores, max(1, self.stores))
            rows = self.hq.sql("SELECT booked_seq, encode(booked_head, 'hex') FROM trib.incarnation WHERE store = 0",
                               OFFERS.format(n * GRANTS_MAX))
            with open(pool, "w", encoding="ascii") as f:
                f.writelines(" ".join(row) + "\n" for row in rows)
            self.hq.feed(self.hq.write_journals(n, ENTRIES, 100, FIRST + self.stores, pool=pool))
            self.stores += n
            say(f"proof: {self.stores:,} stores are booked")

    def sum_reports(self):
        """The full proof compares only the sums that the reports' worker has reached."""
        self.hq.start()
        try:
            if not wait_until(lambda: not self.hq.sql("SELECT 1 FROM trib.report_backlog LIMIT 1"), 4 * 3600, every=2):
                raise BenchError("the reports' worker does not catch up")
        finally:
            self.hq.stop()

    def start(self, task, program=None):
        """Start a proof as trib-hq does."""
        argv = [program or self.hq.program("hq/trib-hq"), "books-check", "--config", f"{self.hq.dir}/hq.conf"]
        return subprocess.Popen(argv, env={**os.environ, **self.settings, "TRIB_CHECK": task},
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True)

    def measure(self, what, task, finds=(), program=None):
        """Run a proof, which must find each (check, store). Returns its result, with its megabytes."""
        megabytes = 0
        with self.start(task, program) as process, ThreadPoolExecutor() as reader:
            reading = reader.submit(process.stdout.read)
            while not wait([reading], 0.02).done:
                megabytes = max(megabytes, peak_megabytes(process.pid))
            output, used = reading.result(), os.wait4(process.pid, 0)[2]
        if "{" not in output:
            raise BenchError(f"{what}: the proof did not finish")
        got = json.loads(output[output.index("{"):])
        found = {(d["check"], d["cell"].split(",")[0].removeprefix("store ")) for d in got["differences"]}
        if (set(finds) - found if finds else found) or ("full_because" in got) != (task == "full"):
            raise BenchError(f"{what}: {str(got)[:1500]}")
        self.result.row(f"{got['entries']:,}", what, f"{got['entries_read']:,}", got["seconds"],
                        used.ru_utime + used.ru_stime, megabytes)
        say(f"proof: {what}: {got['seconds']:.1f} s")
        return {**got, "MB": megabytes}

    def kill_halfway(self):
        with self.start("full") as process:
            for line in process.stdout:
                read, to_read = map(int, line.split())
                if 2 * read >= to_read:
                    process.kill()
                    return

    def measure_continued(self, what, finds=()):
        got = self.measure(what, "full", finds)
        if got["entries_read"] >= got["entries"]:
            raise BenchError(f"{what}: the proof began again")

    @contextlib.contextmanager
    def seeded(self, *errors):
        self.hq.sql(*errors)
        try:
            yield
        finally:
            self.hq.sql(*errors)

    def swap_states(self):
        for old, new in (("proof.db", "swapped.db"), ("other.db", "proof.db"), ("swapped.db", "other.db")):
            with contextlib.suppress(FileNotFoundError):
                os.rename(f"{self.hq.data}/{old}", f"{self.hq.data}/{new}")

    def compare(self, what, task):
        """Run a proof, after the other build has run it with a saved state of its own. Returns its result."""
        other = os.environ.get("TRIB_BENCH_OTHER")
        if not other:
            return self.measure(what, task)
        self.swap_states()
        before = self.measure(f"{what} of the other build", task, program=other)
        self.swap_states()
        got = self.measure(what, task)
        for name, key in (("time", "seconds"), ("memory", "MB")):
            self.result.target(f"{name} of {what} at {got['entries']:,} entries", got[key] / before[key],
                               " of the other build's", 1.5, 1.5)
        return got

    def measure_full(self):
        """Returns the megabytes of the full proof."""
        got = self.compare("--full", "full")
        self.result.row("", "the size of proof.db", "", "", "", os.path.getsize(f"{self.hq.data}/proof.db") / 1e6)
        self.result.row("", f"{float(self.hq.sql(CROSS_STORE_PERCENT)[0][0]):.1f} % cross-store sales", "", "", "", "")
        return got["MB"]

    def measure_size(self, stores, day):
        """Returns the megabytes of the full proof."""
        self.book(stores)
        self.sum_reports()
        self.hq.sql("VACUUM ANALYZE")
        megabytes = self.measure_full()
        self.kill_halfway()
        self.measure_continued("--full continues after a kill halfway")
        self.book(self.stores + day)
        self.compare("daily", "daily")
        with self.seeded(FEN.format(FIRST)):
            self.measure("daily finds a fen in an old holding", "daily", [("holding", f"B{FIRST}")])
        self.kill_halfway()
        last = FIRST + self.stores - 1
        errors = {("holding", f"B{FIRST}"): FEN.format(FIRST), ("holding", "HQ"): FEN.format(0),
                  ("journal", f"B{FIRST}"): BIT.format(FIRST), ("journal", f"B{last}"): BIT.format(last),
                  ("signature", f"B{FIRST + 1}"): SIGNATURE.format(FIRST + 1),
                  ("signature", f"B{last}"): SIGNATURE.format(last)}
        with self.seeded(*errors.values()):
            self.measure_continued("it continues, and finds 6 errors in both halves", errors)
        return megabytes


def peak_megabytes(pid):
    """The most memory that the process has had resident. Its resource usage would include ours before the exec."""
    with open(f"/proc/{pid}/status", encoding="utf-8") as f:
        return sum(int(line.split()[1]) * 1024 / 1e6 for line in f if line.startswith("VmHWM:"))


def run(programs, directory, quick):
    """Run the benchmark; returns its results."""
    result = Result("proof", "books check; CPU time and memory are without PostgreSQL",
                    ("entries", "what", "entries read", "seconds", "CPU seconds", "MB"))
    sizes = [3] if quick else [int(n) for n in os.environ.get("TRIB_BENCH_SIZE", "100,1000").split(",")]
    with HqAlone(programs, os.environ.get("TRIB_BENCH_BOOKS", directory)) as hq:
        proofs = Proofs(hq, result, {"TRIB_CHECK_STEP": "2000"} if quick else {})
        megabytes = [proofs.measure_size(stores, 1 if quick else 10) for stores in sizes]
        hq.sql("CHECKPOINT")  # books that are kept would need minutes of recovery
    if len(sizes) > 1:
        result.target("memory of the largest full proof", megabytes[-1] / megabytes[0], " of the smallest", 1.5, 1.5)
    return [result]
