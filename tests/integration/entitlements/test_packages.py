"""Packages through the tills' and HQ's APIs: twelve massages of 80.00 for 799.00."""

import json
import os
import unittest

import pytest

from approvers import Approvers
from cards_case import Cards
from clock_host import HAS_FAKETIME
from dated_chain import DatedChain
from harness import Chain, http, wait_until, with_transit
from hostile import DAY, NOW_MS, HostileCase
from incarnations_case import IncarnationsCase
from restore_case import BackedUpChain
from tier_rules import TEA, publish
from wants_case import SHORT, WantsCase
from wire import downs, entries

MASSAGE = {"id": "massage", "name": "按摩 12 次卡", "uses": 12, "list": 8000, "price": 79900, "valid_days": 365}
RULES = {
    "name": "packages",
    "account_types": [{"name": "default", "consumption": "bonus_first", "idle_days": 2000, "offline_keep": 10000,
                       "anonymous_max": 500000}],
    "points": [{"id": "points", "points": 1, "per": 100}],
    "top_ups": [{"id": "ladder", "steps": [{"paid": 50000, "bonus": 5000}]}],
    "packages": [
        MASSAGE,
        {"id": "wash", "uses": 10, "list": 15000, "price": 120000, "min_price": 110000, "sku": "W1",
         "bearer": {"hq": 100}},
        {"id": "only-b", "uses": 2, "list": 100, "price": 200, "stores": ["0102"]},
        {"id": "over", "uses": 2, "list": 100, "price": 100, "ends_at": "2020-01-01"}],
}


class PackagesCase(Cards, IncarnationsCase):
    """Stores a and b. Each test ends with a books check."""

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(cls.new_chain())
        publish(cls.chain, RULES)

    @staticmethod
    def new_chain():
        return Chain(stores=2, regions=1, online_wait_ms=5000)

    def setUp(self):
        self.a, self.b = self.chain.store("0101"), self.chain.store("0102")

    def tearDown(self):
        self.chain.wait_booked()
        self.assertEqual(self.chain.sql("SELECT reason, detail FROM trib.quarantine"), [])
        status, output = self.chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)

    def bought(self, host=None, paid=79900, package="massage", **more):
        """A new card with a package, and the answer to its top-up."""
        card = self.number()
        self.call(host or self.a, "cards", card_no=card, **more)
        return card, self.top_up(host or self.a, card, paid, package=package)

    def use(self, host, card, expect=201, uses=1, package="massage", **more):
        return self.order(host, "sales", expect, card_no=card, package=package, uses=uses, **more)

    def at_books(self, card):
        self.chain.wait_booked()
        return with_transit(self.at_hq("GET", f"accounts/{self.account(card)}"))

    def uses(self, host, card):
        return [(p["uses_left"], p["available_here"]) for p in self.seen(host, card)["packages"]]

    def cashier(self, host):
        """The host, with a lane that is no manager's."""
        code = http(f"{host['url']}/v1/lanes/pair", "POST", host["admin_token"], {"lane": 50 + next(self.numbers) % 40})
        return {**host, "token": http(f"{host['url']}/v1/pair", "POST", None, {"code": code[2]["code"]})[2]["token"]}


def parts(sale):
    return sale["paid_from"]["principal"], sale["paid_from"]["bonus"]


