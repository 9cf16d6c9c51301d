"""A refund in another store is taken from the merchant account of the store that received the payment. Real stores of
two legal entities sell and refund; the tests read the settlement, the vouchers' lines and the bills' results."""

import datetime
import os

import pytest

import bill_files
from approvers import Approvers
from finance_case import CHINA
from incarnations_case import REASON, IncarnationsCase


@pytest.mark.slow
class Elsewhere(IncarnationsCase):
    """self.host sells, and is a legal entity of its own with a WeChat merchant number. self.other refunds."""

    def setUp(self):
        super().setUp()
        self.chain.sql("UPDATE trib.store SET entity = code WHERE store > 0 AND entity <> code")
        self.merchant, self.ref = f"19000{self.code}", f"42000{self.code}"
        self.chain.tribctl("channel", "set", "wechat", self.merchant, "--entity", self.code, *REASON)
        self.card_no = self.card(self.host, 100)

    def paid(self, **tenders):
        """A sale with these tenders."""
        return self.sell(self.host, self.card_no, sum(tenders.values()), tenders=[
            {"type": name, "amount": fen, **({"payment_ref": self.ref} if name == "wechat" else {})}
            for name, fen in tenders.items()])

    def owed(self):
        """What the other store owes this one."""
        self.chain.wait_booked()
        return int(self.chain.sql(
            "SELECT coalesce(sum(CASE debtor WHEN '0201' THEN net ELSE -net END), 0) FROM book.settlement"
            f" WHERE '{self.code}' IN (debtor, creditor) AND '0201' IN (debtor, creditor)")[0][0])

    def clearing(self, tender):
        """What the books expect in this store's account of that tender."""
        return int(self.chain.sql("SELECT coalesce(sum(debit - credit), 0) FROM book.trial_balance"
                                  f" WHERE ledger_account = 'tender_clearing({self.code}, {tender})'")[0][0])

    def match(self, *lines):
        """Match today's bill with these (order number, amount, refund's number); returns their results."""
        self.chain.wait_booked()
        now, path = datetime.datetime.now(CHINA), os.path.join(self.chain.dir, self.merchant)
        with open(path, "w", encoding="utf-8") as f:
            f.write(bill_files.wechat(self.merchant, str(now.date()), [
                bill_files.Line(f"{now:%T}", self.code, self.ref, order_no, fen, refund_no=refund_no)
                for order_no, fen, refund_no in lines]))
        self.chain.tribctl_status("channel", "match", "wechat", path)
        return [result for result, in self.chain.sql(
            f"SELECT result FROM book.bill_line WHERE merchant = '{self.merchant}' ORDER BY amount DESC")]

    def test_the_refunding_store_owes_all_but_cash_and_the_bill_matches(self):
        sale = self.paid(wechat=6000, bank_card=700, cash=50)

        refund = self.refund(self.other, sale)

        self.assertEqual(self.match((sale["order_no"], 6000, ""), (sale["order_no"], -6000, refund["order_no"])),
                         ["matched", "refund"])
        self.assertEqual(self.chain.sql("SELECT DISTINCT store FROM book.channel_day"
                                        f" WHERE merchant = '{self.merchant}'"), [[self.code]])
        self.assertEqual((self.owed(), self.clearing("wechat"), self.clearing("cash")), (6700, 0, 150))
        (month,), = self.chain.sql(f"SELECT period FROM book.settlement WHERE debtor = '{self.code}'")
        self.assertEqual([(line["txn"], line["amount"])
                          for line in self.chain.tribctl("settlement", "statement", month, self.code)],
                         [(refund["txn"], -6700)])
        voucher = {(account, tender): int(fen) for account, tender, fen in self.chain.sql(
            "SELECT book_account, coalesce(tender, ''), sum(debit - credit)"
            f" FROM trib.vouchers('{month}-01', '{self.code}', false) WHERE origin = '0201' GROUP BY 1, 2")}
        self.assertEqual(voucher, {("settlement", ""): 6700, ("tender_clearing", "wechat"): -6000,
                                   ("tender_clearing", "bank_card"): -700})
        self.assertEqual(self.chain.sql("SELECT store, amount FROM book.store_day"
                                        " WHERE kind = 'refund' AND tender = 'bank_card'"), [["0201", "700"]])
        self.prove()

    def test_store_credit_is_paid_back_from_the_same_account_and_cancels_take_the_debt_back(self):
        sale = self.paid(wechat=5000)
        part = self.refund(self.other, sale, amount=1200)
        credit = self.refund(self.other, sale, to="stored_value")
        self.assertEqual(self.owed(), 1200)

        back = self.refund(self.other, credit, card_no=self.card_no)

        self.assertEqual((self.owed(), self.clearing("wechat")), (5000, 0))
        for undone, owed in ((back, 1200), (credit, 1200), (part, 0)):
            self.call(self.other, f"orders/{undone['order_no']}/cancel", 200, verb="refund")
            self.assertEqual(self.owed(), owed)
        self.prove()

    def test_hq_pays_back_a_closed_store_s_money_from_that_store_s_account(self):
        approvers = Approvers(self.chain)
        top_up = self.order(self.host, "top-ups", card_no=self.card_no, paid=3000, tender="wechat",
                            payment_ref=self.ref)
        credit = self.refund(self.host, self.paid(alipay=800), to="stored_value")
        self.chain.tribctl("store", "close", self.code, "--yes", *REASON)
        self.wait_incarnations(("ended", 0))
        claims = [self.chain.tribctl("store", "refund", x["txn"], *REASON)["exception"] for x in (top_up, credit)]

        amounts = [approvers.decide(claim, "refund")["amount"] for claim in claims]

        self.assertEqual((amounts, self.clearing("wechat"), self.clearing("alipay")), ([3000, 800], 0, 0))
        self.assertEqual(self.match((top_up["order_no"], 3000, ""),
                                    (top_up["order_no"], -3000, f"exception-{claims[0]}")), ["matched", "refund"])
        self.assertIn(self.ref, self.exceptions()[0][1])
        self.prove("refund_claimed", "refund_claimed")
