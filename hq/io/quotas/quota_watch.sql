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
-- Marks the settings of each store as due whose quotas or wallets are not those that it was sent, and returns these
-- stores. Waiting for a row that ingest has locked could cause a deadlock, so such a store waits for the next run.
WITH outdated AS (
	SELECT store, incarnation
	FROM trib.incarnation
	WHERE state = 'active' AND store > 0 AND announced_kinds = @kinds::int[]
		AND (announced_misses, announced_queue, announced_wallets) IS DISTINCT FROM
			(trib.store_quota('misses', store), trib.queue_limits(store), trib.store_wallets(store))
	FOR NO KEY UPDATE SKIP LOCKED
)
UPDATE trib.incarnation i
SET announced_kinds = NULL
FROM outdated o
JOIN trib.store s ON s.store = o.store
WHERE i.store = o.store AND i.incarnation = o.incarnation
RETURNING s.code
