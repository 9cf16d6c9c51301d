"""trib-replay works with simulated stores that fail on purpose, and with real history on a whole chain."""

import contextlib
import csv
import json
import os
import shutil
import signal
import subprocess
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from harness import DATA, Chain, program, read_rows, scratch_dir, wait_until
from purchases import TRAVELS, expected_accounts
from restore_case import BackedUpChain

HISTORY = os.path.join(DATA, "cdnow-home.csv.gz")
ROWS = 5000
# 0: the whole file, which takes some minutes
TRAVEL_ROWS = int(os.environ.get("TRIB_TEST_ROWS", "8000"))


class Stores:
    """Two simulated stores, 0101 and 0102. They keep principal only, and know only cards issued
    there.

    `fail(path, key, body)` may return (status, code) to answer instead, or "drop" to close the
    connection."""

    def __init__(self, fail=None):
        self.fail = fail or (lambda *_: None)
        self.lock = threading.Lock()
        self.cards = {}  # (store, card_no)
        self.balances = {}
        self.stored = {}  # answers by Idempotency-Key
        self.seen = []  # (store, path, key)
        self.dir = scratch_dir()
        self.servers = [self._serve(code) for code in ("0101", "0102")]
        stores = [{"store": code, "region": 1, "token": f"token-{code}", "pid": 1,
                   "url": f"http://127.0.0.1:{server.server_port}"}
                  for code, server in zip(("0101", "0102"), self.servers)]
        with open(os.path.join(self.dir, "chain.json"), "w", encoding="utf-8") as f:
            json.dump({"stores": stores}, f)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for server in self.servers:
            server.shutdown()
            server.server_close()
        shutil.rmtree(self.dir)

    def _serve(self, code):
        stores = self

        class Handler(BaseHTTPRequestHandler):
            """One till's connection."""
            protocol_version = "HTTP/1.1"
            wbufsize = -1  # headers and body in one piece

            def do_POST(self):
                body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                key = self.headers["Idempotency-Key"]
                assert self.headers["Authorization"] == f"Bearer token-{code}"
                answer = stores.answer(code, self.path, key, body)
                if answer == "drop":
                    self.close_connection = True
                    return
                status, value, replayed = answer
                text = json.dumps(value).encode()
                self.send_response(status)
                self.send_header("Content-Length", str(len(text)))
                if replayed:
                    self.send_header("Idempotent-Replayed", "true")
                self.end_headers()
                self.wfile.write(text)
                self.wfile.flush()

            def log_message(self, *_):
                pass

        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, daemon=True).start()
        return server

    def answer(self, store, path, key, body):
        """(status, JSON, replayed) of one call, or "drop"."""
        with self.lock:
            self.seen.append((store, path, key))
            failure = self.fail(path, key, body)
            if failure == "drop":
                return failure
            if failure:
                return failure[0], {"error": {"code": failure[1]}}, False
            if key in self.stored:
                return *self.stored[key], True
            status, value = self.operate(store, path, body)
            if status in (201, 422):
                self.stored[key] = (status, value)
            return status, value, False

    def operate(self, store, path, body):
        """(status, JSON) of a new call."""
        if path == "/v1/cards":
            if (store, body["card_no"]) in self.cards:
                return 409, {"error": {"code": "card_exists"}}
            self.cards[store, body["card_no"]] = True
            self.balances.setdefault(body["card_no"], 0)
            return 201, {}
        if path == "/v1/refunds":
            card = self.stored[f"spend-{body['of']['order_no']}"][1]["card"]
            change = body["amount"]
        else:
            card = body["card_no"]
            if (store, card) not in self.cards:
                return 404, {"error": {"code": "unknown_card"}}
            change = body["paid"] if path == "/v1/top-ups" else -body["amount"]
        if self.balances[card] + change < 0:
            return 422, {"error": {"code": "insufficient_balance"}}
        self.balances[card] += change
        return 201, {"card": card, "balance": {"principal": self.balances[card], "bonus": 0,
                                               "points": 7}}

    def replay(self, rows, *options):
        """Run trib-replay over the rows; returns (exit status, summary, errors)."""
        path = os.path.join(self.dir, "rows.csv")
        with open(path, "w", encoding="ascii") as f:
            f.write("order_no,store,card_no,at,kind,amount,of_order\n")
            f.writelines(f"{row}\n" for row in rows)
        done = subprocess.run([program("trib-replay"), "--dir", self.dir, "--input", path,
                               *options], capture_output=True, text=True, timeout=60, check=False)
        return done.returncode, json.loads(done.stdout) if done.stdout else None, done.stderr


