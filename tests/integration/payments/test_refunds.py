"""A payout of a store payment reaches its payer exactly once. Real stores refund, and the test gateways show what the
payer has got. Each store is a legal entity of its own: 0102 has sub-merchants, and the others the chain's merchants."""

import collections
import contextlib
import json
import pathlib
from unittest import mock

import pytest

from approvers import Approvers
from harness import wait_until
from hostile import FakeRelay, HostileStore
from merchants import collect_in_stores
from message_case import MessageChain
from payment_gateways import MERCHANTS
from restore_case import BackedUpChain
from store_payment_case import PIN, PRICE, RULES, WALLETS, StorePaymentCase, wait_wallets
from wire import entries

WHY = ("--reason", "a test")
SUB_MERCHANTS = {"wechat": "1900000111", "alipay": "2088000000000111"}


class Entities(MessageChain, BackedUpChain):
    def _issue_code(self, code, region, *options):
        return super()._issue_code(code, region, "--entity", f"E{code}", *options)

    def drop(self, code):
        """Stop a store's host for good, so that nothing waits for it."""
        host = self.store(code)
        self.kill(host)
        self.state["stores"].remove(host)
        self._save()


class RefundCase(StorePaymentCase):
    @classmethod
    def new_chain(cls):
        return Entities(stores=cls.stores)

    def sold(self, wallet="wechat", store="0101", amount=PRICE, **fields):
        """Returns a payment that a sale has used, with that sale's `txn`."""
        payment = self.paid(wallet, store, amount=amount)
        return {**payment, "txn": self.sell(payment, store=store, **fields)["txn"]}

    def refund(self, receipt, store="0101", **fields):
        body = {"order_no": self.order_no(), "of": {"txn": receipt["txn"]}, **fields}
        return self.till(201, "POST refunds", body, store)

    def refunds(self, payment):
        return self.call("GET", f"/v1/refunds?number={payment['payment_ref']}")[1].get("items", [])

    def wait_refunds(self, payment, *states, step_s=0):
        """Returns the payment's refunds when they have these states. Each look lets `step_s` seconds pass."""
        seen = []

        def have_states():
            seen[:] = self.refunds(payment)
            is_reached = sorted(refund["state"] for refund in seen) == sorted(states)
            if step_s and not is_reached and self.chain.sql(
                    f"SELECT min(due_at) > '{self.gateways.now()}' FROM crm.refund"
                    f" WHERE payment = '{payment['payment_ref']}'") == [["t"]]:
                self.pass_time(step_s)
            return is_reached

        try:
            wait_until(have_states)
        except AssertionError:
            self.fail(f"{seen} are not {states}")
        return seen

    def requests(self, payment):
        return self.gateways.orders[payment["payment_ref"]]["calls"].count("refund")

    def decide(self, action, *refunds):
        """Returns the error's code, or None."""
        body = {"ids": [refund["id"] for refund in refunds], "action": action, "reason": "a test"}
        return self.call("POST", "/v1/refunds/decide", body)[1].get("error", {}).get("code")

    def billed(self, payment):
        """The results of the payment's lines on the bills of the chain's merchant."""
        wallet = payment["tender"]
        for day in self.gateways.bill_days(wallet):
            path = pathlib.Path(self.chain.dir, f"{wallet}-{day}")
            path.write_bytes(self.gateways.bill(wallet, day))
            status, said = self.chain.tribctl_status("channel", "match", wallet, str(path))
            self.assertIn(status, (0, 5), said)
        return sorted(result for result, in self.chain.sql(
            f"SELECT result FROM book.bill_line WHERE merchant_no = '{payment['payment_ref']}'"))

    def assert_to_payer(self, answer, payment, amount, paid_out=()):
        self.assertEqual((answer["paid_out"], answer["refunded_to_payer"]), (list(paid_out), [
            {"tender": payment["tender"], "amount": amount, "payment_ref": payment["payment_ref"]}]))


