"""Cancelling a package of twelve massages: at the store a that sold it, and at HQ. Store b serves uses.

TRIB_TEST_RACES=100 races the last use a hundred times against each of them; build/races.txt then says who won."""

import collections
import concurrent.futures
import os
import pathlib
import random
import unittest

import pytest

import sheets
from approvers import Approvers
from clock_host import HAS_FAKETIME
from dated_chain import DatedChain
from harness import BUILD, http, later, wait_until, with_transit
from hq_case import WHY, HqCase
from incarnations_case import REASON
from test_packages import RULES, PackagesCase
from tier_rules import wait_reviewed

RACES = int(os.environ.get("TRIB_TEST_RACES", "4"))


class CancelCase(PackagesCase):
    def after_k2(self, **more):
        """(card, its package's sale at a, its one use at b), all booked."""
        card, sold = self.bought(**more)
        use = self.use(self.b, card, **more)
        self.chain.wait_booked()
        return card, sold, use

    def cancel(self, card, sold, amount, expect=200, cause="customer", **more):
        return self.hq(f"accounts/{self.account(card)}/packages/{sold['lot']}/cancel", expect, cause=cause,
                       expected_amount=amount, **more)

    def state(self, card):
        """(balance, [uses left of each package]) in the books."""
        account = self.at_books(card)
        return sum(part["amount"] for part in account.get("held", [])), [p["uses_left"] for p in account["packages"]]

    def debts(self):
        """{(debtor, creditor): fen} of all months."""
        self.chain.wait_booked()
        return collections.Counter({(debtor, creditor): int(fen) for debtor, creditor, fen in self.chain.sql(
            "SELECT debtor, creditor, sum(net) FROM book.settlement GROUP BY 1, 2")})

    def debts_since(self, before):
        now = self.debts()
        return {pair: now[pair] - before[pair] for pair in {*now, *before} if now[pair] != before[pair]}


