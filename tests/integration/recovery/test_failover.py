"""`failover = synchronous`: a second trib-hq waits, takes over, and knows a promotion from a restore.

Most tests run two trib-hq beside a plain PostgreSQL, which is faster than Patroni. tests/chaos/failover has the large
form."""

import json
import os
import pathlib
import shutil
import subprocess
import urllib.request

import pytest

from doctor_case import Examining, run_alerts
from ha_case import add_standby, change_key, mode_of, needs_patroni
from harness import BUILD, TOP, Numbered, http, processes_of, scratch_dir, wait_until
from programs import pick_psql, run_program
from restore_case import BackedUpChain
from standby import Standby as Replica

import ha  # harness has put deploy/trial on the path


def text_of(url):
    with urllib.request.urlopen(url, timeout=10) as answer:
        return answer.read().decode()


def file_of(hq, name):
    path = pathlib.Path(hq["data"], name)
    return path.read_text("utf-8") if path.exists() else None


class FailoverCase(Numbered, Examining):
    def finds(self, hq, code):
        """Wait until the doctor finds this at a trib-hq; returns all findings."""
        def found():
            findings = self.examine("--config", hq["config"])
            return findings if code in findings else None

        return wait_until(found, what=f"{code} is found, which")

    def log(self, hq):
        return pathlib.Path(self.chain.log(hq["name"])).read_text("utf-8")

    def wait_for_reports(self, hq, n):
        """Wait until a standby has reported to the database so many more times."""
        seen = set()
        query = f"SELECT seen_at FROM trib.standby WHERE name LIKE '%:{hq['data']}'"
        wait_until(lambda: seen.update(map(tuple, self.chain.sql(query))) or len(seen) > n)

    def term(self):
        return int(self.chain.sql("SELECT term FROM trib.failover")[0][0])

    def sell_elsewhere(self, home, other):
        """Top up a new card in one store, and spend from it in another. That needs an HQ that decides."""
        card = f"card-{next(self.numbers)}"
        self.chain.till(home, "POST", "/v1/cards", {"card_no": card})
        self.chain.till(home, "POST", "/v1/top-ups", {"order_no": card, "card_no": card, "paid": 900, "tender": "cash"})
        wait_until(lambda: self.chain.till(other, "POST", "/v1/sales", {
            "order_no": f"o{next(self.numbers)}", "card_no": card, "amount": 500})[0] == 201, 120)


