"""Paid memberships through the tills' and HQ's APIs. All clocks of a chain show the days of the worked cases."""

import datetime
import functools
import json
import unittest

import pytest

from approvers import Approvers
from cards_case import Cards
from clock_host import HAS_FAKETIME
from dated_chain import DatedChain
from harness import http, wait_until
from hostile import DAY, HostileCase
from incarnations_case import REASON, IncarnationsCase
from tier_rules import TEA, publish
from wire import entries

PRICES = {"gold-month": 2500, "gold-quarter": 7000, "gold-year": 120000, "platinum-month": 5000}
RULES = {
    "name": "memberships", "account_types": [{"name": "default", "idle_days": 2000}],
    "tiers": [{"name": "regular", "reach": {"purchase_days": 3, "days": 31}, "days": 60}, {"name": "gold"},
              {"name": "platinum"}],
    "points": [{"id": "points", "points": 1, "per": 100}],
    "prices": [{"id": "gold", "tiers": ["gold"], "type": "percentage", "value": 10}],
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


@unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
class MembershipsCase(Cards, IncarnationsCase):
    """Stores a and b. Each test ends with a books check."""

    first_day = "2027-03-10"

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(DatedChain(cls.first_day))
        publish(cls.chain, RULES)

    def setUp(self):
        self.a, self.b = self.chain.store("0101"), self.chain.store("0102")

    def tearDown(self):
        self.chain.wait_booked()
        self.assertEqual(self.chain.sql("SELECT reason, detail FROM trib.quarantine"), [])
        status, output = self.chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)

    def new_card(self, **more):
        card = self.number()
        self.call(self.a, "cards", card_no=card, **more)
        self.wait_for(self.a)
        return card

    def buy(self, host, card, plan="gold-month", **more):
        return self.order(host, "sales", card_no=card, membership=plan,
                          tenders=[{"type": "cash", "amount": PRICES[plan]}], **more)

    def at_books(self, card):
        return self.at_hq("GET", f"accounts/{self.account(card)}")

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

    def tea(self, host, card):
        return self.call(host, "quotes", 200, card_no=card, lines=TEA)["payable"]

    def turn_to(self, day, clock="12:00", business_day=None, offline=()):
        """Daemons that start learn at once that all clocks agree. The cancel of an order that never arrived shows a
        host's business day."""
        for host in (self.a, self.b):
            self.wait_for(host)
        nodes = [self.chain.hq(), self.chain.relay(1), self.a, self.b, *offline]
        for node in nodes:
            self.chain.kill(node)
        self.chain.set_time(day, clock)
        for node in nodes:
            self.chain.start(node)
        wait_until(lambda: self.chain.is_online(self.a) and self.chain.is_online(self.b))
        for host, expected in ((self.a, day), (self.b, business_day or day)):
            cancel = functools.partial(self.ask, host, "POST", body={"verb": "sale"})
            wait_until(lambda c=cancel, e=expected:
                       c(f"orders/x{next(self.numbers)}/cancel")[1].get("business_day") == e)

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

    def test_d9_a_month_follows_an_imported_tier(self):
        card = self.number()
        self.take({"card_no": card, "store": "0101", "principal": 100, "tier": "gold", "tier_until": "2027-06-30"})

        sale = self.buy(self.b, card)

        self.assertEqual(period(sale), ("2027-07-01", "2027-07-31"))
        self.assertEqual(self.agreed(card, self.b, tier="gold")["paid_until"], {"gold": "2027-07-31"})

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
        self.assertEqual(self.at_hq("GET", f"transactions/{sale['txn']}")["membership"], sale["membership"])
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
            {**RULES, "tiers": RULES["tiers"][:2]}, {**plain, "tiers": [{"name": "platinum"}]}, plain,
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
        self.refund(self.a, sale, amount=2500)
        self.assertEqual(self.agreed(stays, self.a, tier="gold")["paid_until"], {"gold": "2027-04-09"})
        export = self.hq(f"accounts/{self.account(stays)}/member/export")
        self.assertCountEqual([m["refunded"] for m in export["memberships"]], [0, 2500])
        self.assertCountEqual([x["kind"] for x in export["activities"] if x["membership"] == "gold-month"],
                              ["sale", "sale", "refund"])

    def test_an_account_with_a_refundable_year_is_not_small(self):
        small, large = self.new_card(), self.new_card()
        self.buy(self.a, small)
        sale = self.buy(self.a, large, "gold-year")
        self.order(self.a, "points/redemptions", card_no=large, points=sale["points_earned"], item="bag")
        self.wait_for(self.a)

        self.change(self.a, "replace", account=self.account(small), new_card_no=self.number())
        self.change(self.a, "replace", "support_needed", account=self.account(large), new_card_no=self.number())


