"""The tills of the demo's stores: trib-replay does made-up members' operations in the background."""

import csv
import json
import os
import subprocess

from text import ChainError, tr
from workload import Workload

OPERATIONS_PER_SECOND = 960  # at most, over all stores
OPERATIONS_PER_STORE_AND_SECOND = 80


class Load:
    """The tills work from the start of the `with` block; finish() waits for the last operation."""

    def __init__(self, chain, seed, seconds):
        stores = [store["store"] for store in chain.stores()]
        self.rate = min(OPERATIONS_PER_STORE_AND_SECOND * len(stores), OPERATIONS_PER_SECOND)
        self._accounts = os.path.join(chain.dir, "accounts.csv")
        rows = os.path.join(chain.dir, "rows.csv")
        workload = Workload(seed, stores)
        with open(rows, "w", encoding="ascii") as f:
            f.writelines(workload.rows(self.rate * seconds))
        self.wrong = workload.wrong  # operations that must be refused
        self._argv = [chain.program("trib-replay"), "--dir", chain.dir, "--input", rows, "--rate",
                      str(self.rate), "--accounts", self._accounts]
        self._replay = None

    def __enter__(self):
        self._replay = subprocess.Popen(self._argv, stdin=subprocess.DEVNULL,
                                        stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        return self

    def __exit__(self, *_):
        with self._replay:
            self._replay.terminate()  # does nothing if it has ended

    def finish(self):
        """Wait until all is done. Returns trib-replay's summary, and the balances reported to the tills:
        {card_no: (principal, bonus, points)}."""
        summary, _ = self._replay.communicate()
        if self._replay.returncode != 0:
            raise ChainError(tr("not every operation was answered", "有业务未得到应答"))
        with open(self._accounts, encoding="ascii") as f:
            reported = {row["card_no"]: tuple(int(row[unit])
                                              for unit in ("principal", "bonus", "points"))
                        for row in csv.DictReader(f)}
        return json.loads(summary), reported
