-- The run that has an entry, if any. Join it LATERAL to read many entries.
CREATE OR REPLACE FUNCTION trib.run_of(store integer, incarnation integer, seq bigint) RETURNS SETOF trib.posting_run
LANGUAGE sql STABLE AS $$
	SELECT * FROM (SELECT * FROM trib.posting_run r WHERE r.store = $1 AND r.incarnation = $2
		AND r.first_seq <= $3 ORDER BY r.first_seq DESC LIMIT 1) r WHERE r.last_seq >= $3
$$;

CREATE OR REPLACE FUNCTION trib.posting_day(store integer, incarnation integer, seq bigint, business_day date) RETURNS date
LANGUAGE sql STABLE AS $$
	SELECT coalesce((SELECT r.posting_day FROM trib.run_of($1, $2, $3) r), $4)
$$;

-- For ingest. The arrays are the columns of the table; days count from 1970.
CREATE OR REPLACE FUNCTION trib.note_runs(bigint[], bigint[], bigint[], bigint[], bigint[], bigint[]) RETURNS void
LANGUAGE sql AS $$
	INSERT INTO trib.posting_run SELECT node, life, first_seq, last_seq, date '1970-01-01' + day::integer, carried = 1
	FROM unnest($1, $2, $3, $4, $5, $6) AS d(node, life, first_seq, last_seq, day, carried)
$$;

-- If two boxes have sealed a day, the newer one counts: it has summed the day over both lives.
CREATE OR REPLACE VIEW book.day_seal AS
	SELECT s.code AS store, d.business_day, d.at, d.operator,
		(SELECT coalesce(sum(CASE WHEN kind IN (4, 20) THEN -amount ELSE amount END), 0)::bigint
			FROM trib.day_total t WHERE t.store = d.store AND t.business_day = d.business_day
				AND tender = 1 AND kind IN (3, 4, 7, 20, 21)) AS stored_value,
		d.pos_stored_value, d.pos_count, d.is_mismatch AS differs
	FROM trib.booked_seal d JOIN trib.store s USING (store)
	WHERE trib.sees_store(d.store) AND NOT EXISTS (SELECT FROM trib.booked_seal n
		WHERE n.store = d.store AND n.incarnation > d.incarnation AND n.business_day = d.business_day);
SELECT trib.publish_view('day_seal', 'tributary_report');

-- The money that an entry took in, by tender. What it paid out is below 0.
CREATE OR REPLACE FUNCTION trib.tenders_of(entry bytea, kind integer)
	RETURNS TABLE (tender text, amount bigint, payment_ref text) LANGUAGE plpgsql IMMUTABLE STRICT ROWS 2 AS $$
DECLARE
	body bytea := (SELECT f.bytes FROM trib.all_fields(entry) f WHERE f.field = kind LIMIT 1);
	sign integer := CASE WHEN kind IN (37, 38) THEN -1 ELSE 1 END;
BEGIN
	IF kind = 51 THEN -- a reversal has the body that it undoes
		SELECT f.bytes, f.field + 34 INTO body, kind FROM trib.all_fields(body) f WHERE f.field BETWEEN 3 AND 5;
	END IF;
	IF kind = 35 THEN
		RETURN QUERY SELECT max(trib.ascii_of(f.bytes)) FILTER (WHERE f.field = 2),
			max(f.number) FILTER (WHERE f.field = 1), max(trib.ascii_of(f.bytes)) FILTER (WHERE f.field = 3)
			FROM trib.all_fields(body) f;
	ELSIF kind IN (36, 37, 38) THEN
		RETURN QUERY SELECT x.* FROM trib.all_fields(body) t, LATERAL (
			SELECT max(trib.ascii_of(f.bytes)) FILTER (WHERE f.field = 1),
				sign * max(f.number) FILTER (WHERE f.field = 2),
				max(trib.ascii_of(f.bytes)) FILTER (WHERE f.field = 3) FROM trib.all_fields(t.bytes) f) x
			WHERE t.field = CASE kind WHEN 37 THEN 6 ELSE 5 END;
	END IF;
END
$$;

-- The fields of a DaySealed.
CREATE OR REPLACE FUNCTION trib.seal_fields(store integer, incarnation integer, seq bigint)
	RETURNS TABLE (field integer, number bigint, bytes bytea) LANGUAGE sql STABLE STRICT ROWS 10 AS $$
	SELECT f.* FROM trib.entry_at($1, $2, $3) e, trib.all_fields(e.bytes) b,
		trib.all_fields(CASE b.field WHEN 47 THEN b.bytes END) f
$$;

