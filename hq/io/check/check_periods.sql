-- include: hq/io/check/check_run.sql

-- name: runs(changed %s)
-- columns: store, incarnation, first_seq, last_seq, posting_day, is_carried, hash
-- The ranges of entries that post on another day than their business day.
SELECT store, incarnation, first_seq, last_seq, posting_day, is_carried, {ROW_HASH(r)}
FROM trib.posting_run r
WHERE @changed

-- name: periods
-- columns: month, next_month, hash, rows_hash
-- The closed months. `rows_hash` changes when a month's settlement or a store's legal entity does.
SELECT month, trib.month_after(month), encode(hash, 'hex'),
	(SELECT bit_xor({ROW_HASH(s)}) FROM trib.settlement s WHERE s.month = p.month)
		# (SELECT bit_xor(hash_record_extended(ROW(store, entity), 0)) FROM trib.store)
FROM trib.period p
WHERE hash IS NOT NULL
