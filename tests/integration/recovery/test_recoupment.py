"""What HQ has handed out twice after a restore is taken from the account's remaining value (MD23).

`Amounts` gives the SQL made-up entries. `AfterBooksResume` restores a real chain, and continues without a region.
"""

import pathlib

import pytest

from cards_case import Cards
from harness import wait_until
from restore_case import RestoreCase
from rows_case import ACCOUNT, HQ, NOON, OTHER_ACCOUNT, A, RowsCase
from tier_rules import publish
from wire import downs

LOT, NEWER_LOT, POINTS_LOT = 9, 10, -999912
BEFORE, LOST, AFTER, BACK = 1000, 2000, 3000, 4000  # the backup, the lost time, `books resume`, the region's return


@pytest.mark.slow
class Amounts(RowsCase):
    def entry(self, body, at_ms, principal, bonus=0, lot=LOT, account=ACCOUNT, store=HQ, of=None, **more):
        return self.add_entry(store, account=account, wall_ms=at_ms, **{body: of or {}}, **more,
                              effects=[dict(lot=lot, principal=principal, bonus=bonus)])

    def give_back(self, fen, recalled_ms):
        """The store's own clock is far ahead."""
        self.insert("trib.down_log", store=A, incarnation=1, seq=recalled_ms, head=b"", signed=b"",
                    bytes=downs().DownMessage(wall_ms=recalled_ms).SerializePartialToString())
        self.entry("slices_returned", 10 * BACK, -fen, store=A, down_seq=recalled_ms)

    def settle(self, principal, bonus=0, lot=LOT):
        """A lost grant comes back, and the pool lacks all of it. Returns the seq of the entry `made_good`."""
        self.entry("granted", BACK, -principal, -bonus, lot, of=dict(decided_ms=LOST))
        self.rows("DELETE FROM trib.holding WHERE node = 0 AND lot = {}", lot)
        self.hold(-principal, -bonus, lot, HQ)
        seq = self.entry("made_good", BACK, principal, bonus, lot)
        self.call("trib.settle", HQ, HQ, ACCOUNT, lot, "1" if lot > 0 else "2", principal, bonus, None, 0, seq)
        return seq

    def grant_twice(self, principal, bonus=0, lot=LOT):
        self.entry("granted", AFTER, -principal, -bonus, lot)
        return self.settle(principal, bonus, lot)

    def recoup(self, of_seq, principal, account=ACCOUNT):
        self.entry("recouped", BACK, -principal, 0, NEWER_LOT, account, of=dict(of_seq=of_seq))

    def hold(self, principal, bonus=0, lot=NEWER_LOT, node=A, account=ACCOUNT):
        self.insert("trib.holding", node=node, account=account, lot=lot, unit=1 if lot > 0 else 2, principal=principal,
                    bonus=bonus, issuer=HQ, issued_at=NOON, issued_principal=10**6, issued_bonus=10**6)

    def make_package(self, lot):
        self.insert("trib.lot_terms", lot=lot, account=ACCOUNT, item="massage", per_use=8000)

    def due(self):
        """(principal, bonus); (0, 0) also if no recoupment is waiting."""
        return (self.rows("SELECT DISTINCT due_principal, due_bonus FROM trib.next_recoupment(0)") or [(0, 0)])[0]

    def test_no_more_is_taken_than_the_account_has_received_since_the_lost_grant(self):
        """The pool lacks 500."""
        self.hold(1000)
        for body, at_ms, fen, more, expected in (
                ("granted", AFTER, 700, {}, 500),
                ("granted", AFTER, 500, {}, 500),
                ("granted", AFTER, 499, {}, 0),  # so a store's entry is lost
                ("moved", AFTER, 700, dict(decision=dict(at_ms=AFTER)), 500),
                ("granted", BEFORE, 700, {}, 0),
                ("granted", AFTER, 700, dict(lot=NEWER_LOT), 0),
                ("granted", BACK, 700, dict(of=dict(decided_ms=LOST + 1)), 0),
                ("moved", BACK, 700, dict(decision=dict(at_ms=LOST + 1)), 0),
                ("expired", AFTER, 700, {}, 0),
                ("adjusted", AFTER, 700, dict(decision=dict(at_ms=AFTER)), 0)):
            with self.case(body, at_ms, fen, more):
                self.entry(body, at_ms, -fen, **more)

                self.settle(500)

                self.assertEqual(self.due(), (expected, 0))

    def test_what_a_store_has_returned_since_the_lost_grant_was_not_received(self):
        self.hold(1000)
        self.entry("granted", AFTER, -700)
        for recalled_ms, fen, expected in ((LOST, 700, 500), (AFTER, 200, 500), (AFTER, 201, 0)):
            with self.case(recalled_ms, fen):
                self.give_back(fen, recalled_ms)

                self.settle(500)

                self.assertEqual(self.due(), (expected, 0))

    def test_a_return_whose_message_is_packed_counts_by_its_own_time(self):
        self.hold(1000)
        self.entry("granted", AFTER, -700)
        for at_ms, expected in ((LOST + 5000, 500), (LOST + 90000, 0)):
            with self.case(at_ms):
                self.entry("slices_returned", at_ms, -600, store=A, down_seq=7)

                self.settle(500)

                self.assertEqual(self.due(), (expected, 0))

    def test_a_repeated_adjustment_costs_nothing_though_a_refill_has_followed_it(self):
        self.hold(1000)
        self.entry("adjusted", AFTER, -450, decision=dict(at_ms=AFTER))
        self.entry("granted", AFTER, -400)

        self.settle(500)

        self.assertEqual(self.due(), (50, 0))

    def test_nobody_adjusts_the_account_meanwhile(self):
        self.insert("trib.proposal", id=1, kind="account", subject="", action="adjust", terms={}, reason="",
                    proposed_by="li")

        self.grant_twice(500)

        self.assertEqual(self.rows("SELECT DISTINCT why_not FROM trib.to_adjust(1, {})", ACCOUNT),
                         [("account_recovering",)])

    def test_nothing_is_taken_for_what_has_expired_since(self):
        self.hold(1000, 1000)
        self.hold(1000, lot=POINTS_LOT)
        for column, days, expected in (("expires", 2, (500, 100)), ("expires", -2, (500, 0)),
                                       ("principal_expires", -2, (0, 100))):
            with self.case(column, days):
                self.grant_twice(500, 100)

                self.rows(f"UPDATE trib.holding SET {column} = {{}} WHERE lot = {{}}", self.day(days), LOT)

                self.assertEqual(self.due(), expected)
        for lot, expected in ((-202001, 0), (-299912, 50)):
            with self.case(lot):
                self.grant_twice(50, lot=lot)

                self.assertEqual(self.due(), (expected, 0))

    def test_each_kind_of_value_pays_only_for_its_own_kind(self):
        self.grant_twice(500, 100)
        self.make_package(11)
        self.hold(8000, lot=11)
        self.hold(900, lot=POINTS_LOT)
        for held, expected in (((1000, 0), (500, 0)), ((0, 1000), (0, 100)), ((70, 20), (70, 20))):
            with self.case(held):
                self.hold(*held)

                self.assertEqual(self.due(), expected)

    def test_points_pay_for_points(self):
        self.grant_twice(50, lot=POINTS_LOT)
        self.hold(1000)
        self.hold(30, lot=-299912)

        self.assertEqual(self.due(), (30, 0))

    def test_a_package_gives_whole_uses_of_its_own(self):
        self.make_package(LOT)
        self.hold(50000)
        for twice, held, expected in (((6659, 1341), (66580, 13420), (6659, 1341)),
                                      ((6659, 1341), (6658, 1342), (6658, 1342)),
                                      ((13317, 2683), (6659, 1341), (6659, 1341)),
                                      ((6659, 1341), (0, 0), (0, 0)),
                                      ((1, 0), (6659, 1341), (0, 0))):
            with self.case(twice, held):
                self.grant_twice(*twice)
                self.hold(*held, lot=LOT)

                self.assertEqual(self.due(), expected)

    def test_nothing_is_taken_twice_also_after_a_merge(self):
        seq = self.grant_twice(500)
        self.rows("UPDATE trib.account SET merged_into = {} WHERE account = {}", OTHER_ACCOUNT, ACCOUNT)
        self.hold(1000, account=OTHER_ACCOUNT)

        self.recoup(seq, 200, OTHER_ACCOUNT)
        self.recoup(seq + 1, 77, OTHER_ACCOUNT)

        self.assertEqual(self.due(), (300, 0))

    def test_a_changed_exception_takes_no_more_than_the_signed_entry_has_made_good(self):
        self.hold(1000)
        self.hold(1000, account=OTHER_ACCOUNT)
        seq = self.grant_twice(500)
        for account, facts, expected in ((ACCOUNT, {"principal_due": 900}, 500), (ACCOUNT, {"seq": seq - 1}, 0),
                                         (OTHER_ACCOUNT, {}, 0)):
            with self.case(account, facts):
                self.rows("UPDATE trib.exception SET account = {}, evidence = evidence || {}", account, facts)

                self.assertEqual(self.rows("SELECT DISTINCT due_principal FROM trib.next_recoupment(0)"), [(expected,)])

    def test_closing_the_exception_gives_nothing_away(self):
        self.hold(1000)
        self.grant_twice(500)

        self.rows("UPDATE trib.exception SET state = 'closed', closed_at = now()")

        self.assertEqual(self.due(), (500, 0))

    def test_an_earlier_loss_of_the_chain_is_not_taken_with_a_later_one(self):
        self.entry("granted", AFTER, -501)
        self.settle(500)
        self.call("trib.end_recoupment", self.value("SELECT id FROM trib.exception"))
        self.hold(1000)

        for lacking, expected in ((1, 1), (7, 0)):
            with self.case(lacking):
                self.settle(lacking)

                self.assertEqual(self.due(), (expected, 0))

    def test_the_exception_stays_for_the_chains_loss_and_no_later_top_up_pays_for_it(self):
        seq = self.grant_twice(500)
        for taken, state in ((499, "open"), (500, "closed")):
            with self.case(taken):
                self.recoup(seq, taken)

                self.call("trib.end_recoupment", self.value("SELECT id FROM trib.exception"))
                self.hold(1000)

                self.assert_row("trib.exception", state=state,
                                evidence={"lot": "9", "value": 500, "seq": seq, "came_back": taken})
                self.assertEqual(self.due(), (0, 0))


