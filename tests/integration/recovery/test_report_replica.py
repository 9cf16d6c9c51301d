"""Reports, exports and the books check read a streaming replica, and the primary whenever the replica fails.

The header Trib-As-Of, and `server` of a check, show that the replica has answered. A lock on the primary also holds on
the replica, and keeps the reports running there for as long as a test needs."""

import concurrent.futures
import contextlib
import datetime
import json
import os
import pathlib
import signal
import subprocess
import time

import pytest

import sheets
from counter_case import CounterCase
from harness import http, wait_until
from hq_case import HqCase
from prometheus import Metrics
from standby import Standby

WORK = {"report": ("GET", "reports/sales"), "liability": ("GET", "liability"), "export": ("GET", "members/export"),
        "check": ("POST", "books/check")}


def send(pids, number):
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


class Replica(Standby):
    """An asynchronous standby."""

    def __init__(self, chain):  # pylint: disable=super-init-not-called
        self.chain = chain
        self.sockets = os.path.join(chain.dir, "pg")
        self.data = os.path.join(self.sockets, f"replica-{time.monotonic_ns()}")
        self.run("pg_basebackup", "-D", self.data, "-h", self.sockets, "-U", "tributary", "-R", "-c", "fast", "-N")
        self.start()

    def start(self):
        self.run("pg_ctl", "-D", self.data, "-l", f"{self.data}/log", "-w", "start", "-o",
                 "-c port=5433 -c fsync=off -c max_standby_streaming_delay=-1")

    def kill(self):
        if os.path.exists(f"{self.data}/postmaster.pid"):
            self.run("pg_ctl", "-D", self.data, "-m", "immediate", "-w", "stop")

    @contextlib.contextmanager
    def frozen(self):
        """Meanwhile it sends nothing and closes no connection, like a machine that drops all packets."""
        pids = [int(pathlib.Path(self.data, "postmaster.pid").read_text("ascii").split()[0])]
        os.kill(pids[0], signal.SIGSTOP)
        try:
            pids += map(int, subprocess.check_output(["pgrep", "-P", str(pids[0])]).split())
            send(pids, signal.SIGSTOP)
            yield
        finally:
            send(pids, signal.SIGCONT)


class ReplicaCase(HqCase):
    """Each of the two stores has sold for 10.00 to a card of its own, which has 40.00 left."""

    staff = {"lin": "finance", "zhou": "regional_manager", "wu": "support"}
    lag_s = 60

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for store in ("0101", "0201"):
            cls.chain.till(store, "POST", "/v1/cards", {"card_no": store})
            cls.chain.till(store, "POST", "/v1/top-ups",
                           {"order_no": "T", "card_no": store, "paid": 5000, "tender": "cash"})
            cls.chain.till(store, "POST", "/v1/sales", {"order_no": "S", "card_no": store, "amount": 1000})
        cls.chain.wait_booked()
        wait_until(lambda: cls.chain.sql("SELECT count(*) FROM book.sales_day") == [["2"]])
        cls.chain.sql("CREATE ROLE hq_users LOGIN IN ROLE tributary_users")
        cls.replica = Replica(cls.chain)
        cls.addClassCleanup(cls.replica.kill)
        with open(cls.chain.hq()["config"], "a", encoding="utf-8") as f:
            f.write(f"reports_lag_s = {cls.lag_s}\nliability_wait_s = 30\n"
                    f"postgres_users = {cls.chain.hq()['postgres']} user=hq_users\n")
        cls.chain.restart_with(cls.chain.hq(), f"postgres_reports = host={cls.replica.sockets} port=5433")

    def setUp(self):
        self.wait_for("replica_ok")

    def wait_for(self, code):
        wait_until(lambda: code in [f["code"] for f in self.expect(200, "admin", "GET doctor")["findings"]],
                   what=code, every=0.2)

    def fetch(self, method, path, who=None):
        """Returns (whether the replica has answered, the answer)."""
        token = self.tokens[who or ("wu" if path.startswith("members") else "lin")]
        status, headers, answer = http(f"{self.chain.hq()['url']}/v1/{path}", method, token, timeout=120)
        self.assertEqual(status, 200, answer)
        return "Trib-As-Of" in headers or (method == "POST" and answer.get("server") == "replica"), answer

    def from_replica(self, method, path, who=None):
        """On a busy machine the replica may lag for a moment, so this asks until it has answered."""
        answers = []
        wait_until(lambda: answers.append(self.fetch(method, path, who)) or answers[-1][0], what=path, every=0.2)
        return answers[-1][1]

    def check_figures(self, answers):
        self.assertEqual(answers["report"]["total"]["net"], 2000)
        self.assertEqual(answers["liability"]["principal"], 8000)
        self.assertEqual([row[-1] for row in sheets.read(answers["export"])["Members"][1:]], [40, 40, 80])
        self.assertEqual(answers["check"]["difference"], 0)

    def check_primary(self, results=None):
        results = results or {name: self.fetch(*call) for name, call in WORK.items()}
        self.assertEqual([name for name, (is_from_replica, _) in results.items() if is_from_replica], [])
        self.check_figures({name: answer for name, (_, answer) in results.items()})

    def metrics(self):
        return Metrics(self.chain.hq()["url"])


