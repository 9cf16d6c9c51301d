-- Business days: posting days, seals, the state of each store's day, and the orders in which tills and books differ.
--
-- An entry has a business day, on which it happened, and a posting day, on which it counts. trib.day_total has the
-- sums by business day. trib.posting has the sums by posting day, although its column is called business_day.
--
--   open ──it ends──> late ──a seal is booked, or HQ closes it──> incomplete, differs or matched
--                       └──────────── an operator explains it ──> explained <──┴──────────┘
--
-- The state of a day is computed from the books whenever it is read, so ingest does no work for it.
--
-- In this file, OFFSET 0 keeps the planner from merging a subquery into the query around it.
--
-- Invariants
--   B100 HQ closes a day only if the store's journal is booked beyond that day.
--   B101 An explanation holds only while the day's figures are those that were explained.
--   B120 An entry posts on its business day, unless a row of trib.posting_run includes it. These rows do not overlap,
--        and each follows from an entry of HQ: `redated`, or else `booked_late`.

-- Returns the row of trib.posting_run that includes an entry, if there is one. Join it LATERAL to read many entries.
CREATE OR REPLACE FUNCTION trib.run_of(store integer, incarnation integer, seq bigint)
RETURNS SETOF trib.posting_run
LANGUAGE sql STABLE AS $$
	SELECT * FROM (
		SELECT * FROM trib.posting_run r
		WHERE r.store = $1 AND r.incarnation = $2 AND r.first_seq <= $3
		ORDER BY r.first_seq DESC
		LIMIT 1
	) r
	WHERE r.last_seq >= $3
$$;

-- Returns the posting day of an entry (B120).
CREATE OR REPLACE FUNCTION trib.posting_day(store integer, incarnation integer, seq bigint, business_day date)
RETURNS date
LANGUAGE sql STABLE AS $$
	SELECT coalesce((SELECT r.posting_day FROM trib.run_of($1, $2, $3) r), $4)
$$;

-- Adds rows to trib.posting_run, for ingest. The arrays are the table's columns; days count from 1970-01-01.
CREATE OR REPLACE FUNCTION trib.note_runs(bigint[], bigint[], bigint[], bigint[], bigint[], bigint[])
RETURNS void
LANGUAGE sql AS $$
	INSERT INTO trib.posting_run
	SELECT node, incarnation_no, first_seq, last_seq, date '1970-01-01' + day::integer, carried = 1
	FROM unnest($1, $2, $3, $4, $5, $6) AS d(node, incarnation_no, first_seq, last_seq, day, carried)
$$;

-- One row for each sealed day. If two incarnations have sealed a day, the newer seal counts, because it has summed the
-- day over both.
CREATE OR REPLACE VIEW book.day_seal AS
	SELECT s.code AS store, d.business_day, d.at, d.operator,
		(
			SELECT coalesce(sum(CASE
				WHEN kind = ANY (trib.total_kind_nos('refund', 'refund_to_card')) THEN -amount
				ELSE amount
			END), 0)::bigint
			FROM trib.day_total t
			WHERE t.store = d.store
				AND t.business_day = d.business_day
				AND tender = 1 -- tender 1 stored_value
				AND kind = ANY (trib.total_kind_nos('sale', 'refund', 'reversal_refund',
					'refund_to_card', 'reversal_refund_to_card'))
		) AS stored_value,
		d.pos_stored_value, d.pos_count, d.is_mismatch AS differs
	FROM trib.booked_seal d
	JOIN trib.store s USING (store)
	WHERE trib.sees_store(d.store)
		AND NOT EXISTS (
			SELECT FROM trib.booked_seal n
			WHERE n.store = d.store AND n.incarnation > d.incarnation AND n.business_day = d.business_day
		);
SELECT trib.publish_view('day_seal', 'tributary_report');

-- Returns the money that an entry took in, by tender. Money that it paid out is negative. The number of an entry's
-- kind is also the field number of its body. `received_by` is null, except in a refund of a payment that another store
-- received.
CREATE OR REPLACE FUNCTION trib.tenders_of(entry bytea, kind integer)
RETURNS TABLE (tender text, amount bigint, payment_ref text, received_by integer)
LANGUAGE plpgsql IMMUTABLE STRICT ROWS 2 AS $$
DECLARE
	body bytea := (SELECT f.bytes FROM trib.all_fields(entry) f WHERE f.field = kind LIMIT 1);
	sign integer := CASE WHEN kind = ANY (trib.kind_nos('refund', 'refund_top_up')) THEN -1 ELSE 1 END;
