"""Walk-in sales go through the journal and the books like any sale, and count in no figure about members (CT8)."""

import json
import pathlib

import pytest

from approvers import Approvers
from cards_case import Cards
from console_case import OneDayChain
from counter_case import MANAGER, MANAGER_PIN, WHY, CounterCase, CounterChain
from harness import wait_until
from incarnations_case import IncarnationsCase
from restore_case import RestoreCase
from tier_rules import publish

RULES = {"name": "walk-ins", "account_types": [{"name": "default"}],
         "points": [{"id": "points", "points": 1, "per": 100}], "points_pay": {"points": 1, "value": 1},
         "packages": [{"id": "ten", "name": "Ten", "uses": 10, "list": 100, "price": 900}],
         "counter": {"catalog": "catalog.csv"},
         "prices": [{"id": "members", "type": "percentage", "value": 50}],
         "promotions": [{"id": "all", "type": "fixed", "value": 100, "walk_ins": True}]}


class Selling(Cards):
    def walk_in(self, host, amount, expect=201, order_no=None):
        return self.order(host, "sales", expect, order_no, walk_in=True, amount=amount,
                          tenders=[{"type": "cash", "amount": amount}])

    def cancel(self, host, order, verb):
        return self.call(host, f"orders/{order['order_no']}/cancel", 200, verb=verb)

    def check_books(self):
        status, output = self.chain.tribctl_status("books", "check", "--full")
        self.assertEqual(status, 0, output)


class DayChain(CounterChain, OneDayChain):
    pass


