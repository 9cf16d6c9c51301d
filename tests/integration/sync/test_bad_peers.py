"""Stores with valid keys take what is not theirs, send wants without end, or answer no recall. They
are limited and named, and other stores' money can still be spent."""

import glob
import os
import unittest

import pytest

import wire
from harness import Chain, http, wait_until
from tills import Card, Lane
from wants_case import BUSY, SHORT, UNKNOWN, Region, Store, WantsCase, now_ms
from wire import PROTOCOL, entries, envelope, messages

FAKETIME = "/usr/lib/*/faketime/libfaketimeMT.so.1"
KEPT = 256  # wants of one store that HQ keeps waiting
PASSED = 2000  # wants of one store that a relay passes on at once


class Reported:
    """What HQ says of bad stores."""

    def is_logged(self, alarm, code="0101"):
        """Whether HQ's log has this alarm about the store."""
        with open(self.chain.log("hq"), encoding="utf-8") as f:
            return f"<2>event={alarm} store={code} " in f.read()

    def exceptions(self, kind):
        """The stores of the open exceptions of this kind."""
        return {store for store, in self.chain.sql(
            f"SELECT store FROM book.exception WHERE kind = '{kind}' AND state = 'open'")}


@pytest.mark.extended
@pytest.mark.without_refills("its scripted hosts put value into the pool by hand")
class Greedy(Reported, WantsCase):
    """0103 is the thief; 0101 and 0102 are honest."""

    def share(self, card):
        """Open an account of store 0101 with most of its value in the pool; returns its lot."""
        self.a.open(card)
        lot = self.a.top_up(card, 5000)
        self.a.give_back(card, lot, 4000)
        self.a.sync()
        return lot

    def test_wants_beyond_what_there_is_move_nothing(self):
        card = "60010001"
        self.share(card)
        for amount in (5001, 10**12):
            self.assertEqual(self.c.verdict(self.c.want(card, amount, ttl=100)).code, SHORT)
        self.c.want(card, 10**12 + 1)  # above the largest amount
        receipt = {"store": "0101", "incarnation": 1, "seq": 999}
        want = self.c.want(receipt=receipt)
        m = self.a.next_message("receipt_recall")
        self.a.apply()
        self.a.write(None, recall_refused=entries().RecallRefused(recall_seq=m.seq, why=3))
        self.a.sync()
        self.assertEqual(self.c.verdict(want).code, UNKNOWN)
        self.assertEqual(self.relay.refusals, ["malformed"])
        self.assertEqual([m.WhichOneof("body") for m in self.c.messages if m.HasField("grant") or
                          m.HasField("receipt_grant")], [])
        self.assertEqual(self.held(card), {"HQ": (4000, 0), "0101": (1000, 0)})
        self.prove()

    def reasons(self, store):
        """{seq: why} of the store's entries in quarantine."""
        return {int(seq): why for seq, why in self.chain.sql(
            f"SELECT seq, detail FROM trib.quarantine WHERE store = {store.node}")}

    def test_what_a_store_spends_beyond_its_grants_is_nobodys_loss(self):
        cards = ["60020001", "60020002", "60020003"]  # a lie blocks its account at that store
        lots = [self.share(card) for card in cards]
        for card in cards[:2]:
            self.c.granted(self.c.want(card, 1000))
        self.c.apply()
        self.c.sale(cards[0], 600, lots[0])
        lies = [self.c.sale(cards[0], 401, lots[0]),  # 400 are left of the grant
                self.c.sale(cards[2], 4000, lots[2])]  # there was no grant
        self.c.down_seq += 1
        lies.append(self.c.sale(cards[1], 1000, lots[1]))  # it claims one message too many
        self.c.sync()
        reasons = self.reasons(self.c)
        self.assertEqual(sorted(reasons), lies)
        self.assertEqual(reasons[lies[2]], "names a message from HQ that was never sent")
        self.assertNotIn("earlier_entry_quarantined", reasons.values())
        self.assertEqual(self.exceptions("quarantined"), {"0103"})
        self.assertEqual([self.held(card) for card in cards], [
            {"HQ": (3000, 0), "0101": (1000, 0), "0103": (400, 0)},
            {"HQ": (3000, 0), "0101": (1000, 0), "0103": (1000, 0)},
            {"HQ": (4000, 0), "0101": (1000, 0)}])

        for card in cards:
            self.b.granted(self.b.want(card, 3000))
        self.b.apply()
        for card, lot in zip(cards, lots):
            self.b.sale(card, 3000, lot)
            self.a.sale(card, 1000, lot)
        self.a.sync()
        self.b.sync()
        self.assertEqual(self.quarantined(self.a) + self.quarantined(self.b), [])
        self.prove()