BEGIN
	-- A reversal has the body that it undoes in field 3, 4 or 5, for the kinds 37, 38 and 39.
	IF kind = trib.kind_no('reversal') THEN
		SELECT f.bytes, f.field + 34
		INTO body, kind
		FROM trib.all_fields(body) f
		WHERE f.field BETWEEN 3 AND 5;
	END IF;

	-- A TopUp has the fields paid (1), tender (2) and payment_ref (3).
	IF kind = trib.kind_no('top_up') THEN
		RETURN QUERY
		SELECT max(trib.ascii_of(f.bytes)) FILTER (WHERE f.field = 2),
			max(f.number) FILTER (WHERE f.field = 1),
			max(trib.ascii_of(f.bytes)) FILTER (WHERE f.field = 3),
			NULL::integer
		FROM trib.all_fields(body) f;
	-- A Tender has the fields type (1), amount (2), payment_ref (3) and received_by (4), which means nothing in a
	-- sale. The tenders are field 6 of a refund, and field 5 of the other bodies.
	ELSIF kind = ANY (trib.kind_nos('sale', 'refund', 'refund_top_up')) THEN
		RETURN QUERY
		SELECT x.*
		FROM trib.all_fields(body) t,
			LATERAL (
				SELECT max(trib.ascii_of(f.bytes)) FILTER (WHERE f.field = 1),
					sign * max(f.number) FILTER (WHERE f.field = 2),
					max(trib.ascii_of(f.bytes)) FILTER (WHERE f.field = 3),
					(max(f.number)
						FILTER (WHERE f.field = 4 AND kind <> trib.kind_no('sale')))::integer
				FROM trib.all_fields(t.bytes) f
			) x
		WHERE t.field = CASE kind WHEN trib.kind_no('refund') THEN 6 ELSE 5 END;
	END IF;
END
$$;

-- Returns entry_by_balance() of a top-up (35), its refund (38) or a reversal (51), and 0 for other kinds.
CREATE OR REPLACE FUNCTION trib.by_balance(entry bytea, kind integer) RETURNS bigint LANGUAGE sql IMMUTABLE
	RETURN coalesce(CASE kind
		-- Few top-ups contain the key of field 18, and the others need not be parsed.
		WHEN trib.kind_no('top_up') THEN CASE WHEN position('\x9001' IN entry) > 0
			THEN trib.int_of(trib.field_of(entry, 35), 18)
		END
		WHEN trib.kind_no('refund_top_up') THEN trib.int_of(trib.field_of(entry, 38), 16)
		WHEN trib.kind_no('reversal') THEN trib.int_of(trib.field_of(trib.field_of(entry, 51), 4), 16)
	END, 0);

-- Returns the fields of the DaySealed (kind 47) in an entry. The callers use pos_count (5), listed (7),
-- differences (9) and unanswered (10).
CREATE OR REPLACE FUNCTION trib.seal_fields(store integer, incarnation integer, seq bigint)
RETURNS TABLE (field integer, number bigint, bytes bytea)
LANGUAGE sql STABLE STRICT ROWS 10 AS $$
	SELECT f.*
	FROM trib.entry_at($1, $2, $3) e, trib.all_fields(e.bytes) b,
		trib.all_fields(CASE b.field WHEN 47 THEN b.bytes END) f
$$;

-- Returns the booked entries of a store's day that belong to orders. `verb` is as in trib.verb_name(), and a cancel
-- has the verb of its order. OFFSET 0 keeps the callers' conditions out of this query's plan.
CREATE OR REPLACE FUNCTION trib.order_entries(node integer, day date)
RETURNS TABLE (
	incarnation integer, seq bigint, kind smallint, verb smallint, name text, is_cancel boolean, amount bigint,
	at timestamptz, bytes bytea
)
LANGUAGE sql STABLE AS $$
	SELECT e.incarnation, e.seq, e.kind,
		coalesce(e.cancels, CASE e.kind -- the verb
			WHEN trib.kind_no('top_up') THEN 2
			WHEN trib.kind_no('sale') THEN 3
			WHEN trib.kind_no('points_redeemed') THEN 5
			ELSE 4
		END)::smallint,
		e.order_no, e.cancels IS NOT NULL, e.amount, e.at, e.bytes
	FROM trib.entry e
	WHERE e.store = node
		AND e.business_day = day
		AND e.order_no IS NOT NULL
		AND (e.kind = ANY (trib.kind_nos('top_up', 'sale', 'refund', 'refund_top_up', 'points_redeemed'))
			OR e.cancels IS NOT NULL)
		AND NOT EXISTS (
			SELECT FROM trib.quarantine q
			WHERE (q.store, q.incarnation, q.seq) = (e.store, e.incarnation, e.seq)
		)
	OFFSET 0
