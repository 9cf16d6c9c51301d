-- name: count_waiting(now)
-- columns: waiting, overdue, amount
SELECT count(*) AS waiting, count(*) FILTER (WHERE is_overdue) AS overdue,
	sum(coalesce(paid_out, amount)) FILTER (WHERE is_overdue) AS amount
FROM crm.payment p, crm.is_overdue(p, @now::timestamptz) is_overdue
WHERE due_at IS NOT NULL AND waits_since IS NOT NULL
	OR node IS NOT NULL AND state = 'paid' AND voided_at IS NOT NULL
