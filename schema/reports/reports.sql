-- The reports, from the sums of schema/reports/report_sums.sql. docs/guides/owner/reports.md defines their figures.
--
--   trib.read_report_request() ──> trib.report() ──> trib.NAME_report(), for the groups and for the total, and again
--                                                    for the preceding range
--
-- A function trib.NAME_report() returns a row for each group. A group has a `key`, as trib.report_key() returns it, and
-- an `item`, which is '' unless the report is by hour, tender, cashier, staff, category, SKU or rule. Groups are listed
-- by their keys, and items by falling `rank`.
--
-- The planner inlines these functions, and the request is a constant then. So it drops the branches that the request
-- does not need. Those that are PARALLEL SAFE must not read trib.store, whose row policy is not.
--
-- Invariants
--   B173 A report has only rows of the request's stores. The request has only stores that the session sees.

-- Returns the request for a report on the stores that the session sees, or on one store or region of these. Returns no
-- row if there is no such store or region. The range ends today and has 30 days, unless it is given.
CREATE OR REPLACE FUNCTION trib.read_report_request(
	from_day date, to_day date, grouped_by text, of_store text, of_region integer
)
RETURNS SETOF trib.report_request
LANGUAGE sql STABLE AS $$
	WITH chosen AS (
		SELECT store, region, time_zone, trib.day_at(s, now()) AS day, store > 0 AND state = 'enrolled' AS sells
		FROM trib.store s
		WHERE (store > 0 OR trib.sees_chain())
			AND (of_store IS NULL OR code = of_store) AND (of_region IS NULL OR region = of_region)
	),
	-- HQ's day ends at midnight, while that of all stores may still be running.
	present(today) AS (SELECT coalesce(max(day) FILTER (WHERE sells), max(day)) FROM chosen)
	SELECT coalesce(from_day, coalesce(to_day, max(today)) - 29),
		coalesce(to_day, max(today)),
		grouped_by,
		coalesce(array_agg(store ORDER BY store), '{}'),
		coalesce(array_agg(coalesce(region, 0) ORDER BY store), '{}'),
		trib.sees_chain() AND of_store IS NULL AND of_region IS NULL,
		false, NULL::integer[],
		CASE WHEN to_day IS NULL OR to_day = max(today) THEN
			max(floor(extract(epoch FROM (now() AT TIME ZONE time_zone) - today) / 300))
				FILTER (WHERE store > 0)::integer * 5
		END
	FROM chosen, present
	HAVING count(*) > 0 OR of_store IS NULL AND of_region IS NULL
$$;

-- Returns the days with which a range is compared; `compare` is 'previous' or 'year'. A range of several days that
-- begins with a month is compared with the same dates, as many months earlier as it has. If it begins with a year and
-- goes beyond January, these are whole years. Any other range is compared with the same weekdays, and so is each day
-- of any range: with the day that is `day_shift` days earlier. A month that `is_over` is compared with a whole month.
CREATE OR REPLACE FUNCTION trib.compared_range(first_day date, last_day date, is_over boolean, compare text)
RETURNS TABLE (from_day date, to_day date, day_shift integer)
LANGUAGE sql IMMUTABLE AS $$
	WITH length(months, weeks) AS (
		SELECT 12 * extract(year FROM span)::integer + extract(month FROM span)::integer + 1,
			(last_day - first_day) / 7 + 1
		FROM age(last_day::timestamp, first_day::timestamp) span
	),
	shift(back) AS (
		SELECT CASE
			WHEN extract(day FROM first_day) > 1 OR first_day = last_day
				THEN make_interval(weeks => CASE compare WHEN 'year' THEN 52 ELSE weeks END)
			WHEN compare = 'year' THEN interval '1 year'
			WHEN extract(month FROM first_day) = 1 AND months > 1
				THEN make_interval(years => (months + 11) / 12)
			ELSE make_interval(months => months)
		END
		FROM length
	)
	SELECT (first_day - back)::date,
		CASE
			WHEN is_over AND extract(day FROM last_day + 1) = 1 THEN (last_day + 1 - back)::date - 1
			ELSE (last_day - back)::date
		END,
		(first_day - (first_day - back)::date + 3) / 7 * 7
	FROM shift
$$;

-- Returns whether a report can cut a compared day at the time of day. Only sales and top-ups are summed by time.
CREATE OR REPLACE FUNCTION trib.is_timed(name text, grouped_by text) RETURNS boolean LANGUAGE sql IMMUTABLE
	RETURN name IN ('sales', 'top-ups') AND grouped_by NOT IN ('tender', 'cashier', 'category', 'sku');

-- Returns whether an article has another cost in some store than in the others.
CREATE OR REPLACE FUNCTION trib.has_store_costs() RETURNS boolean LANGUAGE sql STABLE PARALLEL SAFE
	RETURN EXISTS (
		SELECT
		FROM trib.article own
		LEFT JOIN trib.article general ON general.sku = own.sku AND general.store = ''
		WHERE own.store NOT IN ('', '-') AND own.cost IS DISTINCT FROM general.cost
	);

-- Returns whether the stores may differ in their rates of VAT. It reads trib.store as its owner, without the policy.
CREATE OR REPLACE FUNCTION trib.has_store_vat() RETURNS boolean
LANGUAGE sql STABLE PARALLEL SAFE SECURITY DEFINER SET search_path = pg_catalog, pg_temp
	RETURN EXISTS (SELECT FROM trib.vat_rate WHERE percent > 0)
		AND (SELECT min(entity) <> max(entity) FROM trib.store WHERE store > 0) IS TRUE;

-- Returns the group of a store's day: a period's first day, counted from 1970, or a store, or a region, or else 0.
CREATE OR REPLACE FUNCTION trib.report_key(r trib.report_request, store integer, day date)
RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
	SELECT CASE
		WHEN r.grouped_by IN ('day', 'week', 'month')
			THEN trib.period_start(r.grouped_by, day) - date '1970-01-01'
		WHEN r.grouped_by IN ('store', 'cashier', 'staff') THEN store
		WHEN r.grouped_by = 'region' THEN r.regions[width_bucket(store, r.stores)]
		ELSE 0
	END
$$;

-- Returns the rows of a topic that add up to the days from `from_day` to `to_day`, each with its group. It takes whole
-- months and the chain's rows wherever the groups allow that (B171).
CREATE OR REPLACE FUNCTION trib.report_sums(r trib.report_request, of_topic text, from_day date, to_day date)
RETURNS TABLE (key integer, item text, n1 bigint, n2 bigint, n3 bigint, n4 bigint, n5 bigint, store integer, day date)
LANGUAGE sql STABLE PARALLEL SAFE AS $$
	SELECT trib.report_key(r, s.store, s.day), s.item, s.n1, s.n2, s.n3, s.n4, s.n5, s.store, s.day
	FROM unnest(CASE
		WHEN r.is_chain AND r.grouped_by NOT IN ('store', 'region', 'cashier', 'staff')
			AND (of_topic <> 'sku' OR NOT (trib.has_store_costs() OR trib.has_store_vat())) THEN '{-1}'
		ELSE r.stores
	END) o(store)
	LEFT JOIN trib.report_month d ON d.store = o.store,
		LATERAL (
			-- The whole months are those from `months` to the day before `rest`.
			SELECT CASE
				WHEN r.grouped_by IN ('day', 'week') AND to_day >= r.from_day THEN to_day + 1
				ELSE trib.period_end('month', from_day - 1) + 1
			END,
				least(
					trib.period_start('month', to_day + 1),
					trib.months_end(of_topic, o.store, d.days_from)
				)
		) m(months, rest),
		LATERAL (
			VALUES ('day', from_day, least(m.months - 1, to_day)),
				('month', m.months, m.rest - 1),
				('day', greatest(m.months, m.rest), to_day)
		) p(period, first_day, last_day),
		-- OFFSET 0 keeps this one range of the index for each store and part.
		LATERAL (
			SELECT *
			FROM trib.report_sum s
			WHERE s.topic = of_topic AND s.period = p.period AND s.store = o.store
				AND s.day BETWEEN p.first_day AND p.last_day
			OFFSET 0
		) s
$$;

