"""The cases of online orders that need no failure, through the member's page and the counter's board."""

import concurrent.futures
import re

import pytest

from harness import wait_until
from member_page import PIN
from merchants import collect_in_stores
from order_case import PAYABLE, SHELF, Order, OrderCase
from ordering_case import ALWAYS, CATALOG

SUB_MERCHANTS = {"wechat": "1900000111", "alipay": "2088000000000111"}


class OneOrder(OrderCase):
    stores = 2

    def test_an_order_is_paid_by_balance_made_and_collected(self):
        customer = self.fill(self.silver())

        order = self.placed(customer, note="少冰 <b>")

        shown = self.board.wait(order, state="placed", is_booked=True, payable=PAYABLE, note="少冰 <b>")
        self.assertEqual([(line["sku"], line["qty"]) for line in shown["lines"]],
                         [("LATTE", 1), ("M", 1), ("HOT", 1), ("OAT", 1), ("CROISSANT", 2)])
        self.assertIn(f"W{shown['pickup_no']:03d}", order.text())
        self.assertIn(f"Check code {shown['digits']}", order.text())
        self.assertEqual((self.board.ring()["due"], customer.cart()), (1, None))
        for act, text in (("start", "Being made"), ("ready", "Ready to collect"), ("collect", "Collected All orders")):
            self.board.act(order, act)
            order.wait(text)
        self.assertEqual(self.holdings(customer), (28655, 43, 0))
        self.assertEqual(self.entries(order), [("0101", "sale", PAYABLE)])

    def test_case_02_a_cancel_returns_value_points_and_the_coupon(self):
        customer = self.fill(self.silver())
        order = self.placed(customer)

        order.press("cancel")

        order.wait("back on your card")
        self.assertEqual(self.holdings(customer), (33000, 0, 1))
        self.board.wait(order, state="cancelled", reason="customer")

    def test_a_member_who_has_spent_the_order_s_points_cannot_cancel_it(self):
        customer = self.member_with()
        customer.add("Canvas bag", qty=21)
        order = self.placed(customer, tender="wechat")
        self.assertEqual(self.holdings(customer)[1], 609)
        self.assertIn('href="/checkout?gift=BAG"', customer.visitor.get("/benefits").html)
        gift = self.placed(customer, gift="BAG")

        order.press("cancel")

        order.wait("only the store can cancel it")
        self.assertEqual(self.gateways.kept(order.payment), 60900)
        gift.press("cancel")
        gift.wait("back on your card")
        order.press("cancel")
        self.wait_kept(order, 0)

    def test_case_06_a_price_that_changes_during_payment_closes_the_order(self):
        customer = self.fill(self.silver())
        order = self.place(customer, tender="wechat")
        self.stock("price", "CROISSANT", price=1100)
        self.addCleanup(self.stock, "price", "CROISSANT", price=1200)

        self.pay(order.payment)

        self.assertIn("The price or your bag has changed", order.wait("¥43.45 have gone back to WeChat Pay"))
        self.assertEqual((self.gateways.kept(order.payment), self.holdings(customer)), (0, (33000, 0, 1)))

    def test_case_12_another_store_refunds_an_order_only_after_its_pick_up(self):
        customer = self.fill(self.silver())
        order = self.placed(customer)
        refund = {"of": {"txn": self.board.wait(order, is_booked=True)["txn"]}}

        status, _, answer = self.chain.till("0102", "POST", "/v1/refunds", {"order_no": "R1", **refund})

        self.assertGreaterEqual(status, 400, answer)
        by_support = self.call("POST", f"/v1/transactions/{refund['of']['txn']}/refund",
                               {"amount": 100, "reason": "a test"})[1]
        self.assertEqual((by_support["error"]["code"], self.holdings(customer)[0]), ("online_orders_open", 28655))
        self.board.hand_over(order)
        wait_until(lambda: self.chain.till("0102", "POST", "/v1/refunds", {"order_no": "R2", **refund})[0] == 201)
        self.assertEqual(self.holdings(customer)[0], 33000)

    def test_trib_crm_takes_no_value_without_the_member_s_proof(self):
        member = self.card(20000)
        other_order, other_amount, other_host, right = (self.new_order() for _ in range(4))
        self.assertEqual([self.authorize(other_order, member, 2900, pin=PIN),
                          self.authorize(other_amount, member, 2899, pin=PIN),
                          self.authorize(other_host, member, 2900, "0102", pin=PIN)], ["ok"] * 3)

        results = [self.forge(order, member) for order in (self.new_order(), other_amount, other_host)]
        self.chain.sql("UPDATE trib.code_use SET until = until - interval '601 seconds'")
        results.append(self.forge(other_order, member))

        self.assertEqual((results, self.principal(member)), (["pin_required"] * 4, 20000))
        self.assertEqual((self.authorize(right, member, 2900, pin=PIN), self.forge(right, member)), ("ok", "placed"))


