"""A package or a membership goes to another member, and only that member gets its refund. TRIB_TRANSFER_RACES sets how
often a transfer races with a use."""

import concurrent.futures
import os
import random

import pytest

from approvers import Approvers
from harness import later, wait_until
from salon_case import RULES, SalonCase

RACES = int(os.environ.get("TRIB_TRANSFER_RACES", 4))


class TransferCase(SalonCase):
    rules = {**RULES, "account_types": [*RULES["account_types"], {"name": "own", "consumption": "principal_first"}]}

    def transfer(self, giver, purchase, receiver, expect=200, host=None, **more):
        return self.change(host or self.a, "transfer", expect, card_no=giver, of_txn=purchase["txn"],
                           into_card_no=receiver, **more)

    def refusal(self, *args, **more):
        return self.transfer(*args, "transfer_refused", **more)["error"]["detail"]

    def uses(self, *cards):
        return [sum(one["uses_left"] for one in self.at_books(card)["packages"]) for card in cards]

    def value(self, card):
        account = self.at_books(card)
        return account["principal"], account["bonus"]

    def cancel(self, card, package, amount, expect=200, **more):
        return self.hq(f"accounts/{self.account(card)}/packages/{package['lot']}/cancel", expect,
                       **{"cause": "customer", "expected_amount": amount, **more})

    def refund_by_support(self, sale):
        """Returns the amount."""
        path = f"transactions/{sale['txn']}/refund"
        return self.hq(path, 202, amount=self.at_hq("GET", path)["amount"])["outcome"]["amount"]

    def close(self, card, cause="customer"):
        """Returns what HQ pays."""
        account = self.at_books(card)["account"]
        amount = self.at_hq("GET", f"accounts/{account}/closing?cause={cause}")["amount"]
        self.chain.tribctl("account", "close", account, "--expected-amount", f"{amount}fen", "--to", "cash",
                           "--cause", cause, "--reason", "a test")
        self.assertEqual((self.at_books(card)["status"], self.value(card)), ("closed", (0, 0)))
        return amount

    def wait_notified(self):
        self.chain.wait_booked()
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.card_due UNION SELECT 1 FROM trib.facts_due"))

    def overpaid(self, giver):
        self.wait_notified()
        return [int(fen) for fen, in self.chain.sql(
            "SELECT evidence->>'amount' FROM trib.exception WHERE kind = 'transfer_overpaid' AND state = 'open'"
            f" AND trib.format_account(account) = '{self.account(giver)}'")]

    def funded(self, **more):
        """A card with 100000 and a bonus of 20000."""
        card = self.new_card(**more)
        self.top_up(self.a, card, 100000)
        return card

    def massage_from_balance(self, card, part=79900):
        rest = {"paid": 79900 - part, "tender": "cash"} if part < 79900 else {}
        return self.order(self.a, "top-ups", card_no=card, package="massage", from_balance=part, **rest)

    def year_from_balance(self, card):
        return self.order(self.a, "sales", card_no=card, membership="gold-year",
                          tenders=[{"type": "stored_value", "amount": 120000}, {"type": "cash", "amount": 246000}])

    def postings(self):
        self.chain.wait_booked()
        return sorted(self.chain.sql("SELECT * FROM book.trial_balance"))


class Package(TransferCase):
    def test_g15_a_package_moves_with_its_terms_and_posts_nothing(self):
        giver, receiver = self.new_card(), self.new_card()
        package = self.buy_massage(self.a, giver)
        self.use(self.a, giver)
        before = self.postings()

        answer = self.transfer(giver, package, receiver, host=self.b)

        got, = self.at_books(receiver)["packages"]
        self.assertEqual((got["refund"], got["last_day"]), ({"customer": 71900, "merchant": 73242}, "2028-02-29"))
        self.assertEqual(self.chain.sql("SELECT principal, bonus, quantity FROM book.package JOIN book.transfer"
                                        f" ON receiver = account WHERE lot = {package['lot']}"),
                         [["73241", "14759", "11"]])
        self.assertEqual((self.postings(), self.at_books(giver)["points"]), (before, 80))
        self.assertNotIn("packages", answer)
        self.use(self.a, giver, "uses_short")
        wait_until(lambda: [one["available_here"] for one in self.seen(self.b, receiver)["packages"]] == [11])
        with self.chain.offline(self.b):
            self.use(self.b, receiver)