@pytest.mark.slow
class Refunds(RefundCase):
    stores = 3
    rules = {**RULES, "tiers": [{"name": "gold"}],
             "memberships": [{"id": "year", "tier": "gold", "months": 12, "price": PRICE}],
             "packages": [{"id": "wash", "name": "洗车卡", "uses": 10, "list": 1500, "price": PRICE}]}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        collect_in_stores(cls.chain, cls.gateways, ["E0102"], SUB_MERCHANTS, is_sub=True)

    def debts(self):
        """What each store owes to all others."""
        self.chain.wait_booked()
        owed = collections.Counter()
        for debtor, creditor, fen in self.chain.sql("SELECT debtor, creditor, net FROM book.settlement"):
            owed.update({debtor: int(fen), creditor: -int(fen)})
        return owed

    def obstacle(self, refund, payment, others=()):
        """What crm.payout_obstacle() says of a refund of 400 from a credited payment of 1000; "" is no obstacle. The
        arguments change their columns. `others` are more refunds, which exist only within the transaction."""
        def row(table, columns):
            return f"json_populate_record(NULL::crm.{table}, '{json.dumps(columns)}')"
        usual = {"payment": "P1", "receipt": "T1", "gateway": "wechat", "amount": 400, "state": "refunded"}
        paid = {} if payment is None else {"txn": "T1", "gateway": "wechat", "amount": 1000, "state": "credited",
                                           **payment}
        inserts = "".join(f"""
            INSERT INTO crm.refund (id, kind, created_at, payment, receipt, gateway, amount, state, step, due_at)
            SELECT 'RF{n}', 'payout', now(), payment, receipt, gateway, amount, state, step,
                CASE WHEN step IS NOT NULL THEN now() END
            FROM {row('refund', usual | other)};""" for n, other in enumerate(others))
        return self.chain.sql(f"""BEGIN; {inserts}
            SELECT crm.payout_obstacle({row('refund', usual | refund)}, {row('payment', paid)});
            ROLLBACK""")[0][0]

    def tasks(self):
        return sum(task["count"] for task in self.call("GET", "/v1/today")[1]["tasks"]
                   if task["kind"] == "refund_waiting")

    @pytest.mark.quick
    def test_case_15_refunds_offline_and_in_another_entity_s_store_are_paid_by_the_first_merchant(self):
        payment, before = self.sold(card_no=self.card()), self.debts()

        with self.chain.offline(self.host):
            first = self.refund(payment, amount=3000)
        self.chain.wait_at_rest()
        second = self.refund(payment, "0102")
        self.wait_refunds(payment, "refunded", "refunded", step_s=70)

        self.assert_to_payer(first, payment, 3000)
        self.assert_to_payer(second, payment, 7000)
        (listed,) = self.call("GET", f"/v1/crm/payments?number={payment['payment_ref']}")[1]["items"]
        self.assertEqual((listed["txn"], listed["paid_out"]), (payment["txn"], PRICE))
        self.assertEqual((self.kept(payment), self.requests(payment)), (0, 2))
        self.assertEqual(self.gateways.orders[payment["payment_ref"]]["merchant"], MERCHANTS["wechat"])
        self.assertEqual((self.debts() - before, before - self.debts()), ({"0102": 7000}, {"0101": 7000}))
        self.assertEqual(self.billed(payment), ["matched", "refund", "refund"])

    def test_case_16_a_refund_that_the_merchant_cannot_pay_is_retried_or_paid_by_hand(self):
        retried, by_hand = payments = [self.sold(wallet) for wallet in WALLETS]
        for payment in payments:
            self.gateways.faults[payment["payment_ref"]] = "refuse"
            self.refund(payment)
        (first,), (second,) = (self.wait_refunds(payment, "refused") for payment in payments)
        wait_until(lambda: self.tasks() == 2)

        self.chain.tribctl("refund", "pay-by-hand", second["id"], *WHY)
        self.gateways.faults.clear()
        self.wait_refunds(retried, "refunded", step_s=70)

        self.assertEqual((first["reason"], self.kept(retried), self.kept(by_hand)), ("NOT_ENOUGH", 0, PRICE))
        self.assertEqual([self.decide("pay_by_hand", first), self.decide("release", second)],
                         ["refund_not_waiting"] * 2)
        self.assertEqual(self.chain.tribctl("refund", "list", "--waiting"), [])

    def test_case_18_refunds_and_voids_beyond_the_quota_wait_for_finance(self):
        self.chain.sql("DELETE FROM trib.quota_use WHERE quota = 'gateway_refunds'")
        self.chain.set_quota("gateway_refunds", 500000)
        self.addCleanup(self.chain.set_quota, "gateway_refunds", "none")
        within, beyond, unused = self.sold(amount=500000), self.sold(amount=1), self.paid("alipay")

        self.refund(within)
        (paid,) = self.wait_refunds(within, "refunded")
        self.refund(beyond)
        self.void(unused)
        (payout,), (void,) = self.wait_refunds(beyond, "held"), self.wait_refunds(unused, "held")

        self.assertEqual(self.decide("release", payout, paid), "refund_not_waiting")
        self.assertEqual([self.kept(payment) for payment in (within, beyond, unused)], [0, 1, PRICE])
        self.assertEqual(self.chain.sql("SELECT evidence->>'quota', evidence->>'store' FROM trib.exception"
                                        " WHERE kind = 'quota_exceeded'"), [["gateway_refunds", "0101"]])
        self.chain.tribctl("refund", "decline", payout["id"], *WHY)
        self.chain.tribctl("refund", "release", void["id"], *WHY)
        self.wait_refunds(unused, "refunded")
        self.assertEqual((self.kept(beyond), self.kept(unused)), (1, 0))

    def test_sp7_a_refund_needs_the_credited_payment_of_its_own_receipt(self):
        for refund, payment, expected in (
                ({}, {}, ""),
                ({"receipt": None}, {}, "other_order"),
                ({"receipt": "T2"}, {}, "other_order"),
                ({"gateway": "alipay"}, {}, "other_order"),
                ({}, {"state": "closed"}, "not_paid"),
                ({}, {"state": "refunding"}, "exceeds_payment"),
                ({}, {"state": "refunded"}, "exceeds_payment"),
                ({}, {"state": "paid", "txn": None}, "unconfirmed"),
                ({}, None, "unconfirmed")):  # a restore has lost the payment's row
            with self.subTest(refund=refund, payment=payment):
                self.assertEqual(self.obstacle(refund, payment), expected)

    def test_sp7_the_refunds_that_may_be_paid_never_exceed_their_payment_together(self):
        counted = [{"state": "new", "step": "query"}, *({"state": state} for state in (
            "held", "requested", "refused", "accepted", "abnormal", "refunded", "paid_by_hand"))]
        ignored = [{"state": "new", "step": "check"}, {"state": "invalid"}, {"state": "declined"}, {"payment": "P2"},
                   {"receipt": "T2"}]

        for others, rest in (([], 1000), ([{"amount": 300}, {"amount": 500}], 200),
                             *(([other], 600) for other in counted), *(([other], 1000) for other in ignored)):
            with self.subTest(others=others):
                self.assertEqual([self.obstacle({"amount": fen}, {}, others) for fen in (rest, rest + 1)],
                                 ["", "exceeds_payment"])

    def test_a_sub_merchant_refunds_each_kind_of_order_once_even_if_its_answers_are_lost(self):
        card, store = self.card(store="0102"), "0102"
        proof = {"card_no": card, "pin": PIN}
        top_up, package = (self.paid(wallet, store, verb="top_up") for wallet in WALLETS)
        membership, credited = self.paid("alipay", store), self.sold(store=store, card_no=card)
        payments = (top_up, package, membership, credited)
        self.gateways.faults.update({payment["payment_ref"]: "lose" for payment in payments[:2]})
        self.sell(membership, store=store, card_no=card, membership="year", amount=None)

        answers = [self.refund(self.top_up(top_up, card, store=store), store, **proof),
                   self.refund(self.top_up(package, card, store=store, package="wash"), store, **proof),
                   self.till(200, f"POST orders/{membership['order_no']}/cancel", {"verb": "sale"}, store),
                   self.refund(self.refund(credited, store, to="stored_value"), store, **proof)]

        for answer, payment in zip(answers, payments):
            self.assert_to_payer(answer, payment, PRICE)
            self.wait_refunds(payment, "refunded")
            self.assertEqual((self.kept(payment), self.requests(payment)), (0, 1))
            self.assertIn(self.gateways.orders[payment["payment_ref"]]["merchant"], SUB_MERCHANTS.values())

    def test_the_cashier_hands_over_only_the_cash_and_cannot_cancel_the_refund(self):
        payment = self.paid()
        sale = self.sell(payment, amount=PRICE + 500, tenders=[self.tender(payment), {"type": "cash", "amount": 500}])

        refund = self.refund(sale)
        error = self.till("order_conflict", f"POST orders/{refund['order_no']}/cancel", {"verb": "refund"})

        self.assert_to_payer(refund, payment, PRICE, [{"tender": "cash", "amount": 500}])
        self.assertIn("Hand over any other tenders", error["message"]["en"])
        self.wait_refunds(payment, "refunded")

    def test_support_refunds_the_payer_from_the_seller_s_merchant_and_cash_onto_the_card(self):
        payment, before = self.paid("alipay"), self.debts()
        sale = self.sell(payment, card_no=self.card(), amount=PRICE + 500,
                         tenders=[self.tender(payment), {"type": "cash", "amount": 500}])
        self.chain.wait_booked()

        _, done = self.call("POST", f"/v1/transactions/{sale['txn']}/refund",
                            {"amount": PRICE + 500, "reason": "a test"})
        self.wait_refunds(payment, "refunded")

        self.assertEqual((done["refunded_to_payer"], done["to_balance"], self.kept(payment)), (PRICE, 500, 0))
        self.assertEqual(self.debts(), before)
        self.assertEqual(self.billed(payment), ["matched", "refund"])
        self.assertEqual(self.chain.tribctl("books", "check", "--full")["differences"], [])

    def test_hq_refunds_a_package_of_a_closed_store_to_its_payer(self):
        payment = self.paid(store="0103", verb="top_up")
        top_up = self.top_up(payment, self.card(store="0103"), store="0103", package="wash")
        self.chain.wait_at_rest()
        self.chain.tribctl("store", "close", "0103", "--yes", "--home", "0101", *WHY)
        wait_until(lambda: self.chain.sql("SELECT state, is_stranded FROM trib.incarnation"
                                          " WHERE trib.party_name(store) = '0103'") == [["ended", "f"]])
        self.chain.drop("0103")

        claim = self.chain.tribctl("store", "refund", top_up["txn"], *WHY)["exception"]
        _, done = Approvers(self.chain, ["lin"]).propose(claim, "refund")
        self.wait_refunds(payment, "refunded")

        self.assertEqual((done["outcome"]["refunded_to_payer"], self.kept(payment)), (PRICE, 0))

    def test_finance_sees_but_cannot_pay_a_refund_whose_result_an_outage_hides(self):
        payment = self.sold()
        self.gateways.faults[payment["payment_ref"]] = "process"
        self.refund(payment)
        (refund,) = self.wait_refunds(payment, "accepted")

        with mock.patch.dict(self.gateways.refusals, {"/v3/refund/": ("SYSTEM_ERROR", "an outage")}):
            wait_until(lambda: self.refunds(payment)[0]["reason"] == "SYSTEM_ERROR")
            self.chain.sql(f"UPDATE crm.refund SET failures = 60 WHERE id = '{refund['id']}'")  # as after an hour
            wait_until(lambda: self.tasks() == 1)
            refusal = self.decide("pay_by_hand", refund)
        self.gateways.faults.clear()
        self.wait_refunds(payment, "refunded", step_s=70)

        self.assertEqual((refusal, self.kept(payment), self.requests(payment)), ("refund_not_waiting", 0, 1))

    def test_an_accepted_refund_is_only_queried_and_a_closed_one_gets_a_new_number_three_times(self):
        payment = self.sold()
        self.gateways.faults[payment["payment_ref"]] = "process"
        self.refund(payment)
        self.wait_refunds(payment, "accepted")

        self.gateways.faults[payment["payment_ref"]] = "abnormal"
        (abnormal,) = self.wait_refunds(payment, "abnormal", step_s=70)
        self.gateways.faults[payment["payment_ref"]] = "close"
        (held,) = self.wait_refunds(payment, "held", step_s=70)
        self.gateways.faults.clear()
        self.pass_time(70)  # the gateway refuses a request that follows the last one too soon
        self.decide("release", held)
        self.wait_refunds(payment, "refunded", step_s=70)

        self.assertEqual((abnormal["actions"], held["reason"]), (["pay_by_hand", "decline"], "CLOSED"))
        self.assertEqual((self.kept(payment), self.requests(payment)), (0, 4))

    def test_sp14_a_paid_refund_whose_row_gets_the_next_number_is_not_paid_again(self):
        payment = self.sold("alipay")
        self.refund(payment, amount=3000)
        (refund,) = self.wait_refunds(payment, "refunded")
        row = f"WHERE id = '{refund['id']}'"
        self.addCleanup(self.chain.sql, f"DELETE FROM crm.refund {row}")

        self.chain.sql("UPDATE crm.refund SET state = 'new', attempt = 2, step = 'request', due_at = created_at,"
                       f" requested_at = NULL {row}")

        wait_until(lambda: self.refunds(payment)[0]["reason"] == "former_not_closed" or self.requests(payment) > 1)
        self.assertEqual((self.kept(payment), self.requests(payment)), (7000, 1))

    def test_sp15_a_used_payment_is_not_refunded_when_its_row_says_that_it_is_voided(self):
        payment = self.sold()
        number = payment["payment_ref"]
        wait_until(lambda: self.chain.sql(f"SELECT 1 FROM crm.payment WHERE number = '{number}' AND txn IS NOT NULL"))
        self.addCleanup(self.chain.sql, f"DELETE FROM crm.refund WHERE payment = '{number}'; UPDATE crm.payment"
                        f" SET state = 'credited', step = NULL, due_at = NULL WHERE number = '{number}'")

        self.chain.sql(f"SELECT crm.begin_void_refund(p, created_at) FROM crm.payment p WHERE number = '{number}'")

        wait_until(lambda: self.refunds(payment)[0]["reason"] == "not_due" or self.requests(payment))
        self.assertEqual((self.kept(payment), self.requests(payment)), (PRICE, 0))


