-- fragment: VERSIONS(table)
SELECT xmin, ctid FROM trib.{table} WHERE store = (SELECT store FROM asked)

-- fragment: UP_TO(column, ends)
AND {column} <= (SELECT {ends}[array_position(incarnations, incarnation::bigint)] FROM asked)

-- name: versions(store %d, incarnations '%s', journal_ends '%s', down_ends '%s')
-- columns: digest
-- A digest that changes whenever one of these rows of a store is added, written or deleted: those of its logs up to the
-- given ends, and those that only a full proof compares with its entries. It reads no row's contents.
WITH asked AS (
	SELECT @store AS store, @incarnations::bigint[] AS incarnations, @journal_ends::bigint[] AS journal_ends,
		@down_ends::bigint[] AS down_ends
)
SELECT coalesce(bit_xor(hashtidextended(ctid, xmin::text::bigint)), 0) # count(*) # (
	-- The step has not compared the rows of entries that the reports' sums lacked.
	SELECT coalesce(bit_xor(hashint8extended(from_seq, incarnation)), 0)
	FROM trib.report_backlog
	WHERE store = (SELECT store FROM asked) {UP_TO(from_seq, journal_ends)}
)
FROM (
	{VERSIONS(journal)} {UP_TO(first_seq, journal_ends)}
	UNION ALL {VERSIONS(signed_head)} {UP_TO(seq, journal_ends)}
	UNION ALL {VERSIONS(packed_head)} {UP_TO(seq, journal_ends)}
	UNION ALL {VERSIONS(down_log)} {UP_TO(seq, down_ends)}
	UNION ALL {VERSIONS(packed_down_log)} {UP_TO(last_seq, down_ends)}
	UNION ALL {VERSIONS(report_sum)} AND topic = 'budget' AND period IN ('day', 'month')
	UNION ALL {VERSIONS(shift_entry)}
	UNION ALL {VERSIONS(shift_cash)}
	UNION ALL {VERSIONS(stock_movement)}
	UNION ALL {VERSIONS(stock_note)}
	UNION ALL {VERSIONS(stock_level)}
	UNION ALL
	SELECT xmin, ctid
	FROM trib.rule_part
	WHERE hash IN (SELECT part FROM trib.down_log WHERE store = (SELECT store FROM asked) {UP_TO(seq, down_ends)})
) r
