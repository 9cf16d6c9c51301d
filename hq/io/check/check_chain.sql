-- include: hq/io/check/check_run.sql

-- name: accounts(changed %s)
-- columns: account, account_type, home_store, card_no_masked, points_owed, has_pin, pin_sealed, has_member, tier,
--   hash, is_decided
SELECT account, account_type, home_store, card_no_masked, points_owed, has_pin, coalesce(pin_sealed, ''),
	coalesce(has_member, false), tier, {ROW_HASH(a)}, {IS_DECIDED}
FROM trib.account a
WHERE @changed

-- name: cards(changed %s)
-- columns: card, sealed, masked, account, hash
SELECT card, sealed, masked, account, {ROW_HASH(k)}
FROM trib.card k
WHERE @changed

-- name: receipts(changed %s)
-- columns: store, incarnation, seq, amount, refunded, sale_amount, kind, holder, order_no, sale_order_no,
--   points_returned, hash
-- Each receipt, beside the journal's entry of its sale.
SELECT r.store, r.incarnation, r.seq, r.amount, r.refunded, coalesce(j.amount, 0), coalesce(j.kind, 0),
	coalesce(r.holder, trib.holder_of(r.store, r.incarnation)), coalesce(r.order_no, ''), coalesce(j.order_no, ''),
	r.points_returned, hash
FROM (SELECT *, {ROW_HASH(r)} AS hash FROM trib.receipt r WHERE @changed) r
LEFT JOIN LATERAL trib.entry_at(r.store, r.incarnation, r.seq) j ON true
