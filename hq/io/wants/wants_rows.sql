-- fragment: SLICES
unnest(@stores::int4[], @incarnations::int4[], @seqs::int8[], @accounts::uuid[], @lots::int8[], @units::int2[],
	@principals::int8[], @bonuses::int8[], @wants::int8[])

-- name: grant_slices(stores, incarnations, seqs, accounts, lots, units, principals, bonuses, wants)
-- Moves granted slices from the pool (node 0) into transit. It skips a slice of which the pool has too little, or a
-- surplus (B62), and the operation then fails.
WITH u AS (
	UPDATE trib.holding h
	SET principal = h.principal - d.principal, bonus = h.bonus - d.bonus, moved = h.moved + d.principal + d.bonus
	FROM {SLICES} AS d(store, incarnation, seq, account, lot, unit, principal, bonus, want)
	WHERE h.node = 0 AND h.account = d.account AND h.lot = d.lot AND h.unit = d.unit
		AND h.principal >= d.principal AND h.bonus >= d.bonus AND NOT trib.has_surplus(d.account, d.lot)
	RETURNING d.*
)
INSERT INTO trib.transit
SELECT *
FROM u

-- name: grant_slices_again(stores, incarnations, seqs, accounts, lots, units, principals, bonuses, wants)
-- The same for slices that HQ granted before the books were restored. The pool may lack them.
SELECT trib.grant_again(ROW(d.*)::trib.transit)
FROM {SLICES} d

-- name: grant_receipts(holders, stores, incarnations, seqs, refunded)
-- Gives receipts to new holders. If a receipt is taken from an incarnation, and not from HQ (holder 0), its state is
-- kept in trib.receipt_left. A receipt of a fenced incarnation may have no row yet. A late refund may have changed a
-- receipt since HQ read it: then its row is skipped, and the operation fails. The same holds after a transfer.
WITH d AS (
	SELECT *
	FROM unnest(@holders::int4[], @stores::int4[], @incarnations::int4[], @seqs::int8[], @refunded::int8[])
		AS d(holder, store, incarnation_no, seq, refunded)
), l AS (
	INSERT INTO trib.receipt_left
	SELECT d.store, d.incarnation_no, d.seq, coalesce(r.holder, trib.holder_of(d.store, d.incarnation_no)),
		d.refunded, coalesce(r.points_returned, 0)
	FROM d
	LEFT JOIN trib.receipt r ON (r.store, r.incarnation, r.seq) = (d.store, d.incarnation_no, d.seq)
	WHERE r.holder IS DISTINCT FROM 0
	ON CONFLICT DO NOTHING
)
INSERT INTO trib.receipt AS r (store, incarnation, seq, amount, refunded, holder, order_no)
SELECT d.store, d.incarnation_no, d.seq, j.amount, d.refunded,
	nullif(d.holder, trib.holder_of(d.store, d.incarnation_no)), j.order_no
FROM d, trib.entry_at(d.store, d.incarnation_no, d.seq) j
WHERE trib.membership_receiver(d.store, d.incarnation_no, d.seq) IS NULL
ON CONFLICT (store, incarnation, seq) DO UPDATE
SET holder = excluded.holder, order_no = excluded.order_no
WHERE r.refunded = excluded.refunded AND NOT trib.is_active(coalesce(r.holder, trib.holder_of(r.store, r.incarnation)))
