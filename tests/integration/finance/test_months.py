"""A month is closed with dual approval, and then nothing changes it: no late entry, no lost host and no restore."""

import concurrent.futures
import unittest

import pytest

import sheets
from harness import ChainError, wait_until
from incarnations_case import REASON
from months_case import DECEMBER, ENTITIES, FAKETIME, JANUARY, MonthChain, MonthsCase
from settlement_reference import assert_settled


@unittest.skipUnless(FAKETIME, "libfaketime is not installed")
class Alone(unittest.TestCase):
    def test_a_user_without_an_approver_cannot_close_an_incomplete_month(self):
        chain = self.enterContext(MonthChain(stores=1, regions=1))
        token = chain.tribctl("user", "add", "lin")["token"]
        chain.open_cards()
        chain.wait_booked()
        chain.kill(chain.store("0101"))  # its day is never closed
        chain.set_day("2026-01-03")

        with self.assertRaisesRegex(ChainError, r"\[needs_dual_approval"):
            chain.tribctl("period", "close", DECEMBER, *REASON, node={**chain.hq(), "token": token})


class ClosingCase(MonthsCase):
    def reports(self, month=DECEMBER):
        """All that is reported about a month, as it is printed."""
        commands = [("period", "show", month), ("period", "show", month, "-o", "csv"),
                    *(("settlement", "show", month, *more) for more in ((), ("--by-store",), ("--pool", "-o", "json"))),
                    *(("settlement", "statement", month, entity, *form) for entity in sorted({*ENTITIES.values(), "HQ"})
                      for form in (("--html",), ("-o", "csv")))]
        return {**{args: self.printed(*args) for args in commands},
                "api": self.get(f"settlements/{month}"),
                "settlement": self.chain.sql(f"SELECT * FROM book.settlement WHERE period = '{month}' ORDER BY 3, 5"),
                "postings": self.chain.sql("SELECT * FROM book.trial_balance"
                                           f" WHERE to_char(business_day, 'YYYY-MM') = '{month}' ORDER BY 1, 2, 3, 4")}

    def refused(self, *args):
        return self.printed("period", *args, status=1).decode()

    def proven(self):
        """The daily proof, and then the whole one."""
        for more in ((), ("--full",)):
            self.assertEqual(self.lin("books", "check", *more)["differences"], [])

    def stock(self, host, issuer, fen):
        """A card of the issuer, of which the host holds so much: what a refund brings back stays in the store."""
        card = self.card(issuer, fen)
        self.refund(host, self.sell(host, card, fen))
        return card

    def quarantine(self, host):
        """The database refuses a sale of the host with a card of store a. Returns the exception."""
        card = self.card(self.a, 4000)
        self.sell(host, card, 1)
        self.chain.wait_booked()
        self.chain.sql("ALTER TABLE trib.day_total ADD CONSTRAINT injected CHECK (kind <> 3) NOT VALID")
        self.sell(host, card, 777)
        exception, = wait_until(self.approvers.open)
        self.chain.sql("ALTER TABLE trib.day_total DROP CONSTRAINT injected")
        return exception


