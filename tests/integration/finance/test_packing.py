"""Packing the logs of past days loses nothing, and the proof, ingest and relays work with the packed rows (B200 to
B202). Most tests pack by SQL, as if today were over. One lets trib-hq do it, and kills it in each step."""

import contextlib
import itertools
import os
import pathlib
import shutil
import unittest

import pytest

from clock_chain import ClockChain
from harness import TOP, Chain, http, wait_until
from hq_link_case import Lock
from outputs import answer_in

MESSAGES = """
    SELECT store, incarnation, seq, bytes FROM trib.down_log
    UNION ALL
    SELECT store, incarnation, last_seq - cardinality(messages) + n, bytes
    FROM trib.packed_down_log, unnest(messages) WITH ORDINALITY AS m(bytes, n)
    ORDER BY 1, 2, 3"""
BOOKINGS = "SELECT * FROM trib.bookings_after(0) ORDER BY no"
LAST_HEADS = """
    SELECT DISTINCT ON (store, incarnation) *
    FROM (SELECT * FROM trib.signed_head UNION ALL SELECT * FROM trib.packed_head) h
    ORDER BY store, incarnation, seq DESC"""
SECOND = "(SELECT store FROM trib.store WHERE code = '0102')"
numbers = itertools.count(1)


class Trading:
    """Store 0101 sells cards, and 0102 takes them."""

    def till(self, code, path, **body):
        status, _, answer = self.chain.till(code, "POST", f"/v1/{path}", body)
        self.assertEqual(status, 201, answer)

    def trade(self, n_cards):
        for _ in range(n_cards):
            card = f"6000{next(numbers):06}"
            self.till("0101", "cards", card_no=card)
            self.till("0101", "top-ups", card_no=card, order_no=f"t{card}", paid=5000, tender="cash")
            self.chain.wait_booked()
            self.till("0102", "sales", card_no=card, order_no=f"s{card}", amount=700)
        self.chain.wait_at_rest()

    def check(self, *options):
        return answer_in(self.chain.tribctl_status("-o", "json", "books", "check", *options)[1])

    def number(self, query):
        return int(self.chain.sql(query)[0][0])

    def assert_kept(self, before, query):
        """HQ may have added rows meanwhile."""
        after = self.chain.sql(query)
        self.assertEqual([row for row in before if after.count(row) != 1], [])


