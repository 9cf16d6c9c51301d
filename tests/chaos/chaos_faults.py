"""The faults that strike a chain at work. Each fault is a method of Striker: it breaks something,
fixes it, and returns when the broken part does its work again.

    kill       kill -9 of a daemon, at any time, as it starts, or in the midst of a commit
    power      each kill is a power cut: a part of what was not fsynced is lost (not PostgreSQL's)
    postgres   PostgreSQL is stopped as by a crash, or loses a process to kill -9
    link       a link upwards is cut, resets or delays
    slow       a disk is slow, perhaps HQ's
    clock      a host's clock is wrong
    disk       a disk is full, perhaps HQ's"""

import collections
import contextlib
import os
import signal
import subprocess
import time

from chaos_tills import PATIENCE
from harness import ChainError, cluster, wait_until


POINTS = {
    "store": ("store.before_append", "store.mid_append", "store.after_append",
              "store.before_commit", "store.after_commit", "store.after_release"),
    "relay": ("relay.before_commit", "relay.after_commit", "relay.before_forward"),
    "hq": ("hq.before_copy", "hq.before_commit", "hq.after_commit")}


class Striker:
    """Breaks one thing after the other, at random."""

    def __init__(self, chain, tills, rng, say):
        self.chain = chain
        self.tills = tills
        self.rng = rng
        self.say = say
        self.kills = 0
        self.struck = collections.Counter()
        self.bags = {}  # by fault: names that still have to be struck

    def wait(self, seconds):
        """Let the tills work for a random time, so that faults strike at any moment."""
        time.sleep(self.rng.random() * seconds)

    # Checks that a part works again

    def next_of(self, fault, names):
        """The next name for a fault, in random order. Each name comes once before any comes
        again."""
        if not self.bags.get(fault):
            self.bags[fault] = self.rng.sample(names, len(names))
        return self.bags[fault].pop()

    def next_node(self, fault, has="name"):
        """The next daemon for a fault."""
        nodes = {n["name"]: n for n in self.chain.nodes() if has in n}
        return nodes[self.next_of(fault, sorted(nodes))]

    def answers_of(self, store):
        """How many of the store's operations were acknowledged to its tills."""
        return sum(len(t.reported) for t in self.tills if t.store == store["store"])

    def booked_of(self, store):
        """The last entry that the store knows to be booked; -1 if the store does not answer."""
        health = self.chain.health(store)
        return health["seq"]["booked"] if health else -1

    def failed_tills(self):
        """Raise the error of a till that failed, if there is one."""
        for till in self.tills:
            if till.failure:
                raise till.failure

    def wait_more(self, count, what):
        """Wait until count() is more than it is now."""
        before = count()

        def has_more():
            self.failed_tills()
            return count() > before

        wait_until(has_more, PATIENCE, what)

    def wait_work(self, node):
        """Wait until the daemon does its work again."""
        if node["section"] == "store":
            self.wait_more(lambda: self.answers_of(node), f"{node['name']} serves its tills, which")
            return
        below = [s for s in self.chain.stores()
                 if node["section"] == "hq" or s["region"] == node["region"]]
        store = self.rng.choice(below)
        self.wait_more(lambda: self.booked_of(store),
                       f"{store['name']} is booked after the end of {node['name']}, which")

    # Faults

    def strike(self, fault):
        """Cause the fault of that name."""
        self.struck[fault] += 1
        getattr(self, fault)()

    def kill(self):
        """kill -9 of a daemon, now and then of two, or again while it starts."""
        nodes = self.chain.nodes()
        weights = [{"hq": 4, "relay": 3, "store": 2}[n["section"]] for n in nodes]
        struck = self.rng.choices(nodes, weights, k=2 if self.rng.random() < 0.15 else 1)
        struck = list({n["name"]: n for n in struck}.values())
        self.wait(0.1)
        for node in struck:
            self.chain.kill(node)
            self.kills += 1
        self.say(f"kill -9 {' '.join(n['name'] for n in struck)}")
        for node in struck:
            prng = self.rng.random()
            if prng < 0.15:
                self.kill_at_start(node)
            elif prng < 0.4:
                self.die_at_work(node)
            self.chain.start(node)
        if self.rng.random() < 0.8:  # otherwise the next fault strikes while they start
            for node in struck:
                self.wait_work(node)

    def kill_at_start(self, node):
        """Start it, and kill it before it is ready, or just then."""
        running = self.chain.process(node["name"])
        self.chain.spawn(node)
        self.wait(0.1)
        if cluster.process.end([running], signal.SIGKILL, 20):
            raise AssertionError(f"{node['name']} did not end after SIGKILL")
        self.kills += 1
        self.say(f"kill -9 {node['name']} as it starts")

    def die_at_work(self, node):
        """Start it so that it dies at a fault point, where its death would hurt most."""
        fault = f"{self.rng.choice(POINTS[node['section']])}:{self.rng.randrange(1, 20)}"
        running = self.chain.process(node["name"])
        os.environ["TRIB_FAULT"] = fault
        try:
            self.chain.start(node)
        except ChainError:
            if running.pid is not None:
                raise
        finally:
            del os.environ["TRIB_FAULT"]

        def is_dead():
            self.failed_tills()
            return running.pid is None

        wait_until(is_dead, PATIENCE, f"the death of {node['name']} at {fault}")
        self.kills += 1
        self.say(f"{node['name']} died at {fault}")

    def postgres(self):
        """Stop PostgreSQL, or kill one of its processes, amid commits, and start it again."""
        hq = self.chain.hq()
        if self.rng.random() < 0.5:
            self.say("PostgreSQL is stopped as by a crash")
            self.control_postgres("stop", "immediate")
            self.wait(1)
        else:
            (pid,), = self.chain.sql("SELECT pid FROM pg_stat_activity WHERE datname ="
                                     " current_database() AND pid <> pg_backend_pid()"
                                     " ORDER BY random() LIMIT 1")
            self.say("kill -9 of a process of PostgreSQL")
            with contextlib.suppress(ProcessLookupError):
                os.kill(int(pid), signal.SIGKILL)
        self.control_postgres("start")
        self.wait_work(hq)

    def control_postgres(self, *args):
        """Run deploy/postgres.sh for the chain's own cluster."""
        subprocess.run([os.path.join(cluster.TOP, "deploy/postgres.sh"), args[0], self.chain.dir,
                        *args[1:]], check=True, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)

    def link(self):
        """Break a link, and perhaps kill a daemon meanwhile."""
        node = self.next_node("link", "link")
        mode = self.rng.choice(("blackhole", "reset", f"delay {self.rng.randrange(50, 2000)}"))
        self.say(f"the link of {node['name']}: {mode}")
        self.chain.cut(node, mode)
        try:
            self.wait(3)
            if self.rng.random() < 0.3:
                self.kill()
        finally:
            self.chain.heal(node)
        self.wait_work(node)

    def slow(self):
        """Make one disk slow: an fsync takes up to some seconds."""
        node, ms = self.next_node("slow"), self.rng.choice((50, 500, 3000))
        self.say(f"the disk of {node['name']} takes {ms} ms")
        if node["section"] == "hq":
            self.delay_books(min(ms, 100))
        else:
            self.chain.set_delay(node, ms)
        try:
            self.wait(max(2, 3 * ms / 1000))
        finally:
            if node["section"] == "hq":
                self.delay_books(0)
            else:
                self.chain.set_delay(node, 0)
        self.wait_work(node)

    def delay_books(self, ms):
        """Make PostgreSQL wait so long before it flushes a commit."""
        for setting in (f"commit_delay = {ms * 1000}", "commit_siblings = 0"):
            self.chain.sql(f"ALTER SYSTEM SET {setting}")
        self.chain.sql("SELECT pg_reload_conf()")

    def clock(self):
        """Set a host's clock wrong, and right again."""
        node = self.next_node("clock")
        seconds = self.rng.choice((-1, 1)) * self.rng.choice((2, 60, 1000, 20000, 400000))
        self.say(f"the clock of {node['name']} is off by {seconds} s")
        self.chain.set_clock(node, seconds)
        try:
            self.wait(3)
            if self.rng.random() < 0.3:
                self.kill()
        finally:
            self.chain.set_clock(node, 0)
        self.wait_work(node)

    def disk(self):
        """Fill a disk for a while. If its daemon ends meanwhile, we start it again, as the host
        would."""
        name = self.next_of("disk", sorted(self.chain.rooms))
        room = self.chain.rooms[name]
        node = self.chain.hq() if name == "pg" else next(n for n in self.chain.nodes()
                                                         if n["name"] == name)
        self.say(f"the disk of {name} is full")
        room.leave(self.rng.choice((0, 4096, 100000, 1000000)))
        try:
            self.wait(2)
            room.leave(0)
            self.wait(2)
        finally:
            room.empty()
        if name == "pg":
            self.control_postgres("start")
        elif self.chain.process(name).pid is None:
            self.say(f"{name} had ended")
            self.chain.start(node)
        self.wait_work(node)
