"""Paid memberships through the tills' and HQ's APIs. All clocks of a chain show the days of the worked cases."""

import datetime
import json

import pytest

from approvers import Approvers
from dated_chain import DatedCase
from harness import http, wait_until, with_transit
from hostile import DAY, HostileCase
from incarnations_case import REASON
from tier_rules import TEA, publish, wait_queued
from wire import entries

PRICES = {"gold-month": 2500, "gold-quarter": 7000, "gold-year": 120000, "platinum-month": 5000}
TIERS = ("regular", "gold", "platinum")
RULES = {
    "name": "memberships", "account_types": [{"name": "default", "idle_days": 2000}],
    "tiers": [{"name": "regular", "reach": {"purchase_days": 3, "days": 31}, "days": 60}, {"name": "gold"},
              {"name": "platinum"}],
    "points": [{"id": "points", "points": 1, "per": 100}],
    "prices": [{"id": "gold", "tiers": ["gold"], "type": "percentage", "value": 10},
               *({"id": f"{tier}-free", "tiers": [tier], "sku": [tier], "type": "percentage", "value": 100}
                 for tier in TIERS)],
    "top_ups": [{"id": "gold-bonus", "tiers": ["gold"], "steps": [{"paid": 90000, "bonus": 700}]}],
    "promotions": [{"id": "all", "type": "fixed", "value": 100},
                   {"id": "five", "group": "coupon", "type": "fixed", "value": 500}],
    "memberships": [
        *({"id": plan, "tier": plan.split("-")[0], "months": months, "price": PRICES[plan]}
          for plan, months in zip(PRICES, (1, 3, 12, 1))),
        {"id": "only-b", "name": "二店专享", "tier": "gold", "months": 1, "price": 100, "stores": ["0102"]},
        {"id": "over", "tier": "gold", "months": 1, "price": 100, "ends_at": "2020-01-01"}],
}


def period(sale):
    return sale["membership"]["first_day"], sale["membership"]["last_day"]


class MembershipsCase(DatedCase):
    first_day, rules = "2027-03-10", RULES

    def buy(self, host, card, plan="gold-month", **more):
        return self.order(host, "sales", card_no=card, membership=plan,
                          tenders=[{"type": "cash", "amount": PRICES[plan]}], **more)

    def at_books(self, card):
        return with_transit(self.at_hq("GET", f"accounts/{self.account(card)}"))

    def agreed(self, card, *hosts, tier):
        """The account at HQ, once HQ and these stores have this tier and the same memberships."""
        self.chain.wait_booked()

        def view(account):
            return account["tier"] or None, account["memberships"], account["paid_until"]

        def is_agreed():
            account = self.at_books(card)
            views = [view(account), *(view(self.seen(host, card)) for host in hosts)]
            return account if views == [(tier, *view(account)[1:])] * len(views) else None

        return wait_until(is_agreed, 30, f"all have {tier} and the same memberships, which")

    def in_month(self, sale, month):
        """[first day, last day, unearned] in the books."""
        self.chain.wait_booked()
        wait_queued(self.chain)
        return self.chain.sql("SELECT first_day, last_day, unearned FROM book.membership"
                              f" WHERE txn = '{sale['txn']}' AND period = '{month}'")[0]

    def tea(self, host, card):
        return self.call(host, "quotes", 200, card_no=card, lines=TEA)["payable"]

    def shop(self, host, card, amount, pieces=1):
        """Pay in cash for cakes that cost `amount` together. Gold takes a tenth off."""
        lines = [{"sku": "cake", "qty": 1000 * pieces, "amount": amount}]
        due = self.call(host, "quotes", 200, card_no=card, lines=lines)["payable"]
        return self.order(host, "sales", card_no=card, lines=lines, tenders=[{"type": "cash", "amount": due}])

    def free(self, host, card):
        """The tiers whose own article costs nothing in a sale."""
        lines = [{"sku": sku, "qty": 1000, "amount": 6000} for sku in (*TIERS, "towel")]
        due = self.call(host, "quotes", 200, card_no=card, lines=lines)["payable"]
        sale = self.order(host, "sales", card_no=card, lines=lines, tenders=[{"type": "cash", "amount": due}])
        return [tier for tier in TIERS if {"rule": f"{tier}-free", "amount": 6000} in sale["discounts"]]

    def entity_figures(self, month="2027-01"):
        """(result, {account: credit less debit in the vouchers}) of the entity of store a."""
        (entity,), = self.chain.sql("SELECT entity FROM trib.store WHERE code = '0101'")
        result, = self.at_hq("GET", f"reports/result?from={month}&to={month}&entity={entity}")["groups"]
        sums = {}
        for line in self.chain.tribctl("voucher", "list", month, entity):
            sums[line["book_account"]] = sums.get(line["book_account"], 0) + line["credit"] - line["debit"]
        return result, sums

    def publish(self, rules):
        """HQ's refusal of these rules."""
        return self.hq("rules", "bad_value", rules=rules)["error"]["detail"]


