"""The link between HQ and a relay keeps its limits and windows, and HQ reports on it. Also tests wakeups and clocks."""

import base64
import bisect
import contextlib
import os
import threading
import unittest

import pytest

import wire
from harness import Chain, http, wait_until
from hq_link_case import Lock, Relay, enroll, now_ms
from wire import DOWN, UP, envelope, messages


class Host:
    """A store whose host is down: its keys, certificate and journal."""

    def __init__(self, chain, relay, code):
        data = chain.store(code)["data"]
        self.relay = relay
        self.sign_key, _ = wire.read_node_keys(f"{data}/node.keys")
        with open(f"{data}/certificate.bin", "rb") as f:
            self.certificate = messages().Signed.FromString(f.read())
        c = messages().Certificate.FromString(self.certificate.payload)
        self.node, self.incarnation = c.node, c.incarnation
        self.journal = wire.Log(UP, self.node, self.incarnation, self.certificate.payload,
                                self.sign_key, relay.chain_id)
        self.down_seed = wire.seed(DOWN, self.certificate.payload)
        hq_key, _ = wire.read_node_keys(f"{chain.hq()['data']}/node.keys")
        self.mac_key = wire.blake2b(b"trib.health.mac.v1", key=wire.shared_secret(self.sign_key, hq_key.public))

    def present(self, down):
        """Report to HQ that the store is linked, and has its down log up to `down`."""
        self.relay.send(present=messages().Present(
            certificate=self.certificate, spooled=self.journal.position(0),
            down=messages().Position(seq=down, head=self.down_seed)))
        self.relay.expect("resume", 5, lambda r: r.node == self.node)

    def expect_down(self, first):
        """Wait for the down messages from `first` on."""
        return self.relay.expect("batch", 8, lambda b: b.stream.node == self.node and
                                 b.first_seq == first)

    def health(self, clock_ms, **changes):
        """A signed health report."""
        h = messages().Health(chain=self.relay.chain_id, node=self.node,
                              incarnation=self.incarnation, clock_ms=clock_ms, stored_seq=0,
                              relayed_seq=0, booked_seq=0, down_seq=0, rules_version=1,
                              software="test")
        for name, value in changes.items():
            setattr(h, name, value)
        return self.sign_key.sign("trib.health.v1", h)

    def health_with_mac(self, software, is_signed=False, key=None, run=None):
        """A health report with a MAC. Its signature is wrong, unless it `is_signed`."""
        h = messages().Health.FromString(self.health(now_ms(), software=software, mac=bytes(16)).payload)
        if run:
            h.run.CopyFrom(run)
        h.mac = wire.blake2b(h.SerializeToString()[:-16], 16, key or self.mac_key)
        return self.sign_key.sign("trib.health.v1" if is_signed else "another domain", h)


def ask(relay, code):
    """Send such a request to HQ; returns why HQ refuses it, or an empty text for a grant."""
    relay.send(enroll=enroll(code))
    return relay.expect("enroll_reply").refused


class Api:
    """Calls of HQ's admin API; mixed into test cases with a `chain`."""

    def api(self, method, path, body=None):
        """(status, JSON)"""
        hq = self.chain.hq()
        status, _, answer = http(hq["url"] + path, method, hq["token"], body)
        return status, answer


