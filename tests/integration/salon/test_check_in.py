"""Agreed prices, plans by days, included articles and check-ins, through the tills' API of a dated chain."""

import pytest

from harness import wait_until
from salon_case import GOLD_YEAR, RULES, SalonCase

ENTRY = {"sku": "entry", "per_day": 1}
GYM = {**RULES, "memberships": [
    {**GOLD_YEAR, "min_price": 300000, "includes": [ENTRY, {"sku": "towel", "per_day": 2}]},
    {"id": "week", "name": "周卡", "tier": "gold", "days": 7, "price": 14000, "includes": [ENTRY]}],
    "promotions": [{"id": "second", "sku": ["towel"], "type": "percentage", "value": 50, "buy": 1, "get": 1}]}


def pieces(n, sku="entry", price=6000):
    return {"sku": sku, "qty": 1000 * n, "amount": price * n}


class GymCase(SalonCase):
    rules = GYM

    def member(self, **more):
        card = self.new_card(**more)
        self.buy_year(self.a, card)
        self.wait_for(self.a)
        return card

    def buy_week(self, card):
        return self.order(self.a, "sales", card_no=card, membership="week", tenders=[{"type": "cash", "amount": 14000}])

    def check_in(self, host, card, sku="entry", **more):
        return self.order(host, "sales", card_no=card, check_in=sku, **more)

    def refusal(self, host, card, sku="entry"):
        return self.check_in(host, card, sku, expect="check_in_refused")["error"]

    def pay(self, card, amount, *lines):
        return self.order(self.a, "sales", card_no=card, lines=lines, tenders=[{"type": "cash", "amount": amount}])

    def report(self, path):
        self.chain.wait_booked()
        wait_until(lambda: self.at_hq("GET", f"reports/{path}")["unsummed_count"] == 0)
        return self.at_hq("GET", f"reports/{path}")


@pytest.mark.slow
class OneDay(GymCase):
    @pytest.mark.quick
    def test_g17_three_entries_cost_two_and_one_more_costs_its_price(self):
        card = self.member()
        (before,) = self.revenue("0101")

        three, one_more = self.pay(card, 12000, pieces(3)), self.pay(card, 6000, pieces(1))

        self.assertEqual(three["lines"][0]["included"], {"membership": "gold-year", "pieces": 1, "amount": 6000})
        self.assertEqual((three["discounts"], three["points_earned"], one_more["payable"]), ([], 120, 6000))
        self.assertEqual((self.revenue("0101"), self.refusal(self.a, card)["reason"]), ([before + 18000], "used_up"))

    def test_a_check_in_needs_no_pin_and_posts_nothing_also_offline(self):
        card, other = self.member(pin="4826"), self.new_card()
        before = self.revenue("0101", "0102")

        elsewhere = self.check_in(self.b, card)
        with self.chain.offline(self.a):
            first, repeat = (self.check_in(self.a, card, order_no="C" + card) for _ in range(2))
            self.chain.kill(self.a)
            self.chain.start(self.a)
            wait_until(lambda: self.chain.health(self.a))
            refused = [self.refusal(self.a, card), self.refusal(self.a, card, "tea"), self.refusal(self.a, other)]
        self.call(self.a, "quotes", "check_in_refused", card_no=card, check_in="entry")
        self.check_in(self.a, card, "towel", expect="bad_value", lines=[pieces(1)])

        shown = {"sku": "entry", "membership": "gold-year", "name": "金卡年卡", "last_day": "2028-02-29"}
        self.assertEqual((first["check_in"], elsewhere["check_in"], repeat["txn"]), (shown, shown, first["txn"]))
        self.assertEqual([one["reason"] for one in refused], ["used_up", "not_included", "not_included"])
        self.assertEqual([(one["sku"], one["left"]) for one in self.seen(self.a, card)["included"]],
                         [("entry", 0), ("towel", 2)])
        self.assertEqual(self.revenue("0101", "0102"), before)

    def test_the_paid_piece_comes_back_first_and_then_the_included_one_is_free_again(self):
        card, left = self.member(), []
        sale = self.pay(card, 6000, pieces(2))

        for _ in range(2):
            refund = self.refund(self.a, sale, lines=[{"line": 1, "qty": 1000}])
            left.append((refund["amount"], self.seen(self.a, card)["included"][0]["left"]))
        self.call(self.a, f"orders/{refund['order_no']}/cancel", 200, verb="refund")

        self.assertEqual((left, self.refusal(self.a, card)["reason"]), ([(6000, 0), (0, 1)], "used_up"))

    def test_a_pause_does_not_give_back_the_day_of_a_check_in(self):
        card = self.member()
        self.check_in(self.a, card)

        for host in (self.a, self.b):
            refusal = self.change(host, "pause", "pause_backdated", card_no=card, days=3)["error"]
        self.hq("cards/pause", "pause_backdated", card_no=card, tier="gold", days=3)

        self.assertIn("checked in today", refusal["message"]["en"])
        self.assertEqual(self.at_books(card)["memberships"][0]["refund"], 365000)
        self.change(self.a, "pause", card_no=card, first_day="2027-03-02", days=3)

    def test_a_check_in_prevents_no_extension_no_pause_of_a_package_and_nothing_once_it_is_cancelled(self):
        card = self.member()
        lot, visit = self.buy_massage(self.a, card)["lot"], self.check_in(self.a, card)

        self.change(self.a, "extend", card_no=card, days=1)
        self.change(self.a, "pause", card_no=card, lot=lot, days=2)
        self.call(self.a, f"orders/{visit['order_no']}/cancel", 200, verb="sale")
        pauses = self.change(self.a, "pause", card_no=card, tier="gold", days=3)["account"]["pauses"]

        self.assertEqual({x["days"]: (x["tiers"], x["lots"]) for x in pauses},
                         {1: (["gold"], [lot]), 2: ([], [lot]), 3: (["gold"], [])})

    def test_rules_with_a_wrong_plan_or_without_one_that_has_members_are_refused(self):
        self.member()
        year, week = GYM["memberships"]

        for plan, words in ((week, "金卡年卡”还有"), ({**year, "days": 7}, "只能填写一项"),
                            ({**year, "includes": [ENTRY] * 2}, "已包含此项目"), ({**year, "min_price": 366001}, "366000")):
            self.assertIn(words, str(self.hq("rules", "bad_value", rules={**GYM, "memberships": [plan]})))

    def test_no_promotion_counts_an_included_piece_and_a_quote_knows_the_plan_before_it(self):
        card, towels = self.new_card(), [pieces(1, "towel", 1000), pieces(2, "towel", 1000)]

        quote = self.call(self.a, "quotes", 200, card_no=card, lines=towels, after={"memberships": ["gold-year"]})
        self.buy_year(self.a, card)

        self.assertEqual((quote["payable"], self.pay(card, 1000, *towels)["discounts"]), (1000, []))

    def test_a_merge_keeps_the_count_and_a_blocked_card_does_not_check_in(self):
        card, other = self.member(), self.booked_card(self.a, 100)
        account = self.account(other)
        self.check_in(self.a, card)

        self.hq(f"accounts/{self.account(card)}/merge", into=account, reason="one member")
        wait_until(lambda: self.seen(self.a, card)["account"] == account)
        refused = self.refusal(self.a, other)
        self.call(self.a, "cards/block", 200, card_no=other)

        self.assertEqual(refused["reason"], "used_up")
        self.check_in(self.a, other, "towel", expect="card_blocked")

    def test_a_new_host_counts_the_day_s_check_ins_that_are_not_cancelled(self):
        used, undone, undone_later, merged = (self.member() for _ in range(4))
        remaining = self.booked_card(self.a, 100)
        visits = {card: self.check_in(self.b, card) for card in (used, undone, undone_later, merged)}
        self.call(self.b, f"orders/{visits[undone]['order_no']}/cancel", 200, verb="sale")
        self.chain.wait_booked()
        self.hq(f"accounts/{self.account(merged)}/merge", into=self.account(remaining), reason="one member")
        self.chain.wait_at_rest()

        old, new = self.chain.replace("0102"), self.chain.store("0102")
        wait_until(lambda: self.at_hq("GET", "stores/0102/incarnations")["items"][0]["state"] == "ended")
        self.chain.kill(old)
        wait_until(lambda: self.chain.health(new).get("history") == "complete")
        self.call(new, f"orders/{visits[undone_later]['order_no']}/cancel", 200, verb="sale")

        self.assertEqual([self.refusal(new, card)["reason"] for card in (used, remaining)], ["used_up"] * 2)
        self.check_in(new, undone)
        self.check_in(new, undone_later)


