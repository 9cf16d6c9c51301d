"""Shows what happens to wants while HQ loses its database or stops, and to stores that invent value, keep too much of
it, or ask for more than there is."""

import os
import signal
import subprocess
import threading

import pytest

from harness import http, wait_until
from hq_link_case import Lock
from wants_case import SHORT, ANSWERED, WantsCase
import card_seal
from wire import entries, envelope

SLICES = 512  # the most that one grant has


class UnheardCommits:
    """Inside the `with` no client hears that its commit is done, because the server waits for a
    standby that does not exist."""

    def __init__(self, chain):
        self.chain = chain
        self.probe = None

    def __enter__(self):
        self._set("set synchronous_standby_names = 'nobody'")
        # A commit that ends shows that the server has not read the new setting yet.
        while self.probe is None or self.probe.poll() is not None:
            self.probe = subprocess.Popen(
                ["psql", "-XAtq", "-d", self.chain.hq()["postgres"], "-c",
                 "select pg_logical_emit_message(true, 'test', '')"], stdout=subprocess.DEVNULL)
            wait_until(lambda: self.probe.poll() is not None or self.waiting("psql"), 10,
                       "a commit ends or waits, which")
        return self

    def __exit__(self, *_):
        self._set("reset synchronous_standby_names")
        self.probe.wait(10)

    def _set(self, what):
        self.chain.sql(f"alter system {what}")
        self.chain.sql("select pg_reload_conf()")

    def waiting(self, name):
        """Process ids of the client's backends whose transaction is committed but not answered."""
        return [pid for pid, in self.chain.sql(
            f"select pid from pg_stat_activity where application_name = '{name}'"
            " and wait_event = 'SyncRep'")]


