"""Weights, scale labels and options (CT7, CT20): what they cost, what comes back and what the stock says, through the
API of a counter and of a till, and in Chromium."""

import pytest

from contract_case import CONTRACT
from counter_case import CounterCase
from counter_page import DESKTOP, HANDHELD
from counter_page_case import PageCase, PageChain
from harness import wait_until

CATALOG = """sku,name,name_en,category,price_yuan,unit,option_for,stocked,barcodes
10001,苹果,Apples,水果,13.96,公斤,,yes,
10002,车厘子,Cherries,水果,128,KG,,,
42,香蕉,Bananas,水果,3.50,斤,,,
10003,榴莲,Durian,水果,,kg,,,
EGG,鸡蛋,Egg,蛋,1.50,个,,,10004
HAMPER,礼盒,Hamper,蛋,88,,,,2110001099991
TEA,奶茶,Milk tea,milk tea,16,杯,,,
11,少冰,Less ice,做法,,,coffee； milk tea,,
12,椰果,Jelly,做法,2,,milk tea,,
13,三分糖,Less sugar,做法,0,,milk tea,,
"""
RULES = {"name": "lines", "account_types": [{"name": "default"}],
         "counter": {"catalog": "catalog.csv",
                     "scale_codes": ["21IIIIIAAAAAC", "26IIIIIAAAAAWWWWWC", "22IIIIIWWWWWC", "27IIIIIXAAAAC",
                                     "24IIIIIAAAAAWWWWWX"]},
         "packages": [{"id": "teas", "name": "Ten teas", "uses": 10, "list": 1600, "price": 12000, "sku": "TEA"}],
         "prices": [{"id": "member", "type": "price", "value": 1196, "sku": ["10001"]}],
         "promotions": [{"id": "second", "name": "第二杯半价", "type": "percentage", "value": 50, "buy": 1, "get": 1,
                         "categories": ["milk tea"], "walk_ins": True}]}
APPLES, LABEL, MISREAD = "10001", "261000101724012357", "2110001017248"


def line(sku, qty=1000, **more):
    return {"sku": sku, "qty": qty, **more}


def label(fields):
    """The line of a label with these digits and its check digit."""
    digits = fields.replace(" ", "")
    return {"label": digits + str(-sum(int(d) * (3, 1)[i % 2] for i, d in enumerate(reversed(digits))) % 10)}


TWO_TEAS = [line("TEA"), line("11"), line("12"), line("TEA"), line("13")]


