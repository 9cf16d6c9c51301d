"""Users see and change quotas, in tribctl and in the console, and the limits that they set apply.

Each test uses a quota, a store or a user of its own. test_store_totals.py shows the alerts.
"""

import json
import pathlib

import pytest

from cards_case import CardsCase
from console_case import ConsoleCase, OneDayChain
from harness import TOP, WORDS, wait_until
from hq_case import WHY, HqCase

REASON = ("--reason", "a test")


class QuotaCase(HqCase):
    def limit(self, quota, *subject):
        """(limit, where it comes from) of a store or user, or else of the chain."""
        row = self.tribctl("zhao", "quota", "list", quota, *subject)[0]
        return row["limit"], row["set_for"]


@pytest.mark.slow
class Approval(QuotaCase):
    staff = {"zhao": "operations", "qian": "operations", "lin": "finance", "zhou": "regional_manager"}

    def test_a_bad_change_is_refused_before_it_is_proposed(self):
        for code, body in (("no_such_quota", {"quota": "isued", "limit": 1}),
                           ("no_such_quota", {"quota": "issued", "user": "lin", "limit": 1}),
                           ("quota_needs_scope", {"quota": "small_changes", "limit": 1}),
                           ("day_passed", {"quota": "issued", "limit": 1, "until": "2020-01-01"}),
                           ("not_found", {"quota": "issued", "store": "0999", "limit": 1}),
                           ("not_found", {"quota": "member_records", "user": "nobody", "limit": 1}),
                           ("bad_value", {"all": True, "limit": 1}),
                           ("bad_value", {"limit": "none"}),
                           ("bad_value", {"quota": "issued", "limit": -1}),
                           ("bad_value", {"quota": "issued", "limit": None}),
                           ("bad_value", {"quota": "issued", "limit": "default", "until": "2099-01-01"}),
                           ("bad_value", {"quota": "issued", "limit": 1, "until": "2099-02-30"}),
                           ("bad_value", {"quota": "small_changes", "store": "0101", "user": "lin", "limit": 1})):
            with self.subTest(body=body):
                self.expect(code, "lin", "POST quotas", {**body, **WHY})

    def test_mistakes_on_the_command_line_are_explained(self):
        self.assertIn("There is no store 101", self.tribctl("zhao", "quota", "list", "--store", "101", status=1))
        for quota, value, words in (("issued", "3000", "3000.00 or 300000fen"), ("blocks", "30.00", "whole number"),
                                    ("fetched_points", "30fen", "whole number")):
            self.assertIn(words, self.tribctl("zhao", "quota", "set", quota, value, *REASON, status=2))
        self.assertIn("no_such_quota", self.tribctl("zhao", "quota", "set", "isued", "30.00", *REASON, status=1))

    def test_the_list_says_that_a_user_s_small_changes_wait_for_approval(self):
        rows = self.tribctl("zhao", "quota", "list", "small_changes")

        self.assertEqual({(row["scope"], row["beyond"]) for row in rows}, {("store", "refused"), ("user", "approval")})

    def test_a_change_waits_for_a_second_user_even_if_it_lowers_the_limit(self):
        proposal = self.tribctl("qian", "quota", "set", "blocks", 5, "--store", "0101", *REASON)
        self.expect("own_proposal", "qian", f"POST proposals/{proposal['id']}/approve", {})
        self.assertIn(f"Proposal {proposal['id']} is about this already",
                      self.tribctl("lin", "quota", "set", "blocks", 6, "--store", "0101", *REASON, status=1))
        self.assertEqual(self.limit("blocks", "--store", "0101"), (200, "default"))

        done = self.expect(200, "zhao", f"POST proposals/{proposal['id']}/approve", {})

        self.assertEqual([done[name] for name in ("quota", "store", "limit", "outcome")],
                         ["blocks", "0101", 5, {"changed": 1}])
        self.assertEqual(self.limit("blocks", "--store", "0101"), (5, "store"))
        self.assertEqual(self.limit("blocks", "--store", "0201"), (200, "default"))

    def test_a_proposal_names_the_unit_of_its_limit(self):
        proposals = [self.tribctl("qian", "quota", "set", quota, value, "--store", "0101", *REASON)
                     for quota, value in (("paid_out", "30.00"), ("points_debt", "30"))]

        self.assertEqual([(p["limit"], p["unit"]) for p in proposals], [(3000, "fen"), (30, "points")])

    def test_a_regional_manager_sees_no_other_region_and_no_users(self):
        self.chain.set_quota("wrong_pins", 3, store="0201")
        self.chain.set_quota("member_records", 3, user="lin")

        own, whole = (self.expect(200, who, "GET quotas")["items"] for who in ("zhou", "lin"))

        self.assertLessEqual({"0201", "lin"}, {row.get(row["scope"]) for row in whole})
        self.assertEqual([row for row in own if row["scope"] == "user" or row.get("store") == "0201"], [])
        self.expect("not_found", "zhou", "GET quotas?store=0201")

    def test_every_quota_has_its_words_in_the_console_and_the_guides(self):
        quotas = {row["quota"]: row["unit"] for row in self.expect(200, "lin", "GET quotas")["items"]}
        words, *guides = (pathlib.Path(TOP, path).read_text("utf-8") for path in (
            "console/src/parts/quota-words.js", "docs/guides/operator/quotas.md",
            "docs/guides/operator/quotas.zh-CN.md"))

        for quota, unit in quotas.items():
            self.assertIn(quota, WORDS["quota"])
            self.assertEqual(f"\n  '{quota}'," in words, unit == "fen", quota)
            self.assertTrue(all(f"`{quota}`" in guide for guide in guides), quota)