@pytest.mark.slow
class RuleSize(Api, unittest.TestCase):
    """The largest rule set of one message, and one byte more."""

    @classmethod
    def setUpClass(cls):
        cls.chain = Chain(stores=1, regions=1)
        cls.chain.__enter__()
        cls.addClassCleanup(cls.chain.__exit__, None, None, None)

    @staticmethod
    def rules(groups, steps, extra):
        """A rule set whose size grows by one step with each number; by one byte with `extra`."""
        step = [{"paid": 100000 + 1000 * i, "bonus": 1000 + i, "points": 200 + i}
                for i in range(64)]
        fine = [{"paid": 100000 + 1000 * i,
                 "bonus": 10 ** min(2, max(0, extra - 2 * i))} for i in range(64)]
        top_ups = [{"id": f"plus-{k:04}", "steps": step} for k in range(groups)]
        first = min(64, steps - 10)
        top_ups += [{"id": "a", "steps": step[:first]}, {"id": "b", "steps": step[:steps - first]},
                    {"id": "fine", "steps": fine}]
        return {"name": "big", "points": [{"id": "base-points", "points": 1, "per": 100}],
                "top_ups": top_ups,
                "account_types": [{"name": "default", "consumption": "pro_rata",
                                   "clawback": "debt"}]}

    def publish(self, *shape):
        """Publish; returns the version, and its bytes when signed: 0 if it travels in parts."""
        got, answer = self.api("POST", "/v1/rules",
                               {"rules": self.rules(*shape), "reason": "test"})
        self.assertEqual(got, 201, answer)
        (size,), = self.chain.sql("select length(signed) * (parts is null)::int from trib.rule_set"
                                  f" where version = {answer['version']}")
        return answer["version"], int(size)

    def test_the_largest_message_reaches_the_store_and_one_byte_more_does_in_parts(self):
        shape = [0, 20, 0]
        for i, end in enumerate((30, 128, 128)):
            shape[i] = bisect.bisect(range(end), False, shape[i], key=lambda n, i=i: self.publish(
                *shape[:i], n, *shape[i + 1:])[1] == 0) - 1
        for more, sizes in ((0, range(65200, 65281)), (1, [0])):
            version, size = self.publish(*shape[:2], shape[2] + more)
            self.assertIn(size, sizes)
            wait_until(lambda v=version: self.chain.health(self.chain.store("0101"))[
                "rules_version"] == v, 30, "the store runs these rules, which")


@pytest.mark.slow
class OneBatch(Api, unittest.TestCase):
    """The test plays a relay that has pruned a down log of several batches."""

    def test_hq_sends_one_old_batch_and_then_continues_at_the_logs_end(self):
        self.chain = self.enterContext(Chain(stores=1, regions=1))
        self.chain.kill(self.chain.relay(1))

        def publish():
            self.assertEqual(self.api("POST", "/v1/rules", {"rules": RuleSize.rules(10, 20, 0), "reason": "x"})[0], 201)
            return [int(n) for n in self.chain.sql("SELECT max(seq), sum(length(bytes)) FROM trib.down_log")[0]]

        end, _ = wait_until(lambda: (log := publish())[1] > 70_000 and log)
        relay = Relay(self.chain, self.chain.relay(1))
        self.addCleanup(relay.hq.close)
        relay.hello()
        host = Host(self.chain, relay, "0101")
        host.present(end)
        stream = messages().Stream(direction=DOWN, node=host.node, incarnation=host.incarnation)

        relay.send(pull=messages().Pull(stream=stream, from_seq=1, is_one_batch=True))

        self.assertLess(len(host.expect_down(1).items), end)
        publish()
        self.assertEqual(relay.expect("batch").first_seq, end + 1)


@pytest.mark.slow
class BackupReports(unittest.TestCase):
    """The test plays a relay that can prune its spool."""

    def report_after(self, change):
        """Note a verified backup, change that note, and connect. Returns HQ's report."""
        self.chain.sql("""UPDATE trib.backup SET saved_at = now(), trial_at = now(), trial_error = NULL, positions = (
            SELECT jsonb_agg(jsonb_build_object('store', store, 'incarnation', 1, 'booked_seq', 5, 'down_seq', 7,
                'booked_head', repeat('aa', 32), 'down_head', repeat('bb', 32)))
            FROM trib.store WHERE store > 0)""")
        self.chain.sql(f"UPDATE trib.backup SET {change}")
        with contextlib.closing((relay := Relay(self.chain, self.chain.relay(1))).hq):
            relay.hello(takes_backup_report=True)
            return messages().BackupReport.FromString(relay.expect("backup_report", 60).payload)

    def test_hq_reports_only_a_backup_that_is_verified_and_goes_on(self):
        self.chain = self.enterContext(Chain(stores=2, regions=2))
        self.chain.kill(self.chain.relay(1))

        *void, good = map(self.report_after, ("trial_at = NULL", "trial_error = 'a difference'",
                                              "saved_at = now() - interval '49 hours'",
                                              "saved_at = now() - interval '47 hours'"))

        self.assertEqual([(r.HasField("verified_ms"), len(r.positions)) for r in void], [(False, 0)] * 3)
        self.assertEqual([(p.journal.seq, p.journal.head, p.down.seq, p.down.head) for p in good.positions],
                         [(5, b"\xaa" * 32, 7, b"\xbb" * 32)])  # and not the other region's store


