-- name: list_due(now, busy, most)
-- The payments whose next call is due, for each gateway. Those for which a cashier may wait come first.
SELECT to_jsonb(p)
FROM unnest('{store wechat, store alipay}'::text[]) g(peer)
CROSS JOIN LATERAL (
	SELECT *
	FROM crm.payment
	WHERE peer = g.peer AND due_at <= @now::timestamptz AND step IN ('query', 'reverse')
		AND NOT @busy::jsonb ? number
	ORDER BY state <> 'created' OR voided_at IS NOT NULL OR txn IS NOT NULL, due_at
	LIMIT @most::int4
) p