-- The booked entries of a shop's day that belong to orders. A cancel has the verb of its order.
CREATE OR REPLACE FUNCTION trib.order_entries(node integer, day date) RETURNS TABLE (incarnation integer, seq bigint,
	kind smallint, verb smallint, name text, is_cancel boolean, amount bigint, at timestamptz, bytes bytea)
	LANGUAGE sql STABLE AS $$
	SELECT e.incarnation, e.seq, e.kind,
		coalesce(e.cancels, CASE e.kind WHEN 35 THEN 2 WHEN 36 THEN 3 WHEN 39 THEN 5 ELSE 4 END)::smallint,
		e.order_no, e.cancels IS NOT NULL, e.amount, e.at, e.bytes
	FROM trib.entry e WHERE e.store = node AND e.business_day = day AND e.order_no IS NOT NULL
		AND (e.kind BETWEEN 35 AND 39 OR e.cancels IS NOT NULL)
		AND NOT EXISTS (SELECT FROM trib.quarantine q
			WHERE (q.store, q.incarnation, q.seq) = (e.store, e.incarnation, e.seq)) OFFSET 0
$$;

CREATE OR REPLACE FUNCTION trib.day_count(node integer, day date) RETURNS numeric LANGUAGE sql STABLE
	RETURN (SELECT coalesce(sum(count), 0) FROM trib.day_total t WHERE t.store = node AND t.business_day = day);

-- Compare the day's list with the books, as day_list.c of trib-store does. The count is taken first: if
-- more is booked meanwhile, the list is compared again.
CREATE OR REPLACE FUNCTION trib.compare_day(node integer, day date) RETURNS void LANGUAGE sql AS $$
	UPDATE trib.day_list SET booked = trib.day_count(node, day) WHERE store = node AND business_day = day;
	DELETE FROM trib.day_difference WHERE store = node AND business_day = day;
	INSERT INTO trib.day_difference SELECT node, day, verb, name, t.amount, b.amount
	FROM jsonb_to_recordset((SELECT orders FROM trib.day_list WHERE store = node AND business_day = day))
		AS t(verb smallint, name text, amount bigint)
	FULL JOIN (SELECT verb, name, sum(amount) AS amount FROM trib.order_entries(node, day)
		GROUP BY verb, name HAVING NOT bool_or(is_cancel)) b USING (verb, name)
	WHERE t.amount IS DISTINCT FROM b.amount;
$$;

-- `orders` is an object whose values are the orders.
CREATE OR REPLACE FUNCTION trib.give_day_list(node integer, day date, who text, orders jsonb) RETURNS void LANGUAGE sql AS $$
	SELECT set_config('synchronous_commit', 'on', true);
	INSERT INTO trib.day_list VALUES (node, day, jsonb_path_query_array($4, '$.*'), who)
		ON CONFLICT (store, business_day) DO UPDATE SET orders = excluded.orders, given_by = who, given_at = now();
	SELECT trib.compare_day(node, day);
$$;

CREATE OR REPLACE FUNCTION trib.day_at(s trib.store, at timestamptz) RETURNS date LANGUAGE sql STABLE
	RETURN ((at AT TIME ZONE s.time_zone) - s.cutoff_min * interval '1 minute')::date;