@pytest.mark.slow
class Owner(QuotaCase):
    """zhao is the only approver."""

    staff = {"zhao": "operations", "lin": "support"}

    def set(self, *words):
        return self.tribctl("zhao", "quota", "set", *words, *REASON)

    def test_a_permanent_limit_ends_a_temporary_one(self):
        self.set("member_records", "none", "--user", "lin", "--until", "2099-01-01")

        self.set("member_records", 7, "--user", "lin")

        self.assertEqual(self.limit("member_records", "--user", "lin"), (7, "user"))

    def test_a_temporary_limit_falls_back_to_the_permanent_one(self):
        tomorrow = self.chain.sql("SELECT trib.quota_today('store', '0101') + 1")[0][0]
        self.set("blocks", 100, "--store", "0101")
        self.set("blocks", 500, "--store", "0101", "--until", tomorrow)
        seen = []

        for _ in range(2):  # the last day becomes today, and then yesterday
            self.chain.sql("UPDATE trib.quota_setting SET until = until - 1 WHERE quota = 'blocks'")
            seen.append(self.limit("blocks", "--store", "0101")[0])

        self.assertEqual(seen, [500, 100])

    def test_all_quotas_of_a_store_are_lifted_and_restored(self):
        self.set("--all", "none", "--store", "0201")
        lifted = self.tribctl("zhao", "quota", "list", "--store", "0201")
        shown = self.tribctl("zhao", "store", "limit", "0201")
        self.set("--all", "default", "--store", "0201")

        self.assertEqual({(row["limit"], row["set_for"]) for row in lifted
                          if row["beyond"] != "report" and row["period"] != "unpaid"}, {(None, "store")})
        self.assertEqual([row["limit"] for row in lifted if row["period"] == "unpaid"], [0, 20000])
        self.assertEqual([row["limit"] for row in lifted if row["beyond"] == "report"], [5, 20, 10, 10])
        self.assertIsNone(shown["away_limit"])
        self.assertEqual(self.limit("receipts", "--store", "0201"), (60, "default"))

    def test_store_limit_sets_fetched(self):
        self.tribctl("zhao", "store", "limit", "0101", "--set", "123fen", *REASON)

        self.assertEqual(self.limit("fetched", "--store", "0101"), (123, "store"))

    def test_the_only_approver_changes_a_quota_at_once(self):
        self.set("small_changes", "0.77", "--each", "user")

        rows = self.tribctl("zhao", "quota", "list", "small_changes")
        self.assertEqual({row["scope"] for row in rows if row["limit"] == 77}, {"user"})


