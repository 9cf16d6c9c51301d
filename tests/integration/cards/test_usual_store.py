"""The usual store, its refill and the reserve, through real daemons. `self.host` is the home, A, and `self.other`
is B. Each test asserts who holds the value when the chain is at rest, or what a till can sell during an outage."""

import concurrent.futures
import contextlib
import os
import pathlib
import signal
import urllib.request
from unittest import mock

import psycopg
import pytest

import wire
from approvers import Approvers
from cards_case import TODAY, Cards
from clock_host import ahead
from harness import TOP, http, wait_until
from incarnations_case import REASON, IncarnationsCase
from restore_case import BackedUpChain

PIN, NEW_PIN = "482913", "771204"


class UsualCase(Cards, IncarnationsCase):
    """The tests of a class share two stores."""

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(BackedUpChain(stores=2, online_wait_ms=8000))

    def setUp(self):
        self.code, self.host, self.other = "0101", self.chain.store("0101"), self.chain.store("0102")
        self.chain.wait_at_rest()

    def opened(self, paid=60000, at=None, **more):
        """A new card of A, with a top-up there or at another host."""
        card = self.number()
        self.call(self.host, "cards", card_no=card, **more)
        self.wait_for(self.host)
        if paid:
            self.top_up(at or self.host, card, paid)
        self.chain.wait_at_rest()
        return card

    def visit(self, card, *hosts, **more):
        for host in hosts:
            self.sell(host, card, 3000, **more)
            self.chain.wait_at_rest()

    def holders(self, account):
        """(the usual store, {holder: fen})"""
        names = {self.host["store"]: "A", self.other["store"]: "B", "HQ": "pool"}
        found = self.at_hq("GET", f"accounts/{account}")
        return (names.get(found.get("usual_store")),
                {names.get(x["store"], x["store"]): x["amount"] for x in found["held"] if x["amount"]})

    def assert_held(self, card, usual, **held):
        self.chain.wait_at_rest()
        self.assertEqual(self.holders(self.account(card)), (usual, held))

    @contextlib.contextmanager
    def stopped(self, node):
        self.chain.kill(node)
        try:
            yield
        finally:
            self.chain.start(node)
        self.chain.wait_at_rest()

    def assert_proved(self):
        self.chain.wait_at_rest()
        status, output = self.chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)


