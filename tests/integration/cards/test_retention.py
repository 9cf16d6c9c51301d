"""HQ erases idle members, and nobody else. Each test adds members, and then moves all clocks ahead by two years."""

import contextlib
import json
import pathlib

import pytest

from dated_chain import DatedCase
from harness import wait_until
from message_case import as_uuid

WHY = ("--reason", "a test")
RULES = {
    "name": "retention", "tiers": [{"name": "gold"}],
    "account_types": [{"name": "default", "idle_days": 2000}, {"name": "short", "principal_days": 1}],
    "points": [{"id": "points", "points": 1, "per": 100}],
    "promotions": [{"id": "ten", "group": "coupon", "type": "fixed", "value": 10, "issue": {"days": 1500}}],
    "packages": [{"id": "wash", "uses": 1, "list": 50, "price": 50, "sku": "W1"}],
    "memberships": [{"id": "year", "tier": "gold", "months": 12, "price": 50}],
}


@pytest.mark.slow
class Retention(DatedCase):
    first_day, rules, year = "2027-03-10", RULES, 2027

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.chain.restart_with(cls.chain.hq(), "retention_wait_s = 0")

    def setUp(self):
        super().setUp()
        self.addCleanup(self.chain.tribctl, "member", "retention", "--off", *WHY)

    def join(self, *names):
        self.cards = {name: self.number() for name in names}
        self.accounts = {name: self.call(self.a, "cards", card_no=card, member={"name": name, "phone": "1" + card})
                         ["account"] for name, card in self.cards.items()}
        wait_until(lambda: not self.erased())

    def erased(self):
        kept = {account for account, in self.chain.sql(
            "SELECT trib.format_account(account) FROM trib.account WHERE trib.member_of(account) IS NOT NULL")}
        return {name for name, account in self.accounts.items() if account not in kept}

    def pass_two_years(self):
        type(self).year += 2
        self.turn_to(f"{self.year}-03-10")

    def set_period(self):
        self.chain.tribctl("member", "retention", "--years", "1", "--yes", *WHY)

    def status(self):
        return self.at_hq("GET", "retention")

    def wait_for_pass(self):
        wait_until(lambda: self.status()["retention_state"] == "done", every=0.2)

    def announcements(self):
        return len(self.chain.sql("SELECT 1 FROM trib.exception WHERE kind = 'retention_set'"))

    def test_only_idle_members_are_erased_and_none_by_a_jump_of_all_clocks(self):
        self.join("idle", "spent", "balance", "points", "package", "coupon", "period", "subscription", "payment",
                  "merged", "remaining", "sale", "edit", "archived")
        cards, ids = self.cards, {name: as_uuid(account) for name, account in self.accounts.items()}
        for name in ("spent", "balance", "merged"):
            self.top_up(self.a, cards[name], 1)
        self.sell(self.a, cards["spent"], 1)
        self.sell(self.a, cards["points"], 100, tenders=[{"type": "cash", "amount": 100}])
        self.top_up(self.a, cards["package"], 50, package="wash")
        for _ in range(3):
            self.order(self.a, "sales", card_no=cards["period"], membership="year",
                       tenders=[{"type": "cash", "amount": 50}])
        self.hq("coupons", rule="ten", items=[{"account": self.accounts["coupon"], "key": "k"}])
        self.hq(f"accounts/{self.accounts['merged']}/merge", into=self.accounts["remaining"])
        self.chain.sql(f"""
            INSERT INTO crm.subscription (
                id, account, plan, tier, method, price, months, terms, agreed_at, state, due_at)
            VALUES (md5(''), '{ids["subscription"]}', 'year', 'gold', 'external', 50, 12, '', now(), 'active', now());
            INSERT INTO crm.payment (number, account, gateway, amount, created_at, due_at)
            VALUES ('OL1', '{ids["payment"]}', 'wechat', 50, now(), now());
            INSERT INTO crm.ticket (account, opened_at, kind, state)
            SELECT '{ids["balance"]}', now(), 'feedback', unnest(ARRAY['closed', 'answered']);
            INSERT INTO crm.outbox (key, class, state, deadline, account)
            SELECT c, c, 'sent', now(), '{ids["balance"]}' FROM unnest(ARRAY['service', 'required']) c""")
        late = self.call(self.a, "cards", member={"phone": "13800135678"}, pin="271828")["account"]
        self.chain.wait_booked()
        self.hq(f"accounts/{late}/member/forget")
        self.order(self.a, "top-ups", account=late, paid=1, tender="cash")
        self.set_period()

        self.pass_two_years()
        self.wait_for_pass()

        self.assertEqual((self.erased(), len(self.chain.sql("SELECT 1 FROM crm.ticket"))), (set(), 2))
        self.assertEqual(self.chain.sql("SELECT trib.format_account(account)"
                                        " FROM trib.exception WHERE kind = 'erased_with_value'"), [[late]])

        self.sell(self.a, cards["sale"], 1, tenders=[{"type": "cash", "amount": 1}])
        self.hq(f"accounts/{self.accounts['edit']}/member", name="Li")
        self.chain.sql(f"INSERT INTO trib.archived_account VALUES ('{ids['archived']}', 1, 0, current_date - 99, true)")
        self.chain.wait_booked()
        preview = self.chain.tribctl("member", "retention", "--years", "1")
        self.set_period()
        self.wait_for_pass()
        self.chain.sql("DELETE FROM trib.archived_account")

        self.assertEqual((self.erased(), preview["idle_members"]), ({"idle", "spent"}, 2))
        self.assertEqual(self.chain.sql("SELECT t.state, o.class FROM crm.ticket t, crm.outbox o"),
                         [["answered", "required"]])
        wait_until(lambda: not self.seen(self.a, cards["idle"]).get("member"))
        self.assertTrue(self.seen(self.a, cards["balance"])["member"])

    def test_the_stores_need_not_be_online_together_and_expired_principal_keeps_a_member(self):
        self.join("idle")
        self.accounts["expired"] = self.call(self.a, "cards", member={"phone": "13800135679"}, pin="271828",
                                             account_type="short")["account"]
        self.order(self.a, "top-ups", account=self.accounts["expired"], paid=1, tender="cash")
        self.pass_two_years()
        wait_until(lambda: self.at_hq("GET", f"accounts/{self.accounts['expired']}")["principal"] == 0, every=0.2)
        self.pass_two_years()

        with contextlib.ExitStack() as first:
            first.enter_context(self.chain.offline(self.a))
            self.set_period()
            wait_until(lambda: [self.status()[key] for key in ("retention_state", "awaited_stores")]
                       == ["due", ["0101"]], every=0.2)
            with self.chain.offline(self.b):
                first.close()
                self.wait_for_pass()

        self.assertEqual(self.erased(), {"idle"})

    def test_hq_waits_for_an_offline_store_and_after_a_restore_erases_again_and_warns(self):
        self.join("topped up", *map(str, range(11)))  # more than one step erases
        idle = set(self.cards) - {"topped up"}
        self.pass_two_years()
        dump, before = self.chain.dump(), self.announcements()

        with self.chain.offline(self.a):
            self.top_up(self.a, self.cards["topped up"], 1)
            self.set_period()
            wait_until(lambda: self.announcements() > before and "0101" in self.status()["awaited_stores"], every=0.2)
            self.assertEqual(self.erased(), set())
        self.wait_for_pass()
        self.assertEqual(self.erased(), idle)

        self.chain.wait_at_rest()
        (file,) = pathlib.Path(self.chain.dir).rglob("approvals")
        approvals = json.loads(file.read_text("utf-8"))
        approvals["retention"]["run_ms"] = 3_700_000  # only the restore makes HQ wait again
        file.write_text(json.dumps(approvals), "utf-8")
        self.chain.restart_with(self.chain.hq(), "retention_wait_s = 3600")
        self.addCleanup(self.chain.restart_with, self.chain.hq(), "retention_wait_s = 0")
        self.chain.restore(dump)
        self.chain.wait_books()

        wait_until(lambda: self.erased() == idle and self.announcements() > before, every=0.2)
        wait_until(lambda: self.status()["retention_state"] == "announced", every=0.2)
