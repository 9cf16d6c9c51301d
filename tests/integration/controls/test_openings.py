"""Nobody gets an account by opening its card again, or a buyer's money by linking an unsold card (IC10, IC11).

The tests act as a dishonest store manager would, through the tills' API of real stores."""

import concurrent.futures
import json

from cards_case import CardsCase

OWNER = {"name": "王小明", "phone": "13800130001"}
THIEF = {"name": "李某", "phone": "13900139999", "birthday": "1980-01-01"}


class Openings(CardsCase):
    """All tests share two stores of different regions, and each has its own cards."""

    def setUp(self):
        self.host, self.other = self.chain.store("0101"), self.chain.store("0201")

    def exceptions_of(self, card):
        """[(kind, store, evidence)] of the card's account."""
        rows = self.chain.sql("SELECT kind, store, evidence FROM book.exception WHERE account ="
                              f" (SELECT account FROM book.card WHERE card_no = '{card}') ORDER BY id")
        return [(kind, store, json.loads(evidence)) for kind, store, evidence in rows]

    def test_IC10_a_connected_store_refuses_a_number_of_another_region(self):
        card = self.booked_card(self.other, 300000, member=OWNER)
        stored = self.chain.health(self.host)["seq"]["stored"]

        self.call(self.host, "cards", "card_exists", card_no=card, member=THIEF, pin="6666")

        self.assertEqual(self.chain.health(self.host)["seq"]["stored"], stored)
        self.assertEqual(self.exceptions_of(card), [])

    def test_IC10_an_unsold_card_that_a_manager_has_linked_is_not_sold(self):
        own, unsold = self.booked_card(self.host, 1), self.number()
        self.change(self.host, "link", card_no=own, new_card_no=unsold)

        for host in (self.other, self.host):
            refused = self.call(host, "cards", "card_exists", card_no=unsold)

            self.assertIn("Do not sell", refused["error"]["message"]["en"])

    def test_IC10_each_retry_gets_the_first_answer_even_while_hq_is_silent(self):
        card, key = self.number(), {"Idempotency-Key": "one opening"}

        def open_card(_=None):
            return self.call(self.host, "cards", headers=key, card_no=card, pin="2580")["account"]

        with self.chain.frozen(self.chain.hq()), concurrent.futures.ThreadPoolExecutor(2) as pool:
            first, second = pool.map(open_card, range(2))
        self.wait_for(self.host)

        self.assertEqual((second, open_card()), (first, first))
        self.assertEqual(self.exceptions_of(card), [])