@pytest.mark.slow
class Watermarks(Api, unittest.TestCase):
    """The test plays region 1's relay, which sends no heartbeat (MD17)."""

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=2, regions=2))
        cls.chain.kill(cls.chain.relay(1))

    def setUp(self):
        self.relay = Relay(self.chain, self.chain.relay(1))
        self.addCleanup(self.relay.hq.close)

    def test_a_relay_learns_of_a_decision_about_another_region(self):
        self.chain.till("0201", "POST", "/v1/cards", {"card_no": "60001234"})
        self.chain.wait_at_rest(self.chain.store("0201"))
        before = self.relay.hello().clocks.watermark

        self.assertEqual(self.api("POST", "/v1/cards/block", {"card_no": "60001234", "reason": "lost"})[0], 200)

        self.relay.expect("watermark", 15, lambda w: w.seq > before.seq)

    def test_a_relay_cannot_invent_a_restore(self):
        forged = self.relay.hello().clocks.watermark
        forged.tick += 1000
        forged.seq += 1000

        self.relay.hello(watermark=forged)

        self.assertEqual(self.api("GET", "/v1/health")[1]["books"], "verified")


class Link(Api, unittest.TestCase):
    """The test plays region 1's relay, and two stores behind it."""

    @classmethod
    def setUpClass(cls):
        cls.chain = Chain(stores=4, regions=2)
        cls.chain.__enter__()
        cls.addClassCleanup(cls.chain.__exit__, None, None, None)
        for code in ("0101", "0102"):
            cls.chain.kill(cls.chain.store(code))
        cls.chain.kill(cls.chain.relay(1))

    def setUp(self):
        self.relay = Relay(self.chain, self.chain.relay(1))
        self.addCleanup(self.relay.hq.close)
        self.relay.hello()
        self.host = Host(self.chain, self.relay, "0101")

    def store(self, code="0101"):
        """HQ's page of a store."""
        status, answer = self.api("GET", f"/v1/stores/{code}")
        self.assertEqual(status, 200, answer)
        return answer

    # ---- down logs ----

    def test_down_messages_are_sent_after_the_relay_said_another_position_during_a_read(self):
        with Lock(self.chain) as lock:
            self.host.present(0)
            lock.wait_for()
            self.relay.hello()
            self.host.present(1)
        self.host.expect_down(2)

    def test_down_messages_are_sent_after_a_read_failed(self):
        with Lock(self.chain) as lock:
            self.host.present(0)
            pid = lock.wait_for()
            self.chain.sql(f"select pg_terminate_backend({pid})")
        self.host.expect_down(1)

    def test_messages_whose_commit_was_not_heard_of_are_not_sent_yet(self):
        """Until HQ hears that a commit succeeded, the down log is longer than HQ knows."""
        where = f"where store = {self.host.node}"
        (end,), = self.chain.sql(f"select max(seq) from trib.down_log {where}")
        self.chain.sql("insert into trib.down_log select store, incarnation, seq + 1, bytes, head,"
                       f" signed from trib.down_log {where} and seq = {end}")
        try:
            self.host.present(0)
            self.assertEqual(len(self.host.expect_down(1).items), int(end))
        finally:
            self.chain.sql(f"delete from trib.down_log {where} and seq > {end}")

    def test_a_membership_that_was_read_anew_reaches_the_relay(self):
        """This happens after an enrolment if HQ did not hear that its commit succeeded."""
        version = self.relay.expect_roster().version
        self.chain.sql(
            "begin; insert into trib.store (store, code, region, entity, time_zone, cutoff_min,"
            " state) values (900, '0900', 1, 'x', 'UTC', 0, 'enrolled');"
            " insert into trib.incarnation (store, incarnation, state, certificate, sign_key,"
            " curve_key, booked_head, down_head) select 900, 1, 'revoked', certificate, sign_key,"
            " '\\x" + "09" * 32 + "', booked_head, down_head from trib.incarnation"
            f" where store = {self.host.node};"
            " update trib.chain set roster_version = roster_version + 1; commit")
        self.chain.sql("select pg_terminate_backend(pid) from pg_stat_activity"
                       " where application_name = 'trib-hq'")
        roster = self.relay.expect_roster(lambda r: r.version > version)
        self.assertIn(b"\x09" * 32, list(roster.revoked))

    # ---- reports ----

    def test_software_of_the_longest_name_is_shown_whole(self):
        name = "\u754c" * 21 + "a"  # 64 bytes
        self.relay.hello(software=name)
        self.relay.heartbeat(self.host.health(now_ms(), software=name))
        self.assertEqual(self.store()["software"], name)
        shown = {s["store"]: s["software"] for s in self.api("GET", "/v1/stores")[1]["items"]}
        self.assertEqual(shown["0101"], name)
        regions = {r["region"]: r["software"] for r in self.api("GET", "/v1/regions")[1]["items"]}
        self.assertEqual(regions[1], name)

    def test_a_store_whose_clock_was_put_back_is_heard(self):
        self.relay.heartbeat(self.host.health(now_ms() + 3600000, software="ahead"))
        self.assertEqual(self.store()["software"], "ahead")
        report = self.host.health(now_ms(), software="right")
        self.relay.heartbeat(report)
        heard = self.store()
        self.assertEqual((heard["software"], heard["state"]), ("right", "online"))
        self.relay.heartbeat(report)  # an old report does not show that the store is online
        self.assertEqual(self.store()["last_seen"], heard["last_seen"])

    def test_reports_are_applied_in_the_order_of_their_arrival(self):
        for first in range(0, 400, 20):
            self.relay.send(heartbeat=messages().Heartbeat(clock_ms=now_ms(), health=[
                self.host.health(now_ms(), software=f"no. {n}") for n in range(first, first + 20)]))
        other = Host(self.chain, self.relay, "0102")
        self.relay.send(heartbeat=messages().Heartbeat(clock_ms=now_ms(), health=[other.health(1, software="last")]))

        wait_until(lambda: self.store("0102")["software"] == "last")
        self.assertEqual(self.store()["software"], "no. 399")

    def test_a_forged_report_or_one_of_another_region_changes_nothing(self):
        self.relay.heartbeat(self.host.health(now_ms(), software="genuine"))
        before = self.store()
        forged = self.host.health(now_ms(), software="genuine")
        forged.payload = forged.payload.replace(b"genuine", b"altered")

        self.relay.heartbeat(*[forged] * 4000)
        self.relay.heartbeat(Host(self.chain, self.relay, "0201").health(now_ms(), software="foreign"))

        self.assertEqual([self.store()[name] for name in ("software", "last_seen")], ["genuine", before["last_seen"]])
        self.assertNotEqual(self.store("0201")["software"], "foreign")

    def test_a_report_needs_no_signature_if_it_has_its_own_hosts_mac(self):
        altered, extended = self.host.health_with_mac("genuine"), self.host.health_with_mac("genuine")
        altered.payload = altered.payload.replace(b"genuine", b"altered")
        extended.payload += messages().Health(software="extended").SerializePartialToString()
        other_keys = (Host(self.chain, self.relay, "0102").mac_key, bytes(32))

        for report in (self.host.health_with_mac("with a MAC"), altered, extended,
                       *(self.host.health_with_mac("another key", key=key) for key in other_keys)):
            self.relay.heartbeat(report)

            self.assertEqual(self.store()["software"], "with a MAC")

    def test_an_agent_adds_the_mac_to_its_reports(self):
        host = Host(self.chain, self.relay, "0201")

        (kept,), = wait_until(lambda: self.chain.sql(
            f"SELECT encode(health, 'hex') FROM trib.claim WHERE store = {host.node}"))

        payload = messages().Signed.FromString(bytes.fromhex(kept)).payload
        self.assertEqual(payload[-16:], wire.blake2b(payload[:-16], 16, host.mac_key))

    def test_only_the_first_report_of_a_run_needs_a_signature(self):
        run = messages().Run(counter=1000, id=1, last_id=2, process=3, machine=4, name="host")
        claim = self.host.health_with_mac("signed", is_signed=True, run=run)

        self.relay.heartbeat(self.host.health_with_mac("not signed", run=run))
        before = self.store()["software"]
        self.relay.heartbeat(claim)
        self.relay.heartbeat(self.host.health_with_mac("later", run=run))

        self.assertNotEqual(before, "not signed")
        self.assertEqual(self.store()["software"], "later")
        kept = f"SELECT encode(health, 'hex') FROM trib.claim WHERE store = {self.host.node}"
        wait_until(lambda: self.chain.sql(kept) == [[claim.SerializeToString().hex()]])

    def test_the_run_of_a_very_long_report_is_known_after_a_restart(self):
        host = Host(self.chain, self.relay, "0102")
        run = messages().Run(counter=1000, id=1, last_id=2, process=3, machine=4, name="host")
        unknown_fields = b"\xf8\x06\x00" * 1200
        self.relay.heartbeat(host.sign_key.sign(
            "trib.health.v1", unknown_fields + host.health(now_ms()).payload
            + messages().Health(run=run).SerializePartialToString()))
        wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.claim WHERE length(health) > 3600"))

        self.chain.kill(self.chain.hq())
        self.chain.start(self.chain.hq())
        self.setUp()
        self.relay.heartbeat(host.health_with_mac("a known run", run=run))

        self.assertEqual(self.store("0102")["software"], "a known run")

    # ---- windows ----

    def test_what_hq_refuses_is_given_back_to_the_window(self):
        self.host.present(0)
        item = b"x" * 60000
        self.host.journal.append(item)
        total = 0
        for _ in range(2):
            batch = self.host.journal.batch(1)
            batch.head.signature = b"\0" * 64
            self.relay.send(batch=batch)
            got = self.relay.expect("credit").total_bytes
            self.assertEqual(got - total if total else len(item), len(item))
            total = got
        batch = self.host.journal.batch(1)
        batch.stream.node = 4000
        self.relay.send(batch=batch)
        self.assertEqual(self.relay.expect("refuse").code, "not_listed")
        self.assertEqual(self.relay.expect("credit").total_bytes, total + len(item))

    # ---- enrolment ----

    def issue(self, code, region):
        """Ask HQ for an enrolment code."""
        status, answer = self.api("POST", f"/v1/stores/{code}/enroll",
                                  {"region": region, "reason": "test"})
        self.assertEqual(status, 201, answer)
        return answer["code"]

    def test_a_code_for_another_region_voids_the_older_one(self):
        older, newer = self.issue("0160", 2), self.issue("0160", 1)
        self.assertEqual(ask(self.relay, older), "expired_code")
        self.assertEqual(ask(self.relay, newer), "")
        self.assertEqual(self.chain.sql("select region from trib.store where code = '0160'"),
                         [["1"]])

    def test_a_database_that_is_busy_is_no_conflict(self):
        answers = []
        caller = threading.Thread(target=lambda: answers.append(
            self.api("POST", "/v1/stores/0161/enroll", {"region": 1, "reason": "test"})))
        with Lock(self.chain, "enroll_code") as lock:
            caller.start()
            self.chain.sql(f"select pg_cancel_backend({lock.wait_for('trib-hq')})")
            caller.join(10)
        status, answer = answers[0]
        self.assertEqual((status, answer["error"]["code"], answer["error"]["retryable"]),
                         (503, "database_busy", True))
        self.issue("0161", 1)

    def test_unauthenticated_clients_at_the_open_socket_do_not_keep_a_relay_from_enrolling(self):
        curve = wire.CurveKey()
        hq = self.chain.hq()
        _, hq_curve = wire.read_node_keys(f"{hq['data']}/node.keys")
        unauthenticated = wire.Dealer(hq["endpoints"]["enroll_listen"], hq_curve.z85_public, curve)
        self.addCleanup(unauthenticated.close)
        unknown = base64.b32encode(b"?" * 20).decode()
        requests = [envelope(enroll=enroll(unknown)) for _ in range(50)]

        def is_limited():  # HQ accepts 50 at a time, but after the first 200 only 50 a second
            for request in requests:
                unauthenticated.send(request)
            return "unavailable" in [unauthenticated.expect("enroll_reply").refused for _ in requests]

        self.assertTrue(any(is_limited() for _ in range(60)))
        self.assertEqual(ask(self.relay, unknown), "bad_code")


