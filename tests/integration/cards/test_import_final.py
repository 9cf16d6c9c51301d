"""When stores change over one by one, the export that brings a card's money replaces what earlier exports said, except
what was edited here since. Each test imports a card twice: first while its money stays in the old system."""

import pytest

from cards_case import CardsCase
from harness import wait_until

RULES = {"name": "r", "account_types": [{"name": "default"}, {"name": "staff"}],
         "tiers": [{"name": "silver", "reach": {"spent": 100000, "days": 365}, "days": 365},
                   {"name": "gold", "reach": {"spent": 900000, "days": 365}, "days": 365}]}


@pytest.mark.slow
class FinalExport(CardsCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.has_rules = False

    def setUp(self):
        self.code, self.host, self.other = "0101", self.chain.store("0101"), self.chain.store("0201")
        if not self.has_rules:
            self.hq("rules", 201, rules=RULES)
            type(self).has_rules = True

    def earlier(self, card=None, **fields):
        """Import a card on another store's evening. Returns its number and its account."""
        card = card or self.number()
        item, = self.take({"card_no": card, "store": "0101", "principal": 100, **fields}, store="0201")
        self.assertEqual(item["state"], "known", item)
        return card, item["account"]

    def final(self, card, **fields):
        item, = self.take({"card_no": card, "store": "0101", "principal": 500, **fields}, store="0101")
        self.assertEqual(item["state"], "taken", item)
        return item

    def member(self, account):
        found = self.hq(f"accounts/{account}/member/export")["member"]
        return [found.get(field) for field in ("name", "phone", "birthday")]

    def found(self, host, phone):
        return [x["account"] for x in self.call(host, "cards/search", 200, phone=phone)["accounts"]]

    def tier(self, account):
        """After a tier review, which must agree with the import."""
        query = f"SELECT tier FROM trib.account WHERE account = trib.parse_account('{account}')"
        imported = self.chain.sql(f"SELECT '=' || ({query})")
        self.chain.sql(f"INSERT INTO trib.tier_review_due (account) VALUES (trib.parse_account('{account}'))"
                       " ON CONFLICT DO NOTHING")
        self.booked_card(self.other, 1)  # a booking wakes the review
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.tier_review_due"))
        self.assertEqual(self.chain.sql(f"SELECT '=' || ({query})"), imported)
        return imported[0][0][1:]

    def test_the_final_export_blocks_a_lost_card_and_ends_only_an_export_s_block(self):
        lost, account = self.earlier()
        found, stolen = (self.earlier(blocked=True)[0] for _ in range(2))
        self.change(self.host, "link", "card_blocked", card_no=found, new_card_no=self.number())
        self.hq("cards/block", card_no=stolen)

        self.final(lost, blocked=True, last_used="2900-01-01")
        self.final(found, blocked=False)
        self.final(stolen, blocked=False)

        self.booked_card(self.other, 1)  # a store's booking wakes the tier review
        self.chain.wait_at_rest(self.host)
        self.sell(self.host, found, 1)
        self.sell(self.host, stolen, 1, "card_blocked")
        for host in (self.host, self.other):
            self.sell(host, lost, 1, "card_blocked")
        new = self.number()
        self.hq("cards/replace", card_no=lost, new_card_no=new)
        self.assertEqual(self.balance(account), (500, 0, 0))
        self.sell(self.other, new, 500)

    def test_a_whole_page_of_cards_is_blocked(self):
        rows = [{"card_no": self.number(), "store": "0101", "principal": 1, "blocked": True} for _ in range(250)]

        self.take(*rows)

        self.sell(self.host, rows[-1]["card_no"], 1, "card_blocked")

    def test_an_account_type_and_a_first_member_come_with_the_money(self):
        card, account = self.earlier(account_type="staff")
        opened = self.number()
        self.call(self.host, "cards", card_no=opened, account_type="staff")
        self.wait_for(self.host)
        kept = self.earlier(opened)[1]
        self.chain.tribctl("books", "check")

        self.final(card, member={"name": "周五"})
        self.final(opened)

        self.assertEqual([self.chain.sql("SELECT account_type, has_member FROM trib.account"
                                         f" WHERE account = trib.parse_account('{x}')") for x in (account, kept)],
                         [[["default", "t"]], [["staff", "f"]]])
        self.chain.tribctl("books", "check")
        self.chain.tribctl("books", "check", "--full")

    def test_an_edit_made_here_stays(self):
        card, account = self.earlier(member={"name": "吴六", "phone": "13700130003"}, tier="gold")
        self.hq(f"accounts/{account}/member", phone="13700130004")
        self.chain.tribctl("tier", "set", account, "silver", "--until", "2999-01-01", "--reason", "a test")

        item = self.final(card, member={"name": "吴陆", "phone": "13700130005"}, tier="gold")

        self.assertNotIn("has_new_phone", item)
        self.assertEqual((self.member(account), self.tier(account)), (["吴陆", "13700130004", None], "silver"))
        self.assertEqual([self.found(self.other, f"1370013000{n}") for n in (3, 4, 5)], [[], [account], []])

    def test_an_edit_stays_when_the_card_is_merged_and_exported_again(self):
        card, member = self.number(), {"name": "冯八", "phone": "13700130011"}
        account = self.final(card, member=member)["account"]
        self.hq(f"accounts/{account}/member", phone="13700130012")
        self.hq(f"accounts/{account}/merge", into=self.account(self.booked_card(self.host, 1)))

        self.take({"card_no": card, "store": "0101", "principal": 500, "member": member})

        self.assertEqual(self.member(account), ["冯八", "13700130012", None])

    def test_an_export_without_a_member_removes_the_earlier_one(self):
        card, account = self.earlier(member={"name": "郑七", "phone": "13700130006"})

        self.final(card)

        self.assertEqual((self.member(account), self.found(self.other, "13700130006")), ([None] * 3, []))

    def test_only_the_export_with_the_money_replaces_the_member(self):
        card, account = self.earlier(member={"name": "赵四", "phone": "13700130001", "birthday": "1980-01-02"})
        self.earlier(card, member={"phone": "13700130009"})
        self.assertEqual(self.found(self.other, "13700130001"), [account])

        item = self.final(card, member={"name": "赵肆", "phone": "13700130002"})
        self.take({"card_no": card, "store": "0101", "principal": 500, "member": {"phone": "13700130009"}})

        self.assertTrue(item["has_new_phone"])
        self.assertEqual(self.member(account), ["赵肆", "13700130002", None])
        for host in (self.other, self.host):
            wait_until(lambda h=host: [self.found(h, f"1370013000{n}") for n in (1, 2, 9)] == [[], [account], []])

    def test_the_tier_goes_down_or_ends(self):
        (lower, lower_account), (none, none_account) = self.earlier(tier="gold"), self.earlier(tier="gold")

        self.final(lower, tier="silver", tier_until="2099-01-01")
        self.final(none)

        self.assertIn((lower_account, "2099-01-01"),
                      [(x["account"], x["until"]) for x in self.at_hq("GET", "tiers/accounts?tier=silver")["items"]])
        self.assertEqual([self.tier(lower_account), self.tier(none_account)], ["silver", ""])
        self.chain.tribctl("books", "check", "--full")
