"""Relays and hosts that a test plays itself, by the thousand. They enrol and book at a real trib-hq."""

import base64
import collections
import os
import time

import zmq

import wire
from harness import http
import card_seal
from hostile import DAY, NOW_MS
from hq_link_case import Relay
from wire import BOOKED, DOWN, UP, blake2b, entries, envelope, messages

UNDER_WAY = 8  # enrolments of one relay at a time
LIST_MAX = 1000  # stores in one call


class Applicant:
    """A host or a relay with its keys, and its request under an enrolment code."""

    def __init__(self, code, curve_key, ticket=0):
        self.secret = base64.b32decode(code.replace("-", ""))[10:]
        self.sign_key = wire.SignKey()
        request = messages().EnrollRequest(
            sign_key=self.sign_key.public, curve_key=curve_key, nonce=os.urandom(24), software="test",
            code_id=blake2b(b"trib.code-id.v1", 8, self.secret)).SerializeToString()
        self.enroll = messages().Enroll(request=request, ticket=ticket,
                                        mac=blake2b(b"trib.enroll.v1\0" + request, 32, self.secret))
        self.certificate = None

    def accept(self, reply):
        """Keep the certificate of HQ's grant."""
        assert reply.sealed, reply
        self.certificate = wire.open_grant(reply.sealed, self.enroll, self.secret).certificate


def code_of(token):
    """The enrolment code in a token."""
    return token.replace("-", "")[len("TRIBSTORE"):][:32]


class PlayedRelay(Relay):
    """The relay of a new region. It has enrolled, and is linked."""

    def __init__(self, large, region):
        self.region, self.curve = region, wire.CurveKey()
        self.endpoints = large.chain.hq()["endpoints"]
        applicant = Applicant(large.call(f"/v1/regions/{region}/enroll")["code"], self.curve.public)
        link = wire.Dealer(self.endpoints["enroll_listen"], self.endpoints["curve_key"].encode(), self.curve)
        link.send(envelope(enroll=applicant.enroll))
        applicant.accept(link.expect("enroll_reply", 30))
        link.close()
        self.sign_key, self.certificate = applicant.sign_key, applicant.certificate
        self.chain_id = messages().Certificate.FromString(self.certificate.payload).chain
        self.hq = wire.Dealer(self.endpoints["listen"], self.endpoints["curve_key"].encode(), self.curve)
        self.expect = self.hq.expect
        self.hello()


