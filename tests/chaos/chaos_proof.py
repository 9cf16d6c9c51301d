"""Checks a chain after a chaos test: compares the tills' answers with the stores' journals and with HQ's books.

    proof = Proof(chain, tills)
    proof.check()       when all is booked; raises Lost or returns {"acknowledged", "found", ...}"""

import collections
import json

from chaos_tills import PATIENCE
from harness import http, wait_until

PAGE = 1000


class Lost(AssertionError):
    """Something that was acknowledged to a till is missing, wrong or there twice."""


class Proof:
    """Compares them. Each check reads only what is new since the last one."""

    def __init__(self, chain, tills):
        self.chain = chain
        self.tills = tills
        self.journals = collections.defaultdict(list)  # entries by store, in order
        self.booked = collections.defaultdict(list)

    def check(self):
        """Read what is new, and check all that must be true when everything is booked."""
        self.read()
        return self.judge()

    def judge(self):
        """Check what was read. Raises Lost, or returns the figures."""
        faults = []
        for store, entries in self.journals.items():
            if entries != self.booked[store]:
                faults.append(self.first_difference(store, entries, self.booked[store]))
        reported = [t for till in self.tills for t in till.reported]
        found = min(self.find(reported, self.journals, "journal", faults),
                    self.find(reported, self.booked, "books", faults))
        doubled = self.count_doubled(faults)
        self.find_unanswered(reported, faults)
        self.compare_values(faults)
        differences = self.check_books(faults)
        if faults:
            raise Lost("\n".join([f"{len(faults)} faults", *faults[:20]]))
        return {"acknowledged": len(reported), "found": found, "doubled": doubled,
                "entries": sum(map(len, self.journals.values())), "differences": differences}

    # Reading

    def read(self):
        """Read what is new in the journals and in the books."""
        for store in self.chain.stores():
            entries = self.journals[store["store"]]
            while True:
                status, _, answer = http(
                    f"{store['url']}/v1/journal?from={len(entries) + 1}&limit={PAGE}",
                    token=store["admin_token"], timeout=60)
                if status != 200:
                    raise Lost(f"{store['store']}: journal: {status} {answer}")
                entries += [(i["txn"], i["kind"], i["order_no"], i["amount"])
                            for i in answer["items"]]
                if not answer["items"]:
                    break
            booked = self.booked[store["store"]]
            # The store may have returned value meanwhile, by entries that are not booked yet.
            wait_until(lambda code=store["store"], end=len(entries): int(self.chain.sql(
                f"SELECT booked_seq FROM book.store_status WHERE store = '{code}'")[0][0]) >= end,
                       PATIENCE, f"{store['store']} is booked up to {len(entries)}, which")
            booked += [(txn, kind, order or None, int(amount or 0)) for txn, kind, order, amount in
                       self.chain.sql(
                           "SELECT store || '-' || incarnation || '-' || seq, kind, order_no, amount"
                           f" FROM book.journal_entry WHERE store = '{store['store']}'"
                           f" AND seq BETWEEN {len(booked) + 1} AND {len(entries)} ORDER BY incarnation, seq")]

    @staticmethod
    def first_difference(store, journal, booked):
        """Describe the first difference between two lists that must be equal."""
        for ours, theirs in zip(journal, booked):
            if ours != theirs:
                return f"{store}: the journal has {ours}, the books {theirs}"
        return f"{store}: {len(journal)} entries, {len(booked)} booked"

    # Judging

    @staticmethod
    def find(reported, entries, where, faults):
        """Count the operations that are there as they were acknowledged. Adds the others to
        `faults`."""
        known = {}
        for store, rows in entries.items():
            for txn, kind, order, amount in rows:
                known[store, kind, order] = (txn, amount)
        found = 0
        for t in reported:
            txn, amount = known.get((t.store, t.kind, t.order), (None, None))
            if txn is not None and t.txn in (None, txn) and t.amount in (None, amount):
                found += 1
            else:
                faults.append(f"acknowledged, and not in the {where}: {t}; there: {txn} {amount}")
        return found

    def count_doubled(self, faults):
        """Count the orders with more than one success."""
        doubled = 0
        for entries in (self.journals, self.booked):
            seen = collections.Counter((store, kind, order) for store, rows in entries.items()
                                       for _, kind, order, _ in rows if order)
            for order, times in seen.items():
                if times > 1:
                    faults.append(f"{times} times: {order}")
                    doubled += 1
        return doubled

    def find_unanswered(self, reported, faults):
        """Check that a till got an answer for each order in the journals, or gave up waiting for its
        answer."""
        known = {(t.store, t.kind, t.order) for t in reported}
        known.update(*(till.unheard for till in self.tills))
        refused = set().union(*(till.refused for till in self.tills))
        for store, rows in self.journals.items():
            there = {(store, kind, order) for _, kind, order, _ in rows if order}
            faults += [f"refused, and in the journal: {o}" for o in sorted(there & refused)]
            faults += [f"in the journal, and acknowledged to nobody: {o}"
                       for o in sorted(there - known - refused)]

    def compare_values(self, faults):
        """Check that each card has in the books what the answers add up to."""
        reported = collections.Counter()
        for till in self.tills:
            reported.update(till.value)
        for card, *booked in self.chain.sql_by_card(
                "SELECT c.card, sum(principal) FILTER (WHERE unit = 1), sum(bonus),"
                "  coalesce(sum(principal) FILTER (WHERE unit = 2), 0) - a.points_owed"
                " FROM trib.card c JOIN trib.account a USING (account) LEFT JOIN ("
                "  SELECT account, unit, principal, bonus FROM trib.holding UNION ALL"
                "  SELECT account, unit, principal, bonus FROM trib.transit) h USING (account)"
                " GROUP BY c.card, a.points_owed"):
            expected = [reported[card, name] for name in ("principal", "bonus", "points")]
            if [int(value or 0) for value in booked] != expected:
                faults.append(f"card {card}: {booked} in the books, {expected} by the answers")

    def check_books(self, faults):
        """Run the books' own check, and check that no exception is open."""
        status, output = self.chain.tribctl_status("-o", "json", "books", "check")
        if status != 0:
            faults.append(f"books check: status {status}: {output}")
        # A host whose clock we set days ahead is rightly reported, if it has sold by that clock.
        for row in self.chain.sql("SELECT kind, store, evidence FROM book.exception x WHERE kind <> 'dated_ahead'"
                                  " OR NOT EXISTS (SELECT FROM book.journal_entry e WHERE e.store = x.store"
                                  " AND e.at > now() + interval '12 hours')"):
            faults.append(f"an exception: {row}")
        return json.loads(output)["difference"] if status == 0 else None
