"""What one store signs must not hold up the others: entries that only the database refuses, points
beyond all bounds, and cards with very many tiny lots."""

import contextlib
import json
import os
import signal

import pytest

from harness import wait_until
from hq_link_case import Lock
from prometheus import get
from wants_case import ANSWERED, WantsCase
from wire import entries, envelope

POINTS = 2
POINTS_LOT = -999912  # points that never expire
AMOUNT_MAX = 10 ** 12  # of one operation
HELD_MAX = 2 ** 51  # points of one lot that a store may give a card


@contextlib.contextmanager
def frozen(pid):
    """Inside the `with` this process stands still."""
    os.kill(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(pid, signal.SIGCONT)


@pytest.mark.slow
@pytest.mark.without_refills("its scripted hosts put value into the pool by hand")
class Bounds(WantsCase):
    """Each test has accounts of its own."""

    def send(self, store, at_once=500):
        """Send the store's new entries, without waiting."""
        first, store.sent = store.sent + 1, store.log.end
        while first <= store.sent:
            last = min(first + at_once - 1, store.sent)
            self.relay.hq.send(envelope(batch=store.log.batch(first, last)))
            first = last + 1

    def wait_booked(self, *stores):
        """Wait until HQ has booked what these stores have sent."""
        for store in stores:
            self.relay.pump(lambda s=store: s.booked >= s.sent, f"{store.code} is booked", 60)

    def findings(self):
        """{code: finding} of the doctor at HQ."""
        _, output = self.chain.tribctl_status("-o", "json", "doctor", "--config",
                                              self.chain.hq()["config"])
        return {f["code"]: f for f in json.loads(output)}

    def crumbs(self, card, n):
        """Top the card up with n lots of one fen, and return them to HQ's pool."""
        lots = [self.a.top_up(card, 1) for _ in range(n)]
        for at in range(0, n, 500):
            self.a.write(card, [self.a.effect(lot, -1) for lot in lots[at:at + 500]],
                         slices_returned=entries().SlicesReturned())
        self.send(self.a)
        self.wait_booked(self.a)

    def give_points(self, store, card, points):
        """A cash sale that earns so many points."""
        if not store.header:
            store.publish(points=[{"id": "p", "points": 1, "per": 1}])
        tender = entries().Tender(type="cash", amount=points)
        sale = entries().Sale(list_amount=points, payable=points, tenders=[tender],
                              points_earned=points,
                              points_rate=entries().PointsRate(rule="p", num=1, den=1))
        return store.write(card, [entries().SliceEffect(lot=POINTS_LOT, unit=POINTS,
                                                        principal=points)], sale=sale)

    # ---- booking ----

    def test_refused_entries_of_one_store_hold_up_no_other(self):
        """Only the database knows that nobody opened these accounts."""
        first = self.a.log.end + 1
        self.b.open("62010001")
        for i in range(300):
            self.a.top_up(f"6201{i + 1000}", 100)
        for i in range(50):
            self.b.top_up("62010001", 100)
        with Lock(self.chain, "journal", "exclusive"):  # both stores' entries wait, then the race begins
            self.send(self.a)
            self.send(self.b)
            self.relay.heartbeat()  # HQ has read all that was sent
        self.wait_booked(self.b)
        self.wait_booked(self.a)
        self.assertEqual(self.quarantined(self.a)[-300:], list(range(first, first + 300)))
        self.assertEqual(self.quarantined(self.b), [])
        (before,), = self.chain.sql(
            f"select count(*) from trib.booking where store = {self.a.node}"
            f" and to_seq >= {first} and no <"
            f" (select max(no) from trib.booking where store = {self.b.node})")
        self.assertLess(int(before), 20, "groups of the one store before the other's last one")
        self.prove()

    def test_a_store_set_apart_leaves_the_others_their_region_s_window(self):
        """Of what a relay sends, 16 MiB may wait. Of a store that is set apart, 32 MiB wait besides
        that; what is beyond is dropped, and asked for later."""
        self.a.top_up("62070001", 100)  # nobody opened it
        self.send(self.a)
        self.wait_booked(self.a)
        with Lock(self.chain, "journal", "exclusive"):
            for _ in range(800):
                self.a.log.append(b"\xff" * 60000)
            self.send(self.a, 4)
            self.b.open("62070002")
            self.send(self.b)
            self.relay.heartbeat()  # HQ has read all that was sent
        self.wait_booked(self.b)
        self.assertEqual(self.relay.refusals, [])
        self.relay.pump(lambda: self.relay.pulls, "HQ asks for what it has dropped", 60)
        self.a.sent = self.relay.pulls[-1].from_seq - 1
        self.assertLess(self.a.sent, self.a.log.end)
        self.send(self.a, 4)
        self.wait_booked(self.a)

    def test_a_store_gives_no_more_points_than_any_store_may(self):
        card = "62020001"
        self.a.open(card)
        n = HELD_MAX // AMOUNT_MAX
        for _ in range(n):
            self.give_points(self.a, card, AMOUNT_MAX)
        self.give_points(self.a, card, HELD_MAX % AMOUNT_MAX)
        too_much = self.give_points(self.a, card, 1)
        self.send(self.a)
        self.wait_booked(self.a)
        self.assertEqual(self.quarantined(self.a)[-1:], [too_much])
        self.assertEqual(self.b.verdict(self.b.want(card)).facts.points, HELD_MAX)
        self.prove()

    def test_a_store_whose_points_overflow_stops_alone(self):
        """Points on their way to a store must arrive with its next entry, even if that goes into
        quarantine. With nine million entries a store could have so many that they do not fit."""
        card = "62030001"
        self.c.open(card)
        self.give_points(self.c, card, 500)
        self.c.write(card, [entries().SliceEffect(lot=POINTS_LOT, unit=POINTS, principal=-500)],
                     slices_returned=entries().SlicesReturned())
        self.give_points(self.c, card, 7)
        self.c.sync()
        self.c.granted(self.c.want(card, 400, unit=POINTS))
        where = f"where node = {self.c.node} and lot = {POINTS_LOT} and principal"
        self.chain.sql(f"update trib.holding set principal = {2 ** 63 - 100} {where} = 7")
        self.c.apply()
        self.c.open("62030002")
        self.send(self.c)
        self.b.open("62030003")
        self.b.sync()
        wait_until(lambda: self.chain.sql("select store from trib.exception where kind ="
                                          " 'booking_stopped'") == [[str(self.c.node)]], 10,
                   "the exception is open, which")
        self.assertEqual(get(self.chain.hq()["url"] + "/readyz")[0], 200)
        self.assertEqual(self.findings()["booking_stopped"]["names"], "0103")
        self.chain.sql(f"update trib.holding set principal = 7 {where} > 7")
        self.wait_booked(self.c)
        self.prove()

    def test_hq_says_when_nothing_can_be_booked(self):
        def ready():
            return get(self.chain.hq()["url"] + "/readyz")

        self.chain.sql("create function no_room() returns trigger language plpgsql as $$ begin"
                       " raise 'no space left on device' using errcode = '53100'; end $$")
        self.chain.sql("create trigger no_room before insert on trib.booking"
                       " execute function no_room()")
        self.b.open("62060001")
        self.send(self.b)
        wait_until(lambda: ready()[0] == 503, 60, "not ready")
        self.assertIn("[-]booking failed: the database refuses", ready()[2])
        self.assertEqual(self.findings()["booking_refused"]["detail"], "no space left on device")
        self.chain.sql("drop function no_room cascade")
        self.wait_booked(self.b)
        self.assertEqual(ready()[0], 200)
        self.assertNotIn("booking_refused", self.findings())

    # ---- cards with very many lots ----

    def test_tiny_lots_do_not_hide_a_cards_real_money(self):
        card = "62040001"
        self.a.open(card)
        self.crumbs(card, 1200)
        lot = self.a.top_up(card, 5000)
        self.a.give_back(card, lot, 5000)
        self.a.sync()
        m = self.b.granted(self.b.want(card, 3000))
        self.assertEqual(sum(s.principal for s in m.grant.slices), 3000)
        self.assertIn(lot, [s.lot for s in m.grant.slices])
        self.assertEqual(m.grant.facts.principal, 6200)
        self.b.apply()
        self.b.sale(card, m.grant.slices[0].principal, m.grant.slices[0].lot)
        self.b.sync()
        self.assertEqual(self.quarantined(self.b), [])
        self.prove()

    def test_a_card_with_very_many_lots_holds_up_no_other(self):
        """Such a card is read on the connection of the job that sends facts, and that connection hangs here."""
        crowded, usual = "62050001", "62050002"
        self.a.open(crowded)
        self.crumbs(crowded, 600)
        self.pool(usual, 1000)
        for _ in range(520):  # lots that are used up do not count
            self.a.sale(usual, 1, self.a.top_up(usual, 1))
        self.send(self.a)
        self.wait_booked(self.a)
        wait_until(lambda: not self.chain.sql("TABLE trib.facts_due"))
        (before,), = self.chain.sql("SELECT now()")
        self.restart_hq()  # the job finds nothing due, so that query stays the last one of its connection
        (pid,), = wait_until(lambda: self.chain.sql(
            "SELECT pid FROM pg_stat_activity WHERE application_name = 'trib-hq reads' AND state = 'idle'"
            f" AND backend_start > '{before}' AND query LIKE '%FROM trib.facts_due d%'"))
        self.b.verdict(self.b.want(usual))  # the connection for all other cards is open now
        with frozen(int(pid)):
            want = self.b.want(crowded, ttl=20000)
            verdict = self.b.verdict(self.b.want(usual))
            self.assertEqual((verdict.code, verdict.facts.principal), (ANSWERED, 1000))
            self.b.granted(self.b.want(usual, 700))
            self.assertNotIn(want, self.b.ends)
        self.assertEqual(self.b.verdict(want).facts.principal, 600)
