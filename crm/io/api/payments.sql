-- fragment: MAY_VOID
-- Whether finance may void the payment `p`.
CASE WHEN p.node > 0 AND p.state = 'paid' AND p.refunded_by IS NULL THEN book.is_fenced(p.node, p.incarnation) END

-- fragment: PAYMENT
-- The row `p` of crm.payment as JSON. The statement must have the parameter @now.
json_build_object(
	'number', p.number, 'at', to_char(p.created_at, 'YYYY-MM-DD"T"HH24:MI:SS.MSTZH:TZM'),
	'account', crm.format_account(p.account), 'gateway', p.gateway, 'amount', p.amount, 'package', p.package,
	'plan', p.plan, 'store', CASE WHEN p.node > 0 THEN p.store END,
	'order_no', CASE WHEN p.node > 0 THEN split_part(p.order_no, ' ', 1) END,
	'txn', CASE WHEN p.node > 0 THEN p.txn END,
	'state', CASE
		WHEN p.state = 'failed' THEN 'reversing'
		WHEN p.node IS NULL OR p.state NOT IN ('paid', 'credited') THEN p.state
		WHEN p.state = 'credited' THEN 'used'
		WHEN p.voided_at IS NULL THEN 'unused'
		ELSE 'refunding'
	END,
	'refusal', CASE WHEN p.node IS NOT NULL THEN crm.store_payment_reason(p) END, 'may_void', {MAY_VOID} IS TRUE,
	'paid_out', coalesce(p.paid_out, (
		SELECT sum(r.amount)
		FROM crm.refund r
		WHERE r.payment = p.number AND r.kind = 'payout' AND r.state IN ('refunded', 'paid_by_hand')
	)),
	'reason', coalesce((SELECT r.reason FROM crm.refund r WHERE r.id = p.refund_number), p.reason),
	'is_overdue', crm.is_overdue(p, @now::timestamptz), 'transaction', p.transaction,
	'refunded_by', p.refunded_by, 'package_name', book.display_name('rule', p.package),
	'plan_name', book.display_name('rule', p.plan),
	'is_refunded_by_member', p.cause IS NOT NULL AND p.refunded_by IS NULL,
	'membership', (
		SELECT json_build_object('store_credit', c.store_credit, 'merchant_refund', c.merchant_refund)
		FROM book.membership_credits(book.txn_of_payment(p), p.gateway <> 'stored_value') c
		WHERE p.plan IS NOT NULL AND p.state = 'credited'
	)
)

-- name: list_payments(account, number, only, cursor, limit, now)
-- The newest payments before the one with the number @cursor. The first four parameters may be null. @number is ours
-- or the gateway's. @only is `waiting`, `online`, `store` or `unused`.
SELECT json_build_object(
	'items', coalesce(json_agg({PAYMENT} ORDER BY p.created_at DESC, p.number DESC), '[]'),
	'next', CASE WHEN count(*) = @limit::int4 THEN (array_agg(p.number ORDER BY p.created_at, p.number))[1] END
)
FROM crm.payment p
WHERE p.number = ANY (ARRAY(
	SELECT number
	FROM crm.payment
	WHERE (@account::uuid IS NULL OR account = ANY ((SELECT book.kin(@account::uuid))::uuid[]))
		AND (@number::text IS NULL OR number = @number OR transaction = @number)
		AND CASE @only::text
			WHEN 'waiting' THEN due_at IS NOT NULL AND waits_since IS NOT NULL
				OR node IS NOT NULL AND state = 'paid' AND voided_at IS NOT NULL
			WHEN 'online' THEN node IS NULL
			WHEN 'store' THEN node IS NOT NULL
			WHEN 'unused' THEN node IS NOT NULL AND state = 'paid'
			ELSE true
		END
		AND (
			@cursor::text IS NULL
			OR (created_at, number) < (SELECT created_at, number FROM crm.payment WHERE number = @cursor)
		)
	ORDER BY created_at DESC, number DESC
	LIMIT @limit::int4
))

