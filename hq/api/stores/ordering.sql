-- fragment: ORDERING
-- The settings of the store `s` as JSON.
json_build_object(
	'store', s.code, 'is_on', s.takes_orders, 'prepare_min', s.prepare_min,
	'orders_per_quarter', s.orders_per_quarter, 'hours', s.hours,
	'daily_limit', trib.store_quota('online_orders', s.store), 'missing', trib.ordering_needs(s)
)

-- name: list_ordering(cursor, limit)
SELECT s.code, {ORDERING}
FROM trib.store s
WHERE s.store > 0 AND s.state <> 'closed' AND s.code <> 'ONLINE' AND s.code > coalesce(@cursor::text, '')
	AND trib.sees_store(s.store)
ORDER BY s.code
LIMIT @limit::int4

-- name: set_ordering(store, is_on, prepare_min, orders_per_quarter)
-- A null changes nothing. Clearing `announced_kinds` makes the store's settings due.
WITH judged AS (
	SELECT s.store, CASE
		WHEN s.state = 'closed' THEN 'store_closed'
		WHEN @is_on::bool AND NOT s.takes_orders THEN CASE (trib.ordering_needs(s))[1]
			WHEN 'host' THEN 'ordering_without_host'
			WHEN 'hours' THEN 'ordering_without_hours'
			WHEN 'articles' THEN 'ordering_without_articles'
			WHEN 'staff' THEN 'ordering_without_staff'
		END
	END AS error
	FROM trib.store s
	WHERE s.code = @store AND s.store > 0 AND s.code <> 'ONLINE'
), changed AS (
	UPDATE trib.store s
	SET takes_orders = coalesce(@is_on, takes_orders), prepare_min = coalesce(@prepare_min::int, prepare_min),
		orders_per_quarter = coalesce(@orders_per_quarter::int, orders_per_quarter)
	FROM judged j
	WHERE s.store = j.store AND j.error IS NULL
	RETURNING s.store, {ORDERING} AS answer
), due AS (
	UPDATE trib.incarnation
	SET announced_kinds = NULL
	WHERE state = 'active' AND store IN (SELECT store FROM changed)
)
SELECT c.answer, j.error
FROM judged j
LEFT JOIN changed c ON true
