-- What a campaign would reach, and what it has achieved. docs/internals/marketing/campaigns.md has the design.
--
-- Invariants
--   CR13 The effect compares everybody's first enrolment, delivered or not, over the 30 days after its day. An interval
--        that contains 0 shows no effect. Without a control group there is no effect to show.

-- Returns Wilson's 95 % interval for a share of x in n.
CREATE OR REPLACE FUNCTION crm.wilson(x float8, n float8, OUT share float8, OUT low float8, OUT high float8)
LANGUAGE sql IMMUTABLE AS $$
	SELECT x / n, (x + z * z / 2 - half) / (n + z * z), (x + z * z / 2 + half) / (n + z * z)
	FROM (VALUES (1.959964::float8)) normal(z), LATERAL (SELECT z * sqrt(x * (n - x) / n + z * z / 4)) h(half)
$$;

-- Returns a comparison as the API shows it, rounded to so many decimals.
CREATE OR REPLACE FUNCTION crm.comparison(treated float8, control float8, below float8, above float8, decimals integer)
RETURNS jsonb
LANGUAGE sql IMMUTABLE
	RETURN jsonb_build_object(
		'treated', round(treated::numeric, decimals), 'control', round(control::numeric, decimals),
		'difference', round((treated - control)::numeric, decimals),
		'low', round((treated - control - below)::numeric, decimals),
		'high', round((treated - control + above)::numeric, decimals),
		'verdict', CASE
			WHEN treated - control > below THEN 'higher'
			WHEN control - treated > above THEN 'lower'
			ELSE 'no_effect_shown'
		END
	);

-- Compares x1 in n1 with x0 in n0, in percentage points, by method 10 of Newcombe (1998).
CREATE OR REPLACE FUNCTION crm.compare_shares(x1 float8, n1 float8, x0 float8, n0 float8)
RETURNS jsonb
LANGUAGE sql IMMUTABLE AS $$
	SELECT crm.comparison(
		100 * t.share, 100 * c.share,
		100 * sqrt((t.share - t.low) ^ 2 + (c.high - c.share) ^ 2),
		100 * sqrt((t.high - t.share) ^ 2 + (c.share - c.low) ^ 2), 2
	)
	FROM crm.wilson(x1, n1) t, crm.wilson(x0, n0) c
$$;

-- Compares two means by their pooled variance. Each group needs two members. The quantile of Student's t is the series
-- 26.7.5 of Abramowitz and Stegun, which is within 1 % from 4 degrees of freedom on.
CREATE OR REPLACE FUNCTION crm.compare_means(
	mean1 float8, variance1 float8, n1 float8, mean0 float8, variance0 float8, n0 float8
)
RETURNS jsonb
LANGUAGE sql IMMUTABLE AS $$
	SELECT crm.comparison(mean1, mean0, half, half, 0)
	FROM (VALUES (n1 + n0 - 2)) f(df), LATERAL (
		SELECT (1.959964 + 2.372272 / df + 2.822499 / df ^ 2 + 2.555850 / df ^ 3 + 1.589534 / df ^ 4)
			* sqrt(((n1 - 1) * variance1 + (n0 - 1) * variance0) / df * (1 / n1 + 1 / n0))
	) h(half)
$$;

-- Returns a campaign's effect (CR13), or null unless each group has two members whose 30 days are over. Spend is in fen
-- for each member. OFFSET 0 makes the planner look up each member's visits by index.
CREATE OR REPLACE FUNCTION crm.campaign_effect(of_campaign text, today date) RETURNS jsonb LANGUAGE sql STABLE AS $$
	WITH first AS (
		SELECT DISTINCT ON (account) account, day, state = 'control' AS is_control
		FROM crm.enrolment
		WHERE campaign = of_campaign AND state IN ('control', 'due', 'done')
		ORDER BY account, day, id
	),
	groups AS (
		SELECT f.is_control, count(*) AS n, count(*) FILTER (WHERE v.has_returned) AS returned,
			avg(v.spend) AS mean, var_samp(v.spend) AS variance
		FROM first f
		CROSS JOIN LATERAL (
			SELECT bool_or(orders > 0) AS has_returned, coalesce(sum(spend), 0)::float8 AS spend
			FROM crm.visit
			WHERE account = f.account AND day BETWEEN f.day + 1 AND f.day + 30
			OFFSET 0
		) v
		WHERE f.day + 30 < today
		GROUP BY f.is_control
		HAVING count(*) >= 2
	)
	SELECT jsonb_build_object(
		'treated_count', t.n, 'control_count', c.n,
		'return_percent', crm.compare_shares(t.returned, t.n, c.returned, c.n),
		'spend', crm.compare_means(t.mean, t.variance, t.n, c.mean, c.variance, c.n),
		'added_sales', round((t.mean - c.mean) * t.n)::bigint
	)
	FROM groups t, groups c
	WHERE c.is_control AND NOT t.is_control
$$;

