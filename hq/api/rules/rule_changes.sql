-- name: list_in_parts(parts)
-- The list of changes that these stored parts make, or null if one is missing.
SELECT trib.join_parts(decode(@parts::text, 'hex'))

-- name: store_list(hash, list)
INSERT INTO trib.rule_change (list, n, object, change)
SELECT @hash::text, c.n,
	trib.changed_object(c.change->>'sku', c.change->>'section', c.change->>'id', c.change->>'setting'), c.change
FROM json_array_elements(@list::json) WITH ORDINALITY c(change, n)
ON CONFLICT DO NOTHING

-- name: list_rule_changes(sku, section, id, setting, cursor, limit)
-- A page of the proposals that have changes of one object, newest first, each with only those changes.
WITH lists AS (
	SELECT list, jsonb_agg(change::jsonb ORDER BY n) AS changes
	FROM trib.rule_change
	WHERE object = trib.changed_object(@sku::text, @section::text, @id::text, @setting::text)
	GROUP BY list
)
SELECT p.id, jsonb_strip_nulls(jsonb_build_object(
		'id', p.id, 'subject', jsonb_build_object('kind', p.kind, 'id', p.subject), 'action', p.action,
		'reason', p.reason, 'by', p.proposed_by, 'at', trib.rfc3339(p.proposed_at), 'state', p.state,
		'decided_by', p.decided_by, 'decided_at', trib.rfc3339(p.decided_at),
		'outcome', p.outcome - 'conflict'
	)) || jsonb_build_object(
		'rule_changes', l.changes, 'names', trib.names_in(l.changes, '{article, category, tier, account_type}')
	)
FROM lists l
JOIN trib.proposal p ON p.kind = 'rule_changes' AND p.subject = l.list
WHERE @cursor::int8 = 0 OR p.id < @cursor::int8
ORDER BY p.id DESC
LIMIT @limit::int4
