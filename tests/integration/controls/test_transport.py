"""HQ and a relay send HSTS, accept no cookie as a bearer token, and trust X-Forwarded-For only from the proxies that
`trusted_proxies` names. No daemon accepts root's tokens through a proxy.

The tests play a proxy by connecting from one of two loopback addresses."""

import contextlib
import http.client
import json
import pathlib
import subprocess
import unittest

import pytest

import console
from harness import Chain, Numbered, http as fetch, wait_until
from listeners import address_of, tls_context
from web import record_hq_answer

PAGE = ("Trib-Console", "click")
FORWARDED = ("X-Forwarded-For", "203.0.113.9")
PROXY, OTHER = "127.0.0.2", "127.0.0.1"


def send(node, call, *headers, body=None, scheme="http", source=OTHER):
    """The answer to a call such as "GET /", with its body as `text`. A header is (name, value), and may be repeated."""
    address = address_of(json.loads(pathlib.Path(node["data"], "endpoints.json").read_bytes())[scheme])
    line = (http.client.HTTPSConnection(*address, timeout=90, context=tls_context()) if scheme == "https"
            else http.client.HTTPConnection(*address, timeout=90, source_address=(source, 0)))
    data = json.dumps(body).encode() if body else b""
    with contextlib.closing(line):
        line.putrequest(*call.split())
        for header in (*headers, ("Content-Length", len(data))):
            line.putheader(*header)
        line.endheaders(data)
        answer = line.getresponse()
        answer.text = answer.read().decode()
    if node["section"] == "hq":
        record_hq_answer(*call.split(), answer, answer.text)
    return answer


@pytest.mark.slow
class Transport(Numbered, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=1))
        cls.nodes = (cls.chain.hq(), cls.chain.relay(1))
        for node in cls.nodes:
            with open(node["config"], "a", encoding="utf-8") as config:
                config.write("tls_listen = 127.0.0.1:0\n")
            cls.chain.restart_with(node, f"trusted_proxies = {PROXY}, 10.1.0.0/17 2001:db8:1::/48")
        cls.auditor = cls.chain.tribctl("user", "add", "reader", "--role", "auditor")["token"]
        cls.password = console.open_to_users(cls.chain)["users"][0]["password"]

    def sign_in(self, node, name, *headers, **options):
        return send(node, "POST /v1/session", PAGE, *headers, body={"user": name, "password": self.password}, **options)

    def cookie(self, node):
        """The cookie of a regional manager. A relay must first get its directory, so each try has a new address."""
        def attempt():
            client = ("X-Forwarded-For", f"2001:db8:3::{next(self.numbers):x}")
            return self.sign_in(node, "region1", client, source=PROXY).headers["Set-Cookie"]

        return wait_until(attempt).split(";")[0]

    def logged_address(self, source, *forwarded):
        hq = self.chain.hq()
        answer = send(hq, "GET /v1/log", ("Authorization", f"Bearer {self.auditor}"),
                      *(("X-Forwarded-For", line) for line in forwarded), source=source)
        return [row for row in json.loads(answer.text)["items"] if row["call"] == "GET /v1/log"][-1]["from"]

    def test_each_tls_answer_carries_hsts(self):
        for node in self.nodes:
            for call in ("GET /", "GET /v1/session"):
                found = [send(node, call, scheme=scheme).headers["Strict-Transport-Security"]
                         for scheme in ("https", "http")]

                self.assertEqual(found, ["max-age=31536000", None])

    def test_a_cookie_s_value_is_no_bearer_token(self):
        for node in self.nodes:
            cookie = self.cookie(node)
            bearer = ("Authorization", f"Bearer {cookie.split('=')[1]}")

            statuses = [send(node, "GET /v1/session", *headers).status
                        for headers in ([bearer], [bearer, PAGE], [("Cookie", cookie), PAGE])]

            self.assertEqual(statuses, [401, 401, 200])

    def test_the_log_has_the_last_address_that_is_no_trusted_proxy(self):
        for forwarded, expected in (
                ([], PROXY), (["192.0.2.7"], "192.0.2.7"), (["1.1.1.1, 192.0.2.7"], "192.0.2.7"),
                (["1.1.1.1", "192.0.2.7"], "192.0.2.7"), (["192.0.2.7, 10.1.127.1, 2001:db8:1::5"], "192.0.2.7"),
                (["192.0.2.7, 10.1.128.1"], "10.1.128.1"), (["192.0.2.7:4711"], "192.0.2.7"),
                (["2001:DB8:2::7"], "[2001:db8:2::7]"), (["[2001:db8:2::7]:4711"], "[2001:db8:2::7]"),
                (["1.1.1.1, unknown"], PROXY), (["1" * 500], PROXY)):
            self.assertEqual(self.logged_address(PROXY, *forwarded), expected, forwarded)

    def test_another_client_cannot_name_its_address(self):
        self.assertEqual(self.logged_address(OTHER, "192.0.2.7"), OTHER)

    def test_guessing_behind_a_proxy_slows_down_only_that_client(self):
        for node in self.nodes:
            self.cookie(node)

            statuses = [self.sign_in(node, "nobody", ("X-Forwarded-For", client), source=PROXY).status
                        for client in ["192.0.2.7"] * 6 + ["192.0.2.8"]]

            self.assertEqual(statuses, [401] * 5 + [429, 401])

    def test_no_daemon_accepts_its_admin_token_through_a_proxy(self):
        for node, refusal in zip((*self.nodes, self.chain.store("0101")), (403, 401, 401)):
            token = pathlib.Path(node["data"], "admin.token").read_text("ascii").strip()

            statuses = [fetch(f"{node['url']}/v1/doctor", token=token, headers=dict(marks))[0]
                        for marks in ([], [FORWARDED], [("Forwarded", "for=203.0.113.9")])]

            self.assertEqual(statuses, [200, refusal, refusal], node["name"])

    def test_the_administrator_can_neither_sign_in_nor_use_a_session_through_a_proxy(self):
        hq = self.chain.hq()
        body = {"admin_token": hq["token"]}

        outside, inside = (send(hq, "POST /v1/session", PAGE, *marks, body=body) for marks in ([FORWARDED], []))
        cookie = ("Cookie", inside.headers["Set-Cookie"].split(";")[0])
        uses = [send(hq, "GET /v1/users", PAGE, cookie, *marks).status for marks in ([FORWARDED], [])]

        self.assertEqual((outside.status, outside.headers["Set-Cookie"], uses), (403, None, [403, 200]))
        self.assertIn("do not work through a proxy", outside.text)

    def test_a_wrong_list_of_proxies_is_refused(self):
        path = pathlib.Path(self.chain.dir, "wrong.conf")
        for program, section in (("trib-hq", "hq"), ("trib-relay", "relay")):
            for proxies in ("proxy.example", "10.0.0.0/33", "10.0.0.0/", "::1/129"):
                path.write_text(f"[{section}]\ntrusted_proxies = {proxies}\n", "ascii")

                done = subprocess.run([self.chain.program(program), "config", "check", "--config", path],
                                      capture_output=True, text=True, check=False)

                self.assertEqual(done.returncode, 2)
                self.assertIn("must be numeric addresses or networks", done.stderr)