class LargeChain:
    """Adds regions and stores to a running chain."""

    def __init__(self, chain):
        self.chain = chain
        self.account_key = chain.account_key()
        self.relays = {}  # by socket
        self.poller = zmq.Poller()
        self.next_beat = 0

    def close(self):
        for socket in self.relays:
            socket.close()

    def call(self, path, **body):
        """POST to HQ's API; returns the answer."""
        hq = self.chain.hq()
        status, _, answer = http(hq["url"] + path, "POST", hq["token"], {"reason": "test", **body}, timeout=120)
        assert status < 300, answer
        return answer

    def add_relay(self, region):
        relay = PlayedRelay(self, region)
        self.relays[relay.hq.socket] = relay
        self.poller.register(relay.hq.socket, zmq.POLLIN)
        self.beat()
        return relay

    def beat(self):
        """Send the relays' heartbeats, if they are due."""
        if time.monotonic() >= self.next_beat:
            self.next_beat = time.monotonic() + 2
            for relay in self.relays.values():
                relay.send(heartbeat=messages().Heartbeat(clock_ms=int(time.time() * 1000)))

    def receive(self):
        """Yield (relay, name, body) of what HQ sends next."""
        self.beat()
        for socket, _ in self.poller.poll(200):
            while socket.poll(0):
                name, body = wire.parse(socket.recv())
                assert name != "refuse", body
                yield self.relays[socket], name, body

    def issue_codes(self, relay, stores):
        """The enrolment codes of these new stores."""
        codes = []
        for first in range(0, len(stores), LIST_MAX):
            self.beat()
            listed = [{"store": store, "region": relay.region} for store in stores[first:first + LIST_MAX]]
            codes += [code_of(item["token"]) for item in self.call("/v1/enrollments", stores=listed)["items"]]
        return codes

    def enrol(self, codes):
        """Enrol a host under each code of {relay: codes}. Returns {relay: hosts}."""
        hosts = {relay: [Applicant(code, os.urandom(32), i) for i, code in enumerate(of_relay)
                         if not self.beat()] for relay, of_relay in codes.items()}
        waiting = {relay: collections.deque(of_relay) for relay, of_relay in hosts.items()}
        under_way, not_before = collections.Counter(), collections.Counter()
        left, until = sum(map(len, hosts.values())), time.monotonic() + 120
        while left:
            assert time.monotonic() < until, f"{left} hosts have not enrolled"
            for relay, queue in waiting.items():
                while queue and under_way[relay] < UNDER_WAY and time.monotonic() >= not_before[relay]:
                    relay.send(enroll=queue.popleft().enroll)
                    under_way[relay] += 1
            for relay, name, body in self.receive():
                if name != "enroll_reply":
                    continue
                under_way[relay] -= 1
                if body.refused == "rate_limited":
                    waiting[relay].append(hosts[relay][body.ticket])
                    not_before[relay] = time.monotonic() + 0.2
                else:
                    hosts[relay][body.ticket].accept(body)
                    left, until = left - 1, time.monotonic() + 120
        return hosts

    def journal_of(self, relay, host):
        """The host opens a card, tops it up with 50.00, and sells 20.00 from it."""
        c = messages().Certificate.FromString(host.certificate.payload)
        card, lot = f"{c.node:08}{c.incarnation:04}".encode(), c.node << 42 | c.incarnation << 32 | 2
        terms = entries().LotTerms(issuer=c.node, principal=5000, issued_ms=NOW_MS)
        bodies = (
            {"account_opened": entries().AccountOpened(
                account_type="default", **card_seal.fields(self.account_key, card.decode()))},
            {"top_up": entries().TopUp(paid=5000, tender="cash"),
             "effects": [entries().SliceEffect(lot=lot, unit=1, principal=5000, terms=terms)]},
            {"sale": entries().Sale(list_amount=2000, payable=2000,
                                    tenders=[entries().Tender(type="stored_value", amount=2000)]),
             "effects": [entries().SliceEffect(lot=lot, unit=1, principal=-2000)]})
        log = wire.Log(UP, c.node, c.incarnation, host.certificate.payload, host.sign_key, relay.chain_id)
        log.append(*(entries().Entry(node=c.node, incarnation=c.incarnation, seq=seq, wall_ms=NOW_MS, business_day=DAY,
                                     down_seq=0, account=blake2b(card, 16, self.account_key),
                                     **body).SerializeToString() for seq, body in enumerate(bodies, 1)))
        return log

    def book(self, hosts):
        """Present each host of {relay: hosts}, and send its journal. Returns when HQ has acked all entries, and has
        sent each host its down log."""
        waiting = collections.deque((relay, host) for relay, of_relay in hosts.items() for host in of_relay)
        unbooked, unsent, until = set(), set(), time.monotonic() + 120
        while waiting or unbooked or unsent:
            assert time.monotonic() < until, f"{len(unbooked)} hosts have no ack, {len(unsent)} no down log"
            while waiting and len(unbooked) < 500 and len(unsent) < 500:
                relay, host = waiting.popleft()
                log = self.journal_of(relay, host)
                down = messages().Position(seq=0, head=wire.seed(DOWN, host.certificate.payload))
                relay.send(present=messages().Present(certificate=host.certificate, spooled=log.position(), down=down))
                relay.send(batch=log.batch(1))
                unbooked.add((log.stream.node, log.stream.incarnation))
                unsent.add((log.stream.node, log.stream.incarnation))
                until = time.monotonic() + 120
            for _, name, body in self.receive():
                if name == "ack" and body.stage == BOOKED and body.seq == 3:
                    unbooked.discard((body.stream.node, body.stream.incarnation))
                elif name == "batch":
                    unsent.discard((body.stream.node, body.stream.incarnation))
