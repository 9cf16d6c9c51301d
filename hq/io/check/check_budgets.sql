-- name: unsummed
-- columns: store, incarnation, from_seq, is_repaired
-- The entries that the reports' sums lack: one that was repaired, or else all from this one on.
SELECT store, incarnation, from_seq, is_repaired
FROM trib.report_backlog

-- name: uses(store %d)
-- columns: is_month, day, item, count, amount
-- What a store has used of budgets, by the reports' sums.
SELECT period = 'month', day, item, n1 AS count, n2 AS amount
FROM trib.report_sum
WHERE topic = 'budget' AND period IN ('day', 'month') AND store = @store

-- name: wrong_budgets
-- columns: version, rule, expected, found
-- The rows of trib.rule_budget that differ from their rule file. Rule sets that the database has lost are left out.
WITH expected AS (
	SELECT b.version, b.rule, to_jsonb(b) AS budget
	FROM trib.rule_set s, trib.budgets_of(s.version, s.parts) b
),
found AS (
	SELECT version, rule, to_jsonb(b) AS budget
	FROM trib.rule_budget b
)
SELECT version, rule, coalesce(e.budget::text, 'nothing'), coalesce(f.budget::text, 'nothing')
FROM expected e
FULL JOIN found f USING (version, rule)
JOIN trib.rule_set s USING (version)
WHERE CASE WHEN e.budget IS DISTINCT FROM f.budget THEN s.parts IS NULL OR trib.rule_source(s.parts) IS NOT NULL END
