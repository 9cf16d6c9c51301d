"""`books check` passes on a chain that has traded. It finds one fen that was changed by hand in any table, and names
its cell."""

import unittest

from harness import Chain
from outputs import answer_in

CARD = "6001000100010001"
FIRST, SECOND = (f"(select store from trib.store where code = '{code}')" for code in
                 ("0101", "0102"))


class Books(unittest.TestCase):
    """One chain for all; each test puts back what it changed."""

    @classmethod
    def setUpClass(cls):
        cls.chain = Chain(stores=2, regions=1)
        cls.chain.__enter__()
        cls.addClassCleanup(cls.chain.__exit__, None, None, None)
        cls.trade()

    @classmethod
    def trade(cls):
        """Top-ups, sales and refunds of one card in two stores, and of some others."""
        with cls.chain.offline(cls.chain.store("0102")):
            for store in ("0101", "0102"):
                for n in range(4):
                    cls.till(store, "/v1/cards", {"card_no": CARD if n == 0 else f"{CARD}{store}{n}"})
        for n in range(4):
            card = CARD if n == 0 else f"{CARD}0101{n}"
            cls.till("0101", "/v1/top-ups", {"order_no": f"t{n}", "card_no": card, "paid": 50000,
                                             "tender": "cash"})
            for m in range(3):
                cls.till("0101", "/v1/sales", {"order_no": f"s{n}-{m}", "card_no": card,
                                               "amount": 1200 + 7 * m})
        cls.till("0102", "/v1/top-ups", {"order_no": "t0", "card_no": CARD, "paid": 700,
                                         "tender": "wechat"})
        cls.till("0101", "/v1/refunds", {"order_no": "r1", "amount": 200,
                                         "of": {"store": "0101", "order_no": "s0-0"}})
        cls.till("0101", "/v1/refunds", {"order_no": "r2",
                                         "of": {"store": "0101", "order_no": "s1-1"}})
        cls.undo()
        cls.chain.wait_at_rest(with_reports=True)  # or the reports' worker could copy a balance that a test alters

    @classmethod
    def undo(cls):
        """Top-ups paid back, points redeemed, and all of it cancelled and done again."""
        card = f"{CARD}01023"
        of_top_up = {"store": "0102", "order_no": "t1"}
        for n in range(2):
            cls.till("0102", "/v1/top-ups", {"order_no": f"t{n + 1}", "card_no": card,
                                             "paid": 9000, "tender": "cash"})
        cls.till("0102", "/v1/sales", {"order_no": "s1", "card_no": card, "amount": 1000})
        for n in range(2):
            cls.till("0102", "/v1/refunds", {"order_no": f"r{n}", "of": of_top_up, "card_no": card})
            cls.till("0102", "/v1/points/redemptions", {"order_no": f"p{n}", "card_no": card,
                                                        "points": 7, "item": "mug"})
            if n == 0:
                cls.cancel("0102", "r0", "refund")
                cls.cancel("0102", "p0", "redemption")
        cls.cancel("0102", "s1", "sale")  # brings principal back into the lot that r1 closed
        cls.cancel("0102", "t2", "top_up")
        cls.cancel("0102", "none", "sale")

    @classmethod
    def cancel(cls, store, order_no, verb):
        """Cancel an order; this must succeed."""
        status, _, answer = cls.chain.till(store, "POST", f"/v1/orders/{order_no}/cancel",
                                           {"verb": verb})
        if status not in (200, 201):
            raise AssertionError(f"cancel {order_no}: {status} {answer}")

    @classmethod
    def till(cls, store, path, body):
        status, _, answer = cls.chain.till(store, "POST", path, body)
        if status != 201:
            raise AssertionError(f"{path}: {status} {answer}")
        return answer

    def check(self, how=("--full",)):
        """What the proof says: (exit status, its JSON)."""
        status, output = self.chain.tribctl_status("-o", "json", "books", "check", *how)
        return status, answer_in(output)

    def assert_found(self, change, undo, check, *words):
        """Make a change: the proof must find one difference, in a cell with these words. After the
        change is undone there must be none. The daily proof finds the same, unless it is in an old log."""
        self.chain.sql(change)
        try:
            daily = self.check(())[1]
            status, result = self.check()
        finally:
            self.chain.sql(undo)
        if check not in ("journal", "signature", "down_log"):
            self.assertEqual(daily["differences"], result["differences"])
        self.assertEqual(status, 5, result)
        self.assertEqual(result["difference"], 1, result)
        found = result["differences"][0]
        self.assertEqual(found["check"], check)
        for word in words:
            self.assertIn(word, found["cell"])
        status, result = self.check()
        self.assertEqual((status, result["difference"]), (0, 0), result)
        return found

    def tamper(self, store, order_no, column, value):
        """Change a column of the order's entry, by an expression. Returns what puts it back."""
        where = f"where store = {store} and order_no @> array['{order_no}']"
        self.chain.sql(f"create table trib.kept as select * from trib.journal {where}")
        self.chain.sql(
            f"update trib.journal set {column} = (select array_agg(case when o = '{order_no}'"
            f" then {value} else x end order by n) from unnest(order_no, {column})"
            f" with ordinality as e(o, x, n)) {where}")

        def undo():
            self.chain.sql(f"update trib.journal j set {column} = k.{column} from trib.kept k"
                           " where (j.store, j.incarnation, j.first_seq)"
                           " = (k.store, k.incarnation, k.first_seq)")
            self.chain.sql("drop table trib.kept")
        return undo

    def assert_tampered(self, store, order_no, column, value):
        """The proof must find that one change. Returns the difference."""
        undo = self.tamper(store, order_no, column, value)
        try:
            status, result = self.check()
        finally:
            undo()
        self.assertEqual((status, result["difference"]), (5, 1), result)
        found = result["differences"][0]
        self.assertEqual(found["check"], "journal")
        self.assertIn(column, found["cell"])
        self.assertEqual(self.check()[0], 0)
        return found

    def test_books_of_a_trading_chain_are_proven(self):
        status, result = self.check()
        self.assertEqual(status, 0, result)
        self.assertEqual(result["difference"], 0)
        self.assertEqual(result["stores"], 2)
        self.assertEqual(result["entries"],
                         int(self.chain.sql("select count(*) from trib.entry")[0][0]))
        self.assertEqual(result["accounts"], 7)

    def test_a_fen_in_a_holding_is_found(self):
        lot, held = map(int, self.chain.sql(
            f"select lot, principal from trib.holding where node = {FIRST} and unit = 1 order by lot")[0])
        where = f"where node = {FIRST} and unit = 1 and lot = {lot}"
        found = self.assert_found(f"update trib.holding set principal = principal + 1 {where}",
                                  f"update trib.holding set principal = principal - 1 {where}",
                                  "holding", "store 0101", "account ", "lot ", "value")
        self.assertEqual((found["expected"], found["found"]), (f"P{held} B0", f"P{held + 1} B0"))

    def test_a_fen_in_a_posting_is_found(self):
        where = f"where store = {FIRST} and ledger_account = 7"
        self.assert_found(f"update trib.posting set credit = credit + 1 {where}",
                          f"update trib.posting set credit = credit - 1 {where}",
                          "posting", "store 0101", "revenue", "money")

    def test_a_fen_in_a_day_total_is_found(self):
        where = f"where store = {SECOND} and kind = 2 and tender = 5 and unit = 1"
        self.assert_found(f"update trib.day_total set amount = amount - 1 {where}",
                          f"update trib.day_total set amount = amount + 1 {where}",
                          "day_total", "store 0102", "top_up", "wechat", "money")

    def test_a_fen_in_a_journal_row_is_found(self):
        found = self.assert_tampered(FIRST, "s2-1", "amount", "x + 1")
        self.assertIn("store 0101", found["cell"])
        self.assertEqual((found["expected"], found["found"]), ("1207", "1208"))

    def test_an_amount_without_an_entry_is_found(self):
        where = f"where store = {FIRST} and first_seq = 1"
        found = self.assert_found(f"update trib.journal set amount = amount || 100::bigint {where}",
                                  "update trib.journal set amount ="
                                  f" amount[:cardinality(amount) - 1] {where}",
                                  "journal", "store 0101", "amount")
        self.assertEqual(found["found"], "some")

    def test_undone_business_leaves_its_trace_and_no_value(self):
        where = f"where store = {SECOND} and cancels is not null"
        self.assertEqual(self.chain.sql(
            "select trib.kind_name(kind), trib.verb_name(cancels), count(*), sum(amount) from"
            f" trib.entry {where} group by 1, 2 order by 1, 2"),
            [["order_cancelled", "sale", "1", "0"], ["refund", "sale", "1", "1000"],
             ["refund_top_up", "top_up", "1", "9000"], ["reversal", "redemption", "1", "0"],
             ["reversal", "refund", "1", "8000"]])
        self.assertEqual(self.chain.sql(
            "select r.amount, r.refunded, trib.kind_name(j.kind) from trib.receipt r"
            f" join trib.entry j using (store, incarnation, seq) where r.store = {SECOND}"
            " order by 3, 2"),
            [["1000", "1000", "sale"], ["9000", "8000", "top_up"], ["9000", "9000", "top_up"]])
        self.assertEqual(self.chain.sql(
            "select sum(principal), sum(bonus) from trib.holding join trib.card using (account)"
            f" where {self.chain.is_card(CARD + '01023')} and unit = 1"), [["1000", "0"]])

    def test_a_cancel_that_no_entry_says_is_found(self):
        found = self.assert_tampered(SECOND, "t1", "cancels", "2::smallint")
        self.assertIn("store 0102", found["cell"])
        self.assertEqual((found["expected"], found["found"]), ("nothing", "2"))

    def test_a_fen_in_a_top_up_s_receipt_is_found(self):
        where = f"where store = {SECOND} and amount = 9000 and refunded ="
        self.assert_found(f"update trib.receipt set refunded = 8001 {where} 8000",
                          f"update trib.receipt set refunded = 8000 {where} 8001",
                          "receipt", "store 0102", "refunded")

    def test_a_fen_in_a_receipt_is_found(self):
        self.assert_found("update trib.receipt set refunded = refunded - 1 where refunded = 200",
                          "update trib.receipt set refunded = 200 where refunded = 199",
                          "receipt", "store 0101", "refunded")

    def test_a_point_owed_is_found(self):
        where = f"where home_store = {SECOND}"
        self.chain.sql(f"update trib.account set points_owed = points_owed + 1 {where}")
        try:
            status, result = self.check()
        finally:
            self.chain.sql(f"update trib.account set points_owed = points_owed - 1 {where}")
        self.assertEqual((status, result["difference"]), (5, 3))
        self.assertEqual({d["check"] for d in result["differences"]}, {"account"})

    def test_a_bit_in_an_entrys_bytes_is_found(self):
        undo = self.tamper(FIRST, "s3-0", "bytes",
                           "set_byte(x, length(x) - 1, get_byte(x, length(x) - 1) # 1)")
        try:
            status, result = self.check()
            verify, output = self.chain.tribctl_status("-o", "json", "journal", "verify", "0101")
        finally:
            undo()
        self.assertEqual(status, 5, result)
        self.assertTrue(any(d["check"] == "journal" and "head" in d["cell"]
                            for d in result["differences"]), result)
        self.assertEqual(verify, 5, output)
        self.assertEqual(self.check()[0], 0)

    def test_a_deleted_entry_is_found(self):
        where = f"where store = {SECOND} and 2 between first_seq and last_seq"
        (first, last), = self.chain.sql(f"select first_seq, last_seq from trib.journal {where}")
        self.chain.sql(f"create table trib.kept as select * from trib.journal {where}")
        self.chain.sql(f"delete from trib.journal {where}")
        try:
            status, result = self.check()
        finally:
            self.chain.sql("insert into trib.journal select * from trib.kept")
            self.chain.sql("drop table trib.kept")
        self.assertEqual(status, 5, result)
        self.assertTrue(any(d["found"] == "missing" and f"entries {first} to {last}" in d["cell"]
                            for d in result["differences"]), result)
        self.assertEqual(self.check()[0], 0)

    def test_an_account_s_history_has_its_entries_of_all_stores(self):
        (account,), = self.chain.sql(f"select account from book.card where {self.chain.is_card(CARD)}")
        self.assertEqual(self.chain.sql(
            f"select store, kind, order_no, amount from book.account_history where account = '{account}'"
            " and kind in ('top_up', 'sale', 'refund') order by store, seq"),
            [["0101", "top_up", "t0", "50000"], ["0101", "sale", "s0-0", "1200"],
             ["0101", "sale", "s0-1", "1207"], ["0101", "sale", "s0-2", "1214"],
             ["0101", "refund", "r1", "200"], ["0102", "top_up", "t0", "700"]])
        self.assert_histories_are_the_journal()

    def assert_histories_are_the_journal(self):
        """The recall that follows a refill names an account of zeroes, which has no history."""
        rows = f"select * from book.{{}} where account <> '{0:032}' order by store, incarnation, seq"
        self.assertEqual(self.chain.sql(rows.format("account_history")),
                         self.chain.sql(rows.format("journal_entry")))

    def test_small_rows_are_joined_and_an_overlap_is_found(self):
        entries = "select md5(string_agg(e::text, ' ' order by store, incarnation, seq)) from" \
            " (select store, incarnation, seq, business_day, bytes, kind, at, account, amount," \
            " order_no, operator, cancels from trib.entry) e"
        before = self.chain.sql(entries)
        while self.chain.sql("select trib.pack_journal('infinity')") != [["0"]]:
            pass
        self.assertEqual(self.chain.sql(entries), before)
        self.assert_histories_are_the_journal()
        rows = self.chain.sql(f"select count(*), max(last_seq) from trib.journal where store = {FIRST}"
                              " group by business_day")
        self.assertEqual([n for n, _ in rows], ["1"] * len(rows))
        shown = self.chain.tribctl("journal", "show", "0101")
        self.assertEqual([["\\x" + shown[-1]["head"]]], self.chain.sql(
            f"select booked_head from trib.incarnation where store = {FIRST}"))
        self.assertEqual(self.chain.tribctl("journal", "show", "0101", "--from", "5"), shown[4:])
        columns = self.chain.sql("select attname, attndims from pg_attribute where attnum > 0 and"
                                 " attrelid = 'trib.journal'::regclass order by attnum")
        changed = {"first_seq": "3", "last_seq": "4"}
        copy = ", ".join(changed.get(name, name if dims == "0" else f"{name}[3:4]")
                         for name, dims in columns)
        found = self.assert_found(
            f"insert into trib.journal select {copy} from trib.journal where store = {FIRST}"
            " and first_seq = 1", f"delete from trib.journal where store = {FIRST} and first_seq = 3",
            "journal", "store 0101", "entries 3 to 4")
        self.assertEqual(found["found"], "twice")

    def test_joined_rows_have_a_megabyte_however_well_it_compresses(self):
        rows = self.chain.sql("""begin;
            insert into trib.journal (store, incarnation, first_seq, last_seq, business_day, is_loose,
                head, bytes, kind, amount)
            select 9999, 1, 10 * n + 1, 10 * n + 10, '2000-01-01', true, '',
                array_fill(convert_to(repeat('a', 60000), 'UTF8'), array[10]),
                array_fill(36::smallint, array[10]), array_fill(1::bigint, array[10])
                from generate_series(0, 3) n;
            select trib.pack_journal('2000-01-02') from generate_series(1, 5);
            select first_seq, last_seq from trib.journal where store = 9999 order by 1;
            rollback""")
        self.assertEqual(rows, [["10"]] * 4 + [["0"]] + [[str(n + 1), str(n + 10)] for n in
                                                         (0, 10, 20, 30)])

    def test_a_forged_signed_head_is_found(self):
        change = ("update trib.signed_head set signed = set_byte(signed, length(signed) - 1,"
                  f" get_byte(signed, length(signed) - 1) # 1) where store = {SECOND} and seq ="
                  f" (select max(seq) from trib.signed_head where store = {SECOND})")
        found = self.assert_found(change, change, "signature", "store 0102")
        self.assertEqual(found["found"], "an invalid signature")

    def test_a_changed_down_message_is_found(self):
        change = ("update trib.down_log set head = set_byte(head, 0, get_byte(head, 0) # 1)"
                  f" where store = {FIRST} and seq = 1")
        self.assert_found(change, change, "down_log", "store 0101", "head")

    def test_a_journal_is_verified_alone(self):
        status, output = self.chain.tribctl_status("-o", "json", "journal", "verify", "0101")
        self.assertEqual(status, 0, output)
        self.assertTrue(answer_in(output)["ok"])
