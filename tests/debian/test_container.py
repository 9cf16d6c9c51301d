"""The container image builds, and starts the sample chain. buildah runs it without a daemon, in the tests' own network;
the base image is the bare Debian 13 of tests/chroot."""

import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import time
import unittest
import urllib.parse
import urllib.request

import packages
from harness import TOP, wait_until
from hosts import GATEWAY, Network
from packages import run

SMALL = ("--days", "7", "--weeks", "0", "--members", "20")


class Image(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        storage, cls.volume = packages.DIR / "containers", packages.DIR / "volume"
        for folder in (storage, cls.volume):
            shutil.rmtree(folder, ignore_errors=True)
            folder.mkdir()
            cls.addClassCleanup(shutil.rmtree, folder, ignore_errors=True)
        cls.buildah = ["buildah", "--storage-driver", "vfs", "--root", storage]
        packages.chroot("trixie", "true")
        base = run(*cls.buildah, "from", "scratch").strip()
        run(*cls.buildah, "add", base, packages.DIR / "cache/trixie-minbase.tar", "/")
        run(*cls.buildah, "config", "--env", "PATH=/usr/sbin:/usr/bin", base)
        if trusted := os.environ.get("NODE_EXTRA_CA_CERTS"):  # the build trusts what this machine's npm trusts
            run(*cls.buildah, "copy", base, trusted, "/trusted.crt")
            run(*cls.buildah, "config", "--env", "NODE_EXTRA_CA_CERTS=/trusted.crt", base)
        run(*cls.buildah, "commit", "--rm", base, "base")
        run(*cls.buildah, "build", "--isolation", "chroot", "--build-arg", "BASE=localhost/base",
            "-f", "deploy/trial/container/Containerfile", "-t", "sample", ".", cwd=TOP)
        cls.container = run(*cls.buildah, "from", "sample").strip()
        cls.config = json.loads(run(*cls.buildah, "inspect", "sample"))["OCIv1"]["config"]
        print("\n", run(*cls.buildah, "images", "sample"))
        Network(cls)

    def start(self, *options):
        """Run the image's entry point until the chain is up. Returns the process, and {name: address} as printed."""
        log, began = packages.DIR / "container.log", time.monotonic()
        with log.open("wb") as output:
            started = subprocess.Popen(
                [*self.buildah, "run", "--isolation", "chroot", "--volume", f"{self.volume}:/var/lib/tributary",
                 self.container, *self.config["Entrypoint"], *options],
                stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        self.addCleanup(self.stop, started)
        wait_until(lambda: started.poll() is not None or "inbox: " in log.read_text(), 1800, "the chain is up", 1)
        self.assertIsNone(started.poll(), log.read_text())
        print(f"\n  up after {time.monotonic() - began:.0f} s")
        return started, dict(re.findall(r"^(.+): (http://\S+)", log.read_text(), re.M))

    def stop(self, started):
        """Send SIGTERM to the entry point, as `docker stop` does. Returns its exit status."""
        pid = started.pid
        while started.poll() is None:
            if pathlib.Path(f"/proc/{pid}/comm").read_text() == "start\n":
                os.kill(pid, signal.SIGTERM)
                break
            pid = int(run("pgrep", "-P", pid).split()[0])
        return started.wait(120)

    def fetch(self, url):
        """A page, by the way that a published port takes: from outside, to the container's own address."""
        request = urllib.request.Request(url.replace("127.0.0.1", GATEWAY),
                                         headers={"Host": urllib.parse.urlsplit(url).netloc})
        with urllib.request.urlopen(request, timeout=60) as response:
            return response.read().decode()

    def test_the_sample_answers_at_published_ports_and_continues_after_a_stop(self):
        first, last = map(int, re.search(r"127.0.0.1:(\d+)-(\d+):\1-\2",
                                         pathlib.Path(TOP, "compose.yaml").read_text()).groups())

        started, urls = self.start(*SMALL)

        self.assertLessEqual({"console", "counter", "member's page", "inbox"}, set(urls))
        for url in urls.values():
            self.assertIn(urllib.parse.urlsplit(url).port, range(first, last + 1))
            self.assertNotEqual(self.fetch(url), "")
        self.assertIn("vendor/vue-", self.fetch(urls["console"]))
        self.assertEqual(self.stop(started), 0)
        self.assertEqual(self.start()[1], urls)
        self.assertIn("vendor/vue-", self.fetch(urls["console"]))
