"""A dump and the minute's copy bring back what HQ's machine had: entries, decisions, staff and members.

The tests make and restore the copy with trib-backup's own functions and statements, but without restic and systemd.
installed/test_backup.py runs the whole command."""

import datetime
import os
import uuid

import pytest

from approvers import Approvers
from cards_case import Cards
from harness import http, wait_until
from incarnations_case import REASON
from rows_case import ACCOUNT, NOON, OTHER_ACCOUNT, RowsCase, at
from saved_machine import SavedMachine
from trib_backup import result

MEMBERS = ("SELECT account, entered_for, sealed, phone FROM trib.member_change", "SELECT * FROM trib.member_opt_out",
           "SELECT account, at FROM trib.phone_change", "SELECT account FROM trib.member_forgotten")
BOOKS = ("SELECT * FROM trib.card_decision", "SELECT staff, is_disabled FROM trib.staff",
         "SELECT account, principal + bonus + in_transit, points FROM book.account_balance")


class CopyCase(Cards, SavedMachine):
    def join(self, host, phone, paid):
        """The card of a new member, whose record HQ has."""
        card = self.booked_card(host, paid, member={"name": "王小明", "phone": phone, "consent": {"text": "SMS"}})
        wait_until(lambda: self.at_hq("GET", f"accounts/{self.account(card)}/member")["member"])
        return card

    def found_by(self, phone):
        return [x["account"] for x in self.call(self.other, "cards/search", 200, phone=phone)["accounts"]]

    def read(self, queries):
        self.chain.wait_at_rest()
        return [sorted(self.chain.sql(query)) for query in queries]

    def prove(self, *exceptions, **more):
        super().prove("books_restored", "machine_restored", *exceptions, **more)


@pytest.mark.slow
class LostMachine(CopyCase):
    def test_entries_members_blocks_and_dismissals_come_back_and_no_entry_is_late(self):
        chain = self.chain
        moved, erased, again, gone = (self.join(self.own, f"1380013000{n}", 1000) for n in range(4))
        chain.tribctl("staff", "add", "0101", "7", "--name", "小李", "--rights", "sell", *REASON)
        self.back_up()
        new = self.join(self.own, "13900139001", 50000)
        self.insist(self.other, "top-ups", card_no=new, paid=20000, tender="cash")
        self.refund(self.own, self.spend(self.own, new, 60000), amount=55000)
        self.spend(self.other, new, 30000)
        self.hq("cards/block", card_no=erased)
        self.hq(f"accounts/{self.account(moved)}/member", phone="13900139002", clear=["consent"])
        self.hq(f"accounts/{self.account(gone)}/merge", into=self.account(new))
        for card in (erased, again):
            self.hq(f"accounts/{self.account(card)}/member/forget")
        chain.wait_at_rest()
        self.hq(f"accounts/{self.account(again)}/member", name="王大明", phone="13900139003")
        self.hq("stores/0101/staff/7/disable")
        self.lost.append(chain.add_store("0103", 1))
        newer = self.join(self.lost[1], "13900139004", 700)
        self.copy()
        before = self.read(BOOKS + MEMBERS)

        self.lose_and_restore()
        chain.wait_books()
        self.replace_lost_hosts()

        self.assertEqual(self.read(BOOKS + MEMBERS), before)
        self.assertEqual([self.found_by(f"1390013900{n}") for n in (1, 2, 3, 4)],
                         [[self.account(card)] for card in (new, moved, again, newer)])
        self.assertEqual([self.found_by(f"1380013000{n}") for n in range(4)], [[]] * 4)
        self.assertEqual(chain.sql("SELECT seq FROM trib.entry WHERE kind = trib.kind_no('booked_late')"), [])
        self.assertEqual(self.spend(self.own, new, 36000)["balance"]["principal"], 0)
        self.sell(self.own, erased, 1, "card_blocked")
        self.prove("audit_log_cut")


