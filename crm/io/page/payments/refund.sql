-- fragment: OWN
-- The row `p` of crm.payment is the member's, and has the number @number.
p.number = @number AND p.account = ANY ((SELECT book.kin(@account::uuid))::uuid[])

-- name: find_payment(account, txn)
SELECT number
FROM crm.payment p
WHERE account = ANY ((SELECT book.kin(@account::uuid))::uuid[]) AND state = 'credited' AND gateway <> 'stored_value'
	AND book.txn_of_payment(p) = @txn

-- name: show_refund(account, number, now)
-- No row: the member has no such payment that is credited.
SELECT json_build_object(
	'number', p.number, 'at', to_char(p.created_at, 'YYYY-MM-DD HH24:MI'), 'amount', p.amount, 'gateway', p.gateway,
	'bonus', p.expected_terms->'bonus', 'points', p.expected_terms->'points', 'package', p.package, 'plan', p.plan,
	'names', book.display_name('rule', coalesce(p.package, p.plan)), 'ticket', crm.refund_ticket(p),
	'obstacle', crm.own_refund_obstacle(p, @now::timestamptz)
)
FROM crm.payment p
WHERE {OWN} AND p.state = 'credited'

-- name: begin_own_refund(account, number, now)
-- Returns the line for the file payments. No row: nothing has begun.
WITH allowed AS MATERIALIZED (
	SELECT p.number FROM crm.payment p WHERE {OWN} AND crm.own_refund_obstacle(p, @now::timestamptz) IS NULL
)
SELECT crm.refund_line(begun)
FROM allowed
CROSS JOIN crm.begin_refund(allowed.number, 'unused', NULL, @now::timestamptz) begun

-- name: ask_for_refund(account, number, now)
-- Returns the ticket's id. No row: the member has no such payment that is credited.
SELECT crm.open_refund_ticket(p, @now::timestamptz) FROM crm.payment p WHERE {OWN} AND p.state = 'credited'