@pytest.mark.slow(seconds=38)
class Failures(MembershipsCase):
    def differences(self):
        """The checks that the daily proof fails."""
        status, output = self.chain.tribctl_status("-o", "json", "books", "check")
        found = {x["check"] for x in json.loads(output[output.index("{"):output.rindex("}") + 1])["differences"]}
        self.assertEqual(status != 0, bool(found), output)
        return found

    def test_the_daily_proof_finds_each_change_of_a_memberships_rows(self):
        card = self.new_card()
        refund = self.refund(self.a, self.buy(self.a, card))
        self.call(self.a, f"orders/{refund['order_no']}/cancel", 200, verb="refund")
        self.chain.wait_booked()
        tables = ("membership", "membership_refund")
        self.chain.sql("; ".join(f"CREATE TABLE trib.saved_{x} AS TABLE trib.{x}" for x in tables))
        self.addCleanup(self.chain.sql, "DROP TABLE trib.saved_membership, trib.saved_membership_refund")

        for change in ("UPDATE trib.membership SET last_day = last_day + 365",
                       "UPDATE trib.membership SET posting_day = posting_day - 31",
                       "UPDATE trib.membership SET seq = seq + 1000",
                       "DELETE FROM trib.membership",
                       "UPDATE trib.membership_refund SET amount = 1 WHERE amount > 0",
                       "DELETE FROM trib.membership_refund WHERE amount < 0",
                       "INSERT INTO trib.membership_refund SELECT store, incarnation, seq + 1000, business_day,"
                       " posting_day, store, incarnation, seq, paid, incarnation, seq + 1000 FROM trib.membership"):
            self.assertEqual(self.differences(), set())
            self.chain.sql(change)
            found = self.differences()
            self.chain.sql("; ".join(f"DELETE FROM trib.{x}; INSERT INTO trib.{x} TABLE trib.saved_{x}"
                                     for x in tables))

            self.assertEqual(found, {"membership"}, change)

    def test_the_daily_proof_reads_only_the_refund_of_an_old_membership(self):
        sale = self.buy(self.a, self.new_card())
        self.chain.wait_booked()
        self.chain.tribctl("books", "check")
        self.refund(self.b, sale)
        self.chain.wait_booked()

        proof = self.chain.tribctl("books", "check")

        self.assertEqual((proof["differences"], proof.get("full_because")), ([], None))

    def test_a_restore_loses_neither_a_membership_nor_its_refund(self):
        card = self.new_card()
        dump = self.chain.dump()
        first, _ = self.buy(self.a, card), self.buy(self.a, card)
        self.refund(self.b, first)
        before = self.agreed(card, self.a, self.b, tier="gold")

        self.chain.restore(dump)
        self.chain.wait_books()
        self.chain.wait_in_books()

        self.assertEqual(self.agreed(card, self.a, self.b, tier="gold")["memberships"], before["memberships"])
        self.assertEqual([m["last_day"] for m in before["memberships"]], ["2027-03-10", "2027-05-09"])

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


