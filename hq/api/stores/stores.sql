-- include: hq/io/db/fragments.sql

-- fragment: STORE_COLUMNS
-- The store `s` and its active incarnation `i`.
s.code, s.store, s.region, s.entity, s.state,
i.incarnation, i.stored_seq, i.relayed_seq, i.booked_seq, i.down_seq, i.down_applied, i.rules_version, i.software,
CASE WHEN i.last_seen <= now() THEN (extract(epoch FROM now() - i.last_seen) * 1000)::bigint END,
s.time_zone, s.cutoff_min, s.allows_top_ups, s.phone, i.queued_count, i.queued_amount, i.queued_refused, s.address,
s.city, to_json(s.hours)

-- fragment: STORE_NAME
-- JSON with the name of the store `s`, if it has one.
(SELECT jsonb_build_object('name', trib.name_of(s)) FROM trib.store_name n WHERE n.store = s.store)

-- fragment: STORE_PAGE
-- Two CTEs: all stores that pass the filters, and the page of them. Unless @troubled is null, only stores that need
-- attention pass: those in that array, those that are offline, and those with a refused queued order or a late day
-- in the last two weeks.
found AS MATERIALIZED (
	SELECT s.store, s.code
	FROM trib.store s
	WHERE s.store > 0 AND {STORE_IS_FOUND}
		AND (@region::int IS NULL OR s.region = @region) AND (@store::text IS NULL OR s.code = @store)
		AND (
			@troubled::int[] IS NULL OR s.store = ANY (@troubled)
			OR s.code IN (SELECT store FROM book.store_status WHERE state IN ('offline', 'fenced'))
			OR s.store IN (
				SELECT store FROM trib.incarnation_status WHERE state = 'active' AND queued_refused > 0
			)
			OR s.store IN (
				SELECT store
				FROM trib.open_days(0)
				WHERE state = 'late' AND business_day >= trib.chain_today() - 14
			)
		)
), page AS MATERIALIZED (
	SELECT store FROM found WHERE code > coalesce(@cursor::text, '') ORDER BY code LIMIT @limit::int4
)

-- fragment: ENTITIES
ARRAY(SELECT DISTINCT entity FROM trib.store WHERE store > 0 ORDER BY 1)

-- name: stores(store)
-- columns: code, store, region, entity, state, incarnation, stored_seq, relayed_seq, booked_seq, down_seq,
--   down_applied, rules_version, software, seen, time_zone, cutoff_min, allows_top_ups, phone, queued_count,
--   queued_amount, queued_refused, address, city, hours, more, summary
-- One store. `seen` is the number of milliseconds since it was last seen. `more` is JSON with further fields.
SELECT {STORE_COLUMNS}, {STORE_NAME}, NULL
FROM trib.store s
LEFT JOIN trib.incarnation_status i ON i.store = s.store AND i.state = 'active'
WHERE s.store > 0 AND s.code = @store::text;

-- name: list_stores(cursor, limit, search, region, store, troubled)
-- A page with the same columns. In the first row of the first page, `summary` is JSON about the whole list. An empty
-- page has one row without a store.
WITH {STORE_PAGE}
SELECT {STORE_COLUMNS}, {STORE_NAME},
	CASE WHEN @cursor IS NULL AND row_number() OVER (ORDER BY s.code) = 1 THEN jsonb_build_object(
		'total', (SELECT count(*) FROM found),
		'entities', {ENTITIES}
	) END
FROM (SELECT) one
LEFT JOIN page p ON true
LEFT JOIN trib.store s ON s.store = p.store
LEFT JOIN trib.incarnation_status i ON i.store = s.store AND i.state = 'active'
ORDER BY s.code;

-- name: list_stores_today(cursor, limit, search, region, store, troubled)
-- The same, with today's figures. Only the first page needs those of all stores, for its summary.
WITH {STORE_PAGE}, hours AS MATERIALIZED (
	SELECT trib.store_hours(ARRAY(SELECT store FROM found WHERE @cursor IS NULL OR store IN (TABLE page)))
), figures AS MATERIALIZED (
	SELECT * FROM trib.stores_today((TABLE hours), ARRAY(TABLE page))
)
SELECT {STORE_COLUMNS}, t.more,
	CASE WHEN @cursor IS NULL AND row_number() OVER (ORDER BY s.code) = 1 THEN jsonb_build_object(
		'total', (SELECT count(*) FROM found),
		'entities', {ENTITIES},
		'total_offline', (
			SELECT count(*)
			FROM found f
			JOIN book.store_status b ON b.store = f.code
			WHERE b.state IN ('offline', 'fenced')
		),
		'total_sales', (
			SELECT coalesce(sum(amount), 0)
			FROM unnest((TABLE hours))
			WHERE is_today AND kind = trib.kind_no('sale')
		),
		'offline_relays', ARRAY(
			SELECT relay
			FROM trib.offline_relays()
			WHERE region IN (SELECT region FROM book.store_status WHERE state = 'offline')
			ORDER BY region
		)
	) END
FROM (SELECT) one
LEFT JOIN figures t ON true
LEFT JOIN trib.store s ON s.store = t.store
LEFT JOIN trib.incarnation_status i ON i.store = s.store AND i.state = 'active'
ORDER BY s.code;