class Packages(PackagesCase):
    def test_bad_input_changes_nothing(self):
        (card, _), (_, other) = self.bought(), self.bought()
        sale = self.use(self.a, card, uses=2)

        for paid, package, code in ((79899, "massage", "bad_value"), (79901, "massage", "bad_value"),
                                    (109999, "wash", "bad_value"), (200, "only-b", "no_rule"),
                                    (100, "over", "no_rule"), (100, "unknown", "no_rule")):
            self.top_up(self.a, card, paid, code, package=package)
        self.top_up(self.a, card, 79900, "bad_value", package="massage", with_bonus=False, reason="none")
        for more in ({"uses": 0}, {"amount": 8000}, {"lines": [{"sku": "tea", "qty": 1000, "amount": 8000}]},
                     {"tenders": [{"type": "cash", "amount": 8000}]}, {"use_points": 1}, {"lot": "-1"}):
            self.use(self.a, card, "bad_value", **more)
        self.assertIn("核销次数", self.use(self.a, card, "bad_value", uses=0)["error"]["message"]["zh"])
        self.assertIn("另开一单", self.use(self.a, card, "bad_value", lines=TEA)["error"]["message"]["zh"])
        self.order(self.a, "sales", "missing_field", card_no=card, uses=1)
        self.assertIn("整次", self.refund(self.a, sale, "bad_value", amount=4000)["error"]["message"]["zh"])
        self.assertIn("最低价", self.top_up(self.a, card, 1, "bad_value", package="massage")["error"]["message"]["zh"])
        self.top_up(self.b, card, 79900, package="massage")
        refusal = self.use(self.a, card, "uses_short", lot=other["lot"])

        self.assertEqual(refusal["error"]["param"], "lot")
        self.assertEqual(self.uses(self.a, card)[0], (10, 10))

    def test_k1_a_package_is_a_lot_outside_the_balance(self):
        card, sold = self.bought()

        self.assertEqual((sold["gives"], sold["uses_left"]),
                         ({"principal": 79900, "bonus": 16100, "points": 0, "uses": 12}, 12))
        account, here = self.at_books(card), self.seen(self.a, card)
        for balance in (sold["balance"], sold["available_here"], account["balance"], here["balance"]):
            self.assertEqual((balance["principal"], balance["bonus"]), (0, 0))
        self.assertEqual(here["packages"], [{
            "package": "massage", "name": "按摩 12 次卡", "lot": sold["lot"], "txn": sold["txn"], "uses": 12,
            "uses_left": 12, "available_here": 12, "list": 8000, "last_day": sold["last_day"],
            "refund": {"customer": 79900, "merchant": 79900}}])
        self.assertEqual(account["packages"], [{**here["packages"][0], "available_here": 0, "holder": "0101",
                                                "payout_store": "0101"}])
        self.assertEqual((self.of_card(card), account["held"], account["holdings"], here["lots"]), (0, [], [], []))
        self.assertEqual(self.chain.sql(
            f"SELECT package, uses_sold, uses_left, principal, last_day - issued_on >= 364, holder FROM book.package"
            f" WHERE lot = {sold['lot']}"), [["massage", "12", "12", "79900", "t", "0101"]])
        table = self.chain.tribctl_status("account", "show", account["account"], "-o", "table")[1]
        self.assertIn("799.00", table)
        self.assertNotRegex(table, r"USES +0|USES HERE")

    def test_k13_the_terms_outlast_the_rules(self):
        card, _ = self.bought()
        self.addCleanup(publish, self.chain, RULES)

        for packages in ([{**MASSAGE, "list": 9000}], []):
            publish(self.chain, {**RULES, "packages": packages})
            self.assertEqual(self.use(self.b, card)["payable"], 8000)

    def test_k15_a_merge_brings_the_uses_to_the_other_account(self):
        card, sold = self.bought()
        stays = self.booked_card(self.a, 100)
        self.use(self.a, card)
        self.wait_for(self.a)

        self.hq(f"accounts/{self.account(card)}/merge", into=self.account(stays))

        self.assertEqual([p["uses_left"] for p in self.at_books(stays)["packages"]], [11])
        self.assertEqual(parts(self.use(self.b, stays)), (6659, 1341))
        self.wait_for(self.b)
        self.assertEqual(self.use(self.a, stays, uses=10)["uses_left"], 0)
        self.chain.wait_booked()
        self.assertEqual(self.of_card(stays), 100)
        self.assertEqual(self.chain.sql(f"SELECT uses_left FROM book.package WHERE lot = {sold['lot']}"), [["0"]])
        export = self.hq(f"accounts/{self.account(stays)}/member/export")
        self.assertEqual([(p["package"], p["uses"], p["uses_left"]) for p in export["packages"]], [("massage", 12, 0)])
        self.assertEqual([x["package"] for x in export["activities"] if x["kind"] == "sale"], ["massage"] * 3)

    def test_k2_another_store_fetches_only_the_use_that_it_serves(self):
        def fetched():
            return int(self.chain.sql("SELECT coalesce(sum(debit), 0) FROM book.trial_balance WHERE store = '0102'"
                                      " AND ledger_account = 'principal(0101)'")[0][0])
        card, _ = self.bought(pin="135790")
        before = fetched()

        self.use(self.b, card, "pin_required")
        quote = self.call(self.b, "quotes", 200, card_no=card, package="massage", uses=1)
        sale = self.use(self.b, card, pin="135790")

        self.assertEqual((quote["payable"], quote["approvable"], quote["uses_left"]), (8000, True, 11))
        self.assertEqual((parts(sale), sale["points_earned"], sale["uses_left"]), ((6659, 1341), 80, 11))
        self.chain.wait_at_rest(self.b, self.a)
        self.assertEqual((self.uses(self.a, card), self.uses(self.b, card)), ([(11, 11)], [(11, 0)]))
        self.assertEqual(fetched() - before, 6659)
        self.assertEqual(self.at_books(card)["packages"][0]["refund"], {"customer": 71900, "merchant": 73242})
        receipt = self.at_hq("GET", f"transactions/{sale['txn']}")
        self.assertEqual((receipt["package"], receipt["uses"], receipt["change"]["principal"]), ("massage", -1, 0))

    def test_k2_a_use_counts_against_the_limit_and_in_the_days_stored_value(self):
        host = self.chain.add_store("9002", 1)
        self.chain.set_quota("fetched", 1000000, store="9002")
        card, _ = self.bought()

        day = self.use(host, card)["business_day"]
        self.wait_for(host)

        self.assertEqual(self.chain.sql("SELECT trib.quota_used('fetched', 'store', code, store) FROM trib.store"
                                        " WHERE code = '9002'"), [["8000"]])
        seal = self.call(host, f"days/{day}/close", early=True, pos={"stored_value": 8000, "count": 1})
        self.assertEqual(seal["state"], "sealed")

    def test_rules_diff_names_a_changed_package(self):
        paths = [os.path.join(self.chain.dir, name) for name in ("older.json", "newer.json")]
        for path, price in zip(paths, (79900, 69900)):
            with open(path, "w", encoding="ascii") as f:
                json.dump({**RULES, "packages": [{**MASSAGE, "price": price}]}, f)

        _, output = self.chain.tribctl_status("-o", "csv", "rules", "diff", *paths)

        self.assertEqual([set(line.split(",")) for line in output.splitlines()[1:]],
                         [{"packages", "massage", "changed", "price", "79900", "69900"}])

    def test_the_catalog_has_what_is_on_sale_in_the_store(self):
        here, there = (self.ask(host, "GET", "catalog")[1]["packages"] for host in (self.a, self.b))

        self.assertEqual(here[0], {**MASSAGE, "min_price": 79900})
        self.assertEqual(([p["id"] for p in here], there[2]["id"]), (["massage", "wash"], "only-b"))

    def test_uses_come_back_whole_and_the_seller_refunds_the_rest(self):
        card, sold = self.bought()
        sale = self.use(self.a, card, uses=3)

        self.assertEqual(self.refund(self.b, sale, amount=16000)["uses"], 2)
        self.chain.wait_at_rest(self.b, self.a)
        self.assertEqual(self.uses(self.a, card), [(11, 9)])
        self.assertEqual(self.refund(self.a, sold, card_no=card)["amount"], 71900)
        self.assertEqual(self.at_books(card)["packages"], [])


