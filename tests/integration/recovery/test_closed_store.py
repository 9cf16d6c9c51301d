"""A store is closed: its value and its receipts go to HQ, and its cards get a new home."""

import pytest

from approvers import Approvers
from incarnations_case import REASON, IncarnationsCase

LINES = [{"sku": "tea", "qty": 3000, "amount": 900}, {"sku": "cup", "qty": 1000, "amount": 2000}]


@pytest.mark.slow
class Closed(IncarnationsCase):
    def close(self, *options):
        return self.chain.tribctl("store", "close", self.code, "--yes", *options, *REASON)

    @pytest.mark.quick
    def test_its_cards_and_receipts_work_on_in_other_stores(self):
        card = self.card(self.host, 10000)
        sale = self.order(self.host, "sales", order_no="bought", card_no=card, lines=LINES)
        self.refund(self.host, sale, lines=[{"line": 1, "qty": 2000}])
        self.assertEqual(self.close()["home_store"], "0101")
        self.wait_incarnations(("ended", 0))
        self.sell(self.host, card, 100, "store_fenced")
        self.assertEqual(self.of_card(card, "home_store"), 101)
        of = {"store": self.code, "order_no": "bought"}
        self.order(self.other, "refunds", "refund_exceeds_sale", of=of, lines=[{"line": 1, "qty": 2000}])
        self.assertEqual(self.order(self.other, "refunds", of=of)["restored"]["principal"], 2300)
        self.order(self.other, "refunds", "unknown_order", of={**of, "order_no": "never"})
        self.sell(self.other, card, 10000)
        self.prove()

    def test_a_card_that_it_opened_while_it_was_offline_gets_the_new_home_too(self):
        self.cut(self.host)
        card = self.card(self.host, 3000)
        successor_store = self.chain.add_store("8001", 1)
        self.close("--home", "8001")
        self.chain.tribctl("store", "close", successor_store["store"], "--yes", "--home", "0201", *REASON)
        self.chain.heal(self.host)
        self.wait_incarnations(("ended", 0))
        self.assertEqual(self.of_card(card, "home_store"), 201)
        self.sell(self.other, card, 3000)
        self.prove()

    def test_two_users_refund_its_top_up_once(self):
        def refund():
            return approvers.decide(self.chain.tribctl(*claim)["exception"], "refund")

        approvers, card = Approvers(self.chain), self.card(self.host, 100)
        claim = ("store", "refund", self.top_up(self.host, card, 5000)["txn"], *REASON)
        sale = self.sell(self.host, card, 1100)
        self.cut(self.host)
        self.assertIn("closed store", self.chain.tribctl_status(*claim)[1])
        self.close()
        self.assertIn("stranded", refund()["why"])
        self.chain.heal(self.host)
        self.wait_incarnations(("ended", 0))
        self.assertEqual((refund(), self.of_card(card)), ({"closed": 1, "amount": 4000}, 0))
        self.assertIn("nothing", refund()["why"])
        self.refund(self.other, sale)
        self.prove("refund_claimed", "refund_claimed")
        self.assertEqual(self.of_card(card), 1100)

    def test_mistakes_are_explained(self):
        def refused(said, verb, *options):
            status, output = self.chain.tribctl_status("store", verb, self.code, *options, *REASON)
            self.assertEqual(status, 1)
            self.assertIn(said, output)

        self.card(self.host, 100)
        self.wait_for(self.host)
        refused("--yes", "close")
        refused("another store", "close", "--yes", "--home", self.code)
        refused("another store", "close", "--yes", "--home", "nil")
        self.close()
        refused("is closed", "close")
        refused("is closed", "replace")
        self.prove()
