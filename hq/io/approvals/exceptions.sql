-- include: hq/io/db/fragments.sql

-- fragment: REPAIR_COLUMNS
-- The first unbooked entry `u` behind the exception `e` of REPAIR_FROM, as repair_lacks() reads it. If the entry is the
-- exception's own, the last column is what its incarnation holds of the account.
u.exception, u.store, u.incarnation, u.seq, u.account, coalesce(u.account, u.walk_in), u.reason, j.bytes,
CASE WHEN u.exception = e.id THEN trib.held_of(u.store, u.incarnation, u.account) END

-- fragment: REPAIR_FROM
FROM trib.exception e
LEFT JOIN LATERAL trib.first_unbooked(e) u ON true
LEFT JOIN LATERAL trib.entry_at(u.store, u.incarnation, u.seq) j ON true

-- name: obstacle(subject, action)
-- Why this action on the exception @subject cannot be proposed, or null; see proposal_kind.obstacle_sql.
SELECT CASE
	WHEN u.seq IS NULL AND e.state <> 'open' OR e.closed_by IS NOT NULL THEN 'already_decided'
	WHEN @action = 'refund' THEN CASE WHEN e.kind <> 'refund_claimed' THEN 'no_claim' END
	WHEN u.seq IS NULL AND @action <> 'close' THEN 'holds_no_entry'
	WHEN u.seq IS NOT NULL AND @action = 'close' THEN 'holds_an_entry'
	WHEN @action = 'discard' AND NOT EXISTS (
		SELECT
		FROM trib.incarnation i
		WHERE i.store = u.store AND i.incarnation = u.incarnation AND i.state = 'revoked'
	) THEN 'not_revoked'
	WHEN u.exception <> e.id THEN 'not_first'
END
FROM trib.exception e
LEFT JOIN LATERAL trib.first_unbooked(e) u ON true
-- A subject that is not a number finds no row, and raises no error.
WHERE e.id = substring(@subject FROM '^[1-9][0-9]{0,17}$')::int8

-- name: close_exception(exception, proposal)
-- Closes an exception that holds no entry, and returns the proposal's outcome.
SELECT '{"closed": 1}'
FROM trib.close_exception(@exception::int8, @proposal::int8, 0), {DURABLY}