-- Returns the sums of a topic in the request's range, for each group, and with `by_item` for each item in it. Without
-- `by_item`, each of the request's keys has a row. The items of the topic `time` become hours. If the range is compared
-- with one that ends today, the sales and top-ups of its last day count only up to the present time.
CREATE OR REPLACE FUNCTION trib.report_groups(r trib.report_request, of_topic text, by_item boolean)
RETURNS TABLE (key integer, item text, n1 numeric, n2 numeric, n3 numeric, n4 numeric, n5 numeric)
LANGUAGE sql STABLE PARALLEL SAFE AS $$
	SELECT key,
		CASE WHEN NOT by_item THEN '' WHEN of_topic = 'time' THEN (item::integer / 60 % 24)::text ELSE item END,
		sum(n1), sum(n2), sum(n3), sum(n4), sum(n5)
	FROM (
		SELECT key, item, n1, n2, n3, n4, n5 FROM trib.report_sums(r, of_topic, r.from_day, r.to_day)
		UNION ALL
		SELECT trib.report_key(r, store, day), item, -n1, -n2, -n3, -n4, -n5
		FROM trib.report_sum
		WHERE r.is_previous AND period = 'day' AND store = ANY (r.stores) AND day = r.to_day
			AND topic = CASE
				WHEN of_topic IN ('sales', 'time') THEN 'time'
				WHEN of_topic = 'top_up' AND NOT by_item THEN 'top_up_time'
			END
			AND item >= lpad(r.until_minute::text, 4, '0')
		UNION ALL
		SELECT key, '', 0, 0, 0, 0, 0 FROM unnest(r.keys) key WHERE NOT by_item
	) s
	GROUP BY 1, 2
$$;

-- Returns the cost and the net sales of each group's articles that have a cost, at the catalog's present costs and
-- categories. The topic is `sku` or `sku_carried`. The cost is not rounded. A store's own row of an article replaces
-- the general one, and an article that has left the catalog has its last cost. `vat` is the part of `net` that is VAT,
-- by the rate of each store's entity and month. The chain's rows are read only if all stores have the same entity.
CREATE OR REPLACE FUNCTION trib.report_costs(r trib.report_request, of_topic text)
RETURNS TABLE (key integer, item text, cost numeric, net numeric, vat numeric)
LANGUAGE sql STABLE AS $$
	WITH rates AS (
		SELECT entity, percent, month AS first_day,
			lead(month, 1, 'infinity') OVER (PARTITION BY entity ORDER BY month) AS before
		FROM trib.vat_rate
	),
	store_rates AS MATERIALIZED (
		SELECT s.store, rates.*
		FROM (
			SELECT store, entity FROM trib.store
			UNION ALL
			SELECT -1, min(entity) FROM trib.store WHERE store > 0
		) s
		JOIN rates USING (entity)
	)
	SELECT x.key,
		CASE r.grouped_by WHEN 'sku' THEN a.sku WHEN 'category' THEN coalesce(a.category, '') ELSE '' END,
		sum(x.n5::numeric * a.cost) * 0.001,
		sum(x.n2::numeric - x.n3 - x.n4),
		coalesce(round(sum((x.n2::numeric - x.n3 - x.n4) * v.percent / (100 + v.percent))), 0)
	FROM trib.report_sums(r, of_topic, r.from_day, r.to_day) x
	LEFT JOIN store_rates v ON v.store = x.store AND x.day >= v.first_day AND x.day < v.before
	LEFT JOIN (
		SELECT s.store AS node, a.sku, a.store FROM trib.article a JOIN trib.store s ON s.code = a.store
	) own ON own.node = x.store AND own.sku = x.item
	JOIN trib.article a ON a.sku = x.item AND a.store IN (coalesce(own.store, ''), '-')
	WHERE a.cost IS NOT NULL AND EXISTS (SELECT FROM trib.article WHERE cost IS NOT NULL)
	GROUP BY 1, 2
$$;

-- A tender has no part in a discount, so its row lacks `gross` and `discounts`. Walk-in sales, the money received and
-- the margin are not summed by time, so a range that is cut at the time of day lacks them. A till may send a cashier's
-- name where the counter sends the number; both count under the number, unless two employees have that name.
CREATE OR REPLACE FUNCTION trib.sales_report(r trib.report_request)
RETURNS TABLE (key integer, item text, rank numeric, figures jsonb)
LANGUAGE sql STABLE AS $$
	WITH sold(key, item, orders, gross, discounts, refunds, qty) AS (
		SELECT key, coalesce(e.staff, item), sum(n1), sum(n2), sum(n3), sum(n4), sum(n5)
		FROM trib.report_groups(
			r,
			CASE
				WHEN r.grouped_by IN ('tender', 'cashier', 'category', 'sku') THEN r.grouped_by
				WHEN r.grouped_by = 'hour' THEN 'time'
				ELSE 'sales'
			END,
			r.grouped_by IN ('hour', 'tender', 'cashier', 'category', 'sku')
		) g
		LEFT JOIN (
			SELECT store, name, min(staff) AS staff
			FROM trib.staff
			WHERE r.grouped_by = 'cashier' AND name !~ '^[0-9]+$'
			GROUP BY store, name
			HAVING count(*) = 1
		) e ON e.store = g.key AND e.name = g.item
		GROUP BY 1, 2
	),
	walk_ins AS (
		SELECT key, item, jsonb_build_object('walk_in_orders', n1, 'walk_in_net', n2 - n3 - n4) AS figures
		FROM trib.report_groups(r, 'walk_ins', false)
		WHERE r.grouped_by NOT IN ('hour', 'tender', 'cashier', 'category', 'sku')
			AND (NOT r.is_previous OR r.until_minute IS NULL)
			AND EXISTS (SELECT FROM trib.report_sum WHERE topic = 'walk_ins')
	),
	online AS (
		SELECT key, item, jsonb_build_object('online_orders', n1, 'online_net', n2 - n3 - n4) AS figures
		FROM trib.report_groups(r, 'online_orders', false)
		WHERE r.grouped_by NOT IN ('hour', 'tender', 'cashier', 'category', 'sku')
			AND (NOT r.is_previous OR r.until_minute IS NULL)
			AND EXISTS (SELECT FROM trib.report_sum WHERE topic = 'online_orders')
	),
	received AS (
		SELECT key, CASE r.grouped_by WHEN 'tender' THEN item ELSE '' END AS item,
			jsonb_build_object('received', coalesce(sum(n2 - n4) FILTER (WHERE item <> 'stored_value'), 0))
				AS figures
		FROM (
			SELECT key, item, n2, n4 FROM trib.report_groups(r, 'tender', true)
			UNION ALL
			SELECT key, item, n2, n4 FROM trib.report_groups(r, 'top_up', true)
			UNION ALL
			SELECT key, '', 0, 0 FROM unnest(r.keys) key WHERE r.grouped_by <> 'tender'
		) paid
		WHERE r.grouped_by NOT IN ('hour', 'cashier', 'category', 'sku')
			AND (NOT r.is_previous OR r.until_minute IS NULL)
		GROUP BY 1, 2
	),
	margins AS (
		SELECT key, item,
			jsonb_build_object('margin', net - vat - round(cost), 'costed_net', net - vat)
				|| jsonb_strip_nulls(jsonb_build_object('costed_vat', nullif(vat, 0))) AS figures
		FROM trib.report_costs(r, 'sku')
		WHERE r.grouped_by NOT IN ('hour', 'tender', 'cashier')
			AND (NOT r.is_previous OR r.until_minute IS NULL)
	)
	SELECT key, item, CASE r.grouped_by WHEN 'hour' THEN -item::integer ELSE x.sales - x.refunds END,
		jsonb_build_object(
			'orders', x.orders, 'sales', x.sales, 'refunds', x.refunds, 'net', x.sales - x.refunds,
			'average_order', round(x.sales / nullif(greatest(x.orders - x.check_ins, 0), 0))
		) || jsonb_strip_nulls(jsonb_build_object('check_ins', nullif(x.check_ins, 0))) || CASE r.grouped_by
			WHEN 'tender' THEN '{}'
			ELSE jsonb_build_object('gross', gross, 'discounts', discounts)
		END || CASE WHEN r.grouped_by IN ('category', 'sku') THEN jsonb_build_object('qty', qty) ELSE '{}' END
		|| jsonb_strip_nulls(jsonb_build_object('qty_unit', (
			SELECT min(a.unit) FROM trib.article a WHERE r.grouped_by = 'sku' AND a.sku = item
		)))
		|| coalesce(w.figures, '{}') || coalesce(o.figures, '{}') || coalesce(p.figures, '{}')
		|| coalesce(m.figures, '{}')
	FROM sold s
	FULL JOIN received p USING (key, item)
	LEFT JOIN walk_ins w USING (key, item)
	LEFT JOIN online o USING (key, item)
	LEFT JOIN margins m USING (key, item)
	CROSS JOIN LATERAL (
		SELECT coalesce(s.orders, 0), coalesce(s.gross - s.discounts, 0), coalesce(s.refunds, 0),
			-- The fifth number counts check-ins only in the topics `sales` and `time`.
			CASE WHEN r.grouped_by IN ('cashier', 'category', 'sku') THEN 0 ELSE coalesce(s.qty, 0) END
	) x(orders, sales, refunds, check_ins)
