-- name: show_calendar(store, now)
SELECT crm.calendar_json(@store, @now::timestamptz),
	CASE WHEN NOT crm.has_premises(@store) THEN 'no_such_store' END AS error

-- name: save_calendar(store, request_body, now)
SELECT answer, error FROM crm.save_calendar(@store, @request_body::jsonb, @now::timestamptz)

-- name: list_day(store, day, now)
-- A store's appointments on a day, which is today if @day is null.
SELECT jsonb_build_object('items', ARRAY(
	SELECT crm.appointment_json(a)
	FROM coalesce(@day::date, @now::timestamptz::date) day
	JOIN crm.appointment a ON a.store = @store AND a.starts_at >= day AND a.starts_at < day + 1
	ORDER BY a.starts_at, a.id
))

-- name: list_of_member(account)
-- A member's latest 1,000 appointments, the latest first.
SELECT jsonb_build_object('items', ARRAY(
	SELECT crm.appointment_json(a)
	FROM crm.appointment a
	WHERE a.account = ANY ((SELECT book.kin(@account::uuid))::uuid[])
	ORDER BY a.starts_at DESC, a.id
	LIMIT 1000
))

-- name: book_appointment(account, request_body, caller, now)
SELECT answer, error FROM crm.book(@account::uuid, @request_body::jsonb, @caller, @now::timestamptz)

-- name: mark(id, state, note, caller, now)
SELECT answer, error
FROM crm.mark(@id, @state, NULL, NULL, decode(@note, 'hex'), @caller, @now::timestamptz)
WHERE error IS DISTINCT FROM 'not_found'

-- name: lift_flag(account, caller)
-- No row: the follower does not know the account.
SELECT json_build_object('account', crm.format_account(m.account), 'has_no_show_flag', false)
FROM crm.member m, crm.lift_flag(@account::uuid, @caller)
WHERE m.account = (SELECT book.remaining_account(@account::uuid))
