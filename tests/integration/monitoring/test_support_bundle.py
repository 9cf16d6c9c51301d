"""`tribctl support-bundle` describes a machine without secrets or personal data, also while its services are down.

A chain runs under a real systemd. The test uses it with known names, numbers and passwords, and then searches each file
of the bundle for them, and for the keys and tokens in the data folders."""

import base64
import io
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import unittest
import zipfile

import pytest

from harness import BUILD, TOP, scratch_dir, wait_until

sys.path.insert(0, os.path.join(TOP, "tests/integration/ops"))
from booted_chain import CONFIG, SERVICES, BootedChain  # noqa: E402

CARD, PHONE, PIN = "6222021234567891", "13912345678", "739184"
MEMBER, MEMBER_ZH, USER, EMPLOYEE = "Zebulon Quackenbush", "欧阳锦绣", "wilhelmina", "Thaddeus"
PASSWORD, OLD_PASSWORD, MAIL = "correcthorse", "batterystaple", "zebulon@example.cn"
PRIVATE = [CARD, PHONE, PIN, *MEMBER.split(), MEMBER_ZH, USER, EMPLOYEE, PASSWORD, OLD_PASSWORD, MAIL,
           CARD.encode().hex()]
REASON = f"asked by {MEMBER} {MEMBER_ZH} and {USER}, {PHONE}, card {CARD}, {MAIL}"
POSTGRES = "host=/srv/db/pg user=tributary dbname=tributary"
HQ, STORE = "http://127.0.0.1:7403", "http://127.0.0.1:7311"


def unpack(data):
    """{name: text} of an archive."""
    with zipfile.ZipFile(io.BytesIO(data)) as archive:
        return {name: archive.read(name).decode() for name in archive.namelist()}


def leaks(files, secrets):
    """Each secret that a file has, in any case, with its line."""
    return [(secret, name, line) for name, text in files.items() for line in text.splitlines()
            for secret in secrets if secret.lower() in line.lower()]


def codes_of(files):
    return {(f["service"], f["code"]) for f in json.loads(files["doctor.json"])}