@pytest.mark.slow
class OfflineAndBooks(PackagesCase):
    def test_a_changed_row_of_terms_is_noticed(self):
        _, sold = self.bought()
        self.chain.wait_booked()

        self.chain.sql(f"UPDATE trib.lot_terms SET per_use = 1 WHERE lot = {sold['lot']}")
        status, output = self.chain.tribctl_status("books", "check")
        self.chain.sql(f"UPDATE trib.lot_terms SET per_use = 8000 WHERE lot = {sold['lot']}")

        self.assertNotEqual(status, 0, output)
        self.assertIn(sold["lot"], output)

    def test_the_bearer_of_a_packages_discount_owes_it_to_the_store_that_serves(self):
        def owed_by_hq():
            self.chain.wait_booked()
            return int(self.chain.sql("SELECT coalesce(sum(bonus), 0) FROM book.settlement"
                                      " WHERE (debtor, creditor) = ('HQ', '0101')")[0][0])

        card, _ = self.bought(paid=120000, package="wash")
        before = owed_by_hq()

        self.use(self.a, card, package="wash")

        self.assertEqual(owed_by_hq() - before, 3000)

    def test_an_account_with_a_large_package_is_not_small(self):
        card, _ = self.bought(paid=110000, package="wash")
        self.wait_for(self.a)

        self.change(self.a, "replace", "support_needed", account=self.account(card), new_card_no=self.number())

    def test_k16_uses_that_a_lost_host_served_again_are_the_chains_loss(self):
        self.code = "9016"
        old = self.chain.add_store(self.code, 1)
        self.other = self.b
        wait_until(lambda: self.ask(old, "GET", "catalog")[1]["packages"])
        card, _ = self.bought(old)
        self.cut(old)
        self.use(old, card)
        self.use(old, card)

        self.replace("--release")
        self.use(self.b, card, uses=12)
        self.chain.heal(old)

        self.wait_incarnations(("ended", 0), ("active", 0))
        self.prove("spent_twice", "spent_twice", loss=13318)
        self.assertEqual(self.chain.sql("SELECT sum(principal) FROM book.settlement"
                                        f" WHERE (debtor, creditor) = ('{self.code}', 'HQ')"), [["-13318"]])

    def test_k3_an_offline_store_serves_twelve_uses_pro_rata_and_no_more(self):
        card, _ = self.bought()
        self.chain.wait_booked()
        self.seen(self.b, card)

        with self.chain.offline(self.a):
            refusal = self.use(self.b, card, "insufficient_here")["error"]
            sales = [self.use(self.a, card) for _ in range(12)]
            self.use(self.a, card, "uses_short")

        self.assertEqual([(h["store"], h["amount"]) for h in refusal["held_elsewhere"]], [("0101", 96000)])
        self.assertEqual([parts(sale)[0] for sale in sales], [6659] * 4 + [6658] * 8)
        self.assertEqual(self.at_books(card)["packages"], [])

    def test_k4_a_package_pays_for_nothing_else(self):
        card, _ = self.bought()
        self.top_up(self.a, card, 5000)

        self.assertEqual(self.sell(self.a, card, 6000, "insufficient_balance")["error"]["total"], 5000)
        self.assertEqual(self.sell(self.b, card, 5000)["balance"]["principal"], 0)

        self.assertEqual(self.at_books(card)["packages"][0]["uses_left"], 12)

    def test_the_lot_that_ends_first_is_used_wherever_it_is(self):
        card, first = self.bought()
        second = self.top_up(self.b, card, 79900, package="massage")
        self.chain.wait_at_rest(self.a, self.b)

        self.assertEqual(self.use(self.b, card)["lot"], first["lot"])
        self.assertEqual(self.use(self.b, card, lot=second["lot"])["lot"], second["lot"])
        with self.chain.offline(self.b):
            self.assertEqual(self.use(self.b, card)["lot"], second["lot"])

    def test_liability_and_reports_show_the_packages_share(self):
        def figures():
            self.chain.wait_booked()
            reports = wait_until(lambda: (got := [self.at_hq("GET", f"reports/{path}") for path in (
                "stored-value", "sales?by=sku")]) and not any(r["unsummed_count"] for r in got) and got)
            return (self.at_hq("GET", "liability")["packages"],
                    reports[0]["total"].get("package_principal", {}).get("closing", 0),
                    sum(row["qty"] for row in reports[1]["groups"] if row["sku"] == "massage"))
        before = figures()

        card, _ = self.bought()
        self.top_up(self.a, card, 5000)
        self.use(self.b, card)

        self.assertEqual([now - was for now, was in zip(figures(), before)], [88000, 73241, 1000])
        self.assertEqual(self.at_hq("GET", "liability")["by_package"][0]["name"]["en"], MASSAGE["name"])
        for command in (("liability", "show"), ("liability", "show", "--by", "package"), ("report", "stored-value")):
            self.assertIn("package", self.chain.tribctl_status(*command, "-o", "table")[1].lower())

    def test_rules_check_refuses_a_price_above_the_list_prices(self):
        path = os.path.join(self.chain.dir, "dear.json")
        with open(path, "w", encoding="ascii") as f:
            json.dump({**RULES, "packages": [{**MASSAGE, "price": 96001}]}, f)

        status, output = self.chain.tribctl_status("rules", "check", path)

        self.assertNotEqual(status, 0)
        self.assertIn("packages[0].price: must be at most uses times list, 96000", output)

    def test_rules_check_warns_of_a_package_that_no_card_can_buy(self):
        path = os.path.join(self.chain.dir, "lessons.json")
        for most, is_warned in ((719999, True), (720000, False)):
            with open(path, "w", encoding="ascii") as f:
                json.dump({"name": "gym", "account_types": [{"name": "default"},
                                                            {"name": "vip", "top_up_max": most, "balance_max": most}],
                           "packages": [{"id": "pt", "name": "PT", "uses": 24, "list": 35000, "price": 720000}]}, f)

            status, output = self.chain.tribctl_status("--lang", "en", "rules", "check", path)

            self.assertEqual((status, "packages[0].price: is above the highest top_up_max" in output), (0, is_warned))

    def test_the_relay_counts_a_package_as_owed_but_not_as_balance(self):
        def owed():
            self.wait_for(self.a)
            rows = http(relay["url"] + "/v1/region", "GET", relay["token"])[2]["items"]
            return next(row["liability"] for row in rows if row["store"] == "0101")
        relay = self.chain.relay(1)
        before = owed()
        card, _ = self.bought()
        self.top_up(self.a, card, 5000)
        self.use(self.a, card)
        after = owed()

        self.chain.cut(relay, "reset")
        self.addCleanup(wait_until, lambda: all(self.chain.health(h)["hq"] != "offline" for h in (self.a, self.b)))
        try:
            wait_until(lambda: self.chain.health(self.b)["hq"] == "offline")
            refusal = self.sell(self.b, card, 100, "insufficient_here")["error"]
        finally:
            self.chain.heal(relay)

        self.assertEqual(after - before, 93000)
        self.assertEqual([(h["store"], h["amount"]) for h in refusal["held_elsewhere"]], [("0101", 5000)])


