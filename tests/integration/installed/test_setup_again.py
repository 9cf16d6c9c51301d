"""`trib-hq setup` adds trib-crm to a chain that is in use, changes its address, and serves it under a domain.

Debian's ACME test server, pebble, issues the certificates."""

import shutil
import unittest

import pytest

from harness import wait_until
from installed_chain import WHY, InstalledChain
from machine import Machine
from pebble import CONSOLE, check_domain

SETUP = "trib-hq setup --name 南溪 --address 10.1.0.1 --time-zone Asia/Shanghai --all-in-one --entity 南溪商贸"


@pytest.mark.extended
@unittest.skipUnless(shutil.which("restic"), "restic is not installed")
class Live(unittest.TestCase, InstalledChain):
    @classmethod
    def setUpClass(cls):
        cls.hq = Machine(cls)
        cls.hq.run("rm -rf /etc/postgresql/* /var/lib/postgresql/* /etc/tributary /var/lib/trib-* && "
                   f"/usr/after-install && ip address add 10.1.0.1 dev lo && {SETUP} && "
                   "systemctl stop trib-backup.timer", timeout=300)

    def setUp(self):
        self.join_hq()

    def test_the_first_command_can_be_repeated_and_shows_no_secret(self):
        started = self.there("systemctl show -P MainPID trib-{hq,relay,store}")

        result = self.json(f"{SETUP.replace('--address 10.1.0.1', '')} -o json")

        self.assertEqual(set(result), {"chain", "console", "local_console", "counter", "local_counter"})
        self.assertEqual(self.there("systemctl show -P MainPID trib-{hq,relay,store}"), started)

    def test_the_doctor_names_a_lost_address_and_setup_changes_it(self):
        self.there("ip address del 10.1.0.1/32 dev lo && ip address add 10.2.0.1 dev lo")
        self.assertEqual(self.wait_finding("address_changed")["host"], "10.1.0.1")

        self.expect(0, "relay = 10.2.0.1:5611", "trib-hq setup --address 10.2.0.1")

        self.assertNotIn("address_changed", self.findings())
        self.assertNotIn("10.1.0.1", self.there("cat /etc/tributary/*.conf"))
        for url, authority in (("https://10.2.0.1:7405/", "trib-hq/tls.crt"),
                               ("https://10.2.0.1:7313/", "trib-store/ca.crt")):
            self.there(f"curl -fsS --cacert /var/lib/{authority} {url}")
        wait_until(lambda: "10.2.0.1:5612" in self.sql("SELECT enroll_endpoint FROM trib.region"))

    def test_crm_is_proposed_and_added_after_the_approval_and_then_gets_a_domain(self):
        self.add_users("lin", "zhao")
        self.expect(4, "", f"tribctl crm enroll {WHY}")

        for _ in range(2):
            self.expect(6, "must approve", "trib-hq setup --crm")
        self.expect(0, "is set up", "trib-hq setup --backup /srv/backups")  # a waiting change holds up no other
        self.there("systemctl stop trib-backup.timer")
        self.assertEqual(self.approve_all("zhao"), 2)
        self.expect(0, "is set up", "trib-hq setup --crm")

        self.wait_finding("crm_online_ok")
        self.assertEqual({s["entity"] for s in self.tribctl("store list", "lin")}, {"南溪商贸"})
        self.assertEqual(self.there("ls /var/lib/trib-hq | grep -c setup || true"), "0\n")
        if not (shutil.which("caddy") and shutil.which("pebble")):
            self.skipTest("Caddy or pebble is not installed")
        check_domain(self, is_page_on=False)
        self.expect(0, "在管理后台设置短信后开放", f"trib-hq setup --domain {CONSOLE} --lang zh")
