-- include: hq/api/reports/reports.sql

-- name: scope(from, to, store, region, account, kind, cursor, is_lookup)
-- columns: from_day, to_day, stores, accounts, kinds, position, coverage, error
-- The days, stores, accounts and kinds to search, and where to continue, as `listed` takes them. A lookup, which is by
-- a number or an account, has no default range.
SELECT d.from_day, d.to_day, r.stores,
	CASE WHEN @account::uuid IS NOT NULL THEN trib.kin(@account) END,
	(
		SELECT array_agg(n)
		FROM (VALUES
			(0, 'cancellation'), (1, 'walk_in'),
			(35, 'top_up'), (36, 'sale'), (37, 'refund'), (38, 'refund_top_up'), (39, 'points_redeemed')
		) k(n, name)
		WHERE @kind::jsonb ? name
	),
	string_to_array(nullif(@cursor::text, '0'), '_'),
	trib.coverage(),
	{SCOPE_ERROR(d)} AS error
FROM (SELECT) one
LEFT JOIN trib.read_report_request(@from::date, @to::date, 'day', @store, @region::int4) r ON true,
	LATERAL (
		SELECT CASE WHEN @is_lookup::bool THEN @from ELSE r.from_day END,
			CASE WHEN @is_lookup THEN @to ELSE r.to_day END
	) d(from_day, to_day)

-- name: listed(from, to, stores, accounts, number, kinds, cashier, tender, min_amount, max_amount,
-- position, limit, lang)
-- columns: store, incarnation, seq, bytes, code, card_no_masked, store_name, next
-- The transactions that pass the filters, newest first. A null filters nothing. The kind 0 stands for cancellations,
-- and 1 for walk-in sales and their refunds.
-- The filter by tender only looks for its name, so the caller must check each row. A position is the business day since
-- 1970, the time in milliseconds, store, incarnation and seq.
--
-- The order comes from the loop over the days. An outer ORDER BY could make PostgreSQL read all days before it returns
-- the first row. The conditions on whole arrays only save unpacking a row of the journal.
WITH stores AS MATERIALIZED (
	SELECT store, code, trib.name_of(s) ->> @lang::text AS name,
		ARRAY[@cashier::text, trib.staff_name(store, @cashier)] AS cashiers -- a till may send the name
	FROM trib.store s
	WHERE store = ANY (@stores::int4[])
)
SELECT t.store, t.incarnation, t.seq, t.bytes, t.code,
	(SELECT a.card_no_masked FROM trib.account a WHERE a.account = t.account),
	t.name,
	CASE WHEN @limit::int4 IS NOT NULL THEN
		concat_ws('_', d.n, (extract(epoch FROM t.at) * 1000)::int8, t.store, t.incarnation, t.seq)
	END
FROM (
	SELECT *, day - date '1970-01-01' AS n
	FROM trib.transaction_days(@from::date, @to::date, @stores, @number::text, @accounts::uuid[])
) d,
	LATERAL (
		SELECT j.store, j.incarnation, p.seq, e.bytes, e.at, e.account, s.code, s.name
		FROM trib.whole_journal j
		JOIN stores s ON s.store = j.store,
			unnest(j.kind, j.cancels, j.at, j.account, j.amount, j.order_no, j.operator, j.bytes)
				WITH ORDINALITY e(kind, cancels, at, account, amount, order_no, operator, bytes, n),
			LATERAL (SELECT j.first_seq + e.n - 1) p(seq)
		WHERE j.business_day = d.day AND j.store = ANY (d.stores)
			AND e.kind = ANY (trib.kind_nos('top_up', 'sale', 'refund', 'refund_top_up', 'points_redeemed',
				'reversal'))
			AND (@accounts IS NULL OR e.account = ANY (@accounts))
			AND (@cashier IS NULL OR j.operator && s.cashiers AND e.operator = ANY (s.cashiers))
			AND (
				@min_amount::int8 IS NULL
				OR (@min_amount <= ANY (j.amount)
					OR j.kind && trib.kind_nos('top_up', 'refund_top_up', 'reversal'))
					AND trib.by_balance(e.bytes, e.kind) >= @min_amount - e.amount
			)
			AND (
				@max_amount::int8 IS NULL
				OR @max_amount >= ANY (j.amount)
					AND trib.by_balance(e.bytes, e.kind) <= @max_amount - e.amount
			)
			AND (
				@kinds::int4[] IS NULL
				OR trib.order_kind(e.kind, e.cancels, e.bytes) = ANY (@kinds)
				OR 0 = ANY (@kinds) AND (e.cancels IS NOT NULL OR e.kind = trib.kind_no('reversal'))
				OR 1 = ANY (@kinds) AND e.account IS NULL
			)
			AND (
				@tender::text IS NULL
				OR position(convert_to(@tender, 'UTF8') IN e.bytes) > 0
				OR @tender = 'stored_value'
					AND (e.kind = ANY (trib.kind_nos('refund', 'reversal'))
						OR trib.by_balance(e.bytes, e.kind) > 0)
			)
			AND CASE
				WHEN @number IS NULL OR split_part(e.order_no, ' ', 1) = @number THEN true
				WHEN concat_ws('-', s.code, j.incarnation, p.seq) = @number THEN true
				-- A payment reference is field 3, whose key is 26, and its length precedes it.
				-- The contract limits @number to 127 bytes, so that the length is one byte.
				WHEN position(convert_to(chr(26) || chr(octet_length(@number)) || @number, 'UTF8')
					IN e.bytes) = 0 THEN false
				ELSE @number IN (SELECT payment_ref FROM trib.tenders_of(e.bytes, e.kind))
			END
			AND (
				@position::int8[] IS NULL OR d.n < (@position)[1]
				OR ARRAY[d.n, (extract(epoch FROM e.at) * 1000)::int8, j.store, j.incarnation, p.seq]
					< @position
			)
			AND NOT EXISTS (
				SELECT FROM trib.quarantine q
				WHERE (q.store, q.incarnation, q.seq) = (j.store, j.incarnation, p.seq)
			)
		ORDER BY e.at DESC, j.store DESC, j.incarnation DESC, p.seq DESC
		LIMIT @limit
	) t
