"""HQ alone, for benchmarks: PostgreSQL, trib-hq, and journals of stores that wait to be
booked."""

import contextlib
import csv
import json
import os
import subprocess
import time

import bench
from bench import BenchError, run_program, run_quietly, wait_until
from programs import pick_psql

SETTINGS = ("shared_buffers=1GB", "max_wal_size=16GB", "checkpoint_timeout=1h",
            "wal_level=logical")
GROUP = 8192  # rows that trib-hq commits at a time, if it has so many


class HqAlone:
    """HQ in a folder of its own. PostgreSQL runs during the `with`."""

    def __init__(self, programs, directory, settings=()):
        self.settings = settings  # more of them for PostgreSQL
        self.programs = programs
        self.dir = directory
        self.data = os.path.join(directory, "data")
        self.process = None
        self.postgres = None
        self.environment = {}  # more variables for trib-hq

    def __enter__(self):
        try:
            self.start_postgres()
            self.postgres = self._cluster("conninfo")
            run_quietly(self.program("ctl/tribctl"), "db", "migrate", "--postgres", self.postgres,
                        "--dir", os.path.join(bench.TOP, "migrations"))
            self.sql("SELECT trib.set_quota(NULL, NULL, '', 'none', NULL, 'time runs faster here')")
            with open(os.path.join(self.dir, "hq.conf"), "w", encoding="ascii") as f:
                f.write(f"[hq]\ndata_dir = {self.data}\npostgres = {self.postgres}\n"
                        "dual_approval = no\n"
                        "listen = tcp://127.0.0.1:0\nenroll_listen = tcp://127.0.0.1:0\n"
                        f"http_listen = 127.0.0.1:0\nconsole_dir = {self.program('console')}\n")
            self.start()
            self.stop()  # this has made its keys, and the chain's rows
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        self.stop()
        self._cluster("stop", "immediate")

    def program(self, path):
        """Path of a built program."""
        return os.path.join(self.programs, path)

    def _cluster(self, verb, *args):
        return run_quietly(os.path.join(bench.TOP, "deploy/postgres.sh"), verb, self.dir,
                           *args).strip()

    def now_ms(self):
        """The time by HQ's clock."""
        return int(time.time() * 1000)

    def start_postgres(self):
        self._cluster("start", *SETTINGS, *self.settings)

    def restart_postgres(self):
        """Restart PostgreSQL like after a crash."""
        self._cluster("restart", "immediate")

    def database(self, name):
        """Connection string of another database of the same server."""
        return self.postgres.replace("dbname=tributary", f"dbname={name}")

    def sql(self, *statements, database=None):
        """Run the statements one by one. Returns the rows of the last one, as lists of texts."""
        argv = [pick_psql(), "-XAtq", "--csv", "-v", "ON_ERROR_STOP=1", "-d",
                self.database(database) if database else self.postgres]
        for statement in statements:
            argv += ["-c", statement]
        return list(csv.reader(run_quietly(*argv).splitlines()))

    def endpoints(self):
        """The addresses of the running trib-hq; None while it is not ready."""
        try:
            with open(os.path.join(self.data, "endpoints.json"), encoding="ascii") as f:
                return json.load(f)
        except FileNotFoundError:
            return None

    def start(self):
        """Start trib-hq. Returns when relays can connect."""
        if self.endpoints():
            os.unlink(os.path.join(self.data, "endpoints.json"))
        with open(os.path.join(self.dir, "log"), "ab") as log:
            self.process = subprocess.Popen(
                [self.program("hq/trib-hq"), "--config", os.path.join(self.dir, "hq.conf")],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, env={**os.environ, **self.environment})
        if not wait_until(lambda: self.endpoints() or self.process.poll() is not None, 60) or \
                self.process.poll() is not None:
            with open(log.name, encoding="utf-8", errors="replace") as f:
                raise BenchError(f"trib-hq did not start: {f.read()[-500:]}")

    def stop(self):
        """End trib-hq."""
        if self.process is not None:
            self.process.terminate()
            self.process.wait(timeout=60)
            self.process = None

    def write_journals(self, stores, entries, batch, first=1001, last_ms=None, days=None, pool=None):
        """Make stores, from node `first` on, that did `entries` operations each. HQ knows
        the stores, but has booked none of their entries. Returns the path of their journals.
        `pool` is a file with the value for their cross-store sales: see programs/journals_grants.h."""
        path = os.path.join(self.dir, "journals")
        rows = run_quietly("env", *([f"TRIB_BENCH_POOL={pool}"] if pool else []),
                           self.program("tests/bench/bench-journals"), self.data, str(first),
                           str(stores), str(entries), str(batch), path, *(str(n) for n in (last_ms, days) if n))
        with open(path + ".sql", "w", encoding="ascii") as f:
            f.write(rows)
        run_quietly(pick_psql(), "-Xq1", "-v", "ON_ERROR_STOP=1", "-d", self.postgres, "-f",
                    path + ".sql")
        return path

    def feed(self, journals, step=0, meanwhile=contextlib.nullcontext):
        """Let trib-hq book the journals. Returns the figures of bench-feed, and the CPU seconds of
        trib-hq and of PostgreSQL's processes that write for it."""
        self.start()
        try:
            at = self.endpoints()
            writers = [row[0] for row in self.sql("SELECT pid FROM pg_stat_activity WHERE"
                                                  " application_name = 'trib-hq'")]
            before = self._cpu(writers)
            with meanwhile():
                got = run_program(self.program("tests/bench/bench-feed"), journals, at["listen"],
                                  at["curve_key"], str(step))
                after = self._cpu(writers)
            got["hq_cpu_seconds"] = after[0] - before[0]
            got["server_cpu_seconds"] = after[1] - before[1]
            return got
        finally:
            self.stop()

    def _cpu(self, writers):
        return self.cpu_seconds(self.process.pid), sum(map(self.cpu_seconds, writers))

    @staticmethod
    def cpu_seconds(pid):
        """CPU time of all the process's threads so far."""
        total = 0
        for task in os.listdir(f"/proc/{pid}/task"):
            with (contextlib.suppress(FileNotFoundError, ProcessLookupError),  # the thread has just ended
                  open(f"/proc/{pid}/task/{task}/schedstat", encoding="ascii") as f):
                total += int(f.read().split()[0])
        return total / 1e9
