-- name: show_calendar(store, now)
SELECT crm.calendar_json(@store, @now::timestamptz),
	CASE WHEN NOT crm.has_premises(@store) THEN 'no_such_store' END AS error

-- name: save_calendar(store, request_body, now)
SELECT answer, error FROM crm.save_calendar(@store, @request_body::jsonb, @now::timestamptz)

-- name: list_day(store, day, now)
-- A store's appointments and time off on a day, which is today if @day is null. The notes are still encrypted.
SELECT jsonb_build_object('items', ARRAY(
	SELECT crm.appointment_json(a) || jsonb_strip_nulls(jsonb_build_object('note', encode(a.note, 'hex')))
	FROM crm.appointments_on(@store, coalesce(@day::date, @now::timestamptz::date)) a
	ORDER BY a.starts_at, a.id
), 'resources', terms->'resources', 'services', jsonb_path_query_array(terms, '$.services.name'))
FROM coalesce((SELECT terms FROM crm.calendar WHERE store = @store), '{"resources": []}') terms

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

-- name: book_walk_in(wish, sealed, digest, caller, now)
SELECT answer, error
FROM crm.book(NULL, @wish::jsonb, @caller, @now::timestamptz, decode(@sealed, 'hex'), @digest::bytea)

-- name: add_time_off(wish, sealed, caller, now)
-- The error's subject lists what is in the way.
SELECT answer, error || coalesce(' ' || (
	SELECT string_agg(concat_ws(' ', to_char(starts_at, 'MM-DD HH24:MI'), service), ', ') FROM unnest(in_the_way)
), '') AS error
FROM crm.add_time_off(@wish::jsonb, decode(@sealed, 'hex'), @caller, @now::timestamptz)

-- name: mark(id, state, note, caller, now)
SELECT answer, error
FROM crm.mark(@id, @state, NULL, NULL, decode(@note, 'hex'), @caller, @now::timestamptz)
WHERE error IS DISTINCT FROM 'not_found'

-- name: lift_flag(account, caller)
-- No row: the follower does not know the account.
SELECT json_build_object('account', crm.format_account(m.account), 'has_no_show_flag', false)
FROM crm.member m, crm.lift_flag(@account::uuid, @caller)
WHERE m.account = (SELECT book.remaining_account(@account::uuid))
