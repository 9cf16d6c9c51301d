"""The counter's pages in Chromium, against a real chain: a sale is quick, and is charged once whatever goes wrong.

With TRIB_COUNTER_SCANS=200, a test makes that many scans of each kind, at Sell and again at Payment.
test_counter_faults.py has the loop over all faults."""

import collections
import json
import os
import shutil
import unittest

import pytest

from counter_case import MANAGER_PIN, PIN, WRONG
from counter_page import DESKTOP, HANDHELD, key_event
from counter_page_case import CUP, LONG_NAME, OLD, PAYMENT_CODE, TEA, PageCase
from devtools import DevTools
from harness import wait_until

SCANS = int(os.environ.get("TRIB_COUNTER_SCANS", 1))
SALES = "POST /v1/sales"


@pytest.mark.extended
class Page(PageCase):
    def test_two_keys_complete_a_sale_and_three_with_a_second_tender(self):
        page, card = self.page, self.member(5000)

        self.ring_up(card)
        page.see("¥80.00 more for “¥10 off ¥100”")
        page.look("sell")
        page.press(" ", "Enter")
        self.next_sale()
        self.ring_up(card, CUP)
        page.press(" ", "F2", "Enter")
        self.next_sale()

        self.assertEqual(self.sales(card), [[("stored_value", 2000)], [("stored_value", 3000), ("wechat", 8855)]])
        self.assertIn("¥118.55", page.text(".last"))
        self.assertEqual(self.drafts(), [])

    def test_a_sale_by_touch_on_a_handheld(self):
        page, card = self.page, self.member(3000)
        page.resize(HANDHELD)
        page.cdp("Emulation.setTouchEmulationEnabled", enabled=True)
        self.addCleanup(page.resize, DESKTOP)
        self.addCleanup(page.cdp, "Emulation.setTouchEmulationEnabled", enabled=False)

        for name in ("Celadon cup", LONG_NAME, "Hamper"):
            page.tap(name, ".tile .name")
        page.tap("9")
        page.tap("OK")
        page.scan(card)
        page.see("¥132.55", ".charge")
        page.look("handheld-sell")
        page.tap(None, ".fold")
        page.tap("More: Hamper")
        page.see("¥141.55", ".charge")
        page.look("handheld-lines", ["en"])
        page.tap(None, ".charge")
        page.tap("Cash")
        page.tap("¥150")
        page.look("handheld-payment")
        page.tap("Complete", times=2)
        page.see("¥38.50", ".paid .change")
        page.see("Cash (¥0.05 rounded off)", ".paid .figures")
        page.look("handheld-paid", ["zh"])
        page.tap("Next sale")

        self.assertEqual(self.sales(card), [[("stored_value", 3000), ("cash", 11150)]])

    def test_an_order_takes_three_amounts_in_cash(self):
        page, card = self.page, self.member(1000)
        self.to_payment(card)
        page.press("F1", "4")
        page.click("Take this as a part")
        page.see("¥6.00", ".due")
        self.till("POST sales", {"order_no": "S" + card, "card_no": card, "amount": 1000})
        page.press("F1", "Enter")
        page.see("¥10.00", ".due")

        page.press("F1", "Enter")

        self.next_sale()
        self.assertEqual(self.sales(card)[1], [("cash", 400), ("cash", 600), ("cash", 1000)])

    def test_points_and_several_tenders_survive_a_wrong_pin(self):
        page, card, other = self.page, self.member(9000, pin="4826"), self.member()
        self.till("POST sales", {"order_no": "S" + card, "card_no": card, "amount": 6000, "pin": "4826"})

        page.press("celad", "Enter", "138" + card[-8:], "Enter")
        page.see("陈思雨")
        page.press(" ")
        page.see("60 points pay ¥6.00")
        page.press("F9", "F2")
        page.see("¥82.55", ".due")
        page.press("50")
        for code, words in ((PAYMENT_CODE, "payment code"), (TEA, "not a payment's reference"),
                            (other, "a card's number")):
            page.scan(code)
            page.see(words, ".refusal")
        page.js("document.querySelector('[name=reference]').focus()")
        page.press(other, "Enter")
        page.settle()
        page.see("a card's number", ".refusal")
        page.scan("4200001234")
        page.press("Enter")
        page.see("¥32.55", ".due")
        page.press("F1", "30", "Enter")
        page.see("Too little: ¥2.50 is missing.")
        page.click("¥50")
        page.look("payment")
        page.press("Enter")
        page.see("Card's PIN")
        page.scan(TEA)
        page.see("A scan cannot fill this field")
        page.press("1111", "Enter")
        page.see("Wrong PIN. Tries left: 4.")
        page.look("pin", ["zh"])
        kept = json.dumps([self.drafts(), page.js("return [localStorage, sessionStorage, location.href]")],
                          ensure_ascii=False)
        page.press("4826", "Enter")
        page.see("¥17.50", ".paid .change")
        page.look("paid")
        self.next_sale()

        self.assertEqual(self.sales(card)[1], [("stored_value", 3000), ("wechat", 5000, "4200001234"), ("cash", 3250)])
        self.assertIn("4200001234", kept)
        for secret in (card[-8:], other, "陈思雨", PAYMENT_CODE, '"1111"'):
            self.assertNotIn(secret, kept)

    @pytest.mark.timeout(600 + 30 * SCANS)
    def test_no_scan_is_misread_or_confirms_a_payment(self):
        page, card, scanned = self.page, self.member(1000), collections.Counter()
        ways = ("ime", "full width", "cr lf", "no codes", "elsewhere")
        articles = [(CUP, "Celadon cup"), (TEA, "Oolong tea"),
                    *((f"77{i:011}", f"Article {i}") for i in (1, 11, 38, 59))]
        scanner = DevTools(page.driver)
        self.addCleanup(scanner.close)

        def scans(where, *others):
            """Makes each scan, and yields its way and its article. `others` can have the focus instead of the field."""
            for n, way in enumerate(ways * SCANS):
                code, name = articles[n % len(articles)]
                if way == "elsewhere":
                    page.js("document.activeElement.blur(); document.querySelector(arguments[0]).focus()",
                            others[n // len(ways) % len(others)])
                scanner.run(page.scan_commands(code, way))
                yield way, name
                if (n + 1) % (50 * len(ways)) == 0:
                    print(f"{where}: {(n + 1) // len(ways)} scans each: {', '.join(ways)}", flush=True)

        for way, name in scans("Sell", ".tile", ".charge", "nav a", "body"):
            scanned[name] += 1
            lines, typed = page.js("""const texts = selector => [...document.querySelectorAll(selector)]
                return [texts('.lines .name, .lines .pieces span').map(one => one.textContent),
                        document.querySelector('.search input').value]""")
            self.assertEqual((lines, typed), ([str(one) for line in scanned.items() for one in line], ""), way)
        self.to_payment(card)
        page.press("F1", "999999")
        for way, _ in scans("Payment", ".payment > .primary", ".notes button", "nav a", "body"):
            page.see("A scan cannot enter an amount", ".payment .refusal")
            self.assertEqual(page.js("return document.querySelector('[name=amount]').value"), "999999", way)
        page.js("document.querySelector('[name=amount]').select()")
        page.scan("99")
        page.send(1, **key_event("Enter"), autoRepeat=True)
        page.settle()

        self.assertEqual(self.sales(card), [])
        page.press("Escape")
        self.discard()

    def test_a_scanner_that_pauses_delivers_the_whole_code(self):
        page = self.page

        for code, way, at in ((TEA, "plain", 2), (TEA, "plain", 5), (TEA, "ime", 7), (TEA, "no codes", 13),
                              (CUP, "plain", 4)):
            page.scan(code, way, pause_before=at)

        self.assertEqual(page.texts(".lines .name, .lines .pieces span"), ["Oolong tea", "4", "Celadon cup", "1"])
        self.assertEqual(page.js("return document.querySelector('[type=search]').value"), "")
        self.discard()

    def test_a_scan_that_adds_nothing_sounds_and_stays_until_it_is_dismissed(self):
        page = self.page
        page.resize(HANDHELD)
        self.addCleanup(page.resize, DESKTOP)
        page.js("window.tones = 0; OscillatorNode.prototype.connect = next => (tones++, next)")

        for code in ("6921168509256", OLD, TEA):
            page.scan(code)
            page.settle()
        self.assertEqual((page.js("return tones"), page.text(".latest")), (2, "Oolong tea"))
        page.press("*")
        for code in (CUP, "2110001017247"):  # the dialog refuses them
            page.scan(code)
        page.press("Escape")
        page.settle()
        page.look("handheld-missed", ["zh"])
        page.reload()

        page.see("…9256 × 1, Old pot × 1, Celadon cup × 1, …7247 × 1", ".missed")
        self.assertNotIn("6921168509256", json.dumps(self.drafts()))
        page.press("F10")
        self.assertEqual(page.texts(".missed"), [])
        self.discard()
        page.click("Stock")
        page.click("Delivery")
        page.scan("6921168509256")
        page.see("…9256", ".missed")
        page.click("Dismiss")
        page.click("Sell")

    def test_no_scan_confirms_a_payment_that_has_no_field(self):
        page, card = self.page, self.member()
        self.to_payment(card)

        for code, way in ((TEA, "no codes"), (TEA, "tab"), (TEA, "late enter"),
                          ("7", "plain"), ("42", "plain"), ("7", "no codes"), ("42", "tab")):
            page.scan(code, way)
            page.settle()
            self.assertEqual(self.sales(card), [], (code, way))
        page.js("document.querySelector('.payment > .primary').focus()")
        page.scan("LOT 123456")
        page.settle()

        self.assertEqual(self.sales(card), [])
        page.press("Escape")
        self.discard()

    def test_a_scan_that_overtakes_the_change_of_screens_reaches_the_new_one(self):
        page = self.page
        page.click("Settings")
        page.wait_for(".settings")
        page.js("history.replaceState(null, '', '#/sell')")  # as after a click, before the event hashchange

        page.scan(TEA)

        page.see("Oolong tea", ".lines")
        page.settle()
        self.assertEqual(page.js("return document.querySelector('[type=search]').value"), "")
        self.discard()

    def test_a_scan_leaves_no_text_in_a_field_that_gets_the_focus_meanwhile(self):
        page = self.page
        page.click("Settings")
        page.wait_for(".settings")
        commands = list(page.scan_commands(TEA, "plain"))

        for command in commands[:2]:
            page.driver.execute_cdp_cmd(*command)
        page.click("Sell")
        page.wait_for("[type=search]:focus")
        for command in commands[2:]:
            page.driver.execute_cdp_cmd(*command)

        page.see("Oolong tea", ".lines")
        page.settle()
        self.assertEqual(page.js("return document.querySelector('[type=search]').value"), "")
        self.discard()

    def test_unknown_articles_are_named_and_an_order_can_be_held(self):
        page, card = self.page, self.member()

        page.scan(OLD)
        page.see("“Old pot” is off sale.")
        page.lose("POST /v1/cards/search", "slow")
        page.scan("6909999999999")
        page.scan(TEA)
        page.see("Oolong tea", ".lines")
        page.js("network.deliver()")
        page.see("No article or member found (…9999).")
        page.press("+", card[-4:], "Enter")
        page.see("Choose the member")
        page.press("Enter")
        page.see("陈思雨", ".member")
        page.press("F8")
        page.see("1", ".actions .badge")
        page.press("F8")
        page.see("Held", "dialog")
        page.look("held", ["en"])
        page.press("Enter")
        page.see("陈思雨", ".member")
        page.press(" ")
        page.see("Scan the card to pay with it")
        page.scan(card)
        page.see("¥40.00", ".share")
        page.press("Enter")
        self.next_sale()

        self.assertEqual(self.sales(card), [[("stored_value", 4000)]])

    def test_payment_waits_for_the_card_that_was_scanned_last(self):
        page, first, second = self.page, self.member(), self.member(30000)
        self.ring_up(first)

        for code, words, where in ((PAYMENT_CODE, "payment code", ".notice"), (second, "¥300.00 available", ".shares")):
            page.lose("POST /v1/cards/search", "slow")
            page.scan(code)
            page.press(" ", "Enter")
            page.see("Looking for the member")
            page.js("network.deliver()")
            page.see(words, where)
        page.press("Enter")
        page.click("Yes, charge the card")  # the customer may have paid by that code
        self.next_sale()

        self.assertEqual((self.sales(first), self.sales(second)), ([], [[("stored_value", 2000)]]))

    def test_the_same_amount_twice_needs_a_second_look(self):
        page, card = self.page, self.member()
        self.till("POST sales", {"order_no": "S" + card, "card_no": card, "amount": 2000})

        self.to_payment(card)
        page.press("Enter")
        page.see("This member paid ¥20.00")
        page.press("Enter")
        self.assertEqual(len(self.sales(card)), 1)
        page.click("Charge again")
        self.next_sale()

        self.assertEqual(len(self.sales(card)), 2)

    def reload_while(self, kind):
        self.page.lose(SALES, kind, 1000)
        self.page.press("Enter")
        wait_until(lambda: self.page.js("return network.hits"))
        self.page.js("localStorage.removeItem('last sale'); sessionStorage.clear()")
        self.page.reload()

    def test_a_late_request_wins_over_cash_which_is_handed_back(self):
        page, card = self.page, self.member()
        self.to_payment(card)
        page.lose(SALES, "late", 1000)
        page.press("Enter")
        page.click("Pay again")

        page.press("F1")
        page.see("¥20.00", ".due")
        page.lose(SALES, "request", 1000)
        page.press("Enter")
        wait_until(lambda: page.js("return network.hits"))
        page.driver.execute_async_script("network.deliver().then(() => arguments[0](network.fault = null))")

        page.see("Hand back: Cash ¥20.00")
        self.assertEqual(self.sales(card), [[("stored_value", 2000)]])
        self.next_sale()

    def test_a_late_request_wins_after_the_lines_have_changed(self):
        page, card = self.page, self.member()
        self.to_payment(card)
        page.lose(SALES, "late", 1000)
        page.press("Enter")
        page.click("Pay again")

        page.press("Escape", "-", "A19", "Enter")  # another article at the same price
        page.see("Article 19", ".lines")
        page.js("network.fault = null; network.deliver()")

        page.see("The order was changed after that.", ".paid")
        page.scan(TEA)
        page.see("Finish this order first.")
        self.next_sale()

    def test_a_result_that_arrives_while_cash_is_taken_names_that_cash(self):
        page, card = self.page, self.member()
        self.to_payment(card)
        page.press("F1")
        page.see("¥20.00", ".due")
        page.settle()

        self.manager.expect(201, "POST sales", {"order_no": self.drafts()[0]["order_no"], "card_no": card,
                                                "lines": [{"sku": "TEA", "qty": 1000}]})

        page.see("If you have just collected Cash ¥20.00, hand it back.")
        self.next_sale()

    def test_a_browser_that_has_lost_its_data_finds_the_paid_order(self):
        page, card = self.page, self.member()
        self.to_payment(card)
        page.lose(SALES, "answer", 1000)
        page.press("Enter")
        wait_until(lambda: self.sales(card))
        page.cdp("Network.clearBrowserCookies")
        page.reload()
        page.press(self.manager.expect(201, "POST lanes/pair", {})["code"], "Enter")
        self.sign_in("周敏")
        page.open_shift()  # the browser is another lane now

        self.to_payment(card)
        page.press("Enter")
        page.see("This member paid ¥20.00")
        page.press("Escape", "Escape")
        self.discard()
        page.press("F8")
        page.see("Paid · lane")
        page.press("Enter")
        self.next_sale()

        self.assertEqual((self.sales(card), self.drafts()), ([[("stored_value", 2000)]], []))

    @pytest.mark.slow
    def test_the_staff_log_has_the_orders_that_are_cleared_after_payment(self):
        page, query = self.page, "SELECT split_part(detail, ' ', 1) FROM trib.staff_event WHERE kind = 'order_cleared'"
        query += f" AND staff = '2' AND at > '{self.chain.sql('SELECT now()')[0][0]}' ORDER BY at"
        page.scan(CUP)
        self.discard()

        for codes, clear in (([TEA], lambda: (page.reload(), self.discard())),
                             ([TEA, TEA], lambda: page.press("Escape", "Delete"))):
            for code in codes:
                page.scan(code)
            page.settle()
            page.press(" ")
            wait_until(lambda: [one for one in self.drafts() if one["data"]["order"]["asked"]])
            clear()
            page.settle()

        wait_until(lambda: self.chain.sql(query) == [["20.00"], ["40.00"]])

    def test_a_number_and_a_star_give_the_next_article_its_pieces(self):
        page = self.page

        page.press("3*")
        page.scan(TEA)
        page.scan(TEA)
        page.press("2*", "Celadon", "Enter")
        page.press("10*")
        page.click("Oolong tea", ".tile .name")

        page.see("14", ".lines")
        self.assertEqual(page.texts(".lines .pieces > span"), ["14", "2"])
        self.discard()

    def test_a_discarded_order_is_never_charged(self):
        page, card = self.page, self.member()
        self.to_payment(card)
        self.reload_while("request")
        page.see("Result unknown")
        (draft,) = self.drafts()

        with page.without_server():
            page.see("Nothing can be recorded.")
            page.look("unknown")
        self.discard("Discard")

        self.manager.expect("order_cancelled", "POST sales",
                            {"order_no": draft["order_no"], "card_no": card, "lines": [{"sku": "TEA", "qty": 1000}]})

    def test_a_tender_that_the_host_has_missed_outlasts_its_restart(self):
        page, card = self.page, self.member(500)
        self.to_payment(card)
        page.settle()
        page.lose("PUT /v1/drafts", "request", 1000)
        page.press("F2", "10", "Enter")
        page.see("Received", ".shares")

        self.chain.kill(self.host)
        self.chain.start(self.host)
        self.manager.sign_in("1", MANAGER_PIN)
        page.wait_for(".gate")
        page.lose("", "request", 0)
        self.sign_in("周敏")

        page.see("Oolong tea", ".lines")
        page.click("Clear")
        page.see("Hand back: WeChat Pay ¥10.00")
        page.click("Yes, discard")
        page.wait_for(".at-cart .nobody")

    def test_another_tab_s_change_loses_no_confirmed_tender(self):
        page, card = self.page, self.member(500)

        def confirm_after(change, *keys):
            """The page saves its draft only after another tab has made the change."""
            wait_until(lambda: page.texts(".due"))
            page.lose("PUT /v1/drafts", "slow")
            page.press(*keys, "Enter")
            wait_until(lambda: page.js("return network.hits"))
            page.js("""const [{ order_no: no, rev, data }, change] = arguments
                data.tab = 'another'
                data.order.lines[0].pieces++
                return fetch(`/v1/drafts/${no}`, { method: 'PUT', headers: { 'Trib-Console': '1' },
                    body: JSON.stringify({ rev, verb: 'sale', data, ...change }) }).then(network.deliver)""",
                    self.drafts()[0], change)

        self.to_payment(card)
        page.settle()
        confirm_after({}, "F2", "10")
        page.see("¥25.00", ".due")
        wait_until(lambda: self.drafts()[0]["data"]["order"]["received"])
        page.settle()
        page.see("The total has changed from ¥20.00 to ¥40.00.")
        confirm_after({"held": True}, "F8", "F2", "7")

        page.see("Hand back, or enter again: WeChat Pay ¥7.00", "dialog")
        page.press("Escape")
        (draft,) = self.drafts()
        self.assertEqual([one["amount"] for one in draft["data"]["order"]["received"]], [1000])
        self.manager.expect(200, f"DELETE drafts/{draft['order_no']}?rev={draft['rev']}")

    def test_a_discard_shows_that_another_tab_has_charged_the_order(self):
        page, card = self.page, self.member()
        self.ring_up(card)
        page.lose("GET /v1/drafts", "slow", 1000)
        wait_until(lambda: page.js("return network.hits"))
        (draft,) = self.drafts()
        self.manager.expect(201, "POST sales",
                            {"order_no": draft["order_no"], "card_no": card, "lines": [{"sku": "TEA", "qty": 1000}]})
        self.manager.expect(200, f"DELETE drafts/{draft['order_no']}?rev={draft['rev']}&paid=true")

        page.click("Clear")
        page.click("Yes, discard")
        page.wait_for(".paid")
        for _ in range(2):  # the result outlasts the polls
            page.js("network.hits = 0; network.deliver()")
            wait_until(lambda: page.js("return network.hits"))
        page.js("network.fault = null; network.deliver()")

        self.next_sale()

    def test_the_store_sells_while_it_is_offline(self):
        page, card = self.page, self.member()
        self.chain.cut(self.host, "reset")
        self.addCleanup(self.chain.wait_healed, self.host)
        self.addCleanup(self.chain.heal, self.host)

        page.see("No connection to the relay since")
        self.ring_up(card)
        page.see("Available here")
        page.look("offline")
        page.press(" ", "Enter")
        self.next_sale()

        self.assertEqual(self.sales(card), [[("stored_value", 2000)]])
        seq = self.chain.health(self.host)["seq"]
        page.see(f"Entries waiting: {seq['stored'] - seq['booked']}.", ".banners")

    def test_the_page_says_that_hq_is_unreachable(self):
        relay = self.chain.relay(1)
        self.chain.cut(relay, "reset")
        self.addCleanup(self.chain.wait_healed, relay)
        self.addCleanup(self.chain.heal, relay)

        self.page.see("No connection to HQ since", ".banners")

    @unittest.skipIf(shutil.disk_usage("/tmp").free >= 1 << 40, "no reserve is as large as this disk")
    def test_the_page_says_why_the_host_is_degraded(self):
        def restart(reserve_mib):
            self.chain.restart_with(self.host, f"disk_reserve_mib = {reserve_mib}")
            self.manager.sign_in("1", MANAGER_PIN)
            self.sign_in("周敏")
        self.addCleanup(restart, 1)

        restart(1 << 20)

        self.page.see("Degraded", ".connection")
        self.page.see("The host's disk is nearly full", ".banners")

    def test_a_new_cashier_gets_a_pin_and_an_approval_and_is_disabled(self):
        page, card = self.page, self.member()
        self.chain.staff("add", "0101", "7", "--name", "小林", "--rights", "sell")
        page.click("Settings")
        page.click("Set PIN")
        page.press("135790", "Enter", "135790", "Enter")
        wait_until(lambda: not page.texts("dialog") and "Set PIN" not in page.text())
        page.look("settings")
        page.click("Lock")
        page.see("Choose your name")
        page.look("sign-in")
        self.sign_in("小林", "135790")
        page.click("Sell")
        page.wait_for(".tiles")

        self.ring_up(card)
        page.press("*", "Tab", "15", "Enter")
        page.see("¥15.00", ".charge")
        page.press(" ", "Enter")
        page.see("Change prices", "dialog")
        page.press(WRONG, "Enter")
        page.see("Wrong PIN")
        page.look("approval", ["en"])
        page.press(MANAGER_PIN, "Enter")
        self.next_sale()
        self.chain.staff("disable", "0101", "7")

        page.see("disabled", ".gate .refusal")
        self.assertEqual(self.sales(card), [[("stored_value", 1500)]])
        self.sign_in("周敏")

    def test_a_manager_pairs_a_device_and_a_used_code_does_not(self):
        page = self.page
        page.click("Settings")
        page.click("Pair a device")
        page.click("Get a code")
        page.wait_for(".code")
        code = page.text(".code")
        page.press("Escape")
        page.click("Sell")

        page.open(self.host["url"].replace("127.0.0.1", "localhost"))  # an address with its own cookies
        page.press(self.code, "Enter", PIN, "Enter", PIN, "Enter")
        page.see("used", ".refusal")
        page.js("document.querySelector('input').select()")
        page.press(code, "Enter")
        page.click("王芳")
        for _ in range(5):
            page.press(WRONG, "Enter")
            page.settle()

        page.see("It is locked until")
        self.manager.expect(201, "POST pair",
                            {"code": self.chain.staff("code", "0101", "1")["code"], "pin": MANAGER_PIN})
        page.open(self.host["url"])

    def test_the_201st_draft_is_refused_and_nothing_is_charged(self):
        page, card = self.page, self.member()
        for n in range(200):
            self.manager.expect(201, f"PUT drafts/full-{n}", {"rev": 0, "verb": "refund", "data": {}})
            self.addCleanup(self.manager.expect, 200, f"DELETE drafts/full-{n}?rev=1")
        refused = self.manager.expect("too_many_drafts", "PUT drafts/one-more", {"rev": 0, "verb": "sale", "data": {}})

        self.to_payment(card)
        page.press("Enter")

        page.see(refused["message"]["en"], ".payment .refusal")
        self.assertEqual(self.sales(card), [])
        page.press("Escape")
        self.discard()

    def test_an_old_browser_gets_a_message(self):
        self.page.cdp("Emulation.setUserAgentOverride", userAgent="Mozilla/5.0 Chrome/86.0.0.0 Safari/537.36")
        self.addCleanup(self.page.reload)
        self.addCleanup(self.page.cdp, "Emulation.setUserAgentOverride", userAgent="")

        self.page.driver.refresh()

        self.page.see("This browser is too old")
