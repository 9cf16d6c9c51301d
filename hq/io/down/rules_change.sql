-- name: live_sources(versions)
-- columns: signed, source, part_names, starts_at, version
-- One row for each of these rising versions, and then one for each number between them, without its source.
-- `part_names` are those of the source and of its index.
SELECT r.signed, trib.rule_source(live.parts), live.parts || trib.join_parts(live.parts),
	to_char(r.starts_at, 'YYYY-MM-DD"T"HH24:MI'), version
FROM generate_series((@versions::bigint[])[1], (@versions::bigint[])[cardinality(@versions::bigint[])]) version
LEFT JOIN trib.rule_set r USING (version)
LEFT JOIN LATERAL (SELECT r.parts WHERE version = ANY (@versions::bigint[])) live ON true
ORDER BY version <> ALL (@versions::bigint[]), version