@pytest.mark.slow
@unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
class Years(PackagesCase):
    @staticmethod
    def new_chain():
        return DatedChain("2027-03-10")

    def test_a_restore_keeps_the_terms_and_the_uses(self):
        dump = self.chain.dump()
        card, _ = self.bought()
        self.use(self.b, card)
        self.chain.wait_booked()

        self.chain.restore(dump)
        self.chain.wait_books()
        self.chain.wait_in_books()

        account = self.at_books(card)
        self.assertEqual((account["principal"], account["packages"][0]["uses_left"]), (0, 11))

    def test_k12_after_the_last_day_all_is_still_owed_and_only_a_manager_serves_it(self):
        card, sold = self.bought()
        self.use(self.a, card)
        self.assertEqual(sold["last_day"], "2028-03-09")
        others = [self.bought() for _ in range(2)]
        for other, _ in others:
            self.use(self.b, other)
        self.chain.wait_booked()

        self.chain.set_time("2028-03-10")
        wait_until(lambda: all(self.chain.health(host)["clock"]["at"] >= "2028-03-10" and
                               self.chain.health(host)["mode"] == "normal" for host in (self.a, self.b)), 60)

        self.use(self.cashier(self.a), card, "package_expired")
        self.assertEqual(self.chain.sql(f"SELECT principal, package FROM book.liability WHERE lot = {sold['lot']}"),
                         [["73241", "massage"]])
        self.assertEqual(self.seen(self.a, card)["packages"][0]["refund"], {"customer": 71900, "merchant": 73242})
        self.assertEqual(self.use(self.a, card)["uses_left"], 10)
        self.assertEqual([self.refund(self.a, its, card_no=other, cause=cause)["amount"]
                          for (other, its), cause in zip(others, ("merchant", "customer"))], [73242, 71900])


