-- name: keep_fork(store, incarnation, first_seq, region, batch)
-- Marks a journal as forked. The first batch that shows the fork is kept as evidence.
WITH f AS (
	UPDATE trib.incarnation
	SET is_forked = true
	WHERE store = @store::int4 AND incarnation = @incarnation::int4 AND NOT is_forked
	RETURNING store, incarnation
)
INSERT INTO trib.evidence (kind, store, incarnation, first_seq, region, batch)
SELECT 'fork', store, incarnation, @first_seq::int8, @region::int4, @batch::bytea
FROM f