@pytest.mark.slow
class Transfers(TransferCase):
    def test_only_hq_refunds_a_package_and_only_to_the_receiver(self):
        giver, receiver = self.new_card(), self.new_card()
        package = self.buy_massage(self.a, giver)
        self.transfer(giver, package, receiver)

        at_till = self.refund(self.a, package, "bad_value", card_no=giver)
        self.call(self.a, f"orders/{package['order_no']}/cancel", "bad_value", verb="top_up")
        self.cancel(giver, package, 79900, "unknown_package")
        self.cancel(receiver, package, 79900)

        self.assertIn("was transferred", at_till["error"]["detail"])
        self.assertEqual([self.close(giver), self.close(receiver)], [0, 79900])

    def test_a_use_that_is_refunded_later_follows_the_package(self):
        giver, receiver, third = self.new_card(), self.new_card(), self.new_card()
        package = self.buy_massage(self.a, giver)
        first, second = self.use(self.a, giver), self.use(self.a, giver)
        self.transfer(giver, package, receiver)
        self.transfer(receiver, package, third)

        with self.chain.offline(self.a):
            self.refund(self.a, first)
        wait_until(lambda: self.uses(giver, receiver, third) == [0, 0, 11])
        self.refund_by_support(second)

        wait_until(lambda: self.uses(giver, receiver, third) == [0, 0, 12])
        self.transfer(third, package, giver)
        self.use(self.a, giver, uses=12)

    def test_what_a_bonus_has_paid_comes_back_to_the_receiver_as_bonus(self):
        givers, receivers = (self.funded(), self.funded()), (self.new_card(), self.new_card())
        package, year = self.massage_from_balance(givers[0], 30000), self.year_from_balance(givers[1])
        self.transfer(givers[0], package, receivers[0])
        self.transfer(givers[1], year, receivers[1])

        self.cancel(receivers[0], package, 79900)
        self.assertEqual(self.refund_by_support(year), 365000)

        self.assertEqual([self.value(card) for card in givers], [(75000, 15000), (0, 0)])
        self.assertEqual([self.value(card) for card in receivers], [(59900, 20000), (246000 + 99000, 20000)])
        self.sell(self.b, receivers[0], 79900)

    def test_a_transfer_does_not_escape_the_charge_for_spent_bonus(self):
        """Alone, the giver would get 100000 less the 40100 that were spent, before the refund or after it."""
        for before, after in ((40000, 100), (100, 40000)):
            giver, receiver = self.funded(), self.new_card()
            self.sell(self.a, giver, before)
            package = self.massage_from_balance(giver)
            self.transfer(giver, package, receiver)

            self.cancel(receiver, package, 79900)
            self.sell(self.a, giver, after)

            self.assertEqual([self.close(giver), self.close(receiver)], [0, 59900])

    def test_a_closing_charges_a_lots_bonus_once(self):
        giver, receiver = self.funded(), self.new_card()
        for part in (79900, 30000):
            self.transfer(giver, self.massage_from_balance(giver, part), receiver)
        self.sell(self.a, giver, 10100)

        self.assertEqual([self.close(receiver), self.close(giver)], [100000 + 49900 - 10100, 0])

    def test_any_till_shows_the_refund_of_a_use_that_follows_a_cancelled_package(self):
        giver, receiver = self.new_card(), self.new_card()
        package = self.buy_massage(self.a, giver)
        use = self.use(self.a, giver)
        self.transfer(giver, package, receiver)
        self.cancel(receiver, package, 71900)

        self.refund(self.a, use)
        wait_until(lambda: self.uses(receiver) == [1])

        self.assertEqual([x["refund"]["customer"] for x in self.seen(self.b, receiver)["packages"]], [8000])

    def test_bonus_that_the_givers_refund_has_voided_is_not_charged(self):
        giver, receiver = self.funded(account_type="own"), self.new_card()
        self.transfer(giver, self.massage_from_balance(giver), receiver)

        self.assertEqual([self.close(giver), self.close(receiver)], [20100, 79900])

    def test_the_cash_that_an_offline_seller_pays_the_giver_is_not_paid_again(self):
        giver, receiver = self.funded(), self.new_card()
        package = self.massage_from_balance(giver, 60000)
        uses = self.use(self.a, giver, uses=6)
        self.transfer(giver, package, receiver)
        self.chain.wait_at_rest()
        with self.chain.offline(self.a):
            self.refund(self.a, uses)
            self.assertEqual(self.refund(self.a, package, card_no=giver)["amount"], 19900 + 12000)
        self.heal(self.a)

        self.cancel(receiver, package, self.at_books(receiver)["packages"][0]["refund"]["customer"], to="cash")

        self.assertEqual(self.value(receiver), (28000, 20000))
        self.sell(self.a, giver, 100)
        self.assertEqual(self.overpaid(giver), [])

    def test_cash_that_an_offline_seller_pays_after_hq_opens_one_exception(self):
        giver, receiver = self.funded(), self.new_card()
        package = self.massage_from_balance(giver, 60000)
        uses = self.use(self.a, giver, uses=6)
        self.transfer(giver, package, receiver)
        self.cancel(receiver, package, 31900, to="cash")

        with self.chain.offline(self.a):
            self.refund(self.a, uses)
            self.refund(self.a, package, card_no=giver)
        self.heal(self.a)

        self.assertEqual(self.overpaid(giver), [19900])
        self.sell(self.a, giver, 100)
        self.assertEqual(self.overpaid(giver), [19900])

    def refund_both(self):
        """Returns the giver, the receiver, the path that cancels the giver's refund, and the top-up."""
        giver, receiver = self.new_card(), self.new_card()
        top_up = self.top_up(self.a, giver, 100000)
        package = self.massage_from_balance(giver)
        self.transfer(giver, package, receiver)
        refund = self.refund(self.a, top_up, card_no=giver)
        self.wait_notified()
        self.cancel(receiver, package, 79900)
        return giver, receiver, f"orders/{refund['order_no']}/cancel", top_up

    def test_the_givers_refund_is_final_after_the_receivers(self):
        giver, _, path, _ = self.refund_both()

        refused = self.call(self.a, path, "order_conflict", verb="refund")

        self.assertIn("receiver has been refunded", refused["error"]["detail"])
        self.assertEqual((self.value(giver), self.overpaid(giver)), ((0, 0), []))

    def test_bonus_that_an_offline_cancel_brings_back_opens_an_exception(self):
        giver, receiver, path, _ = self.refund_both()

        with self.chain.offline(self.a):
            self.call(self.a, path, 200, verb="refund")
        self.heal(self.a)

        self.assertEqual((self.value(receiver), self.overpaid(giver)), ((66584, 13316), [66584 - 59900]))

    def test_a_refund_that_is_cancelled_and_made_again_opens_no_exception(self):
        for spent, cause in ((0, "customer"), (100, "customer"), (100, "merchant")):
            with self.subTest(spent=spent, cause=cause):
                giver, receiver = self.new_card(), self.new_card()
                top_up = self.top_up(self.a, giver, 100000)
                package = self.massage_from_balance(giver)
                self.transfer(giver, package, receiver)

                first = self.refund(self.a, top_up, card_no=giver)
                self.call(self.a, f"orders/{first['order_no']}/cancel", 200, verb="refund")
                if spent:
                    self.sell(self.a, giver, spent)
                self.refund(self.a, top_up, card_no=giver, cause=cause)
                self.wait_notified()
                self.cancel(receiver, package, 79900)
                self.top_up(self.a, giver, 100)  # HQ looks at the giver again

                self.assertEqual(self.overpaid(giver), [])

    def test_a_new_refund_does_not_hide_bonus_that_was_spent_after_an_offline_cancel(self):
        giver, _, path, top_up = self.refund_both()

        with self.chain.offline(self.a):
            self.call(self.a, path, 200, verb="refund")
            self.sell(self.a, giver, 40000)
            self.assertEqual(self.refund(self.a, top_up, card_no=giver)["amount"], 0)
        self.heal(self.a)

        self.assertEqual(self.overpaid(giver), [66584 - 59900])

    def test_money_from_a_cancelled_package_stays_money(self):
        giver, receiver = self.new_card(), self.new_card()
        self.top_up(self.a, giver, 100)
        first = self.massage_from_balance(giver, 100)
        self.wait_for(self.a)
        self.cancel(giver, first, 79900)
        second = self.massage_from_balance(giver)
        self.transfer(giver, second, receiver)

        self.cancel(receiver, second, 79900)

        self.assertEqual(self.value(receiver), (79900, 0))

    def test_closing_both_sides_pays_no_more_than_was_paid_in(self):
        """The package has taken only principal, and the merchant's cause pays the rest of that lot pro rata."""
        givers, receiver = (self.funded(account_type="own"), self.funded()), self.new_card()
        self.transfer(givers[0], self.massage_from_balance(givers[0]), receiver)
        self.transfer(givers[1], self.year_from_balance(givers[1]), receiver)

        paid = [self.close(card, "merchant") for card in (*givers, receiver)]

        self.assertEqual(paid, [33417, 0, 100000 - 33417 + 246000 + 99166])

    def test_a_payout_to_the_receiver_counts_the_givers_uses_and_top_up(self):
        def cost_of_hq():
            return self.chain.sql("SELECT coalesce(sum(promotion_cost), 0) FROM book.result WHERE entity = 'HQ'")
        giver, receiver, before = self.new_card(), self.new_card(), cost_of_hq()
        package = self.buy_massage(self.a, giver)
        self.use(self.b, giver)
        self.transfer(giver, package, receiver)

        self.assertEqual(self.close(receiver), 71900)
        self.funded()  # a store's entry wakes the tier review
        self.chain.wait_at_rest()

        status, output = self.chain.tribctl_status("books", "check", "--full")
        self.assertEqual((status, cost_of_hq()), (0, before), output)

    def test_the_giver_proves_it_and_a_repeat_changes_nothing(self):
        giver, receiver, plain = self.new_card(pin="4826"), self.new_card(pin="2846"), self.new_card()
        package, other = self.buy_massage(self.a, giver), self.buy_massage(self.a, plain)
        self.transfer(giver, package, receiver, "pin_required")
        self.transfer(giver, package, receiver, "pin_wrong", pin="2846")
        self.transfer(giver, package, receiver, "forbidden", self.cashier(self.a), pin="4826")
        self.change(self.a, "transfer", "missing_field", account=self.account(plain), of_txn=other["txn"],
                    into_card_no=receiver)

        self.transfer(giver, package, receiver, pin="4826", order_no=giver)
        self.change(self.a, "transfer", account=self.account(receiver), pin="2846", of_txn=package["txn"],
                    into_account=self.account(giver))
        again = self.transfer(giver, package, receiver, pin="4826", order_no=giver)

        self.transfer(giver, package, plain, "order_conflict", pin="4826", order_no=giver)
        self.assertEqual((again["replayed"], self.uses(giver, receiver, plain)), (True, [12, 0, 12]))

    def test_each_refusal_has_its_own_message_and_changes_nothing(self):
        giver, receiver, blocked, closed = (self.new_card() for _ in range(4))
        package, year = self.buy_massage(self.a, giver), self.buy_year(self.a, giver)
        self.hq("cards/block", card_no=blocked)
        self.close(closed)

        for card, words in ((giver, "same account"), (blocked, "card is blocked"), (closed, "account is closed")):
            at_hq = self.hq(f"accounts/{self.account(giver)}/transfer", "transfer_refused", of_txn=year["txn"],
                            into=self.account(card))
            self.assertIn(words, at_hq["error"]["detail"])
            self.assertIn(words, self.refusal(giver, package, card))
        for purchase in (package, year, {"txn": "nonsense"}):
            self.assertIn("no such package", self.refusal(receiver, purchase, giver))
        self.transfer(blocked, package, giver, "card_blocked")
        self.transfer(giver, package, self.number(), "unknown_card")
        with self.chain.offline(self.a):
            wait_until(lambda: not self.chain.is_online(self.a))
            for purchase in (package, year):
                self.assertIn("offline", self.refusal(giver, purchase, receiver, host=self.b))
                at_hq = self.hq(f"accounts/{self.account(giver)}/transfer", "transfer_refused", of_txn=purchase["txn"],
                                into=self.account(receiver))
                self.assertIn("store 0101", at_hq["error"]["detail"])
        self.heal(self.a)
        self.change(self.a, "pause", card_no=giver, days=3)
        self.assertIn("pause", self.refusal(giver, package, receiver))

        self.assertEqual((self.uses(giver, receiver), self.at_books(receiver)["memberships"]), ([12, 0], []))

    def test_an_imported_membership_outlives_the_givers_account(self):
        giver, receiver = self.number(), self.new_card()
        self.hq("imports", rows=[{"card_no": giver, "store": "0101", "tier": "gold", "tier_until": "2027-12-31"}])

        self.transfer(giver, {"txn": self.at_books(giver)["memberships"][0]["import_txn"]}, receiver)
        self.close(giver)

        self.assertEqual(self.at_books(receiver)["paid_until"], {"gold": "2027-12-31"})

    def test_the_books_check_notices_another_receiver(self):
        giver = self.new_card()
        self.transfer(giver, self.buy_massage(self.a, giver), self.new_card())
        swap = "UPDATE trib.transfer SET giver = receiver, receiver = giver"
        self.chain.wait_at_rest(bound=40)  # a job that the transfer has not woken would run only after a minute

        self.chain.sql(swap + " WHERE no = (SELECT max(no) FROM trib.transfer)")
        status, output = self.chain.tribctl_status("books", "check")
        self.chain.sql(swap + " WHERE no = (SELECT max(no) FROM trib.transfer)")

        self.assertEqual(status, 5, output)

    @pytest.mark.race
    def test_a_use_that_races_with_a_transfer_is_served_or_transferred(self):
        """The delay only varies the race: the checks hold for any order."""
        prng, served = random.Random(RACES), 0

        with concurrent.futures.ThreadPoolExecutor(2) as pool:
            for n in range(RACES):
                giver, receiver, lead_s = self.new_card(), self.new_card(), prng.uniform(-0.02, 0.3)
                package = self.buy_massage(self.a, giver)
                self.wait_for(self.a)
                use = pool.submit(later, lead_s, self.ask, (self.a, self.b)[n % 2], "POST", "sales",
                                  {"order_no": f"u{giver}", "card_no": giver, "package": "massage", "uses": 1})
                pool.submit(later, -lead_s, self.transfer, giver, package, receiver).result()
                is_served = use.result()[0] == 201

                self.assertEqual(self.uses(giver, receiver), [0, 12 - is_served], use.result())
                served += is_served
        print(f"of {RACES} uses, {served} were served and {RACES - served} transferred")
        if RACES >= 100:
            self.assertTrue(0 < served < RACES, "only one order has occurred")


