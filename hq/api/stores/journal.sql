-- name: entries(store, incarnation, from, limit)
-- columns: seq, kind, at, business_day, account, order_no, operator, amount, quarantine_reason, incarnation, store,
--   bytes, head_before
-- A page of the journal of an incarnation; without @incarnation, of the newest. It may begin before @from, at the
-- first entry of a packed row, because only there is the hash of the chain known. A store without entries gives one
-- row in which `seq` is null.
WITH s AS (
	SELECT store
	FROM trib.store
	WHERE code = @store
), i AS (
	SELECT store, incarnation
	FROM trib.incarnation
	JOIN s USING (store)
	WHERE @incarnation::int IS NULL OR incarnation = @incarnation::int
	ORDER BY incarnation DESC
	LIMIT 1
)
SELECT j.seq, j.kind, trib.rfc3339(j.at), j.business_day, j.account, j.order_no, j.operator, j.amount,
	q.reason, i.incarnation, s.store, j.bytes, c.head
FROM s
LEFT JOIN i USING (store)
LEFT JOIN LATERAL trib.entries_of(i.store, i.incarnation, @from::bigint, @from::bigint + @limit::bigint - 1) j ON true
LEFT JOIN LATERAL trib.chain_to(j.store, j.incarnation, CASE WHEN j.seq = j.first_seq THEN j.seq - 1 END) c ON true
LEFT JOIN trib.quarantine q ON q.store = j.store AND q.incarnation = j.incarnation AND q.seq = j.seq
ORDER BY j.seq;
