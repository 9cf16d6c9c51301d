"""Trouble reaches a user, once. A real chain gets each kind of trouble, and a test runs trib-alerts in place of its
timer. So each run stands for a minute."""

import contextlib
import fcntl
import json
import os
import pathlib
import shutil
import subprocess

import pytest

from doctor_case import run_alerts
from harness import TOP, wait_until
from hq_case import WHY, HqCase
from message_providers import KEY_ID, Providers
from ports import free_port
from prometheus import Metrics
from robots import SECRET, Robots
from volume import private_mounts

KEY = "693a91f6-7xxx-4bc4-97a0-0ec2sifa5aaa"
NUMBER = "SELECT store FROM trib.store WHERE code = '%s'"
OF_A_BUSY_MACHINE = {"sync_slow", "db_commit_slow"}


class AlertsCase(HqCase):
    staff = {"lin": "operations", "zhao": "operations"}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.hq, cls.robots = cls.chain.hq(), cls.enterClassContext(Robots())
        cls.chain.restart_with(cls.hq, "private_alerts = yes")

    def setUp(self):
        """Each test begins with a machine that has sent nothing."""
        self.machine, self.env = [self.hq], {}
        wait_until(lambda: self.backup_finding()["state"] == "warning")
        self.wait_calm()
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.offline_relays()"))
        for row in self.expect(200, "lin", "GET alert-recipients")["items"]:
            self.ask_and_approve("lin", f"POST alert-recipients/{row['name']}/remove", WHY)
        for path in pathlib.Path(self.hq["data"]).glob("alerts.*"):
            path.unlink()
        self.chain.sql("DELETE FROM trib.exception")
        self.robots.groups.clear()
        self.robots.refusals.clear()

    def doctor(self, query=""):
        return {f["code"]: f for f in self.expect(200, "admin", f"GET doctor{query}")["findings"]}

    def wait_calm(self):
        """Wait for the end of what a restart causes. Here a second can be three runs."""
        wait_until(lambda: not [f for f in self.doctor().values() if f["state"] != "ok" and
                                f["check"] in ("database", "regions", "stores") and f["code"] not in OF_A_BUSY_MACHINE])

    def add(self, name, via="webhook", group=None, **more):
        body = {"name": name, "via": via, "url": f"{self.robots.url}/{via}/{group or name}?key={KEY}",
                "language": "en", **WHY, **more}
        self.assertEqual(self.ask_and_approve("lin", "POST alert-recipients", body)[0], 202)

    def minutes(self, n):
        """Returns the messages that each group has got meanwhile."""
        self.robots.groups.clear()
        for _ in range(n):
            self.status = run_alerts(*self.machine, **self.env)
        return dict(self.robots.groups)

    def news(self, n):
        """The same with each message as its codes. Those that have ended begin with "-"."""
        self.got = self.minutes(n)
        codes = {group: [sorted(sign + f["code"] for sign, part in (("", "findings"), ("-", "ended"))
                                for f in message[part] if f["code"] not in OF_A_BUSY_MACHINE) for message in messages]
                 for group, messages in self.got.items()}
        return {group: list(filter(None, lists)) for group, lists in codes.items() if any(lists)}

    def text(self, group):
        return "\n".join(message["text"] for message in self.got[group])

    def begin(self, **regions):
        """Add the recipient `it`, and one for each of these regions. They get what is open on a new chain."""
        self.add("it")
        for name, region in regions.items():
            self.add(name, region=region)
        self.assertIn(self.backup_finding()["code"], self.news(3)["it"][0])

    def backup_finding(self):
        """A new chain has a warning about its backup."""
        found = wait_until(lambda: [f for f in self.doctor("?with=texts").values()
                                    if f["check"] == "backup" and f["state"] != "ok"])
        return min(found, key=lambda f: f["state"])

    @contextlib.contextmanager
    def stopped(self, node):
        self.chain.kill(node)
        try:
            yield
        finally:
            self.chain.sql("DROP FUNCTION IF EXISTS public.held CASCADE")  # see last_seen()
            self.chain.start(node)

    def row(self, name):
        return next(row for row in self.tribctl("lin", "alert", "list") if row["name"] == name)


