"""A relay with stolen keys between a real HQ and real stores. HQ or the store notices what it
changes, drops, replays or swaps, and nothing of it is booked."""

import pytest

import wire
from bad_relay import BadRelayCase
from harness import wait_until
from wire import DOWN, UP, messages


class Up(BadRelayCase):
    """The relay lies to HQ."""

    def try_once(self, change, code="0101", n=3):
        """Do top-ups while the store's batches go through `change`; returns how many entries were
        booked before."""
        before = self.booked(code)
        self.relay.on_up = lambda b: change(b) if b.stream.node == self.nodes[code] else [b]
        self.top_up(code, n)
        return before

    def test_flipped_byte(self):
        def flip(batch):
            item = bytearray(batch.items[0])
            item[len(item) // 2] ^= 1
            batch.items[0] = bytes(item)
            return [batch]

        before = self.try_once(flip)
        wait_until(lambda: "tampered" in self.relay.refused, 60, "HQ refuses, which")
        wait_until(lambda: self.exceptions("tampered") > 0, 60, "an exception is open, which")
        self.assertEqual(self.booked("0101"), before)
        self.recovers()

    def test_dropped_entry(self):
        kept = []

        def gather(batch):  # waits for three entries, then leaves out the middle one
            kept.extend(batch.items)
            if len(kept) < 3:
                return []
            del batch.items[:]
            batch.items.extend([kept[0], *kept[2:]])
            batch.first_seq += 1
            return [batch]

        before = self.try_once(gather)
        wait_until(lambda: set(self.relay.refused) & {"tampered", "fork"} or self.relay.pulled, 60,
                   "HQ notices, which")
        self.assertEqual(self.booked("0101"), before)
        self.recovers()

    def test_dropped_batch(self):
        seen = []

        def drop_first(batch):
            seen.append(batch)
            return [] if len(seen) == 1 else [batch]

        self.relay.on_up = drop_first
        self.top_up("0101")
        wait_until(lambda: len(seen) == 1, 60, "a batch was dropped, which")
        self.top_up("0101")
        wait_until(lambda: (self.nodes["0101"], seen[0].first_seq) in self.relay.pulled, 60,
                   "HQ asks for what was dropped, which")
        self.chain.wait_booked(30)  # the store sent it again
        self.recovers()

    @pytest.mark.slow
    def test_stores_swapped(self):
        def rename(batch):
            batch.stream.node = self.nodes["0102"]
            return [batch]

        other = self.booked("0102")
        before = self.try_once(rename)
        wait_until(lambda: "signature" in self.relay.refused, 60, "HQ refuses, which")
        self.assertEqual((self.booked("0101"), self.booked("0102")), (before, other))
        self.recovers()

    @pytest.mark.slow
    def test_forged_signature(self):
        def forge(batch):
            batch.head.CopyFrom(self.relay.sign_key.sign("trib.head.v1", batch.head.payload))
            return [batch]

        before = self.try_once(forge)
        wait_until(lambda: "signature" in self.relay.refused, 60, "HQ refuses, which")
        wait_until(lambda: self.exceptions("bad_signature") > 0, 60, "an exception is open, which")
        self.assertEqual(self.booked("0101"), before)
        self.recovers()

    def test_batches_twice_and_out_of_order_do_no_harm(self):
        held = []

        def shuffle(batch):
            held.append(batch)
            return [batch, batch] if len(held) % 2 else [*reversed(held[-3:])]

        self.relay.on_up = shuffle
        for n in range(1, 6):
            self.top_up("0101")
            wait_until(lambda n=n: len(held) >= n, 30, "a batch of each top-up")
        self.chain.wait_booked(30)
        self.recovers()


@pytest.mark.slow
class Down(BadRelayCase):
    """The relay lies to the stores."""

    def test_replayed_ack_moves_nothing_back(self):
        self.top_up("0101")
        self.chain.wait_booked(30)
        old = [a for a in self.relay.acks if a.stream.node == self.nodes["0101"]][-1]
        self.top_up("0101", 2)
        self.top_up("0102")
        self.chain.wait_booked(30)
        mark = messages().Ack()
        mark.CopyFrom([a for a in self.relay.acks if a.stream.node == self.nodes["0102"]][-1])
        mark.stream.node = self.nodes["0101"]  # the store logs this one, after the old ack
        store = self.chain.store("0101")
        booked = self.chain.health(store)["seq"]["booked"]
        self.relay.to_store(self.nodes["0101"], ack=old)
        self.relay.to_store(self.nodes["0101"], ack=mark)
        self.expect_store_notices("0101", "booked_ack_invalid")
        self.assertEqual(self.chain.health(store)["seq"]["booked"], booked)
        self.recovers()

    def test_ack_of_another_store(self):
        def cross(ack):
            other = messages().Ack.FromString(ack.SerializeToString())
            other.stream.node = sum(self.nodes.values()) - ack.stream.node
            return [other]

        before = self.chain.health(self.chain.store("0102"))["seq"]["booked"]
        self.relay.on_booked = cross
        self.top_up("0101")
        self.expect_store_notices("0102", "booked_ack_invalid")
        self.assertEqual(self.chain.health(self.chain.store("0102"))["seq"]["booked"], before)
        self.recovers()

    def test_forged_ack(self):
        def forge(ack):
            ack.booked.CopyFrom(self.relay.sign_key.sign("trib.ack.v1", ack.booked.payload))
            return [ack]

        self.relay.on_booked = forge
        self.top_up("0101")
        self.expect_store_notices("0101", "booked_ack_invalid")
        health = self.chain.health(self.chain.store("0101"))
        self.assertLess(health["seq"]["booked"], health["seq"]["stored"])
        self.recovers()

    def test_changed_and_swapped_down_messages(self):
        node, other = self.nodes["0101"], self.nodes["0102"]
        chain_id = self.relay.chain_id
        forged = wire.Log(DOWN, node, 1, b"any certificate", self.relay.sign_key, chain_id)
        forged.append(b"a grant of the relay's own")
        self.relay.to_store(node, batch=forged.batch(1))
        self.expect_store_notices("0101", "down_batch_invalid")
        swapped = wire.Log(UP, other, 1, b"any certificate", self.relay.sign_key, chain_id)
        swapped.append(b"x")
        self.relay.to_store(other, batch=swapped.batch(1))
        self.expect_store_notices("0102", "down_batch_invalid")
        self.recovers()
