-- Node 0 is the pool, and unit 1 is value. Days are counted from 1970.

-- name: due(now_ms, limit, offset)
-- columns: account, lot, day, principal, bonus, issuer, expires, principal_expires, issued_ms, issued_principal,
--   issued_bonus, today, utc_offset_min
-- The pool's slices of which a part may have expired before `today`. That is the day in the westernmost time zone of
-- HQ and the stores, because a store may fetch value until its own day ends. The entry names that zone's offset, by
-- which the books check verifies that the last day was over.
WITH west AS MATERIALIZED (
	SELECT min(at AT TIME ZONE s.time_zone)::date AS today,
		extract(epoch FROM min(at AT TIME ZONE s.time_zone) - (at AT TIME ZONE 'UTC'))::int4 / 60 AS offset_min
	FROM trib.store s, to_timestamp(@now_ms::int8 / 1000) at
	WHERE s.state <> 'closed'
	GROUP BY at
)
SELECT e.account, e.lot, e.expires - date '1970-01-01', h.principal, h.bonus, h.issuer,
	h.expires - date '1970-01-01', h.principal_expires - date '1970-01-01',
	(extract(epoch FROM h.issued_at) * 1000)::int8,
	-- After a loss, the pool may have more of a lot than was issued (B23).
	greatest(h.issued_principal, h.principal), greatest(h.issued_bonus, h.bonus),
	(SELECT today FROM west) - date '1970-01-01', (SELECT offset_min FROM west) AS utc_offset_min
FROM (
	SELECT *
	FROM trib.pool_expiry
	WHERE expires < (SELECT today FROM west)
	ORDER BY expires, account, lot
	LIMIT @limit::int4 OFFSET @offset::int4
) e
JOIN trib.holding h ON h.node = 0 AND h.account = e.account AND h.lot = e.lot AND h.unit = 1
ORDER BY e.account, e.lot

-- name: drop(days, accounts, lots)
-- Deletes the rows that were due.
DELETE FROM trib.pool_expiry e
USING unnest(@days::int4[], @accounts::uuid[], @lots::int8[]) AS d(due, account, lot)
WHERE e.expires = date '1970-01-01' + d.due AND e.account = d.account AND e.lot = d.lot

-- name: take(accounts, lots, old_principals, old_bonuses, new_principals, new_bonuses)
-- Takes from the slices what has expired. Returns a row for each slice that was still as HQ had read it. What is left
-- of a slice may expire later, on the day `next`. Facts become due for the home stores.
WITH d AS (
	SELECT *
	FROM unnest(@accounts::uuid[], @lots::int8[], @old_principals::int8[], @old_bonuses::int8[],
		@new_principals::int8[], @new_bonuses::int8[]) AS d(account, lot, had_p, had_b, principal, bonus)
), u AS (
	UPDATE trib.holding h
	SET principal = d.principal, bonus = d.bonus
	FROM d
	WHERE h.node = 0 AND h.account = d.account AND h.lot = d.lot AND h.unit = 1
		AND h.principal = d.had_p AND h.bonus = d.had_b AND NOT trib.has_surplus(d.account, d.lot) -- B62
	RETURNING h.account, h.lot,
		least(CASE WHEN h.bonus > 0 THEN h.expires END,
			CASE WHEN h.principal > 0 THEN h.principal_expires END) AS next
), e AS (
	INSERT INTO trib.pool_expiry
	SELECT next, account, lot
	FROM u
	WHERE next IS NOT NULL
	ON CONFLICT DO NOTHING
), f AS (
	INSERT INTO trib.facts_due
	SELECT DISTINCT unnest(ARRAY[a.home_store, coalesce(a.usual_store, a.home_store)]), a.account
	FROM d
	JOIN trib.account a USING (account)
	WHERE d.principal < d.had_p OR d.bonus < d.had_b
	ON CONFLICT (store, account) DO UPDATE
	SET turn = facts_due.turn + 1
)
SELECT 1
FROM u
