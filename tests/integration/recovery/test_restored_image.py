"""A host's disk is restored from an older image. The host continues by itself as the next incarnation."""

import contextlib
import json
import os

import pytest

import outputs
from approvers import Approvers
from clones_case import ClonesCase
from harness import http, wait_until
from incarnations_case import REASON
from tier_rules import RULES, TEA, publish


class RestoredCase(ClonesCase):
    """The image knows a card with 1000. Afterwards 600 of it were spent, and that is booked."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.chain.restart_with(cls.chain.hq(), "clone_quiet_s = 1")
        cls.chain.restart_with(cls.chain.hq(), "quota_check_s = 1")

    def setUp(self):
        super().setUp()
        self.old = self.card(self.host, 1100)
        self.common = self.sell(self.host, self.old, 100)
        self.yesterday = self.live_image()
        self.lost = self.sell(self.host, self.old, 600, order_no="lost")
        self.wait_for(self.host)
        self.wait_known()

    def restore_without_line(self):
        self.cut(self.host)
        self.restore(self.yesterday)


@pytest.mark.extended
class Restored(RestoredCase):

    def test_H9_with_the_line_up_it_goes_on_holding_nothing(self):
        self.restore(self.yesterday)
        self.wait_incarnation(self.host, 2)
        self.wait_incarnations(("ending", 400), ("active", 0))
        self.assertEqual(self.sell(self.host, self.old, 600, order_no="lost")["txn"], self.lost["txn"])
        self.sell(self.host, self.old, 400, "insufficient_here")
        self.release()
        self.wait_incarnations(("ending", 0), ("active", 0))
        self.sell(self.host, self.old, 400)
        self.assertTrue(os.path.exists(os.path.join(self.host["data"], "journal.old-1.db")))
        self.prove("journal_copied")

    def test_it_goes_on_also_if_the_journal_has_the_columns_of_the_next_release(self):
        with contextlib.closing(outputs.database(os.path.join(self.yesterday, "journal.db"))) as db:
            (version,), = db.execute("PRAGMA user_version")
            db.executescript(f"ALTER TABLE lane ADD COLUMN later TEXT; PRAGMA user_version = {version + 1}")

        self.restore(self.yesterday)

        self.wait_incarnation(self.host, 2)
        self.top_up(self.host, self.old, 100)

    def test_with_the_line_down_the_witness_stops_every_order_and_every_second_try(self):
        witness = http(f"{self.host['url']}/v1/health", token=self.host["token"])[1]["Trib-Witness"]
        self.restore_without_line()
        for path, body in (("sales", {"order_no": "w", "card_no": self.old, "amount": 1}),
                           ("top-ups", {"order_no": "w", "card_no": self.old, "paid": 1, "tender": "cash"}),
                           ("cards", {"card_no": "77"})):
            status, headers, answer = http(f"{self.host['url']}/v1/{path}", "POST", self.host["token"], body,
                                           {"Trib-Witness": witness})
            self.assertEqual((status, answer["error"]["code"]), (503, "journal_rolled_back"))
            witness = headers["Trib-Witness"]
        self.chain.heal(self.host)
        self.wait_incarnation(self.host, 2)
        self.top_up(self.host, self.old, 100, headers={"Trib-Witness": witness})
        self.prove("journal_copied")

    def test_without_a_witness_all_of_the_wrong_branch_is_booked(self):
        self.restore_without_line()
        new, phone = f"7{self.code}", "13800138000"
        self.call(self.host, "cards", card_no=new, member={"name": "王芳", "phone": phone})
        self.top_up(self.host, new, 5000, order_no="paid")
        sale = self.sell(self.host, new, 800, order_no="bought")
        self.refund(self.host, sale, amount=300)
        self.refund(self.host, sale, amount=50, order_no="undone")
        self.call(self.host, "orders/undone/cancel", 200, verb="refund")
        self.refund(self.host, self.top_up(self.host, new, 70), card_no=new)
        self.refund(self.host, self.common)
        self.sell(self.host, self.old, 900)  # only 500 of it are still there
        self.chain.heal(self.host)

        self.wait_incarnation(self.host, 3)
        self.wait_incarnations(("ending", 0), ("ended", 0), ("active", 0))
        self.assertEqual((self.of_card(self.old), self.of_card(new)), (0, 4500))
        self.top_up(self.host, new, 5000, order_no="paid")  # a repeat
        self.refund(self.host, sale, "missing_field")  # its txn may be another sale's
        self.order(self.host, "refunds", of={"store": self.code, "order_no": "bought"})
        self.assertEqual(len(self.call(self.host, "cards/search", 200, phone=phone)["accounts"]), 1)
        self.wait_for(self.host)
        self.sell(self.other, new, 5000)
        self.prove("journal_copied", "spent_twice", loss=400)
        self.assertEqual(self.of_card(new), 0)

    def test_no_store_refunds_another_sale_by_a_number_of_the_branch(self):
        self.restore_without_line()
        txns = [self.top_up(self.host, self.old, 10, order_no=f"wrong{n}")["txn"] for n in range(3)]
        self.chain.heal(self.host)
        self.wait_incarnation(self.host, 3)
        self.wait_incarnations(("ending", 400), ("ended", 0), ("active", 0))
        self.wait_ambiguous_known()

        for host in self.host, self.other:
            self.refund(host, self.lost, "missing_field")
            self.refund(host, self.common, amount=10)
        for words, options in ("Two receipts may have this txn", ()), ("no booked top-up", ("--yes",)):
            self.assertIn(words, self.chain.tribctl_status("store", "refund", txns[0], *options, *REASON)[1])
        self.order(self.other, "refunds", of={"txn": self.lost["txn"], "confirmed": True}, amount=100)
        self.order(self.host, "refunds", of={"store": self.code, "order_no": "lost"}, amount=100)

        self.assertEqual(txns[0], self.lost["txn"])
        self.assertEqual(self.chain.sql("SELECT last_seq - first_seq, sent_seq - first_seq FROM trib.ambiguous_txn"
                                        f" WHERE code = '{self.code}'"), [["2", "2"]])
        for number, booked in ("wrong0", f"{self.code}-2-1"), ("lost", txns[0]):
            payment = f"json_populate_record(NULL::crm.payment, '{json.dumps({'number': number, 'txn': txns[0]})}')"
            self.assertEqual(self.chain.sql(f"SELECT book.txn_of_payment({payment})"), [[booked]])
        self.prove("journal_copied")

    @pytest.mark.slow
    def test_the_branchs_second_refund_is_booked_after_the_receipt_has_moved(self):
        self.refund(self.host, self.common, amount=60)
        with self.chain.fault("store.next_journal_written:1"):  # after the fence, before it sends the branch
            self.restore_without_line()
        self.refund(self.host, self.common)
        self.chain.heal(self.host)
        wait_until(lambda: self.chain.process(self.host["name"]).pid is None)
        self.refund(self.other, self.common)
        self.wait_for(self.other)

        self.chain.start(self.host)

        self.wait_incarnation(self.host, 3)
        self.prove("journal_copied", "refunded_twice", loss=100)

    def test_the_branchs_cancelled_second_refund_costs_nothing_and_leaves_nothing_to_refund(self):
        self.refund(self.host, self.common)
        self.wait_for(self.host)
        self.restore_without_line()
        self.refund(self.host, self.common, amount=30, order_no="undone")
        self.call(self.host, "orders/undone/cancel", 200, verb="refund")

        self.chain.heal(self.host)
        self.wait_incarnation(self.host, 3)

        self.prove("journal_copied", "refunded_twice", "refunded_twice", loss=0)  # the second reports the reversal
        self.refund(self.other, self.common, "refund_exceeds_sale", amount=30)
        self.assertEqual(self.of_card(self.old), 500)

    def test_a_write_off_on_the_branch_first_takes_what_the_old_incarnation_holds(self):
        with contextlib.closing(outputs.database(os.path.join(self.yesterday, "journal.db"))) as journal:
            journal.executescript("UPDATE slice SET principal = 5000, issued_principal = 5000 WHERE unit = 1")
        self.restore_without_line()
        self.sell(self.host, self.old, 5000)
        self.chain.heal(self.host)
        self.wait_incarnation(self.host, 3)
        self.wait_ambiguous_known()
        self.refund(self.other, self.lost, "missing_field")  # the sale in quarantine was printed with its txn
        Approvers(self.chain).write_off(
            self.chain.sql("SELECT id FROM book.exception WHERE kind = 'quarantined'")[0][0])
        self.prove("journal_copied", "quarantined", loss=4600)
        self.assertEqual(self.of_card(self.old), 0)

    def test_a_machine_that_is_not_known_waits_for_an_operator(self):
        self.chain.kill(self.chain.hq())
        self.restore_without_line()
        self.chain.kill(self.chain.relay(1))  # or it would report the run again
        self.chain.sql("DELETE FROM trib.claim")
        self.chain.start(self.chain.hq())
        self.chain.start(self.chain.relay(1))
        self.chain.heal(self.host)
        self.accept(self.wait_stopped(self.host))
        self.wait_incarnation(self.host, 2)
        self.prove("journal_copied")


@pytest.mark.extended
class Entitlements(RestoredCase):

    def quote(self):
        return self.call(self.host, "quotes", 200, card_no=self.old, lines=TEA, tenders=[{"type": "cash"}])["payable"]

    def discounted(self):
        """Buy tea; returns whether it cost less."""
        tenders = [{"type": "cash", "amount": self.quote()}]
        return self.order(self.host, "sales", card_no=self.old, lines=TEA, tenders=tenders)["payable"] < 10000

    def test_the_discounts_and_memberships_of_both_branches_count(self):
        publish(self.chain, {**RULES, "prices": [],
                             "promotions": [{"id": "off", "type": "fixed", "value": 100, "budget": {"count": 5}}],
                             "memberships": [{"id": "month", "tier": "gold", "months": 1, "price": 10}]})
        given = [self.discounted()]
        self.yesterday = self.live_image()
        given.append(self.discounted())
        self.restore_without_line()
        given += [self.discounted(), self.discounted()]
        kept, gone = (self.order(self.host, "sales", card_no=self.old, membership="month") for _ in range(2))
        self.refund(self.host, gone)
        self.refund(self.host, kept, amount=10, order_no="undone")
        self.call(self.host, "orders/undone/cancel", 200, verb="refund")

        self.chain.heal(self.host)
        self.wait_incarnation(self.host, 3)
        self.chain.tribctl("rules", "budgets")  # which sums the entries at once
        wait_until(lambda: self.quote() < 10000)
        given.append(self.discounted())

        self.assertEqual((given, self.discounted()), ([True] * 5, False))
        wait_until(lambda: self.call(self.host, "cards/search", 200, card_no=self.old)["accounts"][0]["paid_until"]
                   == {"gold": kept["membership"]["last_day"]})
        wait_until(lambda: self.chain.tribctl("rules", "budgets", "--store", self.code)[0]["used_count"] == 5)
        self.prove("journal_copied")


@pytest.mark.extended
@pytest.mark.race
class Killed(RestoredCase):

    def die_at(self, node, point):
        with self.chain.fault(point):
            self.chain.spawn(node)
        wait_until(lambda: self.chain.process(node["name"]).pid is None, what=f"it dies at {point}, which")

    def test_host_and_hq_die_at_each_step_and_the_top_up_is_booked_once(self):
        self.restore_without_line()
        self.top_up(self.host, self.old, 5000)
        self.chain.kill(self.chain.hq())
        self.chain.heal(self.host)
        for _ in ("promised", "certified", "fenced"):
            self.die_at(self.chain.hq(), "hq.mid_next_incarnation:1")
        self.chain.kill(self.host)
        self.chain.start(self.chain.hq())
        self.die_at(self.host, "store.next_journal_written:1")
        for n in (1, 2, 3, 4, 2):  # before each of the five renames; the last start skips three
            self.die_at(self.host, f"store.mid_next_incarnation:{n}")
        self.chain.start(self.host)
        self.wait_incarnation(self.host, 3)
        self.assertEqual(self.of_card(self.old), 5400)
        self.prove("journal_copied")
