"""`tribctl region replace` replaces a relay that was lost with its keys, or stolen."""

import pathlib
import re
import shutil

import pytest

import console
from assignment_case import WHY, AssignmentCase
from harness import http, wait_until
from ports import free_port
from restore_case import BackedUpChain


@pytest.mark.extended
class LostRelay(AssignmentCase):
    """Stores 0101 and 0201, each with a relay."""

    def setUp(self):
        self.begin(stores=2, regions=2)
        self.open_card("0101", 10000)

    def incarnations(self):
        return [(x["state"], x["held"]) for x in self.chain.tribctl("store", "incarnations", "0101")]

    def test_stores_find_a_new_relay_at_the_old_address_and_then_one_elsewhere(self):
        self.refused("no relay yet", "region", "replace", "3")
        self.refused("region replace", "region", "enroll", "1")
        self.chain.tribctl("region", "replace", "2", *WHY)  # a code that is not used does no harm
        for keeps_address in (True, False):
            self.fill_spool("0101", 10)
            self.chain.kill(self.chain.relay(1))
            shutil.rmtree(self.chain.relay(1)["data"])
            self.chain.replace_relay(1, keeps_address)
            self.chain.wait_booked()
        self.order("0201", "sales", amount=11500)
        self.chain.wait_booked()
        self.prove(500)

    def test_a_store_that_cannot_reach_hq_asks_another_relay(self):
        self.chain.tribctl("store", "set", "0101", "--cutoff", "00:00", *WHY)
        self.chain.wait_at_rest()  # of relay 2, too, which may have linked after the store enrolled
        self.chain.restart_with(self.chain.hq(), f"enroll_listen = tcp://127.0.0.1:{free_port()}")
        self.chain.kill(self.chain.relay(1))
        self.chain.replace_relay(1)
        self.wait_at("0101", 1)
        self.prove(10000)

    @pytest.mark.quick
    def test_a_relay_that_is_replaced_while_it_runs_sends_its_stores_away(self):
        def knows_manager(relay):
            kept = pathlib.Path(relay["data"], "directory")
            return kept.exists() and b"region1" in kept.read_bytes()

        console.open_to_users(self.chain)
        wait_until(lambda: knows_manager(self.chain.relay(1)))
        old = self.chain.replace_relay(1)
        self.wait_at("0101", 1)
        wait_until(lambda: knows_manager(self.chain.relay(1)) and not knows_manager(old),
                   what="only the new relay has verifiers")
        today = http(self.chain.relay(1)["url"] + "/v1/today", "GET", self.chain.relay(1)["token"])[2]
        self.assertEqual([store["partial"] for store in today["stores"]], [True])  # it has not seen the top-up
        before = self.seen_by(old)["0101"]
        self.order("0201", "sales", amount=4000)
        self.chain.wait_booked()
        after = self.seen_by(old)["0101"]
        self.assertEqual((after["listed"], after["down_seq"]), (False, before["down_seq"]))
        self.prove(6000)

    def test_the_old_relay_comes_back_with_entries_of_a_host_that_has_died_since(self):
        self.fill_spool("0101", 20)
        self.chain.kill(self.chain.store("0101"))
        old = self.chain.replace_relay(1)
        self.chain.replace("0101")
        self.chain.restart(self.chain.hq())
        self.chain.heal(old)
        self.wait_delivered(old)
        wait_until(lambda: self.chain.tribctl("region", "show", "1")["state"] == "online")
        self.assertEqual(self.chain.tribctl("region", "show", "1")["listen_endpoint"],
                         self.chain.relay(1)["endpoints"]["listen"])
        self.assertEqual(self.incarnations(), [("ending", 12000), ("active", 0)])
        self.chain.tribctl("store", "release", "0101", *WHY)
        self.order("0101", "sales", amount=11900)
        self.chain.wait_booked()
        self.prove(100)

    def test_a_replaced_host_finds_the_relay_that_its_store_has_by_then(self):
        self.chain.wait_at_rest()
        self.fill_spool("0101", 5)
        self.chain.kill(self.chain.store("0101"))
        self.chain.kill(self.chain.relay(1))
        self.chain.replace_relay(1)
        old = self.chain.replace("0101")
        self.chain.wait_at_rest()
        self.chain.tribctl("store", "move", "0101", "--region", "2", *WHY)
        self.chain.start(old)
        wait_until(lambda: self.incarnations() == [("ended", 0), ("active", 0)], 120)
        self.order("0201", "sales", amount=10400)
        self.chain.wait_booked()
        self.prove(100)


@pytest.mark.slow
class StolenRelay(AssignmentCase):
    def is_refused(self, relay):
        """Start the relay anew. Returns False if HQ welcomes it."""
        self.chain.kill(relay)
        log = pathlib.Path(self.chain.log(relay["name"]))
        before = len(log.read_text("utf-8"))
        self.chain.spawn(relay)
        found = wait_until(lambda: re.search("why=refused|uplink_up", log.read_text("utf-8")[before:]))
        return found[0] == "why=refused"

    def managers(self):
        return {u["name"]: u["has_password"] for u in self.chain.tribctl("user", "list") if "region" in u["name"]}

    def test_hq_refuses_it_also_after_a_restore_and_its_managers_lose_their_passwords(self):
        chain = self.chain = self.enterContext(BackedUpChain(stores=2, regions=2))
        console.open_to_users(chain)
        self.open_card("0101", 10000)
        dump = chain.dump()

        old = chain.replace_relay(1, options=["--stolen"])
        self.order("0101", "sales", amount=4000)  # the old relay still runs
        chain.wait_booked()

        self.assertTrue(self.is_refused(old))
        self.assertEqual(self.managers(), {"region1": False, "region2": True})
        self.prove(6000)

        chain.restore(dump)

        wait_until(lambda: chain.sql("SELECT 1 FROM trib.chain WHERE stolen_relays <> '{}' AND NOT is_restored"))
        self.assertTrue(self.is_refused(old))
        self.assertEqual(self.managers(), {"region1": False, "region2": True})

        pathlib.Path(chain.hq()["data"], "stolen-relays").unlink()  # as at a standby
        chain.restart(chain.hq())

        self.assertTrue(self.is_refused(old))
        self.order("0101", "sales", amount=1000)
        chain.wait_booked()
