"""Shows what tills can do with member codes (MC1 to MC4), in a chain whose HQ makes the codes. The store `a` is each
member's usual store."""

import pathlib
import time

import pytest

from clock_chain import ClockChain
from harness import wait_until
from member_code_case import HQ_TAG, PIN, MemberCodeCase, forge_code, format_code
from outputs import files_of
from tier_rules import publish

RULES = {"name": "codes",
         "account_types": [{"name": "default"}, {"name": "off", "code_limit": 0}],
         "points": [{"id": "points", "points": 1, "per": 100}],
         "points_pay": {"points": 1, "value": 100, "max_percent": 100},
         "packages": [{"id": "wash", "name": "Washes", "uses": 10, "list": 3000, "price": 25000}]}


def cash(fen):
    return [{"type": "cash", "amount": fen}]


class CodeChain(ClockChain):
    def has_fake_clock(self, name):
        return name.startswith("store-02")


@pytest.mark.slow
class TillCodes(MemberCodeCase):
    @staticmethod
    def new_chain():
        return CodeChain(stores=3, online_wait_ms=10000)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        publish(cls.chain, RULES)

    def open_own_store(self, code):
        """Make a new store this test's `a`."""
        self.chain.add_store(code, 1)
        self.a = self.chain.store(code)
        wait_until(lambda: self.chain.is_online(self.a))

    def restart_an_hour_ahead(self, host):
        """A running agent would ignore the clock's jump."""
        self.chain.kill(host)
        self.chain.set_clock(host["name"], 3600)
        self.chain.start(host)

    def assert_balance(self, account, fen):
        for host in (self.a, self.b):
            self.wait_for(host)
        self.assertEqual(self.balance(account)[0], fen)

    def needs_pin(self, host, code, amount):
        return self.call(host, "quotes", 200, card_no=code, amount=amount).get("pin_required", False)

    def test_a_code_pays_once_for_a_package_from_the_balance(self):
        for host in (self.a, self.b):
            account, _ = self.member(40000)
            code, before = self.code_of(account), self.balance(account)[0]

            self.top_up(host, code, 22000, package="wash", from_balance=3000)
            self.top_up(host, code, 22000, "pin_required", package="wash", from_balance=3000)

            self.assert_balance(account, before - 3000)

    def allow_queue(self, *hosts):
        for host in hosts:
            self.chain.set_quota("queued", 200000, store=host["store"])
            wait_until(lambda: self.ask(host, "GET", "queued-orders")[1]["queued"]["enabled"])

    def wait_ended(self, host, *orders):
        """Returns the state of each queued order, or why it was refused."""
        def states():
            return [self.ask(host, "GET", f"orders/{x['order_no']}")[1]["orders"][0] for x in orders]
        wait_until(lambda: all(x["state"] != "queued" for x in states()), every=0.1)
        return [x.get("why", x["state"]) for x in states()]

    def test_a_code_is_queued_once_within_its_limit_and_with_the_pin_beyond(self):
        (account, _), (other, _) = self.member(18900), self.member(18900)  # the store keeps 12600 of each
        self.allow_queue(self.a)
        self.chain.wait_at_rest()
        code, big = self.code_of(account), self.code_of(other)

        with self.chain.offline(self.a):
            first = self.sell(self.a, code, 13200, 202, queue=True)
            self.sell(self.a, code, 100, "pin_required", queue=True)
            self.sell(self.a, self.code_of(account), 6801, "pin_required", queue=True)
            second = self.sell(self.a, big, 13200, 202, queue=True, pin=PIN)
            self.chain.kill(self.a)
            self.assertNotIn(code[HQ_TAG].encode(), files_of(self.a["data"]))
            self.chain.start(self.a)

        self.assertEqual(self.wait_ended(self.a, first, second), ["done", "done"])
        for paid in (account, other):
            self.assert_balance(paid, 5700)

    def test_another_store_queues_a_code_that_only_hq_can_verify(self):
        known, unknown, forged, used = (self.member()[0] for _ in range(4))
        self.allow_queue(self.b)
        for account in (known, forged):
            self.call(self.b, "cards/search", 200, card_no=self.code_of(account))
        codes = [self.code_of(known), self.code_of(unknown), forge_code(self.chain, self.b, forged), self.code_of(used)]
        self.sell(self.c, codes[3], 100)

        with self.chain.offline(self.b):
            self.sell(self.b, format_code(unknown, int(time.time())), 3000, "pin_required", queue=True)
            orders = [self.sell(self.b, code, 3000, 202, queue=True) for code in codes]

        self.assertEqual(self.wait_ended(self.b, *orders), ["done", "done", "pin_required", "pin_required"])
        for account, fen in ((known, 57000), (unknown, 57000), (forged, 60000)):
            self.assert_balance(account, fen)

    def test_a_store_that_lacks_the_account_queues_its_code_once_and_within_the_limit(self):
        account, _ = self.member()
        self.allow_queue(self.b)
        code = self.code_of(account)

        with self.chain.offline(self.b):
            order = self.sell(self.b, code, 3000, 202, queue=True)
            self.sell(self.b, code, 3000, "pin_required", queue=True)
            self.sell(self.b, self.code_of(account), 17001, "pin_required", queue=True)

        self.assertEqual(self.wait_ended(self.b, order), ["done"])

    def test_queued_codes_fetch_no_more_in_a_day_than_the_store_may_queue_and_then_wait(self):
        first, second, last = (self.member()[0] for _ in range(3))
        self.allow_queue(self.c)
        with self.chain.offline(self.c):
            orders = [self.sell(self.c, self.code_of(account), amount, 202, queue=True)
                      for account, amount in ((first, 3000), (second, 3000), (last, 100))]
            self.chain.set_quota("queued", 5000, store=self.c["store"])

        self.assertEqual(self.wait_ended(self.c, orders[0], orders[2]), ["done", "done"])
        self.assert_balance(second, 60000)

        self.chain.set_quota("queued", 200000, store=self.c["store"])
        self.assertEqual(self.wait_ended(self.c, orders[1]), ["done"])

    @pytest.mark.quick
    def test_case_1_a_code_pays_offline_and_its_order_is_replayed_after_an_hour(self):
        self.open_own_store("0201")
        account, _ = self.member()
        code = self.code_of(account)

        with self.chain.offline(self.a):
            self.assertEqual(self.seen(self.a, code)["account"], account)
            self.assertFalse(self.needs_pin(self.a, code, 3000))
            sale = self.sell(self.a, code, 3000, order_no="S1")
            self.restart_an_hour_ahead(self.a)
            retries = [self.order(self.a, "sales", order_no="S1", amount=3000, **who)
                       for who in ({"card_no": code}, {"account": account})]

        self.assertEqual([(x["txn"], x["replayed"]) for x in retries], [(sale["txn"], True)] * 2)
        self.assert_balance(account, 57000)

    def test_case_2_a_used_code_needs_the_pin_offline_online_and_after_a_kill(self):
        account, _ = self.member()
        code = self.code_of(account)

        with self.chain.offline(self.a):
            self.sell(self.a, code, 3000)
            self.sell(self.a, code, 100, "pin_required")
        self.sell(self.a, code, 100, "pin_required")
        self.sell(self.a, code[:HQ_TAG.stop] + "0" * 8, 100, "pin_required")
        self.chain.kill(self.a)
        self.chain.start(self.a)
        self.sell(self.a, code, 100, "pin_required", order_no="used")
        self.assertTrue(self.needs_pin(self.a, code, 100))
        self.sell(self.a, code, 100, order_no="used", pin=PIN)

        self.assert_balance(account, 56900)

    def test_case_4_codes_pay_150_and_50_yuan_but_no_fen_more(self):
        account, _ = self.member()

        self.sell(self.a, self.code_of(account), 15000)
        second = self.sell(self.a, self.code_of(account), 5000)
        third = self.code_of(account)
        self.sell(self.a, third, 1, "pin_required")
        self.refund(self.a, second)
        self.sell(self.a, third, 1, "pin_required")

        self.assert_balance(account, 45000)

    def test_case_5_a_code_needs_the_pin_after_300_seconds_or_if_an_offline_clock_is_an_hour_off(self):
        """A unit test has the exact bound, which a running clock cannot show."""
        self.open_own_store("0205")
        account, _ = self.member()
        code = self.code_of(account)

        self.sell(self.a, forge_code(self.chain, self.a, account, age_s=270), 100)
        self.sell(self.a, forge_code(self.chain, self.a, account, age_s=301), 100, "pin_required")
        with self.chain.offline(self.a):
            self.restart_an_hour_ahead(self.a)
            self.sell(self.a, code, 100, "pin_required")
        self.sell(self.a, code, 100)

        self.assert_balance(account, 59800)

    def test_case_6_an_old_code_is_enough_for_a_cash_sale_and_a_top_up(self):
        account, _ = self.member()
        code = forge_code(self.chain, self.a, account, age_s=86400)

        self.assertEqual(self.seen(self.b, code)["account"], account)
        self.sell(self.b, code, 3000, tenders=cash(3000))
        self.top_up(self.a, code, 1000)

        self.assert_balance(account, 61000)
        self.assertEqual(self.balance(account)[2], 30)

    def test_case_7_an_invented_code_of_an_account_without_a_pin_pays_nothing(self):
        account = self.account(self.booked_card(self.a, 60000))

        for code in (format_code(account, int(time.time())), forge_code(self.chain, self.a, account)):
            for host in (self.a, self.b):
                self.sell(host, code, 100, "pin_not_set")

        self.assert_balance(account, 60000)

    def test_case_9_another_store_answers_offline_as_for_the_account_and_sells_online(self):
        (known, _), (unknown, _) = self.member(), self.member()
        codes = {account: self.code_of(account) for account in (known, unknown)}
        self.seen(self.b, codes[known])

        with self.chain.offline(self.b):
            for account, more, refusal in ((known, {}, "pin_required"), (known, {"pin": PIN}, "pin_unavailable"),
                                           (unknown, {}, "unknown_card")):
                self.order(self.b, "sales", refusal, account=account, amount=100, **more)
                self.sell(self.b, codes[account], 100, refusal, **more)

        for account, code in codes.items():
            self.sell(self.b, code, 100)
            self.assert_balance(account, 59900)

    def test_case_12_a_99_code_proves_only_a_sale_and_a_98_code_no_sale(self):
        (account, card), (_, other) = self.member(member={"name": "王小明"}), self.member()
        top_up = self.top_up(self.a, card, 90000)
        code, for_pin = self.code_of(account), self.code_of(account, "new_pin")
        self.sell(self.a, code, 3000, tenders=cash(3000))

        self.refund(self.a, top_up, "pin_required", card_no=code)
        self.order(self.a, "points/redemptions", "pin_required", card_no=code, points=1, item="cup")
        self.change(self.a, "merge", "bad_value", card_no=code, into_card_no=other, into_pin=PIN)
        self.change(self.a, "pin", "support_needed", card_no=code, new_pin="2580")
        self.change(self.a, "pin", "support_needed", card_no="98" + code[2:], new_pin="2580")
        self.change(self.a, "replace", "support_needed", card_no=for_pin, new_card_no=self.number(),
                    old_card_shown=True)
        for host in (self.a, self.b):
            self.sell(host, for_pin, 100, "pin_required")
            self.sell(host, "99" + for_pin[2:-16] + for_pin[HQ_TAG] * 2, 100, "pin_required")
        self.sell(self.a, code, 100)

        self.assert_balance(account, 149900)

    def test_case_14_neither_a_code_nor_a_part_of_it_becomes_a_card(self):
        account, card = self.member()
        code = self.code_of(account)

        for number in (code, code[:63], code[1:], code[:41]):
            self.assertEqual(self.call(self.a, "cards", "bad_value", card_no=number)["error"]["param"], "card_no")
            self.change(self.a, "link", "bad_value", card_no=card, pin=PIN, new_card_no=number)
            self.hq("cards/link", "bad_value", card_no=card, new_card_no=number)
            self.assertEqual(self.take({"card_no": number, "principal": 100})[0]["why"], "mistyped")
        self.call(self.a, "cards/search", "bad_value", card_no=code[:63])
        self.call(self.a, "cards", card_no="6" * 40)

    def test_points_and_uses_count_at_their_value(self):
        account, card = self.member()
        self.top_up(self.a, card, 25000, package="wash")
        self.sell(self.a, card, 30000, tenders=cash(30000))
        lines = [{"sku": "tea", "qty": 1000, "amount": 30000}]

        self.order(self.a, "sales", card_no=self.code_of(account), package="wash", uses=6)
        code = self.code_of(account)
        self.order(self.a, "sales", "pin_required", card_no=code, package="wash")
        self.order(self.a, "sales", "pin_required", card_no=code, use_points=21, lines=lines, tenders=cash(27900))
        self.order(self.a, "sales", card_no=code, use_points=20, lines=lines, tenders=cash(28000))

    def test_another_store_fetches_uses_and_points_for_a_code(self):
        account, card = self.member()
        self.top_up(self.a, card, 25000, package="wash")
        self.sell(self.a, card, 30000, tenders=cash(30000))
        self.wait_for(self.a)
        invented = format_code(account, int(time.time()) - 60, 1, 1)

        for order in ({"package": "wash"},
                      {"lines": [{"sku": "tea", "qty": 1000, "amount": 9000}], "use_points": 50}):
            self.order(self.b, "sales", "pin_required", card_no=invented, **order)
            self.order(self.b, "sales", card_no=self.code_of(account), **order)

    def test_a_store_that_learns_of_a_merge_by_the_codes_want_asks_for_the_pin(self):
        (gone, _), (stays, _) = self.member(10000), self.member(10000)
        code = self.code_of(gone)
        self.seen(self.b, code)

        self.hq(f"accounts/{gone}/merge", into=stays)
        self.wait_balance(stays, 20000)

        self.sell(self.b, code, 100, "pin_required")

    def test_a_limit_of_0_turns_even_right_tags_off(self):
        account, _ = self.member(account_type="off")

        self.sell(self.a, forge_code(self.chain, self.a, account), 1, "pin_required")

    def test_only_fresh_wrong_tags_are_misses_and_beyond_them_the_pin_pays(self):
        visitor, _ = self.member()
        self.chain.set_quota("misses", 1)
        self.addCleanup(self.chain.set_quota, "misses", "none")
        self.open_own_store("0104")
        account, _ = self.member()
        self.chain.wait_at_rest(self.a)
        now = int(time.time())
        wrong, without_tags, old = (format_code(account, *x) for x in ((now - 9, 1, 1), (now - 9,), (now - 900, 1, 1)))

        self.sell(self.a, self.code_of(account)[:HQ_TAG.stop] + "00000001", 100)
        self.seen(self.a, self.code_of(visitor))
        with self.chain.offline(self.a):
            for code in (without_tags, old, self.code_of(visitor)):
                self.sell(self.a, code, 100, "pin_required")
            self.assertFalse(self.needs_pin(self.a, wrong, 100))
            self.sell(self.a, self.code_of(account), 100)
            self.sell(self.a, wrong, 100, "pin_required")
            right = self.code_of(account)
            self.sell(self.a, right, 100, "pin_required")
            self.sell(self.a, right, 100, pin=PIN)

        self.assert_balance(account, 59700)

    def test_no_answer_journal_or_log_has_a_code(self):
        account, _ = self.member()
        code = self.code_of(account)

        answers = [self.seen(self.b, code), self.sell(self.b, code, 100), self.top_up(self.b, code, 100),
                   self.sell(self.b, code, 100, "pin_required", headers={"Idempotency-Key": "kept"}),
                   self.sell(self.b, code, 100, "bad_value", order_no=code),
                   self.sell(self.b, code, 100, "bad_value", coupons=[code]),
                   self.sell(self.b, code, 100, "bad_value", lines=[{"sku": code, "qty": 1000, "amount": 100}]),
                   self.sell(self.b, code, 100, "bad_value",
                             tenders=[{"type": "wechat", "amount": 100, "payment_ref": code}])]
        self.wait_for(self.b)

        logs = list(pathlib.Path(self.chain.dir).glob("log*/*"))
        journal = list(pathlib.Path(self.b["data"]).glob("journal.db*"))
        self.assertTrue(logs and journal)
        for data in (str(answers).encode(), *(path.read_bytes() for path in logs + journal)):
            self.assertFalse(code[-16:].encode() in data or code[:41].encode() in data)