class AtTheSeller(CancelCase):
    def test_k5_the_merchants_cause_and_what_a_payout_needs(self):
        card, sold, _ = self.after_k2(pin="135790")
        asked = {"card_no": card, "cause": "merchant"}

        self.refund(self.cashier(self.a), sold, "forbidden", pin="135790", **asked)
        self.refund(self.a, sold, "missing_field", cause="merchant")
        self.refund(self.a, sold, "pin_required", **asked)
        self.refund(self.a, sold, "refund_exceeds_sale", pin="135790", amount=79900, **asked)
        refund = self.refund(self.a, sold, pin="135790", amount=73242, **asked)

        self.assertEqual((refund["amount"], self.state(card), self.at_books(card)["points"]), (73242, (0, []), 80))

    def test_k6_the_customers_cause_gives_the_discount_back_to_the_serving_store(self):
        card, sold, _ = self.after_k2()
        before = self.debts()

        self.assertEqual(self.refund(self.a, sold, card_no=card, cause="customer")["amount"], 71900)

        self.assertEqual(self.debts_since(before), {("0101", "0102"): 1341})

    def test_a_use_that_another_store_refunds_leaves_the_serving_store_neither_revenue_nor_cost(self):
        def figures():
            debts = self.debts()
            return debts["0101", "0102"] - debts["0102", "0101"], self.chain.sql(
                "SELECT entity, sum(revenue), sum(promotion_cost), sum(taxable) FROM book.result GROUP BY 1 ORDER BY 1")
        card, sold, _ = self.after_k2()
        before, use = figures(), self.use(self.b, card)
        self.chain.wait_booked()

        self.refund(self.a, use)
        refunded = figures()
        self.refund(self.a, sold, card_no=card, cause="customer")

        self.assertEqual(refunded, before)
        self.assertEqual(figures()[0] - before[0], 1341)  # the discount of the first use

    def test_k7_after_ten_uses_the_customer_gets_nothing_and_owes_nothing(self):
        for cause, amount in (("customer", 0), ("merchant", 13317)):
            (here, sold), (there, other) = self.bought(), self.bought()
            for card in (here, there):
                self.use(self.a, card, uses=10)
            self.chain.wait_booked()

            self.assertEqual(self.refund(self.a, sold, card_no=here, cause=cause)["amount"], amount)
            self.cancel(there, other, amount, cause=cause)

            self.assertEqual((self.state(here), self.state(there)), ((0, []), (amount, [])))

    def test_k8_an_unused_package_is_refunded_whole(self):
        for cause in ("customer", "merchant"):
            card, sold = self.bought()
            self.assertEqual(self.refund(self.a, sold, card_no=card, cause=cause)["amount"], 79900)

    def test_k11_a_use_that_is_refunded_afterwards_comes_back_as_money(self):
        card, sold, use = self.after_k2()
        self.refund(self.a, sold, card_no=card)
        self.chain.wait_booked()

        self.refund(self.b, use)

        self.assertEqual(self.state(card), (8000, []))

    def test_k10_hq_cancels_once_and_the_seller_pays_it_out(self):
        card, sold, _ = self.after_k2()
        before = self.debts()

        first, again = (self.cancel(card, sold, 71900) for _ in range(2))

        self.assertEqual(first, {"account": self.account(card), "package": "massage", "lot": sold["lot"],
                                 "uses_cancelled": 11, "cause": "customer", "amount": 71900, "to": "stored_value",
                                 "payout_store": "0101", "payout_txn": sold["txn"]})
        self.assertEqual((again, self.state(card), self.at_books(card)["points"]), (first, (71900, []), 80))
        self.assertEqual(self.debts_since(before), {("0101", "0102"): 1341})
        line = self.at_hq("GET", f"accounts/{first['account']}/activities")["items"][0]
        receipt = self.at_hq("GET", f"transactions/{line['txn']}")
        self.assertEqual((line["change"]["principal"], receipt["uses"], receipt["reason"]), (71900, -11, WHY["reason"]))
        self.cancel(card, sold, 73242, "no_uses_left", cause="merchant")
        self.assertEqual(self.refund(self.a, sold, card_no=card)["amount"], 71900)
        self.assertEqual((self.cancel(card, sold, 71900), self.state(card)), (first, (0, [])))
        self.refund(self.a, sold, "refund_exceeds_sale", card_no=card)
        self.assertEqual(self.debts_since(before), {("0101", "0102"): 1341})

    def test_bad_input_at_hq_changes_nothing(self):
        (card, sold, _), (_, other) = self.after_k2(), self.bought()
        self.chain.wait_at_rest()

        self.cancel(card, other, 79900, "unknown_package")
        self.cancel(card, sold, 73242, "amount_differs")
        self.cancel(card, sold, 71900, "store_pays_out", to="bank_card")
        for lot, amount, more in (("x", 0, {}), ("9" * 20, 0, {}), (sold["lot"], -1, {}),
                                  (sold["lot"], 71900, {"to": "gold"}), (sold["lot"], 71900, {"cause": "rain"})):
            self.cancel(card, {"lot": lot}, amount, "bad_value", **more)

        self.assertEqual((self.state(card), self.uses(self.a, card)), ((0, [11]), [(11, 11)]))


