"""Shows what a relay accepts from a restored HQ, and what that HQ accepts from a relay."""

import pytest

import wire
from harness import http
from relay_case import REGION, RelayCase
from wants_case import WantsCase
from wire import RELAYED, envelope, messages


class Epochs(RelayCase):

    def test_a_relay_takes_no_message_of_an_earlier_epoch(self):
        self.hq.roster_version = 1 << 32
        self.hq.send_roster(REGION, [self.a, self.b])
        for epoch, store in ((1, self.a), (2, self.b)):
            self.hq.ack(store, 0, self.hq.booked(store, 0, hq_epoch=epoch))
            store.down.append(b"grant")
            self.hq.router.send(envelope(batch=store.down.batch(1)))
        self.assertEqual(self.hq.router.expect("ack", where=lambda a: a.stage == RELAYED).stream.node, self.b.node)


@pytest.mark.slow
@pytest.mark.without_refills("its scripted hosts put value into the pool by hand")
class Claims(WantsCase):

    def test_a_mere_claim_to_know_more_holds_up_no_other_store(self):
        self.pool("60010001", 1000)
        self.relay.hq.send(envelope(present=messages().Present(
            certificate=self.c.certificate, spooled=self.c.log.position(),
            down=messages().Position(seq=99, head=wire.seed(wire.DOWN, b"invented")))))
        self.b.granted(self.b.want("60010001", 300))
        health = http(f"{self.chain.hq()['url']}/v1/health")[2]
        self.assertEqual((health["books"], health["hq_epoch"]), ("verified", 1))
