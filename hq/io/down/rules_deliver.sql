-- name: lacking(store, incarnation, version, n_parts)
-- columns: signed_or_part, is_part
-- The signed rule set, and then up to @n_parts of its parts that the store's down log does not have yet. One more row
-- says that more parts are lacking. `OFFSET 0` keeps the subquery one lookup for each part.
SELECT signed, 0
FROM trib.rule_set
WHERE version = @version::bigint
UNION ALL
SELECT (SELECT bytes FROM trib.rule_part p WHERE p.hash = l.hash), 1
FROM (
	SELECT DISTINCT n.hash
	FROM trib.rule_set r, trib.part_names(r.parts || trib.join_parts(r.parts)) n
	WHERE r.version = @version::bigint AND NOT EXISTS (
		SELECT
		FROM trib.down_log d
		WHERE d.store = @store::int AND d.incarnation = @incarnation::int AND d.part = n.hash
		OFFSET 0
	)
	LIMIT @n_parts::int + 1
) l
ORDER BY 2
