-- name: by_number(store_code, asker, incarnation, seq)
-- columns: store, incarnation, seq, holder, receipts_in_hour, most
-- Finds a receipt by the number of its entry. The last two columns are the asking store's count and limit, which apply
-- only to another store's receipt.
SELECT s.store, r.*, a.receipts_in_hour, a.most
FROM trib.store s,
	trib.away_now(nullif(@asker::int4, s.store)) a,
	trib.find_receipt(s.store, @asker::int4, @incarnation::int4, @seq::int8, NULL) r
WHERE s.code = @store_code AND s.store <> 0

-- name: by_order(store_code, asker, order_no)
-- Finds a receipt by its order number. It has the same columns.
SELECT s.store, r.*, a.receipts_in_hour, a.most
FROM trib.store s,
	trib.away_now(nullif(@asker::int4, s.store)) a,
	trib.find_receipt(s.store, @asker::int4, NULL, NULL, @order_no) r
WHERE s.code = @store_code AND s.store <> 0
