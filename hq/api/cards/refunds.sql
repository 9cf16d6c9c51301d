-- name: sale(store, incarnation, seq)
-- columns: account, error
-- The account of a sale, or the receiver of its membership. There is no row unless the books have this entry.
SELECT coalesce(trib.membership_receiver(e.store, e.incarnation, e.seq), e.account),
	CASE
		WHEN e.kind <> trib.kind_no('sale') THEN 'no_sale'
		WHEN e.account IS NULL THEN 'walk_in_sale'
		WHEN trib.is_open_order(e.store, e.incarnation, e.seq) THEN 'online_orders_open'
	END AS error
FROM trib.store s, trib.entry_at(s.store, @incarnation::int4, @seq::int8) e
WHERE s.code = @store AND trib.is_booked(e.store, e.incarnation, e.seq)

-- name: top_up(store, incarnation, seq)
-- columns: account, lot
-- The account and the lot of a top-up. A lot's number is the position of its entry.
SELECT e.account, (e.store::int8 << 42) | (e.incarnation::int8 << 32) | e.seq
FROM trib.store s, trib.entry_at(s.store, @incarnation::int4, @seq::int8) e
WHERE s.code = @store AND e.kind = trib.kind_no('top_up') AND trib.is_booked(e.store, e.incarnation, e.seq)