@pytest.mark.slow
class AtHq(CancelCase):
    def test_k9_a_package_is_not_refunded_while_an_offline_store_holds_a_use(self):
        card, sold, use = self.after_k2()
        self.refund(self.b, use)
        self.cut(self.b)

        self.refund(self.a, sold, "insufficient_here", card_no=card)
        self.heal(self.b)
        refund = self.refund(self.a, sold, card_no=card)

        self.assertEqual((refund["amount"], self.state(card)), (79900, (0, [])))

    def test_a_use_that_a_store_has_refunded_offline_is_paid_when_that_is_back(self):
        for is_at_hq in (False, True):
            card, sold, use = self.after_k2()
            self.cut(self.b)
            self.refund(self.b, use)

            self.assertEqual(self.refund(self.a, sold, card_no=card)["amount"], 71900)
            self.heal(self.b)
            self.chain.wait_booked()
            second = self.cancel(card, sold, 8000) if is_at_hq else self.refund(self.a, sold, card_no=card)

            self.assertEqual((second["amount"], self.state(card)), (8000, (8000 * is_at_hq, [])))

    def test_k10_hq_refuses_while_the_seller_is_offline(self):
        card, sold, _ = self.after_k2()

        with self.chain.offline(self.a):
            refusal = self.cancel(card, sold, 71900, "package_offline")

        self.assertIn("0101", refusal["error"]["message"]["zh"])
        self.assertEqual(self.state(card), (0, [11]))

    def test_k15_hq_cancels_the_package_of_a_merged_account(self):
        card, sold, _ = self.after_k2()
        gone, stays = self.account(card), self.booked_card(self.a, 100)
        self.hq(f"accounts/{gone}/merge", into=self.account(stays))

        done = self.cancel(stays, sold, 71900)

        self.assertEqual((done["uses_cancelled"], self.state(stays)), (11, (72000, [])))
        self.assertEqual(self.hq(f"accounts/{gone}/packages/{sold['lot']}/cancel", cause="customer",
                                 expected_amount=71900), done)
        self.assertEqual(self.refund(self.a, sold, card_no=stays)["amount"], 71900)

    def test_a_use_that_the_seller_refunds_after_hqs_cancellation_comes_back_as_money(self):
        card, sold = self.bought()
        use = self.use(self.a, card)
        self.chain.wait_booked()
        self.cancel(card, sold, 73242, cause="merchant")

        self.refund(self.a, use)

        self.assertEqual(self.state(card), (79900, []))

    def test_an_offline_seller_refunds_a_use_and_serves_it_again(self):
        card, _ = self.bought()
        use = self.use(self.a, card)

        with self.chain.offline(self.a):
            self.refund(self.a, use)
            self.use(self.a, card, uses=12)

        self.assertEqual(self.state(card), (0, []))

    def test_a_use_that_the_offline_seller_refunds_after_hqs_cancellation_is_cancelled_in_its_turn(self):
        card, sold = self.bought()
        use = self.use(self.a, card)
        self.refund(self.b, self.use(self.b, card, uses=11))  # so HQ can cancel without the seller
        self.chain.wait_at_rest()

        with self.chain.offline(self.a):
            self.cancel(card, sold, 71900)
            self.refund(self.a, use)
        back = self.state(card)
        self.cancel(card, sold, 8000)

        self.assertEqual((back, self.state(card)), ((71900, [1]), (79900, [])))
        self.assertEqual(self.refund(self.a, sold, card_no=card)["amount"], 79900)

    @pytest.mark.race
    def test_calls_at_the_same_moment_cancel_once(self):
        card, sold, _ = self.after_k2()

        with concurrent.futures.ThreadPoolExecutor(4) as users:
            answers = list(users.map(lambda _: self.cancel(card, sold, 71900), range(4)))

        self.assertEqual((answers, self.state(card)), ([answers[0]] * 4, (71900, [])))

    def test_stranded_uses_must_be_released_first(self):
        self.code = "9031"
        old = self.chain.add_store(self.code, 1)
        wait_until(lambda: self.ask(old, "GET", "catalog")[1]["packages"])
        card, sold = self.bought(old)
        self.cut(old)
        self.replace()

        self.cancel(card, sold, 79900, "package_stranded")
        self.release()
        self.chain.kill(old)

        self.assertEqual(self.cancel(card, sold, 79900)["payout_store"], self.code)

    def test_the_reports_count_the_refund_when_it_is_paid_out(self):
        def figures():
            self.chain.wait_booked()
            value, top_ups = wait_until(lambda: (got := [self.at_hq("GET", f"reports/{path}") for path in (
                "stored-value", "top-ups")]) and not any(r["unsummed_count"] for r in got) and got)
            return (value["total"]["principal"]["closing"], value["total"]["package_principal"]["closing"],
                    top_ups["total"]["refunds"],
                    *(value["total"][part][step] for step in ("top_up_refunds", "package_cancels", "kept")
                      for part in ("principal", "package_principal")))
        card, sold, _ = self.after_k2()
        before = figures()

        self.cancel(card, sold, 71900)
        credited = figures()
        self.refund(self.a, sold, card_no=card)

        self.assertEqual([[now - was for now, was in zip(after, before)] for after in (credited, figures())],
                         [[-1341, -73241, 0, 0, 0, 71900, 71900, 1341, 1341],
                          [-73241, -73241, 71900, 71900, 0, 71900, 71900, 1341, 1341]])
        hq = self.chain.hq()
        rows = sheets.values(http(f"{hq['url']}/v1/transactions/export?account={self.account(card)}", "GET",
                                         hq["token"])[2])["Transactions"]
        self.assertEqual({row[4]: row[9] for row in rows[:-1] if row[4].startswith(("Package", "Top-up r"))},
                         {"Package cancelled onto the card": None, "Top-up refund": -719})

    def test_tribctl_shows_the_effect_before_it_cancels(self):
        card, sold, _ = self.after_k2()
        command = "package", "cancel", self.account(card)

        status, shown = self.chain.tribctl_status(*command, "-o", "table")
        unchanged = self.state(card)
        done = self.chain.tribctl(*command, "--lot", sold["lot"], "--cause", "merchant", "--expected-amount", "732.42",
                                  *REASON)

        self.assertEqual((status, unchanged, done["amount"]), (1, (0, [11]), 73242))
        for words in (r" 1 +11 +719.00 +732.42", f"--lot {sold['lot']}", "store 0101 pay it out", "keeps all points"):
            self.assertRegex(shown, words)


