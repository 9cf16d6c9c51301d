-- name: list_own_payments(account, number)
-- A member's newest payments, or the one with this number unless that is null. A renewal shows once it is paid.
SELECT json_build_object(
	'number', number, 'at', to_char(created_at, 'YYYY-MM-DD HH24:MI'), 'amount', amount, 'state', state,
	'paid_out', paid_out
)
FROM crm.payment
WHERE account = ANY ((SELECT book.kin(@account::uuid))::uuid[]) AND number = coalesce(@number, number)
	AND (subscription IS NULL OR state NOT IN ('created', 'closed'))
ORDER BY created_at DESC
LIMIT 30
