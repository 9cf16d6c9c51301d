"""On random histories, the tiers that HQ decides from its tier histories equal those computed from the journal.

Three hand-written journals have two years of sales, top-ups, refunds and reversals, and some entries that HQ
quarantines. They are booked in rounds, so that most entries change a history that exists. One store is always a round
late. Accounts are merged meanwhile, and the rules change before the last round. The reference reads the entries' bytes,
and follows the rules guide day by day.

TRIB_TIER_HISTORIES=10000 is the large form. TRIB_TEST_SEED=7 runs another seed."""

import base64
import collections
import datetime
import json
import os
import random
import uuid

import pytest

from clock_host import CHINA
from harness import http, seeds, wait_until
from hostile import DAY, HostileCase
from tier_rules import publish, wait_reviewed
from wire import blake2b, entries

N_HISTORIES = int(os.environ.get("TRIB_TIER_HISTORIES", "200"))
N_ROUNDS, N_DAYS = 8, 720
TIERS = [{"name": "bronze", "reach": {"spent": 4000, "days": 200}, "days": 150},
         {"name": "regular", "reach": {"purchase_days": 3, "days": 200}, "days": 100},
         {"name": "saver", "reach": {"top_up": 6000, "days": 60}, "keep": {"spent": 1000, "days": 100}, "days": 100},
         {"name": "big", "reach": {"spent": 5000}, "keep": {"top_up": 3000}, "days": 120}]
FIRST_TIERS = [{"name": "bronze", "reach": {"spent": 9000, "days": 700}}]
PLAIN = {"name": "random", "account_types": [{"name": "default"}]}
EPOCH = datetime.date(1970, 1, 1)


def last_day_of(tier, receipts, today):
    """The last day of the tier that these receipts (day, what, net) give today, or None."""
    def holds(bound, day, term):
        (what, amount), = ((k, v) for k, v in bound.items() if k != "days")
        recent = [(d, net) for d, w, net in receipts
                  if day - bound.get("days", term) < d <= day and (w == "top_up") == (what == "top_up")]
        if what == "purchase_days":
            return len({d for d, _ in recent}) >= amount
        return (sum if "days" in bound else max)([0, *(net for _, net in recent)]) >= amount

    reach, term, until = tier["reach"], tier["days"], None
    days = {d for d, what, net in receipts
            if (what == "top_up") == ("top_up" in reach) and (net > 0 or "purchase_days" in reach)}
    for day in range(min(days, default=today), today + 1):
        if until is not None and until < day:
            alone = [d for d in days if "days" not in reach and until - term < d <= until and holds(reach, d, 1)]
            if holds(tier.get("keep", reach), until, term):
                until += term
            else:
                until = max(alone) + term if alone else None
        if until is None and day in days and holds(reach, day, 1):
            until = day + term
    return until


def receipts_of(journal, remaining):
    """{account: [(day, what, net)]} of the sales and top-ups that are not fully refunded."""
    refunded, receipts = collections.Counter(), collections.defaultdict(list)
    for e in journal:
        is_undo = e.HasField("reversal")
        for name in ("refund", "refund_top_up"):
            if (e.reversal if is_undo else e).HasField(name):
                body = getattr(e.reversal if is_undo else e, name)
                refunded[e.node, body.of_seq] += -body.amount if is_undo else body.amount
    for e in journal:
        what = e.WhichOneof("body")
        amount = e.sale.payable + e.top_up.paid
        if what in ("sale", "top_up") and refunded[e.node, e.seq] < amount:
            account = str(uuid.UUID(bytes=e.account))
            receipts[remaining.get(account, account)].append((e.business_day, what, amount - refunded[e.node, e.seq]))
    return receipts


class Writer:
    """Writes one store's random entries."""

    def __init__(self, store, prng):
        self.store, self.prng = store, prng
        self.rest = collections.defaultdict(dict)  # of each card: {seq: [lot or None, what can be refunded]}
        self.refunds = collections.defaultdict(list)
        self.regulars = ()  # cards that get no bad refund, which would quarantine hundreds of their later entries

    def write(self, card, day):
        store, prng = self.store, self.prng
        store.header.update(business_day=day, wall_ms=day * 86400000)
        refundable = [seq for seq, (_, rest) in self.rest[card].items() if rest > 0]
        draw, amount = prng.random(), prng.choice([1, 500, 1000, 1000, 2000, 5000, prng.randint(1, 6000)])
        if draw < 0.2 and refundable:
            self.refund(card, prng.choice(refundable), is_too_much=draw < 0.005 and card not in self.regulars)
        elif draw < 0.25 and self.refunds[card]:
            seq, body, effects = self.refunds[card].pop()
            store.undo(card, seq, body, effects)
            self.rest[card][body.of_seq][1] += body.amount
        elif draw > 0.8:
            lot = store.top_up(card, amount)
            self.rest[card][store.log.end] = [lot, amount]
        else:
            self.rest[card][store.sale(card, amount)] = [None, amount]

    def refund(self, card, of_seq, is_too_much):
        lot, rest = self.rest[card][of_seq]
        amount = rest + 1 if is_too_much else self.prng.choice([rest, self.prng.randint(1, rest)])
        if lot is None:
            self.refunds[card].append((*self.store.cash_back(card, of_seq, amount), []))
        else:
            back = entries().SliceEffect(lot=lot, unit=1, principal=amount, terms=self.store.terms[lot])
            self.refunds[card].append((*self.store.pay_back(card, lot, amount), [back]))
        self.rest[card][of_seq][1] -= amount


