-- fragment: IN_PAGE
-- Whether the row `e` of trib.shift_entry is in the range, and after the cursor. The range is two weeks by default.
e.business_day >= coalesce(@from::date, coalesce(@to::date, (SELECT trib.chain_today())) - 13)
AND e.business_day <= coalesce(@to::date, 'infinity')
AND trib.sees_store(e.store)
AND (@store::text IS NULL OR e.store = (SELECT store FROM trib.store WHERE code = @store))
AND (@cursor::int8 = 0 OR (e.at, e.id) < (SELECT c.at, c.id FROM trib.shift_entry c WHERE c.id = @cursor))

-- name: list_shifts(cursor, limit, from, to, store)
-- A page of the shifts that were opened on these business days, newest first.
SELECT p.id, json_build_object(
	'shift', concat_ws('-', x.code, x.incarnation, x.seq), 'store', x.code, 'lane', x.lane,
	'day', x.business_day, 'state', x.state,
	'opened_at', trib.rfc3339(x.opened_at), 'opened_by', x.opened_by,
	'opened_by_name', trib.staff_name(x.store, x.opened_by),
	'closed_at', trib.rfc3339(x.closed_at), 'closed_by', x.closed_by,
	'closed_by_name', trib.staff_name(x.store, x.closed_by),
	'float', x.opening_float, 'cash_in', x.cash_in, 'cash_out', x.cash_out,
	'sales', x.sales, 'top_ups', x.top_ups, 'refunds', x.refunds,
	'expected', x.expected, 'counted', x.counted, 'difference', x.difference, 'host_expected', x.host_expected,
	'reason', x.reason, 'first_counted', x.first_counted, 'recounted_at', trib.rfc3339(x.recounted_at),
	'recounted_by', x.recounted_by, 'recounted_by_name', trib.staff_name(x.store, x.recounted_by)
)
FROM (
	SELECT e.id, e.at
	FROM trib.shift_entry e
	WHERE e.action = 'open' AND {IN_PAGE}
	ORDER BY e.at DESC, e.id DESC
	LIMIT @limit::int4
) p
CROSS JOIN LATERAL (SELECT * FROM trib.shift x WHERE x.id = p.id OFFSET 0) x -- so that only the page is summed
ORDER BY p.at DESC, p.id DESC;

-- name: list_cash_movements(cursor, limit, from, to, store)
-- A page of the cash that was put in or taken out on these business days, newest first.
SELECT e.id, json_build_object(
	'txn', concat_ws('-', s.code, e.incarnation, e.seq),
	'shift', concat_ws('-', s.code, e.shift_incarnation, e.shift_seq),
	'store', s.code, 'lane', e.lane, 'day', e.business_day, 'at', trib.rfc3339(e.at),
	'action', e.action, 'amount', e.amount, 'reason', e.reason,
	'staff', e.operator, 'staff_name', trib.staff_name(e.store, e.operator),
	'approved_by', e.approved_by, 'approved_by_name', trib.staff_name(e.store, e.approved_by)
)
FROM trib.shift_entry e
JOIN trib.store s ON s.store = e.store
WHERE e.action IN ('cash_in', 'cash_out') AND {IN_PAGE}
ORDER BY e.at DESC, e.id DESC
LIMIT @limit::int4
