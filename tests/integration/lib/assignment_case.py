"""What the tests of moved stores and lost relays share."""

import unittest

from harness import Chain, Numbered, http, wait_until

WHY = ("--reason", "test")


class RelayChain(Chain):
    """A chain whose relays can be replaced."""

    def replace_relay(self, region, keeps_address=False, options=()):
        """Replace the region's relay by a new machine; returns the old one."""
        old = self.relay(region)
        new = self._new_node(old["name"] + "b", "trib-relay", "relay")
        new["region"] = region
        new["settings"] = {key: old["settings"][key] if keeps_address else f"tcp://{self._listen()}"
                           for key in ("listen", "enroll_listen")}
        new["settings"]["http_listen"] = self._listen()
        self._start_link(new, self.hq())
        self._enroll(new, self.tribctl("region", "replace", str(region), *options, *WHY)["code"], "hq",
                     self.hq())
        self._start_node(new)
        self.state["relays"] = [new if r is old else r for r in self.state["relays"]]
        self._save()
        wait_until(lambda: self.tribctl("region", "show", str(region))["state"] == "online",
                   what="HQ is connected to the new relay, which")
        return old

    def restart(self, node):
        """Kill a daemon, and start it again."""
        self.kill(node)
        self.start(node)


class AssignmentCase(Numbered, unittest.TestCase):
    """Each test starts a chain of its own."""

    def begin(self, **shape):
        """Start the chain, and wait until HQ knows that each store has its settings."""
        self.chain = self.enterContext(RelayChain(**shape))
        self.chain.wait_at_rest()
        return self.chain

    def order(self, code, path, **body):
        """An order for card 1. It is repeated while other stores' money is out of reach."""
        body = {"order_no": f"n{next(self.numbers)}", "card_no": "1", **body}

        def attempt():
            status, _, answer = self.chain.till(code, "POST", f"/v1/{path}", body,
                                                key=f"key-{next(self.numbers)}")
            self.assertIn(status, (201, 422), answer)
            return answer if status == 201 else None
        return wait_until(attempt, what=f"{path} at {code} succeeds, which")

    def open_card(self, code, paid):
        """Card 1, with so much money; booked."""
        self.assertEqual(self.chain.till(code, "POST", "/v1/cards", {"card_no": "1"})[0], 201)
        self.order(code, "top-ups", paid=paid, tender="cash")
        self.chain.wait_booked()

    def fill_spool(self, code, n):
        """Disconnect the store's relay, and leave n top-ups of 100 in its spool."""
        store = self.chain.store(code)
        self.chain.cut(self.chain.relay(store["region"]), "reset")
        for _ in range(n):
            self.order(code, "top-ups", paid=100, tender="cash")
        stored = self.chain.health(store)["seq"]["stored"]
        wait_until(lambda: self.chain.health(store)["seq"]["relayed"] == stored)

    @staticmethod
    def seen_by(relay):
        """{code: what the relay says of that store's newest incarnation}"""
        return {s["store"]: s
                for s in http(f"{relay['url']}/v1/health", token=relay["token"])[2]["stores"]}

    def wait_at(self, code, region):
        """Wait until the store is linked with the region's relay."""
        wait_until(lambda: self.seen_by(self.chain.relay(region)).get(code, {}).get("online") and
                   self.chain.is_online(self.chain.store(code)), 120,
                   f"{code} is at relay {region}, which")

    def wait_delivered(self, relay):
        """Wait until the relay has heard that all of its spool is booked."""
        wait_until(lambda: "spool_empty" in str(http(f"{relay['url']}/v1/doctor",
                                                     token=relay["token"])[2]))

    def refused(self, said, *args):
        """tribctl fails with these words."""
        status, text = self.chain.tribctl_status(*args, *WHY)
        self.assertNotEqual(status, 0, text)
        self.assertIn(said, text)

    def prove(self, balance):
        """Card 1 has so much, the books are right, and there is no exception."""
        self.assertEqual(self.chain.sql(
            "SELECT sum(principal) + (SELECT coalesce(sum(principal), 0) FROM trib.transit WHERE unit = 1)"
            " FROM trib.holding WHERE unit = 1"), [[str(balance)]])
        status, text = self.chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, text)
        self.assertEqual(self.chain.sql("SELECT kind, evidence FROM trib.exception"), [])
