"""What the relays of a running chain know of their regions, for the demo's screen and story."""

import socket
import threading
import urllib.parse

from web import call

EVERY_SECONDS = 0.25
SUMS = ("unsent", "top_ups", "sales", "refunds", "sale_count")


class Region:
    """One region at one moment: {"store", "state", "last_seen", "unsent", "sales", ...} of each
    of its stores, and the sums."""

    def __init__(self, relay):
        status, _, answer = call(relay["url"] + "/v1/region", token=relay["token"])
        if status != 200:
            raise ConnectionError(f"{relay['name']}: {status}")
        self.number = relay["region"]
        self.as_of = answer["as_of"]
        self.is_hq_reached = answer["is_hq_reached"]
        self.stores = answer["items"]
        self.sums = sum_up(self.stores)


def sum_up(rows):
    """The rows' sums by name."""
    return {name: sum(row[name] for row in rows) for name in SUMS}


def is_up(url):
    """Whether a process listens there."""
    parts = urllib.parse.urlsplit(url)
    try:
        with socket.create_connection((parts.hostname, parts.port), timeout=1):
            return True
    except OSError:
        return False


class Watch:
    """Looks at a chain's regions again and again, in a thread of its own.

    `regions` is the latest list; for a relay that does not answer it has the last answer. We add
    "is_up" to each store, since a relay notices only after a while that a store's agent is gone."""

    def __init__(self, chain):
        self._relays = chain.state["relays"]
        self._urls = {store["store"]: store["url"] for store in chain.stores()}
        self._over = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self.regions = [None] * len(self._relays)
        self.look()

    def __enter__(self):
        self._thread.start()
        return self

    def __exit__(self, *_):
        self._over.set()
        self._thread.join()

    def _run(self):
        while not self._over.wait(EVERY_SECONDS):
            self.look()

    def look(self):
        """Look at once."""
        self.regions = [self._look_at(i) for i in range(len(self._relays))]

    def _look_at(self, i):
        try:
            region = Region(self._relays[i])
        except OSError:
            if self.regions[i] is None:
                raise
            return self.regions[i]
        for store in region.stores:
            store["is_up"] = is_up(self._urls[store["store"]])
        return region
