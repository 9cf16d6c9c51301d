"""The tier review keeps each account's receipts in a tier history, and does not read the journal again.

Each test changes a history that already exists, by real stores. It then checks the tier, and a full `books check`
compares all histories with the journal. test_tiers_random.py does the same with many random histories."""

import contextlib

import pytest

from approvers import Approvers
from cards_case import Cards
from harness import wait_until
from incarnations_case import IncarnationsCase
from restore_case import BackedUpChain
from tier_rules import publish, wait_reviewed

RULES = {"name": "histories", "account_types": [{"name": "default"}],
         "tiers": [{"name": "silver", "reach": {"spent": 1000, "days": 365}, "days": 365},
                   {"name": "gold", "reach": {"spent": 5000}, "days": 365}]}
LOWER = {**RULES, "tiers": [{"name": "silver", "reach": {"spent": 700, "days": 365}, "days": 365}]}


class HistoryCase(Cards, IncarnationsCase):

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(BackedUpChain(stores=2, regions=1, online_wait_ms=8000))
        cls.publish(RULES)

    def setUp(self):
        self.host, self.other = self.chain.stores()

    def tearDown(self):
        self.chain.wait_at_rest()
        status, output = self.chain.tribctl_status("books", "check", "--full")
        self.assertEqual(status, 0, output)

    def buy(self, card, amount, host=None):
        return self.sell(host or self.host, card, amount, tenders=[{"type": "cash", "amount": amount}])

    def reviewed_card(self, spent):
        """A card that has a history, with a top-up and one sale."""
        card = self.card(self.host, 100)
        self.buy(card, spent)
        self.chain.wait_at_rest()
        return card

    def uuid(self, card):
        return self.chain.sql(f"SELECT account FROM book.card WHERE {self.chain.is_card(card)}")[0][0]

    def tier(self, card):
        self.chain.wait_at_rest()
        return self.chain.sql(f"SELECT '>' || tier FROM trib.account WHERE account = '{self.uuid(card)}'")[0][0][1:]

    @classmethod
    def publish(cls, rules):
        """Publish the rules, and wait until the tier review uses them."""
        publish(cls.chain, rules)
        wait_until(lambda: not cls.chain.health(cls.chain.hq())["tier_rules_pending"])

    @contextlib.contextmanager
    def journal_hidden(self):
        """No account finds its present entries in the journal meanwhile. The reports' worker would miss those that
        it has not summed, and the dashboard's would count them as walk-in sales."""
        self.chain.wait_at_rest(with_reports=True)
        self.chain.sql("SELECT trib.sum_slots()")
        self.chain.sql("CREATE TABLE public.hidden AS SELECT store, incarnation, first_seq, account FROM trib.journal;"
                       " UPDATE trib.journal SET account = NULL")
        try:
            yield
        finally:
            self.chain.sql("UPDATE trib.journal j SET account = h.account FROM public.hidden h WHERE (j.store,"
                           " j.incarnation, j.first_seq) = (h.store, h.incarnation, h.first_seq);"
                           " DROP TABLE public.hidden")


