-- name: store_revocation(store, incarnation, means_newest, reason)
-- A repeated command changes nothing.
INSERT INTO trib.stored_revocation (store, incarnation, means_newest, booked_seq, reason)
SELECT i.store, i.incarnation, @means_newest::bool, i.booked_seq, @reason::text
FROM trib.incarnation i
WHERE i.store = @store::int4 AND i.incarnation = @incarnation::int4
ON CONFLICT DO NOTHING

-- name: next_revocation
-- columns: store, target, reason
-- One of the stored revocations. It is chosen at random, so that one that fails does not hold up the others.
SELECT store, target, reason
FROM trib.revocation_target
ORDER BY random()
LIMIT 1