@pytest.mark.extended
class Troubles(AlertsCase):
    @pytest.mark.quick
    def test_a_stopped_hq_is_one_message_and_its_return_another(self):
        self.machine += [self.chain.relay(1), self.chain.store("0101")]
        self.begin(west=2)

        with self.stopped(self.hq):
            self.chain.till("0101", "POST", "/v1/cards", {"card_no": "600077"})
            during, text = self.news(7), self.text("it")
        self.wait_calm()
        after = self.news(5)

        self.assertEqual(during, {"it": [["service_stopped"]], "west": [["service_stopped"]]})
        self.assertIn("PROBLEM: trib-hq does not run\n  What to do: systemctl start trib-hq", text)
        self.assertEqual(after, {"it": [["-service_stopped"]], "west": [["-service_stopped"]]})

    def test_a_stopped_postgresql_is_one_message_without_another_program_s_words(self):
        self.begin()

        subprocess.run([f"{TOP}/deploy/postgres.sh", "stop", self.chain.dir], check=True)
        try:
            during = self.news(3)
        finally:
            subprocess.run([f"{TOP}/deploy/postgres.sh", "start", self.chain.dir], check=True)
            wait_until(lambda: "db_ok" in self.doctor() and "books_closed" not in self.doctor())

        self.assertEqual(during, {"it": [["db_away"]]})
        self.assertIn("PostgreSQL does not answer: see tribctl doctor\n", self.text("it"))

    def test_a_wait_after_an_outage_is_a_further_message_that_says_how_to_end_it(self):
        self.begin()

        with self.stopped(self.chain.relay(2)):
            with self.stopped(self.hq):
                self.chain.sql("UPDATE trib.watermark SET at = now() - interval '20 minutes'")
                for verb in ("stop", "start"):
                    subprocess.run([f"{TOP}/deploy/postgres.sh", verb, self.chain.dir], check=True)
                self.news(3)
            wait_until(lambda: "books_long_outage" in self.doctor())
            (during,), text = self.news(3)["it"], self.text("it")

        self.assertLessEqual({"books_asking", "books_long_outage"}, set(during))
        self.assertIn("a card pays only what its store holds", text)
        self.assertIn("can confirm the restart in the console", text)

    def sell(self, store, days, from_hours, to_hours):
        """The store has sold from and to so many hours after this time of day, so many days ago."""
        self.chain.sql(f"""INSERT INTO trib.slot_total
            SELECT 5, trib.day_at(s, now()) - d, store, now() - d * interval '1 day' + h * interval '1 hour', 36, 1, 1
            FROM trib.store s, unnest(ARRAY{list(days)}) d, unnest(ARRAY[{from_hours}, {to_hours}]) h
            WHERE code = '{store}'""")
        self.addCleanup(self.chain.sql, "DELETE FROM trib.slot_total")

    def last_seen(self, table, row, ago):
        """As if a node that is stopped had been so for longer. HQ may still write its last report, so a trigger holds
        the time until the node is started."""
        self.chain.sql(f"""CREATE OR REPLACE FUNCTION public.held() RETURNS trigger LANGUAGE plpgsql AS
                $$ BEGIN RETURN jsonb_populate_record(NEW, jsonb_build_object(
                    'last_seen', now() - TG_ARGV[0]::interval, 'is_reporting', false)); END $$;
            CREATE OR REPLACE TRIGGER held BEFORE UPDATE ON trib.{table} FOR EACH ROW WHEN (NEW.{row})
                EXECUTE FUNCTION public.held('{ago}');
            UPDATE trib.{table} SET last_seen = NULL WHERE {row}""")

    def store_last_seen(self, code, ago):
        self.last_seen("reported_status", f"store = {self.chain.sql(NUMBER % code)[0][0]}", ago)

    def test_only_a_store_that_is_offline_in_its_usual_hours_is_a_message(self):
        self.begin(east=1, west=2)
        week = range(2, 9)
        cases = {  # the store's age in days, its sales, how long it has been offline, and whether that is a finding
            "at night": (30, [(week, -12, -1)], "30 minutes", False),
            "before it opens": (30, [(week, 0.5, 9)], "11 hours", False),
            "for four minutes": (30, [(week, -2, 2)], "4 minutes", False),
            "on its day of rest": (30, [((2, 3, 4, 5), -2, 2)], "6 minutes", False),
            "on a day when it opens later": (30, [((2, 3, 4, 5), -2, 2), ((6, 7, 8), 1, 2)], "6 minutes", False),
            "in its first week": (4, [((2, 3), -2, 2)], "6 minutes", True),
            "after one late evening": (30, [((2, 3, 4, 5), -9, -1), ((7,), -9, 2)], "6 minutes", False),
            "at night, since the afternoon": (30, [(week, -12, -1)], "3 hours", True),
            "for more than a week": (30, [], "8 days", True),
            "for six minutes": (30, [(week, -2, 2)], "6 minutes", True),
        }

        with self.stopped(self.chain.store("0201")):
            for name, (age, sales, ago, is_finding) in cases.items():
                self.chain.sql(f"DELETE FROM trib.slot_total; UPDATE trib.store SET created_at = now() - "
                               f"interval '{age} days'")
                for sale in sales:
                    self.sell("0201", *sale)
                self.store_last_seen("0201", ago)
                self.assertEqual("store_offline_in_hours" in self.doctor(), is_finding, name)
            during = self.news(5)
        self.wait_calm()

        self.assertEqual(during, {"it": [["store_offline_in_hours"]], "west": [["store_offline_in_hours"]]})
        self.assertEqual(self.news(5), {"it": [["-store_offline_in_hours"]], "west": [["-store_offline_in_hours"]]})

    def test_a_region_s_outage_is_one_message(self):
        self.begin(east=1, west=2)
        self.sell("0201", (2, 3), -2, 2)

        with self.stopped(self.chain.relay(2)):
            wait_until(lambda: "region_offline" in self.doctor())
            self.chain.sql("UPDATE trib.store SET created_at = now()")
            self.last_seen("region", "region = 2", "9 minutes")
            self.store_last_seen("0201", "9 minutes")
            during = self.news(5)

        self.assertEqual(during, {"it": [["region_offline"]], "west": [["region_offline"]]})

    def test_six_offline_stores_of_a_region_are_one_finding(self):
        self.begin(east=1, west=2)
        self.addCleanup(self.chain.sql, ";".join(f"DELETE FROM trib.{table} WHERE store BETWEEN 901 AND 906"
                                                 for table in ("incarnation", "reported_status", "store")))

        self.chain.sql("""INSERT INTO trib.store (store, code, region, entity, time_zone, cutoff_min, state)
            SELECT n, n, 1, 'default', 'Asia/Shanghai', 0, 'enrolled' FROM generate_series(901, 906) n;
            INSERT INTO trib.incarnation
            SELECT copy.* FROM trib.incarnation i, generate_series(901, 906) n, jsonb_populate_record(i,
                jsonb_build_object('store', n,
                                   'sign_key', sha256(n::text::bytea), 'curve_key', sha256(n::text::bytea))) copy
            WHERE i.store = (SELECT store FROM trib.store WHERE code = '0101');
            INSERT INTO trib.reported_status (store, incarnation, last_seen)
            SELECT n, 1, now() - interval '8 days' FROM generate_series(901, 906) n""")

        self.assertEqual(self.news(3), {"it": [["region_stores_offline"]], "east": [["region_stores_offline"]]})

    def test_a_failed_backup_is_one_message(self):
        self.begin()
        self.addCleanup(self.chain.sql, "UPDATE trib.backup SET save_error = NULL")
        proof = os.open(self.hq["data"], os.O_RDONLY)
        self.addCleanup(os.close, proof)
        fcntl.flock(proof, fcntl.LOCK_EX)  # as a long check of the books does

        self.chain.sql("UPDATE trib.backup SET save_error = 'the target is full' WHERE tool = 'restic'")
        wait_until(lambda: self.backup_finding()["state"] == "problem")
        during = self.news(6)

        self.assertEqual(during, {"it": [["backup_failed"]]})

    def test_a_failed_trial_hides_no_failed_backup(self):
        self.begin()
        change = "UPDATE trib.backup SET {} WHERE tool = 'restic'".format
        self.addCleanup(self.chain.sql, change("saved_at = NULL, save_error = NULL, trial_error = NULL"))
        self.chain.sql(change("saved_at = now(), trial_error = 'no space'"))
        wait_until(lambda: "backup_trial_failed" in self.doctor())
        self.minutes(6)

        self.chain.sql(change("save_error = 'the target is full'"))
        wait_until(lambda: "backup_failed" in self.doctor())

        self.assertEqual(self.news(3), {"it": [["backup_failed"]]})

    def test_the_same_address_with_another_kind_is_a_change(self):
        self.add("it", "wecom")
        self.minutes(1)

        self.add("it", "webhook", url=f"{self.robots.url}/wecom/it?key={KEY}")

        self.assertIn("was changed", str(self.minutes(1)["it"]))

    def test_a_certificate_near_its_end_is_a_finding_of_each_daemon_and_one_message(self):
        relay, folder = self.chain.relay(1), self.hq["data"]
        self.machine.append(relay)
        self.begin()
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                        "-days", "1", "-subj", "/CN=hq.example.cn", "-keyout", f"{folder}/tls.key", "-out",
                        f"{folder}/tls.crt"], check=True, capture_output=True)
        for name in "tls.key", "tls.crt":
            shutil.copy(f"{folder}/{name}", relay["data"])

        for node in self.hq, relay:
            self.chain.restart_with(node, f"tls_listen = 127.0.0.1:{free_port()}")
        self.wait_calm()
        during = self.news(5)

        self.assertEqual(during, {"it": [["certificate_expires"] * 2]})
        self.assertIn(f"Warning: the certificate {folder}/tls.crt ends on", self.text("it"))
        shown = [f["texts"]["found"]["en"] for f in self.expect(200, "lin", "GET doctor?with=texts")["findings"]]
        self.assertIn(f"The relay on HQ's machine: the certificate {relay['data']}/tls.crt ends on", "\n".join(shown))

    def test_a_quota_s_alert_is_one_message_that_names_no_member(self):
        self.begin(east=1, west=2)
        self.chain.set_quota("issued", 500, store="0101")
        self.addCleanup(self.chain.set_quota, "issued", "none", store="0101")

        card, account, _ = self.card("0101", paid=1000)
        wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.exception WHERE kind = 'quota_exceeded'"))
        during, sent = self.news(4), json.dumps(self.got)
        self.chain.sql("UPDATE trib.exception SET opened_at = opened_at - interval '2 days'")

        self.assertEqual(during, {"it": [["exceptions_new"]], "east": [["exceptions_new"]]})
        self.assertIn("Quota exceeded: Top-ups and store credit (0101)", sent)
        self.assertNotRegex(sent, f"{card}|{account}")
        self.assertEqual(self.news(5), {})

    def test_a_store_that_answers_nonsense_is_a_finding_and_silences_nothing(self):
        folder = pathlib.Path(self.chain.dir, "liar")
        folder.mkdir()
        (folder / "store.conf").write_text(f"[store]\ndata_dir = {folder}\n")
        self.machine.append({"config": folder / "store.conf"})
        self.add("it")

        (folder / "endpoints.json").write_text(json.dumps({"http": self.robots.url}))
        codes, = self.news(3)["it"]

        self.assertLessEqual({"service_unexamined", self.backup_finding()["code"]}, set(codes))
        self.assertIn("The store on HQ's machine: tribctl doctor cannot examine", self.text("it"))

    def test_a_new_recipient_gets_nothing_that_has_just_gone(self):
        self.begin()
        with self.stopped(self.hq):
            self.minutes(3)
        self.wait_calm()

        self.add("new")

        self.assertNotIn("service_stopped", str(self.news(6)["new"]))

    def test_a_finding_that_comes_and_goes_is_not_repeated(self):
        self.begin()
        path, seen = f"{self.hq['data']}/account.key", []
        self.addCleanup(os.chmod, path, 0o600)

        for mode, minutes in (0o644, 2), (0o600, 2), (0o644, 3), (0o600, 2), (0o644, 1):
            os.chmod(path, mode)
            seen.append(self.news(minutes))

        self.assertEqual(seen, [{}, {}, {"it": [["key_open"]]}, {}, {}])


