"""`trib-hq setup` makes a chain that sells, can be repeated after any failure, and leaves existing books alone.

Each class boots a machine with the installed programs, and without a cluster of PostgreSQL."""

import json
import os
import pty
import shlex
import shutil
import subprocess
import unittest
import uuid

import pytest

from harness import wait_until
from machine import Machine

SETUP = "trib-hq setup --name '南溪 #1' --address 127.0.0.1 --time-zone Europe/Berlin"
KILLED = 128 + 9


@unittest.skipUnless(shutil.which("restic"), "restic is not installed")
class MachineCase(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.machine = Machine(cls)
        cls.machine.run("rm -rf /etc/postgresql/* /var/lib/postgresql/* /etc/tributary /var/lib/trib-* && "
                        "/usr/after-install")

    def there(self, command):
        return self.machine.run(command)[1]

    def expect(self, status, words, command):
        """The command ends with this status, and prints these words."""
        got, output = self.machine.run(f"{command}; exit $?", check=False)
        self.assertEqual(got, status, output)
        self.assertIn(words, output)

    def tribctl(self, words):
        return json.loads(self.there(f"tribctl -o json {words}"))

    def post(self, url, path, **body):
        """A call as a page makes it, with the cookies of earlier calls."""
        return json.loads(self.there(
            f"curl -sSk --fail-with-body -b /run/cookies -c /run/cookies -H 'Trib-Console: 1' -H 'Origin: {url[:-1]}' "
            f"-H 'Idempotency-Key: test-{uuid.uuid4()}' --json {shlex.quote(json.dumps(body))} {url}v1/{path}"))


@pytest.mark.extended
class Refusals(MachineCase):
    """No test of this class may change the machine."""

    def tearDown(self):
        self.assertEqual(self.there("find /etc/tributary /etc/postgresql /var/lib/trib-* -mindepth 1"), "")

    def mount(self, what, where):
        self.there(f"mount {what} {where}")
        self.addCleanup(self.there, f"umount {where}")

    def test_without_a_terminal_the_missing_options_are_named(self):
        self.expect(2, "needs these options: --name --time-zone\n", "trib-hq setup --address hq.lan")
        self.expect(2, "请给出以下选项：--name --address --time-zone\n", "LC_ALL=zh_CN.UTF-8 trib-hq setup")

    def test_before_setup_the_doctor_names_the_command(self):
        self.expect(1, "For a new chain: trib-hq setup",
                    "echo '[hq]' >/run/hq.conf && tribctl doctor --config /run/hq.conf")

    def test_the_doctor_names_the_unit_of_online_and_that_of_a_store(self):
        for name in "online", "store":
            with self.subTest(name):
                config = f"/etc/tributary/{name}.conf"
                self.there(f"mkdir /run/{name} && touch /run/{name}/certificate.bin")

                self.expect(1, f"systemctl start trib-{name}.",
                            f"trap 'rm {config}' EXIT; printf '[store]\\ndata_dir = /run/{name}\\n' >{config}; "
                            f"tribctl -o json doctor --config {config}")

    def test_wrong_values_are_refused(self):
        for option, values in {"time-zone": ("Shanghai", "CET", "Asia", "../etc/passwd"),
                               "address": ("https://hq.lan", "hq.lan:7405", "0.0.0.0", "::", "10.0.0.256", "a b", ""),
                               "name": ("", "a ; b", "a\ncontact = b", "长" * 22),
                               "store": ("ONLINE", "1'1"), "user": ("admin", "li na"), "backup": ("nas", ""),
                               "domain": ("https://hq.cn", "10.0.0.1", "hq", "a.cn {")}.items():
            for value in values:
                with self.subTest(option=option, value=value):
                    self.expect(2, f"--{option} must be", f"{SETUP} --{option} {shlex.quote(value)}")

    def test_only_root_may_run_it(self):
        self.expect(1, "must run as root", f"setpriv --reuid nobody {SETUP}")

    def test_missing_packages_are_named(self):
        self.mount("-t tmpfs none", "/usr/lib/postgresql")
        self.mount("--bind /dev/null", "$(dirname $(command -v trib-hq))/trib-store")

        self.expect(1, "run: apt install postgresql\n", SETUP)
        self.expect(1, "请执行：apt install postgresql tributary-store\n", f"{SETUP} --all-in-one --crm --lang zh")

    def test_a_full_disk_is_named(self):
        self.mount("-t tmpfs -o size=20m none", "/var/lib/postgresql")

        self.expect(1, "/var/lib/postgresql has only 20 MiB free", SETUP)

    def test_an_enrolled_host_is_left_alone(self):
        self.there("touch /var/lib/trib-store/certificate.bin")

        self.expect(1, "trib-store belongs to a chain already", f"{SETUP} --all-in-one")
        self.there("rm /var/lib/trib-store/certificate.bin")

    def test_a_database_elsewhere_is_left_alone(self):
        self.there("printf '[hq]\\npostgres = dbname=tributary host=db1\\n' >/etc/tributary/hq.conf")

        self.expect(1, "hq.conf sets 'postgres'", SETUP)
        self.there("rm /etc/tributary/hq.conf")


@pytest.mark.extended
class OnlyHq(MachineCase):
    def answer(self, command, lines):
        """Run the command on a terminal, and type these lines. Returns what it prints."""
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        self.addCleanup(os.close, theirs)
        os.write(ours, "".join(f"{line}\n" for line in lines).encode())
        done = subprocess.run([*self.machine.command(), *command.split()], stdin=theirs, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, timeout=120, check=False)
        self.assertEqual(done.returncode, 0, done.stdout)
        return done.stdout

    def check_enrolment_page(self, relay_token):
        """Under the real unit, the page hands its kept socket over to the tills, and the counter outlasts a restart."""
        self.there("echo '[store]' >/etc/tributary/store.conf && "
                   "printf '[relay]\\nadvertise = 127.0.0.1\\n' >/etc/tributary/relay.conf")
        self.assertEqual({f["service"] for f in json.loads(self.there("tribctl -o json doctor || true"))}, {"hq"})
        self.there(f"trib-relay enroll {relay_token} && systemctl start trib-relay trib-store && "
                   "systemctl restart trib-store")
        token = self.tribctl("store enroll 0101 --region 1 --entity E --reason test")["token"]

        counter = self.post("https://127.0.0.1:7312/", "enrollment", token=token)["counter"]

        self.assertRegex(counter, ":7313$")
        for before in ("true", "systemctl restart trib-store"):
            self.assertIn("/assets/start-", self.there(f"{before} && curl -sSk -m 20 {counter}/index.html"))

    def test_answers_on_a_terminal_make_a_chain_whose_books_no_later_setup_touches(self):
        # What the packages leave on a system without a locale. The administrator has begun, and started HQ too early.
        self.there("pg_createcluster --locale C $(ls /usr/lib/postgresql | tail -n 1) main -- --no-sync && "
                   "printf '[hq]\\ncontact = Li\\nchain_name = old' >/etc/tributary/hq.conf && "
                   "systemctl start trib-hq")

        output = self.answer("trib-hq setup --lang zh", ["南溪商贸", "https://hq", "::1", "Tokyo", "Asia/Tokyo",
                                                         "nas", ""])

        shown = dict(line.split("  ", 1) for line in output.splitlines() if "  " in line)
        self.assertIn("请输入域名或 IP 地址", output)
        # HQ's role may not ask PostgreSQL for its folder.
        self.there("tribctl doctor; curl -s http://127.0.0.1:7403/metrics | grep 'disk_free_bytes{disk=\"database\"}'")
        self.assertTrue(shown["管理后台"].startswith("https://[::1]:7405/"), output)
        self.assertEqual(shown["恢复密钥"] + "\n", self.there("cat /etc/tributary/backup/key"))
        self.there("systemctl stop trib-backup.timer")
        accepted = self.post("https://[::1]:7405/", "invitation", invitation=shown["邀请码"].strip(),
                             password="plum trees by the gate")
        self.assertEqual((accepted["name"], accepted["role"]), ("owner", "owner"))
        self.assertEqual(self.there("cd / && runuser -u postgres -- psql -At tributary -c "
                                    "'SELECT getdatabaseencoding(), trib.chain_zone()'"), "UTF8|Asia/Tokyo\n")
        self.assertIn("南溪商贸", self.there("curl -sH \"Authorization: Bearer $(cat /var/lib/trib-hq/admin.token)\" "
                                        "http://127.0.0.1:7403/v1/version"))
        self.assertIn("contact = Li\n", self.there("cat /etc/tributary/hq.conf"))
        relay = self.tribctl("region enroll 1 --reason test")
        self.assertEqual(relay["hq_endpoint"], "tcp://[::1]:7402")
        self.check_enrolment_page(relay["token"])

        files = self.there("cat /etc/tributary/*.*")
        self.expect(1, "has books already (/var/lib/trib-hq)", f"{SETUP} --all-in-one")
        self.there("systemctl stop trib-hq 'postgresql@*' && rm /var/lib/trib-hq/*")
        self.expect(1, "has books already (the database tributary)", SETUP)
        self.assertEqual(self.there("cat /etc/tributary/*.*"), files)


@pytest.mark.extended
class AllInOne(MachineCase):
    COMMAND = f"{SETUP} --all-in-one --crm --entity 南溪商贸 -o json"

    def kill_at(self, point):
        self.expect(KILLED, "", f"TRIB_FAULT=setup.{point} {self.COMMAND}")

    def interrupt_creation_and_migration(self):
        self.kill_at("cluster:1")
        self.there("rm /var/lib/postgresql/*/main/global/pg_control")  # as if initdb had not ended
        self.expect(KILLED, "", f"""{self.COMMAND} & pid=$!
            until runuser -u postgres -- psql -At tributary -c 'TABLE trib.schema_migration' 2>&1 | grep -q '^9|'; do
                kill -0 $pid || exit; sleep 0.05; done
            kill -9 $pid; pg_ctlcluster -m immediate $(ls /etc/postgresql) main stop; wait $pid""")

    def occupy_a_port(self):
        self.there("systemd-run -q -u other -p Type=notify -p NotifyAccess=all /usr/bin/python3 -c \"import os, signal,"
                   " socket; s = socket.create_server(('127.0.0.1', 7403)); os.system('systemd-notify --ready');"
                   " signal.pause()\"")
        self.expect(1, "Address already in use", self.COMMAND)
        self.there("systemctl stop other trib-hq")

    def interrupt_the_services(self):
        self.kill_at("hq:1")
        self.expect(2, "has created the books with --name", "trib-hq setup --name other")
        for service, point in (("relay", "enrolled:1"), ("store", "enrolled:2")):
            self.kill_at(point)
            self.there(f"rm /var/lib/trib-{service}/certificate.bin")  # as if HQ's answer had been lost
        for point in ("manager:1", "paired:1", "backup:1", "user:1"):
            self.kill_at(point)

    def test_after_a_failure_at_each_step_the_counter_sells(self):
        self.there("echo '[store]' >/etc/tributary/store.conf; systemctl enable --now trib-store")
        self.expect(0, "not enrolled: open https://", "systemctl show -P StatusText trib-store")
        self.interrupt_creation_and_migration()
        self.occupy_a_port()
        self.interrupt_the_services()

        result = json.loads(self.there("trib-hq setup -o json 2>/run/errors || { cat /run/errors; false; }"))

        self.assertEqual(result["recovery_key"] + "\n", self.there("cat /etc/tributary/backup/key"))
        counter = result["counter"]
        self.post(counter, "pair", code=result["manager_code"], pin="804615")
        self.post(counter, "shifts", action="open", amount=0)
        self.post(counter, "sales", order_no="W1", walk_in=True, amount=300, tenders=[{"type": "cash", "amount": 300}])
        self.post(counter, "cards", card_no="6001")
        self.post(counter, "top-ups", order_no="T1", card_no="6001", paid=5000, tender="cash")
        sale = self.post(counter, "sales", order_no="S1", card_no="6001", amount=1200)
        self.assertEqual(sale["balance"]["principal"], 3800)
        self.post(result["console"], "invitation", invitation=result["invitation"], password="plum trees by the gate")
        self.assertEqual([(s["store"], s["entity"], s["time_zone"], s["incarnation"])
                          for s in self.tribctl("store list")],
                         [(code, "南溪商贸", "Europe/Berlin", 1) for code in ("0101", "ONLINE")])
        wait_until(lambda: self.tribctl("books check")["entries"] >= 5, 60, "the sale is booked")
        self.assertEqual(self.tribctl("books check")["difference"], 0)
        self.assertEqual([lane["for"] for lane in self.tribctl("--store online lane list")], ["online"])
        self.expect(0, "ONLINE", "tribctl doctor")
        self.expect(0, "store ONLINE", "tribctl doctor --config /etc/tributary/online.conf")
        self.assertEqual(self.there("systemctl is-enabled postgresql trib-{hq,relay,store,online,crm} "
                                    "trib-backup{.timer,-guard} trib-alerts.timer"), "enabled\n" * 9)
