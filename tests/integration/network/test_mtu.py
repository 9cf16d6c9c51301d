"""Shows what happens on a line that drops large packets without reporting it, as some VPN and PPPoE lines do."""

import subprocess
import unittest

import pytest

from harness import wait_until
from network import PlainChain, alone

# The test's own network, a router, and the relay's network. An interface with a small MTU drops what is
# larger silently. So the relay's interface loses what the router sends to it; but the relay says
# that it takes full packets. The kernel must not hand the device larger pieces: those would not be lost.
LINE = r"""
router=$1 far=$2
ip link add near0 type veth peer name near1 netns "$router"
ip link add far0 netns "$far" type veth peer name far1 netns "$router"
ip link set near0 gso_max_segs 1
ip addr add 10.99.1.1/24 dev near0
ip link set near0 up
ip route add 10.99.2.0/24 via 10.99.1.2
nsenter -t "$router" -n sh -ec '
	ip addr add 10.99.1.2/24 dev near1
	ip addr add 10.99.2.2/24 dev far1
	ip link set near1 up
	ip link set far1 up
	echo 1 >/proc/sys/net/ipv4/ip_forward'
nsenter -t "$far" -n sh -ec '
	ip link set lo up
	ip addr add 10.99.2.1/24 dev far0
	ip link set far0 mtu 1400
	ip link set far0 up
	ip route add default via 10.99.2.2 advmss 1460'
"""
PROBING = "/proc/sys/net/ipv4/tcp_mtu_probing"


def sent_again():
    """How many TCP segments this network has sent again."""
    with open("/proc/net/snmp", encoding="ascii") as f:
        names, values = (line.split() for line in f if line.startswith("Tcp:"))
    return int(values[names.index("RetransSegs")])


def set_kernel(path, value):
    """Set a parameter of this network."""
    with open(path, "w", encoding="ascii") as f:
        f.write(value)


class FarChain(PlainChain):
    """A chain whose relay may be in another network."""

    far = None  # a process there

    def command(self, node):
        there = ["nsenter", "-t", str(self.far), "-n"] if self.far and "region" in node and \
            node["section"] == "relay" else []
        return [*there, *super().command(node)]


@pytest.mark.extended
class Line(unittest.TestCase):
    """A store and its relay, with such a line between them."""

    def network(self):
        """A process in a network of its own; its pid."""
        holder = subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; exec sleep 600"],
                                  stdout=subprocess.PIPE)
        self.addCleanup(holder.wait)
        self.addCleanup(holder.kill)
        self.addCleanup(holder.stdout.close)
        holder.stdout.readline()
        return holder.pid

    @alone
    def test_entries_arrive_when_the_kernel_looks_for_the_size_that_passes(self):
        router, far = self.network(), self.network()
        subprocess.run(["sh", "-ec", LINE, "sh", str(router), str(far)], check=True)
        set_kernel(PROBING, "0")
        set_kernel("/proc/sys/net/ipv4/tcp_retries1", "1")  # it looks sooner
        chain = self.enterContext(FarChain(stores=1, regions=1))
        chain.restart_with(chain.hq(), "listen = *:" +
                           chain.hq()["endpoints"]["listen"].rsplit(":", 1)[1])
        chain.far = far
        relay = chain.relay(1)
        port = relay["endpoints"]["listen"].rsplit(":", 1)[1]
        chain.restart_with(relay, f"listen = *:{port}")
        chain.point(chain.relay(1), "tcp://10.99.1.1:" +
                    chain.hq()["endpoints"]["listen"].rsplit(":", 1)[1])
        chain.point(chain.store("0101"), f"tcp://10.99.2.1:{port}")
        wait_until(lambda: chain.is_online(chain.store("0101")), 60, "the store is online, which")

        # Short messages pass, and a long receipt does not. Many short entries would prove nothing,
        # because a connection's first batches are smaller than a packet.
        chain.till("0101", "POST", "/v1/cards", {"card_no": "6001"})
        chain.wait_booked()
        relayed = chain.health(chain.store("0101"))["seq"]["relayed"]
        chain.kill(chain.relay(1))
        lines = [{"sku": f"{n:030}", "qty": 1000, "amount": 1} for n in range(100)]
        status, _, answer = chain.till("0101", "POST", "/v1/sales", {
            "order_no": "S1", "card_no": "6001", "lines": lines,
            "tenders": [{"type": "cash", "amount": 100}]})
        self.assertEqual(status, 201, answer)
        before = sent_again()
        chain.start(chain.relay(1))
        wait_until(lambda: chain.is_online(chain.store("0101")), 60, "the store is online, which")
        wait_until(lambda: sent_again() >= before + 3, 60, "the batch is sent again, which")
        self.assertEqual(chain.health(chain.store("0101"))["seq"]["relayed"], relayed)

        set_kernel(PROBING, "1")  # as the installed file says
        chain.wait_booked()
