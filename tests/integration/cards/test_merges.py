"""After two accounts are merged, all that one had reaches the other, even what arrives later."""

import pytest

from cards_case import Cards, CardsCase
from harness import wait_until
from hostile import HostileCase
from wire import entries


@pytest.mark.slow
class Merges(CardsCase):
    """self.host is store C of the cases."""

    def test_G1_an_offline_store_sells_and_G2_refunds(self):
        home = self.chain.store("0101")
        card_a, card_b = self.number(), self.booked_card(self.host, 10000)
        a, b = self.call(home, "cards", card_no=card_a)["account"], self.account(card_b)
        self.top_up(self.other, card_a, 5000)
        self.chain.wait_at_rest(home, self.other, self.host)
        self.cut(self.host)
        self.hq(f"accounts/{b}/merge", into=a)
        sale = self.sell(self.host, card_b, 4000)
        self.heal(self.host)
        self.wait_balance(a, 11000, 0, 40)
        self.assertEqual((self.balance(b), self.account(card_b)), ((0, 0, 0), a))

        self.refund(self.host, sale)
        self.wait_balance(a, 15000, 0, 0)
        self.assertEqual([self.at_hq("GET", f"accounts/{x}")["points_owed"] for x in (a, b)], [0, 0])
        self.chain.wait_at_rest(self.host)
        self.prove()
        sale = self.sell(self.host, card_b, 15000)  # the issuer spends its lot under the other account
        self.wait_balance(a, 0, 0, 150)
        self.refund(self.other, sale)
        self.wait_balance(a, 15000)
        self.prove()
        self.assert_noticed("account", "merged_into = md5('')::uuid WHERE merged_into IS NULL",
                            "merged_into = NULL WHERE merged_into = md5('')::uuid")

    def test_an_offline_store_refunds_under_the_old_account_and_hands_over_the_debt(self):
        card = self.booked_card(self.host, 4000)
        a, b = self.account(self.booked_card(self.other, 100)), self.account(card)
        sale = self.sell(self.host, card, 4000)
        self.order(self.host, "points/redemptions", card_no=card, points=30, item="cup")
        self.cut(self.host)
        self.hq(f"accounts/{b}/merge", into=a)

        self.refund(self.host, sale)
        self.heal(self.host)

        self.wait_balance(a, 4100, 0, 0)
        wait_until(lambda: [self.at_hq("GET", f"accounts/{x}")["points_owed"] for x in (a, b)] == [30, 0])
        self.prove()

    def test_an_account_with_many_due_sweeps_is_checked_once(self):
        a, b = (self.chain.card_id(self.booked_card(self.host, 100)) for _ in range(2))  # also the accounts' ids

        # The transaction is rolled back, so HQ never sees these rows.
        *_, left_and_checked = self.chain.sql(f"""BEGIN; SET LOCAL track_functions = 'pl';
            INSERT INTO trib.card_due (what, account, reason)
            SELECT 'sweep', unnest(ARRAY{[a, a, b, a]}::uuid[]), 'many';
            SELECT trib.apply_cards(jsonb_agg(jsonb_build_object('what', 'done', 'no', id)))
            FROM trib.card_due WHERE reason = 'many';
            SELECT count(*), pg_stat_get_xact_function_calls('trib.sweep_giver'::regproc)
            FROM trib.card_due WHERE reason = 'many'""")

        self.assertEqual(left_and_checked, ["0", "2"])

    def test_G3_an_offline_store_takes_the_new_card_for_a_new_account(self):
        old, new = self.booked_card(self.other, 5000), self.number()
        self.cut(self.host)
        a = self.hq("cards/replace", card_no=old, new_card_no=new)["account"]
        self.assertNotEqual(self.call(self.host, "cards", card_no=new)["account"], a)
        self.top_up(self.host, new, 3000)
        self.heal(self.host)
        self.wait_balance(a, 8000)
        for host in (self.host, self.other, self.chain.store("0101")):
            self.assertEqual(self.seen(host, new)["account"], a)
        self.sell(self.host, new, 8000)
        self.prove("linked_card_opened")

    def test_the_finder_of_a_blocked_card_sets_no_pin_by_opening_it(self):
        own, lost = self.booked_card(self.other, 5000), self.number()
        a = self.hq("cards/link", card_no=own, new_card_no=lost)["account"]
        self.hq("cards/block", card_no=lost)
        with self.chain.offline(self.host):
            self.call(self.host, "cards", card_no=lost, pin="6183")
        self.chain.wait_at_rest(self.host, self.other)
        self.assertEqual((self.seen(self.host, lost)["account"], self.seen(self.other, own)["has_pin"]), (a, False))
        self.prove("linked_card_opened")

    def test_a_lane_needs_both_cards_and_a_pin_goes_along(self):
        b, a, c = (self.booked_card(self.host, 1000, **pin) for pin in ({"pin": "2846"}, {}, {"pin": "4068"}))
        self.change(self.host, "merge", "unknown_field", account=self.account(b), into_card_no=a)
        self.change(self.host, "merge", "unknown_card", card_no=b, into_card_no=self.number(), pin="2846")
        self.change(self.host, "merge", "pin_required", card_no=b, into_card_no=a)
        self.change(self.host, "merge", card_no=b, into_card_no=a, pin="2846")
        self.wait_balance(self.account(a), 2000)
        self.sell(self.host, a, 1500, "pin_required")
        self.sell(self.host, a, 1500, pin="2846")
        self.assertTrue(self.change(self.host, "merge", card_no=a, into_card_no=b)["replayed"])
        both = {"card_no": b, "into_card_no": c, "pin": "2846"}
        self.assertEqual(self.change(self.other, "merge", "pin_required", **both)["error"]["param"], "into_pin")
        self.change(self.other, "merge", "pin_wrong", into_pin="2846", **both)
        self.change(self.other, "merge", into_pin="4068", **both)
        self.wait_balance(self.account(c), 1500)
        self.sell(self.other, b, 1500, "pin_wrong", pin="2846")
        self.sell(self.other, b, 1500, pin="4068")
        self.prove()

    def test_what_a_lost_host_held_follows_when_it_is_released(self):
        a, b = (self.account(self.booked_card(host, 1000)) for host in (self.other, self.host))
        self.chain.kill(self.host)
        self.hq(f"accounts/{b}/merge", into=a)
        self.chain.wait_at_rest(self.other)
        self.replace("--release")
        self.wait_balance(a, 2000)
        self.prove()

    def test_many_lots_and_a_credit_lot_move(self):
        card, stays = self.number(), self.booked_card(self.other, 1)
        self.call(self.host, "cards", card_no=card)
        top_up, sale = self.top_up(self.host, card, 1000), self.sell(self.host, card, 60)
        self.refund(self.host, top_up, card_no=card)
        self.refund(self.host, sale)
        for _ in range(150):
            top_up = self.top_up(self.host, card, 1)
        self.change(self.host, "merge", card_no=card, into_card_no=stays)
        self.wait_balance(self.account(stays), 211)
        self.assertEqual(self.refund(self.host, top_up, card_no=card)["amount"], 1)
        self.sell(self.host, card, 210)
        self.prove()