-- name: begin_refund(account, number, cause, caller, now)
-- columns: answer, error, line
-- No row: the account has no such payment. A repeated call changes nothing. The gateways refund for a year; after that,
-- the value would leave the card, and nothing would be paid. `line` is for the file payments, if the refund is new.
WITH allowed AS MATERIALIZED (
	SELECT number
	FROM crm.payment
	WHERE number = @number AND account = ANY ((SELECT book.kin(@account::uuid))::uuid[])
		AND created_at > @now::timestamptz - interval '360 days' AND NOT book.is_closed(account)
), begun AS (
	SELECT {PAYMENT} AS answer, crm.refund_line(p) AS line
	FROM allowed
	CROSS JOIN crm.begin_refund(allowed.number, @cause, @caller, @now::timestamptz) p
)
SELECT coalesce((SELECT answer FROM begun), {PAYMENT}) AS answer,
	CASE
		WHEN p.state IN ('created', 'paid', 'closed') THEN 'payment_not_credited'
		WHEN p.state = 'credited' AND book.is_closed(p.account) THEN 'account_closed'
		WHEN p.state = 'credited' AND p.created_at <= @now::timestamptz - interval '360 days'
			THEN 'payment_too_old'
	END AS error,
	(SELECT line FROM begun) AS line
FROM crm.payment p
WHERE number = @number AND account = ANY ((SELECT book.kin(@account::uuid))::uuid[])

-- name: void_payment(number, caller, mac, now)
-- columns: answer, error
-- Voids an unused store payment of a fenced host. If the host has voided it itself, this ends the wait for entries that
-- were lost with the host. A repeat changes nothing.
WITH voided AS (
	UPDATE crm.payment p
	SET voided_at = coalesce(voided_at, @now::timestamptz), void_seq = 0, void_mac = @mac, refunded_by = @caller
	WHERE number = @number AND {MAY_VOID}
	RETURNING {PAYMENT} AS answer
)
SELECT coalesce((SELECT answer FROM voided), {PAYMENT}) AS answer,
	CASE
		WHEN EXISTS (SELECT FROM voided) OR p.refunded_by IS NOT NULL AND p.txn IS NULL THEN NULL
		WHEN p.state = 'paid' THEN 'host_not_fenced'
		ELSE 'payment_not_unused'
	END AS error
FROM crm.payment p
WHERE number = @number AND node > 0

-- name: show_merchant_check(number)
-- The results of a merchant check's three steps. A call that has failed is repeated, so its step may still succeed.
WITH checked AS (
	SELECT p.number, p.gateway, p.merchant, p.reason AS code, crm.store_payment_reason(p) AS reason,
		r.reason AS refund_code,
		CASE
			WHEN p.transaction IS NOT NULL THEN 'ok'
			WHEN p.refusal IS NOT NULL OR p.failures > 0 OR p.state = 'closed' THEN 'failed'
			ELSE 'waiting'
		END AS charge,
		CASE
			WHEN p.voided_at IS NOT NULL THEN 'ok'
			WHEN p.failures > 0 OR p.failed_at IS NOT NULL THEN 'failed'
			ELSE 'waiting'
		END AS query,
		CASE
			WHEN r.state = 'refunded' THEN 'ok'
			WHEN r.failures > 0 OR r.state NOT IN ('new', 'requested', 'accepted') THEN 'failed'
			ELSE 'waiting'
		END AS refund
	FROM crm.payment p
	LEFT JOIN crm.refund r ON r.payment = p.number AND r.kind = 'void'
	WHERE p.number = @number AND p.node = 0
)
SELECT json_build_object('number', c.number, 'gateway', c.gateway, 'merchant', c.merchant, 'steps', (
	SELECT json_agg(json_build_object(
		'step', s.step, 'result', s.result, 'code', CASE WHEN s.result = 'failed' THEN s.code END,
		'reason', CASE WHEN s.step = 'charge' AND s.result <> 'ok' THEN c.reason END
	) ORDER BY s.no)
	FROM (
		VALUES (1, 'charge', c.charge, c.code),
			(2, 'query', CASE c.charge WHEN 'failed' THEN 'skipped' ELSE c.query END, c.code),
			(
				3, 'refund', CASE WHEN 'failed' IN (c.charge, c.query) THEN 'skipped' ELSE c.refund END,
				c.refund_code
			)
	) s(no, step, result, code)
))
FROM checked c
