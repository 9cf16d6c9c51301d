-- name: unknown_names(names, counted)
-- columns: is_mistake, position, rule, key, first, count, name_zh, name_en
-- The keys of rules that name something unknown, with the first such name and their number. Unknown stores and regions
-- are mistakes, and come first. A store counts from its enrolment code on, and also after it has closed. A tier
-- that the file lacks is a mistake too while members have paid for it; `count` is their number.
-- So is a plan that decides what its members have included.
--
-- @counted lists the rules in force that count coupons. If the file lacks one, a row with the key `issue` counts its
-- coupons that could still be used. A row with the key `id` counts the subscriptions of a plan that would wait.
--
-- An SKU or a category was sold if the reports have a row for it in any month; store -1 is the whole chain. `OFFSET 0`
-- makes the planner search the index for each name and month, instead of reading the rows of all of them.
WITH named AS (
	SELECT list.n AS list_no, list.item->>'position' AS position, list.item->>'rule' AS rule,
		list.item->>'key' AS key, one.name, one.n
	FROM jsonb_array_elements(@names::jsonb) WITH ORDINALITY list(item, n),
		jsonb_array_elements_text(list.item->'names') WITH ORDINALITY one(name, n)
), months AS MATERIALIZED (
	SELECT ARRAY(SELECT generate_series(min(day)::timestamp, max(day)::timestamp, '1 month')::date) AS first_days
	FROM trib.report_sum
	WHERE topic = 'sales' AND period = 'month' AND store = -1
)
SELECT found.*, coalesce(name->>'zh', rule), coalesce(name->>'en', rule)
FROM ((SELECT true, 'tiers' AS position, NULL AS rule, 'tiers' AS key, tier AS first, members AS count
FROM trib.paid_tiers()
WHERE tier NOT IN (SELECT name FROM named WHERE key = 'tiers')
ORDER BY tier)
UNION ALL
(SELECT true, 'memberships', plan, 'includes', plan, members
FROM trib.needed_plans(jsonb_path_query_array(@names::jsonb, '$[*].plans[*].id'))
ORDER BY plan)
UNION ALL
(SELECT false, 'promotions', c.rule, 'issue', c.rule, count(*)
FROM jsonb_array_elements_text(@counted::jsonb) gone(rule)
JOIN trib.coupon c USING (rule)
WHERE gone.rule NOT IN (SELECT name FROM named WHERE key = 'coupons')
	AND coalesce(c.last_day >= (SELECT trib.chain_today()), true)
	AND NOT EXISTS (SELECT FROM trib.coupon_use u WHERE u.lot = c.lot AND NOT u.is_back)
GROUP BY c.rule
ORDER BY c.rule)
UNION ALL
(SELECT false, 'memberships', plan, 'id', plan, subscriptions
FROM trib.held_renewals(jsonb_path_query_first(@names::jsonb, '$[*].plans'))
ORDER BY plan)
UNION ALL
(SELECT key IN ('stores', 'regions'), named.position, rule, key, (array_agg(name ORDER BY n))[1], count(DISTINCT name)
FROM named, months
WHERE CASE key
	WHEN 'stores' THEN name NOT IN (SELECT code FROM trib.store WHERE store > 0)
	WHEN 'regions' THEN name NOT IN (SELECT region::text FROM trib.region)
	WHEN 'tiers' THEN false
	WHEN 'coupons' THEN false
	ELSE NOT EXISTS (
		SELECT
		FROM trib.report_sum s
		WHERE s.topic = CASE WHEN key LIKE 'categories%' THEN 'category' ELSE 'sku' END
			AND s.period = 'month' AND s.store = -1
			AND s.day = ANY (months.first_days) AND s.item = named.name
		OFFSET 0
	)
END
GROUP BY list_no, named.position, rule, key
ORDER BY 1 DESC, list_no
LIMIT 50)) found,
	coalesce(
		jsonb_path_query_first(@names::jsonb, '$[*].rule_names')->found.rule,
		trib.display_name_of('rule', found.rule)
	) name;