@pytest.mark.extended
class UsedChain(BootedChain):
    """HQ, a relay and a store on one machine."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        chain = cls()
        chain.set_up_chain()
        cls.secrets = [*PRIVATE, *chain.use_chain(), *chain.keys()]

    def write(self, path, text):
        self.run_there(f"mkdir -p $(dirname {path}) && printf %s {shlex.quote(text)} >{path}")

    def set_up_chain(self):
        self.run_there("/usr/after-install")
        for name, text in CONFIG.items():
            text = text.replace(POSTGRES, f"{POSTGRES} password={PASSWORD}\ncontact = {MEMBER} {PHONE}")
            self.write(f"/etc/tributary/{name}.conf", f"{text}# until March: {OLD_PASSWORD}\n")
        self.write("/var/lib/trib-upgrade/status",
                   "state=failed\nversion=9.1.0\nprevious=9.0.0\nat=1798480230\nreason=crashed\n")
        self.start_database()
        self.enrol_all()

    def use_chain(self):
        """Sell, manage and fail with private data. Returns the tokens and accounts that this makes."""
        token = self.pair()
        card = self.till(token, STORE, "cards", card_no=CARD, pin=PIN, member={"name": MEMBER_ZH, "phone": PHONE})
        self.till(token, STORE, "top-ups", order_no=PHONE, card_no=CARD, paid=5000, tender="cash")
        sale = self.till(token, STORE, "sales", order_no="S1", card_no=CARD, pin=PIN, amount=1200)
        self.assertEqual(sale["balance"]["principal"], 3800, sale)
        self.tribctl("store", 7311, "lane", "revoke", "--lane", "1", "--reason", REASON)
        self.tribctl("hq", 7403, "store", "set", "0101", "--phone", PHONE, "--reason", REASON)
        self.tribctl("hq", 7403, "staff", "add", "0101", "7", "--name", EMPLOYEE, "--rights", "sell",
                     "--reason", REASON)
        wait_until(lambda: self.tribctl("hq", 7403, "books", "check")["entries"] >= 3, 60, "3 booked")
        self.tribctl("hq", 7403, "card", "block", card["account"], "--reason", REASON)
        user = self.tribctl("hq", 7403, "user", "add", USER, "--role", "support", "--reason", REASON)
        self.tribctl("hq", 7403, "user", "disable", USER, "--reason", REASON)
        self.fail_in_the_database()
        return [token, card["account"], user["invitation"]]

    def fail_in_the_database(self):
        """A constraint that the database's owner has added makes PostgreSQL quote a name in its error."""
        self.run_there(f"psql '{POSTGRES}' -c \"ALTER TABLE trib.staff ADD CONSTRAINT numeric_name "
                       "CHECK (name::integer > 0) NOT VALID\"")
        with self.assertRaises(AssertionError):
            self.tribctl("hq", 7403, "staff", "add", "0101", "8", "--name", USER, "--rights", "sell",
                         "--reason", REASON)

    def keys(self):
        """Each long word of the keys and tokens in the data folders; binary keys in the usual encodings."""
        found = []
        for path in pathlib.Path(f"/proc/{self.machine.pid}/root/var/lib").glob("trib-*/*"):
            if re.search("key|token", path.name):
                data = path.read_bytes()
                found += [word.decode() for word in re.findall(rb"[!-~]{32,}", data)]
                found += [data.hex()[:32], base64.b64encode(data).decode()[:32]]
        self.assertGreater(len(found), 20)
        return found

    def bundle(self):
        self.run_there("journalctl --sync")
        name = json.loads(self.run_there("cd /run && tribctl support-bundle -o json"))["file"]
        path = pathlib.Path(f"/proc/{self.machine.pid}/root/run/{name}")
        self.addCleanup(path.unlink)
        self.assertEqual(path.stat().st_mode & 0o777, 0o600)
        return unpack(path.read_bytes())

    def test_it_describes_a_running_chain_without_private_data(self):
        files = self.bundle()

        journal = self.run_there("journalctl -q -a -o cat -u 'trib-*'")
        for secret in (CARD, PHONE, MEMBER, MEMBER_ZH, MAIL, f"/v1/users/{USER}", f'integer: \\"{USER}'):
            self.assertIn(secret, journal)
        self.assertEqual(leaks(files, self.secrets), [])
        self.assertEqual(files["missing.txt"], "")
        self.assertIn(self.run_there("trib-store --version"), files["versions.txt"])
        self.assertLessEqual({(s, "service_ok") for s in ("hq", "relay", "store")}, codes_of(files))
        self.assertIn("dbname=tributary host=/srv/db/pg", files["config/hq.conf"])
        self.assertIn("lan_listen = 127.0.0.1:7312", files["config/store.conf"])
        self.assertRegex(files["services.txt"], r"Id=trib-store.service\n(.+\n)*ActiveState=active")
        self.assertEqual(files["upgrade-status.txt"], self.run_there("cat /var/lib/trib-upgrade/status"))
        self.assertRegex(files["logs/trib-store.log"], r"(?s)event=started store=0101 .*Started trib-store.*"
                         r'event=lane_revoked lane=1 peer=\S+ reason="\[removed\]"')
        self.assertIn('why="invalid input syntax for type integer: [removed]"', files["logs/trib-hq.log"])

    def test_unknown_fields_and_quoted_data_are_removed_from_a_log(self):
        lines = {
            f"event=new buyer={USER} mobile={PHONE} pin={PIN} n=3":
                "event=new buyer=[removed] mobile=[removed] pin=[removed] n=3",
            f'event=new why="a \\" store={USER}" store={CARD}': 'event=new why="a [removed]" store=[removed]',
            f"event=new why=not for {USER}": "event=new why=not [removed]",
            f'ERROR: violates constraint "one_name" DETAIL: Key (name)=({USER}) exists':
                'ERROR: violates constraint "one_name"',
            f'bad value "a" {USER} "b" in row 2': "bad value [removed] in row 2",
            f"key 'is cut {USER}": "key [removed]",
            f"550 <{MAIL}>: {MEMBER} ({MEMBER_ZH}) isn't at 139-1234-5678": "550 [removed] isn't at [removed]",
            f"GET https://sms.example.cn/{PASSWORD} password={PASSWORD}": "GET [removed]",
            "cannot listen on 10.0.0.5:7312, port 5432: Address already in use":
                "cannot listen on 10.0.0.5:7312, port 5432: Address already in use",
        }
        self.write("/run/lines", "\n".join(lines) + "\n")
        self.write("/run/systemd/system/trib-new.service", "[Service]\nType=oneshot\nExecStart=cat /run/lines\n")
        self.run_there("systemctl start trib-new")

        log = self.bundle()["logs/trib-new.log"]

        self.assertEqual(re.findall(r"(?m)^\S+ \[(?!1])\d+] <6> (.*)$", log), list(lines.values()))

    def test_it_works_while_the_services_and_the_database_are_down(self):
        self.run_there(f"systemctl stop {' '.join(SERVICES)} && /usr/postgres.sh stop /srv/db")
        self.addCleanup(self.wait_status, "trib-hq", "books open, 1 of 1 relays connected")
        self.addCleanup(self.run_there, "/usr/postgres.sh start /srv/db && chmod 755 /srv/db /srv/db/pg && "
                                        f"systemctl start {' '.join(SERVICES)}")
        self.addCleanup(self.write, "/etc/tributary/relay.conf", self.run_there("cat /etc/tributary/relay.conf"))
        self.write("/etc/tributary/relay.conf", f"[relay]\nmax_stores = {PASSWORD}\n")
        self.machine.run("systemctl start trib-relay", check=False)

        files = self.bundle()

        self.assertIn(PASSWORD, self.run_there("journalctl -q -o cat -u trib-relay; tribctl doctor || true"))
        self.assertEqual(leaks(files, self.secrets), [])
        self.assertLessEqual({("hq", "service_stopped"), ("hq", "db_away"), ("relay", "config_bad"),
                              ("store", "service_stopped")}, codes_of(files))
        self.assertRegex(files["services.txt"], r"Id=trib-relay.service\n(.+\n)*ActiveState=failed")
        self.assertIn("'max_stores' in [relay] must be a whole number, not [removed]", files["doctor.json"])
        self.assertIn("event=stopped", files["logs/trib-store.log"])


