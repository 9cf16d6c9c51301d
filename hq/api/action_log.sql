-- fragment: ACTIONS
-- The audit log of the last @days days. @user, @account and @store are filters, and may be null. An account stands for
-- all that were merged with it.
SELECT id, json_build_object(
	'id', id,
	'at', trib.rfc3339(at),
	'by', who, 'from', address,
	'call', call, 'status', status,
	'store', store,
	-- A counter's calls have the name `(STORE/STAFF)`: see CALL_COUNTER_NAME.
	'staff_name', CASE WHEN who LIKE '(%/%)' THEN (
		SELECT f.name
		FROM trib.store s
		JOIN trib.staff f ON f.store = s.store
		WHERE s.code = a.store AND a.who = format('(%s/%s)', s.code, f.staff)
	) END,
	'accounts', ARRAY(SELECT DISTINCT trib.format_account(x) FROM unnest(a.accounts || e.accounts) x),
	'reason', reason,
	'request', request
)
FROM trib.action a
LEFT JOIN trib.action_end e USING (id)
WHERE (@user::text IS NULL OR who = @user)
	AND at > now() - @days::int4 * interval '1 day'
	AND (
		@account::uuid IS NULL
		OR (a.accounts || e.accounts) && (SELECT trib.kin(@account))
	)
	AND (@store::text IS NULL OR store = @store)

-- name: check_logged_store(store)
-- Returns a row if the filter names an unknown store. The log also names stores that were removed, or whose enrolment
-- was refused, so the contract's format `store` would hide their rows.
SELECT 1
WHERE @store::text IS NOT NULL
	AND NOT EXISTS (SELECT FROM trib.store WHERE code = @store)
	AND NOT EXISTS (SELECT FROM trib.action WHERE store = @store);

-- name: list_actions(cursor, limit, user, days, account, store)
-- A page of the log, oldest first.
{ACTIONS}
	AND id > @cursor::int8
ORDER BY id
LIMIT @limit::int4;

-- name: list_newest_actions(cursor, limit, user, days, account, store)
-- The same, newest first. The first page has the cursor 0.
{ACTIONS}
	AND (@cursor::int8 = 0 OR id < @cursor::int8)
ORDER BY id DESC
LIMIT @limit::int4;
