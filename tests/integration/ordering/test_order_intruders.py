"""What a flood of the page, and a compromised trib-crm, can do with online orders. threat-model.md has the bounds."""

import concurrent.futures
import pathlib

import pytest

from harness import http, wait_until
from member_page import PIN, Visitor
from order_case import RULES, SHELF, Checkout, OrderCase
from ordering_case import Customer


@pytest.mark.extended
class CompromisedCrm(OrderCase):
    rules = {**RULES, "prices": [], "top_ups": []}

    def test_it_takes_no_gift_without_the_member_s_proof(self):
        member = self.card()
        self.till("/v1/sales", {"card_no": member["card_no"], "amount": 70000,
                                "tenders": [{"type": "cash", "amount": 70000}]})
        self.chain.wait_booked()

        self.assertEqual(self.forge(self.new_order(), member, gift_points=600), "pin_required")
        self.assertEqual(self.authorize(order := self.new_order(), member, 2900, pin=PIN), "ok")
        self.assertEqual(self.forge(order, member, gift_points=600), "placed")

    def spend(self, member, bags, **proof):
        order = self.new_order()
        result = self.authorize(order, member, 2900 * bags, **proof)
        return self.forge(order, member, bags) if result == "ok" else result

    def test_a_pass_pays_at_most_200_yuan_a_day(self):
        member = self.card(100000)
        proof = {"pass": self.call("POST", "/v1/crm/passes", {"account": member["account"], "pin": PIN},
                                   self.crm_token())[1]["pass"]}
        orders = [self.new_order() for _ in range(2)]
        self.assertEqual([self.authorize(order, member, 17400, **proof) for order in orders], ["ok", "ok"])

        self.assertEqual([self.forge(order, member, 6) == "placed" for order in orders], [True, False])

        self.assertEqual((self.spend(member, 1, **proof), self.principal(member)), ("over_limit", 100000 - 17400))

    def test_a_pin_pays_at_most_2000_yuan_a_day(self):
        self.chain.set_quota("ordered_per_account", "default")
        member = self.card(400000)

        self.assertEqual([self.spend(member, bags, pin=PIN) for bags in (30, 30, 9, 8)],
                         ["placed", "placed", "over_limit", "placed"])

        self.assertEqual(self.principal(member), 400000 - 68 * 2900)

    def test_it_sets_no_price_and_gets_no_article_that_is_not_online(self):
        self.assertEqual([self.forge(self.new_order(), wallet="wechat", **cart) for cart in (
            {"payable": 1}, {"lines": [{"sku": "BAG", "qty": 1, "amount": 1}], "payable": 1},
            {"lines": [{"sku": "BAG", "qty": -1}]}, {"lines": [{"sku": "HOUSE", "qty": 1}], "payable": 300},
            {"lines": [{"sku": sku, "qty": 1} for sku in ("LATTE", "M", "HOT", "ICED")], "payable": 2400},
            {"bags": 18})], ["payable_changed", "malformed", "malformed", "sold_out", "options", "too_large"])


@pytest.mark.extended
class StolenHost(OrderCase):
    """The test speaks for the host, as HQ passes its questions on."""

    def answer_quote(self, load, **result):
        """Returns what load() does, whose quote gets this result."""
        def ask(*quotes):
            question = {**self.host_ids(), "quotes": quotes, "orders": [],
                        "status": {"is_paused": False, "extra_min": 0, "can_ring": True}}
            return http(f"{crm['url']}/v1/order-questions", "POST", key, question)[2]["requests"]

        crm = self.chain.crm()
        key = pathlib.Path(crm["data"], "hq.token").read_text("ascii")[64:128]
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            loading = pool.submit(load)
            ask({"quote": wait_until(lambda: [r["quote"] for r in ask() if r["do"] == "quote"])[0], **result})
        return loading.result()

    def test_it_gets_no_authorisation_for_more_than_the_page_has_shown(self):
        customer = self.fill(self.silver())
        quote = {"payable": SHELF, "paid_by_points": 20000}

        with self.chain.offline(self.chain.store("0101")):
            checkout = self.answer_quote(lambda: Checkout(customer.visitor), **quote)
            self.answer_quote(checkout.send, **quote)

        self.assertEqual(self.chain.sql("SELECT amount FROM trib.code_use"), [[str(SHELF)]])

    def test_a_sku_that_is_no_text_does_not_stop_the_follower(self):
        order = self.placed(self.fill(self.customer()))
        its = f"store = {self.host_ids()['node']} AND '{order.number}' = ANY (order_no)"

        (row,) = self.chain.sql(f"""BEGIN; SET LOCAL session_replication_role = replica;
            UPDATE trib.journal SET bytes = ARRAY(
                SELECT decode(replace(encode(b, 'escape'), 'CROISSANT', '\\377ROISSANT'), 'escape') FROM unnest(bytes) b
            ) WHERE {its};
            SELECT jsonb_array_length(sold->'lines') FROM trib.journal j, book.online_order_entries(
                ARRAY[(store, incarnation, first_seq, last_seq)::crm.range]) WHERE {its};
            ROLLBACK""")

        self.assertEqual(row, ["5"])


@pytest.mark.extended
class Limits(OrderCase):
    def test_the_host_stops_at_its_daily_limit_and_a_cancel_gives_its_share_back(self):
        self.chain.tribctl("quota", "set", "online_orders", "60.00", "--store", "0101", "--reason", "a test")
        wait_until(lambda: self.chain.wait_settings("0101"))
        first, customer = self.placed(self.fill(self.customer())), self.fill(self.customer())

        self.assertIn("no more online orders today", self.checkout(customer).page.error)

        wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.exception WHERE kind = 'order_limit_reached'"))
        first.press("cancel")
        self.wait_kept(first, 0)
        self.placed(customer)


@pytest.mark.extended
class Flood(OrderCase):
    def test_one_address_stops_neither_another_customer_nor_the_tills(self):
        is_over, answers = False, set()

        def flood():
            while not is_over:
                customer = Customer(Visitor(self.public, **{"X-Forwarded-For": "10.200.0.1"}))
                customer.visitor.get("/menu?store=0101")
                try:
                    customer.add("Egg tart")
                    checkout = Checkout(customer.visitor)
                    answers.add((checkout.send() if checkout.action else checkout.page).error)
                except (AssertionError, IndexError, TypeError):
                    answers.add("no menu")

        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            running = [pool.submit(flood) for _ in range(6)]
            try:
                wait_until(lambda: self.ring() or any("too many unpaid" in (a or "") for a in answers.copy()))
                self.placed(self.fill(self.customer()))
                self.till("/v1/sales", {"card_no": self.card(1000)["card_no"], "amount": 500, "pin": PIN})
            finally:
                is_over = True
        for run in running:
            run.result()
        self.assertLessEqual(sum(order["state"] == "unpaid" for order in self.board.orders().values()), 15)
