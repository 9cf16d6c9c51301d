"""A chain whose clocks can be moved while it runs, by libfaketime and, for PostgreSQL, by postgres_clock.c.
Monotonic clocks stay as they are."""

import contextlib
import glob
import os
import shutil
import subprocess

from cluster import Chain
from text import ChainError, tr

LIBRARY = "/usr/lib/*/faketime/libfaketimeMT.so.1"


def preloaded():
    """Path of the library. The build may only just have installed it."""
    for path in glob.glob(LIBRARY):
        return path
    raise ChainError(tr("the package libfaketime is missing; run deploy/install.sh",
                        "缺少 libfaketime 软件包；请先运行 deploy/install.sh"))


class FakeTimeChain(Chain):
    """Each machine has a file with its clock's offset. Clocks are named as the daemons are (hq, relay-1, store-0101),
    and postgres."""

    def __init__(self, *args, **options):
        super().__init__(*args, **options)
        self.pids = []

    def has_fake_clock(self, name):
        """Whether the machine gets a clock that we can move, when it is started next."""
        return True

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
        if not self.has_fake_clock(name):
            return []
        if not os.path.exists(self._clock(name)):
            self.set_clock(name, 0)
        return ["env", f"LD_PRELOAD={preloaded()}", "FAKETIME_NO_CACHE=1", "NO_FAKE_STAT=1",
                "FAKETIME_DONT_FAKE_MONOTONIC=1", f"FAKETIME_TIMESTAMP_FILE={self._clock(name)}"]

    def command(self, node):
        return [*self._moved(node["name"]), *super().command(node)]

    def spawn(self, node):
        self.pids.append(super().spawn(node))
        return self.pids[-1]

    def _start_postgres(self):
        """Start it, and then start it again with a clock that we can move. That clock must show the true time until
        the server is up, because pg_ctl ignores a server that seems to have started before pg_ctl did."""
        conninfo = super()._start_postgres()
        if not self.has_fake_clock("postgres"):
            return conninfo
        folder = os.path.join(self.dir, "pg")
        data, moved = os.path.join(folder, "data"), os.path.join(folder, "postgres")
        with open(os.path.join(data, "postmaster.opts"), encoding="utf-8") as f:
            program = f.read().split()[0]
        library = shutil.copy(os.path.join(self.programs, "deploy/postgres-clock.so"), folder)
        if not os.path.exists(self._clock("postgres")):
            self.set_clock("postgres", 0)
        with open(moved, "w", encoding="utf-8") as f:
            f.write(f'#!/bin/sh\nLD_PRELOAD={library} TRIB_CLOCK_FILE={self._clock("postgres")} exec {program} "$@"\n')
        for path in (moved, library):
            os.chmod(path, 0o755)
        owner = os.stat(data)
        user = {"user": owner.st_uid, "group": owner.st_gid, "extra_groups": []} \
            if os.geteuid() == 0 else {}
        subprocess.run([os.path.join(os.path.dirname(program), "pg_ctl"), "-D", data, "-p", moved,
                        "-l", os.path.join(folder, "log"), "-w", "-s", "restart"], check=True,
                       cwd="/", stdin=subprocess.DEVNULL, timeout=120, start_new_session=True,
                       env={"PATH": "/usr/bin:/bin", "LC_ALL": "C.UTF-8", "TZ": "UTC"}, **user)
        return conninfo

    def remove_shared_memory(self):
        """Remove the files that libfaketime has left of processes that have ended."""
        for pid in self.pids:
            for left in glob.glob(f"/dev/shm/*faketime_*_{pid}"):
                with contextlib.suppress(OSError):  # another user's, of an older process
                    os.unlink(left)
