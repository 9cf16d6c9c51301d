"""What the tests of the channels' bills share. Each test has a store and a merchant number of its own."""

import datetime
import os

from bill_files import Line
from finance_case import CHINA, WHY, FinanceCase
from harness import TOP

MAP = ("--map", os.path.join(TOP, "deploy/examples/bills/acquirer.json"))


class BillCase(FinanceCase):
    def merchant(self, channel, *options):
        """A new store, which is a legal entity of its own and has a merchant's number."""
        self.code = self.store()
        self.number = f"208800000000{self.code}"
        self.chain.sql(f"UPDATE trib.store SET entity = code WHERE code = '{self.code}'")
        self.chain.tribctl("channel", "set", channel, self.number, "--entity", self.code, "--top-ups", "CZ*",
                           *options, *WHY)
        return self.code

    def line(self, channel_no, merchant_no, *money, **more):
        return Line(datetime.datetime.now(CHINA).strftime("%T"), self.code, f"{self.code}{channel_no}", merchant_no,
                    *money, **more)

    def pay(self, order_no, amount, tender, ref=None):
        self.sell(self.code, order_no, amount,
                  tenders=[{"type": tender, "amount": amount, **({"payment_ref": f"{self.code}{ref}"} if ref else {})}])

    def match(self, channel, content, *options, status=0):
        self.chain.wait_booked()
        got, said = self.chain.tribctl_status("channel", "match", channel, self.file(content), *options)
        self.assertEqual(got, status, said)
        return said

    def results(self):
        return [row[0] for row in self.chain.sql(
            f"SELECT result FROM book.bill_line WHERE merchant = '{self.number}'"
            " ORDER BY day, split_part(item, '-', 2)::int")]

    def open(self):
        return {i["order_no"]: i for i in self.chain.tribctl("channel", "list") if i["merchant"] == self.number}

    def sums(self):
        return [tuple(b[name] for name in ("amount", "discount", "fee", "paid"))
                for b in self.chain.tribctl("channel", "bills") if b["merchant"] == self.number]

    def tables(self):
        return [self.chain.sql(f"SELECT t::text FROM trib.{table} t ORDER BY 1")
                for table in ("bill_line", "bill_result", "bill_sum")] + [self.chain.tribctl("channel", "bills")]