class OneDay(MembershipsCase):
    def test_d5_two_offline_stores_each_sell_a_month_and_the_days_add_up(self):
        card = self.new_card()
        self.seen(self.b, card)

        with self.chain.offline(self.a), self.chain.offline(self.b):
            sales = [self.buy(host, card) for host in (self.a, self.b)]
            prices = [self.tea(host, card) for host in (self.a, self.b)]
            offline = self.seen(self.b, card)["paid_until"]

        self.assertEqual([period(sale) for sale in sales], [("2027-03-10", "2027-04-09")] * 2)
        self.assertEqual((prices, offline), ([8900, 8900], {"gold": "2027-04-09"}))
        self.assertEqual(self.agreed(card, self.a, self.b, tier="gold")["paid_until"], {"gold": "2027-05-10"})

    def test_each_paid_tier_holds_beside_the_given_one_until_its_own_refund(self):
        card = self.new_card()
        self.hq(f"accounts/{self.account(card)}/tier", tier="regular", until="2027-12-31")
        self.agreed(card, self.a, self.b, tier="regular")

        with self.chain.offline(self.a):
            _, gold = (self.buy(self.a, card, plan) for plan in ("platinum-month", "gold-month"))
            offline = self.free(self.a, card), self.top_up(self.a, card, 90000)["gives"]["bonus"]
        wait_until(lambda: self.seen(self.b, card).get("other_tiers") == ["gold", "regular"])
        elsewhere, account = self.free(self.b, card), self.agreed(card, self.a, self.b, tier="platinum")
        listed = [self.chain.tribctl_status(*words, "-o", "json")[1]
                  for words in (("member", "list", "--tier", "gold"), ("tier", "list", "gold"))]
        shown = self.chain.tribctl_status("account", "show", account["account"], "--lang", "zh")[1]
        self.refund(self.a, gold, amount=2500)
        wait_until(lambda: self.seen(self.b, card).get("other_tiers") == ["regular"])

        self.assertEqual((offline, elsewhere), (([*TIERS], 700), [*TIERS]))
        self.assertEqual(account["other_tiers"], ["gold", "regular"])
        self.assertRegex(shown, r"(?s)同时享有的等级 +gold、regular\n.*\ngold 已付费至 +2027-")
        for text in listed:
            self.assertIn(account["account"], text)
        self.assertEqual(self.free(self.b, card), ["regular", "platinum"])

    def test_an_import_brings_its_tier_to_a_member_who_has_paid_for_a_higher_one(self):
        card = self.new_card()
        self.buy(self.a, card, "platinum-month")
        self.agreed(card, self.a, tier="platinum")

        self.take({"card_no": card, "store": "0101", "principal": 100, "tier": "regular"})

        wait_until(lambda: self.seen(self.a, card).get("other_tiers") == ["regular"])
        self.assertEqual(self.free(self.a, card), ["regular", "platinum"])

    def test_store_credit_in_another_store_takes_the_points_back_from_the_seller(self):
        card = self.new_card()
        sale = self.buy(self.a, card)
        self.wait_for(self.a)

        self.refund(self.b, sale, amount=1, to="stored_value")  # so b has the receipt already
        self.refund(self.b, sale, amount=2499, to="stored_value")

        self.chain.wait_booked()
        self.assertEqual(self.seen(self.b, card)["points_owed"], 0)
        wait_until(lambda: [self.at_books(card)[name] for name in ("principal", "points")] == [2500, 0])

    def test_a_refund_in_another_store_reverses_the_sellers_revenue(self):
        def figures():
            """The revenue of a and b, what a owes b, and the net sales of a and b."""
            revenue = self.revenue("0101", "0102")
            self.at_hq("GET", "reports/sales")  # which starts the reports' worker
            wait_until(lambda: not self.chain.sql("TABLE book.report_backlog"))
            return revenue + [int(self.chain.sql(f"SELECT coalesce(sum(net), 0) FROM {rows}")[0][0]) for rows in (
                "book.settlement WHERE (debtor, creditor) = ('0101', '0102')",
                "book.sales_day WHERE store = '0101'", "book.sales_day WHERE store = '0102'")]
        before, sale = figures(), self.buy(self.a, self.new_card())
        self.wait_for(self.a)

        refund = self.refund(self.b, sale)
        refunded = figures()
        self.call(self.b, f"orders/{refund['order_no']}/cancel", 200, verb="refund")

        self.assertEqual([now - was for now, was in zip(refunded, before)], [80, 0, 2420, 80, 0])
        self.assertEqual([now - was for now, was in zip(figures(), before)], [2500, 0, 0, 2500, 0])
        self.assertGreaterEqual(int(self.chain.sql(
            "SELECT total FROM trib.store, trib.quota_totals(store, '2027-03-10')"
            " WHERE code = '0102' AND quota = 'paid_out'")[0][0]), 2420)

    def test_d9_a_month_follows_an_imported_tier(self):
        card = self.number()
        self.take({"card_no": card, "store": "0101", "principal": 100, "tier": "gold", "tier_until": "2027-06-30"})

        sale = self.buy(self.b, card)

        self.assertEqual(period(sale), ("2027-07-01", "2027-07-31"))
        self.assertEqual(self.agreed(card, self.b, tier="gold")["paid_until"], {"gold": "2027-07-31"})

    def test_imported_periods_outlast_an_award_and_add_up_in_a_merge(self):
        stays, gone = self.number(), self.number()
        for card, until in ((stays, "2027-06-30"), (gone, "2027-03-19")):
            self.take({"card_no": card, "store": "0101", "principal": 100, "tier": "gold", "tier_until": until})

        self.hq(f"accounts/{self.account(gone)}/merge", into=self.account(stays))
        self.agreed(stays, self.a, tier="gold")
        self.chain.tribctl("tier", "set", self.account(stays), "regular", "--until", "2027-03-17", *REASON)

        account = self.agreed(stays, self.a, tier="gold")
        self.assertEqual(account["paid_until"]["gold"], "2027-07-10")
        self.assertEqual([(m.get("txn"), m["refund"]) for m in account["memberships"]], [(None, 0)] * 2)

    def test_support_ends_an_imported_period_only_on_purpose_and_a_sold_one_moves_forward(self):
        card = self.number()
        self.take({"card_no": card, "store": "0101", "principal": 100, "tier": "gold", "tier_until": "2027-06-30"})
        sale = self.buy(self.a, card)
        revoke = ("tier", "set", self.account(card), "--revoke", *REASON)

        self.chain.tribctl(*revoke)
        kept = self.agreed(card, self.a, tier="gold")
        self.chain.tribctl(*revoke, "--end-imported")

        self.assertEqual(kept["paid_until"], {"gold": "2027-07-31"})
        self.assertEqual(self.agreed(card, self.a, tier="gold")["paid_until"], {"gold": "2027-04-09"})
        self.assertEqual(self.in_month(sale, "2027-03"), ["2027-03-10", "2027-04-09", "726"])

    def test_a_month_waits_for_an_award_of_its_tier(self):
        card = self.new_card()
        self.chain.tribctl("tier", "set", self.account(card), "gold", "--until", "2027-03-31", *REASON)

        self.assertEqual(self.in_month(self.buy(self.a, card), "2027-03"), ["2027-04-01", "2027-04-30", "2500"])

    def award(self, card, *how):
        return self.chain.tribctl("tier", "set", self.account(card), *how, *REASON)

    def test_a_month_moves_forward_with_the_end_of_its_award(self):
        card = self.new_card()
        self.award(card, "gold", "--until", "2027-03-31")
        self.agreed(card, self.a, tier="gold")
        month = self.buy(self.a, card)
        self.chain.wait_booked()

        self.award(card, "gold", "--until", "2027-12-31")
        self.award(card, "gold", "--until", "2027-03-20")
        shortened = self.agreed(card, self.a, tier="gold")["paid_until"]
        revoked = self.award(card, "--revoke")

        self.assertEqual((shortened, revoked["tier"]), ({"gold": "2027-04-19"}, "gold"))
        self.assertEqual(self.agreed(card, self.a, tier="gold")["paid_until"], {"gold": "2027-04-08"})
        self.assertEqual(self.in_month(month, "2027-03")[:2], ["2027-03-10", "2027-04-08"])

    @pytest.mark.slow
    def test_a_late_sale_does_not_wait_for_a_revoked_award_but_a_new_one_waits_for_an_equal_award(self):
        late, again = self.new_card(), self.new_card()
        for card in late, again:
            self.award(card, "gold", "--until", "2027-03-31")
            self.agreed(card, self.a, tier="gold")
        self.award(again, "--revoke")
        self.award(again, "gold", "--until", "2027-03-31")
        self.chain.wait_at_rest()

        with self.chain.offline(self.a):
            self.award(late, "--revoke")
            sales = [self.buy(self.a, card) for card in (late, again)]

        self.assertEqual([self.in_month(sale, "2027-03")[0] for sale in sales], ["2027-03-10", "2027-04-01"])
        self.agreed(late, self.a, tier="gold")

    def test_a_period_moves_forward_after_a_cancel_also_offline(self):
        card = self.new_card()
        year, month = self.buy(self.a, card, "gold-year"), self.buy(self.a, card)

        with self.chain.offline(self.a):
            self.call(self.a, f"orders/{year['order_no']}/cancel", 200, verb="sale")
            self.buy(self.a, card)
            offline = self.seen(self.a, card)["memberships"]

        self.assertEqual([(m["last_day"], m["refund"]) for m in offline], [("2027-04-09", 2420), ("2027-05-09", 2500)])
        self.assertEqual(self.agreed(card, self.a, tier="gold")["memberships"], offline)
        self.assertEqual(self.in_month(month, "2027-03"), ["2027-03-10", "2027-04-09", "726"])
        self.assertEqual(self.refund(self.b, month)["amount"], 2420)

    def test_a_gesture_ends_nothing_and_comes_off_a_later_refund(self):
        card = self.new_card()
        sale = self.buy(self.a, card, "gold-year")

        self.refund(self.a, sale, amount=5000)

        self.assertEqual(self.agreed(card, self.a, tier="gold")["paid_until"], {"gold": "2028-03-09"})
        self.assertEqual(self.in_month(sale, "2027-03")[2], str(112787 - 5000))
        self.assertEqual(self.refund(self.a, sale)["amount"], 119673 - 5000)
        self.assertEqual(self.agreed(card, self.a, tier=None)["paid_until"], {})

    def test_gestures_and_cancels_in_the_selling_store_count_as_paid_out(self):
        def paid_out():
            self.chain.wait_booked()
            return int(self.chain.sql("SELECT coalesce(sum(total), 0) FROM trib.store, trib.quota_totals(store,"
                                      " '2027-03-10') WHERE code = '0101' AND quota = 'paid_out'")[0][0])
        card = self.new_card()
        before, year, month = paid_out(), self.buy(self.a, card, "gold-year"), self.buy(self.a, card)

        self.refund(self.a, year, amount=110000)
        self.call(self.a, f"orders/{month['order_no']}/cancel", 200, verb="sale")

        self.assertEqual(paid_out() - before, 112500)

    def test_a_cashier_can_end_a_membership_but_cannot_make_a_gesture(self):
        cashier, card = self.cashier(self.a), self.new_card()
        sale = self.buy(self.a, card)

        quotes = [self.call(cashier, "refund-quotes", 200, of={"txn": sale["txn"]}, amount=amount)
                  for amount in (2419, 2420)]
        refused = self.refund(cashier, sale, "forbidden", amount=2419)
        self.refund(cashier, sale, "forbidden", amount=2419, to="stored_value")
        self.refund(cashier, sale, amount=2420)

        self.assertEqual([quote.get("membership_goes_on") for quote in quotes], [True, None])
        self.assertIn("would go on", refused["error"]["message"]["en"])
        self.assertEqual(self.agreed(card, self.a, tier=None)["paid_until"], {})

    def test_a_day_that_an_offline_store_has_counted_as_used_stays_in_the_queue(self):
        card = self.new_card()
        self.seen(self.b, card)

        with self.chain.offline(self.b):
            self.buy(self.a, card)
            sale = self.buy(self.b, card)
            first = self.refund(self.b, sale)

        self.assertEqual(self.agreed(card, self.a, self.b, tier="gold")["paid_until"], {"gold": "2027-04-10"})
        self.assertEqual((first["amount"], self.refund(self.b, sale)["amount"]), (2420, 80))
        self.assertEqual(self.agreed(card, self.a, self.b, tier="gold")["paid_until"], {"gold": "2027-04-09"})

    def test_a_quote_and_a_sale_by_stored_value_cost_the_price_without_promotions(self):
        card = self.new_card(pin="481516")
        self.top_up(self.a, card, 3000)
        self.wait_for(self.a)

        quote = self.call(self.b, "quotes", 200, card_no=card, membership="gold-month")
        self.order(self.b, "sales", "pin_required", card_no=card, membership="gold-month")
        sale, again = (self.order(self.b, "sales", order_no="m1", card_no=card, membership="gold-month", pin="481516")
                       for _ in range(2))

        self.assertEqual((quote["payable"], quote["membership"]), (2500, sale["membership"]))
        self.assertEqual((sale["paid_from"]["principal"], sale["points_earned"], again["txn"]), (2500, 25, sale["txn"]))
        self.order(self.b, "sales", "order_conflict", order_no="m1", card_no=card, membership="gold-year")
        self.agreed(card, self.a, self.b, tier="gold")
        self.assertEqual(self.at_hq("GET", f"transactions/{sale['txn']}")["membership"],
                         {**sale["membership"], "membership_name": {"zh": "gold-month", "en": "gold-month"},
                          "tier_name": {"zh": "gold", "en": "gold"}})
        status, output = self.chain.tribctl_status("account", "show", self.account(card))
        self.assertRegex(output, r"gold-month.*2027-04-09.*24\.20", status)

    def test_neither_a_coupon_nor_allow_partial_lowers_the_price(self):
        card = self.new_card()
        self.top_up(self.a, card, 3000)
        order = {"card_no": card, "membership": "gold-month", "coupons": ["five"], "allow_partial": True}

        sale = self.order(self.a, "sales", **order)
        with self.chain.offline(self.a):
            status, short = self.ask(self.a, "POST", "sales", {"order_no": "short", **order})

        self.assertEqual((sale["payable"], sale["discounts"], sale["paid_from"]["principal"]), (2500, [], 2500))
        self.assertEqual(status, 422)
        self.assertIn("name all tenders", short["error"]["detail"])

    def test_a_cancelled_sale_gives_everything_back_and_leaves_no_period(self):
        card = self.new_card()
        sale = self.buy(self.a, card)

        cancel = self.call(self.a, f"orders/{sale['order_no']}/cancel", 200, verb="sale")

        account = self.agreed(card, self.a, tier=None)
        self.assertEqual((cancel["amount"], account["memberships"], account["paid_until"]), (2500, [], {}))

    def test_the_catalog_has_what_is_on_sale_and_nothing_else_is_sold(self):
        card = self.new_card()

        catalogs = [self.ask(host, "GET", "catalog")[1]["memberships"] for host in (self.a, self.b)]

        self.assertEqual([[plan["id"] for plan in plans] for plans in catalogs], [[*PRICES], [*PRICES, "only-b"]])
        self.assertEqual(catalogs[1][-1], {"id": "only-b", "name": "二店专享", "tier": "gold", "months": 1, "price": 100})
        for plan in ("only-b", "over", "none"):
            self.order(self.a, "sales", "no_rule", card_no=card, membership=plan)
        for more in ({"amount": 2500}, {"lines": TEA}, {"use_points": 1},
                     {"tenders": [{"type": "cash", "amount": 2400}]}):
            self.order(self.a, "sales", "bad_value", card_no=card, membership="gold-month", **more)
        self.assertEqual(self.seen(self.a, card)["memberships"], [])
        self.order(self.b, "sales", card_no=card, membership="only-b", tenders=[{"type": "cash", "amount": 100}])
        self.assertEqual(self.agreed(card, self.b, tier="gold")["memberships"][0]["name"], "二店专享")

    def test_the_list_of_tiers_has_a_chinese_title_for_purchase_days(self):
        self.assertIn("升级消费天数", self.chain.tribctl_status("tier", "list", "--lang", "zh")[1])

    def test_rules_must_have_the_tiers_of_their_plans_and_of_paid_members(self):
        self.buy(self.a, self.new_card())
        self.wait_for(self.a)
        plain = {"name": "plain", "account_types": [{"name": "default"}]}

        refusals = [self.publish(rules) for rules in (
            {**RULES, "tiers": RULES["tiers"][:2], "prices": []}, {**plain, "tiers": [{"name": "platinum"}]}, plain,
            {**plain, "tiers": [{"name": "gold", "reach": {"purchase_days": 9, "days": 7}}]})]

        for refusal, expected in zip(refusals, (
                r"memberships\[3\].tier: 'platinum' is not one of", "'gold' has paid members",
                "'gold' has paid members", "must be at least purchase_days")):
            self.assertRegex(refusal, expected)
        self.assertIn("位付费会员", self.hq("rules", "bad_value", rules=plain)["error"]["message"]["zh"])

    def test_the_memberships_of_merged_accounts_make_one_queue(self):
        stays, gone = self.new_card(), self.new_card()
        self.buy(self.a, stays)
        sale = self.buy(self.a, gone)
        self.wait_for(self.a)

        self.change(self.a, "merge", card_no=gone, into_card_no=stays)

        self.assertEqual(self.agreed(stays, self.a, tier="gold")["paid_until"], {"gold": "2027-05-10"})
        wait_until(lambda: self.in_month(sale, "2027-03") == ["2027-04-10", "2027-05-10", "2500"])
        self.assertEqual(self.refund(self.b, sale)["amount"], 2500)
        self.assertEqual(self.agreed(stays, self.a, tier="gold")["paid_until"], {"gold": "2027-04-09"})
        export = self.hq(f"accounts/{self.account(stays)}/member/export")
        self.assertCountEqual([m["refunded"] for m in export["memberships"]], [0, 2500])
        self.assertCountEqual([x["kind"] for x in export["activities"] if x["membership"] == "gold-month"],
                              ["sale", "sale", "refund"])

    def test_a_merged_account_s_period_is_refunded_by_its_queue_in_a_store_that_hq_has_forgotten(self):
        """A restore loses the record that a store has looked an account up."""
        stays, gone = self.booked_card(self.a, 100), self.new_card()
        self.seen(self.b, stays)
        known = f"FROM trib.account_known WHERE account = trib.parse_account('{self.account(stays)}') AND store = "
        known += "(SELECT store FROM trib.store WHERE code = '0102')"
        wait_until(lambda: self.chain.sql(f"SELECT 1 {known}"))
        self.chain.sql(f"DELETE {known}")
        self.buy(self.a, stays)
        sale = self.buy(self.a, gone)
        self.wait_for(self.a)
        self.change(self.a, "merge", card_no=gone, into_card_no=stays)
        self.chain.wait_at_rest()

        self.assertEqual(self.refund(self.b, sale, to="stored_value")["amount"], 2500)

    def test_an_account_with_a_refundable_year_is_not_small(self):
        small, large = self.new_card(), self.new_card()
        self.buy(self.a, small)
        sale = self.buy(self.a, large, "gold-year")
        self.order(self.a, "points/redemptions", card_no=large, points=sale["points_earned"], item="bag")
        self.wait_for(self.a)

        self.change(self.a, "replace", account=self.account(small), new_card_no=self.number())
        self.change(self.a, "replace", "support_needed", account=self.account(large), new_card_no=self.number())


