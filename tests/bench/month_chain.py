"""Plays the relay and the stores of a generated month. HQ is the real one: it checks and books each
entry, and grants the value that cards spend in other stores."""

import os
import time

import wire
from bench import BenchError
import card_seal
from wire import BOOKED, DOWN, PROTOCOL, UP, blake2b, downs, entries, envelope, messages

FIRST_NODE = 1001
AT_ONCE = 40  # stores; more would exceed HQ's window, or its wants
BATCH = 200


def quoted(*values):
    return ", ".join(f"'\\x{value.hex()}'" for value in values)


class Host:
    """A store's journal and down log."""

    def __init__(self, relay, node):
        self.node, self.code = node, f"B{node}"
        self.key = wire.SignKey()
        self.curve_key = os.urandom(32)
        self.certificate = relay.certify(self.key.public, self.curve_key, node=node, incarnation=1, store=self.code)
        self.log = wire.Log(UP, node, 1, self.certificate.payload, self.key, relay.chain)
        self.down_head = wire.seed(DOWN, self.certificate.payload)
        self.is_open = self.has_rules = False
        self.sent = self.booked = self.down_seq = 0
        self.grants = {}  # by want
        self.receipts = set()  # the wants that have brought one

    def write(self, day, ms, **fields):
        """Append an entry of that business day; returns its seq."""
        self.log.append(entries().Entry(node=self.node, incarnation=1, seq=self.log.end + 1, wall_ms=ms,
                                        business_day=day,
                                        utc_offset_min=480, down_seq=self.down_seq, **fields).SerializeToString())
        return self.log.end


