"""Shows that the table of docs/internals/members/features-and-events.md holds. Random members get features and meet
events through the real interfaces, and after each step all views must agree with a model. That page explains the
design.

TRIB_TEST_SEEDS=1..200 and TRIB_TABLE_STEPS=50 make the large run. TRIB_TEST_SEEDS=7 replays one seed."""

import collections
import concurrent.futures
import json
import os
import pathlib
import re
import traceback
import unittest

import pytest

from harness import TOP, seeds, wait_until, web
from message_case import as_uuid
from table_chain import TableCase
from table_events import COLUMNS, SCHEDULE, close_account, has_value
from table_features import finish_payment, follow_morning, join
from table_model import DAY, FEATURES, HQ, Mismatch, expect
from table_money import check_payouts
from table_seed import ACTIONS, Seed
from table_views import (ALL_VIEWS, BOOK_VIEWS, STEP_VIEWS, EVENTS_AFTER_ERASURE, check_access, check_erased, compare,
                         money_differences, read_book, sign_in)

SEEDS = seeds(6)
STEPS = int(os.environ.get("TRIB_TABLE_STEPS", 30))
WEEKS = 10
PATIENCE_S = int(os.environ.get("TRIB_TABLE_PATIENCE_S", 60))  # until a view that still differs counts as wrong
ALL_VIEWS_EVERY = 6  # steps. The console's calls cost more than all the rest
EVENTS = [action for action in ACTIONS if action.column]
# Even seeds have only these actions. Otherwise few would get from a top-up to the refund of a transferred package.
OF_VALUE = [action for action in ACTIONS if re.match(
    "top_up|buy_|use_|cancel_|refund_|transfer_|pause|resume|extend|merge|close_account", action.run.__name__)]
PAGE = pathlib.Path(TOP, "docs/internals/members/features-and-events.md")


def read_table():
    """The page's columns, and {row: its cells}."""
    lines = re.search(r"^\| feature .*?\n\n", PAGE.read_text("utf-8"), re.M | re.S)[0].strip().splitlines()
    (_, *columns), _, *rows = ([cell.strip() for cell in line.split("|")[1:-1]] for line in lines)
    return [re.search(r"\[(.*)\]", column)[1] for column in columns], {row: cells for row, *cells in rows}


class Table(unittest.TestCase):
    def test_page_has_a_result_for_each_row_and_column_of_the_model(self):
        columns, rows = read_table()

        self.assertCountEqual(columns, COLUMNS)
        self.assertEqual({row: sum(map(bool, cells)) for row, cells in rows.items()},
                         dict.fromkeys(FEATURES, len(COLUMNS)))


def take_step(s):
    """A payment may stay open for one step, in which its member meets an event. The first steps have no other one."""
    for m in s.members:
        for payment in m.open_payments():
            if payment.step == s.case.step - 1 and s.random.random() < 0.6:
                return s.act([m], EVENTS)
            return finish_payment(s, m, payment)
    living = [m for m in s.members if m.phone and not m.is_closed]
    if not living or len(living) < 2 and s.random.random() < 0.3:
        return join(s)
    actions = ACTIONS if s.number % 2 else OF_VALUE
    return s.act(s.members, [action for action in actions if s.case.step > 5 or not action.column])


def cancel_renewals(s):
    """Whoever is charged can cancel, by the code alone."""
    for m in s.members:
        s.touch(m)
        if m.active_subscriptions():
            s.begin("cancel_by_code", m)
            visitor = s.case.prove_number(m.phone)
            for subscription in m.active_subscriptions():
                visitor.post("/renewal/cancel", id=subscription.id)
            m.end_subscriptions()


def close_accounts(s):
    """All money has a way out."""
    for m in s.members:
        if has_value(s, m):
            s.begin("last_closing", m)
            close_account(s, m, None)