@pytest.mark.slow
class Later(TransferCase):

    def test_g16_the_days_left_of_a_year_card_go_to_the_receiver(self):
        giver, receiver = self.new_card(), self.new_card()
        year = self.buy_year(self.a, giver)
        self.turn_to("2027-09-01")
        unearned = "SELECT period, unearned FROM book.membership ORDER BY 1"
        before = self.chain.sql(unearned)

        self.transfer(giver, year, receiver, host=self.b)

        got, = self.at_books(receiver)["memberships"]
        self.assertEqual((got["first_day"], got["last_day"], got["refund"]), ("2027-09-02", "2028-02-29", 181000))
        self.assertEqual(self.at_books(giver)["paid_until"], {"gold": "2027-09-01"})
        self.assertEqual(self.chain.sql("SELECT quantity, amount FROM book.transfer"), [["181", "181000"]])
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.tier_top_up"))
        self.assertEqual(self.chain.sql(unearned), before)
        self.assertEqual(self.chain.sql("SELECT 1 FROM book.transfer, book.last_memberships(ARRAY[giver])"), [])
        for host in (self.a, self.b):
            refused = self.refund(host, year, "bad_value", card_no=giver, amount=100)
            self.assertIn("was transferred", refused["error"]["detail"])
        self.chain.sql("UPDATE trib.store SET allows_top_ups = false")  # the receiver has no other way
        self.assertEqual(self.refund_by_support(year), 181000)
        self.assertEqual([self.balance(self.account(card)) for card in (giver, receiver)],
                         [(0, 0, 3660), (181000, 0, 0)])


