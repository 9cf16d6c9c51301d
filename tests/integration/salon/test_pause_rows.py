"""Which late sales a pause or extension is added to (EN10), in states that daemons reach only by a restore, a repair or
a race. The tests make up the rows of a membership of March 2027. test_pauses.py has real stores."""

import json

import pytest

import wire
from rows_case import A, ACCOUNT, B, NOON, RowsCase, at

SOLD = f"{{{A},1,1,0}}"


@pytest.mark.slow
class Additions(RowsCase):
    def decide(self, no, action, first_day, last_day, store=B, **columns):
        self.insert("trib.card_decision", no=no, account=ACCOUNT, action=action, at=NOON, store=store)
        self.insert("trib.pause_change", **dict(
            no=no, account=ACCOUNT, action=action, first_day=f"2027-{first_day}", last_day=f"2027-{last_day}",
            periods="{}", lots="{}", ended="{}") | columns)

    def test_a_package_that_is_added_twice_gets_the_days_once(self):
        self.decide(1, "extend", "03-01", "03-07")
        for lot in (8, 9):
            self.insert("trib.lot_terms", lot=lot, account=ACCOUNT, item="massage", per_use=1, last_day="2027-06-30")

        for no, lots in ((2, "{8}"), (3, "{9}"), (4, "{8}")):
            self.decide(no, "extend", "03-01", "03-07", adds_to=1, lots=lots)

        self.assertEqual(self.rows("SELECT last_day::text FROM trib.lot_last_day"), [("2027-07-07",)] * 2)

    def test_a_sale_of_the_asking_host_is_late_only_if_it_was_in_quarantine(self):
        self.decide(1, "extend", "03-01", "03-07", store=A)
        seqs = [self.add_entry(A, sale={}) for _ in range(2)]
        self.rows("UPDATE trib.journal SET at = {}", [at(-1)])

        self.insert("trib.exception", kind="quarantined", store=A, evidence={"incarnation": 1, "seq": seqs[0]})

        self.assertEqual([self.call_rows("trib.pauses_after", ACCOUNT, A, 1, seq) for seq in seqs], [[(1,)], []])

    def test_a_slow_clock_does_not_make_a_sale_earlier_than_a_verified_message_that_it_covers(self):
        self.decide(1, "extend", "03-01", "03-07")
        for seq, (seconds, is_verified) in enumerate(((-1, True), (1, False), (0, True)), 1):
            message = wire.downs().DownMessage(wall_ms=int(at(seconds).timestamp()) * 1000)
            self.insert("trib.down_log", store=A, incarnation=1, seq=seq, bytes=message.SerializePartialToString(),
                        head=b"", signed=b"", is_time_verified=is_verified)
            self.add_entry(A, sale={}, down_seq=seq)
        self.rows("UPDATE trib.journal SET at = {}", [at(-60)])

        self.assertEqual([self.call_rows("trib.pauses_after", ACCOUNT, A, 1, seq) for seq in (1, 2, 3)],
                         [[(1,)], [(1,)], []])

    def test_a_recovered_extension_looks_for_the_sales_that_were_booked_after_it(self):
        lots = []
        for booked_at in (at(-1), at(1)):
            seq = self.add_entry(A, sale={})
            lots.append(A << 42 | 1 << 32 | seq)
            self.add_membership(seq=seq, booked_at=booked_at)
            self.insert("trib.lot_terms", lot=lots[-1], account=ACCOUNT, item="massage", per_use=1,
                        last_day="2027-06-30", booked_at=booked_at)
        self.rows("UPDATE trib.journal SET at = {}", [at(-2)])

        self.call("trib.apply_cards", json.dumps([{
            "what": "extend", "no": 1, "at_ms": int(NOON.timestamp()) * 1000, "account": str(ACCOUNT), "is_again": True,
            "pause": {"first_day": 20900, "last_day": 20906, "periods": [], "lots": [], "ended": []}}]))

        self.assertCountEqual(self.rows("SELECT pause_no, sold FROM trib.card_due"),
                              [(1, [A, 1, 2, 0]), (1, lots[1:])])

    def test_a_period_is_extended_until_the_last_day_that_an_added_pause_gives_it(self):
        self.add_membership()
        self.decide(1, "pause", "03-03", "03-12")
        self.decide(3, "pause", "03-03", "03-12", adds_to=1, periods=SOLD)
        for day, is_added in (("04-10", True), ("04-11", False)):
            with self.case(day):
                self.decide(2, "extend", day, day)

                self.assertEqual(self.call("trib.missed_pause", 2, SOLD) is not None, is_added)

    def test_the_free_days_of_a_refunded_period_go_to_no_earlier_one(self):
        self.add_membership(first_day="2027-04-01", last_day="2027-04-30")
        self.decide(1, "extend", "03-01", "03-07", periods=SOLD)
        self.refund_membership(2500, "2027-03-02", days_used=0)
        for month, is_added in (("03", False), ("05", True)):
            with self.case(month):
                self.add_membership(seq=3, first_day=f"2027-{month}-01", last_day=f"2027-{month}-31")

                self.assertEqual(self.call("trib.missed_pause", 1, f"{{{A},1,3,0}}") is not None, is_added)

    def test_no_sale_is_added_during_a_recovery(self):
        self.insert("trib.card_due", what="pause", account=ACCOUNT, pause_no=1, sold=SOLD)
        for is_restored in (True, False):
            self.rows("UPDATE trib.chain SET is_restored = {}", is_restored)

            self.assert_row("trib.card_work()", has_due=not is_restored)
            self.assertEqual(not self.call_rows("trib.next_card_dues", 1), is_restored)
