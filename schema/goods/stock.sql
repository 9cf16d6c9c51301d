-- Keeps each store's stock (CT10). docs/internals/stores/counter.md has the design.
--
--   trib.add_to_reports() ──> trib.add_stock() ──> trib.stock_movement ──> trib.stock_level ──> book.stock
--   the rules in force ─────> trib.article ─────────────────────────────────────────────────────┘
--
-- Invariants
--   B190 A level is the sum of its movements' changes. A count's change makes the sum up to that count equal to what
--        was counted, in whatever order HQ has booked or repaired the entries.

-- Returns the article's first saved count after this position, if it has one.
CREATE OR REPLACE FUNCTION trib.count_after(store integer, sku text, after bigint)
RETURNS SETOF trib.stock_movement
LANGUAGE sql STABLE AS $$
	SELECT *
	FROM trib.stock_movement c
	WHERE (c.store, c.sku) = ($1, $2) AND c.action = 'count' AND c.position > $3
	ORDER BY c.position
	LIMIT 1
$$;

-- Returns these new counts with their changes (B190). All other movements must be saved already.
--
-- The level before a count follows backwards from the next saved count, or else from the present level. So this reads
-- only movements after a count, and each of them once. `since` is their sum up to the next count, new or saved.
-- OFFSET 0 makes the planner compute it once.
CREATE OR REPLACE FUNCTION trib.with_changes(counts trib.stock_movement[])
RETURNS trib.stock_movement[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN ARRAY(
		WITH located AS (
			SELECT c.*, n.position AS next_count,
				least(n.position, lead(c.position) OVER w, 9223372036854775807) AS until,
				coalesce(
					n.counted - n.change,
					(SELECT level FROM trib.stock_level WHERE store = c.store AND sku = c.sku),
					0
				) AS last_level
			FROM unnest(counts) c
			LEFT JOIN LATERAL trib.count_after(c.store, c.sku, c.position) n ON true
			WINDOW w AS (PARTITION BY c.store, c.sku ORDER BY c.position)
		)
		SELECT (
			store, business_day, c.position, at,
			counted - coalesce(
				lag(counted + since) OVER (w ORDER BY c.position), last_level - sum(since) OVER w
			),
			counted, sku, action, queued
		)::trib.stock_movement
		FROM located c, LATERAL (
			SELECT coalesce(sum(m.change), 0) AS since
			FROM trib.stock_movement m
			WHERE (m.store, m.sku) = (c.store, c.sku) AND m.position > c.position AND m.position < c.until
			OFFSET 0
		) s
		WINDOW w AS (PARTITION BY store, sku, next_count)
	);
END
$$;

-- Saves those of the movements that are new. Each adds its change to its article's level. But if a later count was
-- saved before this call, the level stays, and that count's change shrinks instead (B190).
CREATE OR REPLACE FUNCTION trib.add_movements(moved trib.stock_movement[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	WITH new AS (
		INSERT INTO trib.stock_movement (
			store, business_day, position, at, change, counted, sku, action, queued
		)
		SELECT * FROM unnest(moved)
		ON CONFLICT DO NOTHING
		RETURNING *
	),
	located AS (
		SELECT m.*, n.position AS next_count
		FROM new m
		LEFT JOIN LATERAL trib.count_after(m.store, m.sku, m.position) n ON true
	),
	corrected AS (
		UPDATE trib.stock_movement c
		SET change = c.change - m.change
		FROM (
			SELECT store, sku, next_count, sum(change) AS change
			FROM located
			WHERE next_count IS NOT NULL
			GROUP BY store, sku, next_count
		) m
		WHERE (c.store, c.sku, c.position) = (m.store, m.sku, m.next_count)
	)
	INSERT INTO trib.stock_level AS l (
		store, sku, level, count_position, counted_at, off_sale_position, is_off_sale
	)
	SELECT m.store, m.sku, coalesce(sum(m.change) FILTER (WHERE m.next_count IS NULL), 0),
		coalesce(max(m.position) FILTER (WHERE m.action = 'count'), 0),
		(array_agg(m.at ORDER BY m.position DESC) FILTER (WHERE m.action = 'count'))[1],
		coalesce(max(m.position) FILTER (WHERE m.action IN ('off_sale', 'on_sale')), 0),
		coalesce(max(m.position) FILTER (WHERE m.action = 'off_sale'), 0)
			> coalesce(max(m.position) FILTER (WHERE m.action = 'on_sale'), 0)
	FROM located m
	GROUP BY m.store, m.sku
	ON CONFLICT (store, sku) DO UPDATE
	SET level = l.level + excluded.level,
		count_position = greatest(l.count_position, excluded.count_position),
		counted_at = CASE
			WHEN excluded.count_position > l.count_position THEN excluded.counted_at
			ELSE l.counted_at
		END,
		off_sale_position = greatest(l.off_sale_position, excluded.off_sale_position),
		is_off_sale = CASE
			WHEN excluded.off_sale_position > l.off_sale_position THEN excluded.is_off_sale
			ELSE l.is_off_sale
		END;
END
$$;

-- Saves the rows of the topics `stock` and `stock_note`: see report_rows.h. Their items begin with 24 digits.
CREATE OR REPLACE FUNCTION trib.add_stock(added trib.report_row[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	-- The actions are in the order of enum stock_cause, where 2 is a count.
	moved trib.stock_movement[] := ARRAY(
		SELECT (
			store, day, n1, to_timestamp(n2 / 1000.0),
			CASE n3 WHEN 2 THEN 0 ELSE n4 END, CASE n3 WHEN 2 THEN n4 END, substr(item, 25),
			('{delivery,count,write_off,off_sale,on_sale,price,sale,redemption,return}'::text[])[n3],
			nullif(n5, 0)
		)::trib.stock_movement
		FROM unnest(added)
		WHERE topic = 'stock'
	);
BEGIN
	IF cardinality(moved) = 0 THEN
		RETURN;
	END IF;

	INSERT INTO trib.stock_note (store, position, operator, approved_by, reason)
	SELECT store, n1,
		max(substr(item, 26)) FILTER (WHERE substr(item, 25, 1) = 'o'),
		max(substr(item, 26)) FILTER (WHERE substr(item, 25, 1) = 'a'),
		max(substr(item, 26)) FILTER (WHERE substr(item, 25, 1) = 'r')
	FROM unnest(added)
	WHERE topic = 'stock_note'
	GROUP BY store, n1
	ON CONFLICT DO NOTHING;

	PERFORM trib.add_movements(ARRAY(SELECT m FROM unnest(moved) m WHERE m.action <> 'count'));
	PERFORM trib.add_movements(trib.with_changes(ARRAY(SELECT m FROM unnest(moved) m WHERE m.action = 'count')));
END
$$;

-- Returns the parts of an item of the topic `local_article`.
CREATE OR REPLACE FUNCTION trib.read_local_article(item text) RETURNS TABLE (sku text, name text)
LANGUAGE sql IMMUTABLE AS $$
	SELECT split_part(substr(item, 25), ' ', 1), substr(item, strpos(item, ' ') + 1)
$$;

-- Lets the reports name the local articles (CG10) of these rows, until the catalog names them: see report_rows.h.
CREATE OR REPLACE FUNCTION trib.name_local_articles(added trib.report_row[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	PERFORM trib.save_display_names(0, jsonb_agg(
		jsonb_build_object('kind', 'article', 'id', a.sku, 'name', a.name) ORDER BY n1 DESC
	))
	FROM unnest(added), trib.read_local_article(item) a
	WHERE topic = 'local_article' AND n2 > 0
	HAVING count(*) > 0;
END
$$;

-- Makes these the articles of the rules in force, which have that version. It writes only the rows that
-- differ. Locks trib.article_version.
CREATE OR REPLACE FUNCTION trib.replace_articles(of_version bigint, articles jsonb)
RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
	UPDATE trib.article_version SET version = of_version;

	-- The full join is a merge or hash join, also where trib-hq allows only nested loops otherwise.
	WITH listed AS (
		SELECT a.sku, s.store, a.name, a.name_en, a.category, a.cost, a.min_stock, a.is_stocked, a.unit,
			a.is_option, a.is_online
		FROM jsonb_to_recordset(articles) a(
			sku text, stores text, name text, name_en text, category text, cost bigint, min_stock bigint,
			is_stocked boolean, unit text, is_option boolean, is_online boolean
		),
			unnest(coalesce(string_to_array(a.stores, ' '), '{""}')) s(store)
	),
	compared AS (
		SELECT sku, store, ROW(l.*)::trib.article AS wanted, ROW(a.*)::trib.article AS stored,
			bool_or(l.sku IS NOT NULL) OVER (PARTITION BY sku) AS is_listed
		FROM listed l
		FULL JOIN trib.article a USING (sku, store)
	),
	-- An article that leaves the catalog keeps its last cost, for its sales in months that are still open.
	differing AS (
		SELECT *, NOT is_listed AND store IN ('', '-') AND (stored).cost IS NOT NULL AS keeps_cost
		FROM compared
		WHERE wanted IS DISTINCT FROM stored
	),
	removed AS (
		DELETE FROM trib.article a
		USING differing d
		WHERE (a.sku, a.store) = (d.sku, d.store) AND (d.wanted).sku IS NULL AND NOT d.keeps_cost
	),
	retired AS (
		UPDATE trib.article a
		SET store = '-'
		FROM differing d
		WHERE (a.sku, a.store) = (d.sku, d.store) AND d.keeps_cost AND d.store = ''
	)
	INSERT INTO trib.article (
		sku, store, name, name_en, category, cost, min_stock, is_stocked, unit, is_option, is_online
	)
	SELECT (wanted).*
	FROM differing
	WHERE (wanted).sku IS NOT NULL
	ON CONFLICT (sku, store) DO UPDATE
	SET (name, name_en, category, cost, min_stock, is_stocked, unit, is_option, is_online) = (
		excluded.name, excluded.name_en, excluded.category, excluded.cost, excluded.min_stock,
		excluded.is_stocked, excluded.unit, excluded.is_option, excluded.is_online
	);

	PERFORM trib.save_rule_names(parts, version) FROM trib.rule_set WHERE version = of_version;

	-- An article is called as in its general row, if it has one.
	PERFORM trib.save_display_names(of_version, jsonb_agg(n.name ORDER BY a ? 'stores'))
	FROM jsonb_array_elements(articles) a,
		LATERAL (
			VALUES (a || jsonb_build_object('kind', 'article', 'id', a->'sku')),
				(jsonb_build_object(
					'kind', 'category', 'id', a->'category', 'name', a->'category_name',
					'name_en', a->'category_name_en'
				))
		) n(name);
END
$$;

-- For each store that may have entries which its levels lack, the position after the last of them. These are entries
-- in quarantine, and those of a replaced host whose last entry HQ has not received.
CREATE OR REPLACE VIEW trib.stock_gap AS
	SELECT store, max(g.position) AS position
	FROM (
		SELECT store, (incarnation + 1)::bigint << 32
		FROM trib.incarnation
		WHERE state IN ('ending', 'revoked')
		UNION ALL
		SELECT store, (incarnation::bigint << 32) + seq FROM trib.quarantine
	) g(store, position)
	GROUP BY store;

-- The rows of book.stock, with the store's number as `node`. A store's own row of an article replaces the general one.
CREATE OR REPLACE VIEW trib.stock AS
	SELECT s.code AS store, l.sku, a.name, a.name_en, a.category,
		CASE WHEN a.is_stocked THEN l.level END AS level,
		a.cost,
		CASE WHEN a.is_stocked THEN round(l.level::numeric * a.cost / 1000) END AS value,
		l.counted_at, l.is_off_sale,
		(a.is_stocked AND l.count_position < g.position) IS TRUE AS needs_count,
		a.min_stock * 1000 AS min_level,
		a.min_stock IS NOT NULL AND l.level <= a.min_stock * 1000 AND NOT l.is_off_sale AND s.state <> 'closed'
			AS is_low,
		a.unit AS qty_unit, l.store AS node
	FROM trib.stock_level l
	JOIN trib.store s ON s.store = l.store
	LEFT JOIN trib.article own ON own.sku = l.sku AND own.store = s.code
	JOIN trib.article a ON a.sku = l.sku AND a.store = coalesce(own.store, '')
	LEFT JOIN trib.stock_gap g ON g.store = l.store
	WHERE a.is_stocked OR l.is_off_sale;

CREATE OR REPLACE VIEW book.stock AS
	SELECT store, sku, name, name_en, category, level, cost, value, counted_at, is_off_sale, needs_count,
		min_level, is_low, qty_unit
	FROM trib.stock
	WHERE trib.sees_store(node);
SELECT trib.publish_view('stock', 'tributary_report');

-- The rows of book.stock_movement, with `node` as above. An article that has left the catalog has no name.
CREATE OR REPLACE VIEW trib.named_movement AS
	SELECT s.code AS store, (m.position >> 32)::integer AS incarnation, m.position & 4294967295 AS seq, m.at,
		m.business_day, m.sku, a.name, a.name_en, m.action, m.change,
		m.counted - coalesce(m.queued, 0) AS counted,
		round(m.change::numeric * a.cost / 1000) AS value,
		n.operator, n.approved_by, n.reason, a.unit AS qty_unit, m.store AS node
	FROM trib.stock_movement m
	JOIN trib.store s ON s.store = m.store
	LEFT JOIN trib.article own ON own.sku = m.sku AND own.store = s.code
	LEFT JOIN trib.article a ON a.sku = m.sku AND a.store = coalesce(own.store, '')
	LEFT JOIN trib.stock_note n ON n.store = m.store AND n.position = m.position;

CREATE OR REPLACE VIEW book.stock_movement AS
	SELECT store, incarnation, seq, at, business_day, sku, name, name_en, action, change, counted, value, operator,
		approved_by, reason, qty_unit
	FROM trib.named_movement
	WHERE trib.sees_store(node);
SELECT trib.publish_view('stock_movement', 'tributary_report');
