-- name: list_due(now, busy, most)
-- The payments whose next query is due, for each peer. The stores take turns, so that a stolen host delays no other
-- store: it has at most 2,000 of these 5,000 rows. Within a store, those for which a cashier may wait come first.
SELECT (SELECT to_jsonb(p) FROM crm.payment p WHERE p.number = chosen.number)
FROM unnest('{store wechat, store alipay, books wechat, books alipay}'::text[]) g(peer)
CROSS JOIN LATERAL (
	SELECT number
	FROM (
		SELECT number, node, state, due_at
		FROM crm.payment
		WHERE peer = g.peer AND (subscription IS NULL) = true AND due_at <= @now::timestamptz
			AND step IN ('query', 'reverse') AND NOT @busy::jsonb ? number
		ORDER BY due_at
		LIMIT 5000
	) due
	ORDER BY row_number() OVER (PARTITION BY node ORDER BY state <> 'created', due_at), due_at
	LIMIT @most::int4
) chosen