$$;

-- Returns whether an order's name is the number of an online order, as online_order_is_number() does. No till knows
-- such an order, so comparisons with the tills leave it out.
CREATE OR REPLACE FUNCTION trib.is_online_order(name text) RETURNS boolean LANGUAGE sql IMMUTABLE
	RETURN name ~ '^OD[0-9A-F]{24}$';

-- Returns the stored value that a day's online orders have taken, less what their cancels have given back.
CREATE OR REPLACE FUNCTION trib.online_stored_value(node integer, day date) RETURNS bigint LANGUAGE sql STABLE
	RETURN (
		SELECT coalesce(sum(CASE WHEN e.is_cancel THEN -e.amount ELSE e.amount END - other.fen), 0)::bigint
		FROM trib.order_entries(node, day) e,
			LATERAL (
				SELECT coalesce(sum(t.amount), 0) AS fen
				FROM trib.tenders_of(e.bytes, e.kind) t
				WHERE t.tender <> 'stored_value'
			) other
		WHERE trib.is_online_order(e.name) AND e.kind = ANY (trib.kind_nos('sale', 'refund'))
	);

-- Returns the sum of the counts in a day's totals. It grows when more orders of the day are booked.
CREATE OR REPLACE FUNCTION trib.day_count(node integer, day date) RETURNS numeric LANGUAGE sql STABLE
	RETURN (
		SELECT coalesce(sum(count), 0)
		FROM trib.day_total t
		WHERE t.store = node AND t.business_day = day
	);

-- Returns the orders in which a day's uploaded list and the books differ.
CREATE OR REPLACE FUNCTION trib.list_differences(node integer, day date)
RETURNS SETOF trib.day_difference
LANGUAGE sql STABLE AS $$
	SELECT node, day, verb, name, t.amount, b.amount::bigint
	FROM jsonb_to_recordset((SELECT orders FROM trib.day_list WHERE store = node AND business_day = day))
		AS t(verb smallint, name text, amount bigint)
	FULL JOIN (
		SELECT verb, name, sum(amount + trib.by_balance(bytes, kind)) AS amount
		FROM trib.order_entries(node, day)
		WHERE NOT trib.is_online_order(name)
		GROUP BY verb, name
		HAVING NOT bool_or(is_cancel)
	) b USING (verb, name)
	WHERE t.amount IS DISTINCT FROM b.amount
$$;

-- Compares the tills' list of a day with the books, as trib-store's day_list.c does, and stores the differences. It
-- takes the count first, so the list is compared again if more is booked in the meantime.
CREATE OR REPLACE FUNCTION trib.compare_day(node integer, day date) RETURNS void LANGUAGE sql AS $$
	UPDATE trib.day_list
	SET booked = trib.day_count(node, day)
	WHERE store = node AND business_day = day;

	DELETE FROM trib.day_difference WHERE store = node AND business_day = day;

	INSERT INTO trib.day_difference SELECT * FROM trib.list_differences(node, day);
$$;

-- Stores the tills' list of a day durably, and compares it. `orders` is a JSON object whose values are the orders.
CREATE OR REPLACE FUNCTION trib.give_day_list(node integer, day date, who text, orders jsonb)
RETURNS void
LANGUAGE sql AS $$
	SELECT set_config('synchronous_commit', 'on', true);

	INSERT INTO trib.day_list
	VALUES (node, day, jsonb_path_query_array($4, '$.*'), who)
	ON CONFLICT (store, business_day) DO UPDATE
	SET orders = excluded.orders, given_by = who, given_at = now();

	SELECT trib.compare_day(node, day);
$$;

-- Returns a store's business day at a given time.
CREATE OR REPLACE FUNCTION trib.day_at(s trib.store, at timestamptz) RETURNS date LANGUAGE sql STABLE
	RETURN ((at AT TIME ZONE s.time_zone) - s.cutoff_min * interval '1 minute')::date;

-- Returns the amounts of the sales and of the top-ups that a store has cancelled on a day. trib.day_total counts them
-- as refunds, because the seals do. Most rows of the journal have no array `cancels`, so few are unpacked.
CREATE OR REPLACE FUNCTION trib.cancelled_on(node integer, day date) RETURNS TABLE (sales bigint, top_ups bigint)
LANGUAGE sql STABLE AS $$
	SELECT coalesce(sum(e.amount) FILTER (WHERE e.kind = trib.kind_no('refund')), 0)::bigint,
		coalesce(sum(e.amount) FILTER (WHERE e.kind = trib.kind_no('refund_top_up')), 0)::bigint
	FROM trib.journal j, unnest(j.kind, j.amount, j.cancels) WITH ORDINALITY e(kind, amount, cancels, n)
	WHERE j.store = $1
		AND j.business_day = $2
		AND j.cancels IS NOT NULL
		AND e.cancels IS NOT NULL
		AND NOT EXISTS (
			SELECT FROM trib.quarantine q
			WHERE (q.store, q.incarnation, q.seq) = (j.store, j.incarnation, j.first_seq + e.n - 1)
		)
