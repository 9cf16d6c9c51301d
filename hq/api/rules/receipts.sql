-- fragment: RECEIPT_RUNS
-- For each journal, the first and the last entry of these business days. Entries of other days may lie between them.
SELECT s.code AS store, s.region, j.incarnation, min(j.seq) AS "from", max(j.seq) AS "to"
FROM trib.entry j
JOIN trib.store s USING (store)
WHERE j.business_day BETWEEN @since::date AND coalesce(@until::date, 'infinity')
GROUP BY 1, 2, 3

-- name: receipt_runs(since, until)
-- columns: store, region, incarnation, from, to
{RECEIPT_RUNS}
ORDER BY 1, 3;

-- name: list_receipt_runs(since, until)
SELECT json_build_object(
	'items', coalesce(json_agg(run ORDER BY store, incarnation), '[]'),
	'as_of', trib.rfc3339(now())
)
FROM ({RECEIPT_RUNS}) run;

-- name: receipt_page(store, incarnation, from, to)
-- The booked sales and top-ups among the entries @from to @to of a journal, in base64.
SELECT encode(j.bytes, 'base64')
FROM trib.store s
CROSS JOIN LATERAL trib.entries_of(s.store, @incarnation::int4, @from::int8, @to::int8) j
WHERE s.code = @store AND j.seq >= @from::int8
	AND j.kind = ANY (trib.kind_nos('top_up', 'sale'))
	AND NOT EXISTS (
		SELECT 1
		FROM trib.quarantine q
		WHERE q.store = j.store AND q.incarnation = j.incarnation AND q.seq = j.seq
	)
ORDER BY j.seq;
