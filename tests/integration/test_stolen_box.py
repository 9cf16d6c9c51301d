"""A box with valid keys is in the wrong hands: what it can do, and how it is shut out."""

from harness import wait_until
from lives_case import REASON, LivesCase, findings
from people import People


class ShutOut(LivesCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.people = People(cls.chain)

    def wait_refused(self, box):
        wait_until(lambda: {("link_refused", None), ("link_revoked", None)} & set(findings(box)))

    def test_what_a_relay_brings_afterwards_waits_for_two_people(self):
        card, relay = self.card(self.box, 5000), self.chain.relay(1)
        self.wait_for(self.box)
        self.chain.cut(relay, "reset")
        self.addCleanup(self.chain.heal, relay)
        self.sell(self.box, card, 1000)  # before the theft
        self.top_up(self.box, card, 90000, order_no="next")
        self.card(self.box, 90000)
        self.wait_for(self.box, "relayed")
        self.chain.tribctl("store", "revoke", self.code, "--yes", *REASON)
        self.chain.heal(relay)
        self.wait_refused(self.box)
        wait_until(lambda: len(self.people.open()) == 4)
        honest, first, _, last = self.people.open()
        self.assertEqual(self.of_card(card), 5000)
        new = self.replace()
        self.top_up(new, card, 100, order_no="next")

        self.assertEqual(self.people.decide(honest, "judge_anew")["closed"], 1)
        self.assertEqual(self.people.decide(first, "discard", "--through", last)["closed"], 3)
        self.wait_lives(("revoked", 4000), ("active", 100))
        self.release()
        self.sell(self.other, card, 4100)
        self.prove(*["quarantined"] * 4)
        self.assertEqual((self.people.open(), self.of_card(card)), ([], 0))

    def test_it_stays_out_when_all_restart(self):
        card = self.card(self.box, 5000)
        self.wait_for(self.box)
        new = self.replace("--stolen", "--release")
        self.wait_refused(self.box)
        self.top_up(self.box, card, 90000)
        for node in (self.chain.hq(), self.chain.relay(1), self.box):
            self.chain.kill(node)
            self.chain.start(node)
        self.wait_refused(self.box)
        self.card(new, 1)
        self.wait_for(new)
        self.sell(new, card, 5000)
        self.prove()
        self.assertEqual(self.of_card(card), 0)

    def test_a_box_that_was_only_replaced_can_be_revoked_later(self):
        self.cut(self.box)
        self.replace()
        self.assertEqual(self.chain.tribctl_status("store", "revoke", self.code, "--life", "3", *REASON)[0], 1)
        for _ in range(2):
            self.chain.tribctl("store", "revoke", self.code, "--life", "1", *REASON)
        self.wait_lives(("revoked", 0), ("active", 0))
        self.prove()