@pytest.mark.extended
class Recipients(AlertsCase):
    @pytest.mark.quick
    def test_each_kind_of_recipient_gets_a_test_message(self):
        providers = Providers(self.chain.dir)
        providers.start()
        self.addCleanup(providers.stop)
        self.env = {"SSL_CERT_FILE": providers.certificate}
        self.assertEqual(self.doctor()["alerts_no_recipient"]["state"], "warning")
        self.add("wecom", "wecom", language="zh")
        self.add("dingtalk", "dingtalk", secret=SECRET)
        self.add("feishu", "feishu", secret=SECRET)
        self.add("mail", "mail", url=f"smtp://127.0.0.1:{providers.smtp_port}", mail_to="it@example.cn",
                 mail_from=providers.sender, mail_user=KEY_ID, secret=providers.secret, language="zh")
        self.assertEqual(self.doctor()["alerts_not_running"]["state"], "problem")

        for name in "wecom", "dingtalk", "feishu", "mail":
            self.assertEqual(self.tribctl("admin", "alert", "test", name)["delivery"], "testing")
        got = self.minutes(2) | {"mail": providers.received("it@example.cn")}

        english, chinese = ["This is a test. Alerts reach you."], ["这是一条测试消息，告警可以送达。"]
        self.assertEqual({name: [message["text"].splitlines()[1] for message in got[name]] for name in got},
                         {"wecom": chinese, "dingtalk": english, "feishu": english, "mail": chinese})
        self.assertEqual({self.row(name)["delivery"] for name in got}, {"sent"})
        self.assertIn("alerts_ok", self.doctor())

    def test_a_robot_that_refuses_is_reported_to_the_others_and_retried(self):
        self.add("it")
        self.add("robot", "wecom")
        self.robots.refusals["robot"] = f"invalid webhook url {KEY}"

        during, status, row = self.news(6), self.status, self.row("robot")
        self.robots.refusals.clear()
        after = self.minutes(4)

        self.assertEqual((during["it"][1:], "robot" in during), ([["alerts_failing"]], False))
        self.assertEqual((row["delivery"], row["failure"]), ("failed", "93000 invalid webhook url …"))
        self.assertEqual(status, 0, "after three failures it waits")
        self.assertEqual(len(after["robot"]), 1)
        self.assertIn(self.backup_finding()["texts"]["found"]["en"], after["robot"][0]["text"])
        self.assertNotIn("alerts_failing", self.doctor())

    def test_a_change_needs_approval_shows_no_secret_and_is_reported_to_the_old_address(self):
        self.add("it", group="old")
        self.minutes(1)
        secret = pathlib.Path(self.chain.dir, "secret")
        secret.write_text(SECRET + "\n")

        proposal = self.tribctl("lin", "alert", "set", "it", "--via", "feishu", "--url-file", "-", "--secret-file",
                                secret, "--reason", "a new group", stdin=f"{self.robots.url}/feishu/new?key={KEY}\n")
        waiting = self.minutes(1)
        self.tribctl("zhao", "proposal", "approve", proposal["id"])
        changed = self.minutes(2)
        self.tribctl("zhao", "proposal", "approve", self.tribctl("lin", "alert", "remove", "it", "--reason", "x")["id"])
        removed = self.minutes(2)

        self.assertEqual((waiting, proposal["destination"]), ({}, "127.0.0.1/…5aaa"))
        self.assertEqual([message["type"] for message in changed["old"]], ["changed"])
        self.assertIn("now go to 127.0.0.1/…5aaa", changed["old"][0]["text"])
        self.assertEqual([" was removed" in message["text"] for message in removed["new"]], [True])
        tables = self.chain.sql("SELECT p::text FROM trib.proposal p UNION ALL SELECT a::text FROM trib.action a")
        log = pathlib.Path(self.chain.dir, "log", f"{self.hq['name']}.log").read_text()
        self.assertNotRegex(f"{proposal} {tables} {log}", f"{KEY[:12]}|{SECRET}")

    def test_a_wrong_recipient_is_refused(self):
        good = {"name": "it", "via": "feishu", "url": "https://robot.example/hook", **WHY}
        mail = {"via": "mail", "url": "smtps://mail.example", "mail_to": "a@b.cn", "mail_from": "a@b.cn"}
        cases = [({"url": url}, "url") for url in ("ftp://a.example", "https://", "https://me:secret@a.example/",
                                                   "https://a.example\\@b.example/", "smtps://mail.example")]
        cases += [({"via": "wecom", "secret": "s"}, "secret"), ({"region": 9}, "region"), ({"via": "mail"}, "mail_to"),
                  ({**mail, "url": good["url"]}, "url"), ({**mail, "mail_user": "u"}, "mail_user"),
                  ({"via": "heartbeat", "secret": "s"}, "secret"), ({"via": "heartbeat", "region": 1}, "region")]

        refused = [self.ask("lin", "POST alert-recipients", good | wrong)[1]["error"]["param"] for wrong, _ in cases]

        self.assertEqual(refused, [param for _, param in cases])
        self.expect("not_found", "lin", "POST alert-recipients/nobody/test", {})

    def test_nothing_goes_to_a_private_address_or_follows_a_redirect(self):
        self.add("it", url=self.robots.url.replace("127.0.0.1", "localhost") + "/webhook/it")
        self.robots.refusals["it"] = "moved"
        self.tribctl("lin", "alert", "test", "it")
        redirected = self.minutes(1), self.row("it")["failure"]
        self.robots.refusals.clear()
        self.chain.restart_with(self.hq, "private_alerts = no")
        self.addCleanup(self.chain.restart_with, self.hq, "private_alerts = yes")
        self.wait_calm()

        self.tribctl("lin", "alert", "test", "it")
        got = self.minutes(1)

        self.assertEqual(redirected, ({}, "HTTP 307"))
        self.assertEqual((got, self.status), ({}, 1))
        self.assertIn("private_alerts", self.row("it")["failure"])
        for url in "https://127.1/", "https://[::1]/", "https://10.0.0.1/", "http://robot.example/":
            self.expect("bad_value", "lin", "POST alert-recipients", {"name": "a", "via": "wecom", "url": url, **WHY})

    def test_each_day_has_one_summary(self):
        config = pathlib.Path(self.chain.dir, "zone.conf")
        self.machine = [{"config": config}]
        text = pathlib.Path(self.hq["config"]).read_text().replace("time_zone", "# time_zone")
        config.write_text(f"{text}time_zone = Etc/GMT+12\n")
        self.begin(west=2)

        config.write_text(f"{text}time_zone = Etc/GMT-14\n")  # 26 hours later
        with self.stopped(self.hq):
            while_it_starts = self.minutes(1)
        self.wait_calm()
        got = self.minutes(2)

        self.assertEqual(while_it_starts, {})
        self.assertEqual([message["text"].splitlines()[1:] for message in got["west"]], [["All is well."]])
        summary, = (message for message in got["it"] if message["type"] == "summary")
        self.assertRegex(summary["text"], "(?s)Still open:.*backup")

    def test_a_flood_of_exceptions_is_one_message_that_a_robot_takes(self):
        self.add("it", "wecom", language="zh")
        kinds = list(json.loads(pathlib.Path(TOP, "api/words.json").read_text("utf-8"))["exception"])[1:21]
        self.chain.sql(f"INSERT INTO trib.exception (kind, store, evidence) SELECT kind, 1, '{{\"name\": \"王小明\"}}'"
                       f" FROM unnest(ARRAY{kinds}) kind, generate_series(1, 50)")

        message, = self.minutes(4)["it"]

        self.assertRegex(message["text"], r"另有 \d+ 项")
        self.assertNotIn("王小明", message["text"])


