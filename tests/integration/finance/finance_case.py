"""A chain for the tests of days and bills. Each test takes stores of its own."""

import datetime
import os
import unittest

from harness import Chain, Numbered

CHINA = datetime.timezone(datetime.timedelta(hours=8))
WHY = ("--reason", "a test")


class FinanceCase(Numbered, unittest.TestCase):
    interval_s = 1  # how often HQ compares lists and matches bills again

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=1, regions=1))
        cls.chain.restart_with(cls.chain.hq(), f"finance_interval_s = {cls.interval_s}")

    def store(self):
        """The code of a new store. It has one card."""
        code = self.chain.add_store(f"9{next(self.numbers):03d}", 1)["store"]
        self.today = self.post(code, "cards", card_no=f"6000{code}")["business_day"]
        return code

    def day(self, offset):
        return str(datetime.date.fromisoformat(self.today) + datetime.timedelta(days=offset))

    def post(self, store_code, path, status=201, **body):
        got, _, answer = self.chain.till(store_code, "POST", f"/v1/{path}", body)
        self.assertEqual(got, status, answer)
        return answer

    def top_up(self, store_code, order_no, paid, tender="cash", **more):
        return self.post(store_code, "top-ups", order_no=order_no, card_no=f"6000{store_code}", paid=paid,
                         tender=tender, **more)

    def sell(self, store_code, order_no, amount, **more):
        return self.post(store_code, "sales", order_no=order_no, card_no=f"6000{store_code}", amount=amount, **more)

    def close(self, store_code, status=201, **pos):
        answer = self.post(store_code, f"days/{self.today}/close", status, early=True, pos=pos)
        self.chain.wait_booked()
        return answer

    def file(self, content, encoding="utf-8"):
        """The path of a new file."""
        path = os.path.join(self.chain.dir, f"file{next(self.numbers)}")
        with open(path, "wb") as f:
            f.write(content.encode(encoding) if isinstance(content, str) else content)
        return path

    def refused(self, words, *args):
        status, said = self.chain.tribctl_status(*args)
        self.assertEqual(status, 1, said)
        self.assertIn(words, said)
