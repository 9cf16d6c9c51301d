-- The reception's day as a table: a column for each resource, and a row for each quarter of an hour.

-- Returns the table's columns: the resources that have hours or appointments on the day. `shortest` is how long
-- the resource's shortest service takes.
CREATE OR REPLACE FUNCTION crm.day_columns(c crm.calendar, day date)
RETURNS TABLE (no bigint, name text, seats integer, hours tstzrange[], n_booked bigint, shortest interval)
LANGUAGE sql STABLE AS $$
	WITH booked AS (
		SELECT r.name, count(*) AS n
		FROM crm.appointments_on(c.store, day) a
		JOIN crm.resource r ON r.id = a.resource
		WHERE a.state <> 'cancelled' AND a.service IS NOT NULL
		GROUP BY r.name
	), listed AS (
		SELECT name, no, ARRAY(SELECT crm.open_hours(c.terms, name, day)) AS hours
		FROM unnest(crm.texts_of(c.terms->'resources')) WITH ORDINALITY named(name, no)
	), services AS (
		SELECT name, make_interval(mins => min((service->>'minutes')::integer)) AS shortest
		FROM jsonb_array_elements(c.terms->'services') service, unnest(crm.resources_for(c.terms, service)) name
		GROUP BY name
	)
	SELECT row_number() OVER (ORDER BY l.no, name), name, crm.seats_of(c.terms, name), l.hours, coalesce(b.n, 0),
		s.shortest
	FROM listed l
	FULL JOIN booked b USING (name)
	LEFT JOIN services s USING (name)
	WHERE l.hours <> '{}' OR b.n > 0
$$;

-- Returns the table's `columns` and `rows`, and the `items` that its cells show. A row has its `time`, and the `cells`
-- that begin in it. A cell spans `n_rows`, and is one of these:
--
--   item      the index of its appointment or time off in `items`
--   n_taken   appointments that share a resource, with `id` of the first, `n_arrived` and `seats`
--   is_free   true: staff can book its `time`, if it has one; false: it has passed; missing: the resource is closed
CREATE OR REPLACE FUNCTION crm.day_table(c crm.calendar, day date, who text, at timestamptz)
RETURNS jsonb
LANGUAGE sql STABLE SET jit = off AS $$
	WITH columns AS MATERIALIZED (
		SELECT * FROM crm.day_columns(c, day)
	), taken AS MATERIALIZED (
		SELECT a AS appointment, a.id, a.state, a.service, k.no, tstzrange(a.starts_at, a.ends_at) AS times,
			k.seats = 1 OR a.service IS NULL AS is_item
		FROM crm.appointments_on(c.store, day) a
		JOIN crm.resource r ON r.id = a.resource
		JOIN columns k ON k.name = r.name
		WHERE a.state <> 'cancelled'
	), items AS (
		SELECT id, row_number() OVER (ORDER BY id) - 1 AS item, crm.appointment_view(appointment, at) AS shown
		FROM taken
		WHERE is_item
	), busy AS MATERIALIZED (
		SELECT no, range_agg(times) AS times FROM taken WHERE is_item GROUP BY no
	), spans AS (
		SELECT unnest(hours) AS times, false AS is_time_off FROM columns
		UNION
		SELECT times, service IS NULL FROM taken
	), extent AS (
		SELECT date_trunc('hour', min(lower(times))) AS first, max(upper(times)) AS last
		FROM spans
		WHERE NOT is_time_off
	), edges AS ( -- a time between two quarters gets a row of its own
		SELECT generate_series(first, last, '15 minutes') AS edge FROM extent
		UNION
		SELECT edge
		FROM extent, spans, unnest(ARRAY[lower(times), upper(times)]) edge
		WHERE edge BETWEEN first AND last
	), lines AS (
		SELECT edge, lead(edge, 1, last) OVER by_time AS next, row_number() OVER by_time AS line
		FROM edges, extent
		WHERE edge < last
		WINDOW by_time AS (ORDER BY edge)
	), squares AS (
		SELECT k.no, l.line, l.edge, count(*) FILTER (WHERE t.state = 'arrived') AS n_arrived,
			array_agg(t.id ORDER BY t.id) FILTER (WHERE t.id IS NOT NULL) AS ids,
			CASE WHEN count(t.id) = 0 THEN ( -- free time comes in half hours, and a class as a whole
				SELECT CASE
					WHEN l.edge <= crm.earliest_start(who, at) THEN '-infinity'
					WHEN k.seats > 1 AND upper(open) - lower(open) <= '2 hours' THEN lower(open)
					ELSE date_bin('30 minutes', l.edge, lower(open))
				END
				FROM unnest(k.hours) open
				WHERE open @> l.edge
			) END AS free_from,
			EXISTS (
				SELECT FROM unnest(k.hours) open, tstzrange(l.edge, l.edge + k.shortest) span
				WHERE open @> span AND date_bin('15 minutes', l.edge, lower(open)) = l.edge
					AND NOT EXISTS (SELECT FROM busy WHERE no = k.no AND times && span)
			) AS can_begin
		FROM columns k
		CROSS JOIN lines l
		LEFT JOIN taken t ON t.no = k.no AND t.times @> l.edge
		GROUP BY k.no, k.seats, k.hours, k.shortest, l.line, l.edge
	), runs AS ( -- equal squares below each other have the same `run`
		SELECT *, line - row_number() OVER (PARTITION BY no, ids, free_from ORDER BY line) AS run FROM squares
	), cells AS MATERIALIZED (
		SELECT r.no, min(r.line) AS line, jsonb_strip_nulls(jsonb_build_object(
			'n_rows', count(*), 'resource', k.name, 'seats', k.seats, 'item', i.item, 'id', r.ids[1]::text,
			'n_taken', cardinality(r.ids), 'n_arrived', r.n_arrived,
			'is_free', isfinite(r.free_from), 'time', crm.clock(min(r.edge) FILTER (WHERE r.can_begin))
		)) AS cell
		FROM runs r
		JOIN columns k ON k.no = r.no
		LEFT JOIN items i ON ARRAY[i.id] = r.ids
		GROUP BY r.no, k.name, k.seats, r.ids, r.n_arrived, r.free_from, r.run, i.item
	)
	SELECT jsonb_build_object(
		'columns', ARRAY(SELECT to_jsonb(k) - 'hours' FROM columns k ORDER BY no),
		'items', ARRAY(SELECT shown FROM items ORDER BY item),
		'rows', ARRAY(
			SELECT jsonb_build_object(
				'time', crm.clock(l.edge), 'is_now', at >= l.edge AND at < l.next,
				'cells', ARRAY(SELECT cell FROM cells WHERE line = l.line ORDER BY no)
			)
			FROM lines l
			ORDER BY l.line
		),
		'n_awaited', (SELECT count(service) FROM taken WHERE state = 'booked'),
		'n_arrived', (SELECT count(*) FROM taken WHERE state = 'arrived')
	)
$$;
