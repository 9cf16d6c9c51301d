"""What the integration tests share: a class that starts a chain of its own, and ways to query it.

    with Chain(stores=12, regions=3) as chain:
        chain.replay(path)
        chain.wait_at_rest()
        chain.sql("select ...")
"""

import atexit
import contextlib
import csv
import fcntl
import gzip
import itertools
import json
import os
import pathlib
import re
import runpy
import shutil
import signal
import subprocess
import tempfile
import time
import unittest.mock

TOP = os.path.dirname(os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__)))))
runpy.run_path(os.path.join(TOP, "deploy/trial/launch.py"))  # sets the search path

import cluster  # noqa: E402
import database  # noqa: E402
import text  # noqa: E402
import web  # noqa: E402
from programs import pick_psql, run_program  # noqa: E402

text.is_quiet = True
ChainError = text.ChainError  # for the tests, which import it from here
BUILD = os.path.abspath(os.environ.get("TRIB_BUILD") or os.path.join(TOP, "build"))
POSTGRES = os.path.join(TOP, "deploy/postgres.sh")
DATA = os.path.join(os.path.dirname(TOP), "shared/data")
WORDS = json.loads(pathlib.Path(TOP, "api/words.json").read_text("utf-8"))  # {kind: {code: [Chinese, English]}}
# A parser's process is left out, because its filter of system calls would kill valgrind.
VALGRIND = ("valgrind", "--quiet", "--vgdb=no", "--leak-check=full", "--show-leak-kinds=definite", "--num-callers=30",
            "--trace-children=yes", "--trace-children-skip-by-arg=convert",
            f"--suppressions={TOP}/tests/chaos/valgrind.supp")
# A test does in seconds what a store does in days, and an alert may open long after its cause. So a test chain lifts
# these quotas, unless it has `default_quotas`. The others stay in force.
LIFTED_QUOTAS = ("fetched_own", "fetched_points", "issued", "paid_out", "points_earned", "points_debt", "subsidies",
                 "small_changes", "revived", "awards", "member_records", "member_lookups", "failed_sign_ins", "misses",
                 "cancelled_packages", "online_refunds", "coupons", "unverifiable", "rewards", "gateway_refunds",
                 "cash_refunds", "order_refunds", "paid_by_hand", "online_orders", "ordered_per_account")
# In one snapshot: the names of HQ's jobs that are due, and how far each active host's logs have come. Messages for a
# store without a host are not due, because they wait for its next host.
PROGRESS = """
    WITH active AS (
        SELECT code, i.* FROM trib.incarnation_status i JOIN trib.store USING (store)
        WHERE store > 0 AND i.state = 'active'
    ), due(job) AS (
        SELECT 'settings' FROM active WHERE announced_kinds IS NULL
        UNION SELECT 'facts' FROM trib.facts_due JOIN active USING (store)
        UNION SELECT 'news of members' FROM trib.member_due JOIN active USING (store)
        UNION SELECT 'card decisions' FROM trib.card_due
        UNION SELECT 'recovered card decisions' FROM trib.card_redo_ready
        UNION SELECT 'tier review' FROM trib.tier_review WHERE asked <> '' AND (
            booking < (SELECT max(no) FROM trib.booking) OR swept IS NOT NULL
            OR EXISTS (TABLE trib.tier_review_due) OR EXISTS (TABLE trib.tier_correction))
    )
    SELECT json_build_object(
        'due', ARRAY(TABLE due),
        'are_usual_stores_due', (SELECT booking < (SELECT max(no) FROM trib.booking WHERE store > 0)
                                 FROM trib.refill_cursor),
        'is_followed', (SELECT state = 'following' AND crm.backlog() = 0 AND NOT EXISTS (
            SELECT * FROM book.journal_heads() WHERE seq > 0
            EXCEPT SELECT node, incarnation, seq FROM crm.cursor WHERE reader = 'events') FROM crm.follower),
        'refills', ARRAY(SELECT code FROM active WHERE EXISTS (
            SELECT FROM trib.refill_due d
            WHERE d.store = active.store AND (is_import OR (SELECT trib.refill_quota_left(active.store) > 0)))),
        'regions', ARRAY(SELECT region FROM trib.region WHERE enroll_endpoint IS NOT NULL),
        'hosts', (SELECT json_object_agg(code, ARRAY[booked_seq, down_seq, down_applied]) FROM active))"""


