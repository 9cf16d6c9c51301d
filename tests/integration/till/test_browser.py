"""Shows what Chromium requires of a till's page that calls the agent. Skipped without Chromium."""

import http.server
import json
import os
import queue
import shutil
import signal
import subprocess
import threading
import unittest
import urllib.parse

import pytest

from harness import scratch_dir
from store_case import Store

# Opens a card at each agent, and reports how that went.
PAGE = b"""<!doctype html><script>
const asked = new URLSearchParams(location.search);
async function open(agent, card) {
  const headers = {"Authorization": `Bearer ${asked.get("token")}`, "Content-Type": "application/json",
                   "Idempotency-Key": card};
  try {
    const answer = await fetch(`${agent}/v1/cards`, {method: "POST", headers,
                                                     body: JSON.stringify({card_no: card})});
    return [answer.status, answer.headers.has("Trib-Witness")];
  } catch (error) {
    return error.name;
  }
}
(async () => {
  const reported = [];
  for (const agent of asked.getAll("agent")) reported.push(await open(agent, crypto.randomUUID()));
  await fetch("/reported", {method: "POST", body: JSON.stringify(reported)});
})();
</script>"""
# Chromium reads its administrator's policies in /etc/chromium/policies/managed; $0 is put there.
WITH_POLICIES = 'mount --bind "$0" /etc/chromium && exec "$@"'
FLAGS = ("--headless=new", "--disable-gpu", "--disable-quic", "--no-first-run",
         "--disable-background-networking", "--disable-component-update", "--disable-sync")
OPENED, FAILED = [201, True], "TypeError"


class Site(http.server.ThreadingHTTPServer):
    """The till's page, and what it reported."""

    def __init__(self):
        reported = self.reported = queue.Queue()

        class Handler(http.server.BaseHTTPRequestHandler):
            """Serves the page, and receives its report."""

            def do_GET(self):  # pylint: disable=invalid-name
                self.send_response(200)
                self.send_header("Content-Type", "text/html")
                self.end_headers()
                self.wfile.write(PAGE)

            def do_POST(self):  # pylint: disable=invalid-name
                reported.put(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
                self.send_response(204)
                self.end_headers()

            def log_message(self, *_):  # pylint: disable=arguments-differ
                pass

        super().__init__(("127.0.0.1", 0), Handler)
        self.address = f"127.0.0.1:{self.server_address[1]}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def close(self):
        """End the site."""
        self.shutdown()
        self.server_close()


@unittest.skipUnless(os.path.isdir("/etc/chromium") and shutil.which("chromium"),
                     "Debian's Chromium is not installed")
@unittest.skipIf(os.geteuid() != 0, "only root can give Chromium policies")
@pytest.mark.extended
class Browser(unittest.TestCase):
    """A store that allows one page."""

    @classmethod
    def setUpClass(cls):
        cls.site = Site()
        cls.addClassCleanup(cls.site.close)
        cls.page = f"http://{cls.site.address}"
        cls.store = Store(f"lan_listen = 127.0.0.1:0\nallowed_origins = {cls.page}\n")
        cls.addClassCleanup(cls.store.close)
        cls.agents = [cls.store.endpoints["http"], cls.store.endpoints["https"]]
        cls.pin = cls.store.manage("POST", "/v1/lanes/pair", {"lane": 3})[2]["tls_pin"]

    def visit(self, *flags, **policies):
        """What the page reports in a browser with these flags and policies. It knows the agent's key."""
        folder = scratch_dir()
        self.addCleanup(shutil.rmtree, folder, ignore_errors=True)
        os.makedirs(f"{folder}/etc/policies/managed")
        with open(f"{folder}/etc/policies/managed/till.json", "w", encoding="ascii") as f:
            json.dump(policies, f)
        url = f"{self.page}/?" + urllib.parse.urlencode(
            {"token": self.store.token, "agent": self.agents}, doseq=True)
        with open(f"{folder}/log", "wb") as log:
            browser = subprocess.Popen(
                ["unshare", "--mount", "sh", "-c", WITH_POLICIES, f"{folder}/etc", "chromium",
                 *FLAGS, "--no-sandbox", f"--user-data-dir={folder}/profile",
                 f"--ignore-certificate-errors-spki-list={self.pin.removeprefix('sha256//')}",
                 *flags, url], start_new_session=True, stdin=subprocess.DEVNULL, stdout=log,
                stderr=log, env={**os.environ, "HOME": folder})
        try:
            return self.site.reported.get(timeout=60)
        except queue.Empty:
            with open(f"{folder}/log", encoding="utf-8", errors="replace") as f:
                raise AssertionError(f.read()[-3000:]) from None
        finally:
            os.killpg(browser.pid, signal.SIGKILL)
            browser.wait()

    def test_a_page_of_the_same_machine_calls_at_once(self):
        self.assertEqual(self.visit(), [OPENED, OPENED])

    def test_a_page_of_the_internet_needs_permission(self):
        """Here nobody answers the browser's question; an administrator's policies answer it."""
        spaces = f"--ip-address-space-overrides={self.site.address}=public," + \
            f"{self.agents[1].removeprefix('https://')}=local"
        self.assertEqual(self.visit(spaces), [FAILED, FAILED])
        self.assertEqual(self.visit(spaces, LoopbackNetworkAllowedForUrls=[self.page],
                                    LocalNetworkAllowedForUrls=[self.page]), [OPENED, OPENED])