-- Returns why a campaign cannot use its template, or null. A campaign that offers or asks something is marketing, and
-- must not avoid the member's consent by another class.
CREATE OR REPLACE FUNCTION crm.template_obstacle(terms jsonb) RETURNS text LANGUAGE sql STABLE AS $$
	SELECT CASE
		WHEN NOT terms ? 'template' THEN NULL
		WHEN t.id IS NULL THEN 'no_such_template'
		WHEN NOT t.definition ?& crm.texts_of(terms->'channels') THEN 'template_lacks_channel'
		WHEN t.class <> 'marketing' AND NOT (
			t.class = 'service' AND (terms->>'trigger' = 'expiry' OR crm.is_on_orders(terms))
				AND NOT terms ? 'reward' AND (terms->>'follow_up')::boolean IS NOT TRUE
				AND (terms->>'survey')::boolean IS NOT TRUE
		) THEN 'campaign_needs_marketing'
		ELSE coalesce((
			SELECT 'campaign_lacks_parameter ' || min(name)
			FROM jsonb_object_keys(t.definition->'parameters') name
			WHERE CASE
				WHEN name IN ('bonus', 'points') THEN terms->'reward' ? name
				WHEN name IN ('last_day', 'month_day')
					THEN terms->>'trigger' = 'expiry' OR terms->'reward' ?| '{days, coupon}'
				WHEN name = 'amount' THEN terms->>'trigger' IN ('sale', 'top_up')
				WHEN name IN ('package', 'uses', 'uses_left') THEN terms->>'trigger' = 'package_use'
				WHEN name = 'store' THEN crm.is_on_entries(terms)
				WHEN name = 'years' THEN terms->>'trigger' = 'anniversary'
				ELSE name = 'name'
			END IS NOT TRUE
		), crm.parameter_obstacle(t.definition, jsonb_build_object(
			'name', '', 'bonus', coalesce(crm.yuan((terms#>>'{reward,bonus}')::bigint), ''),
			'points', coalesce(terms#>>'{reward,points}', ''), 'amount', '', 'store', '', 'years', '',
			'package', '', 'uses', '', 'uses_left', ''
		) || crm.day_parameters('2030-12-31')))
	END
	FROM (SELECT) one
	LEFT JOIN crm.template t ON t.id = terms->>'template'
$$;

-- Returns what the approver sees of a campaign. The audience is today's segment, before the trigger and the members'
-- consents select from it. The two groups are those of its members whom the campaign may still enrol (CR11). An
-- effect is not detectable if the return rate would have to rise above 100 %.
--
-- p is the share that would buy in 30 days without the campaign. It follows from each member's risk, since the
-- model's chance of a visit in d days is proportional to 1 - q(d), with q as in crm.risk(). Without a model, it is the
-- share that has bought in the last 30 days. If that is 0 or 1, it says nothing, and the worst case of 1/2 counts.
CREATE OR REPLACE FUNCTION crm.preview_campaign(terms jsonb, today date) RETURNS jsonb LANGUAGE plpgsql STABLE
SET work_mem = '64MB' AS $$
DECLARE
	segment jsonb := coalesce(terms->'segment', '{}');
	control float8 := coalesce((terms->>'control_percent')::integer, 0) / 100.0;
	its_id text := terms->>'id';
	used bigint := coalesce((SELECT greatest(treated, rewards) FROM crm.campaign WHERE id = its_id), 0);
	audience bigint;
	free bigint;
	effect float8;
	p float8;
	n1 bigint;
	n0 bigint;
BEGIN
	WITH chosen AS MATERIALIZED (
		SELECT m.account, CASE
			WHEN m.risk IS NULL OR model.r IS NULL THEN coalesce(m.last_visit > today - 30, false)::integer
			ELSE (1 - m.risk) * (1 - exp(greatest(n * ln(t / (t + 30)), -50)))
				/ greatest(1 - exp(greatest(n * ln(t / (t + 90)), -50)), 1e-12)
		END AS chance
		FROM crm.segment_members(segment, today) m
		LEFT JOIN crm.model model ON true
		CROSS JOIN LATERAL (SELECT model.r + m.visits - 1,
			7 * model.alpha + greatest(today - m.first_visit, 0)) x(n, t)
	),
	members AS (
		SELECT chosen.*
		FROM chosen
		JOIN book.members_among(ARRAY(SELECT account FROM chosen)) k(account) ON k.account = chosen.account
	),
	enrollable AS (
		SELECT account FROM members
		EXCEPT
		SELECT account
		FROM crm.enrolment e
		WHERE campaign = its_id AND crm.is_recent(e, crm.repeat_days(terms), today)
	)
	SELECT count(*), (SELECT count(*) FROM enrollable), avg(chance) INTO audience, free, p FROM members;

	p := CASE WHEN p > 0 AND p < 1 THEN p ELSE 0.5 END;
	n1 := greatest(least(round(free * (1 - control)), (terms->>'limit')::bigint - used), 0);
	n0 := least(round(n1 * control / (1 - control)), free - n1);
	effect := CASE WHEN n0 > 0 AND n1 > 0 THEN 2.8 * sqrt(p * (1 - p) * (1.0 / n1 + 1.0 / n0)) END;
	RETURN jsonb_build_object(
		'audience_count', audience, 'treated_count', n1, 'control_count', n0,
		'return_percent', round(100 * p::numeric, 2),
		'detectable_percent', CASE WHEN p + effect <= 1 THEN round(100 * effect::numeric, 2) END,
		'template', (SELECT definition FROM crm.template WHERE id = terms->>'template')
	);
END
$$;
