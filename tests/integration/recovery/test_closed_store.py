"""A shop is closed: its value and its receipts go to headquarters, and its cards get a new home."""

from approvers import People
from incarnations_case import REASON, LivesCase

LINES = [{"sku": "tea", "qty": 3000, "amount": 900}, {"sku": "cup", "qty": 1000, "amount": 2000}]


class Closed(LivesCase):
    def close(self, *options):
        return self.chain.tribctl("store", "close", self.code, "--yes", *options, *REASON)

    def test_its_cards_and_receipts_work_on_in_other_shops(self):
        card = self.card(self.box, 10000)
        sale = self.order(self.box, "sales", order_no="bought", card_no=card, lines=LINES)
        self.refund(self.box, sale, lines=[{"line": 1, "qty": 2000}])
        self.assertEqual(self.close()["home_store"], "0101")
        self.wait_lives(("ended", 0))
        self.sell(self.box, card, 100, "store_fenced")
        self.assertEqual(self.of_card(card, "home_store"), 101)
        of = {"store": self.code, "order_no": "bought"}
        self.order(self.other, "refunds", "refund_exceeds_sale", of=of, lines=[{"line": 1, "qty": 2000}])
        self.assertEqual(self.order(self.other, "refunds", of=of)["restored"]["principal"], 2300)
        self.order(self.other, "refunds", "unknown_order", of={**of, "order_no": "never"})
        self.sell(self.other, card, 10000)
        self.prove()

    def test_a_card_that_it_opened_while_it_was_cut_off_gets_the_new_home_too(self):
        self.cut(self.box)
        card = self.card(self.box, 3000)
        heir = self.chain.add_store("8001", 1)
        self.close("--home", "8001")
        self.chain.tribctl("store", "close", heir["store"], "--yes", "--home", "0201", *REASON)
        self.chain.heal(self.box)
        self.wait_lives(("ended", 0))
        self.assertEqual(self.of_card(card, "home_store"), 201)
        self.sell(self.other, card, 3000)
        self.prove()

    def test_two_people_refund_its_top_up_once(self):
        def refund():
            return people.decide(self.chain.tribctl(*claim)["exception"], "refund")

        people, card = People(self.chain), self.card(self.box, 100)
        claim = ("store", "refund", self.top_up(self.box, card, 5000)["txn"], *REASON)
        sale = self.sell(self.box, card, 1100)
        self.cut(self.box)
        self.assertIn("closed store", self.chain.tribctl_status(*claim)[1])
        self.close()
        self.assertIn("stranded", refund()["why"])
        self.chain.heal(self.box)
        self.wait_lives(("ended", 0))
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

        self.card(self.box, 100)
        self.wait_for(self.box)
        refused("--yes", "close")
        refused("another store", "close", "--yes", "--home", self.code)
        refused("another store", "close", "--yes", "--home", "nil")
        self.close()
        refused("is closed", "close")
        refused("is closed", "replace")
        self.prove()