$$;

-- `online` is what the members of the group's stores have topped up at ONLINE (MC8). It is not summed by time or by
-- tender, and a chain without online top-ups lacks it.
CREATE OR REPLACE FUNCTION trib.top_ups_report(r trib.report_request)
RETURNS TABLE (key integer, item text, rank numeric, figures jsonb)
LANGUAGE sql STABLE PARALLEL SAFE AS $$
	WITH online AS (
		SELECT key, item, jsonb_build_object('online', n2) AS figures
		FROM trib.report_groups(r, 'online_top_up', false)
		WHERE r.grouped_by <> 'tender' AND (NOT r.is_previous OR r.until_minute IS NULL)
			AND EXISTS (SELECT FROM trib.report_sum WHERE topic = 'online_top_up')
	)
	SELECT key, item, amount,
		jsonb_build_object(
			'orders', orders, 'amount', amount, 'bonus', bonus, 'refunds', refunds, 'net', amount - refunds
		) || coalesce(o.figures, '{}')
	FROM trib.report_groups(r, 'top_up', r.grouped_by = 'tender') g(key, item, orders, amount, bonus, refunds)
	LEFT JOIN online o USING (key, item)
$$;

CREATE OR REPLACE FUNCTION trib.staff_report(r trib.report_request)
RETURNS TABLE (key integer, item text, rank numeric, figures jsonb)
LANGUAGE sql STABLE PARALLEL SAFE AS $$
	SELECT key, item, sales + uses,
		jsonb_build_object(
			'sales', sales, 'uses', uses, 'uses_paid', coalesce(paid.n2, 0), 'memberships', memberships,
			'top_ups', top_ups, 'packages', packages, 'from_balance', coalesce(paid.n5, 0)
		)
	FROM trib.report_groups(r, 'staff', r.grouped_by = 'staff')
		g(key, item, sales, uses, memberships, top_ups, packages)
	LEFT JOIN trib.report_groups(r, 'staff_paid', r.grouped_by = 'staff') paid USING (key, item)
$$;

-- Returns a topic's balance at the end of each group: what its stores had before the range, and all changes up to the
-- group's last day.
CREATE OR REPLACE FUNCTION trib.report_balances(r trib.report_request, of_topic text)
RETURNS TABLE (key integer, n1 numeric, n2 numeric, n3 numeric)
LANGUAGE sql STABLE PARALLEL SAFE AS $$
	SELECT key, sum(sum(n1)) OVER w, sum(sum(n2)) OVER w, sum(sum(n3)) OVER w
	FROM (
		SELECT key, n1, n2, n3 FROM trib.report_sums(r, of_topic, date '1900-01-01', r.from_day - 1)
		UNION ALL
		SELECT key, n1, n2, n3 FROM trib.report_sums(r, of_topic, r.from_day, r.to_day)
		UNION ALL
		SELECT key, 0, 0, 0 FROM unnest(r.keys) key
	) s
	GROUP BY key
	WINDOW w AS (PARTITION BY CASE WHEN r.grouped_by IN ('store', 'region') THEN key END ORDER BY key)
$$;

-- Each step is a change of the balance. What leaves the cards is shown as a positive amount. If the chain has sold
-- packages, two more units show their part of principal and bonus.
CREATE OR REPLACE FUNCTION trib.stored_value_report(r trib.report_request)
RETURNS TABLE (key integer, item text, rank numeric, figures jsonb)
LANGUAGE sql STABLE PARALLEL SAFE AS $$
	WITH steps AS (
		SELECT key, item AS step, false AS is_package, n1, n2, n3 FROM trib.report_groups(r, 'value', true)
		UNION ALL
		SELECT key, 'closing', false, n1, n2, n3 FROM trib.report_balances(r, 'value') WHERE key = ANY (r.keys)
		UNION ALL
		SELECT *
		FROM (
			SELECT key, item, true, n1, n2, n3 FROM trib.report_groups(r, 'packages', true)
			UNION ALL
			SELECT key, 'closing', true, n1, n2, n3
			FROM trib.report_balances(r, 'packages')
			WHERE key = ANY (r.keys)
		) p
		WHERE EXISTS (SELECT FROM trib.report_sum WHERE topic = 'packages')
	),
	units AS (
		SELECT key, u.unit,
			jsonb_build_object(
				'opening', sum(CASE step WHEN 'closing' THEN u.n ELSE -u.n END),
				'top_ups', 0, 'spent', 0, 'refunds', 0, 'top_up_refunds', 0, 'expired', 0,
				'adjustments', 0, 'imports', 0, 'rewards', 0, 'package_cancels', 0
			)
			|| CASE u.unit
				WHEN 'points' THEN '{"earned": 0, "debt": 0}'::jsonb
				ELSE '{"kept": 0, "converted": 0}'
			END
			|| jsonb_object_agg(
				step,
				CASE
					WHEN step IN ('spent', 'top_up_refunds', 'package_cancels', 'kept', 'expired')
						THEN -u.n
					ELSE u.n
				END
			) AS figures
		FROM steps
		JOIN LATERAL (
			VALUES (false, 'principal', n1), (false, 'bonus', n2), (false, 'points', n3),
				(true, 'package_principal', n1), (true, 'package_bonus', n2)
		) u(is_package, unit, n) USING (is_package)
		WHERE step <> ALL (CASE u.unit WHEN 'points' THEN '{kept, converted}'::text[] ELSE '{earned, debt}' END)
		GROUP BY key, u.unit
	)
	SELECT key, '', 0, jsonb_object_agg(unit, figures)
	FROM units
	GROUP BY key
$$;

-- Returns whether the chain has any sale in a range, or any order with a rule. Otherwise no account is active, and a
-- report need not read the accounts to find that out.
CREATE OR REPLACE FUNCTION trib.has_orders(of_rules boolean, from_day date, to_day date)
RETURNS boolean
LANGUAGE sql STABLE PARALLEL SAFE AS $$
	SELECT EXISTS (
		SELECT
		FROM trib.report_sum
		WHERE topic = CASE WHEN of_rules THEN 'promotion' ELSE 'sales' END AND period = 'day' AND store = -1
			AND day BETWEEN from_day AND to_day
	)
$$;

-- Returns what each row of trib.account_sum has in a range: those of all sales, or those of the rules. The row has
-- orders on two days of the range if `first_order` is before `last_order`. With `alone` it returns the rows that
-- are their account's only one in their group, and otherwise the others.
CREATE OR REPLACE FUNCTION trib.account_spans(
	r trib.report_request, of_rules boolean, from_day date, to_day date, alone boolean
)
RETURNS TABLE (key integer, rule text, account uuid, orders integer, spend bigint, first_order date, last_order date)
LANGUAGE sql STABLE PARALLEL SAFE AS $$
	SELECT trib.report_key(r, store, from_day), rule, account,
		CASE WHEN last_day <= to_day THEN all_orders ELSE orders[width_bucket(to_day, days) + 1] END
			- CASE WHEN first_day >= from_day THEN 0 ELSE orders[width_bucket(from_day - 1, days) + 1] END,
		CASE WHEN last_day <= to_day THEN all_spend ELSE spend[width_bucket(to_day, days) + 1] END
			- CASE WHEN first_day >= from_day THEN 0 ELSE spend[width_bucket(from_day - 1, days) + 1] END,
		CASE
			WHEN first_day >= from_day THEN first_order
			ELSE order_days[width_bucket(from_day - 1, order_days) + 1]
		END,
		CASE WHEN last_day <= to_day THEN last_order ELSE order_days[width_bucket(to_day, order_days)] END
	FROM trib.account_sum
	WHERE CASE WHEN of_rules THEN rule <> '' ELSE rule = '' END
		AND first_day <= to_day AND last_day >= from_day
		AND CASE r.grouped_by WHEN 'store' THEN is_alone_in_store ELSE is_alone END = alone
		AND (r.is_chain OR store = ANY (r.stores))
		AND trib.has_orders(of_rules, from_day, to_day)
$$;

-- Returns the accounts that are active in a range, which must lie in one period if the groups are periods. Most
-- accounts trade in one store only, and need no grouping.
CREATE OR REPLACE FUNCTION trib.active_accounts(r trib.report_request, of_rules boolean, from_day date, to_day date)
RETURNS TABLE (key integer, rule text, account uuid, spend bigint, is_repeat boolean)
LANGUAGE sql STABLE PARALLEL SAFE AS $$
	SELECT key, rule, account, spend, orders > 1 AND first_order < last_order
	FROM trib.account_spans(r, of_rules, from_day, to_day, true)
	WHERE orders > 0
	UNION ALL
	SELECT key, rule, account, sum(spend)::bigint, sum(orders) > 1 AND min(first_order) < max(last_order)
	FROM trib.account_spans(r, of_rules, from_day, to_day, false)
	GROUP BY key, rule, account
	HAVING sum(orders) > 0
