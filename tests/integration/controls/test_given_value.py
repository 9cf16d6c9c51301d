"""What a user gives to accounts without approval counts against that user's quotas.

Cards are topped up, and all daemons then restart three years later, when the principal has expired."""

from unittest import mock

import pytest

from clock_host import ahead
from harness import Chain, wait_until
from hq_case import WHY, HqCase

RULES = {"name": "r", "account_types": [{"name": "default", "principal_days": 1095}], "tiers": [{"name": "gold"}]}
PAID = {"large": 400000, "first": 150000, "second": 50000, "third": 1, "reason": 100}


@pytest.mark.slow
class GivenValue(HqCase):
    staff = {"zhao": "operations", "qian": "operations", "lin": "finance", "an": "support", "bai": "support"}

    @classmethod
    def setUpClass(cls):
        chain = cls.chain = cls.enterClassContext(Chain(stores=1, regions=1, default_quotas=True))
        cls.tokens = {"admin": chain.hq()["token"]}
        store = chain.store("0101")
        before = chain.health(store)["rules_version"]
        cls.permitted("admin", "POST rules", {"rules": RULES, **WHY})
        wait_until(lambda: chain.health(store)["rules_version"] != before)
        cls.accounts = {}
        for name, paid in PAID.items():
            card = f"dormant-{name}"
            opened = chain.till("0101", "POST", "/v1/cards", {"card_no": card, "member": {"name": "王"}})[2]
            cls.accounts[name] = opened["account"]
            chain.till("0101", "POST", "/v1/top-ups",
                       {"order_no": card, "card_no": card, "paid": paid, "tender": "cash"})
        chain.wait_booked()
        assert cls.held() == sum(PAID.values())

        nodes = [chain.hq(), chain.relay(1), store]
        for node in reversed(nodes):
            chain.kill(node)
        with mock.patch.dict("os.environ", ahead(1098)):
            for node in nodes:
                chain.start(node)
            for name, role in cls.staff.items():
                cls.hire(name, role)
            chain.restart_with(chain.hq(), "dual_approval = yes")
        wait_until(lambda: cls.held() == 0, 60, "the principal has expired, which")

    @classmethod
    def held(cls):
        return int(cls.chain.sql("SELECT coalesce(sum(principal + in_transit), 0) FROM book.account_balance")[0][0])

    def alerts(self, user):
        return self.chain.sql("SELECT evidence->>'quota', evidence->>'used' FROM trib.exception"
                              f" WHERE kind = 'quota_exceeded' AND evidence->>'user' = '{user}'")

    def revive(self, expected, user, name):
        return self.expect(expected, user, f"POST accounts/{self.accounts[name]}/revive", WHY)

    def test_support_revives_4000_yuan_on_a_replaced_card_only_with_approval(self):
        before = self.held()
        self.ask_and_approve("an", "POST cards/replace", {"card_no": "dormant-large", "new_card_no": "60001234", **WHY})

        self.revive("quota_exceeded", "an", "large")

        self.assertEqual((self.held(), self.alerts("an")), (before, [["revived", "400000"]]))
        self.ask_and_approve("lin", "POST quotas", {"quota": "revived", "user": "an", "limit": 400000, **WHY})
        self.assertEqual(self.revive(200, "an", "large")["principal"], 400000)

    def test_the_revivals_of_one_user_add_up_to_2000_yuan(self):
        self.revive(200, "lin", "first")
        self.revive(200, "lin", "second")
        self.revive("nothing_expired", "lin", "second")
        self.assertEqual(self.alerts("lin"), [])

        self.revive("quota_exceeded", "lin", "third")

        self.assertEqual(self.alerts("lin"), [["revived", "200001"]])
        self.revive(200, "zhao", "third")

    def test_entries_keep_a_reason_of_200_chinese_characters(self):
        account, reason = self.accounts["reason"], "𠮷" * 200  # this character has four bytes
        changes = ((f"accounts/{account}/revive", {}),
                   (f"accounts/{account}/tier", {"tier": "gold", "until": "2099-01-01"}),
                   (f"accounts/{account}/tier", {"tier": ""}), ("cards/block", {"account": account}))

        answers = [self.expect(200, "qian", f"POST {path}", {**body, "reason": reason}) for path, body in changes]

        self.assertEqual(answers[-1]["changes"][0]["reason"], reason)
        self.assertEqual(self.chain.sql(f"SELECT count(*) FROM trib.entries_of_account(trib.parse_account('{account}'))"
                                        f" WHERE position(decode('{reason.encode().hex()}', 'hex') IN bytes) > 0"),
                         [[str(len(changes))]])
        self.assertEqual(self.chain.sql("SELECT reason FROM trib.quarantine"), [])

    def test_a_user_gives_tiers_to_20_accounts_a_day_and_can_always_take_one_back(self):
        *tiers, last = (f"POST accounts/{self.chain.till('0101', 'POST', '/v1/cards', body)[2]['account']}/tier"
                        for body in ({"card_no": f"award-{n:02}"} for n in range(21)))
        gold = {"tier": "gold", "until": "2099-01-01", **WHY}
        self.chain.wait_booked()
        for tier in (*tiers, tiers[0]):
            self.expect(200, "bai", tier, gold)
        self.assertEqual(self.alerts("bai"), [])

        self.expect("quota_exceeded", "bai", last, gold)

        self.assertEqual(self.alerts("bai"), [["awards", "420000"]])
        self.assertEqual(self.chain.sql("SELECT count(*) FROM trib.account WHERE tier = 'gold'"), [["20"]])
        self.expect(200, "qian", last, gold)
        self.expect(200, "bai", last, {"tier": "", **WHY})