@pytest.mark.extended
@pytest.mark.race
class Waiting(FailoverCase):
    """The first trib-hq is active at the beginning and at the end of each test."""

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(BackedUpChain(stores=1))

    def add(self, **options):
        hq = add_standby(self.chain, f"hq-{next(self.numbers)}", **options)
        self.addCleanup(self.chain.sql, "DELETE FROM trib.standby")
        self.addCleanup(lambda: self.chain.process(hq["name"]).pid and self.chain.kill(hq))
        return hq

    def test_waiting_is_a_normal_state_that_both_doctors_report(self):
        standby = self.add()

        here = self.finds(standby, "standby_waiting")

        self.assertEqual([f for f in here.values() if f["state"] == "problem"], [])
        # For a moment, HQ still has the report of the previous test's standby.
        wait_until(lambda: standby["data"] in self.finds(self.chain.hq(), "standby_ok")["standby_ok"]["found"])
        self.assertEqual(http(f"{standby['url']}/readyz")[0], 503)
        self.assertIn("\ntributary_hq_standby 1\n", text_of(f"{standby['url']}/metrics"))
        self.assertEqual(http(f"{standby['url']}/v1/stores", token=standby["token"])[2]["error"]["code"], "standby")
        self.assertNotRegex(self.log(standby), r"(?m)^<[0-4]>")

    def test_the_standby_has_the_recipients_of_alerts_and_leaves_the_sending_to_the_active_one(self):
        hq, standby = self.chain.hq(), self.add()
        self.finds(standby, "standby_waiting")
        url = f"{hq['url']}/v1/alert-recipients"
        http(url, "POST", hq["token"], {"name": "it", "via": "wecom", "url": "https://robot.invalid/", "reason": "r"})
        http(f"{url}/it/test", "POST", hq["token"], {})
        wait_until(lambda: "test_ms" in (file_of(standby, "approvals") or ""))

        statuses = [run_alerts(node, https_proxy="http://127.0.0.1:9") for node in (standby, hq)]

        self.assertEqual(statuses, [0, 1], "only the active one's machine tries, and fails")
        http(f"{url}/it/remove", "POST", hq["token"], {"reason": "r"})

    def test_a_standby_s_machine_calls_no_heartbeat_monitor(self):
        hq, standby = self.chain.hq(), self.add()
        self.finds(standby, "standby_waiting")
        url = f"{hq['url']}/v1/alert-recipients"
        http(url, "POST", hq["token"], {"name": "m", "via": "heartbeat", "url": "https://m.invalid/", "reason": "r"})
        self.addCleanup(http, f"{url}/m/remove", "POST", hq["token"], {"reason": "r"})
        wait_until(lambda: "heartbeat" in (file_of(standby, "approvals") or ""))

        statuses = [run_alerts(node, https_proxy="http://127.0.0.1:9") for node in (standby, hq)]

        self.assertEqual(statuses, [0, 1], "only the active one's machine tries, and fails")

    def test_the_doctor_warns_of_a_standby_with_another_version_and_of_none(self):
        self.chain.kill(self.add())

        self.chain.sql("UPDATE trib.standby SET version = '0.9.0'")
        self.assertIn("0.9.0", self.finds(self.chain.hq(), "standby_other_version")["standby_other_version"]["found"])
        self.chain.sql("UPDATE trib.standby SET seen_at = now() - interval '61 seconds'")
        self.assertEqual(self.finds(self.chain.hq(), "standby_missing")["standby_missing"]["state"], "warning")
        self.assertIn("\ntributary_hq_standby_missing 1\n", text_of(f"{self.chain.hq()['url']}/metrics"))

    def test_a_standby_with_other_keys_never_takes_over(self):
        standbys = [self.add(change=change_key(name)) for name in ("account.key", "node.keys", "records.key")]
        self.finds(self.chain.hq(), "standby_other_keys")
        term = self.term()

        self.chain.kill(self.chain.hq())
        self.addCleanup(self.chain.start, self.chain.hq())
        for standby in standbys:
            self.wait_for_reports(standby, 2)

        self.assertEqual((self.term(), *map(mode_of, standbys)), (term, *["standby"] * 3))
        self.assertEqual(self.finds(standbys[0], "standby_other_keys")["standby_other_keys"]["state"], "problem")

    def test_a_frozen_process_that_has_lost_its_term_has_no_session_left_and_exits(self):
        first, standby = self.chain.hq(), self.add(has_own_address=True)
        sessions = f"trib.sessions_of({self.chain.sql('SELECT process FROM trib.failover')[0][0]})"
        term = self.term()

        with self.chain.frozen(first):
            self.chain.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'trib-hq'")
            wait_until(lambda: mode_of(standby) == "normal")
            left = self.chain.sql(f"SELECT * FROM {sessions}")
        wait_until(lambda: self.chain.process("hq").pid is None)

        self.assertEqual((left, self.term()), ([], term + 1))
        self.assertIn("event=term_lost", self.log(first))
        self.chain.kill(standby)
        self.chain.start(first)
        self.assertEqual(self.chain.sql(f"SELECT 1 FROM trib.standby WHERE name LIKE '%:{standby['data']}'"), [])

    def test_after_a_reconnect_hq_opens_the_books_only_when_a_synchronous_commit_has_ended(self):
        self.add()
        self.chain.sql("ALTER SYSTEM SET synchronous_standby_names = 'absent'")
        self.chain.sql("SELECT pg_reload_conf()")
        wait_until(lambda: self.chain.sql("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep'"))  # a report

        self.chain.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'trib-hq'")
        # The query that begins a term first checks the schema, and the view shows only that part.
        wait_until(lambda: self.chain.sql("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
                                          " AND application_name = 'trib-hq' AND query LIKE '%book.has_same_files%'"))

        self.assertFalse(self.chain.is_ready(self.chain.hq()))
        self.chain.sql("ALTER SYSTEM RESET synchronous_standby_names")
        self.chain.sql("SELECT pg_reload_conf()")
        wait_until(lambda: self.chain.is_ready(self.chain.hq()))

    def test_another_sessions_wish_for_hqs_locks_does_not_keep_hq_from_reconnecting(self):
        self.chain.kill(self.add())
        locks = "pg_locks l JOIN pg_stat_activity USING (pid) WHERE locktype = 'advisory'"
        ((high, low, parts),) = wait_until(lambda: self.chain.sql(
            f"SELECT classid, objid, objsubid FROM {locks} AND application_name = 'trib-hq reads'"
            " ORDER BY backend_start LIMIT 1"))
        key = f"{high}, {low}" if parts == "2" else (int(high) << 32) + int(low)
        self.enterContext(subprocess.Popen([pick_psql(), f"{self.chain.hq()['postgres']} application_name=other", "-c",
                                            f"SELECT pg_advisory_lock({key})"], stderr=subprocess.DEVNULL))
        end = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = '{}'"
        self.addCleanup(self.chain.sql, end.format("other"))
        wait_until(lambda: self.chain.sql(f"SELECT 1 FROM {locks} AND NOT granted"))
        before = self.log(self.chain.hq()).count("event=books_connected")

        self.chain.sql(end.format("trib-hq"))

        wait_until(lambda: self.log(self.chain.hq()).count("event=books_connected") > before)

    def test_the_active_process_keeps_the_service_address_while_the_database_refuses_to_book(self):
        self.add()
        self.chain.sql("CREATE FUNCTION no_room() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN"
                       " RAISE 'no space left on device' USING ERRCODE = '53100'; END $$;"
                       "CREATE TRIGGER no_room BEFORE INSERT ON trib.booking EXECUTE FUNCTION no_room()")
        self.addCleanup(self.chain.wait_booked)
        self.addCleanup(self.chain.sql, "DROP FUNCTION no_room CASCADE")

        self.chain.till("0101", "POST", "/v1/cards", {"card_no": "refused"})
        self.finds(self.chain.hq(), "booking_refused")

        self.assertEqual(http(f"{self.chain.hq()['url']}/readyz")[0], 200)

    def test_hq_leaves_the_synchronous_replicas_to_patroni_and_reports_an_override(self):
        self.add()
        self.chain.sql("UPDATE trib.backup SET saved_at = now()")
        wal = os.path.join(self.chain.dir, "wal")
        os.mkdir(wal)
        receiver = self.enterContext(subprocess.Popen(
            [os.path.join(os.path.dirname(pick_psql()), "pg_receivewal"), "--synchronous", "-D", wal, "-d",
             f"{self.chain.hq()['postgres']} application_name=trib_backup"], stderr=subprocess.DEVNULL))
        self.addCleanup(receiver.kill)

        self.finds(self.chain.hq(), "barman_untried")  # so HQ has seen the receiver
        self.assertEqual(self.chain.sql("SHOW synchronous_standby_names"), [[""]])
        self.finds(self.chain.hq(), "failover_not_synchronous")
        self.chain.sql("ALTER SYSTEM SET synchronous_standby_names = ''")
        self.chain.sql("SELECT pg_reload_conf()")
        self.assertEqual(self.finds(self.chain.hq(), "failover_overridden")["failover_overridden"]["state"], "problem")
        self.chain.sql("ALTER SYSTEM RESET synchronous_standby_names")
        self.chain.sql("SELECT pg_reload_conf()")


