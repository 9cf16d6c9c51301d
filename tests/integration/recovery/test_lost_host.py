"""A store's host is replaced: it is dead, or it comes back with entries that nobody knew of."""

import json

import pytest

from harness import http, wait_until
from incarnations_case import REASON, IncarnationsCase


@pytest.mark.slow
class Dead(IncarnationsCase):
    def test_the_command_asks_back_and_can_be_repeated(self):
        self.card(self.host, 1234)
        self.wait_for(self.host)
        for words, said in ((("replace", self.code), "--yes"), (("replace", "nil"), "no store"),
                            (("release", self.code), "nothing is stranded")):
            status, output = self.chain.tribctl_status("store", *words, *REASON)
            self.assertEqual(status, 1)
            self.assertIn(said, output)
        self.wait_incarnations(("active", 1234))
        self.chain.kill(self.host)
        status, output = self.chain.tribctl_status("store", "replace", self.code, "--yes", *REASON)
        self.assertEqual(status, 0)
        self.assertIn("nobody can spend 12.34", output)
        self.replace()
        self.wait_incarnations(("ending", 1234), ("active", 0))
        self.prove()

    def test_only_a_user_releases_the_value_of_an_offline_host(self):
        card = self.card(self.host, 2000)
        self.wait_for(self.host)  # so its last health says that nothing is unsent
        self.chain.kill(self.host)
        new = self.replace()
        error = self.sell(new, card, 500, "insufficient_here")["error"]
        self.assertEqual([(x["store"], x["amount"]) for x in error["held_elsewhere"]], [("stranded", 2000)])
        self.assertEqual(self.release()["stranded"], 2000)
        self.sell(new, card, 500)
        self.sell(self.other, card, 1500)
        self.prove()
        self.assertEqual(self.of_card(card), 0)

    def test_a_till_repeats_an_order_that_the_dead_host_never_sent(self):
        card = self.card(self.host, 2000)
        self.cut(self.host)
        self.sell(self.host, card, 700, order_no="last")
        self.chain.kill(self.host)
        self.sell(self.replace("--release"), card, 700, order_no="last")
        self.prove()
        self.assertEqual(self.of_card(card), 1300)
        self.chain.heal(self.host)
        self.chain.start(self.host)  # somebody has fixed it
        self.wait_incarnations(("ended", 0), ("active", 1300))  # the sale has caused a refill
        self.prove("double_order", "spent_twice", loss=700)
        self.assertEqual(self.of_card(card), 1300)

    def test_points_debt_passes_to_the_next_host(self):
        card = self.card(self.host, 20000)
        sale = self.sell(self.host, card, 5000)
        self.order(self.host, "points/redemptions", card_no=card, points=50, item="a cup")
        self.assertEqual(self.refund(self.host, sale)["points_owed"], 50)
        new = self.replace()
        self.wait_incarnations(("ended", 0), ("active", 0))
        self.assertEqual(self.sell(new, card, 3000)["points_owed"], 20)
        self.assertEqual(self.sell(new, card, 3000)["points_owed"], 0)
        self.prove()
        self.assertEqual((self.of_card(card, "points"), self.of_card(card, "points_owed")), (10, 0))

    def test_a_grant_that_no_entry_covers_is_stranded(self):
        card = self.card(self.other, 3000)
        self.wait_for(self.other)
        self.chain.kill(self.host)
        with self.chain.fault("store.down_before_commit:1"):
            self.chain.start(self.host)
        wait_until(lambda: self.chain.is_online(self.host))
        self.assertRaises(OSError, self.sell, self.host, card, 1000)
        self.assertEqual(self.of_card(card, "in_transit"), 1000)
        self.replace()
        self.wait_incarnations(("ending", 1000), ("active", 0))
        self.assertEqual(self.of_card(card, "in_transit"), 0)
        self.prove()

    def test_a_release_goes_on_after_hq_has_died_in_it(self):
        for _ in range(300):
            self.card(self.host, 100)
        self.wait_for(self.host)
        self.chain.kill(self.host)
        self.replace()
        self.chain.kill(self.chain.hq())
        with self.chain.fault("hq.after_release_step:1"):
            self.chain.start(self.chain.hq())
        self.chain.tribctl_status("store", "release", self.code, *REASON)
        wait_until(lambda: self.chain.process("hq").pid is None)
        self.chain.start(self.chain.hq())
        self.wait_incarnations(("ending", 0), ("active", 0))
        self.prove()


