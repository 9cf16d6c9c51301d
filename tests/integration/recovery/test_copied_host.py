"""Two hosts have the same keys and the same journal. The one that was there first goes on selling."""

import pytest

from clones_case import ClonesCase
from harness import wait_until
from incarnations_case import REASON


@pytest.mark.slow
class Copied(ClonesCase):

    def test_the_copy_appends_nothing_and_an_exception_names_both(self):
        card = self.card(self.host, 1000)
        copy = self.clone(self.live_image())
        before = self.chain.health(copy)["seq"]
        name = self.wait_stopped(copy)
        self.sell(self.other, card, 300)  # the true store answers this recall
        self.sell(self.host, card, 200)
        self.sell(copy, card, 100, "journal_rolled_back")
        self.top_up(copy, card, 100, "journal_rolled_back")
        self.chain.cut(copy, "reset")
        self.chain.kill(copy)
        self.chain.start(copy)  # it remembers without its line
        self.call(copy, "cards", "journal_rolled_back", card_no="1")
        self.assertEqual(self.chain.health(copy)["seq"]["stored"], before["stored"])
        wait_until(lambda: "other_host" in self.evidence())
        named = self.evidence()
        self.assertEqual(named["stopped_host"], name)
        self.assertNotIn(named["other_host"], (name, ""))
        self.prove("journal_copied")
        self.assertEqual(self.of_card(card), 500)

    def test_a_copy_at_which_nobody_sells_leaves_the_store_as_it_was(self):
        card = self.card(self.host, 1000)
        copy = self.clone(self.live_image())
        self.wait_stopped(copy)
        self.chain.kill(copy)
        self.chain.kill(self.host)
        self.chain.start(self.host)
        self.sell(self.host, card, 400)
        self.wait_incarnations(("active", 600))
        self.prove("journal_copied")

    def test_a_host_that_restarts_while_it_is_offline_is_no_copy(self):
        card = self.card(self.host, 1000)
        self.cut(self.host)
        for _ in range(3):
            self.chain.kill(self.host)
            self.chain.start(self.host)
            self.sell(self.host, card, 100)
        self.chain.heal(self.host)
        self.wait_incarnations(("active", 700))
        self.prove()

    def test_relay_and_hq_restart_and_still_know_the_newest_run(self):
        first = self.wait_known()
        image = self.image()
        self.chain.start(self.host)
        self.wait_known(first)
        self.cut(self.host)
        for node in (self.chain.hq(), self.chain.relay(1)):
            self.chain.kill(node)
            self.chain.start(node)
        self.wait_stopped(self.clone(image), "journal_rolled_back")
        self.evidence()
        self.chain.heal(self.host)
        self.card(self.host, 100)
        self.wait_incarnations(("active", 100))
        self.prove("journal_copied")

    def test_a_copy_that_links_while_the_store_is_offline_counts_until_a_user_decides(self):
        card = self.card(self.host, 1000)
        self.cut(self.host)
        self.top_up(self.host, card, 40)  # both have this one, and it is booked once
        image = self.image()
        self.chain.start(self.host)
        copy = self.clone(image)
        self.sell(copy, card, 100)
        self.wait_for(copy)
        self.sell(self.host, card, 300)
        self.top_up(self.host, card, 500)
        self.chain.heal(self.host)
        name = self.wait_stopped(self.host)
        self.sell(copy, card, 10)
        status, said = self.chain.tribctl_status("store", "accept", self.code, "nobody", *REASON)
        self.assertEqual((status, "No host of that name" in said), (1, True), said)

        self.accept(name)
        self.wait_incarnation(self.host, 3)
        self.sell(copy, card, 10, "store_fenced")
        self.wait_incarnations(("ended", 0), ("ended", 0), ("active", 0))
        self.assertEqual(self.of_card(card), 1130)  # nothing was released before the sale of 300 came
        self.sell(self.host, card, 1130)
        status, said = self.chain.tribctl_status("store", "accept", self.code, name, *REASON)
        self.assertEqual((status, "No host of that name" in said), (1, True), said)
        self.prove("journal_copied")


@pytest.mark.slow
class Quiet(ClonesCase):
    """HQ waits for only a second of silence."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.chain.restart_with(cls.chain.hq(), "clone_quiet_s = 1")

    def test_a_store_whose_copy_came_and_went_sends_its_entries_as_they_are(self):
        card = self.card(self.host, 1000)
        first = self.wait_known()
        image = self.live_image()
        self.cut(self.host)
        sale = self.sell(self.host, card, 300)
        copy = self.clone(image)
        self.wait_known(first)
        self.chain.kill(copy)
        self.chain.heal(self.host)
        self.wait_incarnation(self.host, 2)
        self.wait_incarnations(("ending", 700), ("active", 0))
        self.refund(self.host, sale)
        wait_until(lambda: self.of_card(card) == 1000)
        self.prove("journal_copied")
