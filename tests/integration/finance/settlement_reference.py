"""The settlement a second time, by SQL over the entries' bytes. It follows docs/guides/finance/settlement.md, and uses
neither the postings nor HQ's functions for them. It knows sales, refunds, refunds of top-ups and their
reversals, but not what HQ itself books: losses, write-offs and adjustments.

    assert_settled(chain.sql, "2026-12")
"""

FIELDS = """
CREATE FUNCTION pg_temp.fields(m bytea) RETURNS TABLE (f integer, n bigint, b bytea)
LANGUAGE plpgsql STRICT ROWS 8 AS $$
DECLARE
    at integer := 0;
    c integer;
    shift integer;
    key bigint;
BEGIN
    WHILE at < length(m) LOOP
        n := 0;
        shift := 0;
        LOOP
            c := get_byte(m, at);
            n := n | ((c & 127)::bigint << shift);
            at := at + 1;
            EXIT WHEN c < 128;
            shift := shift + 7;
        END LOOP;
        IF key IS NULL THEN
            key := n;
            CONTINUE;
        END IF;
        f := key >> 3;
        IF key & 7 = 2 THEN
            b := substr(m, at + 1, n::integer);
            at := at + n;
        END IF;
        RETURN NEXT;
        key := NULL;
    END LOOP;
END $$;
-- The numbers of a message's first ten fields, and the bytes of its fifth one.
CREATE FUNCTION pg_temp.numbers(m bytea, OUT v bigint[], OUT fifth bytea) LANGUAGE plpgsql AS $$
DECLARE
    x record;
BEGIN
    v := '{0,0,0,0,0,0,0,0,0,0}';
    FOR x IN SELECT * FROM pg_temp.fields(m) WHERE f <= 10 LOOP
        v[x.f] := x.n;
        fifth := CASE x.f WHEN 5 THEN x.b ELSE fifth END;
    END LOOP;
END $$;
CREATE FUNCTION pg_temp.signed(n bigint) RETURNS bigint LANGUAGE sql IMMUTABLE
    RETURN ((n >> 1) & 9223372036854775807) # -(n & 1);
"""

