"""As services, the daemons report their state to the service manager. Files that root makes get the right owner."""

import os
import pwd
import select
import shutil
import socket
import subprocess
import unittest
from unittest import mock

from harness import BUILD, Chain, scratch_dir, wait_until
from store_case import STORE, Store
from volume import private_mounts

HQ = os.path.join(BUILD, "hq/trib-hq")
BEAT = "WATCHDOG=1\n"


class Manager:
    """A NOTIFY_SOCKET, and all messages that came to it."""

    def __init__(self, case, watchdog_ms=300):
        self.dir = scratch_dir()
        case.addCleanup(shutil.rmtree, self.dir)
        self.socket = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        case.addCleanup(self.socket.close)
        path = os.path.join(self.dir, "notify")
        self.socket.bind(path)
        self.env = {"NOTIFY_SOCKET": path, "WATCHDOG_USEC": str(watchdog_ms * 1000)}
        self.messages = []

    def hear(self):
        """Read what has come; returns all messages so far."""
        while select.select([self.socket], [], [], 0)[0]:
            self.messages.append(self.socket.recv(4096).decode())
        return self.messages

    def wait(self, text):
        """Wait until a message has the text."""
        wait_until(lambda: any(text in m for m in self.hear()), 30, f"{text!r} came")

    def wait_beats(self, n):
        """Wait until n more heartbeats of the watchdog have come."""
        until = self.hear().count(BEAT) + n
        wait_until(lambda: self.hear().count(BEAT) >= until, 30, f"{n} beats came")


class Lifecycle(unittest.TestCase):
    """READY, STATUS and the watchdog's heartbeats."""

    def start_store(self, data=None, settings=""):
        """Start a store; returns it and its manager."""
        manager = Manager(self)
        with mock.patch.dict(os.environ, manager.env):
            store = Store(settings, data)
        self.addCleanup(store.close)
        return store, manager

    def test_a_store_beats_while_its_disk_takes_writes(self):
        """A store on a frozen file system waits for its disk, and sends no heartbeats meanwhile."""
        self.addCleanup(private_mounts())
        folder = scratch_dir()
        self.addCleanup(os.rmdir, folder)
        image = os.path.join(folder + ".ext4")
        self.addCleanup(lambda: os.path.exists(image) and os.unlink(image))
        done = subprocess.run(
            f"truncate -s 64M {image} && /usr/sbin/mkfs.ext4 -q {image} && mount -o loop {image} {folder}",
            shell=True, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            self.skipTest(f"no file system to freeze here: {done.stderr.strip()[:100]}")
        self.addCleanup(subprocess.run, ["umount", "-l", folder], check=False)
        well, well_manager = self.start_store()
        store, manager = self.start_store(os.path.join(folder, "data"),
                                          "disk_reserve_mib = 8\n")
        manager.wait("READY=1\nSTATUS=offline, 0 unsent\n")
        manager.wait_beats(3)
        subprocess.run(["fsfreeze", "-f", folder], check=True)
        try:
            wait_until(lambda: self.is_blocked(store.process.pid), 30, "the store waits for its disk")
            heard = len(manager.hear())
            well_manager.wait_beats(6)
            self.assertEqual(len(manager.hear()), heard)
        finally:
            subprocess.run(["fsfreeze", "-u", folder], check=True)
        manager.wait_beats(2)
        self.assertEqual((store.stop(), well.stop()), (0, 0))
        manager.wait("STOPPING=1")

    @staticmethod
    def is_blocked(pid):
        """Whether the process sleeps in the kernel, where no signal can wake it."""
        with open(f"/proc/{pid}/stat", encoding="ascii") as f:
            return f.read().rsplit(")", 1)[1].split()[0] == "D"

    def test_hq_live_without_a_database_and_unwatched(self):
        manager = Manager(self)
        config = os.path.join(manager.dir, "hq.conf")
        taken = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(taken.close)
        with open(config, "w", encoding="ascii") as f:
            f.write("[hq]\ndata_dir = data\npostgres = host=/nowhere\nlisten = 127.0.0.1:0\n"
                    "enroll_listen = 127.0.0.1:0\nhttp_listen = 127.0.0.1:0\n"
                    f"metrics_listen = 127.0.0.1:{taken.getsockname()[1]}\n")
        with subprocess.Popen([HQ, "--config", config], env={**os.environ, **manager.env},
                              stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as hq:
            try:
                manager.wait("READY=1\n")
                manager.wait("STATUS=waits for PostgreSQL: ")
                manager.wait_beats(3)
            finally:
                hq.terminate()

    def test_a_chain_says_how_it_is(self):
        manager = Manager(self)
        with mock.patch.dict(os.environ, manager.env), Chain(stores=1, regions=1):
            for status in ("online, 0 unsent", "books open, 1 of 1 relays connected",
                           "HQ up, 1 of 1 stores online, 0 entries wait"):
                manager.wait(f"STATUS={status}\n")


@unittest.skipUnless(os.geteuid() == 0, "needs root")
class Owner(unittest.TestCase):
    """Files that root makes by a command must be readable for the service."""

    def test_root_becomes_the_owner_of_the_data(self):
        nobody = pwd.getpwnam("nobody")
        home = scratch_dir()
        self.addCleanup(shutil.rmtree, home)
        data = os.path.join(home, "data")
        os.chmod(home, 0o755)
        os.mkdir(data, 0o700)
        os.chown(data, nobody.pw_uid, nobody.pw_gid)
        config = os.path.join(home, "store.conf")
        with open(config, "w", encoding="ascii") as f:
            f.write(f"[store]\ndata_dir = {data}\n")
        done = subprocess.run(
            [STORE, "enroll", "--config", config, "--code", "-".join(["AAAA"] * 8), "--relay",
             "no endpoint", "--relay-key", "0" * 40], stdin=subprocess.DEVNULL,
            capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(done.returncode, 1, done.stderr)
        made = os.listdir(data)
        self.assertIn("node.keys", made, done.stderr)
        for name in made:
            self.assertEqual(os.stat(os.path.join(data, name)).st_uid, nobody.pw_uid, name)

    def test_a_folder_that_cannot_be_looked_into_is_no_missing_enrolment(self):
        home = scratch_dir()
        self.addCleanup(shutil.rmtree, home)
        os.chmod(home, 0o755)
        with open(os.path.join(home, "store.conf"), "w", encoding="ascii") as f:
            f.write(f"[store]\ndata_dir = {home}/data\n")
        for mode, status in ((0o755, 3), (0o700, 1)):  # systemd does not restart it after status 3
            with self.subTest(mode=oct(mode)):
                shutil.rmtree(f"{home}/data", ignore_errors=True)
                os.mkdir(f"{home}/data", 0o700)
                os.chmod(f"{home}/data", mode)
                done = subprocess.run(
                    ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups", STORE,
                     "--config", f"{home}/store.conf"], stdin=subprocess.DEVNULL,
                    capture_output=True, text=True, timeout=60, check=False)
                self.assertEqual(done.returncode, status, done.stderr)