@pytest.mark.extended
class FullRegion(Api, unittest.TestCase):
    """A region with as many stores as its roster can name."""

    def fill(self, hq_key, like):
        """Write stores into the database, as many as fit a message of 1 MiB; returns their
        certificates."""
        bytes_left = (1 << 20) - 512 - (like.ByteSize() + 4)
        c = messages().Certificate.FromString(like.payload)
        rows, certificates = [], []
        while True:
            node = 1000 + len(rows)
            c.node, c.store = node, f"X{node:06}"
            sign_key, curve = os.urandom(32), os.urandom(32)
            c.sign_key, c.curve_key = sign_key, curve
            certificate = hq_key.sign("trib.cert.v1", c)
            bytes_left -= certificate.ByteSize() + 4
            if bytes_left < 0:
                break
            certificates.append(certificate)
            up, down = (wire.seed(way, certificate.payload) for way in (UP, DOWN))
            rows.append((node, c.store, certificate.SerializeToString(), sign_key, curve, up,
                         down))
        script = ["begin;\n"]
        for node, code, *values in rows:
            hexes = ", ".join(f"'\\x{v.hex()}'" for v in values)
            script.append(
                "insert into trib.store (store, code, region, entity, time_zone, cutoff_min, state)"
                f" values ({node}, '{code}', 1, 'x', 'UTC', 0, 'enrolled');\n"
                "insert into trib.incarnation (store, incarnation, state, certificate, sign_key,"
                " curve_key, booked_head, down_head, rules_sent, announced_misses, announced_kinds)"
                f" values ({node}, 1, 'active', {hexes}, 1, trib.store_quota('misses', {node}), (select announced_kinds"
                " from trib.incarnation where announced_kinds is not null limit 1));\n")
        script.append("update trib.chain set roster_version = roster_version + 1; commit;\n")
        self.chain.sql("".join(script))
        return certificates

    def test_a_store_beyond_the_roster_is_refused_and_all_others_are_served(self):
        with Chain(stores=1, regions=1) as self.chain:
            self.serve()

    def serve(self):
        """The body of the test; it uses self.chain."""
        chain = self.chain
        status, answer = self.api("POST", "/v1/stores/0190/enroll",
                                  {"region": 1, "reason": "test"})
        self.assertEqual(status, 201, answer)
        code = answer["code"]
        chain.kill(chain.relay(1))
        chain.kill(chain.hq())
        hq_key, _ = wire.read_node_keys(f"{chain.hq()['data']}/node.keys")
        with open(f"{chain.store('0101')['data']}/certificate.bin", "rb") as f:
            stores = self.fill(hq_key, messages().Signed.FromString(f.read()))
        chain.start(chain.hq())
        relay = Relay(chain, chain.relay(1))
        relay.hello()
        roster = relay.expect_roster()
        version = roster.version
        self.assertEqual(len(roster.certificates), len(stores) + 1)
        self.assertEqual(ask(relay, code), "region_full")
        self.publish_to(relay, stores)
        relay.hq.close()
        status, answer = self.api("POST", "/v1/stores/0191/enroll",
                                  {"region": 1, "reason": "test"})
        self.assertEqual((status, answer["error"]["code"]), (409, "region_full"))
        chain.start(chain.relay(1))
        wait_until(lambda: self.relay_version() == version, 30, "the relay took the roster, which")
        wait_until(lambda: chain.is_online(chain.store("0101")), 30, "the store is online, which")

    def publish_to(self, relay, stores):
        """New rules reach every store, however many logs HQ has to read for that."""
        for certificate in stores:
            head = messages().Position(seq=0, head=wire.seed(DOWN, certificate.payload))
            relay.send(present=messages().Present(certificate=certificate, spooled=head,
                                                  down=head))
        for _ in stores:
            relay.expect("resume")
        rules = {"name": "all", "points": [{"id": "base-points", "points": 1, "per": 100}],
                 "account_types": [{"name": "default", "consumption": "pro_rata",
                                    "clawback": "debt"}]}
        status, answer = self.api("POST", "/v1/rules", {"rules": rules, "reason": "test"})
        self.assertEqual(status, 201, answer)
        nodes = {relay.expect("batch", 20).stream.node for _ in stores}
        self.assertEqual(len(nodes), len(stores))

    def relay_version(self):
        """The version of the roster that the relay uses."""
        relay = self.chain.relay(1)
        return http(relay["url"] + "/v1/health", "GET", relay["token"])[2]["roster_version"]
