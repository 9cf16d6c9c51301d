-- include: hq/api/reports/reports.sql

-- name: stock_scope(from, to, store, region)
-- columns: stores, from_day, to_day, error
-- The stores and days that a request means.
SELECT r.stores, r.from_day, r.to_day, {SCOPE_ERROR(r)} AS error
FROM (SELECT) one
LEFT JOIN trib.read_report_request(@from::date, @to::date, 'day', @store, @region::int4) r ON true

-- fragment: LEVELS
-- The levels that pass the filters.
SELECT *
FROM trib.stock
WHERE node = ANY (@stores::int4[])
	AND (@search::text IS NULL OR strpos(lower(concat_ws(' ', sku, name, name_en)), lower(@search)) > 0)
	AND (@show::text IS DISTINCT FROM 'low' OR is_low)

-- fragment: MOVEMENTS
-- The movements that pass the filters. Sales, redemptions and returns come only with an SKU, so that each half has an
-- index.
SELECT m.*, (SELECT f.name FROM trib.staff f WHERE f.store = m.node AND f.staff = m.operator) AS operator_name
FROM (
	SELECT * FROM trib.named_movement
	WHERE @sku::text IS NULL AND action NOT IN ('sale', 'redemption', 'return')
	UNION ALL
	SELECT * FROM trib.named_movement WHERE sku = @sku
) m
WHERE node = ANY (@stores::int4[]) AND business_day BETWEEN @from::date AND @to::date
	AND action = coalesce(@action::text, action)

-- fragment: FRESHNESS
-- The fields of an answer that say what its figures lack.
jsonb_build_object(
	'unsummed_count', (
		SELECT coalesce(sum(to_seq - from_seq + 1), 0) FROM trib.report_backlog WHERE store = ANY (@stores)
	),
	'coverage', trib.coverage(),
	'as_of', trib.rfc3339(trib.as_of())
)

-- name: stock_page(stores, search, show, cursor, limit)
-- The answer to `GET /v1/stock`. Here and below, a cursor is the number of rows before its page.
SELECT jsonb_build_object(
	'items', (
		SELECT coalesce(jsonb_agg(
			to_jsonb(p) - 'node' || jsonb_build_object(
				'counted_at', trib.rfc3339(counted_at),
				'category_name', trib.display_name_of('category', category)
			)
			ORDER BY store, sku
		), '[]')
		FROM ({LEVELS} ORDER BY store, sku OFFSET @cursor::int8 LIMIT @limit::int8) p
	),
	'next', CASE WHEN count(*) > @cursor + @limit THEN (@cursor + @limit)::text END,
	'item_count', count(*),
	'value', coalesce(sum(value), 0),
	'negative_count', count(*) FILTER (WHERE level < 0),
	'low_count', count(*) FILTER (WHERE is_low),
	'doubtful_count', count(*) FILTER (WHERE needs_count)
) || {FRESHNESS}
FROM ({LEVELS}) l

-- name: stock_sheet(stores, search, show, lang)
-- columns: store, sku, name, name_en, category, pieces, cost, value, counted_ms, is_off_sale, needs_count,
-- minimum, is_low, qty_unit
SELECT store, sku, name, name_en, trib.display_name_of('category', category) ->> @lang::text,
	trim_scale(round(level / 1000.0, 3)), cost, value,
	(extract(epoch FROM counted_at) * 1000)::int8, is_off_sale, needs_count, min_level / 1000, is_low, qty_unit
FROM ({LEVELS}) l
ORDER BY store, sku

-- name: movement_page(stores, from, to, sku, action, cursor, limit, caller_store)
-- The answer to `GET /v1/stock/movements`. A counter gets no values, because they would reveal the articles' costs.
WITH movements AS MATERIALIZED (
	SELECT *, CASE WHEN @caller_store::text IS NULL THEN value END AS shown_value
	FROM ({MOVEMENTS}) m
),
page AS (
	SELECT *, row_number() OVER (ORDER BY at DESC, store, incarnation DESC, seq DESC, sku) AS n
	FROM movements
	ORDER BY n
	OFFSET @cursor::int8
	LIMIT @limit::int8
)
SELECT jsonb_build_object(
	'items', (
		SELECT coalesce(jsonb_agg(
			to_jsonb(p) - '{node,n,incarnation,seq,shown_value}'::text[] || jsonb_build_object(
				'at', trib.rfc3339(at), 'txn', concat_ws('-', store, incarnation, seq),
				'value', shown_value
			)
			ORDER BY n
		), '[]')
		FROM page p
	),
	'next', CASE WHEN count(*) > @cursor + @limit THEN (@cursor + @limit)::text END,
	'from', @from::date, 'to', @to::date,
	'delivered_value', coalesce(sum(shown_value) FILTER (WHERE action = 'delivery'), 0),
	'written_off_value', coalesce(-sum(shown_value) FILTER (WHERE action = 'write_off'), 0),
	'missing_value', coalesce(-sum(shown_value) FILTER (WHERE action = 'count' AND value < 0), 0),
	'found_value', coalesce(sum(shown_value) FILTER (WHERE action = 'count' AND value > 0), 0)
) || {FRESHNESS}
FROM movements

-- name: movement_sheet(stores, from, to, sku, action)
-- columns: business_day, at_ms, store, sku, name, name_en, action, changed, found, value, who, reason, qty_unit
SELECT business_day, (extract(epoch FROM at) * 1000)::int8, store, sku, name, name_en, action,
	trim_scale(round(change / 1000.0, 3)), trim_scale(round(counted / 1000.0, 3)), value,
	concat_ws(' ', operator, operator_name), reason, qty_unit
FROM ({MOVEMENTS}) m
ORDER BY at DESC, store, incarnation DESC, seq DESC, sku

-- name: local_articles(stores, from, to)
-- The answer to `GET /v1/local-articles`. A store's last record of a barcode holds, and its price is 0 if it has ended.
-- Of several stores, the one with the newest record gives the name and the price. OFFSET 0 makes the planner look up
-- one store's rows by index.
WITH last_records AS (
	SELECT DISTINCT ON (r.store, a.sku) r.store, a.sku, a.name, r.day, r.n2 AS price
	FROM unnest(@stores::int4[]) o(store)
	CROSS JOIN LATERAL (
		SELECT *
		FROM trib.report_sum r
		WHERE r.topic = 'local_article' AND r.period = 'day' AND r.store = o.store
			AND r.day >= @from::date AND r.day <= @to::date + 1 -- after its close, a store is a day ahead
		OFFSET 0
	) r
	CROSS JOIN LATERAL trib.read_local_article(r.item) a
	ORDER BY r.store, a.sku, r.n1 DESC
),
articles AS (
	SELECT l.sku, (array_agg(l.name ORDER BY l.day DESC, s.code))[1] AS name,
		(array_agg(l.price ORDER BY l.day DESC, s.code))[1] AS price,
		array_agg(s.code ORDER BY s.code) AS stores, min(l.day) AS day
	FROM last_records l
	JOIN trib.store s ON s.store = l.store
	WHERE l.price > 0 AND NOT EXISTS (SELECT FROM trib.article a WHERE a.sku = l.sku AND a.store <> '-')
	GROUP BY l.sku
	ORDER BY day DESC, l.sku
	LIMIT 5000
)
SELECT jsonb_build_object('items', coalesce(jsonb_agg(a ORDER BY day, sku), '[]')) || {FRESHNESS}
FROM articles a
