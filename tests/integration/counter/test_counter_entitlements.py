"""Packages, memberships and coupons at the counter: in Chromium, a customer's orders run in turn, and each succeeds
once. What Payment has shown is what is booked.

TRIB_COUNTER_CARTS=1000 rings up that many random carts."""

import json
import os
import pathlib
import random
import unittest

import pytest

from clock_host import HAS_FAKETIME
from counter_case import CounterCase, OneClockChain
from counter_page import DESKTOP, HANDHELD
from counter_page_case import CATALOG, CUP, PAYMENT_CODE, RULES, TEA, PageCase, PageChain
from harness import wait_until
from tier_rules import publish

CARTS = int(os.environ.get("TRIB_COUNTER_CARTS", 10))
LONG_NAME = "<script>" + "茶" * 12 + "W" * 20
TEAS = {"id": "teas", "name": "Ten teas", "uses": 10, "list": 2000, "price": 15005, "min_price": 12000,
        "valid_days": 30, "sku": "TEA"}
OFFERS = {**RULES, "tiers": [{"name": "gold"}],
          "prices": [{"id": "gold-price", "tiers": ["gold"], "type": "percentage", "value": 50}],
          "packages": [TEAS, {"id": "long", "name": LONG_NAME, "uses": 2, "list": 500, "price": 900},
                       {"id": "dear", "name": "Lessons", "uses": 24, "list": 35000, "price": 720000}],
          "top_ups": [{"id": "ladder", "steps": [{"paid": 100000, "bonus": 10000}]}],
          "memberships": [{"id": "month", "name": "Gold month", "tier": "gold", "months": 1, "price": 2500}],
          "promotions": [{"id": "five", "name": "满50减5", "name_en": "¥5 off", "group": "coupon", "type": "fixed",
                          "steps": [{"min": 5000, "value": 500}], "issue": {"days": 30, "code": "SPRING27"}}]}


