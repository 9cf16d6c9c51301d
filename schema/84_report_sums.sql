-- Keeps the sums behind the reports. docs/internals/reports.md has the design.
--
--   trib.report_entries() ──> trib-hq folds them into rows ──> trib.add_to_reports() ──> trib.report_sum, and the other
--                                                                                        tables of trib.clear_reports()
--
-- trib-hq plans these statements once, with nested loops only. So none of them joins two large CTEs.
--
-- Invariants
--   B170 The sums have each booked entry up to trib.report_cursor exactly once, except those in trib.report_skipped.
--        The cursors move in the transaction that adds the entries, so a restore keeps both in step.
--   B171 The rows of a month are the sum of the rows of its days, and those of store -1 the sum of all stores' rows.
--   B172 Once the entry of a merge is summed, the merged account has no rows of its own.

-- The ranges of entries that the sums lack. `after` is the journal's cursor. A repaired entry is a range of its own.
CREATE OR REPLACE VIEW trib.report_backlog AS
	SELECT i.store, i.incarnation, coalesce(c.seq, 0) + 1 AS from_seq, i.booked_seq AS to_seq,
		coalesce(c.seq, 0) AS after, false AS is_repaired
	FROM trib.incarnation i
	LEFT JOIN trib.report_cursor c ON c.store = i.store AND c.incarnation = i.incarnation
	WHERE i.booked_seq > coalesce(c.seq, 0)
	UNION ALL
	SELECT k.store, k.incarnation, k.seq, k.seq, 0, true
	FROM trib.report_skipped k
	WHERE NOT EXISTS (
		SELECT FROM trib.quarantine q
		WHERE (q.store, q.incarnation, q.seq) = (k.store, k.incarnation, k.seq)
	);

-- Returns the next entries to sum: at most 4,096, with about 2 MB. Short ranges come first, so that one long journal
-- delays no other store. Each journal's entries come in order, so the caller may take only the first rows.
--
-- `state` is 'booked', 'repaired' or 'quarantined'; in the last case `bytes` is null. `day` counts from 1970. It is the
-- business day, unless a wrong clock has dated the entry ahead: then it is the posting day. `undoes` is true for the
-- kinds 37 refund, 38 refund_top_up and 51 reversal. `has_more` says that these are not all entries.
CREATE OR REPLACE FUNCTION trib.report_entries()
RETURNS TABLE (
	store integer, incarnation integer, seq bigint, bytes bytea, day integer, undoes boolean, after bigint,
	state text, has_more boolean, posting_day integer
)
LANGUAGE sql STABLE SET work_mem = '16MB' AS $$
	WITH ranges AS MATERIALIZED (
		SELECT *, sum(to_seq - from_seq + 1) OVER () AS in_all,
			(sum(to_seq - from_seq + 1) OVER w - (to_seq - from_seq + 1))::bigint AS before
		FROM trib.report_backlog
		WINDOW w AS (ORDER BY to_seq - from_seq, store, incarnation, from_seq)
	),
	entries AS (
		SELECT r.store, r.incarnation, r.after, r.is_repaired, r.in_all, j.business_day, e.kind, e.bytes,
			j.first_seq + e.n - 1 AS seq,
			r.before + j.first_seq + e.n - r.from_seq AS n
		FROM ranges r, LATERAL (
			SELECT j.first_seq, j.business_day, j.kind, j.bytes
			FROM trib.whole_journal j
			WHERE j.store = r.store AND j.incarnation = r.incarnation AND j.last_seq >= r.from_seq
				AND j.first_seq BETWEEN r.from_seq - 511
					AND least(r.to_seq, r.from_seq + 4095 - r.before)
			OFFSET 0
		) j,
			unnest(j.kind, j.bytes) WITH ORDINALITY e(kind, bytes, n)
		WHERE r.before < 4096 AND j.first_seq + e.n - 1 BETWEEN r.from_seq AND r.to_seq
	),
	sized AS (
		SELECT *, sum(length(bytes)) OVER (ORDER BY n) AS up_to, sum(length(bytes)) OVER () AS all_bytes
		FROM entries
		WHERE n <= 4096
	)
	SELECT e.store, e.incarnation, e.seq, CASE WHEN q.seq IS NULL THEN e.bytes END,
		least(e.business_day, p.posting_day) - date '1970-01-01',
		e.kind IN (37, 38, 51), e.after,
		CASE WHEN q.seq IS NOT NULL THEN 'quarantined' WHEN e.is_repaired THEN 'repaired' ELSE 'booked' END,
		e.in_all > 4096 OR e.all_bytes > 2000000,
		coalesce(p.posting_day, e.business_day) - date '1970-01-01'
	FROM sized e
	LEFT JOIN trib.quarantine q ON (q.store, q.incarnation, q.seq) = (e.store, e.incarnation, e.seq)
	LEFT JOIN LATERAL trib.run_of(e.store, e.incarnation, e.seq) p ON true
	WHERE e.up_to <= 2000000
	ORDER BY e.n
