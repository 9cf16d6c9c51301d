-- name: obstacle(subject, action, _, _, _, _, _, is_alone)
-- Why this action on the month @subject cannot be proposed, or null; see proposal_kind.obstacle_sql. A month that lacks
-- something can be closed only by dual approval.
SELECT CASE
	WHEN @action = 'reopen' THEN 'never_reopened'
	ELSE coalesce(
		trib.period_obstacle(m),
		CASE WHEN @is_alone::bool AND trib.period_lacks(m) <> '[]' THEN 'needs_dual_approval' END
	)
END
FROM (
	-- `OFFSET 0` keeps this subquery apart, so that a subject which is no month finds no row, and raises no error.
	SELECT to_date(@subject::text, 'YYYY-MM') AS m
	WHERE @subject::text ~ '^(19[7-9][0-9]|2[0-9]{3})-(0[1-9]|1[0-2])$'
	OFFSET 0
) x