@pytest.mark.slow
@pytest.mark.race
class Race(CancelCase):
    """Eleven uses are taken. The merchant's cause pays 6659 for the last one."""

    def at_seller(self, card, sold, _account):
        return self.ask(self.a, "POST", "refunds", {"order_no": f"r{card}", "of": {"txn": sold["txn"]},
                                                    "card_no": card, "cause": "merchant"})

    def from_hq(self, _card, sold, account):
        hq = self.chain.hq()
        return http(f"{hq['url']}/v1/accounts/{account}/packages/{sold['lot']}/cancel", "POST", hq["token"],
                    {"cause": "merchant", "expected_amount": 6659, **WHY}, None, 60)[::2]

    def race(self, tills, cancel, lead_s):
        """Who has won. The use begins so much earlier than the cancellation, or later if that is negative.
        The delay only varies the race: the checks hold for any order."""
        card, sold = self.bought()
        self.use(self.a, card, uses=11)
        self.wait_for(self.a)
        account = self.account(card)
        self.seen(self.b, card)

        use = tills.submit(later, -lead_s, self.ask, self.b, "POST", "sales",
                           {"order_no": f"u{card}", "card_no": card, "package": "massage", "uses": 1})
        refund = tills.submit(later, lead_s, cancel, card, sold, account)
        (served, sale), (cancelled, paid) = use.result(), refund.result()

        is_served, is_refunded = served == 201, cancelled in (200, 201)
        self.assertNotEqual(is_served, is_refunded, (sale, paid))
        self.assertEqual(paid.get("amount", 0), 6659 * is_refunded)
        self.assertEqual(self.state(card), (6659 * (is_refunded and cancel == self.from_hq), []))
        self.assertLessEqual(int(self.chain.sql(
            "SELECT coalesce(sum(amount), 0) FROM trib.account_entry"
            f" WHERE of = trib.parse_account('{account}') AND kind = 38")[0][0]), 6659 * is_refunded)
        return "use" if is_served else "cancellation"

    def test_the_last_use_is_either_served_or_refunded(self):
        prng, won = random.Random(RACES), collections.Counter()

        with concurrent.futures.ThreadPoolExecutor(2) as tills:
            for cancel in (self.at_seller, self.from_hq):
                for _ in range(RACES):
                    won[cancel.__name__, self.race(tills, cancel, prng.uniform(-0.03, 0.03))] += 1

        if RACES >= 50:
            pathlib.Path(BUILD, "races.txt").write_text(f"{sorted(won.items())}\n", "ascii")
            self.assertEqual(len(won), 4, f"one side never won: {won}")


