-- name: incarnations(store)
-- columns: store, store_state, incarnation, state, fenced_at, value, points, accounts, queued_count, queued_amount,
--   has_online_orders, error
-- A store's incarnations, oldest first, with what each holds or has in transit. A store that never had a host gives
-- one row with an error.
WITH held AS (
	SELECT node,
		sum(principal + bonus) FILTER (WHERE unit = 1) AS value, -- unit 1 is value, and 2 is points
		sum(principal) FILTER (WHERE unit = 2) AS points,
		count(DISTINCT account) AS accounts
	FROM (
		SELECT node, account, unit, principal, bonus
		FROM trib.holding
		UNION ALL
		SELECT trib.holder_of(store, incarnation), account, unit, principal, bonus
		FROM trib.transit
	) x
	WHERE trib.store_of(node) = (SELECT store FROM trib.store WHERE code = @store) AND principal + bonus > 0
	GROUP BY node
)
SELECT s.store, s.state, i.incarnation, i.state, trib.rfc3339(i.fenced_at), h.value, h.points, h.accounts,
	i.queued_count, i.queued_amount, trib.has_open_orders(s.store),
	CASE WHEN i.incarnation IS NULL THEN 'no_host' END AS error
FROM trib.store s
LEFT JOIN trib.incarnation_status i USING (store)
LEFT JOIN held h ON h.node = trib.holder_of(i.store, i.incarnation)
WHERE s.code = @store AND s.store > 0
ORDER BY i.incarnation;

-- name: waiting_host(store, host)
-- columns: sign_key
-- The hosts of this name that ask to become the store's next incarnation. A host chooses its own name, so there may be
-- several, and then none of them may be accepted.
SELECT r.sign_key
FROM trib.incarnation_request r
JOIN trib.store s USING (store)
JOIN trib.incarnation i USING (store, incarnation)
WHERE s.code = @store AND r.host = @host AND i.state <> 'revoked'
	AND NOT EXISTS (SELECT FROM trib.incarnation n WHERE n.sign_key = r.sign_key);
