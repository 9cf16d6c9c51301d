"""A client of the member's page that is cheap enough for tests of its speed."""

import asyncio
import re
import time
import urllib.parse

REQUEST_TIMEOUT_S = 10  # after which the server closes a connection that has sent nothing


class Connection:
    """A browser's connection, which carries one request at a time."""

    def __init__(self, url):
        self.at, self.lock = urllib.parse.urlsplit(url), asyncio.Lock()

    async def open(self):
        self.idle_since = time.monotonic()
        self.reader, self.writer = await asyncio.open_connection(self.at.hostname, self.at.port)
        return self

    async def get(self, path, headers):
        """Returns status and body. Connects again, as a browser does, if the server's timeout has closed the
        connection; that happens on a slow machine. A connection that is closed earlier is an error."""
        sent = time.monotonic()
        try:
            self.writer.write(f"GET {path} HTTP/1.1\r\nHost: page\r\n{headers}\r\n\r\n".encode())
            head = (await self.reader.readuntil(b"\r\n\r\n")).decode()
        except (asyncio.IncompleteReadError, ConnectionError):
            if time.monotonic() - self.idle_since < REQUEST_TIMEOUT_S - 1:  # the server reads its clock once a turn
                raise
            self.writer.close()
            await self.open()
            return await self.get(path, headers)
        self.idle_since = sent
        length = int(re.search(r"(?i)content-length: (\d+)", head)[1])
        return int(head.split()[1]), await self.reader.readexactly(length)
