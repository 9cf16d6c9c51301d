-- include: hq/io/db/fragments.sql

-- fragment: IS_OPEN
-- Whether the row `p` of trib.proposal must be verified. It names the states that have ended, so that a row cannot
-- escape by looking like a waiting one in a form that HQ never writes, such as with an outcome.
(p.state IN ('rejected', 'expired') OR p.state = 'approved' AND p.outcome IS NOT NULL) IS NOT TRUE

-- fragment: SIGNED
-- Three columns of the row `p` of trib.proposal: its id, its MAC, and the contents that the MAC covers. The last is
-- null if the proposal has ended.
p.id, p.mac, CASE WHEN {IS_OPEN} THEN jsonb_build_object(
	'id', p.id::text, 'at', extract(epoch FROM p.proposed_at)::text,
	'kind', p.kind, 'subject', p.subject, 'action', p.action, 'terms', p.terms, 'reason', p.reason,
	'proposed_by', p.proposed_by, 'approved_by', CASE p.state WHEN 'approved' THEN p.decided_by END
) END

-- name: open_proposals
SELECT {SIGNED}
FROM trib.proposal p
WHERE state IN ('waiting', 'approved') AND outcome IS NULL

-- name: cancel_forged(id, mac)
-- Ends a proposal that failed its verification, and opens an exception. It changes nothing if HQ has signed the row
-- since it was read.
WITH ended AS (
	UPDATE trib.proposal p
	SET state = CASE state WHEN 'approved' THEN state ELSE 'expired' END,
		decided_at = coalesce(decided_at, now()),
		outcome = '{"why": "proposal_forged"}'
	FROM {DURABLY}
	WHERE id = @id::int8 AND mac IS NOT DISTINCT FROM @mac::text AND {IS_OPEN}
	RETURNING id, kind, subject, action, proposed_by, decided_by
)
INSERT INTO trib.exception (kind, store, evidence)
SELECT 'proposal_forged', 0, jsonb_strip_nulls(jsonb_build_object(
	'proposal', id, 'action', action, 'subject', concat_ws(' ', kind, subject),
	'by', proposed_by, 'decided_by', decided_by
))
FROM ended