$$;

-- Returns the state and the figures of each store's days from `from_day` to `to_day`. There is a row for each day from
-- the store's first day until today, or until the store was closed, and for each other day that has entries. An entry
-- that a wrong clock has dated more than 400 days back does not begin a series of empty days.
--
-- `books` and `tills` are stored value, as in a seal. `till` says what the tills provided: 'list', 'totals' or
-- 'nothing'. `basis` is what an explanation refers to (B101). Each OFFSET 0 makes the planner compute its subquery
-- once for a day, instead of once for each use of its columns. As in the reports, a cancellation is no refund: it
-- reduces `sales` or `top_ups`.
CREATE OR REPLACE FUNCTION trib.day_states(from_day date, to_day date)
RETURNS TABLE (
	store integer, business_day date, state text, code text, books bigint, tills bigint, till text, sales bigint,
	top_ups bigint, refunds bigint, closed_by text, closed_at timestamptz, operator text, offline_since timestamptz,
	quarantined bigint, lacks_host boolean, explanation text, explained_by text, explained_at timestamptz,
	basis text, incarnation integer, seq bigint
)
LANGUAGE sql STABLE AS $$
	WITH unbooked AS MATERIALIZED (
		SELECT u.store, e.business_day, count(*) AS n
		FROM trib.unbooked u, trib.entry_at(u.store, u.incarnation, u.seq) e
		GROUP BY 1, 2
	)
	SELECT s.store, d.day,
		CASE WHEN x.no IS NOT NULL THEN 'explained' ELSE r.state END,
		s.code, t.books - o.fen,
		-- A larger figure would make a difference overflow.
		CASE WHEN z.pos_stored_value BETWEEN -1e15 AND 1e15 THEN z.pos_stored_value END,
		CASE
			WHEN l.store IS NOT NULL THEN 'list'
			WHEN z.seq IS NULL THEN 'nothing'
			WHEN EXISTS (SELECT FROM trib.seal_fields(s.store, z.incarnation, z.seq) f WHERE f.field = 7)
				THEN 'list'
			WHEN coalesce(z.pos_stored_value, z.pos_count) IS NULL THEN 'nothing'
			ELSE 'totals'
		END,
		t.sales - k.fen[1], t.top_ups - k.fen[2], t.refunds - k.fen[1] - k.fen[2],
		c.closed_by, z.at, z.operator,
		CASE
			WHEN c.closed_by IS NULL AND span.last_seen < now() - interval '30 seconds' THEN span.last_seen
		END,
		coalesce(u.n, 0), c.lacks_host, x.text, x.given_by, x.given_at, b.basis, z.incarnation, z.seq
	FROM trib.store s
	-- `span`: the range of the store's days, over all its incarnations.
	CROSS JOIN LATERAL (
		SELECT trib.day_at(s, now()) AS today, max(i.last_seen) AS last_seen,
			least(
				trib.day_at(s, min(i.created_at)),
				(
					SELECT min(t.business_day)
					FROM trib.day_total t
					WHERE t.store = s.store AND t.business_day >= trib.day_at(s, s.created_at) - 400
				)
			) AS first_day,
			trib.day_at(s, CASE s.state WHEN 'closed' THEN max(i.fenced_at) ELSE now() END) AS last_day,
			(
				-- A fenced host that has not sent its last entry may have sold on these days.
				array_agg(j.business_day ORDER BY i.incarnation DESC)
				FILTER (WHERE j.business_day IS NOT NULL)
			)[1] AS booked_day,
			max(j.business_day) FILTER (WHERE i.state <> 'active') AS old_host_day,
			array_agg(
				daterange(
					least(
						coalesce(j.business_day, trib.day_at(s, i.created_at)),
						trib.day_at(s, i.fenced_at)
					),
					trib.day_at(s, i.fenced_at), '[]'
				)
			) FILTER (WHERE i.state IN ('ending', 'revoked') AND i.fenced_at IS NOT NULL) AS lost_days,
			array_agg(i.incarnation)
				FILTER (
					WHERE i.state IN ('ending', 'revoked') AND i.fenced_at IS NOT NULL
				) AS lost_incarnations
		FROM trib.incarnation_status i
		LEFT JOIN LATERAL trib.entry_at(i.store, i.incarnation, i.booked_seq) j ON true
		WHERE i.store = s.store
		HAVING count(*) > 0
	) span
	-- d: the days.
	CROSS JOIN LATERAL (
		SELECT greatest(from_day, span.first_day) + n AS day
		FROM generate_series(0, least(to_day, span.last_day) - greatest(from_day, span.first_day)) n
		UNION ALL
		SELECT DISTINCT t.business_day
		FROM trib.day_total t
		WHERE t.store = s.store AND t.business_day BETWEEN greatest(from_day, span.last_day + 1) AND to_day
		UNION ALL
		SELECT DISTINCT t.business_day
		FROM trib.day_total t
		WHERE t.store = s.store
			AND t.business_day BETWEEN from_day AND least(to_day, span.first_day - 1, span.last_day)
	) d
	-- t: the day's totals.
	CROSS JOIN LATERAL (
		SELECT coalesce(sum(count), 0) AS count,
			coalesce(sum(CASE
				WHEN kind = ANY (trib.total_kind_nos('sale', 'reversal_refund',
					'reversal_refund_to_card')) THEN amount
				WHEN kind = ANY (trib.total_kind_nos('refund', 'refund_to_card')) THEN -amount
			END) FILTER (WHERE tender = 1), 0)::bigint AS books, -- tender 1 stored_value
			coalesce(sum(amount) FILTER (
				WHERE unit = 1 AND kind = trib.total_kind_no('sale') -- unit 1 money
			), 0)::bigint AS sales,
			coalesce(sum(amount) FILTER (
				WHERE unit = 1 AND kind = ANY (trib.total_kind_nos('top_up', 'top_up_without_bonus'))
			), 0)::bigint AS top_ups,
			coalesce(sum(CASE
				WHEN kind = ANY (trib.total_kind_nos('refund', 'refund_top_up', 'refund_to_card'))
					THEN amount
				WHEN kind = ANY (trib.total_kind_nos('reversal_refund', 'reversal_refund_top_up',
					'reversal_refund_to_card')) THEN -amount
			END) FILTER (WHERE unit = 1), 0)::bigint AS refunds,
			bool_or(kind = ANY (trib.total_kind_nos('refund', 'refund_top_up', 'refund_to_card')))
				AS has_refunds
		FROM trib.day_total t
		WHERE t.store = s.store AND t.business_day = d.day
	) t
	-- k: the cancelled sales and top-ups. They are one value, so the planner drops them unless they are selected.
	CROSS JOIN LATERAL (
		SELECT CASE
			WHEN t.has_refunds
				THEN (SELECT ARRAY[c.sales, c.top_ups] FROM trib.cancelled_on(s.store, d.day) c)
			ELSE '{0, 0}'
		END AS fen
		OFFSET 0
	) k
	-- z: the newest booked seal.
	LEFT JOIN LATERAL (
		SELECT * FROM trib.day_seal z
		WHERE z.store = s.store
			AND z.business_day = d.day
			AND NOT EXISTS (
				SELECT FROM trib.quarantine q
				WHERE (q.store, q.incarnation, q.seq) = (z.store, z.incarnation, z.seq)
			)
		ORDER BY z.incarnation DESC
		LIMIT 1
	) z ON true
	-- o: the stored value of online orders, which the tills' figure lacks. It needs the day's entries, so it is
	-- computed only if the figures do not match without it. A day that differs anyway does not read the archive.
	CROSS JOIN LATERAL (
		SELECT CASE
			WHEN z.pos_stored_value IS NULL OR (z.pos_stored_value = t.books AND NOT z.is_mismatch) THEN 0
			WHEN z.is_mismatch AND EXISTS (
				SELECT FROM trib.journal j
				WHERE j.store = s.store AND j.business_day = d.day AND j.archive_hash IS NOT NULL
			) THEN 0
			ELSE trib.online_stored_value(s.store, d.day)
		END AS fen
		OFFSET 0
	) o
	-- l: the tills' list, with a hash of its differences.
	LEFT JOIN LATERAL (
		SELECT l.store, l.booked,
			(
				SELECT md5(string_agg(f::text, '' ORDER BY f.verb, f.name))
				FROM trib.day_difference f
				WHERE f.store = l.store AND f.business_day = d.day
			) AS differences
		FROM trib.day_list l
		WHERE l.store = s.store AND l.business_day = d.day
		OFFSET 0
	) l ON true
	LEFT JOIN unbooked u ON u.store = s.store AND u.business_day = d.day
	-- c: who has closed the day, and whether a fenced host's entries may be missing.
	CROSS JOIN LATERAL (
		SELECT
			CASE
				WHEN z.seq IS NOT NULL THEN 'store'
				-- HQ closes a day after three more days (B100).
				WHEN d.day + 3 < span.today AND (span.booked_day > d.day OR s.state = 'closed')
					THEN 'hq'
			END AS closed_by,
			span.lost_incarnations IS NOT NULL
				AND EXISTS (
					SELECT FROM unnest(span.lost_days, span.lost_incarnations) o(days, no)
					WHERE o.days @> d.day AND o.no IS DISTINCT FROM z.incarnation
				) AS lacks_host
		OFFSET 0
	) c
	-- r: the state, without explanations.
	CROSS JOIN LATERAL (
		SELECT CASE
			WHEN c.closed_by IS NULL THEN CASE WHEN d.day >= span.today THEN 'open' ELSE 'late' END
			WHEN u.n > 0 OR c.lacks_host THEN 'incomplete'
			WHEN z.is_mismatch
				OR z.pos_stored_value <> t.books - o.fen
				OR l.differences IS NOT NULL
				OR l.booked <> t.count
				THEN 'differs'
			-- A host compares only its own orders. If those are all that the tills have, the orders of
			-- another host on that day are too many.
			WHEN l.store IS NOT NULL OR z.seq IS NULL OR (span.old_host_day >= d.day) IS NOT TRUE
				THEN 'matched'
			WHEN EXISTS (
				SELECT FROM trib.journal j
				WHERE j.store = s.store
					AND j.business_day = d.day
					AND j.incarnation <> z.incarnation
					AND j.kind && trib.kind_nos('top_up', 'sale', 'refund', 'refund_top_up',
						'points_redeemed')
			)
				AND EXISTS (
					SELECT FROM trib.seal_fields(s.store, z.incarnation, z.seq) f
					WHERE f.field IN (5, 7)
				)
				THEN 'differs'
			ELSE 'matched'
		END AS state
		OFFSET 0
	) r
	CROSS JOIN LATERAL (
		SELECT ROW(r.state, t.count, t.books, z.incarnation, z.seq, u.n, l.differences)::text AS basis
	) b
	-- x: the newest explanation of exactly these figures.
	LEFT JOIN LATERAL (
		SELECT * FROM trib.day_explanation x
		WHERE x.store = s.store AND x.business_day = d.day AND x.basis = b.basis
		ORDER BY x.no DESC
		LIMIT 1
	) x ON true
	WHERE s.store <> 0
