"""A whole chain whose relays have pruned their spools, while HQ or a store goes back to an earlier state.

The tests note a verified backup with trib-backup's own query; test_lost_database.py runs the real trial."""

import json
import shutil

import pytest

from harness import http, wait_until
from incarnations_case import REASON
from restore_case import BackedUpChain, RestoreCase
from tier_rules import RULES, publish
from trib_backup.books import POSITIONS_SQL

MESSAGES = """
    SELECT store, seq, bytes FROM trib.down_log
    UNION ALL
    SELECT store, last_seq - cardinality(messages) + n, bytes
    FROM trib.packed_down_log, unnest(messages) WITH ORDINALITY AS m(bytes, n)"""


class PrunedCase(RestoreCase):
    """Stores a and b share a relay. A card has its money in store a."""

    def setUp(self):
        self.chain = self.enterContext(BackedUpChain(stores=2, regions=1, online_wait_ms=3000))
        self.a, self.b = self.chain.stores()
        self.number = self.card(self.a, 10000)
        self.chain.wait_at_rest()

    def ends(self, host):
        health = self.chain.health(host)
        return health["seq"]["stored"], health["down_seq"]

    def prune(self):
        """Have the relay delete all that it may."""
        self.chain.wait_at_rest()
        ends = {code: (int(seq), int(down_seq)) for code, seq, down_seq in self.chain.sql(
            "SELECT code, booked_seq, down_applied FROM trib.incarnation_status JOIN trib.store USING (store)"
            " WHERE store > 0")}
        self.chain.sql("UPDATE trib.backup SET saved_at = now(), trial_at = now(),"
                       f" positions = ({POSITIONS_SQL})::jsonb")
        relay = self.chain.relay(1)
        self.chain.restart_with(relay, "keep_days = 0")

        def is_pruned():
            stores = {s["store"]: s for s in http(f"{relay['url']}/v1/health", token=relay["token"])[2]["stores"]}
            return all(stores[code]["pruned_seq"] >= seq - 1 and stores[code]["pruned_down_seq"] >= down_seq - 1
                       for code, (seq, down_seq) in ends.items())
        wait_until(is_pruned, what="the relay has pruned its spool, which")

    def pack(self):
        """Pack HQ's logs, as if today were over."""
        self.chain.wait_at_rest()
        self.chain.sql("DO $$ BEGIN WHILE trib.pack_logs(current_date + 3) LOOP END LOOP; END $$")

    def trade(self):
        for _ in range(3):
            self.top_up(self.a, self.number, 100)
            self.spend(self.b, self.number, 1000)


@pytest.mark.extended
class StoreRestored(PrunedCase):

    def put_back(self, host, image):
        self.chain.kill(host)
        shutil.rmtree(host["data"])
        shutil.copytree(image, host["data"])
        self.chain.start(host)

    def rename(self, name):
        """Have HQ send store a a message that it can pack, and that causes no entry."""
        had = self.ends(self.a)[1]
        self.chain.tribctl("store", "set", "0101", "--name", name, *REASON)
        wait_until(lambda: self.ends(self.a)[1] > had)

    def test_a_host_that_has_lost_only_messages_gets_them_from_hqs_packed_log(self):
        chain, image = self.chain, f"{self.chain.dir}/image"
        self.rename("before")
        with chain.frozen(self.a):
            shutil.copytree(self.a["data"], image)
        had = self.ends(self.a)[1]
        self.rename("after")
        publish(chain, RULES)
        wait_until(lambda: self.ends(self.a)[1] > had + 1)
        self.prune()
        self.pack()
        ends = self.ends(self.a)
        self.assertNotEqual(chain.sql(  # the host has the first part of a packed row
            "SELECT 1 FROM trib.packed_down_log JOIN trib.store USING (store) WHERE code = '0101'"
            f" AND last_seq - cardinality(messages) < {had} AND {had} < last_seq"), [])

        self.put_back(self.a, image)

        wait_until(lambda: self.ends(self.a) == ends)
        self.spend(self.b, self.number, 1000)
        self.prove()

    def test_a_host_that_is_restored_gets_its_history_and_a_new_host_its_messages(self):
        chain, image = self.chain, f"{self.chain.dir}/image"
        chain.restart_with(chain.hq(), "clone_quiet_s = 1")
        with chain.frozen(self.a):
            shutil.copytree(self.a["data"], image)
        sale = self.sell(self.a, self.number, 700)
        self.trade()
        self.prune()

        self.put_back(self.a, image)

        wait_until(lambda: (chain.health(self.a) or {}).get("history") == "complete" and
                   chain.health(self.a)["incarnation"] == 2)
        chain.pair_again(self.a)
        chain.tribctl("store", "release", "0101", *REASON)
        self.insist(self.a, "refunds", of={"txn": sale["txn"]})
        chain.replace("0102")
        self.spend(chain.store("0102"), self.number, 1000)
        chain.wait_in_books()
        self.assertEqual(self.of_card(self.number), 10000 + 300 - 4000)
        self.assertEqual(chain.tribctl_status("books", "check")[0], 0)


