"""A name server that a test can silence, and processes that ask it and no other."""

import os
import random
import socket
import struct
import subprocess
import threading
import unittest

from harness import wait_until

A, AAAA, NO_SUCH_NAME = 1, 28, 3

# $1 is the folder with the two files; the rest is the command.
INSIDE = r"""
dir=$1
shift
for name in resolv.conf nsswitch.conf; do
	mount --bind "$dir/$name" "$(realpath "/etc/$name")" || exit 77
done
exec "$@"
"""


class Names:
    """Answers for the names in `hosts`, {name: address}, on a loopback address of its own. Spaces separate several
    addresses of one family."""

    def __init__(self, case, folder, hosts):
        if os.geteuid() != 0:
            raise unittest.SkipTest("a name server of our own takes root")
        self.folder = folder
        self.hosts = hosts
        self.asked = []  # names, as they come
        self.held = None  # while we do not answer: the queries to answer later
        self.lock = threading.Lock()
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        address = "127.{}.{}.{}".format(*(random.randint(2, 250) for _ in range(3)))
        self.socket.bind((address, 53))
        case.addCleanup(self.close)
        # A look-up without an answer takes two and a half minutes, longer than any test waits.
        self.write("resolv.conf", f"nameserver {address}\noptions timeout:30 attempts:5\n")
        self.write("nsswitch.conf", "hosts: files dns\n")
        threading.Thread(target=self.serve, daemon=True).start()
        tried = subprocess.run(self.command(["true"]), capture_output=True, text=True, check=False)
        if tried.returncode != 0:
            raise unittest.SkipTest(f"no mounts of our own here: {tried.stderr.strip()[:100]}")

    def write(self, name, text):
        """Write one of the files that the processes see in /etc."""
        with open(os.path.join(self.folder, name), "w", encoding="ascii") as f:
            f.write(text)

    def command(self, argv):
        """The command line that runs argv with this name server."""
        return ["unshare", "--mount", "sh", "-c", INSIDE, "sh", self.folder, *argv]

    def close(self):
        """End the server."""
        self.socket.close()

    def serve(self):
        """Answer until the socket is closed."""
        while True:
            try:
                query, sender = self.socket.recvfrom(512)
            except OSError:
                return
            with self.lock:
                if self.held is None:
                    self.answer(query, sender)
                else:
                    self.held.append((query, sender))
                self.asked.append(self.name_of(query))

    @staticmethod
    def name_of(query):
        """The name that is asked for."""
        labels, at = [], 12
        while query[at]:
            labels.append(query[at + 1:at + 1 + query[at]].decode())
            at += 1 + query[at]
        return ".".join(labels)

    def answer(self, query, sender):
        """Send the name's address, that it has none of this kind, or that there is no such name."""
        name = self.name_of(query)
        end = 12 + len(name) + 2 + 4
        address = self.hosts.get(name)
        family, kind = (socket.AF_INET6, AAAA) if ":" in (address or "") else (socket.AF_INET, A)
        has_one = address is not None and struct.unpack("!H", query[end - 4:end - 2])[0] == kind
        flags = 0x8180 | (0 if address else NO_SUCH_NAME)
        found = [socket.inet_pton(family, one) for one in address.split()] if has_one else []
        records = [b"\xc0\x0c" + struct.pack("!HHIH", kind, 1, 0, len(data)) + data for data in found]
        self.socket.sendto(query[:2] + struct.pack("!HHHHH", flags, 1, len(records), 0, 0) +
                           query[12:end] + b"".join(records), sender)

    def stop_answering(self):
        """Answer nothing until speak()."""
        with self.lock:
            self.held = []
            self.asked.clear()

    def wait_asked(self, name):
        """Wait until somebody has asked for the name since we stopped answering."""
        wait_until(lambda: name in self.asked, 60, f"somebody asks for {name}, which")

    def speak(self):
        """Answer what was asked meanwhile, and all that comes."""
        with self.lock:
            for query, sender in self.held or ():
                self.answer(query, sender)
            self.held = None
