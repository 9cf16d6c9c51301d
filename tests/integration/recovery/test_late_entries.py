"""Entries that an old host sends after its fence create no value, and no customer pays twice unnoticed."""

import base64
import json

import pytest

from approvers import Approvers
from harness import http, wait_until
from hostile import DAY, NOW_MS
from incarnations_case import REASON, IncarnationsCase, findings
from wants_case import Store, WantsCase
from wire import entries


@pytest.mark.slow
@pytest.mark.without_refills("it asserts what the old and the new host hold")
class Honest(IncarnationsCase):
    def come_back(self):
        self.chain.heal(self.host)
        self.wait_incarnations(("ended", 0), ("active", 0))

    def seal(self, host, day):
        wait_until(lambda: http(f"{host['url']}/v1/days/{day}/close", "POST", host["token"],
                                {"early": True})[0] == 201)

    def card_in_debt(self):
        card = self.card(self.host, 20000)
        sale = self.sell(self.host, card, 5000)
        self.order(self.host, "points/redemptions", card_no=card, points=50, item="a cup")
        self.refund(self.host, sale)
        self.cut(self.host)
        return card

    def test_a_late_refund_makes_up_for_the_loss_of_its_sale(self):
        card = self.card(self.host, 1000)
        self.cut(self.host)
        self.refund(self.host, self.sell(self.host, card, 1000))
        self.refund(self.host, self.sell(self.host, card, 1000), amount=700)
        self.replace("--release")
        self.wait_incarnations(("ending", 0), ("active", 0))
        self.come_back()
        self.prove("spent_twice", "spent_twice", loss=300)
        self.assertEqual([json.loads(x)["came_back"] for _, x in self.exceptions()], [1000, 700])
        self.assertEqual(self.of_card(card), 1000)

    def test_debt_that_both_hosts_collect_is_reported(self):
        self.order(self.host, "sales", card_no=self.card_in_debt(), amount=3000,
                   tenders=[{"type": "cash", "amount": 3000}])
        self.replace("--release")
        self.wait_incarnations(("ending", 0), ("active", 0))
        self.come_back()
        self.prove("collected_twice")

    def test_debt_that_waited_for_a_host_passes_to_the_successor_store(self):
        card = self.card_in_debt()
        self.chain.tribctl("store", "replace", self.code, "--yes", "--release", *REASON)
        self.wait_incarnations(("ending", 0))
        self.chain.tribctl("store", "close", self.code, "--home", "0201", *REASON)
        self.assertEqual(self.sell(self.other, card, 3000)["points_owed"], 20)
        self.prove()

    def test_a_cancelled_order_is_found_whichever_is_booked_first(self):
        card = self.card(self.host, 1000)
        self.cut(self.host)
        for order in ("first", "second"):
            self.sell(self.host, card, 100, order_no=order)
        new = self.replace()
        self.call(new, "orders/first/cancel", 200, verb="sale")
        self.cut(new)
        self.call(new, "orders/second/cancel", 200, verb="sale")
        self.come_back()
        self.chain.heal(new)
        self.wait_for(new)
        self.prove("cancelled_order", "cancelled_order")

    def test_a_repaired_entry_is_judged_as_a_late_one(self):
        approvers, card = Approvers(self.chain), self.card(self.host, 1000)
        self.cut(self.host)
        day = self.top_up(self.host, card, 777, order_no="both")["business_day"]
        self.sell(self.host, card, 600)
        self.seal(self.host, day)
        new = self.replace()
        self.top_up(new, card, 777, order_no="both")
        self.seal(new, day)
        self.wait_for(new)
        self.chain.sql("alter table trib.holding add constraint wrong check (principal <> 777) not valid")
        self.chain.heal(self.host)
        self.wait_incarnations(("ended", 1000), ("active", 777))
        self.chain.sql("alter table trib.holding drop constraint wrong")
        self.assertEqual(approvers.decide(approvers.open()[-2], "judge_anew")["closed"], 2)
        self.assertEqual(self.chain.sql(f"SELECT business_day - '{day}' FROM book.trial_balance"
                                        f" WHERE ledger_account = 'revenue({self.code})'"), [["1"]])
        self.assertEqual(self.chain.sql(f"SELECT stored_value FROM book.day_seal WHERE store = '{self.code}'"),
                         [["600"]])
        self.prove("double_order", "quarantined", "quarantined")

    def test_doctor_reminds_of_an_offline_host_and_reports_an_ended_one(self):
        reminder = ("store_stranded", self.code)
        self.card(self.host, 1000)
        self.cut(self.host)
        self.replace()
        self.assertNotIn(reminder, findings(self.chain.hq()))
        self.chain.sql("UPDATE trib.incarnation SET fenced_at = fenced_at - interval '8 days'")
        self.assertIn(reminder, findings(self.chain.hq()))
        self.release()
        self.assertNotIn(reminder, findings(self.chain.hq()))
        self.come_back()
        self.assertIn(("journal_fenced", None), findings(self.host))

    def test_a_fence_ends_the_codes_that_nobody_has_used(self):
        codes = f"WHERE store = (SELECT store FROM trib.store WHERE code = '{self.code}') AND expires_at > now()"
        self.chain.sql(f"UPDATE trib.enroll_code SET used_at = NULL, request_hash = NULL, grant_sealed = NULL {codes}")
        self.chain.tribctl("store", "revoke", self.code, "--yes", *REASON)
        self.assertEqual(self.chain.sql(f"SELECT store FROM trib.enroll_code {codes}"), [])
        self.assertIn(("store_without_host", self.code), findings(self.chain.hq()))


