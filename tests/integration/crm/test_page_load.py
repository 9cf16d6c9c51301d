"""Shows that the member's page answers 200 first pages a second over 1,000 connections, each with a code from HQ, while
a store makes 100 sales a second. Prints how long the pages take, and how far the books fall behind.

TRIB_PAGE_MEMBERS sets the number of members, and makes the test judge these figures. Each first page is for another
member. So many sign-ins would take hours, so the test makes their cookies with the daemons' keys."""

import asyncio
import base64
import ctypes
import ctypes.util
import datetime
import os
import pathlib
import re
import subprocess
import time
import uuid

import pytest

import made_up_books
import wire
from member_page import RULES, PageCase
from page_connection import Connection
from programs import pick_psql
from tier_rules import publish

MEMBERS = int(os.environ.get("TRIB_PAGE_MEMBERS", "1000"))
IS_MEASURED = "TRIB_PAGE_MEMBERS" in os.environ
SECONDS = int(os.environ.get("TRIB_PAGE_SECONDS", 60 if IS_MEASURED else 2))
RATE, SALES_RATE, CONNECTIONS, CARDS = 200, 100, 1000, 50
OTHER_PATHS = ("/history", "/me", "/coupons", "/benefits", "/tickets")  # one visitor in twenty also opens one of these
SODIUM = ctypes.CDLL(ctypes.util.find_library("sodium"))


class Cookies:
    """Makes what request.c, home.c, pass.c and HQ's member_pass.c give to a browser."""

    def __init__(self, chain):
        data = pathlib.Path(chain.crm()["data"])
        self.note_key = bytes.fromhex((data / "note.key").read_text("ascii"))
        self.contact_key = (data / "contacts.key").read_bytes()
        seed = bytes(wire.read_node_keys(f"{chain.hq()['data']}/node.keys")[0].secret)[:32]
        self.pass_key = wire.blake2b(b"trib.pass.v1", 32, seed)

    def hash(self, purpose, text):
        return wire.blake2b(f"{purpose}:{text}".lower().encode(), 16, self.contact_key).hex()

    def encrypt(self, text):
        plain, nonce = text.encode(), os.urandom(24)
        sealed = ctypes.create_string_buffer(len(plain) + 16)
        SODIUM.crypto_secretbox_easy(sealed, plain, ctypes.c_ulonglong(len(plain)), nonce, self.note_key)
        return (nonce + sealed.raw).hex()

    def of(self, n, account, stamp):
        """Returns the session's token, its `account_mac`, and the headers of its requests."""
        in_hex = uuid.UUID(account).hex
        account = base64.b32encode(uuid.UUID(account).bytes).decode().rstrip("=")
        member, made = self.encrypt(f"page 1{n:016x}139{n:08d}"), f"{int(time.time()):016x}"
        name = self.encrypt(f"\\x{self.hash('name', member + account + '0')}王小明")
        mac = wire.blake2b(b"".join(len(t).to_bytes(8, "big") + t.encode() for t in (stamp, made)), 32, self.pass_key)
        return self.hash("session", member), self.hash("session account", member + in_hex), (
            f"X-Forwarded-For: 10.{n >> 8 & 255}.{n & 255}.1\r\n"
            f"Cookie: member={member}; name={name}; pass={self.hash('pass', account)}{made}{mac.hex()}")