@pytest.mark.extended
class HqRestored(PrunedCase):

    def test_the_hosts_deliver_what_the_relay_has_pruned(self):
        self.pack()
        dump = self.night()
        self.trade()
        self.prune()
        messages = self.chain.sql(MESSAGES)
        self.chain.kill(self.b)
        self.chain.restart(self.chain.relay(1))

        self.chain.restore(dump)
        wait_until(lambda: self.finds("store_history_missing")["store_history_missing"]["store"] == "0102")
        self.assertEqual(self.chain.state_of_books()[0], "recovering")
        self.chain.start(self.b)

        self.chain.wait_books()
        self.prove("books_restored")
        after = self.chain.sql(MESSAGES)
        self.assertEqual([m for m in messages if m not in after], [])
        self.assertEqual(self.of_card(self.number), 10000 + 300 - 3000)
        self.spend(self.b, self.number, 1000)

    def test_hq_names_what_only_a_lost_host_had(self):
        self.chain.sql("INSERT INTO trib.exception (kind, store, evidence)"  # of another host of that store
                       """ SELECT 'entries_lost', store, '{"incarnation": 7}' FROM trib.store WHERE code = '0102'""")
        dump, had = self.night(), self.ends(self.b)
        self.trade()
        self.prune()
        missing = [f"{first + 1}-{last}" for first, last in zip(had, self.ends(self.b), strict=True)]
        self.chain.kill(self.b)
        self.chain.restart(self.chain.relay(1))

        self.chain.restore(dump)

        wait_until(lambda: [self.finds("store_history_missing")["store_history_missing"][name]
                            for name in ("store", "entry_range", "message_range")] == ["0102", *missing])
        self.chain.tribctl("books", "resume", "--give-up", *REASON)
        self.chain.wait_books()
        (evidence,), = wait_until(lambda: self.chain.sql(
            "SELECT evidence FROM book.exception WHERE kind = 'entries_lost' AND store = '0102'"
            " AND evidence::jsonb->>'incarnation' = '1'"))
        self.assertEqual(json.loads(evidence), {"incarnation": 1, "entries": missing[0], "messages": missing[1]})
        self.chain.replace("0102")
        self.spend(self.chain.store("0102"), self.number, 1000)
        self.assertNotIn("store_history_missing", self.finds())
        self.assertEqual(self.chain.tribctl_status("books", "check")[0], 0)


@pytest.mark.slow
class GivenUp(PrunedCase):
    """Store b is given up after a restore. The relay has its last sale, but has pruned the messages before it."""

    def setUp(self):
        super().setUp()
        chain, card = self.chain, self.card(self.b, 500)
        chain.wait_at_rest()
        dump = self.night()
        for name in ("one", "two", "three"):
            chain.tribctl("store", "set", "0102", "--name", name, *REASON)
            chain.wait_at_rest()
        self.prune()
        self.sell(self.b, card, 100)
        self.cut(self.b)
        chain.restore(dump)
        self.finds("store_history_missing")
        chain.tribctl("books", "resume", "--give-up", *REASON)
        chain.wait_books()

    def test_the_sale_is_quarantined_once_the_host_is_revoked(self):
        self.chain.tribctl("store", "revoke", "0102", "--yes", *REASON)

        self.assertEqual(wait_until(lambda: self.chain.sql("SELECT reason FROM trib.quarantine")), [["revoked"]])

    def test_the_sale_is_booked_if_the_replaced_host_is_found(self):
        old = self.chain.replace("0102")

        self.chain.heal(old)

        self.wait_for(old)
        self.assertEqual(self.chain.sql("SELECT reason FROM trib.quarantine"), [])
