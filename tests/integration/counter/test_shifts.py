"""Shifts and a day's totals, through HTTP as the counter sends it: the host and HQ arrive at the same cash (CT9)."""

import datetime
import json
import pathlib
import shutil
import signal
import unittest

import pytest

import process
from clock_host import HAS_FAKETIME
from console_case import OneDayChain
from counter_case import MANAGER, MANAGER_PIN, CounterCase, CounterChain, Device, OneClockChain
from harness import wait_until
from outputs import damage
from restore_case import BackedUpChain

RULES = {"name": "shifts", "account_types": [{"name": "default"}], "tiers": [{"name": "gold"}],
         "packages": [{"id": "ten", "name": "Ten", "uses": 10, "list": 1000, "price": 9007}],
         "memberships": [{"id": "year", "name": "Year", "tier": "gold", "months": 12, "price": 3653}]}
PARTS = ("cash_in", "cash_out", "sales", "top_ups", "refunds", "expected", "counted", "difference")


class ShiftsChain(CounterChain, OneDayChain, BackedUpChain):
    pass


class ShiftsCase(CounterCase):
    """The cash unit is 10 fen, and an order discount of up to 2.00 needs no right."""

    @classmethod
    def make_chain(cls):
        return ShiftsChain(stores=1)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.set_cash_unit(10)

    @classmethod
    def set_cash_unit(cls, fen):
        path = pathlib.Path(cls.chain.dir, "rules.json")
        path.write_text(json.dumps({**RULES, "counter": {"cash_unit": fen, "free_off": 200}}), "ascii")
        cls.chain.publish_rules(str(path))
        cls.chain.wait_at_rest()

    def lane(self):
        """A new lane without a shift, at which the manager is signed in."""
        device = self.device()
        device.sign_in(MANAGER, MANAGER_PIN)
        return device

    def sale(self, card, *tenders, **more):
        """The body of a sale. Each tender is (type, amount)."""
        return {"order_no": self.number("S"), "card_no": card, "amount": sum(amount for _, amount in tenders),
                "tenders": [{"type": kind, "amount": amount} for kind, amount in tenders], **more}

    def refund(self, sale, **more):
        return {"order_no": self.number("R"), "of": {"txn": sale["txn"]}, **more}

    def booked(self, shift):
        """The shift as HQ lists it, when it has summed all that is booked."""
        self.chain.wait_booked()
        wait_until(lambda: self.chain.tribctl("shift", "list") and
                   self.chain.sql("SELECT count(*) FROM trib.report_backlog") == [["0"]])
        return next(one for one in self.chain.tribctl("shift", "list") if one["shift"] == shift["shift"])