@pytest.mark.extended
@pytest.mark.race
class Killed(CardsCase):

    def test_a_merge_goes_on_after_hq_died_in_it(self):
        a, b = (self.account(self.booked_card(host, 1000)) for host in (self.other, self.host))
        self.chain.kill(self.chain.hq())
        with self.chain.fault("hq.after_card_job:1"):
            self.chain.start(self.chain.hq())
        self.assertRaises(OSError, self.hq, f"accounts/{b}/merge", into=a)
        wait_until(lambda: self.chain.process("hq").pid is None)
        self.chain.start(self.chain.hq())
        self.wait_balance(a, 2000)
        self.assertEqual(len(self.hq(f"accounts/{b}/merge", into=a)["changes"]), 1)
        self.prove()


@pytest.mark.slow
class Hostile(HostileCase):
    n_stores = 2
    hq, at_hq, account, balance = Cards.hq, Cards.at_hq, Cards.account, Cards.balance

    def test_a_store_cannot_link_merge_or_issue(self):
        store, e = self.take("0101"), entries()
        for card in "123":
            store.open(card)
        store.header = {"card": bytes(16), "decision": e.Decision(no=9, at_ms=1)}
        lot = e.SliceEffect(lot=store.node << 42 | 9, unit=1, principal=5,
                            terms=e.LotTerms(issuer=store.node, principal=5))
        forged = [store.write("1", card_linked=e.CardLinked()),
                  store.write("2", card_changed=e.CardChanged(action=e.CARD_MERGE, into=bytes(16))),
                  store.write("3", [lot], issued=e.Issued(store=store.node))]
        store.book(1)
        self.assertEqual(self.quarantined(store), forged)
        self.prove()

    def test_a_lot_s_sum_is_checked_over_both_accounts(self):
        store, e = self.take("0102"), entries()
        store.open("A")
        store.open("B")
        lot = store.top_up("B", 1000)
        store.write("B", [e.SliceEffect(lot=lot, unit=1, principal=-1000,
                                        terms=e.LotTerms(issuer=store.node, principal=1000))],
                    slices_returned=e.SlicesReturned())
        cash = store.sale("B", 1000)
        store.book(1)
        a = self.hq(f"accounts/{self.account('B')}/merge", into=self.account("A"))["account"]
        wait_until(lambda: self.balance(a)[0] == 1000)
        forged = store.refund("B", cash, 1000, lot)
        store.book(forged)
        self.assertEqual(self.quarantined(store), [forged])
        # The sum refuses it before the comparison with its sale would.
        self.assertNotIn("its sale took", str(self.chain.sql("SELECT detail FROM trib.quarantine")))
        self.prove()
