"""Cards of an old system are imported into the books through HQ's API, and the import can be undone."""

import pytest

from cards_case import TODAY, CardsCase
from harness import wait_until


@pytest.mark.slow
class Money(CardsCase):
    """self.host is store 0107 of the cases, and self.other is 0108."""

    def row(self, **fields):
        return {"card_no": self.number(), "store": self.code, **fields}

    def posted(self, store, ledger):
        return int(self.chain.sql("SELECT coalesce(sum(debit - credit), 0) FROM book.trial_balance WHERE unit = 'money'"
                                  f" AND store = '{store}' AND ledger_account = '{ledger}({self.code})'")[0][0])

    def go_back(self, *still_held):
        self.hq(f"imports/{self.code}/back")

        def progress():
            now = self.at_hq("GET", f"imports/{self.code}")
            return now["pending"], tuple(x["store"] for x in now["held_by"])
        try:
            wait_until(lambda: progress() == (0, still_held))
        except AssertionError as e:
            self.fail(f"{e}; the pending cards and the stores that hold value: {progress()}")

    def test_I1_spent_in_another_store_and_I3_back(self):
        row = self.row(principal=30000, bonus=5000, points=120)
        account = self.take(row)[0]["account"]
        self.assertEqual((self.posted("HQ", "opening_balance"), self.posted(self.code, "opening_balance")), (30000, 0))
        lot = int(self.at_hq("GET", f"accounts/{account}")["holdings"][0]["lot"])
        self.assertEqual(self.chain.sql(f"SELECT code, {lot >> 32 & 1023} FROM trib.store WHERE store = {lot >> 42}"),
                         [[self.code, "0"]])
        sale = self.sell(self.other, row["card_no"], 7000)
        self.wait_balance(account, 24000, 4000, 120 + 70)
        self.assertEqual(self.posted("0201", "principal"), 6000)  # so much this store owes the other
        self.prove()

        self.go_back()
        item, = self.take(row)
        self.assertEqual((item["state"], self.balance(account)), ("back", (0, 0, 0)))
        self.assertEqual([x["principal"] + x["bonus"] for x in (item["taken"], item["returned"])], [35000, 28000])
        self.assertEqual((self.posted("0201", "principal"), self.posted("HQ", "opening_balance")), (6000, 6000))
        self.sell(self.other, row["card_no"], 1, "in_old_system")
        self.refund(self.other, sale)
        wait_until(lambda: self.take(row)[0]["returned"]["principal"] == 30000)
        self.go_back()
        self.assertEqual(self.take(row, again=True)[0]["why"], "unsettled")
        self.prove("paid_in_after_back")
        self.assert_noticed("taken", "back_bonus = back_bonus + 1", "back_bonus = back_bonus - 1")

    def test_no_card_is_imported_for_a_store_that_never_had_a_host(self):
        self.chain._issue_code("0199", 1)

        self.assertEqual(self.take(self.row(store="0199", principal=100))[0]["why"], "unknown_store")

    def test_I2_a_single_balance_and_each_card_once(self):
        row, large = self.row(principal=35000), {"card_no": self.number(), "principal": 900000}
        self.assertEqual([x.get("account") for x in self.take(row, large, dry_run=True)], [None, None])
        account = self.take(row, large)[0]["account"]
        got = self.take(row, {**large, "principal": 1}, row, self.row(store="none"), self.row(tier="none"),
                        self.row(account_type="none"), self.row(card_no="9907" + "0" * 15))
        self.assertEqual([x.get("why", x["state"]) for x in got], ["same", "changed", "twice", "unknown_store",
                                                                   "unknown_tier", "unknown_account_type", "mistyped"])
        self.assertEqual(self.balance(account), (35000, 0, 0))
        more = {"order_no": "T", "card_no": large["card_no"], "paid": 1, "tender": "cash"}
        self.assertEqual(self.chain.till(self.code, "POST", "/v1/top-ups", more)[2]["error"]["code"], "limit_exceeded")
        for card in (row, large):
            self.refund(self.host, self.sell(self.host, card["card_no"], 100))
        self.prove()

    def test_money_is_in_one_system_at_a_time(self):
        row, opened = self.row(principal=5000), self.row(card_no=self.booked_card(self.other, 300), principal=700)
        got = self.take(row, opened, store="0101")
        self.assertEqual([x["state"] for x in got], ["known", "known"])
        self.assertEqual(self.top_up(self.other, row["card_no"], 1, "in_old_system")["error"]["store"], self.code)
        self.sell(self.other, row["card_no"], 100, "in_old_system")
        self.change(self.other, "merge", "in_old_system", card_no=row["card_no"], into_card_no=opened["card_no"])
        self.change(self.other, "replace", "support_needed", account=got[0]["account"], new_card_no=self.number())
        self.take({**row, "principal": 4000}, opened, store=self.code)
        self.assertEqual([self.balance(x["account"])[0] for x in got], [4000, 1000])
        self.top_up(self.other, row["card_no"], 1)
        self.sell(self.other, row["card_no"], 4001)
        self.prove()

    def test_cards_in_use_pay_without_a_line_and_follow_later_when_the_store_goes_back(self):
        used, idle = self.row(principal=150000, last_used=TODAY), self.row(principal=500, last_used="2020-01-01")
        self.take(used, idle)
        for _ in range(6):  # more than may be under way to a store that writes nothing
            self.take(*(self.row(principal=1, last_used=TODAY) for _ in range(200)))
        self.chain.wait_at_rest(self.host)
        self.cut(self.host)
        self.assertEqual(self.seen(self.host, used["card_no"])["available_here"]["principal"], 100000)
        self.sell(self.host, idle["card_no"], 1, "unknown_card")
        self.go_back(self.code)
        self.sell(self.host, used["card_no"], 30)
        item, = self.take(used, again=True)
        self.assertEqual((item["why"], item["returned"]["principal"]), ("still_held", 50000))
        self.heal(self.host)
        self.go_back()
        self.assertEqual(self.take(used)[0]["returned"]["principal"], 149970)
        self.take({**used, "principal": 77}, again=True)
        self.sell(self.host, used["card_no"], 77)
        self.prove()

    def test_a_merged_or_lost_card_stays_here_and_a_claimed_number_gets_nothing(self):
        (merged, lost, claimed), stays = (self.row(principal=500) for _ in range(3)), self.booked_card(self.host, 100)
        self.change(self.host, "link", card_no=stays, new_card_no=claimed["card_no"])
        self.assertEqual(self.take(merged, lost, claimed)[2]["why"], "linked")
        self.change(self.host, "merge", card_no=merged["card_no"], into_card_no=stays)
        self.hq("cards/block", card_no=lost["card_no"])
        self.go_back()
        self.assertEqual([(x["state"], self.balance(x["account"])[0]) for x in self.take(merged, lost)],
                         [("same", 600), ("same", 500)])
        self.sell(self.host, stays, 600)
        self.prove()

    def test_only_the_bonus_expires(self):
        row = self.row(principal=500, bonus=100, bonus_expires="2020-01-01")
        self.take(row)
        sale = self.sell(self.host, row["card_no"], 500)
        self.assertEqual((sale["paid_from"]["principal"], sale["balance"]["bonus"]), (500, 0))
        self.prove()


