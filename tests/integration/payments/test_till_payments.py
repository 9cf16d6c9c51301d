"""Store payments through the till API: each payment is used by its order, or goes back to the customer.

A test named for a case shows that case of docs/internals/payments/store-payments.md. The test gateways know what a
customer has paid in the end."""

import datetime
import shutil
import time

import pytest

import wire
from counter_case import MANAGER_PIN, CounterChain, Device
from harness import http, wait_until
from hostile import FakeRelay, HostileStore
from merchants import collect_in_stores
from message_case import ZONE, MessageChain
from store_payment_case import PIN, PRICE, RULES, WALLETS, StorePaymentCase, wait_wallets

WHY = ("--reason", "a test")
CASH = [{"type": "cash", "amount": PRICE}]


class PaymentChain(CounterChain, MessageChain):
    """Its stores serve the counter, and trib-crm has a clock of its own."""

    add_store = CounterChain.add_store

    def _pending(self, hosts, with_reports):
        """The review of tiers comes up to a minute after a booking, and no payment needs it."""
        return (what for what in super()._pending(hosts, with_reports) if "tier review" not in what)

    def _new_hq(self, name, postgres):
        hq = super()._new_hq(name, postgres)
        hq["settings"].update(clone_quiet_s=1, quota_check_s=1)
        return hq


