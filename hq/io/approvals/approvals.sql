-- name: change_quota(terms, reason)
-- Carries out a proposal about a quota, and returns the outcome.
SELECT jsonb_build_object('changed', trib.change_quota(@terms::jsonb, @reason))

-- name: add_employee(proposal, terms, now_ms)
SELECT trib.add_proposed_employee(@proposal::int8, @terms::jsonb, @now_ms::int8)

-- name: published(version, proposal)
-- The outcome of a proposal whose version of the rules exists already. Either HQ published it before a restart, or
-- somebody else took the number. There is no row if the version is still free.
SELECT CASE
	WHEN r.reason = p.reason AND r.published_at >= p.decided_at THEN jsonb_build_object('version', r.version)
	ELSE jsonb_build_object('why', 'other_rules_published')
END
FROM trib.rule_set r, trib.proposal p
WHERE r.version = @version::int8 AND p.id = @proposal::int8

-- name: change_list(list, proposal)
-- columns: outcome, list
-- The outcome of a proposal of changes if HQ has published them before a restart, and otherwise null; and its list.
SELECT (
		SELECT jsonb_build_object('version', version)
		FROM trib.rule_set
		WHERE proposal = @proposal::int8
		ORDER BY version
		LIMIT 1
	),
	'[' || coalesce(string_agg(change::text, ',' ORDER BY n), '') || ']'
FROM trib.rule_change
WHERE list = @list::text

-- name: repeated(subject, _, kind, terms, reason, proposed_by)
-- The obstacle to an adjustment; see proposal_kind.obstacle_sql. A user who got no answer will try again, and must not
-- adjust the balance twice.
SELECT (
	SELECT 'already_done'
	FROM trib.proposal
	WHERE (kind, subject, terms, reason, proposed_by) = (@kind, @subject, @terms::jsonb, @reason, @proposed_by)
		AND state = 'approved' AND outcome->'why' IS NULL AND decided_at > now() - interval '7 days'
	LIMIT 1
)
