"""A stolen host learns no PIN of another store's card, and wrong PINs count once for the whole chain."""

import base64
import hashlib
import struct

import pytest

import wire
from hq_link_case import enroll
from incarnations_case import REASON, IncarnationsCase
from outputs import files_of
from tills import owner_for
from wants_case import Store, WantsCase, now_ms

PIN = "271828"
RIGHT, WRONG, LOCKED, REFUSED, USED_UP = 1, 2, 3, 4, 5


@pytest.mark.slow
class Stores(IncarnationsCase):
    def setUp(self):
        super().setUp()
        self.no = f"pin{self.code}"
        self.call(self.host, "cards", card_no=self.no, pin=PIN, **owner_for(150000))
        self.top_up(self.host, self.no, 150000)  # more than the home keeps
        self.wait_incarnations(("active", 100000))

    def pay(self, host, expect=201, amount=100):
        return self.sell(host, self.no, amount, expect, pin=PIN)

    def guess(self, host, times):
        return [self.sell(host, self.no, 100, "pin_wrong", pin="5092")["error"]["tries_left"] for _ in range(times)]

    def test_one_count_for_the_home_and_all_others(self):
        self.assertEqual(self.guess(self.host, 4), [4, 3, 2, 1])
        self.pay(self.host)
        self.chain.wait_at_rest(self.chain.store(self.code))
        self.assertEqual(self.guess(self.other, 2), [4, 3])
        self.chain.wait_at_rest(self.chain.store(self.code))
        self.assertEqual(self.guess(self.host, 2), [2, 1])
        self.chain.wait_at_rest(self.chain.store(self.code))
        self.assertEqual(self.guess(self.other, 1), [0])
        self.pay(self.other, "pin_locked")
        self.chain.wait_at_rest(self.chain.store(self.code))
        self.pay(self.host, "pin_locked")
        self.chain.sql("UPDATE trib.pin_count SET failed_at = failed_at - interval '30 minutes'")
        self.pay(self.other)
        self.chain.wait_at_rest(self.chain.store(self.code))
        self.pay(self.host, amount=120000)
        self.prove()

    def test_a_home_that_is_offline_counts_its_own_five(self):
        self.cut(self.host)
        self.pay(self.host)
        self.pay(self.other)
        self.assertEqual((self.guess(self.other, 4)[-1], self.guess(self.host, 5)[-1]), (1, 0))
        self.pay(self.host, "pin_locked")
        self.chain.heal(self.host)
        self.wait_for(self.host)
        self.pay(self.other, "pin_locked")
        self.prove()

    def test_without_hq_only_the_home_sells(self):
        away = self.chain.add_store("8001", 1)
        self.pay(away)
        self.chain.kill(self.chain.hq())
        self.top_up(away, self.no, 500)
        self.pay(away, "pin_unavailable")
        self.sell(away, self.no, 100, "pin_required")
        self.pay(self.host)
        self.chain.start(self.chain.hq())
        self.wait_for(away)
        self.pay(away)
        self.card(self.other, 1)
        self.prove()

    def test_a_new_host_asks_once(self):
        new = self.replace()
        self.assertEqual(self.guess(new, 1), [4])
        self.top_up(new, self.no, 500)
        self.pay(new)
        self.chain.wait_at_rest(self.chain.store(self.code))
        self.cut(new)
        self.pay(new)
        self.assertEqual(self.guess(new, 1), [4])
        self.prove()

    def test_the_first_pin_of_any_opening_stays(self):
        self.no = self.card(self.host, 5000)
        for host, pin in ((self.other, PIN), (self.chain.store("0101"), "5092")):
            self.wait_for(self.host)
            with self.chain.offline(host):
                self.call(host, "cards", card_no=self.no, pin=pin)
            self.wait_for(host)
        self.chain.wait_at_rest(self.chain.store(self.code))
        self.sell(self.host, self.no, 100, "pin_required")
        self.guess(self.chain.store("0101"), 1)
        self.pay(self.host)
        self.assertEqual(self.chain.sql(  # prove() allows no exceptions of the shared stores
            "WITH d AS (DELETE FROM trib.exception WHERE trib.party_name(store) < '9' RETURNING *)"
            " SELECT kind, evidence->>'opened_in' FROM d ORDER BY id"),
            [["card_opened_twice", "0201"], ["card_opened_twice", "0101"]])
        self.prove()

    def test_one_store_gives_a_pin_to_ten_cards_of_others_a_day(self):
        cards = [self.card(self.other, 100) for _ in range(11)]
        self.wait_for(self.other)
        self.cut(self.host)
        for card in cards:
            self.call(self.host, "cards", card_no=card, pin=PIN)
        self.chain.heal(self.host)
        self.wait_for(self.host)
        with_pin = self.chain.sql_by_card("SELECT card FROM trib.card JOIN trib.account USING (account)"
                                          f" WHERE has_pin AND {self.chain.is_card(*cards)}")
        self.assertEqual(sorted(with_pin), [[card] for card in cards[:10]])
        self.prove("quarantined", *["card_opened_twice"] * 10)

    def test_no_file_of_another_host_or_of_a_relay_opens_a_verifier(self):
        away, relay = self.chain.add_store("8002", 1), self.chain.relay(1)
        self.pay(away)
        self.wait_for(away)
        sealed = bytes.fromhex(self.chain.sql("SELECT encode(pin_sealed, 'hex') FROM trib.account JOIN trib.card"
                                              f" USING (account) WHERE {self.chain.is_card(self.no)}")[0][0])
        self.assertEqual([wire.opens_with(sealed, wire.read_node_keys(f"{node['data']}/node.keys")[0])
                          for node in (self.chain.hq(), away, relay)], [True, False, False])
        self.assertEqual([b"$argon2" in files_of(node["data"]) for node in (self.host, away, relay)],
                         [True, False, False])
        self.assertFalse(sealed[:32] in files_of(away["data"]))
        self.assertFalse(self.chain.account_key() in files_of(relay["data"]))
        self.prove()


