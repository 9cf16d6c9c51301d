-- name: append_messages(stores, incarnations, seqs, bytes, heads, signed_heads, parts, are_verified)
-- Appends to down logs. A part is the hash of the message's end in trib.rule_part, or empty if `bytes` is all of it.
INSERT INTO trib.down_log (store, incarnation, seq, bytes, head, signed, part, is_time_verified)
SELECT store, incarnation, seq, bytes, head, signed, nullif(part, ''), is_verified
FROM unnest(@stores::int[], @incarnations::int[], @seqs::bigint[], @bytes::bytea[], @heads::bytea[],
	@signed_heads::bytea[], @parts::bytea[], @are_verified::bool[])
	AS d(store, incarnation, seq, bytes, head, signed, part, is_verified)

-- name: move_ends(stores, incarnations, from_seqs, to_seqs, heads)
-- Advances the ends of down logs. It skips a log that does not end where HQ assumed, and the operation then fails.
UPDATE trib.incarnation i
SET down_seq = d.to_seq, down_head = d.head
FROM unnest(@stores::int[], @incarnations::int[], @from_seqs::bigint[], @to_seqs::bigint[], @heads::bytea[])
	AS d(store, incarnation, from_seq, to_seq, head)
WHERE i.store = d.store AND i.incarnation = d.incarnation AND i.down_seq = d.from_seq
