-- name: open_entries_lost(store, incarnation, entries, messages)
-- Opens the exception unless the incarnation has an open one. A store can lose entries of several hosts in one restore.
-- A former relay shows an abandoned branch each time that it links, so the same loss is not reported again.
-- Its messages begin with '?'. It may be a mere claim, and so hides no other loss.
-- The commit waits for the server's disk, and for no standby.
INSERT INTO trib.exception (kind, store, evidence)
SELECT 'entries_lost', @store::int4,
	jsonb_build_object('incarnation', @incarnation::int4, 'entries', @entries::text, 'messages', @messages::text)
FROM set_config('synchronous_commit', 'local', true)
WHERE NOT EXISTS (
	SELECT FROM trib.exception
	WHERE kind = 'entries_lost' AND store = @store::int4
		AND evidence->'incarnation' = to_jsonb(@incarnation::int4)
		AND (state = 'open' AND (evidence->>'messages' LIKE '?%') = (@messages::text LIKE '?%')
			OR evidence->>'entries' = @entries::text AND evidence->>'messages' = @messages::text)
)

-- name: save_recovery(state)
-- `state` has four numbers, then n holders, and then their n pruned seqs. See describe() in recovery_job.c.
SELECT trib.save_recovery(s[1]::int4, s[2] = 1, s[3]::int4, s[5:4 + n]::int4[], s[5 + n:], s[4] = 1)
FROM (SELECT @state::int8[] AS s, (cardinality(@state::int8[]) - 4) / 2 AS n) x
