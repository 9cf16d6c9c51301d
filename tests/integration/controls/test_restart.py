"""Shows when HQ continues by itself after a restart while a region is offline, and that it accepts blocks and
revocations while it waits.

The tests restart or restore the chain's own PostgreSQL. HQ logs `books_waiting` when it has decided to wait, so no test
has to wait for a time in order to show that HQ does not continue."""

import concurrent.futures
import contextlib
import json
import os
import pathlib
import subprocess
import time
import urllib.request

import pytest

from cards_case import Cards
from console_case import ConsoleCase, OneDayChain
from harness import TOP, wait_until
from incarnations_case import REASON
from prometheus import Metrics
from restore_case import BackedUpChain, RestoreCase, restart_all_but

NUMBERS = "SELECT skips, first_rules FROM trib.chain"
NODE_OF_0202 = "SELECT store FROM trib.store WHERE code = '0202'"
OFFER_OF_0202 = {"name": "offer", "account_types": [{"name": "default"}],
                 "promotions": [{"id": "opening", "type": "fixed", "value": 30, "stores": ["0202"]}]}
STORED = "SELECT 1 FROM trib.stored_revocation UNION ALL SELECT 1 FROM trib.card_due"


class RestartedChain(BackedUpChain):
    """A chain whose HQ can be put back as a whole machine, or be left off for long."""

    def stop_hq_since(self, interval):
        """Stop HQ, and date its last tick back by this SQL interval."""
        self.kill(self.hq())
        self.sql(f"UPDATE trib.watermark SET at = now() - interval '{interval}'")

    def take_snapshot(self):
        """Copy the cluster and HQ's data folder."""
        with self.hq_machine_off() as cluster:
            for folder in (cluster, self.hq()["data"]):
                subprocess.run(["cp", "-a", folder, f"{folder}.copy"], check=True)

    def put_back_snapshot(self, with_data_folder=True, with_regions=()):
        with self.hq_machine_off() as cluster:
            for folder in (cluster, self.hq()["data"]) if with_data_folder else (cluster,):
                os.rename(folder, f"{folder}.lost")
                os.rename(f"{folder}.copy", folder)
            for region in with_regions:
                self.restore_relay(region)

    def wait_logged(self, text):
        wait_until(lambda: text in pathlib.Path(self.log("hq")).read_text("utf-8"), what=f"HQ logs {text}, which")

    def issue_code(self, store, region):
        """Returns a function that enrols the store's host with this code."""
        code = self._issue_code(store, region)
        return lambda: self._create_host(f"store-{store}", store, region, code)


class ThreeRegions(Cards, RestoreCase):
    """Each test has a chain of its own, with the stores a, b and c in the regions 1, 2 and 3."""

    def setUp(self):
        self.chain = self.enterContext(RestartedChain(stores=3, regions=3, online_wait_ms=3000))
        self.a, self.b, self.c = map(self.chain.store, ("0101", "0201", "0301"))

    def cut_region(self, region):
        self.chain.wait_at_rest()
        self.chain.cut(self.chain.relay(region), "reset")

    def pooled_card(self):
        """A card of region 3, of which the pool has 1000, and a second store in that region."""
        second = self.chain.add_store("0302", 3)
        card = self.card(self.c, 101000)  # the store keeps 100000
        wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.holding WHERE node = 0 AND principal = 1000"))
        self.chain.wait_at_rest()
        return card, second

    def unverified_metric(self):
        return Metrics(self.chain.hq()["url"]).sum("tributary_hq_books_unverified")

    def assert_waits(self, why):
        self.chain.wait_logged(f"books_waiting why={why} ")
        self.finds("books_asking", f"books_{why}", "region_awaited")
        self.assertEqual((self.chain.state_of_books(), self.unverified_metric()), (("asking", 1), 1))