$$;

-- Returns the days of the last 366 that need attention. It is much faster than trib.day_states() for a year, because
-- it computes the state only of the newest `recent` days, and of those that have a cause to be in such a state.
CREATE OR REPLACE FUNCTION trib.open_days(recent integer) RETURNS TABLE (store integer, business_day date, state text)
LANGUAGE sql STABLE AS $$
	WITH cause(store, first_day, last_day) AS (
		SELECT s.store, trib.day_at(s, now()) - recent + 1, trib.day_at(s, now())
		FROM trib.store s
		WHERE recent > 0
		UNION ALL
		SELECT z.store, z.business_day, z.business_day
		FROM trib.day_seal z
		WHERE z.is_mismatch
		UNION ALL
		SELECT l.store, l.business_day, l.business_day
		FROM trib.day_list l
		WHERE (l.store, l.business_day) IN (SELECT f.store, f.business_day FROM trib.day_difference f)
		UNION ALL
		SELECT q.store, e.business_day, e.business_day
		FROM trib.quarantine q, trib.entry_at(q.store, q.incarnation, q.seq) e
		WHERE e.business_day IS NOT NULL
		UNION ALL
		-- Between a host's newest entry and its fence, or today, days may be late, lack entries, or
		-- have two hosts. HQ closes no day before three more have passed (B100).
		SELECT i.store, least(x.booked_day, x.last_day - 3), greatest(x.booked_day, x.last_day)
		FROM trib.incarnation i
		JOIN trib.store s ON s.store = i.store
		LEFT JOIN LATERAL trib.entry_at(i.store, i.incarnation, i.booked_seq) j ON true
		CROSS JOIN LATERAL (
			SELECT coalesce(j.business_day, trib.day_at(s, i.created_at)),
				trib.day_at(s, coalesce(i.fenced_at, now()))
		) x(booked_day, last_day)
		WHERE i.store <> 0
	),
	span AS MATERIALIZED (
		SELECT s.store,
			unnest(
				range_agg(daterange(c.first_day, c.last_day, '[]'))
					* datemultirange(daterange(min(trib.day_at(s, now())) - 366, NULL))
			) AS days
		FROM cause c
		JOIN trib.store s ON s.store = c.store
		GROUP BY s.store
	)
	SELECT d.store, d.business_day, d.state
	FROM span p, LATERAL (
		SELECT d.store, d.business_day, d.state
		FROM trib.day_states(lower(p.days), upper(p.days) - 1) d
		WHERE d.store = p.store
		OFFSET 0
	) d
	WHERE d.state IN ('late', 'incomplete', 'differs')
