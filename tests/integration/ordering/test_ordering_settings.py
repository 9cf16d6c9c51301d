"""A store's settings for online orders: what HQ requires, what it sends, and what a restore brings back."""

import json

import pytest

from harness import wait_until
from ordering_case import ALWAYS, CATALOG, OrderingCase
from restore_case import REASON, RestoreCase


@pytest.mark.extended
class Settings(OrderingCase):
    catalog = CATALOG.replace("yes", "")

    @classmethod
    def start_ordering(cls, store):
        """The test does that."""

    def switch_on(self, store="0101"):
        """Returns the text of the refusal, or None."""
        answer = self.call("POST", f"/v1/stores/{store}/ordering", {"is_on": True, "reason": "a test"})[1]
        return answer["error"]["message"]["en"] if "error" in answer else None

    def sent(self):
        """The settings that HQ has sent last, once the host has applied them."""
        self.chain.wait_at_rest()
        return json.loads(self.chain.sql("SELECT coalesce(announced_ordering, 'null') FROM trib.incarnation"
                                         " JOIN trib.store USING (store) WHERE code = '0101'")[0][0])

    def test_a_store_is_switched_on_once_it_lacks_nothing_and_gets_each_change(self):
        self.chain.tribctl("store", "enroll", "0190", "--region", "1", "--reason", "a test")
        self.assertEqual(self.call("GET", "/v1/ordering")[1]["items"][0], {
            "store": "0101", "is_on": False, "prepare_min": 10, "orders_per_quarter": 20, "hours": None,
            "daily_limit": None, "missing": ["hours", "articles", "staff", "merchant"]})
        self.assertIn("no host", self.switch_on("0190"))
        self.assertIn("opening hours", self.switch_on())
        self.change_store("0101", "settings", hours=ALWAYS)
        self.assertIn("no article", self.switch_on())
        self.publish_catalog(CATALOG)
        self.assertIn("add an employee", self.switch_on())
        self.chain.tribctl("staff", "add", "0101", "1", "--name", "Li", "--rights", "sell", "--reason", "a test")
        self.assertIsNone(self.sent())
        self.assertTrue(self.sign_in(self.card()).get("/").text.endswith("Card Benefits Coupons History Me"))

        self.assertIsNone(self.switch_on())
        self.assertEqual(self.sent(), {"hours": ALWAYS, "prepare_min": 10, "orders_per_quarter": 20, "daily_limit": -1})
        self.change_store("0101", "ordering", prepare_min=15)
        self.change_store("0101", "settings", hours=[420, 1320] * 7)
        self.chain.tribctl("quota", "set", "online_orders", "5.00", "--store", "0101", *REASON)
        wait_until(lambda: self.sent() == {"hours": [420, 1320] * 7, "prepare_min": 15, "orders_per_quarter": 20,
                                           "daily_limit": 500})
        self.change_store("0101", "settings", hours=[])
        self.assertIsNone(self.sent())


@pytest.mark.extended
class Restored(RestoreCase):
    def arrange(self, store, is_on, prepare_min):
        """Without the API, whose needs do not matter here. A change of the hours makes the settings due."""
        self.chain.sql(f"UPDATE trib.store SET takes_orders = {is_on}, prepare_min = {prepare_min}"
                       f" WHERE code = '{store}'")
        self.chain.tribctl("store", "set", store, "--hours", "07:00-22:00", *REASON)
        self.chain.wait_at_rest()

    def test_the_switch_the_pace_the_hours_and_the_limit_come_back(self):
        self.arrange("0201", True, 10)
        dump = self.night()
        self.chain.set_quota("online_orders", 50000, store="0101")
        self.arrange("0101", True, 25)
        self.arrange("0201", False, 10)

        self.chain.restore(dump)
        self.chain.wait_books()

        self.assertEqual(self.chain.sql("SELECT code, prepare_min, hours[2], trib.store_quota('online_orders', store)"
                                        " FROM trib.store WHERE takes_orders"), [["0101", "25", "1320", "50000"]])