class Limits(CardsCase):
    """The limits that have counters of their own."""

    def row(self, quota):
        row, = self.at_hq("GET", f"quotas?quota={quota}&store={self.code}")["items"]
        return row["limit"], row["used"]

    def set(self, quota, limit):
        self.hq("quotas", quota=quota, store=self.code, limit=limit)

    def test_a_configuration_key_is_only_the_default(self):
        self.set("phone_searches", 9)
        self.chain.restart_with(self.chain.hq(), "phone_searches_day = 500")

        wait_until(lambda: self.at_hq("GET", "quotas?quota=phone_searches")["items"][0]["limit"] == 500)

        self.assertEqual(self.row("phone_searches"), (9, 0))

    def test_a_store_gets_new_settings_when_its_misses_change(self):
        self.set("misses", 7)

        wait_until(lambda: self.chain.sql(
            "SELECT 1 FROM trib.incarnation JOIN trib.store USING (store)"
            f" WHERE code = '{self.code}' AND announced_misses = 7 AND announced_kinds IS NOT NULL"))

    def test_added_pins_follow_their_quota(self):
        cards = [self.booked_card(self.other, 100) for _ in range(2)]
        self.set("added_pins", 1)
        self.cut(self.host)

        for card in cards:
            self.call(self.host, "cards", card_no=card, pin="2580")
        self.chain.heal(self.host)
        self.wait_for(self.host)

        self.assertEqual(self.row("added_pins"), (1, 1))
        self.assertEqual(sorted(kind for kind, _ in self.exceptions()), ["card_opened_twice", "quarantined"])

    def test_blocks_and_card_changes_follow_their_quotas(self):
        first, second = (self.booked_card(self.host, 100) for _ in range(2))
        self.set("blocks", 1)
        self.set("card_changes", 1)

        for card in (first, second):
            self.call(self.host, "cards/block", 200, card_no=card)
        self.chain.wait_at_rest(self.host)
        self.change(self.host, "unblock", card_no=first)
        self.change(self.host, "unblock", "support_needed", card_no=first)
        self.set("card_changes", "none")
        self.change(self.host, "unblock", card_no=first)

        self.assertEqual([self.row("blocks"), self.row("card_changes")], [(1, 1), (None, 2)])
        self.assertEqual([kind for kind, _ in self.exceptions()], ["too_many_blocks"])

    def test_wrong_pins_follow_their_quota(self):
        card = self.booked_card(self.other, 100, pin="1739")
        self.set("wrong_pins", 2)

        for code in ("pin_wrong", "pin_wrong", "pin_unavailable"):
            self.sell(self.host, card, 1, code, pin="9999")

        self.assertEqual(self.row("wrong_pins"), (2, 2))
        self.assertEqual([kind for kind, _ in self.exceptions()], ["pins_guessed"])


@pytest.mark.extended
class Console(ConsoleCase):
    @classmethod
    def make_chain(cls):
        return OneDayChain(stores=1, regions=1, default_quotas=True)

    def test_finance_reads_an_alert_and_proposes_a_higher_limit(self):
        self.chain.set_quota("issued", 5000)
        self.till("0101", "cards", card_no="60001")
        self.till("0101", "top-ups", card_no="60001", order_no="t1", paid=6000, tender="cash")
        self.chain.wait_booked()
        self.chain.restart_with(self.chain.hq(), "dual_approval = yes")
        wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.exception"))
        self.visit("finance1", "/exceptions")
        self.page.see("Quota exceeded: Top-ups and store credit")
        self.page.see("¥60.00", ".facts")

        self.page.move("/quotas")
        self.assertIn(["¥50.00", "¥60.00"], [[row[1].split()[0], row[2].replace("!", " ").split()[0]]
                                             for row in self.page.rows()])
        self.page.look("quotas")
        self.page.look("quotas-phone", phone=True)
        self.page.click("Top-ups and store credit\neach store · shows invented top-ups")
        self.page.choose("Only this store (optional)", "0101")
        self.page.type("Limit (yuan)", "1234.5")
        self.page.pick_date("End date (optional)", "2099-01-31")
        self.page.submit()

        self.page.move("/approvals")
        self.page.see("Top-ups and store credit, for 0101: ¥1,234.50, until 2099-01-31")
        self.assertEqual(json.loads(self.chain.sql("SELECT terms FROM trib.proposal")[0][0]),
                         {"quota": "issued", "store": "0101", "limit": 123450, "until": "2099-01-31"})