$$;

-- Returns the rows of book.day: all days of the stores that the session sees. It is SECURITY DEFINER because a
-- function in a view runs with the login's rights, and a report login may read no table.
CREATE OR REPLACE FUNCTION trib.seen_days()
RETURNS TABLE (
	store text, business_day date, state text, books bigint, tills bigint, difference bigint, sales bigint,
	top_ups bigint, refunds bigint, closed_by text, closed_at timestamptz, operator text, explanation text,
	explained_by text
)
LANGUAGE sql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET client_min_messages = error SET jit = off AS $$
	SELECT d.code, d.business_day, d.state, d.books, d.tills, d.books - d.tills, d.sales, d.top_ups, d.refunds,
		d.closed_by, d.closed_at, d.operator, d.explanation, d.explained_by
	FROM trib.day_states('-infinity', 'infinity') d
	WHERE trib.sees_store(d.store)
$$;

-- One row for each business day of each store. trib.seen_days(), just above, selects the columns from
-- trib.day_states().
CREATE OR REPLACE VIEW book.day AS
	SELECT * FROM trib.seen_days();
SELECT trib.publish_view('day', 'tributary_report');

-- Returns the orders in which tills and books differ on a day: by the last list that an operator gave, or else by the
-- newest seal. The seal's field 9 has OrderDifference messages: verb (1), order_no (2), pos (3), journal (4).
CREATE OR REPLACE FUNCTION trib.day_differences(node integer, day date)
RETURNS TABLE (verb smallint, name text, tills bigint, books bigint)
LANGUAGE sql STABLE AS $$
	SELECT f.verb, f.name, f.tills, f.books
	FROM trib.day_difference f
	WHERE f.store = node AND f.business_day = day
	UNION ALL
	SELECT x.*
	FROM (
		SELECT * FROM trib.day_seal z
		WHERE z.store = node
			AND z.business_day = day
			AND NOT EXISTS (SELECT FROM trib.day_list l WHERE l.store = node AND l.business_day = day)
			AND NOT EXISTS (
				SELECT FROM trib.quarantine q
				WHERE (q.store, q.incarnation, q.seq) = (z.store, z.incarnation, z.seq)
			)
		ORDER BY z.incarnation DESC
		LIMIT 1
	) z,
		trib.seal_fields(node, z.incarnation, CASE WHEN z.is_mismatch THEN z.seq END) d,
		LATERAL (
			SELECT max(f.number) FILTER (WHERE f.field = 1)::smallint,
				max(trib.ascii_of(f.bytes)) FILTER (WHERE f.field = 2),
				max(f.number) FILTER (WHERE f.field = 3),
				max(f.number) FILTER (WHERE f.field = 4)
			FROM trib.all_fields(CASE d.field WHEN 9 THEN d.bytes END) f
		) x
	WHERE d.field = 9
