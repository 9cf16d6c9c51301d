-- include: hq/io/action_chain.sql

-- name: first_changed(mac_changed %s, beginning_changed %s, end_changed %s, table_changed %s, column_changed %s)
-- The first row of the chain that may have changed since the last proof; the next number if none has. It is 0 if a row
-- is missing, or if a changed row has no MAC of its own. It is also 0 if a table or a column has been altered, or if a
-- table has children, because the database's owner could exchange rows in these ways without writing them.
WITH tables AS (
	SELECT unnest(ARRAY['trib.action', 'trib.action_end', 'trib.action_mac']::regclass[])
), changed AS (
	SELECT seq
	FROM trib.action_mac
	WHERE @mac_changed
	UNION ALL
	SELECT m.seq
	FROM (
		SELECT id, false AS is_end FROM trib.action WHERE @beginning_changed
		UNION ALL
		SELECT id, true FROM trib.action_end WHERE @end_changed
	) r
	LEFT JOIN trib.action_mac m USING (id, is_end)
	UNION ALL
	SELECT 0
	FROM pg_catalog.pg_class
	WHERE oid IN (TABLE tables) AND (relhassubclass OR @table_changed)
	UNION ALL
	SELECT 0
	FROM pg_catalog.pg_attribute
	WHERE attrelid IN (TABLE tables) AND @column_changed
), chain AS (
	SELECT count(*) AS n, max(seq) AS last_seq, max(n_older) FILTER (WHERE seq = 0) AS n_older
	FROM trib.action_mac
)
SELECT CASE
	WHEN n = last_seq + 1
		AND last_seq + n_older = (SELECT count(*) FROM trib.action) + (SELECT count(*) FROM trib.action_end)
		THEN coalesce((SELECT min(greatest(seq, 0)) FROM changed), n)
	ELSE 0
END
FROM chain;

-- name: chain(first_seq %lld)
-- columns: mac, seq_text, id, at_us, who, address, call, reason, store, accounts, status, request, seq, has_row,
--   n_older
-- The chain from a row on. The first columns are those of enum action_column, but with the row's own MAC.
SELECT encode(m.mac, 'hex'), m.seq::text, m.id::text, {MICROSECONDS(at)}, who, address, call, reason, store,
	coalesce(a.accounts, e.accounts)::text AS accounts, status::text, request::text,
	m.seq, coalesce(a.id, e.id) IS NOT NULL, m.n_older::text
FROM trib.action_mac m
LEFT JOIN trib.action a ON a.id = m.id AND NOT m.is_end
LEFT JOIN trib.action_end e ON e.id = m.id AND m.is_end
WHERE (m.seq < @first_seq) IS NOT TRUE
ORDER BY m.seq;

-- name: older_rows
-- columns: n, digest
{OLDER_ROWS};

-- name: noted(seq %lld)
-- columns: mac, last_seq
-- The MAC of the row with the noted number, or null, and where the chain ends.
SELECT (SELECT min(encode(mac, 'hex')) FROM trib.action_mac WHERE seq = @seq), coalesce(max(seq), 0)
FROM trib.action_mac;
