"""A relay with stolen keys between a real HQ and real stores, and the base class of its tests."""

import collections
import threading
import time
import unittest

import zmq
import zmq.utils.z85

import wire
from harness import Chain, wait_until
from wire import PROTOCOL, envelope, messages


def same(message):
    """Pass the message on unchanged, as an honest relay does."""
    return [message]


def bind(curve, endpoint):
    """A Router at the endpoint, or None while the port is still taken by the one before."""
    try:
        return wire.Router(curve, endpoint)
    except zmq.ZMQError:
        return None


class BadRelay(threading.Thread):
    """Replaces a trib-relay, with its keys and certificate.

    `on_up(batch)`, `on_down(batch)`, `on_booked(ack)`, `on_want(signed)` and `on_want_end(end)`
    return the messages to pass on instead, each to the peer that it names. By default the relay is
    honest, but it stores nothing.
    """

    def __init__(self, chain, relay):
        super().__init__(daemon=True)
        data = relay["data"]
        self.sign_key, self.curve = wire.read_node_keys(f"{data}/node.keys")
        with open(f"{data}/certificate.bin", "rb") as f:
            self.certificate = messages().Signed.FromString(f.read())
        with open(f"{data}/hq.curve", "rb") as f:
            hq_curve = f.read()
        self.region = relay["region"]
        self.chain_id = messages().Certificate.FromString(self.certificate.payload).chain
        self.stores = wait_until(lambda: bind(self.curve, relay["endpoints"]["listen"]), 60,
                                 "the relay's port is free, which")
        self.hq = wire.Dealer(chain.hq()["endpoints"]["listen"],
                              zmq.utils.z85.encode(hq_curve), self.curve)
        self.routes = {}  # node -> routing id
        self.hellos = {}  # node -> (Hello, HelloPayload) that waits for HQ's Resume
        self.welcomed = set()  # nodes
        self.be_honest()
        self.outbox = collections.deque()  # (node or None, message): only run() uses the sockets
        self.refused = []  # codes HQ refused with
        self.pulled = []  # (node, from_seq) HQ asked for
        self.acks = []  # honest acks of HQ, as they came
        self.ups = []  # honest batches of stores, as they came
        self.downs = []  # honest batches of HQ
        self.wants = []  # of stores, signed
        self.ends = []  # HQ's verdicts on them
        self.applied = collections.Counter()  # node -> how often it acked its down log
        self.is_ending = False
        self.error = None

    def end(self):
        """End the thread, and free the relay's port; raises the thread's error."""
        self.is_ending = True
        self.join(10)
        self.stores.close()
        self.hq.close()
        if self.error is not None:
            raise self.error

    def be_honest(self):
        """Pass everything on unchanged from now on."""
        self.on_up = self.on_down = self.on_booked = self.on_want = self.on_want_end = same

    def run(self):
        poller = zmq.Poller()
        poller.register(self.stores.socket, zmq.POLLIN)
        poller.register(self.hq.socket, zmq.POLLIN)
        try:
            self.say_hello()
            self.flush()
            beat = time.monotonic()
            while not self.is_ending:
                ready = dict(poller.poll(20))
                if self.hq.socket in ready:
                    self.from_hq(*self.hq.receive())
                if self.stores.socket in ready:
                    self.from_store(*self.stores.receive())
                if time.monotonic() > beat + 4:
                    beat = time.monotonic()
                    self.to_hq(heartbeat=messages().Heartbeat(clock_ms=now_ms()))
                    for node in self.routes:
                        self.to_store(node, heartbeat=messages().Heartbeat(clock_ms=now_ms()))
                self.flush()
        except BaseException as error:  # for the test's thread to raise
            self.error = error

    def to_hq(self, **body):
        """Send to HQ. From any thread."""
        self.outbox.append((None, envelope(**body)))

    def to_store(self, node, **body):
        """Send to a store, if it is linked. From any thread."""
        self.outbox.append((node, envelope(**body)))

    def flush(self):
        """Send the messages in the outbox."""
        while self.outbox:
            node, data = self.outbox.popleft()
            if node is None:
                self.hq.send(data)
            elif node in self.routes:
                self.stores.socket.send_multipart([self.routes[node], data])

    def say_hello(self):
        """Say hello to HQ."""
        hello = messages().HelloPayload(chain=self.chain_id, region=self.region,
                                        protocol_min=PROTOCOL, protocol_max=PROTOCOL,
                                        software="bad", clock_ms=now_ms())
        self.to_hq(hello=messages().Hello(hello=self.sign_key.sign("trib.hello.v1", hello),
                                          certificate=self.certificate, window_bytes=64 << 20))

    def from_store(self, name, body):
        """Handle one message of a store."""
        if name == "hello":
            payload = messages().HelloPayload.FromString(body.hello.payload)
            self.routes[payload.node] = self.stores.peer
            self.hellos[payload.node] = (body, payload)
            self.to_hq(present=messages().Present(certificate=body.certificate,
                                                  spooled=payload.journal, down=payload.down))
        elif name == "batch":
            self.ups.append(body)
            for m in self.on_up(body):
                self.to_hq(batch=m)
        elif name == "ack":
            self.applied[body.stream.node] += 1
            self.to_hq(ack=body)
        elif name == "heartbeat":
            self.to_hq(heartbeat=body)
        elif name == "want":
            self.wants.append(body)
            for m in self.on_want(body):
                self.to_hq(want=m)

    def from_hq(self, name, body):
        """Handle one message of HQ."""
        if name == "resume" and body.node in self.hellos:
            self.hellos.pop(body.node)
            at = messages().BookedAck.FromString(body.booked.payload)
            self.to_store(body.node, welcome=messages().Welcome(
                protocol=PROTOCOL, window_bytes=64 << 20, clock_ms=now_ms(), software="bad",
                relayed=messages().Position(seq=at.seq, head=at.head), booked=body.booked))
            self.welcomed.add(body.node)
        elif name == "batch":
            self.downs.append(body)
            for m in self.on_down(body):
                self.to_store(m.stream.node, batch=m)
        elif name == "ack":
            self.acks.append(body)
            for m in self.on_booked(body):
                self.to_store(m.stream.node, ack=m)
        elif name == "want_end":
            self.ends.append(body)
            for m in self.on_want_end(body):
                self.to_store(m.node, want_end=m)
        elif name == "pull":
            self.pulled.append((body.stream.node, body.from_seq))
            self.to_store(body.stream.node, pull=body)
        elif name == "refuse":
            self.refused.append(body.code)


