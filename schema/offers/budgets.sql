-- Compares the booked discounts with the promotions' budgets. docs/internals/offers/entitlements.md has the design.

-- What each incarnation has given under a budget, by day and by month: the topic `budget` of report_rows.h. The CASEs
-- keep the planner from casting the items of other topics.
CREATE OR REPLACE VIEW trib.budget_use AS
	SELECT store, period, day,
		CASE topic WHEN 'budget' THEN substr(item, 1, 4)::integer END AS incarnation,
		CASE topic WHEN 'budget' THEN substr(item, 5, 20)::numeric END AS version,
		substr(item, 25) AS rule, n1 AS count, n2 AS amount
	FROM trib.report_sum
	WHERE topic = 'budget';

-- The budgets that hold now in each open store, by the version that it runs. `first_day` is null for ever.
CREATE OR REPLACE VIEW trib.current_budget AS
	SELECT s.store, b.rule, b.every, trib.period_start(b.every, trib.day_at(s, now())) AS first_day, b.version
	FROM trib.store s
	JOIN trib.incarnation_status i ON i.store = s.store AND i.state = 'active'
	JOIN trib.rule_budget b ON b.version = greatest(i.rules_version, i.rules_newest)
	WHERE s.store > 0
		AND (b.stores IS NULL OR b.stores ? s.code)
		AND (b.regions IS NULL OR b.regions @> to_jsonb(s.region) OR b.regions ? s.region::text);

-- The other periods in which a rule has given discounts, each with the newest version that gave one.
CREATE OR REPLACE VIEW trib.earlier_budget AS
	SELECT *
	FROM (
		SELECT u.store, b.rule, b.every, trib.period_start(b.every, u.day) AS first_day,
			max(b.version) AS version
		FROM trib.budget_use u
		JOIN trib.rule_budget b ON b.version = u.version AND b.rule = u.rule
		WHERE u.period = 'day'
		GROUP BY 1, 2, 3, 4
	) p
	WHERE NOT EXISTS (
		SELECT FROM trib.current_budget c
		WHERE c.store = p.store AND c.rule = p.rule
			AND (c.every, c.first_day) IS NOT DISTINCT FROM (p.every, p.first_day)
	);

-- One row for each store, rule with a budget, and period. A budget for ever adds up all months.
CREATE OR REPLACE VIEW book.budget AS
	SELECT s.code AS store, p.rule, p.every, p.first_day, p.is_current, p.version AS rules_version,
		b.amount AS budget_amount, u.amount AS used_amount, b.count AS budget_count, u.count AS used_count,
		(u.amount > b.amount OR u.count > b.count) IS TRUE AS is_exceeded
	FROM (
		SELECT *, true AS is_current FROM trib.current_budget
		UNION ALL
		SELECT *, false FROM trib.earlier_budget
	) p
	JOIN trib.store s ON s.store = p.store
	JOIN trib.rule_budget b ON b.version = p.version AND b.rule = p.rule
	CROSS JOIN LATERAL (
		SELECT coalesce(sum(x.amount), 0) AS amount, coalesce(sum(x.count), 0) AS count
		FROM trib.budget_use x
		WHERE x.period = coalesce(p.every, 'month') AND x.store = p.store AND x.rule = p.rule
			AND x.day BETWEEN coalesce(p.first_day, '-infinity') AND coalesce(p.first_day, 'infinity')
	) u
	WHERE trib.sees_store(p.store);
SELECT trib.publish_view('budget', 'tributary_report');
