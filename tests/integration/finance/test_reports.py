"""Each role sees its part of the reporting views (schema `book`). The tests also show what a login for reports can
block."""

import re
import subprocess
import unittest
from datetime import date, timedelta

import pytest

from harness import Chain, wait_until


def psql(chain, user, statement):
    """What psql says to this login."""
    return subprocess.run(["psql", "-XAtqc", statement, f"{chain.hq()['postgres']} user={user}"],
                          capture_output=True, text=True, check=False, timeout=60)


class Reports(unittest.TestCase):
    """Two regions with one store each; both stores did the same."""

    @classmethod
    def setUpClass(cls):
        cls.chain = Chain(stores=2, regions=2)
        cls.chain.__enter__()
        cls.addClassCleanup(cls.chain.__exit__, None, None, None)
        for store in ("0101", "0201"):
            card = f"6{store}"
            cls.till(store, "cards", {"card_no": card})
            cls.till(store, "top-ups", {"order_no": "T", "card_no": card, "paid": 5000,
                                        "tender": "cash"})
            cls.till(store, "sales", {"order_no": "S", "card_no": card, "amount": 1200})
            entries = cls.chain.tribctl("journal", "show", node=cls.chain.store(store))
            today = date.fromisoformat(entries[0]["business_day"])
            for day, reported in ((today - timedelta(days=1), 0), (today, -7)):
                cls.till(store, f"days/{day}/close",
                         {"pos": {"stored_value": reported}, "early": True, "operator": "W"})
        cls.chain.wait_booked()
        wait_until(lambda: cls.chain.tribctl("report", "members")["unsummed_count"] == 0)
        cls.chain.sql("create role finance login in role tributary_finance")
        cls.chain.sql("create role region1 login in role tributary_report")
        cls.chain.sql("create role nowhere login in role tributary_report")
        cls.chain.sql("insert into trib.region_role values ('region1', 1)")
        cls.views = {name for name, in cls.chain.sql(
            "select viewname from pg_views where schemaname = 'book'")}

    @classmethod
    def till(cls, store, path, body):
        status, _, answer = cls.chain.till(store, "POST", f"/v1/{path}", body)
        if status != 201:
            raise AssertionError(f"{path}: {status} {answer}")

    def rows(self, role, view):
        """What the role sees of a view."""
        return self.chain.sql(f"set session authorization {role}; select * from book.{view}")

    @pytest.mark.slow
    def test_a_login_for_reports_converts_between_both_forms_of_an_account(self):
        found = self.chain.till("0101", "POST", "/v1/cards/search", {"card_no": "60101"})[2]
        account = found["accounts"][0]["account"]

        rows = self.chain.sql("set session authorization region1;"
                              " select book.format_account(account), principal, book.parse_account('60101')"
                              f" from book.account_balance where account = book.parse_account('{account}')")

        self.assertEqual(rows, [[account, "3800", ""]])

    @pytest.mark.slow
    def test_finance_sees_every_view_whole(self):
        for view in self.views:
            with self.subTest(view=view):
                # We compare only the number of rows: when a store was last heard changes all the
                # time.
                self.assertEqual(len(self.rows("finance", view)), len(self.rows("tributary", view)))

    def test_a_region_sees_its_own_stores_and_no_card_numbers(self):
        for view in self.views - {"card", "result"}:
            with self.subTest(view=view):
                all_rows, own = self.rows("tributary", view), self.rows("region1", view)
                self.assertEqual(len(own) * 2, len(all_rows))
                self.assertFalse([row for row in own if "0201" in row])
        with self.assertRaisesRegex(Exception, "permission denied"):
            self.rows("region1", "card")
        self.assertEqual(self.rows("region1", "result"), [])  # a legal entity may have stores in several regions

    def test_a_login_without_a_region_sees_nothing(self):
        for view in self.views - {"card"}:
            with self.subTest(view=view):
                self.assertEqual(self.rows("nowhere", view), [])

    def test_finance_of_one_region_sees_its_cards(self):
        self.chain.sql("create role finance2 login in role tributary_finance")
        self.chain.sql("insert into trib.region_role values ('finance2', 2)")
        self.assertEqual([masked for *_, masked in self.rows("finance2", "card")], ["****1"])
        self.chain.sql("insert into trib.region_role values ('finance2', 1)")
        self.assertEqual(len(self.rows("finance2", "card")), 2)

    def test_a_region_s_plan_names_no_table_and_counts_its_own_rows(self):
        for view in self.views - {"card"}:
            with self.subTest(view=view):
                own = len(self.rows("region1", view))
                plan = "\n".join(line for line, in self.chain.sql(
                    "set session authorization region1;"
                    f" explain (analyze, verbose, buffers) select * from book.{view}"))
                nodes = set(re.findall(r"(\w[\w ]*?)(?: on \w+)?  \(cost", plan))
                self.assertEqual(nodes, {"Subquery Scan", "ProjectSet", "Result"}, plan)
                counted = {int(n) for n in re.findall(r"actual time=\S+ rows=(\d+)", plan)}
                self.assertLessEqual(counted, {own, 1}, plan)  # 1: of the Result

    def test_a_plan_s_buffers_reveal_no_other_store_s_balance(self):
        account, balance = self.chain.sql("select account, principal from book.account_balance"
                                          " where home_store = '0201'")[0]

        def buffers(amount):
            """What the second of two equal queries reads, when the session knows the catalogs."""
            query = ("explain (analyze, buffers) select * from book.holding where account ="
                     f" '{account}' and principal = {amount}")
            lines = [line for line, in self.chain.sql(
                f"set session authorization region1; {query}; select '---'; {query}")]
            plan = lines[lines.index("---") + 1:]
            return [re.findall(r"(?:hit|read)=(\d+)", line) for line in plan if "Buffers" in line]

        self.assertEqual(buffers(balance), buffers(int(balance) + 1))

    def test_errors_and_messages_reveal_no_other_store(self):
        done = psql(self.chain, "region1", "set debug_print_plan = on; set client_min_messages = log;"
                    " select sum(1 / (store::int - 201)) from book.journal_entry")
        self.assertEqual((done.returncode, done.stdout), (0, "0\n"), done.stderr)
        self.assertEqual(set(re.findall(r"{(\w+SCAN)", done.stderr)), {"SUBQUERYSCAN"})

    def test_a_login_for_reports_makes_nothing(self):
        for statement in ("create temp table t (x int)", "create table public.t (x int)",
                          "create schema mine"):
            with self.subTest(statement), self.assertRaisesRegex(Exception, "permission denied"):
                self.chain.sql(f"set session authorization finance; {statement}")

    def test_no_function_with_the_owner_s_rights_prefers_temporary_objects(self):
        paths = self.chain.sql("""SELECT DISTINCT (SELECT c FROM unnest(proconfig) c WHERE c LIKE 'search_path=%')
            FROM pg_proc WHERE prosecdef""")

        self.assertEqual(paths, [["search_path=pg_catalog, pg_temp"]])

    def test_a_closed_day_stands_beside_what_the_till_system_said(self):
        rows = self.chain.sql("select store, operator, stored_value, pos_stored_value, pos_count,"
                              " differs from book.day_seal order by store, business_day")
        self.assertEqual(rows, [[store, "W", *figures] for store in ("0101", "0201")
                                for figures in (["0", "0", "", "f"], ["1200", "-7", "", "t"])])


