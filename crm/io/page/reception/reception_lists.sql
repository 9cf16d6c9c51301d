-- name: list(store, list, day, id, skip, at)
SELECT crm.reception_list(@store, @list, @day::date, crm.id_of(@id), crm.id_of(@skip), @at::timestamptz)

-- name: mark(id, state, store, note, who, at, back)
-- The first column is the page that shows the appointment.
SELECT CASE @back::text
	WHEN 'table' THEN '/reception?id=' || (answer->>'id')
	ELSE concat('/reception/list?saved&id=', crm.id_of(@back::text))
END || '&day=' || (answer->>'starts_at')::timestamptz::date, error
FROM crm.mark(@id, @state, NULL, @store, decode(@note, 'hex'), @who, @at::timestamptz)

-- name: close_follow_up(id, store, who)
-- A repeated form changes nothing. The second column is an error.
WITH closed AS (
	UPDATE crm.follow_up
	SET closed_at = coalesce(closed_at, now()), closed_by = coalesce(closed_by, @who)
	WHERE id = crm.id_of(@id) AND store = @store
	RETURNING 1
)
SELECT '/reception/follow-ups?saved', CASE WHEN NOT EXISTS (SELECT FROM closed) THEN 'not_found' END