class Clock:
    """A clock that a test moves. Programs that are started inside the `with` use it."""

    def __init__(self, folder):
        self.file = os.path.join(folder, "clock")
        self.ahead = 0
        self.move(0)
        self.env = {"LD_PRELOAD": glob.glob(FAKETIME)[0], "FAKETIME_NO_CACHE": "1",
                    "FAKETIME_TIMESTAMP_FILE": self.file, "NO_FAKE_STAT": "1"}

    def move(self, seconds):
        """Move the clock so many seconds forward."""
        self.ahead += seconds
        with open(f"{self.file}.new", "w", encoding="ascii") as f:
            f.write(f"+{self.ahead}")
        os.rename(f"{self.file}.new", self.file)

    def __enter__(self):
        os.environ.update(self.env)

    def __exit__(self, *_):
        for name in self.env:
            del os.environ[name]


@unittest.skipUnless(glob.glob(FAKETIME), "libfaketime is not installed")
class PatienceCase(Reported, WantsCase):
    """The tests move HQ's clock."""

    def live(self, card):
        """Send a heartbeat from all stores, and wait until HQ has received it."""
        self.report_health()
        self.b.verdict(self.b.want(card))


@pytest.mark.extended
class PatienceAtTheStart(PatienceCase):
    """This test needs its own chain, in which no store has applied anything yet."""

    def test_an_hq_that_starts_gives_every_store_its_minute(self):
        card = "60010000"
        self.a.open(card)
        self.a.sync()
        clock = Clock(self.chain.dir)
        with clock:
            self.restart_hq()
        for _ in range(3):
            clock.move(2)
            self.live(card)
        self.assertEqual([store.code for store in self.stores if self.is_logged("down_stalled",
                                                                                store.code)], [])


@pytest.mark.slow
@pytest.mark.without_refills("its scripted hosts answer recalls by hand")
class PatienceInAnOutage(PatienceCase):
    def test_a_store_that_went_offline_with_open_recalls_is_asked_again_as_soon_as_it_links(self):
        card = "60010002"
        self.a.open(card)
        lot = self.a.top_up(card, 5000)
        self.a.sync()
        clock = Clock(self.chain.dir)
        with clock:
            self.restart_hq()
        for amount in (100, 101):
            want = self.b.want(card, amount, ttl=5000)
            self.a.next_message("recall", lambda r, amount=amount: r.amount == amount)
            clock.move(5)
            self.assertEqual(self.b.verdict(want).code, SHORT)
        for _ in range(5):
            clock.move(15)
            self.relay.heartbeat(self.b.health())
            self.b.verdict(self.b.want(card))

        self.a.report_applied()
        want = self.b.want(card, 1000)

        recall = self.a.next_message("recall", lambda r: r.amount == 1000)
        self.a.give_back(card, lot, 1000, recall_seq=recall.seq)
        self.a.sync()
        self.b.granted(want)
        self.assertFalse(self.is_logged("recalls_ignored"))


