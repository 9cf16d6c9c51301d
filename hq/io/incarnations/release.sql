-- include: hq/io/db/fragments.sql

-- fragment: ROWS_AT_ONCE
256

-- name: incarnation
-- columns: holder, stranded_no, release_reason, collector
-- An incarnation whose stranded value is to be released: because a user has ordered it, or because the incarnation has
-- ended and the store has promised no next one (B35). Its points debt passes to the collector.
SELECT trib.holder_of(i.store, i.incarnation), i.stranded_no, i.release_reason, trib.collector(i.store)
FROM trib.incarnation i
JOIN trib.store s USING (store)
WHERE i.release_reason IS NOT NULL OR i.is_stranded AND i.state = 'ended' AND s.successor IS NULL
LIMIT 1

-- name: rows(holder, from_account)
-- columns: account, lot, unit, principal, bonus
-- The next slices of that incarnation. Points debt has the lot 0. An account with entries in quarantine waits, since
-- they may have spent what seems to be left. No effect is larger than AMOUNT_MAX; the next step takes the rest.
SELECT account, lot, unit, least(principal, {AMOUNT_MAX}), least(bonus, {AMOUNT_MAX})
FROM (
	SELECT account, lot, unit, principal, bonus, node FROM trib.holding
	UNION ALL
	SELECT account, 0::int8, 0::int2, owed, 0::int8, node FROM trib.points_debt
) x
WHERE node = @holder::int4 AND account >= @from_account::uuid AND principal + bonus > 0
	AND NOT EXISTS (
		SELECT
		FROM trib.quarantine q
		WHERE q.account = x.account AND NOT q.is_void AND trib.holder_of(q.store, q.incarnation) = @holder::int4
	)
ORDER BY account
LIMIT {ROWS_AT_ONCE}
