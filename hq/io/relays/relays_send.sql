-- include: hq/io/db/fragments.sql

-- name: messages(store, incarnation, from_seq, limit, seed)
-- columns: seq, bytes, head, signed
-- A batch of a down log, after one row for the message before it. Before message 1, that row has the log's seed.
SELECT 0 AS seq, NULL AS bytes, @seed::bytea AS head, NULL AS signed
WHERE @from_seq::int8 = 1
UNION ALL (
	SELECT seq, {DOWN_BYTES}, head, signed
	FROM trib.down_log
	WHERE store = @store::int4 AND incarnation = @incarnation::int4 AND seq >= @from_seq::int8 - 1
	ORDER BY seq
	LIMIT @limit::int8 + 1
)