@pytest.mark.slow
class Members(CardsCase):

    def test_a_card_that_had_a_password_needs_a_new_pin(self):
        card = self.number()
        self.take({"card_no": card, "store": self.code, "principal": 90000, "had_password": True, "last_used": TODAY})
        for host in (self.host, self.other):
            self.sell(host, card, 1, "pin_not_set", pin="1739")
        self.prove()
        self.change(self.host, "pin", "support_needed", card_no=card, new_pin="1739")
        self.change(self.host, "merge", "pin_not_set", card_no=card, into_card_no=self.booked_card(self.host, 1))
        self.hq("cards/pin", card_no=card, new_pin="1739")
        for host in (self.host, self.other):
            self.sell(host, card, 1, "pin_required")
            self.sell(host, card, 1, pin="1739")
        self.prove()

    def test_a_phone_number_is_no_card_number(self):
        row = {"card_no": "13800135678", "store": self.code, "principal": 500, "member": {"phone": "13800135678"}}
        first, again = self.take({**row, "card_no": "+86-138-0013-5678"})[0], self.take(row)[0]
        self.assertEqual((again["state"], again["account"]), ("same", first["account"]))
        self.assertEqual(self.chain.sql("SELECT 1 FROM trib.entry WHERE position('13800135678' IN bytes) > 0"), [])
        found, = self.call(self.other, "cards/search", 200, phone="13800135678")["accounts"]
        self.change(self.other, "pin", account=found["account"], new_pin="1739")
        self.order(self.other, "sales", account=first["account"], amount=500, pin="1739")
        self.chain.wait_booked()  # HQ erases no member who has value, but no card
        self.chain.tribctl("member", "forget", first["account"], "--reason", "the member asked")
        self.assertEqual([(x["state"], x.get("account")) for x in self.take(row)], [("same", None)])
        self.assertNotEqual(self.call(self.host, "cards", card_no=row["card_no"])["account"], first["account"])
        self.prove()

    def test_the_tier_outlasts_a_review_and_nobody_is_a_new_customer(self):
        rules = {"name": "r", "tiers": [{"name": "gold", "reach": {"spent": 100000, "days": 365}, "days": 365}],
                 "account_types": [{"name": "default"}],
                 "prices": [{"id": "gold", "tiers": ["gold"], "type": "percentage", "value": 10}],
                 "promotions": [{"id": "welcome", "type": "fixed", "value": 300, "when": {"first_purchase": True}}]}
        version = self.hq("rules", 201, rules=rules)["version"]
        wait_until(lambda: self.chain.health(self.host)["rules_version"] == version)
        card = self.number()
        account = self.take({"card_no": card, "store": self.code, "principal": 9000, "tier": "gold",
                             "tier_until": "2099-01-01"})[0]["account"]
        self.chain.sql("INSERT INTO trib.tier_review_due (account) SELECT account FROM trib.account"
                       " ON CONFLICT DO NOTHING")
        self.top_up(self.host, card, 1)
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.tier_review_due"))
        self.chain.wait_at_rest(self.host)
        self.assertEqual([(x["account"], x["until"]) for x in self.at_hq("GET", "tiers/accounts?tier=gold")["items"]],
                         [(account, "2099-01-01")])
        tea = [{"sku": "tea", "qty": 1000, "amount": 1000}]
        self.assertEqual(self.order(self.host, "sales", card_no=card, lines=tea)["payable"], 900)
        self.prove()