@pytest.mark.extended
class LastMinute(CopyCase):
    def test_the_copy_does_not_grow_with_what_the_dump_has(self):
        card, sizes = self.booked_card(self.own, 2000), []
        for _ in range(3):
            self.back_up()
            for _ in range(600):  # more than one step of the relay
                self.spend(self.own, card, 1)
            sizes.append(self.copy())

        self.lose_and_restore()
        self.chain.wait_books()

        self.assertLess(sizes[2], sizes[0] * 1.2)
        self.assertEqual(self.of_card(card), 200)

    def test_a_store_that_was_offline_gets_its_messages_and_is_not_waited_for_after_resume(self):
        chain, card = self.chain, self.booked_card(self.other, 1000)
        self.cut(self.other)
        self.hq("cards/block", card_no=card)
        self.back_up(self.own)
        own = self.booked_card(self.own, 500)
        self.copy(self.own)

        self.lose_and_restore()
        chain.wait_books("recovering")
        chain.tribctl("books", "resume", *REASON)
        chain.wait_books("going_on")
        self.replace_lost_hosts()
        self.spend(self.own, own, 500)
        self.heal(self.other)

        chain.wait_books()
        wait_until(lambda: self.seen(self.other, card)["status"] == "blocked")
        self.prove()

    def test_each_entry_that_needs_the_lost_minute_has_a_remedy_that_restores_its_card(self):
        old = self.booked_card(self.own, 1000)
        self.back_up()
        self.copy()
        new = self.booked_card(self.own, 500)
        self.top_up(self.own, old, 4000)
        self.insist(self.other, "top-ups", card_no=new, paid=20000, tender="cash")
        self.spend(self.other, old, 2500)
        self.chain.wait_at_rest()

        self.lose_and_restore()
        self.chain.wait_books()
        self.replace_lost_hosts()
        top_up, sale = self.database.json(result.QUARANTINED_SQL, dumped_at="-infinity")
        older = self.database.json(result.QUARANTINED_SQL, dumped_at="infinity")

        self.assertEqual([(e["kind"], e["amount"], e["card"] and e["card"][-3:]) for e in (top_up, sale)],
                         [("top_up", 20000, None), ("sale", 2500, old[-3:])])
        self.assertRegex(result.remedy_of(top_up), "^Open this card again.*Recheck.*never take it off")
        self.assertRegex(result.remedy_of(sale), "^Choose Recheck.*Write off")
        self.assertEqual({result.remedy_of(entry)[:26] for entry in older}, {"It may have another cause."})
        self.call(self.own, "cards", card_no=new)
        for card, paid in ((new, 500), (old, 4000)):
            self.insist(self.own, "top-ups", card_no=card, paid=paid, tender="cash")
        self.wait_for(self.own)
        users = Approvers(self.chain)
        users.decide(top_up["exception"], "judge_anew")
        self.assertIn("stopped_at", users.decide(sale["exception"], "judge_anew"))
        users.write_off(sale["exception"])
        (lacked,), = self.chain.sql("SELECT sum(debit - credit) FROM book.trial_balance"
                                    " WHERE unit = 'money' AND ledger_account LIKE 'chain_loss%'")
        self.chain.tribctl("account", "adjust", self.account(old), "--principal", f"-{lacked}fen", *REASON)
        self.assertEqual((self.of_card(new), self.of_card(old)), (20500, 2500))
        self.prove("grant_lost")

    def test_the_relay_refuses_cuts_that_it_cannot_read_and_a_call_without_its_token(self):
        url = self.relay["url"] + "/v1/spool-copy"

        statuses = [http(url, "POST", self.relay["token"], {"cuts": cuts})[0]
                    for cuts in (None, [[1, 1, -1, 0]], [[1, 1, 1]])]

        self.assertEqual([*statuses, http(url, "POST", None, {"cuts": []})[0]], [400, 400, 400, 401])
        self.assertFalse(os.path.exists(f"{self.relay['data']}/spool.copy"))


@pytest.mark.slow
class Members(RowsCase):
    """A database may be newer than the copy: Barman's is, and so is one on another machine."""

    def change(self, no, account=ACCOUNT):
        self.insert("trib.member_change", no=no, account=account, entered_for=account, source=0, at=NOON,
                    sealed=uuid.uuid4().bytes)

    def numbers(self):
        return [no for no, in self.rows("SELECT no FROM trib.member_change ORDER BY no")]

    def test_only_members_with_a_newer_change_are_copied_and_their_numbers_are_not_used_again(self):
        for no, account in ((1, ACCOUNT), (2, OTHER_ACCOUNT), (900, ACCOUNT)):
            self.change(no, account)
        (saved,), = self.call_rows("trib.copy_members", 2)
        self.rows("DELETE FROM trib.member_change WHERE no = 900")

        for _ in range(2):
            self.call("trib.restore_member", saved)

        self.assertEqual(self.numbers(), [1, 2, 900])
        self.assertGreater(self.value("SELECT nextval(pg_get_serial_sequence('trib.member_change', 'no'))"), 900)

    def test_a_later_change_stays(self):
        self.change(1)
        saved = self.call("trib.copy_members", 0)
        self.change(2)

        self.call("trib.restore_member", saved)

        self.assertEqual(self.numbers(), [1, 2])

    def test_a_later_erasure_stays(self):
        self.insert("trib.member_forgotten", account=ACCOUNT, at=at(-1), keep_until=datetime.date.min)
        self.change(1)
        saved = self.call("trib.copy_members", 0)
        self.call("trib.erase_record", ACCOUNT, 0)
        self.rows("UPDATE trib.member_forgotten SET at = {}", at(1))

        self.call("trib.restore_member", saved)

        self.assertEqual(self.numbers(), [])