$$;

-- Returns whether the period that has this day has orders outside the request's range. Otherwise the period's counts
-- are those of the range, as for the present month in a range that ends today.
CREATE OR REPLACE FUNCTION trib.cuts_period(r trib.report_request, of_rules boolean, day date)
RETURNS boolean
LANGUAGE sql STABLE PARALLEL SAFE
	RETURN trib.period_start(r.grouped_by, day) < r.from_day
			AND trib.has_orders(of_rules, trib.period_start(r.grouped_by, day), r.from_day - 1)
		OR trib.period_end(r.grouped_by, day) > r.to_day
			AND trib.has_orders(of_rules, r.to_day + 1, trib.period_end(r.grouped_by, day));

-- Returns how many accounts are active in each group, and how many of these have orders on two days or more. A group
-- may have several rows, which add up.
CREATE OR REPLACE FUNCTION trib.active_counts(r trib.report_request, of_rules boolean)
RETURNS TABLE (key integer, rule text, active bigint, repeating bigint)
LANGUAGE sql STABLE PARALLEL SAFE AS $$
	-- The groups are no periods.
	SELECT key, rule, count(*), count(*) FILTER (WHERE is_repeat)
	FROM trib.active_accounts(r, of_rules, r.from_day, r.to_day)
	WHERE r.grouped_by NOT IN ('day', 'week', 'month')
	GROUP BY key, rule
	UNION ALL
	-- The chain's whole periods are counted already.
	SELECT trib.report_key(r, store, day), item, n1, n2
	FROM trib.report_sum
	WHERE r.is_chain AND topic = 'active' AND period = r.grouped_by AND store = -1 AND (item <> '') = of_rules
		AND day BETWEEN trib.period_start(r.grouped_by, r.from_day) AND r.to_day
		AND NOT trib.cuts_period(r, of_rules, day)
	UNION ALL
	-- The range may cut its first period, and its last.
	SELECT key, rule, count(*), count(*) FILTER (WHERE is_repeat)
	FROM trib.active_accounts(r, of_rules, r.from_day, least(r.to_day, trib.period_end(r.grouped_by, r.from_day)))
	WHERE r.is_chain AND r.grouped_by IN ('week', 'month') AND trib.cuts_period(r, of_rules, r.from_day)
	GROUP BY key, rule
	UNION ALL
	SELECT key, rule, count(*), count(*) FILTER (WHERE is_repeat)
	FROM trib.active_accounts(r, of_rules, trib.period_start(r.grouped_by, r.to_day), r.to_day)
	WHERE r.is_chain AND r.grouped_by IN ('week', 'month') AND trib.cuts_period(r, of_rules, r.to_day)
		AND trib.period_start(r.grouped_by, r.to_day) > r.from_day
	GROUP BY key, rule
	UNION ALL
	-- The periods of some stores. An account that trades in one store needs no grouping, unless one of its days may
	-- cancel the orders of another. Its first day in a period makes it active, and its second one repeating.
	-- With BETWEEN, or = for the arrays, the planner would expect few rows, and sort all of them to count them.
	SELECT trib.report_key(r, NULL, day), rule, count(*) FILTER (WHERE one_back < begins),
		count(*) FILTER (WHERE two_back < begins) - count(*) FILTER (WHERE one_back < begins)
	FROM (
		SELECT rule, unnest(order_days) AS day,
			unnest('{-infinity}'::date[] || order_days) AS one_back,
			unnest('{-infinity, -infinity}'::date[] || order_days) AS two_back
		FROM trib.account_sum
		WHERE CASE WHEN of_rules THEN rule <> '' ELSE rule = '' END AND store = ANY (r.stores)
			AND first_day <= r.to_day AND last_day >= r.from_day
			AND is_alone AND (r.grouped_by = 'day' OR cardinality(order_days) >= cardinality(days))
			AND trib.has_orders(of_rules, r.from_day, r.to_day)
	) v,
		LATERAL (SELECT greatest(trib.period_start(r.grouped_by, day), r.from_day)) p(begins)
	WHERE NOT r.is_chain AND r.grouped_by IN ('day', 'week', 'month') AND day >= r.from_day AND r.to_day - day >= 0
	GROUP BY day, rule
	UNION ALL
	-- Their other accounts. ORDER BY sorts the accounts before they are unnested, which is quicker.
	SELECT key, rule, count(*), count(*) FILTER (WHERE is_repeat)
	FROM (
		SELECT trib.report_key(r, store, day) AS key, rule,
			sum(orders) > 1 AND min(day) FILTER (WHERE orders > 0) < max(day) FILTER (WHERE orders > 0)
		FROM (
			SELECT account, rule, store, unnest(days) AS day,
				unnest(orders[2:]) - unnest(orders[:cardinality(days)]) AS orders
			FROM trib.account_sum
			WHERE CASE WHEN of_rules THEN rule <> '' ELSE rule = '' END AND store = ANY (r.stores)
				AND first_day <= r.to_day AND last_day >= r.from_day
				AND NOT (
					is_alone
					AND (r.grouped_by = 'day' OR cardinality(order_days) >= cardinality(days))
				)
				AND trib.has_orders(of_rules, r.from_day, r.to_day)
			ORDER BY account
		) v
		WHERE NOT r.is_chain AND r.grouped_by IN ('day', 'week', 'month')
			AND day BETWEEN r.from_day AND r.to_day
		GROUP BY account, 1, rule
		HAVING sum(orders) > 0
	) a(key, rule, is_repeat)
	GROUP BY key, rule
$$;

-- Only the total of the requested range has the lists `by_tier` and `by_spend`. A tier is the account's present one.
CREATE OR REPLACE FUNCTION trib.members_report(r trib.report_request)
RETURNS TABLE (key integer, item text, rank numeric, figures jsonb)
LANGUAGE sql STABLE PARALLEL SAFE AS $$
	WITH split AS (
		SELECT coalesce(a.tier, '') AS tier,
			width_bucket(x.spend, '{10000, 50000, 100000, 500000}'::bigint[]) AS band,
			count(*) AS active, count(*) FILTER (WHERE is_repeat) AS repeating
		FROM trib.active_accounts(r, false, r.from_day, r.to_day) x
		LEFT JOIN trib.account a ON a.account = x.account AND a.tier <> ''
		WHERE r.grouped_by = 'total' AND NOT r.is_previous
		GROUP BY 1, 2
	),
	counts(key, new, imported, total, active, repeating) AS (
		SELECT key, n1, n2, 0, 0, 0 FROM trib.report_groups(r, 'members', false)
		UNION ALL
		SELECT key, 0, 0, n1 + n2, 0, 0 FROM trib.report_balances(r, 'members') WHERE key = ANY (r.keys)
		UNION ALL
		SELECT key, 0, 0, 0, active, repeating FROM trib.active_counts(r, false)
		WHERE r.grouped_by <> 'total' OR r.is_previous
		UNION ALL
		SELECT 0, 0, 0, 0, active, repeating FROM split
	)
	SELECT key, '', 0,
		jsonb_build_object(
			'new', sum(new), 'imported', sum(imported), 'total', sum(total), 'active', sum(active),
			'repeating', sum(repeating),
			'repeat_rate', round(sum(repeating) / nullif(sum(active), 0), 4)
		) || CASE WHEN r.grouped_by = 'total' AND NOT r.is_previous THEN jsonb_build_object(
			'by_tier', (
				SELECT coalesce(jsonb_agg(t ORDER BY active DESC, tier), '[]')
				FROM (
					SELECT nullif(tier, '') AS tier,
						trib.display_name_of('tier', tier) AS tier_name, sum(active) AS active
					FROM split
					GROUP BY split.tier
				) t
			),
			'by_spend', (
				SELECT jsonb_agg(jsonb_build_object(
					'at_least', at_least, 'below', below,
					'active', (SELECT coalesce(sum(active), 0) FROM split WHERE band = n - 1)
				) ORDER BY n)
				FROM unnest(
					'{NULL, 10000, 50000, 100000, 500000}'::int[],
					'{10000, 50000, 100000, 500000}'::int[]
				) WITH ORDINALITY b(at_least, below, n)
			)
		) ELSE '{}' END
	FROM counts
	GROUP BY key
$$;

