"""Neither a store manager nor support can take over accounts alone, beyond a quota (IC8, IC9). Nor can support
copy or erase all members.

The chain has dual approval and the default quotas. Each test has its own user or store, so that it has its own use."""

import json
import os
import re
import shlex

import pytest

import old_system
from harness import wait_until
from hq_case import WHY, HqCase

PIN = "271828"


@pytest.mark.slow
class Accounts(HqCase):
    staff = {"zhao": "operations", "qian": "operations", "lin": "finance",
             **{name: "support" for name in ("an", "bai", "cao", "deng", "fan", "gao")}}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for quota in ("small_changes", "member_records"):
            cls.chain.set_quota(quota, "default")

    def cards(self, n, paid, **more):
        """[(number, account)] of n new cards of store 0101, which are booked."""
        made = []
        for _ in range(n):
            card = self.number()
            opened = self.at_till("0101", "cards", 201, card_no=card, member={"name": "王"}, **more)
            made.append((card, opened["account"]))
            self.at_till("0101", "top-ups", 201, order_no=card, card_no=card, paid=paid, tender="cash")
        self.chain.wait_booked()
        return made

    def number(self):
        return f"6000{next(self.numbers):06d}"

    def at_till(self, store, path, expected, **body):
        status, _, answer = self.chain.till(store, "POST", f"/v1/{path}", body)
        self.assertEqual(answer["error"]["code"] if "error" in answer else status, expected, answer)
        return answer

    def manage(self, store, what, expected, **body):
        return self.at_till(store, f"cards/{what}", expected, order_no=self.number(), **body)

    def states(self, account):
        return [card["status"] for card in self.expect(200, "zhao", f"GET accounts/{account}")["cards"]]

    def alerts(self, subject):
        """The quotas for which this store or user has an alert."""
        found = [json.loads(row[0]) for row in self.chain.sql(
            "SELECT evidence FROM trib.exception WHERE kind = 'quota_exceeded' ORDER BY id")]
        return [alert["quota"] for alert in found if subject in (alert.get("store"), alert.get("user"))]

    def approve(self, proposal):
        self.assertNotIn("why", self.expect(200, "zhao", f"POST proposals/{proposal['id']}/approve")["outcome"])

    def test_IC8_five_forgotten_pins_of_300_yuan_pass_and_the_seventh_needs_support(self):
        accounts = [account for _, account in self.cards(7, 30000, pin=PIN)]

        for account in accounts[:6]:
            self.manage("0201", "pin", 200, account=account, new_pin="2846")
        self.manage("0201", "replace", 200, account=accounts[0], new_card_no=self.number())  # it counts once
        self.assertEqual(self.alerts("0201"), [])

        self.manage("0201", "pin", "support_needed", account=accounts[6], new_pin="2846")
        self.manage("0201", "replace", "support_needed", account=accounts[6], new_card_no=self.number())
        self.assertEqual(self.alerts("0201"), ["small_changes"])
        self.manage("0201", "pin", 200, account=accounts[6], new_pin="2846", pin=PIN)  # proof needs no quota

    def test_IC8_a_manager_unblocks_a_found_card_only_with_its_pin_or_a_small_balance(self):
        (large, _), = self.cards(1, 50001)
        (small, _), = self.cards(1, 50000)
        (guarded, _), = self.cards(1, 50001, pin=PIN)
        for card in (large, small, guarded):
            self.expect(200, "zhao", "POST cards/block", {"card_no": card, **WHY})

        self.manage("0101", "unblock", "support_needed", card_no=large)
        self.manage("0101", "unblock", 200, card_no=small)
        self.manage("0101", "unblock", 200, card_no=guarded, pin=PIN)

        self.assertEqual(self.chain.sql("SELECT trib.quota_taken('small_changes', 'store', '0101')"), [["50000"]])

    def test_IC8_an_empty_account_counts_as_50_yuan(self):
        self.chain.set_quota("small_changes", 10000, user="fan")
        accounts = [self.at_till("0101", "cards", 201, card_no=self.number())["account"] for _ in range(3)]
        self.chain.wait_booked()

        for account, status in zip(accounts, (200, 200, 202)):
            self.expect(status, "fan", "POST cards/pin", {"account": account, "new_pin": "2846", **WHY})

        self.assertEqual(self.alerts("fan"), ["small_changes"])

    def test_IC15_a_proposal_about_a_pin_shows_the_balance(self):
        (_, account), = self.cards(1, 60000)

        proposal = self.expect(202, "fan", "POST cards/pin", {"account": account, "new_pin": "2846", **WHY})

        self.assertEqual(self.tribctl("zhao", "proposal", "show", proposal["id"])["account_balance"], 60000)

    def test_IC8_points_count_with_what_they_pay(self):
        rules = {"name": "r", "account_types": [{"name": "default"}], "points": [{"id": "p", "points": 1, "per": 100}],
                 "points_pay": {"points": 1, "value": 50, "max_percent": 30}}
        before = self.chain.health(self.chain.store("0101"))["rules_version"]
        self.approve(self.expect(202, "qian", "POST rules", {"rules": rules, **WHY}))
        wait_until(lambda: self.chain.health(self.chain.store("0101"))["rules_version"] != before)
        (card, small), (other, large) = self.cards(2, 25000)
        for number, points in ((card, 500), (other, 501)):
            self.at_till("0101", "sales", 201, order_no=number, card_no=number, amount=100 * points,
                         tenders=[{"type": "cash", "amount": 100 * points}])
        self.chain.wait_booked()

        self.manage("0101", "pin", "support_needed", account=large, new_pin="2846")
        self.expect(202, "gao", "POST cards/pin", {"account": large, "new_pin": "2846", **WHY})
        self.expect(200, "gao", "POST cards/pin", {"account": small, "new_pin": "2846", **WHY})

        self.assertEqual(self.chain.sql("SELECT trib.quota_taken('small_changes', 'user', 'gao')"), [["50000"]])

    @pytest.mark.quick
    def test_IC8_support_gets_no_card_with_4000_yuan_without_approval(self):
        (card, account), = self.cards(1, 400000)
        new = "7700880099"

        proposal = self.expect(202, "an", "POST cards/replace", {"account": account, "new_card_no": new, **WHY})

        self.assertEqual(self.states(account), ["active"])
        self.assertNotIn(new, str([proposal, self.chain.sql("SELECT * FROM trib.proposal")]))
        self.approve(proposal)
        self.assertEqual(sorted(self.states(account)), ["active", "replaced"])
        self.at_till("0201", "sales", 201, order_no=new, card_no=new, amount=1)
        self.at_till("0201", "sales", "card_blocked", order_no=card, card_no=card, amount=1)

    @pytest.mark.quick
    def test_IC8_support_blocks_at_once_but_unblocks_a_large_account_only_with_approval(self):
        (card, account), = self.cards(1, 50001)
        second = self.number()
        self.manage("0101", "link", 200, card_no=card, new_card_no=second)
        for number in (card, second):
            self.expect(200, "an", "POST cards/block", {"card_no": number, **WHY})

        proposal = self.expect(202, "an", "POST cards/unblock", {"card_no": second, **WHY})

        self.assertEqual(self.states(account), ["blocked", "blocked"])
        self.approve(proposal)
        wait_until(lambda: self.chain.till("0101", "POST", "/v1/sales",
                                           {"order_no": second, "card_no": second, "amount": 1})[0] == 201)
        self.assertEqual(sorted(self.states(account)), ["active", "blocked"])

    def test_IC8_support_changes_small_accounts_alone_only_within_the_quota(self):
        self.chain.set_quota("small_changes", 100000, user="bai")
        first, second, third = (account for _, account in self.cards(3, 50000))

        self.expect(200, "bai", "POST cards/replace", {"account": first, "new_card_no": self.number(), **WHY})
        self.expect(200, "bai", "POST cards/pin", {"account": second, "new_pin": "2846", **WHY})
        self.assertEqual(self.alerts("bai"), [])
        proposal = self.expect(202, "bai", "POST cards/pin", {"account": third, "new_pin": "2846", **WHY})

        self.assertEqual(self.alerts("bai"), ["small_changes"])
        self.approve(proposal)

    def test_IC9_even_an_almost_empty_account_gets_a_second_card_only_with_approval(self):
        (_, account), = self.cards(1, 1)

        proposal = self.expect(202, "an", "POST cards/link", {"account": account, "new_card_no": self.number(), **WHY})

        self.assertEqual(self.states(account), ["active"])
        self.approve(proposal)
        self.assertEqual(self.states(account), ["active", "active"])

    def test_a_merge_above_the_limit_without_a_member_fails_when_it_is_approved(self):
        gone, stays = self.number(), self.number()
        accounts = [self.at_till("0101", "cards", 201, card_no=card)["account"] for card in (gone, stays)]
        self.at_till("0101", "top-ups", 201, order_no=gone, card_no=gone, paid=60000, tender="cash")
        self.chain.wait_booked()
        proposal = self.expect(202, "an", f"POST accounts/{accounts[0]}/merge", {"into": accounts[1], **WHY})
        self.at_till("0101", "top-ups", 201, order_no=stays, card_no=stays, paid=40001, tender="cash")
        self.chain.wait_booked()

        outcome = self.expect(200, "zhao", f"POST proposals/{proposal['id']}/approve")["outcome"]

        self.assertEqual((outcome["why"], self.states(accounts[1])), ("limit_exceeded", ["active"]))

    def test_finance_changes_no_card_or_member_but_proposes_an_adjustment(self):
        (_, account), (_, other) = self.cards(2, 1)
        named, member = {"account": account}, f"accounts/{account}/member"

        for path, body in (("cards/block", named), ("cards/unblock", named),
                           ("cards/replace", {**named, "new_card_no": "1"}),
                           ("cards/link", {**named, "new_card_no": "1"}), ("cards/pin", {**named, "new_pin": "2846"}),
                           (f"accounts/{account}/merge", {"into": other}), (member, {"name": "李"}),
                           (f"{member}/export", {}), (f"{member}/forget", {})):
            self.expect("forbidden", "lin", f"POST {path}", {**body, **WHY})

        self.expect(202, "lin", f"POST accounts/{account}/adjust", {"bonus": 100, **WHY})

    def test_import_plan_counts_first_pins_and_its_command_raises_the_quota(self):
        rows = [(self.number(), "0101", "500.00", "x") for _ in range(100)]
        rows += [("13800137777", "0101", "0", ""), (self.number(), "0101", "500.01", "x"),
                 (self.number(), "0101", "9", ""), (self.number(), "0201", "1", "x")]
        path = old_system.write_csv(os.path.join(self.chain.dir, "old.csv"),
                                    [("card", "store", "principal", "password"), *rows])
        self.chain.hq()["token"] = self.tokens["qian"]
        self.addCleanup(self.chain.hq().update, token=self.tokens["admin"])
        self.addCleanup(self.chain.set_quota, "small_changes", "default", store="0101")

        plan = old_system.run(self.chain, "plan", path)

        self.assertEqual([store["first_pins"] for store in plan["by_store"]], [102, 1])
        self.assertRegex(plan["said"], "first PIN: 103.*support can set it: 1")
        command, = re.findall(r"(?m)^  tribctl (.*)", plan["said"])
        self.approve(self.tribctl("qian", *shlex.split(command)))
        self.assertEqual(self.chain.sql("SELECT (trib.quota_in_force('small_changes', 'store', '0101', day)).most"
                                        " FROM unnest(ARRAY[trib.chain_today() + 26, trib.chain_today() + 30]) day"),
                         [[str(200000 + (100 * 50000 + 5000) // 5)], ["200000"]])

    def test_support_exports_erases_or_gives_a_phone_number_to_50_members_a_day(self):
        *accounts, last = (f"accounts/{account}/member" for _, account in self.cards(51, 1))
        calls = (("/export", WHY), ("/forget", WHY), ("", {"phone": "13900139999", **WHY}))
        for n, member in enumerate(accounts):
            path, body = calls[n % 3]
            self.expect(200, "cao", f"POST {member}{path}", body)
        self.assertEqual(self.alerts("cao"), [])
        wait_until(lambda: self.expect(200, "zhao", f"GET {last}")["member"])

        for path, body in (*calls, ("", {"clear": ["phone"], **WHY})):
            self.expect("quota_exceeded", "cao", f"POST {last}{path}", body)

        self.assertEqual(self.alerts("cao"), ["member_records"])
        self.assertEqual(self.expect(200, "zhao", f"POST {last}/export", WHY)["member"], {"name": "王"})
        self.expect(200, "cao", f"POST {accounts[0]}/forget", WHY)  # this member has been counted
        self.expect(200, "cao", f"POST {last}", {"clear": ["consent"], **WHY})

    def test_support_lists_only_so_many_members_but_can_always_block(self):
        self.chain.set_quota("member_lookups", 3, user="deng")
        (_, first), (card, second) = self.cards(2, 1)
        for search in ({"phone_last4": "0000"}, {"phone": "13800130000"}):
            self.expect(200, "deng", "POST cards/search", search)
        for _ in range(2):
            self.expect(200, "deng", f"GET accounts/{first}/member")

        self.expect("quota_exceeded", "deng", "POST cards/search", {"phone_last4": "0001"})
        self.expect("quota_exceeded", "deng", f"GET accounts/{second}/member")
        for change in ({"clear": ["consent"]}, {"name": "李"}):  # the answer would have the record
            self.expect("quota_exceeded", "deng", f"POST accounts/{second}/member", {**change, **WHY})
        self.expect(200, "deng", f"POST accounts/{first}/member", {"name": "李", **WHY})  # it has been counted

        self.assertEqual(self.alerts("deng"), ["member_lookups"])
        found, = self.expect(200, "deng", "POST cards/search", {"card_no": card})["items"]
        self.expect(200, "deng", "POST cards/block", {"account": found["account"], **WHY})
