-- fragment: STORES_IN(table)
-- The distinct stores of a large table. It steps through the index, one lookup for each store, and reads no other rows.
(
	WITH RECURSIVE t(s) AS (
		(SELECT min(store) FROM trib.{table})
		UNION ALL
		SELECT (SELECT min(store) FROM trib.{table} WHERE store > t.s)
		FROM t
		WHERE t.s IS NOT NULL
	)
	SELECT s
	FROM t
	WHERE s IS NOT NULL
)

-- name: stores
-- columns: s, code, has_joined, has_stock_rows, has_shift_rows
-- Every store that the books' tables name, even if trib.store does not have it.
SELECT n.s, coalesce(st.code, '?' || n.s), coalesce(st.state, '') <> 'new',
	n.s IN ({STORES_IN(stock_movement)} UNION {STORES_IN(stock_note)} UNION {STORES_IN(stock_level)}),
	n.s IN ({STORES_IN(shift_entry)} UNION {STORES_IN(shift_cash)})
FROM (
	SELECT store AS s FROM trib.store
	UNION {STORES_IN(journal)}
	UNION {STORES_IN(signed_head)}
	UNION {STORES_IN(packed_head)}
	UNION {STORES_IN(day_seal)}
	UNION {STORES_IN(posting)}
	UNION {STORES_IN(day_total)}
	UNION {STORES_IN(down_log)}
	UNION {STORES_IN(packed_down_log)}
) n
LEFT JOIN trib.store st ON st.store = n.s
ORDER BY n.s

-- name: incarnations
-- columns: store, incarnation, certificate, sign_key, booked_seq, booked_head, down_seq, down_head, moved_to
-- read_position() expects each head right after its seq.
SELECT store, incarnation, certificate, sign_key, booked_seq, booked_head, down_seq, down_head, moved_to::text
FROM trib.incarnation
ORDER BY store, incarnation