def now_ms():
    """Wall time in ms."""
    return int(time.time() * 1000)


class BadRelayCase(unittest.TestCase):
    """One chain of two stores for all; its relay is replaced by the bad one in each test."""

    @classmethod
    def setUpClass(cls):
        cls.chain = Chain(stores=2, regions=1)
        cls.chain.__enter__()
        cls.orders = 0
        cls.relay_node = cls.chain.relay(1)
        try:
            for code in ("0101", "0102"):
                cls.chain.till(code, "POST", "/v1/cards", {"card_no": f"C{code}"}, "k" + code)
            cls.chain.wait_booked()
            cls.chain.kill(cls.relay_node)
            cls.nodes = {code: int(node) for code, node in
                         cls.chain.sql("SELECT code, store FROM trib.store")}
        except BaseException:
            cls.chain.__exit__(None, None, None)
            raise

    @classmethod
    def tearDownClass(cls):
        cls.chain.__exit__(None, None, None)

    def setUp(self):
        self.relay = BadRelay(self.chain, self.relay_node)
        self.addCleanup(self.relay.end)
        self.marks = {code: self.log_of(code).count("relay_misbehaves")
                      for code in ("0101", "0102")}
        self.relay.start()
        # A store may not have noticed yet that the relay of the last test is gone.
        wait_until(lambda: len(self.relay.welcomed) == 2 and all(self.chain.is_online(s) for s in self.chain.stores()),
                   60, "the stores are online through the bad relay, which")
        self.chain.wait_booked(60)

    def log_of(self, code):
        """What a store has logged."""
        with open(self.chain.log(self.chain.store(code)["name"]), encoding="utf-8") as f:
            return f.read()

    def top_up(self, code, n=1):
        """Do n top-ups at a store; none of them needs HQ."""
        for _ in range(n):
            type(self).orders += 1
            status, _, answer = self.chain.till(
                code, "POST", "/v1/top-ups",
                {"order_no": f"b{self.orders}", "card_no": f"C{code}", "paid": 1000,
                 "tender": "cash"}, f"b{self.orders}")
            self.assertEqual(status, 201, answer)

    def exceptions(self, kind):
        """How many there are of this kind."""
        return int(self.chain.sql(f"SELECT count(*) FROM trib.exception WHERE kind = '{kind}'")
                   [0][0])

    def booked(self, code):
        """Entries of the store that HQ has booked."""
        return int(self.chain.sql("SELECT count(*) FROM trib.entry WHERE store = "
                                  f"{self.nodes[code]}")[0][0])

    def expect_store_notices(self, code, why):
        """Wait until the store's log says that the relay misbehaves, and why."""
        wait_until(lambda: self.log_of(code).count("relay_misbehaves") > self.marks[code], 60,
                   f"store {code} notices {why}")
        self.assertIn(why, self.log_of(code))

    def relink(self):
        """Make the relay honest and open new links, so that all that it kept back is sent again."""
        self.relay.be_honest()
        for code in ("0101", "0102"):
            self.relay.to_store(self.nodes[code], refuse=messages().Refuse(code="again"))

    def recovers(self):
        """Once the relay is honest again, all is booked, and the books are right."""
        self.relink()
        self.chain.wait_booked(60)
        status, output = self.chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)
