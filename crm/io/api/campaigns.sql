-- name: preview_campaign(request_body, id, segment, now)
-- What the approver sees of a campaign whose terms HQ has checked, or the error that forbids it. A segment that was
-- approved before is not checked again, so its campaign can be resumed after the rules have dropped a tier.
SELECT CASE WHEN error IS NULL THEN crm.preview_campaign(@request_body::jsonb, book.day_of(@now::timestamptz)) END,
	error
FROM coalesce(crm.template_obstacle(@request_body::jsonb), (
	SELECT crm.segment_obstacle(@segment::jsonb)
	WHERE NOT EXISTS (SELECT FROM crm.campaign WHERE id = @id AND terms->'segment' = @segment::jsonb)
)) error

-- name: show_campaign(id, now)
-- The answer to `GET /v1/crm/campaigns/{id}`.
SELECT jsonb_build_object(
	'id', c.id,
	'state', CASE
		WHEN c.has_ended THEN 'ended'
		WHEN c.is_paused THEN 'paused'
		WHEN crm.is_scheduled(c, @now::timestamptz) THEN 'scheduled'
		ELSE 'running'
	END,
	'reason', CASE
		WHEN c.has_ended OR c.is_paused THEN NULL
		WHEN NOT crm.has_approved_text(c) THEN 'template_changed'
		WHEN c.lacks_coupon THEN 'lacks_coupon'
		WHEN crm.room_of(c) <= 0 AND e.due = 0 THEN 'limit_reached'
		ELSE coalesce((SELECT obstacle FROM crm.campaigner), c.obstacle)
	END,
	'searched_on', c.searched_on,
	'candidate_count', e.candidates, 'waiting_count', e.waiting, 'unreachable_count', e.unreachable,
	'control_count', e.control, 'treated_count', e.due + e.done, 'due_count', e.due, 'reward_count', c.rewards,
	'undone_count', e.undone,
	'open_referral_count', (
		SELECT count(*)
		FROM crm.joiner
		WHERE referral_due = c.id AND referral_key NOT IN (SELECT key FROM book.rewards_of(referrer, c.id))
	),
	'refusals', (
		SELECT coalesce(jsonb_agg(r ORDER BY reason), '[]')
		FROM (
			SELECT reason, count(*)
			FROM crm.enrolment
			WHERE campaign = c.id AND reason IS NOT NULL
			GROUP BY reason
		) r
	),
	'messages', (
		SELECT coalesce(jsonb_agg(m ORDER BY state, reason), '[]')
		FROM (SELECT state, reason, count(*) FROM crm.outbox WHERE campaign = c.id GROUP BY state, reason) m
	),
	'effect', crm.campaign_effect(c.id, book.day_of(@now::timestamptz))
)
FROM crm.campaign c
CROSS JOIN LATERAL (
	SELECT count(*) FILTER (WHERE state = 'candidate') AS candidates,
		count(*) FILTER (WHERE state = 'waiting') AS waiting,
		count(*) FILTER (WHERE state = 'unreachable') AS unreachable,
		count(*) FILTER (WHERE state = 'control') AS control, count(*) FILTER (WHERE state = 'due') AS due,
		count(*) FILTER (WHERE state = 'done') AS done, count(*) FILTER (WHERE is_undone) AS undone
	FROM crm.enrolment
	WHERE campaign = c.id
) e
WHERE c.id = @id
