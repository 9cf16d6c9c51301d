-- include: hq/io/approvals/proposal_mac.sql

-- fragment: RULE_SOURCE
-- The source of a row that has `source` and `parts`, as bytea.
CASE WHEN parts IS NULL THEN convert_to(source, 'UTF8') ELSE trib.rule_source(parts) END

-- name: rules(version)
-- columns: version, name, reason, published, starts, source, proposal, proposed_by, approved_by
-- One rule set, with its source and the proposal that has made it.
-- Without @version: the newest rule sets, without their sources.
SELECT version, name, r.reason, trib.rfc3339(published_at), to_char(starts_at, 'YYYY-MM-DD"T"HH24:MI'),
	CASE WHEN @version::bigint IS NOT NULL THEN {RULE_SOURCE} END,
	p.id AS proposal, p.proposed_by, p.decided_by AS approved_by
FROM trib.rule_set r
LEFT JOIN LATERAL (
	SELECT id, proposed_by, decided_by FROM trib.proposal WHERE id = r.proposal
	UNION ALL
	SELECT id, proposed_by, decided_by
	FROM trib.proposal
	WHERE kind = 'rules' AND subject = r.version::text AND outcome->>'version' = subject
	LIMIT 1
) p ON true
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
	WHERE id = @id::bigint AND kind IN ('rules', 'rule_changes')
) p;

-- name: store_offers
-- The rules in force that apply at a store which the user sees. They name no other store or region, and lack what only
-- HQ needs: budgets, who bears the cost, and how coupons are issued.
WITH in_force AS MATERIALIZED (
	SELECT trib.rule_file(parts) AS file
	FROM trib.rule_set
	WHERE coalesce(effective_at <= now(), true)
	ORDER BY version DESC
	LIMIT 1
),
own AS MATERIALIZED (SELECT code, region FROM trib.store WHERE store > 0),
offers AS (
	SELECT section, r.n, r.rule - '{budget, bearer, issue, stores, regions}'::text[] || CASE
		WHEN r.rule->>'stores' IS NULL AND r.rule->>'regions' IS NULL THEN '{}'
		WHEN r.rule->>'stores' IS NULL THEN jsonb_build_object('regions', applies.regions)
		ELSE jsonb_build_object('stores', applies.codes)
	END AS rule
	FROM in_force
	CROSS JOIN unnest(ARRAY[
		'promotions', 'prices', 'top_ups', 'points', 'points_pay', 'points_expiry', 'tiers', 'packages',
		'memberships', 'account_types'
	]) section
	CROSS JOIN jsonb_path_query(file->section, '$[*] ? (@.type() == "object")') WITH ORDINALITY r(rule, n)
	CROSS JOIN LATERAL (
		SELECT jsonb_agg(code ORDER BY code) AS codes, jsonb_agg(DISTINCT region) AS regions
		FROM own
		WHERE (r.rule->>'stores' IS NOT NULL OR r.rule->>'regions' IS NOT NULL)
			AND coalesce(nullif(r.rule->'stores', 'null') ? code, true)
			AND coalesce(
				nullif(r.rule->'regions', 'null') @> to_jsonb(region)
					OR r.rule->'regions' ? region::text,
				true
			)
	) applies
	WHERE applies.codes IS NOT NULL OR r.rule->>'stores' IS NULL AND r.rule->>'regions' IS NULL
)
SELECT jsonb_build_object(
	'as_of', trib.rfc3339(now()),
	'rules', (
		SELECT coalesce(jsonb_object_agg(section, rules), '{}')
		FROM (SELECT section, jsonb_agg(rule ORDER BY n) AS rules FROM offers GROUP BY section) s
	),
	'names', trib.names_in((SELECT jsonb_agg(rule) FROM offers), '{article, category}')
);