@pytest.mark.extended
class Heartbeats(AlertsCase):
    def calls(self, n):
        """Returns the monitors that were called in so many minutes."""
        self.robots.calls.clear()
        self.got = self.minutes(n)
        return list(self.robots.calls)

    def test_a_monitor_is_called_in_each_run_while_hq_and_its_database_answer(self):
        self.add("monitor", "heartbeat")

        well, messages = self.calls(4), self.got
        with self.stopped(self.hq):
            without_hq = self.calls(1)
        self.wait_calm()
        subprocess.run([f"{TOP}/deploy/postgres.sh", "stop", self.chain.dir], check=True)
        try:
            without_database = self.calls(1)
        finally:
            subprocess.run([f"{TOP}/deploy/postgres.sh", "start", self.chain.dir], check=True)
            wait_until(lambda: "db_ok" in self.doctor() and "books_closed" not in self.doctor())

        self.assertEqual((well, messages), (["monitor"] * 4, {}))
        self.assertEqual((without_hq, without_database, self.calls(1)), ([], [], ["monitor"]))

    def test_a_monitor_is_nobody_who_gets_alerts(self):
        def is_somebody_alerted():
            return self.expect(200, "lin", "GET first-steps")["done"]["alerts"], \
                "alerts_no_recipient" not in self.doctor()

        self.add("monitor", "heartbeat")
        alone = is_somebody_alerted()
        self.add("it")
        self.minutes(1)

        self.assertEqual((alone, is_somebody_alerted()), ((False, False), (True, True)))
        self.assertEqual(self.doctor()["alerts_ok"]["recipients"], 1)

    def test_a_failed_call_is_reported_and_delays_no_other(self):
        self.begin()
        self.add("monitor", "heartbeat")
        self.robots.refusals["monitor"] = "deleted"

        calls, text, failed = self.calls(6), self.text("it"), self.row("monitor")
        self.robots.refusals.clear()
        testing = self.tribctl("lin", "alert", "test", "monitor")
        self.minutes(1)

        self.assertEqual(calls, ["monitor"] * 6)
        self.assertIn("alerts do not reach monitor: HTTP 404", text)
        self.assertEqual([row["delivery"] for row in (failed, testing, self.row("monitor"))],
                         ["failed", "testing", "sent"])

    def test_a_former_monitor_gets_no_notice_and_a_group_learns_that_its_alerts_end(self):
        self.add("it")
        self.minutes(1)

        self.add("it", "heartbeat", group="old")
        first, notices = self.calls(1), self.got["it"]
        self.add("it", "heartbeat", group="new")
        changed = self.calls(1)
        self.ask_and_approve("lin", "POST alert-recipients/it/remove", WHY)

        self.assertEqual((first, changed, self.calls(1), self.status), (["old"], ["new"], [], 0))
        self.assertEqual([message["type"] for message in notices], ["removed"])


