-- name: closing
-- columns: month, first_day, at_ms, proposed_by, approved_by, reason, is_redone
-- The first month that is closed but has no hash yet.
SELECT month, month - date '1970-01-01', (extract(epoch FROM closed_at) * 1000)::int8,
	proposed_by, approved_by, reason, is_redone
FROM trib.period
WHERE hash IS NULL
ORDER BY month
LIMIT 1