@pytest.mark.slow
class Controls(HqCase):
    staff = {"zhao": "operations", "qian": "operations", "an": "support", "bai": "support"}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.ask_and_approve("zhao", "POST rules", {"rules": {
            **RULES, "packages": RULES["packages"][:1], "tiers": [{"name": "vip", "reach": {"top_up": 50000}}]}, **WHY})

    def bought(self, store):
        """(account, the call that cancels its new package)."""
        wait_until(lambda: self.chain.till(store, "GET", "/v1/catalog")[2]["packages"])
        card, account, _ = self.card(store)
        sold = self.chain.till(store, "POST", "/v1/top-ups", {"order_no": f"p{card}", "card_no": card, "paid": 79900,
                                                              "tender": "wechat", "package": "massage"})[2]
        wait_until(lambda: self.shown(account)["packages"])
        return account, f"POST accounts/{account}/packages/{sold['lot']}/cancel"

    def shown(self, account):
        return with_transit(self.expect(200, "an", f"GET accounts/{account}"))

    def approve(self, proposal):
        return self.expect(200, "zhao", f"POST proposals/{proposal['id']}/approve", {})["outcome"]

    def histories_after_payout(self, account):
        """Let the tier review take all bookings again, as if an account had been merged into this one. Returns how many
        of the two keep their histories. A proof at that moment would compare them with the journal."""
        wait_reviewed(self.chain)
        return self.chain.sql(f"""BEGIN;
            LOCK trib.tier_review;
            UPDATE trib.tier_review SET booking = 0;
            CREATE TEMP TABLE merged AS
            SELECT account FROM trib.tier_history WHERE account <> trib.parse_account('{account}') LIMIT 1;
            UPDATE trib.account SET merged_into = trib.parse_account('{account}') WHERE account = (TABLE merged);
            DO $$ BEGIN PERFORM trib.update_tier_histories(); END $$;
            SELECT count(*) FROM trib.tier_history WHERE account = ANY (trib.kin(trib.parse_account('{account}')));
            ROLLBACK""")

    def tearDown(self):
        self.assertEqual(self.tribctl("zhao", "books", "check", "--full")["differences"], [])

    def test_a_merge_s_preview_shows_the_packages(self):
        gone, remaining = self.bought("0101")[0], self.card(paid=2000)[1]

        shown = self.expect(202, "an", f"POST accounts/{gone}/merge", {"into": remaining, **WHY})

        self.assertEqual((shown["account_packages"], shown.get("into_packages"), shown["balance_after"]),
                         (96000, None, shown["account_balance"] + 2000))
        self.expect(200, "zhao", f"POST proposals/{shown['id']}/reject", WHY)

    def test_beyond_the_quota_a_second_user_must_approve(self):
        self.ask_and_approve("zhao", "POST quotas",
                             {"quota": "cancelled_packages", "user": "bai", "limit": 100000, **WHY})
        (_, first), (account, second) = self.bought("0101"), self.bought("0101")
        body = {"cause": "customer", "expected_amount": 79900, **WHY}

        self.expect(200, "bai", first, body)
        proposal = self.expect(202, "bai", second, body)

        self.assertEqual((proposal["amount"], len(self.shown(account)["packages"])), (79900, 1))
        self.assertEqual(self.chain.sql("SELECT evidence->>'quota' FROM trib.exception WHERE kind = 'quota_exceeded'"),
                         [["cancelled_packages"]])
        self.assertEqual(self.approve(proposal), {"account": account})
        self.assertEqual(self.shown(account)["changes"][-1]["by"], "bai, zhao")
        self.assertEqual(self.expect(200, "bai", second, body)["uses_cancelled"], 12)

    def test_hq_pays_for_a_closed_store_after_approval(self):
        (account, call), (credited, onto_card) = self.bought("0201"), self.bought("0201")
        self.tribctl("zhao", "store", "close", "0201", "--yes", "--home", "0101", *REASON)
        wait_until(lambda: all((x["packages"][0]["holder"], x["tier"]) == ("HQ", "vip")
                               for x in map(self.shown, (account, credited))))
        body = {"cause": "merchant", "expected_amount": 79900, "to": "bank_card", **WHY}
        self.expect(200, "an", onto_card, {**body, "to": "stored_value"})

        proposal = self.expect(202, "an", call, body)

        self.assertEqual([p["payout_store"] for p in self.shown(account)["packages"]], [None])
        self.assertEqual(self.approve(proposal), {"account": account, "amount": 79900})
        self.assertEqual((self.shown(account)["packages"], self.shown(account)["principal"]), ([], 1000))
        self.assertEqual(self.expect(200, "an", call, body)["to"], "bank_card")
        self.assertEqual(self.chain.sql("SELECT debtor, creditor, net FROM book.settlement WHERE debtor = '0201'"),
                         [["0201", "HQ", "79900"]])
        wait_until(lambda: not self.shown(account)["tier"], 30, "the package no longer gives its tier, which")
        self.assertEqual(self.shown(credited)["tier"], "vip")
        self.assertEqual(self.histories_after_payout(account), [["0"]])