class Client(unittest.TestCase):
    """trib-replay alone."""

    rows = ["O1,0101,C1,1997-01-01,topup,1000,",
            "O2,0101,C1,1997-01-01,spend,300,",
            "O3,0102,C1,1997-01-02,refund,100,O2",
            "O4,0101,C2,1997-01-02T10:00:00+08:00,topup,500,",
            "O5,0101,C2,1997-01-03,spend,501,",
            "O6,0102,C2,1997-01-03,spend,500"]

    def test_summary_counts_successes_refusals_and_reports_balances(self):
        with Stores() as stores:
            accounts = os.path.join(stores.dir, "accounts.csv")
            status, summary, errors = stores.replay(self.rows, "--accounts", accounts)
            self.assertEqual(status, 0, errors)
            self.assertEqual(summary["by_kind"], {"topup": {"count": 2, "sum": 1500},
                                                  "spend": {"count": 2, "sum": 800},
                                                  "refund": {"count": 1, "sum": 100}})
            self.assertEqual(summary["refused"], {"insufficient_balance": 1})
            self.assertEqual((summary["operations"], summary["unanswered"]), (6, 0))
            # C2 was unknown at the second store, and issued there too.
            self.assertEqual(summary["cards_issued"], 3)
            with open(accounts, encoding="ascii") as f:
                reported = {row["card_no"]: row["principal"] for row in csv.DictReader(f)}
            self.assertEqual(reported, {"C1": "800", "C2": "0"})
            self.assertIn("100 %", errors)

    def test_same_key_until_answered_and_one_success(self):
        kinds = [(503, "disk_low"), "drop", (500, "internal"), (409, "order_in_progress"),
                 (429, "rate_limited")]
        failed = []

        def fail(path, key, body):
            if key in failed:
                return None
            failed.append(key)
            return kinds[len(failed) % len(kinds)]

        with Stores(fail) as stores:
            status, summary, errors = stores.replay(self.rows)
            self.assertEqual(status, 0, errors)
            self.assertEqual(stores.balances, {"C1": 800, "C2": 0})
            self.assertGreaterEqual(len(failed), len(self.rows))
            keys = [key for _, _, key in stores.seen]
            self.assertGreaterEqual(min(map(keys.count, failed)), 2)
            self.assertGreater(summary["retries"], 0)

    def test_lost_answer_is_replayed_not_done_twice(self):
        with Stores() as stores:
            lose = {"spend-O2"}
            answer = stores.answer

            def losing(store, path, key, body):
                result = answer(store, path, key, body)
                if key in lose:
                    lose.discard(key)
                    return "drop"
                return result

            stores.answer = losing
            status, summary, errors = stores.replay(self.rows)
            self.assertEqual(status, 0, errors)
            self.assertEqual(stores.balances["C1"], 800)
            self.assertEqual(summary["replayed"], 1)

    def test_operations_of_a_card_keep_the_order_of_time(self):
        rows = [f"T{i},0101,C{i},1997-01-01,topup,100," for i in range(100)]
        rows += [f"S{i}-{day},010{1 + day % 2},C{i},1997-02-{day:02},spend,1,"
                 for day in range(20, 0, -1) for i in range(100)]
        with Stores() as stores:
            status, summary, errors = stores.replay(rows)
            self.assertEqual((status, summary["refused"]), (0, {}), errors)
            days = {}
            for _, path, key in stores.seen:
                if path == "/v1/sales":
                    card, day = key.removeprefix("spend-S").split("-")
                    if int(day) not in days.setdefault(card, []):
                        days[card].append(int(day))
            self.assertEqual(set(map(tuple, days.values())), {tuple(range(1, 21))})

    def test_patience_ends_and_the_status_says_so(self):
        def fail(path, key, body):
            return "drop" if key == "spend-O2" else None

        with Stores(fail) as stores:
            status, summary, _ = stores.replay(self.rows, "--patience", "0.3")
            self.assertEqual(status, 1)
            # O2 and the refund of it; the other card went on.
            self.assertEqual(summary["unanswered"], 2)
            self.assertEqual(stores.balances["C2"], 0)

    def test_bad_values_and_folders_are_named(self):
        with Stores() as stores:
            status, _, errors = stores.replay(self.rows, "--rate", "x")
            self.assertEqual(status, 2)
            self.assertIn("--rate: bad value x", errors)
            done = subprocess.run([program("trib-replay"), "--dir", stores.dir, "--input",
                                   stores.dir], capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, 1)
            self.assertIn("is a folder", done.stderr)

    def test_bad_rows_are_named_by_line(self):
        bad = {"O1,0101,C1,1997-01-01,topup": "too few fields; needed are order_no,store,card_no",
               "O1,0999,C1,1997-01-01,topup,1,": "no such store",
               "O1,0101,C1,yesterday,topup,1,": "not a date",
               "O1,0101,C1,1997-01-01,bonus,1,": "kind",
               "O1,0101,C1,1997-01-01,spend,-1,": "amount",
               "O1,0101,C1,1997-01-01,spend,1,O0": "a refund"}
        with Stores() as stores:
            for row, words in bad.items():
                with self.subTest(row=row):
                    status, _, errors = stores.replay(self.rows + [row])
                    self.assertEqual(status, 1)
                    self.assertIn("line 8: ", errors)
                    self.assertIn(words, errors)


