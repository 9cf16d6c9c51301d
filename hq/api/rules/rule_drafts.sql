-- include: hq/api/rules/rules.sql

-- name: base_source(lists_of_version, lists_of_proposal, needs_stores)
-- The source of a published or proposed rule set, whose price lists a draft may use; and the stores, if it is to
-- describe a rule. Either may be null.
SELECT {RULE_SOURCE}, CASE WHEN @needs_stores::bool THEN book.offer_stores() END
FROM (SELECT) one
LEFT JOIN (
	SELECT source, parts
	FROM trib.rule_set
	WHERE version = @lists_of_version::int8
	UNION ALL
	SELECT terms#>>'{source,rules}', decode(terms#>>'{source,parts}', 'base64')
	FROM trib.proposal
	WHERE id = @lists_of_proposal::int8 AND kind IN ('rules', 'rule_changes')
) s ON true;