class Shifts(ShiftsCase):
    def test_expected_cash_follows_each_kind_of_order(self):
        card, lane = self.card(), self.lane()
        lane.open_shift(50000)
        mixed = lane.expect(201, "POST sales", self.sale(card, ("stored_value", 1000), ("cash", 2357), ("wechat", 500)))
        two = lane.expect(201, "POST sales", self.sale(card, ("cash", 1009), ("cash", 2000), ("cash", 8)))
        kept, cancelled = (lane.expect(201, "POST sales", self.sale(card, ("cash", fen))) for fen in (10151, 4444))
        top_ups = [lane.expect(201, "POST top-ups", {"order_no": self.number("T"), "card_no": card, "paid": paid,
                                                     "tender": "cash"}) for paid in (20005, 7003, 3001)]
        lane.expect(201, "POST refunds", self.refund(kept, amount=151))
        undone = lane.expect(201, "POST refunds", self.refund(mixed))
        lane.expect(200, f"POST orders/{undone['order_no']}/cancel", {"verb": "refund"})
        lane.expect(200, f"POST orders/{cancelled['order_no']}/cancel", {"verb": "sale"})
        lane.expect(201, "POST refunds", self.refund(top_ups[1], card_no=card))
        lane.expect(200, f"POST orders/{top_ups[2]['order_no']}/cancel", {"verb": "top_up"})
        lane.expect(201, "POST refunds", self.refund(two, to="stored_value"))
        lane.shift(201, "cash_in", 300, reason="零钱")
        lane.shift(201, "cash_out", 4500, reason="<script>送水")
        self.manager.expect(201, "POST sales", self.sale(card, ("cash", 999)))

        closed = lane.shift(201, "close", 80000)

        # 500.00 + 3.00 - 45.00 + (23.57 + 30.17 + 101.51 - 1.51) + 200.05
        figures = [300, 4500, 19969, 30009, 14599, 81179, 80000, -1179]
        at_hq = self.booked(closed)
        self.assertEqual([closed[name] for name in PARTS], figures)
        self.assertEqual([at_hq[name] for name in (*PARTS, "host_expected", "opened_by_name")], [*figures, 81179, "王芳"])
        self.assertEqual(self.chain.sql("SELECT action, amount, reason FROM book.cash_movement"
                                        f" WHERE lane = {closed['lane']} ORDER BY seq"),
                         [["cash_in", "300", "零钱"], ["cash_out", "4500", "<script>送水"]])
        self.assertEqual([one["reason"] for one in self.chain.tribctl("shift", "cash")[:2]], ["<script>送水", "零钱"])
        self.assertEqual(self.chain.tribctl("books", "check")["difference"], 0)

    @pytest.mark.slow
    def test_walk_ins_are_rounded_but_memberships_and_packages_are_not(self):
        card, (staff, lane) = self.card(), self.employee("sell", "top_up", "refund")
        walk_in = {"walk_in": True, "amount": 1259, "round_cash": True, "tenders": [{"type": "cash", "amount": 1250}]}

        def order(call, **body):
            return lane.expect(201, f"POST {call}", {"order_no": self.number("N"), "staff": staff, **body})

        kept, cancelled = order("sales", **walk_in), order("sales", **walk_in)
        lane.expect(201, "POST refunds", self.refund(kept, amount=205))
        lane.expect(200, f"POST orders/{cancelled['order_no']}/cancel", {"verb": "sale"})
        package = order("top-ups", card_no=card, package="ten", paid=9007, tender="cash")
        order("sales", card_no=card, package="ten", uses=1)
        back = lane.expect(201, "POST refunds", self.refund(package, card_no=card, **self.approval))
        order("sales", card_no=card, membership="year", round_cash=True, tenders=[{"type": "cash", "amount": 3653}])

        closed = lane.shift(201, "close", 0)

        # (12.50 - 2.05) + (90.07 - 80.07) + 36.53
        self.assertEqual(back["paid_out"], [{"tender": "cash", "amount": 8007}])
        for shift in closed, self.booked(closed):
            self.assertEqual([shift[name] for name in PARTS[2:6]], [6153, 9007, 9462, 5698])
        credited, = [one for one in self.manager.expect(200, f"GET days/{closed['business_day']}")["staff"]
                     if one["staff"] == staff]
        self.assertEqual([[str(credited["sales"]), str(credited["top_ups"])]], self.chain.sql(
            f"SELECT sales + uses + memberships, top_ups + packages FROM book.staff_day WHERE staff = '{staff}'"))
        lane.expect("shift_required", "POST sales", {"order_no": self.number("S"), **walk_in})

    @pytest.mark.slow
    def test_stored_value_is_what_the_balance_has_paid_and_uses_have_their_own_row(self):
        card, lane = self.card(), self.lane()
        day = f"GET days/{lane.open_shift()['business_day']}"
        before = lane.expect(200, day)

        def order(call, **body):
            return lane.expect(201, f"POST {call}", {"order_no": self.number("N"), "card_no": card, **body})

        order("top-ups", package="ten", from_balance=9007)
        order("sales", package="ten", uses=2)
        lane.expect(201, "POST refunds", self.refund(order("sales", package="ten", uses=1)))
        mistake = order("top-ups", package="ten", from_balance=9000, paid=7, tender="cash")
        lane.expect(200, f"POST orders/{mistake['order_no']}/cancel", {"verb": "top_up"})

        after = lane.expect(200, day)
        self.assertEqual([tuple(one.values()) for one in lane.shift(201, "close", 0)["tenders"]], [
            ("stored_value", 0, 18007, 9000, 9007), ("cash", 0, 7, 7, 0), ("package", 3000, 0, 1000, 2000)])
        self.assertEqual([after[name]["amount"] - before[name]["amount"] for name in ("sales", "top_ups", "refunds")],
                         [3000, 7, 1007])

    @pytest.mark.slow
    def test_a_manager_counts_again_and_both_counts_stay(self):
        staff, lane = self.employee("sell")
        lane.expect(201, "POST sales", self.sale(self.card(), ("cash", 29700)))
        lane.shift("shift_open", "recount", 29700, **self.approval)
        first = lane.shift(201, "close", 2970000)
        following = lane.open_shift(29700)

        lane.shift("approval_required", "recount", 29700, shift=first["shift"])
        self.manager.shift("shift_required", "recount", 29700, shift=first["shift"])
        again = lane.shift(201, "recount", 29700, shift=first["shift"], **self.approval)

        session, at_hq = lane.expect(200, "GET session"), self.booked(first)
        self.assertEqual((session["shift"]["shift"], session["last_shift"]["counts"]),
                         (following["shift"], again["counts"]))
        self.assertEqual(([one["amount"] for one in again["counts"]], again["difference"], again["tenders"]),
                         ([2970000, 29700], 0, first["tenders"]))
        self.assertEqual([at_hq[name] for name in ("first_counted", "counted", "difference", "closed_by",
                                                   "recounted_by")], [2970000, 29700, 0, staff, MANAGER])
        self.assertEqual(self.chain.tribctl("books", "check", "--full")["difference"], 0)

    @pytest.mark.slow
    def test_only_a_manager_learns_that_a_drawer_lacks_the_cash_to_take_out(self):
        _, lane = self.employee("sell")
        lane.expect(201, "POST sales", self.sale(self.card(), ("cash", 34700)))
        checked = {"reason": "bank", "within_drawer": True}

        lane.shift("approval_required", "cash_out", 34701, **checked)
        refused = lane.shift("bad_value", "cash_out", 34701, **checked, **self.approval)
        shift = lane.shift(201, "cash_out", 34700, **checked, **self.approval)

        self.assertEqual((refused["param"], shift["cash_out"]), ("within_drawer", 34700))

    @pytest.mark.slow
    def test_a_full_books_check_finds_an_edited_shift(self):
        lane = self.lane()
        lane.open_shift()
        lane.expect(201, "POST sales", self.sale(self.card(), ("cash", 1259)))
        lane.shift(201, "cash_out", 100, reason="送水")
        self.booked(lane.shift(201, "close", 0))

        for table, change, check in (("shift_entry", "amount = amount {} 1", "shift"),
                                     ("shift_entry", "store = store {} 5000", "shift"),
                                     ("shift_cash", "sales = sales {} 1", "shift_cash"),
                                     ("shift_cash", "seq = seq {} 5000", "shift_cash")):
            self.chain.sql(f"UPDATE trib.{table} SET {change.format('+')}")
            status, output = self.chain.tribctl_status("-o", "json", "books", "check", "--full")
            self.chain.sql(f"UPDATE trib.{table} SET {change.format('-')}")

            self.assertNotEqual(status, 0, change)
            self.assertRegex(output, f'"check": ?"{check}"')
        with self.chain.locked("trib.account_sum", "SHARE"):  # so the next entries are booked, but not summed
            lane.open_shift()
            lane.expect(201, "POST sales", self.sale(self.card(), ("cash", 1259)))
            self.chain.wait_booked()
            self.assertEqual(self.chain.tribctl("books", "check", "--full")["difference"], 0)

    def test_an_order_discount_needs_a_right_above_free_off_and_counts_for_its_cashier(self):
        card, (staff, lane) = self.card(), self.employee("sell")
        small = self.sale(card, ("wechat", 1003), ("cash", 8790), amount=10000, manual_off=200, round_cash=True)
        large = self.sale(card, ("cash", 9799), amount=10000, manual_total=9799)

        sale = lane.expect(201, "POST sales", small)
        refusal = lane.expect("approval_required", "POST sales", large)
        lane.expect(201, "POST sales", {**large, **self.approval})

        self.assertEqual(sale["discounts"], [{"rule": "manual_off", "amount": 200}, {"rule": "rounding", "amount": 7}])
        self.assertEqual((refusal["right"], refusal["param"]), ("change_price", "manual_total"))
        lane.expect("order_conflict", "POST sales", {**small, "manual_off": 199})
        self.assertEqual(self.booked(lane.shift(201, "close", 0))["sales"], 8790 + 9799)
        days = ("--from", sale["business_day"], "--to", sale["business_day"])
        rows = self.chain.tribctl("report", "loss-prevention", *days)["order_discounts"]
        self.assertEqual([(row["count"], row["manual_off"], row["approved_off"], row["rounding"])
                          for row in rows if row.get("cashier") == staff], [(2, 401, 201, 7)])
        self.assertIn("4.01", self.chain.tribctl_status("-o", "table", "report", "loss-prevention", *days)[1])
        self.assertIn("Order discount", json.dumps(self.chain.tribctl("report", "promotions", *days)))

    @pytest.mark.slow
    def test_a_bad_order_discount_has_its_own_message_and_changes_nothing(self):
        card = self.card()
        before = self.stored()

        for body, words in (({"amount": 100, "manual_off": 101}, "more than the total"),
                            ({"amount": 100, "manual_off": 1, "manual_total": 0}, "only one of"),
                            ({"amount": 100, "manual_percent": 101}, "manual_percent"),
                            ({"membership": "year", "manual_off": 1}, "gets no order discount"),
                            ({"package": "ten", "manual_total": 0}, "gets no order discount")):
            for call in "POST quotes", "POST sales":
                refusal = self.manager.expect("bad_value", call, {"order_no": "BAD", "card_no": card, **body})
                self.assertIn(words, json.dumps(refusal))

        self.assertEqual(self.stored(), before)

    @pytest.mark.slow
    def test_free_sales_are_booked_and_can_be_undone(self):
        free = {"walk_in": True, "tenders": [{"type": "cash", "amount": 0}]}
        nothing = {"lines": [{"sku": "item", "qty": 1000, "amount": 0}]}

        for what in ({**free, **nothing}, {"card_no": self.card(), **nothing},
                     {**free, "amount": 6800, "manual_total": 0}):
            sales = [self.manager.expect(201, "POST sales", {"order_no": self.number("S"), **what}) for _ in range(2)]
            refund = self.manager.expect(201, "POST refunds", self.refund(sales[0]))
            self.manager.expect(200, f"POST orders/{sales[1]['order_no']}/cancel", {"verb": "sale"})
            self.assertEqual((sales[0]["payable"], refund["amount"]), (0, 0))

        self.booked(self.lane().open_shift())
        self.assertEqual(self.chain.sql("SELECT count(*) FROM trib.quarantine"), [["0"]])
        self.assertEqual(self.chain.tribctl("books", "check", "--full")["difference"], 0)

    def test_only_cash_at_a_counter_needs_a_shift(self):
        card, lane = self.card(), self.lane()
        lane.open_shift()
        paid = self.sale(card, ("cash", 500))
        sale = lane.expect(201, "POST sales", paid)
        lane.shift(201, "close", 500)
        late, before = self.sale(card, ("cash", 700)), self.stored()

        for request in (("POST sales", late), ("POST refunds", self.refund(sale)),
                        (f"POST orders/{sale['order_no']}/cancel", {"verb": "sale"}),
                        ("POST top-ups", {"order_no": self.number("T"), "card_no": card, "paid": 1, "tender": "cash"}),
                        ("POST refunds", {"order_no": self.number("R"), "card_no": card,
                                          "of": {"store": "0101", "order_no": card}})):
            lane.expect("shift_required", *request)
        lane.shift("shift_required", "cash_in", 1, reason="coins")

        self.assertEqual(self.stored(), before)
        self.assertEqual(lane.expect(201, "POST sales", paid)["txn"], sale["txn"])
        lane.expect(200, "POST quotes", late)
        lane.expect(200, "POST refund-quotes", {"of": {"txn": sale["txn"]}})
        lane.expect(201, "POST sales", self.sale(card, ("stored_value", 100), ("alipay", 100)))
        lane.expect(201, "PUT drafts/D1", {"rev": 0, "verb": "sale", "sent": True, "data": {}})
        lane.expect(200, "DELETE drafts/D1?rev=1")
        self.assertEqual(self.chain.till("0101", "POST", "/v1/sales", self.sale(card, ("cash", 1)))[0], 201)
        lane.open_shift()
        lane.expect(201, "POST sales", late)

    def test_a_slip_has_each_tender_of_its_lane_since_the_last_close(self):
        card, lane = self.card(), self.lane()
        early = lane.expect(201, "POST sales", self.sale(card, ("wechat", 1900), ("stored_value", 100)))
        lane.open_shift()
        repeated = self.sale(card, ("alipay", 700), ("cash", 300))
        lane.expect(201, "POST sales", repeated)
        self.assertTrue(lane.expect(201, "POST sales", repeated)["replayed"])
        lane.expect(201, "POST top-ups", {"order_no": f"T{card}", "card_no": card, "paid": 5000, "tender": "wechat"})
        refund = lane.expect(201, "POST refunds", self.refund(early))
        self.manager.expect(201, "POST sales", self.sale(card, ("wechat", 999)))
        self.assertNotIn("tenders", lane.expect(200, "GET session")["shift"])

        first = lane.shift(201, "close", 300)
        lane.expect(200, f"POST orders/{refund['order_no']}/cancel", {"verb": "refund"})
        later = lane.expect(200, "GET session")["last_shift"]
        lane.open_shift()
        second = lane.shift(201, "close", 0)

        self.assertEqual([[tuple(row.values()) for row in shift["tenders"]] for shift in (first, second)], [
            [("stored_value", 100, 0, 100, 0), ("cash", 300, 0, 0, 300), ("alipay", 700, 0, 0, 700),
             ("wechat", 1900, 5000, 1900, 5000)],
            [("stored_value", 0, 0, -100, 100), ("wechat", 0, 0, -1900, 1900)]])
        self.assertEqual(later["tenders"], first["tenders"])

    @pytest.mark.slow
    def test_a_shift_opens_and_closes_once(self):
        lane = self.lane()
        lane.shift("shift_closed", "close", 0)
        first = lane.shift(201, "open", 100, key="opening")
        lane.shift("shift_open", "open", 200)
        lane.shift(201, "close", 90, key="count")
        second, before = lane.open_shift(), self.stored()

        lane.shift("shift_closed", "close", 100, shift=first["shift"])
        lane.shift("key_reused", "close", 100, key="count")
        self.manager.shift("key_reused", "open", 100, key="opening")
        lane.expect("missing_field", "POST shifts", {"action": "close", "amount": 0})
        lane.shift("missing_field", "cash_out", 1)
        lane.shift("bad_value", "close", 6901234567892)
        lane.shift("bad_value", "cash_in", 0, reason="nothing")
        again = lane.shift(201, "close", 90, key="count")

        self.assertEqual((again["shift"], again["difference"], again["replayed"]), (first["shift"], -10, True))
        self.assertEqual(lane.expect(200, "GET session")["shift"]["shift"], second["shift"])
        self.assertEqual(self.stored(), before)

    def test_a_cashier_counts_blind_and_needs_a_manager_to_take_cash_out(self):
        card, (staff, lane) = self.card(), self.employee("sell")
        lane.expect(201, "POST sales", self.sale(card, ("cash", 73190)))
        session = lane.expect(200, "GET session")
        day = lane.expect(200, "GET health")["business_day"]

        self.assertEqual(lane.shift("approval_required", "cash_out", 5, reason="tea")["right"], "manage")
        self.assertEqual(lane.shift("approval_required", "close", 0, lane=101)["right"], "manage")
        self.assertEqual(lane.expect("approval_required", f"GET days/{day}")["right"], "manage")
        more_than_there_is = lane.shift(201, "cash_out", 90000, reason="bank", **self.approval)
        self.chain.staff("set", "0101", staff, "--rights", "top_up")
        self.assertEqual(lane.shift("approval_required", "close", 0)["right"], "sell")
        closed = lane.shift(201, "close", 0, **self.approval)

        for answer in session["shift"], more_than_there_is:
            self.assertFalse({"sales", "expected"} & set(answer))
        self.assertEqual((closed["expected"], closed["movements"][0]["approved_by"]), (-16810, MANAGER))
        self.assertEqual(self.booked(closed)["host_expected"], -16810)
        self.assertEqual(lane.expect(200, "GET session")["last_shift"]["expected"], -16810)
        self.assertNotIn("last_shift", lane.expect(200, "DELETE session"))
        self.assertEqual([self.chain.till("0101", *call)[0]
                          for call in (("POST", "/v1/shifts", {}), ("GET", f"/v1/days/{day}"))], [401, 401])

    def test_a_manager_closes_the_shift_of_a_revoked_lane(self):
        lane = self.lane()
        opened = lane.open_shift(1000)
        self.manager.expect(200, f"DELETE lanes/{opened['lane']}")
        listed = self.manager.expect(200, f"GET days/{opened['business_day']}")["open_shifts"]

        self.manager.shift("bad_value", "cash_out", 1, lane=opened["lane"], reason="not mine")
        closed = self.manager.shift(201, "close", 1000, lane=opened["lane"])

        self.assertIn(opened["shift"], [one["shift"] for one in listed])
        self.assertEqual((closed["shift"], closed["difference"]), (opened["shift"], 0))
        self.assertEqual(self.manager.expect(200, "GET session")["shift"]["lane"], 101)


