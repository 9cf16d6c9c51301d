-- name: live_sources(versions)
-- columns: signed, source, part_names, starts_at
-- One row for each of these versions, in their order. `part_names` are those of its source and of its index.
SELECT r.signed, trib.rule_source(r.parts), r.parts || trib.join_parts(r.parts),
	to_char(r.starts_at, 'YYYY-MM-DD"T"HH24:MI')
FROM unnest(@versions::bigint[]) WITH ORDINALITY v(version, n)
LEFT JOIN trib.rule_set r USING (version)
ORDER BY v.n