@pytest.mark.slow
class LostMachine(RefundCase):
    stores = 2

    def lose_machine(self, dump):
        """The steps of `trib-backup restore`, for a machine with HQ, the relay and the store 0101."""
        chain, relay = self.chain, self.chain.relay(1)
        for node in chain.store("0101"), chain.crm(), chain.hq(), relay:
            chain.kill(node)
        for path in pathlib.Path(relay["data"]).glob("spool*"):
            path.unlink()
        chain.load(dump)
        chain.sql("SELECT trib.restore_machine(now(), 1, ARRAY(SELECT certificate FROM trib.incarnation"
                  " WHERE trib.party_name(store) = '0101'))")
        chain.start(chain.hq())
        chain.start(relay)
        chain.wait_books()
        chain.replace("0101", "--release")
        chain.start(chain.crm())
        wait_until(lambda: chain.health(chain.store("0101")).get("history") == "complete")
        wait_wallets(chain, [chain.store("0101")])

    def test_a_refund_that_is_entered_again_waits_beside_the_first_one_on_the_bill(self):
        payment = self.sold("alipay")
        self.chain.wait_at_rest()
        dump = self.chain.dump()
        self.refund(payment, amount=3000)
        self.wait_refunds(payment, "refunded")
        self.lose_machine(dump)

        self.refund(payment, amount=3000)
        later = self.sold()
        self.refund(later)
        self.wait_refunds(payment, "held")
        self.wait_refunds(later, "refunded")
        self.billed(payment)

        (held,) = self.refunds(payment)
        self.assertEqual((held["reason"], self.kept(payment)), ("machine_restored", 7000))
        self.assertEqual([(line["amount"], line["is_listed"]) for line in held["bill_refunds"]], [(3000, False)])
        self.assertEqual(held["bills_until"], str(max(self.gateways.bill_days("alipay"))))
        self.assertIn("machine_restored", self.chain.tribctl_status("refund", "list", "--waiting")[1])