def http(url, method="GET", token=None, body=None, headers=None, timeout=10):
    """web.call(). A store answers with what it knows: if it asked HQ, no test would notice a lost notification."""
    return web.call(url, method, token, body, {"Cache-Control": "max-stale", **(headers or {})}, timeout)


def with_transit(account):
    """HQ's answer about an account, with what is in transit added to its `principal` and `bonus`. A refill may begin at
    any moment, and the console adds it too."""
    moving = [x for x in account["holdings"] if (x["state"], x["unit"]) == ("in_transit", "value")]
    return account | {part: account[part] + sum(x[part] for x in moving) for part in ("principal", "bonus")}


def program(name):
    """Path of a program that is built from deploy/."""
    return os.path.join(BUILD, "deploy", name)


def wait_until(condition, bound=60, what="the condition", every=0.02):
    """Wait until the condition is true; returns its value. AssertionError after the bound (s)."""
    # Many conditions start a program. At fifty checks a second they would take a core from the other tests.
    value = web.wait_until(condition, bound, every, longest=0.25)
    if not value:
        raise AssertionError(f"{what} did not hold within {bound} s")
    return value


def seeds(n=1, first=1):
    """The seeds of a random test, which should be marked `seeded`: n from `first` on, unless the environment chooses
    others. TRIB_TEST_SEED=7 is one seed, TRIB_TEST_SEEDS=7..50 a range, and TRIB_TEST_SEEDS=7.. n from 7 on."""
    chosen = os.environ.get("TRIB_TEST_SEED") or os.environ.get("TRIB_TEST_SEEDS") or f"{first}.."
    start, dots, end = chosen.partition("..")
    if end and int(end) < int(start):
        raise ValueError(f"the range {chosen} has no seed: write FIRST..LAST")
    return range(int(start), int(end) + 1 if end else int(start) + (n if dots else 1))


def later(seconds, act, *args):
    """Delays one side of a race, unless `seconds` is negative. The test's checks must hold for any order."""
    time.sleep(max(seconds, 0))
    return act(*args)


def scratch_dir(on_disk=False):
    """A new folder with a path short enough for sockets. It is in the run's folder, which is usually in memory."""
    return tempfile.mkdtemp(prefix="trib.", dir="/tmp" if on_disk else os.environ.get("TRIB_TEST_RUN", "/tmp"))


def keep_logs(directory):
    """Copy the logs of a chain or a daemon whose folder is about to be removed. run.py keeps them if the class
    fails."""
    home, kept = pathlib.Path(directory), os.environ.get("TRIB_TEST_LOGS")
    for log in [*home.glob("log/*.log"), home / "log", home / "pg/log"] if kept else ():
        with contextlib.suppress(OSError):
            shutil.copyfile(log, os.path.join(kept, f"{home.name}-{log.name}"))


def end_daemon(child):
    """End a Popen, and kill it if that takes long. Only a process that exits by itself writes gcov's counts."""
    child.terminate()
    with contextlib.suppress(subprocess.TimeoutExpired):
        child.wait(5)
    child.kill()
    child.wait()


def processes_of(directory):
    """[(pid, command line)] of all processes that have the folder's path in their command line."""
    found = []
    for pid in filter(str.isdigit, os.listdir("/proc")):
        try:
            with open(f"/proc/{pid}/cmdline", "rb") as f:
                line = f.read().replace(b"\0", b" ").decode(errors="replace")
        except OSError:
            continue
        if directory in line and int(pid) != os.getpid():
            found.append((int(pid), line.strip()))
    return found