-- One row for each day from a shop's first one until today, or until it was closed, and for each other day
-- that has entries. An entry that a dead clock has dated years back begins no row of empty days. `books` and `tills` are stored value, as in a seal. `till` says what the till gave:
-- 'list', 'totals' or 'nothing'.
CREATE OR REPLACE FUNCTION trib.day_states(from_day date, to_day date) RETURNS TABLE (store integer, business_day date,
	state text, code text, books bigint, tills bigint, till text, sales bigint, top_ups bigint, refunds bigint,
	closed_by text, closed_at timestamptz, operator text, silent_since timestamptz, quarantined bigint,
	lacks_box boolean, explanation text, explained_by text, explained_at timestamptz, basis text,
	incarnation integer, seq bigint) LANGUAGE sql STABLE AS $$
	WITH unbooked AS MATERIALIZED (
		SELECT u.store, e.business_day, count(*) AS n
		FROM trib.unbooked u, trib.entry_at(u.store, u.incarnation, u.seq) e GROUP BY 1, 2)
	SELECT s.store, d.day, CASE WHEN x.no IS NOT NULL THEN 'explained' ELSE r.state END, s.code, t.books,
		CASE WHEN z.pos_stored_value BETWEEN -1e15 AND 1e15 THEN z.pos_stored_value END, -- or a difference overflows
		CASE WHEN l.store IS NOT NULL THEN 'list' WHEN z.seq IS NULL THEN 'nothing'
			WHEN EXISTS (SELECT FROM trib.seal_fields(s.store, z.incarnation, z.seq) f WHERE f.field = 7)
			THEN 'list' WHEN coalesce(z.pos_stored_value, z.pos_count) IS NULL THEN 'nothing' ELSE 'totals' END,
		t.sales, t.top_ups, t.refunds, c.closed_by, z.at, z.operator,
		CASE WHEN c.closed_by IS NULL AND life.last_seen < now() - interval '30 seconds' THEN life.last_seen END,
		coalesce(u.n, 0), c.lacks_box, x.text, x.given_by, x.given_at, b.basis, z.incarnation, z.seq
	FROM trib.store s
	CROSS JOIN LATERAL (SELECT trib.day_at(s, now()) AS today, max(i.last_seen) AS last_seen,
			least(trib.day_at(s, min(i.created_at)),
				(SELECT min(t.business_day) FROM trib.day_total t WHERE t.store = s.store
					AND t.business_day >= trib.day_at(s, s.created_at) - 400)) AS first_day,
			trib.day_at(s, CASE s.state WHEN 'closed' THEN max(i.fenced_at) ELSE now() END) AS last_day,
			(array_agg(j.business_day ORDER BY i.incarnation DESC)
				FILTER (WHERE j.business_day IS NOT NULL))[1] AS booked_day,
			max(j.business_day) FILTER (WHERE i.state <> 'active') AS old_box_day,
			-- A box that was fenced, and has not sent its last entry, may have sold on these days.
			array_agg(daterange(least(coalesce(j.business_day, trib.day_at(s, i.created_at)),
				trib.day_at(s, i.fenced_at)), trib.day_at(s, i.fenced_at), '[]'))
				FILTER (WHERE i.state IN ('ending', 'revoked') AND i.fenced_at IS NOT NULL) AS lost_days,
			array_agg(i.incarnation)
				FILTER (WHERE i.state IN ('ending', 'revoked') AND i.fenced_at IS NOT NULL) AS lost_lives
		FROM trib.incarnation i LEFT JOIN LATERAL trib.entry_at(i.store, i.incarnation, i.booked_seq) j ON true
		WHERE i.store = s.store HAVING count(*) > 0) life
	CROSS JOIN LATERAL (
		SELECT greatest(from_day, life.first_day) + n AS day
		FROM generate_series(0, least(to_day, life.last_day) - greatest(from_day, life.first_day)) n
		UNION ALL SELECT DISTINCT t.business_day FROM trib.day_total t WHERE t.store = s.store
			AND t.business_day BETWEEN greatest(from_day, life.last_day + 1) AND to_day
		UNION ALL SELECT DISTINCT t.business_day FROM trib.day_total t WHERE t.store = s.store
			AND t.business_day BETWEEN from_day AND least(to_day, life.first_day - 1, life.last_day)) d
	CROSS JOIN LATERAL (SELECT coalesce(sum(count), 0) AS count,
			coalesce(sum(CASE WHEN kind IN (4, 20) THEN -amount ELSE amount END)
				FILTER (WHERE tender = 1 AND kind IN (3, 4, 7, 20, 21)), 0)::bigint AS books,
			coalesce(sum(amount) FILTER (WHERE unit = 1 AND kind = 3), 0)::bigint AS sales,
			coalesce(sum(amount) FILTER (WHERE unit = 1 AND kind IN (2, 22)), 0)::bigint AS top_ups,
			coalesce(sum(CASE WHEN kind IN (7, 8, 21) THEN -amount ELSE amount END)
				FILTER (WHERE unit = 1 AND kind IN (4, 5, 20, 7, 8, 21)), 0)::bigint AS refunds
		FROM trib.day_total t WHERE t.store = s.store AND t.business_day = d.day) t
	LEFT JOIN LATERAL (SELECT * FROM trib.day_seal z WHERE z.store = s.store AND z.business_day = d.day
			AND NOT EXISTS (SELECT FROM trib.quarantine q
				WHERE (q.store, q.incarnation, q.seq) = (z.store, z.incarnation, z.seq))
		ORDER BY z.incarnation DESC LIMIT 1) z ON true
	LEFT JOIN LATERAL (SELECT l.store, l.booked, (SELECT md5(string_agg(f::text, '' ORDER BY f.verb, f.name))
			FROM trib.day_difference f WHERE f.store = l.store AND f.business_day = d.day) AS differences
		FROM trib.day_list l WHERE l.store = s.store AND l.business_day = d.day OFFSET 0) l ON true
	LEFT JOIN unbooked u ON u.store = s.store AND u.business_day = d.day
	CROSS JOIN LATERAL (SELECT CASE WHEN z.seq IS NOT NULL THEN 'shop'
			WHEN d.day + 3 < life.today AND (life.booked_day > d.day OR s.state = 'closed') THEN 'hq' -- B100
			END AS closed_by,
		life.lost_lives IS NOT NULL AND EXISTS (SELECT FROM unnest(life.lost_days, life.lost_lives) o(days, life)
			WHERE o.days @> d.day AND o.life IS DISTINCT FROM z.incarnation) AS lacks_box OFFSET 0) c
	CROSS JOIN LATERAL (SELECT CASE
		WHEN c.closed_by IS NULL THEN CASE WHEN d.day >= life.today THEN 'open' ELSE 'late' END
		WHEN u.n > 0 OR c.lacks_box THEN 'incomplete'
		WHEN z.is_mismatch OR z.pos_stored_value <> t.books OR l.differences IS NOT NULL OR l.booked <> t.count
		THEN 'differs'
		-- A box compares only its own orders. If they are all that the till has, those of another box are too many.
		WHEN l.store IS NOT NULL OR z.seq IS NULL OR (life.old_box_day >= d.day) IS NOT TRUE THEN 'matched'
		WHEN EXISTS (SELECT FROM trib.journal j WHERE j.store = s.store AND j.business_day = d.day
				AND j.incarnation <> z.incarnation AND j.kind && '{35, 36, 37, 38, 39}')
			AND EXISTS (SELECT FROM trib.seal_fields(s.store, z.incarnation, z.seq) f WHERE f.field IN (5, 7))
		THEN 'differs' ELSE 'matched' END AS state OFFSET 0) r
	CROSS JOIN LATERAL (SELECT ROW(r.state, t.count, t.books, z.incarnation, z.seq, u.n, l.differences)::text
		AS basis) b
	LEFT JOIN LATERAL (SELECT * FROM trib.day_explanation x WHERE x.store = s.store AND x.business_day = d.day
		AND x.basis = b.basis ORDER BY x.no DESC LIMIT 1) x ON true
	WHERE s.store <> 0