@pytest.mark.extended
@pytest.mark.race
@unittest.skipUnless(os.path.exists(HISTORY), f"{HISTORY} is not there")
class History(unittest.TestCase):
    """The start of a real purchase history, on 12 stores in 3 regions."""

    def check_books(self, chain, rows, summary):
        """Nothing was refused; tills, books and rows agree."""
        self.assertEqual(summary["refused"], {})
        self.assertEqual(summary["unanswered"], 0)
        self.assertEqual(sum(k["count"] for k in summary["by_kind"].values()), len(rows))
        chain.wait_booked()
        booked = chain.sql_by_card("select c.card, b.principal + b.in_transit, b.points from book.account_balance b "
                                   "join book.card c on c.account = b.account")
        self.assertEqual({card: (int(principal), int(points))
                          for card, principal, points in booked}, expected_accounts(rows))
        status, output = chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)

    def test_quiet(self):
        rows = read_rows(HISTORY, ROWS)
        with Chain(stores=12, regions=3) as chain:
            chain.lift_limit()
            summary = chain.replay(HISTORY, "--rows", str(ROWS))
            self.check_books(chain, rows, summary)

    def test_kills_and_a_cut_end_where_a_quiet_run_does(self):
        rows = read_rows(HISTORY, ROWS)
        with Chain(stores=12, regions=3) as chain:
            chain.lift_limit()
            running = chain.start_replay(HISTORY, "--rows", str(ROWS), "--rate", "400")

            others = [s for s in chain.stores() if s["store"] != "0102"]

            def stored():
                return sum(chain.health(store)["seq"]["stored"] for store in others)

            def wait_further(n):
                aim = stored() + n
                wait_until(lambda: stored() >= aim or running.poll() is not None, 120,
                           "the replay goes on, which")
                self.assertIsNone(running.poll(), "the replay ended too early")

            for node in (chain.store("0102"), chain.relay(2), chain.hq()):
                wait_further(300)
                chain.kill(node)
                wait_further(300)
                chain.start(node)
            wait_further(300)
            region = chain.relay(3)
            chain.cut(region)
            wait_further(600)
            chain.heal(region)
            summary = chain.finish_replay(running)
            self.assertGreater(summary["retries"], 0)
            self.check_books(chain, rows, summary)


@contextlib.contextmanager
def paused(running):
    """The tills send nothing meanwhile."""
    running.send_signal(signal.SIGSTOP)
    try:
        yield
    finally:
        running.send_signal(signal.SIGCONT)


