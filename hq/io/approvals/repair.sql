-- include: hq/io/approvals/exceptions.sql

-- name: next(exception, through)
-- columns: exception, store, incarnation, seq, account, blocked, reason, bytes, held
-- The next quarantined entry that a proposal about @exception books. @through is its term of that name, or 0.
SELECT {REPAIR_COLUMNS}
{REPAIR_FROM}
WHERE e.id = (SELECT trib.next_to_repair(@exception::int8, @through::int8))

-- name: outcome(proposal, failed_exception, reason, detail)
-- The proposal's outcome. If an exception's entry still fails, its evidence gets the new reason and detail.
WITH f AS (
	UPDATE trib.exception
	SET evidence = evidence || jsonb_build_object('reason', @reason::text, 'detail', @detail::text)
	WHERE id = @failed_exception::int8
)
SELECT jsonb_strip_nulls(jsonb_build_object(
	'closed', count(*),
	'written_off', coalesce(sum(written_off), 0),
	'stopped_at', @failed_exception::int8,
	'why', @detail::text
))
FROM trib.exception
WHERE closed_by = @proposal::int8
