"""While HQ continues without a region, it refunds no receipt and pays out no balance that the region may have (MD25).

Each test restores a real chain from a dump, after store c in region 2 has refunded a sale of store a.
"""

import pytest

from cards_case import Cards
from harness import wait_until
from incarnations_case import REASON
from restore_case import RestoreCase
from tier_rules import publish


class AfterBooksResume(Cards, RestoreCase):
    def refund_anywhere(self, host, sale):
        return self.insist(host, "refunds", of={"txn": sale["txn"]})

    @pytest.mark.slow
    def test_a_receipt_that_was_handed_over_is_not_granted_again(self):
        card = self.card(self.a, 1000)
        refunded, other = self.sell(self.a, card, 300), self.sell(self.a, card, 200)
        dump = self.night()
        self.refund_anywhere(self.c, refunded)
        self.resume_without_region_2(dump)

        self.refund_anywhere(self.b, other)
        for host in (self.a, self.b):
            self.refund(host, refunded, "insufficient_here")

        self.heal_region_2()
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.recoupment"))  # both refunds have fetched points
        self.prove("books_restored")
        self.refund(self.b, refunded, "refund_exceeds_sale")
        self.assertEqual(self.of_card(card), 1000)

    @pytest.mark.extended
    @pytest.mark.without_refills("it arranges what the pool has when the backup is made")
    def test_a_top_up_is_refunded_from_the_pool_only_if_it_is_newer_than_the_restore(self):
        def pooled():
            card = self.card(self.a, 10000)
            top_up = self.top_up(self.a, card, 1000)
            wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.holding JOIN book.card USING (account)"
                                              f" WHERE node = 0 AND principal > 0 AND {self.chain.is_card(card)}"))
            return card, top_up
        publish(self.chain, {"name": "pool", "account_types": [{"name": "default", "offline_keep": 10000}]})
        card, old = pooled()
        dump = self.night()
        self.spend(self.c, card, 600)
        self.resume_without_region_2(dump)
        new_card, new = pooled()

        self.insist(self.a, "refunds", of={"txn": new["txn"]}, card_no=new_card)
        self.refund(self.a, old, "insufficient_here", card_no=card)

        self.heal_region_2()
        self.insist(self.a, "refunds", of={"txn": old["txn"]}, card_no=card)
        self.prove("books_restored")
        self.assertEqual([self.of_card(card), self.of_card(new_card)], [10000, 10000])

    def lose_refund_without_a_trace(self):
        """HQ has a's receipt, because a is closed. So region 1 knows nothing of the lost time."""
        card = self.card(self.a, 1000)
        sale = self.sell(self.a, card, 300)
        self.chain.tribctl("store", "close", "0101", "--yes", "--release", "--home", "0102", *REASON)
        wait_until(lambda: self.chain.tribctl("store", "incarnations", "0101")[0]["state"] == "ended", 120)
        self.chain.forget(self.a)
        self.chain.wait_at_rest()
        dump = self.night()
        self.refund_anywhere(self.c, sale)
        self.resume_without_region_2(dump)
        self.assertEqual(self.chain.state_of_books(), ("verified", 1))
        return card, sale

    @pytest.mark.extended
    def test_nor_is_a_former_hosts_receipt_and_hq_pays_nothing_out_also_after_a_reboot(self):
        card, sale = self.lose_refund_without_a_trace()
        self.hq("cards/block", card_no=self.booked_card(self.b, 100))  # HQ's last message is no longer a lost one
        self.chain.renew_watermarks(self.b)
        self.chain.reboot_hq()
        self.chain.wait_books(epoch=1)
        self.spend(self.b, self.card(self.b, 100), 100)

        self.refund(self.b, sale, "insufficient_here")
        self.at_hq("GET", f"transactions/{sale['txn']}/refund", expect="books_unverified")
        self.hq(f"accounts/{self.account(card)}/close", "books_unverified", cause="customer", expected_amount=700,
                to="cash")
        self.hq("imports/0102/back", "books_unverified")

        self.heal_region_2()
        self.prove("books_restored")
        self.assertEqual(self.of_card(card), 1000)

    @pytest.mark.extended
    def test_an_operator_can_give_the_region_up_and_packages_wait_until_then(self):
        publish(self.chain, {"name": "packages", "account_types": [{"name": "default"}],
                             "packages": [{"id": "wash", "uses": 10, "list": 3000, "price": 25000}]})
        giver, receiver = (self.booked_card(self.b, 1) for _ in range(2))
        bought = self.top_up(self.b, giver, 25000, package="wash")
        _, sale = self.lose_refund_without_a_trace()

        def transfer(expect):
            return self.hq(f"accounts/{self.account(giver)}/transfer", expect, into=self.account(receiver),
                           of_txn=bought["txn"])

        def cancel(card, expect):
            self.hq(f"accounts/{self.account(card)}/packages/{bought['lot']}/cancel", expect, cause="customer",
                    expected_amount=25000)

        self.assertIn("HQ is recovering", transfer("transfer_refused")["error"]["detail"])
        cancel(giver, "books_unverified")
        self.chain.tribctl("books", "resume", "--give-up", *REASON)

        self.refund_anywhere(self.b, sale)
        transfer(200)
        cancel(receiver, 200)
        self.assertEqual([self.of_card(giver), self.of_card(receiver)], [1, 25001])
