"""Shows that a campaign runs only as two users have approved it, what the approver sees, and how members are split and
compared. HQ has dual approval. Large audiences are written straight into the database, so no books check runs here."""

import json
import os
import time
import unittest

import pytest

from campaign_case import EXAMPLES, example, start_crm, templates
from harness import wait_until
from hq_case import WHY, HqCase

NOBODY = {"tags": ["nobody"]}
REWARDS = int(os.environ.get("TRIB_CAMPAIGN_REWARDS", "600"))


@pytest.mark.slow
class Approval(HqCase):
    staff = {"boss": "operations", "author": "rule_author"}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        start_crm(cls, cls.add_crm)
        for template in templates():
            cls.permitted("author", "POST crm/templates", template)

    def terms(self, **changes):
        return example("winback", **{"id": f"c{next(self.numbers)}", "segment": NOBODY, **changes})

    def propose(self, terms):
        return self.expect(202, "author", "POST campaigns", {"campaign": terms, **WHY})

    def approve(self, proposal):
        return self.expect(200, "boss", f"POST proposals/{proposal['id']}/approve", {})["outcome"]

    def running(self, **changes):
        terms = self.terms(**changes)
        self.approve(self.propose(terms))
        wait_until(lambda: self.ask("author", f"GET crm/campaigns/{terms['id']}")[0] == 200)
        return terms

    def give(self, terms, account, expected=200):
        """Ask for a reward as trib-crm. Returns its item, or None after an error."""
        wait_until(lambda: self.expect(200, "crm", "GET crm/approved-campaigns")["is_clock_agreed"])
        answer = self.expect(expected, "crm", f"POST campaigns/{terms['id']}/rewards", {"accounts": [account]})
        return answer.get("items", [None])[0]

    def progress(self, terms):
        return self.expect(200, "author", f"GET crm/campaigns/{terms['id']}")

    def add_members(self, first, last, tag):
        """Members at risk, whose accounts are these numbers. A quarter of them has come in the last 30 days."""
        self.chain.sql(f"""
            CREATE TEMP TABLE made AS
            SELECT n, lpad(to_hex(n), 32, '0')::uuid AS account FROM generate_series({first}, {last}) n;
            INSERT INTO trib.account (account, account_type, home_store, card_no_masked, opened_at)
            SELECT account, 'default', (SELECT store FROM trib.store WHERE code = '0101'), '****', now() FROM made;
            INSERT INTO trib.member_change (account, entered_for, source, at, sealed)
            SELECT account, account, 0, now(), '' FROM made;
            INSERT INTO crm.member (account, home_store, opened_on, tags, last_visit)
            SELECT account, '0101', current_date, '{{{tag}}}', current_date - CASE n % 4 WHEN 0 THEN 9 ELSE 99 END
            FROM made""")

    # Approval

    def test_a_reader_or_webhook_needs_approval_and_is_named_when_its_user_is_disabled(self):
        self.hire("qian", "operations")
        hook = {"name": "erp", "url": "https://erp.example/", "types": ["entry.granted"]}  # never an event
        self.approve(self.tribctl("qian", "reader", "add", "bi", status=6))
        self.approve(self.expect(202, "qian", "POST crm/webhooks", hook))
        self.expect(202, "qian", "POST crm/webhooks", {**hook, "url": "https://elsewhere.example/"})
        token = self.tribctl("qian", "reader", "add", "bi")["token"]
        self.expect(200, "qian", "POST crm/webhooks", hook)
        self.addCleanup(self.ask, "boss", "POST crm/webhooks/erp/remove", {})

        for _ in range(2):
            self.expect(200, "admin", "POST users/qian/disable", WHY)

        (evidence,), = self.chain.sql("SELECT evidence FROM book.exception WHERE kind = 'credentials_left'")
        self.assertEqual(json.loads(evidence), {"user": "qian", "readers": "bi", "webhooks": "erp"})
        self.expect(200, token, "GET events")

    def test_hq_gives_nothing_until_a_second_user_has_approved(self):
        terms, account = self.terms(), self.card()[1]
        proposal = self.propose(terms)
        self.give(terms, account, "not_found")
        self.expect("forbidden", "crm", f"POST proposals/{proposal['id']}/approve", {})

        self.approve(proposal)

        self.assertEqual(self.give(terms, account)["bonus"], 2000)

    def test_a_change_counts_only_after_its_own_approval(self):
        terms = self.running()
        proposal = self.propose({**terms, "reward": {"bonus": 9000, "days": 9}})
        before = self.give(terms, self.card()[1])

        self.approve(proposal)

        self.assertEqual((before["bonus"], self.give(terms, self.card()[1])["bonus"]), (2000, 9000))

    def test_only_trib_crm_asks_for_rewards_and_it_names_no_amount(self):
        terms, account = self.running(), self.card()[1]
        call = f"POST campaigns/{terms['id']}/rewards"

        got = [self.ask(*request)[0] for request in (
            ("boss", call, {"accounts": [account]}), ("admin", call, {"accounts": [account]}),
            ("crm", call, {"accounts": [account], "bonus": 9000}), ("crm", call, {"accounts": [account] * 251}),
            ("crm", call, {"accounts": ["6000"]}), ("crm", "POST campaigns", {"campaign": terms, **WHY}),
            ("crm", f"POST campaigns/{terms['id']}/resume", WHY))]

        self.assertEqual(got, ["forbidden", "forbidden", "unknown_field", "bad_value", "bad_value", "forbidden",
                               "forbidden"])

    def test_a_campaign_without_a_reward_gives_none(self):
        terms = self.running(reward=None, template="balance-waiting")

        self.give(terms, self.card()[1], "campaign_without_reward")

    def test_the_database_s_owner_can_change_neither_the_reward_nor_the_limit(self):
        terms = self.running(limit=2)
        first, second, third = (self.card()[1] for _ in range(3))
        self.give(terms, first)

        self.chain.sql(f"""
            UPDATE trib.proposal SET terms = jsonb_set(terms, '{{campaign,reward,bonus}}', '9000')
            WHERE subject = '{terms['id']}';
            UPDATE crm.campaign SET terms = terms || '{{"limit": 99, "reward": {{"bonus": 9000}}}}'
            WHERE id = '{terms['id']}';
            DELETE FROM trib.reward WHERE campaign = '{terms['id']}';
            DELETE FROM trib.reward_count WHERE campaign = '{terms['id']}'""")

        self.assertEqual((self.give(terms, second)["bonus"], self.give(terms, third)["why"]), (2000, "limit_reached"))
        wait_until(lambda: self.chain.sql(f"SELECT terms->'limit' FROM crm.campaign WHERE id = '{terms['id']}'")
                   == [["2"]])

    def test_an_approved_campaigns_template_can_get_another_code_but_no_other_text(self):
        offer = {**next(template for template in templates() if template["id"] == "balance-waiting"), "id": "kept"}
        other_text = {**offer, "sms": {**offer["sms"], "text": "改了。拒收请回复R"}}
        for template in other_text, offer:
            self.permitted("author", "POST crm/templates", template)
        terms = self.running(template="kept", at="00:00")
        wait_until(lambda: self.progress(terms)["searched_on"])

        self.permitted("author", "POST crm/templates", {**offer, "sms": {**offer["sms"], "template": "SMS_9"}})

        self.assertNotEqual(self.progress(terms)["reason"], "template_changed")
        with self.assertRaisesRegex(AssertionError, "template_exists"):
            self.permitted("author", "POST crm/templates", other_text)

    def test_a_campaign_stops_if_its_text_is_not_the_approved_one(self):
        offer = next(template for template in templates() if template["id"] == "balance-waiting")
        self.permitted("author", "POST crm/templates", {**offer, "id": "changed"})
        terms = self.running(template="changed", at="00:00")
        wait_until(lambda: self.progress(terms)["searched_on"])

        self.chain.sql("""UPDATE crm.template SET definition = jsonb_set(definition, '{sms,text}', '"改了"')
                          WHERE id = 'changed'""")
        self.chain.sql(f"UPDATE crm.campaign SET searched_on = NULL, served_at = DEFAULT WHERE id = '{terms['id']}'")

        later = self.running(at="00:00")
        wait_until(lambda: self.progress(later)["searched_on"])
        progress = self.progress(terms)
        self.assertEqual((progress["reason"], progress["searched_on"]), ("template_changed", None))

    def test_enrolling_waits_while_20000_messages_of_the_campaign_are_queued(self):
        terms = self.running(segment={"tags": ["many"]}, at="00:00")
        self.expect(200, "boss", f"POST campaigns/{terms['id']}/pause", {})  # the test makes the daemon's steps
        wait_until(lambda: self.progress(terms)["state"] == "paused")
        self.add_members(900_001, 900_002, "many")
        self.chain.sql(f"""
            UPDATE crm.campaign SET searched_on = NULL WHERE id = '{terms['id']}';
            INSERT INTO crm.outbox (key, class, created_at, due_at, deadline, account, template, channels, campaign)
            SELECT 'many:' || n, 'marketing', now(), now() + '1 day', now() + '1 day', gen_random_uuid(), 'winback',
                   '{{sms}}', '{terms['id']}'
            FROM generate_series(1, 20000) n""")

        def steps():
            return self.chain.sql(f"""SELECT s.step FROM crm.campaign c, crm.step_campaign(c, now()) s
                                      WHERE c.id = '{terms['id']}'""")

        self.assertEqual(steps(), [])
        self.chain.sql("DELETE FROM crm.outbox WHERE key = 'many:1'")
        self.assertEqual([row[0] for row in steps()], ["contacts", "contacts"])

    def test_one_user_pauses_a_campaign_and_two_resume_it(self):
        terms, account = self.running(), self.card()[1]

        paused = self.tribctl("author", "crm", "pause", terms["id"])
        self.chain.kill(self.chain.hq())
        self.chain.start(self.chain.hq())
        wait_until(lambda: self.expect(200, "crm", "GET crm/approved-campaigns")["are_books_verified"])
        proposal = self.tribctl("author", "crm", "resume", terms["id"], "--reason", "a test")

        self.assertEqual((paused["state"], paused["paused_by"]), ("paused", "author"))
        self.give(terms, account, "campaign_not_running")
        self.approve(proposal)
        self.assertEqual(self.give(terms, account)["result"], "given")

    def test_hq_refuses_a_preview_that_it_could_not_read_again(self):
        self.chain.sql("ALTER FUNCTION crm.preview_campaign RENAME TO true_preview")
        self.addCleanup(self.chain.sql, "DROP FUNCTION crm.preview_campaign; "
                                        "ALTER FUNCTION crm.true_preview RENAME TO preview_campaign")
        for lie in ("1" + "0" * 30 + ".5", "[" * 100 + "]" * 100, '"' + "x" * 70_000 + '"'):
            with self.subTest(lie[:5]):
                self.chain.sql(f"""CREATE OR REPLACE FUNCTION crm.preview_campaign(jsonb, date) RETURNS jsonb
                                   RETURN '{{"template": {lie}}}'::jsonb;
                                   GRANT EXECUTE ON FUNCTION crm.preview_campaign TO tributary_crm""")
                self.expect("crm_unavailable", "author", "POST campaigns", {"campaign": self.terms(), **WHY})

    def test_an_older_proposal_does_not_end_a_pause(self):
        terms = self.running()
        proposal = self.propose({**terms, "limit": 7})
        self.expect(200, "boss", f"POST campaigns/{terms['id']}/pause", {})

        outcome = self.approve(proposal)

        self.assertTrue(outcome["is_paused"])
        self.give(terms, self.card()[1], "campaign_not_running")

    # Input

    def test_bad_terms_are_refused_with_their_field(self):
        service = {"template": "expires-soon"}
        for changes, expected in (
                ({"limit": None}, ("missing_field", "campaign.limit")),
                ({"repeat_days": None}, ("missing_field", "campaign.repeat_days")),
                ({"repeat_days": None, "trigger": "birthday"}, ("missing_field", "campaign.repeat_days")),
                ({"repeat_days": None, "trigger": "sale"}, ("missing_field", "campaign.repeat_days")),
                ({"trigger": "no_visit"}, ("bad_value", "campaign.trigger")),
                ({"min_amount": 100}, ("unknown_field", "campaign.min_amount")),
                ({"trigger": "expiry"}, ("missing_field", "campaign.days_before")),
                ({"reward": {"principal": 5}}, ("unknown_field", "campaign.reward.principal")),
                ({"reward": {"bonus": -5}}, ("bad_value", "campaign.reward.bonus")),
                ({"reward": {"bonus": 5, "points": 5}}, ("bad_value", "campaign.reward")),
                ({"segment": {"stge": ["lost"]}}, ("unknown_field", "campaign.segment.stge")),
                ({"id": ".."}, ("bad_value", "campaign.id")),
                ({"at": "24:00"}, ("bad_value", "campaign.at")),
                ({"ends": "2020-01-01"}, ("bad_value", "campaign.ends")),
                ({"channels": ["sms", "fax"]}, ("bad_value", "campaign.channels[1]")),
                ({"reward": None, "template": None, "channels": None}, ("missing_field", "campaign.template")),
                ({"reward": {"coupon": "none"}}, ("unknown_rule", None)),
                ({"segment": {"tier": ["gld"]}}, ("no_such_tier", None)),
                ({"segment": {"store": ["0109"]}}, ("no_such_store", None)),
                ({"template": "none"}, ("no_such_template", None)),
                ({"channels": ["wechat"]}, ("template_lacks_channel", None)),
                (service, ("campaign_needs_marketing", None)),
                ({"template": "notice-new-pin"}, ("campaign_needs_marketing", None)),
                ({"reward": {"points": 5}}, ("campaign_lacks_parameter", None)),
                ({"reward": {"bonus": 999999, "days": 1}}, ("long_parameter", None))):
            with self.subTest(changes):
                code, answer = self.ask("author", "POST campaigns", {"campaign": self.terms(**changes), **WHY})
                self.assertEqual((code, answer["error"].get("param")), expected)

    def test_each_example_is_valid(self):
        """test_joiners.py runs those that need a coupon's rule."""
        paths = sorted(path for path in EXAMPLES.glob("campaigns/*.json") if path.stem not in ("welcome", "referral"))

        previews = [self.tribctl("author", "crm", "preview", path) for path in paths]

        self.assertEqual([preview["campaign"] for preview in previews], [json.loads(p.read_bytes()) for p in paths])
        self.assertEqual(len(paths), 10)

    def test_the_approver_sees_audience_text_cost_and_the_smallest_effect(self):
        self.add_members(20001, 22000, "seen")
        path = os.path.join(self.chain.dir, "campaign.json")
        with open(path, "w", encoding="utf-8") as f:
            json.dump(self.terms(segment={"tags": ["seen"]}, limit=900), f)

        proposal = self.tribctl("author", "crm", "propose", path, "--reason", "a test")

        shown = self.expect(200, "boss", f"GET proposals/{proposal['id']}")
        self.assertIn("好久不见", shown["preview"].pop("template")["sms"]["text"])
        self.assertEqual(shown["max_cost"], {"bonus": 1800000, "points": 0, "coupon_count": 0})
        self.assertEqual(shown["preview"], {  # 2.8 * sqrt(0.25 * 0.75 * (1 / 900 + 1 / 100))
            "audience_count": 2000, "treated_count": 900, "control_count": 100, "return_percent": 25,
            "detectable_percent": 12.78})

    def test_a_preview_counts_only_who_may_still_be_enrolled_and_no_impossible_effect(self):
        def preview(**changes):
            shown = self.expect(200, "author", "POST campaigns", {"campaign": {**terms, **changes}, "dry_run": True})
            return [shown["preview"][name] for name in ("audience_count", "treated_count", "detectable_percent")]

        terms = {**self.running(), "segment": {"tags": ["again"]}}
        self.add_members(30001, 30100, "again")

        self.chain.sql(f"""
            UPDATE crm.campaign SET treated = 90 WHERE id = '{terms['id']}';
            INSERT INTO crm.enrolment (campaign, account, occurrence, state, hash, day)
            SELECT '{terms['id']}', account, '', 'done', '', current_date - 50
            FROM crm.member WHERE tags = '{{again}}' LIMIT 90""")

        self.assertEqual([preview(), preview(limit=93), preview(repeat_days=30)],
                         [[100, 9, None], [100, 3, None], [100, 90, 40.41]])

    # Groups

    def test_cm4_the_limit_cuts_both_groups_alike(self):
        def counts(terms, treated):
            wait_until(lambda: (now := self.progress(terms))["reward_count"] + now["control_count"] >= treated and
                       now["candidate_count"] + now["due_count"] == 0, 180, every=0.2)
            (given,) = self.chain.sql("SELECT count(*), sum(bonus) FROM book.reward WHERE campaign = 'winback'")
            return *map(int, given), self.progress(terms)["control_count"]

        self.add_members(1, 10000, "cm4")

        terms = self.running(id="winback", segment={"tags": ["cm4"]}, template=None, channels=None)

        self.assertEqual(counts(terms, 5000), (5000, 10000000, 542))
        self.approve(self.propose({**terms, "limit": 10000}))
        self.assertEqual(counts(terms, 10000), (9029, 18058000, 971))

    def test_each_member_of_a_large_audience_gets_one_reward(self):
        self.add_members(1_000_001, 1_000_000 + REWARDS, "large")
        began = time.monotonic()

        terms = self.running(segment={"tags": ["large"]}, template=None, channels=None, control_percent=0,
                             limit=REWARDS)

        wait_until(lambda: self.progress(terms)["reward_count"] == REWARDS, 120 + REWARDS / 100, every=0.5)
        print(f"{REWARDS} members enrolled and rewarded: {time.monotonic() - began:.1f} s")
        self.assertEqual(self.chain.sql("SELECT count(*), count(DISTINCT account) FROM book.reward"
                                        f" WHERE campaign = '{terms['id']}'"), [[str(REWARDS)] * 2])

    def effect(self, *groups):
        """The effect for (returned, members) of the treated and of the controls. Whoever returns spends 100.00 on the
        30th day. All come on the 31st day, which is too late, and all are enrolled a second time."""
        terms = self.running()
        for state, (returned, members) in zip(("done", "control"), groups):
            self.chain.sql(f"""
                CREATE TEMP TABLE made AS
                SELECT n, gen_random_uuid() AS account, current_date - 100 AS day FROM generate_series(1, {members}) n;
                INSERT INTO crm.enrolment (campaign, account, occurrence, state, hash, day)
                SELECT '{terms['id']}', account, later, '{state}', '', day + later
                FROM made, unnest('{{0, 20}}'::int[]) later;
                INSERT INTO crm.visit (account, day, store, orders, spend)
                SELECT account, day + later, '0101', 1, 10000
                FROM made, unnest('{{0, 30, 31}}'::int[]) later WHERE later <> 30 OR n <= {returned}""")
        return self.tribctl("author", "crm", "campaign", terms["id"])["effect"]

    def test_cm5_the_effect_has_newcombe_s_interval(self):
        effects = [self.effect(*groups) for groups in (((56, 70), (48, 80)), ((1260, 9000), (100, 1000)),
                                                       ((126, 900), (10, 100)))]

        self.assertEqual([[e["return_percent"][k] for k in ("difference", "low", "high", "verdict")] for e in effects],
                         [[20, 5.24, 33.39, "higher"], [4, 1.87, 5.86, "higher"], [4, -3.73, 9.09, "no_effect_shown"]])
        # Student's t for 148 degrees of freedom is 1.9761, and the pooled standard error is 741.75.
        self.assertEqual(effects[0]["spend"], {"treated": 8000, "control": 6000, "difference": 2000, "low": 534,
                                               "high": 3466, "verdict": "higher"})

    def test_without_a_control_group_there_is_no_effect(self):
        self.assertIsNone(self.effect((56, 70)))


if __name__ == "__main__":
    unittest.main()