@pytest.mark.slow
class Locks(unittest.TestCase):
    """Who can keep HQ from booking."""

    @classmethod
    def setUpClass(cls):
        cls.chain = Chain(stores=1)
        cls.chain.__enter__()
        cls.addClassCleanup(cls.chain.__exit__, None, None, None)
        cls.chain.sql("create role reader login in role tributary_report")

    def session(self, user, statement):
        """A session of this login, which has run the statement and stays open. Returns a function
        that ends it."""
        session = subprocess.Popen(["psql", "-XAtq", f"{self.chain.hq()['postgres']} user={user}"],
                                   text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.addCleanup(session.communicate, timeout=60)
        session.stdin.write(f"{statement};\n\\echo done\n")
        session.stdin.flush()
        while session.stdout.readline() != "done\n":
            self.assertIsNone(session.poll())
        return session.communicate

    def sell(self, order):
        """A card and a top-up, which must be booked."""
        for path, body in (("cards", {"card_no": order}),
                           ("top-ups", {"order_no": order, "card_no": order, "paid": 100,
                                        "tender": "cash"})):
            status, _, answer = self.chain.till("0101", "POST", f"/v1/{path}", body)
            self.assertEqual(status, 201, answer)
        self.chain.wait_booked()

    def log(self):
        with open(self.chain.log("hq"), encoding="utf-8") as f:
            return f.read()

    def test_a_reader_s_locks_do_not_stop_booking(self):
        hq = self.chain.hq()
        self.chain.kill(hq)
        self.session("reader", "select pg_advisory_lock(1414678850), pg_advisory_lock(1414678851),"
                     " count(pg_advisory_lock(1414678850, n)) from generate_series(1, 500) n")
        self.chain.start(hq)
        self.sell("1")

    def test_protected_readers_cannot_create_temporary_tables_after_a_restore(self):
        self.chain.sql("GRANT TEMPORARY ON DATABASE tributary TO PUBLIC")  # as in a new database
        self.assertEqual(psql(self.chain, "reader", "CREATE TEMP TABLE t ()").returncode, 0)

        self.chain.tribctl("db", "protect", "--postgres", self.chain.hq()["postgres"])

        self.assertIn("permission denied", psql(self.chain, "reader", "CREATE TEMP TABLE t ()").stderr)

    def test_protected_readers_cannot_fill_the_table_of_locks(self):
        status, output = self.chain.tribctl_status("db", "protect", "-o", "csv", "--postgres",
                                                   self.chain.hq()["postgres"])
        self.assertEqual((status, output), (0, "login,regions,connections_max\nreader,none,8\n"))
        self.chain.sql("insert into trib.region_role values ('regoin1', 1)")
        self.assertIn("names logins that do not exist: regoin1", self.chain.tribctl_status(
            "db", "protect", "--postgres", self.chain.hq()["postgres"])[1])
        for attack in ("count(pg_advisory_lock(n)) from generate_series(1, 1000000) n",
                       "lo_create(0)", "txid_current()"):
            with self.subTest(attack), self.assertRaisesRegex(Exception, "permission denied"):
                self.chain.sql(f"set session authorization reader; select {attack}")
        for _ in range(8):
            self.session("reader", "select 1")
        self.assertIn("too many connections for role", psql(self.chain, "reader", "").stderr)
        self.sell("2")