-- Each group has a row for each rule. Several rules may apply to one order, so the total has only the cost.
CREATE OR REPLACE FUNCTION trib.promotions_report(r trib.report_request)
RETURNS TABLE (key integer, item text, rank numeric, figures jsonb)
LANGUAGE sql STABLE PARALLEL SAFE AS $$
	SELECT key, item, sum(by_hq + by_store + where_spent),
		jsonb_build_object(
			'cost', sum(by_hq + by_store + where_spent), 'cost_hq', sum(by_hq), 'cost_store', sum(by_store),
			'cost_where_spent', sum(where_spent)
		) || CASE r.grouped_by
			WHEN 'total' THEN '{}'
			ELSE jsonb_build_object('orders', sum(orders), 'accounts', sum(accounts), 'amount', sum(amount))
		END
	FROM (
		SELECT *, 0::bigint FROM trib.report_groups(r, 'promotion', r.grouped_by <> 'total')
		UNION ALL
		SELECT key, rule, 0, 0, 0, 0, 0, active FROM trib.active_counts(r, true) WHERE r.grouped_by <> 'total'
	) g(key, item, orders, amount, by_hq, by_store, where_spent, accounts)
	GROUP BY key, item
$$;

-- Returns what users call a campaign. HQ reads for its users with a role that has no right on `crm`.
CREATE OR REPLACE FUNCTION trib.campaign_name(of_campaign text)
RETURNS text
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
	SELECT coalesce((SELECT terms->>'name' FROM crm.campaign WHERE id = of_campaign), of_campaign)
$$;

-- Returns what each campaign has given and what was spent of its bonus, in the request's range, as a JSON array. A
-- reward is given in the member's home store, and spent in the store that sells.
CREATE OR REPLACE FUNCTION trib.campaign_costs(r trib.report_request) RETURNS jsonb LANGUAGE sql STABLE AS $$
	WITH costs(campaign, rewards, bonus, points, spent) AS (
		SELECT w.campaign, 1, w.bonus, w.points, 0::bigint
		FROM trib.reward w
		WHERE w.given_on BETWEEN r.from_day AND r.to_day AND (
			r.is_chain
			OR (SELECT home_store FROM trib.account WHERE account = trib.root(w.account)) = ANY (r.stores)
		)
		UNION ALL
		SELECT w.campaign, 0, 0, 0, s.n2
		FROM trib.report_sum s
		JOIN trib.reward w ON w.no = CASE s.topic WHEN 'reward' THEN s.item::bigint END
		WHERE s.topic = 'reward' AND s.period = 'day' AND s.store = ANY (r.stores)
			AND s.day BETWEEN r.from_day AND r.to_day
	)
	SELECT coalesce(jsonb_agg(c ORDER BY bonus_given DESC, campaign), '[]')
	FROM (
		SELECT campaign, trib.campaign_name(campaign) AS campaign_name,
			sum(rewards) AS reward_count, sum(bonus) AS bonus_given, sum(points) AS points_given,
			sum(spent) AS bonus_spent
		FROM costs
		GROUP BY campaign
	) c
$$;

-- Returns the name of a store's employee, or null if the store has no such number.
CREATE OR REPLACE FUNCTION trib.staff_name(node integer, number text) RETURNS text LANGUAGE sql STABLE
	RETURN (SELECT name FROM trib.staff WHERE store = node AND staff = number);

-- Returns the name of what was sold under an SKU: an article, or else a package or a plan.
CREATE OR REPLACE FUNCTION trib.sold_name(sku text) RETURNS jsonb LANGUAGE sql STABLE
	RETURN trib.display_name_of(
		coalesce((SELECT kind FROM trib.display_name WHERE kind = 'article' AND id = sku), 'rule'), sku
	);

-- Returns the hits of loss prevention in these stores, by the limits that are in force now. An account's day counts in
-- the store with most of its sales. Each OFFSET 0 makes the planner look up one store's rows by index.
CREATE OR REPLACE FUNCTION trib.loss_hits(from_day date, to_day date, stores integer[])
RETURNS TABLE (
	kind text, day date, store integer, cashier text, account uuid, order_no text, count bigint, amount bigint,
	sales bigint, minutes bigint, approved_by text
)
LANGUAGE sql STABLE AS $$
	WITH limits AS MATERIALIZED (
		SELECT store,
			trib.quota_limit('loss_refunds', 'store', code) AS refunds,
			trib.quota_limit('loss_refund_percent', 'store', code) AS percent,
			trib.quota_limit('loss_cancel_minutes', 'store', code) AS minutes,
			trib.quota_limit('loss_account_sales', 'store', code) AS account_sales
		FROM trib.store
		WHERE store = ANY (stores)
	)
	SELECT 'cashier_refunds', u.day, l.store, nullif(u.item, ''), NULL::uuid, NULL, u.n1, u.n2, coalesce(c.n5, 0),
		NULL::bigint, NULL::text
	FROM limits l
	CROSS JOIN LATERAL (
		SELECT *
		FROM trib.report_sum u
		WHERE u.topic = 'undone' AND u.period = 'day' AND u.store = l.store
			AND u.day BETWEEN from_day AND to_day AND u.n1 >= l.refunds
		OFFSET 0
	) u
	LEFT JOIN trib.report_sum c
		ON (c.topic, c.period, c.store, c.day, c.item) = ('cashier', 'day', u.store, u.day, u.item)
	WHERE u.n2 * 100.0 > coalesce(c.n5, 0)::numeric * l.percent
	UNION ALL
	SELECT 'top_up_cancelled', t.day, l.store, e.operator, e.account, split_part(e.order_no, ' ', 1), 1, t.n3, NULL,
		(t.n4 + 59) / 60, NULL
	FROM limits l,
		LATERAL (
			SELECT *
			FROM trib.report_sum t
			WHERE t.topic = 'top_up_cancel' AND t.period = 'day' AND t.store = l.store
				AND t.day BETWEEN from_day AND to_day AND t.n4 > l.minutes * 60
			OFFSET 0
		) t,
		trib.entry_at(l.store, t.n1::integer, t.n2) e
	UNION ALL
	SELECT CASE q.n4 WHEN 0 THEN 'queued_cancelled' ELSE 'queued_written_off' END, q.day, l.store,
		nullif(substr(q.item, 25, q.n5::integer), ''), NULL, split_part(e.order_no, ' ', 1), 1, q.n3,
		NULL, NULL,
		nullif(substr(q.item, 25 + q.n5::integer), '')
	FROM limits l,
		LATERAL (
			SELECT *
			FROM trib.report_sum q
			WHERE q.topic = 'queued_unpaid' AND q.period = 'day' AND q.store = l.store
				AND q.day BETWEEN from_day AND to_day
			OFFSET 0
		) q,
		trib.entry_at(l.store, q.n1::integer, q.n2) e
	UNION ALL
	SELECT 'free_days', p.first_day, l.store, d.by, p.account, NULL, days, trib.price_of_extension(p.periods, days),
		NULL, NULL, NULL
	FROM trib.pause_change p
	JOIN trib.card_decision d USING (no)
	JOIN trib.account a ON a.account = p.account
	JOIN limits l ON l.store = coalesce(d.store, a.home_store)
	CROSS JOIN LATERAL (SELECT p.last_day - p.first_day + 1) x(days)
	WHERE p.action = 'extend' AND p.adds_to IS NULL AND p.first_day BETWEEN from_day AND to_day
	UNION ALL
	SELECT 'account_sales', b.day, b.store, NULL, b.account, NULL, b.count, NULL, NULL, NULL, NULL
	FROM (
		SELECT day, account, sum(orders) AS count, (array_agg(store ORDER BY orders DESC, store))[1] AS store
		FROM trib.account_busy_day
		WHERE in_chain >= (SELECT min(account_sales) FROM limits)
			AND day BETWEEN from_day AND to_day AND store = ANY (stores)
		GROUP BY day, account
	) b
	JOIN limits l ON l.store = b.store
	WHERE b.count >= greatest(l.account_sales, 2) AND l.account_sales IS NOT NULL
$$;

