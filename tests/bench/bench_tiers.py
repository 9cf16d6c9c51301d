"""All of HQ's work for a sale, of accounts with 10 entries and with 1,000.

An account has one entry on each of so many days. One entry in eight is a top-up, which the next sales use up, and one
in twenty is a refund. Each round is a new day, on which every account of one group buys. It ends when the tier review,
the reports' sums and trib-crm have these sales. The 33 rounds include one that writes each whole tier history again.
Each round has other short histories, so that they stay short. No sale needs a grant.
"""

import collections
import itertools
import os

from bench import BenchError, Result, load_harness, say
from hq_alone import HqAlone

RULES = {"name": "tiers", "account_types": [{"name": "default"}],
         "tiers": [{"name": name, "reach": {"spent": fen, "days": 365}, "days": 365}
                   for name, fen in (("silver", 2000), ("gold", 100000), ("platinum", 9000000))]}
SHORT = 10
SIZE = "100,1000,33"  # or TRIB_BENCH_SIZE: accounts of a group, entries of a long history, and rounds
PARTS = ("trib-hq", "its PostgreSQL", "trib-crm with its PostgreSQL")
# HQ would pack a thousand old days during the rounds, which would hide a difference.
NO_PACKING = "CREATE OR REPLACE FUNCTION trib.is_packing_due(until date) RETURNS boolean LANGUAGE sql RETURN false"
IS_DONE = """SELECT 1 FROM crm.follower
    WHERE state = 'following' AND crm.backlog() = 0 AND NOT EXISTS (SELECT FROM trib.report_backlog)"""


class Trade:
    """A store with a hand-written journal, and the measurements of HQ."""

    def __init__(self, harness, chain):
        import hostile  # pylint: disable=import-outside-toplevel

        self.harness, self.chain, self.today = harness, chain, hostile.DAY
        self.store = hostile.HostileStore(chain, hostile.FakeRelay(chain), "0101")
        self.store.relay.hq.close()
        self.new_relay = hostile.FakeRelay
        self.lots = {}  # each card's newest one

    def wait(self):
        """Waits for the work that follows the booked entries. A report makes HQ sum at once."""
        from tier_rules import wait_reviewed  # pylint: disable=import-outside-toplevel

        wait_reviewed(self.chain, 3600)
        self.harness.http(f"{self.chain.hq()['url']}/v1/members/count", "GET", self.chain.hq()["token"])
        self.harness.wait_until(lambda: self.chain.sql(IS_DONE), 3600, every=0.1)

    def go_to(self, ago):
        self.store.header.update(business_day=self.today - ago, wall_ms=(self.today - ago) * 86400000)

    def write_histories(self, lengths, n_rounds):
        """`lengths` has the number of entries for each card. The last one is a top-up for the rounds."""
        last_sale, left = {}, collections.Counter()
        for ago in range(max(lengths.values()), 0, -1):
            self.go_to(n_rounds + ago)
            for card in (card for card, n in lengths.items() if n >= ago):
                if lengths[card] == ago:
                    self.store.open(card)
                elif ago % 8 == 1 or card not in self.lots:
                    left[card] = 1000 * n_rounds + 1 if ago == 1 else 15000
                    self.lots[card] = self.store.top_up(card, left[card])
                elif ago % 40 in (5, 29):
                    self.store.refund(card, last_sale[card], 100, self.lots[card])
                    left[card] += 100
                else:
                    fen = left[card] if ago % 8 == 2 else 1000 + ago
                    last_sale[card] = self.store.sale(card, fen, self.lots[card])
                    left[card] -= fen

    def cpu_seconds(self):
        """Returns {(one of PARTS, pid): seconds}."""
        processes = [(PARTS[0], self.chain.process("hq").pid), (PARTS[2], self.chain.process("crm").pid)]
        for name, pid in self.chain.sql("SELECT application_name, pid FROM pg_stat_activity"
                                        " WHERE datname = current_database() AND application_name LIKE 'trib-%'"):
            processes.append((PARTS[2 if "crm" in name else 1], pid))
        return collections.Counter({process: HqAlone.cpu_seconds(process[1]) for process in processes})

    def sell(self, cards, seconds):
        """Adds the CPU time of each part to `seconds`."""
        for card in cards:
            self.store.sale(card, 1000, self.lots[card])
        self.store.relay = self.new_relay(self.chain)  # HQ drops an idle link
        self.store.present()
        before = self.cpu_seconds()
        self.store.book(self.store.booked_seq + 1)
        self.wait()
        for (part, _), used in (self.cpu_seconds() - before).items():
            seconds[part] += used
        self.store.relay.hq.close()


def run(programs, directory, is_quick):
    """Returns the results."""
    harness = load_harness(programs)
    from tier_rules import publish  # pylint: disable=import-outside-toplevel

    size, long, n_rounds = map(int, os.environ.get("TRIB_BENCH_SIZE", "20,100,2" if is_quick else SIZE).split(","))
    numbers = (f"63{n:08}" for n in itertools.count())
    long_cards, *short_groups = (list(itertools.islice(numbers, size)) for _ in range(n_rounds + 1))
    result = Result("tiers", f"CPU time for each account that has a new sale, in groups of {size}",
                    ("entries", *(f"{part} µs" for part in (*PARTS, "all"))))
    with harness.Chain(stores=1, regions=1) as chain:
        publish(chain, RULES)
        chain.sql(NO_PACKING)
        chain.add_crm()
        chain.kill(chain.store("0101"))
        chain.kill(chain.relay(1))
        trade = Trade(harness, chain)
        trade.write_histories({card: long for card in long_cards} |
                              {card: SHORT for group in short_groups for card in group}, n_rounds)
        trade.store.book_rest(chain)
        trade.wait()
        chain.sql("VACUUM ANALYZE")
        say("the histories are booked")
        seconds = {SHORT: collections.Counter(), long: collections.Counter()}
        for i, short_cards in enumerate(short_groups):
            trade.go_to(n_rounds - i)
            # The day's first sales cost more, so the groups take turns.
            for n, cards in sorted(((SHORT, short_cards), (long, long_cards)), reverse=i % 2):
                trade.sell(cards, seconds[n])
        if chain.tribctl_status("books", "check", "--full")[0] != 0 or chain.sql("SELECT 1 FROM trib.quarantine"):
            raise BenchError("the books differ, or have entries in quarantine")
    for n, used in seconds.items():
        result.row(f"{n:,}", *(s / size / n_rounds * 1e6 for s in (*map(used.get, PARTS), used.total())))
    result.target(f"a sale after {long:,} entries against one after {SHORT}",
                  seconds[long].total() / seconds[SHORT].total(), " times", 1.3, 1.3)
    return [result]
