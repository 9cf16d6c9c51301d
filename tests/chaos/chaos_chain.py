"""A chain whose hosts have clocks that can be set, disks that can be slow, and small file systems
that can be full.

    chain = ChaosChain({"clock", "slow", "disk"}, seed, stores=4, regions=2)
    chain.set_clock(node, 3600); chain.set_delay(node, 500); chain.rooms[name].leave(0)

With "power" among the faults, each kill of a store or relay is like a power cut: only a part of
what it had not fsynced is still there. With "valgrind" among the faults, every daemon runs under
valgrind, and chain.end_watch() returns what it found."""

import contextlib
import glob
import os
import random
import signal
import subprocess
import unittest

import chaos_power
from harness import BUILD, VALGRIND, Chain, cluster
from volume import SmallDisk, private_mounts

FAKETIME = "/usr/lib/*/faketime/libfaketimeMT.so.1"
DISK_LIBRARY = os.path.join(BUILD, "tests/chaos/disk.so")
END_SECONDS = 60
VOLUME_MIB = 256
BOOKS_MIB = 1024


class ChaosChain(Chain):
    """A chain that is prepared for these faults. Faults that need no preparation are always
    possible."""

    is_on_disk = True

    def __init__(self, faults, seed, **shape):
        if faults & {"slow", "power"} and not os.path.exists(DISK_LIBRARY):  # the loader would only warn
            raise FileNotFoundError(f"{DISK_LIBRARY} is missing; run deploy/build.sh")
        super().__init__(**shape)
        self.faults = faults
        self.rooms = {}  # by daemon's name, and "pg"
        self.end_mounts = None
        self.pids = []
        self.rng = random.Random(seed)
        self.unsynced = 0  # writes that were not fsynced before a power cut
        if "clock" in faults and not glob.glob(FAKETIME):
            raise unittest.SkipTest("libfaketime is not installed")
        if "disk" in faults:
            self.end_mounts = private_mounts()
            self.store_settings["disk_reserve_mib"] = 8

    def down(self):
        try:
            super().down()
        finally:
            self.forget()

    def forget(self):
        """Remove what is left outside of the chain's folder, or mounted in it."""
        for room in self.rooms.values():
            subprocess.run(["umount", "-l", room.path], check=False)
        self.rooms.clear()
        for pid in self.pids:  # libfaketime leaves files of a killed process
            for left in glob.glob(f"/dev/shm/*faketime_*_{pid}"):
                with contextlib.suppress(OSError):  # another user's, from an older process
                    os.unlink(left)
        if self.end_mounts:
            self.end_mounts()
            self.end_mounts = None

    # Hosts

    def switch(self, node, name):
        """The path that controls a host's clock or disk."""
        return os.path.join(self.dir, "run", f"{node['name']}.{name}")

    def _set(self, node, name, value):
        path = self.switch(node, name)
        with open(f"{path}.new", "w", encoding="ascii") as f:
            f.write(value)
        os.rename(f"{path}.new", path)

    def set_clock(self, node, seconds):
        """Set the host's clock so many seconds ahead of the true time."""
        self._set(node, "clock", f"{seconds:+d}")

    def set_delay(self, node, ms):
        """Make each fsync of the host take so many milliseconds longer."""
        self._set(node, "slow", str(ms))

    def command(self, node):
        env, preloaded = {}, []
        if "clock" in self.faults:
            preloaded += glob.glob(FAKETIME)[:1]
            env.update(FAKETIME_NO_CACHE="1", FAKETIME_DONT_FAKE_MONOTONIC="1", NO_FAKE_STAT="1",
                       FAKETIME_TIMESTAMP_FILE=self.switch(node, "clock"))
            if not os.path.exists(self.switch(node, "clock")):
                self.set_clock(node, 0)
        if self.faults & {"slow", "power"}:
            preloaded.append(DISK_LIBRARY)
            env["TRIB_SLOW"] = self.switch(node, "slow")
        if "power" in self.faults:
            env["TRIB_POWER"] = self.switch(node, "power")
        if preloaded:
            env["LD_PRELOAD"] = ":".join(preloaded)
        watched = [*VALGRIND, "--trace-children=no", f"--log-file={self.log(node['name'])}.valgrind"]
        return ["env", *(f"{k}={v}" for k, v in env.items()),
                *(watched if "valgrind" in self.faults else []), *super().command(node)]

    def end_watch(self):
        """End each daemon with SIGTERM, and start it again without valgrind. Returns what valgrind
        said, by daemon."""
        said = {}
        self.faults.discard("valgrind")
        for node in reversed(self.nodes()):
            if cluster.process.end([self.process(node["name"])], signal.SIGTERM, END_SECONDS):
                raise AssertionError(f"{node['name']} does not end")
            with open(f"{self.log(node['name'])}.valgrind", encoding="utf-8") as f:
                said[node["name"]] = f.read()
            self.start(node)
        return {name: text for name, text in said.items() if text}

    def spawn(self, node):
        if "power" in self.faults:
            kept = self.switch(node, "power")
            os.makedirs(kept, exist_ok=True)
            self.unsynced += chaos_power.cut(kept, node["data"], self.rng)
        self.pids.append(super().spawn(node))
        return self.pids[-1]

    def _new_node(self, name, program, section):
        node = super()._new_node(name, program, section)
        if "disk" in self.faults:
            self.rooms[name] = SmallDisk(os.path.dirname(node["config"]), VOLUME_MIB)
        return node

    def _start_postgres(self):
        if "disk" in self.faults:
            path = os.path.join(self.dir, "pg")
            os.mkdir(path, 0o700)
            self.rooms["pg"] = SmallDisk(path, BOOKS_MIB)
        return super()._start_postgres()
