-- Keeps the sums behind the reports. docs/internals/reports/reports.md has the design.
--
--   trib.report_entries() ──> trib-hq folds them into rows ──> trib.add_to_reports() ──> trib.report_sum, and the other
--                                                                                        tables of trib.clear_reports()
--
-- trib-hq plans these statements once, with nested loops only. So none of them joins two large CTEs.
-- A join that was planned for an empty table would scan it for each row, so they prefer subqueries and ON CONFLICT.
--
-- Invariants
--   B170 The sums have each booked entry up to trib.report_cursor exactly once, except those in trib.report_skipped.
--        The cursors move in the transaction that adds the entries, so a restore keeps both in step.
--   B171 The rows of a month are the sum of the rows of its days, and those of store -1 the sum of all stores' rows.
--        Only the months before trib.months_end() have rows.
--   B172 Once the entry of a merge is summed, the merged account has no rows of its own.

-- The ranges of entries that the sums lack. `after` is the journal's cursor. A repaired entry is a range of its own.
CREATE OR REPLACE VIEW trib.report_backlog AS
	SELECT i.store, i.incarnation, coalesce(c.seq, 0) + 1 AS from_seq, i.booked_seq AS to_seq,
		coalesce(c.seq, 0) AS after, false AS is_repaired
	FROM trib.incarnation i
	LEFT JOIN LATERAL (
		-- OFFSET 0 keeps the lookup by index.
		SELECT seq FROM trib.report_cursor WHERE store = i.store AND incarnation = i.incarnation OFFSET 0
	) c ON true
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
LANGUAGE plpgsql STABLE SET work_mem = '16MB' AS $$
#variable_conflict use_column
BEGIN
	RETURN QUERY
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
				AND j.first_seq <= least(r.to_seq, r.from_seq + 4095 - r.before)
				-- Recent rows are small, so going back by 511 entries would read hundreds of them.
				AND j.first_seq >= (
					SELECT coalesce(max(f.first_seq), 0)
					FROM trib.journal f
					WHERE f.store = r.store AND f.incarnation = r.incarnation
						AND f.first_seq <= r.from_seq
				)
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
		e.kind = ANY (trib.kind_nos('refund', 'refund_top_up', 'reversal')), e.after,
		CASE WHEN q.seq IS NOT NULL THEN 'quarantined' WHEN e.is_repaired THEN 'repaired' ELSE 'booked' END,
		e.in_all > 4096 OR e.all_bytes > 2000000,
		coalesce(p.posting_day, e.business_day) - date '1970-01-01'
	FROM sized e
	LEFT JOIN trib.quarantine q ON (q.store, q.incarnation, q.seq) = (e.store, e.incarnation, e.seq)
	LEFT JOIN LATERAL trib.run_of(e.store, e.incarnation, e.seq) p ON true
	WHERE e.up_to <= 2000000
	ORDER BY e.n;
END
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
CREATE OR REPLACE FUNCTION trib.bounded(sum numeric) RETURNS bigint LANGUAGE sql IMMUTABLE
	RETURN greatest(least(sum, 4000000000000000000), -4000000000000000000)::bigint;

-- Returns the minutes from the midnight that begins a store's day to a slot of report_rows.h, in four digits. They go
-- beyond 1440 where the store closes late. A wrong clock gives the first or the last slot of two days.
CREATE OR REPLACE FUNCTION trib.minute_of_slot(time_zone text, day date, slot bigint) RETURNS text LANGUAGE sql STABLE
	RETURN to_char(
		least(greatest(5 * slot - extract(epoch FROM day::timestamp AT TIME ZONE time_zone) / 60, 0), 2875),
		'FM0000'
	);

-- Returns the topics of which a store gets a month's rows only after that month. Most sales add to them.
CREATE OR REPLACE FUNCTION trib.deferred_topics() RETURNS text[] LANGUAGE sql IMMUTABLE PARALLEL SAFE
	RETURN '{sales, walk_ins, online_orders, cashier, tender, category, sku, time, value, promotion, staff}'
		::text[];

