-- name: list_staff(store)
-- No row: there is no such store, or the caller does not see it.
SELECT json_build_object(
	'as_of', trib.rfc3339(now()),
	'next', NULL,
	'items', (
		SELECT coalesce(json_agg(trib.staff_json(e) ORDER BY e.is_disabled, length(e.staff), e.staff), '[]')
		FROM trib.staff e
		WHERE e.store = s.store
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

-- name: change_staff(store, staff, action, terms, now_ms)
-- columns: employee, error
SELECT c.employee, c.error
FROM (SELECT store FROM trib.store WHERE code = @store AND store > 0 OFFSET 0) s
CROSS JOIN LATERAL trib.change_staff(s.store, @staff, @action, @terms::jsonb, @now_ms::bigint) c
{OR_UNKNOWN_STORE};
