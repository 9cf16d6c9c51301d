-- name: not_selling(most)
-- columns: store, store_name, region, stores, since
-- The stores that have been offline for five minutes of their usual hours, or for a week. A store stays in the result
-- until it is online, so that nightfall is not mistaken for a repair. Of a region with more than @most such stores
-- there is one row. The stores of an offline relay are left out, because the relay's finding has the cause.
--
-- The usual hours lie between the medians of the first and the last sale in the week before. They must also lie
-- between those of the same weekday a week before, since a store may open later or not at all on Sundays.
WITH offline AS MATERIALIZED (
	SELECT s.store, s.code, s.region, s.time_zone, s.created_at, trib.name_of(s) AS name, i.last_seen,
		trib.day_at(s, i.last_seen) AS first_day, trib.day_at(s, now()) AS today
	FROM trib.store s
	JOIN trib.incarnation_status i ON i.store = s.store AND i.state = 'active'
	WHERE s.store > 0 AND s.state = 'enrolled' AND i.last_seen < now() - interval '5 minutes'
		AND s.region NOT IN (SELECT region FROM trib.offline_relays())
), traded AS MATERIALIZED (
	SELECT o.store, d.business_day,
		(t.first AT TIME ZONE o.time_zone) - d.business_day::timestamp + interval '5 minutes' AS opens,
		(t.last AT TIME ZONE o.time_zone) - d.business_day::timestamp AS closes
	FROM offline o
	CROSS JOIN generate_series(1, 7) earlier(days)
	CROSS JOIN LATERAL (SELECT o.first_day - earlier.days) d(business_day)
	CROSS JOIN LATERAL (
		SELECT min(slot) AS first, max(slot) AS last
		FROM trib.slot_total
		WHERE store = o.store AND business_day = d.business_day AND minutes = 5
			AND kind = ANY (trib.kind_nos('top_up', 'sale'))
	) t
	WHERE t.first IS NOT NULL
), usual AS (
	SELECT store, percentile_cont(0.5) WITHIN GROUP (ORDER BY opens) AS opens,
		percentile_cont(0.5) WITHIN GROUP (ORDER BY closes) AS closes
	FROM traded
	GROUP BY store
), missed AS (
	SELECT o.store
	FROM offline o
	JOIN usual u USING (store)
	CROSS JOIN generate_series(0, 6) later(days)
	CROSS JOIN LATERAL (SELECT o.first_day + later.days) d(day)
	LEFT JOIN traded w ON w.store = o.store AND w.business_day = d.day - 7
	WHERE d.day <= o.today
		-- A new store, or a day whose slots are deleted, has nothing to compare with.
		AND (w.store IS NOT NULL OR o.created_at::date >= d.day - 7 OR d.day - 7 < current_date - 9)
		AND least(now(), (d.day + least(u.closes, w.closes)) AT TIME ZONE o.time_zone)
			- greatest(o.last_seen, (d.day + greatest(u.opens, w.opens)) AT TIME ZONE o.time_zone)
			>= interval '5 minutes'
), counted AS (
	SELECT *, count(*) OVER (PARTITION BY region) AS stores,
		row_number() OVER (PARTITION BY region ORDER BY last_seen, code) AS n
	FROM offline
	WHERE store IN (TABLE missed) OR last_seen < now() - interval '7 days'
)
SELECT c.code AS store, c.name AS store_name, c.region, c.stores, trib.rfc3339(c.last_seen) AS since
FROM counted c
WHERE c.stores <= @most::int4 OR c.n = 1
ORDER BY c.n, c.region
LIMIT 200;

-- name: new_exceptions
-- columns: id, kind, quota, store_name, region, opened
-- The exceptions of the last day, also closed ones: the newest five of each kind and region. Nothing of their evidence
-- but a quota's name is returned, since it may be about a member.
WITH newest AS (
	SELECT e.id, e.kind, e.evidence->>'quota' AS quota, e.opened_at, s.region,
		CASE WHEN s.store > 0 THEN trib.name_of(s) END AS name,
		row_number() OVER (PARTITION BY e.kind, s.region ORDER BY e.id DESC) AS n
	FROM trib.exception e
	LEFT JOIN trib.store s USING (store)
	-- The table has no index of times.
	WHERE e.id > (SELECT max(id) - 20000 FROM trib.exception) AND e.opened_at > now() - interval '1 day'
)
SELECT id, kind, quota, name AS store_name, region, trib.rfc3339(opened_at) AS opened
FROM newest
WHERE n <= 5
ORDER BY id DESC
LIMIT 200;
