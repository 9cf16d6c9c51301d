-- include: hq/io/db/fragments.sql

-- name: approved
-- columns: kind, id, subject, action, reason, proposed_by, decided_by, terms
-- The oldest approved proposal that is not carried out yet.
SELECT kind, id, subject, action, reason, proposed_by, decided_by, terms
FROM trib.proposal
WHERE state = 'approved' AND outcome IS NULL
ORDER BY decided_at
LIMIT 1

-- name: record_outcome(proposal, outcome)
UPDATE trib.proposal
SET outcome = @outcome::jsonb
FROM {DURABLY}
WHERE id = @proposal::int8