@pytest.mark.extended
class Reading(ReplicaCase):
    lag_s = 4

    def test_the_replica_serves_reports_exports_and_checks_and_each_has_its_time(self):
        began = datetime.datetime.now(datetime.timezone.utc)

        answers = {name: self.from_replica(*call) for name, call in WORK.items()}
        daily = self.from_replica(*WORK["check"])

        self.check_figures(answers)
        self.assertEqual((daily["difference"], daily.get("full_because")), (0, None))
        self.assertGreater(datetime.datetime.fromisoformat(daily["as_of"]), began)
        self.assertGreaterEqual(sheets.as_of(answers["export"]), began.replace(microsecond=0))
        self.assertGreaterEqual(self.metrics().sum("tributary_hq_report_reads_total", server="replica"), 5)

    def test_a_regional_user_sees_only_their_region_and_by_the_users_login(self):
        report = self.from_replica("GET", "reports/sales?by=store", "zhou")

        self.assertEqual(report["total"]["net"], 1000)
        self.assertEqual(self.replica.ask("SELECT DISTINCT usename FROM pg_stat_activity"
                                          " WHERE application_name = 'trib-hq reports'"), "hq_users")

    def test_other_pages_and_figures_for_a_month_s_end_stay_on_the_primary(self):
        for path in ("today", "liability/months", "reports/result", "quotas", "custody/2025-Q4"):
            with self.subTest(path):
                self.assertFalse(self.fetch("GET", path)[0])

    def test_a_lagging_replica_says_how_old_it_is_until_the_primary_takes_over(self):
        self.addCleanup(self.replica.ask, "SELECT pg_wal_replay_resume()")
        self.replica.stop_replay()
        replayed = self.replica.ask("SELECT trib.rfc3339(at) FROM trib.replica_heartbeat")

        answers = [self.fetch("GET", path) for path in ("reports/sales", "stock", "transactions", "members/count")]
        # The replica lacks the check's own row of the audit log, and would report that as a difference.
        is_from_replica, check = self.fetch(*WORK["check"])

        self.assertEqual([answer["as_of"] == replayed for _, answer in answers], [is_old for is_old, _ in answers])
        self.assertEqual((is_from_replica, check["difference"]), (False, 0))
        self.wait_for("replica_lags")
        self.check_primary()
        self.assertEqual(self.metrics().sum("tributary_hq_replica_usable"), 0)
        self.assertGreater(self.metrics().sum("tributary_hq_replica_lag_seconds"), self.lag_s)

    def test_another_database_of_the_replica_is_not_read(self):
        setting = f"postgres_reports = host={self.replica.sockets} port=5433"
        self.addCleanup(self.chain.restart_with, self.chain.hq(), setting)

        self.chain.restart_with(self.chain.hq(), f"{setting} dbname=postgres")

        self.wait_for("replica_foreign")
        self.check_primary()

    def test_tribctl_says_the_time_of_a_list_that_has_none(self):
        def run():
            return subprocess.run([self.chain.program("tribctl"), "--hq", self.chain.hq()["url"], "-o", "json",
                                   "liability", "show", "--by", "region"], capture_output=True, text=True, check=True,
                                  env={"TRIB_TOKEN": self.tokens["lin"]})

        wait_until(lambda: "these figures are as of 20" in run().stderr)
        self.assertEqual([row["principal"] for row in json.loads(run().stdout)], [4000, 4000])


