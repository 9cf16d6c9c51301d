"""A chain loses its machine, and gets it back on a bare system from a backup by SFTP. Its HQ also gets a domain."""

import contextlib
import os
import re
import unittest

import packages
from first_chain import enrol_on_page
from harness import wait_until
from hosts import Host, Network
from installed_chain import WHY, enter_network
from lost_machine import LOST_CARD, NAME, ONLINE_CARD, PHONE, SHARED_CARD, LostMachine
from pebble import check_domain

PACKAGES = "tributary-hq tributary-crm tributary-relay tributary-store curl"


class Debian12(unittest.TestCase, LostMachine):
    suite = "bookworm"
    credentials = "SFTP_PASSWORD='plum trees'"

    @classmethod
    def setUpClass(cls):
        cls.root = packages.bare_root(cls.suite)
        cls.network = Network(cls)
        cls.lan = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
        cls.addClassCleanup(os.close, cls.lan)
        cls.nas = Host(cls.network, cls.root)
        cls.nas.apt("update")
        cls.nas.apt("install --no-install-recommends openssh-server")
        cls.nas.run("useradd -m li && echo 'li:plum trees' | chpasswd && systemctl start ssh")

    def setUp(self):
        self.hosts = {}
        self.hq = Host(self.network, self.root)
        self.hq.install(PACKAGES)
        self.join_hq()
        self.folder = f"/home/li/{self.hq.number}"
        self.target = f"sftp:li@{self.nas.address}:{self.folder}"
        self.result = self.json(f"{self.credentials} trib-hq setup --name 南溪 --address {self.hq.address} "
                                f"--time-zone Asia/Shanghai --all-in-one --crm --backup {self.target} -o json")

    @contextlib.contextmanager
    def on_lan(self):
        """Hosts are plugged in from outside HQ's machine."""
        enter_network(f"/proc/self/fd/{self.lan}")
        yield
        enter_network(f"/proc/{self.hq.pid}/ns/net")

    def add_store(self, code):
        with self.on_lan():
            host = self.hosts[code] = Host(self.network, self.root)
        host.install("tributary-store")
        self.there(f"printf 'store,region\\n{code},1\\n' >/run/stores.csv")
        issued, = self.tribctl(f"store enroll --file /run/stores.csv {WHY}")
        return enrol_on_page(host, issued["token"]), issued["manager_code"]

    def switch(self, code, is_on):
        with self.on_lan():
            (self.hosts[code].switch_on if is_on else self.hosts[code].switch_off)()
        if is_on:
            wait_until(self.counters[code].health, what=f"{code} answers, which")

    def lose_machine(self):
        keys = re.findall("[0-9a-f]{64}", self.there("cat /var/lib/trib-hq/{node.keys,account.key,records.key}"))
        secrets = [ONLINE_CARD, PHONE, NAME, self.key, *keys]
        self.nas.run(f"grep -rqaF {' '.join(f'-e {secret}' for secret in secrets)} {self.folder}; test $? = 1")
        with self.on_lan():
            self.old = self.hq
            self.old.switch_off()
            self.hq = Host(self.network, self.root, self.old.address)
        self.hq.run("useradd --system somebody")  # so the services' users get other numbers
        self.hq.install(PACKAGES)

    def interrupt(self):
        self.stop_providers()
        with self.on_lan():
            self.hq.cut_power()
        self.start_providers()

    def test_one_command_brings_the_chain_back_and_the_old_machine_delivers_its_last_minute(self):
        seconds = self.run_scenario(self.result, is_disturbed=False)

        print(f"\n  {seconds:.0f} s from the command until all was checked")
        self.assertLess(seconds, 300)
        self.check_old_machine()

    def check_old_machine(self):
        self.old.address = f"10.77.0.{self.old.number + 100}"
        with self.on_lan():
            self.old.switch_on()
        self.old.run("systemctl restart trib-backup-guard", check=False)  # it has booted before it was plugged in
        self.assertEqual(self.old.run("systemctl is-enabled trib-{hq,crm,relay,store}", check=False)[1], "masked\n" * 4)
        self.old.run(f"sed -i '/^relay *=/d; /^\\[store]/a relay = {self.hq.address}:5611' /etc/tributary/store.conf &&"
                     " systemctl unmask trib-store && systemctl start trib-store")

        wait_until(lambda: self.sql("SELECT i.state FROM trib.incarnation i JOIN trib.store USING (store)"
                                    " WHERE code = '0101' AND incarnation = 1") == "ended", 240,
                   "the old host has delivered all, which", 1)

        self.wait_verified()
        quarantined, = (e["id"] for e in self.tribctl("exception list", "lin") if e["kind"] == "quarantined")
        wait_until(lambda: self.balance(LOST_CARD) == 4000, what="the lost top-up is back, which")
        self.tribctl(f"exception propose {quarantined} write_off --to chain_loss {WHY}", "lin")
        self.approve_all("zhao")
        self.tribctl(f"account adjust {self.accounts[LOST_CARD]} --principal=-15.00 {WHY}", "lin", statuses="0|6")
        self.approve_all("zhao")
        wait_until(lambda: self.balance(LOST_CARD) == 2500, what="the sale is taken off, which")
        self.assertEqual(self.chain_loss(), 0)
        self.assertEqual(self.balance(SHARED_CARD), 0)
        self.assertEqual(self.tribctl("books check --full", "lin")["difference"], 0)

    def test_a_new_key_of_the_nas_is_named_and_accepted_only_by_its_fingerprint(self):
        self.nas.run("rm /etc/ssh/ssh_host_* && ssh-keygen -A && systemctl restart ssh")
        fingerprint = self.nas.run("ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key")[1].split()[1]
        setup = f"trib-backup setup {self.target}"

        self.expect(1, f"has changed, and is now {fingerprint}", "trib-backup save")

        self.assertIn(fingerprint, self.wait_finding("backup_failed")["detail"])
        self.expect(1, "set the variable SFTP_HOST_KEY", setup)
        self.expect(1, "has changed", f"SFTP_HOST_KEY=yes {setup}")
        self.there(f"SFTP_HOST_KEY={fingerprint} {setup} && trib-backup save")

    def test_the_restore_outlasts_power_cuts_and_waits_for_a_store_that_is_off(self):
        self.run_scenario(self.result, is_disturbed=True)

        self.hq.apt("install --no-install-recommends pebble iproute2")
        check_domain(self, is_page_on=True)


class Debian13(Debian12):
    suite = "trixie"