@pytest.mark.slow
class PlainRestart(ThreeRegions):

    def test_a_role_that_is_no_superuser_gets_the_database_id(self):
        self.chain.sql("CREATE ROLE plain; GRANT USAGE ON SCHEMA trib TO plain;"
                       " GRANT EXECUTE ON FUNCTION trib.database_id() TO plain")

        self.assertEqual(self.chain.sql("SET ROLE plain; SELECT trib.database_id()"),
                         self.chain.sql("SELECT database_id FROM trib.chain WHERE database_id IS NOT NULL"))

    def test_the_other_regions_go_on_without_a_command_and_the_offline_one_returns(self):
        chain = self.chain
        card, far = self.card(self.a, 1000), self.card(self.c, 1000)
        enrol = chain.issue_code("0102", 1)
        rules = chain.health(self.a)["rules_version"]
        self.cut_region(3)
        self.sell(self.c, far, 100)

        began = time.monotonic()
        chain.reboot_hq()
        self.spend(self.b, card, 300)
        print(f"a cross-store sale succeeded {time.monotonic() - began:.1f} s after the restart began")

        chain.wait_logged("books_continued unreported=1 relays=3")
        found = self.finds("region_unreported", "store_unreported")
        self.assertEqual((found["region_unreported"]["region"], found["store_unreported"]["names"]), (3, "0301"))
        self.assertEqual(chain.sql("SELECT * FROM trib.resumed"), [])

        # The unused code is still valid, and new numbers skip ahead. Region 3 gets no message.
        closed_end = "SELECT down_seq FROM trib.incarnation JOIN trib.store USING (store) WHERE code = '0301'"
        before = chain.sql(closed_end)
        self.spend(enrol(), card, 100)
        self.assertEqual(chain.sql("SELECT skips FROM trib.chain"), [["1"]])
        version = chain.publish_rules(f"{TOP}/deploy/examples/rules/base.json")
        self.assertGreater(version, rules + 100)
        self.assertEqual(chain.sql(closed_end), before)

        # Another restart in the same outage uses up no more numbers.
        numbers = chain.sql(NUMBERS)
        chain.reboot_hq()
        self.spend(self.b, card, 100)
        self.assertEqual(chain.sql(NUMBERS), numbers)

        chain.heal(chain.relay(3))
        wait_until(lambda: chain.health(self.c)["rules_version"] == version)
        self.spend(self.a, far, 900)
        wait_until(lambda: not chain.sql("SELECT 1 FROM trib.region WHERE is_skipped"))
        self.assertEqual(chain.state_of_books(), ("verified", 1))
        self.prove()

    def test_hq_waits_until_half_of_the_relays_have_reported(self):
        card = self.card(self.a, 1000)
        self.cut_region(2)
        self.chain.cut(self.chain.relay(3), "reset")

        self.chain.reboot_hq()
        self.assert_waits("few_relays")

        self.chain.heal(self.chain.relay(2))
        self.spend(self.b, card, 300)

    @pytest.mark.extended
    def test_hq_continues_without_a_host_only_if_some_node_has_kept_running(self):
        chain, card = self.chain, self.card(self.a, 1000)
        chain.wait_at_rest()
        chain.renew_watermarks(self.b)
        chain.kill(self.c)
        chain.cut(self.b, "reset")

        with chain.hq_machine_off():
            for node in (*map(chain.relay, (1, 2, 3)), self.a):
                chain.restart(node)
        chain.wait_logged("books_waiting why=no_watermark unreported=0")
        self.finds("books_asking", "books_no_watermark", "store_unreported")

        chain.heal(self.b)
        self.spend(self.b, card, 300)

    @pytest.mark.extended
    def test_a_clock_that_went_back_needs_a_confirmation_but_only_for_one_restart(self):
        chain, card = self.chain, self.card(self.a, 1000)
        self.cut_region(3)

        chain.stop_hq_since("-1 day")
        chain.reboot_hq()
        self.assert_waits("long_outage")
        self.hq("books/confirm-restart")
        self.spend(self.b, card, 300)

        wait_until(lambda: chain.sql("SELECT 1 FROM trib.watermark WHERE at <= now()"))
        chain.reboot_hq()
        self.spend(self.a, card, 700)

    def test_after_a_night_hq_continues_when_all_have_reported_and_skips_no_rule_version(self):
        chain, card = self.chain, self.card(self.a, 1000)
        chain.wait_at_rest()
        rules = chain.health(self.a)["rules_version"]

        chain.stop_hq_since("10 hours")
        chain.reboot_hq()

        self.spend(self.b, card, 300)
        self.assertEqual(chain.publish_rules(f"{TOP}/deploy/examples/rules/base.json"), rules + 1)
        self.assertEqual(chain.sql("SELECT skips, counted_decisions / 36000 FROM trib.chain"), [["1", "10"]])
        wait_until(lambda: chain.sql("SELECT 1 FROM trib.watermark WHERE skipped = 0"))

    def test_a_user_can_confirm_the_restart_but_a_replaced_relay_cannot(self):
        chain, card = self.chain, self.card(self.a, 1000)
        chain.replace_relay(2)  # the old one keeps running
        enrol = chain.issue_code("0102", 1)
        chain.wait_at_rest()

        restart_all_but(chain, self.c)
        chain.wait_logged("books_waiting why=no_watermark unreported=0")
        self.assertEqual(self.unverified_metric(), 1)
        self.hq("books/confirm-restart")

        self.spend(self.b, card, 300)
        self.assertEqual(self.unverified_metric(), 0)
        self.spend(enrol(), card, 100)
        self.assertEqual(chain.sql("SELECT skips, first_rules > 100 FROM trib.chain"), [["1", "t"]])
        self.hq("books/confirm-restart", "nothing_awaited")
        chain.start(self.c)
        self.spend(self.c, card, 500)
        self.prove()
        self.assertEqual(self.of_card(card), 100)