@pytest.mark.slow
@pytest.mark.without_refills("its scripted hosts put value into the pool by hand")
class Guessers(WantsCase):
    """The test plays the relay, and hosts that sign well."""

    n_stores = 21

    def open(self, card, verifier=None):
        account, verifier = self.a.account(card), verifier or wire.verifier_of(PIN)
        sealed = wire.seal_for(self.relay.hq_key.public, account + verifier)
        self.a.open(card, has_pin=True, pin_sealed=sealed)
        self.a.give_back(card, self.a.top_up(card, 1000), 1000)
        self.a.sync()

    def seal(self, store, card, pin):
        """For the store's next want."""
        return wire.seal_for(self.relay.hq_key.public, store.account(card) + struct.pack(
            "<QQ13s", store.node, store.last_want + 1, pin.encode()))

    def ask(self, store, card, pin):
        return store.want(card, 100, 60000, pin=self.seal(store, card, pin), is_pin_open=True)

    def found(self, store, card, pin):
        return store.verdict(self.ask(store, card, pin)).pin

    @pytest.mark.race
    def test_20_stores_at_once_have_five_tries(self):
        self.open("crowd")
        self.stores += tuple(Store(self.chain, self.relay, f"01{i:02d}") for i in range(4, 22))
        wants = [(store, self.ask(store, "crowd", "5092")) for store in self.stores if store is not self.c]
        self.assertEqual(sorted(store.verdict(want).pin for store, want in wants), [WRONG] * 5 + [LOCKED] * 15)
        self.restart_hq()
        self.assertEqual(self.found(self.b, "crowd", PIN), LOCKED)
        self.assertEqual(self.held("crowd"), {"HQ": (1000, 0)})
        self.prove()

    def test_one_store_has_20_wrong_pins_an_hour(self):
        cards = [f"victim{i}" for i in range(25)]
        for card in cards:
            self.open(card)
        wants = [self.ask(self.c, card, "5092") for card in cards]
        self.assertEqual(sorted(self.c.verdict(want).pin for want in wants), [WRONG] * 20 + [REFUSED] * 5)
        self.assertEqual(self.found(self.c, cards[0], PIN), REFUSED)
        for n in range(1, 6):  # nor does it lock a card by its journal
            self.c.write(cards[0], pin_event=wire.entries().PinEvent(result=1, failures=n))
        self.c.sync()
        self.b.granted(self.ask(self.b, cards[0], PIN))
        self.assertEqual(self.chain.sql("SELECT store FROM book.exception WHERE kind = 'pins_guessed'"), [["0103"]])
        self.prove()

    def test_a_want_that_the_relay_sends_again_counts_once_and_its_pin_fits_no_other(self):
        self.open("again")
        for pin in (PIN, "5092"):
            sent = {"pin": self.seal(self.b, "again", pin), "id": self.b.last_want + 1, "is_pin_open": True}
            for _ in range(2):
                self.b.want("again", **sent)
            self.assertEqual(self.b.verdict(sent["id"]).pin, RIGHT if pin == PIN else WRONG)
            self.restart_hq()
            self.b.ends.clear()
            self.assertEqual(self.b.verdict(self.b.want("again", **sent)).pin, REFUSED)
            self.assertEqual(self.b.verdict(self.b.want("again", 100, pin=sent["pin"])).pin, REFUSED)
        self.assertEqual(self.b.verdict(self.ask(self.b, "again", "5092")).pin_failures, 2)
        self.prove()

    def queued(self, card, pin, order, amount):
        """The fields of a want of store B's queued order."""
        name = hashlib.blake2b(order.encode(), digest_size=16, key=struct.pack("<QQ", self.b.node, amount)).digest()
        sealed = wire.seal_for(self.relay.hq_key.public, self.b.account(card) + name + struct.pack("13s", pin.encode()))
        return {"pin": sealed, "is_pin_open": True, "shown": card, "queued_order": order, "queued_amount": amount,
                "queued_ms": now_ms()}

    def test_a_queued_orders_pin_fetches_only_its_amount(self):
        self.open("queued")
        sent = self.queued("queued", PIN, "Q1", 300)

        self.b.granted(self.b.want("queued", 200, 60000, **sent))
        self.restart_hq()
        found = [store.verdict(store.want("queued", 101, 60000, **{**sent, **other})).pin for store, other in (
            (self.b, {}), (self.b, {"queued_amount": 900}), (self.b, {"queued_order": "Q2"}),
            (self.b, {"queued_order": None}), (self.a, {}))]
        self.b.granted(self.b.want("queued", 100, 60000, **sent))

        self.assertEqual(found, [USED_UP, *[REFUSED] * 4])
        self.assertEqual(self.held("queued")["HQ"], (700, 0))
        with self.assertRaisesRegex(Exception, "queued_pin_used_up"):  # as for a want that was checked earlier
            self.chain.sql(f"SELECT trib.count_queued_grants('{{{self.b.node}}}', '{{Q1}}', '{{1}}')")

    def test_a_queued_orders_pin_counts_once_if_wrong_and_resets_no_count_if_right(self):
        self.open("counted")
        tries = [("5092", "W"), ("5092", "W"), (PIN, "W"), (PIN, "R")]

        found = [self.b.verdict(self.b.want("counted", **self.queued("counted", pin, order, 100)))
                 for pin, order in tries]

        self.assertEqual([(x.pin, x.pin_failures) for x in found], [*[(WRONG, 1)] * 3, (RIGHT, 1)])

    def test_a_relay_is_not_given_the_account_key(self):
        code = self.chain.tribctl("region", "enroll", "2", *REASON)["code"]
        _, curve = wire.read_node_keys(f"{self.chain.hq()['data']}/node.keys")
        endpoint = wire.Dealer(self.chain.hq()["settings"]["enroll_listen"], curve.z85_public, wire.CurveKey())
        self.addCleanup(endpoint.close)
        asked = enroll(code)
        endpoint.send(wire.envelope(enroll=asked))
        grant = wire.open_grant(endpoint.expect("enroll_reply", 30).sealed, asked,
                                base64.b32decode(code.replace("-", ""))[10:])
        self.assertEqual(grant.account_key, bytes(32))
        self.prove()

    def test_a_verifier_that_would_take_gigabytes_is_not_tried(self):
        self.open("costly", wire.verifier_of(PIN).replace(b"m=8192,", b"m=4000000,")[:128])
        self.assertEqual(self.found(self.b, "costly", PIN), REFUSED)
        self.prove()
