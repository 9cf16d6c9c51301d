"""Messages whose time is not verified give a modified host no further room to backdate its entries (G16).

The test plays the relay and the stores, so it decides when the relay disputes HQ's clock."""

import pytest

from hostile import NOW_MS
from wants_case import DAY, WantsCase

DAY_MS = 86400000


@pytest.mark.slow
@pytest.mark.without_refills("its scripted hosts put value into the pool by hand")
class Backdating(WantsCase):
    def test_a_verified_message_limits_dates_however_many_others_follow_it(self):
        thief, lot = self.b, self.pool("card", 1000)
        verified = thief.granted(thief.want("card", 1, ttl=60000))
        self.relay.heartbeat(off_ms=DAY_MS)
        grants = [thief.granted(want) for want in [thief.want("card", 1, ttl=60000) for _ in range(120)]]
        self.relay.heartbeat()

        thief.apply()
        thief.header.update(wall_ms=NOW_MS - 30 * DAY_MS, business_day=DAY - 30)
        sale = thief.sale("card", 100, lot)
        thief.sync()

        self.assertEqual((verified.is_time_verified, {g.is_time_verified for g in grants}), (True, {False}))
        self.assertEqual(self.chain.sql("SELECT seq, detail LIKE '%dated more than a day%' FROM trib.quarantine"),
                         [[str(sale), "t"]])
