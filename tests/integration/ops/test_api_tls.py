"""tribctl reaches HQ and a relay from another machine: with TLS, and with a key that it knows."""

import http.client
import json
import os
import subprocess
import unittest

from harness import Chain
from harness import http as call
from listeners import address_of, tls_context


class Remote(unittest.TestCase):
    """A chain whose HQ and relay also listen with TLS."""

    @classmethod
    def setUpClass(cls):
        cls.chain = Chain(stores=1)
        cls.chain.__enter__()
        cls.addClassCleanup(cls.chain.__exit__, None, None, None)
        for node in (cls.chain.relay(1), cls.chain.hq()):
            cls.chain.restart_with(node, "tls_listen = 127.0.0.1:0")

    def endpoints(self, node):
        """What the daemon wrote of its addresses."""
        with open(os.path.join(node["data"], "endpoints.json"), encoding="ascii") as f:
            return json.load(f)

    def ask(self, node, url, pin, *args):
        """(status, output, errors) of tribctl with a profile for that URL."""
        folder = os.path.join(self.chain.dir, "profiles/tributary")
        os.makedirs(folder, exist_ok=True)
        with open(os.path.join(folder, "profiles.ini"), "w", encoding="ascii") as f:
            f.write(f"[far]\n{node['section']} = {url}\n"
                    f"token_file = {node['data']}/admin.token\n" + (f"pin = {pin}\n" if pin else ""))
        done = subprocess.run([self.chain.program("tribctl"), f"--{node['section']}", "far", "-ojson",
                               *args], capture_output=True, text=True, check=False, timeout=60,
                              env={"XDG_CONFIG_HOME": os.path.dirname(folder)})
        return done.returncode, done.stdout, done.stderr

    def test_a_pinned_key_is_trusted_and_no_other(self):
        hq, relay = self.chain.hq(), self.chain.relay(1)
        pins = {}
        for node, args in ((hq, ("store", "list")), (relay, ("region", "show"))):
            with self.subTest(node["name"]):
                at = self.endpoints(node)
                pins[node["name"]] = at["tls_pin"]
                status, output, errors = self.ask(node, at["https"], at["tls_pin"], *args)
                self.assertEqual(status, 0, errors)
                self.assertIn("0101", output)
                status, _, errors = self.ask(node, at["https"], None, *args)
                self.assertEqual(status, 3)
                self.assertIn("certificate is not trusted; set pin =", errors)
        status, _, errors = self.ask(hq, self.endpoints(hq)["https"], pins[relay["name"]], "store",
                                     "list")
        self.assertEqual(status, 3, errors)

    def test_prometheus_reads_figures_with_its_own_token(self):
        for node in (self.chain.hq(), self.chain.relay(1)):
            with open(os.path.join(node["data"], "metrics.token"), encoding="ascii") as f:
                token = f.read().strip()
            for sent, status in ((token, 200), (node["token"], 401), ("", 401)):
                with self.subTest(node=node["name"], status=status):
                    endpoint = http.client.HTTPSConnection(*address_of(self.endpoints(node)["https"]),
                                                           timeout=20, context=tls_context())
                    self.addCleanup(endpoint.close)
                    endpoint.request("GET", "/metrics", headers={  # as from another machine
                        "X-Forwarded-For": "192.0.2.1", "Authorization": f"Bearer {sent}"})
                    self.assertEqual(endpoint.getresponse().status, status)

    def test_nothing_is_answered_without_tls(self):
        for node in (self.chain.hq(), self.chain.relay(1)):
            with self.subTest(node["name"]), self.assertRaises(OSError):
                call(self.endpoints(node)["https"].replace("https", "http") + "/v1/health")
