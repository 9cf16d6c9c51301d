"""A chain on whose machines a test moves the clocks, by libfaketime: PostgreSQL's, HQ's,
each relay's and each store's. tests/clocks plays tables with it."""

import contextlib
import glob
import itertools
import json
import os
import subprocess

from clock_host import FAKETIME
from harness import Chain

OWN = ("clock_set", "clock_unset", "clock_alone", "clock_ok")  # these name no wrong clock


class ClockChain(Chain):
    """Clocks are named as the daemons are (hq, relay-1, store-0101), and postgres."""

    def __init__(self, **shape):
        super().__init__(**shape)
        self.pids = []
        self.orders = itertools.count(1)

    def _clock(self, name):
        folder = "pg" if name == "postgres" else "run"  # PostgreSQL's user can only read its own
        return os.path.join(self.dir, folder, f"{name}.clock")

    def set_clock(self, name, seconds):
        """Set a machine's clock so many seconds ahead of the true time."""
        path = self._clock(name)
        with open(f"{path}.new", "w", encoding="ascii") as f:
            f.write(f"{seconds:+d}")
        os.chmod(f"{path}.new", 0o644)
        os.rename(f"{path}.new", path)

    def _moved(self, name):
        """The environment in which a process has that clock."""
        if not os.path.exists(self._clock(name)):
            self.set_clock(name, 0)
        return ["env", f"LD_PRELOAD={FAKETIME[0]}", "FAKETIME_NO_CACHE=1", "NO_FAKE_STAT=1",
                "FAKETIME_DONT_FAKE_MONOTONIC=1", f"FAKETIME_TIMESTAMP_FILE={self._clock(name)}"]

    def command(self, node):
        return [*self._moved(node["name"]), *super().command(node)]

    def spawn(self, node):
        self.pids.append(super().spawn(node))
        return self.pids[-1]

    def _start_postgres(self):
        """Start it, and then start it again with a clock that we can move."""
        conninfo = super()._start_postgres()
        folder = os.path.join(self.dir, "pg")
        data, moved = os.path.join(folder, "data"), os.path.join(folder, "postgres")
        with open(os.path.join(data, "postmaster.opts"), encoding="utf-8") as f:
            program = f.read().split()[0]
        with open(moved, "w", encoding="utf-8") as f:
            f.write(f"#!/bin/sh\nexec {' '.join(self._moved('postgres'))} {program} \"$@\"\n")
        os.chmod(moved, 0o755)
        owner = os.stat(data)
        user = {"user": owner.st_uid, "group": owner.st_gid, "extra_groups": []} \
            if os.geteuid() == 0 else {}
        subprocess.run([os.path.join(os.path.dirname(program), "pg_ctl"), "-D", data, "-p", moved,
                        "-l", os.path.join(folder, "log"), "-w", "-s", "restart"], check=True,
                       cwd="/", stdin=subprocess.DEVNULL, timeout=120,
                       env={"PATH": "/usr/bin:/bin", "LC_ALL": "C.UTF-8", "TZ": "UTC"}, **user)
        with open(os.path.join(data, "postmaster.pid"), encoding="utf-8") as f:
            self.pids.append(int(f.readline()))
        return conninfo

    def add_store(self, code, region):
        """Enrol one more store, start it, and pair its till."""
        self.state["stores"].append(self._create_store(code, region))

    def abandon(self):
        super().abandon()
        self._forget()

    def __exit__(self, kind, value, trace):
        try:
            super().__exit__(kind, value, trace)
        finally:
            self._forget()

    def _forget(self):
        for pid in self.pids:  # libfaketime leaves files of killed processes
            for left in glob.glob(f"/dev/shm/*faketime_*_{pid}"):
                with contextlib.suppress(OSError):  # another user's, of an older process
                    os.unlink(left)

    # What users see

    def open_cards(self):
        """Each store sells a card with money: card 6000 and the store's code."""
        for store in self.stores():
            code = store["store"]
            for path, body in (("/v1/cards", {"card_no": f"6000{code}"}),
                               ("/v1/top-ups", {"order_no": "T1", "card_no": f"6000{code}",
                                                "paid": 50000, "tender": "cash"})):
                status, _, answer = self.till(code, "POST", path, body)
                if status != 201:
                    raise AssertionError(f"{code}: {path}: {status} {answer}")

    def sell(self, code, home):
        """Sell something in a store to a customer with a card of the store `home`; returns "sold", or
        the code of the refusal."""
        status, _, answer = self.till(code, "POST", "/v1/sales", {
            "order_no": f"S{next(self.orders)}", "card_no": f"6000{home}", "amount": 10})
        return "sold" if status == 201 else answer["error"]["code"]

    def wrong_clocks(self, node):
        """What tribctl doctor says of clocks on a daemon's machine, beside that its own is right:
        {code: finding}."""
        done = subprocess.run([self.program("tribctl"), "doctor", "--config", node["config"],
                               "--lang", "en", "-o", "json"], stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, text=True, timeout=60, check=False,
                              env={"PATH": os.environ["PATH"]})
        return {f["code"]: f for f in json.loads(done.stdout)
                if f["check"] == "clock" and f["code"] not in OWN}