@pytest.mark.slow
@pytest.mark.seeded
@pytest.mark.timeout(max(600, N_HISTORIES // 5))
class Random(HostileCase):
    n_stores = 3
    journal = remaining = None  # the first test books the entries

    @classmethod
    def prepare(cls):
        publish(cls.chain, {**PLAIN, "tiers": FIRST_TIERS})

    def post(self, path, **body):
        hq = self.chain.hq()
        status, _, answer = http(f"{hq['url']}/v1/{path}", "POST", hq["token"], {**body, "reason": "a test"})
        self.assertLess(status, 300, answer)
        return answer

    def merge(self, gone, stays):
        gone, stays = (base64.b32encode(blake2b(card.encode(), 16, self.relay.account_key)).decode().rstrip("=")
                       for card in (gone, stays))
        self.post(f"accounts/{gone}/merge", into=stays)

    def publish_tiers(self):
        before, path = self.chain.sql("SELECT asked FROM trib.tier_review"), os.path.join(self.chain.dir, "other.json")
        with open(path, "w", encoding="ascii") as f:
            json.dump({**PLAIN, "tiers": TIERS}, f)
        self.chain.publish_rules(path)
        wait_until(lambda: self.chain.sql("SELECT asked FROM trib.tier_review") != before)

    def wait_summed(self):
        hq = self.chain.hq()
        http(f"{hq['url']}/v1/reports/sales", token=hq["token"], timeout=60)  # HQ then sums without its usual delay
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.report_backlog"), 600, every=0.2)

    def trade(self, prng):
        writers = [Writer(self.take(code), prng) for code in ("0101", "0102", "0103")]
        self.relay.hq.close()
        cards = [f"62{n:08}" for n in range(N_HISTORIES + N_HISTORIES // 25)]
        to_merge, visits = cards[N_HISTORIES:], collections.defaultdict(list)
        writers[0].store.header.update(business_day=DAY - N_DAYS, wall_ms=(DAY - N_DAYS) * 86400000)
        for card in cards:
            writers[0].store.open(card)
            for _ in range(prng.choice([1, 4, 8, 12, 40])):
                visits[DAY - prng.randint(1, N_DAYS)] += [(prng.choice(writers), card)] * prng.choice([1, 1, 2, 3])
        regulars = cards[0], to_merge[-2]  # these fill several rows of trib.account_sum
        for writer in writers:
            writer.regulars = regulars
        for card in regulars:
            for _ in range(350):
                visits[DAY - prng.randint(1, N_DAYS)].append((prng.choice(writers[1:]), card))
        for n in range(N_ROUNDS):
            late_end = writers[2].store.log.end
            for day in range(DAY - N_DAYS + n * N_DAYS // N_ROUNDS, DAY - N_DAYS + (n + 1) * N_DAYS // N_ROUNDS):
                for writer, card in visits[day]:
                    writer.write(card, day)
            if n == N_ROUNDS - 1:
                self.publish_tiers()
            for writer in writers:
                writer.store.book_rest(self.chain, late_end if writer is writers[2] else None)
            for card in to_merge[n::N_ROUNDS]:
                self.merge(card, prng.choice(cards[:N_HISTORIES]))
            self.wait_summed()  # one step for all rounds would neither extend a row of sums nor begin a second one
        writers[2].store.book_rest(self.chain)

    def setUp(self):
        if Random.journal is not None:
            return
        super().setUp()
        self.trade(random.Random(seeds()[0]))
        wait_reviewed(self.chain, 600)
        Random.remaining = dict(self.chain.sql(
            "SELECT account, merged_into FROM trib.account WHERE merged_into IS NOT NULL"))
        Random.journal = [entries().Entry.FromString(bytes.fromhex(x)) for x, in self.chain.sql(
            "SELECT encode(bytes, 'hex') FROM trib.entry LEFT JOIN trib.quarantine USING (store, incarnation, seq)"
            " WHERE store <> 0 AND reason IS NULL")]

    def test_the_visits_of_the_reports_equal_those_of_the_journal(self):
        """The reports' sums replace only the end of an account's days too."""
        expected = collections.defaultdict(lambda: [0, 0])
        for e in self.journal:
            account = str(uuid.UUID(bytes=e.account))
            visit = expected[self.remaining.get(account, account), str(e.node), str(e.business_day)]
            visit[0] += e.HasField("sale")
            visit[1] += e.sale.payable - e.refund.amount + e.reversal.refund.amount

        self.wait_summed()

        self.assertEqual({tuple(key): [int(orders), int(spend)] for *key, orders, spend in self.chain.sql(
            "SELECT account, store, day - date '1970-01-01', orders, spend FROM trib.account_visit WHERE rule = ''")},
            {key: visit for key, visit in expected.items() if visit != [0, 0]})
        self.assertEqual(self.chain.sql("""
            SELECT account, store, first_day, last_day, all_orders, all_spend, first_order, last_order, order_days,
                is_alone, is_alone_in_store
            FROM trib.account_sum
            EXCEPT
            SELECT account, store, min(day), max(day), sum(orders), sum(spend), min(day) FILTER (WHERE orders > 0),
                max(day) FILTER (WHERE orders > 0),
                coalesce(array_agg(day ORDER BY day) FILTER (WHERE orders > 0), '{}'),
                count(*) OVER (PARTITION BY account) = 1, count(*) OVER (PARTITION BY account, store) = 1
            FROM trib.account_visit v
            GROUP BY account, store, (
                SELECT min(until) FROM trib.account_sum WHERE (account, store) = (v.account, v.store) AND until >= day
            )"""), [])
        self.assertTrue(self.chain.sql("SELECT 1 FROM trib.account_sum WHERE NOT is_alone_in_store"))

    def test_the_active_accounts_of_each_period_and_store_equal_those_of_the_visits(self):
        self.wait_summed()

        for by in ("day", "week", "month", "store"):
            request = f"trib.read_report_request('{EPOCH + datetime.timedelta(DAY - 370)}'," \
                f" '{EPOCH + datetime.timedelta(DAY - 10)}', '{by}', NULL, NULL) r"
            expected = self.chain.sql(f"""
                SELECT key, count(*), count(*) FILTER (WHERE n_days > 1)
                FROM (SELECT trib.report_key(r, store, day) AS key, count(DISTINCT day) AS n_days
                    FROM {request}, trib.account_visit
                    WHERE orders > 0 AND day BETWEEN r.from_day AND r.to_day GROUP BY 1, account) a
                GROUP BY 1 ORDER BY 1""")
            self.assertTrue(expected)
            self.assertEqual(self.chain.sql(f"""
                SELECT key, sum(active), sum(repeating) FROM {request}, trib.active_counts(r, false)
                GROUP BY 1 ORDER BY 1"""), expected, by)

    def test_each_store_has_the_sums_of_its_months_except_the_latest(self):
        self.wait_summed()
        sums = """SELECT store, trib.period_start('month', day), sum(n1), sum(n2), sum(n4) FROM trib.report_sum s
            WHERE topic = 'sales' AND store > 0 AND {} GROUP BY 1, 2 ORDER BY 1, 2""".format

        self.assertEqual(self.chain.sql(sums("period = 'month'")), self.chain.sql(sums("""period = 'day' AND day < (
            SELECT trib.period_start('month', max(day)) FROM trib.report_sum
            WHERE topic IN ('sales', 'value') AND period = 'day' AND store = s.store)""")))

    def test_the_tiers_equal_those_of_the_journal(self):
        journal, receipts = self.journal, receipts_of(self.journal, self.remaining)

        def differences():
            today = (datetime.datetime.now(CHINA).date() - EPOCH).days
            for account, *found in self.chain.sql(
                    "SELECT account, tier, tier_until - date '1970-01-01' FROM trib.account"
                    " LEFT JOIN trib.tier_status USING (account)"):
                held = ([t["name"], str(until)] for t in reversed(TIERS)
                        if (until := last_day_of(t, receipts[account], today)))
                if found != (expected := next(held, ["", ""])):
                    yield account, expected, found

        # At midnight, HQ ends tiers within a minute.
        if datetime.datetime.now(CHINA).strftime("%H:%M") in ("23:59", "00:00", "00:01"):
            wait_until(lambda: not list(differences()), 180, every=1)
        else:
            self.assertEqual(list(differences()), [])
        self.assertEqual(self.chain.tribctl("books", "check", "--full")["differences"], [])
        tiers = dict(self.chain.sql("SELECT tier, count(*) FROM trib.account GROUP BY tier"))
        kinds = collections.Counter(e.WhichOneof("body") for e in journal)
        (n_quarantined,), = self.chain.sql("SELECT count(*) FROM trib.quarantine")
        print(f"{N_HISTORIES} histories; tiers {tiers}; entries {dict(kinds)}; in quarantine {n_quarantined}")
        self.assertEqual((len(tiers), len(kinds)), (len(TIERS) + 1, 6))
        self.assertTrue(0 < int(n_quarantined) < len(journal) / 10, n_quarantined)