@pytest.mark.extended
class Paying(OrderCase):
    """0201 is a franchise store, which has sub-merchants."""

    stores, regions = 2, 2

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        collect_in_stores(cls.chain, cls.gateways, ["E0201"], SUB_MERCHANTS, is_sub=True)

    def owed(self):
        self.chain.wait_at_rest(with_reports=True)
        return int(self.chain.sql("SELECT coalesce(sum(net), 0) FROM book.settlement"
                                  " WHERE debtor = 'ONLINE' AND creditor = '0201'")[0][0])

    def test_case_01_a_form_that_arrives_thrice_makes_one_sale_in_the_franchise_store(self):
        customer, owed = self.fill(self.silver("0201")), self.owed()
        checkout = self.checkout(customer)

        with concurrent.futures.ThreadPoolExecutor() as pool:
            orders = [Order(customer.visitor, page) for page in pool.map(lambda _: checkout.send(), range(2))]
        orders.append(Order(customer.visitor, checkout.send()))

        orders[0].wait("Order placed")
        self.assertEqual(len({order.number for order in orders}), 1)
        self.assertEqual(self.entries(orders[0]), [("0201", "sale", PAYABLE)])
        self.assertEqual((self.holdings(customer), self.owed() - owed), ((28655, 43, 0), 4029))

    def test_case_03_a_guest_who_cancels_gets_the_money_back_from_that_entity_s_merchant(self):
        for wallet, name in (("wechat", "WeChat Pay"), ("alipay", "Alipay")):
            with self.subTest(wallet):
                order = self.placed(self.fill(self.customer(store="0201")), tender=wallet)
                self.assertEqual((self.gateways.kept(order.payment), self.gateways.orders[order.payment]["merchant"]),
                                 (SHELF, SUB_MERCHANTS[wallet]))

                order.press("cancel")

                order.wait(f"¥51 have gone back to {name}")
                self.assertEqual(self.gateways.kept(order.payment), 0)
                self.assertIn("Order cancelled", order.visitor.get("/orders").text)

    def test_inside_wechat_a_guest_pays_the_sub_merchant_without_leaving_it(self):
        customer = self.fill(self.customer(store="0201"))
        customer.visitor.headers["User-Agent"] = "Mozilla/5.0 MicroMessenger/8.0"
        self.authorize_in_wechat(customer.visitor, "/checkout")
        checkout = self.checkout(customer)

        order = Order(customer.visitor, checkout.send())

        self.assertNotIn("Alipay", checkout.page.text)
        self.assertRegex(order.page.html, '<script src="/page.js.*id=pay class=button data-arguments="[^"]*paySign')
        order.payment = self.payment_of(order)
        known = self.gateways.orders[order.payment]
        self.assertEqual((known["merchant"], known["payer"]["sp_openid"][:2]), (SUB_MERCHANTS["wechat"], "o-"))
        self.pay(order.payment)
        order.wait("Order placed")

    def test_case_04_a_payment_without_a_callback_or_a_return_is_found_by_a_query(self):
        order = self.place(self.fill(self.customer()))

        self.assertTrue(self.gateways.pay(order.payment))

        self.board.wait(order, state="placed", is_booked=True, payable=SHELF)

    def test_case_05_a_payment_in_the_link_s_last_second_is_placed_or_refunded(self):
        order = self.place(self.fill(self.customer()))
        with self.chain.frozen(self.chain.crm()):
            self.pass_time(280)
            self.assertTrue(self.gateways.pay(order.payment))
            self.pass_time(30)

        state = wait_until(lambda: self.copy(order) in ("placed", "closed") and self.copy(order))

        self.wait_kept(order, SHELF if state == "placed" else 0)

    def test_a_link_that_nobody_pays_is_closed_at_the_gateway(self):
        order = self.place(self.fill(self.customer()))

        self.pass_time(301)

        order.wait("The payment was not completed")
        wait_until(lambda: self.gateways.orders[order.payment]["state"] == "CLOSED")

    def test_a_new_order_closes_the_customer_s_unpaid_one(self):
        customer = self.fill(self.customer())
        first = self.place(customer)

        self.placed(self.fill(customer))

        first.wait("You have placed another order")
        wait_until(lambda: self.gateways.orders[first.payment]["state"] == "CLOSED")

    def test_case_06_a_coupon_that_is_used_during_payment_closes_the_order(self):
        customer = self.fill(self.silver())
        order = self.place(customer, tender="alipay")
        self.sell_to(customer, 4000, "0201", coupons=["welcome"])

        self.pay(order.payment)

        self.assertIn("That coupon is used", order.wait("¥43.45 have gone back to Alipay"))
        self.assertEqual((self.gateways.kept(order.payment), self.entries(order).count(("0101", "sale", PAYABLE))),
                         (0, 0))

    def test_case_06_the_last_piece_that_sells_during_payment_closes_the_order(self):
        self.stock("count", "TOAST", qty=1000)
        first, second = self.customer(), self.customer()
        for customer in (first, second):
            customer.add("Milk toast")
        order = self.place(first)
        self.placed(second)

        self.pay(order.payment)

        self.assertIn("An article is sold out", order.wait("¥22 have gone back"))

    def test_balance_and_points_pay_a_part_and_come_back(self):
        customer = self.member_with(2000)
        self.sell_to(customer, 65000)
        self.assertEqual(self.holdings(customer), (2000, 650, 0))

        order = self.placed(self.fill(customer), tender="wechat", use_balance=1, points=1)

        self.assertEqual((self.gateways.kept(order.payment), self.holdings(customer)), (1800, (0, 38, 0)))
        order.press("cancel")
        self.wait_kept(order, 0)
        self.assertEqual(self.holdings(customer), (2000, 650, 0))

    def test_a_wrong_pin_places_nothing_and_keeps_the_cart(self):
        customer = self.fill(self.silver())

        page = self.checkout(customer).send(pin="000000", note="no sugar")

        self.assertIn("This is not your PIN", page.error)
        self.assertEqual((customer.cart(), 'value="no sugar"' in page.html), (("¥51", 3), True))
        self.assertEqual(self.holdings(customer), (33000, 0, 1))

    def test_a_pass_replaces_the_pin_up_to_its_daily_limit(self):
        customer = self.silver(coupon=False)
        customer.visitor.post("/pass", pin=PIN)
        for needs_pin in (False, True):
            customer.add("Latte", qty=5)
            checkout = self.checkout(customer)
            self.assertNotIn("pin", checkout.fields)

            page = checkout.send()

            self.assertEqual("Enter your PIN" in page.text, needs_pin, page.text)
        Order(customer.visitor, checkout.send(pin=PIN)).wait("Order placed")
        self.assertEqual(self.holdings(customer)[0], 33000 - 2 * 11400)

    def test_case_11_a_missing_croissant_is_refunded_and_the_rest_stays(self):
        customer = self.fill(self.silver())
        order = self.placed(customer)
        txn = self.board.wait(order, is_booked=True)["txn"]

        self.till("/v1/refunds", {"of": {"txn": txn}, "lines": [{"line": 5, "qty": 1000}]})

        shown = self.board.wait(order, state="placed", refunded=1022)
        self.assertEqual([line.get("refunded", 0) for line in shown["lines"]], [0, 0, 0, 0, 1])
        order.wait("Refunded by the store ¥10.22")
        self.assertEqual(self.holdings(customer)[0], 28655 + 1022)
        order.press("cancel")
        order.wait("back on your card")
        self.assertEqual(self.holdings(customer)[:2], (33000, 0))

    def test_case_18_a_gift_costs_points_which_a_cancel_returns(self):
        customer = self.member_with()
        self.sell_to(customer, 65000, "0201")
        self.chain.wait_booked()

        order = self.placed(customer, gift="BAG")

        self.assertEqual(self.holdings(customer)[1], 50)
        self.assertEqual([line["sku"] for line in self.board.wait(order, is_gift=True)["lines"]], ["BAG"])
        self.assertIn("too few points", self.checkout(customer, gift="BAG").page.error)
        order.press("cancel")
        order.wait("back on your card")
        self.assertEqual(self.holdings(customer)[1], 650)