-- Returns the number of these hits and the newest of them, as JSON. Only with `sees_accounts` does a hit name its
-- account.
CREATE OR REPLACE FUNCTION trib.loss_list(
	from_day date, to_day date, stores integer[], most integer, sees_accounts boolean
)
RETURNS jsonb
LANGUAGE sql STABLE AS $$
	SELECT jsonb_build_object(
		'hit_count', coalesce(max(h.in_all), 0),
		'hits', coalesce(jsonb_agg(jsonb_strip_nulls(jsonb_build_object(
			'kind', h.kind, 'day', h.day, 'store', s.code, 'name', trib.name_of(s), 'cashier', h.cashier,
			'cashier_name', trib.staff_name(h.store, h.cashier),
			'approved_by', h.approved_by, 'approver_name', trib.staff_name(h.store, h.approved_by),
			'order_no', h.order_no, 'count', h.count, 'amount', h.amount, 'sales', h.sales,
			'minutes', h.minutes, 'account', trib.format_account(a.account),
			'card_no_masked', a.card_no_masked
		)) ORDER BY h.n), '[]')
	)
	FROM (
		SELECT *, count(*) OVER () AS in_all,
			row_number() OVER (
				ORDER BY day DESC, amount DESC NULLS LAST, store, cashier, order_no, account
			) AS n
		FROM trib.loss_hits(from_day, to_day, stores)
	) h
	JOIN trib.store s ON s.store = h.store
	LEFT JOIN trib.account a ON sees_accounts AND a.account = h.account
	WHERE h.n <= most
$$;

-- Returns the order discounts and the rounding of each cashier, the largest discounts first, as JSON. OFFSET 0
-- makes the planner look up one store's rows by index.
CREATE OR REPLACE FUNCTION trib.order_discount_list(r trib.report_request, most integer) RETURNS jsonb
LANGUAGE sql STABLE AS $$
	WITH cashier AS (
		SELECT m.store, nullif(m.item, '') AS cashier, sum(m.n1) AS count, sum(m.n2) AS manual_off,
			sum(m.n3) AS approved_off, sum(m.n4) AS rounding,
			row_number() OVER (ORDER BY sum(m.n2) DESC, sum(m.n4) DESC, m.store, m.item) AS n
		FROM unnest(r.stores) o(store)
		CROSS JOIN LATERAL (
			SELECT *
			FROM trib.report_sum m
			WHERE m.topic = 'manual_off' AND m.period = 'day' AND m.store = o.store
				AND m.day BETWEEN r.from_day AND r.to_day
			OFFSET 0
		) m
		GROUP BY m.store, m.item
	)
	SELECT coalesce(jsonb_agg(jsonb_strip_nulls(jsonb_build_object(
		'store', s.code, 'name', trib.name_of(s), 'cashier', c.cashier,
		'cashier_name', trib.staff_name(c.store, c.cashier), 'count', c.count, 'manual_off', c.manual_off,
		'approved_off', c.approved_off, 'rounding', c.rounding
	)) ORDER BY c.n), '[]')
	FROM cashier c
	JOIN trib.store s ON s.store = c.store
	WHERE c.n <= most
$$;

-- Returns what was sold at day prices (CG8), as JSON: the sums, and a row for each price, the largest markdowns first.
-- report_rows.h explains the item. OFFSET 0 makes the planner look up one store's rows by index.
CREATE OR REPLACE FUNCTION trib.day_price_list(r trib.report_request, most integer) RETURNS jsonb
LANGUAGE sql STABLE AS $$
	WITH sold AS MATERIALIZED (
		SELECT d.*, row_number() OVER (ORDER BY d.n3 - d.n2, d.day DESC, d.store, d.item) AS n
		FROM unnest(r.stores) o(store)
		CROSS JOIN LATERAL (
			SELECT *
			FROM trib.report_sum d
			WHERE d.topic = 'day_price' AND d.period = 'day' AND d.store = o.store
				AND d.day BETWEEN r.from_day AND r.to_day
			OFFSET 0
		) d
	),
	listed AS (
		SELECT coalesce(jsonb_agg(jsonb_build_object(
			'day', d.day, 'store', s.code, 'sku', x.sku, 'sku_name', trib.sold_name(x.sku),
			'price', left(d.item, 9)::bigint, 'qty', d.n5, 'catalog_amount', d.n2, 'amount', d.n3,
			'difference', d.n3 - d.n2, 'set_by', x.set_by, 'setter_name', trib.staff_name(d.store, x.set_by)
		) ORDER BY d.n), '[]') AS items
		FROM sold d
		JOIN trib.store s ON s.store = d.store
		CROSS JOIN LATERAL (
			SELECT convert_from(substr(texts, 1, sku_bytes), 'UTF8'),
				nullif(convert_from(substr(texts, sku_bytes + 1), 'UTF8'), '')
			FROM convert_to(substr(d.item, 12), 'UTF8') texts,
				CAST(substr(d.item, 10, 2) AS integer) sku_bytes
		) x(sku, set_by)
		WHERE d.n <= most
	)
	SELECT jsonb_build_object(
		'items', (SELECT items FROM listed), 'item_count', count(*), 'catalog_amount', coalesce(sum(n2), 0),
		'amount', coalesce(sum(n3), 0), 'difference', coalesce(sum(n3 - n2), 0)
	)
	FROM sold
$$;

CREATE OR REPLACE FUNCTION trib.loss_prevention_report(r trib.report_request)
RETURNS TABLE (key integer, item text, rank numeric, figures jsonb)
LANGUAGE sql STABLE AS $$
	SELECT key, '', 0,
		jsonb_build_object(
			'hit_count', count(kind),
			'cashier_refunds', count(*) FILTER (WHERE kind = 'cashier_refunds'),
			'top_up_cancelled', count(*) FILTER (WHERE kind = 'top_up_cancelled'),
			'queued_cancelled', count(*) FILTER (WHERE kind = 'queued_cancelled'),
			'queued_written_off', count(*) FILTER (WHERE kind = 'queued_written_off'),
			'free_days', count(*) FILTER (WHERE kind = 'free_days'),
			'account_sales', count(*) FILTER (WHERE kind = 'account_sales')
		)
	FROM (
		SELECT trib.report_key(r, store, day), kind FROM trib.loss_hits(r.from_day, r.to_day, r.stores)
		UNION ALL
		SELECT key, NULL FROM unnest(r.keys) key
	) h(key, kind)
	GROUP BY key
$$;

-- Returns the request's lines and packages that were sold for another amount than their usual one. The `line` of a
-- package is 0. OFFSET 0 makes the planner look up one store's rows by index.
CREATE OR REPLACE FUNCTION trib.price_changes(r trib.report_request)
RETURNS TABLE (
	store integer, day date, incarnation integer, seq bigint, line integer, catalog_amount bigint, amount bigint,
	item text
)
LANGUAGE sql STABLE AS $$
	SELECT s.store, s.day, s.n1::integer, s.n2, s.n3::integer, s.n4, s.n5, s.item
	FROM unnest(r.stores) o(store),
		LATERAL (
			SELECT *
			FROM trib.report_sum s
			WHERE s.topic = 'price_change' AND s.period = 'day' AND s.store = o.store
				AND s.day BETWEEN r.from_day AND r.to_day
			OFFSET 0
		) s
$$;

-- Returns the newest of these, as a JSON array. The package and the approver come from the row's item (see
-- report_rows.h), and not from the entry's bytes, which a store can pad until decoding them times out.
CREATE OR REPLACE FUNCTION trib.price_change_list(r trib.report_request, most integer)
RETURNS jsonb
LANGUAGE sql STABLE AS $$
	SELECT coalesce(jsonb_agg(jsonb_build_object(
		'business_day', c.day, 'at', trib.rfc3339(e.at), 'store', s.code,
		'txn', concat_ws('-', s.code, c.incarnation, c.seq), 'order_no', split_part(e.order_no, ' ', 1),
		'sku', coalesce(x.line ->> 3, x.package),
		'sku_name', trib.sold_name(coalesce(x.line ->> 3, x.package)),
		'qty', coalesce((x.line ->> 1)::bigint, 1000),
		'catalog_amount', c.catalog_amount, 'amount', c.amount, 'difference', c.amount - c.catalog_amount,
		'cashier', e.operator, 'cashier_name', trib.staff_name(c.store, e.operator),
		'approved_by', x.approver, 'approver_name', trib.staff_name(c.store, x.approver)
	) ORDER BY c.day DESC, c.store, c.incarnation DESC, c.seq DESC, c.line), '[]')
	FROM (
		SELECT * FROM trib.price_changes(r)
		ORDER BY day DESC, store, incarnation DESC, seq DESC, line
		LIMIT most
	) c
	JOIN trib.store s ON s.store = c.store
	CROSS JOIN LATERAL trib.entry_at(c.store, c.incarnation, c.seq) e
	CROSS JOIN LATERAL (
		SELECT trib.read_prices(e.prices) -> 'lines' -> (c.line - 1),
			nullif(convert_from(substr(texts, 1, package_bytes), 'UTF8'), ''),
			nullif(convert_from(substr(texts, package_bytes + 1), 'UTF8'), '')
		FROM convert_to(substr(c.item, 31), 'UTF8') texts, CAST(substr(c.item, 28, 3) AS integer) package_bytes
		OFFSET 0
	) x(line, package, approver)
$$;

