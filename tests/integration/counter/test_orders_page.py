"""The counter's screen Orders in Chromium: by keyboard, by touch on a handheld, and with lost answers."""

import os

import pytest

import old_system
from counter_case import MANAGER, MANAGER_PIN, PIN, WRONG
from counter_page import DESKTOP, HANDHELD, PRINTER
from counter_page_case import CATALOG, CUP, LONG_NAME, RULES, TEA, PageCase, PageChain
from harness import http, wait_until

REFUNDS = "POST /v1/refunds"


@pytest.mark.extended
class OrdersPage(PageCase):
    catalog = CATALOG.replace("\n", ",service\n", 1) + "CUT,剪发,Haircut,ware,50,,,,,yes\n"
    rules = {**RULES, "tiers": [{"name": "gold"}],
             "promotions": [*RULES["promotions"],
                            {"id": "pair", "type": "fixed", "walk_ins": True, "sku": ["A59"], "min_qty": 2,
                             "value": 2000},
                            {"id": "five", "group": "coupon", "type": "fixed", "value": 500,
                             "issue": {"days": 30, "code": "SPRING27"}}],
             "prices": [*RULES.get("prices", []),
                        {"id": "gold-price", "tiers": ["gold"], "type": "percentage", "value": 12}],
             "packages": [{"id": "cuts", "name": "十次剪发", "uses": 10, "list": 5000, "price": 40000}],
             "memberships": [{"id": "year", "name": "金卡年卡", "tier": "gold", "months": 12, "price": 36500}]}

    @classmethod
    def make_chain(cls):
        return PageChain(stores=2)

    def setUp(self):
        super().setUp()
        self.page.resize(DESKTOP)
        self.page.js("location.hash = '/sell'")
        self.page.wait_for(".sell")
        self.page.js("return pageModule('orderReceipt').then(({ close }) => close())")

    def order(self, call, **body):
        return self.manager.expect(201, f"POST {call}", {"order_no": self.number("N"), **body})["txn"]

    def sale(self, card):
        """Of 158.55: 30.00 from the card, and the rest in cash."""
        return self.order("sales", card_no=card, lines=[{"sku": "TEA", "qty": 2000}, {"sku": "CUP", "qty": 1000}],
                          tenders=[{"type": "stored_value", "amount": 3000}, {"type": "cash", "amount": 12855}])

    def receipt(self, txn):
        return self.manager.expect(200, f"GET receipts/{txn}")

    def open(self, txn):
        self.page.scan(txn)
        self.page.see(txn, ".receipt header")
        self.page.settle()

    def confirm(self, quoted):
        self.page.see(quoted, ".receipt .charge")
        self.page.press("Enter")

    def dismiss(self, words):
        self.page.see(words, ".outcome.paid")
        self.page.press(" ")
        self.page.wait_for(".day")
        self.page.settle()

    def test_a_cashier_changes_a_price_and_refunds_by_keyboard_with_approval(self):
        page, card, locked = self.page, self.member(), self.member(pin=PIN)
        txn, top_up = self.sale(card), self.order("top-ups", card_no=locked, paid=10005, tender="cash")
        self.chain.staff("add", "0101", "8", "--name", "小林", "--rights", "sell")
        self.chain.staff("add", "0101", "9", "--name", "小赵", "--rights", "refund")
        for staff in "89":
            self.manager.expect(200, f"PUT staff/{staff}/pin", {"pin": PIN})
        self.chain.wait_at_rest()
        page.click("Lock")
        self.sign_in("小林")

        self.ring_up(card)
        page.press("*", "Tab", "15", "Enter")
        page.see("¥15.00", ".charge")
        page.press(" ", "Enter")
        page.see("Oolong tea ¥20.00 → ¥15.00", "dialog")
        page.press(MANAGER_PIN, "Enter")
        self.next_sale()
        self.open(txn)
        page.press("ArrowUp")
        page.see(top_up, ".receipt h2")
        page.press("ArrowUp")
        page.see("price changed from ¥20.00", ".receipt")
        page.see("Cashier 小林 · Approved by 王芳", ".receipt header")
        self.assertEqual(page.texts(".day header .pieces"), [])

        self.open(txn)
        page.scan(TEA)
        page.press("ArrowRight", "+", "ArrowLeft", "-")
        page.see("¥120.92", ".payout")
        page.look("orders-refund")
        self.confirm("¥120.92")
        page.see(f"Refund ¥120.92 · Sale {txn}", "dialog")
        self.assertIn("小赵", page.text("dialog"))
        page.press(MANAGER_PIN, "Enter")
        page.see("¥120.92", ".outcome .payout")
        page.reload()
        page.see("¥120.92", ".outcome .payout")
        page.look("orders-refunded", ["zh"])
        page.settle()
        page.press("F2")
        page.see("陈思雨", ".sell .member")
        self.assertEqual([line["returned_qty"] for line in self.receipt(txn)["lines"]], [0, 1000])
        page.scan(TEA)
        page.see("Oolong tea", ".lines")
        self.discard()

        self.open(top_up)
        page.press("*")
        page.see(f"Fetch {top_up} to calculate its refund.", "dialog")  # it has become the reserve
        page.press(MANAGER_PIN, "Enter")
        self.confirm("¥100.05")
        page.see("shows the card", "dialog")
        page.scan(locked)
        for pin in (WRONG, PIN):
            page.see("card's PIN", "dialog")
            page.press(pin, "Enter")
            page.see("A manager approves", "dialog")
            self.assertNotIn("小赵", page.text("dialog"))  # a manager would have to approve after them
            kept = page.js("return location.href + JSON.stringify(localStorage)")
            self.assertNotIn(locked, str(self.drafts()) + kept)
            page.press(MANAGER_PIN, "Enter")
        page.see("¥100.05", ".outcome .handed")
        self.dismiss("Refunded")
        self.assertEqual(self.manager.expect(200, "GET orders?verb=refund")["orders"][0]["approved_by"], MANAGER)

        mistaken = self.order("top-ups", card_no=locked, paid=700, tender="cash")
        self.open(mistaken)
        page.press("Delete")
        page.click("Yes, cancel it")
        page.see("A manager approves", "dialog")
        page.press(MANAGER_PIN, "Enter")
        page.see("shows the card", "dialog")
        page.scan(locked)
        for words, pin in (("card's PIN", WRONG), ("Tries left: 4", PIN)):
            page.see(words, "dialog")
            page.press(pin, "Enter")
        self.dismiss("¥7.00")
        self.assertEqual(self.receipt(mistaken)["state"], "cancelled")

        page.click("Sell", "a")
        page.wait_for(".sell")
        self.to_payment(card)
        page.click("Other")
        page.wait_for(".payment [name=reference]")
        page.settle()
        page.click("Complete")
        page.see("Other ¥20.00", "dialog")
        page.press(MANAGER_PIN, "Enter")
        self.next_sale()
        self.assertEqual(self.sales(card)[-1], [("other", 2000)])
        page.click("Lock")
        self.sign_in("周敏")

    def test_packages_memberships_and_cancels_by_touch(self):
        page, card = self.page, self.number("62005550")
        self.till("POST cards", {"card_no": card, "member": {"name": LONG_NAME[:24], "phone": "138" + card[-8:]}})
        package = self.order("top-ups", card_no=card, package="cuts", paid=40000, tender="wechat")
        use = self.order("sales", card_no=card, package="cuts", uses=3)
        year = self.order("sales", card_no=card, membership="year", tenders=[{"type": "cash", "amount": 36500}])
        page.resize(HANDHELD)
        page.tap("Orders")
        page.wait_for(".day tbody")
        page.look("orders-handheld")

        page.tap("Use", "tbody tr:nth-child(2) button")
        page.tap("Return more: 十次剪发")
        page.see("Uses back on the package\n1", ".payout")
        page.tap("Undo")
        page.see("Uses left\n8", ".outcome")
        page.tap("Done")
        page.see("1 returned", ".receipt")

        page.scan(card)
        page.tap("十次剪发", "dialog b")
        page.tap("Cancel the package")
        page.see("¥300.00", ".causes")
        page.tap("¥320.00", ".causes b")
        page.see("WeChat Pay\nRefund it on the terminal\n¥320.00", ".payout")
        page.see("Uses taken\n2 / 10", ".receipt")
        page.see("points of the uses taken stay")
        page.look("orders-package")
        page.tap("Refund", ".charge span")
        page.see("shows the card", "dialog")
        page.scan(card)
        page.see("¥320.00", ".outcome")
        page.look("orders-package-refunded", ["en"])
        page.tap("Done")

        self.open(year)
        page.press("F2", "363", "Enter")
        page.see("The membership goes on", ".receipt .banner")
        page.tap("Cancel the membership")
        page.see("¥364.0", ".charge")
        page.tap("Refund", ".charge span", times=2)
        page.tap("Done")
        page.tap("Close the receipt")
        page.tap("Refunds")
        page.settle()
        page.tap("Refund", "tbody tr:first-child button")
        page.tap("Cancel this order")
        page.see("Collect in cash", "dialog")
        page.lose("POST /v1/orders", "answer")
        page.tap("Yes, cancel it")
        page.see("Collect in cash", ".outcome")
        page.tap("Done")
        self.assertEqual([self.receipt(txn)["refunded"] for txn in (use, package, year)], [5000, 32000, 0])

    def test_a_membership_s_refund_shows_its_savings_which_only_the_merchant_s_cause_pays_back(self):
        page, card = self.page, self.member()
        year = self.order("sales", card_no=card, membership="year", tenders=[{"type": "cash", "amount": 36500}])
        cups = {"card_no": card, "lines": [{"sku": "CUP", "qty": 10000}]}
        quote = self.manager.expect(200, "POST quotes", cups)
        self.order("sales", **cups, tenders=[{"type": "cash", "amount": quote["payable"]}])
        saved = next(x["amount"] for x in quote["discounts"] if x["rule"] == "gold-price")
        page.tap("Orders")
        page.wait_for(".day tbody")

        self.open(year)
        page.tap("Cancel the membership")
        page.see(f"keeps the ¥{saved / 100:.2f} that the member has saved", ".receipt")
        page.look("membership-refund")
        page.press("F3")
        page.see("¥364.0", ".receipt .charge")
        page.press("F3")
        self.confirm(f"¥{(36500 - saved) / 100:.2f}")
        self.dismiss(f"¥{(36500 - saved) / 100:.2f}")

        self.assertEqual(self.receipt(year)["refunded"], 36500 - saved)

    def test_an_imported_package_is_cancelled(self):
        page, card = self.page, self.number("62005550")
        cards, packages = (old_system.write_csv(os.path.join(self.chain.dir, name), rows) for name, rows in {
            "cards.csv": [("卡号", "门店", "余额"), (card, "0101", 1)],
            "packages.csv": [old_system.PACKAGE_HEADINGS, (card, "K1", "cuts", 10, 5, 400, "")]}.items())
        old_system.run(self.chain, "run", cards, "--packages", packages, *old_system.REASON)
        wait_until(lambda: self.manager.ask("POST sales", {"order_no": card, "card_no": card, "package": "cuts",
                                                           "uses": 1})[0] == 201)

        page.click("Orders")
        page.wait_for(".day")
        page.scan(card)
        page.click("十次剪发", "dialog b")
        page.click("Cancel the package")
        page.see("¥160.00", ".causes")
        page.see("Uses that end\n4", ".payout")
        page.look("orders-imported", ["en"])
        self.assertNotIn("cannot be fetched now", page.text(".receipt"))
        self.confirm("¥150.00")
        page.see("shows the card", "dialog")
        page.scan(card)

        self.dismiss("Hand out in cash\n¥150.00")
        self.assertEqual(self.till("POST cards/search", {"card_no": card})["accounts"][0]["packages"], [])

    def test_no_fault_refunds_twice(self):
        page, card = self.page, self.member()
        txn = self.sale(card)
        self.open(txn)

        page.press("F2", "200", "Enter")
        page.see("from ¥0.01 to ¥158.55", "dialog")
        page.press("Escape", "F2", "10", "Enter")
        page.lose(REFUNDS, "answer")
        self.confirm("¥10.00")
        self.dismiss("¥10.00")

        page.press("F2", "20", "Enter")
        page.see("¥20.00", ".charge")
        self.order("refunds", of={"txn": txn}, amount=2000)  # at another lane
        page.press("Enter")
        page.see("has just changed", ".receipt .refusal")
        page.lose(REFUNDS, "late", 1000)
        self.confirm("¥20.00")
        page.see("Result unknown")
        page.look("orders-unknown", ["en"])
        page.click("Discard")
        page.wait_for(".day")
        page.js("network.fault = null; return network.deliver()")
        self.assertEqual((self.receipt(txn)["refunded"], self.drafts()), (3000, []))

        no = self.number("R")
        self.manager.expect(201, f"PUT drafts/{no}", {"rev": 0, "verb": "refund", "sent": True, "data": {
            "isPending": True, "order": {"txn": txn, "amount": 500, "quoted": 500}}})
        self.manager.expect(201, "POST refunds", {"order_no": no, "of": {"txn": txn}, "amount": 500})
        page.click("Resume it here")
        self.dismiss("¥5.00")
        page.see("Refunded so far\n¥35.00", ".receipt")

    def test_one_of_two_discounted_pieces_is_exchanged_evenly(self):
        page = self.page
        self.open(self.order("sales", walk_in=True, lines=[{"sku": "A59", "qty": 2000}],
                             tenders=[{"type": "cash", "amount": 10000}]))
        page.press("+")
        self.confirm("¥50.00")
        page.wait_for(".outcome.paid")

        page.press("F2")
        page.see("Exchange: ¥10.00 off", ".cart")
        page.scan("7700000000059")
        page.see("¥50.00", ".charge")
        page.press(" ", "Enter")

        page.see("¥50.00", ".paid .figure")
        self.next_sale()
        self.assertEqual(page.texts(".order-discount"), [])

    def test_an_exchange_does_not_carry_a_coupon_that_came_back(self):
        page, card = self.page, self.member()
        self.chain.wait_booked()
        self.till("POST coupons/claim", {"order_no": "C" + card, "card_no": card, "code": "SPRING27"})
        self.open(self.order("sales", card_no=card, lines=[{"sku": "TEA", "qty": 1000}], coupons=["five"]))
        page.press("+")
        self.confirm("¥15.00")
        page.wait_for(".outcome.paid")

        page.press("F2")
        page.wait_for(".tiles")
        page.scan(TEA)
        page.settle()

        page.see("¥20.00", ".charge")
        self.assertNotIn("Exchange", page.text(".cart"))
        self.discard()

    def test_a_discount_goes_with_the_last_article(self):
        page = self.page
        page.scan(TEA)
        page.press("F4", "F2", "20", "Enter")
        page.see("¥16.00", ".charge")

        page.press("Delete")
        page.scan(CUP)
        page.settle()

        page.see("¥128.55", ".charge")
        self.discard()

    def test_an_agreed_total_survives_finding_the_member_but_not_another_article(self):
        page, card = self.page, self.member(3000)
        page.scan(CUP)
        page.press("F4", "130", "Enter")
        page.see("cannot be more than ¥128.55", "dialog")
        page.press("Escape", "F4", "100", "Enter")
        page.see("¥100.00", ".charge")
        page.scan(card)
        page.see("Order discount\n−18.55", ".sums")
        page.look("discount", ["zh"])

        page.scan(TEA)
        page.see("agree the total again", ".cart")
        page.see("¥138.55", ".charge")
        page.resize(HANDHELD)
        page.tap(None, ".order-discount")
        page.tap("Enter a percent")
        page.press("15", "Enter")
        page.see("Discount: 15 %", ".cart")
        page.speak("zh")
        page.press("F4", "F2", "0.85", "Enter")
        page.see("八五折填 8.5", "dialog .refusal")
        page.press("Escape", "F4", "F2", "8.8", "Enter")
        page.see("整单 8.8 折", ".cart")
        page.look("handheld-discount", ["zh"])
        page.see("¥121.92", ".charge")
        page.press(" ", "F1", "Enter")
        self.next_sale()

        self.assertEqual(self.sales(card), [[("stored_value", 3000), ("cash", 9190)]])

    def test_a_cancel_s_cash_is_handed_out_once(self):
        page, card = self.page, self.member()
        ours, theirs = self.sale(card), self.sale(card)

        def cancel(txn, fault, times):
            self.open(txn)
            page.lose("POST /v1/orders", fault, times)
            page.press("Delete")
            page.click("Yes, cancel it")
            wait_until(lambda: page.js("return network.hits"))

        cancel(ours, "answer", 1000)
        page.reload()
        self.dismiss("Hand out in cash\n¥128.55")
        self.assertEqual(self.drafts(), [])

        cancel(theirs, "request", 1000)
        self.manager.expect(200, f"POST orders/{self.receipt(theirs)['order_no']}/cancel", {"verb": "sale"})
        page.js("network.fault = null")
        page.see("Do not hand over", ".receipt .refusal")
        wait_until(lambda: self.drafts() == [])

    def test_a_transferred_package_is_refused_with_its_reason_alone(self):
        page, giver, receiver = self.page, self.member(), self.member()
        txn = self.order("top-ups", card_no=giver, package="cuts", paid=40000, tender="cash")
        self.chain.wait_at_rest()
        self.manager.expect(200, "POST cards/transfer", {"order_no": self.number("N"), "card_no": giver, "of_txn": txn,
                                                         "into_card_no": receiver})
        self.chain.wait_at_rest()

        self.open(txn)
        page.press("*")

        page.see("It was transferred", ".receipt .refusal")
        self.assertNotIn("wrong type", page.texts(".receipt .refusal")[0])

    def test_another_store_s_receipt_is_refunded_by_amount(self):
        page, card = self.page, self.number("62005550")
        self.chain.till("0102", "POST", "/v1/cards", {"card_no": card})
        txn = self.chain.till("0102", "POST", "/v1/sales", {"order_no": card, "card_no": card, "amount": 900,
                                                            "tenders": [{"type": "cash", "amount": 900}]})[2]["txn"]
        self.chain.wait_booked()

        page.scan("0101-1-99999")
        page.wait_for(".receipt .refusal:not(:empty)")
        self.open(txn)
        page.press("F2", "4", "Enter")
        page.see("Hand out in cash", ".payout")
        page.press("F4")
        page.see("Back onto the card\n¥4.00", ".payout")
        self.confirm("¥4.00")

        self.dismiss("Balance\n¥4.00")
        self.assertEqual(self.receipt(txn)["refunded"], 400)

    def test_a_number_that_two_hosts_have_printed_is_confirmed_before_a_refund(self):
        """test_restart shows how HQ comes by such numbers."""
        page, txn = self.page, self.sale(self.member())
        seq = int(txn.split("-")[2])
        self.chain.sql(f"INSERT INTO trib.ambiguous_txn VALUES (1, '0101', 1, {seq}, {seq}, {seq}, '0101_1', 1),"
                       " (2, '0102', 1, 900, 900, 900, '0102_1', 2)")
        self.chain.restart_with(self.chain.hq(), "quota_check_s = 1")
        wait_until(lambda: self.receipt(txn).get("ambiguous"))

        page.scan("0102-1-900")
        page.click("Search the earlier host's receipts")
        page.see("0102_1-1-900", ".receipt h2")
        self.open(txn)
        page.see("Another receipt may have this number", ".receipt footer")
        page.look("orders-ambiguous")
        page.scan(TEA)
        page.press("Delete")
        page.click("No, show the other one")
        page.see(f"0101_1-1-{seq}", ".receipt h2")
        self.open(txn)
        page.press("F2", "*")
        self.confirm("¥158.55")

        self.dismiss("¥128.55")
        self.assertEqual(self.receipt(txn)["refunded"], 15855)

    def test_another_store_s_services_are_refunded_before_its_goods(self):
        page, card = self.page, self.number("62005550")
        lines = [{"sku": "CUT", "qty": 1000, "amount": 5000}, {"sku": "TEA", "qty": 1000, "amount": 2000}]
        self.chain.till("0102", "POST", "/v1/cards", {"card_no": card})
        txn = self.chain.till("0102", "POST", "/v1/sales", {"order_no": card, "card_no": card, "lines": lines,
                                                            "tenders": [{"type": "cash", "amount": 7000}]})[2]["txn"]
        self.chain.wait_booked()

        for choice, amount in ("The services first", "¥50.00"), ("All of it", "¥20.00"):
            self.open(txn)
            page.see(choice, ".receipt .choices")
            page.press("*")
            page.see("Hand out in cash", ".payout")
            page.press("F4")
            page.see("Back onto the card\n" + amount, ".payout")
            self.confirm(amount)
            self.dismiss(amount)

        self.assertEqual(self.receipt(txn)["refunded"], 7000)

    def test_offline_a_walk_in_sale_is_refunded_and_a_large_top_up_is_not(self):
        page, card = self.page, self.member(300000)
        top_up = self.till(f"GET orders/{card}")["orders"][0]["txn"]
        wait_until(lambda: self.till("POST cards/search", {"card_no": card})
                   ["accounts"][0]["available_here"]["principal"] < 300000)
        txn = self.order("sales", walk_in=True, lines=[{"sku": "TEA", "qty": 1000}],
                         tenders=[{"type": "cash", "amount": 2000}])

        with self.chain.offline(self.host):
            page.see("Offline", ".connection")
            self.open(top_up)
            page.press("*")
            page.see("cannot be fetched now", ".receipt")
            self.open(txn)
            page.see("Walk-in", ".receipt header")
            page.press("*")
            self.confirm("¥20.00")
            page.see("Hand out in cash", ".outcome")
            self.assertNotIn("Balance", page.text(".outcome"))
            self.dismiss("Refunded")

        page.see("Online", ".connection")
        self.assertEqual((self.receipt(txn)["refunded"], self.drafts()), (2000, []))

    def paper(self):
        return wait_until(lambda: self.page.js("return papers.pop()"))

    def publish(self, catalog, rules, tile):
        self.page.resize(DESKTOP)
        self.page.js("location.hash = '/sell'")
        self.chain.publish_catalog(catalog, rules)
        self.page.see(tile, ".tiles")

    def test_receipts_and_held_orders_keep_their_names_when_the_catalog_changes(self):
        page, card, hq = self.page, self.member(), self.chain.hq()
        txn = self.sale(card)
        page.scan(TEA)
        page.see("Oolong tea", ".lines")
        page.press("F8")
        wait_until(lambda: any(draft["held"] for draft in self.drafts()))
        page.js(PRINTER, "browser")
        self.addCleanup(page.js, PRINTER, "none")
        self.addCleanup(self.publish, self.catalog, self.rules, "Oolong tea")

        self.publish("sku,name,name_en,category,price_yuan\nTEA,米酒,Rice wine,tea,20\n",
                     {**self.rules, "promotions": []}, "Rice wine")

        page.press("F8")
        page.see("Oolong tea", "dialog")
        page.js("document.querySelector('dialog .choices button').click()")
        page.see("“Oolong tea” is now “Rice wine”")
        self.discard()
        self.open(txn)
        self.assertEqual(page.texts(".receipt .lines .name"), ["Oolong tea", "Celadon cup"])
        page.press("F10")
        self.assertRegex(self.paper(), "Oolong tea.*Celadon cup.*¥10 off ¥100")
        page.press("+")
        self.confirm("¥18.81")
        self.assertIn("Oolong tea", self.paper())
        self.dismiss("Refunded")
        self.chain.wait_booked()
        at_hq = http(f"{hq['url']}/v1/transactions/{txn}", "GET", hq["token"])[2]
        self.assertEqual([line["sku_name"]["zh"] for line in at_hq["lines"]], ["乌龙茶", "青瓷茶杯"])

    def test_names_that_do_not_fit_into_the_entry_refuse_no_sale(self):
        txn = self.order("sales", card_no=self.member(250000), lines=[{"sku": "LONG", "qty": 1000}] * 500)

        lines = self.receipt(txn)["lines"]

        self.assertEqual((lines[0]["sku_name"]["zh"], lines[-1].get("sku_name")), (LONG_NAME, None))
        self.chain.wait_booked()
        self.assertEqual(self.chain.sql("SELECT count(*) FROM trib.quarantine"), [["0"]])

    def test_members_shows_what_they_own_and_a_use_names_its_package_and_employee(self):
        page, card = self.page, self.member()
        self.order("top-ups", card_no=card, package="cuts", paid=40000, tender="wechat")
        self.order("sales", card_no=card, membership="year")
        use = self.order("sales", card_no=card, package="cuts", uses=1, staff="2")
        page.js(PRINTER, "browser")
        self.addCleanup(page.js, PRINTER, "none")

        page.click("Members", "a")
        page.wait_for(".members")
        page.scan(card)

        page.see("十次剪发", ".history button")
        self.assertRegex(page.text(".owned"), "(?s)十次剪发.*9 left.*金卡年卡")
        page.resize(HANDHELD)
        page.look("handheld-owned", ["zh"])
        page.resize(DESKTOP)
        self.open(use)
        page.see("周敏", ".receipt .figures")
        page.press("F10")
        self.assertRegex(self.paper(), "十次剪发.*周敏")

    def test_the_cashier_keeps_spoiled_goods_out_of_the_stock(self):
        page, levels = self.page, []
        self.addCleanup(self.publish, self.catalog, self.rules, "Oolong tea")
        self.publish("sku,name,name_en,category,price_yuan,stocked\nPEAR,香梨,Pear,,5,yes\n", self.rules, "Pear")
        self.open(self.order("sales", card_no=self.member(), lines=[{"sku": "PEAR", "qty": 3000}]))

        for keys, chosen in (["+", "F3"], "Not into stock"), (["+"], "Back into stock"):
            page.press(*keys)
            page.see(chosen, ".receipt [aria-pressed=true]")
            page.resize(HANDHELD)
            page.look("handheld-restock", ["zh"])
            page.resize(DESKTOP)
            self.confirm("¥5.00")
            self.dismiss("Refunded")
            levels.append(self.till("GET stock")["items"][0]["level"])

        self.assertEqual(levels, [-3000, -2000])

    def test_the_shift_and_the_day_are_printed_with_each_tender(self):
        page = self.page
        self.open(self.order("sales", walk_in=True, lines=[{"sku": "TEA", "qty": 2000}],
                             tenders=[{"type": "bank_card", "amount": 4000}]))
        page.press("+")
        self.confirm("¥20.00")
        self.dismiss("Refunded")
        page.js(PRINTER, "browser")
        self.addCleanup(page.js, PRINTER, "none")

        page.click("Shift")
        page.see("Print the day")
        page.press("F9")
        day = self.paper()
        page.click("Count and close")
        page.wait_for("dialog")
        page.press("0", "Enter")
        slip = self.paper()
        page.look("shift-tenders", ["zh"])
        page.click("Open the next shift")
        page.wait_for("dialog")
        page.press("0", "Enter")
        page.see("Open shift", ".drawer")

        self.assertRegex(day, "All sales .* All top-ups .* Refunds, cancels ")
        self.assertIn("Bank card ¥20.00 Sales ¥40.00 Refunds −¥20.00", day)
        self.assertIn("Bank card −¥20.00 Refunds −¥20.00", slip)

    def test_a_refund_is_printed_and_a_reprint_is_marked(self):
        page, card = self.page, self.member()
        txn, top_up = self.sale(card), self.order("top-ups", card_no=card, paid=700, tender="alipay")
        cancel = self.manager.expect(200, f"POST orders/{self.receipt(top_up)['order_no']}/cancel", {"verb": "top_up"})
        page.js(PRINTER, "browser")
        self.addCleanup(page.js, PRINTER, "none")

        self.open(txn)
        page.press("+")
        self.confirm("¥18.81")
        first = wait_until(lambda: page.js("return papers.pop()"))
        self.dismiss("Refunded")

        self.assertEqual([words in first for words in ("Oolong tea", txn, "REPRINT")], [True, True, False])
        refund = self.manager.expect(200, "GET orders")["orders"][0]["txn"]
        for one, words in {txn: "Celadon", refund: "Oolong", top_up: "CANCELLED", cancel["txn"]: top_up}.items():
            self.open(one)
            page.press("F10")
            self.assertRegex(wait_until(lambda: page.js("return papers.pop()")), f"REPRINT.*{words}.*{one}")
