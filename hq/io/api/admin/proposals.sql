-- include: hq/io/db/fragments.sql

-- fragment: PROPOSAL
-- The row `p` of trib.proposal as JSON, without the source of proposed rules.
p.terms - 'source' || jsonb_strip_nulls(jsonb_build_object(
	'id', p.id,
	'subject', jsonb_build_object('kind', p.kind, 'id', p.subject),
	'action', p.action,
	'reason', p.reason, 'by', p.proposed_by, 'at', trib.rfc3339(p.proposed_at),
	'state', p.state,
	'decided_by', p.decided_by, 'decided_at', trib.rfc3339(p.decided_at),
	'from', p.proposed_from, 'decided_from', p.decided_from,
	'decided_reason', p.decided_reason,
	'outcome', p.outcome
))

-- name: show_proposal(id)
-- columns: kind, item
-- One proposal. Its kind determines which rights the caller needs.
SELECT kind, {PROPOSAL}
FROM trib.proposal p
WHERE id = @id::int8;

-- name: list_proposals(cursor, limit, visible_kinds, kind, state)
-- A page of the proposals in a state, oldest first. @visible_kinds has names with spaces between them.
SELECT id, {PROPOSAL}
FROM trib.proposal p
WHERE id > @cursor::int8
	AND kind = ANY (string_to_array(@visible_kinds, ' '))
	AND coalesce(@state, 'waiting') IN ('all', state)
	AND kind = coalesce(@kind, kind)
ORDER BY id
LIMIT @limit::int4;

-- name: list_decided(cursor, limit, visible_kinds, kind)
-- A page of the decided proposals. The latest decision comes first. The cursor is a proposal's id here too.
SELECT id, {PROPOSAL}
FROM (
	SELECT *
	FROM trib.proposal
	WHERE state <> 'waiting'
		AND kind = ANY (string_to_array(@visible_kinds, ' '))
		AND kind = coalesce(@kind, kind)
		AND (
			@cursor::int8 = 0
			OR (decided_at, id) < (SELECT decided_at, id FROM trib.proposal WHERE id = @cursor::int8)
		)
	ORDER BY decided_at DESC, id DESC
	LIMIT @limit::int4
) p
ORDER BY decided_at DESC, id DESC;

-- name: propose(subject, action, kind, terms, reason, user, address, is_alone)
-- columns: obstacle_code, id, is_alone
-- Makes a proposal. With @is_alone it is approved at once. A repeated request gets the proposal that it has made. `id`
-- is null if there is an obstacle, or another proposal for the subject.
WITH o(code) AS (
	SELECT NULL -- propose() replaces this query by the kind's `obstacle_sql`, which uses the same parameters
), i AS (
	INSERT INTO trib.proposal (
		subject, action, kind, terms, reason, proposed_by, proposed_from, is_alone,
		state, decided_by, decided_at
	)
	SELECT @subject, @action, @kind, @terms::jsonb, @reason, @user::text, @address, @is_alone::bool,
		CASE WHEN @is_alone THEN 'approved' ELSE 'waiting' END,
		CASE WHEN @is_alone THEN @user END,
		CASE WHEN @is_alone THEN now() END
	FROM o, {DURABLY}
	WHERE o.code IS NULL
	ON CONFLICT DO NOTHING
	RETURNING id
)
SELECT o.code, (
	SELECT id FROM i
	UNION ALL
	SELECT id
	FROM trib.proposal
	WHERE (subject, action, kind, terms, reason, proposed_by, state)
		= (@subject, @action, @kind, @terms::jsonb, @reason, @user, 'waiting')
), @is_alone
FROM o;

-- name: decide(id, state, user, reason, address, approvable_kinds)
-- columns: is_done, was_waiting, is_own
-- Approves or rejects a waiting proposal. Users may only reject their own proposals. They may decide those of others
-- if @approvable_kinds names the kind.
WITH u AS (
	UPDATE trib.proposal
	SET state = @state, decided_by = @user, decided_at = now(), decided_reason = @reason, decided_from = @address
	FROM {DURABLY}
	WHERE id = @id::int8 AND state = 'waiting' AND CASE proposed_by
		WHEN @user THEN @state = 'rejected'
		ELSE kind = ANY (string_to_array(@approvable_kinds, ' '))
	END
	RETURNING 1
)
SELECT EXISTS (SELECT FROM u), state = 'waiting', proposed_by = @user
FROM trib.proposal
WHERE id = @id::int8;