WHERE @position IS NULL OR d.n <= (@position)[1]
LIMIT @limit

-- name: staff_names(stores)
-- An object with the employees' names. Its keys are "STORE NUMBER".
SELECT coalesce(json_object_agg(s.code || ' ' || e.staff, e.name), '{}')
FROM trib.staff e
JOIN trib.store s USING (store)
WHERE store = ANY (@stores::int4[])

-- name: receipt(store, incarnation, seq)
-- columns: store, incarnation, seq, bytes, code, card_no_masked, ambiguity
-- A transaction, and then the others of its receipt in the order of time: the sale, top-up or redemption, and all that
-- refund or cancel it. The columns begin as those of `listed`, but `code` is null if the caller does not see that
-- store. There is no row if the caller sees no such transaction. `ambiguity` has further fields of the answer if
-- another order may have been printed with this txn (MD26).
WITH own AS MATERIALIZED (
	SELECT e.store, e.incarnation, e.seq, e.account,
		trib.origin_of(ARRAY[e.store, e.incarnation, e.seq], e.kind, e.bytes) AS origin
	FROM trib.store s, trib.entry_at(s.store, @incarnation::int4, @seq::int8) e
	WHERE s.code = @store AND (s.store > 0 OR trib.sees_chain())
		AND e.kind = ANY (trib.kind_nos('top_up', 'sale', 'refund', 'refund_top_up', 'points_redeemed',
			'reversal'))
		AND NOT EXISTS (
			SELECT FROM trib.quarantine q
			WHERE (q.store, q.incarnation, q.seq) = (e.store, e.incarnation, e.seq)
		)
),
entries AS (
	SELECT e.store, e.incarnation, e.seq, e.bytes, e.at, e.account, true AS is_origin
	FROM own, trib.entry_at(own.origin[1]::int4, own.origin[2]::int4, own.origin[3]) e
	UNION ALL
	SELECT e.store, e.incarnation, e.seq, e.bytes, e.at, e.account, false
	FROM own, unnest(trib.kin(own.account)) kin, LATERAL (
		SELECT store, incarnation, seq, kind, bytes, at, account
		FROM trib.account_entry j
		WHERE of = kin AND kind = ANY (trib.kind_nos('refund', 'refund_top_up', 'reversal'))
			AND NOT EXISTS (
				SELECT FROM trib.quarantine q
				WHERE (q.store, q.incarnation, q.seq) = (j.store, j.incarnation, j.seq)
			)
		OFFSET 0 -- keeps the subquery apart, so that it is run for one account at a time
	) e
	WHERE trib.origin_of(ARRAY[e.store, e.incarnation, e.seq], e.kind, e.bytes) = own.origin
	UNION ALL
	-- The refunds of a walk-in sale have no account, but a key that names the sale (B180).
	SELECT j.store, j.incarnation, j.first_seq + e.n - 1, e.bytes, e.at, e.account, false
	FROM own,
		trib.transaction_days(
			NULL, NULL, ARRAY[own.store], concat_ws('-', 0, own.origin[2], own.origin[3]), NULL
		) d,
		LATERAL (
			SELECT *
			FROM trib.journal j
			WHERE j.business_day = d.day AND j.store = own.store
				AND j.kind && trib.kind_nos('refund', 'reversal')
			OFFSET 0 -- keeps the subquery apart, so that it is run for one day at a time
		) j,
		unnest(j.kind, j.at, j.account, j.bytes) WITH ORDINALITY e(kind, at, account, bytes, n)
	WHERE own.account IS NULL
		AND CASE WHEN e.kind = ANY (trib.kind_nos('refund', 'reversal')) AND e.account IS NULL THEN
			trib.origin_of(ARRAY[j.store, j.incarnation, j.first_seq + e.n - 1], e.kind, e.bytes)
				= own.origin
		END
		AND NOT EXISTS (
			SELECT FROM trib.quarantine q
			WHERE (q.store, q.incarnation, q.seq) = (j.store, j.incarnation, j.first_seq + e.n - 1)
		)
)
SELECT e.store, e.incarnation, e.seq, e.bytes,
	(SELECT s.code FROM trib.store s WHERE s.store = e.store AND (s.store > 0 OR trib.sees_chain())),
	(SELECT a.card_no_masked FROM trib.account a WHERE a.account = e.account),
	(
		SELECT jsonb_strip_nulls(jsonb_build_object('ambiguous', true, 'other_txn', other_txn))
		FROM trib.ambiguity(@store, own.incarnation, own.seq)
	)
FROM entries e, own
ORDER BY (e.store, e.incarnation, e.seq) = (own.store, own.incarnation, own.seq) DESC, e.is_origin DESC, e.at, e.seq
LIMIT 1000