@pytest.mark.extended
class Visit(PageCase):
    rules = OFFERS

    @classmethod
    def make_chain(cls):
        return PageChain(stores=1, online_wait_ms=5000)

    def account(self, card):
        return self.till("POST cards/search", {"card_no": card})["accounts"][0]

    def orders(self, card):
        """(kind, package, amount) of the card's orders after its first top-up."""
        activities = self.till(f"GET accounts/{self.account(card)['account']}/activities")["activities"]
        return [(one["kind"], one.get("package"), one["amount"]) for one in reversed(activities)
                if one["kind"] in ("sale", "top_up")][1:]

    def member_with_teas(self, paid=50000):
        card = self.member(paid)
        self.till("POST top-ups", {"order_no": "P" + card, "card_no": card, "package": "teas", "paid": 15005,
                                   "tender": "cash"})
        return card

    def step(self, *keys):
        for key in keys:
            self.page.press(key)
            self.page.settle()

    def choose(self, name):
        """By keys, in the dialog of F9."""
        self.page.press("F9")
        self.page.see(name, "dialog")
        for _ in range(self.page.texts("dialog button span > b").index(name)):
            self.page.press("ArrowDown")
        self.page.press("Enter")

    def test_a_manager_pauses_ends_the_pause_extends_and_lets_a_membership_start_later(self):
        page, card = self.page, self.member_with_teas()
        sale = self.till("POST sales", {"order_no": "M" + card, "card_no": card, "membership": "month",
                                        "tenders": [{"type": "cash", "amount": 2500}]})
        start = sale["membership"]["last_day"]
        page.click("Members", "a")
        page.wait_for(".members")
        page.scan(card)

        for words, place in (("Pause · 9 days", ".pauses"), ("overlap", "dialog")):
            page.click("Pause")
            page.see("First day", "dialog")
            page.press("9", "Enter")
            page.see(words, place)
        page.resize(HANDHELD)
        self.addCleanup(page.resize, DESKTOP)
        page.look("pause", ["zh"])
        page.press("Escape")
        page.look("pauses", ["zh"])
        page.click("End early")
        page.see("Days count again", "dialog")
        page.press("Enter")
        page.click("Start later")
        page.see("Starts on", "dialog")
        page.js(f"const day = document.querySelector('dialog input'); day.value = '{start}';"
                " day.dispatchEvent(new Event('input'))")
        page.press("Enter")
        page.see(start + " – ", ".owned")
        page.click("Extend")
        page.see("Free days", "dialog")
        page.press("7")
        page.click("Ten teas", "dialog button")
        page.click("Confirm")
        page.see("Extension · 7 days · Ten teas", ".pauses")

        account = self.account(card)
        self.assertEqual([(x["first_day"], x["free"]) for x in account["pauses"]],
                         [(sale["business_day"], False), (sale["business_day"], True)])
        self.assertEqual(account["memberships"][0]["first_day"], start)

    def test_a_package_is_transferred_to_a_phone_number(self):
        page, giver, receiver = self.page, self.member_with_teas(), self.member()
        page.click("Members", "a")
        page.wait_for(".members")
        page.scan(giver)

        page.click("Transfer")
        page.see("10 left", "dialog")
        page.look("transfer-choice", ["zh"])
        page.press(giver, "Enter")
        page.see("are the same account", "dialog")
        page.js("document.querySelector('dialog input').select()")
        self.step("138" + receiver[-8:], "Enter")
        page.see("The giver confirms", "dialog")
        page.resize(HANDHELD)
        self.addCleanup(page.resize, DESKTOP)
        page.look("transfer-proof", ["zh"])
        page.press("Enter")

        page.see("It is transferred.")
        self.assertEqual(self.account(giver)["packages"], [])
        wait_until(lambda: [one["uses_left"] for one in self.account(receiver)["packages"]] == [10])

    def test_a_membership_a_package_its_use_and_goods_with_a_coupon_by_keys(self):
        page, card = self.page, self.member(pin="4826")
        page.scan(TEA)
        self.ring_up(card, CUP)

        self.choose("Claim a coupon")
        page.see("Code (type or scan it)")
        page.press("X1", "Enter")
        page.wait_for("dialog .refusal:not(:empty)")
        page.scan("SPRING27")
        page.see("¥5 off", ".discount")
        self.choose("Gold month")
        self.choose("Ten teas")
        page.press("*", "119", "Enter")
        page.see("The price must be within ¥120.00 – ¥150.05.")
        page.js("document.querySelector('dialog input').select()")
        page.press("130.05", "Enter")
        self.choose("Ten teas")  # the use, which marks the tea
        page.see("Ten teas · 1 use", ".lines .use")
        page.see("¥214.33", ".charge")  # the cup already has the new tier's price
        page.look("entitlements")
        page.press("F9")
        page.look("entitlements-choice", ["zh"])
        page.press("Escape", " ")
        page.see("New membership · 20", ".visit")
        page.press("F1", "130", "Enter")
        page.see("Too little: ¥0.05 is missing.")
        page.look("visit-payment")
        page.click("¥150")
        page.press("Enter")
        page.see("Card's PIN")
        page.press("4826", "Enter")
        page.see("¥19.95", ".paid .change")
        page.see("¥214.33", ".paid .figure")
        page.see("9 left", ".paid")
        kept = json.dumps([self.drafts(), page.js("return [localStorage, sessionStorage]")], ensure_ascii=False)
        page.look("visit-paid", ["zh"])
        self.next_sale()

        kinds, amounts = [one[:2] for one in self.orders(card)], [one[2] for one in self.orders(card)]
        self.assertEqual(kinds, [("sale", None), ("top_up", "teas"), ("sale", "teas"), ("sale", None)])
        self.assertEqual(amounts, [2500, 13005, 2000, 5928])
        self.assertEqual((self.account(card)["coupons"], self.drafts()), ([], []))
        for secret in (card[-8:], "陈思雨", '"4826"'):
            self.assertNotIn(secret, kept)

    def test_the_balance_pays_for_a_package_alone_or_with_cash(self):
        page = self.page
        self.addCleanup(page.resize, DESKTOP)

        for balance, keys, stored in ((50000, [], "¥150.05"), (10000, ["F1"], "¥100.00")):
            card = self.member(balance, pin="4826")
            page.scan(card)
            page.wait_for(".entitlements")
            self.choose("Ten teas")
            self.step(" ", "F7", *keys)
            page.see(stored, ".share .amount")
            if keys:
                page.resize(HANDHELD)
                page.look("package-from-balance", ["zh"])
                page.resize(DESKTOP)
            page.press("Enter")
            page.see("Card's PIN")
            page.press("4826", "Enter")

            page.see("10 left", ".paid")
            self.assertIn(stored, page.texts(".paid .figures dd"))
            self.next_sale()
            self.assertEqual((self.orders(card), self.account(card)["balance"]["principal"]),
                             ([("top_up", "teas", 15005)], max(0, balance - 15005)))

    def test_by_touch_each_order_succeeds_once_despite_faults(self):
        page, card = self.page, self.member_with_teas()
        page.resize(HANDHELD)
        page.cdp("Emulation.setTouchEmulationEnabled", enabled=True)
        self.addCleanup(page.resize, DESKTOP)
        self.addCleanup(page.cdp, "Emulation.setTouchEmulationEnabled", enabled=False)
        self.ring_up(card, CUP)

        for _ in range(2):
            page.tap("Ten teas", ".entitlements b")
        page.tap("More")
        page.tap(LONG_NAME, "dialog b")
        page.see("¥137.55", ".charge")
        page.look("handheld-entitlements", ["zh"])
        page.tap(None, ".charge")
        page.tap("Alipay")
        page.look("handheld-package", ["en"])
        page.lose("POST /v1/top-ups", "answer", 1000)
        page.tap("Complete")
        wait_until(lambda: page.js("return network.hits"))
        page.reload()
        page.lose("DELETE /v1/drafts", "request")
        page.tap("Go on: Ten teas")
        wait_until(lambda: page.js("return network.hits"))
        page.reload()  # with the paid draft and the next one
        page.tap("Go on: Ten teas")
        page.wait_for(".tiles")
        page.see("¥128.55", ".charge")
        page.tap(None, ".charge")
        page.see("Scan the card to use its package.")
        page.scan(card)
        page.see("8 left after this")
        page.see("¥128.55", ".share")
        page.lose("POST /v1/sales", "answer")
        page.tap("Complete", times=2)
        page.see("¥137.55", ".paid .figure")
        page.look("handheld-visit-paid", ["zh"])
        page.tap("Next sale")
        page.settle()

        self.assertEqual(self.orders(card)[1:],
                         [("top_up", "long", 900), ("sale", "teas", 4000), ("sale", None, 12855)])
        self.assertEqual(self.drafts(), [])

    def test_offline_a_package_is_used_and_a_coupon_at_hq_is_named(self):
        page, card = self.page, self.member_with_teas()
        self.chain.wait_booked()
        self.till("POST coupons/claim", {"order_no": "C" + card, "card_no": card, "code": "SPRING27"})
        self.chain.cut(self.host, "reset")
        self.addCleanup(self.chain.wait_healed, self.host)
        self.addCleanup(self.chain.heal, self.host)
        page.see("No connection to the relay since")

        self.ring_up(card, CUP)
        self.choose("¥5 off")
        page.see("The coupon cannot be fetched while offline.")
        page.see("¥123.55", ".charge")
        page.press("-")
        self.choose("Ten teas")
        page.press("+", " ")
        page.see("8 left after this")
        page.press("Enter")
        self.next_sale()

        self.assertEqual(self.orders(card)[1:], [("sale", "teas", 4000)])

    def test_a_package_that_is_added_after_an_attempt_bars_it_or_follows_it(self):
        page = self.page

        for is_late in (True, False):
            card = self.member()
            self.to_payment(card)
            page.lose("POST /v1/sales", "request", 1000)
            page.press("Enter")
            wait_until(lambda: page.js("return network.hits"))
            page.reload()
            page.click("Pay again")
            page.press("Escape")
            page.settle()
            attempt = {"order_no": self.drafts()[0]["order_no"], "card_no": card,
                       "lines": [{"sku": "TEA", "qty": 1000}]}
            page.lose("DELETE /v1/drafts", "slow")
            self.choose("Ten teas")
            wait_until(lambda: page.js("return network.hits"))
            if not is_late:
                self.manager.expect(201, "POST sales", attempt)
            page.js("network.deliver()")

            if is_late:
                wait_until(lambda: [draft["verb"] for draft in self.drafts()] == ["top_up"])
                self.manager.expect("order_cancelled", "POST sales", attempt)
            else:
                page.click("Go on: Ten teas")
                page.see("New package", ".visit")
                page.press("Escape")
            self.discard()
            self.assertEqual((len(self.sales(card)), self.drafts()), (0 if is_late else 1, []))

    def test_cash_is_confirmed_once_and_other_tenders_for_each_order(self):
        for keys, tender, change in ((["F1", "200", "Enter"], "cash", ["¥20.00"]),
                                     (["F2", "Enter", "Enter", "F2", "Enter", "F2", "Enter"], "wechat", [])):
            card = self.member(500)
            self.ring_up(card)
            self.choose("Gold month")
            self.choose("Ten teas")
            self.step("*", "150", "Enter", " ", *keys[:-1])
            self.assertEqual(self.orders(card), [])

            self.step("Enter")

            self.page.see("¥185.00", ".paid .figure")
            self.assertEqual(self.page.texts(".paid .change b"), change)
            self.assertEqual(self.sales(card), [[("stored_value", 500), (tender, 2000)], [(tender, 1000)]])
            self.assertEqual(self.orders(card)[1], ("top_up", "teas", 15000))
            self.next_sale()

    def test_cash_for_later_orders_outlasts_a_reload(self):
        page, card = self.page, self.member(100)
        self.ring_up(card)
        self.choose("Gold month")
        self.step(" ", "F1", "50")
        page.lose("POST /v1/sales", "answer", 1000)
        page.press("Enter")
        wait_until(lambda: page.js("return network.hits"))

        page.reload()
        page.click("Go on: articles")
        page.see("Received", ".shares")
        self.step("Enter")

        page.see("¥16.00", ".paid .change")
        self.assertEqual(self.sales(card), [[("stored_value", 100), ("cash", 2400)], [("cash", 1000)]])
        self.next_sale()

    def test_a_cancel_of_the_first_order_names_the_cash_for_the_later_ones(self):
        page, card = self.page, self.member(100)
        self.ring_up(card)
        self.choose("Gold month")
        self.step(" ", "F1")
        page.lose("POST /v1/sales", "answer", 1000)
        page.press("Enter")
        wait_until(lambda: page.js("return network.hits"))
        page.reload()
        page.see("Go on: articles")

        page.js("return pageModule('api').then(api => api.call('POST', ...arguments))",
                f"/orders/{self.drafts()[0]['order_no']}/cancel", {"verb": "sale"})

        page.see("Hand back, or enter again: Cash ¥10.00", "dialog")
        page.press("Escape")

    def test_cash_is_recorded_as_shown_if_its_rounding_changes_and_a_repeat_is_noticed(self):
        page, card = self.page, self.member(100)
        self.till("POST sales", {"order_no": "S" + card, "card_no": card, "amount": 12855,
                                 "tenders": [{"type": "wechat", "amount": 12855}]})
        self.to_payment(card, CUP)
        self.step("F1", "Enter")
        page.see("Charge the same amount again?")
        self.step("Escape")
        self.chain.publish_catalog(CATALOG, {**OFFERS, "counter": {"catalog": "catalog.csv"}})
        self.addCleanup(page.reload)
        self.addCleanup(self.chain.publish_catalog, CATALOG, OFFERS)
        page.wait_for(".new-total")

        self.step("Enter")

        page.see("¥127.50", ".shares")
        self.assertEqual(len(self.sales(card)), 1)
        page.press("Escape")
        self.discard()

    def test_each_use_credits_the_employee_of_its_line_even_if_it_was_chosen_first(self):
        page, card = self.page, self.member_with_teas()
        page.scan(card)
        page.see("Ten teas", ".entitlements")
        for name in ("王芳", "周敏"):
            self.choose("Ten teas")
            page.scan(TEA)
            page.press("/")
            page.click(name, "dialog button")
        page.settle()
        page.see("¥0.00", ".charge")

        self.step(" ", "Enter")

        page.see("8 left", ".paid")
        day = self.manager.expect(200, "GET days/" + self.chain.health(self.host)["business_day"])
        self.assertEqual({one["staff"]: one["sales"] for one in day["staff"] if one["staff"]}, {"1": 2000, "2": 2000})
        self.assertEqual(self.orders(card)[1:], [("sale", "teas", 2000)] * 2)
        self.next_sale()

    @pytest.mark.timeout(600 + 10 * CARTS)
    def test_the_order_of_the_cashier_s_steps_does_not_change_what_is_due(self):
        cards, prices = [self.member_with_teas(paid) for paid in (1234, 50000)], {TEA: 2000, CUP: 12855, "A6": 700}
        self.chain.wait_booked()
        for card in cards:
            self.till("POST coupons/claim", {"order_no": "C" + card, "card_no": card, "code": "SPRING27"})
        self.page.js(pathlib.Path(__file__).with_name("counter_carts_probe.js").read_text("utf-8"))

        def ring_up(dice, card, steps):
            """In a random order, but the card comes before all that needs a member."""
            steps = dice.sample(steps, len(steps))
            first = next((at for at, step in enumerate(steps) if step[0] not in ("scan", "discount")), len(steps))
            steps.insert(dice.randint(0, first), ["scan", card])
            return self.page.js("return ringUp(arguments[0])", steps)

        for seed in range(CARTS):
            dice = random.Random(seed)
            codes = dice.choices([TEA, *prices], k=dice.randint(1, 7))
            card, uses = dice.choice(cards), dice.randint(0, 3)
            steps = [["scan", code, *dice.choice([[], ["1"], ["2"]])] for code in codes] + [["use", "Ten teas"]] * uses
            steps += dice.sample([["buy", "Gold month"], ["buy", LONG_NAME], ["coupon", "¥5 off"],
                                  ["discount", dice.randint(1, 30)]], dice.randint(0, 4))

            one, other = (ring_up(dice, card, steps) for _ in range(2))

            self.assertEqual(one, other, seed)
            self.assertEqual((one["listed"], sum(n for _, n in one["uses"])),
                             (sum(map(prices.get, codes)) - 2000 * min(uses, codes.count(TEA)), uses), seed)

    def test_a_refusal_comes_before_the_tenders(self):
        page, card = self.page, self.member(100)
        self.ring_up(card)
        self.choose("Lessons")
        page.see("5,000", ".cart .refusal")

        self.step(" ", "F2", "Enter")

        page.see("5,000", ".payment .refusal")
        self.assertEqual((page.texts(".entry"), self.drafts()[0]["data"]["order"]["received"]), ([], []))
        page.press("Escape")
        self.discard()

    def test_the_amount_that_was_shown_is_received_and_a_new_total_needs_confirming(self):
        page, card = self.page, self.member(100)
        self.to_payment(card)
        self.step("F2")
        self.chain.publish_catalog(CATALOG.replace("tea,20,", "tea,23,"), OFFERS)
        self.addCleanup(page.reload)
        self.addCleanup(self.chain.publish_catalog, CATALOG, OFFERS)
        page.see("The total has changed from ¥20.00 to ¥23.00.")
        page.look("new-total", ["zh"])

        self.step("Enter", "F1", "Enter")
        self.assertEqual(self.sales(card), [])
        self.step("F8", "F1", "Enter")

        self.next_sale()
        self.assertEqual(self.sales(card), [[("stored_value", 100), ("wechat", 1900), ("cash", 300)]])

    def test_change_that_was_due_before_a_new_total_is_given_once(self):
        page, card = self.page, self.member(100)
        self.to_payment(card)
        self.step("F1", "100")
        self.chain.publish_catalog(CATALOG.replace("tea,20,", "tea,23,"), OFFERS)
        self.addCleanup(page.reload)
        self.addCleanup(self.chain.publish_catalog, CATALOG, OFFERS)
        page.see("The total has changed")

        self.step("Enter")
        page.see("Give the change of ¥81.00 now.")
        self.step("F8", "F1", "5", "Enter")

        page.see("¥2.00", ".paid .change")
        self.next_sale()
        self.assertEqual(self.sales(card), [[("stored_value", 100), ("cash", 1900), ("cash", 300)]])

    def test_after_a_payment_code_enter_alone_confirms_nothing(self):
        page, card = self.page, self.member(100)
        self.to_payment(card)
        self.step("F2")
        page.scan(PAYMENT_CODE)
        page.scan("6921168509256")  # an unknown article is no reference

        self.step("Enter", "Enter")

        self.assertEqual(self.sales(card), [])
        page.click("Yes, it has arrived")
        self.next_sale()
        self.assertEqual(self.sales(card), [[("stored_value", 100), ("wechat", 1900)]])

    def test_received_cash_is_not_held_and_does_not_pass_to_the_next_shift(self):
        page = self.page
        self.to_payment(self.member(100))
        self.step("F1", "10")
        page.click("Take this as a part")
        page.see("Received", ".shares")

        self.step("Escape", "F8")
        page.see("cannot be held", ".notice")
        page.click("Shift")
        page.click("Count and close")
        self.step("10", "Enter")

        page.see("An unfinished order has received Cash ¥10.00.", "dialog")
        self.assertEqual([draft["held"] for draft in self.drafts()], [False])
        page.press("Escape")
        page.click("Sell")
        self.discard()

    def test_a_deposit_for_a_cake_is_a_top_up_without_bonus(self):
        page, card = self.page, self.member(100)
        self.ring_up(card, CUP)
        page.press("F6")
        page.see("+ ¥100", ".top-up")

        self.step("F9", "1000", "F1")
        page.look("deposit", ["zh"])
        self.step("Enter")

        page.see("The deposit is on the card", ".paid")
        page.see("¥1,001.00", ".cart .member")
        self.assertEqual(self.account(card)["balance"], {"principal": 100100, "bonus": 0, "points": 0, "uses": 0})
        self.next_sale()
        self.discard()

    def test_a_held_order_shows_its_member_note_and_employee(self):
        page, card = self.page, self.member()
        self.ring_up(card)
        page.press("/")
        page.click("王芳", "dialog button")
        self.step("F3", "138 0013 8000", "Enter")
        page.see("A note cannot have a phone or card number.")

        self.step("Escape", "F3", "chair 3", "Enter", "F8", "F8")

        page.see("陈思雨 · chair 3", "dialog")
        page.see("Held · 王芳", "dialog")
        page.look("held-note", ["zh"])
        self.assertNotIn("陈思雨", json.dumps(self.drafts(), ensure_ascii=False))
        self.step("Enter")
        self.discard()


@unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
@pytest.mark.slow
class LastDay(CounterCase):

    @classmethod
    def make_chain(cls):
        return OneClockChain(stores=1)

    def test_a_manager_s_approval_serves_a_package_after_its_last_day(self):
        publish(self.chain, {"name": "teas", "account_types": [{"name": "default"}],
                             "packages": [{**TEAS, "valid_days": 1}]})
        card, (_, cashier) = self.card(), self.employee("sell")
        order = {"order_no": "P" + card, "card_no": card, "package": "teas"}
        sold = self.manager.expect(201, "POST top-ups", {**order, "paid": 15005, "tender": "wechat"})
        for clock in ("chain", "postgres"):
            self.chain.set_clock(clock, 3 * 86400)
        wait_until(lambda: self.chain.health(self.host)["business_day"] > sold["last_day"] and
                   self.chain.health(self.host)["mode"] == "normal", 60)

        error = cashier.expect("approval_required", "POST sales", order)

        self.assertEqual(error["right"], "manage")
        self.assertEqual(cashier.expect(201, "POST sales", {**order, **self.approval})["uses_left"], 9)
