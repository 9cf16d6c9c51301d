"""Withdrawn consents, erased members and former numbers stay so when HQ's database is restored from a real dump
(IC18). test_restored_users.py shows the same for disabled users and reduced roles."""

import os
import pathlib
import unittest

import pytest

from cards_case import Cards
from harness import Numbered, wait_until
from restore_case import BackedUpChain

NAME = "王小明"


class OptOutCase(Cards, Numbered, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(BackedUpChain(stores=1, regions=1))

    def join(self, card=None):
        """The account of a new member with a consent, whom HQ knows."""
        member = {"name": NAME, "phone": f"1380013{next(self.numbers):04}", "consent": {"text": "Offers by SMS"}}
        body = {"card_no": card or self.number(), "member": member}
        opened = self.chain.till("0101", "POST", "/v1/cards", body)[2]
        self.chain.wait_booked()
        wait_until(lambda: self.member(opened["account"]))
        return opened["account"]

    def member(self, account):
        return self.at_hq("GET", f"accounts/{account}/member")["member"]

    def withdraw(self, account, expect=200):
        self.hq(f"accounts/{account}/member", expect, clear=["consent"])


@pytest.mark.extended
class OptOuts(OptOutCase):
    def dump_and_cut(self):
        """Return a dump, and cut the relay off. So only HQ's data folder learns what happens afterwards."""
        self.chain.wait_at_rest()
        dump = self.chain.dump()
        self.chain.cut(self.chain.relay(1), "reset")
        return dump

    def restore(self, dump):
        self.chain.restore(dump)
        self.chain.heal(self.chain.relay(1))
        self.chain.wait_books(epoch=1)

    def test_a_withdrawn_consent_stays_withdrawn_and_a_later_consent_stays_too(self):
        withdrawn, renewed, untouched = self.join(), self.join(), self.join()
        self.withdraw(renewed)
        self.hq(f"accounts/{renewed}/member", consent={"text": "Offers by mail"})
        self.hq(f"accounts/{untouched}/member", name="王大明")
        dump = self.dump_and_cut()
        self.withdraw(withdrawn)

        self.restore(dump)

        wait_until(lambda: self.member(withdrawn)["consent"] is None)
        self.assertEqual(self.member(withdrawn)["name"], NAME)
        self.assertEqual([self.member(a)["consent"]["text"] for a in (renewed, untouched)],
                         ["Offers by mail", "Offers by SMS"])

    def test_a_number_that_was_changed_finds_nobody_and_one_that_was_only_repeated_stays(self):
        changed, repeated = self.join(), self.join()
        old, same = "13700137001", "13700137002"
        self.hq(f"accounts/{changed}/member", phone=old)
        self.hq(f"accounts/{repeated}/member", phone=same)
        dump = self.dump_and_cut()
        self.hq(f"accounts/{changed}/member", phone="13900139000", clear=["consent"])
        self.hq(f"accounts/{repeated}/member", phone=same)

        self.restore(dump)

        wait_until(lambda: self.member(changed)["phone"] is None)
        self.assertEqual((self.member(changed)["name"], self.member(changed)["consent"]), (NAME, None))
        self.assertEqual(self.member(repeated)["phone"][-4:], same[-4:])
        wait_until(lambda: [len(self.chain.till("0101", "POST", "/v1/cards/search", {"phone": phone})[2]["accounts"])
                            for phone in (old, same)] == [0, 1], what="the store has lost the old number, which")

    def test_an_erasure_that_reached_no_relay_stays_and_a_member_who_joined_again_stays_too(self):
        erased, merged, again = self.join(), self.join(), self.join()
        self.hq(f"accounts/{again}/member/forget")
        self.hq(f"accounts/{again}/member", name="王大明")
        dump = self.dump_and_cut()
        self.hq(f"accounts/{merged}/merge", into=erased)
        self.hq(f"accounts/{erased}/member/forget")

        self.restore(dump)

        wait_until(lambda: self.at_hq("GET", f"accounts/{erased}/member")["forgotten"])
        self.assertEqual((self.member(merged), self.member(again)), (None, {"name": "王大明"}))

    def test_the_file_has_one_line_for_an_account_and_no_personal_data(self):
        account = self.join()

        for _ in range(2):
            self.withdraw(account)

        lines = pathlib.Path(self.chain.hq()["data"], "opt-outs").read_text("ascii").splitlines()
        self.assertEqual(sum(account in line for line in lines), 1)
        for line in lines:
            self.assertRegex(line, r"^[a-z2-7]{26} (consent|erasure|phone) \d+$")

    def test_a_full_file_drops_its_oldest_line(self):
        account, hq = self.join(), self.chain.hq()
        path = pathlib.Path(hq["data"], "opt-outs")
        others = self.chain.sql("WITH o AS (INSERT INTO trib.member_opt_out SELECT gen_random_uuid(), 'consent',"
                                " now() FROM generate_series(1, 10000) RETURNING account)"
                                " SELECT trib.format_account(account) FROM o")
        self.chain.kill(hq)
        path.write_text("".join(f"{other} consent 1\n" for other, in others), "ascii")
        self.chain.start(hq)

        self.withdraw(account)

        self.assertEqual([line.split()[0] for line in path.read_text("ascii").splitlines()],
                         [*(other for other, in others[1:]), account])
        self.chain.kill(hq)
        path.unlink()
        self.chain.sql("DELETE FROM trib.member_opt_out WHERE account NOT IN (SELECT account FROM trib.account)")
        self.chain.start(hq)

    def test_the_user_learns_if_the_file_cannot_be_written(self):
        account = self.join()
        obstacle = os.path.join(self.chain.hq()["data"], ".opt-outs.new")
        os.mkdir(obstacle)
        self.addCleanup(os.rmdir, obstacle)

        self.withdraw(account, "opt_out_not_noted")

        self.assertIsNone(self.member(account)["consent"])


@pytest.mark.extended
class LostMember(OptOutCase):
    def test_a_store_cannot_bring_the_consent_back_with_a_member_whom_the_backup_lacks(self):
        dump = self.chain.dump()
        account = self.join()
        self.withdraw(account)

        self.chain.restore(dump)
        self.chain.wait_books(epoch=2)

        wait_until(lambda: "name" in self.member(account))
        self.assertIsNone(self.member(account)["consent"])


@pytest.mark.extended
class ChangedInStore(OptOutCase):
    def test_a_number_that_a_store_has_changed_does_not_come_back(self):
        card = self.number()
        account = self.join(card)
        self.chain.wait_at_rest()
        dump = self.chain.dump()
        change = {"order_no": card, "card_no": card, "phone": "13900139001"}
        wait_until(lambda: self.chain.till("0101", "POST", "/v1/cards/phone", change)[0] == 200)

        self.chain.restore(dump)
        self.chain.wait_books(epoch=2)

        wait_until(lambda: self.member(account)["phone"] is None)
        wait_until(lambda: self.chain.till("0101", "POST", "/v1/cards/phone", change)[0] == 409)
        self.assertIn(("phone_removed", account),
                      [(x["kind"], x.get("account")) for x in self.at_hq("GET", "exceptions")["items"]])