@pytest.mark.slow
class Savings(MembershipsCase):
    """EN31. The year costs 120000, of which its first day earns 327."""

    rules = {**RULES, "memberships": [*RULES["memberships"], {
        "id": "gym", "tier": "gold", "months": 12, "price": 900, "includes": [{"sku": "entry", "per_day": 1}]}],
        "prices": [*RULES["prices"],
                   {"id": "wine", "tiers": ["platinum", "gold"], "sku": ["wine"], "type": "percentage", "value": 50}]}

    def close(self, card, fen):
        """The account must be worth so much."""
        self.chain.wait_at_rest()
        closed = self.hq(f"accounts/{self.account(card)}/close", 202, cause="customer", expected_amount=fen,
                         to="bank_card")
        self.assertEqual(closed["outcome"]["amount"], fen)

    def member(self, plan="gold-year"):
        card = self.new_card()
        return card, self.buy(self.a, card, plan)

    def due(self, host, sale, **more):
        self.chain.wait_booked()
        return self.call(host, "refund-quotes", 200, of={"txn": sale["txn"]}, **more)["amount"]

    def overpaid(self, sale, kind="used_days_refunded", figure="overpaid"):
        """What the open exceptions about this sale's refund report."""
        self.chain.wait_booked()
        wait_queued(self.chain)
        return self.chain.sql(f"SELECT evidence->>'{figure}' FROM trib.exception WHERE kind = '{kind}'"
                              f" AND state = 'open' AND evidence->>'sale' = '{sale['txn']}'")

    def underpaid(self, sale):
        return self.overpaid(sale, "refund_underpaid", "underpaid")

    def test_a_cancellation_keeps_the_larger_of_the_days_and_the_savings_of_all_stores(self):
        card, year = self.member()
        self.shop(self.a, card, 3000)
        small = self.due(self.a, year)
        self.agreed(card, self.b, tier="gold")
        self.shop(self.b, card, 500000)
        by_merchant = self.due(self.a, year, cause="merchant")

        refund = self.refund(self.a, year)

        self.assertEqual((small, by_merchant), (119673, 119673))
        self.assertEqual((refund["amount"], refund["saved"]), (120000 - 50300, 50300))
        self.assertEqual(self.agreed(card, self.a, self.b, tier=None)["memberships"], [])
        self.assertEqual((self.in_month(year, "2027-03")[2], self.overpaid(year)), ("0", []))

    def test_an_offline_store_counts_its_own_discounts_and_bonuses_and_ends_the_tier_at_once(self):
        card = self.new_card()

        with self.chain.offline(self.a):
            year = self.buy(self.a, card, "gold-year")
            self.shop(self.a, card, 10000)
            self.top_up(self.a, card, 90000)
            refund = self.refund(self.a, year)
            after = self.tea(self.a, card), self.seen(self.a, card)["tier"]

        self.assertEqual(refund["amount"], 120000 - 1000 - 700)
        self.assertEqual(after, (9900, None))

    def test_a_store_that_goes_offline_knows_the_savings_of_other_stores_until_then(self):
        card, year = self.member()
        self.agreed(card, self.b, tier="gold")
        self.shop(self.b, card, 500000)
        self.chain.wait_at_rest()

        with self.chain.offline(self.a):
            self.assertEqual(self.refund(self.a, year)["amount"], 70000)

    def test_a_discount_that_the_given_tier_brings_too_is_no_saving(self):
        card, year = self.member()
        self.chain.tribctl("tier", "set", self.account(card), "gold", "--until", "2027-12-31", *REASON)
        self.chain.wait_at_rest()

        self.shop(self.a, card, 500000)

        self.assertEqual(self.due(self.a, year), 119673)

    def test_refunds_take_savings_back_and_their_cancels_add_them_again(self):
        card, year = self.member()
        cakes, top_up = self.shop(self.a, card, 400000, 4), self.top_up(self.a, card, 90000)
        self.wait_for(self.a)
        dues = [self.due(self.a, year)]

        one = self.refund(self.b, cakes, lines=[{"line": 1, "qty": 1000}])
        dues.append(self.due(self.a, year))
        self.call(self.b, f"orders/{one['order_no']}/cancel", 200, verb="refund")
        dues.append(self.due(self.a, year))
        self.refund(self.a, top_up, card_no=card)
        dues.append(self.due(self.a, year))
        self.hq(f"transactions/{cakes['txn']}/refund", 202, lines=[{"line": 1, "qty": 2000}])
        dues.append(self.due(self.a, year))

        self.assertEqual([120000 - due for due in dues], [40700, 30700, 40700, 40000, 20000])

    def test_a_refund_by_amount_takes_its_share_of_the_savings_back(self):
        card, year = self.member()
        cakes = self.shop(self.a, card, 500000, 10)

        self.refund(self.a, cakes, amount=cakes["payable"] * 9 // 10)

        self.assertEqual(self.due(self.a, year), 120000 - 5000)

    def test_a_bonus_that_was_spent_stays_a_saving_after_its_top_up_s_refund_and_in_a_closing(self):
        (card, year), (other, _) = self.member(), self.member()
        top_up, _ = (self.top_up(self.a, one, 90000) for one in (card, other))
        for one in card, other:
            self.sell(self.a, one, 90500)

        paid_out = self.refund(self.a, top_up, card_no=card)["amount"]

        self.assertEqual((paid_out, self.due(self.a, year)), (0, 120000 - 500))
        self.close(other, 120000 - 500)

    def test_a_discount_that_two_paid_tiers_bring_counts_for_the_one_that_was_bought_first(self):
        card, year = self.member()
        month = self.buy(self.a, card, "platinum-month")
        self.agreed(card, self.a, tier="platinum")

        self.order(self.a, "sales", card_no=card, lines=[{"sku": "wine", "qty": 1000, "amount": 8000}],
                   tenders=[{"type": "cash", "amount": 3900}])

        self.assertEqual((self.due(self.a, year), self.due(self.a, month)), (116000, 4839))

    def test_an_offline_store_counts_the_discounts_of_its_queued_orders(self):
        self.chain.set_quota("queued", 200000)
        card = self.booked_card(self.a, 40000)
        month = self.buy(self.b, card)
        self.agreed(card, self.a, self.b, tier="gold")
        wait_until(lambda: self.ask(self.b, "GET", "queued-orders")[1]["queued"]["enabled"])

        with self.chain.offline(self.a):  # it has the value, so the order is paid after HQ has ended the tier
            with self.chain.offline(self.b):
                cakes = self.order(self.b, "sales", 202, card_no=card, queue=True,
                                   lines=[{"sku": "cake", "qty": 2000, "amount": 20000}])
                refund = self.refund(self.b, month)
            wait_until(lambda: self.underpaid(month))
            self.chain.wait_at_rest(self.b)
        wait_until(lambda: self.ask(self.b, "GET", "queued-orders")[1]["queued"]["count"] == 0)

        self.assertEqual((refund["amount"], self.overpaid(month), self.underpaid(month)), (500, [], []))
        self.assertEqual(self.agreed(card, self.a, self.b, tier=None)["memberships"], [])

        self.order(self.b, "refunds", of={"store": "0102", "order_no": cakes["order_no"]},
                   lines=[{"line": 1, "qty": 1000}])
        self.assertEqual(self.underpaid(month), [["1000"]])

    def test_goods_that_come_back_after_the_cancellation_bring_a_second_refund_which_is_compared_too(self):
        card, year = self.member()
        cakes = self.shop(self.a, card, 500000)
        first = self.refund(self.a, year)

        back = self.refund(self.a, cakes)
        listed, = self.agreed(card, self.a, tier=None)["memberships"]
        second, before = self.refund(self.a, year), self.overpaid(year)
        self.call(self.a, f"orders/{back['order_no']}/cancel", 200, verb="refund")

        self.assertEqual((listed["refund"], second["amount"]), (50000 - 327,) * 2)
        self.assertEqual((before, self.overpaid(year)), ([], [["49673"]]))
        self.assertEqual(self.ask(self.a, "GET", f"orders/{first['order_no']}")[0], 200)

    def test_en32_an_exception_stays_open_while_a_cancellation_keeps_savings_that_were_refunded(self):
        card, year = self.member()
        cakes = self.shop(self.a, card, 2000000, 2)
        nothing = self.refund(self.a, year)
        reports = [self.underpaid(year)]

        for _ in range(2):
            self.refund(self.a, cakes, lines=[{"line": 1, "qty": 1000}])
            reports.append(self.underpaid(year))
        second = self.refund(self.a, year)
        reports.append(self.underpaid(year))

        self.assertEqual((nothing["amount"], second["amount"]), (0, 119673))
        self.assertEqual(reports, [[], [["20000"]], [["119673"]], []])

    def test_support_sees_the_savings_and_what_is_due(self):
        card, month = self.member("gold-month")
        self.shop(self.a, card, 30000)
        self.chain.wait_booked()

        preview = self.at_hq("GET", f"transactions/{month['txn']}/refund")

        self.assertEqual([preview[name] for name in ("saved", "amount", "refundable")], [3000, 0, 2500])

    def test_a_refund_of_nothing_cancels_once_and_can_be_undone(self):
        card, month = self.member("gold-month")
        self.shop(self.a, card, 30000)
        self.wait_for(self.a)

        refund = self.refund(self.b, month)
        ended = self.agreed(card, self.a, self.b, tier=None)["paid_until"], self.in_month(month, "2027-03")[2]
        self.refund(self.b, month, "refund_exceeds_sale")
        self.call(self.b, f"orders/{refund['order_no']}/cancel", 200, verb="refund")

        self.assertEqual((refund["amount"], ended), (0, ({}, "0")))
        self.assertEqual(self.agreed(card, self.a, self.b, tier="gold")["paid_until"], {"gold": "2027-04-09"})

    def test_only_a_manager_pays_savings_back_and_that_is_no_exception(self):
        cashier, card = self.cashier(self.a), self.new_card()
        year = self.buy(cashier, card, "gold-year")
        self.agreed(card, self.b, tier="gold")
        self.shop(self.b, card, 500000)
        self.chain.wait_booked()

        self.call(cashier, f"orders/{year['order_no']}/cancel", "forbidden", verb="sale")
        for more in ({"cause": "merchant"}, {"amount": 119673}, {"amount": 70001}):
            self.refund(cashier, year, "forbidden", **more)
        gesture = self.call(self.a, "refund-quotes", 200, of={"txn": year["txn"]}, amount=70001)
        self.refund(self.a, year, amount=119673)

        self.assertEqual((gesture["membership_goes_on"], self.overpaid(year)), (True, []))

    def test_savings_that_arrive_after_the_refund_open_an_exception(self):
        (card, year), (other, mistake) = self.member(), self.member()
        for one in card, other:
            self.agreed(one, self.b, tier="gold")

        with self.chain.offline(self.b):
            cakes, _ = (self.shop(self.b, one, 500000) for one in (card, other))
            self.refund(self.a, year)
            self.call(self.a, f"orders/{mistake['order_no']}/cancel", 200, verb="sale")
        opened = self.overpaid(year), self.overpaid(mistake)
        self.refund(self.b, cakes)

        self.assertEqual((opened, self.overpaid(year)), (([["49673"]], [["50000"]]), []))

    def test_the_day_of_a_cancellation_leads_into_a_later_period_whose_savings_it_has(self):
        card, first = self.member()
        second = self.buy(self.a, card)
        self.shop(self.a, card, 100000)
        self.refund(self.a, first)

        self.shop(self.a, card, 10000)

        self.assertEqual(self.agreed(card, self.a, tier="gold")["paid_until"], {"gold": "2027-04-10"})
        self.assertEqual(self.refund(self.a, second)["amount"], 2500 - 1000)
        self.assertEqual(self.agreed(card, self.a, tier=None)["paid_until"], {})

    def test_a_plan_that_is_bought_after_a_cancellation_begins_at_once(self):
        card, month = self.member("gold-month")
        self.refund(self.a, month)

        gym = self.order(self.a, "sales", card_no=card, membership="gym", tenders=[{"type": "cash", "amount": 900}])

        listed, = self.agreed(card, self.a, tier="gold")["memberships"]
        self.assertEqual([period(gym), (listed["first_day"], listed["last_day"])], [("2027-03-10", "2028-03-09")] * 2)
        self.assertEqual(self.call(self.a, "quotes", 200, card_no=card,
                                   lines=[{"sku": "entry", "qty": 1000, "amount": 6000}])["payable"], 0)

    def test_savings_follow_a_transfer(self):
        (card, year), receiver = self.member(), self.new_card()
        self.shop(self.a, card, 500000)
        self.wait_for(self.a)

        self.chain.tribctl("card", "transfer", self.account(card), year["txn"], "--into", self.account(receiver),
                           *REASON)

        received, = self.at_books(receiver)["memberships"]
        self.assertEqual((received["saved"], received["refund"]), (50000, 70000))

    def test_closing_an_account_keeps_the_discounts_but_not_a_bonus_that_it_voids(self):
        (card, year), (cancelled, its_year) = self.member(), self.member()
        for one in card, cancelled:
            self.shop(self.a, one, 500000)
            self.top_up(self.a, one, 90000)
        self.refund(self.a, its_year)

        self.close(card, 70000 + 90000)
        self.close(cancelled, 700 + 90000)

        self.assertEqual((self.overpaid(year), self.overpaid(its_year)), ([], []))


@pytest.mark.extended
class Failures(MembershipsCase):
    def differences(self):
        """The checks that the daily proof fails."""
        status, output = self.chain.tribctl_status("-o", "json", "books", "check")
        found = {x["check"] for x in json.loads(output[output.index("{"):output.rindex("}") + 1])["differences"]}
        self.assertEqual(status != 0, bool(found), output)
        return found

    def test_the_daily_proof_finds_each_change_of_a_memberships_rows(self):
        card = self.new_card()
        sale = self.buy(self.a, card)
        self.free(self.a, card)
        refund = self.refund(self.a, sale, amount=2500)
        self.call(self.a, f"orders/{refund['order_no']}/cancel", 200, verb="refund")
        self.take({"card_no": self.number(), "store": "0101", "principal": 100, "tier": "gold",
                   "tier_until": "2027-06-30"})
        self.chain.wait_booked()
        tables = ("membership", "membership_refund", "membership_imported", "membership_saving")
        self.chain.sql("; ".join(f"CREATE TABLE trib.saved_{x} AS TABLE trib.{x}" for x in tables))
        self.addCleanup(self.chain.sql, "; ".join(f"DROP TABLE trib.saved_{x}" for x in tables))

        for change in ("UPDATE trib.membership SET last_day = last_day + 365",
                       "UPDATE trib.membership SET posting_day = posting_day - 31",
                       "UPDATE trib.membership SET seq = seq + 1000",
                       "DELETE FROM trib.membership",
                       "UPDATE trib.membership_imported SET first_day = first_day - 1",
                       "DELETE FROM trib.membership_imported",
                       "UPDATE trib.membership_refund SET amount = 1 WHERE amount > 0",
                       "DELETE FROM trib.membership_refund WHERE amount < 0",
                       "UPDATE trib.membership_refund SET saved = 1",
                       "UPDATE trib.membership_saving SET amount = amount - 1",
                       "UPDATE trib.membership_saving SET seq = seq + 1000",
                       "INSERT INTO trib.membership_refund SELECT store, incarnation, seq + 1000, business_day,"
                       " posting_day, store, incarnation, seq, paid, incarnation, seq + 1000 FROM trib.membership"):
            self.assertEqual(self.differences(), set())
            self.chain.sql(change)
            found = self.differences()
            self.chain.sql("; ".join(f"DELETE FROM trib.{x}; INSERT INTO trib.{x} TABLE trib.saved_{x}"
                                     for x in tables))

            self.assertEqual(found, {"membership"}, change)

    def test_the_daily_proof_reads_only_the_refund_of_an_old_membership(self):
        card = self.new_card()
        sale = self.buy(self.a, card)
        self.free(self.a, card)
        self.chain.wait_booked()
        self.chain.tribctl("books", "check")
        self.free(self.a, card)
        self.chain.wait_booked()
        self.refund(self.b, sale)
        self.chain.wait_booked()

        proof = self.chain.tribctl("books", "check")

        self.assertEqual((proof["differences"], proof.get("full_because")), ([], None))

    def test_a_restore_loses_neither_a_membership_nor_its_refund(self):
        card = self.new_card()
        dump = self.chain.dump()
        first, _ = self.buy(self.a, card), self.buy(self.a, card)
        self.shop(self.a, card, 1000)
        self.chain.wait_booked()
        self.refund(self.b, first)
        before = self.agreed(card, self.a, self.b, tier="gold")
        row = {"card_no": self.number(), "store": "0101", "principal": 100, "tier": "gold"}
        self.take({**row, "tier_until": "2027-05-31"}, store="0102")
        self.take({**row, "tier_until": "2027-06-30"})
        self.sell(self.a, row["card_no"], 1)
        self.chain.wait_booked()

        self.chain.restore(dump)
        self.chain.wait_books()
        self.chain.wait_in_books()

        self.assertEqual(self.agreed(card, self.a, self.b, tier="gold")["memberships"], before["memberships"])
        self.assertEqual([(m["last_day"], m.get("saved")) for m in before["memberships"]],
                         [("2027-03-10", 100), ("2027-04-09", None)])
        self.assertEqual(self.agreed(row["card_no"], self.a, tier="gold")["paid_until"], {"gold": "2027-06-30"})

    def test_a_lost_hosts_second_refund_costs_the_seller_nothing(self):
        lost, (before,) = self.chain.add_store("9002", 1), self.revenue("0101")
        sale = self.buy(self.a, self.new_card())
        self.wait_for(self.a)
        self.refund(lost, sale, amount=100)
        self.cut(lost)
        self.refund(lost, sale, amount=1000)
        self.chain.replace("9002")
        self.refund(self.a, sale, amount=1000)
        self.wait_for(self.a)

        self.chain.heal(lost)
        wait_until(lambda: self.chain.sql("SELECT 1 FROM book.trial_balance"
                                          " WHERE ledger_account LIKE 'chain_loss%' AND debit = 1000"))

        self.assertEqual(self.revenue("0101", "9002"), [before + 1400, 0])

    def test_a_lost_hosts_month_joins_the_queue_when_it_comes_back(self):
        old, card = self.chain.add_store("9001", 1), self.number()
        self.call(old, "cards", card_no=card)
        self.buy(old, card)
        self.cut(old)
        self.buy(old, card)
        self.chain.replace("9001")
        new = self.chain.store("9001")

        sale = self.buy(new, card)
        self.chain.heal(old)

        self.assertEqual(period(sale), ("2027-04-10", "2027-05-09"))
        wait_until(lambda: self.seen(new, card)["paid_until"] == {"gold": "2027-06-08"})


@pytest.mark.slow
class Calendar(MembershipsCase):
    """Time only moves ahead, so the first test plays all days, and each test asserts on what was seen then."""

    first_day = "2026-11-30"

    def setUp(self):
        super().setUp()
        if not hasattr(self, "saw"):
            type(self).saw = {}
            self.play(self.saw)

    def play(self, saw):
        a, b = self.a, self.b
        self.chain.tribctl("store", "set", "0102", "--cutoff", "02:00", *REASON)
        card = {name: self.new_card() for name in "c4 d1 d2 d3 d4 d6 d7 d8 d10 lower often refunded".split()}
        saw["d2"] = [period(self.buy(a, card["d2"], "gold-quarter")) for _ in range(2)]
        for membership in self.seen(a, card["d2"])["memberships"]:  # so that they are in no month's figures
            self.refund(a, membership, amount=7000)

        self.turn_to("2027-01-01")
        year = self.buy(a, card["c4"], "gold-year")
        self.wait_for(a)
        saw["d11"] = (year["txn"], self.chain.tribctl("liability", "memberships", "2027-03"),
                      self.at_hq("GET", "liability")["unearned"], self.entity_figures())
        self.buy(a, card["d10"], "gold-year")

        self.turn_to("2027-01-31")
        saw["d1"] = []
        for host in (a, b, a):
            saw["d1"].append(period(self.buy(host, card["d1"])))
            self.wait_for(host)

        self.turn_to("2027-02-01", "01:30", "2027-01-31")
        saw["d4"] = [period(self.buy(b, card["d4"])) for _ in range(3)]

        self.turn_to("2027-03-10")
        sales = {name: self.buy(a, card[name]) for name in ("d6", "d7", "d8")}
        self.buy(a, card["d10"], "platinum-month")
        self.buy(a, card["lower"])
        self.hq(f"accounts/{self.account(card['lower'])}/tier", tier="platinum", until="2027-12-31")
        self.visit(card["often"], card["often"], card["often"], card["refunded"])

        self.turn_to("2027-03-20")
        second = self.buy(b, card["d6"])
        saw["d6"] = [period(second), self.refund(b, second)["amount"], self.seen(b, card["d6"])["paid_until"],
                     self.agreed(card["d6"], a, b, tier="gold")["paid_until"]]
        offered, = self.seen(b, card["d7"])["memberships"]
        refund = self.refund(b, sales["d7"])
        saw["d7"] = [offered, refund, self.agreed(card["d7"], a, b, tier=None)["paid_until"]]
        with self.chain.offline(b):
            self.call(b, f"orders/{refund['order_no']}/cancel", 200, verb="refund")
            saw["d7"].append(self.seen(b, card["d7"])["paid_until"])
        saw["d7"].append(self.agreed(card["d7"], a, b, tier="gold")["paid_until"])
        self.refund(a, self.visit(card["often"], card["refunded"]))
        saw["purchase_days"] = [self.agreed(card["often"], a, tier=None)["tier"]]

        self.turn_to("2027-04-09")
        saw["d8"] = self.refund(a, sales["d8"], "refund_exceeds_sale")["error"]
        saw["d10"] = [self.agreed(card["d10"], a, tier="platinum")]
        saw["lower"] = [self.agreed(card["lower"], a, tier="platinum")["other_tiers"], self.tea(a, card["lower"])]
        self.visit(card["refunded"], card["often"])
        saw["purchase_days"] += [self.agreed(card["often"], a, tier="regular")["tier"],
                                 self.agreed(card["refunded"], a, tier=None)["tier"]]

        self.turn_to("2027-04-10")
        saw["d10"].append(self.agreed(card["d10"], a, tier="gold"))
        self.agreed(card["d8"], a, tier=None)
        wait_until(lambda: "other_tiers" not in self.seen(a, card["lower"]))
        saw["lower"].append(self.tea(a, card["lower"]))
        saw["c4"] = self.refund(a, year)

        self.turn_to("2028-02-29")
        saw["d3"] = period(self.buy(a, card["d3"], "gold-year"))
        self.chain.wait_booked()

    def visit(self, *cards):
        """Each card buys something; returns the last sale."""
        return [self.sell(self.a, card, 100, tenders=[{"type": "cash", "amount": 100}]) for card in cards][-1]

    def test_c4_a_year_that_ends_after_100_days_pays_the_other_265_rounded_up(self):
        self.assertEqual(self.saw["c4"]["amount"], 87124)

    def test_d1_a_month_from_the_31st_and_two_renewals_in_other_stores(self):
        self.assertEqual(self.saw["d1"], [("2027-01-31", "2027-02-28"), ("2027-03-01", "2027-03-31"),
                                          ("2027-04-01", "2027-04-30")])

    def test_d2_three_months_from_the_30th_of_november(self):
        self.assertEqual(self.saw["d2"], [("2026-11-30", "2027-02-28"), ("2027-03-01", "2027-05-31")])

    def test_d3_a_year_from_a_leap_day(self):
        self.assertEqual(self.saw["d3"], ("2028-02-29", "2029-02-28"))

    def test_d4_the_business_day_counts(self):
        self.assertEqual(self.saw["d4"], self.saw["d1"])

    def test_d6_a_period_that_has_not_begun_is_refunded_whole(self):
        self.assertEqual(self.saw["d6"], [("2027-04-10", "2027-05-09"), 2500, *[{"gold": "2027-04-09"}] * 2])

    def test_d7_another_store_refunds_the_days_left_and_can_cancel_that(self):
        offered, refund, *paid_until = self.saw["d7"]

        self.assertEqual((offered["refund"], offered["points_clawed_back"]), (1613, 17))
        self.assertEqual((refund["amount"], refund["points_clawed_back"]), (1613, 17))
        self.assertEqual([until["gold"] for until in paid_until], ["2027-03-19", "2027-04-09", "2027-04-09"])

    def test_d8_nothing_is_left_on_the_last_day(self):
        self.assertIn("name an amount", self.saw["d8"]["detail"])

    def test_d10_the_highest_paid_tier_holds(self):
        self.assertEqual([(account["tier"], account["tier_until"]) for account in self.saw["d10"]],
                         [("platinum", "2027-04-09"), ("gold", "2027-12-31")])

    def test_a_paid_tier_below_a_given_one_holds_until_its_own_last_day(self):
        self.assertEqual(self.saw["lower"], [["gold"], 8900, 9900])

    def test_d11_a_year_is_revenue_at_once_and_is_deferred(self):
        txn, (march,), today, (result, vouchers) = self.saw["d11"]

        self.assertEqual((march["unearned"], today), (90411, 119672))
        self.assertEqual((result["revenue"], result["deferred_revenue"], result["net"]), (120000, 109809, 10191))
        self.assertEqual(vouchers, {"tender_clearing": -120000, "revenue": 10191, "deferred_revenue": 109809})
        self.assertEqual(self.chain.sql(  # April's refund leaves March as it was
            f"SELECT unearned, refunded FROM book.membership WHERE txn = '{txn}'"
            " AND period IN ('2027-03', '2027-04') ORDER BY period"), [["90411", "0"], ["0", "87124"]])

    def test_all_that_was_deferred_is_earned_in_the_end_also_with_vat(self):
        (entity,), = self.chain.sql("SELECT entity FROM trib.store WHERE code = '0101'")
        self.chain.tribctl("vat", "set", "2027-01", entity, "6", *REASON)

        result, vouchers = self.entity_figures("2027-02")
        total = self.at_hq("GET", "reports/result?from=2026-11&to=2028-01")["total"]

        self.assertLess(result["deferred_revenue"], 0)
        self.assertEqual(vouchers, {"revenue": result["net"], "deferred_revenue": -result["net"]})
        self.assertEqual(total["deferred_revenue"], 0)

    def test_purchase_days_count_days_and_no_refunded_sale(self):
        self.assertEqual(self.saw["purchase_days"], ["", "regular", ""])

    def test_the_sales_report_has_memberships_as_a_category(self):
        def groups():
            hq = self.chain.hq()
            return http(f"{hq['url']}/v1/reports/sales?from=2027-04-10&to=2027-04-10&by=category", "GET",
                        hq["token"])[2]["groups"]

        group, = wait_until(groups)

        self.assertEqual((group["category"], group["net"]), ("membership", -87124))


@pytest.mark.slow
class LateMerges(MembershipsCase):
    def test_days_that_were_used_side_by_side_stay_used(self):
        stays, gone, third, expired, also_expired = (self.new_card() for _ in range(5))
        first, second, short = self.buy(self.a, stays, "gold-year"), self.buy(self.a, gone, "gold-year"), \
            self.buy(self.a, third, "gold-quarter")
        old = [self.buy(self.a, card) for card in (expired, also_expired)]
        yearly, monthly, leaving = (self.new_card() for _ in range(3))
        self.buy(self.a, yearly, "gold-year")
        self.buy(self.b, monthly)
        duplicate = self.buy(self.b, leaving, "gold-year")

        self.turn_to("2027-04-19")  # 40 days of each period are over
        self.change(self.a, "merge", card_no=monthly, into_card_no=yearly)
        self.agreed(yearly, self.a, tier="gold")
        wait_queued(self.chain)
        renewed = self.chain.sql("SELECT plan, is_refunded FROM book.last_memberships("
                                 f"ARRAY[trib.parse_account('{self.account(yearly)}')])")
        self.refund(self.b, duplicate)
        self.wait_for(self.b)
        self.change(self.a, "merge", card_no=leaving, into_card_no=yearly)
        kept = self.agreed(yearly, self.a, tier="gold")
        self.change(self.a, "merge", card_no=expired, into_card_no=also_expired)
        self.change(self.a, "merge", card_no=gone, into_card_no=stays)
        merged = self.agreed(stays, self.a, tier="gold")
        months = [self.in_month(second, month) for month in ("2027-03", "2027-04", "2028-03")]
        self.turn_to("2027-05-09")  # 60 days of `first` and `short`
        self.change(self.a, "merge", card_no=stays, into_card_no=third)
        merged_again = self.agreed(third, self.a, tier="gold")
        wait_until(lambda: not self.chain.sql("TABLE trib.card_due"))
        self.new_card()  # only a store's entry wakes the tier review at once
        self.chain.wait_at_rest()  # the store also has the facts of the merged accounts
        with self.chain.offline(self.a):
            refunds = [self.refund(self.a, first)["amount"]]
            offline = self.seen(self.a, third)["paid_until"]
        refunded = self.agreed(third, self.a, tier="gold")
        refunds += [self.refund(self.b, sale)["amount"] for sale in (second, short)]

        self.assertEqual(self.agreed(also_expired, self.a, tier=None)["paid_until"], {"gold": "2027-04-09"})
        for sale in old:
            self.refund(self.b, sale, "refund_exceeds_sale")
        self.assertEqual([(m["first_day"], m["last_day"], m["refund"]) for m in merged["memberships"]],
                         [("2027-03-10", "2028-03-09", 106558), ("2027-03-10", "2029-01-29", 106886)])
        self.assertEqual([unearned for _, _, unearned in months], ["112787", "106886", "99673"])  # 22, 40, 62 days
        self.assertEqual(merged_again["paid_until"], {"gold": "2029-03-02"})  # 32 more days
        self.assertEqual([offline, refunded["paid_until"]], [{"gold": "2028-05-01"}] * 2)
        self.assertEqual(refunds, [100000, 106886, 2435])
        self.assertEqual(kept["paid_until"], {"gold": "2028-03-09"})
        self.assertEqual(renewed, [["gold-year", "f"]])


@pytest.mark.slow
class RefundAndMerge(MembershipsCase):
    def test_a_period_that_was_paused_before_keeps_the_days_before_its_refund(self):
        first, second, third = (self.new_card() for _ in range(3))
        self.buy(self.a, first)
        year = self.buy(self.b, second, "gold-year")
        self.turn_to("2027-03-20")
        self.change(self.a, "merge", card_no=second, into_card_no=first)
        self.turn_to("2027-04-19")  # the year has run for 10 days before its pause, and for 10 since

        refund = self.refund(self.b, year)
        self.wait_for(self.b)
        self.change(self.a, "merge", card_no=first, into_card_no=third)

        self.assertEqual(refund["amount"], 113443)
        self.assertEqual(self.agreed(third, self.a, tier=None)["paid_until"], {"gold": "2027-04-18"})


@pytest.mark.slow
class UsedDays(MembershipsCase):
    def test_only_a_manager_pays_back_days_that_are_over(self):
        here, elsewhere, card = self.cashier(self.a), self.cashier(self.b), self.new_card()
        year = self.buy(here, card, "gold-year")
        self.turn_to("2027-04-19")  # 40 of 366 days are over

        refused = self.refund(elsewhere, year, "forbidden", amount=106887, to="stored_value")
        self.refund(here, year, "forbidden", amount=120000)
        self.call(here, f"orders/{year['order_no']}/cancel", "forbidden", verb="sale")
        self.refund(here, year, amount=106886)
        self.refund(here, year, "forbidden", amount=1)

        self.assertIn("days of the membership that are over", refused["error"]["message"]["en"])
        self.assertEqual(self.refund(self.a, year, amount=13114)["amount"], 13114)


@pytest.mark.slow
class WaitingClosings(MembershipsCase):
    def test_a_proposal_s_day_prices_a_membership_for_seven_days(self):
        def propose(card):
            return approvers.run("lin", "account", "close", self.account(card), "--expected-amount", "1196.73",
                                 "--to", "bank_card", *REASON)[1]["id"]

        def approve(proposal):
            approvers.run("zhao", "proposal", "approve", proposal)
            return wait_until(lambda: self.at_hq("GET", f"proposals/{proposal}").get("outcome"))
        approvers, cards = Approvers(self.chain), [self.new_card(), self.new_card()]
        for card in cards:
            self.buy(self.a, card, "gold-year")
        self.wait_for(self.a)
        timely, late = map(propose, cards)

        self.turn_to("2027-03-17")
        paid = approve(timely)
        self.turn_to("2027-03-18")

        self.assertEqual((paid["amount"], approve(late)), (119673, {"why": "amount_differs"}))


@pytest.mark.slow
class ClosedMonth(MembershipsCase):
    def march(self):
        return (self.entity_figures("2027-03"), self.chain.tribctl("liability", "memberships", "2027-03"),
                self.chain.sql("SELECT * FROM book.membership WHERE period = '2027-03' ORDER BY txn"))

    def test_late_and_repaired_sales_and_refunds_count_in_the_open_month(self):
        approvers = Approvers(self.chain)
        away, lost = self.chain.add_store("9001", 1), self.chain.add_store("9002", 1)
        cards = [self.number() for _ in range(2)]
        for host, card in zip((away, lost), cards):
            self.call(host, "cards", card_no=card)
            wait_until(lambda h=host: self.ask(h, "GET", "catalog")[1]["memberships"])
        early = self.buy(away, cards[0], "gold-year")
        self.cut(away)
        self.cut(lost)
        self.refund(away, early)
        late = [self.buy(away, cards[0]), self.buy(lost, cards[1], "gold-year")]
        self.chain.sql("ALTER TABLE trib.membership ADD CONSTRAINT injected CHECK (paid <> 7000)")
        late.append(self.buy(self.a, self.new_card(), "gold-quarter"))
        exception, = wait_until(lambda: self.chain.sql("SELECT id FROM book.exception WHERE kind = 'quarantined'"))[0]
        self.chain.sql("ALTER TABLE trib.membership DROP CONSTRAINT injected")
        queued = self.new_card()
        mistake, first, second = (self.buy(self.a, queued) for _ in range(3))
        self.refund(self.a, mistake, amount=2500)
        self.wait_for(self.a)
        wait_queued(self.chain)
        self.turn_to("2027-04-03", offline=(away, lost))
        proposal = approvers.run("lin", "period", "close", "2027-03", *REASON)[1]
        self.assertEqual(approvers.run("zhao", "proposal", "approve", proposal["id"])[1]["outcome"],
                         {"period": "2027-03"})
        closed = self.march()

        self.refund(self.a, first)  # moves the second period from 04-09 to 04-04
        approvers.decide(exception, "judge_anew")
        self.chain.replace("9002")
        for host in (away, lost):
            self.chain.heal(host)
        self.wait_for(away)
        wait_until(lambda: self.chain.sql("SELECT count(*) FROM trib.membership") == [["7"]])
        wait_queued(self.chain)

        self.assertEqual(self.march(), closed)
        self.assertEqual(sum(x["unearned"] for x in closed[1]), 112787 + 667 + 2500)  # 344 of 366, and 8 of 30 days
        self.assertEqual(  # 0 of 31, 314 of 366, 40 of 92, and 4 of 31 days
            dict(self.chain.sql("SELECT txn, unearned FROM book.membership WHERE period = '2027-04'")),
            {early["txn"]: "0", late[0]["txn"]: "0", late[1]["txn"]: "102951", late[2]["txn"]: "3044",
             mistake["txn"]: "0", first["txn"]: "0", second["txn"]: "323"})
        april = self.at_hq("GET", "reports/result?from=2027-04&to=2027-04")["total"]
        self.assertEqual((april["revenue"], april["deferred_revenue"]),
                         (2500 + 120000 + 7000 - 119673 - 417, 102951 + 3044 + 323 - 112787 - 667 - 2500))


@pytest.mark.slow
class LyingHost(HostileCase):
    n_stores = 5

    @classmethod
    def prepare(cls):
        cls.version = publish(cls.chain, {**RULES, "points": [], "memberships": RULES["memberships"][:4] + [
            RULES["memberships"][-1],
            {"id": "gym", "tier": "gold", "days": 7, "price": 900, "includes": [{"sku": "entry", "per_day": 1}]}]})

    def test_only_what_the_plan_includes_on_one_day_is_booked_as_included(self):
        store, m = self.take("0104"), entries()
        store.header = {"rules_version": self.version}

        def line(sku="entry", plan="gym", pieces=1):
            return m.SaleLine(sku=sku, qty_milli=1000, amount=0,
                              included=m.Included(plan=plan, pieces=pieces, amount=6000, last_day=DAY))
        for n, lines in enumerate([[line()], [line()] * 2, [line("tea")], [line(plan="gone")], [line(pieces=2)]]):
            store.open(f"7300{n}")
            store.write(f"7300{n}", sale=m.Sale(list_amount=0, payable=0, lines=lines,
                                                tenders=[m.Tender(type="cash", amount=0)]))
        store.book(1)

        self.assertEqual(self.chain.sql(f"SELECT reason FROM trib.quarantine WHERE store = {store.node} ORDER BY seq"),
                         [["mispriced"]] * 3 + [["inconsistent"]])

    def test_only_the_plans_price_tier_and_length_are_booked(self):
        store, m = self.take("0101"), entries()
        store.header = {"rules_version": self.version}
        first = datetime.date(datetime.date.today().year + 2, 3, 1).toordinal() - datetime.date(1970, 1, 1).toordinal()
        honest = {"plan": "gold-month", "tier": "gold", "first_day": first, "last_day": first + 30}
        cases = [(2500, {}), (1, {}), (2500, {"tier": "platinum"}), (2500, {"last_day": first + 31}),
                 (100, {"plan": "over"}), (2500, {"gives_tier": True}), (2500, {"first_day": DAY - 1}),
                 (2500, {"last_day": 2**31 - 1})]

        for n, (paid, lie) in enumerate(cases):
            store.open(f"7000{n}")
            store.write(f"7000{n}", sale=m.Sale(
                list_amount=paid, payable=paid, tenders=[m.Tender(type="cash", amount=paid)],
                membership=m.Membership(**{**honest, **lie})))
        store.book(1)

        self.assertEqual(self.chain.sql(f"SELECT reason FROM trib.quarantine WHERE store = {store.node} ORDER BY seq"),
                         [["mispriced"]] * 4 + [["inconsistent"]] * 3)
        self.assertEqual(self.chain.sql("SELECT DISTINCT txn FROM book.membership WHERE store = '0101'"),
                         [["0101-1-2"]])
        self.prove()

    def test_paid_tiers_that_the_account_never_had_are_not_booked(self):
        store, m = self.take("0102"), entries()
        store.header = {"rules_version": self.version}

        for n, tiers in enumerate(([], ["gold"], [""], ["gold"] * 65)):
            store.open(f"7100{n}")
            store.write(f"7100{n}", sale=m.Sale(list_amount=100, payable=100, paid_tiers=tiers,
                                                tenders=[m.Tender(type="cash", amount=100)]))
        store.book(1)

        self.assertEqual(self.quarantined(store), [4, 6, 8])

    def test_false_days_used_neither_take_paid_days_nor_give_refunded_ones(self):
        store, m = self.take("0103"), entries()
        store.header = {"rules_version": self.version}
        first = datetime.date(datetime.date.today().year + 2, 3, 1).toordinal() - datetime.date(1970, 1, 1).toordinal()

        for n, (amount, days_used) in enumerate([(1, 0), (2339, 31), (2500, 31), (2500, None)]):
            store.open(f"7200{n}")
            seq = store.write(f"7200{n}", sale=m.Sale(
                list_amount=2500, payable=2500, tenders=[m.Tender(type="cash", amount=2500)],
                membership=m.Membership(plan="gold-month", tier="gold", first_day=first, last_day=first + 30)))
            store.write(f"7200{n}", refund=m.Refund(
                of_incarnation=1, of_seq=seq, amount=amount, rest=2500 - amount, days_used=days_used,
                paid_out=[m.Tender(type="cash", amount=amount)]))
        store.book(1)
        wait_queued(self.chain)

        self.assertEqual(self.chain.sql("SELECT last_day - first_day + 1 FROM trib.membership_now WHERE refunded > 0"
                                        " ORDER BY seq"), [["31"], ["2"], ["0"], ["0"]])

    def test_a_sale_saves_no_more_than_its_discounts(self):
        store = self.take("0105")
        store.open("74000")
        store.header = {"rules_version": self.version,
                        "savings": [entries().Saving(rule="gold", node=store.node, incarnation=1, seq=1, amount=1)]}

        seq = store.write("74000", sale=entries().Sale(list_amount=100, payable=100,
                                                       tenders=[entries().Tender(type="cash", amount=100)]))
        store.book(1)

        self.assertEqual((self.quarantined(store), self.chain.sql("TABLE trib.membership_saving")), ([seq], []))
