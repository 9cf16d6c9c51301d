-- fragment: SUMMARY(receipt, sign)
-- What a list of receipts comes to. The sum of their hashes differs if an amount is on another day.
concat(
	coalesce(sum({sign}) FILTER (WHERE {receipt} IS NOT NULL), 0), ' receipts of ',
	coalesce(sum({sign} * (({receipt} >> 1) & 1099511627775)), 0), -- the 40 bits of the amount
	' fen, digest ', coalesce(sum({sign} * (hashint8extended({receipt} >> 1, 0) >> 16)), 0)
)

-- name: wrong_histories
-- columns: account, expected, found
-- The valid tier histories that differ from the journal. An account is left out while the tier review has not taken
-- all of its entries and corrections. The kinds are 35 top_up, 36 sale and 38 refund_top_up.
WITH progress AS (
	SELECT * FROM trib.tier_review WHERE asked <> ''
),
waiting AS (
	SELECT unnest(trib.kin(account)) AS account
	FROM (
		SELECT account FROM trib.tier_correction
		UNION
		SELECT unnest(e.account || ARRAY(
			SELECT trib.buyers_for(e.account) WHERE b.store = 0 AND e.kind = trib.kind_no('refund_top_up')
		))
		FROM progress r
		JOIN trib.booking b ON b.no > r.booking,
			trib.entries_of(b.store, b.incarnation, b.from_seq, b.to_seq) e
		WHERE e.seq >= b.from_seq AND e.account IS NOT NULL
	) a
),
entries AS NOT MATERIALIZED (
	SELECT j.store, j.incarnation, j.first_seq + e.n - 1 AS seq, j.business_day, e.kind, e.account, e.amount,
		CASE WHEN (SELECT counts_points FROM progress) THEN j.bytes[e.n] END AS bytes
	FROM trib.whole_journal j, unnest(j.kind, j.account, j.amount) WITH ORDINALITY e(kind, account, amount, n)
	WHERE e.account IS NOT NULL AND EXISTS (SELECT FROM progress)
),
payouts AS MATERIALIZED (
	SELECT p.of_store, p.of_incarnation, p.of_seq, sum(e.amount)::bigint AS paid
	FROM (SELECT * FROM entries WHERE store = 0 AND kind = trib.kind_no('refund_top_up') OFFSET 0) e,
		trib.paid_by_hq(e.incarnation, e.seq) p
	GROUP BY 1, 2, 3
),
expected AS (
	SELECT account, {SUMMARY(receipt, 1)} AS receipts, array_agg(DISTINCT store) AS stores,
		array_agg(DISTINCT store) FILTER (WHERE kind = trib.kind_no('sale')) AS sold_in,
		count(paid) > 0 AS has_payout
	FROM (
		SELECT e.account, e.store, e.kind, e.amount, e.bytes, p.paid,
			trib.tier_receipt(e.kind, e.business_day, e.amount, r.refunded, p.paid) AS money
		FROM entries e
		LEFT JOIN trib.receipt r USING (store, incarnation, seq)
		LEFT JOIN trib.quarantine q USING (store, incarnation, seq)
		LEFT JOIN payouts p ON (p.of_store, p.of_incarnation, p.of_seq) = (e.store, e.incarnation, e.seq)
		WHERE e.store <> 0 AND q.reason IS NULL
		OFFSET 0 -- computes each receipt once
	) e, LATERAL (
		SELECT money AS receipt
		UNION ALL
		SELECT trib.tier_points(money, kind, amount, bytes) WHERE bytes IS NOT NULL
		OFFSET 0
	) n
	GROUP BY account
),
found AS (
	SELECT h.account, h.has_payout, ARRAY(SELECT unnest(h.stores) ORDER BY 1) AS stores,
		ARRAY(SELECT unnest(h.sold_in) ORDER BY 1) AS sold_in,
		(
			SELECT {SUMMARY(receipt, sign)}
			FROM (
				SELECT ('x' || encode(substr(bytes, i, 8), 'hex'))::bit(64)::bigint AS receipt
				FROM (SELECT h.older || h.recent AS bytes OFFSET 0) b,
					generate_series(1, length(bytes), 8) i
				OFFSET 0
			) x, LATERAL (SELECT 1 - 2 * (receipt & 1) AS sign) s
		) AS receipts
	FROM trib.tier_history h
	JOIN progress USING (generation)
	WHERE NOT EXISTS (SELECT FROM waiting w WHERE w.account = h.account)
),
compared AS MATERIALIZED (
	SELECT f.account,
		concat(
			coalesce(e.receipts, '0 receipts of 0 fen, digest 0'), '; stores ', coalesce(e.stores, '{}'),
			', sales in ', coalesce(e.sold_in, '{}'), ', payout ', e.has_payout IS TRUE
		) AS expected,
		concat(f.receipts, '; stores ', f.stores, ', sales in ', f.sold_in, ', payout ', f.has_payout) AS found
	FROM found f
	FULL JOIN expected e USING (account) -- which the planner cannot make a nested loop, whatever it estimates
)
SELECT trib.format_account(account), expected, found
FROM compared
WHERE account IS NOT NULL AND expected <> found
