"""A store's wants go through the relay to HQ. While HQ is away the relay answers them."""

import signal
import time
import unittest

import wire
from clock_host import FAKETIME
from region_case import RegionCase

X, Y, Z = b"x" * 16, b"y" * 16, b"z" * 16
CLOCK_SPEED = 0.1  # of the relay during a flood


class Wants(RegionCase):
    """Wants and their ends go through; without HQ the relay reports what it knows."""

    def want(self, store, number, account=X, **changes):
        """A Want that the store could sign."""
        w = wire.messages().Want(chain=self.hq.chain, node=store.node,
                                 incarnation=store.incarnation, id=number, clock_ms=1, ttl_ms=900)
        if account is not None:
            w.account = account
        for name, value in changes.items():
            setattr(w, name, value)
        return w

    def send_want(self, store, want, key=None):
        """Sign and send; returns the Signed."""
        signed = (key or store.sign_key).sign("trib.want.v1", want)
        store.link.send(wire.envelope(want=signed))
        return signed

    def test_they_pass_unaltered_both_ways(self):
        signed = self.send_want(self.a, self.want(self.a, 7, unit=1, shortfall=500))
        self.assertEqual(self.hq.router.expect("want"), signed)
        verdict = self.hq.sign_key.sign("trib.verdict.v1", wire.messages().Verdict(
            chain=self.hq.chain, node=self.a.node, incarnation=1, want=7, code=2))
        end = wire.messages().WantEnd(node=self.a.node, incarnation=1, want=7, verdict=verdict)
        self.hq.router.send(wire.envelope(want_end=end))
        self.assertEqual(self.a.link.expect("want_end"), end)
        self.assertEqual(self.b.link.receive(0.2), (None, None))
        self.hq.router.send(wire.envelope(want_end=wire.messages().WantEnd(
            node=999, incarnation=1, want=7)))  # for a store that the relay does not have
        self.send_want(self.a, self.want(self.a, 8))
        self.hq.router.expect("want")

    def test_a_want_is_its_stores_own(self):
        self.send_want(self.a, self.want(self.a, 1), self.b.sign_key)
        self.a.expect_refuse("signature")
        self.wait_alarm("bad_signature")
        for want in (self.want(self.b, 2), self.want(self.a, 3, incarnation=2),
                     self.want(self.a, 4, chain=b"c" * 16)):
            self.send_want(self.a, want)
            self.a.expect_refuse("identity")
        self.wait_alarm("wrong_node")
        self.send_want(self.a, self.want(self.a, 5, account=b"short"))
        self.a.expect_refuse("malformed")
        self.send_want(self.a, self.want(self.a, 6))
        passed = self.hq.router.expect("want")
        self.assertEqual(wire.messages().Want.FromString(passed.payload).id, 6)

    def restart_with_slow_clock(self):
        """The relay allows 200 more wants in each of its seconds, and a busy machine may deliver hardly more."""
        self.relay.stop()
        self.relay.start(around=lambda argv: [
            "env", f"LD_PRELOAD={FAKETIME[0]}", f"FAKETIME=+0 x{CLOCK_SPEED}", "NO_FAKE_STAT=1", *argv])
        self.addCleanup(self.relay.stop)  # libfaketime leaves files of a killed process
        self.hq.welcome(timeout=60)
        for store in (self.a, self.b):
            self.hq.resume(store, 0)
            store.go_online(self.relay, 60)

    @unittest.skipUnless(FAKETIME, "libfaketime is not installed")
    def test_a_flood_is_bounded_and_alarmed_once(self):
        flood = [wire.envelope(want=self.a.sign_key.sign("trib.want.v1", self.want(self.a, number)))
                 for number in range(1, 4001)]
        self.restart_with_slow_clock()
        began = time.monotonic()
        for want in flood:
            self.a.link.send(want)
        self.a.link.send(b"\0")
        self.a.expect_refuse("malformed", 90)  # so the relay has read all of them
        seconds = (time.monotonic() - began) * CLOCK_SPEED
        self.send_want(self.b, self.want(self.b, 1))  # another store's passes at once
        passed = []
        while not passed or passed[-1].node != self.b.node:
            passed.append(wire.messages().Want.FromString(self.hq.router.expect("want", 60).payload))
        self.assertEqual([want.id for want in passed[:2000]], list(range(1, 2001)))
        self.assertLessEqual(len(passed) - 1, 2001 + 200 * seconds)
        flood, = (a for a in self.relay.health()["alarms"] if a["kind"] == "wants_flood")
        self.assertEqual((flood["node"], flood["count"]), (self.a.node, 1))

    def test_without_hq_the_relay_reports_the_regions_holders(self):
        a, b = self.stores
        a.open(X)
        paid = a.top_up(X, 9000, 900)
        b.top_up(X, 500)
        self.send(a)
        self.send(b)
        self.lose_hq()
        self.send_want(self.b, self.want(self.b, 1, unit=1, shortfall=700))
        end = self.b.link.expect("want_end")
        self.assertEqual((end.node, end.want, end.HasField("verdict")), (self.b.node, 1, False))
        facts = end.region
        self.assertEqual((facts.account, facts.home_store), (X, "0101"))
        self.assertEqual((facts.principal, facts.bonus), (9500, 900))
        self.assertEqual([(h.store, h.principal, h.bonus, h.HasField("offline_since_ms"))
                          for h in facts.holders],
                         [("0101", 9000, 900, False), ("0102", 500, 0, False)])
        a.sale(X, a.lot(paid), 9000, 900)  # the answer is as new as what was relayed
        self.send(a)
        self.relay.stop(signal.SIGKILL)
        self.relay.start()
        self.b.go_online(self.relay)
        a.top_up(Y, 30)
        self.send_want(self.b, self.want(self.b, 2))
        facts = self.b.link.expect("want_end").region
        self.assertEqual([(h.store, h.principal) for h in facts.holders], [("0102", 500)])

    def test_an_offline_holder_is_reported_as_offline(self):
        self.stores[0].top_up(X, 9000)
        self.send(self.stores[0])
        self.lose_hq()
        self.relay.stop()
        self.relay.start()
        self.b.go_online(self.relay)
        self.send_want(self.b, self.want(self.b, 1))
        holder, = self.b.link.expect("want_end").region.holders
        self.assertGreater(holder.offline_since_ms, 0)

    def test_of_receipts_and_unknown_accounts_there_are_no_facts(self):
        self.lose_hq()
        self.send_want(self.a, self.want(self.a, 1, account=Z))
        self.assertFalse(self.a.link.expect("want_end").HasField("region"))
        want = self.want(self.a, 2, account=None)
        want.receipt.store = "0102"
        want.receipt.order_no = "S1"
        self.send_want(self.a, want)
        end = self.a.link.expect("want_end")
        self.assertEqual((end.want, end.HasField("region")), (2, False))