@pytest.mark.extended
class Serving(OrderCase):
    def sell_out_oat_milk(self):
        """Until the test ends. The menu follows the store, so the next test needs it to have changed back."""
        guest = self.customer()

        def record(action):
            self.stock(action, "OAT")
            wait_until(lambda: ("sold out" in guest.article("Latte").text) == (action == "off_sale"))

        self.addCleanup(record, "on_sale")
        record("off_sale")

    def test_case_09_of_a_cancel_and_two_starts_at_once_one_wins(self):
        other = self.employee("sell")
        for _ in range(4):
            order = self.placed(self.fill(self.customer()))
            self.board.wait(order, is_booked=True)
            with concurrent.futures.ThreadPoolExecutor() as pool:
                cancel = pool.submit(order.press, "cancel")
                starts = list(pool.map(lambda board, path=f"POST online-orders/{order.number}/start":
                                       board.ask(path, {})[0], (self.board, other)))
                cancel.result()

            state = wait_until(lambda o=order: self.copy(o) != "placed" and self.copy(o))
            self.assertEqual(starts.count(200), state == "preparing", (starts, state))
            self.wait_kept(order, SHELF if state == "preparing" else 0)

    def test_after_start_the_customer_cannot_cancel_and_staff_need_the_right_to_refund(self):
        seller, order = self.employee("sell"), self.placed(self.fill(self.customer()))
        self.board.wait(order, is_booked=True)
        seller.act(order, "start")

        order.press("cancel")
        seller.act(order, "cancel", "approval_required", reason="sold_out")

        self.assertIn("Being made", order.wait("Being made"))
        self.assertEqual(self.gateways.kept(order.payment), SHELF)
        self.assertLess(self.board.ask(f"POST online-orders/{order.number}/cancel", {"reason": "sold_out"})[0], 300)
        self.assertIn("sold out", order.wait("have gone back"))

    def test_case_10_an_order_that_nobody_starts_is_cancelled_ten_minutes_after_its_time(self):
        self.go_to("08:32", days=1)
        order = self.placed(self.fill(self.customer()))
        self.assertIn("Ready at about 08:42", order.text())

        self.go_to("08:51")
        self.placed(self.fill(self.customer()))  # the host has fetched all that was due
        self.assertEqual(self.copy(order), "placed")
        self.go_to("08:52")

        self.assertIn("did not start in time", order.wait("¥51 have gone back"))

    def test_a_ready_order_becomes_uncollected_without_a_refund(self):
        order = self.placed(self.fill(self.customer()))
        self.board.wait(order, is_booked=True)
        for act in ("start", "ready"):
            self.board.act(order, act)

        self.go_to("08:00", days=2)

        order.wait("Not collected")
        self.assertEqual(self.gateways.kept(order.payment), SHELF)

    def test_case_14_an_offer_for_certain_hours_applies_only_to_orders_for_now(self):
        self.go_to("20:00")
        for choices, payable in (({}, 1680), ({"at": self.slot("21:30")}, 2400)):
            customer = self.customer()
            customer.add("Croissant", qty=2)

            order = self.placed(customer, **choices)

            self.assertEqual(self.gateways.kept(order.payment), payable)

    def set_hours(self, hours, shown):
        """They must include this minute. The page keeps a store's settings for 2 seconds."""
        guest = self.fill(self.customer())
        self.change_store("0101", "settings", hours=hours)
        self.chain.wait_settings("0101")
        wait_until(lambda: shown in self.checkout(guest).page.text, what=f"the hours {shown}")

    def test_case_15_orders_end_so_that_they_are_ready_at_closing_time(self):
        self.addCleanup(self.set_hours, ALWAYS, "00:00–24:00")
        self.set_hours([420, 1320] * 7, "07:00–22:00")
        member, late = self.fill(self.silver()), self.fill(self.customer())
        self.go_to("21:50")
        self.placed(self.fill(self.customer()))

        self.go_to("21:51")
        self.assertIn("The store is closed then", self.checkout(late).page.text)
        self.go_to("23:00")
        self.assertIn("Collect it at", self.placed(member, at=self.slot("08:00", days=1)).text())

        self.set_hours([1080, 1560] * 7, "18:00–02:00")
        self.go_to("01:30", days=1)
        self.placed(self.fill(self.customer()))

    def test_only_members_order_for_later_days_and_at_most_a_month_ahead(self):
        for customer, days, text in ((self.customer(), 1, "Only members"), (self.silver(), 32, "at most 30 days")):
            self.assertIn(text, self.checkout(self.fill(customer), at=self.slot("12:00", days)).page.error)

    def test_a_guest_who_cannot_order_the_cake_can_remove_it(self):
        guest = self.fill(self.customer())
        guest.add("Birthday cake")
        page = self.checkout(guest).page
        self.assertIn("needs more notice", page.text)

        line = re.search(r'value=(\S+) aria-label="Fewer: Birthday cake"', page.html)[1]
        page = guest.visitor.post("/cart", set=line, back=page.values("back")[0])

        self.assertEqual(("Made now" in page.text, guest.cart()), (True, ("¥51", 3)))

    def test_the_page_names_a_sold_out_option_and_the_store_s_reason_for_a_cancel(self):
        order, guest = self.placed(self.fill(self.customer())), self.fill(self.customer())
        self.sell_out_oat_milk()

        self.board.act(order, "cancel", reason="sold_out")

        order.wait("sold out, so the store has cancelled")
        self.assertRegex(self.checkout(guest).page.text, "Oat milk is sold out.*Before discounts")

    def test_a_full_quarter_and_a_pause_refuse_and_keep_the_cart(self):
        self.addCleanup(self.change_store, "0101", "ordering", orders_per_quarter=500)
        self.change_store("0101", "ordering", orders_per_quarter=1)
        self.chain.wait_settings("0101")
        customer, at = self.fill(self.silver()), self.slot("15:00")
        self.placed(self.fill(self.customer()), at=at)

        self.assertIn("fully booked", self.checkout(customer, at=at).page.error)
        self.assertIn("15:00 full", customer.visitor.get("/checkout?at=choose&day=0&period=1").text)
        self.board.expect(200, "PUT board", {"is_paused": True})
        self.addCleanup(self.board.expect, 200, "PUT board", {"is_paused": False})
        self.assertIn("has paused", self.checkout(customer, at=at + 1).page.error)

        self.placed(customer, at=self.slot("15:00", days=1))

    def test_case_16_forged_forms_are_refused(self):
        customer, other = self.customer(), self.placed(self.fill(self.customer()))
        page = customer.article("Latte")
        options, fields = customer.options(page), {"add": page.values("add")[0], "back": "/menu"}
        chosen = {options[name][0]: options[name][1] for name in ("Regular", "Hot")}
        customer.visitor.post("/cart", **fields, **chosen, option9=options["Iced"][1], qty=1)
        customer.visitor.post("/cart", **fields, **chosen, qty=-1)
        self.assertIsNone(customer.cart())

        for key in ("", "0" * 20):
            self.assertEqual(customer.visitor.get(f"/order?id={other.number}&key={key}").status, 404)
            self.assertEqual(customer.visitor.post("/order/cancel", id=other.number, key=key).status, 404)
        self.assertEqual(self.copy(other, "state || coalesce(cancel_reason, '')"), "placed")

    def test_no_till_can_use_the_number_of_an_online_order(self):
        status, _, answer = self.chain.till("0101", "POST", "/v1/sales", {
            "order_no": self.new_order().number, "card_no": self.card(1000)["card_no"], "amount": 100, "pin": PIN})

        self.assertEqual((status, answer["error"]["code"]), (409, "order_conflict"))

    def test_case_17_ordering_again_asks_when_an_option_is_sold_out(self):
        customer = self.fill(self.customer())
        order = self.placed(customer)
        self.assertTrue(order.press("again").path.startswith("/checkout"))
        self.sell_out_oat_milk()

        page = order.press("again")

        self.assertIn("cannot offer", page.text)
        self.assertIn("Oat milk", page.text)
        self.assertEqual(customer.cart(), ("¥51", 3))
        order.press("again", without="yes")
        self.assertEqual(customer.cart(), ("¥24", 2))


