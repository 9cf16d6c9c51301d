-- include: hq/io/db/fragments.sql

-- name: messages(store %d, is_unproven %s)
-- columns: incarnation, seq, bytes, ends_row, head, signed, is_unbooked
-- A store's down messages. Only the last message of a row has its head and signature. check_beyond() writes the
-- condition on `last_seq`, so the first messages may have been proven before.
SELECT l.incarnation, l.last_seq - m.n_later, m.bytes, m.n_later = 0,
	CASE WHEN m.n_later = 0 THEN l.head END,
	CASE WHEN m.n_later = 0 THEN coalesce((a.whole).signed, l.signed) END, l.is_unbooked
FROM (
	SELECT *
	FROM (
		SELECT store, incarnation, last_seq, messages, head, signed, archive_hash, false AS is_unbooked
		FROM trib.packed_down_log
		UNION ALL
		SELECT store, incarnation, seq, ARRAY[{DOWN_BYTES}], head, signed, NULL,
			EXISTS (
				SELECT FROM trib.redo r
				WHERE (r.store, r.incarnation, r.seq) = (d.store, d.incarnation, d.seq)
			)
		FROM trib.down_log d
	) both_tables
	WHERE store = @store AND @is_unproven
	ORDER BY incarnation, last_seq
	OFFSET 0
) l
CROSS JOIN LATERAL (
	-- As trib.whole_down_log, but only after the rows are in order, so that their contents need no sorting.
	SELECT CASE WHEN l.archive_hash IS NOT NULL THEN
		trib.read_archive(NULL::trib.packed_down_log, l.store, l.incarnation, l.last_seq, l.archive_hash, NULL)
	END AS whole
	OFFSET 0
) a
CROSS JOIN LATERAL (
	SELECT cardinality(coalesce((a.whole).messages, l.messages)) AS n_messages
	OFFSET 0 -- or else the array is decompressed again for each message
) k
CROSS JOIN LATERAL (
	SELECT bytes, k.n_messages - n AS n_later
	FROM unnest(coalesce((a.whole).messages, l.messages)) WITH ORDINALITY AS u(bytes, n)
) m
ORDER BY l.incarnation, l.last_seq, m.n_later DESC