@pytest.mark.extended
@pytest.mark.race
@pytest.mark.timeout(900)
@unittest.skipUnless(os.path.exists(TRAVELS), f"{TRAVELS} is not there")
class Travels(unittest.TestCase):
    """The same history with customers who buy, and give back, at other stores too."""

    @classmethod
    def setUpClass(cls):
        cls.rows = read_rows(TRAVELS, TRAVEL_ROWS or None)
        # On a fast machine too, the replay must last until each fault has happened.
        cls.options = ("--rows", str(len(cls.rows)), "--rate", str(len(cls.rows) // 20))

    def check_books(self, chain, rows):
        """The books are proved, and hold on each card what the rows left."""
        chain.wait_booked()
        booked = chain.sql_by_card("SELECT c.card, b.principal + b.in_transit, b.points - b.points_owed "
                                   "FROM book.account_balance b JOIN book.card c ON c.account = b.account")
        expected = expected_accounts(rows)
        held = {card: (int(principal), int(points)) for card, principal, points in booked}
        self.assertEqual({card: held[card] for card in held if held[card] != expected.get(card, (0, 0))},
                         {})
        self.assertLessEqual(expected.keys(), held.keys())
        status, output = chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)

    def check_what_succeeded(self, chain, summary):
        """Each row was refused, or is in the books once."""
        self.assertEqual(summary["unanswered"], 0)
        chain.wait_booked()
        done = {(kind, order) for kind, order in chain.sql(
            "SELECT kind, order_no FROM book.journal_entry "
            "WHERE kind IN ('top_up', 'sale', 'refund')")}
        kinds = {"topup": "top_up", "spend": "sale", "refund": "refund"}
        rows = [row for row in self.rows if (kinds[row["kind"]], row["order_no"]) in done]
        self.assertEqual(len(self.rows) - len(rows), sum(summary["refused"].values()))
        self.check_books(chain, rows)  # so no refusal changed a balance

    def wait_for(self, chain, running, part):
        """Wait until the replay has come so far. The stores that no test kills write about 1.1
        entries for each row."""
        others = [s for s in chain.stores() if s["store"] not in ("0101", "0202", "0303")]
        wait_until(lambda: running.poll() is not None or
                   sum(chain.health(s)["seq"]["stored"] for s in others) >= part * len(self.rows),
                   600, "the replay goes on, which")
        self.assertIsNone(running.poll(), "the replay ended too early")

    @staticmethod
    def report(name, summary):
        """The figures, for whoever reads the run's output."""
        print(f"{name}: {json.dumps({k: v for k, v in summary.items() if k != 'by_kind'})}")

    def test_every_store_serves_every_card(self):
        # The default online_wait_ms is for stores on machines of their own; here 12 share one.
        with Chain(stores=12, regions=3, online_wait_ms=10000) as chain:
            chain.lift_limit()
            summary = chain.replay(TRAVELS, *self.options)
            self.report("all linked", summary)
            self.assertEqual((summary["refused"], summary["unanswered"]), ({}, 0))
            self.check_books(chain, self.rows)

    def test_an_offline_region_refuses_what_it_cannot_cover_and_loses_nothing(self):
        with Chain(stores=12, regions=3) as chain:
            chain.lift_limit()
            running = chain.start_replay(TRAVELS, *self.options)
            victims = [chain.store(code) for code in ("0101", "0202", "0303")]
            self.wait_for(chain, running, 0.35)
            chain.cut(chain.relay(2), "reset")
            for part, victim in zip((0.4, 0.5, 0.6), victims):
                self.wait_for(chain, running, part)
                chain.kill(victim)
                chain.start(victim)
            self.wait_for(chain, running, 0.7)
            chain.heal(chain.relay(2))
            summary = chain.finish_replay(running)
            self.report("region 2 offline", summary)
            self.assertGreater(summary["refused"]["insufficient_here"], 0)
            self.check_what_succeeded(chain, summary)

    def test_a_lost_relay_a_lost_host_and_old_books_cost_nothing_that_a_till_was_answered(self):
        with BackedUpChain(stores=12, regions=3, online_wait_ms=10000) as chain:
            chain.lift_limit()
            running = chain.start_replay(TRAVELS, *self.options)
            self.wait_for(chain, running, 0.2)
            chain.kill(chain.relay(2))
            shutil.rmtree(chain.relay(2)["data"])
            with paused(running):  # or the other stores would be through before it is fixed
                chain.replace_relay(2)
                chain.wait_booked()
            self.wait_for(chain, running, 0.3)
            with paused(running):
                dump = chain.dump()
            self.wait_for(chain, running, 0.4)
            with paused(running):
                chain.restore(dump)
                chain.wait_books()
            self.wait_for(chain, running, 0.5)
            host = chain.store("0101")
            chain.kill(host)
            with paused(running):  # it runs once more, and delivers orders whose answers were lost
                chain.start(host)
                chain.wait_booked()
                chain.kill(host)
                shutil.rmtree(host["data"])
            chain.replace("0101", "--release")
            summary = chain.finish_replay(running)
            self.report("a relay and a host lost, the books restored", summary)
            self.assertLess(sum(summary["refused"].values()), len(self.rows) / 20)
            self.assertGreater(chain.health(chain.store("0101"))["seq"]["stored"], len(self.rows) / 100)
            self.check_what_succeeded(chain, summary)
            self.assertEqual(chain.sql("SELECT kind FROM book.exception"), [["books_restored"]])
