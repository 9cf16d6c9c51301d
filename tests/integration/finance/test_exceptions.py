"""Exceptions can be resolved: with dual approval, quarantined entries are repaired or written off."""

import concurrent.futures
import contextlib
import itertools
import subprocess
import unittest
from unittest import mock

import pytest

import outputs
from approvers import Approvers
from harness import TOP, Chain, http, pick_psql, wait_until
from hostile import NOW_MS, HostileCase
from incarnations_case import IncarnationsCase
from prometheus import get
from wire import entries

ORDERS = itertools.count(1)


@pytest.mark.slow
class Store(unittest.TestCase):
    """Real stores, whose entries the books refuse."""

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=2, regions=1))
        cls.approvers = Approvers(cls.chain)

    def tearDown(self):
        self.chain.wait_booked()
        self.assertEqual(self.approvers.open(), [])
        self.prove()

    def prove(self):
        self.assertEqual(self.approvers.run("lin", "books", "check")[1]["differences"], [])

    def post(self, path, store="0101", **body):
        if path != "cards":
            body["order_no"] = f"O{next(ORDERS)}"
        status, _, answer = self.chain.till(store, "POST", f"/v1/{path}", body)
        self.assertEqual(status, 201, answer)
        return answer

    def card(self, card, paid):
        account = self.post("cards", card_no=card)["account"]
        self.post("top-ups", card_no=card, paid=paid, tender="cash")
        self.chain.wait_booked()
        return account

    @contextlib.contextmanager
    def wrong_constraint(self, principal):
        """A cause that can be fixed: the database refuses this holding."""
        self.chain.sql("alter table trib.holding add constraint wrong"
                       f" check (principal <> {principal}) not valid")
        yield
        self.chain.wait_booked()
        self.chain.sql("alter table trib.holding drop constraint wrong")

    def balances(self, account, store="0101"):
        """(in the host, in the books)"""
        here = self.chain.till(store, "GET", f"/v1/accounts/{account}")[2]["available_here"]
        return here["principal"], self.chain.tribctl("account", "show", account)["balance"]["principal"]

    def problems(self, node):
        found = http(node["url"] + "/v1/doctor", "GET", node.get("admin_token", node["token"]))[2]
        return [f["code"] for f in found["findings"] if "quarantined" in f["code"]]

    @pytest.mark.quick
    def test_six_entries_of_which_the_second_still_fails(self):
        chain, approvers, host = self.chain, self.approvers, self.chain.store("0101")
        account = self.card("6001", 10000)
        with self.wrong_constraint(7000):
            self.post("sales", card_no="6001", amount=3000)
        chain.kill(host)
        with contextlib.closing(outputs.database(host["data"] + "/journal.db")) as db, db:
            db.execute("update slice set principal = 9000 where principal = 7000")
        chain.start(host)
        self.post("sales", card_no="6001", amount=9000)
        self.post("top-ups", card_no="6001", paid=5000, tender="cash")
        sale = self.post("sales", card_no="6001", amount=1000)
        self.post("refunds", of={"txn": sale["txn"]}, amount=400)
        self.post("sales", card_no="6001", amount=100)
        chain.wait_booked()
        first, second, *later = approvers.open()
        self.assertEqual(len(later), 4)
        self.assertEqual(approvers.run("lin", "doctor")[0], 1)
        self.assertEqual(self.problems(host), ["lag_quarantined"])
        self.assertEqual(get(chain.hq()["url"] + "/readyz")[0], 200)
        self.assertIn("earlier entry", approvers.propose(second, "judge_anew")[1])
        self.assertIn("not booked", approvers.propose(first, "close")[1])

        outcome = approvers.decide(first, "judge_anew")
        self.assertEqual((outcome["closed"], outcome["stopped_at"]), (1, second))
        self.assertIn("closed already", approvers.propose(first, "judge_anew")[1])
        self.post("top-ups", card_no="6001", paid=700, tender="cash")  # nothing else would stop it
        self.post("sales", card_no="6001", amount=200)
        chain.wait_booked()
        self.assertEqual((len(approvers.open()), self.balances(account)), (7, (4800, 7000)))
        self.assertEqual(self.problems(chain.hq()), ["store_quarantined"])
        self.prove()

        self.assertEqual(approvers.run("zhao", "exception", "show", second)[1]["lacks"],
                         {"principal": 2000, "bonus": 0, "points": 0})
        withdrawn = approvers.propose(second, "write_off", "--to", "receivable")[1]["id"]
        shown, = approvers.run("zhao", "proposal", "list")[1]
        self.assertEqual((shown["about"]["amount"], shown["lacks"]["principal"], shown.get("unbooked")),
                         (9000, 2000, None))
        self.assertEqual(approvers.run("lin", "proposal", "reject", withdrawn, "--reason", "a test")[0], 0)
        self.assertEqual(approvers.decide(second, "write_off", "--to", "receivable"),
                         {"closed": 7, "written_off": 2000})
        self.assertEqual(self.balances(account), (4800, 4800))
        self.assertEqual(chain.sql("select sum(debit - credit) from book.trial_balance"
                                   " where ledger_account like 'receivable%'"), [["2000"]])
        (month,), = chain.sql("select to_char(business_day, 'YYYY-MM') from trib.posting"
                              " where trib.ledger_account_name(ledger_account) = 'receivable'")
        self.assertIn(b",1221,20.00,", subprocess.run(
            [chain.program("tribctl"), "--hq", chain.hq()["url"], "voucher", "export", month, "default", "--map",
             f"{TOP}/deploy/examples/vouchers/yonyou-u8.json"], env={"TRIB_TOKEN": approvers.tokens["lin"]},
            check=True, capture_output=True).stdout)
        self.assertEqual(self.problems(chain.hq()), [])
        wait_until(lambda: not self.problems(host), 30, "the host is notified of it, which")
        self.post("sales", "0102", card_no="6001", amount=4800)

    def test_no_entry_overtakes_those_that_are_being_booked(self):
        account = self.card("6002", 2000)  # too little for a reserve
        with self.wrong_constraint(2001):
            self.post("top-ups", card_no="6002", paid=2001, tender="cash")
        self.post("sales", card_no="6002", amount=4001)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            for i in range(60):  # each sale needs the entry before it
                self.post("top-ups", card_no="6002", paid=10, tender="cash")
                self.post("sales", card_no="6002", amount=10)
                if i == 10:
                    repair = pool.submit(self.approvers.decide, self.approvers.open()[0], "judge_anew")
        self.assertNotIn("stopped_at", repair.result())
        self.chain.wait_booked()
        self.assertEqual(self.balances(account), (0, 0))

    def test_a_grant_is_covered_once_and_a_crash_repeats_no_repair(self):
        chain, hq = self.chain, self.chain.hq()
        account = self.card("6003", 30000)
        chain.sql("alter table trib.day_total add constraint wrong check (kind <> 3) not valid")
        sale = self.post("sales", "0102", card_no="6003", amount=1234)
        self.post("refunds", "0102", of={"txn": sale["txn"]}, amount=34)
        chain.wait_booked()
        chain.sql("alter table trib.day_total drop constraint wrong")
        chain.kill(hq)
        with mock.patch.dict("os.environ", TRIB_FAULT="hq.before_repair:2"):
            chain.start(hq)
        first = self.approvers.open()[0]
        self.approvers.propose(first, "judge_anew")
        self.assertEqual(self.approvers.run("zhao", "exception", "approve", first)[0], 3)
        wait_until(lambda: chain.process(hq["name"]).pid is None, 30, "HQ dies, which")
        chain.start(hq)
        wait_until(lambda: not self.approvers.open(), 30, "HQ goes on by itself, which")
        self.assertEqual(self.balances(account)[1], 28800)

    def test_one_token_cannot_approve_its_own_proposal(self):
        approvers = self.approvers
        (it,), = self.chain.sql("insert into trib.exception (kind, store, evidence)"
                                " values ('down_stalled', 1, '{}') returning id")

        def call(name, path, body=None):
            status, _, answer = http(f"{self.chain.hq()['url']}/v1/{path}", "POST",
                                     approvers.tokens[name], body or {})
            return status, answer["error"]["code"] if "error" in answer else answer["state"]

        good = {"subject": {"kind": "exception", "id": it}, "action": "close", "reason": "test"}
        for change, refusal in (({"action": "forget"}, (400, "bad_value")),
                                ({"action": "write_off"}, (400, "missing_field")),
                                ({"action": "write_off", "ledger_account": "principal"}, (400, "bad_value")),
                                ({"action": "judge_anew"}, (409, "holds_no_entry")),
                                ({"subject": {"kind": "moon", "id": 1}}, (400, "bad_value")),
                                ({"subject": {"kind": "exception", "id": "x"}}, (404, "not_found"))):
            self.assertEqual(call("lin", "proposals", {**good, **change}), refusal, change)
        self.assertEqual(call("admin", "proposals", good), (403, "forbidden"))
        self.assertEqual(call("lin", "users", {"name": "me2"}), (403, "forbidden"))
        self.assertEqual(call("admin", "users", {"name": "LIN"}), (409, "user_exists"))
        old = approvers.propose(it, "close")[1]["id"]
        self.assertEqual(approvers.propose(it, "close")[1]["id"], old)
        self.assertEqual(call("zhao", "proposals", good), (409, "already_proposed"))
        self.assertEqual(call("lin", f"proposals/{old}/approve"), (403, "own_proposal"))
        self.assertEqual(call("admin", f"proposals/{old}/approve"), (403, "forbidden"))
        self.assertEqual(approvers.run("zhao", "exception", "reject", it, "--reason", "no")[0], 0)
        self.assertEqual(call("zhao", f"proposals/{old}/approve"), (409, "already_decided"))
        new = approvers.propose(it, "close")[1]["id"]
        self.assertEqual(approvers.run("zhao", "exception", "approve", it, "--proposal", old)[0], 1)
        self.assertEqual(call("zhao", f"proposals/{new}/approve"), (200, "approved"))
        self.assertEqual(call("zhao", f"proposals/{new}/approve"), (409, "already_decided"))

    def test_hq_is_not_ready_while_a_lock_stops_all_booking(self):
        hq = self.chain.hq()
        with subprocess.Popen([pick_psql(), "-XAtq", "-d", hq["postgres"]], text=True,
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE) as psql:
            print("begin; lock trib.card in share mode; select 1;", file=psql.stdin, flush=True)
            psql.stdout.readline()
            self.post("cards", card_no="6004")
            wait_until(lambda: get(hq["url"] + "/readyz")[0] == 503, 50, "not ready")
        self.chain.wait_booked()
        self.assertEqual(get(hq["url"] + "/readyz")[0], 200)


