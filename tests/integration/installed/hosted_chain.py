"""A booted machine with hosted stores, behind Debian's Caddy and with certificates from pebble. tests/bench uses it.

Clients connect to Caddy from addresses of 127.0.0.0/8, and verify its certificates as a browser does."""

import http.client
import json
import re
import shlex
import shutil
import socket
import ssl
import subprocess
import types
import unittest
import urllib.request

from backup_case import WIPE
from console_case import FLAGS, open_browser, start_chromium
from counter_page import CounterPage
from harness import BUILD, TOP, http as call, wait_until
from hq_case import PASSWORD, totp_code
from installed_chain import Counter, InstalledChain
from machine import Machine
from pebble import CONSOLE, TRUSTED, start_pebble

SETUP = f"trib-hq setup --name 南溪 --address {CONSOLE} --time-zone Asia/Shanghai --backup /srv/backups -o json"
HQ = "http://127.0.0.1:7403/v1/"
WHY = {"reason": "a test"}


class Line(urllib.request.HTTPSHandler):
    """Reaches each name at Caddy, from the address `source`."""

    def __init__(self, root, source):
        super().__init__()
        self.tls, self.source = ssl.create_default_context(cadata=root), source

    def connect(self, name):
        return self.tls.wrap_socket(socket.create_connection(("127.0.0.1", 443), 60, (self.source, 0)),
                                    server_hostname=name)

    def https_open(self, req):
        def open_link(name, **options):
            link = http.client.HTTPSConnection(name, context=self.tls, **options)
            link.sock = self.connect(name)
            return link
        return self.do_open(open_link, req)


class Tablet(CounterPage):
    """The whole Chromium, which trusts pebble's root and ignores no error of a certificate."""

    def start(self, folder):
        store = f"sql:{folder}/.pki/nssdb"
        subprocess.run(f"mkdir -p {store[4:]} && certutil -d {store} -N --empty-password && "
                       f"certutil -d {store} -A -t C,, -n pebble", input=self.chain.root, shell=True, text=True,
                       check=True)
        flags = [flag for flag in FLAGS if "certificate" not in flag and "resolver" not in flag]
        flags += ["--no-proxy-server", "--host-resolver-rules=MAP * 127.0.0.1"]
        return start_chromium(folder, flags, str(folder))


