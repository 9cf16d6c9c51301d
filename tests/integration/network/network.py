"""Tests with a network of their own, and chains whose links have no proxies."""

import functools
import os
import subprocess
import sys
import unittest

import process
import subreaper
from harness import Chain

HERE = os.path.dirname(os.path.abspath(__file__))
INSIDE = "TRIB_TEST_ALONE"


def alone(test):
    """Run a test in a network namespace where nothing but [::1] and 127.0.0.1 exists, and every port
    is free. It does not share its class's setup."""
    enter = ["unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"]

    @functools.wraps(test)
    def run(self):
        if os.environ.get(INSIDE):
            self.addCleanup(lambda: [subreaper.note_exit(child.args, child.poll()) for child in process.children])
            test(self)
            return
        tried = subprocess.run([*enter, "true"], capture_output=True, text=True, check=False)
        if tried.returncode != 0:
            raise unittest.SkipTest(f"no network of our own here: {tried.stderr.strip()[:100]}")
        done = subprocess.run([*enter, sys.executable, "-m", "unittest", "-v", self.id()], cwd=HERE,
                              env={**os.environ, INSIDE: "1", "PYTHONPATH": os.pathsep.join(sys.path)},
                              stdin=subprocess.DEVNULL, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        self.assertEqual(done.returncode, 0, done.stdout)
        if "skipped=1" in done.stdout:
            raise unittest.SkipTest(done.stdout.partition(" skipped ")[2].splitlines()[0].strip("'\""))

    return run


class PlainChain(Chain):
    """A chain whose links go from daemon to daemon."""

    def _start_link(self, node, above):
        node["settings"][self.link_setting(node)] = above["endpoints"]["listen"]

    @staticmethod
    def link_setting(node):
        """The setting that says where the node above is."""
        return "hq" if node["section"] == "relay" else "relay"

    def point(self, node, endpoint):
        """Restart a relay or store with its link to this endpoint."""
        self.kill(node)
        known = next(n for n in self.nodes() if n["name"] == node["name"])
        known["settings"][self.link_setting(known)] = endpoint
        self._save()
        self.start(known)