@pytest.mark.slow
class OneUser(unittest.TestCase):
    post, card, wrong_constraint = Store.post, Store.card, Store.wrong_constraint

    def test_a_repair_that_nobody_else_could_approve_is_no_difference(self):
        self.chain = self.enterContext(Chain(stores=1, regions=1))
        approvers = Approvers(self.chain, ["lin"])
        self.card("6001", 10000)
        with self.wrong_constraint(7000):
            self.post("sales", card_no="6001", amount=3000)

        approvers.propose(*approvers.open(), "judge_anew")

        self.assertEqual(approvers.open(), [])
        self.assertEqual(approvers.run("lin", "books", "check")[1]["differences"], [])


@pytest.mark.slow
class EarlierIncarnation(IncarnationsCase):
    def test_its_quarantine_stops_no_new_host_and_can_be_judged_anew(self):
        approvers, card = Approvers(self.chain), self.card(self.host, 10000)
        self.chain.sql("alter table trib.holding add constraint wrong check (principal <> 7000) not valid")
        sale = self.sell(self.host, card, 3000)
        self.cut(self.host)
        self.chain.sql("alter table trib.holding drop constraint wrong")
        self.sell(self.host, card, 500)  # late, and behind the other one
        new = self.replace()
        self.top_up(new, card, 100)
        self.chain.heal(self.host)
        self.wait_incarnations(("ended", 10000), ("active", 100))
        self.assertTrue(self.sell(new, card, 3000, order_no=sale["order_no"])["replayed"])
        self.assertEqual(approvers.decide(approvers.open()[0], "judge_anew"), {"closed": 2, "written_off": 0})
        self.wait_incarnations(("ended", 0), ("active", 100))
        self.refund(new, sale)
        self.sell(new, card, 9600)
        self.prove("quarantined", "quarantined")
        self.assertEqual((approvers.open(), self.of_card(card)), ([], 0))


