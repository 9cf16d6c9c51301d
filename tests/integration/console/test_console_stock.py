"""An owner sees the stores' stock in Chromium, and follows an article to its write-off and its count."""

import json
import pathlib

import pytest

from console_case import ConsoleCase, OneDayChain
from harness import wait_until

CATALOG = """sku,name,name_en,category,price_yuan,stocked,cost_yuan
TEA,乌龙茶,Oolong tea,tea,20,yes,8.50
CUP,<script>青瓷茶杯,,ware,128,yes,
"""
RULES = {"name": "stock", "account_types": [{"name": "default"}], "counter": {"catalog": "catalog.csv"}}


@pytest.mark.extended
class Stock(ConsoleCase):

    @classmethod
    def make_chain(cls):
        return OneDayChain(stores=1)

    def test_levels_lead_to_their_movements(self):
        folder = pathlib.Path(self.chain.dir)
        (folder / "catalog.csv").write_text(CATALOG, "utf-8")
        (folder / "rules.json").write_text(json.dumps(RULES), "ascii")
        self.chain.publish_rules(str(folder / "rules.json"))
        self.chain.wait_at_rest()
        for action, sku, qty in (("delivery", "TEA", 24000), ("write_off", "TEA", 1500), ("count", "TEA", 20000),
                                 ("write_off", "CUP", 1000)):
            self.till("0101", "stock", order_no=action + sku, action=action, lines=[{"sku": sku, "qty": qty}],
                      reason="破损", operator="小王")
        self.chain.wait_booked()
        wait_until(lambda: len(self.chain.tribctl("stock", "movements")) == 4)

        self.visit("finance1", "/stock")
        self.page.see("¥170.00", ".metrics")
        self.page.look("stock")
        self.page.click("Oolong tea")
        self.page.see("Missing at counts", ".metrics")

        self.assertEqual([row[3:7] for row in self.page.rows("table")[-3:]],
                         [["Count", "−2.5", "20", "−¥21.25"], ["Write-off", "−1.5", "—", "−¥12.75"],
                          ["Delivery", "+24", "—", "¥204.00"]])
        self.page.look("stock-movements")
        self.page.look("stock-movements-phone", phone=True)