@unittest.skipUnless(all(map(shutil.which, ("restic", "caddy", "pebble"))), "restic, Caddy or pebble is not installed")
class HostedCase(unittest.TestCase, InstalledChain):
    """The owner is the only user, and has a token. `codes` are the stores whose names resolve."""

    options, codes = "--hosted", [f"03{n:02}" for n in range(1, 20)]

    @classmethod
    def setUpClass(cls):
        cls.hq = Machine(cls, can_reboot=True)
        names = " ".join(f"s{code}.{CONSOLE}" for code in ("-any", "0101", *cls.codes))
        cls.hq.run(f"{WIPE} && /usr/after-install && mkdir -p /etc/tributary && echo 127.0.0.1 {names} >>/etc/hosts")
        start_pebble(cls.hq)
        cls.root = cls.hq.run(f"cat {TRUSTED}/pebble.crt")[1]
        cls.made = json.loads(cls.hq.run(f"{SETUP} --domain {CONSOLE} {cls.options} 2>/run/errors || "
                                         "{ cat /run/errors; false; }", timeout=400)[1])
        cls.hq.run("systemctl stop trib-backup.timer")
        cls.tokens = {}

    def setUp(self):
        self.join_hq()
        if not self.tokens:
            self.sql("UPDATE trib.backup SET trial_at = now(), trial_error = NULL")
            type(self).recovery_codes = self.join("owner", self.made["invitation"])

    def join(self, name, invitation):
        """Do what an invited approver does. Returns their recovery codes."""
        call(HQ + "invitation", "POST", None, {"invitation": invitation, "password": PASSWORD})
        session = call(HQ + "session", "POST", None, {"user": name, "password": PASSWORD})[2]["token"]
        secret = call(HQ + f"users/{name}/totp", "POST", session, {})[2]["secret"]
        user = call(HQ + f"users/{name}/totp/confirmation", "POST", session, {"code": totp_code(secret)})[2]
        self.tokens[name] = call(HQ + f"users/{name}/token", "POST", session, {})[2]["token"]
        return user["recovery_codes"]

    def ask(self, path, body=None, user="owner"):
        """A GET at HQ, or a POST of the body, which must succeed."""
        status, _, answer = call(HQ + path, "GET" if body is None else "POST", self.tokens[user],
                                 body and {**WHY, **body}, timeout=60)
        self.assertLess(status, 300, answer)
        return answer

    def browser(self):
        chain = types.SimpleNamespace(programs=BUILD, root=self.root, state={
            "console": {"url": f"https://{CONSOLE}/", "users": [{"password": PASSWORD}]}})
        page = open_browser(chain, self.addCleanup, Tablet, has_users=False)
        page.recovery_codes["owner"] = self.recovery_codes
        return page

    def counter(self, code, source="127.0.0.2"):
        line = Line(self.root, source)
        counter = Counter(f"https://s{code}.{CONSOLE}", line)
        counter.line = line
        return counter

    def wait_ready(self, *codes, bound=180):
        def states():
            stores = {s["store"]: s.get("hosted_state") for s in self.ask("stores?limit=100")["items"]}
            return all(stores.get(code) == "ready" for code in codes)
        try:
            wait_until(states, bound, "the stores are ready, which", 0.5)
        except AssertionError as error:
            raise AssertionError(self.there("cat /var/lib/trib-hq/hosted.status; "
                                            "journalctl -o cat -n 40 -u 'trib-hosted*'")) from error

    def pair(self, code, manager_code):
        """A counter with an open shift. The store is ready, so the first try must work."""
        counter = self.counter(code)
        self.assertTrue(counter.pair(manager_code))
        counter.post("shifts", action="open", amount=0)
        return counter

    def add(self, *codes):
        """{code: counter} of new hosted stores."""
        items = self.ask("enrollments", {"hosted": True, "stores": [{"store": c, "region": 1} for c in codes]})["items"]
        self.wait_ready(*codes, bound=180 + 10 * len(codes))
        return {item["store"]: self.pair(item["store"], item["manager_code"]) for item in items}

    def top_up(self, counter, card, paid, **more):
        counter.card = card
        counter.post("cards", card_no=card, **more)
        counter.post("top-ups", order_no=card, card_no=card, paid=paid, tender="cash")

    def wait_booked(self, *counters):
        for counter in counters:
            wait_until(lambda c=counter: len(set(c.health()["seq"].values())) == 1, what="all is booked, which")

    def sell_again(self, counter, amount):
        """After a restart of the agent. Returns the card's balance."""
        wait_until(lambda: counter.health().get("hq") == "online", 180, "the agent is online, which", 0.2)
        return counter.sign_in().sell(amount)

    def reboot(self):
        self.hq.reboot()
        self.join_hq()
        self.there("systemctl stop trib-backup.timer")

    def upgrade(self):
        """Run the store package's script for an upgrade. Each agent must be a new process afterwards."""
        def pids():
            return set(self.there("systemctl show -P MainPID 'trib-hosted@*.service'").split())

        before = pids()
        with open(f"{TOP}/debian/daemon.postinst", encoding="ascii") as script:
            self.there(f"sh -c {shlex.quote(script.read().replace('@daemon@', 'store'))} postinst configure 0.9")
        self.assertEqual((len(pids()), pids() & before), (len(before), set()))

    def lose_and_restore(self):
        """Returns what the restore has printed. Caddy keeps its certificates, because pebble may have gone."""
        self.there("systemctl stop caddy trib-hosted.{timer,path,service} trib-{backup,alerts}.timer && "
                   "systemctl stop 'trib-hosted@*.service' trib-{hq,relay} 'postgresql@*' && "
                   "rm -rf /etc/systemd/system/{*.wants/trib-*,trib-*.d,caddy.service.d} /run/trib-hosted && "
                   f"{WIPE} && sed -i /^trib-hosted/d /etc/{{passwd,shadow,group,gshadow}} && /usr/after-install")
        printed = self.there(f"RECOVERY_KEY={self.made['recovery_key']} trib-backup restore /srv/backups --no-wait")
        self.there("systemctl stop trib-backup.timer && systemctl start trib-hosted")
        return printed

    def pair_all_again(self):
        """With one approval of a second user. Returns {code: counter}."""
        self.there("echo 'dual_approval = no' >>/etc/tributary/hq.conf && systemctl restart trib-hq")
        self.wait_verified()
        self.tokens["lin"] = self.tribctl("user add lin --role operations")["token"]
        self.there("sed -i /^dual_approval/d /etc/tributary/hq.conf && systemctl restart trib-hq")
        self.wait_verified()

        self.assertEqual(self.ask("manager-codes", WHY)["state"], "waiting")
        self.assertEqual(self.approve_all("lin"), 1)
        items = self.ask("manager-codes", WHY)["items"]
        counters = {item["store"]: self.counter(item["store"]) for item in items}
        for item in items:
            counter = counters[item["store"]]
            wait_until(lambda c=counter, code=item["manager_code"]: c.pair(code), 120, "the code arrives, which", 2)
        return counters

    def own_host(self, token, name):
        """Start a store's own host, on this machine. Returns its counter."""
        self.there(f"printf '[store]\\ndata_dir = /srv/{name}\\nhttp_listen = 127.0.0.1:0\\ncounter = yes\\n"
                   f"lan_listen = 127.0.0.1:0\\n' >/srv/{name}.conf && install -d -m 700 /srv/{name} && "
                   f"trib-store enroll {token} --config /srv/{name}.conf && "
                   f"systemd-run -q -u {name} -p Type=notify trib-store --config /srv/{name}.conf")
        return Counter(re.search(r'"http": *"([^"]+)', self.there(f"cat /srv/{name}/endpoints.json"))[1])
