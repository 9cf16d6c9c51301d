"""A promotion's budget limits what each store gives away: offline, across versions of the rules, and across hosts.

Each test has a store of its own and publishes the rules that it needs. The stores are in a time zone where it is about
noon, so no day or month ends under a test."""

import datetime
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

import pytest

from harness import BUILD, wait_until
from hostile import HostileCase
from incarnations_case import IncarnationsCase
from restore_case import BackedUpChain
from wire import entries

BASE = {"name": "budgets", "account_types": [{"name": "default"}]}
LINES = [{"sku": "TEA", "qty": 1000, "amount": 6000}, {"sku": "CUP", "qty": 1000, "amount": 4000}]
USED_UP = {"rule": "m100", "why": "budget_used_up"}


def m100(budget):
    return {"id": "m100", "type": "fixed", "steps": [{"min": 10000, "value": 2000}], "budget": budget}


def daily(amount):
    """2000 off from 10000 on, with so much a day, and 5 % off in the same group."""
    return m100({"amount": amount, "every": "day"}), {"id": "five", "type": "percentage", "value": 5}


def write_rules(folder, *promotions, **more):
    path = os.path.join(folder, "budgets.json")
    pathlib.Path(path).write_text(json.dumps({**BASE, "promotions": promotions, **more}), "utf-8")
    return path


def tribctl(*args, language="C.UTF-8"):
    """(status, all output) of a command that needs no HQ."""
    done = subprocess.run([os.path.join(BUILD, "ctl/tribctl"), *args], stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          encoding="utf-8", check=False, timeout=60, env={"LC_ALL": language})
    return done.returncode, done.stdout


class Files(unittest.TestCase):

    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory())

    def test_each_bad_budget_has_its_message(self):
        for budget, en, zh in (
                ({"every": "day"}, "budget: must limit the amount or the count", "必须限定金额"),
                ({"amount": 0}, "budget.amount: must be from 1 to", "必须在 1 到"),
                ({"count": 1.5}, "budget.count: must be a whole number", "必须是整数"),
                ({"count": 1, "every": "week"}, "budget.every: must be one of", "必须是以下之一"),
                ({"amout": 5000}, "did you mean 'amount'?", "是否想写“amount”"),
                (5000, "budget: must be an object", "必须是对象")):
            path = write_rules(self.folder, m100(budget))
            for language, words in (("C.UTF-8", en), ("zh_CN.UTF-8", zh)):
                status, output = tribctl("rules", "check", path, language=language)

                self.assertEqual(status, 1, output)
                self.assertIn(words, output)

    def test_only_a_promotion_has_a_budget(self):
        price = {"id": "p", "type": "percentage", "value": 5, "budget": {"count": 1}}

        status, output = tribctl("rules", "check", write_rules(self.folder, prices=[price]))

        self.assertEqual(status, 1)
        self.assertIn("prices[0].budget: is not known here", output)

    def test_a_budget_below_one_discount_gets_a_warning(self):
        status, output = tribctl("rules", "check", write_rules(self.folder, m100({"amount": 410})))

        self.assertEqual(status, 0)
        self.assertIn("budget.amount: is less than one discount of ¥20.00", output)

    def test_a_smaller_discount_is_of_use_behind_a_rule_with_a_budget(self):
        smaller = {"id": "then", "type": "fixed", "steps": [{"min": 10000, "value": 500}]}

        statuses = [tribctl("rules", "check", write_rules(self.folder, m100(budget), smaller))[0]
                    for budget in ({"count": 10}, None)]

        self.assertEqual(statuses, [0, 1])

    def test_a_diff_names_a_changed_budget(self):
        older = shutil.move(write_rules(self.folder, *daily(41000)), self.folder + "/older.json")

        _, output = tribctl("-o", "csv", "rules", "diff", older, write_rules(self.folder, *daily(45000)))

        self.assertEqual([set(line.split(",")) for line in output.splitlines()[1:]],
                         [{"promotions", "m100", "changed", "budget.amount", "41000", "45000"}])


class NoonChain(BackedUpChain):
    def _issue_code(self, code, region, *options):
        zone = f"Etc/GMT{datetime.datetime.now(datetime.timezone.utc).hour - 12:+d}"
        return super()._issue_code(code, region, "--time-zone", zone, *options)


