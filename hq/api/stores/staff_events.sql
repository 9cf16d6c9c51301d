-- name: list_staff_events(cursor, limit, from, to, store, region, staff, kind)
-- A page of the staff log, newest first. The bounds on `at` are wider than any time zone, and only serve the indexes.
WITH days AS (
	SELECT coalesce(@from::date, coalesce(@to::date, trib.chain_today()) - 13) AS first,
		coalesce(@to::date, 'infinity') AS last
)
SELECT e.no, json_build_object(
	'at', trib.rfc3339(e.at), 'store', s.code, 'lane', e.lane, 'kind', e.kind, 'times', e.times,
	'staff', e.staff, 'staff_name', trib.staff_name(e.store, e.staff),
	'approved_by', e.approved_by, 'approved_by_name', trib.staff_name(e.store, e.approved_by),
	'colleague', e.colleague, 'colleague_name', trib.staff_name(e.store, e.colleague),
	'detail', e.detail, 'address', e.address, 'received_at', trib.rfc3339(e.received_at)
)
FROM trib.staff_event e
JOIN trib.store s ON s.store = e.store
WHERE e.business_day BETWEEN (SELECT first FROM days) AND (SELECT last FROM days)
	AND e.at BETWEEN (SELECT first - 2 FROM days) AND (SELECT last + 3 FROM days)
	AND trib.sees_store(e.store)
	AND (@store::text IS NULL OR e.store = (SELECT store FROM trib.store WHERE code = @store))
	AND (@region::int4 IS NULL OR s.region = @region)
	AND (@staff::text IS NULL OR @staff IN (e.staff, e.approved_by, e.colleague))
	AND (@kind::text IS NULL OR e.kind = @kind)
	AND (@cursor::int8 = 0 OR (e.at, e.no) < (SELECT c.at, c.no FROM trib.staff_event c WHERE c.no = @cursor))
ORDER BY e.at DESC, e.no DESC
LIMIT @limit::int4
