"""Bare Debian systems, booted with systemd, on a network of their own that has our apt repository."""

import ctypes
import http.server
import os
import pathlib
import re
import shutil
import threading

import packages
from harness import TOP
from machine import Machine
from packages import run

CLONE_NEWNET = 0x40000000
GATEWAY = "10.77.0.1"


def guide(heading):
    """The commands under a heading of the guide to the packages."""
    page = pathlib.Path(TOP, "docs/guides/operator/debian.md").read_text("utf-8")
    return re.search(rf"^## {heading}\n.*?^```sh\n(.*?)^```", page, re.M | re.S)[1]


class QuietHandler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *args):
        pass


class Network:
    """A bridge with the address GATEWAY, at which a web server has the folder `repository`. The calling thread, and the
    threads and programs that it starts, are on this network until the class ends. So they reach the hosts but not
    Debian's mirror: build packages and call `packages.bare_root()` before."""

    def __init__(self, case, repository=None):
        self.case, self.n_hosts = case, 0
        self.repository = pathlib.Path(repository or packages.DIR / "repository")
        libc, outside = ctypes.CDLL(None), os.open("/proc/thread-self/ns/net", os.O_RDONLY)
        assert libc.unshare(CLONE_NEWNET) == 0
        case.addClassCleanup(os.close, outside)
        case.addClassCleanup(libc.setns, outside, CLONE_NEWNET)
        run("sh", "-ec", f"ip link set lo up; ip link add lan up type bridge; ip address add {GATEWAY}/24 dev lan")
        server = http.server.ThreadingHTTPServer(
            (GATEWAY, 80), lambda *args: QuietHandler(*args, directory=self.repository))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        case.addClassCleanup(server.server_close)
        case.addClassCleanup(server.shutdown)


class Host(Machine):
    """A booted copy of the folder `root`, with the address `address`. `path` is its root, seen from outside."""

    target = "multi-user.target"

    def __init__(self, network, root, address=None):
        network.n_hosts += 1
        self.network, self.lower, self.number = network, root, network.n_hosts + 1
        self.address, self.n_boots = address or f"10.77.0.{self.number}", 0
        super().__init__(network.case)

    def stage(self):
        """Mount the host's disk outside its namespaces, so that it outlasts a power cut."""
        self.path, self.disk = pathlib.Path(self.dir, "root"), pathlib.Path(self.dir, "disk")
        for folder in (self.path, self.disk):
            folder.mkdir()
        run("mount", "-t", "tmpfs", "-o", "mode=755,size=3g", "tmpfs", self.disk)
        self.network.case.addClassCleanup(run, "umount", "--lazy", self.path, self.disk)
        for name in ("upper", "work"):
            (self.disk / name).mkdir()
        run("mount", "-t", "overlay", "-o",
            f"lowerdir={self.lower},upperdir={self.disk}/upper,workdir={self.disk}/work", "overlay", self.path)

    def wait_up(self):
        """Wait for systemd, and then connect the host to the network."""
        super().wait_up()
        self.n_boots += 1
        self.link = f"host{self.number}-{self.n_boots}"
        run("ip", "link", "add", self.link, "up", "master", "lan", "type", "veth", "peer", "eth0", "address",
            f"02:00:00:00:00:{self.number:02x}", "netns", self.pid)
        run("nsenter", "-t", self.pid, "-n", "sh", "-ec", f"ip address add {self.address}/24 dev eth0; "
            f"ip link set eth0 up; ip route add default via {GATEWAY}")

    def switch_off(self):
        """Kill all processes at once. What they have written survives, also without an fsync."""
        run("ip", "link", "delete", self.link)
        self.end()
        self.remove_cgroup()
        os.mkdir(self.cgroup)

    def switch_on(self):
        self.boot()
        self.wait_up()

    def cut_power(self):
        self.switch_off()
        self.switch_on()

    def add_repository(self):
        """Add our repository by the guide's commands. From then on apt asks no questions."""
        shutil.copy(self.network.repository / "tributary.gpg", self.path / "root")
        self.run("set -e; cd /root\n" + guide("Adding the repository").replace("apt.example.cn", GATEWAY))
        (self.path / "etc/apt/apt.conf.d/90yes").write_text('APT::Get::Assume-Yes "true";\n')

    def apt(self, arguments, check=True):
        """Run apt-get without questions; returns (status, output)."""
        return self.run(f"DEBIAN_FRONTEND=noninteractive apt-get -qy {arguments}", check, timeout=900)

    def install(self, names):
        """Add the repository, and install packages. Returns apt's output."""
        self.add_repository()
        self.apt("update")
        return self.apt(f"install {names}")[1]