class BudgetsCase(IncarnationsCase):

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(NoonChain(stores=2, regions=2, online_wait_ms=5000))

    def setUp(self):
        super().setUp()
        self.cards = {}

    def publish(self, *promotions):
        self.version = self.chain.publish_rules(write_rules(self.chain.dir, *promotions))
        for host in (self.host, self.other):
            self.wait_rules(host)

    def wait_rules(self, host):
        wait_until(lambda: (self.chain.health(host) or {}).get("rules_version") == self.version)

    def cart(self, host):
        """A receipt of 10000, paid in cash."""
        if host["name"] not in self.cards:
            self.cards[host["name"]] = self.card(host, 100)
        return {"card_no": self.cards[host["name"]], "lines": LINES}

    def quote(self, host):
        return self.call(host, "quotes", 200, **self.cart(host), tenders=[{"type": "cash"}])

    def buy(self, host, expect=201, **more):
        tenders = [{"type": "cash", "amount": self.quote(host)["payable"]}]
        return self.order(host, "sales", expect, **self.cart(host), **{"tenders": tenders, **more})

    def payables(self, host, n):
        return [self.buy(host)["payable"] for _ in range(n)]

    def wait_used(self, *expected):
        """Wait until HQ lists these budgets of the store: (rule, amount used, receipts, whether it is exceeded)."""
        def used():
            return [(x["rule"], x["used_amount"], x["used_count"], x["is_exceeded"])
                    for x in self.chain.tribctl("rules", "budgets", "--store", self.code)]
        self.wait_for(self.host)
        try:
            wait_until(lambda: used() == list(expected))
        except AssertionError:
            self.assertEqual(used(), list(expected))

    def replace_host(self):
        self.chain.replace(self.code)
        old, self.host = self.host, self.chain.store(self.code)
        self.cards.clear()
        self.wait_rules(self.host)
        wait_until(lambda: self.chain.health(self.host)["history"] == "complete")
        return old


class OneHost(BudgetsCase):

    def test_q11_an_offline_store_stops_at_its_own_budget(self):
        self.publish(*daily(41000))
        self.cut(self.host)

        sales = [self.buy(self.host) for _ in range(30)]

        self.assertEqual([(sale["payable"], sale.get("not_applied")) for sale in sales],
                         [(8000, None)] * 20 + [(9500, [USED_UP])] * 10)
        self.assertEqual(self.quote(self.host)["not_applied"], [USED_UP])
        self.assertEqual(self.quote(self.other)["payable"], 8000)
        self.chain.heal(self.host)
        self.wait_used(("m100", 40000, 20, False))
        self.prove()

    def test_q12_a_refund_frees_nothing_and_a_larger_budget_counts_what_was_used(self):
        self.publish(*daily(41000))
        sales = [self.buy(self.host) for _ in range(21)]

        refunds = [self.refund(self.host, sale)["amount"] for sale in (sales[0], sales[20])]
        after_refunds = self.payables(self.host, 1)
        self.publish(*daily(45000))

        self.assertEqual((refunds, after_refunds), ([8000, 9500], [9500]))
        self.assertEqual(self.payables(self.host, 3), [8000, 8000, 9500])
        self.wait_used(("m100", 44000, 22, False))
        self.prove()

    @pytest.mark.slow
    def test_the_last_discount_goes_to_one_order_only_even_after_a_crash(self):
        self.publish(m100({"count": 2}))
        first = self.buy(self.host, order_no="first")
        again = self.buy(self.host, order_no="first")
        self.buy(self.host, "payable_changed", expected_payable=1)
        self.buy(self.host)
        self.chain.kill(self.host)
        self.chain.start(self.host)

        late = self.buy(self.host, "payable_changed", expected_payable=8000, tenders=[{"type": "cash", "amount": 8000}])

        self.assertEqual((again["txn"], late["error"]["payable"]), (first["txn"], 10000))
        self.wait_used(("m100", 4000, 2, False))
        self.prove()

    @pytest.mark.slow
    def test_a_daily_budget_renews_with_the_business_day_and_the_others_do_not(self):
        self.publish(*({"id": every or "ever", "type": "fixed", "value": 100, "stacks": True,
                        "budget": {"count": 1, "every": every}} for every in ("day", "month", None)))
        today = datetime.date.fromisoformat(self.buy(self.host)["business_day"])
        self.assertEqual(self.quote(self.host)["payable"], 10000)
        self.call(self.host, f"days/{today}/close", early=True)

        sale = self.buy(self.host)

        renewed = ["day", "month"] if (today + datetime.timedelta(1)).day == 1 else ["day"]
        self.assertEqual([discount["rule"] for discount in sale["discounts"]], renewed)
        self.wait_used(("day", 100, 1, False), ("ever", 100, 1, False), ("month", 100, 1, False))
        wait_until(lambda: self.chain.sql(
            f"SELECT first_day, is_current, used_count FROM book.budget WHERE store = '{self.code}' AND rule = 'day'"
            " ORDER BY 1") == [[str(today), "t", "1"], [str(today + datetime.timedelta(1)), "f", "1"]])
        self.prove()

    @pytest.mark.slow
    def test_the_full_proof_finds_a_changed_budget_or_use(self):
        self.publish(*daily(41000))
        self.payables(self.host, 2)
        self.wait_used(("m100", 4000, 2, False))
        budget = "UPDATE trib.rule_budget SET amount = amount {} 1"
        use = "UPDATE trib.report_sum SET {0} = {0} {{}} 1 WHERE topic = 'budget' AND period = '{1}'".format

        for change, check in ((budget, "budget"), (use("n2", "day"), "budget_use"), (use("n1", "month"), "budget_use"),
                              (use("store", "day").replace(" 1 ", " 5000 "), "budget_use")):
            self.chain.sql(change.format("+"))
            status, output = self.chain.tribctl_status("-o", "json", "books", "check", "--full")
            self.chain.sql(change.format("-"))

            self.assertNotEqual(status, 0, change)
            self.assertRegex(output, f'"check": ?"{check}"')
        with self.chain.locked("trib.account_sum", "SHARE"):  # so the next sale is booked, but not summed
            self.buy(self.host)
            self.wait_for(self.host)
            self.assertEqual(self.chain.tribctl("books", "check", "--full")["differences"], [])

    @pytest.mark.slow
    def test_a_trial_ignores_budgets_and_says_so(self):
        self.publish(*daily(2000))
        day = self.buy(self.host)["business_day"]
        self.assertEqual(self.payables(self.host, 2), [9500, 9500])
        self.wait_for(self.host)
        trial = ("rules", "try", write_rules(self.chain.dir, *daily(2000)), "--since", day)

        costs = self.chain.tribctl(*trial)

        self.assertEqual([(x["cost_was"], x["cost"]) for x in costs["by_store"] if x["store"] == self.code],
                         [(3000, 6000)])
        self.assertTrue(costs["ignores_budgets"])
        self.assertIn("budgets are ignored", self.chain.tribctl_status(*trial)[1])


