-- fragment: RECEIPTS_LEFT
-- What is left of the asking store's quota `receipts`. Null if it has no limit, or asks for its own receipt.
CASE WHEN s.store <> @asker::int4 THEN
	trib.store_quota('receipts', @asker::int4) - (trib.away_now(@asker::int4)).receipts_in_hour
END

-- name: by_number(store_code, asker, incarnation, seq)
-- columns: store, incarnation, seq, holder, is_reserved, receipts_left, receiver
-- Finds a receipt by the number of its entry.
SELECT s.store, r.*, {RECEIPTS_LEFT}, trib.membership_receiver(s.store, r.incarnation, r.seq)
FROM trib.store s, trib.find_receipt(s.store, @asker::int4, @incarnation::int4, @seq::int8, NULL) r
WHERE s.code = @store_code AND s.store <> 0

-- name: by_order(store_code, asker, order_no)
-- Finds a receipt by its order number. It has the same columns. If the search has needed the archive, it runs on the
-- connection for that (archive.h), and also makes the entry live, which its hand-over will need.
SELECT s.store, r.*, {RECEIPTS_LEFT}, trib.membership_receiver(s.store, r.incarnation, r.seq)
FROM trib.store s, trib.find_receipt(s.store, @asker::int4, NULL, NULL, @order_no) r
WHERE s.code = @store_code AND s.store <> 0
	AND CASE
		WHEN r.seq IS NULL OR current_setting('trib.archive', true) = 'never' THEN true
		ELSE trib.fetch_entry(ARRAY[s.store, r.incarnation, r.seq])
	END