@pytest.mark.extended
class Failures(ShiftsCase):
    """Each test has a chain of its own."""

    @classmethod
    def setUpClass(cls):
        pass

    def setUp(self):
        super().setUpClass()
        self.addCleanup(self.doClassCleanups)

    def new_lane(self):
        """The manager's lane at the store's present host."""
        self.assertTrue(self.chain.wait_settings("0101"))
        lane = Device(self.chain.store("0101"))
        lane.expect(201, "POST pair", {"code": self.chain.staff("code", "0101", MANAGER)["code"], "pin": MANAGER_PIN})
        return lane

    def test_a_shift_keeps_its_cash_over_new_rules_a_day_close_a_crash_and_a_restore(self):
        card, lane = self.card(), self.lane()
        day = lane.open_shift(100)["business_day"]
        sale = lane.expect(201, "POST sales", self.sale(card, ("cash", 1259), ("stored_value", 41), staff=MANAGER))
        lane.expect(201, "POST refunds", self.refund(sale, amount=300, to="stored_value"))
        self.set_cash_unit(100)
        dump, totals = self.chain.dump(), lane.expect(200, f"GET days/{day}")

        seal = lane.expect(201, f"POST days/{day}/close", {"early": True})
        self.chain.kill(self.host)
        self.chain.start(self.host)
        session = lane.sign_in(MANAGER, MANAGER_PIN)
        lane.expect(201, "POST sales", self.sale(card, ("cash", 1259)))
        closed = lane.shift(201, "close", 2618)
        self.chain.wait_booked()
        self.chain.restore(dump)
        self.chain.wait_books()
        self.chain.wait_in_books()

        self.assertEqual([tuple(one.values()) for one in totals["tenders"]],
                         [("stored_value", 41, 0, 300, -259), ("cash", 1259, 50000, 0, 51259)])
        self.assertEqual((totals["sales"], totals["refunds"], totals["received"], totals["totals"]),
                         ({"count": 1, "amount": 1300}, {"count": 1, "amount": 300}, 51259, seal["totals"]))
        self.assertEqual(totals["staff"], [{"staff": MANAGER, "sales": 1000, "top_ups": 0}])
        self.assertEqual((session["closed_day"], lane.expect(200, f"GET days/{day}")["state"]), (day, "closed"))
        self.assertGreater(closed["business_day"], day)
        self.assertEqual([(x["expected"], x["difference"]) for x in (closed, self.booked(closed))], [(2618, 0)] * 2)
        self.assertEqual(self.chain.tribctl("books", "check")["difference"], 0)

    def test_hq_sums_the_shift_of_a_replaced_host_with_its_late_entries(self):
        card, lane = self.card(), self.lane()
        opened = lane.open_shift(100)
        lane.expect(201, "POST sales", self.sale(card, ("cash", 1259)))
        self.chain.wait_at_rest(with_reports=True)
        self.chain.cut(self.host, "reset")
        lane.expect(201, "POST sales", self.sale(card, ("cash", 505)))

        old = self.chain.replace("0101")
        new = self.new_lane()
        abandoned = wait_until(lambda: [one for one in self.chain.tribctl("shift", "list") if one["sales"] == 1259])[0]
        totals = wait_until(lambda: (day := new.expect(200, f"GET days/{opened['business_day']}"))["complete"] and day)
        self.chain.heal(old)

        self.assertEqual([abandoned[name] for name in ("state", "expected", "counted")], ["abandoned", 1359, None])
        self.assertEqual((totals["sales"]["amount"], totals["open_shifts"]), (1259, []))
        self.assertEqual(self.chain.sql("SELECT evidence->>'open_shifts' FROM trib.exception"
                                        " WHERE kind = 'left_on_host'"), [[self.open_lanes()]])
        new.shift("shift_closed", "close", 0, shift=opened["shift"])
        wait_until(lambda: 1864 in [one["expected"] for one in self.chain.tribctl("shift", "list")],
                   what="the late sale counts, which")

    def open_lanes(self):
        return ", ".join(lane for lane, in self.chain.sql("SELECT lane FROM trib.shift WHERE counted IS NULL"
                                                          " ORDER BY lane"))

    def repair(self, incarnation):
        """A page of the host's journal is damaged, and the host goes on as that incarnation."""
        self.chain.wait_booked()
        wait_until(lambda: self.chain.sql(f"SELECT 1 FROM trib.claim WHERE incarnation = {incarnation - 1}"))
        process.end([self.chain.process(self.host["name"])], signal.SIGTERM, 20)
        damage(self.host["data"] + "/journal.db", "receipt")
        self.chain.start(self.host)
        wait_until(lambda: (health := self.chain.health(self.host) or {}).get("incarnation") == incarnation and
                   health.get("history") == "complete")

    def test_a_shift_goes_on_when_its_host_is_repaired_twice(self):
        self.chain.restart_with(self.chain.hq(), "clone_quiet_s = 1")
        card, lane = self.card(), self.lane()
        earlier = lane.open_shift(5)
        lane.expect(201, "POST sales", self.sale(card, ("cash", 10)))
        lane.shift(201, "close", 14)
        opened = lane.open_shift(100)
        for incarnation in (2, 3):
            lane.expect(201, "POST sales", self.sale(card, ("cash", 1000), ("wechat", 7)))
            lane.shift(201, "cash_in", incarnation, reason="change")
            self.repair(incarnation)
            session = lane.sign_in(MANAGER, MANAGER_PIN)
        at_hq = wait_until(lambda: [one["state"] for one in self.chain.tribctl("shift", "list")
                                    if one["shift"] == opened["shift"] and one["expected"] == 2105])

        lane.expect(201, "POST sales", self.sale(card, ("cash", 30)))
        closed = lane.shift(201, "close", 2135, shift=opened["shift"])
        recounted = lane.shift(201, "recount", 15, shift=earlier["shift"])
        lane.open_shift(0)
        following = lane.shift(201, "close", 0)

        self.assertEqual((at_hq, session["shift"]["shift"], session["last_shift"]["shift"]),
                         (["open"], opened["shift"], earlier["shift"]))
        self.assertEqual([(one["shift"], one["difference"]) for one in (closed, recounted)],
                         [(opened["shift"], 0), (earlier["shift"], 0)])
        self.assertEqual([one["amount"] for one in closed["movements"]], [2, 3])
        self.assertEqual([{one["tender"]: one["sales"] for one in shift["tenders"]} for shift in (closed, following)],
                         [{"cash": 2030, "wechat": 14}, {}])
        wait_until(lambda: [one["difference"] for one in self.chain.tribctl("shift", "list")
                            if one["lane"] == opened["lane"]] == [0, 0, 0], what="HQ has the same sums, which")
        self.assertEqual(self.chain.sql("SELECT DISTINCT kind FROM trib.exception"), [["journal_damaged"]])
        self.assertEqual(self.chain.tribctl("books", "check", "--full")["difference"], 0)

    def test_a_repaired_hosts_shift_stays_open_after_a_restore(self):
        self.chain.restart_with(self.chain.hq(), "clone_quiet_s = 1")
        card, lane = self.card(), self.lane()
        opened = lane.open_shift(100)
        wait_until(lambda: opened["shift"] in [one["shift"] for one in self.chain.tribctl("shift", "list")])
        dump = self.chain.dump()
        self.repair(2)
        lane.sign_in(MANAGER, MANAGER_PIN)
        lane.expect(201, "POST sales", self.sale(card, ("cash", 30)))
        self.chain.wait_booked()

        self.chain.restore(dump)
        self.chain.wait_books()

        states = wait_until(lambda: [one["state"] for one in self.chain.tribctl("shift", "list")
                                     if one["shift"] == opened["shift"] and one["expected"] == 130])
        self.assertEqual(states, ["open"])
        self.assertEqual(self.chain.sql("SELECT 1 FROM trib.exception WHERE kind = 'left_on_host'"), [])

    def test_hq_sums_both_branches_of_a_restored_host(self):
        card, lane, image = self.card(), self.lane(), self.host["data"] + ".image"
        self.chain.restart_with(self.chain.hq(), "clone_quiet_s = 1")
        opened = lane.open_shift(100)
        self.chain.wait_booked()
        with self.chain.frozen(self.host):
            shutil.copytree(self.host["data"], image)
        lane.expect(201, "POST sales", self.sale(card, ("cash", 2000)))
        self.chain.wait_booked()
        # A host that HQ does not know would wait for an operator.
        wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.claim"))
        self.chain.kill(self.host)
        shutil.rmtree(self.host["data"])
        shutil.copytree(image, self.host["data"])
        self.chain.cut(self.host, "reset")
        self.chain.start(self.host)
        lane.sign_in(MANAGER, MANAGER_PIN)

        lane.expect(201, "POST sales", self.sale(card, ("cash", 30)))
        lane.shift(201, "close", 2130)
        lane.open_shift(7)
        lane.expect(201, "POST sales", self.sale(card, ("cash", 40)))
        self.chain.heal(self.host)

        wait_until(lambda: self.chain.tribctl("shift", "list")[0]["expected"] == 47, what="the branch is booked, which")
        first = next(one for one in self.chain.tribctl("shift", "list") if one["shift"] == opened["shift"])
        self.assertEqual([first[name] for name in ("expected", "host_expected", "difference")], [2130, 130, 0])
        self.assertEqual(self.chain.tribctl("books", "check", "--full")["difference"], 0)


@unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
@pytest.mark.slow
class Midnight(CounterCase):
    @classmethod
    def make_chain(cls):
        return OneClockChain(stores=1)

    def test_a_cashier_lists_the_open_shift_s_orders_of_the_day_before(self):
        card, (_, lane) = self.card(), self.employee("sell")
        sale = lane.expect(201, "POST sales", {"order_no": "S1", "card_no": card, "amount": 100})
        opened = datetime.date.fromisoformat(lane.expect(200, "GET session")["shift"]["opened_day"])
        listing = f"GET orders?day={sale['business_day']}"

        for clock in ("chain", "postgres"):
            self.chain.set_clock(clock, 86400)
        wait_until(lambda: self.chain.health(self.host)["business_day"] > sale["business_day"] and
                   self.chain.health(self.host)["mode"] == "normal", 60)

        self.assertEqual([one["txn"] for one in lane.expect(200, listing)["orders"]], [sale["txn"]])
        lane.expect("approval_required", f"GET orders?day={opened - datetime.timedelta(1)}")
        lane.shift(201, "close", 0)
        lane.expect("approval_required", listing)