@pytest.mark.extended
class WithReserve(IncarnationsCase):
    def test_le1_a_late_sale_takes_nothing_from_the_reserve_or_from_the_new_host_s_refill(self):
        card = self.card(self.host, 60000)
        self.chain.wait_at_rest()
        self.wait_incarnations(("active", 40000))  # the rest is the reserve
        self.cut(self.host)
        self.sell(self.host, card, 25000)
        self.sell(self.other, card, 9000)
        self.chain.wait_at_rest(self.other)
        new = self.replace("--release")
        self.wait_incarnations(("ending", 0), ("active", 0))
        self.chain.wait_at_rest(new, self.other)
        self.sell(new, card, 6000)
        self.chain.wait_at_rest(new, self.other)

        self.chain.heal(self.host)
        self.wait_incarnations(("ended", 0), ("active", 30000))
        self.chain.wait_at_rest(new, self.other)

        self.assertEqual(self.of_card(card), 45000)
        self.sell(new, card, 45000)
        self.chain.wait_at_rest(new, self.other)
        self.assertEqual(self.of_card(card), 0)
        self.prove("spent_twice", loss=25000)


@pytest.mark.slow
class Lying(WantsCase):
    n_stores = 4

    def fence(self, code):
        self.chain.tribctl("store", "replace", code, "--yes", "--release", *REASON)
        wait_until(lambda: self.chain.tribctl("store", "incarnations", code)[0]["held"] == 0)

    def test_refunds_need_a_receipt_that_the_host_had_and_must_fit_it(self):
        old, other = self.a, self.b
        for card in "123":
            old.open(card)
        lots = {card: old.top_up(card, 1000) for card in "123"}
        kept, gone = old.sale("1", 500, lots["1"]), old.sale("2", 500, lots["2"])
        old.refund("2", gone, 200, lots["2"])
        old.sync()
        foreign = other.sale("3", 500)
        other.sync()
        self.fence("0101")
        other.want(receipt={"store": "0101", "incarnation": 1, "seq": gone})
        other.next_message("receipt_grant")
        old.refund("2", gone, 300, lots["2"])
        lies = [old.refund("1", kept, 501, lots["1"]), old.refund("2", gone, 1, lots["2"]),
                old.refund("3", foreign, 500, lots["3"], of_node=other.node)]
        old.sync()
        self.assertEqual(self.quarantined(old), lies)
        self.prove()

    def test_sales_lack_at_most_what_was_released(self):
        old = self.c
        old.open("4")
        lot = old.top_up("4", 1000)
        old.sale("4", 400, lot)
        old.sync()
        self.fence("0103")
        old.sale("4", 600, lot)
        lie = old.sale("4", 1, lot)
        old.sync()
        self.assertEqual(self.quarantined(old), [lie])
        self.prove()

    def test_what_a_late_expiry_lacks_is_not_revived(self):
        old, m = Store(self.chain, self.relay, "0104"), entries()
        old.publish(account_types=[{"name": "default", "principal_days": 1095}])
        old.open("5")
        terms = m.LotTerms(issuer=old.node, principal=1000, issued_ms=NOW_MS, principal_expires=DAY + 1095)
        effect = m.SliceEffect(lot=old.lot(2), unit=1, principal=1000, terms=terms)
        old.write("5", [effect], top_up=m.TopUp(paid=1000, tender="cash", account_type="default"))
        old.sync()
        self.fence("0104")
        effect.principal, old.header["wall_ms"] = -1000, NOW_MS + 1100 * 86400000
        old.write("5", [effect], expired=m.Expired())
        old.sync()
        self.assertEqual(self.quarantined(old), [])
        account = base64.b32encode(old.account("5")).decode().rstrip("=")
        self.assertIn("nothing_expired", self.chain.tribctl_status("account", "revive", account, *REASON)[1])
        self.assertEqual(self.chain.tribctl("account", "show", account)["balance"]["principal"], 1000)
        self.prove()