class AtTheCounter(CounterCase):
    cart = {"walk_in": True, "lines": [{"sku": "X", "qty": 2000}]}
    cash = [{"type": "cash", "amount": 1900}]

    @classmethod
    def make_chain(cls):
        return DayChain(stores=1)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        pathlib.Path(cls.chain.dir, "catalog.csv").write_text("sku,name,category,price_yuan\nX,Tea,t,10\n", "ascii")
        publish(cls.chain, RULES)

    def sell(self, expected=201, **more):
        return self.manager.expect(expected, "POST sales",
                                   {"order_no": self.number("S"), **self.cart, "tenders": self.cash, **more})

    def test_only_rules_for_walk_ins_apply(self):
        quote, sale = self.manager.expect(200, "POST quotes", self.cart), self.sell()

        self.assertEqual([quote["payable"], sale["payable"], sale["points_earned"]], [1900, 1900, 0])
        self.assertEqual([one["rule"] for one in sale["discounts"]], ["all"])
        self.assertNotIn("account", sale)
        refund = self.manager.expect(201, "POST refunds", {
            "order_no": self.number("R"), "of": {"txn": sale["txn"]}, "lines": [{"line": 1, "qty": 1000}]})
        self.assertEqual((refund["walk_in"], refund["paid_out"]), (True, [{"tender": "cash", "amount": 950}]))

    def test_rules_diff_and_try_know_walk_ins(self):
        self.sell()
        self.chain.wait_booked()
        path = pathlib.Path(self.chain.dir, "members-only.json")
        path.write_text(json.dumps({**RULES, "promotions": [{**RULES["promotions"][0], "walk_ins": False}]}), "ascii")

        self.assertIn("walk_ins", self.chain.tribctl_status("rules", "diff", str(path))[1])
        tried = self.chain.tribctl("rules", "try", str(path), "--since", "yesterday")["by_rule"]
        self.assertEqual([row["cost"] for row in tried if row["rule"] == "all" and row["cost_was"] > 0], [0])

    def test_what_needs_a_member_has_its_own_message(self):
        for param, more in (("tenders", {"tenders": [{"type": "stored_value", "amount": 1900}]}),
                            ("use_points", {"use_points": 5}), ("coupons", {"coupons": ["all"]})):
            error = self.sell("bad_value", **more)
            self.assertEqual(error["param"], param)
            self.assertIn("walk-in sale", error["message"]["en"])
        self.sell("bad_value", card_no=self.card())
        error = self.manager.expect("bad_value", "POST refunds", {
            "order_no": self.number("R"), "of": {"txn": self.sell()["txn"]}, "to": "stored_value"})
        self.assertIn("walk-in sale", error["message"]["en"])

    def test_cash_needs_a_shift_and_counts_in_it(self):
        lane = self.device()
        lane.sign_in(MANAGER, MANAGER_PIN)

        def sell(expected=201):
            return lane.expect(expected, "POST sales",
                               {"order_no": self.number("S"), **self.cart, "tenders": self.cash})

        sell("shift_required")
        shift = lane.open_shift(500)["shift"]
        refunded, cancelled = sell(), sell()
        lane.expect(201, "POST refunds", {"order_no": self.number("R"), "of": {"txn": refunded["txn"]}, "amount": 300})
        lane.expect(200, f"POST orders/{cancelled['order_no']}/cancel", {"verb": "sale"})
        closed = lane.shift(201, "close", 2100)

        self.assertEqual([closed[name] for name in ("sales", "refunds", "expected")], [3800, 2200, 2100])
        self.chain.wait_at_rest(with_reports=True)
        self.assertEqual([one["expected"] for one in self.chain.tribctl("shift", "list") if one["shift"] == shift],
                         [2100])

    def test_a_cashier_who_takes_sales_back_needs_approval_and_is_a_hit(self):
        staff, lane = self.employee("sell")
        sales = [lane.expect(201, "POST sales", {"order_no": self.number("S"), **self.cart, "tenders": self.cash})
                 for _ in range(6)]
        undoings = [(201, "POST refunds", {"order_no": self.number("R"), "of": {"txn": sale["txn"]}})
                    for sale in sales[:3]]
        undoings += [(200, f"POST orders/{sale['order_no']}/cancel", {"verb": "sale"}) for sale in sales[3:5]]
        self.chain.tribctl("quota", "set", "loss_refunds", "5", "--store", "0101", *WHY)
        self.chain.tribctl("quota", "set", "loss_refund_percent", "20", "--store", "0101", *WHY)

        for status, call, body in undoings:
            lane.expect("approval_required", call, body)
            lane.expect(status, call, {**body, **self.approval})

        self.chain.wait_at_rest(with_reports=True)
        self.assertEqual(self.chain.sql("SELECT hit, count, amount, sales FROM book.loss_hit"
                                        f" WHERE operator = '{staff}'"), [["cashier_refunds", "5", "9500", "11400"]])

    def test_a_store_can_forbid_top_ups(self):
        card = self.card()
        top_up = {"card_no": card, "paid": 900, "tender": "cash"}

        def allow(word):
            self.chain.tribctl("store", "set", "0101", "--top-ups", word, *WHY)
            self.assertTrue(self.chain.wait_settings("0101"))
            self.assertEqual(self.manager.expect(200, "GET session")["allows_top_ups"], word == "yes")

        allow("no")
        for more in ({}, {"package": "ten"}):
            error = self.manager.expect("no_rule", "POST top-ups", {"order_no": self.number(), **top_up, **more})
            self.assertIn("takes no top-ups", error["message"]["en"])
        self.assertEqual(self.chain.till("0101", "POST", "/v1/top-ups", {"order_no": "T", **top_up})[0], 422)
        sale = self.manager.expect(201, "POST sales", {"order_no": self.number(), "card_no": card, "amount": 100,
                                                       "tenders": [{"type": "other", "amount": 100}]})
        refund = {"order_no": self.number(), "of": {"txn": sale["txn"]}}
        for lane in (self.manager, self.employee("sell", "refund")[1]):
            error = lane.expect("forbidden", "POST refunds", {**refund, "to": "stored_value"})
            self.assertIn("takes no top-ups", error["message"]["en"])
        self.manager.expect(201, "POST refunds", refund)
        allow("yes")
        self.manager.expect(201, "POST top-ups", {"order_no": self.number(), **top_up})