@pytest.mark.extended
@pytest.mark.race
class Records(FailoverCase):
    def test_the_standbys_records_outlast_the_active_process_and_a_restore(self):
        chain = self.chain = self.enterContext(BackedUpChain(stores=1))
        first = chain.hq()
        tokens = {name: chain.tribctl("user", "add", name)["token"] for name in ("lin", "zhao", "wang")}
        member = {"name": "王小明", "phone": "13800130001", "consent": {"text": "Offers by SMS"}}
        account = chain.till("0101", "POST", "/v1/cards", {"card_no": "c1", "member": member})[2]["account"]
        path = f"/v1/accounts/{account}/member"
        wait_until(lambda: http(first["url"] + path, token=first["token"])[2].get("member"))
        chain.restart_with(first, "dual_approval = yes")
        standby = add_standby(chain)
        dump = chain.dump()
        enrol = ("store", "enroll", "0109", "--region", "1", "--new-form", "--reason", "a new store")
        proposal = chain.tribctl(*enrol, token=tokens["lin"], statuses=range(9))
        chain.tribctl("proposal", "approve", str(proposal["id"]), token=tokens["zhao"])
        chain.cut(chain.relay(1), "reset")
        chain.tribctl("user", "disable", "wang", "--reason", "has left")
        status, _, said = http(first["url"] + path, "POST", tokens["lin"], {"clear": ["consent"], "reason": "asked"})
        self.assertEqual(status, 200, said)
        names = ("users", "opt-outs", "audit.last", "approvals")
        wait_until(lambda: all(file_of(standby, name) == file_of(first, name) for name in names))
        self.assertIn("0109", file_of(standby, "approvals"))

        with chain.frozen(standby):
            chain.kill(first)
            chain.load(dump)
        wait_until(lambda: mode_of(standby) == "normal")

        wait_until(lambda: chain.sql("SELECT 1 FROM trib.member_opt_out"))
        wait_until(lambda: chain.sql("SELECT 1 FROM trib.exception WHERE kind = 'audit_log_cut'"))
        self.assertEqual(http(standby["url"] + path, token=tokens["wang"])[0], 401)
        self.assertIn("0109", str(json.loads(file_of(standby, "approvals"))["permits"]))
        self.finds(standby, "books_other_database")