class DisksCase(AlertsCase):
    @classmethod
    def setUpClass(cls):
        cls.addClassCleanup(private_mounts())
        cls.disks = []
        cls.addClassCleanup(cls.remove_disks)  # after the chain has ended
        super().setUpClass()

    @classmethod
    def remove_disks(cls):
        for folder in cls.disks:
            subprocess.run(["umount", "--lazy", folder], check=True)
            shutil.rmtree(cls.chain.dir, ignore_errors=True)

    def move_to_own_disk(self, folder):
        subprocess.run(["sh", "-ec", 'mv "$0" "$0.old"; mkdir "$0"; mount -t tmpfs -o size=8g tmpfs "$0";'
                        'cp -a "$0.old/." "$0"', folder], check=True)
        self.disks.append(folder)

    def leave_free(self, folder, mib):
        size = shutil.disk_usage(folder).used + (mib << 20)
        subprocess.run(["mount", "-o", f"remount,size={size}", folder], check=True)


@pytest.mark.extended
class Disks(DisksCase):
    def test_postgresql_s_own_disk_is_a_finding_a_metric_and_one_message(self):
        folder = self.chain.sql("SHOW data_directory")[0][0]
        with self.stopped(self.hq):
            subprocess.run([f"{TOP}/deploy/postgres.sh", "stop", self.chain.dir], check=True)
            self.move_to_own_disk(folder)
            subprocess.run([f"{TOP}/deploy/postgres.sh", "start", self.chain.dir], check=True)
        self.setUp()
        self.begin()
        self.addCleanup(self.leave_free, folder, 8000)

        self.leave_free(folder, 600)
        near = self.news(3)
        self.leave_free(folder, 100)
        low = self.news(6)

        self.assertEqual((near, low), ({"it": [["db_disk_near"]]}, {"it": [["db_disk_low"]]}))
        metric = Metrics(self.hq["url"]).text.partition('tributary_hq_disk_free_bytes{disk="database"} ')[2]
        self.assertLessEqual(int(metric.split()[0]), 101 << 20)

    def test_a_disk_that_is_too_full_for_the_state_is_still_one_message(self):
        folder = self.hq["data"]
        with self.stopped(self.hq):
            self.move_to_own_disk(folder)
        self.setUp()
        self.env = {"RUNTIME_DIRECTORY": self.chain.dir}
        self.begin()
        self.addCleanup(self.leave_free, folder, 8000)

        self.leave_free(folder, 0)
        during = self.news(6)

        self.assertEqual((during, self.status), ({"it": [["disk_low"]]}, 1))

    def test_a_store_s_disk_is_reported_before_the_store_stops_selling(self):
        store = self.chain.store("0201")
        self.begin(west=2)

        with self.stopped(store):
            self.move_to_own_disk(store["data"])
            self.leave_free(store["data"], 200)
        wait_until(lambda: "store_disk_near" in self.doctor())
        during = self.news(3)
        with self.stopped(store):
            self.leave_free(store["data"], 8000)

        self.assertEqual(during, {"it": [["store_disk_near"]], "west": [["store_disk_near"]]})


