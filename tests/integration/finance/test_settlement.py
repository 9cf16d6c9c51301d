"""The settlement shows who owes whom: the cases X1 to X8 through real stores, and the statements. X9 is in
test_months.py."""

import collections
import html
import re

import pytest

from console_case import open_browser, yuan
from harness import http, wait_until
from incarnations_case import REASON
from months_case import DECEMBER, ENTITIES, RULES, MonthsCase
from settlement_reference import assert_settled, from_books

A, B, C, D = "0101", "0201", "0202", "0102"
HUPAN = ENTITIES[B]
CHARGES = "SELECT * FROM trib.{}_charges('2025-12-01', '2026-01-01') ORDER BY 1, 2, 3, 6"


@pytest.mark.slow
class Settlement(MonthsCase):
    """Each test looks at what it has added to the month."""

    def setUp(self):
        super().setUp()
        self.before, self.cost_before = from_books(self.chain.sql, DECEMBER), self.cost()
        self.payments_before = {more: self.payments(*more) for more in ((), ("--pool",))}

    def tearDown(self):
        """The sums, the lines of each store's statement and a second computation agree."""
        self.chain.wait_booked()
        expected, found = collections.Counter(), collections.Counter()
        for (debtor, creditor), fen in assert_settled(self.chain.sql, DECEMBER).items():
            expected[debtor, creditor] += sum(fen)
            expected[creditor, debtor] -= sum(fen)
        for store in (*ENTITIES, "HQ"):
            for line in self.lin("settlement", "statement", DECEMBER, "--store", store):
                found[line["store"], line["other_store"]] += line["amount"]
        self.assertEqual(found, expected)
        self.assertEqual(self.chain.sql(CHARGES.format("saved")), self.chain.sql(CHARGES.format("bonus")))

    def cost(self):
        """What B has borne of bonuses."""
        return int(self.chain.sql("SELECT coalesce(sum(debit - credit), 0) FROM book.trial_balance"
                                  f" WHERE ledger_account = 'promotion_cost({B})'")[0][0])

    def payments(self, *more):
        """{(debtor, creditor) or party: fen} between stores, as tribctl shows them; a pair is there both ways."""
        found = collections.Counter()
        for row in self.lin("settlement", "show", DECEMBER, "--by-store", *more):
            found[row.get("party") or (row["debtor"], row["creditor"])] += row["amount"]
            if "debtor" in row:
                self.assertGreaterEqual(row["amount"], 0)
                found[row["creditor"], row["debtor"]] -= row["amount"]
        return found

    def new_payments(self, *more):
        self.chain.wait_booked()
        now = self.payments(*more)
        now.subtract(self.payments_before[more])
        return {who: fen for who, fen in now.items() if fen > 0 or fen < 0 and more}

    def owes(self, expected, b_bears=None):
        """{(debtor, creditor): (principal, bonus)}"""
        self.chain.wait_booked()
        now = from_books(self.chain.sql, DECEMBER)
        added = {pair: tuple(x - y for x, y in zip(now.get(pair, (0, 0)), self.before.get(pair, (0, 0))))
                 for pair in {*now, *self.before}}
        self.assertEqual({pair: fen for pair, fen in added.items() if fen != (0, 0)}, expected)
        if b_bears is not None:
            self.assertEqual(self.cost() - self.cost_before, b_bears)

    @pytest.mark.quick
    def test_x1_x2_the_issuer_owes_the_principal_and_a_refund_takes_it_back(self):
        sale = self.sell(self.b, self.bonus_card(self.a, "half")[0], 12000)
        self.owes({(A, B): (10000, 0), ("HQ", B): (0, 1000)}, b_bears=1000)
        self.refund(self.b, sale, amount=6000)
        self.owes({(A, B): (5000, 0), ("HQ", B): (0, 500)}, b_bears=500)

    @pytest.mark.quick
    def test_x3_two_stores_are_netted_and_both_gross_sums_are_listed(self):
        self.sell(self.c, self.card(self.d, 10000), 8000)
        self.sell(self.d, self.card(self.c, 10000), 3000)
        self.chain.wait_booked()
        self.assertIn({"debtor": D, "creditor": C, "owes": 8000, "is_owed": 3000, "amount": 5000, "bonus": 0},
                      self.lin("settlement", "show", DECEMBER, "--by-store"))
        lines = self.lin("settlement", "statement", DECEMBER, "--store", D)
        self.assertEqual(sorted(x["amount"] for x in lines if x["other_store"] == C), [-3000, 8000])

    def test_x4_x5_parts_are_rounded_down_and_nothing_is_left_after_all_refunds(self):
        sale = self.sell(self.b, self.bonus_card(self.a, "half")[0], 12345)
        self.owes({(A, B): (10288, 0), ("HQ", B): (0, 1028)}, b_bears=1029)
        self.refund(self.b, sale, amount=5000)
        self.owes({(A, B): (6121, 0), ("HQ", B): (0, 612)}, b_bears=612)
        self.refund(self.b, sale, amount=7345)
        self.owes({}, b_bears=0)

    def test_x6_the_issuer_bears_the_whole_bonus(self):
        self.sell(self.b, self.bonus_card(self.a, "issuer")[0], 12000)
        self.assertEqual(self.new_payments(), {(A, B): 12000})

    def test_x7_three_stores_settle_through_the_pool(self):
        for issuer, seller, fen in ((self.a, self.b, 10000), (self.b, self.c, 4000), (self.c, self.a, 1000)):
            self.sell(seller, self.card(issuer, 10000), fen)
        self.assertEqual(self.new_payments("--pool"), {A: 9000, B: -6000, C: -3000})

    def test_x8_what_a_refund_charges_for_the_bonus_goes_to_who_bore_it(self):
        card, top_up = self.bonus_card(self.a, "seller")
        sale = self.sell(self.b, card, 20000)
        self.owes({(A, B): (16667, 0)})
        self.assertEqual(self.refund(self.a, top_up, card_no=card)["amount"], 30000)
        self.owes({(A, B): (16667, 3333)})
        self.refund(self.b, sale)  # the member gets all of it as principal, so B gives back all that it got
        self.assertEqual(self.new_payments(), {})

    @pytest.mark.extended
    def test_year_s_last_month_is_closed_in_the_console_with_the_figures_that_it_shows(self):
        """It is the last test, since December takes nothing after it."""
        self.sell(self.b, self.bonus_card(self.a, "mixed")[0], 6000)
        self.chain.wait_booked()
        self.chain.set_day("2026-01-02")
        page = open_browser(self.chain, self.addCleanup)
        stores = self.chain.sql("SELECT sum(net * side) FROM book.settlement,"
                                " LATERAL (VALUES (debtor, 1), (creditor, -1)) x(party, side)"
                                ' GROUP BY party ORDER BY party COLLATE "C"')
        for name, button in (("finance1", "Close month"), ("approver1", "Approve")):
            page.sign_in(name)
            page.move(f"/settlements?period={DECEMBER}")
            page.see("Open items", ".blockers")  # no store has closed its days
            if button == "Approve":
                page.see("The store has not closed this day: ", ".decision")
            page.click(button)
            page.submit()
        page.see("proposed by finance1, approved by approver1", ".status-line")
        self.assertEqual([row[-1] for row in page.rows(".by-store table")], [yuan(fen) for fen, in stores])
        self.assertEqual((self.chain.sql("SELECT DISTINCT is_closed FROM book.settlement"),
                          page.texts("main .el-button"), page.errors()),
                         ([["t"]], [], []))

    def test_a_charge_is_shared_among_all_bearers_and_a_reversal_takes_it_back(self):
        card, top_up = self.bonus_card(self.a, "mixed")
        self.refund(self.b, self.sell(self.b, card, 18000), amount=6000)
        self.sell(self.c, card, 6000)
        sold = {(A, B): (10000, 400), (A, C): (5000, 200), ("HQ", B): (0, 660), ("HQ", C): (0, 330)}
        self.owes(sold)
        self.refund(self.a, top_up, order_no="undone", card_no=card)
        self.owes({**sold, (A, B): (10000, 1340), (A, C): (5000, 670), (A, "HQ"): (0, 990)})
        self.call(self.a, "orders/undone/cancel", 200, verb="refund")
        self.owes(sold)

    def test_a_store_gets_no_more_of_a_charge_than_it_has_borne(self):
        """A charges for 3333 of bonus, as in X8. It cannot know that B has taken 1333 of them back."""
        card, top_up = self.bonus_card(self.a, "seller")
        sale = self.sell(self.b, card, 20000)
        self.chain.wait_at_rest()

        with self.chain.offline(self.b):
            self.refund(self.b, sale, amount=8000)
            refund = self.refund(self.a, top_up, card_no=card)

        self.assertEqual(refund["amount"], 30000)
        self.owes({(A, B): (10000, 2000)}, b_bears=2000)

    def test_the_result_reads_a_saved_charge_until_an_entry_of_its_account_may_change_it(self):
        """Saved shares that are 1 fen too high show whether the result reads them."""
        def cost():
            return self.get(f"reports/result?from={DECEMBER}&to={DECEMBER}&entity=Nanxi")["total"]["promotion_cost"]

        def falsify():
            self.chain.sql("UPDATE trib.saved_charge SET fen[1] = fen[1] + 1"
                           f" WHERE trib.format_account(account) = '{account}'")

        card, top_up = self.bonus_card(self.a, "seller")
        self.sell(self.b, card, 20000)
        self.wait_for(self.b)
        self.refund(self.a, top_up, card_no=card)
        stays = self.call(self.a, "cards", card_no="stays", account_type="seller")["account"]
        account = self.call(self.a, "cards/search", 200, card_no=card)["accounts"][0]["account"]
        self.chain.wait_at_rest(with_reports=True)
        true_cost = cost()

        falsify()
        self.assertEqual(cost(), true_cost + 1)
        unsaved = "UPDATE trib.saved_charge SET creditors = NULL"
        rewound = "UPDATE trib.report_cursor SET seq = 0"
        for behind in (rewound, unsaved, f"{rewound}; {unsaved}"):
            self.assertEqual(self.chain.sql(f"BEGIN; {behind}; {CHARGES.format('saved')}; ROLLBACK"),
                             self.chain.sql(CHARGES.format("bonus")))

        for change in (lambda: self.chain.tribctl("card", "merge", account, "--into", stays, *REASON),
                       lambda: self.sell(self.a, "stays", 100, tenders=[{"type": "cash", "amount": 100}])):
            falsify()
            change()
            self.chain.wait_at_rest(with_reports=True)
            self.assertEqual((cost(), self.chain.sql("SELECT 1 FROM trib.saved_charge WHERE creditors IS NULL")),
                             (true_cost, []))

    def test_the_worker_leaves_the_charge_of_a_padded_account_to_its_readers(self):
        card, top_up = self.bonus_card(self.a, "seller")
        for _ in range(8):
            self.sell(self.a, card, 100)
        self.sell(self.b, card, 20000)
        self.wait_for(self.b)
        self.refund(self.a, top_up, card_no=card)
        self.chain.wait_at_rest(with_reports=True)
        padding = r"'\xfa0780f403'::bytea || repeat('x', 64000)::bytea"  # the unknown field 127

        saved, *charges = self.chain.sql(
            f"BEGIN; UPDATE trib.journal SET bytes = ARRAY(SELECT b || {padding} FROM unnest(bytes) b)"
            f" WHERE account @> ARRAY(SELECT account FROM trib.card WHERE {self.chain.is_card(card)});"
            "UPDATE trib.saved_charge SET creditors = NULL; DO $$ BEGIN PERFORM trib.save_charges('[]'); END $$;"
            "SELECT debtor, creditors FROM trib.saved_charge JOIN trib.card USING (account)"
            f" WHERE {self.chain.is_card(card)}; {CHARGES.format('saved')}; ROLLBACK")

        self.assertEqual((saved, charges), (["-1", ""], self.chain.sql(CHARGES.format("bonus"))))

    def test_who_refunds_a_channel_s_payment_owes_it_to_the_store_that_received_it(self):
        card = self.card(self.a, 100)
        sale = self.sell(self.a, card, 900, tenders=[{"type": "alipay", "amount": 900}])
        self.refund(self.b, sale, amount=200)
        credit = self.refund(self.b, sale, to="stored_value")
        self.refund(self.b, credit, order_no="paid-back", card_no=card)
        self.owes({(A, B): (-900, 0)})
        self.call(self.b, "orders/paid-back/cancel", 200, verb="refund")
        self.owes({(A, B): (-200, 0)})

    def test_a_new_rule_changes_nothing_for_bonuses_that_were_given(self):
        card = self.bonus_card(self.a, "half")[0]
        self.publish({**RULES, "top_ups": [{**rule, "bearer": {"issuer": 100}} for rule in RULES["top_ups"]]})
        try:
            self.sell(self.b, card, 12000)
        finally:
            self.publish(RULES)
        self.owes({(A, B): (10000, 0), ("HQ", B): (0, 1000)})

    def publish(self, rules):
        status, _, answer = http(f"{self.chain.hq()['url']}/v1/rules", "POST", self.approvers.tokens["lin"],
                                 {"rules": rules, "reason": "a test"})
        self.assertEqual(status, 201, answer)
        wait_until(lambda: all(self.chain.health(host)["rules_version"] == answer["version"]
                               for host in self.chain.stores()))

    def test_a_statement_names_no_customer_and_no_order_of_others(self):
        card = f"6000{next(self.numbers):06d}"
        account = self.call(self.a, "cards", card_no=card)["account"]
        self.top_up(self.a, card, 100000)
        self.sell(self.d, card, 700, order_no="within")
        sale = self.sell(self.b, card, 99123, order_no="b-own")
        self.chain.wait_booked()
        line, = (x for x in self.lin("settlement", "statement", DECEMBER, HUPAN) if x["txn"] == sale["txn"])
        self.assertEqual({**line, "at": ""}, {
            "store": B, "other_store": A, "other_entity": "Nanxi", "business_day": "2025-12-30", "at": "",
            "posting_day": "2025-12-30", "carried": False, "kind": "sale", "order_no": "b-own", "txn": sale["txn"],
            "principal": -99123, "bonus": 0, "amount": -99123})
        for party, hidden in ((HUPAN, "within"), ("Nanxi", "b-own"), ("Nanxi", "within")):
            for form in (("--html",), ("-o", "csv"), ("-o", "json"), ("--html", "--lang", "zh")):
                text = self.printed("settlement", "statement", DECEMBER, party, *form).decode()
                self.assertIn(sale["txn"], text)
                self.assertNotRegex(text, f"{card}|{account}|{hidden}")
        page = self.printed("settlement", "statement", DECEMBER, HUPAN, "--html").decode()
        self.assertIn("−991.23", page)
        self.assertIn("Draft", page)
        self.assertEqual(html.unescape(re.search("<h1>([^<]*)</h1>", page)[1]),
                         f"Settlement statement 2025-12: {HUPAN}")

    def test_stores_of_one_legal_entity_owe_it_nothing(self):
        def entities():
            self.chain.wait_booked()
            return self.lin("settlement", "show", DECEMBER)

        self.sell(self.b, self.card(self.a, 100000), 100000)
        before = entities()
        self.sell(self.d, self.card(self.a, 1000), 1000)
        self.assertEqual(entities(), before)
        answer = self.get(f"settlements/{DECEMBER}")
        self.assertEqual([(x["debtor"]["id"], x["creditor"]["id"], x["net"]) for x in answer["entities"]],
                         [(x["debtor"], x["creditor"], x["amount"]) for x in before])
        self.assertIn(("Nanxi", HUPAN), [(x["debtor"], x["creditor"]) for x in before])
        self.assertEqual({(x["debtor"], x["creditor"]): (x["principal"], x["bonus"]) for x in answer["cells"]},
                         from_books(self.chain.sql, DECEMBER))
        self.assertEqual(sum(x["amount"] for x in self.lin("settlement", "show", DECEMBER, "--pool")), 0)

    def test_wrong_requests_learn_why(self):
        for args, status, said in (
                (("settlement", "show", "2025-13"), 2, "such as 2026-12"),
                (("settlement", "statement", DECEMBER), 2, "either ENTITY or --store"),
                (("settlement", "statement", DECEMBER, "Nobody"), 1, "entity"),
                (("store", "set", B, "--entity", "Nanxi", "--reason", "sold"), 1, "enrol it with a new code"),
                (("store", "set", B, "--entity", "Nanxi", "--reason", "sold", "--lang", "zh"), 1, "请先闭店"),
                (("store", "enroll", B, "--region", "2", "--entity", "Nanxi", "--reason", "sold"), 1, "")):
            self.assertIn(said, self.printed(*args, status=status).decode())
        for path in ("2025-1", f"{DECEMBER}/debts?by=x", f"{DECEMBER}/lines", f"{DECEMBER}/lines?store={A}&cursor=1.x",
                     f"{DECEMBER}/lines?entity=%ff"):
            self.assertEqual(self.get(f"settlements/{path}")["error"]["code"], "bad_value", path)
        self.assertEqual(self.chain.tribctl("store", "show", B)["entity"], HUPAN)

    def test_only_finance_reads_the_view(self):
        self.sell(self.b, self.card(self.a, 1000), 1000)
        wait_until(lambda: from_books(self.chain.sql, DECEMBER))
        self.chain.sql("CREATE ROLE accounting LOGIN IN ROLE tributary_finance;"
                       " CREATE ROLE north LOGIN IN ROLE tributary_finance;"
                       " INSERT INTO trib.region_role VALUES ('north', 1)")
        for login, sees in (("accounting", "t"), ("north", "f")):
            self.assertEqual(self.chain.sql(f"SET SESSION AUTHORIZATION {login}; SELECT count(*) > 0"
                                            " FROM book.settlement"),
                             [[sees]])