CREATE OR REPLACE FUNCTION trib.price_changes_report(r trib.report_request)
RETURNS TABLE (key integer, item text, rank numeric, figures jsonb)
LANGUAGE sql STABLE AS $$
	SELECT key, '', 0,
		jsonb_build_object(
			'count', sum(n), 'catalog_amount', sum(catalog_amount), 'amount', sum(amount),
			'difference', sum(amount - catalog_amount)
		)
	FROM (
		SELECT trib.report_key(r, store, day), 1, catalog_amount, amount FROM trib.price_changes(r)
		UNION ALL
		SELECT key, 0, 0, 0 FROM unnest(r.keys) key
	) c(key, n, catalog_amount, amount)
	GROUP BY key
$$;

-- Returns the rows of trib.NAME_report(), for the request's range, or with `compare` for the range that it is compared
-- with. The key of a day in that range is the key of the day with which it is compared.
CREATE OR REPLACE FUNCTION trib.report_rows(name text, r trib.report_request, grouped_by text, compare text)
RETURNS TABLE (key integer, item text, rank numeric, figures jsonb)
LANGUAGE plpgsql STABLE AS $$
DECLARE
	shift integer := 0;
BEGIN
	r.grouped_by := grouped_by;
	r.is_previous := compare IS NOT NULL;
	IF r.is_previous AND grouped_by = 'day' THEN
		shift := (SELECT day_shift FROM trib.compared_range(r.from_day, r.to_day, true, compare));
		r.from_day := r.from_day - shift;
		r.to_day := r.to_day - shift;
	ELSIF r.is_previous THEN
		SELECT c.from_day, c.to_day INTO r.from_day, r.to_day
		FROM trib.compared_range(r.from_day, r.to_day, r.until_minute IS NULL, compare) c;
	END IF;
	r.keys := ARRAY(
		SELECT trib.report_key(r, r.stores[1], r.from_day + n)
		FROM generate_series(0, r.to_day - r.from_day) n
		WHERE cardinality(r.stores) > 0 OR grouped_by = 'total'
		UNION
		SELECT trib.report_key(r, store, r.from_day) FROM unnest(r.stores) store
	);
	RETURN QUERY EXECUTE
		format('SELECT key + $2, item, rank, figures FROM trib.%I($1)', replace(name, '-', '_') || '_report')
		USING r, shift;
END
$$;

-- Returns the figures of Today that the reports have too. `r` ends today. As in Today's other figures, each store
-- counts with its own business day, so the request is split where these differ. Options, such as a large cup, are no
-- best sellers.
CREATE OR REPLACE FUNCTION trib.day_details(r trib.report_request) RETURNS jsonb LANGUAGE sql STABLE AS $$
	WITH parts AS MATERIALIZED (
		SELECT (
			day, day, 'total', array_agg(store ORDER BY store),
			array_agg(coalesce(region, 0) ORDER BY store),
			r.is_chain AND count(*) OVER () = 1, false, NULL, NULL
		)::trib.report_request AS part
		FROM trib.store s,
			LATERAL (
				SELECT CASE
					WHEN store > 0 AND state = 'enrolled' THEN trib.day_at(s, now())
					ELSE r.to_day
				END
			) d(day)
		WHERE store IN (SELECT unnest(r.stores))
		GROUP BY day
	),
	totals AS (
		SELECT t.*
		FROM parts, trib.report_rows('sales', part, 'total', NULL) x,
			jsonb_to_record(x.figures) t(received numeric, sales numeric, orders numeric, check_ins numeric)
	),
	best AS (
		SELECT item, sum(n5) AS qty, sum(n2 - n3 - n4) AS net
		FROM parts, trib.report_groups(part, 'sku', true)
		WHERE item <> '' AND item NOT IN (SELECT sku FROM trib.article WHERE is_option)
		GROUP BY item
		HAVING sum(n2 - n3 - n4) > 0
		ORDER BY net DESC, item
		LIMIT 5
	)
	SELECT jsonb_build_object(
		'received', coalesce(sum(received), 0),
		'average_order', round(sum(sales) / nullif(greatest(sum(orders - coalesce(check_ins, 0)), 0), 0)),
		'new_member_count', (
			SELECT coalesce(sum(n1), 0) FROM parts, trib.report_groups(part, 'members', false)
		),
		'best_sellers', (
			SELECT coalesce(jsonb_agg(jsonb_build_object(
				'sku', item, 'sku_name', trib.sold_name(item), 'qty', qty, 'net', net,
				'qty_unit', (SELECT min(unit) FROM trib.article WHERE sku = item)
			) ORDER BY net DESC, item), '[]')
			FROM best
		)
	)
	FROM totals
$$;

-- Returns the fields that name a group in the API's answer.
CREATE OR REPLACE FUNCTION trib.report_label(name text, r trib.report_request, key integer, item text)
RETURNS jsonb
LANGUAGE sql STABLE AS $$
	SELECT CASE
		WHEN r.grouped_by IN ('day', 'week', 'month') THEN jsonb_build_object(
			'from', greatest(date '1970-01-01' + key, r.from_day),
			'to', least(trib.period_end(r.grouped_by, date '1970-01-01' + key), r.to_day)
		)
		WHEN r.grouped_by IN ('store', 'cashier', 'staff') THEN (
			SELECT jsonb_build_object('store', code, 'name', trib.name_of(s))
			FROM trib.store s WHERE store = key
		)
		WHEN r.grouped_by = 'region' THEN jsonb_build_object(
			'region', nullif(key, 0), 'region_name', (SELECT g.name FROM trib.region g WHERE region = key)
		)
		ELSE '{}'
	END || CASE
		WHEN name = 'promotions' THEN jsonb_build_object('rule', item, 'rule_name', CASE item
			WHEN 'points_pay' THEN '{"zh": "积分抵现", "en": "Paid with points"}'
			ELSE trib.display_name_of('rule', item)
		END)
		WHEN r.grouped_by = 'staff'
			THEN jsonb_build_object('staff', item, 'staff_name', trib.staff_name(key, item))
		WHEN r.grouped_by = 'hour' THEN jsonb_build_object('hour', item::integer)
		WHEN r.grouped_by = 'tender' THEN jsonb_build_object('tender', nullif(item, ''))
		WHEN r.grouped_by = 'cashier'
			THEN jsonb_build_object('cashier', nullif(item, ''), 'cashier_name', trib.staff_name(key, item))
		WHEN r.grouped_by = 'sku'
			THEN jsonb_build_object('sku', nullif(item, ''), 'sku_name', trib.sold_name(item))
		WHEN r.grouped_by = 'category' THEN jsonb_build_object(
			'category', nullif(item, ''),
			'category_name', CASE item
				WHEN 'package' THEN '{"zh": "扣次", "en": "Package uses"}'
				WHEN 'membership' THEN '{"zh": "付费会员", "en": "Memberships"}'
				ELSE trib.display_name_of('category', item)
			END
		)
		ELSE '{}'
	END
$$;

