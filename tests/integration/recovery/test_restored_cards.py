"""What was decided about cards comes back after HQ's database was restored from an older backup."""

import os

import pytest

from approvers import Approvers
from cards_case import TODAY, Cards
from harness import wait_until
from restore_case import RestoreCase
from tier_rules import publish

TABLES = ("SELECT card, trib.root(account), state, no FROM trib.card_state WHERE no > 0",
          "SELECT account, merged_into, pin_no, pin_sealed, old_system, is_sent_back, points_owed FROM trib.account",
          "SELECT * FROM trib.card", "SELECT * FROM trib.taken", "SELECT * FROM trib.card_decision",
          "SELECT account, sum(principal) FROM (SELECT account, principal FROM trib.holding"
          " UNION ALL SELECT account, principal FROM trib.transit) x WHERE principal <> 0 GROUP BY 1")


@pytest.mark.extended
class Restored(Cards, RestoreCase):

    def manage(self, host, what, **body):
        body["order_no"] = self.number()
        wait_until(lambda: self.ask(host, "POST", f"cards/{what}", body)[0] == 200)

    def books(self):
        self.chain.wait_at_rest()
        return [sorted(self.chain.sql(query)) for query in TABLES]

    def resume_without_region_2(self):
        self.chain.wait_books("recovering")
        self.chain.tribctl("books", "resume", "--reason", "region 2 is offline")
        self.chain.wait_books("going_on")

    def test_no_decision_is_lost_and_none_is_made_twice(self):
        lost, found, stays = (self.booked_card(self.a, 1000) for _ in range(3))
        dump = self.night()
        gone, new = self.booked_card(self.c, 5000), self.number()
        self.hq("cards/replace", card_no=lost, new_card_no=new)
        self.hq("cards/pin", card_no=new, new_pin="2580")
        self.call(self.a, "cards/block", 200, card_no=found)
        self.manage(self.a, "unblock", card_no=found)
        refunded, sale = (self.spend(self.d, gone, 1000) for _ in range(2))
        self.order(self.d, "points/redemptions", card_no=gone, points=20, item="cup")
        with self.chain.offline(self.d):  # so the refund leaves its debt without waiting for HQ
            self.refund(self.d, refunded)
        self.manage(self.b, "merge", card_no=gone, into_card_no=stays)
        account = self.account(stays)
        self.wait_balance(account, 5000, 0, 0)
        wait_until(lambda: self.at_hq("GET", f"accounts/{account}")["points_owed"] == 10)
        self.refund(self.d, sale)
        wait_until(lambda: self.at_hq("GET", f"accounts/{account}")["points_owed"] == 20)
        self.spend(self.d, gone, 5900)
        rows = [{"card_no": self.number(), "store": "0102", "principal": 700, "last_used": TODAY},
                *({"card_no": f"1380013000{n}", "store": "0201", "principal": 300} for n in range(2))]
        taken = self.take(*rows)
        self.chain.wait_at_rest(self.b)
        self.spend(self.c, rows[0]["card_no"], 50)
        self.hq("imports/0102/back")
        wait_until(lambda: self.take(rows[0])[0].get("returned", {}).get("principal") == 650)
        before = self.books()

        self.chain.restore(dump)
        self.chain.wait_books()
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.card_redo"))
        self.assertEqual([(x["state"], x["account"]) for x in self.take(*rows[::-1], dry_run=True)][::-1],
                         list(zip(("back", "same", "same"), (x["account"] for x in taken))))
        self.assertEqual(self.books(), before)
        self.insist(self.b, "sales", card_no=new, amount=1, pin="2580")
        self.hq("cards/block", card_no=found)
        wait_until(lambda: self.seen(self.a, found)["status"] == "blocked")
        self.prove("books_restored", "audit_log_cut")

    def test_a_card_that_was_imported_again_stays_in_use_when_its_lost_return_comes_back(self):
        def send_back():
            self.hq("imports/0102/back")
            wait_until(lambda: self.take(row, dry_run=True)[0].get("returned", {}).get("points") == 5)
        chain, row = self.chain, {"card_no": self.number(), "store": "0102", "principal": 700, "points": 5}
        account = self.take(row)[0]["account"]
        chain.wait_at_rest()
        dump = self.night()
        send_back()
        chain.wait_at_rest()
        for region in (1, 2):
            chain.kill(chain.relay(region))
        chain.restore(dump)
        chain.tribctl("books", "resume", "--give-up", "--reason", "both regions have burnt down")
        chain.wait_books(epoch=1)
        send_back()
        self.take({**row, "principal": 600}, again=True)

        for region in (1, 2):
            chain.start(chain.relay(region))
        chain.wait_books()

        chain.wait_at_rest()
        self.assertEqual(tuple(self.balance(account)), (600, 0, 5))
        self.spend(self.a, row["card_no"], 50)  # too little for a point
        send_back()
        self.prove("books_restored", "audit_log_cut", "decision_lost")

    def test_no_card_is_taken_over_while_an_offline_region_may_know_of_it(self):
        card, row = self.booked_card(self.a, 1), {"card_no": self.number(), "store": "0201", "principal": 700}
        dump = self.night()
        account = self.take(row)[0]["account"]
        self.hq("cards/block", card_no=card)
        self.chain.wait_at_rest(self.a, self.c)
        self.chain.kill(self.chain.relay(2))
        self.chain.restore(dump)
        self.resume_without_region_2()
        self.hq("imports", "books_unverified", rows=[row])
        self.chain.start(self.chain.relay(2))
        self.chain.wait_books()
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.card_redo"))
        self.assertEqual((self.take(row)[0]["state"], self.balance(account)), ("same", (700, 0, 0)))
        self.prove("books_restored", "audit_log_cut")

    def test_a_closed_account_is_paid_once_despite_a_crash_and_a_restore(self):
        chain, hq = self.chain, self.chain.hq()
        publish(chain, {"name": "plans", "account_types": [{"name": "default"}], "tiers": [{"name": "gold"}],
                        "memberships": [{"id": "year", "tier": "gold", "months": 12, "price": 100}]})
        card = self.booked_card(self.a, 5000)
        account, dump = self.account(card), self.night()
        for tender in ("cash", "stored_value"):  # a day costs less than a fen, so midnight changes no amount
            year = self.order(self.a, "sales", card_no=card, membership="year",
                              tenders=[{"type": tender, "amount": 100}])
        self.top_up(self.a, card, 1700)
        sale = self.spend(self.a, card, 1000)
        # This refusal moves the receipt to b. So HQ has it twice, and refunds it only the second time.
        too_much = {"of": {"txn": year["txn"]}, "amount": 101}
        wait_until(lambda: self.ask(self.b, "POST", "refunds", {"order_no": self.number(), **too_much})[1]
                   ["error"]["code"] == "refund_exceeds_sale")
        chain.wait_at_rest()
        close = ("account", "close", account, "--expected-amount", "58.00", "--to", "cash", "--reason", "a test")

        chain.kill(hq)
        with chain.fault("hq.after_card_job:1"):
            chain.start(hq)
        wait_until(lambda: "58.00" in chain.tribctl_status(*close[:3])[1])
        chain.tribctl_status(*close)
        wait_until(lambda: chain.process("hq").pid is None)
        chain.start(hq)
        wait_until(lambda: chain.sql("SELECT outcome->>'amount' FROM trib.proposal WHERE kind = 'closing'")
                   == [["5800"]])
        before = self.books()
        chain.kill(hq)
        os.remove(os.path.join(hq["data"], "approvals"))  # it has the last proposal's number
        chain.load(dump)
        chain.start(hq)
        chain.wait_books()
        wait_until(lambda: not chain.sql("SELECT 1 FROM trib.card_redo UNION SELECT 1 FROM trib.card_due"))

        self.assertEqual(self.books(), before)
        self.assertIn("is closed", chain.tribctl_status(*close)[1])
        paid = "SELECT sum(credit - debit) FROM book.trial_balance WHERE ledger_account LIKE 'tender_clearing(HQ%'"
        self.assertEqual(chain.sql(paid), [["5800"]])
        self.prove("books_restored", "audit_log_cut")

        self.refund(self.a, sale)
        wait_until(lambda: "10.00" in chain.tribctl_status(*close[:3])[1])
        chain.tribctl_status(*close[:4], "10.00", *close[5:])  # its proposal gets the number of the lost one

        wait_until(lambda: chain.sql(paid) == [["6800"]])

    def test_no_package_is_cancelled_while_an_offline_region_may_know_of_it(self):
        publish(self.chain, {"name": "packages", "account_types": [{"name": "default"}],
                             "packages": [{"id": "wash", "uses": 10, "list": 3000, "price": 25000}]})
        gone, stays, other = (self.booked_card(host, 1) for host in (self.c, self.c, self.a))
        lot = self.order(self.c, "top-ups", card_no=gone, paid=25000, tender="cash", package="wash")["lot"]
        account = self.account(stays)
        self.manage(self.c, "merge", card_no=gone, into_card_no=stays)  # which puts the package into the pool
        wait_until(lambda: [p["holder"] for p in self.at_hq("GET", f"accounts/{account}")["packages"]] == ["HQ"])
        self.chain.wait_at_rest(self.c)
        dump, call = self.night(), f"accounts/{account}/packages/{lot}/cancel"
        first = self.hq(call, cause="customer", expected_amount=25000)
        self.hq("cards/block", card_no=other)  # by this, region 1 shows HQ that it was restored
        self.chain.wait_at_rest(self.a, self.c)
        self.chain.kill(self.chain.relay(2))
        self.chain.restore(dump)
        self.resume_without_region_2()

        self.hq(call, "books_unverified", cause="customer", expected_amount=25000)
        self.chain.start(self.chain.relay(2))
        self.chain.wait_books()
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.card_redo"))

        self.assertEqual(self.hq(call, cause="customer", expected_amount=25000), first)
        self.assertEqual(self.balance(account)[0], 25002)
        self.prove("books_restored", "audit_log_cut")

    def test_a_decision_that_needs_a_lost_region_holds_back_no_other_one(self):
        chain = self.chain
        publish(chain, {"name": "packages", "account_types": [{"name": "default"}],
                        "packages": [{"id": "wash", "uses": 10, "list": 3000, "price": 25000}]})
        chain.set_quota("refilled", 0)  # so no store's entries depend on the refund
        card, linked = self.booked_card(self.a, 100), self.number()
        account, dump = self.account(card), self.night()
        lot = self.order(self.c, "top-ups", card_no=card, paid=25000, tender="cash", package="wash")["lot"]
        chain.wait_at_rest()
        self.hq(f"accounts/{account}/packages/{lot}/cancel", cause="customer", expected_amount=25000)
        self.hq("cards/link", card_no=card, new_card_no=linked)
        self.hq("cards/block", card_no=card)
        before = self.books()
        chain.kill(chain.relay(2))
        decisions = "SELECT action FROM trib.card_decision ORDER BY no"

        chain.restore(dump)
        self.resume_without_region_2()
        self.assertEqual(chain.sql(decisions), [["block"]])
        chain.tribctl("books", "resume", "--give-up", "--reason", "region 2 has burnt down")
        wait_until(lambda: chain.sql(decisions) == [["link"], ["block"]])
        lost, = (x for x in chain.tribctl("exception", "list") if x["kind"] == "decision_lost")
        self.assertEqual(lost["account"], account)
        self.assertIn("books_unverified", chain.tribctl_status("account", "close", account)[1])
        Approvers(chain).decide(lost["id"], "close")
        wait_until(lambda: "1.00" in chain.tribctl_status("account", "close", account)[1])

        chain.start(chain.relay(2))
        chain.wait_books(epoch=3)
        self.assertEqual(self.books(), before)
        self.prove("books_restored", "audit_log_cut", "decision_lost")

    def test_a_grant_is_kept_if_its_lot_only_waits_behind_a_lost_decision(self):
        chain = self.chain
        chain.set_quota("refilled", 0)
        card = self.booked_card(self.a, 100)
        self.spend(self.a, card, 100)
        account, dump = self.account(card), self.night()
        self.top_up(self.c, card, 200)
        for fen, balance in ((-200, 0), (500, 500)):
            chain.wait_at_rest()
            chain.tribctl("account", "adjust", account, f"--principal={fen}fen", "--reason", "a test")
            self.wait_balance(account, balance)
        self.spend(self.b, card, 400)
        chain.wait_at_rest()
        chain.kill(chain.relay(2))

        chain.restore(dump)
        chain.wait_books("recovering")
        chain.tribctl("books", "resume", "--give-up", "--reason", "region 2 has burnt down")
        chain.wait_books()

        self.assertEqual(self.balance(account)[0], 100)
        self.assertCountEqual([x["kind"] for x in chain.tribctl("exception", "list")],
                              ["books_restored", "audit_log_cut", "decision_lost"])

    def resume_without_half_of_a_sweep(self):
        """One entry has moved 100 that the backup has, and 200 that only region 2 knows. Returns their new account."""
        chain = self.chain
        chain.set_quota("refilled", 0)
        gone, self.stays = self.booked_card(self.a, 1), self.booked_card(self.a, 1)
        self.spend(self.a, gone, 1)
        self.top_up(self.b, gone, 100)
        account, self.dump = self.account(self.stays), self.night()
        self.top_up(self.c, gone, 200)
        wait_until(lambda: chain.sql("SELECT sum(principal) FROM trib.holding WHERE node = 0") == [["300"]])
        self.manage(self.a, "merge", card_no=gone, into_card_no=self.stays)
        chain.wait_at_rest()
        chain.kill(chain.relay(2))
        chain.restore(self.dump)
        self.resume_without_region_2()
        wait_until(lambda: not chain.sql("SELECT 1 FROM trib.card_due_ready"))
        return account

    def test_a_merged_balance_is_moved_once(self):
        account = self.resume_without_half_of_a_sweep()

        self.chain.start(self.chain.relay(2))
        self.chain.wait_books()

        self.wait_balance(account, 301)
        self.prove("books_restored")

    def repeat_half_of_a_sweep(self):
        account = self.resume_without_half_of_a_sweep()
        self.chain.tribctl("books", "resume", "--give-up", "--reason", "region 2 has burnt down")
        wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.exception WHERE kind = 'decision_lost'"))
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.card_due"))
        return account

    def test_a_balance_that_was_swept_twice_is_spent_once_though_the_recovery_cannot_end(self):
        chain, account = self.chain, self.repeat_half_of_a_sweep()
        chain.wait_books()
        chain.kill(chain.relay(1))
        chain.start(chain.relay(2))
        chain.wait_books("recovering", epoch=3)
        chain.tribctl("books", "resume", "--reason", "now region 1 is offline")
        chain.wait_books("going_on", epoch=3)
        wait_until(lambda: not chain.sql("SELECT 1 FROM trib.card_redo"))

        self.spend(self.d, self.stays, 300)

        self.assertNotEqual(self.ask(self.d, "POST", "sales", {"order_no": "twice", "card_no": self.stays,
                                                               "amount": 100})[0], 201)
        chain.start(chain.relay(1))
        chain.wait_books(epoch=3)
        self.wait_balance(account, 1)
        self.prove("books_restored")

    def test_a_merged_balance_is_moved_once_if_a_region_returns_after_it_was_given_up(self):
        account = self.repeat_half_of_a_sweep()

        self.chain.start(self.chain.relay(2))
        self.chain.wait_books(epoch=3)

        self.chain.wait_at_rest()
        self.assertEqual(self.balance(account)[0], 301)
        self.spend(self.d, self.stays, 301)
        self.prove("books_restored")

        self.chain.restore(self.dump)  # now the notes of all sweeps come back
        self.chain.wait_books(epoch=4)

        self.chain.wait_at_rest()
        self.assertEqual(self.balance(account)[0], 0)
        self.prove("books_restored", "audit_log_cut")