@pytest.mark.slow
class Payments(StorePaymentCase):
    crm_settings = {"confirm_seconds": 300}
    orders = set()  # of all tests
    rules = {**RULES, "tiers": [{"name": "gold"}],
             "packages": [{"id": "wash", "name": "洗车卡", "uses": 10, "list": 1500, "price": PRICE, "valid_days": 365}],
             "memberships": [{"id": "gold", "name": "金卡", "tier": "gold", "months": 12, "price": PRICE}]}

    @classmethod
    def new_chain(cls):
        return PaymentChain(stores=1)

    def setUp(self):
        self.wait_online()

    def wait_online(self, store="0101"):
        self.chain.wait_at_rest(self.chain.store(store))

    def test_the_databases_owner_cannot_make_a_payment_paid(self):
        def count_calls():
            return len(self.gateways.orders[payment["payment_ref"]]["calls"])

        payment = self.scan(behaviour="confirm")
        row = f"WHERE number = '{payment['payment_ref']}'"

        self.chain.sql(f"UPDATE crm.payment SET state = 'paid', step = NULL, due_at = NULL, transaction = '1' {row}")
        n_calls = count_calls()
        wait_until(lambda: self.read(payment)["state"] == "paid" or count_calls() > n_calls + 1)

        self.assertEqual(self.read(payment)["state"], "pending")
        self.chain.sql(f"UPDATE crm.payment SET state = 'created', step = 'query', due_at = now() {row}")
        self.void(payment)

    def new_store(self, code, wallets=WALLETS):
        self.chain.add_store(code, 1)
        self.addCleanup(self.stop_store, code)
        if wallets:
            collect_in_stores(self.chain, self.gateways)
        else:
            self.chain.sql(f"UPDATE trib.store SET entity = 'franchisee' WHERE code = '{code}'")
            wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.incarnation JOIN trib.store USING (store)"
                                              f" WHERE code = '{code}' AND announced_wallets = 0"))
            self.wait_online(code)
        wait_wallets(self.chain, [self.chain.store(code)], wallets)
        return self.chain.store(code)

    def stop_store(self, code):
        if self.chain.process(self.chain.store(code)["name"]).pid:
            self.chain.kill(self.chain.store(code))

    def lane(self, host, *options):
        """The token of a lane that is no manager's."""
        code = self.chain.tribctl("lane", "pair", "--lane", str(10 + next(self.numbers)), *options, node=host)["code"]
        return http(f"{host['url']}/v1/pair", "POST", body={"code": code})[2]["token"]

    def confirming(self, **fields):
        return self.wait_payment(self.scan(behaviour="confirm", **fields), state="pending", reason="confirming")

    def assert_returned(self, *payments, store="0101"):
        for payment in payments:
            self.wait_payment(payment, store, state="voided", ended=True)
            self.assertEqual(self.kept(payment), 0)

    def wait_at_crm(self, payment, condition):
        wait_until(lambda: self.chain.sql(f"SELECT 1 FROM crm.payment WHERE number = '{payment['payment_ref']}'"
                                          f" AND {condition}"), what=condition)

    def assert_booked(self, *payments):
        for payment in payments:
            self.wait_at_crm(payment, "state = 'credited'")
            self.assertEqual(self.kept(payment), payment["amount"])

    @pytest.mark.quick
    def test_a_code_pays_a_sale_a_membership_a_top_up_and_a_package(self):
        card = self.card()
        payments = [self.paid(wallet, verb=verb) for verb in ("sale", "top_up") for wallet in WALLETS]

        orders = [self.sell(payments[0]), self.sell(payments[1], card_no=card, membership="gold", amount=None),
                  self.top_up(payments[2], card), self.top_up(payments[3], card, package="wash")]

        self.assertEqual([(p["state"], p["txn"]) for p in map(self.read, payments)],
                         [("used", order["txn"]) for order in orders])
        self.assertEqual(orders[2]["balance"]["principal"], PRICE)
        self.assertTrue(self.sell(payments[0])["replayed"])
        self.void(payments[0], "payment_used")
        self.scan(order_no=payments[0]["order_no"], expected="order_conflict")
        self.assert_booked(*payments)

    def test_case_04_a_declined_code_has_its_reason_and_the_next_one_a_new_number(self):
        for wallet in WALLETS:
            order_no = self.order_no()
            failed = [self.wait_payment(self.scan(wallet, behaviour, order_no=order_no), state="voided")
                      for behaviour in ("declined", "poor", "expired")]

            self.sell(self.paid(wallet, order_no=order_no))

            self.assertEqual([p["reason"] for p in failed], ["declined", "insufficient_funds", "code_invalid"])
            self.assertEqual(len({p["message"]["zh"] for p in failed}), 3)
            self.assertEqual([self.kept(p) for p in self.payments(order_no)], [0, 0, 0, PRICE])

    def test_case_06_after_a_kill_at_each_step_a_payment_is_sold_once_or_voided(self):
        for node, point, is_charged in ((self.host, "store.payment_before_ask", False),
                                        (self.host, "store.payment_answered", True),
                                        (self.chain.hq(), "hq.payment_asked", None),
                                        (self.chain.hq(), "hq.payment_answered", True),
                                        (self.chain.crm(), "crm.store_payment_after_create", False),
                                        (self.chain.crm(), "crm.store_payment_after_charge", True)):
            with self.subTest(point):
                self.end_open_payments()
                order_no = self.order_no()

                self.crash(node, point, lambda: self.scan(order_no=order_no))

                (payment,) = self.payments(order_no)
                if is_charged:
                    self.sell(self.wait_payment(payment, state="paid"))
                    self.assert_booked(payment)
                else:
                    self.void(payment)
                    self.end_open_payments()
                    self.assert_returned(payment)
                self.assertLessEqual(self.gateways.scans.count(payment["payment_ref"]), 1)

    def test_case_06_a_kill_of_the_agent_splits_no_sale_and_loses_no_void(self):
        sold, voided = self.paid(), self.paid()

        self.crash(self.host, "store.payment_with_entry", lambda: self.sell(sold))
        self.crash(self.host, "store.payment_voided", lambda: self.void(voided))

        self.assertEqual(self.read(sold)["state"], "paid")
        self.assertFalse(self.sell(sold)["replayed"])
        self.assert_booked(sold)
        self.assert_returned(voided)

    def end_open_payments(self):
        """Their questions would reach a fault point first. An order that no gateway knows ends after an hour."""
        for payment in self.till(200, "GET payments")["payments"]:
            self.void(payment)
        waiting = [p for order_no in sorted(self.orders) for p in self.payments(order_no)
                   if p["state"] == "voided" and not p["ended"]]
        for payment in waiting:
            self.wait_at_crm(payment, "(voided_at IS NOT NULL OR state = 'closed')")
        if waiting:
            self.pass_time(3700)
            self.chain.kill(self.host)  # it would repeat an old void only after a minute
            self.chain.start(self.host)
            self.assert_returned(*waiting)

    def order_no(self):
        order_no = super().order_no()
        self.orders.add(order_no)
        return order_no

    def crash(self, node, point, action):
        self.chain.kill(node)
        with self.chain.fault(f"{point}:1"):
            self.chain.start(node)
        self.wait_online()
        try:
            action()
        except OSError:
            self.assertIs(node, self.host)
        wait_until(lambda: self.chain.process(node["name"]).pid is None, what=f"a kill at {point}")
        self.chain.start(node)
        self.wait_online()

    def test_case_07_a_refused_order_leaves_its_payment_to_use_or_to_void(self):
        card, used, voided = self.card(500), self.paid(), self.paid("alipay")

        def sell(payment, pin, expected):
            self.sell(payment, expected, card_no=card, pin=pin, amount=PRICE + 100,
                      tenders=[{"type": "stored_value", "amount": 100}, self.tender(payment)])

        for payment in used, voided:
            sell(payment, "000000", "pin_wrong")
            self.assertEqual(self.read(payment)["state"], "paid")
        sell(used, PIN, 201)
        self.void(voided)

        sell(voided, PIN, "payment_voided")
        self.assert_booked(used)
        self.assert_returned(voided)

    def test_case_08_an_offline_store_makes_no_payment(self):
        order_no = self.order_no()

        with self.chain.offline(self.host):
            self.scan(order_no=order_no, expected="payments_unavailable")

            self.assertEqual(self.till(200, f"GET payments?order_no={order_no}"),
                             {"wallets": list(WALLETS), "online": False, "payments": []})

    def test_case_09_a_void_without_a_link_pays_back_when_the_store_is_online(self):
        payment = self.confirming()

        with self.chain.offline(self.host):
            self.gateways.pay(payment["payment_ref"])
            slip = self.void(payment)
            self.sell(payment, tenders=CASH)
            self.assertEqual((slip["state"], slip["ended"], self.kept(payment)), ("voided", False, PRICE))

        self.assert_returned(payment)

    def test_case_10_a_manager_sells_with_a_pending_payment_but_tops_up_nothing(self):
        card, sale, top_up = self.card(), self.confirming(), self.confirming(verb="top_up")

        with self.chain.offline(self.host):
            for payment in sale, top_up:
                self.gateways.pay(payment["payment_ref"])
            self.sell(sale, "payment_pending")
            self.sell(sale, "forbidden", token=self.lane(self.host), accept_pending=True)
            self.sell(sale, accept_pending=True)
            self.top_up(top_up, card, "payment_pending")
            self.top_up(top_up, card, "unknown_field", accept_pending=True)

        self.top_up(self.wait_payment(top_up, state="paid"), card)
        self.assert_booked(sale, top_up)

    def test_case_11_a_week_offline_after_the_sale_refunds_nothing(self):
        payment, unconfirmed = self.paid(), self.confirming()

        with self.chain.offline(self.host):
            self.sell(payment)
            self.pass_time(7 * 86400)
            self.wait_at_crm(unconfirmed, "failed_at IS NOT NULL")  # so trib-crm has noticed the time

        self.assert_booked(payment)

    def test_case_17_an_order_uses_only_its_own_payment_once_and_as_it_is(self):
        payment, card = self.paid(), self.card()
        tender = self.tender(payment)

        errors = [self.sell(payment, "bad_value", **wrong) for wrong in (
            {"order_no": self.order_no()},
            {"tenders": [{**tender, "type": "alipay"}]},
            {"tenders": [{**tender, "payment_ref": "SP" + "0" * 27}]},
            {"tenders": [{**tender, "amount": PRICE + 1}], "amount": PRICE + 1},
            {"tenders": [tender, tender], "amount": 2 * PRICE})]
        errors.append(self.top_up(payment, card, "bad_value"))

        self.assertEqual({error["param"] for error in errors}, {"payment_ref"})
        self.sell(payment)

    def test_case_20_an_unnoticed_payment_refuses_a_new_code_and_cash(self):
        payment = self.paid()
        scans = len(self.gateways.scans)

        errors = (self.scan("alipay", order_no=payment["order_no"], expected="payment_unused"),
                  self.sell(payment, "payment_unused", tenders=CASH))

        self.assertEqual([error["payments"] for error in errors], [[payment]] * 2)
        self.assertIn(payment, self.till(200, "GET payments")["payments"])
        self.assertEqual(len(self.gateways.scans), scans)

    def test_the_limit_of_a_card_without_a_member_refuses_a_quote_but_no_collected_payment(self):
        card, payment = self.card(100000), self.paid(verb="top_up")

        asked = {"card_no": card, "paid": PRICE, "tender": "wechat"}
        for path, more in ("top-up-quotes", {}), ("top-ups", {"order_no": self.order_no(), "payment_ref": "4200001"}):
            answer = self.chain.till("0101", "POST", f"/v1/{path}", {**asked, **more})[2]
            self.assertEqual(answer["error"]["code"], "limit_exceeded")
        self.top_up({**payment, "order_no": self.order_no()}, card, "bad_value")

        self.assertEqual(self.top_up(payment, card)["balance"]["principal"], 100000 + PRICE)
        self.assert_booked(payment)

    def test_two_codes_pay_one_sale_but_not_one_top_up(self):
        first, top_up = self.paid(), self.paid(verb="top_up")

        second = self.paid("alipay", order_no=first["order_no"], amount=1, after=[first["payment_ref"]])
        self.scan(order_no=top_up["order_no"], verb="top_up", after=[top_up["payment_ref"]], expected="payment_unused")

        self.sell(first, "payment_unused")
        self.sell(first, amount=PRICE + 1, tenders=[self.tender(first), self.tender(second)])
        self.assert_booked(first, second)

    def test_the_cancel_of_an_order_that_never_came_voids_its_payment(self):
        payment = self.paid()

        self.till(200, f"POST orders/{payment['order_no']}/cancel", {"verb": "sale"})

        self.scan(order_no=payment["order_no"], expected="order_cancelled")
        self.assert_returned(payment)

    def employee(self, rights):
        """A browser at which a new employee has opened a shift."""
        device = Device(self.host)
        device.staff = str(next(self.numbers))
        self.chain.staff("add", "0101", device.staff, "--name", "王芳", "--rights", "all")
        code = self.chain.staff("code", "0101", device.staff)["code"]
        device.expect(201, "POST pair", {"code": code, "pin": MANAGER_PIN})
        self.chain.staff("set", "0101", device.staff, "--rights", rights)
        device.open_shift()
        return device

    def paid_draft(self, device):
        order_no = self.order_no()
        device.expect(201, f"PUT drafts/{order_no}", {"rev": 0, "verb": "sale", "data": {}})
        scan = {"order_no": order_no, "verb": "sale", "amount": PRICE, "code": self.gateways.payment_code("wechat")}
        return self.wait_payment(device.expect(200, "POST payments", scan), state="paid", operator=device.staff)

    def test_a_draft_and_a_shift_show_a_payment_and_discarding_voids_it(self):
        device = self.employee("sell")
        payment = self.paid_draft(device)

        self.assertIn([payment], [draft["payments"] for draft in device.expect(200, "GET drafts")["drafts"]])
        self.assertIn(payment, device.shift(201, "close", 0)["unused_payments"])
        device.expect(200, f"DELETE drafts/{payment['order_no']}?rev=1")

        self.assert_returned(payment)
        for voided in [payment["payment_ref"]], []:
            device.open_shift()
            self.assertEqual([p["payment_ref"] for p in device.shift(201, "close", 0)["voided_payments"]], voided)

    def test_voiding_a_colleagues_payment_needs_the_right_to_refund_and_names_who_did_it(self):
        colleague, cashier = self.employee("sell,refund"), self.employee("sell")
        approval = {"approval": {"staff": colleague.staff, "pin": MANAGER_PIN}}

        for call, body in (("POST payments/{payment_ref}/void", {}), ("DELETE drafts/{order_no}?rev=1", {}),
                           ("POST orders/{order_no}/cancel", {"verb": "sale"})):
            payment = self.paid_draft(colleague)
            self.assertEqual(cashier.expect("approval_required", call.format(**payment), body)["right"], "refund")
            self.assertEqual(self.read(payment), payment)
            cashier.expect(200, call.format(**payment), {**body, **approval})

        self.assertEqual([(p["operator"], p["voided_by"]) for p in cashier.shift(201, "close", 0)["voided_payments"]],
                         [(colleague.staff, cashier.staff)] * 3)

    def test_an_order_with_a_payment_is_not_queued_and_a_code_settles_a_queued_one(self):
        self.chain.tribctl("quota", "set", "queued", "2000.00", "--store", "0101", *WHY)
        wait_until(lambda: self.till(200, "GET queued-orders")["queued"]["enabled"])
        other, order_no = self.paid(), self.order_no()
        sale = {"card_no": "69990001", "amount": PRICE, "queue": True}

        with self.chain.offline(self.host):
            self.till("payment_unused", "POST sales", {**sale, "order_no": other["order_no"]})
            self.till(202, "POST sales", {**sale, "order_no": order_no})
        self.wait_online()
        payment, settle = self.paid(order_no=order_no), f"POST queued-orders/{order_no}/settle"
        self.till("payment_unused", settle, {"write_off": True}, key="off")
        self.till(201, settle, {name: payment[name] for name in ("tender", "amount", "payment_ref")}, key="paid")

        self.assert_booked(payment)

    def test_bad_input_makes_no_payment(self):
        order_no, code, card = self.order_no(), self.gateways.payment_code("wechat"), self.card()
        self.new_store("0901", wallets=())

        self.scan(order_no=order_no, store="0901", expected="no_merchant")
        for param, value in (("code", "62" + "1" * 17), ("code", code[:-1]), ("code", "https://pay.example/1"),
                             ("amount", 0), ("verb", "refund")):
            self.assertEqual(self.scan(order_no=order_no, expected="bad_value", **{param: value})["param"], param)
        recorded = {"order_no": order_no, "amount": PRICE}
        for wallet, ref in zip(WALLETS, (code, "289912345678901234")):
            recorded["tender"] = wallet
            self.sell({**recorded, "payment_ref": ref}, "bad_value")
            self.top_up({**recorded, "payment_ref": ref}, card, "bad_value")

        self.assertEqual(self.payments(order_no) + self.payments(order_no, "0901"), [])
        self.sell({**recorded, "payment_ref": "261122183005000481"})
        self.sell({**recorded, "order_no": self.order_no(), "tender": "bank_card", "payment_ref": "13" + "0" * 16})

    def test_a_code_charges_once_whatever_order_and_amount_it_comes_with(self):
        code = self.gateways.payment_code("alipay")
        payment = self.paid(code=code)

        self.scan(code=code, order_no=payment["order_no"], amount=1, expected="order_conflict")
        other = self.wait_payment(self.scan(code=code), state="voided", reason="code_invalid")

        self.assertEqual(self.scan(code=code, order_no=payment["order_no"]), payment)
        self.assertEqual((self.kept(payment), self.kept(other)), (PRICE, 0))

    def test_without_trib_crm_a_scan_is_voided(self):
        self.chain.kill(self.chain.crm())
        self.addCleanup(self.chain.start, self.chain.crm())

        payment = self.wait_payment(self.scan(), state="voided", reason="unavailable")

        self.sell(payment, tenders=CASH)

    def test_a_restored_host_cannot_use_a_payment_that_it_had_voided(self):
        host = self.new_store("0902")
        sold, voided, open_one, voided_later = (self.paid(store="0902") for _ in range(4))
        with self.chain.frozen(host):
            image = shutil.copytree(host["data"], host["data"] + ".image")
        self.sell(sold, store="0902")
        self.assert_returned(self.void(voided, store="0902"), store="0902")

        self.chain.kill(host)
        shutil.rmtree(host["data"])
        shutil.move(image, host["data"])
        self.chain.cut(host, "reset")
        self.chain.start(host)
        self.void(voided_later, store="0902")
        self.chain.heal(host)
        wait_until(lambda: (self.chain.health(host) or {}).get("incarnation") == 2)
        self.chain.pair_again(host)
        self.wait_online("0902")

        self.wait_payment(sold, "0902", state="used")
        self.sell(self.wait_payment(voided, "0902", state="voided"), "payment_voided", "0902")
        self.sell(self.wait_payment(open_one, "0902", state="paid"), store="0902")
        self.assert_booked(sold, open_one)
        self.assert_returned(voided_later, store="0902")

    def test_a_new_host_finds_a_payment_by_its_code_and_the_fenced_one_charges_none(self):
        old, code = self.new_store("0904"), self.gateways.payment_code("wechat")
        self.addCleanup(self.chain.kill, old)
        payment = self.paid(store="0904", code=code)

        self.chain.replace("0904")
        wait_wallets(self.chain, [self.chain.store("0904")])
        self.wait_online("0904")
        self.sell(self.paid(store="0904", code=code, order_no=payment["order_no"]), store="0904")
        wait_until(lambda: self.chain.health(old)["mode"] == "fenced")

        scan = {"order_no": "F1", "verb": "sale", "amount": PRICE, "code": self.gateways.payment_code("wechat")}
        for path, body in ("payments", scan), (f"payments/{payment['payment_ref']}/void", {}):
            error = http(f"{old['url']}/v1/{path}", "POST", old["token"], body)[2]["error"]
            self.assertEqual(error["code"], "store_fenced")
        self.assert_booked(payment)

    def test_hq_passes_on_no_question_of_a_fenced_host_and_none_about_another_store(self):
        hosts = self.new_store("0905"), self.new_store("0906")
        for node in *hosts, self.chain.relay(1):
            self.chain.kill(node)
        self.addCleanup(self.chain.start, self.chain.relay(1))
        relay = FakeRelay(self.chain)
        self.addCleanup(relay.hq.close)
        thief, fenced = (HostileStore(self.chain, relay, host["store"]) for host in hosts)
        self.chain.tribctl("store", "replace", "0906", "--yes", *WHY)
        hq_key = wire.read_node_keys(f"{self.chain.hq()['data']}/node.keys")[0].public

        def ask(store, node, **fields):
            n = next(self.numbers)
            question = wire.messages().PaymentAsk(**{
                "payment_ref": f"SP{node:07d}{n:020d}", "order_no": "forged", "tender": "wechat", "amount": 1,
                "code": self.gateways.payment_code("wechat"), **fields})
            padded = (b"trib.v1.PaymentAsk\0" + question.SerializeToString() + b"\x80").ljust(256, b"\0")
            want = wire.messages().Want(chain=relay.chain_id, node=store.node, incarnation=1, id=n, ttl_ms=0,
                                        clock_ms=int(time.time() * 1000), account=bytes(16),
                                        payment_ask=wire.seal_for(hq_key, padded))
            relay.hq.send(wire.envelope(want=store.sign_key.sign("trib.want.v1", want)))
            return {"payment_ref": question.payment_ref}

        ask(fenced, fenced.node)
        ask(thief, fenced.node)
        for wrong in {"amount": -1}, {"tender": "alipay"}, {"void_seq": 1}:
            ask(thief, thief.node, **wrong)
        sound = ask(thief, thief.node)

        self.wait_at_crm(sound, "state = 'paid'")
        self.assertEqual(self.chain.sql("SELECT number FROM crm.payment WHERE order_no = 'forged'"),
                         [[sound["payment_ref"]]])

    def test_an_order_with_a_daily_number_finds_its_payment_of_the_day_before(self):
        """The scan names a neighbouring day, as if the day had changed between it and the order."""
        token = self.lane(self.host, "--numbers", "daily")
        today = datetime.datetime.now(ZONE)
        day = str(today.date() + datetime.timedelta(days=-1 if today.hour < 12 else 1))
        payment = self.scan(order_no="481", day=day, token=token)
        wait_until(lambda: self.till(200, "GET payments?order_no=481", token=token)["payments"][0]["state"] == "paid")

        self.sell(payment, token=token)

        self.assert_booked(payment)