@pytest.mark.extended
@pytest.mark.without_refills("it arranges what the pool has when the backup is made")
class Restore(ThreeRegions):
    """Only region 3 has traded since the backup, so no relay that reports can show the loss."""

    def test_hq_waits_on_a_restored_dump_and_a_stored_block_outlasts_the_recovery(self):
        chain = self.chain
        card, second = self.pooled_card()
        dump = self.night()
        self.spend(second, card, 600)
        for region in (1, 2):  # they would get the second notes of these decisions
            chain.kill(chain.relay(region))
        self.hq("cards/block", card_no=card)
        self.hq("cards/unblock", card_no=card)
        chain.wait_at_rest(self.c, second)
        chain.cut(chain.relay(3), "reset")

        chain.restore(dump)
        for region in (1, 2):
            chain.start(chain.relay(region))
        self.assert_waits("other_database")

        self.hq("cards/block", 202, card_no=card)
        chain.tribctl("books", "resume", *REASON)
        wait_until(lambda: chain.sql("SELECT 1 FROM trib.card_decision"))
        chain.heal(chain.relay(3))
        chain.wait_books()
        wait_until(lambda: chain.sql("SELECT action FROM trib.card_decision ORDER BY no") ==
                   [["block"], ["unblock"], ["block"]])
        wait_until(lambda: self.seen(self.c, card)["status"] == "blocked")
        self.prove("books_restored", "audit_log_cut")

    def test_a_copy_of_the_cluster_is_detected_by_the_data_folder(self):
        card, second = self.pooled_card()
        self.chain.take_snapshot()
        self.spend(second, card, 600)
        self.cut_region(3)

        self.chain.put_back_snapshot(with_data_folder=False)

        self.assert_waits("message_missing")

    def test_a_new_timeline_counts_as_another_database(self):
        self.cut_region(3)

        with self.chain.hq_machine_off("restore_command=false") as cluster:
            (cluster / "recovery.signal").touch(0o644)

        self.finds("books_asking", "books_other_database")

    def test_a_stored_revocation_reaches_a_host_that_the_restored_books_lack(self):
        chain = self.chain
        dump = self.night()
        chain.replace("0301")
        stolen = chain.store("0301")
        self.card(stolen, 500)
        self.cut_region(3)
        chain.kill(chain.relay(1))
        chain.kill(chain.relay(2))
        pathlib.Path(chain.hq()["data"], "certificates").unlink()  # as in an older data folder
        chain.restore(dump)

        self.assertEqual(self.hq("stores/0301/revoke", 202, yes=True)["incarnation"], 1)
        chain.heal(chain.relay(3))
        chain.start(chain.relay(1))
        chain.start(chain.relay(2))

        wait_until(lambda: [x["state"] for x in chain.tribctl("store", "incarnations", "0301")] ==
                   ["ended", "revoked"], 120)
        chain.forget(stolen)
        self.prove("books_restored", "audit_log_cut", "revoked_too_late")

    def test_a_backup_with_stored_commands_does_not_repeat_them(self):
        chain = self.chain
        found, lost_again = self.booked_card(self.a, 1000), self.booked_card(self.a, 1000)
        self.chain.wait_at_rest()
        chain.kill(chain.relay(2))
        chain.kill(chain.hq())
        chain.sql("VACUUM FULL trib.chain")
        chain.start(chain.hq())
        for card in (found, lost_again):
            self.hq("cards/block", 202, card_no=card)
        self.hq("stores/0301/revoke", 202, yes=True)
        dump = chain.dump()
        chain.start(chain.relay(2))
        wait_until(lambda: not chain.sql(STORED))
        chain.kill(chain.replace("0301", "--stolen"))
        for card in (found, lost_again):
            self.hq("cards/unblock", card_no=card)
        self.chain.wait_at_rest()

        chain.kill(chain.relay(2))
        chain.restore(dump)
        self.hq("cards/block", 202, card_no=lost_again)
        chain.start(chain.relay(2))
        chain.wait_books()
        wait_until(lambda: not chain.sql(STORED))

        cards = [self.at_hq("GET", f"accounts/{self.account(card)}")["status"] for card in (found, lost_again)]
        hosts = [x["state"] for x in chain.tribctl("store", "incarnations", "0301")]
        self.assertEqual((cards, hosts), (["active", "blocked"], ["revoked", "active"]))
        self.prove("books_restored", "audit_log_cut")


