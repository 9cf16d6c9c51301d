"""A chain on whose machines a test moves the clocks: PostgreSQL's, HQ's,
each relay's and each store's. tests/clocks plays tables with it."""

import itertools
import json
import os
import subprocess

from harness import Chain  # this puts deploy/trial on the path

from fake_time import FakeTimeChain

OWN = ("clock_set", "clock_unset", "clock_alone", "clock_ok")  # these name no wrong clock


class ClockChain(FakeTimeChain, Chain):
    """A test chain with such clocks, and what users see of them."""

    def __init__(self, **shape):
        super().__init__(**shape)
        self.orders = itertools.count(1)

    def add_store(self, code, region):
        """Enrol one more store, start it, and pair its till."""
        self.state["stores"].append(self._create_store(code, region))

    def abandon(self):
        super().abandon()
        self.remove_shared_memory()

    def __exit__(self, kind, value, trace):
        try:
            super().__exit__(kind, value, trace)
        finally:
            self.remove_shared_memory()

    # What users see

    def open_cards(self):
        """Each store sells a card with money: card 6000 and the store's code."""
        for store in self.stores():
            code = store["store"]
            for path, body in (("/v1/cards", {"card_no": f"6000{code}"}),
                               ("/v1/top-ups", {"order_no": "T1", "card_no": f"6000{code}",
                                                "paid": 50000, "tender": "cash"})):
                status, _, answer = self.till(code, "POST", path, body)
                if status != 201:
                    raise AssertionError(f"{code}: {path}: {status} {answer}")

    def sell(self, code, home):
        """Sell something in a store to a customer with a card of the store `home`; returns "sold", or
        the code of the refusal."""
        status, _, answer = self.till(code, "POST", "/v1/sales", {
            "order_no": f"S{next(self.orders)}", "card_no": f"6000{home}", "amount": 10})
        return "sold" if status == 201 else answer["error"]["code"]

    def wrong_clocks(self, node):
        """What tribctl doctor says of clocks on a daemon's machine, beside that its own is right:
        {code: finding}."""
        done = subprocess.run([self.program("tribctl"), "doctor", "--config", node["config"],
                               "--lang", "en", "-o", "json"], stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, text=True, timeout=60, check=False,
                              env={"PATH": os.environ["PATH"]})
        return {f["code"]: f for f in json.loads(done.stdout)
                if f["check"] == "clock" and f["code"] not in OWN}
