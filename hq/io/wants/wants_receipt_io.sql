-- name: receipt(store_code, incarnation, seq)
-- columns: store, account, order_no, bytes, refunded, returned
-- A receipt's sale, and what came back of it. There is no row while an active incarnation holds the receipt.
SELECT j.store, j.account, j.order_no, j.bytes, r.refunded, r.returned
FROM trib.store s
CROSS JOIN LATERAL trib.entry_at(s.store, @incarnation::int4, @seq::int8) j
LEFT JOIN trib.receipt r ON r.store = s.store AND r.incarnation = @incarnation::int4 AND r.seq = @seq::int8
WHERE s.code = @store_code AND NOT trib.is_active(coalesce(r.holder, trib.holder_of(s.store, @incarnation::int4)))