$$;

-- Returns the first day of the period that has this day. A week begins on Monday. Returns null if `period` is not
-- 'day', 'week' or 'month'.
CREATE OR REPLACE FUNCTION trib.period_start(period text, day date) RETURNS date LANGUAGE sql IMMUTABLE PARALLEL SAFE
	RETURN CASE period
		WHEN 'day' THEN day
		WHEN 'week' THEN day - (day - date '1900-01-01') % 7
		WHEN 'month' THEN date_trunc('month', day::timestamp)::date
	END;

-- Returns the last day of that period.
CREATE OR REPLACE FUNCTION trib.period_end(period text, day date) RETURNS date LANGUAGE sql IMMUTABLE PARALLEL SAFE
	RETURN CASE period
		WHEN 'day' THEN day
		WHEN 'week' THEN trib.period_start('week', day) + 6
		WHEN 'month' THEN trib.period_start('month', trib.period_start('month', day) + 31) - 1
	END;

-- Returns a sum, but at most 4e18 in either direction. No honest store comes near that. An overflow would stop the
-- sums of the whole chain.
CREATE OR REPLACE FUNCTION trib.bounded(sum bigint) RETURNS bigint LANGUAGE sql IMMUTABLE
	RETURN greatest(least(sum, 4000000000000000000), -4000000000000000000);

-- Returns the minutes from the midnight that begins a store's day to a slot of report_rows.h, in four digits. They go
-- beyond 1440 where the store closes late. A wrong clock gives the first or the last slot of two days.
CREATE OR REPLACE FUNCTION trib.minute_of_slot(node integer, day date, slot bigint) RETURNS text
LANGUAGE sql STABLE AS $$
	SELECT to_char(
		least(greatest(5 * slot - extract(epoch FROM day::timestamp AT TIME ZONE time_zone) / 60, 0), 2875),
		'FM0000'
	)
	FROM (SELECT) one
	LEFT JOIN trib.store ON store = node
$$;