class Lines(CounterCase):
    cashier = None

    @classmethod
    def make_chain(cls):
        return PageChain(stores=1)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.chain.publish_catalog(CATALOG, RULES)

    def setUp(self):
        if Lines.cashier is None:
            _, Lines.cashier = self.employee("sell")

    def order(self, lines, payable):
        return {"order_no": self.number("S"), "walk_in": True, "lines": lines,
                "tenders": [{"type": "wechat", "amount": payable}]}

    def sell(self, lines, payable):
        """The cashier may change no price. The host refuses the sale unless it costs `payable`."""
        return self.cashier.expect(201, "POST sales", self.order(lines, payable))

    def refund(self, sale, number, qty, expected=201):
        return self.manager.expect(expected, "POST refunds", {
            "order_no": self.number("R"), "of": {"txn": sale["txn"]}, "lines": [{"line": number, "qty": qty}]})

    def level(self):
        return self.manager.expect(200, "GET stock")["items"][0]["level"]

    def test_a_weight_typed_or_on_a_label_costs_the_same_and_leaves_the_stock(self):
        for one in (line(APPLES, 1235), {"label": LABEL}, label("22 10001 01235"), label("26 10001 00000 01235")):
            before = self.level()

            sale = self.sell([one], 1724)

            self.assertEqual((sale["lines"][0]["unit"], self.level() - before), ("kg", -1235))
        wait_until(lambda: self.chain.sql("SELECT level, qty_unit FROM book.stock") == [[str(self.level()), "kg"]])
        groups = self.chain.tribctl("report", "sales", "--by", "sku")["groups"]
        self.assertIn("kg", [row.get("qty_unit") for row in groups])

    def test_a_pattern_ignores_a_digit_in_the_middle_or_at_the_end(self):
        for digit in "07":
            self.sell([label(f"27 10001 {digit} 1724"), {"label": f"24100010172401235{digit}"}], 3448)

        self.cashier.expect("bad_value", "POST sales", self.order([{"label": "2710001017240"}], 1724))

    def test_a_weight_gets_the_members_price(self):
        for one in (line(APPLES, 1235), {"label": LABEL}):
            order = {"order_no": self.number("S"), "card_no": self.card(), "lines": [one]}

            self.assertEqual(self.cashier.expect(201, "POST sales", order)["payable"], 1477)

    def test_a_label_with_only_the_amount_gives_the_quantity(self):
        sale = self.sell([{"label": "2110001017247"}, label("21 10004 00450")], 2174)

        self.assertEqual([(one["sku"], one["qty"]) for one in sale["lines"]], [(APPLES, 1235), ("EGG", 3000)])

    @pytest.mark.slow
    def test_a_label_with_only_the_amount_keeps_the_quantity_that_is_sent(self):
        lines = [{**label("21 10001 10000"), "qty": 5000}, {"label": LABEL, "qty": 5000}]

        self.cashier.expect("approval_required", "POST sales", self.order(lines, 11724))
        quote = self.manager.expect(200, "POST quotes", {"walk_in": True, "lines": lines})

        self.assertEqual([one["qty"] for one in quote["lines"]], [5000, 1235])

    def test_grams_on_a_label_become_jin(self):
        one, = self.sell([label("26 00042 00525 00750")], 525)["lines"]

        self.assertEqual((one["sku"], one["qty"], one["unit"]), ("42", 1500, "斤"))

    def test_400_grams_come_back_also_of_exactly_two_kilograms(self):
        sale = self.sell([line(APPLES, 1235), line(APPLES, 2000), line("EGG", 2000)], 1724 + 2792 + 300)
        before = self.level()

        amounts = [self.refund(sale, number, qty)["amount"] for number, qty in ((1, 400), (2, 400), (2, 1600))]

        self.assertEqual((amounts, self.level() - before), ([558, 558, 2234], 2400))
        self.refund(sale, 3, 400, "bad_value")

    def test_within_one_grams_price_the_labels_amount_holds(self):
        sale = self.sell([label("21 10002 05000"), label("26 10002 04992 00391")], 9992)

        self.assertEqual([(one["qty"], one["catalog_amount"]) for one in sale["lines"]], [(391, 5000), (391, 4992)])
        self.cashier.expect("approval_required", "POST sales", self.order([label("26 10002 04991 00391")], 4991))

    def test_a_scale_with_another_price_needs_the_right_and_only_that_is_a_price_change(self):
        order = self.order([line(APPLES, 1235), label("26 10001 01480 01235")], 1724 + 1480)

        error = self.cashier.expect("approval_required", "POST sales", order)
        self.cashier.expect(201, "POST sales", {**order, **self.approval})

        self.assertEqual((error["right"], error["param"]), ("change_price", "lines[1].label"))
        rows = wait_until(lambda: self.chain.tribctl("report", "price-changes")["price_changes"])
        self.assertEqual([(row["catalog_amount"], row["amount"]) for row in rows], [(1724, 1480)])

    def test_an_exact_barcode_wins_over_a_pattern(self):
        self.assertEqual(self.sell([{"label": "2110001099991"}], 8800)["lines"][0]["sku"], "HAMPER")

    def test_a_label_cannot_sell_what_the_store_has_taken_off_sale(self):
        def record(action):
            self.manager.expect(201, "POST stock",
                                {"order_no": self.number("K"), "action": action, "lines": [{"sku": APPLES}]})
        record("off_sale")
        self.addCleanup(record, "on_sale")

        self.cashier.expect("no_rule", "POST sales", self.order([{"label": LABEL}], 1724))

    def test_two_teas_cost_26_and_the_first_comes_back_with_its_options(self):
        sale = self.sell(TWO_TEAS, 2600)

        first, second = self.refund(sale, 1, 1000), self.refund(sale, 4, 1000)

        self.assertEqual([one["net"] for one in sale["lines"]], [1200, 0, 200, 1200, 0])
        self.assertEqual([(back["amount"], [one["line"] for one in back["lines"]]) for back in (first, second)],
                         [(1400, [1, 2, 3]), (1200, [4, 5])])
        self.assertEqual(sale["pickup_no"], sale["txn"].split("-")[2].zfill(3))
        self.chain.wait_booked()
        self.assertEqual(self.chain.sql("TABLE trib.quarantine"), [])
        self.assertEqual(self.chain.tribctl_status("books", "check")[0], 0)

    def test_an_option_that_came_back_alone_is_not_paid_again(self):
        sale = self.sell([line("TEA", 2000), line("12", 2000)], 2800)

        self.assertEqual([self.refund(sale, number, 1000)["amount"] for number in (2, 1, 1)], [200, 1200, 1400])

    def test_an_option_for_another_orders_drink_does_not_come_back_with_the_line_before_it(self):
        sale = self.sell([line("TEA"), line("12", for_sku="TEA")], 1800)

        self.assertEqual(self.refund(sale, 1, 1000)["amount"], 1600)

    def test_a_till_sends_labels_weights_and_options(self):
        order = self.order([{"label": LABEL}, line(APPLES, 2000, amount=2792), line("TEA", amount=1600),
                            line("12", amount=200)], 6316)

        status, _, sale = self.chain.till("0101", "POST", "/v1/sales", order)

        self.assertEqual((status, CONTRACT.request_errors(CONTRACT.find("POST", "/v1/sales"), order)), (201, []))
        self.assertEqual([self.refund(sale, *back)["amount"] for back in ((1, 1235), (2, 400), (3, 1000))],
                         [1724, 558, 1800])

    def test_each_bad_line_has_its_message_and_changes_nothing(self):
        before = self.stored()

        for lines, code, param, words in (
                ([line(APPLES, 0, amount=1)], "bad_value", "lines[0].qty", "above 0"),
                ([label("26 10001 00100 00000")], "bad_value", "lines[0].label", "weight of 0"),
                ([label("26 10004 00150 01000")], "bad_value", "lines[0].label", "by the piece"),
                ([label("21 10004 00400")], "bad_value", "lines[0].label", "by the piece"),
                ([label("21 10003 00400")], "missing_field", "lines[0].label", "no price"),
                ([{"label": MISREAD}], "bad_value", "lines[0].label", "check digit"),
                ([label("21 99999 00100")], "no_rule", "lines[0].label", "no article"),
                ([label("23 10001 00100")], "bad_value", "lines[0].label", "no label"),
                ([{"label": LABEL, "amount": 1}], "bad_value", "lines[0].label", "in place of"),
                ([line("12", amount=200)], "bad_value", "lines[0].sku", "not sold alone"),
                ([line("12", amount=200, for_sku="EGG")], "bad_value", "lines[0].sku", "not sold alone"),
                ([line("TEA", amount=1600), {"label": LABEL}, line("12", amount=200)], "bad_value", "lines[2].sku",
                 "not sold alone")):
            at_till = self.chain.till("0101", "POST", "/v1/sales", self.order(lines, 1))[2]["error"]
            for error in (at_till, self.manager.expect(code, "POST sales", self.order(lines, 1))):
                self.assertEqual((error["code"], error["param"]), (code, param))
                self.assertIn(words, str(error))
        error = self.manager.expect("bad_value", "POST sales", self.order([line("EGG", 1500)], 225))

        self.assertIn("按件销售", error["message"]["zh"])
        self.assertEqual(self.stored(), before)


