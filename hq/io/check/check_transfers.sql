-- include: hq/io/check/check_run.sql

-- name: transfers
-- columns: no, text, hash
-- `text` is as check_transfer() writes it.
SELECT no,
	concat_ws(
		' ', trib.format_account(giver), trib.format_account(receiver), day - date '1970-01-01', item,
		array_to_string(ARRAY[quantity, amount, lot, store, incarnation, seq, days_used], ' ', '0')
	),
	{ROW_HASH(t)}
FROM trib.transfer t