@pytest.mark.slow
class Lies(HostileCase):
    """Whatever a host has counted can be booked, as long as it can be read."""

    n_stores = 2

    @classmethod
    def prepare(cls):
        cls.approvers = Approvers(cls.chain)

    def test_each_lack_is_written_off(self):
        store, card, m = self.take("0101"), "6101", entries()
        store.open(card)
        lot = store.top_up(card, 1000)
        terms = m.LotTerms(issuer=store.node, principal=1000, issued_ms=NOW_MS)
        sale = store.sale(card, 1500, lot)  # more than was ever issued
        store.refund(card, sale, 1500, lot)
        store.cash_back(card, sale, 300)  # a second time
        store.sale(card, 70, store.lot(999))
        store.write(card, [m.SliceEffect(lot=-209912, unit=2, principal=-5)],
                    points_redeemed=m.PointsRedeemed(points=5, item="cup"))
        store.sale(card, 400, lot)
        store.write(card, [m.SliceEffect(lot=lot, unit=1, principal=-1000, terms=terms)],
                    slices_returned=m.SlicesReturned())
        terms.bonus = 50  # which no rule gives
        store.write(card, [m.SliceEffect(lot=store.lot(store.log.end + 1), unit=1, principal=1000,
                                         bonus=50, terms=terms)],
                    top_up=m.TopUp(paid=1000, tender="cash", gives=[m.RuleGive(rule="x", bonus=50)]))
        store.book(1)
        outcome, losses = {"stopped_at": self.approvers.open()[0]}, []
        while "stopped_at" in outcome:
            outcome = self.approvers.write_off(outcome["stopped_at"])
            self.assertGreater(outcome["closed"], 0, outcome)
            losses.append(outcome["written_off"])
            self.prove()
        self.assertEqual(losses, [500, -500, 300, 70, 0, 0, 0])
        self.assertEqual(self.chain.sql("select principal, bonus from book.account_balance"
                                        " where home_store = '0101'"), [["1600", "50"]])

    def test_what_a_living_host_wrote_is_never_skipped(self):
        store = self.take("0102")
        store.log.append(b"no entry")
        store.book(1)
        it, = self.approvers.open()
        self.assertEqual(self.approvers.write_off(it)["stopped_at"], it)
        self.chain.tribctl("store", "replace", "0102", "--yes", "--reason", "it writes nonsense")
        self.assertEqual(self.approvers.write_off(it), {"closed": 1, "written_off": 0})
        self.prove()
