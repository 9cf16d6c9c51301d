-- name: store_revocation(store, incarnation, means_newest, now_ms, reason)
-- A repeated command changes only the time.
INSERT INTO trib.stored_revocation AS r (store, incarnation, means_newest, stored_ms, booked_seq, reason)
SELECT i.store, i.incarnation, @means_newest::bool, @now_ms::int8, i.booked_seq, @reason::text
FROM trib.incarnation i
WHERE i.store = @store::int4 AND i.incarnation = @incarnation::int4
ON CONFLICT (store, incarnation, means_newest) DO UPDATE
SET stored_ms = greatest(r.stored_ms, excluded.stored_ms)

-- name: next_revocation
-- columns: store, target, reason
-- One of the stored revocations. It is chosen at random, so that one that fails does not hold up the others.
SELECT store, target, reason
FROM trib.revocation_target
ORDER BY random()
LIMIT 1
