"""HQ's database is restored from an older backup, and HQ recovers the lost data from the chain."""

import pytest

from harness import TOP, ChainError, wait_until
from incarnations_case import REASON
from restore_case import RestoreCase
from standby import Standby
from tier_rules import RULES, TEA, publish

STATE = (
    "SELECT account, principal + bonus + in_transit, points, home_store, tier FROM book.account_balance",
    "SELECT node, account, lot, principal, bonus FROM trib.holding WHERE principal + bonus <> 0",
    "SELECT store, incarnation, seq, refunded, holder FROM trib.receipt",
    "SELECT store, code, region, time_zone, cutoff_min, state, successor_store FROM trib.store",
    "SELECT store, incarnation, state, certificate FROM trib.incarnation",
    # Only a store that has returned nothing of what it was granted: the order of those two is lost.
    "SELECT sum(fen), sum(receipts) FROM trib.away JOIN trib.store USING (store) WHERE code = '0101'",
    "SELECT region, state, certificate FROM trib.region",
    "SELECT version, signed, trib.rule_source(parts) FROM trib.rule_set")
MESSAGES = "SELECT store, incarnation, seq, bytes, part, signed FROM trib.down_log"


@pytest.mark.slow
class AfterABusyDay(RestoreCase):
    """The dump is older than a new relay, a new store, new rules, a replaced host and a revoked store."""

    maxDiff = None

    def state(self):
        return [sorted(self.chain.sql(query)) for query in STATE]

    def wait_ended(self, host):
        wait_until(lambda: [(x["state"], x["held"]) for x in self.chain.tribctl(
            "store", "incarnations", host["store"])][0] == ("ended", 0))

    def busy_day(self, old_card):
        chain = self.chain
        chain.add_region(3)
        new = chain.add_store("0301", 3)
        publish(chain, RULES)
        self.fresh = self.card(new, 9000)
        self.spend(self.a, self.fresh, 1000)
        sale = self.spend(self.b, old_card, 3000)  # money and receipt go through several hands
        for host in (self.c, new, self.a):
            self.insist(host, "refunds", of={"txn": sale["txn"]}, amount=500)
        self.spend(self.c, old_card, 8000)
        self.gold = self.card(self.a, 100)
        self.sell(self.a, self.gold, 100000, tenders=[{"type": "cash", "amount": 100000}])
        wait_until(lambda: self.of_card(self.gold, "(tier = 'gold')::int") if chain.is_booked() else 0)
        self.chain.wait_at_rest()
        self.order(self.a, "sales", card_no=self.gold, lines=TEA, tenders=[{"type": "cash", "amount": 9000}])
        stranded = self.card(self.b, 700)
        self.chain.wait_at_rest()
        self.wait_ended(chain.replace("0102"))
        self.spend(chain.store("0102"), stranded, 200)
        chain.tribctl("store", "revoke", "0202", "--yes", *REASON)
        chain.forget(self.d)
        wait_until(lambda: not chain.is_online(self.d))
        self.top_up(self.d, self.thief, 50000)
        self.chain.wait_at_rest()

    def check_recovered(self, before, messages, epoch):
        chain = self.chain
        chain.wait_in_books()
        chain.wait_books(epoch=epoch)
        try:
            wait_until(lambda: self.state() == before)
        except AssertionError:
            self.assertEqual(self.state(), before)
        now = chain.sql(MESSAGES)
        self.assertEqual([m for m in messages if m not in now], [])
        self.spend(self.c, self.fresh, 1000)
        version = publish(chain, {**RULES, "name": f"after {epoch}"})
        self.assertEqual(version, len(before[-1]) + 1)
        wait_until(lambda: not chain.is_online(self.d))
        self.assertEqual(self.of_card(self.thief), 100)

    def test_all_comes_back_also_a_second_time_with_the_relays_of_that_night(self):
        chain = self.chain
        card, self.thief = self.card(self.a, 10000), self.card(self.d, 100)
        dump = self.night()
        for region in (1, 2):
            chain.save_relay(region)
        self.busy_day(card)
        before, messages = self.state(), chain.sql(MESSAGES + " JOIN trib.incarnation USING (store, incarnation)"
                                                   " WHERE state <> 'revoked'")
        chain.restore(dump)
        self.check_recovered(before, messages, 2)
        self.prove("books_restored", "audit_log_cut")

        self.chain.wait_at_rest()
        before, epoch = self.state(), chain.state_of_books()[1]
        chain.kill(chain.hq())
        for region in (1, 2):
            chain.restore_relay(region)
        self.wait_for(self.d, "relayed")  # that night's relay lets the thief in
        wait_until(lambda: chain.is_online(self.a) and chain.is_online(self.c))
        chain.load(dump)
        with chain.fault("hq.after_recovery_step:3"):
            try:
                chain.start(chain.hq())
            except ChainError:
                pass  # it has died already
        wait_until(lambda: chain.process("hq").pid is None)
        chain.start(chain.hq())
        self.check_recovered(before, messages, epoch + 1)
        # A recovery does not wait for a revoked host. Its entries are held until its relay's next report.
        wait_until(lambda: chain.sql("SELECT 1 FROM trib.quarantine"))
        self.prove("books_restored", "audit_log_cut", "quarantined")
        self.assertEqual(chain.sql("SELECT store FROM book.exception WHERE kind = 'quarantined'"), [["0202"]])

    def test_all_comes_back_though_the_thiefs_region_was_offline(self):
        chain = self.chain
        card, self.thief = self.card(self.a, 10000), self.card(self.d, 100)
        dump = self.night()
        self.busy_day(card)
        before = self.state()
        chain.cut(chain.relay(2), "reset")
        chain.restore(dump)
        self.finds("books_recovering", "region_awaited")
        wait_until(lambda: chain.sql("SELECT 1 FROM trib.incarnation WHERE revocation_due IS NOT NULL"))  # others knew
        chain.heal(chain.relay(2))
        self.check_recovered(before, [], 2)
        self.prove("books_restored", "audit_log_cut")

    def test_a_promoted_standby_lacks_the_last_seconds(self):
        chain = self.chain
        card, busy, self.thief = self.card(self.a, 1000), self.card(self.a, 10000), self.card(self.d, 100)
        standby = Standby(chain)
        self.addCleanup(standby.run, "pg_ctl", "-D", standby.data, "-m", "immediate", "-w", "stop")
        self.spend(self.c, card, 100)
        standby.set("synchronous_standby_names", "")
        standby.ask("select pg_promote()")
        self.spend(self.b, card, 200)
        self.busy_day(busy)
        before = self.state()
        promoted = f"host={standby.sockets} port=5433 user=tributary dbname=tributary"
        chain.restart_with(chain.hq(), f"postgres = {promoted}")
        chain.hq()["postgres"] = promoted
        self.check_recovered(before, [], 2)
        self.spend(self.c, card, 650)
        self.prove("books_restored", "audit_log_cut")
        self.assertEqual(self.of_card(card), 50)


