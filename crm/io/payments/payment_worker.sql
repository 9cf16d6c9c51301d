-- name: list_due(now)
-- The payments whose step is due: for each peer, as many as it has jobs.
SELECT to_jsonb(p) || jsonb_build_object('account', crm.format_account(p.account))
FROM unnest('{online, wechat, alipay}'::text[]) peers(name)
CROSS JOIN LATERAL (
	SELECT *
	FROM crm.payment
	WHERE peer = peers.name AND due_at <= @now::timestamptz
	ORDER BY due_at
	LIMIT 8
) p

-- name: count_waiting(now)
-- columns: waiting, overdue, amount
SELECT count(*) AS waiting, count(*) FILTER (WHERE is_overdue) AS overdue,
	sum(coalesce(paid_out, amount)) FILTER (WHERE is_overdue) AS amount
FROM crm.payment p, crm.is_overdue(p, @now::timestamptz) is_overdue
WHERE due_at IS NOT NULL AND waits_since IS NOT NULL
