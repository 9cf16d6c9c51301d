-- name: next_work(approved, at)
-- columns: step, campaign, detail, enrolment, member
SELECT step, campaign, detail, enrolment, member FROM crm.next_campaign_work(@approved::jsonb, @at::timestamptz)

-- name: note_paused
UPDATE crm.campaigner SET must_pause = false

-- name: note_birthdays(campaign, answer, at)
-- The answer has the `day`, and the `accounts` in hex.
SELECT crm.note_birthdays(
	@campaign, (@answer::jsonb->>'day')::date, crm.texts_of(@answer::jsonb->'accounts')::uuid[], @at::timestamptz
)

-- name: note_contacts(campaign, answer, at)
SELECT crm.enrol(@campaign, @answer::jsonb, @at::timestamptz)

-- name: note_rewards(campaign, answer, at)
-- The answer has HQ's `items`, and the `ids` of their enrolments.
SELECT crm.note_rewards(
	@campaign, crm.texts_of(@answer::jsonb->'ids')::int8[], @answer::jsonb->'items', @at::timestamptz
)

-- name: note_failure(campaign, answer, at)
-- The answer is HQ's error.
SELECT crm.note_campaign_failure(@campaign, coalesce(@answer::jsonb#>>'{error,code}', 'bad_answer'), @at::timestamptz)
