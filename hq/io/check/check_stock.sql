-- name: stock_rows(store %d)
-- columns: sku, text, qty, is_record
-- A store's rows of trib.stock_movement and trib.stock_note, each as check_stock.c writes it. The text has the entry's
-- business day. A row has the posting day instead if that is earlier: see trib.report_entries().
SELECT sku, text, qty, is_record
FROM (
	SELECT m.store, m.sku,
		concat_ws(
			' ', m.position, m.action,
			CASE m.business_day
				WHEN p.posting_day THEN (
					SELECT greatest(e.business_day, m.business_day)
					FROM trib.entry_at(m.store, x.incarnation, x.seq) e
				)
				ELSE m.business_day
			END - date '1970-01-01',
			(extract(epoch FROM m.at) * 1000)::bigint, coalesce(m.queued, 0)
		),
		coalesce(m.counted, m.change), m.action NOT IN ('sale', 'redemption', 'return')
	FROM trib.stock_movement m
	CROSS JOIN LATERAL (SELECT (m.position >> 32)::integer, m.position & 4294967295) x(incarnation, seq)
	LEFT JOIN LATERAL trib.run_of(m.store, x.incarnation, x.seq) p ON true
	UNION ALL
	SELECT store, '', concat(position, E'\n', operator, E'\n', approved_by, E'\n', reason), 0, true
	FROM trib.stock_note
) r(store, sku, text, qty, is_record)
WHERE store = @store

-- name: wrong_levels(store %d)
-- columns: sku, expected, found
-- A store's articles whose level does not follow from their movements, or which have a count with a wrong change
-- (B190).
WITH own AS NOT MATERIALIZED (
	SELECT @store AS store
),
moved AS (
	SELECT m.*, sum(change) OVER (PARTITION BY sku ORDER BY position) AS level
	FROM trib.stock_movement m
	JOIN own USING (store)
),
expected AS (
	SELECT sku,
		count(*) FILTER (WHERE counted IS DISTINCT FROM CASE action WHEN 'count' THEN level END) AS n_wrong,
		ROW(
			sum(change),
			coalesce(max(position) FILTER (WHERE action = 'count'), 0),
			(array_agg(at ORDER BY position DESC) FILTER (WHERE action = 'count'))[1],
			coalesce(max(position) FILTER (WHERE action IN ('off_sale', 'on_sale')), 0),
			coalesce(max(position) FILTER (WHERE action = 'off_sale'), 0)
				> coalesce(max(position) FILTER (WHERE action = 'on_sale'), 0)
		)::text AS level
	FROM moved
	GROUP BY sku
),
found AS (
	SELECT sku, ROW(level, count_position, counted_at, off_sale_position, is_off_sale)::text AS level
	FROM trib.stock_level
	JOIN own USING (store)
)
SELECT sku, coalesce(e.level, 'nothing'),
	CASE WHEN e.n_wrong > 0 THEN 'a count with a wrong change' ELSE coalesce(f.level, 'nothing') END
FROM expected e
FULL JOIN found f USING (sku)
WHERE e.n_wrong > 0 OR e.level IS DISTINCT FROM f.level