@pytest.mark.slow
class Claimed(TransferCase):

    def test_a_package_that_was_cancelled_onto_the_card_is_paid_out_without_a_closing(self):
        giver, receiver = self.funded(), self.new_card()
        package = self.massage_from_balance(giver, 30000)
        self.transfer(giver, package, receiver)
        self.cancel(receiver, package, 79900)
        (lot,), = self.chain.sql("SELECT lot & 4294967295 FROM trib.put_back")

        claim = self.chain.tribctl("store", "refund", package["txn"], "--reason", "a test")["exception"]
        by_hq = Approvers(self.chain).decide(claim, "refund")
        by_seller = self.refund(self.a, {"txn": f"HQ-0-{lot}"}, card_no=receiver)

        self.assertEqual((by_hq["amount"], by_seller["amount"]), (49900, 10000))
        self.assertEqual((self.value(receiver), self.at_books(receiver)["status"]), ((0, 0), "active"))
        self.assertEqual(self.chain.sql("SELECT sum(credit - debit) FROM book.trial_balance"
                                        " WHERE ledger_account LIKE '%bank_card%'"), [["49900"]])
        self.assertEqual((self.close(giver), self.overpaid(giver)), (70000, []))


@pytest.mark.slow
@pytest.mark.without_refills("an offline store refunds a top-up, and so must hold all of it")
class ExpiredBonus(TransferCase):
    rules = {**RULES, "top_ups": [{**RULES["top_ups"][0], "expires_days": 30}]}

    def test_money_stays_money_if_the_bonus_had_expired_unused(self):
        def paid(giver, to_receiver, to_giver):
            receiver = self.new_card()
            self.transfer(giver, self.massage_from_balance(giver), receiver)
            return self.close(receiver, to_receiver), self.close(giver, to_giver)
        givers = [self.funded() for _ in range(4)]
        online, offline = self.new_card(), self.new_card()
        top_ups = {giver: self.top_up(self.a, giver, 100000) for giver in (online, offline)}
        self.turn_to("2027-05-01")
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.holding WHERE bonus > 0"))
        self.sell(self.a, givers[2], 20100)

        self.assertEqual(paid(givers[0], "customer", "customer"), (79900, 20100))
        self.assertEqual(paid(givers[1], "merchant", "merchant"), (66583, 33417))
        self.assertEqual(paid(givers[2], "merchant", "merchant"), (79900, 0))
        self.assertEqual(paid(givers[3], "customer", "merchant"), (79900, 20100))

        receiver = self.new_card()
        for giver in top_ups:
            self.transfer(giver, self.massage_from_balance(giver), receiver)
        self.refund(self.a, self.sell(self.a, offline, 20100))  # so the store holds the whole rest
        self.wait_notified()
        self.assertEqual(self.close(receiver), 2 * 79900)
        self.assertEqual(self.refund(self.a, top_ups[online], card_no=online, cause="merchant")["amount"], 20100)
        with self.chain.offline(self.a):
            self.refund(self.a, top_ups[offline], card_no=offline, cause="merchant")
        self.heal(self.a)
        self.assertEqual([self.overpaid(giver) for giver in (*givers, online, offline)], [[]] * 5 + [[13317]])


