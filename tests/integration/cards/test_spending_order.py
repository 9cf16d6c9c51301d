"""Shows that a sale takes the same principal and bonus wherever the card's value is, and that no value is sent to a
store whose link has just closed. The cards' usual store is `self.host`; `self.other` is in another region."""

import contextlib
import pathlib

import pytest

from cards_case import TODAY, CardsCase
from harness import wait_until
from tier_rules import publish

PIN = "482913"
RULES = {"name": "order",
         "account_types": [{"name": "default"}, {"name": "bonus_first", "consumption": "bonus_first"},
                           {"name": "principal_first", "consumption": "principal_first"}],
         "top_ups": [{"id": "plus", "expires_days": 30, "steps": [{"paid": 50000, "bonus": 10000}]}]}


@pytest.mark.slow
class SpendingOrder(CardsCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        publish(cls.chain, RULES)

    def setUp(self):
        self.code, self.host, self.other = "0101", self.chain.store("0101"), self.chain.store("0201")

    def opened(self, *top_ups, **more):
        """A card with these top-ups, whose reserve has left."""
        card = self.number()
        self.call(self.host, "cards", card_no=card, **more)
        for paid in top_ups:
            self.top_up(self.host, card, paid)
            self.chain.wait_at_rest()
        return card

    def bonus_spent(self, host, card, amount):
        bonus = self.sell(host, card, amount)["paid_from"]["bonus"]
        self.chain.wait_at_rest(host)
        return bonus

    @pytest.mark.quick
    def test_the_bonus_is_spent_first_in_any_store(self):
        here, away = (self.opened(50000, account_type="bonus_first") for _ in range(2))

        with self.chain.offline(self.host):
            at_home = self.sell(self.host, here, 15000)["paid_from"]["bonus"]

        self.assertEqual((at_home, self.bonus_spent(self.other, away, 15000)), (10000, 10000))

    def test_the_principal_is_spent_first_in_any_store(self):
        card = self.opened(50000, account_type="principal_first")

        spent = [self.bonus_spent(host, card, amount)
                 for host, amount in ((self.other, 15000), (self.host, 30000), (self.other, 6000))]

        self.assertEqual(spent, [0, 0, 1000])

    def test_another_store_takes_the_lot_that_expires_first(self):
        card = self.opened(40000, 50000)

        self.assertEqual(self.bonus_spent(self.other, card, 30000), 5000)

    def test_the_reserve_pays_while_the_usual_store_does_not_answer(self):
        card = self.opened(50000, account_type="bonus_first")

        with self.chain.frozen(self.host):
            paid = self.sell(self.other, card, 15000)["paid_from"]

        self.assertEqual((paid["principal"], paid["bonus"]), (15000, 0))
        self.chain.wait_at_rest()
        self.assertEqual(self.bonus_spent(self.host, card, 15000), 10000)

    def test_the_usual_store_is_refilled_with_what_expires_sooner(self):
        """It has 65334, which is more than half of its later target."""
        card = self.opened(49000, 49000, member={"name": "王芳", "phone": "13800138000"})

        self.top_up(self.other, card, 50000)
        self.chain.wait_at_rest()

        self.assertAlmostEqual(self.bonus_spent(self.host, card, 30000), 5000, delta=1)

    def visitors_refund(self):
        """(card, path that cancels it) of a refund whose value has left the store that made it."""
        card = self.opened(40000, pin=PIN)
        refund = self.refund(self.other, self.sell(self.other, card, 30000, pin=PIN))
        self.chain.wait_at_rest()
        return card, f"orders/{refund['order_no']}/cancel"

    def test_the_cancel_of_a_refund_fetches_its_value_with_the_pin(self):
        card, cancel = self.visitors_refund()

        self.call(self.other, cancel, "pin_required", verb="refund")
        self.call(self.other, cancel, "pin_wrong", verb="refund", card_no=card, pin="771204")
        self.call(self.other, cancel, 200, verb="refund", card_no=card, pin=PIN)

        self.wait_balance(self.account(card), 10000)

    @contextlib.contextmanager
    def closed(self, node, event):
        """Meanwhile the node is off, and HQ has just logged that."""
        log = pathlib.Path(self.chain.log("hq"))
        self.chain.wait_at_rest()
        before = log.read_text("utf-8").count(event)
        self.top_up(self.host, self.opened(), 100)  # HQ may book it after the close
        self.chain.kill(node)
        try:
            wait_until(lambda: log.read_text("utf-8").count(event) > before)
            yield
        finally:
            self.chain.start(node)
        self.chain.wait_at_rest()

    def test_an_import_stays_in_the_pool_once_a_link_has_closed(self):
        for node, event in ((self.host, "store_closed_link store=0101"),
                            (self.chain.relay(1), "relay_closed_link region=1")):
            spent, kept, marker = self.number(), self.number(), self.number()

            with self.subTest(event), self.closed(node, event):
                self.take(*({"card_no": card, "store": store, "principal": 60000, "last_used": TODAY}
                            for card, store in ((spent, "0101"), (kept, "0101"), (marker, "0201"))))
                wait_until(lambda: self.seen(self.other, marker)["available_here"]["principal"] == 40000)
                self.sell(self.other, spent, 60000)

            wait_until(lambda: self.seen(self.host, kept)["available_here"]["principal"] == 40000)
