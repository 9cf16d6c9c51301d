"""Keeps a sample chain selling on the true clock: launch.py sample_live DIR. It also closes days and matches bills.
`deploy/chain up` starts it, and `down` ends it. Users may stop stores or cut their links meanwhile, so it
continues after a failed call."""

import os
import random
import signal
import sys
import time

import process
from chain import on_signal
from cluster import Chain
from sample import STATE_FILE
from sample_company import STORES, WEEK
from sample_staff import Staff
from sample_trade import VISITS_A_DAY, Trade, now
from text import ChainError

FIRST_PAUSE_S = 3
CHORES_EVERY_S = 600  # or with each customer, if they come more often
NIGHT_SHARE = 0.01  # an hour that has less than this share of a day's customers belongs to the night


def pause_s(instant, n_members, running_s):
    """The time until the next customer. At first they come often, so that a user sees the figures move. Within an hour
    or two they come as in the history; otherwise today would dwarf all other days in the charts. At night only a
    handful come early, because the history has almost none."""
    share = sum(s.size * s.hours[instant.hour] / sum(s.hours) for s in STORES) / sum(s.size for s in STORES)
    usual_s = 3600 / (n_members * VISITS_A_DAY * WEEK[instant.weekday()] * share)
    return min(FIRST_PAUSE_S + running_s * (4 if share < NIGHT_SHARE else 0.1), usual_s)


def attempt(action, *args):
    """Returns whether it has worked."""
    try:
        action(*args)
        return True
    except (ChainError, OSError) as error:
        print(f"{now():%F %T} {error}", flush=True)
        return False


def work(chain, state, prng, has_customer):
    """Finish the earlier days, and serve the customer if there is one."""
    trade = Trade(chain, state)
    for till in trade.tills.values():
        till.set_time(now())
    if all([attempt(till.close_days) for till in trade.tills.values()]):
        attempt(Staff(chain, trade).match_bills, now().date())
    if has_customer:
        # Any store may have a customer at any hour, because a user may try the chain at night.
        store = prng.choices(STORES, [s.size * (s.hours[now().hour] + 0.1) for s in STORES])[0]
        attempt(trade.serve_somebody, store.code, prng)


def main(directory):
    path = os.path.join(directory, STATE_FILE)
    state, began, prng = process.read_json(path), time.monotonic(), random.Random()
    os.environ["LC_ALL"] = {"en": "C.UTF-8", "zh": "zh_CN.UTF-8"}[Chain(directory).state["sample"]["language"]]
    signal.signal(signal.SIGTERM, on_signal)
    me, served, worked = Chain(directory).process("tills"), began, began
    while True:
        time.sleep(1)
        if me.pid != os.getpid():  # the folder was removed, so `down` could not find this process
            return
        has_customer = time.monotonic() - served >= pause_s(now(), len(state["members"]), served - began)
        if has_customer or time.monotonic() - worked >= CHORES_EVERY_S:
            with process.uninterrupted():  # or else the till's figures would lack an order
                work(Chain(directory), state, prng, has_customer)  # read anew, because a store may have a new host
                process.write_json(path, state)
            worked = time.monotonic()
            if has_customer:
                served = worked


if __name__ == "__main__":
    try:
        main(sys.argv[1])
    except KeyboardInterrupt:
        pass