@pytest.mark.slow
class Disasters(RefundCase):
    stores = 2

    def setUp(self):
        self.chain.wait_at_rest()

    def test_case_13_a_restore_repeats_no_refund_that_the_gateway_or_finance_has_paid(self):
        older = self.sold(card_no=self.card())
        self.chain.wait_at_rest()
        dump = self.chain.dump()
        whole, by_hand = self.sold("alipay"), self.sold()
        self.gateways.faults[by_hand["payment_ref"]] = "refuse"
        self.refund(whole)
        self.refund(by_hand)
        self.refund(older, amount=3000)
        self.decide("pay_by_hand", *self.wait_refunds(by_hand, "refused"))
        self.call("POST", f"/v1/transactions/{older['txn']}/refund", {"amount": 2000, "reason": "a test"})
        self.wait_refunds(older, "refunded", "refunded", step_s=70)
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM crm.refund WHERE step IS NOT NULL"))
        self.chain.wait_at_rest()
        self.gateways.faults.clear()

        self.chain.kill(self.chain.crm())
        self.chain.restore(dump)
        self.chain.start(self.chain.crm())
        self.chain.wait_books()

        self.wait_refunds(older, "refunded", "refunded")
        self.wait_refunds(whole, "refunded")
        self.wait_refunds(by_hand, "paid_by_hand")
        self.assertEqual([(self.kept(payment), self.requests(payment)) for payment in (older, whole, by_hand)],
                         [(5000, 2), (0, 1), (PRICE, 1)])

    @contextlib.contextmanager
    def taken_over(self, code):
        """Yields the store's journal, which the test continues. The store does not come back."""
        self.chain.wait_at_rest()
        self.chain.kill(self.chain.relay(1))
        relay = FakeRelay(self.chain)
        with contextlib.closing(relay.hq):
            thief = HostileStore(self.chain, relay, code)
            booked = [bytes.fromhex(text) for text, in self.chain.sql(
                f"SELECT encode(bytes, 'hex') FROM trib.entry WHERE store = {thief.node} ORDER BY seq")]
            last = entries().Entry.FromString(booked[-1])
            thief.log.append(*booked)
            thief.header = {name: getattr(last, name) for name in ("business_day", "wall_ms", "rules_version")}
            yield thief
            thief.book(len(booked) + 1)
        self.chain.drop(code)
        self.chain.start(self.chain.relay(1))

    def test_case_17_a_forged_refund_of_another_order_s_payment_or_beyond_the_payment_pays_nothing(self):
        others, own, small = self.sold(), self.sold(store="0102"), self.paid(store="0102", amount=100)
        mixed = self.sell(small, store="0102", amount=PRICE,
                          tenders=[self.tender(small), {"type": "cash", "amount": PRICE - 100}])

        with self.taken_over("0102") as thief:
            for payment in (others, own, small):
                tender = {**self.tender(payment), "amount": PRICE}
                seq = int(mixed["txn"].split("-")[2]) if payment is small else thief.write(
                    None, order_no=payment["order_no"],
                    sale=entries().Sale(list_amount=PRICE, payable=PRICE, is_walk_in=True, tenders=[tender]))
                thief.write(None, order_no=self.order_no(), refund=entries().Refund(
                    of_incarnation=1, of_seq=seq, amount=PRICE, rest=0, paid_out=[{**tender, "is_to_payer": True}]))

        for payment, reason in ((others, "other_order"), (own, "other_order"), (small, "exceeds_payment")):
            (refund,) = self.wait_refunds(payment, "invalid")
            self.assertEqual((refund["reason"], self.decide("release", refund), self.requests(payment)),
                             (reason, "refund_not_waiting", 0))

    def test_the_refund_of_a_replaced_host_waits_for_finance(self):
        payment = self.sold()
        self.chain.wait_at_rest()

        self.chain.cut(self.chain.store("0101"), "reset")
        wait_until(lambda: not self.chain.is_online(self.chain.store("0101")))
        self.refund(payment)
        self.chain.heal(self.chain.replace("0101"))
        wait_wallets(self.chain, [self.chain.store("0101")])
        (refund,) = self.wait_refunds(payment, "held")

        self.assertEqual((refund["reason"], self.kept(payment)), ("late_entry", PRICE))