@pytest.mark.extended
class RestoredLoss(PackagesCase):
    @staticmethod
    def new_chain():
        return BackedUpChain(stores=2, regions=1, online_wait_ms=5000)

    def test_a_use_that_hq_makes_good_counts_as_a_package(self):
        card, _ = self.bought()
        self.chain.wait_in_books()
        dump = self.chain.dump()
        self.cut(self.a)
        self.use(self.a, card)
        self.chain.tribctl("store", "close", "0101", "--yes", "--release", "--home", "0102", "--reason", "a test")
        self.chain.forget(self.a)
        wait_until(lambda: self.chain.sql("SELECT 1 FROM book.package WHERE holder = 'HQ'"))
        self.use(self.b, card, uses=12)
        self.chain.heal(self.a)
        wait_until(lambda: self.chain.tribctl("store", "incarnations", "0101")[0]["state"] == "ended", 120)

        self.chain.restore(dump)
        self.chain.wait_books()
        self.chain.wait_in_books()

        self.assertEqual(self.chain.sql("SELECT evidence->>'value' FROM book.exception WHERE kind = 'granted_twice'"),
                         [["8000"]])
        total = wait_until(lambda: not (report := self.at_hq("GET", "reports/stored-value"))["unsummed_count"] and
                           report["total"])
        self.assertEqual((total["package_principal"], total["package_bonus"]), (total["principal"], total["bonus"]))
        self.assertEqual((total["package_principal"]["adjustments"], total["package_principal"]["closing"]), (6659, 0))


