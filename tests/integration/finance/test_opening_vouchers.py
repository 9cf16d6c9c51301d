"""The example vouchers leave the general ledger's liability as it is when balances are imported."""

import collections
import os
import subprocess
import unittest

import sheets
from harness import TOP, Chain, http


class OpeningVouchers(unittest.TestCase):

    def test_an_import_changes_no_account_of_the_general_ledger(self):
        chain = self.enterContext(Chain(stores=1, regions=1))
        hq = chain.hq()
        status, _, answer = http(f"{hq['url']}/v1/imports", "POST", hq["token"], {
            "rows": [{"card_no": "7701", "store": "0101", "principal": 123400}], "reason": "a test"}, None, 60)
        self.assertEqual(status, 200, answer)
        (month,), = chain.sql("SELECT to_char(business_day, 'YYYY-MM') FROM book.journal_entry WHERE kind = 'issued'")

        def export(name):
            return subprocess.run([chain.program("tribctl"), "--hq", hq["url"], "voucher", "export", month, "default",
                                   "--map", os.path.join(TOP, "deploy/examples/vouchers", name)], check=True,
                                  timeout=60, env={"TRIB_TOKEN": hq["token"]}, stdout=subprocess.PIPE).stdout
        yonyou = [line.split(",")[5:8] for line in export("yonyou-u8.json").decode("gbk").splitlines()[1:]]
        kingdee = [(row[6], row[8], row[9]) for row in sheets.read(export("kingdee-jdy.json"))["凭证模版"][1:]]

        for lines in (yonyou, kingdee):
            net = collections.Counter()
            for account, debit, credit in lines:
                net[account] += float(debit) - float(credit)
            self.assertEqual(dict(net), {"2203": 0, "2241": 0})  # the liability, and what HQ owes