-- Returns the first month that has no rows of this topic and store (B171). `days_from` is from trib.report_month.
CREATE OR REPLACE FUNCTION trib.months_end(topic text, store integer, days_from date) RETURNS date
LANGUAGE sql IMMUTABLE PARALLEL SAFE
	RETURN CASE
		WHEN store >= 0 AND topic = ANY (trib.deferred_topics()) THEN coalesce(days_from, '-infinity')
		ELSE 'infinity'
	END;

-- Sums the earlier months of the stores that these rows take into a new month. After 100,000 rows, the other stores
-- wait for their next entries. A dishonest store could have so many rows that the step would time out, which stops all
-- reports. So a store with more than a million keeps only its days.
CREATE OR REPLACE FUNCTION trib.sum_months(added trib.report_row[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	due trib.report_month;
	n_rows bigint;
	n_in_all bigint := 0;
BEGIN
	FOR due IN
		SELECT x.store, coalesce(m.days_from, '-infinity'), x.month
		FROM (
			SELECT store, trib.period_start('month', max(day)) AS month
			FROM unnest(added)
			WHERE topic = ANY (trib.deferred_topics())
			GROUP BY store
		) x
		LEFT JOIN LATERAL (SELECT * FROM trib.report_month WHERE store = x.store OFFSET 0) m ON true
		WHERE x.month > coalesce(m.latest, '-infinity')
	LOOP
		WITH days AS MATERIALIZED (
			SELECT *
			FROM trib.report_sum
			WHERE topic = ANY (trib.deferred_topics()) AND period = 'day' AND store = due.store
				AND day >= due.days_from AND day < due.latest
			LIMIT 1000001
		),
		months AS (
			INSERT INTO trib.report_sum (topic, period, store, day, item, n1, n2, n3, n4, n5)
			SELECT topic, 'month', store, trib.period_start('month', day), item, trib.bounded(sum(n1)),
				trib.bounded(sum(n2)), trib.bounded(sum(n3)), trib.bounded(sum(n4)),
				trib.bounded(sum(n5))
			FROM days
			WHERE (SELECT count(*) FROM days) <= 1000000
			GROUP BY 1, 3, 4, 5
		)
		SELECT count(*) INTO n_rows FROM days;

		INSERT INTO trib.report_month (store, days_from, latest)
		VALUES (due.store, CASE WHEN n_rows <= 1000000 THEN due.latest ELSE due.days_from END, due.latest)
		ON CONFLICT (store) DO UPDATE
		SET days_from = excluded.days_from, latest = excluded.latest;

		n_in_all := n_in_all + n_rows;
		EXIT WHEN n_in_all > 100000;
	END LOOP;
END
$$;

-- Returns the rows of trib.report_sum that include a store's day of a topic: that day, its month, and the chain's
-- (B171). No report needs a cashier's or a budget's sum over the chain, or a month of the topics that are listed one by
-- one. `days_from` is from trib.report_month.
CREATE OR REPLACE FUNCTION trib.sums_with(topic text, store integer, day date, days_from date)
RETURNS TABLE (period text, store integer, day date)
LANGUAGE sql IMMUTABLE AS $$
	SELECT p.period, p.store, trib.period_start(p.period, $3)
	FROM (VALUES ('day', $2), ('month', $2), ('day', -1), ('month', -1)) p(period, store)
	WHERE (p.store >= 0 OR $1 NOT IN ('cashier', 'undone', 'top_up_cancel', 'price_change', 'budget'))
		AND (p.period = 'day' OR $1 NOT IN ('undone', 'top_up_cancel', 'price_change')
			AND $3 < trib.months_end($1, p.store, $4))
		AND (p.store >= 0 AND p.period = 'day' OR $1 NOT IN (
			'top_up_time', 'reward', 'manual_off', 'queued_unpaid', 'day_price', 'day_price_set',
			'local_article'
		))
$$;

-- Adds the rows without an account to trib.report_sum.
CREATE OR REPLACE FUNCTION trib.add_sums(added trib.report_row[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	WITH items AS MATERIALIZED (
		SELECT x.topic, x.store, x.day, x.n1, x.n2, x.n3, x.n4, x.n5,
			(SELECT m.days_from FROM trib.report_month m WHERE m.store = x.store),
			CASE
				WHEN x.topic IN ('time', 'top_up_time') THEN trib.minute_of_slot(
					(SELECT time_zone FROM trib.store WHERE store = x.store), x.day, x.item::bigint
				)
				ELSE x.item
			END AS item
		FROM unnest(added) x
		WHERE x.account IS NULL AND x.topic NOT IN ('number', 'shift', 'shift_cash', 'stock', 'stock_note')
	),
	sums(topic, period, store, day, item, n1, n2, n3, n4, n5) AS (
		SELECT x.topic, p.period, p.store, p.day, x.item, sum(x.n1), sum(x.n2), sum(x.n3), sum(x.n4), sum(x.n5)
		FROM items x
		CROSS JOIN trib.sums_with(x.topic, x.store, x.day, x.days_from) p
		GROUP BY 1, 2, 3, 4, 5
	),
	looked_up AS MATERIALIZED (
		SELECT x.*, NOT EXISTS (
			SELECT FROM trib.report_sum s
			WHERE (s.topic, s.period, s.store, s.day, s.item) = (x.topic, x.period, x.store, x.day, x.item)
			OFFSET 0 -- keeps the lookup by index
		) AS is_new
		FROM sums x
	),
	-- With ON CONFLICT, each new row would take one more record of WAL.
	inserted AS (
		INSERT INTO trib.report_sum (topic, period, store, day, item, n1, n2, n3, n4, n5)
		SELECT topic, period, store, day, item, n1, n2, n3, n4, n5 FROM looked_up WHERE is_new
	)
	INSERT INTO trib.report_sum AS s (topic, period, store, day, item, n1, n2, n3, n4, n5)
	SELECT topic, period, store, day, item, n1, n2, n3, n4, n5 FROM looked_up WHERE NOT is_new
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
LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN ARRAY(
		SELECT (x.topic, a.home_store, x.day, '', NULL, NULL, 0, x.n2, 0, 0, 0)::trib.report_row
		FROM unnest(added) x
		CROSS JOIN LATERAL (SELECT home_store FROM trib.account WHERE account = x.account OFFSET 0) a
		WHERE x.topic = 'online_top_up' AND x.store = (SELECT store FROM trib.store WHERE code = 'ONLINE')
	);
END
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

-- Changes the chain's counts of active accounts: they lose what the accounts were in each period, and gain what they
-- are now. The arguments are those of trib.replace_visits(), which must not have run yet.
CREATE OR REPLACE FUNCTION trib.count_active(before trib.visit[], after trib.visit[])
RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
	WITH periods AS (
		SELECT v.account, v.rule, p.period, trib.period_start(p.period, v.day) AS day, side.sign,
			min(v.day) - 1 AS kept_to,
			coalesce(sum(v.orders) FILTER (WHERE v.sign = side.sign), 0) AS orders,
			min(v.day) FILTER (WHERE v.sign = side.sign AND v.orders > 0) AS first_order,
			max(v.day) FILTER (WHERE v.sign = side.sign AND v.orders > 0) AS last_order
		FROM (SELECT -1, * FROM unnest(before) UNION ALL SELECT 1, * FROM unnest(after)) v(sign),
			(VALUES ('day'), ('week'), ('month')) p(period),
			(VALUES (-1), (1)) side(sign)
		GROUP BY 1, 2, 3, 4, 5
	),
	active AS (
		SELECT p.period, p.day, p.rule, p.sign,
			p.orders + kept.orders > 1
				AND least(p.first_order, kept.first_order) < greatest(p.last_order, kept.last_order)
				AS is_repeat
		FROM periods p, LATERAL (
			-- The period's earlier days, which do not change.
			SELECT coalesce(sum(x.orders), 0) AS orders,
				min(x.first_order) FILTER (WHERE x.first_order <= p.kept_to) AS first_order,
				max(x.last_order) FILTER (WHERE x.last_order >= p.day) AS last_order
			FROM (
				SELECT s.orders[width_bucket(p.kept_to, s.days) + 1]
						- s.orders[width_bucket(p.day - 1, s.days) + 1],
					s.order_days[width_bucket(p.day - 1, s.order_days) + 1],
					s.order_days[width_bucket(p.kept_to, s.order_days)]
				FROM trib.account_sum s
				WHERE p.kept_to >= p.day AND s.account = p.account AND s.rule = p.rule
					AND s.until >= p.day
			) x(orders, first_order, last_order)
		) kept
		WHERE p.orders + kept.orders > 0
	)
	INSERT INTO trib.report_sum AS s (topic, period, store, day, item, n1, n2, n3, n4, n5)
	SELECT 'active', period, -1, day, rule, sum(sign), sum(sign * is_repeat::integer), 0, 0, 0
	FROM active
	GROUP BY period, day, rule
	HAVING sum(sign) <> 0 OR sum(sign * is_repeat::integer) <> 0
	ON CONFLICT (topic, period, store, day, item) DO UPDATE
	SET n1 = s.n1 + excluded.n1, n2 = s.n2 + excluded.n2;
END
$$;

-- Returns `until` for a row of trib.account_sum that gets these days. The row is full with 64 days, which PostgreSQL
-- still stores without compression.
CREATE OR REPLACE FUNCTION trib.visits_until(until date, days date[]) RETURNS date LANGUAGE sql IMMUTABLE
	RETURN CASE WHEN until = 'infinity' AND cardinality(days) >= 64 THEN days[cardinality(days)] ELSE until END;

-- Replaces the visits `before` by the visits `after` in all tables that have them. For each of their accounts and
-- rules, both arrays have all visits from some day on. A row's earlier ones are copied, and not computed again.
CREATE OR REPLACE FUNCTION trib.replace_visits(before trib.visit[], after trib.visit[])
RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	accounts uuid[]; -- with `rules`: those that gain or lose a row
	rules text[];
BEGIN
	WITH ends AS (
		SELECT account, rule, store, until,
			count(*) FILTER (WHERE NOT is_new)::integer AS n_removed,
			count(*) FILTER (WHERE NOT is_new AND orders > 0)::integer AS n_removed_orders,
			array_agg(day ORDER BY day) FILTER (WHERE is_new) AS days,
			array_agg(all_orders ORDER BY day) FILTER (WHERE is_new) AS orders,
			array_agg(all_spend ORDER BY day) FILTER (WHERE is_new) AS spend,
			array_agg(day ORDER BY day) FILTER (WHERE is_new AND orders > 0) AS order_days
		FROM (
			SELECT *, sum(orders) OVER w AS all_orders, sum(spend) OVER w AS all_spend
			FROM (SELECT false, * FROM unnest(before) UNION ALL SELECT true, * FROM unnest(after)) v(is_new)
			WINDOW w AS (PARTITION BY account, rule, store, until, is_new ORDER BY day)
		) v
		GROUP BY account, rule, store, until
	),
	changed AS MATERIALIZED (
		SELECT e.account, e.rule, e.store, e.until, s.days IS NULL AS is_new,
			s.days[:n] || e.days AS days,
			coalesce(s.orders[:n + 1], '{0}') || ARRAY(
				SELECT (coalesce(s.orders[n + 1], 0) + unnest(e.orders))::integer
			) AS orders,
			coalesce(s.spend[:n + 1], '{0}') || ARRAY(
				SELECT trib.bounded(coalesce(s.spend[n + 1], 0) + x) FROM unnest(e.spend) x
			) AS spend,
			coalesce(s.order_days[:cardinality(s.order_days) - e.n_removed_orders], '{}') || e.order_days
				AS order_days
		FROM ends e
		LEFT JOIN LATERAL (
			SELECT *
			FROM trib.account_sum s
			WHERE (s.account, s.rule, s.until, s.store) = (e.account, e.rule, e.until, e.store)
			OFFSET 0
		) s ON true,
			LATERAL (SELECT cardinality(s.days) - e.n_removed AS n) kept
	),
	emptied AS (
		DELETE FROM trib.account_sum s
		USING changed c
		WHERE c.days = '{}' AND (s.account, s.rule, s.until, s.store) = (c.account, c.rule, c.until, c.store)
	),
	saved AS (
		INSERT INTO trib.account_sum AS s (
			account, rule, store, until, first_day, last_day, all_orders, all_spend, first_order,
			last_order, is_alone, is_alone_in_store, days, orders, spend, order_days
		)
		SELECT account, rule, store, CASE WHEN is_new THEN trib.visits_until(until, days) ELSE until END,
			days[1], days[cardinality(days)], orders[cardinality(orders)], spend[cardinality(spend)],
			order_days[1], order_days[cardinality(order_days)], true, true, days, orders, spend, order_days
		FROM changed
		WHERE days <> '{}'
		ON CONFLICT (account, rule, until, store) DO UPDATE
		SET until = trib.visits_until(s.until, excluded.days), first_day = excluded.first_day,
			last_day = excluded.last_day, all_orders = excluded.all_orders, all_spend = excluded.all_spend,
			first_order = excluded.first_order, last_order = excluded.last_order, days = excluded.days,
			orders = excluded.orders, spend = excluded.spend, order_days = excluded.order_days
	)
	SELECT array_agg(account), array_agg(rule)
	INTO accounts, rules
	FROM (SELECT DISTINCT account, rule FROM changed WHERE is_new OR days = '{}') c;

	WITH wrong AS MATERIALIZED (
		SELECT o.*
		FROM unnest(accounts, rules) v(account, rule), LATERAL (
			SELECT o.account, o.rule, o.until, o.store, o.is_alone, o.is_alone_in_store,
				count(*) OVER () AS n, count(*) OVER (PARTITION BY o.store) AS n_in_store
			FROM trib.account_sum o
			WHERE o.account = v.account AND o.rule = v.rule
		) o
		WHERE (o.is_alone, o.is_alone_in_store) <> (o.n = 1, o.n_in_store = 1)
	)
	UPDATE trib.account_sum s
	SET is_alone = w.n = 1, is_alone_in_store = w.n_in_store = 1
	FROM wrong w
	WHERE (s.account, s.rule, s.until, s.store) = (w.account, w.rule, w.until, w.store);

	DELETE FROM trib.account_busy_day
	WHERE ctid = ANY (ARRAY(
		SELECT b.ctid
		FROM (SELECT account, min(day) AS day FROM unnest(before) WHERE rule = '' GROUP BY account) v, LATERAL (
			SELECT ctid
			FROM trib.account_busy_day
			WHERE account = v.account AND day >= v.day
			ORDER BY day, store -- otherwise a plan for the empty table reads all of the other index
		) b
	));

	INSERT INTO trib.account_busy_day (account, day, store, orders, in_chain)
	SELECT *
	FROM (
		SELECT account, day, store, orders, sum(orders) OVER (PARTITION BY account, day) AS in_chain
		FROM unnest(after)
		WHERE rule = '' AND orders > 0
	) v
	WHERE in_chain >= 2;
END
$$;

-- Adds the rows `visit` to their accounts, and moves the visits of the rows `merge` to their roots (B172). OFFSET 0
-- makes the planner look up each account by index.
CREATE OR REPLACE FUNCTION trib.add_visits(added trib.report_row[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	before trib.visit[];
	after trib.visit[];
BEGIN
	before := ARRAY(
		SELECT (t.account, t.root, t.rule, v.store, v.until, v.day, v.orders, v.spend)::trib.visit
		FROM (
			SELECT account, root, rule, min(from_day) AS from_day
			FROM (
				SELECT root, root, item, day FROM unnest(added) WHERE topic = 'visit'
				UNION ALL
				SELECT x.account, x.root, s.rule, '-infinity'
				FROM unnest(added) x
				JOIN trib.account_sum s ON s.account = x.account
				WHERE x.topic = 'merge'
			) c(account, root, rule, from_day)
			GROUP BY account, root, rule
		) t,
			LATERAL (
				SELECT s.store, s.until,
					unnest(s.days[i:]) AS day,
					unnest(s.orders[i + 1:]) - unnest(s.orders[i:cardinality(s.days)]) AS orders,
					unnest(s.spend[i + 1:]) - unnest(s.spend[i:cardinality(s.days)]) AS spend
				FROM trib.account_sum s,
					LATERAL (SELECT width_bucket(t.from_day - 1, s.days) + 1 AS i OFFSET 0) first
				WHERE s.account = t.account AND s.rule = t.rule AND s.until >= t.from_day
					AND s.last_day >= t.from_day
				OFFSET 0
			) v
	);

	after := ARRAY(
		SELECT (
			root, root, rule, store,
			(
				SELECT coalesce(min(s.until), 'infinity')
				FROM trib.account_sum s
				WHERE s.account = v.root AND s.rule = v.rule AND s.until >= v.day AND s.store = v.store
			),
			day, sum(orders), sum(spend)
		)::trib.visit
		FROM (
			SELECT root, rule, store, day, orders, spend FROM unnest(before)
			UNION ALL
			SELECT root, item, store, day, n1, n2 FROM unnest(added) WHERE topic = 'visit'
		) v
		GROUP BY root, rule, store, day
		HAVING sum(orders) <> 0 OR sum(spend) <> 0
	);

	PERFORM trib.count_active(before, after);
	PERFORM trib.replace_visits(before, after);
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
		WHERE j.after = coalesce((
			SELECT seq FROM trib.report_cursor WHERE store = j.store AND incarnation = j.incarnation
		), 0) AND j.seq <= (
			SELECT booked_seq FROM trib.incarnation WHERE store = j.store AND incarnation = j.incarnation
		)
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

-- Returns the ranges of entries that such positions stand for.
CREATE OR REPLACE FUNCTION trib.ranges_of(positions jsonb)
RETURNS TABLE (store integer, incarnation integer, from_seq bigint, to_seq bigint)
LANGUAGE sql STABLE AS $$
	SELECT store, incarnation, CASE state WHEN 'repaired' THEN seq ELSE after + 1 END, max(seq)
	FROM jsonb_to_recordset(positions) p(store int, incarnation int, seq bigint, after bigint, state text)
	GROUP BY 1, 2, 3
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
	PERFORM trib.name_local_articles(added);
	PERFORM trib.add_visits(of_accounts);
	PERFORM trib.add_categories(of_accounts);
	PERFORM trib.save_members(trib.accounts_at(positions));
	PERFORM trib.add_shifts(added);
	PERFORM trib.sum_months(added);
	PERFORM trib.add_sums(added || trib.add_openings(of_accounts) || trib.online_top_ups(added));

	INSERT INTO trib.order_key (key, day, store)
	SELECT trib.key_of(item), day, store
	FROM unnest(added)
	WHERE topic = 'number'
	ON CONFLICT DO NOTHING;
END
$$;

-- Empties each table that the worker fills from the entries, so that it sums the whole history again. Locks these
-- tables exclusively. trib.saved_member keeps its rows meanwhile, since the worker overwrites them.
CREATE OR REPLACE FUNCTION trib.clear_reports() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	TRUNCATE trib.report_cursor, trib.report_skipped, trib.report_sum, trib.report_month,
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
