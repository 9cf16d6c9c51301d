"""Payments without a reference are matched with a bill's lines by store, amount and time (B107). A test moves its
payments to an earlier day, or takes a line's time from a booked order, so none depends on the clock."""

import datetime
import itertools

import pytest

import bill_files
from bill_case import BillCase
from finance_case import CHINA, WHY


@pytest.mark.slow
class Times(BillCase):
    def time_of(self, order_no):
        self.chain.wait_booked()
        (seconds,), = self.chain.sql("SELECT floor(extract(epoch FROM min(at))) FROM book.journal_entry"
                                     f" WHERE store = '{self.code}' AND order_no = '{order_no}'")
        return datetime.datetime.fromtimestamp(int(seconds), CHINA)

    def at(self, instant, seconds, name, amount, **more):
        instant += datetime.timedelta(seconds=seconds)
        return self.line(name, name, amount, **more)._replace(time=f"{instant:%T}", day=str(instant.date()))

    def move(self, instant, with_business_day=True, **orders):
        """Let each order's payments be so many seconds after the instant. No till can sell at a chosen time."""
        self.give(self.at(instant, -5 * 86400, "old", 1))  # HQ reads the payments when it gets a bill
        for order_no, seconds in orders.items():
            at = f"timestamptz '{instant + datetime.timedelta(seconds=seconds)}'"
            business_day = f"trib.bill_day({at})" if with_business_day else "business_day"
            self.chain.sql(f"UPDATE trib.payment SET at = {at}, day = trib.bill_day({at}),"
                           f" business_day = {business_day} FROM trib.store s"
                           f" WHERE s.code = '{self.code}' AND s.store = payment.store AND order_no = '{order_no}'")

    def give(self, *lines):
        """Returns the id of the bill, if the lines are of one day."""
        self.chain.wait_booked()
        path = self.file(bill_files.wechat(self.number, lines[0].day, lines))
        return self.chain.tribctl("channel", "match", "wechat", path, statuses=(0, 5)).get("id")

    def pairs(self):
        """{a line's number: its order's}, for the lines that were matched by their time."""
        return dict(self.chain.sql(
            "SELECT l.merchant_no, e.order_no FROM book.bill_line l JOIN book.journal_entry e"
            f" ON l.txn = concat_ws('-', e.store, e.incarnation, e.seq) AND e.store = '{self.code}'"
            f" WHERE l.merchant = '{self.number}' AND l.matched_by = 'time'"))

    def items(self):
        return {no: (i["result"], i["books"]) for no, i in self.open().items() if no}

    def midnight(self):
        return datetime.datetime.combine(datetime.date.fromisoformat(self.day(-3)), datetime.time(), CHINA)

    def test_the_nearest_line_of_the_same_store_and_amount_is_taken(self):
        code, noon = self.merchant("wechat"), self.midnight() + datetime.timedelta(hours=12)
        for order_no, amount in dict(A=100, B=100, C=200, D=300, E=400, F=500, G=600, H=700, J=700).items():
            self.pay(order_no, amount, "alipay" if order_no == "F" else "wechat", "typo" if order_no == "G" else None)
        self.post(code, "orders/H/cancel", 200, verb="sale")
        self.post(code, "refunds", order_no="R", of={"store": code, "order_no": "A"}, amount=30)
        self.top_up(code, "T", 900, "wechat")
        self.move(noon, A=0, B=100, C=0, D=0, E=0, F=0, G=0, H=0, J=200, R=0, T=0)

        self.give(self.at(noon, 90, "b", 100), self.at(noon, 300, "a", 100), self.at(noon, 400, "spare", 100),
                  self.at(noon, -600, "c", 200)._replace(store=""), self.at(noon, 601, "late", 300),
                  self.at(noon, 0, "elsewhere", 400)._replace(store="0101"), self.at(noon, 0, "tender", 500),
                  self.at(noon, 0, "g", 600), self.at(noon, 0, "j", 700), self.at(noon, 5, "r", -30, refund_no="r"),
                  self.at(noon, 0, "CZ7", 900))

        self.assertEqual(self.pairs(), {"a": "A", "b": "B", "c": "C", "j": "J", "r": "R"})
        self.assertEqual(self.items(), {"D": ("booked_not_paid", 300), "E": ("booked_not_paid", 400),
                                        "G": ("booked_not_paid", 600), "T": ("booked_not_paid", 900),
                                        "CZ7": ("paid_not_booked", None)})

    def test_the_pairs_do_not_depend_on_which_bill_comes_first_or_is_withdrawn(self):
        self.merchant("wechat")
        midnight = self.midnight()
        for order_no, amount in dict(A=100, B=100, C=200).items():
            self.pay(order_no, amount, "wechat")
        self.move(midnight, A=-10, B=-590, C=0)
        bills = ([self.at(midnight, -60, "x", 100), self.at(midnight, -30, "tie", 200)],
                 [self.at(midnight, 20, "y", 100), self.at(midnight, 30, "later", 200)])
        alone = ({"x": "A", "tie": "C"}, {"y": "A", "later": "C"})

        for first, second in itertools.permutations((0, 1)):
            kept, withdrawn = self.give(*bills[first]), self.give(*bills[second])
            self.assertEqual((self.pairs(), self.items()), ({"x": "B", "y": "A", "tie": "C"}, {}))
            self.chain.tribctl("channel", "withdraw", str(withdrawn), *WHY)
            self.give(*bills[first])
            self.assertEqual(self.pairs(), alone[first])
            self.chain.tribctl("channel", "withdraw", str(kept), *WHY)

    def test_a_late_entry_takes_the_line_that_has_its_number(self):
        self.merchant("wechat")
        self.pay("A", 100, "wechat")
        lines = [self.at(self.time_of("A"), seconds, name, 100) for seconds, name in ((-300, "far"), (0, "near"))]
        self.give(*lines)
        before = self.pairs()

        self.pay("B", 100, "wechat", "near")
        self.give(*lines)

        self.assertEqual((before, self.pairs(), self.results()), ({"near": "A"}, {"far": "A"}, ["matched"] * 2))

    def test_top_ups_of_several_cards_with_one_reference_are_one_payment(self):
        code, noon = self.merchant("wechat"), self.midnight() + datetime.timedelta(hours=12)
        orders = {f"{name}{n}": (name, n, paid)
                  for name, paid in dict(exact=100, short=200, unpaid=300, own=400).items() for n in range(3)}
        for n in range(3):
            self.post(code, "cards", card_no=f"7{n}{code}")
        for order_no, (name, n, paid) in orders.items():
            self.post(code, "top-ups", order_no=order_no, card_no=f"7{n}{code}", paid=paid, tender="wechat",
                      payment_ref=code + name)
        self.move(noon, **dict.fromkeys(orders, 0))

        self.give(self.at(noon, 4000, "exact", 300), self.at(noon, 0, "short", 599), self.at(noon, -60, "x", 1200))

        self.assertEqual((self.results()[1:], self.pairs()), (["matched", "other_amount", "matched"], {"x": "own0"}))
        self.assertEqual(self.items(), {"short0": ("other_amount", 600), "unpaid2": ("booked_not_paid", 900)})

    def test_a_list_that_is_continued_on_the_next_day_stays_one_payment(self):
        code, noon = self.merchant("wechat"), self.midnight() + datetime.timedelta(hours=36)
        for order_no in "ABCD":
            self.top_up(code, order_no, 100, "wechat", payment_ref=code + "list")
        self.move(noon, A=0, B=0, C=86400, D=86400)
        self.top_up(code, "today", 100, "wechat", payment_ref=code + "list")

        self.give(self.at(noon, 0, "list", 400), self.at(noon, 86400, "other", 1))

        self.assertEqual((self.results(), self.items()), (["without_card", "matched", "without_card"], {}))

    def test_an_explanation_does_not_cover_a_later_top_up_with_the_same_reference(self):
        code, noon = self.merchant("wechat"), self.midnight() + datetime.timedelta(hours=12)
        for order_no in "AB":
            self.top_up(code, order_no, 100, "wechat", payment_ref=code + "list")
        self.move(noon, False, A=0, B=0)
        self.give(self.at(noon, 0, "list", 199))
        self.chain.tribctl("channel", "explain", self.open()["A"]["item"], *WHY)
        explained = self.items()

        self.top_up(code, "invented", 5000, "wechat", payment_ref=code + "list")
        self.move(noon, False, invented=0)

        self.assertEqual((explained, self.items()), ({}, {"invented": ("booked_not_paid", 5000)}))

    def test_a_refund_only_on_the_terminal_is_open_while_its_payment_is_paired(self):
        code, noon = self.merchant("wechat"), self.midnight() + datetime.timedelta(hours=12)
        self.top_up(code, "A", 100, "wechat")
        self.top_up(code, "B", 200, "wechat")
        self.move(noon, A=0, B=43200 - 300)
        self.give(self.at(noon, 2 * 86400, "b", -200, refund_no="rb"),
                  self.at(noon, 2 * 86400, "unrelated", -300, refund_no="rs"))

        self.give(self.at(noon, 0, "a", 100), self.at(noon, 3600, "a", -100, refund_no="ra"),
                  self.at(noon, 43200 - 800, "b", 200), self.at(noon, 0, "unrelated", 300))
        found = {no: item["because"] for no, item in self.open().items() if no}
        self.give(self.at(noon, 43200, "nearer", 200))

        self.assertEqual(found, {"a": "refund_not_booked", "b": "refund_not_booked"})
        self.assertEqual((self.pairs(), list(self.items())), ({"a": "A", "nearer": "B"}, ["a"]))

    def test_walk_in_sales_and_their_refunds_are_matched_by_number_or_time(self):
        code, noon = self.merchant("wechat"), self.midnight() + datetime.timedelta(hours=12)
        for order_no, amount, more in (("A", 100, {}), ("B", 200, {"payment_ref": code + "b"}), ("C", 300, {})):
            self.post(code, "sales", order_no=order_no, walk_in=True, amount=amount,
                      tenders=[{"type": "wechat", "amount": amount, **more}])
        self.post(code, "refunds", order_no="R", of={"store": code, "order_no": "A"}, amount=30)
        self.move(noon, A=0, B=0, C=0, R=3000)

        self.give(self.at(noon, -20, "a", 100), self.at(noon, 4000, "b", 200),
                  self.at(noon, 3030, "a", -30, refund_no="r")._replace(merchant_no="r"))

        self.assertEqual((self.results()[1:], self.pairs(), self.items()),
                         (["matched", "matched", "refund"], {"a": "A", "r": "R"}, {"C": ("booked_not_paid", 300)}))