@pytest.mark.slow
class Closing(ClosingCase):
    def test_x9_a_closed_month_never_changes(self):
        self.sell(self.b, self.bonus_card(self.a, "half")[0], 12000)
        for_b, for_c = self.stock(self.b, self.a, 5000), self.stock(self.c, self.a, 3000)
        for_d = self.card(self.d, 1)
        exception = self.quarantine(self.d)
        self.proven()
        self.cut(self.b)
        self.cut(self.c)
        x9 = self.sell(self.b, for_b, 1000)
        with concurrent.futures.ThreadPoolExecutor(8) as tills:
            list(tills.map(lambda n: self.sell(self.b, for_b, 2, order_no=f"late{n}"), range(1000)))
        self.sell(self.c, for_c, 300)
        self.chain.set_day("2026-01-03")
        wait_until(lambda: self.top_up(self.d, for_d, 1)["business_day"] == "2026-01-03",
                   what="the store has accepted its clock, which")
        self.sell(self.d, self.card(self.a, 1000), 50)
        self.wait_for(self.d)

        self.assertIn("An earlier month is still open", self.refused("close", JANUARY, *REASON))
        self.assertIn("[period_blocked", self.refused("close", "2999-01", *REASON))
        self.assertIn("尚未结束", self.refused("close", "2999-01", *REASON, "--lang", "zh"))
        proposal = self.lin("period", "close", DECEMBER, *REASON)
        self.assertIn(("quarantined", "0102", "2025-12-30", 1),
                      [(x["what"], x["store"], x["business_day"], x["count"]) for x in proposal["lacks"]])
        self.assertIn("own_proposal", self.approvers.run("lin", "proposal", "approve", proposal["id"])[1])
        self.assertEqual(self.get(f"periods/{DECEMBER}")["state"], "open")
        self.close(DECEMBER)
        closed = self.reports()
        for party in ("0101", "0201"):
            rows, = sheets.read(
                self.printed("settlement", "statement", DECEMBER, "--store", party, "-o", "xlsx")).values()
            self.assertEqual([[str(sheets.sums(rows)["AMOUNT (YUAN)"])]], self.chain.sql(
                f"SELECT sum(CASE debtor WHEN '{party}' THEN 1 ELSE -1 END * (principal + bonus)) FROM book.settlement"
                f" WHERE period = '{DECEMBER}' AND '{party}' IN (debtor, creditor)"))
        self.assertIn(b"Entries are in quarantine", closed["period", "show", DECEMBER])
        self.assertIn("never changes", self.refused("close", DECEMBER, *REASON))
        self.assertIn("never changes", self.refused("close", "2025-11", *REASON))
        self.assertIn("Make the correction in the open month", self.refused("reopen", DECEMBER))

        self.chain.heal(self.b)
        self.wait_for(self.b)
        self.assertEqual(self.reports(), closed, "after 1,001 late entries")
        self.chain.kill(self.chain.hq())
        self.chain.start(self.chain.hq())
        self.chain.replace("0202")
        self.chain.heal(self.c)
        self.wait_for(self.c)
        self.assertEqual(self.reports(), closed, "after a lost host came back")
        self.approvers.decide(exception, "judge_anew")
        self.assertEqual(self.reports(), closed, "after a repair")

        self.assertEqual(assert_settled(self.chain.sql, JANUARY),
                         {("0101", "0201"): (3000, 0), ("0101", "0202"): (300, 0), ("0101", "0102"): (827, 0)})
        assert_settled(self.chain.sql, DECEMBER)
        first = self.lin("settlement", "statement", JANUARY, ENTITIES["0201"])[0]
        self.assertEqual([first[key] for key in ("txn", "business_day", "posting_day", "carried", "amount")],
                         [x9["txn"], "2025-12-30", "2026-01-01", True, -1000])
        page = self.printed("settlement", "statement", JANUARY, "--store", "0102", "--html").decode()
        self.assertRegex(page, "(?s)closed already.*2025-12-30.*Receipts of the month.*2026-01-03")
        self.assertEqual([(x["store"], x["count"], x["amount"]) for x in self.lin("period", "show", JANUARY)
                          if (x["what"], x["kind"]) == ("carried", "sale")],
                         [("0102", 1, 777), ("0201", 1001, 3000), ("0202", 1, 300)])
        self.assertEqual(self.approvers.open(), [])
        self.proven()
        self.seed_error_in_closed_month()
        self.close_through_a_crash()

    def seed_error_in_closed_month(self):
        for change in ("UPDATE trib.settlement SET principal = principal {} 1",
                       "UPDATE trib.posting_run SET posting_day = posting_day {} 1"):
            self.chain.sql(change.format("+"))
            for more in ((), ("--full",)):
                self.assertEqual(self.approvers.run("lin", "books", "check", *more)[0], 5, (change, more))
            self.chain.sql(change.format("-"))
            self.proven()

    def close_through_a_crash(self):
        """HQ dies between the cut and the seal. Its clock is still in that month."""
        self.chain.kill(self.chain.hq())
        with self.chain.fault("hq.before_period_sealed:1"):
            self.chain.start(self.chain.hq())
        self.approvers.run("zhao", "proposal", "approve", self.lin("period", "close", JANUARY, *REASON)["id"])
        self.assertEqual(self.chain.sql("SELECT trib.period_state('2026-01-01')"), [["closing"]])
        wait_until(lambda: not self.chain.process("hq").pid)
        self.chain.start(self.chain.hq())
        wait_until(lambda: self.chain.sql("SELECT outcome FROM trib.proposal WHERE subject = '2026-01'")
                   == [['{"period": "2026-01"}']])
        closed = self.reports(JANUARY)
        card = self.card(self.a, 100)
        self.wait_for(self.a)
        account = self.call(self.a, "cards/search", 200, card_no=card)["accounts"][0]["account"]
        proposal = self.lin("account", "adjust", account, "--principal", "5fen", *REASON)
        if proposal["state"] == "waiting":
            self.approvers.run("zhao", "proposal", "approve", proposal["id"])
        self.assertEqual(self.of_card(card), 105)
        self.assertEqual(self.reports(JANUARY), closed)
        self.assertEqual([(x["period"], x["approved_by"])
                          for x in self.lin("period", "list") if x["state"] == "closed"],
                         [(JANUARY, "zhao"), (DECEMBER, "zhao")])
        self.proven()


