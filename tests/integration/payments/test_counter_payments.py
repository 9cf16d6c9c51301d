"""One scan of a payment code pays at the counter. Chromium is a lane of a store that collects through the test
gateways. Each test compares what the gateways have kept with what the store has booked."""

import json

import pytest

from counter_case import PIN
from counter_page import DESKTOP, HANDHELD, PRINTER
from counter_page_case import CATALOG, RULES, TEA, PageCase
from harness import wait_until
from payment_gateways import Gateways
from store_payment_case import add_collecting

POT, CARD_PIN, PAYMENTS = "6900000000109", "4826", "POST /v1/payments"


@pytest.mark.extended
class CounterPayments(PageCase):
    catalog = CATALOG + f"POT,紫砂壶,Teapot,ware,100,{POT},\n"
    rules = {**RULES, "tiers": [{"name": "gold"}],
             "promotions": [{"id": "alipay", "type": "fixed", "tenders": ["alipay"], "walk_ins": True,
                             "steps": [{"min": 20000, "value": 500}]}],
             "top_ups": [{"id": "ladder", "steps": [{"paid": 30000, "bonus": 3000}]}],
             "packages": [{"id": "teas", "name": "Ten teas", "uses": 10, "list": 2000, "price": 15000, "sku": "TEA"}],
             "memberships": [{"id": "month", "name": "Gold month", "tier": "gold", "months": 1, "price": 2500}]}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.gateways = Gateways()
        cls.gateways.start()
        cls.addClassCleanup(cls.gateways.stop)
        add_collecting(cls.chain, cls.gateways, confirm_seconds=300)

    def setUp(self):
        super().setUp()
        self.wait_collecting()
        self.page.js(PRINTER, "browser")
        self.first_scan = len(self.gateways.scans)

    def wait_collecting(self):
        self.page.wait_for_answer("return pageModule('wallets').then(m => m.wallets().length === 2)")

    def scan_code(self, wallet="wechat", behaviour="instant", **more):
        code = self.gateways.payment_code(wallet, behaviour, **more)
        self.page.settle()
        self.page.scan(code)
        return code

    def charges(self):
        """The number of each charge that the gateways have got in this test."""
        return self.gateways.scans[self.first_scan:]

    def kept(self):
        return [self.gateways.kept(number) for number in self.charges()]

    def wait_kept(self, *amounts):
        wait_until(lambda: self.kept() == list(amounts), 120, f"the gateways keep {amounts}, which")

    def booked(self):
        """The tenders of the receipts that the result names."""
        self.page.wait_for(".paid")
        txns = self.page.texts(".paid .figures dd")[-1].split(", ")
        return [(one["type"], one["amount"], one.get("payment_ref")) for txn in txns
                for one in self.till(f"GET receipts/{txn}")["tenders"]]

    def step(self, *keys):
        for key in keys:
            self.page.settle()
            self.page.press(key)

    def look(self, name):
        self.page.resize(HANDHELD)
        self.page.look(name, ("zh",))
        self.page.resize(DESKTOP)

    def begin_waiting(self):
        """Returns the number of a payment that the customer has yet to confirm."""
        before = len(self.charges())
        self.scan_code(behaviour="confirm")
        self.page.wait_for(".waiting")
        return wait_until(lambda: [one for one in self.charges()[before:] if one in self.gateways.orders])[0]

    def begin_top_up(self, card):
        self.page.click("Members")
        self.page.wait_for(".members")
        self.page.scan(card)
        self.page.see("陈思雨")
        self.step("F6", "ArrowRight")

    def end_top_up(self):
        self.page.wait_for(".overview")
        self.page.click("Sell")
        self.page.wait_for(".tiles")

    def confirm_void(self):
        self.page.see("Do not pay it out", "dialog")
        self.assertEqual(len(self.page.texts("dialog .actions button")), 1)
        self.page.click("OK")

    def paper_with(self, words):
        return self.page.wait_for_answer("return papers.find(text => text.includes(arguments[0]))", words)

    @pytest.mark.quick
    def test_case_1_a_code_that_is_scanned_three_times_pays_once_and_is_kept_nowhere(self):
        page = self.page
        page.scan(POT)

        code = self.scan_code(coupon=500)
        page.scan(code)
        page.wait_for(".paid")
        page.scan(code)
        page.settle()

        self.assertEqual((self.booked(), self.kept()), ([("wechat", 10000, *self.charges())], [10000]))
        self.assertEqual(page.texts(".paid .banner, .missed, .notice p"), [])
        self.assertNotIn(code, json.dumps([self.drafts(), page.js(
            "return [localStorage, sessionStorage, location.href, document.body.innerHTML,"
            " performance.getEntries().map(one => one.name)]")]))
        self.next_sale()

    @pytest.mark.slow
    def test_enter_waits_for_the_scan_of_a_sale_and_of_a_top_up(self):
        page = self.page
        page.scan(POT)
        self.step(" ", "F2", "Enter")
        page.see("Nothing is paid yet", ".refusal")
        page.look("awaiting-scan")
        self.look("awaiting-scan-handheld")
        self.scan_code()
        sold = self.booked()
        self.next_sale()

        self.begin_top_up(self.member(100))
        self.step("F3", "Enter")
        page.see("Nothing is paid yet", ".refusal")
        self.look("top-up-awaiting-scan")
        self.scan_code("alipay")

        self.assertEqual(sold + self.booked(), [("wechat", 10000, self.charges()[0]),
                                                ("alipay", 30000, self.charges()[1])])
        page.press(" ")
        self.end_top_up()

    @pytest.mark.slow
    def test_recorded_money_is_shown_apart_from_collected_money(self):
        page = self.page
        page.click("Shift")
        self.step(" ", "0", "Enter")
        page.see("Counted", ".slip")
        page.open_shift()
        page.click("Sell")
        page.scan(POT)
        self.step(" ", "F2", "30")
        page.click("Record only")
        page.see("¥70.00", ".due")

        self.scan_code()

        page.wait_for(".paid")
        self.assertEqual(page.texts(".paid .figures dt")[:2], ["WeChat Pay (recorded only)", "WeChat Pay"])
        self.paper_with("WeChat Pay (recorded only) 30.00 WeChat Pay 70.00")
        self.next_sale()
        page.click("Orders")
        page.see("WeChat Pay (recorded only) + WeChat Pay", ".day")
        page.click("Shift")
        self.step(" ", "0", "Enter")
        self.paper_with("(scanned)")
        page.see("WeChat Pay (scanned)\n¥70.00\nWeChat Pay (recorded only)\n¥30.00", ".cashless")
        page.look("slip-recorded")
        page.open_shift()
        page.click("Sell")

    def test_a_declined_code_shows_its_reason_and_the_next_one_pays_when_the_customer_confirms(self):
        page = self.page
        page.scan(POT)
        self.scan_code("alipay", "poor")
        page.see("Alipay ¥100.00 was not collected", ".last-payment")
        page.see(self.drafts()[0]["payments"][0]["message"]["en"], ".last-payment")
        self.look("declined")
        page.click("Record only")
        page.see("Has the money arrived?")
        page.press("Escape")

        number = self.begin_waiting()
        self.gateways.pay(number)

        self.assertEqual((self.booked(), self.kept()), ([("wechat", 10000, number)], [0, 10000]))
        self.next_sale()

    def test_a_unionpay_code_is_sent_to_the_terminal_and_another_wallet_still_pays(self):
        self.page.scan(POT)
        self.page.settle()

        self.page.scan("6212345678901234567")
        self.page.see("If this is a UnionPay code, nothing was charged")
        self.scan_code()

        self.assertEqual(self.booked(), [("wechat", 10000, *self.charges())])
        self.next_sale()

    def test_a_price_that_depends_on_the_wallet_is_confirmed_before_the_charge(self):
        self.page.scan(POT)
        self.page.scan(POT)

        code = self.scan_code("alipay")
        self.page.see("from ¥200.00 to ¥195.00", ".new-total")
        self.page.scan(code)
        self.step("F8")
        self.assertEqual(self.charges(), [])
        self.page.scan(code)

        self.assertEqual((self.booked(), self.kept()), ([("alipay", 19500, *self.charges())], [19500]))
        self.next_sale()

    def test_two_codes_and_cash_pay_a_sale_whose_refund_hands_out_only_the_cash(self):
        page = self.page
        page.scan(POT)
        self.step(" ", "F2", "30")
        self.scan_code()
        page.see("¥70.00", ".due")
        self.step("F1", "20")
        page.click("Take this as a part")
        page.see("¥50.00", ".due")
        self.scan_code("alipay")
        self.assertEqual([one[:2] for one in self.booked()], [("wechat", 3000), ("cash", 2000), ("alipay", 5000)])

        page.scan(page.texts(".paid .figures dd")[-1])
        page.click("Cancel this order")
        page.see("Do not pay it out", "dialog")
        self.step("Escape", "*", "Enter")

        page.see("Refunded", ".paid")
        self.assertEqual((page.texts(".paid .handed dd"), sorted(page.texts(".to-payer dd"))),
                         (["¥20.00"], ["¥30.00", "¥50.00"]))
        self.paper_with("Back to the payer")
        self.look("refunded-to-payer")
        self.wait_kept(0, 0)
        page.press(" ")
        page.click("Sell")

    @pytest.mark.slow
    def test_the_payments_number_opens_a_receipt_that_shows_a_refused_refund(self):
        page = self.page
        page.scan(POT)
        self.scan_code()
        self.next_sale()
        (number,) = self.charges()
        self.gateways.faults[number] = "refuse"
        self.addCleanup(self.gateways.faults.clear)
        page.click("Orders")
        page.wait_for(".day")

        page.scan(number)
        page.wait_for(".receipt .lines li")
        self.step("*", "Enter")

        page.see("The merchant lacks the money", ".paid .payer-refunds")
        self.step(" ")
        page.see("Refund booked", ".day")
        page.see("Refused; will be retried", ".receipt .payer-refunds")
        page.look("refund-refused")
        self.look("refund-refused-handheld")
        txn = self.till(f"GET payments/{number}")["txn"]
        at_hq = self.manager.expect(200, "POST hq-calls", {"method": "GET",
                                                           "path": f"/v1/crm/payer-refunds?payment_ref={number}"})
        self.assertEqual(at_hq["txn"], txn)
        self.chain.sql(f"UPDATE crm.payment SET store = '0102' WHERE number = '{number}';"
                       f"UPDATE crm.refund SET store = '0102' WHERE payment = '{number}'")
        self.assertEqual(self.manager.expect(200, "POST hq-calls", {
            "method": "GET", "path": f"/v1/crm/payer-refunds?payment_ref={number}"}), {"txn": None, "refunds": []})
        self.step("Escape")
        page.click("Sell")

    def test_a_visit_needs_one_scan_for_each_order_that_takes_money(self):
        page, card = self.page, self.member(2500)
        page.scan(TEA)
        self.ring_up(card, POT)
        for name in ("Gold month", "Ten teas"):
            page.press("F9")
            page.click(name, "dialog b")
        page.click("Ten teas", ".cart .entitlements b")

        code = self.scan_code()
        page.see("¥100.00", ".due")
        page.settle()
        page.scan(code)
        page.see("This code was just used", ".refusal")
        self.scan_code("alipay")

        self.assertEqual([one[:2] for one in self.booked()],
                         [("stored_value", 2500), ("wechat", 15000), ("stored_value", 2000), ("alipay", 10000)])
        self.assertEqual((self.kept(), page.texts(".paid .banner")), ([15000, 10000], []))
        self.next_sale()

    @pytest.mark.slow
    def test_the_balance_pays_the_package_first_and_payment_names_the_next_scan(self):
        page, card = self.page, self.member(16000, pin=CARD_PIN)
        self.ring_up(card, POT)
        for name in ("Gold month", "Ten teas"):
            page.press("F9")
            page.click(name, "dialog b")
        self.step(" ", "F7")
        page.see("The next one charges ¥15.00: Gold month", ".next-scan")
        self.look("next-scan")

        self.scan_code()
        page.see("Card's PIN", "dialog")
        page.press(CARD_PIN, "Enter")
        page.see("¥100.00", ".due")
        self.scan_code()

        self.assertEqual([one[:2] for one in self.booked()],
                         [("stored_value", 1000), ("wechat", 1500), ("stored_value", 15000), ("wechat", 10000)])
        self.next_sale()

    @pytest.mark.slow
    def test_payment_asks_about_a_package_that_could_pay(self):
        page = self.page

        for key, left in (("Enter", (20000, 8)), ("F9", (16000, 10))):
            card = self.member(20000)
            self.till("POST top-ups", {"order_no": "P" + card, "card_no": card, "package": "teas", "paid": 15000,
                                       "tender": "cash"})
            page.scan(TEA)
            self.ring_up(card)
            self.step(" ")
            page.see("The member has a package for Oolong tea", ".package-offer")
            self.look("package-offer")

            self.step(key, "Enter")

            self.next_sale()
            account = self.till("POST cards/search", {"card_no": card})["accounts"][0]
            self.assertEqual((account["balance"]["principal"], account["packages"][0]["uses_left"]), left)

    def test_several_scans_need_one_pin(self):
        page, card = self.page, self.member(500, pin=CARD_PIN)
        self.till("POST top-ups", {"order_no": "P" + card, "card_no": card, "package": "teas", "paid": 15000,
                                   "tender": "cash"})
        self.ring_up(card, TEA)
        for name in ("Gold month", "Ten teas"):
            page.press("F9")
            page.click(name, "dialog h3:last-of-type ~ button b")
        self.step(" ")
        self.scan_code()
        page.see("First choose whether the package pays", ".refusal")
        self.step("Enter")

        self.scan_code()
        page.see("Card's PIN", "dialog")
        page.press(CARD_PIN, "Enter")
        page.see("¥150.00", ".due")
        self.scan_code()
        page.click("Charge again")  # the member has just bought the same package

        self.assertEqual([one[:2] for one in self.booked()],
                         [("stored_value", 500), ("wechat", 2000), ("wechat", 15000), ("stored_value", 2000)])
        self.next_sale()

    def test_one_scan_pays_a_membership_although_the_balance_could(self):
        self.page.scan(self.member())
        self.page.see("陈思雨")
        self.page.press("F9")
        self.page.click("Gold month", "dialog b")

        self.scan_code()

        self.assertEqual((self.booked(), self.kept()), ([("wechat", 2500, *self.charges())], [2500]))
        self.next_sale()

    def test_one_scan_pays_a_top_up(self):
        self.begin_top_up(self.member(100))

        self.page.scan(self.scan_code("alipay"))

        self.assertEqual((self.booked(), self.kept()), ([("alipay", 30000, *self.charges())], [30000]))
        self.page.see("¥331.00", ".paid")
        self.page.press(" ")
        self.end_top_up()

    def test_a_top_up_asks_before_it_charges_a_code_that_it_has_refused(self):
        self.begin_top_up(self.member(100))
        self.step("Backspace")
        code = self.scan_code()
        self.page.see("Choose or enter an amount", ".refusal")

        self.step("3")
        self.page.scan(code)

        self.page.see("Charge ¥3.00?", "dialog")
        self.step("Escape", "Escape")
        self.end_top_up()
        self.assertEqual(self.charges(), [])

    def test_a_scan_gets_a_new_quote_and_the_first_digits_of_its_repeat_are_no_amount(self):
        self.page.scan(POT)
        self.step(" ", "F2")
        self.page.settle()
        self.page.lose("POST /v1/quotes", "slow")

        self.scan_code()

        self.page.wait_for_answer("return network.hits")
        self.assertEqual(self.charges(), [])
        self.page.press("13")
        self.page.js("network.deliver()")
        self.next_sale()
        self.assertEqual(self.kept(), [10000])

    def test_case_6_another_lane_warns_of_the_members_paid_draft_and_resumes_it(self):
        page, card, no = self.page, self.member(), self.number("D")
        account = self.till("POST cards/search", {"card_no": card})["accounts"][0]["account"]
        self.manager.ask(f"PUT drafts/{no}", {"rev": 0, "verb": "sale", "sent": True, "data": {
            "order": {"account": account, "lines": [{"sku": "POT", "pieces": 1}]}}})
        self.pay_elsewhere(no)

        self.ring_up(card, POT)
        self.scan_code()
        page.see("Resume it first", "dialog")
        self.step("Escape", "Escape")
        self.discard()
        page.press("F8")
        page.click("Teapot", "dialog b")
        page.see("The customer has paid WeChat Pay ¥100.00")
        self.step("Enter")

        self.assertEqual((self.booked(), self.kept()), ([("wechat", 10000, *self.charges())], [10000]))
        self.next_sale()

    def test_case_6_the_browser_dies_at_each_step_and_the_resumed_draft_shows_the_payment(self):
        page = self.page
        page.scan(POT)
        page.lose(PAYMENTS, "slow")
        self.scan_code()
        page.wait_for_answer("return network.hits")
        page.reload()
        number = self.begin_waiting()

        page.reload()
        page.see("¥100.00", ".waiting")
        self.gateways.pay(number)
        page.see("The customer has paid WeChat Pay ¥100.00")
        page.reload()
        page.see("The customer has paid WeChat Pay ¥100.00")
        page.lose("POST /v1/sales", "answer", 100)
        self.step("Enter")
        page.wait_for_answer("return network.hits")
        page.reload()

        self.assertEqual((self.booked(), self.kept()), ([("wechat", 10000, number)], [10000]))
        self.next_sale()

    def pay_with_wrong_pin(self):
        card = self.member(4000, pin=CARD_PIN)
        self.ring_up(card, POT)
        before = self.charges()
        self.scan_code()
        self.page.see("Card's PIN", "dialog")
        self.assertEqual(self.charges(), before)
        self.page.press("1111", "Enter")
        self.page.see("Wrong PIN", "dialog")
        self.page.press("Escape")
        self.page.see("The customer has paid WeChat Pay ¥60.00")
        return card

    def test_case_7_after_a_wrong_pin_the_paid_order_is_sent_again(self):
        self.pay_with_wrong_pin()

        self.step("Enter")
        self.page.see("Card's PIN", "dialog")
        self.page.press(CARD_PIN, "Enter")

        self.assertEqual(self.booked(), [("stored_value", 4000, None), ("wechat", 6000, *self.charges())])
        self.next_sale()

    def test_case_7_handing_back_and_discarding_void_the_payment(self):
        page, card = self.page, self.pay_with_wrong_pin()

        page.click("Hand back")
        page.click("Yes, void it")
        self.confirm_void()
        page.see("¥60.00", ".due")
        self.step("F2", "10")
        self.scan_code()
        page.see("¥50.00", ".due")
        self.step("Escape")
        page.click("Clear")
        page.see("WeChat Pay ¥10.00 goes back to the payer", "dialog")
        page.click("Yes, discard")
        self.confirm_void()

        self.wait_kept(0, 0)
        self.assertEqual(self.sales(card), [])

    def test_case_9_the_link_fails_after_the_charge_and_the_customer_pays_cash(self):
        page = self.page
        page.scan(POT)
        number = self.begin_waiting()

        with self.chain.offline(self.host):
            self.gateways.pay(number)
            page.see("The payment has no result yet")
            page.press("Escape")
            self.assertIn(number, self.paper_with("Payment voided").replace(" ", ""))
            self.look("voided")
            self.confirm_void()
            page.click("Slip")
            self.confirm_void()
            self.step("F2", "Enter")
            page.see("Has the customer paid again?")
            self.step("Escape", "F1", "Enter")

            self.assertEqual((self.booked(), self.kept()), ([("cash", 10000, None)], [10000]))
            self.next_sale()
        self.wait_kept(0)

    def test_an_offline_store_records_the_tender(self):
        page = self.page
        with self.chain.offline(self.host):
            page.see("No connection to the relay since")
            page.scan(POT)

            self.scan_code()
            page.see("The store is offline", ".notice")
            self.step(" ", "F2", "Enter")
            page.click("Yes, it has arrived")

            self.assertEqual((self.booked(), self.charges()), ([("wechat", 10000, None)], []))
            self.next_sale()

    def test_case_10_a_manager_lets_a_sale_use_a_pending_payment_but_no_top_up(self):
        page = self.page
        self.employee("sell", "top_up")
        page.click("Lock")
        self.sign_in("李娜")
        page.scan(POT)
        number = self.begin_waiting()
        self.begin_top_up(self.member(100))
        self.begin_waiting()

        with self.chain.offline(self.host):
            self.gateways.pay(number)
            page.see("No connection to the relay since")
            self.assertEqual(page.texts(".waiting button > span"), ["Void the payment"])
            page.press("Escape")
            self.confirm_void()
            self.step("Escape")
            page.wait_for(".overview")
            page.click("Sell")
            page.see("Their phone shows it as paid")
            self.look("no-result")
            page.press("F8")
            page.click("I have checked it: sell")
            page.see("Paid without a result", "dialog")
            page.click("周敏")
            page.press(PIN, "Enter")

            self.assertEqual((self.booked(), page.texts(".paid .banner")), ([("wechat", 10000, number)], []))
            self.next_sale()
        wait_until(lambda: self.chain.sql(f"SELECT 1 FROM crm.payment WHERE number = '{number}' AND txn IS NOT NULL"))
        self.assertEqual(self.kept(), [10000, 0])
        page.click("Lock")
        self.sign_in("周敏")

    def pay_elsewhere(self, order_no):
        body = {"order_no": order_no, "verb": "sale", "amount": 10000, "code": self.gateways.payment_code("wechat")}
        wait_until(lambda: self.manager.expect(200, "POST payments", body)["state"] == "paid")

    def pay_unnoticed(self):
        """The page's poll hangs, so only a refusal can show the payment."""
        self.page.scan(POT)
        self.step(" ")
        self.page.settle()
        self.page.lose("GET /v1/session", "slow")
        self.page.wait_for_answer("return network.hits")
        self.pay_elsewhere(self.drafts()[0]["order_no"])

    def see_first_payment(self):
        self.page.see("The customer has paid WeChat Pay ¥100.00")
        self.page.js("network.deliver()")
        self.step("F8")

    def test_case_20_a_new_code_is_refused_and_the_unnoticed_payment_is_shown(self):
        self.pay_unnoticed()

        self.scan_code("alipay")
        self.see_first_payment()
        self.scan_code("alipay")
        self.page.see("Nothing is due", ".refusal")
        self.step("Enter")

        self.assertEqual((self.booked(), self.kept()), ([("wechat", 10000, *self.charges())], [10000]))
        self.next_sale()

    def test_case_20_cash_is_refused_and_the_unnoticed_payment_is_shown(self):
        self.pay_unnoticed()

        self.step("Enter")
        self.see_first_payment()
        self.step("Enter")
        self.page.see("More was received than the total", ".refusal")
        self.page.click("Hand back", ".share:first-child button")
        self.step("Enter")

        self.assertEqual((self.booked(), self.kept()), ([("wechat", 10000, *self.charges())], [10000]))
        self.next_sale()

    def test_a_discard_reports_the_void_of_an_unnoticed_payment(self):
        self.page.scan(POT)
        self.scan_code(behaviour="poor")
        self.page.see("was not collected")
        self.step("Escape")
        self.pay_unnoticed()

        self.step("Escape")
        self.discard()

        self.page.js("network.deliver()")
        self.confirm_void()
        self.wait_kept(0, 0)

    def test_another_lanes_unused_payment_is_shown_at_the_close_and_can_be_voided(self):
        page = self.page
        self.pay_elsewhere(self.number("U"))

        page.see("Payments that no order has used: 1, for ¥100.00", ".banners")
        page.click("Shift")
        page.click("Count and close")
        page.see("¥100.00", "dialog .unused-payments")
        self.look("close-unused")
        page.press("0", "Enter")
        self.paper_with("Unused payments")
        page.click("Show them")
        page.click("WeChat Pay", "dialog b")
        page.click("Yes, void it")
        self.confirm_void()

        self.wait_kept(0)
        page.wait_for(".banners:not(:has(.unused-payments))")
        page.open_shift()
        page.click("Sell")

    def test_a_sound_says_that_the_money_has_arrived_but_not_that_it_was_recorded(self):
        self.page.js("""window.tones = []
            OscillatorNode.prototype.start = function () { tones.push(this.frequency.value) }
            OscillatorNode.prototype.stop = () => {}""")
        self.addCleanup(self.page.reload)
        self.page.scan(TEA)
        self.step(" ")
        self.page.click("WeChat Pay")
        self.page.click("Record only")
        self.next_sale()
        self.assertEqual(self.page.js("return tones"), [])

        self.page.scan(TEA)
        self.scan_code()

        self.next_sale()
        self.assertEqual(self.page.js("return tones"), [784, 988, 1319])
