-- name: set_defaults(phone_searches_hour, phone_searches_day, card_changes_per_day)
-- Makes these configuration keys the defaults of their quotas.
UPDATE trib.quota q
SET default_limit = c.most
FROM (
	VALUES ('phone_searches_hour', @phone_searches_hour::int8),
		('phone_searches', @phone_searches_day::int8),
		('card_changes', @card_changes_per_day::int8)
) c(quota, most)
WHERE q.quota = c.quota AND q.default_limit <> c.most

-- name: outdate_settings(kinds)
-- columns: code
-- Marks the settings of each store as due whose quotas, wallets or ambiguous txns are not those that it was sent, and
-- returns these stores. Waiting for a row that ingest has locked could cause a deadlock, so such a store waits for the
-- next run.
WITH alike AS MATERIALIZED (
	-- The functions are slow, so one store stands for all with the same business day and merchants, unless it has
	-- quotas of its own.
	SELECT array_agg(store) AS stores, trib.store_quota('misses', min(store)) AS misses,
		trib.queue_limits(min(store)) AS queue, trib.store_wallets(min(store)) AS wallets,
		trib.store_quota('online_orders', min(store)) AS online_orders
	FROM trib.store
	WHERE store > 0
	GROUP BY time_zone, cutoff_min,
		CASE WHEN entity IN (SELECT unnest(collects_for) FROM trib.merchant) THEN entity END,
		CASE WHEN code IN (SELECT subject FROM trib.quota_setting WHERE scope = 'store') THEN code END
), wanted AS MATERIALIZED (
	SELECT unnest(stores) AS store, misses, queue, wallets, online_orders FROM alike
), outdated AS (
	SELECT i.store, i.incarnation
	FROM wanted w
	JOIN trib.incarnation i ON i.store = w.store
	JOIN trib.store s ON s.store = w.store
	WHERE i.state = 'active' AND i.announced_kinds = @kinds::int[]
		AND (
			i.announced_misses, i.announced_queue, i.announced_wallets, i.announced_ambiguous,
			i.announced_ordering
		) IS DISTINCT FROM (
			w.misses, w.queue, w.wallets, (SELECT trib.ambiguous_change_no()),
			trib.ordering_settings(s, w.online_orders)
		)
	FOR NO KEY UPDATE OF i SKIP LOCKED
)
UPDATE trib.incarnation i
SET announced_kinds = NULL
FROM outdated o
JOIN trib.store s ON s.store = o.store
WHERE i.store = o.store AND i.incarnation = o.incarnation
RETURNING s.code