RULES = {
    "name": "recoupment",
    "account_types": [{"name": "default", "offline_keep": 10000, "anonymous_max": 500000}],
    "packages": [{"id": "massage", "uses": 12, "list": 8000, "price": 79900}],
}
LOSSES = "SELECT state, evidence->>'value', evidence->>'came_back' FROM trib.exception WHERE kind = 'granted_twice'"


@pytest.mark.without_refills("it arranges what the pool has when the backup is made")
class AfterBooksResume(Cards, RestoreCase):
    """The pool has 1000 of each card. Store c spends 600 of it, the restore loses that, and b spends all 1000."""

    def pooled(self, *paid):
        card = self.card(self.a, paid[0])
        for more in paid[1:]:
            self.top_up(self.a, card, more)
        wait_until(lambda: self.chain.sql("SELECT sum(principal) FROM trib.holding JOIN book.card USING (account)"
                                          f" WHERE node = 0 AND {self.chain.is_card(card)}") == [["1000"]])
        return card

    def wait_losses(self, *expected):
        try:
            wait_until(lambda: sorted(self.chain.sql(LOSSES)) == list(expected))
        except AssertionError:
            self.assertEqual(sorted(self.chain.sql(LOSSES)), list(expected))

    @pytest.mark.slow
    def test_each_card_ends_as_without_the_restore_unless_it_has_spent_more_than_it_had(self):
        publish(self.chain, RULES)
        cards = one_lot, two_lots, emptied = self.pooled(11000), self.pooled(10000, 1000), self.pooled(11000)
        dump = self.night()
        for card in cards:
            self.spend(self.c, card, 600)
        self.resume_without_region_2(dump)
        for card in cards:
            self.spend(self.b, card, 1000)
        self.sell(self.a, emptied, 9800)

        self.heal_region_2()
        self.wait_losses(["closed", "600", "600"], ["closed", "600", "600"], ["open", "600", "200"])
        self.top_up(self.a, emptied, 700)
        self.chain.restart(self.chain.hq())

        self.assertEqual([self.of_card(one_lot), self.of_card(two_lots)], [9400, 9400])
        self.spend(self.a, one_lot, 9400)
        self.prove("books_restored", "granted_twice", loss=400)
        self.assertEqual([self.of_card(one_lot), self.of_card(emptied)], [0, 700])
        self.assertNotIn("recoupment_put_off", pathlib.Path(self.chain.log("hq")).read_text("utf-8"))

    @pytest.mark.extended
    def test_it_waits_for_an_offline_holder_and_a_second_restore_takes_nothing_more(self):
        publish(self.chain, RULES)
        card = self.pooled(11000)
        dump = self.night()
        self.spend(self.c, card, 600)
        self.resume_without_region_2(dump)
        self.spend(self.b, card, 1000)
        self.cut(self.a)

        self.heal_region_2()
        self.wait_losses(["open", "600", ""])
        self.hq(f"accounts/{self.account(card)}/close", "books_unverified", cause="customer", expected_amount=10000,
                to="cash")
        self.chain.restart(self.chain.hq())
        self.chain.heal(self.a)
        self.wait_losses(["closed", "600", "600"])
        self.resume_without_region_2(dump)
        self.heal_region_2(epoch=3)

        self.prove("books_restored", "audit_log_cut")
        self.assertEqual(self.of_card(card), 9400)

    @pytest.mark.extended
    def test_a_use_that_was_granted_twice_is_taken_from_its_package(self):
        publish(self.chain, RULES)
        card = self.number()
        self.call(self.a, "cards", card_no=card)
        self.top_up(self.a, card, 79900, package="massage")
        dump = self.night()
        self.insist(self.c, "sales", card_no=card, package="massage", uses=1)
        self.resume_without_region_2(dump)
        self.insist(self.b, "sales", card_no=card, package="massage", uses=1)

        self.heal_region_2()

        self.wait_losses(["closed", "8000", "8000"])
        self.prove("books_restored")
        self.assertEqual([p["uses_left"] for p in self.seen(self.a, card)["packages"]], [10])
        total = wait_until(lambda: not (report := self.at_hq("GET", "reports/stored-value"))["unsummed_count"] and
                           report["total"])
        self.assertEqual((total["package_principal"], total["package_bonus"]), (total["principal"], total["bonus"]))
