"""The installed services under a real systemd, with all of its hardening. Root enrols a chain; it
sells, and comes back when a part of it hangs."""

import base64
import gzip
import json
import pathlib
import re
import shlex

import pytest

from booted_chain import CONFIG, SERVICES, BootedChain
from harness import TOP, wait_until

RECEIVER = """import http.server
class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        with open("/srv/messages", "ab") as f:
            f.write(self.rfile.read(int(self.headers["Content-Length"])) + b"\\n")
        self.send_response(204)
        self.end_headers()
http.server.HTTPServer(("127.0.0.1", 8099), Handler).serve_forever()
"""


@pytest.mark.extended
class Booted(BootedChain):
    """One machine with all three services."""

    def test_a_chain_of_services(self):
        self.run_there("/usr/after-install")
        self.assertEqual(self.run_there("cat /proc/sys/net/ipv4/tcp_mtu_probing"), "1\n")
        self.assertEqual(self.run_there("systemd-analyze verify --man=$(command -v man >/dev/null && "
                                        f"echo yes || echo no) {'.service '.join(SERVICES)}.service"), "")
        for name, text in CONFIG.items():
            self.run_there(f"printf %s {shlex.quote(text)} >/etc/tributary/{name}.conf")
            self.assertEqual(
                self.run_there(f"trib-{name} config check --config /etc/tributary/{name}.conf"), "ok\n")
        self.start_database()
        self.enrol_all()
        token = self.pair()
        self.till(token, "http://127.0.0.1:7311", "cards", card_no="6001")
        self.till(token, "-k https://127.0.0.1:7312", "top-ups", order_no="T1", card_no="6001",
                  paid=5000, tender="cash")
        sale = self.till(token, "--unix-socket /run/trib-store/till.sock http://localhost", "sales",
                         order_no="S1", card_no="6001", amount=1200)
        self.assertEqual(sale["balance"]["principal"], 3800, sale)
        self.check_confinement()
        self.check_watchdog()
        self.check_missing_network(token)
        wait_until(lambda: self.tribctl("hq", 7403, "books", "check")["entries"] >= 4, 60, "4 booked")
        self.assertEqual(self.tribctl("hq", 7403, "books", "check")["difference"], 0)
        self.check_conversions(sale["business_day"][:7])
        self.check_alerts()

    def check_alerts(self):
        """In its sandbox, trib-alerts examines all three services, and reports a stopped HQ as HQ's user."""
        self.run_there(f"printf %s {shlex.quote(RECEIVER)} >/srv/receiver.py && "
                       "systemd-run python3 /srv/receiver.py && echo http://127.0.0.1:8099/ >/srv/url && "
                       "echo 'private_alerts = yes' >>/etc/tributary/hq.conf && systemctl restart trib-hq")
        self.wait_status("trib-hq", "books open, 1 of 1 relays connected")
        self.tribctl("hq", 7403, "alert", "set", "it", "--via", "webhook", "--url-file", "/srv/url", "--language", "en",
                     "--reason", "r")

        self.run_there("systemctl stop trib-hq trib-relay;"
                       "for run in 1 2 3 4; do systemctl start --wait trib-alerts; done")

        message, = map(json.loads, self.run_there("cat /srv/messages").splitlines())
        self.assertEqual({(f["service"], f["code"]) for f in message["findings"] if f["state"] == "problem"},
                         {("relay", "service_stopped"), ("hq", "service_stopped")})
        self.assertEqual(self.run_there("stat -c '%U %a' /var/lib/trib-hq/alerts.state"), "trib-hq 600\n")

    def check_conversions(self, month):
        """HQ's child process works under HQ's unit: it confines itself, unpacks, converts GBK and writes files."""
        token, hq = self.run_there("cat /var/lib/trib-hq/admin.token").strip(), "http://127.0.0.1:7403"
        packed = gzip.compress("类型,订单号,金额（元）\n消费,S1,12.00\n".encode("gbk"))
        self.assertEqual(self.till(token, hq, "till-lists", file=base64.b64encode(packed).decode()),
                         {"orders": [{"verb": "sale", "order_no": "S1", "amount": 1200}]})
        file = self.run_there("cd /srv && printf 'Name,Price\\nTea,5\\n' >a.csv && python3 -m zipfile -c a.zip a.csv"
                              " && base64 -w0 a.zip")
        self.assertIn("Tea", self.till(token, hq, "catalog-files", file=file)["catalog"])
        for name in ("kingdee-jdy", "yonyou-u8"):
            mapping = pathlib.Path(TOP, f"deploy/examples/vouchers/{name}.json").read_text("utf-8")
            self.assertIn("file", self.till(token, hq, f"periods/{month}/voucher-file?entity=default", mapping=mapping))

    def check_missing_network(self, token):
        """A host that boots without the store's network sells, and serves the network once it can."""
        self.run_there("sed -i 's/^lan_listen.*/lan_listen = 192.0.2.1:7312/' /etc/tributary/store.conf "
                       "&& systemctl restart trib-store")
        done = self.till(token, "http://127.0.0.1:7311", "sales", order_no="S2", card_no="6001",
                         amount=100)
        self.assertEqual(done["balance"]["principal"], 3700, done)
        if self.machine.run("ip address add 192.0.2.1/32 dev lo", check=False)[0] == 0:
            done = self.till(token, "-k https://192.0.2.1:7312", "sales", order_no="S3",
                             card_no="6001", amount=100)
            self.assertEqual(done["balance"]["principal"], 3600, done)

    def check_confinement(self):
        """The kernel enforces the units' limits on each service."""
        for service in SERVICES:
            status = self.run_there(f"cat /proc/$(systemctl show -P MainPID {service})/status")
            facts = dict(re.findall(r"^(\w+):\s+(.*)$", status, re.M))
            self.assertEqual((int(facts["CapBnd"], 16), facts["NoNewPrivs"], facts["Seccomp"]),
                             (0, "1", "2"))
            self.assertNotEqual(facts["Uid"].split()[0], "0")

    def check_watchdog(self):
        """systemd restarts a service that hangs, and no other."""
        self.run_there("for s in trib-hq trib-relay trib-store; do mkdir -p /run/systemd/system/$s.service.d;"
                       "printf '[Service]\\nWatchdogSec=3s\\n' >/run/systemd/system/$s.service.d/w.conf;"
                       f"done; systemctl daemon-reload; systemctl restart {' '.join(SERVICES)}")
        for service in SERVICES:
            self.run_there(f"kill -STOP $(systemctl show -P MainPID {service})")
            wait_until(lambda s=service: self.run_there(f"systemctl show -P NRestarts {s}") == "1\n",
                       60, f"{service} was started anew")
        self.wait_status("trib-store", "online, 0 unsent")
        self.assertEqual(self.run_there(f"systemctl show -P NRestarts {' '.join(SERVICES)}").split(),
                         ["1", "1", "1"])
