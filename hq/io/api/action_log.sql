-- name: begin_action(who, address, call, reason, key, fingerprint)
-- columns: action, is_same, status, answer
-- Logs a request. If its Idempotency-Key is known, `action` is null, and the rest describes the earlier request.
SELECT *
FROM trib.begin_action(@who, @address, @call, @reason, @key, @fingerprint);

-- name: list_actions(cursor, limit, user, days)
-- A page of the audit log of the last @days days. Without @user, it has the requests of all users.
SELECT id, json_build_object(
	'id', id,
	'at', trib.rfc3339(at),
	'by', who, 'from', address,
	'call', call, 'status', status,
	'reason', reason,
	'request', request
)
FROM trib.action
LEFT JOIN trib.action_end USING (id)
WHERE id > @cursor::int8
	AND (@user::text IS NULL OR who = @user)
	AND at > now() - @days::int4 * interval '1 day'
ORDER BY id
LIMIT @limit::int4;
