"""A regional manager gets the days of their own stores: from HQ, or else from the region's relay."""

import json
import os
import subprocess

import pytest

from harness import wait_until
from hq_case import WHY, HqCase


@pytest.mark.slow
class RegionDays(HqCase):
    staff = {"zhou": "regional_manager", "lin": "finance"}

    def test_a_manager_sees_their_own_stores_also_without_hq(self):
        chain, relay = self.chain, self.chain.relay(1)
        for store in ("0101", "0201"):
            card = self.card(store, 5000)[0]
            day = chain.till(store, "POST", "/v1/sales",
                             {"order_no": "S1", "card_no": card, "amount": 700})[2]["business_day"]
            chain.till(store, "POST", f"/v1/days/{day}/close", {"early": True, "pos": {"stored_value": 0}})
        wait_until(lambda: len(self.tribctl("lin", "day", "list", "--open")) == 2)

        def figures(days):
            return [(d["store"], d["day"], d["state"], d["sales"], d["top_ups"]) for d in days]

        own = [("0101", day, "differs", 700, 5000)]
        self.assertEqual(figures(self.tribctl("zhou", "day", "list")), own)
        self.assertEqual(self.expect(200, "zhou", f"GET days/0101/{day}")["orders"][0]["order_no"], "S1")
        for call in (f"GET days/0201/{day}", "GET days?store=0201"):
            self.expect("not_found", "zhou", call)
        self.expect("forbidden", "zhou", f"POST days/0101/{day}/explanation", WHY)
        chain.sql("CREATE ROLE east LOGIN IN ROLE tributary_report; INSERT INTO trib.region_role VALUES ('east', 1)")
        self.assertEqual([row[0] for row in chain.sql("SET SESSION AUTHORIZATION east; SELECT store FROM book.day")],
                         ["0101"])
        chain.sql("CREATE ROLE whole LOGIN IN ROLE tributary_finance")
        self.assertEqual(chain.sql("SET SESSION AUTHORIZATION whole;"
                                   " SELECT count(*), (SELECT count(*) FROM book.bill_line),"
                                   " (SELECT count(*) FROM book.channel_day) FROM book.day"), [["2", "0", "0"]])

        def at_relay():
            done = subprocess.run([chain.program("tribctl"), "-o", "json", "day", "list"], capture_output=True,
                                  text=True, env={**os.environ, "LC_ALL": "C", "TRIB_RELAY": relay["url"],
                                       "TRIB_TOKEN": relay["token"]}, check=False)
            self.assertIn("only HQ knows", done.stderr)
            return json.loads(done.stdout), done.stderr

        chain.kill(chain.hq())
        chain.till("0101", "POST", "/v1/top-ups",
                   {"order_no": "T2", "card_no": "6000000001", "paid": 300, "tender": "cash"})
        wait_until(lambda: len(at_relay()[0]) == 2)
        chain.kill(chain.store("0101"))
        chain.kill(relay)
        chain.start(relay)
        days, said = at_relay()
        self.assertEqual((figures(days)[:1], figures(days)[1][2:]), (own, ("not_closed", 0, 300)))
        self.assertEqual([(d["offline_since"] is None, d["partial"]) for d in days], [(True, False), (False, False)])
        self.assertIn("0101 is offline", said)
