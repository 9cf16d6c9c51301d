-- include: hq/io/db/fragments.sql

-- name: list_quotas(quota, store, user, cursor, limit)
-- columns: answer, error
-- A page of `GET /v1/quotas`. Without a filter it has the chain's limit of each quota, with the highest use under
-- that limit, and the limits of single stores and users. With a filter it has each store or user that matches. A user
-- who sees only some regions gets no quotas of users.
WITH quotas AS (
	SELECT *
	FROM trib.quota
	WHERE quota = coalesce(@quota::text, quota) AND (scope = 'store' OR trib.sees_chain())
		AND (@store::text IS NULL OR scope = 'store') AND (@user::text IS NULL OR scope = 'user')
), subjects AS (
	SELECT 'store' AS scope, code AS subject, store AS node
	FROM trib.store
	WHERE store > 0 AND (code = @store OR @store IS NULL AND state <> 'closed')
	UNION ALL
	-- This connection may not read the table of users.
	SELECT 'user', subject, NULL
	FROM (
		SELECT subject FROM trib.quota_use WHERE scope = 'user' AND at > now() - interval '1 day'
		UNION
		SELECT subject FROM trib.quota_setting WHERE scope = 'user' AND subject <> ''
		UNION
		SELECT @user
	) u
	WHERE subject = coalesce(@user, subject)
), own_limits AS MATERIALIZED (
	SELECT q.quota, q.scope, s.subject
	FROM quotas q
	JOIN (SELECT DISTINCT scope, subject FROM trib.quota_setting WHERE subject <> '') s ON s.scope = q.scope,
		trib.quota_in_force(q.quota, q.scope, s.subject) f
	WHERE f.subject = s.subject
), listed AS (
	SELECT position, quota, scope, '' AS subject, -1 AS node
	FROM quotas
	WHERE @store IS NULL AND @user IS NULL
	UNION ALL
	SELECT q.position, q.quota, q.scope, s.subject, s.node
	FROM quotas q
	JOIN subjects s ON s.scope = q.scope
	WHERE coalesce(@quota, @store, @user) IS NOT NULL OR (q.quota, q.scope, s.subject) IN (TABLE own_limits)
), page AS (
	SELECT * FROM listed ORDER BY position, subject, scope OFFSET @cursor::int8 LIMIT @limit::int4
), shown AS (
	SELECT p.quota, p.scope, p.subject, f.subject AS set_for, f.most, f.until,
		CASE
			WHEN h.subject IS NULL THEN trib.quota_used(p.quota, p.scope, p.subject, p.node)
			ELSE h.used
		END AS used,
		CASE WHEN h.used > 0 THEN h.subject END AS used_by
	FROM page p
	CROSS JOIN trib.quota_in_force(p.quota, p.scope, p.subject) f
	-- h: for the chain's limit, the highest use under it.
	LEFT JOIN LATERAL (
		SELECT s.subject, trib.quota_used(p.quota, p.scope, s.subject, s.node) AS used
		FROM subjects s
		WHERE p.subject = '' AND s.scope = p.scope
			AND (p.quota, s.scope, s.subject) NOT IN (TABLE own_limits)
		ORDER BY used DESC, s.subject
		LIMIT 1
	) h ON true
)
SELECT json_build_object(
	'as_of', trib.rfc3339(now()),
	'next', (SELECT (@cursor + count(*))::text FROM page HAVING count(*) = @limit),
	'items', (
		SELECT coalesce(json_agg(
			jsonb_build_object('limit', s.most, 'used', s.used) || jsonb_strip_nulls(jsonb_build_object(
				'quota', q.quota, 'scope', q.scope, q.scope, nullif(s.subject, ''),
				'unit', q.unit, 'period', q.period,
				-- HQ refuses to count such a change, and makes a proposal of it.
				'beyond', CASE
					WHEN q.quota IN ('small_changes', 'cancelled_packages', 'paid_by_hand')
						AND q.scope = 'user' THEN 'approval'
					ELSE q.beyond
				END,
				'set_for', CASE s.set_for
					WHEN '' THEN 'chain'
					WHEN s.subject THEN q.scope
					ELSE 'default'
				END,
				'until', s.until, 'used_by', s.used_by
			)) ORDER BY q.position, s.subject
		), '[]')
		FROM shown s
		JOIN quotas q ON q.quota = s.quota AND q.scope = s.scope
	)
), CASE
	WHEN @store IS NOT NULL AND NOT EXISTS (SELECT FROM subjects WHERE scope = 'store') THEN 'not_found store'
	WHEN NOT EXISTS (SELECT FROM quotas) THEN 'no_such_quota'
END AS error;

-- name: set_quota(terms, reason)
-- columns: error, changed
-- Changes a quota at once, where no approval is needed. There is no row if there is no such store or user.
SELECT obstacle AS error, CASE WHEN obstacle IS NULL THEN trib.change_quota(@terms::jsonb, @reason) END
FROM trib.quota_obstacle(@terms::jsonb) obstacle, {DURABLY};
