"""A chain works when its daemons listen on IPv6 addresses only, and with names that have no other address."""

import socket
import subprocess
import unittest

import pytest

from harness import TOP
from names import Names
from network import PlainChain, alone


def has_ipv6():
    """Whether this machine has [::1]."""
    try:
        with socket.socket(socket.AF_INET6) as s:
            s.bind(("::1", 0))
        return True
    except OSError:
        return False


def port_of(node):
    """The port at which a node listens to those below it."""
    return node["endpoints"]["listen"].rsplit(":", 1)[1]


class SixChain(PlainChain):
    """All daemons listen on [::1]."""

    address = "[::1]"
    names = None

    def command(self, node):
        argv = super().command(node)
        return self.names.command(argv) if self.names else argv

    def sell(self, card):
        """An entry reaches the books."""
        status, _, answer = self.till("0101", "POST", "/v1/cards", {"card_no": card})
        if status != 201:
            raise AssertionError(answer)
        self.wait_booked()


@unittest.skipUnless(has_ipv6(), "this machine has no IPv6")
@pytest.mark.extended
class Addresses(unittest.TestCase):
    """Enrolment, links, tills, tribctl and the books' connection."""

    @alone
    def test_a_chain_works_on_ipv6_alone(self):
        """By addresses in brackets, by `*`, and by names that have only such an address."""
        chain = self.enterContext(SixChain(stores=1, regions=1))
        for node in chain.nodes():
            for name in {"listen", "enroll_listen", "http"} & set(node["endpoints"]):
                self.assertRegex(node["endpoints"][name], r"^(tcp|http)://\[::1\]:\d+$")
            subprocess.run([chain.program(node["program"]), "config", "check", "--config",
                            node["config"]], check=True, stdout=subprocess.DEVNULL)
        chain.sell("6001")
        self.assertEqual([s["store"] for s in chain.tribctl("store", "list")], ["0101"])

        port = port_of(chain.relay(1))
        chain.restart_with(chain.relay(1), f"listen = *:{port}")  # both families
        chain.point(chain.store("0101"), f"tcp://127.0.0.1:{port}")
        chain.sell("6002")

        chain.names = Names(self, chain.dir, dict.fromkeys(("relay.test", "hq.test", "books.test"),
                                                           "::1"))
        for verb in (["stop"], ["start", "listen_addresses=::1"]):
            subprocess.run([f"{TOP}/deploy/postgres.sh", verb[0], chain.dir, *verb[1:]], check=True)
        chain.restart_with(chain.hq(), "postgres = postgresql://tributary@books.test/tributary")
        chain.point(chain.relay(1), f"tcp://hq.test:{port_of(chain.hq())}")
        chain.point(chain.store("0101"), f"tcp://relay.test:{port}")
        chain.sell("6003")