@pytest.mark.extended
class AllInOneDisk(DisksCase):
    staff = {}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.online = cls.chain.add_online()  # only while the chain has no users
        for name, role in AlertsCase.staff.items():
            cls.hire(name, role)

    def share_one_disk(self, *nodes):
        """Returns the disk's folder."""
        disk = pathlib.Path(self.chain.dir, "disk")
        disk.mkdir()
        self.move_to_own_disk(disk)
        for node in nodes:
            with self.stopped(node):
                subprocess.run(["sh", "-ec", 'cp -a "$0" "$1"; mount --bind "$1" "$0"', node["data"],
                                disk / node["name"]], check=True)
                self.disks.append(node["data"])
        return disk

    def wait_troubled(self, *stores):
        wait_until(lambda: {f["store"] for f in self.expect(200, "admin", "GET doctor")["findings"]
                            if f["code"] == "store_troubled"} == set(stores))

    def test_a_full_disk_is_one_finding_and_hides_no_other_disk(self):
        own, remote = [self.chain.relay(1), self.chain.store("0101")], self.chain.store("0201")
        disk = self.share_one_disk(self.hq, *own, self.online)
        with self.stopped(remote):
            self.move_to_own_disk(remote["data"])
        self.setUp()
        self.machine += own
        self.env = {"RUNTIME_DIRECTORY": self.chain.dir}
        self.begin(east=1)

        self.leave_free(disk, 0)
        self.wait_troubled("0101", "ONLINE")
        self.leave_free(disk, 0)  # the stores have deleted their ballast
        full = self.news(4)
        self.leave_free(remote["data"], 20)
        self.wait_troubled("0101", "ONLINE", "0201")
        other = self.news(3)
        self.leave_free(disk, 8000)
        self.wait_troubled("0201")
        after = self.news(5)

        self.assertEqual(full["it"], [["disk_low"]])
        self.assertIn("store_troubled", full["east"][0], "a region's recipient gets nothing about HQ's disk")
        self.assertEqual((other, after["it"]), ({"it": [["store_disk_near", "store_troubled"]]}, [["-disk_low"]]))
