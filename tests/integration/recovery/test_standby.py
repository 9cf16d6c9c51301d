"""Shows how HQ works when its database has a synchronous standby."""

import pytest

from harness import wait_until
from standby import Standby
from wants_case import WantsCase


@pytest.mark.slow(seconds=6)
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
        row = f"trib.incarnation where store = {self.b.node}"
        wait_until(lambda: self.chain.sql(
            f"select 1 from {row} and stored_seq = 77 union all"
            " select 1 from pg_stat_activity where wait_event = 'SyncRep'"), 30,
            "the report is written or waits, which")
        self.b.granted(self.b.want(card, 300))
        self.assertEqual(self.chain.sql(f"select stored_seq from {row}"), [["77"]])

    def test_of_two_servers_the_one_that_accepts_changes_is_used(self):
        folder = self.standby.sockets
        self.chain.restart_with(self.chain.hq(), f"postgres = host={folder},{folder} port=5433,5432"
                                " user=tributary dbname=tributary")
        self.relink()
        card = "60020001"
        self.pool(card, 1000)
        self.b.granted(self.b.want(card, 300))
        self.assertEqual(self.standby.ask("select count(*) from pg_stat_activity"
                                          " where application_name like 'trib-hq%'"), "0")