@pytest.mark.extended
@pytest.mark.race
class Promotion(FailoverCase):
    """The primary and the active trib-hq are lost while region 2 is offline."""

    def setUp(self):
        chain = self.chain = self.enterContext(BackedUpChain(stores=3, regions=2))
        self.replica = Replica(chain)
        self.addCleanup(self.replica.run, "pg_ctl", "-D", self.replica.data, "-m", "immediate", "-w", "stop")
        sockets = self.replica.sockets
        chain.restart_with(chain.hq(), f"postgres = host={sockets},{sockets} port=5432,5433 user=tributary")
        chain.hq()["postgres"] = f"host={sockets},{sockets} port=5432,5433 user=tributary dbname=tributary"
        chain._save()
        self.standby = add_standby(chain)
        chain.cut(chain.relay(2), "reset")

    def fail_over(self):
        with self.chain.frozen(self.standby):  # or it would take over on the old primary
            self.chain.kill(self.chain.hq())
            self.chain._postgres("stop", "immediate")
        self.replica.ask("SELECT pg_promote()")
        wait_until(lambda: mode_of(self.standby) == "normal")

    def test_the_standby_continues_on_the_promoted_replica_without_an_operator(self):
        self.sell_elsewhere("0101", "0102")

        self.fail_over()
        self.sell_elsewhere("0101", "0102")

        self.assertIn("event=books_continued unreported=1", self.log(self.standby))
        self.assertEqual(self.chain.sql("SELECT kind FROM trib.exception"), [])

    def test_the_standby_waits_for_the_offline_region_if_the_replica_is_behind(self):
        self.replica.set("synchronous_standby_names", "")
        self.replica.ask("ALTER SYSTEM SET primary_conninfo = ''")
        self.replica.ask("SELECT pg_reload_conf()")
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM pg_stat_replication"))
        self.wait_for_reports(self.standby, 2)

        self.fail_over()

        self.assertNotIn("books_other_database", self.finds(self.standby, "books_message_missing"))


@needs_patroni
@pytest.mark.extended
@pytest.mark.race
class UnderPatroni(FailoverCase):
    def run_chain(self, *args):
        return run_program([os.path.join(TOP, "deploy/chain"), *args, "--dir", self.dir], {"TRIB_BUILD": BUILD}, 400)

    def sell_at(self, code, path, **body):
        store = self.chain.store(code)
        return http(f"{store['url']}/v1/{path}", "POST", store["token"], body)[0] == 201

    def test_a_killed_primary_is_replaced_and_returns_as_a_replica(self):
        self.dir = scratch_dir()
        self.addCleanup(shutil.rmtree, self.dir, ignore_errors=True)
        self.run_chain("up", "--ha", "--stores", "2")
        self.addCleanup(lambda: ha.HaChain(self.dir).end())
        chain = self.chain = ha.HaChain(self.dir)
        old = chain.primary()
        self.sell_at("0101", "cards", card_no="c1")
        self.sell_at("0101", "top-ups", order_no="t1", card_no="c1", paid=900, tender="cash")

        self.run_chain("kill", "--primary")
        wait_until(lambda: self.sell_at("0102", "sales", order_no=f"o{next(self.numbers)}", card_no="c1", amount=500),
                   180)
        self.run_chain("start", "--postgres")

        self.assertNotEqual(chain.primary(), old)
        self.assertIn(wait_until(lambda: chain.role(old), what="Patroni answers, which"), ("replica", "synchronous"))
        self.assertEqual(chain.sql("SELECT kind FROM trib.exception"), [])
        self.run_chain("down")
        wait_until(lambda: not processes_of(self.dir))
