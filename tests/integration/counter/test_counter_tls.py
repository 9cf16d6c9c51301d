"""With the counter, a host shows a certificate of its own CA, which is good only for private addresses and .local.

OpenSSL judges the certificates of one store, whose clock the tests move. Chromium, with nothing but that CA
installed, opens the counter, and visits servers to which a thief of the CA's key has issued certificates."""

import http.client
import http.server
import pathlib
import shutil
import ssl
import subprocess
import threading
import unittest

import pytest

import console_case
from clock_host import HAS_FAKETIME, ClockHost
from doctor_case import Examining
from harness import BUILD, wait_until
from listeners import address_of, tls_context
from store_case import STORE, Store

LAN = "lan_listen = 127.0.0.1:0\n"
COUNTER = f"counter = yes\nconsole_dir = {BUILD}/console\n"
SECOND_PORT = "counter_listen = 127.0.0.1:0\n"
DAY_S = 24 * 3600
PAIR = """return import(document.getElementById('bundle').href).then(async ({ api: { call } }) => {
    await call('POST', '/pair', { code: arguments[0] })
    return (await call('GET', '/session')).lane
})"""


def get(url, path, context=None):
    """Returns the answer, with its body as `text`, and the server's certificate as `der` and `certificate`."""
    line = http.client.HTTPSConnection(*address_of(url), timeout=20, context=context or tls_context())
    try:
        line.request("GET", path)
        der, certificate = line.sock.getpeercert(True), line.sock.getpeercert()
        answer = line.getresponse()
        answer.text, answer.der, answer.certificate = answer.read().decode(), der, certificate
        return answer
    finally:
        line.close()


def trusting(pem):
    context = ssl.create_default_context(cadata=pem)
    context.verify_flags |= ssl.VERIFY_X509_STRICT
    return context


class HostCase(Examining):
    def start(self, settings, make=Store):
        self.store = make(settings)
        self.addCleanup(self.store.close)
        self.data = pathlib.Path(self.store.data)

    def configure(self, settings):
        pathlib.Path(self.store.config).write_text(
            f"[store]\ndata_dir = {self.data}\nhttp_listen = 127.0.0.1:0\n{settings}", "ascii")

    def restart(self, settings):
        self.assertEqual(self.store.stop(), 0)
        self.configure(settings)
        self.store.start()

    def get(self, path="/ca.crt", context=None, listener="https"):
        return get(self.store.endpoints[listener], path, context)

    def pairing(self, **terms):
        return self.store.manage("POST", "/v1/lanes/pair", {"lane": 2, **terms})[2]

    def findings(self):
        return [f["code"] for f in self.store.manage("GET", "/v1/doctor")[2]["findings"] if f["check"] == "lan"]


class Authority(HostCase):
    def test_the_counter_changes_the_certificate_but_not_the_key(self):
        self.start(LAN)
        pin, before = self.pairing()["tls_pin"], self.get()

        self.restart(LAN + COUNTER + "allowed_hosts = pos.local, pos.example.com, 203.0.113.7\n")
        ca = self.get()
        shown = self.get(context=trusting(ca.text)).certificate

        self.assertEqual((before.status, ca.headers["Content-Type"]), (404, "application/x-x509-ca-cert"))
        self.assertEqual((self.pairing()["tls_pin"], ca.headers["Strict-Transport-Security"]), (pin, None))
        self.assertEqual([name for _, name in shown["subjectAltName"]], ["store-0107.local", "127.0.0.1", "pos.local"])
        self.assertEqual(ssl.cert_time_to_seconds(shown["notAfter"]) - ssl.cert_time_to_seconds(shown["notBefore"]),
                         800 * DAY_S)
        self.assertEqual((self.data / "ca.key").stat().st_mode & 0o777, 0o600)
        self.assertIn("lan_ca_ok", self.examine_store(self.store))

    def test_with_a_second_port_tills_keep_the_certificate_that_they_know(self):
        self.start(LAN)
        copy, fingerprint = (self.data / "tls.crt").read_text("ascii"), self.pairing()["tls_fingerprint"]

        self.restart(LAN + COUNTER + SECOND_PORT)
        ca = self.get(context=ssl.create_default_context(cadata=copy)).text

        self.assertEqual(self.pairing()["tls_fingerprint"], fingerprint)
        self.assertEqual(self.pairing(**{"for": "counter"})["https"], self.store.endpoints["counter"])
        self.assertEqual(self.get(context=trusting(ca), listener="counter").status, 200)

    def test_the_owner_is_warned_before_and_after_tills_get_another_certificate(self):
        def warning(settings):
            self.configure(settings)
            return subprocess.run([STORE, "config", "check", "--config", self.store.config], capture_output=True,
                                  text=True, check=True).stderr

        self.start(LAN)
        self.assertEqual((warning(LAN), warning(LAN + COUNTER + SECOND_PORT)), ("", ""))
        self.assertRegex(warning(LAN + COUNTER), r"warning: .*tls_fingerprint.*add counter_listen = \*:7313\n")

        self.restart(LAN + COUNTER)
        self.assertIn("lan_ca_tills", self.examine_store(self.store))
        self.store.till("GET", "/v1/health")
        self.assertEqual((self.findings(), warning(LAN + COUNTER)), (["lan_ok", "lan_ca_ok"], ""))

        self.restart(LAN + COUNTER + SECOND_PORT)
        self.assertEqual(self.findings(), ["lan_ok", "lan_ok", "lan_ca_ok"])

    def test_a_crash_after_the_ca_s_key_or_a_replaced_ca_needs_only_a_start(self):
        self.start(LAN)
        self.store.stop()
        self.configure(LAN + COUNTER)
        with self.assertRaises(AssertionError):
            self.store.start(fault="tls.after_key:1")
        self.assertEqual([path.name for path in self.data.glob("ca.*")], ["ca.key"])

        self.store.start()
        first = self.get(context=trusting(self.get().text))
        for path in list(self.data.glob("ca.*")):
            path.unlink()
        self.restart(LAN + COUNTER)

        self.assertNotEqual(self.get(context=trusting(self.get().text)).text, first.text)

    def test_only_another_address_makes_a_restart_issue_a_certificate(self):
        self.start(LAN + COUNTER)
        first = self.get()

        self.restart(LAN + COUNTER)
        same = self.get()
        self.restart("lan_listen = 127.0.0.2:0\n" + COUNTER)
        moved = self.get(context=trusting(first.text))

        self.assertEqual((same.der, moved.text), (first.der, first.text))
        self.assertIn(("IP Address", "127.0.0.2"), moved.certificate["subjectAltName"])

    def test_a_public_name_or_a_lost_key_is_a_finding_and_stops_nothing(self):
        self.start(LAN + COUNTER)
        ca = self.get().text

        (self.data / "ca.key").unlink()
        self.restart(LAN + COUNTER)
        self.assertIn("lan_ca_failed", self.examine_store(self.store))
        self.assertEqual((self.get("/v1/openapi.json").status, (self.data / "ca.crt").read_text("ascii")), (200, ca))

        self.restart(LAN + COUNTER + "lan_advertise = pos.example.com\n")
        self.assertIn("lan_ca_not_private", self.examine_store(self.store))

    @unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
    def test_the_certificate_is_renewed_before_it_expires_without_a_restart(self):
        self.start(LAN + COUNTER, ClockHost)
        pin, first = self.pairing()["tls_pin"], self.get()

        self.store.till("GET", "/v1/health")
        self.store.set_clock("+790d")
        wait_until(lambda: self.get().der != first.der, 30, "another certificate")

        self.assertEqual((self.pairing()["tls_pin"], self.get().text), (pin, first.text))
        self.assertEqual(self.findings(), ["lan_ok", "lan_ca_ok"])


