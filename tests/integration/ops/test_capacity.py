"""What happens near and at each limit of a chain. The tests move the books there by SQL."""

import contextlib
import os
import re
import sqlite3
import struct
import unittest

import pytest

from cards_case import CardsCase
from doctor_case import Examining
from harness import Chain, http, wait_until
from hq_link_case import Relay, enroll

OF_0101 = "store = (SELECT store FROM trib.store WHERE code = '0101')"


@contextlib.contextmanager
def stopped_hq(chain):
    chain.kill(chain.hq())
    yield
    chain.start(chain.hq())


@pytest.mark.extended
class HqSeq(CardsCase):
    """HQ's own journal grows beyond 2^32 entries. Nobody can write so many in a test. So the journal skips them, and
    the saved proof is told that it has proved them."""

    def end(self):
        (seq, head), = self.chain.sql("SELECT booked_seq, encode(booked_head, 'hex') FROM trib.incarnation"
                                      " WHERE store = 0")
        return int(seq), bytes.fromhex(head)

    def skip_to(self, new_seq):
        self.chain.wait_at_rest(self.host, self.other)  # a refill after the check would move the journal's end
        self.chain.tribctl("books", "check")
        with stopped_hq(self.chain):
            seq, head = self.end()
            self.chain.sql(f"UPDATE trib.incarnation SET booked_seq = {new_seq} WHERE store = 0;"
                           f" UPDATE trib.report_cursor SET seq = {new_seq} WHERE store = 0")
            old, new = (struct.pack("=Q", n) + head for n in (seq, new_seq))
            with contextlib.closing(sqlite3.connect(os.path.join(self.chain.hq()["data"], "proof.db"))) as db, db:
                for key, packed in db.execute("SELECT key, value FROM kept").fetchall():
                    row = re.sub(rb"(?s)\0(.)", lambda m: bytes(m[1][0]), packed)  # as in proof_file.c
                    if old in row:
                        packed = re.sub(rb"\0{1,255}", lambda m: bytes([0, len(m[0])]), row.replace(old, new))
                        db.execute("UPDATE kept SET value = ? WHERE key = ?", (packed, key))

    def adjust(self, account, fen, balance):
        self.hq(f"accounts/{account}/adjust", 202, principal=fen)
        self.wait_balance(account, balance)

    def test_adjustments_and_imports_beyond_it_are_spent_refunded_and_proved(self):
        home, away = self.host, self.other
        card = self.booked_card(home, 100)
        account = self.account(card)
        self.adjust(account, 400, 500)
        self.skip_to(2**32 - 1)

        self.adjust(account, 1000, 1500)
        with stopped_hq(self.chain):
            pass
        self.adjust(account, 2000, 3500)
        imported = self.number()
        self.take({"card_no": imported, "store": home["store"], "principal": 700, "member": {"phone": "13800000001"}})
        self.chain.wait_at_rest(home, away)
        self.sell(away, card, 2500)
        self.sell(away, imported, 700)
        self.sell(home, card, 400)
        self.chain.wait_at_rest(home, away)
        activities = self.ask(home, "GET", f"accounts/{account}/activities")[1]["activities"]
        self.refund(home, next(x for x in activities if x["kind"] == "issued"), card_no=card)
        self.chain.wait_at_rest(home, away)

        self.assertEqual(self.balance(account)[0], 0)
        self.assertEqual(self.balance(self.account(imported))[0], 0)
        self.assertEqual(self.chain.sql("SELECT count(*) FROM trib.quarantine"), [["0"]])
        lots = self.chain.sql(f"SELECT DISTINCT lot FROM trib.holding WHERE lot BETWEEN {2**30} AND {2**32 - 1}")
        self.assertEqual(sorted(int(lot) for lot, in lots), [2**30 + 1, 2**30 + 2], "each has the id's old form")
        listed = self.at_hq("GET", f"journal/HQ?from={2**32 + 1}&limit=1")["items"]
        self.assertEqual([x["seq"] for x in listed], [2**32 + 1])
        proof = self.chain.tribctl("books", "check")
        self.assertEqual((proof["differences"], proof.get("full_because")), ([], None), proof)
        full = self.chain.tribctl("books", "check", "--full", statuses=(5,))
        self.assertEqual([(d["check"], d["found"]) for d in full["differences"]],
                         [("journal", "missing"), *[("booking", f"{2**32} to {2**32}")] * 2],
                         "the skipped entries, and the booking that follows them")


