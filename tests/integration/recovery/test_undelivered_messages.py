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
        self.kept = self.booked_card(self.c, 1000)
        self.lost = [self.card(self.c, 100) for _ in range(N_BLOCKS)]
        dump = self.night()
        self.spend(self.a, self.kept, 300)
        chain.wait_at_rest()
        self.cut(self.c)
        for card in self.lost:
            self.hq("cards/block", card_no=card)
        self.spend(self.d, self.booked_card(self.a, 100), 100)  # its grant follows the blocks to relay 2
        chain.kill(chain.relay(2))
        chain.restore(dump)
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

    def test_a_store_moves_only_after_its_relay_has_reported(self):
        chain = self.chain
        move = ("store", "move", "0201", "--region", "1")

        self.refused("bring it online", *move)
        chain.start(chain.relay(2))
        chain.wait_books()
        chain.tribctl(*move, *REASON)

        self.assertEqual(self.count_blocks(), N_BLOCKS)
        self.prove("books_restored", "audit_log_cut")
