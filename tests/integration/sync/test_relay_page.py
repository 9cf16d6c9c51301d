"""Users sign in at a relay, which checks them against the directory that HQ sends it."""

import ctypes
import ctypes.util
import os
import pathlib
import signal
import unittest
from concurrent.futures import ThreadPoolExecutor

import console
import hq_link_case
import wire
from harness import Chain, http, wait_until
from relay_case import REGION, RelayCase

SODIUM = ctypes.CDLL(ctypes.util.find_library("sodium"))
CLICK, REFRESH = {"Trib-Console": "click"}, {"Trib-Console": "refresh"}


def verifier(password):
    """With the least work that argon2id allows."""
    text = ctypes.create_string_buffer(128)
    SODIUM.crypto_pwhash_str(text, password.encode(), ctypes.c_ulonglong(len(password)), ctypes.c_ulonglong(1),
                             ctypes.c_size_t(8192))
    return text.value.decode()


ZHOU, WU = verifier("zhou's"), verifier("wu's")


class Page(RelayCase):
    def log(self):
        with open(os.path.join(self.relay.dir, "log"), encoding="utf-8") as f:
            return f.read()

    def send(self, version, managers, key=None, **changes):
        """Send a directory, and wait until the relay has taken or refused it."""
        m = wire.messages()
        fields = {"chain": self.hq.chain, "region": REGION, "version": version,
                  "roster_version": self.hq.roster_version,
                  "chain_name": "test", "region_name": "3", "time_zone": "UTC", "idle_s": 600,
                  "managers": [m.Manager(name=name, verifier=text) for name, text in managers.items()], **changes}
        before = self.log().count("directory")
        self.hq.router.send(
            wire.envelope(directory=(key or self.hq.sign_key).sign("trib.directory.v1", m.Directory(**fields))))
        wait_until(lambda: self.log().count("directory") > before)

    def call(self, call, headers, body=None):
        method, path = call.split()
        return http(f"{self.relay.endpoints['http']}/v1/{path}", method, None, body, headers, 60)

    def attempt(self, name, password=None):
        return self.call("POST session", CLICK, {"user": name, "password": password or f"{name}'s"})

    def sign_in(self, name):
        """Returns the headers of that user's page."""
        status, headers, answer = self.attempt(name)
        self.assertEqual(status, 201, answer)
        self.assertNotIn("token", answer)
        self.assertIn("HttpOnly; SameSite=Strict", headers["Set-Cookie"])
        return {**CLICK, "Cookie": headers["Set-Cookie"].split(";")[0]}

    def statuses(self, *sessions):
        return [self.call("GET today", session)[0] for session in sessions]

    def test_under_an_older_hq_it_says_why_nobody_can_sign_in(self):
        status, _, answer = self.attempt("zhou")
        self.assertEqual((status, answer["error"]["code"]), (401, "no_directory"))
        self.assertEqual((self.relay.health()["uplink"], self.relay.alarms()), ("open", set()))

    def test_only_a_newer_directory_that_hq_signed_for_this_relay_counts(self):
        self.send(5, {"zhou": ZHOU})
        self.relay.stop(signal.SIGKILL)
        self.relay.start()
        self.assertEqual(self.hq.welcome().directory_version, 5)
        for version, changes in ((4, {}), (5, {}), (6, {"roster_version": self.hq.roster_version - 1}),
                                 (6, {"key": wire.SignKey()}), (6, {"region": REGION + 1}), (6, {"chain": bytes(16)})):
            self.send(version, {"wu": WU}, **changes)
            self.sign_in("zhou")
        self.send(6, {"wu": ""})
        self.assertEqual(self.attempt("wu")[0], 401)
        self.send(6, {"wu": WU})
        self.assertEqual((self.attempt("wu")[0], self.attempt("zhou")[0]), (201, 401))
        self.assertEqual(os.stat(self.relay.data("directory")).st_mode & 0o777, 0o600)

    def test_sessions_end_with_the_password_or_the_user_and_no_others(self):
        self.send(1, {"zhou": ZHOU, "wu": WU})
        zhou, wu = self.sign_in("zhou"), self.sign_in("wu")
        self.send(2, {"wu": WU, "zhou": verifier("another")})
        self.assertEqual(self.statuses(zhou, wu), [401, 200])
        self.send(3, {"zhou": ZHOU})
        self.assertEqual(self.statuses(zhou, wu), [401, 401])

    def test_sessions_end_by_signing_out_and_by_idle_time(self):
        self.send(1, {"zhou": ZHOU})
        sessions = [self.sign_in("zhou") for _ in range(3)]
        self.call("DELETE session", sessions[0])
        self.assertEqual(self.statuses(*sessions), [401, 200, 200])
        self.call("DELETE sessions", sessions[1])
        self.assertEqual(self.statuses(*sessions), [401, 401, 401])
        self.send(2, {"zhou": ZHOU}, idle_s=1)
        session = {**self.sign_in("zhou"), **REFRESH}
        wait_until(lambda: self.statuses(session) == [401], what="the end of a session that only refreshes")

    def test_a_cookie_opens_only_the_page_and_only_for_the_page(self):
        self.send(1, {"zhou": ZHOU})
        session = self.sign_in("zhou")
        self.assertEqual({self.call(f"GET {path}", session)[0]
                          for path in ("health", "doctor", "region", "days", "accounts/a")}, {403})
        self.assertEqual(self.statuses(CLICK, {"Cookie": session["Cookie"]},
                                       {**session, "Origin": "http://other.example"}),
                         [401, 401, 403])

    def test_stores_that_were_never_heard_are_not_complete(self):
        self.send(1, {"zhou": ZHOU})
        today = self.call("GET today", self.sign_in("zhou"))[2]
        self.assertEqual((today["coverage"]["complete"], today["liability"], today["by_hour"],
                          today["sales"]["last_week"]), (0, None, None, None))
        self.assertEqual([(store["state"], store["partial"]) for store in today["stores"]], [("offline", True)] * 2)

    def test_who_guesses_must_wait_and_stops_nobody_else(self):
        self.send(1, {"zhou": ZHOU, "wu": WU})
        for name in ("zhou", "nobody"):
            self.assertEqual([self.attempt(name, "a guess")[0] for _ in range(6)], [401] * 5 + [429])
        self.assertEqual((self.attempt("zhou")[0], self.attempt("wu")[0]), (429, 201))
        self.assertNotIn("nobody", self.log())

    def test_checks_that_never_end_are_few_and_do_not_hold_up_the_relay(self):
        self.send(1, {f"m{n}": ZHOU.replace("t=1", "t=4000000000") for n in range(9)})
        with ThreadPoolExecutor(9) as pool:
            attempts = [pool.submit(self.attempt, f"m{n}") for n in range(9)]
            try:
                done = wait_until(lambda: [a for a in attempts if a.done()])
                self.assertEqual([a.result()[0] for a in done], [429])
                self.assertEqual(self.relay.health()["uplink"], "open")
            finally:
                status = self.relay.stop()
        self.assertEqual(status, 0)


class Sending(unittest.TestCase):
    """A real HQ, and a made-up relay in place of region 1's."""

    def test_only_a_relay_that_asks_gets_a_directory_and_one_above_its_own(self):
        chain = self.enterContext(Chain(stores=2, regions=2))
        chain.kill(chain.relay(1))
        relay = hq_link_case.Relay(chain, chain.relay(1))
        self.addCleanup(relay.hq.close)
        relay.hello()
        relay.expect_roster()
        console.open_to_users(chain)
        # HQ sends to all relays in one go. So when region 2 has its own, one for region 1 would be on the line.
        kept = pathlib.Path(chain.relay(2)["data"], "directory")
        wait_until(lambda: kept.exists() and b"region2" in kept.read_bytes())
        relay.send(heartbeat=wire.messages().Heartbeat(clock_ms=hq_link_case.now_ms()))
        self.assertNotIn("directory", list(iter(lambda: relay.hq.receive(30)[0] or self.fail("silence"), "heartbeat")))

        relay.hello(directory_version=1000)
        directory = wire.messages().Directory.FromString(relay.expect("directory", 30).payload)
        self.assertEqual((directory.version, [m.name for m in directory.managers], [s.store for s in directory.stores]),
                         (1001, ["region1"], ["0101"]))
