"""Works with a chain that `trib-hq setup` has made on a booted machine, as its users do. tests/debian uses this too."""

import ctypes
import http.cookiejar
import json
import os
import shlex
import ssl
import urllib.error
import urllib.request
import uuid

from harness import wait_until

CLONE_NEWNET = 0x40000000
PIN = "804615"
WHY = "--reason test"


class Counter:
    """Makes the calls of the pages at `url`, as a browser does."""

    def __init__(self, url, https=None):
        """`https` is a handler of urllib. The default one accepts any certificate."""
        self.url, self.cookies, tls = url.rstrip("/"), http.cookiejar.CookieJar(), ssl.create_default_context()
        tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
        self.opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), https or urllib.request.HTTPSHandler(context=tls),
            urllib.request.HTTPCookieProcessor(self.cookies))

    def call(self, path, body=None, token=None):
        """Returns (status, text); the status is 0 if there is no answer."""
        headers = {"Content-Type": "application/json", "Trib-Console": "1", "Origin": self.url,
                   "Idempotency-Key": f"test-{uuid.uuid4()}"}
        if token is not None:
            headers = {"Authorization": f"Bearer {token.strip()}", "Content-Type": "application/json"}
        try:
            with self.opener.open(urllib.request.Request(self.url + path, body and json.dumps(body).encode(), headers),
                                  timeout=60) as answer:
                return answer.status, answer.read().decode()
        except urllib.error.HTTPError as error:
            return error.code, error.read().decode()
        except OSError as error:
            return 0, repr(error)

    def post(self, path, **body):
        status, text = self.call(f"/v1/{path}", body)
        assert status in (200, 201), f"{path}: {status} {text}"
        return json.loads(text)

    def pair(self, manager_code):
        return self.call("/v1/pair", {"code": manager_code, "pin": PIN})[0] in (200, 201)

    def sign_in(self):
        """A restart of the agent ends the manager's session. Returns the counter."""
        self.post("session", staff="1", pin=PIN)
        return self

    def open(self, card):
        """Open a shift, and put 50.00 on a new card."""
        self.card = card
        self.post("shifts", action="open", amount=0)
        self.post("cards", card_no=card)
        self.post("top-ups", order_no="T1", card_no=card, paid=5000, tender="cash")

    def sell(self, amount):
        """Returns the card's balance after the sale."""
        return self.post("sales", order_no=uuid.uuid4().hex[:20], card_no=self.card,
                         amount=amount)["balance"]["principal"]

    def health(self):
        status, text = self.call("/v1/health")
        return json.loads(text) if status == 200 else {}


def enter_network(path):
    """Move the calling thread into a network namespace. The threads and programs that it starts follow."""
    with open(path, "rb") as namespace:
        assert ctypes.CDLL(None).setns(namespace.fileno(), CLONE_NEWNET) == 0


class InstalledChain:
    """For a TestCase whose `hq` is the machine."""

    def join_hq(self):
        """Work on HQ's machine until the test ends, so that 127.0.0.1 is its loopback."""
        outside = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
        self.addCleanup(os.close, outside)
        self.addCleanup(enter_network, f"/proc/self/fd/{outside}")
        enter_network(f"/proc/{self.hq.pid}/ns/net")

    def there(self, command):
        return self.hq.run(command, timeout=600)[1]

    def expect(self, status, words, command):
        """The command ends with this status, and prints these words. Returns what it has printed."""
        got, output = self.hq.run(f"{command}; exit $?", check=False, timeout=600)
        self.assertEqual(got, status, output)
        self.assertIn(words, output)
        return output

    def json(self, command, statuses="0"):
        return json.loads(self.there(
            f"{command} 2>/run/errors; case $? in {statuses}) ;; *) cat /run/errors; false; esac"))

    def tribctl(self, words, user=None, statuses="0"):
        return self.json(f"{f'TRIB_TOKEN={self.tokens[user]}' if user else ''} tribctl -o json {words}", statuses)

    def sql(self, query):
        return self.there(f"cd / && runuser -u postgres -- psql -XAt tributary -c {shlex.quote(query)}").strip()

    def findings(self):
        """{code: finding} of the doctor at HQ."""
        token = self.there("cat /var/lib/trib-hq/admin.token")
        answer = Counter("http://127.0.0.1:7403").call("/v1/doctor", token=token)
        return {f["code"]: f for f in json.loads(answer[1]).get("findings", [])} if answer[0] else {}

    def wait_finding(self, code):
        return wait_until(lambda: self.findings().get(code), 90, f"the doctor finds {code}, which", 0.2)

    def wait_verified(self):
        """Wait until HQ decides, and has its relays."""
        def is_ready():
            health = Counter("http://127.0.0.1:7403").health()
            return health.get("ready") and health["books"] == "verified" and health["regions_up"] == health["regions"]
        wait_until(is_ready, 120, "the books are verified, which", 0.2)

    def add_users(self, *names):
        """Users in operations, with tokens. From then on the chain has dual approval."""
        self.there("echo 'dual_approval = no' >>/etc/tributary/hq.conf && systemctl restart trib-hq")
        self.wait_verified()
        self.tokens = {name: self.tribctl(f"user add {name} --role operations")["token"] for name in names}
        self.there("sed -i /^dual_approval/d /etc/tributary/hq.conf && systemctl restart trib-hq")
        self.wait_verified()

    def approve_all(self, user):
        """Returns how many proposals were waiting."""
        waiting = self.sql("SELECT id FROM trib.proposal WHERE state = 'waiting'").split()
        for number in waiting:
            self.tribctl(f"proposal approve {number}", user)
        return len(waiting)
