"""The tier review of accounts with 10 entries and with 1,000.

An account has one entry on each of so many days, and one entry in twenty is a refund. In each round, every account of
one group gets a sale. The tier review waits until ingest and the reports' sums are done with these sales, so the CPU
time of trib-hq and of its PostgreSQL processes is then that of the review alone. The 33 rounds include one that
writes each whole history again. Each round has other short histories, so that they stay short.
"""

import collections
import itertools

from bench import BenchError, Result, load_harness, say
from hq_alone import HqAlone

RULES = {"name": "tiers", "account_types": [{"name": "default"}],
         "tiers": [{"name": name, "reach": {"spent": fen, "days": 365}, "days": 365}
                   for name, fen in (("silver", 2000), ("gold", 100000), ("platinum", 9000000))]}
SHORT = 10


class Trade:
    """A store with a hand-written journal, and the measurements of HQ."""

    def __init__(self, harness, chain):
        import hostile  # pylint: disable=import-outside-toplevel

        self.harness, self.chain, self.today = harness, chain, hostile.DAY
        self.store = hostile.HostileStore(chain, hostile.FakeRelay(chain), "0101")
        self.store.relay.hq.close()

    def book(self):
        """Books all entries, and waits until the reports' sums have them."""
        self.store.book_rest(self.chain)
        self.harness.wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.report_backlog"), 3600, every=0.1)

    def write_histories(self, lengths):
        """`lengths` has the number of entries for each card."""
        last_sale = {}
        for ago in range(max(lengths.values()), 0, -1):
            self.store.header.update(business_day=self.today - ago, wall_ms=(self.today - ago) * 86400000)
            for card in (card for card, n in lengths.items() if n >= ago):
                if lengths[card] == ago:
                    self.store.open(card)
                elif ago % 20 == 5:
                    self.store.cash_back(card, last_sale[card], 100)
                else:
                    last_sale[card] = self.store.sale(card, 1000 + ago)
        self.store.header.clear()

    def cpu_seconds(self, pids):
        return sum(map(HqAlone.cpu_seconds, pids))

    def measure(self, act):
        """Returns the CPU seconds of `act`, and those of the tier review that follows it."""
        from tier_rules import wait_reviewed  # pylint: disable=import-outside-toplevel

        wait_reviewed(self.chain, 3600)
        pids = [self.chain.process("hq").pid, *(pid for pid, in self.chain.sql(
            "SELECT pid FROM pg_stat_activity WHERE application_name LIKE 'trib-hq%'"))]
        with self.chain.locked("trib.tier_review_due"):
            began = self.cpu_seconds(pids)
            act()
            between = self.cpu_seconds(pids)
        wait_reviewed(self.chain, 3600)
        return between - began, self.cpu_seconds(pids) - between

    def sell(self, cards):
        for card in cards:
            self.store.sale(card, 1000)
        self.book()


def run(programs, directory, is_quick):
    """Returns the results."""
    harness = load_harness(programs)
    from tier_rules import publish  # pylint: disable=import-outside-toplevel

    size, long, n_rounds = (20, 100, 2) if is_quick else (100, 1000, 33)
    numbers = (f"63{n:08}" for n in itertools.count())
    long_cards, *short_groups = (list(itertools.islice(numbers, size)) for _ in range(n_rounds + 1))
    result = Result("tiers", f"CPU time for each account that has a new sale, in groups of {size}",
                    ("entries", "tier review µs", "ingest and reports µs", "first review µs"))
    with harness.Chain(stores=1, regions=1) as chain:
        publish(chain, RULES)
        chain.kill(chain.store("0101"))
        chain.kill(chain.relay(1))
        trade = Trade(harness, chain)
        trade.write_histories({card: long for card in long_cards} |
                              {card: SHORT for group in short_groups for card in group})
        trade.book()
        say("the histories are booked")
        rest, review, first = (collections.Counter() for _ in range(3))
        for short_cards in short_groups:
            for n, cards in ((SHORT, short_cards), (long, long_cards)):
                seconds = trade.measure(lambda c=cards: trade.sell(c))
                rest[n] += seconds[0] / n_rounds
                review[n] += seconds[1] / n_rounds
        if chain.tribctl_status("books", "check", "--full")[0] != 0 or chain.sql("SELECT 1 FROM trib.quarantine"):
            raise BenchError("the books differ, or have entries in quarantine")
        chain.sql("DELETE FROM trib.tier_history")
        for n, cards in ((SHORT, short_groups[0]), (long, long_cards)):
            first[n] = trade.measure(lambda c=cards: trade.sell(c))[1]
            result.row(f"{n:,}", *(seconds[n] / size * 1e6 for seconds in (review, rest, first)))
        result.target(f"a review of {long:,} entries against one of {SHORT}", review[long] / review[SHORT], " times",
                      2, 2)
    return [result]