@pytest.mark.without_refills("it arranges what the pool has when the snapshot is taken")
class Snapshot(ThreeRegions):
    """HQ's whole machine is put back. Only region 3 has traded since, and has spent 600 of the pool's 1000 (MD17)."""

    def trade_after_snapshot(self):
        self.card_no, self.second = self.pooled_card()
        self.chain.take_snapshot()
        self.spend(self.second, self.card_no, 600)
        self.chain.wait_at_rest()
        self.chain.renew_watermarks(self.a, self.b)

    def assert_refused(self):
        sale = {"order_no": "twice", "card_no": self.card_no, "amount": 1000}
        self.assertNotEqual(self.ask(self.a, "POST", "sales", sale)[0], 201)

    def assert_spent_once(self):
        self.chain.wait_books()
        self.prove("books_restored")
        self.assertEqual(self.of_card(self.card_no), 100400)

    @pytest.mark.slow
    def test_a_relay_that_has_not_traded_shows_the_loss(self):
        self.trade_after_snapshot()
        self.cut_region(3)
        for host in (self.a, self.b):
            self.chain.kill(host)

        self.chain.put_back_snapshot()
        self.assert_waits("later_watermark")
        self.hq("books/confirm-restart", "books_unverified")
        for host in (self.a, self.b):  # not earlier: they would report their relays' watermarks too
            self.chain.start(host)
        wait_until(lambda: self.chain.health(self.a)["hq"] == "online")
        self.assert_refused()

        self.chain.heal(self.chain.relay(3))
        self.assert_spent_once()

    @pytest.mark.slow
    def test_nodes_that_were_offline_since_the_snapshot_cannot_confirm_it(self):
        """They have the same watermark as after a crash. Only the snapshot's age differs (MD20)."""
        chain = self.chain
        self.card_no, second = self.pooled_card()
        chain.renew_watermarks(self.a, self.b)
        chain.stop_hq_since("1 hour")
        for region in (1, 2):
            chain.cut(chain.relay(region), "reset")
        chain.take_snapshot()
        chain.tribctl("books", "resume", *REASON)
        self.spend(second, self.card_no, 600)
        chain.cut(chain.relay(3), "reset")

        chain.put_back_snapshot()
        for region in (1, 2):
            chain.heal(chain.relay(region))
        self.assert_waits("long_outage")
        self.assert_refused()

        chain.heal(chain.relay(3))
        self.assert_spent_once()

    @pytest.mark.extended
    def test_a_host_shows_the_loss_if_the_relays_were_on_that_machine(self):
        for region in (1, 2, 3):
            self.chain.save_relay(region)
        self.trade_after_snapshot()
        for host in (self.c, self.second):
            self.chain.kill(host)

        self.chain.put_back_snapshot(with_regions=(1, 2, 3))
        self.finds("books_asking", "books_later_watermark", "store_unreported")
        self.assert_refused()

        for host in (self.c, self.second):
            self.chain.start(host)
        self.assert_spent_once()

    @pytest.mark.extended
    def test_a_relay_that_links_after_hq_has_continued_begins_the_recovery(self):
        """That is also all that HQ can notice of a snapshot with its memory."""
        chain = self.chain
        self.trade_after_snapshot()
        for region in (1, 2, 3):
            chain.cut(chain.relay(region), "reset")
        chain.put_back_snapshot()
        chain.tribctl("books", "resume", *REASON)
        chain.wait_books(epoch=1)

        chain.heal(chain.relay(1))

        chain.wait_logged("books_restored proof=watermark")
        self.assert_refused()