@unittest.skipIf(console_case.lacking(), console_case.lacking())
@unittest.skipUnless(shutil.which("certutil"), "libnss3-tools is not installed")
@pytest.mark.extended
class Trust(HostCase):
    def run_here(self, *command):
        subprocess.run(command, cwd=self.store.dir, check=True, capture_output=True, timeout=600)

    def serve_as(self, name, kind):
        """Start a server with a certificate that the CA's key has signed. Returns its URL."""
        self.run_here("openssl", "req", "-x509", "-key", "data/tls.key", "-CA", "data/ca.crt", "-CAkey", "data/ca.key",
                      "-subj", f"/CN={name}", "-addext", f"subjectAltName={kind}:{name}",
                      "-addext", "basicConstraints=CA:FALSE", "-out", "forged.crt")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(f"{self.store.dir}/forged.crt", self.data / "tls.key")
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Greeting))
        server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
        server.handle_error = lambda *_: None  # a refused handshake
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        self.addCleanup(server.shutdown)
        return f"https://{name}:{server.server_port}/"

    def start_chromium(self):
        database = pathlib.Path(self.store.dir, ".pki/nssdb")
        database.mkdir(parents=True)
        pathlib.Path(self.store.dir, "fetched.crt").write_text(self.get().text, "ascii")
        self.run_here("certutil", "-d", f"sql:{database}", "-N", "--empty-password")
        self.run_here("certutil", "-d", f"sql:{database}", "-A", "-t", "C,,", "-n", "store", "-i", "fetched.crt")
        flags = [flag for flag in console_case.FLAGS if not flag.startswith(("--ignore-cert", "--host-resolver"))]
        driver = console_case.start_chromium(
            self.store.dir, [*flags, "--no-proxy-server", "--host-resolver-rules=MAP * 127.0.0.1"], self.store.dir)
        self.addCleanup(driver.quit)
        return driver

    def test_chromium_trusts_the_ca_for_the_counter_and_for_no_public_name(self):
        self.start(LAN + COUNTER + SECOND_PORT + "lan_advertise = 192.168.1.5\n")
        console_case.require_libraries(BUILD)
        url = self.store.endpoints["counter"]
        self.store.endpoints["https"] = url.replace("192.168.1.5", "127.0.0.1")
        driver = self.start_chromium()

        def text_at(address):
            driver.get(address)
            return driver.execute_script("return document.documentElement.textContent")

        driver.get(url)
        wait_until(lambda: driver.find_elements("css selector", ".gate"), what="the pairing page")
        self.assertEqual(driver.execute_script(PAIR, self.pairing(**{"for": "counter"})["code"]), 2)
        self.assertIn("Greetings", text_at(self.serve_as("other.local", "DNS")))
        for name, kind in (("bank.example.com", "DNS"), ("203.0.113.7", "IP")):
            self.assertRegex(text_at(self.serve_as(name, kind)), "ERR_CERT_(INVALID|NAME_CONSTRAINT_VIOLATION)")


class Greeting(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Type: text/plain\r\nContent-Length: 9\r\n\r\nGreetings")
