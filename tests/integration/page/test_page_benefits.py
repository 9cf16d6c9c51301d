"""The member's page says what tiers, coupons, points and top-ups give, and a store's till then gives just that.

tests/unit/common/io/test_offer_words.c has the words of each kind of rule and condition."""

import json
import pathlib
import re

import pytest

from console_case import open_browser
from harness import wait_until
from member_page import PIN
from page_browser import Phone
from payment_case import PaymentCase
from tier_rules import publish

CATALOG = """sku,name,name_en,category,category_name,category_name_en,price_yuan,points,stores
TART,蛋挞,Egg tart,c1,蛋糕,cakes,6.50,150,
LATTE,拿铁,Latte,c2,咖啡,coffee,24,,
LATTE,拿铁,Latte,c2,咖啡,coffee,24,10,ONLINE
BAG,帆布袋,Tote bag,c3,周边,goods,30,6000,
"""
CAKE = {"id": "p1", "name": "蛋糕券", "name_en": "Cake coupon", "group": "coupon", "type": "fixed", "stores": ["0101"],
        "categories": ["c1"], "steps": [{"min": 12800, "value": 2000}], "issue": {"days": 60}}
COFFEE = {"id": "p2", "name": "下午茶饮券", "name_en": "Afternoon coffee", "group": "coupon", "type": "percentage",
          "value": 30, "sku": ["LATTE"], "max_value": 1000, "issue": {"days": 90}}
RULES = {
    "name": "bakery", "account_types": [{"name": "default"}, {"name": "staff"}], "counter": {"catalog": "catalog.csv"},
    "tiers": [{"id": "t1", "name": "金卡", "name_en": "Gold", "reach": {"top_up": 100000}, "days": 365},
              {"id": "t2", "name": "钻石卡", "name_en": "Diamond", "reach": {"spent": 60000, "days": 365}}],
    "prices": [{"id": "r1", "name": "金卡 8.8 折", "name_en": "Gold price", "type": "percentage", "value": 12,
                "tiers": ["t1"]},
               {"id": "r2", "type": "percentage", "value": 15, "tiers": ["t2"]},
               {"id": "r0", "type": "percentage", "value": 5, "tiers": ["t2"]},
               {"id": "r3", "type": "percentage", "value": 40, "account_types": ["staff"]}],
    "promotions": [CAKE, COFFEE],
    "points": [{"id": "points", "points": 1, "per": 100}, {"id": "x2", "multiplier": "2", "when": {"birthday": True}}],
    "points_pay": {"points": 100, "value": 100, "max_percent": 30},
    "top_ups": [{"id": "ladder", "expires_days": 365,
                 "steps": [{"paid": 20000, "bonus": 1500}, {"paid": 30000, "bonus": 3000},
                           {"paid": 50000, "bonus": 6000}, {"paid": 100000, "bonus": 15000}]}],
    "packages": [{"id": "k1", "name": "拿铁 10 杯卡", "name_en": "Ten lattes", "sku": "LATTE", "uses": 10, "list": 2400,
                  "price": 19900, "valid_days": 730}],
    "memberships": [{"id": "m1", "name": "金卡年卡", "name_en": "A year of Gold", "tier": "t1", "months": 12,
                     "price": 12800}]}
TARTS = {"sku": "TART", "category": "c1", "qty": 40000, "amount": 26000}


