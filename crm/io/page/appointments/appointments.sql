-- name: list(account, at)
-- A member's latest 20 appointments, with the open ones first.
WITH latest AS (
	SELECT a.store, a.starts_at, a.state = 'booked' AND a.ends_at > @at::timestamptz AS is_open,
		crm.appointment_view(a, @at::timestamptz) AS item
	FROM crm.appointment a
	WHERE a.account = ANY ((SELECT book.kin(@account::uuid))::uuid[])
	ORDER BY is_open DESC, a.starts_at DESC
	LIMIT 20
)
SELECT jsonb_build_object(
	'items', jsonb_agg(item ORDER BY CASE WHEN is_open THEN starts_at END, starts_at DESC),
	'store_names', crm.names_of_stores(array_agg(store))
)
FROM latest

-- name: offer(account, wish, at)
SELECT answer, error FROM crm.offer(@account::uuid, @wish::jsonb, NULL, @at::timestamptz)

-- name: book(account, wish, at)
SELECT answer, error FROM crm.book(@account::uuid, @wish::jsonb, NULL, @at::timestamptz)

-- name: cancel(account, wish, at)
SELECT answer, error
FROM crm.mark(@wish::jsonb->>'id', 'cancelled', @account::uuid, NULL, NULL, NULL, @at::timestamptz)
