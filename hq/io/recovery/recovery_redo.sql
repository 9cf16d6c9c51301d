-- name: drop_redone(holders, seqs)
-- Takes grants that are booked again off the list, and counts each in the minute of its message. If a refill
-- shows that the restore has lost a change of the usual store, the stores learn which one it is now.
DELETE FROM trib.redo r
USING unnest(@holders::int4[], @seqs::int8[]) AS d(holder, seq)
-- Above its low 20 bits, a holder's number has the incarnation less one.
WHERE (r.store, r.incarnation, r.seq) = (trib.store_of(holder), (holder >> 20) + 1, d.seq)
RETURNING trib.count_again(r), (
	SELECT trib.notify_holders(a.account)
	FROM trib.account a
	WHERE r.is_refill AND a.account = r.account AND coalesce(a.usual_store, a.home_store) <> r.store
)