@pytest.mark.slow
@pytest.mark.without_refills("its scripted hosts put value into the pool by hand")
class HostileWants(WantsCase):
    """Each test has accounts of its own."""

    def send(self, store):
        """Send the store's new entries, without waiting."""
        first, store.sent = store.sent + 1, store.log.end
        self.relay.hq.send(envelope(batch=store.log.batch(first)))

    def n_grants(self, store, want):
        """How many grants came for the want."""
        return sum(m.WhichOneof("body") == "grant" and m.grant.want == want
                   for m in store.messages)

    # ---- the database and the process ----

    def test_a_grant_whose_commit_was_not_heard_of_is_made_once(self):
        card = "61010001"
        lot = self.pool(card, 1000)
        with UnheardCommits(self.chain) as commits:
            want = self.b.want(card, 300)
            pid, = wait_until(lambda: commits.waiting("trib-hq"), 10, "HQ commits, which")
            self.chain.sql(f"select pg_terminate_backend({pid})")
        self.b.granted(want)
        self.b.granted(self.b.want(card, 100))  # HQ serves it after the other one
        self.assertEqual(self.n_grants(self.b, want), 1)
        self.assertEqual((self.held(card), self.under_way(card)), ({"HQ": (600, 0)}, 400))
        self.b.apply()
        self.b.sale(card, 400, lot)
        self.b.sync()
        self.assertEqual(self.quarantined(self.b), [])
        self.prove()

    def test_a_refused_entry_takes_no_other_along(self):
        """After a refusal the groups are smaller, and end in the middle of other stores' batches."""
        lot = self.pool("61020001", 100)
        with Lock(self.chain, "journal", "exclusive") as lock:
            self.c.open("61020002")
            self.send(self.c)
            lock.wait_for("trib-hq")
            self.a.open("61020003")
            self.a.give_back("61020003", lot, 50)  # of another account's lot
            self.a.open("61020004")
            for store in (self.b, self.c):
                for i in range(10):
                    store.open(f"6102{store.node}{i}")
            for store in self.stores:
                self.send(store)
            self.relay.heartbeat()  # HQ has read all that was sent
        for store in self.stores:
            self.relay.pump(lambda s=store: s.booked >= s.sent, f"{store.code} is booked")
        self.assertEqual(self.quarantined(self.a), [self.a.sent - 1])
        self.prove()

    def test_hq_stops_while_a_query_waits(self):
        for i in range(3):
            self.b.open(f"6103000{i}")
        self.b.sync()
        log = os.path.join(self.chain.dir, "log", "hq.log")
        with Lock(self.chain, "journal") as lock:
            self.relay.hq.send(envelope(batch=self.b.log.batch(1, 1)))  # HQ compares it
            lock.wait_for()
            os.kill(self.chain.process("hq").pid, signal.SIGTERM)
            wait_until(lambda: self.chain.process("hq").pid is None, 20, "HQ ends, which")
        with open(log, encoding="utf-8") as f:
            self.assertIn("stopped", f.readlines()[-1])
        self.restart_hq()

    def test_a_slow_query_of_an_administrator_holds_up_no_want(self):
        card = "61040001"
        self.pool(card, 1000)
        with Lock(self.chain, "journal") as lock:
            hq = self.chain.hq()
            admin = threading.Thread(target=http, args=(
                hq["url"] + "/v1/journal/0101", "GET", hq["token"]))
            admin.start()
            lock.wait_for()
            verdict = self.b.verdict(self.b.want(card))
        admin.join()
        self.assertEqual((verdict.code, verdict.facts.principal), (ANSWERED, 1000))

    def test_a_look_up_cuts_no_group_short(self):
        """HQ makes groups shorter only if value on its way might wait for them."""
        n = 3000
        with Lock(self.chain, "journal", "exclusive") as lock:
            self.c.open("61045001")
            self.send(self.c)
            lock.wait_for("trib-hq")
            self.b.open("61045002")
            while self.b.log.end - self.b.sent < n:
                self.b.sale("61045002", 1)  # so many openings would not fit into one batch
            self.send(self.b)
            self.b.verdict(self.b.want("61045003", ttl=500))  # earlier wants are over by then
        self.relay.pump(lambda: self.b.booked >= self.b.sent, "all are booked")
        self.assertEqual(self.chain.sql(
            f"select count(*) from trib.booking where store = {self.b.node}"
            f" and to_seq > {self.b.sent - n}"), [["1"]])

    # ---- stores ----

    def test_no_store_puts_into_anothers_lot_what_nobody_spent(self):
        card = "61050001"
        self.a.open(card)
        lot = self.a.top_up(card, 1000)
        self.a.sync()
        sale = self.b.sale(card, 1000)
        refund = self.b.refund(card, sale, 1000, lot)
        self.b.sync()
        self.assertEqual(self.quarantined(self.b)[-1:], [refund])
        self.assertEqual(self.held(card), {"0101": (1000, 0)})
        self.a.give_back(card, lot, 600)
        sale = self.a.sale(card, 700)
        self.a.sync()
        refund = self.a.refund(card, sale, 600, lot)  # its own lot, whose rest is in the pool
        self.a.sync()
        self.assertEqual(self.quarantined(self.a)[-1:], [refund])
        self.assertEqual(self.held(card), {"0101": (400, 0), "HQ": (600, 0)})
        self.prove()

    def test_what_was_spent_comes_back_to_a_lot_that_moved(self):
        card = "61060001"
        lot = self.pool(card, 1000)
        self.b.granted(self.b.want(card, 1000))
        self.b.apply()
        sale = self.b.sale(card, 1000, lot)
        self.b.refund(card, sale, 400, lot)
        self.b.sale(card, 400, lot)
        self.b.refund(card, sale, 600, lot)
        self.b.sync()
        self.assertEqual(self.held(card), {"0102": (600, 0)})
        self.prove()

    def test_a_store_has_no_more_under_way_than_one_entry_takes_in(self):
        cards = [f"6107000{i}" for i in range(9)]
        for card in cards:
            self.a.open(card)
            lots = [self.a.top_up(card, 1) for _ in range(SLICES)]
            self.a.write(card, [self.a.effect(lot, -1) for lot in lots],
                         slices_returned=entries().SlicesReturned())
            self.a.sync()
        under_way = f"select count(*) from trib.transit where store = {self.b.node}"
        with Lock(self.chain, "transit", "exclusive") as lock:  # held until all wants have come
            wants = [self.b.want(cards[0], SLICES, ttl=20000)]
            lock.wait_for("trib-hq")
            wants += [self.b.want(card, SLICES, ttl=20000) for card in cards[1:]]
            self.relay.heartbeat()  # HQ has read all that was sent
        self.relay.pump(lambda: sum(self.n_grants(self.b, w) for w in wants) == 8, "8 grants")
        self.b.verdict(self.b.want(cards[0]))
        self.assertEqual(self.chain.sql(under_way), [["4096"]])
        self.b.apply()
        self.b.open("61070010")
        self.b.sync()
        self.relay.pump(lambda: all(self.n_grants(self.b, w) for w in wants), "the ninth grant")
        self.b.apply()
        self.b.open("61070011")
        self.b.sync()
        self.assertEqual(self.chain.sql(under_way), [["0"]])

    def test_a_store_whose_entries_are_in_quarantine_is_asked_for_nothing(self):
        card = "61080001"
        self.c.open(card)
        lot = self.c.top_up(card, 1000)
        self.c.sync()
        self.c.sale(card, 5000, lot)
        self.c.sync()
        down = f"select down_seq from trib.incarnation where store = {self.c.node}"
        before = self.chain.sql(down)
        self.assertEqual(self.b.verdict(self.b.want(card, 500, ttl=300)).code, SHORT)
        self.assertEqual(self.chain.sql(down), before)
        self.assertEqual(self.c.verdict(self.c.want(card, 5000)).code, ANSWERED)

    def test_a_want_that_cannot_be_met_holds_up_no_other(self):
        card = "61090001"
        self.a.open(card)
        lot = self.a.top_up(card, 1000)
        self.a.sync()
        self.c.want(card, 900000, ttl=20000)
        want = self.b.want(card, 500)
        m = self.a.next_message("recall", lambda r: r.account == self.a.account(card))
        self.assertEqual(m.recall.amount, 500)
        self.a.give_back(card, lot, 500, recall_seq=m.seq)
        self.a.sync()
        self.b.granted(want)

    def test_an_opening_whose_encrypted_number_does_not_fit_its_account_is_quarantined(self):
        seq = self.a.open("61100021", **card_seal.fields(self.relay.account_key, "71100021"))
        self.a.sync()

        self.assertEqual(self.quarantined(self.a)[-1:], [seq])
        self.assertFalse({"61100021", "71100021"} & set(self.chain.card_numbers().values()))

    def test_a_store_cannot_name_another_home_for_its_account(self):
        for card, home in (("61100011", self.b.code), ("61100012", "门" * 500)):
            self.a.open(card, home=home)
        self.a.sync()

        self.assertEqual(self.chain.sql("SELECT trib.party_name(home_store) FROM trib.account JOIN trib.card"
                                        f" USING (account) WHERE {self.chain.is_card('61100011', '61100012')}"),
                         [[self.a.code]] * 2)

    def test_facts_that_no_message_has_room_for_hold_up_no_others(self):
        cards = ["61100001", "61100002", "61100003"]
        for card in cards:
            self.a.open(card)
        self.a.open("61100004", has_pin=True, pin_sealed=b"x" * 60000)
        self.a.sync()
        self.assertEqual(self.quarantined(self.a)[-1:], [self.a.sent])
        tier = ("update trib.account set tier = {} where account ="
                f" (select account from trib.card where {self.chain.is_card(cards[0])})")
        self.chain.sql(tier.format("repeat('x', 66000)"))
        for card in cards:
            self.b.open(card)
        self.b.sync()
        for card in cards[1:]:
            self.b.next_message("account_facts", lambda f, c=card: f.account == self.b.account(c))
        self.assertEqual(self.chain.sql("select count(*) from trib.facts_due"), [["0"]])
        self.chain.sql(tier.format("default"))