$$;

-- Returns the orders that a day's page names. These are the day's differences, each with its cause. If there are none,
-- and the day is not matched, it returns suspects:
--   unanswered   the answer never reached the till
--   other_host   the order is of a host that did not seal the day
--   same_amount  the missing amount is the order's whole amount, or the part that cards paid or did not pay
CREATE OR REPLACE FUNCTION trib.day_findings(node integer, day date)
RETURNS TABLE (verb smallint, name text, finding text, at timestamptz, books bigint, tills bigint)
LANGUAGE plpgsql STABLE AS $$
DECLARE
	d record;
	missing numeric;
BEGIN
	RETURN QUERY
	WITH f AS MATERIALIZED (SELECT * FROM trib.day_differences(node, day)),
	e AS MATERIALIZED (
		SELECT e.verb, e.name, min(e.at) AS at, bool_or(e.is_cancel) AS is_cancelled,
			bool_or(n = 0) AS is_of_day
		FROM generate_series(-1, 1) n, trib.order_entries(node, day + n) e
		WHERE EXISTS (SELECT FROM f)
		GROUP BY 1, 2
	)
	SELECT f.verb, f.name,
		CASE
			WHEN f.tills IS NULL THEN 'not_in_tills'
			WHEN f.books IS NOT NULL THEN 'other_amount'
			WHEN e.name IS NULL THEN 'not_in_books'
			WHEN e.is_cancelled THEN 'cancelled'
			WHEN e.is_of_day THEN 'booked_later'
			ELSE 'other_day'
		END,
		e.at, f.books, f.tills
	FROM f
	LEFT JOIN e USING (verb, name);

	IF FOUND THEN
		RETURN;
	END IF;
	SELECT * INTO d FROM trib.day_states(day, day) s WHERE s.store = node;
	missing := nullif(abs(d.books::numeric - d.tills), 0);

	RETURN QUERY
	WITH lost AS (
		SELECT f.number
		FROM trib.seal_fields(node, d.incarnation, d.seq) f
		WHERE f.field = 10
	)
	SELECT e.verb, e.name, x.finding, e.at, e.amount, NULL::bigint
	FROM trib.order_entries(node, day) e,
		LATERAL (
			SELECT CASE
				WHEN e.incarnation = d.incarnation AND e.seq IN (SELECT number FROM lost)
					THEN 'unanswered'
				WHEN e.incarnation <> d.incarnation AND missing IS NULL AND d.till <> 'nothing'
					THEN 'other_host'
				WHEN e.kind <> ALL (trib.kind_nos('sale', 'refund', 'reversal')) OR missing IS NULL
					OR e.amount < missing THEN NULL
				WHEN e.amount = missing
					OR (
						SELECT missing IN (abs(sum(t.amount)), e.amount - abs(sum(t.amount)))
						FROM trib.tenders_of(e.bytes, e.kind) t
						WHERE t.tender <> 'stored_value'
					)
					THEN 'same_amount'
			END AS finding
			OFFSET 0
		) x
	WHERE d.state <> 'matched' AND x.finding IS NOT NULL AND NOT trib.is_online_order(e.name);