@pytest.mark.slow
class StoreNewerThanTheSnapshot(Cards, RestoreCase):
    """No node that HQ knows has a trace of the lost store, and HQ takes the same steps a second time (MD19)."""

    def setUp(self):
        self.chain = self.enterContext(RestartedChain(stores=1, regions=2, online_wait_ms=3000))
        self.first = self.chain.store("0101")

    def resume(self):
        self.chain.tribctl("books", "resume", *REASON)
        self.chain.wait_books(epoch=1)

    def wait_applied(self, code):
        wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.incarnation_status JOIN trib.store USING (store)"
                                          f" WHERE code = '{code}' AND down_applied = down_seq"))

    def test_its_sales_and_decisions_are_booked_though_hq_has_made_others_meanwhile(self):
        chain, found = self.chain, self.booked_card(self.first, 100)
        chain.wait_at_rest()
        chain.kill(self.first)
        chain.save_relay(1)
        chain.kill(chain.relay(2))
        chain.take_snapshot()
        self.resume()
        lost = chain.add_store("0102", 1)
        self.hq("cards/block", card_no=found)
        self.hq("cards/unblock", card_no=found)
        card = self.booked_card(lost, 5000)
        self.sell(lost, card, 300)
        self.wait_for(lost)
        self.wait_applied("0102")
        chain.kill(lost)

        chain.put_back_snapshot(with_regions=(1,))
        self.resume()
        chain.start(self.first)
        new = chain.add_store("0103", 1)
        self.hq("cards/block", card_no=found)
        chain.start(chain.relay(2))
        chain.start(lost)

        chain.wait_books()
        self.spend(new, card, 700)
        self.prove("books_restored")
        self.assertEqual(self.of_card(card), 4000)
        self.assertEqual(chain.sql("SELECT action FROM trib.card_decision ORDER BY no"),
                         [["block"], ["unblock"], ["block"]])
        self.assertEqual(self.at_hq("GET", f"accounts/{self.account(found)}")["status"], "blocked")

    def enrol_lost_store_again(self, has_same_number):
        """The lost relay presents the store's incarnations 1 and 2, and its neighbour's log has a note of the fence."""
        chain = self.chain
        neighbour = chain.add_store("0201", 2)
        chain.wait_at_rest()
        chain.take_snapshot()
        chain.wait_books(epoch=1)
        chain.cut(chain.relay(1), "reset")
        lost = chain.add_store("0202", 2)
        rules = pathlib.Path(chain.dir, "rules.json")
        rules.write_text(json.dumps(OFFER_OF_0202))
        version = chain.publish_rules(str(rules))
        wait_until(lambda: chain.health(lost)["rules_version"] == version)
        self.lost_cards = [self.card(lost, 100) for _ in range(3)]  # its journal is longer than the new host's will be
        self.lost_sales = [
            self.order(lost, "sales", card_no=self.lost_cards[0], lines=[{"sku": "tea", "qty": 1000, "amount": 60}])]
        if not has_same_number:  # the grant of this receipt names the code that the new host will have
            self.lost_sales.append(self.sell(lost, self.lost_cards[2], 40))
            self.insist(neighbour, "refunds", of={"txn": self.lost_sales[1]["txn"]}, amount=30)
            self.wait_for(neighbour)
        self.wait_for(lost)
        chain.kill(chain.replace("0202"))
        chain.kill(chain.store("0202"))
        chain.forget(chain.store("0202"))
        self.wait_applied("0201")
        chain.cut(chain.relay(2), "reset")
        (node,), = chain.sql(NODE_OF_0202)

        chain.put_back_snapshot()
        self.resume()
        if has_same_number:  # as if nothing had shown the snapshot
            chain.sql("INSERT INTO trib.store (store, code, region, entity, time_zone, cutoff_min, state)"
                      f" VALUES ({node}, '0202', 1, 'default', 'Asia/Shanghai', 0, 'new')")
        chain.heal(chain.relay(1))
        chain.wait_healed(chain.relay(1))
        self.new = new = chain._create_host("store-again", "0202", 1, chain._issue_code("0202", 1))
        chain.heal(chain.relay(2))

        chain.wait_books()
        self.spend(new, self.booked_card(neighbour, 500), 200)
        self.wait_for(new)
        self.assertEqual([x["state"] for x in chain.tribctl("store", "incarnations", "0202")], ["active"])
        self.assertEqual(chain.sql(NODE_OF_0202) == [[node]], has_same_number)
        return node

    def test_its_trade_is_booked_under_another_code_if_a_new_host_has_taken_its_own(self):
        extra = f"0202_{self.enrol_lost_store_again(has_same_number=False)}"

        self.chain.tribctl("store", "close", extra, "--yes", "--release", "--home", "0202", *REASON)
        self.chain.tribctl("store", "release", extra, *REASON)

        self.spend(self.chain.store("0201"), self.lost_cards[1], 100)
        self.prove("books_restored", "code_taken")
        self.assertEqual([self.of_card(card) for card in self.lost_cards], [70, 0, 90])

    def test_a_number_that_both_hosts_have_printed_refunds_only_the_sale_that_is_confirmed(self):
        self.chain.restart_with(self.chain.hq(), "quota_check_s = 1")
        extra = f"0202_{self.enrol_lost_store_again(has_same_number=False)}"
        neighbour, card = self.chain.store("0201"), self.booked_card(self.new, 100)
        printed, sold = [sale["txn"] for sale in self.lost_sales], []
        self.wait_ambiguous_known()
        unsold = self.ask(self.new, "GET", f"receipts/{printed[1]}")[1]["error"]
        while printed[1] not in sold:
            sold.append(self.sell(self.new, card, 5)["txn"])
            self.assertLess(len(sold), 10, (printed, sold))
        self.wait_for(self.new)

        for host in self.new, neighbour:
            for txn in printed:
                refusal = self.order(host, "refunds", "missing_field", of={"txn": txn})
                self.assertEqual(refusal["error"]["param"], "of.confirmed")
        others = [self.ask(self.new, "GET", f"receipts/{txn}")[1]["other_txn"] for txn in printed]
        self.insist(neighbour, "refunds", of={"txn": printed[1], "confirmed": True})
        paid = [self.insist(self.new, "refunds", of={"txn": txn})["amount"] for txn in others]

        self.assertEqual(others, [txn.replace("0202", extra, 1) for txn in printed])
        self.assertEqual((unsold["code"], unsold["other_txn"]), ("unknown_order", others[1]))
        self.assertEqual(paid, [30, 10])  # the neighbour had the second receipt under the old code
        self.assertEqual(self.at_hq("GET", f"transactions/{printed[0]}")["other_txn"], others[0])
        self.assertNotIn("ambiguous", self.at_hq("GET", f"transactions/{others[0]}"))
        self.prove("books_restored", "code_taken")
        self.assertEqual([self.of_card(x) for x in (*self.lost_cards, card)], [100, 100, 100, 105 - 5 * len(sold)])

    def test_its_hosts_do_not_disturb_a_new_host_with_the_same_number(self):
        """Each lost host is reported once."""
        self.enrol_lost_store_again(has_same_number=True)
        self.prove("books_restored", "enrolled_twice", "enrolled_twice")
        self.chain.sql("UPDATE trib.exception SET state = 'closed'")

        self.chain.restart(self.chain.relay(2))

        self.spend(self.chain.store("0201"), self.booked_card(self.first, 500), 200)
        self.prove()


