-- fragment: SUBSCRIPTIONS
-- Each subscription `s` with its last attempt `a`, and that attempt's payment `p` while it is pending.
crm.subscription s
LEFT JOIN LATERAL (
	SELECT * FROM crm.renewal_attempt WHERE subscription = s.id ORDER BY paid_until DESC, id DESC LIMIT 1
) a ON true
LEFT JOIN crm.payment p ON p.number = a.number AND a.outcome = 'pending'

-- fragment: SUBSCRIPTION
-- A row of these as JSON. `reason` says why it has ended, or else what holds it up or why its last attempt has failed.
jsonb_build_object(
	'id', s.id, 'account', crm.format_account(s.account), 'plan', s.plan, 'method', s.method, 'amount', s.price,
	'state', s.state, 'agreed_at', crm.rfc3339(s.agreed_at), 'ended_at', crm.rfc3339(s.ended_at),
	'ended_by', s.ended_by, 'paid_until', s.paid_until, 'due_on', s.due_on, 'outcome', a.outcome,
	'attempted_at', crm.rfc3339(a.at), 'reason', coalesce(s.reason, p.reason, a.reason),
	'plan_name', book.display_name('rule', s.plan)
)

-- name: list_renewals(account, view, cursor, limit, now)
-- A page of subscriptions in the order of their ids, after the id @cursor. @account and @view may be null.
WITH page AS (
	SELECT s.id, {SUBSCRIPTION} AS item
	FROM {SUBSCRIPTIONS}
	WHERE s.id > @cursor
		AND (@account::uuid IS NULL OR s.account = ANY ((SELECT book.kin(@account::uuid))::uuid[]))
		AND CASE @view::text
			WHEN 'due' THEN s.due_on <= @now::timestamptz::date + 7 AND a.outcome IS DISTINCT FROM 'pending'
			WHEN 'paid' THEN a.outcome = 'paid'
			WHEN 'failed' THEN a.outcome IN ('failed', 'refunded') AND a.paid_until = s.paid_until
			WHEN 'pending' THEN a.outcome = 'pending'
				OR a.outcome = 'handed_over' AND a.paid_until = s.paid_until
			WHEN 'cancelled' THEN s.state = 'ended'
			ELSE true
		END
	ORDER BY s.id
	LIMIT @limit::integer
)
SELECT json_build_object(
	'items', coalesce(json_agg(item ORDER BY id), '[]'),
	'next', CASE WHEN count(*) = @limit::integer THEN max(id) END
)
FROM page

-- name: show_renewal(id)
-- No row: there is no such subscription. Its messages and attempts have the newest first.
SELECT {SUBSCRIPTION} || jsonb_build_object(
	'terms', s.terms,
	'notices', ARRAY(
		SELECT jsonb_build_object(
			'created_at', crm.rfc3339(o.created_at), 'template', o.template, 'channel', o.channel,
			'state', o.state, 'reason', o.reason, 'ended_at', crm.rfc3339(o.ended_at)
		)
		FROM crm.outbox o
		WHERE o.account = s.account AND o.template LIKE 'renewal-%' AND split_part(o.key, ':', 2) = s.id
		ORDER BY o.id DESC
	),
	'attempts', ARRAY(
		SELECT jsonb_build_object(
			'at', crm.rfc3339(x.at), 'paid_until', x.paid_until, 'amount', x.amount, 'number', x.number,
			'outcome', x.outcome,
			'reason', CASE WHEN x.id = a.id THEN coalesce(p.reason, x.reason) ELSE x.reason END
		)
		FROM crm.renewal_attempt x
		WHERE x.subscription = s.id
		ORDER BY x.id DESC
	)
)
FROM {SUBSCRIPTIONS}
WHERE s.id = @id

-- name: find_renewal(account, id)
-- No row: the account has no such subscription.
SELECT crm.ids_to_cancel(id)
FROM crm.subscription
WHERE id = @id AND account = ANY ((SELECT book.kin(@account::uuid))::uuid[])

-- name: check_renewals(days, notice_days, now)
-- One statement, so that all parts see one snapshot. The answer lists at most 1,000 differences.
WITH period AS (SELECT @now::timestamptz - @days::integer * interval '1 day' AS since),
found AS (
	SELECT d.* FROM period, crm.renewal_money_differences(since, @now::timestamptz) d
	UNION ALL
	SELECT d.* FROM period, crm.renewal_attempt_differences(since, @notice_days::integer) d
	UNION ALL
	SELECT * FROM crm.renewal_cycle_differences(@now::timestamptz, @notice_days::integer)
)
SELECT json_build_object(
	'subscription_count', (SELECT count(*) FROM crm.subscription WHERE state = 'active'),
	'attempt_count', (SELECT count(*) FROM crm.renewal_attempt, period WHERE at >= since),
	'difference_count', (SELECT count(*) FROM found),
	'differences', ARRAY(
		SELECT json_build_object(
			'kind', kind, 'account', crm.format_account(account), 'subscription', subscription,
			'number', number, 'txn', txn
		)
		FROM (SELECT * FROM found ORDER BY kind, account, number LIMIT 1000) listed
	)
)
