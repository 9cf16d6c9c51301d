"""deploy/chain up --sample makes a chain with a history and something open on each page, which keeps selling.

One small sample is made by the command line. The tests look at it with tribctl and the views of `book`."""

import collections
import csv
import datetime
import os
import pathlib
import re
import shutil
import subprocess
import unittest
import urllib.parse
import urllib.request

import pytest

import card_leaks
import sheets
from balances_reference import assert_balances
from clock_host import HAS_FAKETIME
from console_case import open_browser
from counter_page import DESKTOP, CounterPage
from harness import BUILD, TOP, cluster, http, processes_of, scratch_dir, wait_until
from member_page import Visitor
from page_browser import Phone
from page_figures import differences, read_figures

import sample
import sample_live
import sample_staff
import sample_trade

DAYS, WEEKS, MEMBERS = 37, 2, 60  # with so many days, a month is closed on any date


def run_chain(*args):
    """Returns (exit status, errors) of deploy/chain."""
    done = subprocess.run([os.path.join(TOP, "deploy/chain"), *args], stdin=subprocess.DEVNULL, capture_output=True,
                          text=True, env={**os.environ, "LC_ALL": "C.UTF-8", "TRIB_BUILD": BUILD}, timeout=500,
                          check=False)
    return done.returncode, done.stderr


@pytest.mark.extended
class Options(unittest.TestCase):
    def setUp(self):
        self.dir = scratch_dir()
        self.addCleanup(shutil.rmtree, self.dir)

    def test_options_that_do_not_go_together_are_refused(self):
        for args, words in ((["--days", "9"], "need --sample"), (["--sample", "--stores", "2"], "leave out --stores")):
            with self.subTest(args=args):
                status, errors = run_chain("up", "--dir", self.dir, *args)

                self.assertEqual((status, os.listdir(self.dir)), (1, []))
                self.assertIn(words, errors)

    def test_a_folder_with_another_chain_is_refused(self):
        with open(os.path.join(self.dir, "chain.json"), "w", encoding="ascii") as f:
            f.write('{"version": 1}')

        status, errors = run_chain("up", "--dir", self.dir, "--sample")

        self.assertEqual((status, os.listdir(self.dir)), (1, ["chain.json"]))
        self.assertIn("holds another chain", errors)


class Visits(unittest.TestCase):
    @staticmethod
    def visits(seed):
        first_day = datetime.date(2028, 2, 24)
        trade = sample_trade.Trade(None, sample_trade.new_state(seed, first_day, 14, 600, weeks=2))
        return [trade.visits_of(first_day + datetime.timedelta(n)) for n in range(-14, 14)]

    def test_the_seed_decides_members_and_visits(self):
        self.assertEqual(self.visits(4), self.visits(4))
        self.assertNotEqual(self.visits(4), self.visits(5))

    def test_no_member_comes_twice_in_a_day(self):
        for visits in self.visits(4):
            self.assertEqual(len({visit.member["card_no"] for visit in visits}), len(visits))

    def test_the_default_sample_has_the_buyers_and_days_for_a_model_and_regulars_who_have_left(self):
        first_day, days = datetime.date(2028, 2, 24), collections.defaultdict(list)
        trade = sample_trade.Trade(None, sample_trade.new_state(sample.SEED, first_day, sample.DAYS, sample.MEMBERS,
                                                                sample.WEEKS))

        for n in range(-7 * sample.WEEKS, sample.DAYS):
            for visit in trade.visits_of(first_day + datetime.timedelta(n)):
                days[visit.member["card_no"]].append(sample.DAYS - n)

        self.assertGreaterEqual(len(days), 500)
        self.assertGreaterEqual(max(ago[0] for ago in days.values()), 180)
        self.assertGreaterEqual(sum(len(ago) >= 4 and ago[-1] >= 90 for ago in days.values()), 20)

    def test_the_members_of_the_events_buy_no_membership_by_chance(self):
        trade = sample_trade.Trade(None, sample_trade.new_state(4, datetime.date(2028, 2, 24), 14, 20))
        prng = trade.prng("plans")

        buyers = [m for m in trade.members if any(trade.choose_plan(m, prng) for _ in range(2000))]

        self.assertEqual(buyers, trade.members[sample_trade.EVENT_MEMBERS:])

    def test_few_customers_come_to_a_sample_that_starts_at_night(self):
        def count_first_hour(clock):
            instant, running_s, count = sample_trade.at(datetime.date(2028, 2, 24), clock), 0, 0
            while (running_s := running_s + sample_live.pause_s(instant, 1500, running_s)) < 3600:
                count += 1
            return count

        self.assertIn(count_first_hour("02:00"), range(1, 6))
        self.assertGreater(count_first_hour("12:00"), 20)