@pytest.mark.slow
class AgreedPrice(GymCase):
    def test_g14_a_year_at_an_agreed_price_is_refunded_by_what_was_paid(self):
        card = self.new_card()
        refused = [self.buy_year(self.a, card, "bad_value", price, price=price)["error"] for price in (299999, 366001)]
        sale = self.buy_year(self.a, card, paid=300000, price=300000)
        (change,) = self.report("price-changes?from=2027-03-01&to=2027-03-01")["price_changes"]

        self.turn_to("2027-09-01")

        self.assertEqual(self.refund(self.b, sale)["amount"], 148361)
        self.assertEqual([(one["param"], "最低售价" in one["message"]["zh"]) for one in refused], [("price", True)] * 2)
        self.assertEqual((change["sku"], change["difference"]), ("gold-year", -66000))


@pytest.mark.slow
class NextWeek(GymCase):
    def test_an_offline_store_knows_when_periods_and_pauses_begin_and_end(self):
        ends, renewed, away, back = self.new_card(), self.new_card(), self.member(), self.member()
        week = self.buy_week(ends)["membership"]
        self.buy_week(renewed)
        self.buy_week(renewed)
        self.change(self.a, "pause", card_no=away, first_day="2027-03-08", days=3)
        self.change(self.b, "pause", card_no=back, days=7)
        mistake = self.check_in(self.a, renewed)
        self.call(self.a, f"orders/{mistake['order_no']}/cancel", 200, verb="sale")
        last_days = [self.check_in(self.a, card)["check_in"]["last_day"] for card in (ends, renewed, away)]
        refused = [self.refusal(self.a, back)]
        sales = self.report("sales?from=2027-03-01&to=2027-03-01&by=hour")

        self.turn_to("2027-03-07", "23:00")
        with self.chain.offline(self.a):
            self.chain.kill(self.a)
            self.chain.set_time("2027-03-08")
            self.chain.start(self.a)
            wait_until(lambda: (self.chain.health(self.a) or {}).get("business_day") == "2027-03-08")
            refused += [self.refusal(self.a, away), self.refusal(self.a, ends)]
            last_days += [self.check_in(self.a, card)["check_in"]["last_day"] for card in (renewed, back)]
            self.pay(away, 6000, pieces(1))

        self.assertEqual((week["first_day"], week["last_day"]), ("2027-03-01", "2027-03-07"))
        self.assertEqual(last_days, ["2027-03-07", "2027-03-14", "2028-03-03", "2027-03-14", "2028-03-07"])
        self.assertEqual([one["message"]["en"].split(".")[0] for one in refused], [
            "The membership is paused until 2027-03-07", "The membership is paused until 2027-03-10",
            "The membership ended on 2027-03-07"])
        for row in (sales["total"], *sales["groups"]):
            self.assertEqual((row["orders"], row["check_ins"], row["average_order"]), (8, 3, 154800))
