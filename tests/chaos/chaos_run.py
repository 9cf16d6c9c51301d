"""The chaos test: tills work while one fault after the other strikes, and then everything is
checked.

    with ChaosRun(seed=7, stores=4, regions=2) as chaos:
        chaos.strike(kills=40)
        chaos.figures"""

import collections
import os
import random
import shutil
import sys
import tempfile
import time

from chaos_chain import ChaosChain
from chaos_faults import Striker
from chaos_proof import Proof
from chaos_tills import Cards, Shift, Till, Wedged
from tills import Lane

HERE = os.path.dirname(os.path.abspath(__file__))
ROUND = 10  # kills between two checks


class ChaosRun:
    """A chain, its tills, and what strikes them."""

    def __init__(self, seed, faults=("kill",), stores=4, regions=2, lanes=2, is_quiet=False):
        self.seed = seed
        self.is_quiet = is_quiet
        self.began = time.monotonic()
        self.lanes = lanes
        self.faults = [fault for fault in faults if fault not in ("kill", "power")]
        self.chain = ChaosChain(set(faults), seed, stores=stores, regions=regions,
                                rules=os.path.join(HERE, "rules.json"))
        self.shift = Shift()
        self.tills = []
        self.figures = {}

    def __enter__(self):
        self.chain.__enter__()
        try:
            self.chain.lift_quotas()
            self.start_tills()
        except BaseException:
            self.__exit__(*sys.exc_info())
            raise
        self.proof = Proof(self.chain, self.tills)
        self.striker = Striker(self.chain, self.tills, random.Random(self.seed), self.say)
        return self

    def __exit__(self, kind, value, trace):
        self.send_home(1 if value is not None else None)
        if value is not None:
            kept = tempfile.mkdtemp(prefix="trib-beaten.")
            shutil.copytree(os.path.join(self.chain.dir, "log"), kept, dirs_exist_ok=True)
            print(f"chaos: seed {self.seed} failed, logs in {kept}: {value}", flush=True)
        self.chain.__exit__(kind, value, trace)

    def send_home(self, patience=None):
        """End the tills. Waits for each at most `patience` seconds; None: for ever."""
        self.shift.end()
        for till in self.tills:
            till.join(patience)

    def say(self, text):
        """Print how far we are, unless we are to be quiet."""
        if not self.is_quiet:
            print(f"chaos: {time.monotonic() - self.began:6.1f} s: {text}", file=sys.stderr,
                  flush=True)

    def pair(self, store, lane):
        """Pair a lane of the store. Returns the lane's token."""
        code = self.chain.tribctl("lane", "pair", "--lane", str(lane), node=store)["code"]
        answer = Lane(store["url"], "").post("/v1/pair", {"code": code})
        if answer.status != 201:
            raise AssertionError(answer)
        return answer.body["token"]

    def start_tills(self):
        """Start some tills at each store. They do not use lane 1: the chain itself has it."""
        travelling = Cards()
        for store in self.chain.stores():
            for lane in range(2, 2 + self.lanes):
                self.tills.append(Till(self.shift, store, lane, self.pair(store, lane), travelling,
                                       self.seed))
        travelling.numbers += [till.open_card() for till in self.tills]
        for till in self.tills:
            till.start()

    def account(self):
        """Let the tills finish, wait until all is booked, and check all their answers."""
        self.shift.close()
        self.striker.failed_tills()
        self.chain.wait_booked()
        self.figures = self.proof.check()
        self.say(", ".join(f"{name} {value}" for name, value in self.figures.items()))

    def strike(self, kills):
        """Kill daemons that many times, with the other faults in between, and check all after every
        few kills."""
        rng = self.striker.rng
        while self.striker.kills < kills:
            self.shift.open()
            end = min(kills, self.striker.kills + ROUND)
            others = rng.sample(self.faults, len(self.faults))
            while self.striker.kills < end:
                self.striker.strike("kill")
                if others and rng.random() < 0.5:
                    self.striker.strike(others.pop())
            for fault in others:
                self.striker.strike(fault)
            self.account()
        counts = collections.Counter()
        for till in self.tills:
            counts += till.counts
        self.figures.update(kills=self.striker.kills, faults=dict(self.striker.struck),
                            unsynced_writes=self.chain.unsynced,
                            **dict(sorted(counts.items())))


__all__ = ["ChaosRun", "Wedged"]