@pytest.mark.extended
@unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
class Sample(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.dir = scratch_dir()
        cls.addClassCleanup(shutil.rmtree, cls.dir)
        cls.addClassCleanup(run_chain, "down", "--dir", cls.dir)
        status, cls.said = run_chain("up", "--dir", cls.dir, "--sample", "--days", str(DAYS),
                                     "--weeks", str(WEEKS), "--members", str(MEMBERS))
        assert status == 0, cls.said
        hq = cluster.Chain(cls.dir).hq()
        cls.first_checks = http(f"{hq['url']}/v1/books/checks", "GET", hq["token"])[2]  # before a test runs its own

    def setUp(self):
        self.chain = cluster.Chain(self.dir)

    def column(self, query):
        return [row[0] for row in self.chain.sql(f"SET jit = off; {query}")]

    def count_sales(self):
        return int(self.column("SELECT count(*) FROM book.journal_entry WHERE kind = 'sale'")[0])

    def read_inbox(self):
        with urllib.request.urlopen(self.chain.state["providers"]["url"]) as page:
            return page.read().decode()

    def test_a_welcome_coupon_and_a_referral_are_promised(self):
        wait_until(lambda: self.chain.sql("SELECT crm.promise('joined', now())->>'id',"
                                          " crm.promise('referred', now())->>'id'") == [["welcome", "referral"]])

    def test_the_page_has_a_logo_and_terms_and_each_store_a_poster(self):
        brand, posters = self.chain.tribctl("brand", "show"), self.chain.tribctl("brand", "posters")

        self.assertEqual(brand["logo_type"], "image/svg+xml")
        self.assertIn("青禾烘焙", brand["terms"])
        self.assertEqual([bool(poster["address"] and poster["phone"]) for poster in posters], [True] * 6)

    def test_the_win_back_campaign_has_ended_and_its_messages_are_in_the_inbox(self):
        winback = self.chain.tribctl("crm", "campaign", "winback")
        treated = winback["treated_count"]

        self.assertEqual((winback["state"], winback["reward_count"]), ("ended", treated))
        self.assertEqual(winback["messages"], [{"state": "sent", "reason": None, "count": treated}])
        self.assertEqual(self.read_inbox().count("we miss you! ¥20 is on your card"), treated)
        self.assertIn(f"inbox: {self.chain.state['providers']['url']}/", self.said)
        # The accounts' random ids decide the groups, and so few members may leave one of them too small.
        self.assertEqual(winback["effect"] is not None, min(treated, winback["control_count"]) >= 2)

    def test_members_have_stages_and_one_has_a_tag(self):
        stages = set(self.column("SELECT stage FROM crm.member"))

        self.assertLessEqual({"new", "returning", "loyal"}, stages)
        self.assertEqual(self.column("SELECT unnest(tags) FROM crm.member"), ["coffee-lover"])
        self.assertEqual(len(self.chain.tribctl("segment", "list")), 1)
        self.assertEqual(self.column("SELECT store FROM crm.appointment WHERE state = 'booked'"), ["0101"] * 8)

    def test_a_member_has_complained_and_the_printed_one_can_sign_in(self):
        phone, digits = re.search(r"sign in as (\d+); that card ends in (\d+)", self.said).groups()
        visitor = Visitor(re.search(r"member's page: (\S+)/ ", self.said)[1])

        visitor.post("/sign-in", phone=phone)
        wait_until(lambda: f"{phone}<td>SMS_SIGN_IN" in self.read_inbox())
        visitor.post("/code", code=re.search(rf"{phone}<td>SMS_SIGN_IN<td>\D*(\d+)", self.read_inbox())[1])
        page = visitor.post("/proof", card_last4=digits)

        self.assertRegex(page.text + visitor.get("/coupons").text, "Balance .* Packages .* Memberships")
        self.assertEqual([(t["kind"], t["state"]) for t in self.chain.tribctl("ticket", "list")],
                         [("complaint", "open")])

    def test_a_visitor_orders_and_the_counter_rings(self):
        """These are the guide's steps, with the addresses and the code that `up` has printed."""
        counter, phone = (open_browser(self.chain, self.addCleanup, make, False) for make in (CounterPage, Phone))
        url, code = re.search(r"counter: (\S+)/ .* is (\w+)", self.said).groups()
        counter.resize(DESKTOP)
        counter.open(url)
        counter.pair(code, "271930", with_shift=False)
        counter.click(None, "nav a[href='#/board']")
        counter.see("Bell on")
        counter.count_tones()

        phone.begin(re.search(r"member's page: (\S+) ", self.said)[1], "en")
        phone.follow("/menu")
        phone.follow("/menu?store=0101")
        phone.find(".article button").click()
        wait_until(lambda: "1 in your bag" in phone.text)
        phone.follow("/checkout")
        phone.click(phone.find(".bar button"))
        wait_until(lambda: "Test gateway" in phone.driver.page_source, what="the wallet")
        phone.click(phone.find("button"))

        wait_until(lambda: "W001" in phone.text)
        counter.see("W001", ".online-order")
        wait_until(lambda: counter.tones() > 0)
        for button in ("Start", "Ready", "Collected"):
            counter.click(button, ".online-order button")
        wait_until(lambda: "Collected" in phone.text)

    def test_there_is_a_subscription_in_each_state(self):
        self.assertEqual(sorted((s["state"], s["method"]) for s in self.chain.tribctl("renewal", "list")), [
            ("active", "alipay"), ("active", "stored_value"), ("ended", "stored_value"), ("pending", "wechat")])
        self.assertEqual(self.chain.tribctl("renewal", "check")["differences"], [])

    def test_a_store_collects_a_code_that_the_test_gateways_show(self):
        with urllib.request.urlopen(self.chain.state["providers"]["gateways"]) as page:
            code = re.search(r"id=wechat-instant[^>]*>(\d+)", page.read().decode())[1]
        store, body = self.chain.store("0201"), {"order_no": "scanned", "verb": "sale", "amount": 100, "code": code}

        def pay():
            return http(f"{store['url']}/v1/payments", "POST", store["token"], body)[2]

        wait_until(lambda: pay().get("state") == "paid", what="the code pays, which")

    def test_no_till_was_refused_and_the_books_are_proved(self):
        proof = self.chain.tribctl("books", "check", "--full")

        self.assertNotIn("refused", self.said)
        self.assertEqual(proof["difference"], 0)

    def test_packages_memberships_and_coupons_were_sold_and_used(self):
        counts = self.chain.sql("SET jit = off; SELECT (SELECT count(*) FROM book.package WHERE uses_left < uses_sold),"
                                " (SELECT count(*) FROM book.membership), (SELECT count(*) FROM trib.coupon_use)")

        self.assertNotIn("0", counts[0])

    def test_a_member_has_checked_in(self):
        self.assertEqual(self.column("SELECT qty FROM book.receipt_line WHERE sku = '100240'"), ["1000"])

    def test_named_employees_are_credited_and_two_prices_were_changed(self):
        wait_until(lambda: self.chain.tribctl("report", "staff")["unsummed_count"] == 0, what="the reports' sums")

        changes = self.chain.tribctl("report", "price-changes")["price_changes"]

        self.assertEqual([(row["cashier"], row["approved_by"]) for row in changes], [("3", "1"), ("1", None)])
        self.assertEqual(self.column("SELECT DISTINCT name IS NOT NULL FROM book.staff_day"), ["t"])

    def test_a_store_has_set_a_day_price_and_a_local_article(self):
        wait_until(lambda: self.chain.tribctl("report", "staff")["unsummed_count"] == 0, what="the reports' sums")

        sold = self.chain.tribctl("report", "loss-prevention")["day_prices"]["items"]
        local, = http(f"{self.chain.hq()['url']}/v1/local-articles", "GET", self.chain.hq()["token"])[2]["items"]

        self.assertEqual([(row["price"], row["difference"], row["set_by"]) for row in sold],
                         [(6800, -1400, "1"), (550, 0, "1")])
        self.assertEqual(local["price"], 550)

    def test_one_heading_has_one_amount_in_all_reports_and_exports(self):
        """The days end yesterday, because the stores keep selling. Each figure has all stores and all those days."""
        hq, (first, last) = self.chain.hq(), self.chain.sql(
            "SELECT min(business_day), trib.chain_today() - 1 FROM book.journal_entry WHERE kind = 'top_up'")[0]

        def ask(path, query=""):
            return http(f"{hq['url']}/v1/{path}?from={first}&to={last}&{query}", "GET", hq["token"], timeout=60)[2]

        def summed(name, by, *fields):
            report = wait_until(lambda: not (got := ask(f"reports/{name}", f"by={by}"))["unsummed_count"] and got)
            return [sum(row.get(field, 0) for row in report["groups"]) for field in fields]

        def exported(column, *kinds):
            return sum(sheets.fen(row[head.index(column)] or 0) for row in rows
                       if row[head.index("Type")].removesuffix(" (walk-in)") in kinds)

        sales = {by: summed("sales", by, "sales", "refunds", "net")
                 for by in ("day", "month", "store", "hour", "tender", "cashier", "category", "sku")}
        top_ups, value = summed("top-ups", "tender", "amount", "refunds"), ask("reports/stored-value")["total"]
        head, *rows, _total = sheets.values(ask("transactions/export"))["Transactions"]
        sold, topped_up = (next(title for title in head if title.startswith(name)) for name in ("Sales", "Top-ups"))
        principal = value["principal"]

        self.assertEqual(sales, dict.fromkeys(sales, sales["day"]))
        self.assertEqual([exported(sold, "Sale", "Sale cancelled"), -exported(sold, "Refund", "Refund cancelled")],
                         sales["day"][:2])
        self.assertEqual([exported(topped_up, "Top-up", "Top-up cancelled"), -exported(topped_up, "Top-up refund")],
                         top_ups)
        self.assertEqual([principal["top_ups"], principal["top_up_refunds"]], top_ups)
        self.assertEqual(summed("sales", "tender", "received"), summed("sales", "store", "received"))
        self.assertEqual(*(sum(summed("sales", by, "margin", "costed_vat")) for by in ("sku", "store")))
        self.assertEqual(sum(row["bonus_given"] for row in ask("reports/promotions")["campaigns"]),
                         value["bonus"]["rewards"])
        for step in ("top_ups", "spent", "top_up_refunds", "package_cancels", "closing"):
            self.assertLessEqual(value["package_principal"][step], principal[step], step)

    def get(self, path):
        return http(f"{self.chain.hq()['url']}/v1/{path}", "GET", self.chain.hq()["token"], timeout=60)[2]

    def read_at_rest(self, read):
        """The stores keep selling, so this repeats read() until HQ has booked nothing meanwhile."""
        def booked():
            return self.column("SELECT sum(booked_seq) FROM trib.incarnation WHERE store > 0")

        def attempt():
            before, value = booked(), read()
            return booked() == before and value

        return wait_until(attempt, what="a moment without a sale")

    def read_books(self, *paths):
        """Returns (months, entities, {path: answer}), with all vouchers among the answers."""
        months = sorted(month["period"] for month in self.chain.tribctl("period", "list"))
        entities = set(self.column("SELECT entity FROM trib.store"))
        vouchers = [f"periods/{month}/vouchers?entity={urllib.parse.quote(entity)}"
                    for month in months for entity in entities]
        return months, entities, {path: self.get(path) for path in
                                  (*vouchers, f"periods/{months[-1]}/balances", *paths)}

    def read_file(self, name):
        return [row for path in pathlib.Path(self.dir).glob(name)
                for row in csv.DictReader(path.read_text("utf-8").splitlines())]

    def test_the_profit_equals_an_independent_sum(self):
        """That sum is of the vouchers, the bills, the receipts' lines, and the files of the catalog and expenses.
        What support refunds at HQ does not come back, so its cost stays."""
        def read():
            books = self.read_books("reports/result")
            return not books[2]["reports/result"]["unsummed_count"] and (books, self.chain.sql("""SET jit = off;
                SELECT to_char(business_day, 'YYYY-MM'), store, sku, sum(qty)
                FROM book.receipt_line WHERE store <> 'HQ' GROUP BY 1, 2, 3"""), self.chain.sql("""
                SELECT to_char(day, 'YYYY-MM'), store, sum(fee)
                FROM book.channel_day WHERE result IN ('matched', 'refund', 'other_amount') GROUP BY 1, 2"""))

        (months, entities, answers), sold, fees = self.read_at_rest(read)
        entity_of, sums = dict(self.chain.sql("SELECT code, entity FROM trib.store")), collections.Counter()
        cost_of = {row["sku"]: sheets.fen(float(row["cost_yuan"] or 0)) for row in self.read_file("catalog.csv")}
        for month, entity in ((month, entity) for month in months for entity in entities):
            sums[month, entity] = sum(
                line["credit"] - line["debit"]
                for line in answers[f"periods/{month}/vouchers?entity={urllib.parse.quote(entity)}"]["items"]
                if line["book_account"] in ("revenue", "promotion_cost", "breakage", "rounding", "chain_loss"))
        costs = collections.Counter()  # in thousandths of a fen; a store's month is rounded once
        for month, store, sku, qty in sold:
            costs[month, store] += int(qty) * cost_of.get(sku, 0)  # a local article has none
        for month, store, fen in [*fees, *((*key, (cost + 500) // 1000) for key, cost in costs.items()),
                                  *((row["月份"], row["门店"], sheets.fen(float(row["金额（元）"])))
                                    for row in self.read_file("expenses-*.csv"))]:
            sums[month, entity_of[store]] -= int(fen)

        report = answers["reports/result"]
        print(f"{self.id()}: {report['total']}")
        self.assertEqual({(row["period"], row["entity"]): row["profit"] for row in report["groups"] if row["profit"]},
                         {key: fen for key, fen in sums.items() if fen})
        self.assertEqual({row["state"] for row in report["groups"] if row["cost_of_goods"] and row["expenses"]},
                         {"open", "closed"})

    def test_each_figure_is_equal_on_all_pages(self):
        self.assertEqual(differences(self.read_at_rest(lambda: read_figures(self.get))), {})

    def test_the_assets_and_liabilities_equal_the_balances_of_the_vouchers(self):
        months, entities, answers = self.read_at_rest(self.read_books)

        print(f"{self.id()}: {assert_balances(self, answers.get, months, entities)}")

    def test_one_expense_exceeds_its_budget(self):
        self.assertEqual([(task["count"], task["name"]["zh"]) for task in self.get("today")["tasks"]
                          if task["kind"] == "expense_exceeded"], [(1, "滨江店")])

    def test_the_jumps_of_the_clock_do_not_count_as_switched_off(self):
        wait_until(lambda: self.chain.tribctl("store", "show", "0101")["off_min"] is not None)

        self.assertLess(self.chain.tribctl("store", "show", "0101")["off_min"], 60)

    def test_one_of_three_shifts_is_short(self):
        wait_until(lambda: [shift["difference"] for shift in self.chain.tribctl("shift", "list")] == [-250, 0, 0],
                   what="the shifts are summed, which")
        self.assertEqual(self.column("SELECT DISTINCT store FROM book.discount WHERE rule = 'manual_off'"), ["0101"])

    def test_options_and_weights_were_sold(self):
        amounts = self.column("SELECT list_amount FROM book.receipt_line"
                              " WHERE sku IN ('100811', '100451') ORDER BY seq, line")

        self.assertEqual(amounts, ["300", "3360", "2160", "3400"])

    def test_each_article_has_a_picture_of_its_own(self):
        self.assertEqual(self.column("SELECT count(DISTINCT picture) FROM trib.article_detail"), ["22"])

    def test_stock_was_delivered_counted_and_written_off(self):
        actions = {row["action"] for row in self.chain.tribctl("stock", "movements")}

        self.assertEqual(actions, {"delivery", "count", "write_off", "off_sale"})
        self.assertEqual(self.column("SELECT count(DISTINCT store) FROM book.stock WHERE value > 0"), ["6"])

    def test_named_stores_of_two_entities_have_traded_on_all_days(self):
        stores = self.chain.sql("SELECT count(DISTINCT trib.name_of(s) ->> 'zh'), count(DISTINCT entity)"
                                " FROM trib.store s WHERE trib.name_of(s) ->> 'zh' LIKE '%店'")
        days = self.column("SELECT DISTINCT business_day FROM book.journal_entry WHERE kind = 'sale'")

        self.assertEqual(stores, [["6", "2"]])
        self.assertGreaterEqual(len(days), WEEKS + DAYS + 1)

    def test_no_card_number_is_readable_outside_the_stores(self):
        self.assertEqual(card_leaks.find(self.chain), {})

    def test_the_printed_card_has_money_and_the_printed_user_may_approve(self):
        printed = self.chain.state["sample"]

        balance = self.column("SELECT b.principal + b.bonus + b.in_transit FROM book.account_balance b JOIN book.card c"
                              f" ON c.account = b.account WHERE {self.chain.is_card(printed['card_no'])}")

        self.assertIn(f"{printed['user']} sees every page. Look up the card {printed['card_no']}", self.said)
        self.assertGreater(int(balance[0]), 0)
        self.assertIn({"name": printed["user"], "role": "operations"},
                      [{"name": u["name"], "role": u["role"]} for u in self.chain.state["console"]["users"]])

    def test_one_of_each_thing_is_open_and_all_else_agrees(self):
        def look():
            return (self.column("SELECT store || ' ' || state FROM book.day WHERE state NOT IN ('matched', 'open')"
                                " ORDER BY 1"),
                    [item["result"] for item in self.chain.tribctl("channel", "list", statuses=(0, 5))])

        # Just after midnight, the tills have yet to close yesterday and match its bills.
        wait_until(lambda: not re.search("late|no_bill", str(look())), what="yesterday is done")

        self.assertEqual(look(), (["0102 explained", "0201 differs"], ["paid_not_booked"]))
        self.assertEqual(self.column("SELECT kind FROM book.exception WHERE state = 'open'"), ["blocked_card_used"])
        self.assertIn("1 open: A blocked card was used", str(self.chain.tribctl("doctor", statuses=range(6))))
        self.assertEqual([p["action"] for p in self.chain.tribctl("proposal", "list")], ["adjust"])
        self.assertIn("closed", [month["state"] for month in self.chain.tribctl("period", "list")])

    def test_finance_has_checked_the_books_and_noted_vat_and_deposits(self):
        custody = self.chain.tribctl("custody", "show", sample_staff.quarter_of(sample_trade.now()), statuses=(0, 5))

        self.assertEqual(self.first_checks["last"]["result"]["difference"], 0)
        self.assertEqual([rate["vat_percent"] for rate in self.chain.tribctl("vat", "list")
                          if rate["entity"] != "HQ"], [13, 13])
        self.assertEqual([row["deposited"] > 0 for row in custody], [True, True])

    def test_loss_prevention_finds_the_twelve_refunds_and_the_late_cancel(self):
        def hits():
            return set(self.column("SELECT store || ' ' || hit FROM book.loss_hit"))

        wait_until(lambda: hits() >= {"0203 cashier_refunds", "0203 account_sales", "0103 top_up_cancelled"},
                   what="the reports have these hits")

    def test_the_stores_keep_selling_until_down_and_after_the_next_up(self):
        self.assertEqual(run_chain("down", "--dir", self.dir)[0], 0)
        self.assertEqual(processes_of(self.dir), [])

        status, said = run_chain("up", "--dir", self.dir, "--sample")
        before, receipts = self.count_sales(), self.read_inbox().count("You have paid")

        self.assertEqual(status, 0, said)
        wait_until(lambda: self.count_sales() > before, bound=120, what="a new sale")
        wait_until(lambda: self.read_inbox().count("You have paid") > receipts, bound=120, what="a new receipt")
        self.assertIn("we miss you", self.read_inbox())