-- Returns the answer to `GET /v1/reports/NAME`, with at most `most` groups. A week or a month is not compared, because
-- the compared range cuts these elsewhere. Neither is a row of today alone, unless trib.is_timed(). HQ, and a store
-- that does not trade, are listed only if they have a figure. An article or a category that has sold only in the
-- compared range is listed with zeros, because it has fallen most.
CREATE OR REPLACE FUNCTION trib.report(
	name text, r trib.report_request, most integer, sees_accounts boolean, compare text DEFAULT 'previous'
)
RETURNS jsonb
LANGUAGE sql STABLE SET work_mem = '64MB' AS $$
	WITH present AS MATERIALIZED (SELECT * FROM trib.report_rows($1, r, r.grouped_by, NULL)),
	previous AS MATERIALIZED (
		SELECT *
		FROM trib.report_rows($1, r, r.grouped_by, compare)
		WHERE r.grouped_by NOT IN ('week', 'month') AND (
			r.until_minute IS NULL OR trib.is_timed($1, r.grouped_by) OR r.from_day < r.to_day
				AND (r.grouped_by <> 'day' OR key < r.to_day - date '1970-01-01')
		)
	),
	groups AS MATERIALIZED (
		SELECT g.*, row_number() OVER (ORDER BY s.code NULLS FIRST, key, rank DESC, item) AS n
		FROM (
			TABLE present
			UNION ALL
			SELECT key, item, 0,
				'{"orders": 0, "gross": 0, "discounts": 0, "sales": 0, "refunds": 0, "net": 0, "qty": 0,
					"average_order": null}'
			FROM previous p
			WHERE r.grouped_by IN ('category', 'sku')
				AND NOT EXISTS (SELECT FROM present WHERE item = p.item)
		) g
		LEFT JOIN trib.store s ON s.store = key AND key > 0 AND r.grouped_by IN ('store', 'cashier', 'staff')
		WHERE CASE r.grouped_by
			WHEN 'store' THEN s.state = 'enrolled'
			WHEN 'region' THEN key > 0
			ELSE true
		END OR figures @? '$.** ? (@ > 0 || @ < 0)'
	)
	SELECT jsonb_build_object(
		'from', r.from_day, 'to', r.to_day, 'by', r.grouped_by,
		'previous_from', c.from_day, 'previous_to', c.to_day,
		'previous_until', CASE WHEN trib.is_timed($1, 'total') THEN
			to_char(time '00:00' + make_interval(mins => r.until_minute), 'HH24:MI')
		END,
		'is_unfinished', r.until_minute IS NOT NULL,
		'total', (SELECT figures FROM trib.report_rows($1, r, 'total', NULL)),
		'previous', (SELECT figures FROM trib.report_rows($1, r, 'total', compare)),
		'group_count', (SELECT count(*) FROM groups),
		'groups', (
			SELECT coalesce(jsonb_agg(
				trib.report_label($1, r, g.key, g.item) || g.figures
					|| jsonb_build_object('previous', p.figures)
				ORDER BY g.n
			), '[]')
			FROM groups g
			LEFT JOIN previous p ON p.key = g.key AND p.item = g.item
			WHERE g.n <= most
		),
		'unsummed_count', (
			-- Any store's entries can change what this store's cards hold, or refund what its staff have
			-- sold. HQ's entries merge accounts.
			SELECT coalesce(sum(to_seq - from_seq + 1), 0)
			FROM trib.report_backlog
			WHERE store = ANY (r.stores) OR $1 IN ('stored-value', 'members', 'staff')
		),
		'quarantined_count', (
			SELECT count(*) FROM trib.quarantine WHERE NOT is_void AND store = ANY (r.stores)
		),
		'coverage', trib.coverage(),
		'as_of', trib.rfc3339(trib.as_of())
	) || CASE $1
		WHEN 'loss-prevention'
			THEN trib.loss_list(r.from_day, r.to_day, r.stores, most, sees_accounts) - 'hit_count'
				|| jsonb_build_object('order_discounts', trib.order_discount_list(r, most))
				|| jsonb_build_object('day_prices', trib.day_price_list(r, most))
		WHEN 'price-changes' THEN jsonb_build_object('price_changes', trib.price_change_list(r, most))
		WHEN 'promotions' THEN jsonb_build_object('campaigns', trib.campaign_costs(r))
		ELSE '{}'
	END || CASE
		WHEN trib.is_timed($1, 'total') AND r.until_minute IS NOT NULL AND r.from_day = r.to_day
			AND compare = 'previous'
			THEN jsonb_build_object(
				'comparison', trib.week_comparison(trib.store_hours(r.stores), r.stores)
			)
		ELSE '{}'
	END
	FROM trib.compared_range(r.from_day, r.to_day, r.until_minute IS NULL, compare) c
$$;

-- The same sums by store and day, for reporting tools. They follow the journal by a few seconds.

CREATE OR REPLACE VIEW book.report_backlog AS
	SELECT s.code AS store, sum(b.to_seq - b.from_seq + 1)::bigint AS entries
	FROM trib.report_backlog b
	JOIN trib.store s USING (store)
	WHERE trib.sees_store(b.store)
	GROUP BY s.code;
SELECT trib.publish_view('report_backlog', 'tributary_report');

-- The stores' daily rows of trib.report_sum that the session may see.
CREATE OR REPLACE VIEW trib.seen_sum AS
	SELECT s.code AS store, x.day AS business_day, x.topic, nullif(x.item, '') AS item, x.n1, x.n2, x.n3, x.n4, x.n5
	FROM trib.report_sum x
	JOIN trib.store s USING (store)
	WHERE x.period = 'day' AND trib.sees_store(x.store);

CREATE OR REPLACE VIEW book.sales_day AS
	SELECT store, business_day, s.n1 AS orders, s.n2 AS gross, s.n3 AS discounts, s.n4 AS refunds,
		s.n2 - s.n3 - s.n4 AS net,
		coalesce(w.n1, 0) AS walk_in_orders, coalesce(w.n2 - w.n3 - w.n4, 0) AS walk_in_net
	FROM trib.seen_sum s
	LEFT JOIN (SELECT * FROM trib.seen_sum WHERE topic = 'walk_ins') w USING (store, business_day)
	WHERE s.topic = 'sales';
SELECT trib.publish_view('sales_day', 'tributary_report');

CREATE OR REPLACE VIEW book.sales_split AS
	SELECT store, business_day, topic AS split_by, item,
		n1 AS orders, CASE WHEN topic <> 'tender' THEN n2 END AS gross,
		CASE WHEN topic <> 'tender' THEN n3 END AS discounts, n4 AS refunds, n2 - n3 - n4 AS net,
		CASE WHEN topic IN ('category', 'sku') THEN n5 END AS qty
	FROM trib.seen_sum
	WHERE topic IN ('tender', 'cashier', 'category', 'sku');
SELECT trib.publish_view('sales_split', 'tributary_report');

CREATE OR REPLACE VIEW book.stored_value_day AS
	SELECT store, business_day, item AS step, n1 AS principal, n2 AS bonus, n3 AS points
	FROM trib.seen_sum
	WHERE topic = 'value';
SELECT trib.publish_view('stored_value_day', 'tributary_report');

CREATE OR REPLACE VIEW book.top_up_day AS
	SELECT store, business_day, item AS tender, n1 AS orders, n2 AS amount, n3 AS bonus, n4 AS refunds
	FROM trib.seen_sum
	WHERE topic = 'top_up';
SELECT trib.publish_view('top_up_day', 'tributary_report');

CREATE OR REPLACE VIEW book.staff_day AS
	SELECT s.code AS store, x.day AS business_day, x.item AS staff, e.name,
		x.n1 AS sales, x.n2 AS uses, x.n3 AS memberships, x.n4 AS top_ups, x.n5 AS packages,
		coalesce(paid.n2, 0) AS uses_paid, coalesce(paid.n5, 0) AS from_balance
	FROM trib.report_sum x
	LEFT JOIN trib.report_sum paid ON paid.topic = 'staff_paid' AND paid.period = 'day'
		AND (paid.store, paid.day, paid.item) = (x.store, x.day, x.item)
	JOIN trib.store s ON s.store = x.store
	LEFT JOIN trib.staff e ON e.store = x.store AND e.staff = x.item
	WHERE x.topic = 'staff' AND x.period = 'day' AND trib.sees_store(x.store);
SELECT trib.publish_view('staff_day', 'tributary_report');

CREATE OR REPLACE VIEW book.new_member_day AS
	SELECT store, business_day, n1 AS opened, n2 AS imported
	FROM trib.seen_sum
	WHERE topic = 'members';
SELECT trib.publish_view('new_member_day', 'tributary_report');

CREATE OR REPLACE VIEW book.member_day AS
	SELECT s.code AS store, v.day AS business_day, v.account, v.orders, v.spend AS net
	FROM trib.account_visit v
	JOIN trib.store s USING (store)
	WHERE v.rule = '' AND trib.sees_store(v.store);
SELECT trib.publish_view('member_day', 'tributary_report');

CREATE OR REPLACE VIEW book.promotion_day AS
	SELECT store, business_day, item AS rule, n1 AS orders, n2 AS amount,
		n3 AS cost_hq, n4 AS cost_store, n5 AS cost_where_spent
	FROM trib.seen_sum
	WHERE topic = 'promotion';
SELECT trib.publish_view('promotion_day', 'tributary_report');

-- Returns the rows of book.loss_hit. It is SECURITY DEFINER because a function in a view runs with the login's rights.
CREATE OR REPLACE FUNCTION trib.seen_loss_hits()
RETURNS TABLE (
	store text, business_day date, hit text, operator text, account uuid, order_no text, count bigint,
	amount bigint, sales bigint, minutes bigint
)
LANGUAGE sql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET client_min_messages = error SET jit = off AS $$
	SELECT s.code, h.day, h.kind, h.cashier, h.account, h.order_no, h.count, h.amount, h.sales, h.minutes
	FROM trib.loss_hits(
		'-infinity', 'infinity',
		CASE WHEN trib.sees_chain() THEN ARRAY(SELECT store FROM trib.store) ELSE trib.own_stores() END
	) h
	JOIN trib.store s ON s.store = h.store
$$;

CREATE OR REPLACE VIEW book.loss_hit AS
	SELECT * FROM trib.seen_loss_hits();
SELECT trib.publish_view('loss_hit', 'tributary_report');