@pytest.mark.slow
class LyingHost(HostileCase):
    @classmethod
    def prepare(cls):
        cls.version = publish(cls.chain, {**RULES, "points": [], "packages": [MASSAGE]})

    def test_a_package_is_booked_only_on_its_terms_and_pays_only_for_its_uses(self):
        store, m = self.take("0101"), entries()
        store.header = {"rules_version": self.version}

        def terms(paid=79900, **lie):
            return m.LotTerms(**{"issuer": store.node, "principal": paid, "bonus": 96000 - paid, "issued_ms": NOW_MS,
                                 "item": "massage", "per_use": 8000, "last_day": DAY + 365, **lie})

        def buy(card, paid=79900, **lie):
            store.open(card)
            lot = store.lot(store.log.end + 1)
            store.write(card, [m.SliceEffect(lot=lot, unit=1, principal=paid, bonus=96000 - paid,
                                             terms=terms(paid, **lie))],
                        top_up=m.TopUp(paid=paid, tender="cash", package="massage", account_type="default",
                                       gives=[m.RuleGive(rule="massage", bonus=96000 - paid)]))
            return lot

        def use(card, amount, claimed):
            lot = buy(card)
            store.book(store.log.end - 1)
            store.write(card, [m.SliceEffect(lot=lot, unit=1, principal=amount * 16100 // 96000 - amount,
                                             bonus=-(amount * 16100 // 96000), terms=claimed)],
                        sale=m.Sale(list_amount=amount, payable=amount,
                                    tenders=[m.Tender(type="stored_value", amount=amount)]))
            store.book(store.log.end)

        for n, lie in enumerate(({"paid": 1}, {"per_use": 1}, {"last_day": DAY + 366})):
            buy(f"7100{n}", **lie)
        store.book(1)
        for n, (amount, claimed) in enumerate(((8000, terms()), (8000, None), (100, terms()),
                                               (100, terms(per_use=100)))):
            use(f"7200{n}", amount, claimed)

        self.assertEqual(self.quarantined(store), [2, 4, 6, 12, 15, 18])
        self.assertEqual(self.chain.sql("SELECT uses_left FROM book.package ORDER BY lot"), [["11"]] + [["12"]] * 3)
        self.prove()


@pytest.mark.slow
@pytest.mark.without_refills("its scripted hosts put value into the pool by hand")
class OtherHosts(WantsCase):
    """The test plays the stores, and so chooses their programs and their entries."""

    @classmethod
    def prepare(cls):
        cls.version = publish(cls.chain, {**RULES, "points": [], "packages": [MASSAGE]})

    def tearDown(self):
        self.prove()

    def buy(self, card):
        """Store a sells a package; returns its lot."""
        m, lot = entries(), self.a.lot(self.a.open(card) + 1)
        for store in self.stores:
            store.header = {"rules_version": self.version}
        self.a.terms[lot] = m.LotTerms(issuer=self.a.node, principal=79900, bonus=16100, issued_ms=NOW_MS,
                                       item="massage", per_use=8000, last_day=DAY + 365)
        self.a.write(card, [self.a.effect(lot, 79900, 16100)],
                     top_up=m.TopUp(paid=79900, tender="cash", package="massage", account_type="default",
                                    gives=[m.RuleGive(rule="massage", bonus=16100)]))
        self.a.sync()
        return lot

    @staticmethod
    def use(store, card, lot, principal, amount=8000):
        return store.write(card, [store.effect(lot, -principal, principal - amount)], sale=entries().Sale(
            list_amount=amount, payable=amount, tenders=[entries().Tender(type="stored_value", amount=amount)]))

    def test_what_the_balance_paid_is_taken_and_returns_only_to_its_lot(self):
        store, m = self.b, entries()
        store.header = {"rules_version": self.version}

        def buy(card, taken=100):
            store.open(card)
            paying, other = store.top_up(card, 100), store.top_up(card, 100)
            lot = store.lot(store.sale(card, 100, other) + 1)
            store.terms[lot] = m.LotTerms(issuer=store.node, principal=79900, bonus=16100, issued_ms=NOW_MS,
                                          item="massage", per_use=8000, last_day=DAY + 365)
            store.write(card, [store.effect(lot, 79900, 16100), store.effect(paying, -taken)],
                        top_up=m.TopUp(paid=79800, from_balance=100, tender="cash", package="massage",
                                       account_type="default", gives=[m.RuleGive(rule="massage", bonus=16100)]))
            return lot, paying, other

        def refund(card, cash=79800, is_to_other=False, extra=0):
            lot, *lots = buy(card)
            into, back = lots[is_to_other], 79900 - cash
            return store.write(
                card, [store.effect(lot, -79900, -16100), store.effect(into, back + extra)],
                refund_top_up=m.RefundTopUp(
                    of_incarnation=1, of_seq=lot & 0xffffffff, amount=cash, rest=0, bonus=16100, issued_bonus=16100,
                    cause="REFUND_BY_CUSTOMER", paid_out=m.Tender(type="cash", amount=cash), to_balance=back,
                    slices_back=[m.SliceBack(lot=into, principal=back, issuer=store.node)]))

        refund("7400")
        lies = [refund("7401", cash=79801), refund("7402", is_to_other=True), refund("7403", extra=-1)]
        lies.append(buy("7404", taken=1)[0] & 0xffffffff)
        store.sync()

        self.assertEqual(self.quarantined(store), lies)

    def test_a_store_cannot_choose_how_principal_and_bonus_are_split(self):
        lots = {card: self.buy(card) for card in ("7301", "7302", "7303", "7304")}

        self.use(self.a, "7301", lots["7301"], 6658)
        lies = [self.use(self.a, "7302", lots["7302"], 8000), self.a.give_back("7303", lots["7303"], 0, 16000)]
        self.a.terms[lots["7304"]].MergeFrom(entries().LotTerms(principal=96000, bonus=0))
        lies.append(self.use(self.a, "7304", lots["7304"], 8000))
        self.a.sync()

        self.assertEqual(self.quarantined(self.a), lies)

    def test_a_store_may_serve_uses_that_it_got_out_of_proportion(self):
        m, lot = entries(), self.buy("7305")
        sale = self.use(self.a, "7305", lot, 13317, 16000)
        self.a.write("7305", [self.a.effect(lot, 8000)], refund=m.Refund(
            of_incarnation=1, of_seq=sale, amount=8000, rest=8000,
            back=[m.SliceBack(lot=lot, principal=8000, issuer=self.a.node)]))
        self.a.give_back("7305", lot, 74583, 13417)
        self.a.sync()
        self.c.granted(self.c.want("7305", 88000, lot=lot, is_part=True))
        self.c.apply()

        self.use(self.c, "7305", lot, 6781)
        self.use(self.c, "7305", lot, 6781)
        lie = self.use(self.c, "7305", lot, 16000, 16000)
        self.c.sync()

        self.assertEqual(self.quarantined(self.c), [lie])

    def test_a_package_is_granted_by_its_lot_but_not_as_money(self):
        lot = self.buy("7306")
        sale = self.use(self.a, "7306", lot, 6659)
        self.a.give_back("7306", lot, 73241, 14759)
        self.a.sync()
        name = downs().ReceiptName(store="0101", incarnation=1, seq=sale)

        money = self.b.verdict(self.b.want("7306", 8000, 500))
        self.b.want(receipt=name, ttl=60000)
        recall = self.a.next_message("receipt_recall", lambda body: body.receipt.seq == sale)
        self.a.apply()
        self.a.write("7306", receipt_handed_over=entries().ReceiptHandedOver(
            of_incarnation=1, of_seq=sale, refunded=0, recall_seq=recall.seq))
        self.a.sync()
        self.b.next_message("receipt_grant")

        self.assertEqual(money.code, SHORT)
        self.assertEqual((money.facts.principal, money.facts.bonus), (0, 0))
        self.assertEqual([m for m in self.b.messages if m.HasField("grant")], [])
        self.b.granted(self.b.want("7306", 8000, lot=lot))


@pytest.mark.slow
@pytest.mark.without_refills("its scripted hosts answer only the recalls of receipts")
class FalseServices(WantsCase):
    """Store a sells, and a modified host refunds at its cost."""

    @classmethod
    def prepare(cls):
        cls.version = publish(cls.chain, {**RULES, "points": []})
        cls.approvers = Approvers(cls.chain)

    def tearDown(self):
        self.prove()

    def fetch_receipt(self, store, card, sale, refunded):
        self.a.sync()
        store.want(receipt=downs().ReceiptName(store="0101", incarnation=1, seq=sale), ttl=60000)
        recall = self.a.next_message("receipt_recall", lambda body: body.receipt.seq == sale)
        self.a.apply()
        self.a.write(card, receipt_handed_over=entries().ReceiptHandedOver(
            of_incarnation=1, of_seq=sale, refunded=refunded, recall_seq=recall.seq))
        self.a.sync()
        store.next_message("receipt_grant", lambda body: body.receipt.seq == sale)
        store.apply()

    @staticmethod
    def cash_refund(sale, amount, invented=0):
        """Of a sale of 500. HQ is to bear the invented discount."""
        m = entries()
        more = {"returned": m.Returned(qty_milli=[1000], amounts=[amount]),
                "discounts": [m.DiscountBack(rule="x", amount=invented, by_hq=invented)]} if invented else {}
        return m.Refund(of_incarnation=1, of_seq=sale, amount=amount, rest=500 - amount,
                        paid_out=[m.Tender(type="cash", amount=amount)], **more)

    def test_b20_the_reversal_of_a_refund_that_was_written_off_does_not_count(self):
        store = self.b
        store.header = {"rules_version": self.version}
        store.open("7312")
        sale = store.sale("7312", 500)
        store.write("7312", refund=self.cash_refund(sale, 500))
        false = self.cash_refund(sale, 1, invented=90000)
        written_off = store.write("7312", refund=false)
        self.write_off(store)
        before = self.owed_to("0102")

        store.undo("7312", written_off, false)

        self.write_off(store)
        self.assertEqual((before, self.owed_to("0102")), (0, 0))

    def test_b20_the_reversal_of_a_refund_in_quarantine_is_not_booked(self):
        m, store = entries(), self.a
        store.header = {"rules_version": self.version}
        sale = store.write(None, order_no="W1", sale=m.Sale(
            list_amount=500, payable=500, is_walk_in=True, lines=[m.SaleLine(sku="tea", qty_milli=1000, amount=500)],
            tenders=[m.Tender(type="cash", amount=500)]))
        store.write(None, order_no="W2", refund=self.cash_refund(sale, 1))
        store.sync()
        false = self.cash_refund(sale, 1)

        store.log.append(m.Entry(node=store.node, incarnation=1, seq=9999, down_seq=0, wall_ms=NOW_MS,
                                 business_day=DAY, refund=false).SerializeToString())  # so it blocks no receipt
        malformed = store.log.end
        reversal = store.undo(None, malformed, false)
        store.sync()

        self.assertEqual(self.quarantined(store), [malformed, reversal])

    def test_b43_the_reversal_of_a_refund_that_was_written_off_makes_no_room(self):
        m, store = entries(), self.b
        self.a.header = store.header = {"rules_version": self.version}
        self.a.open("7313")
        sale = self.a.write("7313", sale=m.Sale(
            list_amount=500, payable=500, tenders=[m.Tender(type="cash", amount=500)],
            lines=[m.SaleLine(sku="cut", qty_milli=1000, amount=500, is_service=True)]))
        self.fetch_receipt(store, "7313", sale, 0)
        true, false = self.cash_refund(sale, 100), self.cash_refund(sale, 1, invented=90000)
        false.discounts[0].by_hq = 0
        for refund in true, false:
            refund.of_node, refund.is_service = self.a.node, True
            written_off = store.write("7313", refund=refund)
        self.write_off(store)

        reversal = store.undo("7313", written_off, false)
        store.sync()

        self.assertEqual(self.quarantined(store), [reversal])
        self.write_off(store)

    def test_b43_a_refund_makes_no_store_pay_hq_for_a_discount_that_hq_never_bore(self):
        store = self.b
        store.header = {"rules_version": self.version}
        store.open("7314")
        sale = store.sale("7314", 500)
        store.sync()
        before = self.owed_to("0102")

        false = store.write("7314", refund=self.cash_refund(sale, 1, invented=1))
        store.sync()

        self.assertEqual(self.quarantined(store), [false])
        self.write_off(store)
        self.assertEqual(self.owed_to("0102"), before)

    def write_off(self, store):
        store.sync()
        (exception,), = self.chain.sql(f"SELECT id FROM trib.exception WHERE state = 'open' AND store = {store.node}")
        self.approvers.decide(exception, "write_off", "--to", "receivable")

    def owed_to(self, code):
        return int(self.chain.sql(
            f"SELECT coalesce(sum(CASE '{code}' WHEN creditor THEN net WHEN debtor THEN -net END), 0)"
            " FROM book.settlement")[0][0])

    def test_b43_refunded_goods_cost_the_seller_nothing_if_a_host_calls_them_a_service(self):
        m, store = entries(), self.c
        self.a.header = store.header = {"rules_version": self.version}
        mixed = [m.SaleLine(sku=sku, qty_milli=1000, amount=amount, **marks) for sku, amount, marks in (
            ("cut", 100, {"is_service": True}), ("wash", 20, {"is_option": True}),
            ("cake", 350, {}), ("candle", 30, {"is_option": True}))]
        invented = {"returned": m.Returned(qty_milli=[1000, 0, 0, 0], amounts=[10, 0, 0, 0]),
                    "discounts": [m.DiscountBack(rule="x", amount=3)]}

        def of_seller():
            """Its revenue, and what the others owe it."""
            (revenue,), = self.chain.sql("SELECT sum(credit - debit) FROM book.trial_balance"
                                         " WHERE ledger_account = 'revenue(0101)'")
            return [int(revenue), self.owed_to("0101")]

        def refund(amount, **more):
            return m.Refund(of_incarnation=1, of_seq=sale, amount=amount, rest=paid - amount,
                            paid_out=[m.Tender(type="cash", amount=amount)], **more)

        for card, lines, paid, at_home, amounts, more, lost in (
                ("7307", [], 500, 0, [500], {}, 0), ("7308", mixed, 500, 0, [100, 20, 1], {}, 120),
                ("7309", mixed, 500, 100, [20, 1], {}, 20), ("7310", mixed, 100, 0, [24, 1], {}, 24),
                ("7311", mixed, 100, 0, [10], invented, 0)):
            self.a.open(card)
            sale = self.a.write(card, sale=m.Sale(list_amount=500, payable=paid, lines=lines,
                                                  tenders=[m.Tender(type="cash", amount=paid)]))
            if at_home:
                self.a.write(card, refund=refund(at_home, for_services=at_home))
            self.fetch_receipt(store, card, sale, at_home)
            expected = [fen - lost for fen in of_seller()]

            for amount in amounts:
                store.write(card, refund=refund(amount, of_node=self.a.node, is_service=True, **more))
                store.sync()
            (exception,), = self.chain.sql(
                "SELECT id FROM trib.exception e WHERE e::text LIKE '%it refunds goods%' AND state = 'open'")

            self.assertEqual(of_seller(), expected, card)
            self.approvers.decide(exception, "write_off", "--to", "receivable")
            self.assertEqual(of_seller(), expected, card)