@pytest.mark.extended
class Limits(Examining):

    def post(self, path, **body):
        """The status, or the code of the error."""
        hq = self.chain.hq()
        status, _, self.answer = http(f"{hq['url']}/v1/{path}", "POST", hq["token"], {"reason": "test", **body})
        return self.answer["error"]["code"] if "error" in self.answer else status

    def limits(self, node):
        found = self.examine(f"--{node['section']}", node["url"], token=node.get("admin_token") or node["token"])
        return {code: f for code, f in found.items() if f["check"] == "limits"}

    def add_ended(self, first, last):
        """Add the ended incarnations `first` to `last` of a series that has 1000 for each store. Region 2 has the
        stores."""
        self.chain.sql(f"""
            INSERT INTO trib.store (store, code, region, entity, time_zone, cutoff_min, state)
            SELECT 1000 + n, 'X' || n, 2, 'x', 'UTC', 0, 'closed'
            FROM generate_series({first} / 1000, {last} / 1000) n
            ON CONFLICT DO NOTHING;
            INSERT INTO trib.incarnation (store, incarnation, state, certificate, sign_key, curve_key, booked_head,
                down_head, fenced_at)
            SELECT 1000 + n / 1000, 1 + n % 1000, 'ended', certificate, sha256(int4send(n)), sha256(int4send(-n)),
                booked_head, down_head, now()
            FROM generate_series({first}, {last}) n, trib.incarnation
            WHERE {OF_0101}""")

    @unittest.skipUnless(os.environ.get("TRIB_CHAIN_FULL"), "it loads 131,073 incarnations: set TRIB_CHAIN_FULL=1")
    def test_the_last_incarnation_enrols_the_next_is_refused_and_hq_starts_with_more(self):
        with Chain(stores=1, regions=1) as self.chain:
            chain = self.chain
            self.assertEqual(self.post("regions/2/enroll"), 201)
            codes = [self.post(f"stores/{store}/enroll", region=1) and self.answer["code"] for store in ("A", "B")]
            chain.kill(chain.relay(1))
            with stopped_hq(chain):
                self.add_ended(0, 131069)
            relay = Relay(chain, chain.relay(1))
            self.addCleanup(relay.hq.close)
            relay.hello()

            refused = [relay.send(enroll=enroll(code)) or relay.expect("enroll_reply", 30).refused for code in codes]

            self.assertEqual(refused, ["", "chain_full"])
            self.assertEqual(self.post("stores/C/enroll", region=1), "chain_full")
            self.assertIn("131,072", self.answer["error"]["message"]["en"])
            self.assertEqual(self.post("enrollments", stores=[{"store": "C", "region": 1}]), "chain_full")
            self.assertIn("131,072", chain.tribctl_status("store", "replace", "0101", "--yes", "--reason", "test")[1])
            self.assertEqual(chain.sql(f"SELECT state FROM trib.incarnation WHERE {OF_0101}"), [["active"]])

            with stopped_hq(chain):
                self.add_ended(131070, 131070)
            found = self.limits(chain.hq())
            self.assertEqual(found["limit_incarnations"]["found"], "连锁已有 131073 个代次，上限为 131072（100%）")
            self.assertEqual(found["limit_roster"]["where"], "2")

    def add_regions(self, last):
        self.chain.sql("INSERT INTO trib.region (region, name, state) SELECT n, n, 'new'"
                       f" FROM generate_series(1, {last}) n ON CONFLICT DO NOTHING")

    def test_the_doctor_warns_from_80_percent_on_and_the_limit_is_a_refusal(self):
        with Chain(stores=1, regions=1) as self.chain:
            chain = self.chain

            def use(regions, decisions, down_seq):
                with stopped_hq(chain):
                    self.add_regions(regions)
                    chain.sql(f"UPDATE trib.chain SET counted_decisions = {decisions}"
                              " - (SELECT booked_seq FROM trib.incarnation"
                              f" WHERE store = 0); UPDATE trib.incarnation SET down_seq = {down_seq} WHERE {OF_0101}")
                return {code: f.get("percent") for code, f in self.limits(chain.hq()).items()}

            account = chain.till("0101", "POST", "/v1/cards", {"card_no": "61000001"})[2]["account"]
            chain.wait_booked()
            self.assertEqual(self.limits(chain.relay(1)), {})
            chain.restart_with(chain.relay(1), "max_stores = 1")
            wait_until(lambda: "limit_relay" in self.limits(chain.relay(1)))
            chain.kill(chain.relay(1))
            self.assertEqual(use(204, 3435973835, 3435973835), {"limits_ok": None})
            self.assertEqual(use(205, 3435973836, 3435973836),
                             dict.fromkeys(("limit_regions", "limit_decisions", "limit_seq"), 80))

            use(257, 2**32 - 1, 1)

            self.assertEqual(self.post("regions/300/enroll"), "chain_full")
            self.assertIn("256 regions", self.answer["error"]["message"]["en"])
            self.assertEqual(self.post(f"accounts/{account}/adjust", principal=100), 202)
            wait_until(lambda: chain.sql("SELECT 1 FROM trib.proposal p WHERE p::text LIKE '%lot_numbers_used_up%'"))

    def test_a_store_has_at_most_1023_hosts(self):
        with Chain(stores=1, regions=1) as self.chain:
            self.chain.kill(self.chain.relay(1))
            with stopped_hq(self.chain):
                self.chain.sql(f"""
                    UPDATE trib.incarnation SET state = 'ended', fenced_at = now() WHERE {OF_0101};
                    INSERT INTO trib.incarnation (store, incarnation, state, certificate, sign_key, curve_key,
                        booked_head, down_head)
                    SELECT store, 1023, 'active', certificate, sha256('a'), sha256('b'), booked_head, down_head
                    FROM trib.incarnation
                    WHERE {OF_0101}""")

            said = self.chain.tribctl_status("store", "replace", "0101", "--yes", "--reason", "test")[1]

            self.assertIn("This store has had 1,023 hosts", said)
            self.assertEqual(self.limits(self.chain.hq())["limit_hosts"]["where"], "0101")