@pytest.mark.slow(seconds=26)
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
        card = {name: self.new_card() for name in "c4 d1 d2 d3 d4 d6 d7 d8 d10 often refunded".split()}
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
        self.visit(card["often"], card["often"], card["often"], card["refunded"])

        self.turn_to("2027-03-20")
        second = self.buy(b, card["d6"])
        saw["d6"] = [period(second), self.refund(b, second)["amount"], self.seen(b, card["d6"])["paid_until"],
                     self.agreed(card["d6"], a, b, tier="gold")["paid_until"]]
        offered, = self.seen(b, card["d7"])["memberships"]
        refund = self.refund(b, sales["d7"])
        saw["d7"] = [offered, refund, self.agreed(card["d7"], a, b, tier="gold")["paid_until"]]
        with self.chain.offline(b):
            self.call(b, f"orders/{refund['order_no']}/cancel", 200, verb="refund")
            saw["d7"].append(self.seen(b, card["d7"])["paid_until"])
        saw["d7"].append(self.agreed(card["d7"], a, b, tier="gold")["paid_until"])
        self.refund(a, self.visit(card["often"], card["refunded"]))
        saw["purchase_days"] = [self.agreed(card["often"], a, tier=None)["tier"]]

        self.turn_to("2027-04-09")
        saw["d8"] = self.refund(a, sales["d8"], "refund_exceeds_sale")["error"]
        saw["d10"] = [self.agreed(card["d10"], a, tier="platinum")]
        self.visit(card["refunded"], card["often"])
        saw["purchase_days"] += [self.agreed(card["often"], a, tier="regular")["tier"],
                                 self.agreed(card["refunded"], a, tier=None)["tier"]]

        self.turn_to("2027-04-10")
        saw["d10"].append(self.agreed(card["d10"], a, tier="gold"))
        self.agreed(card["d8"], a, tier=None)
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
        self.assertEqual([until["gold"] for until in paid_until], ["2027-03-20", "2027-04-09", "2027-04-09"])

    def test_d8_nothing_is_left_on_the_last_day(self):
        self.assertIn("name an amount", self.saw["d8"]["detail"])

    def test_d10_the_highest_paid_tier_holds(self):
        self.assertEqual([(account["tier"], account["tier_until"]) for account in self.saw["d10"]],
                         [("platinum", "2027-04-09"), ("gold", "2027-12-31")])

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


@pytest.mark.slow(seconds=12)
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
        self.turn_to("2027-04-03", offline=(away, lost))
        proposal = approvers.run("lin", "period", "close", "2027-03", *REASON)[1]
        self.assertEqual(approvers.run("zhao", "proposal", "approve", proposal["id"])[1]["outcome"],
                         {"period": "2027-03"})
        closed = self.march()

        approvers.decide(exception, "judge_anew")
        self.chain.replace("9002")
        for host in (away, lost):
            self.chain.heal(host)
        self.wait_for(away)
        wait_until(lambda: self.chain.sql("SELECT count(*) FROM trib.membership") == [["4"]])

        self.assertEqual(self.march(), closed)
        self.assertEqual(closed[1][0]["unearned"], 112787)  # 344 of 366 days
        self.assertEqual(  # 0 of 31, 314 of 366, and 40 of 92 days
            dict(self.chain.sql("SELECT txn, unearned FROM book.membership WHERE period = '2027-04'")),
            {early["txn"]: "0", late[0]["txn"]: "0", late[1]["txn"]: "102951", late[2]["txn"]: "3044"})
        april = self.at_hq("GET", "reports/result?from=2027-04&to=2027-04")["total"]
        self.assertEqual((april["revenue"], april["deferred_revenue"]),
                         (2500 + 120000 + 7000 - 119673, 102951 + 3044 - 112787))


@pytest.mark.slow(seconds=3)
class LyingHost(HostileCase):
    @classmethod
    def prepare(cls):
        cls.version = publish(cls.chain, {**RULES, "points": [], "memberships": RULES["memberships"][:4] + [
            RULES["memberships"][-1]]})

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

        self.assertEqual(self.chain.sql("SELECT reason FROM trib.quarantine ORDER BY seq"),
                         [["mispriced"]] * 4 + [["inconsistent"]] * 3)
        self.assertEqual(self.chain.sql("SELECT DISTINCT txn FROM book.membership"), [["0101-1-2"]])
        self.prove()
