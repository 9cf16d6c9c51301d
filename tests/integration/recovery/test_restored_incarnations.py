"""Shows what HQ does when its books are unverified or restored, and hosts or relays are gone."""

import pytest

from approvers import Approvers
from harness import TOP, ChainError, http, wait_until
from incarnations_case import REASON
from restore_case import RestoreCase
from tier_rules import RULES, publish


@pytest.mark.extended
class Gone(RestoreCase):

    def test_only_another_database_waits_for_a_region_that_is_offline(self):
        chain = self.chain
        card = self.card(self.a, 1000)
        chain.tribctl("region", "enroll", "7", *REASON)  # it never gets a relay
        chain.cut(chain.relay(2), "reset")
        chain.restart(chain.hq())
        self.assertEqual(chain.state_of_books(), ("verified", 1))
        self.refused("waits for nobody", "books", "resume")

        chain.kill(chain.hq())
        chain.load(chain.dump())
        chain.start(chain.hq())
        self.finds("books_asking", "region_awaited")
        self.assertNotEqual(self.ask(self.b, "POST", "sales", {"order_no": "x", "card_no": card, "amount": 1})[0], 201)
        chain.heal(chain.relay(2))
        self.spend(self.c, card, 100)
        self.assertEqual(chain.state_of_books(), ("verified", 1))
        self.prove()

        chain.kill(chain.hq())
        chain.load("")
        chain.tribctl_status("db", "migrate", "--postgres", chain.hq()["postgres"], "--dir", f"{TOP}/migrations")
        with self.assertRaisesRegex(ChainError, "books_missing"):
            chain.start(chain.hq())

    def test_a_release_a_closing_a_move_and_a_new_relay_are_lost(self):
        chain = self.chain
        once, twice = self.card(self.a, 1000), self.card(self.a, 1000)
        receipt = self.sell(self.a, once, 100)
        dump = self.night()
        self.cut(self.a)
        self.sell(self.a, twice, 800)
        self.refund(self.a, receipt)
        chain.tribctl("store", "close", "0101", "--yes", "--release", "--home", "0102", *REASON)
        chain.forget(self.a)
        chain.kill(chain.replace_relay(2))
        chain.tribctl("store", "move", "0102", "--region", "2", *REASON)
        self.spend(self.c, once, 400)
        self.spend(self.b, twice, 1000)
        self.insist(self.d, "refunds", of={"txn": receipt["txn"]})
        chain.heal(self.a)
        wait_until(lambda: chain.tribctl("store", "incarnations", "0101")[0]["state"] == "ended", 120)
        self.chain.wait_at_rest()
        self.prove("spent_twice", "refunded_twice", loss=900)
        positions = chain.sql("SELECT code, region, state, successor_store FROM trib.store ORDER BY 1")
        balances = self.of_card(once), self.of_card(twice)

        chain.restore(dump)
        chain.wait_books()
        # Once for the money, and once for the point that both refunds took back.
        self.prove("books_restored", "audit_log_cut", "granted_twice", "granted_twice", "refunded_twice", loss=900)
        self.assertEqual(chain.sql("SELECT code, region, state, successor_store FROM trib.store ORDER BY 1"), positions)
        self.assertEqual((self.of_card(once), self.of_card(twice)), balances)
        publish(chain, RULES)

    def test_debt_that_two_hosts_have_collected_is_booked_again(self):
        def earn(host, points):
            return self.sell(host, card, 100 * points, tenders=[{"type": "cash", "amount": 100 * points}])
        chain = self.chain
        card = self.card(self.a, 100)
        sale = earn(self.a, 50)
        self.order(self.a, "points/redemptions", card_no=card, points=50, item="a cup")
        self.refund(self.a, sale)
        dump = self.night()
        self.cut(self.a)
        earn(self.a, 30)
        chain.tribctl("store", "close", "0101", "--yes", "--release", "--home", "0102", *REASON)
        chain.forget(self.a)
        wait_until(lambda: [x["points_owed"] for x in self.call(self.b, "cards/search", 200, card_no=card)["accounts"]]
                   == [50])
        self.assertEqual(earn(self.b, 45)["points_owed"], 5)
        chain.heal(self.a)
        wait_until(lambda: chain.tribctl("store", "incarnations", "0101")[0]["state"] == "ended", 120)
        chain.wait_at_rest()

        chain.restore(dump)
        chain.wait_books()

        chain.wait_at_rest()
        self.assertEqual(chain.sql("SELECT sum((evidence->>'points')::int) FROM trib.exception"), [["30"]])
        self.assertEqual(earn(self.b, 7)["balance"]["points"], 2)
        self.prove("books_restored", "audit_log_cut", "collected_twice", "collected_twice")
        self.assertEqual((self.of_card(card, "points"), self.of_card(card, "points_owed")), (2, 0))

    def test_a_sale_waits_for_a_top_up_that_nobody_has_until_a_user_gives_up(self):
        chain = self.chain
        card = self.card(self.c, 100)
        self.sell(self.c, card, 100)
        dump = self.night()
        self.top_up(self.c, card, 1000)
        self.spend(self.a, card, 300)
        for host in (self.c, self.d):
            chain.kill(host)
            chain.forget(host)
        chain.kill(chain.relay(2))
        chain.restore(dump)
        self.finds("books_recovering")
        chain.tribctl("books", "resume", *REASON)
        self.assertEqual(self.finds("books_going_on", "store_waits")["store_waits"]["names"], "0101")
        self.assertEqual(chain.sql("SELECT * FROM trib.quarantine"), [])

        chain.tribctl("books", "resume", "--give-up", *REASON)
        chain.wait_books()
        self.prove("books_restored", "grant_lost", "quarantined")
        (exception,), = chain.sql("SELECT id FROM trib.exception WHERE kind = 'quarantined'")
        Approvers(chain).write_off(exception)
        self.prove("books_restored", "grant_lost", loss=300)

    def test_a_recovered_refund_of_a_sale_that_was_written_off_can_be_spent(self):
        chain = self.chain
        card = self.card(self.c, 100)
        self.sell(self.c, card, 100)
        dump = self.night()
        self.top_up(self.c, card, 1000)
        sale = self.spend(self.a, card, 300)
        chain.wait_booked()
        status, _, answer = http(f"{chain.hq()['url']}/v1/transactions/{sale['txn']}/refund", "POST",
                                 chain.hq()["token"], {"amount": 300, "reason": "test"})
        self.assertEqual((status, self.of_card(card)), (202, 1000), answer)
        chain.wait_at_rest()
        chain.kill(chain.relay(2))
        chain.restore(dump)
        self.finds("books_recovering")
        chain.tribctl("books", "resume", *REASON)
        self.finds("books_going_on", "store_waits")
        chain.tribctl("books", "resume", "--give-up", *REASON)
        chain.wait_books()
        wait_until(lambda: [[str(chain.health(self.a)["seq"]["stored"])]] == chain.sql(
            "SELECT booked_seq FROM trib.incarnation JOIN trib.store USING (store) WHERE code = '0101'"))
        users = Approvers(chain)
        while found := chain.sql("SELECT id FROM trib.exception WHERE kind = 'quarantined' AND state = 'open'"
                                 " ORDER BY id"):
            users.write_off(found[0][0])

        chain.start(chain.relay(2))  # it has the top-up
        wait_until(lambda: self.of_card(card) == 1300, 120, "the refund is booked again, which")
        chain.wait_books()
        chain.wait_in_books()

        status, output = chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)
        self.assertEqual(chain.sql("SELECT DISTINCT excess FROM trib.holding WHERE issued_principal = 1000"), [["300"]])
        self.spend(self.b, card, 1000)
        self.spend(self.b, card, 300)