@pytest.mark.slow
@pytest.mark.seeded
@pytest.mark.timeout(900 + len(SEEDS) * STEPS // 2)
class RandomMembers(TableCase):
    def test_all_views_agree_with_the_table(self):
        self.seeds, self.differences, self.failures = [Seed(self, number) for number in SEEDS], {}, []
        self.paid_by_hand = {}  # the bank's statement: {a refund's id: fen}
        self.pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(4))
        reader = self.hq("crm/readers", name="table")["token"]

        for week in range(WEEKS):
            self.pay_debts()
            self.live_week(week)
        self.check_offers()
        self.advance(cancel_renewals, ALL_VIEWS)
        self.advance(close_accounts)

        self.pay_debts()
        self.check_money()
        self.check_erasures(reader)
        self.check_exceptions()
        self.report()
        if self.failures:
            self.fail("\n".join(self.failures))
        self.assertEqual(self.chain.sql("SELECT * FROM book.liability"), [])
        self.assertEqual(self.chain.sql("SELECT kind, evidence FROM book.exception"
                                        " WHERE state <> 'closed' AND kind NOT IN"
                                        " ('day_not_closed', 'books_restored', 'audit_log_cut')"
                                        " AND kind <> 'used_days_refunded'"), [])  # check_exceptions() judges these
        status, output = self.chain.tribctl_status("books", "check", "--full")
        self.assertEqual(status, 0, output)

    def wait_for_clocks(self):
        """A morning moves the clocks by more than a store tolerates, so until the next heartbeat it keeps its relay's
        old time. It would date a sale before an extension that HQ has just decided."""
        def has_new_time(store):
            health = self.chain.health(store)
            return health["clock"]["by"] == "host" and health["clock_offset_ms"] in range(-240000, 240000)

        wait_until(lambda: all(map(has_new_time, self.chain.stores())), what="each store has the new time, which")

    def live_week(self, week):
        """Its steps are all on one day. An event of the whole chain comes before the last one."""
        if week:
            self.go_to(f"{self.today + 7 * DAY:%m-%d}")
            self.advance(follow_morning, BOOK_VIEWS)
            self.wait_for_clocks()
        last = STEPS * (week + 1) // WEEKS
        while self.step < last:
            if self.step == last - 1 and week in SCHEDULE:
                column, event = SCHEDULE[week]
                self.each(lambda s: s.begin(column, column=column))
                self.advance(event(self), BOOK_VIEWS)
            self.step += 1
            self.advance(take_step)
            if len(SEEDS) == 1:
                self.check_money()
        self.check_money()

    def each(self, function):
        """Call it for each seed that has not failed."""
        def attempt(s):
            try:
                function(s)
            except Exception as error:
                s.failure = str(error) if isinstance(error, Mismatch) else traceback.format_exc()
                self.add_failure(f"seed {s.number}: {s.failure}", s.history)

        list(self.pool.map(attempt, [s for s in self.seeds if not s.failure]))

    def add_failure(self, text, history):
        self.failures.append(text)
        print("\n    ".join([f"\n{text}", *history]), flush=True)

    def advance(self, function, views=STEP_VIEWS):
        """All seeds act, the chain comes to rest, and each seed compares the members that it has touched."""
        def conclude(s):
            check_payouts(s.books, s.members)
            for m in s.touched:
                sign_in(s, m)
            s.touched = []

        self.allow_codes()
        self.each(function)
        self.rest()
        self.check_members(views)
        self.allow_codes()
        self.each(conclude)

    def check_members(self, views):
        """No queue shows that a member's record is on its way, or that trib-crm has yet to notice an event. So a seed
        that differs is compared again, until PATIENCE_S have passed."""
        def check(s):
            try:
                for m in s.touched if s in differing else []:
                    compare(s, m, views if (s.number + self.step) % ALL_VIEWS_EVERY else ALL_VIEWS)
                    check_access(s, m)
                differing.discard(s)
            except Mismatch:
                if is_last_try:
                    raise

        def all_agree():
            self.book_rows = read_book(self, [m for s in differing if not s.failure for m in s.touched])
            self.each(check)
            return all(s.failure for s in differing)

        differing, is_last_try = set(self.seeds), False
        if not all_agree() and not web.wait_until(all_agree, PATIENCE_S, every=0.2, longest=5):
            is_last_try = True
            all_agree()

    def debts(self):
        """The rows that wait for finance to pay them."""
        return [row for row in self.hq("refunds?only=waiting&limit=1000")["items"] if row["account"]]

    def is_unpaid(self, row):
        """Finance looks at its bank statement only if the list asks for that."""
        return row["state"] == "owed" or row["id"] not in self.paid_by_hand

    def pay_debts(self):
        for row in self.debts():
            self.hq("refunds/decide", ids=[row["id"]], action="pay_by_hand", reason="a test")
            if self.is_unpaid(row):
                self.paid_by_hand[row["id"]] = self.paid_by_hand.get(row["id"], 0) + row["amount"]

    def check_money(self):
        """The figures are sums over all seeds, so they say nothing once a seed has failed."""
        due = -sum(s.books.figures[HQ, "cash"] for s in self.seeds)
        listed = sum(row["amount"] for row in self.debts() if self.is_unpaid(row))
        excess = sum(self.paid_by_hand.values()) + listed - due
        differences = money_differences(self, self.seeds) | ({"paid or listed by finance": excess} if excess else {})
        if differences != self.differences and not any(s.failure for s in self.seeds):
            self.add_failure(f"after step {self.step}, the books exceed the model by {differences}",
                             self.seeds[0].history if len(SEEDS) == 1 else [])
        self.differences = differences

    def check_exceptions(self):
        """An open exception about a member fails that member's seed, which then shows its history. Only the cancel of
        a period's order rightly opens one: it may pay back savings, or move a refunded period into past days."""
        rows = self.chain.sql("SELECT account, kind, evidence FROM trib.exception"
                              " WHERE state <> 'closed' AND account IS NOT NULL")

        def follows_cancel(m, txn):
            return any(earlier.is_cancelled and earlier.tier == p.tier for i, p in enumerate(m.periods)
                       if p.sale and p.sale.txn == txn for earlier in m.periods[:i + 1])

        def check(s):
            for m in s.members:
                expect(f"{m.label}, exceptions", [
                    (kind, evidence) for account, kind, evidence in rows if account in map(as_uuid, m.kin)
                    and not (kind == "used_days_refunded" and follows_cancel(m, json.loads(evidence)["sale"]))], [])

        self.each(check)

    def check_offers(self):
        """An offer to each member reaches only the present number of those who have not refused."""
        def check(s):
            for m in s.members:
                got = [phone for phone in [m.phone, *m.former_phones] for sms in self.providers.received(phone)
                       if sms["template"] == "SMS_1"]
                is_wanted = m.phone and not m.refuses_offers and not m.is_closed
                expect(f"{m.label}, offers", got, [m.phone] if is_wanted else [])

        self.send([{"account": m.account} for s in self.seeds for m in s.members if m.phone])
        self.each(check)

    def check_erasures(self, reader):
        """Neither the feed nor any table has an erased name or number, or HQ's hash of that number."""
        def check(s):
            expect("erased texts", [text for text in s.erased if text in found or text.encode().hex() in found], [])
            for m in [m for m in s.members if not m.phone]:
                check_erased(s, m)
                kinds = {kind for account in m.kin for kind in events[as_uuid(account)]}
                expect(f"{m.label}, the feed", [x for x in kinds if not re.match(EVENTS_AFTER_ERASURE, x)], [])

        events, texts, feed = collections.defaultdict(set), [], {"has_more": True}
        while feed["has_more"]:
            feed = self.call("GET", "/v1/events" + (f"?after={feed['next']}" if texts else ""), token=reader)[1]
            texts.append(json.dumps(feed))
            for event in feed["items"]:
                events[event.get("account") and as_uuid(event["account"])].add(event["type"])
        for (table,) in self.chain.sql("SELECT oid::regclass FROM pg_class WHERE relkind = 'r'"
                                       " AND relnamespace IN ('trib'::regnamespace, 'crm'::regnamespace)"):
            texts += [row for (row,) in self.chain.sql(f"SELECT whole::text FROM {table} whole")]
        found = "\n".join(texts)
        self.each(check)

    def report(self):
        """Print how often each action ran, and how often each event met a member with each feature."""
        counts, cells = (sum((getattr(s, name) for s in self.seeds), collections.Counter())
                         for name in ("counts", "cells"))
        columns = read_table()[0]
        print(f"\n{len(SEEDS)} seeds of {STEPS} steps, {len(self.failures)} failures: {dict(counts.most_common())}")
        print(f"{len(cells)} of {len(FEATURES) * len(columns)} cells reached\n{'':24}", *columns, sep="  ")
        for row in FEATURES:
            print(f"{row:24}", *(f"{cells[row, column]:{len(column)}}" for column in columns), sep="  ")
