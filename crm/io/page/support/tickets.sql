-- name: list_tickets(account)
-- columns: tickets, stores
-- The member's newest tickets, and the stores that a new one can be about: first those that the member knows. More
-- stores would make the page too large.
SELECT (
		SELECT jsonb_agg(jsonb_build_object(
			'id', id, 'kind', kind, 'state', state, 'opened_on', opened_at::date
		) ORDER BY id DESC)
		FROM (SELECT * FROM crm.tickets_of(@account) ORDER BY state = 'closed', id DESC LIMIT 20) t
	),
	to_jsonb(ARRAY(
		SELECT jsonb_build_object('code', s.code, 'names', s.names)
		FROM book.enrolled_stores() s
		LEFT JOIN crm.member m ON m.account = @account
		ORDER BY (s.code = m.last_store) IS NOT TRUE, (s.code = m.home_store) IS NOT TRUE, s.code
		LIMIT 300
	))

-- name: open_ticket(account, kind, store, sealed, digest, now)
-- No row: there is no such store.
SELECT crm.open_ticket(@account, @kind, nullif(@store, ''), decode(@sealed, 'hex'), @digest, @now)
WHERE @store = '' OR book.store_names(@store) IS NOT NULL

-- name: open_requests(accounts, kind, now)
SELECT crm.open_ticket(account, @kind, NULL, NULL, NULL, @now) FROM unnest(@accounts::uuid[]) account

-- name: ticket(account, id)
-- Members do not see the names of users.
SELECT jsonb_build_object(
	'id', t.id, 'kind', t.kind, 'state', t.state, 'store_names', book.store_names(t.store), 'payment', t.payment,
	'messages', ARRAY(
		SELECT jsonb_build_object(
			'at', to_char(m.at, 'YYYY-MM-DD HH24:MI'), 'is_own', m.author IS NULL,
			'text', encode(m.text, 'hex')
		)
		FROM crm.ticket_message m
		WHERE m.ticket = t.id
		ORDER BY m.id
	)
)
FROM crm.tickets_of(@account) t
WHERE t.id = @id::int8

-- name: add_message(account, id, sealed, digest, now)
SELECT crm.add_ticket_message(id, NULL, decode(@sealed, 'hex'), @digest, @now)
FROM crm.tickets_of(@account)
WHERE id = @id::int8
