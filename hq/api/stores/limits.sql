-- fragment: STORE_LIMIT
-- JSON with the quotas `fetched`, `fetched_own` and `fetched_points` of the store `s`, and their use. A null limit
-- means none. `needed` is the lowest limit of `fetched` that would have allowed what the store was granted in four
-- weeks. One hour may use half of the limit.
SELECT json_build_object(
	'store', s.code, 'away_limit', q.most, 'by_default', q.subject IS DISTINCT FROM s.code,
	'needed', (
		SELECT coalesce(max(needed), 0)
		FROM (
			SELECT greatest(
				sum(fen) OVER (w RANGE '24 hours' PRECEDING),
				2 * sum(fen) OVER (w RANGE '1 hour' PRECEDING)
			) AS needed
			FROM trib.away_counted a
			WHERE a.store = s.store AND minute > now() - interval '28 days'
			WINDOW w AS (ORDER BY minute)
		) x
	),
	'last_day', n.in_day, 'last_hour', n.in_hour,
	'own_limit', trib.quota_limit('fetched_own', 'store', s.code), 'own_last_day', n.own_in_day,
	'points_limit', trib.quota_limit('fetched_points', 'store', s.code), 'points_last_day', n.points_in_day
)
FROM trib.away_now(s.store) n, trib.quota_in_force('fetched', 'store', s.code) q

-- name: show_store_limit(store)
SELECT ({STORE_LIMIT})
FROM trib.store s
WHERE s.store > 0 AND s.code = @store;

-- name: list_store_limits(cursor, limit)
-- A page of the stores that are not closed.
WITH page AS (
	SELECT store, code
	FROM trib.store
	WHERE store > 0 AND state <> 'closed' AND code > coalesce(@cursor::text, '')
	ORDER BY code
	LIMIT @limit::int4
)
SELECT s.code, ({STORE_LIMIT})
FROM page s
ORDER BY s.code;