@pytest.mark.slow
class UsualStore(UsualCase):
    def online(self, path, **body):
        if "ONLINE" not in (host["store"] for host in self.chain.stores()):
            self.chain.add_online()
            self.chain.wait_at_rest()
        host = self.chain.store("ONLINE")
        status, _, answer = http(f"{host['url']}/v1/{path}", "POST", host["online_token"], body,
                                 {"Idempotency-Key": self.number()}, 60)
        self.assertEqual(status, 201, answer)
        self.chain.wait_at_rest()
        return answer

    def top_up_online(self, account):
        number = self.number()
        self.online("top-ups", order_no=number, payment_ref=number, account=account, paid=60000, tender="wechat")

    def regular_of_b(self):
        """(card, phone) of a member of A, for whom B has searched just before it became the usual store."""
        phone = "138" + self.number()[-8:]
        card = self.opened(pin=PIN, member={"name": "欧阳小明", "phone": phone})
        self.visit(card, self.other, pin=PIN)
        wait_until(lambda: self.found_in_b(phone), every=0.5)
        self.visit(card, self.other, pin=PIN)
        return card, phone

    def found_in_b(self, phone):
        return self.call(self.other, "cards/search", 200, phone=phone)["accounts"]

    def test_a_regular_is_found_by_phone_and_pays_offline_after_a_restart(self):
        card, phone = self.regular_of_b()
        self.visit(card, self.other, pin=PIN)

        with self.chain.offline(self.other):
            wait_until(lambda: self.found_in_b(phone))
            self.chain.kill(self.other)
            self.chain.start(self.other)
            found, = self.found_in_b(phone)
            self.order(self.other, "sales", account=found["account"], pin=PIN, amount=3000)

        self.assertEqual(found["member"], {"name": "欧**", "phone": f"138****{phone[-4:]}"})

    def test_the_home_remembers_the_number_of_another_store_s_merged_account(self):
        gone, phone = self.regular_of_b()
        self.hq(f"accounts/{self.account(gone)}/merge", into=self.account(self.booked_card(self.other, 100)))
        self.chain.wait_at_rest()
        online, = self.found_in_b(phone)

        with self.chain.offline(self.other):
            self.assertEqual([x["account"] for x in self.found_in_b(phone)], [online["account"]])

    def test_a_search_is_forgotten_with_a_new_number_an_erasure_or_another_usual_store(self):
        (changed, erased, moved, _), phones = zip(*(self.regular_of_b() for _ in range(4)))
        with self.chain.offline(self.other):
            wait_until(lambda: all(map(self.found_in_b, phones)), every=0.2)
        new_phone = pathlib.Path(self.chain.dir, "phone")
        new_phone.write_text("13900005678\n", "ascii")

        self.chain.tribctl("member", "edit", self.account(changed), "--phone-file", str(new_phone), *REASON)
        self.chain.tribctl("member", "forget", self.account(erased), *REASON)
        self.visit(moved, self.host, self.host, pin=PIN)

        with self.chain.offline(self.other):
            self.assertEqual([len(self.found_in_b(phone)) for phone in phones], [0, 0, 0, 1])

    def test_case_01_the_home_holds_two_thirds_of_a_top_up_from_anywhere(self):
        cards = self.opened(), self.opened(at=self.other), self.opened(0)

        self.top_up_online(self.account(cards[2]))

        for card in cards:
            self.assert_held(card, "A", A=40000, pool=20000)

    @pytest.mark.quick
    def test_case_02_the_target_pays_in_the_offline_store_and_the_reserve_in_another(self):
        card = self.opened(at=self.other)

        with self.chain.offline(self.host):
            for host, amount in ((self.host, 40000), (self.other, 20000)):
                self.sell(host, card, amount + 1, "insufficient_here")
                self.sell(host, card, amount)

        self.assert_held(card, "A")
        self.assert_proved()

    def test_case_03_a_small_balance_has_no_reserve(self):
        self.assert_held(self.opened(9000), "A", A=9000)

    def test_case_04_a_store_that_runs_low_is_refilled(self):
        card = self.opened()

        self.sell(self.host, card, 33000)

        self.assert_held(card, "A", A=18000, pool=9000)

    def test_case_05_two_sales_in_a_row_make_another_store_the_usual_one(self):
        card = self.opened()

        self.visit(card, self.other, self.other)

        self.assert_held(card, "B", B=36000, pool=18000)

    def test_case_06_the_usual_store_checks_the_pin_while_hq_is_down(self):
        card = self.opened(pin=PIN)
        self.visit(card, self.other, self.other, self.other, pin=PIN)

        with self.stopped(self.chain.hq()):
            self.sell(self.other, card, 3000, pin=PIN)
            for _ in range(5):
                self.sell(self.other, card, 3000, "pin_wrong", pin=NEW_PIN)
            self.sell(self.other, card, 3000, "pin_locked", pin=PIN)

        with self.chain.offline(self.host):
            self.top_up(self.host, card, 100)
            self.sell(self.host, card, 100, "pin_locked", pin=PIN)

    def test_case_07_alternating_sales_leave_the_usual_store(self):
        card = self.opened()

        self.visit(card, self.other, self.host, self.other, self.host)

        self.assert_held(card, "A", A=31000, pool=17000)

    def test_case_08_the_first_sale_gives_an_online_member_a_usual_store(self):
        member = {"name": "李静", "phone": "13800100008", "consent": {"text": "Offers"}}
        account = self.online("cards", member=member, pin=PIN)["account"]
        self.top_up_online(account)
        before = self.holders(account)

        self.order(self.other, "sales", account=account, amount=3000, pin=PIN)
        self.chain.wait_at_rest()

        self.assertEqual(before, (None, {"pool": 60000}))
        self.assertEqual(self.holders(account), ("B", {"B": 38000, "pool": 19000}))

    def test_case_10_value_waits_in_the_pool_while_the_usual_store_is_off(self):
        topped_up, imported = [self.opened(0), self.opened(0)], [self.number(), self.number()]
        state = "SELECT state FROM book.store_status WHERE store = '0101'"
        wait_until(lambda: self.chain.sql(state) == [["online"]])

        with self.stopped(self.host):
            wait_until(lambda: self.chain.sql(state) == [["offline"]], 90)
            self.take(*({"card_no": x, "store": "0101", "principal": 60000, "last_used": TODAY} for x in imported))
            for card in topped_up:
                self.top_up(self.other, card, 60000)
            self.chain.wait_at_rest(self.other)
            for card in (topped_up[0], imported[0]):
                self.sell(self.other, card, 60000)

        self.assert_held(topped_up[1], "A", A=40000, pool=20000)
        self.assert_held(imported[1], "A", A=40000, pool=20000)

    def test_case_11_a_due_refill_leaves_the_pool_to_a_sale_that_waits(self):
        card, marker = self.opened(), self.opened()
        messages = "SELECT sum(down_seq) FROM trib.incarnation"
        self.chain.set_quota("refilled", 0)
        self.sell(self.host, card, 33000)
        self.sell(self.host, marker, 33000)
        self.chain.wait_at_rest()
        before, waking = self.chain.sql(messages), self.number()

        with concurrent.futures.ThreadPoolExecutor() as tills:
            with self.chain.frozen(self.host):
                sale = tills.submit(self.sell, self.other, card, 27000)
                wait_until(lambda: self.chain.sql(messages) != before, what="A has a recall, which")
                self.chain.set_quota("refilled", "default")
                self.take({"card_no": waking, "store": "0102", "principal": 100, "last_used": TODAY})
                wait_until(lambda: self.of_card(marker, "in_transit") > 0)
                in_transit = self.of_card(card, "in_transit")
            sale.result()

        self.assertEqual(in_transit, 0)
        self.assert_held(card, "A")

    def test_case_12_a_store_attracts_nothing_without_the_pin(self):
        card = self.opened(pin=PIN)

        self.visit(card, self.other, self.other, tenders=[{"type": "cash", "amount": 3000}])
        unknown = self.opened(pin=PIN)
        with self.chain.offline(self.other):  # where it opens the card again, without a PIN
            self.call(self.other, "cards", card_no=unknown)
            self.top_up(self.other, unknown, 6000)
            self.sell(self.other, unknown, 3000)
            self.sell(self.other, unknown, 3000)

        self.assert_held(card, "A", A=40000, pool=20000)
        self.assert_held(unknown, "A", A=40000, pool=20000)

    def test_case_13_a_top_up_whose_reserve_has_left_is_refunded_only_online(self):
        card = self.opened(0)
        top_up = self.top_up(self.host, card, 60000)
        self.chain.wait_at_rest()

        with self.chain.offline(self.host):
            self.refund(self.host, top_up, "insufficient_here", card_no=card)
        self.assert_held(card, "A", A=40000, pool=20000)
        refund = self.refund(self.host, top_up, card_no=card)

        self.assertEqual(refund["amount"], 60000)
        self.assert_held(card, "A")

    def test_case_14_the_home_follows_a_store_that_is_closed_or_revoked(self):
        for code, verb in (("0108", "close"), ("0109", "revoke")):
            self.other = self.chain.add_store(code, 1)
            card = self.opened()
            self.visit(card, self.other, self.other)
            self.assert_held(card, "B", B=36000, pool=18000)

            self.chain.tribctl("store", verb, code, "--yes", *REASON)
            self.chain.kill(self.other)
            self.chain.forget(self.other)
            self.visit(card, self.host)

            usual, held = self.holders(self.account(card))
            self.assertEqual((usual, sum(held.values())), ("A", 51000))
            self.assertGreaterEqual(held["A"], 10000)

    @pytest.mark.extended
    def test_refills_end_while_the_usual_store_has_room_for_more_lots(self):
        card = self.opened(paid=0)

        for host in (self.host, self.other):
            for _ in range(700):
                self.top_up(host, card, 5)
        self.chain.wait_at_rest()
        usual, held = self.holders(self.account(card))

        self.assertEqual((usual, held["A"] + held["pool"], held["A"] > 3500), ("A", 7000, True))
        self.assertEqual(self.chain.sql("TABLE trib.refill_due"), [])
        self.top_up(self.host, card, 5)

    def test_refills_wait_at_their_quota_and_count_against_no_other(self):
        used = ("SELECT trib.quota_used('refilled', 'store', code, store), trib.quota_used('fetched', 'store', code, "
                "store) FROM trib.store WHERE code = '0101'")
        refilled, fetched = map(int, self.chain.sql(used)[0])
        self.chain.set_quota("refilled", refilled + 5000)

        card = self.opened(at=self.other)
        limited = self.holders(self.account(card))
        self.chain.set_quota("refilled", "default")
        self.opened(100, self.other)  # otherwise HQ would look again only after a minute

        self.assertEqual(limited, ("A", {"A": 5000, "pool": 55000}))
        self.assert_held(card, "A", A=40000, pool=20000)
        self.assertEqual(self.chain.sql(used), [[str(refilled + 40100), str(fetched)]])
        self.assertEqual(self.chain.sql("SELECT * FROM book.exception WHERE kind = 'quota_exceeded'"), [])

    def test_a_blocked_card_is_not_refilled_until_it_is_replaced(self):
        card, new = self.opened(), self.number()

        with self.chain.offline(self.host):
            self.sell(self.host, card, 37000)
            self.hq("cards/block", card_no=card)
        self.assert_held(card, "A", A=3000, pool=20000)
        self.hq("cards/replace", card_no=card, new_card_no=new)
        self.visit(new, self.host)

        self.assert_held(new, "A", A=13334, pool=6666)

    def test_a_store_that_opened_a_number_before_its_import_gets_none_of_the_money(self):
        card = self.opened(1)

        self.take({"card_no": card, "store": "0102", "principal": 59998, "last_used": TODAY})
        self.top_up(self.host, card, 1)

        self.chain.wait_at_rest()
        usual, held = self.holders(self.account(card))
        self.assertEqual((usual, sorted(held)), ("B", ["B", "pool"]))

    def test_a_refund_is_cancelled_without_the_pin_after_its_reserve_has_left(self):
        card = self.opened(at=self.other, pin=PIN)
        refund = self.refund(self.host, self.sell(self.host, card, 60000, pin=PIN))
        self.assert_held(card, "A", A=40000, pool=20000)

        self.call(self.host, f"orders/{refund['order_no']}/cancel", 200, verb="refund")

        self.assert_held(card, "A")

    def test_a_merge_refills_the_remaining_account(self):
        gone, stays = self.opened(57000), self.opened(3000)

        self.hq(f"accounts/{self.account(gone)}/merge", into=self.account(stays))

        wait_until(lambda: self.holders(self.account(stays)) == ("A", {"A": 40000, "pool": 20000}))
        self.assert_proved()

    def test_a_store_drops_its_verifier_with_a_new_pin_or_a_new_usual_store(self):
        reset, left = self.opened(pin=PIN), self.opened(pin=PIN)
        self.visit(reset, self.other, self.other, self.other, pin=PIN)
        self.visit(left, self.other, self.other, self.other, pin=PIN)

        self.hq("cards/pin", card_no=reset, new_pin=NEW_PIN)
        self.visit(left, self.host, self.host, pin=PIN)

        with self.chain.offline(self.other):
            for card in (reset, left):
                self.top_up(self.other, card, 100)
                self.sell(self.other, card, 100, "pin_unavailable", pin=PIN)


