-- name: examine_list(stores)
-- columns: state, wrong_field
-- For each store of the list, in its order: its state, and for a new store the field that forbids the change, if any.
SELECT coalesce(s.state, 'new') AS state, CASE
	-- pg_timezone_names reads a thousand files, so the default zone is not looked up.
	WHEN (l.time_zone <> 'Asia/Shanghai') IS TRUE
		AND l.time_zone NOT IN (SELECT name FROM pg_timezone_names) THEN 'time_zone'
	WHEN l.entity <> s.entity AND s.state = 'new'
		AND EXISTS (SELECT FROM trib.posting p WHERE p.store = 0 AND p.party1 = s.store) THEN 'entity'
	WHEN e.is_disabled OR 'manage' <> ALL (e.rights) THEN 'manager_staff'
END AS wrong_field
FROM ROWS FROM (
	jsonb_to_recordset(@stores::jsonb) AS (store text, entity text, time_zone text, manager_staff text)
) WITH ORDINALITY AS l(store, entity, time_zone, manager_staff, ordinal)
LEFT JOIN trib.store s ON s.code = l.store
LEFT JOIN trib.staff e ON e.store = s.store AND e.staff = l.manager_staff
ORDER BY l.ordinal

-- name: add_stores(list)
-- As add_store of enroll_issue.sql, for many stores. It changes no row for a store that has enrolled meanwhile.
INSERT INTO trib.store AS t (store, code, region, entity, time_zone, cutoff_min, phone, state)
SELECT coalesce(s.store, trib.node_for(l.store)), l.store, l.region, coalesce(l.entity, s.entity, 'default'),
	coalesce(l.time_zone, s.time_zone, trib.chain_zone()), coalesce(l.cutoff_min, s.cutoff_min, 0), l.phone, 'new'
FROM jsonb_to_recordset(@list::jsonb)
	AS l(store text, region int, entity text, time_zone text, cutoff_min int, phone text)
LEFT JOIN trib.store s ON s.code = l.store
ON CONFLICT (code) DO UPDATE
SET region = excluded.region, entity = excluded.entity, time_zone = excluded.time_zone,
	cutoff_min = excluded.cutoff_min, phone = coalesce(excluded.phone, t.phone)
WHERE t.state = 'new' AND (
	excluded.entity = t.entity OR NOT EXISTS (SELECT FROM trib.posting p WHERE p.store = 0 AND p.party1 = t.store)
)

-- name: name_stores(list)
INSERT INTO trib.store_name AS n (store, zh, en)
SELECT s.store, l.name, l.name_en
FROM jsonb_to_recordset(@list::jsonb) AS l(store text, name text, name_en text)
JOIN trib.store s ON s.code = l.store
WHERE coalesce(l.name, l.name_en) IS NOT NULL
ON CONFLICT (store) DO UPDATE
SET zh = coalesce(excluded.zh, n.zh), en = coalesce(excluded.en, n.en)

-- name: end_secrets(list)
-- Ends the stores' unused tokens, and all their managers' codes, since these may have been printed with the tokens.
WITH listed AS (
	SELECT s.store
	FROM jsonb_to_recordset(@list::jsonb) AS l(store text)
	JOIN trib.store s ON s.code = l.store
), tokens AS (
	UPDATE trib.enroll_code
	SET expires_at = now()
	WHERE store IN (SELECT store FROM listed) AND used_at IS NULL AND expires_at > now()
)
UPDATE trib.staff
SET code_hash = NULL
WHERE store IN (SELECT store FROM listed)

-- name: add_codes(list, reason, days)
INSERT INTO trib.enroll_code (code_id, secret, region, store, reason, expires_at)
SELECT l.code_id, l.secret, s.region, s.store, @reason, now() + @days::int * interval '24 hours'
FROM jsonb_to_recordset(@list::jsonb) AS l(store text, code_id bytea, secret bytea)
JOIN trib.store s ON s.code = l.store

-- name: issue_manager_codes(list, rights, expires_ms, now_ms)
-- Returns a row for each store whose manager has got the code.
SELECT s.code
FROM jsonb_to_recordset(@list::jsonb) AS l(store text, manager text, manager_staff text, code_hash text)
JOIN trib.store s ON s.code = l.store
WHERE trib.give_manager_code(
	s.store, l.manager_staff, l.manager, @rights::jsonb, l.code_hash, @expires_ms::bigint, @now_ms::bigint
)

-- name: list_managers(list)
-- columns: code, manager
SELECT s.code, e.name AS manager
FROM jsonb_to_recordset(@list::jsonb) AS l(store text, manager_staff text)
JOIN trib.store s ON s.code = l.store
JOIN trib.staff e ON e.store = s.store AND e.staff = l.manager_staff
