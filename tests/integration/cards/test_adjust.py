"""An adjustment of a balance takes effect with dual approval."""

import pytest

from approvers import Approvers
from harness import wait_until, with_transit
from incarnations_case import REASON
from restore_case import RestoreCase


class Adjust(RestoreCase):
    def setUp(self):
        super().setUp()
        self.approvers = Approvers(self.chain)
        self.card_no = self.card(self.a, 10000)
        self.sell(self.a, self.card_no, 2000)
        self.chain.wait_booked()
        (self.account,), = self.chain.sql("SELECT account FROM book.card")

    def propose(self, *amounts):
        return self.approvers.run("lin", "account", "adjust", self.account, *amounts, *REASON)[1]

    def approve(self, proposal):
        """Returns why it was not done, or None."""
        status, answer = self.approvers.run("zhao", "proposal", "approve", proposal["id"])
        self.assertEqual(status, 0 if answer["outcome"]["adjusted"] else 6)
        return answer["outcome"].get("why")

    def balance(self):
        self.chain.wait_in_books()
        found = with_transit(self.chain.tribctl("account", "show", self.account))
        return found["principal"], found["bonus"], found["points"]

    @pytest.mark.slow
    def test_it_is_done_wholly_or_not_at_all(self):
        self.assertIn("all to add", self.propose("--principal", "1fen", "--points", -1))
        self.assertEqual("balance_too_low", self.approve(self.propose("--principal", "-1fen", "--bonus", "-1fen")))
        proposal = self.propose("--principal", "-3000fen", "--points", -5)
        self.assertEqual(self.balance(), (8000, 0, 20))
        self.assertIsNone(self.approve(proposal))
        self.assertIsNone(self.approve(self.propose("--principal", "500fen", "--bonus", "700fen", "--points", 1)))
        self.assertEqual(self.balance(), (5500, 700, 16))
        sale = self.spend(self.c, self.card_no, 6200)
        self.insist(self.c, "refunds", of={"txn": sale["txn"]})
        self.top_up(self.a, self.card_no, 100)
        self.chain.wait_booked()
        self.chain.kill(self.a)
        self.assertEqual("holder_offline", self.approve(self.propose("--principal", "-5600fen")))
        self.chain.start(self.a)
        self.assertEqual(self.balance(), (5600, 700, 16))
        self.prove(loss=-2500)

    def test_without_an_approver_a_balance_above_the_maximum_needs_yes(self):
        limit = self.chain.tribctl("account", "show", self.account)["balance_max"]
        command = ("account", "adjust", self.account, "--bonus", f"{limit - 8000 + 1}fen", *REASON)

        status, said = self.chain.tribctl_status(*command)
        confirmed = self.chain.tribctl(*command, "--yes")

        self.assertEqual((status, confirmed["account_balance"], confirmed["balance_after"]), (1, 8000, limit + 1))
        self.assertIn(f"{limit // 100}.01 yuan, would be above this card's maximum", said)

    def test_neither_a_crash_nor_a_repeated_command_does_it_twice(self):
        chain, command = self.chain, ("admin", "account", "adjust", self.account, "--principal", "500fen", *REASON)
        chain.kill(chain.hq())
        with chain.fault("hq.after_card_job:1"):
            chain.start(chain.hq())
        self.assertEqual(self.approvers.run(*command)[0], 3)
        wait_until(lambda: chain.process("hq").pid is None)
        chain.start(chain.hq())
        wait_until(lambda: "outcome" in chain.tribctl("proposal", "show", "1"))
        self.assertIn("another reason", self.approvers.run(*command)[1])
        self.assertEqual(self.balance(), (8500, 0, 20))

    @pytest.mark.slow
    def test_books_that_are_restored_get_it_again_but_not_twice(self):
        proposal = self.propose("--principal", "500fen")
        night = self.night()
        self.approve(proposal)
        self.approve(self.propose("--principal", "-1000fen"))
        self.chain.wait_at_rest()
        self.chain.restore(night)
        self.chain.wait_books()
        wait_until(lambda: self.balance() == (7500, 0, 20))
        self.assertIn("already_decided", self.approvers.run("zhao", "proposal", "approve", proposal["id"])[1])
        self.assertIsNone(self.approve(self.propose("--bonus", "1fen")))
        self.assertEqual(self.balance(), (7500, 1, 20))
        self.prove("books_restored", "audit_log_cut", loss=-500)
