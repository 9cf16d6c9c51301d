-- Fragments for the audit log's chain of MACs: see action_chain.h. Stored MACs depend on the texts that they produce.
-- They call none of our functions, because the database's owner could replace those.

-- fragment: MICROSECONDS(time)
-- A time as a text that depends on no setting.
trunc(extract(epoch FROM {time}) * 1000000)::text

-- fragment: OLDER_ROWS
-- The number and the digest of all rows that have no MAC of their own, as texts. The rows are hashed in blocks, so that
-- no value grows beyond PostgreSQL's limit.
WITH older AS (
	SELECT id, false AS is_end,
		ROW(id, {MICROSECONDS(at)}, who, address, call, reason, store, accounts)::text AS line
	FROM trib.action a
	WHERE NOT EXISTS (SELECT FROM trib.action_mac m WHERE m.id = a.id AND NOT m.is_end)
	UNION ALL
	SELECT id, true, ROW(id, status, request, accounts)::text
	FROM trib.action_end e
	WHERE NOT EXISTS (SELECT FROM trib.action_mac m WHERE m.id = e.id AND m.is_end)
), blocks AS (
	SELECT id >> 16 AS block, count(*) AS n,
		sha256(string_agg(sha256(convert_to(line, getdatabaseencoding())), '' ORDER BY id, is_end)) AS hash
	FROM older
	GROUP BY 1
)
SELECT coalesce(sum(n), 0)::text, encode(sha256(coalesce(string_agg(hash, '' ORDER BY block), '')), 'hex')
FROM blocks