@pytest.mark.slow
class InTheBooks(Selling, IncarnationsCase):
    def figures(self, path):
        return self.at_hq("GET", f"{path}{'&' if '?' in path else '?'}store={self.code}")

    def test_offline_sales_are_sealed_booked_and_reported_apart(self):
        before = self.at_hq("GET", "today")
        self.sell(self.host, self.card(self.host, 5000), 700)
        self.cut(self.host)
        kept, refunded, cancelled = (self.walk_in(self.host, amount) for amount in (1000, 2000, 4000))
        self.assertEqual(self.walk_in(self.host, 1000, order_no=kept["order_no"])["txn"], kept["txn"])
        self.refund(self.host, refunded, amount=300, reason="cold")
        self.cancel(self.host, self.refund(self.host, refunded, amount=500), "refund")
        self.cancel(self.host, cancelled, "sale")
        self.chain.heal(self.host)
        seal = self.call(self.host, f"days/{kept['business_day']}/close", early=True,
                         pos={"stored_value": 700, "count": 5})
        self.assertEqual(seal["state"], "sealed")
        self.wait_for(self.host)

        def summed():
            return (report := self.figures("reports/sales"))["unsummed_count"] == 0 and report["total"]
        total, today = wait_until(summed), self.at_hq("GET", "today")
        self.assertEqual([total[name] for name in ("orders", "net", "walk_in_orders", "walk_in_net")],
                         [3, 3400, 2, 2700])
        self.assertEqual(self.chain.sql("SELECT net, walk_in_orders, walk_in_net FROM book.sales_day"
                                        f" WHERE store = '{self.code}'"), [["3400", "2", "2700"]])
        self.assertEqual([today[name]["amount"] - before[name]["amount"] for name in ("sales", "walk_in_sales")],
                         [3700, 3000])
        self.assertEqual(self.figures("reports/members")["total"]["active"], 1)
        self.figures("reports/loss-prevention")
        self.assertEqual([(x["amount"], x["walk_in"]) for x in self.figures("transactions?kind=walk_in")["items"]],
                         [(amount, True) for amount in (-4000, 500, -500, -300, 4000, 2000, 1000)])
        self.assertEqual([x["amount"] for x in self.at_hq("GET", f"transactions/{refunded['txn']}")["related"]],
                         [-300, -500, 500])
        position = "0" + refunded["txn"].removeprefix(self.code)
        self.assertEqual(self.chain.sql("SELECT day FROM trib.order_key JOIN trib.store USING (store)"
                                        f" WHERE key = trib.key_of('{position}') AND code = '{self.code}'"),
                         [[refunded["business_day"]]])
        for command in (("report", "sales"), ("transaction", "list")):
            self.assertEqual(self.chain.tribctl_status(*command)[0], 0)
        self.prove()
        self.check_books()

    def test_only_the_store_that_sold_refunds(self):
        sale = self.walk_in(self.host, 1000)
        self.wait_for(self.host)

        self.refund(self.other, sale, "insufficient_here")

        self.refund(self.host, sale)
        self.refund(self.host, sale, "refund_exceeds_sale")
        self.prove()

    def test_a_new_host_knows_the_old_sales_and_late_ones_are_booked(self):
        self.chain.tribctl("store", "set", self.code, "--top-ups", "no", *WHY)
        old, sale = self.host, self.walk_in(self.host, 1000)
        self.refund(old, sale, amount=100)
        self.cut(old)
        late = self.walk_in(old, 2000)
        self.refund(old, sale, amount=200)
        new = self.replace()

        wait_until(lambda: self.ask(new, "GET", f"orders/{sale['order_no']}")[0] == 200)
        self.assertEqual(self.walk_in(new, 1000, order_no=sale["order_no"])["txn"], sale["txn"])
        self.assertEqual(self.refund(new, sale)["amount"], 900)
        self.walk_in(new, 2000, order_no=late["order_no"])
        self.call(new, "cards", card_no="7001")
        self.top_up(new, "7001", 100, "no_rule")
        self.wait_for(new)
        self.chain.heal(old)
        self.wait_incarnations(("ended", 0), ("active", 0))

        self.prove("double_order", "refunded_twice", loss=200)
        self.check_books()
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.report_backlog"))
        for change in ("", "DELETE FROM trib.report_cursor; DELETE FROM trib.order_key;"):  # summed, and not yet
            self.assertEqual(self.chain.sql(
                f"BEGIN; {change} SELECT DISTINCT j.incarnation FROM trib.store s,"
                f" trib.rows_with_order(s.store, 1, '{late['order_no']}', '{late['business_day']}') j"
                f" WHERE s.code = '{self.code}'"), [["2"]])

    def test_a_sale_in_quarantine_blocks_only_its_own_refunds(self):
        self.chain.sql("ALTER TABLE trib.day_total ADD CONSTRAINT injected CHECK (kind <> 3) NOT VALID")
        sale = self.walk_in(self.host, 1000)
        wait_until(self.exceptions)
        self.chain.sql("ALTER TABLE trib.day_total DROP CONSTRAINT injected")
        self.refund(self.host, sale, amount=100)
        self.refund(self.host, self.walk_in(self.host, 2000))
        self.wait_for(self.host)

        self.assertEqual(self.chain.sql("SELECT count(*) FROM trib.quarantine"), [["2"]])
        self.check_books()
        (first,), = self.chain.sql(f"SELECT min(id) FROM book.exception WHERE store = '{self.code}'")
        Approvers(self.chain).decide(first, "judge_anew")
        self.assertEqual(self.chain.sql("SELECT count(*) FROM trib.quarantine"), [["0"]])
        self.refund(self.host, sale)
        self.wait_for(self.host)
        self.assertEqual(self.chain.sql("SELECT count(*) FROM trib.quarantine"), [["0"]])
        self.check_books()