@pytest.mark.extended
class Failing(ReplicaCase):
    def interrupt(self, fault):
        """Let the fault happen while all four kinds of work run on the replica. Returns their results."""
        # A daily check has two connections.
        waiting = ("SELECT count(DISTINCT CASE WHEN application_name LIKE '%books-check' THEN 0 ELSE pid END)"
                   " FROM pg_stat_activity WHERE wait_event_type = 'Lock'")
        with concurrent.futures.ThreadPoolExecutor() as pool, contextlib.ExitStack() as after:
            with self.chain.locked("trib.report_sum, trib.lot_terms"):
                wait_until(lambda: self.replica.ask("SELECT count(*) FROM pg_locks"
                                                    " WHERE mode = 'AccessExclusiveLock'") == "2")
                running = {name: pool.submit(self.fetch, *call) for name, call in WORK.items()}
                wait_until(lambda: self.replica.ask(waiting) == "4", what="all wait on the replica, which", every=0.1)
                fault(after)
            return {name: future.result() for name, future in running.items()}

    def test_a_replica_that_dies_in_the_middle_and_returns(self):
        results = self.interrupt(lambda _: self.replica.kill())

        self.check_primary(results)
        self.wait_for("replica_down")
        self.check_primary()
        self.replica.start()
        self.from_replica(*WORK["report"])

    def test_a_replica_that_stops_answering_in_the_middle(self):
        def freeze(after):
            after.enter_context(self.replica.frozen())
            wait_until(lambda: self.metrics().sum("tributary_hq_replica_usable") == 0, every=0.2)

        self.fetch(*WORK["check"])  # so that the next one is a daily check

        results = self.interrupt(freeze)

        self.check_primary(results)
        self.from_replica(*WORK["report"])


@pytest.mark.extended
class Foreign(ReplicaCase):
    def test_a_leftover_of_the_last_primary_is_not_read_and_neither_is_a_promoted_one(self):
        self.replica.ask("ALTER SYSTEM SET primary_conninfo = ''")
        self.replica.ask("SELECT pg_reload_conf()")

        self.chain._postgres("restart")  # pylint: disable=protected-access

        self.wait_for("replica_foreign")
        wait_until(lambda: self.ask("lin", "POST books/check")[0] == 200)
        self.check_primary()
        self.replica.ask("SELECT pg_promote()")
        self.wait_for("replica_no_standby")
        self.check_primary()


@pytest.mark.extended
class Counters(CounterCase):
    def test_a_counter_does_not_join_the_users_queue_on_the_replica(self):
        hq, path, replica = self.chain.hq(), "/v1/stock/movements", Replica(self.chain)
        self.addCleanup(replica.kill)
        self.chain.restart_with(hq, f"postgres_reports = host={replica.sockets} port=5433")
        wait_until(lambda: "Trib-As-Of" in http(hq["url"] + path, token=hq["token"])[1], every=0.2)
        self.chain.wait_at_rest()
        last_query = "SELECT max(query_start) FROM pg_stat_activity WHERE application_name = 'trib-hq reports'"
        before = replica.ask(last_query)

        self.manager.expect(200, "POST hq-calls", {"method": "GET", "path": path})

        self.assertEqual((bool(before), replica.ask(last_query)), (True, before))
