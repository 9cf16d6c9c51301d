"""Other systems follow the books: by reading the event feed with a token, or at a webhook endpoint on loopback."""

import json
import os
import pathlib

import pytest

import npm
from harness import wait_until
from hq_case import HQ, HqCase
from webhook_receiver import Receiver

DAY_US = 86400 * 10**6


@pytest.mark.extended
class Integrations(HqCase):
    staff = {"boss": "operations"}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.crm = cls.add_crm(private_webhooks="yes", webhook_timeout_ms=600000)
        wait_until(lambda: cls.chain.sql("SELECT 1 FROM crm.follower WHERE NOT is_loading"))

    def top_ups(self, n=1):
        """Top up so many new cards; returns the txns when all are in the feed."""
        txns = {self.card()[2] for _ in range(n)}
        wait_until(lambda: txns <= {txn for txn, in self.chain.sql("SELECT data->>'txn' FROM crm.event")})
        return txns

    def reader(self):
        name = f"reader-{next(self.numbers)}"
        return name, self.tribctl("boss", "reader", "add", name)["token"]

    def endpoint(self, mode=200, types="entry.top_up", url=None):
        """(name, receiver, secret) of a new endpoint, which is removed after the test."""
        name, receiver = f"hook-{next(self.numbers)}", self.enterContext(Receiver(mode))
        secret = self.tribctl("boss", "webhook", "add", name, url or receiver.url, "--types", types)["secret"]
        self.addCleanup(self.ask, "boss", f"POST crm/webhooks/{name}/remove", {})
        return name, receiver, secret

    def shown(self, name):
        return next(w for w in self.expect(200, "boss", "GET crm/webhooks")["items"] if w["name"] == name)

    def wait_for(self, receiver, txns):
        wait_until(lambda: txns <= {e["data"].get("txn") for e in receiver.events()}, what="all arrived, which")

    def hurry(self, name):
        """Let the time until the endpoint's retries pass."""
        self.chain.sql(f"""WITH w AS (UPDATE crm.webhook SET resume_at = now() WHERE name = '{name}' RETURNING id)
            UPDATE crm.outbox SET due_at = now() WHERE webhook = (TABLE w) AND state = 'queued'""")

    def findings(self):
        return {f["code"]: f.get("names") for f in self.expect(200, "boss", "GET doctor")["findings"]}

    def install_library(self):
        """Call this before the deliveries: npm may take five minutes, and the library refuses older signatures."""
        self.packages = npm.packages()

    def count_valid(self, secret, requests):
        folder, file = self.packages, pathlib.Path(self.chain.dir, "deliveries.json")
        file.write_text(json.dumps(requests), "utf-8")
        status, output = npm.run(folder, os.path.join(npm.HOME, "verify_webhooks.cjs"), folder, secret, str(file))
        self.assertEqual(status, 0, output)
        return int(output)

    # The feed

    @pytest.mark.quick
    def test_a_reader_gets_each_event_once_and_in_order(self):
        token = self.reader()[1]
        txns = self.top_ups(3)

        events, page = [], {"has_more": True, "next": 0}
        while page["has_more"]:
            page = self.expect(200, token, f"GET events?limit=2&after={page['next']}")
            events += page["items"]
        later = self.top_ups()
        rest = self.expect(200, token, f"GET events?after={page['next']}")["items"]

        numbers = [e["no"] for e in events + rest]
        self.assertEqual(numbers, sorted(set(numbers)))
        self.assertLessEqual(txns, {e["data"].get("txn") for e in events if e["type"] == "entry.top_up"})
        self.assertEqual({e["data"]["txn"] for e in rest if e["type"] == "entry.top_up"}, later)

    def test_a_delivery_ends_when_its_event_is_erased(self):
        name = self.endpoint(500)[0]
        (txn,) = self.top_ups()
        wait_until(lambda: self.shown(name)["last_error"])

        self.chain.sql(f"DELETE FROM crm.event WHERE data->>'txn' = '{txn}'")
        self.hurry(name)

        wait_until(lambda: self.shown(name)["queued"] == 0)

    def test_a_cursor_older_than_30_days_gets_410(self):
        token = self.reader()[1]
        now = int(self.chain.sql("SELECT (extract(epoch FROM now()) * 1e6)::bigint")[0][0])

        self.expect(200, token, f"GET events?after={now - 29 * DAY_US}")
        self.expect("cursor_expired", token, f"GET events?after={now - 31 * DAY_US}")
        self.expect("bad_value", token, "GET events?after=yesterday")
        self.expect("unknown_field", token, "GET events?cursor=1")

    def test_only_a_readers_token_reads_the_feed_and_it_does_nothing_else(self):
        token = self.reader()[1]

        for other in (None, "guess", "boss", "admin", "crm"):
            self.expect("reader_unknown", other, "GET events")
        self.expect("unauthorized", token, "GET crm/readers")

    def test_a_removed_reader_and_endpoint_stay_removed_when_a_restore_brings_their_rows_back(self):
        (reader, token), (hook, removed, _), (_, other, _) = self.reader(), self.endpoint(), self.endpoint()
        self.chain.sql(f"""CREATE TABLE reader_copy AS SELECT * FROM crm.reader WHERE name = '{reader}';
            CREATE TABLE webhook_copy AS SELECT * FROM crm.webhook WHERE name = '{hook}'""")
        self.tribctl("boss", "reader", "remove", reader)
        self.tribctl("boss", "webhook", "remove", hook)
        self.chain.kill(self.crm)
        self.chain.start(self.crm)

        self.chain.sql("INSERT INTO crm.reader TABLE reader_copy; INSERT INTO crm.webhook TABLE webhook_copy")

        self.expect("reader_unknown", token, "GET events")
        self.wait_for(other, self.top_ups(2))
        self.assertEqual(removed.requests, [])

    # Webhooks

    @pytest.mark.quick
    def test_an_endpoint_gets_its_types_and_the_reference_library_verifies_each_delivery(self):
        self.install_library()
        (_, top_ups, secret), (_, everything, _) = self.endpoint(), self.endpoint(types="entry.*")

        txns = self.top_ups(3)
        self.wait_for(top_ups, txns)
        wait_until(lambda: {"entry.account_opened", "entry.top_up"} <= {e["type"] for e in everything.events()})

        self.assertEqual([e["type"] for e in top_ups.events()], ["entry.top_up"] * 3)
        self.assertEqual(HQ.errors(HQ.closed["components"]["schemas"]["Event"], top_ups.events()[0]), [])
        self.assertEqual(self.count_valid(secret, top_ups.requests), 3)
        self.assertEqual(self.count_valid(secret, everything.requests), 0)
        self.assertNotIn(secret[6:], str(self.chain.sql("SELECT w::text FROM crm.webhook w")))

    def test_after_a_rotation_both_secrets_verify_until_the_overlap_ends(self):
        self.install_library()
        name, receiver, first = self.endpoint()

        second = self.tribctl("boss", "webhook", "rotate", name)["secret"]
        self.wait_for(receiver, self.top_ups())
        third = self.tribctl("boss", "webhook", "rotate", name, "--overlap", "0")["secret"]
        self.wait_for(receiver, self.top_ups())

        self.assertEqual([self.count_valid(s, receiver.requests[:1]) for s in (first, second)], [1, 1])
        self.assertEqual([self.count_valid(s, receiver.requests[1:]) for s in (second, third)], [0, 1])

    def test_a_refused_delivery_is_retried_and_given_up_after_three_days(self):
        name, receiver, _ = self.endpoint(503)
        given_up = self.top_ups()
        wait_until(lambda: self.shown(name)["last_error"] == "HTTP 503")
        self.chain.sql("UPDATE crm.outbox SET deadline = now() WHERE class = 'webhook' AND state <> 'sent'")
        retried = self.top_ups()
        wait_until(lambda: self.shown(name)["failed"] == 1 and len(receiver.requests) >= 2)

        receiver.mode = 200
        self.hurry(name)

        self.wait_for(receiver, retried)
        self.assertFalse(given_up & {e["data"]["txn"] for e in receiver.events()})
        self.assertEqual(len(self.tribctl("boss", "webhook", "deliveries", name, "--failed")), 1)

    def test_a_failing_endpoint_is_reported_and_catches_up_when_it_works_again(self):
        name, receiver, _ = self.endpoint(500, types="*")
        txns = self.top_ups(6)
        wait_until(lambda: self.findings().get("crm_webhooks_failing") == name)
        txns |= self.top_ups()

        receiver.mode = 200
        wait_until(lambda: self.hurry(name) or self.shown(name)["state"] == "enabled")
        self.hurry(name)

        self.wait_for(receiver, txns)
        wait_until(lambda: "crm_webhooks_failing" not in self.findings())

    def test_an_endpoint_that_has_failed_for_three_days_is_disabled(self):
        name = self.endpoint(500, types="*")[0]
        self.top_ups(6)
        wait_until(lambda: self.shown(name)["state"] == "failing")

        self.chain.sql("UPDATE crm.webhook SET failing_since = failing_since - interval '72 hours'")
        self.tribctl("boss", "webhook", "rotate", name)  # any change makes trib-crm look at the endpoints now

        wait_until(lambda: self.shown(name)["state"] == "disabled")

    def test_410_disables_an_endpoint_and_a_replay_enables_it_with_the_same_ids(self):
        today = self.chain.sql("SELECT to_char(now() AT TIME ZONE 'Asia/Shanghai', 'YYYY-MM-DD\"T\"HH24:MI')")[0][0]
        name, receiver, _ = self.endpoint()
        txns = self.top_ups()
        self.wait_for(receiver, txns)
        first = receiver.events()[0]
        receiver.mode = 410
        txns |= self.top_ups()
        wait_until(lambda: self.findings().get("crm_webhooks_disabled") == name)
        txns |= self.top_ups()
        self.assertEqual(len(receiver.requests), 2)

        receiver.mode = 200
        self.tribctl("boss", "webhook", "replay", name, "--from", today)

        self.wait_for(receiver, txns)
        wait_until(lambda: receiver.events().count(first) == 2)

    def test_endpoints_that_stall_stream_for_ever_or_redirect_delay_no_other(self):
        stalls, streams, redirects, good = (self.endpoint(mode, "*") for mode in ("stall", "stream", 307, 200))

        self.wait_for(good[1], self.top_ups(10))

        wait_until(lambda: self.shown(streams[0])["last_error"] == "HTTP 500")
        wait_until(lambda: self.shown(redirects[0])["last_error"] == "HTTP 307: redirects are not followed")
        self.assertEqual({r["path"] for r in redirects[1].requests}, {"/hook"})
        wait_until(lambda: len(stalls[1].requests) == 16)
        self.assertGreaterEqual(self.shown(stalls[0])["queued"], 20)

    def test_no_event_is_lost_wherever_trib_crm_dies(self):
        name, receiver, _ = self.endpoint()
        for point in ("crm.webhook_claimed", "crm.webhook_answered"):
            self.chain.kill(self.crm)
            with self.chain.fault(f"{point}:1"):
                self.chain.start(self.crm)

            txn = self.card()[2]
            wait_until(lambda: self.chain.process("crm").pid is None)
            self.chain.start(self.crm)

            self.wait_for(receiver, {txn})
            wait_until(lambda: self.shown(name)["queued"] == 0)

    def test_a_private_address_gets_nothing_unless_that_is_configured(self):
        _, receiver, _ = self.endpoint()
        by_name = self.endpoint(url=receiver.url.replace("127.0.0.1", "localhost"))[0]
        self.addCleanup(self.chain.restart_with, self.crm, "private_webhooks = yes")
        self.chain.restart_with(self.crm, "private_webhooks = no")

        self.top_ups()

        wait_until(lambda: self.shown(by_name)["last_error"] == "The address is not public")
        self.assertEqual(receiver.requests, [])
        for url in ("http://example.com", "https://127.0.0.1:8443", "https://10.1/", "https://0x7f000001",
                    "https://[::1]/", "https://[::ffff:10.0.0.1]", "https://LocalHost./", "https://erp.localhost"):
            self.expect("bad_value", "boss", "POST crm/webhooks", {"name": "a", "url": url, "types": ["*"]})
        for url in ("https://localhost.example.com", "https://8.8.8.8", "https://[2400:3200::1]"):
            self.endpoint(types="member.forgotten", url=url)  # no test of this class makes such an event

    def test_bad_input_is_refused(self):
        name = self.endpoint()[0]
        good = {"name": "new", "url": "https://example.com/", "types": ["*"]}

        for wrong in ({"url": "file:///etc/passwd"}, {"url": "example.com"}, {"url": "https://a:b@example.com/"},
                      {"types": ["entry.sales"]}, {"types": []}, {"name": "a b"}):
            self.expect("bad_value", "boss", "POST crm/webhooks", {**good, **wrong})
        self.expect("name_taken", "boss", "POST crm/webhooks", {**good, "name": name})
        self.expect("bad_value", "boss", f"POST crm/webhooks/{name}/replay", {"from": "2026-02-30"})
        self.expect("replay_out_of_range", "boss", f"POST crm/webhooks/{name}/replay", {"from": "2999-01-01"})
        self.expect("bad_value", "boss", "POST crm/webhooks/%FF/rotate", {})
        for unknown in ("nobody", "..%2Fstatus"):
            self.expect("not_found", "boss", f"POST crm/webhooks/{unknown}/rotate", {})