class WithoutServices(unittest.TestCase):
    """Only configuration files, in a folder of the test."""

    def setUp(self):
        self.dir = pathlib.Path(scratch_dir())
        self.addCleanup(shutil.rmtree, self.dir)
        self.archive = self.dir / "support.zip"

    def collect(self, archive):
        return subprocess.run([os.path.join(BUILD, "ctl/tribctl"), "support-bundle", "--lang", "en", "--config-dir",
                               self.dir, "--file", archive], capture_output=True, text=True, timeout=120, check=False)

    def test_a_configuration_keeps_only_what_is_harmless(self):
        lines = {
            f"[crm] ; {MEMBER}": "[crm]",
            f"# password={OLD_PASSWORD}": "",
            f"postgres = postgresql://crm:{PASSWORD}@db.example.cn/books":
                "postgres = user=crm password=[removed] dbname=books host=db.example.cn",
            f"postgres_users = password='a {PASSWORD}": "postgres_users = [removed]",
            f"  password={PIN}": "password = [removed]",
            f"mail_url = smtps://{USER}:{PASSWORD}@mail.example.cn": "mail_url = [removed]",
            f"sms_url = https://sms.example.cn/{PASSWORD}?key={PIN}": "sms_url = https://sms.example.cn/[removed]",
            f"mail_from = {MAIL}": "mail_from = [removed]",
            f"page_footer = {MEMBER_ZH} {PHONE}": "page_footer = [removed]",
            f"a_future_key = {PHONE}": "a_future_key = [removed]",
            f"{PASSWORD}": "[removed]",
            "c2VjcmV0IGtleQ==": "[removed]",
            f"public_listen = *:443 ; ask {USER}": "public_listen = *:443",
            "codes_per_day = 20000\r": "codes_per_day = 20000",
            "private_webhooks = no": "private_webhooks = no",
        }
        (self.dir / "crm.conf").write_text("\n".join(lines), "utf-8")

        done = self.collect(self.archive)

        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(unpack(self.archive.read_bytes())["config/crm.conf"].splitlines(), list(lines.values()))

    def test_what_cannot_be_collected_is_named(self):
        done = self.collect(self.archive)

        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("config is missing or incomplete: no configuration file was found", done.stderr)
        self.assertIn("config: no configuration file was found", unpack(self.archive.read_bytes())["missing.txt"])

    def test_it_replaces_no_file_and_reports_one_that_it_cannot_write(self):
        self.archive.write_text("mine", "ascii")

        for archive in (self.archive, self.dir / "nowhere/support.zip"):
            done = self.collect(archive)
            self.assertEqual((done.returncode, done.stdout), (1, ""))
            self.assertIn(f"cannot write {archive}: ", done.stderr)

        self.assertEqual((os.listdir(self.dir), self.archive.read_text("ascii")), (["support.zip"], "mine"))
