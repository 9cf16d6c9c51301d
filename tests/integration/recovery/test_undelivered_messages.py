"""Shows what becomes of lost down messages that only an offline relay has, after an operator has run `books resume`."""

import pytest

from cards_case import Cards
from harness import wait_until
from incarnations_case import REASON
from restore_case import RestoreCase

N_BLOCKS = 12  # more messages than HQ sends to the store after the restore


@pytest.mark.extended
class Undelivered(Cards, RestoreCase):
    """Relay 2 is switched off. It has blocks of cards that store 0201 has not received."""

    def setUp(self):
        super().setUp()
        chain = self.chain
        self.kept = self.booked_card(self.c, 700)
        self.lost = [self.card(host, 100) for host in [self.c] * (N_BLOCKS - 1) + [self.d]]
        chain.wait_at_rest()
        self.dump = self.night()
        self.booked_card(self.a, 100)  # by its ack, region 1 shows HQ that it was restored
        self.cut(self.c)
        for card in self.lost:
            self.hq("cards/block", card_no=card)
        chain.wait_at_rest(self.a, self.b, self.d)  # the last block has followed the others to relay 2
        chain.kill(chain.relay(2))
        chain.restore(self.dump)
        chain.wait_books("recovering")
        chain.tribctl("books", "resume", *REASON)
        chain.wait_books("going_on")
        chain.heal(self.c)

    def count_blocks(self):
        return int(self.chain.sql("SELECT count(*) FROM trib.card_decision WHERE action = 'block'")[0][0])

    def test_no_block_is_lost_with_the_relay(self):
        self.chain.replace_relay(2)
        self.chain.wait_books()
        self.chain.wait_at_rest()

        self.assertEqual([self.seen(self.c, card)["status"] for card in self.lost], ["blocked"] * N_BLOCKS)
        self.prove("books_restored", "audit_log_cut")

    def test_the_recovery_ends_though_a_replaced_relay_has_another_branch(self):
        chain = self.chain
        chain.kill(self.d)  # so the recovery cannot end before the old relay is back
        old = chain.replace_relay(2)
        self.spend(self.c, self.booked_card(self.a, 100), 100)  # HQ signs a seq again

        chain.start(old)
        wait_until(lambda: chain.sql("SELECT 1 FROM book.exception WHERE kind = 'entries_lost' AND store = '0201'"))
        chain.start(self.d)
        chain.wait_books()

        self.spend(self.c, self.kept, 700)
        self.prove("books_restored", "audit_log_cut", "entries_lost")

    def restore_again_with_only_the_old_relay(self):
        """Returns a card of 500. Store 0201 has spent 200 of it on the new branch, and is off like its new relay."""
        chain = self.chain
        card = self.booked_card(self.a, 500)
        chain.tribctl("books", "resume", "--give-up", *REASON)
        chain.wait_books()
        chain.tribctl("store", "move", "0201", "--region", "1", *REASON)
        self.spend(self.c, card, 200)
        for node in (self.c, chain.relay(1)):
            chain.kill(node)
        chain.restore(self.dump)
        chain.start(chain.relay(2))
        wait_until(lambda: self.finds("store_restored")["store_restored"]["names"] == "0201")
        return card

    def check_new_branch(self, card):
        self.chain.wait_books(epoch=3)
        self.spend(self.c, card, 300)
        wait_until(lambda: self.chain.sql("SELECT 1 FROM book.exception WHERE kind = 'entries_lost'"))
        self.prove("books_restored", "audit_log_cut", "entries_lost")
        self.assertEqual((self.of_card(card), self.count_blocks()), (0, N_BLOCKS))

    def test_a_second_restore_takes_the_later_branch_while_the_host_is_off(self):
        card = self.restore_again_with_only_the_old_relay()

        self.chain.start(self.chain.relay(1))
        wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.store WHERE code = '0201' AND region = 1"))
        self.chain.start(self.c)

        self.check_new_branch(card)

    def test_a_second_restore_takes_the_hosts_branch_even_through_the_old_relay(self):
        card = self.restore_again_with_only_the_old_relay()

        self.chain.start(self.c)
        wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.store WHERE code = '0201' AND region = 1"))
        self.chain.start(self.chain.relay(1))

        self.check_new_branch(card)

    def test_a_store_moves_only_after_its_relay_has_reported(self):
        chain = self.chain
        move = ("store", "move", "0201", "--region", "1")

        self.refused("bring it online", *move)
        chain.start(chain.relay(2))
        chain.wait_books()
        chain.tribctl(*move, *REASON)

        self.assertEqual(self.count_blocks(), N_BLOCKS)
        self.prove("books_restored", "audit_log_cut")

    def test_only_a_store_whose_log_has_not_forked_returns_to_the_relay(self):
        chain = self.chain
        chain.tribctl("books", "resume", "--give-up", *REASON)
        chain.wait_books()
        for code in ("0201", "0202"):
            chain.tribctl("store", "move", code, "--region", "1", *REASON)
        chain.wait_books("recovering", 3)  # 0202 hands its block back
        chain.tribctl("books", "resume", "--give-up", *REASON)
        for _ in range(4 * N_BLOCKS):  # HQ's branch becomes the longer one
            self.spend(self.c, self.booked_card(self.a, 100), 100)
        self.refused("outdated messages", "store", "move", "0202", "--region", "2")

        chain.start(chain.relay(2))
        wait_until(lambda: chain.sql("SELECT 1 FROM book.exception WHERE kind = 'entries_lost' AND store = '0201'"))

        self.refused("outdated messages", "store", "move", "0201", "--region", "2")
        wait_until(lambda: chain.tribctl_status("store", "move", "0202", "--region", "2", *REASON)[0] == 0)
        self.spend(self.d, self.kept, 300)
        chain.replace_relay(2)
        chain.tribctl("store", "move", "0201", "--region", "2", *REASON)
        self.spend(self.c, self.kept, 400)
        self.prove("books_restored", "audit_log_cut", "entries_lost")
