"""A restart of trib-store refuses no connection, because systemd keeps its listening sockets.

The installed service runs under a real systemd. Tills are threads of this process that have entered the booted
system's network. TRIB_RESTARTS is the number of restarts under load."""

import collections
import concurrent.futures
import contextlib
import ctypes
import http.client
import json
import os
import shlex
import socket
import ssl
import subprocess
import sys
import threading
import time
import unittest

import pytest

from harness import TOP, wait_until
from store_case import Store
from tills import owner_for

sys.path.insert(0, os.path.join(TOP, "tests/integration/ops"))
from machine import Machine  # noqa: E402

RESTARTS = int(os.environ.get("TRIB_RESTARTS", "5"))
CLONE_NEWNET = 0x40000000
FILLED = 500000
SOCKET = "/run/trib-store/till.sock"
SETTINGS = {"http_listen": "127.0.0.1:7311", "lan_listen": "*:7312", "counter_listen": "*:7313",
            "http_socket": SOCKET, "counter": "yes", "lan_advertise": "127.0.0.1", "lane_rate": "0"}
HTTP, LAN, COUNTER = ("127.0.0.1", 7311, False), ("127.0.0.1", 7312, True), ("127.0.0.1", 7313, True)
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE


class Till(threading.Thread):
    """Sells for one fen, again and again. It repeats a request that got no answer, and counts why it had to."""

    def __init__(self, case, address, card, keeps_alive):
        super().__init__(daemon=True)
        self.case, self.address, self.card, self.keeps_alive = case, address, card, keeps_alive
        self.is_done = False
        self.sold, self.longest_s, self.balance = 0, 0.0, FILLED
        self.failures = collections.Counter()
        self.connection = None

    def run(self):
        while not self.is_done:
            began = time.monotonic()
            while not self.sell() and not self.is_done:
                pass
            self.longest_s = max(self.longest_s, time.monotonic() - began)
        if self.connection is not None:
            self.connection.close()

    def sell(self):
        """Send the next order once; returns whether it was sold."""
        failure = "refused"
        try:
            if self.connection is None:
                self.connection = self.case.connect(self.address)
                failure = "lost on a new connection"
            else:
                failure = "lost on a used connection"
            status, answer = self.case.sell(self.connection, self.card, f"{self.card}-{self.sold}")
            failure = None if status in (200, 201) else f"status {status}"
        except (OSError, http.client.HTTPException) as error:
            if failure == "refused" and not isinstance(error, (ConnectionRefusedError, FileNotFoundError)):
                failure = "lost on a new connection"  # in its TLS handshake
        if self.connection is not None and (failure or not self.keeps_alive or self.connection.sock is None):
            self.connection.close()
            self.connection = None
        if failure:
            self.failures[failure] += 1
            return False
        self.sold += 1
        self.balance = answer["balance"]["principal"]
        return True


