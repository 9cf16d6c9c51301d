"""HQ grants no more for a member code than MC2 to MC4 allow, whatever a host sends. The tests play the relay, and
stolen hosts that sign well."""

import base64
import struct
import time

import pytest

import wire
from clock_chain import ClockChain
from harness import wait_until
from member_code_case import HQ_TAG, PIN, STORE_TAG, ZEROS, MemberCodes, avoid_midnight, forge_code, format_code
from wants_case import LIMIT, SHORT, Store, WantsCase

RIGHT, WRONG, REFUSED, USED_UP = 1, 2, 4, 5
GRANTED = "granted"


class HqClockChain(ClockChain):
    def has_fake_clock(self, name):
        return name == "hq"


@pytest.mark.slow
class StolenHosts(MemberCodes, WantsCase):
    """Each test has a card of `a` with a PIN, and ¥1,000 in the pool."""

    @classmethod
    def new_chain(cls):
        return HqClockChain(stores=4, regions=1)

    @classmethod
    def prepare(cls):
        cls.enroll_crm()
        cls.chain.set_quota("refilled", 0)
        cls.verifier = wire.verifier_of(PIN)

    def setUp(self):
        avoid_midnight()
        super().setUp()
        self.open(100000)

    def open(self, paid):
        self.card = f"card{self.a.log.end}"
        raw = self.a.account(self.card)
        self.account = base64.b32encode(raw).decode().rstrip("=").lower()
        self.a.open(self.card, has_pin=True, pin_sealed=wire.seal_for(self.relay.hq_key.public, raw + self.verifier))
        self.lot = self.a.top_up(self.card, paid)
        self.a.give_back(self.card, self.lot, paid)
        self.a.sync()

    def send(self, store, code, shortfall, order="1", amount=None, ttl=60000, **more):
        sealed = wire.seal_for(self.relay.hq_key.public, store.account(self.card) + struct.pack(
            "<QQ64s", store.node, store.last_want + 1, code.encode()))
        return store.want(self.card, shortfall, ttl, code=sealed, code_order=order, is_pin_open=True,
                          code_amount=shortfall if amount is None else amount, **more)

    def result(self, store, want):
        """GRANTED, or what HQ says of the code."""
        self.relay.pump(lambda: want in store.ends or any(m.grant.want == want for m in store.messages), "an end", 90)
        return store.ends[want].pin if want in store.ends else GRANTED

    def ask(self, store, *args, **more):
        return self.result(store, self.send(store, *args, **more))

    def test_case_8_a_hosts_own_key_gets_no_grant(self):
        forged = forge_code(self.chain, self.chain.store("0101"), self.account)

        self.assertEqual([self.ask(store, forged, 100) for store in (self.a, self.b)], [WRONG, WRONG])
        self.assertEqual(self.under_way(self.card), 0)

    def test_a_stolen_host_takes_nothing_by_changing_a_real_code(self):
        others = self.code_of(self.account)
        self.open(100000)
        real, for_pin = self.code_of(self.account), self.code_of(self.account, "new_pin")
        later = format_code(self.account, int(time.time()) + 60, int(real[HQ_TAG]))
        moved = real[:41] + others[41:]
        swapped = real[:48] + real[STORE_TAG] + real[HQ_TAG]

        found = [self.ask(self.a, code, 100) for code in (later, moved, swapped, "99" + for_pin[2:], for_pin, others)]

        self.assertEqual(found, [WRONG] * 4 + [REFUSED] * 2)
        self.assertEqual(self.under_way(self.card), 0)

    def test_a_stolen_host_gets_the_limit_for_real_codes_whatever_amount_it_reports(self):
        code = self.code_of(self.account)

        whole_lot = self.ask(self.b, code, 1, lot=self.lot)
        too_much = self.ask(self.b, code, 20001, amount=0, takes_less=True)
        wants = [self.send(self.b, code, 5000, amount=0) for _ in range(6)]
        found = [self.result(self.b, want) for want in wants]

        self.assertEqual((whole_lot, too_much), (REFUSED, USED_UP))
        self.assertCountEqual(found, [GRANTED] * 4 + [USED_UP] * 2)
        self.assertEqual(self.ask(self.c, self.code_of(self.account), 1, amount=0), USED_UP)
        self.assertEqual(self.under_way(self.card), 20000)

    def test_a_real_code_makes_a_stolen_host_the_usual_store_within_its_quotas(self):
        thief = Store(self.chain, self.relay, "0104")
        type(self).stores += (thief,)
        for quota in "refilled", "fetched":
            self.chain.set_quota(quota, 30000, "0104")
        self.assertEqual(self.ask(thief, self.code_of(self.account), 2), GRANTED)
        thief.apply()

        for _ in range(2):
            thief.sale(self.card, 1, self.lot)
        thief.sync()
        wait_until(lambda: self.report_health() or self.under_way(self.card), every=0.3)
        reserve = thief.verdict(thief.want(self.card, 1, 60000, lot=self.lot))

        self.assertEqual((self.under_way(self.card), reserve.code), (30000, LIMIT))

    def test_two_orders_that_wait_for_value_cannot_both_use_the_limit(self):
        self.open(100)
        codes = [self.code_of(self.account) for _ in range(2)]
        wants = [(store, self.send(store, code, 15000)) for store, code in zip((self.b, self.c), codes)]
        checked = f"SELECT 1 FROM trib.code_use WHERE account = trib.parse_account('{self.account}')"
        self.relay.pump(lambda: len(self.chain.sql(checked)) == 2, "both codes are checked")

        self.a.give_back(self.card, self.a.top_up(self.card, 50000), 50000)
        self.a.sync()

        self.assertCountEqual([self.result(*want) for want in wants], [GRANTED, USED_UP])
        self.assertEqual(self.under_way(self.card), 15000)

    def test_a_grant_that_the_database_refuses_once_is_retried_and_counts_once(self):
        self.chain.sql("CREATE SEQUENCE tries; CREATE FUNCTION refuse_once() RETURNS trigger LANGUAGE plpgsql AS $$"
                       " BEGIN PERFORM trib.refuse('not now') WHERE nextval('public.tries') = 1; RETURN NEW; END $$;"
                       " CREATE TRIGGER once BEFORE INSERT ON trib.transit FOR EACH ROW EXECUTE FUNCTION refuse_once()")
        self.addCleanup(self.chain.sql, "DROP FUNCTION refuse_once() CASCADE")

        results = [self.ask(self.b, self.code_of(self.account), fen, str(fen)) for fen in (15000, 5000, 1)]

        self.assertEqual(results, [GRANTED, GRANTED, USED_UP])
        self.assertEqual(self.under_way(self.card), 20000)
        self.assertEqual(self.chain.sql("SELECT last_value FROM tries"), [["3"]])

    def test_an_order_that_gets_no_grant_uses_none_of_the_limit(self):
        self.open(10000)

        short = self.b.verdict(self.send(self.b, self.code_of(self.account), 15000, ttl=0))

        self.assertEqual((short.code, short.pin), (SHORT, RIGHT))
        self.assertEqual(self.ask(self.b, self.code_of(self.account), 10000, "2"), GRANTED)

    def test_a_question_binds_the_code_and_counts_also_after_a_kill(self):
        code = self.code_of(self.account)
        self.assertEqual(self.ask(self.b, code, 0, amount=15000), RIGHT)

        self.restart_hq()

        self.assertEqual([self.ask(self.b, code, 0, amount=15000), self.ask(self.b, code, 1, "2"),
                          self.ask(self.c, code, 1)], [RIGHT, USED_UP, USED_UP])
        code = self.code_of(self.account)
        self.assertEqual([self.ask(self.c, code, 1, amount=fen) for fen in (5001, 5000)], [USED_UP, GRANTED])

    def test_another_day_has_its_own_limit_and_old_uses_are_deleted(self):
        for days in (1, 1, 32):  # the code of a queued order may come a month late
            self.chain.sql(f"UPDATE trib.code_use SET day = day - {days}"
                           f" WHERE account = trib.parse_account('{self.account}')")
            self.assertEqual(self.ask(self.b, self.code_of(self.account), 20000), GRANTED)

        self.assertEqual(self.chain.sql("SELECT trib.chain_today() - min(day) FROM trib.code_use"), [["32"]])

    def test_a_screenshot_takes_nothing_after_5_minutes(self):
        code = self.code_of(self.account)
        self.addCleanup(self.chain.set_clock, "hq", 0)

        self.chain.set_clock("hq", 301)
        self.report_health()

        self.assertEqual(self.ask(self.b, code, 100), REFUSED)
        self.assertEqual(self.ask(self.b, self.code_of(self.account), 100), GRANTED)

    def test_a_pass_ends_after_180_days(self):
        self.addCleanup(self.chain.set_clock, "hq", 0)
        results = []

        for age_s in 180 * 86400 - 600, 180 * 86400:
            self.chain.set_clock("hq", -age_s)
            self.pass_of(self.account)
            self.chain.set_clock("hq", 0)
            results.append(self.ask_for_code(self.account)["result"])

        self.assertEqual(results, ["ok", "pass_ended"])

    def test_only_fresh_wrong_tags_count_and_they_lock_no_pin(self):
        self.chain.set_quota("wrong_pins", 6, "0103")
        self.addCleanup(self.chain.set_quota, "wrong_pins", "default", "0103")
        now, code = int(time.time()), self.code_of(self.account)
        uncounted = [code[:48] + 2 * ZEROS, format_code(self.account, now - 3600, 1), code]

        found = [self.ask(self.c, x, 100) for x in uncounted + [format_code(self.account, now, 1)] * 7 + [code]]

        self.assertEqual(found, [REFUSED, REFUSED, GRANTED] + [WRONG] * 6 + [REFUSED] * 2)
        self.assertEqual(self.chain.sql("SELECT store FROM book.exception WHERE kind = 'pins_guessed'"), [["0103"]])
        self.pass_of(self.account)
        self.assertEqual(self.ask(self.b, self.code_of(self.account), 100), GRANTED)
