"""Shows that HQ waits after a restore if only an offline node knows what it has granted (MD13, MD15, MD22)."""

import pathlib

import pytest

from harness import wait_until
from hostile import FakeRelay, HostileStore
from incarnations_case import REASON
from restore_case import RestoreCase
from rows_case import NOON, RowsCase
from wire import envelope, messages


@pytest.mark.slow
class OfflineWitness(RestoreCase):
    """When the backup is made, the pool has all 1000 of a card."""

    def setUp(self):
        super().setUp()
        self.chain.set_quota("refilled", 0)
        self.pooled = self.card(self.a, 1)
        self.spend(self.a, self.pooled, 1)
        self.chain.wait_at_rest()
        self.top_up(self.b, self.pooled, 1000)
        wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.holding WHERE node = 0 AND principal = 1000"))
        self.chain.wait_at_rest()
        self.dump = self.night()

    def assert_waits_for(self, code):
        wait_until(lambda: self.finds("store_unreported")["store_unreported"]["names"] == code)
        sale = {"order_no": "twice", "card_no": self.pooled, "amount": 1000}
        self.assertNotEqual(self.ask(self.a, "POST", "sales", sale)[0], 201)

    def check_spent_once(self, *exceptions):
        self.chain.wait_books()
        self.spend(self.a, self.pooled, 400)
        self.prove("books_restored", *exceptions)
        self.assertEqual(self.of_card(self.pooled), 0)

    def restore_with_relays(self):
        """Only store 0201 has heard from HQ since the backup. It has spent 600, and is off."""
        chain, others = self.chain, (self.a, self.b, self.d)
        for region in (1, 2):
            chain.save_relay(region)
        for host in others:
            chain.kill(host)
        self.spend(self.c, self.pooled, 600)
        for node in (self.c, chain.hq()):
            chain.kill(node)
        for region in (1, 2):
            chain.restore_relay(region)
        chain.load(self.dump)
        for node in (*others, chain.hq()):
            chain.start(node)
        wait_until(lambda: "why=other_database unreported=0" in pathlib.Path(chain.log("hq")).read_text("utf-8"))
        self.assert_waits_for("0201")

    def test_hq_waits_for_a_host_if_the_relays_were_restored_too(self):
        self.restore_with_relays()

        self.chain.start(self.c)

        self.check_spent_once()

    @pytest.mark.extended
    def test_an_operator_can_continue_without_the_host(self):
        self.restore_with_relays()

        self.chain.tribctl("books", "resume", *REASON)

        self.spend(self.a, self.pooled, 400)

    def test_hq_waits_for_a_region_that_is_newer_than_the_backup(self):
        chain = self.chain
        with pathlib.Path(chain.hq()["data"], "certificates").open("a") as file:
            file.write("\n0a7")  # as a crash leaves it
        chain.add_region(3)
        new = chain.add_store("0301", 3)
        self.spend(new, self.pooled, 600)
        for node in (new, chain.relay(3)):
            chain.kill(node)

        chain.restore(self.dump)
        self.assert_waits_for("0301")
        self.assertEqual(self.finds("region_awaited")["region_awaited"]["region"], 3)
        for node in (chain.relay(3), new):
            chain.start(node)

        self.check_spent_once("audit_log_cut")


@pytest.mark.slow
class PrunedByAFormerRelay(RestoreCase):
    def test_only_the_host_opens_its_down_log_also_after_hq_has_restarted(self):
        chain, stored = self.chain, "SELECT cardinality(unreported), pruned_seqs FROM trib.chain"
        chain.wait_at_rest()
        for node in (self.b, self.c):
            chain.kill(node)
        for log in (chain.log("relay-1"), chain.log("relay-2")):
            wait_until(lambda: "kind=store_offline" in pathlib.Path(log).read_text("utf-8"))
        chain.kill(chain.hq())
        chain.sql("""
            UPDATE trib.chain SET pruned_seqs = '{0, 1000}', unreported = ARRAY(
                SELECT trib.holder_of(store, 1) FROM trib.store WHERE code IN ('0102', '0201') ORDER BY code)""")

        chain.start(chain.hq())

        wait_until(lambda: chain.sql(stored) == [["1", "{1000}"]])
        self.assertEqual(self.finds("store_unreported")["store_unreported"]["names"], "0201")
        chain.start(self.c)
        wait_until(lambda: chain.sql(stored) == [["0", "{}"]])


@pytest.mark.slow
class ChangingClaims(RestoreCase):
    def test_a_recovery_stores_a_relays_claim_only_with_a_confirmation(self):
        chain, stored = self.chain, "SELECT n FROM trib.chain, unnest(pruned_seqs) n WHERE n > 0"
        card, dump = self.card(self.a, 1000), self.night()
        self.spend(self.b, card, 300)
        chain.kill(chain.relay(2))
        chain.restore(dump)
        chain.wait_books("recovering")
        liar = FakeRelay(chain, 2, hands_back=True, incarnations=1)
        self.addCleanup(liar.hq.close)
        HostileStore(chain, liar, "0201")

        def question():
            return liar.hq.expect("ask_back", 60, lambda asked: asked.HasField("log"))

        def claim(seq):
            """Returns when HQ asks again, which it does only after it has saved what it wants to save."""
            liar.hq.send(envelope(back=messages().Back(ends=messages().Ends(
                stream=stream, down_seq=seq, pruned_seq=seq, applied_seq=0, spooled_seq=0, host_seq=0,
                is_complete=False))))
            question()

        stream = question().log.stream
        for seq in (1001, 1002, 1003):
            claim(seq)
        self.assertEqual(chain.sql(stored), [])

        chain.tribctl("books", "resume", *REASON)
        wait_until(lambda: chain.sql(stored) == [["1003"]])
        for seq in (1004, 1005, 1006):
            claim(seq)
        self.assertEqual(chain.sql(stored), [["1003"]])
        chain.wait_books("going_on")


@pytest.mark.slow
class StoredClaims(RowsCase):
    def test_the_restore_of_a_machine_keeps_them(self):
        self.call("trib.save_recovery", 1, False, 0, "{7}", "{1000}")

        self.call("trib.restore_machine", NOON, 1, "{}", "[]")

        self.assertEqual(self.rows("SELECT unreported, pruned_seqs FROM trib.chain"), [([7], [1000])])