@pytest.mark.extended
@pytest.mark.without_refills("it arranges what the pool has when the backup is made")
class WithAnOfflineRegion(RestoreCase):

    def test_a_user_goes_on_and_what_is_granted_twice_is_taken_back(self):
        chain = self.chain
        pooled, card = self.card(self.a, 101000), self.card(self.c, 1000)  # a keeps 100000
        wait_until(lambda: chain.sql("SELECT 1 FROM trib.holding WHERE node = 0 AND principal = 1000"))
        dump = self.night()
        self.spend(self.c, pooled, 600)
        self.spend(self.b, card, 300)
        unknown = chain.add_store("0203", 2)
        chain.cut(chain.relay(1), "reset")
        lost = chain.tribctl("rules", "publish", f"{TOP}/deploy/examples/rules/base.json", *REASON)["version"]
        wait_until(lambda: chain.health(self.c)["rules_version"] == lost)
        chain.cut(chain.relay(2), "reset")
        chain.restore(dump)
        chain.heal(chain.relay(1))
        wait_until(lambda: self.awaited_regions() == [2])  # also region 1, until its relay has reconnected
        self.finds("books_recovering", "region_awaited", "store_unreported")
        self.refused("decides nothing", "rules", "publish", f"{TOP}/deploy/examples/rules/base.json")
        self.assertNotEqual(self.ask(self.b, "POST", "sales", {"order_no": "x", "card_no": pooled, "amount": 1})[0],
                            201)

        chain.tribctl("books", "resume", *REASON)
        self.finds("books_going_on")
        self.spend(self.b, pooled, 1000)
        version = chain.publish_rules(f"{TOP}/deploy/examples/rules/base.json")
        self.assertGreater(version, lost)
        chain.add_store("0103", 1)  # it must not get the number of 0203
        chain.tribctl("store", "close", "0202", "--yes", *REASON)  # nor may its log be ended yet
        chain.forget(self.d)

        chain.heal(chain.relay(2))
        chain.wait_books()
        wait_until(lambda: all(chain.health(s)["rules_version"] == version for s in chain.stores()))
        wait_until(lambda: chain.tribctl("store", "incarnations", "0202")[0]["state"] == "ended")
        self.spend(unknown, card, 700)
        wait_until(lambda: chain.sql("SELECT 1 FROM trib.exception WHERE kind = 'granted_twice' AND state = 'closed'"))
        self.prove("books_restored", "audit_log_cut")
        self.assertEqual((self.of_card(pooled), self.of_card(card)), (99400, 0))
