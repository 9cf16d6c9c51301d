"""`tribctl store move` moves a store to another region, and `store remove` removes a store."""

import json
import os

import pytest

from assignment_case import WHY, AssignmentCase

RULES = {"name": "by region", "account_types": [{"name": "default"}],
         "promotions": [{"id": "south", "type": "percentage", "value": 10, "regions": ["2"]}]}


@pytest.mark.extended
class MovedStore(AssignmentCase):
    """Stores 0101 and 0201, each with a relay."""

    def setUp(self):
        self.begin(stores=2, regions=2)
        self.open_card("0101", 10000)

    def move(self, region):
        shown = self.chain.tribctl("store", "move", "0101", "--region", str(region), *WHY)
        self.assertEqual(shown["region"], region)

    def price(self):
        """Sell tea for 1000 in 0101; returns what it cost."""
        return self.order("0101", "sales", amount=1000,
                          lines=[{"sku": "tea", "qty": 1000, "amount": 1000}])["payable"]

    def test_a_store_leaves_a_relay_that_is_offline_with_a_full_spool(self):
        self.fill_spool("0101", 200)
        self.move(2)
        self.wait_at("0101", 2)
        self.chain.wait_booked()
        self.order("0201", "sales", amount=25000)  # the recall finds it there
        self.chain.heal(self.chain.relay(1))
        self.wait_delivered(self.chain.relay(1))
        self.chain.wait_booked()
        self.prove(5000)
        self.chain.kill(self.chain.hq())  # so nobody can send it its relay assignment again
        self.chain.restart(self.chain.store("0101"))
        self.wait_at("0101", 2)

    def test_the_old_relay_delivers_what_only_it_has(self):
        self.fill_spool("0101", 20)
        self.chain.kill(self.chain.store("0101"))
        self.move(2)
        self.chain.heal(self.chain.relay(1))
        self.wait_delivered(self.chain.relay(1))
        self.prove(12000)
        self.chain.start(self.chain.store("0101"))
        self.order("0101", "sales", amount=500)
        self.chain.wait_booked()
        self.prove(11500)

    def test_each_sale_is_priced_again_by_the_region_that_its_store_knew(self):
        path = os.path.join(self.chain.dir, "rules.json")
        with open(path, "w", encoding="ascii") as f:
            json.dump(RULES, f)
        self.chain.publish_rules(path)
        self.chain.wait_at_rest()
        self.chain.cut(self.chain.store("0101"), "reset")
        self.assertEqual(self.price(), 1000)  # it is booked after the move
        self.move(2)
        self.chain.wait_at_rest()
        self.chain.heal(self.chain.store("0101"))
        self.assertEqual(self.price(), 900)
        self.chain.wait_booked()
        self.chain.restart(self.chain.hq())
        self.assertEqual(self.price(), 900)
        self.chain.wait_booked()
        self.move(1)
        self.chain.wait_at_rest()
        self.assertEqual(self.price(), 1000)
        self.chain.wait_booked()
        self.prove(6200)
        self.chain.sql("UPDATE trib.incarnation SET moved_to = '{}'")
        status, text = self.chain.tribctl_status("-o", "json", "books", "check", "--full")
        self.assertEqual(status, 5)
        self.assertIn("a region that its store was never in", text)

    def test_only_a_store_without_a_host_is_removed_and_its_number_is_not_given_again(self):
        def enrol():
            self.chain.tribctl("store", "enroll", "0110", "--region", "1", *WHY)
            return self.chain.tribctl("store", "show", "0110")["node"]
        first = enrol()
        self.chain.tribctl("store", "move", "0110", "--region", "2", *WHY)
        self.assertEqual(self.chain.tribctl("store", "remove", "0110", *WHY)["state"], "removed")
        self.assertEqual(self.chain.sql("SELECT 1 FROM trib.enroll_code WHERE used_at IS NULL"), [])
        self.refused("not_found", "store", "remove", "0110")
        self.refused("not_found", "store", "remove", "HQ")
        self.refused("has had a host", "store", "remove", "0101")
        self.refused("not_found", "store", "move", "0110", "--region", "2")
        self.refused("no relay", "store", "move", "0101", "--region", "3")
        self.move(1)  # a command that is repeated changes nothing
        self.assertNotEqual(enrol(), first)
        self.prove(10000)