$$;

-- A login for reports may read no table, and a function in a view runs with the login's rights.
CREATE OR REPLACE FUNCTION trib.seen_days() RETURNS TABLE (store text, business_day date, state text, books bigint, tills bigint,
	difference bigint, sales bigint, top_ups bigint, refunds bigint, closed_by text, closed_at timestamptz,
	operator text, explanation text, explained_by text) LANGUAGE sql STABLE SECURITY DEFINER
	SET search_path = pg_catalog SET client_min_messages = error SET jit = off AS $$
	SELECT d.code, d.business_day, d.state, d.books, d.tills, d.books - d.tills, d.sales, d.top_ups, d.refunds,
		d.closed_by, d.closed_at, d.operator, d.explanation, d.explained_by
	FROM trib.day_states('-infinity', 'infinity') d WHERE trib.sees_store(d.store)
$$;

CREATE OR REPLACE VIEW book.day AS SELECT * FROM trib.seen_days();
SELECT trib.publish_view('day', 'tributary_report');

-- By the last list that somebody gave, or else by the seals.
CREATE OR REPLACE FUNCTION trib.day_differences(node integer, day date)
	RETURNS TABLE (verb smallint, name text, tills bigint, books bigint) LANGUAGE sql STABLE AS $$
	SELECT f.verb, f.name, f.tills, f.books FROM trib.day_difference f WHERE f.store = node AND f.business_day = day
	UNION ALL
	SELECT x.* FROM (SELECT * FROM trib.day_seal z WHERE z.store = node AND z.business_day = day
			AND NOT EXISTS (SELECT FROM trib.day_list l WHERE l.store = node AND l.business_day = day)
			AND NOT EXISTS (SELECT FROM trib.quarantine q
				WHERE (q.store, q.incarnation, q.seq) = (z.store, z.incarnation, z.seq))
		ORDER BY z.incarnation DESC LIMIT 1) z,
		trib.seal_fields(node, z.incarnation, CASE WHEN z.is_mismatch THEN z.seq END) d, LATERAL (
		SELECT max(f.number) FILTER (WHERE f.field = 1)::smallint, max(trib.ascii_of(f.bytes)) FILTER (WHERE f.field = 2),
			max(f.number) FILTER (WHERE f.field = 3), max(f.number) FILTER (WHERE f.field = 4)
		FROM trib.all_fields(CASE d.field WHEN 9 THEN d.bytes END) f) x
	WHERE d.field = 9
$$;