@pytest.mark.extended
class Restored(ClosingCase):
    def test_a_restore_to_before_the_closing_brings_the_same_month_back(self):
        for_b = self.stock(self.b, self.a, 5000)
        self.chain.wait_in_books()
        night = self.chain.dump()
        self.sell(self.b, for_b, 100)
        self.sell(self.c, self.bonus_card(self.a, "half")[0], 12000)
        self.cut(self.b)
        self.sell(self.b, for_b, 1000)
        self.wait_for(self.a)
        self.wait_for(self.c)
        self.chain.set_day("2026-01-03")
        self.close(DECEMBER)
        self.chain.heal(self.b)
        self.chain.wait_at_rest()
        closed = self.reports()
        self.proven()

        self.chain.restore(night)
        self.chain.wait_books()
        wait_until(lambda: self.get(f"periods/{DECEMBER}")["state"] == "closed")
        self.assertEqual(self.reports(), closed)
        self.assertEqual(assert_settled(self.chain.sql, JANUARY), {("0101", "0201"): (1000, 0)})
        self.assertEqual(sorted(x["kind"] for x in self.lin("exception", "list")), ["audit_log_cut", "books_restored"])
        self.proven()

        # What only HQ had booked in the month does not come back as it was, and HQ reports it.
        self.chain.restore(night + "INSERT INTO trib.posting VALUES (0, '2025-12-30', 13, 0, 0, 1, 5, 5);")
        wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.exception WHERE kind = 'period_changed'"), 120)


@pytest.mark.extended
class RestoredWithoutNotes(ClosingCase):
    def test_a_region_that_never_heard_of_the_closing_keeps_its_entries_in_the_month(self):
        for_b = self.stock(self.b, self.a, 5000)
        self.chain.wait_in_books()
        # As if a host with a dead clock had sold something. That month must be closed first.
        self.chain.sql("INSERT INTO trib.posting VALUES (0, '1970-01-05', 13, 0, 0, 1, 5, 5)")
        self.assertEqual([x["period"] for x in self.lin("period", "list")][-2:], [DECEMBER, "1970-01"])
        self.close("1970-01")
        self.chain.wait_in_books()
        night = self.chain.dump()
        self.sell(self.b, for_b, 100)
        self.chain.wait_in_books()
        self.chain.cut(self.chain.relay(2), "reset")
        self.chain.set_day("2026-01-03")
        self.close(DECEMBER)
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.incarnation_status JOIN trib.store USING (store)"
                                              " WHERE region = 1 AND down_applied < down_seq"))
        closed = self.reports()["settlement"]
        self.chain.restore(night)
        wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.period WHERE month = '2025-12-01'"), 120)
        self.chain.heal(self.chain.relay(2))
        self.chain.wait_books()
        wait_until(lambda: self.get(f"periods/{DECEMBER}")["state"] == "closed")
        self.assertEqual((self.reports()["settlement"], assert_settled(self.chain.sql, DECEMBER)),
                         (closed, {("0101", "0201"): (100, 0)}))