@pytest.mark.slow
class BusyWriter(UsualCase):
    """A row lock makes a background job's transaction last as long as the test likes."""

    def lock(self, statements):
        session = self.enterContext(contextlib.closing(psycopg.connect(self.chain.hq()["postgres"])))
        session.execute(statements)
        return session

    def blocked_by(self, session):
        """Wait until a backend waits for the session; returns its pid."""
        return wait_until(lambda: self.chain.sql(
            f"SELECT pid FROM pg_stat_activity WHERE {session.info.backend_pid} = ANY (pg_blocking_pids(pid))"))[0][0]

    def wait_read(self, pid, name, since="-infinity"):
        """Wait until the backend has finished a query with this name in it. The job's transaction is then queued."""
        wait_until(lambda: self.chain.sql(f"SELECT 1 FROM pg_stat_activity WHERE pid = {pid} AND state = 'idle'"
                                          f" AND query LIKE '%{name}%' AND query_start > '{since}'"))

    def is_all_at_hq(self):
        """Whether HQ has received each stored entry that it has not booked."""
        with urllib.request.urlopen(f"{self.chain.hq()['url']}/metrics") as answer:
            metrics = answer.read().decode()
        seqs = [self.chain.health(host)["seq"] for host in self.chain.stores()]
        return f"\ntributary_hq_backlog_entries {sum(x['stored'] - x['booked'] for x in seqs)}\n" in metrics

    def test_a_sale_is_booked_between_the_transactions_of_two_background_jobs(self):
        card = self.opened()
        self.chain.sql("INSERT INTO trib.facts_due (store, account) SELECT home_store, account FROM trib.account")
        facts = self.lock("SELECT FROM trib.facts_due FOR KEY SHARE")  # it blocks only the job's DELETE
        usual = self.lock("SELECT FROM trib.refill_cursor FOR UPDATE; SAVEPOINT readable; LOCK trib.refill_cursor")
        self.top_up(self.other, card, 100)  # wakes both jobs
        writer, reader = self.blocked_by(facts), self.blocked_by(usual)
        usual.execute("ROLLBACK TO readable")
        self.wait_read(reader, "trib.refill_cursor")
        sale = self.sell(self.host, card, 3000)
        wait_until(self.is_all_at_hq)

        facts.rollback()

        self.assertEqual(self.blocked_by(usual), writer)
        self.assertIn([sale["order_no"]], self.chain.sql("SELECT order_no FROM book.journal_entry"))

    def test_facts_that_a_grant_has_overtaken_are_sent_again(self):
        card = self.opened()
        (reader, since), = self.chain.sql(  # the job's connection has read last
            "SELECT pid, now() FROM pg_stat_activity WHERE query ~ '^SELECT (w.n|d.store, d.account, s.incarnation),'"
            " ORDER BY query_start DESC LIMIT 1")
        self.addCleanup(os.kill, int(reader), signal.SIGCONT)
        os.kill(int(reader), signal.SIGSTOP)
        self.card(self.other, 100)  # wakes the job
        wait_until(lambda: self.chain.sql("TABLE trib.facts_due"))
        self.chain.sql("INSERT INTO trib.facts_due (store, account) SELECT home_store, account FROM trib.account"
                       f" JOIN trib.card USING (account) WHERE {self.chain.is_card(card)}")
        pool = self.lock("SELECT FROM trib.holding WHERE node = 0 FOR UPDATE")

        with concurrent.futures.ThreadPoolExecutor() as threads:
            sale = threads.submit(self.sell, self.host, card, 60000)
            self.blocked_by(pool)
            os.kill(int(reader), signal.SIGCONT)
            self.wait_read(reader, "trib.earned_tier", since)
            pool.rollback()
        sale.result()

        self.chain.wait_at_rest()
        last, overtaken, grant = (wire.downs().DownMessage.FromString(bytes.fromhex(x)) for x, in self.chain.sql(
            "SELECT encode(bytes, 'hex') FROM trib.down_log JOIN trib.store USING (store) WHERE code = '0101'"
            " ORDER BY seq DESC LIMIT 3"))
        self.assertEqual([m.WhichOneof("body") for m in (grant, overtaken, last)], ["grant", *["account_facts"] * 2])
        self.assertLess(overtaken.account_facts.down_seq, grant.seq)
        self.assertGreater(last.account_facts.down_seq, grant.seq)


