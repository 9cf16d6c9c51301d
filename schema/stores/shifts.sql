-- The counters' shifts. docs/internals/stores/counter.md has the design, and common/core/ledger/shift.h the arithmetic.

-- Saves the rows `shift` and `shift_cash` of report_rows.h. They may come in any order: the entries of a host's wrong
-- branch may be summed before the opening that they name.
CREATE OR REPLACE FUNCTION trib.add_shifts(added trib.report_row[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	IF NOT EXISTS (SELECT FROM unnest(added) WHERE topic IN ('shift', 'shift_cash')) THEN
		RETURN;
	END IF;

	-- In Entry, field 28 is approved_by, 29 in_shift and 48 the body. proto/entry.proto has their own fields.
	INSERT INTO trib.shift_entry (
		store, incarnation, seq, shift_incarnation, shift_seq, action, lane, business_day, at,
		operator, approved_by, amount, reason, expected
	)
	SELECT e.store, e.incarnation, e.seq, trib.int_of(ref, 1), trib.int_of(ref, 2),
		(ARRAY['open', 'cash_in', 'cash_out', 'close'])[trib.int_of(body, 1)], trib.int_of(body, 2),
		e.business_day, e.at, e.operator, convert_from(trib.field_of(e.bytes, 28), 'UTF8'),
		trib.int_of(body, 3), convert_from(trib.field_of(body, 4), 'UTF8'),
		CASE WHEN trib.field_of(body, 5) IS NOT NULL THEN trib.sint_of(body, 5) END
	FROM (SELECT * FROM unnest(added) WHERE topic = 'shift' OFFSET 0) x, -- other topics' n1 may be no integer
		trib.entry_at(x.store, x.n1::integer, x.n2) e,
		trib.field_of(e.bytes, 29) ref,
		trib.field_of(e.bytes, 48) body
	ON CONFLICT DO NOTHING;

	INSERT INTO trib.shift_cash AS c (store, incarnation, seq, sales, top_ups, refunds)
	SELECT store, split_part(item, '-', 2)::integer, split_part(item, '-', 3)::bigint,
		sum(n1), sum(n2), sum(n3)
	FROM unnest(added)
	WHERE topic = 'shift_cash'
	GROUP BY store, item
	ON CONFLICT (store, incarnation, seq) DO UPDATE
	SET sales = c.sales + excluded.sales, top_ups = c.top_ups + excluded.top_ups,
		refunds = c.refunds + excluded.refunds;
END
$$;

-- One row for each shift. A manager's recount closes a shift a second time, and so may a restored or cloned host. The
-- last count `z` then holds, and `f` is the first. A shift is abandoned once an incarnation has ended without a repair.
CREATE OR REPLACE VIEW trib.shift AS
	SELECT o.id, o.store, s.code, o.incarnation, o.seq, o.lane, o.business_day,
		CASE
			WHEN z.seq IS NOT NULL THEN 'closed'
			WHEN EXISTS (
				SELECT
				FROM trib.incarnation i
				WHERE i.store = o.store AND i.incarnation >= o.incarnation
					AND i.state <> 'active' AND NOT i.is_repaired
			) THEN 'abandoned'
			ELSE 'open'
		END AS state,
		o.at AS opened_at, o.operator AS opened_by, f.at AS closed_at, f.operator AS closed_by,
		o.amount AS opening_float, m.cash_in, m.cash_out, c.sales, c.top_ups, c.refunds,
		x.expected, z.amount AS counted, z.amount - x.expected AS difference, z.expected AS host_expected,
		z.reason,
		CASE WHEN z.id <> f.id THEN f.amount END AS first_counted,
		CASE WHEN z.id <> f.id THEN z.at END AS recounted_at,
		CASE WHEN z.id <> f.id THEN coalesce(z.approved_by, z.operator) END AS recounted_by
	FROM trib.shift_entry o
	JOIN trib.store s ON s.store = o.store
	CROSS JOIN LATERAL (
		SELECT coalesce(sum(e.amount) FILTER (WHERE e.action = 'cash_in'), 0) AS cash_in,
			coalesce(sum(e.amount) FILTER (WHERE e.action = 'cash_out'), 0) AS cash_out
		FROM trib.shift_entry e
		WHERE (e.store, e.shift_incarnation, e.shift_seq) = (o.store, o.incarnation, o.seq)
	) m
	CROSS JOIN LATERAL (
		SELECT coalesce(sum(k.sales), 0) AS sales, coalesce(sum(k.top_ups), 0) AS top_ups,
			coalesce(sum(k.refunds), 0) AS refunds
		FROM trib.shift_cash k
		WHERE (k.store, k.incarnation, k.seq) = (o.store, o.incarnation, o.seq)
	) c
	CROSS JOIN LATERAL (
		SELECT o.amount + m.cash_in - m.cash_out + c.sales + c.top_ups - c.refunds AS expected
	) x
	LEFT JOIN LATERAL (
		SELECT e.*
		FROM trib.shift_entry e
		WHERE (e.store, e.shift_incarnation, e.shift_seq) = (o.store, o.incarnation, o.seq)
			AND e.action = 'close'
		ORDER BY e.at DESC, e.incarnation DESC, e.seq DESC
		LIMIT 1
	) z ON true
	LEFT JOIN LATERAL (
		SELECT e.*
		FROM trib.shift_entry e
		WHERE (e.store, e.shift_incarnation, e.shift_seq) = (o.store, o.incarnation, o.seq)
			AND e.action = 'close'
		ORDER BY e.at, e.incarnation, e.seq
		LIMIT 1
	) f ON true
	WHERE o.action = 'open';

CREATE OR REPLACE VIEW book.shift AS
	SELECT code AS store, incarnation, seq, lane, business_day, state, opened_at, opened_by, closed_at, closed_by,
		opening_float, cash_in, cash_out, sales, top_ups, refunds, expected, counted,
		difference, host_expected, reason, first_counted, recounted_at, recounted_by
	FROM trib.shift x
	WHERE trib.sees_store(x.store);
SELECT trib.publish_view('shift', 'tributary_report');

-- One row for each time that cash was put into a drawer or taken out of it.
CREATE OR REPLACE VIEW book.cash_movement AS
	SELECT s.code AS store, e.incarnation, e.seq, e.shift_incarnation, e.shift_seq, e.lane, e.business_day, e.at,
		e.action, e.amount, e.reason, e.operator, e.approved_by
	FROM trib.shift_entry e
	JOIN trib.store s ON s.store = e.store
	WHERE e.action IN ('cash_in', 'cash_out') AND trib.sees_store(e.store);
SELECT trib.publish_view('cash_movement', 'tributary_report');
