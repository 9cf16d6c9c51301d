"""What the tests of copied boxes and restored disks share."""

import json
import os
import shutil

from harness import http, wait_until
from incarnations_case import REASON, LivesCase


class TwinsCase(LivesCase):
    """All boxes run on this machine, so they have the same machine id, as clones do."""

    def image(self):
        """A copy of the box's data as it is now. The box is left switched off."""
        image = os.path.join(self.chain.dir, f"image-{next(self.numbers)}")
        self.chain.kill(self.box)
        shutil.copytree(self.box["data"], image)
        return image

    def live_image(self):
        """The same of a box that goes on running."""
        self.wait_for(self.box)
        image = os.path.join(self.chain.dir, f"image-{next(self.numbers)}")
        with self.chain.frozen(self.box):
            shutil.copytree(self.box["data"], image)
        return image

    def restore(self, image):
        self.chain.kill(self.box)
        shutil.rmtree(self.box["data"])
        shutil.copytree(image, self.box["data"])
        self.chain.start(self.box)

    def clone(self, image):
        box = self.chain.clone(self.box, image)
        self.addCleanup(lambda: self.chain.process(box["name"]).pid and self.chain.kill(box))
        return box

    def wait_known(self, other_than=()):
        """Wait until headquarters has a run of the box in its database; returns that."""
        def claim():
            rows = self.chain.sql("SELECT health FROM trib.claim JOIN trib.store USING (store)"
                                  f" WHERE code = '{self.code}'")
            return rows if rows != other_than else None
        return wait_until(claim)

    def wait_stopped(self, box, code="journal_for_a_person"):
        """Wait until the box's doctor says that; returns the box's name."""
        def name():
            findings = http(f"{box['url']}/v1/doctor", token=box["admin_token"])[2]["findings"]
            return next((f["box"] for f in findings if f["code"] == code), None)
        return wait_until(name, what=f"{box['name']} says {code}, which")

    def wait_life(self, box, life):
        """Wait until the box sells as that life."""
        def sells():
            health = self.chain.health(box)
            return health and health["incarnation"] == life and health.get("history") == "complete"
        try:
            wait_until(sells, what=f"{box['name']} sells as life {life}, which")
        except AssertionError:
            self.chain.show_logs()
            raise

    def accept(self, name):
        return self.chain.tribctl("store", "accept", self.code, name, *REASON)

    def evidence(self):
        return json.loads(wait_until(self.exceptions)[0][1])
