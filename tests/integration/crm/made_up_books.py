"""Writes a large history straight into the books, which is far quicker than selling it. The entries have their columns
but no real bytes, so the reports' cursors are put behind them."""

STORES = 100
ENTRIES_OF_A_MEMBER = 10


def statements(members, last_day):
    """SQL for so many members. Each has a balance, an opening and nine sales in the 600 days up to `last_day`."""
    return f"""
        INSERT INTO trib.store (store, code, region, entity, time_zone, cutoff_min, state)
        SELECT s, 'M' || s, (SELECT min(region) FROM trib.region), 'made up', 'Asia/Shanghai', 0, 'enrolled'
        FROM generate_series(5001, 5000 + {STORES}) s;

        SELECT setseed(0.5);
        CREATE TEMP TABLE buyer AS
        SELECT md5(n::text)::uuid AS account, 5001 + n % {STORES} AS store, began, (began * random())::int AS active
        FROM (SELECT n, (600 * random())::int AS began FROM generate_series(1, {members}) n) b;

        INSERT INTO trib.account (account, account_type, home_store, card_no_masked, opened_at)
        SELECT account, 'member', store, '****', date '{last_day}' - began FROM buyer;

        INSERT INTO trib.holding (
            node, account, lot, unit, principal, bonus, issuer, issued_principal, issued_bonus
        )
        SELECT store, account, CASE unit WHEN 1 THEN row_number() OVER () ELSE -999912 END, unit,
            500, 0, store, 500, 0
        FROM buyer, generate_series(1, 2) unit;

        INSERT INTO trib.journal (
            store, incarnation, first_seq, last_seq, business_day, is_loose, head, bytes, kind, at, account, amount
        )
        SELECT store, 1, min(seq), max(seq), day, false, '', array_agg(sha512(int8send(seq))), array_agg(kind),
            array_agg(day::timestamptz), array_agg(account), array_agg(1000 + seq % 9000)
        FROM (
            SELECT *, row_number() OVER (PARTITION BY store ORDER BY day, kind) AS seq
            FROM (
                SELECT store, account, CASE n WHEN 1 THEN 32 ELSE 36 END::smallint AS kind,
                    date '{last_day}' - began + CASE n WHEN 1 THEN 0 ELSE (active * random())::int END AS day
                FROM buyer, generate_series(1, {ENTRIES_OF_A_MEMBER}) n
            ) e
        ) e
        GROUP BY store, day, seq / 512;

        INSERT INTO trib.incarnation (
            store, incarnation, state, certificate, sign_key, booked_seq, booked_head, down_head
        )
        SELECT store, 1, 'active', '', sha256(int4send(store)), max(last_seq), sha256(''), sha256('')
        FROM trib.journal
        WHERE store BETWEEN 5001 AND 9999
        GROUP BY store;

        INSERT INTO trib.report_cursor
        SELECT store, 1, booked_seq FROM trib.incarnation WHERE store BETWEEN 5001 AND 9999;

        ANALYZE trib.account, trib.holding, trib.journal, trib.store, trib.incarnation"""