@pytest.mark.extended
class Restarts(unittest.TestCase):
    """One store with all four listeners. Each test starts it anew."""

    @classmethod
    def setUpClass(cls):
        cls.machine = Machine(cls)
        cls.store = Store()
        cls.addClassCleanup(cls.store.close)
        cls.cards = [str(6000 + n) for n in range(24)]
        for card in cls.cards:
            cls.store.fill(card, FILLED, **owner_for(FILLED))
        cls.store.stop()
        archive = f"/proc/{cls.machine.pid}/root/run/store.tar"
        subprocess.run(["tar", "-cf", archive, "-C", cls.store.data, "--exclude", "ballast", "."], check=True)
        cls.machine.run("/usr/after-install && mkdir -p /var/lib/trib-store && cd /var/lib/trib-store && "
                        "tar -xf /run/store.tar && chown -R trib-store: .")
        cls.network = concurrent.futures.ThreadPoolExecutor(1, initializer=cls.enter_network)
        cls.addClassCleanup(cls.network.shutdown)

    @classmethod
    def enter_network(cls):
        with open(f"/proc/{cls.machine.pid}/ns/net", "rb") as f:
            assert ctypes.CDLL(None).setns(f.fileno(), CLONE_NEWNET) == 0

    def setUp(self):
        self.machine.run("systemctl stop trib-store")
        self.restart_with()

    def configure(self, **changes):
        text = "".join(f"{key} = {value}\n" for key, value in {**SETTINGS, **changes}.items() if value)
        self.machine.run(f"printf '[store]\\n%s' {shlex.quote(text)} >/etc/tributary/store.conf")

    def restart_with(self, **changes):
        self.configure(**changes)
        self.machine.run("systemctl restart trib-store")

    def show(self, name):
        return self.machine.run(f"systemctl show -P {name} trib-store")[1].strip()

    def connect(self, address):
        """A connection to (host, port, has TLS) or to a path. It never connects a second time by itself."""
        is_path = isinstance(address, str)
        sock = self.network.submit(socket.socket, socket.AF_UNIX if is_path else socket.AF_INET).result()
        try:
            sock.settimeout(60)
            sock.connect(f"/proc/{self.machine.pid}/root{address}" if is_path else address[:2])
            if not is_path and address[2]:
                sock = TLS.wrap_socket(sock)
        except OSError:
            sock.close()
            raise
        connection = http.client.HTTPConnection("localhost")
        connection.sock, connection.auto_open = sock, False
        return connection

    def sell(self, connection, card, order):
        connection.request("POST", "/v1/sales", json.dumps({"order_no": order, "card_no": card, "amount": 1}),
                           {"Authorization": f"Bearer {self.store.token}"})
        answer = connection.getresponse()
        return answer.status, json.load(answer)

    def assertServes(self, *addresses):
        for address in addresses:
            with contextlib.closing(self.connect(address)) as connection:
                self.assertEqual(self.sell(connection, self.cards.pop(), f"once-{len(self.cards)}")[0], 201)

    def assertRefuses(self, *addresses):
        def is_refused(address):
            try:
                self.connect(address if isinstance(address, str) else (*address[:2], False)).close()
            except (ConnectionRefusedError, FileNotFoundError):
                return True
            return False

        wait_until(lambda: all(map(is_refused, addresses)), 20, f"nobody listens at {addresses}")

    def under_load(self, times, disturb):
        """Call disturb() so many times, while eight tills sell; returns why they had to repeat requests."""
        tills = [Till(self, address, self.cards.pop(), keeps_alive)
                 for address in (HTTP, LAN, COUNTER, SOCKET) for keeps_alive in (False, True)]

        def wait_for_sales():
            before = [till.sold for till in tills]
            wait_until(lambda: all(t.sold > n + 2 for t, n in zip(tills, before)), 60, "each till has sold")

        for till in tills:
            till.start()
        try:
            wait_for_sales()
            for _ in range(times):
                disturb()
                wait_for_sales()
        finally:
            for till in tills:
                till.is_done = True
            for till in tills:
                till.join()
        failures = sum((till.failures for till in tills), collections.Counter())
        print(f"\n{times} times: {sum(till.sold for till in tills)} sales, {failures['refused']} refused, "
              f"repeated {dict(failures)}, longest wait {max(till.longest_s for till in tills):.3f} s")
        self.assertEqual([till.balance for till in tills], [FILLED - till.sold for till in tills])
        return failures

    def test_restarts_under_load_refuse_and_lose_no_connection(self):
        failures = self.under_load(RESTARTS, lambda: self.machine.run("systemctl restart trib-store"))

        # HTTP lets a server close an idle connection, and a till that gets no CPU time looks idle.
        self.assertLessEqual(set(failures), {"lost on a used connection"}, failures)
        self.assertEqual(self.show("NFileDescriptorStore"), "4")

    def test_a_crash_refuses_no_connection(self):
        def crash():
            self.machine.run("systemctl kill -s KILL trib-store")
            wait_until(lambda: self.show("NRestarts") == "1", 60, "systemd has started it again")

        failures = self.under_load(1, crash)

        self.assertLessEqual(set(failures), {"lost on a new connection", "lost on a used connection"}, failures)

    def test_a_request_that_began_before_the_stop_is_answered(self):
        with contextlib.closing(self.connect(HTTP)) as idle, contextlib.closing(self.connect(HTTP)) as late:
            body = json.dumps({"order_no": "late", "card_no": self.cards.pop(), "amount": 1}).encode()
            late.sock.sendall(f"POST /v1/sales HTTP/1.1\r\nHost: localhost\r\nContent-Length: {len(body)}\r\n"
                              f"Authorization: Bearer {self.store.token}\r\n\r\n".encode())
            self.assertServes(HTTP)  # so the agent has accepted the earlier connections too
            self.assertEqual(self.sell(idle, self.cards.pop(), "early")[0], 201)

            self.machine.run("systemctl restart --no-block trib-store")
            self.assertEqual(idle.sock.recv(1), b"")  # the agent is draining
            late.sock.sendall(body)

            self.assertEqual(late.sock.recv(12), b"HTTP/1.1 201")

    def test_a_changed_address_drops_the_old_socket(self):
        self.restart_with(http_listen="127.0.0.1:7321", lan_listen="127.0.0.1:7312", counter_listen=None,
                          http_socket=SOCKET + "2")

        self.assertServes(("127.0.0.1", 7321, False), LAN, SOCKET + "2")
        self.assertRefuses(HTTP, ("127.0.0.2", 7312, True), COUNTER, SOCKET)
        self.assertEqual(self.machine.run("ls /run/trib-store")[1], "till.sock2\n")
        self.assertEqual((self.show("NFileDescriptorStore"), self.show("NRestarts")), ("3", "0"))

    def test_a_socket_whose_file_was_removed_is_bound_again(self):
        self.machine.run(f"rm {SOCKET} && systemctl restart trib-store")

        self.assertServes(SOCKET)
        self.assertEqual(self.show("NFileDescriptorStore"), "4")

    def test_a_stop_closes_the_sockets(self):
        self.machine.run("systemctl stop trib-store")

        self.assertRefuses(HTTP, LAN, COUNTER, SOCKET)

    def test_an_agent_that_cannot_start_lets_no_till_wait(self):
        self.machine.run("chmod 0 /var/lib/trib-store/journal.db")
        self.addCleanup(self.machine.run, "chmod 600 /var/lib/trib-store/journal.db")

        self.assertNotEqual(self.machine.run("systemctl restart trib-store", check=False)[0], 0)

        self.assertRefuses(HTTP, LAN, COUNTER, SOCKET)