@pytest.mark.extended
class Packed(Trading, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=2, regions=1, online_wait_ms=10000,
                                                rules=os.path.join(TOP, "deploy/examples/rules/autumn.json")))

    def setUp(self):
        self.trade(3)

    def pack(self, before="", after=""):
        """Run one pass. Returns the rows of `after`, which runs in the same transaction, as `before` does."""
        return self.chain.sql(f"""BEGIN; {before};
            UPDATE trib.packing SET packed_until = NULL;
            DO $$ BEGIN WHILE trib.pack_logs(current_date + 3) LOOP END LOOP; END $$;
            {after}; COMMIT""")

    def wait_spooled(self):
        """Wait until the relay has both down logs. It has then verified their hash chains and signatures."""
        relay = self.chain.relay(1)
        ends = {store["store"]: store["down_seq"] for store in self.chain.tribctl("store", "list")}

        def has_all():
            stores = http(f"{relay['url']}/v1/health", "GET", relay["token"])[2]["stores"]
            return len(stores) == 2 and all(store["down_seq"] >= ends[store["store"]] for store in stores)
        wait_until(has_all, what="the relay has all messages, which")

    @pytest.mark.quick
    def test_nothing_is_lost_and_the_daily_proof_continues(self):
        self.assertEqual(self.check()["differences"], [])
        self.trade(2)
        before = {query: self.chain.sql(query) for query in (MESSAGES, BOOKINGS, LAST_HEADS)}
        self.chain.wait_at_rest()
        loose = self.chain.sql("SELECT store, seq FROM trib.down_log WHERE part IS NOT NULL")

        self.pack()

        for query, rows in before.items():
            self.assert_kept(rows, query)
        self.assertNotEqual(loose, [])
        self.assert_kept(loose, "SELECT store, seq FROM trib.down_log")
        for store, _, seq, _ in before[LAST_HEADS]:
            self.assertEqual(self.chain.sql(f"SELECT seq FROM trib.signed_head WHERE store = {store} AND seq <= {seq}"),
                             [])
        self.assertGreaterEqual(self.number("SELECT min(no) FROM trib.booking"), int(before[BOOKINGS][-1][0]))
        daily, full = self.check(), self.check("--full")
        self.assertEqual((daily["differences"], daily.get("full_because"), daily["unsigned"]), ([], None, 0))
        self.assertEqual((full["differences"], full["unsigned"]), ([], 0))

    def test_a_changed_byte_is_found_in_each_packed_table(self):
        self.chain.wait_at_rest()
        self.pack()
        last = {"packed_head": f"store = {SECOND} AND seq = (SELECT max(seq) FROM trib.packed_head"
                               f" WHERE store = {SECOND})",
                "packed_down_log": f"store = {SECOND} AND last_seq = (SELECT max(last_seq) FROM trib.packed_down_log"
                                   f" WHERE store = {SECOND} AND cardinality(messages) > 1)",
                "packed_booking": "last_no = (SELECT max(last_no) FROM trib.packed_booking)"}
        flip = "{0} = set_byte({0}, length({0}) - 1, get_byte({0}, length({0}) - 1) # 1)".format
        for table, change, undo, check in (
                ("packed_head", flip("signed"), None, "signature"),
                ("packed_down_log", flip("messages[1]"), None, "down_log"),
                ("packed_down_log", flip("head"), None, "down_log"),
                ("packed_down_log", flip("signed"), None, "signature"),
                ("packed_booking", "counts[1] = counts[1] # 2", None, "booking"),
                ("packed_booking", "ats[1] = ats[1] + '1 us'", "ats[1] = ats[1] - '1 us'::interval", "booking")):
            with self.subTest(change=change):
                self.chain.sql(f"UPDATE trib.{table} SET {change} WHERE {last[table]}")
                found = self.check("--full")["differences"]
                self.chain.sql(f"UPDATE trib.{table} SET {undo or change} WHERE {last[table]}")

                self.assertIn(check, [difference["check"] for difference in found])
        self.assertEqual(self.check("--full")["differences"], [])

    def test_an_empty_relay_gets_the_packed_messages(self):
        self.pack()
        self.trade(1)
        relay = self.chain.relay(1)

        self.chain.kill(relay)
        for path in pathlib.Path(relay["data"]).glob("spool.db*"):
            path.unlink()
        self.chain.start(relay)

        self.wait_spooled()
        self.chain.wait_healed(relay)
        self.assertEqual(self.check("--full")["differences"], [])

    def test_a_relay_that_has_half_of_a_packed_row_gets_the_rest(self):
        relay = self.chain.relay(1)
        self.chain.kill(relay)
        old = shutil.copytree(relay["data"], os.path.join(self.chain.dir, "old-relay"))
        self.chain.start(relay)
        self.chain.wait_healed(relay)
        had = self.number(f"SELECT down_seq FROM trib.incarnation WHERE store = {SECOND}")
        self.trade(2)
        self.pack()
        self.assertEqual(self.number(f"SELECT count(*) FROM trib.packed_down_log WHERE store = {SECOND}"
                                     f" AND last_seq - cardinality(messages) < {had} AND {had} < last_seq"), 1)

        self.chain.kill(relay)
        shutil.rmtree(relay["data"])
        os.rename(old, relay["data"])
        self.chain.start(relay)

        self.wait_spooled()
        self.chain.wait_healed(relay)
        self.trade(1)

    def test_rows_that_others_still_read_are_not_packed(self):
        self.chain.wait_at_rest()
        self.pack()
        self.trade(3)
        booking = self.number("SELECT max(no) - 3 FROM trib.booking")
        seq = self.number(f"SELECT down_seq FROM trib.incarnation WHERE store = {SECOND}")

        left = self.pack(
            f"""UPDATE trib.tier_review SET asked = 'x', booking = {booking};
            UPDATE trib.reported_status SET down_applied = {seq - 1} WHERE store = {SECOND};
            INSERT INTO trib.redo (store, incarnation, seq, at_ms, account)
            VALUES ({SECOND}, 1, {seq - 2}, 0, gen_random_uuid())""",
            f"""SELECT min(no) FROM trib.booking;
            SELECT seq FROM trib.down_log WHERE store = {SECOND} AND part IS NULL AND seq <= {seq} ORDER BY 1;
            ROLLBACK; BEGIN""")

        self.assertEqual(left, [[str(booking + 1)], [str(seq - 2)], [str(seq)]])

    def test_ingest_judges_dates_as_before(self):
        """Each message gets another time, and each third is not verified. For each message that an entry may cover, the
        query counts how many of 200 dates ingest refuses (G16)."""
        arrange = f"""
            UPDATE trib.incarnation SET covered_seq = 0 WHERE store = {SECOND};
            UPDATE trib.down_log SET at = now() - (200 - seq) * interval '1 day', is_time_verified = seq % 3 > 0;
            CREATE FUNCTION pg_temp.is_refused(covered bigint, days integer) RETURNS boolean LANGUAGE plpgsql AS $$
            BEGIN
                PERFORM trib.check_date({SECOND}, 1, covered, (extract(epoch FROM now()) * 1000)::bigint
                    - days * 86400000::bigint - 1000);
                RETURN false;
            EXCEPTION WHEN SQLSTATE 'TB002' THEN
                RETURN true;
            END $$;
            CREATE TEMP VIEW judged AS
            SELECT covered, count(*) FILTER (WHERE pg_temp.is_refused(covered, days)) AS refused
            FROM generate_series(0, (SELECT down_seq FROM trib.incarnation WHERE store = {SECOND})) covered,
                generate_series(1, 200) days
            GROUP BY covered;
            CREATE TEMP TABLE before AS SELECT * FROM judged"""

        (n_different, n_results, n_loose), = self.pack(arrange, f"""
            SELECT (SELECT count(*) FROM (TABLE before EXCEPT TABLE judged) d),
                (SELECT count(DISTINCT refused) FROM before),
                (SELECT count(*) FROM trib.down_log JOIN trib.incarnation_status USING (store, incarnation)
                    WHERE store = {SECOND} AND part IS NULL AND seq <= down_applied);
            ROLLBACK; BEGIN""")

        self.assertEqual((n_different, n_loose), ("0", "0"))
        self.assertGreater(int(n_results), 2)

    def test_large_logs_are_packed_into_bounded_rows(self):
        fill = """
            INSERT INTO trib.signed_head SELECT 0, 1, seq, '' FROM generate_series(1, 1500) seq;
            INSERT INTO trib.down_log (store, incarnation, seq, bytes, head, signed)
            SELECT 0, 1, seq, repeat('a', CASE WHEN seq = 305 THEN 9000 WHEN seq > 300 THEN 3000 ELSE 10 END)::bytea,
                '', ''
            FROM generate_series(1, 308) seq;
            INSERT INTO trib.reported_status (store, incarnation, down_applied) VALUES (0, 1, 308)"""

        rows = self.pack(fill, """
            SELECT array_agg(seq ORDER BY seq) FROM trib.packed_head WHERE store = 0;
            SELECT array_agg(last_seq ORDER BY last_seq) FROM trib.packed_down_log WHERE store = 0;
            ROLLBACK; BEGIN""")

        self.assertEqual(rows, [["{512,1024,1500}"], ["{200,302,304,305,307,308}"]])