@pytest.mark.slow
@pytest.mark.without_refills("it asserts what the old and the new host hold")
class ComesBack(IncarnationsCase):
    def test_h8_late_sales_take_what_is_stranded(self):
        card = self.card(self.host, 2000)
        self.cut(self.host)
        for _ in range(3):
            self.sell(self.host, card, 500)
        new = self.replace()
        self.wait_incarnations(("ending", 2000), ("active", 0))
        self.chain.heal(self.host)
        self.wait_incarnations(("ended", 0), ("active", 0))
        self.wait_for(self.host)
        self.chain.kill(self.host)
        self.chain.start(self.host)
        self.assertEqual(self.chain.health(self.host)["mode"], "fenced")
        self.top_up(self.host, card, 100, "store_fenced")
        self.sell(new, card, 500)
        self.prove()
        self.assertEqual(self.of_card(card), 0)

    def comes_back_through_a_relay_that_was_offline(self, is_released):
        """The old host brings a sale, a refund that the new one made too, a return and a top-up.
        Returns what the first two cards have then."""
        sold, refunded, returned = (self.card(self.host, 5000) for _ in range(3))
        sale = self.sell(self.host, refunded, 2000)
        self.wait_for(self.host)
        self.chain.kill(self.host)
        with self.chain.fault("store.down_after_commit:1"):
            self.chain.start(self.host)
        wait_until(lambda: self.chain.is_online(self.host))
        self.sell(self.other, returned, 1000, "insufficient_here")  # its return is never sent
        self.chain.cut(self.host, "reset")
        self.chain.start(self.host)
        late = self.sell(self.host, sold, 1500)
        self.refund(self.host, sale)
        topped_up = self.card(self.host, 4000)

        relay = self.chain.relay(1)
        self.chain.cut(relay, "reset")
        self.addCleanup(self.chain.heal, relay)
        self.chain.heal(self.host)
        self.wait_for(self.host, "relayed")
        self.chain.tribctl("store", "move", self.code, "--region", "2", *REASON)
        self.chain.store(self.code)["region"] = 2
        new = self.replace(*["--release"] * is_released)
        self.wait_incarnations(("ending", 0 if is_released else 13000), ("active", 0))
        self.refund(new, sale)
        self.wait_for(new)
        self.chain.heal(relay)
        self.wait_incarnations(("ended", 0), ("active", 2000))

        self.sell(self.other, topped_up, 4000)
        self.assertEqual(self.of_card(returned), 5000)
        self.assertIn(["slices_returned"], self.chain.sql(
            f"SELECT kind FROM book.journal_entry WHERE store = '{self.code}' AND incarnation = 1"))
        balances = self.of_card(sold), self.of_card(refunded)
        self.refund(self.other, late)
        for card in (sold, refunded):  # also what a lot has beyond its issue can be spent
            self.sell(self.other, card, 3000)
            self.wait_for(self.other)
            self.sell(self.other, card, self.of_card(card))
        return balances

    def test_before_the_release(self):
        self.assertEqual(self.comes_back_through_a_relay_that_was_offline(False), (3500, 7000))
        self.prove("refunded_twice", loss=2000)

    def test_after_the_release(self):
        self.assertEqual(self.comes_back_through_a_relay_that_was_offline(True), (5000, 7000))
        self.prove("refunded_twice", "spent_twice", loss=3500)
        self.assertEqual(json.loads(self.exceptions()[1][1])["value"], 1500)

    def test_a_top_up_that_was_spent_twice_comes_back_twice_and_can_be_spent(self):
        card = self.card(self.host, 1000)
        self.cut(self.host)
        late = self.sell(self.host, card, 1000)
        new = self.replace("--release")
        self.refund(new, self.sell(new, card, 1000))
        self.chain.heal(self.host)
        self.wait_incarnations(("ended", 0), ("active", 1000))
        self.refund(new, late, "forbidden")
        self.refund(self.other, late)
        self.top_up(self.other, card, 500)
        self.sell(new, card, 1500)
        self.wait_for(new)
        self.sell(new, card, 1000)
        self.prove("spent_twice", loss=1000)

    def test_both_old_hosts_of_a_store_come_back_and_none_takes_the_others_value(self):
        card = self.card(self.host, 5000)
        self.cut(self.host)
        self.sell(self.host, card, 1000)
        second = self.replace("--release")
        self.refund(second, self.sell(second, card, 3000))
        self.cut(second)
        self.sell(second, card, 500)
        self.top_up(second, card, 700)
        self.replace()
        self.chain.heal(self.host)
        self.wait_incarnations(("ended", 0), ("ending", 3000), ("active", 0))
        self.chain.heal(second)
        self.wait_incarnations(("ended", 0), ("ended", 0), ("active", 0))
        self.sell(self.other, card, 5200)
        self.prove("spent_twice", loss=1000)
        self.assertEqual(self.of_card(card), 0)

    def test_an_order_of_both_hosts_is_found_also_if_the_late_one_is_booked_first(self):
        card = self.card(self.host, 100)
        self.cut(self.host)
        self.top_up(self.host, card, 900, order_no="both")
        new = self.replace()
        self.top_up(new, card, 100)
        self.cut(new)
        self.top_up(new, card, 900, order_no="both")
        self.chain.heal(self.host)
        self.wait_incarnations(("ended", 0), ("active", 100))
        self.chain.heal(new)
        self.wait_for(new)
        self.prove("double_order")

    def test_a_late_entry_of_a_sealed_day_posts_on_the_next_one(self):
        card = self.card(self.host, 2000)
        self.cut(self.host)
        day = self.sell(self.host, card, 600)["business_day"]
        new = self.replace()
        wait_until(lambda: http(f"{new['url']}/v1/days/{day}/close", "POST", new["token"],
                                {"early": True})[0] == 201)
        self.wait_for(new)
        self.chain.heal(self.host)
        self.wait_incarnations(("ended", 0), ("active", 0))
        self.assertEqual(self.chain.sql(
            f"SELECT business_day - '{day}', credit FROM book.trial_balance"
            f" WHERE ledger_account = 'revenue({self.code})'"), [["1", "600"]])
        self.prove()
