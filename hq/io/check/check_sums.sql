-- name: entry_bytes(store, incarnation, seq)
SELECT bytes FROM trib.entry_at(@store::int4, @incarnation::int4, @seq::int8)

-- name: backlog
-- columns: store, incarnation, seq, bytes
-- The booked entries that the reports' sums lack.
SELECT b.store, b.incarnation, j.first_seq + e.n - 1, e.bytes
FROM trib.report_backlog b
CROSS JOIN LATERAL (
	SELECT j.first_seq, j.bytes
	FROM trib.whole_journal j
	WHERE j.store = b.store AND j.incarnation = b.incarnation
		AND j.first_seq BETWEEN b.from_seq - 511 AND b.to_seq AND j.last_seq >= b.from_seq
	OFFSET 0 -- keeps the lookup by index
) j
CROSS JOIN unnest(j.bytes) WITH ORDINALITY e(bytes, n)
WHERE j.first_seq + e.n - 1 BETWEEN b.from_seq AND b.to_seq
	AND (b.store, b.incarnation, j.first_seq + e.n - 1) NOT IN (SELECT store, incarnation, seq FROM trib.quarantine)
