"""the daily proof and the full one, at 1 and at 10 million entries, and the errors that each must find

Each store has 10,000 entries, and an account for each ten. The new day has 100,000 entries, of new stores."""

import json
import os
import subprocess
import time

from bench import BenchError, Result, say
from hq_alone import HqAlone

ENTRIES = 10_000  # of each store
FIRST = 1001
HOLDING = ("(SELECT account, lot FROM trib.holding WHERE node = 1001 AND unit = 1 AND principal > 9"
           " ORDER BY 1, 2 LIMIT 1)")
SEED_ERROR = f"UPDATE trib.holding SET principal = principal {{}} 1 WHERE (account, lot) = {HOLDING}"
FLIP = ("UPDATE trib.journal SET bytes[7] = set_byte(bytes[7], 40, get_byte(bytes[7], 40) # 1)"
        " WHERE store = 1001 AND first_seq = 1")


def prove(hq, task):
    """Run a proof as trib-hq does. Returns its result, with its seconds and megabytes."""
    began = time.perf_counter()
    with subprocess.Popen([hq.program("hq/trib-hq"), "books-check", "--config", os.path.join(hq.dir, "hq.conf")],
                          env={**os.environ, "TRIB_CHECK": task}, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          text=True) as process:
        output = process.stdout.read()
        _, _, used = os.wait4(process.pid, 0)
    if "{" not in output:
        raise BenchError("the proof did not finish")
    return {**json.loads(output[output.index("{"):]), "seconds": time.perf_counter() - began,
            "MB": used.ru_maxrss * 1024 / 1e6}


class Proofs:
    def __init__(self, hq, result):
        self.hq, self.result, self.stores = hq, result, 0

    def book(self, stores):
        while self.stores < stores:
            n = min(50, stores - self.stores)
            self.hq.feed(self.hq.write_journals(n, ENTRIES, 100, FIRST + self.stores))
            self.stores += n
            say(f"proof: {self.stores * ENTRIES:,} entries are booked")

    def measure(self, what, task, finds):
        got = prove(self.hq, task)
        if (finds not in [d["check"] for d in got["differences"]] if finds else got["differences"]) or \
                ("full_because" in got) != (task == "full"):
            raise BenchError(f"{what}: {str(got)[:800]}")
        self.result.row(f"{got['entries']:,}", what, f"{got['entries_read']:,}", got["seconds"], got["MB"])
        say(f"proof: {what}: {got['seconds']:.1f} s")

    def round(self, stores, day):
        self.book(stores - day)
        self.hq.sql("VACUUM ANALYZE")
        self.measure("--full", "full", None)
        self.book(stores)
        self.measure("daily", "daily", None)
        self.hq.sql(SEED_ERROR.format("-"))
        self.measure("daily finds a fen in an old holding", "daily", "holding")
        self.hq.sql(SEED_ERROR.format("+"), FLIP)
        kept = os.path.getsize(os.path.join(self.hq.data, "proof.db"))
        self.measure("--full finds a bit in an old entry", "full", "journal")
        self.hq.sql(FLIP)
        self.result.row(f"{stores * ENTRIES:,}", "the size of proof.db", "", "", kept / 1e6)


def run(programs, directory, quick):
    """Run the benchmark; returns its results."""
    result = Result("proof", "books check", ("entries", "what", "entries read", "seconds", "MB"))
    with HqAlone(programs, directory) as hq:
        proofs = Proofs(hq, result)
        for stores, day in ((3, 1),) if quick else ((100, 10), (1000, 10)):
            proofs.round(stores, day)
    return [result]
