-- name: list_staff(store)
-- No row: there is no such store, or the caller does not see it.
SELECT json_build_object(
	'as_of', trib.rfc3339(now()),
	'next', NULL,
	'items', (
		SELECT coalesce(json_agg(trib.staff_json(e) ORDER BY e.is_disabled, length(e.staff), e.staff), '[]')
		FROM trib.staff e
		WHERE e.store = s.store
	),
	'proposed', (
		SELECT coalesce(json_agg(json_build_object(
			'id', p.id, 'staff', p.terms->'staff', 'name', p.terms->'name', 'rights', p.terms->'rights',
			'state', p.state, 'decided_reason', p.decided_reason, 'why', p.outcome->'why'
		) ORDER BY p.id), '[]')
		FROM trib.proposal p
		WHERE p.kind = 'employee' AND p.terms->>'store' = s.code AND p.outcome->'changed' IS NULL
			AND (p.state = 'waiting' OR p.decided_at > now() - interval '7 days')
	)
)
FROM trib.store s
JOIN book.store_status b ON b.store = s.code
WHERE s.code = @store;

-- fragment: OR_UNKNOWN_STORE
-- Adds the row with the error if there is no such store. Without a row, the answer would name the employee as missing.
UNION ALL
SELECT NULL, 'not_found store'
WHERE NOT EXISTS (SELECT FROM trib.store WHERE code = @store AND store > 0)

-- name: find_manager(store, staff)
-- columns: name, error
-- The employee who is to get a code, or the error that forbids it.
SELECT e.name, trib.staff_obstacle(s.store, @staff, 'code') AS error
FROM trib.store s
LEFT JOIN trib.staff e ON e.store = s.store AND e.staff = @staff
WHERE s.code = @store AND s.store > 0
{OR_UNKNOWN_STORE};

-- name: find_vacancy(store, staff)
-- columns: former_name, error
-- The error that forbids proposing this employee, and the name of the disabled one who has the number. The few waiting
-- proposals of a store cannot bury the approvers' other work.
SELECT e.name, coalesce(
		trib.staff_obstacle(s.store, @staff, 'add'),
		(
			SELECT 'staff_proposals_full'
			FROM trib.proposal
			WHERE kind = 'employee' AND state = 'waiting' AND terms->>'store' = s.code
			OFFSET 9 LIMIT 1
		)
	) AS error
FROM trib.store s
LEFT JOIN trib.staff e ON e.store = s.store AND e.staff = @staff
WHERE s.code = @store AND s.store > 0
{OR_UNKNOWN_STORE};

-- name: change_staff(store, staff, action, terms, now_ms)
-- columns: employee, error
SELECT c.employee, c.error
FROM (SELECT store FROM trib.store WHERE code = @store AND store > 0 OFFSET 0) s
CROSS JOIN LATERAL trib.change_staff(s.store, @staff, @action, @terms::jsonb, @now_ms::bigint) c
{OR_UNKNOWN_STORE};
