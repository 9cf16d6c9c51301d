-- name: rule_rows
-- columns: signed, source, version, starts_s, effective_ms, is_in_parts, is_from_file
-- Lists all versions of the rules, with the contents of those that are in force or will be.
SELECT CASE WHEN is_live THEN signed END,
	CASE WHEN is_live THEN trib.rule_source(parts) END,
	version,
	extract(epoch FROM starts_at)::int8,
	(extract(epoch FROM coalesce(effective_at, published_at)) * 1000)::int8,
	parts IS NOT NULL,
	proposal IS NULL AND NOT is_recovered
FROM (
	SELECT *, version >= (
		SELECT coalesce(max(version), 0)
		FROM trib.rule_set
		WHERE starts_at IS NULL OR effective_at < now() - interval '2 days'
	) AS is_live
	FROM trib.rule_set
) r
ORDER BY version

-- name: rule_rows_one(version)
-- The first two of those columns, for one version.
SELECT signed, trib.rule_source(parts)
FROM trib.rule_set
WHERE version = @version::bigint
