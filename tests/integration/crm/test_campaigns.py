"""Runs campaigns from their triggers to the test providers, and follows their rewards through the books. All machines
share one clock, which the tests move forward. Each test has its own members, and ends with a books check.

TRIB_CAMPAIGN_MEMBERS=20000 runs the crashes at full size."""

import base64
import collections
import contextlib
import datetime
import hashlib
import os
import shutil
import unittest
from http import client as http_client

import pytest

from campaign_case import example, start_crm, templates
from cards_case import Cards
from clock_chain import ClockChain
from clock_host import HAS_FAKETIME
from dated_chain import DatedChain
from harness import http, wait_until
from incarnations_case import IncarnationsCase
from message_case import CONSENT, as_uuid
from statistics_case import wait_followed
from tier_rules import publish

RULES = {"name": "campaigns", "account_types": [{"name": "default", "idle_days": 2000, "offline_keep": 100000}],
         "tiers": [{"name": "gold"}],
         "memberships": [{"id": "week", "tier": "gold", "days": 7, "price": 700,
                          "includes": [{"sku": "entry", "per_day": 1}]}],
         "packages": [{"id": "massage", "name": "按摩卡", "uses": 12, "list": 8000, "price": 79900}],
         "promotions": [{"id": name, "group": "coupon", "type": "fixed", "value": 1000, "issue": {"days": 30, **more}}
                        for name, more in (("ten", {}), ("scarce", {"limit": 1}), ("single", {"per_member": 1}))]}
FAULTS = (("crm", "crm.campaign_before_enrolment:1"), ("crm", "crm.campaign_after_commit:1"),
          ("crm", "crm.campaign_before_rewards:1"), ("crm", "crm.campaign_after_rewards:1"),
          ("crm", "crm.campaign_after_commit:2"), ("hq", "hq.before_outcome:1"), ("hq", "hq.after_card_job:1"),
          ("hq", "hq.after_rewards:1"))
MEMBERS_OF_A_FAULT = int(os.environ.get("TRIB_CAMPAIGN_MEMBERS", "160")) // len(FAULTS)
NO_MESSAGE = {"template": None, "channels": None}

Member = collections.namedtuple("Member", "card account phone")


def is_control(campaign, account, percent):
    """CR12, from the design alone."""
    h = hashlib.sha256(campaign.encode() + base64.b32decode(account.upper() + "======")).digest()
    return int.from_bytes(h[:4], "big") % 100 < percent


class CampaignChain(DatedChain):
    fixed = None

    def fix_clock(self, name):
        """From its next start on, this machine keeps the present time when the others move. None ends that."""
        if name is not None:
            shutil.copy(self._clock(name), ClockChain._clock(self, name))
        self.fixed = name

    def _clock(self, name):
        return ClockChain._clock(self, name) if name == self.fixed else super()._clock(name)


@unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
@pytest.mark.slow
class Campaigns(Cards, IncarnationsCase):
    """Stores a and b. The tests need far fewer days than there are until 2027-02-28."""

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(CampaignChain("2026-09-01"))
        cls.today = datetime.date(2026, 9, 1)
        publish(cls.chain, RULES)
        start_crm(cls, cls.chain.add_crm)
        hq = cls.chain.hq()
        for template in templates():
            assert http(f"{hq['url']}/v1/crm/templates", "POST", hq["token"], template)[0] == 200

    def setUp(self):
        self.a, self.b = self.chain.store("0101"), self.chain.store("0102")
        self.tag = f"t{next(self.numbers)}"

    def tearDown(self):
        self.chain.heal(self.b)
        self.as_crm("POST", "crm/restored", {})  # which pauses this test's campaigns
        self.chain.wait_booked()
        self.assertEqual(self.chain.sql("SELECT reason, detail FROM trib.quarantine"), [])
        self.assertEqual(self.chain.tribctl("books", "check")["differences"], [])

    # The chain

    def as_crm(self, method, path, body=None, expect=200):
        with open(os.path.join(self.chain.crm()["data"], "hq.token"), encoding="ascii") as f:
            status, _, answer = http(f"{self.chain.hq()['url']}/v1/{path}", method, f.read(64), body, None, 60)
        self.assertEqual(answer["error"]["code"] if "error" in answer else status, expect, answer)
        return answer

    def wait_ready(self):
        wait_until(lambda: (hq := self.as_crm("GET", "crm/approved-campaigns"))["is_clock_agreed"] and
                   hq["are_books_verified"])

    def go_to(self, day, clock="12:00", offline=None):
        """Move all clocks. A new relay reports its clock at once, and not with its next heartbeat. HQ counts a store's
        time `offline` by its monotonic clock, so for such a store the days pass only if HQ is restarted too."""
        stores = [host for host in (self.a, self.b) if host is not offline]  # they would pause before they reconnect
        type(self).today, nodes = day, [*([self.chain.hq()] if offline else []), self.chain.relay(1), *stores]
        for node in nodes:
            self.chain.kill(node)
        self.chain.set_time(day, clock)
        for node in nodes:
            self.chain.start(node)
        self.wait_ready()
        wait_until(lambda: all(map(self.chain.is_online, stores)))
        wait_followed(self.chain, day)

    def go_on(self, days, clock="12:00", offline=None):
        self.go_to(self.today + datetime.timedelta(days=days), clock, offline)

    # Members

    def members(self, n=1, **record):
        """Import members with this test's tag, a consent and a new number each."""
        rows = [{"card_no": self.number(), "member": {
            "phone": f"139{next(self.numbers):08d}", "consent": CONSENT, **record}} for _ in range(n)]
        for row in rows:
            row["member"] = {field: value for field, value in row["member"].items() if value is not None}
        items = [item for first in range(0, n, 200) for item in self.take(*rows[first:first + 200])]
        members = [Member(row["card_no"], item["account"], row["member"].get("phone"))
                   for row, item in zip(rows, items)]
        wait_followed(self.chain)
        self.set_tag(members, self.tag)
        return members

    def set_tag(self, members, tag):
        for first in range(0, len(members), 1000):
            accounts = ",".join(as_uuid(member.account) for member in members[first:first + 1000])
            self.chain.sql(f"UPDATE crm.member SET tags = '{{{tag}}}' WHERE account = ANY ('{{{accounts}}}')")

    def buy(self, host, member, amount=1000):
        """A sale for cash."""
        return self.order(host, "sales", card_no=member.card, amount=amount,
                          tenders=[{"type": "cash", "amount": amount}])

    def pay_in(self, member, paid, **more):
        return self.order(self.a, "top-ups", card_no=member.card, paid=paid, tender="cash", **more)

    def undo(self, order, verb):
        self.assertTrue(self.chain.till("0101", "POST", f"/v1/orders/{order['order_no']}/cancel",
                                        {"verb": verb})[2]["reversed"])
        self.wait_for(self.a)

    def opt_out(self, member):
        self.at_hq("POST", "crm/opt-outs", {"phone": member.phone})

    def sms(self, member):
        """The values of each SMS that the member's number has got."""
        return [message["values"] for message in self.providers.received(member.phone)]

    def rewards(self, member):
        """The days of the member's rewards."""
        return [day for day, in self.chain.sql(
            f"SELECT given_on FROM book.reward WHERE account = '{as_uuid(member.account)}' ORDER BY 1")]

    # Campaigns

    def terms(self, name="winback", **changes):
        return example(name, **{"id": f"c{next(self.numbers)}", "segment": {"tags": [self.tag]},
                                "control_percent": None, **changes})

    def start(self, name="winback", **changes):
        """Run an example for this test's members. Returns its id."""
        terms = self.terms(name, **changes)
        self.hq("campaigns", 202, campaign=terms)
        wait_until(lambda: self.chain.sql(f"SELECT 1 FROM crm.campaign WHERE id = '{terms['id']}'"))
        return terms["id"]

    def progress(self, campaign):
        return self.at_hq("GET", f"crm/campaigns/{campaign}")

    def wait_progress(self, campaign, condition, bound=60):
        try:
            return wait_until(lambda: condition(now := self.progress(campaign)) and now, bound)
        except AssertionError:
            self.chain.show_logs()
            self.fail(self.progress(campaign))

    def settled(self, campaign, treated=0, open_states=("queued", "sending")):
        """Wait until the campaign has done today's work, with at least so many members. Returns its progress."""
        return self.wait_progress(campaign, lambda now: (
            now["searched_on"] == str(self.today) and now["treated_count"] >= treated and
            now["candidate_count"] + now["due_count"] == 0 and
            not any(row["state"] in open_states for row in now["messages"])), 60 + MEMBERS_OF_A_FAULT // 10)

    @staticmethod
    def messages(progress):
        return {(row["state"], row["reason"]): row["count"] for row in progress["messages"]}

    def offer(self, reward, **changes):
        """A campaign that enrols nobody, so that the test can ask for its rewards."""
        return self.start(reward=reward, segment={"tags": ["nobody"]}, **NO_MESSAGE, **changes)

    def give(self, campaign, *members, **more):
        self.wait_ready()
        return self.as_crm("POST", f"campaigns/{campaign}/rewards",
                           {"accounts": [member.account for member in members], **more})["items"]

    def promotion_cost(self):
        self.chain.wait_booked()
        return collections.Counter({name: int(fen) for name, fen in self.chain.sql(
            "SELECT ledger_account, sum(debit - credit) FROM book.trial_balance"
            " WHERE ledger_account LIKE 'promotion_cost%' GROUP BY 1")})

    # Rewards

    @pytest.mark.quick
    def test_a_bonus_is_spent_in_any_store_at_hq_s_cost_and_is_reported_apart(self):
        def reported():
            return wait_until(lambda: not (report := self.at_hq("GET", "reports/stored-value"))["unsummed_count"] and
                              report["total"]["bonus"])

        (member,), cost, before = self.members(), self.promotion_cost(), reported()

        campaign = self.offer({"bonus": 2000, "days": 30})
        (item,) = self.give(campaign, member)
        self.sell(self.b, member.card, 1500)

        self.assertEqual((item["bonus"], item["last_day"]), (2000, str(self.today + datetime.timedelta(days=30))))
        self.assertEqual(self.promotion_cost() - cost, {"promotion_cost(HQ)": 1500})
        self.assertEqual({step: fen - before[step] for step, fen in reported().items() if fen != before[step]},
                         {"rewards": 2000, "spent": 1500, "closing": 500})
        own, = (row for row in self.at_hq("GET", "reports/promotions")["campaigns"] if row["campaign"] == campaign)
        self.assertEqual((own["reward_count"], own["bonus_given"], own["bonus_spent"]), (1, 2000, 1500))

    def test_a_till_pays_no_cash_for_a_reward(self):
        (member,) = self.members()
        self.give(self.offer({"bonus": 2000}), member)
        sale = self.sell(self.a, member.card, 2000)
        self.wait_for(self.a)
        (seq,), = self.chain.sql(f"SELECT max(lot) & 4294967295 FROM book.holding"
                                 f" WHERE account = '{as_uuid(member.account)}'")

        self.refund(self.a, sale)
        status, answer = self.ask(self.a, "POST", "refunds", {
            "order_no": self.number(), "card_no": member.card, "of": {"txn": f"HQ-0-{seq}"}})

        self.assertEqual((status, answer["error"]["code"]), (422, "refund_exceeds_sale"))
        self.wait_balance(member.account, 0, 2000)

    def test_a_repeated_call_returns_the_reward_and_the_limit_refuses_further_ones(self):
        first, second, third = self.members(3)
        campaign = self.offer({"points": 50, "days": 30}, limit=2)

        given = self.give(campaign, first, first, second, third, Member("", "a" * 26, ""), key="k1")
        again = self.give(campaign, first, third, key="k2")

        self.assertEqual([item.get("why", item["result"]) for item in given + again],
                         ["given", "replayed", "given", "limit_reached", "unknown_account",
                          "replayed", "limit_reached"])
        self.assertEqual(again[0], {**given[0], "result": "replayed", "key": "k1", "points": 50})
        self.assertEqual([self.balance(member.account) for member in (first, third)], [(0, 0, 50), (0, 0, 0)])

    def test_merged_accounts_get_one_reward_and_can_spend_it(self):
        gone, stays, other, kept = self.members(4)
        campaign = self.offer({"bonus": 2000, "days": 30})
        self.give(campaign, gone)
        self.hq(f"accounts/{gone.account}/merge", into=stays.account)
        self.hq(f"accounts/{other.account}/merge", into=kept.account)
        cost = self.promotion_cost()

        items = self.give(campaign, stays, other, kept)
        self.sell(self.a, stays.card, 2000)

        self.assertEqual([item["result"] for item in items], ["replayed", "given", "replayed"])
        self.assertEqual((len(self.rewards(stays)), len(self.rewards(kept))), (1, 1))
        self.assertEqual(self.promotion_cost() - cost, {"promotion_cost(HQ)": 2000})

    def test_cards_with_one_phone_number_get_one_reward_and_one_coupon(self):
        same, cleared = self.members(3, phone=f"137{next(self.numbers):08d}"), self.members(2)
        for member in cleared:
            self.hq(f"accounts/{member.account}/member", clear=["phone"])
        campaign, pages = self.offer({"bonus": 2000, "days": 30}), (same[:2] + cleared, same[2:])

        rewards = [item for page in pages for item in self.give(campaign, *page)]
        coupons = [item for page in pages for item in self.hq("coupons", rule="single", items=[
            {"account": member.account, "key": member.card} for member in page])["items"]]

        for items, why in ((rewards, "same_phone"), (coupons, "per_member_reached")):
            self.assertEqual([item.get("why") for item in items], [None, why, None, None, why])
        self.assertEqual([self.balance(member.account)[1] for member in same], [2000, 0, 0])

    def test_the_rewards_of_a_store_s_new_cards_are_reported(self):
        self.chain.set_quota("rewards", 1, store="0102")
        self.addCleanup(self.chain.set_quota, "rewards", 10**6, store="0102")
        self.addCleanup(self.chain.sql, "DELETE FROM trib.exception WHERE evidence->>'quota' = 'rewards'")
        self.chain.sql("DELETE FROM trib.quota_use WHERE quota = 'rewards'")
        new = [Member("", self.call(host, "cards", card_no=self.number())["account"], "")
               for host in (self.a, self.b, self.b)]
        self.chain.wait_booked()

        items = self.give(self.offer({"points": 50, "days": 30}), *new)

        self.assertEqual([item["result"] for item in items], ["given"] * 3)
        self.assertEqual(self.chain.sql("SELECT store, evidence->>'used' FROM book.exception"
                                        " WHERE evidence->>'quota' = 'rewards'"), [["0102", "2"]])

    def test_a_blocked_account_gets_no_reward_and_no_message(self):
        (member,) = self.members()
        self.hq("cards/block", card_no=member.card)

        progress = self.settled(self.start(), 1)

        self.assertEqual((progress["refusals"], progress["messages"]), ([{"reason": "blocked", "count": 1}], []))

    def test_a_coupon_is_issued_within_the_limits_of_its_rule(self):
        first, second = self.members(2)
        campaign = self.offer({"coupon": "scarce"})

        items = self.give(campaign, first, second) + self.give(campaign, first)
        sale = self.order(self.b, "sales", card_no=first.card, coupons=["scarce"],
                          lines=[{"sku": "tea", "qty": 1000, "amount": 3000}],
                          tenders=[{"type": "cash", "amount": 2000}])

        self.assertEqual([(item["result"], item.get("coupon") or item["why"]) for item in items],
                         [("given", "scarce"), ("refused", "limit_reached"), ("replayed", "scarce")])
        self.assertEqual(sale["payable"], 2000)

    # Triggers

    def test_only_reachable_members_are_enrolled_and_controls_get_nothing(self):
        members, (opted_out,) = self.members(12), self.members()
        self.members(consent=None)
        self.members(phone="+4915112345678")
        self.opt_out(opted_out)

        progress = self.settled(self.start(id="split", control_percent=50, follow_up=True), 1)

        controls = [member for member in members if is_control("split", member.account, 50)]
        self.assertEqual((progress["unreachable_count"], progress["control_count"]), (3, len(controls)))
        self.assertEqual([(len(self.rewards(m)), len(self.sms(m))) for m in members],
                         [(0, 0) if member in controls else (1, 1) for member in members])
        self.assertEqual({task["account"] for task in self.chain.tribctl("crm", "follow-ups")
                          if task["campaign"] == "split"},
                         {member.account for member in members if member not in controls})

    def test_a_follow_up_goes_to_the_store_of_the_last_visit_until_it_is_closed(self):
        def tasks(store):
            return [task for task in self.chain.tribctl("crm", "follow-ups", "--store", store)
                    if task["account"] == member.account]

        (member,) = self.members()
        self.buy(self.b, member)
        self.wait_for(self.b)
        wait_followed(self.chain)
        self.settled(self.start("dormant", **NO_MESSAGE), 1)
        (task,), elsewhere = tasks("0102"), tasks("0101")

        self.chain.tribctl("crm", "close-follow-up", str(task["id"]))

        self.assertEqual((elsewhere, tasks("0102")), ([], []))

    @pytest.mark.quick
    def test_a_sale_sends_one_receipt_also_without_a_consent(self):
        (member,) = self.members(consent=None)
        self.buy(self.a, member, 111)
        self.wait_for(self.a)
        campaign = self.start("sale-receipts")

        self.buy(self.a, member, 1250)
        self.buy(self.b, member, 2000)

        self.settled(campaign, 2)
        self.assertCountEqual(self.sms(member),
                              [{"amount": "12.50", "store": "0101"}, {"amount": "20", "store": "0102"}])

    def test_the_receipt_of_a_package_s_use_has_its_name_and_the_uses_left(self):
        (member,) = self.members()
        self.pay_in(member, 79900, package="massage")
        campaigns = [self.start(name) for name in ("sale-receipts", "package-receipts")]

        self.order(self.a, "sales", card_no=member.card, package="massage", uses=2)
        self.buy(self.a, member, 2000)

        wait_until(lambda: len(self.sms(member)) >= 2)
        self.assertEqual([self.settled(campaign, 1)["treated_count"] for campaign in campaigns], [1, 1])
        self.assertCountEqual(self.sms(member), [
            {"package": "按摩卡", "uses": "2", "uses_left": "10", "store": "0101"}, {"amount": "20", "store": "0101"}])

    def test_what_the_balance_pays_for_a_package_gets_a_sale_s_receipt(self):
        (member,) = self.members()
        campaign = self.start("sale-receipts")
        self.pay_in(member, 100000)

        self.order(self.a, "top-ups", card_no=member.card, package="massage", from_balance=79900)

        self.settled(campaign, 1)
        self.assertEqual(self.sms(member), [{"amount": "799", "store": "0101"}])

    def test_a_top_up_that_is_too_small_or_cancelled_after_its_receipt_gets_no_reward(self):
        cancels, small, pays = self.members(3)
        campaign, receipts = self.start(trigger="top_up", min_amount=10000), self.start("top-up-receipts")
        top_ups = [self.pay_in(member, paid) for member, paid in ((cancels, 10000), (small, 9999), (pays, 10000))]
        self.settled(receipts, 3)

        self.undo(top_ups[0], "top_up")
        self.go_on(1)

        self.settled(campaign, 1)
        self.assertEqual([len(self.rewards(member)) for member in (cancels, small, pays)], [0, 0, 1])

    def test_a_top_up_that_is_cancelled_after_its_receipt_opens_no_follow_up(self):
        members = self.members(2)
        campaign, receipts = self.start("dormant", trigger="top_up", **NO_MESSAGE), self.start("top-up-receipts")
        top_ups = [self.pay_in(member, 10000) for member in members]
        self.settled(receipts, 2)

        self.undo(top_ups[0], "top_up")
        self.go_on(1)

        self.settled(campaign, 1)
        self.assertEqual(self.chain.sql(f"SELECT trib.format_account(account) FROM crm.follow_up"
                                        f" WHERE campaign = '{campaign}'"), [[members[1].account]])

    def test_a_reward_whose_order_is_refunded_counts_for_the_next_order(self):
        refunds, keeps = members = self.members(2)
        campaign = self.start(trigger="sale", repeat_days=1, **NO_MESSAGE)
        sales = [self.buy(self.a, member) for member in members]
        self.go_on(1)
        self.settled(campaign, 2)

        self.order(self.a, "refunds", of={"txn": sales[0]["txn"]})
        self.wait_progress(campaign, lambda now: now["undone_count"] == 1)
        for member in members:
            self.buy(self.a, member)
        self.go_on(1)

        self.assertEqual(self.settled(campaign, 3)["undone_count"], 0)
        self.assertEqual((len(self.rewards(refunds)), len(self.rewards(keeps))), (1, 2))

    def test_a_cancelled_sale_s_survey_is_neither_sent_nor_open(self):
        members = self.members(2)
        self.go_on(1, "06:00")
        campaign = self.start("survey")
        sales = [self.buy(self.a, member) for member in members]
        self.settled(campaign, 2, open_states=())

        self.undo(sales[0], "sale")
        self.go_on(0)

        self.assertEqual(self.messages(self.settled(campaign)), {("sent", None): 1, ("skipped", "order_cancelled"): 1})
        self.assertEqual([len(self.chain.sql(f"SELECT 1 FROM crm.open_surveys('{as_uuid(member.account)}', now())"))
                          for member in members], [0, 1])

    def test_cm6_a_member_who_enters_the_segment_again_gets_nothing_more(self):
        member, witness = self.members(2)
        self.set_tag([witness], "")
        campaign = self.start()
        self.settled(campaign, 1)
        self.set_tag([member], "")
        self.go_on(1)
        self.settled(campaign)

        self.set_tag([member, witness], self.tag)
        self.go_on(19)

        self.settled(campaign, 2)
        self.assertEqual([(len(self.rewards(m)), len(self.sms(m))) for m in (member, witness)], [(1, 1), (1, 1)])
        self.assertEqual((self.sms(member)[0]["name"], self.sms(member)[0]["bonus"]), ("会员", "20"))

    def test_cm11_a_leap_day_s_birthday_is_rewarded_once_although_it_is_changed(self):
        (member,), (witness,) = self.members(birthday="2000-02-29"), self.members(birthday="1990-03-01")
        campaign = self.start("birthday")
        self.go_to(datetime.date(2027, 2, 28))
        self.settled(campaign, 1)

        self.hq(f"accounts/{member.account}/member", birthday="2000-03-01")
        self.go_on(1)

        self.settled(campaign, 2)
        self.assertEqual((self.rewards(member), self.rewards(witness)), (["2027-02-28"], ["2027-03-01"]))
        self.assertEqual((len(self.sms(member)), self.give(campaign, member)[0]["result"]), (1, "replayed"))

    def test_an_anniversary_is_that_of_the_opening(self):
        old, new = self.members(2)
        self.chain.sql(f"UPDATE crm.member SET opened_on = opened_on - interval '4 years'"
                       f" WHERE account = '{as_uuid(old.account)}'")

        self.settled(self.start("anniversary"), 1)

        self.assertEqual((self.sms(old), self.sms(new)), ([{"name": "会员", "years": "4", "points": "200"}], []))

    def test_cm12_a_store_that_returns_after_a_week_sends_no_receipts_and_no_win_back(self):
        regular, gone = self.members(2)
        for member in (regular, gone):
            self.buy(self.b, member)
        self.wait_for(self.b)
        self.go_on(1)
        receipts = self.start("sale-receipts")
        self.cut(self.b)
        sale = self.buy(self.b, regular)
        self.go_on(7, offline=self.b)
        winback = self.start(segment={"tags": [self.tag], "days_since_visit": {"min": 8}})
        self.wait_progress(winback, lambda now: now["waiting_count"] == 2)

        self.chain.kill(self.b)
        self.chain.heal(self.b)
        self.chain.start(self.b)

        self.assertEqual(self.settled(winback, 1)["waiting_count"], 0)
        self.assertEqual(self.chain.sql(f"SELECT type FROM crm.event WHERE data->>'txn' = '{sale['txn']}'"),
                         [["entry.sale"]])
        self.buy(self.a, gone, 700)
        self.assertEqual(self.settled(receipts, 1)["treated_count"], 1)
        self.assertEqual((self.rewards(regular), self.sms(regular), len(self.rewards(gone))), ([], [], 1))

    def test_cm13_the_reminder_of_a_bonus_that_is_spent_meanwhile_is_skipped(self):
        spends, keeps, later = self.members(3)
        self.give(self.offer({"bonus": 2000, "days": 5}), spends, keeps)
        self.give(self.offer({"bonus": 2000, "days": 30}), later)
        self.go_on(1, "06:00")
        campaign = self.start("expiry")
        self.settled(campaign, 2, open_states=())

        self.sell(self.a, spends.card, 2000)
        self.wait_for(self.a)
        self.go_on(0)

        last_day = self.today + datetime.timedelta(days=4)
        self.assertEqual(self.messages(self.settled(campaign)), {("sent", None): 1, ("skipped", "used_up"): 1})
        self.assertEqual(self.sms(keeps), [{"month_day": f"{last_day.month}月{last_day.day}日"}])

    def test_only_a_membership_that_ends_gets_a_reminder_and_a_check_in_triggers_nothing(self):
        def buy(member):
            return self.order(self.a, "sales", card_no=member.card, membership="week",
                              tenders=[{"type": "cash", "amount": 700}])
        ends, renewed, late, refunded = self.members(4)
        for member in (ends, renewed, renewed, late):
            buy(member)
        self.go_on(1, "06:00")
        self.refund(self.a, buy(refunded))
        self.wait_for(self.a)
        reminder = self.start("expiry", expiring=["membership"])
        self.settled(reminder, 2, open_states=())

        buy(late)
        self.wait_for(self.a)
        self.go_on(0)
        receipts = self.start("sale-receipts")
        self.order(self.a, "sales", card_no=ends.card, check_in="entry")
        self.buy(self.a, late)

        last_day = self.today + datetime.timedelta(days=5)
        self.assertEqual(self.settled(receipts, 1)["treated_count"], 1)
        self.assertEqual(self.messages(self.settled(reminder)), {("sent", None): 1, ("skipped", "used_up"): 1})
        self.assertEqual(self.sms(ends), [{"month_day": f"{last_day.month}月{last_day.day}日"}])

    def test_a_coupon_whose_rule_is_removed_is_not_listed_and_gets_no_reminder(self):
        def listed(member):
            (on_page,), = self.chain.sql(
                f"SELECT jsonb_array_length(book.member_page('{as_uuid(member.account)}', current_date)->'items')")
            return (len(self.at_hq("GET", f"accounts/{member.account}")["coupons"]), int(on_page),
                    len(self.chain.till("0101", "GET", f"/v1/accounts/{member.account}")[2]["coupons"]))

        void, valid = self.members(2)
        publish(self.chain, {**RULES, "promotions": [*RULES["promotions"], {**RULES["promotions"][0], "id": "brief"}]})
        for member, rule in ((void, "brief"), (valid, "ten")):
            self.hq("coupons", rule=rule, items=[{"account": member.account, "key": self.tag + rule}])
            self.buy(self.a, member)
            wait_until(lambda: listed(member) == (1, 1, 1))

        (warning,) = self.hq("rules", 201, rules=RULES)["warnings"]

        wait_until(lambda: listed(void) == (0, 0, 0))
        self.settled(self.start("expiry", days_before=40), 1)
        self.assertEqual((self.sms(void), len(self.sms(valid)), listed(valid)), ([], 1, (1, 1, 1)))
        self.assertEqual(warning["text"]["zh"], "规则“brief”：删除“brief”会使会员尚未使用的 1 张券作废")

    def test_queued_messages_wait_during_a_pause_and_are_checked_against_the_segment(self):
        stays, leaves = self.members(2)
        self.go_on(1, "06:00")
        campaign = self.start()
        self.settled(campaign, 2, open_states=())

        self.hq(f"campaigns/{campaign}/pause")
        self.wait_progress(campaign, lambda now: self.messages(now) == {("queued", "campaign_paused"): 2})
        self.set_tag([leaves], "")
        self.chain.sql("UPDATE crm.outbox SET due_at = created_at, reason = 'unreachable'"  # as after an attempt
                       f" WHERE campaign = '{campaign}' AND account = '{as_uuid(stays.account)}'")
        self.go_on(0)
        self.wait_progress(campaign, lambda now: self.messages(now) == {("queued", "campaign_paused"): 2})
        self.settled(self.start("dormant", segment={"tags": ["nobody"]}))
        during = self.sms(stays)
        self.hq(f"campaigns/{campaign}/resume", 202)

        self.assertEqual(self.messages(self.settled(campaign)), {("sent", None): 1, ("skipped", "left_segment"): 1})
        self.assertEqual((during, len(self.sms(stays))), ([], 1))

    def test_a_segment_may_name_a_tier_of_the_rules_that_nobody_has_yet(self):
        counted = self.at_hq("POST", "crm/segment-counts", {"conditions": {"tier": ["gold"]}})

        self.assertEqual(counted["member_count"], 0)

    def test_forgetting_a_member_deletes_enrolments_and_follow_ups(self):
        (member,) = self.members()
        self.settled(self.start("dormant"), 1)
        rows = " UNION ALL ".join(f"SELECT 1 FROM crm.{table} WHERE account = '{as_uuid(member.account)}'"
                                  for table in ("enrolment", "follow_up"))
        before = self.chain.sql(rows)

        self.hq(f"accounts/{member.account}/member/forget")

        self.assertEqual(len(before), 2)
        wait_until(lambda: not self.chain.sql(rows))

    # Notices

    def test_a_new_number_a_new_pin_and_a_new_card_are_notified_also_to_the_old_number(self):
        def notices(member):
            return self.chain.sql(f"SELECT template, to_previous FROM crm.outbox WHERE state = 'sent'"
                                  f" AND account = '{as_uuid(member.account)}'")

        old, quiet = self.members(2, consent=None)
        new = old._replace(phone=f"138{next(self.numbers):08d}")
        self.opt_out(old)

        self.hq(f"accounts/{quiet.account}/member", phone=quiet.phone, name="同号")
        self.hq("cards/pin", card_no=quiet.card, new_pin="4068")
        self.hq(f"accounts/{old.account}/member", phone=new.phone)
        self.hq("cards/pin", card_no=old.card, new_pin="4068")
        self.hq("cards/replace", card_no=old.card, new_card_no=self.number())

        wait_until(lambda: len(notices(old)) == 6 and notices(quiet))
        self.assertCountEqual(notices(old), [[f"notice-{what}", to_previous] for to_previous in "tf"
                                             for what in ("phone-changed", "new-pin", "card-replaced")])
        self.assertEqual((len(self.sms(old)), len(self.sms(new)), notices(quiet)), (3, 3, [["notice-new-pin", "f"]]))

    def test_a_campaign_waits_for_its_first_day(self):
        (member,), first_day = self.members(), self.today + datetime.timedelta(days=1)
        campaign = self.start(starts=str(first_day))
        self.assertEqual(self.progress(campaign)["state"], "scheduled")
        self.as_crm("POST", f"campaigns/{campaign}/rewards", {"accounts": [member.account]}, "campaign_not_running")

        self.go_on(1)

        self.settled(campaign, treated=1)
        self.assertEqual(self.rewards(member), [str(first_day)])

    def test_a_campaign_ends_after_its_last_day_and_cannot_be_resumed(self):
        campaign = self.start(ends=str(self.today))

        self.go_on(1)

        self.wait_progress(campaign, lambda now: now["state"] == "ended")
        self.hq(f"campaigns/{campaign}/resume", "campaign_not_running")

    # Faults

    def test_a_clock_a_year_ahead_gives_nothing(self):
        had, new = self.members(2)
        self.set_tag([new], "")
        campaign = self.start()
        self.settled(campaign, 1)
        self.set_tag([new], self.tag)
        # The relay keeps the right time, while HQ's machine with its database and trib-crm jumps.
        relay, year = self.chain.relay(1), self.today + datetime.timedelta(days=365)
        self.chain.kill(relay)
        self.chain.fix_clock(relay["name"])
        self.chain.set_time(year)
        self.chain.start(relay)

        self.wait_progress(campaign, lambda now: now["reason"] == "clock")
        wait_until(lambda: self.chain.is_online(self.a))
        self.as_crm("POST", f"campaigns/{campaign}/rewards", {"accounts": [had.account]}, "clock_not_agreed")
        during = self.progress(campaign)["treated_count"], self.sms(new)
        self.chain.fix_clock(None)
        self.go_on(1)

        self.settled(campaign, 2)
        self.assertEqual((during, len(self.rewards(had)), self.rewards(new)), ((1, []), 1, [str(self.today)]))

    def test_cm14_after_a_restore_each_reward_exists_once_and_nothing_is_sent_again(self):
        members = self.members(3)
        bonus, points, coupon = (self.offer(reward) for reward in ({"bonus": 700}, {"points": 5}, {"coupon": "ten"}))
        self.chain.wait_in_books()
        dump = self.chain.dump()
        campaign = self.start()
        self.settled(campaign, 3)
        given = [self.give(offer, members[0])[0] for offer in (bonus, points, coupon)]
        self.sell(self.a, members[0].card, 2500)
        self.opt_out(members[2])
        self.chain.wait_at_rest(self.a, self.b)

        self.chain.restore(dump)
        self.chain.wait_books()
        self.wait_ready()
        wait_until(lambda: {item["state"] for item in self.at_hq("GET", "campaigns")["items"]} - {"ended"} ==
                   {"paused"})
        wait_until(lambda: self.chain.sql("SELECT 1 FROM crm.campaigner WHERE NOT must_pause"))
        for resumed in (campaign, bonus, points, coupon):
            self.hq(f"campaigns/{resumed}/resume", 202)
        progress = self.settled(campaign, 2)

        self.assertEqual([self.give(offer, members[0])[0] for offer in (bonus, points, coupon)],
                         [{**item, "result": "replayed"} for item in given])
        self.assertEqual([(len(self.rewards(m)), len(self.sms(m))) for m in members], [(4, 1), (1, 1), (1, 1)])
        self.assertEqual((progress["refusals"], progress["unreachable_count"]),
                         ([{"reason": "rewarded_before", "count": 2}], 1))
        self.assertEqual(self.chain.sql(f"SELECT treated FROM crm.campaign WHERE id = '{campaign}'"), [["3"]])
        self.wait_balance(members[0].account, 0, 200, 5)

    def crash(self, name, point):
        """Run a campaign while that daemon dies at the point. Returns the members and the progress."""
        self.tag, node = f"t{next(self.numbers)}", getattr(self.chain, name)()
        members, terms = self.members(MEMBERS_OF_A_FAULT), self.terms(limit=MEMBERS_OF_A_FAULT)
        self.providers.faults.update({member.phone: "refuse" for member in members[0::20]})
        self.providers.faults.update({member.phone: "lose" for member in members[1::20]})
        self.chain.kill(node)
        with self.chain.fault(point):
            self.chain.start(node)
        self.wait_ready()

        with contextlib.suppress(OSError, http_client.HTTPException):  # HQ may die before it answers
            self.hq("campaigns", 202, campaign=terms)
        wait_until(lambda: self.chain.process(node["name"]).pid is None, what=f"the daemon dies at {point}, which")
        self.chain.start(node)
        wait_until(lambda: self.chain.sql(f"SELECT 1 FROM crm.campaign WHERE id = '{terms['id']}'"))
        return members, self.settled(terms["id"], len(members))

    def test_no_crash_gives_a_second_reward_or_message(self):
        for name, point in FAULTS:
            members, progress = self.crash(name, point)

            received = collections.Counter(message["to"] for message in self.providers.inbox)
            states = collections.Counter()
            for (state, _), count in self.messages(progress).items():
                states[state] += count
            self.assertEqual(self.chain.sql("SELECT count(*), count(DISTINCT account) FROM book.reward"
                                            f" WHERE campaign = '{progress['id']}'"), [[str(len(members))] * 2], point)
            self.assertEqual(max(received[member.phone] for member in members), 1, point)
            self.assertEqual((states["sent"] + states["failed"] + states["unknown"], progress["refusals"]),
                             (len(members), []), point)


if __name__ == "__main__":
    unittest.main()
