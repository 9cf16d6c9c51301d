-- include: hq/api/rules/rules.sql

-- name: base_source(lists_of_version, lists_of_proposal)
-- The source of a published or proposed rule set, whose price lists a draft may use.
SELECT {RULE_SOURCE}
FROM (
	SELECT source, parts
	FROM trib.rule_set
	WHERE version = @lists_of_version::int8
	UNION ALL
	SELECT terms#>>'{source,rules}', decode(terms#>>'{source,parts}', 'base64')
	FROM trib.proposal
	WHERE id = @lists_of_proposal::int8 AND kind IN ('rules', 'rule_changes')
) s;