-- What a day's page names. If no list names anything, these are suspects: orders whose answer never reached
-- the till, those of a box that did not close the day, and those of which the whole, or the part that cards paid or did not pay, is just what is missing.
CREATE OR REPLACE FUNCTION trib.day_findings(node integer, day date) RETURNS TABLE (verb smallint, name text, finding text,
	at timestamptz, books bigint, tills bigint) LANGUAGE plpgsql STABLE AS $$
DECLARE
	d record;
	missing numeric;
BEGIN
	RETURN QUERY WITH f AS MATERIALIZED (SELECT * FROM trib.day_differences(node, day)),
		e AS MATERIALIZED (SELECT e.verb, e.name, min(e.at) AS at, bool_or(e.is_cancel) AS is_cancelled,
				bool_or(n = 0) AS is_of_day
			FROM generate_series(-1, 1) n, trib.order_entries(node, day + n) e
			WHERE EXISTS (SELECT FROM f) GROUP BY 1, 2)
		SELECT f.verb, f.name, CASE WHEN f.tills IS NULL THEN 'not_in_tills'
			WHEN f.books IS NOT NULL THEN 'other_amount' WHEN e.name IS NULL THEN 'not_in_books'
			WHEN e.is_cancelled THEN 'cancelled' WHEN e.is_of_day THEN 'booked_later' ELSE 'other_day' END,
			e.at, f.books, f.tills
		FROM f LEFT JOIN e USING (verb, name);
	IF FOUND THEN
		RETURN;
	END IF;
	SELECT * INTO d FROM trib.day_states(day, day) s WHERE s.store = node;
	missing := nullif(abs(d.books::numeric - d.tills), 0);
	RETURN QUERY WITH lost AS (SELECT f.number FROM trib.seal_fields(node, d.incarnation, d.seq) f WHERE f.field = 10)
		SELECT e.verb, e.name, x.finding, e.at, e.amount, NULL::bigint
		FROM trib.order_entries(node, day) e, LATERAL (SELECT CASE
			WHEN e.incarnation = d.incarnation AND e.seq IN (SELECT number FROM lost) THEN 'unanswered'
			WHEN e.incarnation <> d.incarnation AND missing IS NULL AND d.till <> 'nothing' THEN 'other_box'
			WHEN e.kind NOT IN (36, 37, 51) OR missing IS NULL OR e.amount < missing THEN NULL
			WHEN e.amount = missing OR (SELECT missing IN (abs(sum(t.amount)), e.amount - abs(sum(t.amount)))
				FROM trib.tenders_of(e.bytes, e.kind) t WHERE t.tender <> 'stored_value')
			THEN 'same_amount' END AS finding OFFSET 0) x
		WHERE d.state <> 'matched' AND x.finding IS NOT NULL;
END
$$;

-- Tell of the days that are late at that hour of the morning after. A shop has one such exception at a time,
-- and it ends by itself. Days before the shop was known here are nobody's fault.
CREATE OR REPLACE FUNCTION trib.tell_late_days(hour integer) RETURNS void LANGUAGE sql AS $$
	UPDATE trib.exception e SET state = 'closed', closed_at = now()
	WHERE e.kind = 'day_not_closed' AND e.state = 'open' AND NOT EXISTS (
		SELECT FROM trib.day_states((e.evidence->>'day')::date, (e.evidence->>'day')::date) d
		WHERE d.store = e.store AND d.state = 'late' OFFSET 0);
	INSERT INTO trib.exception (kind, store, evidence)
	SELECT DISTINCT ON (d.store) 'day_not_closed', d.store,
		jsonb_strip_nulls(jsonb_build_object('day', d.business_day, 'silent_since', d.silent_since))
	FROM trib.day_states(current_date - 4, current_date) d JOIN trib.store s USING (store)
	WHERE d.state = 'late' AND s.state <> 'closed' AND d.business_day >= trib.day_at(s, s.created_at)
		AND now() AT TIME ZONE s.time_zone >= d.business_day + 1 + make_time(hour, 0, 0)
		AND NOT EXISTS (SELECT FROM trib.exception e WHERE e.kind = 'day_not_closed' AND e.store = d.store
			AND (e.state = 'open' OR e.evidence->>'day' >= to_char(d.business_day, 'YYYY-MM-DD')))
	ORDER BY d.store, d.business_day DESC;
$$;

-- Compare one list again whose day has got more entries. False: there is none.
CREATE OR REPLACE FUNCTION trib.compare_again() RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
	PERFORM trib.compare_day(l.store, l.business_day) FROM (SELECT * FROM trib.day_list l
		WHERE l.given_at > now() - interval '100 days' AND l.booked <> trib.day_count(l.store, l.business_day)
		LIMIT 1) l;
	RETURN FOUND;
END
$$;