@pytest.mark.slow
class Changes(HistoryCase):

    def test_sales_refunds_and_new_rules_need_no_earlier_entries(self):
        card = self.reviewed_card(600)

        with self.journal_hidden():
            sale = self.buy(card, 400)
            tiers = [self.tier(card)]
            self.refund(self.host, sale, amount=200)
            tiers.append(self.tier(card))
            self.publish(LOWER)
            tiers.append(self.tier(card))
            self.publish(RULES)

        self.assertEqual(tiers, ["silver", "", "silver"])

    def test_a_late_entry_counts(self):
        card = self.reviewed_card(300)
        self.buy(card, 100, self.other)
        self.cut(self.other)
        self.buy(card, 300, self.other)
        self.buy(card, 300)
        self.wait_for(self.host)
        wait_reviewed(self.chain)

        self.heal(self.other)

        self.assertEqual(self.tier(card), "silver")

    def test_refunds_in_another_store_leave_the_next_largest_receipt_of_the_day(self):
        card = self.reviewed_card(4000)
        sales = [self.buy(card, amount) for amount in (6000, 5000, 5000)]
        tiers = [self.tier(card)]

        for sale in sales:
            self.refund(self.other, sale, amount=1001)
            tiers.append(self.tier(card))

        self.assertEqual(tiers, ["gold", "gold", "gold", "silver"])

    def test_a_cancel_takes_a_sale_back_and_a_reversal_restores_it(self):
        card = self.reviewed_card(100)
        cancelled, refunded = self.buy(card, 5000), self.buy(card, 900)
        tiers = [self.tier(card)]

        self.call(self.host, f"orders/{cancelled['order_no']}/cancel", 200, verb="sale")
        tiers.append(self.tier(card))
        refund = self.refund(self.host, refunded)
        tiers.append(self.tier(card))
        self.call(self.host, f"orders/{refund['order_no']}/cancel", 200, verb="refund")
        tiers.append(self.tier(card))

        self.assertEqual(tiers, ["gold", "silver", "", "silver"])

    def test_merged_and_imported_accounts_add_up_without_their_earlier_entries(self):
        imported, stays = self.number(), self.reviewed_card(600)
        self.take({"card_no": imported, "store": "0101", "principal": 9000})
        self.chain.wait_at_rest(self.host)
        self.sell(self.host, imported, 400)
        tiers = [self.tier(imported)]

        with self.journal_hidden():
            self.hq(f"accounts/{self.account(imported)}/merge", into=self.account(stays))
            tiers.append(self.tier(stays))

        self.assertEqual(tiers, ["", "silver"])

    def test_entries_count_that_were_booked_while_the_rules_had_no_tiers(self):
        bought, refunded = self.reviewed_card(600), self.reviewed_card(100)
        sale = self.buy(refunded, 900)
        self.chain.wait_at_rest()
        self.publish({**RULES, "tiers": []})
        self.buy(bought, 400)
        self.refund(self.host, sale)
        self.chain.wait_in_books()

        self.publish(RULES)

        self.assertEqual((self.tier(bought), self.tier(refunded)), ("silver", ""))

    def test_the_books_check_finds_a_wrong_history_and_a_rebuild_corrects_it(self):
        card = self.reviewed_card(600)
        account, receipt = self.uuid(card), "trib.tier_receipt(36::int2, current_date - {}, 600, NULL, NULL)"
        (day,), = self.chain.sql("SELECT current_date - max(business_day) FROM trib.account_entry"
                                 f" WHERE of = '{account}' AND kind = 36")
        moved = f"int8send({receipt.format(day)} | 1) || int8send({receipt.format(9)})"

        for change in (f"recent = recent || int8send({receipt.format(1)})", f"recent = recent || {moved}",
                       "sold_in = '{}'"):
            self.chain.sql(f"UPDATE trib.tier_history SET {change} WHERE account = '{account}'")
            status, output = self.chain.tribctl_status("books", "check", "--full")
            self.chain.sql(f"SELECT trib.rebuild_tier_history(trib.parse_account('{self.account(card)}'))")
            self.buy(self.card(self.host, 100), 1)  # it wakes the tier review

            self.assertEqual(status, 5, output)
            self.assertRegex(output, f"(?s)tier_history.*account {self.account(card)}")
            self.assertEqual(self.tier(card), "")


@pytest.mark.extended
class Incidents(HistoryCase):

    def test_an_entry_in_quarantine_counts_only_after_its_repair(self):
        card = self.card(self.host, 7100)
        self.chain.wait_at_rest()
        self.chain.sql("ALTER TABLE trib.holding ADD CONSTRAINT wrong CHECK (principal <> 1100) NOT VALID")
        sale = self.sell(self.host, card, 6000)
        tiers = [self.tier(card)]
        self.refund(self.host, sale, amount=1001)
        tiers.append(self.tier(card))
        self.chain.sql("ALTER TABLE trib.holding DROP CONSTRAINT wrong")
        approvers = Approvers(self.chain)

        approvers.decide(approvers.open()[0], "judge_anew")

        self.assertEqual([*tiers, self.tier(card)], ["", "", "silver"])

    def test_each_entry_counts_once_if_hq_is_killed_between_the_steps(self):
        hq = self.chain.hq()
        for point in ("hq.tier_reviews_gathered", "hq.mid_tier_review"):
            card = self.reviewed_card(100)
            self.chain.kill(hq)
            self.refund(self.host, self.buy(card, 900), amount=1)

            with self.chain.fault(f"{point}:1"):
                self.chain.spawn(hq)  # the entries wait at the relay, so it may die as soon as it is ready
            wait_until(lambda: self.chain.process(hq["name"]).pid is None, what="HQ dies, which")
            self.chain.start(hq)

            self.assertEqual(self.tier(card), "")
            self.buy(card, 1)
            self.assertEqual(self.tier(card), "silver")

    def test_books_without_histories_get_them_in_the_background(self):
        card = self.reviewed_card(600)
        self.chain.kill(self.chain.hq())
        # As the migration leaves them. The previous version has another hash for the same rules.
        self.chain.sql("DELETE FROM trib.tier_history; UPDATE trib.tier_review SET asked = '\\x01'")

        self.chain.start(self.chain.hq())

        wait_until(lambda: not self.chain.sql("SELECT account FROM trib.account"
                                              " EXCEPT SELECT account FROM trib.tier_history"))
        with self.journal_hidden():
            self.buy(card, 400)
            self.assertEqual(self.tier(card), "silver")

    def test_entries_that_are_booked_again_after_a_restore_count_once(self):
        card = self.reviewed_card(100)
        sale = self.buy(card, 600)
        self.chain.wait_at_rest()
        dump = self.chain.dump()
        self.buy(card, 400)
        self.refund(self.host, sale, amount=101)
        self.chain.wait_at_rest()

        self.chain.restore(dump)
        self.chain.wait_books()

        self.assertEqual(self.tier(card), "")
        self.buy(card, 1)
        self.assertEqual(self.tier(card), "silver")