END
$$;

-- Opens the exception `day_not_closed` for days that are still late at this `hour` of the next morning, and closes it
-- when its day is no longer late. A store has one such exception at a time. Days before the store was created at HQ do
-- not count.
CREATE OR REPLACE FUNCTION trib.report_late_days(hour integer) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	-- trib.day_states() takes long to plan, so each statement runs only if it can find something.
	IF EXISTS (SELECT FROM trib.exception WHERE kind = 'day_not_closed' AND state = 'open') THEN
		UPDATE trib.exception e
		SET state = 'closed', closed_at = now()
		WHERE e.kind = 'day_not_closed'
			AND e.state = 'open'
			AND NOT EXISTS (
				SELECT
				FROM trib.day_states((e.evidence->>'day')::date, (e.evidence->>'day')::date) d
				WHERE d.store = e.store AND d.state = 'late'
				OFFSET 0
			);
	END IF;

	IF NOT EXISTS (SELECT FROM trib.store s WHERE trib.day_at(s, s.created_at) < trib.day_at(s, now())) THEN
		RETURN;
	END IF;
	INSERT INTO trib.exception (kind, store, evidence)
	SELECT DISTINCT ON (d.store) 'day_not_closed', d.store,
		jsonb_strip_nulls(jsonb_build_object('day', d.business_day, 'offline_since', d.offline_since))
	FROM trib.day_states(trib.chain_today() - 4, trib.chain_today() + 1) d
	JOIN trib.store s USING (store)
	WHERE d.state = 'late'
		AND s.state <> 'closed'
		AND d.business_day >= trib.day_at(s, s.created_at)
		AND now() AT TIME ZONE s.time_zone >= d.business_day + 1 + make_time(hour, 0, 0)
		AND NOT EXISTS (
			SELECT FROM trib.exception e
			WHERE e.kind = 'day_not_closed'
				AND e.store = d.store
				AND (e.state = 'open' OR e.evidence->>'day' >= to_char(d.business_day, 'YYYY-MM-DD'))
		)
	ORDER BY d.store, d.business_day DESC;
END
$$;

-- Compares one list again whose day has got more entries, among the lists of the last 100 days. Returns false if there
-- is none.
CREATE OR REPLACE FUNCTION trib.compare_again() RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
	PERFORM trib.compare_day(l.store, l.business_day)
	FROM (
		SELECT * FROM trib.day_list l
		WHERE l.given_at > now() - interval '100 days' AND l.booked <> trib.day_count(l.store, l.business_day)
		LIMIT 1
	) l;

	RETURN FOUND;
END
$$;