@pytest.mark.slow
class Idle(UsualCase):
    def pass_days(self, days):
        """Restart all daemons with a clock that is so many days after today."""
        nodes = [*self.chain.stores(), self.chain.relay(1), self.chain.hq()]
        for node in nodes:
            self.chain.kill(node)
        with mock.patch.dict("os.environ", ahead(days)):
            for node in reversed(nodes):
                self.chain.start(node)

    def test_case_09_no_grant_follows_the_idle_return(self):
        card = self.opened()

        self.pass_days(179)
        self.assert_held(card, "A", A=40000, pool=20000)
        self.pass_days(182)
        wait_until(lambda: "A" not in self.holders(self.account(card))[1])

        self.assert_held(card, "A", pool=60000)
        self.assertEqual(self.chain.sql("SELECT * FROM book.journal_entry WHERE kind = 'granted'"), [])


@pytest.mark.extended
class LostHq(UsualCase):
    def test_case_15_each_fen_has_one_holder_after_a_crash_and_a_restore(self):
        card, hq = self.opened(0), self.chain.hq()
        dump = self.chain.dump()
        self.chain.kill(hq)
        with self.chain.fault("hq.after_refill:1"):
            self.chain.start(hq)
        self.chain.wait_at_rest()

        self.top_up(self.other, card, 60000)
        wait_until(lambda: self.chain.process("hq").pid is None)
        self.chain.start(hq)
        self.assert_held(card, "A", A=40000, pool=20000)
        self.chain.restore(dump)
        self.chain.wait_books()

        self.assert_held(card, "A", A=40000, pool=20000)
        self.assertEqual(self.seen(self.host, card)["available_here"]["principal"], 40000)
        self.assertEqual(self.chain.sql("SELECT * FROM trib.away"), [])
        self.assert_proved()


