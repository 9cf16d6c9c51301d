-- include: hq/io/approvals/proposal_mac.sql

-- fragment: RULE_SOURCE
-- The source of a row that has `source` and `parts`, as bytea.
CASE WHEN parts IS NULL THEN convert_to(source, 'UTF8') ELSE trib.rule_source(parts) END

-- name: rules(version)
-- columns: version, name, reason, published, starts, source
-- One rule set, with its source. Without @version: the newest rule sets, without their sources.
SELECT version, name, reason, trib.rfc3339(published_at), to_char(starts_at, 'YYYY-MM-DD"T"HH24:MI'),
	CASE WHEN @version::bigint IS NOT NULL THEN {RULE_SOURCE} END
FROM trib.rule_set
WHERE @version::bigint IS NULL OR version = @version::bigint
ORDER BY version DESC
LIMIT 1000;

-- name: published_source(version)
-- The source of a published rule set, as one line of base64.
SELECT json_build_object('source', replace(encode({RULE_SOURCE}, 'base64'), chr(10), ''))
FROM trib.rule_set
WHERE version = @version::bigint;

-- name: proposed_source(id)
-- columns: source, id, mac, contents
-- The source of a proposed rule set, as one line of base64.
SELECT replace(encode({RULE_SOURCE}, 'base64'), chr(10), ''), {SIGNED}
FROM (
	SELECT *, terms#>>'{source,rules}' AS source, decode(terms#>>'{source,parts}', 'base64') AS parts
	FROM trib.proposal
	WHERE id = @id::bigint AND kind = 'rules'
) p;