class TwoEntities(DatedChain):
    def _issue_code(self, code, region, *options):
        return super()._issue_code(code, region, "--entity", f"E{code}", *options)


@pytest.mark.slow
@unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
class Books(CancelCase):
    @staticmethod
    def new_chain():
        return TwoEntities("2027-03-10")

    def turn_to(self, day):
        """Daemons that start learn at once that all clocks agree."""
        self.chain.wait_booked()
        nodes = [self.chain.hq(), self.chain.relay(1), self.a, self.b]
        for node in nodes:
            self.chain.kill(node)
        self.chain.set_time(day)
        for node in nodes:
            self.chain.start(node)
        for host in (self.a, self.b):
            wait_until(lambda h=host: self.chain.is_online(h) and self.ask(
                h, "POST", f"orders/x{next(self.numbers)}/cancel", {"verb": "sale"})[1].get("business_day") == day)

    def vouchers(self, month, entity):
        """{ledger account: credit less debit}, without those that are 0."""
        sums = collections.Counter()
        for line in self.chain.tribctl("voucher", "list", month, entity):
            sums[line["book_account"]] += line["credit"] - line["debit"]
        return {account: fen for account, fen in sums.items() if fen}

    def test_k18_a_cancellation_in_april_leaves_march_as_it_was(self):
        def march():
            return (self.at_hq("GET", "settlements/2027-03"), self.vouchers("2027-03", "E0101"),
                    [(x["entity"], x["basis"]) for x in self.at_hq("GET", "custody/2027-Q1")["items"] if x["basis"]])
        card, sold = self.bought()
        self.turn_to("2027-04-06")
        users = Approvers(self.chain)
        proposal = users.run("lin", "period", "close", "2027-03", *REASON)[1]
        self.assertEqual(users.run("zhao", "proposal", "approve", proposal["id"])[1]["outcome"], {"period": "2027-03"})
        closed = march()

        self.use(self.b, card)
        self.refund(self.a, sold, card_no=card, cause="customer")
        self.chain.wait_booked()

        self.assertEqual((march(), closed[2]), (closed, [("E0101", 79900)]))
        self.assertEqual(self.chain.sql("SELECT period, debtor, creditor, net FROM book.settlement"),
                         [["2027-04", "0101", "0102", "8000"]])

    def test_k19_a_restore_does_not_undo_the_cancellation(self):
        card, sold, _ = self.after_k2()
        self.chain.wait_in_books()
        dump = self.chain.dump()
        first = self.cancel(card, sold, 71900)
        self.sell(self.b, card, 10000)
        self.chain.wait_booked()

        self.chain.restore(dump)
        self.chain.wait_books()
        self.chain.wait_in_books()

        self.assertEqual((self.state(card), self.cancel(card, sold, 71900)), ((61900, []), first))
        self.assertEqual(self.chain.sql("SELECT * FROM book.trial_balance WHERE ledger_account LIKE 'chain_loss%'"), [])
        self.assertEqual(self.refund(self.a, sold, card_no=card)["amount"], 61900)

    def test_vouchers_statements_and_custody_are_as_if_the_seller_had_refunded_it(self):
        def month(name, is_at_hq):
            self.turn_to(f"{name}-10")
            for server in (self.a, self.b):
                card, sold = self.bought()
                self.use(server, card)
                self.chain.wait_booked()
                if is_at_hq:
                    self.cancel(card, sold, 71900)
                self.refund(self.a, sold, card_no=card)
            self.chain.wait_booked()
            return ([self.vouchers(name, entity) for entity in ("E0101", "E0102", "HQ")],
                    [sum(line["amount"] for line in self.chain.tribctl("settlement", "statement", name, entity))
                     for entity in ("E0101", "E0102", "HQ")],
                    [x["basis"] for x in self.at_hq("GET", "custody/2027-Q3")["items"] if x["entity"] == "E0101"])
        self.turn_to("2027-07-01")
        for entity in ("E0101", "E0102"):
            self.chain.tribctl("vat", "set", "2027-07", entity, "6", *REASON)

        by_seller, by_hq = month("2027-07", False), month("2027-08", True)

        self.assertEqual((by_hq, by_hq[1]), (by_seller, [8000, -8000, 0]))
