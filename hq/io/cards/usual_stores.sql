-- fragment: SUM_AT(amount, holder)
least(coalesce(sum({amount}) FILTER (WHERE node = {holder}), 0), 1e15)::int8

-- name: next_entries()
-- columns: last_booking, has_more, account, bytes, is_folded, account_type, named_store, usual_store, last_seller,
--   last_granted, balance, held_principal, held_bonus, pooled_principal, pooled_bonus, is_pool_sooner
-- The entries of the next bookings, about 500, by their remaining account and in the order of booking. There is one
-- row without an account if none of them matters, and no row if there are no new bookings. `is_folded`: the entry is
-- one for usual_fold(). The last columns are a struct refill_sums. Each OFFSET 0 keeps a lookup by index.
-- A run is small because it may change a row for each entry, and tills' wants wait for the writer meanwhile.
WITH bookings AS MATERIALIZED (
	SELECT *
	FROM (
		SELECT *, sum(to_seq - from_seq + 1) OVER (ORDER BY no) - (to_seq - from_seq + 1) AS before
		FROM trib.booking
		WHERE no > (SELECT booking FROM trib.refill_cursor)
		ORDER BY no
		LIMIT 500
	) b
	WHERE before < 500
), entries AS MATERIALIZED (
	SELECT coalesce(a.merged_into, a.account) AS account, b.no, j.first_seq + e.n AS position, e.bytes,
		-- The card and the PIN of a merged account say nothing about the remaining one.
		(a.merged_into IS NULL OR e.kind = trib.kind_no('card_changed')) AND s.is_folded AS is_folded
	FROM bookings b,
		LATERAL (
			SELECT code <> 'ONLINE' AND i.state = 'active' AS is_folded
			FROM trib.incarnation i
			JOIN trib.store USING (store)
			WHERE i.store = b.store AND i.incarnation = b.incarnation
			OFFSET 0
		) s,
		LATERAL (
			SELECT first_seq, kind, account, bytes
			FROM trib.journal
			WHERE store = b.store AND incarnation = b.incarnation AND first_seq <= b.to_seq
				-- Recent rows are small, so going back by 511 entries would read hundreds of them.
				AND first_seq >= (
					SELECT max(first_seq)
					FROM trib.journal
					WHERE store = b.store AND incarnation = b.incarnation
						AND first_seq <= b.from_seq
				)
			OFFSET 0
		) j,
		unnest(j.kind, j.account, j.bytes) WITH ORDINALITY e(kind, account, bytes, n),
		LATERAL (SELECT account, merged_into FROM trib.account WHERE account = e.account OFFSET 0) a
	WHERE j.first_seq + e.n - 1 BETWEEN b.from_seq AND b.to_seq AND e.bytes IS NOT NULL
		AND NOT EXISTS (
			SELECT FROM trib.quarantine q
			WHERE (q.store, q.incarnation, q.seq) = (b.store, b.incarnation, j.first_seq + e.n - 1)
			OFFSET 0
		)
), accounts AS (
	SELECT e.*, a.account_type, a.usual_store, u.store, a.last_seller, a.last_granted, v.*
	FROM (
		SELECT account, array_agg(bytes ORDER BY no, position) AS bytes,
			array_agg(is_folded ORDER BY no, position) AS is_folded
		FROM entries
		GROUP BY account
	) e,
		LATERAL (SELECT * FROM trib.account WHERE account = e.account OFFSET 0) a,
		LATERAL (
			SELECT max(store) AS store, max(trib.holder_of(store, i.incarnation)) AS holder
			FROM trib.store s
			LEFT JOIN (SELECT * FROM trib.incarnation WHERE state = 'active') i USING (store)
			WHERE store = coalesce(a.usual_store, a.home_store) AND s.code <> 'ONLINE'
		) u,
		LATERAL (
			-- Without value in transit: the entry that covers a grant for a sale is that sale.
			SELECT least(coalesce(sum(principal + bonus), 0), 1e15)::int8 AS balance,
				{SUM_AT(principal, u.holder)} AS held_principal,
				{SUM_AT(bonus, u.holder)} AS held_bonus,
				{SUM_AT(principal, 0)} AS pooled_principal, {SUM_AT(bonus, 0)} AS pooled_bonus,
				min(lot) < max(lot) AND min(last_day) FILTER (WHERE node = 0)
					< max(last_day) FILTER (WHERE node = u.holder) AS is_pool_sooner
			FROM trib.holding h,
				coalesce(CASE WHEN bonus > 0 THEN expires ELSE principal_expires END, 'infinity')
					last_day
			WHERE account = e.account AND NOT is_empty
				AND unit = 1 AND principal + bonus > 0 -- unit 1 value
				AND NOT EXISTS (SELECT FROM trib.lot_terms i WHERE i.lot = h.lot OFFSET 0)
		) v
)
SELECT b.last, b.n >= 500, a.account, e.bytes, e.is_folded, a.account_type, a.usual_store AS named_store,
	a.store AS usual_store, a.last_seller, a.last_granted, a.balance, a.held_principal, a.held_bonus,
	a.pooled_principal, a.pooled_bonus, a.is_pool_sooner
FROM (SELECT max(no) AS last, sum(to_seq - from_seq + 1) AS n FROM bookings HAVING count(*) > 0) b
LEFT JOIN accounts a ON true
LEFT JOIN LATERAL unnest(a.bytes, a.is_folded) WITH ORDINALITY e(bytes, is_folded, n) ON true
ORDER BY a.account, e.n
