-- include: hq/io/db/fragments.sql

-- name: facts(holder, incarnation, business_day, account, lots,
--   receipt_store, receipt_incarnation, receipt_seq, receipt_kind)
-- columns: held_principal, held_bonus, released_principal, released_bonus, lost_principal, lost_bonus,
--   issued_principal, issued_bonus, owed, passed_principal, open_day,
--   holder, amount, refunded, points_used, has_left, own_refunded, own_points
-- What ingest must know to judge a late entry: one row for each effect, or one row if there is none. @account is an
-- array, which is empty if the entry has no account. The columns from `holder` on describe the entry's receipt.
SELECT h.principal, h.bonus, f.principal, f.bonus, f.lost_principal, f.lost_bonus,
	t.issued_principal + CASE WHEN t.lot = x.lot THEN 0 ELSE t.issued_bonus END, t.issued_bonus,
	d.owed, p.principal,
	trib.open_day(trib.store_of(@holder::int4), @incarnation::int4, date '1970-01-01' + @business_day::int4)
		- date '1970-01-01',
	coalesce(r.holder, trib.holder_of(@receipt_store::int4, @receipt_incarnation::int4)), j.amount, r.refunded,
	trib.read_prices(j.prices) -> 'points' ->> 0, NOT l.is_handed_over, l.refunded, l.points
FROM (SELECT) one
LEFT JOIN unnest(@lots::int8[]) WITH ORDINALITY AS x(lot, n) ON true
LEFT JOIN trib.holding h ON h.account = (@account::uuid[])[1] AND h.lot = x.lot
	AND h.node = CASE -- as entry_slice_holder() chooses
		WHEN x.lot > 0
			AND trib.lot_holder(x.lot) = trib.holder_of(trib.store_of(@holder::int4), @incarnation::int4)
		THEN trib.lot_holder(x.lot)
		ELSE @holder::int4
	END
-- The issuer's row has the lot's terms. After a merge, only the other account may have that row so far.
LEFT JOIN LATERAL (
	SELECT t.lot, t.issued_principal, t.issued_bonus
	FROM trib.holding t
	WHERE t.account = ANY (trib.kin((@account::uuid[])[1])) AND t.node = trib.lot_holder(x.lot)
		AND t.lot = x.lot & {UNCREDIT_MASK}
	LIMIT 1
) t ON true
LEFT JOIN trib.released f ON f.account = (@account::uuid[])[1] AND f.lot = x.lot AND f.node = @holder::int4
-- Lot 0 is the points debt that has passed on.
LEFT JOIN trib.released p ON p.account = (@account::uuid[])[1] AND p.lot = 0 AND p.node = @holder::int4
LEFT JOIN trib.points_debt d ON d.account = (@account::uuid[])[1] AND d.node = @holder::int4
LEFT JOIN trib.entry_at(@receipt_store::int4, @receipt_incarnation::int4, @receipt_seq::int8) j
	ON trib.are_kin(j.account, (@account::uuid[])[1])
	-- What a refund put onto the card is refunded like a top-up.
	AND (j.kind = @receipt_kind::int2
		OR j.kind = trib.kind_no('refund') AND @receipt_kind::int2 = trib.kind_no('top_up'))
-- Each branch of a journal has its own count (LE4).
LEFT JOIN trib.receipt_left l ON (l.store, l.incarnation, l.seq, l.holder)
	= (@receipt_store::int4, @receipt_incarnation::int4, @receipt_seq::int8,
		trib.holder_of(trib.store_of(@holder::int4), @incarnation::int4))
LEFT JOIN trib.receipt r ON (r.store, r.incarnation, r.seq)
	= (@receipt_store::int4, @receipt_incarnation::int4, @receipt_seq::int8)
ORDER BY x.n
