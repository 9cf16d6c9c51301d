"""Shows what a thief can do with a host and its valid keys, and how HQ shuts that host out."""

import pytest

from approvers import Approvers
from harness import wait_until
from hostile import DAY, NOW_MS
from incarnations_case import REASON, IncarnationsCase, findings
from wants_case import LIMIT, Store, WantsCase
from wire import entries

DAY_MS = 86400000


@pytest.mark.slow
class ShutOut(IncarnationsCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.approvers = Approvers(cls.chain)

    def wait_refused(self, host):
        wait_until(lambda: {("link_refused", None), ("link_revoked", None)} & set(findings(host)))

    def test_what_a_relay_brings_afterwards_waits_for_two_users(self):
        card, relay = self.card(self.host, 5000), self.chain.relay(1)
        self.wait_for(self.host)
        self.chain.cut(relay, "reset")
        self.addCleanup(self.chain.heal, relay)
        self.sell(self.host, card, 1000)  # before the theft
        self.top_up(self.host, card, 90000, order_no="next")
        self.card(self.host, 90000)
        self.wait_for(self.host, "relayed")
        self.chain.tribctl("store", "revoke", self.code, "--yes", *REASON)
        self.chain.heal(relay)
        self.wait_refused(self.host)
        wait_until(lambda: len(self.approvers.open()) == 4)
        honest, first, _, last = self.approvers.open()
        self.assertEqual(self.of_card(card), 5000)
        new = self.replace()
        self.top_up(new, card, 100, order_no="next")

        self.assertEqual(self.approvers.decide(honest, "judge_anew")["closed"], 1)
        self.assertEqual(self.approvers.decide(first, "discard", "--through", last)["closed"], 3)
        self.wait_incarnations(("revoked", 4000), ("active", 100))
        self.release()
        self.sell(self.other, card, 4100)
        self.prove(*["quarantined"] * 4)
        self.assertEqual((self.approvers.open(), self.of_card(card)), ([], 0))

    def test_it_stays_out_when_all_restart(self):
        card = self.card(self.host, 5000)
        self.wait_for(self.host)
        new = self.replace("--stolen", "--release")
        self.wait_refused(self.host)
        self.top_up(self.host, card, 90000)
        for node in (self.chain.hq(), self.chain.relay(1), self.host):
            self.chain.kill(node)
            self.chain.start(node)
        self.wait_refused(self.host)
        self.card(new, 1)
        self.wait_for(new)
        self.sell(new, card, 5000)
        self.prove()
        self.assertEqual(self.of_card(card), 0)

    def test_a_host_that_was_only_replaced_can_be_revoked_later(self):
        self.cut(self.host)
        self.replace()
        self.assertEqual(self.chain.tribctl_status("store", "revoke", self.code, "--incarnation", "3", *REASON)[0], 1)
        for _ in range(2):
            self.chain.tribctl("store", "revoke", self.code, "--incarnation", "1", *REASON)
        self.wait_incarnations(("revoked", 0), ("active", 0))
        self.prove()

    def test_incarnations_are_listed_and_named_by_number(self):
        self.cut(self.host)
        self.replace()
        self.wait_incarnations(("ending", 0), ("active", 0))
        tribctl, status = self.chain.tribctl, self.chain.tribctl_status

        listed = tribctl("store", "incarnations", self.code)
        unknown = [status("store", verb, self.code, "--incarnation", "3", *REASON)[0] for verb in ("revoke", "release")]
        tribctl("store", "revoke", self.code, "--incarnation", "1", *REASON)

        self.assertEqual([row["incarnation"] for row in listed], [1, 2])
        self.assertEqual(unknown, [1, 1])  # HQ refuses; an unknown option would give 2
        self.wait_incarnations(("revoked", 0), ("active", 0))


@pytest.mark.without_refills("it arranges how much a store must fetch")
class AtTheTill(IncarnationsCase):
    def limit(self, *words):
        return self.chain.tribctl("store", "limit", *words)

    def test_a_till_learns_the_limit_and_whom_to_call(self):
        self.chain.restart_with(self.chain.hq(), "contact = Ms Lin, 555 0100")
        card, own = self.card(self.other, 5000), self.card(self.host, 100000)
        self.wait_for(self.other)
        self.wait_for(self.host)
        self.limit("--set", "2000fen", *REASON)
        self.sell(self.host, card, 1000)
        self.assertEqual(self.sell(self.host, card, 1, "store_limit_reached")["error"]["contact"], "Ms Lin, 555 0100")
        self.sell(self.host, own, 100000)

        top_up = self.top_up(self.host, own, 900)
        self.refund(self.other, self.sell(self.other, own, 400))
        self.wait_for(self.other)
        self.chain.set_quota("fetched_own", 0, store=self.code)
        self.refund(self.host, top_up, "store_limit_reached", card_no=own)  # and not: 500 paid out
        self.chain.set_quota("fetched_own", "default", store=self.code)
        self.assertEqual(self.limit(self.code, "--set", "9000fen", *REASON), {
            "store": self.code, "away_limit": 9000, "by_default": False, "needed": 2000, "last_day": 1000,
            "last_hour": 1000, "own_limit": None, "own_last_day": 0, "points_limit": None, "points_last_day": 0})
        self.assertEqual(self.refund(self.host, top_up, card_no=own)["amount"], 900)
        self.assertEqual(self.limit(self.code, "--set", "default", *REASON)["away_limit"], 2000)

        self.wait_for(self.host)
        self.sell(self.replace(), card, 1000, "store_limit_reached")
        self.sell(self.replace("--stolen"), card, 1000, "store_limit_reached")  # the first host took it
        self.prove("quota_exceeded", "store_limit_half", "store_limit_reached")


@pytest.mark.slow
@pytest.mark.without_refills("its scripted hosts put value into the pool by hand")
class Table(WantsCase):
    """A host that signs well and lies: each test takes a new one. Store `a` is honest."""

    n_stores = 10
    codes = iter(range(104, 111))

    def setUp(self):
        self.stores = (self.a,)
        super().setUp()
        self.thief = Store(self.chain, self.relay, f"{next(self.codes):04d}")
        self.stores += (self.thief,)

    def ends_with(self, *kinds):
        def found():
            return [kind for kind, in self.chain.sql(
                f"SELECT kind FROM book.exception WHERE store IN ('0101', '{self.thief.code}')"
                " AND kind <> 'down_stalled' ORDER BY kind")]  # these stores ack no message
        self.relay.pump(lambda: len(found()) >= len(kinds), "the exceptions")
        self.assertEqual(found(), list(kinds))
        self.prove()

    def gets(self, want):
        """Whether the thief's want is granted; if not, the limit must be why."""
        self.relay.pump(lambda: want in self.thief.ends or any(
            want in (m.grant.want, m.receipt_grant.want) for m in reversed(self.thief.messages)), "an end", 60)
        if want in self.thief.ends:
            self.assertEqual(self.thief.ends[want].code, LIMIT)
        return want not in self.thief.ends

    def takes(self, card, fen):
        return self.gets(self.thief.want(card, fen, 60000))

    def fill_pool(self, cards, paid):
        for card in cards:
            self.a.open(card)
            self.a.give_back(card, self.a.top_up(card, paid), paid)
            if self.a.log.end - self.a.sent > 200 or card == cards[-1]:
                self.a.sync()

    def pass_hours(self, hours):
        self.chain.sql("WITH d AS (DELETE FROM trib.away RETURNING *) INSERT INTO trib.away SELECT store,"
                       f" minute - interval '{hours} hours', incarnation, fen, receipts, own_fen, points"
                       " FROM d ORDER BY minute")

    @pytest.mark.race
    def test_400_cards_at_once_and_a_restart(self):
        cards, got = [f"many{i}" for i in range(400)], 0
        self.fill_pool(cards, 11000)
        for some in (cards[:200], cards[200:]):  # a store may have 256 wants under way
            got += sum([self.gets(want) for want in [self.thief.want(card, 11000, 60000) for card in some]])
        self.assertEqual(got, 45)
        self.restart_hq()
        self.assertEqual([self.takes(cards[-1], fen) for fen in (5001, 5000, 1)], [False, True, False])
        self.ends_with("store_limit_half", "store_limit_reached")

    def test_only_what_was_granted_counts_as_returned(self):
        lot, thief = self.pool("back", 500000), self.thief
        self.pool("back more", 1000)
        self.assertTrue(self.takes("back", 500000))
        thief.apply()
        thief.give_back("back", thief.top_up("back", 90000), 90000)
        thief.give_back("back", lot, 700)
        thief.sync()
        self.assertEqual([self.takes("back more", fen) for fen in (701, 700)], [False, True])
        self.ends_with("store_limit_half", "store_limit_reached")

    def test_60_days_just_below_the_limit_do_not_raise_it(self):
        cards, thief = [f"daily{i}" for i in range(184)], self.thief
        self.fill_pool(cards, 400000)
        for day in range(61):
            for hours in (25, 2, 2):
                self.pass_hours(hours)
                self.assertTrue(self.takes(cards.pop(), 333000), day)
            thief.apply()
            thief.sale(cards[0], 500000, thief.top_up(cards[0], 500000))
            thief.sync()
        self.pass_hours(2)
        self.assertEqual([self.takes(cards[0], fen) for fen in (1001, 1000)], [False, True])
        shown = self.chain.tribctl("store", "limit", thief.code)
        self.assertEqual((shown["away_limit"], shown["needed"]), (1000000, 1000000))
        self.chain.tribctl("store", "revoke", thief.code, "--yes", *REASON)
        self.assertEqual(self.chain.tribctl("store", "limit", thief.code)["last_day"], 0)
        self.ends_with("store_limit_half", "store_limit_reached")

    def test_it_puts_back_only_what_the_receipt_took(self):
        thief = self.thief
        thief.open("lots")
        first, second = thief.top_up("lots", 1000), thief.top_up("lots", 1000)
        thief.sale("lots", 600, first)  # so the lot has room
        sale = thief.write("lots", [thief.effect(first, -300), thief.effect(second, -700)], sale=entries().Sale(
            list_amount=1000, payable=1000, tenders=[{"type": "stored_value", "amount": 1000}]))
        thief.refund("lots", sale, 200, first)
        thief.sync()
        thief.refund("lots", sale, 100, first)
        lie = thief.refund("lots", sale, 1, first)
        thief.sync()
        self.assertEqual(self.quarantined(thief), [lie])
        self.ends_with("quarantined")

    def test_it_settles_only_its_own_points_debt(self):
        m = entries()
        self.a.open("debt")
        for store, owed in ((self.a, 50), (self.thief, 10)):
            body = m.Refund(of_incarnation=1, of_seq=store.sale("debt", 100), amount=100, rest=0,
                            points_clawed_back=owed, paid_out=[{"type": "cash", "amount": 100}])
            store.header["points_owed"] = owed
            store.write("debt", refund=body)
            store.header.clear()
            store.sync()
        self.thief.publish(points=[{"id": "p", "points": 1, "per": 100}])
        for points in (10, 1):
            self.thief.header["points_owed"] = -points
            last = self.thief.write("debt", sale=m.Sale(
                list_amount=100 * points, payable=100 * points, points_earned=points,
                tenders=[{"type": "cash", "amount": 100 * points}], points_rate={"rule": "p", "num": 1, "den": 100}))
        self.thief.sync()
        self.assertEqual(self.quarantined(self.thief), [last])
        self.ends_with("quarantined")

    def test_it_takes_60_receipts_an_hour_and_its_own(self):
        def hand_over(store):
            seq = store.sale("receipts", 100)
            store.write("receipts", receipt_handed_over=entries().ReceiptHandedOver(
                of_incarnation=1, of_seq=seq, refunded=0, recall_seq=1))
            return {"store": store.code, "incarnation": 1, "seq": seq}
        self.a.open("receipts")
        others, own = [hand_over(self.a) for _ in range(70)], hand_over(self.thief)
        self.a.sync()
        self.thief.sync()
        self.assertEqual(sum(map(self.gets, [self.thief.want(receipt=r, ttl=60000) for r in others])), 60)
        self.assertTrue(self.gets(self.thief.want(receipt=own)))
        self.ends_with("store_limit_reached")

    def test_it_dates_from_its_newest_message_to_tomorrow(self):
        def date(days):
            thief.header.update(wall_ms=NOW_MS + days * DAY_MS, business_day=DAY + days)
        thief, m, lots = self.thief, entries(), {}
        thief.publish(account_types=[{"name": "default", "principal_days": 1095}])
        date(-1100)  # it has covered no message yet
        for card in ("expired", "expired too", "dated back"):
            thief.open(card)
            lot = lots[card] = thief.lot(thief.log.end + 1)
            thief.terms[lot] = m.LotTerms(issuer=thief.node, principal=1000, principal_expires=DAY - 5,
                                          issued_ms=thief.header["wall_ms"])
            thief.write(card, [thief.effect(lot, 1000)],
                        top_up=m.TopUp(paid=1000, tender="cash", account_type="default"))
        date(0)
        thief.down_seq = 1
        lies = [thief.sale("expired", 100, lots["expired"])]
        thief.sync()
        thief.down_seq = 0
        for card, days in (("expired too", 0), ("dated back", -6)):
            date(days)
            lies.append(thief.sale(card, 100, lots[card]))
        date(1)
        thief.open("ahead")
        thief.sale("ahead", 100)
        date(30)
        thief.sale("ahead", 200)
        thief.sync()
        self.assertEqual(self.quarantined(thief), lies)
        self.assertEqual(self.chain.sql(
            f"SELECT max(business_day) - date '1970-01-01' - {DAY}, sum(credit) FROM book.trial_balance"
            f" WHERE ledger_account = 'revenue({thief.code})'"), [["1", "300"]])
        self.ends_with("dated_ahead", *["quarantined"] * 3)
