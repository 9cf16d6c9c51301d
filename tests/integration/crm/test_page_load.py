"""Shows that the member's page answers 200 requests a second over 1,000 connections, and prints how long they take.

TRIB_PAGE_MEMBERS sets the number of members. The sessions are real, and move to other members each second."""

import asyncio
import datetime
import os
import pathlib
import re
import subprocess
import time
import urllib.parse

import pytest

import made_up_books
from member_page import PageCase
from programs import pick_psql

MEMBERS = int(os.environ.get("TRIB_PAGE_MEMBERS", "1000"))
SECONDS, SESSIONS = (60, 200) if "TRIB_PAGE_MEMBERS" in os.environ else (2, 4)
RATE, CONNECTIONS = 200, 1000
PATHS = ("/", "/", "/", "/history", "/tickets")
REQUEST_TIMEOUT_S = 10  # after which the server closes a connection that has sent nothing


class Connection:
    """A browser's connection, which carries one request at a time."""

    def __init__(self, url):
        self.at, self.lock = urllib.parse.urlsplit(url), asyncio.Lock()

    async def open(self):
        self.idle_since = time.monotonic()
        self.reader, self.writer = await asyncio.open_connection(self.at.hostname, self.at.port)
        return self

    async def get(self, path, cookie):
        """Returns status and body. Connects again, as a browser does, if the server's timeout has closed the
        connection; that happens on a slow machine. A connection that is closed earlier is an error."""
        sent = time.monotonic()
        try:
            self.writer.write(f"GET {path} HTTP/1.1\r\nHost: page\r\nCookie: {cookie}\r\n\r\n".encode())
            head = (await self.reader.readuntil(b"\r\n\r\n")).decode()
        except (asyncio.IncompleteReadError, ConnectionError):
            if time.monotonic() - self.idle_since < REQUEST_TIMEOUT_S - 1:  # the server reads its clock once a turn
                raise
            self.writer.close()
            await self.open()
            return await self.get(path, cookie)
        self.idle_since = sent
        length = int(re.search(r"(?i)content-length: (\d+)", head)[1])
        return int(head.split()[1]), await self.reader.readexactly(length)


@pytest.mark.slow(seconds=2)
class Load(PageCase):
    def setUp(self):
        """The daemon keeps the true time."""

    def psql(self, statements):
        subprocess.run([pick_psql(), "-XAtq", "-d", self.chain.hq()["postgres"], "-c", statements], check=True,
                       stdout=subprocess.DEVNULL)

    def move_sessions(self):
        self.psql(f"UPDATE crm.session SET account = md5((1 + floor(random() * {MEMBERS}))::text)::uuid")

    async def ask(self, connection, path, cookie, due):
        """Returns the status, and the seconds since the request was due."""
        await asyncio.sleep(due - time.monotonic())
        async with self.in_session[cookie], self.at_once, connection.lock:
            status, body = await connection.get(path, cookie)
        self.assertTrue(status != 200 or path != "/" or "¥5.00".encode() in body, body)
        return status, time.monotonic() - due

    async def ask_all(self, cookies):
        self.at_once = asyncio.Semaphore(20)  # the time in this queue counts too
        self.in_session = {cookie: asyncio.Semaphore(6) for cookie in cookies}  # as in a browser
        connections = [await Connection(self.public).open() for _ in range(CONNECTIONS)]
        began, requests = time.monotonic(), []
        for second in range(SECONDS):
            requests += [asyncio.create_task(self.ask(connections[n % CONNECTIONS], PATHS[n % len(PATHS)],
                                                      cookies[n % len(cookies)], began + n / RATE))
                         for n in range(second * RATE, (second + 1) * RATE)]
            await asyncio.to_thread(self.move_sessions)
            await asyncio.sleep(began + second + 0.9 - time.monotonic())
        answers = await asyncio.gather(*requests)
        for connection in connections:
            connection.writer.close()
        return answers

    def test_each_request_gets_its_page(self):
        visitors = [self.prove_number(self.new_phone()) for _ in range(SESSIONS)]
        self.psql(made_up_books.statements(MEMBERS, datetime.date.today()) + """;
            INSERT INTO crm.cursor (reader, node, incarnation, seq)
            SELECT reader, store, 1, booked_seq FROM trib.incarnation, unnest('{events, visits}'::text[]) reader
            WHERE store > 5000""")
        self.psql("VACUUM")  # or autovacuum would do it during the measurement
        self.psql("CHECKPOINT")
        self.move_sessions()

        answers = asyncio.run(self.ask_all([f"member={visitor.cookies['member']}" for visitor in visitors]))

        times = sorted(seconds for _, seconds in answers)
        memory = pathlib.Path(f"/proc/{self.chain.process('crm').pid}/status").read_text("ascii")
        print(f"{len(times)} pages: median {times[len(times) // 2] * 1000:.0f} ms,"
              f" p99 {times[len(times) * 99 // 100] * 1000:.0f} ms, most {times[-1] * 1000:.0f} ms")
        print("most resident memory:", re.search(r"VmHWM:\s*(.*)", memory)[1])
        self.assertEqual({status for status, _ in answers}, {200},
                         pathlib.Path(self.chain.log("crm")).read_text("utf-8")[-2000:])
