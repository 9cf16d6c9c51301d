"""Nobody gets an account by opening its card again, or a buyer's money by linking an unsold card (IC10, IC11).

The tests act as a dishonest store manager would, through the tills' API of real stores."""

import concurrent.futures
import json

import pytest

from cards_case import CardsCase
from harness import wait_until

OWNER = {"name": "王小明", "phone": "13800130001"}
THIEF = {"name": "李某", "phone": "13900139999", "birthday": "1980-01-01"}


@pytest.mark.slow
class Openings(CardsCase):
    """All tests share two stores of different regions, and each has its own cards."""

    def setUp(self):
        self.host, self.other = self.chain.store("0101"), self.chain.store("0201")

    def exceptions_of(self, card):
        """[(kind, store, evidence)] of the card's account."""
        rows = self.chain.sql("SELECT kind, store, evidence FROM book.exception WHERE account ="
                              f" (SELECT account FROM book.card WHERE {self.chain.is_card(card)}) ORDER BY id")
        return [(kind, store, json.loads(evidence)) for kind, store, evidence in rows]

    def member_of(self, card):
        return self.hq(f"accounts/{self.account(card)}/member/export")["member"]

    def wait_sent(self, host):
        """Wait until HQ has judged the store's members. The store sends all that are due along with a new one."""
        self.wait_for(host)
        marker = self.booked_card(host, 1, member={"name": "marker"})
        wait_until(lambda: self.member_of(marker))

    def test_IC10_a_connected_store_refuses_a_number_of_another_region(self):
        card = self.booked_card(self.other, 300000, member=OWNER)
        stored = self.chain.health(self.host)["seq"]["stored"]

        self.call(self.host, "cards", "card_exists", card_no=card, member=THIEF, pin="6183")

        self.assertEqual(self.chain.health(self.host)["seq"]["stored"], stored)
        self.assertEqual(self.exceptions_of(card), [])

    def test_IC10_an_unsold_card_that_a_manager_has_linked_is_not_sold(self):
        own, unsold = self.booked_card(self.host, 1), self.number()
        self.change(self.host, "link", card_no=own, new_card_no=unsold)

        for host in (self.other, self.host):
            refused = self.call(host, "cards", "card_exists", card_no=unsold)

            self.assertIn("Do not sell", refused["error"]["message"]["en"])

    def test_IC10_each_retry_gets_the_first_answer_even_if_hq_does_not_answer(self):
        card, key = self.number(), {"Idempotency-Key": "one opening"}

        def open_card(_=None):
            return self.call(self.host, "cards", headers=key, card_no=card, pin="2580")["account"]

        with self.chain.frozen(self.chain.hq()), concurrent.futures.ThreadPoolExecutor(2) as pool:
            first, second = pool.map(open_card, range(2))
        self.wait_for(self.host)

        self.assertEqual((second, open_card()), (first, first))
        self.assertEqual(self.exceptions_of(card), [])

    def test_IC11_an_offline_store_takes_over_no_member_and_both_stores_are_named(self):
        with_member, with_pin, bare = (self.booked_card(self.other, 300000, member=OWNER) for _ in range(3))
        imported = self.number()
        self.wait_sent(self.other)

        with self.chain.offline(self.host):
            self.take({"card_no": imported, "store": "0101", "principal": 300000, "member": OWNER})
            for card, more in ((with_member, {"member": THIEF}), (with_pin, {"pin": "6183"}), (bare, {}),
                               (imported, {"member": THIEF})):
                self.call(self.host, "cards", card_no=card, **more)
        self.wait_sent(self.host)

        self.assertEqual([self.member_of(card) for card in (with_member, imported)], [OWNER, OWNER])
        self.assertEqual(self.at_hq("POST", "cards/search", {"phone": THIEF["phone"]})["items"], [])
        both = {"opened_in": "0101", "home_store": "0201"}
        self.assertEqual([self.exceptions_of(card) for card in (with_member, with_pin, bare)], [
            [("card_opened_twice", "0101", {**both, "with_member": True, "with_pin": False})],
            [("card_opened_twice", "0101", {**both, "with_member": False, "with_pin": True})], []])
        self.assertEqual([kind for kind, _, _ in self.exceptions_of(imported)], ["card_opened_twice"])

    def test_IC11_the_second_member_loses_even_if_its_record_arrives_first(self):
        card = self.booked_card(self.other, 1, member=OWNER)
        self.wait_sent(self.other)
        self.chain.sql("DELETE FROM trib.member_change WHERE account ="  # as after a restore
                       f" (SELECT account FROM trib.card WHERE {self.chain.is_card(card)})")

        with self.chain.offline(self.host):
            self.call(self.host, "cards", card_no=card, member=THIEF)
        self.wait_sent(self.host)

        self.assertIsNone(self.member_of(card))

    def test_IC11_forgetting_a_member_reaches_the_store_whose_record_hq_has_dropped(self):
        card, late = self.booked_card(self.other, 1, member=OWNER), self.chain.add_store("0109", 1)
        with self.chain.offline(late):
            account = self.call(late, "cards", card_no=card, member=THIEF)["account"]
        self.wait_sent(late)

        self.hq(f"accounts/{account}/member/forget")

        wait_until(lambda: not self.call(late, "cards/search", 200, phone_last4=THIEF["phone"][-4:])["accounts"])

    def test_IC11_an_unsold_card_that_was_opened_before_its_merge_or_link_names_both_stores(self):
        own, merged, linked = self.booked_card(self.other, 1), self.number(), self.number()
        for unsold in (merged, linked):
            self.call(self.other, "cards", card_no=unsold)
        self.change(self.other, "merge", card_no=merged, into_card_no=own)
        self.change(self.other, "link", card_no=linked, new_card_no=self.number())

        with self.chain.offline(self.host):
            for unsold in (merged, linked):
                self.call(self.host, "cards", card_no=unsold)
        self.wait_for(self.host)

        for unsold in (merged, linked):
            (kind, _, evidence), = self.exceptions_of(unsold)
            self.assertEqual((kind, evidence["opened_in"], evidence["linked_in"]),
                             ("linked_card_opened", "0101", "0201"))

    def test_IC11_opening_a_linked_card_adds_nothing_to_a_member_or_to_an_erased_account(self):
        living, erased = (self.booked_card(self.other, 1, member={"name": "王小明"}) for _ in range(2))
        linked = {card: self.number() for card in (living, erased)}
        for card, second in linked.items():
            self.change(self.other, "link", card_no=card, new_card_no=second)
        self.wait_sent(self.other)
        self.hq(f"accounts/{self.account(erased)}/member/forget")

        with self.chain.offline(self.host):
            for second in linked.values():
                self.call(self.host, "cards", card_no=second, member=THIEF)
        self.wait_sent(self.host)
        wait_until(lambda: all(map(self.exceptions_of, linked)))  # HQ has merged the accounts

        self.assertEqual([self.member_of(card) for card in linked], [{"name": "王小明"}, None])

    def test_IC11_a_number_that_was_claimed_before_its_import_is_reported_once(self):
        claims = ({"member": {"phone": "13900138888"}}, {"pin": "6183"}, {}, {})
        cards = [self.booked_card(self.host, 1, **claim) for claim in claims]
        self.change(self.host, "link", card_no=cards[2], new_card_no=self.number())
        rows = [{"card_no": card, "store": "0201", "principal": 300000, "member": OWNER} for card in cards]

        for store in ("0101", "0201"):  # the first import only makes them known
            self.take(*rows, store=store)

        self.assertEqual([[(kind, store) for kind, store, _ in self.exceptions_of(card)] for card in cards],
                         [[("opened_before_import", "0101")]] * 3 + [[]])

    def test_IC11_a_linked_card_that_an_offline_store_sells_names_both_stores(self):
        own, unsold = self.booked_card(self.other, 1), self.number()
        self.change(self.other, "link", card_no=own, new_card_no=unsold)

        with self.chain.offline(self.host):
            self.call(self.host, "cards", card_no=unsold)
            self.top_up(self.host, unsold, 30000)
        self.wait_balance(self.account(own), 30001)

        (kind, store, evidence), = self.exceptions_of(own)
        self.assertEqual((kind, store, evidence["opened_in"], evidence["linked_in"]),
                         ("linked_card_opened", "0101", "0101", "0201"))
