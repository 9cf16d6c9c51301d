"""No daemon blocks while it looks up a host's name, and each address of a name is tried."""

import os
import random
import shutil
import signal
import socket
import subprocess
import unittest

import pytest

import process
from harness import TOP, Chain, http, scratch_dir
from names import Names
from relay_case import RelayCase
from store_case import Store

SERVICE = """[books]
host=gone.test,books.test
user=tributary
dbname=tributary
"""


class NamedChain(Chain):
    """A chain whose HQ can ask a name server of the test's own."""

    names = None

    def command(self, node):
        argv = super().command(node)
        return self.names.command(argv) if self.names and node["section"] == "hq" else argv


@pytest.mark.extended
class Books(unittest.TestCase):
    """HQ finds PostgreSQL by the second of two names, which are in a service file."""

    def setUp(self):
        self.chain = NamedChain(stores=1, regions=1)
        self.chain.__enter__()
        self.addCleanup(self.chain.__exit__, None, None, None)
        address = "127.{}.{}.{}".format(*(random.randint(2, 250) for _ in range(3)))
        self.names = Names(self, self.chain.dir, {"books.test": address})
        for verb in (["stop"], ["start"]):
            settings = [f"listen_addresses={address}"] if verb == ["start"] else []
            subprocess.run([f"{TOP}/deploy/postgres.sh", *verb, self.chain.dir, *settings],
                           check=True)
        service = os.path.join(self.chain.dir, "pg_service.conf")
        with open(service, "w", encoding="ascii") as f:
            f.write(SERVICE)
        os.environ["PGSERVICEFILE"] = service
        self.addCleanup(os.environ.pop, "PGSERVICEFILE")
        self.chain.names = self.names
        self.chain.restart_with(self.chain.hq(), "postgres = service=books")

    def lose_postgres(self):
        """End HQ's connections. Returns when HQ looks up the names to connect again."""
        self.names.stop_answering()
        self.chain.sql("select pg_terminate_backend(pid) from pg_stat_activity"
                       " where application_name like 'trib-hq%'")
        self.names.wait_asked("gone.test")

    def test_hq_works_while_the_name_server_is_down_and_books_when_it_answers(self):
        self.lose_postgres()
        status, _, answer = http(f"{self.chain.hq()['url']}/livez", timeout=30)
        self.assertEqual(status, 200, answer)
        status, _, answer = self.chain.till("0101", "POST", "/v1/cards", {"card_no": "6001"})
        self.assertEqual(status, 201, answer)
        self.names.speak()
        self.chain.wait_booked()
        self.assertEqual(self.chain.sql("select count(*) from book.card"), [["1"]])

    def test_hq_can_be_stopped_while_the_name_server_is_down(self):
        self.lose_postgres()
        self.assertEqual(process.end([self.chain.process("hq")], signal.SIGTERM, 30), [])


class Stores(unittest.TestCase):
    """A store finds its relay by a name."""

    def test_a_store_can_be_stopped_while_the_name_server_is_down(self):
        folder = scratch_dir()
        self.addCleanup(shutil.rmtree, folder)
        names = Names(self, folder, {})
        names.stop_answering()
        store = Store("relay = relay.test:7001\n", before=names.command([]))
        self.addCleanup(store.close)
        names.wait_asked("relay.test")
        store.fill("6001", 100)
        self.assertEqual(store.stop(), 0)  # within seconds; the look-up would take minutes
        store.start()
        self.assertEqual(store.verified(), 2)

    def test_a_store_tries_the_second_address_if_the_first_is_down(self):
        folder = scratch_dir()
        self.addCleanup(shutil.rmtree, folder)
        names = Names(self, folder, {"relay.test": "127.0.0.2 127.0.0.3"})
        second = self.enterContext(socket.create_server(("127.0.0.3", 0)))
        second.settimeout(60)

        store = Store(f"relay = relay.test:{second.getsockname()[1]}\n", before=names.command([]))
        self.addCleanup(store.close)

        with second.accept()[0] as link:
            self.assertEqual(link.recv(1), b"\xff")  # ZeroMQ's greeting


class Uplink(RelayCase):
    """A relay finds HQ by its name."""

    def setUp(self):
        super().setUp()
        self.names = Names(self, self.relay.dir, {"hq.test": "127.0.0.1"})
        self.relay.stop()
        with open(self.relay.config, encoding="ascii") as f:
            text = f.read().replace(f"hq = {self.hq.router.endpoint}", "hq = tcp://hq.test:"
                                    + self.hq.router.endpoint.rsplit(":", 1)[1])
        with open(self.relay.config, "w", encoding="ascii") as f:
            f.write(text)
        self.names.stop_answering()
        self.relay.start(around=self.names.command)
        self.names.wait_asked("hq.test")

    def test_stores_are_served_while_the_name_server_is_down(self):
        self.a.connect(self.relay)
        self.a.hello()
        self.a.journal.append(b"x")
        self.a.link.expect("welcome", 20)
        self.a.send_batch(1)
        self.a.expect_relayed(1, 20)
        self.names.speak()
        self.hq.welcome(timeout=60)

    def test_the_relay_can_be_stopped_while_the_name_server_is_down(self):
        self.assertEqual(self.relay.stop(), 0)