@pytest.mark.extended
@pytest.mark.without_refills("its scripted hosts put value into the pool by hand")
class Patience(PatienceCase):
    def test_a_store_that_ignores_recalls_for_a_minute_is_named_and_asked_no_more(self):
        card = "60010001"
        self.a.open(card)
        lot = self.a.top_up(card, 5000)
        self.a.sync()
        clock = Clock(self.chain.dir)
        with clock:
            self.restart_hq()
        self.chain.tribctl("store", "list")

        def recalls():
            return [m.seq for m in self.a.messages if m.HasField("recall")]
        for asked, steps in enumerate((0, 0, 2), 1):
            for _ in range(steps):
                clock.move(15)  # HQ reports a store as offline after 20 s
                self.live(card)
            want = self.b.want(card, 100, ttl=5000)
            self.relay.pump(lambda n=asked: len(recalls()) == n, "the recall")
            clock.move(5)  # only now, since a want that ends first recalls nothing
            self.assertEqual(self.b.verdict(want).code, SHORT)
            self.assertEqual(self.is_logged("recalls_ignored"), False)
        for _ in range(2):
            clock.move(15)
            self.live(card)
        self.assertEqual(self.b.verdict(self.b.want(card, 100, ttl=100)).code, SHORT)
        self.assertEqual(self.is_logged("recalls_ignored"), True)
        wait_until(lambda: self.exceptions("recalls_ignored") == {"0101"}, 30, "the alarm")
        self.assertEqual(len(recalls()), 3)  # HQ sent none for the last want

        self.a.apply()
        for seq in recalls():
            self.a.give_back(card, lot, 100, recall_seq=seq)
        self.a.sync()
        want = self.b.want(card, 1000)
        m = self.a.next_message("recall", lambda r: r.amount == 700)  # it answers, so HQ asks it
        self.a.give_back(card, lot, 700, recall_seq=m.seq)
        self.a.sync()
        self.b.granted(want)
        self.prove()

    def test_a_store_that_does_not_get_what_it_is_sent_is_named(self):
        card = "60010002"
        self.a.open(card)
        lot = self.a.top_up(card, 5000)
        self.a.give_back(card, lot, 5000)
        self.a.sync()
        clock = Clock(self.chain.dir)
        with clock:
            self.restart_hq()
        self.chain.tribctl("store", "list")  # HQ must reach its database before the clock moves
        for store in self.stores:
            store.report_applied()
        self.b.granted(self.b.want(card, 100))  # 0102 never applies it
        for part in range(2):
            for _ in range(3):
                clock.move(15)
                self.live(card)
                self.a.report_applied()
                self.c.report_applied()
            self.assertEqual(self.is_logged("down_stalled", "0102"), part == 1)
        wait_until(lambda: self.exceptions("down_stalled") == {"0102"}, 30, "the alarm")


class OwnLink(Region):
    """A store's link to its relay, with the store's keys."""

    def __init__(self, chain, code):  # pylint: disable=super-init-not-called
        store = chain.store(code)
        relay = chain.relay(store["region"])["endpoints"]
        _, curve = wire.read_node_keys(f"{store['data']}/node.keys")
        self.hq = wire.Dealer(relay["listen"], relay["curve_key"].encode(), curve)
        self.stores, self.refusals = {}, []
        self.account_key = chain.account_key()
        with open(f"{store['data']}/certificate.bin", "rb") as f:
            certificate = messages().Signed.FromString(f.read())
        self.chain_id = messages().Certificate.FromString(certificate.payload).chain
        self.hq_key, _ = wire.read_node_keys(f"{chain.hq()['data']}/node.keys")

    def hand_on(self, name, body):
        if name == "welcome":
            for store in self.stores.values():
                store.is_open = True
        else:
            super().hand_on(name, body)


class Peer(Store):
    """A store with a link of its own."""

    def present(self):
        self.relay.stores[self.node] = self
        self.head = wire.seed(wire.DOWN, self.certificate.payload)
        hello = messages().HelloPayload(
            chain=self.relay.chain_id, node=self.node, incarnation=1, protocol_min=PROTOCOL,
            protocol_max=PROTOCOL, software="bad", clock_ms=now_ms(), journal=self.log.position(),
            down=messages().Position(seq=0, head=self.head))
        self.relay.hq.send(envelope(hello=messages().Hello(
            hello=self.sign_key.sign("trib.hello.v1", hello), certificate=self.certificate,
            window_bytes=64 << 20)))
        self.relay.pump(lambda: self.is_open, "the relay's welcome")


