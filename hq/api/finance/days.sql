-- include: hq/io/db/fragments.sql

-- fragment: DAY_FIELDS
-- The row `d` of trib.day_states(), as arguments of json_build_object().
'day', d.business_day,
'state', d.state,
'books', d.books, 'tills', d.tills, 'difference', d.books - d.tills,
'sales', d.sales, 'top_ups', d.top_ups, 'refunds', d.refunds,
'closed_by', d.closed_by, 'closed_at', trib.rfc3339(d.closed_at),
'operator', d.operator, 'operator_name', trib.staff_name(d.store, d.operator),
'offline_since', trib.rfc3339(d.offline_since),
'till', d.till

-- name: list_days(cursor, limit, from, to, store, state, search, attention)
-- The business days of a page of stores. Without @from it lists two weeks, or a year of the days that need attention.
-- With @attention it has only stores with such a day.
WITH r AS (
	SELECT coalesce(
			@from::date,
			coalesce(@to::date, today) - CASE WHEN @state::text = 'open' THEN 366 ELSE 13 END
		) AS first,
		coalesce(@to::date, today + 366) AS last,
		today
	FROM trib.chain_today() today
), s AS (
	SELECT store, code
	FROM trib.store s
	WHERE store > 0 AND code > coalesce(@cursor::text, '') AND (@store::text IS NULL OR code = @store)
		AND {STORE_IS_FOUND}
		-- OFFSET 0 makes the planner look at one store after the other, until the page is full.
		AND (@attention::bool IS NOT TRUE OR EXISTS (
			SELECT
			FROM r, trib.day_states(r.first, r.last) d
			WHERE d.store = s.store AND d.state IN ('late', 'incomplete', 'differs')
			OFFSET 0
		))
	ORDER BY code
	LIMIT @limit::int4
)
SELECT json_build_object(
	'as_of', trib.rfc3339(now()),
	'from', r.first,
	'to', coalesce(@to::date, r.today),
	'items', (
		SELECT coalesce(json_agg(json_build_object('store', s.code, 'days', x.days) ORDER BY s.code), '[]')
		FROM s, LATERAL (
			SELECT json_agg(json_build_object({DAY_FIELDS}) ORDER BY d.business_day) AS days
			FROM trib.day_states(r.first, r.last) d
			WHERE d.store = s.store AND (@state = 'all' OR d.state IN ('late', 'incomplete', 'differs'))
		) x
		WHERE x.days IS NOT NULL
	),
	'next', (SELECT max(code) FROM s HAVING count(*) = @limit)
)
FROM r;

-- name: show_day(store, day)
-- One business day, with the orders in which the books and the tills differ.
SELECT json_build_object(
	'as_of', trib.rfc3339(now()),
	'store', d.code,
	{DAY_FIELDS},
	'quarantined', d.quarantined,
	'lacks_host', d.lacks_host,
	'left_out', (
		-- In DaySealed, field 8 counts the orders that differ, and field 9 lists as many as fit.
		SELECT coalesce(max(f.number) FILTER (WHERE f.field = 8), 0) - count(*) FILTER (WHERE f.field = 9)
		FROM trib.seal_fields(d.store, d.incarnation, d.seq) f
		WHERE NOT EXISTS (SELECT FROM trib.day_list l WHERE l.store = d.store AND l.business_day = @day)
	),
	'explanation', CASE d.state WHEN 'explained' THEN
		json_build_object('text', d.explanation, 'by', d.explained_by, 'at', trib.rfc3339(d.explained_at))
	END,
	'orders', (
		SELECT coalesce(json_agg(json_build_object(
			'verb', trib.verb_name(f.verb),
			'order_no', split_part(f.name, ' ', 1),
			'lane', substring(f.name FROM ' L([0-9]{1,4}) ')::int4,
			'at', trib.rfc3339(f.at),
			'books', f.books, 'tills', f.tills,
			'difference', CASE WHEN f.finding NOT IN ('unanswered', 'other_host', 'same_amount') THEN
				coalesce(f.books, 0) - coalesce(f.tills, 0)
			END,
			'finding', f.finding,
			'why', json_build_object('zh', w.zh, 'en', w.en)
		) ORDER BY f.at, f.name), '[]')
		FROM trib.day_findings(d.store, @day) f
		JOIN (VALUES
			('not_in_tills', '收银系统没有这一单', 'The tills do not have it'),
			('not_in_books', '账上没有这一单', 'The books do not have it'),
			('other_amount', '金额不同', 'The amounts differ'),
			('cancelled', '账上已撤销，收银系统仍有', 'It is cancelled in the books, but not in the tills'),
			('other_day', '记在了前一天或后一天', 'The books have it on the day before or after'),
			('booked_later', '日结之后才入账', 'It came into the books after the day was closed'),
			('unanswered', '疑似：收银机没有收到响应', 'Suspect: its answer never reached the till'),
			('other_host', '疑似：记在另一台主机上，日结时未核对',
				'Suspect: another host has it, so the close did not compare it'),
			('same_amount', '疑似：金额恰好等于差额', 'Suspect: it has just the amount that differs')
		) w(finding, zh, en) USING (finding)
	)
)
FROM trib.day_states(@day::date, @day::date) d
WHERE d.code = @store;

-- name: explain_day(store, day, caller, reason)
-- Records why a day differs. The second column is an error's name, or null.
WITH d AS (
	SELECT d.*
	FROM trib.day_states(@day::date, @day::date) d
	WHERE d.code = @store
), x AS (
	INSERT INTO trib.day_explanation (store, business_day, basis, given_by, text)
	SELECT store, business_day, basis, @caller, @reason
	FROM d
	WHERE state NOT IN ('open', 'matched')
)
SELECT durably, CASE WHEN state IN ('open', 'matched') THEN 'nothing_to_explain' END AS error
FROM d, {DURABLY} AS durably;

-- name: compare_day(store, day, caller, named_orders)
-- Stores the tills' list of a day's orders.
SELECT trib.give_day_list(d.store, @day, @caller, @named_orders::jsonb)
FROM trib.day_states(@day::date, @day::date) d
WHERE d.code = @store;
