"""The guide to failover works. Three booted machines follow its commands, with the installed example files, and with
Debian's etcd, Patroni, keepalived and Barman. Then machines fail. TRIB_THREE_MACHINES=1 runs this, for some minutes.

The machines are copies of this one. So `apt install` is replaced by what the packages would add, `ssh` by a pipe, and
an upgrade installs no other version."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import time
import unittest

import pytest

import pages
from harness import TOP, wait_until
from machine import Machine

GUIDE = pathlib.Path(TOP, "docs/guides/operator/failover.md")
ADDRESSES = {"hq1": "192.0.2.11", "hq2": "192.0.2.12", "hq3": "192.0.2.13"}
PATRONICTL = "patronictl -c /etc/patroni/config.yml"
PREAMBLE = """set -eo pipefail
cd /root
apt() {
    for daemon in hq crm relay store; do
        config=/etc/tributary/$daemon.conf
        [[ $* != *tributary-$daemon* || -e $config ]] || echo "[$daemon]" >$config
    done
    [[ $* != *tributary-store* ]] || systemctl enable --now trib-store
}
trib-upgrade() { :; }
"""


@pytest.mark.extended
@pytest.mark.timeout(1800)
@unittest.skipUnless(os.environ.get("TRIB_THREE_MACHINES"), "TRIB_THREE_MACHINES is not set")
class ThreeMachines(unittest.TestCase):
    def setUp(self):
        for program in ("etcd", "etcdctl", "patroni", "keepalived", "barman"):
            if not shutil.which(program, path="/usr/sbin:/usr/bin"):
                self.skipTest(f"{program} is not installed")
        self.switch = self.enterContext(subprocess.Popen(
            ["unshare", "--net", "sh", "-c", "ip link add lan up type bridge; echo; exec cat"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        self.switch.stdout.readline()
        self.machines, self.printed, self.n_sales = {}, "", 0
        for name in ADDRESSES:
            self.boot(name)
        self.began = time.monotonic()

    def boot(self, name):
        machine = self.machines[name] = Machine(type(self))
        self.at_switch(f"ip link add {name} up master lan type veth peer eth0 netns {machine.pid}")
        self.on(name, f"""
            hostname {name}; ip address add {ADDRESSES[name]}/24 dev eth0; ip link set eth0 up
            printf '192.0.2.10 hq.example.cn\\n{ADDRESSES[name]} {name}\\n' >>/etc/hosts
            rm -rf /etc/postgresql/* /var/lib/postgresql/* /var/lib/etcd/*
            /usr/after-install
            pg_createcluster --locale C.UTF-8 "$(ls /usr/lib/postgresql | tail -n 1)" main""")

    def at_switch(self, command):
        subprocess.run(["nsenter", "-t", str(self.switch.pid), "-n", *command.split()], check=True)

    def on(self, name, commands):
        return self.machines[name].run(PREAMBLE + commands, timeout=300)[1]

    def say(self, text):
        print(f"{time.monotonic() - self.began:4.0f} s  {text}", flush=True)

    # The guide

    def type_in(self, name, commands):
        commands = commands.replace("/usr/share/doc/tributary", "/usr/local/share/doc/tributary")
        for word, pattern in pages.PLACEHOLDERS.items():
            if re.search(rf"\b{word}\b", commands):
                commands = re.sub(rf"\b{word}\b", "".join(re.findall(pattern, self.printed, re.M)[-1]), commands)
        for part in re.split(r"^(.* \| ssh .*)\n", commands, flags=re.M):
            if copy := re.fullmatch(r"(.*) \| ssh (\w+) (.*)", part):
                sent = subprocess.run([*self.machines[name].command(), "sh", "-c", copy[1]], stdout=subprocess.PIPE,
                                      check=True)
                subprocess.run([*self.machines[copy[2]].command(), "sh", "-c", copy[3]], input=sent.stdout, check=True)
            else:
                self.printed += self.on(name, part)

    def follow(self, heading):
        """Run each block below a heading, on the machines that its first line names."""
        self.say(heading)
        section = re.search(rf"^#+ {re.escape(heading)}.*?(?=^##|\Z)", GUIDE.read_text("utf-8"), re.M | re.S)[0]
        for block in pages.BLOCK.finditer(section):
            names, commands = (block[2] or block[4]).split("\n", 1)
            for name in names.removeprefix("# ").split(", "):
                self.type_in(name, commands)

    # The state

    def wait_for(self, name, command, bound=180):
        wait_until(lambda: self.machines[name].run(command, check=False)[0] == 0, bound, f"{name}: {command}", every=1)

    def has_address(self, name):
        return "192.0.2.10/" in self.on(name, "ip address")

    def wait_serving(self, name):
        self.wait_for(name, "curl -sf http://127.0.0.1:7403/readyz && ip address | grep 192.0.2.10/")

    def findings(self, name):
        output = self.machines[name].run("tribctl -o json doctor 2>/dev/null", check=False)[1]
        return {f["code"]: f["state"] for f in json.loads(output)}

    def wait_whole(self, active):
        """Wait until the doctor finds no problem, and the next failure would be survived."""
        wanted = {"standby_ok", "crm_ok", "crm_standby_ok", "crm_online_ok", "barman_ok"}
        self.wait_for(active, f"{PATRONICTL} list | grep 'Sync Standby'")
        try:
            wait_until(lambda: wanted <= (found := self.findings(active)).keys() and "problem" not in found.values(),
                       120, every=2)
        except AssertionError:
            self.fail(self.machines[active].run("tribctl doctor", check=False)[1])
        self.assertEqual([name for name in ("hq1", "hq2") if self.has_address(name)], [active])

    def active(self):
        return wait_until(lambda: next(filter(self.has_address, ("hq1", "hq2")), None), 120, every=1)

    def top_up(self):
        """A till of the store on hq3 takes 1.00, whatever the state of HQ."""
        self.n_sales += 1
        self.till("top-ups", order_no=f"T{self.n_sales}", card_no="6001", paid=100, tender="cash")

    def till(self, path, **body):
        return json.loads(self.on("hq3", f"curl -sS --fail-with-body http://127.0.0.1:7311/v1/{path} "
                                         f"-H 'Authorization: Bearer {self.token}' -d '{json.dumps(body)}'"))

    def wait_booked(self, name):
        self.wait_for(name, "cd / && runuser -u postgres -- psql tributary -Atc 'SELECT sum(principal) FROM"
                            f" trib.holding' | grep -x {100 * self.n_sales}")

    def pair_till(self):
        self.token = ""
        code = json.loads(self.on("hq3", "TRIB_TOKEN=$(cat /var/lib/trib-store/admin.token) tribctl -o json --store "
                                         "http://127.0.0.1:7311 lane pair --lane 1 2>/dev/null"))["code"]
        self.token = self.till("pair", code=code)["token"]
        self.till("cards", card_no="6001")

    # The steps

    def set_up(self):
        self.on("hq1", "apt install tributary-hq tributary-crm tributary-relay tributary-store\n"
                       "trib-hq setup --name test --address hq.example.cn --time-zone Asia/Shanghai --crm\n"
                       "systemctl disable --now trib-backup.timer\n"  # it would run at any moment of a failover
                       "trib-backup barman allow 192.0.2.7\n"  # as on a chain that has had backups
                       "runuser -u postgres -- psql -c \"ALTER SYSTEM SET synchronous_standby_names = ''\"")
        for step in range(1, 9):
            self.follow(f"{step}. ")
        self.pair_till()
        self.top_up()
        self.wait_booked("hq1")
        self.wait_whole("hq1")
        self.follow("Is all well?")

    def check_that_others_are_refused(self):
        for url in ("https://192.0.2.11:2379/version", "https://192.0.2.11:2380/members", "https://192.0.2.11:8008/"):
            self.assertNotEqual(self.machines["hq3"].run(f"curl -sk --http1.1 {url}", check=False)[0], 0)
            self.on("hq3", f"curl -sk --http1.1 --cert /etc/etcd/tls.crt --key /etc/etcd/tls.key {url}")

    def switch_over_and_upgrade(self):
        self.follow("A planned switchover")
        self.top_up()
        self.wait_booked("hq2")
        self.wait_whole("hq2")
        self.follow("A rolling upgrade")
        self.wait_whole("hq1")

    def lose_and_regain(self, lost, other):
        """The machine has the primary and the active trib-hq."""
        self.say(f"{lost} drops all packets")
        self.at_switch(f"ip link set {lost} nomaster")
        self.top_up()
        self.wait_serving(other)
        self.say(f"{other} has the service address")
        self.wait_booked(other)
        self.say("booked")
        self.wait_for(other, "curl -sf http://127.0.0.1:7406/readyz")
        self.at_switch(f"ip link set {lost} master lan")
        self.wait_whole(other)
        self.say(f"{lost} is back")

    def lose_etcd(self):
        self.say("etcd is down")
        for name in ADDRESSES:
            self.on(name, "systemctl stop etcd")
        self.wait_for("hq1", "[ $(journalctl -u patroni --since -1min | grep -c 'because failsafe mode') -ge 4 ]")
        self.top_up()
        self.wait_booked("hq1")
        for name in ADDRESSES:
            self.on(name, "systemctl start --no-block etcd")
        self.wait_whole("hq1")

    def prove_backup(self, active):
        """The base backup is older than the failovers, so the restore crosses their timelines."""
        entries = json.loads(self.on(active, "tribctl -o json books check 2>/dev/null"))["entries"]
        self.assertIn(f"proven: {entries} entries", self.on("hq3", "trib-backup barman trial"))
        self.on("hq3", "trib-backup barman base")

    def force_failover_and_replace(self):
        self.say("the replica is away, and then the primary is lost")
        self.on("hq2", "systemctl stop patroni")
        self.top_up()
        self.wait_booked("hq1")
        self.at_switch("ip link set hq1 nomaster")
        self.on("hq2", "systemctl start patroni")
        self.wait_for("hq2", "journalctl -u patroni --since -10s | grep 'not the healthiest'")
        self.follow("A forced failover")
        self.wait_serving("hq2")
        self.wait_booked("hq2")
        self.at_switch("ip link set hq1 master lan")
        self.wait_for("hq2", f"{PATRONICTL} list | grep 'Sync Standby'")
        self.assertEqual(json.loads(self.on("hq2", "tribctl -o json books check 2>/dev/null"))["differences"], [])

        self.on("hq2", "systemctl stop etcd; rm -r /var/lib/etcd/tributary")
        self.follow("Replacing a machine")

    def test_the_guide_sets_up_an_hq_that_survives_the_loss_of_a_machine(self):
        self.set_up()
        self.check_that_others_are_refused()
        self.switch_over_and_upgrade()
        self.on("hq1", f"{PATRONICTL} switchover --candidate hq1 --force")
        self.wait_whole(self.active())
        if self.active() != "hq1":
            self.on("hq2", "systemctl restart trib-hq")
        self.wait_whole("hq1")
        self.lose_etcd()
        self.lose_and_regain("hq1", "hq2")
        self.lose_and_regain("hq2", "hq1")
        self.prove_backup("hq1")
        self.force_failover_and_replace()