@pytest.mark.extended
class Worker(Trading, unittest.TestCase):
    def test_hq_catches_up_by_itself_though_it_is_killed_in_each_step(self):
        """A trigger on each packed table waits for a lock, so each step stops between its writes and its commit."""
        self.chain = chain = self.enterContext(ClockChain(stores=2, regions=1, online_wait_ms=10000))
        self.trade(5)
        before = {query: chain.sql(query) for query in (MESSAGES, BOOKINGS, LAST_HEADS)}
        tables = ("packed_down_log", "packed_head", "packed_booking")
        chain.sql("""CREATE FUNCTION trib.wait() RETURNS trigger LANGUAGE plpgsql AS $$
            BEGIN EXECUTE format('LOCK trib.after_%s', TG_TABLE_NAME); RETURN NULL; END $$;""" + "".join(
                f"CREATE TABLE trib.after_{table} ();"
                f"CREATE TRIGGER wait AFTER INSERT ON trib.{table} FOR EACH ROW EXECUTE FUNCTION trib.wait();"
                for table in tables))

        with contextlib.ExitStack() as locks:
            held = {table: locks.enter_context(contextlib.ExitStack()) for table in tables}
            for table, lock in held.items():
                lock.enter_context(Lock(chain, f"after_{table}"))
            for name in ("postgres", *(node["name"] for node in chain.nodes())):
                chain.set_clock(name, 4 * 86400)
            chain.kill(chain.hq())
            for table, lock in held.items():
                chain.start(chain.hq())
                waiting = f"FROM pg_locks WHERE relation = 'trib.after_{table}'::regclass AND NOT granted"
                wait_until(lambda: chain.sql(f"SELECT 1 {waiting}"), 120, f"HQ writes {table}, which")
                chain.kill(chain.hq())
                if table != tables[-1]:  # it would wait for the next lock, and keep the books locked
                    chain.sql(f"SELECT pg_terminate_backend(pid, 60000) {waiting}")
                lock.close()
        chain.start(chain.hq())
        wait_until(lambda: chain.sql("SELECT 1 FROM trib.packing WHERE packed_until IS NOT NULL"), 120)

        for query, rows in before.items():
            self.assert_kept(rows, query)
        for table in tables:
            self.assertGreater(self.number(f"SELECT count(*) FROM trib.{table}"), 0)
        self.assertEqual(self.check("--full")["differences"], [])
        self.trade(1)


if __name__ == "__main__":
    unittest.main()
