-- name: receipt(store_code, incarnation, seq)
-- columns: store, account, order_no, bytes, refunded, returned
-- A receipt's sale, and what came back of it. There is no row while an active incarnation holds the receipt, or
-- while its refund or transfer by HQ waits to be booked again after a restore.
SELECT j.store, j.account, j.order_no, j.bytes, r.refunded, r.returned
FROM trib.store s
CROSS JOIN LATERAL trib.entry_at(s.store, @incarnation::int4, @seq::int8) j
LEFT JOIN trib.receipt r ON r.store = s.store AND r.incarnation = @incarnation::int4 AND r.seq = @seq::int8
WHERE s.code = @store_code AND NOT trib.is_active(coalesce(r.holder, trib.holder_of(s.store, @incarnation::int4)))
	AND NOT EXISTS (SELECT FROM trib.card_redo WHERE receipt[:3] = ARRAY[j.store, j.incarnation, j.seq])