class Relay:
    """Enrols itself and its stores by SQL, as bench-journals does, and then links to HQ."""

    def __init__(self, hq, n_stores, since):
        self.hq = hq
        self.hq_key, _ = wire.read_node_keys(os.path.join(hq.data, "node.keys"))
        with open(os.path.join(hq.data, "account.key"), encoding="ascii") as f:
            self.account_key = bytes.fromhex(f.read().strip())
        self.chain = bytes.fromhex(hq.sql("SELECT encode(chain, 'hex') FROM trib.chain")[0][0])
        self.key, self.curve = wire.SignKey(), wire.CurveKey()
        self.certificate = self.certify(self.key.public, self.curve.public)
        self.hosts = {node: Host(self, node) for node in range(FIRST_NODE, FIRST_NODE + n_stores)}
        self.link = None
        self.steady_offset_ms = 0  # HQ's steady clock minus our monotonic one
        hq.sql("INSERT INTO trib.region (region, name, state, certificate, sign_key, curve_key) VALUES (1, 'bench',"
               f" 'enrolled', {quoted(self.certificate.SerializeToString(), self.key.public, self.curve.public)})",
               *(f"INSERT INTO trib.store VALUES ({b.node}, '{b.code}', 1, 'entity {b.node % 7}', 'Asia/Shanghai', 0,"
                 " 'enrolled'); INSERT INTO trib.incarnation (store, incarnation, state, created_at, certificate,"
                 f" sign_key, curve_key, booked_head, down_head) VALUES ({b.node}, 1, 'active', '{since} 12:00+08', "
                 f"{quoted(b.certificate.SerializeToString(), b.key.public, b.curve_key, b.log.heads[0], b.down_head)})"
                 for b in self.hosts.values()))

    def certify(self, sign_key, curve_key, **store):
        return self.hq_key.sign("trib.cert.v1", messages().Certificate(
            chain=self.chain, hq_epoch=1, region=1, sign_key=sign_key, curve_key=curve_key, issued_ms=self.hq.now_ms(),
            **store))

    def account(self, card_no):
        return blake2b(card_no.encode(), 16, self.account_key)

    def opening(self, card_no):
        return entries().AccountOpened(account_type="default", **card_seal.fields(self.account_key, card_no))

    def send(self, **body):
        self.link.send(envelope(**body))

    def connect(self):
        at = self.hq.endpoints()
        self.link = wire.Dealer(at["listen"], at["curve_key"].encode(), self.curve)
        hello = messages().HelloPayload(chain=self.chain, region=1, protocol_min=PROTOCOL, protocol_max=PROTOCOL,
                                        software="bench", clock_ms=self.hq.now_ms())
        self.send(hello=messages().Hello(hello=self.key.sign("trib.hello.v1", hello), certificate=self.certificate,
                                         window_bytes=64 << 20))
        self.steady_offset_ms = self.link.expect("welcome", 60).clocks.steady_ms - int(time.monotonic() * 1000)
        for b in self.hosts.values():
            b.is_open = False
            self.send(present=messages().Present(certificate=b.certificate, spooled=b.log.position(b.sent),
                                                 down=messages().Position(seq=b.down_seq, head=b.down_head)))
        self.pump(lambda: all(b.is_open for b in self.hosts.values()))

    def heartbeat(self):
        self.send(heartbeat=messages().Heartbeat(clock_ms=self.hq.now_ms()))

    def pump(self, until):
        """Take HQ's messages until the condition holds."""
        self.heartbeat()
        end = time.monotonic() + 120
        while not until():
            name, body = self.link.receive(5)
            if name is None:
                self.heartbeat()
            if name == "want_end":
                self.take_verdict(messages().Verdict.FromString(body.verdict.payload))
            if name == "refuse" or time.monotonic() > end:
                raise BenchError(f"HQ does not go on: {name} {body}"
                                 f" {self.hq.sql('SELECT reason, detail FROM trib.quarantine LIMIT 3')}")
            if name == "resume":
                self.resume(self.hosts[body.node], messages().BookedAck.FromString(body.booked.payload).seq)
            elif name == "ack" and body.stage == BOOKED:
                self.hosts[body.stream.node].booked = body.seq
            elif name == "batch":
                self.take_down(self.hosts[body.stream.node], body)

    def resume(self, host, booked):
        """Send again what HQ has not booked. HQ also asks for that when it has lost its connection to the database."""
        host.is_open, host.booked = True, booked
        self.send_entries(host, booked + 1, host.sent)

    def send_entries(self, host, first, last):
        for seq in range(first, last + 1, BATCH):
            self.send(batch=host.log.batch(seq, min(seq + BATCH - 1, last)))

    def take_verdict(self, verdict):
        raise BenchError(f"HQ grants nothing: {verdict}")

    def take_down(self, host, batch):
        for message in map(downs().DownMessage.FromString, batch.items):
            host.has_rules |= message.HasField("rule_set_in_parts")
            if message.HasField("grant"):
                host.grants[message.grant.want] = message
            if message.HasField("receipt_grant"):
                host.receipts.add(message.receipt_grant.want)
        self.send(
            ack=messages().Ack(stream=batch.stream, stage=wire.APPLIED, seq=batch.first_seq + len(batch.items) - 1))

    def sync(self, hosts):
        """Have all that these hosts have written booked."""
        for some in (hosts[i:i + AT_ONCE] for i in range(0, len(hosts), AT_ONCE)):
            for b in some:
                self.send_entries(b, b.sent + 1, b.log.end)
                b.sent = b.log.end
            self.pump(lambda some=some: all(b.booked == b.sent for b in some))

    def fetch(self, wants):
        """Have HQ grant each (host, account, amount) from its pool. No host is in it twice."""
        for some in (wants[i:i + AT_ONCE] for i in range(0, len(wants), AT_ONCE)):
            asked = [(b, len(b.grants) + 1) for b, _, _ in some]
            for (b, number), (_, account, amount) in zip(asked, some):
                self.send(want=b.key.sign("trib.want.v1", messages().Want(
                    chain=self.chain, node=b.node, incarnation=1, id=number, clock_ms=self.hq.now_ms(), ttl_ms=10000,
                    account=account, unit=1, shortfall=amount)))
            self.pump(lambda asked=asked: all(number in b.grants for b, number in asked))
            for b, number in asked:
                b.down_seq = b.grants[number].seq

    def fetch_receipt(self, host, seller, seq):
        """Have HQ grant a receipt that its seller has handed over. The host's entries do not cover the message, because
        they would then seem to be dated back."""
        number = len(host.grants) + len(host.receipts) + 1
        self.send(want=host.key.sign("trib.want.v1", messages().Want(
            chain=self.chain, node=host.node, incarnation=1, id=number, clock_ms=self.hq.now_ms(), ttl_ms=10000,
            receipt=downs().ReceiptName(store=seller.code, incarnation=1, seq=seq))))
        self.pump(lambda: number in host.receipts)