@pytest.mark.extended
class Restored(TransferCase):

    def test_transfers_and_what_followed_them_survive_a_restore(self):
        def books():
            self.chain.wait_at_rest()
            return [sorted(self.chain.sql("SELECT * FROM trib.transfer")), self.uses(*cards),
                    [(self.value(card), self.at_books(card)["paid_until"]) for card in cards]]
        giver, other = self.funded(), self.funded()
        kept = self.buy_massage(self.a, giver)
        use = self.use(self.a, giver)
        self.chain.wait_at_rest()
        dump = self.chain.dump()
        receiver, third = self.new_card(), self.new_card()
        cards = giver, other, receiver, third
        cancelled, year = self.massage_from_balance(giver), self.year_from_balance(other)
        for card, purchase in ((giver, kept), (giver, cancelled), (other, year)):
            self.transfer(card, purchase, receiver)
            self.transfer(receiver, purchase, third)
        self.cancel(third, cancelled, 79900)
        self.refund_by_support(year)
        self.use(self.b, third, uses=3)
        self.refund(self.a, use)
        wait_until(lambda: self.uses(third) == [9])
        before = books()

        self.chain.restore(dump)
        self.chain.wait_books()
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.card_redo UNION SELECT 1 FROM trib.card_due"))

        self.assertEqual(books(), before)