DEBTS = """
SET jit = off;
WITH part AS MATERIALIZED (
    SELECT store, incarnation, seq, kind,
        to_char(trib.posting_day(store, incarnation, seq, business_day), 'YYYY-MM') AS month,
        x.f, x.b
    FROM trib.entry LEFT JOIN trib.quarantine q USING (store, incarnation, seq), pg_temp.fields(bytes) x
    WHERE kind IN (36, 37, 38, 51) AND q.seq IS NULL AND x.f IN (15, 36, 37, 38, 51)),
refund AS (
    SELECT store, month, -1 AS sign, b FROM part WHERE f = 37
    UNION ALL SELECT store, month, 1, x.b FROM part p, pg_temp.fields(p.b) x WHERE p.f = 51 AND x.f = 3),
paid_out AS (
    SELECT store, month, sign, x.b FROM refund r, pg_temp.fields(r.b) x WHERE x.f = 6
    UNION ALL SELECT store, month, -1, x.b FROM part p, pg_temp.fields(p.b) x WHERE p.f = 38 AND x.f = 5
    UNION ALL SELECT store, month, 1, y.b
        FROM part p, pg_temp.fields(p.b) x, pg_temp.fields(CASE x.f WHEN 4 THEN x.b END) y WHERE p.f = 51 AND y.f = 5),
effect AS MATERIALIZED (
    SELECT store, incarnation, seq, kind, month, pg_temp.signed(v[1]) AS lot, -pg_temp.signed(v[3]) AS principal,
        -pg_temp.signed(v[4]) AS bonus, fifth AS terms
    FROM part, pg_temp.numbers(b) WHERE f = 15 AND kind IN (36, 38) AND v[2] = 1),
used AS MATERIALIZED (
    SELECT store, month, lot, principal, bonus, coalesce(div(bonus::numeric * v[7], nullif(100 * v[3], 0)), 0) AS by_hq,
        coalesce(div(bonus::numeric * v[8], nullif(100 * v[3], 0)), 0) AS by_issuer, false AS is_closed
    FROM effect, pg_temp.numbers(CASE WHEN bonus > 0 THEN terms END) WHERE kind = 36
    UNION ALL
    SELECT store, month, pg_temp.signed(v[1]), sign * v[2], sign * (v[3] + v[5]), sign * v[8], sign * v[9], v[7] > 0
    FROM refund r, pg_temp.fields(r.b) x, pg_temp.numbers(x.b) WHERE x.f = 5),
charge AS (
    SELECT store, incarnation, seq, month, (store::bigint << 42) | (v[1] << 32) | v[2] AS lot, taken - v[3] AS fen
    FROM part
    JOIN (SELECT store, incarnation, seq, sum(principal) AS taken FROM effect WHERE kind = 38 GROUP BY 1, 2, 3) t
        USING (store, incarnation, seq), pg_temp.numbers(b) WHERE f = 38 AND taken > v[3]),
borne AS (
    SELECT c.store, incarnation, seq, c.month, c.fen, party, sum(x.fen) AS own, sum(sum(x.fen)) OVER w AS whole,
        sum(sum(x.fen)) OVER (w ORDER BY party) AS so_far
    FROM charge c JOIN used u ON u.lot & ~(1::bigint << 62) = c.lot AND u.month <= c.month AND NOT u.is_closed,
        LATERAL (VALUES (0, by_hq), (c.store, by_issuer), (u.store, bonus - by_hq - by_issuer)) x(party, fen)
    GROUP BY 1, 2, 3, 4, 5, 6 WINDOW w AS (PARTITION BY c.store, incarnation, seq)),
share AS (
    SELECT *, div(least(fen, whole) * so_far, whole) - div(least(fen, whole) * (so_far - own), whole) AS due
    FROM borne WHERE whole > 0),
debt(month, debtor, creditor, principal, bonus) AS (
    SELECT month, (lot >> 42) & 1048575, store, principal, by_issuer FROM used
    UNION ALL SELECT month, 0, store, 0, by_hq FROM used
    UNION ALL SELECT month, 0, store, 0, v[2] * v[6] / 100
        FROM part p, pg_temp.fields(p.b) x, pg_temp.numbers(x.b) WHERE p.f = 36 AND x.f = 4
    UNION ALL SELECT month, 0, store, 0, sign * v[3]
        FROM refund r, pg_temp.fields(r.b) x, pg_temp.numbers(x.b) WHERE x.f = 13
    UNION ALL SELECT month, v[4], store, sign * v[2], 0 FROM paid_out, pg_temp.numbers(b) WHERE v[4] > 0
    UNION ALL SELECT month, store, party, 0, due FROM share
    UNION ALL SELECT p.month, p.store, party, 0, -due FROM part p, pg_temp.numbers(b), share s
        WHERE f = 51 AND (s.store, s.incarnation, s.seq) = (p.store, v[1], v[2]))
SELECT trib.party_name(debtor::integer), trib.party_name(creditor), sum(principal), sum(bonus) FROM debt
WHERE month = '{month}' AND debtor <> creditor GROUP BY 1, 2 HAVING sum(principal) <> 0 OR sum(bonus) <> 0
"""


def by_pair(rows):
    return {(debtor, creditor): (int(principal), int(bonus)) for debtor, creditor, principal, bonus in rows}


def from_journal(sql, month):
    """{(debtor, creditor): (principal, bonus)}. sql(text) runs statements in one session, and returns rows."""
    return by_pair(sql(FIELDS + DEBTS.format(month=month)))


def from_books(sql, month):
    """The same as book.settlement has it."""
    return by_pair(sql(f"SELECT debtor, creditor, principal, bonus FROM book.settlement WHERE period = '{month}'"))


def assert_settled(sql, month):
    """The month's settlement is what the journals say, and what all stores and HQ pay into the pool is
    what they get out of it. Returns the settlement, as from_books() does."""
    found, expected = from_books(sql, month), from_journal(sql, month)
    wrong = {pair: (expected.get(pair), found.get(pair)) for pair in {*found, *expected}
             if expected.get(pair) != found.get(pair)}
    if wrong:
        raise AssertionError(f"{len(wrong)} pairs differ (journal, books): {list(wrong.items())[:10]}")
    pool = {}
    for (debtor, creditor), fen in expected.items():
        pool[debtor] = pool.get(debtor, 0) + sum(fen)
        pool[creditor] = pool.get(creditor, 0) - sum(fen)
    paid = {party: int(fen) for party, fen in sql(f"SELECT party, amount FROM trib.pooled_debts('{month}-01', false)")}
    if paid != pool or sum(paid.values()) != 0:
        raise AssertionError(f"the pool has {sum(paid.values())} fen left: {paid}, but the journals say {pool}")
    return found