@pytest.mark.slow
class Benefits(PaymentCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        pathlib.Path(cls.chain.dir, "catalog.csv").write_text(CATALOG, "utf-8")
        publish(cls.chain, RULES)

    def give(self, member, rule):
        self.chain.tribctl("coupon", "give", rule["id"], member["account"], "--reason", "a test")

    def sell(self, member, **sale):
        answer = self.till("/v1/sales", {"card_no": member["card_no"], "pin": PIN, **sale})
        self.chain.wait_booked()
        return answer

    def wait_for(self, visitor, path, text):
        try:
            wait_until(lambda: text in visitor.get(path).text)
        except AssertionError:
            self.assertIn(text, visitor.get(path).text)
        return visitor.get(path).text

    def test_the_distance_to_the_next_tier_is_exact_after_a_refund(self):
        member = self.card(90000)
        visitor = self.sign_in(member)
        sale = self.sell(member, amount=30000)
        self.till("/v1/refunds", {"of": {"txn": sale["txn"]}, "amount": 1025})

        before = self.wait_for(visitor, "/benefits", "Spend ¥310.25 more to reach Diamond")
        self.sell(member, amount=31024)
        self.wait_for(visitor, "/benefits", "Spend ¥0.01 more")
        self.sell(member, amount=1)
        after = self.wait_for(visitor, "/benefits", "Diamond Your tier")

        self.assertIn("Top up ¥1,000 at once to reach Gold Then: 12% off · All articles", before)
        self.assertEqual(re.findall(r"\d+% off|to reach", after), ["15% off"])
        self.assertIn(f"Back to: Stored value ¥10.25 Original receipt {sale['txn']}", visitor.get("/history").text)

    def test_points_show_what_they_pay_and_what_the_member_s_store_gives_for_them(self):
        member = self.card(19000)
        self.sell(member, amount=15000)
        visitor = self.sign_in(member)

        text = visitor.get("/benefits").text

        self.assertIn("You have 150 100 points pay ¥1 At most 30% of a purchase Egg tart 150 points · worth ¥6.50"
                      " In store Tote bag 6000 points · 5850 to go", text)
        self.assertIn("/benefits#points", visitor.get("/").html)
        self.sell(member, lines=[{**TARTS, "qty": 1000, "amount": 650}], use_points=100)
        self.assertIn("Paid with points -¥1 ", visitor.get("/history").text)

    def test_large_rules_show_a_coupon_of_a_store_that_has_yet_to_open(self):
        member, file = self.card(), pathlib.Path(self.chain.dir, "large.json")
        self.give(member, CAKE)
        self.chain.tribctl("store", "enroll", "0177", "--region", "1", "--reason", "a test")
        self.addCleanup(publish, self.chain, RULES)
        file.write_text(json.dumps({**RULES, "promotions": [{**CAKE, "stores": ["0177"]}]}) + " " * 2200000, "ascii")

        self.chain.publish_rules(file)

        self.wait_for(self.sign_in(member), "/coupons", "Only at 0177")

    def test_a_coupon_has_the_terms_of_the_rules_in_force_and_what_is_not_set_up_is_hidden(self):
        member = self.card()
        self.give(member, CAKE)
        visitor = self.sign_in(member)
        self.addCleanup(publish, self.chain, RULES)

        first = visitor.get("/coupons").text
        publish(self.chain, {**RULES, "promotions": [{**CAKE, "steps": [{"min": 8800, "value": 3700}]}]})
        changed = visitor.get("/").text
        publish(self.chain, {"name": "plain", "account_types": [{"name": "default"}]})

        self.assertRegex(first, "¥20 from ¥128 Cake coupon Only cakes · Only at .* Valid until")
        self.assertIn("Cake coupon · ¥37 off from ¥88", changed)
        self.assertIn("Cake coupon The offer has ended", visitor.get("/coupons?kind=ended").text)
        self.assertIn("There are no offers now", visitor.get("/benefits").text)
        for path in ("/", "/benefits", "/coupons"):
            self.assertNotRegex(visitor.get(path).html, 'Cake|extra|#points|#packages|/tiers|/memberships|/coupon"')

    def test_a_coupon_ends_with_its_rule_if_that_end_is_moved_before_its_own(self):
        member = self.card()
        self.give(member, CAKE)
        visitor = self.sign_in(member)
        self.addCleanup(publish, self.chain, RULES)
        self.set_time(12)
        publish(self.chain, {**RULES, "promotions": [{**CAKE, "ends_at": f"{self.now:%F}T15:00"}]})

        before = visitor.get("/").text
        self.set_time(16)

        self.assertRegex(before, "Coupons 1 .* Cake coupon .* 15:00 Last day today")
        self.assertIn("Coupons 0", visitor.get("/").text)
        self.assertNotIn("Cake", visitor.get("/coupons").text)
        self.assertIn("Cake coupon The offer has ended", visitor.get("/coupons?kind=ended").text)

    def test_the_history_names_things_and_has_only_one_s_own_receipts(self):
        member = self.card(100000)
        self.give(member, CAKE)
        sale = self.sell(member, lines=[TARTS], coupons=[CAKE["id"]])
        visitor, other = self.sign_in(member), self.sign_in(self.card())

        text = self.wait_for(visitor, "/history", "Tier changed · Gold")

        self.assertIn("Coupon received · Cake coupon", text)
        self.assertIn("Egg tart × 40 ¥260 Gold price -¥31.20 Cake coupon -¥20 Paid by: Stored value ¥208.80"
                      f" Receipt {sale['txn']}", text)
        self.assertEqual(re.findall(r"Paid by: \w+", visitor.get("/history?kind=top_ups").text), ["Paid by: Cash"])
        self.assertIn("Cake coupon Used on", visitor.get("/coupons?kind=ended").text)
        self.assertNotIn("Receipt", other.get("/history?cursor=999_0_0_0").text)

    def test_a_question_about_a_receipt_begins_with_its_number(self):
        member = self.card(100000)
        sale = self.sell(member, lines=[TARTS])
        visitor = self.sign_in(member)

        form = visitor.get(visitor.get("/history?kind=sales").link("Ask about it"))

        self.assertIn(f">Receipt {sale['txn']}: </textarea>", form.html)
        self.assertIn("></textarea>", visitor.get("/tickets?txn=Close+my+account").html)

    def test_long_receipts_make_more_pages_and_none_is_lost(self):
        member = self.card(10000)
        lines = [{"sku": f"<b>{n:040}", "qty": 1000, "amount": 1} for n in range(101)]
        sold = [self.sell(member, lines=lines)["txn"] for _ in range(6)]
        visitor = self.sign_in(member)

        pages = [visitor.get("/history?kind=sales")]
        while "Earlier" in pages[-1].text:
            pages.append(visitor.get(pages[-1].link("Earlier")))

        text = " ".join(page.text for page in pages)
        self.assertEqual(re.findall(r"Receipt (\S+)", text), sold[::-1])
        self.assertEqual(re.findall(r"Balance ¥(\S+)", text), ["93.94", "94.95", "95.96", "96.97", "97.98", "98.99"])
        self.assertIn(f"<b>{99:040} × 1 ¥0.01 And 1 more", text)

    def test_a_top_up_gives_the_banner_s_bonus_and_its_result_reloads_until_it_is_credited(self):
        visitor = self.sign_in(self.card())
        first, offers = visitor.get("/").text, visitor.get("/top-up").text

        number = self.start(visitor, "500")
        waiting = visitor.get(f"/payment?number={number}")
        self.pay(number)
        self.wait_payment(number, state="credited")

        self.assertIn("Top up ¥500, get ¥60 extra", first)
        self.assertRegex(offers, "You get ¥1,150 With the tier Gold .* A year of Gold Gold for 12 months .* 12% off")
        self.assertEqual(waiting.refresh, "3")
        self.wait_for(visitor, waiting.path, "Credited ¥500 Bonus ¥60 Your balance ¥560 ")
        self.assertIsNone(visitor.get(visitor.get(waiting.path).refresh.partition("url=")[2]).refresh)
        self.wait_for(visitor, "/history", "Paid in ¥500 · Bonus ¥60 ")
        self.assertNotIn("extra", self.sign_in(self.card(450001)).get("/").text)  # above `balance_max`

    def test_usual_amounts_within_the_limits_join_fewer_than_four_rewarded_ones(self):
        """A card holds up to ¥5,000."""
        pages = [self.sign_in(self.card(yuan * 100)).get("/top-up") for yuan in (1, 4500, 4800, 4901, 4951)]

        self.assertEqual([page.values("amount") for page in pages], [
            ["200", "300", "500", "1000"], ["100", "200", "300", "500"], ["50", "100", "200"], ["50"], []])
        self.assertIn('value="200" checked', pages[2].html)
        self.assertIn("refund of what you have paid in and not spent", pages[0].text)

    def test_an_amount_that_gives_less_than_its_button_has_shown_needs_a_confirmation(self):
        visitor = self.sign_in(self.card())
        self.assertIn("""name=gifts_50000 value='{"bonus":6000,""", visitor.get("/top-up").html)

        pages = [visitor.post("/pay", amount="500", gifts_50000=f'{{"bonus":{bonus}}}') for bonus in (6000, 6001)]

        self.assertEqual([(page.status, "Pay now" in page.text) for page in pages], [(200, True), (409, False)])

    def test_offers_payments_and_balances_have_one_format(self):
        visitor = self.sign_in(self.card(100050))

        text = " ".join(page.text for page in (visitor.get("/top-up"), visitor.post("/pay", amount="1000")))

        self.assertRegex(text, r"Paid in ¥1,000\.50 .* ¥1,000 .* ¥1,000 A top-up")
        self.assertNotRegex(text, r"¥\d{4}|\.00")

    def test_a_typed_amount_counts_instead_of_the_chosen_one(self):
        visitor = self.sign_in(self.card())

        typed, wrong = (visitor.post("/pay", amount="500", other_amount=text) for text in ("12.5", "twelve"))

        self.assertIn("¥12.50 A top-up", typed.text)
        self.assertIn("Enter an amount", wrong.error)
        self.assertIn("can be up to ¥5,000", visitor.post("/top-up", other_amount="99999").text)

    @pytest.mark.extended
    def test_the_pages_fit_a_phone_and_a_row_opens_its_receipt(self):
        member, phone = self.card(100000), open_browser(self.chain, self.addCleanup, Phone)
        self.give(member, CAKE)
        self.give(member, COFFEE)
        self.till("/v1/top-ups", {"card_no": member["card_no"], "package": "k1", "paid": 19900, "tender": "cash"})
        self.sell(member, package="k1", uses=4)
        self.sell(member, lines=[TARTS, {"sku": "LATTE", "qty": 1000, "amount": 2400}])
        visitor = self.sign_in(member)
        self.wait_for(visitor, "/benefits", "Gold Your tier")

        for language in ("zh", "en"):
            phone.begin(self.public, language)
            phone.driver.add_cookie({"name": "member", "value": visitor.cookies["member"]})
            for name in ("benefits", "tiers", "coupons", "top-up"):
                phone.driver.get(f"{self.public}/{name}")
                phone.look(f"bakery-{name}")
            phone.submit("/top-up")
            self.assertIn("¥199", phone.look("bakery-quote"))
            phone.follow("/history")
            self.assertNotIn("× 40", phone.text)
            phone.find(".list summary").click()
            self.assertIn("× 40", phone.look("bakery-history"))
