-- name: due(stores)
-- columns: store, account, lot
-- Up to 100 rows that are due for the first of these stores that has any. Each account comes once, because the facts of
-- its second grant would not know of the first. OFFSET 0 keeps the EXISTS a lookup by index.
WITH chosen AS MATERIALIZED (
	SELECT s.*
	FROM unnest(@stores::int4[]) AS s(store)
	WHERE EXISTS (SELECT FROM trib.prefund_due p WHERE p.store = s.store OFFSET 0)
	LIMIT 1
)
SELECT DISTINCT ON (account) store, account, lot
FROM (
	SELECT *
	FROM trib.prefund_due
	WHERE store = (SELECT store FROM chosen)
	ORDER BY account, lot
	LIMIT 1000
) p
ORDER BY account, lot
LIMIT 100