# Notes the texts of each sheet that is drawn.
WATCH = """window.print = () => (window.sheets = [...document.querySelectorAll('.paper canvas')].map(one => one.texts))
const pen = CanvasRenderingContext2D.prototype
pen.realFillText ??= pen.fillText
pen.fillText = function (text, ...at) { (this.canvas.texts ??= []).push(text); this.realFillText(text, ...at) }"""


@pytest.mark.extended
class Page(PageCase):
    catalog, rules = CATALOG, RULES

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.page.click("Settings")
        cls.page.click("This device's printer")

    def setUp(self):
        super().setUp()
        self.page.js(WATCH)
        self.page.resize(DESKTOP)
        self.page.click("Sell")
        self.page.wait_for(".tiles")

    def pay(self, total):
        """Returns the sheets' texts."""
        page = self.page
        page.see(total, ".charge")
        page.settle()
        page.js("window.sheets = null")
        page.press(" ")
        page.wait_for(".at-payment")
        page.settle()
        page.press("Enter")
        page.see(total, ".paid")
        return ["|".join(filter(None, texts)) for texts in page.wait_for_answer("return sheets")]

    def open_receipt(self, text):
        self.next_sale()
        self.page.scan(next(one for one in text.split("|") if one.startswith("0101-1-")))
        self.page.wait_for(".receipt .lines li")

    def refund(self, amount):
        self.page.see(amount, ".receipt .charge")
        self.page.js("window.sheets = null")
        self.page.press("Enter")
        self.page.see(amount, ".outcome")
        self.page.wait_for_answer("return sheets")
        self.page.press(" ")
        self.page.settle()

    def test_each_weighing_is_a_line_and_comes_back_by_weight_or_by_its_label(self):
        page = self.page
        page.tap("Apples", ".tile .name")
        page.see("Weight (kg)", "dialog")
        page.press("0", "Enter")
        page.see("must be above 0", "dialog")
        page.press("850", "Enter")
        page.see("The unit is not grams", "dialog")
        page.press(*["Backspace"] * 4, "2", "Enter")
        page.see("2 kg", ".lines")
        page.scan(LABEL)  # it is also a payment code of Alipay
        page.scan(LABEL)
        page.see("62.40", ".charge")
        page.look("weights")

        receipt, = self.pay("62.40")

        self.assertIn("Apples 2 kg|27.92|Unit price 13.96/kg" + "|Apples 1.235 kg|17.24|Unit price 13.96/kg" * 2,
                      receipt)
        self.open_receipt(receipt)
        page.press("+")
        page.see("Weight (kg)", "dialog")
        page.press("0.4", "Enter")
        page.see("0.4 / 2 kg", ".receipt")
        page.scan(LABEL)
        self.refund("22.82")

    def test_a_held_label_keeps_its_weight_when_the_price_changes(self):
        page = self.page
        page.scan(label("21 10001 10000")["label"])
        page.see("7.163 kg", ".lines")
        page.press("F8")
        page.wait_for(".badge")
        self.addCleanup(page.reload)
        self.addCleanup(self.chain.publish_catalog, CATALOG, RULES)
        self.chain.publish_catalog(CATALOG.replace("13.96", "9.96"), RULES)
        page.see("9.96", ".tile")

        page.press("F8")
        page.click("Apples", "dialog b")
        page.see("71.34", ".lines s")
        self.pay("100.00")

        booked = self.till("GET receipts/" + page.texts(".paid .figures dd")[-1])
        self.assertEqual([one["qty"] for one in booked["lines"]], [7163])
        self.next_sale()

    def test_cash_after_a_misread_label_needs_no_confirmation(self):
        self.page.scan(LABEL[:-1] + "0")
        self.page.see("check digit", ".notice")
        self.page.scan(LABEL)

        self.pay("17.24")

        self.next_sale()

    def test_a_marked_down_pack_does_not_return_a_dearer_one_of_its_weight(self):
        cheaper = label("26 10001 01480 01235")
        sale = self.till("POST sales", {"order_no": self.number("S"), "walk_in": True,
                                        "lines": [{"label": LABEL}, cheaper],
                                        "tenders": [{"type": "cash", "amount": 3204}]})
        self.page.scan(sale["txn"])
        self.page.wait_for(".receipt .lines li")

        self.page.scan(cheaper["label"])

        self.refund("14.80")

    def test_options_and_notes_reach_the_bars_slip_and_come_back_with_their_cup(self):
        page = self.page
        page.resize(HANDHELD)
        page.tap("Milk tea", ".tile .name")
        page.tap("Milk tea", ".tile .name")
        page.tap("Less ice")
        page.tap("Jelly")
        page.see("26.00", ".charge")
        page.look("options-handheld")
        page.resize(DESKTOP)
        page.press("ArrowUp", "13", "Enter", "F2")
        page.see("Note", "dialog")
        page.press("no straw", "Enter")
        page.see("Less sugar · no straw", ".lines")
        page.look("options")

        receipt, slip = self.pay("26.00")

        number = page.text(".pickup b")
        self.assertIn(f"Pick-up number|{number}|Milk tea ×1|16.00|Less sugar|Milk tea ×1|16.00|Less ice|Jelly|2.00",
                      receipt)
        self.assertEqual(slip.split("|", 2)[2],
                         f"{number}|Milk tea|× 1|＊ no straw|Less sugar|Milk tea|× 1|Less ice|Jelly")
        self.open_receipt(receipt)
        page.press("ArrowRight", "ArrowRight", "+")
        self.refund("14.00")

    def test_a_handhelds_options_stay_under_the_finger_while_a_promotions_hint_comes_and_goes(self):
        page, top = self.page, "return document.querySelector('.option-bar').getBoundingClientRect().top"
        page.resize(HANDHELD)
        page.tap("Milk tea", ".tile .name")
        page.see("1 more for", ".cart")
        page.look("options-hint-handheld")
        before = page.js(top)

        page.tap("Milk tea", ".tile .name")

        page.see("24.00", ".charge")
        self.assertNotIn("1 more for", page.text(".cart"))
        self.assertEqual(page.js(top), before)
        page.resize(DESKTOP)
        self.pay("24.00")
        self.next_sale()

    def test_a_package_pays_the_drink_but_not_its_topping(self):
        page, card = self.page, self.member()
        self.till("POST top-ups", {"order_no": self.number("P"), "card_no": card, "package": "teas", "paid": 12000,
                                   "tender": "cash"})
        page.press("TEA", "Enter", "11", "Enter", "12", "Enter")
        page.scan(card)
        page.tap("Ten teas", ".entitlements b")

        receipt, slip = self.pay("¥2.00")

        self.assertIn("Milk tea ×1", receipt)
        self.assertIn("Milk tea|× 1|Less ice|Jelly", slip)
        self.next_sale()

    def test_bad_input_says_why_and_changes_no_line(self):
        page = self.page
        page.press("EGG", "Enter", "12", "Enter")
        page.see("not sold alone")
        page.scan(MISREAD)
        page.see("check digit is wrong")
        page.press("*", "1.5", "Enter")
        page.see("sold by the piece", "dialog")
        page.press("Escape")

        self.assertEqual(page.texts(".lines .amount"), ["1.50"])
        self.discard()

    def test_a_delivery_adds_up_labels(self):
        page, before = self.page, self.till("GET stock")["items"][0]["level"]
        page.click("Stock")
        page.click("Delivery")

        page.scan(LABEL)
        page.see("1.235 kg", ".lines")
        page.scan("2110001017247")
        page.see("Quantity delivered (kg)", "dialog")
        page.press("Enter")
        page.see("2.47 kg", ".lines")
        page.press(" ")
        page.click("Yes, record")
        page.click("Continue")

        self.assertEqual(self.till("GET stock")["items"][0]["level"] - before, 2470)