-- Adds the rows without an account to trib.report_sum: to their store and day, and to the month and the chain (B171).
-- No report needs a cashier's or a budget's sum over the chain, or a month of the topics that are listed one by one.
CREATE OR REPLACE FUNCTION trib.add_sums(added trib.report_row[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	INSERT INTO trib.report_sum AS s (topic, period, store, day, item, n1, n2, n3, n4, n5)
	SELECT x.topic, p.period, p.store, trib.period_start(p.period, x.day), i.item,
		sum(x.n1), sum(x.n2), sum(x.n3), sum(x.n4), sum(x.n5)
	FROM unnest(added) x,
		-- OFFSET 0 makes the planner compute the item once for the four rows.
		LATERAL (
			SELECT CASE
				WHEN x.topic IN ('time', 'top_up_time')
					THEN trib.minute_of_slot(x.store, x.day, x.item::bigint)
				ELSE x.item
			END
			OFFSET 0
		) i(item),
		LATERAL (VALUES ('day', x.store), ('month', x.store), ('day', -1), ('month', -1)) p(period, store)
	WHERE x.account IS NULL AND x.topic NOT IN ('number', 'shift', 'shift_cash', 'stock', 'stock_note')
		AND (p.store >= 0 OR x.topic NOT IN ('cashier', 'undone', 'top_up_cancel', 'price_change', 'budget'))
		AND (p.period = 'day' OR x.topic NOT IN ('undone', 'top_up_cancel', 'price_change'))
		AND (p.store >= 0 AND p.period = 'day'
			OR x.topic NOT IN ('top_up_time', 'reward', 'manual_off', 'queued_unpaid'))
	GROUP BY 1, 2, 3, 4, 5
	ON CONFLICT (topic, period, store, day, item) DO UPDATE
	SET n1 = trib.bounded(s.n1 + excluded.n1), n2 = trib.bounded(s.n2 + excluded.n2),
		n3 = trib.bounded(s.n3 + excluded.n3), n4 = trib.bounded(s.n4 + excluded.n4),
		n5 = trib.bounded(s.n5 + excluded.n5);
END
$$;

-- Saves the first opening of each account of the rows `opening` and `merge`. Returns the changes of the topic
-- `members`.
CREATE OR REPLACE FUNCTION trib.add_openings(added trib.report_row[])
RETURNS trib.report_row[]
LANGUAGE plpgsql AS $$
DECLARE
	changes trib.report_row[];
BEGIN
	WITH removed AS (
		DELETE FROM trib.account_opening o
		USING unnest(added) x
		WHERE x.topic IN ('opening', 'merge')
			AND o.account = CASE x.topic WHEN 'merge' THEN x.account ELSE x.root END
		RETURNING x.root, o.at_ms, o.day, o.store, o.is_import
	),
	kept AS (
		INSERT INTO trib.account_opening (account, at_ms, day, store, is_import)
		SELECT DISTINCT ON (root) *
		FROM (
			TABLE removed
			UNION ALL
			SELECT root, n1, day, store, item = 'imported' FROM unnest(added) WHERE topic = 'opening'
		) o
		ORDER BY root, at_ms, store, is_import
		RETURNING day, store, is_import
	)
	SELECT array_agg((
		'members', store, day, '', NULL, NULL, sign * (NOT is_import)::int, sign * is_import::int, 0, 0, 0
	)::trib.report_row)
	INTO changes
	FROM (SELECT 1, * FROM kept UNION ALL SELECT -1, day, store, is_import FROM removed) c(sign);

	RETURN changes;
END
$$;

-- Returns ONLINE's rows `online_top_up` as rows of their accounts' homes (MC8). OFFSET 0 keeps a lookup by index.
CREATE OR REPLACE FUNCTION trib.online_top_ups(added trib.report_row[])
RETURNS trib.report_row[]
LANGUAGE sql STABLE AS $$
	SELECT array_agg((x.topic, a.home_store, x.day, '', NULL, NULL, 0, x.n2, 0, 0, 0)::trib.report_row)
	FROM unnest(added) x
	CROSS JOIN LATERAL (SELECT home_store FROM trib.account WHERE account = x.account OFFSET 0) a
	WHERE x.topic = 'online_top_up' AND x.store = (SELECT store FROM trib.store WHERE code = 'ONLINE')
$$;

-- Adds the rows `bought` to their accounts, and moves what the accounts of the rows `merge` have to their roots.
CREATE OR REPLACE FUNCTION trib.add_categories(added trib.report_row[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	WITH moved AS (
		DELETE FROM trib.account_category c
		USING unnest(added) x
		WHERE x.topic = 'merge' AND x.account <> x.root AND c.account = x.account
		RETURNING x.root, c.category, c.quantity
	)
	INSERT INTO trib.account_category AS c (account, category, quantity)
	SELECT root, category, sum(quantity)
	FROM (TABLE moved UNION ALL SELECT root, item, n2 FROM unnest(added) WHERE topic = 'bought') b
	GROUP BY root, category
	ON CONFLICT (account, category) DO UPDATE
	SET quantity = trib.bounded(c.quantity + excluded.quantity);
END
$$;

-- One row for each day of each row of trib.account_sum.
CREATE OR REPLACE VIEW trib.account_visit AS
	SELECT account, rule, store,
		unnest(days) AS day,
		unnest(orders[2:]) - unnest(orders[:cardinality(days)]) AS orders,
		unnest(spend[2:]) - unnest(spend[:cardinality(days)]) AS spend
	FROM trib.account_sum;

-- Replaces the visits `before` by the visits `after` in all tables that have them. For each of their accounts and
-- rules, both arrays have all visits from some day on. The earlier ones are copied, and not computed again.
CREATE OR REPLACE FUNCTION trib.replace_visits(before trib.visit[], after trib.visit[])
RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
	WITH ends AS (
		SELECT account, rule, store,
			count(*) FILTER (WHERE NOT is_new)::integer AS n_removed,
			count(*) FILTER (WHERE NOT is_new AND orders > 0)::integer AS n_removed_orders,
			array_agg(day ORDER BY day) FILTER (WHERE is_new) AS days,
			array_agg(all_orders ORDER BY day) FILTER (WHERE is_new) AS orders,
			array_agg(all_spend ORDER BY day) FILTER (WHERE is_new) AS spend,
			array_agg(day ORDER BY day) FILTER (WHERE is_new AND orders > 0) AS order_days
		FROM (
			SELECT *, sum(orders) OVER w AS all_orders, sum(spend) OVER w AS all_spend
			FROM (SELECT false, * FROM unnest(before) UNION ALL SELECT true, * FROM unnest(after)) v(is_new)
			WINDOW w AS (PARTITION BY account, rule, store, is_new ORDER BY day)
		) v
		GROUP BY account, rule, store
	),
	changed AS MATERIALIZED (
		SELECT e.account, e.rule, e.store, coalesce(s.is_alone, true) AS is_alone,
			s.days[:n] || e.days AS days,
			coalesce(s.orders[:n + 1], '{0}') || ARRAY(
				SELECT (coalesce(s.orders[n + 1], 0) + unnest(e.orders))::integer
			) AS orders,
			coalesce(s.spend[:n + 1], '{0}') || ARRAY(
				SELECT trib.bounded((coalesce(s.spend[n + 1], 0) + x)::bigint) FROM unnest(e.spend) x
			) AS spend,
			coalesce(s.order_days[:cardinality(s.order_days) - e.n_removed_orders], '{}') || e.order_days
				AS order_days
		FROM ends e
		LEFT JOIN LATERAL (
			-- Appending an empty array decompresses each array, and OFFSET 0 makes this happen once.
			SELECT s.is_alone, s.days || '{}'::date[] AS days, s.orders || '{}'::integer[] AS orders,
				s.spend || '{}'::bigint[] AS spend, s.order_days || '{}'::date[] AS order_days
			FROM trib.account_sum s
			WHERE s.account = e.account AND s.rule = e.rule AND s.store = e.store
			OFFSET 0
		) s ON true,
			LATERAL (SELECT cardinality(s.days) - e.n_removed AS n) kept
	),
	emptied AS (
		DELETE FROM trib.account_sum s
		USING changed c
		WHERE c.days = '{}' AND s.account = c.account AND s.rule = c.rule AND s.store = c.store
	)
	INSERT INTO trib.account_sum (
		account, rule, store, first_day, last_day, all_orders, all_spend, first_order, last_order, is_alone,
		days, orders, spend, order_days
	)
	SELECT account, rule, store, days[1], days[cardinality(days)], orders[cardinality(orders)],
		spend[cardinality(spend)], order_days[1], order_days[cardinality(order_days)], is_alone,
		days, orders, spend, order_days
	FROM changed
	WHERE days <> '{}'
	ON CONFLICT (account, rule, store) DO UPDATE
	SET (first_day, last_day, all_orders, all_spend, first_order, last_order, days, orders, spend, order_days) = (
		excluded.first_day, excluded.last_day, excluded.all_orders, excluded.all_spend, excluded.first_order,
		excluded.last_order, excluded.days, excluded.orders, excluded.spend, excluded.order_days
	);

	UPDATE trib.account_sum s
	SET is_alone = v.is_alone
	FROM (
		SELECT account, rule,
			(SELECT count(*) = 1 FROM trib.account_sum o WHERE o.account = v.account AND o.rule = v.rule)
		FROM unnest(before || after) v
		GROUP BY account, rule
		OFFSET 0
	) v(account, rule, is_alone)
	WHERE s.account = v.account AND s.rule = v.rule AND s.is_alone <> v.is_alone;

	DELETE FROM trib.account_busy_day b
	USING (SELECT account, min(day) AS day FROM unnest(before) WHERE rule = '' GROUP BY account) v
	WHERE b.account = v.account AND b.day >= v.day;

	INSERT INTO trib.account_busy_day (account, day, store, orders, in_chain)
	SELECT *
	FROM (
		SELECT account, day, store, orders, sum(orders) OVER (PARTITION BY account, day) AS in_chain
		FROM unnest(after)
		WHERE rule = '' AND orders > 0
	) v
	WHERE in_chain >= 2;

	-- The chain's counts of active accounts lose what the accounts were in each period, and gain what they are now.
	INSERT INTO trib.report_sum AS s (topic, period, store, day, item, n1, n2, n3, n4, n5)
	SELECT 'active', period, -1, day, rule, sum(sign), sum(sign * is_repeat::integer), 0, 0, 0
	FROM (
		SELECT v.sign, v.rule, p.period, trib.period_start(p.period, v.day) AS day,
			sum(v.orders) > 1
				AND min(v.day) FILTER (WHERE v.orders > 0) < max(v.day) FILTER (WHERE v.orders > 0)
				AS is_repeat
		FROM (SELECT -1, * FROM unnest(before) UNION ALL SELECT 1, * FROM unnest(after)) v(sign),
			(VALUES ('day'), ('week'), ('month')) p(period)
		GROUP BY 1, 2, 3, 4, v.account
		HAVING sum(v.orders) > 0
	) a
	GROUP BY period, day, rule
	HAVING sum(sign) <> 0 OR sum(sign * is_repeat::integer) <> 0
	ON CONFLICT (topic, period, store, day, item) DO UPDATE
	SET n1 = s.n1 + excluded.n1, n2 = s.n2 + excluded.n2;
END
$$;

-- Adds the rows `visit` to their accounts, and moves the visits of the rows `merge` to their roots (B172). OFFSET 0
-- makes the planner look up each account by index.
CREATE OR REPLACE FUNCTION trib.add_visits(added trib.report_row[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	before trib.visit[];
BEGIN
	-- A week or a month that has a changed day begins at most 30 days before that day.
	before := ARRAY(
		SELECT (t.account, t.root, t.rule, v.store, v.day, v.orders, v.spend)::trib.visit
		FROM (
			SELECT account, root, rule, min(near_from) AS near_from
			FROM (
				SELECT root, root, item, day - 30 FROM unnest(added) WHERE topic = 'visit'
				UNION ALL
				SELECT x.account, x.root, s.rule, '-infinity'
				FROM unnest(added) x
				JOIN trib.account_sum s ON s.account = x.account
				WHERE x.topic = 'merge'
			) c(account, root, rule, near_from)
			GROUP BY account, root, rule
		) t,
			LATERAL (
				SELECT s.store,
					unnest(s.days[i:]) AS day,
					unnest(s.orders[i + 1:]) - unnest(s.orders[i:cardinality(s.days)]) AS orders,
					unnest(s.spend[i + 1:]) - unnest(s.spend[i:cardinality(s.days)]) AS spend
				FROM trib.account_sum s,
					LATERAL (SELECT width_bucket(t.near_from - 1, s.days) + 1 AS i OFFSET 0) near
				WHERE s.account = t.account AND s.rule = t.rule AND s.last_day >= t.near_from
				OFFSET 0
			) v
	);

	PERFORM trib.replace_visits(before, ARRAY(
		SELECT (root, root, rule, store, day, sum(orders), sum(spend))::trib.visit
		FROM (
			SELECT root, rule, store, day, orders, spend FROM unnest(before)
			UNION ALL
			SELECT root, item, store, day, n1, n2 FROM unnest(added) WHERE topic = 'visit'
		) v
		GROUP BY root, rule, store, day
		HAVING sum(orders) <> 0 OR sum(spend) <> 0
	));
END
$$;

-- Records that some entries are summed (B170). `positions` has their `store`, `incarnation`, `seq`, `after` and
-- `state`, as trib.report_entries() returned them; of each journal's booked entries it needs only the last. Raises
-- TB001 if the database has changed since, as by a restore. Locks trib.report_cursor against other writers.
CREATE OR REPLACE FUNCTION trib.pass_entries(positions jsonb) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	n_done bigint;
	n_wanted bigint;
BEGIN
	-- The last statement of a trib-hq that was killed may still be running. An advisory lock would not do,
	-- since any login can hold it (B14).
	LOCK TABLE trib.report_cursor IN SHARE ROW EXCLUSIVE MODE;

	WITH taken AS (
		SELECT *
		FROM jsonb_to_recordset(positions) p(store int, incarnation int, seq bigint, after bigint, state text)
	),
	journals AS (
		SELECT store, incarnation, after, max(seq) AS seq
		FROM taken
		WHERE state <> 'repaired'
		GROUP BY store, incarnation, after
	),
	moved AS (
		INSERT INTO trib.report_cursor (store, incarnation, seq)
		SELECT j.store, j.incarnation, j.seq
		FROM journals j
		JOIN trib.incarnation i ON i.store = j.store AND i.incarnation = j.incarnation
		LEFT JOIN trib.report_cursor c ON c.store = j.store AND c.incarnation = j.incarnation
		WHERE j.after = coalesce(c.seq, 0) AND j.seq <= i.booked_seq
		ON CONFLICT (store, incarnation) DO UPDATE
		SET seq = excluded.seq
		RETURNING 1
	),
	skipped AS (
		INSERT INTO trib.report_skipped (store, incarnation, seq)
		SELECT store, incarnation, seq FROM taken WHERE state = 'quarantined'
		ON CONFLICT DO NOTHING
	),
	repaired AS (
		DELETE FROM trib.report_skipped k
		USING taken t
		WHERE t.state = 'repaired' AND (k.store, k.incarnation, k.seq) = (t.store, t.incarnation, t.seq)
		RETURNING 1
	)
	SELECT (SELECT count(*) FROM moved) + (SELECT count(*) FROM repaired),
		(SELECT count(*) FROM journals) + (SELECT count(*) FROM taken WHERE state = 'repaired')
	INTO n_done, n_wanted;

	PERFORM trib.expect('TB001', n_done, n_wanted);
END
$$;

-- Adds the rows of the entries at these positions to the sums. Locks and raises as trib.pass_entries() does.
CREATE OR REPLACE FUNCTION trib.add_to_reports(positions jsonb, added trib.report_row[])
RETURNS void
LANGUAGE plpgsql SET work_mem = '32MB' AS $$
DECLARE
	of_accounts trib.report_row[];
BEGIN
	PERFORM trib.pass_entries(positions);
	PERFORM trib.save_charges(positions);

	-- One statement finds all roots, so that they agree even if a merge commits meanwhile. A merge concerns all
	-- accounts that have the same root. A member who has chosen a home is a new member of that store.
	of_accounts := ARRAY(
		SELECT (
			topic,
			coalesce((
				SELECT a.home_store
				FROM trib.account a
				WHERE x.topic = 'opening' AND a.account = x.account AND a.is_home_chosen
			), store),
			day, item, account,
			coalesce((SELECT a.merged_into FROM trib.account a WHERE a.account = x.account), account),
			n1, n2, n3, n4, n5
		)::trib.report_row
		FROM unnest(added) x
		WHERE topic IN ('visit', 'opening', 'bought')
		UNION ALL
		SELECT ('merge', 0, NULL, '', account, root, 0, 0, 0, 0, 0)::trib.report_row
		FROM (SELECT DISTINCT trib.root(account) FROM unnest(added) WHERE topic = 'merge') m(root),
			unnest(trib.kin(root)) account
	);
	PERFORM trib.add_stock(added);
	PERFORM trib.add_visits(of_accounts);
	PERFORM trib.add_categories(of_accounts);
	PERFORM trib.add_shifts(added);
	PERFORM trib.add_sums(added || trib.add_openings(of_accounts) || trib.online_top_ups(added));

	INSERT INTO trib.order_key (key, day, store)
	SELECT trib.key_of(item), day, store
	FROM unnest(added)
	WHERE topic = 'number'
	ON CONFLICT DO NOTHING;
END
$$;

-- Empties each table that the worker fills from the entries, so that it sums the whole history again. Locks these
-- tables exclusively.
CREATE OR REPLACE FUNCTION trib.clear_reports() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	TRUNCATE trib.report_cursor, trib.report_skipped, trib.report_sum,
		trib.account_sum, trib.account_busy_day, trib.account_opening, trib.order_key, trib.saved_charge,
		trib.shift_entry, trib.shift_cash, trib.stock_movement, trib.stock_note, trib.stock_level,
		trib.account_category;
END
$$;

-- A migration cannot call that function, so it asks for the call by a cursor of store -1.
DO $$
BEGIN
	IF EXISTS (SELECT FROM trib.report_cursor WHERE store = -1) THEN
		PERFORM trib.clear_reports();
	END IF;
END
$$;
