-- include: hq/io/approvals/proposal_mac.sql

-- name: withdraw_proposals(users)
-- Ends the waiting proposals of disabled users. @users is a JSON array of their names.
UPDATE trib.proposal
SET state = 'expired', decided_at = now(), outcome = '{"why": "proposer_disabled"}'
FROM {DURABLY}
WHERE state = 'waiting' AND @users::jsonb ? proposed_by

-- name: approved(skipped)
-- The oldest approved proposal that is not carried out yet. @skipped has ids with spaces between them.
SELECT {SIGNED}
FROM trib.proposal p
WHERE state = 'approved' AND outcome IS NULL AND id::text <> ALL (string_to_array(@skipped, ' '))
ORDER BY decided_at
LIMIT 1

-- name: record_outcome(proposal, outcome)
UPDATE trib.proposal
SET outcome = @outcome::jsonb
FROM {DURABLY}
WHERE id = @proposal::int8
