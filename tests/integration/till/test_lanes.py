"""A store's lanes can be paired and revoked, and each has a rate limit."""

import http.client
import json
import signal

from harness import http as call, wait_until
from listeners import Endpoints, address_of


class Lanes(Endpoints):
    """Lanes are paired and revoked."""

    settings = ""

    def lanes(self):
        """{lane: label}, as the store lists them."""
        status, _, answer = self.store.manage("GET", "/v1/lanes")
        self.assertEqual(status, 200)
        return {lane["lane"]: lane["label"] for lane in answer["lanes"]}

    def test_lanes_are_listed_with_their_labels(self):
        code = self.tribctl("lane", "pair", "--lane", "3", "--label", "吧台",
                            "--numbers", "daily")["code"]
        self.assertNotIn(3, self.lanes())  # not before the till has its token
        self.assertEqual(call(self.store.url + "/v1/pair", "POST", body={"code": code})[0], 201)
        self.assertEqual(self.lanes()[3], "吧台")
        listed = self.tribctl("lane", "list")
        self.assertIn({"lane": 1, "label": "", "numbers": "unique", "manager": True,
                       "prices": "till"}, listed)
        self.assertIn({"lane": 3, "label": "吧台", "numbers": "daily", "manager": False,
                       "prices": "till"}, listed)

    def test_only_the_administrator_lists_and_revokes(self):
        for method, path in (("GET", "/v1/lanes"), ("DELETE", "/v1/lanes/1")):
            self.assertError(self.store.till(method, path), 401, "unauthorized")
            self.assertError(call(self.store.url + path, method), 401, "unauthorized")
        self.assertIn(1, self.lanes())

    def test_a_revoked_lane_stays_so_after_a_power_cut(self):
        token, other = self.store.pair(4), self.store.pair(5)
        self.tribctl("lane", "revoke", "--lane", "4", "--reason", "stolen")
        self.store.stop(signal.SIGKILL)
        self.store.start()
        self.assertNotIn(4, self.lanes())
        self.assertEqual(call(self.store.url + "/v1/health", token=token)[0], 401)
        self.assertEqual(call(self.store.url + "/v1/health", token=other)[0], 200)
        self.assertRegex(self.store.log(), r"lane_revoked lane=4 .*reason=stolen")
        self.assertNotEqual(self.store.pair(4), token)

    def test_a_code_not_used_yet_is_revoked_too(self):
        code = self.tribctl("lane", "pair", "--lane", "6")["code"]
        self.tribctl("lane", "revoke", "--lane", "6", "--reason", "wrong till")
        got = call(self.store.url + "/v1/pair", "POST", body={"code": code})
        self.assertError(got, 401, "unauthorized", "code")

    def pair_from(self, address, code):
        """The status that a till at this address gets for the code."""
        till = http.client.HTTPConnection(*address_of(self.store.url), timeout=20,
                                          source_address=(address, 0))
        self.addCleanup(till.close)
        till.request("POST", "/v1/pair", json.dumps({"code": code}))
        return till.getresponse().status

    def test_who_guesses_codes_stops_nobody_else(self):
        code = self.tribctl("lane", "pair", "--lane", "12")["code"]
        guessed = [self.pair_from("127.0.0.2", "AAAAAAAA") for _ in range(12)]
        self.assertEqual(guessed, [401] * 10 + [429] * 2)
        self.assertEqual(self.pair_from("127.0.0.2", code), 429)
        self.assertEqual(self.pair_from("127.0.0.3", code), 201)

    def test_pairing_again_ends_the_old_token_on_a_kept_connection(self):
        token, endpoint = self.store.pair(7), self.endpoint()
        self.assertEqual(endpoint.ask("GET", "/v1/health", token)[0], 200)
        fresh = self.store.pair(7)
        self.assertEqual(endpoint.ask("GET", "/v1/health", token)[0], 401)
        self.assertEqual(endpoint.ask("GET", "/v1/health", fresh)[0], 200)

    def test_a_till_that_is_paired_again_keeps_what_is_not_named(self):
        def pair(*options):
            code = self.tribctl("lane", "pair", "--lane", "8", *options)["code"]
            self.assertEqual(call(self.store.url + "/v1/pair", "POST", body={"code": code})[0], 201)
            lane, = [x for x in self.tribctl("lane", "list") if x["lane"] == 8]
            return lane["label"], lane["numbers"], lane["manager"]

        self.assertEqual(pair("--numbers", "daily", "--manager", "--label", "bar"),
                         ("bar", "daily", True))
        self.assertEqual(pair(), ("bar", "daily", True))
        self.assertEqual(pair("--numbers", "unique"), ("bar", "unique", True))
        self.tribctl("lane", "revoke", "--lane", "8", "--reason", "a till for the cashiers now")
        self.assertEqual(pair(), ("", "unique", False))

    def test_what_is_no_lane_is_not_found(self):
        for lane in ("77", "0", "01", "10000", "x", "-1", "1x"):
            with self.subTest(lane):
                self.assertError(self.store.manage("DELETE", f"/v1/lanes/{lane}"), 404, "not_found")
        self.assertIn("There is no lane 77", self.tribctl("lane", "revoke", "--lane", "77",
                                                          "--reason", "x", status=1))
        self.assertError(self.store.manage("DELETE", "/v1/lanes/1", {"why": "x"}), 400,
                         "unknown_field", "why")
        self.assertIn(1, self.lanes())


class Rate(Endpoints):
    """A lane that calls too often is refused; the others are not."""

    settings = "lane_rate = 1\n"

    def test_a_lane_over_its_rate_waits_and_others_do_not(self):
        token, other = self.store.pair(8), self.store.pair(9)

        def ask(who):
            return call(self.store.url + "/v1/health", token=who)

        answers = [ask(token)]
        while answers[-1][0] == 200 and len(answers) < 100:
            answers.append(ask(token))
        status, headers, answer = answers[-1]
        self.assertGreaterEqual(len(answers), 3)  # it may save up two seconds' calls
        self.assertError((status, answer), 429, "rate_limited")
        self.assertTrue(answer["error"]["retryable"])
        self.assertEqual(headers["Retry-After"], "1")
        self.assertEqual(ask(other)[0], 200)
        self.assertEqual({ask(self.store.admin)[0] for _ in range(20)}, {200})
        wait_until(lambda: ask(token)[0] == 200, 20, "the lane's next turn")
        self.assertRegex(self.store.log(), r"lane_rate_limited lane=8 refused=1\b")

    def test_pairing_another_lane_refills_nobody(self):
        token = self.store.pair(10)
        wait_until(lambda: call(self.store.url + "/v1/health", token=token)[0] == 429, 20, "429")
        self.store.pair(11)
        self.assertIn(429, [call(self.store.url + "/v1/health", token=token)[0] for _ in range(3)])


class NoRate(Endpoints):
    """A store whose lanes have no limit."""

    settings = "lane_rate = 0\n"

    def test_zero_is_no_limit(self):
        endpoint = self.endpoint()
        self.assertEqual({endpoint.ask("GET", "/v1/health", self.store.token)[0] for _ in range(500)},
                         {200})