@pytest.mark.slow
class StoredCommands(Cards, RestoreCase):
    """The tests share a chain. HQ waits for the relay of region 2, which has no stores and is switched off."""

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(RestartedChain(stores=2, regions=1, online_wait_ms=3000))
        cls.chain.add_region(2)
        wait_until(lambda: cls.chain.sql("SELECT 1 FROM trib.region WHERE region = 2 AND listen_endpoint <> ''"))

    def setUp(self):
        self.a, self.b = map(self.chain.store, ("0101", "0102"))

    @contextlib.contextmanager
    def unverified(self):
        chain = self.chain
        self.chain.wait_at_rest()
        chain.kill(chain.relay(2))
        chain.kill(chain.hq())
        chain.sql("VACUUM FULL trib.chain")
        chain.start(chain.hq())
        try:
            yield
        finally:
            chain.start(chain.relay(2))
        chain.wait_books(epoch=1)

    @contextlib.contextmanager
    def refusing(self, change):
        """Meanwhile the database refuses this change. So HQ may decide, but cannot carry out the stored command."""
        self.chain.sql("CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'not now'; END $$;"
                       f" CREATE TRIGGER refuse BEFORE {change} FOR EACH ROW EXECUTE FUNCTION refuse()")
        try:
            yield
        finally:
            self.chain.sql("DROP FUNCTION refuse() CASCADE")

    def decisions(self, account_of):
        return self.chain.sql("SELECT action, by, reason FROM trib.card_decision JOIN trib.card c USING (account)"
                              f" WHERE c.{self.chain.is_card(account_of)}")

    def assert_proven(self):
        status, output = self.chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)

    def test_a_block_is_stored_survives_a_restart_and_is_carried_out_once(self):
        card, unknown = self.booked_card(self.a, 1000), self.number()

        with self.unverified():
            account = self.at_hq("POST", "cards/search", {"card_no": card})["items"][0]["account"]
            self.assertEqual(self.hq("cards/block", 202, card_no=card)["account"], account)
            self.assertIsNone(self.hq("cards/block", 202, card_no=unknown)["account"])
            status, said = self.chain.tribctl_status("card", "block", account, *REASON)
            self.chain.restart(self.chain.hq())
            self.assertEqual(self.finds("commands_stored")["commands_stored"]["blocks"], 2)
            self.assertEqual(self.decisions(card), [])

        self.assertEqual(status, 0, said)
        self.assertIn("stored, but not yet in force", said)
        self.chain.wait_at_rest(self.a)
        self.assertEqual(self.decisions(card), [["block", "(admin)", "a test"]])
        self.sell(self.a, card, 100, "card_blocked")
        self.assert_proven()

    def test_a_block_prevents_grants_before_it_is_carried_out(self):
        at_hq, at_till, other = (self.booked_card(self.a, 101000) for _ in range(3))  # the pool gets 1000 of each

        with self.refusing("INSERT ON trib.card_decision"):
            with self.unverified():
                self.hq("cards/block", 202, card_no=at_hq)
                self.call(self.a, "cards/block", 200, card_no=at_till)
                self.sell(self.a, at_till, 100, "card_blocked")
            self.wait_for(self.a)
            self.spend(self.b, other, 100)
            self.sell(self.b, at_hq, 100, "card_blocked")
            self.sell(self.b, at_till, 100, "card_blocked")

        self.chain.wait_at_rest(self.a, self.b)
        self.assertEqual((len(self.decisions(at_hq)), len(self.decisions(at_till))), (1, 1))

    def test_a_revocation_is_stored_and_stops_the_host_before_it_is_carried_out(self):
        chain = self.chain
        stolen = chain.add_store("0103", 1)
        card, own = self.booked_card(self.a, 101000), self.booked_card(stolen, 100)
        fences = "SELECT seq FROM trib.entry WHERE store = 0 AND trib.kind_name(kind) = 'fenced'"
        earlier = chain.sql(fences)

        with self.refusing("DELETE ON trib.stored_revocation"):
            with self.unverified():
                self.hq("stores/0103/revoke", 202, yes=True)
                status, said = chain.tribctl_status("store", "replace", "0103", "--stolen", "--yes", *REASON)
                self.top_up(stolen, own, 50000)
                chain.restart(chain.hq())
                self.assertEqual(self.finds("commands_stored")["commands_stored"]["revocations"], 1)
            self.spend(self.b, card, 100)
            answer = self.ask(stolen, "POST", "sales", {"order_no": "x", "card_no": card, "amount": 100})
            self.assertNotEqual(answer[0], 201, answer)
        chain.forget(stolen)

        self.assertEqual(status, 6, said)
        self.assertIn("Only the revocation is stored", said)
        self.assertNotIn("for ever", said)
        wait_until(lambda: [x["kind"] for x in chain.tribctl("exception", "list")] == ["quarantined"])
        self.assertEqual([x["state"] for x in chain.tribctl("store", "incarnations", "0103")], ["revoked"])
        self.assertEqual(self.of_card(own), 100)
        self.assertEqual(chain.sql("SELECT * FROM trib.stored_revocation"), [])
        self.assertEqual(len(chain.sql(fences)), len(earlier) + 1)
        self.assertIn("code", chain.tribctl("store", "replace", "0103", "--stolen", *REASON))
        self.assert_proven()

    def test_a_block_waits_while_hq_reads_its_state_again(self):
        """A stored revocation makes HQ read its state again, and the lock holds that up."""
        chain = self.chain
        stolen, card = chain.add_store("0104", 1), self.booked_card(self.a, 1000)
        log = pathlib.Path(chain.log("hq"))

        with self.unverified(), concurrent.futures.ThreadPoolExecutor() as pool:
            with chain.locked("trib.period_cut"):
                self.hq("stores/0104/revoke", 202, yes=True)
                seen = log.stat().st_size
                block = pool.submit(self.hq, "cards/block", 202, card_no=card)
                wait_until(lambda: b"POST /v1/cards/block" in log.read_bytes()[seen:])
                with urllib.request.urlopen(chain.hq()["url"] + "/readyz") as answer:
                    self.assertEqual(answer.read(), b"ok\n")
                self.assertFalse(block.done())
            block.result()
        chain.forget(stolen)

        wait_until(lambda: not chain.sql(STORED))
        self.assertEqual(self.decisions(card), [["block", "(admin)", "a test"]])

    def test_a_replacement_that_revokes_nothing_is_still_refused(self):
        with self.unverified():
            self.hq("stores/0102/replace", "books_unverified", yes=True)

        self.assertEqual([x["state"] for x in self.chain.tribctl("store", "incarnations", "0102")], ["active"])


@pytest.mark.extended
class InTheConsole(ConsoleCase):

    @classmethod
    def make_chain(cls):
        return OneDayChain(stores=1, regions=1)

    def test_a_card_is_found_and_its_block_is_shown_as_stored(self):
        chain, page = self.chain, self.page
        self.till("0101", "cards", card_no="60001234", member={"name": "王小明", "phone": "13800135678"})
        chain.wait_booked()
        chain.kill(chain.relay(1))
        chain.kill(chain.hq())
        chain.sql("VACUUM FULL trib.chain")
        chain.start(chain.hq())

        self.visit("support1", "/cards")
        page.type("Search members, receipts, articles or pages", "60001234\n")
        page.click("Block")
        page.submit("lost")

        page.see("stored, but not yet in force")
        self.assertNotIn("王", page.text())