@pytest.mark.extended
class Sizes(OrderCase):
    catalog = CATALOG + "SYRUP,糖浆,Syrup,,,,1,,,,,,coffee\nMINT,薄荷糖,Mint,retail,,,2,yes\n" + "".join(
        f"D{n},饮品第{n}号加长的名字,Drink {n:02d} with a long name,coffee,,,9,yes\n" for n in range(30))

    def test_thirty_different_drinks_with_five_options_each(self):
        customer = self.member_with(100000)
        wait_until(lambda: self.facts(customer).get("tier"))
        for n in range(30):
            customer.add(f"Drink {n:02d} with a long name", "Oat milk", "Extra shot", "Syrup")

        order = self.placed(customer, note="备" * 60)

        self.assertEqual(len(self.board.wait(order, payable=48450, note="备" * 60)["lines"]), 180)
        self.assertEqual(self.holdings(customer)[0], 103000 - 48450)

    def test_five_hundred_open_orders_are_on_the_board(self):
        orders = [self.new_order() for _ in range(500)]
        for first in range(0, len(orders), 100):  # a member has at most so many orders a day
            member = self.card(29000)
            for order in orders[first:first + 100]:
                self.assertEqual(self.authorize(order, member, 200, pin=PIN), "ok")
                self.write_order(order, member, lines=[{"sku": "MINT", "qty": 1}], payable=200,
                                 pickup_ms=self.slot("15:00") * 900000)

        wait_until(lambda: self.board.ring()["open"] >= 500)

        shown = self.board.orders()
        self.assertEqual(len({shown[order.number]["pickup_no"] for order in orders}), 500)
        self.assertIn("fully booked", self.checkout(self.fill(self.customer()), at=self.slot("15:00")).page.error)
