"""A proposal shows what it would change, and HQ compares the names in a rule file with the books. Users call HQ's API
and tribctl."""

import json
import os
import pathlib
import subprocess

import pytest

from harness import wait_until
from hq_case import WHY, HqCase

REASON = ("--reason", "a test")
MEMBER = {"name": "李小龙", "phone": "13700131234"}
MASKED = {"name": "李**", "phone": "137****1234"}
TEN_OFF = {"id": "ten-off", "type": "percentage", "value": 10}


def codes(answer):
    return [warning["code"] for warning in answer.get("warnings", [])]


def rules(*promotions, **more):
    return {"name": "test", "account_types": [{"name": "default"}], "promotions": list(promotions), **more}


@pytest.mark.slow
class Previews(HqCase):
    """zhao proposes, and qian approves."""

    staff = {"zhao": "operations", "qian": "operations", "chen": "rule_author"}

    def printed(self, who, *args):
        """All that tribctl prints for a user who reads tables."""
        return subprocess.run([self.chain.program("tribctl"), "--hq", self.chain.hq()["url"], *map(str, args)],
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=True,
                              env={**os.environ, "TRIB_TOKEN": self.tokens[who], "LC_ALL": "C"}).stdout

    def member(self, paid):
        account = self.card(paid=paid)[1]
        self.expect(200, "zhao", f"POST accounts/{account}/member", {**MEMBER, **WHY})
        return account

    def adjust(self, account, **change):
        return self.expect(202, "zhao", f"POST accounts/{account}/adjust", {**change, **WHY})

    def file(self, content):
        path = pathlib.Path(self.chain.dir, f"rules-{next(self.numbers)}.json")
        path.write_text(json.dumps(content), "utf-8")
        return path

    def test_an_adjustment_shows_the_masked_member_and_the_balance_before_and_after(self):
        proposal = self.adjust(self.member(3000), principal=-700, bonus=0)

        shown = self.expect(200, "qian", f"GET proposals/{proposal['id']}")

        self.assertEqual((shown["member"], shown["account_balance"], shown["balance_after"], codes(shown)),
                         (MASKED, 3000, 2300, []))
        self.assertRegex(self.printed("qian", "proposal", "show", proposal["id"]),
                         r"(?s)137\*{4}1234.*BALANCE +30\.00.*BALANCE AFTER +23\.00")

    def test_a_decided_proposal_shows_no_member(self):
        proposal = self.adjust(self.member(3000), points=5)
        self.expect(200, "qian", f"POST proposals/{proposal['id']}/approve", {})

        shown = self.expect(200, "qian", f"GET proposals/{proposal['id']}")

        self.assertEqual(proposal["points_after"] - proposal["points_before"], 5)
        self.assertEqual({"member", "account_balance"} & set(shown), set())

    def test_a_caller_without_the_right_to_cards_gets_no_member(self):
        account = self.member(3000)
        proposal = self.adjust(account, principal=100)
        namesake = self.expect(202, "admin", "POST users", {"name": account, "role": "support"})

        for who in ("chen", "admin"):
            self.expect("forbidden", who, f"GET proposals/{proposal['id']}")
            listed = self.expect(200, who, "GET proposals")["items"]
            self.assertEqual([p for p in listed if {"member", "accounts", "account_balance"} & set(p)], [])
        self.assertIn(namesake["id"], [p["id"] for p in listed])
        self.assertNotIn("sealed", str(self.expect(200, "qian", "GET proposals")))

    def test_proposer_and_approver_are_warned_above_balance_max(self):
        said = self.printed("zhao", "account", "adjust", self.member(100), "--bonus", "9999999.00", *REASON)

        for text in (said, self.printed("qian", "proposal", "list")):
            self.assertIn("The new balance, ¥10,000,000.00, is above this card’s maximum of ¥5,000.00", text)

    def test_the_warning_begins_one_fen_above_the_account_s_limit(self):
        accounts = [self.member(1000) for _ in range(2)]
        limit = self.expect(200, "zhao", f"GET accounts/{accounts[0]}")["balance_max"]

        proposals = [self.adjust(account, principal=limit - 1000 + n) for n, account in enumerate(accounts)]

        self.assertEqual((limit, *map(codes, proposals)), (500000, [], ["above_balance_max"]))

    def test_the_answer_that_carries_out_an_adjustment_has_its_warning(self):
        proposal = self.adjust(self.member(1000), principal=600000)

        done = self.expect(200, "qian", f"POST proposals/{proposal['id']}/approve", {})

        self.assertEqual((done["account_balance"], done["balance_after"], codes(done)),
                         (1000, 601000, ["above_balance_max"]))

    def test_a_merge_shows_both_accounts_and_is_irreversible(self):
        gone, remaining = self.card(paid=1500)[1], self.member(2000)

        shown = self.expect(202, "zhao", f"POST accounts/{gone}/merge", {"into": remaining, **WHY})

        self.assertEqual((shown.get("member"), shown["into_member"], codes(shown)), (None, MASKED, ["irreversible"]))
        self.assertEqual([shown[name] for name in ("account_balance", "into_balance", "balance_after")],
                         [1500, 2000, 3500])

    def test_a_proposal_about_an_exception_shows_its_subject(self):
        account = self.member(800)
        (exception,), = self.chain.sql(
            "INSERT INTO trib.exception (kind, store, account, evidence)"
            f" SELECT 'double_order', store, trib.parse_account('{account}'),"
            """ '{"order_no": "A-17", "amount": 4200}' FROM trib.store WHERE code = '0201' RETURNING id""")
        self.expect(201, "zhao", "POST proposals",
                    {"subject": {"kind": "exception", "id": int(exception)}, "action": "close", **WHY})

        shown, = self.expect(200, "qian", f"GET exceptions/{exception}")["proposals"]

        self.assertEqual((shown["about"], shown["member"], codes(shown)),
                         ({"kind": "double_order", "store": "0201", "order_no": "A-17", "amount": 4200}, MASKED, []))

    def test_unknown_stores_and_regions_are_refused_at_drafting_and_publishing(self):
        top_up = {"id": "bonus", "steps": [{"paid": 100, "bonus": 1}], "stores": ["HQ"]}
        files = {"promotions[1].stores: the chain has no store '0999'":
                 rules(TEN_OFF, {**TEN_OFF, "id": "far", "value": 20, "stores": ["0101", "0999"]}),
                 "promotions[0].regions: the chain has no region '7'": rules({**TEN_OFF, "regions": [2, 7]}),
                 "top_ups[0].stores: the chain has no store 'HQ'": rules(top_ups=[top_up])}
        for why, file in files.items():
            with self.subTest(why):
                draft = {"file": json.dumps(file)}

                mistake = self.expect(200, "chen", "POST rule-trials", draft)["mistake"]

                self.assertIn(why, mistake["en"])
                self.assertIn("请从规则中删去", mistake["zh"])
                self.assertIn(why, str(self.expect("bad_value", "chen", "POST rule-drafts", draft)))
                self.assertIn(why, self.tribctl("chen", "rules", "publish", self.file(file), *REASON, status=1))

    def test_published_rules_outlive_a_store_that_they_name(self):
        self.permitted("zhao", "POST stores/0777/enroll", {"region": 1, **WHY})
        file = rules({**TEN_OFF, "stores": ["0777", "0101"]})
        self.ask_and_approve("chen", "POST rules", {"rules": file, **WHY})
        card = self.card()[0]
        lines = [{"sku": "BUN", "qty": 1000, "amount": 500}]
        wait_until(lambda: self.chain.till("0101", "POST", "/v1/quotes",
                                           {"card_no": card, "lines": lines})[2]["payable"] == 450)

        self.tribctl("zhao", "store", "remove", "0777", *REASON)
        self.chain.kill(self.chain.hq())
        self.chain.start(self.chain.hq())
        sale = self.chain.till("0101", "POST", "/v1/sales", {"card_no": card, "order_no": "late", "lines": lines})[2]
        self.chain.wait_booked()

        self.assertEqual((sale["payable"], self.chain.sql("SELECT count(*) FROM trib.quarantine")), (450, [["0"]]))
        trial = {"file": json.dumps(file), "receipt": {"at": "2030-01-01T09:00", "store": "0101", "lines": lines}}
        self.assertEqual(self.expect(200, "chen", "POST rule-trials", trial)["quote"]["payable"], 450)

    def test_a_category_that_is_unknown_gets_a_warning_with_the_rule_s_name(self):
        file = rules({**TEN_OFF, "name": "面包九折", "name_en": "Bread", "categories": ["C20"]})

        dry_run = self.printed("chen", "rules", "publish", self.file(file), "--dry-run", *REASON)

        self.assertIn("Rule 'Bread': the category 'C20' is not in the catalog, and was never sold", dry_run)

    def test_skus_that_were_never_sold_get_a_warning(self):
        self.chain.till("0201", "POST", "/v1/sales", {"card_no": self.card("0201")[0], "order_no": "tea",
                                                      "lines": [{"sku": "TEA", "qty": 1000, "amount": 300}]})
        wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.report_sum WHERE item = 'TEA'"))
        file = rules({**TEN_OFF, "sku": ["TEA"]}, {**TEN_OFF, "id": "typo", "value": 20, "sku": ["TEA", "TAE"]})
        text = "the SKU 'TAE' was never sold; check its spelling"

        findings = self.expect(200, "chen", "POST rule-trials", {"file": json.dumps(file)})["findings"]
        dry_run = self.printed("chen", "rules", "publish", self.file(file), "--dry-run", *REASON)
        proposal = self.expect(202, "chen", "POST rules", {"rules": file, **WHY})

        self.assertEqual([(f["position"], f["text"]["en"]) for f in findings if "sold" in f["text"]["en"]],
                         [("promotions[1].sku", text)])
        self.assertIn(f"Rule 'typo': {text}", dry_run)
        self.assertIn(text, self.printed("qian", "proposal", "show", proposal["id"]))
        self.assertIn("version", self.expect(200, "qian", f"POST proposals/{proposal['id']}/approve", {})["outcome"])