@pytest.mark.extended
class Repeated(TransferCase):

    def test_a_lost_transfer_that_returns_after_it_was_repeated_does_not_double_the_package(self):
        def give(card, to):
            self.hq(f"accounts/{accounts[card]}/transfer", 200, of_txn=package["txn"], into=accounts[to])
        chain = self.chain
        chain.set_quota("refilled", 0)  # so the pool keeps the package
        buyer, giver, first, second = cards = [self.new_card() for _ in range(4)]
        accounts = {card: self.account(card) for card in cards}
        package = self.buy_massage(self.a, buyer)
        uses, = self.uses(buyer)
        give(buyer, giver)
        chain.wait_at_rest()
        dump = chain.dump()
        give(giver, first)
        chain.wait_at_rest()
        chain.kill(chain.relay(1))
        chain.restore(dump)
        chain.tribctl("books", "resume", "--give-up", "--reason", "the region has burnt down")
        chain.wait_books(epoch=1)
        give(giver, second)

        chain.start(chain.relay(1))
        chain.wait_books()

        chain.wait_at_rest()
        self.assertEqual(self.uses(*cards), [0, 0, 0, uses])
        self.assertEqual([(x["kind"], x["account"]) for x in chain.tribctl("exception", "list")
                          if x["kind"].endswith("twice")], [("transferred_twice", accounts[first])])
        self.use(self.b, second, uses=uses)
