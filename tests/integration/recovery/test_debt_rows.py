"""When a write-off must wait for points debt that an earlier host may pass on. The simulator has the whole case."""

import pytest

from rows_case import A, ACCOUNT, B, RowsCase


@pytest.mark.slow
class Inherited(RowsCase):
    def waiting_stores(self):
        return [store for store in (A, B) if self.call("trib.held_of", store, 1, ACCOUNT).split()[1] == "1"]

    def test_only_the_successor_waits_for_a_debt_or_a_quarantined_entry(self):
        for table, row in (("trib.points_debt", {"node": A, "owed": 44}),
                           ("trib.quarantine", {"store": A, "incarnation": 1, "seq": 1, "reason": "inconsistent"})):
            with self.case(table):
                self.insert(table, account=ACCOUNT, **row)
                self.assertEqual(self.waiting_stores(), [])

                self.rows("UPDATE trib.store SET state = 'closed', successor_store = {} WHERE store = {}", B, A)
                self.assertEqual(self.waiting_stores(), [B])