def read_rows(path, limit=None):
    """The rows of a CSV file, plain or gzip, as dictionaries."""
    opened = gzip.open if path.endswith(".gz") else open
    with opened(path, "rt", encoding="utf-8", newline="") as f:
        rows = csv.DictReader(f)
        return [row for row, _ in zip(rows, range(limit))] if limit else list(rows)


def template_cluster():
    """The data folder of a migrated, stopped cluster, which chains copy. The first call of a run creates it.

    `initdb` and the migrations take five times as long as a copy. Each chain still runs its own server: tests kill it,
    and roles belong to a whole cluster. run.py puts the path of an empty folder into TRIB_TEST_RUN, and removes it
    after the run. Without that variable, the result is "".
    """
    home = os.environ.get("TRIB_TEST_RUN")
    if not home:
        return ""
    template = os.path.join(home, "data")
    with open(os.path.join(home, "lock"), "w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not os.path.exists(template):
            shutil.rmtree(os.path.join(home, "pg"), ignore_errors=True)  # what a failed attempt left
            run_program([POSTGRES, "start", home], timeout=300)
            try:
                conninfo = run_program([POSTGRES, "conninfo", home]).strip()
                run_program([os.path.join(BUILD, "ctl/tribctl"), "db", "migrate", "--dir", f"{TOP}/migrations",
                             "--postgres", conninfo])
                # Otherwise autovacuum would do this in each copy. Our own tables stay as a new chain has them.
                (catalogs,), = database.query(conninfo, "SELECT string_agg(tablename, ', ') FROM pg_tables"
                                                        " WHERE schemaname = 'pg_catalog'")
                database.query(conninfo, f"VACUUM (FREEZE, ANALYZE) {catalogs}")
                database.disconnect(home)
            finally:
                run_program([POSTGRES, "stop", home], timeout=300)
            os.rename(os.path.join(home, "pg", "data"), template)
    return template


class Numbered:
    """Gives each test class its own counter `numbers`, from 1, for cards, orders and stores. With a counter in a shared
    base class, a test's numbers would depend on the classes that ran before it in the same process."""

    def __init_subclass__(cls, **options):
        super().__init_subclass__(**options)
        cls.numbers = itertools.count(1)


class Chain(cluster.Chain):
    """A chain in a folder of its own, which is stopped and removed at the end of the `with`.

    Its database is a copy of the run's template. With `own_cluster`, the chain runs `initdb` and the migrations.
    With `default_quotas`, it does not lift LIFTED_QUOTAS.

    In the suite, HQ's job for usual stores runs at once, so that short tests meet refills and the reserve too. It waits
    a day if the test is marked `without_refills`. docs/internals/project/testing.md lists all that differs from an
    installed chain."""

    is_on_disk = False  # for a test that needs the true duration of fsync

    def __init__(self, stores=3, regions=1, rules=None, own_cluster=False, default_quotas=False, **store_settings):
        super().__init__(scratch_dir(self.is_on_disk))
        self.store_settings = store_settings
        self.shape = (stores, regions, rules)
        self.own_cluster = own_cluster
        self.default_quotas = default_quotas
        self.has_refills = not os.environ.get("TRIB_TEST_WITHOUT_REFILLS")

    def _new_hq(self, name, postgres):
        hq = super()._new_hq(name, postgres)
        if "TRIB_TEST_RUN" in os.environ:  # a benchmark keeps the default
            hq["settings"].update(tier_review_s=0, refill_delay_s=0 if self.has_refills else 86400)
        return hq

    def publish_rules(self, path, *options):
        """Also over a version that came from changes or from a recovery, for which HQ asks for `--as` (CG6)."""
        try:
            return super().publish_rules(path, *options)
        except ChainError as error:
            if not (named := re.search(r"add --as (\d+)", str(error))):
                raise
            return super().publish_rules(path, *options, "--as", named[1])

    def command(self, node):
        if os.environ.get("TRIB_TEST_MEMCHECK") and node["program"] in ("trib-hq", "trib-crm"):
            log = os.path.join(os.environ["TRIB_TEST_LOGS"], f"{node['name']}.%p.valgrind")
            return [*VALGRIND, f"--log-file={log}", *super().command(node)]
        return super().command(node)

    def _template(self):
        return None if self.own_cluster else template_cluster()

    def _create_hq(self, postgres):
        if not self.default_quotas:
            database.query(postgres, "INSERT INTO trib.quota_setting (quota, scope, subject) SELECT quota, scope, ''"
                           f" FROM trib.quota WHERE quota IN {LIFTED_QUOTAS} ON CONFLICT DO NOTHING")
        super()._create_hq(postgres)

    def __enter__(self):
        # If a signal or the alarm ends the run, nothing may call __exit__ of a chain that a class's
        # setup started. So we also end it when the process exits.
        atexit.register(self.abandon)
        try:
            self.up(*self.shape)
        except BaseException:
            self.abandon()
            raise
        return self

    def abandon(self):
        """End the whole chain and remove its folder, without any output."""
        atexit.unregister(self.abandon)
        self.end()
        keep_logs(self.dir)
        shutil.rmtree(self.dir, ignore_errors=True)

    def __exit__(self, kind, value, trace):
        atexit.unregister(self.abandon)
        try:
            if value is not None:
                self.show_logs()
            self.down()
            # `pg_ctl stop` returns shortly before PostgreSQL exits, when its pid file is gone.
            if value is None and not web.wait_until(lambda: not processes_of(self.dir), 10):
                raise AssertionError(f"still running: {processes_of(self.dir)}")
        finally:
            keep_logs(self.dir)
            shutil.rmtree(self.dir, ignore_errors=True)

    def show_logs(self):
        """Print the last lines of all logs, to explain why a test failed."""
        folder = os.path.join(self.dir, "log")
        for name in sorted(os.listdir(folder)):
            end = cluster.tail(os.path.join(folder, name))
            if end:
                print(f"--- {name}\n{end}", flush=True)

    def till(self, code, method, path, body=None, key=None, timeout=15):
        """Send one request as a till of the store; returns (status, headers, JSON)."""
        store = self.store(code)
        headers = {"Idempotency-Key": key} if key else {}
        return http(store["url"] + path, method, store["token"], body, headers, timeout)

    @contextlib.contextmanager
    def fault(self, point):
        """Daemons that are started meanwhile die at this fault point."""
        os.environ["TRIB_FAULT"] = point
        try:
            yield
        finally:
            del os.environ["TRIB_FAULT"]

    def replace(self, code, *options):
        """Give a store a new host, as its admin does. Returns the old one, which is left as it is."""
        old = self.store(code)
        answer = self.tribctl("store", "replace", code, "--yes", "--give-up-queued", "--reason", "it is broken",
                              *options)
        self.new_host(old, answer["code"])
        return old

    @contextlib.contextmanager
    def frozen(self, node):
        """Meanwhile the daemon stands still."""
        pid = self.process(node["name"]).pid
        os.kill(pid, signal.SIGSTOP)
        try:
            wait_until(lambda: ") T " in pathlib.Path(f"/proc/{pid}/stat").read_text("ascii"))
            yield
        finally:
            os.kill(pid, signal.SIGCONT)

    @contextlib.contextmanager
    def offline(self, host):
        """Meanwhile the store has no link. So it can open a card that the chain knows already."""
        self.cut(host, "reset")
        try:
            wait_until(lambda: not self.is_online(host), what=f"{host['name']} is offline, which")
            yield
        finally:
            self.heal(host)
        wait_until(lambda: self.is_online(host), what=f"{host['name']} is online, which")

    def clone(self, host, image):
        """Start one more host from a copy of this one's data, with a line of its own; returns it."""
        copy = {**host, **self._new_node(f"{host['name']}-copy", "trib-store", "store")}
        copy["settings"] = {**host["settings"], "http_listen": self._listen()}
        shutil.copytree(image, copy["data"])
        self._start_link(copy, self.relay(host["region"]))
        self._start_node(copy)
        return copy

    def pair_again(self, host):
        """A host that continues from an old copy has no lanes."""
        host["token"] = self._pair_lane(host, "--lane", "1", "--manager")
        self.state["stores"] = [host if s["name"] == host["name"] else s for s in self.stores()]
        self._save()

    @contextlib.contextmanager
    def locked(self, table, mode="ACCESS EXCLUSIVE"):
        """Meanwhile nobody can read the table. In the mode SHARE, nobody can write it."""
        with subprocess.Popen([pick_psql(), "-XAtq", "-d", self.hq()["postgres"]], stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE, text=True) as session:
            print(f"BEGIN; LOCK {table} IN {mode} MODE; SELECT 1;", file=session.stdin, flush=True)
            session.stdout.readline()
            yield

    def lift_limit(self):
        """For a test whose stores fetch in a minute what real ones do in weeks."""
        for quota in ("fetched", "receipts"):
            self.set_quota(quota, "none")

    def set_quota(self, quota, value, store=None, user=None):
        """Arrange a limit without approval: a number, "none" or "default". Without a store or user, it applies to the
        whole chain."""
        scope = "'store'" if store else "'user'" if user else "NULL"
        self.sql(f"SELECT trib.set_quota('{quota}', {scope}, '{store or user or ''}', '{value}', NULL, 'a test')")

    def restart_with(self, node, setting):
        """Restart a daemon with this line in its configuration, in place of one with the same
        key."""
        key = setting.split()[0]
        with open(node["config"], encoding="utf-8") as f:
            lines = [line for line in f if line.split()[:1] != [key]]
        with open(node["config"], "w", encoding="utf-8") as f:
            f.writelines([*lines, setting + "\n"])
        self.kill(node)
        self.start(node)

    @contextlib.contextmanager
    def hostile_parser(self, node, library):
        """Restart a daemon, and let its parsers load tests/chaos/hostile.c as this library until the block ends."""
        with tempfile.TemporaryDirectory(dir=self.dir) as folder:
            self.kill(node)
            with unittest.mock.patch.dict(os.environ, LD_LIBRARY_PATH=folder):
                self.start(node)
            os.symlink(os.path.join(BUILD, "tests/chaos/hostile.so"), os.path.join(folder, library))
            yield

    def tribctl_status(self, *args, timeout=600):
        """Run tribctl against HQ; returns (exit status, output and errors)."""
        hq = self.hq()
        done = subprocess.run([self.program("tribctl"), "--hq", hq["url"], *args],
                              env={**os.environ, "TRIB_TOKEN": hq["token"]}, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, check=False, timeout=timeout)
        return done.returncode, done.stdout

    def start_replay(self, path, *options):
        """Start trib-replay; returns its process, for finish_replay()."""
        return subprocess.Popen([program("trib-replay"), "--dir", self.dir, "--input", path,
                                 *options], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                stderr=subprocess.PIPE, text=True)

    def finish_replay(self, running, timeout=900):
        """Wait until the replay has ended; returns its summary."""
        try:
            output, errors = running.communicate(timeout=timeout)
        finally:
            if running.poll() is None:
                running.kill()
                running.wait()
        if running.returncode != 0:
            raise AssertionError(f"replay: status {running.returncode}: {output}{errors}")
        return json.loads(output)

    def replay(self, path, *options):
        """Make a file's operations as the stores' tills; returns the replay's summary."""
        return self.finish_replay(self.start_replay(path, *options))

    def wait_booked(self, bound=120):
        """Wait until HQ has booked all that the stores have stored."""
        wait_until(self.is_booked, bound, "everything stored is booked, which")

    def wait_reported(self):
        """Wait until the books show each store as online. A host's first report reaches them with its relay's next
        heartbeat, which can be 5 seconds after its first entries. Until then, pages show its sums as lower bounds."""
        names = {host["store"] for host in self.stores()}
        wait_until(lambda: names <= {row[0] for row in self.sql(
            "SELECT store FROM book.store_status WHERE state = 'online'")}, what="each store has reported, which")

    def wait_at_rest(self, *hosts, with_reports=False, bound=180):
        """Wait until the chain is at rest: all links are up, all entries are booked, each host has applied its whole
        down log and runs the newest rules, no job is due at HQ, and an active trib-crm has followed the books. A
        failure names what was still missing.

        If the test has stopped or disconnected a host, name the hosts that count. HQ sums entries for its reports only
        after some seconds, or when a user asks for one; `with_reports` asks, and waits for that too."""
        pending = None

        def is_at_rest():
            nonlocal pending
            pending = next(self._pending(hosts, with_reports), None)
            return pending is None

        if not web.wait_until(is_at_rest, bound, longest=0.25):
            raise AssertionError(f"the chain is not at rest after {bound} s: {pending}")

    def _pending(self, hosts, with_reports):
        """Yields what keeps the chain from being at rest. The hosts are asked after the database, so that an entry
        which a host writes in between is noticed. HQ is asked before it, because new rules become a due job."""
        hq = self.health(self.hq())
        if not hq or not hq["ready"] or hq["books"] == "asking":
            yield f"HQ reports {hq}"
            return
        if hq["tier_rules_pending"] and hq["books"] == "verified":
            yield "HQ has not begun to apply the new tiers"
        progress = json.loads(database.query(self.hq()["postgres"], PROGRESS, is_prepared=True)[0][0])
        yield from (f"HQ's job is due: {job}" for job in progress["due"])
        if self.has_refills and progress["are_usual_stores_due"]:
            yield "HQ's job is due: usual stores"
        for relay in [self.relay(host["region"]) for host in hosts] or self.state["relays"]:
            if (self.health(relay) or {}).get("uplink") != "open" or relay["region"] not in progress["regions"]:
                yield f"{relay['name']} has no link to HQ"
        for host in hosts or self.stores():
            health, name = self.health(host), host["name"]
            booked, sent, applied = (progress["hosts"] or {}).get(host["store"], (None, 0, 0))
            if not health or health["hq"] != "online":
                yield f"{name} has no link to HQ"
            elif not booked == health["seq"]["booked"] == health["seq"]["stored"]:
                yield f"{name} reports {health['seq']}, and HQ has booked {booked} entries"
            elif not sent == applied == health["down_seq"]:
                yield f"{name} has applied {health['down_seq']} of {sent} messages, and HQ has recorded {applied}"
            elif host["store"] in progress["refills"] and hq["books"] == "verified":
                yield f"a refill of {name} is due"
            elif health["rules_version"] < hq["rules_version"]:
                yield f"{name} runs version {health['rules_version']} of the rules"
        if not progress["is_followed"] and any(map(self.is_ready, self.crms())):
            yield "trib-crm has not followed the books"
        if with_reports and not self._is_summed():
            yield "HQ's job is due: sums of the reports"

    def wait_summed(self):
        """Wait until the reports' worker has summed all booked entries. Unlike wait_at_rest(), it needs no running
        host. Call it before altering a row that the worker reads: its copy would outlast the alteration."""
        wait_until(self._is_summed, what="all booked entries are summed, which")

    def _is_summed(self):
        """Whether the reports' worker has no backlog. If it has one, a request for a report makes it run at once."""
        if not self.sql("SELECT 1 FROM trib.report_backlog"):
            return True
        http(f"{self.hq()['url']}/v1/reports/sales", token=self.hq()["token"], timeout=60)
        return False
