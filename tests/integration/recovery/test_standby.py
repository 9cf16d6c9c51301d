"""Shows how HQ works when its database has a synchronous standby."""

import time
from unittest import mock

import pytest

from harness import wait_until
from standby import Standby
from wants_case import WantsCase


@pytest.mark.extended
@pytest.mark.without_refills("its scripted hosts put value into the pool by hand")
class WithStandby(WantsCase):
    """Each test has a standby of its own, and cards with their value in the pool."""

    def setUp(self):
        self.standby = Standby(self.chain)  # first, since HQ may drop the silent link meanwhile
        self.addCleanup(self.standby.end)
        super().setUp()

    def test_a_report_that_waits_for_a_lagging_standby_holds_up_no_grant(self):
        card = "60010001"
        self.pool(card, 1000)
        self.standby.stop_replay()
        self.relay.heartbeat(self.b.health(stored=77))
        row = f"trib.incarnation_status where store = {self.b.node}"
        wait_until(lambda: self.chain.sql(
            f"select 1 from {row} and stored_seq = 77 union all"
            " select 1 from pg_stat_activity where wait_event = 'SyncRep'"), 30,
            "the report is written or waits, which")
        self.b.granted(self.b.want(card, 300))
        self.assertEqual(self.chain.sql(f"select stored_seq from {row}"), [["77"]])

    def seen(self, store):
        """When the store was last seen, in seconds, for a reader on the standby."""
        return float(self.standby.ask("SELECT coalesce(extract(epoch FROM last_seen), 0) FROM trib.incarnation_status"
                                      f" WHERE store = {store.node}"))

    def report_until_seen(self, store, after):
        """Only this store reports, until the standby shows a later time for it."""
        def is_seen():
            self.relay.heartbeat(store.health(stored=5))
            return self.seen(store) > after
        wait_until(is_seen, 90, "the standby shows the store's reports, which", every=0.5)

    def wait_stored(self, seq, *stores):
        def is_written():
            self.relay.heartbeat(*(store.health(stored=seq) for store in stores))
            rows = self.chain.sql(f"SELECT store FROM trib.reported_status WHERE stored_seq = {seq} AND is_reporting")
            return all([str(store.node)] in rows for store in stores)
        wait_until(is_written, 60, "the reports are written, which", every=0.3)

    def test_unchanged_reports_write_no_row_and_keep_no_other_store_online(self):
        version = f"SELECT xmin FROM trib.reported_status WHERE store = {self.a.node}"
        self.wait_stored(4, self.a)  # after a session's first write, HQ writes all rows again
        self.wait_stored(5, self.a, self.b)
        stopped = time.time()
        before = self.chain.sql(version)

        self.report_until_seen(self.a, stopped + 10)

        self.assertEqual(self.chain.sql(version), before)
        self.assertAlmostEqual(self.seen(self.b), stopped, delta=8)

    def test_a_store_that_went_offline_during_a_restart_does_not_share_the_time_of_the_others(self):
        self.wait_stored(7, self.a, self.b)
        self.chain.kill(self.chain.hq())
        stopped = time.time()
        self.addCleanup(self.relink)

        with mock.patch.object(self, "stores", (self.a,)):
            self.restart_hq()
        self.report_until_seen(self.a, stopped + 3)

        self.assertTrue(stopped - 60 < self.seen(self.b) < stopped + 3)

    def test_a_status_that_the_database_has_lost_with_the_session_is_written_again(self):
        """A crash or a failover can lose the last commits, because they wait for no disk."""
        self.wait_stored(8, self.a)

        self.chain.sql("UPDATE trib.reported_status SET stored_seq = 0;"
                       " SELECT pg_terminate_backend(split_part(session, ' ', 1)::int) FROM trib.status_time")

        self.wait_stored(8, self.a)

    def test_of_two_servers_the_one_that_accepts_changes_is_used(self):
        folder = self.standby.sockets
        self.chain.restart_with(self.chain.hq(), f"postgres = host={folder},{folder} port=5433,5432"
                                " user=tributary dbname=tributary")
        self.relink()
        card = "60020001"
        self.pool(card, 1000)
        self.b.granted(self.b.want(card, 300))
        # Each new session tries the first server, and leaves it. HQ's jobs open theirs at any time.
        sessions = "SELECT count(*) FROM pg_stat_activity WHERE application_name LIKE 'trib-hq%'"
        wait_until(lambda: self.standby.ask(sessions) == "0", 30, "no session stays on the standby, which")
