-- name: first_managers(codes, adds)
-- JSON with the first manager of each of these stores. With @adds, a store that has none gets the lowest free number.
SELECT coalesce(json_agg(json_strip_nulls(json_build_object(
	'store', s.code, 'name', coalesce(n.zh, n.en),
	'manager_staff', coalesce(e.staff, (
		SELECT min(number)::text
		FROM generate_series(1, 9999) number
		WHERE NOT EXISTS (SELECT FROM trib.staff WHERE store = s.store AND staff = number::text)
	)),
	'manager', coalesce(e.name, '店长 Manager')
)) ORDER BY s.code), '[]')
FROM trib.store s
LEFT JOIN trib.store_name n ON n.store = s.store
LEFT JOIN LATERAL (
	SELECT staff, name
	FROM trib.staff
	WHERE store = s.store AND 'manage' = ANY (rights) AND NOT is_disabled
	ORDER BY length(staff), staff
	LIMIT 1
) e ON true
WHERE s.code IN (SELECT jsonb_array_elements_text(@codes::jsonb)) AND s.state <> 'closed'
	AND (e.staff IS NOT NULL OR @adds::boolean)

-- name: issue_first_codes(list, rights, expires_ms, now_ms)
-- Returns a row for each manager who has got the code.
SELECT s.code
FROM jsonb_to_recordset(@list::jsonb) AS l(store text, manager text, manager_staff text, code_hash text)
JOIN trib.store s ON s.code = l.store
WHERE trib.give_manager_code(
	s.store, l.manager_staff, l.manager, @rights::jsonb, l.code_hash, @expires_ms::bigint, @now_ms::bigint
)

-- name: find_till_store(store)
-- columns: code, error
SELECT s.code, CASE WHEN s.state <> 'enrolled' OR s.code = 'ONLINE' THEN 'store_takes_no_till' END AS error
FROM trib.store s
WHERE s.code = @store AND s.store > 0

-- name: save_till_code(store, terms, code_hash, expires_ms)
-- columns: expires_ms
-- Replaces the code of the store's present host, and makes its settings due.
UPDATE trib.incarnation i
SET announced_kinds = NULL, till_code = @terms::jsonb || jsonb_build_object(
	'code_hash', @code_hash::text,
	'expires_ms', greatest(@expires_ms::bigint, (till_code->>'expires_ms')::bigint + 1)
)
WHERE i.store = (SELECT store FROM trib.store WHERE code = @store) AND i.state = 'active' AND i.fence_due IS NULL
RETURNING till_code->>'expires_ms' AS expires_ms
