"""What the tests of copied hosts and restored disks share."""

import json
import os
import shutil

from harness import http, wait_until
from incarnations_case import REASON, IncarnationsCase


class ClonesCase(IncarnationsCase):
    """All hosts run on this machine, so they have the same machine id, as clones do."""

    def image(self):
        """A copy of the host's data as it is now. The host is left switched off."""
        image = os.path.join(self.chain.dir, f"image-{next(self.numbers)}")
        self.chain.kill(self.host)
        shutil.copytree(self.host["data"], image)
        return image

    def live_image(self):
        """The same of a host that goes on running."""
        self.wait_for(self.host)
        image = os.path.join(self.chain.dir, f"image-{next(self.numbers)}")
        with self.chain.frozen(self.host):
            shutil.copytree(self.host["data"], image)
        return image

    def restore(self, image):
        self.chain.kill(self.host)
        shutil.rmtree(self.host["data"])
        shutil.copytree(image, self.host["data"])
        self.chain.start(self.host)

    def clone(self, image):
        host = self.chain.clone(self.host, image)
        self.addCleanup(lambda: self.chain.process(host["name"]).pid and self.chain.kill(host))
        return host

    def wait_known(self, other_than=()):
        """Wait until HQ has a run of the host in its database; returns that."""
        def claim():
            rows = self.chain.sql("SELECT health FROM trib.claim JOIN trib.store USING (store)"
                                  f" WHERE code = '{self.code}'")
            return rows if rows != other_than else None
        return wait_until(claim)

    def wait_stopped(self, host, code="journal_needs_operator"):
        """Wait until the host's doctor says that; returns the host's name."""
        def name():
            findings = http(f"{host['url']}/v1/doctor", token=host["admin_token"])[2]["findings"]
            return next((f["host"] for f in findings if f["code"] == code), None)
        return wait_until(name, what=f"{host['name']} says {code}, which")

    def wait_incarnation(self, host, incarnation, keeps_lanes=False):
        """Wait until the host sells as that incarnation. Unless it keeps its lanes, pair the till again."""
        def sells():
            health = self.chain.health(host)
            return health and health["incarnation"] == incarnation and health.get("history") == "complete"
        try:
            wait_until(sells, what=f"{host['name']} sells as incarnation {incarnation}, which")
        except AssertionError:
            self.chain.show_logs()
            raise
        self.assertEqual(self.ask(host, "GET", "health")[0], 200 if keeps_lanes else 401)
        if not keeps_lanes:
            self.chain.pair_again(host)

    def accept(self, name):
        return self.chain.tribctl("store", "accept", self.code, name, *REASON)

    def evidence(self):
        return json.loads(wait_until(self.exceptions)[0][1])
