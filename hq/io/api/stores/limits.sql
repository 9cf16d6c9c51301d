-- include: hq/io/approvals/approvals.sql

-- name: limits(store)
-- columns: store_code, most, is_default, in_day, in_hour, needed
-- A store's away limit and its use; if @store is '', those of all stores that are not closed. `needed` is the lowest
-- limit that would have allowed what the store was granted in four weeks. One hour may use a third of the limit.
SELECT s.code, n.most, q.subject IS DISTINCT FROM s.code, n.in_day, n.in_hour, (
	SELECT max(needed)
	FROM (
		SELECT greatest(
			sum(fen) OVER (w RANGE '24 hours' PRECEDING),
			3 * sum(fen) OVER (w RANGE '1 hour' PRECEDING)
		) AS needed
		FROM trib.away_counted a
		WHERE a.store = s.store AND minute > now() - interval '28 days'
		WINDOW w AS (ORDER BY minute)
	) x
)
FROM trib.store s, trib.away_now(s.store) n, trib.quota_in_force('fetched', 'store', s.code) q
WHERE s.store > 0 AND (s.code = @store OR @store = '' AND s.state <> 'closed')
ORDER BY s.code;

-- name: set_limit(subject, away_limit, reason)
-- Changes a limit at once, where no approval is needed.
{LIMIT_CHANGE};
