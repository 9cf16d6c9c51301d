-- name: show_status(version)
-- `queued` and `sending` count the outbox's messages and webhook deliveries.
SELECT json_build_object(
	'version', @version::text,
	'queued', count(*) FILTER (WHERE state = 'queued'),
	'sending', count(*) FILTER (WHERE state = 'sending')
)
FROM crm.outbox
WHERE state IN ('queued', 'sending')