@pytest.mark.extended
class Load(PageCase):
    @classmethod
    def prepare_crm(cls):
        cls.chain.restart_with(cls.chain.hq(), "tier_review_s = 4")  # the default
        return {**super().prepare_crm(), "message_poll_ms": 1000}  # the default

    def setUp(self):
        """The daemon keeps the true time."""

    def psql(self, statements):
        done = subprocess.run([pick_psql(), "-XAtq", "-v", "ON_ERROR_STOP=1", "-d", self.chain.hq()["postgres"]],
                              input=statements, text=True, check=True, stdout=subprocess.PIPE)
        return [line.split("|") for line in done.stdout.splitlines()]

    def add_members(self):
        """Each has a session, which nobody uses. The workers have read their history, as in a running chain."""
        self.psql("BEGIN;" + made_up_books.statements(MEMBERS, datetime.date.today()) + """;
            INSERT INTO crm.cursor (reader, node, incarnation, seq)
            SELECT reader, store, 1, booked_seq FROM trib.incarnation, unnest('{events, visits}'::text[]) reader
            WHERE store BETWEEN 5001 AND 9999;
            INSERT INTO trib.quota_cursor SELECT * FROM trib.report_cursor WHERE store BETWEEN 5001 AND 9999;
            INSERT INTO trib.slot_cursor SELECT * FROM trib.report_cursor WHERE store BETWEEN 5001 AND 9999;
            INSERT INTO crm.session (token, recipient, account, last_decision, ends_at)
            SELECT uuid_send(account), uuid_send(account), account, 0, 'infinity' FROM buyer;
            COMMIT""")

    def add_visitors(self):
        """Returns the headers of random members. Their usual store is the real one, so that HQ computes both tags."""
        cookies, sessions, visitors = Cookies(self.chain), [], []
        for n, (account, stamp) in enumerate(self.psql(f"""
                UPDATE trib.account SET usual_store = (SELECT store FROM trib.store WHERE code = '0101'),
                    account_type = 'default'
                WHERE account IN (SELECT account FROM trib.account ORDER BY random() LIMIT {RATE * SECONDS})
                RETURNING account, encode(trib.credential_stamp(account), 'hex')""")):
            token, mac, headers = cookies.of(n, account, stamp)
            sessions.append(f"('\\x{token}', '\\x{token}', '{account}', '\\x{mac}', 0, 'infinity')")
            visitors.append(headers)
        self.psql("INSERT INTO crm.session (token, recipient, account, account_mac, last_decision, ends_at)"
                  f" VALUES {','.join(sessions)};"
                  "UPDATE trib.account SET usual_moved_on = NULL WHERE usual_moved_on IS NOT NULL")  # MC3
        return visitors

    def start_sales(self):
        path = pathlib.Path(self.chain.dir, "operations.csv")
        path.write_text("order_no,store,card_no,at,kind,amount,of_order\n" + "".join(
            f"L{n},0101,L{n % CARDS:04},2026-12-01,{'topup,50000' if n < CARDS else 'spend,100'},\n"
            for n in range(CARDS + SALES_RATE * SECONDS)), "ascii")
        return self.chain.start_replay(str(path), "--rate", str(SALES_RATE))

    async def ask(self, connection, path, headers, due):
        """Returns the seconds since the request was due."""
        await asyncio.sleep(due - time.monotonic())
        async with self.at_once, connection.lock:
            status, body = await connection.get(path, headers)
        self.assertEqual(status, 200, path)
        if path == "/":
            self.assertRegex(body.decode(), r'王小明.*data-code="\d{48}((?!0{8})\d{8}){2}".*¥</i>5<')
        return time.monotonic() - due

    async def ask_all(self, visitors):
        """Returns the first pages' times, and the store's `seq` of each second."""
        self.at_once = asyncio.Semaphore(40)  # the time in this queue counts too
        first = await Connection(self.public).open()
        for path in ("/", *OTHER_PATHS):  # a running daemon has its database connections and their plans
            await self.ask(first, path, visitors[-1], 0)
        first.writer.close()
        connections = [await Connection(self.public).open() for _ in range(CONNECTIONS)]
        sales, began, firsts, others, seqs = self.start_sales(), time.monotonic(), [], [], []

        def ask(n, path):
            return asyncio.create_task(self.ask(connections[n % CONNECTIONS], path, visitors[n % len(visitors)],
                                                began + n / RATE))

        for second in range(SECONDS):
            numbers = range(second * RATE, (second + 1) * RATE)
            firsts += [ask(n, "/") for n in numbers]
            others += [ask(n, OTHER_PATHS[i % len(OTHER_PATHS)]) for i, n in enumerate(numbers[::20])]
            await asyncio.sleep(began + second + 0.8 - time.monotonic())
            seqs.append((await asyncio.to_thread(self.chain.health, self.chain.store("0101")))["seq"])
        times = await asyncio.gather(*firsts, *others)
        for connection in connections:
            connection.writer.close()
        self.chain.finish_replay(sales)
        return sorted(times[:len(firsts)]), seqs

    def test_each_request_gets_its_page(self):
        self.chain.lift_quotas()
        publish(self.chain, RULES)
        self.add_members()
        visitors = self.add_visitors()
        self.psql("VACUUM ANALYZE; CHECKPOINT")  # or autovacuum would do it during the measurement

        times, seqs = asyncio.run(self.ask_all(visitors))

        p99, behind = times[len(times) * 99 // 100], max(seq["stored"] - seq["booked"] for seq in seqs)
        rate = (seqs[-1]["stored"] - seqs[0]["stored"]) / (SECONDS - 1)
        memory = pathlib.Path(f"/proc/{self.chain.process('crm').pid}/status").read_text("ascii")
        print(f"{len(times)} first pages: median {times[len(times) // 2] * 1000:.0f} ms,"
              f" p99 {p99 * 1000:.0f} ms, most {times[-1] * 1000:.0f} ms")
        print(f"{rate:.0f} entries a second, of which at most {behind} were not booked yet")
        print("most resident memory:", re.search(r"VmHWM:\s*(.*)", memory)[1])
        self.chain.wait_booked()
        self.assertEqual(self.psql("SELECT count(*) FROM trib.entry WHERE store > 9999 AND kind = 36"),  # sale
                         [[str(SALES_RATE * SECONDS)]])
        if IS_MEASURED:
            self.assertLessEqual(p99, 0.2)
            self.assertGreaterEqual(rate, 0.95 * SALES_RATE)
            self.assertLessEqual(behind, 3 * SALES_RATE)