@pytest.mark.extended
class Restored(Selling, RestoreCase):
    def wait_for_queue_limits(self, store, limits):
        wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.incarnation i JOIN trib.store USING (store) WHERE"
                                          f" i.state = 'active' AND code = '{store}' AND announced_queue = '{limits}'"))

    def test_sales_a_granted_receipt_the_ban_on_top_ups_and_the_limits_of_queued_orders_come_back(self):
        sale = self.walk_in(self.a, 1000)
        self.chain.wait_in_books()
        self.chain.replace("0101")
        new = self.chain.store("0101")
        self.chain.forget(self.a)
        self.chain.set_quota("queued", 200000, store="0201")
        self.wait_for_queue_limits("0201", "{200000,20000}")
        dump = self.night()
        self.chain.set_quota("queued", 0, store="0201")
        self.chain.set_quota("queued", 50000, store="0101")
        self.wait_for_queue_limits("0201", "{0,0}")
        self.wait_for_queue_limits("0101", "{50000,20000}")
        self.insist(new, "refunds", of={"txn": sale["txn"]}, amount=300)
        self.walk_in(self.c, 2000)
        self.chain.tribctl("store", "set", "0201", "--top-ups", "no", *WHY)
        self.chain.wait_at_rest()

        self.chain.restore(dump)
        self.chain.wait_books()

        self.assertEqual(self.insist(new, "refunds", of={"txn": sale["txn"]})["amount"], 700)
        self.assertFalse(self.chain.tribctl("store", "show", "0201")["allows_top_ups"])
        limits = [self.chain.tribctl("quota", "list", "queued", "--store", store)[0] for store in ("0101", "0201")]
        self.assertEqual([(row["limit"], "until" in row) for row in limits], [(50000, True), (0, False)])
        self.prove("books_restored", "audit_log_cut")
        self.check_books()
