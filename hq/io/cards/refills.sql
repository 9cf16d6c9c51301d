-- name: due(stores)
-- columns: store, account, lot, unit, turn, is_import, quota_left
-- Up to 100 rows that are ready for the first of these stores that has any. Each account comes once, because the facts
-- of its second grant would not know of the first. Decisions that a restore has lost come first: one may be a block.
-- OFFSET 0 keeps each EXISTS a lookup by index.
WITH chosen AS MATERIALIZED (
	SELECT store, quota_left
	FROM (
		SELECT store, trib.refill_quota_left(store) AS quota_left
		FROM unnest(@stores::int4[]) AS s(store)
		WHERE EXISTS (SELECT FROM trib.refill_due d WHERE d.store = s.store OFFSET 0)
		OFFSET 0
	) s
	WHERE NOT (SELECT has_redo FROM trib.card_work())
		AND (quota_left > 0
			OR EXISTS (SELECT FROM trib.refill_due WHERE store = s.store AND is_import OFFSET 0))
	LIMIT 1
)
SELECT DISTINCT ON (account) store, account, lot, unit, turn, is_import, (SELECT quota_left FROM chosen)
FROM (
	SELECT *
	FROM trib.refill_due
	WHERE store = (SELECT store FROM chosen) AND (is_import OR (SELECT quota_left > 0 FROM chosen))
	ORDER BY account, lot
	LIMIT 1000
) d
ORDER BY account, lot
LIMIT 100