@pytest.mark.slow
class Bonuses(UsualCase):
    def test_a_cancel_keeps_the_reserve_that_it_has_fetched_while_it_waits_for_points(self):
        self.chain.publish_rules(f"{TOP}/deploy/examples/rules/example.json")
        card = self.opened(0)
        top_up = self.top_up(self.host, card, 50000)
        self.order(self.host, "points/redemptions", card_no=card, points=70, item="umbrella")
        self.assert_held(card, "A", A=36667, pool=18333)

        self.call(self.host, f"orders/{top_up['order_no']}/cancel", 200, verb="top_up")

        self.assert_held(card, "A")


@pytest.mark.slow
class ClosedHome(UsualCase):
    def test_hq_refunds_a_closed_store_s_top_up_of_which_the_successor_was_refilled(self):
        approvers, card = Approvers(self.chain), self.opened(0)
        top_up = self.top_up(self.host, card, 60000)
        self.chain.tribctl("store", "close", self.code, "--yes", "--home", "0102", *REASON)
        self.wait_incarnations(("ended", 0))
        self.chain.kill(self.host)
        self.chain.forget(self.host)
        self.visit(card, self.other)
        before = self.holders(self.account(card))

        claim = self.chain.tribctl("store", "refund", top_up["txn"], *REASON)
        outcome = approvers.decide(claim["exception"], "refund")

        self.assertIn("B", before[1])
        self.assertEqual(outcome, {"closed": 1, "amount": 57000})
        self.assert_held(card, "B")
        self.assert_proved()
