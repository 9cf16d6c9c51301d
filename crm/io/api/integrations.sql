-- name: read_events(token, revoked, after, limit)
SELECT page, error FROM crm.read_events(@token, @revoked::uuid[], nullif(@after::bigint, 0), @limit::int)

-- name: list_readers(revoked)
SELECT json_build_object('items', coalesce(json_agg(crm.reader_json(r) ORDER BY r.name), '[]'))
FROM crm.reader r
WHERE r.id <> ALL (@revoked::uuid[])

-- name: add_reader(name, token_hash, caller)
WITH added AS (
	INSERT INTO crm.reader AS r (name, token_hash, added_by)
	VALUES (@name, decode(@token_hash, 'hex'), @caller)
	ON CONFLICT (name) DO NOTHING
	RETURNING crm.reader_json(r) AS answer
)
SELECT (SELECT answer FROM added), CASE WHEN NOT EXISTS (SELECT FROM added) THEN 'name_taken' END AS error

-- name: find_reader(name)
SELECT id FROM crm.reader WHERE name = @name

-- name: find_webhook(name)
SELECT id FROM crm.webhook WHERE name = @name

-- name: remove_integration(id)
WITH reader AS (DELETE FROM crm.reader WHERE id = @id::uuid),
webhook AS (DELETE FROM crm.webhook WHERE id = @id::uuid)
SELECT json_build_object('state', 'removed')

-- name: list_webhooks(revoked)
SELECT json_build_object('items', coalesce(json_agg(crm.webhook_json(w) ORDER BY w.name), '[]'))
FROM crm.webhook w
WHERE w.id <> ALL (@revoked::uuid[])

-- name: add_webhook(name, url, types, caller)
-- A new endpoint gets the events from now on. A chain may have 20 endpoints.
WITH added AS (
	INSERT INTO crm.webhook AS w (name, url, types, after, added_by)
	SELECT @name, @url, ARRAY(SELECT json_array_elements_text(@types::json)), no, @caller
	FROM crm.event_head
	WHERE (SELECT count(*) FROM crm.webhook) < 20
	ON CONFLICT (name) DO NOTHING
	RETURNING crm.webhook_json(w) AS answer, w.salt
)
SELECT a.answer,
	CASE
		WHEN a.answer IS NOT NULL THEN NULL
		WHEN EXISTS (SELECT FROM crm.webhook WHERE name = @name) THEN 'name_taken'
		ELSE 'too_many_webhooks'
	END AS error,
	a.salt
FROM (SELECT) always
LEFT JOIN added a ON true

-- name: rotate_secret(name, overlap_hours)
UPDATE crm.webhook w
SET salt = gen_random_uuid(), old_salt = salt, old_until = now() + @overlap_hours::int * interval '1 hour'
WHERE name = @name
RETURNING crm.webhook_json(w), salt

-- name: replay_webhook(name, from)
-- `from` is a time of the chain. The cursor never moves ahead, so events that are not queued yet stay due.
WITH wanted AS (
	SELECT (extract(epoch FROM @from::timestamp::timestamptz) * 1000000)::bigint - 1 AS after
),
replayed AS (
	UPDATE crm.webhook w
	SET after = least(w.after, wanted.after), replays = replays + 1, state = 'enabled', failures = 0,
		failing_since = NULL, resume_at = '-infinity'
	FROM wanted
	WHERE name = @name AND wanted.after >= crm.oldest_event_no() AND @from::timestamp <= localtimestamp
	RETURNING crm.webhook_json(w) AS answer
)
SELECT (SELECT answer FROM replayed),
	CASE WHEN NOT EXISTS (SELECT FROM replayed) THEN 'replay_out_of_range' END AS error
FROM crm.webhook
WHERE name = @name

-- name: list_deliveries(name, state, limit)
-- The latest deliveries of each state are found by index. `state` may be null.
SELECT json_build_object('items', (
	SELECT coalesce(json_agg(item ORDER BY id DESC), '[]')
	FROM (
		SELECT o.id, o.item
		FROM unnest(ARRAY['queued', 'sending', 'sent', 'failed']) s(state)
		CROSS JOIN LATERAL (
			SELECT o.id, crm.delivery_json(o) AS item
			FROM crm.outbox o
			WHERE o.webhook = w.id AND o.state = s.state
			ORDER BY o.due_at DESC
			LIMIT @limit::int
		) o
		WHERE @state::text IS NULL OR s.state = @state
		ORDER BY o.id DESC
		LIMIT @limit::int
	) latest
))
FROM crm.webhook w
WHERE w.name = @name