@pytest.mark.slow
class NextHost(BudgetsCase):

    def test_q13_a_new_host_gives_what_the_old_one_has_left(self):
        self.publish(*daily(41000))
        self.payables(self.host, 15)
        self.wait_for(self.host)

        with self.chain.locked("trib.account_sum"):  # so HQ cannot sum one more entry of the old host
            self.top_up(self.host, self.cart(self.host)["card_no"], 100)
            self.wait_for(self.host)
            self.replace_host()
            self.assertIn(USED_UP, self.buy(self.host)["not_applied"])
        self.wait_used(("m100", 30000, 15, False))
        wait_until(lambda: self.quote(self.host)["payable"] == 8000)

        self.assertEqual(self.payables(self.host, 7), [8000] * 5 + [9500] * 2)
        self.wait_used(("m100", 40000, 20, False))
        self.prove()

    def test_late_entries_count_too_and_the_books_show_the_excess(self):
        """The new host needs several pages for the sums of so many rules."""
        many = [{"id": f"a{n}", "type": "fixed", "value": 1, "stacks": True, "budget": {"count": 1, "every": "month"}}
                for n in range(150)]
        self.publish(m100({"count": 3}), *many)
        self.assertEqual(self.payables(self.host, 1), [7850])
        self.cut(self.host)
        self.assertEqual(self.payables(self.host, 2), [8000, 8000])
        old = self.replace_host()
        self.chain.tribctl("rules", "budgets")  # which sums the entries at once
        wait_until(lambda: self.quote(self.host)["payable"] != 10000)
        self.assertEqual(self.payables(self.host, 1), [8000])

        self.chain.heal(old)

        wait_until(lambda: self.chain.tribctl("rules", "budgets", "m100", "--store", self.code)[0]["is_exceeded"])
        wait_until(lambda: self.quote(self.host)["payable"] == 10000, 90)
        self.wait_for(self.host)
        self.assertEqual(self.chain.tribctl_status("books", "check")[0], 0)


@pytest.mark.extended
class RestoredDatabase(BudgetsCase):

    def test_budgets_and_their_use_come_back_with_the_rules_and_the_entries(self):
        dump = self.chain.dump()
        self.publish(*daily(4000))
        self.payables(self.host, 3)
        self.wait_for(self.host)

        self.chain.restore(dump)
        self.chain.wait_books()

        self.wait_used(("m100", 4000, 2, False))
        self.assertEqual(self.chain.tribctl("books", "check", "--full")["differences"], [])


@pytest.mark.slow
class LyingHost(HostileCase):
    n_stores = 1

    @classmethod
    def prepare(cls):
        cls.version = cls.chain.publish_rules(write_rules(cls.chain.dir, *daily(41000)))
        wait_until(lambda: cls.chain.sql("SELECT rules_sent FROM trib.incarnation WHERE store > 0")
                   == [[str(cls.version)]])

    def test_a_host_can_neither_hide_a_discount_from_its_budget_nor_leave_out_a_rule_without_one(self):
        store, m = self.take("0101"), entries()
        store.header = {"rules_version": self.version}

        def is_booked(card, rule, off, is_budgeted=False, exhausted=()):
            discount = m.Discount(rule=rule, amount=off, lines=[0], line_amounts=[off], is_budgeted=is_budgeted)
            store.book(store.open(card))
            store.book(store.write(card, [], sale=m.Sale(
                list_amount=10000, payable=10000 - off, tenders=[m.Tender(type="cash", amount=10000 - off)],
                lines=[m.SaleLine(sku="TEA", qty_milli=1000, amount=10000, net=10000 - off)],
                discounts=[discount] if off else [], exhausted=exhausted)))
            return self.chain.sql(f"SELECT 1 FROM trib.quarantine WHERE seq = {store.log.end}") == []

        self.assertEqual([is_booked("71", "m100", 2000, is_budgeted=True), is_booked("72", "m100", 2000),
                          is_booked("73", "five", 500, exhausted=["m100"]), is_booked("74", "five", 500),
                          is_booked("75", "", 0, exhausted=["m100", "five"])], [True, False, True, False, False])