@pytest.mark.extended
class Neighbours(Reported, unittest.TestCase):
    """Two stores at work behind a relay; the tests take over 0103 and 0104."""

    @classmethod
    def setUpClass(cls):
        cls.chain = Chain(stores=4, regions=1, online_wait_ms=5000)
        cls.chain.__enter__()
        cls.addClassCleanup(cls.chain.__exit__, None, None, None)
        cls.lanes = {}
        for code in ("0101", "0102"):
            store = cls.chain.store(code)
            cls.lanes[code] = Lane(store["url"], store["token"])
            cls.addClassCleanup(cls.lanes[code].close)

    def take_over(self, code):
        """Stop the store, and speak for it."""
        self.chain.kill(self.chain.store(code))
        link = OwnLink(self.chain, code)
        self.addCleanup(link.hq.close)
        return Peer(self.chain, link, code)

    def sale(self, card_no, amount, order_no):
        """Try a sale at store 0102."""
        return self.lanes["0102"].post("/v1/sales", {
            "order_no": order_no, "card_no": card_no, "amount": amount})

    def relay_alarms(self):
        """The kind, node and count of each of the relay's alarms."""
        relay = self.chain.relay(1)
        _, _, health = http(f"{relay['url']}/v1/health", token=relay["token"])
        return [(a["kind"], a["node"], a["count"]) for a in health["alarms"]]

    def flood_relay(self, bad):
        """Repeat the store's last want until the relay raises an alarm, and wait until HQ has read what has passed.

        The relay lets 200 more pass each second. On a busy machine, only copies are faster than that: they need no
        new signature, and HQ does not answer them."""
        link, last = bad.relay, bad.last_want
        copy = envelope(want=bad.sign_key.sign("trib.want.v1", messages().Want(
            chain=link.chain_id, node=bad.node, incarnation=1, id=last, clock_ms=now_ms(), ttl_ms=60000,
            account=bad.account("nobody"))))
        sent = last
        while not self.relay_alarms():
            self.assertLess(sent, 20 * PASSED, "the relay passes the flood on")
            for _ in range(PASSED):
                link.hq.send(copy)
            sent += PASSED
            link.refusals.clear()
            link.hq.send(b"\0")
            link.pump(lambda: "malformed" in link.refusals, "the relay has read all copies", 60)

        def is_new_want_answered():
            bad.want("nobody", 100, ttl=100)  # the relay may drop this one too
            while (heard := link.hq.receive(0))[0] is not None:
                link.hand_on(*heard)
            return max(bad.ends) > last
        wait_until(is_new_want_answered)

    def test_a_flood_of_wants_is_cut_at_the_relay_and_at_hq(self):
        card = Card(self.lanes["0101"], "60010001")
        card.top_up(5000)
        bad = self.take_over("0103")
        for sent in range(1, PASSED + 1):
            bad.want(f"nobody-{sent}", 100, ttl=60000)
            # The relay cuts a store that takes no answers.
            bad.relay.pump(lambda: bad.last_want - len(bad.ends) <= KEPT + 150, "HQ refuses the wants", 60)
        bad.verdict(PASSED)
        self.assertEqual(self.relay_alarms(), [])
        self.assertEqual({v.code for v in bad.ends.values()}, {BUSY})
        self.assertGreater(min(bad.ends), KEPT)
        self.assertTrue(self.is_logged("wants_flood", "0103"))
        wait_until(lambda: self.exceptions("wants_flood") == {"0103"}, 30, "HQ's alarm")
        self.flood_relay(bad)

        self.assertEqual(self.sale(card.no, 3000, "S-1").status, 201)

        self.assertEqual(self.relay_alarms(), [("wants_flood", bad.node, 1)])

    def test_an_order_ends_in_time_though_a_store_answers_no_recall(self):
        bad = self.take_over("0104")
        card = "60020001"
        bad.open(card)
        lot = bad.top_up(card, 5000)
        bad.sync()
        refused = self.sale(card, 3000, "S-2")
        self.assertEqual(refused.code, "insufficient_here", refused)
        holder, = refused.error["held_elsewhere"]
        self.assertEqual((holder["store"], holder["amount"]), ("0104", 5000))
        self.assertIn("offline_since", holder)

        recall = bad.next_message("recall")
        bad.apply()
        bad.give_back(card, lot, 3000, recall_seq=recall.seq)
        bad.sync()
        self.assertEqual(self.sale(card, 3000, "S-3").status, 201)
        wait_until(lambda: all(seq["booked"] == seq["stored"] for seq in (
            self.chain.health(self.chain.store(code))["seq"] for code in self.lanes)), 30, "booked")
        status, output = self.chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)
